//! Describes the period of an order, and that of a request, which may be shorter. Both are in the
//! order's zone, so that they can be compared with the original.

use std::collections::BTreeSet;

use bailiwick_answer::Language;
use bailiwick_envelope::request::{DisclosureRequest, ScopeLine};
use bailiwick_policy::{Order, WrittenOffsets};
use bailiwick_types::Timestamp;

use super::facts::{Fact, Value, describe_extent, describe_last_address, fact, written};
use crate::moments;
use crate::pages::desk::until;
use crate::words::desk::tables;
use crate::words::{arrival, case};

/// Describes an order's period, unless the original states its start and its end.
pub(super) fn in_words(language: Language, order: &Order) -> Option<String> {
    let current = || language.of(arrival::CURRENT_NUMBER).to_owned();
    describe_extent(language, order)
        .or_else(|| describe_last_address(language, order))
        .or_else(|| order.scope.is_current.then(current))
}

/// Returns a period's start and its last second, because its exclusive end would look later than
/// the original's "until 09:20" or "until 3 November". Whole hours within a day keep their end.
pub(super) fn bounds(
    language: Language,
    from: Timestamp,
    to: Timestamp,
    offsets: WrittenOffsets,
) -> [Value; 2] {
    let start = if offsets.to.is_midnight(to) {
        None
    } else {
        Some(from)
    };
    let last = until::as_written(to, start);
    let mut end = written(language, last.minute().start(), offsets.to);
    if last != to {
        let local = offsets.to.local(last);
        let day = moments::day(language, local);
        let text = local.to_string();
        let time = text.get(11..19).unwrap_or_default();
        end.text = format!("{day}, {time} UTC{}", moments::after_utc(offsets.to));
    }
    [written(language, from, offsets.from), end]
}

pub(super) fn of_order(language: Language, order: &Order) -> Fact {
    let text = in_words(language, order).unwrap_or_else(|| {
        let [from, to] = bounds(language, order.scope.from, order.scope.to, order.offsets);
        case::from_to(language, &from.text, &to.text)
    });
    fact(language.of(case::ORDER_PERIOD), text)
}

/// Lists each different period in the scope that a reviewer signs, with its kinds of records.
pub(super) fn of_request(
    language: Language,
    request: &DisclosureRequest,
    order: Option<&Order>,
) -> Fact {
    let offsets = order.map(|order| order.offsets).unwrap_or_default();
    let describe = |line: &ScopeLine| -> Value {
        let [from, to] = bounds(language, line.from.start(), line.to.start(), offsets);
        let kinds = line
            .categories
            .iter()
            .map(|kind| tables::kind(language, *kind))
            .collect::<Vec<_>>()
            .join(", ");

        match line.from.0 {
            0 => case::kinds_until(language, &kinds, &to.text).into(),
            _ => case::kinds_from_to(language, &kinds, &from.text, &to.text).into(),
        }
    };

    let mut seen = BTreeSet::new();
    let distinct = request
        .scope
        .iter()
        .filter(|line| seen.insert((line.from, line.to, line.categories.clone())));

    Fact {
        name: language.of(case::REQUEST_PERIOD),
        values: distinct.map(describe).collect(),
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{Category, Minute, SubjectPseudonym};

    use super::*;

    #[test]
    fn a_narrowed_request_shows_its_own_period_beside_the_orders_dates() {
        let sample = include_str!("../../../../../../config/order.json");
        let mut order: serde_json::Value = sample.parse().expect("JSON");
        order["issued_at"] = "2026-11-23T00:00:00+05:30".into();
        order["scope"]["from"] = "2026-10-31T18:30:00Z".into();
        order["scope"]["to"] = "2026-11-20T18:30:00Z".into();

        let order = Order::parse(&order.to_string()).expect("an order");
        let line = |subject, kind, from| ScopeLine {
            subject: SubjectPseudonym([subject; 16]),
            categories: vec![kind],
            from,
            to: order.scope.to.minute(),
        };

        let part = Timestamp::parse_rfc3339("2026-11-10T12:00:00Z")
            .expect("a time")
            .minute();
        let mut request = bailiwick_testkit::requests::request("DE");
        request.scope = vec![
            line(1, Category::Ip, part),
            line(2, Category::Ip, part),
            line(3, Category::Phone, Minute(0)),
        ];

        let texts = |fact: Fact| Vec::from_iter(fact.values.into_iter().map(|value| value.text));
        assert_eq!(
            texts(of_order(Language::English, &order)),
            ["From 1 Nov 2026, 00:00 UTC+05:30 to 20 Nov 2026, 23:59:59 UTC+05:30"]
        );
        assert_eq!(
            texts(of_request(Language::English, &request, Some(&order))),
            [
                "IP addresses: from 10 Nov 2026, 17:30 UTC+05:30 to 20 Nov 2026, 23:59:59 UTC+05:30",
                "Phone numbers: at any time up to 20 Nov 2026, 23:59:59 UTC+05:30",
            ]
        );
    }
}
