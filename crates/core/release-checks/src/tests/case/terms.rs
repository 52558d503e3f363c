//! Tests the terms that an approver signs with its assessment.

use super::*;

fn judge(story: &mut Story, filing: story::Filing) -> Judgement {
    let case = story.submit_filing(filing);
    story.world.sync();
    let seat = seat(Role::Workflow, 1);
    let (_, known) = story.world.assemble_case(&case, seat).unwrap();

    let sources = story.world.case_sources();
    Judgement::evaluate(&known, &case.request, &sources, story.world.now).unwrap()
}

#[test]
fn the_terms_have_the_quorum_of_the_rights_panel() {
    let mut story = Story::new();
    let filing = story.filing(1);
    assert_eq!(judge(&mut story, filing).terms().panel, 2);
}

#[test]
fn an_order_stays_secret_although_the_policy_has_no_terms_for_its_instrument() {
    let mut story = Story::new();
    story
        .world
        .use_policy(|_| POLICY.replace("instruments.requisition", "instruments.summons"));

    let until = Timestamp::parse_rfc3339("2026-12-01T00:00:00Z").unwrap();
    let secret = format!("\"gag_until\": \"{until}\", \"issued_at\"");
    let mut filing = story.filing(1);
    filing.order = filing.order.replace("\"issued_at\"", &secret);
    assert_eq!(judge(&mut story, filing).notice().secret_until, until);
}
