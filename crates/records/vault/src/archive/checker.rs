//! Has each leader inspect its groups' backups, and ask for a new base if one is damaged.
//!
//! A small backup is checked every two minutes. The pause grows with the work that the last check
//! took, but every backup is listed at least four times a day, and read at least twice.

use std::collections::BTreeMap;

use anyhow::Context;
use bailiwick_consensus::GroupStatus;
use bailiwick_daemon::clock;
use bailiwick_types::GroupId;
use bytes::Bytes;

use super::chain::Chain;
use super::inspection::{Depth, Findings, Inspection, is_refusal};
use super::name::Rehearsal;
use super::objects::Uploader;
use super::progress::{GroupBackup, shard_of};
use super::{DAY_SECONDS, MAX_LEAD_SECONDS, TICK};
use crate::Vault;

/// The number of listed names that lengthen the pause by one increment's period.
const NAMES_PER_PERIOD: u64 = 200;
/// The average rate at which a backup is read, unless it is too large for that.
const READ_BYTES_PER_SECOND: u64 = 64 << 10;

/// A group's last check.
struct Turn {
    chain: Chain,
    time: u64,
    pause: u64,
}

impl Vault {
    /// Checks the backups at one depth. Each depth has its own loop, because reading can take
    /// hours.
    pub(super) async fn check_backups(&self, uploader: &Uploader, depth: Depth) {
        let mut turns: BTreeMap<GroupId, Turn> = BTreeMap::new();
        loop {
            for group in self.led_groups() {
                let now = clock::now().seconds();
                let backup = self.backups.of(group.id);
                let Some(chain) = backup.chain.filter(|chain| {
                    chain.term == group.term
                        && chain.base_time.is_some()
                        && chain.time <= now + MAX_LEAD_SECONDS
                }) else {
                    continue;
                };

                let last = turns.get(&group.id);
                let has_waited = last.is_none_or(|turn| now.abs_diff(turn.time) >= turn.pause);
                let is_due = match depth {
                    Depth::Listing => {
                        has_waited || last.is_some_and(|turn| !turn.chain.is_same(&chain))
                    }
                    Depth::Reading => has_waited && backup.needs_reading,
                };

                if is_due {
                    let pause = self.check_backup(uploader, &group, chain, depth).await;
                    turns.insert(
                        group.id,
                        Turn {
                            chain,
                            time: now,
                            pause,
                        },
                    );
                }
            }

            tokio::time::sleep(TICK).await;
        }
    }

    /// Checks one group's backup, and returns the seconds until the next check.
    async fn check_backup(
        &self,
        uploader: &Uploader,
        group: &GroupStatus,
        chain: Chain,
        depth: Depth,
    ) -> u64 {
        let every = uploader.section.every_seconds;
        let result = self.inspect_backup(uploader, group, chain, depth).await;
        let error = result.as_ref().err().map(|error| format!("{error:#}"));
        let is_refused = result.as_ref().is_err_and(is_refusal);
        if depth == Depth::Reading {
            self.backups
                .update(group.id, |backup| backup.is_unreadable = is_refused);
        }
        if depth == Depth::Reading && is_refused {
            tracing::warn!(group = %group.kind, error, "the bucket lists no digests, and this vault may not read it, so only the sizes of its objects are checked");
            return longest_pause(depth);
        }

        if let Some(error) = &error {
            tracing::error!(group = %group.kind, error, "cannot check the backup");
        }

        self.backups.update(group.id, |backup| match depth {
            Depth::Listing => backup.listings.note(error),
            Depth::Reading => backup.readings.note(error),
        });

        let Ok(findings) = result else {
            return pause_after(&Findings::default(), depth, every);
        };
        if let Some(defect) = &findings.defect {
            tracing::error!(group = %group.kind, defect = defect.description, "the backup is damaged, so a new base is written");
        }

        let now = clock::now().seconds();
        self.backups.update(group.id, |backup| {
            note_findings(backup, chain, depth, &findings, now)
        });
        if let Some(rehearsal) = findings.rehearsal.filter(|_| depth == Depth::Listing) {
            keep_rehearsal(uploader, rehearsal, now).await;
        }

        pause_after(&findings, depth, every)
    }

    async fn inspect_backup(
        &self,
        uploader: &Uploader,
        group: &GroupStatus,
        chain: Chain,
        depth: Depth,
    ) -> anyhow::Result<Findings> {
        let cluster = self.local_directory().map(|view| view.cluster);
        let verified = self.backups.of(group.id).verified;
        let inspection = Inspection {
            uploader,
            cluster: cluster.context("this vault cannot read the directory")?,
            group: group.id,
            shard: shard_of(group),
            chain,
            depth,
            had_receipts: verified.is_some_and(|verified| verified.is_same(&chain)),
        };
        inspection.run().await
    }
}

/// Stores the record of a rehearsal again before it expires with the other objects.
pub(super) async fn keep_rehearsal(uploader: &Uploader, rehearsal: Rehearsal, now: u64) {
    let lifetime = u64::from(uploader.section.keep_days) * DAY_SECONDS;
    if now.saturating_sub(rehearsal.stored) < lifetime / 2 {
        return;
    }
    let name = Rehearsal {
        stored: now,
        ..rehearsal
    }
    .text(&uploader.key);
    if let Err(error) = uploader.target.put(&name, Bytes::new()).await {
        tracing::warn!(
            error = format!("{error:#}"),
            "cannot renew the record of a rehearsal"
        );
    }
}

/// Records what the inspection of `chain` has found.
pub(super) fn note_findings(
    backup: &mut GroupBackup,
    chain: Chain,
    depth: Depth,
    findings: &Findings,
    now: u64,
) {
    let rehearsed = findings.rehearsal.map_or(0, |rehearsal| rehearsal.passed);
    backup.rehearsed_at = backup.rehearsed_at.max(rehearsed.min(now));
    if depth == Depth::Listing {
        backup.needs_reading = findings.needs_reading;
        if !findings.needs_reading {
            backup.readings.note(None);
        }
    }

    if findings.defect.is_some() {
        backup.damaged_at = now;
    }

    // A base that was finished during the inspection has made its findings obsolete.
    let is_current = |own: &&mut Chain| own.is_same(&chain) && own.base_time == chain.base_time;
    let Some(own) = backup.chain.as_mut().filter(is_current) else {
        return;
    };

    match &findings.defect {
        Some(defect) => {
            own.base_time = None;
            backup.reach = defect.reach;
            backup.damage = Some(format!("the backup is damaged: {}", defect.description));
        }
        None if findings.lacks_receipts => backup.wants_base = true,
        None => (backup.verified, backup.checked_at) = (Some(chain), now),
    }
}

/// Returns the seconds until the next check, if increments are written `every` so many seconds.
pub(super) fn pause_after(findings: &Findings, depth: Depth, every: u64) -> u64 {
    let listing = (findings.names_listed / NAMES_PER_PERIOD).max(2) * every.min(60);
    (listing + findings.bytes_read / READ_BYTES_PER_SECOND).min(longest_pause(depth))
}

fn longest_pause(depth: Depth) -> u64 {
    match depth {
        Depth::Listing => DAY_SECONDS / 4,
        Depth::Reading => DAY_SECONDS / 2,
    }
}
