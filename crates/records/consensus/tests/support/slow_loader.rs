//! A disk on which a received snapshot is not loaded until the test allows it.

use std::io;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use bailiwick_storage::{Disk, DiskFile, OsDisk};

/// The longest that loading is held back. A failed test never releases it, and its runtime would
/// otherwise wait for this thread forever.
const LONGEST_WAIT: Duration = Duration::from_mins(2);

pub struct SlowLoader {
    disk: OsDisk,
    received: AtomicUsize,
    is_loading: AtomicBool,
    may_finish: AtomicBool,
}

fn is_received_snapshot(path: &str) -> bool {
    path.contains("/from-") && path.ends_with(".snapshot")
}

impl SlowLoader {
    pub fn new(folder: PathBuf) -> Self {
        Self {
            disk: OsDisk::new(folder),
            received: AtomicUsize::new(0),
            is_loading: AtomicBool::new(false),
            may_finish: AtomicBool::new(false),
        }
    }

    /// Returns the number of snapshots that have been received completely.
    pub fn received(&self) -> usize {
        self.received.load(Ordering::SeqCst)
    }

    pub fn is_loading(&self) -> bool {
        self.is_loading.load(Ordering::SeqCst)
    }

    pub fn finish(&self) {
        self.may_finish.store(true, Ordering::SeqCst);
    }
}

impl Disk for SlowLoader {
    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        if is_received_snapshot(path) {
            self.is_loading.store(true, Ordering::SeqCst);
            let begun = Instant::now();
            while !self.may_finish.load(Ordering::SeqCst) && begun.elapsed() < LONGEST_WAIT {
                std::thread::sleep(Duration::from_millis(10));
            }
        }
        self.disk.open(path)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        if is_received_snapshot(to) {
            self.received.fetch_add(1, Ordering::SeqCst);
        }
        self.disk.rename(from, to)
    }

    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        self.disk.create(path)
    }

    fn list(&self, directory: &str) -> io::Result<Vec<String>> {
        self.disk.list(directory)
    }

    fn list_directories(&self, directory: &str) -> io::Result<Vec<String>> {
        self.disk.list_directories(directory)
    }

    fn remove(&self, path: &str) -> io::Result<()> {
        self.disk.remove(path)
    }

    fn sync_directory(&self, directory: &str) -> io::Result<()> {
        self.disk.sync_directory(directory)
    }

    fn exists(&self, path: &str) -> io::Result<bool> {
        self.disk.exists(path)
    }

    fn create_directory(&self, path: &str) -> io::Result<()> {
        self.disk.create_directory(path)
    }
}
