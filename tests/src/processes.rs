//! Helpers with which tests start, find, suspend and stop processes.

use std::ffi::OsStr;
use std::fs::File;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use rustix::process::{Pid, Signal, kill_process, kill_process_group};

/// The seconds after which a process group is terminated. The limit only cleans up after a killed
/// test, and must be far above the time of a browser test on a slow machine.
const SECONDS: &str = "5400";
/// The timeout for a process to stop after SIGSTOP. A thread may first have to finish a disk sync.
const STOP_TIMEOUT: Duration = Duration::from_mins(1);

/// A program and all its child processes. They are killed on drop, however the test ends.
pub struct Group(Child);

impl Drop for Group {
    fn drop(&mut self) {
        // This fails if all of them have already ended.
        let _ = kill_process_group(Pid::from_child(&self.0), Signal::KILL);
        let _ = self.0.wait();
    }
}

impl Group {
    /// Starts a command from [`ending`] in a new process group, and writes its output to `log`.
    ///
    /// # Errors
    /// Fails if the file cannot be created, or `timeout` is missing.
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

    /// Waits until the program has exited.
    ///
    /// # Errors
    /// Fails if the operating system cannot report the process's status.
    pub(crate) fn wait(&mut self) -> std::io::Result<ExitStatus> {
        self.0.wait()
    }
}

/// Returns a command that runs `program` under `timeout`, so that it ends even if the test is
/// killed before it can stop the program.
pub fn ending(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new("timeout");
    command.args(["--kill-after=5", SECONDS]).arg(program);
    command
}

/// Writes an executable script.
///
/// A child process writes the file. If this process did, a child that another test is starting
/// could inherit the open file, and running the script would fail with "Text file busy".
///
/// # Errors
/// Fails if the file cannot be written.
pub fn write_script(path: &Path, text: &str) -> anyhow::Result<()> {
    let written = Command::new("sh")
        .args(["-c", r#"printf %s "$1" > "$0" && chmod 755 "$0""#])
        .arg(path)
        .arg(text)
        .status()
        .context("run sh")?;
    ensure!(written.success(), "cannot write {}", path.display());
    Ok(())
}

/// A suspended process. It resumes on drop, so that a failing test leaves no process suspended.
pub struct Pause {
    pub(crate) process: u32,
}

impl Drop for Pause {
    #[expect(clippy::print_stderr, reason = "it explains why the test has failed")]
    fn drop(&mut self) {
        if matches!(is_stopped(self.process), Ok(false)) {
            eprintln!(
                "process {} was resumed during its pause, which Linux does if the script that \
                 started the tests exits before them: wait for the tests, or start them with setsid",
                self.process
            );
        }

        // An error means that the process has exited, and then it needs no signal.
        let _ = signal("-CONT", self.process);
    }
}

/// Returns the id of the first process that has `wanted` among its arguments.
///
/// # Errors
/// Fails if there is none.
pub fn process_with_argument(wanted: &str) -> anyhow::Result<u32> {
    for entry in std::fs::read_dir("/proc").context("list the processes")? {
        let entry = entry?;
        let Ok(process) = entry.file_name().to_string_lossy().parse::<u32>() else {
            continue;
        };
        // Processes may start and exit during the listing.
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

/// Sends a process a signal, named as for `kill`, such as `-KILL`. With `-STOP`, this returns only
/// when all threads have stopped.
///
/// # Errors
/// Fails if there is no such process, or it belongs to another user.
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
    kill_process(id, signal).with_context(|| format!("kill {name} {process}"))?;

    // SIGSTOP wakes one thread, and the others keep running until that thread gets a processor.
    let until = Instant::now() + STOP_TIMEOUT;
    while signal == Signal::STOP && !is_stopped(process)? {
        ensure!(Instant::now() < until, "process {process} does not stop");
        std::thread::sleep(Duration::from_millis(1));
    }

    Ok(())
}

/// Returns whether every thread of a process is stopped or has ended.
fn is_stopped(process: u32) -> anyhow::Result<bool> {
    for thread in std::fs::read_dir(format!("/proc/{process}/task"))? {
        // A thread may end during the listing. Its state follows its name, which is in brackets.
        let stat = std::fs::read_to_string(thread?.path().join("stat")).unwrap_or_default();
        let runs = stat
            .rsplit_once(") ")
            .is_some_and(|(_, state)| !state.starts_with(['T', 't', 'Z', 'X']));
        if runs {
            return Ok(false);
        }
    }
    Ok(true)
}
