//! Tests how an approver follows and cosigns the audit log, including attacks with forks and stale
//! checkpoints.

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_types::limits::CHECKPOINT_AGE;
use bailiwick_types::{RequestId, Role, Timestamp};

use super::world::{NOON, ORIGIN, World, name, persist, seat};
use crate::checks::{CheckpointRefusal, CommitteesCheckpoint, CosignedCheckpoint, RequestRefusal};
use crate::follower::{ADVANCE_LEAVES, FollowError, LogFollower, PersistedFollower};
use crate::refusal::ReleaseRefusal;

fn all_seats(world: &World) -> Vec<crate::Seat> {
    world.members.iter().map(|member| member.seat).collect()
}

/// Attack: an approver is shown an old checkpoint from before a recall. It is refused because its
/// cosignatures are more than ten minutes old.
#[test]
fn stale_checkpoint_refused() {
    let mut world = World::new();
    world.approved_case();
    let signed = world.sync();
    let verify = |world: &World, now: Timestamp| {
        CosignedCheckpoint::verify(&signed, &world.trust, &world.follower, now).map(|_| ())
    };
    assert_eq!(verify(&world, NOON.plus(CHECKPOINT_AGE)), Ok(()));

    let late = NOON.plus(CHECKPOINT_AGE + Duration::from_secs(1));
    let expected = CheckpointRefusal::TooFew {
        role: Role::Workflow,
        counted: 0,
        needed: 2,
    };
    assert_eq!(verify(&world, late), Err(expected.clone()));

    // A cosignature dated in the future does not count either.
    assert_eq!(
        verify(&world, NOON.minus(Duration::from_secs(11))),
        Err(expected)
    );
}

/// A checkpoint needs cosignatures from a quorum, and more than half, of each committee. The
/// vault's own signature does not count.
#[test]
fn too_few_cosignatures_refused() {
    let mut world = World::new();
    world.approved_case();
    let seats = [
        seat(Role::Workflow, 1),
        seat(Role::Workflow, 2),
        seat(Role::Workflow, 3),
        seat(Role::LegalReview, 1),
    ];
    let signed = world.checkpoint_cosigned_by(&seats, NOON);
    let refusal = CosignedCheckpoint::verify(&signed, &world.trust, &world.follower, NOON);

    let expected = CheckpointRefusal::TooFew {
        role: Role::LegalReview,
        counted: 1,
        needed: 2,
    };
    assert_eq!(refusal.unwrap_err(), expected);
}

/// Returns the seats whose cosignatures of a checkpoint are cached as verified.
fn seats_with_cached_cosignature(world: &World, signed: &SignedCheckpoint) -> Vec<crate::Seat> {
    let lines = &world.trust.verified_cosignatures;
    world
        .trust
        .cosigners()
        .iter()
        .filter(|cosigner| lines.is_cached(&cosigner.verifier, signed))
        .map(|cosigner| cosigner.seat)
        .collect()
}

/// An approver estimates whether a log is being cosigned from the signers named on its last
/// checkpoint. It notices missing or old cosignatures without verifying any, and uses the result
/// only to decide whether to wait.
#[test]
fn a_log_that_nobody_cosigns_is_noticed_without_verifying() {
    let mut world = World::new();
    world.approved_case();
    let seats = all_seats(&world);
    let few = world.checkpoint_cosigned_by(&seats[..4], NOON);
    let enough = world.checkpoint_cosigned_by(&seats[1..5], NOON);
    let is_claimed = |signed: &SignedCheckpoint, follower: &LogFollower, now: Timestamp| {
        CosignedCheckpoint::is_claimed(signed, &world.trust, follower, now)
    };
    let late = NOON.plus(CHECKPOINT_AGE + Duration::from_secs(1));
    assert!(is_claimed(&enough, &world.follower, NOON));
    assert!(!is_claimed(&few, &world.follower, NOON));
    assert!(!is_claimed(&enough, &world.follower, late));
    assert!(!is_claimed(&enough, &LogFollower::new(ORIGIN), NOON));
    assert!(seats_with_cached_cosignature(&world, &enough).is_empty());
}

/// A clock is blamed only if the dates alone keep a checkpoint from counting.
#[test]
fn a_wrong_clock_is_told_from_missing_cosignatures() {
    let mut world = World::new();
    world.approved_case();
    let seats = all_seats(&world);
    let mut is_misdated = |seats: &[crate::Seat], now| {
        let signed = world.checkpoint_cosigned_by(seats, NOON);
        CommitteesCheckpoint::is_misdated(&signed, &world.trust, now)
    };
    let late = NOON.plus(CHECKPOINT_AGE + Duration::from_secs(1));
    assert!(!is_misdated(&seats, NOON.plus(CHECKPOINT_AGE)));
    assert!(is_misdated(&seats, late));
    assert!(is_misdated(&seats, NOON.minus(Duration::from_secs(11))));
    assert!(!is_misdated(&seats[..4], NOON));
    assert!(!is_misdated(&seats[1..5], NOON));
    assert!(!is_misdated(&seats[2..4], late));

    // Each committee is measured against the number that the trust file asks of it.
    let section = "cosignatures = { legal-review = 3 }\nbudget";
    let file = crate::TrustFile::parse(&world.trust_text.replacen("budget", section, 1)).unwrap();
    let asking = file.jurisdiction(world.trust.jurisdiction()).unwrap();
    for (seats, expected) in [
        (&seats[..2], true),
        (&seats[4..], false),
        (&seats[3..], true),
    ] {
        let signed = world.checkpoint_cosigned_by(seats, NOON);
        let is_misdated = CommitteesCheckpoint::is_misdated(&signed, asking, late);
        assert_eq!(is_misdated, expected, "{seats:?}");
    }
}

#[test]
fn a_checkpoint_is_as_old_as_its_oldest_counted_cosignature() {
    let mut world = World::new();
    let seats = all_seats(&world);
    let mut signed = world.checkpoint_cosigned_by(&seats[1..4], NOON);
    let earlier = NOON.minus(Duration::from_mins(1));
    let keys = &world.member(seats[4]).keys;
    let line = persist(world.follower.clone()).cosign(keys, earlier);
    signed.add_signature(line.unwrap()).unwrap();

    let verified = CosignedCheckpoint::verify(&signed, &world.trust, &world.follower, NOON);
    assert_eq!(verified.unwrap().cosigned_at(), earlier);
}

/// An approver verifies only as many cosignatures as it needs. Its own cosignature is cached when
/// it is made, but only for that approver and that tree.
#[test]
fn no_cosignature_is_verified_that_is_known_or_not_needed() {
    let mut world = World::new();
    world.approved_case();
    let own_seat = seat(Role::Workflow, 3);
    let other = seat(Role::Workflow, 2);
    let before = persist(world.follower.clone());
    let mut signed = world.checkpoint_cosigned_by(&[], NOON);
    let log = persist(world.follower.clone());
    let cosign = |log: &PersistedFollower, member_seat| {
        let keys = &world.member(member_seat).keys;
        let line = world.trust.cosign(log, keys, NOON).unwrap();
        assert_eq!(line, log.cosign(keys, NOON).unwrap());
        line
    };

    let verify = |signed: &SignedCheckpoint| {
        CosignedCheckpoint::verify(signed, &world.trust, &world.follower, NOON).map(|_| ())
    };
    let cached_seats = |signed: &SignedCheckpoint| seats_with_cached_cosignature(&world, signed);
    signed.add_signature(cosign(&log, own_seat)).unwrap();
    assert_eq!(cached_seats(&signed), [own_seat]);

    // This cosignature was made for another tree, so it is not cached for this one.
    signed.add_signature(cosign(&before, other)).unwrap();
    assert_eq!(cached_seats(&signed), [own_seat]);

    let others = [
        seat(Role::Workflow, 1),
        seat(Role::LegalReview, 1),
        seat(Role::LegalReview, 2),
        seat(Role::LegalReview, 3),
    ];
    for (count, member_seat) in others.into_iter().enumerate() {
        assert_eq!(verify(&signed).is_ok(), count > 2, "{count} others");
        let line = log.cosign(&world.member(member_seat).keys, NOON).unwrap();
        signed.add_signature(line).unwrap();
    }

    assert_eq!(verify(&signed), Ok(()));
    let needed = [others[0], own_seat, others[1], others[2]];
    assert_eq!(cached_seats(&signed), needed);
}

/// Attack: two approvers are shown different logs with the same origin. The approver that read the
/// first log computes a different root, keeps both checkpoints as evidence, and does not cosign.
#[test]
fn forked_log_refused() {
    let mut world = World::new();
    let case = world.approved_case();
    world.sync();

    let honest = world.follower.clone();

    // The fork has the same length, but lacks one of the approvals.
    let mut forked = world.leaves.clone();
    let last = forked.len() - 1;
    forked[last] = OpenedLeaf::new(
        NOON,
        LeafContent::Recall {
            request: case.request.id(),
            reason: String::new(),
            by: name("thief"),
        },
        &[3; 32],
        last as u32,
    );

    let fork = world.leader_checkpoint(&forked);
    let Err(FollowError::Fork {
        offered,
        remembered,
    }) = honest.advance(&[], &world.verify_leader_checkpoint(&fork), world.now)
    else {
        panic!("a fork was followed");
    };
    assert_eq!(*offered, fork);
    assert_eq!(remembered.as_deref(), honest.last_checkpoint());

    // The fork does not authorise a release either, although all approvers have cosigned it.
    let mut fooled = LogFollower::new(ORIGIN)
        .advance(&forked, &world.verify_leader_checkpoint(&fork), world.now)
        .unwrap();

    let mut signed = fork.clone();
    for member in &world.members {
        let cosignature = persist(fooled.clone()).cosign(&member.keys, NOON).unwrap();
        signed.add_signature(cosignature).unwrap();
    }

    let refusal = CosignedCheckpoint::verify(&signed, &world.trust, &honest, NOON).unwrap_err();
    assert_matches!(refusal, CheckpointRefusal::Fork { .. });

    // A longer fork is still detected, because its root does not follow from the honest tree.
    forked.push(OpenedLeaf::new(
        NOON,
        LeafContent::Unfreeze { by: name("x") },
        &[3; 32],
        99,
    ));

    let longer = world.leader_checkpoint(&forked);
    fooled = fooled
        .advance(
            &forked[last + 1..],
            &world.verify_leader_checkpoint(&longer),
            world.now,
        )
        .unwrap();
    assert_eq!(fooled.size(), honest.size() + 1);
    assert_matches!(
        honest.advance(
            &forked[last + 1..],
            &world.verify_leader_checkpoint(&longer),
            world.now
        ),
        Err(FollowError::Fork { .. })
    );
}

/// Attack: a checkpoint from before the request was logged is used to release it.
#[test]
fn checkpoint_older_than_the_request_refused() {
    let mut world = World::new();
    let before = world.checkpoint();
    let case = world.approved_case();
    world.sync();

    let refusal = world.logged_request(&before, &case.request).unwrap_err();
    let size = before.size();
    assert_eq!(
        refusal,
        ReleaseRefusal::Request(RequestRefusal::NotIncluded { size })
    );

    // A checkpoint between the request and its approvals does not cover a quorum.
    let mut world = World::new();
    let case = world.submit(&world.request(1));
    let between = world.checkpoint();
    world.approve_by_quorums(&case);
    world.sync();
    assert_matches!(
        world.verify_quorum(&between, &case),
        Err(ReleaseRefusal::Quorum(_))
    );
}

/// Each kind of mismatch between the leaves and the checkpoint has its own error.
#[test]
fn leaves_must_be_exactly_what_the_checkpoint_adds() {
    let mut world = World::new();
    world.approved_case();
    let signed = world.leader_checkpoint(&world.leaves);
    let count = world.leaves.len() as u64;
    let new = LogFollower::new(ORIGIN);
    let short = new.advance(
        &world.leaves[1..],
        &world.verify_leader_checkpoint(&signed),
        world.now,
    );

    let expected = FollowError::Leaves {
        leaves: count - 1,
        needed: count,
    };
    assert_eq!(short, Err(expected));

    let mut swapped = world.leaves.clone();
    swapped.swap(2, 3);
    assert_matches!(
        new.advance(
            &swapped,
            &world.verify_leader_checkpoint(&signed),
            world.now
        ),
        Err(FollowError::Fork { .. })
    );

    let folded = new
        .advance(
            &world.leaves,
            &world.verify_leader_checkpoint(&signed),
            world.now,
        )
        .unwrap();

    let smaller = world.leader_checkpoint(&world.leaves[..3]);
    assert_eq!(
        folded.advance(&[], &world.verify_leader_checkpoint(&smaller), world.now),
        Err(FollowError::Smaller {
            folded: count,
            offered: 3
        })
    );

    let other = LogFollower::new("bailiwick.example/DE");
    assert_matches!(
        other.advance(
            &world.leaves,
            &world.verify_leader_checkpoint(&signed),
            world.now
        ),
        Err(FollowError::OtherOrigin { .. })
    );

    let unnamed = world.leader_checkpoint(&world.leaves[1..]);
    assert_eq!(
        new.advance(
            &world.leaves[1..],
            &world.verify_leader_checkpoint(&unnamed),
            world.now
        ),
        Err(FollowError::Genesis { index: 0 })
    );

    let many = vec![world.leaves[0].clone(); ADVANCE_LEAVES + 1];
    assert_eq!(
        new.advance(&many, &world.verify_leader_checkpoint(&signed), world.now),
        Err(FollowError::TooMany(ADVANCE_LEAVES + 1))
    );

    // Applying the same checkpoint again changes nothing.
    assert_eq!(
        folded.advance(&[], &world.verify_leader_checkpoint(&signed), world.now),
        Ok(folded.clone())
    );
}

/// Attack: a leaf is backdated, so that an expired request looks open.
#[test]
fn log_time_does_not_run_back() {
    let mut world = World::new();
    world.log_leaf(LeafContent::Unfreeze { by: name("x") });
    world.now = NOON.minus(Duration::from_secs(1));
    world.log_leaf(LeafContent::Unfreeze { by: name("x") });
    let signed = world.leader_checkpoint(&world.leaves);
    let index = world.leaves.len() as u64 - 1;
    assert_eq!(
        LogFollower::new(ORIGIN).advance(
            &world.leaves,
            &world.verify_leader_checkpoint(&signed),
            world.now
        ),
        Err(FollowError::TimeRunsBack { index })
    );
}

/// Processing a log leaf by leaf gives the same state as processing it all at once, at every size.
#[test]
fn every_split_folds_to_the_same_state() {
    let mut world = World::new();
    world.approved_case();
    for number in 0..20 {
        world.now = world.now.plus(Duration::from_secs(number));
        world.log_leaf(LeafContent::Unfreeze { by: name("x") });
    }

    let mut stepwise = LogFollower::new(ORIGIN);
    for size in 1..=world.leaves.len() {
        let signed = world.leader_checkpoint(&world.leaves[..size]);
        stepwise = stepwise
            .advance(
                &world.leaves[size - 1..size],
                &world.verify_leader_checkpoint(&signed),
                world.now,
            )
            .unwrap();

        let at_once = LogFollower::new(ORIGIN)
            .advance(
                &world.leaves[..size],
                &world.verify_leader_checkpoint(&signed),
                world.now,
            )
            .unwrap();
        assert_eq!(stepwise.root(), at_once.root());
        assert_eq!(stepwise.facts(), at_once.facts());
        assert_eq!(
            stepwise.root_at(size as u64),
            Some(signed.checkpoint().root)
        );
    }

    assert_eq!(
        stepwise.root_at(3),
        Some(
            world
                .leader_checkpoint(&world.leaves[..3])
                .checkpoint()
                .root
        )
    );
}

/// Advancing the follower copies only the requests that the new leaves mention, and a few ids.
/// Releases wait for this step, so its cost must not grow with the log. Replaying the step from
/// disk gives the same state.
#[test]
fn follower_step_copies_little_and_can_be_replayed() {
    let mut world = World::new();
    let cases = [1, 2].map(|salt| world.submit(&world.request(salt)));
    for number in 0..=u8::MAX {
        let request = RequestId([number; 32]);
        world.log_leaf(LeafContent::Request { request });
    }

    world.sync();
    let before = world.follower.clone();
    let [untouched, recalled] = cases.map(|case| case.request.id());
    world.log_leaf(LeafContent::Recall {
        request: recalled,
        reason: String::new(),
        by: name("clerk"),
    });

    world.sync();
    let after = &world.follower;
    let is_shared = |request| {
        let histories = [&before, after].map(|state| state.facts().request(request).unwrap());
        std::ptr::eq(histories[0], histories[1])
    };
    assert!(is_shared(untouched) && !is_shared(recalled));

    let copied = {
        let [old, new] = [&before, after].map(|state| state.facts().requests());
        old.zip(new)
            .filter(|((old, _), (new, _))| !std::ptr::eq(*old, *new))
            .count()
    };
    assert!(copied < 20, "{copied} of 258");

    let fresh = &world.leaves[before.size() as usize..];
    let checkpoint = after.last_checkpoint().unwrap();
    assert_eq!(
        before.clone().replay(fresh, checkpoint, world.now).as_ref(),
        Ok(after)
    );
    assert_matches!(
        before.replay(&[], checkpoint, world.now),
        Err(FollowError::Leaves { .. })
    );
}

/// A state must be persisted before it is cosigned. A failed write yields no value that can cosign,
/// and a state that is read back continues normally.
#[test]
fn only_a_persisted_state_cosigns() {
    let mut world = World::new();
    world.approved_case();
    world.sync();

    let failed = world.follower.clone().persist_with(|_| Err("disk full"));
    assert_eq!(failed, Err("disk full"));
    let mut disk = Vec::new();
    let persisted = world
        .follower
        .clone()
        .persist_with(|state| {
            disk = bailiwick_types::codec::encode(state)?;
            Ok::<(), bailiwick_types::codec::CodecError>(())
        })
        .unwrap();

    let read = PersistedFollower::load(|| bailiwick_types::codec::decode::<LogFollower>(&disk));
    assert_eq!(read.unwrap(), persisted);
    world.log_leaf(LeafContent::Unfreeze { by: name("x") });

    let signed = world.leader_checkpoint(&world.leaves);
    let tail = &world.leaves[world.leaves.len() - 1..];
    assert!(
        persisted
            .follower()
            .advance(tail, &world.verify_leader_checkpoint(&signed), world.now)
            .is_ok()
    );
}

/// A checkpoint is refused if the follower has not reached it, or if it belongs to another log.
#[test]
fn unfolded_or_foreign_checkpoint_refused() {
    let mut world = World::new();
    let behind = world.follower.clone();
    world.approved_case();
    let seats = all_seats(&world);
    let signed = world.checkpoint_cosigned_by(&seats, NOON);
    assert_matches!(
        CosignedCheckpoint::verify(&signed, &world.trust, &behind, NOON),
        Err(CheckpointRefusal::NotFolded { folded: 0, .. })
    );
    world.trust.origin = "bailiwick.example/DE".to_owned();
    assert_matches!(
        CosignedCheckpoint::verify(&signed, &world.trust, &world.follower, NOON),
        Err(CheckpointRefusal::OtherOrigin)
    );
}

/// An approver that requires outside witnesses releases nothing until they have recently cosigned
/// the checkpoint, regardless of other cosignatures. It waits, and does not refuse.
#[test]
fn a_demanded_witness_is_waited_for() {
    let mut world = World::new();
    world.approved_case();
    let keys = [1, 2, 3].map(|seed| bailiwick_envelope::SigningKey::from_bytes(&[seed; 32]));
    let names = ["first.example", "second.example", "third.example"];
    let vkeys = names
        .iter()
        .zip(&keys)
        .map(|(name, key)| {
            let verifier =
                bailiwick_tlog::NoteVerifier::cosigner(name, key.verifying_key()).unwrap();
            format!("\"{verifier}\"")
        })
        .collect::<Vec<_>>()
        .join(", ");

    let group = |needed: usize, keys: &str| {
        let section = format!("witnesses = {{ needed = {needed}, keys = [{keys}] }}\nbudget");
        let text = world.trust_text.replacen("budget", &section, 1);
        crate::TrustFile::parse(&text)
    };
    for (needed, keys) in [(0, vkeys.as_str()), (4, &vkeys), (1, "")] {
        assert!(group(needed, keys).is_err(), "{needed}");
    }

    let demanding = group(2, &vkeys)
        .unwrap()
        .jurisdiction(world.trust.jurisdiction())
        .unwrap()
        .clone();

    let seats = all_seats(&world);
    let mut signed = world.checkpoint_cosigned_by(&seats, NOON);
    let checkpoint = signed.checkpoint().clone();
    for (counted, (name, key)) in names.iter().zip(&keys).enumerate() {
        let verified = CosignedCheckpoint::verify(&signed, &demanding, &world.follower, NOON);
        let is_claimed = CosignedCheckpoint::is_claimed(&signed, &demanding, &world.follower, NOON);
        assert_eq!(is_claimed, verified.is_ok());

        let few = CheckpointRefusal::TooFewWitnesses { counted, needed: 2 };
        match counted {
            0 | 1 => {
                assert_eq!(verified.unwrap_err(), few);
                assert!(ReleaseRefusal::from(few).may_pass_later());
            }
            _ => assert!(verified.is_ok()),
        }

        let line = bailiwick_tlog::cosign(name, key, &checkpoint, NOON.seconds()).unwrap();
        signed.add_signature(line).unwrap();
    }
}

/// Attack: with one dishonest approver in each committee, a leader gets two histories cosigned by
/// two of three. An approver that requires all three cosignatures releases on neither, but can
/// still activate its keys.
#[test]
fn more_cosignatures_are_waited_for_where_the_trust_file_asks() {
    let mut world = World::new();
    world.approved_case();
    let asking = |section: &str| {
        let text = format!("cosignatures = {{ {section} }}\nbudget");
        crate::TrustFile::parse(&world.trust_text.replacen("budget", &text, 1))
    };
    assert!(asking("workflow = 4").is_err());
    assert!(asking("panel = 2").is_err());

    let asking = asking("legal-review = 3").unwrap();
    let asking = asking.jurisdiction(world.trust.jurisdiction()).unwrap();
    let two = all_seats(&world)[..5].to_vec();
    let last = seat(Role::LegalReview, 3);
    let mut signed = world.checkpoint_cosigned_by(&two, NOON);
    let refused = CosignedCheckpoint::verify(&signed, asking, &world.follower, NOON);

    let is_claimed = |signed: &SignedCheckpoint| {
        CosignedCheckpoint::is_claimed(signed, asking, &world.follower, NOON)
    };
    assert!(!is_claimed(&signed));

    let few = CheckpointRefusal::TooFew {
        role: Role::LegalReview,
        counted: 2,
        needed: 3,
    };
    assert_eq!(refused.unwrap_err(), few);
    assert!(ReleaseRefusal::from(few).may_pass_later());
    assert!(CommitteesCheckpoint::verify(&signed, asking, &world.follower, NOON).is_ok());
    assert!(CosignedCheckpoint::verify(&signed, &world.trust, &world.follower, NOON).is_ok());

    let follower = persist(world.follower.clone());
    let keys = &world.member(last).keys;
    signed
        .add_signature(follower.cosign(keys, NOON).unwrap())
        .unwrap();
    assert!(is_claimed(&signed));
    assert!(CosignedCheckpoint::verify(&signed, asking, &world.follower, NOON).is_ok());
}
