//! Changes the master key of a stopped approver's data folder (`bailiwick key wrap`).
//!
//! 1. [`begin`] replaces the file `wrapping`. Before that, the old source opens every key, and
//!    afterwards the new one does.
//! 2. [`finish`] encrypts each file under the new master key, and overwrites its old content. It
//!    then removes the former master keys from `wrapping`.
//!
//! Every write is atomic, so an approver can start after a crash at any point. The caller must hold
//! the folder's lock.

use std::io;
use std::path::{Path, PathBuf};

use bailiwick_daemon::files;
use rand_core::CryptoRng;
use zeroize::Zeroizing;

use super::keys_at_rest::jurisdiction_folders;
use super::overwrite::{open_to_overwrite, overwrite, replace_and_overwrite};
use super::{
    HEADER_FILE, KeystoreError, MasterSource, SEED, Wrapping, WrappingHeader, damaged_file_error,
    io_error_for, read, unseal,
};

/// The places of the files that are encrypted under the master key itself. Each has a folder below
/// the jurisdiction's, the start and end of the files' names, and the kind in their encryption's
/// name.
const PLACES: [[&str; 4]; 3] = [
    ["", "draft-", ".keys", "draft"],
    ["wraps", "", ".wrap", "wrap"],
    ["wraps/reserve", "", ".sealed", "reserve"],
];

/// Makes `source` the folder's only way to its keys, and returns the new master key.
///
/// # Errors
/// [`KeystoreError`], also if a file does not open with `old`. Either source then opens the folder.
pub fn begin(
    data: &Path,
    old: &Wrapping,
    source: &MasterSource,
) -> Result<Wrapping, KeystoreError> {
    for file in Listing::of(data)?.sealed {
        file.read_outdated(old)?;
    }
    old.hand_over(data, source)
}

/// Returns whether a change has begun, so that files may still be under a former master key.
///
/// # Errors
/// [`KeystoreError`] if the file `wrapping` exists but cannot be read.
pub fn is_unfinished(data: &Path) -> Result<bool, KeystoreError> {
    let path = data.join(HEADER_FILE);
    Ok(path.exists() && WrappingHeader::read(&path)?.former.is_some())
}

/// Leaves nothing in the folder that a former master key opens. Returns the number of files that it
/// has encrypted again.
///
/// # Errors
/// [`KeystoreError`]. All keys still open, and calling this again resumes the work.
pub fn finish(
    data: &Path,
    wrapping: &Wrapping,
    rng: &mut impl CryptoRng,
) -> Result<usize, KeystoreError> {
    // An earlier process may have been killed between a rename and its sync, here and below.
    files::sync_folder(data).map_err(io_error_for(data))?;
    let listing = Listing::of(data)?;
    for path in &listing.leftovers {
        remove_leftover(path).map_err(io_error_for(path))?;
    }

    let mut count = 0;
    for file in &listing.sealed {
        if let Some(secret) = file.read_outdated(wrapping)? {
            let sealed = wrapping.seal(&file.name, &secret, rng);
            replace_keeping_time(&file.path, &sealed).map_err(io_error_for(&file.path))?;
            count += 1;
        }
    }

    for folder in &listing.folders {
        files::optional(files::sync_folder(folder)).map_err(io_error_for(folder))?;
    }

    let path = data.join(HEADER_FILE);
    let mut header = WrappingHeader::read(&path)?;
    header.former = None;
    replace_and_overwrite(&path, &header.to_bytes()).map_err(io_error_for(&path))?;
    Ok(count)
}

/// The files in a data folder that a change concerns.
#[derive(Default)]
struct Listing {
    folders: Vec<PathBuf>,
    sealed: Vec<SealedFile>,
    /// The files that an interrupted write or destruction has left, and that nothing reads.
    leftovers: Vec<PathBuf>,
}

impl Listing {
    fn of(data: &Path) -> Result<Self, KeystoreError> {
        let mut listing = Self::default();
        for (jurisdiction, root) in jurisdiction_folders(data)? {
            for [folder, start, end, kind] in PLACES {
                let folder = root.join(folder);
                for path in files::entries(&folder).map_err(io_error_for(&folder))? {
                    let name = path.file_name().and_then(|name| name.to_str());
                    let Some(rest) = name.and_then(|name| name.strip_prefix(start)) else {
                        continue;
                    };

                    if let Some(id) = rest.strip_suffix(end) {
                        let name = format!("{jurisdiction}/{kind}/{id}");
                        listing.sealed.push(SealedFile { path, name });
                    } else if rest.ends_with(".new") || rest.ends_with(".gone") {
                        listing.leftovers.push(path);
                    }
                }

                listing.folders.push(folder);
            }
        }

        Ok(listing)
    }
}

/// A file that may be encrypted under a master key, with the name to which that binds it.
struct SealedFile {
    path: PathBuf,
    name: String,
}

impl SealedFile {
    /// Returns the file's secret if it is under a former master key.
    fn read_outdated(
        &self,
        wrapping: &Wrapping,
    ) -> Result<Option<Zeroizing<Vec<u8>>>, KeystoreError> {
        let bytes = read(&self.path)?.unwrap_or_default();
        // A draft may be unencrypted or spent, and a crash may have interrupted a file's wiping.
        let is_sealed = !bytes.len().is_multiple_of(SEED) && bytes.iter().any(|byte| *byte != 0);
        if !is_sealed || unseal(&wrapping.master, &self.name, &bytes).is_some() {
            return Ok(None);
        }
        let reason = "the master key does not open it; put back a sound copy, or delete it";
        wrapping
            .unseal(&self.name, &bytes)
            .map(Some)
            .ok_or_else(|| damaged_file_error(&self.path, reason))
    }
}

fn remove_leftover(path: &Path) -> io::Result<()> {
    overwrite(&mut open_to_overwrite(path)?)?;
    std::fs::remove_file(path)
}

/// Replaces a file and keeps its time, by which an unfinished draft expires.
fn replace_keeping_time(path: &Path, content: &[u8]) -> io::Result<()> {
    let modified = std::fs::metadata(path)?.modified()?;
    replace_and_overwrite(path, content)?;
    open_to_overwrite(path)?.set_modified(modified)
}
