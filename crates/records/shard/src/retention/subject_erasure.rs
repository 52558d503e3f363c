//! Erases a subject's records at the subject's own request, unless a hold, an open request or the
//! policy's minimum retention keeps them. There are two commands, and both leave a tombstone.
//!
//! - A clerk's erasure deletes records at once, and its receipt states how many were kept.
//! - A backend's deletion of an account only places the tombstone and ends the phone number. It
//!   reads no hold and deletes no record, so neither its outcome nor its duration can reveal a
//!   hold.
//!
//! The `purge` module then deletes the remaining records as soon as nothing keeps them.

use std::time::Duration;

use bailiwick_envelope::change::SubjectErasure;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::preservation::ErasureReceipt;
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::schedule::DAY;
use bailiwick_envelope::{HashTag, hash};
use bailiwick_types::store::StoreError;
use bailiwick_types::{Minute, Name, ShardId, SubjectPseudonym};

use super::cohorts::Allowance;
use super::guard::Guard;
use super::numbers::earliest_place;
use super::subject_records::{Lifetimes, known_terms, list_records};
use super::{SweepRow, check_terms, erase, late};
use crate::administration::enrolment::{check_sender, edge_key};
use crate::administration::thefts;
use crate::cases::held_index::note_requests;
use crate::compat::{Feature, has_feature};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitioning::layout;
use crate::records::blocks::MINUTE_LEAD;
use crate::records::numbers::{endings, number_periods, number_records, reports};
use crate::records::removal_budget::Removal;
use crate::records::tombstones::{self, Source};
use crate::records::{indexes, late_records};
use crate::rejection::{BlockRejection, HoldRejection, Rejection, RetentionRejection};
use crate::state::rows::{Place, PlacedRecord, read, statistics, write};
use crate::state::tables::{SWEEP, subject_bound};

/// The maximum number of a subject's records that one command erases.
const ERASED_PER_STEP: usize = 4096;
/// How long the background deletion waits after a clerk starts to erase a subject, so that the
/// clerk's own commands delete the records and their receipts count them all.
const CLERKS_HEAD_START: Duration = Duration::from_mins(10);
/// A minute that is later than that of every record.
const LAST_MINUTE: Minute = Minute(u32::MAX);

/// Erases those of a subject's records that do not have to be kept, and logs the receipt.
pub(crate) fn erase_subject(
    machine: &mut Machine<'_>,
    shard: ShardId,
    subject: SubjectPseudonym,
) -> Result<Outcome, Stop> {
    check_sender(machine, &machine.by)?;
    check_shard(machine, shard, &subject)?;
    let terms = if !machine.has(Feature::Tombstones)? {
        Some(check_terms(machine)?)
    } else {
        let terms = known_terms(machine.reader(), machine.stamp)??;
        charge(
            machine,
            Removal::Erasure,
            terms,
            subject,
            whole_minute(LAST_MINUTE),
        )?;

        let previous = tombstones::read(machine.reader(), &subject)?;
        tombstones::place(
            machine,
            &subject,
            whole_minute(machine.stamp.minute()),
            CLERKS_HEAD_START,
            Source::Clerk,
        )?;
        late_records::await_numbers(machine, &subject, previous)?;

        terms
    };

    note_open_requests(machine)?;
    late::review(machine, terms, &subject)?;
    let plan = plan_erasure(machine, terms, subject)?;
    let receipt = carry_out(machine, subject, &plan)?;

    // The outcome omits the subject, because remembered outcomes outlive the erased records.
    Ok(Outcome::SubjectErased {
        at: receipt.at,
        erased: receipt.erased,
        held: receipt.held,
        owed: receipt.owed,
        salt: receipt.salt,
        more: plan.more,
    })
}

/// The time up to which a deletion erases an account's records.
#[derive(Clone, Copy)]
pub(crate) enum DeletedAt {
    /// The end of this minute, as stored commands may state it.
    Minute(Minute),
    /// The time that the backend has stated.
    Stated(EventTime),
    /// The time of the call, or that of the account's latest stored record if a backend's clock was
    /// ahead.
    Call(EventTime),
}

/// Returns the time of an erasure that covers all of a minute.
fn whole_minute(minute: Minute) -> EventTime {
    EventTime::new(minute, Rank::NONE)
}

/// Marks the records of a deleted account as erased, and ends its phone number. Repeating the
/// command with the same time changes nothing.
pub(crate) fn delete_account(
    machine: &mut Machine<'_>,
    shard: ShardId,
    backend: Option<&Name>,
    subject: SubjectPseudonym,
    deleted_at: DeletedAt,
) -> Result<Outcome, Stop> {
    let mut at = match deleted_at {
        DeletedAt::Minute(minute) => whole_minute(minute),
        DeletedAt::Stated(at) | DeletedAt::Call(at) => at,
    };

    let last = at.minute;
    if edge_key(machine.reader(), &machine.by)?.is_none() {
        return Err(BlockRejection::NotEnrolled(machine.by.clone()).into());
    }

    check_shard(machine, shard, &subject)?;
    thefts::check_backend(machine, backend)?;

    // Records dated up to the account's deletion are refused from now on, so a deletion time in the
    // future would keep new records out of the vault.
    if last > machine.stamp.plus(MINUTE_LEAD).minute() {
        return Err(Rejection::Malformed.into());
    }

    let terms = known_terms(machine.reader(), machine.stamp)??;
    if matches!(deleted_at, DeletedAt::Call(_)) {
        at = latest_time(machine, subject, at)?;
    }

    charge(machine, Removal::Deletion, terms, subject, at)?;
    let previous = tombstones::read(machine.reader(), &subject)?;
    tombstones::place(machine, &subject, at, Duration::ZERO, Source::Edge(backend))?;

    // The minimum retention of a number may count from its end.
    if matches!(deleted_at, DeletedAt::Minute(_)) {
        endings::end_erased(machine, &subject, Minute(last.0.saturating_add(1)))?;
    } else {
        late_records::await_numbers(machine, &subject, previous)?;
        reports::record_deletion(machine, backend, &subject, at)?;
    }

    let kept_until = terms
        .map(|terms| terms.ip.min.max(terms.phone.min))
        .filter(|days| *days > 0)
        .map(|days| last.end().plus(DAY * days))
        .filter(|until| machine.stamp < *until);
    Ok(Outcome::AccountDeleted { kept_until })
}

/// Returns the time of a subject's latest record, or `at` if no record is later than that.
fn latest_time(
    machine: &Machine<'_>,
    subject: SubjectPseudonym,
    at: EventTime,
) -> Result<EventTime, StoreError> {
    let store = machine.reader();
    let after = subject_bound(&subject, at.minute).to_vec();
    let mut latest = at;
    for (period, statistics) in statistics(store)? {
        if statistics.last_minute < at.minute {
            continue;
        }
        for record in list_records(store, subject, period, after.clone(), LAST_MINUTE) {
            let time = record?.time();
            if time.is_after(latest) {
                latest = time;
            }
        }
    }
    Ok(latest)
}

fn check_shard(
    machine: &Machine<'_>,
    shard: ShardId,
    subject: &SubjectPseudonym,
) -> Result<(), Stop> {
    if shard != machine.state.shard {
        return Err(HoldRejection::OtherJurisdiction.into());
    }
    machine.check_not_frozen()?;
    if !layout(machine.reader())?
        .of_subject(subject)
        .any(|partition| partition == shard.partition)
    {
        return Err(RetentionRejection::OtherPartition.into());
    }
    Ok(())
}

/// Counts the erasure of a subject's records up to the time `last` against a daily budget, if the
/// subject has records. An account's deletion is sent to every jurisdiction, so it must be free
/// where there are none. Records that only a hold keeps do not count, or the limit would reveal the
/// hold.
fn charge(
    machine: &mut Machine<'_>,
    removal: Removal,
    terms: Option<RetentionTerms>,
    subject: SubjectPseudonym,
    last: EventTime,
) -> Result<(), Stop> {
    let Some(live) = find_live_record(machine, terms, subject, last)? else {
        return Ok(());
    };

    // A former number decides the cohort too, because a false number can make the real one look
    // past its retention.
    let store = machine.reader();
    let erased = tombstones::read(store, &subject)?;
    let mut history = number_records(store, &number_periods(store)?, &subject)?;
    history.retain(|phone| erased.is_none_or(|erased| erased.minute < phone.minute));
    let earliest = earliest_place(&history).filter(|(_, position)| *position < live.1);

    let mut allowance = Allowance::read(machine, removal)?;
    if !allowance.take(machine, earliest.unwrap_or(live))? {
        return Err(Rejection::ErasuresSpent.into());
    }
    Ok(allowance.save(machine)?)
}

/// Returns the place of a record of the subject that the policy keeps and no earlier erasure
/// covers, if an erasure up to the time `last` is new.
///
/// # Security
/// Records after `last` count too. A backdated false number makes the real one look past its
/// retention, so a deletion that is dated between the two would otherwise be free. So would one
/// after a backdated ending or a backdated number in another jurisdiction, if their dates counted
/// here. The charge would then also show whether an ending had named the right number.
fn find_live_record(
    machine: &Machine<'_>,
    terms: Option<RetentionTerms>,
    subject: SubjectPseudonym,
    last: EventTime,
) -> Result<Option<Place>, StoreError> {
    let store = machine.reader();
    let lifetimes = Lifetimes::read_by_arrival(store, terms, &subject, machine.deletion_time())?;
    if lifetimes.erased == Some(tombstones::extend(lifetimes.erased, last)) {
        return Ok(None);
    }

    let last = if has_feature(store, Feature::FirmBudgets)? {
        LAST_MINUTE
    } else {
        last.minute
    };

    let after = lifetimes.erased.map_or_else(Vec::new, |erased| {
        subject_bound(&subject, erased.minute).to_vec()
    });
    for (period, _) in statistics(store)? {
        for record in list_records(store, subject, period, after.clone(), last) {
            let record = record?;
            if !tombstones::covers(lifetimes.erased, record.time())
                && lifetimes.keeps(store, &record, machine.deletion_time())?
            {
                return Ok(Some((record.period, record.position)));
            }
        }
    }

    Ok(None)
}

/// Adds all requests so far to the index that protects records from deletion.
pub(super) fn note_open_requests(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let mut row: SweepRow = read(machine.reader(), SWEEP, &[])?.unwrap_or_default();
    row.requests = note_requests(machine, row.requests)?;
    write(machine.store, SWEEP, &[], &row)
}

/// A subject's records, classified by whether they can be erased.
#[derive(Default)]
pub(super) struct ErasurePlan {
    /// The records to erase, grouped by key period and sorted by position.
    pub(super) gone: Vec<(u32, Vec<PlacedRecord>)>,
    pub(super) held: u32,
    pub(super) owed: u32,
    /// Whether there are more records than one command handles.
    pub(super) more: bool,
}

/// Deletes the records that were found to be erasable, and logs the receipt.
pub(super) fn carry_out(
    machine: &mut Machine<'_>,
    subject: SubjectPseudonym,
    plan: &ErasurePlan,
) -> Result<ErasureReceipt, StoreError> {
    late::keep_ends(machine, &subject, &plan.gone)?;
    let mut erased = 0;
    let mut indexed = Vec::new();
    let mut deleted = endings::DeletedMinutes::new();
    for (period, gone) in plan.gone.iter().filter(|(_, gone)| !gone.is_empty()) {
        let known = indexes::capture_entries(machine.reader(), &subject, *period, gone)?;
        indexed.extend(known);
        endings::note_deleted(machine.reader(), &mut deleted, *period, gone)?;
        erase(machine, *period, gone)?;
        erased += gone.len() as u32;
    }

    endings::after_deletion(machine, &deleted, |_| true)?;
    super::count_deleted(machine, u64::from(erased))?;
    let salt = hash(HashTag::Salt, |e| {
        e.bytes(&machine.salt).text("receipt");
    });
    let receipt = ErasureReceipt {
        jurisdiction: machine.state.shard.jurisdiction,
        subject,
        at: machine.stamp,
        erased,
        held: plan.held,
        owed: plan.owed,
        salt: salt.0,
    };
    machine.log(LeafContent::SubjectErasure(SubjectErasure {
        receipt: receipt.digest(),
        records: erased,
        refused: receipt.refused(),
    }))?;
    indexes::log_tombstones(machine, &subject, indexed)?;

    Ok(receipt)
}

fn plan_erasure(
    machine: &Machine<'_>,
    terms: Option<RetentionTerms>,
    subject: SubjectPseudonym,
) -> Result<ErasurePlan, StoreError> {
    let store = machine.reader();
    let now = machine.deletion_time();

    // Stop once the batch is full, and leave the full counts of kept records to the last step.
    // Counting a million records in every step would take longer than erasing them.
    let stops_when_full = has_feature(store, Feature::BoundedErasureSteps)?;
    let protected = Guard::new(store, now).lines_about(&subject)?;
    let lifetimes = Lifetimes::read(store, terms, &subject)?;
    let mut plan = ErasurePlan::default();

    let mut room = ERASED_PER_STEP;
    for (period, _) in statistics(store)? {
        if plan.more && stops_when_full {
            break;
        }

        let mut gone = Vec::new();
        for record in list_records(store, subject, period, Vec::new(), LAST_MINUTE) {
            let record = record?;
            let covers = |line: &ScopeLine| line.covers(&subject, record.category, record.minute);
            if protected.iter().any(covers) {
                plan.held += 1;
            } else if now < lifetimes.owed_until(&record) {
                plan.owed += 1;
            } else if room == 0 {
                plan.more = true;
                if stops_when_full {
                    break;
                }
            } else {
                room -= 1;
                gone.push(record.read(store)?);
            }
        }

        gone.sort_unstable_by_key(|(position, _)| *position);
        plan.gone.push((period, gone));
    }

    Ok(plan)
}
