//! Tests attacks on an approver's view of the audit log: by vaults outside the group, by voting
//! vaults that sign forks, and by wrong clocks.

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_tlog::{Checkpoint, SignedCheckpoint, sign_checkpoint};
use bailiwick_types::Role;
use bailiwick_types::limits::STAMP_LEAD;

use super::world::{NOON, ORIGIN, World, name, persist, seat, signing_key};
use crate::checks::{CheckpointRefusal, CommitteesCheckpoint, CosignedCheckpoint};
use crate::follower::{CosignError, FollowError, LogFollower};
use crate::trust::TrustFile;
use crate::voucher::{ForkEvidence, VouchedCheckpoint};

/// Returns a checkpoint of the world's log, signed with the key labelled `key` under the name
/// `person`.
fn checkpoint_signed_as(world: &World, person: &str, key: &str) -> SignedCheckpoint {
    let checkpoint: Checkpoint = world.leader_checkpoint(&world.leaves).checkpoint().clone();
    let line = sign_checkpoint(person, &signing_key(key), &checkpoint).unwrap();
    SignedCheckpoint::new(checkpoint, line).unwrap()
}

/// Attack: a vault with a valid certificate, but which is not a voter of this log, extends its copy
/// of the log.
#[test]
fn a_log_extended_by_a_vault_that_is_no_voter_is_not_followed() {
    let mut world = World::new();
    world.approved_case();
    let outsider = name("vault-9");
    let signed = checkpoint_signed_as(&world, "vault-9", "outsider");
    let refused = VouchedCheckpoint::verify(signed, &world.trust, &outsider);
    let sender = outsider;
    assert_eq!(refused, Err(FollowError::UnknownVoter { sender }));
    // Using a voter's name does not help, because the key is not that voter's.
    let signed = checkpoint_signed_as(&world, "vault-1", "outsider");
    let refused = VouchedCheckpoint::verify(signed, &world.trust, &name("vault-1"));
    let sender = name("vault-1");
    assert_eq!(refused, Err(FollowError::NotSigned { sender }));
}

/// Attack: a vault sends its own leaves with a checkpoint that another vault signed. The sender
/// must be the signer, because a genuine checkpoint with wrong leaves would look like a fork by the
/// signer.
#[test]
fn checkpoint_relayed_by_another_vault_is_not_followed() {
    let mut world = World::new();
    world.approved_case();
    let genuine = world.leader_checkpoint(&world.leaves);
    let relay = name("vault-2");
    let refused = VouchedCheckpoint::verify(genuine.clone(), &world.trust, &relay);
    let sender = relay;
    assert_eq!(refused, Err(FollowError::NotSigned { sender }));
    assert!(VouchedCheckpoint::verify(genuine, &world.trust, &name("vault-1")).is_ok());
}

/// An empty list of voters trusts no vault, and two voters cannot share a key.
#[test]
fn a_trust_file_without_voters_follows_nobody() {
    let world = World::without_records();
    let line = world
        .trust_text
        .lines()
        .find(|line| line.starts_with("voters"))
        .unwrap();
    let without = world.trust_text.replace(line, "voters = []");
    let file = TrustFile::parse(&without).unwrap();
    let trust = file.jurisdiction(world.trust.jurisdiction()).unwrap();

    let signed = world.leader_checkpoint(&world.leaves);
    let refused = VouchedCheckpoint::verify(signed, trust, &name("vault-1"));
    assert_matches!(refused, Err(FollowError::UnknownVoter { .. }));

    let entry = line.trim_start_matches("voters = [").trim_end_matches(']');
    let other = entry.replace("vault-1", "vault-2");
    let twice = world
        .trust_text
        .replace(line, &format!("voters = [{entry}, {other}]"));
    let error = TrustFile::parse(&twice).unwrap_err().to_string();
    assert!(
        error.contains("voters: a voter's name or key is listed twice"),
        "{error}"
    );
}

/// Attack: a leader dates a leaf in the future, to expire a request, destroy a period's keys or
/// spend tomorrow's budget. Wrong clocks can cause such dates too, so the log must stay usable.
#[test]
fn a_leaf_dated_into_the_future_counts_as_logged_now() {
    let mut world = World::new();
    world.now = NOON.plus(Duration::from_hours(1));
    world.log_leaf(LeafContent::Unfreeze { by: name("x") });
    world.log_leaf(LeafContent::Unfreeze { by: name("x") });

    let signed = world.leader_checkpoint(&world.leaves);
    let latest = NOON.plus(STAMP_LEAD);
    let follower = LogFollower::new(ORIGIN)
        .advance(
            &world.leaves,
            &world.verify_leader_checkpoint(&signed),
            NOON,
        )
        .expect("the log goes on");
    assert_eq!(follower.log_time(), latest);

    // The log's timestamps stand still until the clocks catch up, while this approver's log time
    // keeps advancing.
    let later = NOON.plus(Duration::from_mins(1));
    world.log_leaf(LeafContent::Unfreeze { by: name("x") });

    let signed = world.leader_checkpoint(&world.leaves);
    let fresh = &world.leaves[world.leaves.len() - 1..];
    let follower = follower
        .advance(fresh, &world.verify_leader_checkpoint(&signed), later)
        .expect("and on");
    assert_eq!(follower.log_time(), later.plus(STAMP_LEAD));

    let right = NOON.plus(Duration::from_secs(3601));
    world.now = right;
    world.log_leaf(LeafContent::Unfreeze { by: name("x") });

    let signed = world.leader_checkpoint(&world.leaves);
    let fresh = &world.leaves[world.leaves.len() - 1..];
    let follower = follower.advance(fresh, &world.verify_leader_checkpoint(&signed), right);
    assert_eq!(follower.expect("as ever").log_time(), right);
}

/// Attack: a vault shows a different history. The approver keeps both checkpoints, so that third
/// parties can verify that vaults signed both.
#[test]
fn a_fork_leaves_evidence_that_others_can_verify() {
    let mut world = World::new();
    world.log_leaf(LeafContent::Unfreeze { by: name("x") });
    let honest = world.leader_checkpoint(&world.leaves);
    let new = LogFollower::new(ORIGIN);
    let folded = new
        .advance(
            &world.leaves,
            &world.verify_leader_checkpoint(&honest),
            NOON,
        )
        .unwrap();

    world.leaves.pop();
    world.log_leaf(LeafContent::Unfreeze { by: name("thief") });
    let fork = world.leader_checkpoint(&world.leaves);
    let error = folded
        .advance(&[], &world.verify_leader_checkpoint(&fork), NOON)
        .unwrap_err();
    let evidence = ForkEvidence::from_error(&error).unwrap();
    assert_eq!(
        (&evidence.offered, evidence.folded.as_ref()),
        (&fork, Some(&honest))
    );

    let text = evidence.to_text();
    for (heading, expected) in [
        ("== folded before\n", honest),
        ("== offered, does not follow\n", fork),
    ] {
        let (_, rest) = text.split_once(heading).unwrap();
        let note = rest.split("== ").next().unwrap();
        let parsed = SignedCheckpoint::parse(note).unwrap();
        assert_eq!(parsed, expected);
        assert!(parsed.verify_by(&world.trust.voters()[0]).is_ok());
    }
}

/// Attack: a vault shows a shorter log that never existed, which is a fork. A genuine earlier
/// version of the log is merely behind.
#[test]
fn a_shorter_log_that_never_was_is_a_fork() {
    let mut world = World::new();
    let new = LogFollower::new(ORIGIN);
    let short = world.leader_checkpoint(&world.leaves);
    let mut folded = new
        .advance(&world.leaves, &world.verify_leader_checkpoint(&short), NOON)
        .unwrap();
    world.log_leaf(LeafContent::Unfreeze { by: name("x") });

    let long = world.leader_checkpoint(&world.leaves);
    let tail = &world.leaves[world.leaves.len() - 1..];
    folded = folded
        .advance(tail, &world.verify_leader_checkpoint(&long), NOON)
        .unwrap();

    let behind = folded
        .advance(&[], &world.verify_leader_checkpoint(&short), NOON)
        .unwrap_err();
    assert_matches!(behind, FollowError::Smaller { .. });
    assert_eq!(ForkEvidence::from_error(&behind), None);

    world.leaves.truncate(1);
    let certificate = bailiwick_types::CertificateId([9; 32]);
    world.log_leaf(LeafContent::Certificate { certificate });

    let never = world.leader_checkpoint(&world.leaves);
    assert_eq!(never.checkpoint().size, short.checkpoint().size);
    let fork = folded
        .advance(&[], &world.verify_leader_checkpoint(&never), NOON)
        .unwrap_err();
    assert!(ForkEvidence::from_error(&fork).is_some());
}

/// Returns the leaves with one more appended.
fn with_extra_leaf(leaves: &[OpenedLeaf], by: &str) -> Vec<OpenedLeaf> {
    let number = leaves.len() as u32;
    let content = LeafContent::Unfreeze { by: name(by) };
    let last = OpenedLeaf::new(NOON, content, &[3; 32], number);
    leaves.iter().cloned().chain([last]).collect()
}

/// Attack: the leader shows two approvers different histories of the same length, each consistent
/// by itself. Each cosigns its own, so neither can release, and the two checkpoints prove the fork.
/// No honest log extends their histories, so they read the log again from the start. It must match
/// the tree that both committees cosigned before the fork.
#[test]
fn two_members_shown_different_histories_release_nothing_and_come_back() {
    let mut world = World::new();
    world.approved_case();
    let signed = world.sync();
    let agreed = CommitteesCheckpoint::verify(&signed, &world.trust, &world.follower, NOON);
    let mut before = persist(world.follower.clone());
    before.agree(&agreed.unwrap());

    let before = before.follower().clone();
    let begin = before.size() as usize;
    let histories = ["one", "other"].map(|by| with_extra_leaf(&world.leaves, by));
    let mut notes = histories.each_ref().map(|log| world.leader_checkpoint(log));
    let members = [seat(Role::Workflow, 1), seat(Role::LegalReview, 1)];

    let followers = [0, 1].map(|index| {
        let vouched = world.verify_leader_checkpoint(&notes[index]);
        let follower = before.advance(&histories[index][begin..], &vouched, NOON);
        follower.unwrap()
    });
    for (index, member) in members.into_iter().enumerate() {
        let keys = &world.member(member).keys;
        let line = persist(followers[index].clone())
            .cosign(keys, NOON)
            .unwrap();
        notes[index].add_signature(line).unwrap();

        let refused =
            CosignedCheckpoint::verify(&notes[index], &world.trust, &followers[index], NOON);
        assert_matches!(refused, Err(CheckpointRefusal::TooFew { .. }));
    }

    let vouched = world.verify_leader_checkpoint(&notes[1]);
    let error = followers[0].advance(&[], &vouched, NOON).unwrap_err();
    let evidence = ForkEvidence::from_error(&error).unwrap();
    let folded = evidence.folded.unwrap();
    let folded_checkpoint = folded.checkpoint();
    let other = evidence.offered.checkpoint();
    assert!(folded_checkpoint.size == other.size && folded_checkpoint.root != other.root);

    world.leaves = with_extra_leaf(&with_extra_leaf(&world.leaves, "x"), "y");
    let honest = world.leader_checkpoint(&world.leaves);
    for follower in followers {
        let size = follower.size() as usize;
        let vouched = world.verify_leader_checkpoint(&honest);
        let error = follower.advance(&world.leaves[size..], &vouched, NOON);
        let mut evidence = ForkEvidence::from_error(&error.unwrap_err()).unwrap();

        // The two checkpoints have different sizes. Another vault's checkpoint at one of those
        // sizes proves the fork to third parties.
        evidence.add(honest.clone());
        assert!(evidence.others.is_empty());

        evidence.add(world.leader_checkpoint(&world.leaves[..size]));
        assert_eq!(evidence.others.len(), 1);
        assert_eq!(evidence.to_text().matches("== ").count(), 3);

        let keys = &world.member(members[0]).keys;
        let first = world.verify_leader_checkpoint(&world.leader_checkpoint(&world.leaves[..2]));
        assert!(!follower.is_catching_up());

        let own = follower.clone().with_member(keys.identity()).restarted();
        assert_eq!(own, follower.restarted().with_member(keys.identity()));

        let restarted = follower.restarted();
        assert!(restarted.is_catching_up());
        let restarted = restarted.advance(&world.leaves[..2], &first, NOON).unwrap();
        assert!(restarted.is_catching_up());

        // The partly read log may lack a recall that this approver has acted on, so it authorises
        // no release, even if it is cosigned.
        let early = world.leader_checkpoint(&world.leaves[..2]);
        let refused = CosignedCheckpoint::verify(&early, &world.trust, &restarted, NOON);
        assert_matches!(refused, Err(CheckpointRefusal::NotFolded { .. }));

        let early = persist(restarted.clone()).cosign(keys, NOON).unwrap_err();
        let folded = 2;
        let agreed = begin as u64;
        assert_eq!(early, CosignError::FoldedAnew { folded, agreed });

        let whole = restarted
            .advance(&world.leaves[2..], &vouched, NOON)
            .unwrap();
        assert!(!whole.is_catching_up());
        assert!(persist(whole).cosign(keys, NOON).is_ok());

        // A log that lacks the tree that both committees cosigned is a fork, whichever vault shows
        // it.
        let rewritten = with_extra_leaf(&with_extra_leaf(&world.leaves[..2], "thief"), "thief");
        let rewritten = [&rewritten[..], &world.leaves[4..]].concat();
        let vouched = world.verify_leader_checkpoint(&world.leader_checkpoint(&rewritten));
        let fork = restarted
            .advance(&rewritten[2..], &vouched, NOON)
            .unwrap_err();
        assert_matches!(fork, FollowError::Fork { .. });
    }
}
