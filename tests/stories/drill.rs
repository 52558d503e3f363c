//! Runs `bailiwick operator drill` on a real cluster. The first drill goes from order to receipt.
//! In the second, too few approvers of one committee are running, and the drill must report its
//! failure clearly.
#![allow(clippy::print_stdout, reason = "the figure is for a reader")]

use std::path::Path;
use std::process::{Command, Output, Stdio};

use anyhow::{Context, ensure};
use bailiwick_client::auditor::read_log;
use bailiwick_devcluster::layout::{AUDITOR, BACKEND, INTAKE, RECIPIENT};
use bailiwick_devcluster::people::officer;
use bailiwick_devcluster::policies::DRILLED;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::ticket::DRILL;
use bailiwick_tests::{Running, Size, cluster_of, failed};

const BINARY: &str = env!("CARGO_BIN_EXE_bailiwick-process");
/// The name of the drill's metrics file, which is next to the plan.
const METRICS: &str = "drill.prom";
const OK: &str = "bailiwick_drill_ok";
const QUORUM: &str = "bailiwick_drill_quorum_seconds";
const SUCCESS: &str = "bailiwick_drill_last_success_timestamp_seconds";

/// Writes a drill plan in which two reviewers of each committee approve automatically.
fn plan(root: &Path, seconds: u32) -> anyhow::Result<()> {
    let officer = officer(DRILL);
    let plan = format!(
        r#"jurisdiction = "{DRILLED}"
backend = "profiles/{BACKEND}.toml"
intake = "profiles/{INTAKE}.toml"
recipient = "profiles/{RECIPIENT}.toml"
reviewers = ["profiles/anna.toml", "profiles/ben.toml", "profiles/dora.toml", "profiles/emil.toml"]
officer = "{officer}"
officer_key = "keys/{officer}.key"
deadline_seconds = {seconds}
metrics = "{METRICS}"
"#
    );
    Ok(std::fs::write(root.join("drill.toml"), plan)?)
}

fn drill(root: &Path, more: &[&str]) -> anyhow::Result<Output> {
    Command::new(BINARY)
        .args(["--output", "json", "operator", "drill", "--plan"])
        .arg(root.join("drill.toml"))
        .args(more)
        .stdin(Stdio::null())
        .output()
        .context("run the drill")
}

/// Returns a metric's value from the drill's metrics file, if it is present.
fn metric(root: &Path, name: &str) -> anyhow::Result<Option<f64>> {
    let text = std::fs::read_to_string(root.join(METRICS))?;
    let start = format!("{name}{{jurisdiction=\"{DRILLED}\"}} ");
    Ok(text
        .lines()
        .find_map(|line| line.strip_prefix(&start))
        .map(str::parse)
        .transpose()?)
}

/// Checks that the order's leaf in the audit log marks it as a drill.
async fn is_marked(cluster: &Running) -> anyhow::Result<()> {
    let trust = cluster.trust(AUDITOR)?;
    let reach = cluster.stage.cluster(AUDITOR).map_err(failed)?;
    let log = read_log(&reach, &trust, DRILLED.parse()?, 0).await?;
    let orders = log
        .leaves
        .iter()
        .filter_map(|(_, leaf)| match &leaf.content {
            LeafContent::Order(order) => Some(order.ticket.instrument.as_str()),
            _ => None,
        });
    ensure!(orders.eq([DRILL]), "the order's leaf has the mark");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drill_goes_from_order_to_receipt_and_a_failed_one_is_loud() -> anyhow::Result<()> {
    let mut cluster = cluster_of(Size::Europe, BINARY, |_| Ok(())).await?;
    let root = cluster.root().to_owned();
    plan(&root, 60)?;

    let dry = drill(&root, &["--dry-run"])?;
    ensure!(
        dry.status.success() && !root.join(METRICS).exists(),
        "{dry:?}"
    );

    let good = drill(&root, &[])?;
    ensure!(good.status.success(), "{good:?}");
    ensure!(metric(&root, OK)? == Some(1.0));

    let seconds = metric(&root, QUORUM)?.context("a time to quorum")?;
    ensure!(seconds > 0.0 && seconds < 60.0, "{seconds}");
    println!("time to quorum in a drill: {seconds:.3} s");

    let success = metric(&root, SUCCESS)?;
    ensure!(success.is_some());
    is_marked(&cluster).await?;

    for member in ["workflow-2", "workflow-3"] {
        cluster.stage.stop(member).map_err(failed)?;
    }

    plan(&root, 8)?;
    let bad = drill(&root, &[])?;
    ensure!(!bad.status.success(), "one of three opens nothing: {bad:?}");
    ensure!(metric(&root, OK)? == Some(0.0));
    ensure!(metric(&root, QUORUM)?.is_none());
    ensure!(metric(&root, SUCCESS)? == success, "the last success stays");
    Ok(())
}
