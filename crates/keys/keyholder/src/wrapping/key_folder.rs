//! Stores, reads and destroys the wrapped keys of one jurisdiction on an approver's disk.

use std::path::{Path, PathBuf};

use bailiwick_daemon::files;
use bailiwick_envelope::certificate::kid;
use bailiwick_types::{CertificateId, Digest, Jurisdiction};
use rand_core::CryptoRng;
use zeroize::Zeroizing;

use super::keys_at_rest::KeyState;
use super::overwrite::{is_erased, wipe};
use super::{KeystoreError, SEED, Wrapping, damaged_file_error, io_error_for, read, seal, unseal};

/// Returns the ids under which a certificate's seeds are stored, in the order of
/// `DraftKeys::to_bytes`.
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
    /// Refers to a jurisdiction's folder inside an approver's data folder, without touching the
    /// disk.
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

    /// Stores a seed, encrypted under a new wrapping key of its own. The wrapping key is written
    /// last, so that a crash never leaves a half-written key.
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

    /// Stores seeds, each under its own wrapping key. All encrypted seeds are written first, and
    /// then all wrapping keys. Each folder is synced only once, so a month's certificate costs two
    /// syncs per key.
    fn keep_each<'a>(
        &self,
        wrapping: &Wrapping,
        seeds: impl Iterator<Item = (Digest, &'a [u8; SEED])>,
        rng: &mut impl CryptoRng,
    ) -> Result<(), KeystoreError> {
        let folders = ["keys", "wraps"].map(|folder| self.folder.join(folder));
        for folder in &folders {
            files::create_private_folder(folder).map_err(io_error_for(folder))?;
        }

        let mut wraps = Vec::new();
        for (id, seed) in seeds {
            let mut key = Zeroizing::new([0; 32]);
            rng.fill_bytes(key.as_mut_slice());
            let path = self.key_path(id);
            let sealed = seal(&key, &self.name("key", id), seed, rng);
            files::place(&path, &sealed).map_err(io_error_for(&path))?;
            wraps.push((
                id,
                wrapping.seal(&self.name("wrap", id), key.as_slice(), rng),
            ));
        }

        let [keys, wrapped] = &folders;
        files::sync_folder(keys).map_err(io_error_for(keys))?;
        for (id, wrap) in wraps {
            let path = self.wrap_path(id);
            files::place(&path, &wrap).map_err(io_error_for(&path))?;
        }

        files::sync_folder(wrapped).map_err(io_error_for(wrapped))
    }

    /// Stores the seeds of a certificate in the order of `DraftKeys::to_bytes`: the documents key
    /// under the certificate's id, and then each period's key under its key id.
    ///
    /// # Errors
    /// [`KeystoreError`]. Some seeds may have been stored, and it is safe to store them again.
    pub fn keep_all(
        &self,
        wrapping: &Wrapping,
        certificate: &CertificateId,
        seeds: &[u8],
        rng: &mut impl CryptoRng,
    ) -> Result<(), KeystoreError> {
        let (seeds, _) = seeds.as_chunks::<SEED>();
        let is_present = |(_, seed): &(Digest, &[u8; SEED])| !is_erased(seed);
        self.keep_each(
            wrapping,
            key_ids(certificate).zip(seeds).filter(is_present),
            rng,
        )
    }

    /// Reads and unwraps a seed. Returns `None` if it is absent or erased.
    ///
    /// # Errors
    /// [`KeystoreError::Damaged`] if a file does not contain the key that its name promises.
    pub fn read(
        &self,
        wrapping: &Wrapping,
        id: Digest,
    ) -> Result<Option<Zeroizing<[u8; 32]>>, KeystoreError> {
        let key_path = self.key_path(id);
        let wrap_path = self.wrap_path(id);
        let (Some(sealed), Some(wrap)) = (read(&key_path)?, read(&wrap_path)?) else {
            return Ok(None);
        };
        let key = wrapping.unseal(&self.name("wrap", id), &wrap);
        let key = into_secret(key, &wrap_path)?;
        let seed = unseal(&key, &self.name("key", id), &sealed);
        into_secret(seed, &key_path).map(Some)
    }

    /// Destroys a key, and returns whether any of its files existed. The wrapping key is first
    /// renamed, which erases the key for all readers. It is then overwritten and unlinked, and so
    /// is the encrypted seed.
    ///
    /// When this returns, the destruction survives a power cut. Calling it again finishes an
    /// interrupted destruction.
    ///
    /// # Errors
    /// [`KeystoreError::Io`]. The caller must then assume that the key still exists.
    ///
    /// # Security
    /// Overwriting works only where the file system writes in place. With copy-on-write, or a disk
    /// that remaps blocks, the old blocks remain until they are reused. They are still encrypted
    /// under the master key.
    pub fn destroy(&self, id: Digest) -> Result<bool, KeystoreError> {
        let wrap = self.wrap_path(id);
        let discarded_path = wrap.with_extension("gone");
        let mut existed = files::optional(std::fs::rename(&wrap, &discarded_path))
            .map_err(io_error_for(&wrap))?
            .is_some();
        // Also wipe the half-written `.new` files that an interrupted write may have left.
        let [new, half] = [&wrap, &self.key_path(id)].map(|path| path.with_added_extension("new"));
        for path in [discarded_path, new, half, self.key_path(id)] {
            existed |= wipe(&path).map_err(io_error_for(&path))?;
        }
        Ok(existed)
    }

    /// Wipes the wrapping keys that an interrupted [`KeyFolder::destroy`] renamed but did not wipe.
    /// A key stored under the same id since then is not touched.
    ///
    /// # Errors
    /// [`KeystoreError::Io`]. The caller must then assume that the wrapping keys still exist.
    pub(crate) fn finish_destroying(&self) -> Result<(), KeystoreError> {
        let folder = self.folder.join("wraps");
        for path in files::entries(&folder).map_err(io_error_for(&folder))? {
            if path.extension().is_some_and(|kind| kind == "gone") {
                wipe(&path).map_err(io_error_for(&path))?;
            }
        }
        Ok(())
    }

    /// Returns the state of a key from the presence of its wrapped files. It unwraps nothing, and
    /// does not look at plain key files.
    pub fn state(&self, id: Digest) -> KeyState {
        match (self.key_path(id).exists(), self.wrap_path(id).exists()) {
            (true, true) => KeyState::Wrapped,
            (false, false) => KeyState::Absent,
            _ => KeyState::Erased,
        }
    }
}

fn into_secret(
    opened: Option<Zeroizing<Vec<u8>>>,
    path: &Path,
) -> Result<Zeroizing<[u8; 32]>, KeystoreError> {
    opened
        .and_then(|bytes| Some(Zeroizing::new(bytes.as_slice().try_into().ok()?)))
        .ok_or_else(|| {
            damaged_file_error(
                path,
                "it contains no key of this name that this master key opens",
            )
        })
}
