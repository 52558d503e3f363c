//! Shows how far each group's backup is behind. A missing backup is stated, but is no problem for
//! `--check`; a vault itself reports a configured backup that needs an operator.

use bailiwick_client::{Cluster, calls};
use bailiwick_types::{Jurisdiction, ShardId};
use serde::Serialize;

use super::faults::group_name;

/// The state of one group's backup.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub(super) struct BackupRow {
    pub(super) group: String,
    pub(super) configured: bool,
    pub(super) behind_seconds: Option<u64>,
    pub(super) error: Option<String>,
}

impl BackupRow {
    /// Asks a vault about the groups that it leads. A vault of an earlier release gives no rows.
    pub(super) async fn read(
        cluster: &Cluster,
        address: &str,
        only: Option<Jurisdiction>,
    ) -> Vec<Self> {
        let asked = cluster.send_to_node(address, calls::READ_BACKUPS, &());
        let is_shown = |shard: Option<ShardId>| {
            only.is_none_or(|code| shard.is_some_and(|shard| shard.jurisdiction == code))
        };
        let statuses = asked.await.unwrap_or_default();
        statuses
            .into_iter()
            .filter(|status| is_shown(status.shard))
            .map(|status| Self {
                group: group_name(status.shard),
                configured: status.is_configured,
                behind_seconds: status.behind_seconds,
                error: status.error,
            })
            .collect()
    }

    fn describe(&self) -> String {
        let state = match (self.configured, self.behind_seconds) {
            (false, _) => "none; its leader has no [backup] section".to_owned(),
            (true, None) => "none yet".to_owned(),
            (true, Some(seconds)) => format!("{seconds} s behind"),
        };
        match &self.error {
            Some(error) => format!("backup of {}: {state}; it fails: {error}", self.group),
            None => format!("backup of {}: {state}", self.group),
        }
    }
}

/// Returns a line for each group, or a single line if no group has a backup configured.
pub(super) fn describe_backups(rows: &[BackupRow]) -> Vec<String> {
    if !rows.is_empty() && rows.iter().all(|row| !row.configured) {
        let line = "backups: none; docs/backup.md explains how to turn them on";
        return vec![line.to_owned()];
    }
    let mut lines: Vec<_> = rows.iter().map(BackupRow::describe).collect();
    lines.sort();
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
            error: None,
        };
        assert!(describe_backups(&[]).is_empty());
        let lines = describe_backups(&[row("FR/0", false, None), row("DE/0", false, None)]);
        assert!(lines.len() == 1 && lines[0].starts_with("backups: none"));
        let lines = describe_backups(&[row("FR/0", true, Some(12)), row("DE/0", false, None)]);
        let without = "backup of DE/0: none; its leader has no [backup] section";
        assert_eq!(lines, [without, "backup of FR/0: 12 s behind"]);
    }
}
