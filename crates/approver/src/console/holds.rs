//! Shows holds to this approver's reviewers, and forwards the decisions that they have signed with a
//! passkey. The vaults and every approver check those decisions again.

use std::collections::BTreeSet;

use bailiwick_api::desk::{HoldCase, HoldCases, Nothing, OfHold, Pending, SignedObject};
use bailiwick_api::hold::{DecideHoldByPasskey, HoldView};
use bailiwick_casework::holds::cases::{self, Listing};
use bailiwick_client::calls;
use bailiwick_client::intake::Intake;
use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::hold::SignedHoldDecision;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_policy::AttributedText;
use bailiwick_service::http::{Call, Problem, check_signature, signed};
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::ShardId;

use super::Console;
use super::decisions::check_author;

/// Converts a hold, with the decisions that the caller can sign.
fn hold_case(console: &Call<Console>, view: &HoldView) -> HoldCase {
    let seat = console.seat();
    cases::case_for(view, &console.caller.id, (seat.role, seat.slot))
}

async fn fetch_hold_cases(console: &Call<Console>, listing: Listing) -> Result<HoldCases, Problem> {
    let jurisdictions = console.reviewer_jurisdictions(&console.caller.id)?;
    Ok(
        cases::list(&console.cluster, &jurisdictions, listing, |view| {
            hold_case(console, view)
        })
        .await,
    )
}

pub(super) async fn list_holds(console: Call<Console>, _: Nothing) -> Result<HoldCases, Problem> {
    fetch_hold_cases(&console, Listing::All).await
}

pub(super) async fn pending_work(console: Call<Console>, _: Nothing) -> Result<Pending, Problem> {
    let mut pending = Pending::default();
    let urgent = fetch_hold_cases(&console, Listing::Urgent).await?;
    pending.holds = urgent.holds;
    pending.missing = urgent.missing;
    pending.jurisdictions = console.reviewer_jurisdictions(&console.caller.id)?;
    Ok(pending)
}

pub(super) async fn read(console: Call<Console>, params: OfHold) -> Result<HoldCase, Problem> {
    console.trust_and_custody(params.jurisdiction)?;
    let view = cases::read(&console.cluster, params.jurisdiction, params.hold).await?;
    let mut case = hold_case(&console, &view);
    if view.phase == PreservationPhase::Received {
        let (scope, keys) = (&view.order.scope, view.order.pseudonym_keys());
        let key = console.approver.pseudonyms.get(&params.jurisdiction);
        // The page divides the hold's pseudonyms by its number of keys, so that number must be true.
        if keys > 1 && !key.is_some_and(|key| is_whole(key, keys, scope)) {
            let reason = "it does not name each account under each pseudonym key, or this approver \
                          lacks the newest bundle";
            return Err(Problem::input("hold", "pseudonym_keys", reason));
        }
        let aliases = key.map(|key| key.aliases_in(scope)).unwrap_or_default();
        let reference = AttributedText {
            text: &view.order.basis,
            author: console.caller.id.as_str(),
        }
        .to_string();
        let lines = Intake::new(console.cluster.clone())
            .accounts_with_records(params.jurisdiction, scope, &reference)
            .await;
        case.with_records = lines.ok().and_then(|lines| {
            let accounts: BTreeSet<_> = (lines.iter().filter_map(|index| scope.get(*index)))
                .map(|line| aliases.get(&line.subject).unwrap_or(&line.subject))
                .collect();
            u32::try_from(accounts.len()).ok()
        });
    }
    Ok(case)
}

/// Returns whether a scope has each of its lines under the first `keys` pseudonym keys.
fn is_whole(key: &PseudonymKey, keys: u16, scope: &[ScopeLine]) -> bool {
    let aliases = key.aliases_in(scope);
    let mut first_lines = scope.to_vec();
    first_lines.retain(|line| !aliases.contains_key(&line.subject));
    keys <= key.count() && key.lines_under(keys, &first_lines) == scope
}

pub(super) async fn submit_hold_decision(
    console: Call<Console>,
    params: OfHold,
    body: SignedObject,
) -> Result<HoldCase, Problem> {
    let (trust, _) = console.trust_and_custody(params.jurisdiction)?;
    let decision: SignedHoldDecision = signed(&body)?;
    let seat = (decision.role, decision.slot);
    check_author(
        seat,
        &decision.reviewer,
        trust,
        console.seat(),
        &console.caller.id,
    )?;
    let is_same = decision.statement.hold == params.hold;
    check_signature(is_same, "signed.hold", decision.verify_in(trust.origin()))?;
    let shard = ShardId::home(params.jurisdiction);
    let message = DecideHoldByPasskey::new(shard, decision);
    let view: HoldView = console
        .cluster
        .send(shard, calls::DECIDE_HOLD_BY_PASSKEY, &message)
        .await?;
    Ok(hold_case(&console, &view))
}

#[cfg(test)]
mod tests {
    use bailiwick_threshold::pseudonym;
    use bailiwick_types::{Category, Minute};

    use super::*;

    /// A hold that claims too many keys would show a reviewer fewer accounts than it has.
    #[test]
    fn a_hold_must_name_each_account_under_each_key_that_it_claims() {
        let key = PseudonymKey::new(1, [1; 32]).with_successor(&[2; 32], Minute(100));
        let accounts = ["alice", "bob"].map(|account| ScopeLine {
            subject: pseudonym(&key, account),
            categories: vec![Category::Ip],
            from: Minute(0),
            to: Minute(200),
        });
        let mut scope = key.lines_under(2, &accounts);
        assert!(is_whole(&key, 2, &scope));
        assert!(!is_whole(&key, 4, &scope));
        assert!(!is_whole(&key, 2, &key.lines_under(1, &accounts)));
        assert!(!is_whole(&key, 2, &scope[1..]));
        scope[0].to = Minute(300);
        assert!(!is_whole(&key, 2, &scope));
    }
}
