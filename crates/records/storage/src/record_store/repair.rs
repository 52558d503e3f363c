//! The state of a store whose files are damaged, and the replacement of its whole content.
//!
//! Damaged segment files can be [mended](RecordStore::mend). A store whose redb file is damaged
//! changes no file, because its files may be the last copy of most of its rows. Only
//! [`RecordStore::replace`] works. It writes a new redb file and renames it over the old one, so a
//! crash leaves either the damaged store or the complete new one.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use bailiwick_locks::lock;
use bailiwick_types::store::StoreError;

use super::{Inner, RecordStore, RecordStoreOptions, State};
use crate::damage::{FirstDamage, StoreFault};
use crate::disk::Disk;
use crate::redb_backend::RedbFile;
use crate::redb_tables::{RedbSnapshot, RedbWriter, begin, store_error};
use crate::runs::{Catalogue, Folder};
use crate::store_view::Base;

impl RecordStore {
    /// Returns a stand-in for the store at `path`, which failed to open because of `damage`. It has
    /// no rows, and leaves the files as they are until [`RecordStore::replace`] is called.
    ///
    /// # Errors
    /// [`StoreError`] if the store's folder cannot be listed.
    pub fn open_damaged(
        disk: &Arc<dyn Disk>,
        path: &str,
        options: &RecordStoreOptions,
        damage: &str,
    ) -> Result<Self, StoreError> {
        let folder = Arc::new(Folder::open(disk, path, options.cache_bytes)?);
        let base = Base {
            redb: Arc::new(RedbSnapshot::take(&Arc::new(RedbFile::in_memory()?))?),
            catalogue: Arc::default(),
        };
        base.damage().set_total(damage);
        Ok(Self::with_base(folder, base, options))
    }

    /// Describes the first damage that any read of the store's files has found.
    pub fn damage(&self) -> Option<String> {
        self.inner.read_state().base.damage().get()
    }

    /// Returns whether [`RecordStore::damage`] has a value.
    pub fn is_damaged(&self) -> bool {
        self.inner.is_damaged()
    }

    /// Returns whether only [`RecordStore::replace`] can repair the store.
    pub fn needs_replacement(&self) -> bool {
        self.inner.read_state().base.damage().total().is_some()
    }

    /// Returns whether a commit has failed, so that the store accepts no other until it is opened
    /// again.
    pub fn has_failed_commit(&self) -> bool {
        self.inner.is_broken.load(Ordering::SeqCst)
            || self.inner.base().redb.database().has_failed()
    }

    /// Marks the whole store as damaged for a reason that only its owner can see, such as lost
    /// commits.
    pub fn mark_damaged(&self, damage: &str) {
        self.inner.read_state().base.damage().set_total(damage);
    }

    /// Marks the store as damaged in an unknown segment file, because an earlier process said so. A
    /// [`Scrub`](super::Scrub) finds the file.
    pub fn suspect_files(&self, damage: &str) {
        self.inner.read_state().base.damage().set(damage);
    }
}

impl Inner {
    pub(super) fn is_damaged(&self) -> bool {
        self.read_state().base.damage().get().is_some()
    }

    /// Works like [`Inner::commit`], but applies `change` to an empty store, which then takes the
    /// place of the damaged one.
    pub(super) fn commit_to_new_file<T, E: From<StoreFault>>(
        &self,
        change: impl FnOnce(&mut RedbWriter<'_>, &mut Catalogue) -> Result<T, E>,
        publish: impl FnOnce(&mut State),
    ) -> Result<T, E> {
        let database = Arc::new(self.create_unfinished(FirstDamage::default())?);
        let transaction = begin(&database)?;
        let mut catalogue = Catalogue::default();
        let mut writer = RedbWriter::new(&transaction)?;
        let value = change(&mut writer, &mut catalogue)?;
        catalogue.is_bloated = false;
        catalogue.save(&Catalogue::default(), &writer)?;
        drop(writer);
        transaction.commit().map_err(store_error)?;

        let base = Base {
            redb: Arc::new(RedbSnapshot::take(&database)?),
            catalogue: Arc::new(catalogue),
        };
        let folder = &self.folder;
        folder.sync_names()?;

        let renamed = folder
            .disk
            .rename(&self.unfinished_path(), &folder.store_path);
        renamed.map_err(store_error)?;
        folder.sync_names()?;
        self.is_broken.store(false, Ordering::SeqCst);

        let mut state = self.state_mut();
        let old = std::mem::replace(&mut state.base, base);
        publish(&mut state);
        drop(state);
        lock(&self.replaced).push(Arc::clone(old.redb.database()));
        drop(old);
        self.close_replaced_files();

        Ok(value)
    }
}
