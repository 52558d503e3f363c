//! A development cluster in which each vault's process, disk, clock and network can be disturbed
//! separately from outside.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_devcluster::ceremony;
use bailiwick_devcluster::layout::{VAULTS, usual_committee};
use bailiwick_devcluster::stage::Stage;
use bailiwick_tests::clocks::Clock;
use bailiwick_tests::http::get_at;
use bailiwick_tests::joiner::copy_folder;
use bailiwick_tests::{
    Pause, Running, Size, blank_cluster_of, eventually, failed, signal, write_script,
};

use super::network::{self, Network};

/// The vaults that store the jurisdictions to which the campaign writes.
pub(super) const MEMBERS: [&str; 3] = ["vault-1", "vault-2", "vault-3"];
/// The vault whose disk can be made full.
pub(super) const SMALL: &str = "vault-3";
/// The size of that disk while it is not meant to be full. Unused space costs no memory.
const NORMAL_DISK_SIZE: &str = "2g";
/// The timeout for a process to become ready on a busy machine.
const READY: Duration = Duration::from_secs(90);
/// The timeout for `strace` to attach.
const ATTACH_TIMEOUT: Duration = Duration::from_secs(10);

/// The cluster's machines. Its users get a separate `Stage`, so that they can keep working while
/// faults are injected here.
pub(super) struct Machines {
    running: Running,
    network: Network,
    clocks: BTreeMap<&'static str, Clock>,
    _control: tempfile::TempDir,
}

impl Drop for Machines {
    fn drop(&mut self) {
        // Unmount so that the cluster's folder can be removed. Do it lazily, because processes
        // still have files open.
        let _ = Command::new("umount")
            .arg("--lazy")
            .arg(self.small())
            .status();
    }
}

/// A guard that slows down a vault's disk until it is dropped.
pub(super) struct SlowDisk {
    tracer: Child,
}

impl Drop for SlowDisk {
    fn drop(&mut self) {
        // On SIGTERM, `strace` detaches from the vault before it exits. It may already have exited
        // together with the vault.
        let _ = signal("-TERM", self.tracer.id());
        let _ = self.tracer.wait();
    }
}

impl Machines {
    /// Starts a cluster, and returns it with the `Stage` for its users. This process must already
    /// be in its own namespaces.
    ///
    /// # Errors
    /// Fails if a required tool is missing, or a process does not come up.
    pub(super) async fn start(
        binary: &str,
        round_trip_ms: Option<u64>,
    ) -> anyhow::Result<(Self, Stage)> {
        let control = tempfile::tempdir()?;
        let network = Network::new(round_trip_ms)?;
        let (program, clocks) = program(control.path(), binary, &network)?;
        let names = services();
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        let none = |_: &Path| Ok(());
        let running =
            blank_cluster_of(Size::Full, usual_committee(), &program, &names, none).await?;
        let layout = running.stage.layout.clone();

        // Open the same folder a second time. This must happen while its ports are still free.
        let root = Some(layout.root().to_owned());
        let people = Stage::build(root, layout.ports().base(), true, PathBuf::from(&program))
            .map_err(failed)?;
        let mut machines = Self {
            running,
            network,
            clocks,
            _control: control,
        };

        network::move_in(layout.root(), layout.ports())?;
        machines.mount_small()?;
        for name in names {
            machines.running.stage.start_one(name).map_err(failed)?;
        }

        for (number, _) in VAULTS {
            machines
                .says_yes(&format!("vault-{number}"), "/livez")
                .await?;
        }

        ceremony::set_up(&layout, &mut |_| {})
            .await
            .map_err(failed)?;

        for name in services() {
            machines.ready(&name).await?;
        }

        Ok((machines, people))
    }

    /// Moves the data folder of `SMALL`, with its content, onto a resizable tmpfs.
    fn mount_small(&self) -> anyhow::Result<()> {
        let small = self.small();
        let aside = self.small().with_extension("before");
        copy_folder(&small, &aside)?;
        let size = format!("size={NORMAL_DISK_SIZE},mode=700");
        let mut mount = Command::new("mount");
        mount.args(["-t", "tmpfs", "-o", &size, "tmpfs"]);
        run_to_success(mount.arg(&small))?;
        copy_folder(&aside, &small)
    }

    /// Returns the data folder of the vault with the small disk.
    fn small(&self) -> PathBuf {
        self.running.root().join(SMALL).join("data")
    }

    /// Kills the named processes at the same time.
    pub(super) fn kill(&mut self, names: &[&str]) -> anyhow::Result<()> {
        // Signal all processes before waiting for the first.
        for name in names {
            // A process that has already exited needs no signal.
            if let Ok(process) = self.running.process(name) {
                signal("-KILL", process)?;
            }
        }
        for name in names {
            self.running.stage.kill(name).map_err(failed)?;
        }
        Ok(())
    }

    /// Restarts a process that was killed or has exited.
    pub(super) fn restart(&mut self, name: &str) -> anyhow::Result<()> {
        self.running.stage.start_one(name).map_err(failed)
    }

    /// Suspends a process until the returned `Pause` is dropped.
    pub(super) fn pause(&self, name: &str) -> anyhow::Result<Pause> {
        self.running.pause(name)
    }

    /// Delays every disk sync of a vault by `delay`.
    pub(super) async fn slow_disk(&self, name: &str, delay: Duration) -> anyhow::Result<SlowDisk> {
        let process = self.running.process(name)?.to_string();
        let inject = format!("inject=fdatasync:delay_enter={}", delay.as_micros());
        let mut strace = Command::new("strace");
        strace.args(["-f", "-qq", "-o", "/dev/null", "-e", "trace=fdatasync"]);
        strace.args(["-e", &inject, "-p", &process]);
        strace.stdin(Stdio::null()).stderr(Stdio::null());

        let slow = SlowDisk {
            tracer: strace.spawn().context("apt-get install strace")?,
        };
        let status = format!("/proc/{process}/status");
        let look = || async {
            let status = std::fs::read_to_string(&status)?;
            Ok((!status.contains("TracerPid:\t0\n")).then_some(()))
        };
        eventually("strace at work", ATTACH_TIMEOUT, look).await?;

        Ok(slow)
    }

    /// Shrinks the small disk to little more than its used size, so that writes fail.
    pub(super) fn fill_disk(&self) -> anyhow::Result<()> {
        // The kernel refuses a size below the used one, so the vault must not write in between.
        let _pause = self.pause(SMALL)?;
        let small = self.small();
        let used = Command::new("df")
            .args(["--block-size=1K", "--output=used"])
            .arg(&small)
            .output()?;
        let used = String::from_utf8(used.stdout)?
            .lines()
            .last()
            .context("df prints a number")?
            .trim()
            .to_owned();
        self.resize(&format!("{}k", used.parse::<u64>()? + 64))
    }

    /// Restores the small disk's full size.
    pub(super) fn enlarge_disk(&self) -> anyhow::Result<()> {
        self.resize(NORMAL_DISK_SIZE)
    }

    fn resize(&self, size: &str) -> anyhow::Result<()> {
        let mut mount = Command::new("mount");
        run_to_success(
            mount
                .args(["-o", &format!("remount,size={size}")])
                .arg(self.small()),
        )
    }

    /// Sets the offset of a vault's clock from the real time, in seconds. It may be negative.
    pub(super) fn set_clock(&self, name: &str, ahead: i64) -> anyhow::Result<()> {
        self.clocks.get(name).context("a member")?.ahead(ahead)
    }

    /// Returns the network between the vaults' machines.
    pub(super) fn network(&self) -> &Network {
        &self.network
    }

    /// Returns whether a service's health port currently answers `path` with status 200.
    pub(super) async fn answers(&self, name: &str, path: &str) -> anyhow::Result<bool> {
        let service = self
            .running
            .stage
            .layout
            .service_of(name)
            .context("a service")?;
        let host = match name.strip_prefix("vault-") {
            Some(number) => network::host(number.parse()?),
            None => "127.0.0.1".to_owned(),
        };
        let address = format!("{host}:{}", service.health);
        let asked = tokio::time::timeout(Duration::from_secs(2), get_at(&address, path)).await;
        Ok(matches!(asked, Ok(Ok((200, _)))))
    }

    /// Waits until a service is ready.
    pub(super) async fn ready(&self, name: &str) -> anyhow::Result<()> {
        self.says_yes(name, "/readyz").await
    }

    async fn says_yes(&self, name: &str, path: &str) -> anyhow::Result<()> {
        let look = || async { Ok(self.answers(name, path).await?.then_some(())) };
        eventually(&format!("{name} at {path}"), READY, look).await
    }
}

/// Writes a wrapper script that starts each vault in its own network namespace, each of `MEMBERS`
/// also with its own clock, and all other services unchanged.
fn program(
    folder: &Path,
    binary: &str,
    network: &Network,
) -> anyhow::Result<(String, BTreeMap<&'static str, Clock>)> {
    let mut clocks = BTreeMap::new();
    let mut cases = String::new();
    for (name, (number, _)) in MEMBERS.into_iter().zip(VAULTS) {
        let enter = network.enter(number);
        let clock = Clock::new(folder.join(format!("{name}.clock")))?;
        let environment = clock.environment();
        cases += &format!("*/{name}.toml) exec {enter} env {environment} {binary} \"$@\" ;;\n");
        clocks.insert(name, clock);
    }

    for (number, _) in &VAULTS[MEMBERS.len()..] {
        let enter = network.enter(*number);
        cases += &format!("*/vault-{number}.toml) exec {enter} {binary} \"$@\" ;;\n");
    }

    // A service is started as `VERB --config FILE ..`, so `$3` is its configuration file.
    let path = folder.join("process");
    let text = format!("#!/bin/sh\ncase \"$3\" in\n{cases}esac\nexec {binary} \"$@\"\n");
    write_script(&path, &text)?;
    Ok((path.display().to_string(), clocks))
}

/// Returns the names of all services of a development cluster, in the order in which they are
/// started.
fn services() -> Vec<String> {
    let numbered = |role: &str, count: u8| {
        (1..=count)
            .map(move |number| format!("{role}-{number}"))
            .collect::<Vec<_>>()
    };
    let vaults = numbered("vault", VAULTS.len() as u8);
    let members = usual_committee().members();
    let approvers = [numbered("workflow", members), numbered("legal", members)].concat();
    [vaults, approvers, vec!["edge-1".to_owned()]].concat()
}

fn run_to_success(command: &mut Command) -> anyhow::Result<()> {
    let ran = command.output().with_context(|| format!("{command:?}"))?;
    let said = String::from_utf8_lossy(&ran.stderr);
    ensure!(ran.status.success(), "{command:?}: {said}");
    Ok(())
}
