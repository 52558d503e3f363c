//! One jurisdiction as an approver attends it: fold, persist, cosign; acknowledge sessions; offer and
//! sign keys; release. Everything happens in one task, in the order in which the leader's stream
//! tells it, so that no two steps race.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use bailiwick_api::Refusal;
use bailiwick_api::approver::{Answer, Attend, Event, NameVoters, unreadable_leaf};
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
use bailiwick_service::clock;
use bailiwick_service::exposition::JurisdictionGauge;
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_transport::{Operation, StreamError, StreamReceiver, StreamSender};
use bailiwick_types::{CertificateId, RejectionCode, RequestId, ShardId, Timestamp, codec};
use tokio::sync::{Notify, watch};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use super::connections::{Link, LinkError, link_error};
use super::continuation::followed;
use super::forks::record_overdue;
use super::partitions::{KnownCertificates, PartitionLinks, PartitionResponder};
use super::voters::Voters;
use crate::Approver;
use crate::keys::erasures::{CONFIRM_AGAIN, ErasureProgress};
use crate::keys::keystore::KeystoreError;
use crate::keys::sessions::acknowledge;
use crate::release::inputs::next_inputs;
use crate::release::ledger::LedgerFile;
use crate::release::releases::{PostedIntents, Release};
use crate::succession::resupply::ChangedRosters;

/// Wait before the next attempt to reach a leader; doubled up to [`RETRY_CEILING`].
pub(crate) const RETRY: Duration = Duration::from_millis(50);
/// Most sessions that wait for their certificate to be folded.
pub(super) const WAITING_SESSIONS: usize = 256;
/// Wait before a release that a partition, or other voters, did not answer for is tried again.
const PARTITION_RETRY: Duration = Duration::from_millis(500);
/// Wait before a leader that was named is asked; two that name each other are not spun between.
const REDIRECT: Duration = Duration::from_millis(10);
/// Wait after a log that was brought back from too old a copy: nothing but people's work mends it.
const ALARM_PAUSE: Duration = Duration::from_secs(5);
pub(super) const RETRY_CEILING: Duration = Duration::from_millis(200);

/// Why a leader is followed no more.
#[derive(Debug, thiserror::Error)]
pub(crate) enum FollowerError {
    /// The leader is gone or refused.
    #[error(transparent)]
    Link(#[from] LinkError),
    /// The stream ended.
    #[error("the stream ended")]
    Ended,
    /// What the leader sent is not followed. No cosignature.
    #[error("the leader's log does not continue the log that this member knows: {0}")]
    Follow(#[from] Box<FollowError>),
    /// Two checkpoints by voters that cannot both be true. An alarm; nothing is cosigned or released
    /// until an operator has acted.
    #[error("the log is forked")]
    Fork(Box<ForkEvidence>),
    /// The own disk failed.
    #[error("this member's disk failed: {0}")]
    Disk(#[from] KeystoreError),
    /// The end of a key period does not go on.
    #[error("key erasure failed: {0}")]
    Erasure(#[from] ErasureError),
}

/// Follows the log of one jurisdiction, and does there what a member has to do.
pub(crate) struct JurisdictionFollower {
    pub(crate) approver: Arc<Approver>,
    pub(crate) shard: ShardId,
    pub(crate) seat: Seat,
    pub(crate) trust: JurisdictionTrust,
    pub(crate) policies: PolicyCopies,
    pub(crate) log: PersistedFollower,
    /// How the log goes on from another one, until it has begun.
    pub(super) continues: Option<AcceptedContinuation>,
    pub(crate) certificates: BTreeMap<CertificateId, VerifiedCertificate>,
    /// Number of the certificate up to which the present leader has shown all, and all were folded.
    pub(crate) certificates_read: u32,
    pub(crate) cosigned: Option<SignedCheckpoint>,
    /// Since when a cosigned tree waits to be noted as one that the log must lead to.
    pub(crate) unrecorded_since: Option<Instant>,
    /// Where each release stands: all that is kept of a request, but for what the log says.
    pub(crate) releases: BTreeMap<RequestId, Release>,
    /// Intents on their way to the present leader.
    pub(crate) posted: PostedIntents,
    /// When all of them were looked at last.
    pub(crate) advanced_at: Timestamp,
    /// What has left this member.
    pub(crate) ledger: Arc<LedgerFile>,
    /// Requests whose orders wait for this member's word.
    pub(crate) orders: BTreeSet<RequestId>,
    /// Requests that were read, for order shopping.
    pub(crate) earlier: EarlierRequests,
    /// Sessions whose certificate is not logged under what was folded yet.
    waiting: Vec<SessionHeader>,
    /// Where the last node asked said that its leader is.
    hint: Option<String>,
    /// Voters that are asked for what they froze.
    pub(crate) voters: Arc<Voters>,
    /// Leaders of further partitions.
    pub(crate) partitions: PartitionLinks,
    /// Whether a release waits for a partition, or for other voters, that did not answer.
    pub(crate) behind: bool,
    /// What further partitions may be answered under; how many of those are served.
    shared_certificates: watch::Sender<KnownCertificates>,
    served_partitions: u16,
    /// Certificates that were asked for, whatever came of it.
    pub(crate) certificates_asked: BTreeSet<CertificateId>,
    /// The keys as they came from the disk, until the log was compared with them.
    pub(crate) resting: Option<UnverifiedKeys>,
    /// Whether it has the private key that sessions are sealed to, once that is known.
    pub(crate) keys_held: Option<bool>,
    /// What the member has attested as destroyed, as the vaults showed it when the keys began to serve.
    pub(crate) attested_erasures: OwnErasures,
    /// Certificates of others whose rosters name this member, and that were looked at.
    pub(crate) adopted_seats: BTreeSet<CertificateId>,
    /// When this member first saw each update of a roster.
    pub(crate) seen: SeenUpdates,
    /// Which rosters have changed, for those who re-supply; what was said last, and in how many partitions.
    pub(crate) changed: watch::Sender<Arc<ChangedRosters>>,
    pub(crate) announced: Option<((usize, usize), usize)>,
    pub(crate) resupplied_partitions: u16,
    /// Told when old sessions were re-supplied to this member.
    pub(crate) resupply_done: Arc<Notify>,
    /// What is known of the ends of key periods.
    pub(crate) erasure_progress: ErasureProgress,
    /// Kinds of leaves that this build could not read, and that were warned of.
    unreadable_kinds: BTreeSet<u8>,
}

impl JurisdictionFollower {
    /// A follower with the log as it was last persisted.
    ///
    /// # Errors
    /// When the persisted log is damaged.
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
        let (log, continues) = followed(&approver.keystore, member, &trust)?;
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
            behind: false,
            shared_certificates: watch::Sender::new(KnownCertificates::default()),
            served_partitions: 1,
            certificates_asked: BTreeSet::new(),
            resting: Some(resting),
            keys_held: None,
            attested_erasures: OwnErasures::default(),
            adopted_seats: BTreeSet::new(),
            seen,
            changed: watch::Sender::new(Arc::default()),
            announced: None,
            resupplied_partitions: 0,
            resupply_done: Arc::default(),
            erasure_progress: ErasureProgress::default(),
            unreadable_kinds: BTreeSet::new(),
        })
    }

    /// Follows one leader after the other until `stop`.
    pub(crate) async fn run(mut self, stop: CancellationToken) {
        let mut retry = RETRY;
        self.wait_for_operator(&stop).await;
        loop {
            let before = self.log.follower().size();
            let ended = tokio::select! {
                ended = self.follow_leader() => ended,
                () = stop.cancelled() => return,
            };
            let attending = &self.approver.metrics.attending;
            attending.set(self.shard.jurisdiction, false);
            // A fork, or what another leader shows, is held against all that was agreed.
            self.record_agreed_tree();
            match ended {
                Ok(()) => {}
                Err(FollowerError::Fork(evidence)) => {
                    self.approver.metrics.not_cosigned.inc();
                    self.forked(*evidence, &stop).await;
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
                // A follower has said who leads: hardly any need to wait before asking there.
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
        // What a leader of before vouched for says nothing about what this one has.
        self.cosigned = None;
        self.unrecorded_since = None;
        self.certificates_read = 0;
        self.waiting.clear();
        self.posted = PostedIntents::new();
        self.hand_over_releases();
        self.name_voters(&link);
        self.sign_continuation(&link).await?;
        self.serve(&link, sender, receiver).await
    }

    /// Tells a leader whom this approver follows, so that one that it does not follow hands over.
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
        link.tell(Operation::NameVoters, &message);
    }

    async fn serve(
        &mut self,
        link: &Link,
        mut sender: StreamSender,
        mut receiver: StreamReceiver,
    ) -> Result<(), FollowerError> {
        loop {
            let is_unsupplied = self.releases.values().any(Release::is_unsupplied);
            let is_refused = self.releases.values().any(Release::is_refused_by_leader);
            let is_under_way = self.releases.values().any(Release::is_under_way);
            let next_approval = self.next_approval();
            let received = tokio::select! {
                biased;
                // Once a second at most, and also on a stream that is never silent.
                () = record_overdue(self.unrecorded_since) => {
                    self.record_agreed_tree();
                    continue;
                }
                // The log comes before all else: everybody waits for its cosignatures.
                received = receiver.recv() => received,
                answers = next_inputs(&mut self.releases) => {
                    self.answered(link, answers).await?;
                    continue;
                }
                Some(posted) = self.posted.join_next() => {
                    self.intent_posted(posted)?;
                    continue;
                }
                () = std::future::ready(()), if is_under_way => {
                    self.send_on(link).await?;
                    continue;
                }
                () = tokio::time::sleep(PARTITION_RETRY), if self.behind => {
                    self.behind = false;
                    self.advance_releases(link).await?;
                    continue;
                }
                () = tokio::time::sleep(SEND_AGAIN), if is_refused => {
                    self.advance_releases(link).await?;
                    continue;
                }
                () = wait(next_approval) => {
                    self.advance_releases(link).await?;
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
            };
            let bytes = match received {
                Ok(Some(bytes)) => bytes,
                Ok(None) => return Err(FollowerError::Ended),
                Err(error) => return Err(self.stream_ended(error)),
            };
            let event: Event = codec::decode(&bytes).map_err(|_| self.unreadable(&bytes))?;
            let attending = &self.approver.metrics.attending;
            attending.set(self.shard.jurisdiction, true);
            match event {
                Event::Checkpoint { note, leaves } => {
                    self.checkpoint(link, &note, leaves, &mut sender).await?;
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
                    self.start_resupply(link).await?;
                    self.advance_releases(link).await?;
                    self.advance_erasures(link).await?;
                    self.check_own_keys(link).await?;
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

    /// As many further partitions as the log says are attended, and know the certificates that it has.
    pub(crate) async fn serve_partitions(&mut self, link: &Link) -> Result<(), FollowerError> {
        let count = self.log.follower().partitions().count();
        if count == 1 || self.resting.is_some() {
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
                shard: self.shard_of(partition),
                seat: self.seat,
                trust: self.trust.clone(),
                certificates: self.shared_certificates.subscribe(),
            };
            tokio::spawn(responder.run());
        }
        self.served_partitions = count;
        Ok(())
    }

    /// What an event is that does not decode. Whoever runs this member is told once why it no longer follows the log.
    fn unreadable(&mut self, event: &[u8]) -> LinkError {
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

    /// Why the stream ended; a node that does not lead says who does.
    fn stream_ended(&mut self, error: StreamError) -> FollowerError {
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

    /// Folds the leaves, persists, and only then cosigns.
    async fn checkpoint(
        &mut self,
        link: &Link,
        note: &str,
        leaves: Vec<OpenedLeaf>,
        sender: &mut StreamSender,
    ) -> Result<(), FollowerError> {
        let signed = SignedCheckpoint::parse(note).map_err(|_| LinkError::Malformed)?;
        let advanced = VouchedCheckpoint::verify(signed, &self.trust, link.node())
            .and_then(|vouched| self.log.follower().advance(&leaves, &vouched, clock::now()))
            .map_err(|error| match ForkEvidence::of(&error) {
                Some(evidence) => FollowerError::Fork(Box::new(evidence)),
                None => FollowerError::Follow(Box::new(error)),
            })?;
        let approved = self.approved_by(&advanced, &leaves);
        // The vaults answer while the disk writes.
        self.request_inputs(link, approved);
        let (keystore, jurisdiction) = (&self.approver.keystore, self.shard.jurisdiction);
        self.log = in_place(|| {
            advanced.persisted(|follower| keystore.persist_step(jurisdiction, follower, &leaves))
        })??;
        self.note_taken_back(&leaves);
        self.earlier.forget_ended(self.log.follower());
        self.approver
            .show_followed(jurisdiction, self.log.follower());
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

    /// Answers the sessions whose certificate is known and logged; keeps the others for later.
    pub(crate) async fn acknowledge_waiting(&mut self, link: &Link) -> Result<(), FollowerError> {
        if self.resting.is_some() {
            return Ok(());
        }
        for header in std::mem::take(&mut self.waiting) {
            match self.certificate_of(link, &header.body.kid).await? {
                Some(certificate) => {
                    let (approver, trust) = (&self.approver, &self.trust);
                    acknowledge(approver, trust, self.shard, link, header, &certificate).await?;
                }
                None => self.waiting.push(header),
            }
        }
        Ok(())
    }
}

/// Waits for so long; for ever where there is nothing to wait for.
async fn wait(pause: Option<Duration>) {
    match pause {
        Some(pause) => tokio::time::sleep(pause).await,
        None => std::future::pending().await,
    }
}

/// Runs on this thread what a release waits for, though it computes, or waits for the disk: where all cores are busy each
/// change of threads is one more wait. Another thread goes on with this worker's other tasks.
pub(crate) fn in_place<T>(work: impl FnOnce() -> T) -> Result<T, FollowerError> {
    let work = AssertUnwindSafe(|| tokio::task::block_in_place(work));
    // What panics ends this stream, and not the follower.
    catch_unwind(work).map_err(|_| FollowerError::Ended)
}

/// Runs on a thread of its own what computes or waits for the disk, and holds up no release.
pub(crate) async fn in_background<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, FollowerError> {
    tokio::task::spawn_blocking(work)
        .await
        .map_err(|_| FollowerError::Ended)
}

/// A refusal of one message does not end the stream; anything else does.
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
