//! Tests that a record which may be forged, or was stored after an order, ends no phone number.

use bailiwick_envelope::ending::{Doubt, DoubtfulEnding, Ending, EndingKind, TraceKind};
use bailiwick_envelope::extensions::{CarryRules, RequestProperties};
use bailiwick_envelope::numbers::{NumberEnd, NumberTag, StoredEnd};
use bailiwick_envelope::partition::{KeptScope, partition_of};
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::theft::Sender;
use bailiwick_shard::{CommandBody, Outcome, query};
use bailiwick_types::{Category, Digest, Timestamp};

use crate::deletions::purge;
use crate::extensions::entering;
use crate::kept::{allow, keep};
use crate::number_order::{delete, report_all, store};
use crate::numbers::{ago, enter_scope, ready, selected, spans, window};
use crate::retention::{kept, sweep};
use crate::searches;
use crate::thefts::declare;
use crate::unconfirmed::keeping;
use crate::world::*;

fn confirm(world: &mut World, number: u8, days: u32) {
    store(world, Some(number), ago(days).start());
}

fn end(world: &mut World, days: u32) {
    let at = EventTime::new(ago(days), Rank::NONE);
    report_all(
        world,
        vec![Ending::new(subject(1), at, EndingKind::AnyNumber)],
    );
}

/// Returns what a search is told about the subject's oldest number.
fn searched(world: &World) -> (NumberEnd, Vec<StoredEnd>) {
    let (mut request, labels) = enter_scope(world, window(21, 15));
    request.purpose = Purpose::Search;
    let asked = [(labels[0].position(0), labels[0].record)];
    let spans = query::number_spans(&world.store, &request, &asked).unwrap();
    let mut ends = query::number_ends(&world.store, &request, &asked).unwrap();
    (spans[0].unwrap().end, ends.remove(0))
}

/// Returns a world with a sound number of 20 days ago, and a thief's of 10 and 8 days ago.
fn after_theft() -> World {
    let mut world = ready();
    confirm(&mut world, 1, 20);
    world.wait(2 * 3600);
    let since = world.now;
    confirm(&mut world, 2, 10);
    confirm(&mut world, 3, 8);
    assert_eq!(selected(&world, 6, 5), [8]);
    declare(
        &mut world,
        &["olga", "omar"],
        (Sender::Backend, "backend-1"),
        since,
    );
    world.wait(120);
    world
}

#[test]
fn a_number_that_may_be_selected_despite_its_end_keeps_its_doubtful_ending() {
    let mut world = ready();
    confirm(&mut world, 1, 20);
    let at = EventTime::new(ago(15), Rank::NONE);
    let waiting = vec![Ending::new(subject(1), at, EndingKind::AnyNumber)];
    world.by("edge-1", keeping(&world, waiting));
    end(&mut world, 10);

    let (request, _) = enter_scope(&world, window(6, 5));
    let doubts = query::doubtful_endings(&world.store, &request).unwrap();
    let found = Vec::from_iter(doubts.iter().map(|doubt| (doubt.minute, doubt.ended_by)));
    assert_eq!(found, [(ago(15), Some(ago(10)))]);
}

#[test]
fn a_thiefs_number_hides_no_earlier_one() {
    let world = after_theft();
    assert_eq!(selected(&world, 6, 5), [20, 10, 8]);
    assert_eq!(
        spans(&world, 6, 5)[0],
        (ago(20), NumberEnd::NotBefore(ago(10)))
    );
    assert_eq!(searched(&world), (NumberEnd::Open, Vec::new()));

    // A sound number or ending still ends everything before it.
    let mut replaced = world.clone();
    confirm(&mut replaced, 4, 9);
    assert_eq!(selected(&replaced, 6, 5), [9, 8]);

    let mut ended = world.clone();
    end(&mut ended, 9);
    assert_eq!(selected(&ended, 6, 5), [8]);
    assert_eq!(searched(&ended).0, NumberEnd::At(ago(9)));

    let mut ended_later = world;
    end(&mut ended_later, 3);
    let (request, _) = enter_scope(&ended_later, window(6, 5));
    let first = query::doubtful_endings(&ended_later.store, &request).unwrap()[0];
    assert_eq!(
        (first.minute, first.doubt, first.ended_by),
        (ago(10), Doubt::Theft, Some(ago(3)))
    );
}

#[test]
fn an_ending_that_cannot_be_matched_hides_nobody_from_a_search() {
    let other_key = NumberTag([2, 0, 0, 1]);

    // The first ending's tag cannot be compared with the record's, and the second has no rank.
    for (days, kind) in [
        (10, EndingKind::Number(other_key)),
        (20, EndingKind::AnyNumber),
    ] {
        let mut world = ready();
        confirm(&mut world, 1, 20);
        let at = EventTime::new(ago(days), Rank::NONE);
        report_all(&mut world, vec![Ending::new(subject(1), at, kind)]);
        assert_eq!(searched(&world), (NumberEnd::Open, Vec::new()));

        let (request, _) = enter_scope(&world, window(6, 5));
        assert_eq!(
            query::doubtful_endings(&world.store, &request).unwrap(),
            [DoubtfulEnding::new(subject(1), ago(days), Doubt::Unmatched)]
        );

        end(&mut world, 3);
        assert_eq!(searched(&world).0, NumberEnd::At(ago(3)));
    }
}

#[test]
fn the_first_sound_record_stands_for_those_of_its_minute() {
    for category in Category::ALL {
        let mut world = ready();
        let since = world.now;

        // A thief sends the first record.
        let ids = [1, 2, 3, 4, 5].map(|nonce| {
            let mut record = searches::record(&mut world, 1, category, 7);
            record.minute = since.minute();
            let mut session = world.open("edge-1", nonce);
            searches::send(&mut world, &mut session, vec![record.clone()]);

            if nonce == 1 {
                declare(
                    &mut world,
                    &["olga", "omar"],
                    (Sender::Backend, "backend-1"),
                    since,
                );
            }

            world.wait(900);
            record.record
        });

        let (_, found) = searches::find_all(&world, category, 7);

        // An address also matches the search's entries for late addresses, which have the same
        // token here.
        let mut found: Vec<_> = found.iter().map(|label| label.record).collect();
        found.dedup();
        assert_eq!(found, [ids[1]], "{category:?}");

        if category == Category::Phone {
            let page = query::confirmations(&world.store, world.shard, &[subject(1)], None);
            assert_eq!(page.unwrap().records[0].label.record, ids[1]);
            let traces = query::number_traces(&world.store, &[subject(1)]).unwrap();
            let others = [0, 2, 3, 4].map(|index| TraceKind::Record(ids[index]));
            assert_eq!(
                Vec::from_iter(traces.iter().map(|trace| trace.kind)),
                others
            );
        }
    }
}

/// Returns how many records a request for the time from 6 to 5 days ago selects under these rules.
fn count_under(world: &World, rules: &CarryRules) -> u32 {
    let mut world = world.clone();
    let mut request: DisclosureRequest = enter_scope(&world, window(6, 5)).0;
    let list = RequestProperties::under_keys(1).bind_with_rules(&mut request, [1; 32], rules);
    match world.by("intake-1", entering(&world, &request, list.unwrap())) {
        Outcome::RequestLogged { count, .. } => count,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_request_can_ignore_what_was_stored_after_its_order() {
    let mut world = ready();
    confirm(&mut world, 1, 20);
    end(&mut world, 2);

    let issued_at = world.now;
    let rules = |issued_at: Timestamp| {
        let mut rules = CarryRules::default();
        (rules.ended_late, rules.issued_at) = (vec![subject(1)], issued_at);
        rules
    };
    world.wait(1);

    let mut replaced = world.clone();
    confirm(&mut replaced, 2, 10);

    // The policy's minimum retention keeps the deleted account's number.
    let mut deleted = world.clone();
    delete(&mut deleted, ago(10).start(), false);
    assert_eq!(purge(&mut deleted), 0);

    end(&mut world, 10);
    for (world, usual) in [(world, 0), (replaced, 1), (deleted, 0)] {
        assert_eq!(count_under(&world, &rules(world.now)), usual);
        assert_eq!(count_under(&world, &rules(issued_at)), usual + 1);
        let ends = [
            StoredEnd::new(ago(2), issued_at),
            StoredEnd::new(ago(10), world.now),
        ];
        assert_eq!(searched(&world).1, ends);
    }
}

#[test]
fn a_partition_keeps_a_selected_number_that_was_replaced_after_the_order() {
    let count = (2..)
        .find(|count| partition_of(&subject(1), *count) > 0)
        .unwrap();
    let home = World::partitioned(count);
    let mut world = World::further(&home, partition_of(&subject(1), count));
    world.adopt();
    confirm(&mut world, 1, 20);

    let mut rules = CarryRules::default();
    (rules.ended_late, rules.issued_at) = (vec![subject(1)], world.now);
    world.wait(1);
    confirm(&mut world, 2, 10);

    let mut request = DisclosureRequest {
        scope: window(6, 5),
        not_after: START.plus(DAY * 60),
        ..home.request(1, 1)
    };
    let list = RequestProperties::under_keys(1).bind_with_rules(&mut request, [1; 32], &rules);
    let body = CommandBody::FreezeExtendedPart {
        request: Box::new(request.clone()),
        spent: Vec::new(),
        extensions: list.unwrap(),
    };
    let Outcome::PartFrozen { selection, .. } = world.by("vault-1", body) else {
        panic!("no part");
    };

    assert_eq!(selection.count, 2);

    // The policy keeps a number for 60 days, so the older one is due.
    world.now = START.plus(DAY * 41);
    allow(&mut world, 10, 30);
    assert_eq!(sweep(&mut world.clone()), 1);

    let id = Digest(request.id().0);
    let scope = request.scope.clone();
    keep(&mut world, KeptScope { id, scope });
    assert_eq!((sweep(&mut world), kept(&world, 1)), (0, 2));

    world.now = request.kept_until().plus(DAY * 31);
    world.by("vault-1", CommandBody::Forget);
    let list = query::request_extensions(&world.store, request.id()).unwrap();
    assert_eq!(list, None);
}

#[test]
fn a_number_that_was_replaced_elsewhere_is_not_selected() {
    let mut world = ready();
    confirm(&mut world, 1, 20);
    for (named, count) in [(1, 0), (2, 1)] {
        let mut rules = CarryRules::default();
        rules.replaced.push(subject(named));
        assert_eq!(count_under(&world, &rules), count);
    }
}
