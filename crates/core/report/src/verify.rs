//! Verifies a public report by rebuilding its tables from the published audit log leaves and
//! comparing them cell by cell.
//!
//! If a policy hides exact numbers, the leaves behind them are not public. Those rows are accepted
//! as published and listed in the result, because only an auditor with the full log can check them.
//! The unpublished leaves are listed too, since only an auditor can see whether they hide a missing
//! row.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use bailiwick_types::{Jurisdiction, Quarter};
use serde::Deserialize;
use serde_json::{Map, Value};

use crate::countries::name;
use crate::page::{self, PageDesign};
use crate::table::{Cell, Table};
use crate::tables::{KEYS, Part, Rules, Tables, WORDS};

/// The report's files by name, as they were read.
pub type Files = BTreeMap<String, String>;

/// The first place at which a report differs from the log. The report's author is at fault.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub struct Difference {
    /// The file.
    pub file: String,
    /// The row's key columns, or a line number.
    pub row: String,
    /// The column; none when the whole row is missing or added.
    pub column: Option<String>,
    /// The value in the file.
    pub stated: String,
    /// The value computed from the log.
    pub counted: String,
}

impl fmt::Display for Difference {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}, {}", self.file, self.row)?;
        if let Some(column) = &self.column {
            write!(formatter, ", {column}")?;
        }
        let quoted = |text: &str| match text {
            "" => "nothing".to_owned(),
            text => text.to_owned(),
        };
        let stated = quoted(&self.stated);
        let counted = quoted(&self.counted);
        write!(
            formatter,
            ": the file says {stated}, the log says {counted}"
        )
    }
}

/// A report that matches the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Checked {
    /// The tables.
    pub tables: Tables,
    /// The number of cells that were recomputed and match.
    pub cells: usize,
    /// The report's rows that only an auditor can check, and the number of leaves in each log whose
    /// contents were not published. Such leaves could hide rows that were left out.
    pub auditors_only: Vec<String>,
}

/// The period and display rules that a report states in `report.json`.
#[derive(Deserialize)]
struct ReportHeader {
    period: Quarter,
    shown: Rules,
}

/// Checks a report's files against the counts from its logs.
///
/// # Errors
/// Returns the first [`Difference`].
pub fn check(files: &Files, parts: &[Part]) -> Result<Checked, Box<Difference>> {
    let file = |name: &str| {
        let text = files.get(name).map(String::as_str);
        text.ok_or_else(|| whole_file_difference(name, "no such file", "a file"))
    };
    let header: ReportHeader = serde_json::from_str(file("report.json")?)
        .map_err(|_| whole_file_difference("report.json", "no report", "a report"))?;

    let counted = parts.first().map(|part| part.counts.period);
    if counted != Some(header.period) {
        let counted = counted.map_or_else(String::new, |period| period.to_string());
        return Err(whole_file_difference(
            "report.json",
            &header.period.to_string(),
            &counted,
        ));
    }

    let mut seen = BTreeSet::new();
    let once = "each jurisdiction's of that quarter once";
    for counts in parts.iter().map(|part| &part.counts) {
        let jurisdiction = counts.jurisdiction;
        if counts.period != header.period {
            let other = format!("{jurisdiction}'s of {}", counts.period);
            return Err(whole_file_difference("openings", &other, once));
        }

        if !seen.insert(jurisdiction) {
            return Err(whole_file_difference(
                "openings",
                &format!("{jurisdiction}'s twice"),
                once,
            ));
        }
    }

    let hides = header.shown.values().any(|rule| rule.hides());
    if !hides && parts.iter().any(|part| part.counts.withheld > 0) {
        let none = "none, where exact numbers are shown";
        return Err(whole_file_difference("openings", "withheld leaves", none));
    }

    let mut tables = Tables::of(header.period, parts, &header.shown);
    let mut rows = Vec::new();
    let mut countries = Vec::new();
    if parts.iter().any(|part| part.counts.withheld > 0) {
        let hides = |jurisdiction: &Jurisdiction| {
            header
                .shown
                .get(jurisdiction)
                .is_some_and(|rule| rule.hides())
        };
        let forums: BTreeSet<Jurisdiction> = header.shown.keys().copied().filter(hides).collect();
        let forum_codes: BTreeSet<String> = forums.iter().map(Jurisdiction::to_string).collect();

        let names: BTreeSet<String> = forums
            .iter()
            .map(|jurisdiction| name(*jurisdiction).to_owned())
            .collect();
        rows = adopt_withheld_rows(&mut tables.main, file("report.csv")?, 2, KEYS, &forum_codes);
        countries = adopt_withheld_rows(&mut tables.short, file("short.csv")?, 0, 2, &names);
    }

    compare_table("report.csv", file("report.csv")?, &tables.main, KEYS)?;
    compare_table("short.csv", file("short.csv")?, &tables.short, 2)?;
    let computed_files = tables.files();
    compare_lines(
        "report.json",
        file("report.json")?,
        &computed_files["report.json"],
    )?;

    let published = page::with_present_wording(file("index.html")?);
    let provider = page::published_provider(&published);
    let page = page::render_page(&tables, PageDesign::detect(&published), provider);
    compare_lines("index.html", &published, &page)?;

    let checked =
        |table: &Table, taken: &[String]| (table.rows.len() - taken.len()) * table.columns.len();
    let closed: Vec<String> = parts
        .iter()
        .filter(|part| part.counts.withheld > 0)
        .map(|part| {
            let jurisdiction = part.counts.jurisdiction;
            let leaves = part.counts.withheld;
            format!("{jurisdiction}: {leaves} closed leaves")
        })
        .collect();

    Ok(Checked {
        cells: checked(&tables.main, &rows) + checked(&tables.short, &countries),
        tables,
        auditors_only: [rows, countries, closed].concat(),
    })
}

fn whole_file_difference(file: &str, stated: &str, counted: &str) -> Box<Difference> {
    row_difference(file, "the whole file".to_owned(), stated, counted)
}

fn row_difference(file: &str, row: String, stated: &str, counted: &str) -> Box<Difference> {
    Box::new(Difference {
        file: file.to_owned(),
        row,
        column: None,
        stated: stated.to_owned(),
        counted: counted.to_owned(),
    })
}

/// Replaces the computed rows of forums whose leaves are withheld with the rows from the published
/// file. Returns the keys of those rows.
fn adopt_withheld_rows(
    table: &mut Table,
    file: &str,
    forum: usize,
    keys: usize,
    hidden: &BTreeSet<String>,
) -> Vec<String> {
    let mut adopted = Vec::new();
    let is_hidden = |cell: Option<&str>| cell.is_some_and(|cell| hidden.contains(cell));
    table
        .rows
        .retain(|row| !is_hidden(row.get(forum).map(Cell::to_string).as_deref()));

    for line in file.lines().skip(1) {
        let cells: Vec<&str> = line.split(',').collect();
        if cells.len() != table.columns.len() || !is_hidden(cells.get(forum).copied()) {
            continue;
        }

        let cell = |(index, text): (usize, &&str)| {
            if index < keys || WORDS.contains(&table.columns[index]) {
                Cell::text(text)
            } else {
                Cell::parse_number(text)
            }
        };

        let row = cells.iter().enumerate().map(cell).collect();
        adopted.push(cells[..keys].join(" "));
        table.rows.push(row);
    }

    table.rows.sort();
    adopted
}

fn compare_table(
    file: &str,
    stated: &str,
    table: &Table,
    keys: usize,
) -> Result<(), Box<Difference>> {
    let counted = table.csv();
    let rows = |text: &str| -> Vec<Vec<String>> {
        let cells = |line: &str| line.split(',').map(str::to_owned).collect();
        text.lines().map(cells).collect()
    };
    let stated_rows = rows(stated);
    let counted_rows = rows(&counted);

    let key = |row: &[String]| row[..keys.min(row.len())].join(" ");
    for (index, counted) in counted_rows.iter().enumerate() {
        let none = Vec::new();
        let stated = stated_rows.get(index).unwrap_or(&none);
        if key(stated) != key(counted) || stated.len() != counted.len() {
            let stated = stated.join(" ");
            let counted = counted.join(" ");
            return Err(row_difference(
                file,
                format!("row {index}"),
                &stated,
                &counted,
            ));
        }

        let mut cells = stated.iter().zip(counted).enumerate();
        if let Some((column, (stated, counted))) = cells.find(|(_, (s, c))| s != c) {
            let mut difference = row_difference(file, key(&counted_rows[index]), stated, counted);
            difference.column = table.columns.get(column).map(|name| (*name).to_owned());
            return Err(difference);
        }
    }

    // Any remaining difference is in extra rows or in line endings.
    compare_lines(file, stated, &counted)
}

/// Compares two texts line by line. If the first differing line is a row in JSON, this reports the
/// differing cell.
fn compare_lines(file: &str, stated: &str, counted: &str) -> Result<(), Box<Difference>> {
    if stated == counted {
        return Ok(());
    }

    let mut stated = stated.split('\n');
    let mut counted = counted.split('\n');
    for number in 1.. {
        let stated_line = stated.next();
        let computed_line = counted.next();
        if stated_line.is_none() && computed_line.is_none() {
            break;
        }
        if stated_line == computed_line {
            continue;
        }

        let stated_line = stated_line.unwrap_or_default();
        let computed_line = computed_line.unwrap_or_default();
        let row = format!("line {number}");
        let mut difference = row_difference(
            file,
            row,
            &truncate_for_message(stated_line),
            &truncate_for_message(computed_line),
        );

        if let (Some(stated_line), Some(computed_line)) = (
            parse_json_object(stated_line),
            parse_json_object(computed_line),
        ) && let Some((column, value)) = computed_line
            .iter()
            .find(|(name, value)| stated_line.get(*name) != Some(value))
        {
            difference.column = Some(column.clone());
            difference.stated = stated_line
                .get(column)
                .map_or_else(String::new, Value::to_string);
            difference.counted = value.to_string();
        }

        return Err(difference);
    }

    Ok(())
}

fn parse_json_object(line: &str) -> Option<Map<String, Value>> {
    serde_json::from_str(line.trim_end_matches(',')).ok()
}

/// Truncates a line to fit in a message.
fn truncate_for_message(line: &str) -> String {
    match line.char_indices().nth(80) {
        Some((end, _)) => format!("{}..", &line[..end]),
        None => line.to_owned(),
    }
}
