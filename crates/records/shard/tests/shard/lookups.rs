//! Tests lookups of a subject's activity. They are logged, have a daily limit, and reveal only
//! days.

use std::assert_matches;
use std::collections::BTreeSet;

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_shard::{CommandBody, LOOKUPS_A_DAY, Outcome, Rejection, query};
use bailiwick_types::{Category, Minute};

use crate::tally::leaves;
use crate::world::*;
use crate::writing::open_second;

const DAY_MINUTES: u32 = 24 * 60;

fn look_up(world: &mut World, by: &str, case: &str) -> Outcome {
    let case = case.to_owned();
    world.by(by, CommandBody::LogLookup { case })
}

#[test]
fn the_log_says_who_looked_and_for_which_case() {
    let mut world = World::ready();
    for case in ["2026-0471", ""] {
        assert_eq!(look_up(&mut world, "intake-1", case), Outcome::Accepted);
        let last = leaves(&world).pop().unwrap().content;
        let by = name("intake-1");
        let case = case.to_owned();
        assert_eq!(last, LeafContent::Lookup { by, case });
    }
    let long = look_up(&mut world, "intake-1", &"x".repeat(2000));
    assert_matches!(long, Outcome::Rejected(Rejection::Text { .. }));
}

#[test]
fn a_service_has_a_budget_for_each_day() {
    let mut world = World::ready();
    for _ in 0..LOOKUPS_A_DAY {
        assert_eq!(look_up(&mut world, "intake-1", "a"), Outcome::Accepted);
    }
    let (before, (by, limit)) = (leaves(&world), (name("intake-1"), LOOKUPS_A_DAY));
    let spent = Outcome::Rejected(Rejection::Lookups { by, limit });
    assert_eq!(look_up(&mut world, "intake-1", "a"), spent);
    assert_eq!(leaves(&world), before);
    assert_eq!(look_up(&mut world, "auditor-1", "a"), Outcome::Accepted);
    world.now = world.now.plus(DAY);
    assert_eq!(look_up(&mut world, "intake-1", "a"), Outcome::Accepted);
}

/// The log's growth is public, so a lookup of many accounts has one leaf, just like a lookup of
/// one. Each account still counts towards the daily limit.
#[test]
fn an_order_about_many_accounts_is_one_leaf() {
    let mut world = World::ready();
    let look_up_all = |world: &mut World, accounts| {
        let case = "2026-0471".to_owned();
        world.by("intake-1", CommandBody::LogLookups { case, accounts })
    };

    let before = leaves(&world).len();
    assert_eq!(look_up_all(&mut world, 40), Outcome::Accepted);
    let logged = leaves(&world);
    let case = "2026-0471".to_owned();
    let by = name("intake-1");
    assert_eq!(logged.len(), before + 1);
    assert_eq!(logged[before].content, LeafContent::Lookup { by, case });

    let by = name("intake-1");
    let limit = LOOKUPS_A_DAY;
    let spent = Outcome::Rejected(Rejection::Lookups { by, limit });
    assert_eq!(look_up_all(&mut world, LOOKUPS_A_DAY - 39), spent);
    assert_eq!(look_up_all(&mut world, u32::MAX), spent);
    assert_eq!(
        look_up_all(&mut world, LOOKUPS_A_DAY - 40),
        Outcome::Accepted
    );
    assert_eq!(look_up(&mut world, "intake-1", "a"), spent);
}

/// For each account of an order, the intake service learns only whether there are records on the
/// days in question.
#[test]
fn accounts_are_found_by_day_and_kind() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let yesterday = (world.now.minute().0 / DAY_MINUTES - 1) * DAY_MINUTES;
    let records = [1, 2].map(|number| world.record(number, Minute(yesterday + 500)));
    let [kind, second] = records.each_ref().map(|record| record.category);
    let other = match kind {
        Category::Phone => Category::Ip,
        Category::Ip => Category::Phone,
    };

    world.append(&mut session, records.into());
    let tomorrow = yesterday + DAY_MINUTES;
    let lines = [
        (1, kind, yesterday, yesterday + 1),
        (1, other, yesterday, tomorrow),
        (2, second, tomorrow - 1, tomorrow),
        (2, second, tomorrow, tomorrow + 1),
        (2, second, yesterday + 500, yesterday + 500),
        (3, kind, 0, u32::MAX),
    ]
    .map(|(number, kind, from, to)| ScopeLine {
        subject: subject(number),
        categories: vec![kind],
        from: Minute(from),
        to: Minute(to),
    });
    let found = query::lines_with_records(&world.store, &lines);
    assert_eq!(found.unwrap(), [0, 2]);
}

/// Attack: a service asks about ever shorter windows, to find the minute in which a subject was
/// active.
#[test]
fn a_window_of_one_minute_tells_the_day_only() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let yesterday = (world.now.minute().0 / DAY_MINUTES - 1) * DAY_MINUTES;

    // The latest record has the lowest id, so the result's order does not reveal their times.
    let records = [900, 500, 100].map(|minute| world.record(1, Minute(yesterday + minute)));
    let expected = records.clone().map(|record| {
        let day = Minute(yesterday);
        (record.category, day, record.record)
    });
    world.append(&mut session, records.into());

    let ask = |from: u32, to: u32| {
        let window = (Minute(from), Minute(to));
        query::labels(&world.store, subject(1), window.0, window.1, 1).unwrap()
    };
    for minute in [0, 499, 500, DAY_MINUTES - 1] {
        let begin = yesterday + minute;
        let page = ask(begin, begin + 1);
        assert_eq!((&page.labels[..], page.more), (&expected[..], false));
    }

    let tomorrow = yesterday + DAY_MINUTES;
    for (from, to) in [
        (yesterday - 1, yesterday),
        (tomorrow, tomorrow + 1),
        (yesterday + 500, yesterday + 500),
    ] {
        assert!(ask(from, to).labels.is_empty(), "{from} to {to}");
    }
}

/// Clients of earlier releases continue from the last minute that they were shown, or from the next
/// one. They must reach the end and miss no record, even if a day exceeds their limit and spans two
/// key periods.
#[test]
fn paging_by_minutes_returns_every_record() {
    let mut world = World::ready();
    let today = world.now.minute().0 / DAY_MINUTES * DAY_MINUTES;
    let mut all = BTreeSet::new();
    let mut write = |world: &mut World, session: &mut Session| {
        let records: Vec<_> = (1..=5)
            .flat_map(|day| [3, 700].map(|at| today - day * DAY_MINUTES + at))
            .map(|minute| world.record(1, Minute(minute)))
            .collect();
        all.extend(records.iter().map(|record| record.record));
        world.append(session, records);
    };

    let mut first = world.open("edge-1", 1);
    write(&mut world, &mut first);
    let certificate = world.newest_certificate().certificate;
    world.now = certificate.body.periods[1].not_before;
    world.wait(60);

    let mut second = open_second(&mut world, 2);
    write(&mut world, &mut second);

    for step in [0, 1] {
        let mut seen = BTreeSet::new();
        let mut from = 0;
        let mut pages = 0;
        loop {
            let to = Minute(u32::MAX);
            let page = query::labels(&world.store, subject(1), Minute(from), to, 3).unwrap();
            seen.extend(page.labels.iter().map(|(_, _, record)| *record));
            pages += 1;
            assert!(pages < 5, "it goes round in circles");

            let Some((_, last, _)) = page.labels.last().filter(|_| page.more) else {
                break;
            };
            from = last.0 + step;
        }

        assert_eq!(seen, all);
    }
}
