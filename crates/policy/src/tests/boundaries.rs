//! Tests both sides of the limits that rules R01, R15 and R20 draw.

use bailiwick_envelope::approval::RefusalCode as Code;
use bailiwick_envelope::request::Purpose::{History, Identify, Search};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::Category::{Ip, Phone};

use super::world::{NOON, World, european, line, name};
use crate::case::{AttributionPoint, EarlierFact, WithdrawnOrder};
use crate::{Outcome, Reason, RuleId, Stage};

fn fail(code: Code, reason: Reason) -> Outcome {
    Outcome::Fail { code, reason }
}

fn unregistered(authority: &str) -> World {
    World::changed(|world| {
        world.request.authority = name(authority);
        world.case.order.authority = name(authority);
        world.case.authority = None;
    })
}

#[test]
fn a_name_with_up_to_two_more_characters_looks_like_a_listed_one() {
    assert_eq!(
        unregistered("polizei-berlin-n").outcome(RuleId::R01),
        fail(Code::Authenticity, Reason::LookAlikeAuthority)
    );
    assert_eq!(
        unregistered("polizei-berlin-nw").outcome(RuleId::R01),
        fail(Code::InvalidIssuingAuthority, Reason::AuthorityNotListed)
    );
}

#[test]
fn a_refusal_points_to_the_register_only_if_an_entry_could_admit_the_authority() {
    for (setting, reason) in [
        (
            "registered = { DE = [\"court\"] } #",
            Reason::AuthorityNotRegistered,
        ),
        (
            "registered = { FR = [\"court\"] } #",
            Reason::AuthorityNotListed,
        ),
    ] {
        let mut world = unregistered("landgericht-kiel");
        world.policy = european("# registered =", setting);
        assert_eq!(
            world.outcome(RuleId::R01),
            fail(Code::InvalidIssuingAuthority, reason)
        );
    }
}

#[test]
fn a_current_number_from_over_fifteen_minutes_ago_needs_the_earlier_requests() {
    let unknown = fail(Code::InsufficientInformation, Reason::EarlierNotLookedUp);
    for (minutes, expected) in [(15, Outcome::Pass), (16, unknown)] {
        let mut world = World::new();
        world.request.scope = vec![line(1, minutes)];
        world.case.order.scope.is_current = true;
        world.case.earlier = None;
        assert_eq!(world.outcome(RuleId::R15), expected, "{minutes}");
    }
}

#[test]
fn only_an_identification_over_a_long_window_is_flagged_as_a_history() {
    let flagged = Outcome::NeedsHuman {
        reason: Reason::IdentificationOverHistory,
    };
    for (mut world, purpose, minutes, expected) in [
        (World::new(), Identify, 60, Outcome::Pass),
        (World::traffic(), Identify, 61, flagged),
        (World::traffic(), History, 61, Outcome::Pass),
    ] {
        world.stage = Stage::Intake;
        world.request.purpose = purpose;
        world.request.scope = vec![line(1, minutes)];
        assert_eq!(
            world.outcome(RuleId::R15),
            expected,
            "{purpose:?} {minutes}"
        );
    }
}

#[test]
fn the_neighbours_of_the_range_for_protocol_assignments_are_public() {
    let reserved = fail(Code::ManifestErrors, Reason::AddressNotPublic);
    for (address, expected) in [
        ("192.0.0.8", reserved),
        ("192.0.1.8", Outcome::Pass),
        ("192.1.0.8", Outcome::Pass),
        ("193.0.0.8", Outcome::Pass),
    ] {
        let mut world = World::new();
        world.case.points = vec![AttributionPoint {
            address: address.parse().unwrap(),
            port: Some(443),
            at: Some(NOON),
            shared: None,
        }];
        assert_eq!(world.outcome(RuleId::R15), expected, "{address}");
    }
}

#[test]
fn a_later_window_revives_no_withdrawn_search_or_order_for_a_current_number() {
    for (is_current, purpose, old_kind, new_kind, is_withdrawn) in [
        (true, Identify, Phone, Phone, true),
        (false, Search, Phone, Phone, true),
        (false, Identify, Phone, Phone, false),
        (true, Identify, Ip, Ip, false),
        (true, Identify, Ip, Phone, false),
    ] {
        let of_kind = |kind| ScopeLine {
            categories: vec![kind],
            ..line(1, 10)
        };
        let mut old = of_kind(old_kind);
        old.to.0 -= 5;

        let mut world = World::new();
        world.request.purpose = purpose;
        world.request.scope = vec![of_kind(new_kind)];
        world.case.order.scope.is_current = is_current;
        world.case.earlier = Some(vec![EarlierFact {
            authority: world.request.authority.clone(),
            reference: world.request.reference.clone(),
            scope: vec![old],
            documents: world.request.documents,
            answered: false,
            is_for_last_address: false,
            may_be_repeated: false,
            withdrawal: Some(WithdrawnOrder::Other),
        }]);

        let expected = if is_withdrawn {
            fail(Code::Duplicate, Reason::WithdrawnBefore)
        } else {
            Outcome::Pass
        };
        let row = format!("{is_current} {purpose:?} {old_kind:?} {new_kind:?}");
        assert_eq!(world.outcome(RuleId::R20), expected, "{row}");
    }
}
