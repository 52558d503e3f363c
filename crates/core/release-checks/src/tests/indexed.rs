//! Tests that the logged index of a key period reveals an omitted record, even if all vaults
//! collude.

use std::time::Duration;

use bailiwick_envelope::index::{
    BucketEntry, IndexError, IndexedRecord, PeriodIndex, ProvenErasure, ShownRecord, ShownSubject,
    Tombstones, bucket_leaf,
};
use bailiwick_envelope::label::Label;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_tlog::{MerkleTree, leaf_hash};
use bailiwick_types::{Category, Digest, Minute, Role};

use super::evidence::{EarlierChecks, approve_all};
use super::world::{Case, NOON, World, name, seat, subject};
use crate::checks::IndexRefusal;
use crate::refusal::ReleaseRefusal;

/// Returns an honest index of subject 1's IP addresses, and an honest vault's answer about that
/// subject.
pub(super) fn honest_index(world: &World) -> (PeriodIndex, ShownSubject) {
    let case = world.find(&world.request(1));
    let records: Vec<_> = case
        .pages
        .iter()
        .flat_map(|page| &page.records)
        .map(|record| &record.label)
        .filter(|label| label.category == Category::Ip)
        .map(indexed_record)
        .collect();
    let mut index = PeriodIndex {
        kid: world.header.body.kid,
        category: Category::Ip,
        from: Minute(0),
        to: Minute(NOON.minute().0 - 10),
        until: NOON.plus(Duration::from_hours(24)),
        records: records.len() as u64,
        depth: 0,
        root: Digest::default(),
    };

    let entries: Vec<_> = records.iter().map(IndexedRecord::entry).collect();
    let bucket = vec![BucketEntry::new(
        index.subject(subject(1)).owner(),
        &entries,
    )];
    index.root = Digest(bucket_leaf(&bucket));

    let shown_subject = ShownSubject {
        bucket,
        proof: Vec::new(),
        records: records.into_iter().map(ShownRecord::Kept).collect(),
        erasures: Vec::new(),
    };
    (index, shown_subject)
}

/// Returns the last record in a vault's answer.
fn last_record(shown_subject: &ShownSubject) -> IndexedRecord {
    match shown_subject.records.last() {
        Some(ShownRecord::Kept(record)) => *record,
        other => panic!("{other:?}"),
    }
}

fn indexed_record(label: &Label) -> IndexedRecord {
    IndexedRecord {
        minute: label.minute,
        sid: label.sid,
        block: label.block,
        index: label.index,
    }
}

/// Logs and approves a selection from which all vaults have omitted one of subject 1's addresses.
pub(super) fn without_an_address(world: &mut World) -> Case {
    let request = world.request(1);
    let last = last_record(&honest_index(world).1);
    let lacking = world.case_selecting(&request, |label| {
        request.covers(label) && indexed_record(label) != last
    });
    world.submit_case(&lacking);
    world.approve_by_quorums(&lacking);
    lacking
}

pub(super) fn index_refusal(world: &mut World, case: &Case) -> Option<IndexRefusal> {
    match world.run_checks(case, seat(Role::Workflow, 1)) {
        Ok(_) => None,
        Err(ReleaseRefusal::Index(refusal)) => Some(refusal),
        Err(other) => panic!("{other}"),
    }
}

/// Attack: every vault omits the same record. The index that they logged when the period ended
/// proves that it existed.
#[test]
fn index_reveals_a_record_that_all_voters_omit() {
    let mut world = World::new();
    let (index, shown_subject) = honest_index(&world);
    world.log_leaf(LeafContent::PeriodIndex(index));

    let lacking = without_an_address(&mut world);

    assert_eq!(
        index_refusal(&mut world, &lacking),
        Some(IndexRefusal::NotShown(index.kid))
    );

    let mut less = shown_subject.clone();
    less.records.pop();
    world.indexed = vec![less];

    let source = IndexError::Records;
    let other = IndexRefusal::Shown {
        kid: index.kid,
        source,
    };
    assert_eq!(index_refusal(&mut world, &lacking), Some(other));

    let minute = last_record(&shown_subject).minute;
    world.indexed = vec![shown_subject];
    let omitted = IndexRefusal::Omitted {
        kid: index.kid,
        minute,
    };
    assert_eq!(index_refusal(&mut world, &lacking), Some(omitted));

    let whole = world.submit(&world.request(2));
    world.approve_by_quorums(&whole);
    assert_eq!(index_refusal(&mut world, &whole), None);
}

/// An index is checked only if it was logged after its period ended, and only until its first
/// record is due. Only a period's first index counts. After a loss of records, the trust file can
/// exclude older indexes.
#[test]
fn index_is_checked_only_while_it_is_valid() {
    let asks = |change: fn(&mut World, &mut PeriodIndex)| {
        let mut world = World::new();
        let (mut index, _) = honest_index(&world);
        change(&mut world, &mut index);
        world.log_leaf(LeafContent::PeriodIndex(index));
        let lacking = without_an_address(&mut world);
        world.log_leaf(LeafContent::PeriodIndex(honest_index(&world).0));
        index_refusal(&mut world, &lacking).is_some()
    };
    assert!(asks(|_, _| ()));
    assert!(!asks(|_, index| index.until = NOON));
    assert!(!asks(|_, index| index.to = Minute(1)));
    assert!(
        !asks(|_, index| index.to = Minute(NOON.minute().0 + 1)),
        "its period lasts"
    );
    assert!(!asks(|world, _| world.trust.indexes_from = 3));
}

/// Returns an approver's verdict on a selection that lacks an address which the leader proves as
/// erased. `change` alters that proof.
fn refusal_for_erased_address(change: fn(&mut ProvenErasure)) -> Option<IndexRefusal> {
    let mut world = World::new();
    let (index, mut shown_subject) = honest_index(&world);
    world.log_leaf(LeafContent::PeriodIndex(index));

    let erased_entry = last_record(&shown_subject).entry();
    let salt = Digest([1; 32]);
    let other = Tombstones::leaf(&salt, &Digest([2; 32]));
    let tombstones = [other, Tombstones::leaf(&salt, &erased_entry)];
    let root = MerkleTree::from_leaves(tombstones.to_vec()).root();
    let leaf = world.leaves.len();
    world.log_leaf(LeafContent::Tombstones(Tombstones {
        records: 2,
        root: Digest(root),
    }));

    let lacking = without_an_address(&mut world);
    let hashes = world.leaves.iter().map(|leaf| leaf_hash(&leaf.data()));
    let proof = MerkleTree::from_leaves(hashes.collect()).prove(leaf as u64);
    let mut erasure = ProvenErasure {
        entries: vec![erased_entry],
        first: 1,
        salt,
        path: vec![Digest(other)],
        index: leaf as u64,
        leaf: world.leaves[leaf].clone(),
        proof: proof.unwrap().into_iter().map(Digest).collect(),
    };
    change(&mut erasure);
    shown_subject.records.pop();

    shown_subject
        .records
        .push(ShownRecord::Erased(erased_entry));
    shown_subject.erasures = vec![erasure];
    world.indexed = vec![shown_subject];
    index_refusal(&mut world, &lacking)
}

/// A missing record is excused only if a logged leaf names exactly that record as erased.
#[test]
fn only_a_logged_erasure_excuses_a_missing_record() {
    assert_eq!(refusal_for_erased_address(|_| ()), None);
    let kid = honest_index(&World::new()).0.kid;
    let changes: [fn(&mut ProvenErasure); 6] = [
        |erasure| erasure.entries.clear(),
        |erasure| erasure.salt = Digest([3; 32]),
        |erasure| erasure.first = 0,
        |erasure| erasure.index -= 1,
        |erasure| erasure.leaf.logged_at = NOON.plus(Duration::from_secs(1)),
        |erasure| erasure.leaf.content = LeafContent::Unfreeze { by: name("clerk") },
    ];

    for change in changes {
        assert_eq!(
            refusal_for_erased_address(change),
            Some(IndexRefusal::Gone(kid))
        );
    }
}

#[test]
fn every_index_is_checked_for_every_subject() {
    let mut world = World::new();
    let (addresses, _) = honest_index(&world);
    let numbers = PeriodIndex {
        category: Category::Phone,
        ..addresses
    };
    world.log_leaf(LeafContent::PeriodIndex(addresses));
    world.log_leaf(LeafContent::PeriodIndex(numbers));

    let mut request = world.request(1);
    request.scope.push(ScopeLine {
        subject: subject(2),
        ..request.scope[0].clone()
    });
    let case = world.submit(&world.with_document(request));
    world.approve_by_quorums(&case);

    let mut expected = [
        addresses.subject(subject(1)),
        addresses.subject(subject(2)),
        numbers.subject(subject(1)),
        numbers.subject(subject(2)),
    ];
    expected.sort();

    let verifier = EarlierChecks::new(&mut world, &case).index_verifier(&world, &case);
    assert_eq!(verifier.next_subjects(), expected);
}

#[test]
fn an_indexed_record_is_needed_only_if_it_is_before_the_end_of_the_window() {
    for is_in_window in [false, true] {
        let mut world = World::new();
        let (index, shown_subject) = honest_index(&world);
        let minute = last_record(&shown_subject).minute;
        world.log_leaf(LeafContent::PeriodIndex(index));
        world.indexed = vec![shown_subject];

        let mut request = world.request(1);
        request.scope[0].to = Minute(minute.0 + u32::from(is_in_window));
        let case = world.case_selecting(&request, |label| {
            request.covers(label) && label.minute != minute
        });
        approve_all(&mut world, &case);

        let kid = index.kid;
        let expected = is_in_window.then_some(IndexRefusal::Omitted { kid, minute });
        assert_eq!(index_refusal(&mut world, &case), expected);
    }
}
