//! An approver's list of signers with [extensions](crate::extensions)
//! (docs/explanation/cryptography.md section 17).
//!
//! ```text
//! roster = Sig(m, "signers", jurisdiction, origin, R, m, issued_at, unfreeze_signers, grants, extensions)
//! ```
//! An empty list is left out, which gives the signature of a plain [`SignerRoster`].

use serde::{Deserialize, Serialize};

use crate::encoding::{Canonical, Decoder, Encoder};
use crate::extensions::{ExtensionError, ExtensionTag, Extensions};
use crate::keys::{IdentityKey, SignatureError, SigningKey, sign};
use crate::pseudonym_keys::{KEYS, KeySuccessor};
use crate::signers::SignerRoster;
use crate::tags::SignatureTag;

/// A list of signers whose signature also covers its extensions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ExtendedRoster {
    /// The list of signers, with the signature.
    pub roster: SignerRoster,
    /// The extensions.
    pub extensions: Extensions,
}

impl ExtendedRoster {
    /// Joins a list of signers with the extensions that it was signed with.
    pub fn new(roster: SignerRoster, extensions: Extensions) -> Self {
        Self { roster, extensions }
    }

    /// Signs a list of signers again, together with `extensions`.
    pub fn sign(roster: SignerRoster, extensions: Extensions, key: &SigningKey) -> Self {
        let mut extended = Self { roster, extensions };
        extended.roster.signature = sign(key, SignatureTag::Signers, |e| extended.encode_fields(e));
        extended
    }

    /// Verifies the approver's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign the list with exactly these extensions.
    pub fn verify(&self, member: &IdentityKey) -> Result<(), SignatureError> {
        let fill = |e: &mut Encoder| self.encode_fields(e);
        member.verify(SignatureTag::Signers, fill, &self.roster.signature)
    }

    /// Returns the extensions of an approver that has these later pseudonym keys.
    pub fn extensions_for(later_keys: &[KeySuccessor]) -> Extensions {
        let mut extensions = Extensions::default();
        if !later_keys.is_empty() {
            let mut value = Encoder::new();
            value.items(later_keys);
            extensions.set_critical(ExtensionTag::LATER_KEYS, value.finish());
        }
        extensions
    }

    /// Returns the later pseudonym keys that the approver has.
    ///
    /// # Errors
    /// Returns [`ExtensionError`] if their list is invalid, or if another extension is critical.
    pub fn later_keys(&self) -> Result<Vec<KeySuccessor>, ExtensionError> {
        let tag = ExtensionTag::LATER_KEYS;
        self.extensions.check_critical(&[tag])?;
        let Some(value) = self.extensions.value(tag) else {
            return Ok(self.roster.signers.released_later_keys());
        };
        let mut decoder = Decoder::new(value);
        decoder
            .items("successors", usize::from(KEYS))
            .ok()
            .filter(|_| decoder.is_empty())
            .ok_or(ExtensionError::Value(tag.number))
    }

    fn encode_fields(&self, encoder: &mut Encoder) {
        self.roster.encode_fields(encoder);
        if !self.extensions.is_empty() {
            self.extensions.encode(encoder);
        }
    }
}

impl From<SignerRoster> for ExtendedRoster {
    fn from(roster: SignerRoster) -> Self {
        Self::new(roster, Extensions::default())
    }
}
