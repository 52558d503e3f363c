//! Searches for a way in which a stolen backend certificate removes more real phone numbers than
//! the daily budgets allow, or removes a held one.

use std::assert_matches;

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::ending::{Ending, EndingKind};
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_envelope::theft::Sender;
use bailiwick_shard::{CommandBody, ERASURES_A_DAY, Outcome, Rejection, query};
use bailiwick_types::{Category, Minute, SubjectPseudonym};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use crate::backups::check_backup;
use crate::deletions::purge;
use crate::holds::{agree, order, place};
use crate::numbers::ago;
use crate::numbers_in_use::{lasting, ready};
use crate::retention::sweep;
use crate::thefts::declare;
use crate::world::*;

/// The size of each daily budget in a small group.
const BUDGET: usize = ERASURES_A_DAY as usize;
/// The age in days of the real numbers.
const REAL: u32 = 900;

/// Returns the pseudonyms of some accounts. The first is that of the held account.
pub fn accounts(range: std::ops::Range<usize>) -> Vec<SubjectPseudonym> {
    let account = |number: usize| {
        let mut bytes = [0xee; 16];
        bytes[..8].copy_from_slice(&number.to_be_bytes());
        if number == 0 {
            subject(1)
        } else {
            SubjectPseudonym(bytes)
        }
    };
    range.map(account).collect()
}

/// Stores, for each account, a number that differs from those of other minutes.
pub fn store_numbers(world: &mut World, accounts: &[SubjectPseudonym], minute: Minute) {
    let mut session = world.open("edge-1", world.history.len() as u8);
    for accounts in accounts.chunks(4096) {
        let records = accounts
            .iter()
            .map(|subject| SealedRecord {
                subject: *subject,
                category: Category::Phone,
                ciphertext: vec![1; SealedRecord::ciphertext_length(Category::Phone)],
                ..world.record(1, minute)
            })
            .collect();
        let block = session.block(world.now, records);

        let [.., high, low] = (minute.0 / 1440).to_be_bytes();
        let body = CommandBody::AppendNumbers {
            block: block.to_wire().into(),
            contents: vec![0; 4 * accounts.len()].into(),
            numbers: vec![NumberTag([1, 0, high, low]); accounts.len()],
        };
        let outcome = world.by("edge-1", body);
        assert_matches!(outcome, Outcome::BlockStored(_));
        session.advance(&block);
    }
}

/// Reports the accounts as deleted, and returns how many reports were accepted.
pub fn delete(world: &mut World, accounts: &[SubjectPseudonym], last: Minute) -> usize {
    let shard = world.shard;
    let is_accepted = |&&subject: &&SubjectPseudonym| {
        // Every other account is deleted as an edge of an earlier release does it.
        let body = if subject.0[7].is_multiple_of(2) {
            CommandBody::DeleteAccount {
                shard,
                subject,
                last,
            }
        } else {
            CommandBody::DeleteAccountAt {
                shard,
                backend: "backend-1".parse().ok(),
                subject,
                at: EventTime::new(last, Rank::NONE),
                covers_stored: false,
            }
        };

        match world.by("edge-1", body) {
            Outcome::AccountDeleted { .. } => true,
            Outcome::Rejected(Rejection::ErasuresSpent) => false,
            other => panic!("{other:?}"),
        }
    };

    accounts.iter().filter(is_accepted).count()
}

/// What an edge reports when an account has confirmed a number in another jurisdiction.
const ELSEWHERE: EndingKind = EndingKind::ConfirmedElsewhere(NumberTag([1, 0, 0, 0]));

fn report(world: &mut World, accounts: &[SubjectPseudonym], minute: Minute, kind: EndingKind) {
    let at = EventTime::new(minute, Rank::NONE);
    for accounts in accounts.chunks(1000) {
        let body = CommandBody::ReportEndings {
            shard: world.shard,
            backend: "backend-1".parse().ok(),
            endings: accounts
                .iter()
                .map(|subject| Ending::new(*subject, at, kind))
                .collect(),
        };
        let outcome = world.by("edge-1", body);
        assert_matches!(outcome, Outcome::EndingsRecorded(_));
    }
}

/// Ends numbers as an edge of an earlier release does.
fn end_by_minute(world: &mut World, accounts: &[SubjectPseudonym], minute: Minute) {
    for accounts in accounts.chunks(1000) {
        let body = CommandBody::EndNumbers {
            shard: world.shard,
            endings: accounts.iter().map(|subject| (*subject, minute)).collect(),
        };
        let outcome = world.by("edge-1", body);
        assert_matches!(outcome, Outcome::NumbersEnded(_));
    }
}

/// Deletes what a leader would delete on `day`, and counts the accounts that lack their real
/// number.
fn lost_on(world: &mut World, day: u32, accounts: &[SubjectPseudonym]) -> usize {
    world.now = START.plus(DAY * day + DAY / 12);
    purge(world);
    sweep(world);
    let is_lost = |subject: &&SubjectPseudonym| {
        let list = query::labels(&world.store, **subject, ago(REAL + 1), ago(REAL - 1), 1);
        list.unwrap().labels.is_empty()
    };
    accounts.iter().filter(is_lost).count()
}

/// Returns a shard on day 10, whose accounts have had their real numbers since day 0.
fn established(accounts: &[SubjectPseudonym]) -> World {
    let mut world = ready();
    store_numbers(&mut world, accounts, ago(REAL));
    assert_eq!(lost_on(&mut world, 10, accounts), 0);
    lasting(&mut world);
    world
}

#[test]
fn a_deletion_just_before_a_false_number_counts_against_the_budget() {
    let victims = accounts(0..1200);
    let mut world = established(&victims);
    store_numbers(&mut world, &victims, ago(400));
    assert_eq!(delete(&mut world, &victims, ago(401)), BUDGET);
    assert_eq!(lost_on(&mut world, 10, &victims), BUDGET);
}

#[test]
fn a_deletion_after_a_backdated_ending_counts_against_the_budget() {
    let victims = accounts(0..1200);
    let start = established(&victims);
    for kind in [ELSEWHERE, EndingKind::AnyNumber] {
        let mut world = start.clone();
        report(&mut world, &victims, ago(400), kind);
        assert_eq!(delete(&mut world, &victims, ago(401)), BUDGET, "{kind:?}");
        assert_eq!(lost_on(&mut world, 10, &victims), BUDGET, "{kind:?}");
    }
}

#[test]
fn numbers_that_backdated_ones_replace_are_deleted_within_a_daily_budget() {
    let victims = accounts(0..2200);
    // A second false number ends the first, which could then be deleted before the real one.
    for false_numbers in [&[400][..], &[400, 300]] {
        let mut world = established(&victims);
        for days in false_numbers {
            store_numbers(&mut world, &victims, ago(*days));
        }
        let lost = [16, 18, 20, 22].map(|day| lost_on(&mut world, day, &victims));
        assert_eq!(lost, [0, BUDGET, 2 * BUDGET, 2200], "{false_numbers:?}");
    }
}

#[test]
fn the_former_numbers_of_an_import_need_no_budget() {
    let users = accounts(0..1200);
    let mut world = ready();
    store_numbers(&mut world, &users, ago(REAL));
    store_numbers(&mut world, &users, ago(400));
    assert_eq!(
        [6, 8].map(|day| lost_on(&mut world, day, &users)),
        [0, 1200]
    );
}

#[test]
fn a_false_number_of_today_deletes_the_real_one_within_the_daily_budget() {
    let victims = accounts(0..1200);
    let mut world = established(&victims);
    let today = world.now.minute();
    store_numbers(&mut world, &victims, today);
    let lost = [69, 71, 73].map(|day| {
        world.now = START.plus(DAY * day);
        world.catch_up();
        lost_on(&mut world, day, &victims)
    });
    assert_eq!(lost, [0, BUDGET, 1200]);
}

#[test]
fn a_declared_theft_keeps_the_numbers_that_false_ones_have_replaced() {
    let victims = accounts(0..3);
    for stolen in [(Sender::Backend, "backend-1"), (Sender::Edge, "edge-1")] {
        let mut world = established(&victims);
        let since = world.now;
        store_numbers(&mut world, &victims, ago(400));
        store_numbers(&mut world, &victims, ago(300));
        assert_eq!(lost_on(&mut world.clone(), 18, &victims), 3);
        declare(&mut world, &["olga", "omar"], stolen, since);
        assert_eq!(lost_on(&mut world, 18, &victims), 0, "{stolen:?}");
    }
}

#[test]
fn invented_records_never_raise_the_budget_for_earlier_accounts() {
    let victims = accounts(0..2200);
    let invented = accounts(2200..105_000);
    let mut world = established(&victims);
    store_numbers(&mut world, &invented, ago(0));
    // A false number does not move an account into a later cohort.
    store_numbers(&mut world, &victims[BUDGET..], ago(400));
    assert_eq!(delete(&mut world, &victims, ago(0)), BUDGET);
    for (day, more) in [(17, 0), (18, 62)] {
        let mut world = world.clone();
        world.now = START.plus(DAY * day);
        world.catch_up();
        assert_eq!(delete(&mut world, &victims[BUDGET..], ago(0)), BUDGET);
        assert_eq!(delete(&mut world, &invented[..100], ago(0)), more);
    }
}

/// On day 10, the backend makes a few kinds of calls for every account, with random dates.
/// Deletions may take one budget of real numbers at once, and so may the endings of earlier
/// releases. All other calls together may take one budget a day, but only after a week.
#[test]
fn no_sequence_of_calls_removes_more_than_the_budgets_or_a_held_number() {
    let victims = accounts(0..2100);
    let mut start = established(&victims);
    let mut hold = order(&start, 1, 1);
    hold.scope[0].from = Minute(0);
    place(&mut start, &hold);
    agree(&mut start, hold.id(), HoldAction::Place, hold.expires_at);

    for seed in 0..16_u64 {
        let mut rng = StdRng::seed_from_u64(seed);
        let mut world = start.clone();
        let mut deletes = false;
        let mut ends = false;
        let mut calls = Vec::new();

        let count = rng.random_range(2..5);
        for step in 1..=count {
            let days = [0, 20, 58, 400, 401, 402, REAL - 2, REAL + 2][rng.random_range(0..8)];
            let kinds = [
                "number",
                "number",
                "elsewhere",
                "elsewhere",
                "ending",
                "old ending",
                "deletion",
            ];

            // A deletion gains most from the calls before it, so every other sequence ends with
            // one.
            let call = if step == count && seed.is_multiple_of(2) {
                "deletion"
            } else {
                kinds[rng.random_range(0..kinds.len())]
            };
            calls.push((call, days));

            match call {
                "number" => store_numbers(&mut world, &victims, ago(days)),
                "deletion" => deletes |= delete(&mut world, &victims, ago(days)) > 0,
                "elsewhere" => report(&mut world, &victims, ago(days), ELSEWHERE),
                "ending" => report(&mut world, &victims, ago(days), EndingKind::AnyNumber),
                _ => {
                    end_by_minute(&mut world, &victims, ago(days));
                    ends = true;
                }
            }
        }

        // A declaration saves every number, unless the commands of earlier releases have ended it.
        if !deletes && !ends {
            let mut declared = world.clone();
            let stolen = (Sender::Edge, "edge-1");
            declare(&mut declared, &["olga", "omar"], stolen, start.now);
            let lost = lost_on(&mut declared, 18, &victims);
            assert_eq!(lost, 0, "seed {seed}: {calls:?}");
        }

        let at_once = BUDGET * (usize::from(deletes) + usize::from(ends));
        for (day, allowed) in [(10, at_once), (16, at_once), (18, at_once + BUDGET)] {
            let lost = lost_on(&mut world, day, &victims);
            assert!(
                lost <= allowed,
                "seed {seed}: {calls:?} lost {lost} by day {day}"
            );
        }

        assert_eq!(
            lost_on(&mut world, 18, &victims[..1]),
            0,
            "seed {seed}: {calls:?}"
        );
        check_backup(&world.store);
    }
}
