//! Tests the forms that a clerk fills in.

use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::sha256;
use bailiwick_policy::Policy;
use bailiwick_policy::vocabulary::{IssuerKind, Priority, VictimClass};
use bailiwick_types::{Category, Jurisdiction};

use crate::{Data, Template, read, template};

/// A filled-in emergency order that asks for the user of an IP address and for the details of an
/// account.
pub(super) const FILLED: &str = r#"
form = "epoc"
[authority]
state = "DE"
issuing = "Staatsanwaltschaft Köln"
issuing_file = "91 Js 12/26"
[deadline]
produce = "eight-hours"
emergency = ["life"]
information = "A child was taken an hour ago."
[identifiers]
ip_addresses = ["203.0.113.7:40123 2026-12-21 08:03+01:00"]
users = ["account-4711"]
from = 2026-12-21T08:00:00+01:00
to = 2026-12-21T09:00:00+01:00
services = ["Messenger"]
[data]
subscriber = true
identification = true
identification_items = ["ip-addresses", "source-ports"]
traffic = true
[case]
offence = "Abduction, section 235 of the Criminal Code"
[issuing]
kind = "prosecutor"
representative = "Dr. Max Muster"
phone = "0221 / 477-0"
date = 2026-12-21
[order]
officer = "officer-1"
offence.code = "abduction"
"#;

#[test]
fn a_certificate_is_read_line_by_line() {
    let refused = read(FILLED.as_bytes()).unwrap_err().to_string();
    assert!(
        refused.starts_with("issuing.phone: not an international phone number"),
        "{refused}"
    );

    let filled = FILLED.replace("0221 / 477-0", "+49 (0)221 / 477-0");
    let received = read(filled.as_bytes()).unwrap();

    assert_eq!(received.forum, "DE".parse::<Jurisdiction>().ok());
    assert_eq!(
        received.reference.as_deref(),
        Some("91 Js 12/26"),
        "from section A"
    );
    assert_eq!(received.issuing.kind, Some(IssuerKind::Prosecutor));
    assert_eq!(
        received.issuing.contacts[0].phone.as_deref(),
        Some("+492214770")
    );
    assert_eq!(
        (received.priority, received.victim),
        (Priority::Emergency, Some(VictimClass::KnownPerson))
    );
    assert!(received.typed && received.unread.is_empty());
    assert!(
        received
            .said
            .iter()
            .any(|said| said.field == "identifiers.services")
    );

    let asked: Vec<Vec<_>> = received
        .parts
        .iter()
        .map(|part| part.data.iter().collect())
        .collect();
    assert_eq!(
        asked,
        [
            vec![&Data::Subscriber, &Data::Identification],
            vec![&Data::Traffic]
        ]
    );
    assert_eq!(received.parts[0].details, ["ip-addresses", "source-ports"]);
    assert_eq!(
        received.parts[0].identifiers[1].to_string(),
        "address 203.0.113.7:40123 at 2026-12-21T07:03Z"
    );

    let doubts: Vec<_> = received
        .doubts
        .iter()
        .map(|doubt| doubt.field.as_str())
        .collect();
    assert_eq!(
        doubts,
        ["case.threshold", "issuing.kind"],
        "a prosecutor asks for traffic data"
    );

    let mut draft = received.draft(0, &[sha256(b"the certificate")]).unwrap();
    let missing: Vec<_> = draft
        .missing()
        .iter()
        .map(|missing| missing.field)
        .collect();
    assert_eq!(missing, ["terms_violation", "scope.subjects"]);

    for (key, value) in [
        ("offence.maximum_years", "10"),
        ("terms_violation", "true"),
        ("scope.subjects", "account-4711"),
    ] {
        draft.set(key, value).unwrap();
    }

    let (order, _) = draft.order().unwrap();
    assert_eq!(order.authority.as_str(), "staatsanwaltschaft-koeln");
    assert_eq!(
        order.threat.unwrap().statement,
        "A child was taken an hour ago."
    );
    assert_eq!(order.scope.purpose, Purpose::Identify);
    assert!(
        order
            .scope
            .kinds
            .iter()
            .eq([&Category::Phone, &Category::Ip])
    );
}

#[test]
fn content_data_is_never_requested() {
    let filled = FILLED
        .replace("0221 / 477-0", "+49 221 4770")
        .replace("traffic = true", "content = true");
    let received = read(filled.as_bytes()).unwrap();
    assert_eq!(received.doubts.last().unwrap().field, "content");
    let missing = received.draft(1, &[]).unwrap().missing();
    assert!(missing.iter().any(|gap| gap.field == "scope.kinds"));
    assert_eq!(received.draft(2, &[]), None);
}

#[test]
fn lines_that_a_form_does_not_have_are_refused_by_name() {
    let filled = FILLED.replace("0221 / 477-0", "+49 221 4770");
    for (line, other, reason) in [
        (
            "users =",
            "accounts =",
            "identifiers.accounts: the form has no such line",
        ),
        ("[case]", "[offence]", "offence: the form has no such line"),
        (
            "\"eight-hours\"",
            "\"today\"",
            "deadline.produce: one of ten-days, after-notification",
        ),
        (
            "subscriber = true",
            "subscriber = \"x\"",
            "data.subscriber: expected true if the box is ticked",
        ),
        (
            "state = \"DE\"",
            "state = \"EU\"",
            "authority.state: EU is not a jurisdiction",
        ),
        (
            "officer = ",
            "officers = ",
            "order: officers: an order has no such field",
        ),
        (
            "kind = \"prosecutor\"",
            "kind = [\"prosecutor\", \"court\"]",
            "issuing.kind[2]: expected one value, found a list",
        ),
        (
            "form = \"epoc\"",
            "form = \"epoc-pr\"",
            "deadline: the form has no such line",
        ),
        (
            "[case]",
            "[for_enforcing_authority]\nsummary = \"x\"\n[case]",
            "not meant for the addressee",
        ),
        (
            "date = 2026-12-21",
            "date = 21.12.2026",
            "neither XML nor JSON, nor a form: line 28, field date",
        ),
    ] {
        assert!(filled.contains(line), "{line}");
        let refused = read(filled.replace(line, other).as_bytes())
            .unwrap_err()
            .to_string();
        assert!(refused.contains(reason), "{refused}");
    }
}

#[test]
fn every_template_is_a_form_with_nothing_in_it() {
    for kind in [Template::Production, Template::Preservation] {
        let received = read(template(kind).unwrap().as_bytes()).unwrap();
        assert_eq!(
            received.said.len(),
            1,
            "the form's name: {:?}",
            received.said
        );
        assert_eq!((received.unread, received.doubts), (vec![], vec![]));
    }

    let policies = [
        include_str!("../../../../../config/policies/AE.toml"),
        include_str!("../../../../../config/policies/BR.toml"),
        include_str!("../../../../../config/policies/DE.toml"),
        include_str!("../../../../../config/policies/FR.toml"),
        include_str!("../../../../../config/policies/GB.toml"),
        include_str!("../../../../../config/policies/IN.toml"),
        include_str!("../../../../../config/policies/US.toml"),
    ];

    for policy in policies.map(|text| Policy::parse(text).unwrap()) {
        for instrument in policy.law().unwrap().instruments.keys() {
            let form = template(Template::National {
                policy: &policy,
                instrument,
            })
            .unwrap();
            let received = read(form.as_bytes()).unwrap();
            assert_eq!(received.instrument.as_ref(), Some(instrument));
            assert_eq!(received.forum, Some(policy.jurisdiction()));
        }

        let instrument = &"no-such-order".parse().unwrap();
        assert_eq!(
            template(Template::National {
                policy: &policy,
                instrument
            }),
            None
        );
    }
}
