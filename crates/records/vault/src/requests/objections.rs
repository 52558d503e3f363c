//! Stores and serves the reasons for reviewers' objections. They are sealed to the rights panel, so
//! the vault cannot read them.

use bailiwick_api::Refusal;
use bailiwick_api::objection::{OfObjection, SubmitObjection};
use bailiwick_shard::{CommandBody, query};
use bailiwick_types::Identity;
use bytes::Bytes;

use crate::Vault;
use crate::queries::read_inline;

impl Vault {
    /// Stores the sealed reason for an objection, in the name of the reviewer who objected.
    pub(crate) async fn submit_objection(
        &self,
        peer: &Identity,
        message: SubmitObjection,
    ) -> Result<(), Refusal> {
        let of = message.of;
        let seat = (of.role, of.slot);
        let author = self
            .author_for_slot(peer, of.shard, seat, &message.reviewer)
            .await?;
        let body = CommandBody::KeepObjection {
            request: of.request,
            seat,
            sealed: message.sealed,
        };
        self.propose_as(&author.id, of.shard, body).await?;
        Ok(())
    }

    /// Returns the sealed reason for an objection.
    pub(crate) async fn read_objection(
        &self,
        peer: &Identity,
        of: OfObjection,
    ) -> Result<Option<Bytes>, Refusal> {
        self.check_enrolled(peer, of.shard).await?;
        let view = self.leader_view(of.shard).await?;
        let sealed =
            read_inline(|| query::sealed_objection(&view, of.request, (of.role, of.slot)))?;
        Ok(sealed.map(Bytes::from))
    }
}
