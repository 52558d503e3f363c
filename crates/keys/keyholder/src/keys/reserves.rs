//! Keeps the vaults supplied with this approver's keys for the coming months, so that the others
//! can make key certificates while it is absent. When it is back, it takes up the keys of those
//! certificates and signs them (docs/explanation/cryptography.md section 4).

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::session::SignCertificate;
use bailiwick_calls::calls;
use bailiwick_daemon::clock;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::reserve::PeriodKind;
use bailiwick_envelope::schedule::DAY;
use bailiwick_release_checks::LogFollower;
use bailiwick_types::{CertificateId, Timestamp};
use tokio::time::Instant;

use super::certificates::Certificates;
use super::keystore::KeystoreError;
use crate::follow::connections::Link;
use crate::follow::jurisdiction_follower::{
    FollowerError, run_blocking_in_background, tolerate_refusal,
};
use crate::follow::leader_connection::LeaderConnection;
use crate::follow::member::Member;

/// The time after which the reserve is compared with the vaults' copy again, which a restore may
/// have set back.
const COMPARE_AGAIN: Duration = Duration::from_hours(1);
/// The delay after a failed attempt.
const TRY_AGAIN: Duration = Duration::from_secs(10);

/// What the follower remembers between two renewals of its reserve.
#[derive(Default)]
struct ReserveProgress {
    /// The number of known certificates and the day at the last attempt. A change of either may
    /// change the reserve.
    seen: (usize, u64),
    next_attempt: Option<Instant>,
    /// The certificates that this approver has signed after its absence.
    signed: BTreeSet<CertificateId>,
}

/// Renews this approver's reserve of keys in one jurisdiction.
pub(crate) struct Reserve {
    member: Arc<Member>,
    progress: ReserveProgress,
}

impl Reserve {
    pub(crate) fn new(member: Arc<Member>) -> Self {
        Self {
            member,
            progress: ReserveProgress::default(),
        }
    }

    /// Signs the certificates that were made without this approver, and renews its reserve, if
    /// either may be necessary. A failure only delays this, and never interrupts the other duties.
    pub(crate) async fn maintain_reserve(
        &mut self,
        connection: &LeaderConnection<'_>,
        certificates: &Certificates,
    ) {
        let now = clock::now();
        let seen = (certificates.verified().len(), now.seconds() / DAY.as_secs());
        let is_early = self
            .progress
            .next_attempt
            .is_some_and(|next| Instant::now() < next);
        if !certificates.are_keys_active() || (is_early && seen == self.progress.seen) {
            return;
        }

        let mut outcome = self
            .sign_missed_certificates(&connection.link, certificates)
            .await;
        if outcome.is_ok() {
            outcome = self.renew_reserve(connection, certificates, now).await;
        }

        let pause = match outcome {
            Ok(()) => COMPARE_AGAIN,
            Err(FollowerError::Link(error)) => {
                tracing::debug!(shard = %self.member.shard, %error, "the vaults did not take the reserve of keys");
                TRY_AGAIN
            }
            Err(error) => {
                tracing::warn!(shard = %self.member.shard, %error, "cannot renew the reserve of keys");
                TRY_AGAIN
            }
        };

        self.progress.seen = seen;
        self.progress.next_attempt = Some(Instant::now() + pause);
    }

    async fn sign_missed_certificates(
        &mut self,
        link: &Link,
        certificates: &Certificates,
    ) -> Result<(), FollowerError> {
        let member = &self.member;
        let shard = member.shard;
        let keys = member.approver.keys.lock().await;
        let messages: Vec<SignCertificate> = certificates
            .verified()
            .values()
            .filter(|certificate| certificate.was_absent(member.seat.role, member.seat.slot))
            .filter(|certificate| !self.progress.signed.contains(&certificate.id()))
            .filter_map(|certificate| {
                Some(SignCertificate {
                    shard,
                    certificate: certificate.id(),
                    signature: keys.sign_after_absence(certificate, &member.trust).ok()?,
                })
            })
            .collect();

        drop(keys);
        for message in messages {
            let posted = link.call(calls::SIGN_CERTIFICATE, &message).await;
            tolerate_refusal(shard, "a late signature", posted.map(|_| ()))?;
            self.progress.signed.insert(message.certificate);
        }

        Ok(())
    }

    async fn renew_reserve(
        &mut self,
        connection: &LeaderConnection<'_>,
        certificates: &Certificates,
        now: Timestamp,
    ) -> Result<(), FollowerError> {
        let shard = self.member.shard;
        let identity = self.member.approver.keys.lock().await.identity();

        // Vaults accept a reserve only from a member of the newest certificate.
        let is_member = self
            .newest_certificate(connection.log(), certificates, |_| true)
            .is_some_and(|newest| {
                newest
                    .body()
                    .members()
                    .any(|(_, member)| member.identity == identity)
            });

        let kinds = self.period_kinds(connection.log(), certificates)?;
        if !is_member || kinds.is_empty() {
            return Ok(());
        }

        let known = connection.link.call(calls::READ_RESERVES, &shard).await?;
        let approver = self.member.approver.clone();
        let runs = run_blocking_in_background(move || {
            kinds
                .iter()
                .flat_map(|kind| kind.runs_ahead(now))
                .map(|run| {
                    let keys = approver.keystore.reserve_for(shard.jurisdiction, &run)?;
                    Ok((run, keys))
                })
                .collect::<Result<Vec<_>, KeystoreError>>()
        })
        .await??;

        let signed = self
            .member
            .approver
            .keys
            .lock()
            .await
            .reserve(&self.member.trust, &runs);
        let reserve = signed.map_err(|error| FollowerError::Erasure(error.into()))?;

        if !known.contains(&reserve.summary()) {
            connection
                .link
                .call(calls::RESERVE_KEYS, &(shard, reserve))
                .await?;
        }

        Ok(())
    }

    /// Returns the kinds of periods that this approver's own policy demands. If the policy states
    /// no retention, keys are kept as long as the newest ones, within the approver's own limits.
    fn period_kinds(
        &self,
        follower: &LogFollower,
        certificates: &Certificates,
    ) -> Result<Vec<PeriodKind>, FollowerError> {
        let Some(retention) = self.member.retention()? else {
            let config = &self.member.approver.config;
            let allowed = DAY * u32::from(config.least_days)..=DAY * u32::from(config.most_days);
            return Ok(self
                .newest_certificate(follower, certificates, |certificate| {
                    !certificate.body().is_lasting()
                })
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

    fn newest_certificate<'a>(
        &self,
        follower: &LogFollower,
        certificates: &'a Certificates,
        fits: impl Fn(&VerifiedCertificate) -> bool,
    ) -> Option<&'a VerifiedCertificate> {
        let facts = follower.facts();
        certificates
            .verified()
            .values()
            .filter(|certificate| fits(certificate))
            .max_by_key(|certificate| facts.certificate(certificate.id()).map(|place| place.index))
    }
}
