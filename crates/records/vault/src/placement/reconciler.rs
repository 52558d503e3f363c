//! The reconciler runs on the directory's leader. It moves every group, including the directory,
//! one step at a time towards the members that the directory assigns to it. It also records which
//! vaults are lost.
//!
//! It stores nothing. Each step follows from the directory and from the reports of the groups'
//! leaders, so a new leader continues where the old one stopped. A pure function in
//! `bailiwick-consensus` chooses the steps. The group's own leader carries out each step, after
//! checking it against its own replica of the directory, and against the group's own rules.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_client::calls::{self, Call};
use bailiwick_consensus::{
    AdministerError, GroupReport, Judge, MemberReport, Step, Wanted, next_step,
};
use bailiwick_daemon::clock;
use bailiwick_shard::directory::DirectoryCommandBody;
use bailiwick_shard::{ResidencyRow, query};
use bailiwick_topology::{Autopilot, ClusterView, GroupEntry};
use bailiwick_transport::Procedure;
use bailiwick_types::{GroupId, Identity, NodeId, RejectionCode};
use futures::StreamExt;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

use super::group_reports::credible_reports;
use crate::Vault;
use crate::calls::REPORT_GROUPS;
use crate::proposals::{not_leader, refuse_unless};
use crate::queries::{read_inline, read_refusal};

/// The delay between two checks of all groups' membership while some group is gaining or losing
/// replicas.
const BUSY_PERIOD: Duration = Duration::from_millis(250);
/// The minimum delay between two checks of all groups' membership while no group is changing.
const IDLE_PERIOD: Duration = Duration::from_secs(1);
/// The amount by which each replica in the cluster lengthens the delay between two checks of the
/// groups' membership, so that hundreds of idle groups cost little.
const IDLE_STEP: Duration = Duration::from_millis(5);
/// The maximum delay between two checks of all groups' membership while no group is changing.
const IDLE_CEILING: Duration = Duration::from_secs(5);
/// The timeout for one change of a group's membership, such as adding a replica. It takes at most
/// two Raft commits, and the called vault's own timeout is ten seconds.
const STEP_DEADLINE: Duration = Duration::from_secs(12);
/// The maximum number of groups whose membership is changed at the same time.
const MAX_CONCURRENT_STEPS: usize = 8;

/// The call of [`Procedure::StepGroup`].
pub(crate) const STEP_GROUP: Call<StepGroup, Accepted> = Call::new(Procedure::StepGroup);

/// The message of `Procedure::StepGroup`. It asks a group's leader to take `step`, provided that
/// the group's membership is still `from`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct StepGroup {
    group: GroupId,
    from: Option<(u64, u64)>,
    step: Step,
}

/// The observations that this vault has made since it became the directory's leader.
struct ReconcilerState {
    led_since: Instant,
    /// The time since which each replica has kept up with its group's Raft log.
    healthy_since: BTreeMap<(GroupId, NodeId), Instant>,
}

/// The health of one group's replicas, which guides the next change of its membership.
struct MemberHealth<'a> {
    autopilot: &'a Autopilot,
    healthy_since: &'a BTreeMap<(GroupId, NodeId), Instant>,
    group: GroupId,
}

pub(super) fn is_in_contact(autopilot: &Autopilot, member: &MemberReport) -> bool {
    let limit = autopilot.last_contact_threshold_ms;
    member.silent_ms.is_some_and(|silent| silent <= limit)
}

fn has_recent_log(autopilot: &Autopilot, member: &MemberReport) -> bool {
    let limit = autopilot.max_trailing_logs;
    member.trailing.is_some_and(|entries| entries <= limit)
}

impl Judge for MemberHealth<'_> {
    fn answers(&self, member: &MemberReport) -> bool {
        is_in_contact(self.autopilot, member)
    }

    fn keeps_up(&self, member: &MemberReport) -> bool {
        self.healthy_since
            .get(&(self.group, member.node))
            .is_some_and(|since| since.elapsed() >= self.autopilot.stabilization())
    }
}

impl Vault {
    /// Reconciles groups while this node leads the directory, until the node stops.
    pub(crate) async fn reconcile(self: Arc<Self>) {
        let Some(mut applied) = self.host.watch_applied(GroupId::DIRECTORY) else {
            return;
        };

        let mut state: Option<ReconcilerState> = None;
        loop {
            applied.borrow_and_update();
            let pause = if self.host.is_leader(GroupId::DIRECTORY) {
                let state = state.get_or_insert_with(|| ReconcilerState {
                    led_since: Instant::now(),
                    healthy_since: BTreeMap::new(),
                });
                match self.reconcile_once(state).await {
                    Some(true) => BUSY_PERIOD,
                    Some(false) => state.idle_pause(),
                    None => IDLE_PERIOD,
                }
            } else {
                state = None;
                IDLE_PERIOD
            };

            let rest = async {
                tokio::time::sleep(BUSY_PERIOD).await;
                // A change of the directory ends the delay early.
                let more = pause.saturating_sub(BUSY_PERIOD);
                let _ = tokio::time::timeout(more, applied.changed()).await;
            };

            tokio::select! {
                () = rest => {}
                () = self.stop.cancelled() => return,
            }
        }
    }

    /// Compares every group's replicas with the directory once, and asks each group's leader for
    /// the next change of membership. Returns whether any group is changing, or `None` if this
    /// vault cannot tell.
    async fn reconcile_once(&self, state: &mut ReconcilerState) -> Option<bool> {
        let view = self.linearizable_directory().await.ok()?;
        let own = self.host.group_report(GroupId::DIRECTORY)?;
        self.record_contacts(&view, &own, state.led_since).await;

        let reports = self.collect_reports(&view).await;
        state.update(&view.autopilot, &reports);
        let mut busy = self
            .place_stuck_anew(&view, &reports, state.led_since)
            .await;

        let mut steps = Vec::new();
        for (group, report) in &reports {
            if let Some(members) = unrecorded_members(&view, report) {
                busy = true;
                let group = *group;
                let body = DirectoryCommandBody::GroupMembers { group, members };
                if let Err(refusal) = self.propose_own_to_directory(body).await {
                    tracing::warn!(group = self.group_name(group), %refusal, "a group's members are not recorded in the directory yet");
                }

                // Leave this group's membership alone for now. The next check works from the
                // updated directory.
                continue;
            }

            let Some((voters, learners)) = wanted_members(&view, *group) else {
                continue;
            };

            let health = MemberHealth {
                autopilot: &view.autopilot,
                healthy_since: &state.healthy_since,
                group: *group,
            };

            let wanted = Wanted {
                voters: &voters,
                learners: &learners,
            };
            busy |= report.voters() != voters;
            if let Some(step) = next_step(report, wanted, &health) {
                let group = *group;
                let from = report.membership;
                steps.push((report.leader, StepGroup { group, from, step }));
            }
        }

        busy |= !steps.is_empty();
        let steps = futures::stream::iter(steps);
        let take = |(leader, step)| self.request_step(leader, step);
        steps.for_each_concurrent(MAX_CONCURRENT_STEPS, take).await;

        // A group without a leader sends no report, so its state is unknown.
        let known = |group: &GroupEntry| reports.contains_key(&group.id);
        (busy || view.groups.iter().all(known)).then_some(busy)
    }

    /// Chooses new vaults for groups that can never start, and returns whether there were any. A
    /// newly elected leader waits first, because it has not heard from every vault yet.
    async fn place_stuck_anew(
        &self,
        view: &ClusterView,
        reports: &BTreeMap<GroupId, GroupReport>,
        led_since: Instant,
    ) -> bool {
        let stuck = |group: &&GroupEntry| view.is_stuck(group) && !reports.contains_key(&group.id);
        let stuck: Vec<GroupId> = view
            .groups
            .iter()
            .filter(stuck)
            .map(|group| group.id)
            .collect();
        if stuck.is_empty() || led_since.elapsed() < view.autopilot.last_contact() {
            return false;
        }

        for group in stuck {
            match self
                .propose_own_to_directory(DirectoryCommandBody::PlaceAnew { group })
                .await
            {
                Ok(_) => {
                    tracing::warn!(
                        group = self.group_name(group),
                        "the node that was to create a group is lost: placing the group anew"
                    )
                }
                Err(refusal) => {
                    tracing::warn!(group = self.group_name(group), %refusal, "cannot place a group anew")
                }
            }
        }

        true
    }

    /// Collects the credible reports of all groups' leaders. If two vaults claim to lead a group,
    /// the one with the higher term counts.
    async fn collect_reports(&self, view: &ClusterView) -> BTreeMap<GroupId, GroupReport> {
        let asked = view
            .nodes
            .iter()
            .map(|node| node.id)
            .filter(|node| *node != self.config.node)
            .map(|node| async move {
                let reports = self.ask_node(node, REPORT_GROUPS, &()).await;
                Some(credible_reports(view, node, reports.ok()?))
            });
        let answers = futures::future::join_all(asked).await;

        let mut reports: BTreeMap<GroupId, GroupReport> = BTreeMap::new();
        for report in answers
            .into_iter()
            .flatten()
            .flatten()
            .chain(self.host.group_reports())
        {
            let known = reports.get(&report.group);
            if known.is_none_or(|known| known.term < report.term) {
                reports.insert(report.group, report);
            }
        }

        reports
    }

    /// Records in the directory which vaults have been silent long enough to count as lost, and
    /// which have come back.
    async fn record_contacts(&self, view: &ClusterView, own: &GroupReport, led_since: Instant) {
        for member in own
            .members
            .iter()
            .filter(|member| member.node != own.leader)
        {
            if view.node(member.node).is_none() {
                continue;
            }

            let known = view.standing(member.node).lost_since;
            let silent = match member.silent_ms {
                Some(silent) => Duration::from_millis(silent),
                None => led_since.elapsed(),
            };

            let lost_since = match known {
                None if silent > view.autopilot.dead_after() => Some(clock::now().minus(silent)),
                // A new leader has not heard from the vault yet, which does not show that it is
                // back.
                Some(_) if is_in_contact(&view.autopilot, member) => None,
                _ => continue,
            };

            let node = member.node;
            if lost_since.is_some() {
                tracing::warn!(%node, silent_s = silent.as_secs(), "lost contact with a node");
            } else {
                tracing::info!(%node, "a lost node is back");
            }

            let body = DirectoryCommandBody::NodeContact { node, lost_since };
            if let Err(refusal) = self.propose_own_to_directory(body).await {
                tracing::warn!(%node, %refusal, "a node's contact is not recorded in the directory yet");
            }
        }
    }

    /// Asks a group's leader to take one step of a membership change.
    async fn request_step(&self, leader: NodeId, step: StepGroup) {
        let group = step.group;
        let what = step.step.clone();
        let taken = if leader == self.config.node {
            self.take_step(step).await
        } else {
            self.ask_for_step(leader, &step).await
        };
        match taken {
            Ok(()) => {
                tracing::info!(group = self.group_name(group), step = ?what, "changed a group's members")
            }
            Err(refusal) => {
                tracing::info!(group = self.group_name(group), step = ?what, %refusal, "a group's members are not changed yet");
            }
        }
    }

    async fn ask_for_step(&self, leader: NodeId, step: &StepGroup) -> Result<(), Refusal> {
        let reply = self
            .ask_node_within(leader, STEP_GROUP, step, STEP_DEADLINE)
            .await;
        reply.ok_or(Refusal::Unknown)?.map(|Accepted| ())
    }

    /// Handles a call from the directory's leader to take one membership step in a group that this
    /// vault leads.
    pub(crate) async fn step_group(
        &self,
        peer: &Identity,
        message: StepGroup,
    ) -> Result<Accepted, Refusal> {
        let leader = self.host.leader(GroupId::DIRECTORY).map(|leader| leader.id);
        let leads = leader.is_some() && self.host.peer_of(peer) == leader;
        refuse_unless(leads, RejectionCode::NotTheDirectory, || {
            format!("{} does not lead the directory", peer.id)
        })?;
        self.take_step(message).await.map(|()| Accepted)
    }

    async fn take_step(&self, message: StepGroup) -> Result<(), Refusal> {
        let StepGroup { group, from, step } = message;
        self.check_step(group, &step)?;
        // Choose another target if necessary, because the directory's leader does not know which
        // voters the approvers trust.
        let step = match step {
            Step::Transfer(to) if self.check_followed(group, to).is_err() => {
                Step::Transfer(self.transfer_target(group)?)
            }
            step => step,
        };
        self.host
            .take_step(group, from, step)
            .await
            .map_err(administer_refusal)
    }

    /// Refuses a change of membership that adds a vault which this vault's replica of the directory
    /// does not place in the group, or that breaks the group's own rules.
    fn check_step(&self, group: GroupId, step: &Step) -> Result<(), Refusal> {
        let view = self.local_directory().ok_or(Refusal::Unavailable)?;
        let come: &[NodeId] = match step {
            Step::AddLearner(node) => std::slice::from_ref(node),
            Step::SetVoters(nodes) => nodes,
            Step::Transfer(_) | Step::Remove(_) => &[],
        };

        let belongs = |node: &NodeId| {
            let Some(entry) = view.node(*node) else {
                return false;
            };

            match view.groups.iter().find(|known| known.id == group) {
                Some(known) => {
                    let jurisdiction = known.shard.jurisdiction;
                    known.belongs_on(*node) && view.may_hold(jurisdiction, &entry.region)
                }
                None => group == GroupId::DIRECTORY,
            }
        };

        // Vaults that are already in the group are exempt. They were checked when they joined, and
        // may have to stay until they can be replaced.
        let report = self.host.group_report(group).ok_or(Refusal::Unavailable)?;
        if group != GroupId::DIRECTORY {
            let store = self.host.read_local(group).map_err(read_refusal)?;
            if let Some(own) = read_inline(|| query::residency(&store))?.row
                && let Some(message) = objection(&own, &view, &report, step)
            {
                let code = RejectionCode::Placement;
                return Err(Refusal::Rejected { code, message });
            }
        }

        let stranger = come
            .iter()
            .find(|node| report.member(**node).is_none() && !belongs(node));
        match stranger {
            None => Ok(()),
            Some(node) => Err(Refusal::Rejected {
                code: RejectionCode::Placement,
                message: format!("node {node} has no place in group {group}"),
            }),
        }
    }
}

impl ReconcilerState {
    /// Returns the delay between two checks of all groups' membership while no group is changing.
    fn idle_pause(&self) -> Duration {
        let members = u32::try_from(self.healthy_since.len()).unwrap_or(u32::MAX);
        (IDLE_PERIOD + IDLE_STEP * members).min(IDLE_CEILING)
    }

    /// Records since when each replica has been reachable and up to date.
    fn update(&mut self, autopilot: &Autopilot, reports: &BTreeMap<GroupId, GroupReport>) {
        let now = Instant::now();
        let mut healthy_since = BTreeMap::new();
        for report in reports.values() {
            for member in &report.members {
                if is_in_contact(autopilot, member) && has_recent_log(autopilot, member) {
                    let place = (report.group, member.node);
                    let since = self.healthy_since.get(&place).copied().unwrap_or(now);
                    healthy_since.insert(place, since);
                }
            }
        }
        self.healthy_since = healthy_since;
    }
}

/// Returns the reason that a group's own rules forbid a step, if they do.
fn objection(
    own: &ResidencyRow,
    view: &ClusterView,
    report: &GroupReport,
    step: &Step,
) -> Option<String> {
    match step {
        Step::SetVoters(voters) if *voters != report.changing_to => {
            let floor = usize::from(own.rules.replicas).min(report.voters().len());
            let different: BTreeSet<_> = voters.iter().collect();
            (different.len() < floor).then(|| format!("the group keeps {floor} voters"))
        }
        Step::AddLearner(node) => {
            let region = &view.node(*node)?.region;
            if !own.admitted().contains(region) {
                return Some(format!("the group's own regions do not include {region}"));
            }

            let is_there = |member: &MemberReport| {
                view.node(member.node)
                    .is_some_and(|node| node.region == *region)
            };
            if own.revision == 0 || report.members.iter().any(is_there) {
                return None;
            }

            // A member that has missed the change of regions would refuse a leader from the new
            // one.
            let staying = &view
                .groups
                .iter()
                .find(|group| group.id == report.group)?
                .voters;
            let absent = report.members.iter().find(|member| {
                member.node != report.leader
                    && staying.contains(&member.node)
                    && !is_in_contact(&view.autopilot, member)
            })?;

            Some(format!(
                "node {} must be back before the group enters {region}",
                absent.node
            ))
        }
        _ => None,
    }
}

/// Returns a group's actual members if they differ from those recorded in the directory, and no
/// change is in progress.
fn unrecorded_members(view: &ClusterView, report: &GroupReport) -> Option<Vec<NodeId>> {
    if !report.settled || !report.changing_to.is_empty() {
        return None;
    }
    let (members, recorded) = if report.group == GroupId::DIRECTORY {
        (report.voters(), &view.directory_members)
    } else {
        let entry = view.groups.iter().find(|group| group.id == report.group)?;
        let members = report.members.iter().map(|member| member.node).collect();
        (members, &entry.members)
    };
    (*recorded != members).then_some(members)
}

/// Returns the voters and the learners that the directory assigns to a group.
fn wanted_members(view: &ClusterView, group: GroupId) -> Option<(Vec<NodeId>, Vec<NodeId>)> {
    if group != GroupId::DIRECTORY {
        let entry = view.groups.iter().find(|entry| entry.id == group)?;
        return Some((entry.voters.clone(), Vec::new()));
    }
    Some((view.directory_voters.clone(), view.directory_learners()))
}

pub(crate) fn administer_refusal(error: AdministerError) -> Refusal {
    let rejected = |code, message| Refusal::Rejected { code, message };
    match error {
        AdministerError::NotLeader { leader } => not_leader(leader),
        AdministerError::NoSuchGroup(group) => calls::missing_group(group),
        AdministerError::UnknownNode(node) => rejected(
            RejectionCode::NoVoter,
            format!("node {node} is not a voter of the group"),
        ),
        AdministerError::InProgress => rejected(
            RejectionCode::InProgress,
            "another change of the group's members is under way: try again later".to_owned(),
        ),
        AdministerError::Refused(reason) => rejected(RejectionCode::Membership, reason),
        AdministerError::Unknown => Refusal::Unknown,
        AdministerError::ShuttingDown => Refusal::Unavailable,
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::residency::Residency;
    use bailiwick_types::{ClusterId, ShardId, VaultNode};

    use super::*;

    fn nodes(ids: &[u64]) -> Vec<NodeId> {
        ids.iter().copied().map(NodeId).collect()
    }

    /// Nodes 1 to 3 are in `eu`, and have the group. Node 4 is in `us`.
    #[test]
    fn the_directory_can_neither_move_nor_shrink_a_group() {
        let name = |text: &str| text.parse().expect("a name");
        let node = |id| VaultNode {
            id: NodeId(id),
            name: name("vault"),
            region: name(if id < 4 { "eu" } else { "us" }),
            address: String::new(),
        };

        let home = ShardId::home("DE".parse().expect("a code"));
        let view = ClusterView {
            cluster: ClusterId([1; 16]),
            trust_domain: name("bailiwick.example"),
            version: 1,
            nodes: (1..=4).map(node).collect(),
            standings: Vec::new(),
            removed: Vec::new(),
            directory_voters: nodes(&[4]),
            directory_members: nodes(&[4]),
            jurisdictions: Vec::new(),
            groups: vec![GroupEntry::new(GroupId(1), home, nodes(&[1, 2, 4]))],
            autopilot: Autopilot::default(),
        };

        let member = |node| MemberReport {
            node,
            voter: true,
            trailing: Some(0),
            silent_ms: Some(0),
        };
        let mut report = GroupReport {
            group: GroupId(1),
            leader: NodeId(1),
            term: 1,
            membership: None,
            settled: true,
            changing_to: Vec::new(),
            members: nodes(&[1, 2, 3]).into_iter().map(member).collect(),
        };

        let mut own = ResidencyRow {
            rules: Residency::new(vec![name("eu")], 3, false),
            leaving: Vec::new(),
            revision: 0,
            waiting: None,
            is_inherited: false,
        };

        let abroad = Step::AddLearner(NodeId(4));
        assert!(objection(&own, &view, &report, &abroad).is_some());
        for (voters, is_allowed) in [(&[1][..], false), (&[1, 1, 2], false), (&[1, 2, 5], true)] {
            let step = Step::SetVoters(nodes(voters));
            assert_eq!(objection(&own, &view, &report, &step).is_none(), is_allowed);
        }

        // After the operators' change, only an absent member that is to stay delays the move.
        (own.rules.regions, own.revision) = (vec![name("eu"), name("us")], 1);
        report.members[2].silent_ms = None;
        assert_eq!(objection(&own, &view, &report, &abroad), None);

        report.members[1].silent_ms = None;
        assert!(objection(&own, &view, &report, &abroad).is_some());
    }
}
