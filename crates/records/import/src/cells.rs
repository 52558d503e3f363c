//! Splits a table's text into rows of cells. All tabular input uses this reader, and the caller
//! interprets the cells.

use std::io::{BufRead, BufReader, Read};

use csv::{ErrorKind, Reader, ReaderBuilder, StringRecord};

use super::fault::FileFault;
use super::quotes::Quotes;

/// The common separators of cells.
pub(crate) const SEPARATORS: [u8; 4] = *b",;\t|";

/// The separator and quote character of a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct CellForm {
    /// The byte that separates cells.
    pub(crate) separator: u8,
    /// The byte that quotes a cell which contains a separator or a line end.
    pub(crate) quote: u8,
}

/// A reader of a table's rows.
pub(crate) struct CellRows<R: Read> {
    reader: Reader<Quotes<R>>,
    /// The line number in the file at which the text begins.
    first: u64,
}

impl<R: Read> CellRows<R> {
    /// Creates a reader for text that begins at `line` of its file.
    pub(crate) fn new(text: R, form: CellForm, line: u64) -> Self {
        Self {
            reader: ReaderBuilder::new()
                .delimiter(form.separator)
                .quote(form.quote)
                .has_headers(false)
                .flexible(true)
                .from_reader(Quotes::new(text, form, line)),
            first: line,
        }
    }

    /// Reads the next row that is not empty, and returns the line on which it begins; `None` at the
    /// end.
    ///
    /// # Errors
    /// [`FileFault`] when the text cannot be read, or a quote never ends.
    pub(crate) fn read(&mut self, cells: &mut StringRecord) -> Result<Option<u64>, FileFault> {
        let read = self.reader.read_record(cells);
        // The CSV reader counts lines from 1, and has already moved past the row.
        let next = self.first + self.reader.position().line() - 1;
        match read.map_err(csv::Error::into_kind) {
            Ok(false) => Ok(None),
            Ok(true) => Ok(Some(next - 1 - line_ends(cells))),
            Err(ErrorKind::Io(error)) => Err(FileFault::of_read(&error, next)),
            Err(_) => Err(FileFault::new(
                next,
                "this is not a row of a table",
                "save the file as CSV (UTF-8)",
            )),
        }
    }
}

impl<R: Read> CellRows<BufReader<R>> {
    /// Creates a reader for a whole file's text that skips the first `line` lines.
    ///
    /// # Errors
    /// Returns the underlying reader's error.
    pub(crate) fn below(line: u64, text: R, form: CellForm) -> std::io::Result<Self> {
        let mut text = BufReader::new(text);
        for _ in 0..line {
            text.skip_until(b'\n')?;
        }
        Ok(Self::new(text, form, line + 1))
    }
}

/// Counts the line ends inside a row's cells.
pub(crate) fn line_ends(cells: &StringRecord) -> u64 {
    cells.as_slice().matches('\n').count() as u64
}

/// Parses the first row of a text, and detects its quote character. The row is empty if it cannot
/// be parsed.
pub(crate) fn first_row(text: &str, separator: u8) -> (CellForm, StringRecord) {
    let quoted_by = |quote| {
        let form = CellForm { separator, quote };
        let mut cells = StringRecord::new();
        match CellRows::new(text.as_bytes(), form, 1).read(&mut cells) {
            Ok(Some(_)) => (form, cells),
            _ => (form, StringRecord::new()),
        }
    };

    let (form, cells) = quoted_by(b'"');
    let mut ends = cells.iter();
    let begins = ends.next().is_some_and(|cell| cell.starts_with('\''));
    let last = ends.next_back().or(cells.get(0));

    // LibreOffice can be configured to quote with apostrophes.
    if begins && last.is_some_and(|cell| cell.trim_end().ends_with('\'')) {
        quoted_by(b'\'')
    } else {
        (form, cells)
    }
}
