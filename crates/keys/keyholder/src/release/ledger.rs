//! Stores an approver's ledger in `<data>/<jurisdiction>/issued`, with one hexadecimal entry per
//! line. The file is append-only, and each entry is synced before its shares are sent. If a full or
//! failing disk leaves a partial entry, the next entry overwrites it. Auditors are given a copy of
//! the file.

use std::cmp::Ordering;
use std::fs::OpenOptions;
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use anyhow::Context;
use bailiwick_daemon::{clock, files};
use bailiwick_envelope::Canonical;
use bailiwick_locks::lock;
use bailiwick_release_checks::accounting::{IssuedParts, Ledger};
use bailiwick_release_checks::{MemberKeys, Seat};
use bailiwick_types::{Jurisdiction, RequestId};

use crate::keys::keystore::KeystoreError;
use crate::wrapping::io_error_for;

/// The file's name.
pub(crate) const ISSUED: &str = "issued";

/// A ledger with its file.
pub(crate) struct LedgerFile {
    path: PathBuf,
    written: Mutex<DurableLedger>,
}

/// The part of the ledger that is durable on disk.
struct DurableLedger {
    ledger: Ledger,
    /// The offset at which the last durable entry ends.
    end: u64,
}

impl LedgerFile {
    /// Loads a ledger. An entry that a crash left unfinished at the end is cut off, which is safe
    /// because its shares were never sent.
    ///
    /// # Errors
    /// Fails if the file cannot be read, or if an entry is damaged or missing.
    pub(crate) fn open(
        data: &Path,
        jurisdiction: Jurisdiction,
        origin: &str,
        seat: Seat,
    ) -> anyhow::Result<Self> {
        let folder = data.join(jurisdiction.as_str());
        std::fs::create_dir_all(&folder).with_context(|| folder.display().to_string())?;
        let path = folder.join(ISSUED);
        let text = files::optional(std::fs::read_to_string(&path))
            .with_context(|| path.display().to_string())?
            .unwrap_or_default();
        let complete_entries = whole_entries(&text);
        if complete_entries < text.len() {
            let file = OpenOptions::new().write(true).open(&path)?;
            file.set_len(complete_entries as u64)?;
            file.sync_all()?;
        }

        let mut ledger = Ledger::new(origin, seat);
        let entries =
            parse_ledger(&text[..complete_entries]).with_context(|| path.display().to_string())?;
        for entry in &entries {
            if ledger.owns_entry(entry) {
                ledger
                    .add_entry(entry)
                    .with_context(|| path.display().to_string())?;
            }
        }

        let end = complete_entries as u64;
        Ok(Self {
            path,
            written: Mutex::new(DurableLedger { ledger, end }),
        })
    }

    /// Durably records the release of `parts` shares for a request. Adds no entry for shares that
    /// are only being sent again.
    ///
    /// # Errors
    /// Fails if the disk does. No share may be sent in that case.
    pub(crate) fn record_release(
        &self,
        request: RequestId,
        parts: u32,
        keys: &MemberKeys,
    ) -> Result<(), KeystoreError> {
        self.append(request, parts, keys)
            .map_err(io_error_for(&self.path))
    }

    /// Returns whether the ledger records a release for this request.
    pub(crate) fn has_release(&self, request: RequestId) -> bool {
        let written = lock(&self.written);
        written.ledger.has(request)
    }

    fn append(&self, request: RequestId, parts: u32, keys: &MemberKeys) -> io::Result<()> {
        let mut written = lock(&self.written);
        let next = written
            .ledger
            .next_entry(request, parts, keys, clock::now());
        let Some(entry) = next else { return Ok(()) };
        let existed = self.path.exists();

        let mut file = OpenOptions::new()
            .create(true)
            .append(true)
            .mode(0o600)
            .open(&self.path)?;
        match file.metadata()?.len().cmp(&written.end) {
            Ordering::Less => {
                return Err(io::Error::other(
                    "entries that were saved before are missing: do not delete or restore this file",
                ));
            }
            Ordering::Equal => {}
            Ordering::Greater => {
                file.set_len(written.end)?;
                file.sync_data()?;
            }
        }

        let line = format!("{}\n", hex::encode(entry.to_bytes()));
        file.write_all(line.as_bytes())?;
        file.sync_data()?;
        if !existed {
            files::sync_parent(&self.path)?;
        }

        written.ledger.add_entry(&entry).map_err(io::Error::other)?;
        written.end += line.len() as u64;
        Ok(())
    }
}

/// Returns the length in bytes of the complete entries in a ledger's text. At most one unsynced
/// entry can follow them. It either lacks its end, or contains an unwritten sector, which reads as
/// zeros.
fn whole_entries(text: &str) -> usize {
    let ended = |text: &str| text.rfind('\n').map_or(0, |end| end + 1);
    let complete_entries = ended(text);
    let last = text[..complete_entries].strip_suffix('\n').map_or(0, ended);
    if text[last..complete_entries].contains('\0') {
        last
    } else {
        complete_entries
    }
}

/// Parses the entries in the text of a ledger file.
///
/// # Errors
/// Fails with the number of the first invalid line.
pub fn parse_ledger(text: &str) -> anyhow::Result<Vec<IssuedParts>> {
    let entry = |(number, line): (usize, &str)| {
        let bytes = hex::decode(line).with_context(|| format!("line {}", number + 1))?;
        IssuedParts::from_bytes(&bytes).with_context(|| format!("line {}", number + 1))
    };
    text.lines().enumerate().map(entry).collect()
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::SigningKey;
    use bailiwick_types::{Role, Slot};

    use super::*;

    fn open_ledger(folder: &Path) -> anyhow::Result<LedgerFile> {
        let france: Jurisdiction = "FR".parse().expect("a code");
        let seat = Seat {
            role: Role::Workflow,
            slot: Slot::new(2).expect("a slot"),
        };
        LedgerFile::open(folder, france, "example/FR", seat)
    }

    fn member_keys() -> MemberKeys {
        let name = "workflow-2".parse().expect("a name");
        MemberKeys::new(name, SigningKey::from_bytes(&[7; 32]))
    }

    fn total_parts(file: &LedgerFile) -> u64 {
        file.written.lock().expect("unpoisoned").ledger.total()
    }

    #[test]
    fn an_entry_is_there_after_a_crash_and_a_torn_one_is_not() {
        let folder = tempfile::tempdir().expect("a folder");
        let open = || open_ledger(folder.path());
        let keys = member_keys();
        let file = open().expect("opens");
        for (request, parts) in [(1, 10), (2, 5), (1, 10)] {
            file.record_release(RequestId([request; 32]), parts, &keys)
                .expect("entered");
        }

        assert_eq!(
            total_parts(&open().expect("opens")),
            15,
            "sent again is not counted again"
        );

        let path = folder.path().join("FR").join(ISSUED);
        let text = std::fs::read_to_string(&path).expect("read");
        std::fs::write(&path, &text[..text.len() - 9]).expect("torn");

        let file = open().expect("opens");
        assert_eq!(total_parts(&file), 10);
        file.record_release(RequestId([2; 32]), 5, &keys)
            .expect("entered");
        assert_eq!(total_parts(&open().expect("opens")), 15);

        let second = text.lines().nth(1).expect("two lines");
        std::fs::write(&path, format!("{second}\n")).expect("cut at its begin");
        assert!(open().is_err(), "a missing entry is damage");
    }

    /// A full disk may leave half a line, and a failed sync a whole line. The next entry must
    /// overwrite it, not follow it, so that the approver can still start.
    #[test]
    fn an_entry_takes_the_place_of_one_that_failed() {
        let folder = tempfile::tempdir().expect("a folder");
        let keys = member_keys();
        let path = folder.path().join("FR").join(ISSUED);
        let file = open_ledger(folder.path()).expect("opens");
        let enter = |request| file.record_release(RequestId([request; 32]), 5, &keys);
        enter(1).expect("entered");
        let first = std::fs::read_to_string(&path).expect("read");
        for (request, left) in [(2, &first[..40]), (3, &first[..])] {
            let mut file = OpenOptions::new().append(true).open(&path).expect("opens");
            file.write_all(left.as_bytes()).expect("written");
            enter(request).expect("entered");
            let reopened = open_ledger(folder.path()).expect("opens");
            assert_eq!(total_parts(&reopened), 5 * u64::from(request));
        }
    }

    /// A power cut can leave a last line whose end was written but whose beginning was not.
    #[test]
    fn an_entry_with_a_hole_is_cut_off_at_the_end_alone() {
        let hole = "\0".repeat(8);
        assert_eq!(whole_entries(&format!("ab\ncd\n{hole}ef\n")), 6);
        assert_eq!(whole_entries(&format!("ab\n{hole}")), 3);
        assert_eq!(whole_entries(&format!("{hole}\n")), 0);
        let damaged = format!("ab\n{hole}\ncd\n");
        assert_eq!(whole_entries(&damaged), damaged.len());
    }
}
