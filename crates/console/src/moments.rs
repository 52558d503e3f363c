//! Formats dates, times and durations in the user's language. All times are in UTC, and the page's
//! script adds the reader's local time.

use bailiwick_answer::Language;
use bailiwick_types::Timestamp;
use bailiwick_types::time::MICROS_PER_MINUTE;

const MONTHS: [[&str; 3]; 12] = [
    ["Jan", "janv.", "Jan."],
    ["Feb", "févr.", "Feb."],
    ["Mar", "mars", "März"],
    ["Apr", "avril", "Apr."],
    ["May", "mai", "Mai"],
    ["Jun", "juin", "Juni"],
    ["Jul", "juil.", "Juli"],
    ["Aug", "août", "Aug."],
    ["Sep", "sept.", "Sept."],
    ["Oct", "oct.", "Okt."],
    ["Nov", "nov.", "Nov."],
    ["Dec", "déc.", "Dez."],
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

/// Formats the time until a deadline in the largest useful unit, for example as `in 3 hours` or
/// `overdue by 2 days`.
pub(crate) fn time_left(language: Language, due: Timestamp, now: Timestamp) -> String {
    let minutes = due.0.abs_diff(now.0) / MICROS_PER_MINUTE;
    let (count, unit) = match minutes {
        0..120 => (minutes, 0),
        120..2880 => (minutes / 60, 1),
        _ => (minutes / 1440, 2),
    };
    let units = match (language, count) {
        (Language::English, 1) => ["minute", "hour", "day"],
        (Language::English, _) => ["minutes", "hours", "days"],
        (Language::French, 0 | 1) => ["minute", "heure", "jour"],
        (Language::French, _) => ["minutes", "heures", "jours"],
        (Language::German, 1) => ["Minute", "Stunde", "Tag"],
        (Language::German, _) => ["Minuten", "Stunden", "Tagen"],
    };
    let length = format!("{count} {}", units[unit]);
    match (language, due <= now) {
        (Language::English, false) => format!("in {length}"),
        (Language::English, true) => format!("overdue by {length}"),
        (Language::French, false) => format!("dans {length}"),
        (Language::French, true) => format!("en retard de {length}"),
        (Language::German, false) => format!("in {length}"),
        (Language::German, true) => format!("seit {length} überfällig"),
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
