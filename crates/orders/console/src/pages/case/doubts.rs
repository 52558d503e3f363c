//! Tells reviewers that an account's phone number has a reported end which the request ignores, and
//! whether its id has had an earlier owner.

use bailiwick_answer::Language;
use bailiwick_casework::review::doubts::Doubts;
use bailiwick_casework::review::earlier_owner::EarlierOwner;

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

/// Returns the fact about an earlier owner of the request's account ids.
pub(super) fn earlier_owner(language: Language, answer: EarlierOwner) -> Fact {
    let value = match answer {
        EarlierOwner::Yes => text::OWNER_YES,
        EarlierOwner::No => text::OWNER_NO,
        EarlierOwner::Unknown => text::OWNER_UNKNOWN,
    };
    super::facts::fact(language.of(text::OWNER), language.of(value))
}
