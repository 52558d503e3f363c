//! Tells the metrics and `bailiwick status` whether each group has a scheduled snapshot. A group
//! that never had one is reported too, because an alert cannot fire on a series that is absent.

use std::collections::BTreeMap;
use std::fmt::Error;
use std::path::PathBuf;
use std::sync::Mutex;

use bailiwick_consensus::{GroupKind, GroupStatus};
use bailiwick_daemon::clock;
use bailiwick_daemon::exposition::Exposition;
use prometheus_client::registry::Unit;

use super::folder::file_age;
use super::schedule::subject;
use crate::group_labels::GroupLabels;
use crate::{Vault, lock};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct GroupProgress {
    /// When the group's newest file was written, in Unix time, or 0 if there is none.
    newest: u64,
    failures: u64,
    /// Whether the last attempt failed, and a snapshot is still due.
    is_failing: bool,
}

/// The state of each group's scheduled snapshots, by the group's name in file names.
#[derive(Default)]
pub(super) struct Progress(Mutex<BTreeMap<String, GroupProgress>>);

impl Progress {
    /// Takes the dates from the folder's newest files, so that they survive a restart.
    pub(super) fn found(&self, newest: &BTreeMap<&str, &PathBuf>) {
        let now = clock::now().seconds();
        // Read the dates before taking the lock, because a file server may hang.
        let dates: Vec<_> = newest
            .iter()
            .filter_map(|(subject, path)| Some((*subject, file_age(path)?.as_secs())))
            .collect();
        let mut groups = lock(&self.0);
        groups.values_mut().for_each(|group| group.newest = 0);
        for (subject, age) in dates {
            groups.entry(subject.to_owned()).or_default().newest = now.saturating_sub(age);
        }
    }

    /// Records that a group needs no snapshot from this vault now.
    pub(super) fn not_due(&self, subject: &str) {
        if let Some(group) = lock(&self.0).get_mut(subject) {
            group.is_failing = false;
        }
    }

    /// Records the result of an attempt.
    pub(super) fn attempted(&self, subject: &str, is_written: bool) {
        let mut groups = lock(&self.0);
        let group = groups.entry(subject.to_owned()).or_default();
        group.is_failing = !is_written;
        if is_written {
            group.newest = clock::now().seconds();
        } else {
            group.failures += 1;
        }
    }

    fn of(&self, subject: &str) -> GroupProgress {
        lock(&self.0).get(subject).copied().unwrap_or_default()
    }
}

impl Vault {
    fn snapshot_progress(&self, kind: GroupKind) -> GroupProgress {
        self.snapshots.progress.of(&subject(match kind {
            GroupKind::Directory => None,
            GroupKind::Shard(shard) => Some(shard),
        }))
    }

    /// Writes the snapshot metrics of every group that this vault hosts.
    pub(crate) fn encode_snapshots(
        &self,
        metrics: &mut Exposition<'_>,
        statuses: &[GroupStatus],
    ) -> Result<(), Error> {
        let samples = |read: fn(GroupProgress) -> u64| {
            statuses.iter().map(move |status| {
                let value = read(self.snapshot_progress(status.kind));
                (GroupLabels::of(status.id.0, status.kind), value as f64)
            })
        };
        metrics.gauge(
            "bailiwick_snapshot_last_success_timestamp",
            Some(Unit::Seconds),
            "When the group's newest snapshot in this node's folder was written (Unix time), or 0",
            samples(|group| group.newest),
        )?;

        metrics.counter(
            "bailiwick_snapshot_failures",
            None,
            "Scheduled snapshots that were not written or not verified",
            samples(|group| group.failures),
        )
    }

    /// Returns a line about each group whose snapshots fail, for `bailiwick status`.
    pub(crate) fn snapshot_faults(&self) -> Vec<String> {
        let failing = |status: GroupStatus| {
            let name = match status.kind {
                GroupKind::Directory => "directory".to_owned(),
                GroupKind::Shard(shard) => shard.to_string(),
            };
            let is_failing = self.snapshot_progress(status.kind).is_failing;
            is_failing.then(|| format!("{name}: scheduled snapshots fail; its log says why"))
        };
        let statuses = self.host.group_status();
        statuses.into_iter().filter_map(failing).collect()
    }
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, SystemTime};

    use super::*;

    #[test]
    fn the_date_is_that_of_the_newest_file_or_zero() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("FR-20260101T000000Z-9.bwsave");
        let then = SystemTime::now() - Duration::from_hours(2);
        let file = std::fs::File::create(&path);
        file.and_then(|file| file.set_modified(then)).expect("aged");
        let progress = Progress::default();
        progress.found(&BTreeMap::from([("FR", &path)]));
        let age = clock::now().seconds() - progress.of("FR").newest;
        assert!((7199..7300).contains(&age), "{age}");
        assert_eq!(progress.of("DE").newest, 0);
        progress.found(&BTreeMap::new());
        assert_eq!(progress.of("FR").newest, 0);
    }

    #[test]
    fn a_group_is_failing_until_it_needs_no_snapshot() {
        let progress = Progress::default();
        let state = || {
            let group = progress.of("FR");
            (group.is_failing, group.failures, group.newest > 0)
        };
        progress.attempted("FR", false);
        assert_eq!(state(), (true, 1, false));
        progress.not_due("FR");
        assert_eq!(state(), (false, 1, false));
        progress.attempted("FR", false);
        progress.attempted("FR", true);
        assert_eq!(state(), (false, 2, true));
    }
}
