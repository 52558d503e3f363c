//! What the checks of one shard's acknowledgements have found. An edge starts new checks with each
//! trust file while the earlier ones finish, so all of them share this state.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex};

use bailiwick_types::{Name, ShardId};

use crate::lock;
use crate::trust::TrustedVoter;

/// The state that the checks of one shard share.
#[derive(Default)]
pub(crate) struct Findings {
    /// How many times acknowledged data was found to be missing.
    pub(super) contradictions: AtomicU64,
    /// The voters in the newest trust file.
    pub(super) voters: Mutex<Vec<TrustedVoter>>,
}

impl Findings {
    /// Returns whether the vault that has this name among `earlier` has a successor of the same
    /// name.
    pub(super) fn is_replaced(&self, name: &Name, earlier: &[TrustedVoter]) -> bool {
        let is_named = |voter: &&TrustedVoter| voter.name == *name;
        let newest = lock(&self.voters);
        let both = earlier
            .iter()
            .find(is_named)
            .zip(newest.iter().find(is_named));
        both.is_some_and(|(earlier, newest)| earlier != newest)
    }
}

/// The findings for each shard of a cluster. Clones share them.
#[derive(Clone, Default)]
pub(crate) struct ClusterFindings(Arc<Mutex<BTreeMap<ShardId, Arc<Findings>>>>);

impl ClusterFindings {
    pub(crate) fn of(&self, shard: ShardId) -> Arc<Findings> {
        lock(&self.0).entry(shard).or_default().clone()
    }
}
