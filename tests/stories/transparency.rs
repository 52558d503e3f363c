//! Truth that outsiders can check, on real processes: the published logs, their mirrors and witnesses, and the
//! numbers that are published about them.

use bailiwick_tests::Running;
use bailiwick_tests::shared::Shared;

mod forks;
mod growth;
mod mirrors;
#[cfg(feature = "tools")]
mod other_client;
#[cfg(feature = "tools")]
mod publication;
mod releases;
#[cfg(feature = "tools")]
mod report;
#[cfg(feature = "tools")]
mod second_implementation;
mod vectors;
#[cfg(feature = "tools")]
mod witnesses;

/// The stories that need no cluster of their own take turns with this one.
static CLUSTER: Shared = Shared::new();
/// Just enough of both committees.
const BOTH_QUORUMS: [&str; 4] = ["anna", "ben", "dora", "emil"];

async fn story(tell: impl AsyncFnOnce(&mut Running) -> anyhow::Result<()>) -> anyhow::Result<()> {
    CLUSTER
        .story(env!("CARGO_BIN_EXE_bailiwick-process"), tell)
        .await
}
