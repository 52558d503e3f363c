//! Reads the records of an import file, which is either a table ([`table`](super::table)) or JSON
//! ([`values`]). The format is detected from the content, not from the file's name.
//!
//! A row with both a phone number and an address gives two records. An invalid row is refused on
//! its own, with the field and reason. Anything ambiguous refuses the whole file.

use std::io::BufReader;
use std::path::Path;

use bailiwick_api::edge::{FieldError, FieldErrorCode, RecordInput};
use bailiwick_api::number_rows::rival_numbers;
use bailiwick_client::normalise::RECORD_BYTES;
use bailiwick_daemon::failure::Failure;
use bailiwick_types::Digest;
use csv::StringRecord;
use encoding_rs::Encoding;

use super::columns::{Column, Field, Mapping};
use super::fault::FileFault;
use super::outcome::Outcome;
use super::rivals::Rivals;
use super::rounded::{Rounding, rounded};
use super::salt::record_id;
use super::table::{Layout, Rows, TableForm};
use super::text;
use super::times::Times;
use super::values::{self, Objects, Order};

/// One record of the file, or a row that is not a record.
#[derive(Clone, PartialEq)]
pub struct Line {
    /// The line on which the row begins, from 1.
    pub number: u64,
    /// The record, or the reason that the row is invalid.
    pub record: Result<RecordInput, FieldError>,
    /// The row's original values, kept so that the user can correct them if it is refused.
    pub written: Written,
    /// What the row's other columns say about it.
    pub(super) outcome: Outcome,
}

/// A row as it was written.
#[derive(Clone, PartialEq)]
pub enum Written {
    /// The cells of a table's row.
    Cells(StringRecord),
    /// The text of a JSON object.
    Json(Vec<u8>),
}

impl Line {
    /// Splits the address off a row that also has a phone number, and returns it as a separate
    /// record. A row with an id is not split, because one id cannot belong to two records. The edge
    /// then refuses that row.
    fn take_address(&mut self, table: Option<&TableForm>, mapping: &Mapping) -> Option<Self> {
        let record = self.record.as_mut().ok()?;
        if record.id.is_some() || record.phone.is_none() {
            return None;
        }

        let address = RecordInput {
            phone: None,
            ip: Some(record.ip.take()?),
            ..record.clone()
        };

        let written = self.written.without(Field::is_of_phone, table, mapping);
        self.written = self.written.without(Field::is_of_address, table, mapping);
        Some(Self {
            number: self.number,
            record: Ok(address),
            written,
            outcome: Outcome::default(),
        })
    }
}

impl Written {
    /// Returns a copy of the row without the fields for which `is_left_out` is true.
    fn without(
        &self,
        is_left_out: fn(Field) -> bool,
        table: Option<&TableForm>,
        mapping: &Mapping,
    ) -> Self {
        match self {
            Self::Cells(cells) => {
                let columns = table
                    .map(|table| table.columns.as_slice())
                    .unwrap_or_default();
                let kept = cells
                    .iter()
                    .enumerate()
                    .map(|(at, cell)| match columns.get(at) {
                        Some(Column::Holds(field)) if is_left_out(*field) => "",
                        _ => cell,
                    });
                Self::Cells(kept.collect())
            }
            Self::Json(bytes) => Self::Json(values::without(bytes, is_left_out, mapping)),
        }
    }
}

bailiwick_types::debug_as!(Written: "Written(redacted)");

bailiwick_types::debug_as!(Line as line: "Line({}, {:?})", line.number, line.record);

/// The options for reading an import file.
#[derive(Clone, Debug, Default)]
pub struct Reading {
    /// The mapping from the file's headings to fields.
    pub mapping: Mapping,
    /// The file's encoding, if it is not UTF-8 and has no byte order mark.
    pub encoding: Option<&'static Encoding>,
    /// The rounding detected in the file's account ids. Ids that it may have changed are refused.
    pub rounding: Option<Rounding>,
    /// The rules for interpreting the file's times. With `None`, times are left as written.
    pub times: Option<Times>,
}

/// The records of a file, in order.
pub struct Source {
    lines: Box<dyn Iterator<Item = Result<Line, FileFault>> + Send>,
    /// The second record of the last row, if that row had both a phone number and an address.
    second: Option<Line>,
    table: Option<TableForm>,
    reading: Reading,
    /// The salt from which the records without an id get one.
    salt: Option<Digest>,
    rivals: Rivals,
    /// The number of records so far. One line can have several.
    position: u64,
    /// The number of rows that `--only` has left out so far.
    left_out: u64,
}

impl Source {
    /// Opens a file.
    ///
    /// # Errors
    /// [`Failure`] (usage) when it cannot be read, or its format is unknown.
    pub fn open(path: &Path) -> Result<Self, Failure> {
        Self::open_as(path, &Reading::default())
    }

    /// Opens a file with options.
    ///
    /// # Errors
    /// As [`Source::open`].
    pub fn open_as(path: &Path, reading: &Reading) -> Result<Self, Failure> {
        Self::begin(path, reading).map_err(|error| {
            error
                .get_ref()
                .and_then(|error| error.downcast_ref::<FileFault>())
                .map_or_else(|| Failure::file(path, &error), |fault| fault.of(path))
        })
    }

    fn begin(path: &Path, reading: &Reading) -> std::io::Result<Self> {
        let head = text::head(path, reading.encoding)?;
        let text = text::open(path, reading.encoding)?;
        let (lines, table): (Box<dyn Iterator<Item = _> + Send>, _) = match Order::find(&head) {
            Some(order) => {
                let objects = Objects::new(BufReader::new(text), order, reading.mapping.clone());
                (Box::new(objects), None)
            }
            None => {
                let layout = Layout::find(&head, &reading.mapping)?;
                let table = TableForm::new(&layout, text.is_plain_utf8());
                (Box::new(Rows::new(text, layout)?), Some(table))
            }
        };

        Ok(Self {
            lines,
            second: None,
            table,
            reading: reading.clone(),
            salt: None,
            rivals: Rivals::default(),
            position: 0,
            left_out: 0,
        })
    }

    /// Gives each record that has no id one from `salt` and its position in the file.
    #[must_use]
    pub fn with_salt(mut self, salt: Digest) -> Self {
        self.salt = Some(salt);
        self
    }

    /// Refuses the rows that are among the `rivals`.
    #[must_use]
    pub fn without_rivals(mut self, rivals: Rivals) -> Self {
        self.rivals = rivals;
        self
    }

    /// Returns whether the rows are records, and neither endings nor statements of numbers.
    pub(crate) fn has_records(&self) -> bool {
        !self.reading.mapping.has_endings() && !self.has_numbers()
    }

    /// Returns whether each row states an account's number.
    pub(crate) fn has_numbers(&self) -> bool {
        self.reading.mapping.has_numbers()
    }

    /// Returns the format of the table, or `None` if the file is JSON.
    pub fn table(&self) -> Option<&TableForm> {
        self.table.as_ref()
    }

    /// Returns the number of rows that `--only` has left out so far.
    pub(crate) fn left_out(&self) -> u64 {
        self.left_out
    }

    fn next_selected(&mut self) -> Option<Result<Line, FileFault>> {
        loop {
            match self.lines.next()? {
                Ok(line) if line.outcome.is_left_out => self.left_out += 1,
                next => return Some(next),
            }
        }
    }
}

impl Iterator for Source {
    type Item = Result<Line, FileFault>;

    fn next(&mut self) -> Option<Self::Item> {
        let mut line = match self.second.take() {
            Some(second) => Ok(second),
            None => self.next_selected()?,
        };
        if let Ok(line) = &mut line {
            self.second = line.take_address(self.table.as_ref(), &self.reading.mapping);
        }

        if let (Ok(Line { record, .. }), Some(rounding)) = (&mut line, self.reading.rounding)
            && record
                .as_ref()
                .is_ok_and(|record| rounding.may_have_changed(&record.account))
        {
            *record = Err(rounded());
        }

        if let (Ok(line), Some(times)) = (&mut line, &self.reading.times) {
            times.put(&mut line.record, self.reading.mapping.phone_time());
        }

        if let Ok(Line { record, .. }) = &mut line
            && record.as_ref().is_ok_and(|row| self.rivals.contains(row))
        {
            *record = Err(rival_numbers("number"));
        }

        if let Ok(Line { record, .. }) = &mut line
            && let Ok(read) = record
            && let Err(error) = check_size(read, &self.reading.mapping)
        {
            *record = Err(error);
        }

        self.position += 1;
        if let (Ok(line), Some(salt)) = (&mut line, &self.salt)
            && let Ok(record) = &mut line.record
        {
            record
                .id
                .get_or_insert_with(|| record_id(salt, self.position));
        }

        Some(line)
    }
}

/// Refuses a record that is too large for an edge, and names its longest field. Such records could
/// take a call past its own limit, and the edge would then refuse the whole batch.
fn check_size(record: &RecordInput, mapping: &Mapping) -> Result<(), FieldError> {
    if serde_json::to_vec(record).is_ok_and(|json| json.len() <= RECORD_BYTES) {
        return Ok(());
    }

    let id = if mapping.has_numbers() {
        Field::FormerCustody
    } else {
        Field::Id
    };
    let phone = record.phone.as_ref();
    let ip = record.ip.as_ref();
    let longest = [
        (id, record.id.as_ref()),
        (Field::Account, Some(&record.account)),
        (Field::Residence, record.residence.as_ref()),
        (Field::Phone, phone.map(|phone| &phone.number)),
        (mapping.phone_time(), phone.map(|phone| &phone.confirmed_at)),
        (Field::Address, ip.map(|ip| &ip.address)),
        (Field::SeenAt, ip.map(|ip| &ip.seen_at)),
    ]
    .into_iter()
    .max_by_key(|(_, value)| value.map(String::len))
    .map_or("record", |(field, _)| field.name());

    let message = format!("the value is too long: a whole record has at most {RECORD_BYTES} bytes");
    Err(FieldError::new(longest, FieldErrorCode::TooLong, &message))
}
