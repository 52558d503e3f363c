//! The translated texts of the error pages, which explain each error and how to recover from it.

use bailiwick_answer::Language;
use bailiwick_envelope::passkey::AssertionError;

use crate::page_error::PageError;
use crate::texts::page_errors::*;
use crate::words::Text;
use crate::words::errors::{self, Explanation};

/// Returns the title and the explanation of the error page for `page_error`. `origin` is the
/// console's own address.
pub(crate) fn title_and_explanation(
    language: Language,
    page_error: &PageError,
    origin: &str,
) -> (&'static str, Explanation) {
    let (titles, texts) = texts_of(page_error);
    let text = language.of(texts);
    let explained = match page_error {
        PageError::Refused { error, .. } => errors::explain(language, error),
        PageError::OtherName => Explanation::plain(format!("{text} {origin}")),
        _ => Explanation::plain(text),
    };
    (language.of(titles), explained)
}

#[allow(clippy::too_many_lines, reason = "a table of texts")]
fn texts_of(page_error: &PageError) -> (Text, Text) {
    match page_error {
        // The text depends on the service's error.
        PageError::Refused { .. } => (REFUSED, [""; _]),
        PageError::Away => (AWAY_TITLE, AWAY_ADVICE),
        PageError::Expired => (EXPIRED_TITLE, EXPIRED_ADVICE),
        PageError::Ended => (ENDED_TITLE, ENDED_ADVICE),
        PageError::NotVerified(AssertionError::NotVerified) => {
            (NOT_VERIFIED_TITLE, NOT_VERIFIED_ADVICE)
        }
        PageError::NotVerified(_) => (
            NOT_VERIFIED_SIGNATURE_DOES_TITLE,
            NOT_VERIFIED_SIGNATURE_DOES_ADVICE,
        ),
        PageError::UnknownPasskey => (UNKNOWN_PASSKEY_TITLE, UNKNOWN_PASSKEY_ADVICE),
        PageError::NotFound => (NOT_FOUND_TITLE, NOT_FOUND_ADVICE),
        PageError::Malformed => (MALFORMED_TITLE, MALFORMED_ADVICE),
        PageError::NoValidator => (NO_VALIDATOR_TITLE, NO_VALIDATOR_ADVICE),
        PageError::NoValidation => (NO_VALIDATION_TITLE, NO_VALIDATION_ADVICE),
        PageError::TooLarge => (TOO_LARGE_TITLE, TOO_LARGE_ADVICE),
        PageError::TooManyFiles => (TOO_MANY_FILES_TITLE, TOO_MANY_FILES_ADVICE),
        PageError::Foreign => (FOREIGN_TITLE, FOREIGN_ADVICE),
        PageError::OtherName => (OTHER_NAME_TITLE, OTHER_NAME_ADVICE),
        PageError::NotAllowed => (NOT_ALLOWED_TITLE, NOT_ALLOWED_ADVICE),
        PageError::Unconfirmed { .. } => (UNCONFIRMED_TITLE, UNCONFIRMED_ADVICE),
    }
}
