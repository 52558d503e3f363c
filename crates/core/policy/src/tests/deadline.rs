//! Tests the deadlines of a request. An emergency shortens them, and adds a deadline for validation
//! if the order is not yet validated.

use std::time::Duration;

use bailiwick_types::Timestamp;

use super::world::{DAY, HOUR, NOON, World, without_urgent_traffic};
use crate::Deadlines;
use crate::deadline::NoEmergencyError;
use crate::vocabulary::{DataCategory, Priority};

fn deadlines(
    category: DataCategory,
    priority: Priority,
    validated: bool,
) -> Result<Deadlines, NoEmergencyError> {
    let world = World::new();
    let law = world.policy.law().unwrap();
    let instrument = law.instruments.values().next().unwrap();
    let terms = instrument.terms(category).unwrap();
    let expires = Timestamp(NOON.0 + 30 * DAY);
    Deadlines::new(&law.intake, terms, priority, validated, NOON, expires)
}

fn hours(count: u64) -> Timestamp {
    Timestamp(NOON.0 + count * HOUR)
}

#[test]
fn an_emergency_is_decided_sooner_and_validated_afterwards() {
    let asked = DataCategory::Identification;
    let routine = deadlines(asked, Priority::Routine, false).unwrap();
    assert_eq!((routine.decide_by, routine.validate_by), (hours(240), None));
    let urgent = deadlines(asked, Priority::Emergency, false).unwrap();
    let expected = (hours(8), Some(hours(48)));
    assert_eq!((urgent.decide_by, urgent.validate_by), expected);
    let validated = deadlines(asked, Priority::Emergency, true).unwrap();
    assert_eq!(validated.validate_by, None);
}

/// A history waits for the enforcing authority; in an emergency it does not, and the authority may
/// object afterwards.
#[test]
fn the_enforcing_authority_has_its_window() {
    let routine = deadlines(DataCategory::Traffic, Priority::Routine, true).unwrap();
    let window = Some(Duration::from_hours(10 * 24));
    assert_eq!((routine.window, routine.objection), (window, None));
    let urgent = deadlines(DataCategory::Traffic, Priority::Emergency, true).unwrap();
    let objection = Some(Duration::from_hours(4 * 24));
    assert_eq!((urgent.window, urgent.objection), (None, objection));
    assert_eq!((urgent.decide_by, urgent.validate_by), (hours(8), None));
}

#[test]
fn a_category_can_have_no_emergencies() {
    let policy = without_urgent_traffic();
    let law = policy.law().unwrap();
    let instrument = law.instruments.values().next().unwrap();
    let terms = instrument.terms(DataCategory::Traffic).unwrap();
    let urgent = Deadlines::new(&law.intake, terms, Priority::Emergency, true, NOON, NOON);
    assert_eq!(urgent, Err(NoEmergencyError));
}
