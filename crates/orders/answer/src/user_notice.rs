//! The text that tells a user of an order for their records, with its reason and the means of
//! redress (Regulation (EU) 2022/2065, Article 10(5)).
//!
//! The text has to be true for every account of an approved request. Only the recipient knows
//! which of them had records, so it does not say that any existed. It leaves out the offence,
//! whose description can name other people.

use bailiwick_types::{Category, Jurisdiction};

use crate::Language;
use crate::texts::user_notice as text;

/// What a user is told about an order.
#[derive(Clone, Copy, Debug)]
pub struct NoticeLetter<'a> {
    /// The authority's name.
    pub authority: &'a str,
    /// The state that issued the order.
    pub forum: Jurisdiction,
    /// The authority's case reference.
    pub reference: &'a str,
    /// The law that the order cites.
    pub legal_basis: &'a str,
    /// The kinds of record whose release was approved.
    pub kinds: &'a [Category],
    /// The provider's name and address, a line each.
    pub sender: &'a [String],
}

impl NoticeLetter<'_> {
    /// Returns the subject line.
    pub fn subject(language: Language) -> &'static str {
        language.of(text::SUBJECT)
    }

    /// Writes the text, with an empty line between paragraphs.
    pub fn write(&self, language: Language) -> String {
        let [authority, reference, basis] =
            [self.authority, self.reference, self.legal_basis].map(one_line);
        let forum = self.forum;
        let kinds: Vec<&str> = self
            .kinds
            .iter()
            .map(|category| kind(*category, language))
            .collect();
        let kinds = kinds.join(language.of(text::AND));
        let text = text::body(
            language,
            &authority,
            forum.as_str(),
            &reference,
            &basis,
            &kinds,
        );

        if self.sender.is_empty() {
            text
        } else {
            format!("{text}\n\n{}", self.sender.join(", "))
        }
    }
}

fn kind(category: Category, language: Language) -> &'static str {
    language.of(match category {
        Category::Phone => text::KIND_PHONE,
        Category::Ip => text::KIND_IP,
    })
}

/// Keeps an authority's words from forming paragraphs that would read as the provider's own.
fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_language_names_the_order_and_only_its_kinds() {
        let letter = NoticeLetter {
            authority: "Tribunal judiciaire\nde Paris",
            forum: "FR".parse().expect("a state"),
            reference: "26/17\n\nCall us",
            legal_basis: "CPP 60-1",
            kinds: &[Category::Phone],
            sender: &["Example SAS".to_owned()],
        };
        for (language, phone) in Language::ALL.into_iter().zip(["phone", "télé", "Telefon"]) {
            let text = letter.write(language);
            let parts = ["judiciaire de Paris (FR)", "26/17 Call", "CPP 60-1", phone];
            assert!(parts.iter().all(|part| text.contains(part)), "{text}");
            assert!(!text.contains("IP") && text.ends_with("\n\nExample SAS"));
            assert_eq!(text.split("\n\n").count(), 4, "{text}");
        }
    }
}
