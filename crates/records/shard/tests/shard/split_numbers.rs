//! Tests a number's start and end in every order of arrival, for an account whose events lie on
//! both sides of a pseudonym key's start. Subjects 1 and 2 are its pseudonyms, and the test plays
//! the edge.

use bailiwick_envelope::ending::{Doubt, Ending, EndingKind, Successor, TraceKind, WaitingEnding};
use bailiwick_envelope::numbers::{NumberEnd, NumberTag};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::retraction::{Retraction, RetractionAction};
use bailiwick_envelope::theft::Sender;
use bailiwick_shard::{CommandBody, Feature, Outcome, query};
use bailiwick_types::{Minute, Role};

use crate::backups::restored;
use crate::compat::version_before;
use crate::number_order::{CONCEALED, event_time, id, report_all, store_for, tag, time};
use crate::numbers::{ago, enter_scope, ready, window};
use crate::numbers_in_use;
use crate::retention::{kept, sweep};
use crate::retractions;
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

/// Returns the ending that the next event gives to a number under `key`.
fn back(key: u8, number: u8, days: u32, next_event: Successor) -> Ending {
    let named = if next_event.is_certain {
        tag(number)
    } else {
        NumberTag::NONE
    };
    let at = event_time(next_event.minute.start());
    if next_event.is_ending && next_event.is_certain && number == CONCEALED {
        Ending::new(subject(key), at, EndingKind::Record(id(time(days, 0)))).for_other_case()
    } else if next_event.is_ending {
        Ending::new(subject(key), at, EndingKind::Number(named)).for_other_case()
    } else {
        Ending::new(subject(key), at, EndingKind::ReplacedElsewhere(named))
    }
}

/// Sends an event that is dated `days` days ago, and tells the other pseudonym if it is in use.
fn send(world: &mut World, days: u32, event: Event) {
    send_as(world, days, event, Edge::Current);
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Edge {
    Current,
    /// An edge of release 1.1.0, which sends no notes.
    Released,
}

fn send_as(world: &mut World, days: u32, event: Event, edge: Edge) {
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
                && edge == Edge::Current
                && let Some(waiting) = keep(world, copy(note))
            {
                keep(world, back(own, number, days, waiting.event));
            }

            let question = copy(EndingKind::ConfirmedElsewhere(tag(number)));
            if let Some(next_event) = report_all(world, vec![question])[0].successor {
                report_all(world, vec![back(own, number, days, next_event)]);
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
        let mut world = world.clone();
        let mut rest = events.to_vec();
        let first = rest.remove(index);
        send(&mut world, first.0, first.1);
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
    let any = End(EndingKind::AnyNumber);
    let another = End(EndingKind::Number(tag(2)));
    let same = Confirm(1);
    let other = Confirm(2);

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
fn a_concealed_number_ends_in_every_order_of_arrival() {
    let world = ready();
    for kind in [EndingKind::AnyNumber, EndingKind::Record(id(time(30, 0)))] {
        for end in [End(kind), OverBudget(kind)] {
            let events = [(30, Confirm(CONCEALED)), (20, end)];
            for (mut world, order) in every_order(&world, &events) {
                assert_eq!(confirm(&mut world), 0);
                assert_eq!(periods(&world, 15), [], "{order}");
                let certain = (ago(30), NumberEnd::At(ago(20)), false);
                assert_eq!(periods(&world, 22), [certain], "{order}");
            }
        }
    }
}

/// The end that the edge derives for the late record does not name the thief.
#[test]
fn a_theft_takes_back_an_ending_that_has_overtaken_a_concealed_number() {
    let mut world = ready();
    send(&mut world, 20, End(EndingKind::AnyNumber));
    send(&mut world, 30, Confirm(CONCEALED));
    assert_eq!(periods(&world, 15), []);
    let thief = (Sender::Backend, "backend-1");
    declare(&mut world, &["olga", "omar"], thief, START);
    let doubtful = (ago(30), NumberEnd::NotBefore(ago(20)), true);
    assert_eq!(periods(&world, 15), [doubtful]);
}

#[test]
fn the_reply_to_a_note_names_the_endings_sender_and_leaves_out_a_thief() {
    let mut world = ready();
    let note = ending(2, 30, EndingKind::EarlierRecord(id(time(30, 0)), tag(1)));
    keep(&mut world, ending(2, 22, EndingKind::Number(tag(2))));
    keep(&mut world, ending(2, 20, EndingKind::AnyNumber));

    let expected = WaitingEnding::new(event_time(time(20, 0)), "backend-1".parse().ok());
    assert_eq!(keep(&mut world, note), Some(expected));

    send(&mut world, 10, Confirm(2));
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
fn a_deleted_or_refused_number_is_the_next_event_of_a_late_record() {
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

/// Returns the traces of both pseudonyms, each with its subject and its minute.
fn traces(world: &World) -> Vec<(u8, Minute, TraceKind)> {
    let traces = query::number_traces(&world.store, &[subject(1), subject(2)]).unwrap();
    traces
        .iter()
        .map(|trace| {
            (
                if trace.subject == subject(1) { 1 } else { 2 },
                trace.minute,
                trace.kind,
            )
        })
        .collect()
}

#[test]
fn other_jurisdictions_orders_learn_only_of_endings_that_name_no_number() {
    let mut world = ready();
    let endings = vec![
        ending(1, 20, EndingKind::AnyNumber),
        ending(1, 15, EndingKind::Record(id(time(30, 0)))),
        ending(2, 10, EndingKind::AnyNumber),
    ];
    report_all(&mut world, endings);

    let told = query::unnamed_endings(&world.store, &[subject(1)]).unwrap();
    let told: Vec<_> = told.iter().map(|trace| trace.kind).collect();
    assert_eq!(told, [TraceKind::EndingOfMinute(ago(20), Doubt::Unmatched)]);
}

#[test]
fn the_events_that_a_missing_note_would_hide_leave_a_trace() {
    let named = id(time(30, 0));
    let by_id = EndingKind::Record(named);
    let any = EndingKind::AnyNumber;
    let handover = (1, ago(20), TraceKind::Handover);

    let unknown = |days| {
        (
            2,
            ago(days),
            TraceKind::EndingOfRecord(named, Doubt::Unmatched),
        )
    };

    let passed_over = (
        2,
        ago(20),
        TraceKind::EndingOfMinute(ago(30), Doubt::Unmatched),
    );
    for (events, expected) in [
        (&[(20, Confirm(2))][..], &[][..]),
        (&[(20, End(any))], &[]),
        (&[(20, Confirm(1))], &[handover]),
        (&[(20, End(by_id))], &[unknown(20)]),
        (&[(20, OverBudget(by_id))], &[unknown(20)]),
        (
            &[(20, Confirm(1)), (10, End(by_id))],
            &[handover, unknown(10)],
        ),
        (&[(20, OverBudget(any)), (10, Confirm(2))], &[passed_over]),
        (
            &[
                (20, OverBudget(EndingKind::Number(tag(3)))),
                (10, Confirm(2)),
            ],
            &[],
        ),
    ] {
        let mut world = ready();
        for &(days, event) in events.iter().chain(&[(30, Confirm(1))]) {
            send_as(&mut world, days, event, Edge::Released);
        }
        assert_eq!(traces(&world), expected, "{events:?}");
        confirm(&mut world);
        assert_eq!(traces(&world), expected, "once confirmed: {events:?}");
    }
}

/// The second number arrives last, as under the other letter case, or if both arrive at the same
/// time.
#[test]
fn an_ending_whose_number_went_on_under_another_pseudonym_leaves_a_trace() {
    let onward = (
        1,
        ago(10),
        TraceKind::EndingOfMinute(ago(20), Doubt::Unmatched),
    );
    for (named, is_traced) in [(30, true), (40, false)] {
        let mut world = ready();
        store_for(&mut world, 1, Some(2), time(40, 0));
        store_for(&mut world, 1, Some(1), time(30, 0));
        store_for(&mut world, 2, Some(1), time(20, 0));

        let question = ending(1, 20, EndingKind::ConfirmedElsewhere(tag(1)));
        let by_id = ending(1, 10, EndingKind::Record(id(time(named, 0))));
        report_all(&mut world, vec![question.for_other_case(), by_id]);

        let mut expected = vec![(1, ago(20), TraceKind::Handover)];
        expected.extend(is_traced.then_some(onward));
        assert_eq!(traces(&world), expected, "{named}");
    }
}

#[test]
fn a_number_that_is_confirmed_again_after_a_doubtful_ending_may_have_begun_earlier() {
    let of_replaced = EndingKind::Record(id(time(60, 0)));
    let resumed = [(1, ago(30), TraceKind::Handover)];
    for (replaced, event, expected) in [
        (CONCEALED, End(of_replaced), &resumed[..]),
        (2, OverBudget(EndingKind::AnyNumber), &resumed),
        // The vaults know that these endings concern another number, or this one.
        (2, End(of_replaced), &[]),
        (2, End(EndingKind::AnyNumber), &[]),
    ] {
        let mut world = ready();
        send(&mut world, 60, Confirm(replaced));
        send(&mut world, 50, Confirm(1));
        send(&mut world, 40, event);
        send(&mut world, 30, Confirm(1));
        assert_eq!(traces(&world), expected, "{replaced}, {event:?}");
    }
}

#[test]
fn a_record_that_shares_its_minute_can_be_found_by_its_id() {
    let mut world = ready();
    for millis in [0, 5_000] {
        store_for(&mut world, 1, Some(1), time(30, millis));
    }
    let second = TraceKind::Record(id(time(30, 5_000)));
    assert_eq!(traces(&world), [(1, ago(30), second)]);
}

#[test]
fn a_handover_outlives_the_earlier_record() {
    let mut world = numbers_in_use::ready();
    store_for(&mut world, 1, Some(1), time(400, 0));
    store_for(&mut world, 2, Some(1), time(300, 0));
    let bound = ending(1, 300, EndingKind::ReplacedElsewhere(NumberTag::NONE));
    report_all(&mut world, vec![bound]);
    world.wait(8 * 86_400);
    sweep(&mut world);
    assert_eq!((kept(&world, 1), kept(&world, 2)), (0, 1));
    assert_eq!(traces(&world), [(1, ago(300), TraceKind::Handover)]);
}

/// A wrong number arrives under the earlier pseudonym, and the edge relays the true one's time.
#[test]
fn a_retracted_record_leaves_no_handover() {
    let handover = (1, ago(20), TraceKind::Handover);
    for (has_true_number, expected) in [(false, &[][..]), (true, &[handover])] {
        let mut world = ready();
        store_for(&mut world, 2, Some(1), time(20, 0));
        if has_true_number {
            store_for(&mut world, 1, Some(1), time(50, 0));
        }
        world.wait(60);

        let imported_at = world.now;
        store_for(&mut world, 1, Some(2), time(40, 0));
        let relayed = ending(1, 20, EndingKind::ReplacedElsewhere(NumberTag::NONE));
        report_all(&mut world, vec![relayed]);
        world.wait(1);
        assert_eq!(traces(&world), [handover]);

        // An import selects only the dates of its own rows.
        let mut retraction = retractions::since(imported_at, world.now);
        retraction.filter.to = ago(39);
        retractions::enter(&mut world, &retraction);
        retractions::act(&mut world, &retraction, RetractionAction::Agree, &Role::ALL);
        assert_eq!(traces(&world), expected, "{has_true_number}");
    }
}

/// Sends events, and retracts them.
fn send_and_retract(world: &mut World, events: &[(u32, Event)]) -> Retraction {
    world.wait(60);
    let sent_at = world.now;
    for &(days, event) in events {
        send(world, days, event);
    }
    world.wait(1);
    retractions::retract(world, sent_at)
}

fn undo(world: &mut World, retraction: &Retraction) {
    retractions::act(world, retraction, RetractionAction::Undo, &Role::ALL);
}

/// The trace of an event that may have ended the number of 30 days ago.
fn possible_end(days: u32) -> (u8, Minute, TraceKind) {
    let kind = TraceKind::EndingOfMinute(ago(30), Doubt::Unmatched);
    (2, ago(days), kind)
}

#[test]
fn a_number_that_arrives_during_a_retraction_has_a_possible_end_after_the_undoing() {
    let any = EndingKind::AnyNumber;
    let by_id = EndingKind::Record(id(time(20, 0)));
    for (retracted, expected) in [
        (&[(20, Confirm(2))][..], &[possible_end(20)][..]),
        (
            &[(20, Confirm(2)), (10, Confirm(3))],
            &[possible_end(20), possible_end(10)],
        ),
        (&[(20, Confirm(CONCEALED))], &[possible_end(20)]),
        (&[(20, End(any))], &[possible_end(20)]),
        (&[(20, OverBudget(any))], &[possible_end(20)]),
        (&[(20, End(EndingKind::Number(tag(2))))], &[]),
        (&[(20, Confirm(1))], &[]),
        (&[(20, Confirm(1)), (10, Confirm(2))], &[possible_end(10)]),
        (&[(20, Confirm(1)), (10, End(by_id))], &[possible_end(10)]),
    ] {
        let mut world = ready();
        let retraction = send_and_retract(&mut world, retracted);
        send(&mut world, 30, Confirm(1));
        assert_eq!(traces(&world), [], "while retracted: {retracted:?}");

        world.store = restored(&world.store);
        undo(&mut world, &retraction);
        let mut found = traces(&world);
        found.dedup();
        assert_eq!(found, expected, "{retracted:?}");
    }
}

/// Retracts a number of 50 days ago, and then tells its pseudonym of an event under the other.
fn end_while_retracted(world: &mut World, kind: EndingKind) -> Retraction {
    let retraction = send_and_retract(world, &[(50, Confirm(1))]);
    world.wait(60);
    report_all(world, vec![ending(1, 20, kind).for_other_case()]);
    retraction
}

#[test]
fn a_number_that_ends_during_its_retraction_has_that_end_after_the_undoing() {
    let replaced = |number| EndingKind::ConfirmedElsewhere(tag(number));
    let lower_bound = NumberEnd::NotBefore(ago(20));
    let exact = NumberEnd::At(ago(20));
    let handover = [(1, ago(20), TraceKind::Handover)];

    for (kind, end, expected_traces) in [
        (replaced(2), lower_bound, &handover[..]),
        (replaced(CONCEALED), lower_bound, &handover),
        (EndingKind::AnyNumber, exact, &[]),
        (EndingKind::Number(tag(1)), exact, &[]),
        (EndingKind::Record(id(time(50, 0))), exact, &[]),
    ] {
        let mut world = ready();
        let retraction = end_while_retracted(&mut world, kind);
        assert_eq!(traces(&world), [], "while retracted: {kind:?}");

        world.store = restored(&world.store);
        undo(&mut world, &retraction);
        assert_eq!(periods(&world, 30), [(ago(50), end, false)], "{kind:?}");
        assert_eq!(periods(&world, 10), [], "{kind:?}");
        assert_eq!(traces(&world), expected_traces, "{kind:?}");
    }
}

#[test]
fn an_older_group_stores_no_end_of_a_retracted_number() {
    let mut world = World::governed();
    world.adopt_version(version_before(Feature::EndsOfRetractedNumbers));
    let retraction = end_while_retracted(&mut world, EndingKind::AnyNumber);

    undo(&mut world, &retraction);
    assert_eq!(periods(&world, 30), [(ago(50), NumberEnd::Open, false)]);
}

#[test]
fn a_narrower_retraction_leaves_the_possible_ends_that_it_does_not_cover() {
    let mut world = ready();
    let events = [(20, Confirm(2)), (10, End(EndingKind::AnyNumber))];
    let wide = send_and_retract(&mut world, &events);
    send(&mut world, 30, Confirm(1));
    undo(&mut world, &wide);

    let mut narrower = retractions::since(wide.filter.stored_from, wide.filter.stored_until);
    narrower.filter.to = ago(15);
    retractions::enter(&mut world, &narrower);
    retractions::act(&mut world, &narrower, RetractionAction::Agree, &Role::ALL);
    assert_eq!(traces(&world), [possible_end(10)]);
}

#[test]
fn retracted_events_within_one_minute_leave_a_possible_end_whichever_comes_first() {
    for numbers in [[1, 2], [2, 1]] {
        let mut world = ready();
        world.wait(60);
        let sent_at = world.now;
        for (number, millis) in numbers.into_iter().zip([1000, 3000]) {
            store_for(&mut world, 2, Some(number), time(20, millis));
        }
        world.wait(1);
        let retraction = retractions::retract(&mut world, sent_at);
        send(&mut world, 30, Confirm(1));

        undo(&mut world, &retraction);
        assert!(traces(&world).contains(&possible_end(20)), "{numbers:?}");
    }
}

#[test]
fn the_marks_of_a_final_retraction_never_show_and_do_not_spoil_a_backup() {
    let mut world = ready();
    let by_id = End(EndingKind::Record(id(time(20, 0))));
    send_and_retract(
        &mut world,
        &[(20, Confirm(1)), (15, by_id), (10, Confirm(2))],
    );
    send(&mut world, 30, Confirm(1));

    assert_eq!(retractions::delete_after(&mut world, 60), 2);
    world.store = restored(&world.store);
    assert_eq!(traces(&world), []);
}

#[test]
fn a_number_that_went_on_under_a_retraction_can_be_ended_after_the_undoing() {
    let mut world = ready();
    let retraction = send_and_retract(&mut world, &[(20, Confirm(1))]);
    send(&mut world, 30, Confirm(1));
    undo(&mut world, &retraction);

    send(&mut world, 10, End(EndingKind::Record(id(time(20, 0)))));
    assert_eq!(traces(&world), [possible_end(10)]);
}

#[test]
fn a_retracted_ending_that_names_the_late_record_is_its_possible_end_after_the_undoing() {
    let mut world = ready();
    send(&mut world, 5, End(EndingKind::Number(tag(2))));
    let by_id = End(EndingKind::Record(id(time(30, 0))));
    let retraction = send_and_retract(&mut world, &[(10, by_id)]);
    send(&mut world, 30, Confirm(1));

    undo(&mut world, &retraction);
    assert_eq!(traces(&world), [possible_end(10)]);
}

#[test]
fn a_retracted_ending_does_not_hide_the_mark_of_one_that_was_sent_again() {
    let mut world = ready();
    send_and_retract(&mut world, &[(20, End(EndingKind::Number(tag(1))))]);
    send(&mut world, 20, OverBudget(EndingKind::AnyNumber));
    send(&mut world, 10, Confirm(2));
    send(&mut world, 30, Confirm(1));
    assert_eq!(traces(&world), [possible_end(20)]);
}

#[test]
fn an_undoing_brings_back_only_the_possible_ends_of_its_own_retraction() {
    let mut world = ready();
    send_and_retract(&mut world, &[(20, Confirm(2))]);
    let second = send_and_retract(&mut world, &[(10, Confirm(3))]);
    send(&mut world, 30, Confirm(1));

    undo(&mut world, &second);
    assert_eq!(traces(&world), [possible_end(10)]);
}

#[test]
fn a_retracted_event_leaves_no_mark_if_it_is_not_the_next_or_the_group_is_older() {
    for is_older in [false, true] {
        let mut world = World::governed();
        world.adopt_version(version_before(Feature::MarksOfRetractedEvents));
        if !is_older {
            world.adopt();
            send(&mut world, 22, Confirm(3));
        }
        let retraction = send_and_retract(&mut world, &[(20, Confirm(2))]);
        send(&mut world, 30, Confirm(1));

        undo(&mut world, &retraction);
        assert_eq!(traces(&world), [], "{is_older}");
    }
}

#[test]
fn a_record_is_noted_after_hundreds_of_others() {
    let mut world = ready();
    send(&mut world, 20, Confirm(1));
    let note = |days| {
        ending(
            2,
            days,
            EndingKind::EarlierRecord(id(time(days, 0)), tag(2)),
        )
    };

    let body = keeping(&world, (40..340).map(note).collect());
    assert_eq!(
        world.by("edge-1", body),
        Outcome::EndingsKept(vec![None; 300])
    );

    send(&mut world, 30, Confirm(1));
    assert_eq!(periods(&world, 15), [(ago(30), NumberEnd::Open, false)]);
}

#[test]
fn a_note_is_kept_only_for_a_record_that_is_late() {
    let mut world = ready();
    store_for(&mut world, 2, Some(1), time(40, 0));
    let named = id(time(30, 0));
    keep(
        &mut world,
        ending(2, 30, EndingKind::EarlierRecord(named, tag(2))),
    );
    report_all(&mut world, vec![ending(2, 10, EndingKind::Record(named))]);
    let unknown = TraceKind::EndingOfRecord(named, Doubt::Unmatched);
    assert_eq!(traces(&world), [(2, ago(10), unknown)]);
}

/// An honest edge has made the copy, from an event that the stolen edge may have stored under
/// subject 2.
#[test]
fn a_theft_takes_back_the_copies_that_other_edges_made_while_it_lasted() {
    let at = event_time(time(20, 0));
    for (event, is_waiting) in [
        (Successor::ending(at, true), false),
        (Successor::ending(at, true), true),
        (Successor::confirmation(at, true), false),
    ] {
        let mut world = ready();
        store_for(&mut world, 1, Some(1), time(30, 0));
        let copy = back(1, 1, 0, event);
        if is_waiting {
            keep(&mut world, copy);
            assert_eq!(confirm(&mut world), 0);
        } else {
            report_all(&mut world, vec![copy]);
        }

        world.wait(60);
        let thief = (Sender::Edge, "edge-2");
        let operators = ["olga", "omar"];
        let mut earlier = world.clone();
        declare(&mut earlier, &operators, thief, world.now);
        assert_eq!(periods(&earlier, 15), [], "{event:?} precedes the theft");

        declare(&mut world, &operators, thief, START);
        let doubtful = (ago(30), NumberEnd::NotBefore(ago(20)), true);
        assert_eq!(periods(&world, 15), [doubtful], "{event:?}");

        world.wait(3_600);
        report_all(&mut world, vec![copy]);
        assert_eq!(periods(&world, 15), [], "{event:?} is sent again");
    }
}

/// Stored logs have these from edges of release 1.1.0, also under later command versions.
#[test]
fn an_end_from_another_jurisdiction_outlasts_the_theft_of_another_service() {
    for (kind, is_upgraded) in [
        (EndingKind::ConfirmedElsewhere(tag(2)), false),
        (EndingKind::ReplacedElsewhere(tag(1)), false),
        (EndingKind::ConfirmedElsewhere(tag(2)), true),
    ] {
        let mut world = World::governed();
        world.adopt_version(version_before(Feature::DoubtfulRecords));
        if is_upgraded {
            world.adopt();
        }

        store_for(&mut world, 1, Some(1), time(30, 0));
        report_all(&mut world, vec![ending(1, 20, kind)]);
        world.adopt();
        declare(
            &mut world,
            &["olga", "omar"],
            (Sender::Edge, "edge-2"),
            START,
        );
        assert_eq!(periods(&world, 15), [], "{kind:?}");

        let certain = (ago(30), NumberEnd::At(ago(20)), false);
        assert_eq!(periods(&world, 22), [certain], "{kind:?}");
    }
}

#[test]
fn a_subject_without_room_for_a_free_row_gets_one_mark() {
    let refusal = |days| ending(2, days, EndingKind::ConfirmedElsewhere(tag(2))).for_other_case();
    let mut world = numbers_in_use::ready();
    store_for(&mut world, 2, Some(1), time(10, 0));

    let body = keeping(&world, (300..812).map(refusal).collect());
    world.by("edge-1", body);
    keep(&mut world, refusal(300));
    assert_eq!(traces(&world), []);

    let mark = |days| [(2, ago(days), TraceKind::Overflow)];
    for days in [290, 280, 285] {
        keep(&mut world, refusal(days));
    }

    assert_eq!(traces(&world), mark(280));
    let note = EndingKind::EarlierRecord(id(time(30, 0)), tag(3));
    keep(&mut world, ending(2, 30, note));
    assert_eq!(traces(&world), mark(30));

    // The reply names the record, and passes over the unconfirmed ending before it.
    keep(&mut world, ending(2, 20, EndingKind::AnyNumber));
    let question = ending(2, 30, EndingKind::ConfirmedElsewhere(tag(3)));
    report_all(&mut world, vec![question.for_other_case()]);
    assert_eq!(traces(&world), mark(20));
}
