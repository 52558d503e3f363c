//! SHA-256 (FIPS 180-4) and HMAC-SHA256 (RFC 2104) of several messages at once.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! Sealing a record takes about a hundred compressions of SHA-256, and each round of a compression
//! waits for the round before. The functions named `_each` therefore hash up to eight independent
//! messages in step. They take any number of messages of any length, and do not allocate.
//!
//! This crate knows nothing of Bailiwick's formats. `bailiwick-envelope` has the tags, and
//! `bailiwick-threshold` has the construction. To hash one long message, use a library instead.
//!
//! # Security
//! Branches and memory addresses depend only on the number and the lengths of the messages. Each
//! function overwrites the stack that it has used, but it does not clear the processor's registers.

mod hmac;
mod kernel;
mod message;
mod wiping;

pub use hmac::{HmacKey, hmac_each};
pub use message::{Message, sha256_each};
pub use wiping::{SecretDigests, with_wiped_stack};

/// SHA-256's initial state: "the first 32 bits of the fractional parts of the square roots of the
/// first eight prime numbers" (FIPS 180-4 section 5.3.3).
pub const INITIAL_STATE: [u32; 8] = [
    0x6a09_e667,
    0xbb67_ae85,
    0x3c6e_f372,
    0xa54f_f53a,
    0x510e_527f,
    0x9b05_688c,
    0x1f83_d9ab,
    0x5be0_cd19,
];
