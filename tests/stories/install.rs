//! Follows docs/install.md on separate hosts, from nothing to an opened disclosure, and then
//! through its changes. It then destroys all vaults under load, and follows the manual to restore
//! them from a real S3 server. `install/follow.py` runs those pages' commands and makes the checks.
//! `install/incidents.py` then follows the runbooks and recovery guides on the restored cluster.

use std::process::Command;

use anyhow::{Context, ensure};
use bailiwick_tests::namespace::{is_isolated, run_isolated};
use bailiwick_tests::pages::repository;

#[test]
fn two_organisations_set_up_and_change_a_cluster_by_the_guide() -> anyhow::Result<()> {
    run_script("incidents.py")
}

#[test]
fn reviewers_with_only_passkeys_enrol_before_the_first_bundle_and_approve() -> anyhow::Result<()> {
    run_script("passkeys.py")
}

#[test]
fn after_a_lost_quorum_a_new_cluster_answers_and_admits_the_loss() -> anyhow::Result<()> {
    run_script("lost_quorum.py")
}

fn run_script(name: &str) -> anyhow::Result<()> {
    if !is_isolated() {
        return run_isolated();
    }
    let folder = tempfile::tempdir()?;
    let status = Command::new("python3")
        .arg("-B")
        .arg(repository().join("tests/stories/install").join(name))
        .arg(env!("CARGO_BIN_EXE_bailiwick-process"))
        .arg(folder.path())
        .status()
        .context("run python3 (apt-get install python3)")?;
    ensure!(status.success(), "the guides could not be followed");
    Ok(())
}
