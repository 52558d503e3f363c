//! Decides which callers may act in a jurisdiction, and on whose behalf. A TLS certificate proves
//! only the caller's identity.

pub(super) mod authorities;
mod enrolments;
mod losses;
pub(super) mod root;
pub(super) mod seats;
mod signers;
pub(crate) mod thefts;
