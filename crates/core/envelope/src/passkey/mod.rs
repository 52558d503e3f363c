//! Signatures that people make with a passkey or security key (Web Authentication Level 3;
//! docs/explanation/cryptography.md section 7).
//!
//! ```text
//! challenge  = H("challenge", H("sig/" + T, ..))      T and the fields: those that a key file would sign
//! credential = rpId, origin, algorithm, public key
//! identity   = H("credential", credential)            stands wherever a reviewer's public key may stand
//! assertion  = [credential], authenticatorData, clientDataJSON, signature
//! ```
//! Whether an assertion is valid is part of the replicated state. The result must therefore depend
//! only on the assertion's bytes, and not on a parsing library whose behaviour could change.
//!
//! The challenge is not random, because randomness would prevent nothing: a replay only repeats the
//! same decision, and the request's salt rules out signing in advance. The authenticator's counter
//! is ignored, because many authenticators leave it at 0 and each verifier sees decisions in a
//! different order.
//!
//! Two other designs were rejected. If a server signed for the logged-in user, an attacker who
//! controlled the server could decide. If trust files held only the public key, any web page could
//! ask it to sign.
//!
//! This module does not deal with pages and browsers, or with which people may decide.

mod assertion;
mod client_data;
mod credential;

pub use assertion::{Assertion, AssertionError};
pub use credential::{Credential, CredentialError, PasskeyKey, is_for_development};

use bailiwick_types::Digest;

use crate::encoding::Encoder;
use crate::tags::{HashTag, SignatureTag, hash, signature_hash};

/// Computes the challenge that a passkey signs where a key file would make `Sig(sk, T, ..)`.
pub fn challenge(tag: SignatureTag, fill: impl FnOnce(&mut Encoder)) -> Digest {
    let signed = signature_hash(tag, fill);
    hash(HashTag::Challenge, |e| {
        e.digest(&signed);
    })
}
