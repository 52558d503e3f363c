//! The child processes of a development cluster: started from this binary, logging to files, and
//! ending with their parent.
//!
//! Every child holds the reading end of a pipe as its standard input (`--exit-with-parent`).
//! However this process ends, the pipe closes and the child stops in order; this is also how it
//! asks a child to stop. PR_SET_PDEATHSIG would need an unsafe call.
//!
//! Not here: restarting a child that has ended. A crash in development should be seen; the command that starts the child again
//! is told with it.

use std::collections::BTreeMap;
use std::fs::OpenOptions;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use anyhow::Context;

/// How long a child may take to stop in order before it is killed.
pub const STOP_GRACE: Duration = Duration::from_secs(5);
/// How often a stopping child is looked at.
const POLL: Duration = Duration::from_millis(20);
/// The argument by which a child ends with this process.
pub(super) const EXIT_WITH_PARENT: &str = "--exit-with-parent";

/// How many threads the runtime of a process has, unless its environment says it.
const WORKERS: &str = "TOKIO_WORKER_THREADS";
/// Processes of a cluster that work at the same time: a leader, its followers, and who asks them.
const AT_WORK: usize = 4;

/// One running child.
struct Running {
    process: Child,
    lifeline: Option<ChildStdin>,
    command: String,
}

/// A child that ended without being asked to.
pub struct Ended {
    /// Its name.
    pub name: String,
    /// Its exit status.
    pub status: ExitStatus,
    /// What starts it again from a terminal.
    pub command: String,
}

impl Ended {
    /// What happened, and what to type. `log` is the child's.
    pub fn describe(&self, log: &Path) -> String {
        let Self {
            name,
            status,
            command,
        } = self;
        format!(
            "{name} has ended ({status}); see {}\n\
             To start it again, run this in another terminal:\n  {command}",
            log.display()
        )
    }
}

/// The children of a cluster by name.
pub struct Fleet {
    binary: PathBuf,
    logs: PathBuf,
    children: BTreeMap<String, Running>,
}

/// A dozen processes share this machine's cores: with a thread for each core in every one of them they would only wait
/// for each other.
fn workers() -> String {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    cores.div_ceil(AT_WORK).to_string()
}

impl Fleet {
    /// A fleet whose children run this very binary and log into a folder.
    ///
    /// # Errors
    /// When this binary's path is unknown or the folder cannot be made.
    pub fn new(logs: &Path) -> anyhow::Result<Self> {
        Self::with_binary(
            std::env::current_exe().context("cannot find this binary")?,
            logs,
        )
    }

    /// No processes yet, of another program that has this one's verbs.
    ///
    /// # Errors
    /// When the folder of the logs cannot be made.
    pub fn with_binary(binary: PathBuf, logs: &Path) -> anyhow::Result<Self> {
        std::fs::create_dir_all(logs)
            .with_context(|| format!("cannot create {}", logs.display()))?;
        Ok(Self {
            binary,
            logs: logs.to_owned(),
            children: BTreeMap::new(),
        })
    }

    /// Starts a child; its log is appended to `<name>.log`.
    ///
    /// # Errors
    /// When the log cannot be opened or the process not started, or one of that name runs.
    pub fn start(&mut self, name: &str, arguments: &[String]) -> anyhow::Result<()> {
        anyhow::ensure!(
            !self.children.contains_key(name),
            "{name} is running already"
        );
        let log = self.log_of(name);
        let open = || OpenOptions::new().create(true).append(true).open(&log);
        let mut process = Command::new(&self.binary)
            .env(
                WORKERS,
                std::env::var(WORKERS).unwrap_or_else(|_| workers()),
            )
            .args(arguments)
            .stdin(Stdio::piped())
            .stdout(open().with_context(|| format!("cannot open {}", log.display()))?)
            .stderr(open().with_context(|| format!("cannot open {}", log.display()))?)
            .env_remove("BAILIWICK_PROFILE")
            .spawn()
            .with_context(|| format!("cannot start {name}"))?;
        let child = Running {
            lifeline: process.stdin.take(),
            process,
            command: self.command(arguments),
        };
        self.children.insert(name.to_owned(), child);
        Ok(())
    }

    /// What a person types to run a child with these arguments. It then ends with its own terminal.
    fn command(&self, arguments: &[String]) -> String {
        let binary = self.binary.display().to_string();
        let arguments = arguments.iter().filter(|one| *one != EXIT_WITH_PARENT);
        std::iter::once(&binary)
            .chain(arguments)
            .map(String::as_str)
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// Where a child logs.
    pub fn log_of(&self, name: &str) -> PathBuf {
        self.logs.join(format!("{name}.log"))
    }

    /// Whether a child of that name runs.
    pub fn runs(&self, name: &str) -> bool {
        self.children.contains_key(name)
    }

    /// Kills a child at once (SIGKILL), as a power failure would.
    ///
    /// # Errors
    /// When no child of that name runs, or the system refuses.
    pub fn kill(&mut self, name: &str) -> anyhow::Result<()> {
        let mut child = self.take(name)?;
        child
            .process
            .kill()
            .with_context(|| format!("cannot kill {name}"))?;
        child
            .process
            .wait()
            .with_context(|| format!("cannot wait for {name}"))?;
        Ok(())
    }

    /// Stops a child in order, and kills it when it has not ended after [`STOP_GRACE`].
    ///
    /// # Errors
    /// When no child of that name runs, or the system refuses.
    pub fn stop(&mut self, name: &str) -> anyhow::Result<ExitStatus> {
        let mut child = self.take(name)?;
        child.lifeline = None;
        end(&mut child.process, Instant::now() + STOP_GRACE)
            .with_context(|| format!("cannot wait for {name}"))
    }

    /// Stops all children at once, in order first; what has not ended after [`STOP_GRACE`] is
    /// killed. Returns the names of those that had to be killed.
    pub fn stop_all(&mut self) -> Vec<String> {
        for child in self.children.values_mut() {
            child.lifeline = None;
        }
        let deadline = Instant::now() + STOP_GRACE;
        let mut killed = Vec::new();
        for (name, mut child) in std::mem::take(&mut self.children) {
            let ended = end(&mut child.process, deadline);
            if ended.is_err() || Instant::now() >= deadline {
                killed.push(name);
            }
        }
        killed
    }

    /// Children that ended without being asked to, each once.
    pub fn ended(&mut self) -> Vec<Ended> {
        let ended: Vec<Ended> = self
            .children
            .iter_mut()
            .filter_map(|(name, child)| {
                let status = child.process.try_wait().ok().flatten()?;
                Some(Ended {
                    name: name.clone(),
                    status,
                    command: child.command.clone(),
                })
            })
            .collect();
        for child in &ended {
            self.children.remove(&child.name);
        }
        ended
    }

    fn take(&mut self, name: &str) -> anyhow::Result<Running> {
        self.children
            .remove(name)
            .with_context(|| format!("{name} is not running"))
    }
}

impl Drop for Fleet {
    fn drop(&mut self) {
        self.stop_all();
    }
}

fn end(process: &mut Child, deadline: Instant) -> std::io::Result<ExitStatus> {
    loop {
        if let Some(status) = process.try_wait()? {
            return Ok(status);
        }
        if Instant::now() >= deadline {
            process.kill()?;
            return process.wait();
        }
        std::thread::sleep(POLL);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whoever_sees_a_child_end_is_told_how_to_start_it_again() -> anyhow::Result<()> {
        let logs = tempfile::tempdir()?;
        let mut fleet = Fleet::with_binary(PathBuf::from("true"), logs.path())?;
        let arguments = ["vault", "--config", "vault-3.toml", EXIT_WITH_PARENT];
        fleet.start("vault-3", &arguments.map(str::to_owned))?;
        let until = Instant::now() + STOP_GRACE;
        let ended = loop {
            if let Some(ended) = fleet.ended().pop() {
                break ended;
            }
            anyhow::ensure!(Instant::now() < until, "it does not end");
            std::thread::sleep(POLL);
        };
        assert!(!fleet.runs("vault-3"));
        let told = ended.describe(&fleet.log_of("vault-3"));
        assert!(told.starts_with("vault-3 has ended (exit status: 0); see "));
        assert!(
            told.ends_with("\n  true vault --config vault-3.toml"),
            "{told}"
        );
        Ok(())
    }
}
