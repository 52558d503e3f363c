//! A vault's Prometheus metrics, whose names tests/metrics.txt lists. Those in `counters` are
//! updated as events happen. All others are read at each scrape, so that a group which has left the
//! vault no longer appears.

pub(super) mod counters;
mod groups;
mod health;
mod jurisdictions;
mod retention;

use std::fmt::Error;
use std::sync::Arc;

use bailiwick_daemon::exposition::{Exposition, OfJurisdiction, Unlabelled};
use bailiwick_transport::{RefusalReason, ServerHandle};
use prometheus_client::collector::Collector;
use prometheus_client::encoding::DescriptorEncoder;
use prometheus_client::registry::Unit;

use super::Vault;
use super::publication::published::oldest_cosignature;
use groups::{encode_groups, encode_log, encode_times};

/// The collector that reads a vault's metrics at each scrape.
pub(super) struct Scrape {
    pub(super) vault: Arc<Vault>,
    pub(super) server: Arc<ServerHandle>,
}

bailiwick_types::debug_as!(Scrape: "Scrape");

impl Collector for Scrape {
    fn encode(&self, encoder: DescriptorEncoder<'_>) -> Result<(), Error> {
        let mut metrics = Exposition(encoder);
        let host = &self.vault.host;
        let statuses = host.group_status();
        encode_groups(&mut metrics, host, &statuses)?;
        encode_times(&mut metrics, &host.group_measures())?;
        encode_log(&mut metrics, &host.log_statistics())?;
        self.encode_jurisdictions(&mut metrics, &statuses)?;
        health::encode(&mut metrics, &self.vault)?;
        self.vault.encode_snapshots(&mut metrics, &statuses)?;
        self.vault.encode_backups(&mut metrics, &statuses)?;
        self.encode_public(&mut metrics)?;
        self.encode_server(&mut metrics)
    }
}

impl Scrape {
    /// Writes the metrics of the audit logs that this vault publishes.
    fn encode_public(&self, metrics: &mut Exposition<'_>) -> Result<(), Error> {
        let logs = self.vault.published.all();
        let leaves = logs.iter().map(|(jurisdiction, note)| {
            let size = note.checkpoint().size;
            (OfJurisdiction::from(*jurisdiction), size as f64)
        });

        let help = "Leaves of the log that this node has published";
        metrics.gauge("bailiwick_public_log_leaves", None, help, leaves)?;
        let forks = self.vault.home_groups().into_iter().map(|(shard, _)| {
            let jurisdiction = shard.jurisdiction;
            let forked = self.vault.published.is_forked(jurisdiction);
            (OfJurisdiction::from(jurisdiction), flag(forked))
        });

        let help =
            "1 after the committees cosigned another log than this node's, until an operator acts";
        metrics.gauge("bailiwick_public_log_forked", None, help, forks)?;

        let dates = logs.iter().filter_map(|(jurisdiction, note)| {
            let date = oldest_cosignature(note)?;
            Some((OfJurisdiction::from(*jurisdiction), date.seconds() as f64))
        });

        metrics.gauge(
            "bailiwick_public_checkpoint_timestamp",
            Some(Unit::Seconds),
            "When the published checkpoint was cosigned (Unix time)",
            dates,
        )
    }

    fn encode_server(&self, metrics: &mut Exposition<'_>) -> Result<(), Error> {
        let counters = self.server.counters();
        let help = "Open authenticated connections";
        let open = [(Unlabelled, counters.open() as f64)];
        metrics.gauge("bailiwick_connections", None, help, open)?;
        let refused = RefusalReason::ALL.into_iter().map(|reason| {
            let labels = [("reason", reason.as_str())];
            (labels, counters.refused(reason) as f64)
        });
        let help = "Connections, calls and streams that were refused before they were handled";
        metrics.counter("bailiwick_connections_refused", None, help, refused)
    }
}

fn flag(set: bool) -> f64 {
    f64::from(u8::from(set))
}
