//! Measures how long one scheduled run of `key rotate` takes to prepare the next month's keys for
//! many jurisdictions. There is one key period per day, and each key certificate is signed by all
//! six approvers and logged.
//!
//! Three vaults and six approvers, each a process on this machine, serve jurisdictions that start
//! with keys for a week. The figure does not include setting them up.
//!
//! ```text
//! cargo run --release -p bailiwick-benches -F programs --example schedule [-- JURISDICTIONS]
//! ```
//! A run takes a few minutes. A missed goal is only printed, but a missing certificate fails the
//! run.
#![allow(clippy::print_stdout, reason = "a measurement prints its figures")]

use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context;
use bailiwick_benches::measured::measured_with;
use bailiwick_tests::schedule::next_month;

/// The number of jurisdictions for which the goal is stated.
const JURISDICTIONS: usize = 50;
/// The goal for the whole run on two cores.
const GOAL: Duration = Duration::from_mins(1);

fn main() -> ExitCode {
    measured_with(JURISDICTIONS, measure)
}

async fn measure(count: usize) -> anyhow::Result<()> {
    let binary = std::env::current_exe().context("find this program")?;
    let binary = binary.to_str().context("a path that is text")?;
    let took = next_month(binary, count).await?;
    println!(
        "{count} jurisdictions, the next month's keys made, signed and logged in one run: {:.1} s \
         (at most {} s for {JURISDICTIONS} are wanted); each verified under a cosigned checkpoint after {:.1} s",
        took.logged.as_secs_f64(),
        GOAL.as_secs(),
        took.verified.as_secs_f64(),
    );
    Ok(())
}
