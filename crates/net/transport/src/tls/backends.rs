//! Remembers the backends that call with a certificate that ends soon. A backend runs no service of
//! ours, so it neither fetches its new certificate nor reports on the old one.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_types::{Identity, Name, PeerRole, Timestamp};
use rustls::pki_types::CertificateDer;
use x509_parser::prelude::{FromDer, X509Certificate};

use super::{TlsIdentity, now};

const DAY: Duration = Duration::from_hours(24);
/// How long before its end a certificate is reported. A backend that has not called for as long is
/// forgotten.
const NOTICE: Duration = Duration::from_hours(30 * 24);
/// Certificates that last less than this come from an issuer that replaces them by itself.
const AUTOMATIC: Duration = Duration::from_hours(100 * 24);
/// The maximum number of backends that are remembered.
const BACKENDS: usize = 32;

impl TlsIdentity {
    /// Notes the certificate of a caller, if that is a backend. `chain` must have been verified.
    pub fn note_caller(&self, peer: &Identity, chain: &[CertificateDer<'_>]) {
        if peer.role == PeerRole::Backend
            && let Some(Ok((_, parsed))) =
                chain.first().map(|first| X509Certificate::from_der(first))
        {
            let validity = parsed.validity();
            let [start, end] = [validity.not_before, validity.not_after]
                .map(|time| Timestamp::from_seconds(u64::try_from(time.timestamp()).unwrap_or(0)));
            lock(&self.backends).note(&peer.id, (start, end), now());
        }
    }

    /// Returns a line for each backend that has called with a certificate that ends within 30 days.
    pub fn expiring_backends(&self) -> Vec<String> {
        lock(&self.backends).lines(now())
    }

    /// Says that this process's certificate has expired, if it has.
    pub fn describe_expiry(&self) -> Option<String> {
        let end = self.not_after();
        (end < now()).then(|| {
            let name = self.identity().id;
            format!(
                "the certificate of {name} expired at {end}, and is refused until it is renewed"
            )
        })
    }
}

#[derive(Default)]
pub(super) struct ExpiringBackends(BTreeMap<Name, OldCertificate>);

struct OldCertificate {
    expires: Timestamp,
    used_at: Timestamp,
    /// Whether the backend has called with a later certificate since.
    is_renewed: bool,
    /// Whether the old certificate came back after that, so that several machines share the name.
    is_shared: bool,
}

impl ExpiringBackends {
    fn note(&mut self, name: &Name, (start, expires): (Timestamp, Timestamp), now: Timestamp) {
        self.0.retain(|_, old| now.since(old.used_at) < NOTICE);
        if expires.since(now) >= NOTICE || expires.since(start) < AUTOMATIC {
            if let Some(old) = self.0.get_mut(name) {
                old.is_renewed = true;
            }
        } else if self.0.len() < BACKENDS || self.0.contains_key(name) {
            let old = OldCertificate {
                expires,
                used_at: now,
                is_renewed: false,
                is_shared: self
                    .0
                    .get(name)
                    .is_some_and(|old| old.is_renewed || old.is_shared),
            };
            self.0.insert(name.clone(), old);
        }
    }

    fn lines(&self, now: Timestamp) -> Vec<String> {
        self.0
            .iter()
            .filter(|(_, old)| match (old.is_renewed, old.is_shared) {
                (false, _) => now.since(old.used_at) < NOTICE,
                (true, true) => now.since(old.used_at) < DAY,
                (true, false) => false,
            })
            .map(|(name, OldCertificate { expires, .. })| {
                let verb = if *expires < now { "expired" } else { "expires" };
                format!(
                    "the certificate of the backend {name} {verb} at {expires}: copy the newest \
                     bundle or a new certificate to it"
                )
            })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day(number: u32) -> Timestamp {
        Timestamp(0).plus(DAY * number)
    }

    #[test]
    fn a_backend_is_named_from_30_days_ahead_until_all_its_machines_have_renewed() {
        let name: Name = "backend-1".parse().expect("a name");
        let first = (day(0), day(365));
        let second = (day(200), day(565));
        let mut backends = ExpiringBackends::default();
        let mut call = |certificate, now| {
            backends.note(&name, certificate, day(now));
            backends.lines(day(now)).len()
        };
        assert_eq!(
            call((day(330), day(337)), 334),
            0,
            "it is replaced automatically"
        );
        assert_eq!(call(first, 335), 0);
        assert_eq!(call(first, 336), 1);
        assert_eq!(call(second, 336), 0);
        assert_eq!(call(first, 337), 1);
        assert_eq!(call(second, 337), 1, "another machine still has the first");
        assert_eq!(call(second, 338), 0);
        assert_eq!(call(first, 364), 1);
        assert!(backends.lines(day(366))[0].contains("backend-1 expired at 1971-01-01"));
        assert!(backends.lines(day(394)).is_empty());
    }
}
