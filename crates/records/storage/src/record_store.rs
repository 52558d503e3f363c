//! The record store, which holds the state produced by a Raft group's commands
//! (docs/decisions/0027-record-store.md).
//!
//! Each write is a transaction that stays in memory until [`RecordStore::checkpoint`] makes all of
//! them durable. This *checkpoint* is unrelated to those of the audit log. It writes the rows of
//! large tables to new segment files and syncs them. It then commits the list of files and the rows
//! of small tables to the redb file, in one transaction. After a crash the store is back at its
//! last commit, and the write-ahead log still has the later commands.
//!
//! Every byte is verified when it is read. Damage stops the background work, until the damaged
//! tables are mended or the store's content is replaced.
//!
//! Reads use snapshots, which neither writes nor checkpoints disturb. Every call may block on the
//! disk, so do not call them on async workers.

mod durable_state;
mod maintenance;
mod mending;
mod repair;
mod rewriting;
mod scrub;
#[cfg(test)]
pub(crate) mod simulation;
mod transfer;

use std::collections::BTreeSet;
use std::fmt;
use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, RwLock, RwLockReadGuard, RwLockWriteGuard};

use bailiwick_locks::{lock, read_lock, write_lock};
use bailiwick_types::store::{StoreError, Table, WriteStore};

use crate::damage::{FirstDamage, StoreFault};
use crate::disk::{Disk, DiskFile};
use crate::overlay::Layer;
use crate::redb_backend::RedbFile;
use crate::redb_tables::{RedbSnapshot, RedbWriter, begin, store_error};
use crate::runs::{Catalogue, Folder, Layout, RunWriter, Target};
pub use crate::store_view::StoreView;
use crate::store_view::{Base, SharedLayer, Transaction, read_layer};

pub use durable_state::DurableState;
pub use mending::{Corrections, Salvage};
use rewriting::Changes;
pub use scrub::Scrub;
pub use transfer::{FileEntry, FileList, PinnedStore};

/// The suffix of a redb file that is still being written. The file is renamed once it is complete,
/// because a partial file cannot be opened. After a crash, such a file is useless.
pub const UNFINISHED: &str = ".new";

/// The memory limits of a record store.
#[derive(Clone, Debug)]
pub struct RecordStoreOptions {
    /// The size in bytes of the redb file's page cache, and also the limit for the indexes of open
    /// segment files. Bloom filters take two bytes per key in addition, from their first use until
    /// [`RecordStore::drop_idle_filters`].
    pub cache_bytes: usize,
    /// The size in bytes of unflushed rows at which a write first flushes them to disk. Twice as
    /// much may be in memory during a flush.
    pub overlay_bytes: usize,
}

impl Default for RecordStoreOptions {
    /// Allows 64 MiB of cached pages and 32 MiB of unflushed rows, which is about 100,000 records.
    /// The store's owner should call [`RecordStore::checkpoint`] well before that, so that no write
    /// waits for the disk.
    fn default() -> Self {
        Self {
            cache_bytes: 64 << 20,
            overlay_bytes: 32 << 20,
        }
    }
}

/// A handle to one Raft group's stored data. Clones share the same store.
#[derive(Clone)]
pub struct RecordStore {
    inner: Arc<Inner>,
}

/// The state that a store's handles and views share. The locks `maintaining`, `committing` and
/// `writing` must be taken in that order.
pub(crate) struct Inner {
    state: RwLock<State>,
    /// The lock that allows one change to existing runs or files at a time. It holds the tables
    /// whose last such change failed.
    maintaining: Mutex<BTreeSet<Table>>,
    /// The lock that allows one commit to the redb file at a time.
    committing: Mutex<()>,
    /// The lock that allows one write transaction at a time.
    writing: Mutex<()>,
    /// Whether a commit failed in such a way that the durable state is unknown. No file may be
    /// changed or removed then.
    is_broken: AtomicBool,
    /// Whether the owner is deleting the store's files.
    is_abandoned: AtomicBool,
    /// Whether [`RecordStore::maintain`] may have work to do.
    has_work: AtomicBool,
    /// Whether the redb file may have rows that belong in segment files.
    has_old_rows: AtomicBool,
    /// Whether the start of a conversion has been logged, and its end has not.
    is_converting: AtomicBool,
    /// Old redb files that a rewrite has replaced, but that views may still be reading. Closing a
    /// file blocks, so the next checkpoint does it rather than the thread that drops the last view.
    replaced: Mutex<Vec<Arc<RedbFile>>>,
    /// The changes that the copy of the redb file lacks, while one is being made.
    changes: Mutex<Option<Changes>>,
    folder: Arc<Folder>,
    options: RecordStoreOptions,
}

/// The current state of the store, which a new view captures.
struct State {
    /// The sequence number of the last committed transaction.
    sequence: u64,
    /// The in-memory writes since the last flush to disk began.
    active: SharedLayer,
    /// The in-memory writes that the running flush, or a failed one, still has to make durable.
    frozen: Option<SharedLayer>,
    base: Base,
}

impl Inner {
    // The state changes in single steps, so a poisoned lock is still consistent.
    fn read_state(&self) -> RwLockReadGuard<'_, State> {
        read_lock(&self.state)
    }

    fn state_mut(&self) -> RwLockWriteGuard<'_, State> {
        write_lock(&self.state)
    }

    fn base(&self) -> Base {
        self.read_state().base.clone()
    }

    fn catalogue(&self) -> Arc<Catalogue> {
        Arc::clone(&self.read_state().base.catalogue)
    }

    /// Closes the replaced files that no view reads any more.
    fn close_replaced_files(&self) {
        lock(&self.replaced).retain(|database| Arc::strong_count(database) > 1);
    }

    /// Fails if the store's existing files must not be rewritten or removed.
    fn check_usable(&self) -> Result<(), StoreFault> {
        if let Some(damage) = self.read_state().base.damage().get() {
            return Err(StoreFault::Damaged(damage));
        }
        self.check_writable()
    }

    /// Fails if the store must not commit. A damaged segment file does not prevent that.
    fn check_writable(&self) -> Result<(), StoreFault> {
        let path = &self.folder.store_path;
        if let Some(damage) = self.read_state().base.damage().total() {
            return Err(StoreFault::Damaged(damage));
        }
        if self.is_broken.load(Ordering::SeqCst) {
            return Err(StoreFault::Failed(format!(
                "an earlier commit to {path} failed"
            )));
        }
        if self.is_abandoned.load(Ordering::SeqCst) {
            return Err(StoreFault::Failed(format!("{path} is being deleted")));
        }
        Ok(())
    }

    /// Durably changes the redb file and the catalogue, and then shows the result to new views.
    /// `publish` can change the in-memory layers at that same moment. The caller must hold the
    /// `committing` lock.
    fn commit<T, E: From<StoreFault>>(
        &self,
        change: impl FnOnce(&mut RedbWriter<'_>, &mut Catalogue) -> Result<T, E>,
        publish: impl FnOnce(&mut State),
    ) -> Result<T, E> {
        self.check_writable()?;
        let before = self.base();
        let database = before.redb.database();
        let transaction = begin(database)?;
        let mut catalogue = Catalogue::clone(&before.catalogue);
        let mut writer = RedbWriter::new(&transaction)?;
        let value = change(&mut writer, &mut catalogue)?;
        catalogue.save(&before.catalogue, &writer)?;
        drop(writer);

        let has_files = catalogue.layout.is_some();
        let names = if has_files {
            self.folder.sync_names()
        } else {
            Ok(())
        };

        // If the commit fails, either catalogue may be the durable one. The flag is set while both
        // still claim their files.
        let redb = names
            .and_then(|()| transaction.commit().map_err(store_error))
            .and_then(|()| RedbSnapshot::take(database))
            .inspect_err(|_| self.is_broken.store(true, Ordering::SeqCst))?;

        let mut state = self.state_mut();
        state.base = Base {
            redb: Arc::new(redb),
            catalogue: Arc::new(catalogue),
        };
        publish(&mut state);
        drop(state);
        self.has_work.fetch_or(has_files, Ordering::SeqCst);

        Ok(value)
    }

    /// Returns where a table's new rows go, or `None` if they go to the redb file.
    fn segment_target<'store>(
        &'store self,
        catalogue: &'store Catalogue,
        table: Table,
    ) -> Option<Target<'store>> {
        let layout = catalogue.layout.as_ref()?;
        let is_large = layout.access(table).is_some() || !catalogue.runs(table).is_empty();
        is_large.then_some(Target {
            folder: &self.folder,
            layout,
            table,
        })
    }

    /// Makes the writes durable that were set aside for flushing. The caller must hold the
    /// `committing` lock.
    fn flush(&self) -> Result<(), StoreFault> {
        let Some(frozen) = self.read_state().frozen.clone() else {
            return Ok(());
        };
        let before = self.base();
        self.commit(
            |redb, catalogue| self.write_layer(&read_layer(&frozen), &before, redb, catalogue),
            |state| state.frozen = None,
        )
    }

    fn write_layer(
        &self,
        layer: &Layer,
        before: &Base,
        redb: &mut RedbWriter<'_>,
        catalogue: &mut Catalogue,
    ) -> Result<(), StoreFault> {
        catalogue.count_checkpoint();
        let mut changes = lock(&self.changes);
        for (table, writes, status) in layer.touched_tables(u64::MAX) {
            let mut changed_keys = changes.as_mut().map(|all| all.entry(table).or_default());
            if let Some(changed_keys) = &mut changed_keys {
                changed_keys.was_dropped |= status.was_dropped;
            }
            if status.was_dropped {
                redb.drop_table(table)?;
                catalogue.set_runs(table, Vec::new());
            }
            if !status.exists {
                continue;
            }

            let mut small = redb.open(table)?;
            let mut rows = writes.sorted_rows(status);
            let Some(target) = self.segment_target(&before.catalogue, table) else {
                for row in rows {
                    if let Some(changed_keys) = &mut changed_keys {
                        changed_keys.keys.insert(row.0.to_vec());
                    }
                    small.apply(row)?;
                }
                continue;
            };

            let has_older_rows = !status.was_dropped
                && (!catalogue.runs(table).is_empty() || before.redb.has_rows(table)?);
            let mut writer = RunWriter::new(target, has_older_rows);
            rows.try_for_each(|row| writer.push(row))?;
            catalogue.add_run(table, writer.finish()?);
        }

        Ok(())
    }
}

impl fmt::Debug for RecordStore {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "RecordStore({})", self.inner.folder.store_path)
    }
}

impl RecordStore {
    /// Returns whether another handle to the store, or a view of it, exists.
    pub fn is_shared(&self) -> bool {
        Arc::strong_count(&self.inner) > 1
    }

    /// Opens the store whose redb file is at `path`, durably creating that file if it does not
    /// exist. All data in that file is verified. No segment file is read or changed yet.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails or the file is damaged.
    pub fn open(
        disk: &Arc<dyn Disk>,
        path: &str,
        options: &RecordStoreOptions,
    ) -> Result<Self, StoreError> {
        Ok(Self::try_open(disk, path, options)?)
    }

    /// Works like [`RecordStore::open`], but tells damage from other failures.
    ///
    /// # Errors
    /// [`StoreFault`].
    pub fn try_open(
        disk: &Arc<dyn Disk>,
        path: &str,
        options: &RecordStoreOptions,
    ) -> Result<Self, StoreFault> {
        // redb wraps the errors of its backend in its own, so the backend notes damage here.
        let damage = FirstDamage::default();
        Self::open_files(disk, path, options, &damage).map_err(|fault| match damage.get() {
            Some(description) => StoreFault::Damaged(description),
            None => fault,
        })
    }

    fn open_files(
        disk: &Arc<dyn Disk>,
        path: &str,
        options: &RecordStoreOptions,
        damage: &FirstDamage,
    ) -> Result<Self, StoreFault> {
        let open = |file: io::Result<Box<dyn DiskFile>>| {
            let file = file.map_err(store_error)?;
            RedbFile::open(file, path, options.cache_bytes, damage.clone())
        };

        let unfinished = format!("{path}{UNFINISHED}");
        let database = if disk.exists(path).map_err(store_error)? {
            open(disk.open(path))?
        } else {
            let database = open(disk.create(&unfinished))?;
            disk.rename(&unfinished, path).map_err(store_error)?;
            database
        };

        let folder = Arc::new(Folder::open(disk, path, options.cache_bytes)?);
        folder.sync_names()?;
        let redb = Arc::new(RedbSnapshot::take(&Arc::new(database))?);
        let catalogue = Arc::new(Catalogue::load(&redb, &folder)?);
        if catalogue.layout.is_some() || folder.file_count() > 0 {
            // A killed process may have written its last commit without syncing it. Files that only
            // the commit before lists must not be removed until it is durable.
            let synced = disk.open(path).and_then(|file| file.sync_data());
            synced.map_err(store_error)?;
        }

        Ok(Self::with_base(folder, Base { redb, catalogue }, options))
    }

    fn with_base(folder: Arc<Folder>, base: Base, options: &RecordStoreOptions) -> Self {
        let has_files = base.catalogue.layout.is_some() || folder.file_count() > 0;
        let state = State {
            sequence: 0,
            active: SharedLayer::default(),
            frozen: None,
            base,
        };
        let inner = Inner {
            state: RwLock::new(state),
            maintaining: Mutex::default(),
            committing: Mutex::default(),
            writing: Mutex::default(),
            is_broken: AtomicBool::new(false),
            is_abandoned: AtomicBool::new(false),
            has_work: AtomicBool::new(has_files),
            has_old_rows: AtomicBool::new(true),
            is_converting: AtomicBool::new(false),
            replaced: Mutex::default(),
            changes: Mutex::default(),
            folder,
            options: options.clone(),
        };
        Self {
            inner: Arc::new(inner),
        }
    }

    /// Checks that all of the store's segment files exist and are long enough. Their contents are
    /// checked whenever they are read.
    ///
    /// # Errors
    /// A [`StoreError`] that names the first file that is missing or cut off.
    pub fn check_files(&self) -> Result<(), StoreError> {
        let base = self.inner.base();
        let mut result = Ok(());
        // Go on after an error, so that a repair knows of all such files.
        for segment in base.catalogue.segments() {
            result = result.and(base.damage().note(segment.check_length()));
        }
        Ok(result?)
    }

    /// Durably makes the store keep its large tables in segment files. Their existing rows move
    /// there as [`RecordStore::maintain`] is called. Repeating the call costs nothing.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    pub fn use_files(&self, layout: &Layout) -> Result<(), StoreError> {
        let inner = &self.inner;
        if inner.catalogue().layout.as_ref() == Some(layout) {
            return Ok(());
        }
        let _committing = lock(&inner.committing);
        if inner.is_abandoned.load(Ordering::SeqCst) {
            return Ok(());
        }
        inner.commit(
            |_, catalogue| {
                catalogue.layout = Some(layout.clone());
                Ok(())
            },
            |_| inner.has_old_rows.store(true, Ordering::SeqCst),
        )
    }

    /// Lets erasures patch the indexes of segment files instead of writing them anew, until the
    /// store is closed.
    pub fn allow_patches(&self) {
        let folder = &self.inner.folder;
        folder.allows_patches.store(true, Ordering::Relaxed);
    }

    /// Returns whether the store keeps its large tables in segment files.
    pub fn uses_files(&self) -> bool {
        self.inner.catalogue().layout.is_some()
    }

    /// Returns whether the last checkpoint has any segment file.
    pub fn has_files(&self) -> bool {
        self.inner.catalogue().tables().next().is_some()
    }

    /// Runs `change` as one transaction, which has no effect if it returns an error. Readers see
    /// the writes once this returns, but a crash loses them until the next checkpoint. Only one
    /// transaction runs at a time.
    ///
    /// # Errors
    /// Returns the error from `change`, or a [`StoreError`] if the disk fails. Also fails if a read
    /// has found damage meanwhile, because `change` may have ignored that.
    pub fn write<T>(
        &self,
        change: impl FnOnce(&mut dyn WriteStore) -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        if self.unflushed_bytes() >= self.inner.options.overlay_bytes {
            self.checkpoint()?;
        }
        let _writing = lock(&self.inner.writing);
        let view = self.read();
        let damage = view.base.damage().clone();
        let mut transaction = Transaction::new(view);
        let value = damage.guard(|| change(&mut transaction))?;
        let sequence = transaction.commit();
        self.inner.state_mut().sequence = sequence;
        Ok(value)
    }

    /// Returns whether half of the memory for unflushed rows is in use. Until then, a write does
    /// not wait for the disk.
    pub fn needs_checkpoint(&self) -> bool {
        self.unflushed_bytes() >= self.inner.options.overlay_bytes / 2
    }

    fn unflushed_bytes(&self) -> usize {
        let active = self.inner.read_state().active.clone();
        read_layer(&active).bytes()
    }

    /// Returns the memory of the rows that are not on disk yet, including those being written.
    pub fn row_bytes(&self) -> usize {
        let frozen = self.inner.read_state().frozen.clone();
        self.unflushed_bytes() + frozen.map_or(0, |layer| read_layer(&layer).bytes())
    }

    /// Returns the memory of the Bloom filters that are loaded.
    pub fn filter_bytes(&self) -> usize {
        let catalogue = self.inner.catalogue();
        catalogue
            .segments()
            .map(|segment| segment.filter_bytes())
            .sum()
    }

    /// Frees the Bloom filters that have had so few lookups since the last call that reading pages
    /// is cheaper than loading them.
    pub fn drop_idle_filters(&self) {
        for segment in self.inner.catalogue().segments() {
            segment.drop_filter_if_idle();
        }
    }

    /// Runs one transaction and a checkpoint, so that this and all earlier writes are durable.
    ///
    /// # Errors
    /// As [`RecordStore::write`].
    pub fn write_durably<T>(
        &self,
        change: impl FnOnce(&mut dyn WriteStore) -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        let value = self.write(change)?;
        self.checkpoint()?;
        Ok(value)
    }

    /// Makes all writes so far durable.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails; the state after a crash is then an older one.
    pub fn checkpoint(&self) -> Result<(), StoreError> {
        let inner = &self.inner;
        let _committing = lock(&inner.committing);
        if inner.is_abandoned.load(Ordering::SeqCst) {
            return Ok(());
        }

        // First write any rows that a failed earlier flush left in memory.
        inner.flush()?;
        {
            let _writing = lock(&inner.writing);
            let mut state = inner.state_mut();
            if !read_layer(&state.active).is_empty() {
                state.frozen = Some(std::mem::take(&mut state.active));
            }
        }

        inner.close_replaced_files();
        Ok(inner.flush()?)
    }

    /// Returns a consistent view of the state after the last write. While the view exists, the
    /// space of overwritten and deleted rows is not freed.
    pub fn read(&self) -> StoreView {
        let state = self.inner.read_state();
        let layers = [Some(state.active.clone()), state.frozen.clone()];
        StoreView {
            sequence: state.sequence,
            layers: layers.into_iter().flatten().collect(),
            base: state.base.clone(),
            _store: self.inner.clone(),
        }
    }

    /// Returns the total length of the store's files in bytes. The cost does not grow with their
    /// number.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    pub fn file_bytes(&self) -> Result<u64, StoreError> {
        let Base { redb, catalogue } = self.inner.base();
        let folder = &self.inner.folder;
        // The stand-in for a damaged store does not have the file open.
        let by_path = || folder.disk.open(&folder.store_path)?.length();
        let length = redb.database().length().unwrap_or_else(by_path);
        Ok(length.map_err(store_error)? + catalogue.bytes())
    }

    /// Prepares the store for the deletion of its files. Once this returns, the store changes no
    /// file any more, and a checkpoint does nothing.
    pub fn abandon(&self) {
        self.stop_maintenance();
        let _maintaining = lock(&self.inner.maintaining);
        let _committing = lock(&self.inner.committing);
        self.inner.is_abandoned.store(true, Ordering::SeqCst);
    }
}
