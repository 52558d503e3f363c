//! Wipes the stack after work with keys. Moves and hash functions leave copies there, which
//! zeroing a key on drop does not reach.

pub(crate) use bailiwick_hashing::with_wiped_stack;

/// The stack that opening a session may use, most of it for ML-KEM.
pub(crate) const SESSION_STACK_BYTES: usize = 256 << 10;
/// The stack that sealing a block may use.
pub(crate) const BLOCK_STACK_BYTES: usize = 32 << 10;
