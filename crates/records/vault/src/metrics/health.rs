//! Exports the health of each jurisdiction that this vault leads, as `bailiwick status` judges it.

use std::fmt::Error;

use bailiwick_daemon::exposition::Exposition;
use bailiwick_health::{METRICS, Sample};
use prometheus_client::metrics::MetricType;

use crate::Vault;

pub(super) fn encode(metrics: &mut Exposition<'_>, vault: &Vault) -> Result<(), Error> {
    let samples: Vec<Sample> = vault
        .home_groups()
        .into_iter()
        .filter_map(|(shard, _)| vault.judge_health(shard).ok())
        .flat_map(|health| health.samples())
        .collect();
    for (name, help) in METRICS {
        // The only labels that are not fixed words are the names of the roster's members.
        let mut family = metrics
            .0
            .encode_descriptor(name, help, None, MetricType::Gauge)?;
        for sample in samples.iter().filter(|sample| sample.metric == name) {
            let mut series = family.encode_family(&sample.labels)?;
            series.encode_gauge(&sample.value)?;
        }
    }

    Ok(())
}
