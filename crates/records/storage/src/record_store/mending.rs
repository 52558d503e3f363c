//! Mends a table whose segment files are damaged, without replacing the rest of the store.
//!
//! A [`Salvage`] reads the table as if its lost pages had never been written, and names the key
//! ranges in which that view may be wrong. The store's owner finds out how the true rows differ
//! there. One commit then replaces the damaged files with copies of their sound pages, and adds the
//! differences as a run just above them. Later writes and deletions therefore still decide. A crash
//! leaves either the damaged table or the mended one.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use bailiwick_locks::lock;
use bailiwick_types::store::{StoreError, Table};

use super::RecordStore;
use crate::damage::StoreFault;
use crate::runs::salvaging::{LostPart, Remains, copy_remains, count_rows};
use crate::runs::{Catalogue, Run, RunWriter, Segment, all_segments};
use crate::store_view::{Base, StoreView};

/// The rows to put into a table, and with `None` those to delete.
pub type Corrections = BTreeMap<Vec<u8>, Option<Vec<u8>>>;

/// The readable part of one table.
pub struct Salvage {
    /// The table.
    pub table: Table,
    /// A view that skips the table's lost pages. Within the `gaps`, it may lack rows or show old
    /// ones.
    pub view: StoreView,
    /// The ascending, disjoint key ranges that lost pages cover.
    pub gaps: Vec<Range<Vec<u8>>>,
    lost: Vec<LostPart>,
    /// The number of the view's runs that are not newer than every damaged segment.
    older_runs: usize,
    /// The table's runs with the damaged segments.
    original: Vec<Run>,
    /// The numbers of the damaged files.
    damaged: BTreeSet<u64>,
}

bailiwick_types::debug_as!(Salvage: "Salvage");

impl Salvage {
    /// Returns whether the corrections are exactly the rows of the lost pages, by the checksums
    /// that this store has for them. True corrections fail the test if a lost row was outdated.
    pub fn matches_lost_pages(&self, corrections: &Corrections) -> bool {
        self.lost.iter().all(|part| self.matches(part, corrections))
    }

    /// Works like [`Salvage::matches_lost_pages`], but also for pages whose ranges overlap. Nothing
    /// says which row was on which of those, so only their first keys and the number of rows can be
    /// checked.
    ///
    /// # Errors
    /// [`StoreFault`] if the disk fails.
    pub fn fits_lost_pages(&self, corrections: &Corrections) -> Result<bool, StoreFault> {
        let fits = |part: &LostPart| {
            let overlaps = |other: &&LostPart| {
                other.keys.start < part.keys.end && part.keys.start < other.keys.end
            };
            if self.lost.iter().filter(overlaps).count() > 1 {
                corrections.contains_key(&part.keys.start)
            } else {
                self.matches(part, corrections)
            }
        };
        Ok(self.lost.iter().all(fits) && self.count_lost_rows()? == corrections.len())
    }

    fn matches(&self, part: &LostPart, corrections: &Corrections) -> bool {
        let rows = corrections
            .range(part.keys.clone())
            .map(|(key, value)| (&key[..], value.as_deref()));
        let layout = self.view.base.catalogue.layout.as_ref();
        layout.is_some_and(|layout| part.consists_of(rows, layout))
    }

    fn count_lost_rows(&self) -> Result<usize, StoreFault> {
        let is_damaged =
            |segment: &&Arc<Segment>| self.damaged.contains(&segment.description.number);
        let mut rows: usize = all_segments(&self.original)
            .filter(is_damaged)
            .map(|segment| segment.description.rows as usize)
            .sum();
        for remains in all_segments(self.view.base.catalogue.runs(self.table)).filter(is_damaged) {
            rows = rows.saturating_sub(count_rows(remains)?);
        }
        Ok(rows)
    }
}

impl StoreView {
    /// Returns the readable part of a table. This reads the files in which a read has found damage.
    ///
    /// # Errors
    /// [`StoreFault`] if the disk fails.
    pub fn salvage(&self, table: Table) -> Result<Salvage, StoreFault> {
        let original = self.base.catalogue.runs(table).to_vec();
        let mut catalogue = Catalogue::clone(&self.base.catalogue);
        catalogue.set_runs(table, Vec::new());

        let mut lost = Vec::new();
        let mut older_runs = 0;
        let mut damaged = BTreeSet::new();
        for run in &original {
            let mut segments = Vec::new();
            let damaged_before = damaged.len();
            for segment in run.iter() {
                if !segment.is_suspect() {
                    segments.push(Arc::clone(segment));
                    continue;
                }

                let remains = Remains::read(segment)?;
                damaged.insert(segment.description.number);
                lost.extend(remains.lost);
                segments.extend(remains.segment);
            }

            catalogue.add_run(table, (!segments.is_empty()).then(|| segments.into()));
            if damaged.len() > damaged_before {
                older_runs = catalogue.runs(table).len();
            }
        }

        let view = Self {
            sequence: self.sequence,
            layers: self.layers.clone(),
            base: Base {
                redb: Arc::clone(&self.base.redb),
                catalogue: Arc::new(catalogue),
            },
            _store: Arc::clone(&self._store),
        };

        Ok(Salvage {
            table,
            view,
            gaps: joined_ranges(&lost),
            lost,
            older_runs,
            original,
            damaged,
        })
    }
}

fn joined_ranges(lost: &[LostPart]) -> Vec<Range<Vec<u8>>> {
    let mut ranges: Vec<_> = lost.iter().map(|part| part.keys.clone()).collect();
    ranges.sort_by(|first, other| first.start.cmp(&other.start));
    let mut joined: Vec<Range<Vec<u8>>> = Vec::new();
    for range in ranges {
        match joined.last_mut() {
            Some(last) if range.start <= last.end => last.end = range.end.max(last.end.clone()),
            _ => joined.push(range),
        }
    }
    joined
}

impl RecordStore {
    /// Returns the tables with a segment file in which a read has found damage.
    pub fn damaged_tables(&self) -> Vec<Table> {
        let catalogue = self.inner.catalogue();
        let is_damaged = |table: &Table| {
            all_segments(catalogue.runs(*table)).any(|segment| segment.is_suspect())
        };
        catalogue.tables().filter(is_damaged).collect()
    }

    /// Makes a checkpoint, and durably gives a table the rows of `salvage` with the `corrections`.
    /// Nothing may have written to the table since the view from which the salvage was made.
    ///
    /// # Errors
    /// [`StoreError`] if the table's files have been replaced, or the disk fails or is nearly full.
    /// The table is then as it was.
    pub fn mend(&self, salvage: &Salvage, corrections: &Corrections) -> Result<(), StoreError> {
        self.checkpoint()?;
        Ok(self.replace_damaged_files(salvage, corrections)?)
    }

    fn replace_damaged_files(
        &self,
        salvage: &Salvage,
        corrections: &Corrections,
    ) -> Result<(), StoreFault> {
        let inner = &self.inner;
        let table = salvage.table;
        let _maintaining = lock(&inner.maintaining);
        let _committing = lock(&inner.committing);

        // Background work has stopped, so nothing else removes the files of a failed attempt.
        inner.check_writable()?;
        inner.folder.remove(&inner.folder.unclaimed_numbers())?;

        let before = inner.catalogue();
        let current = before.runs(table);
        let mut pairs = current.iter().zip(&salvage.original);
        let is_current = current.len() >= salvage.original.len()
            && pairs.all(|(current, original)| Arc::ptr_eq(current, original));
        let target = inner.segment_target(&before, table);
        let Some(target) = target.filter(|_| is_current) else {
            let text = format!("table {table} has changed during its repair");
            return Err(StoreFault::Failed(text));
        };

        let is_remains = |segment: &Segment| salvage.damaged.contains(&segment.description.number);
        let mut runs = Vec::new();
        let salvaged = salvage.view.base.catalogue.runs(table);
        let (older, newer) = salvaged.split_at(salvage.older_runs);
        for run in older {
            runs.extend(copy_remains(target, run, is_remains)?);
        }

        let mut writer = RunWriter::for_background_work(target, true);
        for (key, value) in corrections {
            writer.push((key, value.as_deref()))?;
        }

        runs.extend(writer.finish()?);
        runs.extend_from_slice(newer);

        // Checkpoints have added the rows that the salvage's view has in memory.
        runs.extend_from_slice(&current[salvage.original.len()..]);
        inner.commit(
            |_, catalogue| {
                catalogue.set_runs(table, runs);
                Ok(())
            },
            |_| {},
        )
    }

    /// Ends the state of damage if no file is known to have any, and returns whether it did.
    pub fn clear_damage(&self) -> bool {
        self.damaged_tables().is_empty() && self.inner.base().damage().clear()
    }
}
