//! Numbers the items of an HTML list as a browser does. An order may refer to them by number.

use super::tag::{Tag, declares};

/// The value of the attribute `type` and the names in CSS for each way of marking items.
const STYLES: [(&str, &[&str]); 6] = [
    ("1", &["decimal"]),
    ("a", &["lower-alpha", "lower-latin"]),
    ("A", &["upper-alpha", "upper-latin"]),
    ("i", &["lower-roman"]),
    ("I", &["upper-roman"]),
    (NO_MARKER, &["none"]),
];
const NO_MARKER: &str = "none";
const BULLET: &str = "•";
const ROMAN_DIGITS: [(i32, &str); 13] = [
    (1000, "m"),
    (900, "cm"),
    (500, "d"),
    (400, "cd"),
    (100, "c"),
    (90, "xc"),
    (50, "l"),
    (40, "xl"),
    (10, "x"),
    (9, "ix"),
    (5, "v"),
    (4, "iv"),
    (1, "i"),
];

/// An open `ol` or `ul` element.
pub(super) struct List {
    style: &'static str,
    /// The number of the next item. A reversed list without a start has none, because that is the
    /// number of its items.
    next: Option<i32>,
    step: i32,
}

impl List {
    pub(super) fn new(tag: &Tag<'_>) -> Self {
        let is_reversed = tag.attribute("reversed").is_some();
        Self {
            style: style_of(tag).unwrap_or(if tag.name == "ol" { "1" } else { BULLET }),
            next: number_of(tag, "start").or((!is_reversed).then_some(1)),
            step: if is_reversed { -1 } else { 1 },
        }
    }

    /// Returns the marker of the next item, which may be empty, or `None` if it is not known.
    pub(super) fn next_marker(&mut self, item: &Tag<'_>) -> Option<String> {
        let number = number_of(item, "value").or(self.next)?;
        self.next = Some(number.saturating_add(self.step));

        let style = style_of(item).unwrap_or(self.style);
        let digits = match (style, number) {
            (NO_MARKER, _) => return Some(String::new()),
            (BULLET, _) => return Some(format!("{BULLET} ")),
            ("a" | "A", 1..) => letters(number),
            ("i" | "I", 1..4000) => roman(number),
            _ => number.to_string(),
        };
        Some(match style {
            "A" | "I" => format!("{}. ", digits.to_ascii_uppercase()),
            _ => format!("{digits}. "),
        })
    }
}

fn number_of(tag: &Tag<'_>, attribute: &str) -> Option<i32> {
    tag.attribute(attribute)?.parse().ok()
}

fn style_of(tag: &Tag<'_>) -> Option<&'static str> {
    let is_declared = |name: &&str| declares(tag.style, "list-style", name);
    let kind = tag.attribute("type");
    let (style, _) = STYLES
        .into_iter()
        .find(|(_, names)| names.iter().any(is_declared))
        .or_else(|| STYLES.into_iter().find(|(style, _)| kind == Some(style)))?;
    Some(style)
}

/// Writes a positive number as `a` to `z`, `aa` and so on.
fn letters(mut number: i32) -> String {
    let mut text = String::new();
    while number > 0 {
        text.insert(0, char::from(b'a' + ((number - 1) % 26) as u8));
        number = (number - 1) / 26;
    }
    text
}

fn roman(mut number: i32) -> String {
    let mut text = String::new();
    for (value, digits) in ROMAN_DIGITS {
        while number >= value {
            text += digits;
            number -= value;
        }
    }
    text
}
