//! Tells a clerk that an order matches more records than its limit allows, and offers the field that raises the limit.

use bailiwick_answer::Language;
use bailiwick_types::Jurisdiction;

use super::fields::Field;
use crate::page_error::PageError;
use crate::words::errors::Explanation;
use crate::words::{arrival, desk};

/// The name of the form field with the maximum number of records.
pub(super) const CAP_FIELD: &str = "cap";

/// Returns how many records an order matches at least, if it was refused for matching too many.
///
/// Counting can stop early, so more may exist.
pub(super) fn matched_records(error: &PageError) -> Option<u32> {
    let PageError::Refused { error, .. } = error else {
        return None;
    };
    error.matched_records()
}

/// Explains the refusal. `allowed` is the highest limit that the policy accepts.
pub(super) fn explain(language: Language, matched: u32, allowed: u32) -> Explanation {
    let text = if matched <= allowed {
        arrival::over_cap(language, matched)
    } else {
        arrival::over_policy(language, matched, allowed)
    };
    Explanation::plain(text)
}

/// The form that enters an order again with a higher limit, and with the clerk's other choices unchanged.
pub(super) struct RaiseForm {
    pub(super) hidden: Vec<(String, String)>,
    pub(super) fields: [Field; 1],
}

impl RaiseForm {
    /// Builds the form from the submitted fields, for the jurisdictions in which the limit was too low. Returns `None`
    /// if there are none.
    pub(super) fn new(
        language: Language,
        submitted: &[(String, String)],
        matches: &[(Jurisdiction, u32)],
    ) -> Option<Self> {
        let cap = matches.iter().map(|(_, matched)| *matched).max()?;
        let places = matches
            .iter()
            .map(|(jurisdiction, _)| ("place".to_owned(), jurisdiction.to_string()));
        Some(Self {
            hidden: submitted
                .iter()
                .filter(|(name, _)| name != CAP_FIELD && name != "place")
                .cloned()
                .chain(places)
                .collect(),
            fields: [cap_field(language, cap)],
        })
    }
}

/// Builds the field with the maximum number of records.
pub(super) fn cap_field(language: Language, cap: u32) -> Field {
    Field::typed(
        CAP_FIELD,
        language.of(desk::CAP),
        language.of(desk::CAP_HINT),
        "number",
        cap.to_string(),
    )
}
