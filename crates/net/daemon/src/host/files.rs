//! Helpers for creating folders, and for replacing small files atomically and durably. Key files
//! are handled in `key_files`.

use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, lchown};
use std::path::{Path, PathBuf};

use rustix::fs::OFlags;

pub use super::checksums::{keep_checked, read_checked, replace_checked, replace_seeds};
pub use super::key_files::{
    CardError, KeyFileError, PSEUDONYM_VERSION, PseudonymSecrets, read_pseudonym_key,
    read_pseudonym_secrets, read_recipient, read_secret, read_signing_key, write_secret,
};

/// Creates a folder and its missing parents, accessible only to their owner. An existing folder is
/// left unchanged.
///
/// # Errors
/// Returns the operating system's error.
pub fn create_private_folder(path: &Path) -> io::Result<()> {
    std::fs::DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(path)
}

/// Gives a file or folder that root has created to the owner of the folder that contains it, so
/// that the service whose folder it is can still use it. Does nothing for other users. A symbolic
/// link is not followed, because the service may have made it.
///
/// # Errors
/// Returns the operating system's error.
pub fn give_to_folder_owner(path: &Path) -> io::Result<()> {
    if !rustix::process::geteuid().is_root() {
        return Ok(());
    }
    let parent = path.parent().filter(|path| !path.as_os_str().is_empty());
    let folder = std::fs::metadata(parent.unwrap_or(Path::new(".")))?;
    if folder.uid() == std::fs::symlink_metadata(path)?.uid() {
        return Ok(());
    }
    lchown(path, Some(folder.uid()), Some(folder.gid()))
}

/// Converts a "not found" error into `None`, for a file or folder that need not exist.
///
/// # Errors
/// Returns any other I/O error unchanged.
pub fn optional<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}

/// Lists the paths in a folder. A missing folder gives an empty list.
///
/// # Errors
/// Returns the I/O error if the folder cannot be read.
pub fn entries(folder: &Path) -> io::Result<Vec<PathBuf>> {
    optional(std::fs::read_dir(folder))?
        .into_iter()
        .flatten()
        .map(|entry| Ok(entry?.path()))
        .collect()
}

/// Replaces a file atomically and durably. It writes and syncs a temporary file, renames it, and
/// syncs the folder, so a crash leaves either the old or the new content.
///
/// # Errors
/// Returns the I/O error of the step that failed.
pub fn replace(path: &Path, content: &[u8]) -> io::Result<()> {
    place(path, content)?;
    sync_parent(path)
}

/// Replaces a file like [`replace`], but does not sync its folder. After placing many files in one
/// folder, call [`sync_folder`] once. Until then, a crash may leave the old content.
///
/// # Errors
/// Returns the I/O error of the step that failed.
pub fn place(path: &Path, content: &[u8]) -> io::Result<()> {
    place_with(path, content, |_| {})
}

/// Works like [`place`], and calls `finish` with the new file before that is synced and renamed.
pub(super) fn place_with(
    path: &Path,
    content: &[u8],
    finish: impl FnOnce(&File),
) -> io::Result<()> {
    let temporary = path.with_added_extension("new");
    let mut file = OpenOptions::new()
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        // Root also writes into folders in which a service could have left a link.
        .custom_flags(OFlags::NOFOLLOW.bits().cast_signed())
        .open(&temporary)?;
    file.write_all(content)?;
    finish(&file);
    file.sync_all()?;
    std::fs::rename(&temporary, path)
}

/// Syncs a folder, which makes its entries durable.
///
/// # Errors
/// Returns the I/O error.
pub fn sync_folder(folder: &Path) -> io::Result<()> {
    File::open(folder)?.sync_all()
}

/// Syncs the folder that contains `path`, which makes the file's entry durable. It skips a folder
/// that the user may write to but not read, and one whose file system cannot sync folders.
///
/// # Errors
/// Returns the I/O error.
pub fn sync_parent(path: &Path) -> io::Result<()> {
    use io::ErrorKind::{InvalidInput, PermissionDenied};
    let parent = path.parent().filter(|path| !path.as_os_str().is_empty());
    match sync_folder(parent.unwrap_or(Path::new("."))) {
        Err(error) if matches!(error.kind(), InvalidInput | PermissionDenied) => Ok(()),
        result => result,
    }
}

/// Decodes UTF-8, or the UTF-16 with a byte order mark that Windows saves.
pub(crate) fn decode_text(bytes: &[u8]) -> Option<String> {
    let (rest, is_big_endian) = match bytes {
        [0xff, 0xfe, rest @ ..] => (rest, false),
        [0xfe, 0xff, rest @ ..] => (rest, true),
        _ => {
            let text = bytes.trim_prefix(b"\xef\xbb\xbf");
            return String::from_utf8(text.to_vec()).ok();
        }
    };

    if is_big_endian {
        String::from_utf16be(rest).ok()
    } else {
        String::from_utf16le(rest).ok()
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

    #[test]
    fn a_link_in_place_of_the_temporary_file_is_not_followed() {
        let folder = tempfile::tempdir().expect("a folder");
        let other = folder.path().join("other");
        std::fs::write(&other, b"kept").expect("written");
        std::os::unix::fs::symlink(&other, folder.path().join("mark.new")).expect("linked");
        assert!(replace(&folder.path().join("mark"), b"one").is_err());
        assert_eq!(std::fs::read(&other).expect("read"), b"kept");
    }

    #[test]
    fn text_is_read_in_the_encodings_of_common_editors() {
        for bytes in [
            &b"a\xc3\xa9"[..],
            b"\xef\xbb\xbfa\xc3\xa9",
            b"\xff\xfea\0\xe9\0",
            b"\xfe\xff\0a\0\xe9",
        ] {
            assert_eq!(decode_text(bytes).as_deref(), Some("aé"), "{bytes:?}");
        }
        for bytes in [&b"a\xe9"[..], b"\xff\xfea", b"\xff\xfe\0\xd8"] {
            assert_eq!(decode_text(bytes), None, "{bytes:?}");
        }
    }
}
