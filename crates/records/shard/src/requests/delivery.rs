//! Commands by which a recipient acknowledges delivery and logs the answer to the authority.

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_policy::lifecycle::Event;
use bailiwick_types::{Digest, RequestId};

use super::triage::case_outcome;
use super::{load_now, save};
use crate::daily_budget::spend;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::RequestRejection;
use crate::state::rows::RequestRow;
use crate::state::tables::ANSWERED;

/// The number of answers that a recipient may make in a day. This allows making each answer of the
/// busiest known day several times.
const ANSWERS_A_DAY: u32 = 2_000;

pub(crate) fn deliver(
    machine: &mut Machine<'_>,
    rd: RequestId,
    count: u32,
) -> Result<Outcome, Stop> {
    let mut row = load_for_recipient(machine, rd)?;
    row.state = row.state_at(machine.stamp);
    if !row.apply_event(Event::Delivered) {
        let state = row.state;
        return Err(RequestRejection::State { state }.into());
    }

    let selected = row.selection.count;
    if count > selected {
        return Err(RequestRejection::DeliveredCount { count, selected }.into());
    }

    row.delivered = Some(count);
    let leaf_index = machine.log(LeafContent::Delivery { request: rd, count })?;
    save(machine, &row)?;
    Ok(case_outcome(leaf_index, &row))
}

/// Logs an answer to a request that has releases. An answer may be made again, and each one gets a
/// leaf.
pub(crate) fn log_answer(
    machine: &mut Machine<'_>,
    request: RequestId,
    manifest: Digest,
) -> Result<Outcome, Stop> {
    let row = load_for_recipient(machine, request)?;
    if !row.has_released_records() {
        let state = row.state_at(machine.stamp);
        return Err(RequestRejection::State { state }.into());
    }

    let limit = ANSWERS_A_DAY;
    if !spend(machine, ANSWERED, 1, limit)? {
        return Err(RequestRejection::Answers { limit }.into());
    }

    let by = machine.by.clone();
    machine.log(LeafContent::Answer {
        request,
        by,
        manifest,
    })?;
    Ok(Outcome::Accepted)
}

/// Loads a request, and checks that the caller is its recipient.
fn load_for_recipient(machine: &Machine<'_>, rd: RequestId) -> Result<RequestRow, Stop> {
    let row = load_now(machine, &rd)?.ok_or(RequestRejection::Unknown(rd))?;
    if row.request.recipient.name == machine.by {
        Ok(row)
    } else {
        let by = machine.by.clone();
        Err(RequestRejection::NotRecipient { by }.into())
    }
}
