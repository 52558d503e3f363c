//! The list of an answer's files, against which an authority checks what it has received.
//!
//! A package's manifest is such a list. The answer to a whole order has a shorter one under the
//! same name, for its letter and enclosures.

use std::path::{Component, Path};

use bailiwick_answer::package::{self, ListedFile, MANIFEST};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::optional;
use bailiwick_envelope::sha256;
use serde::{Deserialize, Serialize};

/// The name of the file with the signature of the list.
pub const SIGNATURE: &str = "manifest.json.p7s";
/// The format of the list for a whole order.
const FORMAT: &str = "bailiwick-answer-files-1";

/// A file's name and contents.
pub type NamedFile = (String, Vec<u8>);

/// The files of an answer, with their hashes.
#[derive(Serialize, Deserialize)]
pub struct FileList {
    format: String,
    /// The authority's file number.
    pub reference: String,
    /// The files, except for the list and its signature.
    pub files: Vec<ListedFile>,
}

impl FileList {
    pub(crate) fn new<'a>(reference: &str, files: impl Iterator<Item = &'a NamedFile>) -> Self {
        let entry = |(name, bytes): &NamedFile| ListedFile {
            name: name.clone(),
            bytes: bytes.len() as u64,
            sha256: sha256(bytes).to_string(),
        };
        Self {
            format: FORMAT.to_owned(),
            reference: reference.to_owned(),
            files: files.map(entry).collect(),
        }
    }

    /// Reads a list or a package's manifest. Returns `None` for any other document.
    pub fn parse(document: &[u8]) -> Option<Self> {
        let list: Self = serde_json::from_slice(document).ok()?;
        [FORMAT, package::FORMAT]
            .contains(&list.format.as_str())
            .then_some(list)
    }

    /// Compares the files in `folder` with the list. Returns the names of the further files there.
    ///
    /// # Errors
    /// Returns a refusal that names every file that is missing or has been changed.
    pub fn check(&self, folder: &Path) -> Result<Vec<String>, Failure> {
        let mut faults = Vec::new();
        for file in &self.files {
            let name = &file.name;
            let mut parts = Path::new(name).components();
            if !parts.all(|part| matches!(part, Component::Normal(_))) {
                faults.push(format!("{name} is not in the answer's folder"));
                continue;
            }

            let path = folder.join(name);
            match optional(std::fs::read(&path)).for_file(&path)? {
                None => faults.push(format!("{name} is missing")),
                Some(bytes) if sha256(&bytes).to_string() == file.sha256 => {}
                Some(_) => faults.push(format!("{name} has been changed")),
            }
        }

        if !faults.is_empty() {
            return Err(Failure::refused(
                "the files are not those that were signed",
                faults.join("; "),
                "put all files beside the list, and decrypt those that end in .p7m; if they still differ, ask for the answer again",
            ));
        }

        let mut others = Vec::new();
        for entry in std::fs::read_dir(folder).for_file(folder)? {
            let name = entry.for_file(folder)?.file_name();
            let is_listed = |file: &ListedFile| Path::new(&file.name).starts_with(&name);
            if name != MANIFEST && name != SIGNATURE && !self.files.iter().any(is_listed) {
                others.push(name.to_string_lossy().into_owned());
            }
        }

        others.sort();
        Ok(others)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_missing_changed_or_added_file_is_named() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let folder = folder.path();
        let files = ["answer.pdf", "records.csv"].map(|name| (name.to_owned(), name.into()));
        let list = serde_json::to_vec(&FileList::new("1 Js 2/26", files.iter()))?;
        let mut list = FileList::parse(&list).expect("a list");

        for name in ["answer.pdf", "records.csv", "receipt.txt", SIGNATURE] {
            std::fs::write(folder.join(name), name)?;
        }

        assert_eq!(list.check(folder), Ok(vec!["receipt.txt".to_owned()]));

        std::fs::write(folder.join("records.csv"), "records.CSV")?;
        std::fs::remove_file(folder.join("answer.pdf"))?;
        let why = list.check(folder).expect_err("two differ").why;
        assert_eq!(why, "answer.pdf is missing; records.csv has been changed");

        list.files[0].name = "../answer.pdf".to_owned();
        let why = list.check(folder).expect_err("it leaves the folder").why;
        assert!(why.contains("not in the answer's folder"), "{why}");
        Ok(())
    }
}
