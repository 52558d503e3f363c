//! Sample data and a model checker that the tests of several crates share. It is not part of the
//! program.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.

pub mod fax;
pub mod parties;
#[allow(
    missing_docs,
    reason = "the fields are those of the WebAuthn specification"
)]
#[path = "../../../core/envelope/tests/passkeys/signer.rs"]
pub mod passkey;
pub mod requests;
pub mod search;
pub mod stalls;
pub mod views;
pub mod workspace;
