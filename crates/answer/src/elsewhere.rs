//! States that an account confirmed a phone number again, which a look-up in the other
//! jurisdictions has shown (docs/explanation/cryptography.md section 15).
//!
//! The look-up proves only the minute of that confirmation. The sentences therefore never say that
//! the earlier number ended then or lasted until then, and they name no jurisdiction.

use serde::{Deserialize, Serialize};

use crate::language::Language;
use crate::package::AnswerRecord;
use crate::texts::elsewhere as text;
pub(crate) use crate::texts::elsewhere::HOLDER_NOT_CHECKED;

/// The result of looking up a record's account in the other jurisdictions and under its other pseudonyms.
/// Times are whole minutes in UTC. An IP record has a result only if a phone number led to its account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Elsewhere {
    /// A minute in which the account confirmed a number again, which may have been the same one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub confirmed_again: Option<String>,
    /// Whether a backend or an edge that has been declared stolen may have sent that confirmation.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub confirmed_again_suspect: bool,
    /// Whether that confirmation or a later one would rule the account out, but was stored after the order.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub confirmed_again_late: bool,
    /// The end that the record's own jurisdiction knows, if it is later than that confirmation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at_most_until: Option<String>,
    /// The minute from which the account is known to have had the number without a break, if a
    /// confirmation elsewhere may or may not have interrupted it before.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unbroken_from: Option<String>,
    /// Whether an earlier confirmation may belong to the number's period, so that `from` is only the
    /// latest possible start.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub may_start_earlier: bool,
    /// Whether the account can have several pseudonyms, and those could not be looked up.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub period_not_checked: bool,
    /// Whether some jurisdiction could not be asked.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub not_asked_elsewhere: bool,
    /// The order's numbers that led to the account, although it may no longer have had them. Only
    /// saved records have this, because a package does not link the account to those numbers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub former_holder: Vec<FormerHolder>,
}

impl Elsewhere {
    /// Describes the end of a phone number if the account confirmed a number again.
    pub fn end(&self, language: Language) -> Option<String> {
        let minute = self.confirmation_time(language)?;
        let confirmation = text::confirmed_again(language, &minute);
        Some(match &self.at_most_until {
            None => confirmation,
            Some(end) => text::ended_at_the_latest(language, &confirmation, &format_minute(end)),
        })
    }

    /// Puts the later confirmation and the end in doubt, after a theft has been declared. Returns
    /// whether that changed anything.
    pub fn doubt(&mut self) -> bool {
        let before = self.clone();
        self.confirmed_again_suspect = self.confirmed_again.is_some();
        self.at_most_until = None;
        for holder in &mut self.former_holder {
            holder.suspect = true;
        }
        *self != before
    }

    fn confirmation_time(&self, language: Language) -> Option<String> {
        let minute = self.confirmed_again.as_ref()?;
        Some(mark(minute, self.confirmed_again_suspect, language))
    }
}

/// An account that a search found by a phone number, and that confirmed a number in another
/// jurisdiction before the order's period.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerHolder {
    /// The number in the order.
    pub number: String,
    /// The minute of the later confirmation, in UTC.
    pub confirmed_again: String,
    /// Whether a theft that was declared after the records were opened puts that minute in doubt.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub suspect: bool,
}

impl FormerHolder {
    /// Explains why the answer does not name the account.
    pub fn sentence(&self, language: Language) -> String {
        let minute = mark(&self.confirmed_again, self.suspect, language);
        text::former_holder(language, &self.number, &minute)
    }
}

/// Returns the reservations that the look-up adds to a record.
pub fn reservations(record: &AnswerRecord, language: Language) -> Vec<String> {
    let elsewhere = &record.elsewhere;
    let confirmation = elsewhere
        .confirmation_time(language)
        .filter(|_| !record.is_phone())
        .map(|minute| text::may_have_lost_number(language, &minute));
    let not_asked = elsewhere
        .not_asked_elsewhere
        .then(|| language.of(text::NOT_ASKED).to_owned());
    let late = elsewhere
        .confirmed_again_late
        .then(|| language.of(text::STORED_LATE).to_owned());
    let not_checked = elsewhere
        .period_not_checked
        .then(|| language.of(text::PERIOD_NOT_CHECKED).to_owned());
    confirmation
        .into_iter()
        .chain(late)
        .chain(not_asked)
        .chain(not_checked)
        .collect()
}

/// A column of `records.csv`: its name, and a function that returns a record's cell.
type Column = (&'static str, fn(&Elsewhere) -> String);

/// Returns the columns that at least one of the records needs.
pub(crate) fn columns(records: &[AnswerRecord]) -> Vec<Column> {
    let all: [Column; 8] = [
        ("confirmed_again", |facts| {
            facts.confirmed_again.clone().unwrap_or_default()
        }),
        ("confirmed_again_suspect", |facts| {
            facts.confirmed_again_suspect.to_string()
        }),
        ("at_most_until", |facts| {
            facts.at_most_until.clone().unwrap_or_default()
        }),
        ("not_asked_elsewhere", |facts| {
            facts.not_asked_elsewhere.to_string()
        }),
        ("confirmed_again_late", |facts| {
            facts.confirmed_again_late.to_string()
        }),
        ("unbroken_from", |facts| {
            facts.unbroken_from.clone().unwrap_or_default()
        }),
        ("may_start_earlier", |facts| {
            facts.may_start_earlier.to_string()
        }),
        ("period_not_checked", |facts| {
            facts.period_not_checked.to_string()
        }),
    ];
    let is_needed = |(_, cell): &Column| {
        let usual = cell(&Elsewhere::default());
        records
            .iter()
            .any(|record| cell(&record.elsewhere) != usual)
    };
    all.into_iter().filter(is_needed).collect()
}

fn mark(minute: &str, is_suspect: bool, language: Language) -> String {
    let minute = format_minute(minute);
    if is_suspect {
        text::may_be_forged(language, &minute)
    } else {
        minute
    }
}

/// Formats an RFC 3339 minute without its seconds, which are not known.
fn format_minute(text: &str) -> String {
    text.strip_suffix(":00Z")
        .unwrap_or(text)
        .replacen('T', " ", 1)
}
