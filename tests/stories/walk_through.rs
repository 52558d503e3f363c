//! Tests the process of docs/reference/legal-process.md, from an authority's order to the user's
//! notice, by running deploy/local/orders.sh on a development cluster with the program that was
//! just built. The same cluster then runs a day's work of the response team, and the checks that
//! outsiders can make of it.

use bailiwick_tests::pages;

mod arrivals;
mod day;
mod detours;
mod evidence;
mod lead;
mod numbers;
mod restored;
mod retraction;
mod search;
mod silence;
mod team;
mod users;

#[tokio::test(flavor = "multi_thread")]
async fn an_order_goes_the_way_that_the_script_shows() -> anyhow::Result<()> {
    bailiwick_tests::reporting::avoid_end_of_quarter().await;
    let binary = env!("CARGO_BIN_EXE_bailiwick-process");
    let cluster = day::start(binary).await?;
    let folder = [("DEV", cluster.root().display().to_string())];
    tokio::task::block_in_place(|| pages::run("deploy/local/orders.sh", binary, &folder))?;
    day::of_a_team(&cluster).await?;
    evidence::holds_for_outsiders(&cluster).await?;
    Box::pin(silence::of_the_us(&cluster, binary)).await?;
    Box::pin(detours::of_a_team(&cluster)).await?;

    // These come last, because later answers would mention the retractions.
    Box::pin(retraction::ends_with_the_true_answer(&cluster)).await?;
    Box::pin(detours::of_a_retraction(&cluster)).await
}
