//! Tests who may enter requests and holds. An intake service enters them for itself or for a person
//! whom it has authenticated, and neither of the two may then decide on them.

use std::assert_matches;
use std::collections::BTreeSet;

use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::order::{
    FILE_PART_BYTES, FILE_PARTS_BYTES, FILES_BYTES, FilePart, SealedFile,
};
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::signers::Right;
use bailiwick_shard::rejection::{DecisionRejection, HoldRejection, RequestRejection};
use bailiwick_shard::{
    CommandBody, Entry, Feature, OrderWithFiles, Outcome, Rejection, SubmittedOrder, query,
};
use bailiwick_types::limits::REQUEST_LIFETIME;
use bailiwick_types::store::{ReadStore, Table};
use bailiwick_types::{Name, RequestId, RequestState, Role, Timestamp};

use crate::compat::version_before;
use crate::orders::stocked;
use crate::signed::{grant, trust};
use crate::world::*;
use crate::{crashes, holds};

fn rejected(outcome: Outcome) -> Rejection {
    match outcome {
        Outcome::Rejected(rejection) => rejection,
        other => panic!("not rejected: {other:?}"),
    }
}

/// Builds an order that names `person` as the one who entered it.
fn order(world: &World, person: &str) -> SubmittedOrder {
    let mut order = world.order(1, None, 1);
    order.request.entered_by = name(person);
    order
}

fn enter(world: &mut World, service: &str, order: SubmittedOrder) -> Outcome {
    let entry = Entry::Order(Box::new(order));
    world.by(service, CommandBody::Enter(entry))
}

fn entered(world: &mut World, service: &str, order: SubmittedOrder) -> RequestId {
    match enter(world, service, order) {
        Outcome::RequestLogged { request, .. } => request,
        other => panic!("{other:?}"),
    }
}

#[test]
fn neither_who_entered_a_request_nor_the_service_decides_on_it() {
    let mut world = stocked();
    let order = order(&world, "person-workflow-1");
    let id = entered(&mut world, "intake-1", order.clone());
    let leaves = query::leaves(&world.store, 0, 1000).unwrap();
    let LeafContent::EnteredFor(logged) = &leaves.last().unwrap().content else {
        panic!("{leaves:?}");
    };

    let said = (
        logged.entry.0,
        logged.person.as_str(),
        logged.service.as_str(),
    );
    assert_eq!(said, (id.0, "person-workflow-1", "intake-1"));

    let logged = leaves.len();
    assert_eq!(entered(&mut world, "intake-1", order), id, "sent again");
    assert_eq!(query::log_size(&world.store).unwrap(), logged as u64);

    let own = rejected(world.decide(id, Role::Workflow, 1, Decision::Approve));
    let person = DecisionRejection::OwnRequest(name("person-workflow-1"));
    assert_eq!(own, person.into());

    let statement = world.statement(id, Role::Workflow, 2);
    let key = reviewer(Role::Workflow, slot(2));
    let approval = bailiwick_envelope::approval::Approval::sign(statement, &key);
    let service = rejected(world.by("intake-1", decide(approval)));
    let expected = DecisionRejection::OwnRequest(name("intake-1"));
    assert_eq!(service, expected.into());

    // As a control, an uninvolved reviewer can decide.
    let decided = world.decide(id, Role::Workflow, 2, Decision::Approve);
    assert_matches!(decided, Outcome::Decided { .. });
}

#[test]
fn only_an_enrolled_service_enters_for_others_and_never_for_another_service() {
    let mut world = stocked();
    let anna = order(&world, "anna");
    let stranger = rejected(enter(&mut world, "anna", anna));
    assert_eq!(stranger, RequestRejection::NotIntake(name("anna")).into());
    let of_service = order(&world, "intake-2");
    let refused = rejected(enter(&mut world, "intake-1", of_service));
    let entered_by = name("intake-2");
    let by = name("intake-1");
    let other = RequestRejection::OtherPerson { entered_by, by };
    assert_eq!(refused, other.into());
}

/// `intake-2` and `intake-3` are clerks with their own cards, and `intake-1` is a desk.
#[test]
fn only_a_desk_enters_for_a_clerk_with_a_card() {
    let version = Feature::EnrolledClerks.version();
    let before = version_before(Feature::EnrolledClerks);
    let transcribes = Right::States("transcribed");
    for (version, right, by, person, is_accepted) in [
        (version, transcribes, "intake-1", "intake-2", true),
        (before, transcribes, "intake-1", "intake-2", false),
        (version, Right::Intake, "intake-1", "intake-2", false),
        (version, transcribes, "intake-3", "intake-2", false),
        (version, transcribes, "intake-2", "intake-1", false),
    ] {
        let mut world = stocked();
        world.adopt_version(version);
        let clerks = ["intake-2", "intake-3"].map(|clerk| grant(right, clerk));
        trust(&mut world, BTreeSet::from(clerks));

        let order = order(&world, person);
        if !is_accepted {
            let entered_by = name(person);
            let sender = name(by);
            let other = RequestRejection::OtherPerson {
                entered_by,
                by: sender,
            };
            assert_eq!(rejected(enter(&mut world, by, order)), other.into());
            continue;
        }

        entered(&mut world, by, order);
        let leaves = query::leaves(&world.store, 0, 1000).unwrap();
        let LeafContent::EnteredFor(logged) = &leaves.last().unwrap().content else {
            panic!("{leaves:?}");
        };

        assert_eq!(
            (logged.person.as_str(), logged.service.as_str()),
            (person, by)
        );
    }
}

#[test]
fn a_request_keeps_records_for_no_longer_than_a_year() {
    let mut world = stocked();
    let latest = world.now.plus(REQUEST_LIFETIME);
    let mut long = order(&world, "anna");
    long.request.not_after = Timestamp(latest.0 + 1);
    let refused = rejected(enter(&mut world, "intake-1", long.clone()));
    assert_eq!(refused, RequestRejection::Lifetime { latest }.into());
    assert!(refused.to_string().starts_with("not_after: "), "{refused}");
    long.request.not_after = latest;
    entered(&mut world, "intake-1", long);
}

#[test]
fn who_entered_a_hold_through_a_service_does_not_agree_to_it() {
    let mut world = World::governed();
    let mut order = holds::order(&world, 1, 1);
    order.entered_by = name("person-workflow-1");

    let hold = order.id();
    let until = order.expires_at;
    let entry = Entry::Hold {
        order: Box::new(order),
        origin: HoldOrigin::Moderation("case 4711".to_owned()),
    };
    let placed = world.by("intake-1", CommandBody::Enter(entry));
    assert_matches!(placed, Outcome::HoldChanged { .. });

    let own = holds::decide(
        &mut world,
        hold,
        HoldAction::Place,
        until,
        (Role::Workflow, 1),
    );

    let expected = HoldRejection::SamePerson(name("person-workflow-1"));
    assert_eq!(rejected(own), expected.into());
    let other = holds::decide(
        &mut world,
        hold,
        HoldAction::Place,
        until,
        (Role::Workflow, 2),
    );
    assert_matches!(other, Outcome::HoldChanged { .. });
}

/// A case with two suspects has two orders. Correcting one leaves the other and its decisions
/// unchanged.
#[test]
fn a_correction_takes_the_place_of_what_asks_about_the_same_subject() {
    let mut world = stocked();
    let mut session = world.open("edge-1", 2);
    let records = world.records_of(2, 1);
    world.append(&mut session, records);

    let [first, second] = [1, 2].map(|subject| {
        let mut order = world.order(subject, None, subject);
        order.request.reference = "one case".to_owned();
        order
    });
    let corrected = entered(&mut world, "intake-1", first.clone());
    let other = entered(&mut world, "intake-1", second);
    let mut correction = first;
    correction.request.generation = 2;

    let entry = CommandBody::Enter(Entry::Correction(Box::new(correction)));
    assert_eq!(entry.version(), Feature::Corrections.version());
    let outcome = world.by("intake-1", entry);
    assert_matches!(outcome, Outcome::RequestLogged { .. });
    assert_eq!(world.view(corrected).state, RequestState::Recalled);
    assert_eq!(world.view(other).state, RequestState::InReview);
}

#[test]
fn files_come_and_go_with_the_copies_of_their_order() {
    let mut world = stocked();
    world.adopt();
    let file = |number: u8, length: usize| SealedFile {
        number,
        sealed: vec![7; length].into(),
    };

    let enter = |world: &mut World, files: &[SealedFile]| {
        let order = order(world, "intake-1");
        let files = files.to_vec();
        let entry = Box::new(OrderWithFiles { order, files });
        world.by("intake-1", CommandBody::EnterWithFiles(entry))
    };

    let [long, swapped, unknown] = [
        vec![file(0, FILES_BYTES), file(1, 1)],
        vec![file(1, 1), file(0, 1)],
        vec![file(64, 1)],
    ];
    for files in [long, swapped, unknown] {
        let refused = rejected(enter(&mut world, &files));
        assert_eq!(refused, RequestRejection::Files.into());
    }

    let files = [file(0, 10), file(2, FILES_BYTES - 10)];
    let Outcome::RequestLogged { request, .. } = enter(&mut world, &files) else {
        panic!("it was not entered");
    };

    let read = |world: &World, by: &Name| {
        query::order_files(&world.store, request, Role::Workflow, by).unwrap()
    };
    let member = member_name(Role::Workflow, slot(1));
    assert_eq!(read(&world, &member).as_deref(), Some(&files[..]));
    assert_eq!(read(&world, &name("vault-1")), None);

    // A large file follows in parts. Only the same service may send them, and their total size is
    // limited.
    let send = |world: &mut World, by: &str, part| {
        world.by(by, CommandBody::KeepFilePart { request, part })
    };

    let parts: Vec<FilePart> = FilePart::of(&file(1, FILE_PARTS_BYTES + 1)).collect();
    let (beyond, within) = parts.split_last().unwrap();
    rejected(send(&mut world, "intake-2", within[0].clone()));

    for part in within.iter().chain(&within[..1]) {
        assert_eq!(
            send(&mut world, "intake-1", part.clone()),
            Outcome::Accepted
        );
    }

    let refused = rejected(send(&mut world, "intake-1", beyond.clone()));
    assert_eq!(refused, RequestRejection::Files.into());
    let length = |by: &Name| {
        let part = query::order_file_part(&world.store, request, (Role::Workflow, by), (1, 3));
        part.unwrap().map(|bytes| bytes.len())
    };
    assert_eq!(length(&member), Some(FILE_PART_BYTES));
    assert_eq!(length(&name("vault-1")), None);
    assert_eq!(read(&world, &member).as_deref(), Some(&files[..]));

    for _ in 0..3 {
        world.now = world.now.plus(DAY * 31);
        world.by("vault-1", CommandBody::Forget);
    }

    assert_eq!(read(&world, &member), None);
    let rows = world.store.scan_prefix(Table::new(53), &request.0, 9);
    assert_eq!(rows.unwrap(), []);
}

#[test]
fn an_erasure_does_not_rewrite_an_orders_files_and_they_leave_no_trace() {
    let mut world = stocked();
    world.adopt();
    let order = order(&world, "intake-1");
    let request = entered(&mut world, "intake-1", order);

    // The second copy of the scan replaces the first, as after a restart of the service.
    let scans = [[0xa1; 4096], [0xb2; 4096]];
    for scan in scans {
        let sealed = scan.to_vec().into();
        for part in FilePart::of(&SealedFile { number: 0, sealed }) {
            let kept = world.by("intake-1", CommandBody::KeepFilePart { request, part });
            assert_eq!(kept, Outcome::Accepted);
        }
    }

    let stored = world.history.len();
    for _ in 0..3 {
        world.now = world.now.plus(DAY * 31);
        world.by("vault-1", CommandBody::Forget);
    }

    let (disk, store) = crashes::prepared(&Vec::new());
    let apply_and_erase = |commands: &[(Timestamp, Vec<u8>)]| {
        assert_eq!(crashes::go_on(&store, commands), commands.len());
        store.rewrite().unwrap();
        while store.maintain().unwrap() {}
    };

    let files_with = |scan: &[u8]| -> Vec<String> {
        let has_scan = |path: &String| {
            let content = disk.content(path).unwrap();
            content.windows(64).any(|bytes| bytes == &scan[..64])
        };
        disk.paths().into_iter().filter(has_scan).collect()
    };

    apply_and_erase(&world.history[..stored]);
    let before = files_with(&scans[1]);
    assert_matches!(&before[..], [file] if file.ends_with(".rows"), "{before:?}");

    apply_and_erase(&[]);
    assert_eq!(files_with(&scans[1]), before);

    apply_and_erase(&world.history[stored..]);
    for scan in scans {
        assert_eq!(files_with(&scan), Vec::<String>::new());
    }
}
