//! Overwrites the secrets that hashing leaves in memory.

use std::ops::{Deref, DerefMut};

/// A list of secret hashes or keys with a fixed length. It is zeroed on drop with one `memset`,
/// whereas `Zeroizing` would write every byte separately.
pub struct SecretDigests(Box<[[u8; 32]]>);

impl SecretDigests {
    /// Creates a list of `count` zero digests.
    pub fn new(count: usize) -> Self {
        Self(vec![[0; 32]; count].into())
    }
}

impl Deref for SecretDigests {
    type Target = [[u8; 32]];

    #[inline]
    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl DerefMut for SecretDigests {
    #[inline]
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.0
    }
}

impl Drop for SecretDigests {
    fn drop(&mut self) {
        self.0.as_flattened_mut().fill(0);
        zeroize::optimization_barrier(&*self.0);
    }
}

/// Runs `work`, and then overwrites the `BYTES` of the stack below the caller. Moves and hash
/// functions leave copies there, which zeroing a key on drop does not reach.
pub fn with_wiped_stack<const BYTES: usize, T>(work: impl FnOnce() -> T) -> T {
    let result = in_own_frame(work);
    zeroize::zeroize_stack::<BYTES>();
    result
}

#[inline(never)]
fn in_own_frame<T>(work: impl FnOnce() -> T) -> T {
    work()
}
