//! Tests that the check of a data folder learns the shard or jurisdiction that a command names.

use std::assert_matches;

use bailiwick_envelope::retraction::RetractedCount;
use bailiwick_shard::ownership::{CommandOwner, owner_of_command};
use bailiwick_shard::{CommandBody, HomeProof, RetractionStep, SignedHold};

use crate::world::*;
use crate::{extensions, holds, retractions, signed, unconfirmed};

fn owner(world: &mut World, body: CommandBody) -> CommandOwner {
    owner_of_command(&world.command("vault-1", body))
}

#[test]
fn a_command_has_the_same_owner_with_and_without_its_signature() {
    let mut world = World::ready();
    let shard = world.shard;
    let erasure = CommandBody::EraseSubject {
        shard,
        subject: subject(1),
    };

    for body in [erasure, unconfirmed::over_budget(&world)] {
        let with_signature = signed::signed(&world, "olga", body.clone());
        assert_matches!(with_signature, CommandBody::Signed { .. });
        assert_eq!(owner(&mut world, body), CommandOwner::Shard(shard));
        assert_eq!(
            owner(&mut world, with_signature),
            CommandOwner::Shard(shard)
        );
    }
}

#[test]
fn extended_requests_retractions_and_copied_holds_belong_to_their_jurisdiction() {
    let mut world = World::ready();
    let (request, list) = extensions::narrowed(&world, 1);
    let retraction = Box::new(retractions::since(START, world.now));
    let hold = SignedHold {
        order: holds::order(&world, 1, 1),
        decisions: Vec::new(),
    };

    for body in [
        extensions::entering(&world, &request, list),
        CommandBody::Retraction(RetractionStep::Enter(retraction, RetractedCount::default())),
        CommandBody::ProveHome(HomeProof::Holds(vec![hold])),
    ] {
        let expected = CommandOwner::Jurisdiction(jurisdiction());
        assert_eq!(owner(&mut world, body), expected);
    }
}
