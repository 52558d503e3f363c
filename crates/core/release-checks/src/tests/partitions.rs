//! Tests releases in a jurisdiction with several partitions. An approver accepts another
//! partition's evidence only if it is proven against a root in the home group's log, which the
//! approver has read itself.

mod parts;

use std::assert_matches;

use bailiwick_envelope::evidence::ProvenLeaf;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::partition::{PartitionRoot, partition_of};
use bailiwick_envelope::selection::Selection;
use bailiwick_tlog::{MerkleTree, leaf_hash};
use bailiwick_types::{Digest, RequestId, Role, ShardId, Timestamp, codec};

use super::world::{Case, NOON, World, france, persist, seat, subject};
use crate::checks::{LabelRefusal, PartitionRefusal, TouchedPartitions};
use crate::follower::{FollowError, LogFollower};
use crate::partitions::PartitionFacts;
use crate::refusal::ReleaseRefusal;

/// The number of partitions. Subject 1's records are in the third, `HERE`.
const COUNT: u16 = 8;
const HERE: u16 = 2;

fn shard(partition: u16) -> ShardId {
    ShardId {
        jurisdiction: france(),
        partition,
    }
}

/// The home group's log, and the log of the partition that has subject 1's records.
struct PartitionedWorld {
    world: World,
    log: Vec<OpenedLeaf>,
    /// The last size of the partition's log that the home group has logged.
    logged_size: u64,
}

impl PartitionedWorld {
    /// Creates two blocks of subject 1's records in the partition's log. The home group has not
    /// logged a root of it yet.
    fn new() -> Self {
        assert_eq!(partition_of(&subject(1), COUNT), HERE);
        let mut world = World::for_shard(shard(HERE));
        world.log_leaf(LeafContent::Partitions { count: COUNT });

        let minute = NOON.minute().0 - 60;
        world.write(&[(1, 0, minute), (1, 1, minute)]);
        world.write(&[(1, 1, minute + 5)]);

        let mut partitioned = Self {
            world,
            log: Vec::new(),
            logged_size: 0,
        };

        let origin = "bailiwick.example/FR/2".to_owned();
        partitioned.append(LeafContent::Genesis { origin });
        for block in 0..2 {
            partitioned.append_block(block);
        }

        partitioned
    }

    fn append(&mut self, content: LeafContent) -> u64 {
        let index = self.log.len() as u64;
        let leaf = OpenedLeaf::new(NOON, content, &[4; 32], index as u32);
        self.log.push(leaf);
        index
    }

    fn append_block(&mut self, block: usize) -> u64 {
        let manifest = self.world.blocks[block].manifest.hash();
        self.append(LeafContent::Block { manifest })
    }

    fn tree(&self, size: u64) -> MerkleTree {
        let leaves = self.log.iter().take(size as usize);
        MerkleTree::from_leaves(leaves.map(|leaf| leaf_hash(&leaf.data())).collect())
    }

    /// Returns the current root of the partition's log, as an honest leader would send it to the
    /// home group.
    fn root(&self) -> PartitionRoot {
        let size = self.log.len() as u64;
        let proof = match self.logged_size {
            0 => Vec::new(),
            old_size => consistency_proof(&self.log, old_size),
        };
        PartitionRoot {
            partition: HERE,
            size,
            root: Digest(self.tree(size).root()),
            proof,
        }
    }

    fn commit(&mut self) {
        let root = self.root();
        self.logged_size = root.size;
        self.world.log_leaf(LeafContent::PartitionRoot(root));
    }

    fn proven_leaf(&self, index: u64, size: u64) -> ProvenLeaf {
        let proof = self.tree(size).prove(index).unwrap();
        ProvenLeaf {
            index,
            leaf: self.log[index as usize].clone(),
            proof: proof.into_iter().map(Digest).collect(),
        }
    }

    /// Returns an honest partition's evidence for a request, proven against its latest root.
    fn with_honest_evidence(&mut self, case: &Case) -> Case {
        let part = self.append(LeafContent::Part(case.selection.clone()));
        self.commit();
        self.with_evidence(case, part)
    }

    fn with_evidence(&self, case: &Case, part: u64) -> Case {
        let mut shown_case = case.clone();
        for (leaf_index, block) in (1..).zip(&mut shown_case.pages[0].blocks) {
            block.logged = Some(self.proven_leaf(leaf_index, self.logged_size));
        }
        shown_case.part = Some((HERE, self.proven_leaf(part, self.logged_size)));
        shown_case
    }

    /// Returns an honest request that both committees have approved.
    fn approved_case(&mut self) -> Case {
        let request = self.world.request(1);
        let case = self.world.find(&request);
        let shown_case = self.with_honest_evidence(&case);
        self.approve(&shown_case);
        shown_case
    }

    fn approve(&mut self, case: &Case) {
        self.world.submit_case(case);
        self.world.approve_by_quorums(case);
    }

    fn release_refusal(&mut self, case: &Case) -> ReleaseRefusal {
        self.world.release_refusal(case, seat(Role::Workflow, 1))
    }

    fn label_refusal(&mut self, case: &Case) -> LabelRefusal {
        match self.release_refusal(case) {
            ReleaseRefusal::Labels(refusal) => refusal,
            other => panic!("another refusal: {other}"),
        }
    }
}

/// Returns the consistency proof from the first `old_size` leaves to the whole log, for logs of at
/// most 8 leaves. The log crate's verifier checks it, and has its own test vectors.
fn consistency_proof(log: &[OpenedLeaf], old_size: u64) -> Vec<Digest> {
    let leaves: Vec<_> = log.iter().map(|leaf| leaf_hash(&leaf.data())).collect();
    subproof(old_size as usize, &leaves, true)
        .into_iter()
        .map(Digest)
        .collect()
}

/// Implements `SUBPROOF` literally from RFC 6962, section 2.1.2.
fn subproof(old_size: usize, leaves: &[[u8; 32]], whole: bool) -> Vec<[u8; 32]> {
    let root = |leaves: &[[u8; 32]]| MerkleTree::from_leaves(leaves.to_vec()).root();
    if old_size == leaves.len() {
        return if whole {
            Vec::new()
        } else {
            vec![root(leaves)]
        };
    }

    let split = leaves.len().next_power_of_two() / 2;
    if old_size <= split {
        let mut proof = subproof(old_size, &leaves[..split], whole);
        proof.push(root(&leaves[split..]));
        proof
    } else {
        let mut proof = subproof(old_size - split, &leaves[split..], false);
        proof.push(root(&leaves[..split]));
        proof
    }
}

#[test]
fn records_of_a_further_partition_are_released() {
    let mut partitioned = PartitionedWorld::new();
    let case = partitioned.approved_case();
    let seat = seat(Role::Workflow, 1);
    let approvable = partitioned.world.approvable(&case, seat).unwrap();
    assert_eq!(approvable.labels().len(), 3);
    let order = partitioned.world.release_order(approvable).unwrap();
    let member = partitioned.world.members.iter().find(|m| m.seat == seat);
    let keys = &member.unwrap().keys;
    let mut rng = rand::rng();
    assert_eq!(order.execute(keys, &mut rng).unwrap().len(), 1);
}

/// Attack: a vault shows a block that the home log does not commit to. The block came after the
/// last root, was never in the partition's log, or is shown with another block's leaf.
#[test]
fn a_block_that_the_home_log_does_not_cover_is_refused() {
    let unlogged = |case: &Case, logged: Option<ProvenLeaf>| {
        let mut shown_case = case.clone();
        shown_case.pages[0].blocks[1].logged = logged;
        shown_case
    };

    let refusal = |partitioned: &mut PartitionedWorld, case: &Case| {
        let refusal = partitioned.label_refusal(case);
        assert_matches!(
            refusal,
            LabelRefusal::BlockNotLogged { block: 1, .. },
            "{refusal}"
        );
    };

    let mut partitioned = PartitionedWorld::new();
    let case = partitioned.approved_case();
    refusal(&mut partitioned, &unlogged(&case, None));

    let other = partitioned.proven_leaf(1, partitioned.logged_size);
    refusal(&mut partitioned, &unlogged(&case, Some(other)));

    // The same leaf is logged again after the root.
    let late = partitioned.append_block(1);
    let size = partitioned.log.len() as u64;
    let late = partitioned.proven_leaf(late, size);
    refusal(&mut partitioned, &unlogged(&case, Some(late)));

    // The leaf's content differs from what the root commits to.
    let mut reopened = partitioned.proven_leaf(2, partitioned.logged_size);
    reopened.leaf.logged_at = Timestamp(1);
    refusal(&mut partitioned, &unlogged(&case, Some(reopened)));

    // Only the evidence was refused. The request still passes with honest evidence.
    let seat = seat(Role::Workflow, 1);
    partitioned.world.approvable(&case, seat).unwrap();
}

/// Attack: a vault omits a record that the partition froze, and the reviewers approve the shorter
/// list.
#[test]
fn a_record_left_out_of_a_part_is_refused() {
    let mut partitioned = PartitionedWorld::new();
    let request = partitioned.world.request(1);
    let whole = partitioned.world.find(&request);
    let part = partitioned.append(LeafContent::Part(whole.selection.clone()));
    partitioned.commit();
    let mut short = partitioned
        .world
        .case_selecting(&request, |label| label.block == 0);
    short.pages[0].blocks.truncate(1);
    let short = partitioned.with_evidence(&short, part);
    partitioned.approve(&short);
    assert_eq!(
        partitioned.label_refusal(&short),
        LabelRefusal::PartDiffers { partition: HERE }
    );
}

/// Attack: a vault presents a part of the selection that is not in the partition's log, or that
/// belongs to another request.
#[test]
fn a_part_that_was_not_frozen_is_refused() {
    let mut partitioned = PartitionedWorld::new();
    let request = partitioned.world.request(1);
    let other = LeafContent::Part(Selection {
        request: RequestId([9; 32]),
        ..partitioned.world.find(&request).selection
    });
    let other = partitioned.append(other);
    let case = partitioned.approved_case();
    let part_index = partitioned.append(LeafContent::Part(case.selection.clone()));

    let size = partitioned.log.len() as u64;
    let refusal = LabelRefusal::PartNotLogged { partition: HERE };
    let rooted = partitioned.logged_size;
    for (index, size) in [(1, rooted), (other, rooted), (part_index, size)] {
        let mut shown_case = case.clone();
        shown_case.part = Some((HERE, partitioned.proven_leaf(index, size)));
        assert_eq!(partitioned.label_refusal(&shown_case), refusal);
    }
}

/// Attack: another partition's records are presented as the home group's, whose blocks need no
/// proof from the log. This must fail whether or not the log mentions partitions.
#[test]
fn a_further_partition_does_not_pass_for_the_home_group() {
    let mut partitioned = PartitionedWorld::new();
    let mut case = partitioned.approved_case();
    case.part = None;

    for block in &mut case.pages[0].blocks {
        block.logged = None;
    }

    let refusal = partitioned.label_refusal(&case);
    assert_eq!(refusal, LabelRefusal::Partition(0));

    let mut world = World::for_shard(shard(HERE));
    world.write(&[(1, 0, NOON.minute().0 - 60)]);
    let case = world.approved_case();
    let refusal = world.release_refusal(&case, seat(Role::Workflow, 1));
    assert_matches!(
        refusal,
        ReleaseRefusal::Labels(LabelRefusal::BlockNotLogged { .. }),
        "{refusal}"
    );
}

/// Attack: an edge seals a subject's record in the wrong partition, or a vault shows a partition
/// that the request does not involve.
#[test]
fn a_partition_where_the_subject_does_not_live_is_refused() {
    let mut partitioned = PartitionedWorld::new();
    let strayed = (2..)
        .find(|number| {
            let home = partition_of(&subject(*number), COUNT);
            home > HERE
        })
        .unwrap();
    let elsewhere = partition_of(&subject(strayed), COUNT);

    let minute = NOON.minute().0 - 60;
    partitioned.world.write(&[(strayed, 1, minute)]);
    let late = partitioned.append_block(2);
    let mut request = partitioned.world.request(1);
    request.scope[0].subject = subject(strayed);

    let request = partitioned.world.with_document(request);
    let case = partitioned.world.find(&request);
    let shown_case = partitioned.with_honest_evidence(&case);
    partitioned.approve(&shown_case);

    // The subject's real partition has no logged root yet.
    assert_eq!(
        partitioned.release_refusal(&shown_case),
        ReleaseRefusal::Partitions(PartitionRefusal::NoRoot {
            partition: elsewhere,
            size: partitioned.world.leaves.len() as u64,
        })
    );

    let root = PartitionRoot {
        partition: elsewhere,
        ..partitioned.first_root()
    };
    partitioned.world.log_leaf(LeafContent::PartitionRoot(root));
    assert_eq!(
        partitioned.label_refusal(&shown_case),
        LabelRefusal::PartNotLogged { partition: HERE },
        "not touched: no root of it counts"
    );

    // The request involves this partition for another subject, and the partition also shows the
    // misplaced records.
    let mut request = partitioned.world.request(2);
    let mut line = request.scope[0].clone();
    line.subject = subject(strayed);
    request.scope.push(line);

    let request = partitioned.world.with_document(request);
    let both = partitioned.world.find(&request);
    let mut both = partitioned.with_honest_evidence(&both);
    both.pages[0].blocks[2].logged = Some(partitioned.proven_leaf(late, partitioned.logged_size));
    partitioned.approve(&both);
    assert_eq!(
        partitioned.label_refusal(&both),
        LabelRefusal::Partition(HERE),
        "the subject does not live there"
    );
}

impl PartitionedWorld {
    /// Returns the current root without a consistency proof, as if it were the partition's first.
    fn first_root(&self) -> PartitionRoot {
        PartitionRoot {
            proof: Vec::new(),
            ..self.root()
        }
    }
}

/// The home group's own part of a selection must be a leaf of its log. Without that leaf, no
/// evidence from partition 0 is accepted.
#[test]
fn the_home_groups_own_part_is_in_its_log() {
    let number = (1..)
        .find(|number| partition_of(&subject(*number), COUNT) == 0)
        .unwrap();
    let mut world = World::for_shard(shard(0));
    world.log_leaf(LeafContent::Partitions { count: COUNT });

    let minute = NOON.minute().0 - 60;
    world.write(&[(number, 0, minute), (number, 1, minute)]);
    let mut request = world.request(1);
    request.scope[0].subject = subject(number);

    let request = world.with_document(request);
    let case = world.find(&request);
    world.submit_case(&case);
    world.approve_by_quorums(&case);

    let seat = seat(Role::Workflow, 1);
    let refusal = world.release_refusal(&case, seat);
    let size = world.leaves.len() as u64;
    let missing = ReleaseRefusal::Partitions(PartitionRefusal::NoPart { size });
    assert_eq!(refusal, missing);
    assert!(refusal.may_pass_later());

    world.log_leaf(LeafContent::Part(case.selection.clone()));
    world.approvable(&case, seat).unwrap();
}

/// Attack: the home log gets a partition root that contradicts an earlier one. This is a fork, so
/// the follower stops and cosigns nothing.
#[test]
fn a_root_that_forks_a_partition_stops_the_follower() {
    let mut partitioned = PartitionedWorld::new();
    partitioned.approved_case();
    let before = partitioned.world.follower.clone();
    partitioned.world.sync();
    assert_ne!(partitioned.world.follower, before);

    partitioned.append_block(0);
    let good = partitioned.root();
    let mut forked = good.clone();
    forked.root.0[0] ^= 1;

    let mut beyond = good.clone();
    beyond.partition = COUNT;
    let count = LeafContent::Partitions { count: COUNT };
    let index = partitioned.world.leaves.len() as u64;
    for content in [
        LeafContent::PartitionRoot(forked),
        LeafContent::PartitionRoot(partitioned.first_root()),
        LeafContent::PartitionRoot(beyond),
        count,
    ] {
        let refused = fold_extra_leaf(&partitioned.world, content);
        assert_eq!(refused.unwrap_err(), FollowError::Partitions { index });
    }

    fold_extra_leaf(&partitioned.world, LeafContent::PartitionRoot(good)).unwrap();
}

fn fold_extra_leaf(world: &World, content: LeafContent) -> Result<LogFollower, FollowError> {
    let leaf = OpenedLeaf::new(NOON, content, &[3; 32], 99);
    let mut leaves = world.leaves.clone();
    leaves.push(leaf.clone());
    let signed = world.leader_checkpoint(&leaves);
    world
        .follower
        .advance(&[leaf], &world.verify_leader_checkpoint(&signed), world.now)
}

/// The facts about partitions are stored beside the follower, so its stored form is the same as
/// before partitions existed.
#[test]
fn partitions_are_persisted_beside_the_follower() {
    let mut partitioned = PartitionedWorld::new();
    partitioned.approved_case();
    partitioned.world.sync();
    let follower = &partitioned.world.follower;
    assert!(!follower.partitions().is_empty());
    let bytes = codec::encode_file(&(follower, follower.partitions())).unwrap();
    assert!(codec::decode_file::<LogFollower>(&bytes).is_err());
    let (alone, partitions): (LogFollower, PartitionFacts) = codec::decode_file(&bytes).unwrap();
    assert!(alone.partitions().is_empty());
    let again = alone.with_partitions(partitions);
    assert_eq!(&again, follower);
    assert_eq!(persist(again).follower(), follower);
}

/// A request from before a growth is released as it was logged. Attack: for a later one, a vault
/// shows only the partition that the subject had first.
#[test]
fn a_request_after_a_growth_needs_the_added_partition_too() {
    let seat = seat(Role::Workflow, 1);
    let growth = LeafContent::Partitions { count: 64 };
    let mut earlier = PartitionedWorld::new();
    let case = earlier.approved_case();
    earlier.world.log_leaf(growth.clone());
    earlier.world.approvable(&case, seat).unwrap();

    let layout = earlier.world.follower.partitions().layout();
    let partition = layout.of_subject(&subject(1)).nth(1).unwrap();
    assert!(fold_extra_leaf(&earlier.world, LeafContent::Partitions { count: 63 }).is_err());

    let mut later = PartitionedWorld::new();
    later.world.log_leaf(growth);
    let case = later.approved_case();
    let size = later.world.leaves.len() as u64;
    assert_eq!(
        later.release_refusal(&case),
        ReleaseRefusal::Partitions(PartitionRefusal::NoRoot { partition, size })
    );

    let root = PartitionRoot {
        partition,
        ..later.first_root()
    };
    later.world.log_leaf(LeafContent::PartitionRoot(root));
    assert_eq!(
        later.label_refusal(&case),
        LabelRefusal::PartNotLogged { partition }
    );
}

#[test]
fn partitions_are_found_only_under_the_requests_checkpoint_and_log() {
    let mut world = World::new();
    let case = world.approved_case();
    let checkpoint = world.folded_checkpoint();
    let request = world.logged_request(checkpoint, &case.request).unwrap();

    world.submit(&world.request(2));
    let later = world.folded_checkpoint();

    let mut fork = World::new();
    let other_case = fork.submit(&fork.request(3));
    fork.approve_by_quorums(&other_case);
    assert_eq!(fork.folded_checkpoint().size(), checkpoint.size());

    for (checkpoint, follower, expected) in [
        (checkpoint, &world.follower, None),
        (later, &world.follower, Some(PartitionRefusal::OtherRequest)),
        (
            checkpoint,
            &fork.follower,
            Some(PartitionRefusal::OtherRequest),
        ),
    ] {
        let touched = TouchedPartitions::verify(&checkpoint, follower, &request);
        assert_eq!(touched.err(), expected);
    }
}
