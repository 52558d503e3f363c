//! Explains in the page's language why a service refused a call, or why a file or a form's field
//! cannot be read. Services and parsers write English, so their own message is kept as a detail.

use bailiwick_answer::Language;
use bailiwick_api::edge::FieldError;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_order_files::{Input, ReadError, input};
use bailiwick_policy::OrderRefusal;
use bailiwick_service::http::ApiError;

use super::cases::refusal_reason;
use super::codes::refusal_of;
use super::desk::tables;
use super::error_table;
use crate::texts::errors::*;

/// An error for people to read. `templates/explained.html` shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Explanation {
    /// The explanation, in the page's language.
    pub(crate) text: String,
    /// The original message, in English.
    pub(crate) detail: Option<String>,
}

impl Explanation {
    /// Creates an explanation that needs no further detail.
    pub(crate) fn plain(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            detail: None,
        }
    }

    pub(crate) fn with_detail(text: impl Into<String>, detail: impl ToString) -> Self {
        Self {
            text: text.into(),
            detail: Some(detail.to_string()),
        }
    }
}

/// Explains an error of the service behind the console. If it concerns a field of an order, the
/// explanation begins with that field's label.
pub(crate) fn explain(language: Language, error: &ApiError) -> Explanation {
    let ApiError {
        basic: error,
        cause,
        ..
    } = error;
    let known = match cause {
        Some(cause) => Some(error_table::for_cause(*cause)),
        None => error_table::for_code(error.code.as_str(), &error.field),
    };

    let key = error.field.trim_start_matches("order.");
    let text = match (known, RefusalCode::from_word(error.code.as_str())) {
        (Some(text), _) => language.of(text).to_owned(),
        (None, Some(code)) => {
            let refused = order_not_accepted(language, tables::field(language, key).unwrap_or(key));
            let reason = refusal_reason(language, refusal_of(language, code));
            let advice = language.of(crate::texts::advice::COMPARE);
            return Explanation::with_detail(format!("{refused} {reason} {advice}"), error);
        }
        (None, None) => language.of(SERVER_DOES_NOT_ACCEPT).to_owned(),
    };

    Explanation::with_detail(with_label(language, key, &text), error)
}

/// Puts the label of an order's field before a text, if the form has that field.
pub(super) fn with_label(language: Language, key: &str, text: &str) -> String {
    match tables::local_time_label(language, key).or(tables::field(language, key)) {
        Some(label) => format!("{label}{} {text}", language.of(COLON)),
        None => text.to_owned(),
    }
}

/// Explains why an order is not valid.
pub(crate) fn explain_refusal(language: Language, refusal: &OrderRefusal) -> Explanation {
    let error = ApiError {
        basic: FieldError::new(refusal.field, refusal.code.as_str(), &refusal.reason),
        cause: refusal.cause,
        line: None,
        matched: None,
    };
    explain(language, &error)
}

/// Explains why a file cannot be read as an order.
pub(crate) fn explain_read_error(language: Language, error: &ReadError) -> Explanation {
    let text = language.of(match error {
        ReadError::TooLong(_) => READ_ERROR_TOO_LONG,
        ReadError::OtherKind { .. } | ReadError::Withdrawal { .. } => READ_ERROR_OTHER_KIND,
        ReadError::Field { .. } => READ_ERROR_FIELD,
        _ => READ_ERROR_OTHER,
    });
    Explanation::with_detail(text, error)
}

/// Explains why an upload has no order: it is empty, or has only the result of a search.
pub(crate) fn no_order(language: Language, has_found: bool) -> Explanation {
    Explanation::plain(language.of(if has_found {
        ONLY_SEARCH_RESULT
    } else {
        EMPTY_FILE
    }))
}

/// Says what to enter into a field of the order form whose value is not valid.
pub(crate) fn field_advice(language: Language, key: &str) -> &'static str {
    language.of(match (key, input(key)) {
        ("scope.subjects", _) => FIELD_ADVICE_SCOPE_SUBJECTS,
        ("answer_by", _) | (_, Some(Input::Instant)) => FIELD_ADVICE_INSTANT,
        (_, Some(Input::Choice(_) | Input::Choices(_))) => FIELD_ADVICE_CHOICE,
        ("offence.maximum_years", _) => FIELD_ADVICE_OFFENCE_MAXIMUM_YEARS,
        ("forum", _) => FIELD_ADVICE_FORUM,
        _ => FIELD_ADVICE_OTHER,
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use bailiwick_policy::{ErrorCause, Order};

    use super::*;

    #[test]
    fn every_cause_has_its_own_words_in_each_language() {
        let texts: BTreeSet<&str> = ErrorCause::ALL
            .iter()
            .flat_map(|cause| error_table::for_cause(*cause))
            .collect();
        assert_eq!(texts.len(), 3 * ErrorCause::ALL.len());
    }

    #[test]
    fn an_invalid_order_is_explained_with_its_field() {
        let sample = include_str!("../../../../../config/order.json");
        for (old, new, german) in [
            (
                "account-4711",
                "account-*",
                "Konten, Nummern und Adressen, jeweils in einer Zeile: Nennen Sie jedes Konto einzeln, ohne Platzhalter oder Bereiche.",
            ),
            (
                "2026-11-20T18:00",
                "2027-11-20T18:00",
                "Ende des Zeitraums: Das Ende liegt vor dem Beginn. Prüfen Sie beide Zeiten.",
            ),
            (
                "2026/4711",
                " ",
                "Aktenzeichen: Diese Angabe fehlt. Fragen Sie die Behörde danach.",
            ),
            (
                "{",
                "[",
                "Die Datei ist keine gültige Anordnung. Senden Sie der Behörde die technischen Einzelheiten, und bitten Sie um eine berichtigte Datei.",
            ),
        ] {
            let mut refusal = Order::parse(&sample.replace(old, new)).expect_err(new);
            refusal.reason = "the wording makes no difference".to_owned();
            assert_eq!(explain_refusal(Language::German, &refusal).text, german);
        }
    }

    #[test]
    fn an_unknown_error_is_explained_in_the_pages_language_too() {
        let error = FieldError::new("moon", "eclipse", "it is dark");
        let explained = explain(Language::French, &error.into());
        assert!(explained.text.starts_with("Le serveur"), "{explained:?}");
        assert!(
            explained
                .detail
                .is_some_and(|detail| detail.contains("it is dark"))
        );
    }
}
