//! Reports this vault's replicas that are faulty or differ from the rest of their group, and
//! handles the operator's calls to compare and repair them. The comparison itself is in
//! `bailiwick-consensus`.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::placement::{Mend, MendReplica};
use bailiwick_consensus::{Agreement, GroupStatus, ReplicaComparison};
use bailiwick_types::{GroupId, ShardId};

use crate::Vault;
use crate::placement::reconciler::administer_refusal;

/// Returns the message that explains why a replica is out of service, or `None` if it is in
/// service.
fn describe_difference(agreement: Agreement) -> Option<String> {
    match agreement {
        Agreement::Agrees | Agreement::Chosen => None,
        Agreement::Differs { index } => Some(format!(
            "this replica differs from most others at entry {index} and does not serve"
        )),
        Agreement::Disputed { index } => Some(format!(
            "replicas differ at entry {index} and no majority agrees, so none of them serves"
        )),
    }
}

impl Vault {
    /// Says why the group cannot count on this vault's replica, if it cannot.
    fn replica_fault(&self, group: GroupId) -> Option<String> {
        let fault = self.host.replica_fault(group);
        fault.or_else(|| describe_difference(self.host.agreement(group)?))
    }

    /// Returns the fault of each of this vault's replicas that has one.
    pub(crate) fn read_replica_faults(&self) -> Vec<(GroupId, String)> {
        self.host
            .group_status()
            .iter()
            .filter_map(|group| Some((group.id, self.replica_fault(group.id)?)))
            .collect()
    }

    /// Returns one message for each of these groups whose replica on this vault has a fault.
    pub(super) fn replica_faults(&self, groups: &[GroupStatus]) -> Vec<String> {
        groups
            .iter()
            .filter_map(|group| Some(format!("{}: {}", group.kind, self.replica_fault(group.id)?)))
            .collect()
    }

    /// Returns, for each of this vault's replicas, how it compares with the other known replicas.
    pub(crate) fn read_replicas(&self) -> Vec<ReplicaComparison> {
        self.host
            .group_status()
            .iter()
            .filter_map(|group| self.host.replica_comparison(group.id))
            .collect()
    }

    /// Makes all replicas of a group hash their whole contents as of one Raft log entry, and
    /// returns that entry's index.
    pub(crate) async fn compare_replicas(&self, shard: Option<ShardId>) -> Result<u64, Refusal> {
        let group = self.group(shard)?;
        self.host
            .compare_contents(group)
            .await
            .map_err(administer_refusal)
    }

    /// Repairs one of this vault's replicas. The operator must already have saved any data that
    /// only this replica has.
    pub(crate) async fn mend_replica(&self, message: MendReplica) -> Result<Accepted, Refusal> {
        let group = self.group(message.shard)?;
        tracing::warn!(group = self.group_name(group), mend = ?message.mend, "an operator is repairing a replica");
        let host = self.host.clone();
        // Spawn a task, so that the repair continues if the call times out. A large store takes
        // longer than a call may.
        tokio::spawn(async move {
            match message.mend {
                Mend::Choose => host.choose_replica(group).await,
                Mend::Rebuild => host.rebuild_replica(group).await,
            }
        })
        .await
        .map_err(|_| Refusal::Unavailable)?
        .map(|()| Accepted)
        .map_err(administer_refusal)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_replica_that_does_not_serve_says_where_it_differs() {
        assert_eq!(describe_difference(Agreement::Agrees), None);
        let differs = describe_difference(Agreement::Differs { index: 63 });
        let expected = "this replica differs from most others at entry 63 and does not serve";
        assert_eq!(differs.as_deref(), Some(expected));
        let disputed = describe_difference(Agreement::Disputed { index: 7 });
        assert!(disputed.is_some_and(|text| text.starts_with("replicas differ at entry 7")));
    }
}
