//! The tests that run the simulation: a single seed in this process, or many seeds, each in its own
//! process.

use std::collections::BTreeMap;
use std::ops::Range;
use std::process::{Command, Output};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, LazyLock, Mutex};
use std::time::{Duration, Instant};

use bailiwick_locks::lock;
use bailiwick_transport::{TlsFiles, TlsIdentity};

use super::damage::{ALL_NODES, DAMAGE};
use super::faults::MOVES;
use super::growth::GROWTH;
use super::planted::{Fault, PLANTED};
use super::{Counts, environment, live, trace};

/// The environment variable with the seed that this process runs.
const SEED: &str = "BAILIWICK_SEED";
/// The environment variable with the number or range of seeds to run, such as `200` or
/// `1000..2000`.
const SEEDS: &str = "BAILIWICK_SEEDS";
/// The environment variable that turns on printing of a run's events.
const PRINT_EVENTS_VARIABLE: &str = "BAILIWICK_TOLD";
/// The number of seeds that are run by default.
const DEFAULT_SEEDS: u64 = 200;
/// The name of the test that runs a single seed.
const SINGLE_SEED_TEST: &str = "simulation::run::a_seed_holds";
/// A seed hangs if it takes this much processor time, or if it takes next to none for this long. A
/// run normally takes a few seconds.
const SEED_TIMEOUT: Duration = Duration::from_mins(5);
/// More than the watchdog itself needs for one look.
const LEAST_PROGRESS: Duration = Duration::from_millis(10);
/// The prefix of the output line with a run's statistics.
const REPORT: &str = "simulated: ";

/// The result of running one seed.
pub(super) struct Report {
    pub(super) violations: Vec<String>,
    pub(super) digest: u64,
    pub(super) lasted: Duration,
    pub(super) counts: Counts,
}

/// A TLS identity that hosts require, although the simulated network never uses it.
pub(super) static IDENTITY: LazyLock<Arc<TlsIdentity>> = LazyLock::new(identity);

fn identity() -> Arc<TlsIdentity> {
    let folder = tempfile::tempdir().unwrap();
    let file = |name: &str| folder.path().join(name);
    let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
    let mut params = rcgen::CertificateParams::default();
    params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);

    let uri = "spiffe://test.example/vault/eu/v1".try_into().unwrap();
    params.subject_alt_names = vec![rcgen::SanType::URI(uri)];
    let certificate = params.self_signed(&key).unwrap().pem();
    std::fs::write(file("certificate.pem"), certificate).unwrap();
    std::fs::write(file("key.pem"), key.serialize_pem()).unwrap();

    let files = TlsFiles {
        certificate: file("certificate.pem"),
        key: file("key.pem"),
        authorities: file("certificate.pem"),
        families: Vec::new(),
        revocations: None,
    };
    TlsIdentity::load(files, "test.example".parse().unwrap()).unwrap()
}

/// Starts a watchdog that ends this process if the seed hangs. It counts processor time, because a
/// test with a low priority can wait for minutes on a busy machine.
fn watch(seed: u64) {
    std::thread::spawn(move || {
        loop {
            let before = environment::processor_time();
            std::thread::sleep(SEED_TIMEOUT);
            let used = environment::processor_time();
            if used > SEED_TIMEOUT || used < before + LEAST_PROGRESS {
                eprintln!("seed {seed} hangs after {used:?} of processor time");
                std::process::exit(2);
            }
        }
    });
}

/// Runs `story` on a new thread with simulated time and with randomness derived from `seed`.
pub(super) fn simulate<T: Send + 'static>(
    seed: u64,
    story: impl AsyncFnOnce() -> T + Send + 'static,
) -> T {
    // Generate the TLS key on this thread, so that it does not consume the seed's randomness.
    LazyLock::force(&IDENTITY);
    let thread = std::thread::spawn(move || {
        environment::make_up(seed);
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_time()
            .build()
            .unwrap();
        runtime.block_on(story())
    });
    thread.join().unwrap()
}

/// Runs the seed given in the environment, or seed 0.
#[test]
fn a_seed_holds() {
    let seed = std::env::var(SEED).map(|seed| seed.parse().unwrap());
    if let Ok(seed) = seed {
        watch(seed);
    }

    let seed = seed.unwrap_or(0);
    let prints_events = std::env::var_os(PRINT_EVENTS_VARIABLE).is_some();
    if prints_events {
        trace::print_log_messages();
    }

    let report = simulate(seed, async move || live(seed, prints_events).await);
    let Counts {
        acknowledged,
        records,
        reads,
        kills,
        power_cuts,
        damaged_logs,
        damaged_tables,
        damaged_segments,
        damaged_others,
        reverted_disks,
        compared_reads,
        operator_calls,
        declared_losses,
        real_losses,
        added_records,
    } = report.counts;
    println!(
        "{REPORT}digest={} seconds={} acknowledged={acknowledged} records={records} reads={reads} kills={kills} \
         power_cuts={power_cuts} damaged_logs={damaged_logs} damaged_tables={damaged_tables} \
         damaged_segments={damaged_segments} damaged_others={damaged_others} reverted_disks={reverted_disks} \
         compared_reads={compared_reads} operator_calls={operator_calls} declared_losses={declared_losses} \
         real_losses={real_losses} added_records={added_records}",
        report.digest,
        report.lasted.as_secs(),
    );

    let switches: String = [DAMAGE, GROWTH]
        .into_iter()
        .filter_map(|name| Some(format!("{name}={} ", std::env::var(name).ok()?)))
        .collect();
    assert!(
        report.violations.is_empty(),
        "seed {seed}: {}\nrepeat it: {switches}{SEED}={seed} cargo test -p bailiwick-consensus --lib {SINGLE_SEED_TEST}",
        report.violations.join("\n"),
    );
}

/// Runs a seed in a process of its own. Of twenty seeds, three also damage one node's files, and
/// three those of all nodes. Four add a partition, and two of those are among the damaged ones.
fn run_in_subprocess(seed: u64, fault: Option<Fault>) -> Output {
    let mut command = Command::new(std::env::current_exe().unwrap());
    command
        .args([
            "--exact",
            SINGLE_SEED_TEST,
            "--nocapture",
            "--test-threads=1",
        ])
        .env(SEED, seed.to_string())
        .env(PRINT_EVENTS_VARIABLE, "1");

    if let Some(fault) = fault {
        command.env(PLANTED, format!("{fault:?}"));
    }
    if fault == Some(Fault::ReturningMember) {
        command.env(MOVES, "1");
    }

    let damage = match (fault, seed % 20) {
        (Some(fault), _) => fault.needs_damage().then_some("1"),
        (None, 4 | 12 | 14) => Some("1"),
        (None, 7 | 9 | 19) => Some(ALL_NODES),
        (None, _) => None,
    };
    if let (Some(damage), None) = (damage, std::env::var_os(DAMAGE)) {
        command.env(DAMAGE, damage);
    }
    if fault.is_none() && seed % 5 == 2 {
        command.env(GROWTH, "1");
    }

    command.output().unwrap()
}

/// Runs seeds in parallel on all processors, until `take` returns `true`. Seeds may finish in any
/// order.
fn run_seeds(seeds: Range<u64>, fault: Option<Fault>, take: impl Fn(u64, Output) -> bool + Sync) {
    let next = AtomicU64::new(seeds.start);
    let has_enough = AtomicBool::new(false);
    let work = || {
        while !has_enough.load(Ordering::Relaxed) {
            let seed = next.fetch_add(1, Ordering::Relaxed);
            if seed >= seeds.end {
                return;
            }
            if take(seed, run_in_subprocess(seed, fault)) {
                has_enough.store(true, Ordering::Relaxed);
            }
        }
    };

    std::thread::scope(|scope| {
        let workers = std::thread::available_parallelism().map_or(1, usize::from);
        (0..workers).for_each(|_| drop(scope.spawn(work)));
    });
}

/// Parses the statistics that a run printed.
fn parse_statistics(output: &Output) -> BTreeMap<String, u64> {
    let text = String::from_utf8_lossy(&output.stdout);
    let line = text.lines().find_map(|line| line.split_once(REPORT));
    line.map_or("", |(_, line)| line)
        .split_whitespace()
        .filter_map(|figure| figure.split_once('='))
        .map(|(name, value)| (name.to_owned(), value.parse().unwrap()))
        .collect()
}

/// In the first seed, a log loses committed entries and the file that tells of its damage. In the
/// second, one voter's disk goes back to a time before the group, and another loses its whole log.
/// In the third, all logs lose an entry that only one store has.
#[test]
fn seeds_with_rare_faults_hold() {
    for seed in [50_179, 50_647, 50_359] {
        let output = run_in_subprocess(seed, None);
        let errors = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{errors}");
    }
}

#[test]
fn a_seed_repeats_itself() {
    for seed in [1, 2] {
        let [first, second] =
            [seed, seed].map(|seed| parse_statistics(&run_in_subprocess(seed, None)));
        assert!(first["acknowledged"] > 0, "seed {seed} did nothing");
        assert_eq!(first, second, "seed {seed}");
    }
}

#[test]
fn all_seeds_hold() {
    let seeds = std::env::var(SEEDS).unwrap_or_else(|_| DEFAULT_SEEDS.to_string());
    let (from, to) = seeds.split_once("..").unwrap_or(("0", &seeds));
    let from: u64 = from.parse().unwrap();
    let to: u64 = to.parse().unwrap();
    let begun = Instant::now();
    let sums = Mutex::new(BTreeMap::new());
    let failed = Mutex::new(Vec::new());
    run_seeds(from..to, None, |seed, output| {
        let figures = parse_statistics(&output)
            .into_iter()
            .filter(|(name, _)| name != "digest");
        for (name, value) in figures {
            *lock(&sums).entry(name).or_insert(0_u64) += value;
        }

        if !output.status.success() {
            let [events, errors] = [output.stdout, output.stderr];
            // The cause comes first, because a report may cut the long list of events.
            let text = String::from_utf8_lossy(&[errors, events].concat()).into_owned();
            println!("==== seed {seed}\n{text}");
            lock(&failed).push(seed);
        }

        false
    });

    let sums = lock(&sums).clone();
    let took = begun.elapsed().as_secs_f64();
    println!("{} seeds in {took:.1} s: {sums:?}", to - from);

    let failed = lock(&failed).clone();
    assert!(
        failed.is_empty(),
        "{} seeds failed: {failed:?}",
        failed.len()
    );
}

/// The environment variable that selects which deliberate bugs the simulation must detect: `all`,
/// or a list of names.
const FAULTS: &str = "BAILIWICK_FAULTS";
/// The deliberate bugs that are tested by default, because the first few simulation seeds find
/// them.
const QUICKLY_FOUND: &str = "SkippedApply RepeatedApply ShortSnapshot";
/// The simulation must detect each deliberate bug within this many seeds.
const ENOUGH_SEEDS: u64 = 500;

/// Returns the first seed whose run fails with `fault` planted.
fn find(fault: Fault) -> Option<u64> {
    let found = Mutex::new(None);
    run_seeds(0..ENOUGH_SEEDS, Some(fault), |seed, output| {
        let has_failed = !output.status.success();
        if has_failed {
            let mut found = lock(&found);
            *found = Some(found.map_or(seed, |found: u64| found.min(seed)));
            let errors = String::from_utf8_lossy(&output.stderr);
            let first = errors.lines().find(|line| line.starts_with("seed "));
            println!("{fault:?}: {}", first.unwrap_or("the process failed"));
        }
        has_failed
    });
    *lock(&found)
}

/// Checks that the simulation detects deliberately planted bugs.
#[test]
fn planted_faults_are_found() {
    let named = std::env::var(FAULTS).unwrap_or_else(|_| QUICKLY_FOUND.to_owned());
    let wanted = |fault: &Fault| named == "all" || named.contains(&format!("{fault:?}"));
    let found: Vec<_> = Fault::ALL
        .into_iter()
        .filter(wanted)
        .map(|fault| (fault, find(fault)))
        .collect();
    println!("{found:?}");
    assert!(found.iter().all(|(_, seed)| seed.is_some()), "{found:?}");
}
