//! The Python scripts in docs/vectors agree about logs and receipts, and notice changes to them.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, ensure};
use bailiwick_cli::commands::log::mirror::policy_of;
use bailiwick_disclosure::TrustFile;
use bailiwick_tests::failed;
use bailiwick_tests::scripts::second_opinion;

use super::vectors::{files, vectors};

/// The second implementation, in Python's standard library, over a log's folder.
pub(crate) fn second_implementation(
    folder: &Path,
    policy: &Path,
) -> anyhow::Result<(bool, String)> {
    second_opinion("check_log.py", [folder, policy])
}

/// A receipt that the first release made, by a script that knows docs/cryptography.md and the log's policy; and no changed
/// digit of it passes.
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
    let (receipt, policy) = (
        folder.path().join("receipt-1"),
        folder.path().join("policy"),
    );
    std::fs::write(&policy, policy_of(trust).map_err(failed)?)?;
    let (holds, said) = second_opinion("check_receipt.py", [&receipt, &policy])?;
    ensure!(
        holds && said.contains("workflow 1 (workflow-1) releases 2 records"),
        "{said}"
    );
    // Our own program begins with its verdict.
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
    // A name in the checkpoint may be spoilt: enough others have cosigned.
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

/// Any changed byte of any file is noticed by the second implementation, too.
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
        // One of three cosignatures may be spoilt: two are enough, and all but one of five hold.
        let spare = name.ends_with("checkpoint") && said.contains("4 signatures");
        ensure!(!holds || spare, "byte {at} of {}: {said}", name.display());
        let is_verdict = said.starts_with("not ") && !said.contains("Traceback");
        ensure!(holds || is_verdict, "{said}");
    }
    Ok(())
}
