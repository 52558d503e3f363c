//! Parses a record's timestamps. It accepts RFC 3339 with an offset, and the equivalent forms that
//! databases and scripts write. A timestamp must not be in the future.
//!
//! ```text
//! 2026-12-21T08:00:00Z   2026-12-21 08:00:00.123456+00   2026-12-21 08:00:00 UTC   1797840000 (seconds, or milliseconds)
//! ```
//!
//! The parser never guesses. It refuses a time without an offset, and a date in which the day and
//! month could be swapped.

use std::borrow::Cow;
use std::time::Duration;

use bailiwick_api::edge::FieldError;
use bailiwick_types::account::plain;
use bailiwick_types::{ParseTimeError, Timestamp};

use super::written_time::{self, WrittenDate, WrittenTime};
use super::{Code, fault};

/// How far a backend's clock may be ahead of the edge's.
const MAX_CLOCK_LEAD: Duration = Duration::from_mins(5);
/// The start of 1990, in Unix seconds. No service has records from before it. Such a time is the
/// result of a mistake, such as reading seconds as milliseconds, which gives January 1970.
const EARLIEST_SECONDS: u64 = 631_152_000;
/// Length of `2026-12-21T08:00:00`.
const DATE_TIME_LENGTH: usize = 19;

/// Parses a timestamp in a form that every release of the edge accepts, without checking that it is
/// in the past.
///
/// # Errors
/// [`ParseTimeError`].
pub fn parse_instant(text: &str) -> Result<Timestamp, ParseTimeError> {
    let text = plain(text);
    match since_epoch(text) {
        Some(instant) => Ok(instant),
        None => Timestamp::parse_rfc3339(&rfc3339(text)),
    }
}

/// Parses a timestamp, and checks that it is not before 1990 and at most five minutes ahead of
/// `now`.
pub(super) fn parse_past(field: &str, text: &str, now: Timestamp) -> Result<Timestamp, FieldError> {
    let text = plain(text);
    let parsed = parse_instant(text).or_else(|reason| parse_unambiguous(text).ok_or(reason));
    let instant = parsed.map_err(|reason| {
        let (code, message) = match &reason {
            ParseTimeError::Form => describe_bad_form(text),
            // The date is not in RFC 3339 form either, so adding only an offset would not help.
            // Describe the whole format instead.
            ParseTimeError::NoOffset(local) if !has_date_of(text, local) => {
                (Code::NoOffset, ParseTimeError::Form.to_string())
            }
            ParseTimeError::NoOffset(_) => (Code::NoOffset, reason.to_string()),
            ParseTimeError::LeapSecond => (Code::LeapSecond, reason.to_string()),
            ParseTimeError::Offset => (Code::Offset, reason.to_string()),
            ParseTimeError::BeforeEpoch => (Code::Before1970, reason.to_string()),
        };

        fault(field, code, &message)
    })?;

    // Programs write Unix time 0 for a missing time. After conversion to a local time zone, it can
    // fall anywhere on 1 January 1970.
    if instant.seconds() < 86_400 {
        let message = "the time is missing: programs write 1 January 1970 in its place";
        return Err(fault(field, Code::MissingValue, message));
    }
    if instant.seconds() < EARLIEST_SECONDS {
        let message = "this time is before 1990: check whether seconds were read as milliseconds";
        return Err(fault(field, Code::OutOfRange, message));
    }

    check_not_future(field, instant, now)?;
    Ok(instant)
}

/// Checks that the time in a field is at most five minutes ahead of `now`.
///
/// # Errors
/// [`FieldError`] with the code `future`.
pub fn check_not_future(field: &str, instant: Timestamp, now: Timestamp) -> Result<(), FieldError> {
    if instant > now.plus(MAX_CLOCK_LEAD) {
        return Err(fault(
            field,
            Code::Future,
            "this time is more than 5 minutes ahead of the edge's clock",
        ));
    }
    Ok(())
}

/// Parses a timestamp in one of the further formats that file imports accept. Returns `None` if the
/// text is ambiguous, for example because it has no UTC offset.
fn parse_unambiguous(text: &str) -> Option<Timestamp> {
    if let Some(instant) = written_time::since_epoch(text) {
        return Some(instant);
    }
    let written = WrittenTime::parse(text)?;
    let (WrittenDate::Plain(date) | WrittenDate::DayFirst(date) | WrittenDate::MonthFirst(date)) =
        written.date
    else {
        return None;
    };
    let instant = date
        .with_time(written.time_of_day?)
        .assume_offset(written.offset?);
    u64::try_from(instant.unix_timestamp_nanos() / 1000)
        .ok()
        .map(Timestamp)
}

/// Returns whether `text` begins with the same date, in the same format, as its RFC 3339 form
/// `local`.
fn has_date_of(text: &str, local: &str) -> bool {
    local
        .split('T')
        .next()
        .is_some_and(|date| text.starts_with(date))
}

/// Returns the error code and message for a timestamp in an unsupported format.
fn describe_bad_form(text: &str) -> (Code, String) {
    let date = text.split([' ', 'T', ',']).next().unwrap_or(text);
    let month = |part: &str| {
        part.parse::<u8>()
            .ok()
            .filter(|number| (1..=12).contains(number))
    };
    let mut parts = date.split(['/', '.', '-']);
    let first = parts.next().and_then(month);
    let second = parts.next().and_then(month);
    if first.is_some() && second.is_some() && first != second && parts.next().is_some() {
        let message = "the day and the month could be in either order: write 2026-11-24T08:00:00Z";
        return (Code::AmbiguousDate, message.to_owned());
    }
    (Code::Form, ParseTimeError::Form.to_string())
}

/// Rewrites a timestamp as PostgreSQL, MySQL, BigQuery or Python write it into RFC 3339.
fn rfc3339(text: &str) -> Cow<'_, str> {
    let Some((date, rest)) = text.split_at_checked(DATE_TIME_LENGTH) else {
        return text.into();
    };

    let end = rest
        .find(|c: char| c != '.' && !c.is_ascii_digit())
        .unwrap_or(rest.len());
    let (fraction, offset) = rest.split_at(end);
    let has_space = date.as_bytes()[10] == b' ';
    if !has_space && matches!(offset.as_bytes(), b"Z" | [b'+' | b'-', _, _, b':', _, _]) {
        return text.into();
    }

    let mut date = date.to_owned();
    if has_space {
        date.replace_range(10..11, "T");
    }

    let offset = offset.trim_start();
    let offset = match (offset, offset.len()) {
        ("UTC" | "GMT" | "utc" | "z", _) => "Z".to_owned(),
        // Add the colon to offsets written as +00 or +0000.
        (_, 3) => format!("{offset}:00"),
        (_, 5) => match offset.split_at_checked(3) {
            Some((hours, minutes)) => format!("{hours}:{minutes}"),
            None => offset.to_owned(),
        },
        _ => offset.to_owned(),
    };

    format!("{date}{fraction}{offset}").into()
}

/// Parses a Unix time in seconds (10 digits) or milliseconds (13 digits). These lengths cover the
/// years 2001 to 2286.
fn since_epoch(text: &str) -> Option<Timestamp> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    let number: u64 = whole
        .parse()
        .ok()
        .filter(|_| digits(whole) && digits(fraction))?;
    match whole.len() {
        10 => {
            let places = fraction.bytes().chain([b'0'; 6]).take(6);
            let micros = places.fold(0, |micros, digit| micros * 10 + u64::from(digit - b'0'));
            Some(Timestamp::from_seconds(number).plus(Duration::from_micros(micros)))
        }
        13 => Some(Timestamp(number * 1000)),
        _ => None,
    }
}
