//! The logged indexes of key periods (docs/decisions/0019-index-of-a-period.md), folded leaf by
//! leaf.

use std::collections::BTreeMap;
use std::sync::Arc;

use bailiwick_envelope::index::PeriodIndex;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_types::{Category, KeyId};
use serde::{Deserialize, Serialize};

/// The maximum number of indexes kept. It covers both categories for more than five years of daily
/// periods.
const INDEXES: usize = 4096;

/// The logged indexes, each with the index of its leaf. Cloning takes constant time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoggedIndexes(Arc<BTreeMap<(KeyId, Category), (PeriodIndex, u64)>>);

impl LoggedIndexes {
    /// Returns whether there are no indexes.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Iterates over all indexes, each with the index of its leaf.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &(PeriodIndex, u64)> {
        self.0.values()
    }

    /// Folds the leaf at index `leaf_index`. Only a period's first index counts, and it is kept
    /// until it expires. Otherwise a leader could replace it with one that omits records.
    pub(crate) fn fold_leaf(&mut self, leaf_index: u64, leaf: &OpenedLeaf) {
        let LeafContent::PeriodIndex(index) = &leaf.content else {
            return;
        };

        let key = (index.kid, index.category);
        let is_early = leaf.logged_at < index.to.start();
        if is_early || self.0.contains_key(&key) {
            return;
        }

        let indexes = Arc::make_mut(&mut self.0);
        indexes.retain(|_, (index, _)| leaf.logged_at < index.until);
        if indexes.len() < INDEXES {
            indexes.insert(key, (*index, leaf_index));
        }
    }
}
