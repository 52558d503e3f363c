//! Recovers the sound records of a damaged write-ahead log, and works out what the others were.
//!
//! | The damaged bytes were | The consequence |
//! |---|---|
//! | one bit of a record's header | It is corrected. Only 168 candidates are tried, so the checksum still proves the record. |
//! | the payload of an entry that others follow | The group's log has a gap, which [`GroupLog::fill`] closes. |
//! | the payload of a hint, or of a vote that was replaced | None. |
//! | anything else | The log's end counts as lost, because a vote, a last entry or a truncation may be gone. |
//!
//! No checksum covers a header alone. It is believed if its length leads to a sound record and its
//! group exists, so several wrong bits in only its kind or index could hide the loss of a vote or a
//! last entry.
//!
//! A payload can contain bytes that look like a record. After damage, recovery therefore goes on
//! only where the damaged record's length leads, or else at the mark of a later batch.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

use bailiwick_types::GroupId;

use super::error::WalError;
use super::format::{self, HEADER_BYTES, Kind, RECORD_HEADER_BYTES, Record};
use super::recovery::{RecoveredLog, SECTOR_BYTES, Segment, check_header, list_segments};
use super::repair::SETTING_ASIDE;
use super::shared::{PendingRecord, Slot};
use super::{Completion, GroupLog, LogRecord, NO_GROUP, WalOptions, check_length, segment_path};
use crate::damage::is_loss;
use crate::disk::{Disk, DiskFile};

/// The name of an empty file that says that the log was salvaged, until its owner removes it.
const SALVAGED: &str = "salvaged.damaged";
/// The most entries that may be missing in the gaps of a salvaged log, where each takes memory. A
/// segment of 16 MiB has fewer. The entries before a wider gap count as lost too.
const MISSING_ENTRIES: u64 = 1 << 20;

/// The records that were skipped.
#[derive(Default)]
struct Losses {
    /// The groups whose latest vote is damaged.
    votes: BTreeSet<GroupId>,
    /// The damaged entries.
    entries: Vec<(GroupId, u64)>,
    /// The groups that the headers of damaged records name.
    groups: BTreeSet<GroupId>,
    has_unknown: bool,
}

impl Losses {
    fn add(&mut self, record: &Record<'_>) {
        self.groups.insert(record.group);
        match record.kind {
            Kind::Vote => {
                self.votes.insert(record.group);
            }
            Kind::Entry | Kind::Moved => self.entries.push((record.group, record.index)),
            Kind::Committed | Kind::Purge => {}
            Kind::Truncate | Kind::Remove | Kind::Batch | Kind::Floor => self.has_unknown = true,
        }
    }

    fn may_include_an_end(&self, log: &RecoveredLog) -> bool {
        let groups = &log.durable.groups;
        let is_followed = |(group, index): &(GroupId, u64)| {
            groups.get(group).is_some_and(|group| {
                let purged = group.purged.as_ref().map(|(upto, ..)| upto);
                group.entries.keys().next_back().or(purged) >= Some(index)
            })
        };
        self.has_unknown
            || !self.votes.is_empty()
            || !self.entries.iter().all(is_followed)
            || !self.groups.iter().all(|group| groups.contains_key(group))
    }
}

/// Reads all sound records of a log. The writer will copy them, and delete the old segments.
pub(super) fn salvage(disk: &dyn Disk, options: &WalOptions) -> Result<RecoveredLog, WalError> {
    let directory = &options.directory;
    let failed = |error| WalError::io("salvaging", directory, error);
    let marker = disk.create(&format!("{directory}/{SALVAGED}"));
    marker
        .and_then(|marker| marker.sync_data())
        .and_then(|()| disk.sync_directory(directory))
        .map_err(failed)?;

    let sequences = list_segments(disk, options)?;
    let mut log = RecoveredLog::default();
    let mut losses = Losses::default();
    for sequence in &sequences {
        let path = segment_path(directory, *sequence);
        let file = disk.open(&path).map_err(failed)?;
        let mut bytes = read_sound_bytes(&*file).map_err(failed)?;
        match check_header(options, &path, *sequence, &bytes) {
            Err(error) if !error.is_damage() => return Err(error),
            _ => {}
        }

        let end = apply_sound_records(&mut log, &mut losses, *sequence, &*file, &mut bytes);
        let length = end.map_err(failed)?.min(bytes.len()) as u64;
        if sequences.last() == Some(sequence) {
            // The mark of the log's end tells whether the rest was a torn write.
            file.set_length(length).map_err(failed)?;
        } else {
            losses.has_unknown |= length < bytes.len() as u64;
        }

        file.sync_data().map_err(failed)?;
        let file = Arc::from(file);
        log.segments.insert(*sequence, Segment { file, length });
    }

    let floor = log.durable.floor.max(1);
    losses.has_unknown |= sequences.first().is_none_or(|oldest| *oldest > floor);
    let unfinished = format!("{directory}/{SETTING_ASIDE}");
    if disk.exists(&unfinished).map_err(failed)? {
        losses.has_unknown = true;
        disk.remove(&unfinished).map_err(failed)?;
    }

    losses.has_unknown |= log.durable.limit_gaps(MISSING_ENTRIES);
    log.has_lost_end = losses.may_include_an_end(&log);
    log.durable.removed.insert(NO_GROUP);
    Ok(log)
}

/// Applies the sound records of one segment, and returns the offset after the last one.
fn apply_sound_records(
    log: &mut RecoveredLog,
    losses: &mut Losses,
    sequence: u64,
    file: &dyn DiskFile,
    bytes: &mut [u8],
) -> io::Result<usize> {
    let mut offset = HEADER_BYTES;
    while offset + RECORD_HEADER_BYTES <= bytes.len() {
        if let Some(record) = format::decode_record(&bytes[offset..]) {
            apply(log, losses, &record, sequence, offset);
            offset += record.length();
        } else if correct_header(&mut bytes[offset..]) {
            file.write_at(offset as u64, &bytes[offset..][..RECORD_HEADER_BYTES])?;
        } else if let Some(record) = payload_damage(&bytes[offset..]) {
            losses.add(&record);
            offset += record.length();
        } else if let Some(next) = later_batch(bytes, offset, log.last_batch) {
            losses.has_unknown = true;
            offset = next;
        } else {
            break;
        }
    }

    Ok(offset)
}

fn apply(
    log: &mut RecoveredLog,
    losses: &mut Losses,
    record: &Record<'_>,
    sequence: u64,
    offset: usize,
) {
    match record.kind {
        Kind::Batch => {
            losses.has_unknown |= log.last_batch != 0 && record.index != log.last_batch + 1;
            log.last_batch = log.last_batch.max(record.index);
        }
        Kind::Vote => {
            losses.votes.remove(&record.group);
        }
        // An entry is only ever appended to the end, and the truncation before it may be lost.
        Kind::Entry => {
            let kind = Kind::Truncate;
            log.apply(&Record { kind, ..*record }, sequence, offset);
        }
        _ => {}
    }

    log.apply(record, sequence, offset);
}

/// Corrects one wrong bit in the header at the start of `bytes`, and returns whether there was one.
fn correct_header(bytes: &mut [u8]) -> bool {
    (0..8 * RECORD_HEADER_BYTES).any(|bit| {
        bytes[bit / 8] ^= 1 << (bit % 8);
        let is_sound = format::decode_record(bytes).is_some();
        if !is_sound {
            bytes[bit / 8] ^= 1 << (bit % 8);
        }
        is_sound
    })
}

/// Returns the damaged record at the start of `bytes` if its length leads to a sound one, or to the
/// end. Its header is then taken to be sound.
fn payload_damage(bytes: &[u8]) -> Option<Record<'_>> {
    let record = format::decode_unverified(bytes)?;
    let rest = &bytes[record.length()..];
    (rest.is_empty() || format::decode_record(rest).is_some()).then_some(record)
}

/// Returns the offset of the first mark after `offset` of a batch after `last_batch`.
fn later_batch(bytes: &[u8], offset: usize, last_batch: u64) -> Option<usize> {
    let is_mark = |record: Record<'_>| record.group == GroupId(0) && record.index > last_batch;
    // Check the kind byte first, which avoids nearly all checksum computations.
    (offset + 1..bytes.len())
        .filter(|start| bytes.get(start + 12) == Some(&(Kind::Batch as u8)))
        .find(|start| format::decode_record(&bytes[*start..]).is_some_and(is_mark))
}

/// Reads a whole file. Sectors that the disk cannot read come as zeros.
fn read_sound_bytes(file: &dyn DiskFile) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0; file.length()? as usize];
    if file.read_at(0, &mut bytes).is_ok() {
        return Ok(bytes);
    }
    let offsets = (0..).step_by(SECTOR_BYTES);
    for (offset, sector) in offsets.zip(bytes.chunks_mut(SECTOR_BYTES)) {
        match file.read_at(offset, sector) {
            Err(error) if is_loss(&error) => sector.fill(0),
            result => result?,
        }
    }
    Ok(bytes)
}

impl GroupLog {
    /// Puts an entry into a salvaged log: into a gap, in place of an outdated entry, or just before
    /// the first one. `on_done` gets [`WalError::NotConsecutive`] for any other index.
    pub fn fill(&self, record: LogRecord, on_done: Completion) {
        let LogRecord { index, payload } = record;
        let group = self.group;
        self.submit(on_done, |state| {
            check_length(group, payload.len())?;
            let log = state.groups.entry(group).or_default();
            let is_purged = log.purged.as_ref().is_some_and(|(upto, _)| index <= *upto);
            if !is_purged && !log.slots.is_empty() && log.first.checked_sub(1) == Some(index) {
                log.slots.push_front(Slot::default());
                log.first = index;
            }

            let expected = log.first;
            let slot = log.slot_mut(index).ok_or(WalError::NotConsecutive {
                group,
                expected,
                found: index,
            })?;
            *slot = Slot {
                serial: state.next_serial,
                payload_bytes: payload.len(),
                payload: Some(payload.clone()),
                location: None,
            };

            let mut record = PendingRecord::new(group, Kind::Moved, index, payload);
            record.serial = state.next_serial;
            state.next_serial += 1;
            Ok(vec![record])
        });
    }
}
