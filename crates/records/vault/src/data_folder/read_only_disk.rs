//! A `Disk` that reads real files but keeps all writes in memory. A record store can be opened on
//! it as usual, and its file stays unchanged.

use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::PathBuf;
use std::sync::Mutex;

use bailiwick_locks::lock;
use bailiwick_storage::{Disk, DiskFile};

/// The size in bytes of the pages in which writes are kept in memory.
const PAGE_BYTES: u64 = 4096;

/// A read-only view of the files below a folder.
pub(super) struct ReadOnlyDisk {
    root: PathBuf,
}

impl ReadOnlyDisk {
    pub(super) fn new(root: PathBuf) -> Self {
        Self { root }
    }
}

fn read_only() -> io::Error {
    io::Error::new(io::ErrorKind::ReadOnlyFilesystem, "this disk is read-only")
}

impl Disk for ReadOnlyDisk {
    fn create(&self, _path: &str) -> io::Result<Box<dyn DiskFile>> {
        Err(read_only())
    }

    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        let file = File::open(self.root.join(path))?;
        let length = file.metadata()?.len();
        let written = Mutex::new(OverlayContent {
            length,
            original: length,
            pages: BTreeMap::new(),
        });
        Ok(Box::new(ReadOnlyFile { file, written }))
    }

    fn list(&self, directory: &str) -> io::Result<Vec<String>> {
        let mut names = Vec::new();
        for entry in std::fs::read_dir(self.root.join(directory))? {
            names.push(entry?.file_name().to_string_lossy().into_owned());
        }
        names.sort();
        Ok(names)
    }

    fn remove(&self, _path: &str) -> io::Result<()> {
        Err(read_only())
    }

    fn rename(&self, _from: &str, _to: &str) -> io::Result<()> {
        Err(read_only())
    }

    fn sync_directory(&self, _directory: &str) -> io::Result<()> {
        Ok(())
    }

    fn exists(&self, path: &str) -> io::Result<bool> {
        Ok(self.root.join(path).exists())
    }

    fn create_directory(&self, _path: &str) -> io::Result<()> {
        Err(read_only())
    }
}

struct OverlayContent {
    length: u64,
    /// The number of bytes of the real file that are still visible. Truncating the file lowers it.
    original: u64,
    pages: BTreeMap<u64, Vec<u8>>,
}

struct ReadOnlyFile {
    file: File,
    written: Mutex<OverlayContent>,
}

impl ReadOnlyFile {
    /// Reads a page from the real file, padded with zeros after the file's end.
    fn read_page(&self, number: u64, original: u64) -> io::Result<Vec<u8>> {
        let mut page = vec![0; PAGE_BYTES as usize];
        let start = number * PAGE_BYTES;
        let there = original.saturating_sub(start).min(PAGE_BYTES) as usize;
        self.file.read_exact_at(&mut page[..there], start)?;
        Ok(page)
    }

    /// Splits a byte range at page boundaries. Each item is the page number, the offset in the
    /// page, the offset in the range, and the length.
    fn parts(offset: u64, length: usize) -> impl Iterator<Item = (u64, usize, usize, usize)> {
        let mut done = 0;
        std::iter::from_fn(move || {
            if done == length {
                return None;
            }
            let at = offset + done as u64;
            let inner = (at % PAGE_BYTES) as usize;
            let count = (PAGE_BYTES as usize - inner).min(length - done);
            let part = (at / PAGE_BYTES, inner, done, count);
            done += count;
            Some(part)
        })
    }
}

impl DiskFile for ReadOnlyFile {
    fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        let mut written = lock(&self.written);
        for (number, inner, from, count) in Self::parts(offset, bytes.len()) {
            if !written.pages.contains_key(&number) {
                let page = self.read_page(number, written.original)?;
                written.pages.insert(number, page);
            }
            if let Some(page) = written.pages.get_mut(&number) {
                page[inner..inner + count].copy_from_slice(&bytes[from..from + count]);
            }
        }
        written.length = written.length.max(offset + bytes.len() as u64);
        Ok(())
    }

    fn read_at(&self, offset: u64, bytes: &mut [u8]) -> io::Result<()> {
        let written = lock(&self.written);
        if offset + bytes.len() as u64 > written.length {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }

        for (number, inner, from, count) in Self::parts(offset, bytes.len()) {
            let into = &mut bytes[from..from + count];
            match written.pages.get(&number) {
                Some(page) => into.copy_from_slice(&page[inner..inner + count]),
                None => {
                    let start = number * PAGE_BYTES + inner as u64;
                    let there = written.original.saturating_sub(start).min(count as u64) as usize;
                    into[there..].fill(0);
                    self.file.read_exact_at(&mut into[..there], start)?;
                }
            }
        }

        Ok(())
    }

    fn sync_data(&self) -> io::Result<()> {
        Ok(())
    }

    fn length(&self) -> io::Result<u64> {
        let written = lock(&self.written);
        Ok(written.length)
    }

    fn set_length(&self, length: u64) -> io::Result<()> {
        let mut written = lock(&self.written);
        if length < written.length {
            // Truncated bytes must read as zeros if the file grows again.
            let kept = length / PAGE_BYTES;
            let inner = (length % PAGE_BYTES) as usize;

            let mut page = match written.pages.remove(&kept) {
                Some(page) => page,
                None => self.read_page(kept, written.original)?,
            };
            page[inner..].fill(0);
            written.pages.retain(|number, _| *number < kept);
            if inner > 0 {
                written.pages.insert(kept, page);
            }

            written.original = written.original.min(length);
        }

        written.length = length;
        Ok(())
    }
}
