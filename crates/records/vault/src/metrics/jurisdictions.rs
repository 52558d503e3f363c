//! Exports the metrics of each jurisdiction on this vault: its records, open requests and key
//! certificates, and whether its groups are allowed in this region.

use std::collections::BTreeMap;
use std::fmt::Error;

use bailiwick_consensus::{GroupKind, GroupStatus};
use bailiwick_daemon::clock;
use bailiwick_daemon::exposition::{Exposition, OfJurisdiction, Unlabelled};
use bailiwick_shard::query;
use bailiwick_shard::query::{ShardOverview, overview};
use bailiwick_shard::view::ShardInfo;
use bailiwick_types::{Jurisdiction, RequestState, ShardId};
use prometheus_client::registry::Unit;

use super::retention;
use super::{Scrape, flag};
use crate::group_labels::GroupLabels;

/// The data read from one jurisdiction's home group for a scrape.
struct HomeGroup {
    jurisdiction: Jurisdiction,
    info: ShardInfo,
    overview: ShardOverview,
}

impl Scrape {
    pub(super) fn encode_jurisdictions(
        &self,
        metrics: &mut Exposition<'_>,
        statuses: &[GroupStatus],
    ) -> Result<(), Error> {
        let mut bytes: BTreeMap<Jurisdiction, u64> = BTreeMap::new();
        for status in statuses {
            if let GroupKind::Shard(shard) = status.kind {
                *bytes.entry(shard.jurisdiction).or_default() += status.store_bytes;
            }
        }

        let bytes = bytes
            .into_iter()
            .map(|(jurisdiction, bytes)| (OfJurisdiction::from(jurisdiction), bytes as f64));
        metrics.gauge(
            "bailiwick_jurisdiction_store",
            Some(Unit::Bytes),
            "Size of the jurisdiction's record stores on this node",
            bytes,
        )?;

        let converted = statuses
            .iter()
            .filter(|status| matches!(status.kind, GroupKind::Shard(_)))
            .filter_map(|status| {
                let is_converted = self.vault.host.is_store_converted(status.id)?;
                Some((
                    GroupLabels::of(status.id.0, status.kind),
                    flag(is_converted),
                ))
            });
        let help = "1 once the group's record store on this node is converted to segment files";
        metrics.gauge("bailiwick_group_store_converted", None, help, converted)?;
        self.encode_unfollowed(metrics, statuses)?;

        let help = "Groups on this node whose jurisdiction does not allow its region";
        let violations = [(Unlabelled, self.violations(statuses) as f64)];
        metrics.gauge("bailiwick_placement_violations", None, help, violations)?;

        let (shards, homes) = self.shards(statuses);
        let records = shards
            .iter()
            .map(|(labels, info)| (*labels, info.records as f64));
        let help = "Records in all live key periods of the group";
        metrics.gauge("bailiwick_group_records", None, help, records)?;

        let limit = [(Unlabelled, self.vault.config.group_records_limit() as f64)];
        let help = "Records at which a group that this node leads takes no more";
        metrics.gauge("bailiwick_group_records_limit", None, help, limit)?;
        encode_holdings(metrics, &homes)?;
        retention::encode(metrics, &self.vault.host, statuses)?;
        encode_keys(metrics, &homes)
    }

    /// Reads every initialised shard on this vault, and the jurisdiction's overview from each home
    /// group. A store that cannot be read is left out, because other code stops the process in that
    /// case.
    fn shards(&self, statuses: &[GroupStatus]) -> (Vec<(GroupLabels, ShardInfo)>, Vec<HomeGroup>) {
        let mut shards = Vec::new();
        let mut homes = Vec::new();
        for status in statuses {
            let GroupKind::Shard(shard) = status.kind else {
                continue;
            };
            let Ok(view) = self.vault.host.inspect(status.id) else {
                continue;
            };

            let read = query::shard_info(&view)
                .and_then(|info| Ok((info, overview(&view, clock::now())?)));
            match read {
                Ok((Some(info), overview)) => {
                    let labels = GroupLabels::of(status.id.0, status.kind);
                    shards.push((labels, info.clone()));
                    let jurisdiction = shard.jurisdiction;
                    if shard == ShardId::home(jurisdiction) {
                        homes.push(HomeGroup {
                            jurisdiction,
                            info,
                            overview,
                        });
                    }
                }
                Ok((None, _)) => {}
                Err(error) => tracing::error!(%shard, %error, "cannot read a store for a scrape"),
            }
        }

        (shards, homes)
    }

    /// Writes the number of voters that approvers would not accept as leader, for each home group
    /// that this vault leads.
    fn encode_unfollowed(
        &self,
        metrics: &mut Exposition<'_>,
        statuses: &[GroupStatus],
    ) -> Result<(), Error> {
        let counts = statuses.iter().filter_map(|status| match status.kind {
            GroupKind::Shard(shard) if shard.partition == 0 => {
                let leads = self.vault.host.is_leader(status.id);
                let count = self.vault.unfollowed(status.id).len();
                let of = OfJurisdiction::from(shard.jurisdiction);
                leads.then_some((of, count as f64))
            }
            _ => None,
        });
        let help = "Voters that may not lead: too few approvers know their note keys";
        metrics.gauge("bailiwick_unfollowed_voters", None, help, counts)
    }

    /// Counts the groups on this vault whose jurisdiction does not allow this vault's region.
    fn violations(&self, statuses: &[GroupStatus]) -> usize {
        let allowed = self.vault.allowed_regions.load();
        let region = &self.vault.config.region;
        let roster = &self.vault.roster_regions;
        statuses
            .iter()
            .filter(|status| match status.kind {
                GroupKind::Directory => false,
                GroupKind::Shard(shard) => {
                    !allowed
                        .get(&shard.jurisdiction)
                        .is_some_and(|regions| regions.contains(region))
                        || roster.first_outside(shard.jurisdiction, [region]).is_some()
                }
            })
            .count()
    }
}

fn encode_holdings(metrics: &mut Exposition<'_>, homes: &[HomeGroup]) -> Result<(), Error> {
    let of = |read: fn(&HomeGroup) -> f64| {
        homes
            .iter()
            .map(move |home| (OfJurisdiction::from(home.jurisdiction), read(home)))
    };
    metrics.gauge(
        "bailiwick_jurisdiction_log_leaves",
        None,
        "Leaves of the transparency log",
        of(|home| home.info.leaves as f64),
    )?;

    metrics.gauge(
        "bailiwick_jurisdiction_frozen",
        None,
        "1 while the jurisdiction is frozen",
        of(|home| flag(home.info.frozen.is_some())),
    )?;

    let pending = homes.iter().flat_map(|home| {
        RequestState::OPEN.map(|state| {
            let labels = (
                OfJurisdiction::from(home.jurisdiction),
                [("state", state.as_str())],
            );
            let count = home
                .overview
                .pending
                .get(&state)
                .copied()
                .unwrap_or_default();
            (labels, count as f64)
        })
    });
    let help = "Requests that are not final, by state";
    metrics.gauge("bailiwick_requests_pending", None, help, pending)
}

fn encode_keys(metrics: &mut Exposition<'_>, homes: &[HomeGroup]) -> Result<(), Error> {
    let of = |read: fn(&ShardOverview) -> f64| {
        homes.iter().map(move |home| {
            (
                OfJurisdiction::from(home.jurisdiction),
                read(&home.overview),
            )
        })
    };

    metrics.gauge(
        "bailiwick_key_certificate_expiry_timestamp",
        Some(Unit::Seconds),
        "Until when key certificates cover the time without a gap (Unix time)",
        of(|overview| overview.covered_until.seconds() as f64),
    )?;
    metrics.gauge(
        "bailiwick_key_periods_ahead",
        None,
        "Whole key periods that follow the current one without a gap",
        of(|overview| overview.periods_ahead as f64),
    )?;

    let thresholds = homes.iter().flat_map(|home| {
        home.overview
            .thresholds
            .into_iter()
            .flatten()
            .map(|(role, threshold)| {
                let labels = (
                    OfJurisdiction::from(home.jurisdiction),
                    [("role", role.as_str())],
                );
                (labels, f64::from(threshold.needed()))
            })
    });
    let help = "Members of the committee that must act to open what is sealed now";
    metrics.gauge("bailiwick_committee_threshold", None, help, thresholds)
}
