//! Reaches a vault through another one when the direct route is cut. Such a relayed connection is
//! called a detour.
//!
//! A client that reaches a majority but not the leader would otherwise be stuck, because the group
//! itself is healthy and elects no other leader. The client looks for a detour in the background,
//! so this never delays the move to a new leader.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bailiwick_api::cluster::ClusterDescription;
use bailiwick_transport::{CallError, Connection, ExpectedPeer, Procedure, Purpose};
use bailiwick_types::{NodeId, VaultNode};
use bytes::Bytes;
use tokio::time::{sleep, timeout};

use super::{CONNECT, Cluster, Inner, connect_options};
use crate::lock;

/// How often the direct route to a vault is retried while the client reaches it through another
/// vault.
const RETRY_DIRECT: Duration = Duration::from_secs(10);
/// The pause after failing to find a vault that can relay to an unreachable one.
const SEARCH_PAUSE: Duration = Duration::from_secs(2);
/// The maximum number of vaults tried as relays in one attempt to reach an unreachable vault.
const RELAYS_TRIED: usize = 4;

/// Connections that are relayed through another vault, by the address of the vault that they lead
/// to. `None` means that the client is still looking for a relay.
pub(super) type Detours = BTreeMap<String, Option<Connection>>;

impl Cluster {
    /// Returns the relayed connection to `address`, if one is in use.
    pub(super) fn detour(&self, address: &str) -> Option<Connection> {
        let detour = lock(&self.inner.detours).get(address).cloned().flatten();
        detour.filter(|connection| !connection.is_closed())
    }

    /// Starts to look for a vault that can relay to one that did not answer, unless the client is
    /// already looking.
    pub(super) fn seek_detour(&self, address: &str) {
        if let Entry::Vacant(entry) = lock(&self.inner.detours).entry(address.to_owned()) {
            entry.insert(None);
            tokio::spawn(keep_detour(Arc::downgrade(&self.inner), address.to_owned()));
        }
    }

    /// Connects directly and checks that the vault answers: a connection stays open for a while
    /// after its route is cut.
    async fn connect_and_probe(&self, address: &str) -> Option<Connection> {
        let expect = ExpectedPeer::vault();
        let pool = self.pool()?;
        let connection = pool
            .connection(address, &expect, Purpose::Interactive)
            .await
            .ok()?;
        match connection
            .call(Procedure::ReadClock, Bytes::new(), CONNECT)
            .await
        {
            Err(CallError::Deadline | CallError::Closed | CallError::NotSent) => None,
            _ => Some(connection),
        }
    }

    async fn find_detour(&self, address: &str) -> Option<Connection> {
        let mut relays = relays(lock(&self.inner.known).as_ref()?, address);
        bailiwick_random::shuffle(&mut relays);
        for via in relays.into_iter().take(RELAYS_TRIED) {
            let Some(relay) = self.connect_and_probe(&via).await else {
                continue;
            };

            let relayed = relay.relay_to(
                address,
                self.tls(),
                ExpectedPeer::vault(),
                connect_options(),
            );
            if let Ok(connection) = relayed.await {
                tracing::warn!(
                    address,
                    via,
                    "cannot reach a vault directly; using another vault as a relay"
                );
                return Some(connection);
            }
        }

        None
    }
}

/// Connects to an unreachable vault through another vault. Keeps that connection until the direct
/// route works again, or until the `Cluster` is dropped.
async fn keep_detour(inner: Weak<Inner>, address: String) {
    while let Some(inner) = inner.upgrade() {
        let cluster = Cluster {
            inner,
            signing_key: None,
            regions: None,
        };
        let kept = cluster.detour(&address);
        let detour = if cluster.connect_and_probe(&address).await.is_some() {
            if kept.is_some() {
                tracing::info!(address, "the vault can be reached directly again");
            }
            None
        } else if let Some(kept) = kept {
            Some(kept)
        } else {
            cluster.find_detour(&address).await
        };

        lock(&cluster.inner.detours).insert(address.clone(), detour.clone());
        let Some(detour) = detour else {
            sleep(SEARCH_PAUSE).await;
            lock(&cluster.inner.detours).remove(&address);
            return;
        };

        drop(cluster);
        let _ = timeout(RETRY_DIRECT, detour.closed()).await;
    }
}

/// Returns the addresses of the vaults that may relay to `address`. A relay sees only TLS records.
/// Even so, it must be in a region that already has a replica of every shard on the target, so that
/// no jurisdiction's data travels through another region.
fn relays(cluster: &ClusterDescription, address: &str) -> Vec<String> {
    let Some(target) = cluster.nodes.iter().find(|node| node.address == address) else {
        return Vec::new();
    };

    let is_allowed = |relay: &&VaultNode| {
        let is_beside = |id: &NodeId| {
            cluster
                .node(*id)
                .is_some_and(|voter| voter.region == relay.region)
        };

        cluster
            .groups
            .iter()
            .filter(|group| group.shard.is_some() && group.voters.contains(&target.id))
            .all(|group| group.voters.iter().any(is_beside))
    };

    cluster
        .nodes
        .iter()
        .filter(|relay| relay.id != target.id)
        .filter(is_allowed)
        .map(|relay| relay.address.clone())
        .collect()
}

#[cfg(test)]
mod tests {
    use bailiwick_api::cluster::GroupDescription;
    use bailiwick_types::{GroupId, ShardId};

    use super::*;

    #[test]
    fn a_relay_is_in_a_region_that_holds_the_same_shards() {
        let node = |(id, region): (u64, &str)| VaultNode {
            id: NodeId(id),
            name: format!("vault-{id}").parse().expect("a name"),
            region: region.parse().expect("a region"),
            address: format!("vault-{id}:9311"),
        };

        let group = |id, jurisdiction: Option<&str>, voters: [u64; 3]| GroupDescription {
            id: GroupId(id),
            shard: jurisdiction
                .map(|jurisdiction| ShardId::home(jurisdiction.parse().expect("a code"))),
            voters: voters.map(NodeId).into(),
            leader: None,
        };

        let cluster = ClusterDescription {
            cluster: None,
            version: 1,
            answered_by: NodeId(1),
            nodes: [(1, "eu"), (2, "eu"), (3, "ch"), (4, "us")]
                .map(node)
                .into(),
            groups: vec![group(0, None, [1, 2, 4]), group(1, Some("FR"), [1, 2, 3])],
        };
        assert_eq!(
            relays(&cluster, "vault-1:9311"),
            ["vault-2:9311", "vault-3:9311"]
        );
        assert!(relays(&cluster, "elsewhere:9311").is_empty());
    }
}
