//! Decides whether this vault is ready, and lists the obstacles that `/readyz` and `/v1/sys/health`
//! show. A rolling restart or replacement waits for readiness after each vault, so readiness must
//! cover everything that would make losing one more vault dangerous.
//!
//! Readiness must not depend on other vaults being ready, because all vaults of a cluster may start
//! at the same time.

use bailiwick_api::Refusal;
use bailiwick_consensus::{GroupKind, GroupStatus};
use bailiwick_daemon::health::{Health, HealthState, ServiceKind};
use bailiwick_topology::ClusterView;
use bailiwick_types::{ClusterId, GroupId, Name, NodeId};

use crate::Vault;

/// The number of Raft log entries by which a ready replica may lag. With a larger lag, losing
/// another replica would stall the group noticeably.
const MAX_READY_LAG: u64 = 1000;

impl Health for Vault {
    fn kind(&self) -> ServiceKind {
        ServiceKind::Vault
    }

    fn name(&self) -> &Name {
        &self.config.name
    }

    fn listen(&self) -> Option<&str> {
        Some(&self.config.listen)
    }

    fn missing(&self) -> Vec<String> {
        let directory = self.local_directory();
        let groups = self.host.group_status();
        let mut missing = obstacles(self.config.node, &groups, directory.as_ref());
        missing.extend(self.replica_faults(&groups));
        missing
    }

    fn degraded(&self) -> Vec<String> {
        let mut faults = self.space_faults();
        if let Err(Refusal::Rejected { message, .. }) = self.versions.check_upgraded() {
            faults.push(message);
        }
        faults
    }

    fn has_damage(&self) -> bool {
        self.host.has_damaged_log()
            || self
                .host
                .group_status()
                .iter()
                .any(|group| self.host.is_damaged(group.id))
    }

    fn cluster(&self) -> Option<ClusterId> {
        Some(self.local_directory()?.cluster)
    }

    fn standing(&self, missing: &[String]) -> HealthState {
        if self.cluster().is_none() {
            return HealthState::Uninitialised;
        }
        if !missing.is_empty() {
            return HealthState::NotReady;
        }
        let statuses = self.host.group_status();
        let own = Some(self.config.node);
        if statuses.iter().any(|group| group.leader == own) {
            HealthState::Active
        } else {
            HealthState::Standby
        }
    }

    fn before_scrape(&self) {
        self.metrics.refresh(self.spool.bytes());
    }
}

/// Returns the reasons why this vault is not ready: groups that have no leader or lag behind, and
/// groups in which it should be a voter but is not yet.
fn obstacles(node: NodeId, groups: &[GroupStatus], directory: Option<&ClusterView>) -> Vec<String> {
    if groups.is_empty() {
        return vec!["this node is waiting to join the cluster".to_owned()];
    }

    let of_groups = groups.iter().filter_map(group_obstacle);
    let empty = directory
        .into_iter()
        .flat_map(wanted_voters)
        .filter(|(_, _, voters)| voters.contains(&node))
        .filter_map(|(id, name, _)| {
            let group = groups.iter().find(|group| group.id == id);
            let votes = |group: &GroupStatus| {
                group
                    .members
                    .iter()
                    .any(|member| member.voter && member.node == node)
            };
            let votes = group.is_some_and(votes);
            (!votes).then(|| format!("{name}: this node should vote, but does not yet"))
        });
    of_groups.chain(empty).collect()
}

/// Returns the reason why a group makes this vault not ready, if there is one.
fn group_obstacle(group: &GroupStatus) -> Option<String> {
    let name = match group.kind {
        GroupKind::Directory => "directory".to_owned(),
        GroupKind::Shard(shard) => shard.to_string(),
    };
    match (group.leader, group.behind) {
        (None, _) => Some(format!("{name}: no leader with a majority of the voters")),
        (Some(_), behind) if behind > MAX_READY_LAG => Some(format!(
            "{name}: this replica is {behind} log entries behind"
        )),
        (Some(_), _) => None,
    }
}

/// Returns every group's id and name, with the voters that the directory assigns to it.
fn wanted_voters(directory: &ClusterView) -> impl Iterator<Item = (GroupId, String, &[NodeId])> {
    let voters = &directory.directory_voters[..];
    let own = (GroupId::DIRECTORY, "directory".to_owned(), voters);
    let groups = directory
        .groups
        .iter()
        .map(|group| (group.id, group.shard.to_string(), &group.voters[..]));
    std::iter::once(own).chain(groups)
}

#[cfg(test)]
mod tests {
    use bailiwick_consensus::Lag;
    use bailiwick_topology::{Autopilot, GroupEntry};
    use bailiwick_types::{ClusterId, ShardId};

    use super::*;

    const OWN: NodeId = NodeId(7);

    fn french() -> ShardId {
        ShardId::home("FR".parse().expect("a code"))
    }

    fn group(id: u32, voters: &[u64]) -> GroupStatus {
        let member = |id: &u64| Lag {
            node: NodeId(*id),
            voter: true,
            entries: None,
        };

        GroupStatus {
            id: GroupId(id),
            kind: match id {
                0 => GroupKind::Directory,
                _ => GroupKind::Shard(french()),
            },
            leader: Some(NodeId(1)),
            term: 1,
            last_log: 0,
            committed: 0,
            applied: 0,
            behind: 0,
            snapshot: 0,
            purged: 0,
            members: voters.iter().map(member).collect(),
            store_bytes: 0,
            running: true,
        }
    }

    /// Returns a directory that assigns France's group to the voters 1, 2 and 7.
    fn directory() -> ClusterView {
        let voters = vec![NodeId(1), NodeId(2), OWN];
        ClusterView {
            cluster: ClusterId([1; 16]),
            trust_domain: "bailiwick.example".parse().expect("a name"),
            version: 1,
            nodes: Vec::new(),
            standings: Vec::new(),
            removed: Vec::new(),
            directory_voters: vec![NodeId(1)],
            directory_members: vec![NodeId(1)],
            jurisdictions: Vec::new(),
            groups: vec![GroupEntry {
                id: GroupId(3),
                shard: french(),
                first_voters: voters.clone(),
                members: voters.clone(),
                voters,
                begun: true,
            }],
            autopilot: Autopilot::default(),
        }
    }

    /// A rolling restart waits for readiness, so that a majority always has every entry.
    #[test]
    fn a_replica_that_has_not_caught_up_is_not_ready() {
        let mut french = group(3, &[1, 2, 7]);
        for (behind, lacks) in [
            (0, None),
            (MAX_READY_LAG, None),
            (1001, Some("FR/0: this replica is 1001 log entries behind")),
        ] {
            french.behind = behind;
            assert_eq!(group_obstacle(&french).as_deref(), lacks);
        }
        french.leader = None;
        let lacks = "FR/0: no leader with a majority of the voters";
        assert_eq!(group_obstacle(&french).as_deref(), Some(lacks));
    }

    /// A replacement vault first lacks the group, and is then a learner in it. Until it votes,
    /// losing one more vault could cost the group its majority.
    #[test]
    fn a_node_is_ready_when_it_votes_wherever_it_is_to_vote() {
        let directory = directory();
        let own = group(0, &[1]);
        let waits = ["FR/0: this node should vote, but does not yet"];
        let missing = |groups: &[GroupStatus]| obstacles(OWN, groups, Some(&directory));
        assert_eq!(missing(std::slice::from_ref(&own)), waits, "not opened yet");
        assert_eq!(missing(&[own.clone(), group(3, &[1, 2, 3])]), waits);
        assert!(missing(&[own, group(3, &[1, 2, 7])]).is_empty());
    }

    /// Vaults are ready without a directory, because they all start at once and the cluster is
    /// initialised through them.
    #[test]
    fn a_blank_cluster_is_ready_to_be_initialised() {
        assert!(obstacles(OWN, &[group(0, &[1, 2, 7])], None).is_empty());
        assert_eq!(obstacles(OWN, &[], None).len(), 1, "a node that joins");
    }
}
