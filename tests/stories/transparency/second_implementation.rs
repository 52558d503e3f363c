//! Tests that the Python scripts in docs/vectors accept valid logs and receipts, and detect changes
//! to them.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, ensure};
use bailiwick_commands::log::mirror::policy_of;
use bailiwick_release_checks::TrustFile;
use bailiwick_tests::failed;
use bailiwick_tests::scripts::second_opinion;

use super::vectors::{files, vectors};

/// Runs the second implementation, which uses only Python's standard library, on a log's folder.
pub(crate) fn second_implementation(
    folder: &Path,
    policy: &Path,
) -> anyhow::Result<(bool, String)> {
    second_opinion("check_log.py", [folder, policy])
}

/// A script based only on docs/explanation/cryptography.md and the log policy verifies a receipt
/// from the first release. It refuses the receipt if a digit is changed.
#[test]
fn second_implementation_agrees_about_receipts() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let fixture = Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures/released/8ef5708.tar.xz");
    let unpacked = Command::new("tar")
        .args(["-xJf", &fixture.display().to_string(), "-C"])
        .arg(folder.path())
        .args(["receipt-1", "dev/trust.toml", "dev/register.toml"])
        .status()?;
    ensure!(unpacked.success(), "tar: {unpacked}");

    let trust = std::fs::read_to_string(folder.path().join("dev/trust.toml"))?;
    let trust = TrustFile::parse(&trust)?;
    let trust = trust.jurisdiction("FR".parse()?).context("France")?;
    let receipt = folder.path().join("receipt-1");
    let policy = folder.path().join("policy");
    std::fs::write(&policy, policy_of(trust).map_err(failed)?)?;

    let (holds, said) = second_opinion("check_receipt.py", [&receipt, &policy])?;
    ensure!(
        holds && said.contains("workflow 1 (workflow-1) releases 2 records"),
        "{said}"
    );

    // Bailiwick's own output starts with its verdict.
    let verified = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"))
        .args([
            "receipt",
            "verify",
            "receipt-1",
            "--trust",
            "dev/trust.toml",
        ])
        .current_dir(folder.path())
        .env_remove("BAILIWICK_PROFILE")
        .output()?;

    let said = String::from_utf8_lossy(&verified.stdout);
    let verdict = said.split_whitespace().take(3);
    ensure!(verdict.eq(["state", "valid", "proves"]), "{verified:?}");
    ensure!(said.contains("both committees"), "{said}");

    let text = std::fs::read_to_string(&receipt)?;

    // Leave the checkpoint alone: a damaged signer's name there is harmless, because enough others
    // have cosigned.
    let (leaves, _) = text.split_once("\"checkpoint\"").context("a checkpoint")?;
    let digits: Vec<usize> = leaves.match_indices("a").map(|(at, _)| at).collect();
    for at in digits.iter().step_by(digits.len() / 12) {
        let spoilt = format!("{}b{}", &text[..*at], &text[at + 1..]);
        std::fs::write(&receipt, spoilt)?;
        let (holds, said) = second_opinion("check_receipt.py", [&receipt, &policy])?;
        ensure!(!holds, "digit {at}: {said}");
    }

    Ok(())
}

/// The second implementation also detects a changed byte in any file of a log.
#[test]
fn second_implementation_agrees_about_logs() -> anyhow::Result<()> {
    let committed = vectors().join("log");
    let policy = committed.join("policy");
    let (holds, said) = second_implementation(&committed, &policy)?;
    ensure!(holds && said.contains("300 leaves, 3 tiles"), "{said}");

    let all = files(&committed, &committed)?;
    for (name, bytes) in all.iter().filter(|(name, _)| !name.ends_with("policy")) {
        let folder = tempfile::tempdir()?;
        for (name, bytes) in &all {
            let path = folder.path().join(name);
            std::fs::create_dir_all(path.parent().context("a folder")?)?;
            std::fs::write(path, bytes)?;
        }

        let mut spoilt = bytes.clone();
        let at = rand::random_range(0..spoilt.len());
        spoilt[at] ^= 1;
        std::fs::write(folder.path().join(name), spoilt)?;

        let (holds, said) = second_implementation(folder.path(), &policy)?;

        // One of the three cosignatures may be damaged. Two are enough, and four of the five
        // signatures remain valid.
        let spare = name.ends_with("checkpoint") && said.contains("4 signatures");
        ensure!(!holds || spare, "byte {at} of {}: {said}", name.display());

        let is_verdict = said.starts_with("not ") && !said.contains("Traceback");
        ensure!(holds || is_verdict, "{said}");
    }

    Ok(())
}
