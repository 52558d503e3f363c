//! Completes an order's ports and times from the authority's own message and the clerk's findings.
//! What the order itself says about an address always stands.

use std::net::IpAddr;

use bailiwick_order_files::{Identifier, Mail};
use bailiwick_policy::IntakeFindings;
use bailiwick_policy::connection::Connection;
use bailiwick_policy::order::OrderScope;
use bailiwick_types::Minute;

/// Adds connections for each address of `scope` that has none. `files` came with the order.
pub fn complete(scope: &mut OrderScope, findings: Option<&IntakeFindings>, files: &[Vec<u8>]) {
    let is_bare = |address: &IpAddr| scope.connections_from(*address).next().is_none();
    let bare: Vec<IpAddr> = scope.addresses().filter(is_bare).collect();
    if bare.is_empty() {
        return;
    }

    let stated: Vec<Connection> = files.iter().flat_map(|file| stated_in(file)).collect();
    let checked = findings
        .iter()
        .flat_map(|findings| &findings.points)
        .map(|point| Connection {
            address: point.address.to_canonical(),
            port: point.port,
            at: point.at,
            is_whole_minute: false,
        })
        .filter(|point| {
            // For a port that the authority's own message states, that message's time stands.
            let is_same = |other: &Connection| match point.port {
                Some(_) => other.port == point.port,
                None => other.port.is_some() && other.at == point.at,
            };

            (point.port.is_some() || point.at.is_some())
                && !stated
                    .iter()
                    .any(|other| other.address == point.address && is_same(other))
        });

    for connection in stated.iter().copied().chain(checked) {
        if bare.contains(&connection.address) && !scope.connections.contains(&connection) {
            scope.connections.push(connection);
        }
    }
}

/// Returns the shortest window that covers the windows of all the order's addresses.
pub(crate) fn address_span(scope: &OrderScope) -> (Minute, Minute) {
    scope
        .addresses()
        .filter_map(|address| scope.address_minutes(address))
        .reduce(|(start, end), (from, to)| (start.min(from), end.max(to)))
        .unwrap_or(scope.minutes())
}

/// Returns the uses of addresses that a message or form states, or the attachments of an e-mail. An
/// address without port and time counts only beside a port, where it asks for every user.
fn stated_in(file: &[u8]) -> Vec<Connection> {
    let read = |file: &[u8]| {
        let mut stated = Vec::new();
        for part in bailiwick_order_files::read(file)
            .iter()
            .flat_map(|received| &received.parts)
        {
            stated.extend(
                part.identifiers
                    .iter()
                    .filter_map(|identifier| match identifier {
                        Identifier::Address(seen) => Some(seen.connection()),
                        _ => None,
                    }),
            );
        }

        let with_port: Vec<IpAddr> = stated
            .iter()
            .filter_map(|connection| connection.port.map(|_| connection.address))
            .collect();
        stated.retain(|connection| {
            connection.at.is_some() || with_port.contains(&connection.address)
        });

        stated
    };

    match Mail::parse(file) {
        Some(mail) => mail
            .attachments
            .iter()
            .flat_map(|attachment| read(&attachment.contents))
            .collect(),
        None => read(file),
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_policy::Order;

    use super::*;
    use crate::entry::tests::ORDER;

    #[test]
    fn ports_come_from_the_order_or_else_from_its_message_and_the_findings() {
        let address: IpAddr = "203.0.113.7".parse().expect("an address");
        let point = r#"{"points": [{"address": "203.0.113.7", "port": 2}, {"address": "203.0.113.9", "port": 3}]}"#;
        for (own, named, findings, expected) in [
            (
                None,
                r#""203.0.113.7:1 2026-12-01T08:00:00Z""#,
                point,
                vec![Some(1), Some(2)],
            ),
            (
                None,
                r#""203.0.113.7", "203.0.113.7:1""#,
                "{}",
                vec![None, Some(1)],
            ),
            (None, r#""203.0.113.7""#, "{}", vec![]),
            (Some(9), r#""203.0.113.7:1""#, point, vec![Some(9)]),
        ] {
            let form = format!(
                r#"
                form = "epoc"
                authority = {{ state = "BE", issuing = "Tribunal de Liège", issuing_file = "2026/4711" }}
                identifiers = {{ ip_addresses = [{named}] }}
                data = {{ subscriber = true }}
                issuing = {{ kind = "court", date = 2026-12-21 }}
                "#
            );

            let order = Order::parse(&ORDER.replace("account-4711", "203.0.113.7"));
            let mut scope = order.expect("an order").scope;
            scope.connections.extend(own.map(|port| Connection {
                port: Some(port),
                ..Connection::any(address)
            }));

            let findings = IntakeFindings::parse(findings).expect("findings");
            complete(&mut scope, Some(&findings), &[form.into_bytes()]);
            let ports: Vec<_> = scope
                .connections
                .iter()
                .map(|connection| connection.port)
                .collect();
            assert_eq!(ports, expected, "{named}");
        }
    }
}
