//! Tests that reviewers can read the order that they decide on, each on their own approver's
//! machine while it runs. The order's text is printed there, but appears in no process's log.

use std::process::{Command, Stdio};

use anyhow::ensure;
use bailiwick_tests::{Running, eventually, files};
use bailiwick_types::RequestId;
use serde_json::{Value, json};

use super::people::{LABEL, PATIENCE, People};

/// One approver of each committee.
const MEMBERS: [&str; 2] = ["workflow-2", "legal-3"];
/// The number of rules. A policy with instruments evaluates all of them.
const RULES: usize = 30;

/// Runs the program with an approver's configuration, and returns its output.
async fn run_as_approver(
    people: &People<'_>,
    member: &str,
    arguments: &[&str],
) -> anyhow::Result<String> {
    let config = people.cluster.root().join(member);
    let mut command = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"));
    command
        .args(arguments)
        .arg("--config")
        .arg(config.join(format!("{member}.toml")))
        .args(["--jurisdiction", people.country.code])
        .stdin(Stdio::null());
    let ran = tokio::task::spawn_blocking(move || command.output()).await??;
    let said = String::from_utf8(ran.stderr)?;
    ensure!(ran.status.success() && said.is_empty(), "{member}: {said}");
    Ok(String::from_utf8(ran.stdout)?)
}

/// Checks that both committees' reviewers can read the offence, the account, and every rule's
/// finding.
pub(crate) async fn is_read(
    people: &People<'_>,
    request: RequestId,
    account: &str,
) -> anyhow::Result<()> {
    let id = request.to_string();
    for member in MEMBERS {
        // An approver that was not needed so far may be a few leaves behind, and still show an
        // objection that has been cleared.
        let read = eventually("the order on the member's machine", PATIENCE, || async {
            let json = ["--output", "json", "order", "read", &id];
            let read: Value = serde_json::from_str(&run_as_approver(people, member, &json).await?)?;
            let policy = &read["policies"][0];
            ensure!(policy["follows"] == "review", "{policy}");
            Ok(Some(read))
        })
        .await?;
        ensure!(read["order"]["offence"]["label"] == LABEL, "{read}");
        ensure!(read["accounts"] == json!([account]), "{read}");

        let rules = read["policies"][0]["rules"].as_array();
        ensure!(rules.is_some_and(|rules| rules.len() == RULES), "{read}");
    }

    let words = run_as_approver(people, MEMBERS[0], &["order", "read", &id]).await?;
    ensure!(words.contains(LABEL) && words.contains("R30"), "{words}");
    Ok(())
}

/// Checks that no process has written an order's text to its log.
pub(crate) fn is_in_no_log(cluster: &Running) -> anyhow::Result<()> {
    let logs = files(&cluster.root().join("logs"))?;
    ensure!(!logs.is_empty(), "processes have logs");
    for path in logs {
        let log = std::fs::read(&path)?;
        let found = log
            .windows(LABEL.len())
            .any(|part| part == LABEL.as_bytes());
        ensure!(!found, "{} has an order's words", path.display());
    }
    Ok(())
}
