//! Prints the results as Markdown tables, in the form that docs/explanation/benchmarks.md uses.
#![allow(clippy::print_stdout, reason = "a measurement prints its figures")]

use std::path::Path;

use crate::jobs::{Comparison, Figures, Job, Row};
use crate::machine;

/// The most memory that a vault should use, in megabytes, with [`MEMORY_GOAL_RECORDS`] records.
const MEMORY_GOAL_MEGABYTES: f64 = 128.0;
const MEMORY_GOAL_RECORDS: u64 = 10_000_000;

pub(crate) async fn print(comparison: &Comparison, folder: &Path) -> anyhow::Result<()> {
    let names: Vec<String> = comparison
        .systems
        .iter()
        .map(|system| system.name())
        .collect();

    let rows = &comparison.rows;
    println!(
        "Processor: {}. Disk: {}.",
        machine::describe_processor(),
        machine::describe_disk(folder)
    );
    if cfg!(debug_assertions) {
        println!("This build is not optimised, so its figures mean nothing. Add --release.");
    }

    print_rates(&names, rows);
    print_goals(&names, rows);
    print_growth(rows);
    print_processor_time(&names, rows);
    print_head(&[
        "System",
        "Records",
        "Bytes per record and node",
        "With the write-ahead log",
    ]);

    for system in &comparison.systems {
        let records = system.records();
        if records > 0 {
            let footprint = system.footprint().await?;
            let per_record = |bytes: u64| with_thousands_separators(bytes as f64 / records as f64);
            print_line(&[
                system.name(),
                with_thousands_separators(records as f64),
                per_record(footprint.data_bytes),
                per_record(footprint.data_bytes + footprint.log_bytes),
            ]);
        }
    }

    print_head(&["After the job", "A vault's memory", "Its peak so far"]);
    for row in rows {
        let [now, peak] = row.vault_megabytes.map(|size| format!("{size:.0} MB"));
        print_line(&[row.title.clone(), now, peak]);
    }

    Ok(())
}

fn print_rates(names: &[String], rows: &[Row]) {
    let mut head = vec!["Records a second (99th percentile)", names[0].as_str()];
    head.extend(names[1..].iter().flat_map(|peer| [peer.as_str(), "Ratio"]));
    print_head(&head);

    let cell = |figures: &Figures| {
        let rate = with_thousands_separators(figures.rate()?);
        let millis = figures.high_latency()?.as_secs_f64() * 1e3;
        Some(format!("{rate} ({millis:.0} ms)"))
    };
    for row in rows {
        let ours = &row.figures[0];
        let mut cells = vec![Some(row.title.clone()), cell(ours)];
        for theirs in &row.figures[1..] {
            let rates = ours.rate().zip(theirs.rate());
            let ratio = rates.map(|(ours, theirs)| format!("{:.2}", ours / theirs));
            cells.extend([cell(theirs), ratio]);
        }

        print_line(&Vec::from_iter(
            cells.into_iter().map(Option::unwrap_or_default),
        ));
    }
}

/// Compares the results with the goals. A goal that this run has not measured is left out.
fn print_goals(names: &[String], rows: &[Row]) {
    let print_goal = |title: &str, result: String, goal: String, is_reached: bool| {
        let verdict = if is_reached { "reached" } else { "MISSED" };
        print_line(&[title.to_owned(), result, goal, verdict.to_owned()]);
    };
    print_head(&["Job", "Result", "Goal", "Verdict"]);

    let postgres = names.iter().position(|name| name.starts_with("PostgreSQL"));
    for row in rows {
        let (Some(goal), Some(postgres)) = (row.job.goal(), postgres) else {
            continue;
        };

        let ours = &row.figures[0];
        let theirs = &row.figures[postgres];
        if let Some((ours, theirs)) = ours.rate().zip(theirs.rate()) {
            let ratio = ours / theirs;
            let [result, wanted] = [ratio, goal].map(|ratio| format!("{ratio:.2} times"));
            print_goal(&row.title, result, wanted, ratio >= goal);
        }

        if row.job == Job::Batches100
            && let Some((ours, theirs)) = ours.high_latency().zip(theirs.high_latency())
        {
            let [result, wanted] = [ours, theirs].map(|time| format!("{} ms", time.as_millis()));
            print_goal("Their 99th percentile", result, wanted, ours <= theirs);
        }
    }

    if let Some(row) = rows.iter().find(|row| row.records >= MEMORY_GOAL_RECORDS) {
        let [used, _] = row.vault_megabytes;
        let [result, wanted] = [used, MEMORY_GOAL_MEGABYTES].map(|size| format!("{size:.0} MB"));
        let title = "A vault's memory at 10 million records";
        print_goal(title, result, wanted, used <= MEMORY_GOAL_MEGABYTES);
    }
}

/// Compares Bailiwick's rate in each large store with its rate in the small one.
fn print_growth(rows: &[Row]) {
    let small = rows.iter().find(|row| row.job == Job::Batches1000);
    let Some(small) = small.and_then(|row| row.figures[0].rate()) else {
        return;
    };
    for row in rows.iter().filter(|row| row.job == Job::Growth) {
        let share = row.figures[0].rate().unwrap_or_default() / small;
        println!(
            "\n{}: {share:.2} of Bailiwick's rate at 100,000.",
            row.title
        );
    }
}

fn print_processor_time(names: &[String], rows: &[Row]) {
    print_head(&[
        "Job",
        "System",
        "µs per record",
        "By process",
        "Slowest and fastest round",
        "Not stored",
    ]);

    for row in rows {
        for (name, figures) in names.iter().zip(&row.figures) {
            let stored = figures.stored_records();
            if stored == 0 {
                continue;
            }

            let micros = |seconds: f64| format!("{:.1}", seconds * 1e6 / stored as f64);
            let parts: Vec<String> = figures
                .seconds
                .iter()
                .map(|(role, seconds)| format!("{role} {}", micros(*seconds)))
                .collect();

            let slowest = figures.rates().into_iter().fold(f64::MAX, f64::min);
            let fastest = figures.rates().into_iter().fold(0.0, f64::max);
            print_line(&[
                row.title.clone(),
                name.clone(),
                micros(figures.seconds.values().sum()),
                parts.join(", "),
                format!(
                    "{} to {}",
                    with_thousands_separators(slowest),
                    with_thousands_separators(fastest)
                ),
                figures.sent.saturating_sub(stored).to_string(),
            ]);
        }
    }
}

fn print_head(titles: &[&str]) {
    println!(
        "\n| {} |\n|{}",
        titles.join(" | "),
        "---|".repeat(titles.len())
    );
}

fn print_line(cells: &[String]) {
    println!("| {} |", cells.join(" | "));
}

/// Rounds a number, and separates its thousands with commas.
fn with_thousands_separators(number: f64) -> String {
    let mut text = format!("{number:.0}");
    for offset in (1..text.len().saturating_sub(2)).rev().step_by(3) {
        text.insert(offset, ',');
    }
    text
}
