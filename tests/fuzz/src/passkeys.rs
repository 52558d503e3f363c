//! Reads what a browser sends for a passkey. An input is an attestation object, a public key, an
//! assertion in our own encoding, or the four parts of an assertion:
//!
//! ```text
//! public key <part> authenticatorData <part> clientDataJSON <part> signature
//! ```

#[path = "../../../crates/orders/console/src/attestation.rs"]
mod attestation;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::passkey::{Assertion, Credential, PasskeyKey};
use bailiwick_types::Digest;

/// The challenge that the seeds answer.
const CHALLENGE: Digest = Digest([7; 32]);

/// Returns whether the input has a valid key or a valid assertion.
pub fn accepts(input: &[u8]) -> bool {
    if let [key, data, client_data, signature] = crate::parts(input)[..] {
        return from_browser(key, data, client_data, signature).is_some_and(|a| is_valid(&a));
    }
    if let Ok(assertion) = Assertion::from_bytes(input) {
        assert_eq!(assertion.to_bytes(), input, "an assertion has one encoding");
        return is_valid(&assertion);
    }
    attestation::public_key(input, input).is_ok()
}

fn from_browser(key: &[u8], data: &[u8], client: &[u8], signature: &[u8]) -> Option<Assertion> {
    let key = PasskeyKey::from_spki(key).ok()?;
    let credential = Credential::new("example.org", "https://example.org", key).ok()?;
    Assertion::of_browser(credential, data.to_vec(), client.to_vec(), signature).ok()
}

fn is_valid(assertion: &Assertion) -> bool {
    let decoded = Assertion::from_bytes(&assertion.to_bytes());
    assert_eq!(decoded.ok().as_ref(), Some(assertion));
    assertion.needs_version_15();
    assertion.verify(&CHALLENGE).is_ok()
}
