//! Decides whether a retired jurisdiction's data may be deleted. The jurisdiction must be frozen,
//! and if it still has records, the operator must state their exact number.
//!
//! The number of records is the one that the nodes report. It includes records whose key period has
//! been erased. Such records no longer identify anyone, but this module cannot tell them from the
//! others.

use std::collections::BTreeMap;

use bailiwick_api::cluster::{GroupStatus, NodeStatus};
use bailiwick_types::{Jurisdiction, ShardId};

/// The data that a jurisdiction still has, as reported by its nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct RemainingData {
    /// The number of records in each group for which a node answered. If nodes disagree, the
    /// highest count is used.
    records: BTreeMap<ShardId, u64>,
    /// Whether all reporting replicas of the home group are frozen, or `None` if none has reported.
    frozen: Option<bool>,
}

/// The reason why a jurisdiction cannot be deleted.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum DeletionRefusal {
    /// No node answered for a group.
    #[error("no node answers for group {0}, so it is unknown what it holds")]
    Unknown(ShardId),
    /// The jurisdiction is not frozen, so it could still release records.
    #[error("{0} is not frozen: approved requests could still be released while it is deleted")]
    NotFrozen(Jurisdiction),
    /// The jurisdiction still has records, and the operator has not stated their number.
    #[error("{jurisdiction} still has {records} records")]
    Records {
        /// The jurisdiction that was to be deleted.
        jurisdiction: Jurisdiction,
        /// The number of remaining records.
        records: u64,
    },
    /// The operator has given the wrong number of records.
    #[error("--force says {named} records, but {jurisdiction} has {records}")]
    OtherCount {
        /// The jurisdiction that was to be deleted.
        jurisdiction: Jurisdiction,
        /// The number of records that the operator stated with `--force`.
        named: u64,
        /// The number of records that the jurisdiction actually has.
        records: u64,
    },
}

impl DeletionRefusal {
    /// Returns advice on what the operator must do before the jurisdiction can be deleted.
    pub(super) fn remedy(&self) -> String {
        match self {
            Self::Unknown(_) => "start the group's nodes; `bailiwick status` shows them".to_owned(),
            Self::NotFrozen(jurisdiction) => {
                format!("first run `bailiwick operator freeze {jurisdiction}`")
            }
            Self::Records { .. } => {
                "wait until its keys and records are erased; if a court or a contract demands \
                 deletion now, give the number of records with --force"
                    .to_owned()
            }
            Self::OtherCount { .. } => {
                "--dry-run shows the current number of records; give that".to_owned()
            }
        }
    }
}

impl RemainingData {
    /// Summarises a jurisdiction's remaining data from the statuses of the nodes that answered.
    pub(super) fn from_statuses(jurisdiction: Jurisdiction, statuses: &[NodeStatus]) -> Self {
        let mut remaining = Self::default();
        for status in statuses {
            for group in &status.groups {
                if let Some(shard) = group
                    .shard
                    .filter(|shard| shard.jurisdiction == jurisdiction)
                {
                    remaining.add(shard, group);
                }
            }
        }
        remaining
    }

    fn add(&mut self, shard: ShardId, group: &GroupStatus) {
        let records = self.records.entry(shard).or_default();
        *records = group.records.max(*records);
        if shard.partition == 0 {
            self.frozen = Some(group.frozen && self.frozen.unwrap_or(true));
        }
    }

    /// Returns the total number of records in all groups.
    pub(super) fn records(&self) -> u64 {
        self.records.values().sum()
    }

    /// Checks that the jurisdiction's data may be deleted. `groups` are its groups according to the
    /// directory, and `named` is the number of records that the operator stated.
    ///
    /// # Errors
    /// Returns a [`DeletionRefusal`] with the reason if the data may not be deleted.
    pub(super) fn check(
        &self,
        code: Jurisdiction,
        groups: &[ShardId],
        named: Option<u64>,
    ) -> Result<(), DeletionRefusal> {
        let unheard = groups
            .iter()
            .find(|shard| !self.records.contains_key(shard));
        if let Some(shard) = unheard {
            return Err(DeletionRefusal::Unknown(*shard));
        }
        if self.frozen != Some(true) {
            return Err(DeletionRefusal::NotFrozen(code));
        }

        let jurisdiction = code;
        let records = self.records();
        match named {
            None if records == 0 => Ok(()),
            None => Err(DeletionRefusal::Records {
                jurisdiction,
                records,
            }),
            Some(named) if named != records => Err(DeletionRefusal::OtherCount {
                jurisdiction,
                named,
                records,
            }),
            Some(_) => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{GroupId, NodeId, Timestamp};

    use super::*;

    fn french() -> Jurisdiction {
        "FR".parse().expect("a code")
    }

    fn shard(partition: u16) -> ShardId {
        ShardId {
            jurisdiction: french(),
            partition,
        }
    }

    fn node(id: u64, groups: &[(u16, u64, bool)]) -> NodeStatus {
        let group = |(partition, records, frozen): &(u16, u64, bool)| GroupStatus {
            id: GroupId(u32::from(*partition) + 1),
            shard: Some(shard(*partition)),
            leader: None,
            term: 1,
            last_log: 1,
            applied: 1,
            voters: vec![NodeId(id)],
            records: *records,
            leaves: 1,
            frozen: *frozen,
        };

        NodeStatus {
            node: NodeId(id),
            name: format!("vault-{id}").parse().expect("a name"),
            region: "eu".parse().expect("a region"),
            version: "0".to_owned(),
            started_at: Timestamp(0),
            groups: groups.iter().map(group).collect(),
        }
    }

    fn checked(
        nodes: &[NodeStatus],
        groups: &[ShardId],
        named: Option<u64>,
    ) -> Result<(), DeletionRefusal> {
        RemainingData::from_statuses(french(), nodes).check(french(), groups, named)
    }

    #[test]
    fn deletion_requires_a_freeze_and_the_exact_record_count() {
        let both = [shard(0), shard(1)];

        // For each group, the highest count of any node is used.
        let frozen = [
            node(1, &[(0, 7, true), (1, 2, true)]),
            node(2, &[(0, 5, true)]),
        ];

        let jurisdiction = french();
        let records = 9;
        let refused = checked(&frozen, &both, None);
        assert_eq!(
            refused,
            Err(DeletionRefusal::Records {
                jurisdiction,
                records
            })
        );

        let refused = checked(&frozen, &both, Some(7));
        assert_eq!(
            refused,
            Err(DeletionRefusal::OtherCount {
                jurisdiction,
                named: 7,
                records
            })
        );
        assert_eq!(checked(&frozen, &both, Some(9)), Ok(()));

        // A single node that does not know about the freeze blocks the deletion.
        let half = [node(1, &[(0, 0, true)]), node(2, &[(0, 0, false)])];
        let refused = checked(&half, &both[..1], None);
        assert_eq!(refused, Err(DeletionRefusal::NotFrozen(jurisdiction)));

        let empty = [node(1, &[(0, 0, true)])];
        assert_eq!(checked(&empty, &both[..1], None), Ok(()));

        // A group for which no node answered might still hold records.
        let refused = checked(&empty, &both, None);
        assert_eq!(refused, Err(DeletionRefusal::Unknown(shard(1))));
    }
}
