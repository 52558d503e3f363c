//! Follows a jurisdiction's audit log. This covers the stream from the group's leader, folding the
//! log and storing the result, forks, switching to a log that continues an old one, and
//! cross-checking the leader against the other voters.

pub(super) mod connections;
pub(super) mod continuation;
mod duties;
mod forks;
pub(super) mod jurisdiction_follower;
pub(super) mod leader_connection;
pub(super) mod log_store;
#[cfg(test)]
pub(super) mod log_store_tests;
pub(super) mod member;
pub(super) mod partitions;
mod signers;
pub(super) mod voters;
