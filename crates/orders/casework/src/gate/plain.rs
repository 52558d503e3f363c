//! Writes the letters that need no request. Their inputs have no field for a count or a look-up.

use bailiwick_answer::heading::PlainLetter;
use bailiwick_answer::language::Text;
use bailiwick_answer::{Heading, Language};
use bailiwick_api::desk::LetterText;
use bailiwick_types::{Category, Timestamp};

use crate::holds::confirmation::{Confirmation, SUBJECT};
use crate::holds::coverage::HoldCoverage;
use crate::standing::Obstacle;
use crate::texts::plain as text;

/// The facts of the automatic reply to an e-mail. It quotes nothing that the sender wrote.
#[derive(Clone, Copy, Debug)]
pub struct Acknowledgement<'a> {
    /// When the e-mail arrived.
    pub received_at: Timestamp,
    /// The number of its case, if it has one.
    pub number: Option<&'a str>,
    /// Whether its sender could be checked. Otherwise the reply asks for one, which is checked
    /// again.
    pub is_authenticated: bool,
    /// The language.
    pub language: Language,
}

impl Acknowledgement<'_> {
    pub(super) fn write(self) -> LetterText {
        let language = self.language;
        let minute = self.received_at.to_string()[..16].replace('T', " ");
        let time = format!("{minute} UTC");
        LetterText {
            subject: language.of(text::YOUR_MESSAGE).to_owned(),
            text: match self.number {
                Some(number) if self.is_authenticated => {
                    text::acknowledgement(language, &time, number)
                }
                Some(number) => text::unchecked(language, &time, number),
                None => text::without_number(language, &time),
            },
        }
    }
}

/// The heading of a letter that needs no request.
#[derive(Clone, Copy, Debug)]
pub struct PlainHeading<'a> {
    /// The provider's name and address, line by line.
    pub sender: &'a [String],
    /// The name and position of the person who signs.
    pub signatory: &'a [String],
    /// The authority's name.
    pub addressee: &'a str,
    /// The authority's file number, if it is known.
    pub reference: Option<&'a str>,
    /// The provider's case number.
    pub case: &'a str,
    /// When the letter is written.
    pub written_at: Timestamp,
    /// The language.
    pub language: Language,
}

/// What such a letter says.
pub enum PlainBody<'a> {
    /// These questions about an order that has not been entered.
    Questions(Vec<&'static str>),
    /// The order waits until its authority is registered.
    Interim {
        /// Whether a clerk has entered the provider's own hold. What became of it depends on the
        /// records.
        has_hold: bool,
        /// Whether the order names a phone number or an IP address.
        needs_search: bool,
    },
    /// What the holds of a preservation order protect.
    Confirmation {
        /// The order's subjects.
        subjects: &'a [String],
        /// The kinds of record that it names.
        kinds: &'a [Category],
        /// The state of the holds on each subject.
        coverage: &'a HoldCoverage,
    },
}

impl PlainBody<'_> {
    pub(super) fn write(self, heading: &PlainHeading<'_>) -> Result<LetterText, Obstacle> {
        let language = heading.language;
        let say = |texts| language.of(texts).to_owned();
        let (subject, body): (_, Vec<String>) = match self {
            Self::Questions(questions) => {
                let mut body = vec![say(text::QUESTION_OPENING)];
                body.extend(questions.into_iter().map(str::to_owned));
                body.push(say(text::QUESTION_CLOSING));
                (text::QUESTION_SUBJECT, body)
            }
            Self::Interim {
                has_hold,
                needs_search,
            } => {
                let mut body = vec![say(text::INTERIM_WAIT)];
                if has_hold {
                    body.push(say(text::INTERIM_PRESERVED));
                }
                if needs_search {
                    body.push(say(text::INTERIM_OTHERS));
                }
                body.push(say(text::INTERIM_NEXT));
                (text::INTERIM_SUBJECT, body)
            }
            Self::Confirmation {
                subjects,
                kinds,
                coverage,
            } => {
                let confirmation = Confirmation::of(subjects, coverage);
                if confirmation.is_waiting {
                    return Err(Obstacle::Undecided);
                }
                (SUBJECT, confirmation.paragraphs(kinds, language))
            }
        };

        Ok(heading.letter(subject, &body))
    }
}

/// Writes that an earlier answer may be wrong. The words are the same for every answer, but only an
/// order that still stands is invited again.
pub(super) fn correction(heading: &Heading, language: Language, has_ended: bool) -> LetterText {
    let plain = PlainHeading {
        sender: &heading.sender,
        signatory: &heading.signatory,
        addressee: &heading.authority,
        reference: Some(&heading.reference),
        case: &heading.case,
        written_at: heading.written_at,
        language,
    };

    let mut next = language.of(text::CORRECTION_NEXT).to_owned();
    if !has_ended {
        next = format!("{next} {}", language.of(text::CORRECTION_INVITATION));
    }
    let body = [language.of(text::CORRECTION_FAULT).to_owned(), next];
    plain.letter(text::CORRECTION_SUBJECT, &body)
}

impl PlainHeading<'_> {
    fn letter(&self, subject: Text, body: &[String]) -> LetterText {
        let language = self.language;
        let labelled = |label, number: &str| format!("{} {number}", language.of(label));
        let theirs = self
            .reference
            .map(|number| labelled(text::YOUR_REFERENCE, number));
        let ours = labelled(text::OUR_CASE, self.case);

        let letter = PlainLetter {
            sender: self.sender,
            addressee: self.addressee,
            written_at: self.written_at,
            references: &Vec::from_iter(theirs.into_iter().chain([ours])),
            subject: language.of(subject),
            body,
            signatory: self.signatory,
        };

        LetterText {
            subject: language.of(subject).to_owned(),
            text: letter.write(language),
        }
    }
}
