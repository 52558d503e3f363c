//! Starts an intake desk for a running test cluster.

use std::process::{Child, Command, Stdio};

use bailiwick_devcluster::ceremony::wait_ready;
use bailiwick_devcluster::layout::INTAKE;

use crate::{Running, failed};

/// An intake desk's process, which is killed on drop.
pub struct DeskProcess(Child);

impl Drop for DeskProcess {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Starts the intake desk that is configured in the cluster's folder, and waits until it is ready.
/// `binary` is the same as for `cluster`.
///
/// # Errors
/// Fails if the desk does not come up.
pub async fn start_desk(cluster: &Running, binary: &str) -> anyhow::Result<DeskProcess> {
    let config = cluster.root().join(INTAKE).join(format!("{INTAKE}.toml"));
    let log = std::fs::File::create(cluster.root().join("logs/desk.log"))?;
    let child = Command::new(binary)
        .args(["desk", "--exit-with-parent", "--config"])
        .arg(config)
        .stdin(Stdio::piped())
        .stdout(log.try_clone()?)
        .stderr(log)
        .spawn()?;
    let process = DeskProcess(child);
    let health = cluster.stage.layout.ports().desk_health();
    wait_ready("the desk", health, "/readyz")
        .await
        .map_err(failed)?;
    Ok(process)
}
