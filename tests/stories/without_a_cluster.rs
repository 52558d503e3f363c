//! Runs the commands that work only on files, as a user types them.

use std::path::Path;
use std::process::{Command, Output};

use anyhow::{Context, ensure};
use bailiwick_daemon::access::{Access, AccessLog};
use bailiwick_daemon::files::write_secret;
use bailiwick_keyholder::wrapping::{MasterSource, Wrapping};
use bailiwick_tests::pages::page;
use serde_json::{Value, json};
use tempfile::TempDir;

/// A folder in which commands run. It also stands for systemd's folder of credentials.
struct Folder(TempDir);

impl Folder {
    fn new() -> anyhow::Result<Self> {
        Ok(Self(tempfile::tempdir()?))
    }

    fn path(&self) -> &Path {
        self.0.path()
    }

    fn write(&self, name: &str, text: &str) -> anyhow::Result<()> {
        Ok(std::fs::write(self.path().join(name), text)?)
    }

    fn run(&self, line: &str) -> anyhow::Result<Output> {
        let ran = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"))
            .current_dir(self.path())
            .env("CREDENTIALS_DIRECTORY", self.path())
            .args(line.split(' '))
            .output()?;
        Ok(ran)
    }

    /// Returns the output of a command that must succeed.
    fn text(&self, line: &str) -> anyhow::Result<String> {
        let ran = self.run(line)?;
        ensure!(ran.status.success(), "{line}: {ran:?}");
        Ok(String::from_utf8(ran.stdout)?)
    }

    fn json(&self, line: &str) -> anyhow::Result<Value> {
        Ok(serde_json::from_str(
            &self.text(&format!("{line} --output json"))?,
        )?)
    }

    fn fails(&self, line: &str, why: &str) -> anyhow::Result<()> {
        let ran = self.run(line)?;
        let said = String::from_utf8(ran.stderr)?;
        ensure!(
            !ran.status.success() && said.contains(why),
            "{line}: {said}"
        );
        Ok(())
    }
}

#[test]
fn an_author_formats_a_draft_and_sees_what_it_changes() -> anyhow::Result<()> {
    let folder = Folder::new()?;
    let policy = page("config/policies/EU.toml")?;
    let draft = policy.replace("\"R12\", ", "");
    folder.write("EU.toml", &policy)?;
    folder.write("draft.toml", &draft.replace("\nversion = ", "\nversion="))?;
    folder.write("past.json", &page("config/policies/past-requests.json")?)?;

    folder.fails("policy fmt draft.toml --check", "policy fmt --write")?;
    folder.text("policy fmt draft.toml --write")?;
    ensure!(std::fs::read_to_string(folder.path().join("draft.toml"))? == draft);

    let differences = folder.json("policy diff EU.toml draft.toml")?;
    ensure!(
        differences[0]["field"] == "rules" && differences[1].is_null(),
        "{differences}"
    );
    for (file, has_rule) in [("EU.toml", true), ("draft.toml", false)] {
        let shown = folder.text(&format!("policy show {file}"))?;
        ensure!(shown.contains("R11, R12") == has_rule, "{shown}");
    }

    let tested = folder.json("policy test EU.toml --requests past.json")?;
    ensure!(
        tested == json!({"requests": "8", "as expected": "all"}),
        "{tested}"
    );
    folder.fails(
        "policy test draft.toml --requests past.json",
        "8 of 8 requests",
    )?;

    let simulate = "policy simulate --current EU.toml --requests past.json";
    ensure!(folder.json(&format!("{simulate} --draft EU.toml"))? == json!([]));
    let changed = folder.json(&format!("{simulate} --draft draft.toml"))?;
    let expected = json!({
        "request": "eu-identified", "current": "review", "draft": "deny",
        "why": "the policy does not enable rule R12",
    });
    ensure!(changed[0] == expected, "{changed}");
    Ok(())
}

#[test]
fn a_file_is_checked_as_the_kind_that_is_given() -> anyhow::Result<()> {
    let folder = Folder::new()?;
    folder.write("FR.toml", &page("config/policies/FR.toml")?)?;
    ensure!(folder.json("config check FR.toml")?["kind"] == "policy");
    folder.fails(
        "config check FR.toml --kind vault",
        "not a valid vault configuration",
    )
}

#[test]
fn bash_completes_a_subcommand() -> anyhow::Result<()> {
    let folder = Folder::new()?;
    folder.write("completions", &folder.text("completions bash")?)?;

    let press_tab = "source ./completions; COMP_WORDS=(bailiwick operator unfr); COMP_CWORD=2; \
                     _bailiwick bailiwick unfr operator; echo ${COMPREPLY[@]}";
    let mut bash = Command::new("bash");
    let ran = bash
        .current_dir(folder.path())
        .args(["-c", press_tab])
        .output()?;
    ensure!(ran.stdout == b"unfreeze\n", "{ran:?}");
    Ok(())
}

#[test]
fn an_auditor_selects_accesses_and_notices_a_shortened_log() -> anyhow::Result<()> {
    let folder = Folder::new()?;
    let log = AccessLog::new(folder.path().join("log"));
    for (person, object) in [
        ("ada", "FR/de0123"),
        ("ben", "FR/de0123"),
        ("ada", "DE/ab4567"),
    ] {
        log.record(Access::new(person, "clerk", "read-order", object))?;
    }

    for (options, expected) in [
        ("--person ada", vec!["ada FR/de0123", "ada DE/ab4567"]),
        ("--request DE01", vec!["ada FR/de0123", "ben FR/de0123"]),
        (
            "--person ben --from 2020-01-01T00:00:00Z",
            vec!["ben FR/de0123"],
        ),
        ("--from 2999-01-01T00:00:00Z", vec![]),
    ] {
        let shown = folder.text(&format!("log access log {options}"))?;
        let rows = shown.lines().map(|line| {
            let columns = Vec::from_iter(line.split_whitespace());
            format!("{} {}", columns[1], columns[4])
        });
        ensure!(rows.eq(expected), "{options}: {shown}");
    }

    // The auditor keeps the digest that this audit prints, for the next one.
    let said = String::from_utf8(folder.run("log access log")?.stderr)?;
    let digest = said.split_whitespace().last().context("a digest")?;
    let next_audit = format!("log access log --contains {digest}");
    folder.text(&next_audit)?;

    for file in bailiwick_tests::files(&folder.path().join("log"))? {
        let text = std::fs::read_to_string(&file)?;
        std::fs::write(file, String::from_iter(text.split_inclusive('\n').take(2)))?;
    }
    folder.text("log access log")?;
    folder.fails(&next_audit, "no entry has the digest")
}

#[test]
fn a_master_key_gives_way_to_a_passphrase_and_then_to_a_credential() -> anyhow::Result<()> {
    let folder = Folder::new()?;
    let [data, old, passphrase, credential] =
        ["data", "old.key", "passphrase", "master"].map(|name| folder.path().join(name));
    std::fs::create_dir(&data)?;
    write_secret(&old, &[1; 32])?;
    write_secret(&passphrase, &[2; 32])?;
    write_secret(&credential, &[3; 32])?;

    let old = MasterSource::KeyFile(old);
    let passphrase = MasterSource::PassphraseFile(passphrase);
    Wrapping::open(&data, &old, &mut rand::rng())?;
    let opens = |source| Wrapping::reopen(&data, source).is_ok();

    let sample = page("config/approver-workflow.toml")?.replace("/var/lib/bailiwick\"", "data\"");
    let configure = |key: &str| {
        folder.write(
            "approver.toml",
            &sample.replace("credential = \"wrapping-key\"", key),
        )
    };
    let wrap = "key wrap --data data --from-config approver.toml --yes";

    configure("key-file = \"old.key\"")?;
    folder.text(&format!("{wrap} --passphrase-file passphrase --dry-run"))?;
    ensure!(opens(&old));
    folder.text(&format!("{wrap} --passphrase-file passphrase"))?;
    ensure!(opens(&passphrase) && !opens(&old));

    configure("passphrase-file = \"passphrase\"")?;
    folder.text(&format!("{wrap} --credential master"))?;
    ensure!(!opens(&passphrase));

    // Without --from-config, the command only checks that the given key is the folder's.
    let check = "key wrap --data data --credential master";
    folder.text(check)?;
    std::fs::remove_file(&credential)?;
    write_secret(&credential, &[4; 32])?;
    folder.fails(check, "wrapped with another")
}
