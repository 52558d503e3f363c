//! Tests that an approver notices when vaults omit records from the selection that they log or
//! confirm.

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::SigningKey;
use bailiwick_envelope::block::block_root;
use bailiwick_envelope::closing::PeriodClosed;
use bailiwick_envelope::header::{HeaderBody, SessionHeader};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::selection::Selection;
use bailiwick_tlog::NoteVerifier;
use bailiwick_types::{KeyId, Role};

use super::evidence::{EarlierChecks, approve_all};
use super::world::{Case, NOON, SecondVoter, World, france, name, seat};
use crate::checks::{
    ConfirmationRefusal, ConfirmedSelection, ListComparison, SelectionRefusal, VerifiedSelection,
    VoterAnswer,
};
use crate::evidence::EvidencePage;
use crate::refusal::ReleaseRefusal;

/// The logged and approved selection lacks a record that the second vault has found.
#[test]
fn release_waits_if_the_selection_lacks_a_record() {
    assert_waits_when_second_voter_finds(|logged| logged + 1);
}

/// The logged selection has a record that the second vault has not found.
#[test]
fn record_added_to_the_selection_is_not_released() {
    assert_waits_when_second_voter_finds(|logged| logged - 1);
}

/// Asserts that the release waits when one of two vaults disagrees without showing a record,
/// because a third vault may still answer.
fn assert_waits_when_second_voter_finds(count: impl Fn(u32) -> u32) {
    let mut world = World::new();
    let case = world.approved_case();
    let other_selection = Selection {
        count: count(case.selection.count),
        ..case.selection.clone()
    };
    world.second_voter = SecondVoter::Found(other_selection.id());

    let refused = world
        .run_checks(&case, seat(Role::Workflow, 1))
        .unwrap_err();
    let contradicted = ConfirmationRefusal::Contradicted {
        voter: name("vault-2"),
        partition: 0,
    };
    assert_eq!(refused, ReleaseRefusal::Confirmation(contradicted));
    assert!(refused.may_pass_later());
}

pub(super) fn trust_also(world: &mut World, voter: &str, seed: u8) {
    let key = SigningKey::from_bytes(&[seed; 32]).verifying_key();
    let verifier = NoteVerifier::ed25519(voter, key).unwrap();
    world.trust.voters.push(verifier);
}

/// A vault that disagrees without showing a record is outvoted by a majority. A vault that has left
/// the group but is still in the trust file does not answer, and counts for neither side.
#[test]
fn a_lying_voter_is_outvoted() {
    let mut world = World::new();
    let case = world.approved_case();
    trust_also(&mut world, "vault-3", 33);
    let other = Selection {
        count: case.selection.count + 1,
        ..case.selection.clone()
    };
    world.second_voter = SecondVoter::Found(other.id());
    assert!(world.run_checks(&case, seat(Role::Workflow, 1)).is_err());
    world.second_voter = SecondVoter::Outvoted(other.id());
    assert!(world.run_checks(&case, seat(Role::Workflow, 1)).is_ok());
    trust_also(&mut world, "vault-that-left", 34);
    assert!(world.run_checks(&case, seat(Role::Workflow, 1)).is_ok());
}

/// Sets up two of three vaults to collude: they log and confirm only two of a request's three
/// records. The third vault has all three, and shows its own list.
fn two_that_lie(after: Duration) -> (World, Case) {
    let mut world = World::new();
    trust_also(&mut world, "vault-3", 33);
    world.now = NOON.plus(after);
    let request = world.request(1);
    let honest = world.find(&request);
    let omitted = honest.pages[0].records[1].label.clone();
    let logged = world.case_selecting(&request, |label| request.covers(label) && *label != omitted);
    assert_eq!(logged.selection.count + 1, honest.selection.count);
    world.submit_case(&logged);
    world.approve_by_quorums(&logged);
    world.second_voter = SecondVoter::Outvoted(honest.selection.id());
    world.second_vault_page = Some(honest.pages[0].clone());
    (world, logged)
}

/// Attack: the leader and another vault omit a record. The third vault alone stops the release,
/// because the record that it shows is signed by an edge and cannot be invented.
#[test]
fn one_voter_that_has_the_record_outweighs_two_that_lie() {
    let (mut world, logged) = two_that_lie(Duration::from_mins(2));
    let refused = world
        .run_checks(&logged, seat(Role::Workflow, 1))
        .unwrap_err();
    let omitted = ConfirmationRefusal::Omitted {
        voter: name("vault-2"),
        partition: 0,
    };
    assert_eq!(refused, ReleaseRefusal::Confirmation(omitted));
    assert!(!refused.may_pass_later());

    // The record that the third vault shows must be unaltered, and signed by a trusted edge.
    let page = world.second_vault_page.clone().unwrap();
    let mut changed = page.clone();
    changed.records[1].alpha.0[0] ^= 1;
    world.second_vault_page = Some(changed);
    assert!(world.run_checks(&logged, seat(Role::Workflow, 1)).is_ok());

    let mut unsigned = page.clone();
    unsigned.sessions[0].signature.0[0] ^= 1;
    world.second_vault_page = Some(unsigned);
    assert!(world.run_checks(&logged, seat(Role::Workflow, 1)).is_ok());

    let mut unsigned = page;
    for block in &mut unsigned.blocks {
        block.signature.0[0] ^= 1;
    }

    world.second_vault_page = Some(unsigned);
    assert!(world.run_checks(&logged, seat(Role::Workflow, 1)).is_ok());
}

/// Attack: two vaults replace the omitted record with one that was sealed twice. Their list has the
/// same length as the third vault's, and differs only in that record.
#[test]
fn substituted_record_does_not_hide_an_omission() {
    let mut world = World::without_records();
    let minute = NOON.minute().0 - 60;
    world.write(&[(1, 0, minute); 2]);

    let first = std::mem::take(&mut world.blocks);

    // The first two of these records repeat the earlier ones, with the same ids.
    world.write(&[(1, 0, minute); 40]);
    world.blocks = [first, std::mem::take(&mut world.blocks)].concat();
    trust_also(&mut world, "vault-3", 33);
    world.now = NOON.plus(Duration::from_mins(2));

    let request = world.request(1);
    let without = |places: [(u16, u16); 2]| {
        world.case_selecting(&request, |label| {
            request.covers(label) && !places.contains(&(label.block, label.index))
        })
    };
    let honest = without([(1, 0), (1, 1)]);
    let logged = without([(0, 1), (1, 1)]);
    assert_eq!((logged.selection.count, honest.selection.count), (40, 40));

    world.submit_case(&logged);
    world.approve_by_quorums(&logged);
    world.second_voter = SecondVoter::Outvoted(honest.selection.id());
    world.second_vault_page = Some(honest.pages[0].clone());

    let refused = world
        .run_checks(&logged, seat(Role::Workflow, 1))
        .unwrap_err();
    let omitted = ConfirmationRefusal::Omitted {
        voter: name("vault-2"),
        partition: 0,
    };
    assert_eq!(refused, ReleaseRefusal::Confirmation(omitted));
}

/// A vault that does not answer is asked again, because its silence does not prove the list
/// complete. After a minute it no longer delays the release, but any record that it has shown still
/// counts.
#[test]
fn a_voter_has_a_minute_to_show_its_list() {
    let (mut world, logged) = two_that_lie(Duration::from_mins(2));
    let mut listed = world.listed_records(&logged);
    let page = world.second_vault_page.clone().unwrap();
    let last = Duration::from_secs(59);
    let late = Duration::from_mins(1);
    assert_eq!(listed.compare(None, last), ListComparison::Unfinished);

    let first = EvidencePage {
        records: page.records[..1].to_vec(),
        ..page.clone()
    };
    assert_eq!(
        listed.compare(Some(&first), last),
        ListComparison::Unfinished
    );
    assert_eq!(listed.next_index(), 1);
    assert_eq!(listed.compare(None, last), ListComparison::Unfinished);
    assert_eq!(listed.next_index(), 1);
    assert_eq!(listed.compare(None, late), ListComparison::TimedOut);

    let comparison = listed.compare(Some(&page), late);
    assert_matches!(comparison, ListComparison::Omitted(_));

    // An empty page completes the comparison, even after the time limit.
    let end = EvidencePage::default();
    assert_eq!(listed.compare(Some(&end), late), ListComparison::Complete);
}

/// Has the edge sign a changed header, and its blocks with labels that name `label_edge`.
fn sign_again(world: &mut World, change: fn(&mut HeaderBody), label_edge: &str) {
    let mut body = world.header.body.clone();
    let parts = world.header.parts.clone();
    change(&mut body);
    world.header = SessionHeader::sign(body, parts, &world.edge);

    for block in &mut world.blocks {
        block.manifest.sid = world.header.id();
        let place = block.place(france(), &name(label_edge));
        block.manifest.root = block_root(&place, &block.records);
        block.signature = block.manifest.sign(&world.edge);
    }
}

/// Attack: one vault tries to block a release by showing a record that an honest list lacks for a
/// valid reason. It is outvoted.
#[test]
fn legitimately_missing_record_does_not_block_the_release() {
    // The record was sealed just before the list was frozen, so it may have arrived just after.
    let (mut world, logged) = two_that_lie(Duration::from_mins(1));
    assert!(world.run_checks(&logged, seat(Role::Workflow, 1)).is_ok());

    // The record's key period is closed, so honest vaults have deleted its records.
    let (mut world, logged) = two_that_lie(Duration::from_mins(2));
    let kid = world.certificate.kid(0).unwrap();
    world.log_leaf(LeafContent::PeriodClosed(PeriodClosed {
        kid,
        holds: Vec::new(),
        others: 1,
    }));
    assert!(world.run_checks(&logged, seat(Role::Workflow, 1)).is_ok());

    // The record was sealed again with the same id, and the vaults kept only the first copy.
    let mut world = World::without_records();
    let minute = NOON.minute().0 - 60;
    world.write(&[(1, 0, minute), (1, 1, minute)]);

    let first = std::mem::take(&mut world.blocks);
    world.write(&[(1, 0, minute)]);
    world.blocks = [first, std::mem::take(&mut world.blocks)].concat();
    trust_also(&mut world, "vault-3", 33);
    world.now = NOON.plus(Duration::from_mins(2));

    let request = world.request(1);
    let both = world.find(&request);
    let logged = world.case_selecting(&request, |label| request.covers(label) && label.block == 0);
    assert_eq!((logged.selection.count, both.selection.count), (2, 3));

    world.submit_case(&logged);
    world.approve_by_quorums(&logged);
    world.second_voter = SecondVoter::Outvoted(both.selection.id());
    world.second_vault_page = Some(both.pages[0].clone());
    assert!(world.run_checks(&logged, seat(Role::Workflow, 1)).is_ok());

    // The records were sealed again in the next key period. Vaults still recognise the duplicates
    // of a period that has just ended.
    let mut world = World::new();
    trust_also(&mut world, "vault-3", 33);
    world.now = NOON.plus(Duration::from_mins(2));

    let request = world.request(1);
    let logged = world.find(&request);
    sign_again(&mut world, |body| body.kid = KeyId([7; 32]), "edge-1");

    let again = world.find(&request);
    assert_ne!(logged.selection.id(), again.selection.id());
    world.submit_case(&logged);
    world.approve_by_quorums(&logged);
    world.second_voter = SecondVoter::Outvoted(again.selection.id());
    world.second_vault_page = Some(again.pages[0].clone());
    assert!(world.run_checks(&logged, seat(Role::Workflow, 1)).is_ok());
}

/// The leader's log counts as one vote, so no release happens without a second vault.
#[test]
fn the_leader_alone_confirms_nothing() {
    let mut world = World::new();
    let case = world.approved_case();
    world.second_voter = SecondVoter::Silent;
    let refused = world
        .run_checks(&case, seat(Role::Workflow, 1))
        .unwrap_err();
    let few = ConfirmationRefusal::TooFew {
        partition: 0,
        confirmed: 1,
        needed: 2,
    };
    assert_eq!(refused, ReleaseRefusal::Confirmation(few));
    assert!(refused.may_pass_later());
}

fn agreement(voter: &str, partition: u16, case: &Case) -> VoterAnswer {
    VoterAnswer {
        voter: name(voter),
        partition,
        selection: case.selection.id(),
        omitted: None,
    }
}

#[test]
fn only_trusted_voters_confirm_and_only_for_the_partition_that_was_asked() {
    let mut world = World::new();
    let case = world.approved_case();
    let labels = EarlierChecks::new(&mut world, &case).labels(&world, &case);
    let too_few = Some(ConfirmationRefusal::TooFew {
        partition: 0,
        confirmed: 1,
        needed: 2,
    });

    for (leader, voter, partition, expected) in [
        ("vault-1", "vault-2", 0, None),
        ("vault-1", "vault-2", 1, too_few.clone()),
        ("vault-1", "stranger", 0, too_few.clone()),
        ("stranger", "vault-2", 0, too_few),
    ] {
        let answers = [agreement(voter, partition, &case)];
        let confirmed = ConfirmedSelection::verify(&labels, &answers, &name(leader), &world.trust);
        assert_eq!(confirmed.err(), expected, "{leader}, {voter}, {partition}");
    }
}

#[test]
fn comparisons_of_another_list_do_not_count_for_the_same_request() {
    let compare = |world: &mut World| {
        let case = world.approved_case();
        let checks = EarlierChecks::new(world, &case);
        let labels = checks.labels(world, &case);
        let answers = [agreement("vault-2", 0, &case)];
        let leader = name("vault-1");
        let confirmed = ConfirmedSelection::verify(&labels, &answers, &leader, &world.trust);
        let indexed = checks.index_verifier(world, &case).finish();
        (checks, labels, confirmed.unwrap(), indexed.unwrap())
    };

    let mut world = World::new();
    let (checks, labels, confirmed, indexed) = compare(&mut world);

    let mut longer = World::new();
    longer.write(&[(1, 1, NOON.minute().0 - 30)]);
    let (_, other_labels, other_confirmed, other_indexed) = compare(&mut longer);
    assert_eq!(other_labels.request(), labels.request());

    let EarlierChecks {
        checkpoint,
        request,
        ..
    } = checks;
    for (compared, expected) in [
        ((&confirmed, &indexed), None),
        (
            (&other_confirmed, &indexed),
            Some(SelectionRefusal::OtherRequest),
        ),
        (
            (&confirmed, &other_indexed),
            Some(SelectionRefusal::OtherRequest),
        ),
    ] {
        let verified =
            VerifiedSelection::verify(&checkpoint, &world.follower, &request, &labels, compared);
        assert_eq!(verified.err(), expected);
    }
}

#[test]
fn a_record_omitted_from_one_request_does_not_block_another() {
    let (mut world, logged) = two_that_lie(Duration::from_mins(2));
    let page = world.second_vault_page.clone();
    let comparison = world
        .listed_records(&logged)
        .compare(page.as_ref(), Duration::ZERO);
    let ListComparison::Omitted(record) = comparison else {
        panic!("{comparison:?}");
    };

    let complete = world.submit(&world.request(2));
    world.approve_by_quorums(&complete);
    let labels = EarlierChecks::new(&mut world, &complete).labels(&world, &complete);
    let answers = [VoterAnswer {
        omitted: Some(record),
        ..agreement("vault-2", 0, &complete)
    }];
    ConfirmedSelection::verify(&labels, &answers, &name("vault-1"), &world.trust).unwrap();
}

#[test]
fn a_record_may_take_less_than_ninety_seconds_to_reach_the_vaults() {
    let limit = Duration::from_secs(90);
    let omitted = ReleaseRefusal::Confirmation(ConfirmationRefusal::Omitted {
        voter: name("vault-2"),
        partition: 0,
    });

    for (after, expected) in [
        (limit - Duration::from_micros(1), None),
        (limit, Some(omitted)),
    ] {
        let (mut world, logged) = two_that_lie(after);
        let checked = world.run_checks(&logged, seat(Role::Workflow, 1));
        assert_eq!(checked.err(), expected, "{after:?}");
    }
}

/// Attack: a vault tries to block a release with a record that an edge has signed, but that an
/// honest vault would have refused to store.
#[test]
fn a_record_that_does_not_belong_in_the_partition_is_not_omitted() {
    let is_omitted = |change: fn(&mut HeaderBody), label_edge: &str| {
        let (mut world, logged) = two_that_lie(Duration::from_mins(2));
        let mut listed = world.listed_records(&logged);
        sign_again(&mut world, change, label_edge);

        // The fixture takes the labels' edge from the header.
        let signed = world.header.clone();
        world.header.body.edge = name(label_edge);
        let mut page = world.find(&logged.request).pages.remove(0);
        page.sessions = vec![signed];

        let comparison = listed.compare(Some(&page), Duration::ZERO);
        matches!(comparison, ListComparison::Omitted(_))
    };

    // The missing record is in block 0.
    assert!(is_omitted(|body| body.max_block = 1, "edge-1"));
    assert!(!is_omitted(|body| body.max_block = 0, "edge-1"));

    assert!(!is_omitted(|body| body.shard.partition = 1, "edge-1"));
    assert!(!is_omitted(
        |body| body.shard.jurisdiction = "DE".parse().unwrap(),
        "edge-1"
    ));
    assert!(!is_omitted(|_| (), "edge-2"));
}

#[test]
fn a_voter_has_a_further_minute_to_show_ten_thousand_records() {
    let mut world = World::without_records();
    for _ in 0..10 {
        world.write(&[(1, 1, NOON.minute().0 - 60); 1000]);
    }

    let case = world.find(&world.request(1));
    assert_eq!(case.selection.count, 10_000);
    approve_all(&mut world, &case);

    let mut listed = world.listed_records(&case);
    let last = Duration::from_secs(119);
    let late = Duration::from_mins(2);
    assert_eq!(listed.compare(None, last), ListComparison::Unfinished);
    assert_eq!(listed.compare(None, late), ListComparison::TimedOut);
}
