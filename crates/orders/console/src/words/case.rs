//! The texts of a case's page.

use bailiwick_answer::Language;

use super::Text;
pub(crate) use crate::texts::case::*;

/// The translations of `bailiwick_policy::checklist::QUESTIONS`. The English text is signed
/// regardless of the page's language.
pub(crate) const QUESTIONS: [Text; 14] = [
    QUESTION_1,
    QUESTION_2,
    QUESTION_3,
    QUESTION_4,
    QUESTION_5,
    QUESTION_6,
    QUESTION_7,
    QUESTION_8,
    QUESTION_9,
    QUESTION_10,
    QUESTION_11,
    QUESTION_12,
    QUESTION_13,
    QUESTION_14,
];

/// Returns whether a request has so many records that its reviewers should weigh their number.
/// Otherwise they judge the order, and not its result.
pub(crate) fn is_unusually_large(records: u32) -> bool {
    records > 1_000
}

/// Describes the records that a decision is about, with their numbers only if those are unusually
/// large.
pub(crate) fn records_to_approve(language: Language, records: u32, phones: u32) -> String {
    if is_unusually_large(records) {
        records_of(language, records.saturating_sub(phones), phones)
    } else {
        language.of(ANY_RECORDS).to_owned()
    }
}

/// Formats the numbers of IP address records and phone number records.
pub(crate) fn records_of(language: Language, addresses: u32, phones: u32) -> String {
    let addresses = (addresses > 0).then(|| address_count(language, addresses));
    let phones = (phones > 0).then(|| phone_count(language, phones));
    match (addresses, phones) {
        (Some(addresses), Some(phones)) => format!("{addresses} {} {phones}", language.of(AND)),
        (Some(records), None) | (None, Some(records)) => records,
        (None, None) => language.of(NONE).to_owned(),
    }
}
