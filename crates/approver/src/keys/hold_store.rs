//! Capsules of held records on an approver's disk, with the key of each hold.
//!
//! ```text
//! <data>/<jurisdiction>/holds/<hold>.<kid>     capsules of one period, in order of the hold's records
//! <data>/<jurisdiction>/holds/<hold>.key       the hold's key; or it rests wrapped, like a period's
//! ```
//! Without its key no capsule opens: to end a hold is to destroy that key. A file that is written and not in place yet
//! ends in `.new`, one that is taken away and not wiped yet in `.gone`. No reader takes either for capsules or a key;
//! whoever destroys finds both.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use bailiwick_envelope::hold::Capsule;
use bailiwick_service::files;
use bailiwick_threshold::HoldKey;
use bailiwick_types::{Digest, HoldId, Jurisdiction, KeyId};

use super::keystore::{Keystore, KeystoreError, read_encoded, replace, replace_encoded};
use crate::wrapping::keys_at_rest::KeyState;
use crate::wrapping::{KeyFolder, damaged, io_at, read, wipe};

/// Ends of the names of files that an interruption left.
const UNFINISHED: [&str; 2] = ["new", "gone"];

/// Of which holds' records of which periods each jurisdiction's folder has capsules.
type Places = BTreeMap<Jurisdiction, Vec<(HoldId, KeyId)>>;

/// What the folders had when they were listed last, which is asked for whenever a log was cosigned. Each folder has one
/// follower, which changes it and lists it in turn: whoever changes something has it listed anew.
#[derive(Debug, Default)]
pub(crate) struct ListedCapsules(Mutex<Places>);

impl ListedCapsules {
    fn lock(&self) -> MutexGuard<'_, Places> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Keystore {
    fn holds(&self, of: Jurisdiction) -> PathBuf {
        self.data.join(of.as_str()).join("holds")
    }

    fn capsules_path(&self, of: Jurisdiction, (hold, kid): (HoldId, KeyId)) -> PathBuf {
        let name = format!("{}.{}", Digest(hold.0), Digest(kid.0));
        self.holds(of).join(name)
    }

    fn hold_key_path(&self, of: Jurisdiction, hold: HoldId) -> PathBuf {
        self.holds(of).join(format!("{}.key", Digest(hold.0)))
    }

    /// The key of a hold, if it is there, however it rests.
    ///
    /// # Errors
    /// [`KeystoreError`] when a file is damaged, or is wrapped and no master is configured.
    pub(crate) fn hold_key(
        &self,
        of: Jurisdiction,
        hold: HoldId,
    ) -> Result<Option<HoldKey>, KeystoreError> {
        let (folder, id) = (KeyFolder::new(&self.data, of), Digest(hold.0));
        let path = self.hold_key_path(of, hold);
        match &self.wrapping {
            Some(wrapping) => {
                if let Some(key) = folder.read(wrapping, id)? {
                    return Ok(Some(HoldKey::from_bytes(&key)));
                }
            }
            None if folder.state(id) == KeyState::Wrapped => {
                let reason = "it is wrapped, but the configuration has no `wrapping`";
                return Err(damaged(&path, reason));
            }
            None => {}
        }
        let Some(bytes) = read(&path)? else {
            return Ok(None);
        };
        let whole: Option<&[u8; HoldKey::LENGTH]> = bytes.as_slice().try_into().ok();
        let key = whole.ok_or_else(|| damaged(&path, "it contains no hold key"))?;
        Ok(Some(HoldKey::from_bytes(key)))
    }

    fn keep_hold_key(
        &self,
        of: Jurisdiction,
        hold: HoldId,
        key: &HoldKey,
    ) -> Result<(), KeystoreError> {
        let bytes = key.to_bytes();
        match &self.wrapping {
            Some(wrapping) => {
                let folder = KeyFolder::new(&self.data, of);
                folder.keep(wrapping, Digest(hold.0), &bytes, &mut rand::rng())?;
            }
            None => {
                let holds = self.holds(of);
                files::create_private_folder(&holds).map_err(io_at(&holds))?;
                replace(&self.hold_key_path(of, hold), bytes.as_slice())?;
            }
        }
        Ok(())
    }

    /// The key of a hold, drawn and kept where there is none.
    ///
    /// # Errors
    /// As [`Keystore::hold_key`], and when the disk does not take it.
    pub(crate) fn new_hold_key(
        &self,
        of: Jurisdiction,
        hold: HoldId,
    ) -> Result<HoldKey, KeystoreError> {
        if let Some(known) = self.hold_key(of, hold)? {
            return Ok(known);
        }
        let key = HoldKey::draw(&mut rand::rng());
        self.keep_hold_key(of, hold, &key)?;
        Ok(key)
    }

    /// Wraps the holds' keys that rest in clear from before a master was configured.
    ///
    /// # Errors
    /// [`KeystoreError`]; a key that was not wrapped is still there.
    pub(super) fn wrap_hold_keys(&self, of: Jurisdiction) -> Result<(), KeystoreError> {
        if self.wrapping.is_none() {
            return Ok(());
        }
        for (hold, _) in self.held(of)? {
            let plain = self.hold_key_path(of, hold);
            if plain.exists()
                && let Some(key) = self.hold_key(of, hold)?
            {
                self.keep_hold_key(of, hold, &key)?;
                wipe(&plain).map_err(io_at(&plain))?;
            }
        }
        Ok(())
    }

    /// Keeps the capsules of a hold's records of one period; they are durable when it returns.
    ///
    /// # Errors
    /// [`KeystoreError`]; nobody may be told then that they are kept.
    pub(crate) fn keep_capsules(
        &self,
        of: Jurisdiction,
        place: (HoldId, KeyId),
        capsules: &[Capsule],
    ) -> Result<(), KeystoreError> {
        self.listed.lock().remove(&of);
        let (holds, path) = (self.holds(of), self.capsules_path(of, place));
        files::create_private_folder(&holds).map_err(io_at(&holds))?;
        replace_encoded(&path, capsules)
    }

    /// The capsules of a hold's records of one period, if there are any.
    ///
    /// # Errors
    /// [`KeystoreError`] when the file cannot be read or is damaged.
    pub(crate) fn capsules(
        &self,
        of: Jurisdiction,
        place: (HoldId, KeyId),
    ) -> Result<Option<Vec<Capsule>>, KeystoreError> {
        read_encoded(&self.capsules_path(of, place), "no capsules")
    }

    /// Whether capsules of a hold's records of one period are there, whole, and what opens them.
    pub(super) fn has_capsules(&self, of: Jurisdiction, place: (HoldId, KeyId)) -> bool {
        let key = self.hold_key(of, place.0);
        self.capsules_path(of, place).exists() && matches!(key, Ok(Some(_)))
    }

    /// Of which holds' records of which periods there are capsules, or what an interruption left of some.
    ///
    /// # Errors
    /// [`KeystoreError::Io`].
    pub(crate) fn held(&self, of: Jurisdiction) -> Result<Vec<(HoldId, KeyId)>, KeystoreError> {
        if let Some(listed) = self.listed.lock().get(&of) {
            return Ok(listed.clone());
        }
        let held = self.list_held(of)?;
        self.listed.lock().insert(of, held.clone());
        Ok(held)
    }

    fn list_held(&self, of: Jurisdiction) -> Result<Vec<(HoldId, KeyId)>, KeystoreError> {
        let folder = self.holds(of);
        let mut held = Vec::new();
        for path in files::entries(&folder).map_err(io_at(&folder))? {
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            let whole = match name.rsplit_once('.') {
                Some((whole, end)) if UNFINISHED.contains(&end) => whole,
                _ => &*name,
            };
            let place = whole.split_once('.').and_then(|(hold, kid)| {
                let (hold, kid): (Digest, Digest) = (hold.parse().ok()?, kid.parse().ok()?);
                Some((HoldId(hold.0), KeyId(kid.0)))
            });
            held.extend(place);
        }
        Ok(held)
    }

    /// Destroys the capsules of a hold's records of one period, and before the last ones the hold's key.
    /// When it was interrupted, the same call goes on.
    ///
    /// # Errors
    /// [`KeystoreError`]; they must then be taken to be there.
    pub(crate) fn destroy_capsules(
        &self,
        of: Jurisdiction,
        place: (HoldId, KeyId),
    ) -> Result<(), KeystoreError> {
        self.listed.lock().remove(&of);
        let (hold, _) = place;
        let is_needed = self
            .list_held(of)?
            .into_iter()
            .any(|other| other.0 == hold && other != place);
        if !is_needed {
            KeyFolder::new(&self.data, of).destroy(Digest(hold.0))?;
            take_away(&self.hold_key_path(of, hold))?;
        }
        take_away(&self.capsules_path(of, place))
    }
}

/// Renames a file, after which it is gone for every reader, then wipes it. One that is wiped in place would be read
/// half, or as a key of zeros, after an interruption.
fn take_away(path: &Path) -> Result<(), KeystoreError> {
    let [new, gone] = UNFINISHED.map(|end| path.with_added_extension(end));
    // What an earlier call left goes first: a rename onto it would unlink it with its content.
    for left in [&new, &gone] {
        wipe(left).map_err(io_at(left))?;
    }
    files::optional(std::fs::rename(path, &gone)).map_err(io_at(path))?;
    wipe(&gone).map_err(io_at(&gone))?;
    Ok(())
}
