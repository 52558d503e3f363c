//! Property tests: an order survives a round trip, no value of a form is lost, and arbitrary bytes
//! never cause a panic.

use bailiwick_types::Timestamp;
use bailiwick_types::account::without_mobile_mark;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::writer::{Node, create, entry, group, identifier, json, message, text, xml};
use crate::{Identifier, Template, read, template};

/// The contents of one generated task: an identifier, and a window in minutes.
#[derive(Clone, Debug)]
struct SampleTask {
    identifier: Identifier,
    written: (&'static str, String),
    from: u32,
    minutes: u32,
}

fn asked() -> impl Strategy<Value = SampleTask> {
    let account = "[a-z&<>\"'é][a-z&<>\"' ]{0,20}[a-z]".prop_map(|account| {
        let written = ("ServiceAccessIdentifier", account.clone());
        (Identifier::Account(account), written)
    });
    let phone = "[1-9][0-9]{6,14}".prop_map(|digits| {
        let number = Identifier::Phone(format!("+{}", without_mobile_mark(digits.clone())));
        (number, ("InternationalE164", digits))
    });

    let other = "[a-z]{1,9}@example[.]org".prop_map(|value| {
        let kind = "EmailAddress".to_owned();
        let written = ("EmailAddress", value.clone());
        (Identifier::Other { kind, value }, written)
    });
    let identifier = prop_oneof![account, phone, other];

    (identifier, 0..30_000_000u32, 1..600_000u32).prop_map(
        |((identifier, written), from, minutes)| SampleTask {
            identifier,
            written,
            from,
            minutes,
        },
    )
}

fn minute(minute: u32) -> Timestamp {
    Timestamp::from_seconds(u64::from(minute) * 60)
}

fn task(asked: &SampleTask) -> (String, Node) {
    let (format, value) = &asked.written;
    let details = vec![
        entry("task:Type", "RequestType", "SubscriberData"),
        text("task:StartTime", minute(asked.from)),
        text("task:EndTime", minute(asked.from + asked.minutes)),
        group("task:RequestValues", vec![identifier(format, value)]),
    ];
    let id = "9e6c9d1a-07c8-46b1-8d65-5f1e9a3f2b02";
    create(
        "task:LDTaskObject",
        id,
        vec![group("task:RequestDetails", details)],
    )
}

/// Fills in some fields of a template. Returns the form and the values that were used.
fn filled(template: &str, fill: &[bool]) -> (String, Vec<String>) {
    let mut values = Vec::new();
    let mut fill = fill.iter().cycle();
    let mut lines = Vec::new();
    let mut words: Vec<&str> = Vec::new();
    for line in template.lines() {
        if let Some(word) = line
            .strip_prefix("#   \"")
            .and_then(|rest| rest.split('"').next())
        {
            words.push(word);
        }

        let Some((key, empty)) = line
            .split_once(" = ")
            .filter(|(key, _)| !key.starts_with('#'))
        else {
            lines.push(line.to_owned());
            continue;
        };

        let value = match key {
            _ if !fill.next().copied().unwrap_or_default() => None,
            "form" | "produce" => None,
            _ if empty == "false" => Some("true".to_owned()),
            _ if !words.is_empty() => words.last().map(|word| (*word).to_owned()),
            "state" => Some("FR".to_owned()),
            _ if key.contains("phone") || key.contains("fax") => {
                Some(format!("+33 1 99 00 {:04}", values.len()))
            }
            "ip_addresses" => Some("203.0.113.7:1 2026-12-20T18:03:00+01:00".to_owned()),
            _ if key.contains("date") || key.ends_with("_sent") || key.ends_with("_issued") => {
                Some("2026-12-21".to_owned())
            }
            _ if key.ends_with("from")
                || key.ends_with("to") && empty == "\"\"" && !key.contains("sent") =>
            {
                Some("2026-12-21".to_owned())
            }
            _ if key.contains('.')
                || [
                    "authority",
                    "officer",
                    "case_type",
                    "subject_role",
                    "terms_violation",
                    "valid_until",
                    "gag_until",
                ]
                .contains(&key) =>
            {
                None
            }
            _ => Some(format!("a text, number {}", values.len())),
        };

        words.clear();
        lines.push(match &value {
            None => line.to_owned(),
            Some(_) if empty == "false" => format!("{key} = true"),
            Some(value) if empty == "[]" => format!("{key} = [\"{value}\"]"),
            Some(value) => format!("{key} = \"{value}\""),
        });
        values.extend(value);
    }

    (lines.join("\n"), values)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, rng_seed: RngSeed::Fixed(23), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn an_order_that_was_written_reads_back_the_same(asked in prop::collection::vec(asked(), 1..6)) {
        let written = message(asked.iter().map(task).collect());
        for file in [xml(&written), json(&written)] {
            let received = read(file.as_bytes()).unwrap();
            prop_assert_eq!(&received.unread, &[]);
            let mut read: Vec<_> = received.parts.iter().flat_map(|part| {
                part.identifiers.iter().map(move |identifier| (identifier.clone(), part.from, part.to))
            }).collect();
            let mut expected: Vec<_> = asked.iter().map(|sample| {
                let end = minute(sample.from + sample.minutes);
                (sample.identifier.clone(), Some(minute(sample.from)), Some(end))
            }).collect();
            read.sort();
            expected.sort();
            prop_assert_eq!(read, expected);
        }
    }

    #[test]
    fn no_line_of_a_form_is_lost(fill in prop::collection::vec(any::<bool>(), 40)) {
        for kind in [Template::Production, Template::Preservation] {
            let (form, values) = filled(&template(kind).unwrap(), &fill);
            let received = read(form.as_bytes()).unwrap();
            let said = received.said[1..].iter().map(|said| said.value.clone());
            prop_assert_eq!(said.collect::<Vec<_>>(), values, "in the form's order");
        }
    }

    #[test]
    fn any_bytes_give_a_value_or_an_error(
        bytes in prop::collection::vec(any::<u8>(), 0..200),
        cut in 0..2000usize,
        sample in asked(),
    ) {
        let _ = read(&bytes);
        let written = message(vec![task(&sample)]);
        let form = template(Template::Production).unwrap();
        for file in [xml(&written), json(&written), form] {
            let mut file = file.into_bytes();
            let cut = cut.min(file.len());
            let end = (cut + bytes.len() / 8).min(file.len());
            file.splice(cut..end, bytes.iter().copied().take(8));
            if let Ok(received) = read(&file) {
                (0..received.parts.len())
                    .filter_map(|part| received.draft(part, &[]))
                    .for_each(|draft| _ = draft.order());
            }
        }
    }
}
