//! Processes that stories suspend, end or look for.

use std::ffi::OsStr;
use std::fs::File;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};

use anyhow::{Context, bail};
use rustix::process::{Pid, Signal, kill_process, kill_process_group};

/// Seconds that a group of processes may take; then it is ended. The stories in a browser inspect more than twenty pages each,
/// and their cluster alone may take two minutes to start.
const SECONDS: &str = "600";

/// A program with all that it started. They end with this, however the test ends.
pub struct Group(Child);

impl Drop for Group {
    fn drop(&mut self) {
        // This fails if all of them have already ended.
        let _ = kill_process_group(Pid::from_child(&self.0), Signal::KILL);
        let _ = self.0.wait();
    }
}

impl Group {
    /// Starts what [`ending`] has made; everything that it prints goes to a file.
    ///
    /// # Errors
    /// When the file cannot be made, or `timeout` is missing.
    pub fn start(mut command: Command, log: &Path) -> anyhow::Result<Self> {
        let written = File::create(log).with_context(|| format!("create {}", log.display()))?;
        let started = command
            .stdin(Stdio::null())
            .stdout(written.try_clone()?)
            .stderr(written)
            .process_group(0)
            .spawn()
            .context("run timeout (apt-get install coreutils)")?;
        Ok(Self(started))
    }

    /// Waits until the program has ended.
    ///
    /// # Errors
    /// When the system does not say.
    pub(crate) fn wait(&mut self) -> std::io::Result<ExitStatus> {
        self.0.wait()
    }
}

/// A program that is ended after a while by itself, should this test be killed before it can end it.
pub fn ending(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new("timeout");
    command.args(["--kill-after=5", SECONDS]).arg(program);
    command
}

/// A suspended process. It goes on when this is dropped, so that a story that fails leaves none behind.
pub struct Pause {
    pub(crate) process: u32,
}

impl Drop for Pause {
    fn drop(&mut self) {
        // A process that has ended meanwhile needs no signal.
        let _ = signal("-CONT", self.process);
    }
}

/// The own child that has this among its arguments.
pub(crate) fn process_with_argument(wanted: &str) -> anyhow::Result<u32> {
    for entry in std::fs::read_dir("/proc").context("list the processes")? {
        let entry = entry?;
        let Ok(process) = entry.file_name().to_string_lossy().parse::<u32>() else {
            continue;
        };
        // Processes come and go while they are listed.
        let is_wanted = std::fs::read(entry.path().join("cmdline"))
            .unwrap_or_default()
            .split(|byte| *byte == 0)
            .any(|argument| argument == wanted.as_bytes());
        if is_wanted {
            return Ok(process);
        }
    }
    bail!("no process has the argument {wanted}")
}

/// Sends a process a signal, named as `kill` takes it: `-KILL`.
///
/// # Errors
/// When there is no such process, or it is somebody else's.
pub fn signal(name: &str, process: u32) -> anyhow::Result<()> {
    let signal = match name {
        "-CONT" => Signal::CONT,
        "-HUP" => Signal::HUP,
        "-KILL" => Signal::KILL,
        "-STOP" => Signal::STOP,
        "-TERM" => Signal::TERM,
        _ => bail!("unknown signal {name}"),
    };
    let id = Pid::from_raw(process.try_into()?).context("0 is not a process id")?;
    kill_process(id, signal).with_context(|| format!("kill {name} {process}"))
}
