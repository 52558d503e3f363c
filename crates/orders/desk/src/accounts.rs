//! The desk's HTTP handler that finds the accounts of a request in the provider's own list. A
//! search yields only pseudonyms, and an answer has to name accounts.
//!
//! # Security
//! The list is never stored, because together with the pseudonym key it would be an index of all
//! accounts. The desk looks only for the people of a request that both committees' reviewers have
//! approved, and seals the result to its recipient. The caller learns how many people are missing
//! from the list, which is enough to find their accounts by halving it.

use std::collections::{BTreeMap, BTreeSet};

use axum::http::StatusCode;
use bailiwick_api::desk::{AccountList, NamedAccounts, OfRequest};
use bailiwick_casework::correspondence::accounts::{
    People, Person, copy_to_aliases, seal, subjects,
};
use bailiwick_client::JurisdictionTrust;
use bailiwick_client::intake::read_request;
use bailiwick_daemon::clock;
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::letter_case::other_cases;
use bailiwick_envelope::request::{Purpose, Recipient};
use bailiwick_import::account_list::look_in;
use bailiwick_import::fault::{FaultKind, FileFault};
use bailiwick_policy::{ErrorCause, Order};
use bailiwick_service::http::{Call, Problem};
use bailiwick_threshold::{PseudonymKey, named_pseudonym};
use bailiwick_types::{Name, RequestId, Role, Timestamp, account};
use base64::prelude::{BASE64_STANDARD, Engine};

use super::Desk;
use super::others_requests::records_wait;

pub(super) async fn name(
    desk: Call<Desk>,
    asked: OfRequest,
    sent: AccountList,
) -> Result<NamedAccounts, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let view = read_request(&desk.cluster, asked.jurisdiction, asked.request).await?;
    check(&view, asked.request, &desk.recipients, clock::now())?;

    let trust = desk.trust.jurisdiction(asked.jurisdiction);
    if !trust.is_some_and(|trust| is_approved(&view, trust)) {
        return Err(refusal_problem(
            "it lacks the approvals that the desk's trust file demands",
        ));
    }

    let ordered = desk
        .inbox
        .of_request(asked.jurisdiction, asked.request)
        .and_then(|(_, _, entry)| Order::parse(&entry.order).ok())
        .map(|order| order.scope.subjects)
        .unwrap_or_default();
    let search = move || {
        let list = BASE64_STANDARD
            .decode(sent.list)
            .map_err(|_| Problem::input("list", "malformed", "not base64"))?;
        find(
            &view,
            &desk.custody(asked.jurisdiction)?.pseudonyms,
            &ordered,
            list,
        )
    };

    tokio::task::spawn_blocking(search).await.map_err(|_| {
        let reason = "the search of the list was interrupted: try again";
        Problem::new(StatusCode::SERVICE_UNAVAILABLE, "call", "stopping", reason)
    })?
}

/// Refuses unless the request's records wait to be opened by one of the desk's own recipients. The
/// view comes from a vault, which must not be able to choose the people or the key.
fn check(
    view: &RequestView,
    request: RequestId,
    recipients: &BTreeMap<Name, Recipient>,
    now: Timestamp,
) -> Result<(), Problem> {
    let asked = &view.request;
    let reason = if asked.id() != request || view.id != request {
        "the vaults returned another request"
    } else if !recipients
        .values()
        .any(|recipient| recipient.key == asked.recipient.key)
    {
        "its recipient is not among this desk's recipients"
    } else if asked.purpose == Purpose::Search || !records_wait(view.state, asked.not_after, now) {
        "it has no records that wait to be opened"
    } else {
        return Ok(());
    };
    Err(refusal_problem(reason))
}

pub(super) fn unusable_list(fault: &FileFault) -> Problem {
    let cause = (fault.kind == FaultKind::NoAccountColumn).then_some(ErrorCause::NoAccountColumn);
    Problem::input("list", "malformed", &fault.to_string())
        .because(cause)
        .at_line(fault.line)
}

fn refusal_problem(reason: &str) -> Problem {
    Problem::new(StatusCode::CONFLICT, "request", "not_opened", reason)
}

/// Returns whether a quorum of each committee's reviewers has signed an approval of the request. A
/// vault can invent a request about any pseudonym and call it released, but cannot sign for them.
fn is_approved(view: &RequestView, trust: &JurisdictionTrust) -> bool {
    let request = view.request.id();
    Role::ALL.into_iter().all(|role| {
        let slots: BTreeSet<_> = view
            .decisions
            .iter()
            .filter(|approval| {
                let signed = &approval.statement;
                (signed.request, signed.role, signed.decision) == (request, role, Decision::Approve)
                    && trust
                        .reviewer_at(role, signed.slot, &approval.reviewer)
                        .is_some_and(|(_, counts)| counts)
                    && approval.verify_in(&trust.origin).is_ok()
            })
            .map(|approval| approval.statement.slot)
            .collect();
        slots.len() >= usize::from(trust.roster.committee(role).needed)
    })
}

/// Looks in `list` for the request's people, except for those whose accounts are in `ordered`. The
/// cover note already names those.
fn find(
    view: &RequestView,
    key: &PseudonymKey,
    ordered: &[String],
    list: Vec<u8>,
) -> Result<NamedAccounts, Problem> {
    let aliases = key.aliases_in(&view.request.scope);
    let mut asked = subjects(view);
    asked.retain(|subject| !aliases.contains_key(subject));

    for name in ordered
        .iter()
        .flat_map(|subject| account::named(subject))
        .flatten()
        .chain(ordered.iter().flat_map(|subject| other_cases(subject)))
    {
        asked.remove(&named_pseudonym(key, &name));
    }

    let wanted = asked.len();
    let looked = look_in(list, key, asked).map_err(|fault| unusable_list(&fault))?;

    // Without the mark, the recipient would take an id that looks like a phone number for the
    // number in the order.
    let person = |id: &str| Person {
        account: Some(account::marked(id)),
        found_by: None,
    };
    let mut people: People = looked
        .accounts
        .iter()
        .map(|(subject, id)| (*subject, person(id)))
        .collect();

    let mut named = NamedAccounts::default();
    named.missing = (wanted - people.len()) as u32;
    copy_to_aliases(&mut people, &aliases);
    named.sealed = seal(view, &people)
        .map_err(|failure| Problem::input("request", "malformed", &failure.why))?;
    Ok(named)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use bailiwick_casework::correspondence::accounts::open;
    use bailiwick_daemon::service::check_trust;
    use bailiwick_envelope::approval::{Approval, ApprovalStatement, RefusalCode};
    use bailiwick_envelope::{IdentityKey, SigningKey};
    use bailiwick_testkit::parties::slot;
    use bailiwick_testkit::views::{recipient, view_about};
    use bailiwick_threshold::pseudonym;
    use bailiwick_types::{Digest, RequestState};

    use super::*;

    #[test]
    fn only_the_recipient_learns_accounts_and_only_those_of_the_request() {
        let key = PseudonymKey::new(1, [1; 32]);
        let number = "+4915112345678";
        let view = view_about(&["zoe", number, "ordered", "deleted"].map(|id| pseudonym(&key, id)));
        let list = format!("alice\nzoe\n{number}\n").into_bytes();
        let Ok(named) = find(&view, &key, &["ordered".to_owned()], list) else {
            panic!("the list was refused");
        };
        assert_eq!(named.missing, 1);
        assert!(!named.sealed.contains("zoe"));

        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), named.sealed).unwrap();
        let people = open(file.path(), view.id, &recipient()).unwrap();
        assert_eq!(people.len(), 2);

        for id in ["zoe", number] {
            assert_eq!(people[&pseudonym(&key, id)].account.as_deref(), Some(id));
        }
    }

    #[test]
    fn a_vault_cannot_invent_a_request_to_have_its_accounts_named() {
        let seats: Vec<(Role, u8)> = Role::ALL
            .into_iter()
            .flat_map(|role| [(role, 1), (role, 2)])
            .collect();
        let key = |seat: usize| SigningKey::from_bytes(&[seat as u8; 32]);
        let mut text = include_str!("../../../../config/trust.toml").to_owned();
        let sample = check_trust(&text, &[]).unwrap().jurisdictions.remove(0);

        for (seat, (role, number)) in seats.iter().enumerate() {
            let member = sample
                .roster
                .committee(*role)
                .member(slot(*number))
                .unwrap();
            text = text.replace(
                &member.reviewers[0].key.to_string(),
                &IdentityKey::of(&key(seat)).to_string(),
            );
        }

        let trust = check_trust(&text, &[]).unwrap().jurisdictions.remove(0);
        let mut view = view_about(&[]);
        let statements: Vec<ApprovalStatement> = seats
            .iter()
            .map(|(role, number)| ApprovalStatement {
                request: view.request.id(),
                selection: view.selection.id(),
                role: *role,
                slot: slot(*number),
                rosters: Vec::new(),
                decision: Decision::Approve,
                checklist: Digest([0; 32]),
                decided_at: Timestamp(0),
            })
            .collect();

        let approval = |seat: usize| Approval::sign(statements[seat].clone(), &key(seat));
        view.decisions = (0..4).map(approval).collect();
        assert!(is_approved(&view, &trust));

        let last = || statements[3].clone();
        let refused = ApprovalStatement {
            decision: Decision::Refuse(RefusalCode::PressOrExpression),
            ..last()
        };

        let elsewhere = ApprovalStatement {
            request: RequestId([9; 32]),
            ..last()
        };
        for (fault, decision) in [
            ("one slot twice", approval(2)),
            ("a stranger", Approval::sign(last(), &key(9))),
            ("a refusal", Approval::sign(refused.clone(), &key(3))),
            ("another request", Approval::sign(elsewhere, &key(3))),
            (
                "a changed refusal",
                Approval {
                    statement: last(),
                    ..Approval::sign(refused, &key(3))
                },
            ),
        ] {
            view.decisions[3] = decision;
            assert!(!is_approved(&view, &trust), "{fault}");
        }
    }

    #[test]
    fn accounts_are_named_only_for_a_released_request_of_a_known_recipient() {
        let key = PseudonymKey::new(1, [1; 32]);
        let mut view = view_about(&[pseudonym(&key, "zoe")]);
        view.id = view.request.id();

        let own = view.request.recipient.clone();
        let known = BTreeMap::from([(own.name.clone(), own)]);
        let is_allowed = |view: &RequestView| check(view, view.id, &known, Timestamp(0)).is_ok();
        assert!(!is_allowed(&view), "it is not released");

        view.state = RequestState::Disclosed;
        assert!(is_allowed(&view));
        assert!(check(&view, view.id, &BTreeMap::new(), Timestamp(0)).is_err());
        assert!(check(&view, view.id, &known, view.request.not_after).is_err());

        let mut swapped = view.clone();
        swapped.request.scope[0].subject = pseudonym(&key, "alice");
        assert!(!is_allowed(&swapped));

        view.request.purpose = Purpose::Search;
        view.id = view.request.id();
        assert!(!is_allowed(&view));
    }
}
