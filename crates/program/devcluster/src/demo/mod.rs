//! `bailiwick demo`: stores and discloses records end to end on real processes, and prints each
//! step on a timeline. Every step is checked, and a deviation ends the run with the expected and
//! the actual result.
//!
//! The cluster comes from the `stage` module. Here, `people` has the records, `mailed` an
//! e-mailed order, `orders` two refused ones, `story` the sequence and the technical steps,
//! `report` the final transparency report, and `timeline` the output.

pub mod liar;
mod mailed;
mod orders;
mod people;
mod report;
mod story;
mod timeline;

use std::path::PathBuf;

use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::runtime;
use clap::Args;

use crate::stage::Stage;
use timeline::Timeline;

/// `bailiwick demo`.
#[derive(Clone, Debug, Args)]
pub struct DemoOptions {
    /// The folder for the cluster, which is kept; defaults to a temporary one.
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// Keep the temporary folder.
    #[arg(long)]
    pub keep: bool,
    /// The first port; the cluster uses this and the 59 after it, on loopback.
    #[arg(long, default_value_t = 7600, value_parser = clap::value_parser!(u16).range(1024..=65_000))]
    pub port: u16,
    /// How many records to store.
    #[arg(long, default_value_t = 12_000, value_parser = clap::value_parser!(u32).range(10_000..=1_000_000))]
    pub records: u32,
    /// The folder for the transparency report; defaults to a new temporary one.
    #[arg(long, value_name = "FOLDER")]
    pub report: Option<PathBuf>,
}

/// Runs `bailiwick demo`.
///
/// # Errors
/// Returns a [`Failure`] if the cluster cannot be set up, or a step fails.
pub fn run(options: &DemoOptions) -> Result<(), Failure> {
    let mut timeline = Timeline::start();
    let binary = std::env::current_exe()
        .map_err(|error| anyhow::anyhow!("cannot find this binary: {error}"))?;
    let mut stage = Stage::build(options.data.clone(), options.port, options.keep, binary)?;
    let told = runtime::block_on(async {
        tokio::select! {
            told = run_story(&mut stage, &mut timeline, options) => told,
            () = runtime::shutdown_signal(false) => Err(Failure::refused(
                "the demonstration was interrupted",
                "a signal told it to stop",
                "run it again",
            )),
        }
    });

    stage.end();
    told?;
    timeline.end(stage.kept());
    Ok(())
}

async fn run_story(
    stage: &mut Stage,
    timeline: &mut Timeline,
    options: &DemoOptions,
) -> Result<(), Failure> {
    story::run(stage, timeline, options.records).await?;
    report::run(stage, timeline, options.report.clone()).await
}
