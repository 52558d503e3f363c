//! Coordinates jurisdictions whose records are spread over several groups
//! (docs/decisions/0008-partitions.md). The home group has the requests, the decisions and the
//! audit log. The other partitions have only records.
//!
//! Leaders of different groups call each other as clients, with their own vault certificates. Such
//! a message changes a group only through a command, and travels only within the regions that both
//! the directory and the groups allow.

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
use bailiwick_types::{Identity, Jurisdiction, PeerRole, Region, RejectionCode, ShardId};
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

    /// Returns the latest layout of a shard's jurisdiction. The local replica's value is used
    /// unless the directory lists another number of groups.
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
            .within_regions(self.own_regions(shard.jurisdiction))
            .send(shard, call, request)
            .await
            .map_err(|error| call_refusal(error.into()))
    }

    /// Returns the regions that all of this vault's replicas of a jurisdiction admit, if any is
    /// limited.
    fn own_regions(&self, jurisdiction: Jurisdiction) -> Option<Vec<Region>> {
        let groups = self.groups.load();
        groups
            .iter()
            .filter(|(shard, _)| shard.jurisdiction == jurisdiction)
            .filter_map(|(_, group)| {
                self.host
                    .regions(*group)
                    .or_else(|| self.host.ceiling(jurisdiction))
            })
            .reduce(|mut common, regions| {
                common.retain(|region| regions.contains(region));
                common
            })
    }

    /// Refuses a vault whose certificate names none of the regions that the jurisdiction's groups
    /// keep.
    pub(crate) fn check_resident(
        &self,
        peer: &Identity,
        jurisdiction: Jurisdiction,
    ) -> Result<(), Refusal> {
        let admits = |regions: Vec<Region>| peer.region.iter().any(|own| regions.contains(own));
        let is_resident =
            peer.role != PeerRole::Vault || self.own_regions(jurisdiction).is_none_or(admits);
        refuse_unless(is_resident, RejectionCode::Region, || {
            format!("{} may not hold records of {jurisdiction}", peer.id)
        })
    }

    /// Refuses a caller unless it is a vault in a region that may hold the jurisdiction's records.
    pub(crate) fn check_region(
        &self,
        peer: &Identity,
        jurisdiction: Jurisdiction,
    ) -> Result<(), Refusal> {
        let view = self.local_directory().ok_or(Refusal::Unavailable)?;
        let node = view.nodes.iter().find(|node| node.name == peer.id);
        let allowed = node.is_some_and(|node| {
            peer.region.as_ref() == Some(&node.region) && view.may_hold(jurisdiction, &node.region)
        });
        let may_hold = peer.role == PeerRole::Vault && allowed;
        refuse_unless(may_hold, RejectionCode::Region, || {
            format!("{} may not hold records of {jurisdiction}", peer.id)
        })?;
        self.check_resident(peer, jurisdiction)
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
        })?;
        self.check_resident(peer, jurisdiction)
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
        })?;
        self.check_resident(peer, jurisdiction)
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
