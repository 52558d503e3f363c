//! Signatures on decisions and statements, which people make with a key file or a passkey.

use crate::encoding::Encoder;
use crate::keys::{IdentityKey, Signature, SignatureError};
use crate::passkey::{self, Assertion};
use crate::tags::SignatureTag;

/// A person's signature on a decision or a statement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DecisionSignature {
    /// A signature made with a key file on the person's own device.
    Key(Signature),
    /// An assertion made with a passkey or security key in a browser.
    Passkey(Box<Assertion>),
}

impl DecisionSignature {
    /// A placeholder in an object that has not been signed yet.
    pub const MISSING: Self = Self::Key(Signature::MISSING);

    /// Returns whether a passkey made the signature.
    pub fn is_by_passkey(&self) -> bool {
        matches!(self, Self::Passkey(_))
    }

    /// Verifies that `signer` signed the fields that `fill` writes. `signer` is a public key or the
    /// identity of a passkey.
    ///
    /// # Errors
    /// [`SignatureError`] when it did not.
    pub(crate) fn verify(
        &self,
        signer: &IdentityKey,
        tag: SignatureTag,
        fill: impl FnOnce(&mut Encoder),
    ) -> Result<(), SignatureError> {
        match self {
            Self::Key(signature) => signer.verify(tag, fill, signature),
            Self::Passkey(assertion) => {
                let is_signers_passkey = assertion.credential().identity() == *signer;
                if is_signers_passkey && assertion.verify(&passkey::challenge(tag, fill)).is_ok() {
                    Ok(())
                } else {
                    Err(SignatureError { tag })
                }
            }
        }
    }

    /// Verifies the signature for use in the log with origin line `log`. Outside development
    /// clusters, this also rejects passkeys used on pages without TLS.
    ///
    /// # Errors
    /// As [`DecisionSignature::verify`].
    pub(crate) fn verify_in(
        &self,
        log: &str,
        signer: &IdentityKey,
        tag: SignatureTag,
        fill: impl FnOnce(&mut Encoder),
    ) -> Result<(), SignatureError> {
        match self {
            Self::Passkey(assertion) if !assertion.credential().counts_in(log) => {
                Err(SignatureError { tag })
            }
            _ => self.verify(signer, tag, fill),
        }
    }
}
