//! Relays a client's connection to another vault that the client cannot reach directly.

use std::sync::Mutex;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_transport::relay::copy_both_ways;
use bailiwick_transport::{StreamReceiver, StreamSender, dial};
use bailiwick_types::{Identity, PeerRole};
use tokio::time::timeout;

use crate::{Vault, lock};

/// The timeout for connecting to the other vault.
const CONNECT: Duration = Duration::from_secs(2);

/// The maximum number of relayed connections for one caller.
const RELAYS_PER_PEER: usize = 4;
/// The maximum number of relayed connections in total. It is well below the 256 pending handshakes
/// that the other vault allows, so idle relayed connections cannot crowd out others there.
const RELAYS: usize = 64;

/// The callers whose connections are being relayed, with one entry per connection.
#[derive(Default)]
pub(crate) struct Relays(Mutex<Vec<Identity>>);

impl Relays {
    fn admit<'a>(&'a self, peer: &'a Identity) -> Result<RelayPlace<'a>, Refusal> {
        let mut peers = lock(&self.0);
        if peers.len() >= RELAYS
            || peers
                .iter()
                .filter(|relayed_peer| *relayed_peer == peer)
                .count()
                >= RELAYS_PER_PEER
        {
            return Err(Refusal::Overloaded);
        }
        peers.push(peer.clone());
        Ok(RelayPlace { relays: self, peer })
    }
}

/// A guard that counts one relayed connection towards the limits until it is dropped.
struct RelayPlace<'a> {
    relays: &'a Relays,
    peer: &'a Identity,
}

impl Drop for RelayPlace<'_> {
    fn drop(&mut self) {
        let mut peers = lock(&self.relays.0);
        if let Some(index) = peers
            .iter()
            .position(|relayed_peer| relayed_peer == self.peer)
        {
            peers.swap_remove(index);
        }
    }
}

impl Vault {
    /// Copies bytes between the stream and the vault whose address is in `header`.
    ///
    /// # Security
    /// Only the addresses of the directory's nodes are dialled, so a client cannot reach anything
    /// else through a vault.
    pub(crate) async fn relay(
        &self,
        peer: &Identity,
        header: &[u8],
        sender: StreamSender,
        receiver: StreamReceiver,
    ) -> Result<(), Refusal> {
        // Vaults have their own routes to each other, and a witness is outside the cluster, so
        // neither may use a relay.
        if matches!(peer.role, PeerRole::Vault | PeerRole::Witness) {
            return Err(Refusal::NotFound("a relay for this role".to_owned()));
        }

        let _place = self.relays.admit(peer)?;
        let target = self
            .directory()
            .nodes
            .into_iter()
            .find(|node| node.address.as_bytes() == header && node.id != self.config.node)
            .ok_or_else(|| Refusal::NotFound("another vault at this address".to_owned()))?;
        let Ok(Ok(socket)) = timeout(CONNECT, dial(&target.address)).await else {
            return Err(Refusal::Unavailable);
        };

        tracing::info!(%peer, to = %target.name, "relaying a connection to another vault");
        copy_both_ways(socket, sender, receiver).await;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn relays_are_limited_for_each_caller_and_in_total() {
        let edge = |number| Identity {
            trust_domain: "bailiwick.example".parse().expect("a name"),
            role: PeerRole::Edge,
            region: None,
            id: format!("edge-{number}").parse().expect("a name"),
        };
        let edges: Vec<Identity> = (0..=RELAYS).map(edge).collect();
        let relays = Relays::default();
        let mut places: Vec<_> = (0..10)
            .filter_map(|_| relays.admit(&edges[0]).ok())
            .collect();
        assert_eq!(places.len(), RELAYS_PER_PEER);

        places.extend(edges.iter().filter_map(|edge| relays.admit(edge).ok()));
        assert_eq!(places.len(), RELAYS);
        places.clear();
        assert!(relays.admit(&edges[0]).is_ok());
    }
}
