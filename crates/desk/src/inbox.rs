//! Stores the desk's inbox on disk. Each arrival has its files, the clerk's notes, and the orders
//! that were entered from it.
//!
//! ```text
//! inbox/<arrival>/case      the arrival, as JSON
//! inbox/<arrival>/<number>  each of its files
//! inbox/<arrival>/<id>      the attachment of an e-mail that waits to be sent
//! inbox/<arrival>/unwanted  a mark that stands while the arrival is being added or deleted
//! ```
//!
//! Everything is encrypted, so a copy of the data folder alone reveals no order. The module
//! `inbox_keys` provides the keys.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use arc_swap::ArcSwap;
use bailiwick_api::desk::ArrivalNotes;
use bailiwick_envelope::sha256;
use bailiwick_service::files;
use bailiwick_threshold::{DecapsulationKey, hpke};
use bailiwick_types::limits::ORDER_BYTES;
use bailiwick_types::{Digest, Jurisdiction, RequestId, Timestamp};

use super::case::{Case, EnteredOrder};
use super::mail::MailRecord;

const CASE: &str = "case";
/// The mark without which the desk never deletes the files of an arrival that lacks its `case`.
const UNWANTED: &str = "unwanted";
/// The room that an arrival takes in addition to its files, for the clerk's notes and the orders.
const CASE_BYTES: u64 = 2 * ORDER_BYTES as u64;

/// All of the desk's arrivals. Their files stay on disk, and are read on demand.
pub(super) struct Inbox {
    folder: PathBuf,
    /// The inbox's keys. The first encrypts new data. The others decrypt data that was written
    /// before the desk's keys changed.
    keys: ArcSwap<Vec<DecapsulationKey>>,
    arrivals: Mutex<BTreeMap<Digest, Case>>,
    /// The maximum size of all arrivals, including closed ones that are still kept.
    pub(super) max_bytes: u64,
    /// A mutex that is locked while an arrival is added, so that two arrivals cannot both claim the
    /// inbox's remaining space.
    adding: Mutex<()>,
    /// The number of arrivals that could not be read at startup. Their files are left untouched.
    pub(super) unreadable: usize,
}

/// Returns whether an arrival's folder is marked for deletion, or has no original to lose.
fn is_unwanted(folder: &Path) -> bool {
    folder.join(UNWANTED).exists()
        || std::fs::read_dir(folder).is_ok_and(|mut files| files.next().is_none())
}

impl Inbox {
    /// Reads the inbox of a data folder. It will accept new arrivals up to a total of `max_bytes`.
    pub(super) fn open(
        data: &Path,
        keys: Vec<DecapsulationKey>,
        max_bytes: u64,
    ) -> io::Result<Self> {
        let mut inbox = Self {
            folder: data.join("inbox"),
            keys: ArcSwap::from_pointee(keys),
            arrivals: Mutex::default(),
            max_bytes,
            adding: Mutex::default(),
            unreadable: 0,
        };
        let entries = match std::fs::read_dir(&inbox.folder) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(inbox),
            entries => entries?,
        };
        for entry in entries {
            let entry = entry?;
            let Some(id) = entry
                .file_name()
                .to_str()
                .and_then(|name| name.parse().ok())
            else {
                continue;
            };
            match inbox
                .read(id, CASE)
                .and_then(|json| Ok(serde_json::from_slice::<Case>(&json)?))
            {
                Ok(mut arrival) => {
                    inbox.remove_file(id, UNWANTED)?;
                    arrival.bytes = inbox.size(id, arrival.files.len());
                    // The files are never encrypted again, so they can have an older key.
                    if !arrival.files.is_empty() && inbox.read(id, "0").is_err() {
                        inbox.unreadable += 1;
                    }
                    inbox.lock().insert(id, arrival);
                }
                // The desk stopped while it was adding or deleting this arrival.
                Err(error)
                    if error.kind() == io::ErrorKind::NotFound && is_unwanted(&entry.path()) =>
                {
                    std::fs::remove_dir_all(entry.path())?;
                }
                Err(_) => inbox.unreadable += 1,
            }
        }
        Ok(inbox)
    }

    pub(super) fn keys(&self) -> Arc<Vec<DecapsulationKey>> {
        self.keys.load_full()
    }

    /// Replaces the keys, when the desk begins to serve other jurisdictions.
    pub(super) fn set_keys(&self, keys: Vec<DecapsulationKey>) {
        self.keys.store(keys.into());
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<Digest, Case>> {
        self.arrivals.lock().unwrap_or_else(PoisonError::into_inner)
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
            self.update(id, |arrival| {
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
        files::create_private_folder(&self.folder)?;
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
        self.write(id, CASE, &serde_json::to_vec(&arrival)?)?;
        self.remove_file(id, UNWANTED)?;
        // The sender may delete its copy now, so the arrival's own folder must survive a power cut.
        files::sync_folder(&self.folder)?;
        self.lock().insert(id, arrival);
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
        self.write(id, CASE, &serde_json::to_vec(arrival)?)?;
        files::sync_folder(&self.folder)?;
        self.lock().insert(id, arrival.clone());
        Ok(true)
    }

    /// Returns the number of the arrivals that match a condition, and the room that they take.
    pub(super) fn measure(&self, is_wanted: impl Fn(&Case) -> bool) -> (usize, u64) {
        self.lock()
            .values()
            .filter(|arrival| is_wanted(arrival))
            .fold((0, 0), |(count, bytes), arrival| {
                (count + 1, bytes + arrival.bytes + CASE_BYTES)
            })
    }

    /// Returns the size on disk of an arrival that has `files` files.
    fn size(&self, id: Digest, files: usize) -> u64 {
        (0..files)
            .filter_map(|number| self.folder.join(format!("{id}/{number}")).metadata().ok())
            .map(|file| file.len())
            .sum()
    }

    pub(super) fn get(&self, id: Digest) -> Option<Case> {
        self.lock().get(&id).cloned()
    }

    pub(super) fn select(&self, is_wanted: impl Fn(&Case) -> bool) -> Vec<(Digest, Case)> {
        self.lock()
            .iter()
            .filter(|(_, arrival)| is_wanted(arrival))
            .map(|(id, arrival)| (*id, arrival.clone()))
            .collect()
    }

    /// Collects a value from each arrival that has one, without copying the arrivals.
    pub(super) fn collect<T>(&self, value: impl Fn(Digest, &Case) -> Option<T>) -> Vec<T> {
        self.lock()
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
        let is_it =
            |entry: &&EnteredOrder| entry.jurisdiction == jurisdiction && entry.request == request;
        self.lock().iter().find_map(|(id, arrival)| {
            let entry = arrival.entries.iter().find(is_it)?;
            Some((*id, arrival.clone(), entry.clone()))
        })
    }

    /// Changes an arrival, and writes the change to disk before applying it in memory.
    pub(super) fn update(&self, id: Digest, change: impl FnOnce(&mut Case)) -> io::Result<()> {
        let mut arrivals = self.lock();
        let known = arrivals.get_mut(&id).ok_or(io::ErrorKind::NotFound)?;
        let mut changed = known.clone();
        change(&mut changed);
        self.write(id, CASE, &serde_json::to_vec(&changed)?)?;
        *known = changed;
        Ok(())
    }

    /// Reads the arrival's file that has this SHA-256.
    pub(super) fn file(&self, id: Digest, digest: &Digest) -> io::Result<Vec<u8>> {
        let number = self
            .get(id)
            .and_then(|arrival| arrival.files.iter().position(|file| file == digest))
            .ok_or(io::ErrorKind::NotFound)?;
        self.read(id, &number.to_string())
    }

    /// Deletes the arrivals that have been closed for the time `kept`. A reply is kept as long as its case.
    pub(super) fn forget_closed(&self, kept: Duration, now: Timestamp) -> io::Result<()> {
        for (id, arrival) in self.select(|arrival| arrival.has_expired(kept, now)) {
            let case = arrival.mail.reply_to.filter(|_| arrival.mail.is_aside);
            if !case.is_some_and(|case| self.lock().contains_key(&case)) {
                self.remove(id)?;
            }
        }
        Ok(())
    }

    pub(super) fn remove(&self, id: Digest) -> io::Result<()> {
        // After these two steps, the next start deletes the rest.
        self.mark_unwanted(id)?;
        self.remove_file(id, CASE)?;
        self.lock().remove(&id);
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

#[cfg(test)]
mod tests {
    use super::*;

    const KEPT_AFTER_CLOSING: Duration = Duration::from_secs(30 * 24 * 3600);
    const MONDAY: Timestamp = Timestamp(1_800_000_000_000_000);

    fn open(data: &Path, seeds: &[u8]) -> Inbox {
        let keys = seeds
            .iter()
            .map(|seed| DecapsulationKey::from_bytes(&[*seed; 32]));
        Inbox::open(data, keys.collect(), 3 * CASE_BYTES).expect("an inbox")
    }

    fn add(inbox: &Inbox, file: &[u8]) -> Option<Digest> {
        inbox
            .add(String::new(), MONDAY, &[file.to_vec()])
            .expect("a disk")
    }

    #[test]
    fn closed_arrivals_take_room_until_they_are_deleted() -> io::Result<()> {
        let data = tempfile::tempdir()?;
        let scan = vec![7; CASE_BYTES as usize];
        let inbox = open(data.path(), &[1]);
        let id = add(&inbox, &scan).expect("room");
        inbox.update(id, |arrival| arrival.closed_at = Some(MONDAY))?;
        assert_eq!(add(&inbox, b"another"), None);

        let inbox = open(data.path(), &[1]);
        assert_eq!(add(&inbox, b"another"), None, "after a restart");
        assert_eq!(add(&inbox, &scan), Some(id), "known files need no room");
        inbox.update(id, |arrival| arrival.closed_at = Some(MONDAY))?;
        inbox.forget_closed(KEPT_AFTER_CLOSING, MONDAY.plus(KEPT_AFTER_CLOSING))?;
        assert!(add(&inbox, b"another").is_some());
        Ok(())
    }

    #[test]
    fn an_arrival_survives_a_restart_and_is_unreadable_without_the_key() -> io::Result<()> {
        let data = tempfile::tempdir()?;
        let files = [b"account-4711".to_vec(), b"a map".to_vec()];
        let id = open(data.path(), &[1])
            .add("account-4711".to_owned(), MONDAY, &files)?
            .expect("room");
        for entry in std::fs::read_dir(data.path().join(format!("inbox/{id}")))? {
            let stored = std::fs::read(entry?.path())?;
            assert!(!String::from_utf8_lossy(&stored).contains("account-4711"));
        }
        let stranger = open(data.path(), &[2]);
        assert!(stranger.get(id).is_none() && stranger.unreadable == 1);

        let inbox = open(data.path(), &[2, 1]);
        assert_eq!(inbox.file(id, &sha256(&files[1]))?, files[1]);
        let swapped = [files[1].clone(), files[0].clone()];
        assert_eq!(
            inbox.add(String::new(), MONDAY.plus(KEPT_AFTER_CLOSING), &swapped)?,
            Some(id)
        );
        assert_eq!(
            inbox.get(id).map(|arrival| arrival.received_at),
            Some(MONDAY)
        );
        Ok(())
    }

    #[test]
    fn originals_stay_when_their_case_file_is_lost() -> io::Result<()> {
        let data = tempfile::tempdir()?;
        let inbox = open(data.path(), &[1]);
        let [lost, half_deleted] = [b"one", b"two"].map(|file| add(&inbox, file).expect("room"));
        inbox.mark_unwanted(half_deleted)?;
        for id in [lost, half_deleted] {
            inbox.remove_file(id, CASE)?;
        }
        let inbox = open(data.path(), &[1]);
        assert_eq!(
            (inbox.read(lost, "0")?, inbox.unreadable),
            (b"one".to_vec(), 1)
        );
        assert!(inbox.read(half_deleted, "0").is_err());
        Ok(())
    }

    #[test]
    fn an_earlier_time_of_arrival_corrects_a_waiting_arrival() -> io::Result<()> {
        let data = tempfile::tempdir()?;
        let inbox = open(data.path(), &[1]);
        let id = add(&inbox, b"one").expect("room");
        let earlier = Timestamp(MONDAY.0 - 1);
        inbox.add(String::new(), earlier, &[b"one".to_vec()])?;
        assert_eq!(inbox.get(id).expect("an arrival").received_at, earlier);
        Ok(())
    }

    #[test]
    fn only_an_arrival_that_was_closed_a_month_ago_is_deleted() -> io::Result<()> {
        let data = tempfile::tempdir()?;
        let inbox = open(data.path(), &[1]);
        let waiting = add(&inbox, b"one").expect("room");
        let closed = add(&inbox, b"two").expect("room");
        inbox.update(closed, |arrival| arrival.closed_at = Some(MONDAY))?;
        inbox.forget_closed(KEPT_AFTER_CLOSING, MONDAY.plus(KEPT_AFTER_CLOSING / 2))?;
        assert!(inbox.get(closed).is_some());
        inbox.forget_closed(KEPT_AFTER_CLOSING, MONDAY.plus(KEPT_AFTER_CLOSING))?;
        let inbox = open(data.path(), &[1]);
        assert!(inbox.get(closed).is_none() && inbox.get(waiting).is_some());
        Ok(())
    }
}
