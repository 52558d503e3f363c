//! Tests which holds and requests a home group names when it closes a key period. It cannot see the
//! records of other partitions, so it goes by the windows alone.

use std::assert_matches;

use bailiwick_envelope::closing::HeldInPeriod;
use bailiwick_envelope::hold::HoldAction;
use bailiwick_shard::{CommandBody, Outcome};
use bailiwick_types::{Category, Digest, HoldId};

use crate::erasures::{closings, first_period, settle};
use crate::holds::{agree, order, place};
use crate::partitions::{COUNT, Trio, subject_in};
use crate::retention::write;
use crate::world::*;

/// Builds three groups whose policy allows holds.
fn governed_trio() -> Trio {
    let mut home = World::blank();
    home.genesis();
    let partitions = CommandBody::SetPartitions { count: COUNT };
    assert_eq!(home.by("system", partitions), Outcome::Accepted);
    let terms = CommandBody::StatePolicy(policy(1, 365));
    assert_eq!(home.by("operator", terms), Outcome::Accepted);
    home.furnish();

    let [first, second] = [1, 2].map(|partition| World::further(&home, partition));
    Trio {
        groups: [home, first, second],
    }
}

/// Holds the IP addresses of a subject of partition 1 around the current time.
fn hold(home: &mut World, salt: u8) -> HoldId {
    let mut order = order(home, subject_in(1), salt);
    order.scope[0].categories = vec![Category::Ip];
    place(home, &order);
    agree(home, order.id(), HoldAction::Place, order.expires_at);
    order.id()
}

#[test]
fn a_closing_names_the_holds_and_requests_that_may_have_records_elsewhere() {
    let story = || {
        let mut trio = governed_trio();
        let (_, erase_by) = first_period(&trio.groups[0]);
        write(&mut trio.groups[1], &[subject_in(1)], 1);

        let mut request = trio.request(&[1]);
        request.not_after = erase_by.plus(DAY / 2);
        let parted = trio.parted(&request, &[1]);
        let logged = trio.submit(&parted);
        assert_matches!(logged, Outcome::RequestLogged { .. });

        // The second hold's window starts after the first period's end.
        let home = &mut trio.groups[0];
        let early = hold(home, 1);
        home.wait(40 * 3600);
        hold(home, 2);

        let uncounted = |hold| HeldInPeriod {
            hold,
            count: u32::MAX,
            root: Digest::default(),
        };
        let mut both = [early, HoldId(request.id().0)];
        both.sort();
        home.now = erase_by;
        settle(home);
        assert_eq!(closings(home).pop().unwrap().holds, both.map(uncounted));

        home.now = request.not_after;
        settle(home);
        assert_eq!(closings(home).pop().unwrap().holds, [uncounted(early)]);
    };

    story();
    adopted(story);
}
