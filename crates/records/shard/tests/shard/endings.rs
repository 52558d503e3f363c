//! Tests who can end an order or revoke that, and what it does to the order's requests.

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::assessment::AssessedDisposition as Says;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_shard::{CommandBody, CommandVersion, Feature, Outcome, query};
use bailiwick_types::{Digest, RequestId, RequestState as State, Role};

use crate::compat::version_before;
use crate::continuation;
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

const ORDER: Digest = Digest([1; 32]);

/// Returns the words of the statements that a request's view has.
fn statements(world: &World, id: RequestId) -> Vec<&'static str> {
    let statements = world.view(id).case.unwrap().statements;
    statements.iter().map(|said| said.what.as_str()).collect()
}

/// Enters three requests for [`ORDER`] and one for another order, and returns them. One of the three
/// is open, one is disclosed, and one is delivered.
fn enter_parts(world: &mut World) -> [RequestId; 4] {
    let [open, disclosed, delivered] = [2, 3, 4].map(|salt| enter(world, 1, salt));
    let other_order = enter(world, 2, 5);
    for id in [disclosed, delivered, other_order] {
        world.approve(id);
        world.disclose(id);
    }

    let delivery = CommandBody::RecordDelivery {
        request: delivered,
        count: 1,
    };
    world.by("desk", delivery);
    [open, disclosed, delivered, other_order]
}

#[test]
fn an_ending_stops_every_request_of_its_order_that_is_not_delivered() {
    for (what, delivered) in [
        (Stated::Withdrawn, State::Delivered),
        (Stated::Annulled, State::Recalled),
    ] {
        let mut world = stocked();
        let parts = enter_parts(&mut world);
        world.adopt();

        let word = what.as_str();
        assert_eq!(world.end_order(ORDER, "intake-2", what), Outcome::Accepted);
        assert_eq!(
            parts.map(|id| world.view(id).state),
            [
                State::Withdrawn,
                State::Recalled,
                delivered,
                State::Disclosed
            ]
        );
        assert_eq!(
            parts.map(|id| statements(&world, id) == [word]),
            [true, true, true, false]
        );
    }
}

#[test]
fn an_ending_about_one_request_stops_the_others_only_with_the_feature() {
    for (version, expected) in [
        (CommandVersion::NEWEST, [State::Withdrawn, State::Recalled]),
        (
            version_before(Feature::OrderEndings),
            [State::InReview, State::Disclosed],
        ),
    ] {
        let mut world = stocked();
        let named = enter(&mut world, 1, 1);
        let [open, disclosed, ..] = enter_parts(&mut world);
        world.adopt_version(version);

        world.stated(named, "intake-2", Stated::Withdrawn);
        assert_eq!([open, disclosed].map(|id| world.view(id).state), expected);
    }
}

#[test]
fn a_repeated_ending_does_not_undo_its_revocation() {
    let mut world = stocked();
    let first = enter(&mut world, 1, 1);
    world.adopt();
    let ending = world.about_order(ORDER, "intake-2", Stated::Withdrawn);
    world.by("intake-2", ending.clone());
    world.pass(1);
    world.end_order(ORDER, "intake-3", Stated::Reinstated);

    let again = enter(&mut world, 1, 2);
    assert_eq!(world.by("intake-2", ending), Outcome::Accepted);
    assert_eq!(statements(&world, first), ["withdrawn", "reinstated"]);
    assert_eq!(world.view(again).state, State::InReview);
    assert!(statements(&world, again).is_empty());

    world.pass(1);
    world.end_order(ORDER, "intake-2", Stated::Withdrawn);
    assert_eq!(world.view(again).state, State::Withdrawn);
}

/// A restore can lose a revocation that the approvers remember, so they release again.
#[test]
fn a_second_ending_counts_although_the_vault_knows_no_revocation() {
    let mut world = stocked();
    world.adopt();
    world.end_order(ORDER, "intake-2", Stated::Withdrawn);
    let again = enter(&mut world, 1, 1);

    world.pass(1);
    world.end_order(ORDER, "intake-2", Stated::Withdrawn);
    assert_eq!(world.view(again).state, State::Withdrawn);
}

#[test]
fn a_stranger_a_forger_or_an_old_revocation_is_rejected() {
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
        assert_matches!(outcome, Outcome::Rejected(_));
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
