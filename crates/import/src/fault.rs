//! Why a file is refused as a whole: something in it is ambiguous, so nothing is sent.

use std::path::Path;

use bailiwick_service::failure::Failure;

/// What is wrong, and where. It never contains values of the file, only headings.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {cause}")]
pub struct FileFault {
    /// The line, from 1.
    pub line: u64,
    /// What is wrong there.
    pub cause: String,
    /// What to do about it.
    pub remedy: &'static str,
}

impl FileFault {
    /// A fault of a line.
    pub fn new(line: u64, cause: impl Into<String>, remedy: &'static str) -> Self {
        let cause = cause.into();
        Self {
            line,
            cause,
            remedy,
        }
    }

    /// The failure of a command that reads the file.
    pub fn of(&self, file: &Path) -> Failure {
        let what = format!("could not import {}: nothing was sent", file.display());
        Failure::usage(what, self.to_string(), self.remedy)
    }

    /// The fault inside an I/O error of a reader, or the I/O error itself.
    pub fn of_read(error: &std::io::Error, line: u64) -> Self {
        error
            .get_ref()
            .and_then(|error| error.downcast_ref::<Self>())
            .cloned()
            .unwrap_or_else(|| {
                let cause = format!("the rest of the file cannot be read: {error}");
                Self::new(
                    line,
                    cause,
                    "get a new copy of the file, then start the import again",
                )
            })
    }
}

impl From<FileFault> for std::io::Error {
    fn from(fault: FileFault) -> Self {
        Self::other(fault)
    }
}
