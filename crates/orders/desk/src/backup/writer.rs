//! Writes the desk's backup, and deletes its expired copies.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_case::Case;
use bailiwick_daemon::{clock, files};
use bailiwick_envelope::sha256;
use bailiwick_locks::lock;
use bailiwick_service::backup_key::WriterKey;
use bailiwick_types::{Digest, Timestamp};
use serde::Serialize;

use super::{
    CHANGES, Changes, OWNER, PARTIAL_STATE, STATE, State, VERSION, all_changes, changes_path,
    day_of, days, newest_sound_day, original_name, place,
};
use crate::config::DeskBackupSection;
use crate::inbox::{ChangedIds, Inbox, OWN_ID};

const DAY: Duration = Duration::from_hours(24);
/// How long one update may take. The first of a day copies the whole inbox.
const PATIENCE: Duration = Duration::from_hours(1);

/// The number of changed cases and parts above which the whole state is written again. An update
/// therefore writes about 4 MB at most, at 4 kB a case.
const MAX_CHANGES: usize = 1000;

/// The state of the backup, for the desk's health.
#[derive(Default)]
pub(crate) struct BackupHealth {
    /// The start of the update that is in progress.
    busy_since: Option<Instant>,
    /// The reason that the last update failed.
    failure: Option<String>,
}

impl BackupHealth {
    pub(crate) fn fault(&self) -> Option<String> {
        if self
            .busy_since
            .is_some_and(|start| start.elapsed() > PATIENCE)
        {
            return Some("backup: an update has taken more than an hour".to_owned());
        }
        self.failure.clone()
    }
}

/// Keeps the backup of one data folder.
pub(super) struct Writer {
    section: DeskBackupSection,
    data: PathBuf,
    inbox: Arc<Inbox>,
    /// The name under which this run of the desk writes its state while it has damage.
    partial_state: String,
    /// The last state that was written, unless an update has failed since.
    written: Option<WrittenState>,
}

/// A state that is in the backup with all its originals.
struct WrittenState {
    path: PathBuf,
    /// The SHA-256 of its file.
    digest: Digest,
    /// The [`key_id`] of its key, which an operator can replace at any time.
    key: Digest,
    /// Everything that has changed since it was written.
    changed: ChangedIds,
}

/// The contents of a file that is about to be written.
struct Draft {
    plaintext: Vec<u8>,
    /// The SHA-256 of the originals of each case that it has.
    originals: Vec<(Digest, Vec<Digest>)>,
}

impl Draft {
    fn new<'a>(
        contents: &impl Serialize,
        cases: impl Iterator<Item = (Digest, &'a Case)>,
        now: Timestamp,
    ) -> anyhow::Result<Self> {
        let mut plaintext = [&[VERSION][..], &now.0.to_be_bytes()].concat();
        serde_json::to_writer(&mut plaintext, contents)?;
        Ok(Self {
            plaintext,
            originals: cases.map(|(id, case)| (id, case.files.clone())).collect(),
        })
    }
}

fn key_id(key: &WriterKey) -> Digest {
    key.tag(b"desk state")
}

/// Updates the backup for as long as the desk runs.
pub(crate) async fn keep_writing(
    section: DeskBackupSection,
    data: PathBuf,
    inbox: Arc<Inbox>,
    health: Arc<Mutex<BackupHealth>>,
) {
    let pause = Duration::from_secs(section.every_seconds.into());
    let mut writer = Writer::new(section, data, inbox);

    loop {
        lock(&health).busy_since = Some(Instant::now());
        let update = tokio::task::spawn_blocking(move || (writer.update(clock::now()), writer));
        let Ok((outcome, returned)) = update.await else {
            return;
        };
        writer = returned;

        let failure = outcome.err().map(|error| format!("backup: {error:#}"));
        if let Some(failure) = &failure {
            tracing::error!("{failure}");
        }

        *lock(&health) = BackupHealth {
            busy_since: None,
            failure,
        };
        tokio::time::sleep(pause).await;
    }
}

impl Writer {
    pub(super) fn new(section: DeskBackupSection, data: PathBuf, inbox: Arc<Inbox>) -> Self {
        let run = hex::encode(bailiwick_random::bytes::<8>());
        Self {
            section,
            data,
            inbox,
            partial_state: format!("{PARTIAL_STATE}{run}"),
            written: None,
        }
    }

    /// Deletes the expired copies, and brings today's up to date.
    pub(super) fn update(&mut self, now: Timestamp) -> anyhow::Result<()> {
        let key = WriterKey::read(&self.section.key)?;
        ensure!(
            key.region().is_none(),
            "{} is a key of the vaults: make one for the desk, without --region",
            self.section.key.display()
        );

        let folder = self.section.folder.clone();
        self.claim_folder()
            .and_then(|()| self.expire(now))
            .and_then(|()| self.copy(&key, now))
            .with_context(|| folder.display().to_string())
    }

    /// Keeps a new and empty desk from replacing the backup that it should be restored from.
    fn claim_folder(&self) -> anyhow::Result<()> {
        let own_path = self.data.join(OWN_ID);
        let owner_path = self.section.folder.join(OWNER);
        let own = files::optional(std::fs::read(&own_path))?;
        if let Some(owner) = files::optional(std::fs::read(&owner_path))? {
            ensure!(
                own == Some(owner),
                "it has the backup of another data folder: run `bailiwick operator restore-desk`, \
                 or choose an empty folder"
            );
            return Ok(());
        }

        let id = own.unwrap_or_else(|| hex::encode(bailiwick_random::bytes::<16>()).into_bytes());
        files::replace(&own_path, &id)?;
        Ok(files::replace(&owner_path, &id)?)
    }

    /// Deletes the expired copies. The newest sound copy and all later ones stay, however old they
    /// are.
    fn expire(&self, now: Timestamp) -> anyhow::Result<()> {
        let folder = &self.section.folder;
        let last_expired = day_of(now.minus(DAY * u32::from(self.section.keep_days)));
        let newest = newest_sound_day(folder, now)?;
        for day in days(folder)? {
            if day <= last_expired && Some(&day) < newest.as_ref() {
                std::fs::remove_dir_all(folder.join(day))?;
            }
        }
        Ok(())
    }

    fn copy(&mut self, key: &WriterKey, now: Timestamp) -> anyhow::Result<()> {
        let copy = self.section.folder.join(day_of(now));
        let path = if self.inbox.faults().is_empty() {
            copy.join(STATE)
        } else {
            copy.join(&self.partial_state)
        };

        // The inbox tells of each change only once, so a failure leads to a whole state.
        if let Some(mut written) = self.written.take()
            && written.path == path
            && written.key == key_id(key)
            && path.exists()
            && self.write_changes(key, &mut written, &copy, now)?
        {
            self.written = Some(written);
        } else {
            self.written = Some(self.write_state(key, &copy, path, now)?);
        }
        Ok(())
    }

    /// Brings the changes since a state up to date. Returns false if a new state is needed, because
    /// they are too many or an original is damaged.
    fn write_changes(
        &self,
        key: &WriterKey,
        written: &mut WrittenState,
        copy: &Path,
        now: Timestamp,
    ) -> anyhow::Result<bool> {
        let path = changes_path(&written.path, written.digest);
        let is_lost = !path.exists();
        let draft = self.inbox.look_at_changes(|cases, latest| {
            if latest.count() == 0 && !is_lost {
                return None;
            }
            written.changed.add(latest);

            let ChangedIds { cases: ids, parts } = &written.changed;
            let changes = Changes {
                since: written.digest,
                arrivals: ids.iter().map(|id| (*id, cases.get(*id))).collect(),
                parts: parts.iter().map(|id| (*id, cases.lone().get(id))).collect(),
            };
            let saved = ids.iter().filter_map(|id| Some((*id, cases.get(*id)?)));
            Some(Draft::new(&changes, saved, now))
        });
        let Some(draft) = draft.transpose()? else {
            return Ok(true);
        };

        if written.changed.count() > MAX_CHANGES || self.copy_originals(key, &draft, copy)? > 0 {
            return Ok(false);
        }
        files::replace(&path, &key.seal(place(CHANGES), &draft.plaintext)?)?;
        Ok(true)
    }

    /// Writes all cases to `path`, or to this run's own state if an original is damaged.
    fn write_state(
        &self,
        key: &WriterKey,
        copy: &Path,
        path: PathBuf,
        now: Timestamp,
    ) -> anyhow::Result<WrittenState> {
        let book_began_at = self.inbox.complete_since(now);
        let draft = self.inbox.look_at_changes(|cases, _| {
            let state = State {
                arrivals: cases.iter().collect(),
                parts: cases.lone().iter().map(|(id, part)| (*id, part)).collect(),
                book_began_at,
            };
            Draft::new(&state, cases.iter(), now)
        })?;

        files::create_private_folder(copy)?;
        let unreadable = self.copy_originals(key, &draft, copy)?;
        let path = if unreadable == 0 {
            path
        } else {
            copy.join(&self.partial_state)
        };

        let sealed = key.seal(place(STATE), &draft.plaintext)?;
        let digest = sha256(&sealed);
        let no_changes: Changes = Changes {
            since: digest,
            arrivals: BTreeMap::new(),
            parts: BTreeMap::new(),
        };
        let no_changes = Draft::new(&no_changes, std::iter::empty(), now)?.plaintext;

        let outdated = all_changes(&path)?;
        let changes = changes_path(&path, digest);
        files::replace(&changes, &key.seal(place(CHANGES), &no_changes)?)?;
        files::replace(&path, &sealed)?;
        for file in outdated.iter().filter(|file| **file != changes) {
            std::fs::remove_file(file)?;
        }
        files::sync_parent(copy)?;
        ensure!(
            unreadable == 0,
            "it lacks {unreadable} originals, which are damaged in the inbox"
        );

        Ok(WrittenState {
            path,
            digest,
            key: key_id(key),
            changed: ChangedIds::default(),
        })
    }

    /// Adds the originals that `copy` lacks. Returns the number of those that cannot be read.
    fn copy_originals(&self, key: &WriterKey, draft: &Draft, copy: &Path) -> anyhow::Result<usize> {
        let inbox = &self.inbox;
        let mut unreadable = 0;
        for (id, originals) in &draft.originals {
            for file in originals {
                let name = original_name(key, *id, file);
                if copy.join(&name).exists() {
                    continue;
                }

                match inbox.file(*id, file) {
                    Ok(original) => {
                        files::place(&copy.join(&name), &key.seal(place(&name), &original)?)?;
                    }
                    // The arrival may have been deleted in the meantime.
                    Err(_) => unreadable += usize::from(inbox.get(*id).is_some()),
                }
            }
        }

        files::sync_folder(copy)?;
        Ok(unreadable)
    }
}
