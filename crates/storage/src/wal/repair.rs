//! Finds damage in a running write-ahead log, and lists the files that say that a log was damaged.

use std::cmp::Ordering;
use std::io;

use super::error::{Damage, WalError};
use super::format::{self, HEADER_BYTES};
use super::{Wal, WalOptions, segment_path};
use crate::damage::is_loss;
use crate::disk::Disk;

/// The suffix of the files that say that a log was damaged. Release 1.1.0 gave it to the segments of
/// such a log, and began an empty one.
pub const SET_ASIDE: &str = ".damaged";
/// The name of an empty file that release 1.1.0 kept while it renamed the segments. The remaining
/// ones could otherwise pass for a whole log after a crash.
pub(super) const SETTING_ASIDE: &str = "unfinished.damaged";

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

    /// Reads and verifies a segment, bypassing all caches, and returns the number of bytes read. The
    /// newest segment is read up to its last synced batch. Blocks the thread.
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
        let mut bytes = vec![0; end as usize];
        file.drop_cached_pages();
        file.read_at(0, &mut bytes).map_err(failed)?;
        let damaged = |offset: usize, reason| WalError::Damaged {
            file: path.clone(),
            offset: offset as u64,
            reason,
        };
        format::decode_header(&bytes).ok_or_else(|| damaged(0, Damage::Header))?;
        let mut offset = HEADER_BYTES;
        while offset < bytes.len() {
            let record = format::decode_record(&bytes[offset..]);
            offset += record
                .ok_or_else(|| damaged(offset, Damage::Record))?
                .length();
        }
        Ok(end)
    }
}

/// Returns the paths of the files that say that the log was damaged. The log's owner removes them.
///
/// # Errors
/// Fails if the log's directory cannot be listed.
pub fn set_aside_files(disk: &dyn Disk, options: &WalOptions) -> io::Result<Vec<String>> {
    let directory = &options.directory;
    let names = disk.list(directory)?.into_iter();
    Ok(names
        .filter(|name| name.ends_with(SET_ASIDE))
        .map(|name| format!("{directory}/{name}"))
        .collect())
}
