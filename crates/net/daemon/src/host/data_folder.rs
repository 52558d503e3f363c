//! Lets root run a service, or a command in a stopped service's data folder, without leaving files
//! that the service's user cannot read.
//!
//! The service's user can replace any entry of that folder with a link. Each entry is therefore
//! reached through its open folder, and is changed through its own file descriptor.

use std::fs::{File, Metadata};
use std::io::{self, ErrorKind};
use std::os::fd::AsRawFd;
use std::os::unix::fs::{MetadataExt, fchown};
use std::path::Path;

use crate::failure::{Failure, WithRemedy};
use crate::files;

/// Runs `command`, and then gives root's files in `data` to that folder's owner, even if the
/// command has failed. A folder that the command creates goes to the owner of its parent.
///
/// # Errors
/// Fails if the command does, or if a file cannot be given to the owner.
pub fn keeping_owner<T>(
    data: &Path,
    command: impl FnOnce() -> Result<T, Failure>,
) -> Result<T, Failure> {
    if !rustix::process::geteuid().is_root() {
        return command();
    }
    let is_new = !data.exists();
    let outcome = command();
    let given = give_back(data, is_new).or_refused(
        format!("the service may be unable to read {}", data.display()),
        "give that folder and all its files to the service's user",
    );
    outcome.and_then(|value| given.map(|()| value))
}

fn give_back(data: &Path, is_new: bool) -> io::Result<()> {
    // A link could lead to any folder of the machine, unless root has made it.
    match files::optional(std::fs::symlink_metadata(data))? {
        Some(seen) if seen.is_dir() || seen.uid() == 0 && seen.is_symlink() => {}
        _ => return Ok(()),
    }

    if is_new {
        files::give_to_folder_owner(data)?;
    }

    let folder = File::open(data)?;
    let owner = folder.metadata()?;
    if owner.uid() == 0 {
        return Ok(());
    }

    match give_entries(&folder, &owner) {
        // In a container, root may lack the right to give files away.
        Err(error) if error.kind() == ErrorKind::PermissionDenied => Ok(()),
        result => result,
    }
}

fn give_entries(folder: &File, owner: &Metadata) -> io::Result<()> {
    for entry in std::fs::read_dir(format!("/proc/self/fd/{}", folder.as_raw_fd()))? {
        let path = entry?.path();
        let seen = std::fs::symlink_metadata(&path)?;
        if !seen.is_dir() && !seen.is_file() {
            continue;
        }

        let opened = File::open(&path)?;
        let found = opened.metadata()?;
        if (found.dev(), found.ino()) != (seen.dev(), seen.ino()) {
            return Err(io::Error::other("another process is changing the folder"));
        }
        if found.is_dir() {
            give_entries(&opened, owner)?;
        }

        // A file with a second name could be any file of the machine.
        if found.uid() == 0 && (found.is_dir() || seen.nlink() == 1 && found.nlink() == 1) {
            fchown(&opened, Some(owner.uid()), Some(owner.gid()))?;
        }
    }

    Ok(())
}
