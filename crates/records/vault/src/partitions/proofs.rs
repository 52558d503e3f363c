//! Sends the signatures behind the home group's decisions to the other partitions, which verify
//! them before they end a freeze, change their retention or release held records.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_daemon::clock;
use bailiwick_envelope::layout::Layout;
use bailiwick_shard::{HomeProof, SignedHold, query};
use bailiwick_types::{HoldId, ShardId};

use crate::Vault;
use crate::access::root::{COPY_SIGNERS, SignerUpdate};

impl Vault {
    /// Sends a proof to a further partition.
    pub(super) async fn send_proof(
        &self,
        shard: ShardId,
        proof: Option<HomeProof>,
    ) -> Result<(), Refusal> {
        let Some(proof) = proof.filter(|_| shard.partition > 0) else {
            return Ok(());
        };
        let message = (shard, SignerUpdate::Proof(proof));
        let Accepted = self.call_group(shard, COPY_SIGNERS, &message).await?;
        Ok(())
    }

    /// Sends the policy's signatures and all signed holds to the `waiting` partitions. Partitions
    /// that do not answer are removed from `waiting`.
    pub(super) async fn prove_retention(
        &self,
        home: ShardId,
        layout: Layout,
        waiting: &mut Vec<u16>,
    ) -> Result<(), Refusal> {
        let policy = self.query(home, |store| query::policy_proof(store)).await?;
        self.send_proofs(home, waiting, |_| policy.clone()).await;
        let mut after = None;
        loop {
            let now = clock::now();
            let (holds, next) = self
                .query(home, move |store| query::signed_holds(store, after, now))
                .await?;
            self.send_proofs(home, waiting, |to| holds_for_partition(&holds, to, layout))
                .await;
            after = next;
            if after.is_none() {
                return Ok(());
            }
        }
    }

    /// Sends the latest decisions about one hold to the `waiting` partitions. Partitions that do
    /// not answer are removed from `waiting`.
    pub(super) async fn prove_hold(
        &self,
        home: ShardId,
        layout: Layout,
        hold: HoldId,
        waiting: &mut Vec<u16>,
    ) -> Result<(), Refusal> {
        let now = clock::now();
        let signed = self
            .query(home, move |store| query::signed_hold(store, hold, now))
            .await?;
        self.send_proofs(home, waiting, |to| {
            holds_for_partition(signed.as_slice(), to, layout)
        })
        .await;
        Ok(())
    }

    async fn send_proofs(
        &self,
        home: ShardId,
        waiting: &mut Vec<u16>,
        proof_for: impl Fn(u16) -> Option<HomeProof>,
    ) {
        for partition in std::mem::take(waiting) {
            let shard = ShardId { partition, ..home };
            match self.send_proof(shard, proof_for(partition)).await {
                Ok(()) => waiting.push(partition),
                Err(refusal) => {
                    tracing::warn!(%shard, %refusal, "cannot send a partition the signatures of the policy or of holds");
                }
            }
        }
    }
}

/// Returns the holds that concern one partition, or `None` if there are none.
fn holds_for_partition(holds: &[SignedHold], partition: u16, layout: Layout) -> Option<HomeProof> {
    let part: Vec<SignedHold> = holds
        .iter()
        .filter(|hold| hold.concerns_in(partition, layout))
        .cloned()
        .collect();
    (!part.is_empty()).then_some(HomeProof::Holds(part))
}
