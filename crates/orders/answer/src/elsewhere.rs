//! States that an account confirmed a phone number again, which a look-up in the other
//! jurisdictions has shown (docs/explanation/cryptography.md section 15).
//!
//! The look-up proves only the minute of that confirmation. The sentences therefore never say that
//! the earlier number ended then or lasted until then, and they name no jurisdiction.

use crate::language::Language;
use crate::record::AnswerRecord;
pub use crate::record::{Elsewhere, FormerHolder};
use crate::texts::elsewhere as text;
pub(crate) use crate::texts::elsewhere::HOLDER_NOT_CHECKED;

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
