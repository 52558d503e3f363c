//! A new administrator's request, and the files in which the consents to it travel.
//!
//! ```text
//! request   the new keys, signed with the new key                  -> those who must consent
//! consent   a signature on the terms, and the signer's shared keys -> the new administrator
//! ```
//!
//! A consent also has the shared keys that its signer holds, sealed to the new administrator. No
//! private key of an organisation ever travels.

use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_threshold::DecapsulationKey;
use bailiwick_threshold::hpke::check_recipient;
use bailiwick_types::{Name, Timestamp};
use rand_core::CryptoRng;
use serde::{Deserialize, Serialize};

use crate::bundle::Bundle;
use crate::card::{EncryptionKey, Kind};
use crate::code::Code;
use crate::document::Document;
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::recovery_wait::Wait;
use crate::roster::{Roster, organisation_code};
use crate::shared_keys::SharedKeys;
use crate::succession::{Consent, Endorsement, Terms};

/// The request of a new key to succeed an organisation's key. The new key signs it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SuccessionRequest {
    /// The old key's last roster, if it is newer than the last bundle that is left.
    pub(crate) last_roster: Option<String>,
    pub(crate) encryption: EncryptionKey,
    pub(crate) terms: Terms,
}

/// A consent on its way to the new administrator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ConsentFile {
    pub(crate) sealed_keys: String,
    pub(crate) terms: Terms,
    pub(crate) consent: Consent,
    /// The other organisation's endorsement. It travels as an enclosure.
    #[serde(skip)]
    pub(crate) endorsement: Option<Endorsement>,
}

impl SuccessionRequest {
    /// Parses a request's file. The caller must compare its [code](Self::code) with the new
    /// administrator.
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

    /// Returns whether the request is to replace this roster's key, or a former key that a recovery
    /// can still start from.
    pub fn replaces(&self, roster: &Roster) -> bool {
        roster.replaceable_signers().contains(&self.terms.from)
    }

    /// Describes how the old key objects to the request, if this roster shows that it does.
    pub fn objection(&self, roster: &Roster) -> Option<String> {
        roster.objection_to(&self.terms)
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

    /// Returns whether this record counts for `request`. A record from the future does not.
    pub fn is_for(&self, request: &SuccessionRequest, now: Timestamp) -> bool {
        self.counts_for(&request.terms, now)
    }
}

impl ConsentFile {
    /// Parses a consent's file.
    ///
    /// # Errors
    /// Fails if the file is not a consent, or was changed.
    pub fn verify(text: &str) -> Result<Self, CeremonyError> {
        let mut file: Self = Document::Consent.verify(text, |file: &Self| file.consent.signer)?;
        file.endorsement = Document::Consent.enclosed(text)?;
        Ok(file)
    }

    pub(crate) fn sign(&self, key: &SigningKey) -> Result<String, CeremonyError> {
        Document::Consent.sign_with(self, self.endorsement.as_ref(), key)
    }
}

impl Bundle {
    /// Checks that the member `name`, whose accepted bundle this is, could consent to a request.
    ///
    /// # Errors
    /// Fails if the member is neither an approver nor an edge, or if the request is for another key
    /// or starts from a version that the member cannot confirm.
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

        // A request that could claim any version would hide the old key's objection.
        let last = request
            .last_roster
            .as_deref()
            .map(Roster::verify)
            .transpose()?;

        let version = request.terms.version;
        require!(
            request.terms.from != self.own.key
                || version <= self.version()
                || last.is_some_and(|last| last.key == self.own.key && last.version == version),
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

        let keys = self
            .sealed_keys
            .get(name)
            .map(|sealed| SharedKeys::open(sealed, name, encryption))
            .transpose()?
            .unwrap_or_default();

        let organisation = &self.own.organisation;
        let file = ConsentFile {
            sealed_keys: keys.seal(&keys.digests(), organisation, &request.encryption, rng)?,
            terms: request.terms,
            consent: request.terms.sign(signing),
            endorsement: None,
        };
        file.sign(signing)
    }
}
