//! Keeps the vaults supplied with this approver's keys for the coming months, so that the others can
//! make key certificates while it is absent. When it is back, it takes up the keys of those
//! certificates and signs them (docs/explanation/cryptography.md section 4).

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_api::session::SignCertificate;
use bailiwick_calls::calls;
use bailiwick_daemon::clock;
use bailiwick_envelope::certificate::{VerifiedCertificate, kid};
use bailiwick_envelope::reserve::PeriodKind;
use bailiwick_envelope::schedule::DAY;
use bailiwick_types::{CertificateId, KeyId, Timestamp};
use tokio::time::Instant;

use super::keystore::{KeystoreError, insert_seeds};
use crate::follow::connections::Link;
use crate::follow::jurisdiction_follower::{
    FollowerError, JurisdictionFollower, run_blocking_in_background, tolerate_refusal,
};

/// The time after which the reserve is compared with the vaults' copy again, which a restore may
/// have set back.
const COMPARE_AGAIN: Duration = Duration::from_secs(3600);
/// The delay after a failed attempt. Every attempt fails until all vaults are upgraded.
const TRY_AGAIN: Duration = Duration::from_secs(10);

/// What the follower remembers between two renewals of its reserve.
#[derive(Default)]
pub(crate) struct ReserveProgress {
    /// The number of known certificates and the day at the last attempt. A change of either may
    /// change the reserve.
    seen: (usize, u64),
    next_attempt: Option<Instant>,
    /// The certificates that this approver has signed after its absence.
    signed: BTreeSet<CertificateId>,
}

impl JurisdictionFollower {
    /// Signs the certificates that were made without this approver, and renews its reserve, if either
    /// may be necessary. A failure only delays this, and never interrupts the other duties.
    pub(crate) async fn maintain_reserve(&mut self, link: &Link) {
        let now = clock::now();
        let seen = (self.certificates.len(), now.seconds() / DAY.as_secs());
        let is_early = (self.reserve.next_attempt).is_some_and(|next| Instant::now() < next);
        if self.unverified_keys.is_some() || (is_early && seen == self.reserve.seen) {
            return;
        }
        let mut outcome = self.sign_missed_certificates(link).await;
        if outcome.is_ok() {
            outcome = self.renew_reserve(link, now).await;
        }
        let pause = match outcome {
            Ok(()) => COMPARE_AGAIN,
            Err(FollowerError::Link(error)) => {
                tracing::debug!(shard = %self.shard, %error, "the vaults did not take the reserve of keys");
                TRY_AGAIN
            }
            Err(error) => {
                tracing::warn!(shard = %self.shard, %error, "cannot renew the reserve of keys");
                TRY_AGAIN
            }
        };
        self.reserve.seen = seen;
        self.reserve.next_attempt = Some(Instant::now() + pause);
    }

    async fn sign_missed_certificates(&mut self, link: &Link) -> Result<(), FollowerError> {
        let shard = self.shard;
        let keys = self.approver.keys.lock().await;
        let messages: Vec<SignCertificate> = (self.certificates.values())
            .filter(|certificate| certificate.was_absent(self.seat.role, self.seat.slot))
            .filter(|certificate| !self.reserve.signed.contains(&certificate.id()))
            .filter_map(|certificate| {
                Some(SignCertificate {
                    shard,
                    certificate: certificate.id(),
                    signature: keys.sign_after_absence(certificate, &self.trust).ok()?,
                })
            })
            .collect();
        drop(keys);
        for message in messages {
            let posted = link.call(calls::SIGN_CERTIFICATE, &message).await;
            tolerate_refusal(shard, "a late signature", posted.map(|_| ()))?;
            self.reserve.signed.insert(message.certificate);
        }
        Ok(())
    }

    async fn renew_reserve(&mut self, link: &Link, now: Timestamp) -> Result<(), FollowerError> {
        let shard = self.shard;
        let identity = self.approver.keys.lock().await.identity();
        // Vaults accept a reserve only from a member of the newest certificate.
        let is_member = self.newest_certificate(|_| true).is_some_and(|newest| {
            (newest.body().members()).any(|(_, member)| member.identity == identity)
        });
        let kinds = self.period_kinds()?;
        if !is_member || kinds.is_empty() {
            return Ok(());
        }
        let known = link.call(calls::READ_RESERVES, &shard).await?;
        let approver = self.approver.clone();
        let runs = run_blocking_in_background(move || {
            (kinds.iter().flat_map(|kind| kind.runs_ahead(now)))
                .map(|run| {
                    let keys = approver.keystore.reserve_for(shard.jurisdiction, &run)?;
                    Ok((run, keys))
                })
                .collect::<Result<Vec<_>, KeystoreError>>()
        })
        .await??;
        let signed = self.approver.keys.lock().await.reserve(&self.trust, &runs);
        let reserve = signed.map_err(|error| FollowerError::Erasure(error.into()))?;
        if !known.contains(&reserve.summary()) {
            link.call(calls::RESERVE_KEYS, &(shard, reserve)).await?;
        }
        Ok(())
    }

    /// Returns the kinds of periods that this approver's own policy demands. If the policy states no
    /// retention, keys are kept as long as the newest ones, within the approver's own limits.
    fn period_kinds(&self) -> Result<Vec<PeriodKind>, FollowerError> {
        let Some(retention) = self.retention()? else {
            let config = &self.approver.config;
            let allowed = DAY * u32::from(config.least_days)..=DAY * u32::from(config.most_days);
            return Ok(self
                .newest_certificate(|certificate| !certificate.body().is_lasting())
                .and_then(|newest| newest.body().periods.last())
                .map(|last| last.erase_by.since(last.not_after))
                .filter(|kept| allowed.contains(kept))
                .map(PeriodKind::Daily)
                .into_iter()
                .collect());
        };
        let mut kinds = vec![if retention.period() == DAY {
            PeriodKind::Daily(retention.maximum())
        } else {
            PeriodKind::Weekly(retention.maximum())
        }];
        kinds.extend(
            retention
                .has_lasting_periods()
                .then_some(PeriodKind::Lasting),
        );
        Ok(kinds)
    }

    fn newest_certificate(
        &self,
        fits: impl Fn(&VerifiedCertificate) -> bool,
    ) -> Option<&VerifiedCertificate> {
        let facts = self.log.follower().facts();
        (self.certificates.values())
            .filter(|certificate| fits(certificate))
            .max_by_key(|certificate| facts.certificate(certificate.id()).map(|place| place.index))
    }

    /// Stores and loads the keys of a certificate that was made with this approver's reserve.
    /// Returns `false` if the certificate has other keys.
    pub(super) async fn adopt_reserved_keys(
        &self,
        certificate: &VerifiedCertificate,
    ) -> Result<bool, FollowerError> {
        let original = certificate.certificate();
        let Some(own) = original
            .body
            .committee(self.seat.role)
            .member(self.seat.slot)
        else {
            return Ok(false);
        };
        let keystore = &self.approver.keystore;
        let Some(seeds) = keystore.reserved_seeds(&original.body, &own.documents)? else {
            return Ok(false);
        };
        keystore.keep_seeds(original, &seeds)?;
        let mut keys = self.approver.keys.lock().await;
        insert_seeds(&mut keys, original, &seeds);
        let lifecycle = self.log.follower().key_lifecycle();
        self.approver
            .erase_again(&mut keys, certificate, lifecycle, &self.attested_erasures)?;
        Ok(true)
    }

    /// Returns the ids under which other certificates have the same key as this period.
    pub(super) fn twin_periods(
        &self,
        certificate: &VerifiedCertificate,
        period: KeyId,
    ) -> Result<Vec<KeyId>, KeystoreError> {
        let body = &certificate.certificate().body;
        let own = body.committee(self.seat.role).member(self.seat.slot);
        let (Some(own), Some(index)) = (own, certificate.period_of(&period)) else {
            return Ok(Vec::new());
        };
        let twins = self.approver.keystore.twins(body, &own.documents)?;
        // A certificate has at most 40 periods.
        Ok(twins.iter().map(|twin| kid(twin, index as u16)).collect())
    }
}
