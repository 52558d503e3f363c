//! Tells damage from other failures of the disk, and remembers it.
//!
//! A file is *damaged* if it no longer returns the bytes that were written to it: it is missing,
//! too short, unreadable, or fails a checksum. Trying again does not help, so the lost rows
//! must come from another replica. A failed write or a full disk is not damage.

use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use bailiwick_locks::lock;
use bailiwick_types::store::StoreError;
use rustix::io::Errno;

/// The reason that a record store could not be read or written. It succeeds
/// [`StoreError`], which is only a text, and converts to it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum StoreFault {
    /// A file is damaged, so the store must be repaired.
    #[error("record store: {0}")]
    Damaged(String),
    /// Something else failed, and the files may well be sound.
    #[error("record store: {0}")]
    Failed(String),
}

/// Returns the error for the part of a file at `offset` whose checksum is wrong.
pub(crate) fn wrong_checksum(path: &str, offset: u64) -> StoreFault {
    StoreFault::Damaged(format!("{path} is damaged at offset {offset}"))
}

/// Returns the error for a file that is damaged in the way that `cause` describes.
pub(crate) fn damaged(path: &str, cause: impl std::fmt::Display) -> StoreFault {
    StoreFault::Damaged(format!("{path} is damaged: {cause}"))
}

/// Returns whether the failure to open or read a file means that its bytes are lost. File systems
/// with checksums of their own report a wrong one as `EIO` or `EBADMSG`.
pub(crate) fn is_loss(error: &io::Error) -> bool {
    use io::ErrorKind::{InvalidData, NotFound, UnexpectedEof};
    matches!(error.kind(), NotFound | UnexpectedEof | InvalidData)
        || Errno::from_io_error(error)
            .is_some_and(|code| [Errno::IO, Errno::BADMSG].contains(&code))
}

/// Converts the failure to open or read a file that must exist.
pub(crate) fn read_error(
    operation: &'static str,
    path: &str,
) -> impl FnOnce(io::Error) -> StoreFault {
    move |error| {
        let failure = format!("{operation} {path} failed: {error}");
        if is_loss(&error) {
            damaged("the store", failure)
        } else {
            StoreFault::Failed(failure)
        }
    }
}

/// The first damage that was found in a store's files. Clones share it. A store gets a new one when
/// its content is replaced, so that a late reader of the old files cannot mark the new ones.
#[derive(Clone, Debug, Default)]
pub(crate) struct FirstDamage(Arc<Mutex<Findings>>);

#[derive(Debug, Default)]
struct Findings {
    description: Option<String>,
    /// Whether the redb file is affected. It lists the other files, so no row can be trusted then.
    is_total: bool,
    /// The number of times that damage was noted.
    count: u64,
}

impl FirstDamage {
    pub(crate) fn get(&self) -> Option<String> {
        lock(&self.0).description.clone()
    }

    /// Returns the description if the whole content must be replaced.
    pub(crate) fn total(&self) -> Option<String> {
        let findings = lock(&self.0);
        findings.description.clone().filter(|_| findings.is_total)
    }

    /// Notes damage in a segment file.
    pub(crate) fn set(&self, description: &str) {
        self.add(description, false);
    }

    /// Notes damage that only a replacement of the whole content can repair.
    pub(crate) fn set_total(&self, description: &str) {
        self.add(description, true);
    }

    fn add(&self, description: &str, is_total: bool) {
        let mut findings = lock(&self.0);
        if findings.description.is_none() || (is_total && !findings.is_total) {
            findings.description = Some(crate::compat::with_damage_mark(description));
        }
        findings.is_total |= is_total;
        findings.count += 1;
    }

    /// Forgets the damage unless it is total, and returns whether it did.
    pub(crate) fn clear(&self) -> bool {
        let mut findings = lock(&self.0);
        if !findings.is_total {
            findings.description = None;
        }
        !findings.is_total
    }

    /// Remembers the result's error if it is damage in a segment file, and returns the result.
    pub(crate) fn note<T>(&self, result: Result<T, StoreFault>) -> Result<T, StoreFault> {
        if let Err(StoreFault::Damaged(description)) = &result {
            self.set(description);
        }
        result
    }

    /// Works like [`FirstDamage::note`] for the redb file.
    pub(crate) fn note_total<T>(&self, result: Result<T, StoreFault>) -> Result<T, StoreFault> {
        if let Err(StoreFault::Damaged(description)) = &result {
            self.set_total(description);
        }
        result
    }

    /// Runs `work`, and fails if a read may have failed meanwhile, even if `work` went on.
    pub(crate) fn guard<T>(
        &self,
        work: impl FnOnce() -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        let before = lock(&self.0).count;
        let value = work()?;
        let findings = lock(&self.0);
        if findings.is_total || findings.count != before {
            let description = findings.description.clone().unwrap_or_default();
            return Err(StoreFault::Damaged(description).into());
        }
        Ok(value)
    }
}

/// Whether a read of one segment file has found damage. Clones share the answer.
#[derive(Clone, Debug, Default)]
pub(crate) struct Suspicion(Arc<AtomicBool>);

impl Suspicion {
    pub(crate) fn is_raised(&self) -> bool {
        self.0.load(Ordering::Acquire)
    }

    /// Raises the suspicion if the fault is damage, and returns the fault.
    pub(crate) fn note(&self, fault: StoreFault) -> StoreFault {
        if matches!(fault, StoreFault::Damaged(_)) {
            self.0.store(true, Ordering::Release);
        }
        fault
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_variant_and_not_the_text_marks_a_store_as_damaged() {
        let damage = FirstDamage::default();
        let note = |fault| assert!(damage.note::<()>(Err(fault)).is_err());
        note(StoreFault::Failed("nothing is damaged".to_owned()));
        assert_eq!(damage.get(), None);
        note(StoreFault::Damaged("kaputt".to_owned()));
        assert!(damage.get().is_some_and(|text| text.ends_with("kaputt")));
    }
}
