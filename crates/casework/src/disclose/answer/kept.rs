//! Reads the records that a recipient has opened and saved.

use std::path::Path;

use bailiwick_answer::confirmations::separate;
use bailiwick_answer::package::AnswerRecord;
use bailiwick_daemon::failure::{Failure, ForFile};

/// The contents and path of a file of opened records.
pub struct Kept<'a> {
    /// The file's path, for error messages.
    pub file: &'a Path,
    /// The file's contents.
    pub text: &'a str,
}

impl Kept<'_> {
    /// Returns whether this is a package's `records.json`, which is an array. The file of `disclose
    /// open --out` has one record on each line.
    pub(super) fn is_from_package(&self) -> bool {
        self.text.trim_start().starts_with('[')
    }

    pub(super) fn records(&self) -> Result<Vec<AnswerRecord>, Failure> {
        let read: Result<Vec<AnswerRecord>, _> = if self.is_from_package() {
            serde_json::from_str(self.text)
        } else {
            self.text.lines().map(serde_json::from_str).collect()
        };
        read.map(separate).for_file(self.file)
    }
}
