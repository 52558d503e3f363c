//! Tests that approvers judge another state's European order by their own files, whatever the clerk
//! has entered.

use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_policy::european::PRODUCTION_ORDER;
use bailiwick_policy::{Policy, Register};
use bailiwick_types::Jurisdiction;

use super::super::world::{Case, france};
use super::story::{Story, register};
use crate::trust::{PolicyCopies, TrustFile};

const EUROPE: &str = include_str!("../../../../../../config/policies/Europe.toml");

fn netherlands() -> Jurisdiction {
    "NL".parse().unwrap()
}

/// Starts a story under `policy`, in which the registered authorities are Dutch.
fn story_under(policy: &str) -> Story {
    let mut story = Story::new();
    story.world.use_policy(|_| policy.to_owned());
    let dutch = register().replace("forum = \"FR\"", "forum = \"NL\"");
    story.world.register = Register::parse(&dutch).unwrap();
    story
}

/// Gives the approvers a Dutch policy, which is the sample with `from` replaced by `to`.
fn add_dutch_policy(story: &mut Story, from: &str, to: &str) -> Policy {
    let text = EUROPE
        .replace("jurisdiction = \"FR\"", "jurisdiction = \"NL\"")
        .replace(from, to);
    let dutch = Policy::parse(&text).unwrap();
    let world = &mut story.world;
    let mut pin = world.trust.policies[0].clone();
    (pin.jurisdiction, pin.digest) = (netherlands(), dutch.digest());
    world.trust.policies.push(pin);

    let french = world.policies.get(france()).unwrap().clone();
    world.policies = PolicyCopies::new(&world.trust, vec![french, dutch.clone()]).unwrap();
    dutch
}

/// Enters a Dutch order. Its request names the policy `dutch`, or else the French one twice.
fn enter(story: &mut Story, instrument: &'static str, dutch: Option<&Policy>) -> Case {
    let mut filing = story.filing(1);
    filing.instrument = instrument;
    filing.order = filing.order.replace("\"FR\"", "\"NL\"");
    if instrument == PRODUCTION_ORDER {
        let basis = "Regulation (EU) 2023/1543";
        filing.order = filing
            .order
            .replace("requisition", instrument)
            .replace("CPP 60-1", basis);
        filing.request.legal_basis = basis.to_owned();
    }

    filing.request.forum = netherlands();
    filing.request.forum_policy = dutch.map_or(filing.request.custody_policy, Policy::digest);
    story.submit_filing(filing)
}

/// Asserts that an approver refuses for `reason`, although both committees have approved.
#[track_caller]
fn assert_refused(story: &mut Story, case: &Case, reason: &str) {
    story.approve(case);
    let refusal = story.run_release_checks(case).unwrap_err().to_string();
    assert!(refusal.contains(reason), "{refusal}");
}

#[test]
fn a_european_order_needs_no_policy_of_its_state() {
    let mut story = story_under(EUROPE);
    let case = enter(&mut story, PRODUCTION_ORDER, None);
    assert_eq!(story.assess(&case), AssessedDisposition::Review);
    story.approve(&case);
    story.run_release_checks(&case).unwrap();
}

#[test]
fn a_national_order_of_that_state_is_refused() {
    let mut story = story_under(EUROPE);
    let case = enter(&mut story, "requisition", None);
    assert_refused(&mut story, &case, "R18");

    let mut story = story_under(&EUROPE.replace("forums = [", "forums = [\"NL\", "));
    let case = enter(&mut story, "requisition", None);
    assert_refused(&mut story, &case, "no copy of the policy of NL");
}

#[test]
fn an_order_must_pass_its_states_own_policy_too() {
    let (usual, strict) = ("max_window_minutes = 60\n", "max_window_minutes = 10\n");
    let mut story = story_under(EUROPE);
    let dutch = add_dutch_policy(&mut story, usual, usual);
    let case = enter(&mut story, PRODUCTION_ORDER, Some(&dutch));
    story.approve(&case);
    story.run_release_checks(&case).unwrap();

    let mut story = story_under(EUROPE);
    let dutch = add_dutch_policy(&mut story, usual, strict);
    let case = enter(&mut story, PRODUCTION_ORDER, Some(&dutch));
    assert_refused(&mut story, &case, "the policy of NL does not allow it: R15");

    // A lenient policy of the issuing state does not replace the French terms.
    let mut story = story_under(&EUROPE.replace(usual, strict));
    let dutch = add_dutch_policy(&mut story, usual, usual);
    let case = enter(&mut story, PRODUCTION_ORDER, Some(&dutch));
    assert_refused(&mut story, &case, "the policy of FR does not allow it: R15");
}

#[test]
fn a_clerk_cannot_leave_out_the_states_own_policy() {
    let mut story = story_under(EUROPE);
    add_dutch_policy(&mut story, "version = 1", "version = 2");
    let case = enter(&mut story, PRODUCTION_ORDER, None);
    assert_refused(&mut story, &case, "R28");
}

#[test]
fn a_trust_file_cannot_leave_out_the_policy_of_a_state_that_it_serves() {
    let mut story = story_under(EUROPE);
    let world = &mut story.world;
    let both = world.trust_text.clone() + &world.trust_text.replace("\"FR\"", "\"NL\"");
    let file = TrustFile::parse(&both).unwrap();
    let mut trust = file.jurisdiction(france()).unwrap().clone();
    trust.policies.clone_from(&world.trust.policies);
    world.policies = PolicyCopies::new(&trust, vec![Policy::parse(EUROPE).unwrap()]).unwrap();

    let case = enter(&mut story, PRODUCTION_ORDER, None);
    assert_refused(&mut story, &case, "no copy of the policy of NL");
}
