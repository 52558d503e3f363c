//! The one store of the desk's cases.
//!
//! ```text
//! inbox-header              the format's version, and the number of cases
//! inbox/<case>/case         the case, as JSON
//! inbox/<case>/<number>     each of its files
//! inbox/<case>/<id>         the attachment of an e-mail that waits to be sent
//! inbox/<case>/unread-<id>  a mark that stands while this message holds another case back
//! inbox/<case>/unwanted     a mark that stands while the case is being added or deleted
//! inbox/parts/DE-<request>  a part whose case has been deleted, or was entered elsewhere
//! <name>.damaged-<hash>     a report of damage, which stays until an operator deletes it
//! ```
//!
//! A case's files are encrypted and authenticated, so a copy of the data folder alone reveals no
//! order. The module `inbox_keys` provides the keys. The header and the lone parts have checksums.

mod checked;
pub(super) mod compat;
mod contents;
mod load;
mod parts;
#[cfg(test)]
pub(super) mod testing;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::io;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use arc_swap::ArcSwap;
use axum::http::StatusCode;
use bailiwick_api::desk::ArrivalNotes;
use bailiwick_daemon::files;
use bailiwick_envelope::sha256;
use bailiwick_intake::superseded;
use bailiwick_service::http::Problem;
use bailiwick_threshold::{DecapsulationKey, hpke};
use bailiwick_types::limits::ORDER_BYTES;
use bailiwick_types::{Digest, Jurisdiction, RequestId, Timestamp};

use super::case::{Case, EnteredOrder};
use crate::case::correspondence::MailRecord;
use contents::Contents;

/// The file in the data folder with the id by which the desk recognises its backup folder.
pub(crate) const OWN_ID: &str = "backup-owner";
const CASE: &str = "case";
/// The mark without which the desk never deletes the files of an arrival that lacks its `case`.
const UNWANTED: &str = "unwanted";
/// The start of a mark's name, which a case's id follows. The mark outlasts damage to the message's `case`.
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
    contents: Mutex<Contents>,
    /// The maximum size of all arrivals, including closed ones that are still kept.
    pub(super) max_bytes: u64,
    /// A mutex that is locked while an arrival is added, so that two arrivals cannot both claim the
    /// inbox's remaining space.
    adding: Mutex<()>,
    /// The number of arrivals that could not be read at startup. Their files are left untouched.
    pub(super) unreadable: usize,
    /// Whether some of those are missing from `contents`, and not only lack an original.
    has_hidden_cases: bool,
    /// The cases in which one of the hidden arrivals was unread.
    with_damaged_message: BTreeSet<Digest>,
    /// The time since which each request has had a line for the yearly sheet.
    pub(super) began_at: Timestamp,
}

/// Returns the error for a call whose change could not be saved.
pub(super) fn not_saved(error: io::Error) -> Problem {
    let reason = format!("the desk cannot save the change, so repeat it later: {error}");
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "arrival", "disk", &reason)
}

impl Inbox {
    pub(super) fn keys(&self) -> Arc<Vec<DecapsulationKey>> {
        self.keys.load_full()
    }

    /// Replaces the keys, when the desk begins to serve other jurisdictions.
    pub(super) fn set_keys(&self, keys: Vec<DecapsulationKey>) {
        self.keys.store(keys.into());
    }

    fn lock(&self) -> MutexGuard<'_, Contents> {
        self.contents.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Writes a case to disk, and then puts it into `contents`.
    fn store(&self, contents: &mut Contents, id: Digest, case: Case) -> io::Result<()> {
        let unread_in = case.unread_in();
        let before = contents.cases().get(&id).map(Case::unread_in);
        self.mark_unread(id, &unread_in)?;
        self.write(id, CASE, &serde_json::to_vec(&case)?)?;
        contents.insert(id, case);
        before
            .iter()
            .flatten()
            .filter(|case| !unread_in.contains(case))
            .try_for_each(|case| self.remove_file(id, &format!("{UNREAD}{case}")))
    }

    fn mark_unread(&self, message: Digest, cases: &[Digest]) -> io::Result<()> {
        cases
            .iter()
            .map(|case| self.folder.join(format!("{message}/{UNREAD}{case}")))
            .filter(|mark| !mark.exists())
            .try_for_each(|mark| files::replace(&mark, &[]))
    }

    /// Returns whether a message that was unread in the case `id` can no longer be read.
    pub(super) fn has_damaged_message(&self, id: Digest) -> bool {
        self.with_damaged_message.contains(&id)
    }

    /// Returns whether a message about the case `id` is unread, including a damaged one.
    pub(super) fn has_unread_message(&self, id: Digest) -> bool {
        let (unread, _) = self.measure(|reply| reply.is_unread_reply(id));
        unread > 0 || self.has_damaged_message(id)
    }

    /// Adds a case whose originals have been written.
    fn store_new(&self, id: Digest, case: Case) -> io::Result<()> {
        // The sender may delete its copy now, so the case's own folder must survive a power cut.
        files::sync_folder(&self.folder)?;
        let mut contents = self.lock();
        self.store(&mut contents, id, case)?;
        self.note_growth(&contents);
        self.remove_file(id, UNWANTED)
    }

    /// Stores files as a new arrival. If the same files are sent again, in any order, this reopens
    /// the existing arrival. Until its order is entered, the earlier of the two dates counts.
    /// Returns `None` if the inbox has no room.
    pub(super) fn add(
        &self,
        title: String,
        received_at: Timestamp,
        contents: &[Vec<u8>],
    ) -> io::Result<Option<Digest>> {
        let _adding = self.adding.lock().unwrap_or_else(PoisonError::into_inner);
        let files: Vec<Digest> = contents.iter().map(|file| sha256(file)).collect();
        if let Some((id, _)) = self.select(|known| known.has_files(&files)).pop() {
            // The files of a correction lead to the case that they have corrected.
            if let Some((case, _)) = self.select(|case| case.mail.versions.rests_on(id)).pop() {
                return Ok(Some(case));
            }
            self.update(id, |arrival| {
                arrival.leave_case();
                arrival.closed_at = None;
                arrival.mail.is_aside = false;
                if arrival.entries.is_empty() {
                    arrival.received_at = arrival.received_at.min(received_at);
                }
            })?;
            return Ok(Some(id));
        }
        let id = Digest(bailiwick_random::bytes());
        let has_room = self.insert(id, title, received_at, contents, MailRecord::default())?;
        Ok(has_room.then_some(id))
    }

    /// Stores an e-mail as the arrival `id`, unless a clerk has uploaded the same files. Returns false
    /// if the inbox has no room.
    pub(super) fn add_mail(
        &self,
        id: Digest,
        title: String,
        received_at: Timestamp,
        contents: &[Vec<u8>],
        mail: MailRecord,
    ) -> io::Result<bool> {
        let _adding = self.adding.lock().unwrap_or_else(PoisonError::into_inner);
        let files: Vec<Digest> = contents.iter().map(|file| sha256(file)).collect();
        let (known, _) = self.measure(|known| known.has_files(&files));
        Ok(known > 0 || self.insert(id, title, received_at, contents, mail)?)
    }

    /// Stores the arrival `id`, although another one has the same files. Returns false if the inbox has no room.
    pub(super) fn add_copy(
        &self,
        id: Digest,
        title: String,
        received_at: Timestamp,
        contents: &[Vec<u8>],
        mail: MailRecord,
    ) -> io::Result<bool> {
        let _adding = self.adding.lock().unwrap_or_else(PoisonError::into_inner);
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
        // An e-mail that calls itself urgent counts as an emergency until a clerk has saved its form.
        let mut notes = ArrivalNotes::default();
        notes.emergency = mail.is_emergency();
        let arrival = Case {
            title,
            received_at,
            files: contents.iter().map(|file| sha256(file)).collect(),
            notes,
            mail,
            bytes: needed as u64,
            ..Case::default()
        };
        self.store_new(id, arrival)?;
        Ok(true)
    }

    /// Adds an arrival from a backup, or only its unreadable originals if the inbox has the arrival.
    /// Returns whether it was added. `original` fetches a file by its SHA-256.
    pub(super) fn add_missing(
        &self,
        id: Digest,
        arrival: &Case,
        original: impl Fn(&Digest) -> Option<Vec<u8>>,
    ) -> io::Result<bool> {
        files::create_private_folder(&self.folder.join(id.to_string()))?;
        for (number, file) in arrival.files.iter().enumerate() {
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
        // The desk may have learnt of the same requests from the vaults in the meantime.
        let mut case = arrival.clone();
        for (request, part) in std::mem::take(&mut case.parts) {
            self.merge_part(request, &part)?;
        }
        // The message may have been linked to a case after the backup was written.
        for marked in load::marked_cases(&self.folder.join(id.to_string())) {
            case.keep_unread_in(marked);
        }
        self.store_new(id, case)?;
        self.gather(arrival.request_keys())?;
        Ok(true)
    }

    /// Returns the number of the arrivals that match a condition, and the room that they take.
    pub(super) fn measure(&self, is_wanted: impl Fn(&Case) -> bool) -> (usize, u64) {
        self.lock()
            .cases()
            .values()
            .filter(|arrival| is_wanted(arrival))
            .fold((0, 0), |(count, bytes), arrival| {
                (count + 1, bytes + arrival.bytes + CASE_BYTES)
            })
    }

    pub(super) fn has(&self, id: Digest) -> bool {
        self.lock().cases().contains_key(&id)
    }

    pub(super) fn get(&self, id: Digest) -> Option<Case> {
        self.lock().cases().get(&id).cloned()
    }

    pub(super) fn select(&self, is_wanted: impl Fn(&Case) -> bool) -> Vec<(Digest, Case)> {
        self.lock()
            .cases()
            .iter()
            .filter(|(_, arrival)| is_wanted(arrival))
            .map(|(id, arrival)| (*id, arrival.clone()))
            .collect()
    }

    /// Collects a value from each arrival that has one, without copying the arrivals.
    pub(super) fn collect<T>(&self, value: impl Fn(Digest, &Case) -> Option<T>) -> Vec<T> {
        self.lock()
            .cases()
            .iter()
            .filter_map(|(id, arrival)| value(*id, arrival))
            .collect()
    }

    /// Returns the arrival from which a request was entered, with its id and the request's order.
    pub(super) fn of_request(
        &self,
        jurisdiction: Jurisdiction,
        request: RequestId,
    ) -> Option<(Digest, Case, EnteredOrder)> {
        let contents = self.lock();
        let id = contents.entered_from(request).next()?;
        let case = contents.cases().get(&id)?;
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

    /// Changes an arrival, and writes the change to disk before applying it in memory.
    pub(super) fn update(&self, id: Digest, change: impl FnOnce(&mut Case)) -> io::Result<()> {
        let mut contents = self.lock();
        let known = contents.cases().get(&id).ok_or(io::ErrorKind::NotFound)?;
        let mut changed = known.clone();
        change(&mut changed);
        // A clerk who compared an e-mail with an untyped order could not recognise it.
        if !known.has_typed_reference() && changed.has_typed_reference() {
            let compared: Vec<(Digest, Case)> = contents
                .cases()
                .iter()
                .filter(|(_, mail)| mail.is_compared_with(id) && !mail.is_in(id))
                .map(|(other, mail)| (*other, mail.clone()))
                .collect();
            for (other, mut mail) in compared {
                mail.forget_comparison_with(id);
                self.store(&mut contents, other, mail)?;
            }
        }
        self.store(&mut contents, id, changed)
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
            .and_then(|arrival| arrival.files.iter().position(|file| file == digest))
            .ok_or(io::ErrorKind::NotFound)?;
        self.read(id, &number.to_string())
    }

    /// Deletes the arrivals that have been closed for the time `kept`. A reply is kept as long as its
    /// case, a case until its replies have been read, and an e-mail while it holds an open case back.
    /// A note is kept for the same time after it has been closed.
    pub(super) fn forget_closed(&self, kept: Duration, now: Timestamp) -> io::Result<()> {
        let open = self.open_orders();
        for (id, arrival) in self.select(|arrival| arrival.has_expired(kept, now)) {
            if arrival.has_note_within(kept, now)
                || open.iter().any(|order| arrival.is_later_mail(order))
            {
                continue;
            }
            let mut cases = arrival.cases().filter_map(|case| self.get(case));
            let is_awaited = self.has_unread_message(id) && !arrival.mail.is_aside;
            if !is_awaited && cases.all(|case| case.mail.is_aside && case.has_expired(kept, now)) {
                self.remove(id)?;
            }
        }
        self.forget_old_parts(now)
    }

    /// Deletes a case, except for its parts.
    pub(super) fn remove(&self, id: Digest) -> io::Result<()> {
        let mut contents = self.lock();
        self.detach_parts(&mut contents, id)?;
        self.write_header(contents.count().saturating_sub(1))?;
        // After these two steps, the next start deletes the rest.
        self.mark_unwanted(id)?;
        self.remove_file(id, CASE)?;
        contents.remove(id);
        drop(contents);
        let folder = self.folder.join(id.to_string());
        for entry in std::fs::read_dir(&folder)? {
            let entry = entry?;
            if entry.file_name() != UNWANTED {
                std::fs::remove_file(entry.path())?;
            }
        }
        std::fs::remove_dir_all(folder)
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
        let place = format!("{id}/{name}");
        let sealed = hpke::seal(
            &mut bailiwick_random::rng(),
            &key.encapsulation_key(),
            place.as_bytes(),
            plaintext,
        )
        .map_err(io::Error::other)?;
        files::replace(&self.folder.join(place), &sealed)
    }

    pub(super) fn read(&self, id: Digest, name: &str) -> io::Result<Vec<u8>> {
        let place = format!("{id}/{name}");
        let sealed = std::fs::read(self.folder.join(&place))?;
        self.keys
            .load()
            .iter()
            .find_map(|key| hpke::open(key, place.as_bytes(), &sealed).ok())
            .map(|opened| opened.to_vec())
            .ok_or_else(|| io::Error::other("none of the inbox's keys opens it"))
    }
}
