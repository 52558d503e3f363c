//! The other vault nodes: which ones this node knows, and how it asks them.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::ClusterDescription;
use bailiwick_consensus::AskError;
use bailiwick_shard::directory::{ClusterView, GroupEntry, JurisdictionEntry, JurisdictionState};
use bailiwick_transport::Operation;
use bailiwick_types::{GroupId, NodeId, VaultNode, codec};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::dispatch::{decoded, encoded};
use crate::{Vault, lock};

/// Longest wait for one node's answer.
const ASK_DEADLINE: Duration = Duration::from_secs(2);

impl Vault {
    /// Asks another vault node something; whoever does not answer is unavailable.
    pub(crate) async fn ask_node<Answer: DeserializeOwned>(
        &self,
        to: NodeId,
        operation: Operation,
        question: &impl Serialize,
    ) -> Result<Answer, Refusal> {
        let question = encoded(question)?;
        let asked = self.host.ask(to, operation, question, ASK_DEADLINE);
        match asked.await {
            Ok(answer) => decoded(&answer),
            Err(AskError::Refused(refusal)) => {
                Err(codec::decode(&refusal).unwrap_or(Refusal::Unavailable))
            }
            Err(AskError::NoAnswer(_)) => Err(Refusal::Unavailable),
        }
    }

    /// The nodes that the configuration names.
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

    /// Knows these nodes from now on. Where two have one number, the last counts.
    pub(crate) fn set_peers(&self, nodes: impl IntoIterator<Item = VaultNode>) {
        let peers: BTreeMap<NodeId, VaultNode> =
            nodes.into_iter().map(|node| (node.id, node)).collect();
        self.host.set_peers(peers.into_values().collect());
    }

    /// Adds the nodes that another one knows to those of the configuration: the cluster may have
    /// others by now.
    pub(super) async fn learn_peers_from(&self, other: NodeId) {
        let Ok(description) = self
            .ask_node::<ClusterDescription>(other, Operation::Directory, &())
            .await
        else {
            return;
        };
        *lock(&self.learned_peers) = description.nodes.clone();
        if self.host.is_blank(GroupId::DIRECTORY) {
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
            // This node's view may be outdated: keep the nodes that others told of.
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

    /// Without a leader in sight, asks another node: the directory may be led by a node that joined
    /// while this one was away.
    pub(crate) async fn look_for_leader(&self) {
        if self.host.leader(GroupId::DIRECTORY).is_some() {
            return;
        }
        let mut others = self.seeds();
        others.retain(|other| other.id != self.config.node);
        let chosen = rand::seq::IndexedRandom::choose(others.as_slice(), &mut rand::rng());
        if let Some(other) = chosen {
            self.learn_peers_from(other.id).await;
        }
    }
}
