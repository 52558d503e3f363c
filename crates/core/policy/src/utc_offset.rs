//! The UTC offsets with which an order states its times. They give the order's own dates, which can
//! differ from the dates in UTC.

use std::fmt;

use bailiwick_types::Timestamp;

const MINUTE: i64 = 60_000_000;
const HOUR: i64 = 60 * MINUTE;
const DAY: i64 = 24 * HOUR;

/// The distance by which an authority's clock is ahead of UTC. A *local time* is a [`Timestamp`]
/// whose digits in UTC are those of that clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct UtcOffset {
    micros: i64,
}

impl UtcOffset {
    /// Returns the offset at the end of a time such as `2026-12-30T00:00+01:00`. It is zero for any
    /// other text.
    pub fn of_time(text: &str) -> Self {
        Self::stated_in(text).unwrap_or_default()
    }

    /// Returns the offset at the end of a time, if that has digits. `+00:00` is one, and `Z` is
    /// not.
    pub fn stated_in(text: &str) -> Option<Self> {
        let text = text.trim();
        let noon = Timestamp::from_seconds(36 * 3600);
        let suffix = text.get(text.len().saturating_sub(6)..).unwrap_or_default();
        Timestamp::parse_rfc3339(&format!("1970-01-02T12:00:00{suffix}"))
            .ok()
            .filter(|_| suffix.starts_with(['+', '-']))
            .map(|instant| Self::between(noon, instant))
    }

    /// Returns the offset of a clock that shows `local` at `instant`, in whole minutes.
    pub fn between(local: Timestamp, instant: Timestamp) -> Self {
        let micros = local.0.wrapping_sub(instant.0) as i64 / MINUTE * MINUTE;
        Self { micros }
    }

    /// Returns the smallest offset at which a day begins at `start`, if `end` is a whole day later.
    pub(crate) fn of_day(start: Timestamp, end: Timestamp) -> Option<Self> {
        let time = start.0 as i64 % DAY;
        let micros = if time >= DAY / 2 { DAY - time } else { -time };
        (end.since(start).as_secs() >= 23 * 3600 && time % MINUTE == 0).then_some(Self { micros })
    }

    /// Returns whether the offset is zero.
    pub fn is_utc(self) -> bool {
        self.micros == 0
    }

    /// Converts an instant to the local time.
    pub fn local(self, instant: Timestamp) -> Timestamp {
        Timestamp(instant.0.saturating_add_signed(self.micros))
    }

    /// Returns whether an instant is local midnight, which is how an order states only a date.
    pub fn is_midnight(self, instant: Timestamp) -> bool {
        self.local(instant).0 as i64 % DAY == 0
    }

    /// Formats an instant in RFC 3339 with this offset.
    pub fn format(self, instant: Timestamp) -> String {
        if self.is_utc() || instant.0.checked_add_signed(self.micros).is_none() {
            return instant.to_string();
        }
        self.local(instant)
            .to_string()
            .replace('Z', &self.to_string())
    }
}

/// The offsets of an order's further times. They differ from that of its time of issue if the
/// clocks change in between.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct WrittenOffsets {
    /// The offset of `scope.from`.
    pub from: UtcOffset,
    /// The offset of `scope.to`.
    pub to: UtcOffset,
    /// The offset of `valid_until`.
    pub valid_until: UtcOffset,
    /// The offset of `gag_until`.
    pub gag_until: UtcOffset,
}

impl fmt::Display for UtcOffset {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = if self.micros < 0 { '-' } else { '+' };
        let minutes = (self.micros / MINUTE).abs();
        write!(formatter, "{sign}{:02}:{:02}", minutes / 60, minutes % 60)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::Order;

    #[test]
    fn an_order_keeps_its_own_date() {
        for (issued, day_end, local, is_midnight) in [
            ("23T00:00:00+01:00", None, "23T00:00:00+01:00", true),
            ("23T00:00:00+14:00", None, "23T00:00:00+14:00", true),
            ("23T05:30:00+05:30", None, "23T05:30:00+05:30", false),
            ("23T22:00:00-03:30", None, "23T22:00:00-03:30", false),
            ("22T23:00:00Z", None, "22T23:00:00Z", false),
            ("22T23:00:00Z", Some("23T23"), "23T00:00:00+01:00", true),
            ("23T08:00:00Z", Some("24T08"), "23T00:00:00-08:00", true),
            ("23T15:00:00Z", Some("23T23"), "23T15:00:00Z", false),
        ] {
            let mut order: Value = include_str!("../../../../config/order.json")
                .parse()
                .expect("JSON");
            order["issued_at"] = format!("2026-11-{issued}").into();
            order["scope"] = json!({
                "subjects": ["ada"], "kinds": ["ip"], "purpose": "identify", "last_address": true,
                "day_end": day_end.map(|end| format!("2026-11-{end}:00:00Z")),
            });

            let order = Order::parse(&order.to_string()).expect("an order");
            let offset = order.issued_offset;
            let at = order.issued_at;
            assert_eq!(offset.format(at), format!("2026-11-{local}"));
            assert_eq!(offset.is_midnight(at), is_midnight, "{issued}");
        }
    }

    #[test]
    fn a_time_in_utc_gets_the_offset_of_the_issue() {
        let text = include_str!("../../../../config/order.json");
        let mut order: Value = text.parse().expect("JSON");
        order["issued_at"] = "2026-11-23T00:00:00+01:00".into();
        order["scope"]["from"] = "2026-07-01T00:00:00+02:00".into();
        order["valid_until"] = "2026-12-23T00:00:00+00:00".into();
        let offsets = Order::parse(&order.to_string()).expect("an order").offsets;
        assert_eq!(offsets.from.to_string(), "+02:00");
        assert_eq!(offsets.to.to_string(), "+01:00");
        assert!(offsets.valid_until.is_utc());
    }

    #[test]
    fn a_text_without_an_offset_is_in_utc() {
        for text in [
            "",
            "2026-11-23",
            "2026-11-23T09:00:00.1234Z",
            "+99:00",
            "ééé1",
        ] {
            assert!(UtcOffset::of_time(text).is_utc(), "{text}");
        }
    }
}
