//! Checks a vault's acknowledgements with a second voter. Any node with a vault's certificate can
//! claim to be the leader and acknowledge data that it does not store. A session therefore counts
//! as open only when a second voter has it. Every second, the edge also asks another voter for the
//! newest acknowledged block of each session. Manifests are chained, so a voter with that block has
//! all earlier ones.
//!
//! ```text
//! acknowledged -> kept -> another voter has it            -> dropped from memory
//!                      -> others lack it for the duration -> alarm: the acknowledging vault is
//!                         of a call's deadline               avoided for a while, and the same
//!                                                            bytes are sent to the next leader
//!                      -> no other voter answers          -> kept until its session ends
//! ```
//!
//! These checks never delay the acknowledgement of a block. Blocks with an unknown outcome are not
//! tracked, because the caller sends their records again.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_api::session::{ConfirmSession, HeldSession};
use bailiwick_envelope::block::BatchManifest;
use bailiwick_types::limits::SESSION_GRACE;
use bailiwick_types::{Digest, Name, RejectionCode, SessionId, ShardId, Timestamp};
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use tokio::time::Instant;

use crate::calls;
use crate::cluster::Cluster;
use crate::records::append::AppendFailure;
use crate::records::blocks::{BlockBytes, append_block};
use crate::records::findings::Findings;
use crate::trust::{TrustFile, TrustedVoter};

/// The maximum total size of the blocks that an edge keeps for one shard until a second voter
/// confirms them. This is 200,000 records of 161 bytes, or 2.5 seconds of writes on the fastest
/// measured cluster. Beyond it, the oldest blocks are still checked but can no longer be sent
/// again. While a vault is suspected of a false acknowledgement, new blocks are refused instead.
const KEPT_BYTES: usize = 32 << 20;
/// How often to ask another voter about acknowledged blocks.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// How long to wait for one voter.
const VOTER_TIMEOUT: Duration = Duration::from_secs(2);
/// How long to wait for a voter before also asking the next one. A voter that is behind waits 500
/// ms before it answers.
const STAGGER: Duration = Duration::from_millis(700);

/// A block that is being sent, with the values needed to check it with another voter.
pub(crate) struct SentBlock {
    sid: SessionId,
    number: u16,
    manifest: Digest,
    records: u16,
    pub(crate) bytes: BlockBytes,
}

impl SentBlock {
    pub(crate) fn new(manifest: &BatchManifest, bytes: BlockBytes) -> Self {
        Self {
            sid: manifest.sid,
            number: manifest.block,
            manifest: manifest.hash(),
            records: manifest.count,
            bytes,
        }
    }
}

/// The blocks of one shard that a vault has acknowledged, but that no second voter has confirmed
/// yet.
pub(crate) struct UnconfirmedBlocks {
    cluster: Cluster,
    shard: ShardId,
    /// The vaults whose confirmation counts. If the list is empty, any vault counts.
    voters: Vec<TrustedVoter>,
    kept: Mutex<PendingBlocks>,
    findings: Arc<Findings>,
}

#[derive(Default)]
struct PendingBlocks {
    sessions: BTreeMap<SessionId, Session>,
    /// The total size of the blocks whose bytes are still kept.
    bytes: usize,
}

struct Session {
    /// The time until which the shard accepts the session's blocks.
    until: Timestamp,
    /// The unconfirmed blocks, in order and without gaps.
    blocks: Vec<Block>,
    /// The number of the block that other voters lacked at the last check, and the time when they
    /// first lacked it.
    lacking: Option<(u16, Instant)>,
    /// Whether a vault was found to have acknowledged blocks of this session that no other voter
    /// has, and no other voter has confirmed them since.
    is_contradicted: bool,
}

struct Block {
    number: u16,
    manifest: Digest,
    records: u16,
    /// The vault that acknowledged the block.
    by: Name,
    at: Instant,
    /// The block's bytes, or `None` if they were dropped to save memory.
    bytes: Option<BlockBytes>,
}

impl Block {
    /// Returns the number of bytes kept for the block.
    fn length(&self) -> usize {
        self.bytes.as_ref().map_or(0, |bytes| bytes.wire.len())
    }
}

/// A session or block to confirm with any vault other than `besides`, and the expected answer.
struct VoterQuery {
    besides: Name,
    message: ConfirmSession,
    expected: HeldSession,
}

/// The other voters' answer to whether they have a session or block that one vault acknowledged.
/// Later variants take precedence, so one voter that has the data outweighs all other answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum VoterAnswer {
    /// No voter whose confirmation counts has answered.
    Nothing,
    Lacks,
    Has,
}

impl UnconfirmedBlocks {
    /// Starts the background checks. They stop when the returned value is dropped.
    pub(crate) fn start(
        cluster: Cluster,
        shard: ShardId,
        trust: &TrustFile,
        findings: Arc<Findings>,
    ) -> Arc<Self> {
        let trusted = trust.jurisdiction(shard.jurisdiction);
        let voters = trusted.map_or_else(Vec::new, |trusted| trusted.voters.clone());
        crate::lock(&findings.voters).clone_from(&voters);

        let unconfirmed = Arc::new(Self {
            cluster,
            shard,
            voters,
            kept: Mutex::default(),
            findings,
        });
        let weak = Arc::downgrade(&unconfirmed);
        tokio::spawn(async move {
            loop {
                tokio::time::sleep(CHECK_INTERVAL).await;
                let Some(unconfirmed) = weak.upgrade() else {
                    return;
                };
                unconfirmed.check_sessions().await;
            }
        });

        unconfirmed
    }

    /// Returns how many times a vault acknowledged data that no other voter had.
    pub(crate) fn contradictions(&self) -> u64 {
        self.findings.contradictions.load(Ordering::Relaxed)
    }

    /// Raises the alarm if the reason for refusing a block shows that the group has lost an earlier
    /// one. A lane sends a block only after the one before it was acknowledged.
    pub(crate) fn note_refusal(&self, block: &SentBlock, code: Option<&RejectionCode>) {
        use RejectionCode::{BlockChain, BlockOutOfOrder, BlockUnknownSession};
        if block.number > 0
            && matches!(
                code,
                Some(BlockChain | BlockOutOfOrder | BlockUnknownSession)
            )
        {
            self.findings.contradictions.fetch_add(1, Ordering::Relaxed);
            tracing::error!(shard = %self.shard, "alarm: the leader lacks records that were acknowledged");
        }
    }

    /// Returns how long the oldest acknowledged block has been waiting for a second voter to
    /// confirm it.
    pub(crate) fn waiting(&self) -> Duration {
        self.lock_pending()
            .sessions
            .values()
            .filter_map(|session| session.blocks.first())
            .map(|block| block.at.elapsed())
            .max()
            .unwrap_or_default()
    }

    /// Returns whether the edge may send another block. It may not if a vault is suspected of a
    /// false acknowledgement and there is no memory left to keep the block for resending.
    pub(crate) fn has_room(&self) -> bool {
        let kept = self.lock_pending();
        kept.bytes < KEPT_BYTES || !kept.is_contradicted()
    }

    /// Keeps a block that the vault `by` has acknowledged, until a second voter confirms it. The
    /// block's session ends at `expires_at`.
    pub(crate) fn keep(&self, block: SentBlock, expires_at: Timestamp, by: Name) {
        let mut kept = self.lock_pending();
        kept.bytes += block.bytes.wire.len();
        let session = kept.sessions.entry(block.sid).or_insert_with(|| Session {
            until: expires_at.plus(SESSION_GRACE),
            blocks: Vec::new(),
            lacking: None,
            is_contradicted: false,
        });
        session.blocks.push(Block {
            number: block.number,
            manifest: block.manifest,
            records: block.records,
            by,
            at: Instant::now(),
            bytes: Some(block.bytes),
        });
        kept.make_room();
    }

    /// Checks with another voter that a session is open, as the vault `by` claims. Returns false
    /// only if other voters still lack the session after a call's deadline. If no voter can answer,
    /// the session counts as open.
    pub(crate) async fn is_open(&self, sid: SessionId, by: &Name) -> bool {
        let question = VoterQuery {
            besides: by.clone(),
            message: self.message(sid, None),
            expected: HeldSession::Open,
        };
        let until = Instant::now() + self.cluster.deadline();
        while self.ask(&question).await == VoterAnswer::Lacks {
            if Instant::now() >= until {
                self.contradict(by, 0);
                return false;
            }
            tokio::time::sleep(CHECK_INTERVAL / 4).await;
        }
        true
    }

    fn lock_pending(&self) -> MutexGuard<'_, PendingBlocks> {
        crate::lock(&self.kept)
    }

    fn message(&self, sid: SessionId, block: Option<u16>) -> ConfirmSession {
        ConfirmSession {
            shard: self.shard,
            sid,
            block,
        }
    }

    /// Checks every session's unconfirmed blocks once.
    async fn check_sessions(&self) {
        self.drop_expired_sessions(crate::now());
        let mut asked = FuturesUnordered::new();
        for question in self.questions() {
            asked.push(self.settle(question));
        }
        let mut is_alone = false;
        while let Some(answer) = asked.next().await {
            is_alone |= answer == VoterAnswer::Nothing;
        }
        if is_alone {
            // The group may have moved to other nodes, so refresh the description. Calls alone
            // would not refresh it, because the leader's address is cached separately.
            let _ = self.cluster.describe().await;
        }
    }

    /// Chooses one block of each session to confirm with other voters: the block that they last
    /// lacked, or else the newest. Asking about the same block again lets a lagging voter catch up,
    /// whereas it might never have the newest one.
    fn questions(&self) -> Vec<VoterQuery> {
        let kept = self.lock_pending();
        let mut questions = Vec::new();
        for (sid, session) in &kept.sessions {
            let lacking = session.lacking.map(|(number, _)| number);
            let lacked = |block: &&Block| Some(block.number) == lacking;
            let block = session.blocks.iter().find(lacked);
            if let Some(block) = block.or(session.blocks.last()) {
                questions.push(VoterQuery {
                    besides: block.by.clone(),
                    message: self.message(*sid, Some(block.number)),
                    expected: HeldSession::Block(block.manifest),
                });
            }
        }
        questions
    }

    async fn settle(&self, question: VoterQuery) -> VoterAnswer {
        let sid = question.message.sid;
        let number = question.message.block.unwrap_or_default();
        let answer = self.ask(&question).await;
        match answer {
            VoterAnswer::Has => self.lock_pending().drop_confirmed(sid, number),
            VoterAnswer::Lacks => {
                let since = self.lock_pending().record_missing(sid, number);
                if since.elapsed() >= self.cluster.deadline() {
                    self.send_again(sid, &question.besides).await;
                }
            }
            VoterAnswer::Nothing => self.lock_pending().clear_missing(sid),
        }

        answer
    }

    /// Asks the other voters in turn until one has the data. It does not wait long for one voter
    /// before also asking the next.
    async fn ask(&self, question: &VoterQuery) -> VoterAnswer {
        let mut places = self.cluster.replica_addresses(self.shard).into_iter();
        let mut asked = FuturesUnordered::new();
        let mut answer = VoterAnswer::Nothing;
        while answer != VoterAnswer::Has {
            if let Some(address) = places.next() {
                asked.push(self.ask_voter(address, question));
            }
            match tokio::time::timeout(STAGGER, asked.next()).await {
                Ok(Some(said)) => answer = answer.max(said),
                Ok(None) => break,
                Err(_) => {}
            }
        }
        answer
    }

    async fn ask_voter(&self, address: String, question: &VoterQuery) -> VoterAnswer {
        let call = calls::CONFIRM_SESSION;
        let Ok(payload) = call.encode_request(&question.message) else {
            return VoterAnswer::Nothing;
        };

        let connecting = bailiwick_calls::connect(&self.cluster, &address, VOTER_TIMEOUT);
        let Some(connection) = connecting.await else {
            return VoterAnswer::Nothing;
        };

        let vault = &connection.peer().id;
        let counts = self.voters.is_empty() || self.voters.iter().any(|voter| voter.name == *vault);
        if !counts || *vault == question.besides {
            return VoterAnswer::Nothing;
        }

        match connection
            .call(call.procedure(), payload, VOTER_TIMEOUT)
            .await
        {
            Ok(reply) => match call.decode_reply(&reply) {
                Ok(held) if held == question.expected => VoterAnswer::Has,
                Ok(_) => VoterAnswer::Lacks,
                Err(_) => VoterAnswer::Nothing,
            },
            Err(_) => VoterAnswer::Nothing,
        }
    }

    /// Raises the alarm that the vault `by` has acknowledged data that no other voter has, and
    /// avoids that vault for a while. A successor of the same name is not avoided.
    fn contradict(&self, by: &Name, records: u64) {
        self.findings.contradictions.fetch_add(1, Ordering::Relaxed);
        tracing::error!(
            shard = %self.shard,
            vault = %by,
            records,
            "alarm: this vault has acknowledged records that no other voter has"
        );
        if !self.findings.is_replaced(by, &self.voters) {
            self.cluster.distrust(by);
        }
    }

    /// Reports that the vault `by` acknowledged blocks that no other voter has, and sends the
    /// session's unconfirmed blocks again in order. A leader that already has a block refuses it as
    /// out of order or, for the last block, repeats its answer. The next check shows whether the
    /// blocks are stored.
    async fn send_again(&self, sid: SessionId, by: &Name) {
        let (records, blocks) = self.lock_pending().record_contradiction(sid);
        self.contradict(by, records);
        for (number, block) in blocks {
            let sent = append_block(&self.cluster, self.shard, &block).await;
            match sent {
                Ok((by, _)) => self.lock_pending().record_acknowledgement(sid, number, by),
                Err(failure)
                    if failure.rejection_code() == Some(&RejectionCode::BlockOutOfOrder) => {}
                Err(failure) => {
                    match AppendFailure::from_failure(failure.into()) {
                        AppendFailure::Session(reason) | AppendFailure::Final(reason) => {
                            self.drop_session(sid, &reason);
                        }
                        // The blocks are sent again the next time that other voters are found to
                        // lack them, until the session ends.
                        AppendFailure::Unknown
                        | AppendFailure::Frozen
                        | AppendFailure::Passing(_) => {}
                    }

                    return;
                }
            }
        }
    }

    /// Drops the sessions whose blocks the shard no longer accepts.
    fn drop_expired_sessions(&self, now: Timestamp) {
        let over = |(sid, session): (&SessionId, &Session)| (session.until < now).then_some(*sid);
        let over: Vec<SessionId> = self
            .lock_pending()
            .sessions
            .iter()
            .filter_map(over)
            .collect();
        for sid in over {
            self.drop_session(sid, "the session has ended");
        }
    }

    /// Drops a session, and logs its unconfirmed records. Records that other voters lacked are
    /// lost, unless the backends send them again.
    fn drop_session(&self, sid: SessionId, reason: &str) {
        let Some(session) = self.lock_pending().remove(sid) else {
            return;
        };

        let records = session.records();
        let waited = session
            .blocks
            .first()
            .map(|block| block.at.elapsed())
            .unwrap_or_default();
        let since = crate::now().minus(waited);

        if session.is_contradicted || session.lacking.is_some() {
            self.findings.contradictions.fetch_add(1, Ordering::Relaxed);
            tracing::error!(
                shard = %self.shard, records, %since, reason,
                "alarm: acknowledged records are not stored: the services that sent records since \
                 then must send them again"
            );
        } else {
            tracing::warn!(
                shard = %self.shard, records, %since, reason,
                "only one vault has confirmed the acknowledged records: no other voter has \
                 answered"
            );
        }
    }
}

impl PendingBlocks {
    fn is_contradicted(&self) -> bool {
        self.sessions
            .values()
            .any(|session| session.is_contradicted)
    }

    /// Drops the contents of the oldest unconfirmed blocks until the memory limit is met, but keeps
    /// the hashes needed to confirm them. Drops nothing while a vault is suspected of a false
    /// acknowledgement.
    fn make_room(&mut self) {
        if self.is_contradicted() {
            return;
        }

        while self.bytes > KEPT_BYTES {
            let Some(oldest) = self
                .sessions
                .values_mut()
                .flat_map(|session| &mut session.blocks)
                .filter(|block| block.bytes.is_some())
                .min_by_key(|block| block.at)
            else {
                return;
            };
            self.bytes -= oldest.length();
            oldest.bytes = None;
        }
    }

    /// Drops a session's blocks up to and including `number`, which another voter has confirmed.
    fn drop_confirmed(&mut self, sid: SessionId, number: u16) {
        let Some(mut session) = self.remove(sid) else {
            return;
        };
        session.blocks.retain(|block| block.number > number);
        if !session.blocks.is_empty() {
            session.lacking = None;
            session.is_contradicted = false;
            self.bytes += session.bytes();
            self.sessions.insert(sid, session);
        }
    }

    /// Records that other voters lack this block, and returns the time when they first lacked it.
    fn record_missing(&mut self, sid: SessionId, number: u16) -> Instant {
        let now = Instant::now();
        self.sessions.get_mut(&sid).map_or(now, |session| {
            session.lacking.get_or_insert((number, now)).1
        })
    }

    /// Forgets since when other voters have lacked a session's block. This is called when no voter
    /// answered, because a lagging voter may have caught up in the meantime.
    fn clear_missing(&mut self, sid: SessionId) {
        if let Some(session) = self.sessions.get_mut(&sid) {
            session.lacking = None;
        }
    }

    /// Records that a vault acknowledged blocks of this session that no other voter has, and
    /// restarts the wait for confirmation. Returns the number of affected records, and the blocks
    /// that can still be sent again, with their numbers.
    fn record_contradiction(&mut self, sid: SessionId) -> (u64, Vec<(u16, BlockBytes)>) {
        let Some(session) = self.sessions.get_mut(&sid) else {
            return (0, Vec::new());
        };
        session.is_contradicted = true;
        session.lacking = None;
        let whole = |block: &Block| Some((block.number, block.bytes.clone()?));
        (
            session.records(),
            session.blocks.iter().filter_map(whole).collect(),
        )
    }

    /// Records which vault acknowledged a block that was sent again.
    fn record_acknowledgement(&mut self, sid: SessionId, number: u16, by: Name) {
        let block = self.sessions.get_mut(&sid).and_then(|session| {
            session
                .blocks
                .iter_mut()
                .find(|block| block.number == number)
        });
        if let Some(block) = block {
            block.by = by;
        }
    }

    fn remove(&mut self, sid: SessionId) -> Option<Session> {
        let session = self.sessions.remove(&sid)?;
        self.bytes -= session.bytes();
        Some(session)
    }
}

impl Session {
    fn bytes(&self) -> usize {
        self.blocks.iter().map(Block::length).sum()
    }

    fn records(&self) -> u64 {
        self.blocks
            .iter()
            .map(|block| u64::from(block.records))
            .sum()
    }
}
