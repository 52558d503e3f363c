//! The settings that all duties of one jurisdiction share. They never change while a follower runs.

use std::sync::Arc;

use bailiwick_envelope::schedule::Retention;
use bailiwick_release_checks::{ErasureError, JurisdictionTrust, PolicyCopies, Seat};
use bailiwick_types::ShardId;

use super::voters::Voters;
use crate::Approver;

/// An approver as a member of one jurisdiction's committee, under one trust file.
pub(crate) struct Member {
    pub(crate) approver: Arc<Approver>,
    pub(crate) shard: ShardId,
    pub(crate) seat: Seat,
    pub(crate) trust: JurisdictionTrust,
    pub(crate) policies: PolicyCopies,
    /// The client for asking other voters which selections they have fixed.
    pub(crate) voters: Arc<Voters>,
}

impl Member {
    /// Returns the shard id of one of the jurisdiction's partitions.
    pub(crate) fn partition_shard(&self, partition: u16) -> ShardId {
        ShardId {
            jurisdiction: self.shard.jurisdiction,
            partition,
        }
    }

    /// Returns the retention in this approver's copy of the policy, or `None` if the policy sets
    /// none.
    pub(crate) fn retention(&self) -> Result<Option<Retention>, ErasureError> {
        Ok(self
            .policies
            .get(self.shard.jurisdiction)
            .and_then(|policy| policy.statement().terms.retention)
            .map(|terms| Retention::of_terms(&terms))
            .transpose()?)
    }
}
