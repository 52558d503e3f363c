//! Who may act in a jurisdiction, and in whose name. A certificate says who somebody is; this says where they may
//! act.

pub(super) mod authorities;
mod enrolments;
pub(super) mod seats;
mod signers;
