//! Tells damage from other failures of the disk, and remembers it.
//!
//! A file is *damaged* if it no longer returns the bytes that were written to it: it is missing,
//! too short, unreadable, or fails a checksum. Trying again does not help, so the store's content
//! must be replaced. A failed write or a full disk is not damage.

use std::io;
use std::sync::{Arc, OnceLock};

use rustix::io::Errno;

/// The reason that a record store could not be read or written. It succeeds
/// [`StoreError`](bailiwick_types::store::StoreError), which is only a text, and converts to it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum StoreFault {
    /// A file is damaged, so the store's content must be replaced.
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
pub(crate) struct FirstDamage(Arc<OnceLock<String>>);

impl FirstDamage {
    pub(crate) fn get(&self) -> Option<&str> {
        self.0.get().map(String::as_str)
    }

    pub(crate) fn set(&self, description: &str) {
        self.0
            .get_or_init(|| crate::compat::with_damage_mark(description));
    }

    /// Remembers the result's error if it is damage, and returns the result.
    pub(crate) fn note<T>(&self, result: Result<T, StoreFault>) -> Result<T, StoreFault> {
        result.inspect_err(|error| {
            if let StoreFault::Damaged(description) = error {
                self.set(description);
            }
        })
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
