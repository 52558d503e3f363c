//! Tests that a clerk's comment survives the loss of the desk's data, by the commands of the guides
//! to the desk's backup.

use std::path::Path;
use std::process::Output;

use anyhow::{Context, ensure};
use bailiwick_desk::DeskBackup;
use bailiwick_devcluster::ceremony::wait_ready;
use bailiwick_devcluster::console::clerk;
use bailiwick_devcluster::layout::{CLERK, COLLEAGUE, CONSOLE_SOCKET, Service};
use bailiwick_service::backup_key::BackupKey;
use bailiwick_tests::pages::{commands, page};
use bailiwick_tests::socket::call_as;
use bailiwick_tests::{Group, PATIENCE, ending, eventually, failed};
use serde_json::{Value, json};

use super::story;

const BINARY: &str = env!("CARGO_BIN_EXE_bailiwick-process");
const COMMENT: &str = "<b>Müller</b> is away.\nCall after two.";

/// Returns the commands of a guide, with the paths of this test's desk.
fn guide(name: &str, desk: &Service) -> anyhow::Result<Vec<String>> {
    let script = commands(&page(name)?)
        .replace("/mnt/backups/bailiwick-desk", "backup")
        .replace("/etc/bailiwick/desk.toml", &desk.config.to_string_lossy());
    let lines = script.lines().filter(|line| !line.is_empty());
    Ok(lines.map(str::to_owned).collect())
}

/// Runs a guide's command in `folder`.
fn run(folder: &Path, line: &str) -> anyhow::Result<Output> {
    let mut command = ending(BINARY);
    command.current_dir(folder).args(["--output", "json"]);
    Ok(command.args(line.split(' ').skip(1)).output()?)
}

/// Works like [`run`] for a command that must succeed, and returns its fields.
fn done(folder: &Path, line: &str) -> anyhow::Result<Value> {
    let ran = run(folder, line)?;
    ensure!(ran.status.success(), "{line}: {ran:?}");
    Ok(serde_json::from_slice(&ran.stdout)?)
}

/// Sets one value in the desk's configuration.
fn configure(desk: &Service, name: &str, value: Value) -> anyhow::Result<()> {
    let mut config: toml::Table = toml::from_str(&std::fs::read_to_string(&desk.config)?)?;
    config.insert(name.to_owned(), toml::Value::try_from(value)?);
    Ok(std::fs::write(&desk.config, toml::to_string(&config)?)?)
}

async fn start(desk: &Service, log: &Path) -> anyhow::Result<Group> {
    let mut command = ending(BINARY);
    command.args(["desk", "--config"]).arg(&desk.config);
    let process = Group::start(command, log)?;
    wait_ready("the desk", desk.health, "/readyz")
        .await
        .map_err(failed)?;
    Ok(process)
}

async fn call(desk: &Service, person: &str, line: &str, body: &str) -> anyhow::Result<Value> {
    let socket = desk.config.with_file_name(CONSOLE_SOCKET);
    let (status, reply) = call_as(&socket, person, line, body).await?;
    ensure!(status == 200, "{line}: {status} {reply}");
    Ok(serde_json::from_str(&reply)?)
}

/// Uploads a file, and returns the path of its case.
async fn upload(desk: &Service, base64: &str) -> anyhow::Result<String> {
    let new = json!({"title": "an order", "files": [base64]}).to_string();
    let added = call(desk, CLERK, "POST /v1/arrivals", &new).await?;
    let arrival = added["arrival"].as_str().context("an id")?;
    Ok(format!("/v1/arrivals/{arrival}"))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_comment_is_restored_from_the_backup() -> anyhow::Result<()> {
    story(async |cluster| {
        let folder = tempfile::tempdir()?;
        let [backup, key, writer, log] = ["backup", "desk-backup.key", "desk-backup.writer", "log"]
            .map(|name| folder.path().join(name));
        std::fs::create_dir(&backup)?;

        let desk = clerk::desk(&cluster.stage.layout)?;
        let mut steps = guide("docs/operators/back-up-a-desk.md", &desk)?;
        steps.extend(guide("docs/operators/desk-backup.md", &desk)?);
        let [make_key, rehearse, restore] = &steps[..] else {
            anyhow::bail!("the guides have other commands: {steps:?}");
        };

        done(folder.path(), make_key)?;
        let section = json!({"key": writer, "folder": backup, "every_seconds": 1});
        configure(&desk, "backup", section)?;
        configure(&desk, "data", json!(folder.path().join("lost")))?;

        let process = start(&desk, &log).await?;
        let case = upload(&desk, "Zmlyc3Q=").await?;
        let comment = json!({"text": COMMENT}).to_string();
        call(&desk, CLERK, &format!("POST {case}/comments"), &comment).await?;

        // A backup with the next case was written after the comment.
        upload(&desk, "c2Vjb25k").await?;
        eventually("both cases in the backup", PATIENCE, || async {
            let now = bailiwick_client::now();
            let copy = DeskBackup::open(&backup, BackupKey::read(&key)?, None, now)?;
            Ok((copy.arrivals() == 2).then_some(()))
        })
        .await?;

        drop(process);
        let rehearsed = done(folder.path(), rehearse)?;
        ensure!(rehearsed["arrivals"] == "2", "{rehearsed}");

        // The command takes only the copy of the given day, and does not fall back on another.
        let day = &rehearsed["taken at"].as_str().context("a time")?[..10];
        let on_day =
            "bailiwick operator restore-desk backup --backup-key desk-backup.key --dry-run";
        ensure!(done(folder.path(), &format!("{on_day} --day {day}"))? == rehearsed);
        for other in ["2020-01-01", "2999-01-01"] {
            let refused = run(folder.path(), &format!("{on_day} --day {other}"))?;
            let said = String::from_utf8(refused.stderr)?;
            ensure!(said.contains(&format!("has no copy of {other}")), "{said}");
        }

        configure(&desk, "data", json!(folder.path().join("restored")))?;
        let restored = done(folder.path(), restore)?;
        ensure!(restored["restored"] == "2", "{restored}");

        let _process = start(&desk, &log).await?;
        let shown = call(&desk, COLLEAGUE, &format!("GET {case}/messages"), "").await?;
        let comment = &shown["comments"][0];
        ensure!(
            comment["text"] == COMMENT && comment["by"] == CLERK,
            "{shown}"
        );
        Ok(())
    })
    .await
}
