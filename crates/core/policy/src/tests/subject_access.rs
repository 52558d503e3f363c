//! Tests the instrument with which users ask for their own data. It needs no offence, so only the
//! provider's own office may use it.

use bailiwick_envelope::approval::RefusalCode as Code;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::ticket::SUBJECT_ACCESS;

use super::world::{SHIPPED, World, line, name};
use crate::order::Order;
use crate::vocabulary::IssuerKind;
use crate::{Policy, RuleId};

const SAMPLE: &str = include_str!("../../../../../config/policies/subject-access.toml");

/// Returns the European policy with the sample's instrument, as the sample says to combine them.
fn combined() -> Policy {
    let start = SAMPLE.find("[instruments.subject-access]").unwrap();
    let european =
        SHIPPED[0]
            .1
            .replacen("authorities = [", "authorities = [\"privacy-office\", ", 1);
    Policy::parse(&(european + &SAMPLE[start..])).unwrap()
}

/// Returns a request for half a year of records, with the statements of the sample order.
fn asked_by(policy: Policy, authority: &str) -> World {
    let sample = Order::parse(include_str!("../../../../../config/subject-access.json")).unwrap();
    let basis = &sample.legal_basis;
    let mut world = World::under(policy, SUBJECT_ACCESS, basis, authority, IssuerKind::Agency);
    world.request.purpose = Purpose::History;
    world.request.scope = vec![line(1, 260_000)];
    world.case.order.offence = sample.offence;
    world.case.order.case_type = sample.case_type;
    world.case.order.subject_role = sample.subject_role;
    world.case.order.terms_violation = sample.terms_violation;
    world.case.dual_criminality = None;
    world
}

#[test]
fn a_user_needs_no_offence_but_both_quorums() {
    for policy in [Policy::parse(SAMPLE).unwrap(), combined()] {
        let mut world = asked_by(policy, "privacy-office");
        assert_eq!(world.evaluate().objection(), None);
        world.decisions.truncate(3);
        world.fails(RuleId::R26, Code::Authenticity, "quorum");
    }
}

#[test]
fn the_panels_refusal_does_not_keep_users_from_their_own_data() {
    let mut world = asked_by(combined(), "privacy-office");
    world.case.panel_refusal = Some(crate::case::PanelRefusal::BeforeApproval);
    assert_eq!(world.evaluate().objection(), None);
}

/// An authority could otherwise avoid the safeguards, and stay out of the transparency report.
#[test]
fn only_the_providers_office_uses_subject_access() {
    let code = Code::InvalidIssuingAuthority;
    asked_by(combined(), "polizei-berlin").fails(RuleId::R01, code, "only the provider");

    let minimal =
        Policy::parse(include_str!("../../../../../config/policies/minimal.toml")).unwrap();
    asked_by(minimal, "tribunal-paris").fails(RuleId::R01, code, "only the provider");

    let mut world = asked_by(combined(), "privacy-office");
    world.case.order.instrument = name("european-production-order");
    world.fails(RuleId::R01, code, "no other instrument");
}

#[test]
fn subject_access_is_about_one_named_account() {
    let mut world = asked_by(combined(), "privacy-office");
    world.request.scope.push(line(2, 60));
    world.case.order.scope.subjects = vec!["alice".to_owned(), "bob".to_owned()];
    world.fails(RuleId::R16, Code::Overbroad, "more subjects");

    let search = "\n[search]\nkinds = [\"phone\", \"ip\"]\nmax_minutes = 60\n";
    let policy = Policy::parse(&(SAMPLE.to_owned() + search)).unwrap();
    let mut world = asked_by(policy, "privacy-office");
    world.request.purpose = Purpose::Search;
    world.fails(RuleId::R17, Code::ServiceNotCovered, "looked for");

    for (from, to, field) in [
        (
            "672\nmax_subjects = 1",
            "672\nmax_subjects = 2",
            "max_subjects",
        ),
        ("instruments.subject-access", "instruments.other", "offices"),
    ] {
        let error = Policy::parse(&SAMPLE.replace(from, to)).unwrap_err();
        assert!(error.to_string().contains(field), "{error}");
    }
}
