//! A member's request for a certificate with a new TLS key.
//!
//! The member signs the request with the identity key on its card, so no code has to be compared by
//! phone. The request names the signing request that it replaces, so it can be answered only once,
//! and an old request cannot bring back a key that was given up.

use bailiwick_envelope::{IdentityKey, SigningKey, sha256};
use bailiwick_types::{Digest, Name};
use serde::{Deserialize, Serialize};

use crate::card::Card;
use crate::document::Document;
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::roster::Roster;

/// A request for a certificate with a new TLS key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Renewal {
    /// The member's id.
    pub name: Name,
    identity: IdentityKey,
    /// The digest of the signing request that the roster has for the member.
    replaces: Digest,
    /// The signing request for the new key, as PEM.
    pub(crate) request: String,
}

impl Renewal {
    /// Returns the file in which the owner of `card` asks for a certificate for `request`.
    ///
    /// # Errors
    /// Fails if the file cannot be encoded.
    pub fn sign(card: &Card, request: String, key: &SigningKey) -> Result<String, CeremonyError> {
        let renewal = Self {
            name: card.name.clone(),
            identity: IdentityKey::of(key),
            replaces: sha256(card.request.as_bytes()),
            request,
        };
        Document::Renewal.sign(&renewal, key)
    }

    /// Parses a request's file, and checks it against an organisation's roster.
    ///
    /// # Errors
    /// Fails if the file was changed, is not from the member that it names, or is outdated.
    pub fn verify(text: &str, roster: &Roster) -> Result<Self, CeremonyError> {
        let renewal: Self = Document::Renewal.verify(text, |renewal: &Self| renewal.identity)?;
        let name = &renewal.name;
        let card = &roster
            .member(name)
            .ok_or_else(|| invalid_input_error(format!("{name} is not in your roster")))?
            .card;
        require!(
            card.identity == renewal.identity,
            "the request is not signed with the key on the card of {name}"
        );
        require!(
            sha256(card.request.as_bytes()) == renewal.replaces,
            "the request was already answered, or {name} made it without your newest bundle"
        );
        Ok(renewal)
    }
}
