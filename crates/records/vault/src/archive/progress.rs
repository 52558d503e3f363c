//! The state of each group's backup on this vault, and how the metrics and `bailiwick status` show
//! it. A group without a backup is reported too, because an alert cannot fire on an absent series.

use std::collections::BTreeMap;
use std::fmt::Error;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

use bailiwick_api::services::{BackupChecks, BackupStatus};
use bailiwick_consensus::{GroupKind, GroupStatus};
use bailiwick_daemon::clock;
use bailiwick_daemon::exposition::Exposition;
use bailiwick_types::{GroupId, ShardId, Timestamp};
use prometheus_client::registry::Unit;

use super::MAX_BEHIND_SECONDS;
use super::chain::Chain;
use crate::group_labels::GroupLabels;
use crate::{Vault, lock};

/// The number of failed bases or checks in a row from which an operator is needed.
const LASTING_FAILURES: u32 = 3;

/// The latest attempts at one kind of work.
#[derive(Clone, Debug, Default)]
pub(super) struct Attempts {
    /// When the last attempt to write began, by this vault's clock.
    pub(super) last_time: u64,
    pub(super) failures_in_a_row: u32,
    pub(super) error: Option<String>,
}

impl Attempts {
    /// Records the outcome of an attempt.
    pub(super) fn note(&mut self, error: Option<String>) {
        let failures = self.failures_in_a_row.saturating_add(1);
        self.failures_in_a_row = if error.is_some() { failures } else { 0 };
        self.error = error;
    }

    fn keep_failing(&self) -> bool {
        self.failures_in_a_row >= LASTING_FAILURES
    }
}

/// The state of one group's backup. Times are Unix times, and 0 stands for none.
#[derive(Clone, Debug, Default)]
pub(super) struct GroupBackup {
    pub(super) chain: Option<Chain>,
    /// The last moment that a restore is known to reach.
    pub(super) reach: u64,
    /// When this vault began to lead the group, or `None` if it does not lead.
    pub(super) leading_since: Option<u64>,
    pub(super) increments: Attempts,
    pub(super) bases: Attempts,
    pub(super) listings: Attempts,
    pub(super) readings: Attempts,
    pub(super) failures: u64,
    /// The damage that no new base has replaced yet.
    pub(super) damage: Option<String>,
    /// Whether a base is due early, because the chain has objects that cannot be checked.
    pub(super) wants_base: bool,
    /// Whether the objects must be read, because the target lists no digests.
    pub(super) needs_reading: bool,
    /// Whether the bucket refused the last attempt to read them.
    pub(super) is_unreadable: bool,
    /// The last chain that has passed a check.
    pub(super) verified: Option<Chain>,
    pub(super) checked_at: u64,
    pub(super) damaged_at: u64,
    pub(super) rehearsed_at: u64,
}

impl GroupBackup {
    fn error(&self) -> Option<&String> {
        [
            &self.increments,
            &self.bases,
            &self.listings,
            &self.readings,
        ]
        .into_iter()
        .find_map(|attempts| attempts.error.as_ref())
        .or(self.damage.as_ref())
    }

    /// Returns whether the checks work. Without them, new increments are not known to be of use.
    pub(super) fn can_be_checked(&self) -> bool {
        !self.listings.keep_failing() && !self.readings.keep_failing()
    }

    /// Describes what is wrong with a backup that needs an operator.
    pub(super) fn fault(&self, now: u64) -> Option<String> {
        let since = Some(self.reach).filter(|reach| *reach > 0);
        let behind = now.saturating_sub(since.unwrap_or(self.leading_since?));
        let state = match (behind > MAX_BEHIND_SECONDS, since) {
            _ if self.damage.is_some() => "its backup waits for a new base".to_owned(),
            (true, Some(_)) => format!("its backup is {} minutes behind", behind / 60),
            (true, None) => "it has no backup".to_owned(),
            _ if self.bases.keep_failing() => "its full backups fail".to_owned(),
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
pub(crate) struct Progress {
    groups: Mutex<BTreeMap<GroupId, GroupBackup>>,
    /// Whether this vault writes with a key that belongs to no region.
    pub(super) has_common_key: AtomicBool,
}

impl Progress {
    pub(super) fn update(&self, group: GroupId, change: impl FnOnce(&mut GroupBackup)) {
        change(lock(&self.groups).entry(group).or_default());
    }

    /// Returns the number of groups that this vault hosts or has hosted since its start.
    pub(super) fn group_count(&self) -> usize {
        lock(&self.groups).len()
    }

    pub(super) fn of(&self, group: GroupId) -> GroupBackup {
        lock(&self.groups).get(&group).cloned().unwrap_or_default()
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

    /// Returns when the backup of each group that this vault leads was checked and rehearsed.
    pub(crate) fn read_backup_checks(&self) -> Vec<BackupChecks> {
        let is_key_shared = self.backups.has_common_key.load(Ordering::Relaxed)
            && self.local_directory().is_some_and(|view| {
                view.nodes
                    .iter()
                    .any(|node| node.region != self.config.region)
            });

        let time = |seconds: u64| (seconds > 0).then(|| Timestamp::from_seconds(seconds));
        let describe = |group: &GroupStatus| {
            let backup = self.backups.of(group.id);
            let mut checks = BackupChecks::default();
            checks.shard = shard_of(group);
            checks.checked_at = time(backup.checked_at);
            checks.damaged_at = time(backup.damaged_at);
            checks.rehearsed_at = time(backup.rehearsed_at);
            checks.is_key_shared = is_key_shared;
            checks.checks_only_sizes = backup.needs_reading && backup.is_unreadable;

            checks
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
            statuses
                .iter()
                .map(|status| (GroupLabels::of(status.id.0, status.kind), is_configured)),
        )?;

        metrics.gauge(
            "bailiwick_backup_reach_timestamp",
            Some(Unit::Seconds),
            "The last moment that the group's backup is known to cover (Unix time), or 0",
            samples(|backup| backup.reach),
        )?;
        metrics.gauge(
            "bailiwick_backup_damage_timestamp",
            Some(Unit::Seconds),
            "When this node last found an object of the group's backup missing or changed (Unix time), or 0",
            samples(|backup| backup.damaged_at),
        )?;

        metrics.gauge(
            "bailiwick_backup_rehearsal_timestamp",
            Some(Unit::Seconds),
            "When a recorded rehearsal last restored the group's backup (Unix time), or 0",
            samples(|backup| backup.rehearsed_at),
        )?;

        metrics.counter(
            "bailiwick_backup_failures",
            None,
            "Bases and increments of the group's backup that were not written",
            samples(|backup| backup.failures),
        )
    }
}
