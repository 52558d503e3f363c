//! How a checkpoint gets its cosignatures: the leader signs what is committed and applied, approvers check it over
//! their streams and cosign it, and outside witnesses are asked for theirs.

mod approver_stream;
mod batching;
pub(super) mod cosigners;
mod driver;
mod idle_cosigners;
mod log;
pub(super) mod pending_checkpoint;
mod rounds;
pub(super) mod state;
#[cfg(test)]
pub(super) mod test_cosigners;
pub(super) mod witnesses;
