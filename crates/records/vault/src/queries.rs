//! The ways in which a vault reads a group's store. People and recipients are answered by the
//! leader after a quorum has confirmed its leadership (Raft's ReadIndex). Approvers check
//! everything against their own copies of the log, and so are answered directly from the leader's
//! applied state. Only the status and the directory are answered from any vault's possibly stale
//! state.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_client::calls;
use bailiwick_consensus::ReadError;
use bailiwick_storage::StoreView;
use bailiwick_types::store::StoreError;
use bailiwick_types::{Digest, GroupId, ShardId};
use tokio::sync::oneshot;
use tokio::time::Instant;

use super::Vault;
use super::proposals::not_leader;

/// The longest time for which a read may wait for a change.
const MAX_WAIT: Duration = Duration::from_secs(30);
/// The maximum number of rows in one page of a listing.
pub(super) const MAX_LIST_ROWS: u32 = 1000;
/// The maximum number of a selection's records that are read on the current thread. With a proof
/// for each, that takes a millisecond.
const INLINE_RECORDS: u32 = 32;

impl Vault {
    /// Returns a linearizable view of a shard, which includes every write acknowledged before the
    /// call.
    pub(super) async fn linearizable_view(&self, shard: ShardId) -> Result<StoreView, Refusal> {
        let group = self.group(shard)?;
        self.host.read(group).await.map_err(read_refusal)
    }

    /// Returns the leader's applied state, without asking a quorum whether this vault still leads.
    /// Use it for answers that the caller verifies, and for checks before a command or a
    /// [`Self::linearizable_view`], both of which do ask a quorum.
    pub(super) async fn leader_view(&self, shard: ShardId) -> Result<StoreView, Refusal> {
        match self.check_leads(shard) {
            Ok(_) => self.local_view(shard),
            Err(_) => self.linearizable_view(shard).await,
        }
    }

    /// Returns the applied state of this vault's own replica, whether or not it is the leader.
    pub(super) fn local_view(&self, shard: ShardId) -> Result<StoreView, Refusal> {
        let group = self.group(shard)?;
        let view = self.host.read_local(group);
        view.map_err(|_| Refusal::Unavailable)
    }

    /// Runs a query over [`Self::linearizable_view`], on a thread that may block.
    pub(super) async fn query<T: Send + 'static>(
        &self,
        shard: ShardId,
        query: impl FnOnce(&StoreView) -> Result<T, StoreError> + Send + 'static,
    ) -> Result<T, Refusal> {
        let view = self.linearizable_view(shard).await?;
        read_blocking(move || query(&view)).await
    }

    pub(super) fn watch_shard(
        &self,
        shard: ShardId,
    ) -> Result<tokio::sync::watch::Receiver<u64>, Refusal> {
        let group = self.group(shard)?;
        self.host
            .watch_applied(group)
            .ok_or(Refusal::NoSuchShard(shard))
    }

    /// Refuses unless this vault believes that it leads the shard's group. No quorum is asked, so
    /// another vault may have taken over already.
    pub(super) fn check_leads(&self, shard: ShardId) -> Result<GroupId, Refusal> {
        let group = self.group(shard)?;
        match self.host.leader(group) {
            Some(leader) if leader.id == self.config.node => Ok(group),
            leader => Err(not_leader(leader)),
        }
    }
}

/// Runs a read of many rows on a thread that may block.
pub(super) async fn read_blocking<T: Send + 'static>(
    read: impl FnOnce() -> Result<T, StoreError> + Send + 'static,
) -> Result<T, Refusal> {
    let (answer, answered) = oneshot::channel();
    // Box the closure, so that tokio compiles one type of task for all reads instead of dozens.
    let work: Box<dyn FnOnce() + Send> = Box::new(move || {
        // Sending fails if the caller has gone away, which is fine.
        let _ = answer.send(read_inline(read));
    });
    tokio::task::spawn_blocking(work);
    answered.await.map_err(|_| Refusal::Unavailable)?
}

/// Runs a read of `count` records, on the current thread if they are few and otherwise on a thread
/// that may block.
pub(super) async fn read_records<T: Send + 'static>(
    count: u32,
    read: impl FnOnce() -> Result<T, StoreError> + Send + 'static,
) -> Result<T, Refusal> {
    if count <= INLINE_RECORDS {
        read_in_place(read)
    } else {
        read_blocking(read).await
    }
}

/// Runs a read of a few rows on this thread. They are usually in memory, and waking another thread
/// would take longer.
pub(super) fn read_inline<T>(read: impl FnOnce() -> Result<T, StoreError>) -> Result<T, Refusal> {
    // A read that panics must not end the task that asked for it.
    match catch_unwind(AssertUnwindSafe(read)) {
        Ok(Ok(value)) => Ok(value),
        Ok(Err(error)) => {
            tracing::error!(%error, "cannot read a store");
            Err(Refusal::Store)
        }
        Err(_) => Err(Refusal::Unavailable),
    }
}

/// Works like [`read_inline`], for a read that may take long. The worker's other tasks move to
/// another thread in the meantime.
pub(super) fn read_in_place<T>(read: impl FnOnce() -> Result<T, StoreError>) -> Result<T, Refusal> {
    tokio::task::block_in_place(|| read_inline(read))
}

pub(super) fn wait_deadline(wait_ms: u32) -> Instant {
    Instant::now() + Duration::from_millis(u64::from(wait_ms)).min(MAX_WAIT)
}

pub(super) fn proof_digests(hashes: Option<Vec<[u8; 32]>>) -> Vec<Digest> {
    hashes.unwrap_or_default().into_iter().map(Digest).collect()
}

pub(super) fn read_refusal(error: ReadError) -> Refusal {
    match error {
        ReadError::NotLeader { leader } => not_leader(leader),
        ReadError::Unconfirmed | ReadError::Differs(_) | ReadError::ShuttingDown => {
            Refusal::Unavailable
        }
        // This vault has not joined the cluster yet.
        ReadError::NoSuchGroup(GroupId::DIRECTORY) => Refusal::Unavailable,
        ReadError::NoSuchGroup(group) => calls::missing_group(group),
    }
}
