//! Keeps an order's further parts out of the report, so that each order counts once and the report
//! does not show where its records are (docs/decisions/0036-lead-jurisdiction.md).
//!
//! A vault cannot tell a further part from an order that was entered without its lead, and the lead
//! may come days later. Every case is therefore counted at first. When intake notes that another
//! jurisdiction counts the order, the case's steps are taken back, and only its disclosure remains.
//! The quarter's totals are then those of a log that never had the other steps.

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::step::CaseStep;
use bailiwick_envelope::tally::{CaseEvent, OpenCases};
use bailiwick_types::store::{ReadStore, StoreError};

use super::tally::{self, CountedCase};
use super::{searches, totals};
use crate::machine::Machine;

/// Returns whether the report counts the request or the hold with this id. It does not count a
/// further part, or a request that a correction has replaced.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn is_counted(store: &dyn ReadStore, id: &[u8; 32]) -> Result<bool, StoreError> {
    Ok(tally::load(store, id)?.is_some_and(|case| !case.is_further_part))
}

/// Marks a request, or a hold if `request` is `None`, as a further part. A case stays as it is if
/// the totals of an earlier quarter have its receipt, because those are final.
pub(crate) fn mark(
    machine: &mut Machine<'_>,
    id: &[u8; 32],
    request: Option<&DisclosureRequest>,
) -> Result<(), StoreError> {
    let Some(mut case) = tally::load(machine.reader(), id)? else {
        return Ok(());
    };
    if case.is_further_part {
        return Ok(());
    }

    let was_held_back = match request {
        Some(request) => searches::forget(machine, request, &case)?,
        None => false,
    };
    if !was_held_back {
        let steps = totals::steps_of_case(machine.reader(), case.case)?;
        if !steps.iter().any(is_receipt) {
            return Ok(());
        }
        take_back(machine, &case, &steps)?;
    }

    case.is_further_part = true;
    tally::save(machine, id, case)
}

fn is_receipt(step: &CaseStep) -> bool {
    let events = step.counted.events;
    events.contains(CaseEvent::Received) || events.contains(CaseEvent::PreservationReceived)
}

/// Takes a case's steps out of the quarter's totals. Each gets a reversal in the log, so that
/// auditors still find the totals to be the sum of the steps.
fn take_back(
    machine: &mut Machine<'_>,
    case: &CountedCase,
    steps: &[CaseStep],
) -> Result<(), StoreError> {
    let mut own = OpenCases::default();
    for step in steps {
        own = own.after(step.counted.events);
        if let Some(counted) = step.counted.reversal() {
            totals::keep_only_disclosure(machine, step)?;
            machine.log(LeafContent::CaseStep(Box::new(CaseStep {
                case: case.case,
                counted,
                records: 0,
                users: 0,
            })))?;
        }
    }

    let mut open = tally::open_in_class(machine.reader(), &case.class)?;
    open.pending = open.pending.saturating_sub(own.pending);
    open.preserved = open.preserved.saturating_sub(own.preserved);
    tally::restate_open(machine, &case.class, open)
}
