//! Decodes and checks the objects that people have signed on their own devices and that callers
//! submit over HTTP.

use bailiwick_api::desk::SignedObject;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::keys::SignatureError;

use super::Problem;

/// Decodes an object from its canonical bytes in hexadecimal. An error names `field`.
pub fn canonical<T: Canonical>(field: &str, text: &str) -> Result<T, Problem> {
    let wrong = |reason: &str| Problem::input(field, "malformed", reason);
    let bytes = hex::decode(text).map_err(|_| wrong("expected hexadecimal digits"))?;
    T::from_bytes(&bytes).map_err(|error| wrong(&error.to_string()))
}

/// Decodes the signed object in a request's body.
pub fn signed<T: Canonical>(body: &SignedObject) -> Result<T, Problem> {
    canonical("signed", &body.signed)
}

/// Checks that a signed object is about the expected target (`is_same`), and that its signature is
/// valid for the key that it names.
pub fn check_signature(
    is_same: bool,
    field: &str,
    verified: Result<(), SignatureError>,
) -> Result<(), Problem> {
    if !is_same {
        return Err(Problem::input(field, "other", "it is about another object"));
    }
    verified.map_err(|_| {
        let reason = "the signature was not made with the key that it names";
        Problem::input("signed.signature", "authenticity", reason)
    })
}
