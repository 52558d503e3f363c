//! Isolates tests with Linux namespaces: either a private network for some processes, or a whole
//! test that sees only its own processes, network and mounts. The namespaces disappear however the
//! test ends, so nothing is left behind.
#![allow(
    clippy::print_stdout,
    reason = "a test that runs again prints what it said"
)]

use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use anyhow::{Context, ensure};

use crate::KEEP;

/// The environment variable that is set inside an isolated test.
const ISOLATED: &str = "BAILIWICK_TESTS_ISOLATED";

/// A network namespace in which only the loopback interface is up. It disappears once this value or
/// this process is gone and the processes inside it have exited.
pub struct Namespace {
    holder: Child,
    /// Whether it is nested in a user namespace, which users other than root need.
    of_user: bool,
}

impl Drop for Namespace {
    fn drop(&mut self) {
        // The holder's standard input closes too, so it exits even if the kill fails.
        let _ = self.holder.kill();
        let _ = self.holder.wait();
    }
}

impl Namespace {
    /// Creates a network namespace.
    ///
    /// # Errors
    /// Fails if the system does not allow namespaces, or a required program is missing.
    pub fn new() -> anyhow::Result<Self> {
        let of_user = !is_root()?;
        let mut command = Command::new("unshare");
        if of_user {
            command.args(["--user", "--map-root-user"]);
        }

        let up = "ip link set lo up && echo up && exec cat";
        let mut holder = command
            .args(["--net", "sh", "-c", up])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .context("run unshare (Debian: util-linux)")?;
        let output = holder.stdout.take().context("its output")?;

        let namespace = Self { holder, of_user };
        let mut said = String::new();
        BufReader::new(output).read_line(&mut said)?;
        ensure!(
            said == "up\n",
            "this machine allows no network namespaces, or `ip` is missing (Debian: iproute2)"
        );
        Ok(namespace)
    }

    /// Returns the id of the process that keeps the namespace alive. Other programs identify the
    /// namespace by it.
    pub fn holder(&self) -> u32 {
        self.holder.id()
    }

    /// Returns a command that runs `program` in the namespace. `nsenter` replaces itself with the
    /// program, so signals reach it.
    pub fn command(&self, program: impl AsRef<Path>) -> Command {
        let mut command = Command::new("nsenter");
        if self.of_user {
            command.args(["--user", "--preserve-credentials"]);
        }
        let target = self.holder().to_string();
        command.args(["--net", "--target", &target, "--"]);
        command.arg(program.as_ref());
        command
    }
}

/// Returns whether this process runs in an isolated test.
pub fn is_isolated() -> bool {
    std::env::var_os(ISOLATED).is_some()
}

/// Runs the current test again, alone in new namespaces. All its processes end with it, and it ends
/// with this process.
///
/// # Errors
/// Fails if the test fails, or the machine does not allow namespaces.
pub fn run_isolated() -> anyhow::Result<()> {
    // Clusters name their folders by process id, which is the same in every isolated test. So each
    // test needs its own temporary folder.
    let folder = tempfile::tempdir()?;
    let mut command = isolated()?;
    command
        .arg(std::env::current_exe()?)
        .env(ISOLATED, "1")
        .env("TMPDIR", folder.path());
    let ran = run_again(command);
    if std::env::var_os(KEEP).is_some() {
        println!("the test's folder: {}", folder.keep().display());
    }
    ran
}

/// Runs the current test again through `command`, which must start this test program, and prints
/// its output.
///
/// # Errors
/// Fails if the test fails or does not run. The output is checked too, because a test program also
/// succeeds when no test has the given name.
pub fn run_again(mut command: Command) -> anyhow::Result<()> {
    crate::places::take_one();

    // The test harness names each test's thread after the test.
    let thread = std::thread::current();
    let test = thread.name().context("this is not a test's thread")?;
    let mut child = command
        .args([test, "--exact", "--nocapture"])
        .stdout(Stdio::piped())
        .spawn()
        .with_context(|| format!("run {command:?}"))?;

    let mut has_passed = false;
    for line in BufReader::new(child.stdout.take().context("its output")?).lines() {
        let line = line?;
        match line.strip_prefix("test result: ") {
            Some(result) => has_passed = result.starts_with("ok. 1 passed"),
            None => println!("{line}"),
        }
    }

    ensure!(
        child.wait()?.success() && has_passed,
        "{test} failed or did not run; its output is above"
    );
    Ok(())
}

/// Returns a command prefix that runs its remaining arguments in new namespaces.
fn isolated() -> anyhow::Result<Command> {
    let mut command = Command::new("setpriv");
    if !is_root()? {
        command = Command::new("unshare");
        command.args(["--user", "--map-root-user", "--", "setpriv"]);
    }

    command.args([
        "--pdeathsig",
        "KILL",
        "unshare",
        "--net",
        "--mount",
        "--pid",
    ]);

    command.args(["--fork", "--kill-child", "--mount-proc", "--"]);

    // Mount a private `/dev/shm`, because killed processes leave semaphores there.
    let shared = "mount -t tmpfs tmpfs /dev/shm && exec \"$@\"";
    command.args(["sh", "-c", shared, "sh"]);
    Ok(command)
}

/// Returns whether this process runs as root.
pub(crate) fn is_root() -> anyhow::Result<bool> {
    let is_root = std::fs::read_to_string("/proc/self/status")?
        .lines()
        .find_map(|line| line.strip_prefix("Uid:"))
        .and_then(|users| users.split_whitespace().nth(1))
        .is_some_and(|effective| effective == "0");
    Ok(is_root)
}
