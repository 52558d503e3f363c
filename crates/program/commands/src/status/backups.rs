//! Shows how far each group's backup is behind, and when it was rehearsed. A missing backup is a
//! problem for `--check`, but a missing rehearsal is only stated. A vault itself reports a
//! configured backup that needs an operator.

use std::collections::BTreeSet;

use bailiwick_client::{Cluster, calls};
use bailiwick_types::{Jurisdiction, ShardId, Timestamp, VaultNode};
use serde::Serialize;

use super::faults::group_name;
use crate::output::listed;

/// The state of one group's backup.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub(super) struct BackupRow {
    pub(super) group: String,
    /// The region of the group's leader, whose target has the backup.
    pub(super) region: String,
    pub(super) configured: bool,
    pub(super) behind_seconds: Option<u64>,
    pub(super) error: Option<String>,
    pub(super) checked_at: Option<String>,
    pub(super) damaged_at: Option<String>,
    pub(super) rehearsed_at: Option<String>,
    pub(super) shared_key: bool,
    pub(super) checks_only_sizes: bool,
}

impl BackupRow {
    /// Asks a vault about the groups that it leads.
    pub(super) async fn read(
        cluster: &Cluster,
        node: &VaultNode,
        only: Option<Jurisdiction>,
    ) -> Vec<Self> {
        let address = &node.address;
        let asked = cluster.send_to_node(address, calls::READ_BACKUPS, &());
        let is_shown = |shard: Option<ShardId>| {
            only.is_none_or(|code| shard.is_some_and(|shard| shard.jurisdiction == code))
        };

        let statuses = asked.await.unwrap_or_default();
        let asked = cluster.send_to_node(address, calls::READ_BACKUP_CHECKS, &());
        let all_checks = asked.await.unwrap_or_default();
        let text = |time: Option<Timestamp>| time.map(|time| time.to_string());

        statuses
            .into_iter()
            .filter(|status| is_shown(status.shard))
            .map(|status| {
                let checks = all_checks
                    .iter()
                    .find(|checks| checks.shard == status.shard)
                    .cloned()
                    .unwrap_or_default();

                Self {
                    group: group_name(status.shard),
                    region: node.region.to_string(),
                    configured: status.is_configured,
                    behind_seconds: status.behind_seconds,
                    error: status.error,
                    checked_at: text(checks.checked_at),
                    damaged_at: text(checks.damaged_at),
                    rehearsed_at: text(checks.rehearsed_at),
                    shared_key: checks.is_key_shared,
                    checks_only_sizes: checks.checks_only_sizes,
                }
            })
            .collect()
    }

    fn describe(&self) -> String {
        let state = match (self.configured, self.behind_seconds) {
            (false, _) => "none; its leader has no [backup] section".to_owned(),
            (true, None) => "none yet".to_owned(),
            (true, Some(seconds)) => format!("{seconds} s behind"),
        };
        let line = format!("backup of {}: {state}", self.group);
        match (&self.error, &self.damaged_at) {
            (Some(error), _) => format!("{line}; it fails: {error}"),
            (None, Some(time)) => format!("{line}; damage was last found at {time}"),
            (None, None) => line,
        }
    }
}

/// Returns a problem for each region whose leaders make no backup, and for each of these desks.
pub(super) fn missing_backups<'a>(
    rows: &[BackupRow],
    desks: impl Iterator<Item = &'a String>,
) -> Vec<String> {
    let regions: BTreeSet<_> = rows
        .iter()
        .filter(|row| !row.configured)
        .map(|row| &row.region)
        .collect();
    let vaults = regions.into_iter().map(|region| {
        format!("the vaults in {region} have no backup; docs/backup.md explains how to add one")
    });
    let desks = desks.map(|desk| {
        format!("{desk} has no backup; docs/operators/back-up-a-desk.md explains how to add one")
    });
    vaults.chain(desks).collect()
}

/// Says since when all backups have passed a rehearsal, or names those that have not.
fn describe_rehearsals(rows: &[BackupRow]) -> Option<String> {
    let configured = rows.iter().filter(|row| row.configured);
    if let Some(time) = configured.clone().map(|row| &row.rehearsed_at).min()? {
        return Some(format!("backups: the last rehearsal passed at {time}"));
    }

    let (groups, regions): (BTreeSet<_>, BTreeSet<_>) = configured
        .filter(|row| row.rehearsed_at.is_none())
        .map(|row| (row.group.as_str(), row.region.as_str()))
        .unzip();

    Some(format!(
        "backups: no rehearsal is recorded for {}; docs/backup.md explains how to put it on a timer in {}",
        listed(groups, ""),
        listed(
            regions.iter().map(|region| format!("the region {region}")),
            ""
        )
    ))
}

/// Returns a line for each group and those about all groups, or a single line if no group has a
/// backup configured.
pub(super) fn describe_backups(rows: &[BackupRow]) -> Vec<String> {
    if !rows.is_empty() && rows.iter().all(|row| !row.configured) {
        let line = "backups: none; docs/backup.md explains how to turn them on";
        return vec![line.to_owned()];
    }

    let mut lines: Vec<_> = rows.iter().map(BackupRow::describe).collect();
    lines.sort();
    lines.extend(describe_rehearsals(rows));
    if rows.iter().any(|row| row.checks_only_sizes) {
        let line = "backups: only names and sizes are checked, because a bucket lists no digests and the vaults may not read it";
        lines.push(line.to_owned());
    }
    if rows.iter().any(|row| row.shared_key) {
        let line = "backups: a key is not tied to one region; docs/backup.md explains how to give each region its own";
        lines.push(line.to_owned());
    }

    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cluster_without_backups_is_told_so() {
        let row = |group: &str, configured, behind_seconds| BackupRow {
            group: group.to_owned(),
            configured,
            behind_seconds,
            ..BackupRow::default()
        };
        assert!(describe_backups(&[]).is_empty());
        let lines = describe_backups(&[row("FR/0", false, None), row("DE/0", false, None)]);
        assert!(lines.len() == 1 && lines[0].starts_with("backups: none"));
        let lines = describe_backups(&[row("FR/0", true, Some(12)), row("DE/0", false, None)]);
        let without = "backup of DE/0: none; its leader has no [backup] section";
        assert_eq!(lines[..2], [without, "backup of FR/0: 12 s behind"]);
        assert!(lines[2].starts_with("backups: no rehearsal is recorded for FR/0;"));
    }

    #[test]
    fn each_region_and_desk_without_a_backup_is_one_problem() {
        let rows = [("eu", true), ("us", false), ("us", false)];
        let rows = rows.map(|(region, configured)| BackupRow {
            region: region.to_owned(),
            configured,
            ..BackupRow::default()
        });
        assert!(missing_backups(&rows[..1], std::iter::empty()).is_empty());

        let problems = missing_backups(&rows, std::iter::once(&"desk-1".to_owned()));
        assert_eq!(problems.len(), 2, "{problems:?}");
        assert!(problems[0].starts_with("the vaults in us have no backup"));
        assert!(problems[1].starts_with("desk-1 has no backup"));
    }

    #[test]
    fn a_region_without_a_rehearsal_is_named() {
        let passed = Some("2027-01-08T03:00:00Z".to_owned());
        let rows = [("FR/0", "eu", passed), ("BR/0", "sa", None)];
        let rows = rows.map(|(group, region, rehearsed_at)| BackupRow {
            group: group.to_owned(),
            region: region.to_owned(),
            configured: true,
            rehearsed_at,
            ..BackupRow::default()
        });
        let line = describe_rehearsals(&rows).expect("a line");
        assert!(line.contains(" for BR/0;") && line.ends_with(" in the region sa"));
    }

    #[test]
    fn the_oldest_rehearsal_stands_for_all_groups() {
        let rows = ["2027-01-08T03:00:00Z", "2027-01-01T03:00:00Z"].map(|time| BackupRow {
            configured: true,
            rehearsed_at: Some(time.to_owned()),
            ..BackupRow::default()
        });
        let line = "backups: the last rehearsal passed at 2027-01-01T03:00:00Z";
        assert_eq!(describe_rehearsals(&rows).as_deref(), Some(line));
    }
}
