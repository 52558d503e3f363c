//! Says what is wrong with a replica, in words for an operator.

use std::sync::atomic::Ordering;
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_types::{GroupId, Timestamp};
use openraft::async_runtime::WatchReceiver;

use crate::consistency::replica_checks::EntryHandling;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::repair::tables::MendError;

/// How long a replica may make no progress, or wait for its disk, before that is a fault.
pub(super) const STALL: Duration = Duration::from_secs(30);

impl Host {
    /// Says why the group cannot count on this node's replica: it is damaged, has stopped, is
    /// stuck, or waits for its disk. Returns `None` if there is no such fault, or no such replica.
    pub fn replica_fault(&self, id: GroupId) -> Option<String> {
        let group = self.find_group(id)?;
        if let Some(damage) = group.machine.store().damage() {
            let repair = self.describe_repair(&group);
            return Some(format!(
                "this replica does not serve, and {repair}: {damage}"
            ));
        }

        if let Err(error) = &group.raft.metrics().borrow_watched().running_state {
            return Some(format!("this replica has stopped: {error}"));
        }

        let seconds = STALL.as_secs();
        if self.wal().waiting_time().is_some_and(|time| time >= STALL) {
            return Some(format!(
                "this replica has waited more than {seconds} s for its disk"
            ));
        }
        if self.has_damaged_log() && !group.is_listed() {
            let text = "the write-ahead log was damaged, and this replica has not rejoined yet";
            return Some(text.to_owned());
        }
        if group.keeps_lost_entries() {
            let text =
                "this replica has committed entries that its group has lost, and does not serve";
            return Some(text.to_owned());
        }

        if let Some(fault) = group.inquiry.fault() {
            return Some(fault);
        }
        if group.repair.is_stuck() {
            return Some(format!(
                "this replica is behind, and has applied nothing for {seconds} s"
            ));
        }

        let failure = group.machine.background_failure()?;
        Some(format!("this replica cannot merge its files: {failure}"))
    }

    fn describe_repair(&self, group: &HostedGroup) -> String {
        if group.machine.checks().entries() != EntryHandling::Applied {
            return "is being rebuilt".to_owned();
        }
        let obstacle = lock(&group.repair.obstacle).clone();
        match obstacle {
            None => return "is being repaired".to_owned(),
            Some(MendError::NeedsCopy) => {}
            Some(obstacle) => return obstacle.to_string(),
        }
        match self.acting_leader(group) {
            Some(leader) if leader != self.node() => {
                "will be rebuilt once a second voter confirms the leader's copy".to_owned()
            }
            _ => "no sound replica leads the group".to_owned(),
        }
    }

    /// Returns whether this node's replica of the group has damaged files.
    pub fn is_damaged(&self, id: GroupId) -> bool {
        self.find_group(id)
            .is_some_and(|group| group.machine.is_damaged())
    }

    /// Returns whether this node's write-ahead log was damaged, and the node has not rejoined all
    /// its groups yet.
    pub fn has_damaged_log(&self) -> bool {
        self.disk_health().has_damaged_log.load(Ordering::Acquire)
    }

    /// Returns when this process last found damage on its disk, even if that has been repaired.
    pub fn last_damage(&self) -> Option<Timestamp> {
        let micros = self.disk_health().last_damage_us.load(Ordering::Relaxed);
        (micros > 0).then_some(Timestamp(micros))
    }
}
