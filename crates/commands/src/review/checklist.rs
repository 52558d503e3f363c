//! The reviewer's checklist (docs/legal-process.md), asked on the reviewer's own device. Only the
//! digest of the answers is signed and logged; the reviewer keeps the answers.
//!
//! Until the decision is signed, each answer is kept as it is typed: fourteen of them take a while, and
//! whoever is called away goes on later.

use std::fs::OpenOptions;
use std::io::{BufRead, ErrorKind, IsTerminal, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use bailiwick_envelope::approval::Decision;
use bailiwick_policy::checklist::{answer, unanswered};
use bailiwick_service::failure::{Failure, ForFile};
use bailiwick_types::RequestId;

use crate::output::note;

pub use bailiwick_policy::checklist::QUESTIONS;

/// Answers about one request that nobody has signed yet, beside the reviewer's profile. Only the
/// reviewer can read the file; `--checklist` takes it as it is.
#[derive(Clone, Debug)]
pub struct KeptAnswers {
    /// Without a profile nothing is kept.
    path: Option<PathBuf>,
}

impl KeptAnswers {
    /// Those about a request.
    pub fn of(profile: Option<&Path>, request: RequestId) -> Self {
        let ending = format!("{}.answers", &request.to_string()[..16]);
        Self {
            path: profile.map(|profile| profile.with_extension(ending)),
        }
    }

    /// Deletes them, once the decision is signed.
    pub fn delete(&self) {
        let Some(path) = &self.path else {
            return;
        };
        match std::fs::remove_file(path) {
            Err(error) if error.kind() != ErrorKind::NotFound => {
                note(&format!("delete {} yourself: {error}", path.display()));
            }
            _ => {}
        }
    }

    fn add(&self, line: &str) {
        let Some(path) = &self.path else {
            return;
        };
        let written = OpenOptions::new()
            .create(true)
            .append(true)
            .mode(0o600)
            .open(path)
            .and_then(|mut file| file.write_all(line.as_bytes()));
        if let Err(error) = written {
            note(&format!(
                "{} does not keep this answer: {error}",
                path.display()
            ));
        }
    }

    /// What was answered before, unless the reviewer wants to begin anew.
    fn offer(&self, input: &mut dyn BufRead) -> String {
        let text = self
            .path
            .as_ref()
            .and_then(|path| std::fs::read_to_string(path).ok())
            .unwrap_or_default();
        let is_given = |question: &&&str| answer(&text, question).is_some();
        let given = QUESTIONS.iter().filter(is_given).count();
        if given == 0 {
            return text;
        }
        note(text.trim_end());
        note(&format!(
            "You have answered {given} of {} questions. Press Enter to continue with these answers, or type no to \
             start again.",
            QUESTIONS.len()
        ));
        let mut word = String::new();
        match input.read_line(&mut word) {
            Ok(_) if word.trim() == "no" => {
                self.delete();
                String::new()
            }
            _ => text,
        }
    }
}

/// The answers that a decision is signed with: from a file, or else asked for. Without a terminal
/// or with --yes nobody is asked. An approval needs every answer; a refusal needs none.
///
/// # Errors
/// [`Failure`] when the file cannot be read, or a question is not answered.
pub fn answers(
    file: Option<&Path>,
    yes: bool,
    decision: Decision,
    kept: &KeptAnswers,
) -> Result<String, Failure> {
    let text = match file {
        Some(path) => std::fs::read_to_string(path).for_file(path)?,
        None if yes || !std::io::stdin().is_terminal() => String::new(),
        None => return ask(&mut std::io::stdin().lock(), kept),
    };
    match unanswered(&text) {
        Some(question) if decision == Decision::Approve => Err(Failure::refused(
            "nothing was signed",
            format!("the checklist has no answer to: {question}"),
            "give --checklist a file with each question of config/checklist.txt and its answer \
             on a line",
        )),
        _ => Ok(text),
    }
}

/// How to leave, which every question that is asked again repeats.
const LEAVE: &str = "Press Ctrl-D to leave: your answers are kept, and you can continue later.";

fn ask(input: &mut dyn BufRead, kept: &KeptAnswers) -> Result<String, Failure> {
    note(&format!(
        "The checklist. Your answers stay on this device; their digest is signed and logged. {LEAVE}"
    ));
    let mut answers = kept.offer(input);
    while let Some(question) = unanswered(&answers) {
        let Some(answer) = ask_again(input, question) else {
            return Err(Failure::refused(
                "nothing was signed",
                format!("the checklist has no answer to: {question}"),
                "run it again to continue with your answers, or give a file of answers with --checklist",
            ));
        };
        let line = format!("{question} {answer}\n");
        kept.add(&line);
        answers.push_str(&line);
    }
    note("Keep this text: the log has its digest.");
    note(answers.trim_end());
    Ok(answers)
}

/// Asks a question until there is an answer; `None` when the reviewer leaves.
fn ask_again(input: &mut dyn BufRead, question: &str) -> Option<String> {
    loop {
        note(question);
        let mut answer = String::new();
        match input.read_line(&mut answer) {
            Ok(0) | Err(_) => return None,
            Ok(_) if answer.trim().is_empty() => {
                note(&format!("Please answer the question. {LEAVE}"))
            }
            Ok(_) => return Some(answer.trim().to_owned()),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use bailiwick_envelope::approval::RefusalCode;

    use super::*;

    /// Without a profile.
    const NOWHERE: KeptAnswers = KeptAnswers { path: None };

    #[test]
    fn every_question_is_answered_or_nothing_is_signed() {
        let all = "yes\n".repeat(QUESTIONS.len());
        let answers = ask(&mut all.as_bytes(), &NOWHERE).expect("all are answered");
        assert!(
            answers
                .lines()
                .eq(QUESTIONS.map(|question| format!("{question} yes")))
        );
        let hasty = all.replace("yes\n", "\n \nyes\n");
        let asked_again = ask(&mut hasty.as_bytes(), &NOWHERE);
        assert_eq!(asked_again, Ok(answers), "an empty line is no answer");
        let short = "yes\n".repeat(QUESTIONS.len() - 1);
        assert!(ask(&mut short.as_bytes(), &NOWHERE).is_err());
        assert!(ask(&mut "\n".repeat(20).as_bytes(), &NOWHERE).is_err());
    }

    #[test]
    fn a_reviewer_who_was_called_away_goes_on() {
        let folder = tempfile::tempdir().expect("a folder");
        let profile = folder.path().join("anna.toml");
        let kept = |request| KeptAnswers::of(Some(&profile), RequestId([request; 32]));
        let left = ask(&mut "first\nsecond\n".as_bytes(), &kept(1));
        assert!(
            left.expect_err("twelve are missing")
                .why
                .contains(QUESTIONS[2])
        );
        let path = folder.path().join("anna.0101010101010101.answers");
        let mode = std::fs::metadata(&path)
            .expect("a file")
            .permissions()
            .mode();
        assert_eq!(mode & 0o777, 0o600);

        let rest = "later\n".repeat(QUESTIONS.len() - 2);
        let answers = ask(&mut format!("\n{rest}").as_bytes(), &kept(1)).expect("all");
        assert_eq!(answer(&answers, QUESTIONS[1]), Some("second"));
        assert_eq!(answer(&answers, QUESTIONS[2]), Some("later"));
        let other = ask(&mut rest.as_bytes(), &kept(2));
        assert!(other.is_err(), "they are of one request");
        let anew = ask(&mut format!("no\n{rest}").as_bytes(), &kept(1));
        assert!(anew.is_err(), "two are missing");
        kept(1).delete();
        assert!(!path.exists());
    }

    /// An approval with an empty checklist would look like a considered one.
    #[test]
    fn nobody_approves_with_a_question_left_open() {
        let sample = include_str!("../../../../config/checklist.txt");
        assert!(sample.lines().eq(QUESTIONS), "the sample has the questions");
        assert_eq!(unanswered(sample), Some(QUESTIONS[0]));
        let answered = sample.replace('\n', " yes\n");
        assert_eq!(unanswered(&answered), None);
        let open = answered.replacen("proportionate, or can it be narrowed? yes", "", 1);
        assert_eq!(unanswered(&open), Some(QUESTIONS[3]));

        let refused = Decision::Refuse(RefusalCode::Overbroad);
        let signed = |file, decision| answers(file, true, decision, &NOWHERE);
        assert!(signed(None, Decision::Approve).is_err());
        assert!(signed(Some(Path::new("/dev/null")), Decision::Approve).is_err());
        assert_eq!(signed(None, refused), Ok(String::new()));
    }
}
