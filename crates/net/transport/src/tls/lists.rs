//! Adds revocation lists from peers to a running identity, and keeps them over restarts.
//!
//! A process *keeps* the newest authentic list of each authority that it has seen, in its own file
//! or from a peer. It uses the kept lists together with those of its file, so it never goes back to
//! an older list.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;
use std::sync::Arc;

use bailiwick_locks::lock;
use rustls::RootCertStore;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, CertificateRevocationListDer};
use rustls::server::WebPkiClientVerifier;

use super::{Material, TlsConfigs, TlsIdentity, now, provider};
use crate::revocations::{Edition, List, RevocationList, is_authentic, newest_of_each, to_pem};

/// The edition of the list in force for each trusted authority, by the authority's encoded name.
pub(crate) type Editions = BTreeMap<Vec<u8>, Edition>;

impl Material {
    /// Returns the lists to keep, out of those that were kept `before` and those in the file. A
    /// list is forgotten when its authority is no longer trusted, or when the file shows that it
    /// lacks a revocation. A list that was signed ahead can have a later date than that revocation.
    pub(super) fn lists_to_keep(&self, before: Vec<List>) -> Vec<List> {
        if self.lists.is_empty() {
            return Vec::new();
        }

        let now = now();
        let algorithms = provider().signature_verification_algorithms;
        let is_trusted = |list: &List| is_authentic(list, &self.authorities, &algorithms);
        let in_file: Vec<List> = self
            .lists
            .iter()
            .filter(|list| !list.is_postdated(now) && is_trusted(list))
            .cloned()
            .collect();
        let is_superseded = |list: &List| {
            in_file
                .iter()
                .any(|other| other.issuer == list.issuer && list.forgets_revocations_of(other))
        };

        let mut lists: Vec<List> = before
            .into_iter()
            .filter(|list| is_trusted(list) && !is_superseded(list))
            .collect();
        lists.extend(in_file);
        newest_of_each(lists)
    }
}

impl TlsConfigs {
    fn editions(&self) -> Editions {
        let edition = |name: &[u8]| {
            let list = self.revocations.iter().find(|list| list.issuer == name);
            list.map(|list| list.edition).unwrap_or_default()
        };
        self.material
            .authorities
            .iter()
            .map(|authority| (authority.name.clone(), edition(&authority.name)))
            .collect()
    }
}

impl TlsIdentity {
    /// Returns whether the configuration names a file of revocation lists. Without one, the process
    /// neither checks nor exchanges lists.
    pub fn checks_revocations(&self) -> bool {
        self.files.revocations.is_some()
    }

    /// Writes the kept lists to the file that [`TlsIdentity::load_with_kept_lists`] was given. A
    /// failure is logged, because the lists stay in force and peers can send them again.
    pub fn save_kept_lists(&self) {
        let _changing = lock(&self.changing);
        self.save(&self.current.load().kept);
    }

    pub(super) fn save(&self, lists: &[List]) {
        if let Some(path) = self.kept_file.as_ref().filter(|_| !lists.is_empty())
            && let Err(error) = write(path, lists)
        {
            tracing::error!(path = %path.display(), %error, "cannot save the revocation lists");
        }
    }

    /// Returns the edition in force for each trusted authority.
    pub(crate) fn editions(&self) -> Editions {
        self.current.load().editions()
    }

    /// Returns the kept lists.
    pub(crate) fn kept_lists(&self) -> Vec<List> {
        self.current.load().kept.clone()
    }

    /// Returns the newest authentic revocation list of each authority, each as PEM.
    pub fn kept_lists_as_pem(&self) -> Vec<String> {
        self.current
            .load()
            .kept
            .iter()
            .map(|list| to_pem(&list.encoded))
            .collect()
    }

    /// Puts a list from a peer into force if it is authentic and newer than the one in force.
    ///
    /// # Errors
    /// Returns the reason why the list is refused. A list that is not newer is ignored.
    pub(crate) fn adopt(&self, list: List) -> Result<(), &'static str> {
        let _changing = lock(&self.changing);
        let current = self.current.load_full();
        let in_force = current.editions().get(&list.issuer).copied();
        if in_force.is_some_and(|edition| edition >= list.edition) {
            return Ok(());
        }

        let algorithms = provider().signature_verification_algorithms;
        if !is_authentic(&list, &current.material.authorities, &algorithms) {
            return Err("it is not a complete list that a trusted authority has signed");
        }
        if list.is_postdated(now()) {
            return Err("it is dated in the future");
        }

        let mut of_issuer = current
            .kept
            .iter()
            .filter(|kept| kept.issuer == list.issuer);
        if of_issuer.any(|kept| list.forgets_revocations_of(kept)) {
            return Err("it undoes a revocation, and its number is not higher than the last one");
        }

        let RevocationList { issuer, ends, .. } = list.summary.clone();
        let kept = newest_of_each([current.kept.clone(), vec![list]].concat());
        let loaded = TlsConfigs::build(current.material.clone(), kept)
            .map_err(|_| "it is malformed, or uses an unsupported extension")?;
        self.save(&loaded.kept);
        self.install(Arc::new(loaded));
        tracing::info!(%issuer, %ends, "received a newer revocation list");

        Ok(())
    }
}

/// Checks that a process could load these certificate authorities and revocation lists, both as
/// PEM.
///
/// # Errors
/// Returns the reason why it could not.
pub fn check_loadable(authorities: &str, lists: Option<&str>) -> Result<(), String> {
    let mut roots = RootCertStore::empty();
    for authority in CertificateDer::pem_slice_iter(authorities.as_bytes()) {
        let authority = authority.map_err(|error| error.to_string())?;
        roots.add(authority).map_err(|error| error.to_string())?;
    }

    let mut parsed = Vec::new();
    for list in CertificateRevocationListDer::pem_slice_iter(lists.unwrap_or_default().as_bytes()) {
        let list = list.ok().and_then(List::parse);
        parsed.push(
            list.ok_or("a list is malformed, or has no expiry time")?
                .encoded,
        );
    }

    WebPkiClientVerifier::builder_with_provider(Arc::new(roots), Arc::new(provider()))
        .with_crls(parsed)
        .build()
        .map(drop)
        .map_err(|error| error.to_string())
}

/// Reads the lists that were kept before a restart. If the file is damaged, peers send them again.
pub(super) fn read(path: &Path) -> Vec<List> {
    if !path.exists() {
        return Vec::new();
    }
    List::read_all(path)
        .inspect_err(|error| tracing::warn!(%error, "ignoring the saved revocation lists"))
        .unwrap_or_default()
}

/// Replaces a PEM file of lists atomically and durably.
fn write(path: &Path, lists: &[List]) -> io::Result<()> {
    let text: String = lists.iter().map(|list| to_pem(&list.encoded)).collect();
    let beside = path.with_added_extension("new");
    let mut file = File::create(&beside)?;
    file.write_all(text.as_bytes())?;
    file.sync_all()?;
    fs::rename(&beside, path)?;
    let folder = path.parent().filter(|path| !path.as_os_str().is_empty());
    File::open(folder.unwrap_or(Path::new(".")))?.sync_all()
}
