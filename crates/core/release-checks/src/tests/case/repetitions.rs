//! Tests that a retraction lets an order be entered once more, and opens nothing that it did not
//! ask for.

use std::time::Duration;

use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::hold::HoldDecision;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::retraction::RetractionAction;
use bailiwick_envelope::retraction::RetractionPhase::{
    self, Final, InEffect, Refused, Undone, Waiting,
};
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::OrderValidation;
use bailiwick_policy::{Outcome, Reason, Register, RuleId};
use bailiwick_types::{Category, Digest, Minute, Role, Timestamp};

use super::super::retractions::agreed;
use super::super::world::{Case, NOON, name, seat, signing_key, subject};
use super::duplicates::{log_recall, log_release};
use super::endings::enter_with_result;
use super::last_address::findings;
use super::search::{self, NUMBER};
use super::story::{Filing, HOUR, ORDER, Story, register};
use crate::case::CaseRefusal;
use crate::checks::SignedRetractions;
use crate::earlier_requests::EarlierRequests;

/// Logs steps of a retraction that both committees have signed. `number` tells retractions apart.
pub(super) fn log_steps(story: &mut Story, number: u8, phases: &[RetractionPhase]) {
    let is_undone = phases.contains(&Undone);
    log_signed_steps(
        story,
        number,
        phases,
        if is_undone { &Role::ALL } else { &[] },
    );
}

/// Works like [`log_steps`], but only the committees `undone_by` have signed an undoing.
fn log_signed_steps(story: &mut Story, number: u8, phases: &[RetractionPhase], undone_by: &[Role]) {
    let world = &mut story.world;
    let mut state = match number {
        1 => agreed(world, |_| ()),
        _ => agreed(world, |retraction| retraction.reason.push('!')),
    };
    let undoing = state.retraction.statement(RetractionAction::Undo);
    for role in undone_by {
        let member = world.member(seat(*role, 1));
        let decision = HoldDecision::sign(undoing, *role, member.seat.slot, &member.reviewer);
        state
            .decisions
            .push((decision.into(), member.person.clone()));
    }

    for phase in phases {
        world.log_leaf(phase.leaf(state.retraction.id()));
    }

    let signed = SignedRetractions::verify(vec![state], world.case_sources().trust);
    world.earlier.add_retractions(&signed);
}

pub(super) fn enter(story: &mut Story, salt: u8) -> Case {
    let filing = story.filing(salt);
    story.submit_filing(filing)
}

pub(super) fn enter_and_release(story: &mut Story, salt: u8) -> Case {
    let case = enter(story, salt);
    log_release(story, &case);
    case
}

pub(super) fn log_withdrawal(story: &mut Story, case: &Case) {
    story.log_statement(case, "desk-1", Stated::Withdrawn);
}

/// Enters the order as this generation. Its digest changes, as it does whenever a clerk types it.
pub(super) fn type_again(story: &mut Story, salt: u8, generation: u32) -> Case {
    let mut filing = story.filing(salt);
    filing.attachments = vec![Digest([salt; 32])];
    filing.request.generation = generation;
    story.submit_filing(filing)
}

/// Returns whether R20 shows the request to the reviewers as a repetition. Otherwise it must refuse
/// it.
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
    let rows: [(Steps, Steps, Steps, bool); 9] = [
        (&[InEffect, Undone], &[InEffect, Undone], &[], false),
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
    let mut filing = story.filing(2);
    filing.request.generation = 2;
    let second = story.submit_filing(filing);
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

/// Attack: the vaults log a retraction to which nobody has agreed.
#[test]
fn a_vaults_word_for_a_retraction_allows_no_repetition() {
    let mut story = Story::new();
    enter_and_release(&mut story, 1);
    story.world.log_leaf(InEffect.leaf(Digest([1; 32])));
    let again = enter(&mut story, 2);
    assert!(!is_repetition(&mut story, &again));
}

/// Attack: the vaults log the undoing of a true retraction, to have an order answered once more.
#[test]
fn an_undoing_allows_a_repetition_only_with_both_signatures() {
    for undone_by in [&[][..], &[Role::Workflow], &[Role::LegalReview], &Role::ALL] {
        let mut story = Story::new();
        log_steps(&mut story, 1, &[InEffect]);
        enter_and_release(&mut story, 1);
        log_signed_steps(&mut story, 1, &[Undone], undone_by);
        let again = enter(&mut story, 2);
        assert_eq!(is_repetition(&mut story, &again), undone_by.len() == 2);
    }
}

#[test]
fn the_words_of_a_recall_are_no_withdrawal() {
    let mut story = Story::new();
    enter_and_release(&mut story, 1);
    log_steps(&mut story, 1, &[InEffect]);
    let mistyped = type_again(&mut story, 2, 1);
    story.world.log_leaf(LeafContent::Recall {
        request: mistyped.request.id(),
        reason: "the authority has withdrawn the order".to_owned(),
        by: name("desk-1"),
    });

    let corrected = type_again(&mut story, 3, 2);
    assert!(is_repetition(&mut story, &corrected));
}

#[test]
fn an_order_that_was_stopped_stays_refused() {
    for stated in [
        None,
        Some(Stated::Annulled),
        Some(Stated::EnforcingObjected),
        Some(Stated::Withdrawn),
    ] {
        for stops_first in [true, false] {
            let mut story = Story::new();
            let first = enter_and_release(&mut story, 1);
            log_steps(&mut story, 1, &[InEffect]);
            let second = enter(&mut story, 2);

            let stopped = if stops_first { &first } else { &second };
            if let Some(stated) = stated.clone() {
                story.log_statement(stopped, "otto", stated);
                log_recall(&mut story, stopped);
            } else {
                log_withdrawal(&mut story, stopped);
            }

            let row = format!("{stated:?} {stops_first}");
            if stops_first {
                assert!(!is_repetition(&mut story, &second), "{row}");
            } else {
                let third = enter(&mut story, 3);
                assert!(!is_repetition(&mut story, &third), "{row}");
            }
        }
    }
}

/// Attack: an emergency is repeated to get a new deadline for its validation.
#[test]
fn an_emergency_is_not_repeated_once_its_validation_is_overdue() {
    let mut story = Story::new();
    let filing = story.emergency_filing();
    let first = story.submit_filing(filing);
    log_release(&mut story, &first);
    log_steps(&mut story, 1, &[InEffect]);

    let mut filing = story.emergency_filing();
    filing.request.salt = [2; 32];
    let again = story.submit_filing(filing);
    assert!(
        is_repetition(&mut story, &again),
        "a judge needs no validation"
    );

    let text = register().replace("\"investigating-judge\"", "\"police\"");
    let by_police = |story: &mut Story, salt| {
        let mut filing = story.emergency_filing();
        filing.request.salt = [salt; 32];
        filing.order = filing.order.replace("investigating-judge", "police");
        story.submit_filing(filing)
    };

    // A stranger's statement, a stranger's key and the police's own validation all prove nothing.
    for (validation, is_allowed) in [
        (None, false),
        (Some(("otto", "parquet-paris", "officer-petit")), true),
        (Some(("vault-1", "parquet-paris", "officer-petit")), false),
        (Some(("otto", "parquet-paris", "mailbox")), false),
        (Some(("otto", "tribunal-paris", "officer-martin")), false),
    ] {
        let mut story = Story::new();
        story.world.register = Register::parse(&text).unwrap();
        let first = by_police(&mut story, 1);
        log_release(&mut story, &first);
        if let Some((person, authority, officer)) = validation {
            let document = story.world.documents[&first.request.documents].case.clone();
            let order = document.unwrap().ticket.order;
            let signed = OrderValidation::sign(name(authority), order, NOON, &signing_key(officer));
            story.log_statement(&first, person, Stated::Validated(Box::new(signed)));
        }
        log_steps(&mut story, 1, &[InEffect]);

        story.world.now = NOON.plus(46 * HOUR);
        let in_time = by_police(&mut story, 3);
        assert!(is_repetition(&mut story, &in_time), "{validation:?}");
        let seat = seat(Role::Workflow, 1);
        let (_, known) = story.world.assemble_case(&in_time, seat).unwrap();
        let hours = if is_allowed { 46 + 48 } else { 48_u32 };
        assert_eq!(
            known.facts().unwrap().validate_by,
            Some(NOON.plus(hours * HOUR))
        );
        log_recall(&mut story, &in_time);

        story.world.now = NOON.plus(48 * HOUR);
        let again = by_police(&mut story, 2);
        let found = is_repetition(&mut story, &again);
        assert_eq!(found, is_allowed, "{validation:?}");
    }
}

/// Enters an order without a period, with a request for the minutes from `from` to `last`.
pub(super) fn enter_for_current_number(
    story: &mut Story,
    salt: u8,
    from: Timestamp,
    last: Timestamp,
) -> Case {
    let filing = for_current_number(story, salt, from, last);
    story.submit_filing(filing)
}

pub(super) fn for_current_number(
    story: &mut Story,
    salt: u8,
    from: Timestamp,
    last: Timestamp,
) -> Filing {
    let mut filing = story.filing(salt);
    let (head, _) = ORDER.split_once("\"scope\"").unwrap();
    let scope = r#"{"subjects": ["account-1"], "kinds": ["phone"], "purpose": "identify"}"#;
    filing.order = format!("{head}\"scope\": {scope}}}");

    let line = &mut filing.request.scope[0];
    line.categories = vec![Category::Phone];
    (line.from, line.to) = (from.minute(), Minute(last.minute().0 + 1));
    filing
}

/// The search has found somebody who had no request before the retraction.
#[test]
fn an_order_by_number_keeps_the_time_of_its_first_search() {
    const REFERENCE: &str = "2026/999";
    let late = NOON.plus(5 * HOUR);
    for (difference, allowed, refused) in [
        ("none", NOON, late),
        ("no retraction", late, NOON),
        ("no result", late, NOON),
        ("another number", late, NOON),
        ("another case", late, NOON),
        ("a later order", late, NOON),
        ("a later holder", NOON, late),
    ] {
        let mut story = match difference {
            "a later holder" => search::story_with_number_from(NOON.minute().0 + 1),
            _ => search::story(),
        };
        let filing = for_current_number(&mut story, 1, NOON, NOON);
        let searched = search::enter_search(&mut story, filing);
        story.approve(&searched);
        let tokens = story.world.search_tokens(&searched);
        let found = story.world.proof_for_token(&tokens[0]);

        // Each row has a search of its own, under the reference of the requests that follow.
        let mut first = searched.request.clone();
        if difference != "another case" {
            first.reference = REFERENCE.to_owned();
        }
        first.salt = [9; 32];
        if difference == "another number" {
            first.scope = story.world.search_request(&["+33698765432"]).scope;
        }
        let first = story.world.select_sessions(&first);
        story.world.submit_case(&first);
        story.world.earlier.add(&first.request);
        if difference != "no result" {
            log_release(&mut story, &first);
        }
        if difference != "no retraction" {
            log_steps(&mut story, 1, &[InEffect]);
        }

        story.world.now = late;
        let mut enter_at = |salt, at| {
            let mut filing = for_current_number(&mut story, salt, at, at);
            filing.order = filing.order.replace(&filing.request.reference, REFERENCE);
            filing.request.reference = REFERENCE.to_owned();
            if difference == "a later order" {
                filing.order = filing.order.replace("11-24T08:00", "11-24T13:00");
            }

            let (request, ticket) = search::seal(&mut story, filing);
            story
                .world
                .store_search_results(&request, &[(NUMBER, &found)]);
            let case = story.submit(request, ticket);
            story.world.sync();
            let assembled = story.world.assemble_case(&case, seat(Role::Workflow, 1));
            assembled.err()
        };

        let beyond = CaseRefusal::Beyond("scope.window");
        let expected = (difference == "a later holder").then(|| beyond.clone().into());
        assert_eq!(enter_at(2, allowed), expected, "{difference}");
        assert_eq!(enter_at(3, refused), Some(beyond.into()), "{difference}");
    }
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
        (NOON, false, late, late, false),
        (NOON, false, NOON, late, false),
        (early, true, early, early, false),
        (early, true, late, late, true),
    ] {
        let mut story = Story::new();
        let answered = enter_for_current_number(&mut story, 1, first, first);
        log_release(&mut story, &answered);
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

/// Attack: a clerk enters the order again before its first request is answered. She may also have
/// given the first a window of several minutes.
#[test]
fn an_open_entry_fixes_the_minute() {
    let beyond = CaseRefusal::Beyond("scope.window");
    for minutes in [0, 10] {
        let mut story = Story::new();
        let from = NOON.minus(Duration::from_mins(minutes));
        enter_for_current_number(&mut story, 1, from, NOON);

        let late = NOON.plus(5 * HOUR);
        story.world.now = late;
        let later = enter_for_current_number(&mut story, 2, late, late);
        assert_eq!(story.case_refusal(&later), beyond, "{minutes}");
        log_recall(&mut story, &later);

        let again = enter_for_current_number(&mut story, 3, from, from);
        assert!(!is_repetition(&mut story, &again), "{minutes}");
    }
}

/// Attack: a clerk gives the first entry a minute in the future, for which the second can then ask.
#[test]
fn an_order_without_a_period_asks_for_no_later_time() {
    let mut story = Story::new();
    let late = NOON.plus(5 * HOUR);
    let ahead = enter_for_current_number(&mut story, 1, late, late);
    let beyond = CaseRefusal::Beyond("scope.window");
    assert_eq!(story.case_refusal(&ahead), beyond);
}

pub(super) fn enter_about(story: &mut Story, salt: u8, asked: &[(u8, Timestamp)]) -> Case {
    let filing = about_accounts(story, salt, asked);
    story.submit_filing(filing)
}

/// Returns an order for the current numbers of two accounts, with a line for each of `asked`.
pub(super) fn about_accounts(story: &mut Story, salt: u8, asked: &[(u8, Timestamp)]) -> Filing {
    let mut filing = for_current_number(story, salt, NOON, NOON);
    let both = "\"account-1\", \"account-2\"";
    filing.order = filing.order.replace("\"account-1\"", both);
    filing.accounts = asked.iter().map(|(number, _)| *number).collect();

    let line = |(number, at): &(u8, Timestamp)| ScopeLine {
        subject: subject(*number),
        categories: vec![Category::Phone],
        from: at.minute(),
        to: Minute(at.minute().0 + 1),
    };
    filing.request.scope = asked.iter().map(line).collect();
    filing.request.scope.sort_by_key(|line| line.subject);
    filing
}

/// Attack: a clerk enters two accounts at different times, and then both for the earlier one.
#[test]
fn each_account_keeps_its_own_minute() {
    let mut story = Story::new();
    let late = NOON.plus(5 * HOUR);
    for (number, at) in [(1, NOON), (2, late)] {
        story.world.now = at;
        let alone = enter_about(&mut story, number, &[(number, at)]);
        log_release(&mut story, &alone);
    }
    log_steps(&mut story, 1, &[InEffect]);

    let earlier = enter_about(&mut story, 3, &[(1, NOON), (2, NOON)]);
    let beyond = CaseRefusal::Beyond("scope.window");
    assert_eq!(story.case_refusal(&earlier), beyond);
    log_recall(&mut story, &earlier);

    let again = enter_about(&mut story, 4, &[(1, NOON), (2, late)]);
    assert!(is_repetition(&mut story, &again));
}

/// Attack: a clerk gives two accounts neighbouring minutes, and later enters one of them alone.
#[test]
fn every_line_of_an_entry_keeps_its_minute() {
    for number in [1, 2] {
        let mut story = Story::new();
        let before = NOON.minus(Duration::from_mins(1));
        let both = enter_about(&mut story, 1, &[(1, before), (2, NOON)]);
        log_release(&mut story, &both);

        let late = NOON.plus(5 * HOUR);
        story.world.now = late;
        let alone = enter_about(&mut story, 2, &[(number, late)]);
        let beyond = CaseRefusal::Beyond("scope.window");
        assert_eq!(story.case_refusal(&alone), beyond, "{number}");
    }
}

/// Attack: an entry that is about to be refused becomes the first, once the true first is recalled.
#[test]
fn no_minute_is_opened_while_open_entries_disagree() {
    let mut story = Story::new();
    let first = enter_for_current_number(&mut story, 1, NOON, NOON);

    let late = NOON.plus(5 * HOUR);
    story.world.now = late;
    let decoy = enter_for_current_number(&mut story, 3, late, late);
    let beyond = CaseRefusal::Beyond("scope.window");
    let beside = enter_for_current_number(&mut story, 4, NOON, NOON);
    assert_eq!(story.case_refusal(&beside), beyond);

    log_recall(&mut story, &first);
    let later = enter_for_current_number(&mut story, 5, late, late);
    log_recall(&mut story, &decoy);
    assert_eq!(story.case_refusal(&later), beyond);
}

/// Attack: an account is answered for the minute of a repeated search, and then entered by its id.
#[test]
fn a_searchs_minute_binds_a_request_that_names_only_the_account() {
    let mut story = search::story();
    let filing = for_current_number(&mut story, 1, NOON, NOON);
    let searched = search::enter_search(&mut story, filing);
    log_release(&mut story, &searched);
    log_steps(&mut story, 1, &[InEffect]);

    story.world.now = NOON.plus(2 * HOUR);
    let found = enter_for_current_number(&mut story, 2, NOON, NOON);
    log_release(&mut story, &found);

    let late = NOON.plus(5 * HOUR);
    story.world.now = late;
    let alone = enter_for_current_number(&mut story, 3, late, late);
    let beyond = CaseRefusal::Beyond("scope.window");
    assert_eq!(story.case_refusal(&alone), beyond);
}

/// Attack: a clerk enters a corrected order twice for the present, before the first is refused.
#[test]
fn a_second_entry_does_not_free_a_corrected_order_from_the_first_answers_minute() {
    let mut story = Story::new();
    let answered = enter_for_current_number(&mut story, 1, NOON, NOON);
    log_release(&mut story, &answered);
    log_steps(&mut story, 1, &[InEffect]);

    let late = NOON.plus(5 * HOUR);
    story.world.now = late;
    for salt in [2, 3] {
        let mut filing = for_current_number(&mut story, salt, late, late);
        filing.attachments = vec![Digest([2; 32])];
        let corrected = story.submit_filing(filing);
        let beyond = CaseRefusal::Beyond("scope.window");
        assert_eq!(story.case_refusal(&corrected), beyond, "{salt}");
    }
}

/// Attack: a vault keeps a denial back until the order has opened records of another minute.
#[test]
fn released_records_outrank_a_denial_that_was_cleared_later() {
    let mut story = Story::new();
    let filing = for_current_number(&mut story, 1, NOON, NOON);
    let denied = enter_with_result(&mut story, filing, false);

    let later = NOON.plus(HOUR);
    story.world.now = later;
    let filing = for_current_number(&mut story, 2, later, later);
    enter_with_result(&mut story, filing, true);
    log_release(&mut story, &denied);

    story.world.now = NOON.plus(5 * HOUR);
    let again = enter_for_current_number(&mut story, 3, NOON, NOON);
    let beyond = CaseRefusal::Beyond("scope.window");
    assert_eq!(story.case_refusal(&again), beyond);
}

/// Release 1.7.0 gave a denied order a new minute each time, and logged no release for it.
#[test]
fn old_denials_for_two_minutes_do_not_lock_their_order_out() {
    let mut story = Story::new();
    for (salt, at) in [(1, NOON), (2, NOON.plus(HOUR))] {
        story.world.now = at;
        let filing = for_current_number(&mut story, salt, at, at);
        enter_with_result(&mut story, filing, false);
    }
    log_steps(&mut story, 1, &[InEffect]);

    story.world.now = NOON.plus(5 * HOUR);
    let again = enter_for_current_number(&mut story, 3, NOON, NOON);
    assert!(is_repetition(&mut story, &again));
}

/// Attack: a clerk adds an account to an answered order's second entry, and then enters it alone.
#[test]
fn an_account_that_was_added_later_keeps_the_orders_minute() {
    let mut story = Story::new();
    let first = enter_about(&mut story, 1, &[(1, NOON)]);
    log_release(&mut story, &first);
    story.world.now = NOON.plus(2 * HOUR);
    let both = enter_about(&mut story, 2, &[(1, NOON), (2, NOON)]);
    assert_eq!(story.assess(&both), AssessedDisposition::Review);
    log_release(&mut story, &both);

    let late = NOON.plus(5 * HOUR);
    story.world.now = late;
    let alone = enter_about(&mut story, 3, &[(2, late)]);
    let beyond = CaseRefusal::Beyond("scope.window");
    assert_eq!(story.case_refusal(&alone), beyond);
}

/// The first entry can end between intake's look at it and the second entry.
#[test]
fn an_entry_may_keep_the_minute_of_one_that_has_ended() {
    let mut story = Story::new();
    let first = enter_for_current_number(&mut story, 1, NOON, NOON);
    log_recall(&mut story, &first);

    story.world.now = NOON.plus(5 * HOUR);
    let between = NOON.plus(HOUR);
    let other = enter_for_current_number(&mut story, 2, between, between);
    let beyond = CaseRefusal::Beyond("scope.window");
    assert_eq!(story.case_refusal(&other), beyond);
    let again = enter_for_current_number(&mut story, 3, NOON, NOON);
    story.world.sync();
    let seat = seat(Role::Workflow, 1);
    story.world.assemble_case(&again, seat).unwrap();
}

#[test]
fn only_a_new_order_opens_a_later_number() {
    let mut story = Story::new();
    let answered = enter_for_current_number(&mut story, 1, NOON, NOON);
    log_release(&mut story, &answered);

    let late = NOON.plus(5 * HOUR);
    story.world.now = late;
    let again = enter_for_current_number(&mut story, 2, NOON, NOON);
    assert!(!is_repetition(&mut story, &again));

    let mut filing = for_current_number(&mut story, 3, late, late);
    filing.order = filing.order.replace("sold phones", "sold tickets");
    let new_order = story.submit_filing(filing);
    assert_eq!(story.assess(&new_order), AssessedDisposition::Review);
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
    log_steps(&mut story, 1, &[]);
    let unread = AssessedDisposition::Incomplete { rule: 15 };
    assert_eq!(story.assess(&again), unread);
}

#[test]
fn an_entry_that_was_never_answered_fixes_no_minute() {
    let mut story = Story::new();
    let mistyped = enter_for_current_number(&mut story, 1, NOON, NOON);
    log_recall(&mut story, &mistyped);

    let late = NOON.plus(5 * HOUR);
    story.world.now = late;
    let answered = enter_for_current_number(&mut story, 2, late, late);
    log_release(&mut story, &answered);
    log_steps(&mut story, 1, &[InEffect]);

    let again = enter_for_current_number(&mut story, 3, late, late);
    assert!(is_repetition(&mut story, &again));
    let earlier = enter_for_current_number(&mut story, 4, NOON, NOON);
    assert_eq!(
        story.case_refusal(&earlier),
        CaseRefusal::Beyond("scope.window")
    );
}
