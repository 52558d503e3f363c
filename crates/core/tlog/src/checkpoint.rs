//! The text of a checkpoint, which states a log's name, size and Merkle root.
//!
//! Follows C2SP `tlog-checkpoint`. Parsing is strict: for each checkpoint
//! without extension lines there is exactly one text.
//!
//! ```text
//! <origin>\n
//! <size in decimal, no leading zero>\n
//! <root in standard base64, 44 characters>\n
//! <extension line>\n                             of other logs only
//! ```
//!
//! Extension lines are signed but have no meaning here. [`crate::SignedCheckpoint`] keeps them, and
//! [`Checkpoint`] does not.
//!
//! An unsigned checkpoint proves nothing. Signatures are in [`crate::signed`].

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::hash::{HASH_BYTES, Hash, empty_root};
use crate::log::MAX_TREE_SIZE;

/// The maximum length of an origin in bytes.
pub const MAX_ORIGIN_BYTES: usize = 255;

/// The maximum length of a checkpoint's text in bytes: the origin, the 19 digits of
/// [`MAX_TREE_SIZE`], 44 characters of base64 and three newlines.
pub const MAX_CHECKPOINT_BYTES: usize = MAX_ORIGIN_BYTES + 19 + 44 + 3;

/// The maximum total length in bytes of a checkpoint's optional extra lines (extension lines),
/// including newlines. The specification sets no limit, and advises against such lines.
pub const MAX_EXTENSION_BYTES: usize = 4 << 10;

/// A log's name, size and Merkle root, which its signers sign.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Checkpoint {
    /// The log's globally unique name. It has at most [`MAX_ORIGIN_BYTES`], and no control
    /// characters.
    pub origin: String,
    /// The number of leaves in the log.
    pub size: u64,
    /// The Merkle root over those leaves.
    pub root: Hash,
}

/// The reason that a checkpoint is invalid or its text does not parse.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum CheckpointError {
    /// The origin is empty, too long, or has control characters.
    #[error("origin is empty, longer than {MAX_ORIGIN_BYTES} bytes or has control characters")]
    Origin,
    /// The size is not a canonical decimal number up to [`MAX_TREE_SIZE`].
    #[error("size is not a canonical decimal number up to {MAX_TREE_SIZE}")]
    Size,
    /// The root is not 32 bytes in canonical base64.
    #[error("root is not {HASH_BYTES} bytes in canonical base64")]
    Root,
    /// The size is 0 and the root not that of the empty tree.
    #[error("size is 0, but the root is not the empty tree's")]
    EmptyTreeRoot,
    /// The text does not have exactly three lines that each end in a newline.
    #[error("text must be exactly three lines, each ending in a newline")]
    Lines,
    /// An extension line is empty or has control characters, or all together
    /// are above [`MAX_EXTENSION_BYTES`].
    #[error(
        "extension lines are longer than {MAX_EXTENSION_BYTES} bytes, or one is empty or has control characters"
    )]
    Extension,
}

impl Checkpoint {
    /// Creates a checkpoint and validates it.
    ///
    /// # Errors
    /// See [`Self::validate`].
    pub fn new(origin: &str, size: u64, root: Hash) -> Result<Self, CheckpointError> {
        let checkpoint = Self {
            origin: origin.to_owned(),
            size,
            root,
        };
        checkpoint.validate()?;
        Ok(checkpoint)
    }

    /// Checks that the checkpoint can be written as text without ambiguity.
    ///
    /// # Errors
    /// The origin or size breaks its limits, or the empty tree has a wrong
    /// root.
    pub fn validate(&self) -> Result<(), CheckpointError> {
        let origin = &self.origin;
        if origin.is_empty()
            || origin.len() > MAX_ORIGIN_BYTES
            || origin.chars().any(char::is_control)
        {
            return Err(CheckpointError::Origin);
        }
        if self.size > MAX_TREE_SIZE {
            return Err(CheckpointError::Size);
        }
        if self.size == 0 && self.root != empty_root() {
            return Err(CheckpointError::EmptyTreeRoot);
        }
        Ok(())
    }

    /// Returns the text that is signed, which has at most [`MAX_CHECKPOINT_BYTES`].
    ///
    /// # Errors
    /// See [`Self::validate`]. The fields are public, so they are checked again: a newline in the
    /// origin would change the text's meaning.
    pub fn body(&self) -> Result<String, CheckpointError> {
        self.validate()?;
        let root = BASE64_STANDARD.encode(self.root);
        Ok(format!("{}\n{}\n{root}\n", self.origin, self.size))
    }

    /// Parses a checkpoint's text.
    ///
    /// # Errors
    /// Any text that [`Self::body`] does not produce is refused.
    pub fn parse(text: &str) -> Result<Self, CheckpointError> {
        let mut lines = text
            .strip_suffix('\n')
            .ok_or(CheckpointError::Lines)?
            .split('\n');
        let mut line = || lines.next().ok_or(CheckpointError::Lines);
        let origin = line()?;
        let size = line()?;
        let root = line()?;
        if lines.next().is_some() {
            return Err(CheckpointError::Lines);
        }
        let size = parse_decimal(size).ok_or(CheckpointError::Size)?;
        let root = parse_hash(root).ok_or(CheckpointError::Root)?;
        Self::new(origin, size, root)
    }

    /// Parses a checkpoint's text, checking and skipping any extension lines.
    ///
    /// # Errors
    /// The first three lines are not a checkpoint, or the extension lines are malformed.
    pub(crate) fn parse_extended(text: &str) -> Result<Self, CheckpointError> {
        let third = text.match_indices('\n').nth(2);
        let (standard_lines, extension) =
            text.split_at(third.map_or(text.len(), |(offset, _)| offset + 1));
        let checkpoint = Self::parse(standard_lines)?;
        if extension.is_empty() {
            return Ok(checkpoint);
        }
        let lines = extension.strip_suffix('\n').ok_or(CheckpointError::Lines)?;
        let is_malformed =
            |line: &str| line.is_empty() || line.contains(|c: char| c.is_ascii_control());
        if extension.len() > MAX_EXTENSION_BYTES || lines.split('\n').any(is_malformed) {
            Err(CheckpointError::Extension)
        } else {
            Ok(checkpoint)
        }
    }
}

/// Parses a decimal number that has no sign, leading zero or surrounding characters.
pub(crate) fn parse_decimal(text: &str) -> Option<u64> {
    let number: u64 = text.parse().ok()?;
    (number.to_string() == text).then_some(number)
}

/// Parses a hash in canonical base64.
pub(crate) fn parse_hash(text: &str) -> Option<Hash> {
    BASE64_STANDARD.decode(text).ok()?.try_into().ok()
}
