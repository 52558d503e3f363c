//! Tests the review queue: its order by urgency, its list of reviewers who still have to decide,
//! and the rows that a page reads with many open requests.

use std::assert_matches;
use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::assessment::AssessedDisposition as Says;
use bailiwick_envelope::case::Awaited;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_shard::office_queue::{OfficeQuery, office_queue};
use bailiwick_shard::queue::{QueuePage, QueueQuery, review_queue};
use bailiwick_shard::{CommandBody, Outcome, query};
use bailiwick_types::{Digest, RequestId, RequestState, Role, Slot};

use crate::continuation::{ended, sign};
use crate::cost::{CountingStore, rows_read};
use crate::orders::{stocked, ticket, triaged};
use crate::world::*;

const ALL: QueueQuery = QueueQuery {
    after: None,
    limit: 100,
    seat: None,
};

fn filled() -> World {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 3);
    world.append(&mut session, records);
    world
}

fn queue(world: &World, query: QueueQuery) -> QueuePage {
    review_queue(&world.store, query, world.now).expect("memory")
}

fn ids(page: &QueuePage) -> Vec<RequestId> {
    page.entries.iter().map(|entry| entry.id).collect()
}

/// Enters a request that lapses after `hours`.
fn entered(world: &mut World, salt: u8, hours: u64) -> RequestId {
    let mut request = world.request(1, salt);
    request.not_after = world.now.plus(Duration::from_secs(hours * 3600));
    match world.submit(&request) {
        Outcome::RequestLogged { request, .. } => request,
        other => panic!("{other:?}"),
    }
}

#[test]
fn the_most_urgent_comes_first_and_pages_go_on_where_they_ended() {
    let mut world = filled();
    let late = entered(&mut world, 1, 40);
    let soon = entered(&mut world, 2, 2);
    let same = entered(&mut world, 3, 2);
    let page = queue(&world, ALL);
    assert_eq!(ids(&page), [soon, same, late]);
    assert_eq!((page.more, page.open, page.overdue), (false, 3, 0));

    let first = queue(&world, QueueQuery { limit: 2, ..ALL });
    assert_eq!((ids(&first), first.more), (vec![soon, same], true));
    let after = first.entries.last().map(|entry| entry.place);
    let second = queue(&world, QueueQuery { after, ..ALL });
    assert_eq!((ids(&second), second.more), (vec![late], false));

    // A lapsed request leaves the queue even before its new state is stored.
    world.wait(3 * 3600);
    let page = queue(&world, ALL);
    assert_eq!((ids(&page), page.open), (vec![late], 1));
}

/// Requests end with their log, so the queue must not list them after the log continues under a new
/// origin.
#[test]
fn nobody_is_asked_about_a_request_of_the_log_before() {
    let mut world = filled();
    entered(&mut world, 1, 40);
    entered(&mut world, 2, 2);
    let continuation = ended(&mut world, "a fire");
    let page = queue(&world, ALL);
    assert_eq!((ids(&page), page.open), (vec![], 0));
    for role in Role::ALL {
        for number in [1, 2] {
            sign(&mut world, &continuation, role, number);
        }
    }
    world.by("operator", CommandBody::Unfreeze);
    let new = entered(&mut world, 3, 40);
    let page = queue(&world, ALL);
    assert_eq!((ids(&page), page.open), (vec![new], 1));
}

#[test]
fn the_queue_lists_undecided_reviewers() {
    let mut world = filled();
    let id = entered(&mut world, 1, 40);
    let of = |role| (1..=3).map(move |number| (role, slot(number)));
    let everybody: Vec<(Role, Slot)> = Role::ALL.into_iter().flat_map(of).collect();
    let entry = queue(&world, ALL).entries.remove(0);
    assert_eq!(entry.undecided, everybody);

    let approvals = |workflow, legal| {
        [
            Awaited::Approvals(Role::Workflow, workflow),
            Awaited::Approvals(Role::LegalReview, legal),
        ]
    };
    assert_eq!(entry.awaited, approvals(2, 2));

    world.decide(id, Role::Workflow, 2, Decision::Approve);
    let refused = Decision::Refuse(RefusalCode::Overbroad);
    world.decide(id, Role::LegalReview, 1, refused);

    let entry = queue(&world, ALL).entries.remove(0);
    assert_eq!(entry.awaited, approvals(1, 2));
    let gone = [(Role::Workflow, slot(2)), (Role::LegalReview, slot(1))];
    let rest: Vec<_> = everybody
        .into_iter()
        .filter(|seat| !gone.contains(seat))
        .collect();
    assert_eq!(entry.undecided, rest);

    // Each reviewer sees only the requests that they have not decided yet.
    let for_seat = |role, number| QueueQuery {
        seat: Some((role, slot(number))),
        ..ALL
    };
    assert!(
        queue(&world, for_seat(Role::Workflow, 2))
            .entries
            .is_empty()
    );
    assert_eq!(queue(&world, for_seat(Role::Workflow, 1)).entries.len(), 1);

    // An approved request leaves the queue.
    world.decide(id, Role::Workflow, 1, Decision::Approve);
    world.decide(id, Role::LegalReview, 2, Decision::Approve);
    world.decide(id, Role::LegalReview, 3, Decision::Approve);
    assert_eq!(world.view(id).state, RequestState::Approved);
    assert_eq!(
        (queue(&world, ALL).entries.len(), queue(&world, ALL).open),
        (0, 0)
    );
}

/// Requests that wait for other parties must not crowd out the tasks of the desk's staff or the
/// rights panel.
#[test]
fn a_desk_finds_its_own_work_among_that_of_others() {
    let mut world = stocked();
    world.seat_panel();
    let entered = |world: &mut World, salt: u8, priority: Option<TicketPriority>| {
        world.enter(1, priority.map(ticket), |request| {
            request.reference = format!("case-{salt}");
        })
    };
    let reviewed = [1, 2, 3].map(|salt| entered(&mut world, salt, None));

    let signed = Some(TicketPriority::Routine);
    let incomplete = [4, 5, 6].map(|salt| entered(&mut world, salt, signed));
    let escalated = [7, 8].map(|salt| entered(&mut world, salt, signed));

    for id in incomplete {
        world.assess_all(id, Says::Incomplete { rule: 9 });
    }

    for id in escalated {
        world.assess_all(id, Says::Review);
        world.assess(id, Role::Workflow, 3, Says::Escalate { rule: 12 });
    }

    let mut query = OfficeQuery {
        limit: 2,
        entered: [reviewed[2], RequestId([1; 32])].into(),
    };
    let page = office_queue(&world.store, &query, world.now).expect("memory");
    let found: BTreeSet<_> = page.entries.iter().map(|entry| entry.id).collect();
    let [first, second, last] = incomplete;
    let wanted = [first, second, escalated[0], escalated[1], reviewed[2]];
    assert_eq!(found, BTreeSet::from(wanted));
    assert!(page.entries.is_sorted_by_key(|entry| entry.place));
    assert_eq!((page.more, page.more_panel), (true, false));
    assert_eq!(page.waiting, [reviewed[2]]);

    query.limit = 3;
    let page = office_queue(&world.store, &query, world.now).expect("memory");
    assert!(!page.more && page.entries.iter().any(|entry| entry.id == last));
}

/// A page reads one short row of each request for its totals, and one batch of entries. An intake
/// desk's view reads each entry once.
#[test]
fn a_page_of_ten_thousand_open_requests_reads_one_row_of_each() {
    const OPEN: u32 = 10_000;
    let mut world = filled();
    for number in 0..OPEN {
        let mut request = world.request(1, 1);
        request.reference = format!("case-{number}");
        request.not_after = world
            .now
            .plus(Duration::from_secs(u64::from(OPEN - number) + 60));

        let outcome = world.submit(&request);
        assert_matches!(outcome, Outcome::RequestLogged { count: 3, .. });
    }

    // The shard has room for more requests than that, and the total counts all of them.
    let own = world.enter(1, None, |request| request.reference = "one more".to_owned());
    let last = queue(&world, ALL).entries.last().map(|entry| entry.place);
    let questions = [
        ("first page", ALL),
        ("second page", QueueQuery { after: last, ..ALL }),
        (
            "a reviewer's own",
            QueueQuery {
                seat: Some((Role::LegalReview, slot(3))),
                ..ALL
            },
        ),
    ];

    let store = CountingStore {
        inner: world.store.clone(),
        ..CountingStore::default()
    };
    for (what, question) in questions {
        let rows = rows_read(&store, || {
            let page = review_queue(&store, question, world.now).expect("memory");
            assert_eq!((page.entries.len(), page.open), (100, OPEN + 1));
        });
        assert!(rows < OPEN as usize + 300, "{what}: {rows} rows");
    }

    let query = OfficeQuery {
        limit: 100,
        entered: [own].into(),
    };
    let rows = rows_read(&store, || {
        let page = office_queue(&store, &query, world.now).expect("memory");
        assert_eq!(page.waiting, [own]);
    });
    assert!(rows < OPEN as usize + 50, "a desk's view: {rows} rows");
}

#[test]
fn requests_about_a_subject_are_listed_oldest_first() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let records = [1, 2].map(|number| world.records_of(number, 1));
    world.append(&mut session, records.concat());

    let asked: Vec<_> = (1..=5).map(|salt| world.submitted(1, salt)).collect();
    let other = world.submitted(2, 6);
    let about = |number, limit| {
        let (found, more) =
            query::requests_about(&world.store, &[subject(number)], None, limit, world.now)
                .unwrap();
        (found.iter().map(|view| view.id).collect::<Vec<_>>(), more)
    };
    assert_eq!(about(1, 9), (asked.clone(), false));
    assert_eq!(about(1, 2), (asked[3..].to_vec(), true));
    assert_eq!(about(2, 2), (vec![other], false));
    assert_eq!(about(3, 2), (Vec::new(), false));
}

/// The same people have different pseudonyms in another jurisdiction, so requests there are found
/// by the order's digest.
#[test]
fn requests_of_one_order_are_found_without_their_subjects() {
    let (world, id) = triaged(TicketPriority::Routine);
    let of = |order| {
        let (found, _) = query::requests_about(&world.store, &[], order, 9, world.now).unwrap();
        found.iter().map(|view| view.id).collect::<Vec<_>>()
    };
    let order = ticket(TicketPriority::Routine).order;
    assert_eq!(of(Some(order)), [id]);
    assert_eq!(of(Some(Digest([9; 32]))), []);
    assert_eq!(of(None), []);
}

/// A person who types the start of an id or a case reference must find the request. A recipient
/// must find only its own requests.
#[test]
fn a_request_is_found_by_what_people_type() {
    let mut world = filled();
    let [first, second] = [1, 2].map(|salt| world.submitted(1, salt));
    let named = |text: &str, recipient: Option<&str>| {
        let recipient = recipient.map(name);
        let found =
            query::requests_named(&world.store, text, recipient.as_ref(), 9, world.now).unwrap();
        found.0.iter().map(|view| view.id).collect::<Vec<_>>()
    };
    let id = first.to_string();
    assert_eq!(named(&id[..8], None), [first]);
    assert_eq!(named(&id[..20].to_uppercase(), None), [first]);
    assert_eq!(named(&id[..7], None), []);
    assert_eq!(named("CASE 2", None), [second]);
    assert_eq!(named("case-2", Some("desk")), [second]);
    assert_eq!(named("case-2", Some("other")), []);
}

/// If the policy requires tickets, reviewers cannot approve a request without one, so it is shown
/// as waiting for the authority. This also holds for requests that earlier builds logged.
#[test]
fn an_unsigned_request_waits_for_its_authority() {
    let mut world = World::governed();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 3);
    world.append(&mut session, records);

    let id = world.submitted(1, 1);
    let asks_reviewers = |awaited: &[Awaited]| matches!(awaited[0], Awaited::Approvals(..));
    assert!(asks_reviewers(&world.view(id).awaited));
    assert!(asks_reviewers(&queue(&world, ALL).entries[0].awaited));

    world.by("vault-1", CommandBody::OpenReportPeriod);
    let order = Awaited::Correction(world.view(id).request.not_after);
    assert_eq!(world.view(id).awaited, [order]);

    let entry = queue(&world, ALL).entries.remove(0);
    assert_eq!((entry.awaited, entry.undecided), (vec![order], Vec::new()));
    let Outcome::Rejected(refused) = world.decide(id, Role::Workflow, 1, Decision::Approve) else {
        panic!("nobody can approve it");
    };
    assert_eq!(refused.code(), "decision-no-order");
}
