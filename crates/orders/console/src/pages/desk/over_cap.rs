//! Tells a clerk that an order matches more records than its limit allows, and offers a higher
//! limit or consecutive periods.

use bailiwick_answer::Language;
use bailiwick_casework::entry_plan::Period;
use bailiwick_types::{Jurisdiction, Timestamp};

use super::fields::Field;
use crate::moments;
use crate::page_error::PageError;
use crate::words::errors::Explanation;
use crate::words::{arrival, desk};

/// The name of the form field with the maximum number of records.
pub(super) const CAP_FIELD: &str = "cap";
/// The name of the form field with the number of consecutive periods.
pub(super) const PERIODS_FIELD: &str = "periods";
/// The name of the form field with each jurisdiction in which the period is divided.
pub(super) const DIVIDE_FIELD: &str = "divide";

/// Describes one of the consecutive periods.
pub(super) fn describe_period(language: Language, from: Timestamp, to: Timestamp) -> String {
    let [from, to] = [from, to].map(|at| moments::at(language, at));
    arrival::part_of_period(language, &from, &to)
}

/// Returns how many records an order matches at least, if it was refused for matching too many.
///
/// Counting can stop early, so more may exist.
pub(super) fn matched_records(error: &PageError) -> Option<u32> {
    let PageError::Refused { error, .. } = error else {
        return None;
    };
    error.matched
}

/// Explains the refusal. `allowed` is the highest limit that the policy accepts.
pub(super) fn explain(
    language: Language,
    matched: u32,
    allowed: u32,
    can_divide: bool,
) -> Explanation {
    let text = if matched <= allowed {
        arrival::over_cap(language, matched)
    } else if can_divide {
        arrival::needs_periods(language, matched, allowed)
    } else {
        arrival::over_policy(language, matched, allowed)
    };
    Explanation::plain(text)
}

/// The form that enters an order again with a higher limit, and with the clerk's other choices
/// unchanged.
pub(super) struct RaiseForm {
    pub(super) title: &'static str,
    /// The consecutive periods that it enters where the highest limit is too low.
    pub(super) periods: Vec<String>,
    pub(super) hidden: Vec<(String, String)>,
    pub(super) fields: [Field; 1],
}

impl RaiseForm {
    /// Builds the form from the submitted fields, for the jurisdictions in which the limit was too
    /// low. Returns `None` if there are none.
    pub(super) fn new(
        language: Language,
        submitted: &[(String, String)],
        matches: &[(Jurisdiction, u32)],
        allowed: u32,
        periods: &[Period],
    ) -> Option<Self> {
        let cap = matches.iter().map(|(_, matched)| *matched).max()?;
        let jurisdictions = matches
            .iter()
            .map(|(jurisdiction, _)| ("place".to_owned(), jurisdiction.to_string()));
        let divided = matches
            .iter()
            .filter(|(_, matched)| *matched > allowed)
            .map(|(jurisdiction, _)| (DIVIDE_FIELD.to_owned(), jurisdiction.to_string()));

        let count = (cap > allowed).then(|| (PERIODS_FIELD.to_owned(), periods.len().to_string()));
        Some(Self {
            title: language.of(if cap > allowed {
                arrival::ENTER_PERIODS
            } else {
                arrival::RAISE_CAP
            }),
            periods: periods
                .iter()
                .map(|period| describe_period(language, period.from, period.to))
                .collect(),
            hidden: submitted
                .iter()
                .filter(|(name, _)| {
                    ![CAP_FIELD, PERIODS_FIELD, DIVIDE_FIELD, "place"].contains(&name.as_str())
                })
                .cloned()
                .chain(jurisdictions)
                .chain(divided)
                .chain(count)
                .collect(),
            fields: [cap_field(language, cap.min(allowed))],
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
