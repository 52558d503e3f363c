//! Cosignatures, by which a witness states that a checkpoint extends every checkpoint that it has
//! seen before.
//!
//! Follows C2SP `tlog-cosignature`, Ed25519 `cosignature/v1` (type 0x04).
//!
//! ```text
//! signed    = "cosignature/v1\ntime " seconds in decimal "\n" checkpoint text
//! signature = seconds, 8 bytes big endian || Ed25519 signature, 64 bytes
//! ```
//!
//! The time is the witness's own clock in seconds since 1970 (POSIX). These functions do not
//! consult [`crate::WitnessState`]. Before cosigning, call [`crate::WitnessState::add`] and store
//! its result durably.

use ed25519_dalek::{SIGNATURE_LENGTH, Signer as _, SigningKey};

use crate::checkpoint::Checkpoint;
use crate::note::{KeyType, NoteSignature, NoteVerifier, key_id};
use crate::signed::{NoteVerifyError, SignError, SignedCheckpoint, verify_bytes};

/// The size in bytes of the timestamp that precedes the Ed25519 signature.
const TIME_BYTES: usize = 8;

/// Latest time of a cosignature, in seconds since 1970. C2SP
/// `tlog-cosignature`: "It MUST NOT exceed 2^63 - 1".
pub const MAX_TIME_SECONDS: u64 = i64::MAX as u64;

/// Cosigns a checkpoint under `name` at `time_seconds` since 1970.
///
/// # Errors
/// The checkpoint is invalid, the name is malformed, or the time is after [`MAX_TIME_SECONDS`].
pub fn cosign(
    name: &str,
    key: &SigningKey,
    checkpoint: &Checkpoint,
    time_seconds: u64,
) -> Result<NoteSignature, SignError> {
    cosign_body(name, key, &checkpoint.body()?, time_seconds)
}

/// Cosigns a note's checkpoint including its extension lines, as a witness of other logs must.
///
/// # Errors
/// The name is malformed, or the time is after [`MAX_TIME_SECONDS`].
pub fn cosign_note(
    name: &str,
    key: &SigningKey,
    note: &SignedCheckpoint,
    time_seconds: u64,
) -> Result<NoteSignature, SignError> {
    cosign_body(name, key, note.body(), time_seconds)
}

fn cosign_body(
    name: &str,
    key: &SigningKey,
    body: &str,
    time_seconds: u64,
) -> Result<NoteSignature, SignError> {
    if time_seconds > MAX_TIME_SECONDS {
        return Err(SignError::Time { time_seconds });
    }
    let message = cosigned_message(time_seconds, body);
    let mut signature = time_seconds.to_be_bytes().to_vec();
    signature.extend_from_slice(&key.sign(message.as_bytes()).to_bytes());
    let key_id = key_id(name, KeyType::CosignatureV1, &key.verifying_key());
    Ok(NoteSignature::new(name, key_id, signature)?)
}

/// Returns the time that a cosignature line claims, in seconds since 1970, without verifying it.
/// Returns `None` if the line does not have the length of a cosignature.
#[must_use]
pub fn claimed_time(signature: &NoteSignature) -> Option<u64> {
    let (time, rest) = signature.signature().split_first_chunk::<TIME_BYTES>()?;
    (rest.len() == SIGNATURE_LENGTH).then(|| u64::from_be_bytes(*time))
}

/// Verifies that the key cosigned this checkpoint, and returns the time of the cosignature in
/// seconds since 1970 by the witness's clock. The caller decides whether that is recent enough. If
/// the key cosigned more than once, the first line's time is returned.
///
/// # Errors
/// The key is not a cosigner key, it has no line, or one of its lines is malformed or does not
/// verify.
pub fn verify_cosignature(
    verifier: &NoteVerifier,
    note: &SignedCheckpoint,
) -> Result<u64, NoteVerifyError> {
    let key_id = verifier.key_id();
    if verifier.key_type() != KeyType::CosignatureV1 {
        return Err(NoteVerifyError::KeyType { key_id });
    }
    note.verify_lines(verifier, |line| verify_line(verifier, note.body(), line))
}

/// Verifies one cosignature over `body`, and returns its time.
fn verify_line(verifier: &NoteVerifier, body: &str, bytes: &[u8]) -> Result<u64, NoteVerifyError> {
    let key_id = verifier.key_id();
    let (time, signature) =
        bytes
            .split_first_chunk::<TIME_BYTES>()
            .ok_or(NoteVerifyError::Length {
                key_id,
                bytes: bytes.len(),
            })?;
    let time_seconds = u64::from_be_bytes(*time);

    if time_seconds > MAX_TIME_SECONDS {
        return Err(NoteVerifyError::Time {
            key_id,
            time_seconds,
        });
    }

    let message = cosigned_message(time_seconds, body);
    verify_bytes(verifier, message.as_bytes(), signature)?;
    Ok(time_seconds)
}

/// Builds the message that a witness signs. C2SP `tlog-cosignature` defines it as "two newline
/// (U+000A) terminated lines (one header line and one timestamp line) followed by the whole note
/// body of the cosigned checkpoint (including the final newline, but not including any signature
/// lines)".
fn cosigned_message(time_seconds: u64, body: &str) -> String {
    format!("cosignature/v1\ntime {time_seconds}\n{body}")
}
