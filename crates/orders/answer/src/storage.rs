//! States when the records of an answer were stored.
//!
//! The service chooses the time in a record, and can send the record years later. The certificate
//! of authenticity therefore calls a record contemporaneous only if its time of storage shows that.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_types::Timestamp;

use crate::cover::Period;
use crate::formatting::format_minute;
use crate::language::Language;
use crate::record::AnswerRecord;
use crate::texts::storage as text;

/// The longest delay that the certificate calls "at or near the time". A time of storage is known
/// only to within an edge's session, which lasts up to an hour, so a shorter limit would exclude
/// records that were stored at once. [`Timeliness::statement`] gives the limit in words.
const MAX_PROMPT_DELAY: Duration = Duration::from_hours(2);

/// How soon after its login or confirmation a record was stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Timeliness {
    Prompt,
    Late,
    Unknown,
    /// A thief may have sent the record, so its time of storage proves nothing.
    Suspect,
}

impl Timeliness {
    pub(crate) fn of_record(record: &AnswerRecord) -> Self {
        if record.suspect {
            return Self::Suspect;
        }
        let (Some(stored), Ok(at)) = (storage_period(record), Timestamp::parse_rfc3339(&record.at))
        else {
            return Self::Unknown;
        };
        if stored.to.since(at) <= MAX_PROMPT_DELAY {
            Self::Prompt
        } else if at < stored.from {
            Self::Late
        } else {
            Self::Unknown
        }
    }

    /// Returns the certificate's statement about `count` such records.
    fn statement(self, count: usize, language: Language) -> String {
        match self {
            Self::Prompt => text::statement_prompt(language, count),
            Self::Late => text::statement_late(language, count),
            Self::Suspect => text::statement_suspect(language, count),
            Self::Unknown => text::statement_unknown(language, count),
        }
    }
}

/// Formats the period in which a record was stored for a table, and marks a late or suspect one.
pub(crate) fn format_storage(record: &AnswerRecord, language: Language) -> String {
    let period = match storage_period(record) {
        None => language.of(text::UNKNOWN).to_owned(),
        Some(stored) => {
            let [from, to] = [stored.from, stored.to].map(format_minute);
            match to.split_once(' ') {
                Some((date, time)) if from.starts_with(date) => format!("{from} – {time}"),
                _ => format!("{from} – {to}"),
            }
        }
    };

    let mark = match Timeliness::of_record(record) {
        Timeliness::Late => text::STORAGE_LATE,
        Timeliness::Suspect => text::STORAGE_SUSPECT,
        Timeliness::Prompt | Timeliness::Unknown => return period,
    };
    format!("{period} ({})", language.of(mark))
}

/// Returns whether the certificate says that a record was stored at or near the time of its event.
pub(crate) fn is_prompt(record: &AnswerRecord) -> bool {
    Timeliness::of_record(record) == Timeliness::Prompt
}

/// Returns what the certificate of authenticity says about when these records were stored. If any
/// were stored promptly, the first statement counts those.
pub(crate) fn statements(records: &[AnswerRecord], language: Language) -> Vec<String> {
    let mut counts = BTreeMap::<Timeliness, usize>::new();
    for record in records {
        *counts.entry(Timeliness::of_record(record)).or_default() += 1;
    }
    let about_periods = language.of(text::START_LAST_CONFIRMATION_END);
    let has_periods = records.iter().any(|record| record.from.is_some());
    counts
        .into_iter()
        .map(|(timeliness, count)| timeliness.statement(count, language))
        .chain(has_periods.then(|| about_periods.to_owned()))
        .collect()
}

fn storage_period(record: &AnswerRecord) -> Option<Period> {
    let parse = |text: &Option<String>| Timestamp::parse_rfc3339(text.as_deref()?).ok();
    Some(Period {
        from: parse(&record.stored_from)?,
        to: parse(&record.stored_until)?,
    })
}
