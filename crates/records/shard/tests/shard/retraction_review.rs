//! Tests what reviewers are told about a retraction: its size, and whether its records are held.

use std::collections::BTreeSet;

use bailiwick_envelope::ending::{Ending, EndingKind};
use bailiwick_envelope::hold::{HoldAction, HoldDecision};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::retraction::{AccountHash, Retraction, RetractionAction};
use bailiwick_envelope::retraction_review::Amount::{AtMost, Exactly, Unknown};
use bailiwick_envelope::retraction_review::{Protection, RetractionSize};
use bailiwick_shard::query::{self, COUNTING_EFFORT, ProtectedLines};
use bailiwick_shard::{CommandBody, Feature, Outcome};
use bailiwick_types::{Category, Role, SubjectPseudonym};

use crate::compat::version_before;
use crate::cost::{CountingStore, rows_read};
use crate::deletions::{purge, send};
use crate::holds;
use crate::number_order::{delete, event_time, report_all, store, store_for};
use crate::numbers::{ago, ready, window};
use crate::retention::kept;
use crate::retractions::{delete_after, retract, since};
use crate::world::*;

/// Stores a block of records of one account.
fn send_block(world: &mut World, account: u8, count: usize) {
    let records = (0..count).map(|_| world.record(account, ago(40))).collect();
    send(world, records);
}

/// Ends an account's number once on each of these days.
fn end_on(world: &mut World, account: u8, days: impl Iterator<Item = u32>) {
    let ending = |day| {
        let at = event_time(ago(day).start());
        Ending::new(subject(account), at, EndingKind::AnyNumber)
    };
    report_all(world, days.map(ending).collect());
}

fn naming(mut retraction: Retraction, account: u8) -> Retraction {
    retraction.accounts = [AccountHash::of(&subject(account))].into();
    retraction
}

fn measure(world: &World, retraction: &Retraction, effort: usize) -> RetractionSize {
    query::measure_retraction(&world.store, retraction, &BTreeSet::new(), effort).unwrap()
}

/// Stores 100 sound records and 20 sound endings. Two hours later, account 2 gets 90 records and 6
/// endings, and then account 1 gets 10 and 2. Returns the retraction of that later time.
fn spoiled(world: &mut World) -> Retraction {
    send_block(world, 1, 100);
    end_on(world, 1, 30..50);
    world.wait(7200);

    let from = world.now;
    for (account, records, endings) in [(2, 90, 6), (1, 10, 2)] {
        send_block(world, account, records);
        end_on(world, account, 1..=endings);
    }
    since(from, world.now)
}

#[test]
fn a_count_is_exact_or_an_upper_limit_however_early_it_stops() {
    let mut world = ready();
    let of_all = spoiled(&mut world);
    let of_one = naming(of_all.clone(), 1);
    let mut of_addresses = of_all.clone();
    of_addresses.filter.kinds = [Category::Ip].into();

    for (retraction, effort, records, endings) in [
        (&of_all, 100, Exactly(100), Exactly(8)),
        (&of_all, 20, AtMost(100), AtMost(8)),
        (&of_all, 2, AtMost(200), AtMost(8)),
        (&of_one, 100, Exactly(10), AtMost(8)),
        (&of_one, 95, AtMost(10), AtMost(8)),
        (&of_addresses, 100, Exactly(67), Exactly(0)),
        (&of_addresses, 2, AtMost(134), Exactly(0)),
    ] {
        let expected = RetractionSize::new(records, endings);
        assert_eq!(measure(&world, retraction, effort), expected, "{effort}");
    }
}

#[test]
fn named_accounts_are_counted_exactly_without_reading_the_others() {
    let mut world = ready();
    let retraction = naming(spoiled(&mut world), 1);
    let measure = |world: &World, subjects: &BTreeSet<SubjectPseudonym>| {
        let store = CountingStore {
            inner: world.store.clone(),
            ..CountingStore::default()
        };
        let mut size = None;
        let rows = rows_read(&store, || {
            size = query::measure_retraction(&store, &retraction, subjects, 0).ok();
        });
        (size.unwrap(), rows)
    };

    let (size, rows) = measure(&world, &[subject(1)].into());
    assert_eq!(size, RetractionSize::new(Exactly(10), Exactly(2)));

    send_block(&mut world, 2, 4000);
    end_on(&mut world, 2, 10..60);
    assert_eq!(measure(&world, &[subject(1)].into()), (size, rows));

    // A clerk cannot get a small count by giving other pseudonyms than the retraction's.
    let (size, _) = measure(&world, &[subject(3)].into());
    assert_eq!(size.records, AtMost(4200));
}

/// A record arrives after its account's deletion, and is stored only if a hold covers it.
#[test]
fn no_count_shows_a_record_that_a_hold_keeps_after_an_erasure() {
    let sizes = |is_held: bool| {
        let world = crate::late_records::history(is_held);
        let of_all = since(START, world.now);
        let of_one = naming(of_all.clone(), 1);
        let subjects = [subject(1)].into();
        [
            measure(&world, &of_all, COUNTING_EFFORT),
            measure(&world, &of_one, COUNTING_EFFORT),
            query::measure_retraction(&world.store, &of_one, &subjects, 0).unwrap(),
        ]
    };
    assert_eq!(sizes(true), sizes(false));
}

/// The account has one sound record, and one that is retracted twice.
#[test]
fn no_count_shows_a_record_that_a_hold_keeps_after_a_final_retraction() {
    let counts = |world: &World| {
        let of_all = since(START, world.now);
        let of_one = naming(of_all.clone(), 1);
        let subjects = [subject(1)].into();
        [
            measure(world, &of_all, COUNTING_EFFORT),
            measure(world, &of_one, COUNTING_EFFORT),
            query::measure_retraction(&world.store, &of_one, &subjects, 0).unwrap(),
        ]
        .map(|size| size.records)
    };

    for is_held in [false, true] {
        let mut world = ready();
        store(&mut world, None, ago(50).start());
        world.wait(1);
        let from = world.now;
        store(&mut world, None, ago(40).start());
        if is_held {
            hold(&mut world, window(45, 35));
        }

        retract(&mut world, from);
        assert_eq!(counts(&world), [Exactly(2); 3], "{is_held}");
        assert_eq!(delete_after(&mut world, 8), u32::from(!is_held));
        assert_eq!(counts(&world), [Exactly(1); 3], "{is_held}");
    }
}

/// The account's number has ended once before its deletion, and a further ending arrives after it.
#[test]
fn no_count_shows_an_ending_that_a_hold_keeps_after_an_erasure() {
    let sizes = |is_held: bool| {
        let mut world = ready();
        store(&mut world, Some(1), ago(60).start());
        store(&mut world, Some(2), ago(45).start());
        end_on(&mut world, 1, 50..51);
        end_on(&mut world, 2, 1..21);
        if is_held {
            hold(&mut world, window(400, 0));
        }
        delete(&mut world, ago(1).start(), false);
        world.now = world.now.plus(DAY * 31);
        world.catch_up();
        purge(&mut world);
        assert_eq!(kept(&world, 1) > 0, is_held);
        end_on(&mut world, 1, 40..41);

        let of_all = since(START, world.now);
        let of_one = naming(of_all.clone(), 1);
        let subjects = [subject(1)].into();
        [
            measure(&world, &of_all, COUNTING_EFFORT),
            measure(&world, &of_all, 10),
            measure(&world, &of_one, COUNTING_EFFORT),
            query::measure_retraction(&world.store, &of_one, &subjects, 0).unwrap(),
        ]
        .map(|size| size.endings)
    };

    let expected = [Exactly(20), AtMost(21), AtMost(20), Exactly(0)];
    assert_eq!([sizes(true), sizes(false)], [expected; 2]);
}

#[test]
fn endings_from_before_the_upgrade_get_no_false_limit() {
    let mut world = World::governed();
    world.adopt_version(version_before(Feature::RetractionSizes));
    end_on(&mut world, 1, 30..50);
    world.wait(1);
    world.adopt();
    end_on(&mut world, 1, 20..21);
    world.wait(7200);
    let later = world.now;
    end_on(&mut world, 1, 1..4);

    let endings = |from, effort| measure(&world, &since(from, world.now), effort).endings;
    assert_eq!(endings(START, 24), Exactly(24));
    assert_eq!(endings(START, 23), Unknown);
    assert_eq!(endings(later, 23), AtMost(3));
}

#[test]
fn a_retraction_keeps_the_size_of_its_first_entry() {
    let mut world = ready();
    let retraction = since(START, world.now);
    let first = RetractionSize::new(AtMost(7), Exactly(2));

    for size in [first, RetractionSize::new(Exactly(0), Exactly(0))] {
        let body = CommandBody::EnterRetraction(Box::new(retraction.clone()), size);
        assert_eq!(world.by("intake-1", body), Outcome::Accepted);
    }

    let id = retraction.id();
    assert_eq!(
        query::retraction_size(&world.store, id).unwrap(),
        Some(first)
    );
    let count = query::retraction(&world.store, id).unwrap().unwrap().count;
    assert_eq!((count.records, count.has_more), (7, false));
}

fn protection(world: &World, retraction: &Retraction, effort: usize) -> Protection {
    let lines = ProtectedLines::read(&world.store, retraction, world.now).unwrap();
    let compared = lines.compare(&world.store, &retraction.filter, effort);
    compared.unwrap()
}

fn hold(world: &mut World, scope: Vec<ScopeLine>) {
    let mut order = holds::order(world, 1, 1);
    order.scope = scope;
    holds::place(world, &order);
    holds::agree(world, order.id(), HoldAction::Place, order.expires_at);
}

/// The hold is for account 1, from 45 to 35 days ago. That account confirmed a number 60 days ago.
#[test]
fn reviewers_learn_of_a_hold_only_if_it_covers_a_retracted_record_or_ending() {
    type Spoil = fn(&mut World);
    let cases: [(&str, Spoil, bool); 8] = [
        ("nothing", |_| (), false),
        ("a login", |world| store(world, None, ago(40).start()), true),
        (
            "an earlier login",
            |world| store(world, None, ago(50).start()),
            false,
        ),
        (
            "a later number",
            |world| store(world, Some(2), ago(30).start()),
            false,
        ),
        (
            "the number in force",
            |world| store(world, Some(2), ago(50).start()),
            true,
        ),
        (
            "a former number",
            |world| store(world, Some(2), ago(70).start()),
            false,
        ),
        ("an ending", |world| end_on(world, 1, 50..51), true),
        (
            "a stranger's login",
            |world| store_for(world, 2, None, ago(40).start()),
            false,
        ),
    ];

    for (wrong, spoil, is_held) in cases {
        let mut world = ready();
        store(&mut world, Some(1), ago(60).start());
        hold(&mut world, window(45, 35));
        world.wait(1);
        let from = world.now;
        spoil(&mut world);

        let retraction = since(from, world.now);
        let mut expected = Protection::default();
        expected.by_hold = is_held;
        assert_eq!(
            protection(&world, &retraction, COUNTING_EFFORT),
            expected,
            "{wrong}"
        );

        let of_another = naming(retraction.clone(), 2);
        assert!(
            !protection(&world, &of_another, COUNTING_EFFORT).by_hold,
            "{wrong}"
        );
        world.now = world.now.plus(DAY * 61);
        assert!(
            !protection(&world, &retraction, COUNTING_EFFORT).by_hold,
            "{wrong}"
        );
    }
}

#[test]
fn reviewers_learn_of_an_open_request_and_of_a_check_that_was_cut_short() {
    let mut world = ready();
    for day in [50, 49, 48, 40] {
        store(&mut world, None, ago(day).start());
    }
    let mut request = world.request(1, 1);
    request.scope = window(45, 35);
    world.submit(&request);
    let retraction = since(START, world.now);

    let mut expected = Protection::default();
    expected.by_request = true;
    assert_eq!(protection(&world, &retraction, 10), expected);
    assert_eq!(protection(&world, &retraction, 2), Protection::UNCHECKED);

    world.now = request.not_after;
    assert_eq!(protection(&world, &retraction, 10), Protection::default());
}

#[test]
fn only_a_present_reviewers_own_enquiry_counts() {
    let world = ready();
    let retraction = since(START, world.now);
    let role = Role::Workflow;
    let key = reviewer(role, slot(1));
    let sign = |statement, key| HoldDecision::sign(statement, role, slot(1), key);

    let stranger = edge_key("edge-1");
    let mut forged = sign(retraction.enquiry(), &stranger);
    forged.reviewer = sign(retraction.enquiry(), &key).reviewer;
    let other = naming(retraction.clone(), 2);

    for (enquiry, counts) in [
        (sign(retraction.enquiry(), &key), true),
        (sign(retraction.enquiry(), &stranger), false),
        (forged, false),
        (sign(other.enquiry(), &key), false),
        // Every reader of the retraction sees the signatures of its decisions.
        (
            sign(retraction.statement(RetractionAction::Agree), &key),
            false,
        ),
    ] {
        let enquiry = enquiry.into();
        let found = query::is_reviewers_enquiry(&world.store, &retraction, &enquiry, world.now);
        assert_eq!(found.unwrap(), counts);
    }
    assert_eq!(
        retraction.action_of(&sign(retraction.enquiry(), &key).into()),
        None
    );
}
