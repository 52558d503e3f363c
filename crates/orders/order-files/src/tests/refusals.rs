//! Tests the rejection of files that are not orders, and of orders with invalid values.

use super::messages::{TASK, authorisation, both, disclosure};
use super::writer::{Node, action, create, entry, group, identifier, message, text};
use crate::{ReadError, read};

#[test]
fn messages_of_other_kinds_are_refused_by_name() {
    let object = |kind| create(kind, TASK, vec![]);
    let id = || vec![text("Identifier", TASK)];
    for (actions, kind) in [
        (
            vec![authorisation(vec![]), object("task:LITaskObject")],
            "orders lawful interception",
        ),
        (
            vec![authorisation(vec![]), object("task:TDTaskObject")],
            "orders a takedown",
        ),
        (
            vec![object("dest:LIDestinationObject")],
            "belongs to lawful interception (LIDestinationObject)",
        ),
        (
            vec![object("tp:TrafficRuleObject"), action("UPDATE", id())],
            "belongs to lawful interception (TrafficRuleObject)",
        ),
        (
            vec![object("tp:TrafficPolicyObject")],
            "belongs to lawful interception (TrafficPolicyObject)",
        ),
        (
            vec![object("iri:IRIPolicyObject")],
            "belongs to lawful interception (IRIPolicyObject)",
        ),
        (
            vec![object("notification:NotificationObject")],
            "notifies of something",
        ),
        (
            vec![object("doc:DocumentObject"), authorisation(vec![])],
            "asks for no data: it has an authorisation",
        ),
        (
            vec![object("doc:DocumentObject")],
            "asks for no data: it has documents",
        ),
        (
            vec![object("dest:LDDestinationObject")],
            "asks for no data: it says where to send data",
        ),
        (
            vec![object("encryption:EncryptionObject")],
            "asks for no data: it has keys",
        ),
        (
            vec![object("new:StatementObject")],
            "asks for no data: it has neither",
        ),
        (
            vec![object("doc:DocumentObject"), action("UPDATE", id())],
            "changes something that was sent before",
        ),
        (vec![action("GET", id())], "asks for the state of something"),
        (
            vec![action("UPDATE", id())],
            "changes something that was sent before",
        ),
        (vec![action("DELIVER", id())], "delivers data"),
        (
            vec![action("GETCSPCONFIG", vec![])],
            "asks what the provider supports",
        ),
    ] {
        match both(&message(actions)) {
            Err(ReadError::OtherKind { kind: found, .. }) => {
                assert!(found.contains(kind), "{found}")
            }
            other => panic!("{kind}: {other:?}"),
        }
    }

    let answer = group(
        "Payload",
        vec![group("ResponsePayload", vec![text("a", "b")])],
    );
    let refused = both(&Node::Group(
        None,
        vec![group("Header", vec![text("a", "b")]), answer],
    ));
    assert!(
        refused
            .unwrap_err()
            .to_string()
            .contains("answers an earlier message")
    );
}

#[test]
fn a_withdrawal_is_recognised() {
    let update = |kind, field, status| {
        let fields = vec![
            text("ObjectIdentifier", TASK),
            entry(field, "Status", status),
        ];
        let object = ("HI1Object".to_owned(), Node::Group(Some(kind), fields));
        action("UPDATE", vec![object])
    };

    let order = |status| {
        update(
            "auth:AuthorisationObject",
            "auth:AuthorisationDesiredStatus",
            status,
        )
    };

    let task = |kind| update(kind, "task:DesiredStatus", "Cancelled");
    let letter = create("doc:DocumentObject", TASK, vec![]);
    let new_task = create("task:LDTaskObject", TASK, vec![]);
    for (actions, expected) in [
        (vec![order("Cancelled")], Some(true)),
        (
            vec![letter, task("task:LDTaskObject"), order("Cancelled")],
            Some(true),
        ),
        (vec![task("task:LPTaskObject")], Some(false)),
        (vec![task("task:LITaskObject")], None),
        (vec![order("Approved")], None),
        (vec![order("Cancelled"), new_task], None),
    ] {
        let found = match both(&message(actions)) {
            Err(ReadError::Withdrawal { is_whole, .. }) => Some(is_whole),
            Err(ReadError::OtherKind { .. }) => None,
            other => panic!("{other:?}"),
        };
        assert_eq!(found, expected);
    }
}

#[test]
fn wrong_values_are_refused_by_field_and_new_ones_are_listed() {
    let refused = |details, whom| {
        let message = message(vec![authorisation(vec![]), disclosure(details, whom)]);
        both(&message).unwrap_err().to_string()
    };
    let account = || identifier("ServiceAccessIdentifier", "account-1");
    let time = refused(
        vec![text("task:StartTime", "2026-12-01T00:00:00")],
        account(),
    );
    assert!(
        time.contains("task:StartTime: the time has no UTC offset"),
        "{time}"
    );

    let number = refused(vec![], identifier("InternationalE164", "0301234567"));
    assert!(
        number.contains("task:Value: not an international phone number"),
        "{number}"
    );
    assert!(!number.contains("0301234567"), "an error repeats no value");

    let details = vec![
        entry("task:Type", "RequestType", "LocationData"),
        text("task:Urgency", "very"),
    ];
    let unknown = message(vec![authorisation(vec![]), disclosure(details, account())]);
    let received = both(&unknown).unwrap();
    let unread: Vec<_> = received
        .unread
        .iter()
        .map(|value| value.value.as_str())
        .collect();
    assert_eq!(unread, ["RequestType", "ETSI", "LocationData", "very"]);

    let path = "Payload/RequestPayload/ActionRequests/ActionRequest[2]/CREATE/HI1Object/task:RequestDetails/task:Urgency";
    assert_eq!(received.unread[3].field, path);
}

/// Ignoring a second value could silently drop a subject, or answer a different question from the
/// one asked.
#[test]
fn a_second_value_is_refused_where_it_would_be_lost() {
    let details = |children| group("task:RequestDetails", children);
    let whom = |account| {
        let value = identifier("ServiceAccessIdentifier", account);
        group("task:RequestValues", vec![value])
    };

    let object = |children| {
        let task = Node::Group(Some("task:LDTaskObject"), children);
        ("HI1Object".to_owned(), task)
    };
    let first = || whom("account-1");
    let second = || whom("account-2");

    let start = || text("task:StartTime", "2026-11-01T00:00:00Z");
    for (objects, field) in [
        (
            vec![
                object(vec![details(vec![first()])]),
                object(vec![details(vec![second()])]),
            ],
            "HI1Object[2]",
        ),
        (
            vec![object(vec![
                details(vec![first()]),
                details(vec![second()]),
            ])],
            "task:RequestDetails[2]",
        ),
        (
            vec![object(vec![details(vec![first(), second()])])],
            "task:RequestValues[2]",
        ),
        (
            vec![object(vec![details(vec![start(), start(), first()])])],
            "task:StartTime[2]",
        ),
    ] {
        let refused = both(&message(vec![action("CREATE", objects)])).unwrap_err();
        let expected = format!("{field}: there is a second one");
        assert!(refused.to_string().contains(&expected), "{refused}");
    }
}

#[test]
fn files_that_are_no_order_say_what_they_are() {
    for (file, reason) in [
        (&b"%PDF-1.7"[..], "a PDF"),
        (b"\xff\xfe<\0", "not valid UTF-8 text"),
        (b"", "form: there is no form of this name"),
        (b"{\"forum\": \"DE\"}", "this program's own format already"),
        (b"{\"Header\": {}}", "an empty message"),
        (b"{\"Header\": {}, \"Payload\": {}}", "an empty message"),
        (
            b"{\"@xmlns\": \"http://uri.etsi.org/03120/common/2019/10/Core\"}",
            "an empty message",
        ),
        (
            b"<HI1Message xmlns='http://uri.etsi.org/03120/common/2019/10/Core'/>",
            "an empty message",
        ),
        (
            b"<EPOC xmlns='http://data.europa.eu/edm/1/ns/forms/EPOC-FORM-1#'/>",
            "whose schema is not public",
        ),
        (
            b"<case><a:form xmlns:a='http://data.europa.eu/edm/1/ns/forms/EPOC-FORM-1#'/></case>",
            "whose schema is not public",
        ),
        (b"<html/>", "not a message of ETSI TS 103 120"),
        (b"PK\x03\x04", "neither XML nor JSON, nor a form"),
    ] {
        let refused = read(file).unwrap_err().to_string();
        assert!(refused.contains(reason), "{refused}");
    }

    assert_eq!(
        read(&vec![b' '; crate::FILE_BYTES + 1]),
        Err(ReadError::TooLong(crate::FILE_BYTES + 1))
    );
}
