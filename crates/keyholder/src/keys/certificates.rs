//! An approver's handling of a jurisdiction's key certificates. It offers public keys for a draft,
//! signs the body built from all approvers' offers, learns which certificates became valid, and
//! starts using its private keys for them.

use std::time::Duration;

use bailiwick_api::cluster::Accepted;
use bailiwick_api::session::{CertificateDraft, OfferKeys, SignCertificate};
use bailiwick_calls::calls;
use bailiwick_daemon::clock;
use bailiwick_daemon::exposition::JurisdictionGauge;
use bailiwick_daemon::failure::chain;
use bailiwick_disclosure::{DraftKeys, ErasureError};
use bailiwick_envelope::certificate::{KeyCertificate, VerifiedCertificate};
use bailiwick_envelope::schedule::{DAY, check_begin};
use bailiwick_types::limits::CERTIFICATE_PERIODS;
use bailiwick_types::{CertificateId, Digest, KeyId, ShardId, Timestamp};

use super::keystore::{KeystoreError, OfferPurpose};
use crate::Approver;
use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::{
    FollowerError, JurisdictionFollower, run_blocking_in_background, tolerate_refusal,
};

/// The maximum number of unfinished drafts of key certificates for which an approver keeps private
/// keys, per jurisdiction. Their keys take 2 MB.
const UNFINISHED_DRAFTS: usize = 64;
/// The age after which a draft can no longer become a certificate. Vaults forget a draft after a
/// week.
const DRAFT_LIFETIME: Duration = Duration::from_secs(8 * 24 * 3600);

impl JurisdictionFollower {
    /// Returns the key certificate of a key period, or `None` unless it has been verified against
    /// the trust file and found in the folded log.
    pub(crate) async fn certificate_for_period(
        &mut self,
        link: &Link,
        kid: &KeyId,
    ) -> Result<Option<VerifiedCertificate>, FollowerError> {
        let find_loaded = |follower: &Self| {
            follower
                .certificates
                .values()
                .find(|certificate| certificate.period_of(kid).is_some())
                .cloned()
        };
        if let Some(certificate) = find_loaded(self) {
            return Ok(Some(certificate));
        }
        self.fetch_certificates(link).await?;
        Ok(find_loaded(self))
    }

    /// Fetches the certificates that the log names and that have not been requested yet.
    pub(crate) async fn fetch_logged_certificates(
        &mut self,
        link: &Link,
    ) -> Result<(), FollowerError> {
        let logged = self.log.follower().facts().certificates().collect();
        self.fetch_unknown(link, logged).await
    }

    /// Fetches certificates from the leader if any of `ids` is unknown and has not been requested
    /// yet.
    pub(crate) async fn fetch_unknown(
        &mut self,
        link: &Link,
        mut ids: Vec<CertificateId>,
    ) -> Result<(), FollowerError> {
        let certificates = &self.certificates;
        let last_asked = &self.certificates_asked;
        ids.retain(|id| !certificates.contains_key(id) && !last_asked.contains(id));
        if !ids.is_empty() {
            self.fetch_certificates(link).await?;
            self.certificates_asked.extend(ids);
        }
        Ok(())
    }

    /// Checks that this approver has the private key of the current key period, and raises an alarm
    /// if not. An approver with an empty or outdated data folder can still follow and cosign the
    /// log, but cannot open sessions or records.
    pub(crate) async fn check_own_keys(&mut self, link: &Link) -> Result<(), FollowerError> {
        if self.unverified_keys.is_some() {
            return Ok(());
        }
        self.fetch_logged_certificates(link).await?;
        let jurisdiction = self.shard.jurisdiction;
        let kid = self.current_sealing_period(clock::now());
        // If the keys are locked, skip this check and wait for the next one.
        let Ok(keys) = self.approver.keys.try_lock() else {
            return Ok(());
        };
        let has_key = kid.is_none_or(|kid| keys.has_period_key(jurisdiction, kid));
        drop(keys);
        let before = self.keys_held.replace(has_key);
        if before == Some(has_key) {
            return Ok(());
        }
        self.approver.metrics.keyless.set(jurisdiction, !has_key);
        match (has_key, kid) {
            (false, Some(period)) => {
                tracing::error!(
                    shard = %self.shard,
                    %period,
                    "alarm: this member's private keys are missing, so it cannot open sessions or \
                     records: restore its data folder, or run `bailiwick key certify \
                     {jurisdiction}`"
                );
            }
            _ if before.is_some() => {
                tracing::info!(shard = %self.shard, "this member has its private keys again");
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns the key period that edges use at `now`, from the newest certificate of the current
    /// members. Returns `None` if no certificate covers `now`.
    fn current_sealing_period(&self, now: Timestamp) -> Option<KeyId> {
        let facts = self.log.follower().facts();
        self.certificates
            .values()
            .filter(|certificate| certificate.is_current() && !certificate.body().is_lasting())
            .filter_map(|certificate| {
                let place = facts.certificate(certificate.id())?;
                Some((place.index, certificate.kid(certificate.period_at(now)?)?))
            })
            .max()
            .map(|(_, kid)| kid)
    }

    /// Fetches the jurisdiction's unread certificates page by page, and keeps those that verify and
    /// are in the log.
    pub(crate) async fn fetch_certificates(&mut self, link: &Link) -> Result<(), FollowerError> {
        let mut after = self.certificates_read;
        loop {
            let page = link.fetch_certificate_page(self.shard, after).await?;
            let mut is_folded = true;
            for entry in page.valid {
                is_folded &= self.add_certificate(entry.certificate).await?;
            }
            // Do not advance past a certificate that is not in the folded log yet, so that the next
            // call fetches it again.
            if is_folded && self.certificates_read == after {
                self.certificates_read = page.last;
            }
            if !page.more || page.last <= after {
                return Ok(());
            }
            after = page.last;
        }
    }

    /// Verifies a certificate and keeps it if it is valid. Returns `false` if the folded log does
    /// not name it yet.
    async fn add_certificate(&mut self, unverified: KeyCertificate) -> Result<bool, FollowerError> {
        let id = unverified.body.id();
        let logged = self.log.follower().facts().certificate(id).is_some();
        if !logged || self.certificates.contains_key(&id) {
            return Ok(logged);
        }
        match self.trust.verify_certificate(unverified) {
            Ok(certificate) => {
                // An approver that took over a slot has no keys for certificates issued before it
                // did.
                if self.has_seat_in(&certificate).await {
                    self.adopt_certificate(&certificate).await?;
                }
                self.certificates.insert(id, certificate);
                self.report_thresholds();
            }
            Err(error) => {
                tracing::error!(
                    shard = %self.shard,
                    %error,
                    "alarm: refusing a key certificate that this member's trust file does not \
                     accept"
                );
            }
        }
        Ok(true)
    }

    /// Stores the private keys that this approver offered for a certificate, and starts using them.
    pub(crate) async fn adopt_certificate(
        &self,
        certificate: &VerifiedCertificate,
    ) -> Result<(), FollowerError> {
        let jurisdiction = self.shard.jurisdiction;
        let id = certificate.id();
        let keystore = &self.approver.keystore;
        if keystore.has_certificate(jurisdiction, id) {
            return Ok(());
        }
        let own_member = certificate
            .body()
            .committee(self.seat.role)
            .member(self.seat.slot);
        let is_own =
            |keys: &DraftKeys| own_member.is_some_and(|own_member| keys.matches_member(own_member));
        let mut draft = keystore.draft_keys_for_certificate(jurisdiction, id)?;
        if draft.is_none() {
            draft = keystore.read_draft_keys(jurisdiction, OfferPurpose::BySuccessor(id))?;
        }
        if draft.is_none() {
            draft = keystore.find_unlinked_draft(jurisdiction, id, is_own)?;
        }
        let Some(draft) = draft else {
            if !self.adopt_reserved_keys(certificate).await? {
                tracing::error!(shard = %self.shard, certificate = %id, "this member has no keys for a certificate");
            }
            return Ok(());
        };
        keystore.keep_certificate(certificate.certificate(), &draft)?;
        let lifecycle = self.log.follower().key_lifecycle();
        // A successor's public keys are in the roster update, which may not be in force yet.
        let seated = lifecycle.seated_at(certificate.clone(), Timestamp(u64::MAX));
        let mut keys = self.approver.keys.lock().await;
        if let Err(error) = keys.adopt(&seated, &self.trust, draft) {
            tracing::error!(shard = %self.shard, %error, "the keys for a certificate do not belong to this member");
        }
        self.approver
            .erase_again(&mut keys, certificate, lifecycle, &self.attested_erasures)?;
        Ok(())
    }

    /// Wipes the keys of drafts that the vaults have forgotten, if the limit on unfinished drafts
    /// is reached. Otherwise a leader could block all certification by inventing drafts.
    async fn make_room_for_drafts(&mut self, link: &Link) -> Result<(), FollowerError> {
        let approver = self.approver.clone();
        let jurisdiction = self.shard.jurisdiction;
        if approver.keystore.unfinished_drafts(jurisdiction)?.len() < UNFINISHED_DRAFTS {
            return Ok(());
        }
        // A data folder restored from a backup may not record which drafts became certificates.
        self.fetch_certificates(link).await?;
        let until = clock::now().minus(DRAFT_LIFETIME);
        run_blocking_in_background(move || approver.keystore.forget_drafts(jurisdiction, until))
            .await??;
        Ok(())
    }

    /// Offers public keys for a draft of a key certificate or, once all approvers' offers are in,
    /// signs the certificate.
    pub(crate) async fn answer_draft(
        &mut self,
        link: &Link,
        draft: CertificateDraft,
    ) -> Result<(), FollowerError> {
        self.make_room_for_drafts(link).await?;
        let shard = self.shard;
        let digest = draft.draft;
        let periods = draft.call.periods.len();
        // All jurisdictions ask for keys at the same time. Write their files in the background, so
        // that the syncs run in parallel and block nothing else.
        let approver = self.approver.clone();
        let draft_keys =
            run_blocking_in_background(move || approver.draft_keys(shard, digest, periods))
                .await??;
        let Some(draft_keys) = draft_keys else {
            return Ok(());
        };
        let keys = self.approver.keys.lock().await;
        let posted: Result<Accepted, LinkError> = match &draft.body {
            None => {
                let offered = keys.offer(digest, &self.trust, &draft_keys);
                drop(keys);
                let refusal = offered.as_ref().err().map(|error| chain(error));
                self.approver.reasons.note_keys(shard.jurisdiction, refusal);
                let Ok(offer) = offered else { return Ok(()) };
                let message = OfferKeys {
                    shard: self.shard,
                    offer,
                };
                link.call(calls::OFFER_KEYS, &message).await
            }
            Some(body) => {
                let begin_check = check_begin(body, clock::now()).map_err(ErasureError::from);
                let signed = match begin_check.and_then(|()| self.retention()) {
                    Ok(Some(retention)) => {
                        keys.sign_certificate_within(body, &self.trust, &draft_keys, &retention)
                    }
                    Ok(None) => {
                        let config = &self.approver.config;
                        let [least, most] = [config.least_days, config.most_days];
                        let lasting = DAY * u32::from(least)..=DAY * u32::from(most);
                        keys.sign_certificate_lasting(body, &self.trust, &draft_keys, &lasting)
                    }
                    Err(error) => Err(error),
                };
                drop(keys);
                let refusal = signed.as_ref().err().map(|error| chain(error));
                self.approver.reasons.note_keys(shard.jurisdiction, refusal);
                let signature = match signed {
                    Ok(signature) => signature,
                    Err(error) => {
                        tracing::error!(shard = %self.shard, %error, "refusing to sign a key certificate");
                        return Ok(());
                    }
                };
                let approver = self.approver.clone();
                let certificate = body.id();
                let is_claimed = run_blocking_in_background(move || {
                    let keystore = &approver.keystore;
                    keystore.claim_draft(shard.jurisdiction, digest, certificate)
                })
                .await??;
                if !is_claimed {
                    let reason = "the draft's keys are already signed for another certificate";
                    self.approver
                        .reasons
                        .note_keys(shard.jurisdiction, Some(reason.to_owned()));
                    tracing::error!(%shard, reason, "alarm: refusing to sign a key certificate");
                    return Ok(());
                }
                let message = SignCertificate {
                    shard: self.shard,
                    certificate,
                    signature,
                };
                link.call(calls::SIGN_CERTIFICATE, &message).await
            }
        };
        tolerate_refusal(self.shard, "a key offer or signature", posted.map(|_| ()))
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
