//! Lets a reviewer take back a passkey decision from the console. This module prepares the
//! statement for the passkey to sign, and forwards it to the vaults.
//!
//! A compromised console could have lied about the decision in the first place, so a reviewer who
//! doubts the console should use `bailiwick review` instead.

use axum::http::StatusCode;
use bailiwick_api::console::Prepared;
use bailiwick_api::desk::{OfRequest, RequestDetail, SignedObject};
use bailiwick_api::request::LookAgain;
use bailiwick_casework::review::views;
use bailiwick_client::calls;
use bailiwick_client::intake::read_request;
use bailiwick_daemon::clock;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_keyholder::reviewers::{check_author, revocable_decision};
use bailiwick_service::http::{Call, Problem, check_signature, signed};
use bailiwick_types::ShardId;

use super::Console;

/// Prepares the statement that the reviewer's passkey must sign to take the decision back.
pub(super) async fn prepare_second_look(
    console: Call<Console>,
    params: OfRequest,
) -> Result<Prepared, Problem> {
    let place = console.place(params.jurisdiction)?;
    let view = read_request(&console.cluster, params.jurisdiction, params.request).await?;
    let approval = revocable_decision(&view, &place.roster, console.seat(), &console.caller.id)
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
    let place = console.place(params.jurisdiction)?;
    let look: SecondLook = signed(&body)?;
    let statement = &look.statement;
    let seat = (statement.role, statement.slot);
    check_author(
        seat,
        &look.reviewer,
        &place.roster,
        console.seat(),
        &console.caller.id,
    )?;

    let verified = look.verify_in(&place.origin);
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
