//! Tests the rule that a phone number stays in force until the next one: which numbers requests
//! select, which ones holds keep, and which time spans recipients are told.

use std::assert_matches;

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::certificate::kid;
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::label::Label;
use bailiwick_envelope::numbers::{EndingOutcome, NumberEnd, NumberSpan, NumberTag};
use bailiwick_envelope::proposal::Change;
use bailiwick_envelope::request::{DisclosureRequest, ScopeLine};
use bailiwick_shard::{CommandBody, ENDINGS_A_DAY, Feature, Outcome, query};
use bailiwick_types::{Category, Minute, RecordId};

use crate::changes;
use crate::compat::version_before;
use crate::holds::{agree, order, place};
use crate::retention::{kept, sweep};
use crate::world::*;

/// Returns the minute that is `days` days before [`START`].
pub fn ago(days: u32) -> Minute {
    START.minus(DAY * days).minute()
}

pub fn ready() -> World {
    let mut world = World::governed();
    world.adopt();
    world
}

/// Stores phone records of subject 1, each given as a number and the days since its confirmation.
/// Number 0 is stored without a tag.
pub fn confirm(world: &mut World, numbers: &[(u8, u32)]) {
    let session = world.open("edge-1", 100 + world.records as u8);
    let mut records: Vec<SealedRecord> = Vec::new();
    let mut tags = Vec::new();
    for (number, days) in numbers {
        records.push(SealedRecord {
            category: Category::Phone,
            ciphertext: vec![1; SealedRecord::ciphertext_length(Category::Phone)],
            ..world.record(1, ago(*days))
        });
        tags.push(NumberTag([*number.min(&1), 0, 0, *number]));
    }

    let block = session.block(world.now, records);
    let body = if tags.iter().all(|tag| *tag == NumberTag::NONE) {
        append(&block)
    } else {
        CommandBody::AppendNumbers {
            block: block.to_wire().into(),
            contents: vec![0; 4 * tags.len()].into(),
            numbers: tags,
        }
    };

    let outcome = world.by("edge-1", body);
    assert_matches!(outcome, Outcome::BlockStored(_));
}

/// Ends subject 1's number in each of these minutes.
pub fn end(world: &mut World, minutes: &[Minute]) -> Vec<EndingOutcome> {
    let body = CommandBody::EndNumbers {
        shard: world.shard,
        endings: minutes.iter().map(|minute| (subject(1), *minute)).collect(),
    };
    match world.by("edge-1", body) {
        Outcome::NumbersEnded(outcomes) => outcomes,
        other => panic!("{other:?}"),
    }
}

pub fn window(from: u32, to: u32) -> Vec<ScopeLine> {
    vec![ScopeLine {
        subject: subject(1),
        categories: Category::ALL.to_vec(),
        from: ago(from),
        to: ago(to),
    }]
}

/// Enters a request in a copy of the world, so that it protects no records in the original. Returns
/// it with its records' labels, oldest first.
fn enter(world: &World, from: u32, to: u32) -> (DisclosureRequest, Vec<Label>) {
    enter_scope(world, window(from, to))
}

pub fn enter_scope(world: &World, scope: Vec<ScopeLine>) -> (DisclosureRequest, Vec<Label>) {
    let mut world = world.clone();
    let policy = query::policy(&world.store).unwrap().unwrap().digest;
    let request = DisclosureRequest {
        scope,
        forum_policy: policy,
        custody_policy: policy,
        ..world.request(1, 1)
    };
    let outcome = world.submit(&request);
    assert_matches!(outcome, Outcome::RequestLogged { .. });

    let page = query::evidence(&world.store, request.id(), 0, 100)
        .unwrap()
        .unwrap();
    let mut labels: Vec<Label> = page
        .records
        .into_iter()
        .map(|record| record.label)
        .collect();
    labels.sort_by_key(|label| label.minute);

    (request, labels)
}

/// Returns, for each record that a window selects, how many days ago it was confirmed.
pub fn selected(world: &World, from: u32, to: u32) -> Vec<u32> {
    let days = |label: &Label| (ago(0).0 - label.minute.0) / 1440;
    enter(world, from, to).1.iter().map(days).collect()
}

pub fn spans(world: &World, from: u32, to: u32) -> Vec<(Minute, NumberEnd)> {
    let (request, labels) = enter(world, from, to);
    let records: Vec<_> = labels
        .iter()
        .map(|label| (label.position(0), label.record))
        .collect();
    query::number_spans(&world.store, &request, &records)
        .unwrap()
        .into_iter()
        .map(|span| {
            span.map(|NumberSpan { from, end, .. }| (from, end))
                .unwrap()
        })
        .collect()
}

#[test]
fn a_lookup_proves_one_confirmation_for_each_minute() {
    let mut world = ready();
    confirm(&mut world, &[(1, 30), (2, 20), (3, 20), (1, 10)]);
    let look_up = |subjects: &[_], after| {
        let page = query::confirmations(&world.store, world.shard, subjects, after).unwrap();
        assert!(page.sessions.is_empty());
        let prove = |record: &bailiwick_envelope::evidence::EvidenceRecord| {
            let label = &record.label;
            let leaf = label.manifest_leaf(&record.alpha, &record.ciphertext_hash);
            let manifest = &page.blocks[0].manifest;
            manifest
                .includes(label.index, &leaf, &record.proof)
                .unwrap();
            label.minute
        };

        page.records.iter().map(prove).collect::<Vec<_>>()
    };

    let both = [subject(2), subject(1)];
    assert_eq!(look_up(&both, None), [ago(30), ago(20), ago(10)]);
    assert_eq!(look_up(&both, Some((subject(1), ago(20)))), [ago(10)]);
    assert_eq!(look_up(&both, Some((subject(1), ago(10)))), []);
    assert_eq!(look_up(&[subject(2)], None), []);
}

#[test]
fn an_ending_in_the_minute_of_a_confirmation_leaves_the_number_in_force() {
    let mut world = ready();
    confirm(&mut world, &[(1, 30), (1, 10)]);
    let next_minute = Minute(ago(10).0 + 1);
    assert_eq!(end(&mut world, &[ago(10)]), [EndingOutcome::Ended]);
    assert_eq!(selected(&world, 2, 1), [10]);

    assert_eq!(end(&mut world, &[next_minute]), [EndingOutcome::Ended]);
    assert!(selected(&world, 2, 1).is_empty());
}

#[test]
fn a_window_selects_the_numbers_that_were_in_force_and_no_others() {
    let mut world = ready();

    // Records may arrive in any order.
    confirm(&mut world, &[(3, 100), (1, 300)]);
    confirm(&mut world, &[(2, 200)]);

    for (from, to, expected) in [
        (400, 300, &[][..]),
        (400, 299, &[300]),
        (150, 140, &[200]),
        (150, 100, &[200]),
        (200, 150, &[200]),
        (201, 99, &[300, 200, 100]),
        (1, 0, &[100]),
    ] {
        assert_eq!(selected(&world, from, to), expected, "{from} to {to}");
        let found = query::lines_with_records(&world.store, &window(from, to)).unwrap();
        assert!(expected.is_empty() || found == [0], "{from} to {to}");
    }

    assert_eq!(
        spans(&world, 150, 140),
        [(ago(200), NumberEnd::At(ago(100)))]
    );
    assert_eq!(spans(&world, 1, 0), [(ago(100), NumberEnd::Open)]);

    let mut addresses = world.request(1, 1);
    addresses.scope[0].categories = vec![Category::Ip];
    let outcome = world.submit(&addresses);
    assert_matches!(outcome, Outcome::RequestLogged { count: 0, .. });
}

#[test]
fn confirming_the_same_number_again_changes_no_span() {
    let mut world = ready();
    confirm(&mut world, &[(1, 300), (2, 200), (1, 100)]);
    let expected = [(ago(200), NumberEnd::At(ago(100)))];
    assert_eq!(spans(&world, 150, 140), expected);
    confirm(&mut world, &[(2, 170), (2, 120)]);
    assert_eq!(spans(&world, 150, 140), expected);
    assert_eq!(
        spans(&world, 1, 0),
        [(ago(100), NumberEnd::Open)],
        "a number that came back starts again"
    );
}

#[test]
fn records_of_an_earlier_release_follow_the_rule_once_all_nodes_do() {
    let mut world = World::governed();
    world.adopt_version(version_before(Feature::NumberStates));
    confirm(&mut world, &[(0, 300), (0, 200)]);
    assert_eq!(selected(&world, 150, 140), [0; 0]);
    world.adopt();
    confirm(&mut world, &[(3, 100)]);
    assert_eq!(selected(&world, 150, 140), [200]);
    assert_eq!(
        spans(&world, 150, 140),
        [(ago(200), NumberEnd::NotBefore(ago(100)))]
    );
    assert_eq!(end(&mut world, &[ago(160)]), [EndingOutcome::Ended]);
    assert_eq!(selected(&world, 150, 140), [0; 0]);
}

#[test]
fn spans_are_shown_only_of_the_requests_own_records_and_time() {
    let mut world = ready();
    confirm(&mut world, &[(1, 300), (2, 200)]);
    let (mut request, labels) = enter(&world, 250, 240);
    let position = labels[0].position(0);
    let id = labels[0].record;
    let ask = |request: &DisclosureRequest, id| {
        query::number_spans(&world.store, request, &[(position, id)]).unwrap()[0]
    };
    assert_eq!(ask(&request, RecordId([9; 16])), None);
    assert_eq!(ask(&world.request(2, 1), id), None);
    request.not_after = ago(201).start();
    assert_eq!(
        ask(&request, id),
        Some(NumberSpan::new(ago(300), NumberEnd::Open))
    );
}

pub fn hold(world: &mut World, from: u32, to: u32) {
    let mut hold = order(world, 1, 1);
    hold.scope = window(from, to);
    place(world, &hold);
    agree(world, hold.id(), HoldAction::Place, hold.expires_at);
    // Approvers are shown the same record when they make capsules.
    let kid = kid(&world.newest_certificate().certificate.body.id(), 0);
    let held = query::held_evidence(&world.store, (hold.id(), kid), 0, 100).unwrap();
    assert_eq!(held.unwrap().records.len(), 1);
}

pub fn erase(world: &mut World) {
    let body = CommandBody::EraseSubject {
        shard: world.shard,
        subject: subject(1),
    };
    world.by("intake-1", body);
}

pub fn shorten_retention(world: &mut World) {
    keep_for(world, 30);
}

/// Changes the policy to keep IP addresses for `days` days and phone numbers for twice as long, and
/// runs the sweep.
fn keep_for(world: &mut World, days: u32) {
    let next = Change::Policy(policy(2, days));
    changes::propose(world, "operator-1", &next);
    changes::confirm(world, "operator-2", &next);
    world.wait(2 * 86_400);
    world.by("vault-1", CommandBody::Settle);
    sweep(world);
}

/// This covers both erasure and the retention sweep, because a leader can propose either and every
/// honest voter applies it.
#[test]
fn a_hold_keeps_the_number_in_force_and_deleting_the_next_one_does_not_revive_it() {
    for delete in [erase, shorten_retention] {
        let mut world = ready();
        confirm(&mut world, &[(1, 300), (2, 200), (3, 100)]);
        hold(&mut world, 150, 140);
        delete(&mut world);
        assert_eq!(kept(&world, 1), 1);
        assert_eq!(selected(&world, 150, 140), [200]);
        assert_eq!(
            spans(&world, 150, 140),
            [(ago(200), NumberEnd::NotBefore(ago(100)))]
        );
        assert_eq!(selected(&world, 50, 40), [0; 0]);
    }
}

#[test]
fn an_ended_number_is_in_force_until_its_end() {
    use EndingOutcome::{Ended, NoNumber, Repeated};

    let mut world = ready();
    confirm(&mut world, &[(1, 300)]);
    let outcomes = end(&mut world, &[300, 200, 200, 100].map(ago));
    assert_eq!(outcomes, [NoNumber, Ended, Repeated, NoNumber]);
    assert_eq!(spans(&world, 201, 0), [(ago(300), NumberEnd::At(ago(200)))]);
    assert_eq!(selected(&world, 200, 0), [0; 0]);

    // A confirmation from before the end arrives late, and the account takes the number again.
    confirm(&mut world, &[(1, 250), (1, 50)]);
    assert_eq!(selected(&world, 150, 140), [0; 0]);

    let expected = [
        (ago(300), NumberEnd::At(ago(200))),
        (ago(50), NumberEnd::Open),
    ];
    assert_eq!(spans(&world, 210, 0), expected);

    let body = CommandBody::EndNumbers {
        shard: world.shard,
        endings: vec![(subject(1), ago(10))],
    };
    assert_matches!(world.by("edge-9", body), Outcome::Rejected(_));
}

#[test]
fn a_backdated_ending_does_not_take_a_number_out_of_a_hold() {
    for delete in [erase, shorten_retention] {
        let mut world = ready();
        confirm(&mut world, &[(1, 300)]);
        hold(&mut world, 150, 140);
        assert_eq!(end(&mut world, &[ago(200)]), [EndingOutcome::Ended]);
        delete(&mut world);
        assert_eq!(kept(&world, 1), 1);
    }
}

#[test]
fn an_ending_outlives_the_record_that_had_it() {
    let mut world = ready();
    confirm(&mut world, &[(1, 300)]);
    assert_eq!(end(&mut world, &[ago(200)]), [EndingOutcome::Ended]);
    confirm(&mut world, &[(2, 250)]);
    keep_for(&mut world, 140);
    assert_eq!(kept(&world, 1), 1);
    assert_eq!(selected(&world, 240, 230), [250]);
    assert_eq!(selected(&world, 150, 140), [0; 0]);
}

#[test]
fn endings_have_a_daily_budget() {
    let mut world = ready();
    confirm(&mut world, &[(1, 300)]);
    let minutes: Vec<Minute> = (0..ENDINGS_A_DAY)
        .map(|back| Minute(ago(1).0 - back))
        .collect();
    assert!(
        end(&mut world, &minutes)
            .iter()
            .all(|ending| *ending == EndingOutcome::Ended)
    );
    assert_eq!(end(&mut world, &[ago(200)]), [EndingOutcome::OverBudget]);
    assert_eq!(selected(&world, 150, 140), [300]);
    world.wait(86_400);
    assert_eq!(end(&mut world, &[ago(200)]), [EndingOutcome::Ended]);
}
