//! Works out from this approver's copy of the log whether a reviewer has taken a decision back, or
//! still can.

use bailiwick_api::console::OwnDecision;
use bailiwick_daemon::clock;
use bailiwick_envelope::approval::{Approval, Decision};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_release_checks::second_looks::{LoggedLook, SecondLookEffect};
use bailiwick_release_checks::{JurisdictionTrust, LogFollower, Seat};
use bailiwick_types::{Name, RequestId, Timestamp};

/// Returns the combined effect of the second looks at a request's decisions, according to this
/// approver's copy of the log.
pub(super) fn second_look_effect(
    log: Option<&LogFollower>,
    trust: &JurisdictionTrust,
    request: RequestId,
) -> SecondLookEffect {
    let Some((log, history)) = log.and_then(|log| Some((log, log.facts().request(request)?)))
    else {
        return SecondLookEffect::default();
    };
    let looks: &[LoggedLook] = log.second_looks().for_request(request);
    let roster = trust.roster();
    SecondLookEffect::verify(history, looks, trust, |member_seat, key| {
        roster.reviewer(member_seat.role, member_seat.slot, key)
    })
}

/// Returns the decision that `person` signed with a passkey, if it can still be taken back.
pub fn revocable_decision<'a>(
    view: &'a RequestView,
    roster: &TrustRoster,
    seat: Seat,
    person: &Name,
) -> Option<&'a Approval> {
    let Seat { role, slot } = seat;
    let is_own = |approval: &&Approval| {
        (approval.statement.role, approval.statement.slot) == (role, slot)
            && approval.is_by_passkey()
            && roster.reviewer(role, slot, &approval.reviewer) == Some(person)
    };
    view.decisions
        .iter()
        .find(is_own)
        .filter(|_| view.state.is_open())
}

/// Describes, for the case page, the reviewer's passkey decision that can still be taken back. It
/// includes the time from which approvers count the decision, if that is in the future.
pub(super) fn own_decision(
    view: &RequestView,
    trust: &JurisdictionTrust,
    seat: Seat,
    person: &Name,
    log: Option<&LogFollower>,
) -> Option<OwnDecision> {
    let approval = revocable_decision(view, trust.roster(), seat, person)?;
    let counts_from = decision_effective_from(approval, trust, person, log);
    Some(OwnDecision {
        decision: approval.statement.decision.as_str().to_owned(),
        counts_from: counts_from
            .filter(|from| clock::now() < *from)
            .map(Into::into),
    })
}

fn decision_effective_from(
    approval: &Approval,
    trust: &JurisdictionTrust,
    person: &Name,
    log: Option<&LogFollower>,
) -> Option<Timestamp> {
    let statement = &approval.statement;
    let mut logged = log
        .and_then(|log| log.facts().request(statement.request))
        .into_iter()
        .flat_map(|history| history.decisions());
    match logged.find(|logged| logged.approval == *approval) {
        Some(logged) => {
            second_look_effect(log, trust, statement.request).counts_from(person, logged)
        }
        // The decision was only just logged, and this approver has not read that far yet.
        None if statement.decision == Decision::Approve => {
            Some(statement.decided_at.plus(trust.second_look().duration()))
        }
        None => None,
    }
}
