//! Compares how fast Bailiwick, PostgreSQL and etcd store records on this machine.
//!
//! ```text
//! cargo run --release -p bailiwick-benches -F programs --example peers [-- --help]
//! ```
//! The program starts all three on the loopback interface, lets them take turns at each job, prints
//! the results as Markdown tables, and stops them again. It needs Linux, and the packages of
//! PostgreSQL and etcd. docs/explanation/benchmarks.md describes the method.
//!
//! With `--upkeep`, it instead measures what a day's upkeep costs Bailiwick as the store grows.

mod backend;
mod bailiwick;
mod credentials;
mod etcd;
mod events;
mod jobs;
mod machine;
mod postgres;
mod report;
mod system;
mod upkeep;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::Context;
use bailiwick_benches::service::serve_if_asked;
use bailiwick_daemon::runtime::shutdown_signal;
use bailiwick_daemon::terminal::note;
use clap::{Parser, ValueEnum};

use crate::bailiwick::Bailiwick;
use crate::etcd::Etcd;
use crate::jobs::{Comparison, Job};
use crate::postgres::Postgres;
use crate::system::System;

/// Compares how fast Bailiwick, PostgreSQL and etcd store records on this machine.
#[derive(Parser)]
struct Options {
    /// Run only these jobs.
    #[arg(long, value_delimiter = ',')]
    jobs: Vec<Job>,
    /// Leave these peers out.
    #[arg(long, value_delimiter = ',')]
    without: Vec<Peer>,
    /// Run three short rounds of each job instead of five long ones.
    #[arg(long)]
    short: bool,
    /// The number of jurisdictions over which the accounts of each call are spread, except in
    /// the job `jurisdictions-30`.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u8).range(1..=3))]
    jurisdictions: u8,
    /// The number of records to which the job `growth` fills the stores. On the way to a larger
    /// number, it also measures at 3 million. The default is 3 million, or 500,000 with `--short`.
    #[arg(long, value_name = "RECORDS")]
    grow_to: Option<u64>,
    /// The folder in which all systems keep their data. It must be on the disk to measure.
    #[arg(long, default_value = "/var/tmp")]
    folder: PathBuf,
    /// The folder with PostgreSQL's programs, if they are not under /usr/lib/postgresql.
    #[arg(long, value_name = "FOLDER")]
    postgres: Option<PathBuf>,
    /// The number of PostgreSQL's servers. A commit waits for two of them.
    #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u8).range(2..=3))]
    postgres_copies: u8,
    /// Give the vaults this `cache_mib` instead of the default.
    #[arg(long, value_name = "MIB")]
    cache_mib: Option<u16>,
    /// Run Bailiwick's servers from this `bailiwick` program, such as an installed one.
    #[arg(long, value_name = "PROGRAM")]
    servers: Option<PathBuf>,
    /// Instead of comparing, measure a restart, a status, a backup, a sweep and erasures in a
    /// jurisdiction with each of these numbers of records. The default is 300000,3000000.
    #[arg(
        long,
        value_name = "RECORDS",
        num_args = 0..,
        value_delimiter = ',',
        default_missing_values = ["300000", "3000000"],
        value_parser = clap::value_parser!(u64).range(upkeep::LEAST_RECORDS..),
        conflicts_with_all = ["jobs", "short", "jurisdictions", "grow_to"]
    )]
    upkeep: Vec<u64>,
}

impl Options {
    /// Returns the program from which Bailiwick's servers run.
    fn program(&self) -> anyhow::Result<PathBuf> {
        match &self.servers {
            Some(program) => Ok(program.clone()),
            None => std::env::current_exe().context("cannot find this program"),
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Peer {
    Postgres,
    Etcd,
}

fn main() -> ExitCode {
    if let Some(exit_code) = serve_if_asked() {
        return exit_code;
    }
    match run(&Options::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            note(&format!("{error:#}"));
            ExitCode::FAILURE
        }
    }
}

/// Runs the comparison on one thread, as `pgbench` does. A signal drops the systems, which stops
/// their processes and deletes their data.
fn run(options: &Options) -> anyhow::Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    runtime.block_on(async {
        tokio::select! {
            biased;
            () = shutdown_signal(false) => anyhow::bail!("stopped by a signal"),
            compared = Box::pin(compare(options)) => compared,
        }
    })
}

async fn compare(options: &Options) -> anyhow::Result<()> {
    let folder = options
        .folder
        .canonicalize()
        .with_context(|| format!("cannot use the folder {}", options.folder.display()))?;
    if !options.upkeep.is_empty() {
        return Box::pin(upkeep::measure(
            &options.program()?,
            &folder,
            &options.upkeep,
        ))
        .await;
    }

    let usual_size = if options.short { 500_000 } else { 3_000_000 };
    let grow_to = options.grow_to.unwrap_or(usual_size);
    let mut jobs = Job::value_variants().to_vec();
    jobs.retain(|job| options.jobs.is_empty() || options.jobs.contains(job));

    let mut last: Option<Comparison> = None;
    for jobs in jobs.chunk_by(|job, next| job.served_jurisdictions() == next.served_jurisdictions())
    {
        // The earlier systems stop here, so that their idle groups do not slow down these jobs.
        let rows = last.take().map(|earlier| earlier.rows).unwrap_or_default();
        let served = jobs[0].served_jurisdictions();
        let used = match jobs[0] {
            Job::Jurisdictions30 => served,
            _ => options.jurisdictions.into(),
        };

        let systems = Box::pin(start_systems(options, &folder, served)).await?;
        let comparison = last.insert(Comparison::new(systems, &folder, options.short, used));
        comparison.rows = rows;

        for job in jobs {
            comparison.run(*job, grow_to).await?;
        }
    }

    report::print(&last.context("there is no job to run")?, &folder).await
}

/// Starts all systems with empty stores. Bailiwick comes first, and serves `served` jurisdictions.
async fn start_systems(
    options: &Options,
    folder: &Path,
    served: usize,
) -> anyhow::Result<Vec<Box<dyn System>>> {
    let mut systems: Vec<Box<dyn System>> = Vec::new();
    if !options.without.contains(&Peer::Postgres) {
        let postgres = Postgres::start(
            folder,
            options.postgres.as_deref(),
            options.postgres_copies.into(),
        )
        .await
        .context("cannot start PostgreSQL (`--without postgres` leaves it out)")?;
        systems.push(Box::new(postgres));
    }

    if !options.without.contains(&Peer::Etcd) {
        let etcd = Etcd::start(folder)
            .await
            .context("cannot start etcd (`--without etcd` leaves it out)")?;
        systems.push(Box::new(etcd));
    }

    let bailiwick = Box::pin(Bailiwick::start(folder, served, options))
        .await
        .context("cannot start Bailiwick")?;
    systems.insert(0, Box::new(bailiwick));

    for system in &systems {
        note(&format!("{}: {:?}", system.name(), system.processes()));
    }

    Ok(systems)
}
