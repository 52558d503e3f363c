//! Starts `bailiwick dev` as a user does, and reads the start page's address from its output.

use std::path::Path;
use std::time::Duration;

use anyhow::Context;
use bailiwick_devcluster::create::create;
use bailiwick_devcluster::layout::Layout;
use bailiwick_devcluster::people::NEW_COURTS_ENTRY;
use tempfile::TempDir;

use crate::{Group, KEEP, ending, eventually, free_ports};

/// The timeout for the cluster's fourteen processes to generate keys and elect leaders.
const START: Duration = Duration::from_mins(5);

/// A development cluster in a temporary folder. Dropping it stops the cluster and removes the
/// folder.
pub struct Development {
    /// The cluster's folder.
    pub layout: Layout,
    /// The URL of the start page, as `bailiwick dev` printed it.
    pub address: String,
    _processes: Group,
    folder: TempDir,
}

impl Development {
    /// Starts a development cluster, and waits until all its services are ready. `binary` is the
    /// test package's own program (`env!("CARGO_BIN_EXE_bailiwick-process")`).
    ///
    /// # Errors
    /// Fails with the cluster's output if it does not come up.
    pub async fn start(binary: &str) -> anyhow::Result<Self> {
        Self::start_with(binary, &[]).await
    }

    /// Works like [`Self::start`], with further environment variables for all processes.
    ///
    /// # Errors
    /// As [`Self::start`].
    pub async fn start_with(binary: &str, variables: &[(&str, &str)]) -> anyhow::Result<Self> {
        Self::start_with_options(binary, &[], variables).await
    }

    /// Works like [`Self::start_with`], with further options for `bailiwick dev`.
    ///
    /// # Errors
    /// As [`Self::start`].
    pub async fn start_with_options(
        binary: &str,
        options: &[&str],
        variables: &[(&str, &str)],
    ) -> anyhow::Result<Self> {
        Self::start_in_folder(binary, options, variables, |_, _| Ok(())).await
    }

    /// Works like [`Self::start`], but lets `change` edit the cluster's files before anything runs.
    ///
    /// # Errors
    /// As [`Self::start`].
    pub async fn start_changed(
        binary: &str,
        change: fn(&Path) -> anyhow::Result<()>,
    ) -> anyhow::Result<Self> {
        let prepare =
            |data: &Path, port| change(create(data, port, bailiwick_client::now())?.root());
        Self::start_in_folder(binary, &[], &[], prepare).await
    }

    /// Returns the commands that `bailiwick dev` has printed for a newcomer.
    ///
    /// # Errors
    /// Fails if it does not finish its greeting.
    pub async fn printed_commands(&self) -> anyhow::Result<String> {
        let log = self.folder.path().join("said");
        let said = eventually("the greeting", START, || async {
            let said = std::fs::read_to_string(&log)?;
            Ok(said.contains("Ctrl-C stops the cluster").then_some(said))
        })
        .await?;

        let commands: Vec<&str> = said.lines().filter(|line| line.starts_with("  ")).collect();
        Ok(commands.join("\n"))
    }

    async fn start_in_folder(
        binary: &str,
        options: &[&str],
        variables: &[(&str, &str)],
        prepare: impl FnOnce(&Path, u16) -> anyhow::Result<()>,
    ) -> anyhow::Result<Self> {
        let mut folder = tempfile::tempdir()?;
        folder.disable_cleanup(std::env::var_os(KEEP).is_some());
        let data = folder.path().join("dev");
        let log = folder.path().join("said");
        let port = free_ports()?;
        prepare(&data, port)?;

        let mut command = ending(binary);
        command
            .args(["dev", "--port", &port.to_string(), "--data"])
            .arg(&data)
            .args(options)
            .envs(variables.iter().copied())
            .env_remove("BAILIWICK_PROFILE");

        let processes = Group::start(command, &log)?;
        let said = || std::fs::read_to_string(&log);
        eventually("a development cluster", START, || async {
            let is_ready = said()?.contains("all services are ready");
            Ok(is_ready.then_some(()))
        })
        .await
        .with_context(|| said().unwrap_or_default())?;

        let address = said()?
            .split_whitespace()
            .find(|word| word.starts_with("http://localhost:"))
            .context("an address to open")?
            .to_owned();

        Ok(Self {
            address,
            layout: Layout::open(&data)?.context("a cluster's folder")?,
            _processes: processes,
            folder,
        })
    }

    /// Adds the new court to the register of each approver and of the desk, while they run. The
    /// vaults have had its entry from the start, because logging it now would take a day.
    ///
    /// # Errors
    /// Fails if a register cannot be read or written.
    pub fn register_new_court(&self) -> anyhow::Result<()> {
        let own_copies = self
            .layout
            .services()
            .into_iter()
            .map(|service| service.config.with_file_name("register.toml"))
            .filter(|file| file.exists());
        for file in own_copies.chain([self.layout.root().join("register.toml")]) {
            let text = std::fs::read_to_string(&file)? + NEW_COURTS_ENTRY;
            bailiwick_daemon::files::replace(&file, text.as_bytes())?;
        }
        Ok(())
    }
}
