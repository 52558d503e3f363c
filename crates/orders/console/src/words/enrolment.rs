//! The reasons why a new passkey cannot be enrolled, with their translated texts.

use bailiwick_answer::Language;
use bailiwick_envelope::passkey::AssertionError;

use crate::texts::enrolment::*;

/// The reason why a new passkey cannot be enrolled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EnrolmentError {
    /// The browser sent no public key.
    NoKey,
    /// The key is invalid, or its algorithm is not supported.
    OtherKey,
    NotVerified,
    NotPresent,
    /// The new passkey's test signature is for another web address than the console's.
    Address,
    /// The new passkey's test signature was made in a page that is embedded in another page.
    Framed,
    /// The new passkey's test signature is by another key, or for another challenge.
    Signature,
    /// The response breaks the rules of Web Authentication.
    Malformed,
}

impl From<AssertionError> for EnrolmentError {
    fn from(error: AssertionError) -> Self {
        match error {
            AssertionError::NotVerified => Self::NotVerified,
            AssertionError::NotPresent => Self::NotPresent,
            AssertionError::Origin | AssertionError::RelyingParty => Self::Address,
            AssertionError::CrossOrigin => Self::Framed,
            AssertionError::Signature | AssertionError::Challenge => Self::Signature,
            AssertionError::Length
            | AssertionError::SignatureForm
            | AssertionError::ClientData
            | AssertionError::Type
            | AssertionError::AuthenticatorData => Self::Malformed,
        }
    }
}

impl EnrolmentError {
    /// Returns the text that says what went wrong, and what the person can do.
    pub(crate) fn text(self, language: Language) -> &'static str {
        language.of(match self {
            Self::NoKey => NO_KEY,
            Self::OtherKey => OTHER_KEY,
            Self::NotVerified => NOT_VERIFIED,
            Self::NotPresent => NOT_PRESENT,
            Self::Address => ADDRESS,
            Self::Framed => FRAMED,
            Self::Signature => SIGNATURE,
            Self::Malformed => MALFORMED,
        })
    }
}
