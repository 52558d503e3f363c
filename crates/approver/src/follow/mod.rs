//! Following a jurisdiction's log: the stream from the group's leader, what is folded of it and kept on the disk, forks, a
//! log that goes on from another one, and what voters other than the leader say.

pub(super) mod connections;
pub(super) mod continuation;
mod forks;
pub(super) mod jurisdiction_follower;
pub(super) mod log_store;
#[cfg(test)]
pub(super) mod log_store_tests;
mod partitions;
pub(super) mod voters;
