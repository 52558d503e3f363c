//! Tests both sides of the limits that rules R01, R07, R15, R16 and R20 draw.

use bailiwick_envelope::approval::RefusalCode as Code;
use bailiwick_envelope::extensions::RequestProperties;
use bailiwick_envelope::request::Purpose::{History, Identify};
use bailiwick_types::{Digest, Timestamp};

use super::world::{NOON, World, european, line, name};
use crate::case::{AttributionPoint, EarlierFact, Ending};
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
fn a_name_with_up_to_two_fewer_characters_looks_like_a_listed_one() {
    assert_eq!(
        unregistered("polizei-berl").outcome(RuleId::R01),
        fail(Code::Authenticity, Reason::LookAlikeAuthority)
    );
    assert_eq!(
        unregistered("polizei-ber").outcome(RuleId::R01),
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
fn an_order_may_arrive_at_the_moment_that_it_becomes_valid() {
    let early = fail(Code::ManifestErrors, Reason::OrderNotValidYet);
    for (valid_from, expected) in [(NOON, Outcome::Pass), (Timestamp(NOON.0 + 1), early)] {
        let mut world = World::new();
        world.received_at = Some(NOON);
        world.case.order.valid_from = valid_from;
        assert_eq!(world.outcome(RuleId::R07), expected, "{valid_from}");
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
fn a_missing_port_is_flagged_only_for_an_ipv4_address_that_may_be_shared() {
    let flagged = Outcome::NeedsHuman {
        reason: Reason::PortMayBeMissing,
    };
    for (address, shared, port, expected) in [
        ("193.0.0.8", None, None, flagged),
        ("193.0.0.8", None, Some(443), Outcome::Pass),
        ("193.0.0.8", Some(false), None, Outcome::Pass),
        ("2a00::8", None, None, Outcome::Pass),
    ] {
        let mut world = World::new();
        world.stage = Stage::Intake;
        world.case.points = vec![AttributionPoint {
            address: address.parse().unwrap(),
            port,
            at: Some(NOON),
            shared,
        }];

        let row = format!("{address} {shared:?} {port:?}");
        assert_eq!(world.outcome(RuleId::R15), expected, "{row}");
    }
}

#[test]
fn three_selected_records_need_a_cap_of_at_least_three() {
    let too_many = fail(Code::Overbroad, Reason::MoreThanCap);
    for (cap, expected) in [(3, Outcome::Pass), (2, too_many)] {
        let world = World::changed(|world| world.request.cap = cap);
        assert_eq!(world.outcome(RuleId::R16), expected, "{cap}");
    }
}

#[test]
fn an_ending_refuses_its_own_order_and_sends_the_rest_of_its_case_to_the_panel() {
    let refused = fail(Code::Duplicate, Reason::OrderEnded);
    let to_panel = Outcome::NeedsHuman {
        reason: Reason::OtherOrderEnded,
    };
    for (ending, minutes, expected) in [
        (Ending::SameOrder, 5, &refused),
        (Ending::SameOrder, 15, &refused),
        (Ending::Objection, 10, &refused),
        (Ending::Objection, 15, &refused),
        (Ending::Objection, 5, &to_panel),
        (Ending::SameCase, 10, &to_panel),
    ] {
        let mut world = World::new();
        world.stage = Stage::Intake;
        world.request.scope = vec![line(1, minutes)];
        world.case.earlier = Some(vec![EarlierFact {
            authority: world.request.authority.clone(),
            reference: world.request.reference.clone(),
            scope: vec![line(1, 10)],
            documents: world.request.documents,
            answered: false,
            is_for_last_address: false,
            may_be_repeated: false,
            ending: Some(ending),
        }]);
        let row = format!("{ending:?} {minutes}");
        assert_eq!(world.outcome(RuleId::R20), *expected, "{row}");
    }
}

#[test]
fn an_earlier_request_flags_one_for_the_last_address_only_if_it_shares_a_subject_or_documents() {
    let flagged = |reason| Outcome::NeedsHuman { reason };
    let repeated = flagged(Reason::LastAddressAskedBefore);
    let shopped = flagged(Reason::AskedElsewhere);

    let mut properties = RequestProperties::under_keys(1);
    properties.is_for_last_address = true;

    // The new request has subject 1 and documents 5.
    for (subject, documents, is_for_last_address, expected) in [
        (1, 6, true, repeated),
        (1, 6, false, shopped.clone()),
        (2, 5, true, shopped),
        (2, 6, true, Outcome::Pass),
    ] {
        let mut world = World::new();
        world.stage = Stage::Intake;
        properties.bind(&mut world.request, [0; 32]);
        world.case.earlier = Some(vec![EarlierFact {
            authority: name("polizei-berlin"),
            reference: "2026/2".to_owned(),
            scope: vec![line(subject, 30)],
            documents: Digest([documents; 32]),
            answered: true,
            is_for_last_address,
            may_be_repeated: false,
            ending: None,
        }]);

        let row = format!("{subject} {documents} {is_for_last_address}");
        assert_eq!(world.outcome(RuleId::R20), expected, "{row}");
    }
}
