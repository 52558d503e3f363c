//! Begins and ends a request that selects no records. "No data" also tells an authority something
//! about a user, so an order's empty request stays open until it has passed the same checks as one
//! with records. It is never approved, so nothing is released for it.

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_policy::lifecycle::{Event, first_state};
use bailiwick_types::store::{ReadStore, StoreError};

use crate::cases::case_row::CaseRow;
use crate::compat::Feature;
use crate::keys::certificates::{certificate_number, first_period};
use crate::keys::rosters;
use crate::machine::Machine;
use crate::state::rows::{PeriodRow, RequestRow, corrupt};
use crate::state::tables::{CERTIFICATE_OF, UNSEARCHABLE};
use crate::view::RequestState;

/// Sets the first state of an empty request. `is_unsearchable` says whether it is a search that had
/// to skip stored records.
///
/// The request has no key periods, so the certificate under which its order is sealed says who its
/// reviewers are, and how many of them and of the approvers are a quorum.
pub(super) fn begin(
    machine: &mut Machine<'_>,
    row: &mut RequestRow,
    case: &CaseRow,
    is_unsearchable: bool,
) -> Result<(), StoreError> {
    if case.ticket.is_none() || !machine.has(Feature::OpenEmptyRequests)? {
        row.state = first_state(0, case.ticket.is_some());
        if is_unsearchable {
            row.state = RequestState::Refused;
            row.refusal = Some(RefusalCode::InsufficientInformation);
        }
        return Ok(());
    }
    let certificate = first_period(machine.reader(), case.certificate)?.certificate;
    let roster = rosters::number_at(machine.reader(), case.certificate, machine.stamp)?;
    row.state = RequestState::Triage;
    row.rosters = vec![(certificate, roster)];
    if is_unsearchable {
        machine.store.put(UNSEARCHABLE, &row.request.id().0, &[])?;
    }
    Ok(())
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

/// Ends an empty request that has passed its checks. A search that skipped stored records is refused,
/// because `no-data` would deny that they exist. Nobody has refused its order, so no refusal is logged.
pub(super) fn end(store: &dyn ReadStore, row: &mut RequestRow) -> Result<(), StoreError> {
    if store.get(UNSEARCHABLE, &row.request.id().0)?.is_some() {
        row.apply_event(Event::Refused);
        row.refusal = Some(RefusalCode::InsufficientInformation);
    } else {
        row.apply_event(Event::NothingFound);
    }
    Ok(())
}
