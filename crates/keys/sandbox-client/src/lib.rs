//! Starts the child process that reads strangers' files, and checks its answers. It contains no
//! parser: those are in `bailiwick-sandbox`, which the key holder does not link.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! [`parent`] starts a child and judges how it ended, and `verdicts` lets callers go on with other
//! work in the meantime.

pub mod parent;
mod verdicts;

use std::collections::BTreeSet;
use std::fs::File;
use std::os::fd::AsRawFd;
use std::os::unix::process::CommandExt;
use std::process::Command;
use std::sync::OnceLock;
use std::time::Duration;

use bailiwick_types::seal::{Revocation, SealFailure, VerifiedSignature};
use bailiwick_types::{Digest, Timestamp, codec};

use parent::Limits;
use verdicts::Verdicts;

/// The environment variable that lets a child work although it cannot filter its system calls, if
/// it is `allow`.
pub const UNCONFINED_VARIABLE: &str = "BAILIWICK_UNCONFINED_SANDBOX";
/// The argument that makes the program act as the child.
pub const ARGUMENT: &str = "--read-signed-files";
/// The time after which a child that the machine has not let finish is stopped.
pub const DEADLINE: Duration = Duration::from_mins(2);
/// The first byte of a question about a seal. A [`SealQuestion`] follows.
pub const FIND_SEAL: u8 = 1;

/// The files, the hashes of the trusted certificates, and the time of arrival.
pub type SealQuestion = (Vec<Vec<u8>>, BTreeSet<Digest>, Timestamp);
/// The signed file's index, and the fields of its [`VerifiedSignature`].
pub type SealAnswer = Option<(
    usize,
    (String, Option<String>, Digest),
    (Option<Timestamp>, Timestamp, Timestamp),
    bool,
)>;

/// The program that parses the files.
pub enum Reader {
    /// A fresh start of the running program.
    ThisProgram,
    /// The program in this open file. An upgrade that replaces the file therefore does not affect a
    /// running service.
    Program(File),
    /// This function, without any confinement. It is only for tests and benchmarks.
    ThisProcess(fn(&[u8]) -> Option<Vec<u8>>),
}

static READER: OnceLock<Reader> = OnceLock::new();
static VERDICTS: Verdicts = Verdicts::new();

/// Chooses the program that parses the files. Only a process's first choice counts.
pub fn set_reader(reader: Reader) {
    READER.get_or_init(|| reader);
}

/// Finds the first of `files` that is signed with one of the certificates whose hashes are in
/// `signers`. Blocks for at most `patience`.
///
/// # Errors
/// Returns [`SealFailure::Pending`] if there is no result yet. The verification goes on, and a
/// later call with the same arguments gets its result. The other failures are caused by the files.
pub fn find_seal(
    files: &[&[u8]],
    signers: &BTreeSet<Digest>,
    received_at: Timestamp,
    patience: Duration,
) -> Result<Option<(usize, VerifiedSignature)>, SealFailure> {
    if files.is_empty() || signers.is_empty() {
        return Ok(None);
    }

    let question = codec::encode_file(&(FIND_SEAL, files, signers, received_at))
        .map_err(|_| SealFailure::Crashed)?;
    let key = bailiwick_envelope::sha256(&question);
    let reply = VERDICTS.wait_for(key, patience, move || ask(&question, SEAL_ANSWER_BYTES))?;
    let seal: SealAnswer = codec::decode(&reply).map_err(|_| SealFailure::Crashed)?;
    let Some((place, (signer, organization, certificate), times, is_not_revoked)) = seal else {
        return Ok(None);
    };
    if place >= files.len() || !signers.contains(&certificate) {
        return Err(SealFailure::Crashed);
    }

    let (signed_at, valid_from, valid_until) = times;
    let signature = VerifiedSignature {
        signer,
        organization,
        certificate,
        signed_at,
        valid_from,
        valid_until,
        revocation: if is_not_revoked {
            Revocation::NotRevoked
        } else {
            Revocation::Unknown
        },
    };
    Ok(Some((place, signature)))
}

/// The maximum size of an encoded [`SealAnswer`], which has two names and a few numbers.
pub const SEAL_ANSWER_BYTES: usize = 16 << 10;

/// Has a new child answer a question, with at most `answer_bytes` bytes.
///
/// # Errors
/// Returns [`SealFailure::Pending`] if the machine is at fault. The other failures are caused by
/// the files.
pub fn ask(question: &[u8], answer_bytes: usize) -> Result<Vec<u8>, SealFailure> {
    // These paths name the same program even after an upgrade has replaced its file.
    let (path, name) = match READER.get() {
        Some(Reader::ThisProgram) => ("/proc/self/exe".to_owned(), "bailiwick"),
        Some(Reader::Program(file)) => (
            format!("/proc/self/fd/{}", file.as_raw_fd()),
            "bailiwick-sandbox",
        ),
        Some(Reader::ThisProcess(answer)) => {
            tracing::warn!("this program cannot start a sandbox, so it reads signed files itself");
            return answer(question).ok_or(SealFailure::Crashed);
        }
        None => {
            tracing::error!("this program has no sandbox in which to read signed files");
            return Err(SealFailure::Pending);
        }
    };

    let mut command = Command::new(path);
    command.arg0(name).arg(ARGUMENT);
    let limits = Limits {
        answer_bytes,
        deadline: DEADLINE,
        needs_filter: std::env::var_os(UNCONFINED_VARIABLE).is_none_or(|value| value != "allow"),
    };
    parent::ask(command, question, limits)
}
