//! Handles an operator's declaration that the records of an earlier cluster are lost.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_daemon::clock;
use bailiwick_shard::CommandBody;
use bailiwick_types::{RejectionCode, ShardId, Timestamp};

use crate::Vault;
use crate::proposals::{CallContext, refuse_unless};

impl Vault {
    /// Records a loss from `from` until the group's next command, as a recovery does.
    pub(crate) async fn declare_loss(
        &self,
        call: &CallContext<'_>,
        (shard, from): (ShardId, Timestamp),
    ) -> Result<Accepted, Refusal> {
        refuse_unless(from <= clock::now(), RejectionCode::Malformed, || {
            format!("the loss cannot begin at {from}, which is in the future")
        })?;

        self.propose(call, shard, CommandBody::RecordLoss { from })
            .await?;
        tracing::warn!(by = %call.peer, group = %shard, %from, "an operator declared a loss");
        Ok(Accepted)
    }
}
