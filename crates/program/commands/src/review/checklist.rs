//! Asks the questions of the reviewer's checklist (see docs/reviewers/decide.md) on the reviewer's
//! own device. Only the salted digest of the answers is signed and logged. The reviewer keeps the
//! text.
//!
//! Each answer is saved as it is typed, until the decision is signed. There are sixteen questions,
//! so a reviewer who is interrupted can continue later.

use std::fs::OpenOptions;
use std::io::{BufRead, ErrorKind, IsTerminal, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use bailiwick_casework::files::write_new;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::approval::{Decision, checklist_digest};
use bailiwick_policy::checklist::{
    OBJECTION_CHARS, all_questions, answer, contradicted, objection, salted, unanswered,
    unanswered_about_links, verdict, with_objection,
};
use bailiwick_types::RequestId;

/// A file next to the reviewer's profile that saves the answers for one request until the decision
/// is signed. Only the reviewer can read it, and it can be passed to `--checklist` unchanged.
#[derive(Clone, Debug)]
pub struct KeptAnswers {
    /// The file's path, or `None` if there is no profile, in which case answers are not saved.
    path: Option<PathBuf>,
}

impl KeptAnswers {
    /// Returns the handle for the saved answers about `request`.
    pub fn of(profile: Option<&Path>, request: RequestId) -> Self {
        let ending = format!("{}.answers", &request.to_string()[..16]);
        Self {
            path: profile.map(|profile| profile.with_extension(ending)),
        }
    }

    /// Deletes the saved answers. Call this once the decision is signed.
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

    /// Salts a checklist text for signing. The result is saved next to the profile, or printed if
    /// that fails, because the logged digest cannot be checked without it.
    pub fn salt(&self, text: &str) -> String {
        let text = salted(text, bailiwick_random::bytes());
        let digest = checklist_digest(&text).short();
        let saved = self
            .path
            .as_ref()
            .map(|path| path.with_extension(format!("{digest}.signed")))
            .filter(|path| write_new(path, text.as_bytes()).is_ok());
        match saved {
            Some(path) => note(&format!(
                "Your answers are in {}. Keep that file for audits.",
                path.display()
            )),
            None => note(&format!("Keep this text for audits:\n{}", text.trim_end())),
        }
        text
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

    /// Offers to continue with previously saved answers. Returns them, or an empty string if there
    /// are none or the reviewer starts again.
    fn offer(&self, input: &mut dyn BufRead) -> String {
        let text = self
            .path
            .as_ref()
            .and_then(|path| std::fs::read_to_string(path).ok())
            .unwrap_or_default();
        let is_given = |question: &&str| answer(&text, question).is_some();
        let given = all_questions().filter(is_given).count();
        if given == 0 {
            return text;
        }

        note(text.trim_end());
        note(&format!(
            "You have answered {given} of {} questions. Press Enter to continue with these answers, or type no to \
             start again.",
            all_questions().count()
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

/// Returns the checklist answers for a decision, from `file` or by asking the reviewer. No
/// questions are asked with `--yes` or without a terminal. An approval needs every answer, and none
/// may be a no. A refusal needs no answers.
///
/// # Errors
/// [`Failure`] when the file cannot be read, or the answers do not allow an approval.
pub fn answers(
    file: Option<&Path>,
    yes: bool,
    decision: Decision,
    kept: &KeptAnswers,
) -> Result<String, Failure> {
    let approves = decision == Decision::Approve;
    let text = match file {
        Some(path) => std::fs::read_to_string(path).for_file(path)?,
        None if approves && can_ask(yes) => ask(&mut std::io::stdin().lock(), kept)?,
        None => String::new(),
    };

    if approves {
        check_approval(&text)?;
        if let Some(question) = unanswered_about_links(&text) {
            note(&format!(
                "The checklist has no answer to: {question} If the order names a phone number or an \
                 IP address, read the findings in `bailiwick order read` before you approve."
            ));
        }
    }

    Ok(text)
}

/// Refuses the approval of a request with findings unless the checklist answers the questions about
/// them.
pub(super) fn check_findings_answered(text: &str) -> Result<(), Failure> {
    unanswered_about_links(text).map_or(Ok(()), |question| {
        Err(Failure::refused(
            "nothing was signed",
            format!("the request has findings, and the checklist has no answer to: {question}"),
            "read the findings with `bailiwick order read`, and answer the last two questions of \
             config/checklist.txt",
        ))
    })
}

fn can_ask(yes: bool) -> bool {
    !yes && std::io::stdin().is_terminal()
}

fn check_approval(text: &str) -> Result<(), Failure> {
    if let Some(question) = contradicted(text) {
        return Err(Failure::refused(
            "nothing was signed",
            format!("an approval needs a yes, but the checklist says no to: {question}"),
            "refuse the request, or correct the answer",
        ));
    }

    match unanswered(text) {
        Some(question) => Err(Failure::refused(
            "nothing was signed",
            format!("the checklist has no answer to: {question}"),
            "give --checklist a file with each question of config/checklist.txt and its answer \
             on a line",
        )),
        None => Ok(()),
    }
}

/// Adds the written reason for an objection to a checklist text. If there is none, asks for it, or
/// only warns if it cannot ask.
///
/// # Errors
/// [`Failure`] when the reason is too long, or the reviewer leaves without giving one.
pub(super) fn with_reason(text: &str, reason: Option<&str>, yes: bool) -> Result<String, Failure> {
    let mut text = with_objection(text, reason.unwrap_or_default());
    if objection(&text).is_empty() && can_ask(yes) {
        let question = "Why do you object? Only the rights panel can read your reason.";
        let typed = ask_until(&mut std::io::stdin().lock(), question, |line| {
            (!line.is_empty()).then(|| line.to_owned())
        });
        let typed = typed.ok_or_else(|| {
            let why = "an objection needs a written reason";
            Failure::refused("nothing was signed", why, "give it with --reason")
        })?;
        text = with_objection(&text, &typed);
    }

    match objection(&text).chars().count() {
        0 => note(
            "The rights panel will see only the code of your objection, because --reason is missing.",
        ),
        1..=OBJECTION_CHARS => {}
        _ => {
            let why = format!("the reason is longer than {OBJECTION_CHARS} characters");
            return Err(Failure::usage("nothing was signed", why, "shorten it"));
        }
    }

    Ok(text)
}

/// Asks the open questions, up to the first no.
fn ask(input: &mut dyn BufRead, kept: &KeptAnswers) -> Result<String, Failure> {
    note(
        "Answer y or n, and add a note if you wish. Answer y if a question does not apply. Press Ctrl-D to leave: \
         your answers are kept, and you can continue later.",
    );

    let mut answers = kept.offer(input);
    while let Some(question) = unanswered(&answers).or_else(|| unanswered_about_links(&answers))
        && contradicted(&answers).is_none()
    {
        let Some(answer) = ask_until(input, &format!("{question} [y/n]"), yes_or_no) else {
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

    Ok(answers)
}

/// Returns a typed answer with `y` and `n` written out, or `None` if it is neither yes nor no.
fn yes_or_no(line: &str) -> Option<String> {
    let (word, rest) = line.split_at(line.find([' ', ',', ':']).unwrap_or(line.len()));
    let answer = match word {
        "y" | "Y" => format!("yes{rest}"),
        "n" | "N" => format!("no{rest}"),
        _ => line.to_owned(),
    };
    verdict(&answer).map(|_| answer)
}

/// Asks a question until `accept` takes the answer. Returns `None` if the reviewer quits.
fn ask_until(
    input: &mut dyn BufRead,
    question: &str,
    accept: impl Fn(&str) -> Option<String>,
) -> Option<String> {
    loop {
        note(question);
        let mut line = String::new();
        input.read_line(&mut line).ok().filter(|read| *read > 0)?;
        if let Some(answer) = accept(line.trim()) {
            return Some(answer);
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_policy::checklist::QUESTIONS;
    use std::os::unix::fs::PermissionsExt;

    use bailiwick_envelope::approval::RefusalCode;

    use super::*;

    /// A store that saves no answers, as when there is no profile.
    const NOWHERE: KeptAnswers = KeptAnswers { path: None };

    #[test]
    fn every_question_is_answered_or_nothing_is_signed() {
        let all = "yes\n".repeat(all_questions().count());
        let answers = ask(&mut all.as_bytes(), &NOWHERE).expect("all are answered");
        assert!(
            answers
                .lines()
                .eq(all_questions().map(|question| format!("{question} yes")))
        );
        let hasty = all.replace("yes\n", "\n \nx\ny\n");
        let asked_again = ask(&mut hasty.as_bytes(), &NOWHERE);
        assert_eq!(asked_again, Ok(answers), "only yes and no are answers");
        let short = "yes\n".repeat(all_questions().count() - 1);
        assert!(ask(&mut short.as_bytes(), &NOWHERE).is_err());
        assert!(ask(&mut "\n".repeat(20).as_bytes(), &NOWHERE).is_err());
    }

    #[test]
    fn a_file_of_an_earlier_release_does_not_answer_findings() {
        let file = |count| -> String {
            let questions = all_questions().take(count);
            questions
                .map(|question| format!("{question} yes\n"))
                .collect()
        };
        for (count, answers_findings) in [(14, false), (15, false), (16, true)] {
            assert_eq!(check_approval(&file(count)), Ok(()));
            assert_eq!(
                check_findings_answered(&file(count)).is_ok(),
                answers_findings
            );
        }
    }

    #[test]
    fn interrupted_checklist_resumes_with_saved_answers() {
        let folder = tempfile::tempdir().expect("a folder");
        let profile = folder.path().join("anna.toml");
        let kept = |request| KeptAnswers::of(Some(&profile), RequestId([request; 32]));
        let left = ask(&mut "y\ny, called them\n".as_bytes(), &kept(1));
        assert!(
            left.expect_err("most are missing")
                .why
                .contains(QUESTIONS[2])
        );

        let path = folder.path().join("anna.0101010101010101.answers");
        let mode = std::fs::metadata(&path)
            .expect("a file")
            .permissions()
            .mode();
        assert_eq!(mode & 0o777, 0o600);

        let rest = "yes\n".repeat(all_questions().count() - 2);
        let answers = ask(&mut format!("\n{rest}").as_bytes(), &kept(1)).expect("all");
        assert_eq!(answer(&answers, QUESTIONS[1]), Some("yes, called them"));
        assert_eq!(answer(&answers, QUESTIONS[2]), Some("yes"));

        let other = ask(&mut rest.as_bytes(), &kept(2));
        assert!(other.is_err(), "they are of one request");
        let anew = ask(&mut format!("no\n{rest}").as_bytes(), &kept(1));
        assert!(anew.is_err(), "two are missing");

        kept(1).delete();
        assert!(!path.exists());
    }

    #[test]
    fn a_no_blocks_an_approval_but_not_a_refusal() {
        let typed = ask(&mut "y\nn\n".as_bytes(), &NOWHERE).expect("it stops at the no");
        let blocked = check_approval(&typed).expect_err("a no");
        assert!(blocked.why.contains(QUESTIONS[1]), "{blocked}");

        let file = tempfile::NamedTempFile::new().expect("a file");
        let text = QUESTIONS.map(|question| format!("{question} x\n")).concat();
        std::fs::write(file.path(), text.replacen("? x", "? No, it is forged", 1))
            .expect("written");
        let signed = |decision| answers(Some(file.path()), true, decision, &NOWHERE);
        assert!(signed(Decision::Approve).is_err());
        assert!(signed(Decision::Refuse(RefusalCode::Authenticity)).is_ok());
    }

    #[test]
    fn the_signed_text_is_salted_and_kept() {
        let folder = tempfile::tempdir().expect("a folder");
        let kept = KeptAnswers::of(Some(&folder.path().join("anna.toml")), RequestId([1; 32]));
        let text = with_reason("", Some("Too wide."), true).expect("a reason");
        let signed = kept.salt(&text);
        assert!(
            signed.starts_with("Objection: Too wide.\nSalt: "),
            "{signed}"
        );
        assert_ne!(signed, kept.salt(&text));

        let name = format!(
            "anna.0101010101010101.{}.signed",
            checklist_digest(&signed).short()
        );
        let saved = std::fs::read_to_string(folder.path().join(name)).expect("a file");
        assert_eq!(saved, signed);
        assert!(with_reason("", Some(&"é".repeat(OBJECTION_CHARS + 1)), true).is_err());
    }

    /// An approval with an empty checklist would look the same in the log as a carefully considered
    /// one.
    #[test]
    fn nobody_approves_with_a_question_left_open() {
        let sample = include_str!("../../../../../config/checklist.txt");
        assert!(
            sample.lines().eq(all_questions()),
            "the sample has the questions"
        );
        assert_eq!(unanswered(sample), Some(QUESTIONS[0]));

        let answered = sample.replace('\n', " yes\n");
        assert_eq!(unanswered(&answered), None);
        let open = answered.replacen("as it stands? yes", "", 1);
        assert_eq!(unanswered(&open), Some(QUESTIONS[3]));

        let refused = Decision::Refuse(RefusalCode::Overbroad);
        let signed = |file, decision| answers(file, true, decision, &NOWHERE);
        assert!(signed(None, Decision::Approve).is_err());
        assert!(signed(Some(Path::new("/dev/null")), Decision::Approve).is_err());
        assert_eq!(signed(None, refused), Ok(String::new()));
    }
}
