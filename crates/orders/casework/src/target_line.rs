//! Reads a line of an order that names an IP address with its own time, as courts write it:
//!
//! ```text
//! 203.0.113.70, Port 52002, 21:14:50 MEZ
//! IP 203.0.113.70:52002 am 01.12.2026 um 21:14:50 Uhr (MEZ)
//! 203.0.113.70 on 2026-12-01 at 3:14:50.123 PM EST
//! 2001:db8::1 le 01/12/2026 à 21h14 UTC+1, port 443
//! ```
//! Every word must be understood. [`read_target`] reads all other lines.

use std::time::Duration;

use bailiwick_client::normalise::target::{Reading, read_target};
use bailiwick_types::account::number_or_address;
use bailiwick_types::{Jurisdiction, Timestamp};

use crate::time_zone::Zone;

const DAY_SECONDS: u64 = 86_400;
/// Words that label the parts of a line.
const FILLERS: [&str; 14] = [
    "ip",
    "ip-adresse",
    "adresse",
    "address",
    "source",
    "um",
    "uhr",
    "on",
    "at",
    "le",
    "à",
    "-",
    "–",
    "",
];

/// A target, with the time that is written beside it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TargetLine {
    /// What the line stands for.
    pub reading: Reading,
    /// The time at which the address was used, if the line states one.
    pub time: Option<LineTime>,
}

/// A time as a line states it. Its day and its zone may follow from the rest of the order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LineTime {
    /// The start of the local day.
    day: Option<Timestamp>,
    /// The day with the day first and with the month first, if the date has both readings.
    readings: Option<[Timestamp; 2]>,
    since_midnight: Duration,
    /// Whether the time has no seconds, and so means the whole minute.
    pub is_whole_minute: bool,
    zone: Option<Zone>,
}

/// The reason why a line's time does not name one instant of the order's period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TimeProblem {
    /// Neither the line nor the order has a zone, or a clock change skipped or repeated the time.
    Zone,
    /// The line has no date and the period does not settle it, or its date has two readings.
    Day,
    /// The time is not in the period.
    OutsidePeriod,
}

impl TargetLine {
    /// Reads a line of an order from an authority in `forum`.
    pub fn read(text: &str, forum: Option<Jurisdiction>) -> Self {
        parse_with_time(text, forum).unwrap_or_else(|| {
            let reading = match read_target(text, forum) {
                Reading::AsWritten => {
                    number_before_remark(text, forum).unwrap_or(Reading::AsWritten)
                }
                reading => reading,
            };
            Self {
                reading,
                time: None,
            }
        })
    }
}

impl LineTime {
    /// Returns the two days that a date such as `10/11/2026` can mean: with the day first, and with
    /// the month first.
    pub fn readings(&self) -> Option<[Timestamp; 2]> {
        self.readings
    }

    /// Settles a date that has two readings.
    pub fn choose_reading(&mut self, is_month_first: bool) {
        if let Some(days) = self.readings.take() {
            self.day = Some(days[usize::from(is_month_first)]);
        }
    }

    /// Returns the line's own zone, or else the order's.
    pub fn zone<'a>(&'a self, order_zone: Option<&'a Zone>) -> Option<&'a Zone> {
        self.zone.as_ref().or(order_zone)
    }

    /// Returns the instant that the line means. `period` has the order's start and its exclusive
    /// end.
    ///
    /// # Errors
    /// [`TimeProblem`] says what the clerk must add or correct.
    pub fn instant(
        &self,
        order_zone: Option<&Zone>,
        period: Option<(Timestamp, Timestamp)>,
    ) -> Result<Timestamp, TimeProblem> {
        if self.readings.is_some() {
            return Err(TimeProblem::Day);
        }

        let zone = self.zone(order_zone).ok_or(TimeProblem::Zone)?;
        let on = |day: Timestamp| zone.instant(day.plus(self.since_midnight));
        let is_in_period = |at: &Timestamp| {
            period.is_none_or(|(from, to)| {
                (from..to).contains(at) || (self.is_whole_minute && at.minute() == from.minute())
            })
        };

        if let Some(day) = self.day {
            let at = on(day).ok_or(TimeProblem::Zone)?;
            if !is_in_period(&at) {
                return Err(TimeProblem::OutsidePeriod);
            }
            return Ok(at);
        }

        let (from, _) = period.ok_or(TimeProblem::Day)?;

        // The local day differs from the day in UTC by at most one, so five days show a second
        // match if there is one.
        let first_day = (from.seconds() / DAY_SECONDS).saturating_sub(1);
        let mut matches = Vec::new();
        for day in first_day..first_day + 5 {
            let at = on(Timestamp::from_seconds(day * DAY_SECONDS)).ok_or(TimeProblem::Day)?;
            if is_in_period(&at) {
                matches.push(at);
            }
        }

        match matches[..] {
            [at] => Ok(at),
            [] => Err(TimeProblem::OutsidePeriod),
            _ => Err(TimeProblem::Day),
        }
    }
}

/// Recognises a phone number that is followed by other text, which would otherwise count as an
/// account id.
fn number_before_remark(text: &str, forum: Option<Jurisdiction>) -> Option<Reading> {
    if number_or_address(text).is_some() {
        return None;
    }
    text.match_indices([',', ';', ' '])
        .rev()
        .find_map(|(end, _)| {
            let candidate = match read_target(&text[..end], forum) {
                Reading::Phone(number) => number,
                _ => number_or_address(&text[..end])?.1,
            };
            Some(Reading::Ambiguous {
                candidate: Some(candidate),
            })
        })
}

fn parse_with_time(text: &str, forum: Option<Jurisdiction>) -> Option<TargetLine> {
    let text = text.to_lowercase();
    let is_filler = |word: &&str| FILLERS.contains(&word.trim_end_matches(':'));
    let mut words = text
        .split(|sign: char| sign.is_whitespace() || matches!(sign, ',' | ';' | '(' | ')'))
        .filter(|word| !word.is_empty())
        .peekable();
    while words.next_if(is_filler).is_some() {}

    let mut target = words.next()?.to_owned();
    let mut day = None;
    let mut clock = None;
    let mut zone = String::new();
    let mut half = None;
    let mut follows_clock = false;
    while let Some(mut word) = words.next() {
        let is_after_clock = std::mem::take(&mut follows_clock);
        if is_filler(&word) {
            continue;
        }
        if matches!(word.trim_end_matches(':'), "port" | "quellport") {
            target = format!("{target} port {}", words.find(|word| !is_filler(word))?);
            continue;
        }

        // In German, "am" stands before a date. Between 12:14 and a date, it may mean either.
        let is_date = |next: &&str| next.split('t').next().and_then(parse_date).is_some();
        if word == "am" && words.peek().is_some_and(is_date) {
            if is_after_clock
                && clock
                    .as_ref()
                    .is_some_and(|time: &TimeOfDay| time.hour() == 12)
            {
                return None;
            }
            continue;
        }

        let (first, after) = word.split_once('t').unwrap_or((word, ""));
        if day.is_none()
            && let Some(date) = parse_date(first)
        {
            day = Some(date);
            word = after;
        }

        if clock.is_none()
            && let Some((time, rest)) = parse_clock(word)
        {
            clock = Some(time);
            follows_clock = rest.is_empty();
            word = rest;
        }

        match word {
            "am" | "a.m." | "a.m" if half.is_none() => half = Some(HalfOfDay::BeforeNoon),
            "pm" | "p.m." | "p.m" if half.is_none() => half = Some(HalfOfDay::AfterNoon),
            _ => zone.push_str(word),
        }
    }

    let reading = match target.parse::<std::net::IpAddr>() {
        Ok(address) => Reading::Address {
            address: address.to_canonical(),
            port: None,
        },
        Err(_) => read_target(&target, forum),
    };

    let zone = if zone.is_empty() {
        None
    } else {
        Some(Zone::parse(&zone)?)
    };

    let TimeOfDay {
        since_midnight,
        is_whole_minute,
    } = clock?.within(half)?;
    let time = Some(LineTime {
        day: day.map(|[day_first, _]| day_first),
        readings: day.filter(|[day_first, month_first]| day_first != month_first),
        since_midnight,
        is_whole_minute,
        zone,
    });
    matches!(reading, Reading::Address { .. }).then_some(TargetLine { reading, time })
}

/// Parses `2026-12-01`, `1.12.2026`, `01/12/2026` or `01-12-2026`. Returns the readings with the
/// day first and with the month first, which are equal if only one is possible. The order's state
/// does not settle that, because orders quote reports from abroad.
fn parse_date(word: &str) -> Option<[Timestamp; 2]> {
    let date = |year: &str, month: &str, day: &str| {
        Timestamp::parse_rfc3339(&format!("{year}-{month:0>2}-{day:0>2}T00:00:00Z")).ok()
    };
    let parts: Vec<&str> = word.split(['.', '/', '-']).collect();
    let (usual, swapped) = match parts[..] {
        [year, month, day] if year.len() == 4 => (date(year, month, day), None),
        [day, month, year] if word.contains('.') => (date(year, month, day), None),
        [first, second, year] => (date(year, second, first), date(year, first, second)),
        _ => return None,
    };
    Some([usual.or(swapped)?, swapped.or(usual)?])
}

/// A time as a line states it, without its day and zone.
struct TimeOfDay {
    since_midnight: Duration,
    /// Whether the line states no seconds.
    is_whole_minute: bool,
}

impl TimeOfDay {
    fn hour(&self) -> u64 {
        self.since_midnight.as_secs() / 3600
    }

    /// Applies AM or PM. Returns `None` if the hour contradicts it.
    fn within(mut self, half: Option<HalfOfDay>) -> Option<Self> {
        match (half, self.hour()) {
            (Some(HalfOfDay::BeforeNoon), 13..) | (Some(HalfOfDay::AfterNoon), 0) => return None,
            (Some(HalfOfDay::BeforeNoon), 12) => self.since_midnight -= Duration::from_hours(12),
            (Some(HalfOfDay::AfterNoon), 1..12) => self.since_midnight += Duration::from_hours(12),
            _ => {}
        }
        Some(self)
    }
}

/// The meaning of AM or PM.
#[derive(Clone, Copy)]
enum HalfOfDay {
    BeforeNoon,
    AfterNoon,
}

/// Parses `21:14`, `21:14:50`, `21:14:50.123` or `21h14` at the start of a word. Returns the time
/// and the rest of the word. A fraction belongs to its second, because records have no finer times.
fn parse_clock(word: &str) -> Option<(TimeOfDay, &str)> {
    let end = word.find(|sign: char| !sign.is_ascii_digit() && !matches!(sign, ':' | 'h'));
    let (clock, rest) = word.split_at(end.unwrap_or(word.len()));
    let parts: Vec<&str> = clock.split([':', 'h']).collect();
    let (hour, minute, second) = match parts[..] {
        [hour, minute] if !hour.is_empty() => (hour, minute, "00"),
        [hour, minute, second] if !hour.is_empty() => (hour, minute, second),
        _ => return None,
    };
    let time =
        Timestamp::parse_rfc3339(&format!("1970-01-01T{hour:0>2}:{minute}:{second}Z")).ok()?;
    let time_of_day = TimeOfDay {
        since_midnight: time.since(Timestamp(0)),
        is_whole_minute: parts.len() == 2,
    };

    let is_digit = |sign: char| sign.is_ascii_digit();
    let rest = match rest.strip_prefix('.') {
        Some(fraction) if parts.len() == 3 && fraction.starts_with(is_digit) => {
            fraction.trim_start_matches(is_digit)
        }
        _ => rest,
    };
    Some((time_of_day, rest))
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    fn at(text: &str) -> Timestamp {
        Timestamp::parse_rfc3339(&format!("2026-{text}Z")).expect("a time")
    }

    fn read(text: &str) -> TargetLine {
        TargetLine::read(text, "DE".parse().ok())
    }

    #[test]
    fn an_address_is_read_with_its_port_and_time() {
        let period = Some((at("12-01T20:00:00"), at("12-01T21:00:00")));
        for (text, port) in [
            ("203.0.113.70, Port 52002, 21:14:50 MEZ", Some(52002)),
            (
                "IP 203.0.113.70:52002 am 01.12.2026 um 21:14:50 Uhr (MEZ)",
                Some(52002),
            ),
            (
                "203.0.113.70 le 1.12.2026 à 21h14:50 UTC+1, port source : 52002",
                Some(52002),
            ),
            ("203.0.113.70 2026-12-01T20:14:50Z", None),
            ("203.000.113.070; 15:14:50 -05:00", None),
            ("203.0.113.70, 2.12.2026, 5:14:50 Asia/Tokyo", None),
        ] {
            let line = read(text);
            let address = "203.0.113.70".parse().expect("an address");
            assert_eq!(line.reading, Reading::Address { address, port }, "{text}");
            let instant = line.time.expect(text).instant(None, period);
            assert_eq!(instant, Ok(at("12-01T20:14:50")), "{text}");
        }
    }

    #[test]
    fn halves_of_the_day_and_fractions_are_read() {
        for (time, expected) in [
            ("on 2026-12-01 at 2:14:50 PM EST", "19:14:50"),
            ("2026-12-01 2:14:50pm UTC", "14:14:50"),
            ("2:14 p.m. (UTC) on 2026-12-01", "14:14:00"),
            ("2026-12-01 12:34:29 AM UTC", "00:34:29"),
            ("12:34:29 a.m. 2026-12-01 UTC", "00:34:29"),
            ("2026-12-01 12:34:29 PM UTC", "12:34:29"),
            ("2026-12-01 14:14:50 PM UTC", "14:14:50"),
            ("9:14:50 AM 2026-12-01 UTC", "09:14:50"),
            ("um 12:14:50 Uhr am 01.12.2026 UTC", "12:14:50"),
            ("21:14:50 am 01.12.2026 UTC", "21:14:50"),
            ("2026-12-01T20:14:50.999Z", "20:14:50"),
            ("2026-12-01T15:14:50.123456-05:00", "20:14:50"),
            ("2026-12-01 8:14:50.5 PM UTC", "20:14:50"),
        ] {
            let line_time = read(&format!("203.0.113.70 {time}")).time.expect(time);
            let expected = at(&format!("12-01T{expected}"));
            assert_eq!(line_time.instant(None, None), Ok(expected), "{time}");
        }
    }

    #[test]
    fn a_date_with_two_readings_needs_a_choice() {
        for (date, days) in [
            ("10/11/2026", ["11-10", "10-11"]),
            ("10-11-2026", ["11-10", "10-11"]),
            ("10.11.2026", ["11-10"; 2]),
            ("2026/11/10", ["11-10"; 2]),
            ("11/11/2026", ["11-11"; 2]),
            ("25/11/2026", ["11-25"; 2]),
            ("11/25/2026", ["11-25"; 2]),
        ] {
            for (is_month_first, day) in [false, true].into_iter().zip(days) {
                let line = read(&format!("203.0.113.70, {date} 21:14:50 UTC"));
                let mut time = line.time.expect(date);
                assert_eq!(
                    time.instant(None, None).is_ok(),
                    days[0] == days[1],
                    "{date}"
                );

                time.choose_reading(is_month_first);
                assert_eq!(time.instant(None, None), Ok(at(&format!("{day}T21:14:50"))));
            }
        }
    }

    #[test]
    fn a_time_without_seconds_means_its_whole_minute() {
        let period = Some((at("12-01T20:14:30"), at("12-01T21:00:00")));
        for (clock, instant) in [
            ("21:14", Ok(at("12-01T20:14:00"))),
            ("21h14", Ok(at("12-01T20:14:00"))),
            ("21:14:00", Err(TimeProblem::OutsidePeriod)),
        ] {
            let time = read(&format!("203.0.113.70, {clock} MEZ")).time;
            let time = time.expect(clock);
            assert_eq!(time.is_whole_minute, instant.is_ok(), "{clock}");
            assert_eq!(time.instant(None, period), instant, "{clock}");
        }
    }

    #[test]
    fn a_time_that_names_no_single_instant_is_not_guessed_at() {
        for (time, to, problem) in [
            ("21:14:50", "12-01T21:00:00", TimeProblem::Zone),
            ("21:14:50 MEZ", "12-02T21:00:00", TimeProblem::Day),
            ("21:14:50 UTC", "12-01T21:00:00", TimeProblem::OutsidePeriod),
            (
                "2.12.2026 21:14:50 MEZ",
                "12-01T21:00:00",
                TimeProblem::OutsidePeriod,
            ),
        ] {
            let line_time = read(&format!("203.0.113.70, {time}")).time.expect(time);
            let period = Some((at("12-01T20:00:00"), at(to)));
            assert_eq!(line_time.instant(None, period), Err(problem), "{time}");
        }

        for text in [
            "203.0.113.70, 21:14 am EST",
            "203.0.113.70, 0:14 pm EST",
            "203.0.113.70, 9:14 am pm EST",
            "203.0.113.70, 12:14 am 01.12.2026 MEZ",
            "203.0.113.70, 21:14.5 MEZ",
            "203.0.113.70, 25:14 MEZ",
            "203.0.113.70, 21:14 - 21:20 MEZ",
            "203.0.113.70, 01.12.26 21:14 MEZ",
            "203.0.113.70, Port 70000, 21:14 MEZ",
            "0171 3920077, 21:14:50 MEZ",
        ] {
            assert_matches!(read(text).reading, Reading::Ambiguous { .. }, "{text}");
        }

        for text in ["ada 21:14", "Иван 2", "+49 171 3920077", ""] {
            assert_eq!(read(text).reading, Reading::AsWritten, "{text}");
        }
    }
}
