//! Finds the courier's file with which `org revocations` and `org publish` work while the
//! organisation's folder is offline.

use std::path::Path;

use bailiwick_ceremony::Courier;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files;
use zeroize::Zeroizing;

use super::folder::OrgFolder;

/// The ending of a courier's file.
pub(super) const EXTENSION: &str = "courier";
/// What to do when a courier no longer works.
pub(super) const REMEDY: &str = "copy the newest courier's file from the organisation's folder to \
                                 this machine; `bailiwick org renew` writes one there";

/// Reads the courier's file in a folder. Returns `None` if there is none, or if this is the
/// organisation's own folder.
pub(super) fn find(folder: &Path) -> Result<Option<Courier>, Failure> {
    if OrgFolder::exists(folder) || !folder.is_dir() {
        return Ok(None);
    }

    let mut paths = files::entries(folder).for_file(folder)?;
    paths.retain(|path| path.extension().is_some_and(|ending| ending == EXTENSION));
    let path = match paths.as_slice() {
        [] => return Ok(None),
        [path] => path,
        _ => {
            return Err(Failure::usage(
                format!("{} cannot be used", folder.display()),
                format!("it has {} files that end in .{EXTENSION}", paths.len()),
                "keep only the newest one",
            ));
        }
    };

    // The timer runs as the folder's owner, and root may have copied the file.
    files::give_to_folder_owner(path).for_file(path)?;
    let bytes = Zeroizing::new(std::fs::read(path).for_file(path)?);
    let what = format!("{} cannot be used", path.display());
    Courier::from_bytes(&bytes)
        .map(Some)
        .map_err(|error| Failure::usage(what, error.to_string(), REMEDY))
}
