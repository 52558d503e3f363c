//! Follows the margin of keys through the loss of an approver's disk and its replacement, in a
//! jurisdiction that logs nothing while the successor waits.

use anyhow::ensure;
use bailiwick_devcluster::layout::OPERATOR;
use bailiwick_tests::{eventually, failed};

use super::people::{LOST, lose_a_machine};
use super::{ENDS, Story};

/// Waits until `status` shows this margin of the workflow committee, and this state of [`LOST`].
async fn shows(story: &Story, margin: i64, state: &str) -> anyhow::Result<()> {
    let awaited = format!("a margin of {margin} and the state {state}");
    eventually(&awaited, ENDS, || async {
        let Ok(status) = story.ask(OPERATOR, &["status"])? else {
            return Ok(None);
        };
        let france = &status["system"]["jurisdictions"][0];
        let shown = &france["key_margins"][0];
        let mut members = france["members"].as_array().into_iter().flatten();
        let has_state = members.any(|member| member["name"] == LOST && member["state"] == state);
        Ok((has_state && shown["least"] == margin && shown["most"] == margin).then_some(()))
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_replacement_restores_the_margin_and_it_needs_no_order() -> anyhow::Result<()> {
    let mut story = Story::begin(3).await?;
    story.put("old", "192.0.2.7")?;
    shows(&story, 1, "ready").await?;

    story.cluster.stage.kill(LOST).map_err(failed)?;
    std::fs::remove_dir_all(story.data(LOST))?;
    story.cluster.stage.start_one(LOST).map_err(failed)?;
    shows(&story, 0, "lacks-keys").await?;
    story.certify()?;
    story.cluster.ready(LOST).await?;
    shows(&story, 0, "lacks-keys").await?;
    ensure!(story.ask(OPERATOR, &["status", "--check"])?.is_err());

    lose_a_machine(&mut story).await?;
    story.cluster.stage.start_one(LOST).map_err(failed)?;
    story.cluster.ready(LOST).await?;
    story.seal_anew()?;
    shows(&story, 0, "awaits-keys").await?;

    // Unlike `Story::pass`, this adds no leaf to the log.
    story.clocks.forward(25)?;
    shows(&story, 1, "ready").await
}
