//! A development cluster whose vaults can be hurt from outside, each by itself: its process, disk, clock and network.

use std::collections::BTreeMap;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_cli::dev::ceremony::hold;
use bailiwick_cli::dev::layout::{VAULTS, usual_committee};
use bailiwick_cli::dev::stage::Stage;
use bailiwick_tests::clocks::Clock;
use bailiwick_tests::http::get_at;
use bailiwick_tests::joiner::copy_folder;
use bailiwick_tests::{Pause, Running, blank_cluster_of, eventually, failed, signal};

use super::network::{self, Network};

/// The vaults that hold the jurisdictions which are written to.
pub(super) const MEMBERS: [&str; 3] = ["vault-1", "vault-2", "vault-3"];
/// The vault whose disk is small.
pub(super) const SMALL: &str = "vault-3";
/// How large it is while it is not full. What is not used of it costs no memory.
const ROOMY: &str = "2g";
/// How long a process may take until it is ready, on a machine that does other things.
const READY: Duration = Duration::from_secs(90);
/// How long `strace` may take to begin.
const NOTICED: Duration = Duration::from_secs(10);
const LOOK: Duration = Duration::from_millis(50);

/// The cluster. It is split in two, so that people go on while machines are hurt.
pub(super) struct Machines {
    running: Running,
    network: Network,
    clocks: BTreeMap<&'static str, Clock>,
    _control: tempfile::TempDir,
}

impl Drop for Machines {
    fn drop(&mut self) {
        // Lazily: processes have files open on it. Without it the cluster's folder can be removed.
        let _ = Command::new("umount")
            .arg("--lazy")
            .arg(self.small())
            .status();
    }
}

/// A vault whose disk is late. It is fast again when this is dropped.
pub(super) struct SlowDisk {
    tracer: Child,
}

impl Drop for SlowDisk {
    fn drop(&mut self) {
        // Asked to end, it lets go of the process first. It may have ended with that.
        let _ = signal("-TERM", self.tracer.id());
        let _ = self.tracer.wait();
    }
}

impl Machines {
    /// Starts a cluster, and returns it with the people who use it. This process must be in namespaces of its own.
    ///
    /// # Errors
    /// When something is missing, or a process does not come up.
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
        let running = blank_cluster_of(usual_committee(), &program, &names, none).await?;
        let layout = running.stage.layout.clone();
        // A second view of the same folder, made while its ports are free.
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
        hold(&layout, &mut |_| {}).await.map_err(failed)?;
        for name in services() {
            machines.ready(&name).await?;
        }
        Ok((machines, people))
    }

    /// Puts a vault's data folder, with what is in it already, on a disk whose size can be changed.
    fn mount_small(&self) -> anyhow::Result<()> {
        let (small, aside) = (self.small(), self.small().with_extension("before"));
        copy_folder(&small, &aside)?;
        let size = format!("size={ROOMY},mode=700");
        let mut mount = Command::new("mount");
        mount.args(["-t", "tmpfs", "-o", &size, "tmpfs"]);
        done(mount.arg(&small))?;
        copy_folder(&aside, &small)
    }

    /// The data folder of the vault with the small disk.
    fn small(&self) -> PathBuf {
        self.running.root().join(SMALL).join("data")
    }

    /// Kills processes, all at the same time.
    pub(super) fn kill(&mut self, names: &[&str]) -> anyhow::Result<()> {
        // All of them get the signal before the first one is waited for.
        for name in names {
            // One that has ended by itself needs none.
            if let Ok(process) = self.running.process(name) {
                signal("-KILL", process)?;
            }
        }
        for name in names {
            self.running.stage.kill(name).map_err(failed)?;
        }
        Ok(())
    }

    /// Starts a process that was killed, or that has ended.
    pub(super) fn restart(&mut self, name: &str) -> anyhow::Result<()> {
        self.running.stage.start_one(name).map_err(failed)
    }

    /// Suspends a process until the pause is dropped.
    pub(super) fn pause(&self, name: &str) -> anyhow::Result<Pause> {
        self.running.pause(name)
    }

    /// Every sync of a vault's disk takes so much longer.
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
        eventually("strace at work", NOTICED, look).await?;
        Ok(slow)
    }

    /// Nothing more fits onto the small disk.
    pub(super) fn fill_disk(&self) -> anyhow::Result<()> {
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

    /// The small disk is large again.
    pub(super) fn enlarge_disk(&self) -> anyhow::Result<()> {
        self.resize(ROOMY)
    }

    fn resize(&self, size: &str) -> anyhow::Result<()> {
        let mut mount = Command::new("mount");
        done(
            mount
                .args(["-o", &format!("remount,size={size}")])
                .arg(self.small()),
        )
    }

    /// A vault's clock is so many seconds ahead of the true time, or behind it, at once.
    pub(super) fn set_clock(&self, name: &str, ahead: i64) -> anyhow::Result<()> {
        self.clocks.get(name).context("a member")?.ahead(ahead)
    }

    /// The network between the vaults' machines.
    pub(super) fn network(&self) -> &Network {
        &self.network
    }

    /// Whether a service answers at a path with 200 just now.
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

    /// Waits until a process has ended by itself.
    pub(super) async fn ends(&self, name: &str, patience: Duration) -> anyhow::Result<()> {
        let until = tokio::time::Instant::now() + patience;
        while self.answers(name, "/livez").await? {
            ensure!(tokio::time::Instant::now() < until, "{name} still lives");
            tokio::time::sleep(LOOK).await;
        }
        Ok(())
    }
}

/// Writes a program that starts every vault on its own machine and by its own clock, and anything else as it is.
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
    // A service is started as VERB --config FILE ..
    let path = folder.join("process");
    let text = format!("#!/bin/sh\ncase \"$3\" in\n{cases}esac\nexec {binary} \"$@\"\n");
    std::fs::write(&path, text)?;
    std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o700))?;
    Ok((path.display().to_string(), clocks))
}

/// All services of a development cluster, in the order in which they are started.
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

fn done(command: &mut Command) -> anyhow::Result<()> {
    let ran = command.output().with_context(|| format!("{command:?}"))?;
    let said = String::from_utf8_lossy(&ran.stderr);
    ensure!(ran.status.success(), "{command:?}: {said}");
    Ok(())
}
