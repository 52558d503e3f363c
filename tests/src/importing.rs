//! Runs `bailiwick record import` as a separate process, so that a test can act while it runs.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::Context;
use bailiwick_devcluster::layout::BACKEND;

use crate::{Running, inside, window};

/// A running import, which is killed on drop.
pub struct Import {
    process: Child,
    log: PathBuf,
}

impl Drop for Import {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Import {
    /// Starts or resumes the import of a file.
    ///
    /// # Errors
    /// Fails if the process cannot be started.
    pub fn start(binary: &str, cluster: &Running, file: &Path) -> anyhow::Result<Self> {
        let log = file.with_extension("log");
        let output = std::fs::File::options()
            .create(true)
            .append(true)
            .open(&log)?;
        let process = Command::new(binary)
            .arg("--profile")
            .arg(cluster.stage.layout.profile(BACKEND))
            .args(["record", "import", "--in-flight", "2"])
            .arg(file)
            .stdin(Stdio::null())
            .stdout(output.try_clone()?)
            .stderr(output)
            .spawn()
            .context("start the import")?;
        Ok(Self { process, log })
    }

    /// Returns the import's output so far, including that of earlier runs on the same file.
    pub fn said(&self) -> String {
        std::fs::read_to_string(&self.log).unwrap_or_default()
    }

    /// Returns whether the import is still running.
    ///
    /// # Errors
    /// Fails if the operating system cannot report the process's status.
    pub fn runs(&mut self) -> anyhow::Result<bool> {
        Ok(self.process.try_wait()?.is_none())
    }

    /// Waits for the import to exit, and returns whether it succeeded.
    ///
    /// # Errors
    /// Fails if the import does not exit within `patience`.
    pub async fn end(mut self, patience: Duration) -> anyhow::Result<bool> {
        let until = Instant::now() + patience;
        while Instant::now() < until {
            if let Some(status) = self.process.try_wait()? {
                return Ok(status.success());
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        anyhow::bail!("the import did not end: {}", self.said())
    }
}

/// Writes a file of French records, each for a different account: `rolling-0` and so on.
///
/// # Errors
/// Fails if the file cannot be written.
pub fn import_file(path: &Path, records: usize) -> anyhow::Result<PathBuf> {
    let at = inside(window(), 5);
    let mut file = std::io::BufWriter::new(std::fs::File::create(path)?);
    for number in 0..records {
        let host = number % 250 + 1;
        let port = 1024 + number % 60_000;
        writeln!(
            file,
            r#"{{"account":"rolling-{number}","residence":"FR","ip":{{"address":"192.0.2.{host}","port":{port},"transport":"tcp","event":"login","seen_at":"{at}"}}}}"#
        )?;
    }
    file.flush()?;
    Ok(path.to_owned())
}
