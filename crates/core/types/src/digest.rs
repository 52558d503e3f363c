//! A 32-byte SHA-256 value, and helpers for byte ids that print as hexadecimal. The field or
//! function that holds a digest says what was hashed. `bailiwick-envelope` computes digests under
//! typed domain tags.

use std::fmt;
use std::str::FromStr;

use serde::de::{Deserializer, Error, SeqAccess, Visitor};

/// Declares a fixed-length byte id that prints as lower-case hexadecimal.
macro_rules! byte_id {
    ($(#[$doc:meta])* $name:ident, $length:literal) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(pub [u8; $length]);

        $crate::hex_serde!($name, $length);

        impl $name {
            /// The id's length in bytes.
            pub const LENGTH: usize = $length;

            /// Returns the id's bytes.
            pub fn as_bytes(&self) -> &[u8; $length] {
                &self.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str(&hex::encode(self.0))
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(formatter, concat!(stringify!($name), "({})"), hex::encode(&self.0[..4]))
            }
        }

        impl FromStr for $name {
            type Err = $crate::digest::ParseHexError;

            fn from_str(text: &str) -> Result<Self, Self::Err> {
                $crate::digest::parse_hex(text).map(Self)
            }
        }
    };
}
pub(crate) use byte_id;

byte_id! {
    /// A 32-byte SHA-256 digest, printed as 64 lower-case hexadecimal digits.
    #[derive(Default)]
    Digest, 32
}

impl Digest {
    /// Returns the first eight hexadecimal digits, for logs and tables. They are not unique.
    pub fn short(&self) -> String {
        hex::encode(&self.0[..4])
    }
}

impl From<[u8; 32]> for Digest {
    fn from(bytes: [u8; 32]) -> Self {
        Self(bytes)
    }
}

/// Implements serde's traits for a newtype over `[u8; N]`, as hexadecimal text in readable formats
/// and as raw bytes in binary ones.
#[macro_export]
macro_rules! hex_serde {
    ($name:ident, $length:literal) => {
        impl serde::Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                if serializer.is_human_readable() {
                    serializer.serialize_str(&self.to_string())
                } else {
                    serde::Serialize::serialize(&self.0, serializer)
                }
            }
        }

        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                if deserializer.is_human_readable() {
                    let text = <String as serde::Deserialize>::deserialize(deserializer)?;
                    text.parse().map_err(serde::de::Error::custom)
                } else {
                    $crate::digest::deserialize_array::<D, $length>(deserializer).map(Self)
                }
            }
        }
    };
}

/// Deserialises a byte array in the same format as serde does, but in one loop. serde's own code
/// makes a separate call for every byte, which is slow for Merkle proofs. Used by [`hex_serde!`].
///
/// # Errors
/// Returns the deserializer's error.
#[doc(hidden)]
pub fn deserialize_array<'de, D: Deserializer<'de>, const N: usize>(
    deserializer: D,
) -> Result<[u8; N], D::Error> {
    struct Array<const N: usize>;

    impl<'de, const N: usize> Visitor<'de> for Array<N> {
        type Value = [u8; N];

        fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
            write!(formatter, "an array of length {N}")
        }

        #[inline]
        fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<[u8; N], A::Error> {
            let mut bytes = [0; N];
            for (index, byte) in bytes.iter_mut().enumerate() {
                *byte = items
                    .next_element()?
                    .ok_or_else(|| A::Error::invalid_length(index, &self))?;
            }
            Ok(bytes)
        }
    }

    deserializer.deserialize_tuple(N, Array::<N>)
}

/// The text is not the expected number of lower-case hexadecimal digits.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected {expected} lower-case hexadecimal digits, got {got} characters")]
pub struct ParseHexError {
    /// The number of digits that the type needs.
    pub expected: usize,
    /// The number of characters that were given.
    pub got: usize,
}

/// Decodes exactly `N` bytes of lower-case hexadecimal.
///
/// # Errors
/// [`ParseHexError`] if the text has the wrong length, or has a character that is not a lower-case
/// hexadecimal digit.
pub fn parse_hex<const N: usize>(text: &str) -> Result<[u8; N], ParseHexError> {
    let error = ParseHexError {
        expected: 2 * N,
        got: text.chars().count(),
    };
    if text.bytes().any(|byte| byte.is_ascii_uppercase()) {
        return Err(error);
    }
    let mut bytes = [0; N];
    hex::decode_to_slice(text, &mut bytes).map_err(|_| error)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_digest_is_encoded_as_its_bytes() {
        let bytes: [u8; 32] = std::array::from_fn(|index| index as u8);
        let encoded = crate::codec::encode(&Digest(bytes)).expect("encodes");
        assert_eq!(encoded, bytes);
        let decoded: Digest = crate::codec::decode(&bytes).expect("decodes");
        assert_eq!(decoded, Digest(bytes));
        assert!(crate::codec::decode::<Digest>(&bytes[..31]).is_err());
    }

    #[test]
    fn digest_text_round_trips_and_rejects_other_spellings() {
        let digest = Digest([0xab; 32]);
        assert_eq!(digest.to_string().parse::<Digest>(), Ok(digest));
        assert!(digest.to_string().to_uppercase().parse::<Digest>().is_err());
        assert!("ab".parse::<Digest>().is_err());
    }
}
