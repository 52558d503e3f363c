//! Reads a desk's backup, and adds the missing cases to a data folder.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use bailiwick_daemon::data_lock::DataLock;
use bailiwick_daemon::{files, service};
use bailiwick_envelope::sha256;
use bailiwick_service::backup_key::BackupKey;
use bailiwick_types::{Digest, Timestamp};

use super::{
    CHANGES, Changes, OWNER, STATE, State, VERSION, VERSION_WITH_CHANGES, changes_path, day_of,
    days, original_name, place, states,
};
use crate::inbox::compat::OldLists;
use crate::inbox::{Inbox, OWN_ID};
use crate::{DeskConfig, custodies, inbox};

/// One day's copy in a desk's backup.
pub struct DeskBackup {
    folder: PathBuf,
    key: BackupKey,
    /// All days in the folder. Any of them can supply an original.
    days: Vec<String>,
    taken_at: Timestamp,
    state: State,
    /// The time of the state from which each case was taken.
    copied_at: BTreeMap<Digest, Timestamp>,
    /// The reason for each state that was skipped.
    skipped: Vec<String>,
}

/// One decrypted state.
struct StateFile {
    taken_at: Timestamp,
    /// Whether the desk had no damage when it wrote the file.
    is_sound: bool,
    /// The time of the state from which each case was taken.
    copied_at: BTreeMap<Digest, Timestamp>,
    state: State,
}

/// A decrypted state, or its changes.
struct Plaintext {
    /// The SHA-256 of the encrypted file.
    digest: Digest,
    version: u8,
    taken_at: Timestamp,
    json: Vec<u8>,
}

impl Plaintext {
    /// Reads a file of the `kind` [`STATE`] or [`CHANGES`].
    fn read(path: &Path, kind: &str, key: &BackupKey) -> anyhow::Result<Self> {
        let sealed =
            std::fs::read(path).with_context(|| format!("cannot read {}", path.display()))?;
        let mut plaintext = key
            .open(place(kind), &sealed)
            .with_context(|| format!("{} is damaged, or belongs to another key", path.display()))?;

        let &[version, time @ ..] = plaintext
            .first_chunk::<9>()
            .context("the copy has no header")?;
        ensure!(
            version <= VERSION,
            "{} has format version {version}, but this program reads only versions up to {VERSION}",
            path.display()
        );

        plaintext.drain(..9);
        Ok(Self {
            digest: sha256(&sealed),
            version,
            taken_at: Timestamp(u64::from_be_bytes(time)),
            json: plaintext,
        })
    }
}

impl State {
    /// Applies the changes since the state at `path`, whose file has this `digest`. Returns their
    /// time.
    fn catch_up(
        &mut self,
        path: &Path,
        digest: Digest,
        key: &BackupKey,
    ) -> anyhow::Result<Timestamp> {
        let path = changes_path(path, digest);
        let plaintext = Plaintext::read(&path, CHANGES, key)?;
        let changes: Changes = serde_json::from_slice(&plaintext.json)?;
        ensure!(
            changes.since == digest,
            "{} belongs to another copy",
            path.display()
        );

        apply(&mut self.arrivals, changes.arrivals);
        apply(&mut self.parts, changes.parts);
        Ok(plaintext.taken_at)
    }
}

fn apply<K: Ord, V>(values: &mut BTreeMap<K, V>, changes: BTreeMap<K, Option<V>>) {
    for (key, change) in changes {
        match change {
            Some(value) => values.insert(key, value),
            None => values.remove(&key),
        };
    }
}

impl StateFile {
    /// Reads a state with its changes. If those are damaged or lost, it says so in `skipped`.
    fn read(path: &Path, key: &BackupKey, skipped: &mut Vec<String>) -> anyhow::Result<Self> {
        let plaintext = Plaintext::read(path, STATE, key)?;
        let mut state: State = serde_json::from_slice(&plaintext.json)?;
        if plaintext.version == 1 {
            state.parts = serde_json::from_slice::<OldLists>(&plaintext.json)?.into_parts();
        }

        let mut taken_at = plaintext.taken_at;
        if plaintext.version >= VERSION_WITH_CHANGES {
            match state.catch_up(path, plaintext.digest, key) {
                Ok(changed_at) => taken_at = changed_at,
                Err(error) => skipped.push(format!("{error:#}")),
            }
        }

        Ok(Self {
            copied_at: state.arrivals.keys().map(|id| (*id, taken_at)).collect(),
            taken_at,
            is_sound: path.ends_with(STATE),
            state,
        })
    }

    /// Adds what only an earlier state has.
    fn fill_from(&mut self, earlier: Self) {
        for (id, at) in earlier.copied_at {
            self.copied_at.entry(id).or_insert(at);
        }
        let state = &mut self.state;
        for (id, case) in earlier.state.arrivals {
            state.arrivals.entry(id).or_insert(case);
        }
        for (request, part) in earlier.state.parts {
            state.parts.entry(request).or_insert(part);
        }
        state.book_began_at = state.book_began_at.min(earlier.state.book_began_at);
        self.is_sound = earlier.is_sound;
    }
}

impl DeskBackup {
    /// Decrypts the copy of `day`, such as `2027-01-31`, or else the newest one. If the desk had
    /// damage at that time, the earlier copies supply the cases that it lacked.
    ///
    /// # Errors
    /// Fails if no such copy can be read, because it is missing or damaged, or another key or a
    /// later release wrote it.
    pub fn open(
        folder: &Path,
        key: BackupKey,
        day: Option<String>,
        now: Timestamp,
    ) -> anyhow::Result<Self> {
        let days = days(folder).with_context(|| format!("cannot read {}", folder.display()))?;
        let is_chosen = day.is_some();
        let last_day = day.unwrap_or_else(|| day_of(now));

        let mut newest: Option<StateFile> = None;
        let mut skipped = Vec::new();
        for name in days.iter().rev().filter(|name| **name <= last_day) {
            let mut copies = Vec::new();
            for path in states(&folder.join(name))? {
                match StateFile::read(&path, &key, &mut skipped) {
                    Ok(copy) => copies.push(copy),
                    Err(error) => skipped.push(format!("{error:#}")),
                }
            }

            copies.sort_by_key(|copy| Reverse(copy.taken_at));
            for copy in copies {
                match &mut newest {
                    Some(newest) if newest.is_sound => break,
                    Some(newest) => newest.fill_from(copy),
                    None => newest = Some(copy),
                }
            }

            if newest.as_ref().is_some_and(|newest| newest.is_sound) {
                break;
            }
        }

        let newest = newest
            .filter(|newest| !is_chosen || day_of(newest.taken_at) == last_day)
            .with_context(|| match skipped.first() {
                Some(reason) => reason.clone(),
                None if is_chosen => format!("{} has no copy of {last_day}", folder.display()),
                None => format!("{} has no backup of a desk", folder.display()),
            })?;

        Ok(Self {
            folder: folder.to_owned(),
            key,
            days,
            taken_at: newest.taken_at,
            state: newest.state,
            copied_at: newest.copied_at,
            skipped,
        })
    }

    /// Returns the reason for each list of cases that could not be read, and was therefore skipped.
    pub fn skipped(&self) -> &[String] {
        &self.skipped
    }

    /// Returns the time at which the copy was written. The desk's later changes are missing.
    pub fn taken_at(&self) -> Timestamp {
        self.taken_at
    }

    /// Returns the number of the copy's cases and e-mails.
    pub fn arrivals(&self) -> usize {
        self.state.arrivals.len()
    }

    /// Decrypts every original, and returns the arrivals of which one is missing or damaged.
    pub fn incomplete_arrivals(&self) -> Vec<Digest> {
        self.state
            .arrivals
            .iter()
            .filter(|(id, case)| {
                case.files
                    .iter()
                    .any(|file| self.original(**id, file).is_none())
            })
            .map(|(id, _)| *id)
            .collect()
    }

    fn original(&self, arrival: Digest, file: &Digest) -> Option<Vec<u8>> {
        let name = original_name(self.key.writer(), arrival, file);
        self.days.iter().rev().find_map(|day| {
            let sealed = std::fs::read(self.folder.join(day).join(&name)).ok()?;
            self.key.open(place(&name), &sealed)
        })
    }

    /// Adds to a stopped desk the arrivals and originals that it lacks or cannot read, encrypted
    /// under its present keys. Returns the number of added arrivals. An interrupted call can be
    /// repeated.
    ///
    /// # Errors
    /// Fails if the desk is running, or if its keys or its data folder cannot be used.
    pub fn restore(&self, config: &DeskConfig) -> anyhow::Result<usize> {
        service::prepare_data(&config.data)?;
        let _lock = DataLock::take(&config.data)?;
        self.restore_into(&config.data, inbox(config, &custodies(config)?)?)
    }

    pub(super) fn restore_into(&self, data: &Path, mut inbox: Inbox) -> anyhow::Result<usize> {
        for (request, part) in &self.state.parts {
            // For a case that the desk still has, its own part is newer than the backup's.
            if inbox.entered_from(*request).is_empty() {
                inbox.merge_part(*request, part)?;
            }
        }

        let mut added = 0;
        for (id, case) in &self.state.arrivals {
            let is_added = inbox.add_missing(*id, case, self.copied_at[id], |file| {
                self.original(*id, file)
            })?;
            added += usize::from(is_added);
        }

        // The desk reads the requests since the backup from the vaults, so its figures are complete
        // again.
        inbox.set_began_at(inbox.began_at.min(self.state.book_began_at))?;
        if let Some(owner) = files::optional(std::fs::read(self.folder.join(OWNER)))? {
            files::replace(&data.join(OWN_ID), &owner)?;
        }

        Ok(added)
    }
}
