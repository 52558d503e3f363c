//! The gate through which everything that is written for an authority passes. It takes an order's
//! [`Facts`] and an [`Ask`], and returns a [`Statement`] or the [`Obstacle`] to it. Nothing here
//! uses a clock, a disk or the network: [`crate::sources`] gathers the facts.
//!
//! ```text
//! facts   which requests the authority may hear about, and whether a denial may be written
//! plain   the letters that need no request
//! ```
//!
//! # Security
//! Only this module can build a [`Statement`]. The functions that lay out letters are deprecated,
//! so any other caller fails to compile in CI, and `tests/stories/architecture/owners.rs` lists who
//! may silence that. It also lists the callers of the doors: [`Statement::from_outline`] and
//! `package` trust their input, and a clerk can edit a letter. The gate stops a programmer's
//! mistake, not a dishonest clerk.
#![allow(deprecated, reason = "the gate is the one caller of the writers")]

mod facts;
mod plain;
#[cfg(test)]
mod tests;

use bailiwick_answer::cover::Cover;
use bailiwick_answer::order::{Enclosure, Outline, print};
use bailiwick_answer::package::{AnswerRecord, Package, PackageError};
use bailiwick_answer::{Heading, Language};
use bailiwick_api::desk::LetterText;
use bailiwick_envelope::case::RequestView;
use bailiwick_types::{Digest, RequestState};

use crate::letter::{Content, Draft};
use crate::standing::{Obstacle, Standing};

pub use facts::{Facts, Notes};
pub use plain::{Acknowledgement, PlainBody, PlainHeading};

/// The name of the letter that answers a whole order, unless it is encrypted.
pub const ANSWER: &str = "answer.pdf";

/// Something to write for an authority. There is one variant for each outlet.
pub enum Ask<'a> {
    /// The automatic reply to an e-mail.
    Acknowledgement(Acknowledgement<'a>),
    /// A letter that needs no request.
    Plain(PlainHeading<'a>, PlainBody<'a>),
    /// A refusal, a question or a denial about one request, or about an order that was never
    /// entered.
    Letter(Content<'a>),
    /// The letters about all requests of an order without opened records.
    Letters(Vec<Content<'a>>),
    /// The letter that answers a whole order, without any records.
    Answer(&'a Outline),
    /// The outline of that letter, to which the recipient adds the records.
    Outline(&'a Outline),
    /// The letter which says that the answer to a request may be wrong, and nothing about its
    /// records.
    Correction(&'a Heading, Language, &'a RequestView),
}

/// What an authority may be sent, with the names and the number of its files. It has at least one.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(Debug))]
pub struct Statement {
    subject: String,
    files: Vec<(String, Vec<u8>)>,
}

/// Writes what is asked for, if the authority may hear it.
///
/// # Errors
/// Returns the first [`Obstacle`]. After [`Obstacle::Unknown`], the caller can add the [`Notes`]
/// and ask again.
pub fn say(facts: &Facts, ask: Ask<'_>) -> Result<Statement, Obstacle> {
    match ask {
        Ask::Acknowledgement(mail) => Ok(Statement::of_letter("message", mail.write())),
        Ask::Plain(heading, body) => Ok(Statement::of_letter("letter", body.write(&heading)?)),
        Ask::Correction(heading, language, view) => {
            correction(facts, heading, language, view, false)
        }
        Ask::Letter(content) => letter(facts, content),
        Ask::Letters(contents) => letters(facts, contents),
        Ask::Answer(outline) => {
            check_answer(facts, outline)?;
            Ok(Statement::from_outline(outline, &[]))
        }
        Ask::Outline(outline) => {
            check_answer(facts, outline)?;
            let json = serde_json::to_vec_pretty(outline).expect("an outline's keys are numbers");
            Ok(Statement {
                subject: outline.heading.reference.clone(),
                files: vec![("outline.json".to_owned(), json)],
            })
        }
    }
}

/// Writes the letter of [`Ask::Correction`], for a caller who knows whether the order
/// `is_withdrawn`. Neither such an order nor one whose request is recalled is invited again.
///
/// # Errors
/// Returns an [`Obstacle`] if the authority cannot have been told the request's result.
pub fn correction(
    facts: &Facts,
    heading: &Heading,
    language: Language,
    view: &RequestView,
    is_withdrawn: bool,
) -> Result<Statement, Obstacle> {
    facts.check_answered(view)?;
    let has_ended = is_withdrawn || view.state == RequestState::Recalled;
    let letter = plain::correction(heading, language, has_ended);
    Ok(Statement::of_letter("correction", letter))
}

/// Builds the package of records that both committees have released. They never wait for the lead.
pub(crate) fn package(
    heading: &Heading,
    cover: &Cover,
    language: Language,
    request: &str,
    salt: &Digest,
    records: Vec<AnswerRecord>,
) -> Result<Package, PackageError> {
    bailiwick_answer::package::package(heading, cover, language, request, salt, records)
}

/// Returns whether an unread e-mail would hold back the letter of an outline.
pub fn waits_for_mail(outline: &Outline) -> bool {
    Standing::of_outline(&outline.mentioned(), true).is_held_back()
}

/// Checks what the letter of an outline needs if it states any result.
fn check_answer(facts: &Facts, outline: &Outline) -> Result<(), Obstacle> {
    if !waits_for_mail(outline) {
        return Ok(());
    }

    facts.check_sources()?;
    if facts.notes()?.has_unread_mail {
        return Err(Obstacle::UnreadMail);
    }
    Ok(())
}

fn letter(facts: &Facts, content: Content<'_>) -> Result<Statement, Obstacle> {
    let draft = content.draft;
    let mut coverage = draft.coverage.clone();
    if let Some(view) = draft.view {
        facts.check_heard(view)?;
        coverage.other_parts = facts.other_parts(view);
        coverage.has_retractions = draft.is_denial() && facts.with_retractions.contains(&view.id);
        coverage.has_late_undoing = draft.is_denial() && facts.with_late_undoing.contains(&view.id);
        coverage.has_unchecked_retractions =
            draft.is_denial() && facts.with_unchecked_retractions.contains(&view.id);
    }

    let mut sentences = content.sentences;
    let is_denial = draft.is_denial();
    if is_denial {
        let view = draft.view.ok_or(Obstacle::NotEntered)?;
        facts.check_denial(view)?;

        let abroad = facts.losses_abroad.get(&view.id);
        coverage.losses.extend(abroad.into_iter().flatten());
        coverage.name_found_targets(view, draft.order, |target, subjects| {
            facts
                .searches
                .iter()
                .any(|search| search.leads_to(target, subjects))
        });
        if view.case.is_some() && coverage.targets.is_empty() && coverage.has_other_targets {
            // The request asks about nobody whom this text names.
            return Err(Obstacle::NoOrderText);
        }

        for result in facts.own_results(view)? {
            sentences.extend(result.other_users(draft.language));
        }
        if facts.unanswered_place().is_some() {
            coverage.leave_out_jurisdiction();
        }
    }

    let name = content.form.map_or("letter", |_| "annex-iii");
    let content = Content {
        draft: Draft {
            coverage: &coverage,
            ..draft
        },
        sentences,
        form: content.form,
    };
    Ok(Statement::of_letter(name, content.write(is_denial)))
}

/// Leaves out the letters about requests that the authority may not hear of, and the denials that a
/// refusal makes impossible. The files are numbered, because a jurisdiction in a name would show
/// it.
fn letters(facts: &Facts, contents: Vec<Content<'_>>) -> Result<Statement, Obstacle> {
    let mut written: Vec<Statement> = Vec::new();
    let mut first_obstacle = None;
    for content in contents {
        match letter(facts, content) {
            Ok(letter) if written.contains(&letter) => {}
            Ok(letter) => written.push(letter),
            Err(obstacle @ (Obstacle::Lead(_) | Obstacle::OtherPart(_) | Obstacle::Panel(_))) => {
                first_obstacle.get_or_insert(obstacle);
            }
            Err(obstacle) => return Err(obstacle),
        }
    }

    let mut written = written.into_iter();
    let mut whole = written
        .next()
        .ok_or(first_obstacle.unwrap_or(Obstacle::Undecided))?;
    for (number, (name, text)) in (2..).zip(written.flat_map(|letter| letter.files)) {
        let name = name.replace(".txt", &format!("-{number}.txt"));
        whole.files.push((name, text));
    }

    Ok(whole)
}

impl Statement {
    /// Prints the letter of an outline with its `enclosures`. The gate has already decided what the
    /// outline mentions, so the recipient and the console need no facts.
    pub fn from_outline(outline: &Outline, enclosures: &[Enclosure]) -> Self {
        Self {
            subject: outline.heading.reference.clone(),
            files: vec![(ANSWER.to_owned(), print(outline, enclosures).bytes)],
        }
    }

    fn of_letter(name: &str, letter: LetterText) -> Self {
        Self {
            subject: letter.subject,
            files: vec![(format!("{name}.txt"), letter.text.into_bytes())],
        }
    }

    /// Returns the subject line of a message that carries the statement.
    pub fn subject(&self) -> &str {
        &self.subject
    }

    /// Returns the name and the contents of each file.
    pub fn into_files(self) -> Vec<(String, Vec<u8>)> {
        self.files
    }

    /// Returns the contents of the first file.
    pub fn into_bytes(mut self) -> Vec<u8> {
        self.files.swap_remove(0).1
    }

    /// Returns the subject and the text of a letter, which its signer may edit.
    pub fn into_letter(self) -> LetterText {
        LetterText {
            text: String::from_utf8_lossy(&self.files[0].1).into_owned(),
            subject: self.subject,
        }
    }
}
