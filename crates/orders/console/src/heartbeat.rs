//! Tells the console's approver or desk that the console is running, and whether its certificate is
//! about to end. That service reports both to the vaults.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_daemon::clock;
use bailiwick_daemon::console_watch::{HEARTBEAT_PERIOD, send_heartbeat};
use bailiwick_types::Timestamp;

use crate::server::Certificate;

/// How long before its end a certificate is reported. Automatic issuers renew earlier.
const NOTICE: Duration = Duration::from_hours(14 * 24);

/// Sends heartbeats to the service that listens on `socket`. Never returns.
pub(crate) async fn run(socket: PathBuf, certificate: Option<Arc<Certificate>>) {
    loop {
        let validity = certificate.as_deref().map(Certificate::validity);
        let end = validity.and_then(|[start, end]| near_end(start, end, clock::now()));
        if let Err(error) = send_heartbeat(&socket, end).await {
            tracing::debug!(%error, "the service takes no heartbeat");
        }
        tokio::time::sleep(HEARTBEAT_PERIOD).await;
    }
}

/// Returns `end` if it is near. A short-lived certificate is reported only in its last fifth.
fn near_end(start: Timestamp, end: Timestamp, now: Timestamp) -> Option<Timestamp> {
    (end.since(now) <= NOTICE.min(end.since(start) / 5)).then_some(end)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_certificate_is_reported_in_its_last_two_weeks_or_its_last_fifth() {
        let day = |number: u64| Timestamp::from_seconds(number * 86_400);
        let is_reported = |end, now| near_end(day(0), day(end), day(now)).is_some();
        assert!(!is_reported(90, 75) && is_reported(90, 76) && is_reported(90, 91));
        assert!(!is_reported(10, 7) && is_reported(10, 8));
    }
}
