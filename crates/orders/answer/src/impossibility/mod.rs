//! Fills in the form with which a provider reports that it cannot carry out a European order, or
//! not yet, or not in full: Annex III of Regulation (EU) 2023/1543. The provider has no general
//! right to refuse. The issuing authority decides what happens to the order.
//!
//! The form always has all its sections. Facts that are known from the case are filled in. A
//! conflict with the law of a third country, and the signature, are left for a lawyer to fill in.

mod wording;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_types::Timestamp;

pub use crate::grounds::Certificate;
use crate::grounds::Grounds;
use crate::heading::{BLANK, Heading, underline};
use crate::language::Language;
use wording::Text;

use crate::texts::impossibility as text;

/// The contents of the Annex III form, apart from its heading.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Impossibility {
    /// The type of European order.
    pub certificate: Certificate,
    /// When the authority issued the order, on its own clock, if known.
    pub issued_at: Option<Timestamp>,
    /// The authority that validated the order, if any.
    pub validated_by: Option<String>,
    /// The validating authority's file number, if known.
    pub validating_reference: Option<String>,
    /// The enforcing authority, if it was notified of the order. It also receives the form.
    pub enforcing_authority: Option<String>,
    /// The enforcing authority's file number, if known.
    pub enforcing_reference: Option<String>,
    /// Why the order cannot be carried out.
    pub code: RefusalCode,
    /// The facts that explain the reason, and its legal basis.
    pub grounds: Grounds,
    /// A further explanation in free text.
    pub explanation: String,
    /// Questions for the issuing authority.
    pub questions: Vec<String>,
    /// Whether the data are being preserved in the meantime. If that is not known, the signatory
    /// ticks the box.
    pub is_preserved: Option<bool>,
}

/// The indentation of the answers that stand below their question.
const INDENT: &str = "    ";

impl Impossibility {
    /// Renders the form as plain text in `language`, with the marks that
    /// [`crate::pdf::print_letter`] lays out.
    #[deprecated(note = "only `bailiwick_casework::gate` writes to an authority")]
    pub fn write(&self, heading: &Heading, language: Language) -> String {
        let lines = Lines(language);
        let addressee = [
            or_blank(heading.sender.first().cloned()),
            heading.case.clone(),
        ];
        let sections = [
            lines.checkbox_pair(
                wording::CERTIFICATES,
                Some(self.certificate == Certificate::Production),
            ),
            self.authorities_section(heading, lines),
            lines.fields(wording::ADDRESSEE, addressee),
            self.reasons(lines),
            self.conflict_section(lines),
            self.further_information(lines),
            lines.checkbox_pair(wording::PRESERVATION, self.is_preserved),
            contact_section(heading, lines),
        ];

        let mut text = format!(
            "{}\n{}\n",
            underline(language.of(wording::TITLE), '='),
            language.of(wording::ANNEX)
        );
        for (title, section) in wording::SECTIONS.into_iter().zip(sections) {
            let title = underline(language.of(title), '=');
            text += &format!("\n{title}\n{}\n", section.join("\n"));
        }

        text
    }

    /// Fills in Section B.
    fn authorities_section(&self, heading: &Heading, lines: Lines) -> Vec<String> {
        let Lines(language) = lines;
        let optional = |value: &Option<String>| value.clone().unwrap_or_else(|| "–".to_owned());
        let values = [
            heading.authority.clone(),
            heading.reference.clone(),
            optional(&self.validated_by),
            optional(&self.validating_reference),
            or_blank(self.issued_at.map(|at| language.date(at))),
            language.date(heading.received_at),
            optional(&self.enforcing_authority),
            optional(&self.enforcing_reference),
        ];
        lines.fields(wording::AUTHORITIES, values)
    }

    /// Fills in Section D. A reason for which point (a) has no box is ticked under point (b).
    fn reasons(&self, lines: Lines) -> Vec<String> {
        let Lines(language) = lines;
        let [listed, explained] = wording::POINTS.map(|text| lines.say(text));
        let given = self.grounds.codes(self.code);
        let fits = |codes: &[RefusalCode], code: &RefusalCode| {
            self.grounds.is_listed(*code) && codes.contains(code)
        };
        let boxes = wording::REASONS
            .map(|(codes, text)| (given.iter().any(|code| fits(codes, code)), text));
        let mut section = vec![listed];
        section.extend(boxes.map(|(is_ticked, text)| lines.checkbox(is_ticked, text)));
        section.extend([String::new(), explained]);

        let has_box = |code| wording::REASONS.iter().any(|(codes, _)| fits(codes, code));
        if !given.iter().all(has_box) {
            section.push(lines.checkbox(true, wording::OTHER_REASON));
        }

        let grounds = Grounds {
            certificate: Some(self.certificate),
            ..self.grounds.clone()
        };
        let explanation = format!(
            "{} {}\n{}\n{}",
            grounds.reasons(self.code, language),
            self.explanation,
            grounds.recourse(self.code, language),
            grounds.legal_basis(self.code, language)
        );
        section.extend(
            explanation
                .lines()
                .filter(|line| !line.is_empty())
                .map(|line| format!("{INDENT}{}", line.trim())),
        );

        section
    }

    /// Writes Section E, with blanks if there is a conflict of laws.
    fn conflict_section(&self, lines: Lines) -> Vec<String> {
        let codes = self.grounds.codes(self.code);
        let value = if codes.contains(&RefusalCode::ConflictOfLaw) {
            BLANK.to_owned()
        } else {
            lines.say(wording::NOT_APPLICABLE)
        };
        let item = |mark: &str, label: Text| format!("{mark} {}", lines.field(label, &value));
        let [title, provisions, rest @ ..] = wording::CONFLICT.map(|label| item("-", label));
        let [nature, interests @ ..] = wording::INTERESTS;
        [title, provisions, format!("- {}", lines.say(nature))]
            .into_iter()
            .chain(interests.map(|label| item(&format!("{INDENT}[ ]"), label)))
            .chain(rest)
            .collect()
    }

    /// Fills in Section F with the questions, or else with what the authority can do about the
    /// reason.
    fn further_information(&self, lines: Lines) -> Vec<String> {
        let Lines(language) = lines;
        let remedy = self.grounds.remedy(self.code, language);
        let answers: Vec<String> = if !self.questions.is_empty() {
            self.questions
                .iter()
                .map(|question| format!("- {question}"))
                .collect()
        } else if remedy.is_empty() {
            vec![lines.say(wording::NOT_APPLICABLE)]
        } else {
            let why = self.grounds.reasons(self.code, language);
            vec![format!("{why} {remedy}")]
        };

        std::iter::once(lines.say(wording::FURTHER))
            .chain(answers.iter().map(|line| format!("{INDENT}{line}")))
            .collect()
    }
}

/// Fills in Section H from the letterhead and the signatory. A line of the letterhead that begins
/// with "Tel" or "Fax", or contains an @, fills that field. The other lines are the address.
fn contact_section(heading: &Heading, lines: Lines) -> Vec<String> {
    let mut address: Vec<&str> = heading.sender.iter().skip(1).map(String::as_str).collect();
    let mut take = |is_it: fn(&str) -> bool| {
        let line = address.remove(address.iter().position(|line| is_it(line))?);
        let value = line.split_once(':').map_or(line, |(_, value)| value);
        Some(value.trim().to_owned())
    };
    let phone = take(|line| begins_with_word(line, &["tel", "tél", "telefon", "phone"]));
    let fax = take(|line| begins_with_word(line, &["fax"]));

    let email = take(|line| line.contains('@'));
    let person = heading.signatory.first();
    let values = [
        heading.sender.first().cloned(),
        person.cloned(),
        heading.signatory.get(1..).map(|post| post.join(", ")),
        Some(address.join(", ")),
        phone,
        fax,
        email,
        person.cloned(),
        Some(lines.0.date(heading.written_at)),
    ];

    let mut section = lines.fields(wording::CONTACT, values.map(or_blank));
    section.extend([
        String::new(),
        BLANK.repeat(5),
        lines.say(wording::SIGNATURE),
    ]);
    section
}

/// Returns whether a line begins with one of the lowercase `words`, followed by a number.
fn begins_with_word(line: &str, words: &[&str]) -> bool {
    let (label, rest) = line.split_at(
        line.find(|character: char| !character.is_alphabetic())
            .unwrap_or(0),
    );
    words.contains(&label.to_lowercase().as_str()) && !rest.contains(char::is_alphabetic)
}

fn or_blank(value: Option<String>) -> String {
    value
        .filter(|value| !value.is_empty())
        .unwrap_or_else(|| BLANK.to_owned())
}

/// Formats the lines of the form in one language.
#[derive(Clone, Copy)]
struct Lines(Language);

impl Lines {
    fn say(self, text: Text) -> String {
        self.0.of(text).to_owned()
    }

    fn field(self, label: Text, value: &str) -> String {
        let colon = self.0.of(text::COLON);
        format!("{}{colon} {value}", self.0.of(label))
    }

    fn fields<const N: usize>(self, labels: [Text; N], values: [String; N]) -> Vec<String> {
        labels
            .into_iter()
            .zip(values)
            .map(|(label, value)| self.field(label, &value))
            .collect()
    }

    fn checkbox(self, is_ticked: bool, text: Text) -> String {
        format!(
            "[{}] {}",
            if is_ticked { 'x' } else { ' ' },
            self.0.of(text)
        )
    }

    /// Formats an introduction with two boxes. One is ticked if the answer is known.
    fn checkbox_pair(
        self,
        [introduction, first, second]: [Text; 3],
        is_first: Option<bool>,
    ) -> Vec<String> {
        let introduction = match is_first {
            Some(_) => self.say(introduction),
            None => format!("{} {}", self.say(introduction), self.say(wording::TICK_ONE)),
        };
        vec![
            introduction,
            self.checkbox(is_first == Some(true), first),
            self.checkbox(is_first == Some(false), second),
        ]
    }
}
