//! Tests that a witness never cosigns a smaller tree, a fork, or another log's checkpoint.

use bailiwick_tlog::{
    Checkpoint, CheckpointError, NotAdded, SignedCheckpoint, WitnessState, root, sign_checkpoint,
};

use crate::support::{MapLog, ORIGIN, key, keys, leaves, submission};

fn witness_after_sizes(log: &MapLog, sizes: &[u64]) -> WitnessState {
    let mut state = WitnessState::unseen(ORIGIN);
    for size in sizes {
        let next = submission(log, state.size, *size);
        state = state.add(&keys(), &next).unwrap();
    }
    state
}

#[test]
fn witness_follows_a_growing_log() {
    let log = MapLog::from_leaves(&leaves(30));
    let state = witness_after_sizes(&log, &[0, 0, 1, 7, 8, 8, 21, 30]);
    assert_eq!((state.size, state.root), (30, root(&log, 30).unwrap()));
    assert_eq!(state.origin, ORIGIN);
}

/// Attack: the log is rolled back to an earlier state that was once valid.
#[test]
fn witness_refuses_smaller() {
    let log = MapLog::from_leaves(&leaves(30));
    let state = witness_after_sizes(&log, &[20]);
    for offered in 0..20 {
        let refusal = |old_size| state.add(&keys(), &submission(&log, old_size, offered));
        assert_eq!(refusal(20), Err(NotAdded::OldSize));
        assert_eq!(refusal(offered), Err(NotAdded::OtherSize { size: 20 }));
    }
}

/// Attack: the log shows different trees of the same size to different readers.
#[test]
fn witness_refuses_fork() {
    let log = MapLog::from_leaves(&leaves(20));
    let mut other = leaves(20);
    other[3] = [9; 32];
    let fork = submission(&MapLog::from_leaves(&other), 20, 20);
    let refusal = witness_after_sizes(&log, &[12, 20]).add(&keys(), &fork);
    assert_eq!(refusal, Err(NotAdded::Forked { size: 20 }));
}

/// Attack: a forked log also grows, so that the witness never sees two checkpoints of the same
/// size.
#[test]
fn witness_refuses_fork_behind_growth() {
    let log = MapLog::from_leaves(&leaves(20));
    let mut other = leaves(33);
    other[3] = [9; 32];
    let forked = submission(&MapLog::from_leaves(&other), 20, 33);
    let refusal = witness_after_sizes(&log, &[20]).add(&keys(), &forked);
    assert_eq!(refusal, Err(NotAdded::Proof));
}

/// Attack: the checkpoint of one log is passed off as another's.
#[test]
fn witness_refuses_other_origin() {
    let log = MapLog::from_leaves(&leaves(5));
    let other = Checkpoint::new("log.example/j2", 5, log.checkpoint(5).root).unwrap();
    let signature = sign_checkpoint(ORIGIN, &key(1), &other).unwrap();
    let mut sent = submission(&log, 5, 5);
    let state = witness_after_sizes(&log, &[5]);
    assert_eq!(state.add(&keys(), &sent).as_ref(), Ok(&state));
    sent.checkpoint = SignedCheckpoint::new(other, signature).unwrap();
    assert_eq!(state.add(&keys(), &sent), Err(NotAdded::Proof));
}

#[test]
fn witness_refuses_missing_or_superfluous_proof() {
    let log = MapLog::from_leaves(&leaves(20));
    let state = witness_after_sizes(&log, &[12]);
    for (size, proof) in [(20, Vec::new()), (12, vec![[0; 32]])] {
        let mut sent = submission(&log, 12, size);
        assert!(state.add(&keys(), &sent).is_ok());
        sent.proof = proof;
        assert_eq!(state.add(&keys(), &sent), Err(NotAdded::Proof));
    }
}

/// A checkpoint whose public fields were set to invalid values cannot be put into a note, so it
/// cannot be sent.
#[test]
fn a_size_beyond_the_limit_is_not_sent() {
    let mut checkpoint = MapLog::from_leaves(&leaves(5)).checkpoint(5);
    let signature = sign_checkpoint(ORIGIN, &key(1), &checkpoint).unwrap();
    checkpoint.size = u64::MAX;
    let refusal = SignedCheckpoint::new(checkpoint, signature);
    assert_eq!(refusal, Err(CheckpointError::Size));
}
