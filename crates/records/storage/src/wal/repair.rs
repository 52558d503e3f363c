//! Finds damage in a running write-ahead log, and lists the files that say that a log was damaged.

use std::cmp::Ordering;
use std::io;

use super::error::{Damage, WalError};
use super::format::{self, HEADER_BYTES};
use super::{Wal, WalOptions, segment_path};
use crate::damage::is_loss;
use crate::disk::Disk;

/// The suffix of the files that say that a log was damaged. A stored folder may also have it on the
/// segments of such a log, beside an empty one.
pub const SET_ASIDE: &str = ".damaged";
/// The name of an empty file that marks an interrupted renaming of the segments in a stored folder.
/// The remaining ones could otherwise pass for a whole log after a crash.
pub(super) const SETTING_ASIDE: &str = "unfinished.damaged";
/// The number of bytes that a scrub holds in memory, unless a record is longer.
const SCRUB_BYTES: u64 = 1 << 20;

impl WalError {
    /// Returns whether the log has lost bytes that were written to it.
    pub fn is_damage(&self) -> bool {
        match self {
            Self::Damaged { .. } | Self::MissingSegment { .. } => true,
            Self::Io {
                operation, source, ..
            } => *operation == "reading" && is_loss(source),
            _ => false,
        }
    }
}

impl Wal {
    /// Returns the sequence numbers of the log's segments.
    pub fn segments(&self) -> Vec<u64> {
        self.owner.shared.lock().segments.keys().copied().collect()
    }

    /// Reads and verifies a segment, bypassing all caches, and returns the number of bytes read.
    /// The newest segment is read up to its last synced batch. Blocks the thread.
    ///
    /// # Errors
    /// [`WalError::Damaged`], [`WalError::MissingSegment`], or [`WalError::Io`] if the disk fails.
    pub fn scrub(&self, sequence: u64) -> Result<u64, WalError> {
        let find = || self.owner.shared.lock().segments.get(&sequence).cloned();
        let Some(file) = find() else { return Ok(0) };
        let path = segment_path(&self.owner.directory, sequence);
        let failed = |error| WalError::io("reading", &path, error);

        // The open file stays readable after its name is gone.
        if !self.owner.disk.exists(&path).map_err(failed)? && find().is_some() {
            return Err(WalError::MissingSegment { file: path });
        }

        let (newest, synced_bytes) = self.owner.end_mark.synced();
        let end = match sequence.cmp(&newest) {
            Ordering::Less => file.length().map_err(failed)?,
            Ordering::Equal => synced_bytes,
            Ordering::Greater => HEADER_BYTES as u64,
        };

        file.drop_cached_pages();
        let read = |offset: u64, length: u64| {
            let mut bytes = vec![0; length.min(end - offset) as usize];
            file.read_at(offset, &mut bytes).map_err(failed)?;
            Ok::<_, WalError>(bytes)
        };

        let damaged = |offset, reason| WalError::Damaged {
            file: path.clone(),
            offset,
            reason,
        };

        let mut offset = HEADER_BYTES as u64;
        format::decode_header(&read(0, offset)?).ok_or_else(|| damaged(0, Damage::Header))?;
        let mut length = SCRUB_BYTES;
        while offset < end {
            match sound_record_bytes(&read(offset, length)?) {
                // The first record may be longer than what was read.
                0 if length < end - offset => length *= 2,
                0 => return Err(damaged(offset, Damage::Record)),
                sound => (offset, length) = (offset + sound as u64, SCRUB_BYTES),
            }
        }

        Ok(end)
    }
}

/// Returns the length of the complete and sound records at the start of `bytes`.
fn sound_record_bytes(bytes: &[u8]) -> usize {
    let mut length = 0;
    while let Some(record) = format::decode_record(&bytes[length..]) {
        length += record.length();
    }
    length
}

/// Returns the paths of the files that say that the log was damaged. The log's owner removes them.
///
/// # Errors
/// Fails if the log's directory cannot be listed.
pub fn set_aside_files(disk: &dyn Disk, options: &WalOptions) -> io::Result<Vec<String>> {
    let directory = &options.directory;
    Ok(disk
        .list(directory)?
        .into_iter()
        .filter(|name| name.ends_with(SET_ASIDE))
        .map(|name| format!("{directory}/{name}"))
        .collect())
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{GroupId, NodeId};

    use super::*;
    use crate::{LogRecord, SimulatedDisk};

    #[test]
    fn a_scrub_verifies_records_that_are_longer_than_one_read() {
        let disk = SimulatedDisk::new(1);
        let wal = Wal::open(disk.shared(), WalOptions::new(NodeId(1))).expect("opens");
        let lengths = [700_000, 700_000, 2_500_000, 10];
        let records = (0..).zip(lengths).map(|(index, length)| LogRecord {
            index,
            payload: vec![7; length].into(),
        });

        let (sender, written) = std::sync::mpsc::channel();
        let on_done = Box::new(move |result| sender.send(result).expect("awaited"));
        wal.group(GroupId(1)).append(records.collect(), on_done);
        written.recv().expect("answered").expect("written");

        let end = wal.scrub(1).expect("sound");
        assert!(end > 3_900_000);
        for offset in [3, 1_100_000, 3_800_000, end - 1] {
            disk.flip_bit(&segment_path("wal", 1), offset, 0);
            assert!(
                wal.scrub(1).is_err_and(|error| error.is_damage()),
                "{offset}"
            );
            disk.flip_bit(&segment_path("wal", 1), offset, 0);
        }
    }
}
