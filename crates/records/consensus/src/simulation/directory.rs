//! A simulated directory. It decides which nodes should be in each group, has the group leaders
//! carry out the membership steps, and makes nodes open or delete their replicas to match.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_types::NodeId;
use tokio::time::{sleep, timeout};

use super::network::ended;
use super::node::Node;
use super::{Cluster, Group};
use crate::error::HostError;
use crate::host::Host;
use crate::membership::report::{GroupReport, MemberReport};
use crate::membership::steps::{Judge, Wanted, next_step};

/// The interval between two checks of a group's membership.
const CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// A member that has been silent for this many milliseconds counts as unreachable.
const SILENCE_MS: u64 = 1000;
/// A learner may become a voter when it lacks fewer than this many entries.
const MAX_LEARNER_LAG: u64 = 20;
/// How long to wait for a membership step before moving on.
const STEP_TIMEOUT: Duration = Duration::from_secs(5);

/// The simulated directory's entry for one group.
#[derive(Clone, Debug)]
pub(super) struct Entry {
    /// The nodes that should vote.
    pub(super) voters: Vec<NodeId>,
    /// The current members, according to the leader's last report.
    pub(super) members: BTreeSet<NodeId>,
    /// Whether the group has ever had a leader.
    pub(super) has_begun: bool,
}

impl Entry {
    pub(super) fn belongs_on(&self, node: NodeId) -> bool {
        self.voters.contains(&node) || self.members.contains(&node)
    }
}

struct PatientJudge;

impl Judge for PatientJudge {
    fn answers(&self, member: &MemberReport) -> bool {
        member.silent_ms.is_some_and(|silent| silent < SILENCE_MS)
    }

    fn keeps_up(&self, member: &MemberReport) -> bool {
        let is_caught_up = member
            .trailing
            .is_some_and(|trailing| trailing < MAX_LEARNER_LAG);
        self.answers(member) && is_caught_up
    }
}

/// Opens a group on a node as a vault does, so that it is not created twice.
pub(super) async fn open(host: &Host, group: &Group, entry: &Entry) -> Result<(), HostError> {
    let mut spec = group.spec();
    if entry.has_begun {
        spec.voters.retain(|voter| entry.members.contains(voter));
        host.join_group(spec).await
    } else {
        host.ensure_group(spec).await
    }
}

/// Returns the group's leader and its report. If several nodes claim to lead, the highest term
/// wins.
fn report(cluster: &Cluster, group: &Group) -> Option<(Arc<Host>, GroupReport)> {
    cluster
        .nodes
        .values()
        .filter_map(|node| node.host())
        .filter_map(|host| Some((host.clone(), host.group_report(group.id)?)))
        .max_by_key(|(_, report)| report.term)
}

/// Returns whether the group's committed members are exactly the wanted voters.
pub(super) fn is_settled(cluster: &Cluster, group: &Group) -> bool {
    let wanted = cluster.entry(group).voters;
    report(cluster, group).is_some_and(|(_, report)| {
        report.settled && report.members.len() == wanted.len() && report.voters() == wanted
    })
}

/// Keeps moving one group towards its wanted members for as long as the simulation runs.
pub(super) async fn steer(cluster: Arc<Cluster>, group: Group) {
    loop {
        sleep(CHECK_INTERVAL).await;
        advance_membership(&cluster, &group).await;

        let entry = cluster.entry(&group);
        for node in cluster.nodes.values() {
            open_or_delete_replica(&cluster, &group, &entry, node).await;
        }
    }
}

/// Notes the members that the group's leader reports, and has it take the next membership step.
async fn advance_membership(cluster: &Cluster, group: &Group) {
    let Some((leader, report)) = report(cluster, group) else {
        return;
    };

    if report.settled && report.changing_to.is_empty() {
        let members = report.members.iter().map(|member| member.node).collect();
        cluster.enter(group, |entry| {
            entry.members = members;
            entry.has_begun = true;
        });
    }

    let voters = cluster.entry(group).voters;
    let wanted = Wanted {
        voters: &voters,
        learners: &[],
    };
    if let Some(step) = next_step(&report, wanted, &PatientJudge) {
        cluster.note(|| format!("{}: {step:?}", group.shard));
        // A failed step is noticed at the next check.
        let _ = timeout(
            STEP_TIMEOUT,
            leader.take_step(group.id, report.membership, step),
        )
        .await;
    }
}

/// Makes a running node open or delete its replica of a group, as the directory's entry says.
async fn open_or_delete_replica(cluster: &Cluster, group: &Group, entry: &Entry, node: &Node) {
    let Some(process) = node.process() else {
        return;
    };

    let host = &process.host;
    host.set_members(cluster.listed());
    let is_open = host.watch_applied(group.id).is_some();

    if entry.belongs_on(node.id) {
        if !is_open {
            // This fails while the log lacks entries, and is then tried again.
            tokio::select! {
                biased;
                () = ended(process.alive.subscribe()) => {}
                _ = open(host, group, entry) => {}
            }
        }
        return;
    }

    // A vault also deletes a replica that has left while it was down, and that it never opens.
    // The simulation does so at its end, or that replica's doubt about its log would remain.
    let is_left_over = || {
        cluster.is_over()
            && host
                .stored_groups()
                .is_ok_and(|ids| ids.contains(&group.id))
    };

    // Until a leader has reported the members, the group may need a replica that the entry lacks.
    if entry.has_begun && (is_open || is_left_over()) {
        cluster.note(|| format!("{} leaves node {}", group.shard, node.id));
        let _ = host.remove_group(group.id).await;
    }
}
