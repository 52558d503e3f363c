//! Tests that a retraction lets an order be entered once more, and opens nothing that it did not
//! ask for.

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::hold::HoldDecision;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::retraction::RetractionAction;
use bailiwick_envelope::retraction::RetractionPhase::{
    self, Final, InEffect, Refused, Undone, Waiting,
};
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::ticket::OrderValidation;
use bailiwick_policy::{Outcome, Reason, Register, RuleId};
use bailiwick_types::{Category, Digest, Minute, RequestState, Role, Timestamp};

use super::super::retractions::agreed;
use super::super::world::{Case, NOON, name, seat, signing_key};
use super::duplicates::{log_recall, log_release};
use super::last_address::findings;
use super::panel_refusals::panel_clears;
use super::search::{self, NUMBER};
use super::story::{Filing, HOUR, ORDER, Story, register};
use crate::case::CaseRefusal;
use crate::checks::{ReleaseLoggedRefusal, SignedRetractions};
use crate::earlier_requests::EarlierRequests;
use crate::refusal::ReleaseRefusal;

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

fn enter(story: &mut Story, salt: u8) -> Case {
    let filing = story.filing(salt);
    story.submit_filing(filing)
}

fn enter_and_release(story: &mut Story, salt: u8) -> Case {
    let case = enter(story, salt);
    log_release(story, &case);
    case
}

fn log_withdrawal(story: &mut Story, case: &Case) {
    story.log_statement(case, "desk-1", Stated::Withdrawn);
}

/// Enters the order as this generation. Its digest changes, as it does whenever a clerk types it.
fn type_again(story: &mut Story, salt: u8, generation: u32) -> Case {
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

/// Enters an order that is answered, or that ends without records.
fn enter_with_result(story: &mut Story, filing: Filing, has_records: bool) -> Case {
    let (request, ticket) = story.seal(filing);
    let mut first = story.world.find(&request);
    if !has_records {
        first.selection.count = 0;
    }
    story.submit_selection(&first, ticket);

    if has_records {
        log_release(story, &first);
    } else {
        let earlier = &mut story.world.earlier;
        earlier.note_state(request.id(), RequestState::NoData);
    }
    first
}

/// Returns the reason for which R20 refuses a request, if it does.
fn refusal(story: &mut Story, case: &Case) -> Option<Reason> {
    findings(story, case)
        .into_iter()
        .find_map(|finding| match finding {
            (RuleId::R20, Outcome::Fail { reason, .. }) => Some(reason),
            _ => None,
        })
}

#[test]
fn a_withdrawn_order_stays_refused_however_it_is_typed_and_whether_or_not_it_had_records() {
    for has_records in [true, false] {
        for (is_retracted, generation) in [(false, 1), (false, 2), (true, 1), (true, 2)] {
            let mut story = Story::new();
            let filing = story.filing(1);
            let first = enter_with_result(&mut story, filing, has_records);
            log_withdrawal(&mut story, &first);
            if is_retracted {
                log_steps(&mut story, 1, &[InEffect]);
            }

            let again = type_again(&mut story, 2, generation);
            let row = format!("{has_records} {is_retracted} {generation}");
            let reason = refusal(&mut story, &again);
            assert_eq!(reason, Some(Reason::WithdrawnBefore), "{row}");
        }
    }
}

#[test]
fn a_withdrawn_order_that_was_entered_in_part_is_refused_or_shown_to_the_rights_panel() {
    for is_typed_again in [false, true] {
        let mut story = Story::new();
        let mut filing = story.filing(1);
        filing.request.scope[0].from.0 += 1;
        let first = enter_with_result(&mut story, filing, true);
        log_withdrawal(&mut story, &first);

        if is_typed_again {
            let whole = type_again(&mut story, 2, 1);
            let reason = Reason::OtherOrderWithdrawn;
            let question = (RuleId::R20, Outcome::NeedsHuman { reason });
            assert!(findings(&mut story, &whole).contains(&question));
            let to_panel = AssessedDisposition::Escalate { rule: 20 };
            assert_eq!(story.assess(&whole), to_panel);
        } else {
            let whole = enter(&mut story, 2);
            assert_eq!(refusal(&mut story, &whole), Some(Reason::WithdrawnBefore));
        }
    }
}

/// A further search for the number may be the same order typed again, or another one in its file.
#[test]
fn no_request_follows_a_withdrawn_search_unnoticed() {
    for (is_withdrawn, further_search, expected) in [
        (false, "none", None),
        (true, "none", Some(Reason::WithdrawnBefore)),
        (true, "refused", Some(Reason::WithdrawnBefore)),
        (true, "recalled", Some(Reason::WithdrawnBefore)),
        (true, "open", Some(Reason::OtherOrderWithdrawn)),
    ] {
        let mut story = search::story();
        let filing = for_current_number(&mut story, 1, NOON, NOON);
        let searched = search::enter_search(&mut story, filing);
        story.approve(&searched);
        let tokens = story.world.search_tokens(&searched);
        let found = story.world.proof_for_token(&tokens[0]);
        log_release(&mut story, &searched);
        if is_withdrawn {
            log_withdrawal(&mut story, &searched);
        }

        let mut further = searched.request.clone();
        further.salt = [9; 32];
        if further_search != "none" {
            let case = story.world.select_sessions(&further);
            story.world.submit_case(&case);
            story.world.earlier.add(&further);
            if further_search == "recalled" {
                log_recall(&mut story, &case);
            }
        }
        if further_search == "refused" {
            story.world.log_leaf(LeafContent::Refusal {
                request: further.id(),
                code: RefusalCode::Duplicate,
            });
        }

        // This gives the order another digest than it had in the search.
        let mut filing = for_current_number(&mut story, 2, NOON, NOON);
        filing.attachments = vec![Digest([2; 32])];
        let (request, ticket) = search::seal(&mut story, filing);
        story
            .world
            .store_search_results(&request, &[(NUMBER, &found)]);
        let case = story.submit(request, ticket);

        let reason = findings(&mut story, &case)
            .into_iter()
            .find_map(|finding| match finding {
                (RuleId::R20, Outcome::Fail { reason, .. } | Outcome::NeedsHuman { reason }) => {
                    Some(reason)
                }
                _ => None,
            });
        assert_eq!(reason, expected, "{is_withdrawn} {further_search}");
    }
}

#[test]
fn a_withdrawal_about_a_later_request_stops_only_the_same_order() {
    for is_same_order in [true, false] {
        let mut story = Story::new();
        let first = enter(&mut story, 1);
        let later = match is_same_order {
            true => story.filing(2),
            false => story.other_case(2),
        };
        let later = story.submit_filing(later);
        assert_eq!(refusal(&mut story, &first), None);

        log_withdrawal(&mut story, &later);
        let expected = is_same_order.then_some(Reason::WithdrawnBefore);
        assert_eq!(refusal(&mut story, &first), expected);
    }
}

#[test]
fn a_withdrawal_about_a_later_copy_stops_the_order_however_that_was_typed() {
    for is_narrower in [false, true] {
        let mut story = Story::new();
        let first = enter(&mut story, 1);
        let mut filing = story.filing(2);
        filing.attachments = vec![Digest([2; 32])];
        filing.request.scope[0].from.0 += u32::from(is_narrower);
        let copy = story.submit_filing(filing);
        log_withdrawal(&mut story, &copy);

        if is_narrower {
            let reason = Reason::WithdrawnAfterEntry;
            let question = (RuleId::R20, Outcome::NeedsHuman { reason });
            assert!(findings(&mut story, &first).contains(&question));
        } else {
            assert_eq!(refusal(&mut story, &first), Some(Reason::WithdrawnBefore));
        }
    }
}

/// Attack: a vault withholds the later request about which the withdrawal was stated.
#[test]
fn an_order_does_not_pass_while_a_later_withdrawn_request_is_unread() {
    let mut story = Story::new();
    let first = enter(&mut story, 1);
    let copy = type_again(&mut story, 2, 1);
    story.world.earlier = EarlierRequests::default();
    assert_eq!(refusal(&mut story, &first), None);

    log_withdrawal(&mut story, &copy);
    let reason = refusal(&mut story, &first);
    assert_eq!(reason, Some(Reason::EarlierNotLookedUp));

    let follower = story.world.case_sources().follower;
    let history = follower.facts().request(first.request.id()).unwrap();
    let place = history.logged().unwrap();
    let to_fetch = EarlierRequests::default().to_fetch(follower, place, &first.request);
    assert_eq!(to_fetch, [copy.request.id()]);
}

/// Enters and answers the order for too short a time.
fn enter_in_part(story: &mut Story) -> Case {
    let mut filing = story.filing(1);
    filing.request.scope[0].from.0 += 1;
    enter_with_result(story, filing, true)
}

#[test]
fn a_copy_is_not_released_if_its_reviewers_may_have_missed_the_withdrawal() {
    for is_approved_first in [true, false] {
        let mut story = Story::new();
        let part = enter_in_part(&mut story);
        let whole = type_again(&mut story, 2, 1);
        if is_approved_first {
            story.approve(&whole);
            log_withdrawal(&mut story, &part);
        } else {
            log_withdrawal(&mut story, &part);
            story.approve(&whole);
        }

        let refused = story.run_release_checks(&whole).unwrap_err().to_string();
        assert!(refused.contains("withdrawn after the entry"), "{refused}");
    }
}

#[test]
fn a_withdrawal_after_the_entry_calls_the_panel_too_and_reviewers_cannot_replace_it() {
    for is_after_entry in [false, true] {
        let mut story = Story::new();
        let part = enter_in_part(&mut story);
        if !is_after_entry {
            log_withdrawal(&mut story, &part);
        }
        let whole = type_again(&mut story, 2, 1);
        if is_after_entry {
            log_withdrawal(&mut story, &part);
        }

        let to_panel = AssessedDisposition::Escalate { rule: 20 };
        assert_eq!(story.assess(&whole), to_panel, "{is_after_entry}");
        story.approve(&whole);
        let refused = story.run_release_checks(&whole).unwrap_err().to_string();
        assert!(refused.contains("R20"), "{refused}");
    }
}

#[test]
fn an_order_that_another_withdrawal_has_stopped_can_be_entered_again() {
    let duplicate = Some(Reason::AnsweredBefore);
    for (steps, expected) in [
        (&["withdrawal", "recall"][..], None),
        (&["release", "withdrawal", "recall"], None),
        (&["release", "withdrawal"], duplicate),
        (&["release", "recall", "withdrawal"], duplicate),
        (&["release", "delivery", "withdrawal", "recall"], duplicate),
        (&["release", "withdrawal", "annulment", "recall"], duplicate),
    ] {
        let mut story = Story::new();
        let part = enter_in_part(&mut story);
        let enter_whole = |story: &mut Story, salt| {
            let mut filing = story.filing(salt);
            filing.attachments = vec![Digest([2; 32])];
            story.submit_filing(filing)
        };

        let stopped = enter_whole(&mut story, 2);
        for step in steps {
            match *step {
                "release" => log_release(&mut story, &stopped),
                "delivery" => log_delivery(&mut story, &stopped),
                "withdrawal" => log_withdrawal(&mut story, &part),
                "annulment" => story.log_statement(&stopped, "anna", Stated::Annulled),
                _ => log_recall(&mut story, &stopped),
            }
        }

        let again = enter_whole(&mut story, 3);
        assert_eq!(refusal(&mut story, &again), expected, "{steps:?}");
        if expected.is_none() {
            panel_clears(&mut story, &again);
            let reason = Reason::WithdrawalCleared;
            let question = (RuleId::R20, Outcome::NeedsHuman { reason });
            assert!(findings(&mut story, &again).contains(&question));

            story.approve(&again);
            story.run_release_checks(&again).unwrap();
        }
    }
}

fn log_delivery(story: &mut Story, case: &Case) {
    story.world.log_leaf(LeafContent::Delivery {
        request: case.request.id(),
        count: case.selection.count,
    });
}

#[test]
fn a_withdrawal_in_another_case_leaves_approvals_in_force() {
    let mut story = Story::new();
    let other = story.other_case(2);
    let other = story.submit_filing(other);
    let case = enter(&mut story, 1);
    story.approve(&case);

    log_withdrawal(&mut story, &other);
    story.run_release_checks(&case).unwrap();
}

#[test]
fn a_withdrawal_about_another_request_outdates_a_finished_check() {
    let mut story = Story::new();
    let first = enter(&mut story, 1);
    let later = enter(&mut story, 2);
    story.approve(&first);

    let seat = seat(Role::Workflow, 1);
    let approvable = story.world.approvable(&first, seat).unwrap();
    let release = LeafContent::Release(*approvable.intent());
    story.world.log_leaf(release);
    story.log_statement(&later, "desk-1", Stated::Notified);
    story.world.release_logged(&approvable).unwrap();

    log_withdrawal(&mut story, &later);
    let outdated = ReleaseRefusal::Logged(ReleaseLoggedRefusal::Outdated);
    assert_eq!(
        story.world.release_logged(&approvable).unwrap_err(),
        outdated
    );
}

#[test]
fn a_withdrawn_order_is_noticed_although_it_is_typed_again_for_another_account() {
    let mut story = Story::new();
    let mut filing = story.filing(1);
    filing.request.scope[0].subject.0[0] ^= 1;
    let first = enter_with_result(&mut story, filing, false);
    log_withdrawal(&mut story, &first);

    let again = type_again(&mut story, 2, 1);
    let reason = Reason::OtherOrderWithdrawn;
    let question = (RuleId::R20, Outcome::NeedsHuman { reason });
    assert!(findings(&mut story, &again).contains(&question));
}

#[test]
fn a_withdrawn_order_is_noticed_although_its_reference_has_lost_a_separator() {
    let mut story = Story::new();
    let first = enter_and_release(&mut story, 1);
    log_withdrawal(&mut story, &first);

    let mut filing = story.filing(2);
    let mistyped = filing.request.reference.replace('/', "");
    filing.order = filing.order.replace(&filing.request.reference, &mistyped);
    filing.request.reference = mistyped;
    let again = story.submit_filing(filing);

    let reason = Reason::OtherOrderWithdrawn;
    let question = (RuleId::R20, Outcome::NeedsHuman { reason });
    assert!(findings(&mut story, &again).contains(&question));
}

#[test]
fn a_withdrawal_counts_although_its_author_dates_it_before_the_order() {
    let mut story = Story::new();
    let first = enter_and_release(&mut story, 1);
    let backdated = CaseStatement::sign(
        first.request.id(),
        Stated::Withdrawn,
        name("desk-1"),
        NOON.minus(48 * HOUR),
        &signing_key("desk-1"),
    );
    story
        .world
        .log_leaf(LeafContent::Statement(Box::new(backdated)));

    let again = enter(&mut story, 2);
    assert_eq!(refusal(&mut story, &again), Some(Reason::WithdrawnBefore));
}

#[test]
fn a_withdrawn_order_stays_refused_although_it_is_dated_after_the_withdrawal() {
    let mut story = Story::new();
    let dated_ahead = |story: &mut Story, salt| {
        let mut filing = story.filing(salt);
        filing.order = ORDER.replace("2026-11-24T08:00", "2026-11-24T14:00");
        story.submit_filing(filing)
    };
    let first = dated_ahead(&mut story, 1);
    log_withdrawal(&mut story, &first);

    story.world.now = NOON.plus(3 * HOUR);
    let again = dated_ahead(&mut story, 2);
    assert_eq!(refusal(&mut story, &again), Some(Reason::WithdrawnBefore));
}

#[test]
fn a_withdrawn_order_for_the_current_number_opens_no_later_minute() {
    for has_records in [true, false] {
        let mut story = Story::new();
        let filing = for_current_number(&mut story, 1, NOON, NOON);
        let first = enter_with_result(&mut story, filing, has_records);
        log_withdrawal(&mut story, &first);

        let late = NOON.plus(5 * HOUR);
        story.world.now = late;
        let again = enter_for_current_number(&mut story, 2, late, late);
        assert_eq!(refusal(&mut story, &again), Some(Reason::WithdrawnBefore));
    }
}

#[test]
fn after_a_false_withdrawal_a_new_order_with_a_later_date_is_answered() {
    for has_records in [true, false] {
        let mut story = Story::new();
        let filing = story.filing(1);
        let first = enter_with_result(&mut story, filing, has_records);
        log_withdrawal(&mut story, &first);
        log_steps(&mut story, 1, &[InEffect]);

        story.world.now = NOON.plus(2 * HOUR);
        let same = enter(&mut story, 2);
        let reason = refusal(&mut story, &same).expect("a refusal");
        assert_eq!(reason, Reason::WithdrawnBefore);
        assert!(
            RuleId::R20
                .demand()
                .contains("a new order with a later date")
        );
        story.world.log_leaf(LeafContent::Refusal {
            request: same.request.id(),
            code: RefusalCode::Duplicate,
        });

        let mut filing = story.filing(3);
        filing.order = filing.order.replace("11-24T08:00", "11-24T13:00");
        filing.signed_at = story.world.now;
        let new = story.submit_filing(filing);
        assert!(is_repetition(&mut story, &new));
        story.approve(&new);
        story.run_release_checks(&new).unwrap();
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
fn a_mistyped_repetition_can_be_corrected_but_a_withdrawn_one_cannot() {
    for (is_released, is_withdrawn, generation, is_allowed) in [
        (false, false, 1, true),
        (false, false, 2, true),
        (true, false, 2, true),
        (true, false, 1, false),
        (false, true, 1, false),
        (false, true, 2, false),
        (true, true, 2, false),
    ] {
        let mut story = Story::new();
        enter_and_release(&mut story, 1);
        log_steps(&mut story, 1, &[InEffect]);

        let second = type_again(&mut story, 2, 1);
        if is_released {
            log_release(&mut story, &second);
        }
        log_recall(&mut story, &second);
        if is_withdrawn {
            log_withdrawal(&mut story, &second);
        }

        let third = type_again(&mut story, 3, generation);
        let row = format!("{is_released} {is_withdrawn} {generation}");
        assert_eq!(is_repetition(&mut story, &third), is_allowed, "{row}");
    }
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

#[test]
fn a_refused_repetition_excuses_no_later_withdrawal() {
    let mut story = Story::new();
    let first = enter_and_release(&mut story, 1);
    log_steps(&mut story, 1, &[InEffect]);

    let mut filing = story.filing(2);
    filing.request.generation = 2;
    let request = story.submit_filing(filing).request.id();
    let code = RefusalCode::Overbroad;
    story.world.log_leaf(LeafContent::Refusal { request, code });
    log_recall(&mut story, &first);

    let third = enter(&mut story, 3);
    assert!(!is_repetition(&mut story, &third));
}

/// Attack: an emergency is repeated to get a new deadline for its validation.
#[test]
fn an_emergency_that_awaits_its_validation_is_not_repeated() {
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

        let again = by_police(&mut story, 2);
        let found = is_repetition(&mut story, &again);
        assert_eq!(found, is_allowed, "{validation:?}");
    }
}

/// Enters an order without a period, with a request for the minutes from `from` to `last`.
fn enter_for_current_number(story: &mut Story, salt: u8, from: Timestamp, last: Timestamp) -> Case {
    let filing = for_current_number(story, salt, from, last);
    story.submit_filing(filing)
}

fn for_current_number(story: &mut Story, salt: u8, from: Timestamp, last: Timestamp) -> Filing {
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
        (NOON, false, NOON, NOON, false),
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
