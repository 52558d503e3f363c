//! Timestamps and whole minutes, and their text form in RFC 3339. This module never reads a clock.

use std::fmt;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use time::format_description::well_known::Rfc3339;
use time::{OffsetDateTime, UtcOffset};

/// An instant before the year 10000, in microseconds since 1970-01-01T00:00:00Z.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Default,
)]
#[serde(transparent)]
pub struct Timestamp(pub u64);

/// The number of microseconds in a second.
pub const MICROS_PER_SECOND: u64 = 1_000_000;
/// The number of microseconds in a minute.
pub const MICROS_PER_MINUTE: u64 = 60 * MICROS_PER_SECOND;

impl Timestamp {
    /// Creates the timestamp that is `seconds` after the Unix epoch.
    pub fn from_seconds(seconds: u64) -> Self {
        Self(seconds.saturating_mul(MICROS_PER_SECOND))
    }

    /// Returns the microseconds since the Unix epoch.
    pub fn micros(self) -> u64 {
        self.0
    }

    /// Returns the whole seconds since the Unix epoch, rounded down.
    pub fn seconds(self) -> u64 {
        self.0 / MICROS_PER_SECOND
    }

    /// Returns the minute that contains this instant.
    pub fn minute(self) -> Minute {
        Minute(u32::try_from(self.0 / MICROS_PER_MINUTE).unwrap_or(u32::MAX))
    }

    /// Returns the instant that is `duration` later, saturating at the maximum.
    #[must_use]
    pub fn plus(self, duration: Duration) -> Self {
        Self(
            self.0
                .saturating_add(u64::try_from(duration.as_micros()).unwrap_or(u64::MAX)),
        )
    }

    /// Returns the instant that is `duration` earlier, saturating at the Unix epoch.
    #[must_use]
    pub fn minus(self, duration: Duration) -> Self {
        Self(
            self.0
                .saturating_sub(u64::try_from(duration.as_micros()).unwrap_or(u64::MAX)),
        )
    }

    /// Returns the time from `earlier` to this instant, or zero if `earlier` is later.
    pub fn since(self, earlier: Self) -> Duration {
        Duration::from_micros(self.0.saturating_sub(earlier.0))
    }

    /// Parses an RFC 3339 timestamp with an explicit UTC offset.
    ///
    /// # Errors
    /// [`ParseTimeError`] if the text is not a date and time, has no offset or one beyond 14 hours,
    /// names a leap second, or is before 1970. A time that lacks only its offset gets a separate
    /// error, even if it is written in another common format.
    pub fn parse_rfc3339(text: &str) -> Result<Self, ParseTimeError> {
        // A `Timestamp` cannot represent a leap second, and the parser would silently turn it into
        // another time.
        if text.get(17..19) == Some("60") {
            return Err(ParseTimeError::LeapSecond);
        }
        let instant = OffsetDateTime::parse(text, &Rfc3339).map_err(|_| {
            without_offset(text).map_or(ParseTimeError::Form, ParseTimeError::NoOffset)
        })?;
        if instant.offset().whole_seconds().unsigned_abs() > 14 * 3600 {
            return Err(ParseTimeError::Offset);
        }
        let micros = instant.unix_timestamp_nanos() / 1000;
        u64::try_from(micros)
            .map(Self)
            .map_err(|_| ParseTimeError::BeforeEpoch)
    }
}

impl fmt::Display for Timestamp {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = OffsetDateTime::from_unix_timestamp_nanos(i128::from(self.0) * 1000)
            .ok()
            .and_then(|instant| instant.to_offset(UtcOffset::UTC).format(&Rfc3339).ok());
        match text {
            Some(text) => formatter.write_str(&text),
            None => write!(formatter, "{}us", self.0),
        }
    }
}

/// The reason that a text is not a valid timestamp.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ParseTimeError {
    /// The text is not in RFC 3339 format.
    #[error("expected RFC 3339 with an offset, such as 2026-11-24T08:00:00Z")]
    Form,
    /// The text is a date and time without a UTC offset, so the instant is ambiguous. The field has
    /// that date and time in RFC 3339 form.
    #[error("the time has no UTC offset: write 2026-11-24T08:00:00Z or 2026-11-24T09:00:00+01:00")]
    NoOffset(String),
    /// The time is a leap second (second 60).
    #[error("leap seconds are not accepted")]
    LeapSecond,
    /// The offset is more than 14 hours from UTC.
    #[error("the offset is more than 14 hours from UTC")]
    Offset,
    /// The time is before 1970.
    #[error("the instant is before 1970")]
    BeforeEpoch,
}

/// Converts a date and time in a common format to RFC 3339 without an offset. For example,
/// `22.12.2026 09:03` becomes `2026-12-22T09:03:00`. Returns `None` for any other text, or if the
/// order of day and month is ambiguous.
fn without_offset(text: &str) -> Option<String> {
    let (date, time) = text.trim().split_once(['T', ' '])?;
    let date: Vec<&str> = date.trim_end_matches(',').split(['-', '.', '/']).collect();
    let (year, month, day) = match date[..] {
        [year, month, day] if year.len() == 4 => (year, month, day),
        [first, second, year] => {
            let (month, day) = month_and_day(first, second)?;
            (year, month, day)
        }
        _ => return None,
    };

    let time: Vec<&str> = time.trim().split(':').collect();
    let (hour, minute, second) = match time[..] {
        [hour, minute] => (hour, minute, "00"),
        [hour, minute, second] => (hour, minute, second),
        _ => return None,
    };

    let local = format!("{year}-{month:0>2}-{day:0>2}T{hour:0>2}:{minute:0>2}:{second:0>2}");
    let is_time = OffsetDateTime::parse(&format!("{local}Z"), &Rfc3339).is_ok();
    is_time.then_some(local)
}

/// Returns two numbers of a date as month and day, or `None` if their order is ambiguous.
fn month_and_day<'a>(first: &'a str, second: &'a str) -> Option<(&'a str, &'a str)> {
    let [leading, other] = [first, second].map(|number| number.parse::<u8>().ok());
    match (leading? > 12, other? > 12) {
        (true, false) => Some((second, first)),
        (false, true) => Some((first, second)),
        _ => (leading == other).then_some((first, second)),
    }
}

/// A whole minute, counted from 1970-01-01T00:00Z. Records' labels and requests' time windows use
/// this unit.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Default,
)]
#[serde(transparent)]
pub struct Minute(pub u32);

impl Minute {
    /// Rounds a time window outward to whole minutes. Returns its first minute and the first minute
    /// after it.
    pub fn around(from: Timestamp, to: Timestamp) -> (Self, Self) {
        let last = Timestamp(to.0.saturating_sub(1)).minute();
        (from.minute(), Self(last.0.saturating_add(1)))
    }

    /// Returns the minute's first instant.
    pub fn start(self) -> Timestamp {
        Timestamp(u64::from(self.0) * MICROS_PER_MINUTE)
    }

    /// Returns the first instant after the minute.
    pub fn end(self) -> Timestamp {
        Timestamp((u64::from(self.0) + 1) * MICROS_PER_MINUTE)
    }
}

impl fmt::Display for Minute {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}", self.start())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rfc3339_forms() {
        let parse = Timestamp::parse_rfc3339;
        assert_eq!(
            parse("1970-01-01T00:01:00Z"),
            Ok(Timestamp(MICROS_PER_MINUTE))
        );
        assert_eq!(
            parse("1970-01-01T01:01:00+01:00"),
            Ok(Timestamp(MICROS_PER_MINUTE))
        );
        assert_eq!(
            parse("2016-12-31T23:59:60Z"),
            Err(ParseTimeError::LeapSecond)
        );
        assert_eq!(
            parse("0000-01-01T00:00:00Z"),
            Err(ParseTimeError::BeforeEpoch)
        );
        assert_eq!(
            parse("2026-11-24T08:00:00+14:01"),
            Err(ParseTimeError::Offset)
        );
        assert!(parse("2026-11-24T08:00:00+14:00").is_ok());
        assert_eq!(
            Timestamp::from_seconds(0).to_string(),
            "1970-01-01T00:00:00Z"
        );
    }

    /// A missing offset needs its own error, because a user who is told that the format is wrong
    /// looks for the wrong mistake.
    #[test]
    fn a_time_that_lacks_its_offset_is_told_apart() {
        let local = |text| match Timestamp::parse_rfc3339(text) {
            Err(ParseTimeError::NoOffset(local)) => Some(local),
            other => {
                assert_eq!(other, Err(ParseTimeError::Form), "{text}");
                None
            }
        };

        for text in [
            "22.12.2026 09:03",
            "22/12/2026, 9:03",
            "12/22/2026 09:03:00",
            "2026-12-22 09:03",
            "2026-12-22T09:03:00",
        ] {
            assert_eq!(
                local(text).as_deref(),
                Some("2026-12-22T09:03:00"),
                "{text}"
            );
        }

        for text in [
            "03.04.2026 09:03",
            "22.12.2026",
            "32.12.2026 09:03",
            "22.12.2026 09:03 Uhr",
            "22.12.2026 09:03Z",
            "yesterday",
            "",
        ] {
            assert_eq!(local(text), None, "{text}");
        }
    }

    #[test]
    fn minutes_hold_their_instants() {
        let instant = Timestamp(MICROS_PER_MINUTE * 7 + 5);
        assert_eq!(instant.minute(), Minute(7));
        assert!(instant.minute().start() <= instant && instant < instant.minute().end());
    }
}
