//! A successor's request, and the consents to it: of the old key, of the other organisation, and of
//! the organisation's own approvers and edges.
//!
//! A consent also has the shared keys that its signer holds, sealed to the successor. No private key of
//! an organisation ever travels.

use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_threshold::DecapsulationKey;
use bailiwick_threshold::hpke::check_recipient;
use bailiwick_types::{Digest, Name, Timestamp};
use rand_core::CryptoRng;
use serde::{Deserialize, Serialize};

use super::{Consent, Succession, Terms};
use crate::bundle::Bundle;
use crate::card::{EncryptionKey, Kind};
use crate::code::Code;
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::organisation::{Organisation, days};
use crate::roster::{Roster, organisation_code};
use crate::shared_keys::SharedKeys;
use crate::signed::Document;

/// How many days a machine waits before it consents, so that the old key can veto. It leaves three
/// weeks of the lost authority's last [revocation list](crate::LIST_DAYS) for the other steps.
pub const RECOVERY_DAYS: u64 = 7;

/// The request of a new key to succeed an organisation's key. The new key signs it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SuccessionRequest {
    /// The old key's last roster, if it is newer than the last bundle that is left.
    pub(crate) last_roster: Option<String>,
    pub(crate) encryption: EncryptionKey,
    pub(crate) terms: Terms,
}

/// A machine's own record of when its operator first consented to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Wait {
    since: Timestamp,
    terms: Terms,
}

/// A consent on its way to the successor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ConsentFile {
    pub(super) sealed_keys: String,
    pub(super) terms: Terms,
    pub(super) consent: Consent,
}

impl SuccessionRequest {
    /// Parses a request's file. The caller must compare its [code](Self::code) with the successor.
    ///
    /// # Errors
    /// Fails if the file is not a request, or was changed.
    pub fn verify(text: &str) -> Result<Self, CeremonyError> {
        let request: Self = Document::Succession.verify(text, |request: &Self| request.terms.to)?;
        check_recipient(&request.encryption.0).map_err(invalid_input_error)?;
        Ok(request)
    }

    /// Returns the code that the organisation will have under its new key.
    pub fn code(&self) -> Code {
        organisation_code(self.terms.to)
    }

    /// Returns whether the request is to replace this roster's key.
    pub fn replaces(&self, roster: &Roster) -> bool {
        self.terms.from == roster.key
    }

    /// Signs the consent of `key`, with the shared keys `digests` for the successor `organisation`.
    fn answer(
        &self,
        organisation: &Name,
        (keys, digests): (&SharedKeys, &[Digest]),
        handovers: Vec<Succession>,
        key: &SigningKey,
        rng: &mut impl CryptoRng,
    ) -> Result<String, CeremonyError> {
        let file = ConsentFile {
            sealed_keys: keys.seal(digests, organisation, &self.encryption, rng)?,
            terms: self.terms,
            consent: Consent {
                handovers,
                ..self.terms.sign(key)
            },
        };
        Document::Consent.sign(&file, key)
    }
}

impl Wait {
    /// Starts to wait for a request.
    pub fn start(request: &SuccessionRequest, now: Timestamp) -> Self {
        Self {
            since: now,
            terms: request.terms,
        }
    }

    /// Returns whether this record counts for `request`. A record from the future does not, because a
    /// fast clock would otherwise block the recovery.
    pub fn is_for(&self, request: &SuccessionRequest, now: Timestamp) -> bool {
        self.terms == request.terms && self.since <= now
    }

    /// Returns the time from which the machine may consent.
    pub fn ends(&self) -> Timestamp {
        self.since.plus(days(RECOVERY_DAYS))
    }
}

impl ConsentFile {
    /// Parses a consent's file.
    ///
    /// # Errors
    /// Fails if the file is not a consent, or was changed.
    pub fn verify(text: &str) -> Result<Self, CeremonyError> {
        Document::Consent.verify(text, |file: &Self| file.consent.signer)
    }
}

impl Bundle {
    /// Checks that the member `name`, whose accepted bundle this is, could consent to a request.
    ///
    /// # Errors
    /// Fails if the member is neither an approver nor an edge, if the request is for another key or
    /// starts from a version that the member cannot confirm, or if the old key has vetoed it.
    pub fn check_request(
        &self,
        request: &SuccessionRequest,
        name: &Name,
        identity: IdentityKey,
    ) -> Result<(), CeremonyError> {
        let kind = self.member(name, identity)?.card.kind;
        require!(
            matches!(kind, Kind::Approver | Kind::Edge),
            "only an approver or an edge consents to a new key, and {name} has the role {kind}"
        );
        require!(
            request.replaces(&self.own),
            "the request is not for the present key of {}",
            self.own.organisation
        );
        request.terms.check_veto(&self.own)?;
        // A request that could claim any version would put itself beyond the old key's veto.
        let last = request.last_roster.as_deref().map(Roster::verify);
        let last = last.transpose()?;
        let version = request.terms.version;
        require!(
            (last.iter().chain([&self.own]))
                .any(|roster| request.replaces(roster) && roster.version == version),
            "the request starts from version {version}, but {name} has version {}; give it the \
             bundle from which the request was made",
            self.version()
        );
        Ok(())
    }

    /// Returns the consent of the member `name` to a request. `wait` is the member's own record.
    ///
    /// # Errors
    /// Fails as [`Bundle::check_request`] does, and if the member has not waited long enough.
    pub fn consent(
        &self,
        request: &SuccessionRequest,
        wait: &Wait,
        name: &Name,
        (signing, encryption): (&SigningKey, &DecapsulationKey),
        now: Timestamp,
        rng: &mut impl CryptoRng,
    ) -> Result<String, CeremonyError> {
        self.check_request(request, name, IdentityKey::of(signing))?;
        require!(
            wait.is_for(request, now),
            "{name} has not begun to wait for this request"
        );
        if now < wait.ends() {
            return Err(CeremonyError::TooEarly(wait.ends()));
        }
        let keys = (self.sealed_keys.get(name))
            .map(|sealed| SharedKeys::open(sealed, name, encryption))
            .transpose()?
            .unwrap_or_default();
        let held = (&keys, &keys.digests()[..]);
        request.answer(&self.own.organisation, held, Vec::new(), signing, rng)
    }
}

impl Organisation {
    /// Returns this organisation's consent to a new key for itself, or for the other organisation.
    ///
    /// # Security
    /// Call this only after the request's code has been compared with the successor. The consent gives
    /// the successor the pseudonym keys.
    ///
    /// # Errors
    /// Fails if the request is for neither key, or starts from an outdated version.
    pub fn consent(
        &self,
        request: &SuccessionRequest,
        rng: &mut impl CryptoRng,
    ) -> Result<String, CeremonyError> {
        self.check_in_office()?;
        let own = self.roster();
        let replaced = (std::iter::once(own).chain(self.peer()))
            .find(|roster| request.replaces(roster))
            .ok_or_else(|| {
                invalid_input_error("the request is not for the present key of either organisation")
            })?;
        request.terms.check_veto(replaced)?;
        let keys = self.open_shared_keys()?.unwrap_or_default();
        let mut digests = keys.digests();
        let mut handovers = Vec::new();
        if !request.replaces(own) {
            digests.retain(|digest| own.record_key != Some(*digest));
            handovers.extend(own.successions.iter().filter_map(Succession::handover));
        }
        let (name, key) = (&replaced.organisation, &self.keys().signing);
        request.answer(name, (&keys, &digests), handovers, key, rng)
    }
}
