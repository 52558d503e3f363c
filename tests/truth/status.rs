//! Checks that `status --check` fails only for what the test has done to the cluster.

use anyhow::{Context, Result, ensure};

use crate::cluster::{Cluster, wait_for};
use crate::world::Place;

/// Waits until `status` has no problem except that each of the `exhausted` jurisdictions has
/// endings over its budget. After a start or a repair, the services need some seconds for that.
pub(crate) fn check(cluster: &Cluster, exhausted: &[Place]) -> Result<()> {
    let mut problems = Vec::new();

    wait_for(|| {
        let output = cluster.run("operator-1", "status --check")?;
        let status = output.documents().pop().context(output.stderr)?;
        problems = serde_json::from_value::<Vec<String>>(status["problems"].clone())?;
        ensure!(
            output.is_success == problems.is_empty(),
            "the exit code does not fit the problems"
        );

        let is_about =
            |problem: &String, code: &Place| problem.contains("endings") && problem.contains(code);
        let are_expected = problems
            .iter()
            .all(|problem| exhausted.iter().any(|code| is_about(problem, code)));
        Ok(are_expected.then_some(()))
    })
    .with_context(|| format!("`status --check` reports {problems:#?}"))
}
