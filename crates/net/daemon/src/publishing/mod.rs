//! How bundles travel through the vaults. docs/operators/publishing.md describes it for users.
//!
//! ```text
//! shelf         a vault's copies of both organisations' sealed bundles
//! fetching      how a member asks the vaults for a newer bundle, and installs it
//! confirmation  whether a service knows that its bundle is current
//! ```
//!
//! # Security
//! A member fetches only if its accepted bundle has turned publishing on. A fetched bundle passes
//! the same checks as one that was copied by hand.

pub mod confirmation;
pub mod fetching;
#[cfg(feature = "full")]
pub mod shelf;

use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use bailiwick_calls::calls::Call;
use bailiwick_calls::{Cluster, ClusterOptions};
use bailiwick_ceremony::{Bundle, BundleManifest, BundleVersion, SealedBundle, states_a_version};
use bailiwick_transport::{Procedure, TlsIdentity};
use bailiwick_types::{Digest, Name, PeerRole};
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, timeout_at};

/// How long a vault may take to say which bundles it has.
pub const ASK_TIMEOUT: Duration = Duration::from_secs(2);
/// How long the other vaults may take once enough have answered. A vault counts a handshake that is
/// broken off as a refused connection.
const STRAGGLER_TIMEOUT: Duration = Duration::from_millis(300);
/// How long the transfer of one part may take, which needs 35 KB a second.
pub const PART_TIMEOUT: Duration = Duration::from_secs(30);

/// Gives a vault one part of a sealed bundle, with its index. The parts must come in order.
pub const PUBLISH_BUNDLE: Call<(BundleManifest, u32, Vec<u8>), UploadState> =
    Call::new(Procedure::PublishBundle);
/// Reads the manifests of a vault's bundles. A member also says which version it has.
pub const LIST_BUNDLES: Call<Option<BundleVersion>, Vec<BundleManifest>> =
    Call::new(Procedure::ListBundles);
/// Reads the part with this digest, if the vault has it.
pub const READ_BUNDLE_PART: Call<Digest, Option<Vec<u8>>> = Call::new(Procedure::ReadBundlePart);
/// Reads the versions that members have reported to a vault.
pub const READ_BUNDLE_HOLDERS: Call<(), Vec<BundleHolder>> =
    Call::new(Procedure::ReadBundleHolders);

/// A vault's answer to one part of a bundle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum UploadState {
    /// The vault waits for the next part.
    Incomplete,
    /// The vault has the whole bundle on its disk.
    Stored,
    /// The vault does not take the bundle, for this reason.
    Refused(String),
}

/// The version that a member has last reported. It is not signed, and only informs people.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BundleHolder {
    /// The role in the member's certificate.
    pub role: PeerRole,
    /// The name in the member's certificate.
    pub name: Name,
    /// The version of its accepted bundle.
    pub version: BundleVersion,
}

/// Returns whether the revocation lists show that either organisation has turned publishing on.
pub fn is_in_use(tls: &TlsIdentity) -> bool {
    states_a_version(&tls.kept_lists_as_pem().concat())
}

/// Returns the addresses of the vaults that a bundle lists.
pub fn vault_addresses(bundle: &Bundle) -> Vec<String> {
    bundle
        .rosters()
        .provider
        .vaults()
        .into_iter()
        .map(|vault| vault.address)
        .collect()
}

/// Creates a client that only calls vaults by their addresses.
pub fn client(tls: Arc<TlsIdentity>) -> Cluster {
    Cluster::new(ClusterOptions {
        seeds: Vec::new(),
        tls,
        deadline: PART_TIMEOUT,
    })
}

/// Asks all vaults at once for their manifests, and tells them the version `held`. It returns each
/// manifest with its vault's address, soon after `enough` vaults have answered.
pub async fn list_manifests(
    cluster: &Cluster,
    vaults: &[String],
    held: Option<BundleVersion>,
    enough: usize,
) -> Vec<(String, BundleManifest)> {
    let mut calls = FuturesUnordered::new();
    for address in vaults {
        let call = cluster.send_to_node_within(address, LIST_BUNDLES, &held, ASK_TIMEOUT);
        calls.push(async move { (address, call.await) });
    }

    let mut manifests = Vec::new();
    let mut answered = 0;
    let mut until = Instant::now() + ASK_TIMEOUT;
    while let Ok(Some((address, reply))) = timeout_at(until, calls.next()).await {
        // Vaults that are down are left out.
        let Ok(listed) = reply else { continue };
        answered += 1;
        if answered == enough {
            until = Instant::now() + STRAGGLER_TIMEOUT;
        }

        // A vault has one bundle of each organisation.
        let possible = listed
            .into_iter()
            .take(2)
            .filter(BundleManifest::is_within_limits);
        manifests.extend(possible.map(|manifest| (address.clone(), manifest)));
    }

    manifests
}

/// Fetches the parts of a manifest from the vault at `address`.
async fn download(
    cluster: &Cluster,
    address: &str,
    manifest: BundleManifest,
) -> anyhow::Result<SealedBundle> {
    let mut parts = Vec::new();
    for (index, digest) in manifest.parts.iter().enumerate() {
        let call = cluster.send_to_node_within(address, READ_BUNDLE_PART, digest, PART_TIMEOUT);
        let part = call.await?.filter(|part| manifest.has_part(index, part));
        parts.push(part.context("a part is missing or was changed")?);
    }
    Ok(SealedBundle { manifest, parts })
}
