//! The ports and times that an order names with its IP addresses, in `scope.connections`.
//!
//! ```text
//! "connections": [{"address": "203.0.113.7", "port": 52002, "at": "2026-12-01T20:14:50Z"}]
//! ```
//! The port and the time are optional. An entry without a port asks for every user of the address.
//! A time without seconds, such as `2026-12-01T20:14Z`, means the whole minute.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::search::FoundRecord;
use bailiwick_types::limits::SCOPE_LINES;
use bailiwick_types::{Category, Minute, Timestamp};
use serde::{Deserialize, Serialize};

use crate::order::{OrderRefusal, OrderScope};

/// By how many seconds the authority's clock may differ from the provider's. A login that begins
/// later than that after the order's time is no match.
pub const CLOCK_MARGIN_SECONDS: u64 = 120;
/// How far apart the times of one address may be in an order without a period. Such an order also
/// covers the logins between them.
const TIMES_APART_SECONDS: u64 = 3600;

/// One use of an IP address that an order asks about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Connection {
    /// The address, which is one of the order's subjects.
    pub address: IpAddr,
    /// The source port, from 1 to 65535.
    pub port: Option<u16>,
    /// The time.
    pub at: Option<Timestamp>,
    /// Whether the time was given without seconds. `at` is then the start of its minute.
    pub is_whole_minute: bool,
}

/// What a search shows of a login.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SeenLogin {
    /// The source port, if it is known.
    pub port: Option<u16>,
    /// The minute.
    pub minute: Minute,
    /// The second within the minute, if it is known.
    pub second: Option<u8>,
    /// By how many seconds the true time may differ.
    pub error_seconds: u32,
}

impl SeenLogin {
    /// Returns what an IP record that a search found shows.
    pub fn of_record(record: &FoundRecord) -> Self {
        let details = record.login();
        Self {
            port: details.and_then(|details| details.port),
            minute: record.label.minute,
            second: details.map(|details| details.second),
            error_seconds: details.map_or(0, |details| details.error_seconds),
        }
    }

    /// Returns the first and the last second in which the login can have happened.
    fn seconds(&self) -> (u64, u64) {
        let start = self.minute.start().seconds();
        let error = u64::from(self.error_seconds);
        let first = start + u64::from(self.second.unwrap_or(0));
        let last = start + u64::from(self.second.unwrap_or(59));
        (first.saturating_sub(error), last + error)
    }
}

/// How well a login fits a connection. Better fits sort first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fit {
    /// It agrees with all that the order states.
    Exact,
    /// It has the order's port, and the times are within [`CLOCK_MARGIN_SECONDS`].
    Close,
    /// Nothing rules it out. It may have been earlier, or its port may be unknown.
    Possible,
    /// It is no match, because it was long after the order's time.
    Later,
    /// It is no match, because it has another port.
    OtherPort,
}

impl Fit {
    /// Returns whether the order can mean the login.
    pub fn is_match(self) -> bool {
        self <= Self::Possible
    }
}

/// Parses a time in RFC 3339 form whose seconds may be missing, and also returns whether they are.
///
/// # Errors
/// Returns the reason why the text is no such time.
pub fn parse_time(text: &str) -> Result<(Timestamp, bool), String> {
    let mut text = text.to_owned();
    let is_whole_minute = matches!(text.get(16..17), Some("Z" | "z" | "+" | "-"));
    if is_whole_minute {
        text.insert_str(16, ":00");
    }
    let at = Timestamp::parse_rfc3339(&text).map_err(|error| error.to_string())?;
    Ok((at, is_whole_minute))
}

/// Formats a time as [`parse_time`] reads it.
pub fn format_time(at: Timestamp, is_whole_minute: bool) -> String {
    let text = at.to_string();
    match text.strip_suffix(":00Z") {
        Some(minute) if is_whole_minute => format!("{minute}Z"),
        _ => text,
    }
}

/// A connection as an order's JSON has it.
#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ConnectionEntry {
    address: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    port: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    at: Option<String>,
}

impl Connection {
    /// Creates a use of an address with neither port nor time, which every login fits.
    pub fn any(address: IpAddr) -> Self {
        Self {
            address,
            port: None,
            at: None,
            is_whole_minute: false,
        }
    }

    /// Returns the time in RFC 3339 form, without seconds if it means a whole minute.
    pub fn time_text(&self) -> Option<String> {
        self.at.map(|at| format_time(at, self.is_whole_minute))
    }

    /// Compares a login from this address with the port and the time.
    pub fn fit(&self, login: &SeenLogin) -> Fit {
        let has_port = match (self.port, login.port) {
            (Some(ordered), Some(seen)) if ordered != seen => return Fit::OtherPort,
            (ordered, seen) => ordered.and(seen).is_some(),
        };
        let (first, last) = login.seconds();
        let (after, before) = self.at.map_or((0, 0), |at| {
            let end = at.seconds() + if self.is_whole_minute { 59 } else { 0 };
            (first.saturating_sub(end), at.seconds().saturating_sub(last))
        });
        match after.max(before) {
            _ if after > CLOCK_MARGIN_SECONDS => Fit::Later,
            0 if has_port || self.port.is_none() => Fit::Exact,
            ..=CLOCK_MARGIN_SECONDS if has_port => Fit::Close,
            _ => Fit::Possible,
        }
    }

    /// Returns the connection as an entry of `scope.connections`.
    pub fn to_json(&self) -> String {
        let entry = ConnectionEntry {
            address: self.address.to_string(),
            port: self.port.map(u64::from),
            at: self.time_text(),
        };
        serde_json::to_string(&entry).expect("an entry has only texts and a number")
    }
}

impl std::fmt::Display for Connection {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.port {
            Some(port) => write!(formatter, "{}", SocketAddr::new(self.address, port)),
            None => write!(formatter, "{}", self.address),
        }?;
        self.time_text()
            .map_or(Ok(()), |at| write!(formatter, ", {at}"))
    }
}

/// Parses the connections of an order with these subjects.
pub(crate) fn parse(
    entries: &[ConnectionEntry],
    subjects: &[String],
) -> Result<Vec<Connection>, OrderRefusal> {
    let refuse =
        |reason: &str| OrderRefusal::new(RefusalCode::ManifestErrors, "scope.connections", reason);
    if entries.len() > SCOPE_LINES {
        return Err(refuse(&format!("more than {SCOPE_LINES}")));
    }

    let connection = |entry: &ConnectionEntry| {
        let address = entry
            .address
            .parse()
            .ok()
            .map(|address: IpAddr| address.to_canonical());

        let port = |port: u64| u16::try_from(port).ok().filter(|port| *port != 0);
        let time = entry
            .at
            .as_deref()
            .map(parse_time)
            .transpose()
            .map_err(|error| refuse(&format!("a time is invalid: {error}")))?;

        Ok(Connection {
            address: address
                .filter(|address| subjects.contains(&address.to_string()))
                .ok_or_else(|| refuse("an address is not an IP address in scope.subjects"))?,
            port: entry
                .port
                .map(|number| port(number).ok_or_else(|| refuse("a port is outside 1 to 65535")))
                .transpose()?,
            at: time.map(|(at, _)| at),
            is_whole_minute: time.is_some_and(|(_, is_whole_minute)| is_whole_minute),
        })
    };

    entries.iter().map(connection).collect()
}

impl OrderScope {
    /// Iterates over the order's IP addresses.
    pub fn addresses(&self) -> impl Iterator<Item = IpAddr> {
        self.subjects
            .iter()
            .filter_map(|subject| subject.parse().ok())
    }

    /// Iterates over the connections from one address.
    pub fn connections_from(&self, address: IpAddr) -> impl Iterator<Item = &Connection> {
        self.connections
            .iter()
            .filter(move |connection| connection.address == address)
    }

    /// Returns the uses of an address that the order asks about. There is at least one. An entry
    /// without a port does not count if another gives the port for the same time.
    pub fn uses(&self, address: IpAddr) -> Vec<Connection> {
        let counts = |connection: &&Connection| {
            connection.port.is_some()
                || !self.connections_from(address).any(|other| {
                    other.port.is_some() && other.at.is_some() && other.at == connection.at
                })
        };
        let mut uses: Vec<_> = self
            .connections_from(address)
            .filter(counts)
            .copied()
            .collect();
        if uses.is_empty() {
            uses.push(Connection::any(address));
        }
        uses
    }

    /// Returns the window in which the order asks who used an address: its first minute, and the
    /// first one after it. That is the order's period, or else the address's own times with the
    /// clocks' margin.
    ///
    /// Returns `None` if the order has no period, and a time is missing or the times are over an
    /// hour apart.
    pub fn address_minutes(&self, address: IpAddr) -> Option<(Minute, Minute)> {
        if !self.is_current {
            return Some(self.minutes());
        }

        let mut first = u64::MAX;
        let mut last = 0;
        for used in self.uses(address) {
            let at = used.at?.seconds();
            first = first.min(at);
            last = last.max(at + if used.is_whole_minute { 59 } else { 0 });
        }

        (last - first <= TIMES_APART_SECONDS).then(|| {
            Minute::around(
                Timestamp::from_seconds(first.saturating_sub(CLOCK_MARGIN_SECONDS)),
                Timestamp::from_seconds(last + CLOCK_MARGIN_SECONDS + 1),
            )
        })
    }

    /// Returns whether each minute from `from` to before `to` is in the window of one of the
    /// order's addresses. A request has one line for a user's logins from several addresses, if
    /// they overlap.
    pub fn covers_logins(&self, from: Minute, to: Minute) -> bool {
        let windows: BTreeSet<_> = self
            .addresses()
            .filter_map(|address| self.address_minutes(address))
            .collect();
        let mut covered_to = from;
        for (start, end) in windows {
            if start <= covered_to {
                covered_to = covered_to.max(end);
            }
        }
        to <= covered_to
    }

    /// Returns the ports to which the order limits an address, or `None` if it asks for every user.
    pub fn ports(&self, address: IpAddr) -> Option<BTreeSet<u16>> {
        self.uses(address).iter().map(|used| used.port).collect()
    }

    /// Returns whether the order names an IP address but asks for no IP records. Its request still
    /// opens the logins that matched, because they show why an account is named.
    pub fn opens_matched_logins(&self) -> bool {
        !self.kinds.contains(&Category::Ip) && self.addresses().next().is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Order;

    fn order(connections: &str) -> Result<Order, crate::OrderRefusal> {
        let sample = include_str!("../../../../config/order.json");
        let scope = format!(r#""connections": [{connections}], "kinds""#);
        Order::parse(
            &sample
                .replace("account-4711", "203.0.113.7")
                .replace("\"kinds\"", &scope),
        )
    }

    #[test]
    fn a_login_fits_by_its_port_its_time_and_its_clocks_error() {
        use Fit::{Close, Exact, Later, OtherPort, Possible};

        let start = Timestamp::parse_rfc3339("2026-12-01T20:00:00Z").expect("a time");

        // A login is its port, its seconds after 20:00, and its clock's error.
        for (ordered_port, time, (port, seconds, error_seconds), fit) in [
            (None, "20:14:30Z", (Some(7), 870, 0), Exact),
            (None, "20:14:30Z", (Some(7), 871, 0), Possible),
            (None, "20:14:30Z", (Some(7), 875, 5), Exact),
            (None, "20:14:30Z", (Some(7), 864, 5), Possible),
            (None, "20:14:00Z", (None, 887, 0), Possible),
            (None, "20:14Z", (None, 899, 0), Exact),
            (None, "21:14+01:00", (None, 840, 0), Exact),
            (None, "20:14Z", (None, 900, 0), Possible),
            (Some(7), "20:14:30Z", (Some(7), 867, 0), Close),
            (Some(7), "20:14:30Z", (Some(7), 990, 0), Close),
            (Some(7), "20:14:30Z", (Some(7), 991, 0), Later),
            (Some(7), "20:14:30Z", (Some(7), 749, 0), Possible),
            (Some(7), "20:14:30Z", (None, 870, 0), Possible),
            (Some(7), "20:14:30Z", (Some(8), 870, 0), OtherPort),
        ] {
            let ordered_port = ordered_port.map_or("null".to_owned(), |port: u16| port.to_string());
            let entry = format!(
                r#"{{"address": "203.0.113.7", "port": {ordered_port}, "at": "2026-12-01T{time}"}}"#
            );
            let connection = order(&entry).expect("an order").scope.connections[0];
            let again = order(&connection.to_json()).expect("an order");
            assert_eq!(again.scope.connections, [connection]);

            let login = SeenLogin {
                port,
                minute: Minute(start.minute().0 + seconds / 60),
                second: Some((seconds % 60) as u8),
                error_seconds,
            };
            assert_eq!(connection.fit(&login), fit, "{connection}, {login:?}");
        }
    }

    #[test]
    fn an_address_is_limited_to_ports_only_if_every_use_has_one() {
        let entry = |rest: &str| format!(r#"{{"address": "::ffff:203.0.113.7"{rest}}}"#);
        let at = r#", "at": "2026-12-01T20:14:50Z""#;
        let port = r#", "port": 7"#;
        for (entries, ports) in [
            (vec![], None),
            (vec![entry(port)], Some(vec![7])),
            (vec![entry(port), entry("")], None),
            (vec![entry(port), entry(at)], None),
            (
                vec![entry(&format!("{port}{at}")), entry(at)],
                Some(vec![7]),
            ),
        ] {
            let scope = order(&entries.join(",")).expect("an order").scope;
            let limited = scope.ports("203.0.113.7".parse().expect("an address"));
            assert_eq!(limited.map(Vec::from_iter), ports, "{entries:?}");
        }

        for invalid in [
            entry(r#", "port": 0"#),
            entry(r#", "port": 65536"#),
            entry(r#", "at": "noon""#),
            r#"{"address": "203.0.113.8"}"#.to_owned(),
        ] {
            let refusal = order(&invalid).expect_err("invalid");
            assert_eq!(refusal.field, "scope.connections");
        }
    }

    #[test]
    fn logins_may_span_overlapping_windows_but_no_gap() {
        let at = |time: &str| {
            parse_time(&format!("2026-11-20T18:{time}Z"))
                .expect("a time")
                .0
        };

        let mut scope = Order::parse(include_str!("../../../../config/order.json"))
            .expect("an order")
            .scope;
        scope.is_current = true;

        for (address, time) in [
            ("203.0.113.7", "13"),
            ("203.0.113.8", "10"),
            ("203.0.113.9", "19"),
        ] {
            scope.subjects.push(address.to_owned());
            scope.connections.push(Connection {
                at: Some(at(time)),
                ..Connection::any(address.parse().expect("an address"))
            });
        }

        for (from, to, is_covered) in [
            ("08", "16", true),
            ("17", "22", true),
            ("07", "12", false),
            ("08", "17", false),
            ("15", "18", false),
        ] {
            let found = scope.covers_logins(at(from).minute(), at(to).minute());
            assert_eq!(found, is_covered, "{from} to {to}");
        }
    }

    #[test]
    fn without_a_period_an_address_has_the_minutes_around_its_times() {
        let address = "203.0.113.7".parse().expect("an address");
        let minute = |time: &str| parse_time(&format!("2026-11-20T{time}Z")).expect("a time");
        for (times, window) in [
            (&["18:14:50"][..], Some(("18:12", "18:17"))),
            (&["18:14"], Some(("18:12", "18:17"))),
            (&["18:44:00", "18:14:00"], Some(("18:12", "18:47"))),
            (&["18:14:00", "19:14:01"], None),
            (&["18:14:00", ""], None),
            (&[], None),
        ] {
            let sample = include_str!("../../../../config/order.json");
            let mut scope = crate::Order::parse(sample).expect("an order").scope;
            for time in times {
                let time = (!time.is_empty()).then(|| minute(time));
                scope.connections.push(Connection {
                    at: time.map(|(at, _)| at),
                    is_whole_minute: time.is_some_and(|(_, is_whole)| is_whole),
                    ..Connection::any(address)
                });
            }

            assert_eq!(scope.address_minutes(address), Some(scope.minutes()));
            scope.is_current = true;
            let window = window.map(|(from, to)| (minute(from).0.minute(), minute(to).0.minute()));
            assert_eq!(scope.address_minutes(address), window, "{times:?}");
        }
    }
}
