//! The Merkle tree of the blocks that a home group has stored, and the proofs that the audit log
//! covered a block by a given time (docs/explanation/cryptography.md section 14).
//!
//! The root is logged before each selection, and otherwise ten minutes after a block has arrived.
//! Blocks that are older than the tree are added in steps. Other partitions need no such tree,
//! because each of their blocks is a leaf of their own log.

use std::time::Duration;

use bailiwick_envelope::coverage::{BlockProof, BlocksRoot};
use bailiwick_envelope::evidence::ProvenLeaf;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_tlog as tlog;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, SessionId, Timestamp};
use serde::{Deserialize, Serialize};

use super::sessions::place_of_blocks;
use crate::compat::Feature;
use crate::compat::adopted::adopted;
use crate::log::{TreeNodes, append_hash, leaf, leaves, log_size, prove, store_error};
use crate::machine::Machine;
use crate::state::PAGE;
use crate::state::rows::{
    ManifestRow, ShardState, corrupt, parse, read, read_array, read_required, rows_after, write,
};
use crate::state::tables::{
    BLOCK_NODES, LEAVES, STATE, STORED, block_key, block_leaves, manifests,
};

/// The key of the tree's row.
const KEY: &[u8] = b"tree";
/// How long a block may wait for a logged root. The roots of other partitions are logged as often.
const LOG_WITHIN: Duration = Duration::from_mins(10);
/// The number of older blocks or empty periods that one command looks at.
const STEP: usize = 256;
/// The number of pages of the log in which a root is looked for, backwards from the given time.
const PAGES_SEARCHED: usize = 64;

/// The state of the tree. To change this format, add a variant to `TreeRow`.
#[derive(Serialize, Deserialize)]
struct Tree {
    size: u64,
    /// When the oldest block arrived that no logged root covers.
    waiting_since: Option<Timestamp>,
    /// The key period and key after which older blocks have yet to be added.
    older: Option<(u32, Vec<u8>)>,
}

/// The stored formats of the row.
#[derive(Serialize, Deserialize)]
enum TreeRow {
    First(Tree),
}

impl Tree {
    fn load(store: &dyn ReadStore) -> Result<Self, StoreError> {
        Ok(match read(store, STORED, KEY)? {
            Some(TreeRow::First(tree)) => tree,
            None => Self {
                size: 0,
                waiting_since: None,
                older: Some((0, Vec::new())),
            },
        })
    }

    fn save(self, machine: &mut Machine<'_>) -> Result<(), StoreError> {
        write(machine.store, STORED, KEY, &TreeRow::First(self))
    }

    fn is_overdue(&self, now: Timestamp) -> bool {
        self.waiting_since
            .is_some_and(|since| since.plus(LOG_WITHIN) <= now)
    }

    fn append(
        &mut self,
        machine: &mut Machine<'_>,
        period: u32,
        key: &[u8],
        manifest: &Digest,
    ) -> Result<(), StoreError> {
        let leaf = tlog::leaf_hash(&manifest.0);
        append_hash(machine.store, BLOCK_NODES, self.size, leaf)?;
        let index = self.size.to_be_bytes();
        machine.store.put(block_leaves(period), key, &index)?;
        self.size += 1;
        self.waiting_since.get_or_insert(machine.stamp);
        Ok(())
    }

    /// Adds the next of the blocks that were stored before the tree existed.
    fn add_older(&mut self, machine: &mut Machine<'_>) -> Result<(), StoreError> {
        let mut room = STEP;
        while room > 0
            && let Some((period, after)) = self.older.take()
        {
            let table = manifests(period);
            let rows = rows_after(machine.reader(), table, &after, room)?;
            room = room.saturating_sub(rows.len().max(1));
            self.older = match rows.last() {
                Some((key, _)) => Some((period, key.clone())),
                None => (period < machine.state.periods).then(|| (period + 1, Vec::new())),
            };

            for (key, value) in rows {
                if machine.reader().get(block_leaves(period), &key)?.is_none() {
                    let row: ManifestRow = parse(table, &value)?;
                    self.append(machine, period, &key, &row.manifest.hash())?;
                }
            }
        }

        Ok(())
    }

    fn log(&mut self, machine: &mut Machine<'_>) -> Result<(), StoreError> {
        let nodes = TreeNodes(machine.reader(), BLOCK_NODES);
        let digest = Digest(tlog::root(&nodes, self.size).map_err(store_error)?);
        let count = self.size;
        machine.log(LeafContent::Stored { count, digest })?;
        self.waiting_since = None;
        Ok(())
    }
}

/// Returns the number of blocks in the tree.
pub(crate) fn size(store: &dyn ReadStore) -> Result<u64, StoreError> {
    Ok(Tree::load(store)?.size)
}

/// Adds a block that has just been stored under `key`, in the key period `period`.
pub(super) fn add(
    machine: &mut Machine<'_>,
    period: u32,
    key: &[u8],
    manifest: &Digest,
) -> Result<(), StoreError> {
    let mut tree = Tree::load(machine.reader())?;
    tree.append(machine, period, key, manifest)?;
    tree.save(machine)
}

/// Logs the root, if blocks were added since it was last logged.
pub(super) fn log(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let mut tree = Tree::load(machine.reader())?;
    if tree.waiting_since.is_none() {
        return Ok(());
    }
    tree.log(machine)?;
    tree.save(machine)
}

/// Marks the root as not logged, for an audit log that restarts under a new origin.
pub(super) fn begin_anew(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let mut tree = Tree::load(machine.reader())?;
    tree.waiting_since = (tree.size > 0).then_some(machine.stamp);
    tree.save(machine)
}

/// Adds some older blocks, and logs the root if a block has waited long enough.
pub(super) fn maintain(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let mut tree = Tree::load(machine.reader())?;
    tree.add_older(machine)?;
    if tree.is_overdue(machine.stamp) {
        tree.log(machine)?;
    }
    tree.save(machine)
}

/// Returns whether the leader of a home group must propose [`crate::CommandBody::CountBlocks`], to
/// add older blocks to the tree or to log its root.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn is_due(store: &dyn ReadStore, now: Timestamp) -> Result<bool, StoreError> {
    if !Feature::BlockTree.is_in(adopted(store)?) {
        return Ok(false);
    }
    let tree = Tree::load(store)?;
    Ok(tree.older.is_some() || tree.is_overdue(now))
}

/// Returns the last leaf up to the log time `until` that has the root of a partition's blocks, with
/// its proof in the home group's log of `size` leaves. Returns `None` if that log is shorter, or if
/// none of the last 65,536 leaves up to that time has such a root.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn blocks_root(
    store: &dyn ReadStore,
    partition: u16,
    until: Timestamp,
    size: u64,
) -> Result<Option<ProvenLeaf>, StoreError> {
    if size > log_size(store)? {
        return Ok(None);
    }

    // Log times never decrease, so a binary search finds the first leaf after `until`.
    let mut end = 0;
    let mut later = size;
    while end < later {
        let middle = end + (later - end) / 2;
        let logged = leaf(store, middle)?.ok_or_else(|| corrupt(LEAVES))?;
        if logged.logged_at <= until {
            end = middle + 1;
        } else {
            later = middle;
        }
    }

    for _ in 0..PAGES_SEARCHED {
        if end == 0 {
            break;
        }

        let start = end.saturating_sub(PAGE as u64);
        let root = leaves(store, start, (end - start) as usize)?
            .iter()
            .rposition(|leaf| BlocksRoot::in_leaf(&leaf.content, partition).is_some());
        if let Some(position) = root {
            return prove(store, start + position as u64, size);
        }

        end = start;
    }

    Ok(None)
}

/// Proves that a block is among the first `size` leaves of the home group's tree, or of another
/// partition's log. Returns `None` if it is not, or if there are fewer leaves.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn prove_block(
    store: &dyn ReadStore,
    sid: &SessionId,
    block: u16,
    size: u64,
) -> Result<Option<BlockProof>, StoreError> {
    let Some(place) = place_of_blocks(store, sid)? else {
        return Ok(None);
    };

    let key = block_key(place.number, block);
    let index = read_array(store, block_leaves(place.period), &key)?.map(u64::from_be_bytes);
    let state: ShardState = read_required(store, STATE, &[])?;
    let is_home = state.shard.partition == 0;
    let tree_size = if is_home {
        Tree::load(store)?.size
    } else {
        state.leaves
    };

    let Some(index) = index.filter(|index| *index < size && size <= tree_size) else {
        return Ok(None);
    };
    if !is_home {
        let proven = prove(store, index, size)?;
        return Ok(proven.map(|proven| BlockProof::new(index, Some(proven.leaf), proven.proof)));
    }

    let nodes = TreeNodes(store, BLOCK_NODES);
    let path = tlog::prove_inclusion(&nodes, index, size)
        .map_err(store_error)?
        .into_iter()
        .map(Digest)
        .collect();
    Ok(Some(BlockProof::new(index, None, path)))
}
