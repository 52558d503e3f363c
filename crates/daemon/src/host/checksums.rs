//! Checksums for the small files that a service keeps, whose formats have none.
//!
//! A checksum is the SHA-256 of the content, in an extended attribute. It is set before the file
//! gets its name, so the two change together. A file without the attribute is not checked: an earlier
//! release wrote it, a copy has dropped the attribute, or the file system has no attributes.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use bailiwick_envelope::sha256;
use rustix::fs::{XattrFlags, fgetxattr, fsetxattr};
use zeroize::Zeroizing;

use super::files::{place_with, sync_parent};

const ATTRIBUTE: &str = "user.bailiwick.sha256";

/// Replaces a file like [`replace`](super::files::replace), and gives it a checksum. The file must
/// never be changed in place.
///
/// # Errors
/// Returns the I/O error of the step that failed.
pub fn replace_checked(path: &Path, content: &[u8]) -> io::Result<()> {
    place_with(path, content, |file| set_checksum(file, content))?;
    sync_parent(path)
}

/// Reads a file, and verifies its checksum if it has one.
///
/// # Errors
/// Returns the I/O error. Its kind is `InvalidData` if the checksum does not match.
pub fn read_checked(path: &Path) -> io::Result<Vec<u8>> {
    let mut file = File::open(path)?;
    let mut content = Vec::new();
    file.read_to_end(&mut content)?;
    match stored_checksum(&file) {
        Some(stored) if stored != sha256(&content).0 => Err(io::Error::new(
            io::ErrorKind::InvalidData,
            "the file does not match its checksum, so it is damaged or was overwritten; to put \
             back a sound copy, delete the file first",
        )),
        _ => Ok(content),
    }
}

/// Verifies a file that never changes, such as a key, and gives it a checksum if it has none.
///
/// # Errors
/// Fails like [`read_checked`].
pub fn keep_checked(path: &Path) -> io::Result<()> {
    let content = Zeroizing::new(read_checked(path)?);
    set_checksum(&File::open(path)?, &content);
    Ok(())
}

fn stored_checksum(file: &File) -> Option<[u8; 32]> {
    let mut stored = [0_u8; 32];
    let length = fgetxattr(file, ATTRIBUTE, &mut stored[..]).ok()?;
    (length == stored.len()).then_some(stored)
}

fn set_checksum(file: &File, content: &[u8]) {
    if let Err(error) = fsetxattr(file, ATTRIBUTE, &sha256(content).0, XattrFlags::empty()) {
        tracing::debug!(%error, "cannot give a file a checksum");
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::host::files::replace;

    #[test]
    fn a_changed_bit_is_found_and_an_earlier_releases_file_is_read() -> io::Result<()> {
        let folder = tempfile::tempdir()?;
        let path = folder.path().join("file");
        let is_damaged =
            || read_checked(&path).is_err_and(|e| e.kind() == io::ErrorKind::InvalidData);
        replace_checked(&path, b"[2]")?;
        assert_eq!(read_checked(&path)?, b"[2]");
        std::fs::write(&path, b"[3]")?;
        assert!(is_damaged() && keep_checked(&path).is_err());

        replace(&path, b"[4]")?;
        assert_eq!(read_checked(&path)?, b"[4]");
        keep_checked(&path)?;
        std::fs::write(&path, b"[5]")?;
        assert!(is_damaged());
        Ok(())
    }
}
