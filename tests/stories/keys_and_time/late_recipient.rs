//! Tests a recipient who fetches a disclosure two days after the release. The vaults have discarded
//! the partials by then, so the approvers must release them again.

use std::time::Duration;

use anyhow::ensure;
use bailiwick_tests::{eventually, failed};
use bailiwick_types::RequestState;

use super::{DAY, ENDS, Story};

/// A quorum of reviewers from each committee.
const APPROVING: [&str; 4] = ["anna", "ben", "dora", "emil"];
/// The approver for which the first of those reviewers decides.
const RESTARTED: &str = "workflow-1";

#[tokio::test(flavor = "multi_thread")]
async fn an_answer_waits_for_a_recipient_who_comes_late() -> anyhow::Result<()> {
    let mut story = Story::begin(30).await?;
    story.put("early", "192.0.2.7")?;
    let from = story.ago(60);
    let to = story.ago(1);
    let request = story.request_for("72", "early", [&from, &to], "early")?;
    story.approve(&request, &APPROVING)?;

    let id = request.parse()?;
    eventually("the release", ENDS, || async {
        let state = story.cluster.view(id).await?.state;
        Ok((state == RequestState::Disclosed).then_some(()))
    })
    .await?;

    let operator = story.cluster.stage.operator().map_err(failed)?;
    let later = story.clocks.now().plus(Duration::from_secs(2 * DAY));
    story.pass(&operator, later).await?;

    // A restarted approver releases again by itself. Its partial must not keep the others from
    // being asked.
    story.restart(&[RESTARTED]).await?;
    eventually("the restarted member's release", ENDS, || async {
        let scrape = story.cluster.scrape(RESTARTED).await?;
        let released = scrape.value("bailiwick_approver_records_released_total", &[]);
        Ok(released.filter(|records| *records > 0.0))
    })
    .await?;

    let opened = story
        .open(&request, "60")?
        .map_err(anyhow::Error::msg)?
        .to_string();
    ensure!(opened.contains("192.0.2.7"), "{opened}");
    Ok(())
}
