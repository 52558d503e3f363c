//! The fuzz targets. Each has a function `accepts`, which gives one input to a group of our parsers
//! and returns whether they took it. It must not panic, hang or use much memory for any input.
//!
//! `libfuzzer` runs these functions under `cargo fuzz`, and `tests/replay.rs` runs them on the kept
//! inputs. The section on fuzzing in tests/README.md explains both.

pub mod cms;
pub mod frames;
pub mod imports;
pub mod logs;
pub mod mail;
pub mod passkeys;
pub mod pdf;
pub mod segments;

// Some parsers are private, so the targets include their files. Those files expect these modules at
// the root of their crate.
use bailiwick_transport::{error, ticks};
use frames::{frame, limits};

mod container {
    pub(crate) fn contains(bytes: &[u8], word: &[u8]) -> bool {
        bytes.windows(word.len()).any(|window| window == word)
    }
}

mod words {
    pub(crate) mod enrolment {
        pub(crate) enum EnrolmentError {
            NoKey,
            OtherKey,
        }
    }
}

/// Splits an input that stands for several files or fields at each `<part>`.
fn parts(mut input: &[u8]) -> Vec<&[u8]> {
    const SEPARATOR: &[u8] = b"<part>";
    let mut parts = Vec::new();
    while let Some(end) = input.windows(SEPARATOR.len()).position(|w| w == SEPARATOR) {
        parts.push(&input[..end]);
        input = &input[end + SEPARATOR.len()..];
    }
    parts.push(input);
    parts
}

/// Returns the little-endian `u32` at `offset`.
fn number_at(bytes: &[u8], offset: usize) -> Option<usize> {
    Some(u32::from_le_bytes(*bytes.get(offset..)?.first_chunk()?) as usize)
}

/// Combines the little-endian `u32` at `offset` with its correct value by exclusive or. An input
/// thus has zeros for a correct checksum, which stays correct when the fuzzer changes other bytes.
fn fill_in(bytes: &mut [u8], offset: usize, correct: u32) {
    for (byte, correct) in bytes.iter_mut().skip(offset).zip(correct.to_le_bytes()) {
        *byte ^= correct;
    }
}
