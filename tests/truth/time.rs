//! Times as whole seconds since 1970, and the forms in which people and programs write them.

use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::{Context, Result, ensure};

pub(crate) type Time = i64;

pub(crate) const MINUTE: i64 = 60;
pub(crate) const HOUR: i64 = 3600;
pub(crate) const DAY: i64 = 86_400;

const MONTHS: [&str; 12] = [
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December",
];

/// The seconds from `from` until before `to`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Window {
    pub(crate) from: Time,
    pub(crate) to: Time,
}

impl Window {
    pub(crate) fn contains(self, at: Time) -> bool {
        self.from <= at && at < self.to
    }

    pub(crate) fn is_minute(self) -> bool {
        self.to - self.from == MINUTE
    }

    /// Widens the window to whole minutes.
    pub(crate) fn widened(self) -> Self {
        Self {
            from: minute(self.from),
            to: minute(self.to + MINUTE - 1),
        }
    }
}

pub(crate) fn now() -> Time {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |since| since.as_secs() as Time)
}

/// Returns the start of the minute.
pub(crate) fn minute(at: Time) -> Time {
    at - at % MINUTE
}

fn month_lengths(year: i64) -> [i64; 12] {
    let is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
    [
        31,
        28 + i64::from(is_leap),
        31,
        30,
        31,
        30,
        31,
        31,
        30,
        31,
        30,
        31,
    ]
}

/// Returns the year, the month from 1, and the day from 1.
fn date(at: Time) -> (i64, usize, i64) {
    let mut year = 1970;
    let mut month = 0;
    let mut days = at / DAY;
    while days >= month_lengths(year)[month] {
        days -= month_lengths(year)[month];
        (year, month) = if month == 11 {
            (year + 1, 0)
        } else {
            (year, month + 1)
        };
    }
    (year, month + 1, days + 1)
}

/// Writes `21:14:50`.
fn clock(at: Time) -> String {
    format!(
        "{:02}:{:02}:{:02}",
        at % DAY / HOUR,
        at % HOUR / MINUTE,
        at % MINUTE
    )
}

/// Writes `2026-12-01T21:14:50Z`.
pub(crate) fn iso(at: Time) -> String {
    let (year, month, day) = date(at);
    format!("{year}-{month:02}-{day:02}T{}Z", clock(at))
}

/// Writes `2026-Q4`.
pub(crate) fn quarter(at: Time) -> String {
    let (year, month, _) = date(at);
    format!("{year}-Q{}", month.div_ceil(3))
}

/// Writes `+05:30`.
pub(crate) fn zone(offset: i64) -> String {
    let sign = if offset < 0 { '-' } else { '+' };
    format!("{sign}{}", &clock(offset.abs())[..5])
}

/// Returns how far German clocks are ahead of UTC. They change at 01:00 UTC on the last Sundays of
/// March and October.
pub(crate) fn german_offset(at: Time) -> i64 {
    let (_, month, day) = date(at - HOUR);
    let days_since_sunday = ((at - HOUR) / DAY + 4) % 7;
    let has_changed = day - days_since_sunday >= 25;
    match (month, has_changed) {
        (3, true) | (4..=9, _) | (10, false) => 2 * HOUR,
        _ => HOUR,
    }
}

/// Writes the day, the time and the zone as a German court does: `01.12.2026`, `22:14:50` and
/// `MEZ`.
pub(crate) fn german(at: Time) -> (String, String, &'static str) {
    let ahead = german_offset(at);
    let (year, month, day) = date(at + ahead);
    let zone = if ahead == HOUR { "MEZ" } else { "MESZ" };
    (
        format!("{day:02}.{month:02}.{year}"),
        clock(at + ahead),
        zone,
    )
}

/// Writes `1 December 2026`.
pub(crate) fn long_date(at: Time) -> String {
    let (year, month, day) = date(at);
    format!("{day} {} {year}", MONTHS[month - 1])
}

/// Parses a time in UTC that begins with the year, with or without seconds. A fraction is dropped.
pub(crate) fn parse(text: &str) -> Result<Time> {
    let numbers: Vec<i64> = text
        .split(['-', 'T', ' ', ':', '.', 'Z'])
        .filter(|part| !part.is_empty())
        .map(str::parse)
        .collect::<Result<_, _>>()
        .with_context(|| format!("`{text}` is not a time"))?;
    ensure!(numbers.len() >= 5, "`{text}` is not a time");
    let years: i64 = (1970..numbers[0]).flat_map(month_lengths).sum();
    let months: i64 = month_lengths(numbers[0])
        .iter()
        .take(numbers[1] as usize - 1)
        .sum();
    let seconds = numbers[3] * HOUR + numbers[4] * MINUTE + numbers.get(5).unwrap_or(&0);
    Ok((years + months + numbers[2] - 1) * DAY + seconds)
}
