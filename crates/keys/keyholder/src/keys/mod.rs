//! Manages an approver's private keys, from the draft of their certificate to their destruction.
//! This covers their storage on disk, the sessions that are sealed to them, and the capsules of
//! held records that outlive them.

pub(super) mod certificates;
pub(super) mod disk_check;
#[cfg(test)]
mod disk_check_tests;
pub(super) mod erasures;
mod hold_store;
mod holds;
pub(super) mod keystore;
#[cfg(test)]
pub(super) mod keystore_tests;
#[cfg(test)]
mod lapse_tests;
mod reserve_store;
pub(super) mod reserves;
pub(super) mod sessions;
