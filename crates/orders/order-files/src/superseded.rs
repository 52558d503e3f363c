//! Wraps a file of an order's earlier version, so that it can go to the reviewers with the
//! correction.
//!
//! # Security
//! Approvers accept a seal on any of an order's files, and the seal of an earlier version must not
//! authenticate a later one. A wrapped file is plain text in which no release finds a signature.

use base64::prelude::{BASE64_STANDARD, Engine};

/// The first line of a wrapped file. The desk stores the digests of such files, so it must not
/// change.
const HEADING: &str = "This file was superseded by a correction, and its signatures authenticate nothing. \
                       The next line has it in base64.\n";

/// Wraps a file.
pub fn wrap(file: &[u8]) -> Vec<u8> {
    format!("{HEADING}{}", BASE64_STANDARD.encode(file)).into_bytes()
}

/// Returns whether a file has the heading of a wrapped one.
pub fn is_wrapped(file: &[u8]) -> bool {
    file.starts_with(HEADING.as_bytes())
}

/// Returns the file inside a wrapped one, or `None` for any other file.
pub fn original(file: &[u8]) -> Option<Vec<u8>> {
    BASE64_STANDARD
        .decode(file.strip_prefix(HEADING.as_bytes())?)
        .ok()
}
