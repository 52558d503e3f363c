//! Tests the choice of an order's lead, and when another policy sends the lead to the rights panel.

use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::{Canonical, DecodeError};
use bailiwick_types::Category;

use super::world::{SHIPPED, World, jurisdiction, name, shipped};
use crate::lead::Leads;
use crate::panel::{demanding_panel, reasons_in_order};
use crate::vocabulary::{Conflict, Priority, SubjectRole};
use crate::{Disposition, IntakeFindings, Policy, Reason, RuleId, Stage};

/// A text of the European policy, and what replaces it.
type Change = (&'static str, &'static str);

const SEARCH: Change = (
    "[intake]",
    "[search]\nkinds = [\"phone\"]\nmax_minutes = 10\n[intake]",
);
const REFUSES: Change = ("forums = [\"DE\"]", "forums = [\"US\"]");
const FRAUD_IS_SPEECH: Change = ("speech_offences = [", "speech_offences = [\"fraud\", ");

/// Returns the European policy for a state, with these changes. Its instrument also reaches
/// Austria.
fn policy(state: &str, changes: &[Change]) -> Policy {
    let mut text = SHIPPED[0]
        .1
        .replace("reach = [\"DE\"", "reach = [\"AT\", \"DE\"")
        .replace(
            "jurisdiction = \"DE\"",
            &format!("jurisdiction = \"{state}\""),
        );
    for (old, new) in changes {
        assert!(text.contains(old), "{old}");
        text = text.replace(old, new);
    }
    Policy::parse(&text).unwrap()
}

#[test]
fn the_lead_is_the_own_state_unless_only_another_accepts_the_order() {
    let order = World::new().case.order;
    for (served, refusing, expected) in [
        ("AT DE FR", "", Some("DE")),
        ("AT FR", "", Some("AT")),
        ("AT FR", "AT", Some("FR")),
        ("AT DE FR", "AT DE", Some("FR")),
        ("AT DE FR", "AT DE FR", Some("DE")),
        ("FR AT", "AT FR", Some("AT")),
        // The caller has no policy of Belgium or the US.
        ("BE DE FR", "", Some("DE")),
        ("BE FR", "", Some("BE")),
        ("FR US", "", Some("FR")),
        ("", "", None),
    ] {
        let policies = ["FR", "DE", "AT"].map(|state| match refusing.contains(state) {
            true => policy(state, &[REFUSES]),
            false => policy(state, &[]),
        });
        let leads = Leads::new(
            &policies,
            served.split_whitespace().map(jurisdiction).collect(),
        );
        let expected = expected.map(jurisdiction);
        assert_eq!(leads.of_order(&order), expected, "{served}, {refusing}");
    }
}

#[test]
fn a_search_is_led_where_it_is_allowed_and_is_recognised_without_its_order() {
    let mut world = World::new();
    world.case.order.scope.subjects = vec!["ada".to_owned(), "+33612345678".to_owned()];
    let mut search = world.request.clone();
    search.purpose = Purpose::Search;
    search.scope[0].categories = vec![Category::Phone];

    let [de, fr] = ["DE", "FR"].map(jurisdiction);
    for (at_home, abroad, expected) in [
        (&[SEARCH][..], &[SEARCH][..], de),
        (&[], &[SEARCH], fr),
        (&[], &[SEARCH, REFUSES], de),
        (&[], &[], de),
    ] {
        let policies = [policy("DE", at_home), policy("FR", abroad)];
        let leads = Leads::new(&policies, vec![de, fr]);
        assert_eq!(leads.of_search(&world.case.order), Some(expected));
        assert_eq!(leads.of_request(&search, None), Some(expected));
        assert_eq!(leads.of_order(&world.case.order), Some(de));
        assert_eq!(leads.of_request(&world.request, None), Some(de));
    }
}

#[test]
fn only_an_accepting_jurisdiction_sends_the_lead_to_the_panel() {
    let order = World::new().case.order;
    let every_case = ("escalate_every_case = false", "escalate_every_case = true");
    let case_type = (
        "escalate_case_types = [",
        "escalate_case_types = [\"fraud\", ",
    );

    let is_demanded = |at_home: &[Change], abroad: &[Change], findings: &IntakeFindings| {
        let policies = [
            &policy("DE", at_home),
            &policy("FR", abroad),
            &shipped("AE"),
        ];
        let found = demanding_panel(jurisdiction("DE"), &order, findings, &policies);
        assert!(!found.contains(&jurisdiction("AE")));
        !found.is_empty()
    };

    let plain = IntakeFindings::default();
    let changes = [
        [FRAUD_IS_SPEECH, REFUSES],
        [every_case, REFUSES],
        [case_type, REFUSES],
    ];
    for changes in &changes {
        let stricter = &changes[..1];
        assert!(is_demanded(&[], stricter, &plain), "{stricter:?}");
        assert!(!is_demanded(&[], changes, &plain), "{changes:?}");

        // A request that goes to the panel anyway keeps the id that earlier releases gave it.
        assert!(!is_demanded(stricter, stricter, &plain), "{stricter:?}");
    }

    assert!(!is_demanded(&[], &[], &plain));
    let conflict = IntakeFindings {
        conflict: Some(Conflict::Possible),
        ..plain
    };
    assert!(!is_demanded(&[], &changes[0][..1], &conflict));
}

#[test]
fn an_exception_for_a_victim_that_only_another_policy_needs_sends_the_lead_to_the_panel() {
    let waives = ("# emergency_for_victims", "emergency_for_victims");
    let lenient = (
        "require_terms_violation = true",
        "require_terms_violation = false",
    );
    let policies = [&policy("DE", &[waives, lenient]), &policy("FR", &[waives])];
    let mut order = World::new().case.order;
    (order.priority, order.subject_role) = (Priority::Emergency, SubjectRole::Victim);
    for (breaks_terms, expected) in [(true, vec![]), (false, vec![jurisdiction("FR")])] {
        order.terms_violation = breaks_terms;
        let findings = IntakeFindings::default();
        let found = demanding_panel(jurisdiction("DE"), &order, &findings, &policies);
        assert_eq!(found, expected);
    }
}

#[test]
fn the_lead_is_released_only_after_the_panel_that_another_policy_demands() {
    let mut world = World::changed(|w| w.case.needs_panel_elsewhere = true);
    assert!(!world.evaluate().permits());
    world.stage = Stage::Intake;
    let rule = RuleId::R12;
    assert_eq!(
        world.evaluate().disposition(),
        Disposition::Escalate { rule }
    );
    world.stage = Stage::Release;
    world.case.panel = vec![name("gina"), name("hugo")];
    assert!(world.evaluate().permits());
}

/// Earlier releases accept only a last byte of 1, so they refuse the demand instead of skipping it.
#[test]
fn the_demand_for_the_panel_is_a_mark_in_the_findings() -> Result<(), DecodeError> {
    for (has_missing_search, last) in [(false, 2), (true, 3)] {
        let findings = IntakeFindings {
            needs_panel_elsewhere: true,
            has_missing_search,
            ..IntakeFindings::default()
        };
        let mut bytes = findings.to_bytes();
        assert_eq!(IntakeFindings::from_bytes(&bytes)?, findings);
        assert_eq!(bytes.pop(), Some(last));
        bytes.push(4);
        assert!(IntakeFindings::from_bytes(&bytes).is_err());
    }
    Ok(())
}

#[test]
fn one_reason_for_the_panel_does_not_hide_another() {
    let order =
        crate::Order::parse(include_str!("../../../../../config/order.json")).expect("valid");
    let [usual, strict] = [policy("DE", &[]), policy("DE", &[FRAUD_IS_SPEECH])];
    let nothing = IntakeFindings::default();
    assert_eq!(reasons_in_order(&order, &nothing, &[&usual]), []);

    let found = r#"{"conflict": "possible", "protected": ["journalist"]}"#;
    let found = IntakeFindings::parse(found).expect("valid");
    assert_eq!(
        reasons_in_order(&order, &found, &[&usual, &strict, &strict]),
        [
            Reason::SubjectMayBeProtected,
            Reason::SpeechOffence,
            Reason::ConflictPossible
        ]
    );
}
