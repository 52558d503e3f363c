//! Fetches a member's newer bundle from the vaults, and installs it.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_calls::Cluster;
use bailiwick_ceremony::{Bundle, BundleManifest, SealedBundle};
use bailiwick_locks::lock;
use bailiwick_threshold::DecapsulationKey;
use bailiwick_transport::TlsIdentity;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep};

use super::{client, download, list_manifests, vault_addresses};
use crate::files;
use crate::joined::MemberFolder;
use crate::watcher::{self, AcceptedBundle};

/// How often a service asks the vaults.
pub const FETCH_PERIOD: Duration = Duration::from_secs(1);
/// How long a vault is passed over after its bundle could not be used.
const RETRY_PAUSE: Duration = Duration::from_secs(30);

/// The reason that this process does not use a newer bundle that a vault offers.
static FAULT: Mutex<Option<String>> = Mutex::new(None);

/// Returns whether a member gets its bundles from the vaults. A backend may not call them.
pub fn is_subscribed(member: &MemberFolder, accepted: &Bundle) -> bool {
    accepted.confirmation_limit().is_some() && member.node.kind.fetches_bundles()
}

/// Fetches the bundles of one member.
pub struct Fetcher {
    member: MemberFolder,
    cluster: Cluster,
    /// The time and the reason of each vault's recent failure, by its address.
    failures: BTreeMap<String, (Instant, String)>,
}

impl Fetcher {
    /// Creates a fetcher, without connecting yet.
    pub fn new(member: MemberFolder, tls: Arc<TlsIdentity>) -> Self {
        Self {
            member,
            cluster: client(tls),
            failures: BTreeMap::new(),
        }
    }

    /// Installs the newest usable bundle that comes after `accepted`, and returns whether there was
    /// one. It chooses once `enough` vaults have answered.
    pub async fn update(&mut self, accepted: &Bundle, enough: usize) -> bool {
        let held = Some(accepted.own.bundle_version());
        let vaults = vault_addresses(accepted);
        let listed = list_manifests(&self.cluster, &vaults, held, enough).await;
        let offers = newer_offers(listed, accepted);
        self.failures
            .retain(|address, _| offers.iter().any(|(vault, _)| vault == address));

        for (address, manifest) in offers {
            if self
                .failures
                .get(&address)
                .is_some_and(|(at, _)| at.elapsed() < RETRY_PAUSE)
            {
                continue;
            }

            let version = manifest.version;
            match self.install(&address, manifest, accepted).await {
                Ok(()) => {
                    self.failures.clear();
                    // A command may be the member's last contact for a long time.
                    list_manifests(&self.cluster, &vaults, Some(version), enough).await;
                    return true;
                }
                Err(error) => {
                    let reason = format!(
                        "bundle {version} of the vault at {address} is not used: {error:#}"
                    );
                    self.failures.insert(address, (Instant::now(), reason));
                }
            }
        }

        false
    }

    /// Returns the reason that a newer bundle is not used, if a vault offers one.
    pub fn fault(&self) -> Option<String> {
        self.failures
            .values()
            .next()
            .map(|(_, reason)| reason.clone())
    }

    async fn install(
        &self,
        address: &str,
        manifest: BundleManifest,
        accepted: &Bundle,
    ) -> anyhow::Result<()> {
        // An administrator of release 1.1.0 may hand over to a key that this member cannot know
        // yet.
        let is_trusted = manifest.is_signed_by(&accepted.own) || accepted.peer_file.is_none();
        let sealed = download(&self.cluster, address, manifest).await?;
        anyhow::ensure!(
            is_trusted || !sealed.has_first_format(),
            "it has an earlier release's format and an unknown signer, so copy it by hand"
        );

        let member = self.member.clone();
        let installing = spawn_blocking(move || {
            let bundle = member.install(&open(&sealed, &member)?)?;
            // Otherwise a vault could offer the accepted bundle again and again.
            anyhow::ensure!(
                bundle.own.bundle_version() == sealed.manifest.version,
                "it has another version than the vault said"
            );
            Ok(())
        });
        installing.await?
    }

    /// Keeps a service's bundle up to date until the process ends. The watcher puts it into force.
    pub(crate) async fn run(mut self, accepted: AcceptedBundle) {
        loop {
            let bundle = accepted.borrow().clone();
            match bundle.filter(|bundle| is_subscribed(&self.member, bundle)) {
                // A service waits for all vaults, so that quick ones cannot hide another's bundle.
                Some(bundle) => {
                    if self.update(&bundle, usize::MAX).await {
                        watcher::wake();
                    }
                }
                None => self.failures.clear(),
            }

            let new_fault = self.fault();
            if let Some(line) = new_fault.as_ref().filter(|_| new_fault != fault()) {
                tracing::error!("{line}");
            }

            *lock(&FAULT) = new_fault;
            sleep(FETCH_PERIOD).await;
        }
    }
}

/// Returns the bundle's file, which is not verified yet.
fn open(sealed: &SealedBundle, member: &MemberFolder) -> anyhow::Result<String> {
    let paths = member.paths();
    if sealed.has_first_format() {
        return Ok(sealed.open(&files::read_signing_key(&paths.identity_key)?)?);
    }
    let path = paths.encryption_key;
    let seed = path
        .exists()
        .then(|| files::read_secret(&path))
        .transpose()?;
    let key = seed.map(|seed| DecapsulationKey::from_bytes(&seed));
    Ok(sealed.decrypt(key.as_ref())?)
}

/// Returns the reason that this service does not use a newer bundle that a vault offers.
pub(crate) fn fault() -> Option<String> {
    lock(&FAULT).clone()
}

/// Returns the offers that are worth fetching, the best first. A new key's manifest cannot be
/// verified before its bundle is open, so such offers come last.
fn newer_offers(
    mut listed: Vec<(String, BundleManifest)>,
    accepted: &Bundle,
) -> Vec<(String, BundleManifest)> {
    let held = accepted.own.bundle_version();
    listed.retain(|(_, manifest)| {
        manifest.committee == accepted.own.committee
            && manifest.version > held
            && (manifest.version.generation > held.generation
                || manifest.is_signed_by(&accepted.own))
    });
    listed.sort_by_key(|(_, manifest)| {
        let version = manifest.version;
        (version.generation > held.generation, Reverse(version))
    });
    listed
}
