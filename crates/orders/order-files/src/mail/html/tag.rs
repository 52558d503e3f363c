//! Reads the name, the attributes and the style of one HTML tag.

/// An opening or closing tag.
#[derive(Clone, Copy)]
pub(super) struct Tag<'a> {
    /// The element's name, in lower case.
    pub(super) name: &'a str,
    pub(super) opens: bool,
    /// The text between the angle brackets, as it is written.
    pub(super) text: &'a str,
    /// The value of the attribute `style`.
    pub(super) style: &'a str,
}

impl<'a> Tag<'a> {
    /// Reads the text between the angle brackets. `lower` is the same text in lower case.
    pub(super) fn new(text: &'a str, lower: &'a str) -> Self {
        let name = lower.split(is_gap).find(|word| !word.is_empty());
        let mut tag = Self {
            name: name.unwrap_or_default(),
            opens: !text.starts_with('/'),
            text,
            style: "",
        };
        tag.style = tag.attribute("style").unwrap_or_default();
        tag
    }

    /// Returns the value of the first attribute with this name. It is empty if none is written.
    pub(super) fn attribute(&self, wanted: &str) -> Option<&'a str> {
        let mut rest = self.text.trim_start_matches(|letter| !is_gap(letter));
        loop {
            rest = rest.trim_start_matches(is_gap);
            if rest.is_empty() {
                return None;
            }

            let name_end = rest.find(|letter| is_gap(letter) || letter == '=');
            let (name, after) = rest.split_at(name_end.unwrap_or(rest.len()));
            let (value, after) = match after.trim_ascii_start().strip_prefix('=') {
                Some(value) => split_value(value.trim_ascii_start())?,
                None => ("", after),
            };
            if name.eq_ignore_ascii_case(wanted) {
                return Some(value.trim());
            }
            rest = after;
        }
    }

    /// Returns whether the tag's style sets its element apart from the text around it.
    pub(super) fn is_box(&self) -> bool {
        let kinds = ["block", "flex", "grid", "inline-", "list-item", "table"];
        kinds
            .iter()
            .any(|kind| declares(self.style, "display", kind))
    }
}

/// Returns whether CSS declarations have a value with a word that begins with `word`, for a
/// property that begins with `property`.
pub(super) fn declares(declarations: &str, property: &str, word: &str) -> bool {
    let begins = |text: &str, start: &str| {
        text.get(..start.len())
            .is_some_and(|text| text.eq_ignore_ascii_case(start))
    };
    declarations
        .split(';')
        .filter_map(|declaration| declaration.split_once(':'))
        .filter(|(name, _)| begins(name.trim(), property))
        .any(|(_, value)| {
            value
                .split_ascii_whitespace()
                .any(|said| begins(said, word))
        })
}

fn is_gap(letter: char) -> bool {
    letter.is_ascii_whitespace() || letter == '/'
}

/// Splits the text after an attribute's `=` into its value and the rest.
fn split_value(text: &str) -> Option<(&str, &str)> {
    match text.chars().next() {
        Some(quote @ ('"' | '\'')) => text[1..].split_once(quote),
        _ => text
            .split_once(|letter: char| letter.is_ascii_whitespace())
            .or(Some((text, ""))),
    }
}

/// Returns the position of the `>` that ends a tag. One in a quoted value does not.
pub(super) fn tag_length(tag: &str) -> Option<usize> {
    let mut quote = None;
    let mut previous = b' ';
    tag.bytes().position(|byte| {
        if quote == Some(byte) {
            quote = None;
        } else if quote.is_none() && previous == b'=' && matches!(byte, b'"' | b'\'') {
            quote = Some(byte);
        }
        if !byte.is_ascii_whitespace() {
            previous = byte;
        }
        quote.is_none() && byte == b'>'
    })
}
