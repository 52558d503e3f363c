//! Tests a selection that has records in both the home group and a further partition. An approver
//! reads one part after the other, page by page.

use std::ops::Range;

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::partition::partition_of;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::selection::Selection;

use super::{COUNT, HERE, PartitionedWorld, shard};
use crate::checks::{
    ConfirmationRefusal, ConfirmedSelection, LabelRefusal, LabelVerifier, VerifiedLabels,
    VoterAnswer,
};
use crate::evidence::EvidencePage;
use crate::tests::evidence::EarlierChecks;
use crate::tests::world::{Case, NOON, World, name, subject};

/// An approved request with two records in the home group and three in partition `HERE`.
struct TwoParts {
    partitioned: PartitionedWorld,
    checks: EarlierChecks,
    home: Case,
    further: Case,
    whole: Selection,
}

impl TwoParts {
    /// Logs a whole selection that has only the first `count` of the five records.
    fn selecting(count: usize) -> Self {
        let number = (1..)
            .find(|number| partition_of(&subject(*number), COUNT) == 0)
            .unwrap();
        let minute = NOON.minute().0 - 60;
        let mut home_group = World::for_shard(shard(0));
        home_group.write(&[(number, 0, minute), (number, 1, minute)]);

        let mut partitioned = PartitionedWorld::new();
        let mut request = partitioned.world.request(1);
        request.scope.push(ScopeLine {
            subject: subject(number),
            ..request.scope[0].clone()
        });
        let request = partitioned.world.with_document(request);

        let home = home_group.find(&request);
        partitioned
            .world
            .log_leaf(LeafContent::Part(home.selection.clone()));
        let further = partitioned.world.find(&request);
        let further = partitioned.with_honest_evidence(&further);

        let inputs = [&home, &further]
            .into_iter()
            .flat_map(|part| &part.pages[0].records)
            .map(|record| {
                (
                    record.label.record_input(&record.alpha),
                    record.label.category,
                )
            });
        let case = Case {
            selection: Selection::of(request.id(), inputs.take(count)),
            ..home.clone()
        };
        partitioned.approve(&case);

        Self {
            checks: EarlierChecks::new(&mut partitioned.world, &case),
            partitioned,
            home,
            further,
            whole: case.selection,
        }
    }

    fn verifier(&self) -> LabelVerifier<'_> {
        self.checks.label_verifier(&self.partitioned.world)
    }

    fn labels(&self) -> VerifiedLabels {
        let mut verifier = self.verifier();
        send(&mut verifier, &self.home, 0..2).unwrap();
        send(&mut verifier, &self.further, 0..3).unwrap();
        verifier.finish().unwrap()
    }
}

/// Sends some records of a part as one page.
fn send(
    verifier: &mut LabelVerifier<'_>,
    part: &Case,
    records: Range<usize>,
) -> Result<(), LabelRefusal> {
    let page = EvidencePage {
        records: part.pages[0].records[records].to_vec(),
        ..part.pages[0].clone()
    };
    match &part.part {
        Some((partition, leaf)) => verifier.part_page(*partition, leaf, &page),
        None => verifier.verify_page(&page),
    }
}

#[test]
fn each_part_is_counted_from_its_own_first_record() {
    let parts = TwoParts::selecting(5);
    let mut verifier = parts.verifier();

    send(&mut verifier, &parts.home, 0..2).unwrap();
    assert!(verifier.is_complete(0));
    assert_eq!(verifier.next_index(HERE), 0);

    send(&mut verifier, &parts.further, 0..1).unwrap();
    assert!(!verifier.is_complete(HERE));
    assert_eq!(verifier.next_index(HERE), 1);

    send(&mut verifier, &parts.further, 1..3).unwrap();
    assert!(verifier.is_complete(HERE));
    assert_eq!(verifier.finish().unwrap().len(), 5);
}

#[test]
fn a_part_begins_only_after_the_previous_one_is_complete() {
    let parts = TwoParts::selecting(5);
    let mut verifier = parts.verifier();
    let too_early = Err(LabelRefusal::Partition(HERE));
    assert_eq!(send(&mut verifier, &parts.further, 0..3), too_early);

    send(&mut verifier, &parts.home, 0..1).unwrap();
    assert_eq!(send(&mut verifier, &parts.further, 0..3), too_early);

    send(&mut verifier, &parts.home, 1..2).unwrap();
    assert_eq!(send(&mut verifier, &parts.further, 0..3), Ok(()));
}

/// Attack: a vault sends more records than its part has, or than the reviewers approved.
#[test]
fn records_beyond_a_part_or_the_whole_selection_are_refused() {
    let parts = TwoParts::selecting(5);
    let mut longer = parts.home.clone();
    let mut extra = longer.pages[0].records[1].clone();
    extra.index = 2;
    longer.pages[0].records.push(extra);
    assert_eq!(
        send(&mut parts.verifier(), &longer, 0..3),
        Err(LabelRefusal::TooMany(2))
    );

    let parts = TwoParts::selecting(4);
    let mut verifier = parts.verifier();
    send(&mut verifier, &parts.home, 0..2).unwrap();
    send(&mut verifier, &parts.further, 0..2).unwrap();
    assert_eq!(
        send(&mut verifier, &parts.further, 2..3),
        Err(LabelRefusal::TooMany(3))
    );
}

/// The leader's log is a vote only for the home group, whose replicas confirm the whole selection.
#[test]
fn two_voters_must_confirm_a_further_partitions_part() {
    let parts = TwoParts::selecting(5);
    let labels = parts.labels();
    let whole = (0, parts.whole.id());
    let further = (HERE, parts.further.selection.id());
    assert_eq!(labels.parts(), [whole, further]);

    let answers = [
        ("vault-2", whole),
        ("vault-2", further),
        ("vault-1", further),
    ]
    .map(|(voter, (partition, selection))| VoterAnswer {
        voter: name(voter),
        partition,
        selection,
        omitted: None,
    });
    let trust = &parts.partitioned.world.trust;
    let refusal = |answers: &[VoterAnswer]| {
        ConfirmedSelection::verify(&labels, answers, &name("vault-1"), trust).err()
    };
    let too_few = ConfirmationRefusal::TooFew {
        partition: HERE,
        confirmed: 1,
        needed: 2,
    };
    assert_eq!(refusal(&answers[..2]), Some(too_few));
    assert_eq!(refusal(&answers), None);
}

#[test]
fn proofs_are_requested_for_the_logged_size_of_a_further_partition() {
    let parts = TwoParts::selecting(5);
    let sizes = [0, HERE, HERE + 1].map(|partition| parts.checks.touched.size_of(partition));
    assert_eq!(sizes, [0, parts.partitioned.logged_size, 0]);
}
