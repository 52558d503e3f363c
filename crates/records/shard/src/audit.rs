//! Checks a shard's snapshot in one pass over its rows. The pass identifies the shard and verifies
//! that its transparency log is complete. It needs no store, keeps only a few hashes in memory, and
//! recomputes values instead of trusting stored ones.

use bailiwick_envelope::Canonical;
use bailiwick_envelope::continuation::TreeHead;
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_tlog::{Hash, TreeEdge, empty_root, leaf_hash};
use bailiwick_types::codec;
use bailiwick_types::store::Table;
use bailiwick_types::{ClusterId, Digest, RecordId, ShardId, Timestamp};

use crate::continuation::ContinuationRow;
use crate::keys::rosters::approvers_of_period;
use crate::state::rows::ShardState;
use crate::state::tables::{
    CONTINUATION, HOLDS, LEAVES, PERIODS, REQUESTS, STATE, record_ids, records,
};

/// The id of an item that every replica must have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowId {
    /// A sealed record.
    Record(RecordId),
    /// A request.
    Request(Digest),
    /// A hold.
    Hold(Digest),
}

/// Returns the id of the record, request or hold that a row represents. Returns `None` for rows
/// that hold details or counters.
pub fn row_id(table: Table, key: &[u8]) -> Option<RowId> {
    let digest = || key.try_into().ok().map(Digest);
    match table.kind {
        kind if kind == record_ids(0).kind => key.try_into().ok().map(RecordId).map(RowId::Record),
        kind if kind == REQUESTS.kind => digest().map(RowId::Request),
        kind if kind == HOLDS.kind => digest().map(RowId::Hold),
        _ => None,
    }
}

/// The facts read from a complete snapshot of a shard.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShardFacts {
    /// The cluster.
    pub cluster: ClusterId,
    /// The shard.
    pub shard: ShardId,
    /// The origin of the shard's transparency log.
    pub origin: String,
    /// The log time of the shard's last command.
    pub last_stamp: Timestamp,
    /// Whether the shard is frozen.
    pub is_frozen: bool,
    /// The number of approvers in the newest key certificate, or 0 if it is not known.
    pub approvers: usize,
    /// The number of sealed records. It includes late ones, so no operator may be shown it.
    pub records: u64,
    /// The number of leaves in the transparency log, which is 0 while it waits for a new origin.
    pub leaves: u64,
    /// The log's root, recomputed from the leaves.
    pub root: Hash,
    /// The root at the size passed to `ShardAudit::new`, or `None` if the log is smaller.
    pub root_then: Option<Hash>,
}

/// The reason that some rows are not a complete snapshot of a shard.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AuditError {
    /// The snapshot has no state row.
    #[error("the snapshot does not say which shard it is of")]
    NoState,
    /// The state row does not decode.
    #[error("the snapshot's row that says which shard it is of does not decode")]
    State,
    /// A leaf is missing or out of its place.
    #[error("leaf {expected} of the transparency log is missing")]
    Gap {
        /// The index of the expected leaf.
        expected: u64,
    },
    /// A leaf does not decode.
    #[error("leaf {0} of the transparency log does not decode")]
    Leaf(u64),
    /// The number of leaves differs from the count in the shard's state.
    #[error("the shard should have {stated} leaves, but has {found}")]
    Leaves {
        /// The count in the shard's state.
        stated: u64,
        /// The number of leaves found.
        found: u64,
    },
}

/// Reads the rows of one snapshot.
#[derive(Debug)]
pub struct ShardAudit {
    /// The number of leaves at which `root_then` is taken.
    size_then: u64,
    state: Option<ShardState>,
    continuation: Option<ContinuationRow>,
    log: TreeEdge,
    root_then: Option<Hash>,
    records: u64,
    approvers: usize,
}

impl ShardAudit {
    /// Starts an audit that will also report the log's root at `size` leaves.
    pub fn new(size: u64) -> Self {
        Self {
            size_then: size,
            state: None,
            continuation: None,
            log: TreeEdge::default(),
            root_then: (size == 0).then(empty_root),
            records: 0,
            approvers: 0,
        }
    }

    /// Processes the next row.
    ///
    /// # Errors
    /// Returns [`AuditError`] if the row shows that the snapshot is damaged or incomplete.
    pub fn take(&mut self, table: Table, key: &[u8], value: &[u8]) -> Result<(), AuditError> {
        if table == STATE {
            let state = codec::decode(value).map_err(|_| AuditError::State)?;
            self.state = Some(state);
        } else if table == CONTINUATION {
            self.continuation = Some(codec::decode(value).map_err(|_| AuditError::State)?);
        } else if table == LEAVES {
            self.check_leaf(key, value)?;
        } else if table == PERIODS {
            self.approvers = approvers_of_period(value).unwrap_or_default();
        } else if table.kind == records(0).kind {
            self.records += 1;
        }
        Ok(())
    }

    fn check_leaf(&mut self, key: &[u8], value: &[u8]) -> Result<(), AuditError> {
        let index = self.log.size();
        if key != index.to_be_bytes() {
            return Err(AuditError::Gap { expected: index });
        }
        let leaf = OpenedLeaf::from_bytes(value).map_err(|_| AuditError::Leaf(index))?;
        self.log.push(leaf_hash(&leaf.data()));
        if self.log.size() == self.size_then {
            self.root_then = Some(self.log.root());
        }
        Ok(())
    }

    /// Finishes the audit and returns its facts.
    ///
    /// # Errors
    /// [`AuditError`] when something is missing.
    pub fn finish(mut self) -> Result<ShardFacts, AuditError> {
        let state = self.state.ok_or(AuditError::NoState)?;

        // A log that waits for its new origin is empty, but the old one's leaves are still there.
        let stored = TreeHead {
            leaves: self.log.size(),
            root: Digest(self.log.root()),
        };
        if state.leaves == 0 && self.continuation.is_some_and(|row| row.kept == stored) {
            self.log = TreeEdge::default();
            self.root_then = (self.size_then == 0).then(empty_root);
        }

        let leaves = self.log.size();
        if state.leaves != leaves {
            return Err(AuditError::Leaves {
                stated: state.leaves,
                found: leaves,
            });
        }

        Ok(ShardFacts {
            cluster: state.cluster,
            shard: state.shard,
            origin: state.origin,
            last_stamp: state.last_stamp,
            is_frozen: state.frozen.is_some(),
            approvers: self.approvers,
            records: self.records,
            leaves,
            root: self.log.root(),
            root_then: self.root_then,
        })
    }
}
