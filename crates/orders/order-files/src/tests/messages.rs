//! Helpers that build ETSI orders for tests, and check the result of reading them.

use bailiwick_types::Timestamp;

use super::writer::{Node, create, entry, group, json, text, values, xml};
use crate::{Data, Doubt, Identifier, Part, ReadError, Received, Remark, read};

pub(super) const AUTHORISATION: &str = "0c7ac5c6-58e4-4b0b-a3b0-2f0f4b9a1c01";
pub(super) const TASK: &str = "9e6c9d1a-07c8-46b1-8d65-5f1e9a3f2b02";
pub(super) const OTHER: &str = "5d3c7c53-b2c5-4f4e-8a59-9f1e4e1c7703";

/// Reads a message as both XML and JSON, and asserts that the results are equal.
pub(super) fn both(message: &Node) -> Result<Received, ReadError> {
    let sorted = |received: Received| {
        let mut received = received;
        received.said.sort_by(|a, b| a.field.cmp(&b.field));
        received.unread.sort_by(|a, b| a.field.cmp(&b.field));
        received
    };
    let xml = read(xml(message).as_bytes()).map(sorted);
    assert_eq!(xml, read(json(message).as_bytes()).map(sorted));
    xml
}

/// Reads an order, and asserts that every value was understood and none was lost.
pub(super) fn order(message: &Node) -> Received {
    let received = both(message).unwrap();
    assert_eq!(received.unread, [], "all of it is understood");
    let mut kept = received
        .said
        .iter()
        .map(|said| said.value.clone())
        .collect::<Vec<_>>();
    let mut written = values(message);
    kept.sort();
    written.sort();
    assert_eq!(kept, written);
    received
}

pub(super) fn at(text: &str) -> Option<Timestamp> {
    Timestamp::parse_rfc3339(text).ok()
}

fn span(name: &str, prefix: &str, from: &str, to: &str) -> (String, Node) {
    let start = format!("{prefix}:StartTime");
    let end = format!("{prefix}:EndTime");
    group(name, vec![text(&start, from), text(&end, to)])
}

pub(super) fn authorisation(more: Vec<(String, Node)>) -> (String, Node) {
    let mut children = vec![
        text("auth:AuthorisationReference", "W-77/26"),
        span(
            "auth:AuthorisationTimespan",
            "auth",
            "2026-12-01T12:00:00+01:00",
            "2027-02-01T12:00:00+01:00",
        ),
    ];
    children.extend(more);
    create("auth:AuthorisationObject", AUTHORISATION, children)
}

pub(super) fn disclosure(details: Vec<(String, Node)>, whom: (String, Node)) -> (String, Node) {
    disclosure_with(details, whom, vec![])
}

/// Builds a disclosure task for one identifier. `details` go before the identifier, and `more` at
/// the end of the task.
pub(super) fn disclosure_with(
    mut details: Vec<(String, Node)>,
    whom: (String, Node),
    more: Vec<(String, Node)>,
) -> (String, Node) {
    details.push(group("task:RequestValues", vec![whom]));
    let associated = vec![text("AssociatedObject", AUTHORISATION)];
    let endpoint = vec![
        text("CountryCode", "DE"),
        text("UniqueIdentifier", "messenger"),
    ];
    let mut children = vec![
        group("AssociatedObjects", associated),
        text("task:Reference", "DE-court-7-1"),
        group("task:RequestDetails", details),
        group("task:CSPID", endpoint),
    ];
    children.extend(more);
    create("task:LDTaskObject", TASK, children)
}

pub(super) fn window() -> Vec<(String, Node)> {
    vec![
        text("task:StartTime", "2026-11-01T00:00:00+01:00"),
        text("task:EndTime", "2026-12-01T00:00:00+01:00"),
    ]
}

pub(super) fn subscriber_data() -> Vec<(String, Node)> {
    let mut details = window();
    details.push(entry("task:Type", "RequestType", "SubscriberData"));
    details
}

/// Returns the part that is expected from a [`disclosure`] task with [`window`].
pub(super) fn part(data: &[Data], whom: Identifier) -> Part {
    Part {
        references: vec!["DE-court-7-1".to_owned()],
        data: data.iter().copied().collect(),
        identifiers: vec![whom],
        from: at("2026-10-31T23:00:00Z"),
        to: at("2026-11-30T23:00:00Z"),
        ..Part::default()
    }
}

/// Asserts the result of reading [`authorisation`] and one task. Skips the list of values, which
/// [`order`] has already checked.
pub(super) fn assert_reads(received: &Received, part: Part, doubts: &[(&str, Remark)]) {
    let doubts = doubts
        .iter()
        .map(|(field, remark)| doubt(2, &format!("/{field}"), remark.clone()));
    let expected = Received {
        forum: "DE".parse().ok(),
        reference: Some("W-77/26".to_owned()),
        issued_offset: bailiwick_policy::UtcOffset::of_time("+01:00"),
        valid_from: at("2026-12-01T11:00:00Z"),
        valid_until: at("2027-02-01T11:00:00Z"),
        parts: vec![part],
        doubts: doubts.collect(),
        said: received.said.clone(),
        ..Received::default()
    };
    assert_eq!(*received, expected);
}

/// Builds the expected doubt for a field in the object of action number `action`.
pub(super) fn doubt(action: usize, field: &str, remark: Remark) -> Doubt {
    let actions = "Payload/RequestPayload/ActionRequests";
    let field = format!("{actions}/ActionRequest[{action}]/CREATE/HI1Object{field}");
    Doubt::new(field, remark)
}

pub(super) fn account(id: &str) -> Identifier {
    Identifier::Account(id.to_owned())
}

pub(super) fn phone(number: &str) -> Identifier {
    Identifier::Phone(number.to_owned())
}
