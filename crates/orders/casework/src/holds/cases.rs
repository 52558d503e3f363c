//! Reads holds for the consoles of clerks and reviewers, and converts them to their JSON forms.

use bailiwick_api::desk::{HoldCase, HoldCases, HoldDetail, HoldSigned};
use bailiwick_api::hold::HoldView;
use bailiwick_client::holds::{read_hold, read_holds};
use bailiwick_client::{CallFailure, Cluster, calls};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::hold::{HoldAction, SignedHoldDecision};
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_service::http::Problem;
use bailiwick_types::{HoldId, Jurisdiction, Name, Role, ShardId, Slot};
use futures::future::join_all;

use super::statement;

/// Converts a hold to the desk's JSON form.
pub fn detail(view: &HoldView) -> HoldDetail {
    let order = &view.order;
    let signed = view.decisions.iter().map(|(decision, _)| HoldSigned {
        role: decision.role,
        slot: decision.slot,
        step: decision.statement.action.as_str().to_owned(),
        until: decision.statement.until.into(),
    });

    HoldDetail {
        id: view.id,
        jurisdiction: order.jurisdiction,
        state: view.phase.as_str().to_owned(),
        authority: order.authority.clone(),
        basis: order.basis.clone(),
        entered_by: order.entered_by.clone(),
        received_at: view.logged_at.into(),
        until: view.until.into(),
        extensions: view.extensions,
        persons: view.terms.quorum,
        signed: signed.collect(),
        request: view.request,
        to_sign: hex::encode(order.to_bytes()),
    }
}

/// Converts a hold to the form from which its page is built.
pub fn case(view: &HoldView) -> HoldCase {
    let mut case = HoldCase::new(detail(view));
    match &view.origin {
        HoldOrigin::Moderation(reference) => case.moderation_case = Some(reference.clone()),
        HoldOrigin::Authority(ticket) => {
            case.officer = ticket.signature.is_some().then(|| ticket.officer.clone());
        }
    }
    case.extensions_allowed = view.terms.extensions;
    case.signers = view.decisions.iter().map(|(_, by)| by.clone()).collect();
    case
}

/// Converts a hold like [`case`], and adds the decisions that `person` can sign for a slot now.
pub fn case_for(view: &HoldView, person: &Name, (role, slot): (Role, Slot)) -> HoldCase {
    let actions: &[HoldAction] = match view.phase {
        _ if view.order.entered_by == *person => &[],
        PreservationPhase::Received => &[HoldAction::Place, HoldAction::Refuse],
        phase if !phase.holds() => &[],
        _ if view.extensions < view.terms.extensions => &[HoldAction::Extend, HoldAction::Release],
        _ => &[HoldAction::Release],
    };

    // A slot counts once for each step, and cannot both agree to a hold and refuse it.
    let is_signed = |offer: &SignedHoldDecision| {
        view.decisions.iter().any(|(known, _)| {
            (known.role, known.slot) == (role, slot)
                && (known.statement == offer.statement || view.phase == PreservationPhase::Received)
        })
    };

    let mut case = case(view);
    case.offers = actions
        .iter()
        .map(|action| SignedHoldDecision::unsigned(statement(view, *action, None), role, slot))
        .filter(|offer| !is_signed(offer))
        .map(|offer| hex::encode(offer.to_bytes()))
        .collect();

    case
}

/// Reads one hold, and checks that it has the requested id, because people sign what they were
/// shown.
///
/// # Errors
/// [`Problem`] when there is no such hold, or the cluster does not answer.
pub async fn read(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    id: HoldId,
) -> Result<HoldView, Problem> {
    read_hold(cluster, jurisdiction, id)
        .await?
        .filter(|view| (view.id, view.order.id()) == (id, id))
        .ok_or_else(|| Problem::missing("hold", "no hold has this id"))
}

/// Which holds to list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Listing {
    /// Every hold that the vaults still have.
    All,
    /// The most urgent of those that are active or waiting for agreement.
    Urgent,
}

/// Lists the holds of several jurisdictions, each converted with `convert`.
pub async fn list(
    cluster: &Cluster,
    jurisdictions: &[Jurisdiction],
    listing: Listing,
    convert: impl Fn(&HoldView) -> HoldCase,
) -> HoldCases {
    let reads: Vec<_> = jurisdictions
        .iter()
        .map(|jurisdiction| list_in(cluster, *jurisdiction, listing))
        .collect();
    let read = join_all(reads).await;

    let mut cases = HoldCases::default();
    for (jurisdiction, holds) in jurisdictions.iter().zip(read) {
        match holds {
            Ok(holds) => cases.holds.extend(holds.iter().map(&convert)),
            Err(_) => cases.missing.push(*jurisdiction),
        }
    }
    cases
}

async fn list_in(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    listing: Listing,
) -> Result<Vec<HoldView>, CallFailure> {
    if listing == Listing::Urgent {
        let home = ShardId::home(jurisdiction);
        return Ok(cluster
            .send(home, calls::READ_OPEN_HOLDS, &home)
            .await?
            .holds);
    }
    read_holds(cluster, jurisdiction).await
}
