//! The objects that govern how long records are kept: holds, the closing of key periods, the
//! destruction of keys, and changes that need two people's consent.

pub mod closing;
pub mod consent;
pub mod erasure;
pub mod hold;
mod hold_signature;
pub mod index;
pub mod preservation;
pub mod proposal;
pub mod retraction;
#[cfg(feature = "full")]
pub mod retraction_review;
