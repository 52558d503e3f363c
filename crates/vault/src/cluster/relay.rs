//! Relays a client's connection to another vault that the client cannot reach directly.

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_transport::relay::copy_both_ways;
use bailiwick_transport::{StreamReceiver, StreamSender, dial};
use bailiwick_types::Identity;
use tokio::time::timeout;

use crate::Vault;

/// How long connecting to the other vault may take.
const CONNECT: Duration = Duration::from_secs(2);

impl Vault {
    /// Copies bytes between the stream and the vault whose address is in `header`.
    ///
    /// # Security
    /// Only the addresses of the directory's nodes are dialled, so a client cannot reach anything else through a vault.
    pub(crate) async fn relay(
        &self,
        peer: &Identity,
        header: &[u8],
        sender: StreamSender,
        receiver: StreamReceiver,
    ) -> Result<(), Refusal> {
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
