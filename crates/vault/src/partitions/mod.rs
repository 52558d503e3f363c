//! Coordinates jurisdictions whose records are spread over several groups
//! (docs/decisions/0008-partitions.md). The home group has the requests, the decisions and the
//! audit log. The other partitions have only records.
//!
//! Leaders of different groups call each other as clients, with their own vault certificates. Such
//! a message changes a group only through a command, and is accepted only from the regions that the
//! directory allows.

mod growth;
pub(super) mod keep_lists;
mod mirror;
mod proofs;
mod retention;
mod selection;

use bailiwick_api::Refusal;
use bailiwick_client::calls::Call;
use bailiwick_client::cluster::CallFailure;
use bailiwick_envelope::layout::Layout;
use bailiwick_shard::query;
use bailiwick_types::{Identity, Jurisdiction, PeerRole, RejectionCode, ShardId};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::Vault;
use super::proposals::refuse_unless;
use super::queries::read_inline;

impl Vault {
    /// Returns the number of partitions in a shard's jurisdiction.
    pub(super) async fn partitions(&self, shard: ShardId) -> Result<u16, Refusal> {
        Ok(self.layout(shard).await?.count())
    }

    /// Returns the latest layout of a shard's jurisdiction. The local replica's value is used unless the
    /// directory lists another number of groups.
    pub(super) async fn layout(&self, shard: ShardId) -> Result<Layout, Refusal> {
        let store = self.local_view(shard)?;
        let applied = read_inline(|| query::layout(&store))?;
        let groups = self
            .local_directory()
            .map_or(0, |view| view.group_count(shard.jurisdiction));
        if groups == 0 || groups == applied.count() {
            return Ok(applied);
        }
        self.query(shard, |store| query::layout(store)).await
    }

    pub(crate) async fn call_group<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        shard: ShardId,
        call: Call<Request, Reply>,
        request: &Request,
    ) -> Result<Reply, Refusal> {
        self.peers
            .send(shard, call, request)
            .await
            .map_err(|error| call_refusal(error.into()))
    }

    /// Refuses a caller unless it is a vault in a region that may hold the jurisdiction's records.
    fn check_region(&self, peer: &Identity, jurisdiction: Jurisdiction) -> Result<(), Refusal> {
        let view = self.local_directory().ok_or(Refusal::Unavailable)?;
        let node = view.nodes.iter().find(|node| node.name == peer.id);
        let rules = view.jurisdiction(jurisdiction);
        let allowed = node.zip(rules).is_some_and(|(node, rules)| {
            peer.region.as_ref() == Some(&node.region)
                && rules.allowed_regions.contains(&node.region)
        });
        let may_hold = peer.role == PeerRole::Vault && allowed;
        refuse_unless(may_hold, RejectionCode::Region, || {
            format!("{} may not hold records of {jurisdiction}", peer.id)
        })
    }

    /// Refuses vault nodes that have no group of the jurisdiction.
    pub(super) fn check_has_group(
        &self,
        peer: &Identity,
        jurisdiction: Jurisdiction,
    ) -> Result<(), Refusal> {
        let has_group = self.has_group(peer, |shard| shard.jurisdiction == jurisdiction)?;
        refuse_unless(has_group, RejectionCode::Region, || {
            format!("{} has no group of {jurisdiction}", peer.id)
        })
    }

    /// Refuses vaults outside the jurisdiction's home group. Only that group may authorise
    /// deletions in a partition, or ask for the log to be padded.
    pub(crate) fn check_home(
        &self,
        peer: &Identity,
        jurisdiction: Jurisdiction,
    ) -> Result<(), Refusal> {
        let is_home = self.has_group(peer, |shard| shard == ShardId::home(jurisdiction))?;
        refuse_unless(is_home, RejectionCode::NotInHomeGroup, || {
            format!("{} is not in {jurisdiction}'s home group", peer.id)
        })
    }

    /// Returns whether the directory places a group that matches `is_wanted` on the calling vault.
    fn has_group(
        &self,
        peer: &Identity,
        is_wanted: impl Fn(ShardId) -> bool,
    ) -> Result<bool, Refusal> {
        let view = self.local_directory().ok_or(Refusal::Unavailable)?;
        let node = view.nodes.iter().find(|node| node.name == peer.id);
        let mut groups = view.groups.iter().filter(|group| is_wanted(group.shard));
        Ok(node.is_some_and(|node| groups.any(|group| group.belongs_on(node.id))))
    }
}

/// Converts a failed call to another group's leader into the refusal for the original caller.
fn call_refusal(failure: CallFailure) -> Refusal {
    match failure {
        CallFailure::Refused(refusal) => refusal,
        CallFailure::Deadline {
            outcome_unknown: true,
            ..
        } => Refusal::Unknown,
        failure => {
            tracing::warn!(%failure, "the leader of another partition does not answer");
            Refusal::Unavailable
        }
    }
}
