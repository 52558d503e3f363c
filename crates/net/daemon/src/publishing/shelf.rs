//! A vault's copies of the newest sealed bundle of each organisation. They are not replicated by
//! Raft, so they travel even while no group has a leader. A vault that lacks one copies it from
//! another.
//!
//! ```text
//! <state>/bundle/published-<committee>    the encoded `SealedBundle`
//! ```

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_calls::Cluster;
use bailiwick_ceremony::{BundleManifest, BundleVersion, SealedBundle};
use bailiwick_locks::lock;
use bailiwick_types::{Digest, Identity, Name, PeerRole, Role, codec};
use tokio::task::spawn_blocking;

use super::{BundleHolder, UploadState, download, is_in_use, list_manifests, vault_addresses};
use crate::files;
use crate::watcher::AcceptedBundle;

/// How often a vault compares its bundles with those of the other vaults.
const MIRROR_PERIOD: Duration = Duration::from_secs(5);
/// The maximum number of members whose versions are remembered. A bundle has room for about 4,000.
const HOLDERS: usize = 8192;

/// The sealed bundles that a vault offers.
pub struct Shelf {
    /// The folder of the vault's own bundle, or `None` if its files were written by hand.
    folder: Option<PathBuf>,
    accepted: AcceptedBundle,
    stored: Mutex<BTreeMap<Role, Arc<SealedBundle>>>,
    /// The first parts of each organisation's next bundle. It stays locked while a bundle is saved.
    uploads: Mutex<BTreeMap<Role, SealedBundle>>,
    holders: Mutex<BTreeMap<(PeerRole, Name), BundleVersion>>,
}

impl Shelf {
    /// Loads the bundles in `folder`. A damaged one is left out, and comes again from another
    /// vault. `accepted` supplies the keys of both organisations.
    pub fn open(folder: Option<PathBuf>, accepted: AcceptedBundle) -> Arc<Self> {
        let read = |committee: Role| {
            let bytes = std::fs::read(folder.as_ref()?.join(file_name(committee))).ok()?;
            let sealed: SealedBundle = codec::decode_file(&bytes).ok()?;
            let bundle = accepted.borrow().clone()?;
            let is_signed = bundle
                .rosters()
                .both()
                .into_iter()
                .any(|roster| sealed.manifest.is_signed_by(roster));
            (is_signed && sealed.is_whole()).then(|| (sealed.manifest.committee, Arc::new(sealed)))
        };

        let stored = Mutex::new(Role::ALL.into_iter().filter_map(read).collect());
        Arc::new(Self {
            folder,
            accepted,
            stored,
            uploads: Mutex::default(),
            holders: Mutex::default(),
        })
    }

    /// Returns the manifests of the bundles that the caller may fetch, and remembers the version
    /// that the caller has.
    pub fn list(&self, caller: &Identity, held: Option<BundleVersion>) -> Vec<BundleManifest> {
        if let Some(version) = held {
            let mut holders = lock(&self.holders);
            let key = (caller.role, caller.id.clone());
            if holders.len() < HOLDERS || holders.contains_key(&key) {
                holders.insert(key, version);
            }
        }
        lock(&self.stored)
            .values()
            .filter(|sealed| sealed.is_offered_to(caller.role))
            .map(|sealed| sealed.manifest.clone())
            .collect()
    }

    /// Returns the part with this digest, if the caller may fetch its bundle.
    pub fn part_for(&self, caller: &Identity, digest: &Digest) -> Option<Vec<u8>> {
        self.list(caller, None)
            .iter()
            .find(|manifest| manifest.parts.contains(digest))
            .and_then(|_| self.part(digest))
    }

    /// Returns the part with this digest.
    pub fn part(&self, digest: &Digest) -> Option<Vec<u8>> {
        lock(&self.stored).values().find_map(|sealed| {
            let index = sealed.manifest.parts.iter().position(|it| it == digest)?;
            sealed.parts.get(index).cloned()
        })
    }

    /// Returns the versions that members have reported since the vault started.
    pub fn holders(&self) -> Vec<BundleHolder> {
        lock(&self.holders)
            .iter()
            .map(|((role, name), version)| BundleHolder {
                role: *role,
                name: name.clone(),
                version: *version,
            })
            .collect()
    }

    /// Takes one part of a bundle, and saves the bundle after its last part. It blocks.
    pub fn receive(&self, manifest: BundleManifest, index: u32, part: Vec<u8>) -> UploadState {
        let mut uploads = lock(&self.uploads);
        if let Some(answer) = self.answer_without_parts(&manifest) {
            return answer;
        }

        let index = index as usize;
        if !manifest.has_part(index, &part) {
            return refusal("a part was changed on its way");
        }

        let committee = manifest.committee;
        if index == 0 {
            let manifest = manifest.clone();
            let parts = Vec::new();
            uploads.insert(committee, SealedBundle { manifest, parts });
        }

        let Some(upload) = uploads
            .get_mut(&committee)
            .filter(|upload| upload.manifest == manifest && upload.parts.len() == index)
        else {
            return refusal("the upload was interrupted");
        };
        upload.parts.push(part);
        if index + 1 < manifest.parts.len() {
            return UploadState::Incomplete;
        }

        let whole = uploads.remove(&committee);
        whole.map_or(UploadState::Incomplete, |sealed| self.save(sealed))
    }

    /// Returns the answer to a manifest whose parts are not wanted, or `None` if they are.
    fn answer_without_parts(&self, manifest: &BundleManifest) -> Option<UploadState> {
        let Some(bundle) = self.accepted.borrow().clone() else {
            return Some(refusal("it was not set up with a bundle"));
        };

        if !bundle
            .rosters()
            .both()
            .into_iter()
            .any(|roster| manifest.is_signed_by(roster))
        {
            return Some(refusal(
                "its own bundle does not name the key that has signed",
            ));
        }

        let stored = lock(&self.stored).get(&manifest.committee)?.clone();
        let BundleManifest {
            version, digest, ..
        } = stored.manifest;
        if manifest.version > version {
            None
        } else if manifest.digest == digest {
            Some(UploadState::Stored)
        } else {
            Some(refusal(&format!("it already has {version}")))
        }
    }

    /// Replaces an organisation's bundle. The caller must hold the lock on the uploads.
    fn save(&self, sealed: SealedBundle) -> UploadState {
        let committee = sealed.manifest.committee;
        let write = || {
            let folder = self.folder.as_ref().ok_or(std::io::ErrorKind::NotFound)?;
            let path = folder.join(file_name(committee));
            let bytes = codec::encode_file(&sealed).map_err(std::io::Error::other)?;
            files::replace(&path, &bytes)?;
            files::give_to_folder_owner(&path)
        };

        if let Err(error) = write() {
            tracing::error!(%committee, %error, "cannot save a published bundle");
            return refusal(&format!("it cannot save the bundle: {error}"));
        }

        let version = sealed.manifest.version.version;
        tracing::info!(%committee, version, "published bundle stored");
        lock(&self.stored).insert(committee, Arc::new(sealed));
        UploadState::Stored
    }

    /// Copies newer bundles from the other vaults, until the future is dropped.
    pub async fn mirror(self: Arc<Self>, cluster: Cluster) {
        loop {
            tokio::time::sleep(MIRROR_PERIOD).await;
            let bundle = self.accepted.borrow().clone();
            let Some(bundle) = bundle.filter(|_| is_in_use(cluster.tls())) else {
                continue;
            };

            let vaults = vault_addresses(&bundle);
            for (address, manifest) in list_manifests(&cluster, &vaults, None, usize::MAX).await {
                if self.answer_without_parts(&manifest).is_some() {
                    continue;
                }

                match download(&cluster, &address, manifest).await {
                    Ok(sealed) => {
                        let shelf = self.clone();
                        let _ = spawn_blocking(move || shelf.save_if_wanted(sealed)).await;
                    }
                    Err(error) => tracing::warn!(address, %error, "cannot copy a published bundle"),
                }
            }
        }
    }

    fn save_if_wanted(&self, sealed: SealedBundle) {
        let _uploads = lock(&self.uploads);
        if self.answer_without_parts(&sealed.manifest).is_none() {
            self.save(sealed);
        }
    }
}

fn file_name(committee: Role) -> String {
    format!("published-{committee}")
}

fn refusal(reason: &str) -> UploadState {
    UploadState::Refused(reason.to_owned())
}
