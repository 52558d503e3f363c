//! An approver's main loop for one jurisdiction. It folds, stores and cosigns the audit log,
//! acknowledges sessions, offers and signs keys, and releases shares. Everything runs in one task,
//! in the order of the events on the leader's stream, so that no two steps race.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use bailiwick_api::Refusal;
use bailiwick_api::approver::{Answer, Attend, Event, NameVoters, unreadable_leaf};
use bailiwick_calls::calls;
use bailiwick_daemon::clock;
use bailiwick_daemon::exposition::JurisdictionGauge;
use bailiwick_disclosure::release_state::SEND_AGAIN;
use bailiwick_disclosure::{
    AcceptedContinuation, CosignError, EarlierRequests, ErasureError, FollowError, ForkEvidence,
    JurisdictionTrust, OwnErasures, PersistedFollower, PolicyCopies, Seat, SeenUpdates,
    UnverifiedKeys, VouchedCheckpoint,
};
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_transport::{StreamError, StreamReceiver, StreamSender};
use bailiwick_types::{CertificateId, RejectionCode, RequestId, ShardId, Timestamp, codec};
use tokio::sync::{Notify, watch};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use super::connections::{Link, LinkError, link_error};
use super::continuation::load_followed_log;
use super::forks::record_overdue;
use super::partitions::{KnownCertificates, PartitionLinks, PartitionResponder};
use super::signers::RosterAttempt;
use super::voters::Voters;
use crate::Approver;
use crate::keys::erasures::{CONFIRM_AGAIN, ErasureProgress};
use crate::keys::keystore::KeystoreError;
use crate::keys::reserves::ReserveProgress;
use crate::keys::sessions::acknowledge_session;
use crate::release::inputs::next_inputs;
use crate::release::ledger::LedgerFile;
use crate::release::releases::{PostedIntents, Release};
use crate::succession::resupply::ChangedRosters;

/// The initial delay between attempts to reach a leader. It doubles up to [`RETRY_CEILING`].
pub(crate) const RETRY: Duration = Duration::from_millis(50);
/// The maximum number of sessions that can wait for their key certificate to appear in the folded
/// log.
pub(super) const WAITING_SESSIONS: usize = 256;
/// The delay before retrying a release for which a partition or the other voters did not answer.
const PARTITION_RETRY: Duration = Duration::from_millis(500);
/// The delay before following a redirect to a leader. It prevents a busy loop between two vaults
/// that name each other.
const REDIRECT: Duration = Duration::from_millis(10);
/// The delay before retrying after a fault that only an operator can repair: a log that was
/// restored from too old a copy, or a failed disk.
const ALARM_PAUSE: Duration = Duration::from_secs(5);
pub(super) const RETRY_CEILING: Duration = Duration::from_millis(200);

/// The reason why the follower stopped following a leader.
#[derive(Debug, thiserror::Error)]
pub(crate) enum FollowerError {
    /// The leader cannot be reached, or refused a call.
    #[error(transparent)]
    Link(#[from] LinkError),
    /// The stream ended.
    #[error("the stream ended")]
    Ended,
    /// The leaves or the checkpoint from the leader failed a check, and are not cosigned.
    #[error("the leader's log does not continue the log that this member knows: {0}")]
    Follow(#[from] Box<FollowError>),
    /// Voters have signed two checkpoints that contradict each other. This raises an alarm, and
    /// nothing is cosigned or released until an operator has acted.
    #[error("the log is forked")]
    Fork(Box<ForkEvidence>),
    /// This approver's disk failed.
    #[error("this member's disk failed: {0}")]
    Disk(#[from] KeystoreError),
    /// The destruction of a key period's keys cannot proceed.
    #[error("key erasure failed: {0}")]
    Erasure(#[from] ErasureError),
}

/// Follows the audit log of one jurisdiction, and performs the approver's duties there.
pub(crate) struct JurisdictionFollower {
    pub(crate) approver: Arc<Approver>,
    pub(crate) shard: ShardId,
    pub(crate) seat: Seat,
    pub(crate) trust: JurisdictionTrust,
    pub(crate) policies: PolicyCopies,
    pub(crate) log: PersistedFollower,
    /// The statement that this audit log continues an earlier one. The approver signs it until the
    /// new log has its first leaf.
    pub(super) continues: Option<AcceptedContinuation>,
    pub(crate) certificates: BTreeMap<CertificateId, VerifiedCertificate>,
    /// The number of the last key certificate up to which all certificates have been fetched from
    /// the current leader and found in the folded log.
    pub(crate) certificates_read: u32,
    pub(crate) cosigned: Option<SignedCheckpoint>,
    /// The time since which a checkpoint that both committees cosigned has been waiting for this
    /// approver to record it. After a fork, the approver accepts only a log that leads to the last
    /// recorded checkpoint.
    pub(crate) unrecorded_since: Option<Instant>,
    /// The state of each release. Apart from the folded log, this is all that the follower keeps
    /// about a request.
    pub(crate) releases: BTreeMap<RequestId, Release>,
    /// The release intents that are being sent to the current leader.
    pub(crate) posted: PostedIntents,
    /// The time at which all releases were last checked for progress.
    pub(crate) advanced_at: Timestamp,
    /// The ledger of the shares that this approver has released.
    pub(crate) ledger: Arc<LedgerFile>,
    /// The requests whose orders this approver still has to assess.
    pub(crate) orders: BTreeSet<RequestId>,
    /// A cache of earlier requests, used to detect order shopping: asking again for data that was
    /// refused.
    pub(crate) earlier: EarlierRequests,
    /// The sessions whose key certificate is not in the folded log yet.
    waiting: Vec<SessionHeader>,
    /// The leader's address, according to the vault that was asked last.
    hint: Option<String>,
    /// The client for asking other voters which selections they have fixed.
    pub(crate) voters: Arc<Voters>,
    /// The connections to the leaders of the partitions other than the home group.
    pub(crate) partitions: PartitionLinks,
    /// Whether a release or an assessment must be retried, because a partition, the other voters or
    /// the verifier of seals has not answered.
    pub(crate) is_waiting_for_peers: bool,
    /// The verified key certificates, shared with the tasks that answer the sessions of other
    /// partitions. The next field counts the partitions that are served so far.
    shared_certificates: watch::Sender<KnownCertificates>,
    served_partitions: u16,
    /// The key certificates that have been requested from the leader, whether or not they arrived.
    pub(crate) certificates_asked: BTreeSet<CertificateId>,
    /// The keys loaded from disk. They stay here, unusable, until the log has shown which of them
    /// must be destroyed.
    pub(crate) unverified_keys: Option<UnverifiedKeys>,
    /// Whether this approver has the private key of the current key period, or `None` before the
    /// first check.
    pub(crate) keys_held: Option<bool>,
    /// The key periods whose destruction this approver has attested, as the vaults listed them when
    /// the keys were activated.
    pub(crate) attested_erasures: OwnErasures,
    /// The key certificates in which this approver has become a successor, and for which it has
    /// already tried to start using its keys.
    pub(crate) adopted_seats: BTreeSet<CertificateId>,
    /// The time at which this approver first saw each roster update and key certificate.
    pub(crate) seen_updates: SeenUpdates,
    /// The channel that tells the re-supply tasks which key certificates have had a member
    /// replaced. The next two fields record the state last announced on it, and the number of
    /// partitions that have such a task.
    pub(crate) changed: watch::Sender<Arc<ChangedRosters>>,
    pub(crate) announced: Option<((usize, usize), usize)>,
    pub(crate) resupplied_partitions: u16,
    /// Notified when this approver has received its parts of old sessions from other members.
    pub(crate) resupply_done: Arc<Notify>,
    /// The progress of destroying the keys of due key periods.
    pub(crate) erasure_progress: ErasureProgress,
    /// The progress of renewing the keys that this approver has in reserve.
    pub(crate) reserve: ReserveProgress,
    /// The last attempt to send the current leader this approver's signed list of the keys that it
    /// wants in the root.
    pub(super) roster_attempt: RosterAttempt,
    /// The kinds of leaves that this build cannot read and has already warned about.
    unreadable_kinds: BTreeSet<u8>,
}

impl JurisdictionFollower {
    /// Creates a follower, starting from the log state on disk.
    ///
    /// # Errors
    /// Fails if the stored log is damaged.
    pub(crate) fn new(
        approver: Arc<Approver>,
        seat: Seat,
        trust: JurisdictionTrust,
        policies: PolicyCopies,
        resting: UnverifiedKeys,
    ) -> anyhow::Result<Self> {
        let shard = ShardId::home(trust.jurisdiction());
        anyhow::ensure!(
            !trust.voters().is_empty(),
            "the trust file lists no voters for {}: add the note keys of its vaults as \
             [[jurisdictions.voters]]",
            shard.jurisdiction,
        );
        let data = &approver.config.data;
        let ledger = Arc::new(
            LedgerFile::open(data, shard.jurisdiction, trust.origin(), seat)
                .context("cannot read the ledger of what this member has released")?,
        );
        let member = resting.identity();
        let (log, continues) = load_followed_log(&approver.keystore, member, &trust)?;
        let seen = approver.keystore.seen_updates(shard.jurisdiction)?;
        Ok(Self {
            approver,
            shard,
            seat,
            trust,
            policies,
            log,
            continues,
            certificates: BTreeMap::new(),
            certificates_read: 0,
            cosigned: None,
            unrecorded_since: None,
            releases: BTreeMap::new(),
            posted: PostedIntents::new(),
            advanced_at: Timestamp::default(),
            ledger,
            orders: BTreeSet::new(),
            earlier: EarlierRequests::default(),
            waiting: Vec::new(),
            hint: None,
            voters: Arc::default(),
            partitions: PartitionLinks::default(),
            is_waiting_for_peers: false,
            shared_certificates: watch::Sender::new(KnownCertificates::default()),
            served_partitions: 1,
            certificates_asked: BTreeSet::new(),
            unverified_keys: Some(resting),
            keys_held: None,
            attested_erasures: OwnErasures::default(),
            adopted_seats: BTreeSet::new(),
            seen_updates: seen,
            changed: watch::Sender::new(Arc::default()),
            announced: None,
            resupplied_partitions: 0,
            resupply_done: Arc::default(),
            erasure_progress: ErasureProgress::default(),
            reserve: ReserveProgress::default(),
            roster_attempt: RosterAttempt::default(),
            unreadable_kinds: BTreeSet::new(),
        })
    }

    /// Follows the group's leader, reconnecting whenever the stream ends, until `stop` is
    /// cancelled or a newer trust file is in force.
    pub(crate) async fn run(mut self, stop: CancellationToken) {
        let mut retry = RETRY;
        self.wait_for_operator(&stop).await;
        while !self.approver.replaced.is_cancelled() {
            let before = self.log.follower().size();
            let ended = tokio::select! {
                ended = self.follow_leader() => ended,
                () = stop.cancelled() => return,
            };
            let attending = &self.approver.metrics.attending;
            attending.set(self.shard.jurisdiction, false);
            // Record the latest cosigned tree now, so that a fork or the next leader's log is
            // checked against it.
            self.record_agreed_tree();
            match ended {
                Ok(()) => {}
                Err(FollowerError::Fork(evidence)) => {
                    self.approver.metrics.not_cosigned.inc();
                    self.handle_fork(*evidence, &stop).await;
                }
                Err(FollowerError::Follow(error)) => {
                    self.approver.metrics.not_cosigned.inc();
                    tracing::error!(shard = %self.shard, %error, "alarm: refusing to follow this log");
                }
                Err(FollowerError::Link(LinkError::Refused(Refusal::Rejected {
                    code: RejectionCode::LogShorter,
                    message,
                }))) => {
                    self.approver.metrics.not_cosigned.inc();
                    tracing::error!(shard = %self.shard, message, "alarm: this log is shorter than what was cosigned");
                    retry = ALARM_PAUSE;
                }
                Err(FollowerError::Disk(error)) => {
                    tracing::error!(shard = %self.shard, %error, "alarm: this member's disk failed; nothing is released");
                    retry = ALARM_PAUSE;
                }
                Err(error) => {
                    tracing::debug!(shard = %self.shard, %error, "no leader to follow; trying again")
                }
            }
            if self.log.follower().size() > before {
                retry = RETRY;
            }
            if self.hint.is_some() {
                // A vault has named the leader, so connect there almost at once.
                tokio::time::sleep(REDIRECT).await;
                continue;
            }
            tokio::select! {
                () = tokio::time::sleep(retry) => {}
                () = stop.cancelled() => return,
            }
            retry = (retry * 2).min(RETRY_CEILING);
        }
    }

    async fn follow_leader(&mut self) -> Result<(), FollowerError> {
        let attend = Attend {
            shard: self.shard,
            role: self.seat.role,
            slot: self.seat.slot,
            log_size: self.log.follower().size(),
        };
        let approver = self.approver.clone();
        let (link, sender, receiver) = approver
            .vaults
            .open_stream(attend, self.hint.take())
            .await?;
        // The previous leader's checkpoints say nothing about the new leader's log.
        self.cosigned = None;
        self.unrecorded_since = None;
        self.certificates_read = 0;
        self.waiting.clear();
        self.posted = PostedIntents::new();
        self.roster_attempt = RosterAttempt::default();
        self.hand_over_releases();
        self.name_voters(&link);
        self.sign_continuation(&link).await?;
        self.serve(&link, sender, receiver).await
    }

    /// Tells the leader which voters this approver trusts, so that a leader that is not among them
    /// can hand over its leadership.
    fn name_voters(&self, link: &Link) {
        let voters = self.trust.voters().iter().filter_map(|voter| {
            let key = IdentityKey(voter.public_key().to_bytes());
            Some((voter.name().parse().ok()?, key))
        });
        let message = NameVoters {
            shard: self.shard,
            role: self.seat.role,
            slot: self.seat.slot,
            voters: voters.collect(),
        };
        link.notify_leader(calls::NAME_VOTERS, &message);
    }

    async fn serve(
        &mut self,
        link: &Link,
        mut sender: StreamSender,
        mut receiver: StreamReceiver,
    ) -> Result<(), FollowerError> {
        let replaced = self.approver.replaced.clone();
        loop {
            let is_unsupplied = self.releases.values().any(Release::is_unsupplied);
            let is_refused = self.releases.values().any(Release::is_refused_by_leader);
            let is_under_way = self.releases.values().any(Release::is_under_way);
            let next_approval = self.next_approval();
            let roster_due_in = self.time_until_roster_due();
            let received = tokio::select! {
                biased;
                // No step is half done here, so the next follower finds everything on the disk.
                () = replaced.cancelled() => return Ok(()),
                // This fires at most once a second, even on a stream that is never idle.
                () = record_overdue(self.unrecorded_since) => {
                    self.record_agreed_tree();
                    continue;
                }
                // The log takes priority over all other work, because everything else waits for its
                // cosignatures.
                received = receiver.recv() => received,
                answers = next_inputs(&mut self.releases) => {
                    self.handle_fetched_inputs(link, answers).await?;
                    continue;
                }
                Some(posted) = self.posted.join_next() => {
                    self.handle_posted_intent(posted)?;
                    continue;
                }
                () = std::future::ready(()), if is_under_way => {
                    self.send_next_partials(link).await?;
                    continue;
                }
                () = tokio::time::sleep(PARTITION_RETRY), if self.is_waiting_for_peers => {
                    self.is_waiting_for_peers = false;
                    self.advance_releases(link).await?;
                    self.assess_orders(link).await?;
                    continue;
                }
                () = tokio::time::sleep(SEND_AGAIN), if is_refused => {
                    self.advance_releases(link).await?;
                    continue;
                }
                () = sleep_or_wait_forever(next_approval) => {
                    self.advance_releases(link).await?;
                    continue;
                }
                () = sleep_or_wait_forever(roster_due_in) => {
                    self.send_roster(link).await;
                    continue;
                }
                () = self.resupply_done.notified(), if is_unsupplied => {
                    self.advance_releases(link).await?;
                    continue;
                }
                () = tokio::time::sleep(CONFIRM_AGAIN), if self.erasure_progress.are_unconfirmed() => {
                    self.advance_erasures(link).await?;
                    continue;
                }
                () = std::future::ready(()), if self.erasure_progress.has_queued() => {
                    self.advance_next_erasure(link).await?;
                    continue;
                }
            };
            let bytes = match received {
                Ok(Some(bytes)) => bytes,
                Ok(None) => return Err(FollowerError::Ended),
                Err(error) => return Err(self.stream_error(error)),
            };
            let event: Event =
                codec::decode(&bytes).map_err(|_| self.undecodable_event_error(&bytes))?;
            let attending = &self.approver.metrics.attending;
            attending.set(self.shard.jurisdiction, true);
            match event {
                Event::Checkpoint { note, leaves } => {
                    self.fold_and_cosign(link, &note, leaves, &mut sender)
                        .await?;
                    self.request_due_inputs(link);
                    self.adopt_seats(link).await?;
                    self.acknowledge_waiting(link).await?;
                    self.serve_partitions(link).await?;
                    self.check_ahead(link).await?;
                    self.begin_partial();
                    self.assess_orders(link).await?;
                }
                Event::Cosigned { note } => {
                    self.cosigned = SignedCheckpoint::parse(&note).ok();
                    self.unrecorded_since.get_or_insert_with(Instant::now);
                    self.activate_keys(link).await?;
                    self.note_certificates(link).await?;
                    self.start_resupply(link).await?;
                    self.advance_releases(link).await?;
                    self.advance_erasures(link).await?;
                    self.check_own_keys(link).await?;
                    self.maintain_reserve(link).await;
                }
                Event::Sessions(headers) => {
                    self.waiting.extend(headers);
                    self.waiting.truncate(WAITING_SESSIONS);
                    self.acknowledge_waiting(link).await?;
                }
                Event::Drafts(drafts) => {
                    for draft in drafts {
                        self.answer_draft(link, draft).await?;
                    }
                }
                Event::Triage(requests) => {
                    self.note_orders(requests);
                    self.assess_orders(link).await?;
                }
                Event::Approved(requests) => {
                    for request in requests {
                        self.note_approved(request);
                    }
                    self.request_due_inputs(link);
                    self.advance_releases(link).await?;
                }
            }
        }
    }

    /// Starts a task that acknowledges edges' sessions for each partition that the log names and
    /// that has no such task yet. Shares the logged key certificates with all these tasks.
    pub(crate) async fn serve_partitions(&mut self, link: &Link) -> Result<(), FollowerError> {
        let count = self.log.follower().partitions().count();
        if count == 1 || self.unverified_keys.is_some() {
            return Ok(());
        }
        self.fetch_logged_certificates(link).await?;
        if self.shared_certificates.borrow().len() < self.certificates.len() {
            self.shared_certificates
                .send_replace(Arc::new(self.certificates.clone()));
        }
        for partition in self.served_partitions..count {
            let responder = PartitionResponder {
                approver: self.approver.clone(),
                shard: self.partition_shard(partition),
                seat: self.seat,
                trust: self.trust.clone(),
                certificates: self.shared_certificates.subscribe(),
            };
            tokio::spawn(responder.run());
        }
        self.served_partitions = count;
        Ok(())
    }

    /// Returns the error for an event that cannot be decoded. If it contains an unknown kind of
    /// leaf, logs one warning that tells the operator why the approver no longer follows the log.
    fn undecodable_event_error(&mut self, event: &[u8]) -> LinkError {
        if let Some(kind) = unreadable_leaf(event)
            && self.unreadable_kinds.insert(kind)
        {
            tracing::warn!(
                shard = %self.shard,
                kind,
                "the log has a leaf that this build cannot read, so nothing more is cosigned or \
                 released: start a newer build"
            );
        }
        LinkError::Malformed
    }

    /// Converts a stream error. If the vault is not the leader and names the leader, remembers that
    /// address for the next attempt.
    fn stream_error(&mut self, error: StreamError) -> FollowerError {
        let StreamError::Refused(call) = error else {
            return FollowerError::Ended;
        };
        let refused = link_error(call);
        if let LinkError::Refused(Refusal::NotLeader {
            leader: Some((_, address)),
        }) = &refused
        {
            self.hint = Some(address.clone());
        }
        refused.into()
    }

    /// Folds the new leaves, writes the result to disk, and only then cosigns the checkpoint.
    async fn fold_and_cosign(
        &mut self,
        link: &Link,
        note: &str,
        leaves: Vec<OpenedLeaf>,
        sender: &mut StreamSender,
    ) -> Result<(), FollowerError> {
        let signed = SignedCheckpoint::parse(note).map_err(|_| LinkError::Malformed)?;
        let advanced = VouchedCheckpoint::verify(signed, &self.trust, link.node_name())
            .and_then(|vouched| self.log.follower().advance(&leaves, &vouched, clock::now()))
            .map_err(|error| match ForkEvidence::from_error(&error) {
                Some(evidence) => FollowerError::Fork(Box::new(evidence)),
                None => FollowerError::Follow(Box::new(error)),
            })?;
        let approved = self.newly_approved_requests(&advanced, &leaves);
        // Ask now, so that the vaults prepare their answers while the disk writes.
        self.request_inputs(link, approved);
        let keystore = &self.approver.keystore;
        let jurisdiction = self.shard.jurisdiction;
        self.log = run_blocking_in_place(|| {
            advanced.persist_with(|follower| keystore.persist_step(jurisdiction, follower, &leaves))
        })??;
        self.note_taken_back(&leaves);
        self.earlier.forget_ended(self.log.follower());
        self.approver
            .publish_followed_log(jurisdiction, self.log.follower());
        let keys = self.approver.keys.lock().await;
        let signature = self.trust.cosign(&self.log, &keys, clock::now());
        drop(keys);
        let size = self.log.follower().size();
        self.approver.metrics.followed.set(jurisdiction, size);
        let line = match signature {
            Ok(signature) => signature.to_line(),
            Err(CosignError::FoldedAnew { .. }) => return Ok(()),
            Err(CosignError::Sign(_)) => return Err(LinkError::Malformed.into()),
        };
        let answer =
            codec::encode(&Answer::Cosignature { size, line }).map_err(|_| LinkError::Malformed)?;
        sender
            .send(answer.into())
            .await
            .map_err(|_| FollowerError::Ended)?;
        self.approver.metrics.cosigned.inc();
        Ok(())
    }

    /// Acknowledges the waiting sessions whose key certificate is verified and logged. The others
    /// keep waiting.
    pub(crate) async fn acknowledge_waiting(&mut self, link: &Link) -> Result<(), FollowerError> {
        if self.unverified_keys.is_some() {
            return Ok(());
        }
        for header in std::mem::take(&mut self.waiting) {
            match self.certificate_for_period(link, &header.body.kid).await? {
                Some(certificate) => {
                    let approver = &self.approver;
                    let trust = &self.trust;
                    acknowledge_session(approver, trust, self.shard, link, header, &certificate)
                        .await?;
                }
                None => self.waiting.push(header),
            }
        }
        Ok(())
    }
}

/// Sleeps for `pause`, or forever if it is `None`.
async fn sleep_or_wait_forever(pause: Option<Duration>) {
    match pause {
        Some(pause) => tokio::time::sleep(pause).await,
        None => std::future::pending().await,
    }
}

/// Runs blocking work on the current thread, while another thread takes over this worker's other
/// tasks. Use it for work that a release waits for, because each switch of threads adds a delay
/// when all cores are busy.
pub(crate) fn run_blocking_in_place<T>(work: impl FnOnce() -> T) -> Result<T, FollowerError> {
    let work = AssertUnwindSafe(|| tokio::task::block_in_place(work));
    // A panic ends only the current stream, not the follower.
    catch_unwind(work).map_err(|_| FollowerError::Ended)
}

/// Runs blocking work on a separate thread. Use it for work that no release waits for.
pub(crate) async fn run_blocking_in_background<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, FollowerError> {
    tokio::task::spawn_blocking(work)
        .await
        .map_err(|_| FollowerError::Ended)
}

/// Logs and ignores the leader's permanent refusal of a single message. Any other error is
/// returned, and ends the stream.
pub(crate) fn tolerate_refusal(
    shard: ShardId,
    what: &'static str,
    posted: Result<(), LinkError>,
) -> Result<(), FollowerError> {
    match posted {
        Err(LinkError::Refused(refusal)) if !refusal.is_transient() => {
            tracing::warn!(%shard, what, %refusal, "the leader refused a message");
            Ok(())
        }
        other => Ok(other?),
    }
}
