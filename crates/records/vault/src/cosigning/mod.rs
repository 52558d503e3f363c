//! Collects the cosignatures for checkpoints of the audit log. The leader signs the log as far as a
//! second voter has confirmed it, approvers receive the checkpoint on their streams and cosign it,
//! and outside witnesses are asked for their signatures.

mod approver_stream;
mod batching;
pub(super) mod cosigners;
mod driver;
mod idle_cosigners;
mod log;
pub(super) mod pending_checkpoint;
mod roster_timer;
mod rounds;
pub(super) mod state;
#[cfg(test)]
pub(super) mod test_cosigners;
pub(super) mod witnesses;
