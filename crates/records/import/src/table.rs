//! Reads an import file that is a table. It finds the heading, the separator and the meaning of
//! each column.
//!
//! ```text
//! columns, in any order: id, account, residence, phone, confirmed_at,
//!                        address, port, transport, event, seen_at, accuracy_ms
//! ```
//!
//! Lines above the heading are skipped as titles. So is the row count that database clients print
//! below the rows. A row may be shorter than the heading, because spreadsheets omit trailing empty
//! cells.

use std::io::{BufReader, Read};
use std::iter::once;

use bailiwick_api::edge::{FieldError, FieldErrorCode, RecordInput};
use bailiwick_client::normalise::RecordRow;
use csv::StringRecord;

use super::cells::{CellForm, CellRows, SEPARATORS, first_row, line_ends};
use super::columns::{Apostrophes, Column, Field, Mapping, folded, is_refusal_heading};
use super::fault::FileFault;
use super::outcome::{Heading, Outcome};
use super::source::{Line, Written};
use super::times::is_time;
use super::written_value::{check_account, is_missing, plain_value, unmarked};

/// How many lines are searched for a heading.
const HEADING_SEARCH_LINES: usize = 50;
/// The number of digits in a year.
const YEAR_DIGITS: usize = 4;

/// A table's separator, quote character, heading and columns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Layout {
    form: CellForm,
    /// The line on which the heading begins.
    line: u64,
    /// The line on which the heading ends. It can span several lines, because spreadsheets wrap
    /// long headings.
    end: u64,
    /// The headings as they are written.
    headings: Vec<String>,
    /// The meaning of each column.
    pub columns: Vec<Column>,
    /// Whether an import wrote this table, with the rows that it refused.
    has_refused_rows: bool,
    mapping: Mapping,
}

impl Layout {
    /// Finds the heading in a file's first lines.
    ///
    /// # Errors
    /// [`FileFault`] when there is none, or a column is unknown.
    pub fn find(head: &str, mapping: &Mapping) -> Result<Self, FileFault> {
        let mut nearest: Option<Self> = None;
        let separators = SEPARATORS.into_iter().chain(named_separator(head));
        for (line, text) in first_lines(head) {
            if is_sql(text) {
                let remedy = "export the table as CSV";
                return Err(FileFault::new(line, "this is SQL, not a table", remedy));
            }

            // On a tie, take the first separator. Ties occur because a single column has no
            // separator.
            let Some(layout) = separators
                .clone()
                .rev()
                .map(|separator| Self::from_heading(line, text, separator, mapping))
                .max_by_key(Self::count_known_fields)
                .filter(|layout| layout.count_known_fields() > 0)
            else {
                continue;
            };

            if has_required_columns(&layout.columns) {
                return layout.check();
            }

            if nearest
                .as_ref()
                .is_none_or(|nearest| nearest.count_known_fields() < layout.count_known_fields())
            {
                nearest = Some(layout);
            }
        }

        Err(match nearest {
            Some(layout) => layout.lacks_columns(),
            None => no_heading(head),
        })
    }

    /// Builds the layout that results if the first row of `text` is the heading.
    fn from_heading(line: u64, text: &str, separator: u8, mapping: &Mapping) -> Self {
        let (form, cells) = first_row(text, separator);
        let headings: Vec<String> = cells.iter().map(|cell| cell.trim().to_owned()).collect();
        Self {
            form,
            line,
            end: line + line_ends(&cells),
            columns: headings
                .iter()
                .map(|heading| mapping.column(heading))
                .collect(),
            has_refused_rows: headings.iter().any(|heading| is_refusal_heading(heading)),
            headings,
            mapping: mapping.clone(),
        }
    }

    /// Scores the row as a heading, by its number of recognised fields. `ID` does not count,
    /// because in a data row it may be Indonesia's code.
    fn count_known_fields(&self) -> usize {
        field_columns(&self.columns)
            .filter(|(_, field)| *field != Field::Id)
            .count()
    }

    /// Returns the fields that identify a person, each with the field for its time.
    fn identifiers(&self) -> [(Field, Field); 2] {
        [
            (Field::Phone, self.mapping.phone_time()),
            (Field::Address, Field::SeenAt),
        ]
    }

    fn has_column(&self, field: Field) -> bool {
        self.columns.contains(&Column::Holds(field))
    }

    fn has_heading(&self, name: &str) -> bool {
        self.headings.iter().any(|heading| folded(heading) == name)
    }

    /// Returns a cell without the apostrophe that an export or an earlier import has added.
    fn unmarked<'a>(&self, cell: &'a str, field: Field) -> &'a str {
        let of_import = self.has_refused_rows.then_some(Apostrophes::Formulas);
        unmarked(field, cell, of_import.or(self.mapping.apostrophes()))
    }

    fn lacks_columns(&self) -> FileFault {
        let lacks = match self.has_column(Field::Account) {
            true if self.mapping.has_endings() => "ended_at",
            true if self.mapping.has_numbers() => "number",
            true => "phone and no column address",
            false => "account",
        };
        let cause = format!("the heading has no column {lacks}");
        let remedy = if self.mapping.has_numbers() || self.has_heading("since") {
            STATE_NUMBERS
        } else {
            NAME_COLUMNS
        };
        FileFault::new(self.line, cause, remedy)
    }

    /// Checks that the heading has no unknown or duplicate columns, and has a time for each phone
    /// number or address.
    fn check(self) -> Result<Self, FileFault> {
        let mut unknown = Vec::new();
        for ((heading, column), at) in self.headings.iter().zip(&self.columns).zip(1..) {
            // Do not repeat a heading with several digits, because it may be a user's phone number.
            let shown = if has_year(heading) {
                format!("column {at}")
            } else {
                heading.replace('\n', " ")
            };

            if *column == Column::Unknown {
                unknown.push(shown);
            } else {
                self.mapping.note_ignored(heading, || shown);
            }
        }

        if !unknown.is_empty() {
            let cause = format!("not fields of a record: {}", unknown.join(", "));
            let remedy = "say what each column contains with --map 'HEADING=FIELD', or ignore \
                          such columns with --ignore-unknown";
            return Err(FileFault::new(self.line, cause, remedy));
        }

        let twice = self
            .columns
            .iter()
            .enumerate()
            .find_map(|(at, column)| match column {
                Column::Holds(field) if self.columns[..at].contains(column) => Some(field),
                _ => None,
            });

        if let Some(field) = twice {
            let cause = format!("two columns contain {}", field.name());
            return Err(FileFault::new(
                self.line,
                cause,
                "ignore one of them with --map 'HEADING='",
            ));
        }

        for (field, time) in self.identifiers() {
            if self.has_column(field) && !self.has_column(time) {
                let cause = format!(
                    "the heading has a column {}, but no column {}",
                    field.name(),
                    time.name()
                );

                let remedy = "add the column, because a record needs its time; if the column has \
                              another heading, name it with --map 'HEADING=FIELD'";
                return Err(FileFault::new(self.line, cause, remedy));
            }
        }

        Ok(self)
    }

    /// Returns whether a row repeats the heading, as happens in concatenated files.
    ///
    /// # Errors
    /// Returns [`FileFault`] if the row is a heading with different columns, because the rows below
    /// it would be misread.
    fn is_repeated(&self, cells: &StringRecord, line: u64) -> Result<bool, FileFault> {
        if has_year(cells.as_slice()) {
            return Ok(false);
        }

        let columns: Vec<Column> = cells.iter().map(|cell| self.mapping.column(cell)).collect();
        if !has_required_columns(&columns) {
            return Ok(false);
        }

        if field_columns(&columns).eq(field_columns(&self.columns)) {
            Ok(true)
        } else {
            Err(FileFault::new(
                line,
                format!(
                    "a new heading begins here, with other columns than the one on line {}",
                    self.line
                ),
                "split the file here, and import the parts separately",
            ))
        }
    }

    /// Returns whether a multi-line value contains rows of this table, which means that a stray
    /// quote has swallowed them.
    fn has_rows(&self, value: &str) -> bool {
        let is_given = |cell: &str| cell.contains(|c: char| c.is_ascii_digit());
        value.lines().skip(1).any(|line| {
            self.identifiers().iter().any(|(identifier, time)| {
                (self.mapping.keeps_empty(*identifier)
                    || self.cell(line, *identifier).is_some_and(is_given))
                    && self.cell(line, *time).is_some_and(is_time)
            })
        })
    }

    /// Returns the text in a field's column of `line`, ignoring any quotes.
    fn cell<'a>(&self, line: &'a str, field: Field) -> Option<&'a str> {
        let (at, _) = field_columns(&self.columns).find(|(_, held)| *held == field)?;
        line.split(char::from(self.form.separator)).nth(at)
    }
}

const NAME_COLUMNS: &str = "add a heading with the columns account, and phone or address; if \
                            columns have other headings, name them with --map 'HEADING=FIELD'";

const STATE_NUMBERS: &str = "use --numbers with the columns account, residence, number and since; if \
                             columns have other headings, name them with --map 'HEADING=FIELD'";

/// Returns the lines that could start a heading, each as its number and the text from that line on.
/// The rest of the text is included because a heading may span several lines.
pub(crate) fn first_lines(head: &str) -> impl Iterator<Item = (u64, &str)> {
    let begins = once(0).chain(head.match_indices('\n').map(|(end, _)| end + 1));
    (1..)
        .zip(begins.map(move |begin| &head[begin..]))
        .take(HEADING_SEARCH_LINES)
        .filter(|(_, text)| {
            text.lines()
                .next()
                .is_some_and(|line| !line.trim().is_empty())
        })
}

/// Returns the separator declared by a first line such as `sep=;`, which is an Excel convention.
pub(crate) fn named_separator(head: &str) -> Option<u8> {
    let first = head.lines().next()?.trim_matches('"');
    match first.split_at_checked(4)? {
        (name, value) if name.eq_ignore_ascii_case("sep=") => match value.as_bytes() {
            [separator] if !separator.is_ascii_alphanumeric() => Some(*separator),
            _ => None,
        },
        _ => None,
    }
}

const REMOVE_QUOTE: &str = "remove the stray quote or the line end";

/// Refuses a value that contains a line end. It probably follows a stray quote, which would lose
/// rows.
///
/// # Errors
/// Returns a [`FileFault`] at the row's line.
pub(crate) fn check_value(value: &str, field: Field, line: u64) -> Result<(), FileFault> {
    if !value.trim().contains('\n') {
        return Ok(());
    }
    let name = field.name();
    let cause =
        format!("a quote opens in this row, and the value of {name} continues on the next line");
    Err(FileFault::new(line, cause, REMOVE_QUOTE))
}

/// Returns whether a text begins with a statement of an SQL dump. Its column names could be
/// mistaken for a heading that also contains values.
fn is_sql(text: &str) -> bool {
    ["CREATE TABLE ", "INSERT INTO "].iter().any(|begin| {
        text.trim_start()
            .get(..begin.len())
            .is_some_and(|text| text.eq_ignore_ascii_case(begin))
    })
}

fn no_heading(head: &str) -> FileFault {
    let json = head
        .lines()
        .zip(1..)
        .find(|(line, _)| line.trim_start().starts_with(['{', '[']));
    match json {
        _ if head.trim().is_empty() => FileFault::new(1, "the file is empty", "export it again"),
        Some((_, line)) => {
            let cause = "JSON begins here, but there is other text above it";
            FileFault::new(line, cause, "remove the lines above it")
        }
        // Some programs export HTML or XML and call it an Excel file.
        None if head.trim_start().starts_with('<') => FileFault::new(
            1,
            "this is a web page or XML, not a table",
            "open it with a spreadsheet, and save it as CSV (UTF-8)",
        ),
        None => FileFault::new(
            1,
            "the file has no heading that names its columns",
            NAME_COLUMNS,
        ),
    }
}

/// Returns whether a text has at least as many digits as a year. Every record does, because of its
/// time.
fn has_year(text: &str) -> bool {
    let digits = text.bytes().filter(u8::is_ascii_digit);
    digits.take(YEAR_DIGITS).count() == YEAR_DIGITS
}

/// Returns the index and field of each column that is mapped to a field.
fn field_columns(columns: &[Column]) -> impl Iterator<Item = (usize, Field)> {
    columns
        .iter()
        .enumerate()
        .filter_map(|(at, column)| match column {
            Column::Holds(field) => Some((at, *field)),
            Column::LeftOut | Column::Unknown => None,
        })
}

/// Returns whether a row is only a row count, such as `(5 rows affected)` or
/// `5 rows in set (0.01 sec)`. A record never has just one cell. A lone phone number such as
/// `(030 1234567)` does not count, because it may be the remains of a row that must be refused.
fn counts_rows(cells: &StringRecord) -> bool {
    let mut filled = cells.iter().map(str::trim).filter(|cell| !cell.is_empty());
    let (Some(text), None) = (filled.next(), filled.next()) else {
        return false;
    };

    let in_brackets = text
        .strip_prefix('(')
        .and_then(|text| text.strip_suffix(')'));
    let is_count = |(count, what): (&str, &str)| {
        let is_number = !count.is_empty() && count.bytes().all(|byte| byte.is_ascii_digit());
        let is_word = in_brackets.is_some() && what.starts_with(char::is_alphabetic);
        is_number && (is_word || what.starts_with("row"))
    };

    in_brackets
        .unwrap_or(text)
        .split_once(' ')
        .is_some_and(is_count)
}

/// Returns whether these columns are enough to import a row: an account, and a phone number, an IP
/// address or the time at which a number was given up.
fn has_required_columns(columns: &[Column]) -> bool {
    let holds = |field| columns.contains(&Column::Holds(field));
    holds(Field::Account)
        && [Field::Phone, Field::Address, Field::EndedAt]
            .into_iter()
            .any(holds)
}

/// The format of a table, so that its refused rows can be written in the same format.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TableForm {
    /// The meaning of each column.
    pub columns: Vec<Column>,
    /// The byte that separates cells.
    pub separator: u8,
    /// Whether the table is UTF-8 without a byte order mark.
    pub is_plain_utf8: bool,
    /// Whether an import wrote this table, with the rows that it refused.
    pub has_refused_rows: bool,
}

impl TableForm {
    /// Creates the format of a table with this layout.
    pub fn new(layout: &Layout, is_plain_utf8: bool) -> Self {
        Self {
            columns: layout.columns.clone(),
            // An unusual separator is recognised only from a `sep=` line above the heading, so use
            // a comma instead.
            separator: if SEPARATORS.contains(&layout.form.separator) {
                layout.form.separator
            } else {
                b','
            },
            is_plain_utf8,
            has_refused_rows: layout.has_refused_rows,
        }
    }
}

/// An iterator over a table's rows below the heading.
pub struct Rows<R: Read> {
    layout: Layout,
    headings: Vec<Heading>,
    rows: CellRows<BufReader<R>>,
    /// The row that was read last.
    cells: StringRecord,
    is_over: bool,
}

impl<R: Read> Rows<R> {
    /// Creates an iterator over the rows of a whole file's text.
    ///
    /// # Errors
    /// Returns the underlying reader's error.
    pub fn new(text: R, layout: Layout) -> std::io::Result<Self> {
        let heading = |text: &String| Heading::new(text, &layout.mapping);
        Ok(Self {
            headings: layout.headings.iter().map(heading).collect(),
            rows: CellRows::below(layout.end, text, layout.form)?,
            layout,
            cells: StringRecord::new(),
            is_over: false,
        })
    }

    /// Reads the next row that may be a record.
    fn next_line(&mut self) -> Result<Option<Line>, FileFault> {
        while let Some(number) = self.rows.read(&mut self.cells)? {
            // Skip empty rows, lines of dashes below the heading, and the row count at the end.
            let says_nothing =
                !self.cells.as_slice().contains(char::is_alphanumeric) || counts_rows(&self.cells);
            if !says_nothing && !self.layout.is_repeated(&self.cells, number)? {
                self.check_quotes(number)?;
                let record = self.record();
                let values = self.headings.iter().zip(&self.cells);
                return Ok(Some(Line {
                    number,
                    outcome: Outcome::read(values, &record, &self.layout.mapping),
                    record,
                    written: Written::Cells(self.copy_used_cells()),
                }));
            }
        }
        Ok(None)
    }

    /// Refuses the file if a stray quote in the current row has swallowed the following lines.
    fn check_quotes(&self, number: u64) -> Result<(), FileFault> {
        if !self.cells.as_slice().contains('\n') {
            return Ok(());
        }
        for (at, cell) in self.cells.iter().enumerate() {
            match self.layout.columns.get(at) {
                Some(Column::Holds(field)) => check_value(cell, *field, number)?,
                _ if self.layout.has_rows(cell) => {
                    let cause = "a quote opens in this row, and ends only after other rows";
                    return Err(FileFault::new(number, cause, REMOVE_QUOTE));
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn record(&self) -> Result<RecordInput, FieldError> {
        let is_more = |cell: &str| !cell.trim().is_empty();
        if self
            .cells
            .iter()
            .skip(self.layout.columns.len())
            .any(is_more)
        {
            let message = "the row has more cells than the heading: a value with a separator in \
                           it needs quotes";
            return Err(FieldError::new("row", "too_many_cells", message));
        }

        let mut row = RecordRow::default();
        for (cell, column) in self.cells.iter().zip(&self.layout.columns) {
            let Column::Holds(field) = *column else {
                continue;
            };

            let cell = self.layout.unmarked(cell, field);
            if field == Field::Account {
                check_account(cell)?;
            }
            if !is_missing(field, cell) || self.layout.mapping.keeps_empty(field) {
                field.put(&mut row, plain_value(field, cell.to_owned())?);
            }
        }

        let read = self.layout.mapping.read(row);
        let lacks_value = match &read {
            Ok(record) => record.phone.is_none() && record.ip.is_none(),
            Err(error) => error.code == FieldErrorCode::Missing,
        };

        if lacks_value && self.cells.len() < self.layout.columns.len() {
            let message = "the row has too few cells for a record: it may have been cut off, or \
                           use another separator";
            return Err(FieldError::new("row", "too_few_cells", message));
        }

        read
    }

    /// Copies the row without text marks, and with its ignored columns emptied. Those can be long,
    /// and a batch keeps a thousand rows in memory.
    fn copy_used_cells(&self) -> StringRecord {
        let columns = &self.layout.columns;
        let cells = || {
            self.cells
                .iter()
                .enumerate()
                .map(move |(at, cell)| match columns.get(at) {
                    Some(Column::LeftOut | Column::Unknown) => "",
                    Some(Column::Holds(field)) => self.layout.unmarked(cell, *field),
                    None => cell,
                })
        };
        let bytes: usize = cells().map(str::len).sum();
        let mut held = StringRecord::with_capacity(bytes, self.cells.len());
        held.extend(cells());
        held
    }
}

impl<R: Read> Iterator for Rows<R> {
    type Item = Result<Line, FileFault>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.is_over {
            return None;
        }
        let next = self.next_line().transpose();
        self.is_over = !matches!(next, Some(Ok(_)));
        next
    }
}
