//! Tests that a number's history follows the times of its events and not their order of arrival,
//! and that the reply to an ending reveals nothing.

use std::assert_matches;

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::ending::{Ending, EndingKind, EndingReceipt};
use bailiwick_envelope::numbers::{EndingOutcome, NumberEnd, NumberTag};
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::search::TOKEN_BYTES;
use bailiwick_envelope::sha256;
use bailiwick_shard::{CommandBody, ENDINGS_A_DAY, ERASURES_A_DAY, Feature, Outcome, query};
use bailiwick_types::{Category, Minute, RecordId, Timestamp};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use crate::backups::check_backup;
use crate::compat::version_before;
use crate::deletions::purge;
use crate::numbers::{self, ago, enter_scope, hold, ready, selected, spans};
use crate::numbers_in_use;
use crate::retention::{kept, sweep};
use crate::searches::find_all_in;
use crate::world::*;

/// Returns the time that is `millis` milliseconds after the start of the minute `days` days ago.
pub fn time(days: u32, millis: u64) -> Timestamp {
    Timestamp(ago(days).start().0 + millis * 1000)
}

/// Converts a time as an edge does.
pub fn event_time(time: Timestamp) -> EventTime {
    let seed = sha256(&time.minute().0.to_be_bytes());
    let secret = std::array::from_fn(|index| seed.0[index % 32].wrapping_mul(index as u8 | 1));
    let offset = (time.seconds() as u32).wrapping_mul(0x9e37_79b9);
    EventTime::new(time.minute(), Rank::new([1, 0], &secret, offset, time))
}

/// A number that has the same tag as number 1.
const TWIN: u8 = 250;
/// A number that is stored without a tag.
pub const CONCEALED: u8 = 251;

pub fn tag(number: u8) -> NumberTag {
    match number {
        TWIN => tag(1),
        CONCEALED => NumberTag::NONE,
        _ => NumberTag([1, 0, 0, number]),
    }
}

/// Returns the id of the record of this time.
pub fn id(at: Timestamp) -> RecordId {
    RecordId(u128::from(at.0).to_be_bytes())
}

/// Sends a record of subject 1: a phone number, or an IP address for `None`.
pub fn store(world: &mut World, number: Option<u8>, at: Timestamp) {
    store_for(world, 1, number, at);
}

pub fn store_for(world: &mut World, subject_number: u8, number: Option<u8>, at: Timestamp) {
    let session = world.open("edge-1", 100 + world.records as u8);
    let category = number.map_or(Category::Ip, |_| Category::Phone);
    let mut record = SealedRecord {
        record: id(at),
        category,
        ciphertext: vec![1; SealedRecord::ciphertext_length(category)],
        ..world.record(subject_number, at.minute())
    };

    // A number is its own search token.
    record
        .ciphertext
        .extend(number.into_iter().flat_map(|number| [number; TOKEN_BYTES]));

    let body = CommandBody::AppendRanked {
        block: session.block(world.now, vec![record]).to_wire().into(),
        contents: vec![0; 4].into(),
        numbers: number.map(tag).into_iter().collect(),
        ranks: vec![event_time(at).rank],
    };
    let outcome = world.by("edge-1", body);
    assert_matches!(outcome, Outcome::BlockStored(_));
}

pub fn report_all(world: &mut World, endings: Vec<Ending>) -> Vec<EndingReceipt> {
    let body = CommandBody::ReportEndings {
        shard: world.shard,
        backend: None,
        endings,
    };
    match world.by("edge-1", body) {
        Outcome::EndingsRecorded(receipts) => receipts,
        other => panic!("{other:?}"),
    }
}

/// Reports an ending of subject 1.
pub fn report(world: &mut World, kind: EndingKind, at: Timestamp) -> EndingReceipt {
    report_all(world, vec![Ending::new(subject(1), event_time(at), kind)])[0]
}

/// Deletes the account of subject 1.
pub fn delete(world: &mut World, at: Timestamp, covers_stored: bool) {
    let body = CommandBody::DeleteAccountAt {
        shard: world.shard,
        backend: None,
        subject: subject(1),
        at: event_time(at),
        covers_stored,
    };
    let outcome = world.by("edge-1", body);
    assert_matches!(outcome, Outcome::AccountDeleted { .. });
}

/// The kinds of event, in the order in which they take effect at the same instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    EndAny,
    EndNumber(u8),
    /// Ends a number by naming its record of this time.
    EndRecord(u8, Timestamp),
    Confirm(u8),
    Delete,
}

/// A time during which the account had a number without a break.
struct Tenure {
    number: u8,
    confirmed: Vec<Timestamp>,
    until: Option<Timestamp>,
}

/// The model, which replays the events in the order of their times.
fn tenures(events: &[(Timestamp, Event)]) -> Vec<Tenure> {
    let mut events = events.to_vec();
    events.sort();
    let mut tenures: Vec<Tenure> = Vec::new();
    for (at, event) in events {
        let current = tenures.last_mut().filter(|tenure| tenure.until.is_none());
        match (event, current) {
            (Event::Delete, _) => tenures.clear(),
            (Event::Confirm(number), Some(current)) if current.number == number => {
                current.confirmed.push(at)
            }
            (Event::Confirm(number), current) => {
                if let Some(current) = current {
                    current.until = Some(at);
                }

                tenures.push(Tenure {
                    number,
                    confirmed: vec![at],
                    until: None,
                });
            }
            (Event::EndAny, Some(current)) => current.until = Some(at),
            (Event::EndNumber(number) | Event::EndRecord(number, _), Some(current))
                if current.number == number =>
            {
                current.until = Some(at);
            }
            _ => {}
        }
    }

    tenures
}

/// A selected record's id, with the first and the last minute of its number.
type Statement = (RecordId, Minute, Option<Minute>);

/// Returns what the model says about a window that begins at `from` and has no end.
fn expected(tenures: &[Tenure], from: Minute) -> Vec<Statement> {
    let start = from.start();
    let holder = tenures.iter().find(|tenure| {
        tenure.confirmed[0] < start && tenure.until.is_none_or(|until| start < until)
    });
    let carried = holder
        .filter(|holder| holder.confirmed.iter().all(|at| at.minute() != from))
        .and_then(|holder| holder.confirmed.iter().rfind(|at| **at < start))
        .map_or(from, |at| at.minute());

    let mut statements = Vec::new();
    for tenure in tenures {
        let first = tenure.confirmed[0].minute();
        let last = tenure.until.map(Timestamp::minute);
        let selected = tenure.confirmed.iter().filter(|at| carried <= at.minute());
        statements.extend(selected.map(|at| (id(*at), first, last)));
    }

    statements
}

fn stated(world: &World, from: Minute) -> Vec<Statement> {
    let line = ScopeLine {
        subject: subject(1),
        categories: vec![Category::Phone],
        from,
        to: ago(1),
    };
    let (request, labels) = enter_scope(world, vec![line]);
    let records: Vec<_> = labels
        .iter()
        .map(|label| (label.position(0), label.record))
        .collect();
    let spans = query::number_spans(&world.store, &request, &records).unwrap();

    let mut statements = Vec::new();
    for (label, span) in labels.iter().zip(spans.into_iter().flatten()) {
        assert!(
            !matches!(span.end, NumberEnd::NotBefore(_)),
            "the end is known"
        );
        statements.push((label.record, span.from, span.end.minute()));
    }

    statements.sort();
    statements
}

/// Draws four events within two minutes. No two confirmations have the same time.
fn draw_events(rng: &mut StdRng) -> Vec<(Timestamp, Event)> {
    const MILLIS: [u64; 8] = [0, 5_000, 5_001, 45_000, 60_000, 60_001, 70_000, 119_999];
    let mut events: Vec<(Timestamp, Event)> = Vec::new();
    while events.len() < 4 {
        let at = time(40, MILLIS[rng.random_range(0..MILLIS.len())]);
        let number = rng.random_range(1..=2);
        let event = match rng.random_range(0..if events.is_empty() { 1 } else { 9 }) {
            0..4 => Event::Confirm(number),
            4 => Event::EndAny,
            5 | 6 => Event::EndNumber(number),
            7 => match events[0] {
                (first, Event::Confirm(number)) if first < at => Event::EndRecord(number, first),
                _ => continue,
            },
            _ => Event::Delete,
        };

        let clashes = |(known_at, known): &(Timestamp, Event)| match (*known, event) {
            (Event::Confirm(_), Event::Confirm(_)) => *known_at == at,
            // An ending cannot name an erased record.
            (Event::Delete, Event::EndRecord(..)) | (Event::EndRecord(..), Event::Delete) => true,
            _ => false,
        };
        if !events.iter().any(clashes) {
            events.push((at, event));
        }
    }

    events
}

/// Sends the `waiting` events in every order, and calls `check` after each complete order.
fn in_every_order(world: &World, waiting: &[(Timestamp, Event)], check: &dyn Fn(&World)) {
    for index in 0..waiting.len() {
        let mut world = world.clone();
        let mut rest = waiting.to_vec();
        let (at, event) = rest.remove(index);
        match event {
            Event::Confirm(number) => store(&mut world, Some(number), at),
            Event::Delete => delete(&mut world, at, false),
            Event::EndAny => _ = report(&mut world, EndingKind::AnyNumber, at),
            Event::EndNumber(number) => _ = report(&mut world, EndingKind::Number(tag(number)), at),
            Event::EndRecord(_, named) => _ = report(&mut world, EndingKind::Record(id(named)), at),
        }

        if rest.is_empty() {
            purge(&mut world);
            check(&world);
        }

        in_every_order(&world, &rest, check);
    }
}

#[test]
fn every_order_of_arrival_gives_the_history_of_the_model() {
    let world = ready();
    for seed in 0..40 {
        let events = draw_events(&mut StdRng::seed_from_u64(seed));
        let tenures = tenures(&events);
        in_every_order(&world, &events, &|world| {
            for from in (0..3).map(|later| Minute(ago(40).0 + later)) {
                let expected = expected(&tenures, from);
                assert_eq!(
                    stated(world, from),
                    expected,
                    "seed {seed}, from {from}: {events:?}"
                );
            }
            check_backup(&world.store);
        });
    }
}

/// Returns the ends of the records that a search for number 1 finds, in the order of their times.
fn found_ends(world: &World) -> Vec<Option<Minute>> {
    let mut world = world.clone();
    let (request, mut labels) = find_all_in(&mut world, Category::Phone, 1);
    labels.sort_by_key(|label| label.record);
    let records: Vec<_> = labels
        .iter()
        .map(|label| (label.position(0), label.record))
        .collect();
    let spans = query::number_spans(&world.store, &request, &records).unwrap();
    spans
        .iter()
        .map(|span| span.unwrap().end.minute())
        .collect()
}

#[test]
fn a_search_finds_a_number_that_was_ended_and_confirmed_again_in_one_minute() {
    for between in [Event::EndAny, Event::EndNumber(1), Event::Confirm(2)] {
        let events = [
            (6, Event::Confirm(1)),
            (7, between),
            (10, Event::Confirm(1)),
        ]
        .map(|(second, event)| (time(40, second * 1000), event));
        in_every_order(&ready(), &events, &|world| {
            assert_eq!(found_ends(world), [Some(Minute(ago(40).0 + 1)), None]);
        });
    }
}

#[test]
fn a_search_ends_a_number_at_the_next_record_that_it_has_examined() {
    let replaced = Some(ago(20));
    for (next, ends) in [
        (TWIN, vec![replaced]),
        (CONCEALED, vec![replaced]),
        (1, vec![replaced, None]),
    ] {
        let events = [(40, 1), (20, next)].map(|(days, n)| (time(days, 0), Event::Confirm(n)));
        in_every_order(&ready(), &events, &|world| {
            assert_eq!(found_ends(world), ends);
            let mut world = world.clone();
            let (search, labels) = find_all_in(&mut world, Category::Phone, 1);
            let first = labels.iter().min_by_key(|label| label.minute).unwrap();
            let asked = [(first.position(0), first.record)];
            let reports = query::number_ends(&world.store, &search, &asked).unwrap();
            assert_eq!(reports[0].last().map(|end| end.minute), replaced);
        });
    }
}

/// The search cannot find such a repetition, so only its tag keeps the holder in the result.
#[test]
fn a_repetition_that_a_search_has_not_examined_ends_nothing() {
    let mut world = ready();
    store(&mut world, Some(1), time(40, 0));
    let (search, labels) = find_all_in(&mut world, Category::Phone, 1);
    store(&mut world, Some(1), time(20, 0));
    let asked = [(labels[0].position(0), labels[0].record)];
    let spans = query::number_spans(&world.store, &search, &asked).unwrap();
    assert_eq!(spans[0].unwrap().end, NumberEnd::Open);
}

#[test]
fn a_search_trusts_tags_until_all_vaults_trust_tokens() {
    let mut world = World::governed();
    world.adopt_version(version_before(Feature::SearchTrustsTokens));
    store(&mut world, Some(1), time(40, 0));
    store(&mut world, Some(TWIN), time(20, 0));
    assert_eq!(found_ends(&world), [None]);
    world.adopt();
    assert_eq!(found_ends(&world), [Some(ago(20))]);
}

/// Voters of release 1.1.0 repeat these reads, and must get the same result.
#[test]
fn a_search_keeps_its_earlier_results_until_all_vaults_are_upgraded() {
    let mut world = World::governed();
    world.adopt_version(version_before(Feature::DoubtfulRecords));
    store(&mut world, Some(1), time(40, 6));
    store(&mut world, Some(1), time(40, 7));
    report(&mut world, EndingKind::Number(NumberTag::NONE), time(20, 0));
    assert_eq!(found_ends(&world), [Some(ago(20))]);
    world.adopt_version(Feature::DoubtfulRecords.version());
    assert_eq!(found_ends(&world), [None, None]);
}

/// The number is current, past its retention and held, past its retention and deleted, or absent.
#[test]
fn the_reply_to_an_ending_and_its_charge_reveal_no_number_and_no_hold() {
    for (days, is_held) in [
        (Some(300), false),
        (Some(800), true),
        (Some(800), false),
        (None, false),
    ] {
        let mut world = ready();
        if let Some(days) = days {
            store(&mut world, Some(1), time(days, 5));
        }
        if is_held {
            hold(&mut world, 150, 140);
        }

        sweep(&mut world);
        assert_eq!(kept(&world, 1) == 1, is_held || days == Some(300));
        let replies = [(2, 1), (1, 1), (1, 2), (1, 2)].map(|(number, millis)| {
            report(
                &mut world,
                EndingKind::Number(tag(number)),
                time(200, millis),
            )
            .outcome
        });

        let new = EndingOutcome::Ended;
        let repeated = EndingOutcome::Repeated;
        assert_eq!(replies, [new, repeated, new, repeated]);

        let others = (0..ENDINGS_A_DAY).map(|index| {
            let at = EventTime::new(Minute(index), Rank::NONE);
            Ending::new(subject(2), at, EndingKind::AnyNumber)
        });
        let receipts = report_all(&mut world, others.collect());
        let refused = receipts
            .iter()
            .filter(|receipt| receipt.outcome == EndingOutcome::OverBudget);
        assert_eq!(refused.count(), 2, "{days:?} {is_held}");
    }
}

#[test]
fn a_deletion_without_a_time_covers_records_from_a_clock_that_is_ahead() {
    let mut world = World::blank();
    world.genesis();
    world.furnish();
    world.adopt();
    store(&mut world, None, time(0, 125_000));
    delete(&mut world, time(0, 5_000), true);
    store(&mut world, None, time(0, 124_000));
    store(&mut world, None, time(0, 126_000));
    assert_eq!(kept(&world, 1), 2, "the second record is refused");
    assert_eq!(purge(&mut world), 1);
}

#[test]
fn a_number_in_another_jurisdiction_ends_only_an_earlier_one() {
    let mut world = ready();
    let elsewhere = |number| EndingKind::ConfirmedElsewhere(tag(number));
    report(&mut world, elsewhere(2), time(20, 0));
    store(&mut world, Some(1), time(30, 20_000));

    let next_event = report(&mut world, elsewhere(2), time(30, 10_000))
        .successor
        .unwrap();
    assert!(next_event.minute == ago(30) && next_event.is_certain && !next_event.is_ending);
    assert_eq!(
        selected(&world, 2, 1),
        [30],
        "nothing was kept about an unknown account"
    );

    assert_eq!(
        report(&mut world, elsewhere(1), time(10, 0)).successor,
        None
    );
    assert_eq!(
        spans(&world, 40, 1),
        [(ago(30), NumberEnd::NotBefore(ago(10)))]
    );

    report(&mut world, elsewhere(2), time(30, 30_000));
    assert_eq!(spans(&world, 40, 1), [(ago(30), NumberEnd::At(ago(30)))]);
    assert_eq!(selected(&world, 2, 1), [0; 0]);
}

#[test]
fn an_ending_that_an_earlier_release_stored_is_a_duplicate() {
    let new = EndingOutcome::Ended;
    let repeated = EndingOutcome::Repeated;
    let mut world = ready();
    numbers::confirm(&mut world, &[(1, 30)]);
    assert_eq!(numbers::end(&mut world, &[ago(20)]), [new]);
    let end = |world: &mut World, at| report(world, EndingKind::AnyNumber, at).outcome;
    assert_eq!(end(&mut world, time(20, 5)), repeated);
    // The earlier release could not end a number in the minute of its confirmation.
    store(&mut world, Some(2), time(20, 7));
    assert_eq!(end(&mut world, time(20, 9)), new);
    assert_eq!(end(&mut world, time(25, 0)), new);
}

#[test]
fn a_copy_ends_its_number_for_free_and_does_not_show_whether_it_did() {
    for (guess, end) in [(1, NumberEnd::At(ago(20))), (2, NumberEnd::Open)] {
        let mut world = ready();
        store(&mut world, Some(1), time(30, 0));
        let at = event_time(time(20, 5));
        let copy = Ending::new(subject(1), at, EndingKind::Number(tag(guess))).for_other_case();
        let receipts = report_all(&mut world, vec![copy; ENDINGS_A_DAY as usize]);
        assert!(receipts.iter().all(|receipt| *receipt == receipts[0]));
        assert_eq!(spans(&world, 40, 1), [(ago(30), end)]);
        let own = report(&mut world, EndingKind::Number(tag(3)), time(20, 5));
        assert_eq!(own.outcome, EndingOutcome::Ended, "guess {guess}");
    }
}

#[test]
fn an_early_ending_is_reported_to_the_number_of_the_other_letter_case() {
    let mut world = ready();
    let is_known =
        |world: &World| query::subjects_with_numbers(&world.store, &[subject(1)]).unwrap();
    assert_eq!(is_known(&world), [false]);

    report(&mut world, EndingKind::Number(tag(1)), time(30, 20_000));
    assert_eq!(is_known(&world), [true]);
    report(&mut world, EndingKind::AnyNumber, time(20, 0));
    store(&mut world, Some(3), time(10, 0));

    let other_key = NumberTag([2, 0, 0, 1]);
    for (number, confirmed, expected) in [
        (tag(1), time(30, 10_000), Some((30, true))),
        (tag(1), time(30, 20_000), Some((20, true))),
        (tag(2), time(40, 0), Some((20, true))),
        (other_key, time(40, 0), Some((20, true))),
        (tag(2), time(15, 0), Some((10, false))),
        (tag(2), time(5, 0), None),
    ] {
        let kind = EndingKind::ConfirmedElsewhere(number);
        let abroad = report(&mut world, kind, confirmed).successor;
        assert!(abroad.is_none_or(|next| !next.is_ending && next.minute == ago(10)));

        let ending = Ending::new(subject(1), event_time(confirmed), kind).for_other_case();
        let receipt = report_all(&mut world, vec![ending])[0];
        assert_eq!(
            receipt
                .successor
                .map(|next| (next.minute, next.is_ending, next.is_certain)),
            expected.map(|(days, is_ending)| (ago(days), is_ending, true)),
            "{number:?} {confirmed}"
        );
    }
}

/// A free deletion would erase the number at once, and would show that a guess was right.
#[test]
fn a_deletion_is_charged_although_a_backdated_event_has_ended_the_number() {
    for kind in [
        EndingKind::Number(tag(1)),
        EndingKind::Number(tag(2)),
        EndingKind::ConfirmedElsewhere(tag(2)),
    ] {
        let mut world = numbers_in_use::ready();
        store(&mut world, Some(1), time(900, 0));
        report(&mut world, kind, time(800, 0));
        let others = crate::stolen_backend::accounts(1..1 + ERASURES_A_DAY as usize);
        crate::stolen_backend::store_numbers(&mut world, &others, ago(900));
        let accepted = crate::stolen_backend::delete(&mut world, &others, ago(1));
        assert_eq!(accepted, others.len());
        let accepted = crate::stolen_backend::delete(&mut world, &[subject(1)], ago(1));
        assert_eq!(accepted, 0, "{kind:?}");
    }
}

#[test]
fn an_ending_that_cannot_be_matched_leaves_the_number_in_doubt() {
    let mut world = ready();
    crate::numbers::confirm(&mut world, &[(0, 30)]);
    report(&mut world, EndingKind::Number(tag(1)), time(20, 0));
    assert_eq!(
        spans(&world, 2, 1),
        [(ago(30), NumberEnd::NotBefore(ago(20)))]
    );
}

/// The ending has the record's own time, comes from a slow clock, or has only the date.
#[test]
fn an_ending_that_is_not_later_than_the_record_it_names_leaves_it_in_doubt() {
    let confirmed = time(30, 17_000);
    let in_doubt = [(ago(30), NumberEnd::NotBefore(ago(30)))];
    for number in [1, CONCEALED] {
        for ended in [confirmed, time(30, 15_000), time(31, 0)] {
            let events = [
                (confirmed, Event::Confirm(number)),
                (ended, Event::EndRecord(number, confirmed)),
            ];
            in_every_order(&ready(), &events, &|world| {
                assert_eq!(spans(world, 2, 1), in_doubt, "{events:?}");
            });

            let mut world = World::governed();
            world.adopt_version(version_before(Feature::EarlyEndings));
            store(&mut world, Some(number), confirmed);

            let open = [(ago(30), NumberEnd::Open)];
            let mut upgraded = world.clone();
            let kind = EndingKind::Record(id(confirmed));
            let reply = report(&mut world, kind, ended);
            assert_eq!(spans(&world, 2, 1), open);

            world.adopt();
            assert_eq!(spans(&world, 2, 1), in_doubt, "a stored ending counts");

            upgraded.adopt();
            let unmatched = report(&mut upgraded, EndingKind::Record(id(START)), ended);
            assert_eq!((unmatched, &spans(&upgraded, 2, 1)[..]), (reply, &open[..]));

            let copy = Ending::new(subject(1), event_time(ended), kind).for_other_case();
            report_all(&mut upgraded, vec![copy]);
            assert_eq!(spans(&upgraded, 2, 1), in_doubt, "a copy counts");
        }
    }
}

#[test]
fn a_number_that_was_ended_late_is_deleted_after_a_delay_and_stays_ended() {
    let mut world = numbers_in_use::ready();
    store(&mut world, Some(1), time(300, 5_000));
    world.wait(10 * 86_400);
    report(&mut world, EndingKind::AnyNumber, time(300, 45_000));
    sweep(&mut world);
    assert_eq!(kept(&world, 1), 1);
    world.wait(8 * 86_400);
    sweep(&mut world);
    assert_eq!(kept(&world, 1), 0);
    store(&mut world, Some(1), time(300, 5_000));
    world.wait(8 * 86_400);
    sweep(&mut world);
    assert_eq!(kept(&world, 1), 0);
}

#[test]
fn a_number_that_arrives_after_the_deletion_still_ends_the_one_before() {
    let mut world = ready();
    store(&mut world, Some(1), time(30, 0));
    delete(&mut world, time(5, 0), false);

    let refused = |number, at| {
        let kind = EndingKind::ConfirmedElsewhere(tag(number));
        Ending::new(subject(1), event_time(at), kind).for_other_case()
    };
    report_all(
        &mut world,
        vec![refused(1, time(30, 0)), refused(1, time(25, 0))],
    );
    assert_eq!(spans(&world, 40, 1), [(ago(30), NumberEnd::At(ago(5)))]);

    let mut incomparable = refused(1, time(8, 0));
    incomparable.kind = EndingKind::ConfirmedElsewhere(NumberTag::NONE);
    report_all(&mut world, vec![incomparable]);
    assert_eq!(
        spans(&world, 7, 6),
        [(ago(30), NumberEnd::NotBefore(ago(8)))]
    );

    // Each of these is earlier than the last, so together they use up the day's budget.
    let minutes = (0..u64::from(ENDINGS_A_DAY)).rev();
    report_all(
        &mut world,
        minutes
            .map(|minute| refused(2, time(10, minute * 60_000)))
            .collect(),
    );
    assert_eq!(spans(&world, 40, 1), [(ago(30), NumberEnd::At(ago(10)))]);
    assert_eq!(selected(&world, 8, 1), [0; 0]);

    report_all(&mut world, vec![refused(3, time(20, 0))]);
    assert_eq!(
        spans(&world, 40, 1),
        [(ago(30), NumberEnd::NotBefore(ago(20)))]
    );
    assert_eq!(selected(&world, 15, 1), [30]);
}

#[test]
fn a_doubt_between_two_confirmations_interrupts_the_stated_span() {
    let mut world = ready();
    store(&mut world, Some(1), time(10, 0));
    report(&mut world, EndingKind::Number(NumberTag::NONE), time(20, 0));
    store(&mut world, Some(1), time(30, 0));
    let mut stated = spans(&world, 40, 1);
    stated.sort_by_key(|(from, _)| *from);
    assert_eq!(
        stated,
        [
            (ago(30), NumberEnd::NotBefore(ago(20))),
            (ago(10), NumberEnd::Open)
        ]
    );
}

/// Stores a number under a hold, and the `next` one this many milliseconds into a later minute.
fn held_number(mut world: World, number: u8, next: u8, millis: u64) -> World {
    store(&mut world, Some(number), time(300, 0));
    hold(&mut world, 150, 140);
    store(&mut world, Some(next), time(100, millis));
    world
}

#[test]
fn a_held_number_stays_in_force_until_the_instant_of_the_deleted_record() {
    for (number, next) in [(CONCEALED, CONCEALED), (1, CONCEALED), (1, 2), (1, TWIN)] {
        for millis in [0, 17_000] {
            for delete in [numbers::erase, numbers::shorten_retention] {
                let mut world = held_number(ready(), number, next, millis);
                delete(&mut world);
                assert_eq!(kept(&world, 1), 1);
                let end = NumberEnd::NotBefore(ago(100));
                assert_eq!(spans(&world, 150, 140), [(ago(300), end)]);
                let found = [100, 99].map(|from| selected(&world, from, 60) == [300]);
                assert_eq!(found, [millis > 0, false], "{number}, {next}, {millis}");
            }
        }
    }
}

#[test]
fn a_deleted_record_ends_a_number_at_its_minute_until_all_vaults_are_upgraded() {
    let mut world = World::governed();
    world.adopt_version(version_before(Feature::ExactEndsOfDeletions));
    let mut world = held_number(world, 1, 2, 17_000);
    numbers::erase(&mut world);
    assert_eq!(selected(&world, 100, 60), [0; 0]);
}

#[test]
fn an_earlier_custody_ends_only_the_numbers_from_the_time_when_it_kept_the_country() {
    let ended = NumberEnd::At(ago(10));
    let doubted = NumberEnd::NotBefore(ago(10));
    for (number, days, named, end) in [
        (CONCEALED, 40, None, ended),
        (CONCEALED, 30, None, doubted),
        (1, 40, Some(1), ended),
        (1, 20, Some(1), doubted),
        (1, 40, Some(2), NumberEnd::Open),
        (1, 20, Some(2), NumberEnd::Open),
    ] {
        let kind = EndingKind::KeptUntil(ago(30), named.map(tag));
        for is_overtaken in [false, true] {
            let mut world = ready();
            for is_ending in [is_overtaken, !is_overtaken] {
                if is_ending {
                    report(&mut world, kind, time(10, 0));
                } else {
                    store(&mut world, Some(number), time(days, 0));
                }
            }

            assert_eq!(spans(&world, 15, 12), [(ago(days), end)], "{kind:?}");
            assert_eq!(selected(&world, 5, 1).is_empty(), end == ended, "{kind:?}");
        }

        let body = CommandBody::ReportEndings {
            shard: ready().shard,
            backend: None,
            endings: vec![Ending::new(subject(1), event_time(time(10, 0)), kind)],
        };
        assert_eq!(body.version(), Feature::EarlierCustodies.version());
    }
}

#[test]
fn a_reused_id_hides_no_record_with_another_exact_time() {
    let at = time(1, 20_000);
    for (is_ranked_version, time, tag, is_conflict) in [
        (true, at, 0, false),
        (true, Timestamp(at.0 + 1), 0, true),
        (true, Timestamp(at.0 + 1_000_000), 0, true),
        // The stored record has the tag of an earlier release's edge.
        (true, at, 7, false),
        (true, Timestamp(at.0 + 1), 7, true),
        (false, Timestamp(at.0 + 1), 0, false),
    ] {
        let mut world = World::governed();
        if is_ranked_version {
            world.adopt();
        } else {
            world.adopt_version(version_before(Feature::RankedDuplicates));
        }

        let mut send = |session: u8, time: Timestamp, tag: u8| {
            let session = world.open("edge-1", session);
            let record = SealedRecord {
                record: id(at),
                ..world.record(1, at.minute())
            };
            let body = CommandBody::AppendRanked {
                block: session.block(world.now, vec![record]).to_wire().into(),
                contents: vec![tag; 4].into(),
                numbers: Vec::new(),
                ranks: vec![event_time(time).rank],
            };
            match world.by("edge-1", body) {
                Outcome::BlockStored(stored) => stored.split(),
                other => panic!("{other:?}"),
            }
        };

        assert_eq!(send(100, at, tag), (vec![], vec![]));
        let (duplicates, conflicts) = send(101, time, 0);
        assert_eq!(
            (duplicates.len(), conflicts.len()),
            (usize::from(!is_conflict), usize::from(is_conflict)),
            "{time}, stored with the tag {tag}"
        );
    }
}
