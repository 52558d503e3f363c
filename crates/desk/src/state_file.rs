//! The files of lines in which the desk keeps its lists. They all react to damage in the same way.
//!
//! ```text
//! <name>                  the lines, with a checksum in an extended attribute
//! <name>.written          an empty mark, by which a lost file differs from one that never existed
//! <name>.damaged-<hash>   what was left of a damaged file; it is reported until an operator deletes it
//! ```

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use axum::http::StatusCode;
use bailiwick_envelope::sha256;
use bailiwick_service::files;
use bailiwick_service::http::Problem;

const DAMAGED: &str = "damaged-";

/// One of the desk's lists on disk.
pub(super) struct StateFile {
    path: PathBuf,
    /// Whether the file was damaged or lost when it was opened. Its owner must rebuild and save it.
    pub(super) was_damaged: bool,
}

impl StateFile {
    /// Reads the file `name`, and returns the lines that `parse` understands. Any other line counts
    /// as damage.
    pub(super) fn open<T>(
        data: &Path,
        name: &str,
        parse: impl FnMut(&str) -> Option<T>,
    ) -> io::Result<(Self, Vec<T>)> {
        let mut file = Self {
            path: data.join(name),
            was_damaged: false,
        };
        let lines = file.read(parse).map_err(|error| file.name_in(&error))?;
        Ok((file, lines))
    }

    fn read<T>(&mut self, mut parse: impl FnMut(&str) -> Option<T>) -> io::Result<Vec<T>> {
        let bytes = match files::read_checked(&self.path) {
            Err(error) if error.kind() == ErrorKind::NotFound => {
                self.was_damaged = self.mark().exists();
                Vec::new()
            }
            Err(error) if error.kind() == ErrorKind::InvalidData => {
                self.was_damaged = true;
                std::fs::read(&self.path)?
            }
            read => read?,
        };
        let mut lines = Vec::new();
        for line in String::from_utf8_lossy(&bytes).lines() {
            match parse(line) {
                Some(parsed) => lines.push(parsed),
                None => self.was_damaged |= !line.is_empty(),
            }
        }
        if self.was_damaged {
            let ending = format!("{DAMAGED}{}", sha256(&bytes).short());
            files::replace(&self.path.with_extension(ending), &bytes)?;
            tracing::error!("{} is damaged or lost", self.path.display());
        }
        Ok(lines)
    }

    /// Replaces the file's lines, atomically and durably.
    pub(super) fn save(&self, lines: impl IntoIterator<Item = String>) -> io::Result<()> {
        let text: String = lines.into_iter().map(|line| line + "\n").collect();
        let write = || {
            files::replace_checked(&self.path, text.as_bytes())?;
            if self.mark().exists() {
                return Ok(());
            }
            files::replace(&self.mark(), &[])
        };
        write().map_err(|error| self.name_in(&error))
    }

    fn mark(&self) -> PathBuf {
        self.path.with_extension("written")
    }

    fn name_in(&self, error: &io::Error) -> io::Error {
        io::Error::other(format!("{}: {error}", self.path.display()))
    }
}

/// Returns a fault for each damaged file that an operator has not dealt with.
pub(super) fn faults(data: &Path) -> Vec<String> {
    let fault = |path: &PathBuf| {
        let is_copy = path.extension()?.to_str()?.starts_with(DAMAGED);
        let (list, copy) = (path.file_stem()?.display(), path.display());
        is_copy.then(|| {
            format!("its list `{list}` was damaged and may be incomplete: see docs/operators/desk-backup.md, then delete {copy}")
        })
    };
    match files::entries(data) {
        Ok(paths) => paths.iter().filter_map(fault).collect(),
        Err(error) => vec![format!("cannot list {}: {error}", data.display())],
    }
}

/// Returns the error for a call whose change could not be saved.
pub(super) fn not_saved(error: io::Error) -> Problem {
    let reason = format!("the desk cannot save the change, so repeat it later: {error}");
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "arrival", "disk", &reason)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn open(data: &Path) -> io::Result<(StateFile, Vec<u32>)> {
        StateFile::open(data, "list", |line| line.parse().ok())
    }

    #[test]
    fn damage_is_kept_and_reported_until_an_operator_deletes_it() -> io::Result<()> {
        for (left, readable) in [
            (Some("1\n3\n"), &[1, 3][..]),
            (Some("1\n?\n"), &[1]),
            (Some(""), &[]),
            (None, &[]),
        ] {
            let folder = tempfile::tempdir()?;
            let data = folder.path();
            open(data)?.0.save(["1", "2"].map(str::to_owned))?;
            assert_eq!((open(data)?.1, faults(data).len()), (vec![1, 2], 0));
            match left {
                Some(text) => std::fs::write(data.join("list"), text)?,
                None => std::fs::remove_file(data.join("list"))?,
            }
            let (file, lines) = open(data)?;
            assert_eq!((file.was_damaged, &lines[..]), (true, readable), "{left:?}");
            file.save(["4".to_owned()])?;
            assert!(!open(data)?.0.was_damaged);
            let [fault] = &faults(data)[..] else {
                panic!("not one fault for {left:?}");
            };
            let (_, copy) = fault.split_once("delete ").expect("a path");
            assert_eq!(std::fs::read_to_string(copy)?, left.unwrap_or_default());
            std::fs::remove_file(copy)?;
            assert!(faults(data).is_empty());
        }
        Ok(())
    }

    #[test]
    fn a_file_of_an_earlier_release_is_damaged_only_if_a_line_is() -> io::Result<()> {
        let folder = tempfile::tempdir()?;
        for (text, is_damaged) in [("\n1\n2", false), ("1\n2\n\0\0", true)] {
            files::replace(&folder.path().join("list"), text.as_bytes())?;
            let (file, lines) = open(folder.path())?;
            assert_eq!((file.was_damaged, lines), (is_damaged, vec![1, 2]));
        }
        Ok(())
    }
}
