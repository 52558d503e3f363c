//! Sends events with `bailiwick record import`, from a table of records and a table of endings.

use std::fs;

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use crate::backend::{Refusal, may_be_erased};
use crate::cluster::Cluster;
use crate::generator::{Event, Route};
use crate::random::Random;
use crate::world::World;

/// The heading of a column, and the JSON pointer of its value in an event.
type Column = (&'static str, &'static str);

const RECORD_COLUMNS: &[Column] = &[
    ("account", "/account"),
    ("residence", "/residence"),
    ("id", "/id"),
    ("phone", "/phone/number"),
    ("confirmed_at", "/phone/confirmed_at"),
    ("address", "/ip/address"),
    ("port", "/ip/port"),
    ("transport", "/ip/transport"),
    ("event", "/ip/event"),
    ("accuracy_ms", "/ip/accuracy_ms"),
    ("seen_at", "/ip/seen_at"),
];
const ENDING_COLUMNS: &[Column] = &[
    ("account", "/account"),
    ("residence", "/residence"),
    ("id", "/id"),
    ("phone", "/number"),
    ("ended_at", "/ended_at"),
];
/// Words of the reasons in a file of refused rows, and the codes that the edge has for them.
const REASONS: [(&str, &str); 2] = [("retention", "past_retention"), ("budget", "over_budget")];

/// Returns whether the tables have columns for all of an event's fields.
pub(crate) fn fits_a_row(event: &Event) -> bool {
    match event.route {
        Route::Records => event.body["former_custody"].is_null(),
        Route::Endings => true,
        Route::Deletions => false,
    }
}

/// Imports events, and returns those that were refused.
pub(crate) fn send<'a>(
    cluster: &Cluster,
    world: &World,
    batch: &[&'a Event],
    random: &mut Random,
) -> Result<Vec<Refusal<'a>>> {
    let mut refusals = Vec::new();
    for (route, columns, option) in [
        (Route::Records, RECORD_COLUMNS, ""),
        (Route::Endings, ENDING_COLUMNS, "--endings"),
    ] {
        // An import only counts the rows of deleted accounts. The model must know whether a
        // number is among them, so each such number gets a file of its own.
        let (single, others): (Vec<&Event>, Vec<&Event>) = batch
            .iter()
            .filter(|event| event.route == route)
            .partition(|event| event.body["phone"].is_object() && may_be_erased(world, event));

        let mut files: Vec<&[&Event]> = single.chunks(1).collect();
        if !others.is_empty() {
            files.push(&others);
        }
        if files.is_empty() {
            continue;
        }

        let name = random.next();
        for (number, events) in files.into_iter().enumerate() {
            let file = format!("import-{name}-{number}.csv");
            fs::write(cluster.path(&file), table(columns, events))?;
            refusals.extend(import(cluster, world, &file, option, events)?);
        }
    }

    Ok(refusals)
}

/// Imports the file that has these events, and returns those that it names as refused.
fn import<'a>(
    cluster: &Cluster,
    world: &World,
    file: &str,
    option: &str,
    events: &[&'a Event],
) -> Result<Vec<Refusal<'a>>> {
    let output = cluster.run("backend-1", &format!("record import {file} {option}"))?;
    let summary = output.documents().pop().unwrap_or_default();
    let erased = summary["erased"].as_u64().unwrap_or(0);
    let refused = fs::read_to_string(cluster.path(&format!("{file}.refused.csv")));
    ensure!(
        output.is_success || refused.is_ok() || erased > 0,
        "{}",
        output.stderr
    );

    let possible = events.iter().filter(|event| may_be_erased(world, event));
    ensure!(
        erased <= possible.count() as u64,
        "too many rows of {file} count as erased: {summary}"
    );
    if let ([event], 1) = (events, erased) {
        return Ok(vec![(event, "erased".to_owned())]);
    }

    let mut refusals = Vec::new();
    for row in refused.unwrap_or_default().lines().skip(1) {
        let (line, reason) = read_refusal(row).with_context(|| format!("in the row {row}"))?;
        // The first line is the heading.
        refusals.push((events[line - 2], reason));
    }
    Ok(refusals)
}

fn table(columns: &[Column], events: &[&Event]) -> String {
    let headings: Vec<&str> = columns.iter().map(|(heading, _)| *heading).collect();
    let rows = events.iter().map(|event| {
        let cells = columns
            .iter()
            .map(|(_, pointer)| match event.body.pointer(pointer) {
                None => String::new(),
                Some(Value::String(text)) => text.clone(),
                Some(other) => other.to_string(),
            });
        cells.collect::<Vec<_>>().join(",") + "\n"
    });
    headings.join(",") + "\n" + &rows.collect::<String>()
}

/// Returns the line that a refused row had, and the reason.
fn read_refusal(row: &str) -> Option<(usize, String)> {
    let (line, reason) = row.split_once("line ")?.1.split_once(',')?;
    let known = REASONS.iter().find(|(word, _)| reason.contains(word));
    let reason = known.map_or(reason, |(_, code)| code);
    Some((line.parse().ok()?, reason.to_owned()))
}
