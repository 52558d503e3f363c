//! Recalling or withdrawing a request, after which members release nothing more for it.

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_policy::lifecycle::Event;
use bailiwick_types::store::StoreError;
use bailiwick_types::{RequestId, RequestState};

use super::triage::case_outcome;
use super::{load_now, save};
use crate::administration::enrolment::{Kind, find};
use crate::machine::{Machine, Stop, check_text};
use crate::outcome::Outcome;
use crate::rejection::{RequestRejection, TextField};
use crate::report::tally;

pub(crate) fn recall(
    machine: &mut Machine<'_>,
    rd: RequestId,
    reason: String,
) -> Result<Outcome, Stop> {
    check_text(TextField::Reason, &reason)?;
    let unknown = RequestRejection::Unknown(rd);
    let mut row = load_now(machine, &rd)?.ok_or(unknown)?;
    row.state = row.state_at(machine.stamp);

    let event = if is_withdrawn(machine, row.state)? {
        Event::Withdrawn
    } else {
        Event::Recalled
    };

    if !row.apply_event(event) {
        let state = row.state;
        return Err(RequestRejection::State { state }.into());
    }

    let leaf_index = log(machine, rd, &reason)?;
    save(machine, &row)?;
    Ok(case_outcome(leaf_index, &row))
}

/// Logs that a request has ended early, with the reason.
pub(super) fn log(
    machine: &mut Machine<'_>,
    request: RequestId,
    reason: &str,
) -> Result<u64, StoreError> {
    machine.log(LeafContent::Recall {
        request,
        reason: reason.to_owned(),
        by: machine.by.clone(),
    })
}

/// Returns whether this is a withdrawal: an intake service takes back a request that has not been
/// disclosed. Every other case is a recall.
fn is_withdrawn(machine: &Machine<'_>, state: RequestState) -> Result<bool, StoreError> {
    let store = machine.reader();
    let by_intake = find(store, Kind::Intake, &machine.by)?.is_some();
    Ok(by_intake && state.is_open() && tally::is_open(store)?)
}
