//! Tests a number's start and end in every order of arrival, for an account whose events lie on both
//! sides of a pseudonym key's start. Subjects 1 and 2 are its pseudonyms, and the test plays the edge.

use bailiwick_envelope::ending::{Ending, EndingKind, Successor, WaitingEnding};
use bailiwick_envelope::numbers::{NumberEnd, NumberTag};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::theft::Sender;
use bailiwick_shard::{CommandBody, Outcome, query};
use bailiwick_types::Minute;

use crate::number_order::{event_time, id, report_all, store_for, tag, time};
use crate::numbers::{ago, enter_scope, ready, window};
use crate::numbers_in_use;
use crate::retention::{kept, sweep};
use crate::thefts::declare;
use crate::unconfirmed::{confirm, keeping};
use crate::world::*;
use Event::{Confirm, End, OverBudget};

/// The second key has started this many days ago.
const KEY_START: u32 = 25;

#[derive(Clone, Copy, Debug)]
enum Event {
    Confirm(u8),
    End(EndingKind),
    OverBudget(EndingKind),
}

fn ending(key: u8, days: u32, kind: EndingKind) -> Ending {
    Ending::new(subject(key), event_time(time(days, 0)), kind)
}

fn keep(world: &mut World, ending: Ending) -> Option<WaitingEnding> {
    let body = keeping(world, vec![ending]);
    match world.by("edge-1", body) {
        Outcome::EndingsKept(mut waiting) => waiting.remove(0),
        other => panic!("{other:?}"),
    }
}

/// Returns the ending that a successor gives to a number under `key`.
fn back(key: u8, number: u8, successor: Successor) -> Ending {
    let named = if successor.is_certain {
        tag(number)
    } else {
        NumberTag::NONE
    };
    let at = event_time(successor.minute.start());
    if successor.is_ending {
        Ending::new(subject(key), at, EndingKind::Number(named)).for_other_case()
    } else {
        Ending::new(subject(key), at, EndingKind::ReplacedElsewhere(named))
    }
}

/// Sends an event that is dated `days` days ago, and tells the other pseudonym if it is in use.
fn send(world: &mut World, (days, event): (u32, Event)) {
    let in_use = query::subjects_with_numbers(&world.store, &[subject(1), subject(2)]).unwrap();
    let (own, other, is_told) = if days > KEY_START || in_use == [true, false] {
        (1, 2, in_use[1])
    } else {
        (2, 1, in_use[0])
    };
    let copy = |kind| ending(other, days, kind).for_other_case();
    match event {
        Confirm(number) => store_for(world, own, Some(number), time(days, 0)),
        End(kind) => drop(report_all(world, vec![ending(own, days, kind)])),
        OverBudget(kind) => drop(keep(world, ending(own, days, kind))),
    }
    match event {
        _ if !is_told => {}
        End(kind) => drop(report_all(world, vec![copy(kind)])),
        OverBudget(kind) => drop(keep(world, copy(kind))),
        Confirm(number) => {
            let note = EndingKind::EarlierRecord(id(time(days, 0)), tag(number));
            if own < other
                && let Some(waiting) = keep(world, copy(note))
            {
                keep(world, back(own, number, waiting.successor));
            }
            let question = copy(EndingKind::ConfirmedElsewhere(tag(number)));
            if let Some(successor) = report_all(world, vec![question])[0].successor {
                report_all(world, vec![back(own, number, successor)]);
            }
        }
    }
}

/// Returns the state after each order of arrival, with that order.
fn every_order(world: &World, events: &[(u32, Event)]) -> Vec<(World, String)> {
    if events.is_empty() {
        return vec![(world.clone(), String::new())];
    }
    let mut results = Vec::new();
    for index in 0..events.len() {
        let (mut world, mut rest) = (world.clone(), events.to_vec());
        let first = rest.remove(index);
        send(&mut world, first);
        for (world, order) in every_order(&world, &rest) {
            results.push((world, format!("{first:?} {order}")));
        }
    }
    results
}

/// Returns the periods that an answer about one day states, each with whether its end is doubtful.
fn periods(world: &World, days: u32) -> Vec<(Minute, NumberEnd, bool)> {
    let mut scope = window(days, days - 1);
    scope.push(ScopeLine {
        subject: subject(2),
        ..scope[0].clone()
    });
    let (request, labels) = enter_scope(world, scope);
    let doubts = query::doubtful_endings(&world.store, &request).unwrap();
    let selected: Vec<_> = labels.iter().map(|label| label.record).collect();
    let links = query::number_links(&world.store, &request, &selected).unwrap();
    let earlier: Vec<_> = links.iter().filter_map(|link| link.earlier).collect();
    let earlier = query::number_links(&world.store, &request, &earlier).unwrap();
    links
        .iter()
        .map(|link| (link.start(&earlier), link.span.end, !doubts.is_empty()))
        .collect()
}

#[test]
fn a_number_has_its_true_start_and_end_in_every_order_of_arrival() {
    let world = ready();
    let by_id = End(EndingKind::Record(id(time(30, 0))));
    let (any, another) = (End(EndingKind::AnyNumber), End(EndingKind::Number(tag(2))));
    let (same, other) = (Confirm(1), Confirm(2));
    let until = |days| NumberEnd::At(ago(days));
    for (events, day, start, end) in [
        (&[(20, same), (18, same)][..], 15, 30, NumberEnd::Open),
        (&[(22, another), (20, same)], 15, 30, NumberEnd::Open),
        (&[(35, same), (20, same)], 15, 35, NumberEnd::Open),
        (&[(35, other), (20, same)], 15, 30, NumberEnd::Open),
        (&[(28, other), (20, same)], 15, 20, NumberEnd::Open),
        (&[(28, any), (20, same)], 15, 20, NumberEnd::Open),
        (&[(22, any), (20, same)], 15, 20, NumberEnd::Open),
        (&[(22, other), (20, same)], 15, 20, NumberEnd::Open),
        (&[(20, other), (18, other)], 15, 20, NumberEnd::Open),
        (&[(20, same), (10, by_id)], 15, 30, until(10)),
        (&[(20, by_id), (10, other)], 22, 30, until(20)),
        (&[(20, by_id)], 22, 30, until(20)),
    ] {
        for (world, order) in every_order(&world, &[&[(30, same)][..], events].concat()) {
            assert_eq!(periods(&world, day), [(ago(start), end, false)], "{order}");
        }
    }
}

#[test]
fn an_unconfirmed_ending_is_shown_and_then_takes_effect_in_every_order_of_arrival() {
    let world = ready();
    for kind in [
        EndingKind::AnyNumber,
        EndingKind::Number(tag(1)),
        EndingKind::Record(id(time(30, 0))),
    ] {
        let events = [(30, Confirm(1)), (20, OverBudget(kind)), (10, Confirm(2))];
        for (mut world, order) in every_order(&world, &events) {
            let doubtful = (ago(30), NumberEnd::NotBefore(ago(20)), true);
            assert_eq!(periods(&world, 15), [doubtful], "{order}");
            assert_eq!(confirm(&mut world), 0);
            assert_eq!(periods(&world, 15), [], "{order}");
            let certain = (ago(30), NumberEnd::At(ago(20)), false);
            assert_eq!(periods(&world, 22), [certain], "{order}");
        }
    }
}

#[test]
fn the_reply_to_a_note_names_the_endings_sender_and_leaves_out_a_thief() {
    let mut world = ready();
    let note = ending(2, 30, EndingKind::EarlierRecord(id(time(30, 0)), tag(1)));
    keep(&mut world, ending(2, 22, EndingKind::Number(tag(2))));
    keep(&mut world, ending(2, 20, EndingKind::AnyNumber));
    let expected = WaitingEnding::new(event_time(time(20, 0)), "backend-1".parse().ok());
    assert_eq!(keep(&mut world, note), Some(expected));

    send(&mut world, (10, Confirm(2)));
    let thief = (Sender::Backend, "backend-1");
    declare(&mut world, &["olga", "omar"], thief, START);
    let body = CommandBody::KeepEndings {
        shard: world.shard,
        backend: None,
        endings: vec![note],
    };
    assert_eq!(world.by("edge-1", body), Outcome::EndingsKept(vec![None]));
}

#[test]
fn a_deleted_or_refused_number_is_the_successor_of_a_late_record() {
    for is_refused in [false, true] {
        let mut world = numbers_in_use::ready();
        store_for(&mut world, 2, Some(1), time(250, 0));
        if is_refused {
            keep(
                &mut world,
                ending(2, 300, EndingKind::ConfirmedElsewhere(tag(2))),
            );
        } else {
            store_for(&mut world, 2, Some(2), time(300, 0));
            world.wait(8 * 86_400);
            sweep(&mut world);
        }
        assert_eq!(kept(&world, 2), 1);
        let question = ending(2, 400, EndingKind::ConfirmedElsewhere(tag(1)));
        let receipts = report_all(&mut world, vec![question.for_other_case()]);
        let expected = Successor::confirmation(event_time(time(300, 0)), is_refused);
        assert_eq!(receipts[0].successor, Some(expected));
    }
}

#[test]
fn a_thiefs_note_stops_disarming_an_ending_once_the_theft_is_declared() {
    let mut world = ready();
    let record = id(time(20, 0));
    report_all(&mut world, vec![ending(2, 10, EndingKind::Record(record))]);
    keep(
        &mut world,
        ending(2, 30, EndingKind::EarlierRecord(record, tag(9))),
    );
    store_for(&mut world, 2, Some(1), time(20, 0));
    let thief = (Sender::Backend, "backend-1");
    declare(&mut world, &["olga", "omar"], thief, START);
    assert_eq!(
        periods(&world, 15),
        [(ago(20), NumberEnd::At(ago(10)), false)]
    );
}
