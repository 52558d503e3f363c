//! Summarises the parts of a shard that only ever grow: its audit log, and its tree of blocks. A
//! replica uses this to check that a snapshot continues the state that it already has.

use bailiwick_envelope::continuation::next_origin;
use bailiwick_tlog::{self as tlog, Hash};
use bailiwick_types::store::{ReadStore, StoreError, Table};
use serde::{Deserialize, Serialize};

use crate::log::{TreeNodes, store_error};
use crate::records::block_tree;
use crate::state::rows::{ShardState, read};
use crate::state::tables::{BLOCK_NODES, LOG_NODES, STATE, STORED};

/// The only tables that this module reads.
pub const TABLES: &[Table] = &[STATE, STORED, LOG_NODES, BLOCK_NODES];

/// The most restarts of an audit log that a replica may have missed.
const MISSED_ORIGINS: usize = 16;

/// The sizes and root hashes of a shard's audit log and of its tree of blocks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Head {
    origin: Option<String>,
    log: Root,
    blocks: Root,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Root {
    size: u64,
    hash: Hash,
}

impl Root {
    fn read(store: &dyn ReadStore, nodes: Table, size: u64) -> Result<Self, StoreError> {
        let hash = tlog::root(&TreeNodes(store, nodes), size).map_err(store_error)?;
        Ok(Self { size, hash })
    }

    /// Compares this root with the tree of `size` leaves in the table `nodes`.
    fn compare(self, store: &dyn ReadStore, nodes: Table, size: u64) -> Result<Fit, StoreError> {
        Ok(if size < self.size {
            Fit::Shorter
        } else if Self::read(store, nodes, self.size)? == self {
            Fit::Continues
        } else {
            Fit::Contradicts
        })
    }
}

/// How a store relates to a [`Head`]. Later variants are worse.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Fit {
    /// The store has everything that the head covers.
    Continues,
    /// The store ends before the head, so it says nothing about it.
    Shorter,
    /// The store has other leaves or blocks.
    Contradicts,
}

impl Head {
    /// Reads a store's head.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    pub fn read(store: &dyn ReadStore) -> Result<Self, StoreError> {
        let state: Option<ShardState> = read(store, STATE, &[])?;
        let leaves = state.as_ref().map_or(0, |state| state.leaves);
        Ok(Self {
            origin: state.map(|state| state.origin),
            log: Root::read(store, LOG_NODES, leaves)?,
            blocks: Root::read(store, BLOCK_NODES, block_tree::size(store)?)?,
        })
    }

    /// Compares a store with this head. A recovery can restart the audit log under a new origin, so
    /// a store with one of the next origins is compared only by its blocks.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    pub fn compare(&self, store: &dyn ReadStore) -> Result<Fit, StoreError> {
        let other = Self::read(store)?;
        let blocks = self.blocks.compare(store, BLOCK_NODES, other.blocks.size)?;
        let log = match (&self.origin, &other.origin) {
            (Some(own), Some(other)) if follows(other, own) => Fit::Continues,
            (Some(own), Some(other)) if follows(own, other) => Fit::Shorter,
            (Some(own), Some(other)) if own != other => Fit::Contradicts,
            _ => self.log.compare(store, LOG_NODES, other.log.size)?,
        };
        Ok(blocks.max(log))
    }
}

/// Returns whether restarts of the log with the origin `earlier` lead to the origin `later`.
fn follows(later: &str, earlier: &str) -> bool {
    std::iter::successors(Some(next_origin(earlier)), |origin| {
        Some(next_origin(origin))
    })
    .take(MISSED_ORIGINS)
    .any(|origin| origin == later)
}
