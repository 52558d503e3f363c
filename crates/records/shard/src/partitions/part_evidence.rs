//! Reads a partition's part of a selection. Approvers get it with proofs that the home group's log
//! commits to it, the home group's leader gets the list of records, and the recipient gets the
//! ciphertexts.

use std::collections::BTreeMap;

use bailiwick_envelope::evidence::{Ciphertexts, PartPage};
use bailiwick_envelope::partition::PartitionRoot;
use bailiwick_tlog as tlog;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Digest, RequestId, SessionId, ShardId};

use crate::keys::certificates::period;
use crate::log::{log_nodes, prove, store_error};
use crate::records::in_scope::searched_category;
use crate::records::reader::RecordReader;
use crate::requests::evidence as pages;
use crate::requests::parts::load_part;
use crate::requests::selection::entries;
use crate::state::rows::{ShardState, corrupt, read_array, read_required};
use crate::state::tables::{LEAVES, STATE, block_key, block_leaves};
use crate::view::PartView;

/// The maximum number of records in one page for approvers. The records may fill half a message,
/// and each may be in a separate block whose leaf and proof take another 2 KiB.
const PAGE: u32 = 512;
/// The maximum number of record inputs in one page. Each takes 33 bytes.
const INPUTS_PER_PAGE: u32 = 32_768;

/// Returns this partition's part of a request's selection, or `None` if it has not fixed one.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn frozen_part(
    store: &dyn ReadStore,
    request: RequestId,
) -> Result<Option<PartView>, StoreError> {
    let Some(row) = load_part(store, &request)? else {
        return Ok(None);
    };

    let mut kids = Vec::with_capacity(row.periods.len());
    for number in &row.periods {
        kids.push(period(store, *number)?.kid);
    }
    kids.sort();

    Ok(Some(PartView {
        selection: row.selection,
        leaf_index: row.leaf_index,
        kids,
    }))
}

/// Returns the size and root of this partition's log, with a proof that it extends the log of
/// `known` leaves. Returns `None` if the log has not grown beyond that.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn partition_root(
    store: &dyn ReadStore,
    known: u64,
) -> Result<Option<PartitionRoot>, StoreError> {
    let state: ShardState = read_required(store, STATE, &[])?;
    let size = state.leaves;
    if size <= known {
        return Ok(None);
    }

    let nodes = log_nodes(store);
    let proof = match known {
        0 => Vec::new(),
        known => tlog::prove_consistency(&nodes, known, size).map_err(store_error)?,
    };

    Ok(Some(PartitionRoot {
        partition: state.shard.partition,
        size,
        root: Digest(tlog::root(&nodes, size).map_err(store_error)?),
        proof: proof.into_iter().map(Digest).collect(),
    }))
}

/// Returns up to 32,768 records of this partition's part of a selection, starting at index `from`.
/// Each is given as its input (the digest that the selection commits to) and its kind.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn part_inputs(
    store: &dyn ReadStore,
    request: RequestId,
    from: u32,
) -> Result<Vec<(Digest, Category)>, StoreError> {
    let state: ShardState = read_required(store, STATE, &[])?;
    let mut reader = RecordReader::new(store, state.shard);
    let mut inputs = Vec::new();
    for entry in entries(store, &request, from, INPUTS_PER_PAGE)? {
        let category = match searched_category(&entry) {
            Some(category) => category,
            None => reader.read(entry.period, entry.position)?.0.category,
        };
        inputs.push((entry.input, category));
    }
    Ok(inputs)
}

/// Returns evidence for approvers about up to `limit` records (at most 512) of this partition's
/// part of a selection, starting at index `from`. All proofs refer to the first `size` leaves of
/// the partition's log.
///
/// Returns `None` if the partition has no part for the request, if its log is shorter than `size`,
/// or if a needed leaf comes after that.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn part_page(
    store: &dyn ReadStore,
    request: RequestId,
    from: u32,
    limit: u32,
    size: u64,
) -> Result<Option<PartPage>, StoreError> {
    let state: ShardState = read_required(store, STATE, &[])?;
    let Some(row) = load_part(store, &request)? else {
        return Ok(None);
    };
    if size > state.leaves {
        return Ok(None);
    }

    let evidence = pages::evidence(store, state.shard, &request, from, limit.min(PAGE))?;
    let Some(leaf) = prove(store, row.leaf_index, size)? else {
        return Ok(None);
    };

    let indices = leaf_indices(
        store,
        state.shard,
        &request,
        from,
        evidence.records.len() as u32,
    )?;

    let mut blocks = Vec::with_capacity(evidence.blocks.len());
    for block in &evidence.blocks {
        let key = (block.manifest.sid, block.manifest.block);
        let index = indices.get(&key).ok_or_else(|| corrupt(LEAVES))?;
        match prove(store, *index, size)? {
            Some(proven) => blocks.push(proven),
            None => return Ok(None),
        }
    }

    Ok(Some(PartPage {
        part: leaf,
        evidence,
        blocks,
    }))
}

/// Finds the log index of the leaf of each block that contains a record of the page.
fn leaf_indices(
    store: &dyn ReadStore,
    shard: ShardId,
    request: &RequestId,
    from: u32,
    count: u32,
) -> Result<BTreeMap<(SessionId, u16), u64>, StoreError> {
    let mut reader = RecordReader::new(store, shard);
    let mut indices = BTreeMap::new();
    for entry in entries(store, request, from, count)? {
        if searched_category(&entry).is_some() {
            continue;
        }
        let (_, place) = reader.block(entry.period, entry.position)?;
        let table = block_leaves(entry.period);
        let key = block_key(entry.position.session, entry.position.block);
        let index = read_array(store, table, &key)?.ok_or_else(|| corrupt(table))?;
        indices.insert((place.sid, place.block), u64::from_be_bytes(index));
    }
    Ok(indices)
}

/// Returns up to `limit` records (at most 1,024) of this partition's part of a selection, starting
/// at index `from`. Returns `None` if the partition has no part for the request. The caller must
/// ask the home group whether they may be handed out.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn part_records(
    store: &dyn ReadStore,
    request: RequestId,
    from: u32,
    limit: u32,
) -> Result<Option<Ciphertexts>, StoreError> {
    let state: ShardState = read_required(store, STATE, &[])?;
    load_part(store, &request)?
        .map(|_| pages::whole_records(store, state.shard, &request, from, limit))
        .transpose()
}
