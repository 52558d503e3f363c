//! Writes the redb file anew, because its unused pages have copies of deleted rows.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use bailiwick_types::store::{ALL_KEYS, StoreError};

use super::{Inner, UNFINISHED, database, turn};
use crate::merge::{Merge, Source};
use crate::redb_tables::{RedbSnapshot, RedbWriter, begin, failed};
use crate::runs::{Allowance, Catalogue};
use crate::store_view::Base;

/// All of these methods need the `maintaining` lock.
impl Inner {
    /// Replaces the redb file with a copy that has no unused pages. Checkpoints wait meanwhile.
    pub(super) fn rewrite_redb(&self) -> Result<(), StoreError> {
        let _committing = turn(&self.committing);
        self.check_usable()?;
        let old = self.base();
        let disk = &self.folder.disk;
        let path = &self.folder.store_path;
        let unfinished = format!("{path}{UNFINISHED}");
        let base = self
            .copy_redb(&old, &unfinished)
            .and_then(|base| {
                disk.rename(&unfinished, path)
                    .map(|()| base)
                    .map_err(failed)
            })
            .inspect_err(|_| {
                // Report the original error. If the file remains, the next start removes it.
                let _ = disk.remove(&unfinished);
            })?;
        self.state_mut().base = base;
        turn(&self.replaced).push(Arc::clone(old.redb.database()));
        drop(old);
        self.close_replaced();
        // A power cut could now bring the old file back, so no further commit would be durable.
        let synced = self.folder.sync_names();
        synced.inspect_err(|_| self.is_broken.store(true, Ordering::SeqCst))
    }

    fn copy_redb(&self, old: &Base, path: &str) -> Result<Base, StoreError> {
        let database = Arc::new(database(self.folder.disk.create(path), &self.options)?);
        let transaction = begin(&database)?;
        let mut writer = RedbWriter::new(&transaction)?;
        let mut allowance = Allowance::new(&self.folder);
        for table in old.redb.tables() {
            let mut copy = writer.open(table)?;
            let mut rows = Merge::new(old.redb.sources(table, ALL_KEYS)?);
            while let Some((key, value)) = rows.row() {
                allowance.spend(key.len() + value.map_or(0, <[u8]>::len))?;
                copy.apply((key, value))?;
                rows.advance()?;
            }
        }
        let mut catalogue = Catalogue::clone(&old.catalogue);
        catalogue.is_bloated = false;
        catalogue.save(&Catalogue::default(), &writer)?;
        drop(writer);
        transaction.commit().map_err(failed)?;
        Ok(Base {
            redb: Arc::new(RedbSnapshot::of(&database)?),
            catalogue: Arc::new(catalogue),
        })
    }
}
