//! Turns the subjects that a clerk types, as the court wrote them, into the subjects of an order.
//!
//! A national phone number or an address with a port would otherwise be taken for an account
//! without records. The page shows how it read such a line, and asks about a line that could be two
//! kinds, or has a character that may come from copying. Double quotes around such a line say that
//! it is an account id, exactly as it is typed.

use std::net::IpAddr;

use bailiwick_answer::Language;
use bailiwick_answer::spelling::OddSpelling;
use bailiwick_casework::target_line::{TargetLine, TimeProblem};
use bailiwick_casework::time_zone::Zone;
use bailiwick_client::normalise::target::Reading;
use bailiwick_order_files::Draft;
use bailiwick_policy::connection::{Connection, format_time};
use bailiwick_types::account::marked;
use bailiwick_types::{Jurisdiction, Timestamp};

use super::zones;
use crate::words::arrival;

/// The field of an order that has its subjects.
pub(super) const SUBJECTS: &str = "scope.subjects";
/// The form field that says how to read a date such as `10/11/2026`.
pub(super) const DATE_ORDER: &str = "date_order";
/// The values of that field, in the same sequence as a date's readings.
pub(super) const DATE_ORDERS: [&str; 2] = ["day-first", "month-first"];

/// Returns the subjects and connections of an order with these targets.
pub(super) fn scope_of(targets: &[TypedTarget]) -> Draft {
    let mut scope = Draft::default();
    let mut connections: Vec<Connection> = Vec::new();
    for target in targets {
        let connection = target.connection();

        // An address may have several lines, each with its own port or time.
        let is_repeated = connection
            .is_some_and(|new| connections.iter().any(|known| known.address == new.address));
        if !is_repeated {
            scope
                .set(SUBJECTS, &target.subject())
                .expect("a typed subject is not empty");
        }

        connections.extend(connection);
    }

    // A line without a port asks for every user, so it is kept beside the address's other lines.
    for connection in &connections {
        let has_details = |other: &Connection| {
            other.address == connection.address && (other.port.is_some() || other.at.is_some())
        };
        if connections.iter().any(has_details) {
            scope.add_connection(*connection);
        }
    }

    scope
}

/// Names the unusual character in a subject of a finished order, and says what follows from it.
pub(super) fn describe_odd_spelling(language: Language, subject: &str) -> Option<String> {
    let character = OddSpelling::of(subject)?.name(language);
    Some(arrival::odd_subject(language, subject, &character))
}

/// One line that a clerk has typed as a subject.
pub(super) struct TypedTarget {
    typed: String,
    reading: Reading,
    /// The account id, if the line has it in quotes because it looks like something else.
    quoted_account: Option<String>,
    /// The instant at which an address was used, if the line has a time.
    time: Option<Result<Timestamp, TimeProblem>>,
    /// The two days that the line's date can mean, also after the clerk has chosen.
    pub(super) readings: Option<[Timestamp; 2]>,
    is_whole_minute: bool,
    is_out_of_season: bool,
    /// The line's time zone, if that is an abbreviation with several meanings.
    pub(super) abbreviation: Option<String>,
    /// Whether the clerk has yet to choose among those meanings.
    awaits_zone: bool,
}

impl TypedTarget {
    /// Reads a line of an order from an authority in `forum`. The order's `zone`, `period`,
    /// `date_order` and `zone_meaning` complete the line's time.
    pub(super) fn read(
        typed: &str,
        forum: Option<Jurisdiction>,
        zone: Option<&Zone>,
        period: Option<(Timestamp, Timestamp)>,
        [date_order, zone_meaning]: [Option<&str>; 2],
    ) -> Self {
        let quoted_account = typed
            .strip_prefix('"')
            .and_then(|rest| rest.strip_suffix('"'))
            .filter(|account| {
                TargetLine::read(account, forum).reading != Reading::AsWritten
                    || OddSpelling::of(account).is_some()
            });
        let abbreviation = zones::in_line(typed, forum);
        let meaning = abbreviation.and_then(|word| zones::meaning_of(word, zone_meaning));
        let mut line = match (quoted_account, abbreviation.zip(meaning)) {
            (Some(_), _) => TargetLine {
                reading: Reading::AsWritten,
                time: None,
            },
            (_, Some((word, meaning))) => TargetLine::read(&typed.replace(word, meaning), forum),
            _ => TargetLine::read(typed, forum),
        };

        let readings = line.time.as_ref().and_then(|time| time.readings());
        if let Some(time) = &mut line.time
            && let Some(word) = date_order.filter(|word| DATE_ORDERS.contains(word))
        {
            time.choose_reading(word == DATE_ORDERS[1]);
        }

        let time = line.time.as_ref().map(|time| time.instant(zone, period));
        let zone = line.time.as_ref().and_then(|time| time.zone(zone));
        Self {
            typed: typed.to_owned(),
            reading: line.reading.clone(),
            quoted_account: quoted_account.map(marked),
            time,
            readings,
            is_whole_minute: line.time.as_ref().is_some_and(|time| time.is_whole_minute),
            is_out_of_season: matches!((zone, time), (Some(zone), Some(Ok(at))) if zone.is_out_of_season(at)),
            abbreviation: abbreviation.map(str::to_owned),
            awaits_zone: abbreviation.is_some() && meaning.is_none(),
        }
    }

    /// Returns the subject as the order writes it.
    pub(super) fn subject(&self) -> String {
        match &self.reading {
            Reading::Phone(number) => number.clone(),
            Reading::Address { address, .. } => address.to_string(),
            _ => self.quoted_account.as_ref().unwrap_or(&self.typed).clone(),
        }
    }

    /// Returns the use of an IP address that the line states, if it names one.
    pub(super) fn connection(&self) -> Option<Connection> {
        let (address, port) = match self.reading {
            Reading::Address { address, port } => (address, port),
            _ => (self.subject().parse().ok()?, None),
        };
        Some(Connection {
            address: address.to_canonical(),
            port,
            at: self.time.and_then(Result::ok),
            is_whole_minute: self.is_whole_minute,
        })
    }

    /// Returns whether the clerk has yet to choose between the two readings of the line's date.
    pub(super) fn awaits_reading(&self) -> bool {
        self.readings.is_some() && self.time == Some(Err(TimeProblem::Day))
    }

    /// Returns the unusual characters that the clerk has yet to correct or confirm.
    pub(super) fn odd_spelling(&self) -> Option<OddSpelling> {
        let is_read = matches!(self.reading, Reading::Phone(_) | Reading::Address { .. });
        if is_read || self.awaits_zone || self.quoted_account.is_some() {
            return None;
        }
        OddSpelling::of(&self.typed)
    }

    pub(super) fn is_ambiguous(&self) -> bool {
        !self.awaits_zone
            && (matches!(self.reading, Reading::Ambiguous { .. })
                || (matches!(self.time, Some(Err(_))) && !self.awaits_reading()))
    }

    /// Says how the line was read, unless it enters the order as it was typed.
    pub(super) fn explanation(&self, language: Language) -> Option<String> {
        let mut sentences = vec![self.describe_kind(language)?];
        if let Some(Ok(at)) = self.time {
            let time = format_time(at, self.is_whole_minute)
                .replace('T', " ")
                .replace('Z', "");
            sentences.push(if self.is_whole_minute {
                arrival::read_with_minute(language, &time)
            } else {
                arrival::read_with_time(language, &time)
            });
        }
        if self.is_out_of_season {
            sentences.push(language.of(arrival::OUT_OF_SEASON).to_owned());
        }
        Some(sentences.join(" "))
    }

    fn describe_kind(&self, language: Language) -> Option<String> {
        let typed = &self.typed;
        let subject = &self.subject();
        Some(match self.reading {
            Reading::Phone(_) => arrival::read_as_number(language, typed, subject),
            Reading::Address {
                port: Some(port), ..
            } => arrival::read_with_port(language, typed, subject, port),
            Reading::Address { .. } => arrival::read_as_address(language, typed, subject),
            Reading::AsWritten if self.quoted_account.is_some() => {
                arrival::read_as_account(language, typed, subject)
            }
            _ => return None,
        })
    }

    /// Asks the clerk what an ambiguous line means.
    pub(super) fn question(&self, language: Language) -> Option<String> {
        if self.awaits_zone {
            return None;
        }

        if let Some(odd) = self.odd_spelling() {
            let character = odd.name(language);
            return Some(match &odd.plain {
                Some(plain) => arrival::odd_or_plain(language, &self.typed, &character, plain),
                None => arrival::odd_spelling(language, &self.typed, &character),
            });
        }

        if let Some(Err(problem)) = self.time
            && !self.awaits_reading()
        {
            return Some(match problem {
                TimeProblem::Zone => arrival::time_needs_zone(language, &self.typed),
                TimeProblem::Day => arrival::time_needs_day(language, &self.typed),
                TimeProblem::OutsidePeriod => arrival::time_outside_period(language, &self.typed),
            });
        }

        let Reading::Ambiguous { candidate } = &self.reading else {
            return None;
        };

        Some(match candidate {
            Some(subject) if subject.parse::<IpAddr>().is_ok() => {
                arrival::account_or_address(language, &self.typed, subject)
            }
            Some(subject) => arrival::account_or_candidate(language, &self.typed, subject),
            None => arrival::account_or_number(language, &self.typed),
        })
    }
}
