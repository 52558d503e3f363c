//! Tests what the end of an order means for its other requests, and for its case (rule R20).

use std::time::Duration;

use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_policy::{Outcome, Reason, RuleId};
use bailiwick_threshold::pseudonym::case_hash;
use bailiwick_types::{Digest, RequestState, Role};

use super::super::continuation::continue_log;
use super::super::world::{Case, NOON, name, pseudonym_key, seat, signing_key};
use super::duplicates::{log_recall, log_release};
use super::last_address::findings;
use super::panel_refusals::panel_clears;
use super::repetitions::{
    enter, enter_about, enter_and_release, enter_for_current_number, for_current_number,
    log_withdrawal, type_again,
};
use super::search::{self, NUMBER};
use super::story::{Filing, HOUR, ORDER, POLICY, Story, about_order, revocation};
use crate::case::CaseRefusal;
use crate::checks::ReleaseLoggedRefusal;
use crate::earlier_requests::EarlierRequests;
use crate::refusal::ReleaseRefusal;

const TO_PANEL: AssessedDisposition = AssessedDisposition::Escalate { rule: 20 };

/// Logs a reviewer's statement that the order of `case` has not ended after all.
fn log_revocation(story: &mut Story, case: &Case, role: Role, slot: u8) {
    story.world.now = story.world.now.plus(Duration::from_secs(1));
    let leaf = revocation(&story.world, case, role, slot);
    story.world.log_leaf(leaf);
}

fn log_revocation_by(story: &mut Story, case: &Case, person: &str) {
    let signer = (name(person), &signing_key(person));
    let leaf = about_order(&story.world, case, Stated::Reinstated, signer);
    story.world.log_leaf(leaf);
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

/// Enters an order that is answered, or that ends without records.
pub(super) fn enter_with_result(story: &mut Story, filing: Filing, has_records: bool) -> Case {
    let (request, ticket) = story.seal(filing);
    let mut first = story.world.find(&request);
    first.selection.count = u32::from(has_records);
    story.submit_selection(&first, ticket);

    if has_records {
        log_release(story, &first);
    } else {
        let earlier = &mut story.world.earlier;
        earlier.note_state(request.id(), RequestState::NoData);
    }
    first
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
        let expected = is_same_order.then_some(Reason::OrderEnded);
        assert_eq!(refusal(&mut story, &first), expected);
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
        assert!(
            refused.contains("the rights panel has not seen that"),
            "{refused}"
        );
    }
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
    let reason = Reason::OtherOrderEnded;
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

    let reason = Reason::OtherOrderEnded;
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
    assert_eq!(refusal(&mut story, &again), Some(Reason::OrderEnded));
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
    assert_eq!(refusal(&mut story, &again), Some(Reason::OrderEnded));
}

#[test]
fn an_ended_order_for_the_current_number_opens_no_later_minute() {
    for stated in [Stated::Withdrawn, Stated::Annulled] {
        for has_records in [true, false] {
            let mut story = Story::new();
            let filing = for_current_number(&mut story, 1, NOON, NOON);
            let first = enter_with_result(&mut story, filing, has_records);
            story.log_statement(&first, "otto", stated.clone());

            let late = NOON.plus(5 * HOUR);
            story.world.now = late;
            let later = enter_for_current_number(&mut story, 2, late, late);
            let beyond = CaseRefusal::Beyond("scope.window");
            assert_eq!(story.case_refusal(&later), beyond);
            log_recall(&mut story, &later);

            // An answered order keeps its minute, and is refused for that one too.
            let again = enter_for_current_number(&mut story, 3, NOON, NOON);
            assert_eq!(refusal(&mut story, &again), Some(Reason::OrderEnded));
        }
    }
}

#[test]
fn an_objection_to_an_order_for_the_current_number_holds_in_every_minute() {
    let mut story = Story::new();
    let first = enter_for_current_number(&mut story, 1, NOON, NOON);
    story.log_statement(&first, "otto", Stated::EnforcingObjected);
    log_recall(&mut story, &first);

    let late = NOON.plus(5 * HOUR);
    story.world.now = late;
    let again = enter_for_current_number(&mut story, 2, late, late);
    assert_eq!(refusal(&mut story, &again), Some(Reason::OrderEnded));
}

/// The request that was objected to has a line under the next pseudonym key, and the later one needs
/// none.
#[test]
fn an_objection_holds_across_a_new_pseudonym_key() {
    let mut story = Story::new();
    let keys = pseudonym_key().with_successor(&[5; 32], NOON.minute());
    let mut filing = for_current_number(&mut story, 1, NOON, NOON);
    keys.cover(&mut filing.request.scope, &mut filing.request.salt);
    assert_eq!(filing.request.scope.len(), 2);
    story.world.pseudonyms = keys;

    let first = story.submit_filing(filing);
    story.log_statement(&first, "otto", Stated::EnforcingObjected);
    log_recall(&mut story, &first);

    let before = NOON.minus(Duration::from_mins(5));
    let again = enter_for_current_number(&mut story, 2, before, before);
    assert_eq!(refusal(&mut story, &again), Some(Reason::OrderEnded));
}

#[test]
fn after_an_objection_a_request_for_fewer_current_numbers_goes_to_the_panel() {
    let mut story = Story::new();
    let both = enter_about(&mut story, 1, &[(1, NOON), (2, NOON)]);
    story.log_statement(&both, "otto", Stated::EnforcingObjected);
    log_recall(&mut story, &both);

    let one = enter_about(&mut story, 2, &[(1, NOON)]);
    let reason = Reason::OtherOrderEnded;
    let question = (RuleId::R20, Outcome::NeedsHuman { reason });
    assert!(findings(&mut story, &one).contains(&question));
}

/// Attack: a vault keeps the panel's votes back until it has logged the ending.
#[test]
fn a_consent_that_was_signed_before_the_ending_does_not_count() {
    let mut story = Story::new();
    let part = enter_in_part(&mut story);
    let other = type_again(&mut story, 2, 1);
    let votes = [("rita", 1), ("rosa", 2)].map(|(person, seat)| {
        story.vote(
            &other,
            other.selection.id(),
            person,
            seat,
            Decision::Approve,
        )
    });

    story.world.now = story.world.now.plus(HOUR);
    log_withdrawal(&mut story, &part);
    for vote in votes {
        story.world.log_leaf(vote);
    }
    assert_eq!(story.assess(&other), TO_PANEL);

    panel_clears(&mut story, &other);
    assert_eq!(story.assess(&other), AssessedDisposition::Review);
}

#[test]
fn no_request_follows_a_withdrawn_search_unnoticed() {
    for is_typed_again in [false, true] {
        let mut story = search::story();
        let filing = for_current_number(&mut story, 1, NOON, NOON);
        let searched = search::enter_search(&mut story, filing);
        story.approve(&searched);
        let tokens = story.world.search_tokens(&searched);
        let found = story.world.proof_for_token(&tokens[0]);
        log_release(&mut story, &searched);

        let mut filing = for_current_number(&mut story, 2, NOON, NOON);
        if is_typed_again {
            filing.attachments = vec![Digest([2; 32])];
        }
        let (request, ticket) = search::seal(&mut story, filing);
        story
            .world
            .store_search_results(&request, &[(NUMBER, &found)]);
        let case = story.submit(request, ticket);
        assert_eq!(story.assess(&case), AssessedDisposition::Review);

        log_withdrawal(&mut story, &searched);
        if is_typed_again {
            assert_eq!(story.assess(&case), TO_PANEL);
        } else {
            assert_eq!(refusal(&mut story, &case), Some(Reason::OrderEnded));
        }
    }
}

/// The panel must have known of the ending, and the reviewers cannot replace it.
#[test]
fn another_order_in_the_case_is_released_only_if_the_panel_has_cleared_it_since_the_ending() {
    for (steps, is_released) in [
        (["ending", "entry", "panel", "reviewers"], true),
        (["entry", "ending", "panel", "reviewers"], true),
        (["entry", "reviewers", "ending", "panel"], true),
        (["entry", "panel", "ending", "reviewers"], false),
        (["entry", "panel", "reviewers", "ending"], false),
        (["ending", "entry", "reviewers", "nothing"], false),
    ] {
        let mut story = Story::new();
        let part = enter_in_part(&mut story);
        let mut other = None;
        for step in steps {
            match (step, &other) {
                ("ending", _) => log_withdrawal(&mut story, &part),
                ("entry", _) => other = Some(type_again(&mut story, 2, 1)),
                ("panel", Some(other)) => panel_clears(&mut story, other),
                ("reviewers", Some(other)) => story.approve(other),
                _ => {}
            }
        }

        let checked = story.run_release_checks(&other.unwrap());
        assert_eq!(checked.is_ok(), is_released, "{steps:?}");
    }
}

#[test]
fn without_a_panel_the_reviewers_judge_another_order_if_they_know_of_the_ending() {
    for (steps, is_released) in [
        (["ending", "entry", "reviewers"], true),
        (["entry", "ending", "reviewers"], true),
        (["entry", "reviewers", "ending"], false),
    ] {
        let mut story = Story::new();
        let policy = POLICY.replace("rights-panel = 2", "");
        story.world.use_policy(|_| policy.clone());
        let part = enter_in_part(&mut story);
        let mut other = None;
        for step in steps {
            match (step, &other) {
                ("ending", _) => log_withdrawal(&mut story, &part),
                ("entry", _) => other = Some(type_again(&mut story, 2, 1)),
                (_, other) => story.approve(other.as_ref().unwrap()),
            }
        }

        let other = other.unwrap();
        if is_released {
            let reason = Reason::EndingForReviewers;
            let question = (RuleId::R20, Outcome::NeedsHuman { reason });
            assert!(findings(&mut story, &other).contains(&question));
            assert_eq!(story.assess(&other), AssessedDisposition::Review);
        } else {
            let reason = refusal(&mut story, &other);
            assert_eq!(reason, Some(Reason::EndedAfterApproval));
        }
        let checked = story.run_release_checks(&other);
        assert_eq!(checked.is_ok(), is_released, "{steps:?}");
    }
}

#[test]
fn only_a_legal_reviewer_and_a_second_person_revoke_an_ending() {
    for (steps, is_revoked) in [
        (&["legal 1", "workflow"][..], true),
        (&["caseworker", "legal 1"], true),
        (&["legal 1", "legal 2"], true),
        (&["legal 1", "two days", "workflow"], true),
        (&["legal 1", "ending", "legal 1", "workflow"], true),
        (&["legal 1"], false),
        (&["legal 1", "legal 1"], false),
        (&["workflow", "caseworker"], false),
        (&["legal 1", "stranger"], false),
        (&["forged", "workflow"], false),
        (&["legal 1", "workflow", "ending"], false),
        (&["legal 1", "ending", "workflow"], false),
        (&["legal 1", "two days", "a day", "workflow"], false),
    ] {
        let mut story = Story::new();
        let first = enter(&mut story, 1);
        log_withdrawal(&mut story, &first);
        log_recall(&mut story, &first);
        for step in steps {
            match *step {
                "legal 1" => log_revocation(&mut story, &first, Role::LegalReview, 1),
                "legal 2" => log_revocation(&mut story, &first, Role::LegalReview, 2),
                "workflow" => log_revocation(&mut story, &first, Role::Workflow, 1),
                "caseworker" => log_revocation_by(&mut story, &first, "otto"),
                "stranger" => log_revocation_by(&mut story, &first, "vault-1"),
                "ending" => log_withdrawal(&mut story, &first),
                "two days" => story.world.now = story.world.now.plus(48 * HOUR),
                "a day" => story.world.now = story.world.now.plus(24 * HOUR),
                _ => log_forged_revocation(&mut story, &first),
            }
        }

        let again = enter(&mut story, 2);
        let expected = (!is_revoked).then_some(Reason::OrderEnded);
        assert_eq!(refusal(&mut story, &again), expected, "{steps:?}");
    }
}

/// Attack: a vault turns another statement of a legal reviewer into a revocation.
fn log_forged_revocation(story: &mut Story, case: &Case) {
    let member = story.world.member(seat(Role::LegalReview, 1));
    let signer = (member.person.clone(), &member.reviewer);
    let mut leaf = about_order(&story.world, case, Stated::Withdrawn, signer);
    if let LeafContent::OrderEnding(ending) = &mut leaf {
        ending.statement.what = Stated::Reinstated;
    }
    story.world.log_leaf(leaf);
}

/// Attack: a vault logs the revocation of a false withdrawal again, after the real one.
#[test]
fn a_revocation_counts_only_for_endings_that_its_signers_can_have_known() {
    for (was_logged, delay) in [(true, Duration::ZERO), (false, HOUR)] {
        let mut story = Story::new();
        let first = enter(&mut story, 1);
        log_withdrawal(&mut story, &first);
        log_recall(&mut story, &first);
        let revoke = |story: &mut Story| {
            story.world.now = NOON;
            let leaves = Role::ALL.map(|role| revocation(&story.world, &first, role, 1));
            story.world.now = NOON.plus(delay);
            for leaf in leaves {
                story.world.log_leaf(leaf);
            }
        };

        if was_logged {
            revoke(&mut story);
        }
        story.world.now = NOON.plus(delay);
        story.log_statement(&first, "otto", Stated::Annulled);
        revoke(&mut story);

        let again = enter(&mut story, 2);
        assert_eq!(refusal(&mut story, &again), Some(Reason::OrderEnded));
    }
}

/// Attack: a vault logs the ending, but not the recall that must follow it.
#[test]
fn an_ending_stops_its_own_request_without_a_recall() {
    for stated in [Stated::Withdrawn, Stated::Annulled] {
        let mut story = Story::new();
        let case = enter(&mut story, 1);
        story.approve(&case);
        story.run_release_checks(&case).unwrap();

        story.log_statement(&case, "otto", stated);
        let refused = story.run_release_checks(&case).unwrap_err().to_string();
        assert!(refused.contains("recalled"), "{refused}");
    }
}

#[test]
fn an_ending_has_only_the_open_orders_of_its_case_assessed_again() {
    let mut story = Story::new();
    let ended = enter(&mut story, 1);
    log_recall(&mut story, &ended);
    let open = type_again(&mut story, 2, 1);
    let released = type_again(&mut story, 3, 1);
    log_release(&mut story, &released);
    let elsewhere = story.other_case(4);
    story.submit_filing(elsewhere);
    story.world.sync();

    let sources = story.world.case_sources();
    let history = sources.follower.order_history();
    let order = history
        .case(ended.request.id())
        .unwrap()
        .order_id()
        .unwrap();
    let again = sources.earlier.open_beside(sources.follower, order, None);
    assert_eq!(again, [open.request.id()]);

    // The ended order has no request here.
    let key = pseudonym_key();
    let case = case_hash(&key, &ended.request.authority, "2026 - 1");
    let again = sources
        .earlier
        .open_beside(sources.follower, Digest([0; 32]), Some((case, &key)));
    assert_eq!(again, [open.request.id()]);
}

/// Up to 1.7.0, every ending was stated about a request, and a restore deletes all requests.
#[test]
fn an_ending_about_a_request_outlasts_a_restore_until_it_is_revoked() {
    let mut story = Story::new();
    let first = enter(&mut story, 1);
    log_withdrawal(&mut story, &first);
    story.world.sync();
    continue_log(&mut story.world, 3);
    story.world.earlier = EarlierRequests::default();

    let again = enter(&mut story, 2);
    assert_eq!(refusal(&mut story, &again), Some(Reason::OrderEnded));

    log_recall(&mut story, &again);
    log_revocation(&mut story, &again, Role::LegalReview, 1);
    log_revocation(&mut story, &again, Role::Workflow, 1);
    let revoked = enter(&mut story, 3);
    assert_eq!(refusal(&mut story, &revoked), None);
}
