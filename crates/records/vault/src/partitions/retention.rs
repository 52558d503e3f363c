//! Coordinates retention across a jurisdiction's partitions (docs/decisions/0008-partitions.md).
//! The home group's leader tells each partition which records holds and requests need, then that it
//! may delete the rest, and which key periods can no longer be opened. Before each deletion, a
//! partition checks with that leader that it has missed no hold.

use std::sync::MutexGuard;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::hold::HoldView;
use bailiwick_api::partition::{CheckNotified, Mirror, MirrorHome, Mirrored};
use bailiwick_client::calls;
use bailiwick_daemon::clock;
use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::layout::Layout;
use bailiwick_envelope::partition::{KeptScope, PARTITIONS};
use bailiwick_shard::query;
use bailiwick_storage::StoreView;
use bailiwick_types::store::StoreError;
use bailiwick_types::{Digest, Identity, KeyId, ShardId, Timestamp};
use tokio::time::timeout;

use super::keep_lists::KeepLists;
use super::mirror::mirror_command;
use crate::{Vault, lock};

/// The number of holds or requests in one message to a partition. The scope of each has at most 256
/// entries of 40 bytes.
const PAGE: usize = 64;
/// How long the partitions get to learn of a hold that waits for its reviewers. This is shorter
/// than a caller's attempt, so that a silent partition keeps nobody from entering a hold.
const WAITING_HOLD_DEADLINE: Duration = Duration::from_secs(2);

/// A page of the scopes that holds or requests protect, with the position of the next page.
type KeptPage<Place> = Result<(Vec<KeptScope>, Option<Place>), StoreError>;

/// A guard for a decision on a hold, from before it is proposed until it has reached the
/// partitions. When it is dropped, even by a cancelled call, the unreached partitions are marked as
/// having missed a hold.
struct PendingDecision<'a> {
    vault: &'a Vault,
    home: ShardId,
    unreached: Vec<u16>,
}

impl Drop for PendingDecision<'_> {
    fn drop(&mut self) {
        self.vault
            .keep_lists()
            .end_decision(self.home, &self.unreached);
    }
}

/// Filters the protected scopes down to the subjects that belong in one partition.
fn scopes_for_partition(kept: &[KeptScope], partition: u16, layout: Layout) -> Vec<KeptScope> {
    kept.iter()
        .map(|entry| {
            let mut part = entry.clone();
            part.scope.retain(|line| layout.concerns(line, partition));
            part
        })
        .filter(|part| !part.scope.is_empty())
        .collect()
}

impl Vault {
    /// Sends the full list of records to keep to each partition that needs it: periodically, after
    /// a change of policy, or after a missed hold. Only the home group's leader calls this.
    pub(crate) async fn notify_partitions(&self, home: ShardId) -> Result<(), Refusal> {
        let layout = self.layout(home).await?;
        let (Some(policy), Some(state)) = self
            .query(home, |store| {
                Ok((query::settled_policy(store)?, query::home_state(store)?))
            })
            .await?
        else {
            return Ok(());
        };

        let mut waiting: Vec<u16> = (0..layout.count())
            .filter(|&partition| {
                self.keep_lists()
                    .begin(ShardId { partition, ..home }, &policy)
            })
            .collect();
        if waiting.is_empty() {
            return Ok(());
        }

        // A decision with an unknown outcome may still be committed. Once one more command has been
        // applied, it either has been or never will be.
        self.send_to_group(home, Mirror::Keep(Vec::new())).await?;

        let asked = waiting.clone();

        // An added partition needs the layout, the certificates and the root to verify the holds.
        for &partition in &asked {
            if layout.has_grown()
                && partition > 0
                && self
                    .mirror_to(ShardId { partition, ..home }, 0)
                    .await
                    .is_err()
            {
                waiting.retain(|other| *other != partition);
            }
        }

        self.send_kept_scopes(home, layout, &mut waiting, |store, after, now| {
            query::kept_by_holds(store, after, PAGE, now)
        })
        .await?;
        self.send_kept_scopes(home, layout, &mut waiting, |store, after, now| {
            query::kept_by_requests(store, after.unwrap_or(0), PAGE, now)
        })
        .await?;

        self.prove_retention(home, layout, &mut waiting).await?;
        let leaves = state.leaves;
        for partition in asked {
            let shard = ShardId { partition, ..home };
            let what = Mirror::Delete { leaves, policy };

            // A hold that the partition has not heard of may have been entered in the meantime.
            let is_whole = waiting.contains(&partition) && !self.keep_lists().has_missed(shard);
            let was_notified = is_whole && self.try_notify(shard, what).await;
            self.keep_lists().end(shard, policy, was_notified);
        }

        Ok(())
    }

    /// Locks the record of which partitions this vault, as a home group's leader, has told which
    /// records to keep.
    pub(crate) fn keep_lists(&self) -> MutexGuard<'_, KeepLists> {
        lock(&self.keep_lists)
    }

    /// Asks the home group's leader whether this partition has been told about every hold. It may
    /// have missed one while it had no leader or quorum.
    ///
    /// # Errors
    /// Returns a transient refusal while this partition may be missing a hold.
    pub(crate) async fn confirm_notified(&self, shard: ShardId) -> Result<(), Refusal> {
        let home = ShardId::home(shard.jurisdiction);
        let message = CheckNotified { shard };
        match self.call_group(home, calls::CHECK_NOTIFIED, &message).await {
            Ok(Accepted) => Ok(()),
            Err(_) => Err(Refusal::Unavailable),
        }
    }

    /// Answers [`Self::confirm_notified`] as the home group's leader.
    pub(crate) async fn check_notified(
        &self,
        peer: &Identity,
        CheckNotified { shard }: CheckNotified,
    ) -> Result<Accepted, Refusal> {
        self.check_has_group(peer, shard.jurisdiction)?;
        // Confirm leadership with a quorum, because a deposed leader would not know of newer holds.
        self.linearizable_view(ShardId::home(shard.jurisdiction))
            .await?;
        let is_notified = self.keep_lists().confirm(shard);
        is_notified.then_some(Accepted).ok_or(Refusal::Unavailable)
    }

    /// Tells the `waiting` partitions to keep the records in the scopes that `kept_after` returns,
    /// page by page.
    async fn send_kept_scopes<Place: Copy + Send + 'static>(
        &self,
        home: ShardId,
        layout: Layout,
        waiting: &mut Vec<u16>,
        kept_after: fn(&StoreView, Option<Place>, Timestamp) -> KeptPage<Place>,
    ) -> Result<(), Refusal> {
        let mut after = None;
        loop {
            let now = clock::now();
            let (kept, next) = self
                .query(home, move |store| kept_after(store, after, now))
                .await?;
            self.keep_in_partitions(home, layout, &kept, waiting).await;
            after = next;
            if after.is_none() {
                return Ok(());
            }
        }
    }

    /// Tells each `waiting` partition to keep its part of these scopes. Partitions that do not
    /// answer are removed from `waiting`.
    async fn keep_in_partitions(
        &self,
        home: ShardId,
        layout: Layout,
        kept: &[KeptScope],
        waiting: &mut Vec<u16>,
    ) {
        for partition in std::mem::take(waiting) {
            let kept = scopes_for_partition(kept, partition, layout);
            let shard = ShardId { partition, ..home };
            if kept.is_empty() || self.try_notify(shard, Mirror::Keep(kept)).await {
                waiting.push(partition);
            }
        }
    }

    async fn try_notify(&self, shard: ShardId, what: Mirror) -> bool {
        let sent = self.send_to_group(shard, what).await;
        if let Err(refusal) = &sent {
            tracing::warn!(%shard, %refusal, "cannot tell a partition which records to keep: it deletes nothing until it knows");
        }
        sent.is_ok()
    }

    /// Tells every other partition to end the key periods that the home group has dropped, and
    /// returns those that all of them have ended. A partition that does not answer is told again
    /// later. It delays only the home group's last step for those periods, and no other partition.
    pub(crate) async fn end_periods_in_partitions(
        &self,
        home: ShardId,
        dropped: Vec<KeyId>,
    ) -> Result<Vec<KeyId>, Refusal> {
        let mut ended = dropped.clone();
        for partition in 1..self.partitions(home).await? {
            let shard = ShardId { partition, ..home };
            let mut taken = Vec::new();
            for kid in dropped.iter().copied() {
                match self.send_to_group(shard, Mirror::End(kid)).await {
                    Ok(()) => taken.push(kid),
                    Err(refusal) => {
                        tracing::warn!(%shard, period = %kid, %refusal, "a partition has not ended a key period yet");
                        // Skip the remaining periods, because each would wait for the same timeout.
                        if refusal.is_transient() {
                            break;
                        }
                    }
                }
            }

            ended.retain(|kid| taken.contains(kid));
        }

        Ok(ended)
    }

    /// Applies a message from the home group in one partition: by proposing a command in the home
    /// group itself, or else by calling the partition's leader.
    pub(super) async fn send_to_group(&self, shard: ShardId, what: Mirror) -> Result<(), Refusal> {
        if shard.partition == 0 {
            let body = mirror_command(shard, what);
            return self.propose_own(shard, body).await.map(drop);
        }
        let known = 0;
        let message = MirrorHome { shard, what, known };
        let sent: Result<Mirrored, Refusal> =
            self.call_group(shard, calls::MIRROR_HOME, &message).await;
        sent.map(drop)
    }

    /// Runs `decide`, which proposes a new hold or a decision on one, and tells the partitions. If
    /// the hold is then in force, returns only once all of them protect its records. A partition
    /// that has missed a waiting hold deletes nothing until it has the next full list.
    pub(crate) async fn decide_in_partitions(
        &self,
        home: ShardId,
        decide: impl Future<Output = Result<HoldView, Refusal>>,
    ) -> Result<HoldView, Refusal> {
        self.check_knows_partitions(home).await?;
        self.keep_lists().begin_decision(home.jurisdiction);
        let mut pending = PendingDecision {
            vault: self,
            home,
            unreached: (0..PARTITIONS).collect(),
        };

        let decided = decide.await;

        // The layout is read afterwards, because the jurisdiction may have grown in the meantime.
        let Ok(layout) = self.layout(home).await else {
            return decided.and(Err(Refusal::Unknown));
        };
        pending.unreached.truncate(usize::from(layout.count()));
        if layout.count() == 1 {
            return decided;
        }

        let hold = match decided {
            Ok(hold) if hold.phase.holds() || hold.phase == PreservationPhase::Received => hold,
            unheld @ (Ok(_) | Err(Refusal::Rejected { .. })) => {
                let mut all = std::mem::take(&mut pending.unreached);
                if let Ok(hold) = &unheld {
                    // A partition that misses a release hears of it with the next full list.
                    let _ = self.prove_hold(home, layout, hold.id, &mut all).await;
                }
                return unheld;
            }
            Err(refusal) => return Err(refusal),
        };

        let kept = [KeptScope {
            id: Digest(hold.id.0),
            scope: hold.order.scope.clone(),
        }];
        let mut reached = pending.unreached.clone();
        let keep = self.keep_in_partitions(home, layout, &kept, &mut reached);
        if hold.phase.holds() {
            keep.await;
            self.prove_hold(home, layout, hold.id, &mut reached).await?;
        } else {
            // After a timeout, `reached` has the partitions that have answered so far.
            let _ = timeout(WAITING_HOLD_DEADLINE, keep).await;
        }

        pending
            .unreached
            .retain(|partition| !reached.contains(partition));

        if hold.phase.holds() && !pending.unreached.is_empty() {
            tracing::warn!(%home, hold = %hold.id, "a hold has not reached every partition yet");
            // The hold is in force. It reaches the remaining partitions when the call is repeated,
            // or with this leader's next list of records to keep.
            return Err(Refusal::Unknown);
        }

        Ok(hold)
    }
}
