//! An approver's handling of a jurisdiction's key certificates. It offers public keys for a draft,
//! signs the body built from all approvers' offers, learns which certificates became valid, and
//! starts using its private keys for them.

mod own_keys;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::cluster::Accepted;
use bailiwick_api::session::{CertificateDraft, OfferKeys, SignCertificate};
use bailiwick_calls::calls;
use bailiwick_daemon::clock;
use bailiwick_daemon::failure::chain;
use bailiwick_envelope::certificate::{KeyCertificate, VerifiedCertificate};
use bailiwick_envelope::schedule::{DAY, check_begin};
use bailiwick_release_checks::{
    DraftKeys, ErasureError, KeyLifecycle, LogFollower, OwnErasures, SeenUpdates, UnverifiedKeys,
};
use bailiwick_types::limits::CERTIFICATE_PERIODS;
use bailiwick_types::{CertificateId, Digest, KeyId, ShardId};

use super::keystore::KeystoreError;
use crate::Approver;
use crate::follow::connections::LinkError;
use crate::follow::jurisdiction_follower::{
    FollowerError, run_blocking_in_background, tolerate_refusal,
};
use crate::follow::leader_connection::LeaderConnection;
use crate::follow::member::Member;

/// The maximum number of unfinished drafts of key certificates for which an approver keeps private
/// keys, per jurisdiction. Their keys take 2 MB.
const UNFINISHED_DRAFTS: usize = 64;
/// The age after which a draft can no longer become a certificate. Vaults forget a draft after a
/// week.
const DRAFT_LIFETIME: Duration = Duration::from_hours(8 * 24);

/// A jurisdiction's verified key certificates, and the state of this approver's keys for them.
pub(crate) struct Certificates {
    member: Arc<Member>,
    verified: BTreeMap<CertificateId, VerifiedCertificate>,
    /// The key certificates that have been requested from the leader, whether or not they arrived.
    asked: BTreeSet<CertificateId>,
    /// The time at which this approver first saw each roster update and key certificate.
    seen_updates: SeenUpdates,
    /// The keys loaded from disk. They stay here, unusable, until the log has shown which of them
    /// must be destroyed.
    unverified_keys: Option<UnverifiedKeys>,
    /// Whether this approver has the private key of the current key period, or `None` before the
    /// first check.
    keys_held: Option<bool>,
    /// The key periods whose destruction this approver has attested, as the vaults listed them when
    /// the keys were activated.
    attested_erasures: OwnErasures,
    /// The key certificates in which this approver has become a successor, and for which it has
    /// already tried to start using its keys.
    adopted_seats: BTreeSet<CertificateId>,
}

impl Certificates {
    pub(crate) fn new(
        member: Arc<Member>,
        resting: UnverifiedKeys,
        seen_updates: SeenUpdates,
    ) -> Self {
        Self {
            member,
            verified: BTreeMap::new(),
            asked: BTreeSet::new(),
            seen_updates,
            unverified_keys: Some(resting),
            keys_held: None,
            attested_erasures: OwnErasures::default(),
            adopted_seats: BTreeSet::new(),
        }
    }

    /// Returns the certificates that the trust file accepts and the folded log names.
    pub(crate) fn verified(&self) -> &BTreeMap<CertificateId, VerifiedCertificate> {
        &self.verified
    }

    /// Returns when this approver first saw each roster update and key certificate.
    pub(crate) fn seen_updates(&self) -> &SeenUpdates {
        &self.seen_updates
    }

    /// Returns the key certificate of a key period, or `None` unless it has been verified against
    /// the trust file and found in the folded log.
    pub(crate) async fn certificate_for_period(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        kid: &KeyId,
    ) -> Result<Option<VerifiedCertificate>, FollowerError> {
        let find_loaded = |certificates: &Self| {
            certificates
                .verified
                .values()
                .find(|certificate| certificate.period_of(kid).is_some())
                .cloned()
        };
        if let Some(certificate) = find_loaded(self) {
            return Ok(Some(certificate));
        }
        self.fetch_certificates(connection).await?;
        Ok(find_loaded(self))
    }

    /// Fetches the certificates that the log names and that have not been requested yet.
    pub(crate) async fn fetch_logged_certificates(
        &mut self,
        connection: &mut LeaderConnection<'_>,
    ) -> Result<(), FollowerError> {
        let logged = connection.log().facts().certificates().collect();
        self.fetch_unknown(connection, logged).await
    }

    /// Fetches certificates from the leader if any of `ids` is unknown and has not been requested
    /// yet.
    pub(crate) async fn fetch_unknown(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        mut ids: Vec<CertificateId>,
    ) -> Result<(), FollowerError> {
        let certificates = &self.verified;
        let last_asked = &self.asked;
        ids.retain(|id| !certificates.contains_key(id) && !last_asked.contains(id));
        if !ids.is_empty() {
            self.fetch_certificates(connection).await?;
            self.asked.extend(ids);
        }
        Ok(())
    }

    /// Fetches the jurisdiction's unread certificates page by page, and keeps those that verify and
    /// are in the log.
    pub(crate) async fn fetch_certificates(
        &mut self,
        connection: &mut LeaderConnection<'_>,
    ) -> Result<(), FollowerError> {
        let mut after = connection.certificates_read;
        loop {
            let page = connection
                .link
                .fetch_certificate_page(self.member.shard, after)
                .await?;

            let mut is_folded = true;
            for entry in page.valid {
                is_folded &= self
                    .add_certificate(connection.log(), entry.certificate)
                    .await?;
            }

            // Do not advance past a certificate that is not in the folded log yet, so that the next
            // call fetches it again.
            if is_folded && connection.certificates_read == after {
                connection.certificates_read = page.last;
            }
            if !page.more || page.last <= after {
                return Ok(());
            }

            after = page.last;
        }
    }

    /// Verifies a certificate and keeps it if it is valid. Returns `false` if the folded log does
    /// not name it yet.
    async fn add_certificate(
        &mut self,
        follower: &LogFollower,
        unverified: KeyCertificate,
    ) -> Result<bool, FollowerError> {
        let id = unverified.body.id();
        let logged = follower.facts().certificate(id).is_some();
        if !logged || self.verified.contains_key(&id) {
            return Ok(logged);
        }

        match self.member.trust.verify_certificate(unverified) {
            Ok(certificate) => {
                // An approver that took over a slot has no keys for certificates issued before it
                // did.
                if self.has_seat_in(follower, &certificate).await {
                    self.adopt_certificate(follower, &certificate).await?;
                }
                self.verified.insert(id, certificate);
                self.report_thresholds(follower);
            }
            Err(error) => {
                tracing::error!(
                    shard = %self.member.shard,
                    %error,
                    "alarm: refusing a key certificate that this member's trust file does not \
                     accept"
                );
            }
        }

        Ok(true)
    }

    /// Wipes the keys of drafts that the vaults have forgotten, if the limit on unfinished drafts
    /// is reached. Otherwise a leader could block all certification by inventing drafts.
    async fn make_room_for_drafts(
        &mut self,
        connection: &mut LeaderConnection<'_>,
    ) -> Result<(), FollowerError> {
        let approver = self.member.approver.clone();
        let jurisdiction = self.member.shard.jurisdiction;
        if approver.keystore.unfinished_drafts(jurisdiction)?.len() < UNFINISHED_DRAFTS {
            return Ok(());
        }
        // A data folder restored from a backup may not record which drafts became certificates.
        self.fetch_certificates(connection).await?;
        let until = clock::now().minus(DRAFT_LIFETIME);
        run_blocking_in_background(move || approver.keystore.forget_drafts(jurisdiction, until))
            .await??;
        Ok(())
    }

    /// Offers public keys for a draft of a key certificate or, once all approvers' offers are in,
    /// signs the certificate.
    pub(crate) async fn answer_draft(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        draft: CertificateDraft,
    ) -> Result<(), FollowerError> {
        self.make_room_for_drafts(connection).await?;
        let shard = self.member.shard;
        let digest = draft.draft;
        let periods = draft.call.periods.len();

        // All jurisdictions ask for keys at the same time. Write their files in the background, so
        // that the syncs run in parallel and block nothing else.
        let approver = self.member.approver.clone();
        let draft_keys =
            run_blocking_in_background(move || approver.draft_keys(shard, digest, periods))
                .await??;
        let Some(draft_keys) = draft_keys else {
            return Ok(());
        };

        let keys = self.member.approver.keys.lock().await;
        let posted: Result<Accepted, LinkError> = match &draft.body {
            None => {
                let offered = keys.offer(digest, &self.member.trust, &draft_keys);
                drop(keys);
                let refusal = offered.as_ref().err().map(|error| chain(error));
                self.member
                    .approver
                    .reasons
                    .note_keys(shard.jurisdiction, refusal);

                let Ok(offer) = offered else { return Ok(()) };
                let message = OfferKeys {
                    shard: self.member.shard,
                    offer,
                };
                connection.link.call(calls::OFFER_KEYS, &message).await
            }
            Some(body) => {
                let begin_check = check_begin(body, clock::now()).map_err(ErasureError::from);
                let signed = match begin_check.and_then(|()| self.member.retention()) {
                    Ok(Some(retention)) => keys.sign_certificate_within(
                        body,
                        &self.member.trust,
                        &draft_keys,
                        &retention,
                    ),
                    Ok(None) => {
                        let config = &self.member.approver.config;
                        let [least, most] = [config.least_days, config.most_days];
                        let lasting = DAY * u32::from(least)..=DAY * u32::from(most);
                        keys.sign_certificate_lasting(
                            body,
                            &self.member.trust,
                            &draft_keys,
                            &lasting,
                        )
                    }
                    Err(error) => Err(error),
                };

                drop(keys);
                let refusal = signed.as_ref().err().map(|error| chain(error));
                self.member
                    .approver
                    .reasons
                    .note_keys(shard.jurisdiction, refusal);

                let signature = match signed {
                    Ok(signature) => signature,
                    Err(error) => {
                        tracing::error!(shard = %self.member.shard, %error, "refusing to sign a key certificate");
                        return Ok(());
                    }
                };

                let approver = self.member.approver.clone();
                let certificate = body.id();
                let is_claimed = run_blocking_in_background(move || {
                    let keystore = &approver.keystore;
                    keystore.claim_draft(shard.jurisdiction, digest, certificate)
                })
                .await??;

                if !is_claimed {
                    let reason = "the draft's keys are already signed for another certificate";
                    self.member
                        .approver
                        .reasons
                        .note_keys(shard.jurisdiction, Some(reason.to_owned()));
                    tracing::error!(%shard, reason, "alarm: refusing to sign a key certificate");
                    return Ok(());
                }

                let message = SignCertificate {
                    shard: self.member.shard,
                    certificate,
                    signature,
                };

                connection
                    .link
                    .call(calls::SIGN_CERTIFICATE, &message)
                    .await
            }
        };

        tolerate_refusal(
            self.member.shard,
            "a key offer or signature",
            posted.map(|_| ()),
        )
    }

    /// Stores the time at which this approver first sees each key certificate under a cosigned
    /// checkpoint. The delay for the new reviewers in it runs from then.
    pub(crate) async fn note_certificates(
        &mut self,
        connection: &LeaderConnection<'_>,
    ) -> Result<(), FollowerError> {
        let facts = connection.log().facts();
        if self.seen_updates.has_all_certificates(facts) {
            return Ok(());
        }
        let Some(cosigned) = connection.fresh_checkpoint()? else {
            return Ok(());
        };

        let mut seen = self.seen_updates.clone();
        seen.note_certificates(facts, cosigned.size(), clock::now());
        if seen != self.seen_updates {
            let approver = self.member.approver.clone();
            let jurisdiction = self.member.shard.jurisdiction;
            self.seen_updates = run_blocking_in_background(move || {
                let stored = approver.keystore.keep_seen_updates(jurisdiction, &seen);
                stored.map(|()| seen)
            })
            .await??;
        }

        Ok(())
    }

    /// Stores the time at which this approver first sees each roster update, and returns all times.
    pub(crate) fn note_updates(
        &mut self,
        lifecycle: &KeyLifecycle,
    ) -> Result<SeenUpdates, KeystoreError> {
        let mut seen = self.seen_updates.clone();
        if seen.note(lifecycle, clock::now()) {
            let keystore = &self.member.approver.keystore;
            keystore.keep_seen_updates(self.member.shard.jurisdiction, &seen)?;
            self.seen_updates = seen.clone();
        }
        Ok(seen)
    }
}

impl Approver {
    /// Returns this approver's private keys for a draft of a key certificate, generating and
    /// storing them on the first call. Returns `None` if the draft has already become a
    /// certificate, or if the approver refuses to offer keys for it.
    fn draft_keys(
        &self,
        shard: ShardId,
        digest: Digest,
        periods: usize,
    ) -> Result<Option<DraftKeys>, KeystoreError> {
        let keystore = &self.keystore;
        let jurisdiction = shard.jurisdiction;
        if keystore.is_spent(jurisdiction, digest)? {
            return Ok(None);
        }
        if let Some(draft_keys) = keystore.read_draft_keys(jurisdiction, digest)? {
            return Ok(Some(draft_keys));
        }

        // The draft comes from a vault, which is not trusted. Limit the periods and the drafts, so
        // that it cannot fill this disk.
        let draft_count = keystore.unfinished_drafts(jurisdiction)?.len();
        if !(1..=CERTIFICATE_PERIODS).contains(&periods) || draft_count >= UNFINISHED_DRAFTS {
            tracing::warn!(%shard, %digest, periods, kept = draft_count, "refusing to offer keys: too many periods, or too many unfinished drafts");
            return Ok(None);
        }

        let fresh = DraftKeys::generate(&mut bailiwick_random::rng(), periods);
        keystore.keep_draft(jurisdiction, digest, &fresh)?;
        Ok(Some(fresh))
    }
}
