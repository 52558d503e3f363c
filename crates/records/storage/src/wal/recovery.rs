//! Reads all segments when the write-ahead log is opened, and distinguishes a torn last write from
//! real damage.
//!
//! A power cut can tear only the last batch, because each batch is written after the previous one
//! was synced. So a bad record in an older segment is damage. In the last segment it is damage if a
//! later batch follows, because its own batch was then synced and acknowledged. If only records of
//! the same batch follow, it is a torn write only if a whole sector in between was never written.
//! Such a sector reads as zeros, since a batch is written only over zeros or past the end of the
//! file, and bit rot leaves no such hole.
//!
//! Recovery never skips damage, because the node would forget entries that it has acknowledged.
//! Only [`super::salvage`] does that.

use std::collections::BTreeMap;
use std::sync::Arc;

use bailiwick_types::GroupId;
use bytes::Bytes;

use super::durable::{DurableRecords, Location};
use super::end_mark::Position;
use super::error::{Damage, WalError};
use super::format::{self, HEADER_BYTES, Kind, Record};
use super::repair::SETTING_ASIDE;
use super::{WalOptions, segment_path};
use crate::disk::{Disk, DiskFile};

/// The unit in which disks write.
pub(super) const SECTOR_BYTES: usize = 512;

/// An open segment file and its length.
pub(super) struct Segment {
    pub(super) file: Arc<dyn DiskFile>,
    pub(super) length: u64,
}

/// The state that recovery has read from the segments.
#[derive(Default)]
pub(super) struct RecoveredLog {
    pub(super) durable: DurableRecords,
    pub(super) segments: BTreeMap<u64, Segment>,
    /// The number of the last batch; 0 when there is none.
    pub(super) last_batch: u64,
    /// Whether damage may have taken a vote or a group's last entry.
    pub(super) has_lost_end: bool,
}

impl RecoveredLog {
    /// Applies the record at an offset of a segment.
    pub(super) fn apply(&mut self, record: &Record<'_>, segment: u64, offset: usize) {
        let location = Location {
            segment,
            offset: offset as u64,
            length: u32::try_from(record.length()).expect("payloads are limited"),
        };
        let payload = match record.kind {
            Kind::Entry | Kind::Moved | Kind::Truncate => Bytes::new(),
            _ => Bytes::copy_from_slice(record.payload),
        };
        self.durable
            .apply(record.group, record.kind, record.index, &payload, location);
    }
}

/// Returns the position after the last valid record of the segments.
pub(super) fn end_of(segments: &BTreeMap<u64, Segment>) -> Position {
    let newest = segments.last_key_value();
    newest.map_or((0, 0), |(sequence, segment)| (*sequence, segment.length))
}

/// Reads all segments of a log.
pub(super) fn recover(disk: &dyn Disk, options: &WalOptions) -> Result<RecoveredLog, WalError> {
    let directory = &options.directory;
    disk.create_directory(directory)
        .map_err(|error| WalError::io("creating the directory", directory, error))?;

    // Sync the directory first. If an earlier sync failed, a file name could be visible now and
    // still be lost later.
    disk.sync_directory(directory)
        .map_err(|error| WalError::io("syncing the directory", directory, error))?;

    let sequences = segment_sequences(disk, options)?;
    let mut recovery = Recovery {
        disk,
        options,
        recovered: RecoveredLog::default(),
    };
    for (position, sequence) in sequences.iter().enumerate() {
        let is_last = position + 1 == sequences.len();
        recovery.read_segment(*sequence, is_last)?;
    }

    let recovered = recovery.recovered;
    check_nothing_missing(options, &recovered)?;
    Ok(recovered)
}

/// Returns the segments' sequence numbers in ascending order.
pub(super) fn list_segments(disk: &dyn Disk, options: &WalOptions) -> Result<Vec<u64>, WalError> {
    let names = disk
        .list(&options.directory)
        .map_err(|error| WalError::io("listing", &options.directory, error))?;
    let mut sequences: Vec<u64> = names
        .iter()
        .filter_map(|name| u64::from_str_radix(name.strip_suffix(".wal")?, 16).ok())
        .collect();
    sequences.sort_unstable();
    Ok(sequences)
}

/// Works like [`list_segments`], and fails if a segment is missing in between.
fn segment_sequences(disk: &dyn Disk, options: &WalOptions) -> Result<Vec<u64>, WalError> {
    let is_half_set_aside = disk
        .exists(&format!("{}/{SETTING_ASIDE}", options.directory))
        .map_err(|error| WalError::io("listing", &options.directory, error))?;
    if is_half_set_aside {
        return Err(damage_error(&options.directory, 0, Damage::Batch));
    }
    let sequences = list_segments(disk, options)?;
    for pair in sequences.windows(2) {
        if pair[0] + 1 != pair[1] {
            let file = segment_path(&options.directory, pair[0] + 1);
            return Err(WalError::MissingSegment { file });
        }
    }
    Ok(sequences)
}

/// Checks, once all segments are read, that no old segment and no entry is missing.
fn check_nothing_missing(options: &WalOptions, recovered: &RecoveredLog) -> Result<(), WalError> {
    let oldest = recovered.segments.keys().next().copied();
    let floor = recovered.durable.floor.max(1);
    if oldest.is_some_and(|oldest| oldest > floor) {
        let file = segment_path(&options.directory, floor);
        return Err(WalError::MissingSegment { file });
    }

    match recovered
        .durable
        .groups
        .values()
        .find_map(|group| group.first_gap())
    {
        Some(location) => Err(WalError::Damaged {
            file: segment_path(&options.directory, location.segment),
            offset: location.offset,
            reason: Damage::Gap,
        }),
        None => Ok(()),
    }
}

struct Recovery<'a> {
    disk: &'a dyn Disk,
    options: &'a WalOptions,
    recovered: RecoveredLog,
}

impl Recovery<'_> {
    fn read_segment(&mut self, sequence: u64, is_last: bool) -> Result<(), WalError> {
        let path = segment_path(&self.options.directory, sequence);
        let io = |error| WalError::io("reading", &path, error);
        let file = self.disk.open(&path).map_err(io)?;
        let length = file.length().map_err(io)?;
        let mut bytes = vec![0; usize::try_from(length).expect("a segment fits into memory")];
        file.read_at(0, &mut bytes).map_err(io)?;
        if is_last && bytes.len() <= HEADER_BYTES && format::decode_header(&bytes).is_none() {
            // Creating this segment was interrupted. It has no records, since those are written
            // only after the header is synced.
            return self.remove_unfinished(&path);
        }

        check_header(self.options, &path, sequence, &bytes)?;
        let scanned = self.apply_records(&path, sequence, &bytes)?;
        let is_reserve = is_last && bytes[scanned.end..].iter().all(|byte| *byte == 0);
        if scanned.end < bytes.len() && !is_reserve {
            if !is_last {
                return Err(damage_error(&path, scanned.end, Damage::Record));
            }
            if tail_is_damaged(&bytes, scanned.end, self.recovered.last_batch) {
                return Err(damage_error(&path, scanned.end, Damage::FollowedByRecords));
            }

            tracing::warn!(
                file = path,
                offset = scanned.end,
                lost_bytes = bytes.len() - scanned.end,
                "removed a torn write from the end of the log"
            );
        }

        if is_last {
            make_durable(&*file, &bytes[..scanned.end], scanned.last_batch_at)
                .map_err(|error| WalError::io("rewriting the last batch of", &path, error))?;
        }

        let segment = Segment {
            file: Arc::from(file),
            length: scanned.end as u64,
        };
        self.recovered.segments.insert(sequence, segment);
        Ok(())
    }

    fn remove_unfinished(&self, path: &str) -> Result<(), WalError> {
        self.disk
            .remove(path)
            .and_then(|()| self.disk.sync_directory(&self.options.directory))
            .map_err(|error| WalError::io("removing", path, error))
    }

    /// Applies a segment's records, up to its end or the first invalid record.
    fn apply_records(
        &mut self,
        path: &str,
        sequence: u64,
        bytes: &[u8],
    ) -> Result<ScannedRecords, WalError> {
        let mut scanned = ScannedRecords {
            end: HEADER_BYTES,
            last_batch_at: None,
        };
        while let Some(record) = bytes.get(scanned.end..).and_then(format::decode_record) {
            let recovered = &mut self.recovered;
            if record.kind == Kind::Batch {
                let expected = recovered.last_batch + 1;
                if recovered.last_batch != 0 && record.index != expected {
                    return Err(damage_error(path, scanned.end, Damage::Batch));
                }
                recovered.last_batch = record.index;
                scanned.last_batch_at = Some(scanned.end);
            } else if scanned.last_batch_at.is_none() {
                return Err(damage_error(path, scanned.end, Damage::Batch));
            }

            recovered.apply(&record, sequence, scanned.end);
            scanned.end += record.length();
        }

        Ok(scanned)
    }
}

pub(super) fn check_header(
    options: &WalOptions,
    path: &str,
    sequence: u64,
    bytes: &[u8],
) -> Result<(), WalError> {
    let header =
        format::decode_header(bytes).ok_or_else(|| damage_error(path, 0, Damage::Header))?;
    if header.version != format::VERSION {
        return Err(WalError::UnsupportedVersion {
            file: path.to_owned(),
            found: header.version,
            supported: format::VERSION,
        });
    }

    if header.node != options.node {
        return Err(WalError::WrongNode {
            file: path.to_owned(),
            expected: options.node,
            found: header.node,
        });
    }

    if header.sequence != sequence {
        return Err(damage_error(path, 0, Damage::Sequence));
    }

    Ok(())
}

/// The offsets at which a segment's valid records end and its last batch starts.
struct ScannedRecords {
    end: usize,
    last_batch_at: Option<usize>,
}

fn damage_error(file: &str, offset: usize, reason: Damage) -> WalError {
    WalError::Damaged {
        file: file.to_owned(),
        offset: offset as u64,
        reason,
    }
}

/// Rewrites and syncs the last batch. If the previous process failed to sync it, the kernel still
/// shows it to readers, but considers its pages clean and never writes them.
fn make_durable(
    file: &dyn DiskFile,
    bytes: &[u8],
    last_batch_at: Option<usize>,
) -> std::io::Result<()> {
    let from = last_batch_at.unwrap_or(0);
    file.set_length(bytes.len() as u64)?;
    file.write_at(from as u64, &bytes[from..])?;
    file.sync_data()
}

/// Returns whether the invalid record at offset `bad` is real damage, rather than a torn write of
/// the last batch.
fn tail_is_damaged(bytes: &[u8], bad: usize, last_batch: u64) -> bool {
    let mut first_follower = None;
    for offset in bad + 1..bytes.len() {
        // Check the kind byte first, which avoids nearly all checksum computations.
        let Some(1..=9) = bytes.get(offset + 12) else {
            continue;
        };
        let Some(record) = format::decode_record(&bytes[offset..]) else {
            continue;
        };

        let is_mark = record.kind == Kind::Batch && record.group == GroupId(0);
        if is_mark && record.index > last_batch {
            return true;
        }

        first_follower.get_or_insert(offset);
    }

    first_follower.is_some_and(|follower| !has_unwritten_sector(bytes, bad, follower))
}

/// Returns whether a sector with bytes between `from` and `to` is all zeros. Bytes before `from`
/// are ignored. The sector may reach past `to`, because a record without a payload starts with
/// zeros and so survives the loss of its first bytes.
fn has_unwritten_sector(bytes: &[u8], from: usize, to: usize) -> bool {
    let mut start = from;
    while start < to {
        let end = (start / SECTOR_BYTES + 1) * SECTOR_BYTES;
        let sector = bytes.get(start..end);
        if sector.is_some_and(|sector| sector.iter().all(|byte| *byte == 0)) {
            return true;
        }
        start = end;
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The power fails while a batch is written, and the sector with its start is lost.
    #[test]
    fn a_lost_sector_may_end_inside_a_record_that_stays_valid() {
        for start in SECTOR_BYTES - 30..SECTOR_BYTES - 21 {
            let mut bytes = vec![1; start];
            format::encode_record(&mut bytes, GroupId(0), Kind::Batch, 8, &[]);
            format::encode_record(&mut bytes, GroupId(1), Kind::Truncate, 5, &[]);
            let mut rotten = bytes.clone();
            rotten[start + 13] ^= 1;
            assert!(tail_is_damaged(&rotten, start, 7), "{start}");
            bytes[start..SECTOR_BYTES].fill(0);
            assert!(!tail_is_damaged(&bytes, start, 7), "{start}");
        }
    }
}
