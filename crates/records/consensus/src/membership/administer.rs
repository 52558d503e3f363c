//! Administrative operations on a group: transferring leadership, changing members, and taking a
//! snapshot on demand.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bailiwick_transport::Procedure;
use bailiwick_types::{GroupId, NodeId};
use futures::future::BoxFuture;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{ChangeMembershipError, ClientWriteError, PreconditionFailed, RaftError};
use openraft::raft::Precondition;
use openraft::{ChangeMembers, EmptyNode};
use tokio::time::timeout;

use crate::error::AdministerError;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::membership::member_id::{MemberId, Seat};
use crate::membership::steps::Step;
use crate::network::wire::Presence;
use crate::raft::{LogId, Types, Vote, current_vote, decode, encode, index_or_zero, log_id};

/// The timeout for a leadership transfer, which should take at most one election.
const TRANSFER_DEADLINE: Duration = Duration::from_secs(5);
/// The timeout for a whole membership change. It is long, because a new member may have to load a
/// snapshot first.
const MEMBERSHIP_DEADLINE: Duration = Duration::from_mins(10);
/// The timeout for one step of a membership change, which takes at most two commits.
const STEP_DEADLINE: Duration = Duration::from_secs(10);
/// The pause before asking a node for its member id again, if it has not opened the group yet.
const RETRY_PAUSE: Duration = Duration::from_millis(100);
/// The timeout for a snapshot on demand, which only has to make the store durable.
const SNAPSHOT_DEADLINE: Duration = Duration::from_mins(1);

/// Refuses to make a learner a voter before it has the entry of the present membership. In a short
/// log, a learner that is still copying a large store lacks only a few entries, and commits would
/// wait for it.
fn check_have_copied(group: &HostedGroup, voters: &[NodeId]) -> Result<(), AdministerError> {
    let metrics = group.raft.metrics().borrow_watched().clone();
    let needed = index_or_zero(*metrics.membership_config.log_id());
    let matched = metrics.replication.unwrap_or_default();
    let copying = seats(group).into_iter().find(|(node, seat)| {
        let index = index_or_zero(matched.get(&seat.member.0).copied().flatten());
        voters.contains(node) && !seat.is_voter && index < needed
    });
    copying.map_or(Ok(()), |(node, _)| {
        let reason = format!("node {node} is still copying the group");
        Err(AdministerError::Refused(reason))
    })
}

fn check_serves(group: &HostedGroup) -> Result<(), AdministerError> {
    let Some(index) = group.machine.differs_at() else {
        return Ok(());
    };
    Err(AdministerError::Refused(format!(
        "the leader's replica differs from others at entry {index}"
    )))
}

/// Checks that this leader is still a member. A leader that has removed itself remains the leader
/// until it steps down, but should make no membership change in that time.
fn check_is_member(group: &HostedGroup) -> Result<(), AdministerError> {
    let metrics = group.raft.metrics();
    let metrics = metrics.borrow_watched();
    let own = metrics
        .membership_config
        .membership()
        .get_node(&group.member.0);
    own.map(drop)
        .ok_or(AdministerError::NotLeader { leader: None })
}

/// Returns the condition under which the leader with `vote` may change the membership, or `None` if
/// it has not committed an entry of its own term yet.
///
/// Until then an earlier leader's uncommitted change can still win, and the quorums of the two
/// changes need not overlap (Ongaro, "bug in single-server membership changes", 2015). openraft
/// refuses such a change, so the leader waits instead.
fn change_condition(vote: Vote, committed: Option<LogId>) -> Option<Precondition<Types>> {
    let own = committed.filter(|entry| entry.leader_id.term == vote.leader_id.term)?;
    Some(Precondition::CommittedLeaderId {
        committed_leader_id: own.leader_id,
    })
}

/// Waits until this leader may change the membership, and returns the condition for that change.
async fn wait_for_own_commit(group: &HostedGroup) -> Result<Precondition<Types>, AdministerError> {
    loop {
        let state = group
            .raft
            .with_raft_state(|state| (*state.vote_ref(), state.cluster_committed().copied()));
        let (vote, committed) = state.await.map_err(|_| AdministerError::ShuttingDown)?;
        if !vote.committed || vote.leader_id.voted_for != group.member.0 {
            return Err(AdministerError::NotLeader { leader: None });
        }
        if let Some(condition) = change_condition(vote, committed) {
            return Ok(condition);
        }
        // Reading the state publishes new metrics, so a wait for those would end at once.
        tokio::time::sleep(RETRY_PAUSE).await;
    }
}

impl Host {
    /// Proposes a change of the membership, provided that the `expected` condition holds. Replaced
    /// voters stay learners if `retains` is set.
    async fn change_members(
        &self,
        group: &HostedGroup,
        change: ChangeMembers<u64, EmptyNode>,
        retains: bool,
        expected: Option<Precondition<Types>>,
    ) -> Result<(), AdministerError> {
        let conditions = [Some(wait_for_own_commit(group).await?), expected];
        let conditions = conditions.into_iter().flatten();
        let changed = group.raft.change_membership_if(change, retains, conditions);
        self.administer_result(changed.await.map(drop))
    }

    pub(crate) fn administrable_group(
        &self,
        id: GroupId,
    ) -> Result<Arc<HostedGroup>, AdministerError> {
        if self.is_closed() {
            return Err(AdministerError::ShuttingDown);
        }
        self.find_group(id).ok_or(AdministerError::NoSuchGroup(id))
    }

    pub(crate) fn led_group(&self, id: GroupId) -> Result<Arc<HostedGroup>, AdministerError> {
        let group = self.administrable_group(id)?;
        if group.leader() == Some(self.node()) {
            return Ok(group);
        }
        let leader = group
            .leader()
            .map(|leader| self.leader_with_address(leader));
        Err(AdministerError::NotLeader { leader })
    }

    /// Transfers leadership to another voter, and waits until that voter leads.
    ///
    /// # Errors
    /// Returns an [`AdministerError`], which is `Unknown` if `to` does not lead within five
    /// seconds.
    pub fn transfer_leader(
        &self,
        id: GroupId,
        to: NodeId,
    ) -> BoxFuture<'_, Result<(), AdministerError>> {
        Box::pin(async move {
            let group = self.led_group(id)?;
            if to == self.node() {
                return Ok(());
            }

            let member = seats(&group)
                .remove(&to)
                .filter(|seat| seat.is_voter)
                .ok_or(AdministerError::UnknownNode(to))?
                .member;

            let mut leadership = group.watch_leadership();
            let stopped = |_| AdministerError::ShuttingDown;
            let vote = current_vote(&group.raft).await.map_err(stopped)?;
            group
                .raft
                .trigger()
                .transfer_leader(member.0)
                .await
                .map_err(stopped)?;

            let own = self.node();

            // Use a separate task, because the group needs a leader even if the caller stops
            // waiting.
            tokio::spawn(async move {
                let leads = async {
                    leadership
                        .wait_for(|leader| *leader == Some(to))
                        .await
                        .map(drop)
                };
                match timeout(TRANSFER_DEADLINE, leads).await {
                    Ok(Ok(())) => Ok(()),
                    Ok(Err(_)) => Err(AdministerError::ShuttingDown),
                    Err(_) => {
                        if group.leader() == Some(own) {
                            group.resign(vote, member).await;
                        }
                        Err(AdministerError::Unknown)
                    }
                }
            })
            .await
            .unwrap_or(Err(AdministerError::ShuttingDown))
        })
    }

    /// Sets the group's voters and learners, and removes members that are in neither list. A new
    /// voter first catches up as a learner.
    ///
    /// # Errors
    /// Returns an [`AdministerError`]. After `Unknown`, the change may still happen, or may have
    /// happened in part.
    pub fn change_membership(
        &self,
        id: GroupId,
        voters: Vec<NodeId>,
        learners: Vec<NodeId>,
    ) -> BoxFuture<'_, Result<(), AdministerError>> {
        Box::pin(async move {
            let group = self.led_group(id)?;

            // A new member would copy this replica's data, so the replica must not have diverged.
            check_serves(&group)?;
            check_is_member(&group)?;
            if voters.is_empty() {
                return Err(AdministerError::Refused(
                    "the group would have no voters left".to_owned(),
                ));
            }

            let voters: BTreeSet<NodeId> = voters.into_iter().collect();
            let learners: BTreeSet<NodeId> = learners.into_iter().collect();
            timeout(MEMBERSHIP_DEADLINE, self.change(&group, voters, learners))
                .await
                .map_err(|_| AdministerError::Unknown)?
        })
    }

    /// Carries out one step of a membership change. `from` identifies the membership that a
    /// [`crate::GroupReport`] showed. A new learner catches up in the background.
    ///
    /// # Errors
    /// Returns an [`AdministerError`], which is `Refused` if the membership has changed since that
    /// report.
    pub fn take_step(
        &self,
        id: GroupId,
        from: Option<(u64, u64)>,
        step: Step,
    ) -> BoxFuture<'_, Result<(), AdministerError>> {
        Box::pin(async move {
            if let Step::Transfer(to) = step {
                return self.transfer_leader(id, to).await;
            }

            let group = self.led_group(id)?;
            check_serves(&group)?;
            check_is_member(&group)?;
            if let Step::AddLearner(node) = step {
                self.introduce(&group, node).await?;
            }
            if let Step::SetVoters(voters) = &step {
                check_have_copied(&group, voters)?;
            }

            let seats = seats(&group);
            let change = match step {
                Step::Transfer(to) => return self.transfer_leader(id, to).await,
                Step::AddLearner(node) => add(self.learner_id(&group, node).await),
                Step::SetVoters(voters) => ChangeMembers::ReplaceAllVoters(
                    voters.iter().map(|node| member(&seats, *node).0).collect(),
                ),
                Step::Remove(node) => {
                    ChangeMembers::RemoveNodes(BTreeSet::from([member(&seats, node).0]))
                }
            };

            let last_membership_log_id = from.map(|(term, index)| log_id(term, index));
            let expected = Precondition::LastMembershipLogId {
                last_membership_log_id,
            };

            // A former voter stays a learner until a separate step removes it.
            let changed = self.change_members(&group, change, true, Some(expected));
            timeout(STEP_DEADLINE, changed)
                .await
                .map_err(|_| AdministerError::Unknown)?
        })
    }

    async fn change(
        &self,
        group: &HostedGroup,
        voters: BTreeSet<NodeId>,
        learners: BTreeSet<NodeId>,
    ) -> Result<(), AdministerError> {
        let known = seats(group);
        for node in voters.iter().filter(|node| !known.contains_key(node)) {
            let newcomer = loop {
                match self.ask_member_id(group, *node).await {
                    Some(member) => break member,
                    None => tokio::time::sleep(RETRY_PAUSE).await,
                }
            };

            wait_for_own_commit(group).await?;

            // Waits until the new learner has caught up.
            let added = group.raft.add_learner(newcomer.0, EmptyNode {}, true);
            self.administer_result(added.await.map(drop))?;
        }

        for node in learners.iter().filter(|node| !known.contains_key(node)) {
            let newcomer = add(self.learner_id(group, *node).await);
            self.change_members(group, newcomer, true, None).await?;
        }

        let known = seats(group);
        let voting: BTreeSet<u64> = voters.iter().map(|node| member(&known, *node).0).collect();
        let current: BTreeSet<u64> = group.raft.voter_ids().collect();
        if current != voting {
            let change = ChangeMembers::ReplaceAllVoters(voting);
            self.change_members(group, change, true, None).await?;
        }

        let gone: BTreeSet<u64> = seats(group)
            .into_iter()
            .filter(|(node, _)| !voters.contains(node) && !learners.contains(node))
            .map(|(_, seat)| seat.member.0)
            .collect();
        if gone.is_empty() {
            return Ok(());
        }

        let change = ChangeMembers::RemoveNodes(gone);
        self.change_members(group, change, false, None).await
    }

    /// Asks a node for its member id in the group. Returns `None` if the node is unreachable or has
    /// not opened the group.
    async fn ask_member_id(&self, group: &HostedGroup, node: NodeId) -> Option<MemberId> {
        if node == self.node() {
            return Some(group.member);
        }
        self.ask_presence(group, node).await.map(|said| said.member)
    }

    /// Asks another node for its `Presence` in the group, which includes its member id and clock.
    /// Returns `None` if the node does not answer or has not opened the group.
    pub(crate) async fn ask_presence(&self, group: &HostedGroup, node: NodeId) -> Option<Presence> {
        let question = encode(&group.target()).ok()?;
        let patience = self.timings().election_max;
        let asked = self
            .links()
            .call(group.id, node, Procedure::RaftMember, question, patience);
        let said: Presence = decode(&asked.await.ok()?).ok()?;
        group.known_members.note(node, said.member);
        Some(said)
    }

    /// Returns the member id under which to add `node` as a learner. If the node does not report
    /// one, its original id is assumed. If that is wrong, the node refuses messages for that id and
    /// is added again later.
    async fn learner_id(&self, group: &HostedGroup, node: NodeId) -> MemberId {
        self.ask_member_id(group, node)
            .await
            .unwrap_or(MemberId::original(node))
    }

    /// On the leader, removes member ids whose nodes now report a different id. The old ids can
    /// never acknowledge anything again. Those nodes are later added under their new ids, step by
    /// step like any new member.
    pub(crate) fn remove_replaced_members(&self, group: &Arc<HostedGroup>) {
        if group.leader() != Some(self.node()) || check_is_member(group).is_err() {
            return;
        }

        let metrics = group.raft.metrics().borrow_watched().clone();
        let membership = metrics.membership_config;
        let former = group.known_members.replaced(membership.membership());
        let settled = membership.log_id() == metrics.committed_membership_config.log_id();
        if former.is_empty() || !settled {
            return;
        }

        let ids: BTreeSet<u64> = former.iter().map(|seat| seat.member.0).collect();
        let voters: BTreeSet<u64> = membership
            .membership()
            .voter_ids()
            .filter(|voter| !ids.contains(voter))
            .collect();
        let change = if former.iter().any(|seat| seat.is_voter) {
            ChangeMembers::ReplaceAllVoters(voters)
        } else {
            ChangeMembers::RemoveNodes(ids)
        };

        let expected = Precondition::LastMembershipLogId {
            last_membership_log_id: *membership.log_id(),
        };
        let nodes: Vec<NodeId> = former.iter().map(|seat| seat.member.node()).collect();
        let host = self.shared();
        let group = group.clone();
        tokio::spawn(async move {
            let changed = host.change_members(&group, change, false, Some(expected));
            match timeout(STEP_DEADLINE, changed).await {
                Ok(Ok(())) => {
                    tracing::warn!(group = %group.kind, ?nodes, "removed members that had lost their logs; their nodes will rejoin")
                }
                Ok(Err(error)) => {
                    tracing::debug!(group = %group.kind, %error, "members that lost their logs cannot be removed yet")
                }
                Err(_) => {
                    tracing::debug!(group = %group.kind, "no quorum to remove members that lost their logs")
                }
            }
        });
    }

    fn administer_result(
        &self,
        result: Result<(), RaftError<Types, ClientWriteError<Types>>>,
    ) -> Result<(), AdministerError> {
        let Err(error) = result else { return Ok(()) };
        Err(match error {
            RaftError::APIError(ClientWriteError::ForwardToLeader(forward)) => {
                AdministerError::NotLeader {
                    leader: forward
                        .leader_id
                        .map(|leader| self.leader_with_address(MemberId(leader).node())),
                }
            }
            RaftError::APIError(ClientWriteError::ChangeMembershipError(error)) => match error {
                ChangeMembershipError::InProgress(_) => AdministerError::InProgress,
                ChangeMembershipError::LearnerNotFound(missing) => {
                    AdministerError::UnknownNode(MemberId(missing.node_id).node())
                }
                other => AdministerError::Refused(other.to_string()),
            },
            RaftError::APIError(ClientWriteError::PreconditionFailed(
                PreconditionFailed::CommittedLeaderIdMismatch { .. },
            )) => AdministerError::NotLeader { leader: None },
            RaftError::APIError(ClientWriteError::PreconditionFailed(error)) => {
                AdministerError::Refused(error.to_string())
            }
            RaftError::APIError(ClientWriteError::LogEntryDiscarded(_)) => AdministerError::Unknown,
            RaftError::Fatal(_) => AdministerError::ShuttingDown,
        })
    }

    /// Builds a snapshot of everything applied so far, and waits for it. This makes the store
    /// durable, and allows the log to be purged except for the entries kept for lagging followers.
    ///
    /// # Errors
    /// [`AdministerError`].
    pub fn snapshot(&self, id: GroupId) -> BoxFuture<'_, Result<(), AdministerError>> {
        Box::pin(async move {
            let group = self.administrable_group(id)?;
            let applied = group.machine.applied_index();
            timeout(SNAPSHOT_DEADLINE, group.snapshot_up_to(applied))
                .await
                .map_err(|_| AdministerError::Unknown)?
                .map_err(|_| AdministerError::ShuttingDown)
        })
    }
}

/// Returns the Raft group's members: for each node, its Raft id and whether it votes.
pub(crate) fn seats(group: &HostedGroup) -> BTreeMap<NodeId, Seat> {
    let metrics = group.raft.metrics();
    let metrics = metrics.borrow_watched();
    group
        .known_members
        .seats(metrics.membership_config.membership())
}

/// Returns the Raft id of `node` in a group. For a node that is not in the group it returns the
/// plain node number, which openraft then rejects as not being a member.
pub(crate) fn member(seats: &BTreeMap<NodeId, Seat>, node: NodeId) -> MemberId {
    let seat = seats.get(&node);
    seat.map_or(MemberId::original(node), |seat| seat.member)
}

fn add(member: MemberId) -> ChangeMembers<u64, EmptyNode> {
    ChangeMembers::AddNodes(BTreeMap::from([(member.0, EmptyNode {})]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leader_changes_no_members_before_it_has_committed_in_its_own_term() {
        let condition = |committed| change_condition(Vote::new_committed(5, 1), committed);
        assert_eq!(condition(None), None);
        assert_eq!(condition(Some(log_id(4, 90))), None);
        let committed_leader_id = log_id(5, 0).leader_id;
        let same_term = Precondition::CommittedLeaderId {
            committed_leader_id,
        };
        assert_eq!(condition(Some(log_id(5, 91))), Some(same_term));
    }
}
