//! Removes secrets from the disk by overwriting them in place before their file is unlinked.

use std::fs::{File, OpenOptions};
use std::io::{self, Seek, SeekFrom, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use bailiwick_daemon::files::{optional, replace, sync_parent};
use rustix::fs::OFlags;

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
    overwrite(&mut file)?;
    file.set_len(0)?;
    file.sync_all()?;
    Ok(true)
}

/// Replaces a file atomically and durably, and then overwrites the blocks of its old content.
pub(super) fn replace_and_overwrite(path: &Path, content: &[u8]) -> io::Result<()> {
    let old = optional(open_to_overwrite(path))?;
    replace(path, content)?;
    old.map_or(Ok(()), |mut file| overwrite(&mut file))
}

/// Opens a file, but no symbolic link, because root also works in the service's folder.
pub(super) fn open_to_overwrite(path: &Path) -> io::Result<File> {
    let flags = OFlags::NOFOLLOW.bits().cast_signed();
    OpenOptions::new()
        .write(true)
        .custom_flags(flags)
        .open(path)
}

/// Overwrites a file that has just been opened with zeros, and syncs it.
pub(super) fn overwrite(file: &mut File) -> io::Result<()> {
    let length = file.metadata()?.len();
    io::copy(&mut io::Read::take(io::repeat(0), length), file)?;
    file.sync_all()
}
