//! Reports the status of this vault and of the groups that it hosts.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::{GroupStatus, NodeStatus, ReplicaCondition, ReplicaStatus};
use bailiwick_consensus::GroupKind;
use bailiwick_shard::query;

use crate::Vault;
use crate::queries::read_inline;

impl Vault {
    /// Returns this vault's status, read from its own replicas.
    pub(crate) async fn status(&self) -> Result<NodeStatus, Refusal> {
        let replicas = self.replica_status()?;
        Ok(NodeStatus {
            node: self.config.node,
            name: self.config.name.clone(),
            region: self.config.region.clone(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            started_at: self.started_at,
            groups: replicas.into_iter().map(GroupStatus::from).collect(),
        })
    }

    /// Returns the status of each of this vault's replicas.
    pub(crate) fn replica_status(&self) -> Result<Vec<ReplicaStatus>, Refusal> {
        let mut replicas = Vec::new();
        for status in self.host.group_status() {
            let shard = match status.kind {
                GroupKind::Directory => None,
                GroupKind::Shard(shard) => Some(shard),
            };

            let info = match (shard, self.host.inspect(status.id)) {
                (Some(_), Ok(store)) => match read_inline(|| query::shard_info(&store)) {
                    Err(_) if self.host.is_damaged(status.id) => None,
                    info => info?,
                },
                _ => None,
            };

            let condition = if self.host.is_damaged(status.id) {
                ReplicaCondition::Damaged
            } else if self.leaving.load().contains(&status.id) {
                ReplicaCondition::Leaving
            } else {
                ReplicaCondition::Sound
            };

            let group = GroupStatus {
                id: status.id,
                shard,
                leader: status.leader,
                term: status.term,
                last_log: status.last_log,
                applied: status.applied,
                voters: status
                    .members
                    .iter()
                    .filter(|member| member.voter)
                    .map(|member| member.node)
                    .collect(),
                records: info.as_ref().map_or(0, |info| info.records),
                leaves: info.as_ref().map_or(0, |info| info.leaves),
                frozen: info.is_some_and(|info| info.frozen.is_some()),
            };
            replicas.push(ReplicaStatus::new(group, condition));
        }

        Ok(replicas)
    }
}
