//! Tracks the members that are receiving a snapshot or have just loaded one, so that the log
//! entries after the snapshot are kept until they catch up.
//!
//! Sending and loading a large group's snapshot takes longer than the log normally reaches back.
//! Without this, a member would lack entries again after loading, and would need one snapshot after
//! another. The log is not kept beyond the size of the group's store, since a new snapshot is then
//! cheaper to send. Only the sender knows these members. `laggards` keeps the log on the other
//! replicas.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_locks::lock;
use tokio::time::Instant;

use crate::membership::member_id::MemberId;
use crate::storage::group_machine::GroupMachine;

/// The time after which a transfer of files starts again from the store's current state. It is well
/// below [`crate::RaftTimings::keep_for_absent`], so that erasing the log up to an earlier entry
/// does not disturb the member.
const TIME_LIMIT: Duration = Duration::from_mins(2);

/// A member that is receiving a snapshot, or is catching up after one.
#[derive(Clone, Copy)]
struct Receiver {
    /// The index of the last entry that the member has, or will have once it loads the snapshot.
    last: u64,
    /// When the member finished loading the snapshot, or `None` during the transfer.
    loaded: Option<Instant>,
    /// The value of this node's applied-bytes counter at which it stops keeping the log for the
    /// member.
    kept_until_bytes: u64,
}

/// The progress of a member whose last transfer of files ran out of time.
#[derive(Clone, Copy)]
struct Progress {
    /// The number of bytes that the member lacked at the start of that transfer.
    missing_bytes: u64,
    /// The time that its next transfer gets.
    time_limit: Duration,
}

impl Progress {
    /// Returns the progress after another transfer has run out of time. If the store changes as
    /// fast as it is sent, the time limit doubles, so that the member gets its replica in the end.
    fn after(earlier: Option<Self>, missing_bytes: u64) -> Self {
        let time_limit = match earlier {
            None => TIME_LIMIT,
            Some(earlier) if missing_bytes < earlier.missing_bytes => earlier.time_limit,
            Some(earlier) => earlier.time_limit.saturating_mul(2),
        };
        Self {
            missing_bytes,
            time_limit,
        }
    }
}

/// The members of a group that get snapshots from this node.
#[derive(Default)]
pub(crate) struct SnapshotReceivers {
    receivers: Mutex<BTreeMap<u64, Receiver>>,
    /// The members for which a [`SnapshotTransfer`] exists.
    sending: Mutex<BTreeSet<u64>>,
    progress: Mutex<BTreeMap<u64, Progress>>,
}

impl SnapshotReceivers {
    fn receivers(&self) -> MutexGuard<'_, BTreeMap<u64, Receiver>> {
        lock(&self.receivers)
    }

    /// Returns the last index that may be purged, or `None` if no snapshot receiver needs the log.
    ///
    /// `applied` is the total size in bytes of the applied entries. A member that has entry
    /// `recent` counts as caught up. `matched` returns a member's last acknowledged index, or
    /// `None` if this node is not its leader.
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

    /// Returns whether a member needs entry `index` from the log, after a snapshot that is being
    /// sent or was loaded within `patience`.
    pub(crate) fn need(&self, index: u64, patience: Duration) -> bool {
        let is_awaited = |receiver: &Receiver| {
            receiver.last < index && receiver.loaded.is_none_or(|at| at.elapsed() < patience)
        };
        self.receivers().values().any(is_awaited)
    }
}

/// A guard for a snapshot transfer in progress. If it is dropped before the member has loaded the
/// snapshot, the log is no longer kept for that member.
pub(crate) struct SnapshotTransfer {
    machine: GroupMachine,
    member: u64,
}

impl SnapshotTransfer {
    /// Records that a snapshot ending at index `last` is being sent to `member`. Returns `None` if
    /// another one is, because the member takes only one at a time.
    pub(crate) fn begin(machine: &GroupMachine, member: MemberId, last: u64) -> Option<Self> {
        let receivers = machine.snapshot_receivers();
        if !lock(&receivers.sending).insert(member.0) {
            return None;
        }

        let receiver = Receiver {
            last,
            loaded: None,
            kept_until_bytes: machine
                .applied_bytes()
                .saturating_add(machine.store_bytes()),
        };
        receivers.receivers().insert(member.0, receiver);

        Some(Self {
            machine: machine.clone(),
            member: member.0,
        })
    }

    /// Returns how long this transfer may go on sending files.
    pub(crate) fn time_limit(&self) -> Duration {
        lock(&self.machine.snapshot_receivers().progress)
            .get(&self.member)
            .map_or(TIME_LIMIT, |progress| progress.time_limit)
    }

    /// Records that the time was too short for the `missing_bytes` that the member asked for.
    pub(crate) fn ran_out_of_time(&self, missing_bytes: u64) {
        let mut progress = lock(&self.machine.snapshot_receivers().progress);
        let earlier = progress.get(&self.member).copied();
        progress.insert(self.member, Progress::after(earlier, missing_bytes));
    }

    /// Records that the member has loaded the snapshot, and now needs the log entries after it.
    pub(crate) fn loaded(self) {
        lock(&self.machine.snapshot_receivers().progress).remove(&self.member);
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
        lock(&self.machine.snapshot_receivers().sending).remove(&self.member);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a state in which member 4 is receiving a snapshot up to entry 100, or has loaded it.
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
        assert!(receivers.need(101, Duration::ZERO) && !receivers.need(100, Duration::MAX));
        // The log kept for the member is now as large as the snapshot, so it is given up.
        assert_eq!(receivers.purge_limit(5000, 900, |_| Some(0)), None);
        assert!(!receivers.need(101, Duration::MAX));
    }

    #[test]
    fn a_transfer_gets_more_time_only_if_it_makes_no_progress() {
        let first = Progress::after(None, 900);
        let second = Progress::after(Some(first), 500);
        assert_eq!(second.time_limit, TIME_LIMIT);
        assert_eq!(
            Progress::after(Some(second), 500).time_limit,
            2 * TIME_LIMIT
        );
    }

    #[test]
    fn the_log_goes_as_its_receiver_catches_up() {
        let receivers = receivers(true);
        // The leader has had no acknowledgement from the member yet.
        assert_eq!(receivers.purge_limit(0, 900, |_| Some(0)), Some(100));
        assert_eq!(receivers.purge_limit(0, 900, |_| Some(899)), Some(899));
        assert!(receivers.need(900, Duration::MAX) && !receivers.need(900, Duration::ZERO));
        assert_eq!(receivers.purge_limit(0, 900, |_| Some(900)), None);
        // The receiver is no longer a member, or another node leads.
        let receivers = self::receivers(true);
        assert_eq!(receivers.purge_limit(0, 900, |_| None), None);
    }
}
