//! Compares the logins that a search found with the ports and times in an order, before any record
//! is opened (docs/cryptography.md section 14).

use std::collections::BTreeSet;
use std::net::IpAddr;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::search::FoundRecord;
use bailiwick_policy::connection::Connection;
use bailiwick_policy::order::OrderScope;
use bailiwick_types::{Minute, SubjectPseudonym};
use serde::{Deserialize, Serialize};

use super::{FoundError, FoundPerson, Searched};

/// One login from the address that was searched for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Login {
    /// The minute, counted from 1970.
    minute: u32,
    /// The second within the minute. Records of earlier releases do not show it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    second: Option<u8>,
    /// The source port, unless the record does not show it or has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    port: Option<u16>,
    /// The position of the session's header in the file's `sessions`.
    session: usize,
    /// The rest of the record's proof after that header, in hexadecimal. It is empty if the file
    /// was reduced to an order that does not need it.
    proof: String,
    /// Whether the order means other logins rather than this one.
    #[serde(skip)]
    is_passed_over: bool,
}

/// How well a login fits a connection. Better fits sort first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    SamePortAndSecond,
    SamePort,
    /// The order gives a time, but no port.
    SameSecond,
    UnknownPort,
}

impl Login {
    /// Describes a record, and adds its session's header to `sessions` unless it is there. A header
    /// is most of a proof, and many logins share one.
    pub(super) fn new(record: &FoundRecord, sessions: &mut Vec<String>) -> Self {
        let mut header = hex::encode(record.to_bytes());
        // The header is the first field, and follows its length of four bytes.
        let proof = header.split_off(2 * (4 + record.header.to_bytes().len()));
        let session = sessions.iter().position(|known| *known == header);
        let details = record.login();
        Self {
            minute: record.label.minute.0,
            second: details.map(|details| details.second),
            port: details.and_then(|details| details.port),
            session: session.unwrap_or_else(|| {
                sessions.push(header);
                sessions.len() - 1
            }),
            proof,
            is_passed_over: false,
        }
    }

    /// Returns `None` if the login has another port.
    fn fit(&self, connection: &Connection) -> Option<Fit> {
        let second = self
            .second
            .map(|second| u64::from(self.minute) * 60 + u64::from(second));
        let is_same_second = connection.at.is_some_and(|at| Some(at.seconds()) == second);
        if connection.port.is_none() && is_same_second {
            return Some(Fit::SameSecond);
        }
        if self.port.is_none() || connection.port.is_none() {
            return Some(Fit::UnknownPort);
        }
        (self.port == connection.port).then_some(if is_same_second {
            Fit::SamePortAndSecond
        } else {
            Fit::SamePort
        })
    }
}

impl FoundPerson {
    /// Returns the best fit of the person's logins. A file of an earlier release lists no logins.
    fn fit(&self, connection: &Connection) -> Option<Fit> {
        if self.logins.is_empty() {
            return Some(Fit::UnknownPort);
        }
        self.logins
            .iter()
            .filter_map(|login| login.fit(connection))
            .min()
    }

    pub(super) fn add_logins(&mut self, other: &Self) {
        self.logins.extend_from_slice(&other.logins);
        self.logins.sort_by_key(|login| login.minute);
    }

    /// Keeps only the logins in the order's window. Returns whether the person may have any.
    pub(super) fn keep_logins_within(&mut self, (start, end): (Minute, Minute)) -> bool {
        let is_listed = !self.logins.is_empty();
        self.logins
            .retain(|login| (start.0..end.0).contains(&login.minute));
        !is_listed || !self.logins.is_empty()
    }

    /// Drops the proofs that an order for these ports cannot need. The first and the last stay,
    /// because a request can open every login between two proofs.
    pub(super) fn drop_needless_proofs(&mut self, ports: &BTreeSet<u16>) {
        if let [_, between @ .., _] = &mut self.logins[..] {
            for login in between {
                if ports.is_empty() || login.port.is_some_and(|port| !ports.contains(&port)) {
                    login.proof.clear();
                }
            }
        }
    }

    /// Returns one or two proofs, whose minutes enclose all logins that the order can mean.
    pub(super) fn login_proofs(&self, sessions: &[String]) -> Result<Vec<FoundRecord>, FoundError> {
        let missing = || FoundError::Damaged("a proof is missing".to_owned());
        let is_meant = |login: &Login| !login.is_passed_over;
        let has_proof = |login: &&Login| !login.proof.is_empty();
        let first = self.logins.iter().position(is_meant).ok_or_else(missing)?;
        let last = self.logins.iter().rposition(is_meant).ok_or_else(missing)?;
        let mut ends = vec![
            self.logins[..=first]
                .iter()
                .rfind(has_proof)
                .ok_or_else(missing)?,
            self.logins[last..]
                .iter()
                .find(has_proof)
                .ok_or_else(missing)?,
        ];
        ends.dedup_by_key(|login| login.minute);
        ends.into_iter()
            .map(|login| {
                let header = sessions.get(login.session).ok_or_else(missing)?;
                self.read(&format!("{header}{}", login.proof))
                    .map_err(FoundError::Damaged)
            })
            .collect()
    }
}

impl Searched {
    /// Returns whether the order gives times but no ports for `address`, and every login shows its second.
    fn is_matched_by_time(&self, scope: &OrderScope, address: IpAddr) -> bool {
        let mut connections = scope.connections_from(address).peekable();
        let shows_seconds = |person: &FoundPerson| {
            !person.logins.is_empty() && person.logins.iter().all(|login| login.second.is_some())
        };
        connections.peek().is_some()
            && connections.all(|connection| connection.port.is_none() && connection.at.is_some())
            && self.people.iter().all(shows_seconds)
    }

    /// Keeps only the people whom the order can mean by `address`. For each of its ports, those are
    /// the people whose logins fit best. If it gives only times, the same goes for each time.
    pub(super) fn match_ports(&mut self, scope: &OrderScope, address: IpAddr) {
        let is_by_time = self.is_matched_by_time(scope, address);
        if scope.ports(address).is_none() && !is_by_time {
            return;
        }
        let best: Vec<(&Connection, Fit)> = scope
            .connections_from(address)
            .filter(|connection| is_by_time || connection.port.is_some())
            .filter_map(|connection| {
                let fit = self
                    .people
                    .iter()
                    .filter_map(|person| person.fit(connection))
                    .min()?;
                Some((connection, fit))
            })
            .collect();
        let mut meant = BTreeSet::<SubjectPseudonym>::new();
        self.is_settled = true;
        for (connection, fit) in &best {
            let users: Vec<_> = self
                .people
                .iter()
                .filter(|person| person.fit(connection) == Some(*fit))
                .map(|person| person.subject)
                .collect();
            self.is_settled &= users.len() == 1;
            meant.extend(users);
        }
        self.other_ports = self
            .people
            .iter()
            .filter(|person| {
                best.iter()
                    .all(|(connection, _)| person.fit(connection).is_none())
            })
            .map(|person| person.subject)
            .collect();
        self.people.retain(|person| meant.contains(&person.subject));
        for login in self.people.iter_mut().flat_map(|person| &mut person.logins) {
            login.is_passed_over = best
                .iter()
                .all(|(connection, fit)| login.fit(connection) != Some(*fit));
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_policy::Order;
    use bailiwick_types::Timestamp;

    use super::*;
    use crate::entry::tests::ORDER;
    use crate::found::tests::searched;

    #[test]
    fn an_address_means_those_whose_logins_fit_its_ports_best() {
        let address: IpAddr = "203.0.113.7".parse().expect("an address");
        let (right, other) = (Some(52002), Some(41001));
        // Each login is a person, a port and a second. The order's time is second 50, but
        // a line without a port has no time if it stands beside another.
        for (ports, logins, meant, other_ports, needs_choice) in [
            (vec![right], vec![(1, other, 50)], vec![], 1, false),
            (
                vec![right],
                vec![(1, other, 50), (2, right, 10)],
                vec![2],
                1,
                false,
            ),
            (
                vec![right],
                vec![(1, other, 9), (1, right, 10)],
                vec![1],
                0,
                false,
            ),
            (
                vec![right],
                vec![(1, right, 10), (2, right, 50)],
                vec![2],
                0,
                false,
            ),
            (
                vec![right],
                vec![(1, right, 10), (2, right, 11)],
                vec![1, 2],
                0,
                true,
            ),
            (
                vec![right],
                vec![(1, None, 50), (2, right, 10)],
                vec![2],
                0,
                false,
            ),
            (
                vec![right],
                vec![(1, None, 50), (2, other, 50)],
                vec![1],
                1,
                false,
            ),
            (
                vec![right, other],
                vec![(1, right, 1), (2, other, 2)],
                vec![1, 2],
                0,
                false,
            ),
            (
                vec![right, None],
                vec![(1, right, 1), (2, other, 2)],
                vec![1, 2],
                0,
                true,
            ),
            (
                vec![None],
                vec![(1, right, 49), (2, other, 50)],
                vec![2],
                0,
                false,
            ),
            (
                vec![None],
                vec![(1, right, 49), (2, None, 51)],
                vec![1, 2],
                0,
                true,
            ),
            (
                vec![],
                vec![(1, right, 1), (2, other, 2)],
                vec![1, 2],
                0,
                true,
            ),
        ] {
            let mut scope = Order::parse(ORDER).expect("an order").scope;
            scope.connections = Vec::from_iter(ports.iter().map(|&port| Connection {
                address,
                port,
                at: (port.is_some() || ports.len() == 1).then(|| Timestamp::from_seconds(110)),
            }));
            let people = BTreeSet::from_iter(logins.iter().map(|(person, ..)| *person));
            let mut result = searched(&Vec::from_iter(people));
            for &(person, port, second) in &logins {
                result.people[usize::from(person) - 1].logins.push(Login {
                    minute: 1,
                    second: Some(second),
                    port,
                    session: 0,
                    proof: String::new(),
                    is_passed_over: false,
                });
            }
            result.match_ports(&scope, address);
            let left: Vec<u8> = result
                .people
                .iter()
                .map(|person| person.subject.0[0])
                .collect();
            let outcome = (left, result.other_ports(), result.needs_choice());
            assert_eq!(outcome, (meant, other_ports, needs_choice), "{logins:?}");
        }
    }
}
