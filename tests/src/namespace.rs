//! Linux's namespaces: a network of their own for some processes, or a whole test that sees no other process, network or
//! mount than its own. They end with the story, however it ends, so that nothing of them is ever left behind.
#![allow(
    clippy::print_stdout,
    reason = "a test that runs again prints what it said"
)]

use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use anyhow::{Context, ensure};

use crate::KEEP;

/// Set within an isolated test.
const ISOLATED: &str = "BAILIWICK_TESTS_ISOLATED";

/// A network namespace in which only loopback is up. It ends with this value, or with this process, once the processes
/// in it have ended.
pub struct Namespace {
    holder: Child,
    /// Whether it is within a user namespace, which those need who are not root.
    of_user: bool,
}

impl Drop for Namespace {
    fn drop(&mut self) {
        // Its input closes, and it ends by itself where it has not been killed before.
        let _ = self.holder.kill();
        let _ = self.holder.wait();
    }
}

impl Namespace {
    /// Makes one.
    ///
    /// # Errors
    /// When the system allows none, or a program is missing.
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

    /// The process that holds it, by which other programs name it.
    pub fn holder(&self) -> u32 {
        self.holder.id()
    }

    /// A program that is to run in it. It becomes that program, so that signals reach it.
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

/// Whether this process runs in an isolated test.
pub fn is_isolated() -> bool {
    std::env::var_os(ISOLATED).is_some()
}

/// Runs the current test again, alone in namespaces of its own. All its processes end with it, and it ends with this
/// process.
///
/// # Errors
/// When the test fails, or the machine allows no namespaces.
pub fn run_isolated() -> anyhow::Result<()> {
    // Clusters name their folders by process, and there every test is the first one.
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

/// Runs the current test again through `command`, which must start this test program, and prints its output.
///
/// # Errors
/// When the test fails or does not run. A test program also succeeds when no test has the given name.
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

/// What a command is appended to that is to run isolated.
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
    // Processes that are killed leave semaphores.
    let shared = "mount -t tmpfs tmpfs /dev/shm && exec \"$@\"";
    command.args(["sh", "-c", shared, "sh"]);
    Ok(command)
}

/// Whether this process may do everything.
pub(crate) fn is_root() -> anyhow::Result<bool> {
    let is_root = std::fs::read_to_string("/proc/self/status")?
        .lines()
        .find_map(|line| line.strip_prefix("Uid:"))
        .and_then(|users| users.split_whitespace().nth(1))
        .is_some_and(|effective| effective == "0");
    Ok(is_root)
}
