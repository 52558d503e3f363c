//! Deliberate bugs that the simulation must detect. Each is a plausible bug in a log, a state
//! machine or its snapshots. The `planted!` macro marks the places in the code where they are
//! injected.

use std::io;
use std::sync::{Arc, OnceLock};

use bailiwick_storage::{Disk, DiskFile};
use bailiwick_types::store::{KeyRange, ReadStore, Row, StoreError, Table};

/// The environment variable that names the deliberate bug to switch on in this process.
pub(super) const PLANTED: &str = "BAILIWICK_PLANTED";

/// A deliberate bug that can be switched on to test the simulation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    /// A node that rejoins a group with an empty log keeps its old member id.
    ReturningMember,
    /// A vote is answered before it is on disk.
    UnsyncedVote,
    /// A node forgets its vote when it restarts.
    ForgottenVote,
    /// Entries are acknowledged before they are on disk.
    EarlyAnswer,
    /// Truncated log entries reappear after a restart.
    LostTruncation,
    /// Log entries are purged before the record store has made them durable.
    EarlyPurge,
    /// The last transaction is applied again after a restart.
    RepeatedApply,
    /// The first entry after a restart is not applied.
    SkippedApply,
    /// A restarted node treats its whole log as committed.
    EagerCommit,
    /// A snapshot lacks the last row of each table.
    ShortSnapshot,
    /// A leader answers reads without asking a quorum.
    StaleRead,
    /// Directories are not synced, so the names of new files are not durable.
    UnsyncedNames,
    /// A replica keeps serving although it knows that its files are damaged.
    ServedDamage,
    /// A store is used although it lacks entries that its log no longer has.
    StaleStore,
    /// A leader does not send entries again to a member that has lost them.
    LostLogEnd,
    /// A replica that has lost the end of its log votes without asking the others.
    ForgetfulVoter,
}

impl Fault {
    /// All deliberate bugs that can be switched on to test the simulation.
    pub(super) const ALL: [Self; 16] = [
        Self::ReturningMember,
        Self::UnsyncedVote,
        Self::ForgottenVote,
        Self::EarlyAnswer,
        Self::LostTruncation,
        Self::EarlyPurge,
        Self::RepeatedApply,
        Self::SkippedApply,
        Self::EagerCommit,
        Self::ShortSnapshot,
        Self::StaleRead,
        Self::UnsyncedNames,
        Self::ServedDamage,
        Self::StaleStore,
        Self::LostLogEnd,
        Self::ForgetfulVoter,
    ];

    /// Returns whether this deliberate bug shows only on a disk that damages files.
    pub(super) fn needs_damage(self) -> bool {
        matches!(
            self,
            Self::ServedDamage | Self::StaleStore | Self::LostLogEnd | Self::ForgetfulVoter
        )
    }

    /// Returns whether this deliberate bug is switched on in the current process.
    pub(crate) fn is_planted(self) -> bool {
        static HERE: OnceLock<Option<Fault>> = OnceLock::new();
        let here = HERE.get_or_init(|| {
            let name = std::env::var(PLANTED).ok()?;
            let found = Self::ALL
                .into_iter()
                .find(|fault| format!("{fault:?}") == name);
            Some(found.expect("a fault of this list"))
        });
        *here == Some(self)
    }
}

/// A store view that hides the last row of every table that has more than one row.
pub(crate) struct TruncatedStore<'view>(pub(crate) &'view dyn ReadStore);

impl ReadStore for TruncatedStore<'_> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        self.0.get(table, key)
    }

    fn scan(&self, table: Table, keys: KeyRange<'_>, limit: usize) -> Result<Vec<Row>, StoreError> {
        let last = self.0.last(table)?.map(|(key, _)| key);
        let is_single = self.0.scan_prefix(table, &[], 2)?.len() < 2;
        let mut rows = self.0.scan(table, keys, limit)?;
        rows.retain(|(key, _)| is_single || Some(key) != last.as_ref());
        Ok(rows)
    }

    fn last(&self, table: Table) -> Result<Option<Row>, StoreError> {
        self.0.last(table)
    }

    fn tables(&self) -> Result<Vec<Table>, StoreError> {
        self.0.tables()
    }
}

/// Wraps a write-ahead log's disk so that it has the planted fault, if that is a disk fault.
pub(super) fn faulty(disk: Arc<dyn Disk>) -> Arc<dyn Disk> {
    if Fault::LostTruncation.is_planted() || Fault::UnsyncedNames.is_planted() {
        Arc::new(FaultyDisk(disk))
    } else {
        disk
    }
}

struct FaultyDisk(Arc<dyn Disk>);

impl Disk for FaultyDisk {
    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        Ok(Box::new(FaultyFile(self.0.create(path)?)))
    }

    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        Ok(Box::new(FaultyFile(self.0.open(path)?)))
    }

    fn list(&self, directory: &str) -> io::Result<Vec<String>> {
        self.0.list(directory)
    }

    fn list_directories(&self, directory: &str) -> io::Result<Vec<String>> {
        self.0.list_directories(directory)
    }

    fn remove(&self, path: &str) -> io::Result<()> {
        self.0.remove(path)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.0.rename(from, to)
    }

    fn sync_directory(&self, directory: &str) -> io::Result<()> {
        if Fault::UnsyncedNames.is_planted() {
            Ok(())
        } else {
            self.0.sync_directory(directory)
        }
    }

    fn exists(&self, path: &str) -> io::Result<bool> {
        self.0.exists(path)
    }

    fn create_directory(&self, path: &str) -> io::Result<()> {
        self.0.create_directory(path)
    }

    fn boot_id(&self) -> Option<u64> {
        self.0.boot_id()
    }
}

struct FaultyFile(Box<dyn DiskFile>);

impl DiskFile for FaultyFile {
    fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        if Fault::LostTruncation.is_planted() {
            self.0.write_at(offset, &without_truncations(bytes))
        } else {
            self.0.write_at(offset, bytes)
        }
    }

    fn read_at(&self, offset: u64, bytes: &mut [u8]) -> io::Result<()> {
        self.0.read_at(offset, bytes)
    }

    fn sync_data(&self) -> io::Result<()> {
        self.0.sync_data()
    }

    fn length(&self) -> io::Result<u64> {
        self.0.length()
    }

    fn set_length(&self, length: u64) -> io::Result<()> {
        self.0.set_length(length)
    }
}

/// Rewrites a batch of write-ahead log records so that its truncations remove nothing. The format
/// is described in `wal/format.rs`.
fn without_truncations(batch: &[u8]) -> Vec<u8> {
    /// A record's header: length (4 bytes), checksum (4), group (4), kind (1) and index (8).
    const HEAD: usize = 21;
    const TRUNCATE: u8 = 4;

    let mut batch = batch.to_vec();
    let mut at = 0;
    while let Some(head) = batch.get(at..at + HEAD) {
        let length = u32::from_le_bytes([head[0], head[1], head[2], head[3]]) as usize;
        let Some(record) = batch.get_mut(at..at + HEAD + length) else {
            break;
        };
        if record[12] == TRUNCATE {
            record[13..HEAD].fill(0xff);
            let checksum = crc32c::crc32c_append(crc32c::crc32c(&record[..4]), &record[8..]);
            record[4..8].copy_from_slice(&checksum.to_le_bytes());
        }

        at += HEAD + length;
    }

    batch
}
