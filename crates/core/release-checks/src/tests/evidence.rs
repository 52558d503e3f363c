//! Tests attacks by a vault that sends an approver records which are out of scope, were never
//! written, or were altered.

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::label::Label;
use bailiwick_types::{Category, Digest, Role};

use super::world::{Case, NOON, World, seat, subject};
use crate::checks::{
    FoldedCheckpoint, IndexVerifier, LabelRefusal, LabelVerifier, LoggedRequest, QuorumCertificate,
    SignedRetractions, TouchedPartitions, VerifiedLabels,
};
use crate::evidence::{EvidencePage, PAGE_RECORDS};
use crate::refusal::ReleaseRefusal;

/// The checks that precede those of the evidence, for tests that send the pages themselves.
pub(super) struct EarlierChecks {
    pub(super) checkpoint: FoldedCheckpoint,
    pub(super) request: LoggedRequest,
    quorum: QuorumCertificate,
    pub(super) touched: TouchedPartitions,
}

impl EarlierChecks {
    pub(super) fn new(world: &mut World, case: &Case) -> Self {
        let checkpoint = world.folded_checkpoint();
        let request = world.logged_request(checkpoint, &case.request).unwrap();
        Self {
            checkpoint,
            quorum: world.verify_quorum(checkpoint, case).unwrap(),
            touched: TouchedPartitions::verify(&checkpoint, &world.follower, &request).unwrap(),
            request,
        }
    }

    pub(super) fn label_verifier<'a>(&'a self, world: &'a World) -> LabelVerifier<'a> {
        let dated = (
            world.now,
            world.follower.key_lifecycle().kept_periods(world.now),
        );
        LabelVerifier::new(
            &self.request,
            &self.quorum,
            &self.touched,
            &world.trust,
            dated,
        )
        .unwrap()
    }

    pub(super) fn labels(&self, world: &World, case: &Case) -> VerifiedLabels {
        let mut verifier = self.label_verifier(world);
        for page in &case.pages {
            verifier.verify_page(page).unwrap();
        }

        let retractions = SignedRetractions::verify(world.retractions.clone(), &world.trust);
        verifier.finish().unwrap().with_retractions(retractions)
    }

    pub(super) fn index_verifier(&self, world: &World, case: &Case) -> IndexVerifier {
        let log = (&self.checkpoint, &world.follower);
        let labels = self.labels(world, case);
        let own_sources = (&world.trust, &world.policies);
        IndexVerifier::new(log, &self.request, &labels, own_sources, world.now).unwrap()
    }
}

/// Returns an approver's refusal of the evidence for an approved request.
fn evidence_refusal(world: &mut World, case: &Case) -> LabelRefusal {
    match world.release_refusal(case, seat(Role::Workflow, 1)) {
        ReleaseRefusal::Labels(refusal) => refusal,
        other => panic!("another refusal: {other}"),
    }
}

pub(super) fn approve_all(world: &mut World, case: &Case) {
    world.submit_case(case);
    world.approve_by_quorums(case);
}

/// Attack: the vault selects more than the request covers, and even gets the reviewers to approve
/// that selection. Each approver checks every field of every label itself.
#[test]
fn part_for_more_than_the_scope_refused() {
    // The selection has a record of another subject.
    let mut world = World::new();
    let request = world.request(1);
    let case = world.case_selecting(&request, |_| true);
    approve_all(&mut world, &case);
    assert_eq!(
        evidence_refusal(&mut world, &case),
        LabelRefusal::OutOfScope { index: 2 }
    );

    // The selection has a record from after the end of the window.
    let mut world = World::new();
    let mut request = world.request(1);
    request.scope[0].to.0 = NOON.minute().0 - 57;

    let case = world.case_selecting(&request, |label: &Label| label.subject == subject(1));
    approve_all(&mut world, &case);
    assert_eq!(
        evidence_refusal(&mut world, &case),
        LabelRefusal::OutOfScope { index: 2 }
    );

    // The selection has an IP address, but the request asks only for phone numbers.
    let mut world = World::new();
    let mut request = world.request(1);
    request.scope[0].categories = vec![Category::Phone];

    let case = world.case_selecting(&request, |label: &Label| label.subject == subject(1));
    approve_all(&mut world, &case);
    assert_eq!(
        evidence_refusal(&mut world, &case),
        LabelRefusal::OutOfScope { index: 1 }
    );
}

/// Attack: a label that no edge wrote is added to the selection, to obtain the approvers' shares
/// for it.
#[test]
fn release_of_unwritten_label_refused() {
    let mut world = World::new();
    let request = world.request(1);
    let mut case = world.find(&request);
    // The vault invents a record of the subject, which is in no signed block.
    case.pages[0].records[0].label.record.0[15] ^= 1;
    let inputs = case.pages[0].records.iter().map(|record| {
        let x = record.label.record_input(&record.alpha);
        (x, record.label.category)
    });
    case.selection = bailiwick_envelope::selection::Selection::of(request.id(), inputs);
    approve_all(&mut world, &case);
    assert_matches!(
        evidence_refusal(&mut world, &case),
        LabelRefusal::NotWritten { index: 0, .. }
    );
}

/// Attack: a field of a label is changed in transit, for example to move another subject's record
/// into the request's scope.
#[test]
fn tampered_label_refused() {
    let change: [fn(&mut Label); 5] = [
        |label| label.record.0[0] ^= 1,
        |label| label.minute.0 += 1,
        |label| label.pseudonym_version += 1,
        |label| label.index += 1,
        |label| label.category = Category::Ip,
    ];

    for change in change {
        let mut world = World::new();
        let mut tampered = world.approved_case();
        change(&mut tampered.pages[0].records[0].label);
        assert_matches!(
            evidence_refusal(&mut world, &tampered),
            LabelRefusal::NotWritten { index: 0, .. }
        );
    }

    let mut world = World::new();
    let request = world.request(1);
    let mut case = world.case_selecting(&request, |label: &Label| label.subject == subject(2));
    for record in &mut case.pages[0].records {
        record.label.subject = subject(1);
    }

    approve_all(&mut world, &case);
    assert_matches!(
        evidence_refusal(&mut world, &case),
        LabelRefusal::NotWritten { .. }
    );
}

/// Attack: a record's commitment `alpha`, or the hash of its ciphertext, differs from what the edge
/// signed.
#[test]
fn tampered_alpha_refused() {
    let mut world = World::new();
    let case = world.approved_case();
    let mut tampered = case.clone();
    tampered.pages[0].records[1].alpha.0[0] ^= 1;
    assert_matches!(
        evidence_refusal(&mut world, &tampered),
        LabelRefusal::NotWritten { index: 1, .. }
    );
    let mut tampered = case;
    tampered.pages[0].records[1].ciphertext_hash = Digest([1; 32]);
    assert_matches!(
        evidence_refusal(&mut world, &tampered),
        LabelRefusal::NotWritten { index: 1, .. }
    );
}

/// Attack: the vault omits a record, repeats one, or sends more than were frozen.
#[test]
fn incomplete_repeated_or_reordered_list_refused() {
    let mut world = World::new();
    let case = world.approved_case();
    let mut short = case.clone();
    short.pages[0].records.pop();

    let expected = LabelRefusal::Index {
        expected: 3,
        got: 2,
    };
    assert_eq!(evidence_refusal(&mut world, &short), expected);

    let mut twice = case.clone();
    let record = twice.pages[0].records[0].clone();
    twice.pages[0].records[1] = record;
    twice.pages[0].records[1].index = 1;
    assert_eq!(
        evidence_refusal(&mut world, &twice),
        LabelRefusal::Order { index: 1 }
    );

    let mut more = case;
    let mut record = more.pages[0].records[2].clone();
    record.index = 3;
    more.pages[0].records.push(record);
    assert_eq!(
        evidence_refusal(&mut world, &more),
        LabelRefusal::TooMany(3)
    );
}

/// Attack: the vault sends a manifest or header that a trusted edge did not sign, a session outside
/// the approved certificates, or a malformed page.
#[test]
fn foreign_edges_and_manifests_refused() {
    let mut world = World::new();
    let case = world.approved_case();
    let mut forged = case.clone();
    forged.pages[0].blocks[0].manifest.count += 1;
    assert_matches!(
        evidence_refusal(&mut world, &forged),
        LabelRefusal::Manifest { block: 0, .. }
    );

    let mut forged = case.clone();
    forged.pages[0].sessions[0].body.max_block += 1;
    assert_matches!(
        evidence_refusal(&mut world, &forged),
        LabelRefusal::Header { .. }
    );

    let mut forged = case.clone();
    forged.pages[0].sessions[0].body.kid.0[0] ^= 1;
    assert_matches!(
        evidence_refusal(&mut world, &forged),
        LabelRefusal::Certificate(_)
    );

    let mut missing = case.clone();
    missing.pages[0].sessions.clear();
    assert_matches!(
        evidence_refusal(&mut world, &missing),
        LabelRefusal::NoSession(_)
    );

    let mut missing = case.clone();
    missing.pages[0].blocks.pop();
    assert_matches!(
        evidence_refusal(&mut world, &missing),
        LabelRefusal::NoBlock { block: 1, .. }
    );

    let mut empty = case.clone();
    empty.pages.insert(0, EvidencePage::default());
    assert_eq!(
        evidence_refusal(&mut world, &empty),
        LabelRefusal::EmptyPage
    );

    let mut long = case;
    long.pages.insert(0, EvidencePage::default());
    let record = long.pages[1].records[0].clone();
    long.pages[0].records = vec![record; 1025];
    assert_eq!(
        evidence_refusal(&mut world, &long),
        LabelRefusal::Page(1025)
    );
}

/// Keys that are due for destruction release nothing, even for a request that was approved in time.
#[test]
fn keys_due_for_erasure_release_nothing() {
    let mut world = World::new();
    let erase_by = world.certificate.body().periods[0].erase_by;
    let mut request = world.request(1);
    request.not_after = erase_by.plus(std::time::Duration::from_mins(1));
    let case = world.submit(&request);
    world.approve_by_quorums(&case);
    world.now = erase_by;
    assert_matches!(
        evidence_refusal(&mut world, &case),
        LabelRefusal::EraseBy(_)
    );
}

/// If a vault replaces the frozen list with another of the same length, the Merkle root reveals it.
#[test]
fn another_list_than_the_frozen_one_refused() {
    let mut world = World::new();
    let case = world.approved_case();
    world.write(&[(1, 1, NOON.minute().0 - 30)]);
    let mut other = world.case_selecting(&case.request, |label: &Label| {
        case.request.covers(label) && !(label.block == 0 && label.index == 0)
    });
    assert_eq!(other.selection.count, case.selection.count);
    other.selection = case.selection;
    let refusal = world.release_refusal(&other, seat(Role::Workflow, 1));
    assert_matches!(refusal, ReleaseRefusal::Selection(_), "{refusal}");
}

#[test]
fn a_page_has_no_more_sessions_or_blocks_than_it_may_have_records() {
    let mut world = World::new();
    let case = world.approved_case();
    let checks = EarlierChecks::new(&mut world, &case);
    let too_long = Err(LabelRefusal::Page(PAGE_RECORDS + 1));

    for (sessions, blocks, expected) in [
        (PAGE_RECORDS, PAGE_RECORDS, Ok(())),
        (PAGE_RECORDS + 1, 2, too_long.clone()),
        (1, PAGE_RECORDS + 1, too_long),
    ] {
        let mut page = case.pages[0].clone();
        page.sessions.resize(sessions, page.sessions[0].clone());
        page.blocks.resize(blocks, page.blocks[0].clone());

        let verified = checks.label_verifier(&world).verify_page(&page);
        assert_eq!(verified, expected, "{sessions} sessions, {blocks} blocks");
    }
}

/// Holds keep the keys of these periods, and shares are not sent after these times. A session that
/// a vault shows without a selected record must not count.
#[test]
fn verified_labels_name_only_the_keys_of_the_selected_records() {
    let mut world = World::new();
    let kid = world.header.body.kid;
    let erase_by = world.certificate.body().periods[0].erase_by;

    let case = world.approved_case();
    let labels = EarlierChecks::new(&mut world, &case).labels(&world, &case);
    assert!(!labels.is_empty());
    assert_eq!(
        Vec::from_iter(labels.certificates()),
        [world.certificate.id()]
    );
    assert_eq!(labels.periods(), BTreeSet::from([kid]));
    assert_eq!(
        labels.period_erasure_times(),
        BTreeMap::from([(kid, erase_by)])
    );

    let nothing = world.case_selecting(&world.request(2), |_| false);
    approve_all(&mut world, &nothing);
    let labels = EarlierChecks::new(&mut world, &nothing).labels(&world, &nothing);
    assert!(labels.is_empty());
    assert_eq!(labels.certificates().count(), 0);
    assert_eq!(labels.periods(), BTreeSet::new());
    assert_eq!(labels.period_erasure_times(), BTreeMap::new());
}
