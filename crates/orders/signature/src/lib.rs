//! Verifies the electronic signatures and seals with which authorities sign documents, against
//! certificates that the operator trusts.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! CAdES   a CMS message (RFC 5652) for any document, in a separate file (.p7s) or around it (.p7m)
//! PAdES   a CMS message inside a PDF, covering the rest of the file as it was when signed;
//!         validation data may have been appended since
//! ```
//! Certification paths are validated by `pkix-path`. Signatures are verified by AWS-LC, and by
//! RustCrypto on the Brainpool curves. Verification makes no network requests.
//!
//! This crate does not support XML signatures (XAdES) or ASiC containers, and ignores OCSP
//! responses and the times in time-stamps. It does not check whether a certificate is qualified.
//! The policy decides what a valid signature permits.

mod algorithm;
mod ber;
mod container;
mod message;
mod path;
mod pdf;
mod revocation;
mod trusted;
mod verify;

#[cfg(all(test, feature = "tools"))]
mod tests;
#[cfg(test)]
mod vectors;

pub use container::unpack;
pub use pdf::Addition;
pub use trusted::{TrustedCertificates, TrustedError};
pub use verify::{EarlierRevision, SignatureRefusal, earlier_revisions, find_signed, verify};
