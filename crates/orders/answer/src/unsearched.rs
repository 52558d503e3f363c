//! Tells an authority which stored records a search could not look at.

use bailiwick_envelope::search::{GapCause, SearchGap};
use bailiwick_types::{Category, Timestamp};

use crate::formatting::format_minute;
use crate::language::Language;
use crate::texts::unsearched as text;

/// Describes a set of stored records that a search could not examine: their kind, their time range,
/// and the reason.
pub fn describe(gap: &SearchGap, language: Language) -> String {
    let records = language.of(match gap.category {
        Category::Phone => text::PHONE,
        Category::Ip => text::IP,
    });
    let and = language.of(text::AND);
    let cause = language.of(match gap.cause {
        GapCause::NoTokens => text::NO_TOKENS,
        GapCause::KeysDue => text::KEYS_DUE,
        _ => text::THEY_STORED_OUTSIDE_TIME,
    });
    format!("{records} {} {and} {} ({cause})", gap.from, gap.to)
}

/// Says that an order for everything on record was carried out only from `start`.
pub fn before(start: Timestamp, language: Language) -> String {
    crate::texts::order::unsearched_before(language, &format_minute(start))
}

/// Returns the reservation of a search's result, whether or not the search found somebody.
pub(crate) fn reservation(gaps: &[&SearchGap], language: Language) -> Option<String> {
    let introduction = language.of(text::COULD_NOT_SEARCH_SOME);
    let listed: Vec<String> = gaps.iter().map(|gap| describe(gap, language)).collect();
    let listed = listed.join("; ");
    let remedy = language.of(text::REMEDY);
    (!gaps.is_empty()).then(|| format!("{introduction} {listed}. {remedy}"))
}

/// Returns the paragraphs that replace the "no data" statement when a search was incomplete.
pub fn paragraphs(gaps: &[SearchGap], language: Language) -> Vec<String> {
    let introduction = language.of(text::FOUND_NOBODY_RECORDS_COULD);
    let listed: Vec<String> = gaps
        .iter()
        .map(|gap| format!("- {}", describe(gap, language)))
        .collect();
    vec![
        introduction.to_owned(),
        listed.join("\n"),
        language.of(text::REMEDY).to_owned(),
    ]
}
