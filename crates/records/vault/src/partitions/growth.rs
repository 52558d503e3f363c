//! Handles the calls that raise the number of a jurisdiction's partitions and that read its layout.
//! It also turns away programs that would look for a subject's records in only one partition.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_client::calls;
use bailiwick_envelope::layout::{Growth, LayoutHistory};
use bailiwick_shard::{CommandBody, CopiedLayout, Proof, query};
use bailiwick_types::{Identity, RejectionCode, ShardId};

use crate::Vault;
use crate::proposals::{CallContext, refuse_unless};

impl Vault {
    /// Raises the number of partitions, unless that has been done. Returns whether every partition
    /// has been told the layout, the keys and the holds.
    pub(crate) async fn grow(
        &self,
        call: &CallContext<'_>,
        (shard, count): (ShardId, u16),
        proof: Option<Proof>,
    ) -> Result<bool, Refusal> {
        let home = ShardId::home(shard.jurisdiction);
        let (history, groups) = self.own_layout(home).await?;
        let present = history.latest().count();
        if present != count {
            if groups < count {
                return Ok(false);
            }

            // Requests will need the new groups, so each of them must be running first.
            let mut first_at = None;
            for partition in present..count {
                let added = ShardId { partition, ..home };
                if let Some(lost) = self.growth_known_to(added).await? {
                    if lost.count != count {
                        return Err(lost_growth(home, &lost));
                    }
                    first_at = Some(lost.at);
                }

                // A forged group can claim a lost growth too.
                if !self.has_inherited(added).await? {
                    return Ok(false);
                }
            }

            self.propose_repeatable(call, home, CommandBody::Grow { count, first_at }, proof)
                .await?;
            self.keep_lists().forget(home.jurisdiction);
            tracing::info!(by = %call.peer, jurisdiction = %home.jurisdiction, count, "an operator added partitions");

            // Look-ups wait for the new partitions. If this fails, the leader tells them later.
            let _ = self.wait_for_partitions(home).await;
        }

        // Partitions get no list of records to keep before the jurisdiction has a policy.
        let policy = self
            .query(home, |store| query::settled_policy(store))
            .await?;

        let mut is_told = true;
        for partition in 1..count {
            is_told &= self.keep_lists().confirm(ShardId { partition, ..home });
        }

        Ok(is_told || policy.is_none())
    }

    /// Returns the layout as a group knows it. A home group that was restored to a time before a
    /// growth refuses, because its answers would lack the records of the added partitions.
    pub(crate) async fn read_layout(&self, shard: ShardId) -> Result<LayoutHistory, Refusal> {
        let (history, groups) = self.own_layout(shard).await?;
        let partition = history.latest().count();
        if shard.partition > 0 || groups <= partition {
            return Ok(history);
        }
        match self.growth_known_to(ShardId { partition, ..shard }).await? {
            None => Ok(history),
            // The growth has happened during this call, so the caller should ask again.
            Some(_) if self.partitions(shard).await? > partition => Err(Refusal::Unavailable),
            Some(lost) => Err(lost_growth(shard, &lost)),
        }
    }

    /// Refuses as [`Self::read_layout`] does, but asks no other vault if the directory lists no
    /// unused group.
    pub(crate) async fn check_knows_partitions(&self, shard: ShardId) -> Result<(), Refusal> {
        if self.partitions(shard).await? < self.group_count(shard) {
            self.read_layout(shard).await?;
        }
        Ok(())
    }

    /// Returns how many groups this vault's copy of the directory lists for a shard's jurisdiction.
    fn group_count(&self, shard: ShardId) -> u16 {
        self.local_directory()
            .map_or(0, |view| view.group_count(shard.jurisdiction))
    }

    /// Returns a group's layout, and the number of groups in the directory.
    async fn own_layout(&self, shard: ShardId) -> Result<(LayoutHistory, u16), Refusal> {
        let mut history = self
            .query(shard, |store| query::layout_history(store))
            .await?;
        let view = self.local_directory().ok_or(Refusal::Unavailable)?;
        // A group that has just been created does not know the first number yet.
        if let Some(entry) = view.jurisdiction(shard.jurisdiction) {
            history.first = entry.partitions;
        }
        Ok((history, view.group_count(shard.jurisdiction)))
    }

    /// Asks a partition which growth has added it, if any has.
    async fn growth_known_to(&self, shard: ShardId) -> Result<Option<Growth>, Refusal> {
        let history = self
            .call_group(shard, calls::READ_LAYOUT, &shard)
            .await
            .map_err(|_| Refusal::Unavailable)?;
        Ok(history.growth_of(shard.partition).copied())
    }

    /// Stores the layout that the home group's leader sends to this partition.
    pub(crate) async fn copy_layout(
        &self,
        peer: &Identity,
        (shard, copied): (ShardId, CopiedLayout),
    ) -> Result<Accepted, Refusal> {
        self.check_region(peer, shard.jurisdiction)?;
        self.check_home(peer, shard.jurisdiction)?;
        // The message is unsigned, but only an operator can have added the groups that it names.
        if self.group_count(shard) < copied.history.latest().count() {
            return Err(Refusal::Unavailable);
        }
        if self.layout(shard).await? != copied.history.latest() {
            self.propose_own(shard, CommandBody::CopyLayout(copied))
                .await?;
        }
        Ok(Accepted)
    }

    /// Tells the caller to try again if this group has not learnt yet that it is a partition.
    pub(crate) async fn check_has_joined(&self, shard: ShardId) -> Result<(), Refusal> {
        if shard.partition < self.partitions(shard).await? {
            Ok(())
        } else {
            Err(Refusal::Unavailable)
        }
    }

    /// Answers a call whose sender assumes that one partition has all of a subject's records,
    /// unless the jurisdiction has grown.
    pub(crate) async fn unless_grown<Reply>(
        &self,
        shard: ShardId,
        answer: impl Future<Output = Result<Reply, Refusal>>,
    ) -> Result<Reply, Refusal> {
        let layout = self.layout(shard).await?;
        refuse_unless(!layout.has_grown(), RejectionCode::UpgradeFirst, || {
            format!(
                "{} has got more partitions, and this program would miss their records: upgrade it, and try again",
                shard.jurisdiction
            )
        })?;
        // Earlier programs choose a partition by the number of groups, so they may be asking the
        // wrong one.
        if layout.first() > 1 && layout.count() < self.group_count(shard) {
            tracing::warn!(%shard, "look-ups and erasures wait until an operator has finished adding partitions");
            return Err(Refusal::Unavailable);
        }
        self.check_has_joined(shard).await?;
        self.check_knows_partitions(shard).await?;
        answer.await
    }
}

fn lost_growth(home: ShardId, lost: &Growth) -> Refusal {
    let code = home.jurisdiction;
    let count = lost.count;
    Refusal::Rejected {
        code: RejectionCode::PartitionCount,
        message: format!(
            "{code} was restored to a time before it grew to {count} partitions: run `bailiwick operator \
             jurisdiction change {code} --partitions {count}` again"
        ),
    }
}
