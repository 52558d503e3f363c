//! Starts using this approver's private keys for the key certificates, and reports missing ones.
//!
//! Keys loaded from disk are not used until they have been compared with the log, folded up to a
//! checkpoint that other approvers cosigned within the last minutes. Restoring a backup therefore
//! does not bring back destroyed keys.

use std::collections::BTreeMap;

use bailiwick_api::erasure::ReadErasures;
use bailiwick_calls::calls;
use bailiwick_daemon::clock;
use bailiwick_daemon::exposition::JurisdictionGauge;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::erasure::ErasureAttestation;
use bailiwick_release_checks::{DraftKeys, LogFollower, OwnErasures, UnverifiedKeys};
use bailiwick_types::limits::CERTIFICATE_PERIODS;
use bailiwick_types::{CertificateId, KeyId, Timestamp};

use super::Certificates;
use crate::follow::connections::LinkError;
use crate::follow::jurisdiction_follower::FollowerError;
use crate::follow::leader_connection::LeaderConnection;
use crate::keys::disk_check::{Place, Places};
use crate::keys::keystore::{OfferPurpose, insert_seeds};

impl Certificates {
    /// Returns whether the keys from the disk have been compared with the log, and may be used.
    pub(crate) fn are_keys_active(&self) -> bool {
        self.unverified_keys.is_none()
    }

    /// Activates the keys loaded from disk, and destroys again those that the log lists as erased.
    /// Does nothing until a recent cosigned checkpoint has been folded. Returns whether this call
    /// has activated them.
    pub(crate) async fn activate_keys(
        &mut self,
        connection: &LeaderConnection<'_>,
    ) -> Result<bool, FollowerError> {
        let jurisdiction = self.member.shard.jurisdiction;
        let Some(member) = self.unverified_keys.as_ref().map(UnverifiedKeys::identity) else {
            return Ok(false);
        };
        let Some(checkpoint) = connection.fresh_checkpoint()? else {
            return Ok(false);
        };

        self.attested_erasures = self.read_attestations(connection, &member).await?;
        let Some(resting) = self.unverified_keys.take() else {
            return Ok(false);
        };

        let keystore = &self.member.approver.keystore;
        let lifecycle = connection.log().key_lifecycle();
        let served = resting.serve(&checkpoint, lifecycle, &self.attested_erasures, |kid| {
            keystore
                .destroy_period_key(jurisdiction, kid)
                .map_err(FollowerError::Disk)
        });

        let (served, to_erase_again) = match served {
            Ok(served) => served,
            Err(error) => {
                self.unverified_keys = Some(self.member.approver.resting_keys(jurisdiction).await?);
                return Err(error);
            }
        };
        self.member.approver.keys.lock().await.resume(served);

        if !to_erase_again.is_empty() {
            self.member
                .approver
                .metrics
                .keys_erased
                .inc_by(to_erase_again.len() as u64);
            tracing::warn!(
                shard = %self.member.shard,
                periods = to_erase_again.len(),
                "keys of erased periods were there again, probably from a backup; they were \
                 destroyed again"
            );
        }

        Ok(true)
    }

    /// Fetches from the vaults all the attestations that this approver has ever made. The followed
    /// log is not enough: it may continue an earlier log, and does not repeat the key periods that
    /// were finished there.
    async fn read_attestations(
        &self,
        connection: &LeaderConnection<'_>,
        member: &IdentityKey,
    ) -> Result<OwnErasures, FollowerError> {
        let mut own_erasures = OwnErasures::default();
        let mut after = 0;

        // The log names every certificate, but one more may have become valid since it was folded.
        let certificates = connection.log().facts().certificates().count() + 1;
        let mut periods = certificates * CERTIFICATE_PERIODS;
        loop {
            let read = ReadErasures {
                shard: self.member.shard,
                after,
            };
            let page = connection.link.call(calls::READ_ERASURES, &read).await?;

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

    /// Returns whether this approver has ever held its slot in a certificate, and so may have keys
    /// for it.
    pub(super) async fn has_seat_in(
        &self,
        follower: &LogFollower,
        certificate: &VerifiedCertificate,
    ) -> bool {
        let identity = self.member.approver.keys.lock().await.identity();
        let seat = (self.member.seat.role, self.member.seat.slot);
        follower
            .key_lifecycle()
            .has_sat(certificate, seat, &identity)
    }

    /// Stores the private keys that this approver offered for a certificate, and starts using them.
    pub(super) async fn adopt_certificate(
        &self,
        follower: &LogFollower,
        certificate: &VerifiedCertificate,
    ) -> Result<(), FollowerError> {
        let member = &self.member;
        let jurisdiction = member.shard.jurisdiction;
        let id = certificate.id();
        let keystore = &member.approver.keystore;
        if keystore.has_certificate(jurisdiction, id) {
            return Ok(());
        }

        let own_member = certificate
            .body()
            .committee(member.seat.role)
            .member(member.seat.slot);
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
            if !self.adopt_reserved_keys(follower, certificate).await? {
                tracing::error!(shard = %member.shard, certificate = %id, "this member has no keys for a certificate");
            }
            return Ok(());
        };
        keystore.keep_certificate(certificate.certificate(), &draft)?;

        let lifecycle = follower.key_lifecycle();

        // A successor's public keys are in the roster update, which may not be in force yet.
        let seated = lifecycle.seated_at(certificate.clone(), Timestamp(u64::MAX));
        let mut keys = member.approver.keys.lock().await;
        if let Err(error) = keys.adopt(&seated, &member.trust, draft) {
            tracing::error!(shard = %member.shard, %error, "the keys for a certificate do not belong to this member");
        }

        member
            .approver
            .erase_again(&mut keys, certificate, lifecycle, &self.attested_erasures)?;
        Ok(())
    }

    /// Stores and loads the keys of a certificate that was made with this approver's reserve.
    /// Returns `false` if the certificate has other keys.
    async fn adopt_reserved_keys(
        &self,
        follower: &LogFollower,
        certificate: &VerifiedCertificate,
    ) -> Result<bool, FollowerError> {
        let member = &self.member;
        let original = certificate.certificate();
        let Some(own) = original
            .body
            .committee(member.seat.role)
            .member(member.seat.slot)
        else {
            return Ok(false);
        };

        let keystore = &member.approver.keystore;
        let Some(seeds) = keystore.reserved_seeds(&original.body, &own.documents)? else {
            return Ok(false);
        };
        keystore.keep_seeds(original, &seeds)?;

        let mut keys = member.approver.keys.lock().await;
        insert_seeds(&mut keys, original, &seeds);
        let lifecycle = follower.key_lifecycle();
        member
            .approver
            .erase_again(&mut keys, certificate, lifecycle, &self.attested_erasures)?;
        Ok(true)
    }

    /// Starts using the keys that this approver offered as a successor, for each certificate whose
    /// roster now names it.
    pub(crate) async fn adopt_seats(
        &mut self,
        connection: &mut LeaderConnection<'_>,
    ) -> Result<(), FollowerError> {
        let identity = self.member.approver.keys.lock().await.identity();
        let lifecycle = connection.log().key_lifecycle();
        let unseen = |id: &CertificateId| !self.adopted_seats.contains(id);
        let certificate_ids: Vec<CertificateId> =
            lifecycle.successions(&identity).filter(unseen).collect();
        for id in certificate_ids {
            if !self.verified.contains_key(&id) {
                self.fetch_certificates(connection).await?;
            }
            if let Some(certificate) = self.verified.get(&id).cloned() {
                self.adopt_certificate(connection.log(), &certificate)
                    .await?;
            }

            self.adopted_seats.insert(id);
        }

        Ok(())
    }

    /// Checks that this approver has the private key of the current key period, and raises an alarm
    /// if not. An approver with an empty or outdated data folder can still follow and cosign the
    /// log, but cannot open sessions or records.
    pub(crate) async fn check_own_keys(
        &mut self,
        connection: &mut LeaderConnection<'_>,
    ) -> Result<(), FollowerError> {
        if !self.are_keys_active() {
            return Ok(());
        }

        self.fetch_logged_certificates(connection).await?;
        let jurisdiction = self.member.shard.jurisdiction;
        let kid = self.current_sealing_period(connection.log(), clock::now());
        let keys = self.member.approver.keys.lock().await;
        let places = self.places(connection.log(), &keys.identity());
        let disk_check = &self.member.approver.disk_check;
        disk_check.expect(jurisdiction, places, connection.log());

        let has_key = kid.is_none_or(|kid| keys.has_period_key(jurisdiction, kid));
        drop(keys);
        let before = self.keys_held.replace(has_key);
        if before == Some(has_key) {
            return Ok(());
        }

        self.member
            .approver
            .metrics
            .keyless
            .set(jurisdiction, !has_key);

        match (has_key, kid) {
            (false, Some(period)) => {
                tracing::error!(
                    shard = %self.member.shard,
                    %period,
                    "alarm: this member's private keys are missing, so it cannot open sessions or \
                     records: replace this approver (docs/operators/replace-an-approver.md); \
                     `bailiwick key certify {jurisdiction}` gives it keys only for new records"
                );
            }
            _ if before.is_some() => {
                tracing::info!(shard = %self.member.shard, "this member has its private keys again");
            }
            _ => {}
        }

        Ok(())
    }

    /// Returns this approver's place in each verified certificate.
    fn places(&self, follower: &LogFollower, identity: &IdentityKey) -> Places {
        let seat = self.member.seat;
        let successions: Vec<_> = follower.key_lifecycle().successions(identity).collect();
        let place = |(id, certificate): (&CertificateId, &VerifiedCertificate)| {
            let body = &certificate.certificate().body;
            let place = match body.committee(seat.role).member(seat.slot) {
                Some(first) if first.identity == *identity => Place::Original,
                _ if successions.contains(id) => Place::Successor,
                _ => Place::None,
            };
            (*id, body.periods.len() as u16, place)
        };
        self.verified.iter().map(place).collect()
    }

    /// Returns the key period that edges use at `now`, from the newest certificate of the current
    /// members. Returns `None` if no certificate covers `now`.
    fn current_sealing_period(&self, follower: &LogFollower, now: Timestamp) -> Option<KeyId> {
        let facts = follower.facts();
        self.verified
            .values()
            .filter(|certificate| certificate.is_current() && !certificate.body().is_lasting())
            .filter_map(|certificate| {
                let place = facts.certificate(certificate.id())?;
                Some((place.index, certificate.kid(certificate.period_at(now)?)?))
            })
            .max()
            .map(|(_, kid)| kid)
    }

    /// Updates the metric of each committee's effective threshold: the lowest number of members
    /// whose keys protect any record that can still be opened.
    pub(crate) fn report_thresholds(&self, follower: &LogFollower) {
        let now = follower.log_time();

        // Count only certificates for which this approver still has private keys, because keys that
        // were destroyed early are no longer a risk. If the keys are locked, skip this update of
        // the metric and wait for the next one.
        let Ok(keys) = self.member.approver.keys.try_lock() else {
            return;
        };

        let jurisdiction = self.member.shard.jurisdiction;
        let readable = self.verified.values().filter(|certificate| {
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
        for thresholds in
            readable.map(|certificate| self.member.trust.effective_thresholds(certificate))
        {
            for of_role in thresholds.roles {
                let effective = lowest.entry(of_role.role).or_insert(of_role.effective);
                *effective = of_role.effective.min(*effective);
            }
        }

        let metrics = &self.member.approver.metrics;
        for (role, effective) in lowest {
            metrics.set_effective_threshold(self.member.shard.jurisdiction, role, effective);
        }
    }
}
