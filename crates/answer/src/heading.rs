//! Who writes to whom about which order: the head of every letter and form.

use bailiwick_types::Timestamp;

use crate::language::Language;

/// What a person fills in by hand.
pub const BLANK: &str = "______";

/// The order and the two who write about it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Heading {
    /// The provider, a line for each part of its address; empty where the paper says it.
    pub sender: Vec<String>,
    /// The authority, on one line or with its address.
    pub authority: String,
    /// Its own file number.
    pub reference: String,
    /// The provider's number of the case.
    pub case: String,
    /// When the order arrived.
    pub received_at: Timestamp,
    /// When this is written.
    pub written_at: Timestamp,
}

/// How a letter begins.
pub(crate) const GREETING: [&str; 3] = [
    "Dear Sir or Madam,",
    "Madame, Monsieur,",
    "Sehr geehrte Damen und Herren,",
];

/// How a letter ends.
pub(crate) const CLOSING: [&str; 3] = [
    "Yours faithfully,",
    "Veuillez agréer, Madame, Monsieur, l'expression de notre considération distinguée.",
    "Mit freundlichen Grüßen",
];

impl Heading {
    /// Both file numbers and the date of receipt, each with its label.
    pub(crate) fn references(&self, language: Language) -> [(&'static str, String); 3] {
        let yours = ["Your reference:", "Votre référence :", "Ihr Zeichen:"];
        let ours = ["Our reference:", "Notre référence :", "Unser Zeichen:"];
        let received = [
            "Order received on",
            "Injonction reçue le",
            "Anordnung eingegangen am",
        ];
        [
            (language.of(yours), self.reference.clone()),
            (language.of(ours), self.case.clone()),
            (language.of(received), language.date(self.received_at)),
        ]
    }

    /// A letter with this head: `subject` names what it is about, `body` has a paragraph for each text.
    pub(crate) fn letter(&self, language: Language, subject: &str, body: &[String]) -> String {
        let head = [
            self.sender.join("\n"),
            self.authority.clone(),
            language.date(self.written_at),
            self.references(language)
                .map(|(label, value)| format!("{label} {value}"))
                .join("\n"),
            subject.to_owned(),
            language.of(GREETING).to_owned(),
        ];
        let parts: Vec<&str> = head
            .iter()
            .chain(body)
            .map(String::as_str)
            .chain([language.of(CLOSING)])
            .filter(|part| !part.is_empty())
            .collect();
        parts.join("\n\n") + "\n"
    }
}
