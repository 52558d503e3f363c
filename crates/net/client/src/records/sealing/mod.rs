//! Seals records into signed blocks, and stores the blocks in their groups
//! (docs/explanation/cryptography.md sections 5 and 6). [`store`] is the way in.
//!
//! ```text
//! call -> a job for each group -> gathering -> the group's writer -> ordinary lane -+-> one Raft entry
//!         and kind of session                                     -> lasting lane  -+
//! ```
//!
//! Each group has one entry in flight, with at most one block of each lane. A block takes all
//! waiting records that fit, so batches form while the previous entry is being written. A lane
//! opens its next session in advance, so callers do not wait when one runs out of time or block
//! numbers.
//!
//! A retry sends identical bytes, and a session in an unknown state is never used again. The
//! `unconfirmed` module checks each acknowledgement with a second voter.

mod block;
mod call;
mod gathering;
mod job;
mod lane;
mod opening;
mod writer;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bailiwick_envelope::SigningKey;
use bailiwick_types::{Name, RecordId, ShardId, Timestamp};
use futures::future::BoxFuture;
use tokio::sync::Semaphore;

use crate::cluster::Cluster;
use crate::lock;
use crate::records::findings::ClusterFindings;
use crate::records::retention::RetentionCache;
use crate::trust::TrustFile;
use gathering::{Gatherer, Inbox};
use opening::{FailedOpening, LaneState};

pub use crate::records::high_water::{HighWater, MemoryHighWater};
pub use call::{PreparedRecord, store, store_until};

/// The maximum number of records that may wait for one shard (65,536 x 300 B = 19 MB). The limit
/// counts records and not calls, so it suits both many small calls and a few large ones.
pub const QUEUED_RECORDS: usize = 1 << 16;

/// Draws an id that says nothing about its record.
pub fn random_record_id() -> RecordId {
    RecordId(bailiwick_random::bytes())
}

/// The outcome of sealing and storing one record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sealed {
    /// The record is on disk on a majority of its group's vaults.
    Stored,
    /// The record was already stored.
    Duplicate,
    /// The record was not stored, because a different record has the same id, or because it is from
    /// before its subject's erasure. [`Appended`] tells the two apart.
    Conflict,
    /// The record may have been stored. Send it again with the same id.
    Unknown,
}

/// The outcome of storing one record, with the reason for a [`Sealed::Conflict`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Appended {
    /// The outcome.
    pub sealed: Sealed,
    /// Whether the record was not stored because it is from before its subject's erasure.
    pub is_erased: bool,
}

impl From<Sealed> for Appended {
    fn from(sealed: Sealed) -> Self {
        Self {
            sealed,
            is_erased: false,
        }
    }
}

/// The reason that records were not stored.
#[derive(Debug, Clone, thiserror::Error)]
pub enum SealingError {
    /// The queue is full: nothing was done.
    #[error("the sealing queue is full; nothing was done")]
    Overloaded,
    /// No session can be opened just now: nothing was done.
    #[error("cannot open a session: {0}")]
    NoSession(String),
    /// The jurisdiction is frozen: nothing was done, and nothing will be until it is unfrozen.
    #[error("the jurisdiction is frozen; nothing was done")]
    Frozen,
    /// The shard permanently refused the block.
    #[error("the shard refused: {0}")]
    Refused(String),
    /// A record cannot be sealed.
    #[error("cannot seal a record: {0}")]
    Record(String),
    /// The group's writer has stopped.
    #[error("sealing has stopped")]
    Stopped,
}

/// An edge's identity and settings for sealing.
pub struct SealingIdentity {
    /// The edge's id.
    pub edge: Name,
    /// The key that signs session headers and block manifests.
    pub key: SigningKey,
    /// The trust file against which key certificates are verified.
    pub trust: TrustFile,
    /// The lifetime of a session.
    pub session_lifetime: Duration,
    /// The start of the newest key period that the edge has sealed under, for each jurisdiction. It
    /// must survive restarts.
    pub high_water: Arc<dyn HighWater>,
}

/// The queue and the sessions of one shard. When it is dropped, the queued records are still
/// stored.
pub struct Sealing {
    inbox: Inbox,
    gatherer: Gatherer,
    /// One permit for each record that may still be queued.
    room: Arc<Semaphore>,
    retention: RetentionCache,
    ordinary: Arc<LaneState>,
    lasting: Arc<LaneState>,
}

impl Sealing {
    /// Starts to open sessions for a shard. `_lanes` has no effect.
    pub fn start(
        cluster: Cluster,
        shard: ShardId,
        identity: Arc<SealingIdentity>,
        _lanes: usize,
    ) -> Self {
        let (gatherer, findings): (Gatherer, ClusterFindings) = cluster.attachment();
        let [ordinary, lasting] =
            LaneState::for_shard(&cluster, shard, &identity, findings.of(shard));
        Self {
            inbox: writer::start([ordinary.clone(), lasting.clone()]),
            gatherer,
            room: Arc::new(Semaphore::new(QUEUED_RECORDS)),
            retention: RetentionCache::new(cluster, shard.jurisdiction),
            ordinary,
            lasting,
        }
    }

    /// Returns the shard that this writes to.
    pub fn shard(&self) -> ShardId {
        self.ordinary.shard
    }

    /// Reads the key certificates again immediately. If a newer certificate covers the current
    /// time, the next records are sealed under it, so that any reviewers it adds can decide on
    /// them. If reading fails, the current sessions stay in use.
    pub fn refresh_certificate(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.ordinary.refresh_certificate().await;
            self.lasting.refresh_certificate().await;
        })
    }

    /// Seals the records after `time` only in sessions that were opened after it. Each call
    /// replaces the time of the one before.
    pub fn renew_sessions_after(&self, time: Timestamp) {
        for lane in [&self.ordinary, &self.lasting] {
            lane.renew_after.store(time.micros(), Ordering::Relaxed);
        }
    }

    /// Returns whether a session has been confirmed, and no attempt to open one has failed since.
    pub fn is_ready(&self) -> bool {
        self.ordinary.ready.load(Ordering::Relaxed)
    }

    /// Returns whether the shard's latest answer was that its jurisdiction is frozen.
    pub fn is_frozen(&self) -> bool {
        self.ordinary.frozen.load(Ordering::Relaxed)
    }

    /// Returns the reason that no session under lasting keys could be opened for phone numbers.
    /// Addresses may still be stored.
    pub fn number_fault(&self) -> Option<String> {
        match &*lock(&self.lasting.failed) {
            Some(FailedOpening::Fault(reason)) if !self.is_frozen() => Some(reason.clone()),
            _ => None,
        }
    }

    /// Returns the reason that there is no session. Returns `None` if there is one, or if the
    /// jurisdiction is frozen or retired.
    pub fn fault(&self) -> Option<String> {
        if self.is_ready() || self.is_frozen() {
            return None;
        }
        match &*lock(&self.ordinary.failed) {
            Some(FailedOpening::Retired) => None,
            Some(FailedOpening::Fault(reason)) => Some(reason.clone()),
            None => Some("still waiting for a vault or for approvers".to_owned()),
        }
    }

    /// Returns the number of batches of records that are waiting to be sealed.
    pub fn queued(&self) -> usize {
        // Each waiting batch holds one permit, and each permit holds the semaphore.
        Arc::strong_count(&self.room) - 1
    }

    /// Returns how many times a vault acknowledged a session or blocks that no other voter had.
    /// The count includes earlier instances for the same shard and [`Cluster`].
    pub fn contradictions(&self) -> u64 {
        self.ordinary.unconfirmed.contradictions()
    }

    /// Returns how long the oldest acknowledged block has been waiting for a second voter to
    /// confirm it.
    pub fn unconfirmed(&self) -> Duration {
        self.ordinary.unconfirmed.waiting()
    }
}
