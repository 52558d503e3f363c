//! The [`Disk`] trait, through which this crate's logs and stores access their files.
//!
//! It is not a general file system. It offers simple paths below one root, handles to whole files,
//! and explicit syncs. A power cut loses everything that was not synced, including file names:
//! creating, renaming or removing a file is durable only after [`Disk::sync_directory`]. [`OsDisk`]
//! is the real implementation, and [`crate::SimulatedDisk`] lets tests cut the power.

use std::fs::{self, File, FileType, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::PathBuf;

/// The file with the number that Linux draws at each start of the machine.
const BOOT_ID_FILE: &str = "/proc/sys/kernel/random/boot_id";

/// A directory tree. Paths are relative to the disk's root, with `/` between components.
pub trait Disk: Send + Sync + 'static {
    /// Creates an empty file and opens it for reading and writing. An existing file is truncated.
    ///
    /// # Errors
    /// Returns any error from the operating system.
    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>>;

    /// Opens an existing file for reading and writing.
    ///
    /// # Errors
    /// Returns `NotFound`, or any other error from the operating system.
    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>>;

    /// Returns the sorted names, not paths, of the files directly in a directory.
    ///
    /// # Errors
    /// Returns `NotFound` if there is no such directory, or any other error from the operating
    /// system.
    fn list(&self, directory: &str) -> io::Result<Vec<String>>;

    /// Returns the sorted names of a directory's direct subdirectories. The default implementation
    /// returns none.
    ///
    /// # Errors
    /// Returns any error from the operating system.
    fn list_directories(&self, _directory: &str) -> io::Result<Vec<String>> {
        Ok(Vec::new())
    }

    /// Removes a file. Open handles can still read it. The removal is durable after
    /// [`Disk::sync_directory`].
    ///
    /// # Errors
    /// Returns `NotFound`, or any other error from the operating system.
    fn remove(&self, path: &str) -> io::Result<()>;

    /// Renames a file, replacing any file that has the new name. The change is durable after
    /// [`Disk::sync_directory`].
    ///
    /// # Errors
    /// Returns `NotFound`, or any other error from the operating system.
    fn rename(&self, from: &str, to: &str) -> io::Result<()>;

    /// Gives a file's bytes a second name, which is durable after [`Disk::sync_directory`]. Later
    /// writes may or may not show under both names. The default implementation makes a synced copy.
    ///
    /// # Errors
    /// Returns `NotFound`, or any other error from the operating system.
    fn link(&self, from: &str, to: &str) -> io::Result<()> {
        copy(&*self.open(from)?, &*self.create(to)?)
    }

    /// Makes the file names in a directory durable.
    ///
    /// # Errors
    /// Returns any error from the operating system. The names may then be lost in a power cut.
    fn sync_directory(&self, directory: &str) -> io::Result<()>;

    /// Returns whether a file or directory exists at this path.
    ///
    /// # Errors
    /// Returns any error from the operating system.
    fn exists(&self, path: &str) -> io::Result<bool>;

    /// Durably creates a directory and its parents. An existing directory is left as it is.
    ///
    /// # Errors
    /// Returns any error from the operating system.
    fn create_directory(&self, path: &str) -> io::Result<()>;

    /// Returns the number of free bytes, or `None` if it is unknown, which is the default.
    fn free_bytes(&self) -> Option<u64> {
        None
    }

    /// Returns a number that changes whenever unsynced writes may have been lost, as when the
    /// machine restarts. Returns `None` if it is unknown, which is the default.
    fn boot_id(&self) -> Option<u64> {
        None
    }
}

fn copy(from: &dyn DiskFile, to: &dyn DiskFile) -> io::Result<()> {
    const CHUNK_BYTES: u64 = 1 << 20;
    let length = from.length()?;
    for offset in (0..length).step_by(CHUNK_BYTES as usize) {
        let mut chunk = vec![0; CHUNK_BYTES.min(length - offset) as usize];
        from.read_at(offset, &mut chunk)?;
        to.write_at(offset, &chunk)?;
    }
    to.sync_data()
}

/// An open file of a [`Disk`].
pub trait DiskFile: Send + Sync {
    /// Writes all of `bytes` at `offset`, growing the file if needed.
    ///
    /// # Errors
    /// Returns any error from the operating system. Some of the bytes may have been written.
    fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<()>;

    /// Works like [`DiskFile::write_at`], for bytes that consist of these pieces. The default
    /// implementation copies them together.
    ///
    /// # Errors
    /// As [`DiskFile::write_at`].
    fn write_pieces_at(&self, offset: u64, pieces: &[&[u8]]) -> io::Result<()> {
        self.write_at(offset, &pieces.concat())
    }

    /// Fills `bytes` with the file's content starting at `offset`.
    ///
    /// # Errors
    /// Returns `UnexpectedEof` if the file is too short, or any other error from the operating
    /// system.
    fn read_at(&self, offset: u64, bytes: &mut [u8]) -> io::Result<()>;

    /// Makes all earlier writes durable (`fdatasync`).
    ///
    /// # Errors
    /// Returns any error from the operating system. The unsynced writes are then lost for good,
    /// even if a second call succeeds, because the kernel drops the pages that it could not write.
    fn sync_data(&self) -> io::Result<()>;

    /// Returns the file's length in bytes.
    ///
    /// # Errors
    /// Returns any error from the operating system.
    fn length(&self) -> io::Result<u64>;

    /// Truncates the file, or extends it with zeros.
    ///
    /// # Errors
    /// Returns any error from the operating system.
    fn set_length(&self, length: u64) -> io::Result<()>;

    /// Asks the operating system to forget its copy of the file's synced bytes, so that the next
    /// read shows what the disk has. The default implementation does nothing.
    fn drop_cached_pages(&self) {}
}

/// The operating system's file system below one directory.
#[derive(Clone, Debug)]
pub struct OsDisk {
    root: PathBuf,
}

impl OsDisk {
    /// Returns a disk whose paths are relative to `root`. Call [`Disk::create_directory`] with `""`
    /// to create the root itself.
    pub fn new(root: PathBuf) -> Self {
        Self { root }
    }

    fn path(&self, path: &str) -> PathBuf {
        if path.is_empty() {
            self.root.clone()
        } else {
            self.root.join(path)
        }
    }

    /// Returns the sorted names of a directory's entries whose type satisfies `is_kind`.
    fn list_names(
        &self,
        directory: &str,
        is_kind: fn(&FileType) -> bool,
    ) -> io::Result<Vec<String>> {
        let mut names = Vec::new();
        for entry in fs::read_dir(self.path(directory))? {
            let entry = entry?;
            if is_kind(&entry.file_type()?) {
                // This program never writes a name that is not UTF-8.
                names.extend(entry.file_name().into_string());
            }
        }
        names.sort();
        Ok(names)
    }
}

impl Disk for OsDisk {
    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        let file = OpenOptions::new()
            .read(true)
            .write(true)
            .create(true)
            .truncate(true)
            .open(self.path(path))?;
        Ok(Box::new(OsFile(file)))
    }

    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        let file = OpenOptions::new()
            .read(true)
            .write(true)
            .open(self.path(path))?;
        Ok(Box::new(OsFile(file)))
    }

    fn list(&self, directory: &str) -> io::Result<Vec<String>> {
        self.list_names(directory, FileType::is_file)
    }

    fn list_directories(&self, directory: &str) -> io::Result<Vec<String>> {
        self.list_names(directory, FileType::is_dir)
    }

    fn remove(&self, path: &str) -> io::Result<()> {
        fs::remove_file(self.path(path))
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        fs::rename(self.path(from), self.path(to))
    }

    fn link(&self, from: &str, to: &str) -> io::Result<()> {
        match fs::hard_link(self.path(from), self.path(to)) {
            // Some file systems have no hard links.
            Err(error) if error.kind() != io::ErrorKind::AlreadyExists => {
                copy(&*self.open(from)?, &*self.create(to)?)
            }
            linked => linked,
        }
    }

    fn sync_directory(&self, directory: &str) -> io::Result<()> {
        File::open(self.path(directory))?.sync_all()
    }

    fn exists(&self, path: &str) -> io::Result<bool> {
        self.path(path).try_exists()
    }

    fn create_directory(&self, path: &str) -> io::Result<()> {
        let path = self.path(path);
        let mut missing = Vec::new();
        let mut above = path.as_path();
        while !above.try_exists()? {
            missing.push(above);
            match above.parent() {
                Some(parent) if !parent.as_os_str().is_empty() => above = parent,
                _ => break,
            }
        }

        fs::create_dir_all(&path)?;

        // A new directory's name is stored in its parent, so sync the parent.
        for directory in missing {
            let parent = directory.parent().filter(|p| !p.as_os_str().is_empty());
            File::open(parent.unwrap_or(".".as_ref()))?.sync_all()?;
        }

        Ok(())
    }

    fn free_bytes(&self) -> Option<u64> {
        let disk = rustix::fs::statvfs(self.root.as_path()).ok()?;
        Some(disk.f_bavail.saturating_mul(disk.f_frsize))
    }

    fn boot_id(&self) -> Option<u64> {
        let id = fs::read_to_string(BOOT_ID_FILE)
            .inspect_err(|error| {
                tracing::warn!(
                    %error,
                    "cannot read {BOOT_ID_FILE}, so a crash counts as a power cut and can stop \
                     storing for a minute: remove ProcSubset=pid from the vault's unit"
                );
            })
            .ok()?;
        u64::from_str_radix(id.replace('-', "").get(..16)?, 16).ok()
    }
}

/// A file of the operating system.
struct OsFile(File);

impl DiskFile for OsFile {
    fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.0.write_all_at(bytes, offset)
    }

    #[cfg(target_os = "linux")]
    fn write_pieces_at(&self, mut offset: u64, pieces: &[&[u8]]) -> io::Result<()> {
        let pieces = pieces.iter().filter(|piece| !piece.is_empty());
        let mut slices: Vec<_> = pieces.map(|piece| io::IoSlice::new(piece)).collect();
        let mut unwritten = &mut slices[..];
        while !unwritten.is_empty() {
            match rustix::io::retry_on_intr(|| rustix::io::pwritev(&self.0, unwritten, offset))? {
                0 => return Err(io::ErrorKind::WriteZero.into()),
                written => {
                    io::IoSlice::advance_slices(&mut unwritten, written);
                    offset += written as u64;
                }
            }
        }
        Ok(())
    }

    fn read_at(&self, offset: u64, bytes: &mut [u8]) -> io::Result<()> {
        self.0.read_exact_at(bytes, offset)
    }

    fn sync_data(&self) -> io::Result<()> {
        self.0.sync_data()
    }

    fn length(&self) -> io::Result<u64> {
        Ok(self.0.metadata()?.len())
    }

    fn set_length(&self, length: u64) -> io::Result<()> {
        self.0.set_len(length)
    }

    #[cfg(target_os = "linux")]
    fn drop_cached_pages(&self) {
        // This is only advice. If it fails, reads come from the cache.
        let _ = rustix::fs::fadvise(&self.0, 0, None, rustix::fs::Advice::DontNeed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Linux takes at most 1,024 pieces in one call.
    #[test]
    fn thousands_of_pieces_are_written_in_order() -> io::Result<()> {
        let directory = tempfile::tempdir()?;
        let file = OsDisk::new(directory.path().into()).create("file")?;
        let bytes: Vec<u8> = (0..9000_u32).map(|number| (number % 251) as u8).collect();
        let pieces: Vec<&[u8]> = bytes.chunks(3).flat_map(|piece| [piece, &[]]).collect();
        file.write_pieces_at(2, &pieces)?;
        let written = fs::read(directory.path().join("file"))?;
        assert_eq!(written, [&[0, 0], &bytes[..]].concat());
        Ok(())
    }
}
