//! Adds a vault to a running test cluster, with its own TLS certificate and an empty disk. Also has
//! helpers that run the command line as an operator.

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_daemon::config::{LogFormat, LogSection};
use bailiwick_devcluster::ceremony::wait_ready;
use bailiwick_devcluster::layout::{OPERATOR, TRUST_DOMAIN};
use bailiwick_service::config::{RaftSection, Seed, VaultConfig};
use bailiwick_transport::TlsFiles;
use bailiwick_types::{NodeId, PeerRole};

use crate::{Running, failed};

/// The offset of the additional vaults' ports from the cluster's first port. Lower offsets belong
/// to the layout.
const FIRST_PORT: u16 = 60;

/// An additional vault that is not part of the layout. Its process is killed on drop.
pub struct Joiner {
    /// The vault's node id.
    pub id: u64,
    /// The vault's name.
    pub name: String,
    /// The address on which the vault listens.
    pub address: String,
    health: u16,
    config: PathBuf,
    binary: String,
    process: Option<Child>,
}

impl Drop for Joiner {
    fn drop(&mut self) {
        self.kill();
    }
}

impl Joiner {
    /// Issues a certificate and writes a configuration, without starting the vault. `id` must be
    /// from 7 to 11.
    ///
    /// # Errors
    /// Fails if the folder cannot be written.
    pub fn new(cluster: &Running, binary: &str, id: u64, region: &str) -> anyhow::Result<Self> {
        let port = cluster.stage.layout.ports().base() + FIRST_PORT + 2 * (id as u16 - 7);
        Self::at(cluster, binary, id, region, port)
    }

    /// Works like [`Joiner::new`], but reuses the ports of the stopped vault `gone`, as if on the
    /// same machine.
    ///
    /// # Errors
    /// Fails if the folder cannot be written.
    pub fn on_machine_of(
        gone: &Self,
        cluster: &Running,
        id: u64,
        region: &str,
    ) -> anyhow::Result<Self> {
        Self::at(cluster, &gone.binary, id, region, gone.health - 1)
    }

    fn at(
        cluster: &Running,
        binary: &str,
        id: u64,
        region: &str,
        port: u16,
    ) -> anyhow::Result<Self> {
        let name = format!("vault-{id}");
        let authority = cluster.root().join("second-authority");
        let role = PeerRole::Vault;
        cluster
            .authority
            .issue(role, Some(&region.parse()?), &name.parse()?)?;

        let address = format!("127.0.0.1:{port}");
        let seed = Seed {
            id: NodeId(id),
            name: name.parse()?,
            region: region.parse()?,
            address: address.clone(),
        };

        let known = cluster.root().join("vault-1/vault-1.toml");
        let known = VaultConfig::load(&known).context("another vault's configuration")?;
        let mut seeds = known.seeds;
        seeds.push(seed.clone());

        let folder = cluster.root().join(&name);
        let config = VaultConfig {
            node: seed.id,
            name: seed.name,
            region: seed.region,
            trust_domain: TRUST_DOMAIN.parse()?,
            data: folder.join("data"),
            listen: address.clone(),
            health: format!("127.0.0.1:{}", port + 1),
            cache_mib: known.cache_mib,
            cache_mib_per_group: known.cache_mib_per_group,
            max_group_records: known.max_group_records,
            tls: TlsFiles {
                certificate: authority.join(format!("{name}.pem")),
                key: authority.join(format!("{name}.key")),
                ..known.tls
            },
            seeds,
            raft: RaftSection::default(),
            backup: None,
            snapshots: None,
            public: None,
            witnesses: Vec::new(),
            log: LogSection {
                filter: "info".to_owned(),
                format: LogFormat::Text,
            },
        };

        std::fs::create_dir_all(&folder)?;
        let path = folder.join(format!("{name}.toml"));
        std::fs::write(&path, toml::to_string(&config)?)?;
        Ok(Self {
            id,
            name,
            address,
            health: port + 1,
            config: path,
            binary: binary.to_owned(),
            process: None,
        })
    }

    /// Moves the stopped vault to the ports of vault 11, as if its disk were in another machine.
    ///
    /// # Errors
    /// Fails if its configuration cannot be rewritten.
    pub fn move_away(&mut self, cluster: &Running) -> anyhow::Result<()> {
        let port = cluster.stage.layout.ports().base() + FIRST_PORT + 8;
        let address = format!("127.0.0.1:{port}");
        let config = std::fs::read_to_string(&self.config)?
            .replace(&self.address, &address)
            .replace(&format!(":{}\"", self.health), &format!(":{}\"", port + 1));
        std::fs::write(&self.config, config)?;

        self.address = address;
        self.health = port + 1;
        Ok(())
    }

    /// Returns the port of the vault's health checks and metrics.
    pub fn health(&self) -> u16 {
        self.health
    }

    /// Returns the vault's data folder.
    pub fn data(&self) -> PathBuf {
        self.config.with_file_name("data")
    }

    /// Returns the path of the vault's log file.
    pub fn log(&self) -> PathBuf {
        self.config.with_extension("log")
    }

    /// Starts the vault's process.
    ///
    /// # Errors
    /// Fails if the process cannot be started.
    pub fn start(&mut self) -> anyhow::Result<()> {
        let log = self.config.with_extension("log");
        let output = std::fs::File::options()
            .create(true)
            .append(true)
            .open(log)?;
        let process = Command::new(&self.binary)
            .args(["vault", "--exit-with-parent", "--config"])
            .arg(&self.config)
            .stdin(Stdio::piped())
            .stdout(output.try_clone()?)
            .stderr(output)
            .spawn()
            .context("start a vault node")?;
        self.process = Some(process);
        Ok(())
    }

    /// Returns the vault's process id.
    ///
    /// # Errors
    /// Fails if the vault is not running.
    pub fn process(&self) -> anyhow::Result<u32> {
        let process = self.process.as_ref().context("a running process")?;
        Ok(process.id())
    }

    /// Waits until the vault reports that it is ready.
    ///
    /// # Errors
    /// Fails if that takes more than a minute.
    pub async fn ready(&self) -> anyhow::Result<()> {
        wait_ready(&self.name, self.health, "/readyz")
            .await
            .map_err(failed)
    }

    /// Kills the vault's process.
    pub fn kill(&mut self) {
        if let Some(mut process) = self.process.take() {
            // The process may have exited already.
            let _ = process.kill();
            let _ = process.wait();
        }
    }

    /// Waits until the process fails by itself, and returns its log.
    ///
    /// # Errors
    /// Fails if the process does not exit within `patience`, or exits successfully.
    pub async fn ends(&mut self, patience: Duration) -> anyhow::Result<String> {
        let mut process = self.process.take().context("a running process")?;
        let until = Instant::now() + patience;
        loop {
            if let Some(status) = process.try_wait()? {
                ensure!(!status.success(), "it ended well");
                return Ok(std::fs::read_to_string(self.config.with_extension("log"))?);
            }
            if Instant::now() >= until {
                let _ = process.kill();
                let _ = process.wait();
                anyhow::bail!("it still runs");
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }
}

/// Runs a `bailiwick` command as the operator with JSON output, on a blocking thread.
///
/// # Errors
/// Fails if the program cannot be run.
pub async fn operate(cluster: &Running, binary: &str, verb: &[&str]) -> anyhow::Result<Output> {
    run_as(cluster, binary, OPERATOR, verb).await
}

async fn run_as(
    cluster: &Running,
    binary: &str,
    who: &str,
    verb: &[&str],
) -> anyhow::Result<Output> {
    let mut command = Command::new(binary);
    command
        .arg("--profile")
        .arg(cluster.stage.layout.profile(who))
        .args(["--output", "json"])
        .args(verb)
        .stdin(Stdio::null());
    tokio::task::spawn_blocking(move || command.output())
        .await?
        .context("run the program")
}

/// Runs a command as the operator, expects it to succeed, and returns its JSON output.
///
/// # Errors
/// Fails with the command's error output if it does not succeed.
pub async fn operated(
    cluster: &Running,
    binary: &str,
    verb: &[&str],
) -> anyhow::Result<serde_json::Value> {
    done_as(cluster, binary, OPERATOR, verb).await
}

/// Runs a command with the profile of `who`, expects it to succeed, and returns its JSON output.
///
/// # Errors
/// Fails in the same cases as [`operated`].
pub async fn done_as(
    cluster: &Running,
    binary: &str,
    who: &str,
    verb: &[&str],
) -> anyhow::Result<serde_json::Value> {
    let ran = run_as(cluster, binary, who, verb).await?;
    let said = String::from_utf8_lossy(&ran.stderr);
    ensure!(ran.status.success(), "{who} {verb:?}: {said}");
    serde_json::from_slice(&ran.stdout).with_context(|| format!("{verb:?} prints JSON: {said}"))
}

/// Runs a command as the operator, expects it to be refused, and returns its error output.
///
/// # Errors
/// Fails if the command succeeds, or fails in another way.
pub async fn refused(cluster: &Running, binary: &str, verb: &[&str]) -> anyhow::Result<String> {
    let ran = operate(cluster, binary, verb).await?;
    let said = String::from_utf8_lossy(&ran.stderr).into_owned();
    ensure!(ran.status.code() == Some(1), "{verb:?} is refused: {said}");
    Ok(said)
}

/// Copies a folder recursively.
///
/// # Errors
/// Returns the operating system's error.
pub fn copy_folder(from: &Path, to: &Path) -> anyhow::Result<()> {
    std::fs::create_dir_all(to)?;
    for entry in std::fs::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            copy_folder(&entry.path(), &target)?;
        } else {
            std::fs::copy(entry.path(), target)?;
        }
    }
    Ok(())
}
