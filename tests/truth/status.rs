//! Compares `status --check` with what the test has done to the cluster.

use anyhow::{Context, Result, ensure};

use crate::cluster::{Cluster, wait_for};

/// Waits until `status --check` passes. After a start or a repair, that takes some seconds.
pub(crate) fn require_no_problem(cluster: &Cluster) -> Result<()> {
    wait_until(cluster, |problems| problems.is_empty())
}

/// Waits until `status --check` fails, and names each of these services.
pub(crate) fn require_problems_with(cluster: &Cluster, services: &[&str]) -> Result<()> {
    wait_until(cluster, |problems| {
        let text = problems.join("\n");
        services.iter().all(|service| text.contains(service))
    })
}

fn wait_until(cluster: &Cluster, are_expected: impl Fn(&[String]) -> bool) -> Result<()> {
    let mut problems: Vec<String> = Vec::new();

    wait_for(|| {
        let output = cluster.run("operator-1", "status --check")?;
        let status = output.documents().pop().context(output.stderr)?;
        problems = serde_json::from_value(status["problems"].clone())?;
        ensure!(
            output.is_success == problems.is_empty(),
            "the exit code does not fit the problems"
        );
        Ok(are_expected(&problems).then_some(()))
    })
    .with_context(|| format!("`status --check` reports {problems:#?}"))
}
