//! Verifies the electronic signatures and seals with which authorities sign documents, against certificates that the
//! operator trusts.
//!
//! ```text
//! CAdES   a CMS message (RFC 5652) in a file of its own (.p7s), beside any document
//! PAdES   the same message inside a PDF, over everything else in that file, as it was then. Proof may have been added since
//! ```
//! Certificates and revocation lists are checked by `webpki`, signatures by AWS-LC. Nobody is asked for anything.
//!
//! Not here: signatures inside XML (XAdES); OCSP answers, and the times in time-stamps; whether a certificate is a qualified
//! one; and what a signature is worth, which policy says.

mod ber;
mod message;
mod pdf;
mod revocation;
mod trusted;
mod verify;

#[cfg(all(test, feature = "tools"))]
mod tests;

pub use pdf::Addition;
pub use revocation::Revocation;
pub use trusted::{TrustedCertificates, TrustedError};
pub use verify::{SignatureRefusal, VerifiedSignature, find_signed, verify};
