//! The `add-checkpoint` request of C2SP `tlog-witness`, which a log sends to a witness, and the
//! witness's checks. A witness cosigns only a checkpoint that is consistent with the last one it
//! cosigned, and never a smaller tree.
//!
//! ```text
//! old <size>\n
//! <hash in base64>\n          the consistency proof from the old size, 0 to 63 lines
//! \n
//! <signed checkpoint>
//! ```
//! The caller handles HTTP, and must store the result of [`WitnessState::add`] before it cosigns.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use thiserror::Error;

use crate::checkpoint::{CheckpointError, parse_decimal, parse_hash};
use crate::hash::Hash;
use crate::note::NoteVerifier;
use crate::signed::{MAX_NOTE_BYTES, NoteError, NoteVerifyError, SignedCheckpoint};
use crate::verify::verify_consistency;
use crate::witness::WitnessState;

/// The maximum number of hashes in the proof. C2SP `tlog-witness`: "The client MUST NOT send more
/// than 63 consistency proof lines."
pub const MAX_SUBMITTED_HASHES: usize = 63;

/// The maximum length in bytes of a request that asks a witness to cosign: the earlier size, the
/// consistency proof and the signed checkpoint.
pub const MAX_SUBMISSION_BYTES: usize = 4 + 19 + 1 + MAX_SUBMITTED_HASHES * 45 + 1 + MAX_NOTE_BYTES;

/// A checkpoint with the proof that it extends an earlier one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Submission {
    /// The size of the earlier checkpoint, or 0 if there is none.
    pub old_size: u64,
    /// The consistency proof from the earlier checkpoint.
    pub proof: Vec<Hash>,
    /// The new checkpoint, signed by the log.
    pub checkpoint: SignedCheckpoint,
}

/// The reason that the text of a submission does not parse.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum SubmissionError {
    /// The first line is not `old <size>`.
    #[error("the first line is not `old` and a canonical size")]
    OldSize,
    /// The proof has a line that is not a hash, has too many lines, or does not end with a blank
    /// line.
    #[error("the proof is not at most {MAX_SUBMITTED_HASHES} hashes and a blank line")]
    Proof,
    /// The text after the proof is not a signed checkpoint.
    #[error("no signed checkpoint follows the proof")]
    Note(#[from] NoteError),
}

impl SubmissionError {
    /// Returns the HTTP status for this error.
    #[must_use]
    pub fn status(&self) -> u16 {
        match self {
            // C2SP `tlog-witness`: "A checkpoint of size zero MUST have the root hash of the empty
            // tree".
            Self::Note(NoteError::Checkpoint(CheckpointError::EmptyTreeRoot)) => 422,
            // A malformed signature is treated like one that does not verify.
            Self::Note(NoteError::Signature { .. } | NoteError::Add { .. }) => 403,
            _ => 400,
        }
    }
}

impl Submission {
    /// Formats the submission as the body of a request.
    #[must_use]
    pub fn to_text(&self) -> String {
        let mut text = format!("old {}\n", self.old_size);
        for hash in &self.proof {
            text.push_str(&BASE64_STANDARD.encode(hash));
            text.push('\n');
        }
        text.push('\n');
        text.push_str(&self.checkpoint.to_text());
        text
    }

    /// Parses the body of a request.
    ///
    /// # Errors
    /// [`SubmissionError`].
    pub fn parse(text: &str) -> Result<Self, SubmissionError> {
        let (first, mut rest) = text.split_once('\n').ok_or(SubmissionError::OldSize)?;
        let digits = first.strip_prefix("old ").ok_or(SubmissionError::OldSize)?;
        let old_size = parse_decimal(digits).ok_or(SubmissionError::OldSize)?;
        let mut proof = Vec::new();
        loop {
            let (line, after) = rest.split_once('\n').ok_or(SubmissionError::Proof)?;
            rest = after;
            if line.is_empty() {
                break;
            }

            proof.push(parse_hash(line).ok_or(SubmissionError::Proof)?);
            if proof.len() > MAX_SUBMITTED_HASHES {
                return Err(SubmissionError::Proof);
            }
        }

        Ok(Self {
            old_size,
            proof,
            checkpoint: SignedCheckpoint::parse(rest)?,
        })
    }
}

/// The reason that a witness refuses to cosign. The specification assigns an HTTP status to each.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum NotAdded {
    /// None of the log's keys signed the checkpoint.
    #[error("none of the log's keys has signed the checkpoint")]
    NotSigned,
    /// A signature names one of the log's keys but does not verify. That invalidates the note even
    /// if other signatures are valid.
    #[error("a signature in the name of one of the log's keys does not verify")]
    BadSignature,
    /// The earlier log size that the request to the witness names is above the new checkpoint's
    /// size.
    #[error("the old size is above the checkpoint's")]
    OldSize,
    /// The old size is not the size that the witness cosigned last. The log should retry from that
    /// size.
    #[error("the last cosigned checkpoint has {size} leaves")]
    OtherSize {
        /// The size that the witness cosigned last.
        size: u64,
    },
    /// The checkpoint has the size that was cosigned but a different root. This is a fork, and both
    /// checkpoints are evidence.
    #[error("the log is forked: a different tree of {size} leaves was cosigned before")]
    Forked {
        /// The size of both trees.
        size: u64,
    },
    /// The consistency proof does not verify.
    #[error("the proof does not show that the checkpoint extends the last one cosigned")]
    Proof,
}

impl NotAdded {
    /// Returns the HTTP status for this refusal.
    #[must_use]
    pub fn status(&self) -> u16 {
        match self {
            Self::NotSigned | Self::BadSignature => 403,
            Self::OldSize => 400,
            Self::OtherSize { .. } => 409,
            Self::Forked { .. } | Self::Proof => 422,
        }
    }
}

impl WitnessState {
    /// Checks a submission for this log, whose keys are `keys`, in the order that the specification
    /// gives. Returns the new state, which the caller must store before it cosigns.
    ///
    /// # Errors
    /// [`NotAdded`].
    pub fn add(&self, keys: &[NoteVerifier], submission: &Submission) -> Result<Self, NotAdded> {
        let note = &submission.checkpoint;
        let checkpoint = note.checkpoint();
        let mut is_signed = false;
        for key in keys {
            match note.verify_by(key) {
                Ok(()) => is_signed = true,
                Err(NoteVerifyError::NotSigned { .. }) => {}
                Err(_) => return Err(NotAdded::BadSignature),
            }
        }

        if !is_signed {
            return Err(NotAdded::NotSigned);
        }
        if submission.old_size > checkpoint.size {
            return Err(NotAdded::OldSize);
        }
        if submission.old_size != self.size {
            return Err(NotAdded::OtherSize { size: self.size });
        }
        if checkpoint.size == self.size && checkpoint.root != self.root {
            return Err(NotAdded::Forked { size: self.size });
        }

        let size = checkpoint.size;
        let root = checkpoint.root;
        let extends = verify_consistency(self.size, &self.root, size, &root, &submission.proof);
        if checkpoint.origin != self.origin || extends.is_err() {
            return Err(NotAdded::Proof);
        }

        let origin = self.origin.clone();
        Ok(Self { origin, size, root })
    }
}
