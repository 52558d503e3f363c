//! The end of key periods: members attest that they destroyed their keys, and the group's leader proposes what is due,
//! one step at a time.

use bailiwick_api::Refusal;
use bailiwick_api::erasure::{ErasurePage, ReadErasures};
use bailiwick_api::evidence::{Evidence, PAGE_RECORDS, ReadHeld};
use bailiwick_shard::{CommandBody, CommandVersion, query};
use bailiwick_types::{Identity, KeyId, ShardId};

use crate::Vault;

/// From this version on, a period ends in every partition.
const PERIOD_ENDS: CommandVersion = CommandVersion(5);

impl Vault {
    pub(crate) async fn read_erasures(
        &self,
        peer: &Identity,
        read: ReadErasures,
    ) -> Result<ErasurePage, Refusal> {
        self.check_enrolled(peer, read.shard).await?;
        let (periods, next) = self
            .query(read.shard, move |store| query::erasures(store, read.after))
            .await?;
        Ok(ErasurePage { periods, next })
    }

    /// The records that a hold keeps in a period whose keys are due, for members that keep capsules of
    /// them.
    pub(crate) async fn read_held(
        &self,
        peer: &Identity,
        read: ReadHeld,
    ) -> Result<Evidence, Refusal> {
        self.check_enrolled(peer, read.shard).await?;
        let (of, limit) = ((read.hold, read.kid), read.limit.min(PAGE_RECORDS));
        self.query(read.shard, move |store| {
            query::held_evidence(store, of, read.from, limit)
        })
        .await?
        .ok_or_else(|| Refusal::NotFound(format!("hold {}", read.hold)))
    }

    /// Proposes the next step of a period's end; whether there is more to do at once.
    pub(crate) async fn propose_next_erasure(
        &self,
        shard: ShardId,
        body: CommandBody,
    ) -> Result<bool, Refusal> {
        if let CommandBody::EndPeriod { kid } = body {
            if !self.versions.are_applied(PERIOD_ENDS) {
                return Ok(false);
            }
            if shard.partition == 0 {
                let dropped = self
                    .query(shard, |store| query::dropped_periods(store))
                    .await?;
                if dropped.contains(&kid) {
                    return self.end_dropped_periods(shard, dropped).await;
                }
            }
        }
        self.propose_step(shard, body).await.map(|_| true)
    }

    /// Ends periods in the home group that all partitions have ended.
    async fn end_dropped_periods(
        &self,
        home: ShardId,
        dropped: Vec<KeyId>,
    ) -> Result<bool, Refusal> {
        let ended = self.end_periods_in_partitions(home, dropped).await?;
        for kid in ended.iter().copied() {
            self.propose_step(home, CommandBody::EndPeriod { kid })
                .await?;
        }
        Ok(!ended.is_empty())
    }
}
