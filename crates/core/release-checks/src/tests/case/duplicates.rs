//! Tests rule R20, which refuses an order that repeats an open or a released request.

use bailiwick_envelope::Signature;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::statement::Stated;
use bailiwick_types::limits::CASES_KEPT;
use bailiwick_types::{Category, Digest, RequestState, Role};

use super::super::world::{Case, NOON, World, name, seat, signing_key};
use super::refusing_disposition;
use super::story::{HOUR, Story};
use crate::earlier_requests::{EarlierRequests, Endings};

/// Rule R20 does not pass while an earlier request is unread. An approver notices a substituted
/// request, and sees when another authority has asked about the same person.
#[test]
fn order_shopping_is_seen() {
    let mut story = Story::new();
    let filing = story.filing(1);
    let first = story.submit_filing(filing);
    let mut filing = story.other_case(2);
    filing.request.authority = name("parquet-paris");
    filing.officer = "officer-petit";
    filing.key = signing_key("officer-petit");

    let shopped = [
        ("tribunal-paris", "parquet-paris"),
        ("officer-martin", "officer-petit"),
        ("investigating-judge", "prosecutor"),
    ];
    for (from, to) in shopped {
        filing.order = filing.order.replace(from, to);
    }

    let second = story.submit_filing(filing);
    story.world.earlier = Default::default();
    let unread = AssessedDisposition::Incomplete { rule: 20 };
    assert_eq!(story.assess(&second), unread);

    // A vault sends a different request in place of the one that would reveal the order shopping.
    let asked_id = first.request.id();
    let received_id = second.request.id();
    let lie = story.world.earlier.add_fetched(asked_id, &second.request);
    assert_eq!(lie.unwrap_err().shown, received_id);
    assert_eq!(story.assess(&second), unread);

    let place = story
        .world
        .follower
        .facts()
        .request(received_id)
        .unwrap()
        .logged()
        .unwrap();

    let follower = &story.world.follower;
    assert_eq!(story.world.earlier.unread(follower, place), [asked_id]);
    story
        .world
        .earlier
        .add_fetched(asked_id, &first.request)
        .unwrap();
    assert_eq!(story.assess(&second), AssessedDisposition::Review);

    // The same authority asks again with the same case and scope.
    let filing = story.filing(3);
    story
        .world
        .earlier
        .add_fetched(received_id, &second.request)
        .unwrap();

    let again = story.submit_filing(filing);
    assert_eq!(
        story.assess(&again),
        refusing_disposition(20, RefusalCode::Duplicate)
    );
}

/// Vaults delete requests that ended long ago. An approver that has since restarted and cannot read
/// them still assesses new orders. It does not accept that a request is missing while the vault
/// must still have it.
#[test]
fn a_forgotten_request_stops_no_later_order() {
    let mut story = Story::new();
    let filing = story.filing(1);
    let first = story.submit_filing(filing);
    let id = first.request.id();

    // The request was still open when an approver released it.
    let released_at = NOON.plus(24 * HOUR);
    story.world.now = released_at;

    let seat = seat(Role::Workflow, 1);
    story.world.log_leaf(LeafContent::Release(ReleaseIntent {
        request: id,
        selection: first.selection.id(),
        role: seat.role,
        slot: seat.slot,
        count: first.selection.count,
        recipient: first.request.recipient.key.recipient_hash(),
        signature: Signature([0; 64]),
    }));

    let forgotten_at = released_at.plus(CASES_KEPT);
    story.world.now = forgotten_at.minus(HOUR);
    let filing = story.filing(2);
    let again = story.submit_filing(filing).request;
    story.world.sync();

    let place = story
        .world
        .follower
        .facts()
        .request(again.id())
        .unwrap()
        .logged()
        .unwrap();

    let mut earlier = EarlierRequests::default();
    let before = |earlier: &EarlierRequests, world: &World| {
        let related = earlier.related_earlier_requests(
            &world.follower,
            place,
            &again,
            &Endings::default(),
        )?;
        Some(related.len())
    };
    assert!(!earlier.note_missing(&story.world.follower, id), "withheld");
    assert_eq!(earlier.unread(&story.world.follower, place), [id]);
    assert_eq!(before(&earlier, &story.world), None);

    story.world.now = forgotten_at;
    let by = name("operator");
    story.world.log_leaf(LeafContent::Unfreeze { by });
    story.world.sync();
    assert_eq!(earlier.unread(&story.world.follower, place), [id]);
    assert_eq!(before(&earlier, &story.world), None, "nobody has asked");
    assert!(earlier.note_missing(&story.world.follower, id));
    assert!(earlier.unread(&story.world.follower, place).is_empty());
    assert_eq!(before(&earlier, &story.world), Some(0));

    // If a vault still has the request and sends it, the request counts.
    earlier.add_fetched(id, &first.request).unwrap();
    assert_eq!(before(&earlier, &story.world), Some(1));
}

/// A later generation of an undecided request is the same order. A later generation of a refused
/// request is a second attempt, and reviewers are told about it.
#[test]
fn later_generation_of_a_refused_request_is_a_second_attempt() {
    for refused in [false, true] {
        let mut story = Story::new();
        let filing = story.filing(1);
        let first = story.submit_filing(filing);
        if refused {
            let request = first.request.id();
            let code = RefusalCode::Overbroad;
            story.world.log_leaf(LeafContent::Refusal { request, code });
        }

        let mut filing = story.filing(2);
        filing.request.generation = 2;
        let again = story.submit_filing(filing);

        // This makes the approver read the log to its end.
        story.assess(&again);
        let again = again.request;
        let follower = &story.world.follower;
        let place = follower
            .facts()
            .request(again.id())
            .unwrap()
            .logged()
            .unwrap();

        let mut earlier = EarlierRequests::default();
        earlier.add(&first.request);
        let answered: Vec<bool> = earlier
            .related_earlier_requests(follower, place, &again, &Endings::default())
            .unwrap()
            .iter()
            .map(|earlier| earlier.answered)
            .collect();
        let expected: &[bool] = if refused { &[false] } else { &[] };
        assert_eq!(answered, expected);
    }
}

/// While the first request is open, its repetition is refused with and without records. A vault
/// that falsely calls a request with records `no-data` gains nothing.
#[test]
fn an_order_that_has_ended_without_records_makes_no_duplicate() {
    let duplicate = refusing_disposition(20, RefusalCode::Duplicate);
    for (is_empty, after_end) in [(true, AssessedDisposition::Review), (false, duplicate)] {
        let mut story = Story::new();
        let filing = story.filing(1);
        let (request, ticket) = story.seal(filing);
        let mut first = story.world.find(&request);
        if is_empty {
            first.selection.count = 0;
        }

        story.submit_selection(&first, ticket);
        let filing = story.filing(2);
        let again = story.submit_filing(filing);
        let to_fetch = |story: &Story| {
            let World {
                follower, earlier, ..
            } = &story.world;
            let history = follower.facts().request(again.request.id()).unwrap();
            earlier.to_fetch(follower, history.logged().unwrap(), &again.request)
        };

        let id = request.id();
        story.world.earlier.note_state(id, RequestState::Triage);
        assert_eq!(story.assess(&again), duplicate);
        assert_eq!(to_fetch(&story) == [id], is_empty);

        story.world.earlier.note_state(id, RequestState::NoData);
        assert_eq!(story.assess(&again), after_end);
        assert_eq!(to_fetch(&story), []);
    }
}

pub(super) fn log_release(story: &mut Story, case: &Case) {
    let seat = seat(Role::Workflow, 2);
    story.world.log_leaf(LeafContent::Release(ReleaseIntent {
        request: case.request.id(),
        selection: case.selection.id(),
        role: seat.role,
        slot: seat.slot,
        count: case.selection.count,
        recipient: case.request.recipient.key.recipient_hash(),
        signature: Signature([0; 64]),
    }));
}

pub(super) fn log_recall(story: &mut Story, case: &Case) {
    story.world.log_leaf(LeafContent::Recall {
        request: case.request.id(),
        reason: "corrected".to_owned(),
        by: name("clerk"),
    });
}

pub(super) fn log_delivery(story: &mut Story, case: &Case) {
    story.world.log_leaf(LeafContent::Delivery {
        request: case.request.id(),
        count: case.selection.count,
    });
}

/// A recall says nothing about an order, so the reviewers judge it again. Only the very same order
/// stays a duplicate, and only if its records were delivered.
#[test]
fn a_recalled_release_may_be_repeated_unless_the_same_order_has_its_records() {
    let duplicate = refusing_disposition(20, RefusalCode::Duplicate);
    for (is_delivered, is_recalled, is_corrected, expected) in [
        (true, true, true, AssessedDisposition::Review),
        (false, true, true, AssessedDisposition::Review),
        (false, true, false, AssessedDisposition::Review),
        (true, true, false, duplicate),
        (false, false, true, duplicate),
        (true, false, true, duplicate),
    ] {
        let row = format!("{is_delivered} {is_recalled} {is_corrected}");
        let mut story = Story::new();
        let filing = story.filing(1);
        let first = story.submit_filing(filing);
        log_release(&mut story, &first);
        if is_delivered {
            log_delivery(&mut story, &first);
        }
        if is_recalled {
            log_recall(&mut story, &first);
        }

        let mut filing = story.filing(2);
        if is_corrected {
            filing.attachments = vec![Digest([9; 32])];
        }

        let again = story.submit_filing(filing);
        assert_eq!(story.assess(&again), expected, "{row}");
        let (_, known_case) = story
            .world
            .assemble_case(&again, seat(Role::Workflow, 1))
            .unwrap();
        let earlier = known_case.facts().unwrap().earlier.as_ref();
        assert_eq!(earlier.map(Vec::len), Some(1));
    }
}

#[test]
fn an_order_that_was_objected_to_before_its_release_is_not_entered_again() {
    let duplicate = refusing_disposition(20, RefusalCode::Duplicate);
    let review = AssessedDisposition::Review;
    let to_panel = AssessedDisposition::Escalate { rule: 20 };
    for (stated, change, expected) in [
        (Stated::Notified, "none", review),
        (Stated::EnforcingObjected, "none", duplicate),
        (Stated::EnforcingObjected, "generation", duplicate),
        (Stated::EnforcingObjected, "two lines", duplicate),
        (Stated::EnforcingObjected, "narrower", to_panel),
        (Stated::EnforcingObjected, "new order", review),
    ] {
        let row = format!("{stated:?} {change}");
        let mut story = Story::new();
        let filing = story.filing(1);
        let first = story.submit_filing(filing);
        story.log_statement(&first, "otto", stated);
        log_recall(&mut story, &first);

        story.world.now = NOON.plus(2 * HOUR);
        let mut filing = story.filing(2);
        match change {
            "generation" => filing.request.generation = 2,
            "narrower" => filing.request.scope[0].from.0 += 1,
            "two lines" => {
                let whole = filing.request.scope.remove(0);
                filing
                    .request
                    .scope
                    .extend(Category::ALL.map(|kind| ScopeLine {
                        categories: vec![kind],
                        ..whole.clone()
                    }));
            }
            "new order" => {
                filing.order = filing.order.replace("11-24T08:00", "11-24T13:00");
                filing.signed_at = story.world.now;
            }
            _ => {}
        }

        let again = story.submit_filing(filing);
        assert_eq!(story.assess(&again), expected, "{row}");
    }
}

/// A clerk may enter an order before its officer has signed it, and may type its reference
/// differently. That request cannot be released, so the signed order is not a duplicate, unless an
/// approver released it anyway.
#[test]
fn a_signed_order_is_no_duplicate_of_its_unsigned_version() {
    for released in [false, true] {
        let mut story = Story::new();
        let mut typed = story.filing(1).request;
        typed.reference = "2026-1".to_owned();

        let typed = story.world.with_document(typed);
        let unsigned = story.world.submit(&typed);
        story.world.earlier.add(&typed);
        story.approve(&unsigned);
        assert!(
            story.run_release_checks(&unsigned).is_err(),
            "it has no order"
        );

        if released {
            log_release(&mut story, &unsigned);
        }

        let filing = story.filing(2);
        let signed = story.submit_filing(filing);
        let expected = if released {
            refusing_disposition(20, RefusalCode::Duplicate)
        } else {
            AssessedDisposition::Review
        };
        assert_eq!(story.assess(&signed), expected);

        // Entering the signed order a second time is a duplicate.
        let filing = story.filing(3);
        let again = story.submit_filing(filing);
        assert_eq!(
            story.assess(&again),
            refusing_disposition(20, RefusalCode::Duplicate)
        );
    }
}

/// Attack: an order is entered a second time in the name of another state, whose policy may not
/// require an order. No vault recalls that request, even if the other is marked as its next
/// generation, so both would be answered.
#[test]
fn a_request_of_another_forum_is_no_earlier_version() {
    for generation in [1, 2] {
        let mut story = Story::new();
        let mut elsewhere = story.filing(1).request;
        elsewhere.forum = "DE".parse().unwrap();
        let elsewhere = story.world.with_document(elsewhere);
        story.world.submit(&elsewhere);
        story.world.earlier.add(&elsewhere);
        let mut filing = story.filing(2);
        filing.request.generation = generation;
        let signed = story.submit_filing(filing);
        let expected = refusing_disposition(20, RefusalCode::Duplicate);
        assert_eq!(story.assess(&signed), expected, "{generation}");
    }
}
