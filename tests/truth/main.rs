//! Compares every statement that the product makes to a court with what really happened.
//!
//! The test is a black box, and uses none of the product's crates. For each seed it invents a world
//! of users, sends their events to a development cluster, takes eleven orders to their answers, and
//! checks those against the world. CONTRIBUTING.md lists the settings.

mod backend;
mod browser;
mod clerk;
mod cluster;
mod damage;
mod generator;
mod letter;
mod orders;
mod paper;
mod pdf;
mod preservation;
mod random;
mod records;
mod tally;
mod time;
mod world;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::str::FromStr;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::{Context, Result, anyhow};
use serde_json::Value;

use crate::clerk::{Answer, Clerk, Package};
use crate::cluster::Cluster;
use crate::damage::BadDisk;
use crate::generator::WORLDS_PER_CLUSTER;
use crate::letter::Kind;
use crate::random::Random;
use crate::records::{Judge, Record};
use crate::tally::{Class, Tally};
use crate::time::Window;

/// How many statements are checked by default. That takes two seeds, and about a minute on two cores.
const STATEMENTS: usize = 1_800;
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
    let mut seeds = first_seed..;
    // A cluster has daily budgets, so a long run needs several.
    'run: loop {
        let cluster = Cluster::start(&program.canonicalize()?, setting("PORT")?)?;
        let mut partitions = 1;
        for seed in seeds.by_ref().take(WORLDS_PER_CLUSTER as usize) {
            let has_damage = damage.map_or(seed == first_seed, |switch| switch > 0);
            let grows = growth.map_or(seed == first_seed + 1, |switch| switch > 0);
            partitions += u16::from(grows);
            let tally = test_world(&cluster, seed, has_damage, grows.then_some(partitions))?;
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
                break 'run;
            }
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

/// Raises a jurisdiction's number of partitions, if a number is given.
fn grow(cluster: &Cluster, code: &str, partitions: Option<u16>) -> Result<()> {
    if let Some(count) = partitions {
        let command = format!("operator jurisdiction change {code} --partitions {count} --yes");
        cluster.run("operator-1", &command)?.checked()?;
    }
    Ok(())
}

fn test_world(
    cluster: &Cluster,
    seed: u64,
    has_damage: bool,
    partitions: Option<u16>,
) -> Result<Tally> {
    let mut random = Random::new(seed);
    let start = time::now();
    let mut story = generator::generate(seed, start, &mut random);
    let mut tally = Tally::default();
    std::thread::scope(|scope| {
        let growth = scope.spawn(|| grow(cluster, "DE", partitions));
        backend::deliver(cluster, &story, &mut random, &mut tally)?;
        growth.join().map_err(|_| anyhow!("the growth panicked"))?
    })?;
    let bad_disk = has_damage
        .then(|| BadDisk::damage_while_stopped(cluster, seed))
        .transpose()?;
    let preserved =
        preservation::preserve_and_delete(cluster, &mut story, &mut random, &mut tally)?;
    let deleted = backend::delete_and_return(cluster, &mut story, &preserved, &mut tally)?;
    let delivery = Window {
        from: start,
        to: time::now(),
    };
    let orders = orders::invent(seed, &story, &preserved, &deleted, &mut random);

    let (world, next) = (&story.world, AtomicUsize::new(0));
    let work = || {
        let mut tally = Tally::default();
        while let Some(order) = orders.get(next.fetch_add(1, Ordering::Relaxed)) {
            let clerk = Clerk {
                cluster,
                world,
                order,
            };
            let answer = if order.is_typed {
                paper::answer_typed_order(&clerk)
            } else {
                clerk.answer_signed_order()
            };
            let mut judge = Judge {
                world,
                order,
                delivery,
                tally: Tally::default(),
            };
            if let Err(error) = answer.and_then(|answer| check_answer(&mut judge, &answer)) {
                judge.require(
                    false,
                    Class::Unanswered,
                    &[],
                    &format!("{error:#}\n  about {:?}", order.targets),
                );
            }
            tally.add(judge.tally);
        }
        tally
    };
    std::thread::scope(|scope| {
        let clerks: Vec<_> = (0..CLERKS).map(|_| scope.spawn(work)).collect();
        grow(cluster, "FR", partitions)?;
        let repair = bad_disk.map_or(Ok(()), BadDisk::damage_while_running);
        for clerk in clerks {
            tally.add(
                clerk
                    .join()
                    .map_err(|_| anyhow!("a check panicked with seed {seed}"))?,
            );
        }
        repair.with_context(|| format!("with seed {seed}"))?;
        Ok(tally)
    })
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
