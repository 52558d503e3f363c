//! Finds the records that one step of the sweep deletes. It takes them from the period's queue. If
//! that is not complete, it reads all the period's records, and fills the queue with those that
//! stay.

use std::ops::Bound;

use bailiwick_envelope::block::SealedRecord;
use bailiwick_types::store::{ReadStore, Row, StoreError};
use bailiwick_types::{Category, Minute, Timestamp};

use super::guard::Guard;
use super::{Pass, RECHECK_HELD, RECORDS_PER_STEP};
use crate::machine::Machine;
use crate::records::blocks::CHUNK;
use crate::records::late_records::is_late;
use crate::records::sweep_queue::{self as queue, Listed, Run};
use crate::state::rows::{PlacedRecord, array, corrupt, parse, rows_after, rows_between, write};
use crate::state::tables::{Position, records, sweep_queue};

/// The number of a queue's rows that are read at once.
const ROWS_PER_READ: usize = 32;

/// The result of examining one batch.
pub(super) struct BatchResult {
    /// The records to delete, sorted by position.
    pub(super) gone: Vec<PlacedRecord>,
    /// Whether the pass is at its end.
    pub(super) finished: bool,
}

/// Examines the next batch of records in a pass.
pub(super) fn examine(
    machine: &mut Machine<'_>,
    pass: &mut Pass,
) -> Result<BatchResult, StoreError> {
    let period = pass.period;
    let now = machine.deletion_time();
    let mut state = queue::load(machine.reader(), period)?;
    let mut batch = Batch {
        store: machine.reader(),
        guard: Guard::new(machine.reader(), now),
        now,
        pass,
        gone: Vec::new(),
    };

    let mut changes = Vec::new();
    let mut staying = Vec::new();
    let finished = match &mut state {
        Some(state) if state.is_complete => batch.read_queue(&mut state.after, &mut changes)?,
        _ => batch.read_period(&mut staying)?,
    };

    let mut gone = batch.gone;
    gone.sort_unstable_by_key(|(position, _)| *position);
    if let Some(mut state) = state {
        for (key, runs) in changes {
            match runs {
                Some(runs) => write(machine.store, sweep_queue(period), &key, &runs)?,
                None => machine.store.delete(sweep_queue(period), &key)?,
            }
        }

        queue::list(machine, period, staying)?;

        // The pass may have missed a block that arrived between its steps.
        state.is_complete |= finished && !state.has_grown;
        queue::save(machine, period, &state)?;
    }

    Ok(BatchResult { gone, finished })
}

/// A key of the queue with its new runs, or with `None` if its row must be deleted.
type Change = (Vec<u8>, Option<Vec<Run>>);

struct Batch<'a> {
    store: &'a dyn ReadStore,
    guard: Guard<'a>,
    now: Timestamp,
    pass: &'a mut Pass,
    gone: Vec<PlacedRecord>,
}

impl Batch<'_> {
    /// Examines the period's next records, and returns whether they were its last.
    fn read_period(&mut self, staying: &mut Vec<Listed>) -> Result<bool, StoreError> {
        let table = records(self.pass.period);
        let after = self.pass.after.as_ref().map_or(&[][..], |key| &key[..]);
        let rows = rows_after(self.store, table, after, RECORDS_PER_STEP)?;
        for row in &rows {
            staying.extend(self.examine(row)?);
            self.pass.after = Some(array(table, &row.0)?);
        }
        Ok(rows.len() < RECORDS_PER_STEP)
    }

    /// Examines the queue's next rows whose hour has begun to be due, and returns whether they were
    /// the last.
    fn read_queue(
        &mut self,
        after: &mut Vec<u8>,
        changes: &mut Vec<Change>,
    ) -> Result<bool, StoreError> {
        let table = sweep_queue(self.pass.period);
        let mut room = RECORDS_PER_STEP;
        for category in Category::ALL {
            let start = after.clone().max(vec![category.code()]);
            let end = Some(vec![category.code() + 1]);
            for row in rows_between(self.store, table, start, end, ROWS_PER_READ) {
                let (key, value) = row?;
                let hour = array(table, key.get(1..5).unwrap_or_default())?;
                if !self.is_due(category, Minute(u32::from_be_bytes(hour))) {
                    break;
                }

                let block = Position::from_key_tail(&key).ok_or_else(|| corrupt(table))?;
                let runs: Vec<Run> = parse(table, &value)?;
                let (due, mut later): (Vec<Run>, Vec<Run>) =
                    runs.iter().partition(|run| self.is_due(category, run.hour));

                // Deleting even one record of a large block rewrites the block's manifest.
                let chunks = runs.iter().map(|run| run.last / CHUNK + 1).max();
                let count: u16 = due.iter().map(|run| run.last - run.first + 1).sum();
                let Some(left) = room.checked_sub(count.max(chunks.unwrap_or(0)).into()) else {
                    return Ok(false);
                };
                room = left;

                let mut staying = self.read_runs(block, &due)?;

                // A row with records in a due hour keeps its key, so that this pass does not meet
                // it again.
                if staying.is_empty() {
                    changes.push((key.clone(), None));
                    if let Some(later_key) = queue::key(category, block, &later) {
                        changes.push((later_key, Some(later)));
                    }
                } else {
                    staying.append(&mut later);
                    changes.push((key.clone(), Some(staying)));
                }

                *after = key;
            }
        }

        Ok(true)
    }

    /// Examines the records in some runs of a block, and returns the runs of those that stay.
    fn read_runs(&mut self, block: Position, runs: &[Run]) -> Result<Vec<Run>, StoreError> {
        let table = records(self.pass.period);
        let mut staying = Vec::new();
        for run in runs {
            let [first, last] =
                [run.first, run.last].map(|index| Position { index, ..block }.key());
            let keys = (Bound::Included(&first[..]), Bound::Included(&last[..]));
            for row in self
                .store
                .scan(table, keys, usize::from(run.last - run.first) + 1)?
            {
                if let Some((position, _, minute)) = self.examine(&row)? {
                    queue::push(&mut staying, minute, position.index);
                }
            }
        }

        Ok(staying)
    }

    /// Adds a record to those to delete if it is due and not held. Returns it if it stays. That
    /// includes a phone number that may still be in use, which the sweep leaves to the checks of
    /// its account.
    fn examine(&mut self, row: &Row) -> Result<Option<Listed>, StoreError> {
        let table = records(self.pass.period);
        let position = Position::from_key_tail(&row.0).ok_or_else(|| corrupt(table))?;
        let record = SealedRecord::from_row(&row.1).map_err(|_| corrupt(table))?;
        let category = record.category;
        let minute = record.minute;

        if self.is_due(category, minute) {
            if self.guard.keeps(&record)? {
                self.pass.held += u64::from(!is_late(self.store, self.pass.period, position)?);
                self.pass.next = self.pass.next.min(self.now.plus(RECHECK_HELD));
            } else {
                self.gone.push((position, record));
                if category != Category::Phone || !self.pass.terms.keeps_numbers_in_use {
                    return Ok(None);
                }
            }
        }

        Ok(Some((position, category, minute)))
    }

    /// Returns whether records of this minute are due. If not, the next pass is due when they are.
    fn is_due(&mut self, category: Category, minute: Minute) -> bool {
        let due = self.pass.terms.due_at(category, minute);
        if due > self.now {
            self.pass.next = self.pass.next.min(due);
        }
        due <= self.now
    }
}
