//! Checks that a service's TLS certificate has the expected identity, and that neither it nor a
//! revocation list is about to expire.

use std::sync::Arc;

use bailiwick_daemon::failure::chain;
use bailiwick_transport::{RevocationList, TlsError, TlsIdentity};
use bailiwick_types::Timestamp;

use super::Finding;
use super::service::ServiceFile;

/// The number of days before expiry at which the check starts to warn.
const WARN_DAYS: u64 = 7;

/// Loads the TLS files as the service would.
pub(super) fn load(service: &ServiceFile) -> Result<Arc<TlsIdentity>, TlsError> {
    bailiwick_daemon::revocations::load(service.tls(), service.trust_domain(), service.data())
}

/// Checks that the identity in the certificate matches the configuration.
pub(super) fn check_identity(service: &ServiceFile) -> Vec<Finding> {
    let expected = service.identity();
    let finding = match load(service) {
        Err(error) => {
            let remedy = "correct the [tls] section; a certificate has exactly one spiffe:// name";
            Finding::fail("certificate", chain(&error), remedy)
        }
        Ok(tls) if tls.identity() != expected => {
            let found = tls.identity();
            let found = format!("it is for {found}, but the configuration is for {expected}");
            let remedy = "issue another certificate, or correct the role, region or name";
            Finding::fail("certificate", found, remedy)
        }
        Ok(_) => Finding::ok("certificate", format!("it is {expected}")),
    };
    vec![finding]
}

/// Checks the expiry dates of the certificate and the revocation lists. Files that cannot be loaded
/// are reported by another check.
pub(super) fn check_life(service: &ServiceFile) -> Vec<Finding> {
    let Ok(tls) = load(service) else {
        return Vec::new();
    };

    let now = bailiwick_client::now();
    let end = tls.not_after();
    let days = end.since(now).as_secs() / 86_400;
    let found = format!("it expires at {end}, in {days} days");

    let remedy = "replace the files; the service reloads them automatically";
    let own = if end <= now {
        Finding::fail("certificate", format!("it expired at {end}"), remedy)
    } else if days < WARN_DAYS {
        Finding::warn("certificate", found, remedy)
    } else {
        Finding::ok("certificate", found)
    };

    let lists = tls
        .revocation_lists()
        .into_iter()
        .map(|list| check_revocation_list(&list, now));
    std::iter::once(own).chain(lists).collect()
}

/// Checks the expiry date of a revocation list. Expiry is a failure, because the service then
/// rejects every certificate from that certificate authority.
fn check_revocation_list(
    RevocationList { issuer, ends, .. }: &RevocationList,
    now: Timestamp,
) -> Finding {
    let days = ends.since(now).as_secs() / 86_400;
    let found = format!("the revocation list of {issuer} expires at {ends}, in {days} days");
    let remedy = "install a new list from this authority; the service reloads it automatically";
    if *ends <= now {
        let found = format!(
            "the revocation list of {issuer} expired at {ends}: no certificate of this authority \
             is accepted"
        );
        Finding::fail("revocations", found, remedy)
    } else if days < WARN_DAYS {
        Finding::warn("revocations", found, remedy)
    } else {
        Finding::ok("revocations", found)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnosis::Level;

    #[test]
    fn revocation_list_warns_before_expiry_and_fails_after() {
        let day = |day: u64| Timestamp::from_seconds(day * 86_400);
        let list = RevocationList {
            issuer: "CN=storage".to_owned(),
            made: day(0),
            ends: day(30),
        };
        let at = |now| check_revocation_list(&list, day(now));
        assert_eq!(at(1).level, Level::Ok);
        assert_eq!(at(24).level, Level::Warn);
        let ended = at(30);
        assert_eq!(ended.level, Level::Fail);
        assert!(ended.found.contains("CN=storage"), "{}", ended.found);
    }
}
