//! Tests that an approver forgets requests that ended long ago. This must not help a leader that
//! logs such a request again, or a clerk who gave it a very late expiry.

use std::time::Duration;

use bailiwick_envelope::change::LoggedOrder;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_types::{Digest, Role, codec};

use super::world::{Case, NOON, World, france, name, seat, signing_key};
use crate::checks::RequestRefusal;
use crate::earlier_requests::{EarlierRequests, Endings};
use crate::facts::LogFacts;
use crate::refusal::ReleaseRefusal;

const DAY: Duration = Duration::from_hours(24);
/// The number of days after its last leaf for which a request is certainly remembered. After
/// `FORGOTTEN` days it is certainly forgotten.
const REMEMBERED: u32 = 773;
const FORGOTTEN: u32 = REMEMBERED + 29;

/// Returns an approved request that expires in a hundred years.
fn long_lived_case(world: &mut World) -> Case {
    let mut request = world.request(1);
    request.not_after = NOON.plus(36_500 * DAY);
    let case = world.submit(&request);
    world.approve_by_quorums(&case);
    case
}

/// Sets the clock to `days` after the start, and logs a leaf at that time.
fn advance_days(world: &mut World, days: u32) {
    world.now = NOON.plus(days * DAY);
    let by = name("operator");
    world.log_leaf(LeafContent::Unfreeze { by });
    world.sync();
}

/// Logs the other kinds of leaf about a request: an order, a statement, a second look and a part of
/// its selection.
fn log_the_rest(world: &mut World, case: &Case) {
    let request = case.request.id();
    let key = signing_key("clerk");
    let ticket = OrderTicket {
        forum: france(),
        instrument: name("requisition"),
        authority: name("tribunal-paris"),
        officer: name("officer-martin"),
        order: case.request.documents,
        priority: TicketPriority::Routine,
        signature: None,
    };
    let order = LoggedOrder {
        request,
        subjects: 1,
        ticket,
    };

    let statement = CaseStatement::sign(request, Stated::NoticeSettled, name("clerk"), NOON, &key);
    let seat = seat(Role::Workflow, 1);
    let look = SecondLookStatement {
        request,
        role: seat.role,
        slot: seat.slot,
        decision: Digest([9; 32]),
        action: LookAction::TakeBack,
        at: NOON,
    };

    for content in [
        LeafContent::Order(Box::new(order)),
        LeafContent::Statement(Box::new(statement)),
        LeafContent::SecondLook(Box::new(SecondLook::sign(look, &key))),
        LeafContent::Part(case.selection.clone()),
    ] {
        world.log_leaf(content);
    }
}

/// Attack: a released request was recalled. After the approvers have forgotten it, a leader logs
/// all of its leaves again except the recall.
#[test]
fn forgotten_request_cannot_be_revived() {
    let mut world = World::new();
    let seat = seat(Role::Workflow, 1);
    let case = long_lived_case(&mut world);
    let request = case.request.id();
    let approvable = world.approvable(&case, seat).unwrap();
    drop(world.release_order(approvable).unwrap());
    log_the_rest(&mut world, &case);

    let is_about = |content: &LeafContent| content.request() == Some(request);
    let contents = world.leaves.iter().map(|leaf| leaf.content.clone());
    let again: Vec<LeafContent> = contents.filter(is_about).collect();
    world.log_leaf(LeafContent::Recall {
        request,
        reason: "annulled".to_owned(),
        by: name("judge"),
    });

    advance_days(&mut world, REMEMBERED);
    assert!(world.follower.facts().request(request).is_some());

    advance_days(&mut world, FORGOTTEN);
    let follower = &world.follower;
    assert!(follower.ended().has(request));
    assert!(follower.facts().request(request).is_none());
    assert!(follower.order_history().is_empty() && follower.second_looks().is_empty());
    assert!(follower.partitions().is_empty());

    // The index of releases by day is rebuilt when the facts are loaded.
    let facts = codec::encode_file(follower.facts()).unwrap();
    let read: LogFacts = codec::decode_file(&facts).unwrap();
    assert_eq!(read, *follower.facts());

    let before = follower.clone();
    for content in again {
        world.log_leaf(content);
    }

    let refused = world.release_refusal(&case, seat);
    let size = world.leaves.len() as u64;
    let not_there = RequestRefusal::NotIncluded { size };
    assert_eq!(refused, ReleaseRefusal::Request(not_there));

    let after = &world.follower;
    assert_eq!(after.facts(), before.facts());
    assert!(after.order_history().is_empty() && after.second_looks().is_empty());
    assert!(after.partitions().is_empty());
    assert_eq!(after.ended(), before.ended());

    // The request also stays ended in a log that continues this one.
    assert!(
        after
            .for_continued_log("bailiwick.example/FR/2")
            .ended()
            .has(request)
    );
}

/// Attack: a leader occasionally logs a leaf about a request, so that it is never forgotten. The
/// request expires all the same.
#[test]
fn a_request_that_is_not_forgotten_ends_too() {
    let mut world = World::new();
    let case = long_lived_case(&mut world);
    let request = case.request.id();
    world.now = NOON.plus(700 * DAY);
    world.log_leaf(LeafContent::Delivery { request, count: 0 });
    advance_days(&mut world, FORGOTTEN);
    assert!(world.follower.facts().request(request).is_some());
    let refused = world.release_refusal(&case, seat(Role::Workflow, 1));
    assert_eq!(refused, ReleaseRefusal::Request(RequestRefusal::Expired));
}

/// Vaults keep an answered request for years, until its users are notified. A repetition in that
/// time is still recognised as a duplicate.
#[test]
fn forgotten_answered_request_is_still_a_duplicate() {
    let mut world = World::new();
    let answered = world.approved_case();
    let approvable = world.approvable(&answered, seat(Role::Workflow, 1));
    drop(world.release_order(approvable.unwrap()).unwrap());

    let unanswered = world.submit(&world.request(2)).request.id();
    advance_days(&mut world, FORGOTTEN);
    let again = world.submit(&world.request(3)).request;
    world.sync();

    let follower = &world.follower;
    let id = answered.request.id();
    assert!([id, unanswered].iter().all(|id| follower.ended().has(*id)));

    let place = follower
        .facts()
        .request(again.id())
        .unwrap()
        .logged()
        .unwrap();

    let mut earlier = EarlierRequests::default();
    assert_eq!(earlier.unread(follower, place), [id]);
    assert!(
        earlier
            .related_earlier_requests(follower, place, &again, &Endings::default())
            .is_none(),
        "unread"
    );

    earlier.add_fetched(id, &answered.request).unwrap();
    let before = earlier
        .related_earlier_requests(follower, place, &again, &Endings::default())
        .unwrap();
    let answers: Vec<bool> = before.iter().map(|ended| ended.answered).collect();
    assert_eq!(answers, [true]);

    let mut earlier = EarlierRequests::default();
    assert!(earlier.note_missing(follower, id), "a vault may have none");
    assert!(earlier.unread(follower, place).is_empty());
}

/// An approver that is never restarted must not keep authorities, references and subjects forever.
#[test]
fn content_of_an_ended_request_is_forgotten() {
    let mut world = World::new();
    let answered = world.approved_case();
    let approvable = world.approvable(&answered, seat(Role::Workflow, 1));
    drop(world.release_order(approvable.unwrap()).unwrap());

    let unanswered = world.submit(&world.request(2)).request;
    let old = [&answered.request, &unanswered];
    let mut earlier = EarlierRequests::default();
    for request in old {
        earlier.add(request);
    }

    // `has_lapsed` is false for an unknown request, so it shows whether these are still known.
    let are_known = |earlier: &EarlierRequests, world: &World| {
        old.map(|request| earlier.has_lapsed(request.id(), &world.follower, world.now))
    };
    advance_days(&mut world, REMEMBERED);
    earlier.forget_ended(&world.follower);
    assert_eq!(are_known(&earlier, &world), [true, true]);

    advance_days(&mut world, FORGOTTEN);
    let next = world.submit(&world.request(3)).request.id();
    world.sync();
    earlier.forget_ended(&world.follower);
    assert_eq!(are_known(&earlier, &world), [false, false]);

    // An answered request that a vault still has is read again, and is kept until the follower
    // forgets more requests.
    let follower = &world.follower;
    let id = answered.request.id();
    let place = follower.facts().request(next).unwrap().logged().unwrap();
    assert_eq!(earlier.unread(follower, place), [id]);

    earlier.add_fetched(id, &answered.request).unwrap();
    earlier.forget_ended(follower);
    assert!(earlier.unread(follower, place).is_empty());
}
