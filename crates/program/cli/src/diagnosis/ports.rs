//! Checks that each address on which a service listens is valid, and is either free or in use by
//! that service.

use std::io::ErrorKind;
use std::net::TcpListener;

use bailiwick_daemon::health::HealthReport;
use bailiwick_daemon::probe::get;

use super::Finding;
use super::service::ServiceFile;

/// Returns the service's health report if the service is running.
pub(super) async fn read_health(service: &ServiceFile) -> Option<HealthReport> {
    let (_, body) = get(service.health(), "/v1/sys/health").await.ok()?;
    let report: HealthReport = serde_json::from_str(&body).ok()?;
    (report.service == service.kind() && report.name == *service.name()).then_some(report)
}

/// Checks the service's listening addresses, and its readiness if it is running.
pub(super) async fn check(service: &ServiceFile) -> Vec<Finding> {
    let running = read_health(service).await;
    let mut findings = Vec::new();
    if let Some(address) = service.listen() {
        let own = running.as_ref().and_then(|report| report.listen.as_deref());
        findings.push(port("listen", address, own == Some(address)));
    }

    findings.push(port("health", service.health(), running.is_some()));
    match running {
        Some(report) if !report.missing.is_empty() => {
            let found = format!(
                "it is running, but not ready: {}",
                report.missing.join("; ")
            );
            findings.push(if report.damaged {
                let remedy = "see docs/runbooks.md, BailiwickReplicaFaulty";
                Finding::fail("service", found, remedy)
            } else {
                Finding::warn("service", found, "see the lines about peers")
            });
        }
        Some(report) => {
            let found = format!("version {} is running and ready", report.version);
            findings.push(Finding::ok("service", found));
        }
        None => {}
    }

    findings
}

fn port(key: &str, address: &str, is_own: bool) -> Finding {
    match TcpListener::bind(address) {
        Ok(_) => Finding::ok("ports", format!("{key} {address} is free")),
        Err(error) if error.kind() == ErrorKind::AddrInUse && is_own => {
            let found = format!("{key} {address} is in use by this service");
            Finding::ok("ports", found)
        }
        Err(error) if error.kind() == ErrorKind::AddrInUse => {
            let found = format!("{key} {address} is in use by another program");
            let remedy = "`ss -ltnp` shows which one; stop it, or choose another port";
            Finding::fail("ports", found, remedy)
        }
        Err(error) => {
            let found = format!("{key} {address}: {error}");
            Finding::fail("ports", found, "correct the address")
        }
    }
}
