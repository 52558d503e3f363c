//! The fallbacks for vaults of earlier releases, which a vault meets during a rolling upgrade.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::ReplicaStatus;
use bailiwick_client::calls::{READ_REPLICA_STATUS, STATUS};
use bailiwick_types::NodeId;

use crate::Vault;

impl Vault {
    /// Asks another vault for the status of its replicas.
    pub(crate) async fn ask_replica_status(
        &self,
        node: NodeId,
    ) -> Result<Vec<ReplicaStatus>, Refusal> {
        match self.ask_node(node, READ_REPLICA_STATUS, &()).await {
            Err(refusal) if READ_REPLICA_STATUS.is_too_old(&refusal) => {
                let status = self.ask_node(node, STATUS, &()).await?;
                Ok(status.groups.into_iter().map(ReplicaStatus::from).collect())
            }
            replicas => replicas,
        }
    }
}
