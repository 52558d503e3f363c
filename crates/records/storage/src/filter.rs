//! A Bloom filter that rules out a key without reading a segment's pages. It has no false
//! negatives, and about 0.1 % false positives.
//!
//! Only the first 16 bytes of a key count. In the keys of records, these are the id or the subject,
//! so the filter also rules out a scan for a subject's rows.
//!
//! It is a blocked Bloom filter (Putze, Sanders and Singler, 2009): a key sets one bit in each word
//! of one block, and a block is one cache line. Filters are stored in segment files, so the hash
//! function and the choice of bits are part of the file format.

use std::ops::Bound;

use bailiwick_types::store::{KeyRange, prefix_end};

use crate::key::key_prefix_as_number;

/// The number of leading bytes of a key that a filter knows.
const PREFIX_BYTES: usize = 16;
/// The number of 64-bit words in one block of the filter.
const WORDS: usize = 8;
/// The number of keys per block, which gives each key 16 bits.
const BLOCK_KEYS: usize = 32;
/// The number of a block's words that [`Filter::possible_matches`] tests first. They rule out 94 %
/// of the absent keys.
const FIRST_WORDS: usize = 3;
/// The multiplier for Fibonacci hashing, 2^64 divided by the golden ratio. It is odd, and mixes the
/// upper bits of a product well.
const MIXER: u64 = 0x9e37_79b9_7f4a_7c15;

/// A 64-bit hash of a key. It is fast, and not cryptographic.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct KeyHash(pub(crate) u64);

impl KeyHash {
    /// Computes the hash that stored filters use.
    #[inline]
    pub(crate) fn from_key(key: &[u8]) -> Self {
        // With a fixed length, the compiler unrolls the hash.
        match key.first_chunk::<PREFIX_BYTES>() {
            Some(prefix) => Self::with_seed(MIXER, prefix),
            None => Self::with_seed(MIXER, key),
        }
    }

    /// Returns the hash that stored filters use for every key in a range, if they all have the
    /// same.
    pub(crate) fn common_to_range((from, to): KeyRange<'_>) -> Option<Self> {
        let (Bound::Included(from) | Bound::Excluded(from)) = from else {
            return None;
        };
        let prefix = from.get(..PREFIX_BYTES)?;
        let is_within = match to {
            Bound::Included(to) => to.starts_with(prefix),
            Bound::Excluded(to) => {
                to.starts_with(prefix) || prefix_end(prefix).is_some_and(|end| end == to)
            }
            Bound::Unbounded => false,
        };
        is_within.then(|| Self::from_key(prefix))
    }

    /// Computes a hash whose collisions depend on `seed`.
    #[inline]
    pub(crate) fn with_seed(seed: u64, key: &[u8]) -> Self {
        let start = mix(seed ^ key.len() as u64);
        let state = key
            .chunks(8)
            .fold(start, |state, word| mix(state ^ key_prefix_as_number(word)));
        Self(mix(state))
    }
}

fn mix(value: u64) -> u64 {
    let product = u128::from(value) * u128::from(MIXER);
    (product >> 64) as u64 ^ product as u64
}

#[derive(Clone, Default)]
#[repr(align(64))]
struct Block([u64; WORDS]);

/// The Bloom filter of one segment. It has at least one block.
pub(crate) struct Filter(Vec<Block>);

impl Filter {
    pub(crate) fn from_hashes(keys: &[KeyHash]) -> Self {
        let blocks = keys.len().div_ceil(BLOCK_KEYS).max(1);
        let mut filter = Self(vec![Block::default(); blocks]);
        for key in keys {
            let (block, bits) = filter.block_and_masks(*key);
            for (word, bit) in filter.0[block].0.iter_mut().zip(bits) {
                *word |= bit;
            }
        }
        filter
    }

    /// Decodes a filter. Returns `None` unless the bytes are one or more whole blocks.
    pub(crate) fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (words, odd_bytes) = bytes.as_chunks::<8>();
        let (blocks, odd_words) = words.as_chunks::<WORDS>();
        let is_whole = !blocks.is_empty() && odd_bytes.is_empty() && odd_words.is_empty();
        let blocks = blocks
            .iter()
            .map(|block| Block(block.map(u64::from_le_bytes)));
        is_whole.then(|| Self(blocks.collect()))
    }

    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(self.0.len() * size_of::<Block>());
        for word in self.0.iter().flat_map(|block| block.0) {
            bytes.extend_from_slice(&word.to_le_bytes());
        }
        bytes
    }

    /// Returns the block that a key belongs to, and the key's bit mask for each word of that block.
    #[inline]
    fn block_and_masks(&self, key: KeyHash) -> (usize, [u64; WORDS]) {
        // Scale the upper half of the hash to the number of blocks.
        let block = ((key.0 >> 32) * self.0.len() as u64) >> 32;
        let mixed = key.0.wrapping_mul(MIXER);
        // Each of the eight words gets a six-bit position from the upper 48 bits.
        let bits = std::array::from_fn(|word| 1_u64 << ((mixed >> (16 + 6 * word)) & 63));
        (block as usize, bits)
    }

    /// Returns whether the first `words` words of a key's block have the key's bits.
    #[inline]
    fn has_bits(&self, key: KeyHash, words: usize) -> bool {
        let (block, bits) = self.block_and_masks(key);
        let pairs = self.0[block].0.iter().zip(bits).take(words);
        pairs.fold(0, |missing, (word, bit)| missing | (bit & !word)) == 0
    }

    /// Returns whether the key may be in the segment. `false` means that it certainly is not.
    pub(crate) fn may_have(&self, key: KeyHash) -> bool {
        self.has_bits(key, WORDS)
    }

    /// Returns the indexes of the keys that may be in the segment.
    pub(crate) fn possible_matches(&self, keys: &[KeyHash]) -> Vec<usize> {
        // Each key's block is a miss of the processor's cache. This loop only fetches the blocks,
        // and is so short that the processor waits for many of them at the same time.
        let words = keys
            .iter()
            .map(|key| self.0[self.block_and_masks(*key).0].0[0]);
        std::hint::black_box(words.fold(0, |all, word| all ^ word));
        (0..keys.len())
            .filter(|index| self.has_bits(keys[*index], FIRST_WORDS) && self.may_have(keys[*index]))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn hash(key: u64) -> KeyHash {
        KeyHash::from_key(&key.to_be_bytes())
    }

    proptest! {
        #[test]
        fn no_key_that_was_added_is_absent(
            keys in prop::collection::vec(prop::collection::vec(any::<u8>(), 0..40), 0..100),
        ) {
            let hashes: Vec<KeyHash> = keys.iter().map(|key| KeyHash::from_key(key)).collect();
            let filter = Filter::from_bytes(&Filter::from_hashes(&hashes).to_bytes()).expect("decodes");
            prop_assert!(hashes.iter().all(|key| filter.may_have(*key)));
            prop_assert_eq!(filter.possible_matches(&hashes), Vec::from_iter(0..keys.len()));
        }
    }

    #[test]
    fn a_range_has_a_hash_only_if_all_its_keys_share_it() {
        let prefix = [5; 16];
        let longer = [5; 20];
        let next = prefix_end(&prefix).expect("not the last");
        let beyond = [&next[..], &[0]].concat();
        let range_hash =
            |from: &[u8], to: Bound<&[u8]>| KeyHash::common_to_range((Bound::Included(from), to));
        let hash = Some(KeyHash::from_key(&longer));
        assert!(range_hash(&prefix, Bound::Included(&longer[..])) == hash);
        assert!(range_hash(&longer, Bound::Excluded(&next[..])) == hash);
        assert!(range_hash(&prefix, Bound::Included(&next[..])).is_none());
        assert!(range_hash(&prefix, Bound::Excluded(&beyond[..])).is_none());
        assert!(range_hash(&prefix, Bound::Unbounded).is_none());
        assert!(range_hash(&prefix[..15], Bound::Included(&prefix[..])).is_none());
    }

    #[test]
    fn few_absent_keys_look_present() {
        const KEYS: u64 = 20_000;
        let filter = Filter::from_hashes(&(0..KEYS).map(hash).collect::<Vec<_>>());
        let wrong = (KEYS..2 * KEYS)
            .filter(|key| filter.may_have(hash(*key)))
            .count() as u64;
        assert!(wrong < KEYS / 300, "{wrong} of {KEYS}");
        let absent: Vec<KeyHash> = (KEYS..2 * KEYS).map(hash).collect();
        assert_eq!(filter.possible_matches(&absent).len() as u64, wrong);
    }
}
