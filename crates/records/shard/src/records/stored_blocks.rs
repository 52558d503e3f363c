//! Keeps a running hash of the blocks that a home group has stored, and logs it before each
//! selection. If a replica lacks a block or has a different one, its log differs from the next
//! request on, whichever subject that request is about. Comparing the voters' signed checkpoints
//! then reveals the difference (docs/decisions/0014).
//!
//! ```text
//! digest = H("stored", digest of the blocks before, H("man", manifest))
//! ```
//! Counting starts with [`crate::CommandBody::CountBlocks`], which either all replicas apply or
//! none do (docs/decisions/0011). Other partitions do not need this, because each of their blocks
//! is a leaf of their own log. With [`Feature::BlockTree`], the leaf has the size and root of
//! [a tree](super::block_tree) instead, under which a single block can be proven.

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::{HashTag, hash};
use bailiwick_types::Digest;
use bailiwick_types::store::{ReadStore, StoreError};
use serde::{Deserialize, Serialize};

use super::block_tree;
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::state::rows::{read, write};
use crate::state::tables::STORED;

/// The count and digest of the blocks so far. To change this format, add a variant to `StoredRow`.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct Blocks {
    count: u64,
    digest: Digest,
    /// The count that was last logged.
    logged: u64,
}

/// The stored formats of the row.
#[derive(Serialize, Deserialize)]
enum StoredRow {
    First(Blocks),
}

fn load(store: &dyn ReadStore) -> Result<Option<Blocks>, StoreError> {
    let row: Option<StoredRow> = read(store, STORED, &[])?;
    Ok(row.map(|StoredRow::First(blocks)| blocks))
}

fn save(machine: &mut Machine<'_>, blocks: Blocks) -> Result<(), StoreError> {
    write(machine.store, STORED, &[], &StoredRow::First(blocks))
}

/// Returns whether the home group counts and logs its stored blocks.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn is_counted(store: &dyn ReadStore) -> Result<bool, StoreError> {
    Ok(load(store)?.is_some())
}

/// Returns whether the blocks go into the tree rather than the running hash.
fn has_tree(machine: &Machine<'_>) -> Result<bool, StoreError> {
    Ok(machine.has(Feature::BlockTree)? && is_counted(machine.reader())?)
}

/// Starts counting blocks. Repeating the command only does the work that is due on the tree.
pub(crate) fn begin(machine: &mut Machine<'_>) -> Result<Outcome, Stop> {
    if !is_counted(machine.reader())? {
        save(machine, Blocks::default())?;
    }
    if has_tree(machine)? && machine.check_not_frozen().is_ok() {
        block_tree::maintain(machine)?;
    }
    Ok(Outcome::Accepted)
}

/// Marks the count of stored blocks as not yet logged, so that an audit log that restarts under a
/// new origin states it before its first selection.
pub(crate) fn begin_anew(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    if has_tree(machine)? {
        return block_tree::begin_anew(machine);
    }
    let repeats_count = machine.has(Feature::BlockCountInNewLog)?;
    let Some(mut blocks) = load(machine.reader())? else {
        return Ok(());
    };
    if !repeats_count {
        return Ok(());
    }

    blocks.logged = 0;
    save(machine, blocks)
}

/// Adds the block stored under `key`, in the key period `period`, to the count and the digest.
pub(crate) fn count_block(
    machine: &mut Machine<'_>,
    period: u32,
    key: &[u8],
    manifest: &Digest,
) -> Result<(), StoreError> {
    if has_tree(machine)? {
        return block_tree::add(machine, period, key, manifest);
    }
    let Some(mut blocks) = load(machine.reader())? else {
        return Ok(());
    };
    blocks.count += 1;
    blocks.digest = hash(HashTag::Stored, |e| {
        e.digest(&blocks.digest).digest(manifest);
    });
    save(machine, blocks)
}

/// Logs the count and digest, if blocks were stored since they were last logged.
pub(crate) fn log(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    if has_tree(machine)? {
        return block_tree::log(machine);
    }
    let Some(mut blocks) = load(machine.reader())?.filter(|blocks| blocks.logged < blocks.count)
    else {
        return Ok(());
    };
    let count = blocks.count;
    let digest = blocks.digest;
    machine.log(LeafContent::Stored { count, digest })?;
    blocks.logged = count;
    save(machine, blocks)
}
