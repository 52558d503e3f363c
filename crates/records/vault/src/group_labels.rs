//! The labels by which a vault's metrics name a group.

use bailiwick_consensus::GroupKind;
use bailiwick_daemon::exposition::JurisdictionLabel;
use prometheus_client::encoding::EncodeLabelSet;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
pub(crate) struct GroupLabels {
    group: u32,
    jurisdiction: JurisdictionLabel,
    partition: u16,
}

impl GroupLabels {
    /// Returns the metric labels of a group.
    pub(crate) fn of(group: u32, kind: GroupKind) -> Self {
        let (jurisdiction, partition) = match kind {
            GroupKind::Directory => (None, 0),
            GroupKind::Shard(shard) => (Some(shard.jurisdiction), shard.partition),
        };
        Self {
            group,
            jurisdiction: JurisdictionLabel(jurisdiction),
            partition,
        }
    }
}
