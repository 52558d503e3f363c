//! Parses the values in a letter's tables and sentences.

use anyhow::{Context, Result};

use crate::orders::Use;
use crate::record::{Doubt, StatedEnd};
use crate::time::{self, Time, Window, iso};

/// Removes the spaces that line breaks have put into a name.
pub(crate) fn joined(name: &str) -> String {
    name.replace(' ', "")
}

/// Returns the words in which a letter must restate a use of an address.
pub(crate) fn format_use(used: Use) -> String {
    let port = used.port.map(|port| format!("port {port}"));
    let at = used.at.map(|at| {
        let time = iso(at.from).replace('T', " ");
        if at.is_minute() {
            format!("{} UTC (the whole minute)", &time[..16])
        } else {
            time.replace('Z', " UTC")
        }
    });
    Vec::from_iter(port.into_iter().chain(at)).join(", ")
}

pub(crate) fn parse_period(text: &str) -> Result<Window> {
    let (from, to) = text.split_once(" – ").context("not a period")?;
    // The end leaves out its day if that is the day of the start.
    let to = if to.contains('-') {
        to.to_owned()
    } else {
        format!("{} {to}", &from[..10])
    };
    Ok(Window {
        from: time::parse(from)?,
        to: time::parse(&to)?,
    })
}

pub(crate) fn parse_port(text: &str) -> Result<Option<u16>> {
    Ok((text != "unknown").then(|| text.parse()).transpose()?)
}

/// Parses `2026-12-01 21:14:50 ±5 s` into the time and the clock's error.
pub(crate) fn parse_login_time(text: &str) -> Result<(Time, i64)> {
    let (at, error) = text.split_once(" ±").unwrap_or((text, "0 s"));
    Ok((time::parse(at)?, error.trim_end_matches(" s").parse()?))
}

pub(crate) fn parse_end(text: &str) -> Result<StatedEnd> {
    if text == "no end was reported in this jurisdiction" {
        return Ok(StatedEnd::NotReported);
    }

    let mut clauses = text.split("; ");
    let first = clauses.next().unwrap_or(text);
    let mut ended_by = None;
    let mut later_doubt = None;
    for clause in clauses {
        if let Some(report) = clause
            .trim_start_matches("possible ")
            .strip_prefix("end reported for ")
        {
            let (at, _) = report.split_once(" (").context("a doubt has no reason")?;
            later_doubt = Some(time::parse(at)?);
        } else {
            let bound = clause.trim_start_matches("on record until ");
            ended_by = Some(time::parse(bound.trim_end_matches(" at the latest"))?);
        }
    }

    let again = "a number was reported again for ";
    for (before, after, cause) in [
        (again, " (may be forged)", Doubt::MayHaveMoved),
        (again, "", Doubt::ConfirmedAgain),
        ("end reported for ", " (unconfirmed)", Doubt::Unconfirmed),
        ("end reported for ", " (may be forged)", Doubt::MayBeForged),
        (
            "possible end reported for ",
            " (may concern another number)",
            Doubt::Unmatched,
        ),
    ] {
        let rest = first.strip_prefix(before);
        if let Some(at) = rest.and_then(|rest| rest.strip_suffix(after)) {
            let at = time::parse(at)?;
            return Ok(StatedEnd::Doubtful {
                cause,
                at,
                ended_by,
                later_doubt,
            });
        }
    }

    Ok(match text.strip_prefix("at least ") {
        Some(at) => StatedEnd::AtLeast(time::parse(at)?),
        None => StatedEnd::At(time::parse(text)?),
    })
}
