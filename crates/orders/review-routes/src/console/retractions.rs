//! Shows retractions of wrong records to this approver's reviewers, and forwards the decisions that
//! they have signed with a passkey. The vaults and every approver check those decisions again.

use bailiwick_api::desk::{Nothing, OfRetraction, Pending, RetractionCase, SignedObject};
use bailiwick_casework::retractions::Retractions;
use bailiwick_casework::retractions::review::{Reader, Review};
use bailiwick_client::{calls, now};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_envelope::hold::SignedHoldDecision;
use bailiwick_envelope::retraction::{RetractionAction, RetractionState};
use bailiwick_keyholder::reviewers::check_author;
use bailiwick_service::http::{Call, Problem, check_signature, signed};
use bailiwick_types::ShardId;

use super::Console;

/// Converts a retraction, with the decisions that the caller can sign. A committee gives each
/// decision once, unless its signature lapses.
fn with_offers(
    console: &Call<Console>,
    roster: &TrustRoster,
    state: &RetractionState,
) -> RetractionCase {
    let now = now();
    let seat = console.seat();
    let retraction = &state.retraction;
    let is_signed = |offer: &SignedHoldDecision| {
        state.decisions_at(now).any(|(known, _)| {
            (known.statement.action, known.role) == (offer.statement.action, seat.role)
                && roster
                    .reviewer(known.role, known.slot, &known.reviewer)
                    .is_some()
        })
    };

    let mut case = RetractionCase::new(state, now);
    case.offers = RetractionAction::ALL
        .into_iter()
        .filter(|action| state.allows(*action, now) && retraction.entered_by != console.caller.id)
        .map(|action| {
            SignedHoldDecision::unsigned(retraction.statement_at(action, now), seat.role, seat.slot)
        })
        .filter(|offer| !is_signed(offer))
        .map(|offer| hex::encode(offer.to_bytes()))
        .collect();

    case
}

/// Adds the retractions of the caller's jurisdictions.
pub(super) async fn add_to(console: &Call<Console>, pending: &mut Pending) -> Result<(), Problem> {
    for jurisdiction in console.jurisdictions() {
        if pending.missing.contains(&jurisdiction) {
            continue;
        }
        let Ok(retractions) = Retractions::read(&console.cluster, jurisdiction).await else {
            pending.missing.push(jurisdiction);
            continue;
        };

        let roster = &console.place(jurisdiction)?.roster;
        let cases = retractions
            .0
            .iter()
            .map(|state| with_offers(console, roster, state));
        pending.retractions.extend(cases);
    }

    Ok(())
}

/// Reads one retraction, with its size and with what protects its records.
pub(super) async fn read(
    console: Call<Console>,
    params: OfRetraction,
) -> Result<RetractionCase, Problem> {
    let roster = &console.place(params.jurisdiction)?.roster;
    let retractions = Retractions::read(&console.cluster, params.jurisdiction).await?;
    let state = retractions
        .find(params.retraction)
        .ok_or_else(|| Problem::missing("retraction", "no retraction has this id"))?;

    let mut case = with_offers(&console, roster, state);
    let review = Review::read(&console.cluster, state, Reader::Console).await;
    review.add_to(&mut case);
    Ok(case)
}

pub(super) async fn submit_decision(
    console: Call<Console>,
    params: OfRetraction,
    body: SignedObject,
) -> Result<Nothing, Problem> {
    let place = console.place(params.jurisdiction)?;
    let decision: SignedHoldDecision = signed(&body)?;
    check_author(
        (decision.role, decision.slot),
        &decision.reviewer,
        &place.roster,
        console.seat(),
        &console.caller.id,
    )?;

    let is_same = decision.statement.root == params.retraction;
    check_signature(
        is_same,
        "signed.retraction",
        decision.verify_in(&place.origin),
    )?;

    let home = ShardId::home(params.jurisdiction);
    let message = (home, decision);
    let decided = console
        .cluster
        .send(home, calls::DECIDE_RETRACTION, &message);
    decided.await?;
    Ok(Nothing {})
}
