//! Second looks: until when a reviewer can take a decision back, what the passkey has to sign for it, and the way to the vaults
//! for what it signed. The console is the page that may have lied: for whoever doubts it there is `bailiwick review`.

use axum::http::StatusCode;
use bailiwick_api::console::{OwnDecision, Prepared};
use bailiwick_api::desk::{OfRequest, RequestDetail, SignedObject};
use bailiwick_api::request::{LookAgain, RequestView};
use bailiwick_casework::review::views;
use bailiwick_client::intake::read_request;
use bailiwick_disclosure::second_looks::{LoggedLook, Reconsidered};
use bailiwick_disclosure::{JurisdictionTrust, LogFollower, Seat};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::{Approval, Decision};
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_service::clock;
use bailiwick_service::http::{Call, Problem, check_signature, signed};
use bailiwick_transport::Operation;
use bailiwick_types::{Name, RequestId, ShardId, Timestamp};

use super::Console;
use super::decisions::check_author;

/// What second looks at the decisions on a request come to, as far as the own copy of the log has them.
pub(super) fn reconsidered(
    log: Option<&LogFollower>,
    trust: &JurisdictionTrust,
    request: RequestId,
) -> Reconsidered {
    let Some((log, history)) = log.and_then(|log| Some((log, log.facts().request(request)?)))
    else {
        return Reconsidered::default();
    };
    let looks: &[LoggedLook] = log.second_looks().of(request);
    let roster = trust.roster();
    Reconsidered::of((history, looks), trust, |at, key| {
        roster.reviewer(at.role, at.slot, key)
    })
}

/// The person's decision by passkey, while it can be taken back.
fn standing<'a>(
    view: &'a RequestView,
    (trust, seat): (&JurisdictionTrust, Seat),
    person: &Name,
) -> Option<&'a Approval> {
    let Seat { role, slot } = seat;
    let is_own = |one: &&Approval| {
        (one.statement.role, one.statement.slot) == (role, slot)
            && one.is_by_passkey()
            && trust.roster().reviewer(role, slot, &one.reviewer) == Some(person)
    };
    view.decisions
        .iter()
        .find(is_own)
        .filter(|_| view.state.is_open())
}

/// The same for a page, with the instant from which on members count it, if that is still to come.
pub(super) fn own_decision(
    view: &RequestView,
    own: (&JurisdictionTrust, Seat),
    person: &Name,
    log: Option<&LogFollower>,
) -> Option<OwnDecision> {
    let approval = standing(view, own, person)?;
    let counts_from = counts_from(approval, own.0, person, log);
    Some(OwnDecision {
        decision: approval.statement.decision.as_str().to_owned(),
        counts_from: counts_from
            .filter(|from| clock::now() < *from)
            .map(Into::into),
    })
}

fn counts_from(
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
        Some(logged) => reconsidered(log, trust, statement.request).counts_from(person, logged),
        // It was logged just now, and this member has not read that far.
        None if statement.decision == Decision::Approve => {
            Some(statement.decided_at.plus(trust.second_look().duration()))
        }
        None => None,
    }
}

/// What the person's passkey signs to take the decision back.
pub(super) async fn prepare(console: Call<Console>, asked: OfRequest) -> Result<Prepared, Problem> {
    let (trust, _) = console.custody(asked.jurisdiction)?;
    let view = read_request(&console.cluster, asked.jurisdiction, asked.request).await?;
    let own = (trust, console.seat());
    let approval = standing(&view, own, &console.caller.id).ok_or_else(|| {
        let (status, field) = (StatusCode::CONFLICT, "decision");
        let reason = "this person has no decision by passkey that can be taken back";
        Problem::new(status, field, "not-open", reason)
    })?;
    let statement = SecondLookStatement::about(approval, LookAction::TakeBack, clock::now());
    Ok(Prepared {
        statement: hex::encode(statement.to_bytes()),
        challenge: statement.challenge(),
    })
}

/// Hands on what a reviewer of this member has signed. Vaults and every member check it again.
pub(super) async fn hand_in(
    console: Call<Console>,
    asked: OfRequest,
    body: SignedObject,
) -> Result<RequestDetail, Problem> {
    let (trust, _) = console.custody(asked.jurisdiction)?;
    let look: SecondLook = signed(&body)?;
    let statement = &look.statement;
    let at = (statement.role, statement.slot);
    let own = (trust, console.seat());
    check_author(at, &look.reviewer, own, &console.caller.id)?;
    let verified = look.verify_in(trust.origin());
    check_signature(
        statement.request == asked.request,
        "signed.request",
        verified,
    )?;
    let shard = ShardId::home(asked.jurisdiction);
    let message = LookAgain { shard, look };
    let looked = console
        .cluster
        .call(Some(shard), Operation::LookAgain, &message)
        .await?;
    Ok(views::detail(&looked))
}
