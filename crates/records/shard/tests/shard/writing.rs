//! Tests blocks of records: which records are stored, which are duplicates, and which blocks are
//! rejected.

use std::assert_matches;

use bailiwick_envelope::block::{SealedBlock, SealedRecord};
use bailiwick_envelope::certificate::kid;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_shard::rejection::BlockRejection;
use bailiwick_shard::{
    BlockStored, CONTENT_BYTES, CommandBody, Feature, Outcome, Rejection, query,
};
use bailiwick_types::{Digest, Minute};
use std::time::Duration;

use crate::world::*;

fn refused(world: &mut World, block: &SealedBlock) -> BlockRejection {
    let before = world.store.clone();
    match world.by("edge-1", append(block)) {
        Outcome::Rejected(Rejection::Block(rejection)) => {
            assert_eq!(world.store, before, "a rejected block changed something");
            rejection
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn records_are_stored_once_and_a_duplicate_is_its_own_outcome() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let mut records = world.records_of(1, 5);
    assert!(world.append(&mut session, records.clone()).is_empty());

    // The block mixes new records with two ids that are already stored, and repeats one new id.
    let new = world.records_of(1, 3);
    records = vec![
        new[0].clone(),
        records[2].clone(),
        new[1].clone(),
        new[1].clone(),
        new[2].clone(),
        records[4].clone(),
    ];
    assert_eq!(world.append(&mut session, records), [1, 3, 5]);

    let info = query::shard_info(&world.store).unwrap().unwrap();
    assert_eq!((info.records, info.phones), (8, 2));
    let minute = world.now.minute();
    let page = query::labels(&world.store, subject(1), minute, Minute(minute.0 + 1), 8).unwrap();
    assert_eq!((page.labels.len(), page.more), (8, false));

    let other = query::labels(&world.store, subject(2), minute, Minute(minute.0 + 1), 8).unwrap();
    assert!(other.labels.is_empty());
}

/// Opens a session in the certificate's second key period.
pub fn open_second(world: &mut World, nonce: u8) -> Session {
    let certificate = world.newest_certificate().certificate.body.id();
    let mut body = world.header_body("edge-1", nonce);
    body.kid = kid(&certificate, 1);
    let header = SessionHeader::sign(body, parts(), &edge_key("edge-1"));
    let sid = header.id();
    let opened = world.by("edge-1", CommandBody::OpenSession { header });
    assert_eq!(opened, Outcome::SessionOpened { sid });
    Session {
        sid,
        edge: "edge-1".to_owned(),
        next: 0,
        previous: Digest::default(),
    }
}

/// The response to a block was lost and its key period has since ended, so the edge sends the same
/// records again under new keys.
#[test]
fn records_that_are_sent_again_in_the_next_period_are_stored_once() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let lost = world.records_of(1, 3);
    world.append(&mut session, lost.clone());

    let certificate = world.newest_certificate().certificate;
    world.now = certificate.body.periods[1].not_before;
    world.wait(60);

    let mut older = world.clone();
    world.adopt();
    let send = |world: &mut World, nonce| {
        let mut session = open_second(world, nonce);
        let new = world.records_of(1, 1);
        world.append(&mut session, [&lost[..], &new].concat())
    };
    assert_eq!(send(&mut world, 2), [0, 1, 2]);
    assert!(
        send(&mut older, 2).is_empty(),
        "as builds without LateRetries"
    );

    // Only sessions that open within an hour also check the previous period, because that costs one
    // more read per record.
    world.wait(3600);
    assert!(send(&mut world, 3).is_empty());
}

/// Appends a block with a tag of each record's content, and returns the indices of the duplicates
/// and of the conflicts.
fn append_tagged(
    world: &mut World,
    session: &mut Session,
    records: &[(SealedRecord, u8)],
) -> (Vec<u16>, Vec<u16>) {
    let sealed = records.iter().map(|(record, _)| record.clone());
    let block = session.block(world.now, sealed.collect());
    let tags = records.iter().flat_map(|(_, tag)| [*tag; CONTENT_BYTES]);
    let body = CommandBody::AppendRecords {
        block: block.to_wire().into(),
        contents: tags.collect(),
    };
    assert_eq!(body.version(), Feature::ContentTags.version());
    match world.by("edge-1", body) {
        Outcome::BlockStored(stored) => {
            session.advance(&block);
            stored.split()
        }
        other => panic!("{other:?}"),
    }
}

/// Importing a file again in a later key period stores no record twice. An id that belongs to a
/// different record is reported as a conflict.
#[test]
fn a_record_is_known_by_id_and_content_in_every_period() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let untagged = world.records_of(1, 1);
    world.append(&mut session, untagged.clone());

    let tagged = world.records_of(1, 3);
    let [a, b, c] = [0, 1, 2].map(|at: usize| tagged[at].clone());
    let sent = [(a.clone(), 1), (b.clone(), 2), (b.clone(), 3)];
    let stored = append_tagged(&mut world, &mut session, &sent);
    assert_eq!(stored, (vec![], vec![2]), "another record with the same id");

    let mut other_subject = untagged[0].clone();
    other_subject.subject = subject(2);
    let again = [
        (a, 1),
        (b, 9),
        (untagged[0].clone(), 4),
        (other_subject, 4),
        (c, 0),
    ];

    let certificate = world.newest_certificate().certificate;
    world.now = certificate.body.periods[1].not_before;
    world.wait(7200);

    let mut session = open_second(&mut world, 2);
    let stored = append_tagged(&mut world, &mut session, &again);
    assert_eq!(stored, (vec![0, 2], vec![1, 3]));

    let info = query::shard_info(&world.store).unwrap().unwrap();
    assert_eq!(info.records, 4);
}

#[test]
fn a_block_needs_a_tag_for_each_record() {
    let mut world = World::ready();
    let session = world.open("edge-1", 1);
    let records = world.records_of(1, 2);
    let body = CommandBody::AppendRecords {
        block: session.block(world.now, records).to_wire().into(),
        contents: vec![1; CONTENT_BYTES].into(),
    };
    let Outcome::Rejected(rejection) = world.by("edge-1", body) else {
        panic!("a tag is missing");
    };
    assert_eq!(rejection.code().as_str(), "block-malformed");
}

#[test]
fn a_retried_block_gives_its_first_outcome_and_stores_nothing() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let known = world.records_of(1, 1);
    world.append(&mut session, known.clone());

    let mut records = world.records_of(1, 2);
    records.push(known[0].clone());
    let block = session.block(world.now, records);
    let first = world.by("edge-1", append(&block));
    let duplicates = vec![2];
    assert_eq!(first, Outcome::BlockStored(BlockStored { duplicates }));

    let before = query::shard_info(&world.store).unwrap();
    world.by(
        "operator",
        CommandBody::Freeze {
            reason: "test".to_owned(),
        },
    );
    world.wait(3600);
    assert_eq!(world.by("edge-1", append(&block)), first);

    let after = query::shard_info(&world.store).unwrap();
    assert_eq!(before.unwrap().records, after.unwrap().records);
}

/// Attack: a block is skipped, repeated with different content, detached from the chain of
/// manifests, or dated before its session.
#[test]
fn gap_or_backdate_rejected() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 2);
    world.append(&mut session, records.clone());

    let good = session.block(world.now, world.clone().records_of(1, 2));
    let mut gap = session.clone();
    gap.next = 2;

    let block = gap.block(world.now, good.records.clone());
    let expected = 1;
    let got = 2;
    let out_of_order = BlockRejection::OutOfOrder { expected, got };
    assert_eq!(refused(&mut world, &block), out_of_order);

    let mut again = session.clone();
    (again.next, again.previous) = (0, Digest::default());
    let block = again.block(world.now, good.records.clone());
    let expected = 1;
    let got = 0;
    let out_of_order = BlockRejection::OutOfOrder { expected, got };
    assert_eq!(refused(&mut world, &block), out_of_order);

    let mut unchained = session.clone();
    unchained.previous = Digest([1; 32]);
    let block = unchained.block(world.now, good.records.clone());
    assert_eq!(refused(&mut world, &block), BlockRejection::Chain);

    let edge_time = world.now.minus(Duration::from_secs(61));
    let block = session.block(edge_time, good.records.clone());
    assert_eq!(
        refused(&mut world, &block),
        BlockRejection::EdgeTime { edge_time }
    );

    let edge_time = world.now.plus(Duration::from_secs(61));
    let block = session.block(edge_time, good.records.clone());
    assert_eq!(
        refused(&mut world, &block),
        BlockRejection::EdgeTime { edge_time }
    );

    let mut highest = session.clone();
    highest.next = u16::MAX;
    let block = highest.block(world.now, good.records.clone());
    assert_matches!(
        refused(&mut world, &block),
        BlockRejection::OutOfOrder { .. }
    );
    assert_matches!(world.by("edge-1", append(&good)), Outcome::BlockStored(_));
}

#[test]
fn a_changed_record_or_manifest_is_refused() {
    let mut world = World::ready();
    let session = world.open("edge-1", 1);
    let records = world.records_of(1, 20);
    let block = session.block(world.now, records);
    for field in 0..4 {
        let mut changed = block.clone();
        let record = &mut changed.records[17];
        match field {
            0 => record.subject = subject(2),
            1 => record.minute = Minute(record.minute.0 - 1),
            2 => record.alpha = Digest([0; 32]),
            _ => record.ciphertext[5] ^= 1,
        }

        assert_eq!(refused(&mut world, &changed), BlockRejection::Root);
    }

    let mut unsigned = block.clone();
    unsigned.manifest.root = Digest([0; 32]);
    assert_eq!(refused(&mut world, &unsigned), BlockRejection::Signature);

    let mut truncated = block.to_wire();
    truncated.pop();
    let body = CommandBody::AppendBlock {
        block: truncated.into(),
    };
    let outcome = world.by("edge-1", body);
    let Outcome::Rejected(rejection) = outcome else {
        panic!("{outcome:?}");
    };
    assert_eq!(rejection.code().as_str(), "block-malformed");

    let mut ahead = block.records.clone();
    ahead[3].minute = Minute(world.now.minute().0 + 11);
    let ahead = session.block(world.now, ahead);
    assert_eq!(
        refused(&mut world, &ahead),
        BlockRejection::FutureMinute { index: 3 }
    );
}

#[test]
fn a_block_after_the_grace_is_refused_and_one_within_it_is_not() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let expires_at = world.now.plus(Duration::from_mins(10));
    world.wait(630);

    let records = world.records_of(1, 1);
    let edge_time = expires_at;
    let block = session.block(edge_time, records);
    assert_matches!(world.by("edge-1", append(&block)), Outcome::BlockStored(_));

    session.advance(&block);
    world.wait(1);
    let late = session.block(edge_time, world.clone().records_of(1, 1));
    assert_eq!(
        refused(&mut world, &late),
        BlockRejection::Expired { expires_at }
    );
}

#[test]
fn nothing_is_written_to_a_frozen_shard() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    world.by(
        "operator",
        CommandBody::Freeze {
            reason: "court order".to_owned(),
        },
    );

    let records = world.records_of(1, 1);
    let block = session.block(world.now, records.clone());
    let frozen = Outcome::Rejected(Rejection::Frozen);
    assert_eq!(world.by("edge-1", append(&block)), frozen);

    let header = world.header("edge-1", 2);
    assert_eq!(
        world.by("edge-1", CommandBody::OpenSession { header }),
        frozen
    );

    let request = world.request(1, 1);
    assert_eq!(world.submit(&request), frozen);

    // Commands that grant rights are rejected too, but revocations still work.
    let name_of = |text: &str| text.parse().expect("a name");
    let grants = [
        CommandBody::EnrolIntake {
            name: name_of("intake-9"),
        },
        CommandBody::EnrolEdge {
            edge: name_of("edge-9"),
            key: bailiwick_envelope::IdentityKey([9; 32]),
        },
        CommandBody::SetPolicy {
            digest: bailiwick_types::Digest([9; 32]),
            version: 99,
        },
    ];

    for grant in grants {
        assert_eq!(world.by("operator", grant), frozen);
    }

    let revoked = CommandBody::RevokeIntake {
        name: name_of("intake-1"),
    };
    assert_eq!(world.by("operator", revoked), Outcome::Accepted);

    let info = query::shard_info(&world.store).unwrap().unwrap();
    assert_eq!(
        info.frozen,
        Some(("court order".to_owned(), name("operator")))
    );

    world.by("operator", CommandBody::Unfreeze);
    assert!(world.append(&mut session, records).is_empty());
}
