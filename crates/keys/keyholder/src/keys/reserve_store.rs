//! Stores the private keys that an approver has in reserve, in one file for each run of periods:
//!
//! ```text
//! wraps/reserve/<erase_by of the last period>-<hash of the periods>-<hash of the documents key>.keys
//! ```
//! With a master key, the file is encrypted and its name ends in `.sealed`. It has no wrapping key
//! of its own, so it is in `wraps`, which is never backed up.
//!
//! The file is wiped as soon as its keys are stored with a certificate. Further certificates can
//! have the same keys, if the committees changed while the approver was absent. Such a *twin* gets
//! the keys from the first certificate, as far as they still exist.

use std::path::{Path, PathBuf};

use bailiwick_daemon::files;
use bailiwick_envelope::certificate::{CertificateBody, Period};
use bailiwick_envelope::{Canonical, EncapsulationKey, Encoder, sha256};
use bailiwick_release_checks::DraftKeys;
use bailiwick_types::{CertificateId, Jurisdiction, Timestamp};
use zeroize::Zeroizing;

use super::keystore::{Keystore, KeystoreError, replace_file, replace_seed_file};
use crate::wrapping::{KeyFolder, SEED, damaged_file_error, io_error_for, key_ids, read, wipe};

const PLAIN: &str = "keys";
const SEALED: &str = "sealed";

impl Keystore {
    fn reserve_folder(&self, jurisdiction: Jurisdiction) -> PathBuf {
        self.data
            .join(jurisdiction.as_str())
            .join("wraps")
            .join("reserve")
    }

    /// Lists the files of the reserve, including any that a crash has left half-written.
    fn reserve_files(&self, jurisdiction: Jurisdiction) -> Result<Vec<PathBuf>, KeystoreError> {
        let folder = self.reserve_folder(jurisdiction);
        files::entries(&folder).map_err(io_error_for(&folder))
    }

    /// Returns the keys that are reserved for a run of periods. If there are none, it generates and
    /// stores them.
    pub(crate) fn reserve_for(
        &self,
        jurisdiction: Jurisdiction,
        periods: &[Period],
    ) -> Result<DraftKeys, KeystoreError> {
        let run = run_name(periods);
        for path in self.reserve_files(jurisdiction)? {
            // A damaged file is passed over, so that the vaults get keys that this approver has.
            if stem(&path).starts_with(&run)
                && let Ok(Some(keys)) = self.read_reserve(jurisdiction, &path)
                && stem(&path) == file_stem(periods, keys.documents_key())
            {
                return Ok(keys);
            }
        }

        let keys = DraftKeys::generate(&mut bailiwick_random::rng(), periods.len());
        self.write_reserve(
            jurisdiction,
            &file_stem(periods, keys.documents_key()),
            &keys,
        )?;
        Ok(keys)
    }

    fn write_reserve(
        &self,
        jurisdiction: Jurisdiction,
        stem: &str,
        keys: &DraftKeys,
    ) -> Result<(), KeystoreError> {
        let folder = self.reserve_folder(jurisdiction);
        if !folder.is_dir() {
            files::create_private_folder(&folder)
                .and_then(|()| folder.ancestors().take(2).try_for_each(files::sync_parent))
                .map_err(io_error_for(&folder))?;
        }

        let path = folder.join(stem);
        let seeds = keys.to_bytes();
        match &self.wrapping {
            None => replace_seed_file(&path.with_extension(PLAIN), &seeds),
            Some(wrapping) => {
                let name = sealing_name(jurisdiction, stem);
                let sealed = wrapping.seal(&name, &seeds, &mut bailiwick_random::rng());
                replace_file(&path.with_extension(SEALED), &sealed)
            }
        }
    }

    /// Reads one file of the reserve. Returns `None` if it is missing or half-written.
    fn read_reserve(
        &self,
        jurisdiction: Jurisdiction,
        path: &Path,
    ) -> Result<Option<DraftKeys>, KeystoreError> {
        let Some(bytes) = read(path)? else {
            return Ok(None);
        };

        let seeds = match path.extension().and_then(|kind| kind.to_str()) {
            Some(PLAIN) => Some(bytes),
            Some(SEALED) => self.wrapping.as_ref().and_then(|wrapping| {
                wrapping.unseal(&sealing_name(jurisdiction, stem(path)), &bytes)
            }),
            _ => return Ok(None),
        };

        seeds
            .and_then(|seeds| DraftKeys::from_bytes(&seeds))
            .map(Some)
            .ok_or_else(|| {
                damaged_file_error(path, "it contains no keys that this approver can read")
            })
    }

    /// Encrypts the files that were written before the approver had a master key.
    pub(super) fn wrap_reserve(&self, jurisdiction: Jurisdiction) -> Result<(), KeystoreError> {
        if self.wrapping.is_none() {
            return Ok(());
        }
        for path in self.reserve_files(jurisdiction)? {
            if path.extension().is_some_and(|kind| kind == PLAIN)
                && let Ok(Some(keys)) = self.read_reserve(jurisdiction, &path)
            {
                self.write_reserve(jurisdiction, stem(&path), &keys)?;
                wipe(&path).map_err(io_error_for(&path))?;
            }
        }
        Ok(())
    }

    /// Lists the files of the reserve that have a member's keys of this certificate.
    fn reserve_files_of(&self, body: &CertificateBody) -> Result<Vec<PathBuf>, KeystoreError> {
        let run = run_name(&body.periods);
        let mut paths = self.reserve_files(body.jurisdiction)?;
        paths.retain(|path| {
            stem(path).starts_with(&run)
                && body
                    .members()
                    .any(|(_, member)| stem(path) == file_stem(&body.periods, &member.documents))
        });
        Ok(paths)
    }

    /// Returns the seeds of a certificate that was made with this approver's reserve, in the order
    /// of `DraftKeys::to_bytes`. `documents` is the approver's documents key in it. The seeds of
    /// keys that are already destroyed are zeros.
    pub(super) fn reserved_seeds(
        &self,
        body: &CertificateBody,
        documents: &EncapsulationKey,
    ) -> Result<Option<Zeroizing<Vec<u8>>>, KeystoreError> {
        let jurisdiction = body.jurisdiction;
        for path in self.reserve_files_of(body)? {
            if let Ok(Some(keys)) = self.read_reserve(jurisdiction, &path)
                && keys.documents_key() == documents
            {
                return Ok(Some(keys.to_bytes()));
            }
        }

        let twins = self.twins(body, documents)?;
        if twins.is_empty() {
            return Ok(None);
        }

        let mut seeds = Zeroizing::new(vec![0; SEED * (1 + body.periods.len())]);
        for twin in twins {
            // Each twin has either the same seed or zeros.
            let stored = self.stored_seeds(jurisdiction, twin, 1 + body.periods.len())?;
            for (byte, stored) in seeds.iter_mut().zip(stored.iter()) {
                *byte |= stored;
            }
        }

        Ok(Some(seeds))
    }

    /// Reads the first `count` seeds of a stored certificate, with zeros for destroyed keys.
    fn stored_seeds(
        &self,
        jurisdiction: Jurisdiction,
        id: CertificateId,
        count: usize,
    ) -> Result<Zeroizing<Vec<u8>>, KeystoreError> {
        if let Some(seeds) = read(&self.ensure_folder(jurisdiction)?.join(format!("{id}.keys")))? {
            return Ok(seeds);
        }
        let mut seeds = Zeroizing::new(vec![0; SEED * count]);
        if let Some(wrapping) = &self.wrapping {
            let folder = KeyFolder::new(&self.data, jurisdiction);
            for (seed, id) in seeds.as_chunks_mut::<SEED>().0.iter_mut().zip(key_ids(&id)) {
                if let Some(stored) = folder.read(wrapping, id)? {
                    *seed = *stored;
                }
            }
        }
        Ok(seeds)
    }

    /// Lists the other stored certificates with the same periods in which this approver has the
    /// same documents key, and so the same reserved keys.
    pub(super) fn twins(
        &self,
        body: &CertificateBody,
        documents: &EncapsulationKey,
    ) -> Result<Vec<CertificateId>, KeystoreError> {
        Ok(self
            .read_certificates(body.jurisdiction)?
            .iter()
            .map(|(_, other)| &other.body)
            .filter(|other| other.periods == body.periods && *other != body)
            .filter(|other| {
                other
                    .members()
                    .any(|(_, member)| member.documents == *documents)
            })
            .map(CertificateBody::id)
            .collect())
    }

    /// Wipes the reserved keys that are now stored with this certificate, because a second copy
    /// would survive their erasure.
    pub(super) fn forget_reserve(&self, body: &CertificateBody) -> Result<(), KeystoreError> {
        for path in self.reserve_files_of(body)? {
            wipe(&path).map_err(io_error_for(&path))?;
        }
        Ok(())
    }

    /// Wipes the reserved keys whose periods were all due by `time`. They stay for that long
    /// because a certificate that this approver has not seen yet may have them.
    pub(super) fn destroy_due_reserve(
        &self,
        jurisdiction: Jurisdiction,
        time: Timestamp,
    ) -> Result<(), KeystoreError> {
        for path in self.reserve_files(jurisdiction)? {
            let erase_by = stem(&path)
                .split('-')
                .next()
                .and_then(|digits| digits.parse().ok());
            if erase_by.is_some_and(|erase_by| Timestamp(erase_by) <= time) {
                wipe(&path).map_err(io_error_for(&path))?;
            }
        }
        Ok(())
    }
}

/// Returns the start of the names of a run's files.
fn run_name(periods: &[Period]) -> String {
    let erase_by = periods.last().map_or(0, |last| last.erase_by.0);
    let mut encoder = Encoder::new();
    encoder.items(periods);
    format!("{erase_by}-{}", sha256(&encoder.finish()))
}

fn file_stem(periods: &[Period], documents: &EncapsulationKey) -> String {
    format!("{}-{}", run_name(periods), sha256(&documents.to_bytes()))
}

/// Returns a file's name without any of its extensions.
fn stem(path: &Path) -> &str {
    path.file_prefix()
        .and_then(|name| name.to_str())
        .unwrap_or_default()
}

fn sealing_name(jurisdiction: Jurisdiction, stem: &str) -> String {
    format!("{jurisdiction}/reserve/{stem}")
}
