//! The file of a member's ledger: `<data>/<jurisdiction>/issued`, an entry a line in hexadecimal, only ever
//! appended to, and synced before the parts of the entry leave. What a disk that is full, or fails, has taken of an
//! entry makes way for the next one. An auditor is handed a copy of the file.

use std::cmp::Ordering;
use std::fs::OpenOptions;
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use anyhow::Context;
use bailiwick_disclosure::accounting::{IssuedParts, Ledger};
use bailiwick_disclosure::{MemberKeys, Seat};
use bailiwick_envelope::Canonical;
use bailiwick_service::{clock, files};
use bailiwick_types::{Jurisdiction, RequestId};

use crate::keys::keystore::KeystoreError;
use crate::wrapping::io_at;

/// The file's name.
pub(crate) const ISSUED: &str = "issued";

/// A ledger with its file.
pub(crate) struct LedgerFile {
    path: PathBuf,
    written: Mutex<Written>,
}

/// What is durable of it.
struct Written {
    ledger: Ledger,
    /// Where the last durable entry ends.
    end: u64,
}

impl LedgerFile {
    /// Reads a ledger back. What a crash has left unfinished at its end is cut off: its parts never left.
    ///
    /// # Errors
    /// When the file cannot be read, or an entry is damaged or missing.
    pub(crate) fn open(
        data: &Path,
        of: Jurisdiction,
        origin: &str,
        seat: Seat,
    ) -> anyhow::Result<Self> {
        let folder = data.join(of.as_str());
        std::fs::create_dir_all(&folder).with_context(|| folder.display().to_string())?;
        let path = folder.join(ISSUED);
        let text = files::optional(std::fs::read_to_string(&path))
            .with_context(|| path.display().to_string())?
            .unwrap_or_default();
        let whole = whole_entries(&text);
        if whole < text.len() {
            let file = OpenOptions::new().write(true).open(&path)?;
            file.set_len(whole as u64)?;
            file.sync_all()?;
        }
        let mut ledger = Ledger::new(origin, seat);
        let entries = parse_ledger(&text[..whole]).with_context(|| path.display().to_string())?;
        for entry in &entries {
            if ledger.is_of(entry) {
                ledger
                    .take(entry)
                    .with_context(|| path.display().to_string())?;
            }
        }
        let end = whole as u64;
        Ok(Self {
            path,
            written: Mutex::new(Written { ledger, end }),
        })
    }

    /// Enters the parts of a request, durably; nothing for parts that are sent again.
    ///
    /// # Errors
    /// The disk's; no part may leave then.
    pub(crate) fn enter(
        &self,
        request: RequestId,
        parts: u32,
        keys: &MemberKeys,
    ) -> Result<(), KeystoreError> {
        self.append(request, parts, keys).map_err(io_at(&self.path))
    }

    /// Whether parts of a request have left this member.
    pub(crate) fn has(&self, request: RequestId) -> bool {
        let written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        written.ledger.has(request)
    }

    fn append(&self, request: RequestId, parts: u32, keys: &MemberKeys) -> io::Result<()> {
        let mut written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        let next = written.ledger.next(request, parts, keys, clock::now());
        let Some(entry) = next else { return Ok(()) };
        let known = self.path.exists();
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
        if !known {
            files::sync_parent(&self.path)?;
        }
        written.ledger.take(&entry).map_err(io::Error::other)?;
        written.end += line.len() as u64;
        Ok(())
    }
}

/// How many bytes of a ledger's text are whole entries. Behind them lies at most one that was not durable: its end is
/// missing, or a sector of it was never written, which reads as zeros.
fn whole_entries(text: &str) -> usize {
    let ended = |text: &str| text.rfind('\n').map_or(0, |end| end + 1);
    let whole = ended(text);
    let last = text[..whole].strip_suffix('\n').map_or(0, ended);
    match text[last..whole].contains('\0') {
        true => last,
        false => whole,
    }
}

/// The entries of a ledger's text.
///
/// # Errors
/// Names the invalid line.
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

    fn open_in(folder: &Path) -> anyhow::Result<LedgerFile> {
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

    fn total(file: &LedgerFile) -> u64 {
        file.written.lock().expect("unpoisoned").ledger.total()
    }

    #[test]
    fn an_entry_is_there_after_a_crash_and_a_torn_one_is_not() {
        let folder = tempfile::tempdir().expect("a folder");
        let open = || open_in(folder.path());
        let keys = member_keys();
        let file = open().expect("opens");
        for (request, parts) in [(1, 10), (2, 5), (1, 10)] {
            file.enter(RequestId([request; 32]), parts, &keys)
                .expect("entered");
        }
        assert_eq!(
            total(&open().expect("opens")),
            15,
            "sent again is not counted again"
        );

        let path = folder.path().join("FR").join(ISSUED);
        let text = std::fs::read_to_string(&path).expect("read");
        std::fs::write(&path, &text[..text.len() - 9]).expect("torn");
        let file = open().expect("opens");
        assert_eq!(total(&file), 10);
        file.enter(RequestId([2; 32]), 5, &keys).expect("entered");
        assert_eq!(total(&open().expect("opens")), 15);

        let second = text.lines().nth(1).expect("two lines");
        std::fs::write(&path, format!("{second}\n")).expect("cut at its begin");
        assert!(open().is_err(), "a missing entry is damage");
    }

    /// A full disk takes half of a line; one that fails to sync may have it whole. The next entry takes its place,
    /// not one behind it, and the approver starts again.
    #[test]
    fn an_entry_takes_the_place_of_one_that_failed() {
        let folder = tempfile::tempdir().expect("a folder");
        let (keys, path) = (member_keys(), folder.path().join("FR").join(ISSUED));
        let file = open_in(folder.path()).expect("opens");
        let enter = |request| file.enter(RequestId([request; 32]), 5, &keys);
        enter(1).expect("entered");
        let first = std::fs::read_to_string(&path).expect("read");
        for (request, left) in [(2, &first[..40]), (3, &first[..])] {
            let mut taken = OpenOptions::new().append(true).open(&path).expect("opens");
            taken.write_all(left.as_bytes()).expect("written");
            enter(request).expect("entered");
            let again = open_in(folder.path()).expect("opens");
            assert_eq!(total(&again), 5 * u64::from(request));
        }
    }

    /// A power cut leaves a line whose end was written and whose beginning was not.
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
