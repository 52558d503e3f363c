//! Decides which fields of the order's form a choice makes needless.
//!
//! The page hides such a field while it is empty. The page's script also hides it as soon as the
//! choice is made, and then does not send it. A value that arrives nevertheless is never dropped:
//! its field stays in view, and a period that contradicts the choice is refused.

use bailiwick_order_files::Draft;

use super::extent::EXTENT;
use super::until::{PERIOD_END, PERIOD_START};

/// A field of the form, with some of its values.
type Answers = (&'static str, &'static [&'static str]);

const LAST: Answers = ("scope.last_address", &["true"]);
/// The answers to "What is asked for?" that stand for [`LAST`].
const ASKED_LAST: Answers = ("asked", &["last", "number-last"]);
const NO_EMERGENCY: Answers = ("priority", &["routine", "high"]);
/// An order that asks for something else can still get the last address, and reviewers must see
/// that.
const OTHER_EXTENT: Answers = (EXTENT, &["other"]);

/// Returns the answers that make a field needless.
fn needless_after(field: &str) -> &'static [Answers] {
    match field {
        EXTENT => &[LAST, ASKED_LAST],
        PERIOD_START => &[LAST, ASKED_LAST, (EXTENT, &["all", "other"])],
        PERIOD_END => &[LAST, ASKED_LAST, (EXTENT, &["to-date", "all", "other"])],
        "threat.victim" | "threat.statement" => &[NO_EMERGENCY],
        _ => &[],
    }
}

/// Returns whether an order's other fields leave no need for this one.
pub(super) fn is_needless(order: &Draft, field: &str) -> bool {
    let has = |(key, words): &Answers| order.value(key).is_some_and(|word| words.contains(&word));
    needless_after(field).iter().any(has) && !(field == EXTENT && has(&OTHER_EXTENT))
}

/// Lists the `typed` fields that contradict the rest of the order. Any order may state a threat.
pub(super) fn contradictions(order: &Draft, typed: &Draft) -> Vec<&'static str> {
    [EXTENT, PERIOD_START, PERIOD_END]
        .into_iter()
        .filter(|field| typed.value(field).is_some_and(|value| value != "stated"))
        .filter(|field| is_needless(order, field))
        .collect()
}

/// Returns CSS selectors, one of which the form matches whenever its choices make a field needless.
pub(super) fn selectors(field: &str) -> Vec<String> {
    let exception = match field {
        EXTENT => format!(":not({})", selector(&OTHER_EXTENT)),
        _ => String::new(),
    };
    needless_after(field)
        .iter()
        .map(|answers| selector(answers) + &exception)
        .collect()
}

/// Returns a CSS selector for a form that shows one of these answers.
pub(super) fn selector((key, words): &Answers) -> String {
    let values: Vec<String> = words.iter().map(|word| format!("[value={word}]")).collect();
    let key = key.replace('.', "\\.");
    let values = values.join(",");
    format!(":has(:not([hidden])>#{key} :is({values}):checked)")
}
