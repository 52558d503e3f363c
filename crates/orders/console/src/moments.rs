//! Formats dates, times and durations in the user's language. Times are in UTC, or in the zone of
//! their order, and the page's script adds the reader's local time.

use bailiwick_answer::Language;
use bailiwick_policy::UtcOffset;
use bailiwick_types::Timestamp;
use bailiwick_types::time::MICROS_PER_MINUTE;

use crate::texts::moments as text;
use crate::words::Text;

const MONTHS: [Text; 12] = [
    text::MONTH_JAN,
    text::MONTH_FEB,
    text::MONTH_MAR,
    text::MONTH_APR,
    text::MONTH_MAY,
    text::MONTH_JUN,
    text::MONTH_JUL,
    text::MONTH_AUG,
    text::MONTH_SEP,
    text::MONTH_OCT,
    text::MONTH_NOV,
    text::MONTH_DEC,
];

/// Formats a date, for example as `23 Nov 2026`.
pub(crate) fn day(language: Language, at: Timestamp) -> String {
    language.date_with(at, &MONTHS)
}

/// Formats a time to the minute, for example as `23 Nov 2026, 09:00 UTC`.
pub(crate) fn at(language: Language, at: Timestamp) -> String {
    let text = at.to_string();
    let time = text.get(11..16).unwrap_or_default();
    format!("{}, {time} UTC", day(language, at))
}

/// Formats a time as a clock with this offset shows it, for example as
/// `23 Nov 2026, 14:30 UTC+05:30`.
pub(crate) fn at_offset(language: Language, instant: Timestamp, offset: UtcOffset) -> String {
    at(language, offset.local(instant)) + &after_utc(offset)
}

/// Returns the text that follows `UTC` in the name of an offset.
pub(crate) fn after_utc(offset: UtcOffset) -> String {
    if offset.is_utc() {
        String::new()
    } else {
        offset.to_string()
    }
}

/// Formats the time until a deadline in the largest useful unit, for example as `in 3 hours` or
/// `overdue by 2 days`.
pub(crate) fn time_left(language: Language, due: Timestamp, now: Timestamp) -> String {
    let minutes = due.0.abs_diff(now.0) / MICROS_PER_MINUTE;
    let length = match minutes {
        0..120 => text::minutes(language, minutes),
        120..2880 => text::hours(language, minutes / 60),
        _ => text::days(language, minutes / 1440),
    };
    if due <= now {
        text::overdue_by(language, &length)
    } else {
        text::due_in(language, &length)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn instant(text: &str) -> Timestamp {
        Timestamp::parse_rfc3339(text).expect("an instant")
    }

    #[test]
    fn an_instant_is_written_as_people_do() {
        let first = instant("2026-03-01T09:05:59Z");
        let written = Language::ALL.map(|language| at(language, first));
        assert_eq!(
            written,
            [
                "1 Mar 2026, 09:05 UTC",
                "1er mars 2026, 09:05 UTC",
                "1. März 2026, 09:05 UTC"
            ]
        );
        let last = instant("2026-12-31T23:59:59.5Z");
        assert_eq!(at(Language::French, last), "31 déc. 2026, 23:59 UTC");
    }

    #[test]
    fn a_deadline_is_said_in_the_unit_that_matters() {
        let now = instant("2026-11-20T12:00:00Z");
        for (due, said) in [
            (
                "2026-11-20T12:30:00Z",
                ["in 30 minutes", "dans 30 minutes", "in 30 Minuten"],
            ),
            (
                "2026-11-20T15:10:00Z",
                ["in 3 hours", "dans 3 heures", "in 3 Stunden"],
            ),
            (
                "2026-11-30T12:00:00Z",
                ["in 10 days", "dans 10 jours", "in 10 Tagen"],
            ),
            (
                "2026-11-18T12:00:00Z",
                [
                    "overdue by 2 days",
                    "en retard de 2 jours",
                    "seit 2 Tagen überfällig",
                ],
            ),
            (
                "2026-11-20T12:01:00Z",
                ["in 1 minute", "dans 1 minute", "in 1 Minute"],
            ),
        ] {
            let left = Language::ALL.map(|language| time_left(language, instant(due), now));
            assert_eq!(left, said);
        }
    }
}
