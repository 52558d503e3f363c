//! Exports the metrics of holds, of retention, and of proposed changes to a policy or register that
//! are waiting for a second person's confirmation.

use std::fmt::Error;
use std::time::Duration;

use bailiwick_consensus::{GroupKind, GroupStatus, Host};
use bailiwick_daemon::clock;
use bailiwick_daemon::exposition::{Exposition, OfJurisdiction};
use bailiwick_shard::{RetentionView, query};
use bailiwick_types::ShardId;
use bailiwick_types::store::StoreError;
use prometheus_client::registry::Unit;

use crate::group_labels::GroupLabels;
use crate::keys::overtaken_drafts::overtaken_drafts;

/// How long before its end a hold counts as expiring. This leaves two people enough time to extend
/// it.
const EXPIRES_SOON: Duration = Duration::from_hours(7 * 24);

/// The retention metrics of one group.
struct GroupRetention {
    labels: GroupLabels,
    retention: RetentionView,
    /// The number of seconds for which the oldest due key period has been waiting for its records
    /// to be deleted.
    lag: f64,
    unconfirmed_endings: u64,
}

/// The metrics that only a jurisdiction's home group has.
struct HomeGroupMetrics {
    of: OfJurisdiction,
    holds: u64,
    /// The number of holds that end within [`EXPIRES_SOON`].
    expiring: u64,
    changes: usize,
    /// The number of key certificates that are drafted but not fully signed.
    unsigned: usize,
    /// The number of approvers' keys whose destruction is overdue, and the longest delay in
    /// seconds.
    owed: (u64, f64),
}

/// Writes the samples of every shard on this node.
pub(crate) fn encode(
    metrics: &mut Exposition<'_>,
    host: &Host,
    statuses: &[GroupStatus],
) -> Result<(), Error> {
    let mut groups = Vec::new();
    let mut homes = Vec::new();
    for status in statuses {
        let GroupKind::Shard(shard) = status.kind else {
            continue;
        };

        match read(host, status, shard) {
            Ok((group, home)) => {
                groups.push(group);
                homes.extend(home);
            }
            Err(error) => tracing::error!(%shard, %error, "cannot read a store for a scrape"),
        }
    }

    let of = |read: fn(&GroupRetention) -> f64| {
        groups.iter().map(move |group| (group.labels, read(group)))
    };
    metrics.counter(
        "bailiwick_retention_deleted_records",
        None,
        "Records deleted because they were due, or because their subject asked",
        of(|group| group.retention.deleted as f64),
    )?;

    metrics.gauge(
        "bailiwick_retention_held_records",
        None,
        "Records that are due for deletion but kept by a hold or a request",
        of(|group| group.retention.held as f64),
    )?;
    metrics.gauge(
        "bailiwick_retention_unswept_records",
        None,
        "Records in key periods that no sweep has checked yet",
        of(|group| group.retention.unswept as f64),
    )?;

    metrics.gauge(
        "bailiwick_retention_lag",
        Some(Unit::Seconds),
        "How long the oldest of these periods has waited",
        of(|group| group.lag),
    )?;
    metrics.gauge(
        "bailiwick_unconfirmed_endings",
        None,
        "Endings of phone numbers that were over the daily budget and are not confirmed yet",
        of(|group| group.unconfirmed_endings as f64),
    )?;

    let of =
        |read: fn(&HomeGroupMetrics) -> f64| homes.iter().map(move |home| (home.of, read(home)));
    metrics.gauge(
        "bailiwick_holds_open",
        None,
        "Holds in force or waiting for their quorum",
        of(|home| home.holds as f64),
    )?;

    metrics.gauge(
        "bailiwick_holds_expiring",
        None,
        "Holds that end within a week",
        of(|home| home.expiring as f64),
    )?;
    metrics.gauge(
        "bailiwick_changes_pending",
        None,
        "Changes of register and policy that are not in effect yet",
        of(|home| home.changes as f64),
    )?;

    metrics.gauge(
        "bailiwick_erasure_owed_keys",
        None,
        "Members' private keys that are due and not attested as destroyed",
        of(|home| home.owed.0 as f64),
    )?;
    metrics.gauge(
        "bailiwick_erasure_lag",
        Some(Unit::Seconds),
        "How long the oldest of these keys has been due",
        of(|home| home.owed.1),
    )?;

    metrics.gauge(
        "bailiwick_key_certificates_unsigned",
        None,
        "Key certificates waiting for a member's keys or signature",
        of(|home| home.unsigned as f64),
    )
}

fn read(
    host: &Host,
    status: &GroupStatus,
    shard: ShardId,
) -> Result<(GroupRetention, Option<HomeGroupMetrics>), StoreError> {
    let view = host
        .inspect(status.id)
        .map_err(|error| StoreError(error.to_string()))?;
    let now = clock::now();
    let retention = query::retention(&view, now)?;
    let lag = retention
        .due_since
        .map_or(0.0, |since| now.since(since).as_secs_f64());

    let labels = GroupLabels::of(status.id.0, status.kind);
    let debt = query::overdue_keys(&view, now)?;
    let late = debt
        .since
        .map_or(0.0, |since| now.since(since).as_secs_f64());

    let overtaken = overtaken_drafts(&view)?;
    let unsigned = query::drafts(&view)?
        .iter()
        .filter(|draft| !draft.is_forgotten(now) && !overtaken.contains(&draft.draft))
        .count();
    let home = match shard.partition {
        0 => Some(HomeGroupMetrics {
            of: OfJurisdiction::from(shard.jurisdiction),
            holds: query::open_holds(&view)?,
            expiring: query::holds_ending(&view, now.plus(EXPIRES_SOON))?,
            changes: query::changes(&view)?.len(),
            unsigned,
            owed: (debt.keys, late),
        }),
        _ => None,
    };

    let group = GroupRetention {
        labels,
        retention,
        lag,
        unconfirmed_endings: query::unconfirmed_endings(&view)?.count,
    };
    Ok((group, home))
}
