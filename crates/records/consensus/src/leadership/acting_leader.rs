//! Determines whether a group has a working leader. Only such a leader is reported to clients.
//!
//! openraft names a leader until another is elected. A leader that has lost its majority still
//! names itself, and followers still name a leader that has gone silent. Neither can serve
//! requests, so neither is reported. Within this crate, [`HostedGroup::leader`] still returns
//! openraft's answer: when the majority returns, the same leader continues without an election, and
//! its leader tasks must continue too.

use std::time::Duration;

use bailiwick_types::NodeId;
use openraft::Instant as _;
use openraft::async_runtime::WatchReceiver;

use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::options::RaftTimings;

impl RaftTimings {
    /// Returns how long a leader still counts as working after it last heard from a majority, or
    /// after a follower last heard from it. This is twice `election_max`: an idle group sends one
    /// heartbeat per `election_max`, and the rest is a margin for busy machines.
    pub fn patience(&self) -> Duration {
        self.election_max * 2
    }
}

impl HostedGroup {
    /// Returns the time since a majority last answered (on the leader), or since the leader was
    /// last heard (on a follower). Returns `None` if that has never happened.
    pub(crate) fn since_contact(&self) -> Option<Duration> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        if metrics.current_leader != Some(metrics.id) {
            return self.machine.recorders().since_heard();
        }
        let voters = metrics.membership_config.membership().get_joint_config();
        if voters.iter().flatten().all(|voter| *voter == metrics.id) {
            return Some(Duration::ZERO);
        }
        metrics.last_quorum_acked.map(|at| at.elapsed())
    }
}

impl Host {
    /// Returns the group's leader, provided that there has been recent contact and its process is
    /// not known to have ended.
    pub(crate) fn acting_leader(&self, group: &HostedGroup) -> Option<NodeId> {
        let leader = group.leader()?;
        let is_heard = group.since_contact()? < self.timings().patience();
        (is_heard && !self.failure_detector().has_failed(leader)).then_some(leader)
    }
}
