//! Compares the public report with the orders that the courts sent, and with what they received.

use std::collections::BTreeMap;
use std::fs;

use anyhow::{Context, Result};

use crate::clerk::Answer;
use crate::cluster::{Cluster, wait_for};
use crate::operator::JURISDICTIONS;
use crate::orders::Order;
use crate::retraction::Retraction;
use crate::tally::{Class, Tally};
use crate::time::quarter;
use crate::world::Place;

/// What a court knows about one of its orders.
#[derive(Debug)]
pub(crate) struct SentOrder {
    forum: Place,
    is_refused: bool,
    /// The report counts such an order only after its search has expired.
    has_open_search: bool,
    /// The jurisdictions whose records the court has received.
    disclosing: Vec<Place>,
}

impl SentOrder {
    pub(crate) fn new(order: &Order, answer: &Answer) -> Self {
        Self {
            forum: order.forum,
            is_refused: order.is_refused,
            has_open_search: answer.has_open_search,
            disclosing: answer
                .packages
                .iter()
                .map(|package| package.place)
                .collect(),
        }
    }

    /// Returns an order that was entered with `--again`, and refused as a duplicate.
    pub(crate) fn duplicate(order: &Order) -> Self {
        Self {
            forum: order.forum,
            is_refused: true,
            has_open_search: false,
            disclosing: Vec::new(),
        }
    }
}

/// The sums of the rows with one custody and one forum.
#[derive(Debug, Default, PartialEq, Eq)]
struct Counts {
    received: usize,
    refused: usize,
    pending: usize,
    disclosed: usize,
}

/// The counts for each custody and forum. A pair is left out if all its cells are empty or zero.
type Table = BTreeMap<(String, String), Counts>;

/// A row of `report.csv`, by the columns' names.
type Row = BTreeMap<String, String>;

/// Builds and verifies the report of the present quarter, and compares it with `tally.orders`.
pub(crate) fn check(cluster: &Cluster, made: &[Retraction], tally: &mut Tally) -> Result<()> {
    let rows = build(cluster)?;
    let (retractions, orders): (Vec<Row>, Vec<Row>) = rows
        .into_iter()
        .partition(|row| row["instrument"] == "retraction");

    let stated = add_up(&orders)?;
    let expected = count(&tally.orders);
    tally.check(stated == expected, Class::Report, || {
        format!("the report has {stated:#?}\ninstead of {expected:#?}")
    });

    for code in JURISDICTIONS {
        let own = made.iter().filter(|retraction| retraction.place == code);
        let undone = own
            .clone()
            .filter(|retraction| retraction.undone_at.is_some());
        for (column, expected) in [("approved", own.count()), ("recalled", undone.count())] {
            let rows = retractions.iter().filter(|row| row["custody"] == code);
            let cells = rows.map(|row| row[column].parse::<usize>());
            let stated = cells.sum::<Result<usize, _>>()?;
            tally.check(stated == expected, Class::Report, || {
                format!("{code} has {stated} retractions as `{column}`, instead of {expected}")
            });
        }
    }

    let page = fs::read_to_string(cluster.path("report/index.html"))?;
    let words = without_tags(&page);
    let received: usize = expected.values().map(|counts| counts.received).sum();
    let sentence = format!("made {received} requests");
    tally.check(words.contains(&sentence), Class::Report, || {
        format!("the report's page does not say `{sentence}`: {words}")
    });

    Ok(())
}

/// Counts each order in its court's state, and each disclosure where the records were.
fn count(orders: &[SentOrder]) -> Table {
    let mut table = Table::new();
    for order in orders {
        let key = |custody: Place| (custody.to_owned(), order.forum.to_owned());
        if !order.has_open_search {
            let counts = table.entry(key(order.forum)).or_default();
            counts.received += 1;
            counts.refused += usize::from(order.is_refused);
        }

        for custody in &order.disclosing {
            table.entry(key(custody)).or_default().disclosed += 1;
        }
    }
    table
}

fn add_up(rows: &[Row]) -> Result<Table> {
    let mut table = Table::new();
    for row in rows {
        let number = |column: &str| {
            row[column]
                .parse::<usize>()
                .with_context(|| format!("{column} in {row:?}"))
        };
        let key = (row["custody"].clone(), row["forum"].clone());

        let counts = table.entry(key).or_default();
        counts.received += number("received")?;
        counts.refused += number("refused")?;
        counts.pending += number("pending_end")?;
        counts.disclosed += number("disclosed_full")? + number("disclosed_partial")?;
    }

    // Each jurisdiction has a row for its own state in any case. Any other row tells a court that
    // its target has records there.
    table.retain(|(custody, forum), counts| custody != forum || *counts != Counts::default());
    Ok(table)
}

/// Builds the report as an auditor, verifies it against the logs and against an outsider's copies
/// of them, and returns its rows.
fn build(cluster: &Cluster) -> Result<Vec<Row>> {
    wait_until_cosigned(cluster)?;
    let quarter = quarter(cluster.clock.now());
    let command = format!("report build --period {quarter} --unfinished --out report");
    cluster.run("auditor-1", &command)?.checked()?;
    let rows = read_rows(&fs::read_to_string(cluster.path("report/report.csv"))?);

    let mut mirrors = String::new();
    for code in JURISDICTIONS {
        let row = rows.iter().find(|row| row["custody"] == code);
        let size = row.context("a log has no row")?["log_size"].parse()?;
        mirrors += &format!(" --mirror {}", mirror(cluster, code, size)?);
    }

    for options in ["--log", &mirrors] {
        let command = format!("report verify report {options}");
        cluster.run("auditor-1", &command)?.checked()?;
    }

    Ok(rows)
}

/// Waits until the approvers have cosigned every log, because a report counts only such leaves.
fn wait_until_cosigned(cluster: &Cluster) -> Result<()> {
    for code in JURISDICTIONS {
        wait_for(|| {
            let verified = cluster.run("auditor-1", &format!("log verify {code}"))?;
            Ok(verified.is_success.then_some(()))
        })?;
    }
    Ok(())
}

/// Copies a published log until the copy has `size` leaves. Returns its folder.
fn mirror(cluster: &Cluster, code: &str, size: u64) -> Result<String> {
    let policy = format!("{code}.policy");
    let written = cluster.run(
        "auditor-1",
        &format!("log policy {code} --trust dev/trust.toml"),
    )?;
    fs::write(cluster.path(&policy), written.checked()?.stdout)?;

    let folder = format!("mirror-{code}");
    let source = cluster.published_log(code);
    wait_for(|| {
        let command = format!("log mirror {source} {folder} --policy {policy}");
        let copy = cluster.run("auditor-1", &command)?.checked()?.documents();
        let leaves = copy.first().and_then(|copy| copy["leaves"].as_str());
        let leaves: u64 = leaves.context("the copy has no size")?.parse()?;
        Ok((leaves >= size).then_some(()))
    })
    .with_context(|| format!("{code} does not publish {size} leaves"))?;

    Ok(folder)
}

fn read_rows(csv: &str) -> Vec<Row> {
    let mut lines = csv.trim_start_matches('\u{feff}').lines();
    let columns: Vec<&str> = lines.next().unwrap_or_default().split(',').collect();
    lines
        .map(|line| {
            let cells = columns.iter().zip(line.split(','));
            cells
                .map(|(column, cell)| ((*column).to_owned(), cell.to_owned()))
                .collect()
        })
        .collect()
}

fn without_tags(page: &str) -> String {
    let texts = page
        .split('<')
        .filter_map(|part| Some(part.split_once('>')?.1));
    let words: Vec<&str> = texts.flat_map(str::split_whitespace).collect();
    words.join(" ")
}
