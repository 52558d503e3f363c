//! Tests that a hold keeps its records from its entry, until reviewers refuse it, its clerk cancels
//! it or it lapses.

use bailiwick_envelope::change::PreservationPhase as Phase;
use bailiwick_envelope::hold::{HoldAction, HoldOrder};
use bailiwick_shard::{CommandBody, Feature};

use crate::backups::check_backup;
use crate::compat::version_before;
use crate::deletions::{delete, governed, purge, store, waiting_hold};
use crate::holds::{agree, stands};
use crate::retention::{kept, sweep};
use crate::world::*;

/// The records that each subject has left while the holds last. Two of each subject's six are phone
/// numbers, which the policy keeps for a second year.
const HELD: [usize; 6] = [6, 6, 6, 0, 0, 2];
/// The records that are left once the holds have ended.
const UNHELD: [usize; 6] = [0, 0, 2, 0, 0, 2];

/// Returns a shard in which subjects 1 to 3 have waiting holds, and subjects 4 to 6 have none. Of
/// each three, the first has deleted its account, the second was erased by a clerk, and the third's
/// addresses have expired.
fn after_removals() -> (World, [HoldOrder; 3]) {
    let mut world = governed();
    world.by("vault-1", CommandBody::OpenReportPeriod);
    for (number, days) in (1..).zip([40, 40, 364, 40, 40, 364]) {
        store(&mut world, number, days);
    }
    let holds = [1, 2, 3].map(|number| waiting_hold(&mut world, number));

    for number in [1, 4] {
        delete(&mut world, number);
        let erasure = CommandBody::EraseSubject {
            shard: world.shard,
            subject: subject(number + 1),
        };
        world.by("intake-1", erasure);
    }
    (world, holds)
}

/// Lets days pass, and returns how many records each of the six subjects has left.
fn left_after(world: &mut World, days: u32) -> [usize; 6] {
    world.now = world.now.plus(DAY * days);
    purge(world);
    sweep(world);
    [1, 2, 3, 4, 5, 6].map(|number| kept(world, number))
}

#[test]
fn a_waiting_hold_outlasts_a_deletion_an_erasure_and_the_retention() {
    let (mut world, holds) = after_removals();
    assert_eq!(left_after(&mut world, 3), HELD);
    check_backup(&world.store);

    for hold in holds {
        let agreed = agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);
        assert_eq!(agreed, stands(Phase::Active, hold.expires_at));
    }
    assert_eq!(left_after(&mut world, 3), HELD);
}

#[test]
fn the_records_go_when_a_waiting_hold_is_refused_is_cancelled_or_lapses() {
    let (mut world, holds) = after_removals();
    left_after(&mut world, 3);
    let mut refused = world.clone();
    let mut cancelled = world.clone();
    for hold in holds {
        agree(&mut refused, hold.id(), HoldAction::Refuse, hold.expires_at);
        cancelled.by("intake-1", CommandBody::CancelHold { hold: hold.id() });
    }
    assert_eq!(left_after(&mut refused, 2), UNHELD);
    assert_eq!(left_after(&mut cancelled, 2), UNHELD);

    // The holds last for 60 days.
    assert_eq!(left_after(&mut world, 56), HELD);
    assert_eq!(left_after(&mut world, 3), UNHELD);
}

#[test]
fn a_hold_that_waits_at_the_upgrade_keeps_records_from_then_on() {
    let mut world = World::governed();
    world.adopt_version(version_before(Feature::WaitingHolds));
    for number in [1, 2] {
        store(&mut world, number, 40);
        waiting_hold(&mut world, number);
    }

    // The earlier command version deletes these records, so a replay must too.
    delete(&mut world, 1);
    assert_eq!(purge(&mut world), 6);

    world.adopt();
    delete(&mut world, 2);
    assert_eq!(purge(&mut world), 0);
    assert_eq!(kept(&world, 2), 6);
}
