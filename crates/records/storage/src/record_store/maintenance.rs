//! The record store's background work. It merges runs, converts tables from the redb file, and
//! removes deleted rows and unused files. None of it changes what a view reads.
//!
//! Every job has the same three steps, so a crash at any point loses only the job itself:
//!
//! ```text
//! write and sync new files -> commit the catalogue -> remove the old bytes, once no view reads them
//! ```
//! Only the commit keeps checkpoints waiting. The store has no thread of its own, so that a
//! simulation decides when the work happens.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use bailiwick_locks::lock;
use bailiwick_types::store::{ALL_KEYS, StoreError, Table};

use super::{Inner, RecordStore};
use crate::damage::StoreFault;
use crate::merge::Merge;
use crate::runs::{self, Access, Run, RunWriter, Target, merging, purging};
use crate::store_view::Base;

/// A piece of work on one table.
#[derive(Clone, Copy, Debug)]
pub(super) enum Job {
    /// Merges the run with this index and all newer ones.
    Merge(usize),
    /// Moves the table's rows from the redb file to its oldest run.
    Convert,
    /// Removes the deleted rows from all runs.
    Purge,
}

/// The result of a job, whose files are written but not yet in the catalogue.
pub(super) struct PreparedJob {
    table: Table,
    is_conversion: bool,
    /// The table's runs when the job began, which `new` replaces. Checkpoints may have added more.
    old: Vec<Run>,
    new: Vec<Run>,
}

impl RecordStore {
    /// Returns whether [`RecordStore::maintain`] may have work to do. This does not block.
    pub fn needs_maintenance(&self) -> bool {
        let inner = &self.inner;
        inner.has_work.load(Ordering::SeqCst)
            && !inner.folder.is_stopping.load(Ordering::SeqCst)
            && !inner.is_damaged()
    }

    /// Does one piece of background work, and returns whether there was any. A store that uses
    /// segment files gets slower with every checkpoint unless its owner calls this. Reads, writes
    /// and checkpoints go on meanwhile.
    ///
    /// # Errors
    /// [`StoreError`] if the disk fails or is nearly full, or a file is damaged. No row is lost,
    /// and the next call first turns to other tables.
    pub fn maintain(&self) -> Result<bool, StoreError> {
        let inner = &self.inner;
        let mut failures = lock(&inner.maintaining);
        if inner.folder.is_stopping.load(Ordering::SeqCst) {
            return Ok(false);
        }

        inner.has_work.store(false, Ordering::SeqCst);
        let worked = inner.next_step(&mut failures);
        let is_tidy = inner.remove_unused_data();
        if !matches!((&worked, &is_tidy), (Ok(false), Ok(true))) || !failures.is_empty() {
            inner.has_work.store(true, Ordering::SeqCst);
        }
        if matches!(worked, Ok(false)) {
            failures.clear();
        }

        match worked.and_then(|worked| is_tidy.map(|_| worked)) {
            Err(_) if inner.folder.is_stopping.load(Ordering::SeqCst) => Ok(false),
            result => Ok(result?),
        }
    }

    /// Returns whether the store uses segment files, and all rows of its large tables are in them.
    ///
    /// # Errors
    /// [`StoreError`] if the disk fails.
    pub fn is_converted(&self) -> Result<bool, StoreError> {
        let base = self.inner.base();
        Ok(base.catalogue.layout.is_some() && self.inner.unconverted_tables(&base)?.is_empty())
    }

    /// Makes running and future background work end early, because the store is about to be closed.
    pub fn stop_maintenance(&self) {
        self.inner.folder.is_stopping.store(true, Ordering::SeqCst);
    }

    /// Durably removes every trace of the rows that were deleted before the last checkpoint. Bytes
    /// that an existing view still reads are removed by the first [`RecordStore::maintain`] after
    /// its end.
    ///
    /// The time that this takes grows with the number of deleted rows, and with the size of the
    /// redb file, which is written anew. Compacting that file would not do, since it leaves copies
    /// of deleted rows in unused pages. Large tables that are still in it are converted first.
    /// Writes and checkpoints continue meanwhile.
    ///
    /// # Errors
    /// Returns a [`StoreError`] if the disk fails or is nearly full. No row is lost.
    pub fn rewrite(&self) -> Result<(), StoreError> {
        let inner = &self.inner;
        let tables: Vec<Table> = inner.read_state().base.redb.tables().collect();

        // One table's failure must not keep the other tables' deleted rows on disk.
        let mut result = Ok(());
        for table in tables {
            let mut failures = lock(&inner.maintaining);
            match inner.purge_table(table) {
                Ok(false) => continue,
                Ok(true) => {}
                Err(error) => result = result.and(Err(error)),
            }

            // Keep up with merges, and free disk space. `maintain` reports errors of this work.
            let _ = inner.next_job(&mut failures);
            let _ = inner.remove_unused_data();
        }

        let _maintaining = lock(&inner.maintaining);
        let result = result.and(inner.remove_unused_data().map(drop));

        // Copying large tables along with the redb file would take too long, and too much space.
        if result.is_err() && !inner.unconverted_tables(&inner.base())?.is_empty() {
            return Ok(result?);
        }

        Ok(result.and(inner.rewrite_redb())?)
    }
}

/// All of these methods need the `maintaining` lock.
impl Inner {
    fn next_step(&self, failures: &mut BTreeSet<Table>) -> Result<bool, StoreFault> {
        if self.next_job(failures)? {
            return Ok(true);
        }
        let is_due = self.catalogue().is_bloated && !self.has_old_rows.load(Ordering::SeqCst);
        if is_due {
            self.rewrite_redb()?;
        }
        Ok(is_due)
    }

    /// Runs the most urgent job, and returns whether there was one.
    fn next_job(&self, failures: &mut BTreeSet<Table>) -> Result<bool, StoreFault> {
        let Some((table, job)) = self.choose_job(failures)? else {
            return Ok(false);
        };
        self.run(table, job).inspect_err(|_| {
            failures.insert(table);
        })?;
        Ok(true)
    }

    pub(super) fn choose_job(
        &self,
        failures: &BTreeSet<Table>,
    ) -> Result<Option<(Table, Job)>, StoreFault> {
        // Clear the flag first, so that a change of the layout in the meantime sets it again.
        let has_old_rows = self.has_old_rows.swap(false, Ordering::SeqCst);
        let base = self.base();
        let old = if has_old_rows {
            self.unconverted_tables(&base)
        } else {
            Ok(Vec::new())
        };
        if !old.as_ref().is_ok_and(Vec::is_empty) {
            self.has_old_rows.store(true, Ordering::SeqCst);
        }

        let old = old?;
        self.log_conversion(!old.is_empty());
        let catalogue = &base.catalogue;
        let merge = |table: Table| {
            let layout = catalogue.layout.as_ref()?;
            let runs = catalogue.runs(table);
            if layout.access(table) == Some(Access::Queue)
                && runs::has_deletions(runs)
                && !old.contains(&table)
            {
                return Some((table, Job::Purge));
            }

            let oldest = merging::oldest_run_to_merge(runs, layout, catalogue.is_quiet(table))?;
            Some((table, Job::Merge(oldest)))
        };

        // The table with the most runs has the slowest reads.
        let merge = catalogue
            .tables()
            .filter(|table| !failures.contains(table))
            .filter_map(merge)
            .max_by_key(|(table, _)| catalogue.runs(*table).len());

        // New records are compared with those of the latest key period.
        let conversion = old
            .iter()
            .filter(|table| !failures.contains(*table))
            .max_by_key(|table| table.period);
        Ok(merge.or(conversion.map(|table| (*table, Job::Convert))))
    }

    /// Logs the start or the end of the conversion, if `is_converting` has changed.
    fn log_conversion(&self, is_converting: bool) {
        if self.is_converting.swap(is_converting, Ordering::SeqCst) == is_converting {
            return;
        }
        let store = &self.folder.store_path;
        if is_converting {
            tracing::info!(%store, "converting a record store to segment files");
        } else {
            tracing::info!(%store, "finished converting a record store");
        }
    }

    /// Returns the large tables that still have rows in the redb file.
    fn unconverted_tables(&self, base: &Base) -> Result<Vec<Table>, StoreFault> {
        let mut tables = Vec::new();
        for table in base.redb.tables() {
            if self.is_unconverted(base, table)? {
                tables.push(table);
            }
        }
        Ok(tables)
    }

    fn is_unconverted(&self, base: &Base, table: Table) -> Result<bool, StoreFault> {
        Ok(self.segment_target(&base.catalogue, table).is_some() && base.redb.has_rows(table)?)
    }

    /// Converts a large table and removes its deleted rows. Returns whether there was anything to
    /// do.
    fn purge_table(&self, table: Table) -> Result<bool, StoreFault> {
        let has_old_rows = self.is_unconverted(&self.base(), table)?;
        if has_old_rows {
            self.log_conversion(true);
            self.run(table, Job::Convert)?;
        }
        let has_deletions = runs::has_deletions(self.catalogue().runs(table));
        if has_deletions {
            self.run(table, Job::Purge)?;
        }
        Ok(has_old_rows || has_deletions)
    }

    fn run(&self, table: Table, job: Job) -> Result<(), StoreFault> {
        let damage = self.base().damage().clone();
        match damage.note(self.prepare_job(table, job))? {
            Some(prepared) => self.commit_job(prepared),
            None => Ok(()),
        }
    }

    /// Writes a job's files. Returns `None` if the table was dropped since the job was chosen.
    pub(super) fn prepare_job(
        &self,
        table: Table,
        job: Job,
    ) -> Result<Option<PreparedJob>, StoreFault> {
        self.check_usable()?;
        let Base { redb, catalogue } = self.base();
        let Some(layout) = catalogue.layout.clone() else {
            return Ok(None);
        };

        let target = Target {
            folder: &self.folder,
            layout: &layout,
            table,
        };

        let old = catalogue.runs(table).to_vec();
        let has_old_rows = redb.has_rows(table)?;

        // A job can take long, and must not keep other tables' files from being removed.
        drop(catalogue);
        let new = match job {
            Job::Convert if has_old_rows => {
                let mut writer = RunWriter::for_background_work(target, false);
                writer.push_all(Merge::new(redb.row_sources(table, ALL_KEYS)?))?;
                writer.finish()?.into_iter().chain(old.clone()).collect()
            }
            Job::Merge(oldest) if oldest < old.len() => {
                drop(redb);
                let (older, merged) = old.split_at(oldest);
                let merged = merging::merge(target, merged, oldest > 0 || has_old_rows)?;
                older.iter().cloned().chain(merged).collect()
            }
            Job::Purge if !has_old_rows && !old.is_empty() => {
                drop(redb);
                purging::purge_deleted_rows(target, &old)?
            }
            _ => return Ok(None),
        };

        Ok(Some(PreparedJob {
            table,
            is_conversion: matches!(job, Job::Convert),
            old,
            new,
        }))
    }

    /// Puts a job's files into the catalogue, unless the table was dropped meanwhile.
    pub(super) fn commit_job(&self, job: PreparedJob) -> Result<(), StoreFault> {
        let table = job.table;
        let _committing = lock(&self.committing);
        let base = self.base();
        let current = base.catalogue.runs(table);
        let mut pairs = job.old.iter().zip(current);
        let is_current = current.len() >= job.old.len()
            && pairs.all(|(old, current)| Arc::ptr_eq(old, current))
            && (!job.is_conversion || self.is_unconverted(&base, table)?);
        if !is_current {
            return Ok(());
        }

        planted!(UnlinkBeforeCommit => self.unlink_replaced_files(&job));
        let added = &current[job.old.len()..];
        self.commit(
            |redb, catalogue| {
                catalogue.set_runs(table, [&job.new[..], added].concat());
                if job.is_conversion {
                    redb.drop_table(table)?;
                    redb.open(table)?;
                    catalogue.is_bloated = true;
                }
                Ok(())
            },
            |_| {},
        )?;

        // A state that is kept for repairs can hold on to the replaced segments for minutes.
        let kept: BTreeSet<_> = runs::all_segments(&job.new).map(Arc::as_ptr).collect();
        runs::all_segments(&job.old)
            .filter(|segment| !kept.contains(&Arc::as_ptr(segment)))
            .for_each(|segment| segment.drop_filter());
        Ok(())
    }

    #[cfg(test)]
    fn unlink_replaced_files(&self, job: &PreparedJob) {
        let kept_paths: Vec<String> = runs::all_segments(&job.new).map(|new| new.path()).collect();
        for path in runs::all_segments(&job.old).map(|old| old.path()) {
            if !kept_paths.contains(&path) {
                let _ = self.folder.disk.remove(&path);
            }
        }
    }

    /// Removes the files and the parts of files that nothing uses. Returns `false` if some have to
    /// wait for a view.
    fn remove_unused_data(&self) -> Result<bool, StoreFault> {
        let unclaimed = self.folder.unclaimed_numbers();
        // Check this after listing, because the files of a failed commit lose their claims too.
        self.check_usable()?;
        let mut result = self.folder.remove(&unclaimed).map(|()| true);
        let catalogue = self.catalogue();
        let damage = self.base().damage().clone();
        for segment in catalogue.segments() {
            let is_tidy = damage.note(segment.remove_unused_bytes());
            result = result.and_then(|others| Ok(is_tidy? && others));
        }
        Ok(result? && self.folder.file_count() == catalogue.segments().count())
    }
}
