//! Watches for jurisdictions that have a group without a leader. An edge thereby learns that it
//! cannot store records before any record is refused.
//!
//! Only a leader's own answer counts, because it shows both that a majority supports the leader and
//! that the edge can reach it. Other nodes' answers only help to find the leader. The `unconfirmed`
//! module checks whether a leader is honest.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_api::cluster::{ClusterDescription, GroupDescription};
use bailiwick_types::{GroupId, Jurisdiction, NodeId};
use futures::future::join_all;

use crate::calls;
use crate::cluster::Cluster;
use crate::lock;

/// How often to ask the vaults for their leaders.
const CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// How long to wait for a vault's answer. It exceeds the connection timeout, so that a slow vault
/// is not mistaken for a dead one.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(3);

/// Watches whether the groups of some jurisdictions have leaders, until it is dropped.
pub struct LeaderWatch {
    without: Arc<Mutex<BTreeSet<Jurisdiction>>>,
}

impl LeaderWatch {
    /// Starts watching in a background task.
    pub fn start(cluster: Cluster, jurisdictions: BTreeSet<Jurisdiction>) -> Self {
        let without = Arc::new(Mutex::default());
        let watched = Arc::downgrade(&without);
        let mut leaders = Leaders::default();
        tokio::spawn(async move {
            let mut before = BTreeSet::new();
            loop {
                tokio::time::sleep(CHECK_INTERVAL).await;
                let found = leaders.probe_leaders(&cluster, &jurisdictions).await;
                let Some(without) = watched.upgrade() else {
                    return;
                };

                // Report a jurisdiction only after two failed checks in a row. A normal election is
                // over by the second check.
                *lock(&without) = found.intersection(&before).copied().collect();
                before = found;
            }
        });

        Self { without }
    }

    /// Returns the jurisdictions that cannot store all records at the moment, because a group has
    /// no leader.
    pub fn without_leader(&self) -> BTreeSet<Jurisdiction> {
        lock(&self.without).clone()
    }
}

/// The last reported leader of each group, which the next check asks first.
#[derive(Default)]
struct Leaders {
    named: BTreeMap<GroupId, NodeId>,
}

/// The progress of one round of asking the vaults whether every group has a leader.
#[derive(Default)]
struct ProbeRound {
    asked: BTreeSet<NodeId>,
    /// Groups whose leader has answered.
    led: BTreeSet<GroupId>,
}

impl Leaders {
    /// Asks nodes until every group's leader has answered or no node is left to ask. Returns the
    /// jurisdictions that have a group whose leader did not answer.
    async fn probe_leaders(
        &mut self,
        cluster: &Cluster,
        jurisdictions: &BTreeSet<Jurisdiction>,
    ) -> BTreeSet<Jurisdiction> {
        let described = match cluster.cached_description() {
            Some(described) => Some(described),
            None => tokio::time::timeout(ANSWER_TIMEOUT, cluster.describe())
                .await
                .ok()
                .and_then(Result::ok),
        };

        let Some(mut description) = described else {
            // No vault is reachable, so no jurisdiction can store records.
            return jurisdictions.clone();
        };

        let mut look = ProbeRound::default();
        loop {
            let open = look.open(&description, jurisdictions);
            let next = self.next(&look, &open);
            if next.is_empty() {
                return open
                    .iter()
                    .filter_map(|group| group.shard)
                    .map(|shard| shard.jurisdiction)
                    .collect();
            }

            let asked = next
                .iter()
                .filter_map(|node| description.node(*node))
                .map(|node| {
                    let address = &node.address;
                    cluster.send_to_node_within(address, calls::DIRECTORY, &(), ANSWER_TIMEOUT)
                });
            let answers = join_all(asked).await;

            look.asked.extend(next);
            for answer in answers.into_iter().flatten() {
                self.record_description(&mut look, &answer);
                description = answer;
            }
        }
    }

    /// Returns the vaults to ask next about the groups whose leader has not answered yet (`open`).
    /// For each group, this is its reported leader if that has not been asked yet, and otherwise
    /// all of its remaining voters.
    fn next(&self, look: &ProbeRound, open: &[&GroupDescription]) -> BTreeSet<NodeId> {
        let is_new = |node: &&NodeId| !look.asked.contains(node);
        let of_group = |group: &&GroupDescription| -> Vec<NodeId> {
            match self.named.get(&group.id).filter(is_new) {
                Some(leader) => vec![*leader],
                None => group.voters.iter().filter(is_new).copied().collect(),
            }
        };
        open.iter().flat_map(of_group).collect()
    }

    fn record_description(&mut self, look: &mut ProbeRound, answer: &ClusterDescription) {
        for group in &answer.groups {
            let Some(leader) = group.leader else { continue };
            self.named.insert(group.id, leader);
            if leader == answer.answered_by {
                look.led.insert(group.id);
            }
        }
    }
}

impl ProbeRound {
    /// Returns the groups whose leader has not answered yet.
    fn open<'a>(
        &self,
        description: &'a ClusterDescription,
        jurisdictions: &BTreeSet<Jurisdiction>,
    ) -> Vec<&'a GroupDescription> {
        let is_open = |group: &&GroupDescription| {
            group
                .shard
                .is_some_and(|shard| jurisdictions.contains(&shard.jurisdiction))
                && !self.led.contains(&group.id)
        };
        description.groups.iter().filter(is_open).collect()
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::ShardId;

    use super::*;

    const FRENCH: GroupId = GroupId(1);

    /// Builds a description, as node `by` would give it, of a cluster with France on nodes 1 to 3.
    fn described(by: u64, leader: Option<u64>) -> ClusterDescription {
        let french = "FR".parse().expect("a code");
        ClusterDescription {
            cluster: None,
            version: 1,
            answered_by: NodeId(by),
            nodes: Vec::new(),
            groups: vec![GroupDescription {
                id: FRENCH,
                shard: Some(ShardId::home(french)),
                voters: (1..=3).map(NodeId).collect(),
                leader: leader.map(NodeId),
            }],
        }
    }

    #[test]
    fn a_leader_counts_once_it_has_answered_itself() {
        let jurisdictions = BTreeSet::from(["FR".parse().expect("a code")]);
        let mut leaders = Leaders::default();
        let mut look = ProbeRound::default();
        let mut tell = |answer: &ClusterDescription| {
            look.asked.insert(answer.answered_by);
            leaders.record_description(&mut look, answer);
            let open = look.open(answer, &jurisdictions);
            (open.len(), leaders.next(&look, &open))
        };

        let others = [NodeId(2), NodeId(3)].into();
        assert_eq!(tell(&described(1, None)), (1, others));

        // Node 2 names node 3 as the leader. Node 3 is asked next, but has lost its majority.
        assert_eq!(tell(&described(2, Some(3))), (1, [NodeId(3)].into()));
        assert_eq!(tell(&described(3, None)), (1, [].into()), "nobody is left");
        assert_eq!(tell(&described(3, Some(3))), (0, [].into()));

        // The next check starts with the last known leader.
        let look = ProbeRound::default();
        let answer = described(1, None);
        let open = look.open(&answer, &jurisdictions);
        assert_eq!(leaders.next(&look, &open), [NodeId(3)].into());
    }
}
