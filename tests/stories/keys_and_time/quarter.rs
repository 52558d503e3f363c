//! Tests the end of a quarter on a real cluster. The audit log gets the quarter's totals, and the
//! published report can be reproduced from those alone, also by an independent implementation.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{AUDITOR, RECIPIENT};
use bailiwick_tests::{PATIENCE, Size, eventually, failed};
use bailiwick_types::Quarter;
use serde_json::Value;

use super::{A_DAY, FRANCE, Story, outlast_a_quarter};

/// A quorum of reviewers from each committee.
const APPROVING: [&str; 4] = ["anna", "ben", "dora", "emil"];

/// Enters two orders about the same subject. One is answered, and the other stays open.
fn two_cases(story: &Story) -> anyhow::Result<()> {
    story.put("alice", "192.0.2.7")?;
    let window = [story.ago(60), story.ago(1)];
    let answered = story.request("alice", &window, "answered")?;
    story.request("alice", &window, "open")?;
    story.approve(&answered, &APPROVING)?;

    // Records that were only printed open again, and only a file completes their delivery.
    let opened = story.open(&answered, "60")?;
    opened.map_err(|failure| anyhow::anyhow!("not opened: {failure}"))?;
    let file = story
        .cluster
        .root()
        .join("answer.ndjson")
        .display()
        .to_string();
    story.done(RECIPIENT, &["disclose", "open", &answered, "--out", &file])?;
    let shown = story.done(AUDITOR, &["request", "show", &answered])?;
    ensure!(shown["state"] == "delivered", "{shown}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_quarter_that_is_over_is_reported_without_its_cases() -> anyhow::Result<()> {
    let story = Story::prepared(Size::Europe, 200, outlast_a_quarter).await?;
    two_cases(&story)?;
    let quarter = Quarter::of(story.clocks.now());
    let folder = tempfile::tempdir()?;
    let report = folder.path().join("report");
    let policy = folder.path().join("policy");
    let out = report.display().to_string();
    let build = [
        "report",
        "build",
        "--period",
        &quarter.to_string(),
        "--out",
        &out,
    ]
    .map(str::to_owned);

    let build = || {
        let build: Vec<&str> = build.iter().map(String::as_str).collect();
        story.ask(AUDITOR, &[&build[..], &["--jurisdiction", FRANCE]].concat())
    };
    let early = build()?;
    ensure!(
        early.as_ref().is_err_and(|why| why.contains("not over")),
        "{early:?}"
    );

    let operator = story.cluster.stage.operator().map_err(failed)?;
    story
        .pass(&operator, quarter.next().begin().plus(A_DAY))
        .await?;
    eventually("the totals of the quarter", PATIENCE, || async {
        let built = build()?;
        Ok(built.is_ok().then_some(()))
    })
    .await?;

    let short = std::fs::read_to_string(report.join("short.csv"))?;
    let row = short
        .lines()
        .find(|line| line.contains("France"))
        .with_context(|| format!("a row of France in {short}"))?;
    ensure!(row.ends_with(",1,1"), "one request, one person: {row}");

    let openings = std::fs::read_to_string(report.join("openings/FR.jsonl"))?;
    ensure!(
        !openings.contains("case-step"),
        "single cases are not published"
    );

    let trust = story
        .cluster
        .root()
        .join("trust.toml")
        .display()
        .to_string();
    let verify = ["report", "verify", &out, "--trust", &trust, "--partial"];
    let verified = story.run(&verify)?;
    ensure!(verified.is_ok(), "{verified:?}");

    let said = story.run(&["log", "policy", FRANCE, "--trust", &trust])?;
    let Ok(Value::String(text)) = said else {
        anyhow::bail!("no policy: {said:?}");
    };
    std::fs::write(&policy, text)?;

    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/vectors/check_report.py");
    let counted = Command::new("python3")
        .arg(script)
        .args([&report, &policy])
        .output()?;
    let said = String::from_utf8_lossy(&counted.stdout).into_owned();
    ensure!(
        counted.status.success() && said.contains("1 logs"),
        "{said}"
    );
    Ok(())
}
