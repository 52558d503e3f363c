//! The short codes that people compare by phone, in place of public keys.

use std::fmt;

use bailiwick_envelope::{HashTag, hash};
use bailiwick_types::Digest;
use serde::Serialize;

/// Crockford's base 32, which has no letters that look like digits.
const ALPHABET: &[u8; 32] = b"0123456789ABCDEFGHJKMNPQRSTVWXYZ";
/// The number of characters in a group. Each character has five bits.
const GROUP: usize = 5;

/// The beginning of a hash, in groups of five characters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Code(String);

impl Code {
    /// Returns a code of 100 bits, for a value that an attacker must match but cannot choose.
    pub(crate) fn short_from_digest(digest: Digest) -> Self {
        Self::with_groups(digest, 4)
    }

    /// Returns a code of 150 bits. An attacker between the two organisations chooses a part of what
    /// each of them hashes, so this code must resist a search for collisions.
    pub(crate) fn long_from_digest(digest: Digest) -> Self {
        Self::with_groups(digest, 6)
    }

    fn with_groups(digest: Digest, groups: usize) -> Self {
        let bit = |position: usize| usize::from((digest.0[position / 8] >> (7 - position % 8)) & 1);
        let character = |position: usize| {
            let value = (0..5).fold(0, |value, offset| (value << 1) | bit(5 * position + offset));
            char::from(ALPHABET[value])
        };
        let groups: Vec<String> = (0..groups)
            .map(|group| {
                (group * GROUP..(group + 1) * GROUP)
                    .map(character)
                    .collect()
            })
            .collect();
        Self(groups.join("-"))
    }

    /// Returns whether a person has typed this code. Case, spaces and hyphens do not matter, and
    /// the letters O, I and L count as the digits that they look like.
    pub fn matches(&self, typed: &str) -> bool {
        let plain = |text: &str| -> String {
            text.to_ascii_uppercase()
                .replace(['-', ' '], "")
                .replace('O', "0")
                .replace(['I', 'L'], "1")
        };
        plain(typed) == plain(&self.0)
    }
}

impl fmt::Display for Code {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

/// Computes `H("setup", label, value as JSON)`.
pub(crate) fn labelled_digest(label: &str, value: &impl Serialize) -> Digest {
    let json = serde_json::to_vec(value).expect("the maps of this crate have only text as keys");
    hash(HashTag::Setup, |e| {
        e.text(label).bytes(&json);
    })
}
