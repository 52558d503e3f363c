//! Moves the wall clock of a cluster's processes with libfaketime. Timeouts still follow real time.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use anyhow::{Context, Result};

use crate::time::{self, Time};

/// A process notices a change of the clock within this time, because it caches it for a second.
const SETTLING: Duration = Duration::from_millis(2100);

pub(crate) struct Clock {
    library: PathBuf,
    /// The file from which the processes read the offset.
    file: PathBuf,
    ahead_seconds: AtomicI64,
}

impl Clock {
    pub(crate) fn starting_at(file: PathBuf, start: Time) -> Result<Self> {
        let clock = Self {
            library: find_library().context("libfaketime is missing: run `bash .ci/tools`")?,
            file,
            ahead_seconds: AtomicI64::new(0),
        };
        clock.set(start)?;
        Ok(clock)
    }

    pub(crate) fn now(&self) -> Time {
        time::now() + self.ahead_seconds.load(Ordering::Relaxed)
    }

    /// Moves the clock, and waits until every process sees the new time.
    pub(crate) fn move_to(&self, at: Time) -> Result<()> {
        self.set(at)?;
        std::thread::sleep(SETTLING);
        Ok(())
    }

    /// Returns the arguments with which `env` runs a program on this clock.
    pub(crate) fn environment(&self) -> [String; 6] {
        [
            format!("LD_PRELOAD={}", self.library.display()),
            format!("FAKETIME_TIMESTAMP_FILE={}", self.file.display()),
            "FAKETIME_CACHE_DURATION=1".to_owned(),
            "FAKETIME_DONT_FAKE_MONOTONIC=1".to_owned(),
            "FAKETIME_DISABLE_SHM=1".to_owned(),
            "NO_FAKE_STAT=1".to_owned(),
        ]
    }

    pub(crate) fn set(&self, at: Time) -> Result<()> {
        let ahead = at - time::now();
        // The file is renamed into place, so that no process reads half a line.
        let next = self.file.with_extension("next");
        fs::write(&next, format!("{ahead:+}\n"))?;
        fs::rename(next, &self.file)?;
        self.ahead_seconds.store(ahead, Ordering::Relaxed);
        Ok(())
    }
}

fn find_library() -> Option<PathBuf> {
    let unpacked = Path::new(env!("CARGO_MANIFEST_DIR")).join("../target/tools/libfaketime");
    [unpacked, PathBuf::from("/")]
        .iter()
        .filter_map(|root| fs::read_dir(root.join("usr/lib")).ok())
        .flatten()
        .flatten()
        .map(|folder| folder.path().join("faketime/libfaketimeMT.so.1"))
        .find_map(|library| library.canonicalize().ok())
}
