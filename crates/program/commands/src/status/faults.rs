//! Finds, from the nodes' status reports, the Raft groups that have no leader or are one failure
//! away from losing their majority.

use std::collections::BTreeSet;

use bailiwick_api::cluster::{ClusterDescription, GroupDescription, NodeStatus};
use bailiwick_daemon::failure::Failure;
use bailiwick_types::{Jurisdiction, NodeId, ShardId};
use serde::Serialize;

/// A group that does not work.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(super) struct GroupFault {
    /// The group's name, as in the table of groups.
    pub(super) group: String,
    /// A description of why the group of vaults does not work.
    pub(super) found: String,
    /// Advice on how to make the group of vaults work again.
    pub(super) remedy: String,
}

/// Returns a fault for each group that has no leader with a majority, in the jurisdiction `only` or
/// in all.
pub(super) fn leaderless_groups(
    cluster: &ClusterDescription,
    nodes: &[NodeStatus],
    only: Option<Jurisdiction>,
) -> Vec<GroupFault> {
    groups_of(cluster, only)
        .filter(|group| !has_leader(group, nodes))
        .map(|group| explain(cluster, group, voters_of(group, nodes), nodes))
        .collect()
}

/// Returns the names of the jurisdictions, and the directory, that have lost a voter and would stop
/// working if one more failed.
pub(super) fn at_risk(
    cluster: &ClusterDescription,
    nodes: &[NodeStatus],
    only: Option<Jurisdiction>,
) -> Vec<String> {
    let lacks_spare = |group: &&GroupDescription| {
        let voters = voters_of(group, nodes);
        let answers = |voter: &&NodeId| nodes.iter().any(|node| node.node == **voter);
        let up = voters.iter().filter(answers).count();
        up < voters.len() && up <= voters.len() / 2 + 1
    };
    let names: BTreeSet<String> = groups_of(cluster, only)
        .filter(|group| has_leader(group, nodes))
        .filter(lacks_spare)
        .map(|group| {
            let code = group.shard.map(|shard| shard.jurisdiction.to_string());
            code.unwrap_or_else(|| group_name(None))
        })
        .collect();
    names.into_iter().collect()
}

/// Returns the groups of the jurisdiction `only`, or all groups for `None`.
fn groups_of(
    cluster: &ClusterDescription,
    only: Option<Jurisdiction>,
) -> impl Iterator<Item = &GroupDescription> {
    cluster.groups.iter().filter(move |group| {
        let code = group.shard.map(|shard| shard.jurisdiction);
        only.is_none() || code == only
    })
}

/// Returns whether any node reports itself as the group's leader, which implies that it has a
/// majority of the voters.
fn has_leader(group: &GroupDescription, nodes: &[NodeStatus]) -> bool {
    let leads = |node: &NodeStatus| {
        let status = node.groups.iter().find(|status| status.id == group.id);
        status.is_some_and(|status| status.leader == Some(node.node))
    };
    nodes.iter().any(leads)
}

/// Returns a group's voters as reported by a node that answered, or else as listed in the
/// directory.
fn voters_of<'a>(group: &'a GroupDescription, nodes: &'a [NodeStatus]) -> &'a [NodeId] {
    nodes
        .iter()
        .flat_map(|node| &node.groups)
        .find(|status| status.id == group.id)
        .map_or(&group.voters, |status| &status.voters)
}

fn explain(
    cluster: &ClusterDescription,
    group: &GroupDescription,
    voters: &[NodeId],
    nodes: &[NodeStatus],
) -> GroupFault {
    let up: BTreeSet<NodeId> = nodes.iter().map(|node| node.node).collect();
    let silent: Vec<String> = voters
        .iter()
        .filter(|voter| !up.contains(voter))
        .map(|voter| match cluster.node(*voter) {
            Some(node) => node.name.to_string(),
            None => format!("node {voter}"),
        })
        .collect();

    let all = voters.len();
    let down = silent.len();
    let (found, remedy) = match down {
        0 => (
            format!("no leader, although all {all} voters answer"),
            "run `bailiwick operator diagnose` on their machines; it shows whether they can reach \
             each other",
        ),
        _ => (
            format!(
                "no leader; {down} of {all} voters do not answer: {}",
                silent.join(", ")
            ),
            "start these nodes again with their own data folders; until then the group can \
             neither write nor read",
        ),
    };

    GroupFault {
        group: group_name(group.shard),
        found,
        remedy: remedy.to_owned(),
    }
}

/// Returns a group's name for display.
pub(super) fn group_name(shard: Option<ShardId>) -> String {
    shard.map_or("directory".to_owned(), |shard| shard.to_string())
}

/// Fails if there are groups that do not work.
///
/// # Errors
/// [`Failure`] (refused) with the first fault's reason and remedy.
pub(super) fn ensure_no_faults(faults: &[GroupFault]) -> Result<(), Failure> {
    let Some(first) = faults.first() else {
        return Ok(());
    };
    let groups: Vec<&str> = faults.iter().map(|fault| fault.group.as_str()).collect();
    Err(Failure::refused(
        format!(
            "{} of the cluster's groups do not work: {}",
            groups.len(),
            groups.join(", ")
        ),
        format!("{}: {}", first.group, first.found),
        first.remedy.clone(),
    ))
}

#[cfg(test)]
mod tests {
    use bailiwick_api::cluster::GroupStatus;
    use bailiwick_types::{GroupId, Name, Timestamp, VaultNode};

    use super::*;

    const DIRECTORY: (u32, Option<&str>) = (0, None);
    const FRENCH: (u32, Option<&str>) = (1, Some("FR"));

    fn shard(code: Option<&str>) -> Option<ShardId> {
        code.map(|code| ShardId::home(code.parse().expect("a code")))
    }

    fn voters() -> Vec<NodeId> {
        (1..=3).map(NodeId).collect()
    }

    fn name(id: u64) -> Name {
        format!("vault-{id}").parse().expect("a name")
    }

    /// Describes a cluster of nodes 1, 2 and 3, which hold the directory and France.
    fn cluster() -> ClusterDescription {
        let node = |id: NodeId| VaultNode {
            id,
            name: name(id.0),
            region: "eu".parse().expect("a region"),
            address: String::new(),
        };

        let group = |(id, code)| GroupDescription {
            id: GroupId(id),
            shard: shard(code),
            voters: voters(),
            leader: None,
        };

        ClusterDescription {
            cluster: None,
            version: 1,
            answered_by: NodeId(1),
            nodes: voters().into_iter().map(node).collect(),
            groups: [DIRECTORY, FRENCH].map(group).into(),
        }
    }

    /// Builds the status of a node that reports the given leaders for the directory and for France.
    fn node(id: u64, leaders: [Option<u64>; 2]) -> NodeStatus {
        let group = |((id, code), leader): ((u32, Option<&str>), Option<u64>)| GroupStatus {
            id: GroupId(id),
            shard: shard(code),
            leader: leader.map(NodeId),
            term: 3,
            last_log: 0,
            applied: 0,
            voters: voters(),
            records: 0,
            leaves: 0,
            frozen: false,
        };

        NodeStatus {
            node: NodeId(id),
            name: name(id),
            region: "eu".parse().expect("a region"),
            version: "0".to_owned(),
            started_at: Timestamp(0),
            groups: [DIRECTORY, FRENCH]
                .into_iter()
                .zip(leaders)
                .map(group)
                .collect(),
        }
    }

    #[test]
    fn lost_majority_names_the_unreachable_voters() {
        let alone = [node(3, [None, None])];
        let found = leaderless_groups(&cluster(), &alone, None);
        let groups: Vec<&str> = found.iter().map(|fault| fault.group.as_str()).collect();
        assert_eq!(groups, ["directory", "FR/0"]);
        let why = "no leader; 2 of 3 voters do not answer: vault-1, vault-2";
        assert_eq!(found[1].found, why);
        let failure = ensure_no_faults(&found).expect_err("nothing works");
        assert_eq!(
            failure.kind,
            bailiwick_daemon::failure::FailureKind::Refused
        );
        let only = "FR".parse().ok();
        assert_eq!(leaderless_groups(&cluster(), &alone, only).len(), 1);
    }

    #[test]
    fn a_group_without_any_of_its_nodes_is_named_too() {
        assert_eq!(leaderless_groups(&cluster(), &[], None).len(), 2);
    }

    #[test]
    fn one_node_down_of_three_is_no_fault() {
        // A leader that a follower names counts only if that node also reports itself as leader.
        let both = [node(1, [Some(1), Some(2)]), node(2, [Some(1), Some(2)])];
        assert_eq!(leaderless_groups(&cluster(), &both, None), []);
        assert_eq!(at_risk(&cluster(), &both, None), ["FR", "directory"]);
        assert_eq!(at_risk(&cluster(), &both, "FR".parse().ok()), ["FR"]);

        let all = [
            both[0].clone(),
            both[1].clone(),
            node(3, [Some(1), Some(2)]),
        ];
        assert!(at_risk(&cluster(), &all, None).is_empty());
        assert!(ensure_no_faults(&[]).is_ok());

        let found = leaderless_groups(&cluster(), &both[..1], None);
        assert_eq!(found.len(), 1, "the leader of France is gone: {found:?}");

        // A group that has already stopped is not listed as at risk.
        assert!(at_risk(&cluster(), &both[..1], "FR".parse().ok()).is_empty());
    }
}
