//! States a reported end of a phone number that the provider does not rely on, and why.

use bailiwick_envelope::ending::{Doubt, DoubtfulEnding};
use serde::{Deserialize, Serialize};

use crate::language::Language;
use crate::texts::doubt as text;

/// A reported end of a phone number that is unconfirmed, may be forged or may concern another
/// number. On the record of a login, it concerns a number of an account that the order names by a
/// phone number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DoubtfulEnd {
    /// The minute of the reported end, in UTC.
    pub doubtful_end: String,
    /// Why the end is doubtful.
    pub doubtful_because: Doubt,
    /// The minute after which the number is certainly not on record, if a later end is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ended_by: Option<String>,
}

impl From<&DoubtfulEnding> for DoubtfulEnd {
    fn from(ending: &DoubtfulEnding) -> Self {
        Self {
            doubtful_end: ending.minute.to_string(),
            doubtful_because: ending.doubt,
            ended_by: ending.ended_by.map(|minute| minute.to_string()),
        }
    }
}

impl DoubtfulEnd {
    /// Returns the words that a table has in place of the number's end.
    pub fn mark(&self, language: Language) -> String {
        let end = format_minute(&self.doubtful_end);
        let mut mark = match self.doubtful_because {
            Doubt::Unconfirmed => text::mark_unconfirmed(language, &end),
            Doubt::Unmatched => text::mark_unmatched(language, &end),
            _ => text::mark_other(language, &end),
        };
        if let Some(certain) = &self.ended_by {
            mark.push_str(&text::ended_latest(language, &format_minute(certain)));
        }
        mark
    }

    /// Returns the sentences that stand beside the account's result.
    pub fn reservation(&self, language: Language) -> String {
        let end = format_minute(&self.doubtful_end);
        match self.doubtful_because {
            Doubt::Unconfirmed => text::reservation_unconfirmed(language, &end),
            Doubt::Unmatched => text::reservation_unmatched(language, &end),
            _ => text::reservation_other(language, &end),
        }
    }
}

/// Formats an RFC 3339 minute for a letter.
fn format_minute(minute: &str) -> String {
    let time = minute.replacen('T', " ", 1);
    time.trim_suffix(":00Z").to_owned()
}
