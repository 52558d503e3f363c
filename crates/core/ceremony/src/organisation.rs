//! An organisation's side of the set-up: its keys, the roster that it has accepted from the other
//! organisation, and the signing of its own roster and bundle.

mod catch_up;
mod courier;
mod endorser;
mod takeover;

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_envelope::{IdentityKey, SigningKey, sha256};
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::{Digest, Identity, Name, PeerRole, Role, Timestamp};
use rand_core::CryptoRng;
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use crate::authority::{Authority, new_tls_key, signing_request};
use crate::backups::backup_sections;
use crate::bundle::Bundle;
use crate::card::{Card, EncryptionKey};
use crate::code::Code;
use crate::consent::{self, AcceptedPolicies};
use crate::document::Document;
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::own_files::OwnFiles;
use crate::publishing::{first_list_number, limit_seconds, stated_version};
use crate::renewal::Renewal;
use crate::roster::{Roster, Rosters, ServedJurisdiction};
use crate::services::ServiceSettings;
use crate::shared_keys::SharedKeys;
use crate::succession_rule::SuccessionRule;
use crate::trust::trust_file;
use crate::validity::{
    AUTHORITY_DAYS, BACKDATED, CERTIFICATE_DAYS, LIST_DAYS, days, validity_for_days,
};
pub use courier::{COURIER_DAYS, Courier};
use takeover::Changeover;

/// The validity of the certificate with which an organisation publishes a revocation list.
const PUBLISHER_VALIDITY: Duration = Duration::from_mins(10);

/// An organisation's private keys.
pub struct OrganisationKeys {
    /// The key that signs rosters, bundles and trust files.
    pub signing: SigningKey,
    /// The key that opens the shared keys.
    pub encryption: DecapsulationKey,
    /// The certificate authority, unless the organisation has an issuer of its own.
    pub authority: Option<Authority>,
}

/// Everything that an organisation remembers, except its private keys.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct State {
    /// The number of the last revocation list. It may [state a version](crate::publishing).
    list_number: u64,
    /// The number of the last vault. A number is never used twice.
    pub(crate) last_node: u64,
    /// Whether the certificates come from the organisation's own issuer.
    pub(crate) has_own_issuer: bool,
    /// The shared keys of the provider or of a new administrator, sealed to that organisation
    /// itself.
    pub(crate) sealed_keys: Option<String>,
    pub(crate) roster: Roster,
    pub(crate) peer: Option<Roster>,
    /// The signed file of `peer`. It is missing from a folder that has stored only the roster
    /// itself.
    pub(crate) peer_file: Option<String>,
    #[serde(default)]
    issued: Vec<IssuedCertificate>,
    /// The jurisdictions that the other organisation has removed, as they were last accepted. A
    /// policy that comes back is compared with these.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    removed_jurisdictions: Vec<ServedJurisdiction>,
    /// The change of the certificate authority that is under way.
    changeover: Option<Changeover>,
    /// Whether each bundle comes with a [`Courier`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_offline: bool,
}

impl State {
    /// Returns the certificate of the organisation's authority, as PEM.
    pub fn authority(&self) -> &str {
        self.changeover
            .as_ref()
            .map_or(&self.roster.authority, |change| &change.authority)
    }
}

/// A certificate that the organisation has issued.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct IssuedCertificate {
    name: Name,
    serial: u64,
    not_after: Timestamp,
    revoked_at: Option<Timestamp>,
    certificate: String,
}

/// The result of [`Organisation::publish`].
#[derive(Clone, Debug)]
pub struct Publication {
    /// The roster's file, for the other organisation.
    pub roster: String,
    /// The bundle for the organisation's machines. There is none until the other organisation's
    /// roster is accepted and the pseudonym keys have arrived.
    pub bundle: Option<Bundle>,
}

/// A roster of the other organisation that has passed every check except the comparison by phone.
#[derive(Clone, Debug)]
pub struct Proposal {
    roster: Roster,
    file: String,
    /// The digest that the other organisation must also have.
    pub digest: Code,
    /// The differences from the roster that was accepted before.
    pub changes: Vec<String>,
    /// Sentences on the changed settings of policies, and on the cards of new recipients.
    pub details: Vec<String>,
}

/// One of the two organisations that run a cluster.
///
/// After any method has failed, the value may be partly changed and must not be saved.
pub struct Organisation {
    pub(crate) keys: OrganisationKeys,
    pub(crate) state: State,
}

impl Organisation {
    /// Creates an organisation with new keys. If it has an issuer of its own, `issuer` has that
    /// issuer's certificates as PEM. Otherwise a certificate authority is created.
    ///
    /// # Errors
    /// Fails if `issuer` holds anything but certificates.
    pub fn create(
        name: Name,
        committee: Role,
        trust_domain: Name,
        issuer: Option<String>,
        now: Timestamp,
        rng: &mut impl CryptoRng,
    ) -> Result<Self, CeremonyError> {
        let mut seed = Zeroizing::new([0; 32]);
        rng.fill_bytes(seed.as_mut());
        let signing = SigningKey::from_bytes(&seed);
        let (encryption, public) = DecapsulationKey::generate(rng);
        let has_own_issuer = issuer.is_some();

        let (certificate, authority) = match issuer {
            Some(certificate) => (certificate, None),
            None => {
                let title = format!("Bailiwick {committee} authority");
                let authority = Authority::create(&title, validity_for_days(now, AUTHORITY_DAYS))?;
                (authority.certificate().to_owned(), Some(authority))
            }
        };

        let roster = Roster {
            organisation: name,
            committee,
            trust_domain,
            version: 0,
            needed: None,
            key: IdentityKey::of(&signing),
            encryption: EncryptionKey(public),
            authority: certificate,
            revocations: None,
            record_key: None,
            sealed_keys: None,
            pseudonym_keys: BTreeMap::new(),
            pseudonym_successors: Vec::new(),
            clerks: Vec::new(),
            jurisdictions: Vec::new(),
            members: Vec::new(),
            passkeys: Vec::new(),
            former: Vec::new(),
            departed: Vec::new(),
            successions: Vec::new(),
        };
        roster.check()?;

        let mut organisation = Self {
            keys: OrganisationKeys {
                signing,
                encryption,
                authority,
            },
            state: State {
                list_number: 0,
                last_node: 0,
                has_own_issuer,
                sealed_keys: None,
                roster,
                peer: None,
                peer_file: None,
                issued: Vec::new(),
                removed_jurisdictions: Vec::new(),
                changeover: None,
                is_offline: false,
            },
        };
        if committee == Role::Workflow {
            let mut keys = SharedKeys::default();
            organisation.state.roster.record_key = Some(keys.generate(rng));
            organisation.keep_shared_keys(&keys, rng)?;
        }

        Ok(organisation)
    }

    /// Restores an organisation from its saved keys and state.
    ///
    /// # Errors
    /// Fails if the keys belong to another organisation.
    pub fn restore(keys: OrganisationKeys, state: State) -> Result<Self, CeremonyError> {
        require!(
            IdentityKey::of(&keys.signing) == state.roster.key,
            "the private key is not the key of {}",
            state.roster.organisation
        );
        require!(
            state.has_own_issuer || keys.authority.is_some(),
            "the private key of the certificate authority is missing"
        );
        Ok(Self { keys, state })
    }

    /// Returns the organisation's private keys.
    pub fn keys(&self) -> &OrganisationKeys {
        &self.keys
    }

    /// Returns the state, which must be saved after every change.
    pub fn state(&self) -> &State {
        &self.state
    }

    /// Returns the organisation's own roster.
    pub fn roster(&self) -> &Roster {
        &self.state.roster
    }

    /// Returns the other organisation's roster, once one is accepted.
    pub fn peer(&self) -> Option<&Roster> {
        self.state.peer.as_ref()
    }

    /// Returns both rosters, once the other organisation's is accepted.
    pub fn rosters(&self) -> Option<Rosters<'_>> {
        Some(Rosters::new(self.roster(), self.peer()?))
    }

    /// Checks a roster of the other organisation, and computes the digest to compare.
    ///
    /// # Errors
    /// Fails if the roster was changed, is older than the accepted one, has a signer that does not
    /// succeed its signer, is incomplete, changes a policy without raising its version, or claims
    /// this organisation's committee, roles, names or keys.
    pub fn examine(&self, text: &str) -> Result<Proposal, CeremonyError> {
        let roster = Roster::verify(text)?;
        require!(
            roster.key != self.roster().key,
            "this is your own roster, not the other organisation's"
        );

        if let Some(accepted) = self.peer() {
            let accepted_file = self.state.peer_file.as_deref();
            SuccessionRule::for_peer(self.roster(), accepted, accepted_file)
                .check(&roster, Document::Roster)?;

            if !roster.is_newer_than(accepted) && roster != *accepted {
                return Err(CeremonyError::PlayedBack {
                    document: Document::Roster,
                    version: roster.version,
                    accepted: accepted.version,
                });
            }

            // Without the signed quorum, this organisation could not endorse a recovery.
            require!(
                roster.attestation(Some(text)).is_some()
                    || accepted.attestation(accepted_file).is_none(),
                "the roster lacks the signature on its quorum: its signer must use the current program"
            );

            for (jurisdiction, digest) in &accepted.pseudonym_keys {
                require!(
                    roster.pseudonym_keys.get(jurisdiction) == Some(digest),
                    "the roster changes the pseudonym key of {jurisdiction}, so stored records would be lost"
                );
            }

            if let Some(jurisdiction) = roster.first_forgotten_key(accepted) {
                return Err(invalid_input_error(format!(
                    "the roster drops or changes a later pseudonym key of {jurisdiction}, so stored records would be lost"
                )));
            }
        }

        let rosters = Rosters::new(self.roster(), &roster);
        rosters.check()?;
        let policies = self.accepted_policies();
        consent::check_policies(&roster, &policies)?;

        let mut details = consent::policy_changes(&roster, &policies);
        details.extend(consent::recipient_codes(&roster, self.peer()));
        details.extend(roster.passkey_only_warning(self.peer()));
        details.extend(
            self.peer()
                .into_iter()
                .flat_map(|peer| roster.describe_successions(peer)),
        );

        Ok(Proposal {
            details,
            digest: rosters.digest(),
            changes: roster.changes_since(self.peer()),
            file: text.to_owned(),
            roster,
        })
    }

    fn accepted_policies(&self) -> AcceptedPolicies<'_> {
        self.peer()
            .into_iter()
            .flat_map(|peer| &peer.jurisdictions)
            .chain(&self.state.removed_jurisdictions)
            .map(|served| (served.code, served))
            .collect()
    }

    /// Accepts the other organisation's roster.
    ///
    /// # Security
    /// Call this only after both organisations have compared the proposal's digest. The provider's
    /// next roster seals the pseudonym keys to the accepted organisation.
    pub fn accept(&mut self, proposal: Proposal) {
        // From now on the quorum changes only on request, and not because the committee grows.
        self.state.roster.needed = Some(self.roster().quorum().0);
        let mut removed = self.accepted_policies();
        for served in &proposal.roster.jurisdictions {
            removed.remove(&served.code);
        }
        self.state.removed_jurisdictions = removed.into_values().cloned().collect();
        self.state.peer = Some(proposal.roster);
        self.state.peer_file = Some(proposal.file);
    }

    /// Signs the next version of the roster, and builds the bundle. Both have a new revocation
    /// list, and certificates that are past half their validity, or not valid yet, are renewed.
    ///
    /// # Errors
    /// Fails if the roster breaks a rule or conflicts with the other one. Once the other roster is
    /// accepted, it also fails if this one is incomplete.
    pub fn publish(
        &mut self,
        own_files: &OwnFiles,
        now: Timestamp,
        rng: &mut impl CryptoRng,
    ) -> Result<Publication, CeremonyError> {
        self.check_in_office()?;
        if let Some(changeover) = &mut self.state.changeover {
            changeover.drop_expired(now);
        }

        // Expired certificates are kept, because a fast clock would otherwise erase revocations.
        let forgotten = now.minus(days(AUTHORITY_DAYS));
        self.state
            .issued
            .retain(|issued| forgotten <= issued.not_after);

        let half = now.plus(days(CERTIFICATE_DAYS / 2));
        let latest = now.plus(BACKDATED).plus(days(CERTIFICATE_DAYS));
        let due: Vec<Card> = self
            .roster()
            .members
            .iter()
            .map(|member| &member.card)
            .filter(|card| {
                self.current_certificate(&card.name)
                    .is_none_or(|issued| !(half..=latest).contains(&issued.not_after))
            })
            .cloned()
            .collect();

        for card in &due {
            self.issue_certificate(card, now, rng)?;
        }

        self.revoke(&courier::courier_name()?, now);
        self.raise_version(own_files)?;
        self.state.roster.revocations =
            self.revocation_list(now)?.or(own_files.revocations.clone());
        self.roster().check()?;
        self.rosters().map(Rosters::check).transpose()?;

        let keys = self.open_shared_keys()?;
        if let (Some(peer), Some(keys)) = (self.peer(), &keys)
            && self.roster().is_provider()
        {
            let digests = self.roster().pseudonym_digests();
            let sealed = keys.seal(&digests, &peer.organisation, &peer.encryption, rng)?;
            self.state.roster.sealed_keys = Some(sealed);
        }

        let bundle = self
            .peer()
            .zip(keys.as_ref())
            .map(|(peer, keys)| self.build_bundle(peer, keys, own_files, rng))
            .transpose()?;

        Ok(Publication {
            roster: self.roster().sign(self.peer(), &self.keys.signing)?,
            bundle,
        })
    }

    /// Begins the next version. If machines may rely on the revocation lists to confirm a bundle,
    /// all further lists state this version. That continues after publishing is turned off, because
    /// a machine may have missed that change.
    fn raise_version(&mut self, own_files: &OwnFiles) -> Result<(), CeremonyError> {
        let is_on = limit_seconds(own_files)?.is_some();
        require!(
            !is_on || self.keys.authority.is_some(),
            "settings: [publishing] needs the daily revocation list of `bailiwick org revocations`, \
             which an organisation with its own issuer does not have"
        );
        let stated = stated_version(self.state.list_number);
        // A restored folder may know a later version only from a list, and must not use it again.
        self.state.roster.version = self.state.roster.version.max(stated) + 1;
        if is_on || stated > 0 {
            self.state.list_number = first_list_number(self.state.roster.version)?;
        }
        Ok(())
    }

    fn build_bundle(
        &self,
        peer: &Roster,
        keys: &SharedKeys,
        own_files: &OwnFiles,
        rng: &mut impl CryptoRng,
    ) -> Result<Bundle, CeremonyError> {
        let rosters = Rosters::new(self.roster(), peer);
        let mut certificates = BTreeMap::new();
        let mut sealed_keys = BTreeMap::new();
        for card in self.roster().members.iter().map(|member| &member.card) {
            let name = &card.name;
            let former = self
                .state
                .changeover
                .as_ref()
                .and_then(|changeover| changeover.certificates.get(name));

            let issued = self
                .current_certificate(name)
                .map(|issued| &issued.certificate);
            if let Some(certificate) = former.or(issued) {
                certificates.insert(name.clone(), certificate.clone());
            }

            let digests: Vec<Digest> = rosters
                .shared_keys_for(card)
                .into_iter()
                .flat_map(|(_, lines)| lines)
                .map(|(digest, _)| digest)
                .collect();
            if let Some(to) = card.encryption.as_ref().filter(|_| !digests.is_empty()) {
                sealed_keys.insert(name.clone(), keys.seal(&digests, name, to, rng)?);
            }
        }

        Ok(Bundle {
            trust: trust_file(rosters, own_files)?,
            confirm_within_seconds: limit_seconds(own_files)?,
            register: own_files.register.clone(),
            backups: backup_sections(self.roster(), own_files)?,
            services: ServiceSettings::read(self.roster(), own_files)?,
            certificates,
            sealed_keys,
            own: self.roster().clone(),
            peer: peer.clone(),
            peer_file: self.state.peer_file.clone(),
        })
    }

    /// Signs the next revocation list, as PEM. Returns `None` if the organisation has its own
    /// issuer. During a succession, the last lists of the former authorities follow it.
    ///
    /// # Errors
    /// Fails if the TLS library cannot sign.
    pub fn revocation_list(&mut self, now: Timestamp) -> Result<Option<String>, CeremonyError> {
        self.sign_list(now, now)
    }

    /// Signs a list with the revocations that are in force `now`, which becomes valid at `date`.
    fn sign_list(
        &mut self,
        now: Timestamp,
        date: Timestamp,
    ) -> Result<Option<String>, CeremonyError> {
        self.state.list_number += 1;
        let number = self.state.list_number;
        let revoked = self
            .state
            .issued
            .iter()
            .filter(|issued| now <= issued.not_after)
            .filter_map(|issued| Some((issued.serial, issued.revoked_at?)));

        let former = self
            .state
            .changeover
            .as_ref()
            .map_or("", |change| &change.former_lists);

        self.keys
            .authority
            .as_ref()
            .map(|authority| {
                let validity = date..date.plus(days(LIST_DAYS));
                Ok(authority.revocation_list(number, revoked, validity)? + former)
            })
            .transpose()
    }

    /// Issues a member a certificate for the key in a new signing request. The next bundle has it.
    ///
    /// # Errors
    /// Fails if there is no such member, or the request is invalid.
    pub fn renew(
        &mut self,
        Renewal { name, request, .. }: Renewal,
        now: Timestamp,
        rng: &mut impl CryptoRng,
    ) -> Result<(), CeremonyError> {
        let member = self
            .state
            .roster
            .members
            .iter_mut()
            .find(|member| member.card.name == name)
            .ok_or_else(|| invalid_input_error(format!("{name} is not in the roster")))?;
        member.card.request = request;
        let card = member.card.clone();
        self.issue_certificate(&card, now, rng).map(drop)
    }

    /// Returns a certificate and its private key, both as PEM, with which the organisation gives
    /// its revocation list to the vaults. The certificate is valid for a few minutes. It has a
    /// reviewer's role, which both organisations may issue, and which decides nothing without a
    /// listed key.
    ///
    /// # Errors
    /// Fails if the organisation has its own issuer.
    pub fn publisher(
        &self,
        now: Timestamp,
        rng: &mut impl CryptoRng,
    ) -> Result<(String, Zeroizing<String>), CeremonyError> {
        let Some(authority) = &self.keys.authority else {
            return Err(invalid_input_error(
                "the organisation has no certificate authority",
            ));
        };

        let identity = Identity {
            trust_domain: self.roster().trust_domain.clone(),
            role: PeerRole::Reviewer,
            region: None,
            id: self.roster().organisation.clone(),
        };

        let key = new_tls_key()?;
        let request = signing_request(&key, identity.id.as_str())?;
        let validity = now.minus(BACKDATED)..now.plus(PUBLISHER_VALIDITY);
        let (certificate, _) =
            authority.issue(&identity, &[], &request, rng.next_u64(), validity)?;
        Ok((certificate, key))
    }

    /// Returns the members whose newest certificate expires before `time`.
    pub fn expiring_before(&self, time: Timestamp) -> Vec<&Name> {
        self.roster()
            .members
            .iter()
            .map(|member| &member.card.name)
            .filter(|name| {
                self.current_certificate(name)
                    .is_some_and(|issued| issued.not_after < time)
            })
            .collect()
    }

    /// Issues a certificate, and returns its digest. With an own issuer, or for a reviewer who has
    /// only passkeys, nothing is issued and the digest is that of the signing request.
    pub(crate) fn issue_certificate(
        &mut self,
        card: &Card,
        now: Timestamp,
        rng: &mut impl CryptoRng,
    ) -> Result<Digest, CeremonyError> {
        let Some(authority) = self
            .keys
            .authority
            .as_ref()
            .filter(|_| !card.has_only_passkeys())
        else {
            return Ok(sha256(card.request.as_bytes()));
        };

        // TOML has only signed integers.
        let serial = (rng.next_u64() >> 1) | 1;
        let validity = validity_for_days(now, CERTIFICATE_DAYS);
        let not_after = validity.end;
        let (certificate, digest) = authority.issue(
            &self.state.roster.identity_of(card),
            card.host().as_slice(),
            &card.request,
            serial,
            validity,
        )?;

        if let Some(changeover) = &mut self.state.changeover {
            changeover.certificates.remove(&card.name);
        }

        self.state.issued.push(IssuedCertificate {
            name: card.name.clone(),
            serial,
            not_after,
            revoked_at: None,
            certificate,
        });

        Ok(digest)
    }

    /// Revokes all certificates of a member, because a thief may have kept an older one.
    pub fn revoke(&mut self, name: &Name, now: Timestamp) {
        for issued in self
            .state
            .issued
            .iter_mut()
            .filter(|issued| issued.name == *name)
        {
            issued.revoked_at.get_or_insert(now);
        }
    }

    fn current_certificate(&self, name: &Name) -> Option<&IssuedCertificate> {
        self.state
            .issued
            .iter()
            .rfind(|issued| issued.name == *name && issued.revoked_at.is_none())
    }

    /// Opens the shared keys. Returns `None` if the provider has not sent them yet.
    pub(crate) fn open_shared_keys(&self) -> Result<Option<SharedKeys>, CeremonyError> {
        let name = &self.roster().organisation;
        let open = |sealed: &String| SharedKeys::open(sealed, name, &self.keys.encryption);
        let received = self
            .peer()
            .filter(|peer| peer.is_provider())
            .and_then(|peer| peer.sealed_keys.as_ref())
            .map(open);
        match (received, &self.state.sealed_keys) {
            // The provider seals its keys to a new administrator only once it has accepted it.
            (None | Some(Err(_)), Some(kept)) => open(kept).map(Some),
            (received, _) => received.transpose(),
        }
    }

    /// Seals all shared keys that the roster names to the provider itself.
    pub(crate) fn keep_shared_keys(
        &mut self,
        keys: &SharedKeys,
        rng: &mut impl CryptoRng,
    ) -> Result<(), CeremonyError> {
        let roster = self.roster();
        let digests: Vec<Digest> = roster
            .pseudonym_digests()
            .into_iter()
            .chain(roster.record_key)
            .collect();
        let sealed = keys.seal(&digests, &roster.organisation, &roster.encryption, rng)?;
        self.state.sealed_keys = Some(sealed);
        Ok(())
    }
}
