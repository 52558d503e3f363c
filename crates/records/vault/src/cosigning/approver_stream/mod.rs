//! The leader's side of an approver's stream (`Procedure::Attend`). It checks that the approver may
//! open the stream, and then sends it checkpoints and tasks.

mod responsiveness;
mod stream;

use bailiwick_api::Refusal;
use bailiwick_api::approver::Attend;
use bailiwick_shard::query;
use bailiwick_transport::{StreamReceiver, StreamSender};
use bailiwick_types::{Identity, RejectionCode};

use crate::Vault;
use crate::messages::decode_message;
use crate::proposals::refuse_unless;
use stream::ApproverStream;

impl Vault {
    /// Refuses an approver that has seen more leaves than the group has committed. That means that
    /// the log was restored from an older copy, and it must not silently continue from there.
    async fn check_log_size(&self, peer: &Identity, attend: &Attend) -> Result<(), Refusal> {
        let size = self
            .query(attend.shard, |store| query::log_size(store))
            .await?;
        if attend.log_size <= size {
            return Ok(());
        }
        let message = format!(
            "attend.log_size: {} has {} leaves, but only {} are committed here",
            peer.id, attend.log_size, size
        );
        tracing::error!(shard = %attend.shard, message, "alarm: this log is shorter than an approver's");
        Err(Refusal::Rejected {
            code: RejectionCode::LogShorter,
            message,
        })
    }

    /// Serves one approver's stream until it ends or this node stops leading.
    pub(crate) async fn attend(
        &self,
        peer: &Identity,
        header: &[u8],
        sender: StreamSender,
        receiver: StreamReceiver,
    ) -> Result<(), Refusal> {
        let attend: Attend = decode_message(header)?;
        let has_certified_role = peer.role.committee() == Some(attend.role);
        refuse_unless(has_certified_role, RejectionCode::OtherRole, || {
            "attend.role: does not match the role in the certificate".to_owned()
        })?;
        self.check_leads(attend.shard)?;
        self.check_seat(peer, attend.shard, attend.role, attend.slot)
            .await?;
        self.check_log_size(peer, &attend).await?;

        let cosigning = self.cosigning(attend.shard);
        let seat = (attend.role, attend.slot);
        let ended = ApproverStream::new(self, &cosigning, attend, sender)
            .serve(receiver)
            .await;
        cosigning.state().busy.remove(seat);
        ended
    }
}
