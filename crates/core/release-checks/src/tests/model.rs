//! Checks the release protocol by searching every run of a model with a lying leader and lying
//! members (docs/explanation/threat-model.md, "The checked model").
//!
//! [`protocol`] has the leader's steps and the properties. [`member`] drives the real
//! `ReleaseState`, the real checks and the real log follower of one honest member. All honest
//! members run the same code, so the observed one stands for each of them.

mod member;
mod protocol;

use bailiwick_testkit::search::{Counterexample, explore};

use protocol::{Bug, FalseApproval, Leader, OwnApproval, Protocol, Setup, Step, Violation};

type Outcome = Result<usize, Counterexample<Step, Violation>>;

/// Searches all runs of a model, and returns the outcome with the model.
fn explore_model(
    members: u8,
    liars: [u8; 2],
    leader: Leader,
    bug: Option<Bug>,
) -> (Outcome, Protocol) {
    let (mut protocol, initial) = Protocol::new(Setup {
        members,
        liars,
        leader,
        bug,
        is_empty: false,
        has_order: false,
    });
    (explore(&mut protocol, initial), protocol)
}

/// Returns the shortest run in which a planted bug shows, in committees of 2 of 3 with one liar
/// each.
fn counterexample_for(bug: Bug) -> Counterexample<Step, Violation> {
    let (outcome, _) = explore_model(3, [1, 1], Leader::OneHistory, Some(bug));
    outcome.expect_err("the model finds the planted bug")
}

fn assert_no_fork(members: u8, liars: [u8; 2]) {
    let (outcome, protocol) = explore_model(members, liars, Leader::TwoHistories, None);
    outcome.unwrap();
    assert!(!protocol.released_under.is_empty(), "some run releases");
}

/// One whole committee lies, and so do `t - 1` members of the other.
#[test]
fn no_run_releases_without_approvals_a_cosigned_leaf_or_after_a_stop() {
    for (members, liars) in [(3, [1, 3]), (4, [2, 4]), (6, [3, 6])] {
        let (outcome, protocol) = explore_model(members, liars, Leader::OneHistory, None);
        let states = outcome.unwrap();
        assert!(states > 100, "{states} states were searched");
        assert_eq!(
            Vec::from_iter(protocol.released_under),
            [OwnApproval::ByPasskey, OwnApproval::GivenAgain],
            "some runs release, also after a take-back"
        );
    }
}

#[test]
fn no_run_releases_an_empty_request() {
    let (mut protocol, initial) = Protocol::new(Setup {
        members: 3,
        liars: [1, 3],
        leader: Leader::OneHistory,
        bug: None,
        is_empty: true,
        has_order: false,
    });
    let states = explore(&mut protocol, initial).unwrap();
    assert!(states > 20, "{states} states were searched");
}

#[test]
fn a_quorum_of_liars_in_both_committees_opens_without_approvals() {
    let (outcome, _) = explore_model(3, [2, 2], Leader::OneHistory, None);
    assert_eq!(outcome.unwrap_err().violation, Violation::NotApproved);
}

#[test]
fn one_liar_in_each_committee_forks_two_of_three() {
    let (outcome, _) = explore_model(3, [1, 1], Leader::TwoHistories, None);
    let run = outcome.unwrap_err();
    assert_eq!(run.violation, Violation::RecalledInAnotherHistory);
    assert!(run.steps.contains(&Step::Fork([1, 1])), "{run:?}");
    // One committee without a liar prevents it.
    assert_no_fork(3, [0, 3]);
}

#[test]
fn one_liar_in_each_committee_does_not_fork_three_of_four() {
    assert_no_fork(4, [1, 1]);
    assert_no_fork(4, [1, 4]);
    let (outcome, _) = explore_model(4, [2, 2], Leader::TwoHistories, None);
    let violation = outcome.unwrap_err().violation;
    assert_eq!(violation, Violation::RecalledInAnotherHistory);
}

#[test]
fn one_liar_in_each_committee_does_not_fork_four_of_six() {
    assert_no_fork(6, [1, 1]);
    assert_no_fork(6, [1, 6]);
    let (outcome, _) = explore_model(6, [2, 2], Leader::TwoHistories, None);
    let violation = outcome.unwrap_err().violation;
    assert_eq!(violation, Violation::RecalledInAnotherHistory);
}

#[test]
fn planted_counting_of_an_approval_for_another_selection_is_found() {
    let run = counterexample_for(Bug::Counts(FalseApproval::OtherSelection));
    assert_eq!(run.violation, Violation::NotApproved);
}

#[test]
fn planted_counting_of_one_person_twice_is_found() {
    let run = counterexample_for(Bug::Counts(FalseApproval::SamePerson));
    assert_eq!(run.violation, Violation::NotApproved);
}

#[test]
fn planted_release_without_cosignatures_is_found() {
    let run = counterexample_for(Bug::SkipsCosignatures);
    assert_eq!(run.violation, Violation::NotCosigned);
}

#[test]
fn planted_resending_without_a_look_at_the_log_is_found() {
    let run = counterexample_for(Bug::ResendsUnchecked);
    assert_eq!(run.violation, Violation::AfterStop);
    assert!(run.steps.contains(&Step::NewLeader), "{run:?}");
}

#[test]
fn planted_ignoring_of_a_take_back_is_found() {
    let run = counterexample_for(Bug::IgnoresTakeBack);
    assert_eq!(run.violation, Violation::AfterStop);
    assert!(run.steps.contains(&Step::TakeBack), "{run:?}");
}

#[test]
fn planted_forgetting_of_the_cosigned_history_is_found() {
    let (outcome, _) = explore_model(4, [1, 1], Leader::TwoHistories, Some(Bug::ForgetsHistory));
    let violation = outcome.unwrap_err().violation;
    assert_eq!(violation, Violation::RecalledInAnotherHistory);
}

#[test]
fn no_run_releases_after_an_ending_even_if_that_is_revoked() {
    let explore_with = |bug| {
        let (mut protocol, initial) = Protocol::new(Setup {
            members: 3,
            liars: [1, 3],
            leader: Leader::OneHistory,
            bug,
            is_empty: false,
            has_order: true,
        });
        (explore(&mut protocol, initial), protocol)
    };

    let (outcome, protocol) = explore_with(None);
    outcome.unwrap();
    assert!(!protocol.released_under.is_empty(), "some run releases");

    let (outcome, _) = explore_with(Some(Bug::IgnoresEnding));
    assert_eq!(outcome.unwrap_err().violation, Violation::AfterStop);
}
