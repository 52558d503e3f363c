//! Brings an organisation's state up to date after its folder was restored from an older copy. The
//! sources are documents that the organisation has signed itself: its lists and its bundles.

use bailiwick_types::{Name, Timestamp};
use rand_core::CryptoRng;

use super::{COURIER_DAYS, IssuedCertificate, Organisation};
use crate::authority::{certificate_validity, check_lists};
use crate::backups::backup_sections;
use crate::bundle::Bundle;
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::lists::{CertificateName, ListContent};
use crate::own_files::OwnFiles;
use crate::publishing::limit_seconds;
use crate::roster::Roster;
use crate::services::ServiceSettings;
use crate::trust::trust_file;
use crate::validity::{CERTIFICATE_DAYS, days};

const REMEDY: &str = "use the newest bundle; if it is the newest, restore the folder again and \
                      catch up before you make any change";

impl Organisation {
    /// Takes over the number and the entries of revocation lists, given as PEM, so that the next
    /// list continues them. Lists that this organisation has not signed are ignored. Returns
    /// whether the state was behind.
    ///
    /// # Security
    /// If it was, call [`Self::catch_up`] before [`Self::publish`]. A removed member that the state
    /// still lists would otherwise get a new certificate.
    pub fn continue_lists(&mut self, lists: &str) -> bool {
        if check_lists(lists, &self.roster().authority).is_err() {
            return false;
        }

        let issuer = self.authority_name();
        let mut was_behind = false;
        for list in ListContent::parse_all(Some(lists)) {
            if issuer.as_ref() != Some(&list.issuer) {
                continue;
            }

            was_behind |= list.number > self.state.list_number;
            self.state.list_number = self.state.list_number.max(list.number);
            for (serial, revoked_at) in list.revoked {
                was_behind |= self.revoke_serial(serial, revoked_at);
            }
        }

        was_behind
    }

    /// Returns the encoded name of the authority that has issued this state's certificates.
    fn authority_name(&self) -> Option<Vec<u8>> {
        self.state
            .issued
            .iter()
            .rev()
            .find_map(|issued| CertificateName::parse(&issued.certificate))
            .map(|certificate| certificate.issuer)
    }

    /// Revokes one certificate, which may be unknown. Returns whether it was not revoked yet.
    fn revoke_serial(&mut self, serial: u64, revoked_at: Timestamp) -> bool {
        let all_issued = &mut self.state.issued;
        if let Some(issued) = all_issued.iter_mut().find(|issued| issued.serial == serial) {
            let is_new = issued.revoked_at.is_none();
            issued.revoked_at.get_or_insert(revoked_at);
            return is_new;
        }
        all_issued.push(IssuedCertificate {
            name: self.state.roster.organisation.clone(),
            serial,
            not_after: revoked_at.plus(days(CERTIFICATE_DAYS)),
            revoked_at: Some(revoked_at),
            certificate: String::new(),
        });
        true
    }

    /// Takes over both rosters, the certificates and the revocations of one of this organisation's
    /// own bundles. `pseudonym_keys` are the keys of the jurisdictions that the state does not
    /// know.
    ///
    /// # Errors
    /// Fails if the bundle is another organisation's, lacks a removal or a revocation that the
    /// state has, or needs a pseudonym key that is not given.
    pub fn catch_up<'a>(
        &mut self,
        bundle: &Bundle,
        pseudonym_keys: impl IntoIterator<Item = &'a [u8; 32]>,
        now: Timestamp,
        rng: &mut impl CryptoRng,
    ) -> Result<(), CeremonyError> {
        self.check_in_office()?;
        self.check_nothing_is_undone(&bundle.own, now)?;
        self.follow_changeover(bundle);

        let keys = self.open_shared_keys()?;
        self.state.roster = Roster {
            version: self.roster().version.max(bundle.version()),
            authority: self.roster().authority.clone(),
            ..bundle.own.clone()
        };

        let has_newer_peer = self
            .peer()
            .is_some_and(|peer| peer.is_newer_than(&bundle.peer));
        let has_same_file = self.state.peer_file.is_some() && self.peer() == Some(&bundle.peer);
        if !has_newer_peer && !has_same_file {
            self.state.peer = Some(bundle.peer.clone());
            self.state.peer_file.clone_from(&bundle.peer_file);
        }

        self.state.last_node = self.state.last_node.max(bundle.own.last_node());
        for (name, certificate) in &bundle.certificates {
            self.make_current(name, certificate)?;
        }

        self.continue_lists(bundle.own.revocations.as_deref().unwrap_or_default());
        if self.state.is_offline {
            // That bundle's courier has lists with the following numbers.
            self.state.list_number += COURIER_DAYS;
        }
        if !bundle.own.is_provider() {
            return Ok(());
        }

        let mut keys = keys.unwrap_or_default();
        for key in pseudonym_keys {
            keys.insert(key);
        }

        for (jurisdiction, digest) in &bundle.own.pseudonym_keys {
            require!(
                keys.key(digest).is_ok()
                    && bundle
                        .own
                        .pseudonym_successors_of(*jurisdiction)
                        .all(|key| keys.key(&key.digest).is_ok()),
                "the folder lacks the pseudonym key of {jurisdiction}: give an edge's file \
                 keys/pseudonym-{jurisdiction}.key with --pseudonym-key"
            );
        }

        self.keep_shared_keys(&keys, rng)
    }

    fn check_nothing_is_undone(&self, new: &Roster, now: Timestamp) -> Result<(), CeremonyError> {
        require!(
            new.key == self.roster().key,
            "the bundle is not signed with this folder's key"
        );

        if let Some(gone) = new.first_forgotten_departure(self.roster()) {
            return Err(invalid_input_error(format!(
                "the bundle lacks the removal of {}: {REMEDY}",
                gone.name
            )));
        }

        let lists = new.lists();
        let is_listed = |serial| lists.iter().any(|list| list.revoked.contains_key(serial));
        require!(
            self.state
                .issued
                .iter()
                .filter(|issued| issued.revoked_at.is_some() && now <= issued.not_after)
                .all(|issued| is_listed(&issued.serial)),
            "the bundle lacks a revocation that this folder or the vaults have: {REMEDY}"
        );

        Ok(())
    }

    /// Makes a certificate its member's newest one, unless a former authority has issued it.
    fn make_current(&mut self, name: &Name, certificate: &str) -> Result<(), CeremonyError> {
        let CertificateName { issuer, serial } = CertificateName::parse(certificate)
            .ok_or_else(|| invalid_input_error(format!("invalid certificate for {name}")))?;
        if self.authority_name().is_some_and(|own| own != issuer) {
            return Ok(());
        }
        self.state.issued.retain(|issued| issued.serial != serial);
        self.state.issued.push(IssuedCertificate {
            name: name.clone(),
            serial,
            not_after: certificate_validity(certificate)?.end,
            revoked_at: None,
            certificate: certificate.to_owned(),
        });
        Ok(())
    }
}

impl Bundle {
    /// Returns whether these files give this bundle's trust file and the settings of its services.
    pub fn has_settings_of(&self, own_files: &OwnFiles) -> bool {
        trust_file(self.rosters(), own_files).is_ok_and(|text| self.trust.ends_with(&text))
            && limit_seconds(own_files).is_ok_and(|limit| limit == self.confirm_within_seconds)
            && backup_sections(&self.own, own_files).is_ok_and(|backups| backups == self.backups)
            && ServiceSettings::read(&self.own, own_files).is_ok_and(|read| read == self.services)
    }
}
