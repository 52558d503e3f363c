//! The error that refuses a whole file. If anything in a file is ambiguous, none of it is sent.

use std::path::Path;

use bailiwick_daemon::failure::Failure;

/// A problem that makes a file unusable, with its location. It may quote headings, but never the
/// file's values.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {cause}")]
pub struct FileFault {
    /// The line, from 1.
    pub line: u64,
    /// A description of the problem.
    pub cause: String,
    /// Advice on how to fix the problem.
    pub remedy: String,
    /// The kind of problem.
    pub kind: FaultKind,
}

/// The kinds of [`FileFault`] that callers tell apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FaultKind {
    /// A list of accounts is a table without a column for the account.
    NoAccountColumn,
    /// Any other problem.
    Other,
}

impl FileFault {
    /// Creates a fault at `line`.
    pub fn new(line: u64, cause: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self {
            line,
            cause: cause.into(),
            remedy: remedy.into(),
            kind: FaultKind::Other,
        }
    }

    /// Converts the fault to the failure of a command that imports `file`.
    pub fn of(&self, file: &Path) -> Failure {
        let what = format!("could not import {}: nothing was sent", file.display());
        Failure::usage(what, self.to_string(), &self.remedy)
    }

    /// Extracts the fault that an I/O error wraps. Any other I/O error becomes a fault at `line`.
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
