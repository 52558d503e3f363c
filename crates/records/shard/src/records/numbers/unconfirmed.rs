//! Keeps the endings that were over the daily budget until they are confirmed
//! (docs/explanation/cryptography.md section 15).
//!
//! ```text
//! over the budget -> unconfirmed -> the budget has room, or two operators accept it -> in force
//! ```
//! They have a table of their own, which selections and retention never read. An unconfirmed ending
//! therefore hides nothing and deletes nothing. Answers show it as doubtful.

use std::collections::BTreeMap;

use bailiwick_envelope::ending::{EndingAcceptance, UnconfirmedEndings};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Minute, Name, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use super::number_periods;
use super::reports::{self, Charge, Report, Thieves};
use crate::administration::changes::CONFIRM_WITHIN;
use crate::daily_budget::{day_number, today};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::Rejection;
use crate::state::rows::{
    self, ShardState, array, corrupt, page_after, parse, read_required, rows_after, write,
};
use crate::state::tables::{ENDING_ACCEPTANCES, STATE, UNCONFIRMED_QUEUE, UNCONFIRMED_REPORTS};

/// The most endings that one command confirms.
const CONFIRMED_PER_STEP: usize = 1_000;
/// The most acceptances that one reply has.
const ACCEPTANCES_LISTED: usize = 1_000;
/// The number of endings that may wait in a group without phone records.
const WAITING_AT_LEAST: u64 = 100_000;
/// Each phone record adds room for this many, so that a migration can end every number: one ending
/// for each of two letter cases under each of two pseudonym keys.
const WAITING_PER_NUMBER: u64 = 4;

/// The state of the queue, which is stored under its empty key.
#[derive(Default, Serialize, Deserialize)]
struct QueueRow {
    count: u64,
    /// The log time of the latest arrival.
    newest: Timestamp,
    /// The last day on which the budget had no room for the oldest ending.
    spent_day: Option<u64>,
    /// Two operators have accepted the endings that had arrived by this log time.
    accepted_until: Timestamp,
    /// For each operator whom nobody has seconded yet, the time to accept until and the log time of
    /// the proposal.
    proposals: BTreeMap<Name, (Timestamp, Timestamp)>,
}

impl QueueRow {
    fn read(store: &dyn ReadStore) -> Result<Self, StoreError> {
        Ok(rows::read(store, UNCONFIRMED_QUEUE, &[])?.unwrap_or_default())
    }

    fn change(machine: &mut Machine<'_>, change: impl FnOnce(&mut Self)) -> Result<(), StoreError> {
        let mut row = Self::read(machine.reader())?;
        change(&mut row);
        write(machine.store, UNCONFIRMED_QUEUE, &[], &row)
    }
}

fn queue_key(subject: &SubjectPseudonym, report: &Report) -> Vec<u8> {
    [&report.stored_at.0.to_be_bytes()[..], &report.key(subject)].concat()
}

/// Splits a key of the queue into the time of arrival and the key of the ending.
fn key_parts(key: &[u8]) -> Result<(Timestamp, &[u8]), StoreError> {
    let (arrived, rest) = key
        .split_first_chunk()
        .ok_or_else(|| corrupt(UNCONFIRMED_QUEUE))?;
    Ok((Timestamp(u64::from_be_bytes(*arrived)), rest))
}

/// Reads a subject's unconfirmed endings up to and including the minute `last`. Those of stolen
/// services are left out.
pub(super) fn read(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
    last: Minute,
) -> Result<Vec<Report>, StoreError> {
    reports::without_void(store, read_all(store, subject, last)?)
}

/// Works like [`read`], but includes the endings of stolen services.
pub(super) fn read_all(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
    last: Minute,
) -> Result<Vec<Report>, StoreError> {
    reports::read_table(store, UNCONFIRMED_REPORTS, subject, last)
}

/// Stores an ending as unconfirmed. If it is already waiting, it keeps its place in the queue,
/// unless a thief had sent it.
pub(super) fn add(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
    report: &Report,
) -> Result<(), StoreError> {
    let key = report.key(subject);
    if let Some(known) = rows::read::<Report>(machine.reader(), UNCONFIRMED_REPORTS, &key)? {
        if !Thieves::read(machine.reader())?.may_have_sent(&known)
            && !known.is_retracted(machine.reader(), subject)?
        {
            return Ok(());
        }
        remove(machine, subject, &known)?;
    }
    super::ending_counts::note(machine, subject, report)?;
    write(machine.store, UNCONFIRMED_REPORTS, &key, report)?;
    let place = queue_key(subject, report);
    machine.store.put(UNCONFIRMED_QUEUE, &place, &subject.0)?;
    QueueRow::change(machine, |queue| {
        queue.count += 1;
        queue.newest = report.stored_at;
    })
}

/// Deletes an unconfirmed ending.
pub(super) fn remove(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
    report: &Report,
) -> Result<(), StoreError> {
    let key = report.key(subject);
    let place = queue_key(subject, report);
    machine.store.delete(UNCONFIRMED_REPORTS, &key)?;
    machine.store.delete(UNCONFIRMED_QUEUE, &place)?;
    QueueRow::change(machine, |queue| queue.count = queue.count.saturating_sub(1))
}

/// Records and logs that an operator accepts the endings that had arrived by `until`. That takes
/// effect if another operator has named the same time.
pub(crate) fn accept(machine: &mut Machine<'_>, until: Timestamp) -> Result<Outcome, Stop> {
    let by = machine.by.clone();
    let now = machine.stamp;

    // Nobody can have examined endings that have not arrived yet.
    if until > now {
        return Err(Rejection::Malformed.into());
    }

    let acceptance = EndingAcceptance::new(by.clone(), until);
    let leaf = machine.log(acceptance.leaf())?;

    // The key inverts the leaf's index, so that a scan returns the newest acceptance first.
    write(
        machine.store,
        ENDING_ACCEPTANCES,
        &(!leaf).to_be_bytes(),
        &acceptance,
    )?;

    QueueRow::change(machine, |queue| {
        let proposals = &mut queue.proposals;
        proposals.retain(|_, (_, at)| now < at.plus(CONFIRM_WITHIN));
        proposals.insert(by, (until, now));

        let agreeing_operators = proposals
            .values()
            .filter(|(time, _)| *time == until)
            .count();
        if agreeing_operators > 1 {
            proposals.retain(|_, (time, _)| *time != until);
            queue.accepted_until = queue.accepted_until.max(until);
        }
    })?;

    Ok(Outcome::Accepted)
}

/// Confirms the oldest endings, until one is neither accepted nor within the budget.
pub(crate) fn confirm(machine: &mut Machine<'_>) -> Result<Outcome, Stop> {
    machine.check_not_frozen()?;
    let accepted_until = QueueRow::read(machine.reader())?.accepted_until;
    let periods = number_periods(machine.reader())?;
    let (oldest, mut more) =
        page_after(machine.reader(), UNCONFIRMED_QUEUE, &[], CONFIRMED_PER_STEP)?;

    let mut deleted = 0;
    for (place, value) in oldest {
        let (arrived, key) = key_parts(&place)?;
        let subject = SubjectPseudonym(array(UNCONFIRMED_QUEUE, &value)?);
        let report: Report = read_required(machine.reader(), UNCONFIRMED_REPORTS, key)?;

        let charge = if arrived <= accepted_until {
            Charge::Free
        } else {
            Charge::Budget
        };

        if !reports::confirm(machine, &periods, &subject, report.clone(), charge)? {
            let day = today(machine);
            QueueRow::change(machine, |queue| queue.spent_day = Some(day))?;
            more = false;
            break;
        }

        remove(machine, &subject, &report)?;
        deleted += 1;
    }

    Ok(Outcome::Swept { deleted, more })
}

/// Summarises the endings that wait for their confirmation.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn summary(store: &dyn ReadStore) -> Result<UnconfirmedEndings, StoreError> {
    let queue = QueueRow::read(store)?;
    let mut summary = UnconfirmedEndings::default();
    (summary.count, summary.accepted_until) = (queue.count, queue.accepted_until);
    summary.arrived = oldest_arrival(store)?.map(|oldest| (oldest, queue.newest));
    Ok(summary)
}

/// Returns the operators' latest acceptances, newest first. The audit log has the hash of each.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn acceptances(store: &dyn ReadStore) -> Result<Vec<EndingAcceptance>, StoreError> {
    store
        .scan_prefix(ENDING_ACCEPTANCES, &[], ACCEPTANCES_LISTED)?
        .iter()
        .map(|(_, row)| parse(ENDING_ACCEPTANCES, row))
        .collect()
}

/// Returns whether further endings may wait for their confirmation.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn has_room(store: &dyn ReadStore) -> Result<bool, StoreError> {
    let state: Option<ShardState> = rows::read(store, STATE, &[])?;
    let numbers = state.map_or(0, |state| state.phones);
    Ok(QueueRow::read(store)?.count < WAITING_AT_LEAST + WAITING_PER_NUMBER * numbers)
}

/// Returns whether the oldest unconfirmed ending may be ready for its confirmation at `now`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn is_due(store: &dyn ReadStore, now: Timestamp) -> Result<bool, StoreError> {
    let queue = QueueRow::read(store)?;
    let may_have_room = queue.spent_day < Some(day_number(now));
    Ok(
        oldest_arrival(store)?
            .is_some_and(|oldest| may_have_room || oldest <= queue.accepted_until),
    )
}

fn oldest_arrival(store: &dyn ReadStore) -> Result<Option<Timestamp>, StoreError> {
    let first = rows_after(store, UNCONFIRMED_QUEUE, &[], 1)?.pop();
    first.map(|(key, _)| Ok(key_parts(&key)?.0)).transpose()
}
