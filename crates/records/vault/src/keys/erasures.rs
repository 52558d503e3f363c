//! The vault's side of ending key periods. Approvers attest that they have destroyed their keys,
//! and the group's leader proposes each due step in turn.

use bailiwick_api::Refusal;
use bailiwick_api::erasure::{ErasurePage, ReadErasures};
use bailiwick_api::evidence::{PAGE_RECORDS, ReadHeld};
use bailiwick_daemon::clock;
use bailiwick_envelope::evidence::Evidence;
use bailiwick_shard::{CommandBody, query};
use bailiwick_types::{Identity, KeyId, ShardId};

use crate::Vault;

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

    /// Returns a page of a hold's records in a due key period, for approvers that make capsules of
    /// them.
    pub(crate) async fn read_held(
        &self,
        peer: &Identity,
        read: ReadHeld,
    ) -> Result<Evidence, Refusal> {
        self.check_enrolled(peer, read.shard).await?;
        let of = (read.hold, read.kid);
        let limit = read.limit.min(PAGE_RECORDS);
        self.query(read.shard, move |store| {
            query::held_evidence(store, of, read.from, limit)
        })
        .await?
        .ok_or_else(|| Refusal::NotFound(format!("hold {}", read.hold)))
    }

    /// Closes the lasting periods that have ended, and in which no partition has records left. Only
    /// the home group's leader calls this.
    pub(crate) async fn close_emptied_periods(&self, home: ShardId) -> Result<(), Refusal> {
        let now = clock::now();
        let emptied = self
            .query(home, move |store| {
                query::emptied_lasting_periods(store, now)
            })
            .await?;
        for kid in emptied {
            if self.may_close_in_partitions(home, kid).await? {
                self.propose_step(home, CommandBody::ClosePeriod { kid })
                    .await?;
            }
        }
        Ok(())
    }

    /// Proposes the next step of ending a key period. Returns whether another step may follow at
    /// once.
    pub(crate) async fn propose_next_erasure(
        &self,
        shard: ShardId,
        body: CommandBody,
    ) -> Result<bool, Refusal> {
        // A home group that has lost a growth would overlook the held records of the added
        // partitions.
        if shard.partition == 0 {
            self.check_knows_partitions(shard).await?;
        }

        if let CommandBody::EndPeriod { kid } = body
            && shard.partition == 0
        {
            let dropped = self
                .query(shard, |store| query::dropped_periods(store))
                .await?;
            if dropped.contains(&kid) {
                return self.end_dropped_periods(shard, dropped).await;
            }
        }

        self.propose_step(shard, body).await.map(|_| true)
    }

    /// Asks all partitions to finish removing the key periods whose records can no longer be
    /// opened. Then finishes, in the home group, those that all partitions have finished.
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
