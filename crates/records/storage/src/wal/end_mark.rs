//! Records in a separate file how far the write-ahead log is synced. A log that has lost its end
//! would otherwise look like one that was never written further.
//!
//! The mark is written after each batch is synced and before it is acknowledged, but it is synced
//! only when the log opens or closes. It is therefore exact after a clean stop and after a killed
//! process. After a power cut it may be too early, and proves only that the log once reached it. It
//! is also too early if the log was last written without updating it.
//!
//! ```text
//! mark  = segment u64 | offset u64 | boot u64 | closed u8 | state u8 | crc u32     little-endian
//!         boot: the machine's boot in which the mark was written, or 0 if that is unknown
//!         state: 0 intact, 1 uncertain, 2 lost, 3 reported as lost
//!         crc: CRC32C of the bytes before it
//! ```

use std::io;
use std::sync::{Mutex, MutexGuard};

use bailiwick_locks::lock;

use super::error::WalError;
use super::{Wal, WalOptions};
use crate::disk::{Disk, DiskFile};

const FIELD_BYTES: usize = 26;
const MARK_BYTES: usize = FIELD_BYTES + 4;

/// What a log knows about the last writes that it has acknowledged. Later variants are worse.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LogEnd {
    /// The log has them all, unless the mark went back in time together with it.
    Intact,
    /// The power was cut or the mark is unreadable, so a loss would not show.
    Uncertain,
    /// Another node says that the log has lost some of them.
    Reported,
    /// The log has lost some of them.
    Lost,
}

/// The states in the order of their codes.
const STATES: [LogEnd; 4] = [
    LogEnd::Intact,
    LogEnd::Uncertain,
    LogEnd::Lost,
    LogEnd::Reported,
];

/// A segment's sequence number and a byte offset in it.
pub(super) type Position = (u64, u64);

#[derive(Clone, Copy)]
struct Mark {
    synced: Position,
    boot: u64,
    is_closed: bool,
    state: LogEnd,
}

impl Mark {
    fn encode(self) -> Vec<u8> {
        let numbers = [self.synced.0, self.synced.1, self.boot];
        let mut bytes: Vec<u8> = numbers.into_iter().flat_map(u64::to_le_bytes).collect();
        let code = STATES.iter().take_while(|state| **state != self.state);
        bytes.extend([u8::from(self.is_closed), code.count() as u8]);
        bytes.extend(crc32c::crc32c(&bytes).to_le_bytes());
        bytes
    }

    fn read(file: &dyn DiskFile) -> Option<Self> {
        let mut bytes = [0; MARK_BYTES];
        file.read_at(0, &mut bytes).ok()?;
        let (fields, crc) = bytes.split_at(FIELD_BYTES);
        let number = |at: usize| Some(u64::from_le_bytes(*fields[at..].first_chunk()?));
        let mark = Self {
            synced: (number(0)?, number(8)?),
            boot: number(16)?,
            is_closed: fields[24] == 1,
            state: *STATES.get(usize::from(fields[25]))?,
        };
        (crc == crc32c::crc32c(fields).to_le_bytes()).then_some(mark)
    }

    /// Judges a log that ends at `end` when it is opened in the machine's boot `boot`.
    fn judge(self, end: Position, boot: Option<u64>) -> LogEnd {
        if end < self.synced {
            LogEnd::Lost
        } else if (self.is_closed && end == self.synced) || boot == Some(self.boot) {
            self.state
        } else {
            self.state.max(LogEnd::Uncertain)
        }
    }
}

/// The open file with a log's mark.
pub(super) struct EndMark {
    path: String,
    file: Box<dyn DiskFile>,
    mark: Mutex<Mark>,
}

impl EndMark {
    /// Compares the mark with a recovered log that ends at `end`, and durably notes the result.
    /// `is_new` means that the log has no batch.
    pub(super) fn open(
        disk: &dyn Disk,
        options: &WalOptions,
        end: Position,
        is_new: bool,
        has_lost_end: bool,
    ) -> Result<Self, WalError> {
        let (directory, path) = location(options);
        let failed = |error| WalError::io("opening", &path, error);
        let file = match disk.open(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => disk.create(&path),
            opened => opened,
        };

        let file = file.map_err(failed)?;
        let boot = disk.boot_id();
        let state = match Mark::read(&*file) {
            _ if has_lost_end => LogEnd::Lost,
            Some(mark) => mark.judge(end, boot),
            None if is_new => LogEnd::Intact,
            None => LogEnd::Uncertain,
        };
        if state == LogEnd::Lost {
            tracing::error!("alarm: the write-ahead log has lost writes that were synced");
        }

        let mark = Mark {
            synced: end,
            boot: boot.unwrap_or(0),
            is_closed: false,
            state,
        };
        file.write_at(0, &mark.encode())
            .and_then(|()| file.sync_data())
            .and_then(|()| disk.sync_directory(directory))
            .map_err(failed)?;

        let mark = Mutex::new(mark);
        Ok(Self { path, file, mark })
    }

    fn lock(&self) -> MutexGuard<'_, Mark> {
        lock(&self.mark)
    }

    /// Returns the end of the last synced batch.
    pub(super) fn synced(&self) -> Position {
        self.lock().synced
    }

    /// Notes that the log is synced up to `end`. Does not sync the mark.
    pub(super) fn advance(&self, end: Position) -> Result<(), WalError> {
        self.write(|mark| mark.synced = end)
    }

    /// Durably notes that the log ends at `end`, and gets no further batch.
    pub(super) fn close(&self, end: Position) -> Result<(), WalError> {
        self.write_durably(|mark| (mark.synced, mark.is_closed) = (end, true))
    }

    fn write(&self, change: impl FnOnce(&mut Mark)) -> Result<(), WalError> {
        let mut mark = self.lock();
        change(&mut mark);
        let written = self.file.write_at(0, &mark.encode());
        written.map_err(|error| WalError::io("writing to", &self.path, error))
    }

    fn write_durably(&self, change: impl FnOnce(&mut Mark)) -> Result<(), WalError> {
        self.write(change)?;
        let synced = self.file.sync_data();
        synced.map_err(|error| WalError::io("syncing", &self.path, error))
    }
}

impl Wal {
    /// Returns whether the log may lack writes that it acknowledged before it was opened. A doubt
    /// lasts across restarts, until [`Wal::set_log_end`] removes it.
    pub fn log_end(&self) -> LogEnd {
        self.owner.end_mark.lock().state
    }

    /// Durably replaces what [`Wal::log_end`] returns. Blocks the thread.
    ///
    /// # Errors
    /// [`WalError::Io`] if the disk fails.
    pub fn set_log_end(&self, state: LogEnd) -> Result<(), WalError> {
        let end_mark = &self.owner.end_mark;
        end_mark.write_durably(|mark| mark.state = state)
    }
}

/// Returns the mark's directory and path. It lies beside the log's directory, such as `wal.end`.
fn location(options: &WalOptions) -> (&str, String) {
    let parent = options.directory.rsplit_once('/');
    let path = format!("{}.end", options.directory);
    (parent.map_or("", |(parent, _)| parent), path)
}
