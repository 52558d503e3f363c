//! The wrapped keys of one jurisdiction on an approver's disk: kept, read and destroyed.

use std::path::{Path, PathBuf};

use bailiwick_envelope::certificate::kid;
use bailiwick_service::files;
use bailiwick_types::{CertificateId, Digest, Jurisdiction};
use rand_core::CryptoRng;
use zeroize::Zeroizing;

use super::keys_at_rest::KeyState;
use super::overwrite::{is_erased, wipe};
use super::{KeystoreError, SEED, Wrapping, damaged, io_at, read, seal, unseal};

/// The ids under which a certificate's seeds are kept, in the order of `DraftKeys::to_bytes`.
pub(crate) fn key_ids(certificate: &CertificateId) -> impl Iterator<Item = Digest> {
    let periods = (0..u16::MAX).map(|period| Digest(kid(certificate, period).0));
    std::iter::once(Digest(certificate.0)).chain(periods)
}

/// The wrapped keys of one jurisdiction.
#[derive(Debug)]
pub struct KeyFolder {
    jurisdiction: Jurisdiction,
    pub(super) folder: PathBuf,
}

impl KeyFolder {
    /// The folder of a jurisdiction inside an approver's data folder. Nothing is made or read.
    pub fn new(data: &Path, jurisdiction: Jurisdiction) -> Self {
        let folder = data.join(jurisdiction.as_str());
        Self {
            jurisdiction,
            folder,
        }
    }

    pub(super) fn key_path(&self, id: Digest) -> PathBuf {
        self.folder.join("keys").join(format!("{id}.key"))
    }

    pub(super) fn wrap_path(&self, id: Digest) -> PathBuf {
        self.folder.join("wraps").join(format!("{id}.wrap"))
    }

    fn name(&self, kind: &str, id: Digest) -> String {
        format!("{}/{kind}/{id}", self.jurisdiction)
    }

    /// Keeps a seed under a new wrapping key of its own. A crash leaves the old key, or the new one
    /// whole: the wrapping key is written last.
    ///
    /// # Errors
    /// [`KeystoreError::Io`].
    pub fn keep(
        &self,
        wrapping: &Wrapping,
        id: Digest,
        seed: &[u8; 32],
        rng: &mut impl CryptoRng,
    ) -> Result<(), KeystoreError> {
        self.keep_each(wrapping, [(id, seed)].into_iter(), rng)
    }

    /// Keeps seeds, each under a wrapping key of its own: all keys first, then what wraps them. Each folder is
    /// synced once, so that a certificate of a month costs two syncs a key.
    fn keep_each<'a>(
        &self,
        wrapping: &Wrapping,
        seeds: impl Iterator<Item = (Digest, &'a [u8; SEED])>,
        rng: &mut impl CryptoRng,
    ) -> Result<(), KeystoreError> {
        let folders = ["keys", "wraps"].map(|folder| self.folder.join(folder));
        for folder in &folders {
            files::create_private_folder(folder).map_err(io_at(folder))?;
        }
        let mut wraps = Vec::new();
        for (id, seed) in seeds {
            let mut key = Zeroizing::new([0; 32]);
            rng.fill_bytes(key.as_mut_slice());
            let path = self.key_path(id);
            let sealed = seal(&key, &self.name("key", id), seed, rng);
            files::place(&path, &sealed).map_err(io_at(&path))?;
            wraps.push((
                id,
                wrapping.seal(&self.name("wrap", id), key.as_slice(), rng),
            ));
        }
        let [keys, wrapped] = &folders;
        files::sync_folder(keys).map_err(io_at(keys))?;
        for (id, wrap) in wraps {
            let path = self.wrap_path(id);
            files::place(&path, &wrap).map_err(io_at(&path))?;
        }
        files::sync_folder(wrapped).map_err(io_at(wrapped))
    }

    /// Keeps the seeds of a certificate as `DraftKeys::to_bytes` lists them: the documents key under
    /// the certificate's id, then each period's under its key id.
    ///
    /// # Errors
    /// [`KeystoreError`]; some may then be kept, and keeping them again is no harm.
    pub fn keep_all(
        &self,
        wrapping: &Wrapping,
        certificate: &CertificateId,
        seeds: &[u8],
        rng: &mut impl CryptoRng,
    ) -> Result<(), KeystoreError> {
        let (seeds, _) = seeds.as_chunks::<SEED>();
        let there = |(_, seed): &(Digest, &[u8; SEED])| !is_erased(seed);
        self.keep_each(wrapping, key_ids(certificate).zip(seeds).filter(there), rng)
    }

    /// The seed, if it is there; an erased one is not.
    ///
    /// # Errors
    /// [`KeystoreError::Damaged`] when a file is not what its name says.
    pub fn read(
        &self,
        wrapping: &Wrapping,
        id: Digest,
    ) -> Result<Option<Zeroizing<[u8; 32]>>, KeystoreError> {
        let (key_path, wrap_path) = (self.key_path(id), self.wrap_path(id));
        let (Some(sealed), Some(wrap)) = (read(&key_path)?, read(&wrap_path)?) else {
            return Ok(None);
        };
        let key = wrapping.unseal(&self.name("wrap", id), &wrap);
        let key = secret(key, &wrap_path)?;
        let seed = unseal(&key, &self.name("key", id), &sealed);
        secret(seed, &key_path).map(Some)
    }

    /// Destroys a key: its wrapping key is renamed away, after which the key is erased for every
    /// reader, then overwritten and unlinked, then the rest. When it returns, neither is there after a
    /// power cut; when it was interrupted, the same call goes on. Says whether anything was there.
    ///
    /// # Errors
    /// [`KeystoreError::Io`]; the key must then be taken to be there.
    ///
    /// # Security
    /// Overwriting reaches what the file system rewrites in place. Where it copies on write, or the
    /// disk remaps, old blocks stay until they are reused: they are still under the master.
    pub fn destroy(&self, id: Digest) -> Result<bool, KeystoreError> {
        let wrap = self.wrap_path(id);
        let gone = wrap.with_extension("gone");
        let mut there = files::optional(std::fs::rename(&wrap, &gone))
            .map_err(io_at(&wrap))?
            .is_some();
        // What an interruption left half written is beside each.
        let [new, half] = [&wrap, &self.key_path(id)].map(|path| path.with_added_extension("new"));
        for path in [gone, new, half, self.key_path(id)] {
            there |= wipe(&path).map_err(io_at(&path))?;
        }
        Ok(there)
    }

    /// Destroys the wrapping keys that an interrupted [`KeyFolder::destroy`] has renamed away and left. A key that was
    /// kept under the same id since is not touched.
    ///
    /// # Errors
    /// [`KeystoreError::Io`]; they must then be taken to be there.
    pub(crate) fn finish_destroying(&self) -> Result<(), KeystoreError> {
        let folder = self.folder.join("wraps");
        for path in files::entries(&folder).map_err(io_at(&folder))? {
            if path.extension().is_some_and(|kind| kind == "gone") {
                wipe(&path).map_err(io_at(&path))?;
            }
        }
        Ok(())
    }

    /// How a key rests here; nothing is unwrapped, and a plain file is not seen.
    pub fn state(&self, id: Digest) -> KeyState {
        match (self.key_path(id).exists(), self.wrap_path(id).exists()) {
            (true, true) => KeyState::Wrapped,
            (false, false) => KeyState::Absent,
            _ => KeyState::Erased,
        }
    }
}

fn secret(
    opened: Option<Zeroizing<Vec<u8>>>,
    path: &Path,
) -> Result<Zeroizing<[u8; 32]>, KeystoreError> {
    opened
        .and_then(|bytes| Some(Zeroizing::new(bytes.as_slice().try_into().ok()?)))
        .ok_or_else(|| {
            damaged(
                path,
                "it contains no key of this name that this master key opens",
            )
        })
}
