//! Tests that subjects, categories and time windows are read from each shape of order in ETSI's
//! published examples of TS 103 120 (V1.13.1 to V1.23.1).

use bailiwick_envelope::sha256;

use super::messages::{
    OTHER, TASK, account, assert_reads, at, authorisation, disclosure, disclosure_with, order,
    part, phone, subscriber_data, window,
};
use super::writer::{create, entry, group, identifier, json, message, text};
use crate::{Aim, Data, Identifier, Part, Received, Remark, read};

#[test]
fn subscriber_data_by_phone_number() {
    let whom = identifier("InternationalE164", "4930901820123");
    let task = disclosure(subscriber_data(), whom);
    let received = order(&message(vec![authorisation(vec![]), task]));
    let expected = part(&[Data::Subscriber], phone("+4930901820123"));
    assert_reads(&received, expected, &[]);

    // The clerk must still identify the number's account. Fields that the message provides are not
    // listed as missing.
    let draft = received.draft(0, &[sha256(b"file")]).unwrap();
    let missing: Vec<_> = draft
        .missing()
        .iter()
        .map(|missing| missing.field)
        .collect();

    let expected = [
        "instrument",
        "legal_basis",
        "authority",
        "officer",
        "issuer",
        "offence.code",
        "offence.label",
        "terms_violation",
        "scope.subjects",
    ];
    assert_eq!(missing, expected);
}

#[test]
fn the_start_of_the_validity_is_only_an_assumed_date_of_issue() {
    let created = text(
        "auth:AuthorisationCreationTimestamp",
        "2026-11-30T09:00:00Z",
    );
    for (more, stated) in [
        (vec![], None),
        (vec![created], Some("2026-11-30T09:00:00Z")),
    ] {
        let task = disclosure(
            subscriber_data(),
            identifier("ServiceAccessIdentifier", "ada"),
        );
        let received = order(&message(vec![authorisation(more), task]));
        assert_eq!(received.issued_at, stated.and_then(at));

        let draft = received.draft(0, &[]).unwrap();
        assert_eq!(draft.stated("issued_at"), stated);
        assert_eq!(
            draft.value("issued_at"),
            stated.or(Some("2026-12-01T11:00:00Z"))
        );
    }
}

#[test]
fn a_summer_period_keeps_its_offset_in_a_winter_order() {
    let details = vec![
        text("task:StartTime", "2026-07-01T00:00:00+02:00"),
        text("task:EndTime", "2026-12-01T00:00:00+01:00"),
        entry("task:Type", "RequestType", "SubscriberData"),
    ];
    let task = disclosure(details, identifier("ServiceAccessIdentifier", "ada"));
    let received = order(&message(vec![authorisation(vec![]), task]));
    let mut draft = received.draft(0, &[sha256(b"file")]).unwrap();

    for key in ["instrument", "legal_basis", "authority"] {
        draft.set(key, "any").unwrap();
    }

    draft.set("issuer", "court").unwrap();
    let (order, json) = draft.with_stand_ins().unwrap().order().unwrap();
    let period = r#""from": "2026-07-01T00:00:00+02:00", "to": "2026-11-30T23:00:00Z""#;
    assert!(json.contains(period), "{json}");

    let offsets = [order.offsets.from, order.offsets.to].map(|offset| offset.to_string());
    assert_eq!(offsets, ["+02:00", "+01:00"]);
}

/// A number that is one user's account id may belong to another user by now.
#[test]
fn an_account_id_is_never_read_as_a_mark_or_searched_as_a_number() {
    for (id, subject) in [
        ("account(alice)", "account(alice)"),
        ("account(+4930901820)", "account(account(+4930901820))"),
        ("+4930901820", "account(+4930901820)"),
        ("192.0.2.1", "account(192.0.2.1)"),
    ] {
        let whom = identifier("ServiceAccessIdentifier", id);
        let task = disclosure(subscriber_data(), whom);
        let received = order(&message(vec![authorisation(vec![]), task]));
        let draft = received.draft(0, &[]).unwrap();
        assert_eq!(draft.texts("scope.subjects"), [subject]);
    }
}

/// The same identifier can belong to a different person in another of the provider's products.
#[test]
fn an_account_of_one_product() {
    let mut details = subscriber_data();
    let subtype = "task:TargetIdentifierSubtype";
    details.push(entry(subtype, "TargetIdentifierSubtype", "Business"));
    let task = disclosure(
        details,
        identifier("ServiceAccessIdentifier", "account-4711"),
    );
    let received = order(&message(vec![authorisation(vec![]), task]));
    let expected = Part {
        details: vec!["Business".to_owned()],
        ..part(&[Data::Subscriber], account("account-4711"))
    };
    let field = "task:RequestDetails/task:TargetIdentifierSubtype/common:Value";
    let remark = Remark::AccountType("Business".to_owned());
    assert_reads(&received, expected, &[(field, remark)]);
}

#[test]
fn data_that_were_preserved_before() {
    let reference = vec![
        text("task:ReferenceValue", "PR-12/26"),
        text("task:NatureOfReference", "Preservation Request"),
    ];
    let earlier = vec![group("task:AlternativePreservationReference", reference)];
    let more = vec![group("task:AlternativePreservationReferences", earlier)];
    let whom = identifier("ServiceAccessIdentifier", "account-4711");
    let task = disclosure_with(window(), whom, more);
    let received = order(&message(vec![authorisation(vec![]), task]));
    // The message names no category of data.
    assert_reads(&received, part(&[], account("account-4711")), &[]);
}

#[test]
fn address_with_three_instants_gets_no_window() {
    let times = ["10:32:12Z", "10:35:34Z", "11:37:00Z"].map(|time| format!("2026-12-03T{time}"));
    let details = times.iter().map(|time| text("task:ObservedTimes", time));
    let whom = identifier("IPv6Address", "2001:0db8:0000:0000:0000:0000:0000:0023");
    let task = disclosure(details.collect(), whom);
    let received = order(&message(vec![authorisation(vec![]), task]));

    let seen = crate::Address {
        address: "2001:db8::23".parse().unwrap(),
        port: None,
        at: None,
        is_whole_minute: false,
    };
    let expected = Part {
        from: None,
        to: None,
        at: times.iter().filter_map(|time| at(time)).collect(),
        ..part(&[], Identifier::Address(seen))
    };
    assert_reads(&received, expected, &[]);

    let missing = received.draft(0, &[]).unwrap().missing();
    let window = missing
        .iter()
        .filter(|missing| missing.field.starts_with("scope."));
    assert_eq!(window.count(), 5, "no window is laid around three instants");
}

#[test]
fn a_port_may_stand_before_its_address() {
    let values = vec![
        identifier("UDPPort", "40123"),
        identifier("IPv4Address", "203.0.113.7"),
    ];
    let details = vec![group("task:RequestValues", values)];
    let task = vec![group("task:RequestDetails", details)];
    let received = order(&message(vec![create("task:LDTaskObject", TASK, task)]));
    let identifiers = &received.parts[0].identifiers;
    assert_eq!(identifiers.len(), 1);
    assert_eq!(identifiers[0].to_string(), "address 203.0.113.7:40123");
}

#[test]
fn port_is_attached_to_the_preceding_address() {
    let values = vec![
        identifier("IPv4Address", "203.000.113.007"),
        identifier("TCPPort", "40123"),
    ];
    let details = vec![
        text("task:ObservedTime", "2026-12-03T10:32:12Z"),
        group("task:RequestValues", values),
    ];
    let object = create(
        "task:LDTaskObject",
        TASK,
        vec![group("task:RequestDetails", details)],
    );

    let received = order(&message(vec![object]));
    assert_eq!(
        received.parts[0].identifiers[0].to_string(),
        "address 203.0.113.7:40123"
    );

    let draft = received.draft(0, &[]).unwrap();
    assert!(
        draft
            .missing()
            .iter()
            .all(|missing| missing.field != "scope.from")
    );
}

/// The delivery address is given once, in a separate object that the tasks refer to.
#[test]
fn a_destination_that_tasks_refer_to() {
    let address = vec![text("task:URL", "https://court.example/data")];
    let destination = vec![
        group("dest:DeliveryAddress", address),
        text("dest:FriendlyName", "Registry"),
    ];

    let reference = vec![text("task:DestinationReference", OTHER)];
    let destinations = vec![group("task:LDDeliveryDestination", reference)];
    let more = vec![group("task:DeliveryDetails", destinations)];
    let whom = identifier("InternationalE164", "4930901820123");
    let received = order(&message(vec![
        authorisation(vec![]),
        disclosure_with(subscriber_data(), whom, more),
        create("dest:LDDestinationObject", OTHER, destination),
    ]));
    let expected = part(&[Data::Subscriber], phone("+4930901820123"));
    assert_reads(&received, expected, &[]);
}

#[test]
fn a_preservation_until_a_day() {
    let mut details = window();
    let whom = identifier("InternationalE164", "4930901820123");
    details.push(group("task:RequestValues", vec![whom]));

    for (dictionary, status) in [
        ("LPTaskDesiredStatus", "Preserved"),
        // The converter for the European forms uses this dictionary and status.
        ("LDTaskDesiredStatus", "AwaitingPreservation"),
    ] {
        let children = vec![
            entry("task:DesiredStatus", dictionary, status),
            group("task:RequestDetails", details.clone()),
            text("task:DesiredPreservationExpiration", "2027-02-20T12:00:00Z"),
        ];
        let received = order(&message(vec![create("task:LPTaskObject", TASK, children)]));
        let expected = Received {
            aim: Aim::Preserve,
            forum: "DE".parse().ok(),
            parts: vec![Part {
                references: vec![],
                keep_until: at("2027-02-20T12:00:00Z"),
                ..part(&[], phone("+4930901820123"))
            }],
            said: received.said.clone(),
            ..Received::default()
        };
        assert_eq!(received, expected);
    }
}

/// Tools that convert XML to JSON keep the namespace prefixes that the sender chose.
#[test]
fn json_can_have_prefixes_of_its_own() {
    let whom = identifier("ServiceAccessIdentifier", "account-1");
    let usual = json(&message(vec![
        authorisation(vec![]),
        disclosure(subscriber_data(), whom),
    ]));
    let kind = "{http://uri.etsi.org/03120/common/2020/09/Task}LDTaskObject";
    let declared = "{\"@xmlns:ns2\": \"http://uri.etsi.org/03120/common/2020/09/Task\",";
    let other = usual
        .replace("\"task:", "\"ns2:")
        .replace(kind, "ns2:LDTaskObject")
        .replacen('{', declared, 1);
    assert_ne!(other, usual);
    assert_eq!(read(other.as_bytes()), read(usual.as_bytes()));
}

/// Tools that convert XML to JSON wrap the message in a key with the root element's name.
#[test]
fn a_message_is_read_within_its_name_too() {
    let whom = identifier("ServiceAccessIdentifier", "account-1");
    let plain = json(&message(vec![
        authorisation(vec![]),
        disclosure(window(), whom),
    ]));
    let wrapped = format!("{{\"HI1Message\": {plain}}}");
    let received = read(wrapped.as_bytes()).unwrap();
    assert_eq!(Ok(received), read(plain.as_bytes()));
}

#[test]
fn what_a_message_leaves_out_is_assumed_and_gives_way_to_the_offence() {
    let draft_with = |more, offence: &str| {
        let task = disclosure(
            subscriber_data(),
            identifier("ServiceAccessIdentifier", "ada"),
        );
        let received = order(&message(vec![authorisation(more), task]));
        let mut draft = received.draft(0, &[]).unwrap();
        draft.set("offence.code", offence).unwrap();

        draft.with_case_type()
    };

    for (stated, offence, kind) in [
        (None, "hate-speech", "hate-speech"),
        (None, "terrorist-offence", "terrorism"),
        (None, "insult", "not-specified"),
        (Some("NotSpecified"), "fraud", "fraud"),
        (Some("Defamation"), "fraud", "defamation"),
    ] {
        let more = stated.map(|word| {
            entry(
                "auth:AuthorisationTypeOfCase",
                "AuthorisationTypeOfCase",
                word,
            )
        });
        let draft = draft_with(more.into_iter().collect(), offence);
        assert_eq!(draft.value("case_type"), Some(kind), "{stated:?} {offence}");
        assert_eq!(draft.stated("case_type").is_some(), kind == "defamation");
        assert_eq!(draft.value("priority"), Some("routine"));
        assert_eq!(draft.stated("priority"), None);
    }

    let priority = entry(
        "auth:AuthorisationPriority",
        "AuthorisationPriority",
        "Routine",
    );
    let draft = draft_with(vec![priority], "fraud");
    assert_eq!(draft.stated("priority"), Some("routine"));
}
