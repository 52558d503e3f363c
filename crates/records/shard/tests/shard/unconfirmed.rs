//! Tests the endings that are over the daily budget, the doubts that answers show, and the effect
//! of a number that is too old to store.

use bailiwick_envelope::ending::{Doubt, Ending, EndingKind};
use bailiwick_envelope::event::LoggedEvent;
use bailiwick_envelope::numbers::{EndingOutcome, NumberEnd};
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::theft::Sender;
use bailiwick_shard::{CommandBody, ENDINGS_A_DAY, Outcome, Rejection, query};
use bailiwick_types::{Minute, Timestamp};

use crate::deletions::purge;
use crate::number_order::{delete, event_time, report, report_all, store, tag, time};
use crate::numbers::{ago, enter_scope, erase, hold, ready, selected, spans, window};
use crate::numbers_in_use;
use crate::retention::{kept, sweep};
use crate::thefts::declare;
use crate::world::*;

/// Returns an ending of subject 1 that is dated `days` days ago.
fn ending(kind: EndingKind, days: u32) -> Ending {
    Ending::new(subject(1), event_time(time(days, 0)), kind)
}

pub fn keeping(world: &World, endings: Vec<Ending>) -> CommandBody {
    CommandBody::KeepEndings {
        shard: world.shard,
        backend: "backend-1".parse().ok(),
        endings,
    }
}

/// Returns a command with an ending that was over the budget.
pub fn over_budget(world: &World) -> CommandBody {
    keeping(world, vec![ending(EndingKind::AnyNumber, 20)])
}

fn keep(world: &mut World, endings: Vec<Ending>) {
    let expected = Outcome::EndingsKept(vec![None; endings.len()]);
    let body = keeping(world, endings);
    assert_eq!(world.by("edge-1", body), expected);
}

/// Returns as many endings of another subject as one day's budget allows.
fn others(subject_number: u8) -> Vec<Ending> {
    let other = |index| {
        let at = EventTime::new(Minute(index), Rank::NONE);
        Ending::new(subject(subject_number), at, EndingKind::AnyNumber)
    };
    (0..ENDINGS_A_DAY).map(other).collect()
}

/// Uses up the budget, and then sends an ending of subject 1 as an edge does.
fn end_over_budget(world: &mut World, days: u32) {
    report_all(world, others(2));
    let refused = report(world, EndingKind::Number(tag(1)), time(days, 0));
    assert_eq!(refused.outcome, EndingOutcome::OverBudget);
    keep(world, vec![ending(EndingKind::Number(tag(1)), days)]);
}

/// Confirms endings as a leader does, and returns how many are left.
pub fn confirm(world: &mut World) -> u64 {
    for _ in 0..10 {
        if !query::must_confirm_endings(&world.store, world.now).unwrap() {
            return query::unconfirmed_endings(&world.store).unwrap().count;
        }
        world.by("vault-1", CommandBody::ConfirmEndings);
    }
    panic!("the leader would never stop");
}

/// Returns each doubtful ending that a window shows, with a certain end that follows it.
fn doubts(world: &World, from: u32, to: u32) -> Vec<(Minute, Doubt, Option<Minute>)> {
    let (request, _) = enter_scope(world, window(from, to));
    let endings = query::doubtful_endings(&world.store, &request).unwrap();
    endings
        .iter()
        .map(|ending| (ending.minute, ending.doubt, ending.ended_by))
        .collect()
}

#[test]
fn an_unconfirmed_ending_is_shown_at_once_and_hides_nothing() {
    let mut world = ready();
    store(&mut world, Some(1), time(30, 0));
    end_over_budget(&mut world, 20);
    assert_eq!(confirm(&mut world), 1);
    assert_eq!(selected(&world, 2, 1), [30]);
    assert_eq!(
        spans(&world, 2, 1),
        [(ago(30), NumberEnd::NotBefore(ago(20)))]
    );
    assert_eq!(doubts(&world, 2, 1), [(ago(20), Doubt::Unconfirmed, None)]);

    // A search would take a lower bound as the end, and find nobody.
    let (mut search, labels) = enter_scope(&world, window(2, 1));
    search.purpose = Purpose::Search;

    let records = [(labels[0].position(0), labels[0].record)];
    let found = query::number_spans(&world.store, &search, &records).unwrap();
    assert_eq!(found[0].unwrap().end, NumberEnd::Open);

    store(&mut world, Some(2), time(10, 0));
    let replaced = (ago(20), Doubt::Unconfirmed, Some(ago(10)));
    assert_eq!(doubts(&world, 15, 1), [replaced]);
    assert_eq!(doubts(&world, 2, 1), []);

    world.wait(86_400);
    assert_eq!(confirm(&mut world), 0);
    assert_eq!(selected(&world, 15, 14), [0; 0]);
    assert_eq!(spans(&world, 25, 24), [(ago(30), NumberEnd::At(ago(20)))]);
    assert_eq!(doubts(&world, 25, 1), []);
}

#[test]
fn an_unconfirmed_ending_deletes_nothing() {
    let mut world = numbers_in_use::ready();
    store(&mut world, Some(1), time(300, 0));
    end_over_budget(&mut world, 200);
    world.wait(8 * 86_400);
    sweep(&mut world);
    assert_eq!(kept(&world, 1), 1);
    assert_eq!(confirm(&mut world), 0);
    sweep(&mut world);
    assert_eq!(kept(&world, 1), 0);
}

#[test]
fn each_day_confirms_only_its_budget_and_the_oldest_first() {
    let mut world = ready();
    store(&mut world, Some(1), time(30, 0));
    report_all(&mut world, others(2));

    // An ending that is sent again waits only once.
    for _ in 0..2 {
        keep(&mut world, others(3));
    }

    world.wait(1);
    let copy = ending(EndingKind::AnyNumber, 20).for_other_case();
    keep(&mut world, vec![copy]);

    for left in [u64::from(ENDINGS_A_DAY) + 1, 1] {
        assert_eq!(confirm(&mut world), left);
        assert_eq!(selected(&world, 2, 1), [30]);
        world.wait(86_400);
    }

    assert_eq!(confirm(&mut world), 0);
    assert_eq!(selected(&world, 2, 1), [0; 0]);
}

#[test]
fn two_operators_accept_the_endings_that_had_arrived_by_the_same_time() {
    let mut world = ready();
    store(&mut world, Some(1), time(30, 0));
    end_over_budget(&mut world, 20);

    let until = query::unconfirmed_endings(&world.store)
        .unwrap()
        .arrived
        .unwrap()
        .1;
    world.wait(1);
    keep(&mut world, others(3));

    let later = u64::from(ENDINGS_A_DAY);

    let future = CommandBody::AcceptEndings(Timestamp(u64::MAX));
    assert_eq!(
        world.by("olga", future),
        Outcome::Rejected(Rejection::Malformed)
    );

    for (operator, time) in [("olga", until), ("olga", until), ("omar", world.now)] {
        world.by(operator, CommandBody::AcceptEndings(time));
        assert_eq!(confirm(&mut world), later + 1, "{operator}");
    }

    world.by("omar", CommandBody::AcceptEndings(until));
    assert_eq!(confirm(&mut world), later);
    assert_eq!(selected(&world, 2, 1), [0; 0]);

    let acceptances = query::ending_acceptances(&world.store).unwrap();
    let leaves = query::leaves(&world.store, 0, 1024).unwrap();
    let logged: Vec<_> = leaves
        .iter()
        .filter_map(
            |leaf| match LoggedEvent::Plain(&leaf.content).with_acceptances(&acceptances) {
                LoggedEvent::EndingsAccepted(event) => {
                    Some((event.by.as_str(), event.until == until))
                }
                _ => None,
            },
        )
        .collect();
    assert_eq!(
        logged,
        [
            ("olga", true),
            ("olga", true),
            ("omar", false),
            ("omar", true)
        ]
    );
}

#[test]
fn the_room_for_unconfirmed_endings_is_limited_and_grows_with_the_numbers() {
    let mut world = ready();
    let has_room = |world: &World| query::has_room_for_endings(&world.store).unwrap();
    for subject_number in 100..200 {
        assert!(has_room(&world));
        keep(&mut world, others(subject_number));
    }
    assert!(!has_room(&world));
    store(&mut world, Some(1), time(30, 0));
    assert!(has_room(&world));
}

#[test]
fn a_thiefs_ending_is_shown_as_doubtful_whether_or_not_it_was_confirmed() {
    for is_confirmed_first in [false, true] {
        let mut world = ready();
        store(&mut world, Some(1), time(30, 0));
        end_over_budget(&mut world, 20);
        world.wait(86_400);
        if is_confirmed_first {
            confirm(&mut world);
        }

        declare(
            &mut world,
            &["olga", "omar"],
            (Sender::Backend, "backend-1"),
            START,
        );

        for _ in 0..2 {
            assert_eq!(selected(&world, 2, 1), [30]);
            assert_eq!(
                spans(&world, 2, 1),
                [(ago(30), NumberEnd::NotBefore(ago(20)))]
            );
            assert_eq!(doubts(&world, 2, 1), [(ago(20), Doubt::Theft, None)]);
            assert_eq!(confirm(&mut world), 0);
        }
    }
}

#[test]
fn a_replacement_from_the_time_of_a_theft_is_shown_as_doubtful() {
    let mut world = ready();
    store(&mut world, Some(1), time(30, 0));
    store(&mut world, Some(2), time(10, 0));
    assert_eq!(doubts(&world, 20, 15), []);
    declare(
        &mut world,
        &["olga", "omar"],
        (Sender::Edge, "edge-1"),
        START,
    );
    assert_eq!(doubts(&world, 20, 15), [(ago(10), Doubt::Theft, None)]);
}

#[test]
fn a_deleted_account_leaves_no_unconfirmed_ending() {
    let mut world = ready();
    store(&mut world, Some(1), time(300, 0));
    end_over_budget(&mut world, 250);
    delete(&mut world, time(200, 0), false);
    purge(&mut world);
    assert_eq!(kept(&world, 1), 0);
    assert_eq!(query::unconfirmed_endings(&world.store).unwrap().count, 0);
}

#[test]
fn a_number_that_is_too_old_to_store_ends_a_different_one_before_it() {
    for (number, days, end) in [
        (2, 200, NumberEnd::At(ago(200))),
        (1, 200, NumberEnd::Open),
        (2, 400, NumberEnd::Open),
    ] {
        let mut world = ready();
        store(&mut world, Some(1), time(300, 0));
        hold(&mut world, 290, 280);

        let refused = ending(EndingKind::ConfirmedElsewhere(tag(number)), days);
        keep(&mut world, vec![refused.for_other_case()]);
        assert_eq!(
            spans(&world, 290, 280),
            [(ago(300), end)],
            "{number} {days}"
        );
        assert_eq!(query::unconfirmed_endings(&world.store).unwrap().count, 0);
    }
}

#[test]
fn a_number_that_is_too_old_to_store_ends_one_that_arrives_later() {
    let start = numbers_in_use::ready();
    let refusal =
        |number, days| ending(EndingKind::ConfirmedElsewhere(tag(number)), days).for_other_case();

    // The account had number 1, then the refused number, and then number 1 again. Nothing is kept
    // about a subject without a record.
    for (refused, has_record, others, from) in [
        (2, true, 0, 250),
        (1, true, 0, 400),
        (2, false, 0, 400),
        (2, true, 40, 250),
    ] {
        let mut world = start.clone();
        if has_record {
            store(&mut world, Some(1), time(250, 0));
        }

        let earlier = (0..others).map(|index| refusal(3, 500 + index));
        keep(&mut world, earlier.chain([refusal(refused, 300)]).collect());
        store(&mut world, Some(1), time(400, 0));
        assert_eq!(
            spans(&world, 2, 1),
            [(ago(from), NumberEnd::Open)],
            "{refused} {has_record} {others}"
        );
    }
}

#[test]
fn a_held_number_ends_at_the_first_of_many_refusals() {
    let mut world = numbers_in_use::ready();
    store(&mut world, Some(1), time(100, 0));
    let refusal = |days| ending(EndingKind::ConfirmedElsewhere(tag(2)), days).for_other_case();
    keep(&mut world, (300..340).map(refusal).collect());
    store(&mut world, Some(3), time(400, 0));
    hold(&mut world, 390, 380);
    assert_eq!(
        spans(&world, 390, 380),
        [(ago(400), NumberEnd::At(ago(339)))]
    );
}

#[test]
fn a_number_that_the_retention_has_deleted_ends_one_that_arrives_later() {
    for is_confirmed_again in [true, false] {
        let mut world = numbers_in_use::ready();
        store(&mut world, Some(2), time(300, 0));
        if is_confirmed_again {
            store(&mut world, Some(1), time(250, 0));
        } else {
            report(&mut world, EndingKind::Number(tag(2)), time(250, 0));
        }

        world.wait(8 * 86_400);
        sweep(&mut world);
        assert_eq!(kept(&world, 1), usize::from(is_confirmed_again));

        store(&mut world, Some(1), time(400, 0));
        let expected = is_confirmed_again.then_some((ago(250), NumberEnd::Open));
        assert_eq!(spans(&world, 2, 1), Vec::from_iter(expected));

        // The deleted record may have been forged, and then it must not hide the real number.
        let thief = (Sender::Backend, "backend-1");
        declare(&mut world, &["olga", "omar"], thief, START);
        assert_eq!(selected(&world, 2, 1)[0], 400);
    }
}

#[test]
fn a_number_under_another_pseudonym_ends_one_that_a_hold_keeps_after_an_erasure() {
    for is_held in [false, true] {
        let mut world = ready();
        store(&mut world, Some(1), time(300, 0));
        if is_held {
            hold(&mut world, 290, 280);
        }

        erase(&mut world);
        let asked = [subject(1), subject(2)];
        let endable = query::endable_subjects(&world.store, &asked).unwrap();
        assert_eq!(endable, [true, false], "the answer shows no hold");

        world.wait(120);
        let at = event_time(world.now);
        let confirmation = Ending::new(subject(1), at, EndingKind::ConfirmedElsewhere(tag(2)));
        report_all(&mut world, vec![confirmation.for_other_case()]);

        let expected = is_held.then_some((ago(300), NumberEnd::At(at.minute)));
        assert_eq!(spans(&world, 290, 280), Vec::from_iter(expected));
    }
}

#[test]
fn an_unconfirmed_ending_is_shown_although_a_lower_bound_has_its_minute() {
    let mut world = ready();
    store(&mut world, Some(1), time(30, 0));
    end_over_budget(&mut world, 20);
    report(
        &mut world,
        EndingKind::ReplacedElsewhere(tag(2)),
        time(20, 5),
    );
    assert_eq!(
        doubts(&world, 25, 24),
        [(ago(20), Doubt::Unconfirmed, None)]
    );
}
