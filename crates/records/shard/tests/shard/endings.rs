//! Tests what a statement that ends an order does to the other requests of its case.

use std::time::Duration;

use bailiwick_envelope::assessment::AssessedDisposition as Says;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_shard::{CommandBody, CommandVersion, Feature, Outcome};
use bailiwick_types::{Digest, RequestId, RequestState as State};

use crate::compat::version_before;
use crate::orders::*;
use crate::world::*;

/// Enters a request for the order with the digest `order`. All have the same case.
fn enter(world: &mut World, order: u8, salt: u8) -> RequestId {
    let mut ticket = ticket(TicketPriority::Routine);
    ticket.order = Digest([order; 32]);
    ticket.signature = None;
    let id = world.enter(1, Some(ticket), |request| request.salt = [salt; 32]);
    world.assess_all(id, Says::Review);
    id
}

#[test]
fn an_ending_stops_every_request_of_its_order_that_is_not_delivered() {
    for (what, version, expected) in [
        (
            Stated::Withdrawn,
            CommandVersion::NEWEST,
            [State::Withdrawn, State::Recalled],
        ),
        (
            Stated::Annulled,
            CommandVersion::NEWEST,
            [State::Withdrawn, State::Recalled],
        ),
        (
            Stated::Withdrawn,
            version_before(Feature::OrderEndings),
            [State::InReview, State::Disclosed],
        ),
    ] {
        let mut world = stocked();
        let [named, open, disclosed, delivered] =
            [1, 2, 3, 4].map(|salt| enter(&mut world, 1, salt));
        let other_order = enter(&mut world, 2, 5);
        for id in [disclosed, delivered, other_order] {
            world.approve(id);
            world.disclose(id);
        }
        let delivery = CommandBody::RecordDelivery {
            request: delivered,
            count: 1,
        };
        world.by("desk", delivery);
        world.adopt_version(version);

        assert_eq!(world.stated(named, "intake-2", what), State::Withdrawn);
        assert_eq!([open, disclosed].map(|id| world.view(id).state), expected);
        assert_eq!(world.view(delivered).state, State::Delivered);
        assert_eq!(world.view(other_order).state, State::Disclosed);
    }
}

#[test]
fn a_revocation_needs_an_ending_and_lets_the_order_be_ended_again() {
    let mut world = stocked();
    let id = enter(&mut world, 1, 1);
    world.adopt();
    let early = world.say(id, "intake-2", Stated::Reinstated);
    assert!(matches!(early, Outcome::Rejected(_)), "{early:?}");

    world.stated(id, "intake-2", Stated::Annulled);
    let by_stranger = world.say(id, "stranger", Stated::Reinstated);
    assert!(
        matches!(by_stranger, Outcome::Rejected(_)),
        "{by_stranger:?}"
    );

    let statement = Box::new(world.case_statement(id, "intake-2", Stated::Reinstated));
    world.now = world.now.plus(Duration::from_mins(6));
    let backdated = world.by("intake-2", CommandBody::StateCase { statement });
    assert!(matches!(backdated, Outcome::Rejected(_)), "{backdated:?}");

    for (by, what, statements) in [
        ("intake-3", Stated::Annulled, 1),
        ("intake-2", Stated::Reinstated, 2),
        ("intake-2", Stated::Reinstated, 2),
        ("intake-3", Stated::Annulled, 3),
    ] {
        assert_eq!(world.stated(id, by, what), State::Withdrawn);
        assert_eq!(world.view(id).case.unwrap().statements.len(), statements);
    }
}
