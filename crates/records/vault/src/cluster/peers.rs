//! Keeps track of the other vaults in the cluster, and makes calls to them.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_client::calls::{self, Call};
use bailiwick_consensus::AskError;
use bailiwick_topology::{ClusterView, GroupEntry, JurisdictionEntry, JurisdictionState};
use bailiwick_types::{GroupId, NodeId, VaultNode, codec};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::messages::{decode_message, encode_message};
use crate::{Vault, lock};

/// The timeout for another vault's answer.
const ASK_DEADLINE: Duration = Duration::from_secs(2);

impl Vault {
    /// Calls another vault. If it does not answer, returns `Refusal::Unavailable`.
    pub(crate) async fn ask_node<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        to: NodeId,
        call: Call<Request, Reply>,
        request: &Request,
    ) -> Result<Reply, Refusal> {
        self.ask_node_within(to, call, request, ASK_DEADLINE)
            .await
            .unwrap_or(Err(Refusal::Unavailable))
    }

    /// Calls another vault over the connections of Raft. Returns `None` if the vault does not
    /// answer within `deadline`.
    pub(crate) async fn ask_node_within<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        to: NodeId,
        call: Call<Request, Reply>,
        request: &Request,
        deadline: Duration,
    ) -> Option<Result<Reply, Refusal>> {
        self.ask_member(GroupId::DIRECTORY, to, call, request, deadline)
            .await
    }

    /// Works like [`Self::ask_node_within`], but reaches only a vault in one of the group's own
    /// regions.
    pub(crate) async fn ask_member<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        group: GroupId,
        to: NodeId,
        call: Call<Request, Reply>,
        request: &Request,
        deadline: Duration,
    ) -> Option<Result<Reply, Refusal>> {
        let procedure = call.procedure();
        let payload = match encode_message(request) {
            Ok(payload) => payload,
            Err(refusal) => return Some(Err(refusal)),
        };

        let asked = self
            .host
            .ask_member(group, to, procedure, payload, deadline);
        match asked.await {
            Ok(reply) => Some(decode_message(&reply)),
            Err(AskError::Refused(refusal)) => {
                Some(Err(codec::decode(&refusal).unwrap_or(Refusal::Unavailable)))
            }
            Err(AskError::NotServed) => Some(Err(calls::unknown_operation(procedure))),
            Err(AskError::NoAnswer(_)) => None,
        }
    }

    /// Returns the vaults that are listed in the configuration.
    pub(crate) fn seeds(&self) -> Vec<VaultNode> {
        self.config
            .seeds
            .iter()
            .map(|seed| VaultNode {
                id: seed.id,
                name: seed.name.clone(),
                region: seed.region.clone(),
                address: seed.address.clone(),
            })
            .collect()
    }

    /// Replaces the set of known vaults. If two entries have the same node number, the last one
    /// wins.
    pub(crate) fn set_peers(&self, nodes: impl IntoIterator<Item = VaultNode>) {
        let peers: BTreeMap<NodeId, VaultNode> =
            nodes.into_iter().map(|node| (node.id, node)).collect();
        self.host.set_peers(peers.into_values().collect());
    }

    /// Adds the vaults that `other` knows to those in the configuration, which may be out of date.
    pub(super) async fn learn_peers_from(&self, other: NodeId) {
        let Ok(description) = self.ask_node(other, calls::DIRECTORY, &()).await else {
            return;
        };
        *lock(&self.learned_peers) = description.nodes.clone();
        if self.host.is_blank(GroupId::DIRECTORY) || self.host.is_damaged(GroupId::DIRECTORY) {
            self.set_peers(self.seeds().into_iter().chain(description.nodes));
        }
    }

    pub(crate) fn learn_peers(&self, view: &ClusterView) {
        if view.nodes.is_empty() {
            return;
        }

        let mut others = Vec::new();
        if self.host.leader(GroupId::DIRECTORY).is_some() {
            lock(&self.learned_peers).clear();
        } else {
            // This vault's copy of the directory may be out of date, so keep the vaults learned
            // from others.
            others = lock(&self.learned_peers).clone();
            others.extend(self.seeds());
            others.retain(|other| view.removed.iter().all(|gone| gone.id != other.id));
        }

        self.set_peers(others.into_iter().chain(view.nodes.iter().cloned()));
        let members = |group: &GroupEntry| {
            let members = view
                .nodes
                .iter()
                .map(|node| node.id)
                .filter(|node| group.belongs_on(*node))
                .collect();
            (group.id, members)
        };
        self.host
            .set_members(view.groups.iter().map(members).collect());

        let serving = view
            .jurisdictions
            .iter()
            .filter(|entry| entry.state != JurisdictionState::Deleted);
        let regions = |entry: &JurisdictionEntry| {
            let regions = [&entry.allowed_regions[..], &entry.leaving_regions[..]];
            (entry.jurisdiction, regions.concat())
        };
        let allowed = serving.clone().map(regions).collect();
        self.allowed_regions.store(Arc::new(allowed));

        let retired = serving
            .filter(|entry| entry.state == JurisdictionState::Retired)
            .map(|entry| entry.jurisdiction)
            .collect();
        self.retired.store(Arc::new(retired));
    }

    /// Asks a random vault from the configuration for its list of vaults, if no leader of the
    /// directory is known. The leader may have joined the cluster while this vault was offline.
    pub(crate) async fn look_for_leader(&self) {
        if self.host.leader(GroupId::DIRECTORY).is_some() {
            return;
        }
        let mut others = self.seeds();
        others.retain(|other| other.id != self.config.node);
        let chosen = bailiwick_random::choose(&others);
        if let Some(other) = chosen {
            self.learn_peers_from(other.id).await;
        }
    }
}
