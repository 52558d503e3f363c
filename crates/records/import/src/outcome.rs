//! Reads the columns that say what happened in a row, such as `type`, `success` or
//! `phone_verified`. They are no fields of a record, but they decide whether the row may become
//! one.
//!
//! `--only` selects rows by such a column. Without it, an ignored column can still deny a row: a
//! stranger's failed login must not reach a court as the user's own. Both the heading and the value
//! must say so, because any name or remark may contain a word such as "error".

use bailiwick_api::edge::{FieldError, RecordInput};
use bailiwick_client::normalise::written_value::is_placeholder;

use super::columns::{Column, Mapping, REFUSED, folded};
use super::fault::FileFault;

/// The words of a heading whose column is set if something went wrong.
const FAILURE_WORDS: [&str; 7] = [
    "error",
    "failed",
    "failure",
    "denied",
    "impersonated",
    "impersonation",
    "impersonator",
];
/// The words of a heading whose column is true if all went well.
const SUCCESS_WORDS: [&str; 5] = ["success", "successful", "succeeded", "ok", "authenticated"];
/// The words of a heading whose column names an event or its result.
const EVENT_WORDS: [&str; 11] = [
    "type",
    "kind",
    "event",
    "action",
    "activity",
    "operation",
    "status",
    "result",
    "outcome",
    "reason",
    "message",
];
/// The words of a heading whose column says whether a phone number is confirmed, if one of the
/// [`PHONE_WORDS`] goes with them.
const CONFIRMATION_WORDS: [&str; 4] = ["verified", "confirmed", "verification", "status"];
const PHONE_WORDS: [&str; 5] = ["phone", "number", "mobile", "msisdn", "sms"];
/// The words that leave a heading's meaning as it is. With any other word, the column is about
/// something else, as `payment_status` and `failed_attempts` are.
const NEUTRAL_WORDS: [&str; 20] = [
    "is",
    "was",
    "has",
    "by",
    "id",
    "name",
    "code",
    "description",
    "details",
    "data",
    "login",
    "logon",
    "signin",
    "sign",
    "log",
    "in",
    "auth",
    "authentication",
    "http",
    "response",
];

/// The ways to write "no".
const NO: [&str; 5] = ["false", "f", "no", "n", "0"];
/// Parts of the names of events that failed, or that somebody else caused.
const DENYING_PARTS: [&str; 10] = [
    "fail",
    "error",
    "denied",
    "invalid",
    "wrong",
    "incorrect",
    "reject",
    "unauthori",
    "unsuccess",
    "impersonat",
];
/// Whole values that mean the same: Auth0's codes of failed logins, and HTTP's.
const DENYING_CODES: [&str; 6] = ["false", "f", "fp", "fu", "401", "403"];

/// What a column says about its row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Meaning {
    Failure,
    Success,
    Event,
    Confirmation,
}

impl Meaning {
    fn of(heading: &str) -> Option<Self> {
        let words = words(heading);
        let has = |list: &[&str]| words.iter().any(|word| list.contains(&word.as_str()));
        let has_only = |lists: &[&[&str]]| {
            let is_known = |word: &String| lists.iter().any(|list| list.contains(&word.as_str()));
            words.iter().all(is_known)
        };

        if has(&PHONE_WORDS) {
            let is_known = has_only(&[&PHONE_WORDS, &CONFIRMATION_WORDS, &NEUTRAL_WORDS]);
            (is_known && has(&CONFIRMATION_WORDS)).then_some(Self::Confirmation)
        } else if !has_only(&[&FAILURE_WORDS, &SUCCESS_WORDS, &EVENT_WORDS, &NEUTRAL_WORDS]) {
            None
        } else if has(&FAILURE_WORDS) {
            Some(Self::Failure)
        } else if has(&SUCCESS_WORDS) {
            Some(Self::Success)
        } else {
            has(&EVENT_WORDS).then_some(Self::Event)
        }
    }

    /// Returns whether a [`comparable`] value says that the row is not the user's own.
    fn denies(self, value: &str) -> bool {
        let is_no = NO.contains(&value);
        let is_failure = || {
            DENYING_CODES.contains(&value) || DENYING_PARTS.iter().any(|part| value.contains(part))
        };
        match self {
            Self::Failure => !is_no && !matches!(value, "" | "ok" | "success"),
            Self::Success => is_no || is_failure(),
            Self::Event => is_failure(),
            Self::Confirmation => {
                is_no || is_failure() || matches!(value, "unverified" | "unconfirmed" | "pending")
            }
        }
    }

    /// Returns whether such a column concerns this row. An account without a number has no
    /// confirmed one either.
    fn concerns(self, record: &Result<RecordInput, FieldError>) -> bool {
        let record = record.as_ref().ok();
        let phone = record.and_then(|record| record.phone.as_ref());
        let has_number = phone.is_some_and(|phone| !phone.number.is_empty());
        has_number || self != Self::Confirmation && record.is_none_or(|record| record.ip.is_some())
    }
}

/// Splits a heading such as `eventType` or `Login status` into words in lower case.
fn words(heading: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut last = ' ';
    for c in heading.chars() {
        if last.is_lowercase() && c.is_uppercase() {
            spaced.push(' ');
        }
        spaced.push(if c.is_alphanumeric() { c } else { ' ' });
        last = c;
    }
    spaced.split_whitespace().map(str::to_lowercase).collect()
}

/// Returns a value in lower case, and without an export's apostrophe. A missing value is empty.
pub(super) fn comparable(value: &str) -> String {
    let value = value.trim().trim_start_matches('\'');
    if is_placeholder(value, true) {
        String::new()
    } else {
        value.to_lowercase()
    }
}

/// The heading of a column, or the path of a field in JSON.
pub(super) struct Heading {
    text: String,
    folded: String,
    /// What the column says about its rows, if it is ignored and may deny them.
    meaning: Option<Meaning>,
}

impl Heading {
    pub(super) fn new(text: &str, mapping: &Mapping) -> Self {
        let folded = folded(text);
        let may_deny = |_: &Meaning| {
            !matches!(mapping.column(text), Column::Holds(_))
                && !mapping.has_endings()
                && !mapping.only().contains_key(&folded)
                && !mapping.skips_check(&folded)
        };
        Self {
            text: text.replace('\n', " "),
            meaning: Meaning::of(text).filter(may_deny),
            folded,
        }
    }
}

/// What a row's other columns say about it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Outcome {
    /// Whether `--only` leaves the row out.
    pub(super) is_left_out: bool,
    /// The first ignored column which says that the row is not the user's own.
    pub(super) denial: Option<Denial>,
}

impl Outcome {
    /// Reads the `values` of a row that has given this `record`.
    pub(super) fn read<'a>(
        values: impl Iterator<Item = (&'a Heading, &'a str)> + Clone,
        record: &Result<RecordInput, FieldError>,
        mapping: &Mapping,
    ) -> Self {
        let value_of = |name: &str| {
            let found = values.clone().find(|(heading, _)| heading.folded == name);
            found.map(|(_, value)| value)
        };
        let is_left_out = mapping
            .only()
            .iter()
            .any(|(name, wanted)| match value_of(name) {
                // A file of refused rows has only selected rows, and no longer has the column.
                None if value_of(REFUSED).is_some() => false,
                value => !wanted.contains(&comparable(value.unwrap_or_default())),
            });

        let denial = values.clone().find_map(|(heading, value)| {
            let meaning = heading.meaning?;
            (meaning.concerns(record) && meaning.denies(&comparable(value))).then(|| Denial {
                heading: heading.text.clone(),
                meaning,
            })
        });

        Self {
            is_left_out,
            denial,
        }
    }
}

/// An ignored column which says that a row is not the user's own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Denial {
    /// The column's heading. It has only known words, so it names no person.
    heading: String,
    meaning: Meaning,
}

impl Denial {
    /// Builds the fault for a file that has such a row on `line`.
    pub(super) fn fault(&self, line: u64) -> FileFault {
        let heading = &self.heading;
        let (said, wanted) = match self.meaning {
            Meaning::Confirmation => ("this phone number is not confirmed", "confirmed numbers"),
            Meaning::Failure | Meaning::Success | Meaning::Event => (
                "this row is a failed attempt, or is not the user's own",
                "the users' own successful logins and confirmations",
            ),
        };
        let cause = format!("the ignored column {heading} says that {said}");
        let remedy = format!(
            "import only {wanted}, by naming their value with --only '{heading}=VALUE'; if the \
             column means something else, add --skip-check '{heading}'"
        );
        FileFault::new(line, cause, remedy)
    }
}
