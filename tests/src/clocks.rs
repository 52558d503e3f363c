//! Moves the wall clocks of a cluster's processes from outside with libfaketime, which `.ci/tools`
//! unpacks. Timeouts still follow real time. The product itself therefore needs no switch for
//! moving its clock.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use bailiwick_types::Timestamp;

use crate::write_script;

/// A fake wall clock that several processes share.
pub struct Clock {
    file: PathBuf,
    library: PathBuf,
    ahead_seconds: AtomicI64,
}

impl Clock {
    /// Creates a clock that shows the real time. Its processes read the clock's offset from `file`.
    ///
    /// # Errors
    /// Fails if libfaketime is missing, or the file cannot be written.
    pub fn new(file: PathBuf) -> anyhow::Result<Self> {
        let clock = Self {
            file,
            library: library()?,
            ahead_seconds: AtomicI64::new(0),
        };
        clock.ahead(0)?;
        Ok(clock)
    }

    /// Returns the environment assignments that make a shell command use this clock.
    pub fn environment(&self) -> String {
        format!(
            "LD_PRELOAD={} FAKETIME_TIMESTAMP_FILE={} FAKETIME_NO_CACHE=1 \
             FAKETIME_DONT_FAKE_MONOTONIC=1 NO_FAKE_STAT=1",
            self.library.display(),
            self.file.display(),
        )
    }

    /// Sets the clock's offset from the real time, which may be negative. It takes effect at once.
    ///
    /// # Errors
    /// Fails if the offset file cannot be written.
    pub fn ahead(&self, seconds: i64) -> anyhow::Result<()> {
        // Rename the file into place, so that no process reads half a line.
        let new = self.file.with_extension("next");
        std::fs::write(&new, format!("{seconds:+}\n"))?;
        std::fs::rename(new, &self.file)?;
        self.ahead_seconds.store(seconds, Ordering::Relaxed);
        Ok(())
    }

    /// Returns the time that the clock's processes see.
    pub fn now(&self) -> Timestamp {
        let now = bailiwick_client::now();
        let seconds = self.ahead_seconds.load(Ordering::Relaxed);
        let difference = Duration::from_secs(seconds.unsigned_abs());
        match seconds {
            0.. => now.plus(difference),
            _ => now.minus(difference),
        }
    }
}

/// One fake clock for all processes that are started through a wrapper script.
pub struct Clocks {
    clock: Clock,
    _folder: tempfile::TempDir,
}

impl Clocks {
    /// Writes a wrapper script that runs `binary` under a movable clock. Returns the clock and the
    /// script's path.
    ///
    /// # Errors
    /// Fails if libfaketime is missing, or the script cannot be written.
    pub fn around(binary: &str) -> anyhow::Result<(Self, String)> {
        let folder = tempfile::tempdir()?;
        let clock = Clock::new(folder.path().join("clock"))?;
        let program = folder.path().join("process");
        let environment = clock.environment();
        let text = format!("#!/bin/sh\n{environment} exec {binary} \"$@\"\n");
        write_script(&program, &text)?;
        let program = program.display().to_string();
        let clocks = Self {
            clock,
            _folder: folder,
        };
        Ok((clocks, program))
    }

    /// Sets the clock of all processes to `hours` ahead of the real time.
    ///
    /// # Errors
    /// Fails if the offset file cannot be written.
    pub fn forward(&self, hours: u32) -> anyhow::Result<()> {
        self.clock.ahead(i64::from(hours) * 3600)
    }

    /// Sets the clock of all processes to `instant`, which may be in the past or the future.
    ///
    /// # Errors
    /// Fails if the offset file cannot be written.
    pub fn set(&self, instant: Timestamp) -> anyhow::Result<()> {
        let micros = instant.0 as i64 - bailiwick_client::now().0 as i64;
        self.clock.ahead(micros.div_euclid(1_000_000))
    }

    /// Sets the clock of all processes to `instant`, or to the real time if that is later.
    ///
    /// # Errors
    /// Fails if the offset file cannot be written.
    pub fn forward_to(&self, instant: Timestamp) -> anyhow::Result<()> {
        self.set(instant.max(bailiwick_client::now()))
    }

    /// Returns the time that the processes see.
    pub fn now(&self) -> Timestamp {
        self.clock.now()
    }
}
fn library() -> anyhow::Result<PathBuf> {
    let unpacked = Path::new(env!("CARGO_MANIFEST_DIR")).join("../target/tools/libfaketime");
    for root in [unpacked, PathBuf::from("/")] {
        let Ok(folders) = std::fs::read_dir(root.join("usr/lib")) else {
            continue;
        };
        for folder in folders {
            let library = folder?.path().join("faketime/libfaketimeMT.so.1");
            if library.exists() {
                return Ok(library.canonicalize()?);
            }
        }
    }
    anyhow::bail!(
        "libfaketime is missing: `bash .ci/tools` unpacks Debian's package into target/tools"
    )
}
