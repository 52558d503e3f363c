//! Compares the verdict "orders can be answered" with what the approvers' own checks do, in every
//! accepted size of committee and with every number of stopped approvers.

mod key_history;

use bailiwick_api::services::{ConnectedService, JurisdictionNeeds};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_health::{Committee, Observation, assess};
use bailiwick_types::{PeerRole, Role, Slot, Threshold, Timestamp};

use super::world::{World, france};
use crate::checks::{CosignedCheckpoint, ReleaseLogged};
use crate::trust::Seat;

/// Has the running approvers approve, check and cosign a new request. Returns whether a quorum of
/// each committee then gives its shares.
fn releases(world: &mut World, running: &[Seat], quorum: u8) -> bool {
    let case = world.submit(&world.request(1));
    for seat in running {
        world.approve(&case, *seat);
    }

    let mut intended = Vec::new();
    for seat in running {
        if let Ok(approvable) = world.approvable(&case, *seat) {
            world.log_leaf(LeafContent::Release(*approvable.intent()));
            intended.push((seat.role, approvable));
        }
    }

    let signed = world.checkpoint_cosigned_by(running, world.now);
    let (trust, follower, now) = (&world.trust, &world.follower, world.now);
    let Ok(cosigned) = CosignedCheckpoint::verify(&signed, trust, follower, now) else {
        return false;
    };

    intended.retain(|(_, approvable)| {
        ReleaseLogged::verify(approvable, &cosigned, follower, trust, now).is_ok()
    });
    Role::ALL.into_iter().all(|role| {
        let shares = intended.iter().filter(|(own, _)| *own == role).count();
        shares >= usize::from(quorum)
    })
}

fn verdict(world: &World, running: &[Seat]) -> bool {
    let mut observation = Observation::new(JurisdictionNeeds::new(france(), Timestamp(u64::MAX)));
    observation.committees = Committee::both(world.trust.roster());
    for seat in running {
        let name = world.member(*seat).keys.name().clone();
        let service = ConnectedService::new(PeerRole::approver(seat.role), name, None);
        observation.sightings.push(service.into());
    }

    assess(&observation, world.now).answers_orders
}

#[test]
fn orders_can_be_answered_exactly_when_the_approvers_would_release() {
    let thresholds = (0..=Slot::LIMIT)
        .flat_map(|size| (0..=size).filter_map(move |needed| Threshold::new(needed, size).ok()));

    let mut answered = 0;
    let mut refused_with_a_quorum = 0;
    for threshold in thresholds {
        let mut world = World::with_threshold(threshold);
        world.certify_again();
        let leaves = world.leaves.clone();
        let follower = world.follower.clone();

        for role in Role::ALL {
            for stopped in 0..=threshold.members() {
                world.leaves.clone_from(&leaves);
                world.follower = follower.clone();
                let running: Vec<Seat> = world
                    .members
                    .iter()
                    .map(|member| member.seat)
                    .filter(|seat| seat.role != role || seat.slot.number() > stopped)
                    .collect();

                let is_released = releases(&mut world, &running, threshold.needed());
                assert_eq!(
                    verdict(&world, &running),
                    is_released,
                    "{threshold} with {stopped} {role} approvers stopped"
                );

                let has_quorum = threshold.members() - stopped >= threshold.needed();
                answered += usize::from(is_released);
                refused_with_a_quorum += usize::from(has_quorum && !is_released);
            }
        }
    }

    // A quorum is no majority in 2 of 4 to 2 of 7, in 3 of 6 and in 3 of 7.
    assert_eq!((answered, refused_with_a_quorum), (2 * 42, 2 * 8));
}
