//! Signs and verifies a trust file. The signature is the file's first line, which is a TOML
//! comment, so programs that know nothing of signatures read the file as it is.
//!
//! ```text
//! # Signed trust file, version 7: <128 hexadecimal digits>
//! ```
//!
//! The organisation's key signs the version and the SHA-256 digest of everything after that line
//! (docs/explanation/cryptography.md section 17).

use bailiwick_envelope::{Encoder, IdentityKey, Signature, SignatureTag, SigningKey, sha256};
use bailiwick_types::digest::parse_hex;

const PREFIX: &str = "# Signed trust file, version ";

/// Why a trust file is not accepted as its organisation's newest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum SignedTrustError {
    /// The first line is not a signature.
    #[error("it is not signed, but the configuration has a `trust_signer`")]
    Unsigned,
    /// The signature does not verify.
    #[error("it was changed after it was signed, or another organisation signed it")]
    Signature,
    /// A later version has been seen.
    #[error("it is version {found}, which is older than version {newest}")]
    Older {
        /// The file's version.
        found: u64,
        /// The highest version that has been seen.
        newest: u64,
    },
    /// Another file with the same version has been seen.
    #[error("another file was already signed as version {0}")]
    Reused(u64),
}

/// Returns the signed file for the text `body`. The version must be higher than that of every file
/// that the key has signed before.
pub fn sign(body: &str, version: u64, key: &SigningKey) -> String {
    let signature = bailiwick_envelope::keys::sign(
        key,
        SignatureTag::Signers,
        encode_signed_fields(body, version),
    );
    format!("{PREFIX}{version}: {}\n{body}", hex::encode(signature.0))
}

/// Verifies a signed file, and returns its version.
///
/// # Errors
/// Returns [`SignedTrustError`] unless `signer` has signed exactly this text.
pub fn verify(text: &str, signer: &IdentityKey) -> Result<u64, SignedTrustError> {
    let (version, signature, body) =
        split_signature_line(text).ok_or(SignedTrustError::Unsigned)?;
    signer
        .verify(
            SignatureTag::Signers,
            encode_signed_fields(body, version),
            &signature,
        )
        .map_err(|_| SignedTrustError::Signature)?;
    Ok(version)
}

fn split_signature_line(text: &str) -> Option<(u64, Signature, &str)> {
    let (line, body) = text.strip_prefix(PREFIX)?.split_once('\n')?;
    let (version, signature) = line.split_once(": ")?;
    let signature = Signature(parse_hex(signature.trim_end()).ok()?);
    Some((version.parse().ok()?, signature, body))
}

/// Writes the signed fields. An approver's roster of signers has the same tag, but starts with a
/// jurisdiction's code, so one cannot pass for the other.
fn encode_signed_fields(body: &str, version: u64) -> impl FnOnce(&mut Encoder) {
    move |encoder| {
        encoder
            .text("trust file")
            .u64(version)
            .digest(&sha256(body.as_bytes()));
    }
}
