//! Calendar quarters in UTC, which are the periods of the public transparency report. They are
//! written like `2026-Q4`.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use time::{Date, Month, OffsetDateTime, UtcOffset};

use crate::Timestamp;

/// A quarter of a year, stored as the number of quarters since the start of the year 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Quarter(u32);

/// The range of valid quarter numbers, which covers the years 1970 to 9999.
const BOUNDS: std::ops::RangeInclusive<u32> = 1970 * 4..=9999 * 4 + 3;

impl Quarter {
    /// Returns the quarter that contains `at`.
    pub fn of(at: Timestamp) -> Self {
        // A `Timestamp` is meant to be before the year 10000. Later values map to the last quarter.
        let seconds = i64::try_from(at.seconds()).unwrap_or(i64::MAX);
        let date = OffsetDateTime::from_unix_timestamp(seconds).map(|time| time.date());
        match date {
            Ok(date) => Self(date.year() as u32 * 4 + u32::from(u8::from(date.month()) - 1) / 3),
            Err(_) => Self(*BOUNDS.end()),
        }
    }

    /// Returns the quarter with this number, if it lies within the years 1970 to 9999.
    pub fn from_number(number: u32) -> Option<Self> {
        BOUNDS.contains(&number).then_some(Self(number))
    }

    /// Returns the number of quarters since the start of the year 0.
    pub fn number(self) -> u32 {
        self.0
    }

    /// Returns the year.
    pub fn year(self) -> u32 {
        self.0 / 4
    }

    /// Returns the quarter's position in its year, from 1 to 4.
    pub fn of_year(self) -> u32 {
        self.0 % 4 + 1
    }

    /// Returns the next quarter.
    #[must_use]
    pub fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// Returns the quarter's first instant.
    pub fn begin(self) -> Timestamp {
        let month = [Month::January, Month::April, Month::July, Month::October];
        let month = month[self.0 as usize % 4];
        let seconds = Date::from_calendar_date(self.year() as i32, month, 1)
            .map(|date| date.midnight().assume_offset(UtcOffset::UTC))
            .map_or(i64::MAX, OffsetDateTime::unix_timestamp);
        Timestamp::from_seconds(u64::try_from(seconds).unwrap_or(0))
    }

    /// Returns the first instant after the quarter.
    pub fn end(self) -> Timestamp {
        self.next().begin()
    }
}

impl fmt::Display for Quarter {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:04}-Q{}", self.year(), self.of_year())
    }
}

/// The text is not a valid quarter.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected a year and a quarter, such as 2026-Q4")]
pub struct ParseQuarterError;

impl FromStr for Quarter {
    type Err = ParseQuarterError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (year, quarter) = text.split_once("-Q").ok_or(ParseQuarterError)?;
        let digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
        if (year.len(), quarter.len()) != (4, 1) || !digits(year) || !digits(quarter) {
            return Err(ParseQuarterError);
        }
        let number = |text: &str| text.parse::<u32>().map_err(|_| ParseQuarterError);
        let year = number(year)?;
        let quarter = number(quarter)?;
        if (1..=4).contains(&quarter) {
            Self::from_number(year * 4 + quarter - 1).ok_or(ParseQuarterError)
        } else {
            Err(ParseQuarterError)
        }
    }
}

crate::as_text!(Quarter);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quarters_hold_their_instants() {
        for (instant, quarter) in [
            ("1970-01-01T00:00:00Z", "1970-Q1"),
            ("2026-09-30T23:59:59.999999Z", "2026-Q3"),
            ("2026-10-01T00:00:00Z", "2026-Q4"),
            ("2027-01-01T00:00:00+01:00", "2026-Q4"),
            ("2028-02-29T12:00:00Z", "2028-Q1"),
        ] {
            let time = Timestamp::parse_rfc3339(instant).expect("an instant");
            let containing = Quarter::of(time);
            assert_eq!(
                (containing.to_string().as_str(), quarter.parse()),
                (quarter, Ok(containing))
            );
            assert!(containing.begin() <= time && time < containing.end());
            assert_eq!(Quarter::of(containing.end()), containing.next());
        }
    }

    #[test]
    fn malformed_quarters_are_refused() {
        for text in [
            "2026", "2026-Q5", "2026-Q0", "26-Q1", "2026-q1", "2026-Q+1", "1969-Q4", "",
        ] {
            assert_eq!(text.parse::<Quarter>(), Err(ParseQuarterError), "{text}");
        }
    }
}
