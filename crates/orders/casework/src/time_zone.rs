//! The time zones in which orders state their times: `MEZ`, `UTC+2`, `+01:00` or `Europe/Berlin`.

use bailiwick_client::normalise::written_time::offset;
use bailiwick_types::{Jurisdiction, Timestamp};
use jiff::tz::{Offset, TimeZone, TimeZoneDatabase};

/// Abbreviations, each with its hours ahead of UTC, and with a place that uses it for a part of the
/// year.
const ABBREVIATIONS: [(&[&str], i8, &str); 11] = [
    (&["WET", "WEZ"], 0, "Europe/Lisbon"),
    (&["WEST", "WESZ", "BST"], 1, "Europe/Lisbon"),
    (&["CET", "MEZ", "HNEC"], 1, "Europe/Berlin"),
    (&["CEST", "MESZ", "HAEC"], 2, "Europe/Berlin"),
    (&["EET", "OEZ"], 2, "Europe/Helsinki"),
    (&["EEST", "OESZ"], 3, "Europe/Helsinki"),
    (&["EST"], -5, "America/New_York"),
    (&["EDT"], -4, "America/New_York"),
    (&["MDT"], -6, "America/Denver"),
    (&["PST"], -8, "America/Los_Angeles"),
    (&["PDT"], -7, "America/Los_Angeles"),
];

/// The meanings of the abbreviations that have several, each with its minutes ahead of UTC.
const MEANINGS: [(&str, i32); 22] = [
    ("AMT:America/Manaus", -240),
    ("AMT:Asia/Yerevan", 240),
    ("AST:America/Halifax", -240),
    ("AST:Asia/Riyadh", 180),
    ("BST:Europe/London", 60),
    ("BST:Asia/Dhaka", 360),
    ("CDT:America/Chicago", -300),
    ("CDT:America/Havana", -240),
    ("CST:America/Chicago", -360),
    ("CST:Asia/Shanghai", 480),
    ("CST:America/Havana", -300),
    ("GST:Asia/Dubai", 240),
    ("GST:Pacific/Guam", 600),
    ("IST:Asia/Kolkata", 330),
    ("IST:Europe/Dublin", 60),
    ("IST:Asia/Jerusalem", 120),
    ("MST:America/Denver", -420),
    ("MST:Asia/Kuala_Lumpur", 480),
    ("PST:America/Los_Angeles", -480),
    ("PST:Asia/Manila", 480),
    ("SST:Asia/Singapore", 480),
    ("SST:Pacific/Pago_Pago", -660),
];

/// Returns whether an abbreviation in an order from `forum` needs a choice among its [`meanings`].
/// `PST` and `BST` keep their usual reading where no other is likely.
pub fn is_ambiguous(word: &str, forum: Option<Jurisdiction>) -> bool {
    let is_from = |state: &str| forum.is_some_and(|forum| forum.as_str() == state);
    match word.trim().to_ascii_uppercase().as_str() {
        "PST" => is_from("PH"),
        "BST" => !is_from("GB"),
        _ => !meanings(word).is_empty(),
    }
}

/// Lists the meanings of an abbreviation that has several. Each has a text for [`Zone::parse`], and
/// a label such as `Asia/Kolkata (UTC+05:30)`.
pub fn meanings(word: &str) -> Vec<(&'static str, String)> {
    let word = word.trim().to_ascii_uppercase();
    let describe = |&(text, minutes): &(&'static str, i32)| {
        let place = text.strip_prefix(&word)?.strip_prefix(':')?;
        let sign = if minutes < 0 { '-' } else { '+' };
        let hours = minutes.abs() / 60;
        let rest = minutes.abs() % 60;
        Some((text, format!("{place} (UTC{sign}{hours:02}:{rest:02})")))
    };
    MEANINGS.iter().filter_map(describe).collect()
}

/// A time zone. A *local time* in this module is a [`Timestamp`] whose digits in UTC are those of
/// the local clock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Zone {
    rules: TimeZone,
    /// The place whose clocks an abbreviation describes.
    place: Option<&'static str>,
}

impl Zone {
    /// Parses an abbreviation, one of its [`meanings`], an offset or the name of a place, in any
    /// letter case.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.trim().to_ascii_uppercase().replace(' ', "");
        let known = ABBREVIATIONS
            .iter()
            .find(|(names, ..)| names.contains(&text.as_str()));
        if let Some((_, hours, place)) = known {
            let rules = TimeZone::fixed(Offset::constant(*hours));
            return Some(Self {
                rules,
                place: Some(place),
            });
        }

        if let Some((meaning, minutes)) = MEANINGS
            .iter()
            .find(|(meaning, _)| meaning.eq_ignore_ascii_case(&text))
        {
            return Some(Self {
                rules: TimeZone::fixed(Offset::from_seconds(minutes * 60).ok()?),
                place: meaning.split_once(':').map(|(_, place)| place),
            });
        }

        let mut distance = ["UTC", "GMT"]
            .iter()
            .find_map(|prefix| text.strip_prefix(prefix).filter(|rest| !rest.is_empty()))
            .unwrap_or(&text)
            .to_owned();
        if distance.len() == 2 && distance.starts_with(['+', '-']) {
            distance.insert(1, '0');
        }

        let rules = match offset(&distance) {
            Some(offset) => TimeZone::fixed(Offset::from_seconds(offset.whole_seconds()).ok()?),
            // The names under `Etc` have the opposite sign of what people expect.
            None if text.contains('/') && !text.starts_with("ETC/") => find_place(&text)?,
            None => return None,
        };
        Some(Self { rules, place: None })
    }

    /// Converts a local time to an instant. Returns `None` if a clock change skipped or repeated
    /// it.
    pub fn instant(&self, local: Timestamp) -> Option<Timestamp> {
        let clock = TimeZone::UTC.to_datetime(to_jiff(local)?);
        let instant = self
            .rules
            .to_ambiguous_timestamp(clock)
            .unambiguous()
            .ok()?;
        u64::try_from(instant.as_microsecond()).ok().map(Timestamp)
    }

    /// Returns whether the zone is winter time and the instant is in summer, or the reverse. People
    /// often write `MEZ` all year, and the time is then an hour off.
    pub fn is_out_of_season(&self, instant: Timestamp) -> bool {
        self.place
            .and_then(find_place)
            .zip(to_jiff(instant))
            .is_some_and(|(place, at)| place.to_offset(at) != self.rules.to_offset(at))
    }
}

fn find_place(name: &str) -> Option<TimeZone> {
    TimeZoneDatabase::bundled()
        .get(name)
        .ok()
        .filter(|place| !place.is_unknown())
}

fn to_jiff(at: Timestamp) -> Option<jiff::Timestamp> {
    jiff::Timestamp::from_microsecond(i64::try_from(at.micros()).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(text: &str) -> Timestamp {
        Timestamp::parse_rfc3339(&format!("2026-{text}:00Z")).expect("a time")
    }

    #[test]
    fn each_meaning_is_the_time_of_its_place_in_some_season() {
        for (text, _) in MEANINGS {
            let zone = Zone::parse(text).expect(text);
            assert!(zone.place.and_then(find_place).is_some(), "{text}");
            let seasons = ["01-15T12:00", "07-15T12:00"].map(at);
            assert!(
                !seasons.iter().all(|at| zone.is_out_of_season(*at)),
                "{text}"
            );
        }

        for (word, forum, expected) in [
            ("ist", "IN", true),
            ("CST", "US", true),
            ("BST", "DE", true),
            ("BST", "GB", false),
            ("PST", "PH", true),
            ("PST", "US", false),
            ("CET", "DE", false),
            ("", "DE", false),
        ] {
            assert_eq!(is_ambiguous(word, forum.parse().ok()), expected, "{word}");
        }

        assert_eq!(meanings("IST")[0].1, "Asia/Kolkata (UTC+05:30)");
    }

    #[test]
    fn a_local_time_is_converted_unless_it_is_ambiguous() {
        for (zone, local, expected) in [
            ("MEZ", "12-01T21:14", Some("12-01T20:14")),
            ("mesz", "07-01T00:30", Some("06-30T22:30")),
            ("UTC", "12-01T21:14", Some("12-01T21:14")),
            ("UTC +2", "12-01T21:14", Some("12-01T19:14")),
            ("-05:00", "12-01T21:14", Some("12-02T02:14")),
            ("Europe/Berlin", "07-01T21:14", Some("07-01T19:14")),
            ("Europe/Berlin", "10-25T02:30", None),
            ("Europe/Berlin", "03-29T02:30", None),
        ] {
            let zone = Zone::parse(zone).expect(zone);
            assert_eq!(zone.instant(at(local)), expected.map(at), "{local}");
        }

        for text in ["", "CST", "Etc/GMT+1", "Europe/Atlantis", "UTC+99", "+é"] {
            assert_eq!(Zone::parse(text), None, "{text}");
        }

        let winter = Zone::parse("MEZ").expect("a zone");
        assert!(winter.is_out_of_season(at("07-01T12:00")));
        assert!(!winter.is_out_of_season(at("12-01T12:00")));
    }
}
