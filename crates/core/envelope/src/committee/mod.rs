//! The committees and their keys: key certificates, trust file entries, and the replacement of
//! approvers.

#[cfg(feature = "full")]
pub mod authorisation;
pub mod certificate;
pub mod departed_members;
pub(crate) mod effective_threshold;
pub mod enrolment;
pub(crate) mod extended_roster;
pub mod key_check;
pub mod offer;
pub mod people;
pub mod reserve;
#[cfg(feature = "full")]
pub mod residency;
pub mod resupply;
pub mod roster;
pub(crate) mod roster_error;
pub mod schedule;
pub mod signers;
pub mod trust_table;
pub(crate) mod trusted;
