//! Tests records that arrive after their account's deletion: which are kept, what is said about
//! their numbers, and that nobody can tell.

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::ending::{Ending, EndingKind};
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::numbers::NumberEnd;
use bailiwick_shard::outcome::ERASED;
use bailiwick_shard::{CommandBody, ENDINGS_A_DAY, Feature, Outcome, query};
use bailiwick_types::Category;

use crate::compat::version_before;
use crate::deletions::purge;
use crate::holds::{agree, order, place};
use crate::number_order::{delete, event_time, report, report_all, store, tag, time};
use crate::numbers::{ago, ready, selected, spans, window};
use crate::numbers_in_use;
use crate::retention::{kept, sweep};
use crate::stolen_backend::{accounts, store_numbers};
use crate::world::*;

/// Places a hold of 60 days on the records of subject 1 from `from` to `to` days ago.
fn hold(world: &mut World, from: u32, to: u32) {
    let mut hold = order(world, 1, 1);
    hold.scope = window(from, to);
    place(world, &hold);
    agree(world, hold.id(), HoldAction::Place, hold.expires_at);
}

fn record(world: &mut World, subject_number: u8, category: Category, days: u32) -> SealedRecord {
    SealedRecord {
        category,
        ciphertext: vec![1; SealedRecord::ciphertext_length(category)],
        ..world.record(subject_number, ago(days))
    }
}

/// Sends records as a current edge does, whose ids are looked up in earlier key periods too.
/// Returns the flagged indices of those that are not reported as stored.
fn send(world: &mut World, records: Vec<SealedRecord>) -> Vec<u16> {
    let session = world.open("edge-1", world.history.len() as u8);
    let body = CommandBody::AppendRanked {
        contents: vec![0; 4 * records.len()].into(),
        block: session.block(world.now, records).to_wire().into(),
        numbers: Vec::new(),
        ranks: Vec::new(),
    };
    match world.by("edge-1", body) {
        Outcome::BlockStored(stored) => stored.duplicates,
        other => panic!("{other:?}"),
    }
}

/// Returns a shard that has received a login after its account's deletion. It has kept the login
/// only if the account `is_held`.
pub fn history(is_held: bool) -> World {
    let mut world = ready();
    if is_held {
        hold(&mut world, 400, 0);
    }
    delete(&mut world, time(1, 0), false);
    purge(&mut world);

    let late = record(&mut world, 1, Category::Ip, 40);
    send(&mut world, vec![late]);
    assert_eq!(kept(&world, 1), usize::from(is_held));
    world
}

/// Returns every count that a metric or `status` shows.
fn counts(world: &World) -> [u64; 5] {
    let info = query::shard_info(&world.store).unwrap().unwrap();
    let retention = query::retention(&world.store, world.now).unwrap();
    [
        info.records,
        info.phones,
        retention.deleted,
        retention.held,
        retention.unswept,
    ]
}

#[test]
fn nobody_can_tell_whether_a_late_record_was_kept() {
    let observe = |is_held: bool| {
        let mut world = ready();
        if is_held {
            hold(&mut world, 400, 0);
        }

        delete(&mut world, time(1, 0), false);
        purge(&mut world);

        // The second login passes its retention while the hold lasts.
        let late = [
            (Category::Ip, 40),
            (Category::Ip, 360),
            (Category::Phone, 50),
        ]
        .map(|(category, days)| record(&mut world, 1, category, days));
        let of_another = SealedRecord {
            record: late[0].record,
            ..record(&mut world, 2, Category::Ip, 2)
        };

        let mut seen = Vec::new();
        let mut look = |world: &mut World, records: Vec<SealedRecord>| {
            seen.push((send(world, records), counts(world)));
        };
        look(&mut world, [&late[..], &late[..1]].concat());
        look(&mut world, vec![of_another.clone()]);
        look(&mut world, late.to_vec());
        assert_eq!(kept(&world, 1), if is_held { 3 } else { 0 });

        // A second deletion and the end of the hold must not free the other account's id.
        delete(&mut world, time(0, 0), false);
        for (days, left) in [(0, 3), (10, 3), (61, 0)] {
            world.now = START.plus(DAY * days);
            purge(&mut world);
            sweep(&mut world);
            assert_eq!(kept(&world, 1), if is_held { left } else { 0 });

            if days > 0 {
                world.certificate();
            }

            look(&mut world, vec![of_another.clone()]);
        }

        assert!(!query::must_purge(&world.store, world.now.plus(DAY * 2)).unwrap());
        seen
    };

    let seen = observe(false);
    assert_eq!(observe(true), seen);
    assert_eq!(seen[0].0, [0, 1, 2, 3].map(|index| index | ERASED));
    assert_eq!(seen[5], (vec![0], [1, 0, 0, 0, 0]));
}

#[test]
fn a_late_login_is_kept_for_as_long_as_the_law_demands() {
    for (version, expected) in [
        (version_before(Feature::LateRecords), 0),
        (Feature::LateRecords.version(), 1),
    ] {
        let mut world = World::governed();
        world.adopt_version(version);
        delete(&mut world, time(1, 0), false);
        purge(&mut world);

        for days in [30, 10] {
            store(&mut world, None, time(days, 0));
        }

        for (days, left) in [(19, expected), (20, 0)] {
            world.now = START.plus(DAY * days);
            purge(&mut world);
            assert_eq!(kept(&world, 1), left, "version {version}, day {days}");
        }

        assert_eq!(counts(&world)[..3], [0; 3]);
    }
}

#[test]
fn a_request_keeps_a_late_record_at_once() {
    let mut world = ready();
    delete(&mut world, time(35, 0), false);
    purge(&mut world);
    let policy = query::policy(&world.store).unwrap().unwrap().digest;
    let mut request = world.request(1, 2);
    request.scope = window(50, 0);
    (request.forum_policy, request.custody_policy) = (policy, policy);
    store(&mut world, None, time(1, 0));
    world.submit(&request);
    store(&mut world, None, time(40, 0));
    assert_eq!(selected(&world, 50, 0), [40, 1]);
}

#[derive(Clone, Copy, Debug)]
enum Event {
    Confirm(u8, u32),
    End(u32),
    Delete(u32),
}

/// Sends the events in every order as an edge does, with a purge after each, and checks each
/// result.
fn in_every_order(world: &World, waiting: &[Event], check: &dyn Fn(&World)) {
    for index in 0..waiting.len() {
        let mut world = world.clone();
        let mut rest = waiting.to_vec();
        match rest.remove(index) {
            Event::Confirm(number, days) => {
                let at = time(days, 0);
                store(&mut world, Some(number), at);
                if !rest.iter().any(|event| matches!(event, Event::Delete(_))) {
                    let kind = EndingKind::ConfirmedElsewhere(tag(number));
                    let refused = Ending::new(subject(1), event_time(at), kind);
                    report_all(&mut world, vec![refused.for_other_case()]);
                }
            }
            Event::End(days) => _ = report(&mut world, EndingKind::AnyNumber, time(days, 0)),
            Event::Delete(days) => delete(&mut world, time(days, 0), false),
        }

        purge(&mut world);
        if rest.is_empty() {
            world.wait(3600);
            purge(&mut world);
            check(&world);
        }

        in_every_order(&world, &rest, check);
    }
}

#[test]
fn a_late_number_ends_when_it_would_have_ended() {
    use Event::{Confirm, Delete, End};

    let mut held = ready();
    hold(&mut held, 150, 140);
    for (other, end) in [
        (Confirm(2, 300), 40),
        (End(100), 100),
        (Confirm(2, 100), 100),
    ] {
        in_every_order(&held, &[Confirm(1, 200), other, Delete(40)], &|world| {
            let stated = spans(world, 400, 1);
            assert_eq!(selected(world, 150, 140), [200], "{other:?}");
            assert_eq!(stated.len(), 1, "{other:?}");
            assert_eq!(stated[0].1.minute(), Some(ago(end)), "{other:?}");
        });
    }

    // The law keeps a number for 30 days after its end.
    let events = [Confirm(1, 300), Confirm(2, 200), End(20), Delete(10)];
    in_every_order(&numbers_in_use::ready(), &events, &|world| {
        assert_eq!(spans(world, 400, 1), [(ago(200), NumberEnd::At(ago(20)))]);
    });
}

/// The endings are gone by then, so the number would seem to be in force for ever.
#[test]
fn a_hold_from_after_the_purge_keeps_late_logins_but_no_number() {
    let mut world = ready();
    delete(&mut world, time(40, 0), false);
    purge(&mut world);
    hold(&mut world, 150, 0);
    delete(&mut world, time(35, 0), false);
    store(&mut world, Some(1), time(100, 0));
    store(&mut world, None, time(90, 0));
    store(&mut world, Some(2), time(38, 0));
    assert_eq!(selected(&world, 150, 1), [90, 38]);
}

/// A false number starts the time for which the law keeps the real one.
#[test]
fn late_numbers_end_stored_ones_only_within_a_daily_budget() {
    let victims = accounts(0..1100);
    let mut world = numbers_in_use::ready();
    store_numbers(&mut world, &victims, ago(900));

    for victims in victims.chunks(1000) {
        for victim in victims {
            let body = CommandBody::DeleteAccountAt {
                shard: world.shard,
                backend: None,
                subject: *victim,
                at: event_time(time(0, 0)),
                covers_stored: false,
            };
            world.by("edge-1", body);
        }

        world.now = world.now.plus(DAY);
    }

    assert_eq!(purge(&mut world), 0);
    store_numbers(&mut world, &victims, ago(400));
    world.wait(3600);
    assert_eq!(purge(&mut world), ENDINGS_A_DAY);

    hold(&mut world, 100, 0);
    let before = kept(&world, 1);
    store_numbers(&mut world, &victims[..1], ago(50));
    assert_eq!(kept(&world, 1), before + 1, "a held number needs no budget");
}
