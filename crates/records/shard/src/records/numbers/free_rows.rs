//! Limits the rows among a subject's endings that no budget counts: refused numbers, notes, and the
//! marks of endings that were passed over.
//!
//! # Security
//! Each event of a subject reads all its rows, so without a limit one sender could slow down the
//! group.

use bailiwick_envelope::numbers::NumberTag;
use bailiwick_types::SubjectPseudonym;
use bailiwick_types::store::StoreError;

use super::reports::{self, Cause, LAST_MINUTE, Report, Thieves};
use crate::machine::Machine;
use crate::state::rows::write;
use crate::state::tables::NUMBER_REPORTS;

/// The most free rows that are kept for one subject, besides those of declared thieves.
const ROWS_PER_SUBJECT: usize = 512;

/// Returns whether the subject has room for `row`. If not, it gets a mark instead, so that answers
/// say that they could not check all its reports.
pub(super) fn admit(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
    row: &Report,
) -> Result<bool, StoreError> {
    let rows = reports::read_rows(machine.reader(), NUMBER_REPORTS, subject, LAST_MINUTE)?;
    let thieves = Thieves::read(machine.reader())?;
    let free = rows
        .iter()
        .filter(|known| is_free(known) && !thieves.may_have_sent(known));

    let is_replaced = |known: &Report| (known.at, known.cause) == (row.at, row.cause);
    if free.count() < ROWS_PER_SUBJECT || rows.iter().any(is_replaced) {
        return Ok(true);
    }

    // The one mark has the latest time, so that an erasure removes it only if it covers all lost
    // rows.
    if let Some(mark) = rows.iter().find(|known| known.cause == Cause::Overflow) {
        if !row.at.is_after(mark.at) {
            return Ok(false);
        }
        machine.store.delete(NUMBER_REPORTS, &mark.key(subject))?;
    }

    let mut mark = row.clone();
    mark.cause = Cause::Overflow;
    write(machine.store, NUMBER_REPORTS, &mark.key(subject), &mark)?;
    Ok(false)
}

fn is_free(row: &Report) -> bool {
    match row.cause {
        Cause::Refused(_) | Cause::EarlierRecord(..) | Cause::PassedOver(_) | Cause::WentOn(..) => {
            true
        }
        // A refused number that was over the daily budget has this form.
        Cause::Number(NumberTag::NONE) => !row.is_backends_ending(),
        _ => false,
    }
}
