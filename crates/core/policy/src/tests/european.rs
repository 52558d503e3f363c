//! Tests a policy that answers the European orders of other states.

use bailiwick_envelope::approval::RefusalCode as Code;

use super::world::{World, jurisdiction, name, shipped};
use crate::european::{PRODUCTION_ORDER, forum_policy};
use crate::origin::Origin;
use crate::unanswerable::{Obstacle, Unanswerable};
use crate::vocabulary::IssuerKind;
use crate::{Outcome, Policy, RuleId as R};

const EUROPE: &str = include_str!("../../../../../config/policies/Europe.toml");

fn changed(from: &str, to: &str) -> Policy {
    assert!(EUROPE.contains(from), "{from}");
    Policy::parse(&EUROPE.replace(from, to)).unwrap()
}

/// Returns a registered court's order from `state`, for records in France.
fn order_of(state: &str, instrument: &str, basis: &str) -> World {
    let policy = shipped("Europe");
    let mut world = World::under(policy, instrument, basis, "city-court", IssuerKind::Court);
    world.request.forum = jurisdiction(state);
    world.case.order.forum = jurisdiction(state);
    world
}

fn european_order_of(state: &str) -> World {
    order_of(state, PRODUCTION_ORDER, "Regulation (EU) 2023/1543")
}

#[test]
fn the_sample_answers_every_participating_state_and_no_other() {
    let states = shipped("Europe").reach().european.clone();
    assert_eq!(states.len(), 26);
    for state in states {
        let evaluation = european_order_of(state.as_str()).evaluate();
        assert_eq!(evaluation.objection(), None, "{state}");
    }

    for state in ["DK", "CH", "US"] {
        european_order_of(state).fails(R::R18, Code::NotReachableUseMla, "directly");
    }
}

#[test]
fn only_the_own_state_may_use_a_national_instrument() {
    let requisition = |state| order_of(state, "requisition", "CPP 60-1");
    assert_eq!(requisition("FR").evaluate().objection(), None);
    requisition("NL").fails(R::R18, Code::NotReachableUseMla, "directly");

    let policy = shipped("Europe");
    for (instrument, is_refused) in [("requisition", true), (PRODUCTION_ORDER, false)] {
        let origin = Origin {
            forum: jurisdiction("NL"),
            authority: None,
            instrument: Some(&name(instrument)),
        };
        let refusing = origin.refusing([&policy], false);
        assert_eq!(refusing.contains(&jurisdiction("FR")), is_refused);
    }
}

#[test]
fn another_states_request_does_not_pass_without_its_order() {
    let mut world = european_order_of("NL");
    world.passes(R::R18);
    world.handed = false;
    assert_ne!(world.outcome(R::R18), Outcome::Pass);
}

#[test]
fn another_states_order_must_meet_the_instruments_terms() {
    let mut unvalidated = european_order_of("NL");
    unvalidated.set_issuer(IssuerKind::Police);
    unvalidated.fails(R::R06, Code::InvalidIssuingAuthority, "");

    let other_law = order_of("NL", PRODUCTION_ORDER, "Sv 126na");
    other_law.fails(R::R08, Code::InsufficientInformation, "");

    let mut unregistered = european_order_of("NL");
    unregistered.case.authority = None;
    unregistered.fails(R::R01, Code::InvalidIssuingAuthority, "");
}

#[test]
fn a_states_own_policy_comes_before_the_one_that_stands_in() {
    let policies = [shipped("Europe"), shipped("EU"), shipped("US")];
    let found = |forum, custody| {
        let policy = forum_policy(&policies, jurisdiction(forum), Some(jurisdiction(custody)));
        policy.map(Policy::jurisdiction)
    };
    assert_eq!(found("DE", "FR"), Some(jurisdiction("DE")));
    assert_eq!(found("NL", "FR"), Some(jurisdiction("FR")));
    assert_eq!(found("NL", "US"), None);
    assert_eq!(found("DK", "FR"), None);

    // No rule would check the national orders that `forums` lets in.
    let open = changed("forums = [", "forums = [\"NL\", ");
    assert_eq!(forum_policy([&open], jurisdiction("NL"), None), None);
}

#[test]
fn european_states_need_a_direct_european_instrument() {
    for (from, to, reason) in [
        (PRODUCTION_ORDER, "another-order", "needs [instruments."),
        ("\"direct\"", "\"mutual-legal-assistance\"", "the route"),
        ("never = []", "never = [\"NL\"]", "NL is listed in `never`"),
    ] {
        let error = Policy::parse(&EUROPE.replace(from, to)).unwrap_err();
        assert!(error.to_string().contains(reason), "{error}");
    }
}

#[test]
fn the_set_up_finds_each_state_that_is_admitted_in_vain() {
    let obstacles = |custody: &Policy, others: &[Policy]| -> Vec<Obstacle> {
        let found = Unanswerable::find(custody, others);
        found.iter().map(|state| state.obstacle).collect()
    };
    let europe = shipped("Europe");
    assert_eq!(obstacles(&europe, &[shipped("US"), shipped("EU")]), []);

    let american = changed("forums = [", "forums = [\"US\", ");
    assert_eq!(obstacles(&american, &[]), [Obstacle::NoPolicy]);
    assert_eq!(
        obstacles(&american, &[shipped("US")]),
        [Obstacle::NoInstrument]
    );
    assert_eq!(
        obstacles(&europe, &[shipped("DE")]),
        [Obstacle::NoEuropeanInstrument]
    );
    for (from, to) in [
        ("informs = \"issuing-authority\"", "informs = \"provider\""),
        ("window_hours = 240", "window_hours = 480"),
    ] {
        assert_eq!(
            obstacles(&changed(from, to), &[shipped("EU")]),
            [Obstacle::OtherProcedure]
        );
    }

    let cluster = [europe, shipped("DE"), shipped("US")];
    let check = |code| Unanswerable::check_change(&[jurisdiction(code)], &cluster);
    assert!(check("FR").is_err() && check("DE").is_err() && check("US").is_ok());
}

#[test]
fn the_operators_guide_takes_the_same_reach_and_instruments() {
    let guide = include_str!("../../../../../deploy/ansible/inventories/FR.toml");
    let (guide, sample) = (Policy::parse(guide).unwrap(), shipped("Europe"));
    assert_eq!(guide.reach().european, sample.reach().european);
    assert_eq!(guide.reach().registered, sample.reach().registered);

    let mut instruments = guide.law().unwrap().instruments.clone();
    instruments.remove(&name("drill"));
    assert_eq!(instruments, sample.law().unwrap().instruments);
}
