//! Defines the jobs, and lets the systems take turns at them, because a machine's speed changes
//! from minute to minute.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_benches::processor::{own_seconds, seconds_with_descendants};
use bailiwick_client::now;
use bailiwick_daemon::terminal::note;
use bailiwick_devcluster::layout::JURISDICTIONS;
use clap::ValueEnum;

use crate::events::COUNTRIES;
use crate::machine::memory_megabytes;
use crate::system::{Load, Sample, System};

/// The size of the stores when batches of 1,000 are first measured.
const SMALL_STORE: u64 = 100_000;
/// A size at which the job `growth` measures on its way to a larger one.
const MEDIUM_STORE: u64 = 3_000_000;
/// The most records that a system adds in one turn while the stores are filled.
const FILL_TURN: u64 = 1_000_000;
/// The number of events whose addresses the job `retention` deletes.
const EXPIRING: u64 = 480_000;
/// The least time that is allowed for storing them.
const EXPIRING_AHEAD: Duration = Duration::from_secs(30);
const SWEEP_TIMEOUT: Duration = Duration::from_mins(2);
/// After its turn, a system is watched in steps of this length until it is nearly idle.
const SETTLE_STEP: Duration = Duration::from_millis(200);
const SETTLE_STEPS: u32 = 25;
const IDLE_SHARE: f64 = 0.15;

/// A job. The jobs run in this order. The stores keep all records while the number of
/// jurisdictions stays the same.
#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum Job {
    /// Batches of 1,000 records from 4 clients, spread evenly over 30 jurisdictions.
    #[value(name = "jurisdictions-30")]
    Jurisdictions30,
    /// Batches of 1,000 records from 4 clients, in stores of 100,000 records.
    #[value(name = "batches-1000")]
    Batches1000,
    /// Batches of 100 records from 4 clients.
    #[value(name = "batches-100")]
    Batches100,
    /// Single records from 64 clients.
    #[value(name = "singles-64")]
    Singles64,
    /// Single records from 16 clients.
    #[value(name = "singles-16")]
    Singles16,
    /// Batches of 1,000 records while 400,000 addresses are deleted at the end of their retention.
    Retention,
    /// Batches of 1,000 records again, in large stores.
    Growth,
}

impl Job {
    /// Returns the number of jurisdictions that the cluster serves during this job.
    pub(crate) fn served_jurisdictions(self) -> usize {
        match self {
            Self::Jurisdictions30 => COUNTRIES.len(),
            _ => JURISDICTIONS.len(),
        }
    }

    /// Returns the ratio to PostgreSQL's rate that Bailiwick should reach.
    pub(crate) fn goal(self) -> Option<f64> {
        match self {
            Self::Jurisdictions30 => Some(1.0),
            Self::Batches1000 => Some(2.2),
            Self::Batches100 => Some(1.7),
            Self::Singles64 => Some(2.0),
            Self::Singles16 => Some(1.2),
            Self::Retention | Self::Growth => None,
        }
    }
}

/// One system's results in one row of the report.
#[derive(Clone, Default)]
pub(crate) struct Figures {
    pub(crate) samples: Vec<Sample>,
    /// The number of records that were sent.
    pub(crate) sent: u64,
    /// Processor seconds by the processes' role, including the work that followed each turn.
    pub(crate) seconds: BTreeMap<String, f64>,
}

impl Figures {
    pub(crate) fn stored_records(&self) -> u64 {
        self.samples.iter().map(|sample| sample.stored).sum()
    }

    pub(crate) fn rates(&self) -> Vec<f64> {
        let rate = |sample: &Sample| sample.stored as f64 / sample.duration.as_secs_f64();
        self.samples.iter().map(rate).collect()
    }

    /// Returns the records a second over all rounds, or `None` if there were none. Unlike a median,
    /// it includes the rounds that background work slowed down.
    pub(crate) fn rate(&self) -> Option<f64> {
        let duration: Duration = self.samples.iter().map(|sample| sample.duration).sum();
        (!duration.is_zero()).then(|| self.stored_records() as f64 / duration.as_secs_f64())
    }

    /// Returns the time within which 99 % of all calls were answered.
    pub(crate) fn high_latency(&self) -> Option<Duration> {
        let mut all: Vec<_> = self
            .samples
            .iter()
            .flat_map(|sample| &sample.latencies)
            .collect();
        all.sort_unstable();
        Some(*all[(all.len() * 99).div_ceil(100).checked_sub(1)?])
    }
}

/// The results of one job.
pub(crate) struct Row {
    pub(crate) job: Job,
    pub(crate) title: String,
    /// The figures of each system, in the order of [`Comparison::systems`].
    pub(crate) figures: Vec<Figures>,
    /// The resident memory of the largest vault after the job, and its peak so far.
    pub(crate) vault_megabytes: [f64; 2],
    /// The number of records in Bailiwick after the job.
    pub(crate) records: u64,
}

/// The running systems, with Bailiwick first, and their results so far.
pub(crate) struct Comparison {
    pub(crate) systems: Vec<Box<dyn System>>,
    pub(crate) rows: Vec<Row>,
    folder: PathBuf,
    is_short: bool,
    jurisdictions: usize,
}

impl Comparison {
    pub(crate) fn new(
        systems: Vec<Box<dyn System>>,
        folder: &Path,
        is_short: bool,
        jurisdictions: usize,
    ) -> Self {
        Self {
            systems,
            rows: Vec::new(),
            folder: folder.to_owned(),
            is_short,
            jurisdictions,
        }
    }

    /// Returns a load of at least `records` new records.
    fn load(&self, batch: usize, clients: usize, records: u64) -> Load {
        Load {
            batch,
            clients,
            calls: (records as usize).div_ceil(batch * clients),
            jurisdictions: self.jurisdictions,
            due_at: None,
        }
    }

    pub(crate) async fn run(&mut self, job: Job, grow_to: u64) -> anyhow::Result<()> {
        let title = match job {
            Job::Jurisdictions30 => {
                self.fill(job, SMALL_STORE).await?;
                "Batches of 1,000, spread evenly over 30 jurisdictions"
            }
            Job::Batches1000 => {
                self.fill(job, SMALL_STORE).await?;
                "Batches of 1,000, 4 clients"
            }
            Job::Batches100 => "Batches of 100, 4 clients",
            Job::Singles64 => "Single records, 64 clients",
            Job::Singles16 => "Single records, 16 clients",
            Job::Retention => return self.measure_retention().await,
            Job::Growth => {
                let on_the_way = (grow_to > MEDIUM_STORE).then_some(MEDIUM_STORE);
                for size in on_the_way.into_iter().chain([grow_to]) {
                    self.fill(job, size).await?;
                    // The earlier jobs may have stored more than a small `grow_to`.
                    let millions = (self.systems[0].records() / 100_000) as f64 / 10.0;
                    let title = format!("Batches of 1,000, at {millions} million records");
                    self.measure(job, title).await?;
                }

                return Ok(());
            }
        };

        self.measure(job, title.to_owned()).await
    }

    /// Stores batches until each system has `size` records.
    async fn fill(&mut self, job: Job, size: u64) -> anyhow::Result<()> {
        note(&format!("Filling to {size} records"));
        for index in 0..self.systems.len() {
            while takes_part(self.systems[index].as_ref(), job)
                && let missing @ 1.. = size.saturating_sub(self.systems[index].records())
            {
                let load = self.load(1000, 4, missing.min(FILL_TURN));
                let system = self.systems[index].as_mut();
                run_round(
                    system,
                    Round::Once(load),
                    &self.folder,
                    &mut Figures::default(),
                )
                .await?;
            }
        }

        Ok(())
    }

    /// Stores addresses that are about to expire, and measures each system while it deletes them.
    /// Vaults sweep a key period at most once an hour, so this job has only one round.
    async fn measure_retention(&mut self) -> anyhow::Result<()> {
        let title = "Batches of 1,000, during a retention sweep";
        note(title);
        let due = now()
            .plus(EXPIRING_AHEAD + Duration::from_mins(1))
            .minute()
            .start();
        let old = Load {
            due_at: Some(due),
            ..self.load(1000, 4, EXPIRING)
        };

        let new = Round::DuringSweep(self.load(1000, 4, 40_000));
        let mut figures = vec![Figures::default(); self.systems.len()];
        for (system, figures) in self.systems.iter_mut().zip(&mut figures) {
            if system.grows() {
                let system = system.as_mut();
                run_round(
                    system,
                    Round::Once(old),
                    &self.folder,
                    &mut Figures::default(),
                )
                .await?;

                tokio::time::sleep(due.since(now())).await;
                system.begin_sweep().await?;
                run_round(system, new, &self.folder, figures).await?;
            }
        }

        self.add_row(Job::Retention, title.to_owned(), figures);
        Ok(())
    }

    async fn measure(&mut self, job: Job, title: String) -> anyhow::Result<()> {
        note(&title);
        let (batch, clients, records) = match job {
            Job::Batches1000 | Job::Retention | Job::Growth => (1000, 4, 120_000),
            Job::Jurisdictions30 => (1000, 4, 60_000),
            Job::Batches100 => (100, 4, 60_000),
            Job::Singles64 => (1, 64, 12_800),
            Job::Singles16 => (1, 16, 8_000),
        };

        let (rounds, share) = if self.is_short { (3, 5) } else { (5, 1) };
        let load = Round::Once(self.load(batch, clients, records / share));
        let count = self.systems.len();
        let mut figures = vec![Figures::default(); count];
        for round in 0..rounds {
            for index in (0..count).map(|place| (place + round) % count) {
                let system = &mut self.systems[index];
                if takes_part(system.as_ref(), job) {
                    run_round(system.as_mut(), load, &self.folder, &mut figures[index]).await?;
                }
            }
        }

        self.add_row(job, title, figures);
        Ok(())
    }

    fn add_row(&mut self, job: Job, title: String, figures: Vec<Figures>) {
        let largest = |figure| {
            self.systems[0]
                .processes()
                .into_iter()
                .filter(|(role, _)| role.starts_with("vault"))
                .map(|(_, process)| memory_megabytes(process, figure))
                .fold(0.0, f64::max)
        };

        let vault_megabytes = ["VmRSS", "VmHWM"].map(largest);
        self.rows.push(Row {
            job,
            title,
            figures,
            vault_megabytes,
            records: self.systems[0].records(),
        });
    }
}

/// The work of one system's turn.
#[derive(Clone, Copy)]
enum Round {
    Once(Load),
    /// The load is repeated until the system has deleted its expired addresses.
    DuringSweep(Load),
}

fn takes_part(system: &dyn System, job: Job) -> bool {
    job != Job::Growth || system.grows()
}

/// Runs one round of one system, and adds it to `figures`. It then waits for the system's
/// background work and writes, so that they do not slow down the next system.
async fn run_round(
    system: &mut dyn System,
    round: Round,
    folder: &Path,
    figures: &mut Figures,
) -> anyhow::Result<()> {
    let name = system.name();
    let before = processor_seconds(system);
    let (Round::Once(load) | Round::DuringSweep(load)) = round;
    let mut sample = Sample::default();
    loop {
        let stored = system.store(load).await;
        sample.add(stored.with_context(|| format!("{name} failed"))?);
        figures.sent += load.records();
        if matches!(round, Round::Once(_)) {
            break;
        }
        if let Some(deleted) = system.swept_records().await? {
            note(&format!("  {name}: {deleted} records deleted"));
            break;
        }

        ensure!(
            sample.duration < SWEEP_TIMEOUT,
            "{name} does not end its sweep"
        );
    }

    ensure!(sample.stored > 0, "{name} stored none of the records");
    let mut after = processor_seconds(system);
    for _ in 0..SETTLE_STEPS {
        tokio::time::sleep(SETTLE_STEP).await;
        let earlier = std::mem::replace(&mut after, processor_seconds(system));
        let used = after.values().sum::<f64>() - earlier.values().sum::<f64>();
        if used <= IDLE_SHARE * SETTLE_STEP.as_secs_f64() {
            break;
        }
    }

    rustix::fs::syncfs(File::open(folder)?)?;
    for (role, seconds) in after {
        let used = seconds - before[&role];
        *figures.seconds.entry(role).or_default() += used;
    }

    note(&format!(
        "  {name}: {} records in {:.2} s",
        sample.stored,
        sample.duration.as_secs_f64()
    ));
    figures.samples.push(sample);
    Ok(())
}

/// Returns the processor seconds that a system and the clients have used so far, by role.
fn processor_seconds(system: &dyn System) -> BTreeMap<String, f64> {
    let mut roles = BTreeMap::from([("clients".to_owned(), own_seconds())]);
    for (role, process) in system.processes() {
        *roles.entry(role).or_default() += seconds_with_descendants(process);
    }
    roles
}
