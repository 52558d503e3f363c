//! The form on a case's page in which a reviewer answers the checklist and chooses a decision.

use std::collections::BTreeMap;

use bailiwick_answer::Language;
use bailiwick_api::console::Possible;
use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_policy::checklist::{self, OBJECTION_CHARS};
use serde::Deserialize;

use super::questions::Question;
use crate::page_error::PageError;
use crate::visit::Visit;
use crate::words::{capitalised, case, codes};

/// The start of the line in a draft that has the code of a refusal.
const CHOSEN_REASON: &str = "Reason:";

/// The display data of a case's decision form.
pub(in crate::pages) struct Form {
    /// The first error to correct: the id of its field, and a message.
    pub(in crate::pages) problem: Option<(String, String)>,
    pub(in crate::pages) questions: Vec<QuestionField>,
    /// Whether an approval is signed on the same page. The refusal is then folded until it is
    /// needed.
    pub(in crate::pages) signs_here: bool,
    /// The label of the button that approves the request or lets it continue.
    pub(in crate::pages) approve: &'static str,
    pub(in crate::pages) can_approve: bool,
    /// Whether one button may answer all questions, which only a development cluster allows.
    pub(in crate::pages) is_development: bool,
    pub(in crate::pages) can_refuse: bool,
    pub(in crate::pages) refusal_hint: &'static str,
    pub(in crate::pages) lacks_reason: bool,
    /// The code and the display text of each possible reason for a refusal.
    pub(in crate::pages) reasons: Vec<(&'static str, String)>,
    /// The reason that was chosen.
    pub(in crate::pages) reason: Option<RefusalCode>,
    /// The written reason so far, if a refusal is an objection that goes to the rights panel.
    pub(in crate::pages) objection: Option<String>,
    pub(in crate::pages) lacks_objection: bool,
}

impl Form {
    /// Returns whether the fields for a refusal are unfolded.
    pub(in crate::pages) fn shows_refusal(&self) -> bool {
        !(self.signs_here && self.can_approve)
            || self.lacks_reason
            || self.reason.is_some()
            || self.lacks_objection
            || self.objection.as_ref().is_some_and(|text| !text.is_empty())
            || self.questions.iter().any(|question| question.is_no)
    }

    /// Returns whether the reason with this code was chosen.
    pub(in crate::pages) fn is_chosen(&self, code: &str) -> bool {
        self.reason.is_some_and(|chosen| chosen.as_str() == code)
    }
}

/// A question, with the answer given so far.
#[derive(Clone)]
pub(in crate::pages) struct QuestionField {
    pub(in crate::pages) key: String,
    pub(in crate::pages) text: String,
    /// The criteria of a judgement, or the details of a finding.
    pub(in crate::pages) hints: Vec<String>,
    pub(in crate::pages) is_finding: bool,
    pub(in crate::pages) is_yes: bool,
    pub(in crate::pages) is_no: bool,
    pub(in crate::pages) note: String,
    /// Why this answer prevents the approval that the reviewer has asked for.
    pub(in crate::pages) error: Option<&'static str>,
}

/// The fields of a submitted decision form.
#[derive(Deserialize)]
#[serde(transparent)]
pub(crate) struct Answers(BTreeMap<String, String>);

/// The input that prevents a decision from being signed.
pub(crate) enum OpenInput {
    /// An approval needs a yes to every question.
    Questions,
    /// A refusal needs a reason.
    Reason,
    /// An objection also needs a written reason.
    Objection,
}

impl Answers {
    fn field(&self, name: &str) -> &str {
        self.0.get(name).map_or("", String::as_str)
    }

    fn verdict(&self, question: Question) -> Option<bool> {
        match self.field(&format!("q{}", question.key())) {
            "yes" => Some(true),
            "no" => Some(false),
            _ => None,
        }
    }

    /// Returns the line with a question and its answer, unless it has neither an answer nor a note.
    fn line(&self, question: Question) -> Option<String> {
        let note = self.field(&format!("n{}", question.key()));
        let answer = checklist::answer_of(self.verdict(question), note);
        let words: Vec<&str> = answer.split_whitespace().collect();
        (!words.is_empty()).then(|| format!("{} {}\n", question.signed(), words.join(" ")))
    }

    fn answered_text(&self) -> String {
        Question::all()
            .filter_map(|question| self.line(question))
            .collect()
    }

    /// Returns whether the form has only the checklist's single questions, as in earlier releases.
    pub(crate) fn is_checklist(&self) -> bool {
        let is_newer = |name: &String| name.starts_with("q-") || name.starts_with("n-");
        self.0.contains_key("q1") && !self.0.keys().any(is_newer)
    }

    /// Returns the text that is saved until the decision is signed. It has the chosen reason too.
    pub(crate) fn draft(&self) -> String {
        match RefusalCode::from_word(self.field("reason")) {
            Some(code) => format!("{}{CHOSEN_REASON} {}\n", self.text(), code.as_str()),
            None => self.text(),
        }
    }

    /// Returns the answers and the written reason.
    fn text(&self) -> String {
        checklist::with_objection(&self.answered_text(), self.field("objection"))
    }

    /// Returns the decision for the button that was pressed together with the salted text whose
    /// digest is signed, or else the input that prevents it. `to_panel` says that a refusal goes to
    /// the rights panel, and an approval needs a yes to all of `asked` and ends with `citations`.
    ///
    /// # Errors
    /// [`PageError::Malformed`] when the form names no known button.
    pub(in crate::pages) fn decided(
        &self,
        to_panel: bool,
        asked: &[Question],
        citations: &str,
    ) -> Result<Result<(Decision, String), OpenInput>, PageError> {
        let decided = match self.field("decision") {
            // The page may have asked about a finding that has gone since.
            "approve" if Question::all().any(|question| self.verdict(question) == Some(false)) => {
                Err(OpenInput::Questions)
            }
            "approve" => asked
                .iter()
                .map(|question| {
                    if self.verdict(*question) == Some(true) {
                        self.line(*question)
                    } else {
                        None
                    }
                })
                .collect::<Option<String>>()
                .map(|text| (Decision::Approve, text + citations))
                .ok_or(OpenInput::Questions),
            "refuse" => self.refusal(to_panel),
            _ => return Err(PageError::Malformed),
        };

        Ok(decided.map(|(decision, text)| {
            (
                decision,
                checklist::salted(&text, bailiwick_random::bytes()),
            )
        }))
    }

    fn refusal(&self, to_panel: bool) -> Result<(Decision, String), OpenInput> {
        let code = RefusalCode::from_word(self.field("reason"))
            .filter(|code| code.is_for_people())
            .ok_or(OpenInput::Reason)?;
        if !to_panel {
            return Ok((Decision::Refuse(code), self.answered_text()));
        }
        let text = self.text();
        if (1..=OBJECTION_CHARS).contains(&checklist::objection(&text).chars().count()) {
            Ok((Decision::Refuse(code), text))
        } else {
            Err(OpenInput::Objection)
        }
    }

    /// Returns whether the page's script submitted the form automatically, to save the answers.
    pub(crate) fn is_quiet(&self) -> bool {
        self.0.contains_key("quiet")
    }
}

/// Builds the decision form, filled in with the saved answers in `draft`.
pub(in crate::pages) fn form(
    visit: &Visit,
    now: &Possible,
    draft: &str,
    open: Option<&OpenInput>,
    asked: &[Question],
) -> Form {
    let question = |question: &Question| {
        let answer = question.answer(draft).unwrap_or_default();
        let verdict = checklist::verdict(answer);
        let error = match verdict {
            None => Some(visit.say(case::UNANSWERED)),
            Some(false) => Some(visit.say(case::CONTRADICTS)),
            Some(true) => None,
        };

        QuestionField {
            key: question.key(),
            text: question.text(visit.language),
            hints: question
                .criteria()
                .filter(|criterion| !asked.contains(criterion))
                .map(|criterion| criterion.text(visit.language))
                .collect(),
            is_finding: question.is_finding(),
            is_yes: verdict == Some(true),
            is_no: verdict == Some(false),
            note: checklist::note(answer).to_owned(),
            error: if matches!(open, Some(OpenInput::Questions)) {
                error
            } else {
                None
            },
        }
    };

    let questions: Vec<QuestionField> = asked.iter().map(question).collect();
    Form {
        problem: open.and_then(|open| problem(visit.language, open, &questions)),
        questions,
        signs_here: false,
        approve: visit.say(case::APPROVE),
        can_approve: now.approve,
        is_development: visit.console.authenticator.is_some(),
        can_refuse: now.refuse,
        refusal_hint: if now.panel {
            visit.say(case::REFUSAL_TO_PANEL)
        } else {
            visit.say(case::REFUSAL_FINAL)
        },
        lacks_reason: matches!(open, Some(OpenInput::Reason)),
        reasons: reasons(visit),
        reason: checklist::answer(draft, CHOSEN_REASON).and_then(RefusalCode::from_word),
        objection: now.panel.then(|| checklist::objection(draft)),
        lacks_objection: matches!(open, Some(OpenInput::Objection)),
    }
}

/// Returns the id of the first field to correct, and the message about it. A no comes first,
/// because answering the other questions would not help.
fn problem(
    language: Language,
    open: &OpenInput,
    questions: &[QuestionField],
) -> Option<(String, String)> {
    let id = |question: &QuestionField| format!("q{}", question.key);
    Some(match open {
        OpenInput::Reason => (
            "reason".to_owned(),
            language.of(case::CHOOSE_ERROR).to_owned(),
        ),
        OpenInput::Objection => (
            "objection".to_owned(),
            language.of(case::OBJECTION_ERROR).to_owned(),
        ),
        OpenInput::Questions => match questions.iter().find(|question| question.is_no) {
            Some(first) => (id(first), language.of(case::CONTRADICTED).to_owned()),
            None => {
                let mut missing = questions.iter().filter(|question| !question.is_yes);
                (
                    id(missing.next()?),
                    case::open_questions(language, 1 + missing.count()),
                )
            }
        },
    })
}

/// Lists all reasons for a refusal. Those that the authority can fix come first, because reviewers
/// choose them most often. A request for more information says what is missing, as its letter will.
fn reasons(visit: &Visit) -> Vec<(&'static str, String)> {
    let first = [
        RefusalCode::InsufficientInformation,
        RefusalCode::Incomplete,
        RefusalCode::Overbroad,
    ];
    let is_other = |code: &RefusalCode| code.is_for_people() && !first.contains(code);
    first
        .into_iter()
        .chain(RefusalCode::ALL.into_iter().filter(is_other))
        .map(|code| {
            let text = match code {
                RefusalCode::InsufficientInformation => visit.say(case::MISSING_FACTS),
                RefusalCode::Incomplete => visit.say(case::MISSING_FORMALITIES),
                _ => codes::refusal_of(visit.language, code),
            };
            (code.as_str(), capitalised(text))
        })
        .collect()
}
