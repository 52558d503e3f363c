//! Changes of leadership and membership, and snapshots on demand.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_transport::Operation;
use bailiwick_types::{GroupId, NodeId};
use futures::future::BoxFuture;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{ChangeMembershipError, ClientWriteError, RaftError};
use openraft::raft::Precondition;
use openraft::{ChangeMembers, EmptyNode};
use tokio::time::timeout;

use crate::error::AdministerError;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::membership::member_id::{MemberId, Seat};
use crate::membership::steps::Step;
use crate::network::wire::Presence;
use crate::raft::{Types, decode, encode, log_id};

/// A transfer of leadership takes an election at most; then it has failed.
const TRANSFER_DEADLINE: Duration = Duration::from_secs(5);
/// A new member may have to load a snapshot first.
const MEMBERSHIP_DEADLINE: Duration = Duration::from_secs(10 * 60);
/// One step is two commits at most.
const STEP_DEADLINE: Duration = Duration::from_secs(10);
/// Pause before a node that has not opened a group yet is asked again as whom it takes part.
const RETRY_PAUSE: Duration = Duration::from_millis(100);
/// A snapshot on demand is a checkpoint of the store.
const SNAPSHOT_DEADLINE: Duration = Duration::from_secs(60);

fn check_serves(group: &HostedGroup) -> Result<(), AdministerError> {
    let Some(index) = group.machine.differs_at() else {
        return Ok(());
    };
    Err(AdministerError::Refused(format!(
        "the leader's replica differs from others at entry {index}"
    )))
}

/// A leader that has removed itself is named the leader until it has stepped down. openraft asserts that it changes no
/// members meanwhile.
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

impl Host {
    pub(crate) fn administrable_group(
        &self,
        id: GroupId,
    ) -> Result<Arc<HostedGroup>, AdministerError> {
        if self.is_closed() {
            return Err(AdministerError::ShuttingDown);
        }
        self.hosted(id).ok_or(AdministerError::NoSuchGroup(id))
    }

    pub(crate) fn led_group(&self, id: GroupId) -> Result<Arc<HostedGroup>, AdministerError> {
        let group = self.administrable_group(id)?;
        if group.leader() == Some(self.node()) {
            return Ok(group);
        }
        let leader = group.leader().map(|leader| self.leader_of(leader));
        Err(AdministerError::NotLeader { leader })
    }

    /// Hands the leadership to another voter and waits until it leads.
    ///
    /// # Errors
    /// [`AdministerError`]; `Unknown` when no voter, or another one, leads within five seconds.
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
            group
                .raft
                .trigger()
                .transfer_leader(member.0)
                .await
                .map_err(stopped)?;
            let own = self.node();
            // Whoever asked may give up waiting, and the group needs a leader all the same.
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
                            group.resign(member).await;
                        }
                        Err(AdministerError::Unknown)
                    }
                }
            })
            .await
            .unwrap_or(Err(AdministerError::ShuttingDown))
        })
    }

    /// Makes these nodes the voters and those the learners; a new voter catches up as a learner
    /// before it votes. Whoever is in neither list is a member no more.
    ///
    /// # Errors
    /// [`AdministerError`]; after `Unknown` the change may still happen, or have happened in part.
    pub fn change_membership(
        &self,
        id: GroupId,
        voters: Vec<NodeId>,
        learners: Vec<NodeId>,
    ) -> BoxFuture<'_, Result<(), AdministerError>> {
        Box::pin(async move {
            let group = self.led_group(id)?;
            // Whoever came would get what may be wrong.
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

    /// Takes one step from the membership that a [`crate::GroupReport`] showed. A new learner catches
    /// up in the background.
    ///
    /// # Errors
    /// [`AdministerError`]: `Refused` when the membership is another one meanwhile.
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
            let seats = seats(&group);
            let change = match step {
                Step::Transfer(to) => return self.transfer_leader(id, to).await,
                Step::AddLearner(node) => add(self.newcomer(&group, node).await),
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
            // Whoever voted stays as a learner until it is removed by a step of its own.
            let changed = group.raft.change_membership_if(change, true, [expected]);
            let changed = timeout(STEP_DEADLINE, changed)
                .await
                .map_err(|_| AdministerError::Unknown)?;
            self.administer_result(changed.map(drop))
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
                match self.member_id_of(group, *node).await {
                    Some(member) => break member,
                    None => tokio::time::sleep(RETRY_PAUSE).await,
                }
            };
            // Waits until it has caught up.
            let added = group.raft.add_learner(newcomer.0, EmptyNode {}, true);
            self.administer_result(added.await.map(drop))?;
        }
        for node in learners.iter().filter(|node| !known.contains_key(node)) {
            let newcomer = add(self.newcomer(group, *node).await);
            let added = group.raft.change_membership(newcomer, true);
            self.administer_result(added.await.map(drop))?;
        }
        let known = seats(group);
        let voting: BTreeSet<u64> = voters.iter().map(|node| member(&known, *node).0).collect();
        let current: BTreeSet<u64> = group.raft.voter_ids().collect();
        if current != voting {
            let change = ChangeMembers::ReplaceAllVoters(voting);
            let changed = group.raft.change_membership(change, true);
            self.administer_result(changed.await.map(drop))?;
        }
        let gone: BTreeSet<u64> = seats(group)
            .into_iter()
            .filter(|(node, _)| !voters.contains(node) && !learners.contains(node))
            .map(|(_, seat)| seat.member.0)
            .collect();
        if gone.is_empty() {
            return Ok(());
        }
        let removed = group
            .raft
            .change_membership(ChangeMembers::RemoveNodes(gone), false);
        self.administer_result(removed.await.map(drop))
    }

    /// Asks a node as whom it takes part in the group; `None` when it does not say: it is away, or has not opened it.
    async fn member_id_of(&self, group: &HostedGroup, node: NodeId) -> Option<MemberId> {
        if node == self.node() {
            return Some(group.member);
        }
        self.presence(group, node).await.map(|said| said.member)
    }

    /// What another node says of itself in the group; `None` when it does not answer, or has not opened it.
    pub(crate) async fn presence(&self, group: &HostedGroup, node: NodeId) -> Option<Presence> {
        let question = encode(&group.target()).ok()?;
        let patience = self.timings().election_max;
        let asked = self
            .links()
            .call(node, Operation::RaftMember, question, patience);
        let said: Presence = decode(&asked.await.ok()?).ok()?;
        group.known_members.note(node, said.member);
        Some(said)
    }

    /// As whom a node becomes a learner. One that does not say so is taken for one that was never here, which is what a node
    /// of an earlier build always is. If it is somebody else it refuses what is sent to that member, and is added anew.
    async fn newcomer(&self, group: &HostedGroup, node: NodeId) -> MemberId {
        self.member_id_of(group, node)
            .await
            .unwrap_or(MemberId::original(node))
    }

    /// While this node leads: lets go of members whose nodes say that they are somebody else by now. What they were can
    /// never acknowledge anything again. They come back as who they are, step by step, as every newcomer does.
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
        let change = match former.iter().any(|seat| seat.is_voter) {
            true => ChangeMembers::ReplaceAllVoters(voters),
            false => ChangeMembers::RemoveNodes(ids),
        };
        let expected = Precondition::LastMembershipLogId {
            last_membership_log_id: *membership.log_id(),
        };
        let nodes: Vec<NodeId> = former.iter().map(|seat| seat.member.node()).collect();
        let group = group.clone();
        tokio::spawn(async move {
            let changed = group.raft.change_membership_if(change, false, [expected]);
            match timeout(STEP_DEADLINE, changed).await {
                Ok(Ok(_)) => {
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
                        .map(|leader| self.leader_of(MemberId(leader).node())),
                }
            }
            RaftError::APIError(ClientWriteError::ChangeMembershipError(error)) => match error {
                ChangeMembershipError::InProgress(_) => AdministerError::InProgress,
                ChangeMembershipError::LearnerNotFound(missing) => {
                    AdministerError::UnknownNode(MemberId(missing.node_id).node())
                }
                other => AdministerError::Refused(other.to_string()),
            },
            RaftError::APIError(ClientWriteError::PreconditionFailed(error)) => {
                AdministerError::Refused(error.to_string())
            }
            RaftError::APIError(ClientWriteError::LogEntryDiscarded(_)) => AdministerError::Unknown,
            RaftError::Fatal(_) => AdministerError::ShuttingDown,
        })
    }

    /// Builds a snapshot of everything applied so far and waits for it: the store becomes durable
    /// and the log may go, but for the entries kept for lagging followers.
    ///
    /// # Errors
    /// [`AdministerError`].
    pub fn snapshot(&self, id: GroupId) -> BoxFuture<'_, Result<(), AdministerError>> {
        Box::pin(async move {
            let group = self.administrable_group(id)?;
            let applied = group.machine.applied_index();
            let stopped = |_| AdministerError::ShuttingDown;
            group.raft.trigger().snapshot().await.map_err(stopped)?;
            let done = wait_for_snapshot(&group, applied);
            match timeout(SNAPSHOT_DEADLINE, done).await {
                Ok(true) => Ok(()),
                Ok(false) => Err(AdministerError::ShuttingDown),
                Err(_) => Err(AdministerError::Unknown),
            }
        })
    }
}

/// The members, each node once.
pub(crate) fn seats(group: &HostedGroup) -> BTreeMap<NodeId, Seat> {
    let metrics = group.raft.metrics();
    let metrics = metrics.borrow_watched();
    group
        .known_members
        .seats(metrics.membership_config.membership())
}

/// As whom a node takes part; of one that does not, openraft says that it is no member.
pub(crate) fn member(seats: &BTreeMap<NodeId, Seat>, node: NodeId) -> MemberId {
    let seat = seats.get(&node);
    seat.map_or(MemberId::original(node), |seat| seat.member)
}

fn add(member: MemberId) -> ChangeMembers<u64, EmptyNode> {
    ChangeMembers::AddNodes(BTreeMap::from([(member.0, EmptyNode {})]))
}

fn wait_for_snapshot(group: &HostedGroup, index: u64) -> impl Future<Output = bool> {
    let mut metrics = group.raft.metrics();
    async move {
        loop {
            let snapshot = metrics.borrow_watched().snapshot;
            if index == 0 || snapshot.is_some_and(|snapshot| snapshot.index >= index) {
                return true;
            }
            if metrics.changed().await.is_err() {
                return false;
            }
        }
    }
}
