//! Names a store's segment files, limits how many are open, and finds those that can be removed.
//!
//! A file is needed while something holds its [`Claim`]: the catalogue of a view, or the writer
//! that is creating it. Files that are found when the store opens, and that the catalogue does not
//! list, have no claim. A crash therefore needs no recovery of its own.

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, Weak};

use bailiwick_locks::lock;
use rustix::process::{Resource, getrlimit};

use super::segment::{OpenSegment, io_error};
use crate::damage::StoreFault;
use crate::disk::Disk;

const SUFFIX: &str = ".rows";
/// A store may keep one file open for this many bytes of its cache.
const CACHE_BYTES_PER_FILE: usize = 8 << 10;
/// A store may use the process's limit on open files divided by this.
const FILE_LIMIT_SHARE: u64 = 8;
/// The least number of open files, and the least memory for their indexes. Both let a lookup keep
/// one file of each run open.
const MIN_OPEN_FILES: usize = 64;
const MIN_CACHE_BYTES: usize = 2 << 20;
/// How many bytes background work may write between two checks of the free space.
const SPACE_CHECK_BYTES: u64 = 1 << 20;

/// The right to use the file with this number.
pub(super) struct Claim(pub(super) u64);

/// The place in which a segment keeps its open file, until the folder closes it.
pub(super) type Slot = Mutex<Option<Arc<OpenSegment>>>;

/// The segment files of one store.
pub(crate) struct Folder {
    pub(crate) disk: Arc<dyn Disk>,
    /// The path of the store's redb file, with which the segments' paths begin.
    pub(crate) store_path: String,
    names: Mutex<Names>,
    open: Mutex<OpenFiles>,
    cache_bytes: usize,
    most_open: usize,
    /// Whether background work must end.
    pub(crate) is_stopping: AtomicBool,
    /// Whether an erasure may append a [patch](super::patch) instead of an index.
    pub(crate) allows_patches: AtomicBool,
}

#[derive(Default)]
struct Names {
    /// The greatest number that has been used.
    last: u64,
    /// Every file that may exist.
    claims: BTreeMap<u64, Weak<Claim>>,
}

/// The open files with the memory that their indexes use, in the order of their opening.
#[derive(Default)]
struct OpenFiles {
    slots: VecDeque<(Weak<Slot>, usize)>,
    bytes: usize,
}

/// Returns whether `name` is that of a segment file of the record store with the file name `store`.
pub fn is_segment_of(store: &str, name: &str) -> bool {
    segment_number(store, name).is_some()
}

fn segment_name(store: &str, number: u64) -> String {
    format!("{store}.{number:08}{SUFFIX}")
}

fn segment_number(store: &str, name: &str) -> Option<u64> {
    let digits = name.strip_circumfix(store, SUFFIX)?.get(1..)?;
    let number = digits.parse().ok()?;
    (segment_name(store, number) == name).then_some(number)
}

fn split_directory(path: &str) -> (&str, &str) {
    path.rsplit_once('/').unwrap_or(("", path))
}

impl Folder {
    /// Lists the segment files of the store at `path`. The indexes of open files may use
    /// `cache_bytes` of memory.
    pub(crate) fn open(
        disk: &Arc<dyn Disk>,
        path: &str,
        cache_bytes: usize,
    ) -> Result<Self, StoreFault> {
        let (directory, store) = split_directory(path);
        let mut names = Names::default();
        for name in disk
            .list(directory)
            .map_err(io_error("listing", directory))?
        {
            if let Some(number) = segment_number(store, &name) {
                names.last = names.last.max(number);
                names.claims.insert(number, Weak::new());
            }
        }

        let limit = getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX);
        let share = usize::try_from(limit / FILE_LIMIT_SHARE).unwrap_or(usize::MAX);
        Ok(Self {
            most_open: (cache_bytes / CACHE_BYTES_PER_FILE)
                .min(share)
                .max(MIN_OPEN_FILES),
            disk: Arc::clone(disk),
            store_path: path.to_owned(),
            names: Mutex::new(names),
            open: Mutex::default(),
            cache_bytes: cache_bytes.max(MIN_CACHE_BYTES),
            is_stopping: AtomicBool::new(false),
            allows_patches: AtomicBool::new(false),
        })
    }

    pub(super) fn path(&self, number: u64) -> String {
        segment_name(&self.store_path, number)
    }

    /// Claims a file that the catalogue lists.
    pub(super) fn claim(&self, number: u64) -> Arc<Claim> {
        lock(&self.names).claim(number)
    }

    /// Claims a number for a new file.
    pub(super) fn claim_new(&self) -> Arc<Claim> {
        let mut names = lock(&self.names);
        let number = names.last + 1;
        names.claim(number)
    }

    /// Returns the number of files that may exist, whether or not they are needed.
    pub(crate) fn file_count(&self) -> usize {
        lock(&self.names).claims.len()
    }

    /// Returns the numbers of the files that have no claim. They will never have one again.
    pub(crate) fn unclaimed_numbers(&self) -> Vec<u64> {
        let names = lock(&self.names);
        names
            .claims
            .iter()
            .filter(|(_, claim)| claim.strong_count() == 0)
            .map(|(number, _)| *number)
            .collect()
    }

    /// Durably removes files that have no claim.
    pub(crate) fn remove(&self, numbers: &[u64]) -> Result<(), StoreFault> {
        if numbers.is_empty() {
            return Ok(());
        }

        for number in numbers {
            let path = self.path(*number);
            if let Err(error) = self.disk.remove(&path)
                && error.kind() != io::ErrorKind::NotFound
            {
                return Err(io_error("removing", &path)(error));
            }
        }

        self.sync_names()?;
        let mut names = lock(&self.names);
        for number in numbers {
            names.claims.remove(number);
        }

        Ok(())
    }

    /// Makes the names of the store's files durable.
    pub(crate) fn sync_names(&self) -> Result<(), StoreFault> {
        let (directory, _) = split_directory(&self.store_path);
        let synced = self.disk.sync_directory(directory);
        synced.map_err(io_error("syncing the folder of", &self.store_path))
    }

    /// Counts a file that was just opened, and closes the earliest ones if there are too many.
    pub(super) fn note_opened(&self, slot: &Arc<Slot>, bytes: usize) {
        let mut open = lock(&self.open);
        while (open.bytes + bytes > self.cache_bytes || open.slots.len() >= self.most_open)
            && let Some((earliest, freed)) = open.slots.pop_front()
        {
            open.bytes -= freed;
            if let Some(earliest) = earliest.upgrade() {
                *lock(&earliest) = None;
            }
        }
        open.bytes += bytes;
        open.slots.push_back((Arc::downgrade(slot), bytes));
    }
}

impl Names {
    fn claim(&mut self, number: u64) -> Arc<Claim> {
        let claim = Arc::new(Claim(number));
        self.last = self.last.max(number);
        self.claims.insert(number, Arc::downgrade(&claim));
        claim
    }
}

/// Ends a piece of background work when the store is closing, or when the work has used half of
/// the disk's free space. The write-ahead log needs the other half.
pub(crate) struct Allowance<'folder> {
    folder: &'folder Folder,
    written: u64,
}

impl<'folder> Allowance<'folder> {
    pub(crate) fn new(folder: &'folder Folder) -> Self {
        Self { folder, written: 0 }
    }

    /// Counts bytes that are about to be written, and fails if the work must end.
    pub(crate) fn spend(&mut self, bytes: usize) -> Result<(), StoreFault> {
        let path = &self.folder.store_path;
        if self.folder.is_stopping.load(Ordering::Relaxed) {
            return Err(StoreFault::Failed(format!("{path} is being closed")));
        }
        let before = self.written;
        self.written += bytes as u64;
        if self.written / SPACE_CHECK_BYTES > before / SPACE_CHECK_BYTES
            && let Some(free) = self.folder.disk.free_bytes()
            && free < self.written
        {
            return Err(StoreFault::Failed(format!(
                "the disk has too little free space to rewrite a part of {path}"
            )));
        }
        Ok(())
    }
}
