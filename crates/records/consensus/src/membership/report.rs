//! A group leader's report on its members. The directory's leader uses it to choose the next
//! membership change.

use std::collections::BTreeSet;

use bailiwick_types::{GroupId, NodeId};
use openraft::Instant;
use openraft::async_runtime::WatchReceiver;
use serde::{Deserialize, Serialize};

use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::membership::member_id::MemberId;
use crate::raft::index_or_zero;

/// A group's members, as its leader sees them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupReport {
    /// The group.
    pub group: GroupId,
    /// The leader that reports.
    pub leader: NodeId,
    /// The leader's term. Of two reports, the one with the higher term is used.
    pub term: u64,
    /// The term and index of the Raft log entry that set the group's current members. A membership
    /// change passes it back, so that it is refused if the members have changed since.
    pub membership: Option<(u64, u64)>,
    /// Whether the group's current list of members is committed, so that the next membership change
    /// may start.
    pub settled: bool,
    /// The voters that the group will have after an unfinished membership change. Empty when no
    /// such change is under way.
    pub changing_to: Vec<NodeId>,
    /// Voters and learners, by id.
    pub members: Vec<MemberReport>,
}

/// A member of a group, as the leader sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberReport {
    /// The node.
    pub node: NodeId,
    /// Whether the member is a voter rather than a learner.
    pub voter: bool,
    /// The number of the leader's log entries that the member lacks, or `None` before it has
    /// answered.
    pub trailing: Option<u64>,
    /// Milliseconds since the member last answered, or `None` if it has not yet.
    pub silent_ms: Option<u64>,
}

impl GroupReport {
    /// Returns the voters, ordered by id.
    pub fn voters(&self) -> Vec<NodeId> {
        self.members
            .iter()
            .filter(|member| member.voter)
            .map(|member| member.node)
            .collect()
    }

    /// Returns the report on `node`, if it is a member.
    pub fn member(&self, node: NodeId) -> Option<&MemberReport> {
        self.members.iter().find(|member| member.node == node)
    }
}

impl Host {
    /// Returns a report for each group that this node leads while in contact with a majority.
    pub fn group_reports(&self) -> Vec<GroupReport> {
        self.all()
            .into_iter()
            .filter_map(|group| self.report(&group))
            .collect()
    }

    /// Returns a report on the group, if this node leads it and is in contact with a majority.
    pub fn group_report(&self, id: GroupId) -> Option<GroupReport> {
        self.report(&*self.find_group(id)?)
    }

    fn report(&self, group: &HostedGroup) -> Option<GroupReport> {
        if self.acting_leader(group) != Some(self.node()) {
            return None;
        }

        let metrics = group.raft.metrics().borrow_watched().clone();
        let matched = metrics.replication?;
        let heard = metrics.heartbeat?;
        let last = metrics.last_log_index.unwrap_or(0);
        let stored = &metrics.membership_config;

        // A node whose member id has changed is left out, so that it gets added again.
        let members = group
            .known_members
            .seats(stored.membership())
            .into_iter()
            .map(|(node, seat)| {
                let itself = seat.member == group.member;
                let id = seat.member.0;
                let index = matched.get(&id).copied().map(index_or_zero);
                let silent = heard.get(&id).copied().flatten().map(|at| at.elapsed());
                let millis = |silent: std::time::Duration| {
                    u64::try_from(silent.as_millis()).unwrap_or(u64::MAX)
                };

                MemberReport {
                    node,
                    voter: seat.is_voter,
                    trailing: if itself {
                        Some(0)
                    } else {
                        index.map(|index| last.saturating_sub(index))
                    },
                    silent_ms: if itself { Some(0) } else { silent.map(millis) },
                }
            });

        let joint = stored.membership().get_joint_config();
        let changing_to = match joint.as_slice() {
            [_, .., last] => last
                .iter()
                .map(|id| MemberId(*id).node())
                .collect::<BTreeSet<_>>()
                .into_iter()
                .collect(),
            _ => Vec::new(),
        };

        Some(GroupReport {
            group: group.id,
            leader: self.node(),
            term: metrics.current_term,
            membership: stored.log_id().map(|id| (id.leader_id.term, id.index)),
            settled: stored.log_id() == metrics.committed_membership_config.log_id(),
            changing_to,
            members: members.collect(),
        })
    }
}
