//! The catalogue, which lists the runs of each table. It is stored in the redb file, so one commit
//! changes it together with the small tables.
//!
//! ```text
//! key                                                      value, in bincode
//! 0                                                        Layout
//! 1                                                        (empty), while the redb file should be rewritten
//! 2 | kind u16 | period u32 | run u32 | segment u32        Description | PatchedIndex?
//! ```
//! Integers in keys are big-endian. Runs are numbered from the oldest. A store without a layout has
//! no catalogue. A `PatchedIndex` is written together with the table
//! [`PATCHES`](crate::pieces::PATCHES), which makes releases without patches refuse the file.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use bailiwick_types::codec::{self, CodecError};
use bailiwick_types::store::Table;

use super::folder::Folder;
use super::layout::Layout;
use super::segment::{Description, Segment};
use super::{Run, all_segments};
use crate::damage::StoreFault;
use crate::redb_tables::{RedbSnapshot, RedbWriter, store_error};

const LAYOUT_KEY: &[u8] = &[0];
const BLOATED_KEY: &[u8] = &[1];
const SEGMENT_MARK: u8 = 2;
/// The number of checkpoints without a write after which a table counts as quiet.
const QUIET_CHECKPOINTS: u64 = 120;

/// The segment files of one state of a store.
#[derive(Clone, Default)]
pub(crate) struct Catalogue {
    /// The store's layout. It is `None` only if no table has runs.
    pub(crate) layout: Option<Layout>,
    /// Whether the redb file has much unused space, because tables have left it.
    pub(crate) is_bloated: bool,
    tables: BTreeMap<Table, TableRuns>,
    /// The total length of all segment files in bytes.
    bytes: u64,
    /// The number of checkpoints since the store was opened.
    checkpoints: u64,
}

#[derive(Clone)]
struct TableRuns {
    runs: Arc<[Run]>,
    /// The total length of the runs' files in bytes.
    bytes: u64,
    /// The number of checkpoints at the time when the runs last changed.
    changed_at: u64,
}

impl Catalogue {
    pub(crate) fn empty(layout: Option<Layout>) -> Self {
        Self {
            layout,
            ..Self::default()
        }
    }

    pub(crate) fn load(redb: &RedbSnapshot, folder: &Arc<Folder>) -> Result<Self, StoreFault> {
        let damaged =
            || StoreFault::Failed(format!("{} has a damaged catalogue", folder.store_path));
        let mut catalogue = Self::default();
        let mut entries = Vec::new();
        for (key, value) in redb.catalogue_rows()? {
            if key == LAYOUT_KEY {
                catalogue.layout = Some(codec::decode_file(&value).map_err(|_| damaged())?);
            } else if key == BLOATED_KEY {
                catalogue.is_bloated = true;
            } else {
                let place = parse_key(&key).filter(|_| catalogue.layout.is_some());
                let (table, run) = place.ok_or_else(damaged)?;
                let description = decode_entry(&value).map_err(|_| damaged())?;
                let segment = Segment::new(folder, folder.claim(description.number), description);
                segment.must_trim.store(true, Ordering::Release);
                entries.push((table, run, Arc::new(segment)));
            }
        }

        catalogue.add_entries(&entries);
        Ok(catalogue)
    }

    /// Writes the differences from `before`, which the redb file has so far.
    pub(crate) fn save(&self, before: &Self, redb: &RedbWriter<'_>) -> Result<(), StoreFault> {
        let Some(layout) = &self.layout else {
            return Ok(());
        };

        let mut rows = redb.open_catalogue()?;
        if self.layout != before.layout {
            let value = codec::encode_file(layout).map_err(store_error)?;
            rows.apply((LAYOUT_KEY, Some(&value[..])))?;
        }
        if self.is_bloated != before.is_bloated {
            rows.apply((BLOATED_KEY, self.is_bloated.then_some(&[][..])))?;
        }

        let mut has_patches = false;
        let tables: BTreeSet<Table> = self.tables().chain(before.tables()).collect();
        for table in tables {
            let old = before.runs(table);
            let new = self.runs(table);
            let pairs = old.iter().zip(new);
            let same = pairs.take_while(|(old, new)| Arc::ptr_eq(old, new)).count();
            for (run, segments) in old.iter().enumerate().skip(same) {
                for segment in 0..segments.len() {
                    rows.apply((&key(table, run, segment), None))?;
                }
            }

            for (run, segments) in new.iter().enumerate().skip(same) {
                for (index, segment) in segments.iter().enumerate() {
                    has_patches |= segment.description.patched.is_some();
                    let value =
                        encode_entry(&segment.current_description()).map_err(store_error)?;
                    rows.apply((&key(table, run, index), Some(&value[..])))?;
                }
            }
        }

        if has_patches {
            redb.mark_patches()?;
        }

        Ok(())
    }

    /// Iterates over the tables that have runs.
    pub(crate) fn tables(&self) -> impl DoubleEndedIterator<Item = Table> {
        self.tables.keys().copied()
    }

    pub(crate) fn runs(&self, table: Table) -> &[Run] {
        match self.tables.get(&table) {
            Some(table_runs) => &table_runs.runs,
            None => &[],
        }
    }

    pub(crate) fn set_runs(&mut self, table: Table, runs: Vec<Run>) {
        self.bytes -= self.tables.remove(&table).map_or(0, |old| old.bytes);
        if runs.is_empty() {
            return;
        }
        let bytes = all_segments(&runs)
            .map(|segment| segment.description.length())
            .sum();
        self.bytes += bytes;
        let table_runs = TableRuns {
            runs: runs.into(),
            bytes,
            changed_at: self.checkpoints,
        };
        self.tables.insert(table, table_runs);
    }

    /// Makes a run the newest of its table. `None` stands for a run without rows.
    pub(crate) fn add_run(&mut self, table: Table, run: Option<Run>) {
        if let Some(run) = run {
            let runs = self.runs(table).iter().cloned().chain([run]).collect();
            self.set_runs(table, runs);
        }
    }

    /// Returns whether a table's runs have not changed for a long time.
    pub(crate) fn is_quiet(&self, table: Table) -> bool {
        let table_runs = self.tables.get(&table);
        table_runs
            .is_some_and(|table_runs| self.checkpoints - table_runs.changed_at >= QUIET_CHECKPOINTS)
    }

    pub(crate) fn count_checkpoint(&mut self) {
        self.checkpoints += 1;
    }

    /// Returns the total length of the segment files in bytes, without visiting them.
    pub(crate) fn bytes(&self) -> u64 {
        self.bytes
    }

    pub(crate) fn segments(&self) -> impl Iterator<Item = &Arc<Segment>> {
        self.tables
            .values()
            .flat_map(|table_runs| all_segments(&table_runs.runs))
    }

    /// Lists all segments in order, each with its table and the number of its run.
    pub(crate) fn entries(&self) -> Vec<(Table, u32, Arc<Segment>)> {
        let mut entries = Vec::new();
        for (table, table_runs) in &self.tables {
            for (number, run) in (0..).zip(table_runs.runs.iter()) {
                entries.extend(run.iter().map(|segment| (*table, number, segment.clone())));
            }
        }
        entries
    }

    /// Adds the runs of a list in the form of [`Catalogue::entries`], as the newest ones.
    pub(crate) fn add_entries(&mut self, entries: &[(Table, u32, Arc<Segment>)]) {
        for run in entries.chunk_by(|first, next| (first.0, first.1) == (next.0, next.1)) {
            let segments = run.iter().map(|(.., segment)| Arc::clone(segment));
            self.add_run(run[0].0, Some(segments.collect()));
        }
    }
}

fn encode_entry(description: &Description) -> Result<Vec<u8>, CodecError> {
    match description.patched {
        Some(patched) => codec::encode_file(&(description, patched)),
        None => codec::encode_file(description),
    }
}

fn decode_entry(bytes: &[u8]) -> Result<Description, CodecError> {
    let (mut description, rest): (Description, _) = codec::decode_start(bytes)?;
    if !rest.is_empty() {
        description.patched = Some(codec::decode(rest)?);
    }
    Ok(description)
}

fn key(table: Table, run: usize, segment: usize) -> Vec<u8> {
    [
        &[SEGMENT_MARK][..],
        &table.kind.to_be_bytes(),
        &table.period.to_be_bytes(),
        &(run as u32).to_be_bytes(),
        &(segment as u32).to_be_bytes(),
    ]
    .concat()
}

/// Returns the table and the number of the run in a segment's key.
fn parse_key(key: &[u8]) -> Option<(Table, u32)> {
    let (kind, rest) = key.strip_prefix(&[SEGMENT_MARK])?.split_first_chunk()?;
    let (period, rest) = rest.split_first_chunk()?;
    let table = Table::of_period(u16::from_be_bytes(*kind), u32::from_be_bytes(*period));
    Some((table, u32::from_be_bytes(*rest.first_chunk()?)))
}
