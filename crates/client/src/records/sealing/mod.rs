//! Seals queued records into signed blocks, and stores the blocks in a shard (docs/explanation/cryptography.md
//! sections 5 and 6).
//!
//! ```text
//! callers -> bounded queue of a shard -> lane 1: session, seal, append, answer
//!                                     -> lane 2: ..
//! ```
//!
//! Each lane has one session, and one block in flight. It takes all queued records that fit in a
//! block, so batches form while the previous block is being written (see the `rounds` module). The
//! next session is opened in advance, so callers do not wait when a session runs out of time or
//! block numbers.
//!
//! A retry sends identical bytes, and a session in an unknown state is never used again. The
//! `unconfirmed` module checks each acknowledgement with a second voter. The `numbers` module sends phone
//! numbers to a lane of their own if they stay while they are in use.

mod lane;
mod numbers;
mod opening;
mod queue;
mod rounds;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use bailiwick_envelope::SigningKey;
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::rank::Rank;
use bailiwick_threshold::RecordToSeal;
use bailiwick_types::limits::{BLOCK_RECORDS, SESSION_LIFETIME_CEILING};
use bailiwick_types::{CertificateId, Name, ShardId, SubjectPseudonym};
use futures::future::BoxFuture;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};
use zeroize::Zeroizing;

use crate::certificates::LiveCertificate;
use crate::cluster::Cluster;
use crate::lock;
use crate::normalise::ContentTag;
use crate::records::claim::{Claim, answered};
use crate::records::high_water::TakenPeriod;
use crate::records::log_time::LogTime;
use crate::records::retention::RetentionCache;
use crate::records::token_support::TokenSupport;
use crate::records::unconfirmed::UnconfirmedBlocks;
use crate::trust::TrustFile;
use lane::Lane;
use numbers::Batch;
use opening::FailedOpening;
use queue::Queue;
use rounds::Rounds;

pub use crate::records::high_water::{HighWater, MemoryHighWater};

/// The maximum number of records that may wait for a shard's lanes (65,536 x 300 B = 19 MB). The
/// limit counts records and not calls, so it suits both many small calls and a few large ones.
pub const QUEUED_RECORDS: usize = 1 << 16;
/// How long records may wait for a lane that has a session. Opening a session can take over a
/// minute, but backends wait only 20 seconds for an edge, and must learn in time that nothing was
/// stored.
const QUEUE_TIMEOUT: Duration = Duration::from_secs(15);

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
    /// The lanes have stopped.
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

/// An account id that is sealed with its record. It is zeroed on drop.
type AccountId = Zeroizing<String>;

struct Job {
    records: Vec<RecordToSeal>,
    /// The content tag of each record, in order.
    contents: Vec<ContentTag>,
    numbers: Vec<(NumberTag, Rank)>,
    /// For each searchable record, the pseudonym of its phone number or IP address.
    identifiers: Vec<Option<SubjectPseudonym>>,
    accounts: Vec<Option<AccountId>>,
    pseudonym_version: u16,
    queued_at: tokio::time::Instant,
    reply: oneshot::Sender<Result<Vec<Appended>, SealingError>>,
    /// Decides whether a lane seals these records or their caller withdraws them after a timeout.
    /// The first of the two to set this flag wins.
    claim: Claim,
    /// The queue capacity that the records occupy. It is released when a lane seals them.
    _room: OwnedSemaphorePermit,
}

/// The sealing lanes and queue of one shard. When it is dropped, the lanes finish the queued
/// records and stop.
pub struct Sealing {
    jobs: mpsc::Sender<Job>,
    room: Arc<Semaphore>,
    shared: Arc<LaneState>,
    retention: RetentionCache,
    /// The queue and state of the lane for lasting periods, which starts with its first record.
    lasting: OnceLock<(mpsc::Sender<Job>, Arc<LaneState>)>,
}

/// Starts `lanes` lanes, and returns their queue.
fn start_lanes(shared: &Arc<LaneState>, lanes: usize) -> mpsc::Sender<Job> {
    let (jobs, queue) = mpsc::channel(QUEUED_RECORDS);
    let queue = Arc::new(tokio::sync::Mutex::new(Queue::new(
        queue,
        shared.cluster.attachment::<Rounds>(),
    )));
    for _ in 0..lanes {
        tokio::spawn(Lane::new(shared.clone(), queue.clone()).run());
    }
    jobs
}

impl Sealing {
    /// Starts `lanes` lanes for a shard.
    pub fn start(
        cluster: Cluster,
        shard: ShardId,
        identity: Arc<SealingIdentity>,
        lanes: usize,
    ) -> Self {
        let retention = RetentionCache::new(cluster.clone(), shard.jurisdiction);
        let unconfirmed = UnconfirmedBlocks::start(cluster.clone(), shard, &identity.trust);
        let shared = Arc::new(LaneState::new(cluster, shard, identity, unconfirmed));
        Self {
            jobs: start_lanes(&shared, lanes.max(1)),
            room: Arc::new(Semaphore::new(QUEUED_RECORDS)),
            shared,
            retention,
            lasting: OnceLock::new(),
        }
    }

    /// Seals and stores up to one block of records. Returns one result for each record, in order.
    ///
    /// # Errors
    /// Returns [`SealingError`] if nothing was stored, or if the records are invalid.
    pub async fn put(
        &self,
        records: Vec<RecordToSeal>,
        pseudonym_version: u16,
    ) -> Result<Vec<Sealed>, SealingError> {
        let contents = vec![ContentTag::NONE; records.len()];
        self.put_tagged(records, contents, pseudonym_version).await
    }

    /// Stores records like [`Sealing::put`], with a tag of each record's content. If an id is
    /// already stored, the tag lets the shard tell a duplicate from a conflicting record.
    ///
    /// # Errors
    /// As [`Sealing::put`].
    pub async fn put_tagged(
        &self,
        records: Vec<RecordToSeal>,
        contents: Vec<ContentTag>,
        pseudonym_version: u16,
    ) -> Result<Vec<Sealed>, SealingError> {
        let identifiers = vec![None; records.len()];
        self.put_searchable(records, contents, identifiers, pseudonym_version)
            .await
    }

    /// Stores records like [`Sealing::put_tagged`], and makes them searchable. A record that comes
    /// with the pseudonym of its phone number or address (`bailiwick_threshold::Identifier`) can
    /// later be found by it, provided that the trust file enables search and the shard accepts
    /// search tokens.
    ///
    /// # Errors
    /// As [`Sealing::put`].
    pub async fn put_searchable(
        &self,
        records: Vec<RecordToSeal>,
        contents: Vec<ContentTag>,
        identifiers: Vec<Option<SubjectPseudonym>>,
        pseudonym_version: u16,
    ) -> Result<Vec<Sealed>, SealingError> {
        let numbers = vec![NumberTag::NONE; records.len()];
        self.put_numbered(records, (contents, numbers), identifiers, pseudonym_version)
            .await
            .map(|all| all.into_iter().map(|appended| appended.sealed).collect())
    }

    /// Stores records like [`Sealing::put_searchable`], with the tag of each phone number
    /// ([`crate::normalise::RecordKey::number_tag`]). Without the tags, an answer to an order
    /// cannot tell whether a record outside its window confirmed the same number or changed it.
    ///
    /// # Errors
    /// As [`Sealing::put`].
    pub async fn put_numbered(
        &self,
        records: Vec<RecordToSeal>,
        (contents, numbers): (Vec<ContentTag>, Vec<NumberTag>),
        identifiers: Vec<Option<SubjectPseudonym>>,
        pseudonym_version: u16,
    ) -> Result<Vec<Appended>, SealingError> {
        let numbers = numbers.into_iter().map(|tag| (tag, Rank::NONE)).collect();
        let search = (identifiers, vec![None; records.len()]);
        self.put_ranked(records, (contents, numbers), search, pseudonym_version)
            .await
    }

    /// Stores records like [`Sealing::put_numbered`], with each record's rank beside its tag
    /// ([`crate::normalise::RecordKey::rank_of`]). Without the ranks, vaults cannot order an account's
    /// records, endings and deletions within a minute.
    ///
    /// A searchable record may also come with its account id. The id is then sealed in the record, so
    /// that an answer can name the account that a search found, and a login can be matched by its port.
    ///
    /// # Errors
    /// As [`Sealing::put`].
    pub async fn put_ranked(
        &self,
        records: Vec<RecordToSeal>,
        (contents, numbers): (Vec<ContentTag>, Vec<(NumberTag, Rank)>),
        (identifiers, accounts): (Vec<Option<SubjectPseudonym>>, Vec<Option<AccountId>>),
        pseudonym_version: u16,
    ) -> Result<Vec<Appended>, SealingError> {
        if [
            contents.len(),
            numbers.len(),
            identifiers.len(),
            accounts.len(),
        ] != [records.len(); 4]
        {
            return Err(SealingError::Record(
                "expected one tag and one identifier for each record".to_owned(),
            ));
        }
        if records.is_empty() {
            return Ok(Vec::new());
        }
        if records.len() > BLOCK_RECORDS {
            return Err(SealingError::Record(
                "more records than a block can hold".to_owned(),
            ));
        }
        let batch = Batch {
            records,
            contents,
            numbers,
            identifiers,
            accounts,
        };
        self.route(batch, pseudonym_version).await
    }

    /// Queues a batch of records for the lanes that read from `jobs`, and waits for the outcome of
    /// each record.
    async fn enqueue(
        &self,
        jobs: &mpsc::Sender<Job>,
        Batch {
            records,
            contents,
            numbers,
            identifiers,
            accounts,
        }: Batch,
        pseudonym_version: u16,
    ) -> Result<Vec<Appended>, SealingError> {
        // The cast cannot truncate, because there is at most one block of records.
        let wanted = records.len() as u32;
        let room = self.room.clone().try_acquire_many_owned(wanted);
        let (reply, answer) = oneshot::channel();
        let claim = Claim::default();
        let job = Job {
            records,
            contents,
            numbers,
            identifiers,
            accounts,
            pseudonym_version,
            queued_at: tokio::time::Instant::now(),
            reply,
            claim: claim.clone(),
            _room: room.map_err(|_| SealingError::Overloaded)?,
        };
        // The channel has a place for each record that may be queued, and no batch is empty. A
        // batch whose records fit in the queue therefore also fits in the channel.
        jobs.try_send(job).map_err(|error| match error {
            mpsc::error::TrySendError::Full(_) => SealingError::Overloaded,
            mpsc::error::TrySendError::Closed(_) => SealingError::Stopped,
        })?;
        match answered(answer, &claim, QUEUE_TIMEOUT).await {
            Ok(Some(sealed)) => sealed,
            Ok(None) => {
                let waited = QUEUE_TIMEOUT.as_secs();
                let reason = format!("no lane had a session within {waited} s");
                Err(SealingError::NoSession(reason))
            }
            Err(_) => Err(SealingError::Stopped),
        }
    }

    /// Reads the key certificates again immediately. If a newer certificate covers the current
    /// time, the next records are sealed under it, so that any reviewers it adds can decide on
    /// them. If reading fails, the current sessions stay in use.
    pub fn refresh_certificate(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let lasting = self.lasting.get().map(|(_, shared)| shared);
            for shared in [Some(&self.shared), lasting].into_iter().flatten() {
                if let Err(error) = shared.read_live().await {
                    tracing::debug!(shard = %self.shared.shard, %error, "cannot read the key certificates");
                }
            }
        })
    }

    /// Returns whether a session has been confirmed, and no attempt to open one has failed since.
    pub fn is_ready(&self) -> bool {
        self.shared.ready.load(Ordering::Relaxed)
    }

    /// Returns whether the shard's latest answer was that its jurisdiction is frozen.
    pub fn is_frozen(&self) -> bool {
        self.shared.frozen.load(Ordering::Relaxed)
    }

    /// Returns the reason that no session under lasting keys could be opened for phone numbers.
    /// Addresses may still be stored.
    pub fn number_fault(&self) -> Option<String> {
        let (_, lasting) = self.lasting.get().filter(|_| !self.is_frozen())?;
        match &*lock(&lasting.failed) {
            Some(FailedOpening::Fault(reason)) => Some(reason.clone()),
            _ => None,
        }
    }

    /// Returns the reason that there is no session. Returns `None` if there is one, or if the
    /// jurisdiction is frozen or retired.
    pub fn fault(&self) -> Option<String> {
        if self.is_ready() || self.is_frozen() {
            return None;
        }
        match &*lock(&self.shared.failed) {
            Some(FailedOpening::Retired) => None,
            Some(FailedOpening::Fault(reason)) => Some(reason.clone()),
            None => Some("still waiting for a vault or for approvers".to_owned()),
        }
    }

    /// Returns the number of batches of records that are waiting for a lane to seal them.
    pub fn queued(&self) -> usize {
        let queued = |jobs: &mpsc::Sender<Job>| jobs.max_capacity() - jobs.capacity();
        queued(&self.jobs) + self.lasting.get().map_or(0, |(jobs, _)| queued(jobs))
    }

    /// Returns how many times a vault acknowledged a session or blocks that no other voter had.
    pub fn contradictions(&self) -> u64 {
        self.shared.unconfirmed.contradictions()
    }

    /// Returns how long the oldest acknowledged block has been waiting for a second voter to
    /// confirm it.
    pub fn unconfirmed(&self) -> Duration {
        self.shared.unconfirmed.waiting()
    }
}

/// The state shared by the lanes that seal records for one shard. The lane for lasting key periods
/// has a separate instance.
struct LaneState {
    cluster: Cluster,
    shard: ShardId,
    identity: Arc<SealingIdentity>,
    live: tokio::sync::Mutex<Option<(LiveCertificate, tokio::time::Instant)>>,
    /// The id of the most recently read key certificate. Sessions under any other certificate are
    /// no longer used.
    live_id: Mutex<Option<CertificateId>>,
    tokens: TokenSupport,
    /// Whether an account id has needed the long padding. From then on all ids get it, so that a
    /// record's length does not show whose id is long.
    has_long_accounts: AtomicBool,
    ready: AtomicBool,
    frozen: Arc<AtomicBool>,
    /// Whether the sessions belong to lasting periods.
    is_lasting: bool,
    /// The reason that the latest attempt to open a session failed, if it did.
    failed: Mutex<Option<FailedOpening>>,
    unconfirmed: Arc<UnconfirmedBlocks>,
    log_time: LogTime,
    taken_period: TakenPeriod,
}

impl LaneState {
    /// Creates the state of lanes for ordinary periods.
    fn new(
        cluster: Cluster,
        shard: ShardId,
        identity: Arc<SealingIdentity>,
        unconfirmed: Arc<UnconfirmedBlocks>,
    ) -> Self {
        Self {
            unconfirmed,
            tokens: TokenSupport::new(&cluster, shard, &identity.trust),
            cluster,
            shard,
            identity,
            live: tokio::sync::Mutex::new(None),
            live_id: Mutex::new(None),
            has_long_accounts: AtomicBool::new(false),
            ready: AtomicBool::new(false),
            frozen: Arc::default(),
            is_lasting: false,
            failed: Mutex::new(None),
            log_time: LogTime::default(),
            taken_period: TakenPeriod::default(),
        }
    }

    /// Returns the lifetime of a session. Vaults keep the sessions of lasting periods for decades,
    /// so these are six times as long, which makes an hour by default.
    fn session_lifetime(&self) -> Duration {
        let configured = self.identity.session_lifetime;
        if self.is_lasting {
            (configured * 6).min(SESSION_LIFETIME_CEILING)
        } else {
            configured
        }
    }
}
