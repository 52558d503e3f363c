//! Limits the trust in vaults' reports about where groups are, because a lie could make other
//! vaults delete their replicas. A vault's report counts only for groups that it leads and that the
//! directory places on it. A replica is deleted only once enough other vaults have all its data.
//!
//! The directory's leader can invent a move, or order a real one to itself alone. A group with a
//! root therefore also needs two other vaults, whatever the directory says. One of them is honest.

use std::collections::BTreeMap;

use bailiwick_client::calls::READ_REPLICA_STATUS;
use bailiwick_consensus::GroupReport;
use bailiwick_shard::query;
use bailiwick_topology::{ClusterView, GroupEntry};
use bailiwick_types::{GroupId, NodeId};
use futures::future::join_all;

use crate::Vault;
use crate::queries::read_inline;

/// Keeps only the reports about groups that `node` claims to lead and that the directory places on
/// it.
pub(super) fn credible_reports(
    view: &ClusterView,
    node: NodeId,
    mut reports: Vec<GroupReport>,
) -> Vec<GroupReport> {
    let is_placed = |id: GroupId| {
        view.groups
            .iter()
            .any(|group| group.id == id && group.belongs_on(node))
    };
    reports.retain(|report| report.leader == node && is_placed(report.group));
    reports
}

/// Returns whether enough other vaults have applied a group's Raft log up to `upto`. That takes
/// more than half of its current members, and more than half of its intended voters. Both are
/// needed because the members come from the leader's report, which could name only the leader,
/// whereas the voters follow from the directory's rules. It takes at least `fewest` vaults.
fn is_safe(group: &GroupEntry, upto: u64, applied: &BTreeMap<NodeId, u64>, fewest: usize) -> bool {
    let has = |node: &&NodeId| applied.get(*node).is_some_and(|index| *index >= upto);
    let most_have = |nodes: &[NodeId]| 2 * nodes.iter().filter(has).count() > nodes.len();
    most_have(&group.members)
        && most_have(&group.voters)
        && applied.keys().filter(has).count() >= fewest
}

impl Vault {
    /// Asks the group's other vaults, and returns whether enough of them have applied its Raft log
    /// up to `upto`.
    pub(crate) async fn is_safe_elsewhere(&self, group: &GroupEntry, upto: u64) -> bool {
        let mut others = [&group.members[..], &group.voters[..]].concat();
        others.retain(|node| *node != self.config.node);
        others.sort();
        others.dedup();
        let id = group.id;
        let asked = others.into_iter().map(|node| async move {
            let replicas = self.ask_node(node, READ_REPLICA_STATUS, &()).await.ok()?;
            let replica = replicas.iter().find(|replica| replica.group.id == id)?;
            Some((node, replica.dependable_entry()?))
        });
        let applied = join_all(asked).await.into_iter().flatten().collect();
        is_safe(group, upto, &applied, self.fewest_copies(id))
    }

    /// Returns the number of other vaults that must have a group before this vault gives up its
    /// copy. Only this vault's own replica can say that the group has no root.
    fn fewest_copies(&self, id: GroupId) -> usize {
        let root = self
            .host
            .inspect(id)
            .ok()
            .map(|store| read_inline(|| query::root(&store)));
        match root {
            Some(Ok(root)) if root.as_ref().is_none_or(|root| !root.requires_signatures) => 1,
            _ => 2,
        }
    }

    /// Returns whether this vault may delete its replica of a group that is no longer placed on it.
    pub(super) async fn may_delete(&self, view: &ClusterView, id: GroupId) -> bool {
        let Some(group) = view.groups.iter().find(|group| group.id == id) else {
            // The group's jurisdiction was deleted, or the group never started.
            let may = self.replica_allows_deletion(id).await;
            if !may {
                tracing::warn!(group = %id, "keeping a group that the directory no longer lists: its replica shows no consent to a deletion");
            }
            return may;
        };

        if self.host.is_blank(id) {
            return true;
        }

        let committed = match self.host.known_committed(id) {
            Ok(committed) => committed,
            Err(error) => {
                tracing::error!(group = self.group_name(id), %error, "cannot read how far a group's log is committed: the group stays here");
                return false;
            }
        };

        let may = self.is_safe_elsewhere(group, committed).await;
        if !may {
            tracing::info!(
                group = self.group_name(id),
                committed,
                "keeping a group until enough other nodes have all of it"
            );
        }

        may
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_topology::Autopilot;
    use bailiwick_types::{ClusterId, ShardId};

    use super::*;

    fn nodes(ids: &[u64]) -> Vec<NodeId> {
        ids.iter().copied().map(NodeId).collect()
    }

    /// Returns a French group that is moving from nodes 1, 2 and 3 to nodes 7, 8 and 9.
    fn moving() -> GroupEntry {
        GroupEntry {
            id: GroupId(1),
            shard: ShardId::home("FR".parse().expect("a code")),
            voters: nodes(&[7, 8, 9]),
            first_voters: nodes(&[1, 2, 3]),
            members: nodes(&[1, 2, 3]),
            begun: true,
        }
    }

    fn report(group: u32, leader: u64) -> GroupReport {
        GroupReport {
            group: GroupId(group),
            leader: NodeId(leader),
            term: u64::MAX,
            membership: None,
            settled: true,
            changing_to: Vec::new(),
            members: Vec::new(),
        }
    }

    /// Attack: a vault lies about placement. It claims groups that it does not have, or speaks for
    /// another vault. As a real member, it also claims that a group has moved, so that the others
    /// would delete it.
    #[test]
    fn lies_about_placement_cause_no_deletion() {
        let view = ClusterView {
            cluster: ClusterId([1; 16]),
            trust_domain: "bailiwick.example".parse().expect("a name"),
            version: 1,
            nodes: Vec::new(),
            standings: Vec::new(),
            removed: Vec::new(),
            directory_voters: nodes(&[4]),
            directory_members: nodes(&[4]),
            jurisdictions: Vec::new(),
            groups: vec![moving()],
            autopilot: Autopilot::default(),
        };

        let heard = |node, said| credible_reports(&view, NodeId(node), said).len();
        assert_eq!(heard(4, vec![report(1, 4)]), 0, "it is no member");
        assert_eq!(heard(1, vec![report(1, 2)]), 0, "it speaks for another");
        assert_eq!(heard(1, vec![report(0, 1)]), 0, "the directory is ours");
        assert_eq!(heard(1, vec![report(1, 1), report(2, 1)]), 1);

        // Node 7 claims to lead, and reports that the move is complete. Nodes 8 and 9 have no data
        // yet.
        let mut group = moving();
        let mut said = BTreeMap::from([(NodeId(7), u64::MAX), (NodeId(8), 0)]);
        for members in [&[7, 8, 9][..], &[7], &[]] {
            group.members = nodes(members);
            assert!(!is_safe(&group, 40, &said, 1), "{members:?}");
        }

        group.members = nodes(&[7, 8, 9]);
        said.insert(NodeId(8), 39);
        assert!(!is_safe(&group, 40, &said, 1), "an entry is missing");

        said.insert(NodeId(8), 40);
        assert!(is_safe(&group, 40, &said, 2), "two of three have it all");
    }

    /// Attack: the directory's leader, node 7, says that the group has moved to it alone, and that
    /// it has the whole log.
    #[test]
    fn the_directorys_leader_alone_cannot_have_a_group_deleted() {
        let group = GroupEntry {
            voters: nodes(&[7]),
            members: nodes(&[7]),
            ..moving()
        };
        let said = BTreeMap::from([(NodeId(7), u64::MAX)]);
        assert!(!is_safe(&group, 40, &said, 2));
        assert!(is_safe(&group, 40, &said, 1), "a group without a root");
    }
}
