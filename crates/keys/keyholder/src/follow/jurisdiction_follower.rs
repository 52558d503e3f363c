//! Follows one jurisdiction from leader to leader. The follower owns the folded log, and lends it
//! to one [`LeaderConnection`] at a time, on which the [`Duties`] run.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use bailiwick_api::Refusal;
use bailiwick_api::approver::Attend;
use bailiwick_daemon::exposition::JurisdictionGauge;
use bailiwick_release_checks::{
    AcceptedContinuation, ErasureError, FollowError, ForkEvidence, JurisdictionTrust, LogFollower,
    PersistedFollower, PolicyCopies, Seat, UnverifiedKeys,
};
use bailiwick_types::{RejectionCode, ShardId};
use tokio_util::sync::CancellationToken;

use super::connections::LinkError;
use super::continuation::load_followed_log;
use super::duties::{Duties, StreamFaults};
use super::leader_connection::LeaderConnection;
use super::member::Member;
use crate::Approver;
use crate::keys::keystore::KeystoreError;
use crate::release::ledger::LedgerFile;

/// The initial delay between attempts to reach a leader. It doubles up to [`RETRY_CEILING`].
pub(crate) const RETRY: Duration = Duration::from_millis(50);
/// The maximum number of sessions that can wait for their key certificate to appear in the folded
/// log.
pub(super) const WAITING_SESSIONS: usize = 256;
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
    pub(super) member: Arc<Member>,
    pub(super) log: PersistedFollower,
    /// The statement that this audit log continues an earlier one. The approver signs it until the
    /// new log has its first leaf.
    continues: Option<AcceptedContinuation>,
    faults: StreamFaults,
    pub(super) duties: Duties,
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

        let (log, continues) = load_followed_log(&approver.keystore, resting.identity(), &trust)?;
        let seen = approver.keystore.seen_updates(shard.jurisdiction)?;
        let member = Arc::new(Member {
            approver,
            shard,
            seat,
            trust,
            policies,
            voters: Arc::default(),
        });

        Ok(Self {
            duties: Duties::new(&member, ledger, resting, seen),
            faults: StreamFaults::new(shard),
            member,
            log,
            continues,
        })
    }

    /// Follows the group's leader, reconnecting whenever the stream ends, until `stop` is
    /// cancelled or a newer trust file is in force.
    pub(crate) async fn run(mut self, stop: CancellationToken) {
        let mut retry = RETRY;
        self.wait_for_operator(&stop).await;
        while !self.member.approver.replaced.is_cancelled() {
            let before = self.log.follower().size();
            let ended = tokio::select! {
                ended = self.follow_leader() => ended,
                () = stop.cancelled() => return,
            };

            let attending = &self.member.approver.metrics.attending;
            attending.set(self.member.shard.jurisdiction, false);
            match ended {
                Ok(()) => {}
                Err(FollowerError::Fork(evidence)) => {
                    self.member.approver.metrics.not_cosigned.inc();
                    self.handle_fork(*evidence, &stop).await;
                }
                Err(FollowerError::Follow(error)) => {
                    self.member.approver.metrics.not_cosigned.inc();
                    tracing::error!(shard = %self.member.shard, %error, "alarm: refusing to follow this log");
                }
                Err(FollowerError::Link(LinkError::Refused(Refusal::Rejected {
                    code: RejectionCode::LogShorter,
                    message,
                }))) => {
                    self.member.approver.metrics.not_cosigned.inc();
                    tracing::error!(shard = %self.member.shard, message, "alarm: this log is shorter than what was cosigned");
                    retry = ALARM_PAUSE;
                }
                Err(FollowerError::Disk(error)) => {
                    let error = format!("{:#}", anyhow::Error::from(error));
                    tracing::error!(shard = %self.member.shard, error, "alarm: this member's disk failed; nothing is released");
                    retry = ALARM_PAUSE;
                }
                Err(error) => {
                    tracing::debug!(shard = %self.member.shard, %error, "no leader to follow; trying again")
                }
            }

            if self.log.follower().size() > before {
                retry = RETRY;
            }
            if self.faults.hint.is_some() {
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
            shard: self.member.shard,
            role: self.member.seat.role,
            slot: self.member.seat.slot,
            log_size: self.log.follower().size(),
        };

        let approver = self.member.approver.clone();
        let (link, sender, receiver) = approver
            .vaults
            .open_stream(attend, self.faults.hint.take())
            .await?;
        let mut connection = LeaderConnection::new(&self.member, &mut self.log, link);
        self.duties.hand_over(connection.log());
        connection.name_voters();
        connection.sign_continuation(&mut self.continues).await?;

        let ended = self
            .duties
            .serve(&mut connection, &mut self.faults, sender, receiver)
            .await;

        // Record the latest cosigned tree now, so that a fork or the next leader's log is checked
        // against it.
        connection.record_agreed_tree();
        ended
    }

    /// Returns the folded log.
    pub(crate) fn log(&self) -> &LogFollower {
        self.log.follower()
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
