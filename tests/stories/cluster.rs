//! Tests of operating a cluster of real processes. Vaults join, drain, are replaced and leave while
//! records arrive. Leaders are killed or suspended, jurisdictions are frozen, and disks are lost
//! and restored. Data must never end up in a region that its jurisdiction does not allow.

mod administration;
mod backup;
pub(crate) mod desk;
mod direct_calls;
mod earlier_state;
#[cfg(feature = "tools")]
mod edge_clock;
mod failover;
mod followed;
mod freeze;
mod freeze_import;
mod full_group;
mod keyless;
mod members;
mod mixed;
#[cfg(feature = "tools")]
mod new_origin;
mod placement;
mod quorum;
mod restore_import;
#[cfg(feature = "tools")]
mod retire;
mod rolling;
#[cfg(feature = "tools")]
mod wrong_clocks;

use bailiwick_tests::Running;
use bailiwick_tests::joiner::{operate, operated};

/// Runs a line of `bailiwick`'s arguments as the operator, and returns its JSON output.
async fn done(cluster: &Running, line: &str) -> anyhow::Result<serde_json::Value> {
    operated(cluster, binary(), &Vec::from_iter(line.split(' '))).await
}

/// Checks that such a line fails, and that its error contains `why`.
async fn fails(cluster: &Running, line: &str, why: &str) -> anyhow::Result<()> {
    let ran = operate(cluster, binary(), &Vec::from_iter(line.split(' '))).await?;
    let said = String::from_utf8(ran.stderr)?;
    anyhow::ensure!(
        !ran.status.success() && said.contains(why),
        "{line}: {said}"
    );
    Ok(())
}

/// Returns the path of the test package's own program.
fn binary() -> &'static str {
    env!("CARGO_BIN_EXE_bailiwick-process")
}
