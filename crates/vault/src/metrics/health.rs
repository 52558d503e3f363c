//! Exports the health of each jurisdiction that this vault leads, as `bailiwick status` judges it.

use std::fmt::Error;

use bailiwick_daemon::clock;
use bailiwick_daemon::exposition::Exposition;
use bailiwick_health::{METRICS, Sample, assess};
use prometheus_client::metrics::MetricType;

use crate::Vault;

pub(super) fn encode(metrics: &mut Exposition<'_>, vault: &Vault) -> Result<(), Error> {
    let samples: Vec<Sample> = vault
        .home_groups()
        .into_iter()
        .filter_map(|(shard, _)| vault.observe(shard).ok())
        .flat_map(|observation| assess(&observation, clock::now()).samples())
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
