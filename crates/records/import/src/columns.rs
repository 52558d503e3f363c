//! Maps a file's columns to the fields of a record, by their headings or by the `--map` option.
//!
//! Headings match regardless of case, spaces, underscores and dots, so `Confirmed At` is
//! `confirmed_at`. Flattened paths of the API's JSON also match, so `phone.number` is `phone`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};

use bailiwick_api::edge::{FieldError, FieldErrorCode, PhoneInput, RecordInput};
use bailiwick_client::normalise::RecordRow;
use bailiwick_daemon::failure::Failure;
use bailiwick_locks::lock;
use clap::ValueEnum;

use super::number_rows;
use super::outcome::comparable;

/// The column with the reason in a file of refused rows; an import ignores it.
pub const REFUSED: &str = "refused";

/// Returns whether a heading is that of the column [`REFUSED`].
pub(super) fn is_refusal_heading(heading: &str) -> bool {
    folded(heading) == REFUSED
}

/// A field of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Field {
    /// The record's id.
    Id,
    /// The account id.
    Account,
    /// The residence.
    Residence,
    /// A phone number.
    Phone,
    /// The time at which the phone number was confirmed.
    ConfirmedAt,
    /// An IP address.
    Address,
    /// The source port used with the IP address.
    Port,
    /// `tcp` or `udp`.
    Transport,
    /// The event for which the address was used, such as a login.
    Event,
    /// When the address was seen.
    SeenAt,
    /// The clock's error in milliseconds.
    AccuracyMs,
    /// The time at which an account lost its phone number. It appears only in files that list
    /// numbers no longer in use.
    EndedAt,
    /// The time from which an account has had a number, or none. It appears only in files that
    /// state accounts' numbers.
    Since,
    /// The account's previous residence, in the same files.
    FormerCustody,
}

/// Every field with its column name and its path in the API's JSON.
const FIELDS: [(Field, &str, &str); 14] = [
    (Field::Id, "id", "id"),
    (Field::Account, "account", "account"),
    (Field::Residence, "residence", "residence"),
    (Field::Phone, "phone", "phone.number"),
    (Field::ConfirmedAt, "confirmed_at", "phone.confirmed_at"),
    (Field::Address, "address", "ip.address"),
    (Field::Port, "port", "ip.port"),
    (Field::Transport, "transport", "ip.transport"),
    (Field::Event, "event", "ip.event"),
    (Field::SeenAt, "seen_at", "ip.seen_at"),
    (Field::AccuracyMs, "accuracy_ms", "ip.accuracy_ms"),
    (Field::EndedAt, "ended_at", "ended_at"),
    (Field::Since, "since", "since"),
    (Field::FormerCustody, "former_custody", "former_custody"),
];

impl Field {
    /// Returns the field's column name.
    pub fn name(self) -> &'static str {
        FIELDS
            .iter()
            .find(|(field, ..)| *field == self)
            .map_or("", |(_, name, _)| name)
    }

    /// Returns the field's path in the API's JSON.
    pub fn path(self) -> &'static str {
        FIELDS
            .iter()
            .find(|(field, ..)| *field == self)
            .map_or("", |(.., path)| path)
    }

    /// Returns whether the field belongs only to phone number records.
    pub(super) fn is_of_phone(self) -> bool {
        matches!(self, Self::Phone | Self::ConfirmedAt)
    }

    /// Returns whether the field belongs only to IP address records.
    pub(super) fn is_of_address(self) -> bool {
        use Field::{AccuracyMs, Address, Event, Port, SeenAt, Transport};
        matches!(
            self,
            Address | Port | Transport | Event | SeenAt | AccuracyMs
        )
    }

    /// Returns whether the field's value is a time.
    pub(super) fn is_time(self) -> bool {
        use Field::{ConfirmedAt, EndedAt, SeenAt, Since};
        matches!(self, ConfirmedAt | SeenAt | EndedAt | Since)
    }

    fn named(heading: &str) -> Option<Self> {
        let heading = folded(heading);
        let is_it = |(_, name, path): &&(Self, &str, &str)| {
            folded(name) == heading || folded(path) == heading
        };
        FIELDS.iter().find(is_it).map(|(field, ..)| *field)
    }

    /// Stores `text` as this field's value in `row`.
    pub fn put(self, row: &mut RecordRow, text: String) {
        let place = match self {
            Self::Id | Self::FormerCustody => &mut row.id,
            Self::Account => &mut row.account,
            Self::Residence => &mut row.residence,
            Self::Phone => &mut row.phone,
            Self::ConfirmedAt | Self::EndedAt | Self::Since => &mut row.confirmed_at,
            Self::Address => &mut row.address,
            Self::Port => &mut row.port,
            Self::Transport => &mut row.transport,
            Self::Event => &mut row.event,
            Self::SeenAt => &mut row.seen_at,
            Self::AccuracyMs => &mut row.accuracy_ms,
        };
        *place = Some(text);
    }
}

/// The meaning of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Column {
    /// A field of the record.
    Holds(Field),
    /// The column is deliberately ignored.
    LeftOut,
    /// The column's heading is not recognised.
    Unknown,
}

/// The texts before which an export has put an apostrophe, so that no spreadsheet evaluates them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Apostrophes {
    /// Every text.
    All,
    /// Only texts that begin with =, +, - or @.
    Formulas,
}

/// What the user has said about a file's columns, with `--map` and similar options.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Mapping {
    said: BTreeMap<String, ColumnOverride>,
    ignores_unknown: bool,
    has_endings: bool,
    has_numbers: bool,
    apostrophes: Option<Apostrophes>,
    /// The values that a row must have to be imported, by their [`folded`] headings.
    only: BTreeMap<String, BTreeSet<String>>,
    /// The [`folded`] headings of the columns that the user has declared sound.
    unchecked: BTreeSet<String>,
    ignored: IgnoredColumns,
}

/// The maximum number of ignored columns that are named. JSON objects can have any number of keys.
const NAMED_COLUMNS: usize = 50;

/// The columns that `--ignore-unknown` has dropped so far. All clones of a mapping share them, and
/// they do not affect whether two mappings are equal.
#[derive(Clone, Debug, Default)]
struct IgnoredColumns(Arc<Mutex<BTreeSet<String>>>);

impl IgnoredColumns {
    fn lock(&self) -> MutexGuard<'_, BTreeSet<String>> {
        lock(&self.0)
    }
}

impl PartialEq for IgnoredColumns {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for IgnoredColumns {}

/// One `--map` option, which gives the meaning of a heading.
#[derive(Clone, Debug)]
struct ColumnOverride {
    /// The option's text as given on the command line.
    text: String,
    column: Column,
    /// Whether a file has had this heading. The flag is shared by all clones of the mapping.
    is_found: Arc<AtomicBool>,
}

impl PartialEq for ColumnOverride {
    fn eq(&self, other: &Self) -> bool {
        (&self.text, self.column) == (&other.text, other.column)
    }
}

impl Eq for ColumnOverride {}

impl Mapping {
    /// Parses `--map` options. `HEADING=FIELD` assigns a column to a field, and `HEADING=` ignores
    /// the column.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if an option is malformed or names an unknown field.
    pub fn new(said: &[String], ignores_unknown: bool) -> Result<Self, Failure> {
        let read = |text: &String| {
            let (heading, field) = text.rsplit_once('=').ok_or_else(|| {
                let what = format!("--map {text} does not name a field");
                Failure::usage(
                    what,
                    "it has no equals sign",
                    "write it like this: --map 'User ID=account'",
                )
            })?;

            let column = match (field.trim(), Field::named(field)) {
                ("", _) => Column::LeftOut,
                (_, Some(field)) => Column::Holds(field),
                ("number", _) => Column::Holds(Field::Phone),
                (other, None) => {
                    let names: Vec<&str> = FIELDS.iter().map(|(_, name, _)| *name).collect();
                    let what = format!("--map {text}: {other} is not a field of a record");
                    let why = format!("the fields are {}", names.join(", "));
                    return Err(Failure::usage(what, why, "use one of them"));
                }
            };

            let said = ColumnOverride {
                text: text.clone(),
                column,
                is_found: Arc::default(),
            };
            Ok((folded(heading), said))
        };

        Ok(Self {
            said: said.iter().map(read).collect::<Result<_, _>>()?,
            ignores_unknown,
            ..Self::default()
        })
    }

    /// Sets whether each row reports that an account no longer has its phone number. If so, the
    /// columns that only records have are ignored.
    #[must_use]
    pub fn with_endings(self, has_endings: bool) -> Self {
        Self {
            has_endings,
            ..self
        }
    }

    /// Returns whether each row of the file reports that an account no longer has its phone number.
    pub(crate) fn has_endings(&self) -> bool {
        self.has_endings
    }

    /// Sets whether each row states an account's number, as in `POST /v1/numbers`.
    #[must_use]
    pub fn with_numbers(self, has_numbers: bool) -> Self {
        Self {
            has_numbers,
            ..self
        }
    }

    /// Returns whether each row of the file states an account's number.
    pub(crate) fn has_numbers(&self) -> bool {
        self.has_numbers
    }

    /// Sets which texts have an apostrophe that is not part of their value.
    #[must_use]
    pub fn with_apostrophes(self, apostrophes: Option<Apostrophes>) -> Self {
        Self {
            apostrophes,
            ..self
        }
    }

    pub(crate) fn apostrophes(&self) -> Option<Apostrophes> {
        self.apostrophes
    }

    /// Parses `--only` options. A row is imported if each of their columns has one of the values
    /// that they give for it.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if an option is not of the form `HEADING=VALUE`.
    pub fn with_only(mut self, conditions: &[String]) -> Result<Self, Failure> {
        for text in conditions {
            let (heading, value) = text.split_once('=').ok_or_else(|| {
                Failure::usage(
                    format!("--only {text} does not name a value"),
                    "it has no equals sign",
                    "write it like this: --only 'type=LOGIN'",
                )
            })?;
            let values = self.only.entry(folded(heading)).or_default();
            values.insert(comparable(value));
        }
        Ok(self)
    }

    pub(crate) fn only(&self) -> &BTreeMap<String, BTreeSet<String>> {
        &self.only
    }

    /// Sets the columns that are imported even if they look wrong as a whole. Each is named by its
    /// heading or its field.
    #[must_use]
    pub fn with_skipped_checks(self, columns: &[String]) -> Self {
        Self {
            unchecked: columns.iter().map(|column| folded(column)).collect(),
            ..self
        }
    }

    /// Returns whether the user has declared the column with this [`folded`] heading sound.
    pub(crate) fn skips_check(&self, heading: &str) -> bool {
        self.unchecked.contains(heading)
    }

    /// Returns whether the user has declared the column of this field sound.
    pub(crate) fn skips_check_of(&self, field: Field) -> bool {
        self.unchecked.iter().any(|heading| {
            let said = self.said.get(heading).map(|said| said.column);
            said == Some(Column::Holds(field)) || self.field(heading) == Some(field)
        })
    }

    /// Returns whether an empty value of this field says something, and so differs from an absent
    /// one.
    pub(crate) fn keeps_empty(&self, field: Field) -> bool {
        self.has_numbers && field == Field::Phone
    }

    /// Returns the field that has the time of a row about a phone number.
    pub(crate) fn phone_time(&self) -> Field {
        if self.has_endings {
            Field::EndedAt
        } else if self.has_numbers {
            Field::Since
        } else {
            Field::ConfirmedAt
        }
    }

    /// Parses a row's values. An ending takes the form of a phone record with the time of its end,
    /// and its number is empty if the row names none.
    pub(crate) fn read(&self, mut row: RecordRow) -> Result<RecordInput, FieldError> {
        if self.has_numbers {
            return number_rows::read(row);
        }
        if !self.has_endings {
            return row.read();
        }

        let is_filled = |cell: &String| !cell.trim().is_empty();
        let Some(ended_at) = row.confirmed_at.take().filter(is_filled) else {
            let message = "missing value: give the time at which the number ended";
            return Err(FieldError::new(
                "ended_at",
                FieldErrorCode::Missing,
                message,
            ));
        };

        let phone = PhoneInput {
            number: row.phone.take().filter(is_filled).unwrap_or_default(),
            confirmed_at: ended_at,
        };

        Ok(RecordInput {
            phone: Some(phone),
            ..row.read()?
        })
    }

    /// Returns the meaning of the column with this heading.
    pub fn column(&self, heading: &str) -> Column {
        match self.named_column(heading) {
            Column::Holds(field) if !self.allows(field) => Column::Unknown,
            column if self.has_numbers => column,
            Column::Holds(Field::EndedAt) if self.has_endings => Column::Holds(Field::EndedAt),
            Column::Holds(Field::EndedAt) if self.ignores_unknown => Column::LeftOut,
            Column::Holds(Field::EndedAt) => Column::Unknown,
            column
            @ Column::Holds(Field::Account | Field::Residence | Field::Phone | Field::Id) => column,
            Column::Holds(_) if self.has_endings => Column::LeftOut,
            column => column,
        }
    }

    fn named_column(&self, heading: &str) -> Column {
        let name = folded(heading);
        if let Some(said) = self.said.get(&name) {
            said.is_found.store(true, Ordering::Relaxed);
            return said.column;
        }
        match self.field(heading) {
            Some(field) => Column::Holds(field),
            // Some programs write row numbers in a column without a heading.
            None if name.is_empty() || name == REFUSED || self.ignores_unknown => Column::LeftOut,
            None if self.only.contains_key(&name) => Column::LeftOut,
            None => Column::Unknown,
        }
    }

    /// Returns the field that a heading names. Only a record calls its number `phone`.
    fn field(&self, heading: &str) -> Option<Field> {
        let is_number = (self.has_endings || self.has_numbers) && folded(heading) == "number";
        Field::named(heading)
            .filter(|field| self.allows(*field))
            .or(is_number.then_some(Field::Phone))
    }

    /// Returns whether this kind of file can have a field.
    fn allows(&self, field: Field) -> bool {
        match field {
            Field::Account | Field::Residence | Field::Phone => true,
            Field::Since | Field::FormerCustody => self.has_numbers,
            _ => !self.has_numbers,
        }
    }

    /// Returns whether a `--map` option explicitly ignores this heading.
    pub(super) fn leaves_out(&self, heading: &str) -> bool {
        self.said
            .get(&folded(heading))
            .is_some_and(|said| said.column == Column::LeftOut)
    }

    /// Returns the `--map` options whose heading has not appeared in any file so far. Options that
    /// ignore a column are not listed, because that column may well be absent.
    pub fn without_effect(&self) -> impl Iterator<Item = &str> {
        let is_without = |said: &&ColumnOverride| {
            said.column != Column::LeftOut && !said.is_found.load(Ordering::Relaxed)
        };
        self.said
            .values()
            .filter(is_without)
            .map(|said| said.text.as_str())
    }

    /// Remembers a column under the name `shown`, if only `--ignore-unknown` leaves it out.
    pub(super) fn note_ignored(&self, heading: &str, shown: impl FnOnce() -> String) {
        let name = folded(heading);
        let is_expected = name.is_empty()
            || name == REFUSED
            || self.said.contains_key(&name)
            || self.only.contains_key(&name);
        if self.ignores_unknown && !is_expected && self.field(heading).is_none() {
            let mut ignored = self.ignored.lock();
            if ignored.len() < NAMED_COLUMNS {
                ignored.insert(shown());
            }
        }
    }

    /// Returns the columns that `--ignore-unknown` has dropped from the rows read so far.
    pub fn ignored(&self) -> Vec<String> {
        self.ignored.lock().iter().cloned().collect()
    }

    /// Returns whether the import has no options that change the meaning of columns, such as
    /// `--map`, so that all defaults apply.
    pub fn is_plain(&self) -> bool {
        self.said.is_empty()
            && !self.ignores_unknown
            && !self.has_endings
            && !self.has_numbers
            && self.apostrophes.is_none()
            && self.only.is_empty()
    }
}

pub(crate) fn folded(heading: &str) -> String {
    heading
        .chars()
        .filter(|c| c.is_alphanumeric())
        .flat_map(char::to_lowercase)
        .collect()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use super::*;

    #[test]
    fn headings_match_as_people_write_them() {
        let mapping = Mapping::default();
        for (heading, field) in [
            ("Account", Field::Account),
            ("CONFIRMED AT", Field::ConfirmedAt),
            ("seenAt", Field::SeenAt),
            ("phone.number", Field::Phone),
            ("IP address", Field::Address),
            ("accuracy-ms", Field::AccuracyMs),
        ] {
            assert_eq!(mapping.column(heading), Column::Holds(field), "{heading}");
        }
        assert_eq!(mapping.column("e-mail"), Column::Unknown);
        assert_eq!(mapping.column(""), Column::LeftOut);
        assert_eq!(mapping.column("refused"), Column::LeftOut);
    }

    #[test]
    fn the_caller_names_other_headings() {
        let said = ["User ID=account".to_owned(), "e-mail=".to_owned()];
        let mapping = Mapping::new(&said, false).unwrap();
        assert_eq!(mapping.column("user_id"), Column::Holds(Field::Account));
        assert_eq!(mapping.column("e-mail"), Column::LeftOut);
        assert_eq!(mapping.column("notes"), Column::Unknown);
        assert!(Mapping::new(&["a=b".to_owned()], false).is_err());
        assert!(Mapping::new(&["account".to_owned()], false).is_err());
    }

    /// With a mistyped `--map` and `--ignore-unknown`, the residence would be dropped, and the
    /// records would go to the wrong jurisdiction.
    #[test]
    fn unused_map_options_are_reported() {
        let said = ["Land=residence", "Nutzer=account", "Notiz="].map(str::to_owned);
        let mapping = Mapping::new(&said, true).unwrap();
        let _ = mapping.clone().column("nutzer");
        assert!(mapping.without_effect().eq(["Land=residence"]));
    }
}
