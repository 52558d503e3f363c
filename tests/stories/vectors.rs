//! Tests that the Python scripts in docs/vectors recompute the committed test vectors, and refuse
//! changed ones. Each crate's own tests check that its code produces the same vectors.

use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use bailiwick_tests::joiner::copy_folder;
use bailiwick_tests::pages::repository;
use bailiwick_tests::scripts::second_opinion;
use serde_json::Value;

fn vectors(name: &str) -> PathBuf {
    repository().join("docs/vectors").join(name)
}

/// Checks that a script accepts a file of vectors, and that it refuses the file when the last digit
/// of any of these values is changed.
fn compares(script: &str, file: &str, pointers: &[&str]) -> anyhow::Result<()> {
    let (holds, said) = second_opinion(script, [&vectors(file)])?;
    ensure!(holds, "{said}");
    let committed: Value = serde_json::from_slice(&std::fs::read(vectors(file))?)?;
    let copy = tempfile::NamedTempFile::new()?;
    for pointer in pointers {
        let mut changed = committed.clone();
        let value = changed.pointer_mut(pointer).context("a value")?;
        let text = value.as_str().context("hexadecimal digits")?;
        let last = if text.ends_with('0') { '1' } else { '0' };
        *value = format!("{}{last}", &text[..text.len() - 1]).into();
        std::fs::write(copy.path(), changed.to_string())?;
        let (holds, _) = second_opinion(script, [copy.path()])?;
        ensure!(!holds, "{pointer} was not compared");
    }
    Ok(())
}

#[test]
fn second_implementation_agrees_about_the_construction() -> anyhow::Result<()> {
    let pointers = [
        "/blocks/1/records/2/ciphertext",
        "/blocks/1/records/0/values/4",
        "/session/keys/3/commitment",
        "/session/signature",
        "/certificate/kids/1",
        "/selection/root",
        "/partials/2/body",
    ];
    compares("check.py", "suite1.json", &pointers)
}

#[test]
fn second_implementation_agrees_about_time() -> anyhow::Result<()> {
    let pointers = [
        "/resupply/id",
        "/resupply/update",
        "/resupply/signatures/2/signature",
        "/resupply/info",
        "/resupply/plaintext",
        "/resupply/signature",
        "/erasure/intent",
        "/erasure/attestation_signature",
        "/hold/id",
        "/hold/decisions/1/decision",
        "/hold/capsules/2/hash",
        "/hold/capsules/0/sealed",
        "/hold/statement/signature",
        "/document/digest",
        "/document/info",
    ];
    compares("check_time.py", "keys_and_time.json", &pointers)
}

#[test]
fn second_implementation_agrees_about_passkeys() -> anyhow::Result<()> {
    compares("check_passkey.py", "passkey.json", &["/decision/approval"])
}

#[test]
fn second_implementation_agrees_about_reports() -> anyhow::Result<()> {
    let check = |folder: &Path| second_opinion("check_report.py", [folder, &folder.join("policy")]);
    for name in ["report", "report-8ef5708"] {
        let (holds, said) = check(&vectors(name))?;
        ensure!(holds && said.contains("1 logs"), "{said}");

        let folder = tempfile::tempdir()?;
        let copy = folder.path().join(name);
        copy_folder(&vectors(name), &copy)?;
        let path = copy.join("short.csv");
        let right = std::fs::read_to_string(&path)?;
        std::fs::write(&path, format!("{}7\n", right.trim_end()))?;
        let (holds, said) = check(&copy)?;
        ensure!(!holds && said.contains("short.csv says"), "{said}");
    }
    Ok(())
}
