//! The heading of every letter and form: the sender, the authority and the references of the order.

use bailiwick_types::Timestamp;
use serde::{Deserialize, Serialize};

use crate::language::Language;
use crate::texts::heading as text;
pub(crate) use crate::texts::heading::{CLOSING, GREETING};

/// The placeholder for a field that a person fills in by hand.
pub const BLANK: &str = "______";

/// The sender, addressee, references and dates of a letter or form.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Heading {
    /// The provider's name and address, line by line. Empty if the letter paper already shows them.
    pub sender: Vec<String>,
    /// The name and position of the person who signs, a line for each. If it is empty, they are
    /// filled in by hand.
    pub signatory: Vec<String>,
    /// The authority's name, optionally followed by its address.
    pub authority: String,
    /// The authority's file number.
    pub reference: String,
    /// The provider's case number.
    pub case: String,
    /// When the order arrived.
    pub received_at: Timestamp,
    /// When the letter or form was written.
    pub written_at: Timestamp,
}

impl Heading {
    /// Returns both file numbers and the date of receipt, each with its label.
    pub(crate) fn references(&self, language: Language) -> [(&'static str, String); 3] {
        let yours = text::YOUR_REFERENCE;
        let ours = text::OUR_REFERENCE;
        let received = text::ORDER_RECEIVED_ON;
        [
            (language.of(yours), self.reference.clone()),
            (language.of(ours), self.case.clone()),
            (language.of(received), language.date(self.received_at)),
        ]
    }

    /// Returns the lines below a signature: the signatory, or a prompt to fill one in.
    pub(crate) fn signature_lines(&self, language: Language) -> Vec<String> {
        signature_lines(&self.signatory, language)
    }

    /// Formats a letter with this heading, a subject line, and a paragraph for each element of
    /// `body`.
    pub(crate) fn letter(&self, language: Language, subject: &str, body: &[String]) -> String {
        let references = self
            .references(language)
            .map(|(label, value)| format!("{label} {value}"));
        let letter = PlainLetter {
            sender: &self.sender,
            addressee: &self.authority,
            written_at: self.written_at,
            references: &references,
            subject,
            body,
            signatory: &self.signatory,
        };
        letter.text(language)
    }
}

/// The parts of any letter, whether or not it is about an order.
#[derive(Clone, Copy, Debug)]
pub struct PlainLetter<'a> {
    /// The provider's name and address, line by line. Empty if the letter paper already shows them.
    pub sender: &'a [String],
    /// The addressee's name and address.
    pub addressee: &'a str,
    /// When the letter was written.
    pub written_at: Timestamp,
    /// The lines with file numbers and dates.
    pub references: &'a [String],
    /// The subject line.
    pub subject: &'a str,
    /// The paragraphs between the salutation and the closing phrase.
    pub body: &'a [String],
    /// The name and position of the person who signs. If it is empty, they are filled in by hand.
    pub signatory: &'a [String],
}

impl PlainLetter<'_> {
    /// Formats the letter as plain text, with the marks that [`crate::pdf::print_letter`] lays out.
    #[deprecated(note = "only `bailiwick_casework::gate` writes to an authority")]
    pub fn write(&self, language: Language) -> String {
        self.text(language)
    }

    fn text(&self, language: Language) -> String {
        let head = [
            underline(&self.sender.join("\n"), '-'),
            self.addressee.to_owned(),
            language.date(self.written_at),
            self.references.join("\n"),
            underline(self.subject, '='),
            language.of(text::GREETING).to_owned(),
        ];

        let mut body = self.body.to_vec();
        if let Some(first) = body.first_mut().filter(|_| language == Language::German) {
            *first = after_german_greeting(first);
        }

        let parts: Vec<&str> = head
            .iter()
            .chain(&body)
            .map(String::as_str)
            .chain([language.of(text::CLOSING)])
            .filter(|part| !part.is_empty())
            .collect();

        format!(
            "{}\n\n\n{}\n{}\n",
            parts.join("\n\n"),
            BLANK.repeat(5),
            signature_lines(self.signatory, language).join("\n")
        )
    }
}

/// A German letter continues its salutation's sentence, so its first word is in lower case unless
/// it is a noun or a polite pronoun.
fn after_german_greeting(paragraph: &str) -> String {
    match paragraph.split_once(' ') {
        Some((word @ ("Wir" | "Bevor" | "Einen" | "Zu" | "In"), rest)) => {
            format!("{} {rest}", word.to_lowercase())
        }
        _ => paragraph.to_owned(),
    }
}

/// Adds a line of `sign` below a text, unless the text is empty.
pub(crate) fn underline(text: &str, sign: char) -> String {
    match text.lines().map(|line| line.chars().count()).max() {
        Some(width) => format!("{text}\n{}", sign.to_string().repeat(width.clamp(3, 60))),
        None => String::new(),
    }
}

fn signature_lines(signatory: &[String], language: Language) -> Vec<String> {
    if !signatory.is_empty() {
        return signatory.to_vec();
    }
    let prompt = text::NAME_AND_POSITION;
    vec![language.of(prompt).to_owned()]
}
