//! Every question that the console can ask before a decision. A reviewer signs the English
//! wording, even on a translated page. No question names a person.

use bailiwick_answer::Language;
use bailiwick_envelope::sha256;
use bailiwick_policy::{Reason, checklist};

use crate::texts::{case_links, judgement as text};
use crate::words::{Text, case, reasons};

/// The start of a signed line that cites the reviewer's earlier approval for the same order.
pub(super) const CITATION: &str = "Earlier approval:";

/// The subject of one of the three judgements.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Topic {
    Order,
    Rights,
    Request,
}

impl Topic {
    pub(super) const ALL: [Self; 3] = [Self::Order, Self::Rights, Self::Request];

    pub(super) fn judgement(self) -> Question {
        match self {
            Self::Order => Question::Genuine,
            Self::Rights => Question::Rights,
            Self::Request => Question::Matches,
        }
    }
}

/// A question that is answered with yes or no.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::pages) enum Question {
    Genuine,
    Rights,
    Matches,
    /// The third judgement for a further request, which also upholds the earlier judgements.
    Stands,
    /// A question of the checklist, numbered from 1.
    Single(usize),
    /// Whether the request can go ahead despite a rule's finding.
    Rule(Reason),
    /// The same about one of the [`FINDINGS`].
    Finding(Text),
}

/// The findings that have no [`Reason`].
const FINDINGS: [Text; 6] = [
    text::FINDING_SENDER,
    text::FINDING_UNREAD,
    text::FINDING_OWNER,
    text::FINDING_NUMBER,
    text::FINDING_UNKNOWN,
    text::FINDING_RULE,
];

impl Question {
    /// The question about the findings on how a search found the person.
    pub(super) const LINKS: Self = Self::Single(16);

    pub(in crate::pages) fn all() -> impl Iterator<Item = Self> {
        [Self::Genuine, Self::Rights, Self::Matches, Self::Stands]
            .into_iter()
            .chain(Self::checklist(checklist::LINK_QUESTIONS.len()))
            .chain(Reason::ALL.iter().copied().map(Self::Rule))
            .chain(FINDINGS.map(Self::Finding))
    }

    /// Returns the checklist, followed by the first `further` questions about links.
    pub(in crate::pages) fn checklist(further: usize) -> Vec<Self> {
        (1..=case::QUESTIONS.len() + further)
            .map(Self::Single)
            .collect()
    }

    /// Returns the checklist's questions that a judgement covers.
    pub(super) fn criteria(self) -> impl Iterator<Item = Self> {
        let numbers: &[usize] = match self {
            Self::Genuine => &[1, 2, 3, 15, 5, 11, 14],
            Self::Rights => &[6, 7, 8, 9],
            Self::Matches | Self::Stands => &[4, 10, 12, 13],
            Self::Single(_) | Self::Rule(_) | Self::Finding(_) => &[],
        };
        numbers.iter().copied().map(Self::Single)
    }

    pub(super) fn is_finding(self) -> bool {
        matches!(self, Self::Rule(_) | Self::Finding(_)) || self == Self::LINKS
    }

    /// Returns the end of the names of its form fields, which begin with `q` and `n`.
    pub(super) fn key(self) -> String {
        match self {
            Self::Genuine => "-genuine".to_owned(),
            Self::Rights => "-rights".to_owned(),
            Self::Matches => "-matches".to_owned(),
            Self::Stands => "-stands".to_owned(),
            Self::Single(number) => number.to_string(),
            Self::Rule(_) | Self::Finding(_) => {
                format!("-{}", sha256(self.signed().as_bytes()).short())
            }
        }
    }

    pub(in crate::pages) fn text(self, language: Language) -> String {
        let wording = match self {
            Self::Genuine => text::GENUINE,
            Self::Rights => text::RIGHTS,
            Self::Matches => text::MATCHES,
            Self::Stands => text::STANDS,
            Self::Single(15) => case_links::QUESTION_1,
            Self::Single(16) => case_links::QUESTION_2,
            Self::Single(number) => case::QUESTIONS[number - 1],
            Self::Rule(reason) => {
                return text::despite(language, reasons::reason(language, reason));
            }
            Self::Finding(finding) => return text::despite(language, language.of(finding)),
        };
        language.of(wording).to_owned()
    }

    pub(super) fn signed(self) -> String {
        self.text(Language::English)
    }

    /// Returns this question's answer in a saved or signed text.
    pub(in crate::pages) fn answer(self, answers: &str) -> Option<&str> {
        checklist::answer(answers, &self.signed())
    }
}

/// Returns whether signed answers have no free text, and so no personal data.
pub(in crate::pages) fn is_impersonal(answers: &str) -> bool {
    answers.lines().all(|line| {
        checklist::is_impersonal(line)
            || line.starts_with(CITATION)
            || Question::all().any(|question| matches!(question.answer(line), Some("yes" | "no")))
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn the_judgements_cover_the_whole_checklist() {
        let covered: BTreeSet<String> = Topic::ALL
            .into_iter()
            .flat_map(|topic| topic.judgement().criteria())
            .chain([Question::LINKS])
            .map(Question::signed)
            .collect();
        let listed: BTreeSet<String> = checklist::all_questions().map(str::to_owned).collect();
        assert_eq!(covered, listed);
    }

    #[test]
    fn an_answer_belongs_to_one_question_and_a_note_is_personal() {
        let keys: BTreeSet<String> = Question::all().map(Question::key).collect();
        assert_eq!(keys.len(), Question::all().count());
        for question in Question::all() {
            let line = format!("{} yes", question.signed());
            let answered = Question::all().filter(|other| other.answer(&line).is_some());
            assert!(answered.eq([question]) && is_impersonal(&line), "{line}");
            assert!(!is_impersonal(&format!("{line}: Иван? yes")));
        }
    }
}
