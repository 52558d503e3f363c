//! Tests the reading of European certificates, and of the documents that come with an order.

use bailiwick_envelope::sha256;
use bailiwick_policy::vocabulary::{IssuerKind, Priority};

use super::messages::{
    AUTHORISATION, OTHER, at, authorisation, both, disclosure, disclosure_with, order, part, phone,
    window,
};
use super::writer::{create, entry, group, identifier, message, text};
use crate::{Authority, Contact, Data, Document, Received};

/// Uses the standard layout of a European certificate in an ETSI message.
#[test]
fn a_european_production_order() {
    let contact = vec![
        text("common:Name", "Dr. Erika Beispiel"),
        text("common:Role", "Richterin am Amtsgericht"),
        text("common:PhoneNumber", "4930901820"),
        group(
            "common:Languages",
            vec![text("common:ISO639Set1LanguageIdentifier", "de")],
        ),
    ];
    let approver = vec![
        text("common:ApproverName", "Amtsgericht Berlin"),
        text("common:ApproverRole", "JudgeCourtOrInvestigatingJudge"),
        group("common:ApproverContactDetails", contact),
    ];

    let approval = vec![
        text("common:ApprovalType", "IssuingAuthority"),
        text("common:ApprovalReference", "2026/4711"),
        group("common:ApproverDetails", approver),
        text("common:ApprovalTimestamp", "2026-12-21T00:00:00Z"),
    ];

    let flag = entry(
        "auth:AuthorisationFlag",
        "EPOCAuthorisationFlag",
        "DelayInformingUser",
    );

    let legal = entry("auth:AuthorisationLegalType", "EPOCLegalType", "EPOC");
    let authorisation = authorisation(vec![
        legal,
        entry(
            "auth:AuthorisationPriority",
            "EPOCPriority",
            "TenDaysSubjectToEA",
        ),
        entry(
            "auth:AuthorisationDesiredStatus",
            "AuthorisationDesiredStatus",
            "SubmittedToCSP",
        ),
        group("auth:AuthorisationApprovalDetails", approval),
        group("auth:AuthorisationFlags", vec![flag]),
        entry(
            "auth:AuthorisationTypeOfCase",
            "AuthorisationTypeOfCase",
            "OtherFinancialCrimeOrFraud",
        ),
    ]);

    let task = |account| {
        let mut details = vec![entry("task:Type", "RequestType", "TrafficData")];
        details.extend(window());
        disclosure(details, identifier("ServiceAccessIdentifier", account))
    };

    let body = vec![
        text("doc:Contents", "JVBERi0xLjcK"),
        text("doc:ContentType", "application/pdf"),
        text("doc:Checksum", sha256(b"%PDF-1.7\n")),
        text("doc:ChecksumType", "SHA-256"),
    ];
    let document = |body| {
        let children = vec![
            text("doc:DocumentName", "EPOC.pdf"),
            group("doc:DocumentBody", body),
        ];

        create(
            "doc:DocumentObject",
            "5d3c7c53-b2c5-4f4e-8a59-9f1e4e1c7703",
            children,
        )
    };

    let actions = vec![
        authorisation,
        task("account-1"),
        task("account-2"),
        document(body.clone()),
    ];
    let received = order(&message(actions.clone()));

    assert_eq!(
        received.instrument.clone().map(String::from).as_deref(),
        Some("european-production-order")
    );
    assert_eq!(
        (received.priority, received.secret),
        (Priority::Routine, true)
    );
    assert_eq!(received.issuing.kind, Some(IssuerKind::Court));
    assert_eq!(
        received.issuing.contacts[0].phone.as_deref(),
        Some("+4930901820")
    );
    assert_eq!(
        received.reference.as_deref(),
        Some("2026/4711"),
        "the court's own file number"
    );
    assert_eq!(received.documents[0].contents, b"%PDF-1.7\n");
    assert_eq!(
        received.parts.len(),
        1,
        "tasks about two people, and one question"
    );
    assert_eq!(
        received.doubts.len(),
        1,
        "it waits for an authority that was not notified"
    );

    let mut draft = received.draft(0, &[sha256(b"file")]).unwrap();
    for (key, value) in [
        ("officer", "officer-1"),
        ("offence.code", "fraud"),
        ("offence.label", "sold goods that never existed"),
        ("offence.maximum_years", "5"),
        ("terms_violation", "true"),
    ] {
        draft.set(key, value).unwrap();
    }

    let (order, _) = draft.order().unwrap();
    assert_eq!(order.authority.as_str(), "amtsgericht-berlin");
    assert_eq!(order.scope.subjects, ["account-1", "account-2"]);
    assert_eq!(order.documents, sha256(&sha256(b"file").0));

    let mut changed = body;
    changed[0] = text("doc:Contents", "JVBERi0xLjgK");
    let mut actions = actions;
    actions[3] = document(changed);

    let refused = both(&message(actions)).unwrap_err().to_string();
    assert!(refused.ends_with("were changed on the way"), "{refused}");
}

/// Mimics a public converter for the Commission's forms, including its mistakes: empty groups, a
/// misspelt dictionary name, two categories in the place of the dictionary name, and an
/// unnormalised phone number.
#[test]
fn a_certificate_that_was_converted_from_its_form() {
    let approval = |kind: &str, name: &str, role: &str, file: &str| {
        let contact = vec![
            text("common:Name", "Max Muster"),
            text("common:Role", "Head of section"),
            text("common:Address", "Hafenstrasse 1\nKiel"),
        ];
        let approver = vec![
            text("common:ApproverName", name),
            text("common:ApproverRole", role),
            group("common:ApproverContactDetails", contact),
            group("common:ApproverContactDetails", vec![]),
        ];
        let approval = vec![
            text("common:ApprovalType", kind),
            text("common:ApprovalReference", file),
            group("common:ApproverDetails", approver),
            text("common:ApprovalTimestamp", "2026-12-21T00:00:00+01:00"),
        ];
        group("auth:AuthorisationApprovalDetails", approval)
    };

    let office = "Staatsanwaltschaft Kiel";
    let court = "Amtsgericht Kiel";
    let judge = "JudgeCourtOrInvestigatingJudge";
    let certificate = vec![
        text("auth:AuthorisationReference", "DE-2026-000815"),
        entry("auth:AuthorisationLegalType", "EPOCLegalType", "EPOC"),
        entry("auth:AuthorisationPriority", "EPOCPriority", "TenDaysASAP"),
        entry(
            "auth:AuthorisationDesiredStatus",
            "AuthorisationDesiredSatus",
            "SubmittedToCSP",
        ),
        approval(
            "IssuingAuthority",
            office,
            "PublicProsecutor",
            "12 Js 34/26",
        ),
        approval("ValidatingAuthority", court, judge, "43 Gs 9/26"),
        group("auth:AuthorisationFlags", vec![]),
        text("auth:AuthorisationLegalEntity", "Messenger SAS"),
    ];

    let mut details = window();
    let categories = "SubscriberDataAndUserIdentifyingData";
    details.push(entry("auth:Type", categories, "SubscriberData"));
    details.push(group("task:Subtype", vec![]));

    let whom = identifier("InternationalE164", "+49 (0)30 901820-123");
    let status = entry(
        "task:DesiredStatus",
        "LDTaskDesiredStatus",
        "AwaitingDisclosure",
    );

    let form = vec![
        text("doc:DocumentName", "Certificate"),
        entry("doc:DocumentType", "EPOCDocumentType", "Form1"),
        group(
            "doc:DocumentBody",
            vec![
                text("doc:Contents", "Rm9ybSAx"),
                text("doc:ContentType", "text/plain"),
            ],
        ),
    ];
    let received = order(&message(vec![
        create("auth:AuthorisationObject", AUTHORISATION, certificate),
        disclosure_with(details, whom, vec![status]),
        create("doc:DocumentObject", OTHER, form),
    ]));

    let authority = |name: &str, kind, file: &str| Authority {
        name: Some(name.to_owned()),
        kind: Some(kind),
        reference: Some(file.to_owned()),
        signed_at: at("2026-12-20T23:00:00Z"),
        signed_offset: bailiwick_policy::UtcOffset::of_time("+01:00"),
        contacts: vec![Contact {
            name: Some("Max Muster".to_owned()),
            role: Some("Head of section".to_owned()),
            address: Some("Hafenstrasse 1\nKiel".to_owned()),
            ..Contact::default()
        }],
    };

    let document = Document {
        name: Some("Certificate".to_owned()),
        kind: Some("Form1".to_owned()),
        media_type: Some("text/plain".to_owned()),
        digest: sha256(b"Form 1"),
        contents: b"Form 1".to_vec(),
    };

    let data = [Data::Subscriber, Data::Identification];
    let expected = Received {
        has_priority: true,
        instrument: "european-production-order".parse().ok(),
        legal_basis: Some("Regulation (EU) 2023/1543".to_owned()),
        forum: "DE".parse().ok(),
        reference: Some("12 Js 34/26".to_owned()),
        issuing: authority(office, IssuerKind::Prosecutor, "12 Js 34/26"),
        validating: Some(authority(court, IssuerKind::Court, "43 Gs 9/26")),
        issued_at: at("2026-12-20T23:00:00Z"),
        issued_offset: bailiwick_policy::UtcOffset::of_time("+01:00"),
        parts: vec![part(&data, phone("+4930901820123"))],
        documents: vec![document],
        said: received.said.clone(),
        ..Received::default()
    };
    assert_eq!(received, expected);
}

/// Before V1.18, a checksum did not state its algorithm.
#[test]
fn a_checksum_without_its_type_is_compared_all_the_same() {
    let whom = || identifier("ServiceAccessIdentifier", "account-1");
    for (signed, doubts) in [("%PDF-1.7\n", 0), ("%PDF-1.8\n", 1)] {
        let body = vec![
            text("doc:Contents", "JVBERi0xLjcK"),
            text("doc:Checksum", sha256(signed.as_bytes())),
        ];
        let children = vec![group("doc:DocumentBody", body)];
        let document = create("doc:DocumentObject", OTHER, children);
        let task = disclosure(window(), whom());
        let received = order(&message(vec![authorisation(vec![]), task, document]));
        assert_eq!(received.doubts.len(), doubts, "{:?}", received.doubts);
    }
}
