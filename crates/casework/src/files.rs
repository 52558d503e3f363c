//! Files that people name on the command line: read whole, or written where there was none.
//!
//! Not here: keys (`keys`), and the files that services replace (`bailiwick_service::files`).

use std::fs::OpenOptions;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use bailiwick_service::failure::{Failure, ForFile};

/// Reads what a text file says.
///
/// # Errors
/// [`Failure`] (usage) names the file and what is wrong with it.
pub fn parse<T, E: std::error::Error>(
    path: &Path,
    parse: impl FnOnce(&str) -> Result<T, E>,
) -> Result<T, Failure> {
    let text = std::fs::read_to_string(path).for_file(path)?;
    parse(&text).for_file(path)
}

/// Writes a new file that only its owner can read. What somebody may have changed since is never
/// overwritten.
///
/// # Errors
/// [`Failure`] (usage) when it exists or cannot be written.
pub fn write_new(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    let mut file = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(path)
        .for_file(path)?;
    file.write_all(bytes)
        .and_then(|()| file.sync_all())
        .for_file(path)
}
