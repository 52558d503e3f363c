//! When a token's PIN may be tried.
//!
//! A token counts wrong PINs and locks itself after a few, often for good, and a service that fails is
//! started again and again. So a PIN that was refused is not tried twice, and a token's last attempt is
//! left to a person. Not every token says how many are left; the first rule holds for all.

use std::fs::{self, File, Metadata};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use bailiwick_service::files;
use cryptoki::slot::TokenInfo;
use cryptoki::types::AuthPin;
use zeroize::Zeroizing;

use super::token::TokenError;

/// Longest PIN file in bytes.
const PIN_LIMIT: u64 = 256;
/// The note of a refused PIN file, in the approver's data folder.
const REFUSED: &str = "pin-refused";

/// A PIN file, and whether its token has refused it.
pub(super) struct PinFile<'a> {
    path: &'a Path,
    /// Which state of the file this is: it changes with every write, and with `touch`.
    state: String,
    note: PathBuf,
}

impl<'a> PinFile<'a> {
    /// The PIN on the file's first line, unless the token has refused it before.
    pub(super) fn read(path: &'a Path, data: &Path) -> Result<(Self, AuthPin), TokenError> {
        let failed = |source| {
            let path = path.to_owned();
            TokenError::Pin { path, source }
        };
        let file = File::open(path).map_err(failed)?;
        let state = state(&file.metadata().map_err(failed)?);
        let content = io::read_to_string(io::Read::take(file, PIN_LIMIT)).map_err(failed)?;
        let content = Zeroizing::new(content);
        let note = data.join(REFUSED);
        if fs::read_to_string(&note).is_ok_and(|refused| refused == state) {
            return Err(TokenError::PinRefusedBefore(path.to_owned()));
        }
        let line = content.lines().next().unwrap_or_default();
        Ok((Self { path, state, note }, AuthPin::new(line.into())))
    }

    /// Notes that the token refused this PIN.
    pub(super) fn refused(self) -> TokenError {
        if let Err(error) = files::replace(&self.note, self.state.as_bytes()) {
            tracing::error!(%error, "cannot note that the token refused the PIN, so the next start will try it again");
        }
        TokenError::PinRefused(self.path.to_owned())
    }

    /// Forgets what was refused before.
    pub(super) fn accepted(self) {
        // A note that stays is of another state of the file, and stops nothing.
        let _ = fs::remove_file(self.note);
    }
}

fn state(file: &Metadata) -> String {
    format!("{} {} {}\n", file.ino(), file.ctime(), file.ctime_nsec())
}

/// Refuses a token that is locked, or would be by one more wrong PIN.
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
