//! The size at which a log is published. A period's leaves are padded to a multiple that the configuration gives, so that
//! a log's growth says nothing of a single case.
//!
//! Whichever vault is the first to publish has the leader pad the log. The committees cosign it at exactly that size, in a
//! round of its own ([`crate::cosigning`]), while the log goes on.

use bailiwick_api::Refusal;
use bailiwick_api::log::{Publication, ReadPublication};
use bailiwick_service::config::vault::MAX_SIZE_STEP;
use bailiwick_shard::{CommandBody, PADDING_STEP, PaddedLog, query};
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_transport::Operation;
use bailiwick_types::{GroupId, Identity, ShardId};

use crate::Vault;
use crate::queries::read_inline;

// The configuration is checked without the state machine, so it has its own copy of this limit.
const _: () = assert!(MAX_SIZE_STEP == PADDING_STEP);

impl Vault {
    /// Another vault of the home group publishes the log, too. Nobody else may have it padded: each time it grows.
    pub(crate) async fn answer_publication(
        &self,
        peer: &Identity,
        period: ReadPublication,
    ) -> Result<Publication, Refusal> {
        self.check_home(peer, period.shard.jurisdiction)?;
        self.read_publication(period).await
    }

    /// Has the log padded at the end of a period, unless it is; and shows its checkpoint at that size, once enough have
    /// cosigned it. Where another vault publishes more often, a later end will do.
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

    /// The checkpoint that is published at the end of a period, from whoever leads the log.
    pub(super) async fn publication_note(
        &self,
        group: GroupId,
        period: ReadPublication,
    ) -> Option<SignedCheckpoint> {
        let read = match self.host.is_leader(group) {
            true => self.read_publication(period).await,
            false => {
                self.call_group(period.shard, Operation::ReadPublication, &period)
                    .await
            }
        };
        SignedCheckpoint::parse(&read.ok()?.note?).ok()
    }
}
