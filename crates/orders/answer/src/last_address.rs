//! Tells an authority what was searched for an order for the last IP address.

use std::time::Duration;

use bailiwick_types::{Jurisdiction, Timestamp};
use serde::{Deserialize, Serialize};

use crate::formatting::format_minute;
use crate::language::Language;
use crate::texts::last_address as text;

/// When and where the last addresses of a request's accounts were looked for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastAddressSearch {
    /// When the records were selected.
    pub searched_at: Timestamp,
    /// The jurisdictions that were not asked.
    pub unasked: Unasked,
}

/// The jurisdictions that may have a later address than an answer gives.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unasked {
    /// Those that could not be asked about the accounts that the order names.
    pub named: Vec<Jurisdiction>,
    /// Those that could not be asked about the accounts that a search has found.
    pub found: Vec<Jurisdiction>,
}

impl Unasked {
    /// Returns whether every jurisdiction was asked.
    pub fn is_empty(&self) -> bool {
        self.named.is_empty() && self.found.is_empty()
    }

    /// Leaves out the jurisdictions that have answered for another request.
    pub(crate) fn without(&self, answered: &[Jurisdiction]) -> Self {
        let mut rest = self.clone();
        rest.named.retain(|place| !answered.contains(place));
        rest.found.retain(|place| !answered.contains(place));
        rest
    }

    /// Returns the reservation about an account, if it needs one.
    pub fn reservation(&self, is_found: bool, language: Language) -> Option<String> {
        let places = if is_found { &self.found } else { &self.named };
        let places: Vec<&str> = places.iter().map(Jurisdiction::as_str).collect();
        // The same row can have the result of those jurisdictions' own searches, so they were not
        // silent.
        let sentence = if is_found {
            text::only_where_found
        } else {
            text::unasked
        };
        (!places.is_empty()).then(|| sentence(language, &places.join(", ")))
    }
}

/// Says up to which minute `search` has looked in `place`. Its lookups end at `end`.
pub(crate) fn describe_search(
    search: &str,
    place: &str,
    end: Timestamp,
    language: Language,
) -> String {
    text::searched(language, search, place, &format_cutoff(end))
}

/// Says that `search` has found no last address of an account in `place`.
///
/// # Security
/// The sentence is the same if another jurisdiction has that address. If that jurisdiction refuses
/// the order, the letter must not show that it has records.
pub(crate) fn describe_none(search: &str, place: &str, language: Language) -> String {
    text::none(language, search, place)
}

/// Formats the last minute of a lookup that ends at `end`.
pub(crate) fn format_cutoff(end: Timestamp) -> String {
    format_minute(end.minus(Duration::from_mins(1)))
}
