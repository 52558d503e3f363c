//! Writes into a folder that belongs to a less trusted user, as root does in a service's folder.
//!
//! That user can replace any entry with a link at any time. Every operation therefore goes through
//! the folder's file descriptor, and none follows a link.

use std::fs::File;
use std::io::{self, Read, Write};
use std::os::unix::fs::{MetadataExt, fchown};
use std::path::Path;

use rustix::fs::{AtFlags, Dir, Mode, OFlags, mkdirat, openat, renameat, unlinkat};
use rustix::io::Errno;

use super::files::{create_private_folder, optional};

/// A folder that stays the same even if its path later leads elsewhere. All names that its methods
/// take must be single path components.
pub(crate) struct OpenFolder(File);

impl OpenFolder {
    /// Opens a folder, and creates it if necessary. Links in `path` itself are trusted.
    pub(crate) fn create(path: &Path) -> io::Result<Self> {
        create_private_folder(path)?;
        File::open(path).map(Self)
    }

    /// Opens a subfolder, and creates it if necessary.
    pub(crate) fn open_subfolder(&self, name: &str) -> io::Result<Self> {
        match mkdirat(&self.0, name, Mode::RWXU) {
            Ok(()) | Err(Errno::EXIST) => {}
            Err(error) => return Err(error.into()),
        }
        let folder = match self.open(name, OFlags::RDONLY | OFlags::DIRECTORY) {
            Err(Errno::NOTDIR | Errno::LOOP) => {
                let reason = format!("`{name}` is a symbolic link or a file, and not a folder");
                return Err(io::Error::other(reason));
            }
            opened => opened?,
        };
        self.give_to_owner(&folder)?;
        Ok(Self(folder))
    }

    /// Takes an exclusive lock on the folder, which lasts until this value is dropped.
    pub(crate) fn lock(&self) -> io::Result<()> {
        self.0.lock()
    }

    /// Replaces a file atomically and durably, unless it already has this content. The new file
    /// belongs to the folder's owner before it takes the old one's place.
    pub(crate) fn replace_file(&self, name: &str, content: &[u8]) -> io::Result<()> {
        if self.has_content(name, content).unwrap_or(false) {
            return Ok(());
        }
        self.write_and_rename(name, content)
            .map_err(|error| name_entry(name, &error))
    }

    fn write_and_rename(&self, name: &str, content: &[u8]) -> io::Result<()> {
        let next = format!("{name}.next");
        optional(unlinkat(&self.0, next.as_str(), AtFlags::empty()).map_err(io::Error::from))?;
        // An existing file could be a hard link to another one, so the file must be new.
        let mut file = self.open(&next, OFlags::WRONLY | OFlags::CREATE | OFlags::EXCL)?;
        self.give_to_owner(&file)?;
        file.write_all(content)?;
        file.sync_all()?;
        renameat(&self.0, next.as_str(), &self.0, name)?;
        self.0.sync_all()
    }

    /// Deletes all files except those in `names`. Subfolders stay, because no bundle has put them
    /// there.
    pub(crate) fn delete_all_except(&self, names: &[&str]) -> io::Result<()> {
        for entry in Dir::read_from(&self.0)?.collect::<Result<Vec<_>, _>>()? {
            let entry_name = entry.file_name();
            if names
                .iter()
                .any(|name| name.as_bytes() == entry_name.to_bytes())
            {
                continue;
            }

            match unlinkat(&self.0, entry_name, AtFlags::empty()) {
                // The folders include `.` and `..`.
                Ok(()) | Err(Errno::ISDIR) => {}
                Err(error) => {
                    return Err(name_entry(
                        &entry_name.to_string_lossy(),
                        &io::Error::from(error),
                    ));
                }
            }
        }
        Ok(())
    }

    fn open(&self, name: &str, flags: OFlags) -> Result<File, Errno> {
        let flags = flags | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        openat(&self.0, name, flags, Mode::RUSR | Mode::WUSR).map(File::from)
    }

    /// Returns whether a file has exactly this content.
    fn has_content(&self, name: &str, content: &[u8]) -> io::Result<bool> {
        let mut present = Vec::new();
        // A named pipe in the file's place must not block the caller.
        self.open(name, OFlags::RDONLY | OFlags::NONBLOCK)?
            .take(content.len() as u64 + 1)
            .read_to_end(&mut present)?;
        Ok(present == content)
    }

    /// Gives an entry to the folder's owner if this process runs as root.
    fn give_to_owner(&self, entry: &File) -> io::Result<()> {
        let folder = self.0.metadata()?;
        if !rustix::process::geteuid().is_root() || entry.metadata()?.uid() == folder.uid() {
            return Ok(());
        }
        fchown(entry, Some(folder.uid()), Some(folder.gid()))
    }
}

/// Adds an entry's name to an error, because the system's errors have none.
fn name_entry(name: &str, error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), format!("`{}`: {error}", name.escape_debug()))
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::symlink;

    use super::*;

    #[test]
    fn a_folder_that_is_swapped_for_a_link_leads_nowhere_else() -> io::Result<()> {
        let root = tempfile::tempdir()?;
        let path = |name: &str| root.path().join(name);
        fs::create_dir(path("other"))?;
        fs::write(path("other/old"), "kept")?;

        let state = OpenFolder::create(&path("state"))?;
        let keys = state.open_subfolder("keys")?;
        keys.replace_file("old", b"one")?;

        fs::rename(path("state/keys"), path("state/moved"))?;
        symlink(path("other"), path("state/keys"))?;
        keys.replace_file("new", b"two")?;
        keys.delete_all_except(&["new"])?;
        assert_eq!(fs::read(path("other/old"))?, b"kept");
        assert!(!path("other/new").exists());
        assert_eq!(fs::read(path("state/moved/new"))?, b"two");
        assert!(!path("state/moved/old").exists());
        assert!(state.open_subfolder("keys").is_err());
        Ok(())
    }

    #[test]
    fn links_in_place_of_files_are_not_written_through() -> io::Result<()> {
        let root = tempfile::tempdir()?;
        let path = |name: &str| root.path().join(name);
        let state = OpenFolder::create(&path("state"))?;
        fs::write(path("other"), "kept")?;
        symlink(path("other"), path("state/file"))?;
        fs::hard_link(path("other"), path("state/file.next"))?;
        for content in ["longer", "long"] {
            state.replace_file("file", content.as_bytes())?;
            assert_eq!(fs::read_to_string(path("state/file"))?, content);
        }
        assert_eq!(fs::read(path("other"))?, b"kept");
        Ok(())
    }

    #[test]
    fn a_stray_folder_is_left_alone_or_named() -> io::Result<()> {
        let root = tempfile::tempdir()?;
        let path = |name: &str| root.path().join(name);
        let keys = OpenFolder::create(&path("keys"))?;
        fs::create_dir(path("keys/stray"))?;
        for file in ["keys/stray/note", "keys/old", "keys/new"] {
            fs::write(path(file), "text")?;
        }

        keys.delete_all_except(&["new"])?;
        assert!(path("keys/stray/note").exists() && path("keys/new").exists());
        assert!(!path("keys/old").exists());

        let error = keys.replace_file("stray", b"key").expect_err("a folder");
        assert!(error.to_string().starts_with("`stray`: "), "{error}");
        Ok(())
    }
}
