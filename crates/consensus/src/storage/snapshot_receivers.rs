//! Members that a snapshot is being sent to, or that have just loaded one: the log behind it stays until they have caught up.
//!
//! To send and load the snapshot of a large group takes longer than the log reaches back. Whoever had loaded one would lack
//! entries again, and get one snapshot after the other. More log than the group's store has bytes is not kept: then
//! a new snapshot is cheaper to send. Only the sender knows these members; `laggards` keeps the log on every replica.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use tokio::time::Instant;

use crate::locks::lock;
use crate::membership::member_id::MemberId;
use crate::storage::group_machine::GroupMachine;

/// A member that a snapshot is for.
#[derive(Clone, Copy)]
struct Receiver {
    /// The last entry that it has, or will have by the snapshot.
    last: u64,
    /// Since when it has loaded the snapshot; `None` while that is on its way.
    loaded: Option<Instant>,
    /// Once so many bytes of entries were applied, its log is kept no longer.
    kept_until_bytes: u64,
}

/// The members of a group that get snapshots from this node.
#[derive(Default)]
pub(crate) struct SnapshotReceivers(Mutex<BTreeMap<u64, Receiver>>);

impl SnapshotReceivers {
    fn receivers(&self) -> MutexGuard<'_, BTreeMap<u64, Receiver>> {
        lock(&self.0)
    }

    /// The entry up to which the log may go at most; `None` when nobody needs any of it. `applied` are the bytes of all
    /// applied entries. Who has the entry `recent` has caught up. `matched` says how far a member has come, and `None` of
    /// one that this node does not lead.
    pub(crate) fn purge_limit(
        &self,
        applied: u64,
        recent: u64,
        matched: impl Fn(u64) -> Option<u64>,
    ) -> Option<u64> {
        let mut receivers = self.receivers();
        receivers.retain(|member, receiver| {
            let matched = matched(*member);
            receiver.last = receiver.last.max(matched.unwrap_or(0));
            let lags = matched.is_some() && receiver.last < recent;
            (receiver.loaded.is_none() || lags) && applied < receiver.kept_until_bytes
        });
        receivers.values().map(|receiver| receiver.last).min()
    }

    /// Whether a snapshot is on its way, or was loaded within this time by somebody who has not caught up.
    pub(crate) fn are_awaited(&self, patience: Duration) -> bool {
        let is_awaited = |receiver: &Receiver| match receiver.loaded {
            None => true,
            Some(at) => at.elapsed() < patience,
        };
        self.receivers().values().any(is_awaited)
    }
}

/// A snapshot on its way to a member. Who does not get it needs no log for its sake.
pub(crate) struct SnapshotTransfer {
    machine: GroupMachine,
    member: u64,
}

impl SnapshotTransfer {
    /// Begins to send a member the snapshot that ends with an entry.
    pub(crate) fn begin(machine: &GroupMachine, member: MemberId, last: u64) -> Self {
        let receiver = Receiver {
            last,
            loaded: None,
            kept_until_bytes: machine
                .applied_bytes()
                .saturating_add(machine.store_bytes()),
        };
        let receivers = machine.snapshot_receivers();
        receivers.receivers().insert(member.0, receiver);
        Self {
            machine: machine.clone(),
            member: member.0,
        }
    }

    /// The member has loaded it, and goes on with the log.
    pub(crate) fn loaded(self) {
        let mut receivers = self.machine.snapshot_receivers().receivers();
        if let Some(receiver) = receivers.get_mut(&self.member) {
            receiver.loaded = Some(Instant::now());
        }
    }
}

impl Drop for SnapshotTransfer {
    fn drop(&mut self) {
        let mut receivers = self.machine.snapshot_receivers().receivers();
        let known = receivers.get(&self.member);
        if known.is_some_and(|receiver| receiver.loaded.is_none()) {
            receivers.remove(&self.member);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Member 4 gets a snapshot that ends with entry 100.
    fn receivers(is_loaded: bool) -> SnapshotReceivers {
        let receivers = SnapshotReceivers::default();
        let receiver = Receiver {
            last: 100,
            loaded: is_loaded.then(Instant::now),
            kept_until_bytes: 5000,
        };
        receivers.receivers().insert(4, receiver);
        receivers
    }

    #[test]
    fn the_log_waits_for_a_snapshot_on_its_way() {
        let receivers = receivers(false);
        assert_eq!(receivers.purge_limit(4999, 900, |_| Some(0)), Some(100));
        assert!(receivers.are_awaited(Duration::ZERO));
        // More log than the snapshot is long.
        assert_eq!(receivers.purge_limit(5000, 900, |_| Some(0)), None);
        assert!(!receivers.are_awaited(Duration::MAX));
    }

    #[test]
    fn the_log_goes_as_its_receiver_catches_up() {
        let receivers = receivers(true);
        // The leader has not heard of it yet.
        assert_eq!(receivers.purge_limit(0, 900, |_| Some(0)), Some(100));
        assert_eq!(receivers.purge_limit(0, 900, |_| Some(899)), Some(899));
        assert!(receivers.are_awaited(Duration::MAX) && !receivers.are_awaited(Duration::ZERO));
        assert_eq!(receivers.purge_limit(0, 900, |_| Some(900)), None);
        // It is a member no more, or another node leads.
        let receivers = self::receivers(true);
        assert_eq!(receivers.purge_limit(0, 900, |_| None), None);
    }
}
