//! Tests the exception for an emergency about a victim, such as a missing person.

use std::assert_matches;

use bailiwick_envelope::approval::RefusalCode as Code;
use bailiwick_envelope::request::Purpose;

use super::world::{SHIPPED, World, european, jurisdiction, line, name, shipped};
use crate::case::{DualCriminalityFact, PanelRefusal};
use crate::emergency::allows_victim_exception;
use crate::vocabulary::{CaseType, Conflict, Priority, SubjectRole};
use crate::{Disposition, Policy, RuleId as R, Stage};

const OFF: &str = "# emergency_for_victims";
const ON: &str = "emergency_for_victims";

/// Returns a request about a missing child, which the panel has cleared and both committees have
/// approved.
fn missing_child() -> World {
    let mut world = World::emergency();
    world.policy = european(OFF, ON);
    let order = &mut world.case.order;
    (order.offence, order.terms_violation) = (None, false);
    (order.subject_role, order.case_type) = (SubjectRole::Victim, CaseType::MissingPerson);
    world.case.dual_criminality = Some(DualCriminalityFact {
        custody: false,
        establishment: false,
    });
    world.case.panel = vec![name("rita"), name("rosa")];
    world
}

/// Returns the policies of a state that answers German orders: with the setting, without it, and
/// without instruments.
fn french_policies() -> [Policy; 3] {
    let french = SHIPPED[0]
        .1
        .replacen("jurisdiction = \"DE\"", "jurisdiction = \"FR\"", 1);
    let minimal = include_str!("../../../../../config/policies/minimal.toml")
        .replace("forums = [", "forums = [\"DE\", ")
        .replace("tribunal-paris", "staatsanwaltschaft-berlin");
    [french.replace(OFF, ON), french, minimal].map(|text| Policy::parse(&text).unwrap())
}

/// Compares every combination of the facts that matter with the rule in plain words.
#[test]
fn only_a_cleared_emergency_that_both_policies_allow_does_without_an_offence() {
    let german = [european(OFF, ON), shipped("EU")];
    let french = french_policies();
    let mut world = missing_child();
    let offence = World::new().case.order.offence;
    let panel = world.case.panel.clone();

    let decisions = world.decisions.clone();
    for (role, bits) in SubjectRole::ALL
        .iter()
        .flat_map(|role| (0..512_usize).map(move |bits| (*role, bits)))
    {
        let [
            is_urgent,
            has_offence,
            is_dual,
            breaks_terms,
            is_cleared,
            is_approved,
            is_on,
        ]: [bool; 7] = std::array::from_fn(|at| (bits >> at) & 1 == 1);
        let forum = &german[usize::from(!is_on)];

        let abroad = bits >> 7;
        let custody = french.get(abroad).unwrap_or(forum);

        world.stage = Stage::Release;
        world.request.jurisdiction = custody.jurisdiction();
        let case = &mut world.case;
        case.order.subject_role = role;
        case.order.priority = if is_urgent {
            Priority::Emergency
        } else {
            Priority::High
        };

        case.order.offence = offence.clone().filter(|_| has_offence);
        case.order.terms_violation = breaks_terms;
        case.dual_criminality = Some(DualCriminalityFact {
            custody: is_dual,
            establishment: true,
        });
        case.panel = panel[usize::from(!is_cleared)..].to_vec();
        world.decisions = decisions[usize::from(!is_approved)..].to_vec();

        let is_victim = is_urgent && role == SubjectRole::Victim;
        let is_suspect = matches!(
            role,
            SubjectRole::Suspect | SubjectRole::Accused | SubjectRole::Convicted
        );
        let is_ordinary = has_offence && is_dual && breaks_terms && (is_suspect || is_victim);
        let is_exception = !is_ordinary && is_victim && is_on && matches!(abroad, 0 | 3);

        let both = |world: &World| {
            [
                world.evaluate_beside(forum, custody),
                world.evaluate_beside(custody, forum),
            ]
        };

        let is_released = is_approved && (is_ordinary || (is_exception && is_cleared));
        assert_eq!(
            both(&world).iter().all(|it| it.permits()),
            is_released,
            "{role} {bits:09b}"
        );

        world.stage = Stage::Intake;
        let next = both(&world).map(|it| it.disposition());
        let is_for_panel = next
            .iter()
            .any(|it| matches!(it, Disposition::Escalate { .. }));
        assert_eq!(
            is_for_panel,
            is_exception && !is_cleared,
            "{role} {bits:09b}"
        );

        let is_in_review = is_ordinary || (is_exception && is_cleared);
        assert_eq!(
            next == [Disposition::Review; 2],
            is_in_review,
            "{role} {bits:09b}"
        );
    }
}

/// Only the forum's policy checks the threat, the call-back and the daily limit.
#[test]
fn a_forum_without_instruments_gets_no_exception() {
    let mut world = missing_child();
    world.request.forum = jurisdiction("FR");
    let [_, _, minimal] = french_policies();
    let found = world.evaluate_beside(&world.policy, &minimal);
    assert_matches!(
        found.disposition(),
        Disposition::Refuse { rule: R::R11, .. }
    );
}

#[test]
fn the_reviewers_judge_the_exception_after_the_panel() {
    for rule in [R::R09, R::R11, R::R13] {
        missing_child().needs_reviewers(rule, "is every subject a victim");
    }
}

#[test]
fn every_other_check_stays() {
    let changed = |change: fn(&mut World)| {
        let mut world = missing_child();
        assert!(world.evaluate().permits());
        change(&mut world);
        world
    };
    changed(|w| w.case.callback = None).fails(R::R21, Code::Authenticity, "callback");
    changed(|w| w.case.order.threat = None).fails(R::R21, Code::InsufficientInformation, "threat");

    changed(|w| w.case.officer.as_mut().unwrap().emergencies_today = 2).fails(
        R::R21,
        Code::Authenticity,
        "officer",
    );
    changed(|w| w.case.dual_criminality = None).fails(
        R::R11,
        Code::InsufficientInformation,
        "nobody looked",
    );

    changed(|w| w.case.conflict = Some(Conflict::Confirmed)).fails(
        R::R19,
        Code::ConflictOfLaw,
        "conflict",
    );
    changed(|w| w.case.notice = None).fails(R::R24, Code::Incomplete, "notice");
    changed(|w| w.request.purpose = Purpose::History).fails(R::R10, Code::Incomplete, "offence");
    changed(|w| w.request.purpose = Purpose::Search).fails(
        R::R17,
        Code::ServiceNotCovered,
        "looked for",
    );

    changed(|w| w.request.scope = (1..=51).map(|at| line(at, 30)).collect()).fails(
        R::R16,
        Code::Overbroad,
        "subjects",
    );
    changed(|w| w.case.panel[1] = name("clerk")).needs_human(R::R13, "the rights panel decides");
    changed(|w| {
        w.case.order.offence = World::new().case.order.offence;
        w.offence().code = name("apostasy");
    })
    .fails(R::R12, Code::FundamentalRights, "offence");

    changed(|w| {
        w.case.panel.clear();
        w.case.order.case_type = CaseType::HateSpeech;
    })
    .needs_human(R::R12, "case_type");

    // The exception does not hide an earlier refusal from the panel.
    let again = changed(|w| {
        w.case.panel.clear();
        w.case.panel_refusal = Some(PanelRefusal::BeforeApproval);
    });
    assert_eq!(
        again.evaluate().disposition(),
        Disposition::Escalate { rule: R::R25 }
    );
}

#[test]
fn among_the_samples_only_the_american_emergency_disclosure_has_the_setting() {
    for (sample, _) in SHIPPED {
        let policy = shipped(sample);
        for instrument in policy.law().unwrap().instruments.keys() {
            assert_eq!(
                allows_victim_exception(&policy, policy.jurisdiction(), instrument),
                (sample, instrument.as_str()) == ("US", "emergency-disclosure"),
            );
        }
    }
}
