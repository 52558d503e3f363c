//! Stores the edge's high-water mark on disk. The mark is the start of the newest key period that
//! the edge has sealed under. It stops the edge from going back to an older period, even after a
//! restart or when a vault shows it an older certificate.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use anyhow::Context;
use bailiwick_client::sealing::HighWater;
use bailiwick_daemon::files;
use bailiwick_types::{Jurisdiction, Timestamp};

/// The file that stores, for each jurisdiction, the start of the newest key period that the edge
/// has sealed under. Each line has a jurisdiction's code and that time in microseconds.
pub(super) struct HighWaterFile {
    path: PathBuf,
    marks: Mutex<BTreeMap<Jurisdiction, Timestamp>>,
}

impl HighWaterFile {
    /// Loads the newest key period used in each jurisdiction from the file. A missing file counts
    /// as empty.
    pub(super) fn open(path: &Path) -> anyhow::Result<Self> {
        let bytes = files::optional(files::read_checked(path))
            .with_context(|| format!("cannot read {}", path.display()))?
            .unwrap_or_default();
        let mut marks = BTreeMap::new();
        for line in String::from_utf8_lossy(&bytes).lines() {
            let damaged = || format!("{} is damaged", path.display());
            let (jurisdiction, micros) = line.split_once(' ').with_context(damaged)?;
            let jurisdiction: Jurisdiction = jurisdiction.parse().with_context(damaged)?;
            marks.insert(
                jurisdiction,
                Timestamp(micros.parse().with_context(damaged)?),
            );
        }

        Ok(Self {
            path: path.to_owned(),
            marks: Mutex::new(marks),
        })
    }

    fn marks(&self) -> std::sync::MutexGuard<'_, BTreeMap<Jurisdiction, Timestamp>> {
        self.marks
            .lock()
            .expect("nothing panics while it holds the marks")
    }
}

impl HighWater for HighWaterFile {
    fn mark(&self, jurisdiction: Jurisdiction) -> Option<Timestamp> {
        self.marks().get(&jurisdiction).copied()
    }

    fn raise(&self, jurisdiction: Jurisdiction, begin: Timestamp) -> io::Result<()> {
        let mut marks = self.marks();
        let mut raised = marks.clone();
        let mark = raised.entry(jurisdiction).or_default();
        *mark = begin.max(*mark);
        let lines = raised
            .iter()
            .map(|(jurisdiction, mark)| format!("{jurisdiction} {}\n", mark.0))
            .collect::<Vec<String>>()
            .concat();
        files::replace_checked(&self.path, lines.as_bytes())?;
        *marks = raised;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_persist_and_never_decrease() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("high-water");
        let france = "FR".parse().expect("a jurisdiction");
        let marks = HighWaterFile::open(&path).expect("opens");
        marks.raise(france, Timestamp(20)).expect("raised");
        marks.raise(france, Timestamp(10)).expect("raised");
        let again = HighWaterFile::open(&path).expect("opens");
        assert_eq!(again.mark(france), Some(Timestamp(20)));
        std::fs::write(&path, "FR 60\n").expect("written");
        assert!(HighWaterFile::open(&path).is_err(), "one bit has changed");
        files::replace(&path, b"FR\n").expect("written");
        assert!(HighWaterFile::open(&path).is_err());
    }
}
