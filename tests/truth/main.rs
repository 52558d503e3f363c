//! Compares every statement that the product makes to a court with what really happened.
//!
//! The test is a black box, and uses none of the product's crates. For each seed it invents a world
//! of users, sends their events to a development cluster, takes orders to their answers,
//! and checks those against the world. tests/README.md lists the settings.
#![cfg(feature = "tools")]

mod backend;
mod backups;
mod browser;
mod cells;
mod clerk;
mod clock;
mod cluster;
mod concealment;
mod court;
mod damage;
mod ends;
mod first_answers;
mod generator;
mod import;
mod late;
mod letter;
mod mistake;
mod operator;
mod orders;
mod paper;
mod pdf;
mod preservation;
mod random;
mod record;
mod records;
mod report;
mod results;
mod retraction;
mod rows;
mod sentences;
mod settings;
mod status;
mod tally;
mod theft;
mod time;
mod timeline;
mod today;
mod two_worlds;
mod unmatched;
mod world;
mod wrong_import;

use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::{Context, Result, anyhow};
use serde_json::Value;

use crate::backend::{Backend, FLOOD};
use crate::clerk::{Answer, Choices, Clerk, Package};
use crate::cluster::Cluster;
use crate::damage::BadDisk;
use crate::letter::Kind;
use crate::orders::Order;
use crate::random::Random;
use crate::record::Record;
use crate::records::{Judge, Links};
use crate::report::SentOrder;
use crate::tally::{Case, Class, Limit, Tally, count};
use crate::time::{HOUR, MINUTE, Time, Window};
use crate::timeline::Stage;
use crate::unmatched::note_endings_of_missing_records;
use crate::world::World;
use crate::wrong_import::WrongImport;

/// How many statements the two seeds of a default run must have.
const STATEMENTS: usize = 2_500;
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

/// The tests share their browsers' cookies and their ports, so only one may have a cluster.
static CLUSTER: Mutex<()> = Mutex::new(());

fn program() -> Result<PathBuf> {
    let built = || env!("CARGO_BIN_EXE_bailiwick-process").into();
    Ok(setting::<PathBuf>("PROGRAM")?
        .unwrap_or_else(built)
        .canonicalize()?)
}

#[test]
fn a_court_cannot_tell_whether_records_exist_before_its_order_is_cleared() -> Result<()> {
    let _alone = CLUSTER.lock();
    two_worlds::compare(&program()?)
}

#[test]
#[allow(clippy::print_stdout, reason = "a long run reports its progress")]
fn every_statement_to_a_court_is_true() -> Result<()> {
    let first_seed: u64 = setting("SEED")?.unwrap_or(1);
    let wanted: Option<usize> = setting("STATEMENTS")?;
    let _alone = CLUSTER.lock();
    let damage: Option<u8> = setting("DAMAGE")?;
    let growth: Option<u8> = setting("GROWTH")?;
    let installation: Option<u8> = setting("INSTALLATION")?;
    let later_country: Option<u8> = setting("LATER_COUNTRY")?;
    let restore: Option<u8> = setting("RESTORE")?;

    let mut total = Tally::default();
    for seed in first_seed.. {
        let run = Run {
            seed,
            is_installation: installation.map_or(seed == first_seed + 1, |switch| switch > 0),
            adds_country: later_country.map_or(seed == first_seed, |switch| switch > 0),
            has_damage: damage.map_or(seed == first_seed, |switch| switch > 0),
            is_restored: restore.map_or(seed % 5 == 2, |switch| switch > 0),
            partitions: 1 + u16::from(growth.map_or(seed == first_seed + 1, |switch| switch > 0)),
        };
        let tally = run
            .test_world(&program()?)
            .with_context(|| format!("with BAILIWICK_TRUTH_SEED={seed}"))?;
        println!("seed {seed}: {tally}");

        let is_stuck = tally.statements == 0;
        for class in count(&tally.faults).keys() {
            let faults = tally.faults.iter().filter(|(other, _)| other == class);
            for (_, report) in faults.take(EXAMPLES) {
                println!("\n{class:?}, with BAILIWICK_TRUTH_SEED={seed}: {report}");
            }
        }

        total.add(tally);
        if wanted.map_or(seed > first_seed, |wanted| total.statements >= wanted) || is_stuck {
            break;
        }
    }

    let classes = count(&total.faults);
    println!("in all: {total}");
    assert!(classes.is_empty(), "faults by class: {classes:?}");
    assert!(
        total.statements >= wanted.unwrap_or(STATEMENTS),
        "too few statements were checked"
    );

    if (first_seed, wanted) == (1, None) {
        let met: Vec<Limit> = count(&total.limits).into_keys().collect();
        let known = [
            Limit::NumberAfterMove,
            Limit::FormerHolder,
            Limit::OtherLetterCase,
        ];
        assert_eq!(met, known, "the run did not meet every known limit");

        let cases = count(&total.cases);
        for case in [
            Case::EarlierOwner,
            Case::ConcealedNumber,
            Case::StatedNumber,
            Case::DateInTheEast,
            Case::DateInTheWest,
            Case::AccountsBesideEmptySearch,
            Case::OvertakenLogin,
            Case::Restored,
            Case::SpoiltAnswer,
            Case::TwoNumbers,
            Case::Repetition,
            Case::FirstTimeKept,
            Case::RefusedDuplicate,
            Case::LaterHolder,
            Case::UndoneEarly,
            Case::UndoneLate,
            Case::BesideLateUndoing,
            Case::HeldThroughRetraction,
            Case::ExpiredNote,
        ] {
            assert!(cases.contains_key(&case), "the run did not meet {case:?}");
        }
    }

    Ok(())
}

/// The test of one world, on a cluster of its own.
struct Run {
    seed: u64,
    /// Whether the cluster has the settings of a new installation.
    is_installation: bool,
    /// Whether DE keeps another country's users at first.
    adds_country: bool,
    has_damage: bool,
    /// Whether all vaults are restored from their backups before the orders arrive.
    is_restored: bool,
    /// The number of partitions to which DE and FR grow.
    partitions: u16,
}

impl Run {
    fn test_world(&self, program: &Path) -> Result<Tally> {
        let mut random = Random::new(self.seed);
        let present = timeline::present(time::now(), timeline::pause(self.seed));
        let searches_abroad = self.seed % 3 == 1;
        let mut story = generator::generate(self.seed, present, searches_abroad, &mut random);
        let mut tally = Tally::default();
        let start = story.world.during(Stage::History).from;
        let cluster = Cluster::start(program, setting("PORT")?, start, searches_abroad)?;
        if self.is_installation {
            settings::use_those_of_an_installation(&cluster)?;
        }
        if self.adds_country {
            settings::keep_later_country(&cluster, &mut story)?;
        }
        backups::turn_on(&cluster)?;
        cluster.restart()?;

        // One jurisdiction exceeds its budget for endings on the first day, and the other today.
        let mut floods = [("FR", FLOOD), ("DE", FLOOD)];
        floods.rotate_left(usize::from(self.seed.is_multiple_of(4)));

        // Sometimes so many endings wait that they use up today's budget too.
        let has_backlog = self.seed % 8 == 4;
        floods[0].1 += usize::from(has_backlog) * FLOOD;

        concealment::adapt(&mut story);
        let mut service = rows::Service::new(&story);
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

        service.begin(&backend)?;
        let waiting_hold = preservation::preserve(&cluster, &mut story, &mut tally)?;
        if self.adds_country {
            settings::add_later_country(&cluster, &mut story)?;
        }

        operator::add_pseudonym_keys(&cluster, &mut random)?;
        check_cluster(&cluster, Stage::History)?;

        self.begin_day(&cluster, story.world.now)?;

        // Without a backlog, today's budget confirms all endings of the first day.
        for account in &mut story.world.accounts {
            account.endings_over_budget.retain(|_| has_backlog);
        }

        let mut backend = Backend {
            cluster: &cluster,
            story: &mut story,
            random: &mut random,
            tally: &mut tally,
            exhausted: Vec::from_iter(has_backlog.then_some(floods[0].0)),
        };
        if self.adds_country {
            backend.use_later_country();
        }

        backend.deliver(Stage::Present, Some(floods[1]))?;
        service.repair(&backend, has_backlog)?;
        let bad_disk = self
            .has_damage
            .then(|| BadDisk::damage_while_stopped(&cluster, self.seed))
            .transpose()?;

        let mistakes = mistake::make(&cluster, backend.story)?;
        let changed_today = backend.act_today()?;
        check_cluster(&cluster, Stage::Present)?;

        begin(&backend, Stage::Late)?;
        note_endings_of_missing_records(backend.story);
        let mut orders = self.answer_and_retract(&mut backend, &changed_today)?;
        backend.deliver(Stage::Late, None)?;
        backend.report_late_ends()?;
        check_cluster(&cluster, Stage::Late)?;

        // This hold's account was deleted three hours ago.
        if let Some(hold) = waiting_hold {
            preservation::agree(&cluster, &hold)?;
        }

        self.wait_for_theft(&mut backend, has_backlog)?;
        for mut mistake in mistakes {
            mistake::undo(&cluster, &mut mistake)?;
            first_answers::tell_courts(&cluster, &backend.story.world, &mistake, backend.tally)?;
            backend.story.world.retractions.push(mistake);
        }

        backend.steal_and_declare()?;
        if self.is_restored {
            backend.story.world.lost_at = Some(backups::lose_and_restore_vaults(&cluster)?);
        }
        check_cluster(&cluster, Stage::Theft)?;

        begin(&backend, Stage::Orders)?;
        note_endings_of_missing_records(&mut story);
        orders.extend(court::invent(&story, &mut random));
        let stated = service.finish(&mut story)?;
        orders.extend(court::invent_about(&story, stated, &mut random));

        let world = &story.world;
        tally.add(answer_orders(&cluster, world, &orders, test_order, || {
            operator::grow(&cluster, "FR", self.partitions)?;
            bad_disk.map_or(Ok(()), BadDisk::damage_while_running)
        })?);
        check_cluster(&cluster, Stage::Orders)?;
        report::check(&cluster, &world.retractions, &mut tally)?;

        Ok(tally)
    }

    /// Moves the clock to a later day, and does what the cluster's timers would have done by then.
    fn begin_day(&self, cluster: &Cluster, at: Time) -> Result<()> {
        // A home group writes to its partitions every few hours of real time, and after a start.
        if self.partitions > 1 {
            cluster.restart_at(at)?;
        } else {
            cluster.move_clock(at)?;
        }
        operator::rotate_keys(cluster)
    }

    /// Answers some orders while a wrong import is in force, retracts that, and tells the courts.
    /// Returns the orders that they send again.
    fn answer_and_retract(
        &self,
        backend: &mut Backend<'_>,
        changed_today: &[usize],
    ) -> Result<Vec<Order>> {
        let cluster = backend.cluster;
        let story = &*backend.story;

        // This user has come back after a deletion, and an order asks for the current number.
        let user = story.preserved[0];
        let wrong = WrongImport::run(cluster, story, user)?;
        let mut orders = court::invent_early(story, changed_today, backend.random);
        let mut answer_all = |orders: &[Order]| {
            let tally = answer_orders(cluster, &story.world, orders, answer_first, || Ok(()))?;
            backend.tally.add(tally);
            anyhow::Ok(())
        };

        let from = cluster.clock.now();
        if self.is_installation {
            answer_all(&settings::take_first_of_each_officer(&mut orders))?;
            settings::raise_order_budgets(cluster)?;
        }
        answer_all(&orders)?;
        let to = cluster.clock.now() + 1;

        for retraction in wrong.retract(cluster)? {
            first_answers::tell_courts(cluster, &backend.story.world, &retraction, backend.tally)?;
            backend.story.world.retractions.push(retraction);
        }
        backend.confirm_in(2 * MINUTE, user, "DE")?;

        let answers = backend.tally.first_answers.iter();
        Ok(answers
            .map(|answer| answer.order.repeat(Window { from, to }))
            .collect())
    }

    /// Lets the world's pause pass.
    fn wait_for_theft(&self, backend: &mut Backend<'_>, has_backlog: bool) -> Result<()> {
        let world = &mut backend.story.world;
        if world.pause == 0 {
            return begin(backend, Stage::Theft);
        }

        // After a jump of several days, the vaults delete nothing for one more day.
        let start = world.during(Stage::Theft).from;
        backend.cluster.restart_at(start - 25 * HOUR)?;
        operator::rotate_keys(backend.cluster)?;
        self.begin_day(backend.cluster, start)?;

        backend.exhausted.clear();
        for account in &mut world.accounts {
            account.endings_over_budget.retain(|_| has_backlog);
        }
        Ok(())
    }
}

fn begin(backend: &Backend<'_>, stage: Stage) -> Result<()> {
    let start = backend.story.world.during(stage).from;
    backend.cluster.move_clock(start)
}

/// Does what an operator does every day: rehearses a restore, and runs `status --check`.
fn check_cluster(cluster: &Cluster, stage: Stage) -> Result<()> {
    backups::rehearse(cluster)
        .and_then(|()| status::require_no_problem(cluster))
        .with_context(|| format!("after the stage {stage:?}"))
}

/// Lets the clerks `work` on each order, while something else happens to the cluster.
fn answer_orders(
    cluster: &Cluster,
    world: &World,
    orders: &[Order],
    work: fn(&Clerk<'_>) -> Tally,
    meanwhile: impl FnOnce() -> Result<()>,
) -> Result<Tally> {
    let next = AtomicUsize::new(0);
    let work = || {
        let mut tally = Tally::default();
        while let Some(order) = orders.get(next.fetch_add(1, Ordering::Relaxed)) {
            tally.add(work(&Clerk {
                cluster,
                world,
                order,
            }));
        }

        tally
    };

    std::thread::scope(|scope| {
        let clerks: Vec<_> = (0..CLERKS).map(|_| scope.spawn(work)).collect();
        let happened = meanwhile();
        let mut tally = Tally::default();
        for clerk in clerks {
            tally.add(clerk.join().map_err(|_| anyhow!("a check panicked"))?);
        }

        happened.map(|()| tally)
    })
}

fn answer(clerk: &Clerk<'_>) -> Result<Answer> {
    if clerk.order.is_typed {
        paper::answer_typed_order(clerk)
    } else {
        clerk.answer_signed_order()
    }
}

fn answer_first(clerk: &Clerk<'_>) -> Tally {
    let Clerk { world, order, .. } = *clerk;
    let received = answer(clerk).and_then(|answer| first_answers::receive(world, order, &answer));
    received.unwrap_or_else(|error| Tally {
        faults: vec![(
            Class::Unanswered,
            format!("{error:#}\n  in the {}", order.describe()),
        )],
        ..Tally::default()
    })
}

fn test_order(clerk: &Clerk<'_>) -> Tally {
    let Clerk { world, order, .. } = *clerk;
    let mut judge = Judge {
        world,
        order,
        choices: Choices::new(),
        tally: Tally::default(),
    };

    let result = match (order.lacks_time(), order.is_typed) {
        (true, true) => paper::refusal_of_search(clerk).map(|text| check_refusal(&mut judge, text)),
        (true, false) => clerk
            .refusal_of_search()
            .map(|text| check_refusal(&mut judge, text)),
        (false, _) => answer(clerk).and_then(|answer| check_answer(&mut judge, &answer)),
    };

    if order.has_later_holder(world) {
        judge.meet(Case::LaterHolder, "");
    }
    if let Err(error) = result {
        let text = format!("{error:#}\n  about {:?}", order.targets);
        judge.require(false, Class::Unanswered, &[], &text);
    }

    judge.tally
}

fn check_refusal(judge: &mut Judge<'_>, refusal: Option<String>) {
    let is_refused = refusal.is_some_and(|text| text.contains("neither a time nor a period"));
    let text = "an address without any time is not refused for that reason";
    judge.check(is_refused, Class::Excess, &[], text);
}

fn check_answer(judge: &mut Judge<'_>, answer: &Answer) -> Result<()> {
    let order = judge.order;
    judge.choices.clone_from(&answer.choices);
    judge.tally.orders.push(SentOrder::new(order, answer));

    if let Some(shown) = &answer.duplicate {
        let text = format!("a second repetition is not refused as a duplicate: {shown}");
        let is_refused = shown["state"] == "refused" && shown.to_string().contains("duplicate");
        judge.check(is_refused, Class::Duplicate, &[], &text);
        judge.meet(Case::RefusedDuplicate, "");
        judge.tally.orders.push(SentOrder::duplicate(order));
    }

    let mut records = Vec::new();
    let mut links = Links::new();
    for Package {
        place, json, csv, ..
    } in &answer.packages
    {
        let filed: Vec<Value> = serde_json::from_slice(json)?;
        judge.require(
            is_same_table(&filed, std::str::from_utf8(csv)?),
            Class::Contradiction,
            &[],
            "records.csv and records.json differ",
        );

        for value in &filed {
            let record = Record::from_json(value, place)?;
            let is_uncertain = judge.world.is_restored() && !record.fact.is_login();
            let is_marked = value["period_uncertain"] == true;
            judge.require(is_marked == is_uncertain, Class::End, &[], &record.text);

            let subjects = value["found_by"]
                .as_str()
                .into_iter()
                .flat_map(|subjects| subjects.split(", "));
            links.extend(
                subjects.map(|subject| (subject.to_owned(), record.account.clone(), *place)),
            );
            records.push(record);
        }
    }

    if !order.is_refused {
        judge.check_records(&records, &links, order.places);
    }
    if order.is_typed && order.has_empty_search(judge.world) && !records.is_empty() {
        judge.meet(Case::AccountsBesideEmptySearch, "");
    }
    if let Some(pdf) = &answer.early_letter {
        letter::check(judge, pdf, &[], Kind::Early)?;
    }

    // The console writes a package in the court's language, which the test does not read.
    for package in answer.packages.iter().filter(|_| !order.is_typed) {
        let mut own = records.clone();
        own.retain(|record| record.place == package.place);

        // This letter repeats an annex of the other one, so its statements do not count again.
        let counted = judge.tally.statements;
        letter::check(judge, &package.pdf, &own, Kind::Package(package.place))?;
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
