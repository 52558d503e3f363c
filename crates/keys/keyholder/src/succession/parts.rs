//! Stores the parts of old sessions that other members have re-supplied to this approver. Each part
//! is encrypted to this approver's key for the period, so it becomes unreadable when that key is
//! destroyed. The file is then removed too.
//!
//! ```text
//! <data>/<jurisdiction>/parts/<kid>-<partition>   entry ...
//! entry = length u32 | E(session number, sid, [part]) | first 8 bytes of its SHA-256
//! ```
//! Entries are appended and synced one page at a time. After an interruption, a torn end is cut off
//! and collecting resumes after the last session number. An entry without a part means that no
//! member could supply it. Because that rests on the leader's word, each new process asks once more
//! for that session and all later ones.

use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::io::{self, BufReader, Read, Seek, SeekFrom, Write};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard};

use bailiwick_daemon::files;
use bailiwick_envelope::header::SealedPart;
use bailiwick_envelope::{Canonical, canonical_fields, sha256};
use bailiwick_types::{KeyId, SessionId};

/// The size in bytes of an entry's checksum.
const CHECK: usize = 8;
/// The maximum size of an entry in bytes. A part has at most 20 keys of 41 bytes, and an
/// encapsulated key of 1,120 bytes.
const ENTRY_BYTES: u64 = 4096;

/// The stored result of re-supplying one session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SuppliedPart {
    /// The session's number in its shard.
    pub number: u32,
    /// The session's id.
    pub sid: SessionId,
    /// This approver's part, or `None` if no member could supply it.
    pub part: Option<SealedPart>,
}

canonical_fields!(SuppliedPart as "supplied": number, sid, part);

/// Gives access to the files of re-supplied parts. It keeps an index of each, so that a file of
/// 100,000 sessions is scanned only once.
#[derive(Debug, Default)]
pub struct PartsFolder {
    indexes: Mutex<BTreeMap<PathBuf, Index>>,
}

/// The positions of the entries in one file of parts.
#[derive(Debug, Default)]
struct Index {
    /// The last session's number, or 0 if the file is empty.
    last: u32,
    /// The offset at which the last complete entry ends.
    end: u64,
    /// The offset of the first entry that has no part.
    lost: Option<u64>,
    /// Whether this process has already cut the file off at the first session that no member could
    /// re-supply, in order to ask for those sessions again. Looking up parts for a release does not
    /// do that.
    is_asked_again: bool,
    places: BTreeMap<SessionId, (u64, usize)>,
}

/// A file of parts that is open for appending.
#[derive(Debug)]
pub struct PartsFile {
    file: File,
    last: u32,
}

impl PartsFolder {
    fn lock_indexes(&self) -> MutexGuard<'_, BTreeMap<PathBuf, Index>> {
        self.indexes
            .lock()
            .expect("nothing panics while it holds the indexes")
    }

    /// Opens a file of parts for appending, creating it if necessary, and cuts off any incomplete
    /// entry at its end.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn open(&self, path: &Path) -> io::Result<PartsFile> {
        if let Some(folder) = path.parent() {
            files::create_private_folder(folder)?;
        }

        let file = OpenOptions::new()
            .read(true)
            .append(true)
            .create(true)
            .open(path)?;

        let mut indexes = self.lock_indexes();
        let index = indexes.entry(path.to_owned()).or_default();
        index.index_new_entries(&file)?;
        if let Some(lost) = index.lost.filter(|_| !index.is_asked_again) {
            file.set_len(lost)?;
            file.sync_all()?;
            index.index_new_entries(&file)?;
        }

        index.is_asked_again = true;
        if index.end < file.metadata()?.len() {
            file.set_len(index.end)?;
            file.sync_all()?;
        }

        let last = index.last;
        Ok(PartsFile { file, last })
    }

    /// Returns whether a file can be read, and has a part of every session up to the number `last`.
    pub(crate) fn reaches(&self, path: &Path, last: u32) -> bool {
        let mut index = Index::default();
        let indexed = File::open(path).and_then(|file| index.index_new_entries(&file));
        if index.last < last {
            // The next collection then finds where the damage begins, and asks for the rest again.
            self.lock_indexes().remove(path);
        }
        indexed.is_ok() && index.lost.is_none() && index.last >= last
    }

    /// Looks up the stored parts of these sessions. A session that is absent from the result has
    /// not been asked for yet.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn find(
        &self,
        path: &Path,
        sessions: &[SessionId],
    ) -> io::Result<BTreeMap<SessionId, Option<SealedPart>>> {
        let mut indexes = self.lock_indexes();
        let Some(file) = files::optional(File::open(path))? else {
            indexes.remove(path);
            return Ok(BTreeMap::new());
        };

        let index = indexes.entry(path.to_owned()).or_default();
        index.index_new_entries(&file)?;
        let mut parts = BTreeMap::new();
        for sid in sessions {
            let Some((offset, length)) = index.places.get(sid) else {
                continue;
            };

            let mut bytes = vec![0; *length];
            file.read_exact_at(&mut bytes, *offset)?;
            let (entry, _) = read_next_entry(&mut bytes.as_slice())?
                .ok_or_else(|| io::Error::from(io::ErrorKind::InvalidData))?;
            parts.insert(*sid, entry.part);
        }

        Ok(parts)
    }
}

impl Index {
    /// Indexes the entries that were appended since the last call.
    fn index_new_entries(&mut self, file: &File) -> io::Result<()> {
        let length = file.metadata()?.len();
        if length < self.end {
            // The file has shrunk, so it was truncated or replaced. Index it from the start.
            *self = Self::default();
        }
        if length == self.end {
            return Ok(());
        }

        let mut reader = BufReader::new(file);
        reader.seek(SeekFrom::Start(self.end))?;
        while let Some((entry, length)) = read_next_entry(&mut reader)? {
            if entry.part.is_none() {
                self.lost.get_or_insert(self.end);
            }
            self.places.insert(entry.sid, (self.end, length));
            self.last = entry.number;
            self.end += length as u64;
        }

        Ok(())
    }
}

impl PartsFile {
    /// Returns the number of the last session in the file, or 0 if the file is empty.
    pub fn last(&self) -> u32 {
        self.last
    }

    /// Appends sessions, which must be in ascending order. They are durable when this returns.
    /// After an error, the file must be opened again.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn append(&mut self, parts: &[SuppliedPart]) -> io::Result<()> {
        let Some(last) = parts.last() else {
            return Ok(());
        };
        let mut bytes = Vec::new();
        for part in parts {
            let entry = part.to_bytes();
            let length = u32::try_from(entry.len()).map_err(io::Error::other)?;
            bytes.extend_from_slice(&length.to_be_bytes());
            bytes.extend_from_slice(&entry);
            bytes.extend_from_slice(&sha256(&entry).0[..CHECK]);
        }
        self.file.write_all(&bytes)?;
        self.file.sync_data()?;
        self.last = last.number;
        Ok(())
    }
}

/// Removes a key period's files of re-supplied parts from a jurisdiction's folder. They are useless
/// once the period's key is destroyed.
///
/// # Errors
/// Returns any I/O error.
pub(crate) fn forget_parts(jurisdiction: &Path, kid: KeyId) -> io::Result<()> {
    let folder = jurisdiction.join("parts");
    let Some(entries) = files::optional(std::fs::read_dir(&folder))? else {
        return Ok(());
    };
    let prefix = format!("{kid}-");
    for entry in entries {
        let entry = entry?;
        if entry.file_name().to_string_lossy().starts_with(&prefix) {
            std::fs::remove_file(entry.path())?;
        }
    }
    files::sync_folder(&folder)
}

/// Reads the next entry, and returns it with its size in bytes. Returns `None` if it is incomplete
/// or invalid.
fn read_next_entry(reader: &mut impl Read) -> io::Result<Option<(SuppliedPart, usize)>> {
    let mut bytes = Vec::new();
    reader.by_ref().take(4).read_to_end(&mut bytes)?;
    let Ok(length) = <[u8; 4]>::try_from(bytes.as_slice()) else {
        return Ok(None);
    };

    let length = u64::from(u32::from_be_bytes(length));
    if length > ENTRY_BYTES {
        return Ok(None);
    }

    bytes.clear();
    let wanted = length + CHECK as u64;
    reader.by_ref().take(wanted).read_to_end(&mut bytes)?;
    if (bytes.len() as u64) < wanted {
        return Ok(None);
    }

    let (entry, check) = bytes.split_at(bytes.len() - CHECK);
    if sha256(entry).0[..CHECK] != *check {
        return Ok(None);
    }

    Ok(SuppliedPart::from_bytes(entry)
        .ok()
        .map(|part| (part, 4 + bytes.len())))
}

#[cfg(test)]
pub(crate) mod tests {
    use bailiwick_types::{Role, Slot};

    use super::*;

    /// Returns a session's re-supplied part of a realistic length.
    pub(crate) fn sample_supplied_part(number: u32) -> SuppliedPart {
        let sealed = SealedPart {
            role: Role::Workflow,
            slot: Slot::new(1).expect("a slot"),
            sealed: vec![number as u8; 1200],
        };
        SuppliedPart {
            number,
            sid: SessionId([number as u8; 32]),
            part: Some(sealed),
        }
    }

    /// The number of the session whose part no member could supply.
    const LOST: u32 = 9;

    fn part(number: u32) -> SuppliedPart {
        let SuppliedPart { number, sid, part } = sample_supplied_part(number);
        let part = part.filter(|_| number != LOST);
        SuppliedPart { number, sid, part }
    }

    /// Opens a file of parts as a newly started process would, without a cached index.
    fn open(path: &Path) -> PartsFile {
        PartsFolder::default().open(path).expect("a file")
    }

    /// A power cut during the second page leaves the first page intact, and appending resumes after
    /// the last complete session.
    #[test]
    fn a_torn_end_is_cut_off() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("parts/kid-0");
        let mut file = open(&path);
        assert_eq!(file.last(), 0);

        file.append(&[part(1), part(2)]).expect("the first page");
        let first_page = std::fs::metadata(&path).expect("a file").len();
        file.append(&[part(5)]).expect("the second page");

        let original = std::fs::read(&path).expect("a file");
        for length in (first_page..original.len() as u64).step_by(97) {
            std::fs::write(&path, &original[..length as usize]).expect("a cut");
            let mut torn = open(&path);
            assert_eq!(torn.last(), 2, "{length}");
            torn.append(&[part(5)]).expect("once more");
            assert_eq!(std::fs::read(&path).expect("a file"), original);
        }

        // Zeros that the file system left at the end are not an entry either.
        let zeros = [&original[..], &[0; 64]].concat();
        std::fs::write(&path, zeros).expect("a cut");
        assert_eq!(open(&path).last(), 5);
    }

    /// A session without a part is asked for again after a restart, because only the leader claimed
    /// that no member could supply it.
    #[test]
    fn missing_parts_are_requested_again_after_a_restart() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("parts/kid-0");
        let files = PartsFolder::default();
        let mut file = files.open(&path).expect("a file");
        file.append(&[part(1), part(LOST), part(10)])
            .expect("a page");
        assert_eq!(files.open(&path).expect("a file").last(), 10);
        let next = PartsFolder::default();
        let parts = next.find(&path, &[part(LOST).sid]).expect("a file");
        assert_eq!(parts.len(), 1, "a release looks first");
        assert_eq!(next.open(&path).expect("a file").last(), 1);
    }

    /// A reader finds the entries appended since its last lookup, and finds nothing once the file
    /// is deleted.
    #[test]
    fn parts_are_found_while_the_file_grows() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("parts/kid-0");
        let files = PartsFolder::default();
        let sessions = [1, 2, 5].map(|number| SessionId([number; 32]));
        assert!(files.find(&path, &sessions).expect("no file").is_empty());
        let mut file = files.open(&path).expect("a file");
        for page in [&[part(1), part(2)][..], &[part(5)]] {
            file.append(page).expect("a page");
            let parts = files.find(&path, &sessions).expect("a file");
            for part in page {
                assert_eq!(parts.get(&part.sid), Some(&part.part));
            }
        }
        std::fs::remove_file(&path).expect("it is there");
        assert!(files.find(&path, &sessions).expect("no file").is_empty());
    }
}
