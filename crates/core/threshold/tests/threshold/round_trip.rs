//! Tests a record's full path: an edge seals it, members release their values, and the recipient
//! opens it.
#![allow(clippy::unwrap_used, reason = "a failed step is a failed test")]

use std::collections::BTreeMap;

use crate::world::*;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_threshold::{DecapsulationKey, OpeningError, VerifiedPartial, open_records};
use bailiwick_types::{KeyId, Role};

/// Any t members of each committee can open all records. If no member lies, each record takes one
/// try.
#[test]
fn any_two_quorums_open_and_fewer_members_do_not() {
    let mut world = World::new();
    let (header, mut sealer) = world.session();
    let sealed = some_records();
    world.seal(&mut sealer, &[phone(9, "1")]);

    let block = world.seal(&mut sealer, &sealed);
    let records = selected_records(&header, &block, 0);
    for left in [[1, 2], [1, 3], [2, 3]] {
        for right in [[1, 2], [1, 3], [2, 3]] {
            let partials = world.partials(&header, &records, [&left, &right]);
            let opening = world.open(&records, &partials);
            assert!(
                opens_all(&opening, &sealed),
                "{left:?} {right:?}: {opening:?}"
            );

            let opening = opening.unwrap();
            assert_eq!(opening.tried, 3);
            assert!(opening.contradicted.is_empty() && opening.unfit.is_empty());
        }
    }

    let partials = world.partials(&header, &records, [&[1, 2, 3], &[2]]);
    let refused = world.open(&records, &partials).unwrap_err();
    let index = 0;
    let role = Role::LegalReview;
    let have = 1;
    let need = 2;
    let expected = OpeningError::NotEnough {
        index,
        role,
        have,
        need,
    };
    assert_eq!(refused, expected);
}

#[test]
fn records_open_if_legal_review_is_the_larger_committee() {
    let mut world = World::with_thresholds((2, 3), (2, 4));
    let (header, mut sealer) = world.session();
    let sealed = some_records();
    let block = world.seal(&mut sealer, &sealed);
    let records = selected_records(&header, &block, 0);

    let partials = world.partials(&header, &records, [&[1, 2], &[3, 4]]);
    let opening = world.open(&records, &partials);
    assert!(opens_all(&opening, &sealed), "{opening:?}");
}

/// Records from two key periods of one committee, and from a larger committee that succeeded it,
/// open together. Any record that does not open is reported.
///
/// This guards against a failure seen in MemWal, where a new committee made older ciphertexts
/// unreadable and they were silently dropped.
#[test]
fn every_live_period_opens_or_is_named() {
    let mut worlds = [World::new(), World::with_thresholds((3, 5), (2, 4))];
    worlds[1].recipient = DecapsulationKey::from_bytes(&worlds[0].recipient.to_bytes());
    let mut records = Vec::new();
    let mut sessions = Vec::new();
    for committee in [0, 0, 1] {
        let world = &mut worlds[committee];
        let (header, mut sealer) = world.session();
        let block = world.seal(&mut sealer, &some_records());
        let session_records = selected_records(&header, &block, records.len() as u32);
        records.extend(session_records.clone());
        sessions.push((committee, header, session_records));
        world.now = world.now.plus(DAY);
    }

    let selection = worlds[0].selection(&records);
    let mut partials = Vec::new();
    for (committee, header, session_records) in &sessions {
        let world = &mut worlds[*committee];
        for role in Role::ALL {
            let needed = world.certificate.body().committee(role).threshold.needed();
            for number in 1..=needed {
                let mut body = world.body(header, session_records, role, slot(number));
                body.selection = selection.id();
                partials.push(world.send(&body));
            }
        }
    }

    let mut certificates: BTreeMap<KeyId, &VerifiedCertificate> = BTreeMap::new();
    for (committee, header, _) in &sessions {
        certificates.insert(header.body().kid, &worlds[*committee].certificate);
    }

    assert_eq!(certificates.len(), 3);
    let open = |certificates: &BTreeMap<KeyId, &VerifiedCertificate>,
                partials: &[VerifiedPartial]| {
        let request = worlds[0].request;
        open_records(certificates, request, &selection, &records, partials)
    };

    let sealed: Vec<_> = (0..3).flat_map(|_| some_records()).collect();
    let opening = open(&certificates, &partials);
    assert!(opens_all(&opening, &sealed), "{opening:?}");

    // First omit one answer of the last committee, and then the certificate of the first period.
    let errors = open(&certificates, &partials[..partials.len() - 1])
        .unwrap()
        .unopened
        .into_iter()
        .map(|unopened| unopened.error);

    let role = Role::LegalReview;
    let have = 1;
    let need = 2;
    let expected = [6, 7, 8].map(|index| OpeningError::NotEnough {
        index,
        role,
        have,
        need,
    });
    assert_eq!(errors.collect::<Vec<_>>(), expected);

    certificates.remove(&records[0].kid);
    let errors = open(&certificates, &partials)
        .unwrap()
        .unopened
        .into_iter()
        .map(|unopened| unopened.error);
    let expected = [0, 1, 2].map(|index| OpeningError::UnknownPeriod { index });
    assert_eq!(errors.collect::<Vec<_>>(), expected);
}

/// Values do not depend on the order in which blocks are requested, because the ratchet restarts
/// from its root for a lower block.
#[test]
fn values_in_any_order_of_blocks() {
    let mut world = World::new();
    let (header, mut sealer) = world.session();
    let mut records = Vec::new();
    for _ in 0..4 {
        let block = world.seal(&mut sealer, &some_records());
        records.extend(selected_records(&header, &block, records.len() as u32));
    }

    let in_order = values(&mut world.part(&header, Role::Workflow, slot(2)), &records);
    let mut part = world.part(&header, Role::Workflow, slot(2));
    for at in [9, 0, 11, 3, 4, 1, 10] {
        let again = values(&mut part, &records[at..=at]);
        assert!(again[0] == in_order[at], "record {at}");
    }

    let partials = world.partials(&header, &records, [&[2, 3], &[1, 3]]);
    let opening = world.open(&records, &partials).unwrap();
    assert_eq!((opening.records.len(), opening.tried), (12, 12));
}

/// The `Debug` output of types that hold keys, values or plaintexts does not reveal them.
#[test]
fn debug_output_is_redacted() {
    let mut world = World::new();
    let (header, mut sealer) = world.session();
    let block = world.seal(&mut sealer, &some_records());
    let records = selected_records(&header, &block, 0);
    let partials = world.partials(&header, &records, [&[1, 2], &[1, 2]]);
    let part = world.part(&header, Role::Workflow, slot(1));
    let opening = world.open(&records, &partials).unwrap();
    let text = format!("{sealer:?} {part:?} {:?} {opening:?}", partials[0]);
    assert!(text.contains("redacted"));
    for secret in ["33612345678", "203.0.113.9"] {
        assert!(!text.contains(secret), "{text}");
    }
    let value = partials[0].body().records[0].values[0].1;
    assert!(!text.contains(&hex::encode(value)) && !text.contains(&format!("{value:?}")));

    assert_eq!(
        format!("{:?}", partials[0].signed()),
        "SignedPartial(workflow slot 1, chunk 0, 3 records, redacted)"
    );
}
