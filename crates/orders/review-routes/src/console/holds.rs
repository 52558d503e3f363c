//! Shows holds to this approver's reviewers, and forwards the decisions that they have signed with
//! a passkey. The vaults and every approver check those decisions again.

use bailiwick_api::desk::{HoldCase, HoldCases, Nothing, OfHold, Pending, SignedObject};
use bailiwick_api::hold::{DecideHoldByPasskey, HoldView};
use bailiwick_casework::holds::cases::{self, Listing};
use bailiwick_client::calls;
use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::hold::SignedHoldDecision;
use bailiwick_keyholder::reviewers::check_author;
use bailiwick_keyholder::reviewers::protocol::Question;
use bailiwick_service::http::{Call, Problem, check_signature, signed};
use bailiwick_types::ShardId;

use super::Console;

/// Converts a hold, with the decisions that the caller can sign.
fn hold_case(console: &Call<Console>, view: &HoldView) -> HoldCase {
    let seat = console.seat();
    cases::case_for(view, &console.caller.id, (seat.role, seat.slot))
}

async fn fetch_hold_cases(console: &Call<Console>, listing: Listing) -> Result<HoldCases, Problem> {
    let jurisdictions = console.jurisdictions();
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
    pending.jurisdictions = console.jurisdictions();
    super::retractions::add_to(&console, &mut pending).await?;
    Ok(pending)
}

pub(super) async fn read(console: Call<Console>, params: OfHold) -> Result<HoldCase, Problem> {
    let view = cases::read(&console.cluster, params.jurisdiction, params.hold).await?;
    let mut case = hold_case(&console, &view);
    if view.phase == PreservationPhase::Received {
        let question = Question::HoldRecords(params.jurisdiction, params.hold);
        case.with_records = console.ask(question).await?;
    }
    Ok(case)
}

pub(super) async fn submit_hold_decision(
    console: Call<Console>,
    params: OfHold,
    body: SignedObject,
) -> Result<HoldCase, Problem> {
    let place = console.place(params.jurisdiction)?;
    let decision: SignedHoldDecision = signed(&body)?;
    let seat = (decision.role, decision.slot);
    check_author(
        seat,
        &decision.reviewer,
        &place.roster,
        console.seat(),
        &console.caller.id,
    )?;

    let is_same = decision.statement.hold == params.hold;
    check_signature(is_same, "signed.hold", decision.verify_in(&place.origin))?;
    let shard = ShardId::home(params.jurisdiction);
    let message = DecideHoldByPasskey::new(shard, decision);
    let view: HoldView = console
        .cluster
        .send(shard, calls::DECIDE_HOLD_BY_PASSKEY, &message)
        .await?;
    Ok(hold_case(&console, &view))
}
