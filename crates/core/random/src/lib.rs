//! The product's source of randomness. Every draw is a call to the operating system, and this
//! process keeps no generator state.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! # Security
//! A generator inside the process, such as the thread-local one of the `rand` crate, uses one key
//! for many outputs. A copy of the memory would then yield session keys and period seeds that were
//! erased long ago. No other crate depends on `rand`, and `tests/stories/architecture/purity.rs`
//! checks that.
//!
//! # Panics
//! Every function panics if the operating system cannot supply random bytes, because no key can be
//! made safely without them.

use rand::RngExt;
use rand::rngs::SysRng;
use rand::seq::{IndexedRandom, SliceRandom};
use rand_core::{CryptoRng, Rng, UnwrapErr};

/// Returns the operating system's generator, for the functions that take one as an argument.
pub fn rng() -> impl CryptoRng + Copy + Send + Sync {
    UnwrapErr(SysRng)
}

/// Fills a buffer with random bytes. Use this for a key, so that no copy is left on the stack.
pub fn fill(buffer: &mut [u8]) {
    rng().fill_bytes(buffer);
}

/// Returns an array of random bytes.
pub fn bytes<const N: usize>() -> [u8; N] {
    let mut bytes = [0; N];
    fill(&mut bytes);
    bytes
}

/// Returns a random 32-bit number.
pub fn number() -> u32 {
    rng().next_u32()
}

/// Returns a number that is at least 0 and less than 1.
pub fn fraction() -> f64 {
    rng().random()
}

/// Puts items into a random order.
pub fn shuffle<T>(items: &mut [T]) {
    items.shuffle(&mut rng());
}

/// Returns a random item, or `None` if there is none.
pub fn choose<T>(items: &[T]) -> Option<&T> {
    items.choose(&mut rng())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_generator_has_no_state_from_which_earlier_output_could_be_recomputed() {
        assert_eq!(size_of_val(&rng()), 0);
        let mut first = rng();
        let mut copy = rng();
        assert_ne!(first.next_u64(), copy.next_u64());
        assert_ne!(bytes::<32>(), bytes::<32>());
    }
}
