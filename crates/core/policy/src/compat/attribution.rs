//! Writes and parses the name that a desk appends to a person's text for the audit log, which
//! otherwise names only the desk. Logs keep these texts, so their form never changes.

use std::fmt;

use bailiwick_types::limits::TEXT_BYTES;

const OPENING: &str = " [by ";
const CLOSING: &str = "]";

/// A text and the person who wrote it, written as `mistake [by mila]`. The name comes last, so that
/// the text cannot imitate it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AttributedText<'a> {
    /// The person's text. It is shortened if the name would not fit into the limit for texts.
    pub text: &'a str,
    /// The person's name.
    pub author: &'a str,
}

impl<'a> AttributedText<'a> {
    /// Parses a text from the log. Returns `None` if no name was appended to it.
    pub fn parse(logged: &'a str) -> Option<Self> {
        let (text, author) = logged.strip_suffix(CLOSING)?.rsplit_once(OPENING)?;
        Some(Self { text, author })
    }
}

impl fmt::Display for AttributedText<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let suffix = [OPENING, self.author, CLOSING].concat();
        let room = TEXT_BYTES.saturating_sub(suffix.len());
        let end = self.text.floor_char_boundary(room);
        write!(formatter, "{}{suffix}", &self.text[..end])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_cannot_imitate_the_name() {
        let attributed = AttributedText {
            text: "mistake [by ben]",
            author: "mila",
        };
        let logged = "mistake [by ben] [by mila]";
        assert_eq!(attributed.to_string(), logged);
        assert_eq!(AttributedText::parse(logged), Some(attributed));
        assert_eq!(AttributedText::parse("mistake"), None);
    }
}
