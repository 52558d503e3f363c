//! Writes the redb file anew, because its unused pages have copies of deleted rows.
//!
//! The file grows with sessions and orders, so copying it can take seconds. Checkpoints go on
//! meanwhile, and note the keys that they change. They wait only while these rows and the catalogue
//! are added to the copy. A row that is deleted during the copying needs the next rewrite.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use bailiwick_locks::lock;
use bailiwick_types::store::{ALL_KEYS, Table};

use super::{Inner, UNFINISHED};
use crate::damage::{FirstDamage, StoreFault};
use crate::merge::{Merge, Source};
use crate::redb_backend::RedbFile;
use crate::redb_tables::{RedbSnapshot, RedbWriter, begin, store_error};
use crate::runs::{Allowance, Catalogue};
use crate::store_view::Base;

/// The tables that checkpoints may have created, changed or dropped since the copying began.
pub(super) type Changes = BTreeMap<Table, TableChanges>;

/// The changes to one table in the redb file.
#[derive(Default)]
pub(super) struct TableChanges {
    pub(super) was_dropped: bool,
    pub(super) keys: BTreeSet<Vec<u8>>,
}

/// All of these methods need the `maintaining` lock, so only checkpoints change the file's tables.
impl Inner {
    /// Replaces the redb file with a copy that has no trace of the rows that were deleted so far.
    pub(super) fn rewrite_redb(&self) -> Result<(), StoreFault> {
        self.check_usable()?;
        let copy = self.copy_redb();
        self.switch_to_copy(copy)
    }

    pub(super) fn unfinished_path(&self) -> String {
        format!("{}{UNFINISHED}", self.folder.store_path)
    }

    /// Creates an empty redb file that is to become the store's.
    pub(super) fn create_unfinished(&self, damage: FirstDamage) -> Result<RedbFile, StoreFault> {
        let file = self
            .folder
            .disk
            .create(&self.unfinished_path())
            .map_err(store_error)?;
        RedbFile::open(
            file,
            &self.folder.store_path,
            self.options.cache_bytes,
            damage,
        )
    }

    /// Copies all tables to a new file and syncs it. The result must be passed to
    /// [`Inner::switch_to_copy`], even if it is an error.
    pub(super) fn copy_redb(&self) -> Result<RedbFile, StoreFault> {
        let old = {
            let _committing = lock(&self.committing);
            *lock(&self.changes) = Some(Changes::new());
            self.base().redb
        };
        let copy = self.create_unfinished(old.database().damage.clone())?;
        let transaction = begin(&copy)?;
        let mut writer = RedbWriter::new(&transaction)?;
        let mut allowance = Allowance::new(&self.folder);
        for table in old.tables() {
            copy_table(&old, table, &mut writer, &mut allowance)?;
        }
        drop(writer);
        transaction.commit().map_err(store_error)?;
        Ok(copy)
    }

    /// Brings a copy up to date, and makes it the store's redb file.
    pub(super) fn switch_to_copy(
        &self,
        copy: Result<RedbFile, StoreFault>,
    ) -> Result<(), StoreFault> {
        let committing = lock(&self.committing);
        let changes = lock(&self.changes).take().unwrap_or_default();
        let old = self.base();
        let disk = &self.folder.disk;
        let unfinished = self.unfinished_path();
        let base = copy
            .and_then(|copy| {
                self.check_usable()?;
                let base = self.update_copy(&Arc::new(copy), &old, &changes)?;
                let renamed = disk.rename(&unfinished, &self.folder.store_path);
                renamed.map(|()| base).map_err(store_error)
            })
            .inspect_err(|_| {
                // Report the original error. If the file remains, the next start removes it.
                let _ = disk.remove(&unfinished);
            })?;
        self.state_mut().base = base;

        // If this fails, a power cut could bring the old file back, so no further commit would be
        // durable.
        let synced = self.folder.sync_names();
        self.is_broken.fetch_or(synced.is_err(), Ordering::SeqCst);
        lock(&self.replaced).push(Arc::clone(old.redb.database()));
        drop((old, committing));
        self.close_replaced_files();

        synced
    }

    /// Durably gives the copy the current rows of the changed keys, and the current catalogue.
    fn update_copy(
        &self,
        copy: &Arc<RedbFile>,
        current: &Base,
        changes: &Changes,
    ) -> Result<Base, StoreFault> {
        let transaction = begin(copy)?;
        let mut writer = RedbWriter::new(&transaction)?;
        let mut allowance = Allowance::new(&self.folder);
        for (&table, changes) in changes {
            if changes.was_dropped {
                writer.drop_table(table)?;
            }
            if !current.redb.has_table(table) {
                continue;
            }
            if changes.was_dropped {
                copy_table(&current.redb, table, &mut writer, &mut allowance)?;
                continue;
            }

            let mut rows = writer.open(table)?;
            for key in &changes.keys {
                rows.apply((key, current.redb.get(table, key)?.as_deref()))?;
            }
        }

        let mut catalogue = Catalogue::clone(&current.catalogue);
        catalogue.is_bloated = false;
        catalogue.save(&Catalogue::default(), &writer)?;
        drop(writer);
        transaction.commit().map_err(store_error)?;

        Ok(Base {
            redb: Arc::new(RedbSnapshot::take(copy)?),
            catalogue: Arc::new(catalogue),
        })
    }
}

fn copy_table(
    from: &RedbSnapshot,
    table: Table,
    to: &mut RedbWriter<'_>,
    allowance: &mut Allowance<'_>,
) -> Result<(), StoreFault> {
    let mut copy = to.open(table)?;
    let mut rows = Merge::new(from.row_sources(table, ALL_KEYS)?);
    while let Some((key, value)) = rows.row() {
        allowance.spend(key.len() + value.map_or(0, <[u8]>::len))?;
        copy.apply((key, value))?;
        rows.advance()?;
    }
    Ok(())
}
