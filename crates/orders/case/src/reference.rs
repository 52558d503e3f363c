//! Reads the authority's reference for a case's order, and finds it in a text.

use bailiwick_casework::mail::service::words;
use serde::Deserialize;

use crate::Case;

/// A reference with fewer letters and digits would occur in many e-mails by chance.
const MIN_REFERENCE_CHARS: usize = 4;

/// The field in which an order has its authority's reference.
#[derive(Deserialize)]
struct OrderReference {
    reference: String,
}

/// Returns whether some consecutive [`words`] of an e-mail spell `reference`, however either is
/// spaced.
pub(crate) fn has_reference(mail_words: &str, reference: &str) -> bool {
    let wanted = words(reference).replace(' ', "");
    let all: Vec<&str> = mail_words.split_terminator(' ').collect();
    let is_spelt_from = |start: usize| {
        all[start..]
            .iter()
            .scan(wanted.as_str(), |rest, word| {
                *rest = rest.strip_prefix(*word)?;
                Some(rest.is_empty())
            })
            .any(|is_complete| is_complete)
    };
    wanted.chars().count() >= MIN_REFERENCE_CHARS && (0..all.len()).any(is_spelt_from)
}

impl Case {
    /// Iterates over the order's reference as it was entered, and as it is typed.
    pub(crate) fn references(&self) -> impl Iterator<Item = String> {
        let typed = self
            .notes
            .typed
            .iter()
            .filter(|field| field.name == "reference")
            .map(|field| field.value.clone());
        self.current_entries()
            .filter_map(|entry| serde_json::from_str::<OrderReference>(&entry.order).ok())
            .map(|order| order.reference)
            .chain(typed)
    }

    /// Returns whether a clerk can recognise the order by its reference.
    pub(crate) fn has_typed_reference(&self) -> bool {
        self.references().any(|reference| !reference.is_empty())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reference_is_found_in_any_spacing_but_not_inside_another() {
        for (text, reference, is_found) in [
            ("Az.: 1 Js 123/26, Berichtigung", "1 Js 123/26", true),
            ("zu 1JS123-26", "1 Js 123/26", true),
            ("1 1 Js\n123 / 26", "1Js123/26", true),
            ("11 Js 123/26", "1 Js 123/26", false),
            ("1 Js 123/261", "1 Js 123/26", false),
            ("1 Js 123", "1 Js 123/26", false),
            ("page 12", "12", false),
            ("any text", "", false),
        ] {
            assert_eq!(has_reference(&words(text), reference), is_found, "{text}");
        }
    }
}
