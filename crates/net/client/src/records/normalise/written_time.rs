//! Parses times as spreadsheets and people write them into a date, a time of day and an offset.
//! The edge accepts the unambiguous ones, and an import resolves the others from their column.
//!
//! ```text
//! 2026-12-20 08:00   2026/12/20        20.12.2026, 08:00:05.5   20-12-2026   12/20/2026 8:00 AM
//! 20-DEC-2026 08:00  20/Dec/2026:08:00:05   Sun, 20 Dec 2026 08:00:05        Dec 20, 2026, 8:00 AM
//! 20. 12. 2026. 8:00 20/12/2026 8:00 a. m.  Sun Dec 20 08:00:05 UTC 2026     Dec 20, 2026 @ 08:00:05
//! after the time:    Z   UTC   GMT     +01   +0100   +01:00   +0100 CET      +01:00[Europe/Berlin]
//! ```

use std::iter::repeat;

use bailiwick_types::Timestamp;
use time::{Date, Month, Time, UtcOffset};

/// The number of digits of a Unix time in microseconds, for the years 2001 to 2286.
const MICROSECOND_DIGITS: usize = 16;
/// The number of digits of a Unix time in seconds, milliseconds, microseconds and nanoseconds, for
/// the years 2001 to 2286.
const EPOCH_DIGITS: [usize; 4] = [10, 13, MICROSECOND_DIGITS, 19];

/// The largest offset from UTC, in seconds.
const OFFSET_SECONDS: i32 = 14 * 3600;

/// The parts of a written time, before any ambiguity is resolved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WrittenTime {
    /// The date.
    pub date: WrittenDate,
    /// The time of day, or `None` if the text has only a date.
    pub time_of_day: Option<Time>,
    /// The offset from UTC, if the text has one.
    pub offset: Option<UtcOffset>,
}

/// A written date, with the possible orders of its day and month.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WrittenDate {
    /// The date is unambiguous, and gives no hint whether other dates in the same imported column
    /// put the day or the month first.
    Plain(Date),
    /// A date such as `20/12/2026`, in which only the first number can be the day.
    DayFirst(Date),
    /// A date such as `12/20/2026`, in which only the second number can be the day.
    MonthFirst(Date),
    /// A date such as `03/04/2026`, in which either of the first two numbers can be the day.
    Either {
        /// The date if the day comes first.
        day_first: Date,
        /// The date if the month comes first.
        month_first: Date,
    },
    /// The year has two digits.
    ShortYear,
}

impl WrittenTime {
    /// Parses a time. Returns `None` if the text has none of the supported formats.
    pub fn parse(text: &str) -> Option<Self> {
        if let Some(text) = with_year_in_date(text) {
            return Self::parse(&text);
        }

        let is_date_character = |c: char| c.is_ascii_digit() || matches!(c, '.' | '/' | '-');
        let named_date =
            WrittenDate::with_month_name(text).or_else(|| WrittenDate::with_points(text));
        let (date, rest) = match named_date {
            Some(date_and_rest) => date_and_rest,
            None => {
                let end = text
                    .find(|c: char| !is_date_character(c))
                    .unwrap_or(text.len());
                let (date, rest) = text.split_at(end);
                (WrittenDate::parse(date)?, rest)
            }
        };

        if rest.is_empty() {
            return Some(Self {
                date,
                time_of_day: None,
                offset: None,
            });
        }

        let is_between = |c: char| c.is_whitespace() || matches!(c, 'T' | 't' | ',' | '@');
        let (half_before, rest) = half_of_day(rest.trim_start_matches(is_between));
        let of_clock = |c: char| c.is_ascii_digit() || matches!(c, ':' | '.' | ',');
        let (clock, rest) = rest.split_at(rest.find(|c: char| !of_clock(c)).unwrap_or(rest.len()));
        let (half, rest) = half_of_day(rest.trim_start());
        let offset = match rest {
            "" => None,
            rest => Some(leading_offset(rest)?),
        };

        Some(Self {
            date,
            time_of_day: Some(time_of_day(clock, half_before.or(half))?),
            offset,
        })
    }
}

impl WrittenDate {
    /// Parses a date with an English month name, and returns it with the rest of the text.
    fn with_month_name(text: &str) -> Option<(Self, &str)> {
        let mut rest = text;
        let mut word = || {
            let begun = rest.trim_start_matches([' ', ',', '-', '/', '.']);
            let end = begun.find(|c: char| !c.is_ascii_alphanumeric());
            let (word, after) = begun.split_at(end.unwrap_or(begun.len()));
            rest = after;
            word
        };

        let first = match word() {
            weekday if is_in(&WEEKDAYS, weekday).is_some() => word(),
            first => first,
        };

        let second = word();
        let year = word();
        let (month, day) = match (is_in(&MONTHS, first), is_in(&MONTHS, second)) {
            (Some(month), None) => (month, number(second)?),
            (None, Some(month)) => (month, number(first)?),
            _ => return None,
        };

        let date = match year.len() {
            4 => Self::Plain(date(year, month, day)?),
            2 => number(year).map(|_| Self::ShortYear)?,
            _ => return None,
        };

        // Web server logs put a colon between the date and the time.
        Some((date, rest.trim_prefix(':')))
    }

    /// Parses a date whose numbers are separated by dots, and returns it with the rest of the text.
    /// Some languages put spaces between the numbers, and a dot after the last one.
    fn with_points(text: &str) -> Option<(Self, &str)> {
        let mut parts = text.splitn(3, '.');
        let first = parts.next()?;
        let second = parts.next()?.trim();
        let rest = parts.next()?.trim_start();
        let end = rest.find(|c: char| !c.is_ascii_digit());
        let (third, rest) = rest.split_at(end.unwrap_or(rest.len()));
        let date = Self::parse(&format!("{first}.{second}.{third}"))?;
        let behind_point = rest
            .strip_prefix('.')
            .filter(|rest| rest.chars().next().is_none_or(char::is_whitespace));
        Some((date, behind_point.unwrap_or(rest)))
    }

    fn parse(text: &str) -> Option<Self> {
        let separator = text.chars().find(|c| !c.is_ascii_digit())?;
        let mut parts = text.split(separator);
        let first = parts.next()?;
        let second = parts.next()?;
        let third = parts.next()?;
        if parts.next().is_some() {
            return None;
        }

        match (first.len(), third.len()) {
            (4, _) => date(first, number(second)?, number(third)?).map(Self::Plain),
            (_, 4) => Self::before_year(number(first)?, number(second)?, third),
            (_, 2) => [first, second, third]
                .into_iter()
                .all(|part| number(part).is_some())
                .then_some(Self::ShortYear),
            _ => None,
        }
    }

    fn before_year(first: u8, second: u8, year: &str) -> Option<Self> {
        match (first > 12, second > 12) {
            (false, false) if first == second => date(year, first, second).map(Self::Plain),
            (false, false) => Some(Self::Either {
                day_first: date(year, second, first)?,
                month_first: date(year, first, second)?,
            }),
            (true, false) => date(year, second, first).map(Self::DayFirst),
            (false, true) => date(year, first, second).map(Self::MonthFirst),
            (true, true) => None,
        }
    }
}

/// Moves the year next to the date in the format that C, Java and PostgreSQL write. For example,
/// `Sun Dec 20 08:00:05 UTC 2026` becomes `Dec 20 2026 08:00:05 UTC`.
fn with_year_in_date(text: &str) -> Option<String> {
    is_in(&WEEKDAYS, text.split(' ').next()?)?;
    let is_year = |word: &str| word.len() == 4 && word.bytes().all(|byte| byte.is_ascii_digit());
    let words: Vec<&str> = text.split_whitespace().collect();
    let (month, day, clock, year, zone) = match words[..] {
        [_, month, day, clock, year] => (month, day, clock, year, ""),
        [_, month, day, clock, year, zone] if is_year(year) => (month, day, clock, year, zone),
        [_, month, day, clock, zone, year] => (month, day, clock, year, zone),
        _ => return None,
    };
    let is_it = is_year(year) && clock.contains(':');
    is_it.then(|| format!("{month} {day} {year} {clock} {zone}"))
}

const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
const MONTHS: [&str; 12] = [
    "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
];

/// Returns the position, from 1, of the name that matches the first three letters of `word`.
fn is_in(names: &[&str], word: &str) -> Option<u8> {
    let begin = word.get(..3)?;
    let is_word = word.bytes().all(|byte| byte.is_ascii_alphabetic());
    (1..)
        .zip(names)
        .find(|(_, name)| is_word && begin.eq_ignore_ascii_case(name))
        .map(|(number, _)| number)
}

fn date(year: &str, month: u8, day: u8) -> Option<Date> {
    let month = Month::try_from(month).ok()?;
    Date::from_calendar_date(year.parse().ok()?, month, day).ok()
}

/// Parses a number of one or two digits.
fn number(text: &str) -> Option<u8> {
    let is_number = text.len() <= 2 && text.bytes().all(|byte| byte.is_ascii_digit());
    is_number.then(|| text.parse().ok()).flatten()
}

#[derive(Clone, Copy)]
enum Half {
    Morning,
    Afternoon,
}

/// The words for AM and PM in Korean, Chinese and Japanese.
const HALVES: [(&str, Half); 6] = [
    ("오전", Half::Morning),
    ("오후", Half::Afternoon),
    ("上午", Half::Morning),
    ("下午", Half::Afternoon),
    ("午前", Half::Morning),
    ("午後", Half::Afternoon),
];

/// Parses an optional `AM` or `PM` in any supported language, and returns it with the rest of the
/// text.
fn half_of_day(text: &str) -> (Option<Half>, &str) {
    let named = || {
        HALVES
            .iter()
            .find_map(|(name, half)| Some((*half, text.strip_prefix(*name)?)))
    };
    match latin_half(text).or_else(named) {
        Some((half, rest)) => (Some(half), rest.trim_start()),
        None => (None, text),
    }
}

/// Parses `AM` or `PM`, also written as `a.m.` or the Spanish `a. m.`, and returns it with the rest
/// of the text.
fn latin_half(text: &str) -> Option<(Half, &str)> {
    let (half, rest) = match text.split_at_checked(1)? {
        ("A" | "a", rest) => (Half::Morning, rest),
        ("P" | "p", rest) => (Half::Afternoon, rest),
        _ => return None,
    };
    let meridiem = rest.strip_prefix('.').map_or(rest, str::trim_start);
    let rest = meridiem.strip_prefix(['M', 'm'])?;
    Some((half, rest.trim_prefix('.')))
}

fn time_of_day(clock: &str, half: Option<Half>) -> Option<Time> {
    // Some countries, and Oracle, write 08.00.
    let separator = if clock.contains(':') { ':' } else { '.' };
    let mut parts = clock.splitn(3, separator);
    let hour = number(parts.next()?)?;
    let minute = parts.next()?;

    // Refuse a single digit after a dot, because 8.5 may mean half past eight.
    if separator == '.' && minute.len() < 2 {
        return None;
    }

    let second = parts.next().unwrap_or("0");
    let (second, fraction) = second.split_once(['.', ',']).unwrap_or((second, ""));
    if !fraction.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }

    let micros = format!("{fraction:0<6}");
    let hour = match (half, hour) {
        (None, _) => hour,
        (Some(Half::Morning), 12) => 0,
        (Some(Half::Morning), 1..=11) | (Some(Half::Afternoon), 12) => hour,
        (Some(Half::Afternoon), 1..=11) => hour + 12,
        (Some(_), _) => return None,
    };

    Time::from_hms_micro(
        hour,
        number(minute)?,
        number(second)?,
        micros.get(..6)?.parse().ok()?,
    )
    .ok()
}

/// Parses a UTC offset, and ignores the text after it, such as a zone's name or the reading of Go's
/// monotonic clock. Returns `None` if that text may change the time.
fn leading_offset(text: &str) -> Option<UtcOffset> {
    let end = text.find(|c: char| c.is_whitespace() || matches!(c, '[' | '(' | ','));
    let (written, rest) = text.split_at(end.unwrap_or(text.len()));
    let written = ["GMT", "UTC"]
        .iter()
        .find_map(|prefix| written.strip_prefix(prefix))
        .filter(|rest| !rest.is_empty())
        .unwrap_or(written);
    let found = offset(written)?;

    let rest = rest.trim_start_matches(',').trim();
    let next = rest.split_whitespace().next().unwrap_or_default();
    let is_clear = if rest.is_empty() || rest.starts_with(['[', '(']) {
        true
    } else if rest.starts_with(char::is_alphabetic) {
        let is_half_of_day = matches!(half_of_day(next), (Some(_), ""));
        // Windows calls the British summer time `GMT Daylight Time`.
        let is_part_of_name = !written.starts_with(['+', '-']) && next != rest;
        !is_half_of_day && !is_part_of_name
    } else {
        // A zone without a name has its offset for a name, as in `-0300 -03`.
        offset(next) == Some(found)
    };
    is_clear.then_some(found)
}

/// Parses a UTC offset: `Z`, `UTC`, `GMT`, `+01`, `+0100` or `+01:00`.
pub fn offset(text: &str) -> Option<UtcOffset> {
    let is_utc = |name: &&str| text.eq_ignore_ascii_case(name);
    if ["Z", "UTC", "GMT"].iter().any(is_utc) {
        return Some(UtcOffset::UTC);
    }

    let (sign, digits) = match text.split_at_checked(1)? {
        ("+", digits) => (1, digits),
        ("-", digits) => (-1, digits),
        _ => return None,
    };

    let (hours, minutes) = match digits.len() {
        2 => (digits, "0"),
        4 => digits.split_at_checked(2)?,
        5 => digits.split_once(':')?,
        _ => return None,
    };

    let minutes = number(minutes).filter(|minutes| *minutes < 60)?;
    let seconds = i32::from(number(hours)?) * 3600 + i32::from(minutes) * 60;
    (seconds <= OFFSET_SECONDS)
        .then(|| UtcOffset::from_whole_seconds(sign * seconds).ok())
        .flatten()
}

/// Parses a Unix time in seconds, milliseconds, microseconds or nanoseconds, with or without a
/// fraction. In every unit, the first 16 digits are the microseconds.
pub fn since_epoch(text: &str) -> Option<Timestamp> {
    let (whole, fraction) = text.split_once(['.', ',']).unwrap_or((text, ""));
    let digits = || whole.bytes().chain(fraction.bytes());
    let is_number =
        EPOCH_DIGITS.contains(&whole.len()) && digits().all(|byte| byte.is_ascii_digit());
    is_number.then(|| {
        let micros = digits()
            .chain(repeat(b'0'))
            .take(MICROSECOND_DIGITS)
            .fold(0_u64, |micros, digit| 10 * micros + u64::from(digit - b'0'));
        Timestamp(micros)
    })
}

#[cfg(test)]
mod tests {
    use time::macros::{date, offset, time};

    use super::*;

    const DAY: Date = date!(2026 - 12 - 20);

    #[test]
    fn every_form_is_taken_apart() {
        use WrittenDate::{DayFirst, MonthFirst, Plain, ShortYear};

        let hour = Some(time!(08:00));
        let second = Some(time!(08:00:05));
        let utc = Some(UtcOffset::UTC);
        let east = Some(offset!(+1));
        for (text, date, time_of_day, offset) in [
            ("2026-12-20 08:00", Plain(DAY), hour, None),
            ("2026-12-20T08:00Z", Plain(DAY), hour, utc),
            ("2026/12/20", Plain(DAY), None, None),
            ("20.12.2026 08:00", DayFirst(DAY), hour, None),
            ("20.12.2026 8.00", DayFirst(DAY), hour, None),
            ("20.12.2026, 8:00:05", DayFirst(DAY), second, None),
            ("20/12/2026 08:00:05 +01", DayFirst(DAY), second, east),
            ("20-12-2026", DayFirst(DAY), None, None),
            ("12/20/2026 8:00 AM", MonthFirst(DAY), hour, None),
            ("20.12.26 08:00", ShortYear, hour, None),
            ("20-DEC-2026 08:00", Plain(DAY), hour, None),
            ("20-DEC-26 08.00.05.000000 AM", ShortYear, second, None),
            ("20/Dec/2026:08:00:05 +0100", Plain(DAY), second, east),
            ("Sun, 20 Dec 2026 08:00:05 GMT", Plain(DAY), second, utc),
            ("December 20, 2026, 8:00 AM", Plain(DAY), hour, None),
            ("20. 12. 2026 8:00", DayFirst(DAY), hour, None),
            ("20.12.2026. 08:00:05", DayFirst(DAY), second, None),
            ("2026. 12. 20. 8:00", Plain(DAY), hour, None),
            ("2026. 12. 20.", Plain(DAY), None, None),
            ("20. 12. 26 8:00", ShortYear, hour, None),
            ("Sun Dec 20 08:00:05 2026", Plain(DAY), second, None),
            ("Sun Dec 20 08:00:05 UTC 2026", Plain(DAY), second, utc),
            ("Sun Dec 20 08:00:05 2026 UTC", Plain(DAY), second, utc),
            ("Dec 20, 2026 @ 08:00:05.000", Plain(DAY), second, None),
            ("2026-12-20 08:00 +0100 CET", Plain(DAY), hour, east),
            (
                "2026-12-20T08:00+01:00[Europe/Berlin]",
                Plain(DAY),
                hour,
                east,
            ),
            (
                "Sun Dec 20 2026 08:00 GMT+0100 (CET)",
                Plain(DAY),
                hour,
                east,
            ),
        ] {
            let expected = WrittenTime {
                date,
                time_of_day,
                offset,
            };
            assert_eq!(WrittenTime::parse(text), Some(expected), "{text}");
        }

        let either = WrittenDate::Either {
            day_first: date!(2026 - 04 - 03),
            month_first: date!(2026 - 03 - 04),
        };
        assert_eq!(WrittenDate::parse("03.04.2026"), Some(either));
    }

    #[test]
    fn a_clock_may_have_halves_of_a_day_and_fractions() {
        for (text, expected) in [
            ("12/20/2026 8:00\u{202f}pm", time!(20:00)),
            ("12/20/2026 12:00:05.25 AM", time!(00:00:05.25)),
            ("05.05.2026 12:00 PM", time!(12:00)),
            ("20/12/2026 8:00 a.m.", time!(08:00)),
            ("20/12/2026 8:00:05 p.\u{a0}m.", time!(20:00:05)),
            ("2026. 12. 20 오후 8:00", time!(20:00)),
            ("2026/12/20 上午 12:05", time!(00:05)),
            ("2026/12/20 午後8:00", time!(20:00)),
        ] {
            let written = WrittenTime::parse(text).and_then(|written| written.time_of_day);
            assert_eq!(written, Some(expected), "{text}");
        }
        assert_eq!(offset("-0330"), Some(offset!(-3:30)));
    }

    #[test]
    fn a_clear_offset_is_read_whatever_follows_it() {
        for (rest, expected) in [
            ("+0100 CET m=+12.500000001", offset!(+1)),
            ("-0300 -03", offset!(-3)),
            ("-0300 -03 m=-0.5", offset!(-3)),
            ("+0545 +0545", offset!(+5:45)),
            ("+0000 +0000", UtcOffset::UTC),
            ("-0400 AMT", offset!(-4)),
            ("+01:00 Europe/Berlin", offset!(+1)),
            ("+01:00, Central European Time", offset!(+1)),
            ("GMT+0100 (GMT Daylight Time)", offset!(+1)),
            ("UTC Etc/UTC", UtcOffset::UTC),
        ] {
            let written = WrittenTime::parse(&format!("2026-12-20 08:00:05.25 {rest}"));
            let expected = WrittenTime {
                date: WrittenDate::Plain(DAY),
                time_of_day: Some(time!(08:00:05.25)),
                offset: Some(expected),
            };
            assert_eq!(written, Some(expected), "{rest}");
        }
    }

    #[test]
    fn other_texts_do_not_parse() {
        for text in [
            "",
            "yesterday",
            "20.12.2026 8 Uhr",
            "20.12.2026 08:00 CET",
            "Sun Dec 20 08:00:05 CET 2026",
            "20.12. 08:00",
            "20. 12. 2026.5",
            "20.12.2026 08:00 +0100 +0200",
            "20.12.2026 08:00 +05 30",
            "20.12.2026 08:00 UTC +1",
            "20.12.2026 08:00 UTC \u{2212}3",
            "20.12.2026 08:00 +0100 PM",
            "20.12.2026 08:00 GMT Daylight Time",
            "31-NOV-2026",
            "20-DEZ-2026",
            "20.12.2026 08:60",
            "20.12.2026 8.5",
            "20.12.2026 24:00",
            "12/20/2026 13:00 PM",
            "12/20/2026 0:30 AM",
            "20.12/2026",
            "20.13.2026",
            "31.02.2026",
            "2026-20-12",
            "20.12.2026+01:00",
            "20.12.2026 08:00+15:00",
            "20.12.2026 08:00:05.1.2",
            "46376.33",
            "192.0.2.7",
        ] {
            assert_eq!(WrittenTime::parse(text), None, "{text}");
        }
    }
}
