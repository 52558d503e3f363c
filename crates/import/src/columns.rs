//! Which field of a record a column holds, by its heading or by `--map`.
//!
//! Headings match regardless of case, spaces, underscores and dots: `Confirmed At` is
//! `confirmed_at`, and `phone.number`, which programs write when they flatten the API's JSON, is
//! `phone`.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bailiwick_client::normalise::RecordRow;
use bailiwick_service::failure::Failure;

/// The column with the reason in a file of refused rows; an import ignores it.
pub const REFUSED: &str = "refused";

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
    /// When it was confirmed.
    ConfirmedAt,
    /// An IP address.
    Address,
    /// Its source port.
    Port,
    /// `tcp` or `udp`.
    Transport,
    /// What happened.
    Event,
    /// When the address was seen.
    SeenAt,
    /// The clock's error in milliseconds.
    AccuracyMs,
    /// When a phone number ended; only in a file of endings.
    EndedAt,
}

/// Stands for the number in a row of endings, so that its time is read like that of a confirmation.
pub(crate) const ENDED: &str = "ended";

/// Every field with its names: the column's first, then the API's path.
const FIELDS: [(Field, &str, &str); 12] = [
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
];

impl Field {
    /// The column's name.
    pub fn name(self) -> &'static str {
        FIELDS
            .iter()
            .find(|(field, ..)| *field == self)
            .map_or("", |(_, name, _)| name)
    }

    /// The path in the API's JSON.
    pub fn path(self) -> &'static str {
        FIELDS
            .iter()
            .find(|(field, ..)| *field == self)
            .map_or("", |(.., path)| path)
    }

    /// Whether only a phone number has it.
    pub(super) fn is_of_phone(self) -> bool {
        matches!(self, Self::Phone | Self::ConfirmedAt)
    }

    /// Whether only an address has it.
    pub(super) fn is_of_address(self) -> bool {
        use Field::{AccuracyMs, Address, Event, Port, SeenAt, Transport};
        matches!(
            self,
            Address | Port | Transport | Event | SeenAt | AccuracyMs
        )
    }

    fn named(heading: &str) -> Option<Self> {
        let heading = folded(heading);
        let is_it = |(_, name, path): &&(Self, &str, &str)| {
            folded(name) == heading || folded(path) == heading
        };
        FIELDS.iter().find(is_it).map(|(field, ..)| *field)
    }

    /// Puts a column's text into a row.
    pub fn put(self, row: &mut RecordRow, text: String) {
        let place = match self {
            Self::Id => &mut row.id,
            Self::Account => &mut row.account,
            Self::Residence => &mut row.residence,
            Self::Phone => &mut row.phone,
            Self::ConfirmedAt => &mut row.confirmed_at,
            Self::Address => &mut row.address,
            Self::Port => &mut row.port,
            Self::Transport => &mut row.transport,
            Self::Event => &mut row.event,
            Self::SeenAt => &mut row.seen_at,
            Self::AccuracyMs => &mut row.accuracy_ms,
            Self::EndedAt => {
                row.phone = Some(ENDED.to_owned());
                &mut row.confirmed_at
            }
        };
        *place = Some(text);
    }
}

/// What a column holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Column {
    /// A field of the record.
    Holds(Field),
    /// It is ignored on purpose.
    LeftOut,
    /// Unknown.
    Unknown,
}

/// The meaning of headings, as given with `--map`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Mapping {
    said: BTreeMap<String, ColumnOverride>,
    ignores_unknown: bool,
    has_endings: bool,
}

/// What the caller says about a heading.
#[derive(Clone, Debug)]
struct ColumnOverride {
    /// As it is on the command line.
    text: String,
    column: Column,
    /// Whether a file has the heading. All copies know it, whichever of them reads the file.
    is_found: Arc<AtomicBool>,
}

impl PartialEq for ColumnOverride {
    fn eq(&self, other: &Self) -> bool {
        (&self.text, self.column) == (&other.text, other.column)
    }
}

impl Eq for ColumnOverride {}

impl Mapping {
    /// Reads `HEADING=FIELD` and `HEADING=`, which leaves a column out.
    ///
    /// # Errors
    /// [`Failure`] (usage) names the unknown field.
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
            has_endings: false,
        })
    }

    /// The same for a file whose rows end phone numbers, if `has_endings`. Its other fields of records are ignored.
    #[must_use]
    pub fn with_endings(self, has_endings: bool) -> Self {
        Self {
            has_endings,
            ..self
        }
    }

    /// Whether the rows end phone numbers.
    pub(crate) fn has_endings(&self) -> bool {
        self.has_endings
    }

    /// What the column of a heading is.
    pub fn column(&self, heading: &str) -> Column {
        match self.named_column(heading) {
            Column::Holds(Field::EndedAt) if self.has_endings => Column::Holds(Field::EndedAt),
            Column::Holds(Field::EndedAt) if self.ignores_unknown => Column::LeftOut,
            Column::Holds(Field::EndedAt) => Column::Unknown,
            column @ Column::Holds(Field::Account | Field::Residence) => column,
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
        match Field::named(heading) {
            Some(field) => Column::Holds(field),
            // A column without a name has row numbers, as some programs write them.
            None if name.is_empty() || name == REFUSED || self.ignores_unknown => Column::LeftOut,
            None => Column::Unknown,
        }
    }

    /// Whether the caller leaves this very heading out.
    pub(super) fn leaves_out(&self, heading: &str) -> bool {
        self.said
            .get(&folded(heading))
            .is_some_and(|said| said.column == Column::LeftOut)
    }

    /// What the caller says about headings that were in no file so far. One that is left out may well be missing.
    pub fn without_effect(&self) -> impl Iterator<Item = &str> {
        let is_without = |said: &&ColumnOverride| {
            said.column != Column::LeftOut && !said.is_found.load(Ordering::Relaxed)
        };
        self.said
            .values()
            .filter(is_without)
            .map(|said| said.text.as_str())
    }

    /// Whether nothing was given.
    pub fn is_plain(&self) -> bool {
        self.said.is_empty() && !self.ignores_unknown && !self.has_endings
    }
}

fn folded(heading: &str) -> String {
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

    /// With a slip in it and --ignore-unknown, a residence would be lost, and the records in another state's custody.
    #[test]
    fn a_heading_that_no_file_has_is_known() {
        let said = ["Land=residence", "Nutzer=account", "Notiz="].map(str::to_owned);
        let mapping = Mapping::new(&said, true).unwrap();
        let _ = mapping.clone().column("nutzer");
        assert!(mapping.without_effect().eq(["Land=residence"]));
    }
}
