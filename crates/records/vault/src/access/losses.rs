//! Handles an operator's declaration that the records of an earlier cluster are lost.

use bailiwick_api::Refusal;
use bailiwick_envelope::declared_loss::DeclaredLoss;
use bailiwick_shard::{CommandBody, Proof, query};
use bailiwick_types::{ShardId, Timestamp};

use crate::Vault;
use crate::proposals::CallContext;

impl Vault {
    /// Records an operator's declaration, and returns the state after it.
    pub(crate) async fn declare_loss(
        &self,
        call: &CallContext<'_>,
        (shard, since): (ShardId, Option<Timestamp>),
        proof: Option<Proof>,
    ) -> Result<DeclaredLoss, Refusal> {
        let body = CommandBody::DeclareLoss(since);
        self.propose_repeatable(call, shard, body, proof).await?;
        tracing::warn!(by = %call.peer, group = %shard, ?since, "an operator declared a loss");
        self.read_declared_loss(shard).await
    }

    pub(crate) async fn read_declared_loss(&self, shard: ShardId) -> Result<DeclaredLoss, Refusal> {
        self.query(shard, |store| query::declared_loss(store)).await
    }
}
