//! Reports how much of `inbox_gib` the cases take, to the desk's health and to its metrics.

use std::fmt;
use std::sync::Arc;

use bailiwick_daemon::exposition::{Exposition, Unlabelled};
use prometheus_client::collector::Collector;
use prometheus_client::encoding::DescriptorEncoder;
use prometheus_client::registry::Unit;

use super::Inbox;

/// The share of the inbox from which the desk reports a fault, in percent.
const WARNING_PERCENT: u64 = 80;

impl Inbox {
    fn used_bytes(&self) -> u64 {
        let (_, bytes) = self.measure(|_| true);
        bytes
    }

    /// Returns a fault if the inbox is nearly full. That is no damage, so the backup ignores it.
    pub(crate) fn room_fault(&self) -> Option<String> {
        let percent = self.used_bytes() * 100 / self.max_bytes.max(1);
        (percent >= WARNING_PERCENT).then(|| {
            format!(
                "its inbox is {percent}% full, and refuses orders once it is full: raise inbox_gib"
            )
        })
    }
}

/// Measures the inbox for each scrape.
pub(crate) struct RoomMetrics(pub(crate) Arc<Inbox>);

impl fmt::Debug for RoomMetrics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RoomMetrics")
    }
}

impl Collector for RoomMetrics {
    fn encode(&self, encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let mut exposition = Exposition(encoder);
        exposition.gauge(
            "bailiwick_desk_inbox_used",
            Some(Unit::Bytes),
            "The room that the cases take",
            [(Unlabelled, self.0.used_bytes() as f64)],
        )?;
        exposition.gauge(
            "bailiwick_desk_inbox_limit",
            Some(Unit::Bytes),
            "The size at which the inbox refuses orders",
            [(Unlabelled, self.0.max_bytes as f64)],
        )
    }
}
