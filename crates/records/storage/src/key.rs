//! Fast comparison of row keys, and their in-memory type. Nearly all keys are short, and are stored
//! inline in a B-tree's nodes. Finding one among 100,000 then touches about six nodes, rather than
//! a separate allocation for every key compared.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::ops::{Bound, Deref};

/// The maximum length of a key that is stored inline. The keys of records have at most 29 bytes.
const SHORT_BYTES: usize = 30;

/// Returns a key's first eight bytes as a number, padded with zeros. Keys with different heads sort
/// like their heads, so most comparisons need nothing else.
#[inline]
pub(crate) fn key_prefix_as_number(key: &[u8]) -> u64 {
    u64::from_be_bytes(key.first_chunk().copied().unwrap_or_else(|| {
        let mut padded = [0; 8];
        padded[..key.len()].copy_from_slice(key);
        padded
    }))
}

/// Compares two keys like their bytes.
#[inline]
pub(crate) fn compare(first: &[u8], other: &[u8]) -> Ordering {
    key_prefix_as_number(first)
        .cmp(&key_prefix_as_number(other))
        .then_with(|| first.cmp(other))
}

/// Returns the number of leading bytes that two keys have in common.
#[inline]
pub(crate) fn common_prefix_length(first: &[u8], other: &[u8]) -> usize {
    match key_prefix_as_number(first) ^ key_prefix_as_number(other) {
        0 => first.iter().zip(other).take_while(|(a, b)| a == b).count(),
        difference => (difference.leading_zeros() as usize / 8)
            .min(first.len())
            .min(other.len()),
    }
}

/// Returns whether a key lies before a range that starts at `from`.
pub(crate) fn is_before(key: &[u8], from: Bound<&[u8]>) -> bool {
    match from {
        Bound::Included(from) => compare(key, from).is_lt(),
        Bound::Excluded(from) => compare(key, from).is_le(),
        Bound::Unbounded => false,
    }
}

/// Returns whether a key lies after a range that ends at `to`.
pub(crate) fn is_after(key: &[u8], to: Bound<&[u8]>) -> bool {
    match to {
        Bound::Included(to) => compare(key, to).is_gt(),
        Bound::Excluded(to) => compare(key, to).is_ge(),
        Bound::Unbounded => false,
    }
}

/// A row key that is stored inline if it is short. It compares like its bytes.
pub(crate) enum Key {
    Short {
        length: u8,
        bytes: [u8; SHORT_BYTES],
    },
    Long(Box<[u8]>),
}

impl From<&[u8]> for Key {
    fn from(key: &[u8]) -> Self {
        let mut bytes = [0; SHORT_BYTES];
        match bytes.get_mut(..key.len()) {
            Some(short) => {
                short.copy_from_slice(key);
                // The length is at most 30, so it fits in a `u8`.
                let length = key.len() as u8;
                Self::Short { length, bytes }
            }
            None => Self::Long(key.into()),
        }
    }
}

impl Deref for Key {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        match self {
            Self::Short { length, bytes } => &bytes[..usize::from(*length)],
            Self::Long(bytes) => bytes,
        }
    }
}

impl Borrow<[u8]> for Key {
    fn borrow(&self) -> &[u8] {
        self
    }
}

impl PartialEq for Key {
    fn eq(&self, other: &Self) -> bool {
        **self == **other
    }
}

impl Eq for Key {}

impl PartialOrd for Key {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Key {
    fn cmp(&self, other: &Self) -> Ordering {
        compare(self, other)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_key_takes_32_bytes() {
        assert_eq!(size_of::<Key>(), 32);
    }

    proptest! {
        /// Maps of keys are searched with byte slices, so keys must compare exactly like their
        /// bytes.
        #[test]
        fn keys_are_the_bytes_that_they_were_made_of(
            one in prop::collection::vec(0..3_u8, 0..40),
            other in prop::collection::vec(0..3_u8, 0..40),
        ) {
            let keys = [&one, &other].map(|bytes| Key::from(&bytes[..]));
            prop_assert_eq!(&keys[0][..], &one[..]);
            prop_assert_eq!(keys[0].cmp(&keys[1]), one.cmp(&other));
            prop_assert_eq!(keys[0] == keys[1], one == other);
            let shared = one.iter().zip(&other).take_while(|(a, b)| a == b).count();
            prop_assert_eq!(common_prefix_length(&one, &other), shared);
        }
    }
}
