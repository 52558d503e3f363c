//! Says in the page's language which limit a rule found exceeded.

use bailiwick_answer::Language;
use bailiwick_policy::{Measurement, Reason};

use super::cases::number;
use crate::moments;

/// Returns a sentence with the value and the limit behind a failed rule, or `None` if the reason
/// involves no limit.
pub(crate) fn limit(language: Language, reason: Reason, evidence: &str) -> Option<String> {
    let numbers = |values: &[u32]| -> Vec<String> {
        values
            .iter()
            .map(|value| number(language, *value))
            .collect()
    };
    let (texts, values) = match (reason, Measurement::parse(evidence)?) {
        (
            Reason::OrderExpired | Reason::OrderNotValidYet,
            Measurement::Validity { from, until },
        ) => (
            [
                "The order is valid from {0} to {1}.",
                "L'injonction est valable du {0} au {1}.",
                "Die Anordnung gilt vom {0} bis zum {1}.",
            ],
            vec![moments::at(language, from), moments::at(language, until)],
        ),
        (
            Reason::WindowTooLong,
            Measurement::Window {
                minutes,
                max_minutes,
            },
        ) => (
            [
                "It covers {0}, and the limit is {1}.",
                "Elle couvre {0}, et la limite est de {1}.",
                "Er umfasst {0}, erlaubt sind höchstens {1}.",
            ],
            lengths(language, minutes, max_minutes).to_vec(),
        ),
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
        ) => (
            [
                "It concerns {0} accounts, and the limit is {1}.",
                "Cela concerne {0} comptes, et la limite est de {1}.",
                "Betroffen sind {0} Konten, die Grenze liegt bei {1}.",
            ],
            numbers(&[count, limit]),
        ),
        (
            Reason::CapOutOfRange,
            Measurement::RequestSize {
                cap, max_records, ..
            },
        ) => (
            [
                "The request allows {0} records, and the policy allows 1 to {1}.",
                "La demande permet {0} enregistrements, et les règles en permettent de 1 à {1}.",
                "Das Ersuchen lässt {0} Datensätze zu, die Regeln erlauben 1 bis {1}.",
            ],
            numbers(&[cap, max_records]),
        ),
        (Reason::MoreThanCap, Measurement::RequestSize { cap, selected, .. }) => (
            [
                "{0} records were found, and the request's limit is {1}.",
                "{0} enregistrements ont été trouvés, et la limite de la demande est de {1}.",
                "Gefunden wurden {0} Datensätze, die Grenze des Ersuchens liegt bei {1}.",
            ],
            numbers(&[selected?, cap]),
        ),
        (Reason::OffenceTooMinor, Measurement::OffenceThreshold { years }) => (
            [
                "The maximum sentence in years must be at least {0}.",
                "La peine maximale, en années, doit être d'au moins {0}.",
                "Die Höchststrafe in Jahren muss mindestens {0} betragen.",
            ],
            numbers(&[years]),
        ),
        (Reason::GagTooLong, Measurement::GagLimit { days }) => (
            [
                "The limit is {0} days.",
                "La limite est de {0} jours.",
                "Erlaubt sind höchstens {0} Tage.",
            ],
            numbers(&[days]),
        ),
        (
            _,
            Measurement::Arrival {
                arrived_at,
                wait_until,
            },
        ) => (
            [
                "The stated arrival is {0}, so the wait ends on {1}.",
                "L'arrivée indiquée est le {0}, et l'attente prend donc fin le {1}.",
                "Als Eingang ist der {0} angegeben, die Wartezeit endet daher am {1}.",
            ],
            vec![
                moments::at(language, arrived_at),
                moments::at(language, wait_until),
            ],
        ),
        (_, Measurement::ValidationPeriod { hours }) => (
            [
                "The time limit is {0} hours from receipt.",
                "Le délai est de {0} heures après la réception.",
                "Die Frist beträgt {0} Stunden ab Eingang.",
            ],
            numbers(&[hours]),
        ),
        _ => return None,
    };
    Some(fill_in(language.of(texts), &values))
}

/// Replaces `{0}`, `{1}` and so on in a text.
fn fill_in(text: &str, values: &[String]) -> String {
    values
        .iter()
        .enumerate()
        .fold(text.to_owned(), |text, (at, value)| {
            text.replace(&format!("{{{at}}}"), value)
        })
}

/// Formats a period's length and its limit, which are given in minutes, in the largest unit that
/// suits the limit. The length is rounded up and the limit down, so that they never look equal.
fn lengths(language: Language, length: u32, limit: u32) -> [String; 2] {
    let (minutes, unit) = match limit {
        0..120 => (1, ["minutes", "minutes", "Minuten"]),
        120..2880 => (60, ["hours", "heures", "Stunden"]),
        _ => (1440, ["days", "jours", "Tage"]),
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
            rest => format!("{whole}{}{rest} {unit}", language.of([".", ",", ","])),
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
                "It covers 182.6 days, and the limit is 182.5 days.",
                "Er umfasst 182,6 Tage, erlaubt sind höchstens 182,5 Tage.",
            ),
            (
                Reason::TooManySubjects,
                counts,
                "It concerns 12 accounts, and the limit is 10.",
                "Betroffen sind 12 Konten, die Grenze liegt bei 10.",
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
