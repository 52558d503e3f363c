//! Detects times that were written with a twelve-hour clock, but without AM and PM. Half of them
//! would be stored twelve hours off.
//!
//! No time in such a column has the hour 0, or 13 to 23. That alone proves nothing, because an
//! export may cover one morning, a nightly job, or the office hours of a distant time zone.

use std::collections::BTreeSet;

use bailiwick_client::normalise::written_time::{WrittenDate, WrittenTime};
use bailiwick_types::account::plain;

use super::Doubt;

/// How many different hours of the calendar show that the times are spread over several days.
const CALENDAR_HOURS: usize = 24;
/// How many of the dial's twelve hours a working day covers at least.
const DIAL_HOURS: usize = 8;
/// How far sorted rows must move round the dial to show that one date has passed it twice.
const STEPS: i64 = 18;

/// The hours that one column's times have, as they are written.
#[derive(Default)]
pub(super) struct Clock {
    /// The first line with a time of day.
    line: Option<u64>,
    /// Whether an hour is 0, or 13 to 23.
    has_whole_day: bool,
    dial_hours: BTreeSet<u8>,
    /// Up to [`CALENDAR_HOURS`] different pairs of a date and an hour.
    calendar_hours: Vec<(WrittenDate, u8)>,
    last: Option<(WrittenDate, u8)>,
    /// How many hours the latest rows of one date have moved forward without a gap. It is negative
    /// if they move back.
    steps: i64,
    has_passed_twice: bool,
}

impl Clock {
    pub(super) fn add(&mut self, line: u64, text: &str) {
        if self.has_whole_day {
            return;
        }
        let Some(WrittenTime {
            date,
            time_of_day: Some(time),
            ..
        }) = WrittenTime::parse(plain(text))
        else {
            return;
        };

        let hour = time.hour();
        self.line.get_or_insert(line);
        self.has_whole_day = !(1..=12).contains(&hour);
        self.dial_hours.insert(hour);
        if self.calendar_hours.len() < CALENDAR_HOURS
            && !self.calendar_hours.contains(&(date, hour))
        {
            self.calendar_hours.push((date, hour));
        }

        let step = self
            .last
            .replace((date, hour))
            .filter(|(last_date, _)| *last_date == date)
            .map(|(_, last_hour)| (hour + 12 - last_hour) % 12);
        self.steps = match step {
            Some(0) => self.steps,
            Some(1) => self.steps + 1,
            Some(11) => self.steps - 1,
            _ => 0,
        };
        self.has_passed_twice |= self.steps.abs() >= STEPS;
    }

    pub(super) fn doubt(&self) -> Option<Doubt> {
        // On such a dial, 1 follows 12. Real activity that fills both hours would go past them.
        let fills_dial = self.calendar_hours.len() == CALENDAR_HOURS
            && self.dial_hours.len() >= DIAL_HOURS
            && self.dial_hours.contains(&1)
            && self.dial_hours.contains(&12);
        let is_twelve_hour = !self.has_whole_day && (fills_dial || self.has_passed_twice);
        is_twelve_hour.then_some(Doubt {
            line: self.line?,
            cause: "seems to have a twelve-hour clock without AM and PM: its times go round the \
                    clock, but none has the hour 0, or 13 to 23",
            remedy: "export the times again with hours from 0 to 23, or with AM and PM",
        })
    }
}
