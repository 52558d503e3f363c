//! Says in the page's language which limit a rule found exceeded.

use bailiwick_answer::Language;
use bailiwick_policy::{Measurement, Reason};

use super::cases::number;
use crate::moments;
use crate::texts::limits::*;

/// Returns a sentence with the value and the limit behind a failed rule, or `None` if the reason
/// involves no limit.
pub(crate) fn limit(language: Language, reason: Reason, evidence: &str) -> Option<String> {
    let figure = |value| number(language, value);
    Some(match (reason, Measurement::parse(evidence)?) {
        (
            Reason::OrderExpired | Reason::OrderNotValidYet,
            Measurement::Validity { from, until },
        ) => {
            let [from, until] = [from, until].map(|at| moments::at(language, at));
            validity(language, &from, &until)
        }
        (
            Reason::WindowTooLong,
            Measurement::Window {
                minutes,
                max_minutes,
            },
        ) => {
            let [length, limit] = lengths(language, minutes, max_minutes);
            period_length(language, &length, &limit)
        }
        (
            Reason::TooManySubjects,
            Measurement::RequestSize {
                subjects: count,
                max_subjects: limit,
                ..
            },
        )
        | (
            Reason::SeveralPeople,
            Measurement::People {
                people: count,
                max_people: limit,
            },
        ) => accounts(language, &figure(count), &figure(limit)),
        (
            Reason::CapOutOfRange,
            Measurement::RequestSize {
                cap, max_records, ..
            },
        ) => cap_too_high(language, &figure(cap), &figure(max_records)),
        (Reason::MoreThanCap, Measurement::RequestSize { cap, selected, .. }) => {
            selection(language, &figure(selected?), &figure(cap))
        }
        (
            Reason::OffenceTooMinor | Reason::SentenceNotStated,
            Measurement::OffenceThreshold { years },
        ) => threshold(language, &figure(years)),
        (Reason::GagTooLong, Measurement::GagLimit { days }) => secrecy(language, &figure(days)),
        (
            _,
            Measurement::Arrival {
                arrived_at,
                wait_until,
            },
        ) => {
            let [arrival, end] = [arrived_at, wait_until].map(|at| moments::at(language, at));
            wait(language, &arrival, &end)
        }
        (_, Measurement::ValidationPeriod { hours }) => validation(language, &figure(hours)),
        _ => return None,
    })
}

/// Formats a period's length and its limit, which are given in minutes, in the largest unit that
/// suits the limit. The length is rounded up and the limit down, so that they never look equal.
fn lengths(language: Language, length: u32, limit: u32) -> [String; 2] {
    let (minutes, unit) = match limit {
        0..120 => (1, MINUTES),
        120..2880 => (60, HOURS),
        _ => (1440, DAYS),
    };

    let tenths = [
        (u64::from(length) * 10).div_ceil(minutes),
        u64::from(limit) * 10 / minutes,
    ];

    tenths.map(|tenths| {
        let whole = number(language, u32::try_from(tenths / 10).unwrap_or(u32::MAX));
        let unit = language.of(unit);
        match tenths % 10 {
            0 => format!("{whole} {unit}"),
            rest => format!("{whole}{}{rest} {unit}", language.of(DECIMAL_SEPARATOR)),
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_limit_is_stated_with_the_value_that_exceeds_it() {
        let counts = "12 of 10 subjects, cap 100 of 1000 records, 4000 selected";
        for (reason, evidence, english, german) in [
            (
                Reason::WindowTooLong,
                "262801 minutes; the limit is 262800",
                "It covers 182.6 days, and under our own policy the limit is 182.5 days.",
                "Er umfasst 182,6 Tage, unsere eigenen Regeln erlauben höchstens 182,5 Tage.",
            ),
            (
                Reason::TooManySubjects,
                counts,
                "It concerns 12 accounts, and under our own policy the limit is 10.",
                "Betroffen sind 12 Konten, unsere eigenen Regeln erlauben höchstens 10.",
            ),
            (
                Reason::MoreThanCap,
                counts,
                "4,000 records were found, and the request's limit is 100.",
                "Gefunden wurden 4.000 Datensätze, die Grenze des Ersuchens liegt bei 100.",
            ),
            (
                Reason::ArrivalShortensWait,
                "arrived 2026-11-23T09:00:00Z and waits until 2026-12-03T09:00:00Z",
                "The stated arrival is 23 Nov 2026, 09:00 UTC, so the wait ends on 3 Dec 2026, 09:00 UTC.",
                "Als Eingang ist der 23. Nov. 2026, 09:00 UTC angegeben, die Wartezeit endet daher am 3. Dez. 2026, 09:00 UTC.",
            ),
            (
                Reason::OrderExpired,
                "valid 2026-11-23T09:00:00Z to 2026-12-23T09:00:00Z",
                "The order is valid from 23 Nov 2026, 09:00 UTC to 23 Dec 2026, 09:00 UTC.",
                "Die Anordnung gilt vom 23. Nov. 2026, 09:00 UTC bis zum 23. Dez. 2026, 09:00 UTC.",
            ),
        ] {
            let said = |language| limit(language, reason, evidence);
            assert_eq!(said(Language::English).as_deref(), Some(english));
            assert_eq!(said(Language::German).as_deref(), Some(german));
        }

        assert_eq!(
            limit(Language::French, Reason::SpeechOffence, "1 of 256"),
            None
        );
    }
}
