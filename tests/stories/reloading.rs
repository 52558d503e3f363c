//! Changes a running cluster by handing out bundles, and restarts no service.
//! `reloading/changes.sh` has the steps and the checks.

#[test]
fn services_follow_signed_trust_files_and_revocation_lists() -> anyhow::Result<()> {
    let script = "tests/stories/reloading/changes.sh";
    bailiwick_tests::pages::run(script, env!("CARGO_BIN_EXE_bailiwick-process"), &[])
}
