//! The state of one connection to a leader. It borrows the folded log, and the duties read the log
//! through it. While the connection lasts, only this file changes the log.

use std::time::Duration;

use bailiwick_api::approver::{Answer, NameVoters};
use bailiwick_calls::calls;
use bailiwick_daemon::clock;
use bailiwick_daemon::exposition::JurisdictionGauge;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_envelope::retraction::RetractionState;
use bailiwick_release_checks::checks::{
    CheckpointRefusal, CommitteesCheckpoint, CosignedCheckpoint, SignedRetractions,
};
use bailiwick_release_checks::{
    CosignError, ForkEvidence, LogFollower, LogSizes, PersistedFollower, VouchedCheckpoint,
};
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_transport::StreamSender;
use bailiwick_types::codec;
use tokio::time::Instant;

use super::connections::{Link, LinkError};
use super::jurisdiction_follower::{FollowerError, WAITING_SESSIONS, run_blocking_in_place};
use super::member::Member;
use super::signers::RosterAttempt;
use crate::keys::certificates::Certificates;
use crate::keys::sessions::acknowledge_session;
use crate::orders::assessment::Orders;
use crate::release::checks::{StepError, refusal_error};
use crate::release::releases::{PostedIntents, Releases};

/// The longest delay before a cosigned tree is recorded while the log is being followed. See
/// [`LeaderConnection::record_agreed_tree`].
const MAX_AGREED_TREE_DELAY: Duration = Duration::from_secs(1);

/// One connection to a leader. One leader's checkpoints say nothing about the next leader's log, so
/// this state is dropped with the connection.
pub(crate) struct LeaderConnection<'a> {
    pub(super) member: &'a Member,
    log: &'a mut PersistedFollower,
    pub(crate) link: Link,
    /// The latest checkpoint that the leader has sent as cosigned. It is not verified yet.
    cosigned: Option<SignedCheckpoint>,
    /// The time since which a checkpoint that both committees cosigned has been waiting for this
    /// approver to record it. After a fork, the approver accepts only a log that leads to the last
    /// recorded checkpoint.
    unrecorded_since: Option<Instant>,
    /// The number of the last key certificate up to which all certificates have been fetched from
    /// the current leader and found in the folded log.
    pub(crate) certificates_read: u32,
    /// The sessions whose key certificate is not in the folded log yet.
    waiting: Vec<SessionHeader>,
    /// The release intents that are being sent to the current leader.
    pub(crate) posted: PostedIntents,
    /// The last attempt to send the current leader this approver's signed list of the keys that it
    /// wants in the root.
    pub(super) roster_attempt: RosterAttempt,
}

impl<'a> LeaderConnection<'a> {
    pub(crate) fn new(member: &'a Member, log: &'a mut PersistedFollower, link: Link) -> Self {
        Self {
            member,
            log,
            link,
            cosigned: None,
            unrecorded_since: None,
            certificates_read: 0,
            waiting: Vec::new(),
            posted: PostedIntents::new(),
            roster_attempt: RosterAttempt::default(),
        }
    }

    /// Returns this approver's own folded log.
    pub(crate) fn log(&self) -> &LogFollower {
        self.log.follower()
    }

    /// Fetches the retractions that the log has announced. A leader that withholds one only makes
    /// its own lists of records look wrong.
    pub(crate) async fn read_retractions(&self) -> Result<SignedRetractions, LinkError> {
        let mut shown: Vec<RetractionState> = Vec::new();
        // Each retraction has at least one marker, so a leader cannot keep this loop going.
        while shown.len() < self.log().retraction_markers().len() {
            let after = shown.last().map(|last| last.retraction.id());
            let read = (self.member.shard, after);
            let page = self.link.call(calls::READ_RETRACTIONS, &read).await?;
            if page.is_empty() {
                break;
            }
            shown.extend(page);
        }
        Ok(SignedRetractions::verify(shown, &self.member.trust))
    }

    /// Returns that log with the proof that it is on disk.
    pub(crate) fn persisted_log(&self) -> &PersistedFollower {
        self.log
    }

    /// Returns the latest checkpoint that the leader has sent as cosigned. The caller must verify
    /// it.
    pub(crate) fn cosigned(&self) -> Option<&SignedCheckpoint> {
        self.cosigned.as_ref()
    }

    /// Returns since when a cosigned checkpoint has been waiting to be recorded.
    pub(super) fn unrecorded_since(&self) -> Option<Instant> {
        self.unrecorded_since
    }

    /// Tells the leader which voters this approver trusts, so that a leader that is not among them
    /// can hand over its leadership.
    pub(super) fn name_voters(&self) {
        let voters = self.member.trust.voters().iter().filter_map(|voter| {
            let key = IdentityKey(voter.public_key().to_bytes());
            Some((voter.name().parse().ok()?, key))
        });
        let message = NameVoters {
            shard: self.member.shard,
            role: self.member.seat.role,
            slot: self.member.seat.slot,
            voters: voters.collect(),
        };
        self.link.notify_leader(calls::NAME_VOTERS, &message);
    }

    /// Folds the new leaves, writes the result to disk, and only then cosigns the checkpoint.
    pub(super) async fn fold_and_cosign(
        &mut self,
        certificates: &Certificates,
        orders: &mut Orders,
        releases: &mut Releases,
        note: &str,
        leaves: Vec<OpenedLeaf>,
        sender: &mut StreamSender,
    ) -> Result<(), FollowerError> {
        let signed = SignedCheckpoint::parse(note).map_err(|_| LinkError::Malformed)?;
        let advanced = VouchedCheckpoint::verify(signed, &self.member.trust, self.link.node_name())
            .and_then(|vouched| self.log().advance(&leaves, &vouched, clock::now()))
            .map_err(|error| match ForkEvidence::from_error(&error) {
                Some(evidence) => FollowerError::Fork(Box::new(evidence)),
                None => FollowerError::Follow(Box::new(error)),
            })?;
        let approved = releases.newly_approved_requests(certificates, &advanced, &leaves);

        // Ask now, so that the vaults prepare their answers while the disk writes.
        releases.request_inputs(self, approved);
        let keystore = &self.member.approver.keystore;
        let jurisdiction = self.member.shard.jurisdiction;
        *self.log = run_blocking_in_place(|| {
            advanced.persist_with(|follower| keystore.persist_step(jurisdiction, follower, &leaves))
        })??;
        releases.note_taken_back(self.log(), &leaves);
        orders.forget_ended(self.log());
        orders.note_overtaken(self.log(), &leaves);

        self.member
            .approver
            .publish_followed_log(jurisdiction, self.log());

        let keys = self.member.approver.keys.lock().await;
        let signature = self.member.trust.cosign(self.log, &keys, clock::now());
        drop(keys);

        let size = self.log().size();
        self.member
            .approver
            .metrics
            .followed
            .set(jurisdiction, size);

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
        self.member.approver.metrics.cosigned.inc();

        Ok(())
    }

    /// Records the latest tree that both committees have cosigned. After a fork, the log that is
    /// folded again must lead to that tree.
    ///
    /// This is not done as soon as a checkpoint arrives, because a release may be waiting for this
    /// approver. A release verifies and records its own checkpoint anyway. This function covers
    /// checkpoints that no release has used within [`MAX_AGREED_TREE_DELAY`].
    pub(super) fn record_agreed_tree(&mut self) {
        if self.unrecorded_since.take().is_none() {
            return;
        }
        let follower = self.log();
        let agreed_size = follower.agreed().map_or(0, |(size, _)| size);
        let is_later = |signed: &&SignedCheckpoint| signed.checkpoint().size > agreed_size;
        let Some(signed) = self.cosigned.as_ref().filter(is_later) else {
            return;
        };
        let agreed =
            CommitteesCheckpoint::verify(signed, &self.member.trust, follower, clock::now());
        if let Ok(agreed) = agreed {
            self.log.agree(&agreed);
        }
    }

    /// Returns the sizes of the folded and the cosigned log. Both matter, because the checks use
    /// the cosigned tree but also read the leaves folded since.
    pub(crate) fn log_sizes(&self) -> LogSizes {
        LogSizes {
            folded: self.log().size(),
            cosigned: self
                .cosigned
                .as_ref()
                .map_or(0, |signed| signed.checkpoint().size),
        }
    }

    /// Returns the latest checkpoint, if other approvers have cosigned it within the last minutes.
    pub(crate) fn fresh_checkpoint(&self) -> Result<Option<CommitteesCheckpoint>, FollowerError> {
        let Some(signed) = &self.cosigned else {
            return Ok(None);
        };
        match self.committees_checkpoint(signed) {
            Ok(checkpoint) => Ok(Some(checkpoint)),
            Err(StepError::Follower(error)) => Err(error),
            Err(_) => Ok(None),
        }
    }

    /// Verifies that enough approvers have cosigned a checkpoint. If the leader signed it and it
    /// contradicts the folded log, it is reported as a fork, regardless of its cosignatures.
    pub(crate) fn verify_cosigned_checkpoint(
        &self,
        signed: &SignedCheckpoint,
    ) -> Result<CosignedCheckpoint, StepError> {
        let follower = self.log();
        let verified =
            CosignedCheckpoint::verify(signed, &self.member.trust, follower, clock::now());
        self.or_fork(signed, verified)
    }

    /// Verifies a checkpoint's cosignatures from both committees, without requiring those of
    /// outside witnesses. That is enough to activate the keys.
    fn committees_checkpoint(
        &self,
        signed: &SignedCheckpoint,
    ) -> Result<CommitteesCheckpoint, StepError> {
        let follower = self.log();
        let verified =
            CommitteesCheckpoint::verify(signed, &self.member.trust, follower, clock::now());
        self.or_fork(signed, verified)
    }

    fn or_fork<Checkpoint>(
        &self,
        signed: &SignedCheckpoint,
        verified: Result<Checkpoint, CheckpointRefusal>,
    ) -> Result<Checkpoint, StepError> {
        let follower = self.log();
        let vouched =
            || VouchedCheckpoint::verify(signed.clone(), &self.member.trust, self.link.node_name());
        match verified {
            Err(CheckpointRefusal::Fork { .. }) if vouched().is_ok() => Err(StepError::Follower(
                FollowerError::Fork(Box::new(ForkEvidence {
                    offered: signed.clone(),
                    folded: follower.last_checkpoint().cloned(),
                    others: Vec::new(),
                })),
            )),
            other => other.map_err(refusal_error),
        }
    }

    /// Acknowledges the waiting sessions whose key certificate is verified and logged. The others
    /// keep waiting.
    pub(super) async fn acknowledge_waiting(
        &mut self,
        certificates: &mut Certificates,
    ) -> Result<(), FollowerError> {
        if !certificates.are_keys_active() {
            return Ok(());
        }

        for header in std::mem::take(&mut self.waiting) {
            match certificates
                .certificate_for_period(self, &header.body.kid)
                .await?
            {
                Some(certificate) => {
                    let approver = &self.member.approver;
                    let trust = &self.member.trust;
                    acknowledge_session(
                        approver,
                        trust,
                        self.member.shard,
                        &self.link,
                        header,
                        &certificate,
                    )
                    .await?;
                }
                None => self.waiting.push(header),
            }
        }

        Ok(())
    }

    /// Queues sessions that the leader wants acknowledged.
    pub(super) fn note_sessions(&mut self, headers: Vec<SessionHeader>) {
        self.waiting.extend(headers);
        self.waiting.truncate(WAITING_SESSIONS);
    }

    /// Keeps a checkpoint that, according to the leader, others have cosigned.
    pub(super) fn note_cosigned(&mut self, note: &str) {
        self.cosigned = SignedCheckpoint::parse(note).ok();
        self.unrecorded_since.get_or_insert_with(Instant::now);
    }

    /// Records the tree on which a release rests.
    pub(crate) fn agree(&mut self, checkpoint: &CosignedCheckpoint) {
        self.log.agree(&CommitteesCheckpoint::from(checkpoint));
        self.unrecorded_since = None;
    }
}

/// Completes when a cosigned tree has remained unrecorded for [`MAX_AGREED_TREE_DELAY`], counted
/// from `unnoted`. Never completes if `unnoted` is `None`.
pub(super) async fn record_overdue(unnoted: Option<Instant>) {
    match unnoted {
        Some(since) => tokio::time::sleep_until(since + MAX_AGREED_TREE_DELAY).await,
        None => std::future::pending().await,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Every other event in the follower's loop restarts this wait, so the deadline must not move.
    #[tokio::test]
    async fn busy_stream_does_not_postpone_recording_a_cosigned_tree() {
        let moment = Duration::from_millis(5);
        let start_recording = |since| tokio::time::timeout(moment, record_overdue(since));
        let left = moment * 4;
        let since = Instant::now() + left - MAX_AGREED_TREE_DELAY;
        while start_recording(Some(since)).await.is_err() {}
        assert!(since.elapsed() >= MAX_AGREED_TREE_DELAY);
        assert!(start_recording(None).await.is_err());
    }
}
