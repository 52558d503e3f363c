//! The earlier names of renamed methods, for programs that were written against a release.

use crate::{DiskFile, SnapshotError, SnapshotReader};

impl SnapshotReader {
    #[doc(hidden)]
    #[deprecated(note = "use `from_file`")]
    pub fn of_file(file: Box<dyn DiskFile>, path: &str) -> Result<Self, SnapshotError> {
        Self::from_file(file, path)
    }
}
