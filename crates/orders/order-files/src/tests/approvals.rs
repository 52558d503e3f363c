//! Tests the reading of approvals and contacts from ETSI messages, and the doubts that are raised
//! for the clerk.

use super::messages::{
    AUTHORISATION, OTHER, account, at, authorisation, both, disclosure, disclosure_with, doubt,
    order, part, window,
};
use super::writer::{create, entry, group, identifier, json, message, text, xml};
use crate::{Authority, Contact, Remark, read};

/// V1.19 renamed the elements for a contact's name, email and phone. ETSI's example uses old and
/// new names together.
#[test]
fn contacts_are_read_from_old_and_new_elements() {
    let first = vec![
        text("common:Name", "Dr. Erika Beispiel"),
        text("common:ApproverAlternateName", "Max Muster"),
        text("common:ApproverPhoneNumber", "4930901820"),
    ];

    let second = vec![text("common:ApproverEmailAddress", "desk@court.example")];
    let contacts = [first, second].map(|contact| group("common:ApproverContactDetails", contact));
    let approval = vec![
        text("common:ApprovalType", "Warrant"),
        group("common:ApproverDetails", contacts.into()),
    ];
    let approval = group("auth:AuthorisationApprovalDetails", approval);
    let whom = identifier("ServiceAccessIdentifier", "account-1");
    let received = order(&message(vec![
        authorisation(vec![approval]),
        disclosure(window(), whom),
    ]));

    let named = |name: &str| Contact {
        name: Some(name.to_owned()),
        ..Contact::default()
    };
    let expected = [
        Contact {
            phone: Some("+4930901820".to_owned()),
            ..named("Dr. Erika Beispiel")
        },
        named("Max Muster"),
        Contact {
            email: Some("desk@court.example".to_owned()),
            ..Contact::default()
        },
    ];
    assert_eq!(received.issuing.contacts, expected);
}

/// A task can have several approvals of its own, and its authorisation may have arrived in an
/// earlier message.
#[test]
fn a_task_that_was_approved_twice() {
    let approver = vec![text("common:ApproverName", "Amtsgericht Kiel")];
    let issued = vec![
        text("common:ApprovalType", "IssuingAuthority"),
        text("common:ApprovalReference", "43 Gs 9/26"),
        group("common:ApproverDetails", approver),
        text("common:ApprovalTimestamp", "2026-12-21"),
        text("common:ApprovalIsEmergency", "1"),
    ];

    let seen = vec![text("common:ApprovalDescription", "Seen by the registry")];
    let more = [issued, seen].map(|approval| group("task:ApprovalDetails", approval));
    let whom = identifier("ServiceAccessIdentifier", "account-1");
    let task = disclosure_with(window(), whom, more.into());
    let received = order(&message(vec![task]));

    let issuing = Authority {
        name: Some("Amtsgericht Kiel".to_owned()),
        reference: Some("43 Gs 9/26".to_owned()),
        signed_at: at("2026-12-21T00:00:00Z"),
        ..Authority::default()
    };
    assert_eq!(received.reference, issuing.reference);
    assert_eq!(received.issued_at, issuing.signed_at);
    assert_eq!(received.issuing, issuing);

    let doubts: Vec<_> = received
        .doubts
        .iter()
        .map(|warning| &*warning.reason)
        .collect();

    let expected = [
        "it belongs to an object of another message: find that one first",
        "it was issued in an emergency, before anybody validated it",
    ];
    assert_eq!(doubts, expected);
}

#[test]
fn signatures_are_kept() {
    let whom = identifier("ServiceAccessIdentifier", "account-1");
    let plain = message(vec![authorisation(vec![]), disclosure(window(), whom)]);
    let in_xml = "<ds:Signature xmlns:ds=\"http://www.w3.org/2000/09/xmldsig#\"><ds:SignedInfo>\
        <ds:Reference URI=\"\"/></ds:SignedInfo><ds:SignatureValue>c2lnbmVk</ds:SignatureValue>\
        </ds:Signature></HI1Message>";
    let in_json = "{\"Signature\": {\"protected\": \"e30\", \"signature\": \"c2lnbmVk\"},";
    for file in [
        xml(&plain).replace("</HI1Message>", in_xml),
        json(&plain).replacen('{', in_json, 1),
    ] {
        let received = read(file.as_bytes()).unwrap();
        assert!(received.signed && received.unread.is_empty());
        assert!(received.said.iter().any(|said| said.value == "c2lnbmVk"));
        assert_eq!(received.parts, [part(&[], account("account-1"))]);
    }
}

/// Information that affects an order but has no field in Bailiwick's format is reported to the
/// clerk.
#[test]
fn notes_deadlines_and_new_objects_are_pointed_out() {
    let note = "Only what was\nstored in Kiel.";
    let deadline = vec![
        text("task:DateTime", "2026-12-24T12:00:00Z"),
        text("task:OtherInformation", "The hearing is on Christmas Eve."),
    ];
    let more = vec![
        group("task:Deadlines", vec![group("task:LDDeadline", deadline)]),
        text("task:ManualInformation", note),
    ];

    let whom = identifier("ServiceAccessIdentifier", "account-1");
    let new = create(
        "new:StatementObject",
        OTHER,
        vec![text("common:Name", "Fraud")],
    );
    let actions = vec![
        authorisation(vec![]),
        disclosure_with(window(), whom, more),
        new,
    ];
    let received = both(&message(actions)).unwrap();

    let expected = [
        doubt(
            2,
            "/task:Deadlines/task:LDDeadline",
            Remark::Deadline("2026-12-24T12:00:00Z".to_owned()),
        ),
        doubt(
            2,
            "/task:ManualInformation",
            Remark::Note("Only what was stored in Kiel.".to_owned()),
        ),
        doubt(
            3,
            "",
            Remark::UnknownObject("{urn:example:of-another-standard}StatementObject".to_owned()),
        ),
    ];
    assert_eq!(received.doubts, expected);

    let unread: Vec<_> = received.unread.iter().map(|value| &*value.value).collect();
    assert_eq!(unread, ["Fraud"]);
}

/// Contradictory values are left for the clerk to resolve.
#[test]
fn contradictory_values_are_left_to_the_clerk() {
    let mut details = window();
    details.push(entry("task:Type", "TrafficData", "SubscriberData"));
    let whom = identifier("ServiceAccessIdentifier", "account-1");
    let task = disclosure(details, whom);
    let plain = message(vec![authorisation(vec![]), task]);
    let received = both(&plain).unwrap();
    assert!(received.parts[0].data.is_empty());
    assert_eq!(received.unread.len(), 3, "owner, dictionary and value");

    let country = |code: &str| format!("<CountryCode>{code}</CountryCode>");
    let named = format!("<ObjectIdentifier>{AUTHORISATION}</ObjectIdentifier>");
    for (said, other, reason) in [
        (country("DE"), country("FR"), "the message names FR"),
        (named, String::new(), "has no identifier"),
    ] {
        let file = xml(&plain).replacen(&said, &other, 1);
        let received = read(file.as_bytes()).unwrap();
        let [doubt] = &received.doubts[..] else {
            panic!("{:?}", received.doubts);
        };
        assert!(doubt.reason.contains(reason), "{}", doubt.reason);
        assert_eq!(received.forum, "DE".parse().ok());
    }
}
