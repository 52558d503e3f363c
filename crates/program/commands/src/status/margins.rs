//! Lists the replicas that their groups cannot count on, and says how many more vaults each group
//! can lose.

use std::collections::BTreeMap;

use bailiwick_api::cluster::NodeStatus;
use bailiwick_types::{GroupId, NodeId};
use serde::Serialize;

use super::faults::group_name;
use crate::output::printable;

/// A replica that is damaged, has stopped, is stuck, or waits for its disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(super) struct FaultyReplica {
    node: String,
    group: String,
    /// The vault's own description of the fault.
    fault: String,
    #[serde(skip)]
    place: (GroupId, NodeId),
}

impl FaultyReplica {
    /// Returns the faults that a node has reported for the groups in its status.
    pub(super) fn list(node: &NodeStatus, faults: Vec<(GroupId, String)>) -> Vec<Self> {
        let describe = |(id, fault): (GroupId, String)| {
            let group = node.groups.iter().find(|group| group.id == id)?;
            Some(Self {
                node: node.name.to_string(),
                group: group_name(group.shard),
                fault,
                place: (id, node.node),
            })
        };
        faults.into_iter().filter_map(describe).collect()
    }

    pub(super) fn describe(&self) -> String {
        let fault = printable(&self.fault);
        format!("faulty: {} on {}: {fault}", self.group, self.node)
    }
}

/// Returns, for each group that has a leader, how many more of its voters can fail before it has no
/// majority of sound ones.
pub(super) fn spare_vaults(
    nodes: &[NodeStatus],
    faulty: &[FaultyReplica],
) -> BTreeMap<String, usize> {
    let led_groups = nodes.iter().flat_map(|node| {
        node.groups
            .iter()
            .filter(move |group| group.leader == Some(node.node))
    });

    led_groups
        .map(|group| {
            let is_sound = |voter: &&NodeId| {
                nodes.iter().any(|node| node.node == **voter)
                    && faulty
                        .iter()
                        .all(|replica| replica.place != (group.id, **voter))
            };
            let sound = group.voters.iter().filter(is_sound).count();
            let majority = group.voters.len() / 2 + 1;
            (group_name(group.shard), sound.saturating_sub(majority))
        })
        .collect()
}

/// Returns one line for each number of spare vaults, with the groups that have this number.
pub(super) fn describe_spares(spares: &BTreeMap<String, usize>) -> Vec<String> {
    let mut groups: BTreeMap<usize, Vec<&str>> = BTreeMap::new();
    for (group, count) in spares {
        groups.entry(*count).or_default().push(group);
    }
    let line = |(count, groups): (usize, Vec<&str>)| {
        let vaults = match count {
            0 => "no more vaults".to_owned(),
            1 => "1 more vault".to_owned(),
            count => format!("{count} more vaults"),
        };
        format!("can lose {vaults}: {}", groups.join(", "))
    };
    groups.into_iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::status::tests::node;

    #[test]
    fn a_faulty_or_silent_voter_is_no_spare() {
        let mut nodes: Vec<NodeStatus> = (1..=5).map(|id| node(id, 0)).collect();
        nodes[0].groups[0].voters = (1..=5).map(NodeId).collect();
        let lines = |nodes, faulty| describe_spares(&spare_vaults(nodes, faulty));
        assert_eq!(
            lines(&nodes[..], &[][..]),
            ["can lose 2 more vaults: directory"]
        );

        let faults = [(1, "stuck"), (9, "not shown")].map(|(id, text)| (GroupId(id), text.into()));
        let faulty = FaultyReplica::list(&nodes[1], faults.into());
        let described: Vec<String> = faulty.iter().map(FaultyReplica::describe).collect();
        assert_eq!(described, ["faulty: directory on vault-2: stuck"]);
        assert_eq!(
            lines(&nodes[..], &faulty[..]),
            ["can lose 1 more vault: directory"]
        );
        assert_eq!(
            lines(&nodes[..4], &faulty[..]),
            ["can lose no more vaults: directory"]
        );
    }
}
