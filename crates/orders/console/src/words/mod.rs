//! All texts of the console's pages, in English, French and German. The French and German texts
//! address the user formally. Texts are plain text, which the templates escape.
//!
//! The wording is in `crates/orders/texts/locales/*/console.ftl`. Each module here offers one section of
//! those files, and adds the functions that choose a text, for example for a variant of an enum.

pub(crate) mod advice;
pub(crate) mod case;
pub(crate) mod cases;
pub(crate) mod codes;
pub(crate) mod decide;
pub(crate) mod desk;
pub(crate) mod enrol;
pub(crate) mod enrolment;
mod error_table;
pub(crate) mod errors;
pub(crate) mod limits;
pub(crate) mod offences;
pub(crate) mod office;
pub(crate) mod page_errors;
pub(crate) mod reasons;
pub(crate) mod referral;
pub(crate) mod remarks;
pub(crate) mod rules;

pub(crate) use bailiwick_answer::language::Text;

pub(crate) use crate::texts::{
    arrival, call_back, case_page, case_review, judgement, layout, mailed_file as mail, overview,
    passkey, queue, second_look, sign_in, team, todo, typing,
};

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
    use bailiwick_answer::Language;
    use bailiwick_policy::checklist::QUESTIONS;

    use super::*;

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
                "1 IP address record",
                "2 IP address records and 1 phone number record",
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
