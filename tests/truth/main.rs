//! Compares every statement that the product makes to a court with what really happened.
//!
//! The test is a black box, and uses none of the product's crates. For each seed it invents a world
//! of users, sends their events to a development cluster, takes thirteen orders to their answers,
//! and checks those against the world. CONTRIBUTING.md lists the settings.
#![cfg(feature = "tools")]

mod backend;
mod browser;
mod cells;
mod clerk;
mod clock;
mod cluster;
mod damage;
mod generator;
mod import;
mod late;
mod letter;
mod operator;
mod orders;
mod paper;
mod pdf;
mod preservation;
mod random;
mod record;
mod records;
mod results;
mod sentences;
mod tally;
mod theft;
mod time;
mod timeline;
mod today;
mod world;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::{Context, Result, anyhow};
use serde_json::Value;

use crate::backend::{Backend, FLOOD};
use crate::clerk::{Answer, Clerk, Package};
use crate::cluster::Cluster;
use crate::damage::BadDisk;
use crate::generator::Story;
use crate::letter::Kind;
use crate::orders::Order;
use crate::random::Random;
use crate::record::Record;
use crate::records::Judge;
use crate::tally::{Class, Tally};
use crate::timeline::Stage;

/// How many statements are checked by default. That takes two seeds.
const STATEMENTS: usize = 3_000;
/// How many orders are worked on at the same time.
const CLERKS: usize = 6;
/// How many faults of each class are described for one seed.
const EXAMPLES: usize = 4;

fn setting<T: FromStr>(name: &str) -> Result<Option<T>> {
    let name = format!("BAILIWICK_TRUTH_{name}");
    let value = std::env::var(&name).ok();
    value
        .map(|text| text.parse().map_err(|_| anyhow!("invalid {name}: {text}")))
        .transpose()
}

#[test]
#[allow(clippy::print_stdout, reason = "a long run reports its progress")]
fn every_statement_to_a_court_is_true() -> Result<()> {
    let first_seed: u64 = setting("SEED")?.unwrap_or(1);
    let wanted: usize = setting("STATEMENTS")?.unwrap_or(STATEMENTS);
    let program: PathBuf =
        setting("PROGRAM")?.unwrap_or_else(|| env!("CARGO_BIN_EXE_bailiwick-process").into());
    let damage: Option<u8> = setting("DAMAGE")?;
    let growth: Option<u8> = setting("GROWTH")?;
    let mut total = Tally::default();
    for seed in first_seed.. {
        let run = Run {
            seed,
            has_damage: damage.map_or(seed == first_seed, |switch| switch > 0),
            partitions: 1 + u16::from(growth.map_or(seed == first_seed + 1, |switch| switch > 0)),
        };
        let tally = run
            .test_world(&program.canonicalize()?)
            .with_context(|| format!("with BAILIWICK_TRUTH_SEED={seed}"))?;
        println!(
            "seed {seed}: {} statements, faults: {:?}",
            tally.statements,
            tally.by_class()
        );
        let is_stuck = tally.statements == 0;
        for class in tally.by_class().keys() {
            let faults = tally.faults.iter().filter(|(other, _)| other == class);
            for (_, report) in faults.take(EXAMPLES) {
                println!("\n{class:?}, with BAILIWICK_TRUTH_SEED={seed}: {report}");
            }
        }
        total.add(tally);
        if total.statements >= wanted || is_stuck {
            break;
        }
    }
    let classes = total.by_class();
    println!(
        "{} faults in {} statements",
        total.faults.len(),
        total.statements
    );
    assert!(classes.is_empty(), "faults by class: {classes:?}");
    assert!(
        total.statements >= wanted,
        "too few statements were checked"
    );
    Ok(())
}

/// The test of one world, on a cluster of its own.
struct Run {
    seed: u64,
    has_damage: bool,
    /// The number of partitions to which DE and FR grow.
    partitions: u16,
}

impl Run {
    fn test_world(&self, program: &Path) -> Result<Tally> {
        let mut random = Random::new(self.seed);
        let mut story = generator::generate(self.seed, timeline::present(time::now()), &mut random);
        let mut tally = Tally::default();
        let start = story.world.during(Stage::History).from;
        let mut cluster = Cluster::start(program, setting("PORT")?, start)?;
        // One jurisdiction exceeds its budget for endings on the first day, and the other today.
        let mut floods = [("FR", FLOOD), ("DE", FLOOD)];
        floods.rotate_left(usize::from(self.seed.is_multiple_of(4)));
        // Sometimes so many endings wait that they use up today's budget too.
        let has_backlog = self.seed % 8 == 4;
        floods[0].1 += usize::from(has_backlog) * FLOOD;
        let mut backend = Backend {
            cluster: &cluster,
            story: &mut story,
            random: &mut random,
            tally: &mut tally,
            exhausted: Vec::new(),
        };
        std::thread::scope(|scope| {
            let growth = scope.spawn(|| operator::grow(&cluster, "DE", self.partitions));
            backend.deliver(Stage::History, Some(floods[0]))?;
            growth.join().map_err(|_| anyhow!("the growth panicked"))?
        })?;
        preservation::preserve(&cluster, &mut story, &mut tally)?;
        operator::add_pseudonym_keys(&mut cluster, &mut random)?;

        let now = story.world.now;
        cluster.move_clock(now)?;
        // A home group writes to its partitions every few hours of real time, and after a start.
        if self.partitions > 1 {
            cluster.restart()?;
        }
        // Without a backlog, today's budget confirms all endings of the first day.
        for account in &mut story.world.accounts {
            account.endings_over_budget.retain(|_| has_backlog);
        }
        let begin = |stage: Stage| cluster.move_clock(stage.window(now).from);
        let mut backend = Backend {
            cluster: &cluster,
            story: &mut story,
            random: &mut random,
            tally: &mut tally,
            exhausted: Vec::from_iter(has_backlog.then_some(floods[0].0)),
        };
        backend.deliver(Stage::Present, Some(floods[1]))?;
        let bad_disk = self
            .has_damage
            .then(|| BadDisk::damage_while_stopped(&cluster, self.seed))
            .transpose()?;
        let changed_today = backend.act_today()?;
        begin(Stage::Late)?;
        backend.deliver(Stage::Late, None)?;
        backend.report_late_ends()?;
        begin(Stage::Theft)?;
        backend.steal_and_declare()?;
        begin(Stage::Orders)?;
        let orders = orders::invent(&story, &changed_today, &mut random);
        tally.add(self.answer_orders(&cluster, &story, &orders, bad_disk)?);
        Ok(tally)
    }

    /// Lets the clerks work, while FR grows and its files are damaged.
    fn answer_orders(
        &self,
        cluster: &Cluster,
        story: &Story,
        orders: &[Order],
        bad_disk: Option<BadDisk<'_>>,
    ) -> Result<Tally> {
        let (world, next) = (&story.world, AtomicUsize::new(0));
        let work = || {
            let mut tally = Tally::default();
            while let Some(order) = orders.get(next.fetch_add(1, Ordering::Relaxed)) {
                tally.add(test_order(&Clerk {
                    cluster,
                    world,
                    order,
                }));
            }
            tally
        };
        std::thread::scope(|scope| {
            let clerks: Vec<_> = (0..CLERKS).map(|_| scope.spawn(work)).collect();
            operator::grow(cluster, "FR", self.partitions)?;
            let repair = bad_disk.map_or(Ok(()), BadDisk::damage_while_running);
            let mut tally = Tally::default();
            for clerk in clerks {
                tally.add(clerk.join().map_err(|_| anyhow!("a check panicked"))?);
            }
            repair.map(|()| tally)
        })
    }
}

fn test_order(clerk: &Clerk<'_>) -> Tally {
    let Clerk { world, order, .. } = *clerk;
    let answer = if order.is_typed {
        paper::answer_typed_order(clerk)
    } else {
        clerk.answer_signed_order()
    };
    let mut judge = Judge {
        world,
        order,
        choices: answer
            .as_ref()
            .map(|answer| answer.choices.clone())
            .unwrap_or_default(),
        tally: Tally::default(),
    };
    if let Err(error) = answer.and_then(|answer| check_answer(&mut judge, &answer)) {
        let text = format!("{error:#}\n  about {:?}", order.targets);
        judge.require(false, Class::Unanswered, &[], &text);
    }
    judge.tally
}

fn check_answer(judge: &mut Judge<'_>, answer: &Answer) -> Result<()> {
    let mut records = Vec::new();
    let mut links = BTreeSet::new();
    if let Some(Package { json, csv, .. }) = &answer.package {
        let filed: Vec<Value> = serde_json::from_slice(json)?;
        judge.require(
            is_same_table(&filed, std::str::from_utf8(csv)?),
            Class::Contradiction,
            &[],
            "records.csv and records.json differ",
        );
        for value in &filed {
            let record = Record::from_json(value)?;
            let subjects = value["found_by"]
                .as_str()
                .into_iter()
                .flat_map(|subjects| subjects.split(", "));
            links.extend(subjects.map(|subject| (subject.to_owned(), record.account.clone())));
            records.push(record);
        }
    }
    if !judge.order.is_refused {
        judge.check_records(&records, &links);
    }
    if let Some(pdf) = &answer.early_letter {
        letter::check(judge, pdf, &[], Kind::Early)?;
    }
    // The console writes a package in the court's language, which the test does not read.
    if let Some(package) = answer.package.as_ref().filter(|_| !judge.order.is_typed) {
        // This letter repeats the annex of the other one, so its statements do not count again.
        let counted = judge.tally.statements;
        letter::check(judge, &package.pdf, &records, Kind::Package)?;
        judge.tally.statements = counted;
    }
    letter::check(judge, &answer.letter, &records, Kind::Whole)
}

/// Returns whether each line of the CSV file has the values of its record in the JSON file.
fn is_same_table(records: &[Value], csv: &str) -> bool {
    // Only `found_by` can contain a comma, and it is then in quotes.
    let csv = csv.replace(", ", "\0").replace(['"', '\'', '\u{feff}'], "");
    // The JSON file leaves out a mark that does not apply.
    let csv = csv.replace(",false", ",");
    let mut lines = csv.lines();
    let heads: Vec<&str> = lines.next().unwrap_or_default().split(',').collect();
    let expected = records.iter().map(|record| {
        let cells = heads.iter().map(|head| match &record[*head] {
            Value::Null => String::new(),
            Value::String(text) => text.replace(", ", "\0"),
            other => other.to_string(),
        });
        cells.collect::<Vec<_>>().join(",")
    });
    expected.eq(lines)
}
