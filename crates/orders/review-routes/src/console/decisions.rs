//! Handles reviewers' decisions from the console. It prepares the statement that a passkey must
//! sign, and forwards the signed decision to the vaults.

use axum::http::StatusCode;
use bailiwick_api::console::{Possible, Prepared, ToPrepare};
use bailiwick_api::desk::{Nothing, OfRequest, RequestDetail, SignedObject};
use bailiwick_api::objection::WrittenObjection;
use bailiwick_api::request::Decide;
use bailiwick_casework::review::views;
use bailiwick_client::calls;
use bailiwick_client::intake::read_request;
use bailiwick_client::reviewer::statement_of;
use bailiwick_daemon::clock;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::{Approval, Decision};
use bailiwick_envelope::case::RequestView;
use bailiwick_keyholder::reviewers::check_author;
use bailiwick_keyholder::reviewers::protocol::{Json, Place, Question};
use bailiwick_release_checks::Seat;
use bailiwick_service::http::{Call, Problem, check_signature, signed};
use bailiwick_types::{Name, ShardId};

use super::Console;

pub(super) async fn prepare_decision(
    console: Call<Console>,
    params: OfRequest,
    body: ToPrepare,
) -> Result<Prepared, Problem> {
    let decision = parse_decision(&body.decision)?;
    let view = read_request(&console.cluster, params.jurisdiction, params.request).await?;
    let question = Question::Possible(params.jurisdiction, params.request);
    let Json(now): Json<Possible> = console.ask(question).await?;
    let is_possible = match decision {
        Decision::Approve => now.approve,
        Decision::Refuse(_) => now.refuse,
    };

    if !is_possible {
        let obstacle = now.obstacle.as_deref().unwrap_or("not-in-review");
        let reason = "this person cannot decide so about the request now";
        return Err(Problem::new(
            StatusCode::CONFLICT,
            "decision",
            obstacle,
            reason,
        ));
    }

    let Seat { role, slot } = console.seat();
    let request = params.request;
    let at = clock::now();
    let statement = statement_of(request, &view, (role, slot), decision, body.checklist, at)
        .map_err(|error| {
            let status = StatusCode::BAD_GATEWAY;
            let reason = error.to_string();
            Problem::new(status, "service", "other_request", &reason)
        })?;

    Ok(Prepared {
        statement: hex::encode(statement.to_bytes()),
        challenge: statement.challenge(),
    })
}

/// Parses a decision, which is either `approve` or a refusal code.
fn parse_decision(word: &str) -> Result<Decision, Problem> {
    let is_allowed = |decision: &Decision| match decision {
        Decision::Approve => true,
        Decision::Refuse(code) => code.is_for_people(),
    };
    Decision::from_word(word).filter(is_allowed).ok_or_else(|| {
        let reason = "neither approve nor a code with which people may refuse";
        Problem::input("decision", "unknown", reason)
    })
}

pub(super) async fn submit_decision(
    console: Call<Console>,
    params: OfRequest,
    body: SignedObject,
) -> Result<RequestDetail, Problem> {
    let place = console.place(params.jurisdiction)?;
    let approval: Approval = signed(&body)?;
    let view = read_request(&console.cluster, params.jurisdiction, params.request).await?;
    check(&approval, &view, place, console.seat(), &console.caller.id)?;
    let shard = ShardId::home(params.jurisdiction);
    let message = Decide { shard, approval };
    let decided = console.cluster.send(shard, calls::DECIDE, &message).await?;
    Ok(views::detail(&decided))
}

pub(super) async fn submit_objection(
    console: Call<Console>,
    params: OfRequest,
    body: WrittenObjection,
) -> Result<Nothing, Problem> {
    let question = Question::Objection(params.jurisdiction, params.request, body.answers);
    console.ask::<()>(question).await?;
    Ok(Nothing {})
}

/// Checks that the signed-in reviewer signed this decision, for this approver and this request, and
/// did not enter the request. The vaults and every approver check the decision again.
pub(super) fn check(
    approval: &Approval,
    view: &RequestView,
    place: &Place,
    seat: Seat,
    person: &Name,
) -> Result<(), Problem> {
    let statement = &approval.statement;
    let member_seat = (statement.role, statement.slot);
    check_author(member_seat, &approval.reviewer, &place.roster, seat, person)?;
    if view.request.entered_by == *person {
        let reason = "who entered a request does not decide on it";
        return Err(Problem::input("signed.reviewer", "own_request", reason));
    }
    let verified = approval.verify_in(&place.origin);
    check_signature(statement.request == view.id, "signed.request", verified)
}
