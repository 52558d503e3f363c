//! Builds the proofs with which approvers check a subject's records against a key period's index.

use std::collections::BTreeMap;

use bailiwick_envelope::evidence::ProvenLeaf;
use bailiwick_envelope::index::{
    BucketEntry, IndexedRecord, IndexedSubject, ProvenErasure, ShownRecord, ShownSubject,
};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Digest};

use super::{
    ErasedRow, IndexRow, Sids, bucket_bounds, bucket_entries, erased_key, is_crowded, row_key,
    rows_covered_by, rows_within,
};
use crate::keys::certificates::find_period;
use crate::log::{TreeNodes, prove, store_error};
use crate::state::rows::{ShardState, read, read_required};
use crate::state::tables::{INDEXES, STATE, index_erased, index_nodes};

/// Returns a subject's entries in an index with their proofs, for an approver that has read `size`
/// leaves of the log. It also returns the number of rows read.
///
/// Returns `None` if the scope asks for nothing in this index, if there is no index, or if an
/// erasure of the subject's records was logged after those leaves.
pub(crate) fn prove_entries(
    store: &dyn ReadStore,
    scope: &[ScopeLine],
    asked: &IndexedSubject,
    size: u64,
) -> Result<Option<(ShownSubject, usize)>, StoreError> {
    let Some((period, _)) = find_period(store, &asked.kid)? else {
        return Ok(None);
    };

    let row = read(store, INDEXES, &row_key(period, asked.category))?;
    let Some(IndexRow::Whole(index)) = row else {
        return Ok(None);
    };

    // Approvers also check whether a later phone number replaced the one that was selected as being
    // in force at a window's start.
    let may_carry = |line: &ScopeLine| {
        index.category == Category::Phone
            && line.asks_for_numbers_of(&asked.subject)
            && index.from < line.from
    };
    let is_asked =
        |line: &ScopeLine| (line.subject == asked.subject && index.meets(line)) || may_carry(line);
    if !scope.iter().any(is_asked) {
        return Ok(None);
    }

    let at = index.bucket_of(&asked.subject);
    let nodes = TreeNodes(store, index_nodes(period, asked.category));
    let proof =
        bailiwick_tlog::prove_inclusion(&nodes, at, index.buckets()).map_err(store_error)?;
    let mut shown = ShownSubject {
        bucket: vec![BucketEntry::CROWDED],
        proof: proof.into_iter().map(Digest).collect(),
        records: Vec::new(),
        erasures: Vec::new(),
    };
    if is_crowded(&nodes, at)? {
        return Ok(Some((shown, 0)));
    }

    let bounds = bucket_bounds(&index, at);
    let rows = rows_within(store, period, &bounds, &mut Sids::new())?;
    let records = rows_covered_by(&index, &rows);
    let Some((bucket, _)) = bucket_entries(store, period, &index, at, &records)? else {
        return Ok(None);
    };
    shown.bucket = bucket;

    let own: Vec<IndexedRecord> = records
        .iter()
        .filter(|row| row.subject == asked.subject)
        .map(|row| row.record)
        .collect();

    let table = index_erased(period, asked.category);
    match read(store, table, &erased_key(&index, &asked.subject))? {
        None => shown.records = own.into_iter().map(ShownRecord::Kept).collect(),
        Some(row) => match prove_erasures(store, &row, size)? {
            Some(erasures) => {
                shown.records = with_erased(&row, own);
                shown.erasures = erasures;
            }
            None => return Ok(None),
        },
    }

    Ok(Some((shown, rows.len())))
}

/// Lists a subject's records in index order, with only the entry's hash for those that were erased.
fn with_erased(row: &ErasedRow, own: Vec<IndexedRecord>) -> Vec<ShownRecord> {
    let own: BTreeMap<Digest, IndexedRecord> = own
        .into_iter()
        .map(|record| (record.entry(), record))
        .collect();
    let shown = |entry: &Digest| match own.get(entry) {
        Some(record) => ShownRecord::Kept(*record),
        None => ShownRecord::Erased(*entry),
    };
    row.entries.iter().map(shown).collect()
}

/// Proves that each of a subject's erasures is in the first `size` leaves of the log. Returns
/// `None` if one is not.
fn prove_erasures(
    store: &dyn ReadStore,
    row: &ErasedRow,
    size: u64,
) -> Result<Option<Vec<ProvenErasure>>, StoreError> {
    let state: ShardState = read_required(store, STATE, &[])?;
    if size > state.leaves {
        return Ok(None);
    }

    let mut erasures = Vec::with_capacity(row.erasures.len());
    for erasure in &row.erasures {
        let Some(ProvenLeaf { index, leaf, proof }) = prove(store, erasure.leaf, size)? else {
            return Ok(None);
        };

        erasures.push(ProvenErasure {
            entries: erasure.entries.clone(),
            salt: erasure.salt,
            first: erasure.first,
            path: erasure.path.clone(),
            index,
            leaf,
            proof,
        });
    }

    Ok(Some(erasures))
}
