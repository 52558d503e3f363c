//! Destroys an approver's private keys when they are due (docs/explanation/cryptography.md section
//! 11). The log must say that a key period is due, and a second voter must have closed the period
//! in the same way. The approver then logs its intent, destroys the keys, and attests that it has
//! done so.
//!
//! Each step is derived from the log and the disk, so an interrupted step is simply repeated.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::cluster::Accepted;
use bailiwick_api::erasure::{ConfirmClosing, RecordErasure};
use bailiwick_calls::calls;
use bailiwick_daemon::exposition::JurisdictionGauge;
use bailiwick_envelope::certificate::{VerifiedCertificate, kid};
use bailiwick_envelope::closing::PeriodClosed;
use bailiwick_envelope::erasure::{EraseDecision, ErasureStep};
use bailiwick_envelope::schedule::DAY;
use bailiwick_release_checks::checks::{ClosingRefusal, CommitteesCheckpoint, ConfirmedClosing};
use bailiwick_release_checks::{
    DestroyedSecret, ErasureAction, KeyLifecycle, LogFollower, MemberKeys, OwnErasures,
    UnverifiedKeys,
};
use bailiwick_types::{CertificateId, Jurisdiction, KeyId, Timestamp};
use tokio::time::Instant;

use super::certificates::Certificates;
use super::hold_store::CapsuleSetId;
use super::holds::CAPSULES_AGAIN;
use super::keystore::KeystoreError;
use crate::Approver;
use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::{
    FollowerError, run_blocking_in_background, tolerate_refusal,
};
use crate::follow::leader_connection::LeaderConnection;
use crate::follow::member::Member;
use crate::release::releases::Releases;

/// The delay before asking again, after no other voter confirmed that a key period's keys may be
/// destroyed.
pub(crate) const CONFIRM_AGAIN: Duration = Duration::from_secs(5);
/// How long an approver may postpone destroying a period's keys while it tries to make its own
/// capsules of the held records.
const MAX_CAPSULE_WAIT: Duration = Duration::from_mins(15);
/// The delay before searching again for the certificate of a key period that was not in the key
/// store.
const LOOK_AGAIN: Duration = Duration::from_mins(10);

/// The in-memory state of key destruction. It avoids repeating lookups, attempts and warnings.
#[derive(Default)]
pub(super) struct ErasureProgress {
    /// The certificates for which this approver has or had keys.
    own_certificates: BTreeMap<CertificateId, VerifiedCertificate>,
    /// The key periods for which this approver has no certificate, with the time of the last
    /// search.
    foreign: BTreeMap<KeyId, Instant>,
    /// The reason last reported for keeping each due period's keys.
    reported: BTreeMap<KeyId, EraseDecision>,
    /// The time of the last attempt to make capsules, for each hold and key period.
    capsules: BTreeMap<CapsuleSetId, Instant>,
    /// The time since which each period's keys have been kept only so that this approver can add
    /// its own capsules.
    kept_for_coverage_since: BTreeMap<KeyId, Instant>,
    /// The last time that no other voter confirmed the log's list of the holds and requests that
    /// still need a due key period.
    unconfirmed: Option<Instant>,
    /// The destroyed periods whose key another certificate still has, each with that one's period.
    kept_by_twin: BTreeMap<KeyId, KeyId>,
    /// The log time of the next check for keys that decrypt old orders and can be destroyed.
    documents: Timestamp,
    /// The due key periods that wait for their next step, each at most once.
    queue: VecDeque<KeyId>,
    /// When a lasting period was not confirmed. This counts as `unconfirmed` once the queue is
    /// empty.
    postponed: Option<Instant>,
}

impl ErasureProgress {
    /// Returns whether the approver recently tried to make capsules for this hold and key period,
    /// successfully or not.
    pub(super) fn has_tried(&self, place: CapsuleSetId) -> bool {
        self.capsules
            .get(&place)
            .is_some_and(|last| last.elapsed() < CAPSULES_AGAIN)
    }

    /// Returns whether the destruction of a key period's keys may still wait for this approver to
    /// make capsules of the held records. The wait is limited, because making them may never
    /// succeed.
    fn may_wait(&mut self, kid: KeyId) -> bool {
        self.kept_for_coverage_since
            .entry(kid)
            .or_insert_with(Instant::now)
            .elapsed()
            < MAX_CAPSULE_WAIT
    }

    /// Records an attempt to make capsules for this hold and key period.
    pub(super) fn note_try(&mut self, place: CapsuleSetId) {
        self.capsules.insert(place, Instant::now());
    }
}

impl Approver {
    /// Loads a jurisdiction's keys from disk. They cannot be used until they have been checked
    /// against the log.
    ///
    /// # Errors
    /// [`KeystoreError`] when they cannot be read or unwrapped.
    pub(crate) async fn resting_keys(
        &self,
        jurisdiction: Jurisdiction,
    ) -> Result<UnverifiedKeys, KeystoreError> {
        let mut keys = self.keys.lock().await.without_keys();
        self.keystore.load(jurisdiction, &mut keys)?;
        Ok(UnverifiedKeys::new(keys))
    }

    /// Destroys a period's key on the disk, and then in memory.
    fn destroy_period_key(
        &self,
        keys: &mut MemberKeys,
        jurisdiction: Jurisdiction,
        kid: KeyId,
    ) -> Result<(), KeystoreError> {
        self.keystore.destroy_period_key(jurisdiction, kid)?;
        if keys.erase(jurisdiction, kid) {
            self.metrics.keys_erased.inc();
        }
        Ok(())
    }

    /// Destroys this approver's keys for those periods of a key certificate that were already
    /// erased. Such keys come back when the certificate's keys are loaded from a backup made before
    /// it was signed.
    pub(super) fn erase_again(
        &self,
        keys: &mut MemberKeys,
        certificate: &VerifiedCertificate,
        lifecycle: &KeyLifecycle,
        attested: &OwnErasures,
    ) -> Result<(), KeystoreError> {
        let is_erased = |kid: &KeyId| lifecycle.erased_at(*kid).is_some() || attested.contains(kid);
        let erased = (0..certificate.body().periods.len())
            .filter_map(|period| certificate.kid(period))
            .filter(is_erased);
        for kid in erased {
            self.destroy_period_key(keys, certificate.body().jurisdiction, kid)?;
        }
        Ok(())
    }
}

/// Destroys the due keys and capsules of one jurisdiction.
pub(crate) struct Erasures {
    pub(super) member: Arc<Member>,
    pub(super) progress: ErasureProgress,
}

impl Erasures {
    pub(crate) fn new(member: Arc<Member>) -> Self {
        Self {
            member,
            progress: ErasureProgress::default(),
        }
    }

    /// Returns whether a due key period waits for its next step.
    pub(crate) fn has_queued(&self) -> bool {
        !self.progress.queue.is_empty()
    }

    /// Returns whether a destruction is waiting for another voter's confirmation.
    pub(crate) fn are_unconfirmed(&self) -> bool {
        self.progress.unconfirmed.is_some()
    }

    /// Advances the destruction of the first queued key period by one step. The caller reads the
    /// leader's stream between two periods, so that many due periods do not hold up new sessions.
    pub(crate) async fn advance_next_erasure(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
        releases: &mut Releases,
    ) -> Result<(), FollowerError> {
        let next = self.progress.queue.pop_front();
        let follower = connection.log();
        let closed = follower
            .key_lifecycle()
            .due_periods()
            .find(|closed| Some(closed.kid) == next)
            .cloned();

        if let Some(closed) = closed
            && follower.facts().freeze().is_none()
            && self.member.approver.accepts_decisions()
            && let Some(checkpoint) = connection.fresh_checkpoint()?
            && let Some(certificate) = self
                .own_certificate(connection, certificates, closed.kid)
                .await?
        {
            self.advance_erasure(connection, releases, &checkpoint, &certificate, &closed)
                .await?;

            // A lasting period that was closed too early stays unconfirmed for years, and must not
            // hold up the periods behind it.
            if certificate.body().is_lasting() {
                let progress = &mut self.progress;
                progress.postponed = progress.unconfirmed.take().or(progress.postponed);
            }
        }

        let progress = &mut self.progress;
        if progress.queue.is_empty() {
            progress.unconfirmed = progress.unconfirmed.or(progress.postponed.take());
        }

        Ok(())
    }

    /// Queues the next step in the destruction of every due key period. This needs a checkpoint
    /// that other approvers have cosigned, and does nothing while the jurisdiction is frozen.
    pub(crate) async fn advance_erasures(
        &mut self,
        connection: &LeaderConnection<'_>,
        certificates: &Certificates,
        releases: &mut Releases,
    ) -> Result<(), FollowerError> {
        if !certificates.are_keys_active() {
            return Ok(());
        }

        // Update the metrics here too, because certificates also expire through the passing of time
        // alone.
        certificates.report_thresholds(connection.log());

        let follower = connection.log();
        let frozen = follower.facts().freeze().is_some();
        let due: Vec<PeriodClosed> = follower.key_lifecycle().due_periods().cloned().collect();
        if !frozen {
            self.erase_document_keys(connection.log()).await?;
        }

        let is_recent = |time: Instant| time.elapsed() < CONFIRM_AGAIN;
        let is_too_soon = self.progress.unconfirmed.is_some_and(is_recent);
        let capsules = self
            .member
            .approver
            .keystore
            .list_stored_capsules(self.member.shard.jurisdiction)?;
        let has_work = !due.is_empty() || !capsules.is_empty();

        if has_work
            && !frozen
            && !is_too_soon
            // A removed person may have ended a hold.
            && self.member.approver.accepts_decisions()
            && let Some(checkpoint) = connection.fresh_checkpoint()?
        {
            self.progress.unconfirmed = None;
            for closed in &due {
                if !self.progress.queue.contains(&closed.kid) {
                    self.progress.queue.push_back(closed.kid);
                }
            }

            self.destroy_ended(connection, releases, &checkpoint, &capsules)
                .await?;
        }

        let keys = self.member.approver.keys.lock().await;
        let with_keys = due
            .iter()
            .filter(|closed| keys.has_period_key(self.member.shard.jurisdiction, closed.kid))
            .count();
        drop(keys);

        let keys_due = &self.member.approver.metrics.keys_due;
        keys_due.set(self.member.shard.jurisdiction, with_keys);
        Ok(())
    }

    /// Destroys the keys that decrypt orders which can no longer lead to a release. Otherwise this
    /// approver's disk alone would reveal the accounts that those orders name.
    async fn erase_document_keys(&mut self, follower: &LogFollower) -> Result<(), FollowerError> {
        let now = follower.log_time();
        if now < self.progress.documents {
            return Ok(());
        }

        let approver = self.member.approver.clone();
        let shard = self.member.shard;
        self.progress.documents = run_blocking_in_background(move || {
            let jurisdiction = shard.jurisdiction;
            approver.keystore.destroy_settled_documents(jurisdiction, now, |certificate| {
                let mut keys = approver.keys.blocking_lock();
                if keys.erase_documents(jurisdiction, certificate) {
                    tracing::info!(%shard, %certificate, "destroyed the key that opens this certificate's orders");
                }
            })
        })
        .await??;

        Ok(())
    }

    /// Returns the certificate of a key period, if this approver's key store has or had its keys.
    /// An approver that lost its data folder therefore attests nothing. The certificates that a
    /// vault shows do not decide this.
    async fn own_certificate(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
        kid: KeyId,
    ) -> Result<Option<VerifiedCertificate>, FollowerError> {
        let mut own_certificates = self.progress.own_certificates.values();
        if let Some(certificate) =
            own_certificates.find(|certificate| certificate.period_of(&kid).is_some())
        {
            return Ok(Some(certificate.clone()));
        }

        let is_recent = |time: &Instant| time.elapsed() < LOOK_AGAIN;
        if self.progress.foreign.get(&kid).is_some_and(is_recent) {
            return Ok(None);
        }

        let approver = self.member.approver.clone();
        let keystore = &approver.keystore;
        let jurisdiction = self.member.shard.jurisdiction;
        let mut stored = keystore.certificate_for_period(jurisdiction, kid)?;

        // A restored backup may still have the keys as a draft. Fetching the certificate adopts
        // them.
        if stored.is_none()
            && certificates
                .certificate_for_period(connection, &kid)
                .await?
                .is_some()
        {
            stored = keystore.certificate_for_period(jurisdiction, kid)?;
        }

        // If the vaults withhold the certificate, its keys must still not outlive its periods.
        if stored.is_none() {
            let lifecycle = connection.log().key_lifecycle();
            keystore.destroy_unadopted_keys(jurisdiction, |kid| {
                let closing = lifecycle.closing(kid);
                closing.is_some_and(|(_, closed)| closed.holds.is_empty() && closed.others == 0)
            })?;
        }

        let checked = stored.map(|stored| self.member.trust.verify_certificate(stored));
        let verified = checked.transpose().unwrap_or_else(|error| {
            tracing::error!(
                shard = %self.member.shard,
                period = %kid,
                %error,
                "alarm: keys are due for destruction, but the trust file does not accept their \
                 certificate"
            );

            None
        });

        match &verified {
            Some(certificate) => drop(
                self.progress
                    .own_certificates
                    .insert(certificate.id(), certificate.clone()),
            ),
            None => drop(self.progress.foreign.insert(kid, Instant::now())),
        }

        Ok(verified)
    }

    async fn advance_erasure(
        &mut self,
        connection: &LeaderConnection<'_>,
        releases: &mut Releases,
        checkpoint: &CommitteesCheckpoint,
        certificate: &VerifiedCertificate,
        closed: &PeriodClosed,
    ) -> Result<(), FollowerError> {
        let jurisdiction = self.member.shard.jurisdiction;
        let kid = closed.kid;
        let approver = self.member.approver.clone();
        if let Some(twin) = self.progress.kept_by_twin.get(&kid).copied()
            && approver
                .keys
                .lock()
                .await
                .has_period_key(jurisdiction, twin)
        {
            return Ok(());
        }

        let follower = connection.log();
        let grace = DAY * u32::from(approver.config.grace_days);
        let lifecycle = follower.key_lifecycle();
        let log_time = follower.log_time();
        let decision = lifecycle.decide_erasure(certificate, closed, grace, log_time);

        let is_begun = lifecycle.erased_at(kid).is_some();
        if let Some(decision) = decision.filter(|decision| !decision.erases() && !is_begun) {
            if self.progress.reported.insert(kid, decision) != Some(decision) {
                tracing::warn!(
                    shard = %self.member.shard,
                    period = %kid,
                    ?decision,
                    "alarm: keys are due for destruction, but a hold or an open request still \
                     needs them"
                );
            }

            return self
                .keep_capsules(connection, checkpoint, certificate, closed)
                .await;
        }

        if !is_begun && self.lacks_capsules(connection.log(), closed) {
            if let Some(decision) = decision
                && self.progress.reported.insert(kid, decision) != Some(decision)
            {
                tracing::warn!(
                    shard = %self.member.shard,
                    period = %kid,
                    "capsules that this member stated to keep are missing from its disk: its keys \
                     are kept until the capsules are made again"
                );
            }

            return self
                .keep_capsules(connection, checkpoint, certificate, closed)
                .await;
        }

        // The grace time is over, and only a bare quorum has capsules. If this approver can still
        // make its own, it does so before it destroys the keys.
        let thin = matches!(decision, Some(EraseDecision::EraseWithAlarm(_)));
        if thin
            && !is_begun
            && self.progress.may_wait(kid)
            && self.could_keep(connection.log(), closed)
        {
            return self
                .keep_capsules(connection, checkpoint, certificate, closed)
                .await;
        }

        let Some(confirmed) = self.confirm_closing(connection, checkpoint, kid).await else {
            return Ok(());
        };

        if certificate.body().is_lasting()
            && !self
                .is_empty_in_partitions(connection.log(), &confirmed)
                .await
        {
            return Ok(());
        }

        loop {
            let mut keys = approver.keys.lock().await;
            let lifecycle = connection.log().key_lifecycle();
            match keys.next_erasure(
                certificate,
                &confirmed,
                lifecycle,
                &self.member.trust,
                (grace, log_time),
            )? {
                ErasureAction::Destroy => {
                    releases.drop_opened_parts(DestroyedSecret::Period(kid));
                    approver.destroy_period_key(&mut keys, jurisdiction, kid)?;
                    tracing::info!(shard = %self.member.shard, period = %kid, "destroyed the period's private key");

                    if thin {
                        approver.metrics.capsules_thin.inc();
                        tracing::warn!(
                            shard = %self.member.shard,
                            period = %kid,
                            ?decision,
                            "alarm: only just enough members keep capsules of the period's held \
                             records: if one more is lost, they cannot be opened"
                        );
                    }
                }
                ErasureAction::Announce(intent) => {
                    drop(keys);
                    return self
                        .post_erasure_step(&connection.link, ErasureStep::Intent(intent))
                        .await;
                }
                ErasureAction::Attest(attestation) => {
                    // Destroy again, because an interrupted destruction may have left part of the
                    // key on disk, although it is no longer loaded.
                    approver.destroy_period_key(&mut keys, jurisdiction, kid)?;

                    // The attestation would be false while another certificate has the same key.
                    let twins = self.twin_periods(certificate, kid)?;
                    if let Some(twin) = twins
                        .into_iter()
                        .find(|twin| keys.has_period_key(jurisdiction, *twin))
                    {
                        self.progress.kept_by_twin.insert(kid, twin);
                        return Ok(());
                    }

                    drop(keys);
                    return self
                        .post_erasure_step(&connection.link, ErasureStep::Erased(attestation))
                        .await;
                }
                ErasureAction::Wait(_) => return Ok(()),
            }
        }
    }

    /// Asks a voter other than the leader to confirm the log's list of the holds and requests that
    /// still need a due key period. If this returns `None`, the period's keys must be kept.
    pub(super) async fn confirm_closing(
        &mut self,
        connection: &LeaderConnection<'_>,
        checkpoint: &CommitteesCheckpoint,
        kid: KeyId,
    ) -> Option<ConfirmedClosing> {
        if self.progress.unconfirmed.is_some() {
            return None;
        }

        let approver = self.member.approver.clone();
        let leader = connection.link.node_name();
        let query = ConfirmClosing {
            shard: self.member.shard,
            kid,
            size: connection.log().size(),
        };
        let answers = self
            .member
            .voters
            .ask_closing(&approver, &self.member.trust, leader, query)
            .await;

        let lifecycle = connection.log().key_lifecycle();
        let about = (kid, self.member.seat);
        match ConfirmedClosing::verify(
            checkpoint,
            lifecycle,
            about,
            &answers,
            leader,
            &self.member.trust,
        ) {
            Ok(confirmed) => Some(confirmed),
            // The leaf that declares the key period due is not under a cosigned checkpoint yet. The
            // next one will cover it.
            Err(ClosingRefusal::NotLogged(_)) => None,
            Err(refusal) => {
                tracing::warn!(
                    shard = %self.member.shard,
                    period = %kid,
                    %refusal,
                    "keys are due for destruction, but are kept: no other voter confirms that \
                     nothing needs them"
                );
                self.progress.unconfirmed = Some(Instant::now());

                None
            }
        }
    }

    /// Returns whether two voters of each further partition with phone numbers confirm that a
    /// lasting period has no records left there.
    async fn is_empty_in_partitions(
        &mut self,
        follower: &LogFollower,
        confirmed: &ConfirmedClosing,
    ) -> bool {
        let kid = confirmed.closed().kid;
        for partition in 1..follower.partitions().layout().first() {
            let shard = self.member.partition_shard(partition);
            let query = ConfirmClosing {
                shard,
                kid,
                size: 0,
            };

            let approver = &self.member.approver;
            let answers = self
                .member
                .voters
                .ask_closing(approver, &self.member.trust, &approver.config.name, query)
                .await;
            if let Err(refusal) = confirmed.check_partition_is_empty(&answers, &self.member.trust) {
                tracing::warn!(
                    %shard,
                    period = %kid,
                    %refusal,
                    "keys are due for destruction, but are kept: a partition may still have \
                     phone numbers under them"
                );
                self.progress.unconfirmed = Some(Instant::now());
                return false;
            }
        }

        true
    }

    pub(super) async fn post_erasure_step(
        &self,
        link: &Link,
        step: ErasureStep,
    ) -> Result<(), FollowerError> {
        let member = &self.member;
        let message = RecordErasure {
            shard: member.shard,
            step,
        };
        let posted: Result<Accepted, LinkError> = link.call(calls::RECORD_ERASURE, &message).await;
        tolerate_refusal(member.shard, "a step of an erasure", posted.map(|_| ()))
    }

    /// Returns the ids under which other certificates have the same key as this period.
    fn twin_periods(
        &self,
        certificate: &VerifiedCertificate,
        period: KeyId,
    ) -> Result<Vec<KeyId>, KeystoreError> {
        let body = &certificate.certificate().body;
        let own = body
            .committee(self.member.seat.role)
            .member(self.member.seat.slot);
        let (Some(own), Some(index)) = (own, certificate.period_of(&period)) else {
            return Ok(Vec::new());
        };
        let twins = self.member.approver.keystore.twins(body, &own.documents)?;
        // A certificate has at most 40 periods.
        Ok(twins.iter().map(|twin| kid(twin, index as u16)).collect())
    }
}
