//! The times that the console works out from an order's form, and saves at the desk. They are
//! stored among the typed fields of the arrival's notes.

use bailiwick_api::desk::{ArrivalNotes, TypedField};
use bailiwick_types::Timestamp;

/// The name of the deadline that the order sets itself.
pub const OWN_DEADLINE: &str = "utc.answer_by";
/// The name of the order's first entry, which is saved only if it ends the period.
pub const FIRST_ENTRY: &str = "utc.first_entry";

/// Returns the saved time with this name.
pub fn read(notes: &ArrivalNotes, name: &str) -> Option<Timestamp> {
    let field = notes.typed.iter().find(|field| field.name == name)?;
    Timestamp::parse_rfc3339(&field.value).ok()
}

/// Adds a time to the notes, if there is one.
pub fn add(notes: &mut ArrivalNotes, name: &str, time: Option<Timestamp>) {
    let field = time.map(|time| TypedField::new(name.to_owned(), time.to_string()));
    notes.typed.extend(field);
}
