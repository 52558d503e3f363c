//! Tests the deadlines of an order that arrived before it was entered.

use std::time::Duration;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::assessment::CaseTerms;
use bailiwick_envelope::request::Purpose;
use bailiwick_types::Timestamp;

use super::world::{DAY, HOUR, NOON, World, european};
use crate::arrival::{EntryDelay, is_wait_prolonged, overdue_at_entry, wait_shortened_by};
use crate::vocabulary::{DataCategory, Priority};
use crate::{Deadlines, IntakeFindings, Measurement, RuleId};

const DAY_S: u32 = 86_400;

/// Returns an order for a history, which was issued 20 days and arrived `days` before its entry.
fn arrived(days: u64) -> World {
    let mut world = World::new();
    world.request.purpose = Purpose::History;
    world.received_at = Some(NOON);
    world.now = NOON;
    world.case.order.issued_at = Timestamp(NOON.0 - 20 * DAY);
    world.case.arrived_at = Some(Timestamp(NOON.0 - days * DAY));
    world
}

fn terms(world: &World) -> CaseTerms {
    let law = world.policy.law().unwrap();
    let instrument = law.instruments.values().next().unwrap();
    let terms = instrument.terms(DataCategory::Traffic).unwrap();
    let priority = world.case.order.priority;
    let deadlines = Deadlines::new(&law.intake, terms, priority, true, NOON, NOON).unwrap();
    EntryDelay::of(&world.case, NOON).shorten(deadlines.terms(NOON, 0), terms.notify)
}

#[test]
fn the_decision_and_the_wait_count_from_arrival() {
    for (days, left_s, overdue_days, wait_days, is_prolonged) in [
        (0, Some(10 * DAY_S), None, 10, false),
        (4, Some(6 * DAY_S), None, 6, false),
        (9, Some(DAY_S), None, 1, false),
        (10, Some(1), None, 1, true),
        (17, None, Some(7), 1, true),
        // The order was not issued yet.
        (400, None, Some(10), 1, true),
    ] {
        let terms = terms(&arrived(days));
        let overdue = overdue_days.map(|days| Duration::from_micros(days * DAY));
        assert_eq!(overdue_at_entry(&terms), overdue, "{days}");
        assert_eq!(overdue.is_none().then_some(terms.decide_within_s), left_s);
        assert_eq!(terms.window_s, wait_days * DAY_S, "{days}");

        let to_object_s = terms.objection_s.max(terms.window_s);
        assert_eq!(to_object_s, 10 * DAY_S, "an objection still counts: {days}");
        let shortened_s = wait_shortened_by(&terms).map(|by| by.as_secs());
        assert_eq!(
            shortened_s,
            (days > 0).then(|| ((10 - wait_days) * DAY_S).into())
        );
        assert_eq!(is_wait_prolonged(&terms), is_prolonged, "{days}");
    }

    let mut future = arrived(0);
    future.case.arrived_at = Some(Timestamp(NOON.0 + DAY));
    assert_eq!(terms(&future), terms(&arrived(0)));
}

#[test]
fn a_backdated_arrival_leaves_the_enforcing_authority_a_day() {
    for (days, wait_hours) in [(4, 144), (17, 24)] {
        let mut world = arrived(days);
        world.now = Timestamp(NOON.0 + wait_hours * HOUR - 1);
        world.needs_human(RuleId::R23, "window is open");
        world.now = Timestamp(NOON.0 + wait_hours * HOUR);
        world.passes(RuleId::R23);
    }
}

#[test]
fn reviewers_are_asked_about_an_arrival_that_shortens_the_wait() {
    arrived(0).passes(RuleId::R03);
    let world = arrived(4);
    let shown = Measurement::Arrival {
        arrived_at: Timestamp(NOON.0 - 4 * DAY),
        wait_until: Timestamp(NOON.0 + 6 * DAY),
    };
    let evidence = world.evaluate().findings()[&RuleId::R03].evidence.clone();
    assert_eq!(Measurement::parse(&evidence), Some(shown));
    world.needs_reviewers(RuleId::R03, "arrival");
}

#[test]
fn an_arrival_shortens_no_other_time_to_object() {
    let mut world = arrived(4);
    world.policy = european("by = \"issuing-authority\"", "by = \"provider\"");
    assert_eq!(terms(&world).window_s, 10 * DAY_S);
    world.passes(RuleId::R03);

    let mut world = arrived(4);
    world.case.order.priority = Priority::Emergency;
    let urgent = terms(&world);
    assert_eq!((urgent.window_s, urgent.objection_s), (0, 4 * DAY_S));
    assert_eq!(wait_shortened_by(&urgent), None);
}

#[test]
fn the_arrival_is_appended_to_the_findings_of_earlier_releases() {
    let plain = IntakeFindings::default();
    let dated = IntakeFindings {
        arrived_at: Some(NOON),
        ..plain.clone()
    };
    let bytes = dated.to_bytes();
    assert!(bytes.starts_with(&plain.to_bytes()));
    assert_eq!(IntakeFindings::from_bytes(&bytes).unwrap(), dated);
}
