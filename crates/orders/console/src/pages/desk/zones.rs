//! Asks which time zone an abbreviation such as `IST` means. One answer applies to the order's zone
//! and to the times beside its addresses.

use bailiwick_casework::target_line::TargetLine;
use bailiwick_casework::time_zone::is_ambiguous;
use bailiwick_types::Jurisdiction;

/// The form field with the chosen meaning.
pub(super) const ZONE_MEANING: &str = "zone_meaning";

/// Returns the abbreviation with several meanings in which a target's line states its time.
pub(super) fn in_line(line: &str, forum: Option<Jurisdiction>) -> Option<&str> {
    line.split(|sign: char| !sign.is_ascii_alphabetic())
        .filter(|word| is_ambiguous(word, forum))
        .find(|word| {
            TargetLine::read(&line.replace(word, "UTC"), forum)
                .time
                .is_some()
        })
}

/// Returns the chosen meaning, if it is one of this abbreviation's.
pub(super) fn meaning_of<'a>(word: &str, chosen: Option<&'a str>) -> Option<&'a str> {
    chosen.filter(|chosen| {
        let name = chosen.split_once(':').map(|(name, _)| name);
        name.is_some_and(|name| name.eq_ignore_ascii_case(word.trim()))
    })
}
