//! Runs scenarios with very large amounts of data on a cluster of real processes on this machine.
//!
//! ```text
//! cargo run --release -p bailiwick-benches -F programs --example large -- account
//! cargo run --release -p bailiwick-benches -F programs --example large -- disclosure [RECORDS]
//! cargo run --release -p bailiwick-benches -F programs --example large -- retention [RECORDS]
//! cargo run --release -p bailiwick-benches -F programs --example large -- replica [RECORDS]
//! cargo run --release -p bailiwick-benches -F programs --example large -- slow-replica [RECORDS]
//! ```
//! `account` stores a million records of one account and one day, and then discloses, holds and
//! erases them. It moves the clocks with a library that `bash .ci/tools` unpacks.
//!
//! `disclosure` measures the processor time per disclosed record, with 50,000 records in full
//! blocks, 10,000 in a block each, and 10,000 among the records of other people.
//!
//! `retention` measures how fast two million due records are deleted.
//!
//! `replica` stores ten million records, compares the replicas and erases an account. It then loses
//! a replica and replaces it while new records arrive. It needs 14 GB in the temporary folder.
//! `slow-replica` also repeats the replacement with a machine that is ten times slower.
//!
//! The program exits with an error if a check fails or a step times out.
#![allow(clippy::print_stdout, reason = "a measurement prints its figures")]

mod account;
mod at_rest;
mod disclosure;
mod filling;
mod inflow;
mod orders;
mod replica;
mod retention;
mod slowed;

use std::ffi::OsString;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::Context;
use bailiwick_benches::measured::measured;
use bailiwick_tests::http::get;
use bailiwick_tests::scrape::Scrape;

const DAY: Duration = Duration::from_hours(24);

fn main() -> ExitCode {
    let arguments: Vec<OsString> = std::env::args_os().collect();
    let argument = |place: usize| arguments.get(place).and_then(|argument| argument.to_str());
    let records = |usual: u64| {
        let records = argument(2).map_or(Ok(usual), str::parse).ok();
        records
            .filter(|records| *records > 0)
            .context("how many records?")
    };

    match argument(1) {
        Some("account") => measured(account::measure()),
        Some("disclosure") => {
            measured(async { Box::pin(disclosure::measure(records(50_000)?)).await })
        }
        Some("retention") => {
            measured(async { Box::pin(retention::measure(records(2_000_000)?)).await })
        }
        Some(name @ ("replica" | "slow-replica")) => measured(async {
            Box::pin(replica::measure(
                records(10_000_000)?,
                name == "slow-replica",
            ))
            .await
        }),
        // The cluster's servers run as subcommands of this same executable.
        Some(_) => bailiwick_cli::main_with(arguments),
        None => measured(async {
            anyhow::bail!(
                "say what to measure: `account`, `disclosure`, `retention`, `replica` or `slow-replica`"
            )
        }),
    }
}

/// Returns the path of this executable as a string.
fn own_binary() -> anyhow::Result<String> {
    let binary = std::env::current_exe().context("find this program")?;
    let binary = binary.to_str().context("a path that is text")?;
    Ok(binary.to_owned())
}

/// Runs one step with a timeout, and prints how long it took.
async fn run_timed_step<T>(
    label: &str,
    timeout: Duration,
    work: impl Future<Output = anyhow::Result<T>>,
) -> anyhow::Result<T> {
    println!("{label} ..");
    let started_at = Instant::now();
    let outcome = tokio::time::timeout(timeout, Box::pin(work))
        .await
        .with_context(|| format!("{label}: more than {} s", timeout.as_secs()))?
        .with_context(|| label.to_owned())?;
    println!("{label}: {:.1} s", started_at.elapsed().as_secs_f64());
    Ok(outcome)
}

/// Returns the number of French records in the vault that serves metrics on the port `health`.
async fn stored_record_count(health: u16) -> anyhow::Result<u64> {
    let (_, text) = get(health, "/metrics").await?;
    let french = [("jurisdiction", "FR")];
    let records = Scrape::parse(&text)?.value("bailiwick_group_records", &french);
    Ok(records.context("a replica of the French group")? as u64)
}
