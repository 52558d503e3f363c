//! Folders, and small files that are replaced as a whole and durable when a call returns. Keys are in `key_files`.

use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

pub use super::key_files::{
    CardError, KeyFileError, PSEUDONYM_VERSION, read_pseudonym_key, read_recipient, read_secret,
    read_signing_key, write_secret,
};

/// Makes a folder, and those above it, that only its owner enters; one that is there stays as it is.
///
/// # Errors
/// The system's error.
pub fn create_private_folder(path: &Path) -> io::Result<()> {
    std::fs::DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(path)
}

/// The same result for a file or folder that need not exist: `None` where it does not.
///
/// # Errors
/// Every other error of the disk.
pub fn optional<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}

/// What a folder has in it; nothing where there is none.
///
/// # Errors
/// The disk's error.
pub fn entries(folder: &Path) -> io::Result<Vec<PathBuf>> {
    optional(std::fs::read_dir(folder))?
        .into_iter()
        .flatten()
        .map(|entry| Ok(entry?.path()))
        .collect()
}

/// Replaces a file as a whole: written beside it, synced, renamed, directory synced. A crash leaves
/// the old or the new content.
///
/// # Errors
/// The disk's error.
pub fn replace(path: &Path, content: &[u8]) -> io::Result<()> {
    place(path, content)?;
    sync_parent(path)
}

/// As [`replace`], for one of many files of a folder, which is synced once behind the last of them with
/// [`sync_folder`]. Until then a crash may leave the old content.
///
/// # Errors
/// The disk's error.
pub fn place(path: &Path, content: &[u8]) -> io::Result<()> {
    let beside = path.with_added_extension("new");
    let mut file = OpenOptions::new()
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(&beside)?;
    file.write_all(content)?;
    file.sync_all()?;
    std::fs::rename(&beside, path)
}

/// Makes the names in a folder durable.
///
/// # Errors
/// The disk's error.
pub fn sync_folder(folder: &Path) -> io::Result<()> {
    File::open(folder)?.sync_all()
}

/// Makes a file's name durable.
///
/// # Errors
/// The disk's error.
pub fn sync_parent(path: &Path) -> io::Result<()> {
    match path.parent() {
        Some(parent) if !parent.as_os_str().is_empty() => sync_folder(parent),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_replaced_whole() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("mark");
        replace(&path, b"one").expect("written");
        replace(&path, b"two").expect("written");
        assert_eq!(std::fs::read(&path).expect("read"), b"two");
    }
}
