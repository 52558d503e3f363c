//! The languages in which authorities are answered.

use std::fmt;
use std::str::FromStr;

use bailiwick_types::{Jurisdiction, Timestamp, worded_enum};
use serde::{Deserialize, Serialize};

use crate::texts::date as text;

worded_enum! {
    /// A language, identified by its ISO 639-1 code. The strings of a [`Text`] follow the order
    /// of these variants.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
    pub enum Language {
        /// English.
        English => "en",
        /// French.
        French => "fr",
        /// German.
        German => "de",
    }
}

/// A text in every language, in the order of [`Language::ALL`].
pub type Text = [&'static str; Language::ALL.len()];

/// The lowercase codes and names by which people and forms refer to each language.
const NAMES: [(Language, [&str; 6]); 3] = [
    (
        Language::English,
        ["en", "eng", "english", "anglais", "englisch", "inglese"],
    ),
    (
        Language::French,
        ["fr", "fra", "fre", "french", "français", "französisch"],
    ),
    (
        Language::German,
        ["de", "deu", "ger", "german", "allemand", "deutsch"],
    ),
];

/// The error for a string that is not the code of a supported language.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("unsupported language {0}: choose en, fr or de")]
pub struct UnknownLanguage(String);

const MONTHS: [Text; 12] = [
    text::MONTH_JANUARY,
    text::MONTH_FEBRUARY,
    text::MONTH_MARCH,
    text::MONTH_APRIL,
    text::MONTH_MAY,
    text::MONTH_JUNE,
    text::MONTH_JULY,
    text::MONTH_AUGUST,
    text::MONTH_SEPTEMBER,
    text::MONTH_OCTOBER,
    text::MONTH_NOVEMBER,
    text::MONTH_DECEMBER,
];

impl Language {
    /// Parses the language that an authority says it speaks. Accepts a language code, or the
    /// language's name in a supported language.
    pub fn spoken(text: &str) -> Option<Self> {
        let text = text.trim().to_lowercase();
        NAMES
            .iter()
            .find(|(_, names)| names.contains(&text.as_str()))
            .map(|(language, _)| *language)
    }

    /// Returns the language of a state's courts. Falls back to English if the state has several, or
    /// an unsupported one.
    pub fn of_state(state: Jurisdiction) -> Self {
        match state.as_str() {
            "DE" | "AT" | "LI" => Self::German,
            "FR" | "LU" | "MC" => Self::French,
            _ => Self::English,
        }
    }

    /// Selects this language's text from `texts`, which must be in the order of [`Language::ALL`].
    pub fn of(self, texts: [&str; Self::ALL.len()]) -> &str {
        texts[self as usize]
    }

    /// Formats the UTC date of `at` as it is written in a letter.
    pub fn date(self, at: Timestamp) -> String {
        self.date_with(at, &MONTHS)
    }

    /// Formats the UTC date of `at` as it is written in a letter, using the given month names.
    pub fn date_with(self, at: Timestamp, months: &[[&str; Self::ALL.len()]; 12]) -> String {
        let text = at.to_string();
        let mut parts = text.get(..10).unwrap_or_default().split('-');
        let mut next = || parts.next().and_then(|part| part.parse::<usize>().ok());
        let (Some(year), Some(month), Some(day)) = (next(), next(), next()) else {
            return text;
        };
        let Some(names) = months.get(month.wrapping_sub(1)) else {
            return text;
        };
        let month = self.of(*names);
        text::written(self, day, month, year)
    }
}

impl fmt::Display for Language {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.as_str())
    }
}

impl FromStr for Language {
    type Err = UnknownLanguage;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::from_word(text).ok_or_else(|| UnknownLanguage(text.to_owned()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_are_written_as_people_do() {
        let at = |text| Timestamp::parse_rfc3339(text).expect("an instant");
        let first = at("2027-03-01T23:59:59Z");
        let written = Language::ALL.map(|language| language.date(first));
        assert_eq!(written, ["1 March 2027", "1er mars 2027", "1. März 2027"]);
        assert_eq!(
            Language::French.date(at("2026-12-22T00:00:00Z")),
            "22 décembre 2026"
        );
    }

    #[test]
    fn an_authority_says_which_language_it_speaks() {
        for (said, language) in [
            ("de", Some(Language::German)),
            (" Français ", Some(Language::French)),
            ("ENG", Some(Language::English)),
            ("polski", None),
        ] {
            assert_eq!(Language::spoken(said), language, "{said}");
        }
        let of = |code: &str| Language::of_state(code.parse().expect("a state"));
        assert_eq!([of("AT"), of("BE")], [Language::German, Language::English]);
    }

    #[test]
    fn a_language_has_one_code() {
        for language in Language::ALL {
            assert_eq!(language.as_str().parse(), Ok(language));
        }
        let unknown = "it".parse::<Language>().expect_err("no Italian texts");
        assert!(unknown.to_string().contains("choose en, fr or de"));
    }
}
