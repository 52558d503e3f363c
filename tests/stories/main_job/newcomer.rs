//! Tests the start page's example on a whole cluster, without a browser. Its order goes straight to
//! review, and its answer opens once both committees have approved.

use anyhow::ensure;
use bailiwick_devcluster::console::example;
use bailiwick_tests::failed;
use bailiwick_types::RequestState;

use super::{decide, story};

#[tokio::test(flavor = "multi_thread")]
async fn the_example_order_is_reviewed_and_answered() -> anyhow::Result<()> {
    story(async |cluster| {
        let layout = &cluster.stage.layout;
        let view = example::enter(layout).await.map_err(failed)?;
        let is_in_review = view.state == RequestState::InReview;
        ensure!(is_in_review, "{}: {:?}", view.state, view.awaited);

        let early = example::open(layout, &view).await;
        ensure!(early.is_err(), "it opens without an approval");

        // One reviewer has already decided, as a newcomer would have.
        decide(cluster, "anna", "anna", "anna", &view).await??;
        let view = example::look(layout, &view).await.map_err(failed)?;
        example::approve(layout, &view).await.map_err(failed)?;

        let view = example::look(layout, &view).await.map_err(failed)?;
        let answer = example::open(layout, &view).await.map_err(failed)?;
        let values: Vec<&str> = answer.iter().map(|record| record.value.as_str()).collect();
        ensure!(values == [example::NUMBER], "{values:?}");
        Ok(())
    })
    .await
}
