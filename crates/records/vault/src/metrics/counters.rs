//! The metrics that a vault updates as events happen: calls, stored records, and approvers'
//! streams. The metrics of its groups, write-ahead log and stores are read at each scrape instead.

use bailiwick_daemon::exposition::{OfJurisdiction, WordLabel, measured, registered};
use bailiwick_transport::Procedure;
use bailiwick_types::{Jurisdiction, Role};
use prometheus_client::encoding::EncodeLabelSet;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::{Registry, Unit};

/// The labels of the counter of calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct CallLabels {
    operation: &'static str,
    answered: &'static str,
}

/// A guard that counts one approver's stream until it is dropped.
pub(crate) struct AttendingGuard(Gauge);

impl Drop for AttendingGuard {
    fn drop(&mut self) {
        self.0.dec();
    }
}

/// The counters and gauges that a vault updates as events happen.
pub(crate) struct VaultMetrics {
    calls: Family<CallLabels, Counter>,
    records: Counter,
    spool_bytes: Gauge,
    attending: Family<(OfJurisdiction, WordLabel), Gauge>,
}

impl VaultMetrics {
    /// Registers all metrics.
    pub(crate) fn register(registry: &mut Registry) -> Self {
        let own = registry.sub_registry_with_prefix("bailiwick");
        Self {
            calls: registered(own, "calls", "Calls answered"),
            records: registered(
                own,
                "records_stored",
                "Records acknowledged by this node as leader",
            ),
            spool_bytes: measured(
                own,
                "spool",
                Unit::Bytes,
                "Sealed partials held for recipients",
            ),
            attending: registered(
                own,
                "attending_approvers",
                "Approvers connected to this leader that open sessions",
            ),
        }
    }

    /// Counts a call as successful or refused.
    pub(crate) fn answered(&self, procedure: Procedure, is_done: bool) {
        let labels = CallLabels {
            operation: procedure.as_str(),
            answered: if is_done { "ok" } else { "refused" },
        };
        self.calls.get_or_create(&labels).inc();
    }

    /// Counts stored records.
    pub(crate) fn stored(&self, records: u64) {
        self.records.inc_by(records);
    }

    /// Counts an approver's stream until the returned guard is dropped, however the stream ends.
    pub(crate) fn attending(&self, jurisdiction: Jurisdiction, role: Role) -> AttendingGuard {
        let labels = (jurisdiction.into(), [("role", role.as_str())]);
        let gauge = self.attending.get_or_create(&labels).clone();
        gauge.inc();
        AttendingGuard(gauge)
    }

    /// Before a scrape, updates the gauge of the total size of the partials that are waiting for
    /// their recipients.
    pub(crate) fn refresh(&self, spool_bytes: usize) {
        self.spool_bytes.set(spool_bytes as i64);
    }
}
