//! Tests that a refusal by the rights panel sends later requests about the same subjects to the
//! panel.

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_envelope::search::FoundRecord;
use bailiwick_policy::case::PanelRefusal;
use bailiwick_threshold::{Identifier, PseudonymKey, named_pseudonym};
use bailiwick_types::{Category, Minute, Role, SubjectPseudonym};

use super::super::world::{Case, name, pseudonym_key, seat, signing_key, subject};
use super::search::{self, NUMBER, enter_search};
use super::story::{Filing, HOUR, POLICY, Story};
use crate::case::panel_refusals::entered_meanwhile;

const CODE: RefusalCode = RefusalCode::PressOrExpression;
const TO_PANEL: AssessedDisposition = AssessedDisposition::Escalate { rule: 25 };
const TO_REVIEWERS: AssessedDisposition = AssessedDisposition::Review;
const LOWER: &str = "f81d4fae-7dec-11d0-a765-00a0c91e6bf6";
const UPPER: &str = "F81D4FAE-7DEC-11D0-A765-00A0C91E6BF6";

fn end_as_refused(story: &mut Story, case: &Case) {
    let request = case.request.id();
    story.world.log_leaf(LeafContent::Refusal {
        request,
        code: CODE,
    });
}

fn panel_refuses(story: &mut Story, case: &Case) {
    story.log_panel_decision(case, "rita", 1, Decision::Refuse(CODE));
    story.log_panel_decision(case, "rosa", 2, Decision::Refuse(CODE));
    end_as_refused(story, case);
}

pub(super) fn panel_clears(story: &mut Story, case: &Case) {
    story.log_panel_decision(case, "rita", 1, Decision::Approve);
    story.log_panel_decision(case, "rosa", 2, Decision::Approve);
}

/// Enters an order for one account, or the search for one number, in a case of its own.
fn enter(story: &mut Story, number: u8, target: &str) -> Case {
    let mut filing = story.other_case(number);
    filing.order = filing.order.replace("account-1", target);
    let line = &mut filing.request.scope[0];
    line.subject = named_pseudonym(&pseudonym_key(), target);
    if let Some(identifier) = Identifier::parse(target) {
        line.subject = identifier.pseudonym(&pseudonym_key());
        (line.categories, line.from) = (vec![Category::Phone], Minute(0));
        filing.request.purpose = Purpose::Search;
    }
    let (mut request, ticket) = story.seal(filing);
    let mut document = story.world.documents[&request.documents].clone();
    document.accounts = vec![target.to_owned()];
    request.documents = document.digest();
    story.world.documents.insert(request.documents, document);
    story.submit(request, ticket)
}

/// Returns whether every approver finds an earlier refusal. They must agree.
fn is_known_as_refused(story: &mut Story, case: &Case) -> bool {
    story.world.sync();
    let [first, second] = Role::ALL.map(|role| {
        let (_, known) = story.world.assemble_case(case, seat(role, 1)).unwrap();
        known.facts().unwrap().panel_refusal
    });
    assert_eq!(first, second);
    first.is_some()
}

/// Attack: a clerk enters a refused order again, without the finding that sent it to the panel.
#[test]
fn a_refused_order_goes_to_the_panel_under_any_reference_or_authority() {
    let changes: [fn(&Story) -> Filing; 4] = [
        |story| story.filing(2),
        |story| {
            let mut filing = story.filing(2);
            filing.request.generation = 2;
            filing
        },
        |story| story.other_case(2),
        |story| {
            let mut filing = story.other_case(2);
            filing.request.authority = name("parquet-paris");
            (filing.officer, filing.key) = ("officer-petit", signing_key("officer-petit"));
            filing.order = filing
                .order
                .replace("tribunal-paris", "parquet-paris")
                .replace("officer-martin", "officer-petit")
                .replace("investigating-judge", "prosecutor");

            filing
        },
    ];

    for change in changes {
        let mut story = Story::new();
        let refused = story.submit_filing(story.filing(1));
        panel_refuses(&mut story, &refused);

        let again = story.submit_filing(change(&story));
        assert_eq!(story.assess(&again), TO_PANEL);

        // The vaults show it to the reviewers all the same.
        story.approve(&again);
        let refusal = story.run_release_checks(&again).unwrap_err().to_string();
        assert!(refusal.contains("R25"), "{refusal}");

        panel_clears(&mut story, &again);
        assert_eq!(story.assess(&again), TO_REVIEWERS);
        story.run_release_checks(&again).unwrap();
    }
}

/// Only `account-1` has records, so the other requests are empty.
#[test]
fn a_subject_is_recognised_in_every_spelling() {
    let mixed = LOWER.replace('f', "F");
    for (refused, later, is_same) in [
        ("account-1", "account-2", false),
        ("account-1", "Account-1", false),
        ("account-9", "account-9", true),
        (LOWER, UPPER, true),
        (UPPER, LOWER, true),
        (LOWER, mixed.as_str(), true),
        ("jos\u{e9}", "jose\u{301}", true),
        ("+5511987654321", "+551187654321", true),
        ("+551187654321", "+5511987654321", true),
        ("+5511987654321", "+5511987654322", false),
    ] {
        let mut story = search::story();
        let first = enter(&mut story, 1, refused);
        panel_refuses(&mut story, &first);
        let second = enter(&mut story, 2, later);
        let expected = if is_same { TO_PANEL } else { TO_REVIEWERS };
        assert_eq!(story.assess(&second), expected, "{refused}, {later}");
    }
}

#[test]
fn a_refusal_under_later_pseudonym_keys_counts_for_a_request_without_them() {
    let keys: PseudonymKey = pseudonym_key().with_successor(&[5; 32], Minute(0));
    let mut story = Story::new();
    let mut filing = story.filing(1);
    keys.cover(&mut filing.request.scope, &mut filing.request.salt);
    let subjects = |scope: &[ScopeLine]| -> Vec<SubjectPseudonym> {
        scope.iter().map(|line| line.subject).collect()
    };
    assert_ne!(subjects(&filing.request.scope), [subject(1)]);
    let refused = story.submit_filing(filing);
    panel_refuses(&mut story, &refused);
    let later = story.submit_filing(story.other_case(2));
    assert_eq!(story.assess(&later), TO_PANEL);
}

/// Returns a story in which a search of the case 2026/1 has found subject 1, with the proof of
/// that.
fn searched() -> (Story, FoundRecord) {
    let mut story = search::story();
    let filing = story.filing(1);
    let search = enter_search(&mut story, filing);
    story.approve(&search);
    let tokens = story.world.search_tokens(&search);
    let proof = story.world.proof_for_token(&tokens[0]);
    (story, proof)
}

fn follow_search(story: &mut Story, proof: &FoundRecord) -> Case {
    let filing = story.filing(9);
    let (request, ticket) = search::seal(story, filing);
    story
        .world
        .store_search_results(&request, &[(NUMBER, proof)]);
    story.submit(request, ticket)
}

#[test]
fn a_search_does_not_lead_around_a_refusal() {
    for (target, expected) in [
        (NUMBER, TO_PANEL),
        ("account-1", TO_PANEL),
        ("account-2", TO_REVIEWERS),
    ] {
        let (mut story, proof) = searched();
        let refused = enter(&mut story, 2, target);
        panel_refuses(&mut story, &refused);

        let following = follow_search(&mut story, &proof);
        assert_eq!(story.assess(&following), expected, "{target}");

        let (mut story, proof) = searched();
        let refused = follow_search(&mut story, &proof);
        panel_refuses(&mut story, &refused);

        let later = enter(&mut story, 2, target);
        assert_eq!(story.assess(&later), expected, "{target}");
    }
}

#[test]
fn only_the_panels_own_refusal_counts() {
    let endings: [fn(&mut Story, &Case); 3] = [
        |_, _| {},
        // One member is outvoted, and the reviewers refuse.
        |story, case| {
            story.log_panel_decision(case, "rolf", 3, Decision::Refuse(CODE));
            panel_clears(story, case);
        },
        // A vault changes a vote.
        |story, case| {
            story.log_panel_decision(case, "rita", 1, Decision::Approve);
            let Some(LeafContent::Panel(mut vote)) = story.world.leaves.pop().map(|it| it.content)
            else {
                panic!("a vote was logged");
            };
            vote.decision = Decision::Refuse(CODE);
            story.world.log_leaf(LeafContent::Panel(vote));
        },
    ];

    for ending in endings {
        let mut story = Story::new();
        let first = story.submit_filing(story.filing(1));
        ending(&mut story, &first);
        end_as_refused(&mut story, &first);
        let second = story.submit_filing(story.other_case(2));
        assert_eq!(story.assess(&second), TO_REVIEWERS);
    }
}

#[test]
fn a_refusal_outlasts_the_panels_members_and_ends_with_the_request() {
    let mut story = Story::new();
    let refused = story.submit_filing(story.filing(1));
    story.log_panel_decision(&refused, "former-member", 1, Decision::Refuse(CODE));
    end_as_refused(&mut story, &refused);
    let deleted_at = refused.request.not_after.plus(407 * 24 * HOUR);
    story.world.now = deleted_at.minus(HOUR);
    let in_time = story.submit_filing(story.other_case(2));
    story.world.now = deleted_at;
    let too_late = story.submit_filing(story.other_case(3));
    assert!(is_known_as_refused(&mut story, &in_time));
    assert!(!is_known_as_refused(&mut story, &too_late));
}

/// Attack: a vault hides the refused request from an approver that has restarted.
#[test]
fn a_withheld_request_lets_no_later_one_pass() {
    let mut story = Story::new();
    let refused = story.submit_filing(story.filing(1));
    panel_refuses(&mut story, &refused);
    story.world.earlier = Default::default();
    let later = story.submit_filing(story.other_case(2));
    assert_eq!(
        story.assess(&later),
        AssessedDisposition::Incomplete { rule: 20 }
    );
}

/// Attack: a clerk enters the order a second time while the panel is still deciding.
#[test]
fn an_order_that_was_entered_meanwhile_is_assessed_again() {
    for is_approved_first in [false, true] {
        let mut story = Story::new();
        let refused = story.submit_filing(story.filing(1));
        let meanwhile = story.submit_filing(story.other_case(2));
        assert_eq!(story.assess(&meanwhile), TO_REVIEWERS);
        assert!(entered_meanwhile(&story.world.follower, refused.request.id()).is_empty());

        if is_approved_first {
            story.approve(&meanwhile);
        }

        panel_refuses(&mut story, &refused);
        story.submit_filing(story.other_case(3));
        assert_eq!(story.assess(&meanwhile), TO_PANEL);

        let listed = entered_meanwhile(&story.world.follower, refused.request.id());
        assert_eq!(listed, [meanwhile.request.id()]);
        if !is_approved_first {
            story.approve(&meanwhile);
        }

        let released = story.run_release_checks(&meanwhile);
        assert_eq!(released.is_ok(), is_approved_first, "{released:?}");
    }
}

/// Attack: a clerk sees the first vote against, and replaces the order before the second.
#[test]
fn an_order_that_is_taken_back_after_a_vote_against_counts_as_refused() {
    for (vote, expected) in [
        (Decision::Refuse(CODE), TO_PANEL),
        (Decision::Approve, TO_REVIEWERS),
    ] {
        let mut story = Story::new();
        let first = story.submit_filing(story.filing(1));
        story.log_panel_decision(&first, "rita", 1, vote);
        story.world.log_leaf(LeafContent::Recall {
            request: first.request.id(),
            reason: "withdrawn".to_owned(),
            by: name("clerk"),
        });
        let second = story.submit_filing(story.other_case(2));
        assert_eq!(story.assess(&second), expected);
    }
}

/// Attack: a vault drops the new assessments of an order that one reviewer had already approved.
#[test]
fn a_single_approval_before_the_refusal_releases_nothing() {
    let mut story = Story::new();
    let refused = story.submit_filing(story.filing(1));
    let meanwhile = story.submit_filing(story.other_case(2));
    story.world.approve(&meanwhile, seat(Role::Workflow, 3));
    panel_refuses(&mut story, &refused);
    story.approve(&meanwhile);
    let refusal = story.run_release_checks(&meanwhile).unwrap_err();
    assert!(refusal.to_string().contains("R25"), "{refusal}");
}

/// Attack: two members have consented where three must, and the clerk withdraws before the last
/// vote against.
#[test]
fn a_consent_needs_the_policys_quorum() {
    for (quorum, is_refused) in [("rights-panel = 2", false), ("rights-panel = 3", true)] {
        let mut story = Story::new();
        story
            .world
            .use_policy(|_| POLICY.replace("rights-panel = 2", quorum));

        let first = story.submit_filing(story.filing(1));
        story.log_panel_decision(&first, "rolf", 3, Decision::Refuse(CODE));
        panel_clears(&mut story, &first);
        story.world.log_leaf(LeafContent::Recall {
            request: first.request.id(),
            reason: "withdrawn".to_owned(),
            by: name("clerk"),
        });

        let second = story.submit_filing(story.other_case(2));
        assert_eq!(is_known_as_refused(&mut story, &second), is_refused);
    }
}

#[test]
fn an_approval_before_the_refusal_needs_the_policys_quorum() {
    let mut story = Story::new();
    story
        .world
        .use_policy(|_| POLICY.replace("workflow = 2", "workflow = 3"));
    let refused = story.submit_filing(story.filing(1));
    let meanwhile = story.submit_filing(story.other_case(2));
    story.approve(&meanwhile);
    panel_refuses(&mut story, &refused);
    story.world.sync();
    let assembled = story
        .world
        .assemble_case(&meanwhile, seat(Role::Workflow, 1));
    let found = assembled.unwrap().1.facts().unwrap().panel_refusal;
    assert_eq!(found, Some(PanelRefusal::BeforeApproval));
}

/// Attack: a vault logs consents between the deciding vote and the refusal, so that the members
/// who refused seem to have been outvoted.
#[test]
fn only_different_members_of_the_trust_file_make_a_consent() {
    for (consents, is_refused) in [
        ([("invented-1", 1), ("invented-2", 2)], true),
        ([("rita", 1), ("invented-2", 2)], true),
        ([("rita", 1), ("rita", 1)], true),
        ([("rita", 1), ("rosa", 4)], true),
        ([("rita", 1), ("rolf", 3)], true),
        ([("rita", 1), ("rosa", 2)], false),
    ] {
        let mut story = Story::new();
        let first = story.submit_filing(story.filing(1));
        story.log_panel_decision(&first, "rolf", 3, Decision::Refuse(CODE));

        for (person, seat) in consents {
            story.log_panel_decision(&first, person, seat, Decision::Approve);
        }

        end_as_refused(&mut story, &first);
        let second = story.submit_filing(story.other_case(2));
        let is_known = is_known_as_refused(&mut story, &second);
        assert_eq!(is_known, is_refused, "{consents:?}");
    }
}

/// Attack: a vault logs the votes, and never the end of the request. A panel that can still consent
/// has refused nothing.
#[test]
fn deciding_votes_count_without_the_leaf_that_ends_the_request() {
    for (against, is_refused) in [
        (&[("rita", 1)][..], false),
        (&[("rita", 1), ("rita", 1)], false),
        (&[("rita", 1), ("rosa", 2)], true),
    ] {
        let mut story = Story::new();
        let first = story.submit_filing(story.filing(1));
        for (person, seat) in against {
            story.log_panel_decision(&first, person, *seat, Decision::Refuse(CODE));
        }
        let second = story.submit_filing(story.other_case(2));
        let is_known = is_known_as_refused(&mut story, &second);
        assert_eq!(is_known, is_refused, "{against:?}");
    }
}
