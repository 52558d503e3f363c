//! The general sentences that say what an answer leaves open.
//!
//! # Security
//! Whether a sentence appears may depend only on the order and on what the letter says anyway. It
//! must not show whether an account was deleted or banned, or has records in another jurisdiction.

use crate::language::{Language, Text};
use crate::texts::caveats as text;

/// The sentence in every answer and denial, whether or not any record was deleted or retracted.
pub const NOT_INCLUDED: Text = text::NOT_INCLUDED;

/// The statements of a letter from which a reader could conclude too much.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Denials {
    /// Whether the letter says that any record or account was not found.
    pub records: bool,
    /// Whether it says so of a phone number. A number can outlast its record, because a hold may
    /// keep one confirmation and not the next.
    pub number: bool,
    /// Whether it says so of a phone number, and the order has no period.
    pub current_number: bool,
    /// Whether it says so of a last address.
    pub last_address: bool,
}

impl Denials {
    /// Returns the paragraph for a letter that has a result.
    pub fn caveats(self, language: Language) -> String {
        let sentences: Vec<&str> = [
            (self.records, text::DELETION),
            (self.number, text::DELETED_NUMBERS),
            (self.current_number, text::CLOSED_ACCOUNT),
            (self.last_address, text::NEWEST_ONLY),
            (self.records, text::NO_INFERENCE),
            (true, text::KINDS),
            (true, text::NOT_INCLUDED),
        ]
        .into_iter()
        .filter(|(applies, _)| *applies)
        .map(|(_, sentence)| language.of(sentence))
        .collect();
        sentences.join(" ")
    }
}
