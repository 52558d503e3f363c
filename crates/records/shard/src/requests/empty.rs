//! Begins and ends a request that selects no records. "No data" also tells an authority something
//! about a user, so an authority's empty request takes the same way as one with records. Reviewers
//! approve it, and each approver clears its denial by logging a release of no records.

use bailiwick_envelope::approval::{Approval, RefusalCode};
use bailiwick_envelope::signers::Right;
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_policy::lifecycle::{Event, first_state};
use bailiwick_types::RequestState;
use bailiwick_types::store::{ReadStore, StoreError};

use super::decisions::demands_ticket;
use crate::administration::root::root;
use crate::cases::case_row::CaseRow;
use crate::compat::{Feature, has_feature};
use crate::keys::certificates::{certificate_number, first_period};
use crate::keys::rosters;
use crate::machine::{Machine, Stop};
use crate::rejection::DecisionRejection;
use crate::state::rows::{PeriodRow, RequestRow, corrupt};
use crate::state::tables::{CERTIFICATE_OF, UNSEARCHABLE};

/// Keeps a new empty request open, unless it has no order to check. `is_unsearchable` says whether
/// it is a search that had to skip stored records.
///
/// The request has no key periods, so the certificate under which its order is sealed says who its
/// reviewers are, and how many of them and of the approvers are a quorum. An order that nobody has
/// signed has no ticket. If the policy demands one, its request waits for the signed order.
pub(super) fn begin(
    machine: &mut Machine<'_>,
    row: &mut RequestRow,
    case: &CaseRow,
    is_unsearchable: bool,
) -> Result<(), StoreError> {
    let has_ticket = case.ticket.is_some();
    let is_checked = machine.has(Feature::OpenEmptyRequests)?
        && (has_ticket || demands_ticket(machine.reader())?);
    if !is_checked {
        if is_unsearchable {
            row.state = RequestState::Refused;
            row.refusal = Some(RefusalCode::InsufficientInformation);
        }
        return Ok(());
    }

    let certificate = first_period(machine.reader(), case.certificate)?.certificate;
    let roster = rosters::number_at(machine.reader(), case.certificate, machine.stamp)?;
    row.state = first_state(1, has_ticket);
    row.rosters = vec![(certificate, roster)];
    if is_unsearchable {
        machine.store.put(UNSEARCHABLE, &row.request.id().0, &[])?;
    }

    Ok(())
}

/// Returns whether an empty request needs the reviewers' approvals and the approvers' releases. A
/// drill or a user's request for their own data tells no authority anything. The approvers check
/// that a ticket names its order's instrument.
pub(super) fn is_reviewed(store: &dyn ReadStore, case: &CaseRow) -> Result<bool, StoreError> {
    let is_of_authority = case
        .ticket
        .as_ref()
        .is_some_and(OrderTicket::is_of_authority);
    Ok(is_of_authority && has_feature(store, Feature::ReviewedDenials)?)
}

/// Returns one period of the order's certificate, or none if the request ended at its entry.
pub(super) fn certificates(
    store: &dyn ReadStore,
    row: &RequestRow,
) -> Result<Vec<PeriodRow>, StoreError> {
    let period = |(id, _): &(_, u32)| {
        let number = certificate_number(store, id)?.ok_or_else(|| corrupt(CERTIFICATE_OF))?;
        first_period(store, number)
    };
    row.rosters.iter().map(period).collect()
}

/// Checks that the approvers' trust files still give an approval's key to a reviewer, and that this
/// person has no other part in the request. The approvers check that too, but only before they
/// release, and some empty requests end without a release.
pub(super) fn check_approval(
    store: &dyn ReadStore,
    row: &RequestRow,
    case: Option<&CaseRow>,
    approval: &Approval,
) -> Result<(), Stop> {
    let Some(root) = root(store)? else {
        return Ok(());
    };

    let role = approval.statement.role;
    let slot = approval.statement.slot;
    let reviewer = |known: &Approval| root.signers.owner(Right::Reviewer, &known.reviewer);
    let by = reviewer(approval).ok_or(DecisionRejection::NotReviewer { role, slot })?;

    let mut votes = case.iter().flat_map(|case| &case.panel);
    let mut earlier = row.decisions.iter().map(|known| &known.approval);
    if *by == row.request.entered_by {
        Err(DecisionRejection::OwnRequest(by.clone()).into())
    } else if votes.any(|known| root.signers.owner(Right::Panel, &known.vote.key) == Some(by)) {
        Err(DecisionRejection::PanelPerson(by.clone()).into())
    } else if let Some(known) = earlier.find(|known| reviewer(known) == Some(by)) {
        let by = by.clone();
        let role = known.statement.role;
        let slot = known.statement.slot;
        Err(DecisionRejection::SamePerson { by, role, slot }.into())
    } else {
        Ok(())
    }
}

/// Ends an empty request that has passed its checks. A search that skipped stored records is
/// refused, because `no-data` would deny that they exist. Nobody has refused its order, so no
/// refusal is logged.
pub(super) fn end(store: &dyn ReadStore, row: &mut RequestRow) -> Result<(), StoreError> {
    let is_unsearchable = store.get(UNSEARCHABLE, &row.request.id().0)?.is_some();
    row.apply_event(match (is_unsearchable, row.state.is_pending()) {
        (true, true) => Event::Refused,
        (true, false) => Event::UnsearchableByQuorum,
        (false, true) => Event::NothingFound,
        (false, false) => Event::DeniedByQuorum,
    });
    if is_unsearchable {
        row.refusal = Some(RefusalCode::InsufficientInformation);
    }
    Ok(())
}
