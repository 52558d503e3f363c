//! Tests what changes when two operators declare a backend or an edge stolen, and what stays.

use std::assert_matches;

use bailiwick_envelope::ending::{Ending, EndingKind};
use bailiwick_envelope::event::LoggedEvent;
use bailiwick_envelope::numbers::{NumberEnd, NumberTag};
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_envelope::theft::{Sender, Theft};
use bailiwick_shard::{CommandBody, Outcome, query};
use bailiwick_types::Timestamp;

use crate::deletions::purge;
use crate::number_order::store;
use crate::numbers::{ago, ready, selected, spans};
use crate::retention::kept;
use crate::world::*;

/// The two ways in which the calls of `backend-1` through `edge-1` can be a thief's.
const STOLEN: [(Sender, &str); 2] = [(Sender::Backend, "backend-1"), (Sender::Edge, "edge-1")];

pub fn declare(world: &mut World, by: &[&str], (sender, id): (Sender, &str), since: Timestamp) {
    for operator in by {
        let theft = Theft::new(sender, id.parse().unwrap(), since);
        let outcome = world.by(operator, CommandBody::DeclareTheft(theft));
        assert_eq!(outcome, Outcome::Accepted);
    }
}

/// Sends both operators' declarations, which a shard of an earlier command version may reject.
pub fn propose_and_confirm(world: &mut World, (sender, id): (Sender, &str)) {
    for operator in ["olga", "omar"] {
        let theft = Theft::new(sender, id.parse().unwrap(), START);
        world.by(operator, CommandBody::DeclareTheft(theft));
    }
}

fn end(world: &mut World, days: u32) -> Outcome {
    let at = EventTime::new(ago(days), Rank::NONE);
    let body = CommandBody::ReportEndings {
        shard: world.shard,
        backend: "backend-1".parse().ok(),
        endings: vec![Ending::new(subject(1), at, EndingKind::AnyNumber)],
    };
    world.by("edge-1", body)
}

fn delete(world: &mut World, days: u32) -> Outcome {
    let body = CommandBody::DeleteAccountAt {
        shard: world.shard,
        backend: "backend-1".parse().ok(),
        subject: subject(1),
        at: EventTime::new(ago(days), Rank::NONE),
        covers_stored: false,
    };
    world.by("edge-1", body)
}

#[test]
fn two_operators_take_back_the_endings_since_a_theft() {
    for stolen in STOLEN {
        let mut world = ready();
        store(&mut world, Some(1), ago(20).start());
        end(&mut world, 2);
        world.wait(1);

        let since = world.now;
        end(&mut world, 10);
        assert_eq!(selected(&world, 6, 5), [0; 0]);

        // One operator is not enough, and neither are two who state different times.
        let leaves = query::log_size(&world.store).unwrap();
        declare(&mut world, &["olga", "olga"], stolen, since);
        declare(&mut world, &["omar"], stolen, START);
        assert_eq!(selected(&world, 6, 5), [0; 0]);

        declare(&mut world, &["omar"], stolen, since);

        // Three declarations are logged, and then the theft's marker.
        let logged = query::leaves(&world.store, leaves, 10).unwrap();
        let markers: Vec<_> = logged
            .iter()
            .map(|leaf| leaf.content.theft_marker())
            .collect();

        let marker = query::thefts(&world.store).unwrap()[0].marker();
        assert_eq!(markers, [None, None, None, Some(marker)]);
        assert_eq!(selected(&world, 6, 5), [20], "{stolen:?}");
        assert_eq!(selected(&world, 1, 0), [0; 0], "the earlier ending stays");

        assert_matches!(end(&mut world, 12), Outcome::Rejected(_));
        assert_matches!(delete(&mut world, 0), Outcome::Rejected(_));
        let header = world.header("edge-1", 7);
        let opened = world.by("edge-1", CommandBody::OpenSession { header });
        assert_eq!(
            matches!(opened, Outcome::Rejected(_)),
            stolen.0 == Sender::Edge
        );
    }
}

#[test]
fn a_thiefs_pending_deletions_are_taken_back() {
    for stolen in STOLEN {
        for (earlier_deletion, left) in [(None, 2), (Some(52), 1)] {
            let mut world = ready();
            store(&mut world, None, ago(55).start());
            store(&mut world, None, ago(50).start());
            if let Some(days) = earlier_deletion {
                delete(&mut world, days);
            }

            world.wait(1);
            let since = world.now;

            // These are more deletions than the shard remembers for one subject.
            for days in (0..15).rev() {
                let outcome = delete(&mut world, days);
                assert_matches!(outcome, Outcome::AccountDeleted { .. });
            }

            let mut undeclared = world.clone();
            purge(&mut undeclared);
            assert_eq!(kept(&undeclared, 1), 0);

            declare(&mut world, &["olga", "omar"], stolen, since);
            purge(&mut world);
            assert_eq!(kept(&world, 1), left, "{stolen:?}");

            // A record that is already deleted can be sent again.
            if stolen.0 == Sender::Backend {
                declare(&mut undeclared, &["olga", "omar"], stolen, since);
                store(&mut undeclared, None, ago(50).start());
                assert_eq!(kept(&undeclared, 1), 1);
            }
        }
    }
}

#[test]
fn a_number_that_a_thief_may_have_replaced_has_no_stated_end() {
    let mut world = ready();
    store(&mut world, Some(1), ago(20).start());
    store(&mut world, Some(2), ago(10).start());
    declare(
        &mut world,
        &["olga", "omar"],
        (Sender::Edge, "edge-2"),
        START,
    );
    assert_matches!(spans(&world, 21, 15)[..], [(_, NumberEnd::At(_))]);
    declare(&mut world, &["olga", "omar"], STOLEN[0], START);
    assert_eq!(
        spans(&world, 21, 15),
        [(ago(20), NumberEnd::NotBefore(ago(10)))]
    );
}

#[test]
fn a_number_that_may_be_forged_ends_none_in_another_jurisdiction() {
    let next_event = |world: &mut World| {
        let at = EventTime::new(ago(20), Rank::NONE);
        let kind = EndingKind::ConfirmedElsewhere(NumberTag([1, 0, 0, 1]));
        let body = CommandBody::ReportEndings {
            shard: world.shard,
            backend: None,
            endings: vec![Ending::new(subject(1), at, kind)],
        };

        match world.by("edge-1", body) {
            Outcome::EndingsRecorded(receipts) => receipts[0].successor.map(|next| next.minute),
            other => panic!("{other:?}"),
        }
    };

    let mut world = ready();
    store(&mut world, Some(2), ago(10).start());
    assert_eq!(next_event(&mut world), Some(ago(10)));

    declare(&mut world, &["olga", "omar"], STOLEN[0], START);
    assert_eq!(next_event(&mut world), None);

    // A number that is stored after the edges have learnt of the theft counts again.
    world.wait(120);
    store(&mut world, Some(3), ago(5).start());
    assert_eq!(next_event(&mut world), Some(ago(5)));
}

#[test]
fn an_auditor_sees_each_signed_declaration_as_a_theft() {
    let mut world = crate::signed::rooted();
    world.adopt();
    let first = query::log_size(&world.store).unwrap();
    let theft = Theft::new(Sender::Backend, "backend-1".parse().unwrap(), START);
    for operator in ["olga", "omar"] {
        let body = CommandBody::DeclareTheft(theft.clone());
        assert_eq!(
            crate::signed::send(&mut world, operator, body),
            Outcome::Accepted
        );
    }

    let declarations = query::theft_declarations(&world.store).unwrap();
    let group = (crate::signed::ORIGIN, world.shard);
    let action = bailiwick_envelope::authorisation::Action::DeclareTheft(theft);
    let mut operators = Vec::new();
    for (leaf, index) in query::leaves(&world.store, 0, 1024)
        .unwrap()
        .iter()
        .zip(0..)
    {
        let event = LoggedEvent::of(&leaf.content, &declarations);
        assert_eq!(event.kind() == "theft", index >= first);
        if let LoggedEvent::Theft(declaration) = event {
            declaration
                .signature
                .unwrap()
                .verify(group, &action)
                .unwrap();
            operators.push(declaration.by.to_string());
        }
    }

    assert_eq!(operators, ["olga", "omar"]);
}

#[test]
fn a_preview_counts_the_records_that_a_theft_would_mark() {
    let mut world = World::ready();
    world.adopt();
    let mut session = world.open("edge-1", 1);
    for count in [3, 2] {
        let records = world.records_of(1, count);
        assert!(world.append(&mut session, records).is_empty());
    }

    let preview = |world: &World, sender, id: &str, since| {
        let theft = Theft::new(sender, id.parse().unwrap(), since);
        query::preview_theft(&world.store, &theft, world.now).unwrap()
    };
    assert_eq!(
        preview(&world, Sender::Backend, "backend-1", START).records,
        5
    );
    assert_eq!(preview(&world, Sender::Edge, "edge-1", START).records, 5);

    let misspelt = preview(&world, Sender::Edge, "egde-1", START);
    assert_eq!(misspelt.records, 0);
    assert!(misspelt.known_names.contains(&name("edge-1")));
    assert!(!misspelt.known_names.contains(&name("egde-1")));

    world.wait(86_400);
    assert_eq!(
        preview(&world, Sender::Backend, "backend-1", world.now).records,
        0
    );
}

#[test]
fn a_revocation_is_remembered_until_the_name_is_enrolled_again() {
    let mut world = ready();
    let desk = || name("intake-1");
    for (command, expected) in [
        (CommandBody::RevokeIntake { name: desk() }, vec![desk()]),
        (CommandBody::EnrolIntake { name: desk() }, Vec::new()),
    ] {
        assert_eq!(world.by("operator", command), Outcome::Accepted);
        let revoked = query::revoked_enrolments(&world.store).unwrap();
        let names: Vec<_> = revoked.iter().map(|who| who.name().clone()).collect();
        assert_eq!(names, expected);
    }
}
