//! Tests that an order for the last address opens each account's newest minute, and no other.
//!
//! Account 1 has addresses 60 and 55 minutes before noon.

use std::assert_matches;

use bailiwick_envelope::Signature;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::extensions::RequestProperties;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::retraction::RetractionPhase;
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::{Outcome, Reason, RuleId};
use bailiwick_threshold::pseudonym;
use bailiwick_types::{Category, Minute, Role, Timestamp};

use super::super::world::{Case, NOON, SecondVoter, name, pseudonym_key, seat};
use super::story::{Filing, HOUR, ORDER, POLICY, Story};
use crate::assess::evaluate_case;
use crate::case::CaseRefusal;
use crate::case::last_address::LastAddresses;
use crate::checks::{ConfirmationRefusal, LabelRefusal};
use crate::earlier_requests::EarlierRequests;
use crate::refusal::ReleaseRefusal;
use crate::subjects::SubjectRefusal;

fn before_noon(minutes: u32) -> Minute {
    Minute(NOON.minute().0 - minutes)
}

/// Returns an order that was issued `issued` minutes before noon, with a request whose window
/// begins `from` minutes before noon and ends at the cut-off. `salt` makes the request unique.
fn filing(story: &Story, salt: u8, issued: u32, from: u32) -> Filing {
    let mut filing = story.filing(salt);
    let (head, _) = ORDER.split_once("\"scope\"").unwrap();
    let head = head.replace("2026-11-24T08:00:00Z", &before_noon(issued).to_string());
    let scope = r#"{"subjects": ["account-1"], "kinds": ["ip"], "purpose": "identify", "last_address": true}"#;
    filing.order = format!("{head}\"scope\": {scope}}}");
    filing.signed_at = story.world.now;
    let line = &mut filing.request.scope[0];
    line.categories = vec![Category::Ip];
    (line.from, line.to) = (before_noon(from), Minute(before_noon(issued).0 + 1));
    let mut properties = RequestProperties::under_keys(1);
    properties.is_for_last_address = true;
    properties.bind(&mut filing.request, [salt; 32]).unwrap();
    filing
}

fn enter(story: &mut Story, salt: u8, issued: u32, from: u32) -> Case {
    let filing = filing(story, salt, issued, from);
    story.submit_filing(filing)
}

fn log_recall(story: &mut Story, case: &Case) {
    story.world.log_leaf(LeafContent::Recall {
        request: case.request.id(),
        reason: "corrected".to_owned(),
        by: name("clerk"),
    });
}

fn log_release(story: &mut Story, case: &Case) {
    let seat = seat(Role::Workflow, 2);
    story.world.log_leaf(LeafContent::Release(ReleaseIntent {
        request: case.request.id(),
        selection: case.selection.id(),
        role: seat.role,
        slot: seat.slot,
        count: case.selection.count,
        recipient: case.request.recipient.key.recipient_hash(),
        signature: Signature([0; 64]),
    }));
}

/// The register lets the authority order no traffic data, and the window is a month long.
#[test]
fn the_newest_minute_is_released_as_identification_however_old_it_is() {
    let mut story = Story::new();
    let month = 30 * 24 * 60;
    story.world.write(&[(1, 1, before_noon(month).0); 2]);
    let case = enter(&mut story, 1, 61, month);
    assert_eq!(case.selection.count, 2);
    assert_eq!(story.assess(&case), AssessedDisposition::Review);
    story.approve(&case);
    story.run_release_checks(&case).unwrap();
}

#[test]
fn a_policy_decides_whether_it_is_identification_or_allowed_at_all() {
    for (setting, refusing_rule) in [("last_address = \"traffic\"", 5), ("", 17)] {
        let mut story = Story::new();
        let policy = POLICY.replace("last_address = \"identification\"", setting);
        story.world.use_policy(|_| policy.clone());

        let mut register = super::story::register();
        if setting.is_empty() {
            register = register.replace("\"identification\"", "\"identification\", \"traffic\"");
        }

        story.world.register = bailiwick_policy::Register::parse(&register).unwrap();
        let case = enter(&mut story, 1, 10, 55);
        let findings = findings(&mut story, &case);
        let fails = |(rule, outcome): &(RuleId, Outcome)| {
            *rule as u8 == refusing_rule && matches!(outcome, Outcome::Fail { .. })
        };
        assert!(findings.iter().any(fails), "{setting}: {findings:?}");
    }
}

/// A later record moves the start of the window, so the objected one is not covered.
#[test]
fn an_objection_holds_although_the_last_address_has_another_window() {
    let mut story = Story::new();
    let first = enter(&mut story, 1, 10, 55);
    story.log_statement(&first, "otto", Stated::EnforcingObjected);
    log_recall(&mut story, &first);

    let again = enter(&mut story, 2, 10, 50);
    let is_ended = |(_, outcome): &(RuleId, Outcome)| matches!(outcome, Outcome::Fail { reason, .. } if *reason == Reason::OrderEnded);
    assert!(findings(&mut story, &again).iter().any(is_ended));
}

pub(super) fn findings(story: &mut Story, case: &Case) -> Vec<(RuleId, Outcome)> {
    story.world.sync();
    let (_, known) = story
        .world
        .assemble_case(case, seat(Role::Workflow, 1))
        .unwrap();
    let sources = story.world.case_sources();
    let evaluations = evaluate_case(&known, &case.request, &sources, story.world.now).unwrap();
    evaluations[0]
        .1
        .findings()
        .iter()
        .map(|(rule, finding)| (*rule, finding.outcome.clone()))
        .collect()
}

/// Attack: a clerk begins the window earlier, and the vaults select all of it or hide its later
/// minute.
#[test]
fn an_earlier_minute_is_released_neither_with_the_last_nor_in_its_place() {
    let mut story = Story::new();
    let both = enter(&mut story, 1, 10, 60);
    assert_eq!(both.selection.count, 2);

    story.approve(&both);
    let refusal = story.run_release_checks(&both).unwrap_err();
    assert_eq!(
        refusal,
        ReleaseRefusal::Labels(LabelRefusal::OutOfScope { index: 1 })
    );

    let mut story = Story::new();
    story.world.now = NOON.plus(HOUR);
    let filing = filing(&story, 1, 10, 60);
    let (request, ticket) = story.seal(filing);
    let hiding = story.world.case_selecting(&request, |label| {
        request.covers(label) && label.minute == before_noon(60)
    });
    story.submit_selection(&hiding, ticket);
    story.approve(&hiding);

    let mut honest = story.world.find(&request);
    story.world.second_voter = SecondVoter::Outvoted(honest.selection.id());
    story.world.second_vault_page = Some(honest.pages.remove(0));

    let refusal = story.run_release_checks(&hiding).unwrap_err();
    assert_matches!(
        refusal,
        ReleaseRefusal::Confirmation(ConfirmationRefusal::Omitted { .. }),
        "{refusal}"
    );
}

/// Attack: a clerk moves the cut-off, or enters the order as one for a period, or the reverse.
#[test]
fn a_request_has_the_cutoff_and_the_kind_of_its_order() {
    let refusal = |change: fn(&mut Filing)| {
        let mut story = Story::new();
        let mut filing = filing(&story, 1, 10, 60);
        change(&mut filing);
        let case = story.submit_filing(filing);
        story.case_refusal(&case)
    };

    let moved = CaseRefusal::Differs("cut-off");
    assert_eq!(
        refusal(|filing| filing.request.scope[0].to = before_noon(56)),
        moved
    );
    assert_eq!(
        refusal(|filing| filing.request.scope[0].to = before_noon(8)),
        moved
    );

    let for_period = refusal(|filing| filing.order = ORDER.to_owned());
    assert_eq!(for_period, CaseRefusal::Differs("scope.last_address"));
    let unmarked = refusal(|filing| {
        filing.request.salt = [1; 32];
        filing.request.scope[0].from = before_noon(10);
    });
    assert_eq!(unmarked, CaseRefusal::Differs("scope.last_address"));
}

#[test]
fn an_order_with_only_a_date_ends_at_its_first_entry() {
    let mut story = Story::new();
    let enter = |story: &mut Story, salt, to: Timestamp| {
        let mut filing = filing(story, salt, 12 * 60, 55);
        let day_end = r#"true, "day_end": "2026-11-25T00:00:00Z"}"#;
        filing.order = filing.order.replace("true}", day_end);
        filing.request.scope[0].to = to.minute();

        let case = story.submit_filing(filing);
        story.world.sync();
        story
            .world
            .assemble_case(&case, seat(Role::Workflow, 1))
            .err()
    };

    let moved = Some(ReleaseRefusal::Case(CaseRefusal::Differs("cut-off")));
    assert_eq!(enter(&mut story, 1, NOON), None);
    assert_eq!(enter(&mut story, 2, NOON.minus(HOUR / 2)), moved);

    story.world.now = NOON.plus(2 * HOUR);
    assert_eq!(enter(&mut story, 3, NOON.plus(2 * HOUR)), moved);
    assert_eq!(enter(&mut story, 4, NOON), None);
}

/// Attack: a clerk types the order again with another time, or corrects it, to walk back through
/// the account's logins.
#[test]
fn one_order_never_opens_a_second_minute() {
    let mut story = Story::new();
    let first = enter(&mut story, 1, 10, 55);
    let while_open = enter(&mut story, 2, 57, 60);
    assert_eq!(story.case_refusal(&while_open), CaseRefusal::SecondMinute);

    log_recall(&mut story, &while_open);
    log_release(&mut story, &first);
    log_recall(&mut story, &first);

    let corrected = enter(&mut story, 3, 57, 60);
    assert_eq!(story.case_refusal(&corrected), CaseRefusal::SecondMinute);

    // A retraction changes nothing about that.
    super::repetitions::log_steps(&mut story, 1, &[RetractionPhase::InEffect]);
    let repeated = enter(&mut story, 4, 57, 60);
    assert_eq!(story.case_refusal(&repeated), CaseRefusal::SecondMinute);

    // Without the earlier requests, the approver cannot tell.
    story.world.earlier = EarlierRequests::default();
    assert_eq!(
        story.assess(&corrected),
        AssessedDisposition::Incomplete { rule: 15 }
    );

    // A typing error can be corrected until the first release.
    let mut story = Story::new();
    let mistyped = enter(&mut story, 1, 57, 60);
    log_recall(&mut story, &mistyped);

    let corrected = enter(&mut story, 2, 10, 55);
    assert_eq!(story.assess(&corrected), AssessedDisposition::Review);
}

#[test]
fn a_recall_stops_no_order_in_another_case() {
    let mut story = Story::new();
    let first = enter(&mut story, 1, 10, 55);
    log_release(&mut story, &first);
    log_recall(&mut story, &first);

    let mut other = filing(&story, 2, 57, 60);
    other.request.reference = "2026/2".to_owned();
    other.order = other.order.replace("2026/1", "2026/2");
    let other = story.submit_filing(other);
    assert_eq!(story.assess(&other), AssessedDisposition::Review);

    let reason = Reason::LastAddressAskedBefore;
    let finding = (RuleId::R20, Outcome::NeedsHuman { reason });
    assert!(findings(&mut story, &other).contains(&finding));
}

/// Attack: a clerk types the reference with other separators, so that it passes for another case.
#[test]
fn another_spelling_of_the_reference_opens_no_second_minute() {
    let mut story = Story::new();
    let mut enter = |reference: &str, salt, issued, from| {
        let mut filing = filing(&story, salt, issued, from);
        filing.request.reference = reference.to_owned();
        filing.order = filing.order.replace("2026/1", reference);
        story.submit_filing(filing)
    };
    enter("1 Js 47/26", 1, 10, 55);
    let respelt = enter("1JS 47-26", 2, 57, 60);
    let other = enter("1 Js 48/26", 3, 57, 60);
    assert_eq!(story.case_refusal(&respelt), CaseRefusal::SecondMinute);
    assert_eq!(story.assess(&other), AssessedDisposition::Review);
}

#[test]
fn reviewers_see_that_a_new_order_follows_an_earlier_one() {
    for generation in [1, 2] {
        let mut story = Story::new();
        let first = enter(&mut story, 1, 10, 55);
        log_release(&mut story, &first);

        let later = NOON.plus(HOUR / 4);
        story.world.write(&[(1, 1, NOON.minute().0)]);
        story.world.now = later;

        let mut next = filing(&story, 2, 0, 0);
        next.order = next.order.replace(&NOON.to_string(), &later.to_string());
        next.request.generation = generation;

        let line = &mut next.request.scope[0];
        (line.from, line.to) = (NOON.minute(), Minute(later.minute().0 + 1));
        let next = story.submit_filing(next);
        if generation == 2 {
            assert_eq!(story.case_refusal(&next), CaseRefusal::SecondMinute);
            continue;
        }

        let reason = Reason::LastAddressAskedBefore;
        assert!(
            findings(&mut story, &next).contains(&(RuleId::R20, Outcome::NeedsHuman { reason }))
        );
    }
}

/// Attack: a request gives an account a second window, under its own id or under another spelling.
#[test]
fn all_spellings_of_an_account_share_one_minute() {
    let key = pseudonym_key();
    let uuid = "f81d4fae-7dec-11d0-a765-00a0c91e6bf6";
    for (other, from, is_accepted) in [
        (uuid.to_uppercase(), 55, true),
        (uuid.to_uppercase(), 60, false),
        (uuid.to_owned(), 60, false),
        ("account-2".to_owned(), 60, true),
    ] {
        let mut request = filing(&Story::new(), 1, 10, 55).request;
        request.scope.push(request.scope[0].clone());
        request.scope[0].subject = pseudonym(&key, uuid);
        request.scope[1].subject = pseudonym(&key, &other);
        request.scope[1].from = before_noon(from);

        let subjects = request.scope.iter().map(|line| line.subject).collect();
        let verified = LastAddresses::verify(&request, &[uuid.to_owned()], &subjects, &key);
        let refusal = (!is_accepted).then_some(SubjectRefusal::SeveralLastAddresses);
        assert_eq!(verified.err(), refusal, "{other} {from}");
    }
}
