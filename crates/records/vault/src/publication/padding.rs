//! Pads an audit log before it is published. At the end of each publication period the log is
//! padded to a multiple of a configured size, so that its growth reveals nothing about a single
//! case.
//!
//! The first vault to publish asks the leader to pad the log. The committees cosign it at exactly
//! that size in a separate round ([`crate::cosigning`]), while the log keeps growing.

use bailiwick_api::Refusal;
use bailiwick_api::log::{Publication, ReadPublication};
use bailiwick_client::calls;
use bailiwick_service::config::vault::MAX_SIZE_STEP;
use bailiwick_shard::{CommandBody, PADDING_STEP, PaddedLog, query};
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_types::{GroupId, Identity, ShardId};

use crate::Vault;
use crate::queries::read_inline;

// The configuration is checked without the state machine, so it has its own copy of this limit.
const _: () = assert!(MAX_SIZE_STEP == PADDING_STEP);

impl Vault {
    /// Handles another vault's call for the padded checkpoint. Only vaults of the home group may
    /// ask, because each padding makes the log grow.
    pub(crate) async fn answer_publication(
        &self,
        peer: &Identity,
        period: ReadPublication,
    ) -> Result<Publication, Refusal> {
        self.check_home(peer, period.shard.jurisdiction)?;
        self.read_publication(period).await
    }

    /// Adds filler leaves to the audit log at the end of a publication interval, unless that is
    /// already done. Returns the checkpoint at the padded size once enough approvers have cosigned
    /// it. Padding for a later interval also counts, because another vault may publish more often.
    async fn read_publication(&self, period: ReadPublication) -> Result<Publication, Refusal> {
        let ReadPublication { shard, end, step } = period;
        self.check_leads(shard)?;
        if self.padded(shard)?.is_none_or(|padded| padded.end < end) {
            self.propose_own(shard, CommandBody::Pad { end, step })
                .await?;
        }
        let note = self
            .padded(shard)?
            .filter(|padded| padded.end >= end)
            .and_then(|padded| self.cosigning(shard).publication(padded.size));
        Ok(Publication { note })
    }

    fn padded(&self, shard: ShardId) -> Result<Option<PaddedLog>, Refusal> {
        let store = self.local_view(shard)?;
        read_inline(|| query::padded(&store))
    }

    /// Fetches the checkpoint to publish for one publication interval from the log's leader, which
    /// may be this vault.
    pub(super) async fn publication_note(
        &self,
        group: GroupId,
        period: ReadPublication,
    ) -> Option<SignedCheckpoint> {
        let read = if self.host.is_leader(group) {
            self.read_publication(period).await
        } else {
            self.call_group(period.shard, calls::READ_PUBLICATION, &period)
                .await
        };
        SignedCheckpoint::parse(&read.ok()?.note?).ok()
    }
}
