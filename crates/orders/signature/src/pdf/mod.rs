//! Finds the signatures in a PDF (ISO 32000-2, section 12.8). Each covers the whole file as it was
//! when signed, except for the signature itself, whose position is given in the signed bytes. The
//! PDF's structure therefore needs parsing only if data was appended later.
//!
//! ```text
//! .. /ByteRange [0 840 9034 1200] .. /Contents <3082 .. 0000> ..                         | added later ..
//!    |------------ 840 bytes ------------------||- signature -||--- 1,200 bytes ---|
//! ```

mod additions;
mod comparison;
mod document;
mod revision;
mod store;
mod stream;
#[cfg(test)]
pub(crate) mod tests;
mod value;
mod visible;

use std::cmp::Reverse;

use crate::container::contains;

pub use additions::Addition;
pub(crate) use additions::{Additions, ValidationData};

/// The maximum number of signatures that are examined, counted from the end of the file.
const SIGNATURES: usize = 16;
/// The maximum length of a `/ByteRange` array in bytes: four numbers of ten digits, and the padding
/// that tools leave for them.
const RANGE_BYTES: usize = 128;
const BYTE_RANGE: &[u8] = b"/ByteRange";
/// The dictionary key that must directly precede a signature.
const CONTENTS: &[u8] = b"/Contents";

/// An unverified signature found in a PDF.
pub(crate) struct EmbeddedSignature<'a> {
    /// The signed bytes before and after the signature.
    pub(crate) signed: [&'a [u8]; 2],
    /// The length of the file's signed prefix, including the signature itself.
    pub(crate) covered_bytes: usize,
    /// The CMS message, padded with trailing zeros.
    pub(crate) message: Vec<u8>,
}

/// Returns the signatures in a PDF, starting with the one that covers the most bytes.
pub(crate) fn find_signatures(file: &[u8]) -> Vec<EmbeddedSignature<'_>> {
    let mut signatures: Vec<_> = file
        .windows(BYTE_RANGE.len())
        .enumerate()
        .rev()
        .filter(|(_, window)| *window == BYTE_RANGE)
        .map(|(offset, _)| offset + BYTE_RANGE.len())
        .take(SIGNATURES)
        .filter_map(|offset| extract_signature(file, offset))
        .collect();
    signatures.sort_by_key(|embedded| Reverse(embedded.covered_bytes));
    // Two valid signatures cannot cover the same prefix, because each would have to sign the other.
    signatures.dedup_by_key(|embedded| embedded.covered_bytes);
    signatures
}

/// Returns whether a file is a PDF with a signature's `/ByteRange`, usable or not.
pub(crate) fn mentions_signature(file: &[u8]) -> bool {
    file.starts_with(b"%PDF-") && contains(file, BYTE_RANGE)
}

/// Extracts the signature whose `/ByteRange` array starts at offset `offset`.
fn extract_signature(file: &[u8], offset: usize) -> Option<EmbeddedSignature<'_>> {
    let entry = file.get(offset..)?.trim_ascii_start().strip_prefix(b"[")?;
    let end = entry
        .iter()
        .take(RANGE_BYTES)
        .position(|byte| *byte == b']')?;
    let range = std::str::from_utf8(&entry[..end]).ok()?;
    let numbers: Vec<usize> = range
        .split_ascii_whitespace()
        .map(str::parse)
        .collect::<Result<_, _>>()
        .ok()?;
    let [0, before, after, length] = numbers[..] else {
        return None;
    };

    let covers = after.checked_add(length)?;
    let message = file
        .get(before..after)?
        .strip_prefix(b"<")?
        .strip_suffix(b">")?;

    let start = file.get(..before)?;

    // The hash does not depend on where the signed bytes are split. Without this check, the message
    // could be moved into the text of a page.
    if !start.trim_ascii_end().ends_with(CONTENTS) {
        return None;
    }

    Some(EmbeddedSignature {
        signed: [start, file.get(after..covers)?],
        covered_bytes: covers,
        // The unsigned gap must contain only hexadecimal digits, because a viewer could display
        // anything else.
        message: hex::decode(message).ok()?,
    })
}
