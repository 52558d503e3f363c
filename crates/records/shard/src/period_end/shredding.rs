//! Deletes the data of a key period that can no longer be decrypted. All its records go in one
//! step, and then its sessions go in batches.

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_types::store::StoreError;
use bailiwick_types::{KeyId, Role};

use super::compat::PeriodNeed;
use super::holders::is_held;
use super::{RECHECK_AFTER, capsules, compat, load_due_period, step_outcome};
use crate::compat::Feature;
use crate::keys::erasures::{ErasureRow, save};
use crate::keys::live_periods::{self, Stage};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitioning::count;
use crate::records::{indexes, late_records, numbers, sweep_queue, tokens};
use crate::rejection::{ErasureRejection, RetentionRejection};
use crate::retention::{self, partitioned};
use crate::state::rows::{PeriodRow, PeriodStatistics, SessionRow, parse, read};
use crate::state::tables::{
    SESSION_OF, STATISTICS, SWEPT, UNANSWERED, answers, block_leaves, headers, manifests,
    member_key, nonces, record_ids, records, sessions, subjects,
};

/// The maximum number of sessions that one command deletes.
const SESSIONS_PER_STEP: usize = 512;

/// The kind of jurisdiction for which a command that deletes a period is valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Groups {
    /// The command is valid only in a jurisdiction with a single group.
    One,
    /// The command is valid in each group of a partitioned jurisdiction.
    Several,
}

/// Runs one step of deleting a key period that can no longer be decrypted.
pub(crate) fn shred(
    machine: &mut Machine<'_>,
    kid: KeyId,
    groups: Groups,
) -> Result<Outcome, Stop> {
    machine.check_not_frozen()?;
    let (number, period, mut row) = load_due_period(machine, kid)?;
    if row.shredded.is_some() {
        return Ok(step_outcome(0, false));
    }

    // Approvers attest in the home group's log. Other partitions rely on the home group for this,
    // and check only that the period is due and that no signed hold has records in it.
    let is_home = machine.state.shard.partition == 0;
    if is_home && !row.is_unreadable(&period) {
        return Err(ErasureRejection::KeysRemain.into());
    }
    if groups == Groups::One && count(machine.reader())? > 1 {
        return Err(RetentionRejection::Partitioned.into());
    }
    if row.dropped.is_some() {
        return forget_sessions(machine, number, &period, row);
    }

    partitioned::check_period(machine, number)?;
    let need = if !machine.has(Feature::LivePeriods)? {
        compat::find_need(machine, number, &mut row)?
    } else if is_home && is_held(machine.reader(), number)? {
        PeriodNeed::Needed
    } else {
        PeriodNeed::Unneeded
    };
    if need == PeriodNeed::Needed {
        row.again = machine.stamp.plus(RECHECK_AFTER);
    }

    let mut gone = 0;
    if need == PeriodNeed::Unneeded {
        if let Some(deleted) = retention::numbers::clear(machine, number)? {
            // The home group asks another partition only once, so that must go on by itself.
            if let Some(mut live) = live_periods::load(machine.reader(), number)? {
                live.stage = Stage::Unreadable;
                live_periods::save(machine, number, &live)?;
            }
            return Ok(step_outcome(u64::from(deleted), true));
        }

        gone = drop_records(machine, number)?;
        machine.log(LeafContent::Shredded { kid, records: gone })?;
        row.dropped = Some(machine.stamp);
        if let Some(mut live) = live_periods::load(machine.reader(), number)? {
            live.stage = Stage::Dropped;
            live_periods::save(machine, number, &live)?;
        }
    }

    save(machine, number, &row)?;
    Ok(step_outcome(gone, need != PeriodNeed::Needed))
}

/// Deletes all of a period's records, and returns their number. They go before the sessions, so
/// that no record is left that refers to a deleted session.
fn drop_records(machine: &mut Machine<'_>, number: u32) -> Result<u64, StoreError> {
    let key = number.to_be_bytes();
    let statistics: PeriodStatistics =
        read(machine.reader(), STATISTICS, &key)?.unwrap_or_default();
    numbers::endings::before_dropping(machine, number)?;
    late_records::forget(machine, number)?;

    let state = &mut machine.state;
    state.records = state.records.saturating_sub(statistics.records);
    state.phones = state.phones.saturating_sub(statistics.phones);

    for table in [STATISTICS, SWEPT] {
        machine.store.delete(table, &key)?;
    }

    for table in [records, subjects, record_ids, manifests, block_leaves] {
        machine.store.drop_table(table(number))?;
    }

    tokens::forget(machine, number)?;
    sweep_queue::forget(machine, number)?;
    numbers::forget(machine, number)?;
    indexes::forget(machine, number)?;
    retention::count_deleted(machine, statistics.records)?;
    Ok(statistics.records)
}

/// Deletes the next batch of a period's sessions, with the index rows that refer to them. The
/// session headers are deleted with the last batch.
fn forget_sessions(
    machine: &mut Machine<'_>,
    number: u32,
    period: &PeriodRow,
    mut row: ErasureRow,
) -> Result<Outcome, Stop> {
    let table = sessions(number);
    let rows = machine
        .reader()
        .scan_prefix(table, &[], SESSIONS_PER_STEP)?;
    let more = rows.len() == SESSIONS_PER_STEP;

    for (key, value) in rows {
        let session: SessionRow = parse(table, &value)?;
        for role in Role::ALL {
            for slot in period.threshold(role).slots() {
                let unanswered = member_key(&[], role, slot, &key);
                machine.store.delete(UNANSWERED, &unanswered)?;
            }
        }

        machine.store.delete(SESSION_OF, &session.sid.0)?;
        machine.store.delete(table, &key)?;
    }

    if !more {
        for table in [sessions, headers, answers] {
            machine.store.drop_table(table(number))?;
        }

        row.shredded = Some(machine.stamp);
        save(machine, number, &row)?;
        if machine.has(Feature::LivePeriods)? {
            machine.store.drop_table(nonces(number))?;
            capsules::shrink(machine, number)?;
            live_periods::end(machine, number)?;
        }
    }

    Ok(step_outcome(0, more))
}
