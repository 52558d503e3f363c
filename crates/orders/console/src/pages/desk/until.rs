//! Converts between the end that a clerk types and the end that an order stores.
//!
//! A court that writes "until 23:59" includes that minute, but an order's ends are exclusive. The
//! exception is a period of whole hours: "from 18:00 until 19:00" is one hour, and a 61st minute
//! would turn an identification into a history.

use std::time::Duration;

use bailiwick_types::Timestamp;

use super::fields::local;

/// The field of an order with the start of its period.
pub(super) const PERIOD_START: &str = "scope.from";
/// The field of an order with the end of its period.
pub(super) const PERIOD_END: &str = "scope.to";
/// The fields of an order that say until when something lasts.
pub(super) const FIELDS: [&str; 3] = [PERIOD_END, "valid_until", "gag_until"];

const DAY: Duration = Duration::from_hours(24);
const HOUR: Duration = Duration::from_hours(1);

/// Parses a day, a minute or a second in UTC. Returns its start and its length.
fn parse_span(text: &str) -> Option<(Timestamp, Duration)> {
    let (rest, length) = match text.len() {
        10 => ("T00:00:00Z", DAY),
        16 => (":00Z", Duration::from_mins(1)),
        19 => ("Z", Duration::from_secs(1)),
        _ => return None,
    };
    let start = Timestamp::parse_rfc3339(&format!("{text}{rest}")).ok()?;
    Some((start, length))
}

/// Returns whether a text is a day, a minute or a second without a time zone.
pub(super) fn is_local(text: &str) -> bool {
    parse_span(text).is_some()
}

/// Parses the start of a period, as a form or an order has it.
pub(super) fn parse_start(text: &str) -> Option<Timestamp> {
    parse_span(text)
        .map(|(start, _)| start)
        .or_else(|| Timestamp::parse_rfc3339(text).ok())
}

/// Returns the exclusive end for a typed day, minute or second. `start` is the start of the period,
/// if it is one.
pub(super) fn parse_end(text: &str, start: Option<Timestamp>) -> Option<Timestamp> {
    let (typed, length) = parse_span(text)?;
    if length < DAY && is_whole_hours(start, typed) {
        Some(typed)
    } else {
        Some(typed.plus(length))
    }
}

/// Formats an exclusive end as a clerk would type it.
pub(super) fn format_end(end: Timestamp, start: Option<Timestamp>) -> String {
    local(&as_written(end, start).to_string())
}

/// Returns the time that an original gives for an exclusive end.
pub(in crate::pages) fn as_written(end: Timestamp, start: Option<Timestamp>) -> Timestamp {
    if is_whole_hours(start, end) {
        end
    } else {
        end.minus(Duration::from_micros(1))
    }
}

fn is_whole_hours(start: Option<Timestamp>, end: Timestamp) -> bool {
    start.is_some_and(|start| {
        start < end
            && end
                .since(start)
                .as_micros()
                .is_multiple_of(HOUR.as_micros())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_typed_end_includes_its_minute_or_day() {
        for (start, typed, end) in [
            ("2026-12-01T00:00", "2026-12-31T23:59", "2027-01-01T00:00"),
            ("2026-12-01T00:00", "2026-12-31", "2027-01-01T00:00"),
            ("2026-12-01", "2026-12-31T23:59:59", "2027-01-01T00:00"),
            ("2026-12-01T21:14", "2026-12-01T21:14", "2026-12-01T21:15"),
            ("2026-12-01T18:30", "2026-12-01T19:30", "2026-12-01T19:30"),
            ("", "2026-12-01T19:30", "2026-12-01T19:31"),
        ] {
            let start = parse_start(start);
            let end = parse_start(end).expect("a time");
            assert_eq!(parse_end(typed, start), Some(end), "{typed}");
            // A prefilled field must not move the end when it is submitted.
            assert_eq!(parse_end(&format_end(end, start), start), Some(end));
        }
        assert_eq!(parse_end("2026-12-32", None), None);
    }
}
