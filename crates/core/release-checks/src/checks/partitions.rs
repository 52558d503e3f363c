//! Part of step 7 of a release in a jurisdiction with several partitions
//! (docs/decisions/0008-partitions.md). It finds the partitions that a request touches, and the
//! logged roots that their evidence must be proven against.

use std::collections::BTreeMap;

use bailiwick_envelope::evidence::ProvenLeaf;
use bailiwick_envelope::layout::Layout;
use bailiwick_envelope::selection::Selection;
use bailiwick_tlog::{Hash, VerifyError, leaf_hash, verify_inclusion};
use bailiwick_types::RequestId;

use crate::checks::checkpoint::{CheckpointReference, FoldedCheckpoint};
use crate::checks::request::LoggedRequest;
use crate::follower::LogFollower;
use crate::partitions::LoggedRoot;

/// The partitions that store a request's subjects, according to the home group's log. Only
/// [`TouchedPartitions::verify`] creates this type.
#[derive(Clone, Debug)]
pub struct TouchedPartitions {
    request: RequestId,
    checkpoint: CheckpointReference,
    layout: Layout,
    touched: BTreeMap<u16, Anchor>,
}

/// The logged data against which a partition's part of a selection is verified.
#[derive(Clone, Debug)]
enum Anchor {
    /// There is only one partition, so its part is the whole selection.
    Whole,
    /// The home group's own part, from its log.
    Own(Selection),
    /// The last logged root of another partition's log.
    Root(LoggedRoot),
}

/// The reason that a partition's evidence cannot be verified.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum PartitionRefusal {
    /// The request was verified under another checkpoint, or the follower is of another log.
    #[error("the request belongs to another checkpoint or log")]
    OtherRequest,
    /// The home log has no root of a partition that the request touches.
    #[error("no root of partition {partition} is logged before leaf {size}")]
    NoRoot {
        /// The partition.
        partition: u16,
        /// The checkpoint's size.
        size: u64,
    },
    /// The home log lacks the home group's own part of the selection.
    #[error("the home group's part of the selection is not logged before leaf {size}")]
    NoPart {
        /// The checkpoint's size.
        size: u64,
    },
}

impl TouchedPartitions {
    /// Finds the partitions of a request's subjects, and the logged root or part for each.
    ///
    /// # Errors
    /// Returns [`PartitionRefusal`] for the first partition that has neither in the log.
    pub fn verify(
        checkpoint: &FoldedCheckpoint,
        follower: &LogFollower,
        request: &LoggedRequest,
    ) -> Result<Self, PartitionRefusal> {
        let reference = checkpoint.reference();
        let is_same_log = follower.root_at(reference.size) == Some(reference.root);
        if request.checkpoint() != reference || !is_same_log {
            return Err(PartitionRefusal::OtherRequest);
        }

        let facts = follower.partitions();
        let size = reference.size;

        // Partitions that were added after the request had no records when its selection was fixed.
        let layout = facts.layout_at(request.place().index);
        let mut touched = BTreeMap::new();
        for partition in layout.of_request(request.request()) {
            let anchor = match (layout.count(), partition) {
                (1, _) => Anchor::Whole,
                (_, 0) => {
                    let own_part = facts.own_part(request.id(), size);
                    Anchor::Own(own_part.ok_or(PartitionRefusal::NoPart { size })?.clone())
                }
                (_, partition) => {
                    let root = facts.root_at(partition, size);
                    Anchor::Root(root.ok_or(PartitionRefusal::NoRoot { partition, size })?)
                }
            };

            touched.insert(partition, anchor);
        }

        Ok(Self {
            request: request.id(),
            checkpoint: reference,
            layout,
            touched,
        })
    }

    /// Returns the request's id.
    pub fn request(&self) -> RequestId {
        self.request
    }

    /// Returns the checkpoint under which the check was made.
    pub fn checkpoint(&self) -> CheckpointReference {
        self.checkpoint
    }

    /// Returns the number of partitions in the jurisdiction.
    pub fn count(&self) -> u16 {
        self.layout.count()
    }

    /// Returns the layout under which the request was logged.
    pub fn layout(&self) -> Layout {
        self.layout
    }

    /// Iterates over the touched partitions in ascending order, which is the order in which they
    /// are read.
    pub fn partitions(&self) -> impl Iterator<Item = u16> {
        self.touched.keys().copied()
    }

    /// Returns the logged size of a partition's log, which its proofs must refer to. Returns 0 for
    /// the home group and for a partition that the request does not touch.
    pub fn size_of(&self, partition: u16) -> u64 {
        match self.touched.get(&partition) {
            Some(Anchor::Root(root)) => root.size,
            _ => 0,
        }
    }

    /// Returns the home group's part, which is the whole selection if there is only one partition.
    pub(crate) fn home_part(&self, whole: &Selection) -> Option<Selection> {
        match self.touched.get(&0)? {
            Anchor::Whole => Some(whole.clone()),
            Anchor::Own(part) => Some(part.clone()),
            Anchor::Root(_) => None,
        }
    }

    /// Verifies that a leaf is in another partition's log, under the root that the home log
    /// records.
    ///
    /// # Errors
    /// Returns [`VerifyError`] if the proof fails or no root of that partition is known.
    pub(crate) fn verify_inclusion(
        &self,
        partition: u16,
        leaf: &ProvenLeaf,
    ) -> Result<(), VerifyError> {
        let index = leaf.index;
        let Some(Anchor::Root(root)) = self.touched.get(&partition) else {
            return Err(VerifyError::IndexOutOfRange { index, size: 0 });
        };

        let proof: Vec<Hash> = leaf.proof.iter().map(|hash| hash.0).collect();
        let hash = leaf_hash(&leaf.leaf.data());
        verify_inclusion(&hash, index, root.size, &root.root.0, &proof)
    }
}
