//! The file of refused rows: each as it was written, with the reason. Once corrected, it can be
//! imported as it is.
//!
//! ```text
//! of a table   <FILE>.refused.csv      one row each; column `refused`: line 3, phone: too few digits
//! of JSON      <FILE>.refused.ndjson   one object per line; in it "refused": "line 3, phone.number: too few digits"
//! ```
//! Reasons name fields and never values. Columns get the names of the fields, whatever their
//! headings were, and objects have no others in them; separator and encoding are the table's own. A
//! time that only its column or an option explained is written in UTC. Lines that are not a JSON object
//! are kept in `text`.
//!
//! Beside each of these files lies its SHA-256, as `sha256sum` writes it. A later run replaces a file
//! only if that still fits: corrections are never lost. Otherwise it writes `<FILE>.refused-2.csv`.
//! What is refused of `<FILE>.refused.csv` itself goes there too; a comment below the SHA-256 then says
//! of which file it is, and only an import of that one replaces it.

use std::fs::{File, OpenOptions};
use std::io::{ErrorKind, Write};
use std::iter::once;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use bailiwick_api::edge::FieldError;
use bailiwick_types::Digest;
use serde_json::{Map, Value};
use sha2::{Digest as _, Sha256};

use super::columns::{Column, Field, Mapping, REFUSED};
use super::source::Written;
use super::survey::digest;
use super::table::TableForm;
use super::values::{Leaf, leaves};

/// Files of refused rows beside one file. With more, somebody has to delete those that are done with.
const FILES: u32 = 100;

/// A refused row.
#[derive(Clone, PartialEq)]
pub struct RefusedLine {
    /// The line's number, from 1.
    pub line: u64,
    /// What is wrong.
    pub error: FieldError,
    /// The row as it was written.
    pub written: Written,
    /// Its time as it was understood, and which it is: alone, the row could mean another.
    pub time: Option<(Field, String)>,
}

bailiwick_types::debug_as!(RefusedLine as row: "RefusedLine({}, {:?})", row.line, row.error);

impl RefusedLine {
    /// The time, if this field is the row's time.
    fn time(&self, field: Field) -> Option<&str> {
        match &self.time {
            Some((timed, time)) if *timed == field => Some(time),
            _ => None,
        }
    }
}

/// Writes the rows that an import refuses. The file is created with the first of them.
pub struct RefusedRows {
    path: PathBuf,
    /// Files of earlier runs that somebody has changed.
    changed: Vec<PathBuf>,
    /// Of a table; none of JSON.
    table: Option<TableForm>,
    mapping: Mapping,
    /// Whose rows they are, as a comment below the checksum; empty for the original's.
    origin: String,
    file: Option<File>,
    written: Sha256,
}

impl RefusedRows {
    /// For a table of this form, or JSON. The file of an earlier run is deleted, because this run
    /// tries its rows again, unless somebody has changed it.
    ///
    /// # Errors
    /// The disk's error.
    pub fn begin(
        file: &Path,
        table: Option<&TableForm>,
        mapping: &Mapping,
    ) -> std::io::Result<Self> {
        let ending = match table {
            Some(_) => "csv",
            None => "ndjson",
        };
        let original = original(file);
        // The first name stays free for rows of the original itself.
        let first = if original.is_some() { 2 } else { 1 };
        let origin = match original {
            Some(_) => origin(file),
            None => String::new(),
        };
        let original = original.as_deref().unwrap_or(file);
        let (mut free, mut changed) = (None, Vec::new());
        for number in first..=FILES {
            let path = match number {
                1 => beside(original, &format!(".refused.{ending}")),
                _ => beside(original, &format!(".refused-{number}.{ending}")),
            };
            match delete_unchanged(&path, &origin)? {
                Earlier::Nothing => free = free.or(Some(path)),
                Earlier::Changed if path != file => changed.push(path),
                Earlier::Changed | Earlier::OfAnother => {}
            }
        }
        let full =
            "there are 100 files of refused rows already: delete those that you no longer need";
        Ok(Self {
            path: free.ok_or_else(|| std::io::Error::other(full))?,
            changed,
            table: table.cloned(),
            mapping: mapping.clone(),
            origin,
            file: None,
            written: Sha256::new(),
        })
    }

    /// The path of the file.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Files of earlier runs that stay, because somebody has changed them since.
    pub fn changed(&self) -> &[PathBuf] {
        &self.changed
    }

    /// Writes refused rows, and syncs them to disk.
    ///
    /// # Errors
    /// The disk's error.
    pub fn keep(&mut self, lines: &[RefusedLine]) -> std::io::Result<()> {
        if lines.is_empty() {
            return Ok(());
        }
        let mut text = Vec::new();
        if self.file.is_none() {
            self.begin_table(&mut text)?;
        }
        for line in lines {
            self.write(line, &mut text)?;
        }
        let bytes = match &self.table {
            Some(table) => table.encoding.encode(&String::from_utf8_lossy(&text)),
            None => text,
        };
        let file = match &mut self.file {
            Some(file) => file,
            None => {
                let mut options = OpenOptions::new();
                options.create_new(true).append(true).mode(0o600);
                self.file.insert(options.open(&self.path)?)
            }
        };
        file.write_all(&bytes)?;
        file.sync_data()?;
        self.written.update(&bytes);
        self.seal()
    }

    /// Writes what a table begins with: its encoding's mark and the heading.
    fn begin_table(&self, text: &mut Vec<u8>) -> std::io::Result<()> {
        let Some(table) = &self.table else {
            return Ok(());
        };
        let names = table.columns.iter().filter_map(|column| match column {
            Column::Holds(field) => Some(field.name()),
            Column::LeftOut | Column::Unknown => None,
        });
        text.extend_from_slice(table.encoding.mark().as_bytes());
        row(text, table.separator, once(REFUSED).chain(names))
    }

    fn write(&self, line: &RefusedLine, text: &mut Vec<u8>) -> std::io::Result<()> {
        let why = format!("line {}, {}", line.line, line.error);
        match (&line.written, &self.table) {
            (Written::Cells(cells), Some(table)) => {
                let kept =
                    cells
                        .iter()
                        .enumerate()
                        .filter_map(|(at, cell)| match table.columns.get(at) {
                            Some(Column::Holds(field)) => Some(line.time(*field).unwrap_or(cell)),
                            Some(Column::LeftOut | Column::Unknown) => None,
                            None => Some(cell),
                        });
                row(text, table.separator, once(why.as_str()).chain(kept))
            }
            (Written::Cells(cells), None) => row(text, b',', once(why.as_str()).chain(cells)),
            (Written::Json(bytes), _) => {
                serde_json::to_writer(&mut *text, &object(why, bytes, line, &self.mapping))?;
                text.push(b'\n');
                Ok(())
            }
        }
    }

    /// Notes how the file is now. If that is lost, the file counts as changed, and stays.
    fn seal(&self) -> std::io::Result<()> {
        let digest = Digest(self.written.clone().finalize().into());
        let name = self.path.file_name().unwrap_or_default().display();
        let mut options = OpenOptions::new();
        options.create(true).truncate(true).write(true).mode(0o600);
        let mut file = options.open(beside(&self.path, SEAL))?;
        write!(file, "{digest}  {name}\n{}", self.origin)
    }
}

/// The ending of a file with another one's digest.
const SEAL: &str = ".sha256";

/// The file whose refused rows a file has: `users.csv` of `users.csv.refused.csv` and `users.csv.refused-2.csv`.
fn original(file: &Path) -> Option<PathBuf> {
    let (name, ending) = file.file_name()?.to_str()?.rsplit_once('.')?;
    let (original, number) = name.rsplit_once(".refused")?;
    let is_number = |text: &str| text.parse::<u32>().is_ok();
    let is_ours = ["csv", "ndjson"].contains(&ending)
        && !original.is_empty()
        && (number.is_empty() || number.strip_prefix('-').is_some_and(is_number));
    is_ours.then(|| file.with_file_name(original))
}

/// A comment to `sha256sum`.
fn origin(file: &Path) -> String {
    let name = file.file_name().unwrap_or_default().display();
    format!("# refused rows of {name}\n")
}

/// What an earlier run has left under a name.
enum Earlier {
    /// Nothing, or what could be deleted.
    Nothing,
    /// A file that somebody has changed.
    Changed,
    /// Refused rows of another file.
    OfAnother,
}

/// Deletes a file that is as an earlier run has written it, if it has rows of the same file.
fn delete_unchanged(path: &Path, origin: &str) -> std::io::Result<Earlier> {
    let seal = beside(path, SEAL);
    let missing = |error: &std::io::Error| error.kind() == ErrorKind::NotFound;
    match digest(path) {
        Err(error) if missing(&error) => {}
        Err(error) => return Err(error),
        Ok(digest) => {
            let sealed = std::fs::read_to_string(&seal).unwrap_or_default();
            if !sealed.starts_with(&digest.to_string()) {
                return Ok(Earlier::Changed);
            }
            if sealed.split_once('\n').map_or("", |(_, origin)| origin) != origin {
                return Ok(Earlier::OfAnother);
            }
            std::fs::remove_file(path)?;
        }
    }
    match std::fs::remove_file(&seal) {
        Err(error) if !missing(&error) => Err(error),
        _ => Ok(Earlier::Nothing),
    }
}

/// The path of a file next to another one.
pub(super) fn beside(file: &Path, suffix: &str) -> PathBuf {
    let mut path = file.as_os_str().to_owned();
    path.push(suffix);
    PathBuf::from(path)
}

fn row<'a>(
    text: &mut Vec<u8>,
    separator: u8,
    cells: impl Iterator<Item = &'a str>,
) -> std::io::Result<()> {
    let mut writer = csv::WriterBuilder::new()
        .delimiter(separator)
        .flexible(true)
        .from_writer(text);
    writer.write_record(cells)?;
    writer.flush()
}

fn object(why: String, bytes: &[u8], line: &RefusedLine, mapping: &Mapping) -> Value {
    let mut object = Map::new();
    object.insert(REFUSED.to_owned(), why.into());
    match serde_json::from_slice(bytes) {
        Ok(Value::Object(fields)) => {
            for Leaf {
                column,
                path,
                value,
            } in leaves(fields, mapping)
            {
                let (name, value) = match column {
                    Column::Holds(field) if !object.contains_key(field.name()) => (
                        field.name().to_owned(),
                        line.time(field).map_or(value, Value::from),
                    ),
                    _ => (path, value),
                };
                object.insert(name, value);
            }
        }
        _ => {
            let text = String::from_utf8_lossy(bytes).trim().to_owned();
            object.insert("text".to_owned(), text.into());
        }
    }
    Value::Object(object)
}
