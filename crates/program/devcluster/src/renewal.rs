//! Renews a development cluster's TLS certificates before they expire, so that the cluster can run,
//! and its clocks can be moved, indefinitely. The certificate authority's key is never saved, so
//! each renewal creates a new certificate authority.
//!
//! ```text
//! begin    add the new certificate authority to the trusted list, next to the current one
//! wait     until every service has read the list
//! finish   issue each identity a certificate from the new one, for its existing key
//! ```
//! The recipient's card keeps the digest of its first certificate, as do the trust files and the
//! cluster.

use std::time::Duration;

use bailiwick_daemon::terminal::note;
use bailiwick_types::{PeerRole, Timestamp};

use super::certificates::{Authority, VALID_DAYS};
use super::create::identities;
use super::layout::{Layout, RECIPIENT, TRUST_DOMAIN, name};

/// How long to wait for all services to reload their TLS files, which they do every 30 seconds.
const RELOAD_WAIT: Duration = Duration::from_secs(35);
/// How often to check whether renewal is due. The interval is short because the clocks may be
/// moved.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// The pause before a failed renewal is retried.
const RETRY_PAUSE: Duration = Duration::from_mins(1);

/// Returns whether half of the certificates' validity has passed.
pub(super) fn is_due(layout: &Layout, now: Timestamp) -> bool {
    let half = Duration::from_secs(VALID_DAYS as u64 * 86_400 / 2);
    now.plus(half) >= layout.certificates_end()
}

/// A renewal in progress. The new certificate authority is already on the trusted list.
pub struct Renewal {
    authority: Authority,
    now: Timestamp,
}

impl Renewal {
    /// Creates a new certificate authority, and adds it to the trusted list.
    ///
    /// # Errors
    /// Fails if the folder cannot be read or written.
    pub fn begin(layout: &Layout, now: Timestamp) -> anyhow::Result<Self> {
        let folder = layout.root().join("tls");
        let authority = Authority::succeed(&folder, &name(TRUST_DOMAIN), now)?;
        Ok(Self { authority, now })
    }

    /// Issues every identity a certificate from the new certificate authority.
    ///
    /// # Errors
    /// Fails if the folder cannot be read or written.
    pub fn finish(self, layout: &mut Layout) -> anyhow::Result<()> {
        let recipient = (PeerRole::Recipient, None, name(RECIPIENT));
        let everybody = identities(layout.committee())
            .into_iter()
            .chain([recipient]);
        for (role, region, id) in everybody {
            self.authority.renew(role, region.as_ref(), &id)?;
        }
        layout.note_renewal(self.now)
    }
}

/// Renews all certificates while the services are running.
///
/// # Errors
/// Fails if the folder cannot be read or written.
pub async fn renew_running(layout: &mut Layout, now: Timestamp) -> anyhow::Result<()> {
    let renewal = Renewal::begin(layout, now)?;
    // If the old TLS certificates have expired, no connection works anyway, so do not wait for the
    // services to load the new certificate authority.
    if now < layout.certificates_end() {
        tokio::time::sleep(RELOAD_WAIT).await;
    }
    renewal.finish(layout)
}

/// Renews the certificates whenever that is due, for as long as the cluster runs.
pub(super) async fn keep_renewing(mut layout: Layout) {
    loop {
        tokio::time::sleep(CHECK_INTERVAL).await;
        let now = bailiwick_client::now();
        if !is_due(&layout, now) {
            continue;
        }

        match renew_running(&mut layout, now).await {
            Ok(()) => note(&format!(
                "certificates renewed until {}",
                layout.certificates_end()
            )),
            Err(error) => {
                note(&format!("could not renew the certificates: {error:#}"));
                tokio::time::sleep(RETRY_PAUSE).await;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_transport::{TlsFiles, TlsIdentity};

    use super::*;
    use crate::create::create;

    fn load(layout: &Layout, id: &str) -> anyhow::Result<std::sync::Arc<TlsIdentity>> {
        let file = |name: String| layout.root().join("tls").join(name);
        let files = TlsFiles {
            certificate: file(format!("{id}.pem")),
            key: file(format!("{id}.key")),
            authorities: file("authority.pem".to_owned()),
            families: Vec::new(),
            revocations: None,
        };
        Ok(TlsIdentity::load(files, name(TRUST_DOMAIN))?)
    }

    #[test]
    fn a_cluster_outlives_its_certificates() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let first = bailiwick_client::now();
        let day = Duration::from_hours(24);
        let mut layout = create(&folder.path().join("cluster"), 7400, first)?;
        assert!(!is_due(&layout, first.plus(day * 29)) && is_due(&layout, first.plus(day * 31)));

        let before = load(&layout, "vault-1")?;
        for days in [31, 62, 200, 400] {
            let now = first.plus(day * days);
            Renewal::begin(&layout, now)?.finish(&mut layout)?;
            assert!(!is_due(&layout, now), "{days}");

            let reopened = Layout::open(layout.root())?.expect("it is there");
            assert_eq!(reopened.certificates_end(), layout.certificates_end());
            for (_, _, id) in identities(layout.committee()) {
                let after = load(&layout, id.as_str())?;
                assert_eq!(after.not_after(), layout.certificates_end(), "{id}");
            }

            assert_eq!(load(&layout, "vault-1")?.identity(), before.identity());
        }

        let authorities = std::fs::read_to_string(layout.root().join("tls/authority.pem"))?;
        assert!(
            authorities.matches("BEGIN").count() <= 3,
            "they do not pile up"
        );
        Ok(())
    }
}
