//! Tests that a log signed by only one vault lets an approver log its intent to release, but not
//! compute shares. That needs a cosigned checkpoint which covers the intent and every leaf that it
//! relies on (docs/decisions/0018-one-checkpoint.md).

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_types::Role;
use bailiwick_types::limits::CHECKPOINT_AGE;

use super::world::{World, persist, seat};
use crate::checks::{
    CheckpointRefusal, CosignedCheckpoint, FoldedCheckpoint, ReleaseLogged, ReleaseLoggedRefusal,
};
use crate::refusal::ReleaseRefusal;
use crate::release::{ApprovableRelease, ReleaseOrder};

fn verify_logged_release(
    world: &World,
    approvable: &ApprovableRelease,
    checkpoint: &CosignedCheckpoint,
) -> Result<ReleaseLogged, ReleaseLoggedRefusal> {
    let follower = &world.follower;
    let trust = &world.trust;
    ReleaseLogged::verify(approvable, checkpoint, follower, trust, world.now)
}

/// Attack: the leader shows an approver both quorums and its own release leaf. The only cosigned
/// checkpoints that it can show are from before the approvals, or before that leaf.
#[test]
fn release_needs_a_cosigned_checkpoint_over_intent_and_quorum() {
    let mut world = World::new();
    let seat = seat(Role::Workflow, 1);
    let case = world.submit(&world.request(1));
    let before_the_quorum = world.checkpoint();
    world.approve_by_quorums(&case);

    let approvable = world.approvable(&case, seat).unwrap();
    let before_the_leaf = world.checkpoint();
    world.log_leaf(LeafContent::Release(*approvable.intent()));

    // The checkpoint has only the approver's own cosignature.
    let signed = world.checkpoint_cosigned_by(&[seat], world.now);
    let alone = CosignedCheckpoint::verify(&signed, &world.trust, &world.follower, world.now);
    assert_matches!(alone, Err(CheckpointRefusal::TooFew { .. }));

    let refused = verify_logged_release(&world, &approvable, &before_the_quorum).unwrap_err();
    assert_eq!(refused, ReleaseLoggedRefusal::Checkpoint);
    let refused = verify_logged_release(&world, &approvable, &before_the_leaf).unwrap_err();
    assert_matches!(refused, ReleaseLoggedRefusal::NotLogged { .. });

    // Control: one cosigned checkpoint over all leaves is enough.
    let whole = world.checkpoint();
    let logged = verify_logged_release(&world, &approvable, &whole).unwrap();
    let order = ReleaseOrder::new(approvable, logged).unwrap();
    let keys = &world.member(seat).keys;
    assert_eq!(order.execute(keys, &mut rand::rng()).unwrap().len(), 1);
}

/// Attack: an old cosigned checkpoint is kept, and used when the approvers would no longer cosign
/// that log.
#[test]
fn a_checkpoint_that_was_cosigned_long_ago_gives_nothing() {
    let mut world = World::new();
    let seat = seat(Role::Workflow, 1);
    let case = world.approved_case();
    let approvable = world.approvable(&case, seat).unwrap();
    world.log_leaf(LeafContent::Release(*approvable.intent()));
    let earlier_checkpoint = world.checkpoint();
    world.now = world.now.plus(CHECKPOINT_AGE);
    assert!(verify_logged_release(&world, &approvable, &earlier_checkpoint).is_ok());
    world.now = world.now.plus(Duration::from_secs(1));
    let refused = verify_logged_release(&world, &approvable, &earlier_checkpoint).unwrap_err();
    assert_eq!(refused, ReleaseLoggedRefusal::Checkpoint);
    let anew = world.checkpoint();
    assert!(verify_logged_release(&world, &approvable, &anew).is_ok());
}

/// Attack: a leader presents another log's checkpoint as the cosigned one. Refusals are final, so
/// this must only make the approver wait.
#[test]
fn a_checkpoint_that_does_not_count_is_no_refusal() {
    let mut world = World::new();
    let signed = world.sync();
    world.trust.origin.push('x');
    let refused =
        CosignedCheckpoint::verify(&signed, &world.trust, &world.follower, world.now).unwrap_err();
    assert_eq!(refused, CheckpointRefusal::OtherOrigin);
    assert!(ReleaseRefusal::from(refused).may_pass_later());
}

/// After a fork, an approver reads the log again from the start. Checks that it made under the
/// other history no longer count, even if both logs have the same intent and the new one is fully
/// cosigned.
#[test]
fn checks_do_not_outlive_the_history_that_they_were_made_under() {
    let mut world = World::new();
    let seat = seat(Role::Workflow, 1);
    let case = world.approved_case();
    let approvable = world.approvable(&case, seat).unwrap();
    let size = world.follower.size();

    // Replace the last leaf with one that has the same content but a different hash.
    world.leaves.last_mut().unwrap().private_salt.0[0] ^= 1;
    world.follower = world.follower.restarted();
    world.folded_checkpoint();
    world.log_leaf(LeafContent::Release(*approvable.intent()));

    let cosigned = world.checkpoint();
    let refused = verify_logged_release(&world, &approvable, &cosigned).unwrap_err();
    assert_eq!(refused, ReleaseLoggedRefusal::OtherHistory { size });

    let again = world.approvable(&case, seat).unwrap();
    assert_eq!(again.intent(), approvable.intent());
    assert!(verify_logged_release(&world, &again, &cosigned).is_ok());
}

/// While an approver reads the log again after a fork, it makes no checks until it reaches the tree
/// that both committees cosigned.
#[test]
fn nothing_is_checked_while_a_log_is_folded_anew() {
    let mut world = World::new();
    world.approved_case();
    let agreed = world.checkpoint();
    let mut persisted = persist(world.follower.clone());
    persisted.agree(&(&agreed).into());
    let anew = persist(persisted.follower().restarted());
    let refused = FoldedCheckpoint::from_persisted(&anew, &world.trust).unwrap_err();
    let size = agreed.size();
    let folded = 0;
    assert_eq!(refused, CheckpointRefusal::NotFolded { size, folded });
    let whole = FoldedCheckpoint::from_persisted(&persisted, &world.trust).unwrap();
    assert_eq!(whole.reference(), agreed.reference());
}
