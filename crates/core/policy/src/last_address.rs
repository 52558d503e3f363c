//! The cut-off of an order for the last IP address (docs/decisions/0033-last-address.md).

use std::time::Duration;

use bailiwick_types::{Minute, Timestamp};

/// The length of the day on which the clocks go back.
const LONGEST_DAY: Duration = Duration::from_hours(25);

/// The time up to which an order asks for each account's last IP address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LastAddress {
    issued_at: Timestamp,
    /// The first instant after the day of issue, if the order has only a date.
    day_end: Option<Timestamp>,
}

impl LastAddress {
    /// Returns `None` unless `day_end` is within a day after `issued_at`.
    pub(crate) fn new(issued_at: Timestamp, day_end: Option<Timestamp>) -> Option<Self> {
        day_end
            .is_none_or(|end| issued_at < end && end <= issued_at.plus(LONGEST_DAY))
            .then_some(Self { issued_at, day_end })
    }

    /// Returns the order's time of issue, which is the start of the day if it has only a date.
    pub fn issued_at(&self) -> Timestamp {
        self.issued_at
    }

    /// Returns the first instant after the day of issue, if the order has only a date.
    pub fn day_end(&self) -> Option<Timestamp> {
        self.day_end
    }

    /// Returns the first minute whose addresses no longer count, for an order that was first
    /// entered at `first_entry`.
    pub fn end(&self, first_entry: Timestamp) -> Minute {
        let last = self.day_end.map_or(self.issued_at, |end| {
            first_entry.min(end.minus(Duration::from_micros(1)))
        });
        Minute(last.minute().0.saturating_add(1))
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::Timestamp;

    use crate::Order;

    /// Parses the sample order, which was issued on 23 November at 09:00, with other fields in its
    /// scope.
    fn order(subject: &str, fields: &str) -> Result<Order, &'static str> {
        let sample = include_str!("../../../../config/order.json");
        let (head, _) = sample.split_once("\"scope\"").expect("a scope");
        let scope = format!(r#"{{"subjects": ["{subject}"], "purpose": "identify", {fields}}}"#);
        Order::parse(&format!("{head}\"scope\": {scope}}}")).map_err(|refusal| refusal.field)
    }

    const LAST: &str = r#""kinds": ["ip"], "last_address": true"#;

    #[test]
    fn the_cutoff_includes_the_minute_of_issue_or_of_the_first_entry() {
        let by_day = format!(r#"{LAST}, "day_end": "2026-11-23T23:00:00Z""#);
        for (fields, entry, end) in [
            (LAST, "25T10:00:00", "23T09:01:00"),
            (&by_day, "25T10:00:00", "23T23:00:00"),
            (&by_day, "23T14:05:59", "23T14:06:00"),
        ] {
            let at = |time| Timestamp::parse_rfc3339(&format!("2026-11-{time}Z")).expect("a time");
            let scope = order("ada", fields).expect("an order").scope;
            let cutoff = scope.last_address.expect("a cut-off");
            assert_eq!(cutoff.end(at(entry)).start(), at(end));
        }
    }

    #[test]
    fn the_last_address_is_an_explicit_choice_without_a_period() {
        let with = |further: &str| format!("{LAST}, {further}");
        for (subject, fields, field) in [
            ("ada", LAST.replace("true", "false"), "scope.from"),
            ("ada", LAST.replace("ip", "phone"), "scope.last_address"),
            (
                "ada",
                with(r#""to": "2026-11-20T19:00:00Z""#),
                "scope.last_address",
            ),
            ("203.0.113.7", LAST.to_owned(), "scope.last_address"),
            (
                "ada",
                with(r#""day_end": "2026-11-24T10:01:00Z""#),
                "scope.day_end",
            ),
            (
                "ada",
                with(r#""day_end": "2026-11-23T09:00:00Z""#),
                "scope.day_end",
            ),
            (
                "ada",
                r#""kinds": ["phone"], "day_end": "2026-11-24T00:00:00Z""#.to_owned(),
                "scope.day_end",
            ),
        ] {
            assert_eq!(order(subject, &fields).err(), Some(field), "{fields}");
        }

        assert!(order("+33612345678", LAST).is_ok());
    }
}
