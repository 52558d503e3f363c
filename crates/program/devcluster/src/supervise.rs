//! Starts and stops the child processes of a development cluster. They run this same executable,
//! log to files, and exit with their parent.
//!
//! Each child's standard input is the reading end of a pipe (`--exit-with-parent`). However the
//! parent ends, the pipe closes and the child shuts down gracefully. The parent also closes the
//! pipe to stop a child. `PR_SET_PDEATHSIG` is not used because it needs an unsafe call.
//!
//! A child that exits is not restarted, because a crash during development should be noticed. The
//! message about its exit includes the command that starts it again.

use std::collections::BTreeMap;
use std::fs::OpenOptions;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use anyhow::Context;

/// How long a child may take to shut down gracefully before it is killed.
pub const STOP_GRACE: Duration = Duration::from_secs(5);
/// How long a vault may take to shut down when it is stopped by itself. The caller may then read
/// its stores, which are complete only after the vault has synced each of them.
const VAULT_STOP_GRACE: Duration = Duration::from_mins(1);
/// How often to check whether a stopping child has exited.
const POLL: Duration = Duration::from_millis(20);
/// The argument that makes a child exit when this process does.
pub(super) const EXIT_WITH_PARENT: &str = "--exit-with-parent";

/// The environment variable that sets the number of a process's Tokio worker threads.
const WORKERS: &str = "TOKIO_WORKER_THREADS";
/// The environment variable that limits the number of glibc's heaps, and its value for a vault. The
/// files in `deploy/` set the same.
const VAULT_ARENAS: (&str, &str) = ("MALLOC_ARENA_MAX", "2");
/// The number of a cluster's processes that are typically busy at once: a leader, its two
/// followers, and the caller.
const BUSY_PROCESSES: usize = 4;

/// One running child.
struct ChildProcess {
    process: Child,
    lifeline: Option<ChildStdin>,
    grace: Duration,
    command: String,
}

/// A child that exited without being asked to.
pub struct Ended {
    /// The child's name.
    pub name: String,
    /// The child's exit status.
    pub status: ExitStatus,
    /// The shell command that starts the child again.
    pub command: String,
}

impl Ended {
    /// Returns a message that reports the exit and how to restart the child. `log` is the child's
    /// log file.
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

/// The running child processes of a cluster, by name.
pub struct Fleet {
    binary: PathBuf,
    logs: PathBuf,
    children: BTreeMap<String, ChildProcess>,
}

/// Returns the number of worker threads for each child. A dozen processes share this machine's
/// cores, so with one thread per core in each of them the threads would only compete.
fn workers() -> String {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    cores.div_ceil(BUSY_PROCESSES).to_string()
}

impl Fleet {
    /// Creates a process supervisor with no children yet. Its children will run the current
    /// executable and log into the folder `logs`.
    ///
    /// # Errors
    /// Fails if the executable's path is unknown or the folder cannot be created.
    pub fn new(logs: &Path) -> anyhow::Result<Self> {
        Self::with_binary(
            std::env::current_exe().context("cannot find this binary")?,
            logs,
        )
    }

    /// Creates a process supervisor with no children yet. Its children will run `binary`, which
    /// must have the subcommands of `bailiwick`.
    ///
    /// # Errors
    /// Fails if the folder `logs` cannot be created.
    pub fn with_binary(binary: PathBuf, logs: &Path) -> anyhow::Result<Self> {
        std::fs::create_dir_all(logs)
            .with_context(|| format!("cannot create {}", logs.display()))?;
        Ok(Self {
            binary,
            logs: logs.to_owned(),
            children: BTreeMap::new(),
        })
    }

    /// Starts a child, and appends its output to `<name>.log`.
    ///
    /// # Errors
    /// Fails if the log cannot be opened, the process cannot be started, or a child of that name is
    /// already running.
    pub fn start(&mut self, name: &str, arguments: &[String]) -> anyhow::Result<()> {
        anyhow::ensure!(
            !self.children.contains_key(name),
            "{name} is running already"
        );

        let log = self.log_of(name);
        let open = || OpenOptions::new().create(true).append(true).open(&log);
        let is_vault = arguments.iter().any(|argument| argument == "vault");
        let has_arena_limit = std::env::var_os(VAULT_ARENAS.0).is_some();
        let mut process = Command::new(&self.binary)
            .envs((is_vault && !has_arena_limit).then_some(VAULT_ARENAS))
            .env(
                WORKERS,
                std::env::var(WORKERS).unwrap_or_else(|_| workers()),
            )
            // A cluster for trying things out must also work where the kernel offers no seccomp.
            .env(bailiwick_sandbox_client::UNCONFINED_VARIABLE, "allow")
            .args(arguments)
            .stdin(Stdio::piped())
            .stdout(open().with_context(|| format!("cannot open {}", log.display()))?)
            .stderr(open().with_context(|| format!("cannot open {}", log.display()))?)
            .env_remove("BAILIWICK_PROFILE")
            .spawn()
            .with_context(|| format!("cannot start {name}"))?;

        let child = ChildProcess {
            lifeline: process.stdin.take(),
            grace: if is_vault {
                VAULT_STOP_GRACE
            } else {
                STOP_GRACE
            },
            process,
            command: self.command(arguments),
        };
        self.children.insert(name.to_owned(), child);

        Ok(())
    }

    /// Returns the shell command that runs a child with these arguments. It omits
    /// `--exit-with-parent`, so the process ends with its own terminal.
    fn command(&self, arguments: &[String]) -> String {
        let binary = self.binary.display().to_string();
        let arguments = arguments
            .iter()
            .filter(|argument| *argument != EXIT_WITH_PARENT);
        std::iter::once(&binary)
            .chain(arguments)
            .map(String::as_str)
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// Returns the path of a child's log file.
    pub fn log_of(&self, name: &str) -> PathBuf {
        self.logs.join(format!("{name}.log"))
    }

    /// Returns whether a child of that name is running.
    pub fn runs(&self, name: &str) -> bool {
        self.children.contains_key(name)
    }

    /// Returns the process id of the child `name`.
    pub fn process_id(&self, name: &str) -> Option<u32> {
        self.children.get(name).map(|child| child.process.id())
    }

    /// Kills a child at once (SIGKILL), as a power failure would.
    ///
    /// # Errors
    /// Fails if no child of that name is running, or the operating system refuses.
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

    /// Stops a child gracefully, and kills it if it has not exited after [`STOP_GRACE`]. A vault
    /// gets a minute.
    ///
    /// # Errors
    /// Fails if no child of that name is running, or the operating system refuses.
    pub fn stop(&mut self, name: &str) -> anyhow::Result<ExitStatus> {
        let mut child = self.take(name)?;
        child.lifeline = None;
        end(&mut child.process, Instant::now() + child.grace)
            .with_context(|| format!("cannot wait for {name}"))
    }

    /// Asks all children to stop at once, and kills those that have not exited after
    /// [`STOP_GRACE`]. Returns the names of the killed children.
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

    /// Returns the children that have exited without being asked to. Each is reported only once.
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

    fn take(&mut self, name: &str) -> anyhow::Result<ChildProcess> {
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
    fn exit_message_includes_restart_command() -> anyhow::Result<()> {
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
