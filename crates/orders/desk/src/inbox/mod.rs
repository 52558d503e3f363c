//! The one store of the desk's cases.
//!
//! ```text
//! inbox-header              the format's version, and the number of cases
//! inbox/<case>/case         the case, as JSON
//! inbox/<case>/<number>     each of its files
//! inbox/<case>/<id>         the attachment of an e-mail that waits to be sent
//! inbox/<case>/plan-<hash>  the call of a request that has yet to be sent
//! inbox/<case>/call-<id>    the call that has entered a request, until that is answered
//! inbox/<case>/unread-<id>  a mark that stands while this message holds another case back
//! inbox/<case>/unwanted     a mark that stands while the case is being added or deleted
//! inbox/parts/DE-<request>  a part whose case has been deleted, or was entered elsewhere
//! <name>.damaged-<hash>     a report of damage, which stays until an operator deletes it
//! ```
//!
//! A case's files are encrypted and authenticated, so a copy of the data folder alone reveals no
//! order. The module `inbox_keys` provides the keys. The header and the lone parts have checksums.

mod changed;
mod checked;
pub(super) mod compat;
mod effects;
mod load;
mod parts;
mod room;
#[cfg(test)]
pub(super) mod testing;
#[cfg(test)]
mod tests;

use std::io;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard};

use arc_swap::ArcSwap;
use bailiwick_case::correspondence::MailRecord;
use bailiwick_case::{Case, Cases, Change, EnteredOrder};
use bailiwick_daemon::{clock, files};
use bailiwick_envelope::sha256;
use bailiwick_locks::lock;
use bailiwick_order_files::superseded;
use bailiwick_threshold::{DecapsulationKey, hpke};
use bailiwick_types::limits::ORDER_BYTES;
use bailiwick_types::{Digest, Jurisdiction, RequestId, Timestamp};

pub(super) use changed::ChangedIds;
pub(super) use effects::{not_saved, problem};
pub(super) use room::RoomMetrics;

/// The file in the data folder with the id by which the desk recognises its backup folder.
pub(crate) const OWN_ID: &str = "backup-owner";
/// The folder in the data folder that has the cases.
pub(crate) const FOLDER: &str = "inbox";
const CASE: &str = "case";
/// The mark without which the desk never deletes the files of an arrival that lacks its `case`.
const UNWANTED: &str = "unwanted";
/// The start of a mark's name, which a case's id follows. The mark outlasts damage to the message's
/// `case`.
const UNREAD: &str = "unread-";
/// The room that an arrival takes in addition to its files, for the clerk's notes and the orders.
const CASE_BYTES: u64 = 2 * ORDER_BYTES as u64;

/// All of the desk's cases. Their files stay on disk, and are read on demand.
pub(super) struct Inbox {
    data: PathBuf,
    folder: PathBuf,
    /// The inbox's keys. The first encrypts new data. The others decrypt data that was written
    /// before the desk's keys changed.
    keys: ArcSwap<Vec<DecapsulationKey>>,
    contents: Mutex<Cases>,
    /// The cases and parts that have changed since the backup last read them.
    changed: Mutex<ChangedIds>,
    /// The maximum size of all arrivals, including closed ones that are still kept.
    pub(super) max_bytes: u64,
    /// A mutex that is locked while an arrival is added, so that two arrivals cannot both claim the
    /// inbox's remaining space.
    adding: Mutex<()>,
    /// The number of arrivals that could not be read at startup. Their files are left untouched.
    pub(super) unreadable: usize,
    /// Whether some of those are missing from `contents`, and not only lack an original.
    has_hidden_cases: bool,
    /// The time since which each request has had a line for the yearly sheet.
    pub(super) began_at: Timestamp,
}

impl Inbox {
    pub(super) fn keys(&self) -> Arc<Vec<DecapsulationKey>> {
        self.keys.load_full()
    }

    /// Replaces the keys, when the desk begins to serve other jurisdictions.
    pub(super) fn set_keys(&self, keys: Vec<DecapsulationKey>) {
        self.keys.store(keys.into());
    }

    fn lock(&self) -> MutexGuard<'_, Cases> {
        lock(&self.contents)
    }

    /// Reads the cases. Every change waits meanwhile, and `read` must not use the inbox.
    pub(super) fn look<T>(&self, read: impl FnOnce(&Cases) -> T) -> T {
        read(&self.lock())
    }

    /// Says whether the desk has no console, and so no clerks who could read e-mails.
    pub(super) fn set_unattended(&self, is_unattended: bool) {
        self.lock().is_unattended = is_unattended;
    }

    /// Adds a case whose originals have been written.
    fn store_new(&self, id: Digest, change: Change, now: Timestamp) -> io::Result<()> {
        // The sender may delete its copy now, so the case's own folder must survive a power cut.
        files::sync_folder(&self.folder)?;
        self.change(id, change, now)?;
        self.remove_file(id, UNWANTED)
    }

    /// Stores files as a new arrival. If the same files are sent again, in any order, this reopens
    /// the existing arrival. Until its order is entered, the earlier of the two dates counts.
    /// Returns `None` if the inbox has no room.
    ///
    /// The case `finished` is not reopened, because its order may be entered again.
    pub(super) fn add_after(
        &self,
        finished: Option<Digest>,
        title: String,
        received_at: Timestamp,
        contents: &[Vec<u8>],
    ) -> io::Result<Option<Digest>> {
        let _adding = lock(&self.adding);
        let files: Vec<Digest> = contents.iter().map(|file| sha256(file)).collect();
        if let Some((id, _)) = self.latest_with_files(&files)
            && Some(id) != finished
        {
            // The files of a correction lead to the case that they have corrected.
            if let Some((case, _)) = self.select(|case| case.mail.versions.rests_on(id)).pop() {
                return Ok(Some(case));
            }
            self.change(id, Change::Uploaded(received_at), clock::now())?;
            return Ok(Some(id));
        }

        let id = Digest(bailiwick_random::bytes());
        let has_room = self.insert(id, title, received_at, contents, MailRecord::default())?;
        Ok(has_room.then_some(id))
    }

    /// Works like [`Self::add_after`] where no order may be entered again.
    #[cfg(test)]
    pub(super) fn add(
        &self,
        title: String,
        received_at: Timestamp,
        contents: &[Vec<u8>],
    ) -> io::Result<Option<Digest>> {
        self.add_after(None, title, received_at, contents)
    }

    /// Returns the case that has exactly these files. Of several, it prefers one that is waiting,
    /// and then the one that arrived last.
    pub(super) fn latest_with_files(&self, files: &[Digest]) -> Option<(Digest, Case)> {
        self.select(|known| known.has_files(files))
            .into_iter()
            .max_by_key(|(_, case)| (case.is_waiting(), case.received_at))
    }

    /// Stores an e-mail as the arrival `id`, unless a clerk has uploaded the same files. Returns
    /// false if the inbox has no room.
    pub(super) fn add_mail(
        &self,
        id: Digest,
        title: String,
        received_at: Timestamp,
        contents: &[Vec<u8>],
        mail: MailRecord,
    ) -> io::Result<bool> {
        let _adding = lock(&self.adding);
        let files: Vec<Digest> = contents.iter().map(|file| sha256(file)).collect();
        let (known, _) = self.measure(|known| known.has_files(&files));
        Ok(known > 0 || self.insert(id, title, received_at, contents, mail)?)
    }

    /// Stores the arrival `id`, although another one has the same files. Returns false if the inbox
    /// has no room.
    pub(super) fn add_copy(
        &self,
        id: Digest,
        title: String,
        received_at: Timestamp,
        contents: &[Vec<u8>],
        mail: MailRecord,
    ) -> io::Result<bool> {
        let _adding = lock(&self.adding);
        self.insert(id, title, received_at, contents, mail)
    }

    /// Returns false if the inbox has no room. The caller must have locked `adding`.
    fn insert(
        &self,
        id: Digest,
        title: String,
        received_at: Timestamp,
        contents: &[Vec<u8>],
        mail: MailRecord,
    ) -> io::Result<bool> {
        let (_, used) = self.measure(|_| true);
        let needed: usize = contents
            .iter()
            .map(|file| file.len() + hpke::OVERHEAD)
            .sum();
        if used + needed as u64 + CASE_BYTES > self.max_bytes {
            return Ok(false);
        }

        files::create_private_folder(&self.folder.join(id.to_string()))?;
        self.mark_unwanted(id)?;
        for (number, file) in contents.iter().enumerate() {
            self.write(id, &number.to_string(), file)?;
        }

        let case = Case {
            title,
            received_at,
            files: contents.iter().map(|file| sha256(file)).collect(),
            mail,
            bytes: needed as u64,
            ..Case::default()
        };
        self.store_new(id, Change::Arrived(Box::new(case)), clock::now())?;

        Ok(true)
    }

    /// Adds an arrival from the backup of `taken_at`, or only its unreadable originals if the inbox
    /// has it. Returns whether it was added. `original` fetches a file by its SHA-256.
    pub(super) fn add_missing(
        &self,
        id: Digest,
        case: &Case,
        taken_at: Timestamp,
        original: impl Fn(&Digest) -> Option<Vec<u8>>,
    ) -> io::Result<bool> {
        files::create_private_folder(&self.folder.join(id.to_string()))?;
        for (number, file) in case.files.iter().enumerate() {
            let name = number.to_string();
            if self.read(id, &name).is_err()
                && let Some(contents) = original(file)
            {
                self.write(id, &name, &contents)?;
            }
        }

        if self.get(id).is_some() {
            return Ok(false);
        }

        let restored = Change::Restored {
            case: Box::new(case.clone()),
            taken_at,
            // The message may have been linked to a case after the backup was written.
            unread_in: load::marked_cases(&self.folder.join(id.to_string())),
        };
        self.store_new(id, restored, clock::now())?;
        self.gather(case.request_keys())?;

        Ok(true)
    }

    /// Returns the number of the arrivals that match a condition, and the room that they take.
    pub(super) fn measure(&self, is_wanted: impl Fn(&Case) -> bool) -> (usize, u64) {
        self.lock()
            .iter()
            .filter(|(_, case)| is_wanted(case))
            .fold((0, 0), |(count, bytes), (_, case)| {
                (count + 1, bytes + case.bytes + CASE_BYTES)
            })
    }

    pub(super) fn get(&self, id: Digest) -> Option<Case> {
        self.lock().get(id).cloned()
    }

    pub(super) fn select(&self, is_wanted: impl Fn(&Case) -> bool) -> Vec<(Digest, Case)> {
        self.collect(|id, case| is_wanted(case).then(|| (id, case.clone())))
    }

    /// Collects a value from each arrival that has one, without copying the arrivals.
    pub(super) fn collect<T>(&self, value: impl Fn(Digest, &Case) -> Option<T>) -> Vec<T> {
        self.lock().collect(value)
    }

    /// Returns the arrival from which a request was entered, with its id and the request's order.
    pub(super) fn of_request(
        &self,
        jurisdiction: Jurisdiction,
        request: RequestId,
    ) -> Option<(Digest, Case, EnteredOrder)> {
        let contents = self.lock();
        let id = contents.entered_from(request).next()?;
        let case = contents.get(id)?;
        let entry = case
            .entries
            .iter()
            .find(|entry| entry.jurisdiction == jurisdiction && entry.request == request)?;
        Some((id, case.clone(), entry.clone()))
    }

    /// Returns all cases from which a request was entered. An order can arrive twice.
    pub(super) fn entered_from(&self, request: RequestId) -> Vec<Digest> {
        self.lock().entered_from(request).collect()
    }

    /// Reads the file that has this SHA-256, from any version of the arrival's order.
    pub(super) fn file(&self, id: Digest, digest: &Digest) -> io::Result<Vec<u8>> {
        let versions = self.get(id).ok_or(io::ErrorKind::NotFound)?.mail.versions;
        if let Some(original) = versions.original_of(digest) {
            return Ok(superseded::wrap(&self.file(id, &original)?));
        }
        let id = versions.message_with(digest).unwrap_or(id);
        let number = self
            .get(id)
            .and_then(|case| case.files.iter().position(|file| file == digest))
            .ok_or(io::ErrorKind::NotFound)?;
        self.read(id, &number.to_string())
    }

    fn mark_unwanted(&self, id: Digest) -> io::Result<()> {
        std::fs::write(self.folder.join(format!("{id}/{UNWANTED}")), [])
    }

    /// Deletes one of an arrival's files, if it exists.
    pub(super) fn remove_file(&self, id: Digest, name: &str) -> io::Result<()> {
        let path = self.folder.join(format!("{id}/{name}"));
        files::optional(std::fs::remove_file(path)).map(drop)
    }

    pub(super) fn write(&self, id: Digest, name: &str, plaintext: &[u8]) -> io::Result<()> {
        let keys = self.keys.load();
        let key = keys
            .first()
            .ok_or_else(|| io::Error::other("the desk has no pseudonym key"))?;
        let relative_path = format!("{id}/{name}");
        let sealed = hpke::seal(
            &mut bailiwick_random::rng(),
            &key.encapsulation_key(),
            relative_path.as_bytes(),
            plaintext,
        )
        .map_err(io::Error::other)?;
        files::replace(&self.folder.join(relative_path), &sealed)
    }

    pub(super) fn read(&self, id: Digest, name: &str) -> io::Result<Vec<u8>> {
        let relative_path = format!("{id}/{name}");
        let sealed = std::fs::read(self.folder.join(&relative_path))?;
        self.keys
            .load()
            .iter()
            .find_map(|key| hpke::open(key, relative_path.as_bytes(), &sealed).ok())
            .map(|opened| opened.to_vec())
            .ok_or_else(|| io::Error::other("none of the inbox's keys opens it"))
    }
}
