//! The metrics that every service has: its kind and version, readiness, certificate, disk space,
//! and the process's use of resources.

use std::fmt::Error;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use bailiwick_transport::TlsIdentity;
use bailiwick_types::Timestamp;
use prometheus_client::collector::Collector;
use prometheus_client::encoding::DescriptorEncoder;
use prometheus_client::registry::{Registry, Unit};
use rustix::time::{ClockId, clock_gettime};

use crate::clock;
use crate::disk_space::disk_space;
use crate::exposition::{Exposition, Unlabelled};
use crate::health::{Health, ServiceKind, all_degradations};

/// The collector of the metrics that every service has.
struct ProcessMetrics {
    kind: ServiceKind,
    service: Arc<dyn Health>,
    tls: Arc<TlsIdentity>,
    data: PathBuf,
    started_at: Timestamp,
}

bailiwick_types::debug_as!(ProcessMetrics as metrics: "ProcessMetrics({})", metrics.kind.as_str());

/// Registers the metrics that every service has. `data` is the folder whose disk is watched.
pub fn register(
    registry: &mut Registry,
    service: Arc<dyn Health>,
    tls: &Arc<TlsIdentity>,
    data: &Path,
) {
    registry.register_collector(Box::new(ProcessMetrics {
        kind: service.kind(),
        service,
        tls: tls.clone(),
        data: data.to_owned(),
        started_at: clock::now(),
    }));
}

impl Collector for ProcessMetrics {
    fn encode(&self, encoder: DescriptorEncoder<'_>) -> Result<(), Error> {
        let mut metrics = Exposition(encoder);
        self.encode_service(&mut metrics)?;
        self.encode_disk(&mut metrics)?;
        self.encode_process(&mut metrics)
    }
}

impl ProcessMetrics {
    fn encode_service(&self, metrics: &mut Exposition<'_>) -> Result<(), Error> {
        let build = [
            ("service", self.kind.as_str()),
            ("version", env!("CARGO_PKG_VERSION")),
        ];
        let help = "1, with the service and its version as labels";
        metrics.gauge("bailiwick_build_info", None, help, [(build, 1.0)])?;

        let ready = f64::from(u8::from(self.service.missing().is_empty()));
        let help = "1 when the service is ready, as /readyz reports";
        metrics.gauge("bailiwick_ready", None, help, [(Unlabelled, ready)])?;

        let degraded = f64::from(u8::from(!all_degradations(&*self.service).is_empty()));
        let help = "1 when something needs an operator although the service may be ready; /readyz says what";
        metrics.gauge("bailiwick_degraded", None, help, [(Unlabelled, degraded)])?;

        let dropped = super::telemetry::dropped_lines() as f64;
        let help = "Log lines that were dropped because the log could not be written";
        metrics.counter(
            "bailiwick_log_lines_dropped",
            None,
            help,
            [(Unlabelled, dropped)],
        )?;

        let end = self.tls.not_after().seconds() as f64;
        metrics.gauge(
            "bailiwick_tls_certificate_expiry_timestamp",
            Some(Unit::Seconds),
            "When the service's own TLS certificate expires (Unix time)",
            [(Unlabelled, end)],
        )?;

        let first = self
            .tls
            .revocation_lists()
            .into_iter()
            .map(|list| list.ends)
            .min();

        metrics.gauge(
            "bailiwick_tls_revocations_expiry_timestamp",
            Some(Unit::Seconds),
            "When the first of the current revocation lists expires (Unix time)",
            first.map(|end| (Unlabelled, end.seconds() as f64)),
        )
    }

    fn encode_disk(&self, metrics: &mut Exposition<'_>) -> Result<(), Error> {
        // If the disk cannot be queried, omit its series. Their absence is the signal for an alert.
        let disk = disk_space(&self.data).ok();
        let size = disk.map(|disk| (Unlabelled, disk.size as f64));
        let free = disk.map(|disk| (Unlabelled, disk.free as f64));
        let unit = || Some(Unit::Bytes);
        let help = "Size of the disk under the data folder";
        metrics.gauge("bailiwick_disk_size", unit(), help, size)?;
        let help = "Free space of that disk for this process";
        metrics.gauge("bailiwick_disk_free", unit(), help, free)
    }

    fn encode_process(&self, metrics: &mut Exposition<'_>) -> Result<(), Error> {
        let single_sample = |value: Option<f64>| value.map(|value| (Unlabelled, value));
        let help = "User and system CPU time of the process";
        let unit = Some(Unit::Seconds);
        metrics.counter(
            "process_cpu",
            unit,
            help,
            single_sample(Some(processor_seconds())),
        )?;

        let help = "Resident memory of the process";
        let unit = Some(Unit::Bytes);
        metrics.gauge(
            "process_resident_memory",
            unit,
            help,
            single_sample(resident_bytes()),
        )?;

        let help = "Open files and sockets of the process";
        metrics.gauge("process_open_fds", None, help, single_sample(open_files()))?;
        let help = "When the process started (Unix time)";
        let start = Some(self.started_at.seconds() as f64);

        metrics.gauge(
            "process_start_time",
            Some(Unit::Seconds),
            help,
            single_sample(start),
        )
    }
}

/// Returns the process's user and system CPU time, in seconds.
fn processor_seconds() -> f64 {
    let time = clock_gettime(ClockId::ProcessCPUTime);
    time.tv_sec as f64 + time.tv_nsec as f64 / 1e9
}

fn resident_bytes() -> Option<f64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let kilobytes: u64 = status
        .lines()
        .find_map(|line| line.strip_prefix("VmRSS:"))?
        .trim()
        .strip_suffix("kB")?
        .trim()
        .parse()
        .ok()?;
    Some((kilobytes * 1024) as f64)
}

fn open_files() -> Option<f64> {
    Some(std::fs::read_dir("/proc/self/fd").ok()?.count() as f64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_process_finds_its_own_figures() {
        let seconds = processor_seconds();
        assert!(seconds > 0.0 && seconds < 1e6, "{seconds}");
        assert!(resident_bytes().is_some_and(|bytes| bytes > 100_000.0));
        assert!(open_files().is_some_and(|files| files >= 3.0));
    }
}
