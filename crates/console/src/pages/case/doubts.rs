//! Tells reviewers that an account's phone number has a reported end which the request ignores.

use bailiwick_answer::Language;
use bailiwick_casework::review::doubts::Doubts;

use super::facts::Fact;
use crate::texts::case_doubts as text;

/// Returns the fact about a request's doubtful ends, if it may have any.
pub(super) fn fact(language: Language, doubts: &Doubts) -> Option<Fact> {
    let ends = doubts
        .ends
        .iter()
        .map(|end| text::end(language, &end.mark(language)));
    let unknown = doubts
        .unknown
        .then(|| language.of(text::UNKNOWN).to_owned());
    let replaced = doubts
        .has_replaced_number
        .then(|| language.of(text::REPLACED).to_owned());
    (!doubts.is_empty()).then(|| Fact {
        name: language.of(text::NAME),
        values: ends
            .chain(replaced)
            .chain(unknown)
            .map(Into::into)
            .collect(),
    })
}
