//! Tests that a retraction lets an order be entered once more, and opens nothing that it did not ask for.

use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::retraction::RetractionPhase::{
    self, Final, InEffect, Refused, Undone, Waiting,
};
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::{Outcome, Reason, RuleId};
use bailiwick_types::{Category, Digest, Minute, Timestamp};

use super::super::world::{Case, NOON};
use super::duplicates::{log_recall, log_release};
use super::last_address::findings;
use super::story::{HOUR, ORDER, Story};
use crate::case::CaseRefusal;
use crate::earlier_requests::EarlierRequests;

fn log_steps(story: &mut Story, retraction: u8, phases: &[RetractionPhase]) {
    for phase in phases {
        story.world.log_leaf(phase.leaf(Digest([retraction; 32])));
    }
}

fn enter(story: &mut Story, salt: u8) -> Case {
    let filing = story.filing(salt);
    story.submit_filing(filing)
}

fn enter_and_release(story: &mut Story, salt: u8) -> Case {
    let case = enter(story, salt);
    log_release(story, &case);
    case
}

/// Returns whether R20 shows the request to the reviewers as a repetition. Otherwise it must refuse it.
fn is_repetition(story: &mut Story, case: &Case) -> bool {
    let findings = findings(story, case);
    let finding = findings.iter().find(|(rule, _)| *rule == RuleId::R20);
    match finding {
        Some((_, Outcome::NeedsHuman { reason })) => {
            assert_eq!(*reason, Reason::RepeatedAfterRetraction);
            true
        }
        Some((_, Outcome::Fail { .. })) => false,
        other => panic!("{other:?}"),
    }
}

#[test]
fn only_a_retraction_or_an_undoing_between_two_entries_allows_a_repetition() {
    type Steps = &'static [RetractionPhase];
    let rows: [(Steps, Steps, Steps, bool); 8] = [
        (&[], &[Waiting, InEffect], &[], true),
        (&[InEffect], &[InEffect, Undone], &[], true),
        (&[InEffect, Final], &[Undone], &[], true),
        (&[], &[], &[], false),
        (&[], &[Waiting, Refused], &[], false),
        (&[InEffect], &[InEffect, Final], &[], false),
        (&[InEffect, Undone], &[], &[], false),
        (&[], &[Waiting], &[InEffect], false),
    ];

    for (before, between, after, is_allowed) in rows {
        let mut story = Story::new();
        log_steps(&mut story, 1, before);
        enter_and_release(&mut story, 1);
        log_steps(&mut story, 1, between);
        let again = enter(&mut story, 2);
        log_steps(&mut story, 1, after);

        let row = format!("{before:?} {between:?} {after:?}");
        assert_eq!(is_repetition(&mut story, &again), is_allowed, "{row}");
    }
}

#[test]
fn each_retraction_allows_one_repetition() {
    let mut story = Story::new();
    let first = enter_and_release(&mut story, 1);
    log_steps(&mut story, 1, &[InEffect]);

    // The console recalls the request that a repetition replaces.
    let second = enter(&mut story, 2);
    log_recall(&mut story, &first);
    assert_eq!(story.assess(&second), AssessedDisposition::Review);
    story.approve(&second);
    story.run_release_checks(&second).unwrap();
    log_release(&mut story, &second);

    let third = enter(&mut story, 3);
    assert!(!is_repetition(&mut story, &third));

    log_steps(&mut story, 2, &[InEffect]);
    let fourth = enter(&mut story, 4);
    assert!(is_repetition(&mut story, &fourth));
}

#[test]
fn an_order_that_was_stopped_stays_refused() {
    for stated in [
        None,
        Some(Stated::Annulled),
        Some(Stated::EnforcingObjected),
    ] {
        let mut story = Story::new();
        let first = enter_and_release(&mut story, 1);

        // A duplicate from before the retraction is no repetition, and so excuses no recall.
        enter(&mut story, 2);
        log_steps(&mut story, 1, &[InEffect]);
        match stated.clone() {
            Some(stated) => story.log_statement(&first, "otto", stated),
            None => log_recall(&mut story, &first),
        }

        let again = enter(&mut story, 3);
        assert!(!is_repetition(&mut story, &again), "{stated:?}");
    }
}

/// Attack: an emergency is repeated shortly before the vaults recall it for lack of a validation.
#[test]
fn a_missed_validation_stops_the_repetition_of_an_emergency() {
    let mut story = Story::new();
    let filing = story.emergency_filing();
    let first = story.submit_filing(filing);
    log_release(&mut story, &first);
    log_steps(&mut story, 1, &[InEffect]);

    let mut filing = story.emergency_filing();
    filing.request.salt = [2; 32];
    let again = story.submit_filing(filing);
    assert!(is_repetition(&mut story, &again));

    story.world.now = NOON.plus(48 * HOUR);
    log_recall(&mut story, &first);
    assert!(!is_repetition(&mut story, &again));
}

/// Enters an order without a period, with a request for the minutes from `from` to `last`.
fn enter_for_current_number(story: &mut Story, salt: u8, from: Timestamp, last: Timestamp) -> Case {
    let mut filing = story.filing(salt);
    let (head, _) = ORDER.split_once("\"scope\"").unwrap();
    let scope = r#"{"subjects": ["account-1"], "kinds": ["phone"], "purpose": "identify"}"#;
    filing.order = format!("{head}\"scope\": {scope}}}");

    let line = &mut filing.request.scope[0];
    line.categories = vec![Category::Phone];
    (line.from, line.to) = (from.minute(), Minute(last.minute().0 + 1));
    story.submit_filing(filing)
}

/// Attack: a clerk uses the repetition to get a number that the account had at another time. For
/// that, the first request may also have asked for a time that the order did not allow.
#[test]
fn an_order_without_a_period_keeps_its_first_time() {
    let (early, late) = (NOON.minus(2 * HOUR), NOON.plus(5 * HOUR));
    for (first, is_retracted, from, last, is_allowed) in [
        (NOON, true, NOON, NOON, true),
        (NOON, true, late, late, false),
        (NOON, true, NOON, late, false),
        (NOON, true, early, early, false),
        (NOON, false, NOON, NOON, false),
        (early, true, early, early, false),
        (early, true, late, late, true),
    ] {
        let mut story = Story::new();
        enter_for_current_number(&mut story, 1, first, first);
        if is_retracted {
            log_steps(&mut story, 1, &[InEffect]);
        }

        story.world.now = late;
        let again = enter_for_current_number(&mut story, 2, from, last);
        if is_allowed {
            assert_eq!(story.assess(&again), AssessedDisposition::Review);
        } else {
            let beyond = CaseRefusal::Beyond("scope.window");
            assert_eq!(story.case_refusal(&again), beyond, "{first} {from} {last}");
        }
    }
}

/// Attack: a vault withholds the first request, so that the approver cannot know its minute.
#[test]
fn no_minute_is_opened_while_the_first_entry_is_unread() {
    let mut story = Story::new();
    enter_for_current_number(&mut story, 1, NOON, NOON);
    log_steps(&mut story, 1, &[InEffect]);
    let early = NOON.minus(2 * HOUR);
    let again = enter_for_current_number(&mut story, 2, early, early);

    story.world.earlier = EarlierRequests::default();
    let unread = AssessedDisposition::Incomplete { rule: 15 };
    assert_eq!(story.assess(&again), unread);
}
