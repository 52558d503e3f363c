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

    let mut forged = world.about_order(Digest([2; 32]), "intake-2", Stated::Withdrawn);
    if let CommandBody::EndOrder(ending) = &mut forged {
        ending.statement.request = RequestId(ORDER.0);
    }
    let old = world.about_order(ORDER, "intake-2", Stated::Reinstated);
    world.now = world.now.plus(Duration::from_mins(6));

    for outcome in [
        world.by("intake-2", forged),
        world.by("intake-2", old),
        world.end_order(ORDER, "stranger", Stated::Withdrawn),
        world.end_order(ORDER, "stranger", Stated::Reinstated),
        world.end_order(ORDER, "intake-2", Stated::Notified),
        world.say(id, "intake-2", Stated::Reinstated),
    ] {
        assert!(matches!(outcome, Outcome::Rejected(_)), "{outcome:?}");
    }
    assert!(statements(&world, id).is_empty());
}

#[test]
fn a_new_log_begins_with_the_endings_of_orders_that_had_no_request() {
    let mut world = stocked();
    world.adopt();
    world.end_order(ORDER, "intake-2", Stated::Annulled);
    world.end_order(ORDER, "intake-3", Stated::Reinstated);

    let continuation = continuation::ended(&mut world, "a fire");
    for role in Role::ALL {
        for number in 1..=2 {
            continuation::sign(&mut world, &continuation, role, number);
        }
    }

    let logged: Vec<_> = query::leaves(&world.store, 0, 1000)
        .unwrap()
        .into_iter()
        .filter_map(|leaf| match leaf.content {
            LeafContent::OrderEnding(ending) => Some((ending.order(), ending.statement.what)),
            _ => None,
        })
        .collect();
    assert_eq!(
        logged,
        [(ORDER, Stated::Annulled), (ORDER, Stated::Reinstated)]
    );
}

#[test]
fn a_check_of_the_mailbox_is_logged_and_changes_nothing_else() {
    let mut world = stocked();
    let [open, disclosed] = [1, 2].map(|salt| enter(&mut world, salt, salt));
    world.approve(disclosed);
    world.disclose(disclosed);

    for (id, state) in [(open, State::InReview), (disclosed, State::Disclosed)] {
        let before = world.view(id);
        assert_eq!(world.stated(id, "intake-2", Stated::MailboxChecked), state);

        let mut after = world.view(id);
        let check = after.case.as_mut().unwrap().statements.pop().unwrap();
        assert_eq!(check.by.as_str(), "intake-2");
        assert_eq!(after, before);
    }

    let statement = Box::new(world.case_statement(open, "intake-1", Stated::MailboxChecked));
    let command = CommandBody::StateCase { statement };
    assert_eq!(command.version(), Feature::MailboxChecks.version());
}

#[test]
fn a_check_of_the_mailbox_is_logged_and_changes_nothing_else() {
    let mut world = stocked();
    let [open, disclosed] = [1, 2].map(|salt| enter(&mut world, salt, salt));
    world.approve(disclosed);
    world.disclose(disclosed);

    for (id, state) in [(open, State::InReview), (disclosed, State::Disclosed)] {
        let before = world.view(id);
        assert_eq!(world.stated(id, "intake-2", Stated::MailboxChecked), state);

        let mut after = world.view(id);
        let check = after.case.as_mut().unwrap().statements.pop().unwrap();
        assert_eq!(check.by.as_str(), "intake-2");
        assert_eq!(after, before);
    }

    world.adopt_version(version_before(Feature::MailboxChecks));
    let early = world.say(open, "intake-1", Stated::MailboxChecked);
    assert!(matches!(early, Outcome::Rejected(_)), "{early:?}");
}
