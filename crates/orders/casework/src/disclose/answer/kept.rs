//! Reads the records that a recipient has opened and saved.

use std::path::Path;

use bailiwick_answer::confirmations::separate;
use bailiwick_answer::package::AnswerRecord;
use bailiwick_daemon::failure::{Failure, ForFile};
use serde::Deserialize;
use serde::de::DeserializeOwned;

/// The contents and path of a file of opened records.
pub struct Kept<'a> {
    /// The file's path, for error messages.
    pub file: &'a Path,
    /// The file's contents.
    pub text: &'a str,
}

/// The mark on each line of a file that lacks records, because they did not open.
#[derive(Deserialize)]
struct Mark {
    #[serde(default)]
    incomplete: bool,
    /// The number of those records, once no further shares can be expected for them.
    #[serde(default)]
    unreadable_records: usize,
}

impl Kept<'_> {
    /// Marks the lines of `disclose open --out` as a part of a request's records, so that no answer
    /// is made from them. Without any line, the mark stands alone.
    pub fn mark_incomplete(lines: &str) -> String {
        if lines.is_empty() {
            return "{\"incomplete\":true}\n".to_owned();
        }
        let marked = |line: &str| line.replacen('{', r#"{"incomplete":true,"#, 1);
        lines.split_inclusive('\n').map(marked).collect()
    }

    /// Marks the lines like [`Self::mark_incomplete`], but lets an answer be made from them. It
    /// says that `count` records could not be read.
    pub fn mark_unreadable(lines: &str, count: usize) -> String {
        let mark = format!(r#"{{"incomplete":true,"unreadable_records":{count},"#);
        let marked = |line: &str| line.replacen('{', &mark, 1);
        lines.split_inclusive('\n').map(marked).collect()
    }

    /// Returns the number of the request's records that could not be read.
    pub(super) fn unreadable_records(&self) -> Result<usize, Failure> {
        let count = self
            .parse::<Mark>()?
            .iter()
            .map(|mark| mark.unreadable_records)
            .max();
        Ok(count.unwrap_or(0))
    }

    /// Returns whether this is a package's `records.json`, which is an array. The file of `disclose
    /// open --out` has one record on each line.
    pub(super) fn is_from_package(&self) -> bool {
        self.text.trim_start().starts_with('[')
    }

    fn parse<T: DeserializeOwned>(&self) -> Result<Vec<T>, Failure> {
        let read = if self.is_from_package() {
            serde_json::from_str(self.text)
        } else {
            self.text.lines().map(serde_json::from_str).collect()
        };
        read.for_file(self.file)
    }

    pub(super) fn records(&self) -> Result<Vec<AnswerRecord>, Failure> {
        let may_still_open = |mark: &Mark| mark.incomplete && mark.unreadable_records == 0;
        if self.parse::<Mark>()?.iter().any(may_still_open) {
            return Err(Failure::usage(
                format!("cannot write the answer from {}", self.file.display()),
                "some records did not open when it was written, and an answer must be whole",
                "open the records again when more members have released",
            ));
        }
        self.parse().map(separate)
    }
}
