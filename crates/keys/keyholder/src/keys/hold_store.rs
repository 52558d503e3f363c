//! Stores the capsules of held records on an approver's disk, together with the key of each hold.
//!
//! ```text
//! <data>/<jurisdiction>/holds/<hold>.<kid>     capsules of one period, in order of the hold's records
//! <data>/<jurisdiction>/holds/<hold>.key       the hold's key; or it rests wrapped, like a period's
//! ```
//! A capsule cannot be opened without its hold's key, so a hold is ended by destroying that key. A
//! file ends in `.new` while it is being written, and in `.gone` between its removal and its
//! wiping. Readers ignore both kinds of file, and destruction wipes both.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard};

use bailiwick_daemon::files;
use bailiwick_envelope::hold::Capsule;
use bailiwick_locks::lock;
use bailiwick_threshold::HoldKey;
use bailiwick_types::{Digest, HoldId, Jurisdiction, KeyId};

use super::keystore::{Keystore, KeystoreError, read_encoded, replace_encoded, replace_seed_file};
use crate::wrapping::keys_at_rest::KeyState;
use crate::wrapping::{KeyFolder, damaged_file_error, io_error_for, read, wipe};

/// The extensions of the files that an interrupted write or removal leaves behind.
const UNFINISHED: [&str; 2] = ["new", "gone"];

/// Identifies the capsules that the approver keeps for one hold in one key period.
pub(crate) type CapsuleSetId = (HoldId, KeyId);

/// For each jurisdiction, the holds and key periods that have capsules on disk.
type CapsulePlaces = BTreeMap<Jurisdiction, Vec<CapsuleSetId>>;

/// A cache of the listing of each capsule folder, which is needed after every cosigned checkpoint.
/// Every change to a folder clears its entry. This cannot race, because a single follower both
/// changes and lists each folder.
#[derive(Debug, Default)]
pub(crate) struct ListedCapsules(Mutex<CapsulePlaces>);

impl ListedCapsules {
    fn lock(&self) -> MutexGuard<'_, CapsulePlaces> {
        lock(&self.0)
    }
}

impl Keystore {
    fn holds_folder(&self, jurisdiction: Jurisdiction) -> PathBuf {
        self.data.join(jurisdiction.as_str()).join("holds")
    }

    fn capsules_path(&self, jurisdiction: Jurisdiction, (hold, kid): CapsuleSetId) -> PathBuf {
        let name = format!("{}.{}", Digest(hold.0), Digest(kid.0));
        self.holds_folder(jurisdiction).join(name)
    }

    fn hold_key_path(&self, jurisdiction: Jurisdiction, hold: HoldId) -> PathBuf {
        self.holds_folder(jurisdiction)
            .join(format!("{}.key", Digest(hold.0)))
    }

    /// Reads the key of a hold, wrapped or not, if it exists.
    ///
    /// # Errors
    /// [`KeystoreError`] if a file is damaged, or is wrapped and no master key is configured.
    pub(crate) fn hold_key(
        &self,
        jurisdiction: Jurisdiction,
        hold: HoldId,
    ) -> Result<Option<HoldKey>, KeystoreError> {
        let folder = KeyFolder::new(&self.data, jurisdiction);
        let id = Digest(hold.0);
        let path = self.hold_key_path(jurisdiction, hold);
        match &self.wrapping {
            Some(wrapping) => {
                if let Some(key) = folder.read(wrapping, id)? {
                    return Ok(Some(HoldKey::from_bytes(&key)));
                }
            }
            None if folder.state(id) == KeyState::Wrapped => {
                let reason = "it is wrapped, but the configuration has no `wrapping`";
                return Err(damaged_file_error(&path, reason));
            }
            None => {}
        }

        let Some(bytes) = read(&path)? else {
            return Ok(None);
        };

        let key_bytes: Option<&[u8; HoldKey::LENGTH]> = bytes.as_slice().try_into().ok();
        let key = key_bytes.ok_or_else(|| damaged_file_error(&path, "it contains no hold key"))?;
        Ok(Some(HoldKey::from_bytes(key)))
    }

    fn keep_hold_key(
        &self,
        jurisdiction: Jurisdiction,
        hold: HoldId,
        key: &HoldKey,
    ) -> Result<(), KeystoreError> {
        let bytes = key.to_bytes();
        match &self.wrapping {
            Some(wrapping) => {
                let folder = KeyFolder::new(&self.data, jurisdiction);
                folder.keep(
                    wrapping,
                    Digest(hold.0),
                    &bytes,
                    &mut bailiwick_random::rng(),
                )?;
            }
            None => {
                let holds = self.holds_folder(jurisdiction);
                files::create_private_folder(&holds).map_err(io_error_for(&holds))?;
                replace_seed_file(&self.hold_key_path(jurisdiction, hold), bytes.as_slice())?;
            }
        }

        Ok(())
    }

    /// Returns the key of a hold, generating and storing it if there is none.
    ///
    /// # Errors
    /// As for [`Keystore::hold_key`], and if the key cannot be written.
    pub(crate) fn new_hold_key(
        &self,
        jurisdiction: Jurisdiction,
        hold: HoldId,
    ) -> Result<HoldKey, KeystoreError> {
        if let Some(existing_key) = self.hold_key(jurisdiction, hold)? {
            return Ok(existing_key);
        }
        let key = HoldKey::generate(&mut bailiwick_random::rng());
        self.keep_hold_key(jurisdiction, hold, &key)?;
        Ok(key)
    }

    /// Wraps the hold keys that were stored unencrypted before a master key was configured.
    ///
    /// # Errors
    /// [`KeystoreError`]. A key that could not be wrapped remains on disk.
    pub(super) fn wrap_hold_keys(&self, jurisdiction: Jurisdiction) -> Result<(), KeystoreError> {
        if self.wrapping.is_none() {
            return Ok(());
        }
        for (hold, _) in self.list_stored_capsules(jurisdiction)? {
            let plain = self.hold_key_path(jurisdiction, hold);
            if plain.exists()
                && let Some(key) = self.hold_key(jurisdiction, hold)?
            {
                self.keep_hold_key(jurisdiction, hold, &key)?;
                wipe(&plain).map_err(io_error_for(&plain))?;
            }
        }
        Ok(())
    }

    /// Stores the capsules for one hold and key period. They are durable when this returns.
    ///
    /// # Errors
    /// [`KeystoreError`]. The approver must then not state that it keeps the capsules.
    pub(crate) fn keep_capsules(
        &self,
        jurisdiction: Jurisdiction,
        place: CapsuleSetId,
        capsules: &[Capsule],
    ) -> Result<(), KeystoreError> {
        self.listed.lock().remove(&jurisdiction);
        let holds = self.holds_folder(jurisdiction);
        let path = self.capsules_path(jurisdiction, place);
        files::create_private_folder(&holds).map_err(io_error_for(&holds))?;
        replace_encoded(&path, capsules)
    }

    /// Reads the capsules for one hold and key period, if there are any.
    ///
    /// # Errors
    /// [`KeystoreError`] when the file cannot be read or is damaged.
    pub(crate) fn read_capsules(
        &self,
        jurisdiction: Jurisdiction,
        place: CapsuleSetId,
    ) -> Result<Option<Vec<Capsule>>, KeystoreError> {
        read_encoded(&self.capsules_path(jurisdiction, place), "no capsules")
    }

    /// Returns whether both the capsule file for a hold and key period, and the hold's key, are on
    /// disk.
    pub(super) fn has_capsules(&self, jurisdiction: Jurisdiction, place: CapsuleSetId) -> bool {
        let key = self.hold_key(jurisdiction, place.0);
        self.capsules_path(jurisdiction, place).exists() && matches!(key, Ok(Some(_)))
    }

    /// Lists the holds and key periods that have capsules on disk, including files left by an
    /// interruption.
    ///
    /// # Errors
    /// [`KeystoreError::Io`].
    pub(crate) fn list_stored_capsules(
        &self,
        jurisdiction: Jurisdiction,
    ) -> Result<Vec<CapsuleSetId>, KeystoreError> {
        if let Some(listed) = self.listed.lock().get(&jurisdiction) {
            return Ok(listed.clone());
        }
        let stored = self.list_held(jurisdiction)?;
        self.listed.lock().insert(jurisdiction, stored.clone());
        Ok(stored)
    }

    fn list_held(&self, jurisdiction: Jurisdiction) -> Result<Vec<CapsuleSetId>, KeystoreError> {
        let folder = self.holds_folder(jurisdiction);
        let mut stored = Vec::new();
        for path in files::entries(&folder).map_err(io_error_for(&folder))? {
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            let stem = match name.rsplit_once('.') {
                Some((stem, end)) if UNFINISHED.contains(&end) => stem,
                _ => &*name,
            };

            let place = stem.split_once('.').and_then(|(hold, kid)| {
                let hold: Digest = hold.parse().ok()?;
                let kid: Digest = kid.parse().ok()?;
                Some((HoldId(hold.0), KeyId(kid.0)))
            });
            stored.extend(place);
        }

        Ok(stored)
    }

    /// Destroys the capsules for one hold and key period. If they are the hold's last capsules,
    /// destroys the hold's key first. Calling it again finishes an interrupted destruction.
    ///
    /// # Errors
    /// [`KeystoreError`]. The caller must then assume that the capsules still exist.
    pub(crate) fn destroy_capsules(
        &self,
        jurisdiction: Jurisdiction,
        place: CapsuleSetId,
    ) -> Result<(), KeystoreError> {
        self.listed.lock().remove(&jurisdiction);
        let (hold, _) = place;
        let is_needed = self
            .list_held(jurisdiction)?
            .into_iter()
            .any(|other| other.0 == hold && other != place);
        if !is_needed {
            KeyFolder::new(&self.data, jurisdiction).destroy(Digest(hold.0))?;
            rename_and_wipe(&self.hold_key_path(jurisdiction, hold))?;
        }
        rename_and_wipe(&self.capsules_path(jurisdiction, place))
    }
}

/// Renames a file, which hides it from all readers, and then wipes it. If it were wiped in place,
/// an interruption could leave a half-wiped file or a key of zeros to be read.
fn rename_and_wipe(path: &Path) -> Result<(), KeystoreError> {
    let [new, discarded_path] = UNFINISHED.map(|end| path.with_added_extension(end));
    // Wipe the leftovers of an earlier call first, because renaming over a file would unlink it
    // without wiping its content.
    for left in [&new, &discarded_path] {
        wipe(left).map_err(io_error_for(left))?;
    }
    files::optional(std::fs::rename(path, &discarded_path)).map_err(io_error_for(path))?;
    wipe(&discarded_path).map_err(io_error_for(&discarded_path))?;
    Ok(())
}
