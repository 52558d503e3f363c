//! Copies a whole record store to another replica. The segment files travel as they are, and the
//! remaining rows travel as rows. A store can also be filled from rows alone, which is what
//! snapshots and backups contain.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use bailiwick_locks::lock;
use bailiwick_types::store::{ReadStore, StoreError, Table};
use serde::{Deserialize, Serialize};

use super::{Inner, RecordStore, State};
use crate::damage::StoreFault;
use crate::disk::Disk;
use crate::redb_tables::{OpenTable, RedbWriter};
use crate::runs::{Catalogue, Description, Layout, RunWriter, Segment, check_file};
use crate::store_view::{Base, SharedLayer, StoreView};

/// The segment files of a store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileList {
    /// The store's layout, or `None` if it has all rows in its redb file.
    pub layout: Option<Layout>,
    /// The files. Their order matters.
    pub files: Vec<FileEntry>,
}

/// One segment file, with its place in the store and the checksums that its bytes must have.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileEntry {
    table: Table,
    run: u32,
    description: Description,
}

impl FileEntry {
    /// Returns a name that stands for the file's bytes, so that a transfer can be resumed by it. It
    /// consists of hexadecimal digits and hyphens.
    pub fn id(&self) -> String {
        let Description { number, index, .. } = &self.description;
        format!("{number:x}-{:x}-{:08x}", self.length(), index.checksum)
    }

    /// Returns the table whose rows the file has.
    pub fn table(&self) -> Table {
        self.table
    }

    /// Returns the file's length in bytes.
    pub fn length(&self) -> u64 {
        self.description.length()
    }

    /// Verifies that the file at `path` is a complete and undamaged copy.
    ///
    /// # Errors
    /// A [`StoreError`] that names the file and what is wrong with it.
    pub fn check(&self, disk: &dyn Disk, path: &str) -> Result<(), StoreError> {
        Ok(check_file(disk, path, &self.description)?)
    }
}

/// A durable state of a store. Its files stay on disk while this exists, with any rows that are
/// deleted meanwhile.
pub struct PinnedStore {
    /// A view of the redb file alone.
    rows: StoreView,
    list: FileList,
    segments: BTreeMap<u64, Arc<Segment>>,
}

impl PinnedStore {
    /// Returns the rows that are not in segment files.
    pub fn rows(&self) -> &dyn ReadStore {
        &self.rows
    }

    /// Returns the segment files, as [`PinnedStore::read`] gives them.
    pub fn files(&self) -> &FileList {
        &self.list
    }

    /// Returns the segment files as they are on this disk, for a store that is made of links to
    /// them. This list must not be sent to another replica.
    pub fn local_files(&self) -> FileList {
        let mut list = self.list.clone();
        for FileEntry { description, .. } in &mut list.files {
            if let Some(segment) = self.segments.get(&description.number) {
                description.patched = segment.description.patched;
                description.dead_bytes = segment.description.dead_bytes;
            }
        }
        list
    }

    /// Returns the path of one of [`PinnedStore::local_files`].
    pub fn path(&self, file: &FileEntry) -> Option<String> {
        Some(self.segments.get(&file.description.number)?.path())
    }

    /// Reads up to `limit` bytes of one of the files. Returns no bytes at its end. A read of the
    /// file's start first verifies all of it.
    ///
    /// # Errors
    /// [`StoreError`] if the disk fails, or the file is damaged or not one of
    /// [`PinnedStore::files`].
    pub fn read(&self, file: &FileEntry, offset: u64, limit: usize) -> Result<Vec<u8>, StoreError> {
        let segment = self
            .segments
            .get(&file.description.number)
            .filter(|segment| segment.description.index == file.description.index)
            .ok_or_else(|| StoreError(format!("the store has no file {}", file.id())))?;
        let damage = self.rows.base.damage();
        if let (0, Some(layout)) = (offset, &self.list.layout) {
            damage.note(segment.scrub(layout))?;
        }
        Ok(damage.note(segment.read_for_sending(offset, limit))?)
    }
}

/// A function that takes one row.
type PutRow<'store> = dyn FnMut(Table, &[u8], &[u8]) -> Result<(), StoreError> + 'store;

impl RecordStore {
    /// Makes all writes so far durable, and pins that state or a later one.
    ///
    /// # Errors
    /// As [`RecordStore::checkpoint`].
    pub fn pin(&self) -> Result<PinnedStore, StoreError> {
        self.checkpoint()?;
        if let Some(damage) = self.damage() {
            return Err(StoreFault::Damaged(damage).into());
        }

        let Base { redb, catalogue } = self.inner.base();
        let mut files = Vec::new();
        let mut segments = BTreeMap::new();
        for (table, run, segment) in catalogue.entries() {
            let description = Description {
                must_zero: false,
                ..segment.description.without_patch()
            };
            segments.insert(description.number, segment);
            files.push(FileEntry {
                table,
                run,
                description,
            });
        }

        let layout = catalogue.layout.clone();
        let catalogue = Arc::default();
        Ok(PinnedStore {
            rows: StoreView {
                sequence: 0,
                layers: Vec::new(),
                base: Base { redb, catalogue },
                _store: self.inner.clone(),
            },
            list: FileList { layout, files },
            segments,
        })
    }

    /// Durably replaces all of the store's content, in one step. A damaged store is sound
    /// afterwards.
    ///
    /// A copy of each of the `files` must be at `path_of` its entry, on the store's disk, and must
    /// have passed [`FileEntry::check`]. It is moved into the store. `rows` must pass the other
    /// rows to the function that it is given.
    ///
    /// # Errors
    /// Returns the error from `rows`, or a [`StoreError`] if a file is damaged or the disk fails.
    /// The store is then unchanged, but some of the copies may be gone.
    pub fn replace<T, E: From<StoreError>>(
        &self,
        files: &FileList,
        path_of: impl Fn(&FileEntry) -> String,
        rows: impl FnOnce(&mut PutRow<'_>) -> Result<T, E>,
    ) -> Result<T, E> {
        let inner = &self.inner;
        let _maintaining = lock(&inner.maintaining);
        if !inner.is_damaged() || inner.is_abandoned.load(Ordering::SeqCst) {
            inner.check_usable().map_err(StoreError::from)?;
        }
        if files.layout.is_none() && !files.files.is_empty() {
            return Err(StoreError("a list of segment files has no layout".to_owned()).into());
        }

        let received: Result<Vec<_>, StoreFault> = files
            .files
            .iter()
            .map(|file| {
                let segment =
                    Segment::adopt_received_file(&inner.folder, &file.description, &path_of(file))?;
                Ok((file.table, file.run, Arc::new(segment)))
            })
            .collect();

        let _committing = lock(&inner.committing);
        let _writing = lock(&inner.writing);
        let change =
            |redb: &mut RedbWriter<'_>, catalogue: &mut Catalogue| -> Result<T, CallerError<E>> {
                let received = received?;
                let layout = catalogue.layout.take().or_else(|| files.layout.clone());
                let empty = Catalogue::empty(layout);
                *catalogue = empty.clone();

                // The redb file's unused pages have the rows from before.
                catalogue.is_bloated = catalogue.layout.is_some();
                for table in redb.tables() {
                    redb.drop_table(table)?;
                }

                let value = inner.load_rows(&empty, redb, catalogue, |put| {
                    rows(put).map_err(CallerError)
                })?;
                catalogue.add_entries(&received);

                for table in catalogue.tables() {
                    redb.open(table)?;
                }

                Ok(value)
            };

        let publish = |state: &mut State| {
            state.active = SharedLayer::default();
            state.frozen = None;
            inner.has_old_rows.store(true, Ordering::SeqCst);
        };
        let replaced = if inner.is_damaged() {
            inner.commit_to_new_file(change, publish)
        } else {
            inner.commit(change, publish)
        };

        // After a failure, the files that were written or received must be removed.
        let has_files = inner.folder.file_count() > 0;
        inner.has_work.fetch_or(has_files, Ordering::SeqCst);
        replaced.map_err(|CallerError(error)| error)
    }
}

/// Lets `?` convert a fault to the error type that a caller has chosen.
struct CallerError<E>(E);

impl<E: From<StoreError>> From<StoreFault> for CallerError<E> {
    fn from(fault: StoreFault) -> Self {
        Self(StoreError::from(fault).into())
    }
}

/// The table to which rows are being loaded.
enum LoadTarget<'transaction, 'store> {
    Small(OpenTable<'transaction>),
    Large(Box<RunWriter<'store>>),
}

impl Inner {
    /// Writes rows to an emptied store that has the layout of `empty`. Rows usually come in order.
    /// Otherwise they begin a new run, so that the later of two versions wins.
    fn load_rows<T, E: From<StoreFault>>(
        &self,
        empty: &Catalogue,
        redb: &mut RedbWriter<'_>,
        catalogue: &mut Catalogue,
        rows: impl FnOnce(&mut PutRow<'_>) -> Result<T, E>,
    ) -> Result<T, E> {
        let mut end = |loading: Option<(Table, LoadTarget<'_, '_>)>| -> Result<(), StoreFault> {
            if let Some((table, LoadTarget::Large(writer))) = loading {
                catalogue.add_run(table, writer.finish()?);
            }
            Ok(())
        };

        let mut current: Option<(Table, LoadTarget<'_, '_>)> = None;
        let mut last_key: Vec<u8> = Vec::new();
        let value = rows(&mut |table: Table, key: &[u8], value: &[u8]| {
            let goes_on = |(open, _): &(Table, _)| *open == table && last_key[..] < *key;
            if !current.as_ref().is_some_and(goes_on) {
                end(current.take())?;
                let loading = match self.segment_target(empty, table) {
                    Some(target) => LoadTarget::Large(Box::new(RunWriter::new(target, false))),
                    None => LoadTarget::Small(redb.open(table)?),
                };
                current = Some((table, loading));
            }

            key.clone_into(&mut last_key);
            match &mut current {
                Some((_, LoadTarget::Small(small))) => Ok(small.apply((key, Some(value)))?),
                Some((_, LoadTarget::Large(writer))) => Ok(writer.push((key, Some(value)))?),
                None => Ok(()),
            }
        })?;
        end(current)?;

        Ok(value)
    }
}
