//! Builds an index of each key period's records by subject
//! (docs/decisions/0019-index-of-a-period.md). It is a Merkle tree of buckets of subjects, built
//! once no more records can be sealed in the period. Its root is logged, and approvers can query it
//! until one of its records is due.
//!
//! ```text
//! the period ends -> each IndexPeriods builds some buckets -> the root is logged
//!   -> a subject's records are erased: a leaf is logged, and their entries are kept
//!   -> a sweep deletes an indexed record: the index is dropped
//! ```
//! With the index, approvers can check that a selection is complete, and refuse one that omits an
//! indexed record. Partitions other than the home group have no indexes, because approvers do not
//! follow their logs.

mod proofs;

use std::collections::BTreeMap;
use std::ops::Bound;
use std::time::Duration;

use bailiwick_envelope::index::{BucketEntry, IndexedRecord, PeriodIndex, Tombstones, bucket_leaf};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::schedule::DAY;
use bailiwick_envelope::{HashTag, hash};
use bailiwick_tlog::{MerkleTree, NodeReader, prove_range};
use bailiwick_types::codec::{self, CodecError};
use bailiwick_types::store::{ReadStore, StoreError, prefix_end};
use bailiwick_types::{Category, Digest, Minute, SessionId, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use crate::administration::changes::policy_terms;
use crate::keys::certificates;
use crate::log::{TreeNodes, append_hash, store_error};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::records::blocks::MINUTE_LEAD;
use crate::state::rows::{
    PlacedRecord, SessionRow, array, corrupt, parse, read, read_required, statistics, write,
};
use crate::state::tables::{
    INDEXES, INDEXING, Position, index_erased, index_nodes, sessions, subject_key_parts, subjects,
};

pub(crate) use proofs::prove_entries;

/// The approximate number of records that one command indexes, which costs as much as storing a
/// full block.
const RECORDS_PER_STEP: usize = 16_384;
/// The approximate number of records in a bucket, which is one leaf of the Merkle tree that indexes
/// a key period's records by subject. A proof contains this many hashes, and the tree takes two
/// bytes per record.
const BUCKET_RECORDS: u64 = 32;
/// A bucket with this many records is marked as crowded, and its content is not shown. Pseudonyms
/// are evenly spread, so this happens only if one subject has far more records than the others.
const CROWDED_RECORDS: usize = 16_384;
/// How long before a period's start a record may be dated and still be in that period's index.
const MAX_INDEXED_LATENESS: Duration = DAY;

/// The state of a period's index for one kind of record.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
enum IndexRow {
    /// The index is complete and logged, and can be shown to approvers.
    Whole(PeriodIndex),
    /// The index was dropped because some of its records were deleted as due.
    Over,
}

/// The progress of building a period's indexes. The kinds of records are stored together, so all
/// their indexes are built in one pass.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct BuildProgress {
    period: u32,
    /// The indexes, which all have the same number of buckets. Their roots are filled in at the
    /// end.
    indexes: Vec<PeriodIndex>,
    /// The number of buckets that have been added to each tree so far.
    buckets: u64,
}

/// A subject's original entries in a key period's index, with the later erasures of its records.
/// The row is empty if they would not fit, and approvers are then not shown that part of the index.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct ErasedRow {
    /// The entries of all the subject's records, including erased ones, ordered by minute and
    /// position.
    entries: Vec<Digest>,
    erasures: Vec<Erasure>,
}

impl ErasedRow {
    /// Returns whether the subject had too many records erased for the row to list them.
    fn is_crowded(&self) -> bool {
        self.entries.is_empty()
    }

    /// Encodes the row, or an empty one if it is too large. A quarter of a million records do not
    /// fit, and a user who reconnects every few seconds has that many in a week.
    fn to_bytes(&self) -> Result<Vec<u8>, CodecError> {
        codec::encode(self).or_else(|_| codec::encode(&Self::default()))
    }
}

/// A batch of records that one command erased, as its log leaf commits to them: see
/// [`bailiwick_envelope::index::ProvenErasure`].
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Erasure {
    entries: Vec<Digest>,
    first: u64,
    salt: Digest,
    path: Vec<Digest>,
    leaf: u64,
}

/// An indexed record with its subject and kind.
struct Row {
    subject: SubjectPseudonym,
    category: Category,
    record: IndexedRecord,
}

fn row_key(period: u32, category: Category) -> [u8; 5] {
    let [a, b, c, d] = period.to_be_bytes();
    [a, b, c, d, category.code()]
}

fn erased_key(index: &PeriodIndex, subject: &SubjectPseudonym) -> Vec<u8> {
    let bucket = index.bucket_of(subject).to_be_bytes();
    [&bucket[..], &index.subject(*subject).owner().0].concat()
}

/// Returns whether [`crate::CommandBody::IndexPeriods`] has work to do at `now`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn must_index(store: &dyn ReadStore, now: Timestamp) -> Result<bool, StoreError> {
    Ok(store.get(INDEXING, &[])?.is_some() || next_to_index(store, now)?.is_some())
}

/// Finds the oldest ended period that lacks an index for a kind of record, where no record of that
/// kind is due yet.
fn next_to_index(
    store: &dyn ReadStore,
    now: Timestamp,
) -> Result<Option<BuildProgress>, StoreError> {
    let mut retention = None;
    for (number, statistics) in statistics(store)? {
        let period = certificates::period(store, number)?;
        let to = period.not_after.plus(MINUTE_LEAD).minute();

        // The last blocks of the period's sessions arrive well before this time.
        if now < to.start() {
            continue;
        }

        let depth = (statistics.records / BUCKET_RECORDS)
            .checked_ilog2()
            .unwrap_or(0);
        let mut indexes = Vec::new();
        for category in Category::ALL {
            let records = match category {
                Category::Phone => statistics.phones,
                Category::Ip => statistics.records - statistics.phones,
            };
            if records == 0 || store.get(INDEXES, &row_key(number, category))?.is_some() {
                continue;
            }

            let retention = match retention {
                Some(retention) => retention,
                None => *retention.insert(policy_terms(store)?.retention),
            };

            let from = period.not_before.minus(MAX_INDEXED_LATENESS).minute();
            let until = retention.map_or(period.erase_by, |terms| {
                terms.due_at(category, from).min(period.erase_by)
            });
            if now < until {
                indexes.push(PeriodIndex {
                    kid: period.kid,
                    category,
                    from,
                    to,
                    until,
                    records: 0,
                    depth: depth as u8,
                    root: Digest::default(),
                });
            }
        }

        if !indexes.is_empty() {
            return Ok(Some(BuildProgress {
                period: number,
                indexes,
                buckets: 0,
            }));
        }
    }

    Ok(None)
}

/// Continues building the current period's indexes, or starts on the next period that needs them.
pub(crate) fn build(machine: &mut Machine<'_>) -> Result<Outcome, Stop> {
    machine.check_not_frozen()?;
    let building = match read(machine.reader(), INDEXING, &[])? {
        Some(building) => Some(building),
        None => next_to_index(machine.reader(), machine.stamp)?,
    };
    let more = building.is_some();
    if let Some(building) = building {
        build_buckets(machine, building)?;
    }
    Ok(Outcome::Swept { deleted: 0, more })
}

fn build_buckets(machine: &mut Machine<'_>, mut building: BuildProgress) -> Result<(), StoreError> {
    let period = building.period;
    let bucket_count = building.indexes.first().map_or(0, PeriodIndex::buckets);
    let mut sids = Sids::new();
    let mut rows_read = 0;
    while building.buckets < bucket_count {
        if rows_read >= RECORDS_PER_STEP {
            return write(machine.store, INDEXING, &[], &building);
        }

        let at = building.buckets;
        let bounds = bucket_bounds(&building.indexes[0], at);
        let rows = rows_within(machine.reader(), period, &bounds, &mut sids)?;
        for index in &mut building.indexes {
            let own = rows_covered_by(index, &rows);
            let entries = if rows.len() < CROWDED_RECORDS {
                bucket_entries(machine.reader(), period, index, at, &own)?
            } else {
                None
            };

            let (bucket, records) = entries.unwrap_or_else(|| (vec![BucketEntry::CROWDED], 0));
            index.records += records;
            let nodes = index_nodes(period, index.category);
            append_hash(machine.store, nodes, at, bucket_leaf(&bucket))?;
        }

        building.buckets += 1;

        // Add one so that index buckets without records also count towards the limit on one
        // command's work.
        rows_read += rows.len() + 1;
    }

    machine.store.delete(INDEXING, &[])?;
    for mut index in building.indexes {
        let nodes = TreeNodes(machine.store, index_nodes(period, index.category));
        let root = bailiwick_tlog::root(&nodes, bucket_count).map_err(store_error)?;
        index.root = Digest(root);
        machine.log(LeafContent::PeriodIndex(index))?;
        let key = row_key(period, index.category);
        write(machine.store, INDEXES, &key, &IndexRow::Whole(index))?;
    }

    Ok(())
}

/// Drops a period's index for one kind of record, and marks it so that it is not built again.
fn end(machine: &mut Machine<'_>, period: u32, category: Category) -> Result<(), StoreError> {
    if let Some(mut building) = under_way(machine.reader(), period)? {
        building.indexes.retain(|index| index.category != category);
        if building.indexes.is_empty() {
            machine.store.delete(INDEXING, &[])?
        } else {
            write(machine.store, INDEXING, &[], &building)?
        }
    }
    machine.store.drop_table(index_nodes(period, category))?;
    machine.store.drop_table(index_erased(period, category))?;
    let key = row_key(period, category);
    write(machine.store, INDEXES, &key, &IndexRow::Over)
}

/// Deletes all index data of a period whose records are gone.
pub(crate) fn forget(machine: &mut Machine<'_>, period: u32) -> Result<(), StoreError> {
    for category in Category::ALL {
        end(machine, period, category)?;
        let key = row_key(period, category);
        machine.store.delete(INDEXES, &key)?;
    }
    Ok(())
}

/// Deletes all indexes when the log continues under a new origin. The new log lacks their roots, so
/// they are rebuilt from the remaining records.
pub(crate) fn begin_anew(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    for (period, _) in statistics(machine.reader())? {
        forget(machine, period)?;
    }
    Ok(())
}

/// Returns the progress of building a period's indexes, if that is under way.
fn under_way(store: &dyn ReadStore, period: u32) -> Result<Option<BuildProgress>, StoreError> {
    let building: Option<BuildProgress> = read(store, INDEXING, &[])?;
    Ok(building.filter(|building| building.period == period))
}

/// Returns a period's indexes, including those that are still being built.
fn period_indexes(store: &dyn ReadStore, period: u32) -> Result<Vec<PeriodIndex>, StoreError> {
    let mut indexes = under_way(store, period)?.map_or_else(Vec::new, |building| building.indexes);
    for (_, row) in store.scan_prefix(INDEXES, &period.to_be_bytes(), Category::ALL.len())? {
        if let IndexRow::Whole(index) = parse(INDEXES, &row)? {
            indexes.push(index);
        }
    }
    Ok(indexes)
}

/// Returns whether an index covers this record of its period, judged by the record's kind and
/// minute.
fn covers_record(index: &PeriodIndex, (_, record): &PlacedRecord) -> bool {
    record.category == index.category && index.has(record.minute)
}

/// Drops each of a period's indexes that covered one of the records which a sweep has just deleted.
pub(crate) fn drop_after_sweep(
    machine: &mut Machine<'_>,
    period: u32,
    gone: &[PlacedRecord],
) -> Result<(), StoreError> {
    for index in period_indexes(machine.reader(), period)? {
        if gone.iter().any(|placed| covers_record(&index, placed)) {
            end(machine, period, index.category)?;
        }
    }
    Ok(())
}

/// A subject's entries in one index, captured just before some of the subject's records are erased.
pub(crate) struct CapturedEntries {
    period: u32,
    index: PeriodIndex,
    row: ErasedRow,
    /// The entries of the records that are about to be erased.
    gone: Vec<Digest>,
}

/// Captures a subject's entries in a period's indexes before the records in `gone` are erased.
pub(crate) fn capture_entries(
    store: &dyn ReadStore,
    subject: &SubjectPseudonym,
    period: u32,
    gone: &[PlacedRecord],
) -> Result<Vec<CapturedEntries>, StoreError> {
    let mut captured = Vec::new();
    let mut sids = Sids::new();
    for index in period_indexes(store, period)? {
        let mut entries = Vec::new();
        for (position, record) in gone.iter().filter(|placed| covers_record(&index, placed)) {
            let sid = session_id(store, period, position.session, &mut sids)?;
            entries.push(indexed_record(record.minute, sid, *position).entry());
        }

        if entries.is_empty() {
            continue;
        }

        let table = index_erased(period, index.category);
        let row = read(store, table, &erased_key(&index, subject))?;
        let row = match row {
            Some(row) => row,
            None => {
                let bounds = (subject.0.to_vec(), prefix_end(&subject.0));
                let rows = rows_within(store, period, &bounds, &mut sids)?;
                ErasedRow {
                    entries: rows_covered_by(&index, &rows)
                        .into_iter()
                        .map(|row| row.record.entry())
                        .collect(),
                    erasures: Vec::new(),
                }
            }
        };

        captured.push(CapturedEntries {
            period,
            index,
            row,
            gone: entries,
        });
    }

    Ok(captured)
}

/// Logs a leaf that commits to the erased records, and stores the subject's original index entries
/// so that the index can still be proven.
pub(crate) fn log_tombstones(
    machine: &mut Machine<'_>,
    subject: &SubjectPseudonym,
    captured: Vec<CapturedEntries>,
) -> Result<(), StoreError> {
    if captured.is_empty() {
        return Ok(());
    }

    let salt = hash(HashTag::Salt, |e| {
        e.bytes(&machine.salt).text("tombstones");
    });
    let leaves: Vec<_> = captured
        .iter()
        .flat_map(|captured| &captured.gone)
        .map(|entry| Tombstones::leaf(&salt, entry))
        .collect();
    let leaf = machine.log(LeafContent::Tombstones(Tombstones {
        // One command erases at most 4,096 records.
        records: leaves.len() as u32,
        root: Digest(MerkleTree::from_leaves(leaves.clone()).root()),
    }))?;

    let mut first = 0;
    for CapturedEntries {
        period,
        index,
        mut row,
        gone,
    } in captured
    {
        let count = gone.len();
        let key = erased_key(&index, subject);
        if !row.is_crowded() {
            let path = prove_range(&leaves, first, count).into_iter();
            row.erasures.push(Erasure {
                entries: gone,
                first: first as u64,
                salt,
                path: path.map(Digest).collect(),
                leaf,
            });

            let table = index_erased(period, index.category);
            let row = row.to_bytes().map_err(|_| corrupt(table))?;
            machine.store.put(table, &key, &row)?;
        }

        first += count;
    }

    Ok(())
}

/// The key range of some subjects: an inclusive start and, unless it is open, an exclusive end.
type Bounds = (Vec<u8>, Option<Vec<u8>>);

fn bucket_bounds(index: &PeriodIndex, at: u64) -> Bounds {
    let bits = 64 - u32::from(index.depth);
    let head = |bucket: u64| {
        let head = bucket.checked_shl(bits).unwrap_or(0);
        head.to_be_bytes().to_vec()
    };
    let next = (at + 1 < index.buckets()).then(|| head(at + 1));
    (head(at), next)
}

/// Returns whether a bucket was marked as crowded because it had too many records when the index
/// was built.
fn is_crowded(nodes: &TreeNodes<'_>, at: u64) -> Result<bool, StoreError> {
    let leaf = nodes.node(0, at)?;
    Ok(leaf == Some(bucket_leaf(&[BucketEntry::CROWDED])))
}

/// A cache of session ids by session number.
type Sids = BTreeMap<u32, SessionId>;

fn session_id(
    store: &dyn ReadStore,
    period: u32,
    session: u32,
    sids: &mut Sids,
) -> Result<SessionId, StoreError> {
    if let Some(sid) = sids.get(&session) {
        return Ok(*sid);
    }
    let row: SessionRow = read_required(store, sessions(period), &session.to_be_bytes())?;
    sids.insert(session, row.sid);
    Ok(row.sid)
}

fn indexed_record(minute: Minute, sid: SessionId, position: Position) -> IndexedRecord {
    IndexedRecord {
        minute,
        sid,
        block: position.block,
        index: position.index,
    }
}

/// Reads the first [`CROWDED_RECORDS`] records of a period within a key range, ordered by subject,
/// minute and position.
fn rows_within(
    store: &dyn ReadStore,
    period: u32,
    (from, to): &Bounds,
    sids: &mut Sids,
) -> Result<Vec<Row>, StoreError> {
    let table = subjects(period);
    let to = to.as_deref().map_or(Bound::Unbounded, Bound::Excluded);
    let rows = store.scan(table, (Bound::Included(&from[..]), to), CROWDED_RECORDS)?;
    let row = |(key, _): (Vec<u8>, Vec<u8>)| {
        let (minute, category) = subject_key_parts(&key).ok_or_else(|| corrupt(table))?;
        let position = Position::from_key_tail(&key).ok_or_else(|| corrupt(table))?;
        let sid = session_id(store, period, position.session, sids)?;
        Ok(Row {
            subject: SubjectPseudonym(array(table, &key[..16])?),
            category,
            record: indexed_record(minute, sid, position),
        })
    };
    rows.into_iter().map(row).collect()
}

/// Returns those of `rows` that an index covers.
fn rows_covered_by<'a>(index: &PeriodIndex, rows: &'a [Row]) -> Vec<&'a Row> {
    let is_covered = |row: &&Row| row.category == index.category && index.has(row.record.minute);
    rows.iter().filter(is_covered).collect()
}

/// Returns a bucket's entries, one per subject, as its Merkle leaf commits to them, and its number
/// of records. A subject that had records erased keeps its original entry. Returns `None` if a
/// subject had too many erased to list.
fn bucket_entries(
    store: &dyn ReadStore,
    period: u32,
    index: &PeriodIndex,
    at: u64,
    own: &[&Row],
) -> Result<Option<(Vec<BucketEntry>, u64)>, StoreError> {
    let of_subject = |rows: &[&Row]| {
        let entries: Vec<Digest> = rows.iter().map(|row| row.record.entry()).collect();
        let owner = index.subject(rows[0].subject).owner();
        (BucketEntry::new(owner, &entries), entries.len() as u64)
    };
    let mut bucket: Vec<(BucketEntry, u64)> = own
        .chunk_by(|indexed, next| indexed.subject == next.subject)
        .map(of_subject)
        .collect();

    let table = index_erased(period, index.category);
    for (key, row) in store.scan_prefix(table, &at.to_be_bytes(), usize::MAX)? {
        let row: ErasedRow = parse(table, &row)?;
        if row.is_crowded() {
            return Ok(None);
        }

        let owner = Digest(array(table, &key[8..])?);
        bucket.retain(|(indexed, _)| indexed.owner != owner);
        bucket.push((
            BucketEntry::new(owner, &row.entries),
            row.entries.len() as u64,
        ));
    }

    bucket.sort_unstable();
    let records = bucket.iter().map(|(_, records)| records).sum();
    let bucket = bucket.into_iter().map(|(indexed, _)| indexed).collect();
    Ok(Some((bucket, records)))
}

#[cfg(test)]
mod tests {
    use bailiwick_types::store::{MemoryStore, WriteStore};
    use bailiwick_types::{KeyId, Timestamp};

    use super::*;

    fn index() -> PeriodIndex {
        PeriodIndex {
            kid: KeyId([1; 32]),
            category: Category::Ip,
            from: Minute(0),
            to: Minute(1000),
            until: Timestamp(u64::MAX),
            records: 0,
            depth: 0,
            root: Digest::default(),
        }
    }

    /// Builds the row of an account that was erased in `steps` commands of 4,096 records each.
    fn erased(steps: u64) -> ErasedRow {
        let erasure = |leaf| Erasure {
            entries: vec![Digest([7; 32]); 4096],
            first: 0,
            salt: Digest::default(),
            path: Vec::new(),
            leaf,
        };
        ErasedRow {
            entries: vec![Digest([7; 32]); CROWDED_RECORDS],
            erasures: (0..steps).map(erasure).collect(),
        }
    }

    /// The command is already committed at this point, so a row that cannot be written would crash
    /// every replica at every start.
    #[test]
    fn an_oversized_erasure_row_hides_its_bucket() {
        let index = index();
        let subject = SubjectPseudonym([3; 16]);
        let table = index_erased(0, Category::Ip);
        let key = erased_key(&index, &subject);
        let mut store = MemoryStore::default();
        let mut bucket = |steps| {
            let row = erased(steps).to_bytes().expect("always fits");
            store.put(table, &key, &row).expect("in memory");
            bucket_entries(&store, 0, &index, 0, &[]).expect("reads")
        };
        let (told, records) = bucket(2).expect("fits");
        assert_eq!((told.len(), records), (1, CROWDED_RECORDS as u64));
        assert!(bucket(62).is_none());
    }
}
