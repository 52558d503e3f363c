//! Exports the metrics of each Raft group, such as its leader, lag and commit times, and those of
//! the vault's write-ahead log.

use std::fmt::Error;

use bailiwick_consensus::{GroupMeasures, GroupStatus, Host, LATENCY_BOUNDS_US, Latencies};
use bailiwick_daemon::clock;
use bailiwick_daemon::exposition::{Distribution, Exposition, Unlabelled};
use bailiwick_storage::{SYNC_LATENCY_BOUNDS_US, WalStatistics};
use prometheus_client::registry::Unit;

use super::flag;
use crate::group_labels::GroupLabels;

/// Writes the gauges of each group's Raft state.
pub(super) fn encode_groups(
    metrics: &mut Exposition<'_>,
    host: &Host,
    statuses: &[GroupStatus],
) -> Result<(), Error> {
    type GaugeReader<'a> = &'a dyn Fn(&GroupStatus) -> f64;
    let now = clock::now();
    let gauges: [(&str, &str, GaugeReader<'_>); 12] = [
        (
            "leading",
            "1 if this node leads the group and a quorum answers it",
            &|group| flag(group.leader == Some(host.node())),
        ),
        (
            "has_leader",
            "1 if this node knows a working leader of the group",
            &|group| flag(group.leader.is_some()),
        ),
        (
            "running",
            "0 after the group stopped here with an error",
            &|group| flag(group.running),
        ),
        (
            "differs",
            "1 if this replica differs from others and does not serve",
            &|group| {
                let agreement = host.agreement(group.id);
                flag(agreement.is_some_and(|agreement| !agreement.serves()))
            },
        ),
        (
            "faulty",
            "1 if this replica is damaged, has stopped, is stuck or waits for its disk",
            &|group| flag(host.replica_fault(group.id).is_some()),
        ),
        ("term", "The group's Raft term", &|group| group.term as f64),
        ("voters", "Voters of the group", &|group| {
            group.members.iter().filter(|member| member.voter).count() as f64
        }),
        (
            "last_log_index",
            "Index of the last entry in this node's log",
            &|group| group.last_log as f64,
        ),
        (
            "committed_index",
            "Index of the last committed entry that this node knows of",
            &|group| group.committed as f64,
        ),
        (
            "applied_index",
            "Index of the last entry applied here",
            &|group| group.applied as f64,
        ),
        (
            "snapshot_index",
            "Index of the last entry that a snapshot here covers",
            &|group| group.snapshot as f64,
        ),
        (
            "log_time_ahead_seconds",
            "How far the log's time is ahead of this node's clock",
            &|group| host.log_time(group.id).since(now).as_secs_f64(),
        ),
    ];

    for (name, help, read) in gauges {
        let samples = statuses.iter().map(|status| {
            let labels = GroupLabels::of(status.id.0, status.kind);
            (labels, read(status))
        });
        metrics.gauge(&format!("bailiwick_group_{name}"), None, help, samples)?;
    }

    let last_damage = host.last_damage().map_or(0, |time| time.seconds());
    metrics.gauge(
        "bailiwick_disk_damage_timestamp",
        Some(Unit::Seconds),
        "When this process last found a damaged file (Unix time), or 0",
        [(Unlabelled, last_damage as f64)],
    )?;

    let lags = statuses.iter().flat_map(|status| {
        let group = GroupLabels::of(status.id.0, status.kind);
        status.members.iter().filter_map(move |member| {
            let labels = (group, [("member", member.node.0)]);
            Some((labels, member.entries? as f64))
        })
    });
    let help = "Log entries that a member has not acknowledged, as the leader sees it";
    metrics.gauge("bailiwick_group_lag_entries", None, help, lags)
}

/// Writes each group's commit and apply latencies, and the time since its last contact.
pub(super) fn encode_times(
    metrics: &mut Exposition<'_>,
    measured: &[GroupMeasures],
) -> Result<(), Error> {
    let times = |read: fn(&GroupMeasures) -> &Latencies| {
        measured.iter().map(move |group| {
            let Latencies { total_us, counts } = read(group);
            let counted = Distribution::from_micros(*total_us, &LATENCY_BOUNDS_US, counts);
            (GroupLabels::of(group.id.0, group.kind), counted)
        })
    };

    metrics.seconds(
        "bailiwick_group_commit",
        "Time from a proposal to its outcome, on the leader",
        times(|group| &group.commit),
    )?;
    metrics.seconds(
        "bailiwick_group_apply",
        "Time to apply one batch of log entries",
        times(|group| &group.apply),
    )?;

    let contacts = measured.iter().filter_map(|group| {
        let labels = GroupLabels::of(group.id.0, group.kind);
        Some((labels, group.last_contact?.as_secs_f64()))
    });

    metrics.gauge(
        "bailiwick_group_last_contact",
        Some(Unit::Seconds),
        "Time since a quorum confirmed this leader, or this follower heard from it; 0 while idle",
        contacts,
    )
}

/// Writes the metrics of the vault's write-ahead log.
pub(super) fn encode_log(metrics: &mut Exposition<'_>, log: &WalStatistics) -> Result<(), Error> {
    let syncs = Distribution::from_micros(
        log.sync_total_us,
        &SYNC_LATENCY_BOUNDS_US,
        &log.sync_latency,
    );
    metrics.seconds(
        "bailiwick_wal_fsync",
        "Time of one fdatasync of the write-ahead log",
        [(Unlabelled, syncs)],
    )?;

    let unlabelled = |value: u64| [(Unlabelled, value as f64)];
    let help = "Records written to the write-ahead log";
    metrics.counter("bailiwick_wal_records", None, help, unlabelled(log.records))?;

    let help = "Bytes written to the write-ahead log";
    let unit = Some(Unit::Bytes);
    metrics.counter("bailiwick_wal_written", unit, help, unlabelled(log.bytes))?;

    let help = "Segments of the write-ahead log on disk";
    metrics.gauge(
        "bailiwick_wal_segments",
        None,
        help,
        unlabelled(log.segments),
    )?;

    let help = "Size of the write-ahead log on disk";
    let unit = Some(Unit::Bytes);
    metrics.gauge(
        "bailiwick_wal_size",
        unit,
        help,
        unlabelled(log.segment_bytes),
    )
}
