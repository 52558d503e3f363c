//! The facts that a home group's log states about its jurisdiction's partitions
//! (docs/decisions/0008-partitions.md): their number, the roots of their logs, and the home group's
//! own parts of selections.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use bailiwick_envelope::layout::Layout;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::partition::PartitionRoot;
use bailiwick_envelope::selection::Selection;
use bailiwick_types::{Digest, RequestId};
use serde::{Deserialize, Serialize};

use crate::follower::shared_map::{SharedMap, get_or_insert_with};

/// The number of recent roots kept for each partition, because the log keeps growing while a
/// checkpoint is cosigned. A root is logged for each request, or every ten minutes.
pub const REMEMBERED_PARTITION_ROOTS: usize = 64;

/// A root of a partition's log, as recorded in the home group's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoggedRoot {
    /// The index of the leaf in the home group's log.
    pub index: u64,
    /// The number of leaves in the partition's log.
    pub size: u64,
    /// The Merkle root over those leaves.
    pub root: Digest,
}

/// The folded facts about partitions. The cost of cloning does not depend on the number of
/// requests.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartitionFacts {
    /// The first number of partitions, and the index of the leaf that states it.
    count: Option<(u16, u64)>,
    /// Each later number with its leaf. It is saved separately, to keep the older serialised form.
    #[serde(skip)]
    growths: Vec<(u16, u64)>,
    roots: BTreeMap<u16, Arc<VecDeque<LoggedRoot>>>,
    /// The home group's own parts, with their leaves.
    parts: SharedMap<RequestId, (Selection, u64)>,
}

/// A leaf about partitions contradicts earlier leaves.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the leaf contradicts what earlier leaves say about partitions")]
pub struct PartitionsError;

impl PartitionFacts {
    /// Returns the number of partitions in the jurisdiction.
    pub fn count(&self) -> u16 {
        self.layout().count()
    }

    /// Returns the jurisdiction's latest layout.
    pub fn layout(&self) -> Layout {
        self.layout_at(u64::MAX)
    }

    /// Returns the layout according to the first `size` leaves of the home log.
    pub fn layout_at(&self, size: u64) -> Layout {
        let mut counts = self
            .count
            .iter()
            .chain(&self.growths)
            .filter(|(_, index)| *index < size)
            .map(|(count, _)| *count);
        let first = Layout::new(counts.next().unwrap_or(1));
        counts.fold(first, |layout, count| {
            layout.grown_to(count).unwrap_or(layout)
        })
    }

    /// Returns each number to which the jurisdiction has grown, with the index of its leaf.
    pub fn growths(&self) -> &[(u16, u64)] {
        &self.growths
    }

    /// Restores the [growths](Self::growths) after loading.
    #[must_use]
    pub fn with_growths(self, growths: Vec<(u16, u64)>) -> Self {
        Self { growths, ..self }
    }

    /// Returns a partition's last root within the first `size` leaves of the home log.
    pub fn root_at(&self, partition: u16, size: u64) -> Option<LoggedRoot> {
        self.roots
            .get(&partition)?
            .iter()
            .rev()
            .find(|root| root.index < size)
            .copied()
    }

    /// Returns the home group's own part of a request's selection, if it is within the first `size`
    /// leaves.
    pub fn own_part(&self, request: RequestId, size: u64) -> Option<&Selection> {
        let (part, index) = self.parts.get(&request)?;
        (*index < size).then_some(part)
    }

    /// Returns the index of the leaf with the home group's own part of a request's selection.
    pub fn own_part_leaf(&self, request: RequestId) -> Option<u64> {
        self.parts.get(&request).map(|(_, index)| *index)
    }

    /// Returns whether the log has no leaves about partitions, which means that there is only one.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Forgets the home group's own part of a request's selection.
    pub(crate) fn forget_request(&mut self, request: RequestId) {
        self.parts.remove_mut(&request);
    }

    /// Records the leaf with this index if it is about partitions.
    ///
    /// # Errors
    /// Returns [`PartitionsError`] if a later number of partitions is not higher, or a partition's
    /// root does not extend its previous root.
    pub(crate) fn fold_leaf(
        &mut self,
        index: u64,
        content: &LeafContent,
    ) -> Result<(), PartitionsError> {
        match content {
            LeafContent::Partitions { count } => match self.count {
                None => self.count = Some((*count, index)),
                Some(_) if *count > self.count() => self.growths.push((*count, index)),
                Some(_) => return Err(PartitionsError),
            },
            LeafContent::PartitionRoot(root) => self.add_root(index, root)?,
            LeafContent::Part(part) => {
                let logged = || (part.clone(), index);
                get_or_insert_with(&mut self.parts, part.request, logged);
            }
            _ => {}
        }
        Ok(())
    }

    fn add_root(&mut self, index: u64, root: &PartitionRoot) -> Result<(), PartitionsError> {
        if !(1..self.count()).contains(&root.partition) {
            return Err(PartitionsError);
        }

        let roots = Arc::make_mut(self.roots.entry(root.partition).or_default());
        let before = roots.back().map(|before| (before.size, before.root));
        root.follows(before).map_err(|_| PartitionsError)?;

        roots.push_back(LoggedRoot {
            index,
            size: root.size,
            root: root.root,
        });
        while roots.len() > REMEMBERED_PARTITION_ROOTS {
            roots.pop_front();
        }
        Ok(())
    }
}
