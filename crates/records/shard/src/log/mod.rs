//! Stores the shard's audit log, as opened leaves and the hashes of the Merkle tree's complete
//! subtrees.

pub mod tiles;

use std::ops::Bound;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::evidence::ProvenLeaf;
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_tlog::{self as tlog, Hash, NodeReader, ProofError, append};
use bailiwick_types::Digest;
use bailiwick_types::limits::MESSAGE_BYTES;
use bailiwick_types::store::{ReadStore, StoreError, Table, WriteStore};

use crate::state::PAGE;
use crate::state::rows::{ShardState, corrupt, read, read_array};
use crate::state::tables::{LEAVES, LOG_NODES, STATE};

/// Returns a reader for the log's stored subtree hashes.
pub(crate) fn log_nodes(store: &dyn ReadStore) -> TreeNodes<'_> {
    TreeNodes(store, LOG_NODES)
}

/// Gives `bailiwick-tlog` access to the subtree hashes in a table.
pub(crate) struct TreeNodes<'a>(pub(crate) &'a dyn ReadStore, pub(crate) Table);

impl NodeReader for TreeNodes<'_> {
    type Error = StoreError;

    fn node(&self, level: u8, index: u64) -> Result<Option<Hash>, StoreError> {
        read_array(self.0, self.1, &node_key(level, index))
    }
}

fn node_key(level: u8, index: u64) -> [u8; 9] {
    let mut key = [level; 9];
    key[1..].copy_from_slice(&index.to_be_bytes());
    key
}

/// Appends a leaf's hash to a tree of `size` leaves whose subtree hashes are in `table`.
///
/// # Errors
/// [`StoreError`] when the disk fails or lacks a node.
pub(crate) fn append_hash(
    store: &mut dyn WriteStore,
    table: Table,
    size: u64,
    leaf: Hash,
) -> Result<(), StoreError> {
    let nodes = append(&TreeNodes(store, table), size, leaf).map_err(store_error)?;
    for (level, index, hash) in nodes {
        store.put(table, &node_key(level, index), &hash)?;
    }
    Ok(())
}

/// Converts a proof error to a store error. Sizes and indices are checked beforehand, so a missing
/// node means that the store is damaged.
pub(crate) fn store_error(error: ProofError<StoreError>) -> StoreError {
    match error {
        ProofError::Read(error) => error,
        other => StoreError(format!("log: {other}")),
    }
}

/// Returns the number of leaves in the audit log.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn log_size(store: &dyn ReadStore) -> Result<u64, StoreError> {
    let state: Option<ShardState> = read(store, STATE, &[])?;
    Ok(state.map_or(0, |state| state.leaves))
}

/// Returns the leaf with this index, or `None` if the log is shorter.
pub(crate) fn leaf(store: &dyn ReadStore, index: u64) -> Result<Option<OpenedLeaf>, StoreError> {
    let bytes = store.get(LEAVES, &index.to_be_bytes())?;
    bytes
        .map(|bytes| OpenedLeaf::from_bytes(&bytes).map_err(|_| corrupt(LEAVES)))
        .transpose()
}

/// Returns up to `limit` leaves of the audit log, but at most 1,024, starting at index `from`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn leaves(
    store: &dyn ReadStore,
    from: u64,
    limit: usize,
) -> Result<Vec<OpenedLeaf>, StoreError> {
    let from = from.to_be_bytes();
    let keys = (Bound::Included(&from[..]), Bound::Unbounded);
    store
        .scan(LEAVES, keys, limit.min(PAGE))?
        .iter()
        .map(|(_, leaf)| OpenedLeaf::from_bytes(leaf).map_err(|_| corrupt(LEAVES)))
        .collect()
}

/// Counts how many of the leaves that [`leaves`] returns fit in half a message, which leaves room
/// for their proofs. The first leaf always counts. Most leaves are small, but a roster update takes
/// up to 56 KiB, and one replacement of an approver logs an update for every key certificate.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn leaves_per_message(
    store: &dyn ReadStore,
    from: u64,
    limit: usize,
) -> Result<usize, StoreError> {
    let from = from.to_be_bytes();
    let keys = (Bound::Included(&from[..]), Bound::Unbounded);
    let rows = store.scan(LEAVES, keys, limit.min(PAGE))?;
    let mut bytes = 0;
    let first_excess = rows.iter().position(|(_, leaf)| {
        bytes += leaf.len();
        bytes > MESSAGE_BYTES / 2
    });
    Ok(first_excess.map_or(rows.len(), |count| count.max(1)))
}

/// Returns a leaf of this group's log with its inclusion proof in the tree of `size` leaves, or
/// `None` if `index` is outside that tree. The log must have at least `size` leaves.
pub(crate) fn prove(
    store: &dyn ReadStore,
    index: u64,
    size: u64,
) -> Result<Option<ProvenLeaf>, StoreError> {
    if index >= size {
        return Ok(None);
    }
    let proof = tlog::prove_inclusion(&log_nodes(store), index, size).map_err(store_error)?;
    let leaf: OpenedLeaf = crate::log::leaf(store, index)?.ok_or_else(|| corrupt(LEAVES))?;
    Ok(Some(ProvenLeaf {
        index,
        leaf,
        proof: proof.into_iter().map(Digest).collect(),
    }))
}

#[cfg(test)]
mod tests {
    use bailiwick_types::store::MemoryStore;

    use super::*;

    #[test]
    fn large_leaves_are_split_between_messages() {
        let mut store = MemoryStore::default();
        let sizes = [vec![56 << 10; 100], vec![3 << 20], vec![100; 2000]].concat();
        for (index, size) in (0u64..).zip(sizes) {
            let put = store.put(LEAVES, &index.to_be_bytes(), &vec![0; size]);
            put.expect("memory");
        }
        let count = |from| leaves_per_message(&store, from, 1000).expect("memory");
        assert_eq!(
            [0, 72, 100, 101, 2100, 2101].map(count),
            [36, 28, 1, 1000, 1, 0]
        );
    }
}
