//! Writes the rows that an import refused to a file, each as it was written and with the reason.
//! Once corrected, that file can be imported as it is.
//!
//! ```text
//! of a table   <FILE>.refused.csv      one row each; column `refused`: line 3, phone: too few digits
//! of JSON      <FILE>.refused.ndjson   one object per line; in it "refused": "line 3, phone.number: too few digits"
//! ```
//!
//! A reason names a field, but never its value. Columns and JSON keys are renamed to the fields'
//! names, and ignored ones are left out. A table keeps its separator, and is UTF-8. A time that
//! could only be interpreted from its column or from an option is written in UTC. A line that is
//! not a JSON object is kept in the field `text`. A cell that a spreadsheet would evaluate gets an
//! apostrophe in front. An import removes it, because the column `refused` shows who wrote the
//! file.
//!
//! Each file has a companion with its SHA-256, in the format of `sha256sum`. A later run replaces a
//! file only if the checksum still matches, so a user's corrections are never lost. Otherwise it
//! writes `<FILE>.refused-2.csv`.
//!
//! Rows that are refused when `<FILE>.refused.csv` itself is imported also go to a numbered file. A
//! comment below the checksum then names their source, and only another import of that source
//! replaces the file.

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
use super::written_value::with_text_mark;

/// The maximum number of files of refused rows for one original. Beyond it, the user must delete
/// some.
const FILES: u32 = 100;

/// A refused row.
#[derive(Clone, PartialEq)]
pub struct RefusedLine {
    /// The line's number, from 1.
    pub line: u64,
    /// The reason that the row was refused.
    pub error: FieldError,
    /// The row as it was written.
    pub written: Written,
    /// The row's time as the import interpreted it, with its field. Without the rest of its column,
    /// the original text could be read differently.
    pub time: Option<(Field, String)>,
}

bailiwick_types::debug_as!(RefusedLine as row: "RefusedLine({}, {:?})", row.line, row.error);

impl RefusedLine {
    /// Returns the interpreted time if `field` is the row's time field.
    fn time(&self, field: Field) -> Option<&str> {
        // Every row about a number carries its time as `confirmed_at`.
        let field = match field {
            Field::EndedAt | Field::Since => Field::ConfirmedAt,
            other => other,
        };
        match &self.time {
            Some((timed, time)) if *timed == field => Some(time),
            _ => None,
        }
    }
}

/// Writes the rows that an import refuses. The file is created with the first of them.
pub struct RefusedRows {
    path: PathBuf,
    /// Files from earlier runs that the user has changed.
    changed: Vec<PathBuf>,
    /// The format of the imported table, or `None` for JSON.
    table: Option<TableForm>,
    mapping: Mapping,
    /// The comment in the checksum file that names the file from which the refused rows came. It is
    /// empty if they came from the original import file.
    origin: String,
    file: Option<File>,
    written: Sha256,
}

impl RefusedRows {
    /// Prepares to write the refused rows of `file`, which is a table with the format `table`, or
    /// JSON. An earlier run's file is deleted, because this run tries its rows again, unless the
    /// user has changed it.
    ///
    /// # Errors
    /// Returns an error if the disk fails, or if there are too many files of refused rows.
    pub fn begin(
        file: &Path,
        table: Option<&TableForm>,
        mapping: &Mapping,
    ) -> std::io::Result<Self> {
        let ending = match table {
            Some(_) => "csv",
            None => "ndjson",
        };

        let original = original_file(file);

        // The name `<FILE>.refused.csv`, without a number, is reserved for rows refused from the
        // original file. Rows refused again get a numbered name.
        let first = if original.is_some() { 2 } else { 1 };

        let origin = match original {
            Some(_) => origin_comment(file),
            None => String::new(),
        };

        let original = original.as_deref().unwrap_or(file);
        let mut free = None;
        let mut changed = Vec::new();
        for number in first..=FILES {
            let path = match number {
                1 => beside(original, &format!(".refused.{ending}")),
                _ => beside(original, &format!(".refused-{number}.{ending}")),
            };

            match delete_unchanged(&path, &origin)? {
                NameState::Free => free = free.or(Some(path)),
                NameState::Changed if path != file => changed.push(path),
                NameState::Changed | NameState::OtherSource => {}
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

    /// Returns the path of the file of refused rows.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the files from earlier runs that were kept because the user has changed them.
    pub fn changed(&self) -> &[PathBuf] {
        &self.changed
    }

    /// Writes refused rows, and syncs them to disk.
    ///
    /// # Errors
    /// Returns the I/O error if the file cannot be written.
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

        let file = match &mut self.file {
            Some(file) => file,
            None => {
                let mut options = OpenOptions::new();
                options.create_new(true).append(true).mode(0o600);
                self.file.insert(options.open(&self.path)?)
            }
        };
        file.write_all(&text)?;
        file.sync_data()?;
        self.written.update(&text);

        self.save_checksum()
    }

    /// Writes the start of a table: its byte order mark, if any, and the heading.
    fn begin_table(&self, text: &mut Vec<u8>) -> std::io::Result<()> {
        let Some(table) = &self.table else {
            return Ok(());
        };
        let names = table.columns.iter().filter_map(|column| match column {
            Column::Holds(field) => Some(field.name()),
            Column::LeftOut | Column::Unknown => None,
        });
        // Without the mark, a spreadsheet assumes a legacy code page.
        if !table.is_plain_utf8 {
            text.extend_from_slice("\u{feff}".as_bytes());
        }
        write_row(text, table.separator, once(REFUSED).chain(names))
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
                write_row(text, table.separator, once(why.as_str()).chain(kept))
            }
            (Written::Cells(cells), None) => write_row(text, b',', once(why.as_str()).chain(cells)),
            (Written::Json(bytes), _) => {
                serde_json::to_writer(
                    &mut *text,
                    &refused_object(why, bytes, line, &self.mapping),
                )?;
                text.push(b'\n');
                Ok(())
            }
        }
    }

    /// Saves the checksum of the file of refused rows. If the checksum is lost, a later import
    /// assumes that the user edited the file, and keeps it.
    fn save_checksum(&self) -> std::io::Result<()> {
        let digest = Digest(self.written.clone().finalize().into());
        let name = self.path.file_name().unwrap_or_default().display();
        let mut options = OpenOptions::new();
        options.create(true).truncate(true).write(true).mode(0o600);
        let mut file = options.open(beside(&self.path, CHECKSUM_SUFFIX))?;
        write!(file, "{digest}  {name}\n{}", self.origin)
    }
}

/// The suffix of a checksum file.
const CHECKSUM_SUFFIX: &str = ".sha256";

/// Returns the original file for a file of refused rows. For example, `users.csv.refused.csv` and
/// `users.csv.refused-2.csv` both give `users.csv`.
fn original_file(file: &Path) -> Option<PathBuf> {
    let (name, ending) = file.file_name()?.to_str()?.rsplit_once('.')?;
    let (original, number) = name.rsplit_once(".refused")?;
    let is_number = |text: &str| text.parse::<u32>().is_ok();
    let is_ours = ["csv", "ndjson"].contains(&ending)
        && !original.is_empty()
        && (number.is_empty() || number.strip_prefix('-').is_some_and(is_number));
    is_ours.then(|| file.with_file_name(original))
}

/// Builds the line that names the source of the refused rows. `sha256sum` treats it as a comment.
fn origin_comment(file: &Path) -> String {
    let name = file.file_name().unwrap_or_default().display();
    format!("# refused rows of {name}\n")
}

/// The state of a file name that an earlier run may have used.
enum NameState {
    /// The name is free for a new file of refused rows, because no such file existed or it has been
    /// deleted.
    Free,
    /// The user has edited this file of refused rows since an earlier import wrote it.
    Changed,
    /// The file has the refused rows of a different source file.
    OtherSource,
}

/// Deletes an earlier run's file and its checksum, if the file is unchanged and has rows from the
/// same source.
fn delete_unchanged(path: &Path, origin: &str) -> std::io::Result<NameState> {
    let checksum_file = beside(path, CHECKSUM_SUFFIX);
    let missing = |error: &std::io::Error| error.kind() == ErrorKind::NotFound;
    match digest(path) {
        Err(error) if missing(&error) => {}
        Err(error) => return Err(error),
        Ok(digest) => {
            let checksum = std::fs::read_to_string(&checksum_file).unwrap_or_default();
            if !checksum.starts_with(&digest.to_string()) {
                return Ok(NameState::Changed);
            }
            if checksum.split_once('\n').map_or("", |(_, origin)| origin) != origin {
                return Ok(NameState::OtherSource);
            }

            std::fs::remove_file(path)?;
        }
    }

    match std::fs::remove_file(&checksum_file) {
        Err(error) if !missing(&error) => Err(error),
        _ => Ok(NameState::Free),
    }
}

/// Returns the path of `file` with `suffix` appended.
pub(super) fn beside(file: &Path, suffix: &str) -> PathBuf {
    let mut path = file.as_os_str().to_owned();
    path.push(suffix);
    PathBuf::from(path)
}

fn write_row<'a>(
    text: &mut Vec<u8>,
    separator: u8,
    cells: impl Iterator<Item = &'a str>,
) -> std::io::Result<()> {
    let mut writer = csv::WriterBuilder::new()
        .delimiter(separator)
        .flexible(true)
        .from_writer(text);
    writer.write_record(cells.map(with_text_mark))?;
    writer.flush()
}

fn refused_object(why: String, bytes: &[u8], line: &RefusedLine, mapping: &Mapping) -> Value {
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
