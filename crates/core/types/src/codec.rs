//! The bincode codec for messages between Bailiwick's processes and for values in its stores.
//!
//! bincode accepts trailing bytes and non-canonical integers. [`decode`] therefore checks that all
//! input was consumed, and nothing is ever signed or hashed in this encoding. Signatures and hashes
//! use the canonical encoding of `bailiwick-envelope`.
//!
//! The bincode version is pinned to 2.0.1 with fixed-width integers, because that format is small
//! and stable. The crate is unmaintained (RUSTSEC-2025-0141) but has no known vulnerability, and
//! 3.0.0 does not compile. Its forks each have a single maintainer, and postcard would change the
//! format for no gain.

use bincode::config::{Configuration, Fixint, Limit, LittleEndian};
use bincode::enc::write::SizeWriter;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// The maximum length in bytes of an encoding that [`decode`] reads. It is twice the size of a
/// snapshot chunk or a full block.
pub const DECODE_LIMIT: usize = 8 << 20;

/// The maximum length in bytes of a file that holds one encoded value.
pub const FILE_LIMIT: usize = 1 << 30;

const FILES: Configuration<LittleEndian, Fixint, Limit<FILE_LIMIT>> = bincode::config::standard()
    .with_fixed_int_encoding()
    .with_limit::<FILE_LIMIT>();
const CONFIGURATION: Configuration<LittleEndian, Fixint, Limit<DECODE_LIMIT>> =
    bincode::config::standard()
        .with_fixed_int_encoding()
        .with_limit::<DECODE_LIMIT>();

/// The reason that a value could not be encoded or decoded.
#[derive(Debug, thiserror::Error)]
pub enum CodecError {
    /// The value cannot be encoded.
    #[error("cannot encode")]
    Encode(#[source] bincode::error::EncodeError),
    /// The encoding is longer than the decoder would accept.
    #[error("{0} bytes are more than the limit")]
    TooLong(usize),
    /// The bytes are not an encoding of the type.
    #[error("cannot decode")]
    Decode(#[source] bincode::error::DecodeError),
    /// Bytes were left over.
    #[error("{0} trailing bytes")]
    Trailing(usize),
}

/// Encodes a value.
///
/// # Errors
/// [`CodecError::TooLong`] if the encoding is longer than [`DECODE_LIMIT`]. This is checked here
/// because bincode ignores its own limit when it encodes.
pub fn encode<T: Serialize + ?Sized>(value: &T) -> Result<Vec<u8>, CodecError> {
    // Most rows and replies fit. An empty vector would be reallocated four times on the way there.
    let mut bytes = Vec::with_capacity(128);
    match bincode::serde::encode_into_std_write(value, &mut bytes, CONFIGURATION) {
        Ok(length) if length > DECODE_LIMIT => Err(CodecError::TooLong(length)),
        written => written.map(|_| bytes).map_err(CodecError::Encode),
    }
}

/// Works like [`encode`], but measures the value first and allocates once. This is faster for a
/// value that consists mostly of long byte strings.
///
/// # Errors
/// As [`encode`].
pub fn encode_exact<T: Serialize + ?Sized>(value: &T) -> Result<Vec<u8>, CodecError> {
    let mut size = SizeWriter::default();
    bincode::serde::encode_into_writer(value, &mut size, CONFIGURATION)
        .map_err(CodecError::Encode)?;
    if size.bytes_written > DECODE_LIMIT {
        return Err(CodecError::TooLong(size.bytes_written));
    }
    let mut bytes = Vec::with_capacity(size.bytes_written);
    bincode::serde::encode_into_std_write(value, &mut bytes, CONFIGURATION)
        .map_err(CodecError::Encode)?;
    Ok(bytes)
}

/// Encodes a value for a file, which may be larger than a message. Read it back with
/// [`decode_file`].
///
/// # Errors
/// [`CodecError::TooLong`] when the encoding is longer than [`FILE_LIMIT`].
pub fn encode_file<T: Serialize + ?Sized>(value: &T) -> Result<Vec<u8>, CodecError> {
    let bytes = bincode::serde::encode_to_vec(value, FILES).map_err(CodecError::Encode)?;
    if bytes.len() > FILE_LIMIT {
        Err(CodecError::TooLong(bytes.len()))
    } else {
        Ok(bytes)
    }
}

/// Decodes a value that takes up all of a file's bytes.
///
/// # Errors
/// As [`decode`], with [`FILE_LIMIT`].
pub fn decode_file<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, CodecError> {
    let (value, consumed) =
        bincode::serde::decode_from_slice(bytes, FILES).map_err(CodecError::Decode)?;
    match bytes.len() - consumed {
        0 => Ok(value),
        left => Err(CodecError::Trailing(left)),
    }
}

/// Decodes a value from exactly these bytes.
///
/// # Errors
/// [`CodecError::Decode`] for malformed or oversized input, [`CodecError::Trailing`] when bytes
/// are left.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, CodecError> {
    let (value, consumed) =
        bincode::serde::decode_from_slice(bytes, CONFIGURATION).map_err(CodecError::Decode)?;
    match bytes.len() - consumed {
        0 => Ok(value),
        left => Err(CodecError::Trailing(left)),
    }
}

/// Decodes a value from the start of `bytes`, and returns it with the bytes that follow. A field of
/// the type `&[u8]` points into `bytes`, and has the same encoding as an owned byte string.
///
/// # Errors
/// [`CodecError::Decode`] for malformed or oversized input.
pub fn decode_start<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<(T, &'a [u8]), CodecError> {
    let (value, consumed) = bincode::serde::borrow_decode_from_slice(bytes, CONFIGURATION)
        .map_err(CodecError::Decode)?;
    Ok((value, &bytes[consumed..]))
}

/// Works like [`decode`], for a value that points into `bytes`: see [`decode_start`].
///
/// # Errors
/// As [`decode`].
pub fn decode_borrowed<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<T, CodecError> {
    match decode_start(bytes)? {
        (value, []) => Ok(value),
        (_, left) => Err(CodecError::Trailing(left.len())),
    }
}

/// Returns whether `bytes` holds a `Head` followed by a variant that the enum `Body` does not have.
/// This usually means that a newer program wrote them.
pub fn has_unknown_variant<Head: DeserializeOwned, Body: DeserializeOwned>(bytes: &[u8]) -> bool {
    let head = bincode::serde::decode_from_slice::<Head, _>(bytes, CONFIGURATION);
    let Ok((_, consumed)) = head else {
        return false;
    };
    // Decode only the variant's number. A known variant can then fail only for lack of its fields.
    let Some(number) = bytes[consumed..].first_chunk::<4>() else {
        return false;
    };
    let body = bincode::serde::decode_from_slice::<Body, _>(number, CONFIGURATION);
    !matches!(
        body,
        Ok(_) | Err(bincode::error::DecodeError::UnexpectedEnd { .. })
    )
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    #[test]
    fn golden_vector() {
        let value = (7u32, "ab".to_owned(), vec![1u8, 2], Some(9u64));
        let bytes = encode(&value).expect("encodes");
        assert_eq!(
            hex::encode(&bytes),
            [
                "07000000",
                "0200000000000000",
                "6162",
                "0200000000000000",
                "0102",
                "01",
                "0900000000000000",
            ]
            .concat()
        );
        assert_eq!(
            decode::<(u32, String, Vec<u8>, Option<u64>)>(&bytes).expect("decodes"),
            value
        );
    }

    #[test]
    fn a_borrowed_byte_string_points_into_the_input() {
        let value = (7u32, vec![1u8, 2, 3]);
        let mut bytes = encode_exact(&value).expect("encodes");
        assert_eq!(bytes, encode(&value).expect("encodes"));
        assert_eq!(bytes.capacity(), bytes.len());
        let (number, string): (u32, &[u8]) = decode_borrowed(&bytes).expect("decodes");
        assert_eq!(number, 7);
        assert!(std::ptr::eq(string, &bytes[12..]));
        assert!(decode_borrowed::<(u32, &[u8])>(&bytes[..14]).is_err());
        bytes.push(0);
        assert_matches!(
            decode_borrowed::<(u32, &[u8])>(&bytes),
            Err(CodecError::Trailing(1))
        );
    }

    /// Every encoded value must be readable again, so a value that is too long to decode is not
    /// encoded.
    #[test]
    fn nothing_is_encoded_that_would_not_decode() {
        let long = vec![7u8; DECODE_LIMIT + 1];
        assert_matches!(encode(&long), Err(CodecError::TooLong(_)));
        let bytes = encode_file(&long).expect("a file may be longer");
        assert_eq!(decode_file::<Vec<u8>>(&bytes).expect("and is read"), long);
    }

    #[test]
    fn trailing_bytes_and_length_bombs_are_errors() {
        let mut bytes = encode(&5u32).expect("encodes");
        bytes.push(0);
        assert_matches!(decode::<u32>(&bytes), Err(CodecError::Trailing(1)));
        let bomb = encode(&u64::MAX).expect("encodes");
        assert_matches!(decode::<Vec<u8>>(&bomb), Err(CodecError::Decode(_)));
    }
}
