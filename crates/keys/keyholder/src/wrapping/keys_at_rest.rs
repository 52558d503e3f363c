//! The operator's tools for the keys on a stopped approver's disk
//! (`bailiwick key audit|wrap|destroy`). They report how each period's key is stored, wrap
//! unencrypted keys, and destroy a key early.
//!
//! The audit needs no master key, and decrypts nothing.

use std::path::{Path, PathBuf};

use bailiwick_daemon::files::read_checked;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::certificate::KeyCertificate;
#[cfg(feature = "full")]
use bailiwick_envelope::certificate::kid;
#[cfg(feature = "full")]
use bailiwick_types::Digest;
use bailiwick_types::{CertificateId, Jurisdiction, KeyId, Timestamp};
#[cfg(feature = "full")]
use rand_core::CryptoRng;
use serde::Serialize;
#[cfg(feature = "full")]
use zeroize::Zeroizing;

use crate::Keystore;
#[cfg(feature = "full")]
use crate::wrapping::{KeyFolder, SEED, Wrapping, is_erased, key_ids, wipe};
use crate::wrapping::{KeystoreError, damaged_file_error, io_error_for};

bailiwick_types::worded_enum! {
    /// The way in which a private key is stored.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum KeyState {
        /// Unencrypted, in a file that only the approver's user can read.
        Plain => "plain",
        /// Encrypted under a wrapping key of its own.
        Wrapped => "wrapped",
        /// Destroyed, so that any remaining file cannot be decrypted.
        Erased => "erased",
        /// Not on the disk at all.
        Absent => "absent",
    }
}

/// The state of one key period's private key on this disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PeriodKeyStatus {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The certificate.
    pub certificate: CertificateId,
    /// The period's key id.
    pub kid: KeyId,
    /// The start of the period.
    pub not_before: Timestamp,
    /// The time by which the key must be destroyed.
    pub erase_by: Timestamp,
    /// The way in which the key is stored.
    pub state: KeyState,
    /// Whether the key still exists although `erase_by` has passed.
    pub overdue: bool,
}

/// A listing of the private keys in an approver's data folder.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct KeyAudit {
    /// Every period of every certificate, sorted by jurisdiction and time.
    pub periods: Vec<PeriodKeyStatus>,
    /// The seed files of drafts that have not become certificates yet.
    pub drafts: Vec<PathBuf>,
}

/// Lists the private keys in an approver's data folder, with the state of each.
///
/// # Errors
/// [`KeystoreError`], which names the file that cannot be read.
#[cfg(feature = "full")]
pub fn audit(data: &Path, now: Timestamp) -> Result<KeyAudit, KeystoreError> {
    let mut audit = KeyAudit::default();
    for (jurisdiction, folder) in jurisdiction_folders(data)? {
        for path in list_folder(&folder)? {
            let file = path
                .file_name()
                .map(|name| name.to_string_lossy())
                .unwrap_or_default();
            if file.starts_with("draft-") && file.ends_with(".keys") {
                // An empty file belongs to a draft that has become a certificate.
                if std::fs::metadata(&path).is_ok_and(|seeds| seeds.len() > 0) {
                    audit.drafts.push(path);
                }
            } else if file.ends_with(".certificate") {
                let certificate = read_certificate(&path)?;
                audit.periods.extend(period_key_states(
                    data,
                    jurisdiction,
                    &certificate,
                    &path,
                    now,
                ));
            }
        }
    }

    let order = |rest: &PeriodKeyStatus| (rest.jurisdiction, rest.not_before, rest.kid);
    audit.periods.sort_by_key(order);
    audit.drafts.sort();
    Ok(audit)
}

#[cfg(feature = "full")]
fn period_key_states(
    data: &Path,
    jurisdiction: Jurisdiction,
    certificate: &KeyCertificate,
    path: &Path,
    now: Timestamp,
) -> Vec<PeriodKeyStatus> {
    let id = certificate.body.id();

    // The seeds are read only to see which are erased, and are zeroed afterwards.
    let seeds = std::fs::read(path.with_extension("keys")).map(Zeroizing::new);
    let plain = |index: u16| {
        let (seeds, _) = seeds.as_ref().ok()?.as_chunks::<SEED>();
        let seed = seeds.get(1 + usize::from(index))?;
        Some(if is_erased(seed) {
            KeyState::Erased
        } else {
            KeyState::Plain
        })
    };

    let folder = KeyFolder::new(data, jurisdiction);
    let periods = (0u16..).zip(&certificate.body.periods);
    let rest = |(index, period): (u16, &bailiwick_envelope::certificate::Period)| {
        let kid = kid(&id, index);
        let state = plain(index).unwrap_or_else(|| folder.state(Digest(kid.0)));
        let is_present = matches!(state, KeyState::Plain | KeyState::Wrapped);
        PeriodKeyStatus {
            jurisdiction,
            certificate: id,
            kid,
            not_before: period.not_before,
            erase_by: period.erase_by,
            state,
            overdue: is_present && period.erase_by <= now,
        }
    };

    periods.map(rest).collect()
}

/// An unencrypted file with a certificate's seeds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PlainFile {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The key certificate whose private key seeds are in the file.
    pub certificate: CertificateId,
    /// The file.
    pub path: PathBuf,
}

/// Lists the unencrypted seed files of certificates, which [`wrap`] can wrap.
///
/// # Errors
/// [`KeystoreError`], which names the file that cannot be read.
pub fn plain_files(data: &Path) -> Result<Vec<PlainFile>, KeystoreError> {
    let mut files = Vec::new();
    for (jurisdiction, folder) in jurisdiction_folders(data)? {
        for path in list_folder(&folder)? {
            let seeds = path.with_extension("keys");
            let certified = path.extension().is_some_and(|kind| kind == "certificate");
            if certified && seeds.exists() {
                files.push(PlainFile {
                    jurisdiction,
                    certificate: read_certificate(&path)?.body.id(),
                    path: seeds,
                });
            }
        }
    }

    files.sort_by(|a, b| a.path.cmp(&b.path));
    Ok(files)
}

/// Wraps the seeds in a file, reads each one back, and only then wipes the file. A crash loses
/// nothing, and calling this again finishes the work.
///
/// # Errors
/// [`KeystoreError`]. The unencrypted file then still exists.
#[cfg(feature = "full")]
pub fn wrap(
    data: &Path,
    file: &PlainFile,
    wrapping: &Wrapping,
    rng: &mut impl CryptoRng,
) -> Result<usize, KeystoreError> {
    let path = &file.path;
    let bytes = Zeroizing::new(read_checked(path).map_err(io_error_for(path))?);
    let (seeds, []) = bytes.as_chunks::<SEED>() else {
        return Err(damaged_file_error(
            path,
            "it does not contain a list of seeds",
        ));
    };

    let folder = KeyFolder::new(data, file.jurisdiction);
    folder.keep_all(wrapping, &file.certificate, &bytes, rng)?;
    let is_present = |(_, seed): &(Digest, &[u8; SEED])| !is_erased(seed);
    for (id, seed) in key_ids(&file.certificate).zip(seeds).filter(is_present) {
        let read = folder.read(wrapping, id)?;
        if read.as_deref() != Some(seed) {
            return Err(damaged_file_error(
                path,
                "the wrapped key cannot be read back",
            ));
        }
    }

    wipe(path).map_err(io_error_for(path))?;
    Ok(seeds.len())
}

/// Destroys a key period's private key, wrapped or not. When this returns, the key cannot be
/// recovered from this folder. Calling it again finishes an interrupted destruction.
///
/// # Errors
/// [`KeystoreError`]. The caller must then assume that the key still exists.
pub fn destroy(data: &Path, rest: &PeriodKeyStatus) -> Result<(), KeystoreError> {
    Keystore::open(data, None)?.destroy_period_key(rest.jurisdiction, rest.kid)
}

/// Returns whether an approver has used this folder for its data.
///
/// # Errors
/// [`KeystoreError::Io`] if the folder cannot be read.
#[cfg(feature = "full")]
pub fn is_data_folder(data: &Path) -> Result<bool, KeystoreError> {
    Ok(!jurisdiction_folders(data)?.is_empty() || data.join(super::HEADER_FILE).is_file())
}

pub(super) fn jurisdiction_folders(
    data: &Path,
) -> Result<Vec<(Jurisdiction, PathBuf)>, KeystoreError> {
    let folder = |path: PathBuf| {
        let name = path.file_name()?.to_str()?.parse().ok()?;
        path.is_dir().then_some((name, path))
    };
    Ok(list_folder(data)?.into_iter().filter_map(folder).collect())
}

fn list_folder(folder: &Path) -> Result<Vec<PathBuf>, KeystoreError> {
    std::fs::read_dir(folder)
        .and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect())
        .map_err(io_error_for(folder))
}

/// Reads a key certificate from its file in an approver's data folder.
pub(crate) fn read_certificate(path: &Path) -> Result<KeyCertificate, KeystoreError> {
    let bytes = read_checked(path).map_err(io_error_for(path))?;
    KeyCertificate::from_bytes(&bytes).map_err(|_| damaged_file_error(path, "no certificate"))
}
