//! Keeps an approver from locking its PKCS#11 token with wrong PINs.
//!
//! A token locks itself after a few wrong PINs, often permanently, and a failing service is
//! restarted again and again. The approver therefore never retries a refused PIN, and leaves a
//! token's last attempt to a person. Not every token reports its remaining attempts, but the first
//! rule works for all.

use std::collections::BTreeSet;
use std::fs::{self, File, Metadata};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard};

use bailiwick_daemon::files;
use bailiwick_locks::lock;
use cryptoki::slot::TokenInfo;
use cryptoki::types::AuthPin;
use zeroize::Zeroizing;

use super::token::TokenError;

/// The maximum number of bytes read from a PIN file.
const PIN_LIMIT: u64 = 256;
/// The name of the file in the approver's data folder that records a refused PIN file.
const REFUSED: &str = "pin-refused";

/// Returns the PIN files that were refused while this process ran. A full disk can keep no record.
fn refused_in_this_process() -> MutexGuard<'static, BTreeSet<String>> {
    static STATES: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
    lock(&STATES)
}

/// A PIN file that has been read, used to record whether the token accepted its PIN.
pub(super) struct PinFile<'a> {
    path: &'a Path,
    /// A fingerprint of the file's inode and change time. Every write or `touch` changes it.
    state: String,
    note: PathBuf,
}

impl<'a> PinFile<'a> {
    /// Reads the PIN from the file's first line. Fails if the token has already refused this
    /// version of the file.
    pub(super) fn read(path: &'a Path, data: &Path) -> Result<(Self, AuthPin), TokenError> {
        let failed = |source| {
            let path = path.to_owned();
            TokenError::Pin { path, source }
        };
        let file = File::open(path).map_err(failed)?;
        let state = file_fingerprint(&file.metadata().map_err(failed)?);
        let content = io::read_to_string(io::Read::take(file, PIN_LIMIT)).map_err(failed)?;
        let content = Zeroizing::new(content);

        let note = data.join(REFUSED);
        if refused_in_this_process().contains(&state)
            || fs::read_to_string(&note).is_ok_and(|refused| refused == state)
        {
            return Err(TokenError::PinRefusedBefore(path.to_owned()));
        }

        let line = content.lines().next().unwrap_or_default();
        Ok((Self { path, state, note }, AuthPin::new(line.into())))
    }

    /// Records that the token refused this PIN, and returns the error to report.
    pub(super) fn record_refusal(self) -> TokenError {
        refused_in_this_process().insert(self.state.clone());
        let written = files::replace(&self.note, self.state.as_bytes());
        if let Err(error) = written.and_then(|()| files::give_to_folder_owner(&self.note)) {
            tracing::error!(%error, "cannot note that the token refused the PIN, so the next start will try it again");
        }
        TokenError::PinRefused(self.path.to_owned())
    }

    /// Clears the record of an earlier refusal, unless it is about another file, such as the PIN of
    /// the token that is being replaced.
    pub(super) fn clear_refusal(self) {
        let refused = fs::read_to_string(&self.note).unwrap_or_default();
        if refused.split(' ').next() == self.state.split(' ').next() {
            // A failure is harmless, because the record is for another version of the PIN file and
            // blocks nothing.
            let _ = fs::remove_file(self.note);
        }
    }
}

fn file_fingerprint(file: &Metadata) -> String {
    format!("{} {} {}\n", file.ino(), file.ctime(), file.ctime_nsec())
}

/// Fails if the token is locked, or if one more wrong PIN would lock it.
pub(super) fn check_attempts(token: &TokenInfo) -> Result<(), TokenError> {
    let label = || token.label().trim_end().to_owned();
    if token.user_pin_locked() {
        return Err(TokenError::PinLocked(label()));
    }
    if token.user_pin_final_try() {
        return Err(TokenError::LastAttempt(label()));
    }
    if token.user_pin_count_low() {
        tracing::warn!(token = %label(), "the last PIN that was entered for this token was wrong");
    }
    Ok(())
}
