//! Assertions, which are a passkey's responses to challenges, and their verification (Web
//! Authentication Level 3, section 7.2).

use bailiwick_types::Digest;

use super::client_data;
use super::credential::{Credential, PasskeyKey};
use crate::canonical_fields;
use crate::keys::Signature;
use crate::tags::sha256;

/// The maximum length of `clientDataJSON`. The four standard fields take 430 bytes with the longest
/// origin, and browsers add more.
const CLIENT_DATA_BYTES: usize = 1024;
/// The size of `authenticatorData` without extensions: the SHA-256 of the relying party's id, the
/// flags, and a 4-byte counter.
const PLAIN_BYTES: usize = 37;
/// The maximum length of `authenticatorData`. We request no extensions, but some authenticators add
/// one anyway.
const AUTHENTICATOR_DATA_BYTES: usize = 256;

/// Flags of `authenticatorData`.
const USER_PRESENT: u8 = 0x01;
const USER_VERIFIED: u8 = 0x04;
const BACKUP_ELIGIBLE: u8 = 0x08;
const BACKED_UP: u8 = 0x10;
const NEW_CREDENTIAL: u8 = 0x40;
const EXTENSIONS: u8 = 0x80;

/// The exact bytes that a browser and an authenticator produced in response to a challenge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assertion {
    credential: Credential,
    authenticator_data: Vec<u8>,
    client_data: Vec<u8>,
    /// As many bytes as the key's algorithm needs.
    signature: Vec<u8>,
}

/// The reason that an assertion is invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum AssertionError {
    /// A part of the assertion has a length that no browser produces.
    #[error("a part has an impossible length")]
    Length,
    /// The signature's format does not match the key's algorithm.
    #[error("the signature has another form than its algorithm")]
    SignatureForm,
    /// `clientDataJSON` is malformed or ambiguous.
    #[error("clientDataJSON is not one JSON object with distinct fields")]
    ClientData,
    /// The response is not of type `webauthn.get`. It may be from a registration or a payment.
    #[error("it answers another kind of question")]
    Type,
    /// The assertion signs a different challenge.
    #[error("it answers another challenge")]
    Challenge,
    /// The assertion was made on a page with a different origin.
    #[error("it was made on a page of another origin")]
    Origin,
    /// The page was embedded in another page.
    #[error("it was made in a frame of another page")]
    CrossOrigin,
    /// The assertion is for a different relying party.
    #[error("it was made for another relying party")]
    RelyingParty,
    /// The authenticator did not detect a user's presence.
    #[error("nobody was present")]
    NotPresent,
    /// The authenticator did not verify the user by PIN, fingerprint or face.
    #[error("the authenticator did not verify who used it: set a PIN or a fingerprint for it")]
    NotVerified,
    /// The authenticator's data contradict themselves.
    #[error("the authenticator's data contradict themselves")]
    AuthenticatorData,
    /// The passkey did not sign this.
    #[error("the signature does not verify")]
    Signature,
}

impl Assertion {
    /// Creates an assertion from its parts without verifying it. Call [`Assertion::verify`] for
    /// that.
    ///
    /// # Errors
    /// [`AssertionError::Length`].
    pub fn new(
        credential: Credential,
        authenticator_data: Vec<u8>,
        client_data: Vec<u8>,
        signature: Signature,
    ) -> Result<Self, AssertionError> {
        Self::from_parts(
            credential,
            authenticator_data,
            client_data,
            signature.0.to_vec(),
        )
    }

    fn from_parts(
        credential: Credential,
        authenticator_data: Vec<u8>,
        client_data: Vec<u8>,
        signature: Vec<u8>,
    ) -> Result<Self, AssertionError> {
        let assertion = Self {
            credential,
            authenticator_data,
            client_data,
            signature,
        };
        if assertion.has_possible_lengths() {
            Ok(assertion)
        } else {
            Err(AssertionError::Length)
        }
    }

    fn has_possible_lengths(&self) -> bool {
        (PLAIN_BYTES..=AUTHENTICATOR_DATA_BYTES).contains(&self.authenticator_data.len())
            && self.client_data.len() <= CLIENT_DATA_BYTES
            && self.signature.len() == self.credential.key().signature_bytes()
    }

    /// Creates an assertion from a browser's response, in which ES256 signatures are DER-encoded.
    ///
    /// # Errors
    /// [`AssertionError::Length`], [`AssertionError::SignatureForm`].
    pub fn of_browser(
        credential: Credential,
        authenticator_data: Vec<u8>,
        client_data: Vec<u8>,
        signature: &[u8],
    ) -> Result<Self, AssertionError> {
        let signature = match credential.key() {
            PasskeyKey::Es256(_) => der_to_fixed_signature(signature).map(Vec::from),
            key => (signature.len() == key.signature_bytes()).then(|| signature.to_vec()),
        };
        let signature = signature.ok_or(AssertionError::SignatureForm)?;
        Self::from_parts(credential, authenticator_data, client_data, signature)
    }

    /// Returns whether only vaults that support version 15 or later of the commands accept this
    /// passkey response. That is so if its key is RSA, or if its `clientDataJSON` starts with a
    /// byte order mark or has `null` for `crossOrigin` or `topOrigin`.
    pub fn needs_version_15(&self) -> bool {
        matches!(self.credential.key(), PasskeyKey::Rs256(_))
            || client_data::is_unusual(&self.client_data)
    }

    /// Returns the passkey that the assertion claims to be from.
    pub fn credential(&self) -> &Credential {
        &self.credential
    }

    /// Verifies that the assertion's passkey signed `challenge` on a page of its own origin, and
    /// that the authenticator verified the user. The caller must look up the passkey's owner in a
    /// certificate or trust file.
    ///
    /// # Errors
    /// [`AssertionError`] names the first check that fails.
    pub fn verify(&self, challenge: &Digest) -> Result<(), AssertionError> {
        client_data::check(&self.client_data, challenge, self.credential.origin())?;
        self.check_authenticator_data()?;
        let hashed = sha256(&self.client_data);
        let signed = [self.authenticator_data.as_slice(), &hashed.0].concat();
        if self.credential.key().has_signed(&signed, &self.signature) {
            Ok(())
        } else {
            Err(AssertionError::Signature)
        }
    }

    fn check_authenticator_data(&self) -> Result<(), AssertionError> {
        let (rp_id_hash, rest) = self.authenticator_data.split_at(Digest::LENGTH);
        if *rp_id_hash != sha256(self.credential.rp_id().as_bytes()).0 {
            return Err(AssertionError::RelyingParty);
        }

        let has_flag = |flag: u8| rest[0] & flag != 0;
        if !has_flag(USER_PRESENT) {
            return Err(AssertionError::NotPresent);
        }
        if !has_flag(USER_VERIFIED) {
            return Err(AssertionError::NotVerified);
        }

        let is_longer = self.authenticator_data.len() > PLAIN_BYTES;
        let is_consistent = !has_flag(NEW_CREDENTIAL)
            && has_flag(EXTENSIONS) == is_longer
            && (has_flag(BACKUP_ELIGIBLE) || !has_flag(BACKED_UP));
        if is_consistent {
            Ok(())
        } else {
            Err(AssertionError::AuthenticatorData)
        }
    }
}

canonical_fields!(
    Assertion as "assertion": credential, authenticator_data, client_data, signature;
    "data", "a part has an impossible length": |assertion| assertion.has_possible_lengths()
);

/// Converts a DER-encoded ECDSA signature to the fixed-size form `r || s`.
fn der_to_fixed_signature(der: &[u8]) -> Option<[u8; 64]> {
    let (numbers, after) = read_der_element(der, 0x30)?;
    let (r, rest) = read_der_element(numbers, 0x02)?;
    let (s, last) = read_der_element(rest, 0x02)?;
    if !after.is_empty() || !last.is_empty() {
        return None;
    }
    let mut fixed = [0; 64];
    let (halves, _) = fixed.as_chunks_mut::<32>();
    for (half, number) in halves.iter_mut().zip([r, s]) {
        // DER adds a leading zero before a high bit to mark the number as positive.
        let number = number.trim_prefix(&[0]);
        let start = half.len().checked_sub(number.len())?;
        half[start..].copy_from_slice(number);
    }
    Some(fixed)
}

/// Reads a DER element with this tag and under 128 bytes. Returns its content and the remaining
/// input.
fn read_der_element(der: &[u8], tag: u8) -> Option<(&[u8], &[u8])> {
    match der {
        [found_tag, length @ 0..0x80, rest @ ..] if *found_tag == tag => {
            rest.split_at_checked(usize::from(*length))
        }
        _ => None,
    }
}
