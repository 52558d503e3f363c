//! Tests how approvers verify and count emergencies, and wait for their validation.

use std::assert_matches;

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::OrderValidation;
use bailiwick_policy::Register;
use bailiwick_policy::register::contact_digest;
use bailiwick_types::{Digest, Role, SelectionId, Timestamp};

use super::super::world::{Case, NOON, name, seat, signing_key};
use super::story::{CONTACT, HOUR, Story, register};
use super::{FORGED, refusing_disposition};
use crate::earlier_requests::EarlierRequests;
use crate::refusal::ReleaseRefusal;

/// Attack: a forged emergency order is sent from a hacked mailbox. Without a registered officer's
/// key, it is refused before review. With a stolen key, it waits until a caseworker calls the
/// authority's registered number.
#[test]
fn a_forged_emergency_is_refused() {
    let called = |contact: &str, confirmed| Stated::CalledBack {
        contact: contact_digest(contact),
        confirmed,
    };
    let mut story = Story::new();
    let mut filing = story.emergency_filing();
    filing.key = signing_key("mailbox");

    let case = story.submit_filing(filing);
    assert_eq!(story.assess(&case), refusing_disposition(2, FORGED));

    let waiting = AssessedDisposition::Incomplete { rule: 21 };
    let mut story = Story::new();
    let filing = story.emergency_filing();
    let case = story.submit_filing(filing);
    assert_eq!(story.assess(&case), waiting);

    // A call-back does not count if the trust file does not list the caller, or allows them only
    // other statements.
    story.log_statement(&case, "mallory", called(CONTACT, true));
    story.log_statement(&case, "vera", called(CONTACT, true));
    assert_eq!(story.assess(&case), waiting);

    // A call to a number from the order itself does not count. The real authority then denies the
    // order.
    story.log_statement(&case, "otto", called("+33 6 66 66 66 66", true));
    assert_eq!(story.assess(&case), waiting);

    story.log_statement(&case, "otto", called(CONTACT, false));
    assert_eq!(story.assess(&case), refusing_disposition(21, FORGED));

    // An officer's first order goes to the rights panel if it is an emergency, even after it was
    // confirmed.
    story.log_statement(&case, "otto", called(CONTACT, true));
    assert_eq!(
        story.assess(&case),
        AssessedDisposition::Escalate { rule: 21 }
    );

    story.approve(&case);
    assert_matches!(
        story.run_release_checks(&case),
        Err(ReleaseRefusal::Policy(_))
    );

    story.log_panel_decision(&case, "rita", 1, Decision::Approve);

    // The same person cannot clear it a second time from another person's seat.
    story.log_panel_decision(&case, "rita", 2, Decision::Approve);
    assert_matches!(
        story.run_release_checks(&case),
        Err(ReleaseRefusal::Policy(_))
    );

    // A decision about a different selection does not count.
    let other = SelectionId([9; 32]);
    story.panel_about(&case, other, "rosa", 2, Decision::Approve);
    assert_matches!(
        story.run_release_checks(&case),
        Err(ReleaseRefusal::Policy(_))
    );

    story.log_panel_decision(&case, "rosa", 2, Decision::Approve);
    story.run_release_checks(&case).unwrap();
}

/// An emergency order counts once against its officer's daily limit, even if a clerk enters it
/// again, the officer signs it again, or it is corrected before any release. An order with a
/// different scope counts separately.
#[test]
fn an_emergency_counts_once() {
    let mut story = Story::new();
    let urgent = |story: &Story, salt: u8, case: u8, wording: &str| {
        let mut filing = story.emergency_filing();
        let reference = format!("2026/{case}");
        filing.order = filing.order.replace("2026/1", &reference);
        filing.order = filing.order.replace("a child is missing", wording);
        filing.request = story.filing(salt).request;
        filing.request.reference = reference;
        filing
    };

    let claimed = |story: &mut Story, case: &Case| {
        story.world.sync();
        let (_, known_case) = story
            .world
            .assemble_case(case, seat(Role::Workflow, 1))
            .unwrap();
        let officer = known_case.facts().unwrap().officer.clone();
        officer.unwrap().emergencies_today
    };

    for (salt, wording) in [
        (1, "a child is missing"),
        (2, "a child is missing"),
        (3, "a girl"),
    ] {
        let filing = urgent(&story, salt, 1, wording);
        story.submit_filing(filing);
    }

    let filing = urgent(&story, 4, 2, "a man is missing");
    let first = story.submit_filing(filing);
    assert_eq!(claimed(&mut story, &first), 1);

    let mut filing = urgent(&story, 5, 2, "a man of eighty is missing");
    filing.request.generation = 2;
    let mut narrower = urgent(&story, 6, 9, "a boat is missing");
    narrower.request.scope[0].to.0 -= 10;

    let other = story.submit_filing(narrower);
    assert_eq!(claimed(&mut story, &other), 2);
    story.world.log_leaf(LeafContent::Recall {
        request: first.request.id(),
        reason: "superseded".to_owned(),
        by: name("clerk"),
    });
    filing.request.scope[0].to.0 -= 10;

    let corrected = story.submit_filing(filing);
    assert_eq!(claimed(&mut story, &corrected), 2, "cases 1 and 9");
    let filing = urgent(&story, 7, 8, "a bus is missing");
    let last = story.submit_filing(filing);
    assert_eq!(claimed(&mut story, &last), 3, "cases 1, 2 and 9");
}

/// Attack: for each of an officer's emergency orders, a clerk also enters a part that they all
/// share, so that an approver would count them as a single order.
#[test]
fn emergencies_that_share_a_part_count_separately() {
    let story = Story::new();
    let request = |salt: u8, shorter: u32| {
        let mut request = story.filing(salt).request;
        request.scope[0].to.0 -= shorter;
        request
    };

    let mut earlier = EarlierRequests::default();
    let mut orders = Vec::new();
    for number in 1..=3 {
        let common = request(2 * number, 0);
        let own_request = request(2 * number + 1, number.into());
        for entered in [common, own_request] {
            earlier.add(&entered);
            orders.push((Digest([number; 32]), entered.id()));
        }
    }

    let follower = story.world.case_sources().follower;
    for own_request in [request(8, 8), request(9, 0)] {
        assert_eq!(earlier.count_claims(follower, &orders, &own_request), 3);
        orders.reverse();
    }
}

/// An emergency order that needs a later validation can proceed only until its deadline, unless a
/// competent authority validates it.
#[test]
fn a_police_emergency_is_validated_in_time_or_not_released() {
    let police = |story: &mut Story| {
        let text = register().replace("\"investigating-judge\"", "\"police\"");
        story.world.register = Register::parse(&text).unwrap();
        let mut filing = story.emergency_filing();
        filing.request.not_after = NOON.plus(80 * HOUR);
        filing.order = filing.order.replace("investigating-judge", "police");

        let case = story.submit_filing(filing);
        let contact = contact_digest(CONTACT);
        let confirmed = true;
        story.log_statement(&case, "otto", Stated::CalledBack { contact, confirmed });
        story.log_panel_decision(&case, "rita", 1, Decision::Approve);
        story.log_panel_decision(&case, "rosa", 2, Decision::Approve);
        case
    };

    let mut story = Story::new();
    let case = police(&mut story);
    assert_eq!(story.assess(&case), AssessedDisposition::Review);

    story.world.now = NOON.plus(49 * HOUR);
    let invalid = RefusalCode::InvalidIssuingAuthority;
    assert_eq!(story.assess(&case), refusing_disposition(22, invalid));

    let ticket = story.world.documents[&case.request.documents].case.clone();
    let order = ticket.unwrap().ticket.order;
    let signed = |authority: &str, key: &str, at: Timestamp| {
        let validation = OrderValidation::sign(name(authority), order, at, &signing_key(key));
        Stated::Validated(Box::new(validation))
    };

    // Neither a validation with an unregistered key nor one by the police themselves counts.
    story.log_statement(&case, "otto", signed("parquet-paris", "mailbox", NOON));
    story.log_statement(
        &case,
        "otto",
        signed("tribunal-paris", "officer-martin", NOON),
    );
    assert_eq!(story.assess(&case), refusing_disposition(22, invalid));

    let mut story = Story::new();
    let case = police(&mut story);

    // An earlier validation by the police does not hide a later one that counts.
    for (authority, officer) in [
        ("tribunal-paris", "officer-martin"),
        ("parquet-paris", "officer-petit"),
    ] {
        story.log_statement(&case, "otto", signed(authority, officer, NOON));
    }

    story.world.now = NOON.plus(49 * HOUR);
    assert_eq!(story.assess(&case), AssessedDisposition::Review);

    // Another state's prosecutor cannot validate the order.
    let register = register().replace("\"investigating-judge\"", "\"police\"");
    let home = "\"parquet-paris\"\nforum = \"FR\"";
    let abroad = home.replace("FR", "DE");
    assert!(register.contains(home));

    story.world.register = Register::parse(&register.replace(home, &abroad)).unwrap();
    assert_eq!(story.assess(&case), refusing_disposition(22, invalid));
}

/// A judge's emergency order needs no validation, so the end of the time to validate it must not
/// make the approver's checks outdated.
#[test]
fn a_judges_emergency_is_released_at_the_moment_when_validation_would_be_due() {
    let mut story = Story::new();
    let mut filing = story.emergency_filing();
    filing.request.not_after = NOON.plus(5 * 24 * HOUR);
    let case = story.submit_filing(filing);

    let contact = contact_digest(CONTACT);
    let confirmed = true;
    story.log_statement(&case, "otto", Stated::CalledBack { contact, confirmed });
    story.log_panel_decision(&case, "rita", 1, Decision::Approve);
    story.log_panel_decision(&case, "rosa", 2, Decision::Approve);
    story.approve(&case);

    let world = &mut story.world;
    world.sync();
    let (_, known_case) = world.assemble_case(&case, seat(Role::Workflow, 1)).unwrap();
    world.now = known_case.facts().unwrap().validate_by.unwrap();
    assert_eq!(story.run_release_checks(&case), Ok(()));
}
