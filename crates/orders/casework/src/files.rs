//! Reads and creates the files that users name on the command line. Existing files are never
//! overwritten.
//!
//! Key files are handled in `keys`, and files that services replace in `bailiwick_daemon::files`.

use std::fs::OpenOptions;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::sync_parent;

/// Reads a text file and parses it with `parse`.
///
/// # Errors
/// Returns a usage [`Failure`] that names the file and the problem.
pub fn parse<T, E: std::error::Error>(
    path: &Path,
    parse: impl FnOnce(&str) -> Result<T, E>,
) -> Result<T, Failure> {
    let text = std::fs::read_to_string(path).for_file(path)?;
    parse(&text).for_file(path)
}

/// Writes a new file that only its owner can read. An existing file is never overwritten, because a
/// user may have edited it. If the file cannot be written and synced, it is deleted, so that nobody
/// takes a part for the whole and the command can be repeated.
///
/// # Errors
/// Returns a usage [`Failure`] if the file exists or cannot be written.
pub fn write_new(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    let mut file = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(path)
        .for_file(path)?;
    file.write_all(bytes)
        .and_then(|()| file.sync_all())
        .and_then(|()| sync_parent(path))
        .inspect_err(|_| drop(std::fs::remove_file(path)))
        .for_file(path)
}
