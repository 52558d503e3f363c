//! What one vault has acknowledged and no other voter has confirmed yet. Any node with a vault's certificate
//! can name itself leader and acknowledge what it does not store. So a session counts as open only when a
//! second voter has it, and once a second such a voter is asked for the newest acknowledged block of each
//! session: manifests are chained, so that who has that one has all before it.
//!
//! ```text
//! acknowledged -> kept -> another voter has it                       -> let go of
//!                      -> none has it for as long as a call may take -> alarm: whoever acknowledged it is left
//!                                                                       alone for a while, the same bytes are
//!                                                                       sent to whoever leads then
//!                      -> nobody else answers                        -> kept until its session is over
//! ```
//! Nothing here stands in the way of an acknowledgement. Not here: blocks of unknown outcome, whose records the
//! caller sends again.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_api::session::{ConfirmSession, HeldSession};
use bailiwick_envelope::block::{SealedBlock, SealedRecord};
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_transport::{CallError, Operation};
use bailiwick_types::limits::SESSION_GRACE;
use bailiwick_types::{Digest, Name, RejectionCode, SessionId, ShardId, Timestamp, codec};
use bytes::Bytes;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use tokio::time::Instant;

use crate::cluster::Cluster;
use crate::records::append::{BlockBytes, Refused, append};
use crate::trust::TrustFile;

/// Bytes of sealed blocks that are kept for a shard: 200,000 records of 161 B, or what the fastest measured
/// cluster takes in 2.5 s. Beyond it the oldest are asked for as before, but could not be sent again; while
/// an alarm stands, nothing more is taken instead.
const KEPT_BYTES: usize = 32 << 20;
/// How often another voter is asked.
const EVERY: Duration = Duration::from_secs(1);
/// Longest wait for one voter.
const PATIENCE: Duration = Duration::from_secs(2);
/// The next voter is asked when one has not answered for this long: one that is behind waits for 500 ms.
const STAGGER: Duration = Duration::from_millis(700);

/// A block on its way, and what is compared of it.
pub(crate) struct SentBlock {
    sid: SessionId,
    number: u16,
    manifest: Digest,
    records: u16,
    pub(crate) bytes: BlockBytes,
}

impl SentBlock {
    /// A block with a tag for each of its records.
    pub(crate) fn new(block: &SealedBlock, contents: Bytes, numbers: &[NumberTag]) -> Self {
        let manifest = &block.manifest;
        let has_token = |record: &SealedRecord| record.search_token().is_some();
        Self {
            sid: manifest.sid,
            number: manifest.block,
            manifest: manifest.hash(),
            records: manifest.count,
            bytes: BlockBytes {
                wire: block.to_wire().into(),
                contents,
                numbers: if numbers.iter().any(|tag| *tag != NumberTag::NONE) {
                    numbers.to_vec()
                } else {
                    Vec::new()
                },
                has_tokens: block.records.iter().any(has_token),
            },
        }
    }
}

/// Acknowledged blocks of one shard.
pub(crate) struct UnconfirmedBlocks {
    cluster: Cluster,
    shard: ShardId,
    /// Whose word counts; any vault's when empty.
    voters: Vec<Name>,
    kept: Mutex<Kept>,
    contradictions: AtomicU64,
    has_warned: AtomicBool,
}

#[derive(Default)]
struct Kept {
    sessions: BTreeMap<SessionId, Session>,
    /// Of all blocks that are still whole.
    bytes: usize,
}

struct Session {
    /// Until then its blocks are taken.
    until: Timestamp,
    /// By number, without a gap.
    blocks: Vec<Block>,
    /// The block that other voters lacked when they were asked last, and since when they do.
    lacking: Option<(u16, Instant)>,
    /// An alarm was raised, and no other voter has what it was about yet.
    is_contradicted: bool,
}

struct Block {
    number: u16,
    manifest: Digest,
    records: u16,
    /// The vault that acknowledged it.
    by: Name,
    at: Instant,
    /// None where there was no room.
    bytes: Option<BlockBytes>,
}

impl Block {
    /// Bytes that are kept of it.
    fn length(&self) -> usize {
        self.bytes.as_ref().map_or(0, |bytes| bytes.wire.len())
    }
}

/// What another vault than `besides` is asked for.
struct VoterQuery {
    besides: Name,
    message: ConfirmSession,
    expected: HeldSession,
}

/// What other voters say, by weight: one that has it outweighs all others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum VoterAnswer {
    /// Nobody answers whose word counts.
    Nothing,
    /// Those that answer are of an earlier build and do not know the question.
    TooOld,
    Lacks,
    Has,
}

impl UnconfirmedBlocks {
    /// Begins to ask; ends when nobody else holds what is returned.
    pub(crate) fn start(cluster: Cluster, shard: ShardId, trust: &TrustFile) -> Arc<Self> {
        let unconfirmed = Arc::new(Self {
            cluster,
            shard,
            voters: trust
                .jurisdiction(shard.jurisdiction)
                .into_iter()
                .flat_map(|trusted| &trusted.voters)
                .map(|voter| voter.name.clone())
                .collect(),
            kept: Mutex::default(),
            contradictions: AtomicU64::new(0),
            has_warned: AtomicBool::new(false),
        });
        let weak = Arc::downgrade(&unconfirmed);
        tokio::spawn(async move {
            loop {
                tokio::time::sleep(EVERY).await;
                let Some(unconfirmed) = weak.upgrade() else {
                    return;
                };
                unconfirmed.look().await;
            }
        });
        unconfirmed
    }

    /// How often a vault had acknowledged what no other voter had.
    pub(crate) fn contradictions(&self) -> u64 {
        self.contradictions.load(Ordering::Relaxed)
    }

    /// How long the oldest acknowledged block has waited for another voter's word.
    pub(crate) fn waiting(&self) -> Duration {
        self.kept()
            .sessions
            .values()
            .filter_map(|session| session.blocks.first())
            .map(|block| block.at.elapsed())
            .max()
            .unwrap_or_default()
    }

    /// Whether another block may be sent: not while an alarm stands and there is no room to keep it.
    pub(crate) fn has_room(&self) -> bool {
        let kept = self.kept();
        kept.bytes < KEPT_BYTES || !kept.is_contradicted()
    }

    /// Keeps a block that a vault has acknowledged; its session ends at `expires_at`.
    pub(crate) fn keep(&self, block: SentBlock, expires_at: Timestamp, by: Name) {
        let mut kept = self.kept();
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

    /// Whether a session that one vault calls open is open for another voter, too, as far as any can say. One
    /// that is behind is asked again for as long as a call may take.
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
            tokio::time::sleep(EVERY / 4).await;
        }
        true
    }

    fn kept(&self) -> MutexGuard<'_, Kept> {
        crate::lock(&self.kept)
    }

    fn message(&self, sid: SessionId, block: Option<u16>) -> ConfirmSession {
        ConfirmSession {
            shard: self.shard,
            sid,
            block,
        }
    }

    /// Asks about every session once.
    async fn look(&self) {
        self.give_up(crate::now());
        let mut asked = FuturesUnordered::new();
        for question in self.questions() {
            asked.push(self.settle(question));
        }
        let mut is_alone = false;
        while let Some(answer) = asked.next().await {
            is_alone |= answer == VoterAnswer::Nothing;
        }
        if is_alone {
            // The group may have moved since it was described: who leads it is known besides.
            let _ = self.cluster.describe().await;
        }
    }

    /// About each session's newest block, or about the one that others lacked: who is behind and comes on has
    /// that one some time, and the newest perhaps never.
    fn questions(&self) -> Vec<VoterQuery> {
        let kept = self.kept();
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
        let (sid, number) = (question.message.sid, question.message.block);
        let number = number.unwrap_or_default();
        let answer = self.ask(&question).await;
        match answer {
            VoterAnswer::Has => self.kept().let_go(sid, number),
            VoterAnswer::TooOld => {
                if !self.has_warned.swap(true, Ordering::Relaxed) {
                    tracing::warn!(
                        shard = %self.shard,
                        "vaults of an earlier build cannot confirm what they store: until they \
                         are upgraded, an acknowledgement comes from one vault only"
                    );
                }
                self.kept().let_go(sid, number);
            }
            VoterAnswer::Lacks => {
                let since = self.kept().lacks(sid, number);
                if since.elapsed() >= self.cluster.deadline() {
                    self.send_again(sid, &question.besides).await;
                }
            }
            VoterAnswer::Nothing => self.kept().unsure(sid),
        }
        answer
    }

    /// Asks one other voter after the other, the next one without waiting long for the one before, until one
    /// has it.
    async fn ask(&self, question: &VoterQuery) -> VoterAnswer {
        let mut places = self.cluster.places(self.shard).into_iter();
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
        let Ok(payload) = codec::encode(&question.message) else {
            return VoterAnswer::Nothing;
        };
        let Ok(connection) = self.cluster.connect(&address, PATIENCE).await else {
            return VoterAnswer::Nothing;
        };
        let vault = &connection.peer().id;
        let counts = self.voters.is_empty() || self.voters.contains(vault);
        if !counts || *vault == question.besides {
            return VoterAnswer::Nothing;
        }
        let operation = Operation::ConfirmSession;
        match connection.call(operation, payload.into(), PATIENCE).await {
            Ok(reply) => match codec::decode::<HeldSession>(&reply) {
                Ok(held) if held == question.expected => VoterAnswer::Has,
                Ok(_) => VoterAnswer::Lacks,
                Err(_) => VoterAnswer::Nothing,
            },
            Err(CallError::NotServed) => VoterAnswer::TooOld,
            Err(_) => VoterAnswer::Nothing,
        }
    }

    /// Raises the alarm: a vault has acknowledged what no other voter has.
    fn contradict(&self, by: &Name, records: u64) {
        self.contradictions.fetch_add(1, Ordering::Relaxed);
        tracing::error!(
            shard = %self.shard,
            vault = %by,
            records,
            "alarm: this vault has acknowledged records that no other voter has"
        );
        self.cluster.doubt(by);
    }

    /// Sends a session's kept blocks again, in their order. Who has one already refuses it as out of order,
    /// or answers for the last one as before; what became of them the next questions show.
    async fn send_again(&self, sid: SessionId, by: &Name) {
        let (records, blocks) = self.kept().contradicted(sid);
        self.contradict(by, records);
        for (number, block) in blocks {
            let sent = append(&self.cluster, self.shard, &block).await;
            match sent {
                Ok((by, _)) => self.kept().acknowledged(sid, number, by),
                Err(failure)
                    if failure.rejection_code() == Some(&RejectionCode::BlockOutOfOrder) => {}
                Err(failure) => {
                    match Refused::of(failure) {
                        Refused::Session(reason) | Refused::Final(reason) => {
                            self.lose(sid, &reason);
                        }
                        // After the next alarm again, until the session is over.
                        Refused::Unknown | Refused::Frozen | Refused::Passing(_) => {}
                    }
                    return;
                }
            }
        }
    }

    /// Lets go of sessions whose blocks nobody takes any more.
    fn give_up(&self, now: Timestamp) {
        let over = |(sid, session): (&SessionId, &Session)| (session.until < now).then_some(*sid);
        let over: Vec<SessionId> = self.kept().sessions.iter().filter_map(over).collect();
        for sid in over {
            self.lose(sid, "the session has ended");
        }
    }

    /// Forgets a session. What another voter lacked is lost, unless its callers send it again.
    fn lose(&self, sid: SessionId, reason: &str) {
        let Some(session) = self.kept().remove(sid) else {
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

impl Kept {
    fn is_contradicted(&self) -> bool {
        self.sessions
            .values()
            .any(|session| session.is_contradicted)
    }

    /// Lets go of the oldest blocks' bytes, unless they are needed; of what is compared never.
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

    /// Another voter has a session's blocks up to this one.
    fn let_go(&mut self, sid: SessionId, number: u16) {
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

    /// Other voters lack this block; returns since when they do.
    fn lacks(&mut self, sid: SessionId, number: u16) -> Instant {
        let now = Instant::now();
        self.sessions.get_mut(&sid).map_or(now, |session| {
            session.lacking.get_or_insert((number, now)).1
        })
    }

    /// Nobody can say: who lacked a block before may have come on since.
    fn unsure(&mut self, sid: SessionId) {
        if let Some(session) = self.sessions.get_mut(&sid) {
            session.lacking = None;
        }
    }

    /// An alarm is raised over a session: how many records it is about, and its whole blocks with their
    /// numbers. Its time begins anew.
    fn contradicted(&mut self, sid: SessionId) -> (u64, Vec<(u16, BlockBytes)>) {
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

    /// A vault has acknowledged a block that was sent again.
    fn acknowledged(&mut self, sid: SessionId, number: u16, by: Name) {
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
