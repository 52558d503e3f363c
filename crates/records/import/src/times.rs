//! Interprets the times in an import file. A time that an edge can parse is left unchanged. For
//! other times, the import must know which number of a date is the day, and the time zone.
//!
//! The first pass examines each column as a whole. Dates such as 20.12.2026 show the order for the
//! whole column, unless they contradict each other or are so few that they may be typing errors. If
//! neither the column nor the options settle a question, the whole file is refused with one error.
//! If an edge can parse some of the file's times as they are, those rows are sent instead, and the
//! others are refused individually.

use std::fmt;

use bailiwick_api::edge::{FieldError, RecordInput};
use bailiwick_client::normalise::parse_instant;
use bailiwick_client::normalise::written_time::{WrittenDate, WrittenTime, since_epoch};
use bailiwick_types::account::plain;
use bailiwick_types::{ParseTimeError, Timestamp};
use clap::{Args, ValueEnum};
use serde::Serialize;
use time::{PrimitiveDateTime, Time};

use super::columns::Field;
use super::fault::FileFault;
use super::zone::Zone;

/// The number of digits of a spreadsheet's serial date, which counts days since 1900, for the years
/// 1927 to 2173.
const DAY_DIGITS: usize = 5;

/// The maximum number of ambiguous dates whose order one unambiguous date may decide. Over whole
/// months, three dates in five are unambiguous, so a single one among many is probably mistyped.
const AMBIGUOUS_PER_CLEAR_DATE: u64 = 20;

const SAY_ORDER: &str = "add --dates day-first or --dates month-first";
const SAY_ZONE: &str = "add --time-zone with the place or offset of the clock, such as \
                        --time-zone Europe/Berlin or --time-zone +01:00";
const SAY_BOTH: &str = "add --dates day-first or --dates month-first, and --time-zone with a place or an offset, such as \
                        --time-zone Europe/Berlin or --time-zone +01:00";

/// What comes first in a date that ends with the year.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum DateOrder {
    /// 03/04/2026 is the 3rd of April.
    DayFirst,
    /// 03/04/2026 is the 4th of March.
    MonthFirst,
}

/// The order of day and month that was inferred for a column from its unambiguous dates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ShownOrder {
    /// The column.
    pub column: &'static str,
    /// The order of day and month in the column's dates.
    pub dates: DateOrder,
    /// The first line with a date that shows this order.
    pub line: u64,
}

impl fmt::Display for ShownOrder {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let order = match self.dates {
            DateOrder::DayFirst => "day/month",
            DateOrder::MonthFirst => "month/day",
        };
        let Self { column, line, .. } = self;
        write!(
            formatter,
            "dates in {column} are read as {order} because of line {line}"
        )
    }
}

/// What the caller says about a file's times.
#[derive(Clone, Copy, Debug, Default, Args)]
pub struct TimeOptions {
    /// What comes first in dates such as 03/04/2026, if no date in the column shows it.
    #[arg(long, value_name = "ORDER")]
    pub dates: Option<DateOrder>,
    /// The time zone of times without a UTC offset: a place such as Europe/Berlin, or an offset
    /// such as +01:00. `bailiwick --version` shows the age of the time zone database.
    #[arg(long, value_name = "ZONE", allow_hyphen_values = true)]
    pub time_zone: Option<Zone>,
}

impl TimeOptions {
    /// Returns a canonical text for the options, so that two runs can compare them. It is empty if
    /// no option was given.
    pub fn text(&self) -> String {
        let dates = self.dates.map(|order| match order {
            DateOrder::DayFirst => "day-first".to_owned(),
            DateOrder::MonthFirst => "month-first".to_owned(),
        });
        let zone = self.time_zone.map(|zone| zone.to_string());
        let said: Vec<String> = [dates, zone].into_iter().flatten().collect();
        said.join(" ")
    }
}

/// Why the time of a row is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum TimeFault {
    #[error("the year has only two digits: write all four")]
    ShortYear,
    #[error("the day and the month could be in either order: write 2026-12-20, or use --dates")]
    EitherOrder,
    #[error(
        "this is a date without a time, but an IP address needs the exact time at which it was \
         seen"
    )]
    DayAlone,
    #[error("the time has no UTC offset: add it, such as +01:00, or use --time-zone")]
    NoOffset,
    #[error(
        "the clocks were put back that day and showed this time twice: add the UTC offset, such \
         as +01:00"
    )]
    Repeated,
    #[error("the clocks were put forward that day and never showed this time: correct it")]
    Skipped,
    #[error("the time is before 1970")]
    BeforeEpoch,
    #[error("the time is missing: some programs write 0 then")]
    Zero,
    #[error(
        "this is a spreadsheet's serial number for a date: format the column as date and time, \
         and save the file again"
    )]
    DayNumber,
    #[error("a spreadsheet has rounded this number and lost digits: export the column as text")]
    Rounded,
    #[error("not a time that an import can read: write it like 2026-12-20 08:00:00+01:00")]
    Form,
}

impl TimeFault {
    /// Chooses the most specific fault for a text that could not be parsed as a time.
    fn classify(text: &str) -> Self {
        let is_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
        let (whole, fraction) = text.split_once(['.', ',']).unwrap_or((text, ""));
        let is_number = is_digits(whole) && is_digits(fraction);
        match text.split_once("E+") {
            Some((_, power)) if is_digits(power) => Self::Rounded,
            _ if is_number && whole.len() == DAY_DIGITS => Self::DayNumber,
            _ if is_number && text.trim_matches(['0', '.', ',']).is_empty() => Self::Zero,
            _ => Self::Form,
        }
    }

    /// Returns the fault's stable code for programs.
    fn code(self) -> &'static str {
        match self {
            Self::ShortYear => "short_year",
            Self::EitherOrder => "ambiguous_date",
            Self::DayAlone => "no_time_of_day",
            Self::NoOffset => "no_offset",
            Self::Repeated => "repeated_time",
            Self::Skipped => "skipped_time",
            Self::BeforeEpoch => "before_1970",
            Self::Zero => "missing_value",
            Self::DayNumber => "day_number",
            Self::Rounded => "rounded",
            Self::Form => "form",
        }
    }
}

/// The rules for interpreting a file's times: each column's date order, and the time zone.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Times {
    confirmed_at: Option<DateOrder>,
    seen_at: Option<DateOrder>,
    shown: [Option<ShownOrder>; 2],
    zone: Option<Zone>,
}

impl Times {
    /// Returns the date orders that were inferred from the file itself for ambiguous dates.
    pub fn shown(&self) -> impl Iterator<Item = ShownOrder> {
        self.shown.into_iter().flatten()
    }

    /// Rewrites a record's time into a form that an edge accepts, or replaces the record with an
    /// error. The error for a phone number's time names the field `phone_time`.
    pub(super) fn put(&self, record: &mut Result<RecordInput, FieldError>, phone_time: Field) {
        let Some((field, text)) = record.as_mut().ok().and_then(time_of) else {
            return;
        };

        let field = if field.is_of_phone() {
            phone_time
        } else {
            field
        };

        match self.read(field, text) {
            Ok(None) => {}
            Ok(Some(instant)) => *text = instant.to_string(),
            Err(fault) => {
                let error = FieldError::new(field.path(), fault.code(), &fault.to_string());
                *record = Err(error);
            }
        }
    }

    /// Interprets a time's text. Returns `None` if the text should go to the edge unchanged, either
    /// because the edge can parse it or because the edge gives the better error.
    fn read(&self, field: Field, text: &str) -> Result<Option<Timestamp>, TimeFault> {
        let fault = match parse_instant(text) {
            Ok(_) => return Ok(None),
            Err(fault) => fault,
        };

        let text = plain(text);
        if let Some(instant) = since_epoch(text) {
            return Ok(Some(instant));
        }

        let Some(written) = WrittenTime::parse(text) else {
            return match fault {
                ParseTimeError::Form => Err(TimeFault::classify(text)),
                _ => Ok(None),
            };
        };

        let order = match field {
            Field::SeenAt => self.seen_at,
            _ => self.confirmed_at,
        };

        let date = match (written.date, order) {
            (WrittenDate::ShortYear, _) => return Err(TimeFault::ShortYear),
            (WrittenDate::Either { .. }, None) => return Err(TimeFault::EitherOrder),
            (WrittenDate::Either { day_first, .. }, Some(DateOrder::DayFirst)) => day_first,
            (WrittenDate::Either { month_first, .. }, Some(DateOrder::MonthFirst)) => month_first,
            (
                WrittenDate::Plain(date)
                | WrittenDate::DayFirst(date)
                | WrittenDate::MonthFirst(date),
                _,
            ) => date,
        };

        let time_of_day = match (written.time_of_day, field) {
            (Some(time), _) => time,
            (None, Field::SeenAt) => return Err(TimeFault::DayAlone),
            (None, _) => Time::MIDNIGHT,
        };

        written
            .offset
            .map(Zone::Offset)
            .or(self.zone)
            .ok_or(TimeFault::NoOffset)?
            .instant(PrimitiveDateTime::new(date, time_of_day))
            .map(Some)
    }
}

/// Returns a record's time and its field. Returns `None` for a record with both or neither of a
/// phone number and an address, which the edge refuses.
pub(super) fn time_of(record: &mut RecordInput) -> Option<(Field, &mut String)> {
    match (&mut record.phone, &mut record.ip) {
        (Some(phone), None) => Some((Field::ConfirmedAt, &mut phone.confirmed_at)),
        (None, Some(ip)) => Some((Field::SeenAt, &mut ip.seen_at)),
        _ => None,
    }
}

/// Returns whether a text is a time in any supported format.
pub(super) fn is_time(text: &str) -> bool {
    let plain = plain(text);
    parse_instant(plain).is_ok()
        || since_epoch(plain).is_some()
        || WrittenTime::parse(plain).is_some()
}

/// The formats of the times that have been seen in a file so far.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct TimeForms {
    confirmed_at: ColumnForms,
    seen_at: ColumnForms,
}

impl TimeForms {
    /// Records the format of a row's time.
    pub(super) fn add(&mut self, line: u64, record: &mut RecordInput) {
        match time_of(record) {
            Some((Field::SeenAt, text)) => self.seen_at.add(line, text, true),
            Some((_, text)) => self.confirmed_at.add(line, text, false),
            None => {}
        }
    }

    /// Decides how all of the file's times are interpreted.
    ///
    /// # Errors
    /// Returns a [`FileFault`] that names the first line with an ambiguous time, and the option
    /// that would resolve it.
    pub(super) fn settle(
        &self,
        options: &TimeOptions,
        phone_time: Field,
    ) -> Result<Times, FileFault> {
        let is_sent = self.confirmed_at.instant.or(self.seen_at.instant).is_some();
        if !is_sent && self.confirmed_at.whole.or(self.seen_at.whole).is_none() {
            self.confirmed_at.check_readable(phone_time)?;
            self.seen_at.check_readable(Field::SeenAt)?;
        }
        let order = |forms: &ColumnForms, field| forms.settle(field, options, is_sent);
        let (confirmed_at, first) = order(&self.confirmed_at, phone_time)?;
        let (seen_at, second) = order(&self.seen_at, Field::SeenAt)?;
        Ok(Times {
            confirmed_at,
            seen_at,
            shown: [first, second],
            zone: options.time_zone,
        })
    }
}

/// The number of rows whose dates have one format.
#[derive(Clone, Copy, Debug, Default)]
struct Dates {
    rows: u64,
    /// The line of the first such row.
    line: Option<u64>,
}

impl Dates {
    fn add(&mut self, line: u64) {
        self.rows += 1;
        self.line.get_or_insert(line);
    }
}

/// The time formats seen in one column, each with the first line that has it.
#[derive(Clone, Copy, Debug, Default)]
struct ColumnForms {
    /// The first line whose time is a complete instant that needs no interpretation.
    instant: Option<u64>,
    /// The first line with a four-digit year, and with a time of day if the column needs one.
    whole: Option<u64>,
    short_year: Option<u64>,
    /// The first line whose text is not a time at all, with the reason.
    unreadable: Option<(u64, TimeFault)>,
    day_alone: Option<u64>,
    day_first: Dates,
    month_first: Dates,
    either_order: Dates,
    no_offset: Option<u64>,
}

impl ColumnForms {
    fn add(&mut self, line: u64, text: &str, needs_time_of_day: bool) {
        let text = plain(text);
        if parse_instant(text).is_ok() || since_epoch(text).is_some() {
            self.instant.get_or_insert(line);
            return;
        }
        let Some(written) = WrittenTime::parse(text) else {
            self.unreadable
                .get_or_insert_with(|| (line, TimeFault::classify(text)));
            return;
        };

        let order = match written.date {
            WrittenDate::ShortYear => {
                self.short_year.get_or_insert(line);
                return;
            }
            WrittenDate::Plain(_) => None,
            WrittenDate::DayFirst(_) => Some(&mut self.day_first),
            WrittenDate::MonthFirst(_) => Some(&mut self.month_first),
            WrittenDate::Either { .. } => Some(&mut self.either_order),
        };
        if let Some(order) = order {
            order.add(line);
        }

        if needs_time_of_day && written.time_of_day.is_none() {
            self.day_alone.get_or_insert(line);
            return;
        }

        self.whole.get_or_insert(line);
        if written.offset.is_none() {
            self.no_offset.get_or_insert(line);
        }
    }

    /// Returns the order that the column's unambiguous dates show, with the first line that shows
    /// it. Returns `None` if they disagree or are too few.
    fn shown(&self) -> Option<(DateOrder, u64)> {
        let (dates, order) = match (self.day_first.line, self.month_first.line) {
            (Some(line), None) => (self.day_first, (DateOrder::DayFirst, line)),
            (None, Some(line)) => (self.month_first, (DateOrder::MonthFirst, line)),
            _ => return None,
        };
        (dates.rows * AMBIGUOUS_PER_CLEAR_DATE >= self.either_order.rows).then_some(order)
    }

    /// Decides whether a column's dates have the day or the month first. If that was inferred from
    /// the data and some date needed it, also returns the line that showed it. If `is_sent` is
    /// true, rows with unclear times are refused individually, and not the whole file.
    fn settle(
        &self,
        field: Field,
        options: &TimeOptions,
        is_sent: bool,
    ) -> Result<(Option<DateOrder>, Option<ShownOrder>), FileFault> {
        let column = field.name();
        let shown = self.shown().map(|(dates, line)| ShownOrder {
            column,
            dates,
            line,
        });
        if let (Some(said), Some(shown)) = (options.dates, shown)
            && said != shown.dates
        {
            let cause = format!("the date in {column} is in another order than --dates says");
            let remedy = "leave out --dates: this date shows the order for the whole column";
            return Err(FileFault::new(shown.line, cause, remedy));
        }

        let order = options.dates.or(shown.map(|shown| shown.dates));
        if !is_sent {
            self.check(column, order, options)?;
        }

        let is_concluded = options.dates.is_none() && self.either_order.rows > 0;
        Ok((order, shown.filter(|_| is_concluded)))
    }

    /// Refuses a column that has text which is not a time. It is called only if the file has no
    /// usable time at all.
    fn check_readable(&self, field: Field) -> Result<(), FileFault> {
        let Some((line, fault)) = self.unreadable else {
            return Ok(());
        };

        let (what, remedy) = match fault {
            TimeFault::DayNumber => (
                "a spreadsheet's serial numbers for dates",
                "format the column as date and time, and save the file again",
            ),
            TimeFault::Rounded => (
                "numbers that a spreadsheet has rounded",
                "export the column as text",
            ),
            _ => (
                "no times that an import can read",
                "export them like 2026-12-20 08:00:00+01:00; --help shows other forms",
            ),
        };

        let cause = format!("{} has {what}", field.name());
        Err(FileFault::new(line, cause, remedy))
    }

    /// Refuses a column in which no time could be stored, or whose times are ambiguous.
    fn check(
        &self,
        name: &str,
        order: Option<DateOrder>,
        options: &TimeOptions,
    ) -> Result<(), FileFault> {
        if let (None, Some(line)) = (self.whole, self.short_year) {
            let cause = format!("the year in {name} has only two digits");
            let remedy = "export the dates with all four digits of the year";
            return Err(FileFault::new(line, cause, remedy));
        }

        if let (None, Some(line)) = (self.whole, self.day_alone) {
            let cause = format!("{name} has a date without a time");
            let remedy = "export the time of day too: an IP address needs the exact time at which \
                          it was seen";
            return Err(FileFault::new(line, cause, remedy));
        }

        let day = self.day_first.line;
        let month = self.month_first.line;
        let unclear = match (order, day, month, self.either_order.line) {
            (None, Some(day), Some(month), _) => {
                let first = day.min(month);
                let second = day.max(month);
                let cause = format!(
                    "the day and the month in {name} are in another order than on line {first}"
                );
                Some((second, cause))
            }
            (None, _, _, Some(line)) => {
                let few = day.or(month).map_or_else(String::new, |line| {
                    format!(", and too few dates show it, such as on line {line}")
                });
                let cause =
                    format!("the day and the month in {name} could be in either order{few}");
                Some((line, cause))
            }
            _ => None,
        };

        let local = self.no_offset.filter(|_| options.time_zone.is_none());
        match (unclear, local) {
            (None, None) => Ok(()),
            (Some((line, cause)), None) => Err(FileFault::new(line, cause, SAY_ORDER)),
            (Some((line, cause)), Some(_)) => {
                let cause = format!("{cause}, and the times have no UTC offset");
                Err(FileFault::new(line, cause, SAY_BOTH))
            }
            (None, Some(line)) => {
                let cause = format!("the time in {name} has no UTC offset");
                Err(FileFault::new(line, cause, SAY_ZONE))
            }
        }
    }
}
