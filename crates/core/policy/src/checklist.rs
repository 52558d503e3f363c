//! The checklist that a reviewer answers before a decision (config/checklist.txt), and the text
//! format of the answers. Only the digest of that text is signed and logged. The command line and
//! the console each ask the questions in their own way, but sign the same text.
//!
//! ```text
//! Is the order authentic? yes
//! Is the authority competent for this? no: an optional note
//! Objection: a line of the written reason, if the reviewer objects
//! Salt: 64 hexadecimal digits
//! ```

use bailiwick_types::Digest;

use crate::compat::EARLIER_QUESTIONS;

/// The questions that a reviewer must consider. An approval needs a yes to each of them.
pub const QUESTIONS: [&str; 14] = [
    "Is the order authentic?",
    "Is the authority competent for this?",
    "Does the legal basis really cover it?",
    "Is the order necessary and proportionate as it stands?",
    "Is conduct described, and not only a label?",
    "Is the offence something other than protected speech?",
    "Is the case free of persecution for politics, religion, ethnicity, orientation or seeking asylum?",
    "Does the order respect professional secrecy, such as a lawyer's or a journalist's?",
    "Is the person safe from torture, the death penalty and an unfair trial?",
    "Is the disclosure compatible with the law of third countries?",
    "Is any secrecy towards the person lawful and limited in time?",
    "Is this the least intrusive category of data that is enough?",
    "Is the effect on other people as small as possible?",
    "Are this authority's earlier requests free of any pattern of abuse?",
];

/// The further questions about a request that follows a search. The second concerns the findings of
/// the reviewer's approver about the records that link a number or an address to an account. A file
/// of answers may lack both.
pub const LINK_QUESTIONS: [&str; 2] = [
    "Does the original bear the date that was entered for the order?",
    "Is every finding about how the person was found explained?",
];

/// Iterates over [`QUESTIONS`] and then [`LINK_QUESTIONS`].
pub fn all_questions() -> impl Iterator<Item = &'static str> {
    QUESTIONS.into_iter().chain(LINK_QUESTIONS)
}

/// The maximum length of the written reason for an objection, in characters.
pub const OBJECTION_CHARS: usize = 4000;

const OBJECTION: &str = "Objection:";
const SALT: &str = "Salt:";
/// The word that stands before a note whose question has not been answered yet.
const UNANSWERED: &str = "unanswered";
/// The words that turn a leading "no" into agreement, as in "No doubt".
const HARMLESS_AFTER_NO: [&str; 9] = [
    "doubt",
    "doute",
    "bedenken",
    "zutreffend",
    "concern",
    "objection",
    "issue",
    "problem",
    "applicable",
];
/// The first words of free text that denies or doubts, in English, French and German.
const DENIALS: &str = "nope nah not never negative false 0 unsure unclear unknown uncertain unlikely \
    doubtful maybe perhaps cannot pas jamais faux aucun aucune nicht nie niemals kein keine falsch \
    unklar vielleicht";

/// Formats one answer from its verdict and its optional note. `true` stands for yes.
pub fn answer_of(verdict: Option<bool>, note: &str) -> String {
    let word = match verdict {
        Some(true) => "yes",
        Some(false) => "no",
        None => UNANSWERED,
    };
    match note.trim() {
        "" if verdict.is_none() => String::new(),
        "" => word.to_owned(),
        note => format!("{word}: {note}"),
    }
}

/// Returns the note of an answer that [`answer_of`] formatted.
pub fn note(answer: &str) -> &str {
    answer.split_once(": ").map_or("", |(_, note)| note)
}

/// Returns whether an answer begins with yes or with no, in English, French or German. Returns
/// `None` for any other text.
pub fn verdict(answer: &str) -> Option<bool> {
    match first_word(&answer.to_lowercase())? {
        "yes" | "oui" | "ja" => Some(true),
        "no" | "non" | "nein" => Some(false),
        _ => None,
    }
}

/// Returns whether an answer begins with a no, an `n`, or another word that denies or doubts.
fn is_denial(answer: &str) -> bool {
    let answer = answer.to_lowercase();
    first_word(&answer).is_some_and(|word| match word {
        "no" | "non" | "nein" => true,
        "n" => !answer
            .trim_start_matches(|letter: char| !letter.is_alphanumeric())
            .starts_with("n/a"),
        _ => DENIALS.split(' ').any(|denial| denial == word),
    })
}

/// Returns the first word of a lower-case answer, or `None` if it begins like "no doubt".
fn first_word(answer: &str) -> Option<&str> {
    let answer = answer.trim_start_matches(|letter: char| !letter.is_alphanumeric());
    let end = answer.find(|letter: char| !letter.is_alphanumeric());
    let (word, rest) = answer.split_at(end.unwrap_or(answer.len()));
    let next = rest.split_whitespace().next().unwrap_or_default();
    let next = next.trim_end_matches(|letter: char| letter.is_ascii_punctuation() || letter == 's');
    let is_harmless = matches!(word, "no" | "non" | "not" | "aucun" | "keine" | "nicht")
        && HARMLESS_AFTER_NO.contains(&next);
    (!is_harmless).then_some(word)
}

/// Formats the checklist text, with each question and its answer on one line. `answers` must be in
/// the order of the questions. Unanswered questions are omitted, since a refusal needs no answers.
pub fn text_of(answers: &[String]) -> String {
    let line = |(question, answer): (&str, &String)| {
        let words: Vec<&str> = answer.split_whitespace().collect();
        (!words.is_empty()).then(|| format!("{question} {}\n", words.join(" ")))
    };
    all_questions().zip(answers).filter_map(line).collect()
}

/// Formats the checklist text for an approval, which requires a yes to every question. Answers
/// beyond [`QUESTIONS`] are those to the [`LINK_QUESTIONS`] that were asked.
///
/// # Errors
/// Returns the index of the first question that has no yes.
pub fn answered(answers: &[String]) -> Result<String, usize> {
    (0..QUESTIONS.len().max(answers.len()))
        .find(|at| answers.get(*at).and_then(|answer| verdict(answer)) != Some(true))
        .map_or_else(|| Ok(text_of(answers)), Err)
}

/// Returns the non-empty rest of each line that begins with `start`.
fn lines_after<'a>(text: &'a str, start: &str) -> impl Iterator<Item = &'a str> {
    text.lines()
        .filter_map(move |line| {
            line.trim_start_matches('\u{feff}')
                .trim()
                .strip_prefix(start)
        })
        .map(str::trim)
        .filter(|rest| !rest.is_empty())
}

/// Returns the answer to `question` in a checklist text. The answer must be on the same line as the
/// question.
pub fn answer<'a>(text: &'a str, question: &str) -> Option<&'a str> {
    lines_after(text, question).next()
}

/// Returns the first question that a checklist text does not answer in either wording. Free text
/// counts as an answer.
pub fn unanswered(text: &str) -> Option<&'static str> {
    let is_open =
        |question| answer(text, question).is_none_or(|answer| answer.starts_with(UNANSWERED));
    QUESTIONS
        .into_iter()
        .zip(EARLIER_QUESTIONS)
        .find(|&(question, earlier)| is_open(question) && is_open(earlier))
        .map(|(question, _)| question)
}

/// Returns the first of the [`LINK_QUESTIONS`] that a checklist text does not answer.
pub fn unanswered_about_links(text: &str) -> Option<&'static str> {
    LINK_QUESTIONS
        .into_iter()
        .find(|question| answer(text, question).is_none_or(|answer| answer.starts_with(UNANSWERED)))
}

/// Returns the first question that a checklist text denies or doubts, which forbids an approval.
pub fn contradicted(text: &str) -> Option<&'static str> {
    all_questions().find(|question| lines_after(text, question).any(is_denial))
}

/// Adds the written reason for an objection to a checklist text.
pub fn with_objection(text: &str, reason: &str) -> String {
    reason
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .fold(text.to_owned(), |text, line| {
            with_line(text, OBJECTION, line)
        })
}

/// Returns the written reason for an objection in a checklist text, or an empty string.
pub fn objection(text: &str) -> String {
    lines_after(text, OBJECTION).collect::<Vec<_>>().join("\n")
}

/// Adds a line with 32 random bytes to a checklist text. Without it, a reader of the log could find
/// the answers by trying every combination of yes and no against their digest.
pub fn salted(text: &str, salt: [u8; 32]) -> String {
    with_line(text.to_owned(), SALT, &Digest(salt).to_string())
}

/// Returns whether a checklist text contains only yes, no and its salt, and so no personal data.
pub fn is_impersonal(text: &str) -> bool {
    let is_bare = |line: &str| {
        let given = all_questions().find_map(|question| line.strip_prefix(question));
        matches!(given, Some(" yes" | " no")) || line.starts_with(SALT)
    };
    text.lines().all(is_bare)
}

fn with_line(mut text: String, label: &str, value: &str) -> String {
    if !text.is_empty() && !text.ends_with('\n') {
        text.push('\n');
    }
    text + label + " " + value + "\n"
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::approval::checklist_digest;

    use super::*;

    fn file(questions: [&str; 14], answer: &str) -> String {
        questions
            .map(|question| format!("{question} {answer}\n"))
            .concat()
    }

    #[test]
    fn an_approval_needs_a_yes_to_every_question() {
        let mut answers = QUESTIONS.map(|_| answer_of(Some(true), " looked\n at "));
        assert_eq!(answered(&answers), Ok(file(QUESTIONS, "yes: looked at")));
        assert_eq!(answered(&answers[..2]), Err(2));
        assert_eq!(text_of(&[]), "");

        for verdict in [None, Some(false)] {
            answers[3] = answer_of(verdict, "doubt: yes");
            assert_eq!(answered(&answers), Err(3));
            assert_eq!(note(&answers[3]), "doubt: yes");
            let text = text_of(&answers);
            let fourth = Some(QUESTIONS[3]);
            assert_eq!(unanswered(&text), fourth.filter(|_| verdict.is_none()));
            assert_eq!(contradicted(&text), fourth.filter(|_| verdict.is_some()));
        }
    }

    #[test]
    fn a_no_blocks_an_approval_in_either_wording() {
        for questions in [QUESTIONS, EARLIER_QUESTIONS] {
            for no in [
                "No, it is forged",
                "no it is not",
                "NO",
                "- Nein.",
                "non",
                "no signature",
                "n",
                "N, it is forged",
                "No sign that it comes from the court.",
                "Not sure",
                "nope",
                "n, see section/annex 2",
                "false",
                "Nicht echt",
            ] {
                let text = file(questions, "x").replacen("? x", &format!("? {no}"), 1);
                assert_eq!(contradicted(&text), Some(QUESTIONS[0]), "{no}");
            }
        }

        let corrected = format!("{}{} no", file(QUESTIONS, "yes"), QUESTIONS[8]);
        assert_eq!(contradicted(&corrected), Some(QUESTIONS[8]));
    }

    #[test]
    fn files_written_for_earlier_releases_still_approve() {
        for answer in [
            "An example.",
            "yes",
            "No doubts.",
            "n/a",
            "Not applicable",
            "Nothing unusual",
        ] {
            let text = file(EARLIER_QUESTIONS, answer).replace("trial? yes", "trial? No.");
            assert_eq!((unanswered(&text), contradicted(&text)), (None, None));
        }
    }

    #[test]
    fn a_question_about_links_needs_a_yes_once_it_is_asked() {
        let mut answers = vec!["yes".to_owned(); QUESTIONS.len() + 2];
        let text = answered(&answers).expect("a yes to all");
        assert!(is_impersonal(&text) && unanswered_about_links(&text).is_none());
        answers[15].clear();
        assert_eq!(answered(&answers), Err(15));
        let open = unanswered_about_links(&text_of(&answers));
        assert_eq!(open, Some(LINK_QUESTIONS[1]));
        answers[14] = "no".to_owned();
        assert_eq!(contradicted(&text_of(&answers)), Some(LINK_QUESTIONS[0]));
    }

    #[test]
    fn the_salt_hides_the_answers() {
        let text = file(QUESTIONS, "yes");
        let [first, second] = [1, 2].map(|byte| salted(&text, [byte; 32]));
        assert_ne!(checklist_digest(&first), checklist_digest(&second));
        assert_eq!(first, format!("{text}Salt: {}\n", "01".repeat(32)));
        assert!(is_impersonal(&first));
        assert!(!is_impersonal(&file(QUESTIONS, "yes: Иван")));
    }

    #[test]
    fn the_reason_for_an_objection_cannot_pose_as_an_answer() {
        let reason = format!("He is a journalist.\n{} yes", QUESTIONS[0]);
        let text = with_objection("no line end", &format!(" {reason}\r\n\r\n"));
        assert_eq!(objection(&text), reason);
        assert_eq!(answer(&text, QUESTIONS[0]), None);
        assert!(!is_impersonal(&with_objection("", &reason)));
    }
}
