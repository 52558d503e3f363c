//! Checks that every figure of the quarterly report and of the yearly sheet equals a count that the
//! test keeps itself, over a generated quarter of mixed orders.
//!
//! ```text
//! orders     invents the orders, and notes what happens to each in the model
//! model      adds up those notes, without the product's code
//! ```
//!
//! The quarter is the last of its year, and orders also arrive on both sides of its two ends.

mod model;
mod orders;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_policy::vocabulary::IssuerKind;
use bailiwick_report::tables::Rules;
use bailiwick_report::yearly::{RequestFacts, YearlySheet};
use bailiwick_report::{Openings, Part, Tables, check_totals};
use bailiwick_shard::{CommandBody, Entry, Outcome, query};
use bailiwick_types::{Digest, Quarter, RequestId, Timestamp};

use crate::backups::check_backup;
use crate::orders::{stock_among, stocked, ticket};
use crate::world::{DAY, World, jurisdiction, policy};
use model::Model;
use orders::Script;

const TEMPLATE: &str =
    include_str!("../../../../../../tests/fixtures/dsa/member_states_orders.csv");

/// The shard, and the facts that a desk would keep about each request, by its number in the script.
struct Run {
    world: World,
    requests: BTreeMap<usize, (RequestId, RequestFacts)>,
}

impl Run {
    fn new(now: Timestamp) -> Self {
        let mut world = World::blank();
        world.now = now;
        world.genesis();
        world.by("operator", CommandBody::StatePolicy(policy(1, 365)));
        let mut world = stock_among(world, &[("judge", IssuerKind::Judge)]);
        world.seat_panel();
        world.adopt();
        assert_eq!(
            world.by("vault-1", CommandBody::OpenReportPeriod),
            Outcome::Accepted
        );
        let requests = BTreeMap::new();
        Self { world, requests }
    }

    /// Lets time pass as a leader does, which ends each quarter and fires each timer when it is
    /// due.
    fn wait_until(&mut self, until: Timestamp) {
        let world = &mut self.world;
        loop {
            let end = Quarter::of(world.now).end();
            let (at, command) = match query::next_timer(&world.store).unwrap() {
                Some(timer) if timer < end => (timer, CommandBody::PassTime),
                _ => (end, CommandBody::OpenReportPeriod),
            };
            if at > until {
                break;
            }
            world.now = world.now.max(at);
            assert_eq!(world.by("vault-1", command), Outcome::Accepted);
        }
        assert!(world.now <= until);
        world.now = until;
    }

    /// Brings the facts about a request up to date, as a desk does every hour.
    fn refresh(&mut self, number: usize) {
        let (id, facts) = self.requests.get_mut(&number).unwrap();
        let now = self.world.now;
        if let Some(view) = query::request(&self.world.store, *id, now).unwrap() {
            facts.set_state(view.state, view.request.not_after <= now);
        }
    }
}

fn rows(csv: &str) -> Vec<Vec<String>> {
    let mut reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .from_reader(csv.as_bytes());
    let cells = |row: csv::StringRecord| row.iter().map(str::to_owned).collect();
    reader.records().map(|row| cells(row.unwrap())).collect()
}

/// Compares a quarter's two tables with the model, and returns the columns that had a figure.
fn check_quarter(run: &Run, model: &Model, quarter: Quarter, seed: u64) -> BTreeSet<String> {
    let store = &run.world.store;
    let log_size = query::log_size(store).unwrap();
    let mut log = Vec::new();
    while (log.len() as u64) < log_size {
        log.extend(query::leaves(store, log.len() as u64, usize::MAX).unwrap());
    }

    let openings = Openings::of_log((jurisdiction(), quarter), ("", ""), &log).unwrap();
    let leaves = log.iter().skip(openings.heading.first as usize);
    assert_eq!(check_totals(leaves.take(openings.leaves.len())), Ok(()));

    let part = Part {
        counts: openings.counts().unwrap(),
        log_size,
        log_root: Digest::default(),
    };
    let tables = Tables::of(quarter, &[part], &Rules::new());
    assert!(tables.closed);

    let files = tables.files();

    let mut report = rows(&files["report.csv"]);
    let headings = report.remove(0);
    let classes: Vec<String> = report.iter().map(|row| row[2..6].join(" ")).collect();
    let expected = Vec::from_iter(model.classes(quarter));
    assert_eq!(classes, expected, "seed {seed}, {quarter}");

    let mut used = BTreeSet::new();
    let mut differences = Vec::new();
    for (class, row) in classes.iter().zip(&report) {
        // The first six columns identify the row, and the last three describe the log.
        for (column, cell) in headings.iter().zip(row).take(row.len() - 3).skip(6) {
            let expected = model.cell(quarter, class, column);
            if *cell != expected {
                differences.push(format!("{class}, {column}: {cell}, not {expected}"));
            }
            if !["", "0"].contains(&cell.as_str()) {
                used.insert(column.clone());
            }
        }
    }

    assert!(
        differences.is_empty(),
        "seed {seed}, {quarter}: {differences:#?}"
    );
    assert_eq!(
        rows(&files["short.csv"])[1..],
        model.countries(quarter),
        "seed {seed}, {quarter}"
    );
    used
}

/// Compares each block of a year's sheet with the Commission's template, and with the model.
fn check_year(run: &Run, model: &Model, year: u32, seed: u64) {
    let facts = run.requests.values().map(|(_, facts)| facts);
    let far_ahead = run.world.now.plus(DAY * 400);
    let sheet = rows(&YearlySheet::new(year, facts).csv("Chat, Inc.", far_ahead, &[]));
    let template = rows(TEMPLATE);
    assert_eq!((template.len(), template[0].len()), (92, 20));
    assert_eq!(sheet[0], template[0]);

    let scopes = model.scopes(year);
    assert_eq!(sheet.len() - 1, 91 * scopes.len(), "seed {seed}, {year}");
    for (scope, block) in scopes.iter().zip(sheet[1..].chunks(91)) {
        for (index, (row, blank)) in block.iter().zip(&template[1..]).enumerate() {
            let mut expected = blank.clone();
            expected[1] = "Chat, Inc.".to_owned();
            expected[2] = format!("{year}-01-01/{year}-12-31");
            expected[5] = (*scope).to_owned();

            let figures = model.yearly_figures(year, scope, index + 1);
            let is_described = blank[3] == "KEYWORD_OTHER" && figures[0] != "0";
            assert_eq!(!row[4].is_empty(), is_described, "{row:?}");

            expected[4].clone_from(&row[4]);
            expected[10..13].clone_from_slice(&figures);
            assert_eq!(
                row[..17],
                expected[..17],
                "seed {seed}, {year}, row {}",
                index + 1
            );
        }
    }

    for (context, count) in sheet[1][17..].iter().zip(model.yearly_context(year)) {
        let stated = context.rsplit_once(": ").map_or("0.", |(_, end)| end);
        assert_eq!(stated, format!("{count}."), "seed {seed}: {context}");
    }
}

#[test]
fn every_figure_of_both_reports_equals_the_tests_own_count() {
    let quarters = ["2027-Q3", "2027-Q4", "2028-Q1"].map(|text| text.parse::<Quarter>().unwrap());
    let quarter = quarters[1];
    let mut used = BTreeSet::new();
    for seed in 1..=2 {
        let mut script = Script::new(seed);
        let begin = quarter.begin();
        for middle in [
            begin,
            begin.plus(DAY * 20),
            begin.plus(DAY * 70),
            quarter.end(),
        ] {
            script.add_busy_days(middle);
        }

        let (steps, model) = script.finish();
        let mut run = Run::new(begin.minus(DAY * 6));
        for (at, step) in steps {
            run.wait_until(at);
            step(&mut run);
        }

        run.wait_until(quarters[2].end().plus(Duration::from_secs(1)));
        for number in Vec::from_iter(run.requests.keys().copied()) {
            run.refresh(number);
        }
        check_backup(&run.world.store);

        for quarter in quarters {
            used.extend(check_quarter(&run, &model, quarter, seed));
        }

        assert_eq!(model.scopes(2027), ["TOTAL", "DE", "EL", "FR"]);
        for year in [2027, 2028] {
            check_year(&run, &model, year, seed);
        }
    }

    // `affected_users_distinct` has had no figure since quarters are published as totals.
    assert_eq!(
        used.len(),
        28,
        "the orders must fill every other column: {used:?}"
    );
}

/// The requests of a typed order share no digest, and one from the command line has no arrival.
#[test]
fn a_typed_order_with_a_lead_and_a_further_part_counts_once() {
    for (custody, seconds_later, expected) in [("DE", 5, "1"), ("FR", 5, "2"), ("DE", 600, "2")] {
        let mut world = stocked();
        let mut parts = [1, 2].map(|number| {
            let mut ticket = ticket(TicketPriority::Routine);
            (ticket.order, ticket.signature) = (Digest([number; 32]), None);
            let mut request = world.request(number, number);
            request.reference = "one case".to_owned();

            let id = request.id();
            let order = Box::new(world.order_of(request, Some(ticket)));
            world.by("intake-1", CommandBody::Enter(Entry::Order(order)));
            RequestFacts::new(&world.view(id), world.now)
        });
        parts[1].custody = custody.parse().unwrap();
        parts[1].logged_at = parts[0].logged_at.plus(Duration::from_secs(seconds_later));

        let year = world.now.to_string()[..4].parse().unwrap();
        let sheet = rows(&YearlySheet::new(year, &parts).csv("Chat, Inc.", world.now, &[]));
        assert_eq!(sheet[1][10], expected, "{custody}, {seconds_later}");
    }
}
