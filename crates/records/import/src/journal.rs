//! Saves an import's progress in `<FILE>.progress`, so that an interrupted import continues where
//! it stopped.
//!
//! The progress is valid for one file and one cluster, and refused rows are tried again. The
//! progress file is deleted when every row has an answer. Importing the same file again then sends
//! all rows again, but stores nothing twice.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::files::replace;
use bailiwick_types::{Digest, Jurisdiction, Timestamp};
use serde::{Deserialize, Serialize};

use super::refused::beside;

/// The maximum number of refused rows that a progress file lists. Beyond it the file is no longer
/// updated, so the next run sends more rows again.
const REFUSED_LINES: usize = 10_000;
/// The minimum interval between writes of the progress file. Each write waits for the disk, which
/// the vaults may be using too. Rows whose progress was not saved are simply sent again.
const SAVED_EVERY: Duration = Duration::from_secs(1);

/// The content of a progress file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// SHA-256 of the imported file.
    pub digest: Digest,
    /// The last line of the imported file up to which the edge has stored or refused every row.
    pub lines: u64,
    /// The id of the target cluster. Earlier releases did not record it.
    #[serde(default)]
    pub cluster: Option<String>,
    /// The refused lines up to `lines`.
    #[serde(default)]
    pub refused: Vec<u64>,
    /// The options that affect how the file is read. The field is saved as `times`, because at
    /// first only time options were recorded.
    #[serde(default, rename = "times")]
    pub options: String,
    /// What the import's runs have changed so far. Release 1.6.0 did not record it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trace: Option<Trace>,
}

/// The facts about an import that a retraction needs, and that its file does not show.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Trace {
    /// The cluster's time before the first run sent its first row.
    pub stored_from: Timestamp,
    /// The jurisdictions that the edge has named in its results.
    pub jurisdictions: BTreeSet<Jurisdiction>,
    /// Whether an earlier run has read the file with other options, and so may have stored other
    /// dates and kinds.
    pub has_other_readings: bool,
}

/// Tracks an import's progress, and writes the progress file.
pub struct Journal {
    path: PathBuf,
    progress: Progress,
    /// The last line up to which the previous run of the import had a result for every row. Rows
    /// are skipped by this value, and not by the current run's progress, because one line may
    /// contain many rows.
    before: u64,
    /// Refused lines of the previous run, which are tried again.
    again: Vec<u64>,
    /// The number of the first batch of rows for which the edge has not returned all results.
    next: u64,
    /// The batches of rows that finished while an earlier batch is still in progress, each with its
    /// last line and its refused lines.
    waiting: BTreeMap<u64, (u64, Vec<u64>)>,
    /// When the progress file was last written.
    saved_at: Option<Instant>,
    /// Whether more rows have been answered since the progress file was last written.
    is_ahead: bool,
}

impl Journal {
    /// Loads the saved progress of importing `file` into `cluster`. Progress is resumed and saved
    /// only if the cluster's id is known.
    ///
    /// # Errors
    /// Returns the I/O error if the progress file cannot be read.
    pub fn open(file: &Path, digest: Digest, cluster: Option<String>) -> std::io::Result<Self> {
        let path = beside(file, ".progress");
        let before = match std::fs::read(&path) {
            Ok(bytes) => serde_json::from_slice::<Progress>(&bytes).ok(),
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => None,
            Err(error) => return Err(error),
        }
        .filter(|before| before.digest == digest);

        // An edge that cannot name its cluster at the moment most likely still has the same one.
        let trace = before
            .as_ref()
            .filter(|before| cluster.is_none() || before.cluster == cluster)
            .and_then(|before| before.trace.clone());

        let mut progress = before
            .filter(|before| cluster.is_some() && before.cluster == cluster)
            .unwrap_or_default();
        Ok(Self {
            path,
            again: {
                let mut again = std::mem::take(&mut progress.refused);
                again.sort_unstable();
                again
            },
            next: 0,
            before: progress.lines,
            progress: Progress {
                digest,
                cluster,
                trace,
                ..progress
            },
            waiting: BTreeMap::new(),
            saved_at: None,
            is_ahead: false,
        })
    }

    /// Sets the options that affect how the file is read. If the interrupted import used different
    /// options, this one starts over, because the values that were stored may be wrong.
    #[must_use]
    pub fn with_options(mut self, options: String) -> Self {
        if self.progress.options != options {
            (self.before, self.progress.lines) = (0, 0);
            self.again.clear();
            self.progress.options = options;
            if let Some(trace) = &mut self.progress.trace {
                trace.has_other_readings = true;
            }
        }
        self
    }

    /// Returns the last line of the imported file up to which every row has been stored or refused.
    pub fn answered(&self) -> u64 {
        self.progress.lines
    }

    /// Returns what the import's runs have changed, once one of them has called [`Self::begin`].
    pub fn trace(&self) -> Option<&Trace> {
        self.progress.trace.as_ref()
    }

    /// Saves `now` as the start of the import, unless an interrupted run has saved one. Call it before
    /// the first row is sent. Returns the start.
    ///
    /// # Errors
    /// Returns the I/O error if the progress file cannot be written.
    pub fn begin(&mut self, now: Timestamp) -> std::io::Result<Timestamp> {
        let trace = self.progress.trace.get_or_insert(Trace {
            stored_from: now,
            jurisdictions: BTreeSet::new(),
            has_other_readings: false,
        });
        trace.stored_from = trace.stored_from.min(now);
        let stored_from = trace.stored_from;

        self.is_ahead = true;
        self.save()?;

        // The first batch's progress is still saved at once.
        self.saved_at = None;
        Ok(stored_from)
    }

    /// Records that rows have reached these jurisdictions.
    pub(crate) fn add_jurisdictions(&mut self, jurisdictions: &BTreeSet<Jurisdiction>) {
        if let Some(trace) = &mut self.progress.trace {
            trace.jurisdictions.extend(jurisdictions);
        }
    }

    /// Returns whether a row on this line must be sent.
    pub fn is_due(&self, line: u64) -> bool {
        line > self.before || self.again.binary_search(&line).is_ok()
    }

    /// Records that all rows of a batch have an answer, and which lines were refused. Batches are
    /// numbered from 0 in file order, and the progress advances only when all earlier batches are
    /// answered too. A caller that stops early must call [`Journal::save`] afterwards.
    ///
    /// # Errors
    /// Returns the I/O error if the progress file cannot be written.
    pub fn answer(&mut self, batch: u64, last: u64, refused: Vec<u64>) -> std::io::Result<()> {
        self.waiting.insert(batch, (last, refused));
        while let Some((last, refused)) = self.waiting.remove(&self.next) {
            self.next += 1;
            self.is_ahead = true;
            self.progress.lines = self.progress.lines.max(last);
            self.progress.refused.extend(refused);
        }
        let is_recent = |saved_at: Instant| saved_at.elapsed() < SAVED_EVERY;
        if self.saved_at.is_some_and(is_recent) {
            Ok(())
        } else {
            self.save()
        }
    }

    /// Writes the progress file if there is unsaved progress.
    ///
    /// # Errors
    /// Returns the I/O error if the file cannot be written.
    pub fn save(&mut self) -> std::io::Result<()> {
        // With too many refused rows the file stays as it was, and the next run sends more rows
        // again.
        let is_small = self.progress.refused.len() <= REFUSED_LINES;
        if self.is_ahead && is_small && self.progress.cluster.is_some() {
            replace(&self.path, &serde_json::to_vec(&self.progress)?)?;
            self.saved_at = Some(Instant::now());
            self.is_ahead = false;
        }
        Ok(())
    }

    /// Finishes tracking an import once every row is stored or refused, and deletes the progress
    /// file.
    ///
    /// # Errors
    /// Returns the I/O error if the file cannot be deleted.
    pub fn end(self) -> std::io::Result<()> {
        match std::fs::remove_file(&self.path) {
            Err(error) if error.kind() != std::io::ErrorKind::NotFound => Err(error),
            _ => Ok(()),
        }
    }
}

/// Checks, before anything is sent, that the file's folder is writable. The progress and the
/// refused rows are saved there.
pub fn check_folder(file: &Path) -> Result<(), Failure> {
    let folder = match file.parent() {
        Some(folder) if !folder.as_os_str().is_empty() => folder,
        _ => Path::new("."),
    };
    tempfile::tempfile_in(folder).map(drop).map_err(|error| {
        Failure::usage(
            format!("could not import {}: nothing was sent", file.display()),
            format!(
                "progress and refused rows are saved beside the file, but that folder is not \
                 writable: {}",
                error.kind()
            ),
            "copy the file to a folder that you can write to, and import it there",
        )
    })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use super::*;

    const FILE: Digest = Digest([1; 32]);

    fn open(file: &Path, digest: Digest, cluster: &str) -> Journal {
        Journal::open(file, digest, Some(cluster.to_owned())).unwrap()
    }

    #[test]
    fn progress_is_of_one_file_in_one_cluster() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("records.csv");
        let mut journal = open(&file, FILE, "a");
        journal.answer(1, 2000, vec![1500]).unwrap();
        assert_eq!(journal.answered(), 0, "the first batch is still under way");
        assert_eq!(open(&file, FILE, "a").answered(), 0);

        journal.answer(0, 1000, vec![7]).unwrap();
        let again = open(&file, FILE, "a");
        assert_eq!(again.answered(), 2000);

        let due: Vec<u64> = (1..=2001).filter(|line| again.is_due(*line)).collect();
        assert_eq!(due, [7, 1500, 2001], "what was refused is tried again");
        assert_eq!(open(&file, FILE, "b").answered(), 0, "another cluster");
        assert_eq!(
            open(&file, Digest([2; 32]), "a").answered(),
            0,
            "another content"
        );

        again.end().unwrap();
        assert_eq!(
            open(&file, FILE, "a").answered(),
            0,
            "begun once more, all is sent"
        );
    }

    #[test]
    fn an_import_keeps_its_start_until_it_has_ended() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("records.csv");
        let begin = |mut journal: Journal, now| journal.begin(Timestamp(now)).unwrap().0;
        assert_eq!(begin(open(&file, FILE, "a"), 10), 10);
        assert_eq!(begin(open(&file, FILE, "a"), 20), 10, "it was killed");
        assert_eq!(begin(Journal::open(&file, FILE, None).unwrap(), 20), 10);

        let mut corrected = open(&file, FILE, "a").with_options("+01:00:00".to_owned());
        assert_eq!(corrected.begin(Timestamp(30)).unwrap(), Timestamp(10));
        assert!(corrected.trace().unwrap().has_other_readings);

        corrected.end().unwrap();
        assert_eq!(begin(open(&file, FILE, "a"), 40), 40);
        assert_eq!(begin(open(&file, FILE, "b"), 50), 50, "another cluster");
    }

    /// After the user corrects the time zone, rows that were stored with the wrong one must be sent
    /// again.
    #[test]
    fn progress_is_of_one_reading_of_the_file() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("records.csv");
        let open = |options: &str| open(&file, FILE, "a").with_options(options.to_owned());
        let mut journal = open("+01:00:00");
        journal.answer(0, 1000, vec![7]).unwrap();
        assert_eq!(open("+01:00:00").answered(), 1000);
        assert_eq!(open("+02:00:00").answered(), 0);
        assert_eq!(open("").answered(), 0);
    }

    /// An import sends a thousand batches a minute, and saving after each would make every one wait
    /// for the disk.
    #[test]
    fn progress_is_saved_now_and_then_and_in_the_end() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("records.csv");
        let mut journal = open(&file, FILE, "a");
        journal.answer(0, 1000, vec![]).unwrap();
        // The last save stays recent, however slowly the test runs.
        *journal.saved_at.as_mut().unwrap() += 3600 * SAVED_EVERY;
        for batch in 1..100 {
            journal.answer(batch, 1000 * (batch + 1), vec![]).unwrap();
        }
        let saved = open(&file, FILE, "a").answered();
        assert_eq!(saved, 1000, "only the first batch is saved at once");
        journal.save().unwrap();
        assert_eq!(open(&file, FILE, "a").answered(), 100_000);
    }
}
