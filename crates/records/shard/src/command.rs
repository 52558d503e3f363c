//! The commands that change a jurisdiction's shard. They are the entries of its Raft log, encoded
//! with [`bailiwick_types::codec`].
//!
//! A command carries all the input that is needed to apply it, apart from the store.
//! [`crate::apply()`] carries commands out, and the vault's authorisation decides which callers may
//! propose them.

pub use crate::compat::wire::{Command, CommandBody};
pub use crate::payloads::{
    CertificatePlan, Entry, FrozenParts, ListedBlock, MemberRefusal, OrderWithFiles, PartClaim,
    SubmittedOrder, Unused,
};
