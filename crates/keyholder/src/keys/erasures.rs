//! Destroys an approver's private keys when they are due (docs/explanation/cryptography.md section 11). The log
//! must say that a key period is due, and a second voter must have closed the period in the same
//! way. The approver then logs its intent, destroys the keys, and attests that it has done so.
//!
//! Keys loaded from disk are not used until they have been compared with the log, folded up to a
//! checkpoint that other approvers cosigned within the last minutes. Restoring a backup therefore
//! does not bring back destroyed keys.
//!
//! Each step is derived from the log and the disk, so an interrupted step is simply repeated.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use bailiwick_api::cluster::Accepted;
use bailiwick_api::erasure::{ConfirmClosing, ErasurePage, ReadErasures, RecordErasure};
use bailiwick_calls::calls;
use bailiwick_daemon::exposition::JurisdictionGauge;
use bailiwick_disclosure::checks::{ClosingRefusal, CommitteesCheckpoint, ConfirmedClosing};
use bailiwick_disclosure::{
    DestroyedSecret, ErasureAction, ErasureError, KeyLifecycle, MemberKeys, OwnErasures,
    UnverifiedKeys,
};
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::closing::PeriodClosed;
use bailiwick_envelope::erasure::{EraseDecision, ErasureAttestation, ErasureStep};
use bailiwick_envelope::schedule::{DAY, Retention};
use bailiwick_types::limits::CERTIFICATE_PERIODS;
use bailiwick_types::{CertificateId, Jurisdiction, KeyId, Timestamp};
use tokio::time::Instant;

use super::hold_store::CapsuleSetId;
use super::holds::CAPSULES_AGAIN;
use super::keystore::KeystoreError;
use crate::Approver;
use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::{
    FollowerError, JurisdictionFollower, run_blocking_in_background, tolerate_refusal,
};
use crate::release::checks::StepError;

/// The delay before asking again, after no other voter confirmed that a key period's keys may be
/// destroyed.
pub(crate) const CONFIRM_AGAIN: Duration = Duration::from_secs(5);
/// How long an approver may postpone destroying a period's keys while it tries to make its own
/// capsules of the held records.
const MAX_CAPSULE_WAIT: Duration = Duration::from_secs(15 * 60);
/// The delay before searching again for the certificate of a key period that was not in the key
/// store.
const LOOK_AGAIN: Duration = Duration::from_secs(600);

/// The in-memory state of key destruction. It avoids repeating lookups, attempts and warnings.
#[derive(Default)]
pub(crate) struct ErasureProgress {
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
    /// When a lasting period was not confirmed. This counts as `unconfirmed` once the queue is empty.
    postponed: Option<Instant>,
}

impl ErasureProgress {
    /// Returns whether a due key period waits for its next step.
    pub(crate) fn has_queued(&self) -> bool {
        !self.queue.is_empty()
    }

    /// Returns whether a destruction is waiting for another voter's confirmation.
    pub(crate) fn are_unconfirmed(&self) -> bool {
        self.unconfirmed.is_some()
    }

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

impl JurisdictionFollower {
    /// Returns the retention in this approver's copy of the policy, or `None` if the policy sets
    /// none.
    pub(super) fn retention(&self) -> Result<Option<Retention>, ErasureError> {
        Ok(self
            .policies
            .get(self.shard.jurisdiction)
            .and_then(|policy| policy.statement().terms.retention)
            .map(|terms| Retention::of_terms(&terms))
            .transpose()?)
    }

    /// Activates the keys loaded from disk, and destroys again those that the log lists as erased.
    /// Does nothing until a recent cosigned checkpoint has been folded.
    pub(crate) async fn activate_keys(&mut self, link: &Link) -> Result<(), FollowerError> {
        let jurisdiction = self.shard.jurisdiction;
        let Some(member) = self.unverified_keys.as_ref().map(UnverifiedKeys::identity) else {
            return Ok(());
        };
        let Some(checkpoint) = self.fresh_checkpoint(link)? else {
            return Ok(());
        };
        self.attested_erasures = self.read_attestations(link, &member).await?;
        let Some(resting) = self.unverified_keys.take() else {
            return Ok(());
        };
        let keystore = &self.approver.keystore;
        let lifecycle = self.log.follower().key_lifecycle();
        let served = resting.serve(&checkpoint, lifecycle, &self.attested_erasures, |kid| {
            keystore
                .destroy_period_key(jurisdiction, kid)
                .map_err(FollowerError::Disk)
        });
        let (served, to_erase_again) = match served {
            Ok(served) => served,
            Err(error) => {
                self.unverified_keys = Some(self.approver.resting_keys(jurisdiction).await?);
                return Err(error);
            }
        };
        self.approver.keys.lock().await.resume(served);
        if !to_erase_again.is_empty() {
            self.approver
                .metrics
                .keys_erased
                .inc_by(to_erase_again.len() as u64);
            tracing::warn!(
                shard = %self.shard,
                periods = to_erase_again.len(),
                "keys of erased periods were there again, probably from a backup; they were \
                 destroyed again"
            );
        }
        self.acknowledge_waiting(link).await?;
        self.serve_partitions(link).await?;
        self.start_resupply(link).await?;
        self.assess_orders(link).await
    }

    /// Fetches from the vaults all the attestations that this approver has ever made. The followed
    /// log is not enough: it may continue an earlier log, and does not repeat the key periods that
    /// were finished there.
    async fn read_attestations(
        &self,
        link: &Link,
        member: &IdentityKey,
    ) -> Result<OwnErasures, FollowerError> {
        let mut own_erasures = OwnErasures::default();
        let mut after = 0;
        // The log names every certificate, but one more may have become valid since it was folded.
        let certificates = self.log.follower().facts().certificates().count() + 1;
        let mut periods = certificates * CERTIFICATE_PERIODS;
        loop {
            let read = ReadErasures {
                shard: self.shard,
                after,
            };
            let page: Result<ErasurePage, LinkError> = link.call(calls::READ_ERASURES, &read).await;
            let page = match page {
                Err(LinkError::NotServed) => return Ok(own_erasures),
                page => page?,
            };
            // Limit the pages. Otherwise a leader could send them endlessly, and the keys would
            // never be activated.
            periods = periods
                .checked_sub(page.periods.len().max(1))
                .ok_or(LinkError::Malformed)?;
            let attestations: Vec<ErasureAttestation> = page
                .periods
                .into_iter()
                .flat_map(|period| period.attested)
                .collect();
            own_erasures.append(OwnErasures::from_attestations(member, &attestations));
            match page.next {
                Some(next) if next > after => after = next,
                _ => return Ok(own_erasures),
            }
        }
    }

    /// Returns the latest checkpoint, if other approvers have cosigned it within the last minutes.
    pub(crate) fn fresh_checkpoint(
        &self,
        link: &Link,
    ) -> Result<Option<CommitteesCheckpoint>, FollowerError> {
        let Some(signed) = &self.cosigned else {
            return Ok(None);
        };
        match self.committees_checkpoint(link, signed) {
            Ok(checkpoint) => Ok(Some(checkpoint)),
            Err(StepError::Follower(error)) => Err(error),
            Err(_) => Ok(None),
        }
    }

    /// Advances the destruction of the first queued key period by one step. The caller reads the
    /// leader's stream between two periods, so that many due periods do not hold up new sessions.
    pub(crate) async fn advance_next_erasure(&mut self, link: &Link) -> Result<(), FollowerError> {
        let next = self.erasure_progress.queue.pop_front();
        let follower = self.log.follower();
        let closed = (follower.key_lifecycle().due_periods())
            .find(|closed| Some(closed.kid) == next)
            .cloned();
        if let Some(closed) = closed
            && follower.facts().freeze().is_none()
            && self.approver.accepts_decisions()
            && let Some(checkpoint) = self.fresh_checkpoint(link)?
            && let Some(certificate) = self.own_certificate(link, closed.kid).await?
        {
            self.advance_erasure(link, &checkpoint, &certificate, &closed)
                .await?;
            // A lasting period that was closed too early stays unconfirmed for years, and must not
            // hold up the periods behind it.
            if certificate.body().is_lasting() {
                let progress = &mut self.erasure_progress;
                progress.postponed = progress.unconfirmed.take().or(progress.postponed);
            }
        }
        let progress = &mut self.erasure_progress;
        if progress.queue.is_empty() {
            progress.unconfirmed = progress.unconfirmed.or(progress.postponed.take());
        }
        Ok(())
    }

    /// Queues the next step in the destruction of every due key period. This needs a checkpoint that
    /// other approvers have cosigned, and does nothing while the jurisdiction is frozen.
    pub(crate) async fn advance_erasures(&mut self, link: &Link) -> Result<(), FollowerError> {
        if self.unverified_keys.is_some() {
            return Ok(());
        }
        // Update the metrics here too, because certificates also expire through the passing of time
        // alone.
        self.report_thresholds();
        let follower = self.log.follower();
        let frozen = follower.facts().freeze().is_some();
        let due: Vec<PeriodClosed> = follower.key_lifecycle().due_periods().cloned().collect();
        if !frozen {
            self.erase_document_keys().await?;
        }
        let is_recent = |time: Instant| time.elapsed() < CONFIRM_AGAIN;
        let is_too_soon = self.erasure_progress.unconfirmed.is_some_and(is_recent);
        let capsules = self
            .approver
            .keystore
            .list_stored_capsules(self.shard.jurisdiction)?;
        let has_work = !due.is_empty() || !capsules.is_empty();
        if has_work
            && !frozen
            && !is_too_soon
            // A removed person may have ended a hold.
            && self.approver.accepts_decisions()
            && let Some(checkpoint) = self.fresh_checkpoint(link)?
        {
            self.erasure_progress.unconfirmed = None;
            for closed in &due {
                if !self.erasure_progress.queue.contains(&closed.kid) {
                    self.erasure_progress.queue.push_back(closed.kid);
                }
            }
            self.destroy_ended(link, &checkpoint, &capsules).await?;
        }
        let keys = self.approver.keys.lock().await;
        let with_keys = due
            .iter()
            .filter(|closed| keys.has_period_key(self.shard.jurisdiction, closed.kid))
            .count();
        drop(keys);
        let keys_due = &self.approver.metrics.keys_due;
        keys_due.set(self.shard.jurisdiction, with_keys);
        Ok(())
    }

    /// Destroys the keys that decrypt orders which can no longer lead to a release. Otherwise this
    /// approver's disk alone would reveal the accounts that those orders name.
    async fn erase_document_keys(&mut self) -> Result<(), FollowerError> {
        let now = self.log.follower().log_time();
        if now < self.erasure_progress.documents {
            return Ok(());
        }
        let approver = self.approver.clone();
        let shard = self.shard;
        self.erasure_progress.documents = run_blocking_in_background(move || {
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
        link: &Link,
        kid: KeyId,
    ) -> Result<Option<VerifiedCertificate>, FollowerError> {
        let mut own_certificates = self.erasure_progress.own_certificates.values();
        if let Some(certificate) =
            own_certificates.find(|certificate| certificate.period_of(&kid).is_some())
        {
            return Ok(Some(certificate.clone()));
        }
        let is_recent = |time: &Instant| time.elapsed() < LOOK_AGAIN;
        if self
            .erasure_progress
            .foreign
            .get(&kid)
            .is_some_and(is_recent)
        {
            return Ok(None);
        }
        let approver = self.approver.clone();
        let keystore = &approver.keystore;
        let jurisdiction = self.shard.jurisdiction;
        let mut stored = keystore.certificate_for_period(jurisdiction, kid)?;
        // A restored backup may still have the keys as a draft. Fetching the certificate adopts
        // them.
        if stored.is_none() && self.certificate_for_period(link, &kid).await?.is_some() {
            stored = keystore.certificate_for_period(jurisdiction, kid)?;
        }
        // If the vaults withhold the certificate, its keys must still not outlive its periods.
        if stored.is_none() {
            let lifecycle = self.log.follower().key_lifecycle();
            keystore.destroy_unadopted_keys(jurisdiction, |kid| {
                let closing = lifecycle.closing(kid);
                closing.is_some_and(|(_, closed)| closed.holds.is_empty() && closed.others == 0)
            })?;
        }
        let checked = stored.map(|stored| self.trust.verify_certificate(stored));
        let verified = checked.transpose().unwrap_or_else(|error| {
            tracing::error!(
                shard = %self.shard,
                period = %kid,
                %error,
                "alarm: keys are due for destruction, but the trust file does not accept their \
                 certificate"
            );
            None
        });
        match &verified {
            Some(certificate) => drop(
                self.erasure_progress
                    .own_certificates
                    .insert(certificate.id(), certificate.clone()),
            ),
            None => drop(self.erasure_progress.foreign.insert(kid, Instant::now())),
        }
        Ok(verified)
    }

    /// Updates the metric of each committee's effective threshold: the lowest number of members
    /// whose keys protect any record that can still be opened.
    pub(super) fn report_thresholds(&self) {
        let now = self.log.follower().log_time();
        // Count only certificates for which this approver still has private keys, because keys that
        // were destroyed early are no longer a risk. If the keys are locked, skip this update of
        // the metric and wait for the next one.
        let Ok(keys) = self.approver.keys.try_lock() else {
            return;
        };
        let jurisdiction = self.shard.jurisdiction;
        let readable = self.certificates.values().filter(|certificate| {
            certificate
                .body()
                .periods
                .iter()
                .enumerate()
                .any(|(number, period)| {
                    now < period.erase_by
                        && certificate
                            .kid(number)
                            .is_some_and(|kid| keys.has_period_key(jurisdiction, kid))
                })
        });
        let mut lowest = BTreeMap::new();
        for thresholds in readable.map(|certificate| self.trust.effective_thresholds(certificate)) {
            for of_role in thresholds.roles {
                let effective = lowest.entry(of_role.role).or_insert(of_role.effective);
                *effective = of_role.effective.min(*effective);
            }
        }
        let metrics = &self.approver.metrics;
        for (role, effective) in lowest {
            metrics.set_effective_threshold(self.shard.jurisdiction, role, effective);
        }
    }

    /// Returns whether this approver has ever held its slot in a certificate, and so may have keys
    /// for it.
    pub(super) async fn has_seat_in(&self, certificate: &VerifiedCertificate) -> bool {
        let identity = self.approver.keys.lock().await.identity();
        let seat = (self.seat.role, self.seat.slot);
        self.log
            .follower()
            .key_lifecycle()
            .has_sat(certificate, seat, &identity)
    }

    async fn advance_erasure(
        &mut self,
        link: &Link,
        checkpoint: &CommitteesCheckpoint,
        certificate: &VerifiedCertificate,
        closed: &PeriodClosed,
    ) -> Result<(), FollowerError> {
        let jurisdiction = self.shard.jurisdiction;
        let kid = closed.kid;
        let approver = self.approver.clone();
        if let Some(twin) = self.erasure_progress.kept_by_twin.get(&kid).copied()
            && approver
                .keys
                .lock()
                .await
                .has_period_key(jurisdiction, twin)
        {
            return Ok(());
        }
        let follower = self.log.follower();
        let grace = DAY * u32::from(approver.config.grace_days);
        let lifecycle = follower.key_lifecycle();
        let log_time = follower.log_time();
        let decision = lifecycle.decide_erasure(certificate, closed, grace, log_time);
        let is_begun = lifecycle.erased_at(kid).is_some();
        if let Some(decision) = decision.filter(|decision| !decision.erases() && !is_begun) {
            if self.erasure_progress.reported.insert(kid, decision) != Some(decision) {
                tracing::warn!(
                    shard = %self.shard,
                    period = %kid,
                    ?decision,
                    "alarm: keys are due for destruction, but a hold or an open request still \
                     needs them"
                );
            }
            return self
                .keep_capsules(link, checkpoint, certificate, closed)
                .await;
        }
        if !is_begun && self.lacks_capsules(closed) {
            if let Some(decision) = decision
                && self.erasure_progress.reported.insert(kid, decision) != Some(decision)
            {
                tracing::warn!(
                    shard = %self.shard,
                    period = %kid,
                    "capsules that this member stated to keep are missing from its disk: its keys \
                     are kept until the capsules are made again"
                );
            }
            return self
                .keep_capsules(link, checkpoint, certificate, closed)
                .await;
        }
        // The grace time is over, and only a bare quorum has capsules. If this approver can still
        // make its own, it does so before it destroys the keys.
        let thin = matches!(decision, Some(EraseDecision::EraseWithAlarm(_)));
        if thin && !is_begun && self.erasure_progress.may_wait(kid) && self.could_keep(closed) {
            return self
                .keep_capsules(link, checkpoint, certificate, closed)
                .await;
        }
        let Some(confirmed) = self.confirm_closing(link, checkpoint, kid).await else {
            return Ok(());
        };
        if certificate.body().is_lasting() && !self.is_empty_in_partitions(&confirmed).await {
            return Ok(());
        }
        loop {
            let mut keys = approver.keys.lock().await;
            let lifecycle = self.log.follower().key_lifecycle();
            match keys.next_erasure(
                certificate,
                &confirmed,
                lifecycle,
                &self.trust,
                (grace, log_time),
            )? {
                ErasureAction::Destroy => {
                    self.drop_opened_parts(DestroyedSecret::Period(kid));
                    approver.destroy_period_key(&mut keys, jurisdiction, kid)?;
                    tracing::info!(shard = %self.shard, period = %kid, "destroyed the period's private key");
                    if thin {
                        approver.metrics.capsules_thin.inc();
                        tracing::warn!(
                            shard = %self.shard,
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
                        .post_erasure_step(link, ErasureStep::Intent(intent))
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
                        self.erasure_progress.kept_by_twin.insert(kid, twin);
                        return Ok(());
                    }
                    drop(keys);
                    return self
                        .post_erasure_step(link, ErasureStep::Erased(attestation))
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
        link: &Link,
        checkpoint: &CommitteesCheckpoint,
        kid: KeyId,
    ) -> Option<ConfirmedClosing> {
        if self.erasure_progress.unconfirmed.is_some() {
            return None;
        }
        let approver = self.approver.clone();
        let leader = link.node_name();
        let query = ConfirmClosing {
            shard: self.shard,
            kid,
            size: self.log.follower().size(),
        };
        let answers = self
            .voters
            .ask_closing(&approver, &self.trust, leader, query)
            .await;
        let lifecycle = self.log.follower().key_lifecycle();
        let about = (kid, self.seat);
        match ConfirmedClosing::verify(checkpoint, lifecycle, about, &answers, leader, &self.trust)
        {
            Ok(confirmed) => Some(confirmed),
            // The leaf that declares the key period due is not under a cosigned checkpoint yet. The
            // next one will cover it.
            Err(ClosingRefusal::NotLogged(_)) => None,
            Err(refusal) => {
                tracing::warn!(
                    shard = %self.shard,
                    period = %kid,
                    %refusal,
                    "keys are due for destruction, but are kept: no other voter confirms that \
                     nothing needs them"
                );
                self.erasure_progress.unconfirmed = Some(Instant::now());
                None
            }
        }
    }

    /// Returns whether two voters of each further partition with phone numbers confirm that a lasting
    /// period has no records left there.
    async fn is_empty_in_partitions(&mut self, confirmed: &ConfirmedClosing) -> bool {
        let kid = confirmed.closed().kid;
        for partition in 1..self.log.follower().partitions().layout().first() {
            let shard = self.partition_shard(partition);
            let query = ConfirmClosing {
                shard,
                kid,
                size: 0,
            };
            let approver = &self.approver;
            let answers = self
                .voters
                .ask_closing(approver, &self.trust, &approver.config.name, query)
                .await;
            if let Err(refusal) = confirmed.check_partition_is_empty(&answers, &self.trust) {
                tracing::warn!(
                    %shard,
                    period = %kid,
                    %refusal,
                    "keys are due for destruction, but are kept: a partition may still have \
                     phone numbers under them"
                );
                self.erasure_progress.unconfirmed = Some(Instant::now());
                return false;
            }
        }
        true
    }

    pub(crate) async fn post_erasure_step(
        &self,
        link: &Link,
        step: ErasureStep,
    ) -> Result<(), FollowerError> {
        let message = RecordErasure {
            shard: self.shard,
            step,
        };
        let posted: Result<Accepted, LinkError> = link.call(calls::RECORD_ERASURE, &message).await;
        tolerate_refusal(self.shard, "a step of an erasure", posted.map(|_| ()))
    }
}
