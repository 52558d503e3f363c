//! Follows docs/install.md on separate hosts, from nothing to an opened disclosure, and then through
//! its changes. It then destroys all vaults under load, and follows docs/backup.md to restore them
//! from a real S3 server. `install/follow.py` runs those pages' commands and makes the checks.
//! `install/incidents.py` then follows the runbooks and recovery guides on the restored cluster.
//!
//! `install/decade.py` replaces the people, keys and machines of the same cluster, with moved clocks.

use std::process::Command;

use anyhow::{Context, ensure};
use bailiwick_tests::namespace::{is_isolated, run_isolated};
use bailiwick_tests::pages::repository;

/// The environment variable that chooses another form of `decade.py`, with its options.
const DECADE: &str = "BAILIWICK_TESTS_DECADE";

/// Runs a script of the folder `install` in new namespaces.
fn run_script(script: &str, arguments: &str) -> anyhow::Result<()> {
    if !is_isolated() {
        return run_isolated();
    }
    let folder = tempfile::tempdir()?;
    let status = Command::new("python3")
        .arg("-B")
        .arg(repository().join("tests/stories/install").join(script))
        .arg(env!("CARGO_BIN_EXE_bailiwick-process"))
        .arg(folder.path())
        .args(arguments.split_whitespace())
        .status()
        .context("run python3 (apt-get install python3)")?;
    ensure!(status.success(), "{script} has failed");
    Ok(())
}

#[test]
fn two_organisations_set_up_and_change_a_cluster_by_the_guide() -> anyhow::Result<()> {
    run_script("incidents.py", "")
}

#[test]
fn the_first_days_number_opens_after_a_decade_of_replacements() -> anyhow::Result<()> {
    let form = std::env::var(DECADE).unwrap_or_else(|_| "short".to_owned());
    run_script("decade.py", &form)
}
