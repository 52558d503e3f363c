//! The state of each group's backup on this vault, and how the metrics and `bailiwick status` show
//! it. A group without a backup is reported too, because an alert cannot fire on an absent series.

use std::collections::BTreeMap;
use std::fmt::Error;
use std::sync::Mutex;

use bailiwick_api::services::BackupStatus;
use bailiwick_consensus::{GroupKind, GroupStatus, OtherReplica};
use bailiwick_service::clock;
use bailiwick_service::exposition::Exposition;
use bailiwick_types::{GroupId, ShardId};
use prometheus_client::registry::Unit;

use super::MAX_BEHIND_SECONDS;
use crate::metrics::groups::GroupLabels;
use crate::{Vault, lock};

/// The number of failed bases in a row from which an operator is needed.
const LASTING_FAILURES: u32 = 3;

/// The end of the chain to which this vault adds. Times are Unix times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Chain {
    pub(super) id: u64,
    /// The term in which this vault leads. After another term, the target must be listed again.
    pub(super) term: u64,
    pub(super) index: u64,
    pub(super) time: u64,
    /// The time of the chain's newest base, or `None` if it has none yet.
    pub(super) base_time: Option<u64>,
    /// Whether an earlier leader wrote a part of the chain.
    pub(super) is_inherited: bool,
}

impl Chain {
    /// Returns whether the chain may have come from a replica that has turned out to be wrong. Its
    /// leader wrote the objects before the replicas were compared.
    pub(super) fn is_suspect(&self, others: &[OtherReplica]) -> bool {
        let differs =
            |other: &OtherReplica| other.differs_at.is_some() || !other.agreement.serves();
        self.is_inherited && others.iter().any(differs)
    }
}

/// The latest attempts to write one kind of object.
#[derive(Clone, Debug, Default)]
pub(super) struct Attempts {
    /// When the last attempt began, by this vault's clock.
    pub(super) last_time: u64,
    pub(super) failures_in_a_row: u32,
    pub(super) error: Option<String>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct GroupBackup {
    pub(super) chain: Option<Chain>,
    /// The last moment that a restore could reach, or 0 if no backup is known.
    pub(super) reach: u64,
    /// When this vault began to lead the group, or `None` if it does not lead.
    pub(super) leading_since: Option<u64>,
    pub(super) increments: Attempts,
    pub(super) bases: Attempts,
    pub(super) failures: u64,
}

impl GroupBackup {
    fn error(&self) -> Option<&String> {
        self.increments.error.as_ref().or(self.bases.error.as_ref())
    }

    /// Describes what is wrong with a backup that needs an operator.
    pub(super) fn fault(&self, now: u64) -> Option<String> {
        let since = Some(self.reach).filter(|reach| *reach > 0);
        let behind = now.saturating_sub(since.unwrap_or(self.leading_since?));
        let state = match (behind > MAX_BEHIND_SECONDS, since) {
            (true, Some(_)) => format!("its backup is {} minutes behind", behind / 60),
            (true, None) => "it has no backup".to_owned(),
            _ if self.bases.failures_in_a_row >= LASTING_FAILURES => {
                "its full backups fail".to_owned()
            }
            _ => return None,
        };
        Some(match self.error() {
            Some(error) => format!("{state}: {error}"),
            None => state,
        })
    }
}

/// The state of each group's backup.
#[derive(Default)]
pub(crate) struct Progress(Mutex<BTreeMap<GroupId, GroupBackup>>);

impl Progress {
    pub(super) fn update(&self, group: GroupId, change: impl FnOnce(&mut GroupBackup)) {
        change(lock(&self.0).entry(group).or_default());
    }

    pub(super) fn of(&self, group: GroupId) -> GroupBackup {
        lock(&self.0).get(&group).cloned().unwrap_or_default()
    }
}

pub(super) fn shard_of(status: &GroupStatus) -> Option<ShardId> {
    match status.kind {
        GroupKind::Directory => None,
        GroupKind::Shard(shard) => Some(shard),
    }
}

impl Vault {
    pub(super) fn led_groups(&self) -> Vec<GroupStatus> {
        let mut statuses = self.host.group_status();
        statuses.retain(|status| self.host.is_leader(status.id));
        statuses
    }

    /// Returns the state of the backup of each group that this vault leads.
    pub(crate) fn read_backups(&self) -> Vec<BackupStatus> {
        let now = clock::now().seconds();
        let describe = |group: &GroupStatus| {
            let backup = self.backups.of(group.id);
            let mut status = BackupStatus::default();
            status.shard = shard_of(group);
            status.is_configured = self.config.backup.is_some();
            status.behind_seconds = (backup.reach > 0).then(|| now.saturating_sub(backup.reach));
            status.error = backup.error().cloned();
            status
        };
        self.led_groups().iter().map(describe).collect()
    }

    /// Returns a line about each configured backup that needs an operator, for `bailiwick status`.
    pub(crate) fn backup_faults(&self) -> Vec<String> {
        let now = clock::now().seconds();
        let describe = |group: &GroupStatus| {
            let fault = self.backups.of(group.id).fault(now)?;
            Some(format!("{}: {fault}", group.kind))
        };
        self.led_groups().iter().filter_map(describe).collect()
    }

    /// Writes the backup metrics of every group that this vault hosts.
    pub(crate) fn encode_backups(
        &self,
        metrics: &mut Exposition<'_>,
        statuses: &[GroupStatus],
    ) -> Result<(), Error> {
        let samples = |read: fn(GroupBackup) -> u64| {
            statuses.iter().map(move |status| {
                let value = read(self.backups.of(status.id));
                (GroupLabels::of(status.id.0, status.kind), value as f64)
            })
        };
        let is_configured = f64::from(self.config.backup.is_some());
        metrics.gauge(
            "bailiwick_backup_configured",
            None,
            "Whether this node is configured to write the group's backup while it leads",
            (statuses.iter())
                .map(|status| (GroupLabels::of(status.id.0, status.kind), is_configured)),
        )?;
        metrics.gauge(
            "bailiwick_backup_reach_timestamp",
            Some(Unit::Seconds),
            "The last moment that the group's backup is known to cover (Unix time), or 0",
            samples(|backup| backup.reach),
        )?;
        metrics.counter(
            "bailiwick_backup_failures",
            None,
            "Bases and increments of the group's backup that were not written",
            samples(|backup| backup.failures),
        )
    }
}
