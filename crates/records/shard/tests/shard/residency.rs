//! Tests that neither one operator nor a leader changes where a group may be stored.

use std::assert_matches;

use bailiwick_envelope::residency::Residency;
use bailiwick_shard::rejection::SignerRejection;
use bailiwick_shard::{CommandBody, Outcome, Rejection, ResidencyRow, ResidencyStep, query};

use crate::signed::{freeze, refused, rooted, send};
use crate::world::*;

fn rules(regions: &[&str], replicas: u8) -> Residency {
    Residency::new(regions.iter().copied().map(name).collect(), replicas, false)
}

fn adopting(rules: Residency) -> CommandBody {
    CommandBody::Residency(ResidencyStep::Adopt(rules, Vec::new()))
}

fn consent(rules: &Residency) -> CommandBody {
    CommandBody::Residency(ResidencyStep::Consent(rules.clone()))
}

fn restricting(rules: Residency) -> CommandBody {
    CommandBody::Residency(ResidencyStep::Restrict(rules))
}

fn row(world: &World) -> ResidencyRow {
    query::residency(&world.store).unwrap().binding().unwrap()
}

/// Lets some hours pass, and returns the rules that are in force then.
fn after(world: &mut World, hours: u64) -> Residency {
    world.wait(hours * 3600);
    world.by("vault-1", CommandBody::Residency(ResidencyStep::Settle));
    row(world).rules
}

fn at_home() -> World {
    let mut world = rooted();
    let outcome = world.by("vault-1", adopting(rules(&["eu"], 3)));
    assert_eq!(outcome, Outcome::Accepted);
    world
}

/// Builds a history for `any_command`.
pub fn history() -> World {
    let mut world = at_home();
    for operator in ["olga", "omar"] {
        send(&mut world, operator, consent(&rules(&["ch"], 3)));
    }
    after(&mut world, 24);
    world.by("vault-1", CommandBody::Residency(ResidencyStep::Complete));
    world
}

#[test]
fn a_new_region_fewer_replicas_and_retirement_take_two_operators_and_a_day() {
    let present = rules(&["eu"], 3);
    let retired = Residency::new(vec![name("eu")], 3, true);
    for new in [rules(&["eu", "us"], 3), rules(&["eu"], 1), retired] {
        let mut world = at_home();
        refused(&mut world, "vault-1", adopting(new.clone()));
        refused(&mut world, "olga", restricting(new.clone()));
        assert_matches!(
            refused(&mut world, "olga", consent(&new)),
            Rejection::Signer(SignerRejection::Unsigned { .. })
        );

        for signer in ["olga", "olga", "panel-1"] {
            send(&mut world, signer, consent(&new));
        }

        assert_eq!(after(&mut world, 48), present, "one operator");
        send(&mut world, "omar", consent(&new));
        assert_eq!(after(&mut world, 23), present, "less than a day");
        assert_eq!(after(&mut world, 1), new);
    }
}

#[test]
fn only_the_same_recent_change_is_confirmed_and_a_freeze_cancels_it() {
    let present = rules(&["eu"], 3);
    let new = rules(&["us"], 3);
    let mut proposed = at_home();
    send(&mut proposed, "olga", consent(&new));

    let mut other = proposed.clone();
    send(&mut other, "omar", consent(&rules(&["ch"], 3)));
    assert_eq!(after(&mut other, 24), present);

    let mut late = proposed.clone();
    late.wait(72 * 3600);
    send(&mut late, "omar", consent(&new));
    assert_eq!(after(&mut late, 24), present);

    let mut frozen = proposed;
    send(&mut frozen, "omar", consent(&new));

    // A restore from this state has lost the freeze.
    let mut restored = frozen.clone();
    bailiwick_shard::record_loss(&mut restored.store, START).unwrap();
    assert_eq!(after(&mut restored, 24), present);

    freeze(&mut frozen);
    let outcome = send(&mut frozen, "olga", consent(&new));
    assert_eq!(outcome, Outcome::Rejected(Rejection::Frozen));

    send(&mut frozen, "olga", CommandBody::Unfreeze);
    assert_eq!(after(&mut frozen, 24), present);
}

#[test]
fn a_region_that_is_left_counts_until_the_move_ends_and_every_step_has_a_leaf() {
    let mut world = at_home();
    let first = query::log_size(&world.store).unwrap() - 1;
    for operator in ["olga", "omar"] {
        send(&mut world, operator, consent(&rules(&["ch", "no"], 3)));
    }

    after(&mut world, 24);
    world.by("olga", restricting(rules(&["ch"], 5)));
    assert_eq!(row(&world).admitted(), ["ch", "eu", "no"].map(name));

    world.by("vault-1", CommandBody::Residency(ResidencyStep::Complete));
    assert_eq!(row(&world).admitted(), [name("ch")]);
    assert_eq!(row(&world).revision, 2);

    let events = query::residency_events(&world.store).unwrap();
    let said: Vec<String> = events.iter().map(ToString::to_string).collect();
    assert_eq!(
        said,
        [
            "vault-1 adopts: regions eu; replicas 3",
            "olga proposes: regions ch, no; replicas 3",
            "omar confirms: regions ch, no; replicas 3",
            "vault-1 applies: regions ch, no; replicas 3",
            "olga applies: regions ch; replicas 5",
            "vault-1 completes the move to: regions ch; replicas 5",
        ]
    );

    let leaves = query::leaves(&world.store, first, 100).unwrap();
    for event in events {
        assert!(leaves.iter().any(|leaf| leaf.content == event.leaf()));
    }
}

#[test]
fn rules_bind_from_the_first_key_certificate() {
    let mut world = World::blank();
    world.genesis();
    for invalid in [rules(&[], 3), rules(&["eu"], 2), rules(&["eu"], 9)] {
        refused(&mut world, "vault-1", adopting(invalid));
    }
    for region in ["us", "eu"] {
        let outcome = world.by("vault-1", adopting(rules(&[region], 3)));
        assert_eq!(outcome, Outcome::Accepted);
    }
    assert_eq!(query::residency(&world.store).unwrap().binding(), None);
    world.furnish();
    assert_eq!(row(&world).admitted(), [name("eu")]);
    refused(&mut world, "vault-1", adopting(rules(&["us"], 3)));
}

#[test]
fn inherited_rules_bind_before_the_keys_arrive() {
    let inheriting =
        |region| CommandBody::Residency(ResidencyStep::Inherit(rules(&[region], 3), Vec::new()));
    let mut world = World::blank();
    world.genesis();
    world.by("vault-1", adopting(rules(&["eu", "us"], 3)));
    for region in ["ch", "eu"] {
        world.by("vault-1", inheriting(region));
        assert_eq!(row(&world).admitted(), [name(region)]);
        refused(&mut world, "vault-1", adopting(rules(&["eu", "us"], 3)));
    }
    world.furnish();
    refused(&mut world, "vault-1", inheriting("us"));
}
