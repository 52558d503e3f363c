//! The verdict on an authority's electronic seal. It is plain data, so that an approver can use it
//! without the parsers that produce it in another process.

use crate::{Digest, Timestamp};

/// A signature that was verified successfully.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VerifiedSignature {
    /// The certificate's subject name.
    pub signer: String,
    /// The organisation in the subject name. For a seal, this is its owner.
    pub organization: Option<String>,
    /// SHA-256 of the certificate.
    pub certificate: Digest,
    /// The signing time that the signer claims. It is not verified.
    pub signed_at: Option<Timestamp>,
    /// The first instant at which the certificate is valid.
    pub valid_from: Timestamp,
    /// The first instant at which the certificate is no longer valid.
    pub valid_until: Timestamp,
    /// The certificate's revocation status, according to the available lists.
    pub revocation: Revocation,
}

/// The revocation status of a signer's certificate that is not known to be revoked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Revocation {
    /// The certificate is not on its issuer's revocation list, which was current when the document
    /// arrived.
    NotRevoked,
    /// No current revocation list from the certificate's issuer was available.
    Unknown,
}

/// The reason why it is not known whether an order's files have a seal.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SealFailure {
    /// The verifier used up its processor time. Other load on the machine does not count.
    #[error("the order's files take too long to verify: ask the authority for another copy")]
    TooSlow,
    /// The verifier crashed on the files, used up its memory, or gave an invalid answer.
    #[error(
        "the order's files crash the verifier or need too much memory: ask the authority for \
         another copy"
    )]
    Crashed,
    /// The verifier is still running, or the machine could not run it. This says nothing about the
    /// files, so the caller must ask again later.
    #[error("the order's files have not been verified yet: try again in a minute")]
    Pending,
}
