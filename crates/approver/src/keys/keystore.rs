//! What an approver keeps on disk: the keys of its drafts and certificates.
//!
//! ```text
//! <data>/<jurisdiction>/draft-<digest>.keys     seeds of keys offered, not certified yet
//! <data>/<jurisdiction>/draft-of-<certid>.keys  the same, offered by the successor of a certificate's member
//! <data>/<jurisdiction>/<certid>.draft         which draft became the certificate
//! <data>/<jurisdiction>/<certid>.keys           seeds of a certificate's keys, in period order
//! <data>/<jurisdiction>/<certid>.certificate    the certificate, canonical
//! <data>/<jurisdiction>/keys, wraps             instead of it, the same seeds wrapped one by one
//! <data>/<jurisdiction>/holds                   capsules of held records (`super::hold_store`)
//! <data>/<jurisdiction>/parts                   what others re-supplied of old sessions (`succession::parts`)
//! <data>/<jurisdiction>/rosters                 when each update of a roster was seen first, replaced as a whole
//! <data>/<jurisdiction>/orders.time             the log's time by which keys to orders are destroyed next
//! <data>/<jurisdiction>/log, log.steps          the followed log (`follow::log_store`)
//! <data>/<jurisdiction>/fork-evidence, forked   that it is forked, until an operator has looked
//! ```
//! Where the configuration names a master, keys rest wrapped (`crate::wrapping`); else as files that only
//! the approver's user reads. A draft's seeds are wiped when its certificate's are kept: a second copy
//! would outlive an erasure. Of an erased period a plain file has zeros in the seed's place.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::{Path, PathBuf};

use bailiwick_disclosure::{DraftKeys, ForkEvidence, MemberKeys, SeenUpdates};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::certificate::{KeyCertificate, kid};
use bailiwick_envelope::header::SealedPart;
use bailiwick_envelope::schedule::DAY;
use bailiwick_service::{clock, files};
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
    KeyFolder, MasterSource, SEED, Wrapping, damaged, empty, io_at, is_erased, read, wipe,
    wipe_seed,
};

pub(crate) use crate::wrapping::KeystoreError;

/// What keys were offered for. It names their file until a certificate has them.
#[derive(Clone, Copy)]
pub(crate) enum Offered {
    /// A draft that a vault calls for.
    ForDraft(Digest),
    /// The seat of a certificate's member, whose successor offers them.
    BySuccessor(CertificateId),
}

impl From<Digest> for Offered {
    fn from(draft: Digest) -> Self {
        Self::ForDraft(draft)
    }
}

impl fmt::Display for Offered {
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
    pub(crate) steps: StepFiles,
    pub(crate) listed: ListedCapsules,
    parts: PartsFolder,
}

impl Keystore {
    /// Opens the folder, made when it is not there.
    pub(crate) fn open(data: &Path, master: Option<&MasterSource>) -> Result<Self, KeystoreError> {
        files::create_private_folder(data).map_err(io_at(data))?;
        let wrapping = master
            .map(|master| Wrapping::open(data, master, &mut rand::rng()))
            .transpose()?;
        Ok(Self {
            data: data.to_owned(),
            wrapping,
            steps: StepFiles::default(),
            listed: ListedCapsules::default(),
            parts: PartsFolder::default(),
        })
    }

    pub(crate) fn folder(&self, jurisdiction: Jurisdiction) -> Result<PathBuf, KeystoreError> {
        let path = self.data.join(jurisdiction.as_str());
        std::fs::create_dir_all(&path).map_err(io_at(&path))?;
        Ok(path)
    }

    /// The files of a jurisdiction.
    fn files(&self, of: Jurisdiction) -> Result<Vec<PathBuf>, KeystoreError> {
        let folder = self.folder(of)?;
        files::entries(&folder).map_err(io_at(&folder))
    }

    fn draft_path(
        &self,
        of: Jurisdiction,
        draft: impl Into<Offered>,
    ) -> Result<PathBuf, KeystoreError> {
        let draft = draft.into();
        Ok(self.folder(of)?.join(format!("draft-{draft}.keys")))
    }

    /// The keys offered for a draft, or as a successor in a certificate, if any.
    pub(crate) fn draft(
        &self,
        of: Jurisdiction,
        draft: impl Into<Offered>,
    ) -> Result<Option<DraftKeys>, KeystoreError> {
        let draft = draft.into();
        let path = self.draft_path(of, draft)?;
        let Some(bytes) = read(&path)? else {
            return Ok(None);
        };
        if bytes.is_empty() {
            return Ok(None);
        }
        // A list of seeds is a multiple of 32 bytes long; a wrapped one never is.
        let seeds = match (&self.wrapping, bytes.len() % SEED) {
            (_, 0) => Some(bytes),
            (Some(wrapping), _) => wrapping.unseal(&draft_name(of, draft), &bytes),
            (None, _) => None,
        };
        let reason = "it contains neither a list of seeds nor one that was wrapped with this \
                      approver's master key";
        seeds
            .and_then(|seeds| DraftKeys::from_bytes(&seeds))
            .map(Some)
            .ok_or_else(|| damaged(&path, reason))
    }

    /// Drafts that have keys here and became no certificate, as far as a file says.
    pub(super) fn unfinished_drafts(&self, of: Jurisdiction) -> Result<Vec<Digest>, KeystoreError> {
        let (mut drafts, mut named) = (Vec::new(), BTreeSet::new());
        for path in self.files(of)? {
            if path.extension().is_some_and(|kind| kind == "draft") {
                named.extend(read(&path)?.map(|draft| draft.to_vec()));
            }
            drafts.extend(called_for(&path));
        }
        drafts.retain(|draft| !named.contains(draft.to_string().as_bytes()));
        Ok(drafts)
    }

    /// Wipes the keys of unfinished drafts that were kept before `until`.
    pub(super) fn forget_drafts(
        &self,
        of: Jurisdiction,
        until: Timestamp,
    ) -> Result<(), KeystoreError> {
        for draft in self.unfinished_drafts(of)? {
            let path = self.draft_path(of, draft)?;
            std::fs::metadata(&path)
                .and_then(|file| file.modified())
                .and_then(|kept| match clock::at(kept) < until {
                    true => wipe(&path),
                    false => Ok(false),
                })
                .map_err(io_at(&path))?;
        }
        Ok(())
    }

    /// Keeps the keys of a draft, or of a successor in a certificate, before they are offered.
    pub(crate) fn keep_draft(
        &self,
        of: Jurisdiction,
        draft: impl Into<Offered>,
        keys: &DraftKeys,
    ) -> Result<(), KeystoreError> {
        let (seeds, draft) = (keys.to_bytes(), draft.into());
        let path = self.draft_path(of, draft)?;
        match &self.wrapping {
            None => replace(&path, &seeds),
            Some(wrapping) => {
                let name = draft_name(of, draft);
                replace(&path, &wrapping.seal(&name, &seeds, &mut rand::rng()))
            }
        }
    }

    /// Notes which certificate a draft became, before it is signed.
    pub(super) fn name_draft(
        &self,
        of: Jurisdiction,
        draft: Digest,
        certificate: CertificateId,
    ) -> Result<(), KeystoreError> {
        let path = self.folder(of)?.join(format!("{certificate}.draft"));
        replace(&path, draft.to_string().as_bytes())
    }

    /// The keys offered for the draft that became this certificate.
    pub(super) fn draft_of(
        &self,
        of: Jurisdiction,
        certificate: CertificateId,
    ) -> Result<Option<DraftKeys>, KeystoreError> {
        match self.named_draft(of, certificate)? {
            Some(draft) => self.draft(of, draft),
            None => Ok(None),
        }
    }

    /// The keys of a draft of which no file says what became of it: a backup from between offer and
    /// signature has such ones. They are known by what they are, and named from now on.
    pub(super) fn unnamed_draft(
        &self,
        of: Jurisdiction,
        certificate: CertificateId,
        is_own: impl Fn(&DraftKeys) -> bool,
    ) -> Result<Option<DraftKeys>, KeystoreError> {
        for path in self.files(of)? {
            let Some(draft) = called_for(&path) else {
                continue;
            };
            // A damaged draft is none of a certificate that is valid.
            let keys = self.draft(of, draft).ok().flatten();
            if let Some(keys) = keys.filter(&is_own) {
                self.name_draft(of, draft, certificate)?;
                return Ok(Some(keys));
            }
        }
        Ok(None)
    }

    fn named_draft(
        &self,
        of: Jurisdiction,
        certificate: CertificateId,
    ) -> Result<Option<Digest>, KeystoreError> {
        let path = self.folder(of)?.join(format!("{certificate}.draft"));
        let Some(bytes) = read(&path)? else {
            return Ok(None);
        };
        std::str::from_utf8(&bytes)
            .ok()
            .and_then(|text| text.parse().ok())
            .map(Some)
            .ok_or_else(|| damaged(&path, "it contains no draft's digest"))
    }

    /// Whether a draft has become a certificate whose keys are kept: its seeds are wiped, and no
    /// other ones are to be made for it.
    pub(super) fn is_spent(&self, of: Jurisdiction, draft: Digest) -> Result<bool, KeystoreError> {
        let path = self.draft_path(of, draft)?;
        Ok(std::fs::metadata(&path).is_ok_and(|file| file.len() == 0))
    }

    /// Wipes the seeds of the draft that became this certificate, which are kept elsewhere now. An
    /// empty file stays, which says that the draft is spent.
    fn forget_draft(
        &self,
        of: Jurisdiction,
        certificate: CertificateId,
    ) -> Result<(), KeystoreError> {
        let mut spent = vec![self.draft_path(of, Offered::BySuccessor(certificate))?];
        if let Some(draft) = self.named_draft(of, certificate)? {
            spent.push(self.draft_path(of, draft)?);
        }
        for path in spent {
            empty(&path).map_err(io_at(&path))?;
        }
        Ok(())
    }

    /// Keeps a certificate's keys beside it: from now on they are loaded at every start.
    pub(crate) fn keep_certificate(
        &self,
        certificate: &KeyCertificate,
        keys: &DraftKeys,
    ) -> Result<(), KeystoreError> {
        let (of, id) = (certificate.body.jurisdiction, certificate.body.id());
        let seeds = keys.to_bytes();
        match &self.wrapping {
            None => {
                let path = self.folder(of)?.join(format!("{id}.keys"));
                // Seeds of an attempt that was interrupted; the draft has them still. Replaced, they would stay on the disk.
                if !self.has_certificate(of, id) {
                    for left in [path.with_added_extension("new"), path.clone()] {
                        wipe(&left).map_err(io_at(&left))?;
                    }
                }
                replace(&path, &seeds)?;
            }
            Some(wrapping) => {
                let folder = KeyFolder::new(&self.data, of);
                folder.keep_all(wrapping, &id, &seeds, &mut rand::rng())?;
            }
        }
        replace(
            &self.folder(of)?.join(format!("{id}.certificate")),
            &certificate.to_bytes(),
        )?;
        self.forget_draft(of, id)
    }

    /// Whether a certificate's keys are here.
    pub(crate) fn has_certificate(&self, of: Jurisdiction, id: CertificateId) -> bool {
        self.data
            .join(of.as_str())
            .join(format!("{id}.certificate"))
            .exists()
    }

    /// The certificate of a period whose keys are, or were, here.
    pub(crate) fn certificate_of(
        &self,
        of: Jurisdiction,
        period: KeyId,
    ) -> Result<Option<KeyCertificate>, KeystoreError> {
        let mut kept = self.certificates(of)?.into_iter().map(|(_, kept)| kept);
        Ok(kept.find(|kept| number_of(kept, period).is_some()))
    }

    /// A certificate whose keys were kept.
    pub(crate) fn certificate(
        &self,
        of: Jurisdiction,
        id: CertificateId,
    ) -> Result<Option<KeyCertificate>, KeystoreError> {
        let path = self.folder(of)?.join(format!("{id}.certificate"));
        read(&path)?
            .map(|bytes| KeyCertificate::from_bytes(&bytes))
            .transpose()
            .map_err(|_| damaged(&path, "no certificate"))
    }

    /// The certificates whose keys were kept, each with its file.
    pub(crate) fn certificates(
        &self,
        of: Jurisdiction,
    ) -> Result<Vec<(PathBuf, KeyCertificate)>, KeystoreError> {
        let mut found = Vec::new();
        for path in self.files(of)? {
            if path.extension().is_some_and(|kind| kind == "certificate") {
                let certificate = read_certificate(&path)?;
                found.push((path, certificate));
            }
        }
        Ok(found)
    }

    /// Where the parts lie that others re-supplied of a shard's sessions of a period.
    fn parts_path(&self, shard: ShardId, kid: KeyId) -> PathBuf {
        self.data
            .join(shard.jurisdiction.as_str())
            .join("parts")
            .join(format!("{kid}-{}", shard.partition))
    }

    /// Opens what others re-supplied, to go on behind it.
    pub(crate) fn open_parts(&self, of: ShardId, kid: KeyId) -> Result<PartsFile, KeystoreError> {
        let path = self.parts_path(of, kid);
        self.parts.open(&path).map_err(io_at(&path))
    }

    /// Keeps what others re-supplied, for good when this returns.
    pub(crate) fn append_parts(
        &self,
        (shard, kid): (ShardId, KeyId),
        file: &mut PartsFile,
        parts: &[SuppliedPart],
    ) -> Result<(), KeystoreError> {
        file.append(parts)
            .map_err(io_at(&self.parts_path(shard, kid)))
    }

    /// What others re-supplied of these sessions: a part, or the word that nobody could. The others are not done yet.
    pub(crate) fn supplied(
        &self,
        shard: ShardId,
        kid: KeyId,
        sessions: &[SessionId],
    ) -> Result<BTreeMap<SessionId, Option<SealedPart>>, KeystoreError> {
        let path = self.parts_path(shard, kid);
        self.parts.find(&path, sessions).map_err(io_at(&path))
    }

    /// The parts that others re-supplied of these sessions, of any shards and periods.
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
            let supplied = self.supplied(shard, kid, &sessions)?;
            parts.extend(
                supplied
                    .into_iter()
                    .filter_map(|(sid, part)| Some((sid, part?))),
            );
        }
        Ok(parts)
    }

    /// Destroys a period's private key, however it rests. When it returns, nothing on this disk gives the
    /// key back; when it was interrupted, the same call goes on.
    pub(crate) fn destroy(&self, of: Jurisdiction, kid_gone: KeyId) -> Result<(), KeystoreError> {
        KeyFolder::new(&self.data, of).destroy(Digest(kid_gone.0))?;
        for (path, certificate) in self.certificates(of)? {
            let Some(period) = number_of(&certificate, kid_gone) else {
                continue;
            };
            let path = path.with_extension("keys");
            // The first seed is the documents key's.
            wipe_seed(&path, 1 + usize::from(period)).map_err(io_at(&path))?;
        }
        let folder = self.data.join(of.as_str());
        forget_parts(&folder, kid_gone).map_err(io_at(&folder.join("parts")))
    }

    /// Destroys the keys that orders were sealed to under certificates so old that none of these orders can be released
    /// any more. When it was interrupted, the same call goes on. `forget` is told of each such certificate as soon as
    /// its key is gone from the disk, now or long ago: memory may have it still.
    pub(crate) fn destroy_documents(
        &self,
        of: Jurisdiction,
        now: Timestamp,
        mut forget: impl FnMut(CertificateId),
    ) -> Result<(), KeystoreError> {
        for (path, certificate) in self.certificates(of)? {
            // No order is taken that is sealed under a certificate past its end.
            if now < certificate.body.not_after.plus(REQUEST_LIFETIME) {
                continue;
            }
            let id = certificate.body.id();
            KeyFolder::new(&self.data, of).destroy(Digest(id.0))?;
            let path = path.with_extension("keys");
            // Also where it has zeros: who wrote them may not have come to sync them.
            wipe_seed(&path, 0).map_err(io_at(&path))?;
            forget(id);
        }
        Ok(())
    }

    /// Like [`Self::destroy_documents`], but by the log's time of the last look, and only once the log has gone on for a
    /// day since: clocks that jump ahead destroy nothing if they are corrected within that day. Returns the log's time at
    /// which to look again.
    pub(crate) fn destroy_settled_documents(
        &self,
        of: Jurisdiction,
        log_time: Timestamp,
        forget: impl FnMut(CertificateId),
    ) -> Result<Timestamp, KeystoreError> {
        let path = self.folder(of)?.join("orders.time");
        // A damaged file is written anew: that only puts the destruction off by a day.
        let noted = read(&path)?.and_then(|bytes| codec::decode_file::<Timestamp>(&bytes).ok());
        match noted {
            Some(noted) if noted <= log_time && log_time < noted.plus(DAY) => {
                return Ok(noted.plus(DAY));
            }
            Some(noted) if noted <= log_time => self.destroy_documents(of, noted, forget)?,
            // The first look, or a later time: that of another log, or of a clock that was wrong.
            _ => {}
        }
        replace_encoded(&path, &log_time)?;
        Ok(log_time.plus(DAY))
    }

    /// Loads all certified keys of a jurisdiction. A destruction that was interrupted is finished first.
    pub(crate) fn load(
        &self,
        of: Jurisdiction,
        keys: &mut MemberKeys,
    ) -> Result<(), KeystoreError> {
        KeyFolder::new(&self.data, of).finish_destroying()?;
        self.wrap_hold_keys(of)?;
        self.load_documents(of, keys)?;
        for (path, certificate) in self.certificates(of)? {
            let path = path.with_extension("keys");
            let id = certificate.body.id();
            if let Some(seeds) = read(&path)? {
                let (seeds, []) = seeds.as_chunks::<SEED>() else {
                    return Err(damaged(&path, "it does not contain a list of seeds"));
                };
                for (period, seed) in (0u16..).zip(seeds.iter().skip(1)) {
                    if !is_erased(seed) {
                        keys.insert(of, kid(&id, period), DecapsulationKey::from_bytes(seed));
                    }
                }
            } else {
                self.load_wrapped(&certificate, keys)?;
            }
            self.forget_draft(of, id)?;
        }
        Ok(())
    }

    /// Loads the keys that orders are sealed to, and none that opens a record. Nothing on disk changes.
    pub(crate) fn load_documents(
        &self,
        of: Jurisdiction,
        keys: &mut MemberKeys,
    ) -> Result<(), KeystoreError> {
        for (path, certificate) in self.certificates(of)? {
            let id = certificate.body.id();
            let seed = match (read(&path.with_extension("keys"))?, &self.wrapping) {
                (Some(seeds), _) => documents_seed(&seeds).copied().map(Zeroizing::new),
                (None, Some(wrapping)) => {
                    KeyFolder::new(&self.data, of).read(wrapping, Digest(id.0))?
                }
                (None, None) => None,
            };
            if let Some(seed) = seed {
                keys.insert_documents(of, id, DecapsulationKey::from_bytes(&seed));
            }
        }
        Ok(())
    }

    /// Unwraps the keys of a certificate's periods that are still there.
    fn load_wrapped(
        &self,
        certificate: &KeyCertificate,
        keys: &mut MemberKeys,
    ) -> Result<(), KeystoreError> {
        let (of, id) = (certificate.body.jurisdiction, certificate.body.id());
        let folder = KeyFolder::new(&self.data, of);
        for period in 0..certificate.body.periods.len() as u16 {
            let kid = kid(&id, period);
            let rests = folder.state(Digest(kid.0));
            match &self.wrapping {
                Some(wrapping) => {
                    if let Some(seed) = folder.read(wrapping, Digest(kid.0))? {
                        keys.insert(of, kid, DecapsulationKey::from_bytes(&seed));
                    }
                }
                None if rests == KeyState::Wrapped => {
                    let reason = "the keys are wrapped, but the configuration has no `wrapping`";
                    return Err(damaged(&self.folder(of)?.join("wraps"), reason));
                }
                None => {}
            }
        }
        Ok(())
    }

    /// When updates of rosters were seen first, as far as it was kept.
    pub(crate) fn seen_updates(&self, of: Jurisdiction) -> Result<SeenUpdates, KeystoreError> {
        let reason = "it contains no times of roster updates; if you delete it, their waiting \
                      times start again";
        let seen = read_encoded(&self.folder(of)?.join("rosters"), reason)?;
        Ok(seen.unwrap_or_default())
    }

    /// Keeps when they were.
    pub(crate) fn keep_seen_updates(
        &self,
        of: Jurisdiction,
        seen: &SeenUpdates,
    ) -> Result<(), KeystoreError> {
        replace_encoded(&self.folder(of)?.join("rosters"), seen)
    }

    /// Where a fork's evidence is kept. While it is there, nothing of this log is cosigned or released.
    pub(crate) fn fork_path(&self, of: Jurisdiction) -> PathBuf {
        self.data.join(of.as_str()).join("fork-evidence")
    }

    /// Says that a log has forked, and is not folded anew yet: an operator may move the evidence away while nobody
    /// looks.
    fn forked_path(&self, of: Jurisdiction) -> PathBuf {
        self.data.join(of.as_str()).join("forked")
    }

    /// Whether a log has forked since it was folded anew.
    pub(crate) fn has_forked(&self, of: Jurisdiction) -> bool {
        self.forked_path(of).exists()
    }

    /// The log was folded anew.
    pub(crate) fn forget_fork(&self, of: Jurisdiction) -> Result<(), KeystoreError> {
        let path = self.forked_path(of);
        files::optional(std::fs::remove_file(&path)).map_err(io_at(&path))?;
        Ok(())
    }

    /// Keeps both checkpoints of a fork; those of an earlier one stay.
    pub(crate) fn keep_fork(
        &self,
        of: Jurisdiction,
        evidence: &ForkEvidence,
    ) -> Result<(), KeystoreError> {
        self.folder(of)?;
        let path = self.fork_path(of);
        if !path.exists() {
            replace(&path, evidence.to_text().as_bytes())?;
        }
        // Last: without the evidence it would have the log folded anew although nobody has looked.
        replace(&self.forked_path(of), &[])
    }
}

/// The number of a key period in a certificate, if it is one of its periods.
fn number_of(certificate: &KeyCertificate, period: KeyId) -> Option<u16> {
    let id = certificate.body.id();
    (0..certificate.body.periods.len() as u16).find(|number| kid(&id, *number) == period)
}

/// The draft whose keys a file has: of one that a vault called for.
fn called_for(file: &Path) -> Option<Digest> {
    file.file_name()?
        .to_str()?
        .strip_prefix("draft-")?
        .strip_suffix(".keys")?
        .parse()
        .ok()
}

/// The first of a certificate's seeds is the documents key's; `None` when it is destroyed.
fn documents_seed(seeds: &[u8]) -> Option<&[u8; SEED]> {
    seeds.first_chunk::<SEED>().filter(|seed| !is_erased(seed))
}

fn draft_name(of: Jurisdiction, draft: Offered) -> String {
    format!("{of}/draft/{draft}")
}

pub(crate) fn replace(path: &Path, bytes: &[u8]) -> Result<(), KeystoreError> {
    files::replace(path, bytes).map_err(io_at(path))
}

/// Replaces a file by a value's encoded form.
pub(super) fn replace_encoded<T: Serialize + ?Sized>(
    path: &Path,
    value: &T,
) -> Result<(), KeystoreError> {
    let bytes = codec::encode_file(value).map_err(|_| damaged(path, "too long"))?;
    replace(path, &bytes)
}

/// The value in such a file, if it is there; `reason` says what a damaged one lacks.
pub(super) fn read_encoded<T: DeserializeOwned>(
    path: &Path,
    reason: &'static str,
) -> Result<Option<T>, KeystoreError> {
    read(path)?
        .map(|bytes| codec::decode_file(&bytes))
        .transpose()
        .map_err(|_| damaged(path, reason))
}
