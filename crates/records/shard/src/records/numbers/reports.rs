//! Stores the endings that edges report (docs/explanation/cryptography.md section 15).
//!
//! An ending is a row of its own, and is matched with the subject's phone records whenever those
//! are read. It therefore has the same effect whether it arrives before or after them. A row stays
//! until the subject's records are erased, so that a number which is sent again stays ended. Like a
//! tombstone's, its key has only a hash of the pseudonym. The `unconfirmed` module has the endings
//! that were over the budget.
//!
//! # Security
//! The reply to a backend's ending, and its charge to the budget, depend only on the times of the
//! subject's earlier endings and deletions. They reveal no number, no record and no hold. Copies of
//! endings play no part in either, because a copy is kept only if it has matched a number.

use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_envelope::ending::{Ending, EndingKind, EndingReceipt};
use bailiwick_envelope::numbers::{EndingOutcome, NumberTag};
use bailiwick_envelope::rank::EventTime;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_envelope::{HashTag, hash};
use bailiwick_types::limits::{SESSION_GRACE, SESSION_LIFETIME_CEILING};
use bailiwick_types::store::{ReadStore, StoreError, Table};
use bailiwick_types::{Category, Minute, Name, RecordId, ShardId, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use super::history::History;
use super::{
    NumberPeriod, checks, earlier_records, ending_counts, endings, free_rows, next_event,
    number_periods, retracted_events, unconfirmed,
};
use crate::administration::retention_terms::retention_terms;
use crate::administration::thefts;
use crate::compat::{Feature, has_feature};
use crate::daily_budget::spend_budget;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::records::removal_budget::{ENDINGS_A_DAY, Removal};
use crate::records::retracted::Retracted;
use crate::records::{late_records, tombstones};
use crate::state::PAGE;
use crate::state::rows::{Place, SessionRow, parse, read_required, rows_between, write};
use crate::state::tables::{ENDINGS, NUMBER_REPORTS, UNCONFIRMED_REPORTS, sessions};

/// The most endings that are kept for one subject and instant. Only the first is charged, so
/// without a limit a backend could fill the store for free. An account has only one number to end.
const ENDINGS_PER_INSTANT: usize = 8;
/// The number of a subject's endings at which the shard stops awaiting its late numbers. No budget
/// counts most of the rows that it keeps for those.
const ROWS_WHILE_AWAITING: usize = 512;
/// How long after the declaration of a theft an edge may still store a copy of the thief's event.
/// The partitions take the declaration one after another, and the copy's call can be repeated.
const COPIES_ARRIVE_WITHIN: Duration = Duration::from_mins(3);
/// The length of the hash of its subject with which an ending's key begins.
pub(super) const PREFIX_BYTES: usize = 16;
/// A minute that is later than that of every record.
pub(super) const LAST_MINUTE: Minute = Minute(u32::MAX);

/// A stored ending.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Report {
    pub(super) at: EventTime,
    pub(super) cause: Cause,
    pub(super) edge: Name,
    pub(super) backend: Option<Name>,
    /// The log time at which the ending arrived.
    pub(super) stored_at: Timestamp,
    /// Whether the backend's ending was sent for the other letter case of a UUID.
    is_copy: bool,
}

/// The reason that a number ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Cause {
    /// A backend ended whichever number the account had.
    AnyNumber,
    /// A backend ended the number with this tag.
    Number(NumberTag),
    /// A backend ended the number of this record. The record's tag is added once it is known,
    /// because the record may be deleted before later confirmations of its number.
    Record(RecordId, Option<NumberTag>),
    /// The account confirmed a number that is not stored under this pseudonym, and which differs
    /// from the one with this tag.
    Elsewhere(NumberTag),
    /// The account was deleted.
    Deletion,
    /// The account confirmed the number with this tag, which was too old to store. That ends any
    /// other.
    Refused(NumberTag),
    /// This record, whose number has this tag, is stored under an earlier pseudonym key. That ends
    /// nothing.
    EarlierRecord(RecordId, NumberTag),
    /// The account confirmed a number whose record the retention has deleted. The edge and the time
    /// of arrival are those of the record's session.
    DeletedRecord,
    /// The ending of this time may concern a number that another pseudonym confirmed in this
    /// minute, but that pseudonym was not told. That ends nothing.
    PassedOver(Minute),
    /// Like `Elsewhere`, but an edge has made the row from the vaults' reply about another
    /// pseudonym. Before [`Feature::DoubtfulRecords`], such a row was stored as `Elsewhere`.
    Relayed(NumberTag),
    /// The subject had no room for a free row of this time, and maybe for earlier ones. That ends
    /// nothing.
    Overflow,
    /// A backend ended a number, or the one with this tag, in a country whose records this
    /// jurisdiction kept until this minute. A number that was confirmed since may be another
    /// country's.
    KeptUntil(Minute, Option<NumberTag>),
    /// The record of this time repeats the number with this tag, which another pseudonym confirmed
    /// in this minute, but that pseudonym was not told. That ends nothing.
    WentOn(Minute, NumberTag),
    /// Like `Elsewhere` without a tag, for a number that was retracted when the row was stored.
    AfterRetracted,
}

impl Cause {
    /// Returns whether this ends the number with `tag` that was `confirmed` in this minute, or
    /// `None` if that cannot be told.
    pub(super) fn ends(self, tag: NumberTag, confirmed: Minute) -> Option<bool> {
        match self {
            Self::AnyNumber
            | Self::Elsewhere(_)
            | Self::Relayed(_)
            | Self::AfterRetracted
            | Self::Deletion
            | Self::DeletedRecord => Some(true),
            Self::Number(named) | Self::Record(_, Some(named)) => named.is_same_number(tag),
            Self::Refused(other) => other.is_same_number(tag).map(|is_same| !is_same),
            Self::KeptUntil(until, named) => named
                .map_or(Some(true), |named| named.is_same_number(tag))
                .filter(|ends| !ends || confirmed < until),
            Self::Record(_, None)
            | Self::EarlierRecord(..)
            | Self::PassedOver(_)
            | Self::WentOn(..)
            | Self::Overflow => Some(false),
        }
    }

    fn key(self) -> Vec<u8> {
        match self {
            Self::AnyNumber => vec![1],
            Self::Number(tag) => [&[2][..], &tag.0].concat(),
            Self::Record(id, _) => [&[3][..], &id.0].concat(),
            Self::Elsewhere(tag) | Self::Relayed(tag) => [&[4][..], &tag.0].concat(),
            Self::Deletion => vec![5],
            Self::Refused(tag) => [&[6][..], &tag.0].concat(),
            Self::EarlierRecord(id, _) => [&[7][..], &id.0].concat(),
            Self::DeletedRecord => vec![8],
            Self::PassedOver(minute) => [&[9][..], &minute.0.to_be_bytes()].concat(),
            Self::Overflow => vec![10],
            Self::KeptUntil(_, tag) => [&[11][..], &tag.unwrap_or_default().0].concat(),
            Self::WentOn(minute, _) => [&[12][..], &minute.0.to_be_bytes()].concat(),
            Self::AfterRetracted => vec![13],
        }
    }
}

impl Report {
    pub(super) fn new(
        machine: &Machine<'_>,
        backend: Option<&Name>,
        at: EventTime,
        cause: Cause,
    ) -> Self {
        Self {
            at,
            cause,
            edge: machine.by.clone(),
            backend: backend.cloned(),
            stored_at: machine.stamp,
            is_copy: false,
        }
    }

    /// Returns whether a backend has sent this ending for this very subject.
    pub(super) fn is_backends_ending(&self) -> bool {
        let is_derived = matches!(
            self.cause,
            Cause::Elsewhere(_)
                | Cause::Relayed(_)
                | Cause::AfterRetracted
                | Cause::Deletion
                | Cause::Refused(_)
                | Cause::EarlierRecord(..)
                | Cause::DeletedRecord
                | Cause::PassedOver(_)
                | Cause::WentOn(..)
                | Cause::Overflow
        );
        !is_derived && !self.is_copy
    }

    /// Returns whether a retraction can cover this ending. None covers the deletion of an account,
    /// or a row whose time of arrival is not that of its event.
    pub(super) fn can_be_retracted(&self) -> bool {
        !matches!(
            self.cause,
            Cause::Deletion | Cause::DeletedRecord | Cause::Overflow
        )
    }

    /// Returns whether a retraction of phone numbers covers this ending.
    pub(super) fn is_retracted(
        &self,
        store: &dyn ReadStore,
        subject: &SubjectPseudonym,
    ) -> Result<bool, StoreError> {
        if !self.can_be_retracted() {
            return Ok(false);
        }
        let minute = self.at.minute;
        Retracted::read(store)?.has_event(store, subject, Category::Phone, minute, self.stored_at)
    }

    /// Returns whether an edge may have made this row from the vaults' reply about another
    /// pseudonym. It then names that edge, and not the sender of the event.
    fn may_be_second_hand(&self, relays_ids: bool) -> bool {
        match self.cause {
            Cause::Number(_) => self.is_copy,
            Cause::Record(_, Some(NumberTag::NONE)) => self.is_copy && relays_ids,
            Cause::Relayed(_) => true,
            _ => false,
        }
    }

    pub(super) fn key(&self, subject: &SubjectPseudonym) -> Vec<u8> {
        [
            &prefix(subject)[..],
            &self.at.minute.0.to_be_bytes(),
            &self.cause.key(),
            self.at.rank.as_bytes(),
        ]
        .concat()
    }
}

/// The declared thefts, which take back the endings that a thief may have sent.
pub(super) struct Thieves {
    declared: Vec<DeclaredTheft>,
    /// Whether a theft also takes back the second-hand rows that arrived while it lasted.
    covers_copies: bool,
    /// Whether such a row can name the record of a concealed number.
    relays_ids: bool,
}

impl Thieves {
    pub(super) fn read(store: &dyn ReadStore) -> Result<Self, StoreError> {
        let declared = thefts::declared(store)?;
        let covers_copies = !declared.is_empty() && has_feature(store, Feature::DoubtfulRecords)?;
        let relays_ids = covers_copies && has_feature(store, Feature::UntaggedEndings)?;
        Ok(Self {
            declared,
            covers_copies,
            relays_ids,
        })
    }

    /// Returns whether a stolen service may have sent this ending, or the event that it repeats.
    pub(super) fn may_have_sent(&self, report: &Report) -> bool {
        let edge = &report.edge;
        let arrived = report.stored_at;
        let mut declared = self.declared.iter();
        if report.cause == Cause::DeletedRecord {
            // A session does not say which backend has sent a record.
            let until = arrived.plus(SESSION_LIFETIME_CEILING + SESSION_GRACE);
            return declared.any(|theft| theft.may_have_stored(edge, arrived, until));
        }
        let has_lasted = |known: &DeclaredTheft| {
            (known.theft.since..=known.declared_at.plus(COPIES_ARRIVE_WITHIN)).contains(&arrived)
        };
        thefts::is_void(&self.declared, edge, report.backend.as_ref(), arrived)
            || (self.covers_copies
                && report.may_be_second_hand(self.relays_ids)
                && declared.any(has_lasted))
    }
}

pub(super) fn prefix(subject: &SubjectPseudonym) -> Vec<u8> {
    let digest = hash(HashTag::Salt, |e| {
        e.bytes(&subject.0).text("ended numbers");
    });
    digest.0[..PREFIX_BYTES].to_vec()
}

/// Reads a subject's endings up to and including the minute `last`, by minute. Those of stolen
/// services are left out.
pub(super) fn read(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
    last: Minute,
) -> Result<Vec<Report>, StoreError> {
    without_void(store, read_all(store, subject, last)?)
}

/// Removes the endings of stolen services.
pub(super) fn without_void(
    store: &dyn ReadStore,
    mut reports: Vec<Report>,
) -> Result<Vec<Report>, StoreError> {
    if !reports.is_empty() {
        let thieves = Thieves::read(store)?;
        reports.retain(|report| !thieves.may_have_sent(report));
    }
    Ok(reports)
}

/// Works like [`read`], but includes the endings of stolen services.
pub(super) fn read_all(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
    last: Minute,
) -> Result<Vec<Report>, StoreError> {
    read_table(store, NUMBER_REPORTS, subject, last)
}

/// Reads a subject's rows up to and including the minute `last` from a table of endings, without
/// the retracted ones.
pub(super) fn read_table(
    store: &dyn ReadStore,
    table: Table,
    subject: &SubjectPseudonym,
    last: Minute,
) -> Result<Vec<Report>, StoreError> {
    let unretracted = |table| {
        let mut reports = Vec::new();
        for report in read_rows(store, table, subject, last)? {
            if !report.is_retracted(store, subject)? {
                reports.push(report);
            }
        }
        Ok::<_, StoreError>(reports)
    };

    let mut reports = unretracted(table)?;
    let lacks_tag = |report: &Report| matches!(report.cause, Cause::Record(_, None));
    if reports.iter().any(lacks_tag) {
        let notes = without_void(store, unretracted(NUMBER_REPORTS)?)?;
        earlier_records::add_tags(&mut reports, &notes);
    }

    Ok(reports)
}

/// Works like [`read_table`], but includes retracted rows, and takes no tags from notes.
pub(super) fn read_rows(
    store: &dyn ReadStore,
    table: Table,
    subject: &SubjectPseudonym,
    last: Minute,
) -> Result<Vec<Report>, StoreError> {
    let first = prefix(subject);
    let end = [&first[..], &last.0.saturating_add(1).to_be_bytes()].concat();
    rows_between(store, table, first, Some(end), PAGE)
        .map(|row| parse(table, &row?.1))
        .collect()
}

/// Returns a report that is not known to be earlier than another.
pub(super) fn latest<'a>(reports: impl Iterator<Item = &'a Report>) -> Option<&'a Report> {
    reports.reduce(|known, next| {
        if next.at.is_after(known.at) {
            next
        } else {
            known
        }
    })
}

/// Records endings, and returns one receipt for each.
pub(crate) fn record(
    machine: &mut Machine<'_>,
    shard: ShardId,
    backend: Option<&Name>,
    endings: &[Ending],
) -> Result<Outcome, Stop> {
    endings::check(machine, shard, endings.iter().map(|ending| &ending.subject))?;
    thefts::check_backend(machine, backend)?;
    let periods = number_periods(machine.reader())?;
    let mut receipts = Vec::with_capacity(endings.len());
    for ending in endings {
        let mut next = None;
        let is_erased = tombstones::covers(
            tombstones::read(machine.reader(), &ending.subject)?,
            ending.at,
        );
        let cause = match ending.kind {
            EndingKind::Number(tag) => Cause::Number(tag),
            EndingKind::Record(id) => Cause::Record(id, None),
            EndingKind::KeptUntil(minute, tag) => Cause::KeptUntil(minute, tag),
            EndingKind::ReplacedElsewhere(tag)
                if !ending.is_other_case && machine.has(Feature::DoubtfulRecords)? =>
            {
                Cause::Relayed(tag)
            }
            EndingKind::ReplacedElsewhere(tag) => Cause::Elsewhere(tag),
            EndingKind::ConfirmedElsewhere(tag) => {
                let history =
                    History::read(machine.reader(), &periods, &ending.subject, LAST_MINUTE)?;

                // This jurisdiction has refused the number, so there is no record that needs an
                // end.
                let is_refused = is_erased && ending.is_other_case;
                if !is_refused {
                    next = next_event::find(machine, &history, ending, tag)?;
                } else if may_repeat(&history, ending.at, tag) {
                    receipts.push(EndingReceipt::new(EndingOutcome::Ended, None));
                    continue;
                }

                replacement(&history, ending.at, tag)
            }
            _ => Cause::AnyNumber,
        };

        let report = Report {
            is_copy: ending.is_other_case,
            ..Report::new(machine, backend, ending.at, cause)
        };
        let outcome = if report.is_backends_ending() {
            record_backends_ending(machine, &periods, &ending.subject, report, Charge::Budget)?
        } else if is_erased && matches!(cause, Cause::Elsewhere(_) | Cause::Relayed(_)) {
            record_late_number(machine, &periods, &ending.subject, report)?;
            EndingOutcome::Ended
        } else {
            // A number that arrives later is compared with the other pseudonyms in its turn.
            store_if_effective(machine, &periods, &ending.subject, report)?;
            EndingOutcome::Ended
        };

        receipts.push(EndingReceipt::new(outcome, next));
    }

    Ok(Outcome::EndingsRecorded(receipts))
}

/// Stores backends' endings and their copies as unconfirmed. A confirmation among `endings` is that
/// of a number which the edge has refused as too old, and ends the number before it. A record under
/// an earlier key is only noted.
pub(crate) fn keep(
    machine: &mut Machine<'_>,
    shard: ShardId,
    backend: Option<&Name>,
    endings: &[Ending],
) -> Result<Outcome, Stop> {
    endings::check(machine, shard, endings.iter().map(|ending| &ending.subject))?;
    thefts::check_backend(machine, backend)?;
    let periods = number_periods(machine.reader())?;
    let mut waiting = vec![None; endings.len()];
    for (index, ending) in endings.iter().enumerate() {
        let subject = &ending.subject;
        let at = ending.at;
        let history = History::read(machine.reader(), &periods, subject, at.minute)?;
        let is_erased = tombstones::covers(tombstones::read(machine.reader(), subject)?, at);
        let cause = match ending.kind {
            EndingKind::Number(tag) => Cause::Number(tag),
            EndingKind::Record(id) => {
                Cause::Record(id, history.tag_of_record(machine.reader(), id, at.minute)?)
            }
            EndingKind::ConfirmedElsewhere(tag) if may_be_stored(&history, at, tag) => continue,
            EndingKind::ConfirmedElsewhere(tag) if !is_erased => Cause::Refused(tag),
            EndingKind::ConfirmedElsewhere(tag) if may_repeat(&history, at, tag) => continue,
            EndingKind::ConfirmedElsewhere(tag) => replacement(&history, at, tag),
            EndingKind::ReplacedElsewhere(tag) => Cause::Elsewhere(tag),
            EndingKind::EarlierRecord(id, tag) => Cause::EarlierRecord(id, tag),
            EndingKind::KeptUntil(minute, tag) => Cause::KeptUntil(minute, tag),
            _ => Cause::AnyNumber,
        };

        let report = Report {
            is_copy: ending.is_other_case,
            ..Report::new(machine, backend, at, cause)
        };
        match cause {
            Cause::Refused(_) => record_old_number(machine, &periods, subject, report)?,
            Cause::Elsewhere(_) => record_late_number(machine, &periods, subject, report)?,
            Cause::EarlierRecord(_, tag) => {
                waiting[index] = earlier_records::note(machine, &periods, subject, report, tag)?;
            }
            _ => unconfirmed::add(machine, subject, &report)?,
        }
    }

    Ok(Outcome::EndingsKept(waiting))
}

/// Whether an ending counts against the daily budget.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Charge {
    Budget,
    /// Two operators have accepted the ending.
    Free,
}

impl Charge {
    /// Returns false if the budget has no room.
    fn pay(self, machine: &mut Machine<'_>) -> Result<bool, StoreError> {
        Ok(self == Self::Free || Removal::Ending.charge(machine, 1)?)
    }
}

/// Puts an unconfirmed ending into force, and returns false if the budget has no room for it. It
/// keeps its time of arrival, so that the declaration of a theft can still take it back.
pub(super) fn confirm(
    machine: &mut Machine<'_>,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
    report: Report,
    charge: Charge,
) -> Result<bool, StoreError> {
    let is_void = Thieves::read(machine.reader())?.may_have_sent(&report);
    if report.is_backends_ending() && !is_void {
        let outcome = record_backends_ending(machine, periods, subject, report, charge)?;
        return Ok(outcome != EndingOutcome::OverBudget);
    }
    // A thief's ending stays without effect, and is kept only for answers to show. A copy is
    // charged here, because its original may be in another group.
    let is_paid = is_void || charge.pay(machine)?;
    if is_paid {
        store_if_effective(machine, periods, subject, report)?;
    }
    Ok(is_paid)
}

/// Ends the number that a subject had when its account was deleted.
pub(crate) fn record_deletion(
    machine: &mut Machine<'_>,
    backend: Option<&Name>,
    subject: &SubjectPseudonym,
    at: EventTime,
) -> Result<(), StoreError> {
    let periods = number_periods(machine.reader())?;
    let report = Report::new(machine, backend, at, Cause::Deletion);
    store_if_effective(machine, &periods, subject, report)
}

fn record_backends_ending(
    machine: &mut Machine<'_>,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
    report: Report,
    charge: Charge,
) -> Result<EndingOutcome, StoreError> {
    let at = report.at;

    // The endings of an erased subject stay only while a hold keeps its records, so they must not
    // decide the reply.
    let is_erased = tombstones::covers(tombstones::read(machine.reader(), subject)?, at);
    if !is_erased && report.cause == Cause::AnyNumber {
        let history = History::read(machine.reader(), periods, subject, at.minute)?;
        if history.has_old_ending(at.minute) {
            return Ok(EndingOutcome::Repeated);
        }
    }

    let mut same_instant = read(machine.reader(), subject, at.minute)?;
    same_instant.retain(|known| known.at == at && known.is_backends_ending());
    let is_repeat = !is_erased && !same_instant.is_empty();
    if !is_repeat && !charge.pay(machine)? {
        return Ok(EndingOutcome::OverBudget);
    }

    let is_known = |known: &Report| known.cause.key() == report.cause.key();
    if is_erased {
        store_if_effective(machine, periods, subject, report)?;
    } else if same_instant.len() < ENDINGS_PER_INSTANT && !same_instant.iter().any(is_known) {
        let history = History::read(machine.reader(), periods, subject, at.minute)?;
        store(machine, &history, subject, report)?;
    }

    Ok(if is_repeat {
        EndingOutcome::Repeated
    } else {
        EndingOutcome::Ended
    })
}

/// Returns whether a confirmation repeats the number before it, or may be a stored record that was
/// sent again.
fn may_repeat(history: &History, at: EventTime, tag: NumberTag) -> bool {
    let before = history.tag_before(at);
    before.and_then(|own| own.is_same_number(tag)) == Some(true) || may_be_stored(history, at, tag)
}

/// Returns whether a confirmation may be a stored record that was sent again.
fn may_be_stored(history: &History, at: EventTime, tag: NumberTag) -> bool {
    history.since(at.minute).iter().any(|record| {
        record.time().compare(at).is_none_or(Ordering::is_eq)
            && record.row().tag.is_same_number(tag) != Some(false)
    })
}

/// Returns the cause for a confirmation that is not stored under this pseudonym. It has the tag of
/// the replaced number, and never the new one.
fn replacement(history: &History, at: EventTime, tag: NumberTag) -> Cause {
    let differs = |own: &NumberTag| own.is_same_number(tag) == Some(false);
    let replaced = history.tag_before(at).filter(differs);
    Cause::Elsewhere(replaced.unwrap_or(NumberTag::NONE))
}

/// Ends a number at the time of another one that was refused, because it is too old or arrived
/// after the account's erasure.
///
/// # Security
/// An end starts the time for which the law keeps the number, so false numbers could have it
/// deleted early. Beyond a daily budget, the number is therefore only put in doubt. No reply shows
/// that budget.
fn record_late_number(
    machine: &mut Machine<'_>,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
    mut report: Report,
) -> Result<(), StoreError> {
    let mut history = History::read(machine.reader(), periods, subject, report.at.minute)?;
    if !history.apply(machine.reader(), &report)? {
        (report.cause, report.is_copy) = (Cause::Number(NumberTag::NONE), true);
        return store_if_awaited(machine, &history, subject, report);
    }

    // If the tags cannot be compared, the late number may only repeat the stored one.
    let is_uncertain = report.is_copy && report.cause == Cause::Elsewhere(NumberTag::NONE);
    if is_uncertain || !spend_on_late_number(machine)? {
        if matches!(report.cause, Cause::Refused(_))
            && !free_rows::admit(machine, subject, &report)?
        {
            return Ok(());
        }
        (report.cause, report.is_copy) = (Cause::Number(NumberTag::NONE), true);
    }

    store_if_effective(machine, periods, subject, report)
}

/// Charges the daily budget of [`record_late_number`], and returns false if it has no room.
pub(crate) fn spend_on_late_number(machine: &mut Machine<'_>) -> Result<bool, StoreError> {
    spend_budget(machine, ENDINGS, b"late", 1, ENDINGS_A_DAY)
}

/// Works like [`record_late_number`] for a number that is too old. If the policy keeps numbers in
/// use, the number before it can still arrive, so a subject with any phone record gets the row.
///
/// # Security
/// A row that ends no stored number is free, because it can only end a record that arrives later,
/// as a stored number could. The `free_rows` module limits such rows.
fn record_old_number(
    machine: &mut Machine<'_>,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
    report: Report,
) -> Result<(), StoreError> {
    let mut history = History::read(machine.reader(), periods, subject, LAST_MINUTE)?;
    if history.apply(machine.reader(), &report)? {
        return record_late_number(machine, periods, subject, report);
    }

    let terms = retention_terms(machine.reader(), machine.stamp)?;
    let accepts_earlier = terms.is_ok_and(|terms| terms.keeps_numbers_in_use);
    if !accepts_earlier || history.since(Minute(0)).is_empty() {
        return Ok(());
    }

    let known = read(machine.reader(), subject, report.at.minute)?;

    // A repeated report keeps its sender and its time of arrival.
    let is_repeat = |other: &Report| (other.at, other.cause) == (report.at, report.cause);
    if known.iter().any(is_repeat) || !free_rows::admit(machine, subject, &report)? {
        return Ok(());
    }

    store(machine, &history, subject, report)
}

/// Keeps the times of numbers' first records, which the retention is about to delete. Each ends an
/// earlier number that arrives afterwards, which would otherwise seem to have lasted through this
/// one's period.
pub(crate) fn keep_starts(
    machine: &mut Machine<'_>,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
    places: &BTreeSet<Place>,
) -> Result<(), StoreError> {
    let records = History::read_records(machine.reader(), periods, subject, LAST_MINUTE)?;
    for minute in records.chunk_by(|a, b| a.minute == b.minute) {
        // A row would put the other numbers of its minute in doubt if their order is not known.
        let first = minute[0].time();
        if minute[1..]
            .iter()
            .any(|other| other.time().compare(first).is_none())
        {
            continue;
        }

        for record in minute
            .iter()
            .filter(|record| places.contains(&record.place()))
        {
            let key = record.position.session.to_be_bytes();
            let session: SessionRow =
                read_required(machine.reader(), sessions(record.period), &key)?;
            let report = Report {
                edge: session.edge,
                stored_at: session.committed_at,
                ..Report::new(machine, None, record.time(), Cause::DeletedRecord)
            };
            write(machine.store, NUMBER_REPORTS, &report.key(subject), &report)?;
        }
    }

    Ok(())
}

/// Stores an ending only if it changes the subject's history, so that a group keeps nothing about
/// accounts that have no number in it.
fn store_if_effective(
    machine: &mut Machine<'_>,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
    report: Report,
) -> Result<(), StoreError> {
    let last = match report.cause {
        Cause::Record(..) if machine.has(Feature::EarlyEndings)? => LAST_MINUTE,
        _ => report.at.minute,
    };
    let mut history = History::read(machine.reader(), periods, subject, last)?;
    if history.apply(machine.reader(), &report)? {
        store(machine, &history, subject, report)
    } else if let Some(row) =
        retracted_events::end_after_undoing(machine, periods, subject, &report)?
    {
        store(machine, &history, subject, row)
    } else {
        store_if_awaited(machine, &history, subject, report)
    }
}

/// Stores an ending that changes nothing now, if the number that it ends may still arrive and be
/// kept.
fn store_if_awaited(
    machine: &mut Machine<'_>,
    history: &History,
    subject: &SubjectPseudonym,
    report: Report,
) -> Result<(), StoreError> {
    let reader = machine.reader();
    // A repeated report keeps its sender and its time of arrival.
    if !late_records::is_awaited(reader, subject, report.at)?
        || reader.get(NUMBER_REPORTS, &report.key(subject))?.is_some()
    {
        return Ok(());
    }
    if read_rows(reader, NUMBER_REPORTS, subject, LAST_MINUTE)?.len() >= ROWS_WHILE_AWAITING {
        return late_records::stop_awaiting(machine, subject);
    }
    store(machine, history, subject, report)
}

/// Writes an ending, and schedules the deletion of the number that it may have ended.
pub(super) fn store(
    machine: &mut Machine<'_>,
    history: &History,
    subject: &SubjectPseudonym,
    mut report: Report,
) -> Result<(), StoreError> {
    if let Cause::Record(id, tag) = &mut report.cause {
        *tag = history.tag_of_record(machine.reader(), *id, report.at.minute)?;
    }
    ending_counts::note(machine, subject, &report)?;
    write(machine.store, NUMBER_REPORTS, &report.key(subject), &report)?;
    if let Some(last) = history.since(Minute(0)).last()
        && checks::are_used(machine.reader())?
    {
        checks::schedule(machine, report.at.minute, last.place())?;
    }
    Ok(())
}

/// Copies the tag of a record that is about to be deleted into the endings that name the record.
pub(super) fn keep_tag(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
    id: RecordId,
    minute: Minute,
    tag: NumberTag,
) -> Result<(), StoreError> {
    for mut report in read(machine.reader(), subject, LAST_MINUTE)? {
        if report.cause == Cause::Record(id, None) && minute <= report.at.minute {
            report.cause = Cause::Record(id, Some(tag));
            write(machine.store, NUMBER_REPORTS, &report.key(subject), &report)?;
        }
    }
    Ok(())
}

/// Deletes a subject's endings up to its erasure, unless a phone record from that time is left.
pub(crate) fn forget(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
) -> Result<(), StoreError> {
    let erased = tombstones::read(machine.reader(), subject)?;
    let mut reports = read_rows(machine.reader(), NUMBER_REPORTS, subject, LAST_MINUTE)?;
    let mut waiting = read_rows(machine.reader(), UNCONFIRMED_REPORTS, subject, LAST_MINUTE)?;
    reports.retain(|report| tombstones::covers(erased, report.at));
    waiting.retain(|report| tombstones::covers(erased, report.at));

    let minutes = reports
        .iter()
        .chain(&waiting)
        .map(|report| report.at.minute);
    let Some(last) = minutes.max() else {
        return Ok(());
    };

    let periods = number_periods(machine.reader())?;
    let history = History::read(machine.reader(), &periods, subject, last)?;
    let first = history.since(Minute(0)).first();
    if first.is_none_or(|first| !tombstones::covers(erased, first.time())) {
        for report in reports {
            machine.store.delete(NUMBER_REPORTS, &report.key(subject))?;
        }
        for report in waiting {
            unconfirmed::remove(machine, subject, &report)?;
        }
    }

    Ok(())
}
