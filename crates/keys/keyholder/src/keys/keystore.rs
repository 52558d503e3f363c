//! An approver's data folder, which stores the private keys of its drafts and key certificates.
//! Each jurisdiction has these files in `<data>/<jurisdiction>/`:
//!
//! ```text
//! draft-<digest>.keys     seeds of keys that were offered and are not certified yet
//! draft-of-<certid>.keys  seeds of keys that were offered as a successor in a certificate
//! <certid>.draft          the digest of the draft that became the certificate
//! <certid>.keys           seeds of a certificate's keys, in period order
//! <certid>.certificate    the certificate, in its canonical encoding
//! keys, wraps             the seeds wrapped one by one, instead of `<certid>.keys`
//! wraps/reserve           seeds of keys that were signed in advance (`super::reserve_store`)
//! holds                   capsules of held records (`super::hold_store`)
//! parts                   parts of old sessions, re-supplied by others (`succession::parts`)
//! rosters                 the time at which each roster update was first seen; rewritten whole
//! orders.time             the log time by which keys that decrypt orders are destroyed next
//! log, log.steps          the followed log (`follow::log_store`)
//! fork-evidence, forked   evidence and marker of a fork, until an operator has examined it
//! ```
//! If the configuration names a master key, the keys are stored wrapped (`crate::wrapping`).
//! Otherwise they are plain files that only the approver's user can read. A draft's seeds are wiped
//! once they are stored with their certificate, because a second copy would survive an erasure. In
//! a plain file, the seed of an erased period is overwritten with zeros.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;

use bailiwick_daemon::{clock, files};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::certificate::{KeyCertificate, kid};
use bailiwick_envelope::header::SealedPart;
use bailiwick_envelope::schedule::DAY;
use bailiwick_release_checks::{DraftKeys, ForkEvidence, MemberKeys, SeenUpdates};
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::limits::REQUEST_LIFETIME;
use bailiwick_types::{
    CertificateId, Digest, Jurisdiction, KeyId, SessionId, ShardId, Timestamp, codec,
};
use serde::Serialize;
use serde::de::DeserializeOwned;
use zeroize::Zeroizing;

use super::hold_store::ListedCapsules;
use crate::follow::log_store::StepFiles;
use crate::succession::parts::{PartsFile, PartsFolder, SuppliedPart, forget_parts};
use crate::wrapping::keys_at_rest::{KeyState, read_certificate};
use crate::wrapping::{
    KeyFolder, MasterSource, SEED, Wrapping, damaged_file_error, io_error_for, is_erased, read,
    wipe, wipe_and_truncate, wipe_seed,
};

pub(crate) use crate::wrapping::KeystoreError;

/// The purpose for which keys were offered. It gives their file its name until they belong to a
/// certificate.
#[derive(Clone, Copy)]
pub(crate) enum OfferPurpose {
    /// A draft of a key certificate, for which a vault asked for keys.
    ForDraft(Digest),
    /// An existing certificate, in which this approver takes over a member's slot.
    BySuccessor(CertificateId),
}

impl From<Digest> for OfferPurpose {
    fn from(draft: Digest) -> Self {
        Self::ForDraft(draft)
    }
}

impl fmt::Display for OfferPurpose {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ForDraft(draft) => write!(formatter, "{draft}"),
            Self::BySuccessor(certificate) => write!(formatter, "of-{certificate}"),
        }
    }
}

/// The approver's data folder.
pub(crate) struct Keystore {
    pub(crate) data: PathBuf,
    pub(crate) wrapping: Option<Wrapping>,
    /// Whether the last check found that the configured wrapping key does not open this folder.
    pub(crate) is_wrapping_lost: AtomicBool,
    pub(crate) steps: StepFiles,
    pub(crate) listed: ListedCapsules,
    parts: PartsFolder,
}

impl Keystore {
    /// Opens the data folder, creating it if necessary.
    pub(crate) fn open(data: &Path, master: Option<&MasterSource>) -> Result<Self, KeystoreError> {
        files::create_private_folder(data).map_err(io_error_for(data))?;
        let wrapping = master
            .map(|master| Wrapping::open(data, master, &mut bailiwick_random::rng()))
            .transpose()?;
        Ok(Self {
            data: data.to_owned(),
            wrapping,
            is_wrapping_lost: AtomicBool::new(false),
            steps: StepFiles::default(),
            listed: ListedCapsules::default(),
            parts: PartsFolder::default(),
        })
    }

    pub(crate) fn ensure_folder(
        &self,
        jurisdiction: Jurisdiction,
    ) -> Result<PathBuf, KeystoreError> {
        let path = self.data.join(jurisdiction.as_str());
        if !path.is_dir() {
            // Root runs commands that only read, such as `config check`, beside the approver.
            std::fs::create_dir_all(&path)
                .and_then(|()| files::give_to_folder_owner(&path))
                .map_err(io_error_for(&path))?;
        }
        Ok(path)
    }

    /// Lists the files in a jurisdiction's folder.
    fn list_files(&self, jurisdiction: Jurisdiction) -> Result<Vec<PathBuf>, KeystoreError> {
        let folder = self.ensure_folder(jurisdiction)?;
        files::entries(&folder).map_err(io_error_for(&folder))
    }

    fn draft_path(
        &self,
        jurisdiction: Jurisdiction,
        draft: impl Into<OfferPurpose>,
    ) -> Result<PathBuf, KeystoreError> {
        let draft = draft.into();
        Ok(self
            .ensure_folder(jurisdiction)?
            .join(format!("draft-{draft}.keys")))
    }

    /// Reads the keys that were offered for a draft, or as a successor in a certificate, if there
    /// are any.
    pub(crate) fn read_draft_keys(
        &self,
        jurisdiction: Jurisdiction,
        draft: impl Into<OfferPurpose>,
    ) -> Result<Option<DraftKeys>, KeystoreError> {
        let draft = draft.into();
        let path = self.draft_path(jurisdiction, draft)?;
        let Some(bytes) = read(&path)? else {
            return Ok(None);
        };
        if bytes.is_empty() {
            return Ok(None);
        }

        // The length of a plain list of seeds is a multiple of 32 bytes, and that of a wrapped list
        // never is.
        let seeds = match (&self.wrapping, bytes.len() % SEED) {
            (_, 0) => Some(bytes),
            (Some(wrapping), _) => wrapping.unseal(&draft_name(jurisdiction, draft), &bytes),
            (None, _) => None,
        };

        let reason = "it contains neither a list of seeds nor one that was wrapped with this \
                      approver's master key";
        seeds
            .and_then(|seeds| DraftKeys::from_bytes(&seeds))
            .map(Some)
            .ok_or_else(|| damaged_file_error(&path, reason))
    }

    /// Lists the drafts of key certificates for which private keys are stored, and that no `.draft`
    /// file links to a finished certificate.
    pub(super) fn unfinished_drafts(
        &self,
        jurisdiction: Jurisdiction,
    ) -> Result<Vec<Digest>, KeystoreError> {
        let mut drafts = Vec::new();
        let mut linked_drafts = BTreeSet::new();
        for path in self.list_files(jurisdiction)? {
            if path.extension().is_some_and(|kind| kind == "draft") {
                linked_drafts.extend(read(&path)?.map(|draft| draft.to_vec()));
            }
            drafts.extend(draft_of_file(&path));
        }
        drafts.retain(|draft| !linked_drafts.contains(draft.to_string().as_bytes()));
        Ok(drafts)
    }

    /// Wipes the keys of unfinished drafts that were stored before `until`.
    pub(super) fn forget_drafts(
        &self,
        jurisdiction: Jurisdiction,
        until: Timestamp,
    ) -> Result<(), KeystoreError> {
        for draft in self.unfinished_drafts(jurisdiction)? {
            let path = self.draft_path(jurisdiction, draft)?;
            std::fs::metadata(&path)
                .and_then(|file| file.modified())
                .and_then(|modified| {
                    if clock::at(modified) < until {
                        wipe(&path)
                    } else {
                        Ok(false)
                    }
                })
                .map_err(io_error_for(&path))?;
        }
        Ok(())
    }

    /// Stores the keys for a draft, or for a successor in a certificate. Call it before offering
    /// them.
    pub(crate) fn keep_draft(
        &self,
        jurisdiction: Jurisdiction,
        draft: impl Into<OfferPurpose>,
        keys: &DraftKeys,
    ) -> Result<(), KeystoreError> {
        let seeds = keys.to_bytes();
        let draft = draft.into();
        let path = self.draft_path(jurisdiction, draft)?;
        match &self.wrapping {
            None => replace_file(&path, &seeds),
            Some(wrapping) => {
                let name = draft_name(jurisdiction, draft);
                replace_file(
                    &path,
                    &wrapping.seal(&name, &seeds, &mut bailiwick_random::rng()),
                )
            }
        }
    }

    /// Records which certificate a draft became. Call it before signing the certificate.
    pub(super) fn name_draft(
        &self,
        jurisdiction: Jurisdiction,
        draft: Digest,
        certificate: CertificateId,
    ) -> Result<(), KeystoreError> {
        let path = self
            .ensure_folder(jurisdiction)?
            .join(format!("{certificate}.draft"));
        replace_checked_file(&path, draft.to_string().as_bytes())
    }

    /// Records which certificate a draft's keys are signed for. Returns `false` if they were signed
    /// for another one, because a key in two certificates would outlive the erasure of either.
    pub(super) fn claim_draft(
        &self,
        jurisdiction: Jurisdiction,
        draft: Digest,
        certificate: CertificateId,
    ) -> Result<bool, KeystoreError> {
        for path in self.list_files(jurisdiction)? {
            if let Some(other) = certificate_of_file(&path, "", ".draft")
                && other != certificate
                && read(&path)?.is_some_and(|linked| linked[..] == *draft.to_string().as_bytes())
            {
                return Ok(false);
            }
        }
        self.name_draft(jurisdiction, draft, certificate)?;
        Ok(true)
    }

    /// Destroys the keys that were signed or offered for a certificate but never adopted, once
    /// `is_due` holds for all its periods. Until then the certificate may still be adopted,
    /// which needs all of the keys.
    pub(super) fn destroy_unadopted_keys(
        &self,
        jurisdiction: Jurisdiction,
        is_due: impl Fn(KeyId) -> bool,
    ) -> Result<(), KeystoreError> {
        for path in self.list_files(jurisdiction)? {
            let (id, keys) = if let Some(id) = certificate_of_file(&path, "", ".draft") {
                (id, self.draft_keys_for_certificate(jurisdiction, id))
            } else if let Some(id) = certificate_of_file(&path, "draft-of-", ".keys") {
                (
                    id,
                    self.read_draft_keys(jurisdiction, OfferPurpose::BySuccessor(id)),
                )
            } else {
                continue;
            };

            // A damaged draft must not stop the erasure of other keys.
            let Ok(Some(keys)) = keys else { continue };
            let periods = keys.to_bytes().len() / SEED - 1;
            if (0u16..)
                .take(periods)
                .all(|period| is_due(kid(&id, period)))
            {
                self.forget_draft(jurisdiction, id)?;
            }
        }

        Ok(())
    }

    /// Reads the keys that were offered for the draft that became this certificate.
    pub(super) fn draft_keys_for_certificate(
        &self,
        jurisdiction: Jurisdiction,
        certificate: CertificateId,
    ) -> Result<Option<DraftKeys>, KeystoreError> {
        match self.linked_draft_digest(jurisdiction, certificate)? {
            Some(draft) => self.read_draft_keys(jurisdiction, draft),
            None => Ok(None),
        }
    }

    /// Scans the keys stored for drafts of certificates for those that `is_own` recognises, and
    /// records that the matching draft became `certificate`. This is needed after restoring a
    /// backup that was taken after the keys were offered, but before the certificate was signed.
    pub(super) fn find_unlinked_draft(
        &self,
        jurisdiction: Jurisdiction,
        certificate: CertificateId,
        is_own: impl Fn(&DraftKeys) -> bool,
    ) -> Result<Option<DraftKeys>, KeystoreError> {
        for path in self.list_files(jurisdiction)? {
            let Some(draft) = draft_of_file(&path) else {
                continue;
            };
            // Skip a damaged draft, which cannot belong to a valid certificate.
            let keys = self.read_draft_keys(jurisdiction, draft).ok().flatten();
            if let Some(keys) = keys.filter(&is_own) {
                self.name_draft(jurisdiction, draft, certificate)?;
                return Ok(Some(keys));
            }
        }
        Ok(None)
    }

    fn linked_draft_digest(
        &self,
        jurisdiction: Jurisdiction,
        certificate: CertificateId,
    ) -> Result<Option<Digest>, KeystoreError> {
        let path = self
            .ensure_folder(jurisdiction)?
            .join(format!("{certificate}.draft"));
        let Some(bytes) = read(&path)? else {
            return Ok(None);
        };
        std::str::from_utf8(&bytes)
            .ok()
            .and_then(|text| text.parse().ok())
            .map(Some)
            .ok_or_else(|| damaged_file_error(&path, "it contains no draft's digest"))
    }

    /// Returns whether a draft has become a certificate whose keys are stored. The draft's seeds
    /// are then wiped, and new ones must not be generated for it.
    pub(super) fn is_spent(
        &self,
        jurisdiction: Jurisdiction,
        draft: Digest,
    ) -> Result<bool, KeystoreError> {
        let path = self.draft_path(jurisdiction, draft)?;
        Ok(std::fs::metadata(&path).is_ok_and(|file| file.len() == 0))
    }

    /// Wipes the seeds of the draft that became this certificate, which are now stored with the
    /// certificate. An empty file remains, to mark the draft as spent.
    fn forget_draft(
        &self,
        jurisdiction: Jurisdiction,
        certificate: CertificateId,
    ) -> Result<(), KeystoreError> {
        let mut spent =
            vec![self.draft_path(jurisdiction, OfferPurpose::BySuccessor(certificate))?];
        if let Some(draft) = self.linked_draft_digest(jurisdiction, certificate)? {
            spent.push(self.draft_path(jurisdiction, draft)?);
        }
        for path in spent {
            wipe_and_truncate(&path).map_err(io_error_for(&path))?;
        }
        Ok(())
    }

    /// Stores a certificate and its private keys, so that they are loaded at every start.
    pub(crate) fn keep_certificate(
        &self,
        certificate: &KeyCertificate,
        keys: &DraftKeys,
    ) -> Result<(), KeystoreError> {
        self.keep_seeds(certificate, &keys.to_bytes())
    }

    /// Works like [`Self::keep_certificate`], for seeds of which some may already be erased.
    pub(super) fn keep_seeds(
        &self,
        certificate: &KeyCertificate,
        seeds: &[u8],
    ) -> Result<(), KeystoreError> {
        let jurisdiction = certificate.body.jurisdiction;
        let id = certificate.body.id();
        match &self.wrapping {
            None => {
                let path = self.ensure_folder(jurisdiction)?.join(format!("{id}.keys"));

                // Wipe any seeds from an interrupted attempt, because replacing the file would
                // leave them on the disk. The draft still has a copy.
                if !self.has_certificate(jurisdiction, id) {
                    for left in [path.with_added_extension("new"), path.clone()] {
                        wipe(&left).map_err(io_error_for(&left))?;
                    }
                }

                replace_seed_file(&path, seeds)?;
            }
            Some(wrapping) => {
                let folder = KeyFolder::new(&self.data, jurisdiction);
                folder.keep_all(wrapping, &id, seeds, &mut bailiwick_random::rng())?;
            }
        }

        replace_checked_file(
            &self
                .ensure_folder(jurisdiction)?
                .join(format!("{id}.certificate")),
            &certificate.to_bytes(),
        )?;
        self.forget_reserve(&certificate.body)?;

        self.forget_draft(jurisdiction, id)
    }

    /// Returns whether this certificate and its keys have been stored.
    pub(crate) fn has_certificate(&self, jurisdiction: Jurisdiction, id: CertificateId) -> bool {
        self.data
            .join(jurisdiction.as_str())
            .join(format!("{id}.certificate"))
            .exists()
    }

    /// Returns the stored certificate that contains a key period, even if that period's key has
    /// been destroyed.
    pub(crate) fn certificate_for_period(
        &self,
        jurisdiction: Jurisdiction,
        period: KeyId,
    ) -> Result<Option<KeyCertificate>, KeystoreError> {
        let mut certificates = self
            .read_certificates(jurisdiction)?
            .into_iter()
            .map(|(_, certificate)| certificate);
        Ok(certificates.find(|certificate| period_index(certificate, period).is_some()))
    }

    /// Reads a stored certificate by its id.
    pub(crate) fn read_certificate(
        &self,
        jurisdiction: Jurisdiction,
        id: CertificateId,
    ) -> Result<Option<KeyCertificate>, KeystoreError> {
        let path = self
            .ensure_folder(jurisdiction)?
            .join(format!("{id}.certificate"));
        read(&path)?
            .map(|bytes| KeyCertificate::from_bytes(&bytes))
            .transpose()
            .map_err(|_| damaged_file_error(&path, "no certificate"))
    }

    /// Reads all stored certificates, each with the path of its file.
    pub(crate) fn read_certificates(
        &self,
        jurisdiction: Jurisdiction,
    ) -> Result<Vec<(PathBuf, KeyCertificate)>, KeystoreError> {
        let mut certificates = Vec::new();
        for path in self.list_files(jurisdiction)? {
            if path.extension().is_some_and(|kind| kind == "certificate") {
                let certificate = read_certificate(&path)?;
                certificates.push((path, certificate));
            }
        }
        Ok(certificates)
    }

    /// Returns the path of the file with the session parts that other members re-supplied, for one
    /// shard and key period.
    fn parts_path(&self, shard: ShardId, kid: KeyId) -> PathBuf {
        self.data
            .join(shard.jurisdiction.as_str())
            .join("parts")
            .join(format!("{kid}-{}", shard.partition))
    }

    /// Opens the file of re-supplied session parts for appending.
    pub(crate) fn open_parts(
        &self,
        shard: ShardId,
        kid: KeyId,
    ) -> Result<PartsFile, KeystoreError> {
        let path = self.parts_path(shard, kid);
        self.parts.open(&path).map_err(io_error_for(&path))
    }

    /// Appends re-supplied session parts. They are durable when this returns.
    pub(crate) fn append_parts(
        &self,
        shard: ShardId,
        kid: KeyId,
        file: &mut PartsFile,
        parts: &[SuppliedPart],
    ) -> Result<(), KeystoreError> {
        file.append(parts)
            .map_err(io_error_for(&self.parts_path(shard, kid)))
    }

    /// Returns whether the disk has a part of every session up to the number `last`.
    pub(super) fn has_parts(&self, shard: ShardId, kid: KeyId, last: u32) -> bool {
        self.parts.reaches(&self.parts_path(shard, kid), last)
    }

    /// Looks up the re-supplied parts of these sessions. `None` means that no member could supply
    /// the part. A session that is absent from the result has not been processed yet.
    pub(crate) fn find_supplied_parts(
        &self,
        shard: ShardId,
        kid: KeyId,
        sessions: &[SessionId],
    ) -> Result<BTreeMap<SessionId, Option<SealedPart>>, KeystoreError> {
        let path = self.parts_path(shard, kid);
        self.parts
            .find(&path, sessions)
            .map_err(io_error_for(&path))
    }

    /// Returns the re-supplied parts of these sessions, which may belong to any shards and key
    /// periods.
    pub(crate) fn supplied_parts(
        &self,
        sessions: impl IntoIterator<Item = (ShardId, KeyId, SessionId)>,
    ) -> Result<BTreeMap<SessionId, SealedPart>, KeystoreError> {
        let mut files: BTreeMap<(ShardId, KeyId), Vec<SessionId>> = BTreeMap::new();
        for (shard, kid, session) in sessions {
            files.entry((shard, kid)).or_default().push(session);
        }
        let mut parts = BTreeMap::new();
        for ((shard, kid), sessions) in files {
            let supplied = self.find_supplied_parts(shard, kid, &sessions)?;
            parts.extend(
                supplied
                    .into_iter()
                    .filter_map(|(sid, part)| Some((sid, part?))),
            );
        }
        Ok(parts)
    }

    /// Destroys a key period's private key, wrapped or not. When this returns, the key cannot be
    /// recovered from this disk. Calling it again finishes an interrupted destruction.
    pub(crate) fn destroy_period_key(
        &self,
        jurisdiction: Jurisdiction,
        kid_gone: KeyId,
    ) -> Result<(), KeystoreError> {
        KeyFolder::new(&self.data, jurisdiction).destroy(Digest(kid_gone.0))?;
        for (path, certificate) in self.read_certificates(jurisdiction)? {
            let Some(period) = period_index(&certificate, kid_gone) else {
                continue;
            };
            let path = path.with_extension("keys");
            // The first seed belongs to the documents key, which decrypts orders.
            wipe_seed(&path, 1 + usize::from(period)).map_err(io_error_for(&path))?;
        }
        let folder = self.data.join(jurisdiction.as_str());
        forget_parts(&folder, kid_gone).map_err(io_error_for(&folder.join("parts")))
    }

    /// Destroys the keys that decrypt orders, for certificates so old that none of their orders can
    /// still lead to a release. Calling it again finishes an interrupted destruction.
    ///
    /// `forget` is called for each such certificate once its key is off the disk. That includes
    /// keys destroyed earlier, because they may still be in memory.
    pub(crate) fn destroy_documents(
        &self,
        jurisdiction: Jurisdiction,
        now: Timestamp,
        mut forget: impl FnMut(CertificateId),
    ) -> Result<(), KeystoreError> {
        for (path, certificate) in self.read_certificates(jurisdiction)? {
            // Vaults accept no order sealed under an expired certificate, so all its requests have
            // ended one request lifetime later.
            if now < certificate.body.not_after.plus(REQUEST_LIFETIME) {
                continue;
            }
            let id = certificate.body.id();
            KeyFolder::new(&self.data, jurisdiction).destroy(Digest(id.0))?;
            let path = path.with_extension("keys");
            // Wipe the seed even if it already reads as zeros, because an earlier process may not
            // have synced them.
            wipe_seed(&path, 0).map_err(io_error_for(&path))?;
            forget(id);
        }
        Ok(())
    }

    /// Destroys the documents keys and the unused reserve that were due at the previous check, once
    /// the log time has advanced by a day since then. Clocks that jump ahead therefore destroy
    /// nothing if they are corrected within that day. Returns the log time of the next check.
    pub(crate) fn destroy_settled_documents(
        &self,
        jurisdiction: Jurisdiction,
        log_time: Timestamp,
        forget: impl FnMut(CertificateId),
    ) -> Result<Timestamp, KeystoreError> {
        let path = self.ensure_folder(jurisdiction)?.join("orders.time");

        // A damaged file is simply rewritten, which only delays the destruction by a day.
        let noted_at = read_encoded::<Timestamp>(&path, "no time").ok().flatten();
        match noted_at {
            Some(noted_at) if noted_at <= log_time && log_time < noted_at.plus(DAY) => {
                return Ok(noted_at.plus(DAY));
            }
            Some(noted_at) if noted_at <= log_time => {
                self.destroy_due_reserve(jurisdiction, noted_at)?;
                self.destroy_documents(jurisdiction, noted_at, forget)?
            }
            // This is the first check, or the stored time is in the future because it came from
            // another log or a wrong clock.
            _ => {}
        }

        replace_encoded(&path, &log_time)?;
        Ok(log_time.plus(DAY))
    }

    /// Loads all certified keys of a jurisdiction, after finishing any interrupted destruction.
    pub(crate) fn load(
        &self,
        jurisdiction: Jurisdiction,
        keys: &mut MemberKeys,
    ) -> Result<(), KeystoreError> {
        KeyFolder::new(&self.data, jurisdiction).finish_destroying()?;
        self.wrap_hold_keys(jurisdiction)?;
        self.wrap_reserve(jurisdiction)?;
        self.load_documents(jurisdiction, keys)?;

        for (path, certificate) in self.read_certificates(jurisdiction)? {
            let path = path.with_extension("keys");
            let id = certificate.body.id();
            if let Some(seeds) = read(&path)? {
                if !seeds.len().is_multiple_of(SEED) {
                    return Err(damaged_file_error(
                        &path,
                        "it does not contain a list of seeds",
                    ));
                }
                insert_seeds(keys, &certificate, &seeds);
            } else {
                self.load_wrapped(&certificate, keys)?;
            }

            self.forget_reserve(&certificate.body)?;
            self.forget_draft(jurisdiction, id)?;
        }

        Ok(())
    }

    /// Loads only the keys that decrypt orders, and none that opens a record. Changes nothing on
    /// disk.
    pub(crate) fn load_documents(
        &self,
        jurisdiction: Jurisdiction,
        keys: &mut MemberKeys,
    ) -> Result<(), KeystoreError> {
        for (path, certificate) in self.read_certificates(jurisdiction)? {
            let id = certificate.body.id();
            let seed = match (read(&path.with_extension("keys"))?, &self.wrapping) {
                (Some(seeds), _) => documents_seed(&seeds).copied().map(Zeroizing::new),
                (None, Some(wrapping)) => {
                    KeyFolder::new(&self.data, jurisdiction).read(wrapping, Digest(id.0))?
                }
                (None, None) => None,
            };
            if let Some(seed) = seed {
                keys.insert_documents(jurisdiction, id, DecapsulationKey::from_bytes(&seed));
            }
        }
        Ok(())
    }

    /// Unwraps the keys of a certificate's periods that have not been destroyed.
    fn load_wrapped(
        &self,
        certificate: &KeyCertificate,
        keys: &mut MemberKeys,
    ) -> Result<(), KeystoreError> {
        let jurisdiction = certificate.body.jurisdiction;
        let id = certificate.body.id();
        let folder = KeyFolder::new(&self.data, jurisdiction);
        for period in 0..certificate.body.periods.len() as u16 {
            let kid = kid(&id, period);
            let key_state = folder.state(Digest(kid.0));
            match &self.wrapping {
                Some(wrapping) => {
                    if let Some(seed) = folder.read(wrapping, Digest(kid.0))? {
                        keys.insert(jurisdiction, kid, DecapsulationKey::from_bytes(&seed));
                    }
                }
                None if key_state == KeyState::Wrapped => {
                    let reason = "the keys are wrapped, but the configuration has no `wrapping`";
                    return Err(damaged_file_error(
                        &self.ensure_folder(jurisdiction)?.join("wraps"),
                        reason,
                    ));
                }
                None => {}
            }
        }

        Ok(())
    }

    /// Reads the stored times at which this approver first saw each roster update.
    pub(crate) fn seen_updates(
        &self,
        jurisdiction: Jurisdiction,
    ) -> Result<SeenUpdates, KeystoreError> {
        let reason = "it contains no times of roster updates; if you delete it, their waiting \
                      times start again";
        let seen = read_encoded(&self.ensure_folder(jurisdiction)?.join("rosters"), reason)?;
        Ok(seen.unwrap_or_default())
    }

    /// Stores the times at which this approver first saw each roster update.
    pub(crate) fn keep_seen_updates(
        &self,
        jurisdiction: Jurisdiction,
        seen: &SeenUpdates,
    ) -> Result<(), KeystoreError> {
        replace_encoded(&self.ensure_folder(jurisdiction)?.join("rosters"), seen)
    }

    /// Returns the path of the file with a fork's evidence. While that file exists, the approver
    /// cosigns and releases nothing in the jurisdiction.
    pub(crate) fn fork_path(&self, jurisdiction: Jurisdiction) -> PathBuf {
        self.data.join(jurisdiction.as_str()).join("fork-evidence")
    }

    /// Returns the path of the marker for a log that has forked and has not been reset yet. It is
    /// separate from the evidence, because an operator may remove the evidence while the approver
    /// is stopped.
    fn fork_marker_path(&self, jurisdiction: Jurisdiction) -> PathBuf {
        self.data.join(jurisdiction.as_str()).join("forked")
    }

    /// Returns whether the log has forked, and the follower has not been reset since.
    pub(crate) fn has_forked(&self, jurisdiction: Jurisdiction) -> bool {
        self.fork_marker_path(jurisdiction).exists()
    }

    /// Removes the fork marker, after the follower has been reset.
    pub(crate) fn forget_fork(&self, jurisdiction: Jurisdiction) -> Result<(), KeystoreError> {
        let path = self.fork_marker_path(jurisdiction);
        files::optional(std::fs::remove_file(&path)).map_err(io_error_for(&path))?;
        Ok(())
    }

    /// Stores both checkpoints of a fork, unless the evidence of an earlier fork is still there.
    pub(crate) fn keep_fork(
        &self,
        jurisdiction: Jurisdiction,
        evidence: &ForkEvidence,
    ) -> Result<(), KeystoreError> {
        self.ensure_folder(jurisdiction)?;
        let path = self.fork_path(jurisdiction);
        if !path.exists() {
            replace_file(&path, evidence.to_text().as_bytes())?;
        }
        // Write the marker last. A marker without evidence would reset the follower before an
        // operator had examined the fork.
        replace_file(&self.fork_marker_path(jurisdiction), &[])
    }
}

/// Gives a member the keys of a certificate whose seeds are not erased.
pub(super) fn insert_seeds(keys: &mut MemberKeys, certificate: &KeyCertificate, seeds: &[u8]) {
    let jurisdiction = certificate.body.jurisdiction;
    let id = certificate.body.id();
    if let Some(seed) = documents_seed(seeds) {
        keys.insert_documents(jurisdiction, id, DecapsulationKey::from_bytes(seed));
    }
    for (period, seed) in (0u16..).zip(seeds.as_chunks::<SEED>().0.iter().skip(1)) {
        if !is_erased(seed) {
            keys.insert(
                jurisdiction,
                kid(&id, period),
                DecapsulationKey::from_bytes(seed),
            );
        }
    }
}

/// Returns the index of a key period in a certificate, or `None` if it is not one of the
/// certificate's periods.
fn period_index(certificate: &KeyCertificate, period: KeyId) -> Option<u16> {
    let id = certificate.body.id();
    (0..certificate.body.periods.len() as u16).find(|number| kid(&id, *number) == period)
}

/// Parses the draft's digest from the name of a key file. Returns `None` for other files, including
/// a successor's keys.
fn draft_of_file(file: &Path) -> Option<Digest> {
    file.file_name()?
        .to_str()?
        .strip_prefix("draft-")?
        .strip_suffix(".keys")?
        .parse()
        .ok()
}

/// Parses a certificate's id from a file's name, between `prefix` and `suffix`.
fn certificate_of_file(file: &Path, prefix: &str, suffix: &str) -> Option<CertificateId> {
    let id: Digest = file
        .file_name()?
        .to_str()?
        .strip_prefix(prefix)?
        .strip_suffix(suffix)?
        .parse()
        .ok()?;
    Some(CertificateId(id.0))
}

/// Returns the first of a certificate's key seeds, which gives the key that decrypts orders.
/// Returns `None` if it has been destroyed.
fn documents_seed(seeds: &[u8]) -> Option<&[u8; SEED]> {
    seeds.first_chunk::<SEED>().filter(|seed| !is_erased(seed))
}

fn draft_name(jurisdiction: Jurisdiction, draft: OfferPurpose) -> String {
    format!("{jurisdiction}/draft/{draft}")
}

pub(crate) fn replace_file(path: &Path, bytes: &[u8]) -> Result<(), KeystoreError> {
    files::replace(path, bytes).map_err(io_error_for(path))
}

/// Replaces a file that is never read after a change in place, and gives it a checksum.
pub(crate) fn replace_checked_file(path: &Path, bytes: &[u8]) -> Result<(), KeystoreError> {
    files::replace_checked(path, bytes).map_err(io_error_for(path))
}

/// Replaces a file of plain seeds, and gives each a checksum.
pub(super) fn replace_seed_file(path: &Path, seeds: &[u8]) -> Result<(), KeystoreError> {
    files::replace_seeds(path, seeds).map_err(io_error_for(path))
}

/// Encodes a value, and replaces the file with the result.
pub(super) fn replace_encoded<T: Serialize + ?Sized>(
    path: &Path,
    value: &T,
) -> Result<(), KeystoreError> {
    let bytes = codec::encode_file(value).map_err(|_| damaged_file_error(path, "too long"))?;
    replace_checked_file(path, &bytes)
}

/// Reads and decodes a file, if it exists. `reason` is the error text for a damaged file.
pub(super) fn read_encoded<T: DeserializeOwned>(
    path: &Path,
    reason: &'static str,
) -> Result<Option<T>, KeystoreError> {
    read(path)?
        .map(|bytes| codec::decode_file(&bytes))
        .transpose()
        .map_err(|_| damaged_file_error(path, reason))
}
