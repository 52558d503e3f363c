//! Lets a reviewer take back a passkey decision from the console. This module shows how long that
//! is possible, prepares the statement for the passkey to sign, and forwards it to the vaults.
//!
//! A compromised console could have lied about the decision in the first place, so a reviewer who
//! doubts the console should use `bailiwick review` instead.

use axum::http::StatusCode;
use bailiwick_api::console::{OwnDecision, Prepared};
use bailiwick_api::desk::{OfRequest, RequestDetail, SignedObject};
use bailiwick_api::request::{LookAgain, RequestView};
use bailiwick_casework::review::views;
use bailiwick_client::calls;
use bailiwick_client::intake::read_request;
use bailiwick_disclosure::second_looks::{LoggedLook, SecondLookEffect};
use bailiwick_disclosure::{JurisdictionTrust, LogFollower, Seat};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::{Approval, Decision};
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_service::clock;
use bailiwick_service::http::{Call, Problem, check_signature, signed};
use bailiwick_types::{Name, RequestId, ShardId, Timestamp};

use super::Console;
use super::decisions::check_author;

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
fn revocable_decision<'a>(
    view: &'a RequestView,
    trust: &JurisdictionTrust,
    seat: Seat,
    person: &Name,
) -> Option<&'a Approval> {
    let Seat { role, slot } = seat;
    let is_own = |approval: &&Approval| {
        (approval.statement.role, approval.statement.slot) == (role, slot)
            && approval.is_by_passkey()
            && trust.roster().reviewer(role, slot, &approval.reviewer) == Some(person)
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
    let approval = revocable_decision(view, trust, seat, person)?;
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

/// Prepares the statement that the reviewer's passkey must sign to take the decision back.
pub(super) async fn prepare_second_look(
    console: Call<Console>,
    params: OfRequest,
) -> Result<Prepared, Problem> {
    let (trust, _) = console.trust_and_custody(params.jurisdiction)?;
    let view = read_request(&console.cluster, params.jurisdiction, params.request).await?;
    let approval = revocable_decision(&view, trust, console.seat(), &console.caller.id)
        .ok_or_else(|| {
            let status = StatusCode::CONFLICT;
            let field = "decision";
            let reason = "this person has no decision by passkey that can be taken back";
            Problem::new(status, field, "not-open", reason)
        })?;
    let statement = SecondLookStatement::about(approval, LookAction::TakeBack, clock::now());
    Ok(Prepared {
        statement: hex::encode(statement.to_bytes()),
        challenge: statement.challenge(),
    })
}

/// Forwards a second look, signed by one of this approver's reviewers, to the vaults. The vaults
/// and every approver check it again.
pub(super) async fn submit_second_look(
    console: Call<Console>,
    params: OfRequest,
    body: SignedObject,
) -> Result<RequestDetail, Problem> {
    let (trust, _) = console.trust_and_custody(params.jurisdiction)?;
    let look: SecondLook = signed(&body)?;
    let statement = &look.statement;
    let seat = (statement.role, statement.slot);
    check_author(
        seat,
        &look.reviewer,
        trust,
        console.seat(),
        &console.caller.id,
    )?;
    let verified = look.verify_in(trust.origin());
    check_signature(
        statement.request == params.request,
        "signed.request",
        verified,
    )?;
    let shard = ShardId::home(params.jurisdiction);
    let message = LookAgain { shard, look };
    let looked = console
        .cluster
        .send(shard, calls::LOOK_AGAIN, &message)
        .await?;
    Ok(views::detail(&looked))
}
