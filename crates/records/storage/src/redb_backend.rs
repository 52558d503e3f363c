//! Opens a redb file on any [`crate::Disk`], and verifies every byte that redb reads from it.
//!
//! redb keeps a tree of checksums, but neither version 4 nor 5 looks at it during an ordinary read.
//! It can verify the whole tree when a file is opened. The backend notes a checksum of each page
//! that redb reads during that check or writes later, and compares every further read with it. The
//! file's format is therefore redb's own, and the checksums take 8 bytes of memory for each 4 KiB.
//!
//! The backend takes no lock on the file: the node locks its data directory as a whole.

use std::fmt;
use std::io;
use std::ops::Deref;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use bailiwick_locks::lock;
use redb::backends::InMemoryBackend;
use redb::{BackendError, Builder, Database, DatabaseError, StorageBackend, StorageError};

use crate::damage::{FirstDamage, StoreFault, damaged, read_error, wrong_checksum};
use crate::disk::DiskFile;
use crate::redb_tables::store_error;

/// The size of redb's smallest page. All its reads and writes begin at a multiple of this.
const PAGE_BYTES: usize = 4096;
/// The number of pages that one step of a scrub reads.
const SCRUB_PAGES: usize = 256;

/// An open redb database, with the checksums of its file.
pub(crate) struct RedbFile {
    database: Database,
    /// The file, or `None` if the database is only in memory.
    file: Option<Arc<CheckedFile>>,
    /// The damage in this file, or in any segment file of the same store.
    pub(crate) damage: FirstDamage,
}

impl RedbFile {
    /// Verifies all data in `file` and opens it, or initialises it if it is empty. Errors name it
    /// as `path`.
    pub(crate) fn open(
        file: Box<dyn DiskFile>,
        path: &str,
        cache_bytes: usize,
        damage: FirstDamage,
    ) -> Result<Self, StoreFault> {
        let file = Arc::new(CheckedFile {
            file,
            path: path.to_owned(),
            checksums: Mutex::default(),
            has_failed: AtomicBool::new(false),
            damage: damage.clone(),
        });
        let database = Builder::new()
            .set_cache_size(cache_bytes)
            .set_check_integrity_on_open(true)
            .create_with_backend(Backend(Arc::clone(&file)))
            .map_err(|error| match &error {
                DatabaseError::Storage(StorageError::Io(cause))
                    if cause.kind() == io::ErrorKind::InvalidData =>
                {
                    damaged(path, error)
                }
                DatabaseError::Storage(StorageError::Corrupted(_))
                | DatabaseError::UpgradeRequired(_) => damaged(path, error),
                _ => store_error(error),
            })?;

        Ok(Self {
            database,
            file: Some(file),
            damage,
        })
    }

    /// Returns an empty database without a file.
    pub(crate) fn in_memory() -> Result<Self, StoreFault> {
        let database = Builder::new().create_with_backend(InMemoryBackend::new());
        Ok(Self {
            database: database.map_err(store_error)?,
            file: None,
            damage: FirstDamage::default(),
        })
    }

    /// Returns the file's length in bytes, or `None` if the database is only in memory.
    pub(crate) fn length(&self) -> Option<io::Result<u64>> {
        self.file.as_ref().map(|checked| checked.file.length())
    }

    /// Returns whether the disk has failed a call. redb then refuses all writes until it is opened
    /// again.
    pub(crate) fn has_failed(&self) -> bool {
        let file = self.file.as_ref();
        file.is_some_and(|file| file.has_failed.load(Ordering::SeqCst))
    }

    /// Reads and verifies a part of the file from the page `first` on, bypassing all caches.
    /// Returns the number of bytes and the page at which to go on, or `None` at the file's end.
    pub(crate) fn scrub(&self, first: usize) -> Result<Option<(u64, usize)>, StoreFault> {
        let Some(file) = &self.file else {
            return Ok(None);
        };
        if first == 0 {
            file.file.drop_cached_pages();
        }
        let end = lock(&file.checksums).len().min(first + SCRUB_PAGES);
        let mut bytes = 0;
        for page in first..end {
            bytes += file.verify_page(page)? as u64;
        }
        Ok((first < end).then_some((bytes, end)))
    }
}

impl Deref for RedbFile {
    type Target = Database;

    fn deref(&self) -> &Database {
        &self.database
    }
}

/// The checksum of a page's first `length` bytes. Only the file's header is shorter than a page.
/// The default stands for a page that has been neither read nor written.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct PageChecksum {
    length: u32,
    checksum: u32,
}

impl PageChecksum {
    fn new(bytes: &[u8]) -> Self {
        Self {
            length: bytes.len() as u32,
            checksum: crc32c::crc32c(bytes),
        }
    }
}

/// A file that fails to read if it returns other bytes than it was given, or returned before.
struct CheckedFile {
    file: Box<dyn DiskFile>,
    path: String,
    /// The checksum of each page. The lock is held while the file changes.
    checksums: Mutex<Vec<PageChecksum>>,
    has_failed: AtomicBool,
    damage: FirstDamage,
}

impl CheckedFile {
    fn read(&self, offset: u64, bytes: &mut [u8]) -> Result<(), StoreFault> {
        let first = page_number(offset).map_err(store_error)?;
        let read = self.file.read_at(offset, bytes);
        read.map_err(read_error("reading", &self.path))?;
        for (page, bytes) in (first..).zip(bytes.chunks(PAGE_BYTES)) {
            let actual = PageChecksum::new(bytes);
            let mut checksums = lock(&self.checksums);
            let expected = checksum_mut(&mut checksums, page);
            if expected.length < actual.length {
                *expected = actual;
            } else if expected.length == actual.length && *expected != actual {
                return Err(wrong_checksum(&self.path, (page * PAGE_BYTES) as u64));
            }
        }
        Ok(())
    }

    fn write(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        let first = page_number(offset)?;
        let mut checksums = lock(&self.checksums);
        let written = self.file.write_at(offset, bytes);
        for (page, bytes) in (first..).zip(bytes.chunks(PAGE_BYTES)) {
            *checksum_mut(&mut checksums, page) = match written {
                Ok(()) => PageChecksum::new(bytes),
                Err(_) => PageChecksum::default(),
            };
        }
        written
    }

    /// Reads one page and compares it with its checksum, if it has one. Returns the bytes read.
    fn verify_page(&self, page: usize) -> Result<usize, StoreFault> {
        let expected =
            |checksums: &[PageChecksum]| checksums.get(page).copied().unwrap_or_default();
        let offset = (page * PAGE_BYTES) as u64;
        let compare = |expected: PageChecksum| {
            let mut bytes = vec![0; expected.length as usize];
            if !bytes.is_empty() {
                let read = self.file.read_at(offset, &mut bytes);
                read.map_err(read_error("reading", &self.path))?;
                if PageChecksum::new(&bytes) != expected {
                    return Err(wrong_checksum(&self.path, offset));
                }
            }

            Ok(bytes.len())
        };

        // Commits must not wait for the disk, so read without the lock first. A commit may change
        // the page meanwhile.
        let before = expected(&lock(&self.checksums));
        compare(before).or_else(|_| {
            let checksums = lock(&self.checksums);
            compare(expected(&checksums))
        })
    }
}

fn page_number(offset: u64) -> io::Result<usize> {
    usize::try_from(offset / PAGE_BYTES as u64)
        .ok()
        .filter(|_| offset.is_multiple_of(PAGE_BYTES as u64))
        .ok_or_else(|| io::Error::other(format!("offset {offset} is not the start of a page")))
}

fn checksum_mut(checksums: &mut Vec<PageChecksum>, page: usize) -> &mut PageChecksum {
    if checksums.len() <= page {
        checksums.resize(page + 1, PageChecksum::default());
    }
    &mut checksums[page]
}

/// The adapter through which redb reads and writes a [`CheckedFile`].
struct Backend(Arc<CheckedFile>);

impl Backend {
    fn note<T>(&self, result: io::Result<T>) -> Result<T, BackendError> {
        result
            .inspect_err(|_| self.0.has_failed.store(true, Ordering::SeqCst))
            .map_err(BackendError::from)
    }
}

impl fmt::Debug for Backend {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0.path)
    }
}

impl StorageBackend for Backend {
    fn len(&self) -> Result<u64, BackendError> {
        self.note(self.0.file.length())
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        // Note the damage here, because redb reports only "previous I/O error" to later callers.
        let read = self.0.damage.note_total(self.0.read(offset, out));
        self.note(read.map_err(io::Error::other))
    }

    fn set_len(&self, length: u64) -> Result<(), BackendError> {
        let mut checksums = lock(&self.0.checksums);
        checksums.truncate(usize::try_from(length).unwrap_or(usize::MAX) / PAGE_BYTES);
        self.note(self.0.file.set_length(length))
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        self.note(self.0.file.sync_data())
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        self.note(self.0.write(offset, data))
    }
}
