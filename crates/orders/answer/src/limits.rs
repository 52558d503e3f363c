//! States to an authority the limit that its order exceeds.

use crate::language::Language;
use crate::language::Text;
use crate::texts::limits as text;

/// The limits that applied to a refused order. A limit that is not known is left out of the letter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Limits {
    /// The lowest maximum sentence, in years, for which the requested data may be ordered.
    pub offence_years: Option<u32>,
    /// Whether the same type of order could ask for subscriber data for this offence.
    pub allows_subscriber_data: bool,
    /// The longest period that the order may cover.
    pub window_minutes: Option<u32>,
    /// The maximum numbers of persons and of records for one order.
    pub persons_and_records: Option<(u32, u32)>,
}

impl Limits {
    /// Returns a sentence with the limit of the rule that has this number.
    pub(crate) fn describe_limit(&self, rule: u8, language: Language) -> Option<String> {
        Some(match rule {
            10 => text::sentence_at_least(
                language,
                &format_count(self.offence_years?, YEARS, language),
            ),
            15 => text::longest_period(language, &format_duration(self.window_minutes?, language)),
            16 => {
                let (persons, records) = self.persons_and_records?;
                let both = [
                    format_count(persons, PERSONS, language),
                    format_count(records, RECORDS, language),
                ];
                text::largest_size(language, &both.join(language.of(text::AND)))
            }
            _ => return None,
        })
    }
}

/// A unit's singular and plural in each language. German has the case that its sentence needs.
type Unit = [Text; 2];

const YEARS: Unit = [text::YEAR, text::YEARS];
const DAYS: Unit = [text::DAY, text::DAYS];
const HOURS: Unit = [text::HOUR, text::HOURS];
const MINUTES: Unit = [text::MINUTE, text::MINUTES];
const PERSONS: Unit = [text::PERSON, text::PERSONS];
const RECORDS: Unit = [text::RECORD, text::RECORDS];

fn format_count(count: u32, unit: Unit, language: Language) -> String {
    format!("{count} {}", language.of(unit[usize::from(count != 1)]))
}

/// Writes a length of time exactly, in days, hours and minutes.
fn format_duration(minutes: u32, language: Language) -> String {
    let parts: Vec<String> = [
        (minutes / 1440, DAYS),
        (minutes % 1440 / 60, HOURS),
        (minutes % 60, MINUTES),
    ]
    .into_iter()
    .filter(|(count, _)| *count > 0)
    .map(|(count, unit)| format_count(count, unit, language))
    .collect();
    parts.join(language.of(text::AND))
}
