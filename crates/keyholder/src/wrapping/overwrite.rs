//! Removes secrets from the disk by overwriting them in place before their file is unlinked.

use std::fs::OpenOptions;
use std::io::{self, Seek, SeekFrom, Write};
use std::path::Path;

use bailiwick_daemon::files::{optional, sync_parent};

use super::SEED;

/// Returns whether a seed in a plain key file has been erased, that is, overwritten with zeros. A
/// generated seed is never all zeros.
pub(crate) fn is_erased(seed: &[u8; SEED]) -> bool {
    *seed == [0; SEED]
}

/// Overwrites one seed in a plain key file with zeros, in place, and syncs the file. Does nothing
/// if the file is missing or too short.
///
/// # Errors
/// Returns any I/O error.
pub(crate) fn wipe_seed(path: &Path, number: usize) -> io::Result<()> {
    let Some(mut file) = optional(OpenOptions::new().write(true).open(path))? else {
        return Ok(());
    };
    let offset = (number * SEED) as u64;
    if file.metadata()?.len() < offset + SEED as u64 {
        return Ok(());
    }
    file.seek(SeekFrom::Start(offset))?;
    file.write_all(&[0; SEED])?;
    file.sync_all()
}

/// Overwrites a file, syncs it, unlinks it and syncs its folder. Returns whether the file existed.
///
/// # Errors
/// Returns any I/O error.
pub(crate) fn wipe(path: &Path) -> io::Result<bool> {
    if !wipe_and_truncate(path)? {
        return Ok(false);
    }
    std::fs::remove_file(path)?;
    sync_parent(path)?;
    Ok(true)
}

/// Overwrites a file, syncs it, and truncates it to zero length. Returns whether the file existed.
///
/// # Errors
/// Returns any I/O error.
pub(crate) fn wipe_and_truncate(path: &Path) -> io::Result<bool> {
    let Some(mut file) = optional(OpenOptions::new().write(true).open(path))? else {
        return Ok(false);
    };
    let length = file.metadata()?.len();
    file.seek(SeekFrom::Start(0))?;
    io::copy(&mut io::Read::take(io::repeat(0), length), &mut file)?;
    file.flush()?;
    file.sync_all()?;
    file.set_len(0)?;
    file.sync_all()?;
    Ok(true)
}
