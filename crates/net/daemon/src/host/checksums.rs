//! Checksums for the small files that a service keeps, whose formats have none.
//!
//! A checksum is the SHA-256 of the content, in an extended attribute. It is set before the file
//! gets its name, so the two change together. A file without the attribute is not checked: it was
//! written without one, a copy has dropped the attribute, or the file system has no attributes.
//!
//! A list of key seeds changes in place, because a seed is erased by overwriting it with zeros.
//! Such a file has a short checksum for each seed instead, from which an erased seed cannot be
//! recovered.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use bailiwick_envelope::sha256;
use rustix::fs::{XattrFlags, fgetxattr, fsetxattr};
use zeroize::Zeroizing;

use super::files::{place_with, sync_parent};

const ATTRIBUTE: &str = "user.bailiwick.sha256";
const SEEDS_ATTRIBUTE: &str = "user.bailiwick.seeds";
/// The length of a seed, and of its checksum, in bytes.
const SEED: usize = 32;
const SEED_CHECKSUM: usize = 4;

/// Replaces a file like [`replace`](super::files::replace), and gives it a checksum. The file must
/// never be changed in place.
///
/// # Errors
/// Returns the I/O error of the step that failed.
pub fn replace_checked(path: &Path, content: &[u8]) -> io::Result<()> {
    place_with(path, content, |file| set_checksum(file, content))?;
    sync_parent(path)
}

/// Works like [`replace_checked`], for a list of seeds of 32 bytes. Each seed may later be
/// overwritten with zeros, and the file may be emptied.
///
/// # Errors
/// Returns the I/O error of the step that failed.
pub fn replace_seeds(path: &Path, seeds: &[u8]) -> io::Result<()> {
    let checksums: Vec<u8> = seeds.chunks(SEED).flat_map(seed_checksum).collect();
    place_with(path, seeds, |file| set(file, SEEDS_ATTRIBUTE, &checksums))?;
    sync_parent(path)
}

/// Reads a file, and verifies its checksum if it has one.
///
/// # Errors
/// Returns the I/O error. Its kind is `InvalidData` if the checksum does not match.
pub fn read_checked(path: &Path) -> io::Result<Vec<u8>> {
    let mut file = File::open(path)?;
    let mut content = Zeroizing::new(Vec::new());
    file.read_to_end(&mut content)?;
    if stored_checksum(&file).is_some_and(|stored| stored != sha256(&content).0)
        || has_changed_seed(&file, &content)
    {
        return Err(io::Error::new(
            io::ErrorKind::InvalidData,
            "the file does not match its checksum, so it is damaged or was overwritten; to put \
             back a sound copy, delete the file first",
        ));
    }
    Ok(std::mem::take(&mut *content))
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

fn seed_checksum(seed: &[u8]) -> [u8; SEED_CHECKSUM] {
    let [a, b, c, d, ..] = sha256(seed).0;
    [a, b, c, d]
}

fn has_changed_seed(file: &File, seeds: &[u8]) -> bool {
    // A certificate has at most 41 seeds.
    let mut stored = [0_u8; 64 * SEED_CHECKSUM];
    let Ok(length) = fgetxattr(file, SEEDS_ATTRIBUTE, &mut stored[..]) else {
        return false;
    };
    let mut pairs = seeds.chunks(SEED).zip(stored.chunks(SEED_CHECKSUM));
    (!seeds.is_empty() && seeds.len() != length / SEED_CHECKSUM * SEED)
        || pairs.any(|(seed, checksum)| seed != [0; SEED] && seed_checksum(seed) != checksum)
}

fn set_checksum(file: &File, content: &[u8]) {
    set(file, ATTRIBUTE, &sha256(content).0);
}

fn set(file: &File, attribute: &str, checksum: &[u8]) {
    if let Err(error) = fsetxattr(file, attribute, checksum, XattrFlags::empty()) {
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
