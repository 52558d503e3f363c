//! Sealing: lanes that turn queued records into signed blocks on a quorum's disks
//! (docs/cryptography.md sections 5 and 6).
//!
//! ```text
//! callers -> bounded queue of a shard -> lane 1: session, seal, append, answer
//!                                     -> lane 2: ..
//! ```
//! A lane has one session and one block under way. It takes whatever is queued, up to a block, and
//! never waits for more: the disk's time is the batching window. The next session is opened ahead,
//! so that neither time nor block numbers make a writer wait. A retry sends identical bytes; a
//! session whose state is unknown is never used again. What one vault has acknowledged another voter is
//! asked for (`unconfirmed`).

mod lane;
mod opening;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_envelope::SigningKey;
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_threshold::RecordToSeal;
use bailiwick_types::limits::BLOCK_RECORDS;
use bailiwick_types::{CertificateId, Name, ShardId, SubjectPseudonym};
use futures::future::BoxFuture;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};

use crate::certificates::LiveCertificate;
use crate::cluster::Cluster;
use crate::lock;
use crate::normalise::ContentTag;
use crate::records::claim::{Claim, answered};
use crate::records::high_water::TakenPeriod;
use crate::records::log_time::LogTime;
use crate::records::token_support::TokenSupport;
use crate::records::unconfirmed::UnconfirmedBlocks;
use crate::trust::TrustFile;
use lane::Lane;
use opening::FailedOpening;

pub use crate::records::high_water::{HighWater, MemoryHighWater};

/// Records that may wait for a shard's lanes: 65,536 x 300 B = 19 MB. Counted in records, so that
/// many callers with one record each wait as well as few with a thousand.
pub const QUEUED_RECORDS: usize = 1 << 16;
/// Records may wait this long for a lane with a session. A lane may wait for one more than a minute, and callers wait 20 s for
/// an edge: later they would not hear that nothing was done.
const UNSEALED: Duration = Duration::from_secs(15);

/// What becomes of one record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sealed {
    /// On disk on a quorum.
    Stored,
    /// It was stored before.
    Duplicate,
    /// Not stored: another record has its id.
    Conflict,
    /// Perhaps stored: send it again with the same id.
    Unknown,
}

/// Why records were not taken.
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
    /// The shard refuses what this edge seals.
    #[error("the shard refused: {0}")]
    Refused(String),
    /// A record cannot be sealed.
    #[error("cannot seal a record: {0}")]
    Record(String),
    /// The lanes have stopped.
    #[error("sealing has stopped")]
    Stopped,
}

/// Who seals.
pub struct SealingIdentity {
    /// The edge's id.
    pub edge: Name,
    /// The key that signs headers and manifests.
    pub key: SigningKey,
    /// Whose certificates are believed.
    pub trust: TrustFile,
    /// Length of a session.
    pub session_lifetime: Duration,
    /// The newest period's begin that was ever sealed under, by jurisdiction; must outlive the
    /// process.
    pub high_water: Arc<dyn HighWater>,
}

struct Job {
    records: Vec<RecordToSeal>,
    /// One for each record, in order.
    contents: Vec<ContentTag>,
    numbers: Vec<NumberTag>,
    /// By what each record can be found, if it can.
    identifiers: Vec<Option<SubjectPseudonym>>,
    pseudonym_version: u16,
    reply: oneshot::Sender<Result<Vec<Sealed>, SealingError>>,
    /// Taken by the lane that seals it, or by its caller, who waits no longer.
    claim: Claim,
    /// Its records' places in the queue, given back when a lane seals them.
    _room: OwnedSemaphorePermit,
}

/// Seals for one shard. Dropping it ends its lanes after what is queued.
pub struct Sealing {
    jobs: mpsc::Sender<Job>,
    room: Arc<Semaphore>,
    shared: Arc<Shared>,
}

impl Sealing {
    /// Starts `lanes` lanes for a shard.
    pub fn start(
        cluster: Cluster,
        shard: ShardId,
        identity: Arc<SealingIdentity>,
        lanes: usize,
    ) -> Self {
        let (jobs, queue) = mpsc::channel(QUEUED_RECORDS);
        let queue = Arc::new(tokio::sync::Mutex::new(Queue {
            receiver: queue,
            left: None,
        }));
        let shared = Arc::new(Shared {
            unconfirmed: UnconfirmedBlocks::start(cluster.clone(), shard, &identity.trust),
            tokens: TokenSupport::new(&cluster, shard, &identity.trust),
            cluster,
            shard,
            identity,
            live: tokio::sync::Mutex::new(None),
            live_id: Mutex::new(None),
            ready: AtomicBool::new(false),
            frozen: AtomicBool::new(false),
            failed: Mutex::new(None),
            log_time: LogTime::default(),
            taken_period: TakenPeriod::default(),
        });
        for _ in 0..lanes.max(1) {
            tokio::spawn(Lane::new(shared.clone(), queue.clone()).run());
        }
        let room = Arc::new(Semaphore::new(QUEUED_RECORDS));
        Self { jobs, room, shared }
    }

    /// Seals and stores up to a block of records; one result per record, in order.
    ///
    /// # Errors
    /// [`SealingError`] when nothing was stored, or the records are at fault.
    pub async fn put(
        &self,
        records: Vec<RecordToSeal>,
        pseudonym_version: u16,
    ) -> Result<Vec<Sealed>, SealingError> {
        let contents = vec![ContentTag::NONE; records.len()];
        self.put_tagged(records, contents, pseudonym_version).await
    }

    /// As [`Sealing::put`], with a tag of each record's content, by which an id that stands for another record already is
    /// told from one that is handed in again.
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

    /// As [`Sealing::put_tagged`]. Records with the pseudonym of their identifier (`bailiwick_threshold::Identifier`) can be
    /// found by it, if the trust file asks for that and the shard takes their search tokens.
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
    }

    /// As [`Sealing::put_searchable`], with the tag of each phone number ([`crate::normalise::RecordKey::number_tag`]). Without
    /// the tags, an answer cannot tell a repeated confirmation outside its window from a change of number.
    ///
    /// # Errors
    /// As [`Sealing::put`].
    pub async fn put_numbered(
        &self,
        records: Vec<RecordToSeal>,
        (contents, numbers): (Vec<ContentTag>, Vec<NumberTag>),
        identifiers: Vec<Option<SubjectPseudonym>>,
        pseudonym_version: u16,
    ) -> Result<Vec<Sealed>, SealingError> {
        if [contents.len(), numbers.len(), identifiers.len()] != [records.len(); 3] {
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
        // At most a block's records, so the count fits.
        let wanted = records.len() as u32;
        let room = self.room.clone().try_acquire_many_owned(wanted);
        let (reply, answer) = oneshot::channel();
        let claim = Claim::default();
        let job = Job {
            records,
            contents,
            numbers,
            identifiers,
            pseudonym_version,
            reply,
            claim: claim.clone(),
            _room: room.map_err(|_| SealingError::Overloaded)?,
        };
        // A job has at least one record, so that whoever has room for its records has a place here.
        self.jobs.try_send(job).map_err(|error| match error {
            mpsc::error::TrySendError::Full(_) => SealingError::Overloaded,
            mpsc::error::TrySendError::Closed(_) => SealingError::Stopped,
        })?;
        match answered(answer, &claim, UNSEALED).await {
            Ok(Some(sealed)) => sealed,
            Ok(None) => {
                let waited = UNSEALED.as_secs();
                let reason = format!("no lane had a session within {waited} s");
                Err(SealingError::NoSession(reason))
            }
            Err(_) => Err(SealingError::Stopped),
        }
    }

    /// Reads the key certificates again now. If a newer one covers the present, the next records are sealed under it, so
    /// that the reviewers whom it adds can decide on them. After a failure the current sessions stay in use.
    pub fn refresh_certificate(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            if let Err(error) = self.shared.read_live().await {
                tracing::debug!(shard = %self.shared.shard, %error, "cannot read the key certificates");
            }
        })
    }

    /// Whether a session was confirmed and none has failed since.
    pub fn is_ready(&self) -> bool {
        self.shared.ready.load(Ordering::Relaxed)
    }

    /// Whether the shard's last answer was that its jurisdiction is frozen.
    pub fn is_frozen(&self) -> bool {
        self.shared.frozen.load(Ordering::Relaxed)
    }

    /// Why it has no session; `None` if it has one, or if the jurisdiction is frozen or retired.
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

    /// Jobs waiting for a lane.
    pub fn queued(&self) -> usize {
        self.jobs.max_capacity() - self.jobs.capacity()
    }

    /// How often a vault had acknowledged a session or blocks that no other voter had.
    pub fn contradictions(&self) -> u64 {
        self.shared.unconfirmed.contradictions()
    }

    /// How long the oldest acknowledged block has waited for another voter's word.
    pub fn unconfirmed(&self) -> Duration {
        self.shared.unconfirmed.waiting()
    }
}

/// Bounded by the room that every job holds, see [`QUEUED_RECORDS`].
struct Queue {
    receiver: mpsc::Receiver<Job>,
    left: Option<Job>,
}

impl Queue {
    /// Whatever is queued, up to a block; `None` when the queue has ended.
    async fn take(&mut self) -> Option<Vec<Job>> {
        let first = match self.left.take() {
            Some(job) => job,
            None => self.receiver.recv().await?,
        };
        let mut count = first.records.len();
        let version = first.pseudonym_version;
        let mut jobs = vec![first];
        while let Ok(job) = self.receiver.try_recv() {
            if count + job.records.len() > BLOCK_RECORDS || job.pseudonym_version != version {
                self.left = Some(job);
                break;
            }
            count += job.records.len();
            jobs.push(job);
        }
        Some(jobs)
    }
}

/// What all lanes of a shard share.
struct Shared {
    cluster: Cluster,
    shard: ShardId,
    identity: Arc<SealingIdentity>,
    live: tokio::sync::Mutex<Option<(LiveCertificate, tokio::time::Instant)>>,
    /// The id of the certificate that was read last. A session under another one is not used any more.
    live_id: Mutex<Option<CertificateId>>,
    tokens: TokenSupport,
    ready: AtomicBool,
    frozen: AtomicBool,
    /// The last attempt to open a session, if it failed.
    failed: Mutex<Option<FailedOpening>>,
    unconfirmed: Arc<UnconfirmedBlocks>,
    log_time: LogTime,
    taken_period: TakenPeriod,
}
