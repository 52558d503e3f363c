//! Turns the audit log's leaves about a request into a history of who did what. Leaves name
//! reviewers and members of the rights panel by key, and the reader's trust file gives their names.

use bailiwick_api::cases::{CaseEvent, ReadHistory};
use bailiwick_api::desk::OfRequest;
use bailiwick_client::intake::read_request;
use bailiwick_client::{CallFailure, Cluster, calls};
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::case::{RecallReason, RequestView};
use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::people::PanelMember;
use bailiwick_policy::RuleId;
use bailiwick_types::{Name, RequestState, Role, Slot, Timestamp};

/// The names of the people who sign decisions, by their keys.
#[derive(Debug, Default)]
pub struct Signers(Vec<(IdentityKey, Name)>);

impl Signers {
    /// Collects the reviewers and the members of the rights panel that a trust file lists.
    pub fn new(roster: &TrustRoster, panel: &[PanelMember]) -> Self {
        let reviewers = Role::ALL
            .into_iter()
            .flat_map(|role| &roster.committee(role).members)
            .flat_map(|member| &member.reviewers)
            .map(|reviewer| (reviewer.key, reviewer.person.clone()));
        let panel = panel
            .iter()
            .map(|member| (member.key, member.person.clone()));
        Self(reviewers.chain(panel).collect())
    }

    /// Adds further people with their keys.
    #[must_use]
    pub fn with(mut self, people: &[(IdentityKey, Name)]) -> Self {
        self.0.extend_from_slice(people);
        self
    }

    fn name(&self, key: &IdentityKey) -> Option<Name> {
        let (_, name) = self.0.iter().find(|(known, _)| known == key)?;
        Some(name.clone())
    }
}

/// Reads the events of a request, the oldest first.
///
/// # Errors
/// Returns [`CallFailure`] if the request is unknown, or the vaults do not answer.
pub async fn events(
    cluster: &Cluster,
    request_key: OfRequest,
    signers: &Signers,
) -> Result<Vec<CaseEvent>, CallFailure> {
    let ask = ReadHistory::new(request_key.jurisdiction, request_key.request);
    let leaves: Vec<OpenedLeaf> = cluster.send(ask.shard, calls::READ_HISTORY, &ask).await?;
    let view = read_request(cluster, request_key.jurisdiction, request_key.request).await?;
    Ok(events_from_leaves(&view, &leaves, signers))
}

/// Returns whether `event` is a reviewer's objection, its taking back, or a vote of the rights
/// panel. `events` is the whole history.
pub fn is_dispute(event: &CaseEvent, events: &[CaseEvent]) -> bool {
    let objects = |said: &CaseEvent| said.outcome.as_deref() != Some("approve");
    match event.what.as_str() {
        "panel-decided" => true,
        "decided" => objects(event),
        "taken-back" => events
            .iter()
            .take_while(|earlier| *earlier != event)
            .filter(|earlier| earlier.what == "decided")
            .filter(|earlier| (earlier.role, earlier.slot) == (event.role, event.slot))
            .last()
            .is_some_and(objects),
        _ => false,
    }
}

fn events_from_leaves(
    view: &RequestView,
    leaves: &[OpenedLeaf],
    signers: &Signers,
) -> Vec<CaseEvent> {
    let entered_by = Some(view.request.entered_by.clone());
    std::iter::once(CaseEvent::new(view.logged_at, "entered", entered_by))
        .chain(
            leaves
                .iter()
                .filter(|leaf| !repeats_statement(leaf, leaves))
                .filter_map(|leaf| event(view, leaf, signers)),
        )
        .collect()
}

fn event(view: &RequestView, leaf: &OpenedLeaf, signers: &Signers) -> Option<CaseEvent> {
    let at = leaf.logged_at;
    let seat_event = |what: &str, by: Option<Name>, role: Role, slot: Slot| {
        let mut event = CaseEvent::new(at, what, by);
        event.role = Some(role);
        event.slot = Some(slot);
        event
    };

    let with_outcome = |mut event: CaseEvent, outcome: &str| {
        event.outcome = Some(outcome.to_owned());
        event
    };

    Some(match &leaf.content {
        LeafContent::Assessment(said) => {
            let mut event = seat_event("assessed", None, said.role, said.slot);
            event.rule = RuleId::behind(said.disposition).map(|rule| rule.to_string());
            with_outcome(event, said.disposition.as_str())
        }
        LeafContent::Statement(said) => {
            let event = CaseEvent::new(at, "stated", Some(said.by.clone()));
            with_outcome(event, said.what.as_str())
        }
        LeafContent::Panel(decided) => {
            let mut event = CaseEvent::new(at, "panel-decided", signers.name(&decided.key));
            event.slot = Some(decided.seat);
            with_outcome(event, decided.decision.as_str())
        }
        LeafContent::Decision(approval) => {
            let said = &approval.statement;
            let event = seat_event(
                "decided",
                signers.name(&approval.reviewer),
                said.role,
                said.slot,
            );
            with_outcome(event, said.decision.as_str())
        }
        LeafContent::SecondLook(look) => {
            let said = &look.statement;
            let what = if look.takes_back() {
                "taken-back"
            } else {
                "confirmed"
            };
            seat_event(what, signers.name(&look.reviewer), said.role, said.slot)
        }
        LeafContent::Release(intent) if intent.count == 0 => {
            seat_event("denied", None, intent.role, intent.slot)
        }
        LeafContent::Release(intent) => seat_event("released", None, intent.role, intent.slot),
        LeafContent::MemberRefusal(refusal) => {
            let mut event = seat_event("not-released", None, refusal.role, refusal.slot);
            event.note = Some(refusal.reason.clone());
            event
        }
        LeafContent::Refusal { code, .. } => {
            with_outcome(CaseEvent::new(at, "refused", None), code.as_str())
        }
        LeafContent::Recall { reason, by, .. } => describe_early_end(view, at, reason, by),
        LeafContent::Delivery { .. } => {
            CaseEvent::new(at, "opened", Some(view.request.recipient.name.clone()))
        }
        _ => return None,
    })
}

/// Returns whether a leaf only records that a statement ended the request. One command logs both,
/// and the statement is an event of its own.
fn repeats_statement(leaf: &OpenedLeaf, leaves: &[OpenedLeaf]) -> bool {
    let LeafContent::Recall { reason, .. } = &leaf.content else {
        return false;
    };
    leaves.iter().any(|other| {
        other.logged_at == leaf.logged_at
            && matches!(&other.content, LeafContent::Statement(said) if said.what.as_str() == reason)
    })
}

/// Describes the leaf that ended a request early. A person can type any reason, including those
/// that vaults use, so the event names the sender unless the request's state shows that it lapsed.
fn describe_early_end(view: &RequestView, at: Timestamp, reason: &str, by: &Name) -> CaseEvent {
    if view.state == RequestState::Lapsed {
        return CaseEvent::new(at, "lapsed", None);
    }
    let by = Some(by.clone());
    match RecallReason::from_words(reason) {
        Some(RecallReason::NotValidated) => CaseEvent::new(at, "lapsed", by),
        Some(RecallReason::Superseded(_)) => CaseEvent::new(at, "replaced", by),
        _ => {
            let mut event = CaseEvent::new(at, "stopped", by);
            event.note = Some(reason.to_owned());
            event
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::SigningKey;
    use bailiwick_envelope::approval::RefusalCode;
    use bailiwick_envelope::case::Awaited;
    use bailiwick_envelope::statement::{CaseStatement, Stated};
    use bailiwick_testkit::requests::{in_review, request};

    use super::*;

    #[test]
    fn a_recall_cannot_hide_behind_an_earlier_statement() {
        let view = in_review(request("DE"), Awaited::Recipient);
        let by: Name = "mila".parse().expect("a name");
        let key = SigningKey::from_bytes(&[1; 32]);
        let said = CaseStatement::sign(view.id, Stated::Notified, by.clone(), Timestamp(9), &key);
        let recall = LeafContent::Recall {
            request: view.id,
            reason: said.what.as_str().to_owned(),
            by,
        };

        let stated = LeafContent::Statement(Box::new(said));
        for (recalled_at, last) in [(9, "stated"), (10, "stopped")] {
            let leaves = [(9, stated.clone()), (recalled_at, recall.clone())]
                .map(|(at, content)| OpenedLeaf::new(Timestamp(at), content, &[0; 32], 0));
            let events = events_from_leaves(&view, &leaves, &Signers::default());
            assert_eq!(events.last().map(|event| event.what.as_str()), Some(last));
        }
    }

    #[test]
    fn a_history_says_how_a_request_ended() {
        let mut view = in_review(request("DE"), Awaited::Recipient);
        let request = view.id;
        let recall = |reason: &str| LeafContent::Recall {
            request,
            reason: reason.to_owned(),
            by: "intake-1".parse().expect("a name"),
        };

        let code = RefusalCode::Overbroad;
        for (state, content, what, by) in [
            (
                RequestState::Refused,
                LeafContent::Refusal { request, code },
                "refused",
                None,
            ),
            (
                RequestState::Withdrawn,
                recall("entered twice [by mila]"),
                "stopped",
                Some("intake-1"),
            ),
            (
                RequestState::Recalled,
                recall("superseded by generation 2"),
                "replaced",
                Some("intake-1"),
            ),
            (
                RequestState::Recalled,
                recall("superseded by generation 2, they say"),
                "stopped",
                Some("intake-1"),
            ),
            (
                RequestState::Recalled,
                recall("not validated in time"),
                "lapsed",
                Some("intake-1"),
            ),
            (
                RequestState::Lapsed,
                recall("the request expired"),
                "lapsed",
                None,
            ),
        ] {
            view.state = state;
            let leaves = [LeafContent::Request { request }, content]
                .map(|content| OpenedLeaf::new(Timestamp(9), content, &[0; 32], 0));
            let [entered, end] = &events_from_leaves(&view, &leaves, &Signers::default())[..]
            else {
                panic!("{state}: expected two events");
            };
            assert_eq!(entered.by.as_ref(), Some(&view.request.entered_by));
            assert_eq!(end.what, what);
            assert_eq!(end.by.as_ref().map(Name::as_str), by);
        }
    }
}
