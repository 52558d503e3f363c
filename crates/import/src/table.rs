//! A file of rows and columns: which line is the heading, what separates cells, what each column
//! holds.
//!
//! ```text
//! columns, in any order: id, account, residence, phone, confirmed_at,
//!                        address, port, transport, event, seen_at, accuracy_ms
//! ```
//! Lines above the heading are titles and are skipped, as is the count of the rows that database clients write below them. Rows
//! may be shorter than the heading: spreadsheets leave out trailing empty cells.

use std::io::{BufReader, Read};
use std::iter::once;

use bailiwick_api::edge::{FieldError, FieldErrorCode, RecordInput};
use bailiwick_client::normalise::RecordRow;
use csv::StringRecord;

use super::cells::{CellForm, CellRows, SEPARATORS, first_row, line_ends};
use super::columns::{Column, Field, Mapping};
use super::fault::FileFault;
use super::source::{Line, Written};
use super::text::PlainEncoding;
use super::times::is_time;
use super::written_value::{check_account, is_missing, plain_value};

/// How many lines are searched for a heading.
const TITLES: usize = 50;
/// Digits of a year.
const YEAR_DIGITS: usize = 4;
/// What identifies somebody, and its time.
const IDENTIFIERS: [(Field, Field); 2] = [
    (Field::Phone, Field::ConfirmedAt),
    (Field::Address, Field::SeenAt),
];

/// How a table is laid out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Layout {
    form: CellForm,
    /// The line on which the heading begins.
    line: u64,
    /// The line on which it ends: spreadsheets break long headings.
    end: u64,
    /// The headings as they are written.
    headings: Vec<String>,
    /// What each column holds.
    pub columns: Vec<Column>,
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
            // The first of several equals: a single column has no separator.
            let Some(layout) = separators
                .clone()
                .rev()
                .map(|separator| Self::of(line, text, separator, mapping))
                .max_by_key(Self::known)
                .filter(|layout| layout.known() > 0)
            else {
                continue;
            };
            if names_records(&layout.columns) {
                return layout.check();
            }
            if nearest
                .as_ref()
                .is_none_or(|nearest| nearest.known() < layout.known())
            {
                nearest = Some(layout);
            }
        }
        Err(match nearest {
            Some(layout) => layout.lacks_columns(),
            None => no_heading(head),
        })
    }

    /// What the first row of a text would be as a heading.
    fn of(line: u64, text: &str, separator: u8, mapping: &Mapping) -> Self {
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
            headings,
            mapping: mapping.clone(),
        }
    }

    /// How much it looks like a heading. `ID` may also be Indonesia, in a row.
    fn known(&self) -> usize {
        held(&self.columns)
            .filter(|(_, field)| *field != Field::Id)
            .count()
    }

    fn holds(&self, field: Field) -> bool {
        self.columns.contains(&Column::Holds(field))
    }

    fn lacks_columns(&self) -> FileFault {
        let lacks = match self.holds(Field::Account) {
            true if self.mapping.has_endings() => "ended_at",
            true => "phone and no column address",
            false => "account",
        };
        let cause = format!("the heading has no column {lacks}");
        FileFault::new(self.line, cause, NAME_COLUMNS)
    }

    /// A heading must be unambiguous.
    fn check(self) -> Result<Self, FileFault> {
        let unknown: Vec<String> = self
            .headings
            .iter()
            .zip(&self.columns)
            .zip(1..)
            .filter(|((_, column), _)| **column == Column::Unknown)
            .map(|((heading, _), at)| match has_year(heading) {
                // It may be somebody's number.
                true => format!("column {at}"),
                false => heading.replace('\n', " "),
            })
            .collect();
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
        for (field, time) in IDENTIFIERS {
            if self.holds(field) && !self.holds(time) {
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

    /// Whether a row repeats the heading, as in files that were joined.
    ///
    /// # Errors
    /// [`FileFault`] where it names other columns: the rows below it would be misread.
    fn is_repeated(&self, cells: &StringRecord, line: u64) -> Result<bool, FileFault> {
        if has_year(cells.as_slice()) {
            return Ok(false);
        }
        let columns: Vec<Column> = cells.iter().map(|cell| self.mapping.column(cell)).collect();
        if !names_records(&columns) {
            return Ok(false);
        }
        match held(&columns).eq(held(&self.columns)) {
            true => Ok(true),
            false => Err(FileFault::new(
                line,
                format!(
                    "a new heading begins here, with other columns than the one on line {}",
                    self.line
                ),
                "split the file here, and import the parts separately",
            )),
        }
    }

    /// Whether a value that goes on over several lines has rows of this table in it: a stray quote opened before them.
    fn has_rows(&self, value: &str) -> bool {
        let is_given = |cell: &str| cell.contains(|c: char| c.is_ascii_digit());
        value.lines().skip(1).any(|line| {
            IDENTIFIERS.iter().any(|(identifier, time)| {
                self.cell(line, *identifier).is_some_and(is_given)
                    && self.cell(line, *time).is_some_and(is_time)
            })
        })
    }

    /// What a line without quotes has in a field's column.
    fn cell<'a>(&self, line: &'a str, field: Field) -> Option<&'a str> {
        let (at, _) = held(&self.columns).find(|(_, held)| *held == field)?;
        line.split(char::from(self.form.separator)).nth(at)
    }
}

const NAME_COLUMNS: &str = "add a heading with the columns account, and phone or address; if \
                            columns have other headings, name them with --map 'HEADING=FIELD'";

/// The lines in which a heading may stand: their numbers, and the text from there on. Headings can have line ends in them.
pub(crate) fn first_lines(head: &str) -> impl Iterator<Item = (u64, &str)> {
    let begins = once(0).chain(head.match_indices('\n').map(|(end, _)| end + 1));
    (1..)
        .zip(begins.map(move |begin| &head[begin..]))
        .take(TITLES)
        .filter(|(_, text)| {
            text.lines()
                .next()
                .is_some_and(|line| !line.trim().is_empty())
        })
}

/// The separator that a first line such as `sep=;` tells Excel.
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

/// Refuses a value that has a line end in it: probably a stray quote opens before it, and rows are lost.
///
/// # Errors
/// [`FileFault`] of the row's line.
pub(crate) fn check_value(value: &str, field: Field, line: u64) -> Result<(), FileFault> {
    if !value.trim().contains('\n') {
        return Ok(());
    }
    let name = field.name();
    let cause =
        format!("a quote opens in this row, and the value of {name} continues on the next line");
    Err(FileFault::new(line, cause, REMOVE_QUOTE))
}

/// Whether a text begins with a statement of a dump. Its columns could be taken for a heading, with the values behind them.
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
        // Some programs call it an Excel file.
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

/// Whether a text has as many digits as a year, as every record has in its time.
fn has_year(text: &str) -> bool {
    let digits = text.bytes().filter(u8::is_ascii_digit);
    digits.take(YEAR_DIGITS).count() == YEAR_DIGITS
}

/// The columns that hold a field, by their places.
fn held(columns: &[Column]) -> impl Iterator<Item = (usize, Field)> {
    columns
        .iter()
        .enumerate()
        .filter_map(|(at, column)| match column {
            Column::Holds(field) => Some((at, *field)),
            Column::LeftOut | Column::Unknown => None,
        })
}

/// Whether a row only says how many are above it: `(5 rows affected)`, `5 rows in set (0.01 sec)`. No record has a single cell.
/// A phone number, `(030 1234567)`, may be left of one that has to be refused.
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

/// Whether rows with these columns can be records.
fn names_records(columns: &[Column]) -> bool {
    let holds = |field| columns.contains(&Column::Holds(field));
    holds(Field::Account)
        && [Field::Phone, Field::Address, Field::EndedAt]
            .into_iter()
            .any(holds)
}

/// How a table is written, so that its refused rows can be written alike.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TableForm {
    /// What each column holds.
    pub columns: Vec<Column>,
    /// What separates cells.
    pub separator: u8,
    /// Its encoding.
    pub encoding: PlainEncoding,
}

impl TableForm {
    /// The form of a table with this layout.
    pub fn new(layout: &Layout, encoding: PlainEncoding) -> Self {
        Self {
            columns: layout.columns.clone(),
            // Only a line above the heading names others.
            separator: match SEPARATORS.contains(&layout.form.separator) {
                true => layout.form.separator,
                false => b',',
            },
            encoding,
        }
    }
}

/// The rows below the heading.
pub struct Rows<R: Read> {
    layout: Layout,
    rows: CellRows<BufReader<R>>,
    /// The row that was read last.
    cells: StringRecord,
    is_over: bool,
}

impl<R: Read> Rows<R> {
    /// The rows of a whole text.
    ///
    /// # Errors
    /// The reader's.
    pub fn new(text: R, layout: Layout) -> std::io::Result<Self> {
        Ok(Self {
            rows: CellRows::below(layout.end, text, layout.form)?,
            layout,
            cells: StringRecord::new(),
            is_over: false,
        })
    }

    /// The next row that may be a record.
    fn next_line(&mut self) -> Result<Option<Line>, FileFault> {
        while let Some(number) = self.rows.read(&mut self.cells)? {
            // Empty rows, rules of dashes between the heading and the rows, and the count below them.
            let says_nothing =
                !self.cells.as_slice().contains(char::is_alphanumeric) || counts_rows(&self.cells);
            if !says_nothing && !self.layout.is_repeated(&self.cells, number)? {
                self.check_quotes(number)?;
                return Ok(Some(Line {
                    number,
                    record: self.record(),
                    written: Written::Cells(self.held_cells()),
                }));
            }
        }
        Ok(None)
    }

    /// Refuses a file in which a stray quote takes in what follows its row.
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
            if field == Field::Account {
                check_account(cell)?;
            }
            if !is_missing(field, cell) {
                field.put(&mut row, plain_value(field, cell.to_owned())?);
            }
        }
        let read = row.read();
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

    /// The row without the cells of other columns, which can be long: a batch keeps a thousand rows.
    fn held_cells(&self) -> StringRecord {
        let columns = &self.layout.columns;
        let cells = || {
            self.cells
                .iter()
                .enumerate()
                .map(move |(at, cell)| match columns.get(at) {
                    Some(Column::LeftOut | Column::Unknown) => "",
                    Some(Column::Holds(_)) | None => cell,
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
