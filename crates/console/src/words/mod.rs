//! All texts of the console's pages, in English, French and German. The French and German texts
//! address the user formally. Texts are plain text, which the templates escape.
//!
//! A fixed text is a [`Text`] constant, a sentence that contains values is a function, and the texts
//! for an enum are a `match` table. A missing translation is therefore a compile error.

pub(crate) mod arrival;
pub(crate) mod call_back;
pub(crate) mod case;
pub(crate) mod cases;
pub(crate) mod codes;
pub(crate) mod decide;
pub(crate) mod desk;
pub(crate) mod enrol;
pub(crate) mod enrolment;
mod error_table;
pub(crate) mod errors;
pub(crate) mod layout;
pub(crate) mod limits;
pub(crate) mod mail;
pub(crate) mod offences;
pub(crate) mod office;
pub(crate) mod page_errors;
pub(crate) mod passkey;
pub(crate) mod queue;
pub(crate) mod reasons;
pub(crate) mod remarks;
pub(crate) mod rules;
pub(crate) mod second_look;
pub(crate) mod sign_in;
pub(crate) mod team;

use bailiwick_answer::Language;

/// A text in English, French and German.
pub(crate) type Text = [&'static str; 3];

/// Formats a count with its singular or plural noun: `1 case`, `2 cases`. French also uses the
/// singular for zero.
fn format_count(language: Language, count: u32, singular: &str, plural: &str) -> String {
    let is_singular = count == 1 || (count == 0 && language == Language::French);
    format!("{count} {}", if is_singular { singular } else { plural })
}

/// Returns `words` with its first letter in upper case.
pub fn capitalised(words: &str) -> String {
    let mut letters = words.chars();
    letters
        .next()
        .into_iter()
        .flat_map(char::to_uppercase)
        .chain(letters)
        .collect()
}

#[cfg(test)]
mod tests {
    use std::path::{Path, PathBuf};

    use bailiwick_policy::checklist::QUESTIONS;

    use super::*;

    /// The English texts that are legitimately the same in French or German.
    const SAME: [&str; 2] = ["Signature", "Status"];

    /// Returns the path and the source of each file in these folders of this module.
    fn sources(folders: &[&str]) -> Vec<(PathBuf, String)> {
        let root = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/src/words"));
        folders
            .iter()
            .flat_map(|folder| std::fs::read_dir(root.join(folder)).expect("a folder"))
            .map(|file| file.expect("a file").path())
            .filter(|path| path.is_file())
            .map(|path| (path.clone(), std::fs::read_to_string(path).expect("text")))
            .collect()
    }

    #[test]
    fn every_text_is_translated() {
        let mut count = 0;
        for (path, source) in sources(&["", "desk", "office"]) {
            for constant in source.split(concat!(": Text", " =")).skip(1) {
                let texts: Vec<&str> = constant.split('"').skip(1).step_by(2).take(3).collect();
                let is_copy = texts[1..].contains(&texts[0]) && !SAME.contains(&texts[0]);
                assert!(!is_copy, "{}: {texts:?}", path.display());
                count += 1;
            }
        }
        assert!(count > 500, "{count} texts");
    }

    /// French puts a space before some punctuation marks. It must be a no-break space (U+00A0).
    #[test]
    fn no_line_begins_with_a_sign() {
        for (path, source) in sources(&["", "desk"]) {
            let letters: Vec<char> = source.chars().collect();
            let breaks = letters
                .windows(2)
                .filter(|pair| matches!(pair, [' ', ':' | ';' | '?' | '»'] | ['«', ' ']));
            assert_eq!(breaks.count(), 0, "{}", path.display());
        }
    }

    /// The questions on the English page must be exactly those that are signed.
    #[test]
    fn the_english_questions_are_those_that_are_signed() {
        let english = case::QUESTIONS.map(|question| Language::English.of(question));
        assert_eq!(english, QUESTIONS);
    }

    #[test]
    fn numbers_have_their_words() {
        let said = |language| {
            [
                case::records_of(language, 1, 0),
                case::records_of(language, 2, 1),
                case::records_of(language, 0, 0),
                queue::counts(language, 1, 0),
                case::open_questions(language, 1),
                decide::others(language, 2, 1),
            ]
        };
        assert_eq!(
            said(Language::English),
            [
                "1 IP address",
                "2 IP addresses and 1 phone number",
                "none",
                "1 case is open.",
                "An approval needs an answer to every question. 1 is missing.",
                "Your committee can then no longer approve the case: it is refused at once.",
            ]
        );
        let mut all = Language::ALL.map(said).concat();
        let count = all.len();
        all.sort_unstable();
        all.dedup();
        assert_eq!(all.len(), count, "each language has its own");
    }
}
