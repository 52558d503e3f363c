//! The reasons for which a card, a roster, a bundle or a change is refused.

use bailiwick_types::{Name, Timestamp};

use crate::document::Document;

/// The reason that a step of the set-up is refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CeremonyError {
    /// The file is not a document of the expected kind.
    #[error("this is not a valid {document}: {reason}")]
    Malformed {
        /// The expected kind of document.
        document: Document,
        /// The problem with the file.
        reason: String,
    },
    /// The file's signature does not verify.
    #[error("the {0} was changed after it was signed")]
    Signature(Document),
    /// The file is signed by another key than the one that was accepted earlier.
    #[error("the {0} is signed by another organisation than the one accepted earlier")]
    OtherSigner(Document),
    /// The file would replace a newer one.
    #[error("the {document} has version {version}, but version {accepted} was already accepted")]
    PlayedBack {
        /// The kind of document.
        document: Document,
        /// The version of the refused file.
        version: u64,
        /// The version in force.
        accepted: u64,
    },
    /// A card, a roster or a change breaks a rule.
    #[error("{0}")]
    Invalid(String),
    /// A roster lacks something that a working cluster needs.
    #[error("the roster of {organisation} lacks {}", missing.join("; "))]
    Incomplete {
        /// The roster's organisation.
        organisation: Name,
        /// Each missing thing.
        missing: Vec<String>,
    },
    /// A new key of an organisation has neither the old key's consent nor those that replace it.
    #[error("the new key of {organisation} needs the consent of the old key, or else of {missing}")]
    NoConsent {
        /// The organisation.
        organisation: Name,
        /// Whose consent is missing.
        missing: String,
    },
    /// The file is signed with a key whose replacement has already been accepted.
    #[error("the {document} is signed with a key of {organisation} that has been replaced")]
    ReplacedKey {
        /// The kind of file.
        document: Document,
        /// The organisation.
        organisation: Name,
    },
    /// A machine's wait for a recovery has not ended.
    #[error("this machine waits for the recovery of an organisation's key until {0}")]
    TooEarly(Timestamp),
    /// A certificate, a signing request or a revocation list cannot be read or made.
    #[error("certificate: {0}")]
    Certificate(String),
}

impl CeremonyError {
    /// Returns what the user should do next.
    pub fn remedy(&self) -> &'static str {
        match self {
            Self::Malformed { .. } => "check the file's name, or ask its sender for a new copy",
            Self::Signature(_) | Self::OtherSigner(_) => {
                "do not use this file; call its sender, and ask for a new copy"
            }
            Self::PlayedBack { .. } => "ask its sender for the newest file",
            Self::NoConsent { .. } => {
                "the new administrator must collect the missing consents; a machine that has missed changes \
                 of approvers first needs the old key's last bundle"
            }
            Self::ReplacedKey { .. } => {
                "use the new administrator's file. If this one is an objection, ask its sender who holds the new \
                 key; a quorum of approvers can replace an impostor with another recovery"
            }
            Self::TooEarly(_) => "run the command again after that time",
            Self::Invalid(_) | Self::Certificate(_) => {
                "correct it and try again; `bailiwick org show` lists the roster"
            }
            Self::Incomplete { .. } => {
                "that organisation adds what is missing with `bailiwick org admit`; to exchange a \
                 member, use its option --replaces"
            }
        }
    }
}

impl From<rcgen::Error> for CeremonyError {
    fn from(error: rcgen::Error) -> Self {
        Self::Certificate(error.to_string())
    }
}

/// Returns [`CeremonyError::Invalid`] with the given message unless the condition holds.
macro_rules! require {
    ($condition:expr, $($message:tt)+) => {
        if !$condition {
            return Err($crate::CeremonyError::Invalid(format!($($message)+)));
        }
    };
}
pub(crate) use require;

/// Converts the error of a library into [`CeremonyError::Invalid`].
pub(crate) fn invalid_input_error(error: impl ToString) -> CeremonyError {
    CeremonyError::Invalid(error.to_string())
}
