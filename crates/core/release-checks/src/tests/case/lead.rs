//! Tests that approvers send an order's lead to the rights panel if another policy demands that.

use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_policy::{IntakeFindings, Policy};

use super::super::world::Case;
use super::story::{POLICY, Story};
use crate::trust::PolicyCopies;

/// Gives the approvers a German policy that calls fraud a speech offence, and answers `forum`.
fn story_with_german_copy(forum: &str) -> Story {
    let french = POLICY.replace("reach = [\"FR\"]", "reach = [\"DE\", \"FR\"]");
    let german = french
        .replace("jurisdiction = \"FR\"", "jurisdiction = \"DE\"")
        .replace("forums = [\"FR\"]", &format!("forums = [\"{forum}\"]"))
        .replace("speech_offences = [", "speech_offences = [\"fraud\", ");
    let mut story = Story::new();
    let world = &mut story.world;
    world.use_policy(|_| french.clone());
    let [french, german] = [french, german].map(|text| Policy::parse(&text).unwrap());
    let mut pin = world.trust.policies[0].clone();
    (pin.jurisdiction, pin.digest) = (german.jurisdiction(), german.digest());
    world.trust.policies.push(pin);
    world.policies = PolicyCopies::new(&world.trust, vec![french, german]).unwrap();
    story
}

fn assert_needs_panel(story: &mut Story, case: &Case) {
    let to_panel = AssessedDisposition::Escalate { rule: 12 };
    assert_eq!(story.assess(case), to_panel);
    story.approve(case);
    assert!(story.run_release_checks(case).is_err());
    story.log_panel_decision(case, "rita", 1, Decision::Approve);
    story.log_panel_decision(case, "rosa", 2, Decision::Approve);
    assert_eq!(story.assess(case), AssessedDisposition::Review);
}

#[test]
fn approvers_obey_intakes_demand_for_the_panel() {
    let mut story = Story::new();
    let (mut request, ticket) = story.seal(story.filing(1));
    let mut document = story.world.documents[&request.documents].clone();
    let order = document.case.as_mut().unwrap();
    let mut findings = IntakeFindings::from_bytes(&order.findings).unwrap();
    findings.needs_panel_elsewhere = true;
    order.findings = findings.to_bytes();
    request.documents = document.digest();
    story.world.documents.insert(request.documents, document);
    let case = story.submit(request, ticket);
    assert_needs_panel(&mut story, &case);
}

#[test]
fn approvers_demand_the_panel_by_their_own_copies_if_intake_does_not() {
    let mut story = story_with_german_copy("FR");
    let case = story.submit_filing(story.filing(1));
    assert_needs_panel(&mut story, &case);

    // Germany does not accept French orders here, so its policy plays no part.
    let mut story = story_with_german_copy("DE");
    let case = story.submit_filing(story.filing(1));
    assert_eq!(story.assess(&case), AssessedDisposition::Review);
}
