//! Writes the end of a phone number onto its record. That happens if an edge of an earlier release
//! ends the number, or if the record of the number that replaced it is deleted. The `reports`
//! module has all other endings.
//!
//! The second case arises because a hold may keep an old number longer than the next one. Without
//! a recorded end, the old number would be the account's latest again, and an order about a later
//! time would select it.

use std::collections::BTreeMap;

use bailiwick_envelope::numbers::EndingOutcome;
use bailiwick_envelope::rank::Rank;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute, ShardId, SubjectPseudonym};

use super::history::{Confirmation, History};
use super::{NumberPeriod, NumberRow, RowEnd, change_row_count, checks, number_periods};
use crate::administration::enrolment::edge_key;
use crate::cases::held_index::{held_subjects, is_named};
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitioning::layout;
use crate::records::removal_budget::Removal;
use crate::records::retracted::Retracted;
use crate::records::tombstones;
use crate::rejection::{BlockRejection, HoldRejection, Rejection, RetentionRejection};
use crate::state::rows::{PlacedRecord, read, write};
use crate::state::tables::{numbers, subject_key, subjects};

/// The maximum number of phone numbers that one command may end.
const ENDINGS_PER_COMMAND: usize = 1_000;

/// The minutes of deleted phone records, by subject. Each says whether all of its records were
/// later than its first instant.
pub(crate) type DeletedMinutes = BTreeMap<SubjectPseudonym, BTreeMap<Minute, bool>>;

/// Adds the phone records among `gone` to `deleted`. They must not have been erased yet. A
/// retracted record has replaced no number, and is left out.
pub(crate) fn note_deleted(
    store: &dyn ReadStore,
    deleted: &mut DeletedMinutes,
    period: u32,
    gone: &[PlacedRecord],
) -> Result<(), StoreError> {
    let retracted = Retracted::read(store)?;
    for (position, record) in gone {
        let kind = record.category;
        let place = (period, *position);
        if kind == Category::Phone
            && !retracted.has_record(store, &record.subject, kind, record.minute, place)?
        {
            let key = subject_key(&record.subject, record.minute, Category::Phone, *position);
            let rank = Rank::from_bytes(&store.get(subjects(period), &key)?.unwrap_or_default());
            let minutes = deleted.entry(record.subject).or_default();
            *minutes.entry(record.minute).or_insert(true) &= rank.is_inside_minute();
        }
    }
    Ok(())
}

/// Ends, for each subject in `endings`, the phone number that the subject had just before the given
/// minute.
pub(crate) fn end(
    machine: &mut Machine<'_>,
    shard: ShardId,
    endings: &[(SubjectPseudonym, Minute)],
) -> Result<Outcome, Stop> {
    check(machine, shard, endings.iter().map(|(subject, _)| subject))?;
    let periods = number_periods(machine.reader())?;
    let mut outcomes = Vec::with_capacity(endings.len());
    for (subject, minute) in endings {
        let history = History::read(machine.reader(), &periods, subject, *minute)?;
        let records = history.last_before(*minute);
        let erased = tombstones::read(machine.reader(), subject)?;

        // Answer as if an erased number were gone, because a hold may be what keeps it.
        if records
            .first()
            .is_some_and(|confirmation| tombstones::covers(erased, confirmation.time()))
        {
            end_erased(machine, subject, *minute)?;
            outcomes.push(EndingOutcome::NoNumber);
            continue;
        }

        let known = records
            .first()
            .map(|confirmation| history.end_after(confirmation.minute));
        outcomes.push(match known {
            None => EndingOutcome::NoNumber,
            Some(end) if end == RowEnd::At(*minute) => EndingOutcome::Repeated,
            Some(end) if end.minute().is_some_and(|end| end < *minute) => EndingOutcome::NoNumber,
            Some(_) if !Removal::Ending.charge(machine, 1)? => EndingOutcome::OverBudget,
            Some(_) => {
                record_end(machine, subject, records, RowEnd::At(*minute))?;
                EndingOutcome::Ended
            }
        });
    }

    Ok(Outcome::NumbersEnded(outcomes))
}

/// Ends the phone number that an erased subject had just before `minute`, unless it has already
/// ended. The erasure has been charged to a daily budget, so this is not.
pub(crate) fn end_erased(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
    minute: Minute,
) -> Result<(), StoreError> {
    let periods = number_periods(machine.reader())?;
    let history = History::read(machine.reader(), &periods, subject, minute)?;
    let records = history.last_before(minute);
    let is_open = records.first().is_some_and(|confirmation| {
        let end = history.end_after(confirmation.minute);
        end.minute().is_none()
    });
    if is_open {
        record_end(machine, subject, records, RowEnd::At(minute))?;
    }
    Ok(())
}

/// Checks that the caller may end the numbers of these subjects in this group.
pub(super) fn check<'a>(
    machine: &Machine<'_>,
    shard: ShardId,
    mut subjects: impl ExactSizeIterator<Item = &'a SubjectPseudonym>,
) -> Result<(), Stop> {
    if shard != machine.state.shard {
        return Err(HoldRejection::OtherJurisdiction.into());
    }
    if subjects.len() > ENDINGS_PER_COMMAND {
        return Err(Rejection::Malformed.into());
    }
    machine.check_not_frozen()?;
    if edge_key(machine.reader(), &machine.by)?.is_none() {
        return Err(BlockRejection::NotEnrolled(machine.by.clone()).into());
    }
    let layout = layout(machine.reader())?;
    if subjects.any(|subject| layout.of_numbers(subject) != shard.partition) {
        return Err(RetentionRejection::OtherPartition.into());
    }
    Ok(())
}

/// Preserves the endings stored on phone records that are about to be erased. Each is copied to the
/// number that was last confirmed between that record and its ending. Such a number arrived after
/// the ending was stored, and would otherwise be in force again.
pub(super) fn pass_on(
    machine: &mut Machine<'_>,
    period: u32,
    gone: &[PlacedRecord],
) -> Result<(), StoreError> {
    // Listing the periods costs one lookup for each, so it is not repeated for every record.
    let mut known = None;
    for (position, record) in gone {
        if record.category != Category::Phone {
            continue;
        }

        let key = subject_key(&record.subject, record.minute, Category::Phone, *position);
        let row: Option<NumberRow> = read(machine.reader(), numbers(period), &key)?;
        let Some(RowEnd::At(end)) = row.map(|row| row.end) else {
            continue;
        };

        let periods = known
            .take()
            .map_or_else(|| number_periods(machine.reader()), Ok)?;
        let history = History::read(machine.reader(), &periods, &record.subject, end)?;
        let heirs: Vec<Confirmation> = history
            .last_before(end)
            .iter()
            .filter(|confirmation| confirmation.minute >= record.minute)
            .filter(|confirmation| confirmation.row().end.minute().is_none_or(|own| end < own))
            .copied()
            .collect();
        record_end(machine, &record.subject, &heirs, RowEnd::At(end))?;

        // A new row in the table of numbers can make its period complete.
        known = heirs
            .iter()
            .all(|confirmation| confirmation.stored.is_some())
            .then_some(periods);
    }

    Ok(())
}

/// Marks each remaining phone number that one of the `deleted` records had replaced as ended.
///
/// For a subject that no hold or request names, only the key periods that `may_have_older` accepts
/// are read.
pub(crate) fn after_deletion(
    machine: &mut Machine<'_>,
    deleted: &DeletedMinutes,
    may_have_older: impl Fn(u32) -> bool,
) -> Result<(), StoreError> {
    if deleted.is_empty() || !machine.has(Feature::NumberStates)? {
        return Ok(());
    }

    let all = number_periods(machine.reader())?;
    let mut with_older = all.clone();
    with_older.retain(|period| may_have_older(period.number));

    for (subject, minutes) in deleted {
        let is_held = is_named(machine.reader(), subject)?;
        let periods = if is_held { &all } else { &with_older };
        end_before(machine, periods, subject, minutes)?;
    }

    Ok(())
}

/// Marks the phone numbers that a key period's records had replaced as ended, before the whole
/// period is dropped. This is done only for subjects of holds and requests, because the period may
/// have millions of others, which is too many for one command.
pub(crate) fn before_dropping(machine: &mut Machine<'_>, period: u32) -> Result<(), StoreError> {
    if !machine.has(Feature::NumberStates)? {
        return Ok(());
    }

    let (dropped, others): (Vec<_>, Vec<_>) = number_periods(machine.reader())?
        .into_iter()
        .partition(|candidate| candidate.number == period);
    if dropped.is_empty() {
        return Ok(());
    }

    for subject in held_subjects(machine.reader())? {
        let history = History::read(machine.reader(), &dropped, &subject, Minute(u32::MAX))?;
        let is_inside = |record: &Confirmation| record.time().rank.is_inside_minute();
        let minutes = history
            .minutes()
            .map(|records| (records[0].minute, records.iter().all(is_inside)))
            .collect();
        end_before(machine, &others, &subject, &minutes)?;
    }

    Ok(())
}

fn end_before(
    machine: &mut Machine<'_>,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
    deleted: &BTreeMap<Minute, bool>,
) -> Result<(), StoreError> {
    let Some((last, _)) = deleted.last_key_value() else {
        return Ok(());
    };

    let history = History::read(machine.reader(), periods, subject, *last)?;
    let is_exact = machine.has(Feature::ExactEndsOfDeletions)?;
    let mut ended = None;
    for (minute, is_inside) in deleted {
        let records = history.last_before(*minute);

        // Only the first deleted record after a number ends it. An equal tag does not prove a
        // repetition.
        let Some(first) = records
            .first()
            .filter(|confirmation| ended != Some(confirmation.minute))
        else {
            continue;
        };
        ended = Some(first.minute);

        let known = history.end_after(first.minute).minute();
        if known.is_none_or(|known| *minute < known) {
            let end = if is_exact && *is_inside {
                RowEnd::During(*minute)
            } else {
                RowEnd::NotBefore(*minute)
            };
            record_end(machine, subject, records, end)?;
        }
    }

    Ok(())
}

fn record_end(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
    records: &[Confirmation],
    end: RowEnd,
) -> Result<(), StoreError> {
    for record in records {
        let key = subject_key(subject, record.minute, Category::Phone, record.position);
        let row = NumberRow {
            end,
            ..record.row()
        };
        write(machine.store, numbers(record.period), &key, &row)?;
        change_row_count(machine, record.period, i64::from(record.stored.is_none()))?;

        if let Some(minute) = end.minute()
            && record.row().end != end
            && checks::are_used(machine.reader())?
        {
            checks::schedule(machine, minute, (record.period, record.position))?;
        }
    }

    Ok(())
}
