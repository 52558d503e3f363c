//! A checkpoint with its signatures, in the format of C2SP `signed-note`.
//!
//! ```text
//! <checkpoint text: three lines, and extension lines of other logs>
//! \n
//! — <name> <base64 of key id and signature>\n      1 to 64 times
//! ```
//!
//! A [`SignedCheckpoint`] is well formed, but its signatures have not been verified. To trust it,
//! call [`SignedCheckpoint::verify_by`] or [`crate::verify_cosignature`] with a key of your choice.
//! The caller's policy decides which signers, and how many, are enough.

use ed25519_dalek::{Signature, Signer as _, SigningKey};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::checkpoint::{Checkpoint, CheckpointError, MAX_CHECKPOINT_BYTES, MAX_EXTENSION_BYTES};
use crate::cosignature;
use crate::note::{
    KeyType, MAX_SIGNATURE_BYTES, NoteSignature, NoteSignatureError, NoteVerifier, key_id,
    line_bytes, text_form,
};

/// The maximum number of signatures on a checkpoint. This is several times the usual number of
/// vaults, approvers and outside witnesses together.
pub const MAX_SIGNATURES: usize = 64;

/// The maximum length of a signed checkpoint in bytes: the text, a blank line and
/// [`MAX_SIGNATURES`] lines of the longest kind (about 460 kB).
pub const MAX_NOTE_BYTES: usize = MAX_CHECKPOINT_BYTES
    + MAX_EXTENSION_BYTES
    + 1
    + MAX_SIGNATURES * line_bytes(MAX_SIGNATURE_BYTES);

/// A checkpoint with at least one signature line and no repeated line. One that is built here has a
/// single line per key, but one that is parsed from another source may have more.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct SignedCheckpoint {
    checkpoint: Checkpoint,
    /// The signed text: `checkpoint` and its extension lines.
    body: String,
    signatures: Vec<NoteSignature>,
}

/// The reason that the text of a signed checkpoint does not parse.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum NoteError {
    /// The text is longer than [`MAX_NOTE_BYTES`].
    #[error("note of {bytes} bytes is above the limit of {MAX_NOTE_BYTES}")]
    TooLong {
        /// The text's length in bytes.
        bytes: usize,
    },
    /// There is no blank line between text and signatures.
    #[error("note has no blank line between text and signatures")]
    NoBlankLine,
    /// The text before the blank line is not a checkpoint.
    #[error("note's text is not a checkpoint")]
    Checkpoint(#[from] CheckpointError),
    /// There is no signature line, or the last does not end in a newline.
    #[error("note has no signature line that ends in a newline")]
    NoSignature,
    /// A signature line is malformed.
    #[error("signature line {line} is malformed")]
    Signature {
        /// Number of the line, from 0 for the first signature.
        line: usize,
        /// The problem with the line.
        source: NoteSignatureError,
    },
    /// A signature line exceeds the number of signatures that a checkpoint may have.
    #[error("signature line {line} cannot be added to those before it")]
    Add {
        /// Number of the line, from 0 for the first signature.
        line: usize,
        /// The reason that it cannot be added.
        source: AddSignatureError,
    },
}

/// The reason that a signature could not be added to a note.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum AddSignatureError {
    /// There are [`MAX_SIGNATURES`] already.
    #[error("note already has {MAX_SIGNATURES} signatures, the maximum")]
    TooMany,
    /// The note already has a different signature with the same name and key id.
    #[error("note already has a signature of key {key_id:08x} with this name")]
    Duplicate {
        /// The key id of both signatures.
        key_id: u32,
    },
}

/// The reason that a checkpoint's signature does not verify with a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum NoteVerifyError {
    /// The checkpoint has no signature line with this key's name and id.
    #[error("note has no signature of key {key_id:08x}")]
    NotSigned {
        /// Id of the key looked for.
        key_id: u32,
    },
    /// The caller's key makes signatures of another kind.
    #[error("key {key_id:08x} does not make signatures of the kind asked for")]
    KeyType {
        /// Id of the caller's key.
        key_id: u32,
    },
    /// The signature has the wrong length for its kind. The signer is faulty, or the line is
    /// forged.
    #[error("signature of key {key_id:08x} has a wrong length of {bytes} bytes")]
    Length {
        /// Id of the key.
        key_id: u32,
        /// The signature's length in bytes, without the key id.
        bytes: usize,
    },
    /// The cosignature's time is after [`crate::MAX_TIME_SECONDS`]. The signer
    /// is at fault.
    #[error("cosignature of key {key_id:08x} has the impossible time {time_seconds} s")]
    Time {
        /// Id of the key.
        key_id: u32,
        /// The claimed time in seconds since 1970.
        time_seconds: u64,
    },
    /// The key did not sign this text. The signer is faulty, or the line is forged.
    #[error("signature of key {key_id:08x} does not verify")]
    BadSignature {
        /// Id of the key.
        key_id: u32,
    },
}

/// The reason that signing failed. It is always caused by an invalid argument.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum SignError {
    /// The checkpoint is invalid.
    #[error("checkpoint to sign is malformed")]
    Checkpoint(#[from] CheckpointError),
    /// The signer's name is malformed.
    #[error("signer's line would be malformed")]
    Signature(#[from] NoteSignatureError),
    /// A cosignature's time is after [`crate::MAX_TIME_SECONDS`].
    #[error("time {time_seconds} s is after the latest a cosignature can have")]
    Time {
        /// The requested time in seconds since 1970.
        time_seconds: u64,
    },
}

/// Signs a checkpoint with a plain note signature (type 0x01) under `name`.
///
/// # Errors
/// The checkpoint is invalid, or the name is malformed.
pub fn sign_checkpoint(
    name: &str,
    key: &SigningKey,
    checkpoint: &Checkpoint,
) -> Result<NoteSignature, SignError> {
    let signature = key.sign(checkpoint.body()?.as_bytes());
    let key_id = key_id(name, KeyType::Ed25519, &key.verifying_key());
    Ok(NoteSignature::new(
        name,
        key_id,
        signature.to_bytes().to_vec(),
    )?)
}

impl SignedCheckpoint {
    /// Creates a note from a checkpoint and its first signature, without verifying the signature.
    ///
    /// # Errors
    /// The checkpoint is invalid.
    pub fn new(checkpoint: Checkpoint, first: NoteSignature) -> Result<Self, CheckpointError> {
        let body = checkpoint.body()?;
        Ok(Self {
            checkpoint,
            body,
            signatures: vec![first],
        })
    }

    /// Parses a note, without verifying any signature.
    ///
    /// # Errors
    /// Any text that [`Self::to_text`] does not produce is refused.
    pub fn parse(text: &str) -> Result<Self, NoteError> {
        if text.len() > MAX_NOTE_BYTES {
            return Err(NoteError::TooLong { bytes: text.len() });
        }

        // A checkpoint has no empty line, so the first blank line ends it.
        let blank = text.find("\n\n").ok_or(NoteError::NoBlankLine)?;
        let body = &text[..=blank];
        let lines = &text[blank + 2..];
        let checkpoint = Checkpoint::parse_extended(body)?;
        let lines = lines.strip_suffix('\n').ok_or(NoteError::NoSignature)?;

        let mut note = Self {
            checkpoint,
            body: body.to_owned(),
            signatures: Vec::new(),
        };
        for (line, text) in lines.split('\n').enumerate() {
            let signature = NoteSignature::parse(text)
                .map_err(|source| NoteError::Signature { line, source })?;
            note.push(signature)
                .map_err(|source| NoteError::Add { line, source })?;
        }

        Ok(note)
    }

    /// Formats the note as text of at most [`MAX_NOTE_BYTES`].
    #[must_use]
    pub fn to_text(&self) -> String {
        let mut text = format!("{}\n", self.body);
        for signature in &self.signatures {
            text.push_str(&signature.to_line());
            text.push('\n');
        }
        text
    }

    /// Adds a signature without verifying it. Adding an identical signature again has no effect.
    ///
    /// # Errors
    /// The note is full, or has a different signature from the same key. The caller must decide
    /// which of the two to keep, and should verify a signature before adding it.
    pub fn add_signature(&mut self, signature: NoteSignature) -> Result<(), AddSignatureError> {
        let name = signature.name();
        let key_id = signature.key_id();
        let is_by_same_key =
            |other: &NoteSignature| other.name() == name && other.key_id() == key_id;
        if !self.signatures.contains(&signature) && self.signatures.iter().any(is_by_same_key) {
            return Err(AddSignatureError::Duplicate { key_id });
        }
        self.push(signature)
    }

    /// Adds a signature line to the checkpoint even if its key has already signed. C2SP
    /// `signed-note` says "Verifiers MUST ignore signatures from unknown keys", which includes
    /// repeated ones, and the parser cannot tell which keys are known.
    fn push(&mut self, signature: NoteSignature) -> Result<(), AddSignatureError> {
        if self.signatures.contains(&signature) {
            return Ok(());
        }
        if self.signatures.len() >= MAX_SIGNATURES {
            return Err(AddSignatureError::TooMany);
        }
        self.signatures.push(signature);
        Ok(())
    }

    /// Returns the note with only the valid signatures from `keys`, or `None` if there are none.
    #[must_use]
    pub fn signed_by(&self, keys: &[NoteVerifier]) -> Option<Self> {
        let signatures: Vec<_> = keys
            .iter()
            .filter(|key| self.verify_by(key).is_ok())
            .filter_map(|key| self.signature_of(key).ok().cloned())
            .collect();
        (!signatures.is_empty()).then(|| Self {
            signatures,
            ..self.clone()
        })
    }

    /// Checks that the key signed this checkpoint, whichever kind of
    /// signature the key makes. See [`crate::verify_cosignature`] for the
    /// time of a cosignature.
    ///
    /// # Errors
    /// The key's line is missing, or one is malformed or does not verify.
    pub fn verify_by(&self, verifier: &NoteVerifier) -> Result<(), NoteVerifyError> {
        match verifier.key_type() {
            KeyType::Ed25519 => self.verify_lines(verifier, |signature| {
                verify_bytes(verifier, self.body.as_bytes(), signature)
            }),
            KeyType::CosignatureV1 => {
                cosignature::verify_cosignature(verifier, self).map(|_time| ())
            }
        }
    }

    /// Verifies each line that claims to be from the key, and returns the result for the first.
    /// C2SP `signed-note`: "If the key name and ID match a known key, verifiers MUST verify the
    /// signature."
    pub(crate) fn verify_lines<T>(
        &self,
        verifier: &NoteVerifier,
        verify: impl Fn(&[u8]) -> Result<T, NoteVerifyError>,
    ) -> Result<T, NoteVerifyError> {
        self.signatures
            .iter()
            .filter(|line| line.claims(verifier))
            .map(|line| verify(line.signature()))
            .collect::<Result<Vec<T>, NoteVerifyError>>()?
            .into_iter()
            .next()
            .ok_or(NoteVerifyError::NotSigned {
                key_id: verifier.key_id(),
            })
    }

    /// Returns the first line that claims to be from the key, without verifying it.
    ///
    /// # Errors
    /// There is none.
    pub fn signature_of(&self, verifier: &NoteVerifier) -> Result<&NoteSignature, NoteVerifyError> {
        self.signatures
            .iter()
            .find(|signature| signature.claims(verifier))
            .ok_or(NoteVerifyError::NotSigned {
                key_id: verifier.key_id(),
            })
    }

    /// Returns the parsed checkpoint.
    #[must_use]
    pub fn checkpoint(&self) -> &Checkpoint {
        &self.checkpoint
    }

    /// Returns the signed text, including any extension lines.
    #[must_use]
    pub fn body(&self) -> &str {
        &self.body
    }

    /// Returns all signature lines in order, without verifying them.
    #[must_use]
    pub fn signatures(&self) -> &[NoteSignature] {
        &self.signatures
    }
}

text_form!(SignedCheckpoint, NoteError, to_text);

/// Verifies an Ed25519 signature strictly, rejecting small-order points and non-canonical
/// encodings.
pub(crate) fn verify_bytes(
    verifier: &NoteVerifier,
    message: &[u8],
    signature: &[u8],
) -> Result<(), NoteVerifyError> {
    let key_id = verifier.key_id();
    let signature = Signature::from_slice(signature).map_err(|_| NoteVerifyError::Length {
        key_id,
        bytes: signature.len(),
    })?;
    verifier
        .public_key()
        .verify_strict(message, &signature)
        .map_err(|_| NoteVerifyError::BadSignature { key_id })
}
