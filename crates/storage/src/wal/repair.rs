//! Finds damage in a running write-ahead log, and moves a damaged one out of the way.
//!
//! A damaged log cannot be fixed, because it is unknown which votes and entries it has lost. Its
//! node has to begin an empty one, and rejoin its groups as a new member. The old files are kept
//! until then, because they may have the last copy of an entry.

use std::cmp::Ordering;
use std::io;

use super::error::{Damage, WalError};
use super::format::{self, HEADER_BYTES};
use super::{Wal, WalOptions, end_mark, segment_path};
use crate::damage::is_loss;
use crate::disk::Disk;

/// The suffix of the files of a log that was set aside.
pub const SET_ASIDE: &str = ".damaged";
/// The name of an empty file that exists while segments are being set aside. The remaining ones
/// could otherwise pass for a whole log after a crash.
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

/// Durably renames all segments of a log that is not open, so that the next one begins empty.
///
/// # Errors
/// Returns any error of the disk. The log then fails to open as damaged, and this can be repeated.
pub fn set_aside(disk: &dyn Disk, options: &WalOptions) -> io::Result<()> {
    let directory = &options.directory;
    let marker = format!("{directory}/{SETTING_ASIDE}");
    disk.create(&marker)?.sync_data()?;
    disk.sync_directory(directory)?;
    for name in disk.list(directory)? {
        if name.ends_with(".wal") {
            let path = format!("{directory}/{name}");
            disk.rename(&path, &format!("{path}{SET_ASIDE}"))?;
        }
    }
    disk.sync_directory(directory)?;
    end_mark::remove(disk, options)?;
    disk.remove(&marker)?;
    disk.sync_directory(directory)
}

/// Returns the paths of the files that [`set_aside`] has kept.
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
