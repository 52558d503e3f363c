//! The sentences with which a letter or a form says what it is about, in English, French and
//! German.

use bailiwick_answer::Language;
use bailiwick_answer::heading::BLANK;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::{Category, Jurisdiction};

use crate::texts::scope as text;
pub(crate) use crate::texts::scope::{NO_INFERENCE, ONLY_NAMED_PORT, OTHER_TARGETS, SAME_TARGETS};

/// Names the targets of a request, or leaves a blank for them if they are not known.
pub(crate) fn name_targets(targets: &[String], language: Language) -> String {
    let introduction = language.of(text::REPLY_CONCERNS_FOLLOWING_IDENTIFIERS);
    if targets.is_empty() {
        format!("{introduction} {BLANK}.")
    } else {
        format!("{introduction} {}.", targets.join(", "))
    }
}

/// Names the jurisdiction in which no records were found.
pub(crate) fn name_jurisdiction(jurisdiction: Jurisdiction, language: Language) -> String {
    let introduction = language.of(text::COVERS_ONLY_RECORDS_KEEP);
    format!("{introduction} {jurisdiction}.")
}

/// Lists kinds of record.
pub(crate) fn name_kinds(kinds: &[Category], language: Language) -> String {
    let kinds: Vec<&str> = kinds
        .iter()
        .map(|kind| match kind {
            Category::Phone => text::PHONE,
            Category::Ip => text::IP,
        })
        .map(|names| language.of(names))
        .collect();
    kinds.join(", ")
}

/// Names the kinds of record and the period that a request asked for.
pub(crate) fn name_period(line: &ScopeLine, language: Language) -> String {
    let kinds = name_kinds(&line.categories, language);
    let from = line.from;
    let to = line.to;
    text::period_checked(language, &from.to_string(), &to.to_string(), &kinds)
}
