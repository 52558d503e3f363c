//! The selection, which is the list of records that match a request's scope. It is frozen and
//! logged before the review (docs/explanation/cryptography.md section 7). Reviewers approve the
//! request *and* this list, so records that are written later need a new request.
//!
//! ```text
//! root = Merkle root over all x, in the order of (partition, sid, block, index)
//! id   = H("selection", rd, count, phones, root)
//! ```

use bailiwick_tlog::MerkleTree;
use bailiwick_types::{Category, Digest, RequestId, SelectionId, SessionId};

use crate::encoding::Canonical;
use crate::tags::{HashTag, hash};
use crate::{canonical_fields, canonical_serde};

/// A record's position in its jurisdiction. Selections are sorted by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RecordPosition {
    /// The partition.
    pub partition: u16,
    /// The session.
    pub sid: SessionId,
    /// The block's number within the session.
    pub block: u16,
    /// The record's number within the block.
    pub index: u16,
}

canonical_fields!(RecordPosition as "position": partition, sid, block, index);

/// The summary of a frozen selection, without its list of records. This is what is logged and what
/// reviewers see.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selection {
    /// The request.
    pub request: RequestId,
    /// The number of selected records.
    pub count: u32,
    /// The number of selected records that are phone numbers. The others are IP addresses.
    pub phones: u32,
    /// The Merkle root over the records' key inputs `x`, in order. Without records, it is the root
    /// of the empty tree.
    pub root: Digest,
}

impl Selection {
    /// Computes the selection of these records, given as their key inputs `x` and kinds in order of
    /// position.
    pub fn of(request: RequestId, inputs: impl IntoIterator<Item = (Digest, Category)>) -> Self {
        let mut phones = 0;
        let mut leaves = Vec::new();
        for (x, category) in inputs {
            phones += u32::from(category == Category::Phone);
            leaves.push(x.0);
        }
        let count = leaves.len() as u32;
        Self {
            request,
            count,
            phones,
            root: Digest(MerkleTree::from_leaves(leaves).root()),
        }
    }

    /// Computes the selection's id, `H("selection", rd, count, phones, root)`.
    pub fn id(&self) -> SelectionId {
        SelectionId(hash(HashTag::Selection, |e| self.encode(e)).0)
    }
}

canonical_fields!(Selection as "selection": request, count, phones, root);

canonical_serde!(Selection, RecordPosition);
