//! Attacks on a real cluster over real TLS, with one module for each kind of attacker. The tests
//! take turns with one cluster, and each uses its own subjects.

use bailiwick_tests::Running;
use bailiwick_tests::shared::Shared;

mod certificates;
mod edges;
mod false_leader;
mod members;
mod recipients;
mod roles;
mod subjects;

static CLUSTER: Shared = Shared::new();
/// Exactly a quorum of reviewers from each committee.
const BOTH_QUORUMS: [&str; 4] = ["anna", "ben", "dora", "emil"];

async fn story(tell: impl AsyncFnOnce(&mut Running) -> anyhow::Result<()>) -> anyhow::Result<()> {
    CLUSTER
        .story(env!("CARGO_BIN_EXE_bailiwick-process"), tell)
        .await
}
