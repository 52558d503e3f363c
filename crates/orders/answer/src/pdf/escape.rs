//! Replaces characters that cannot be printed with their code points, such as `[U+13000]`.
//!
//! Different texts keep different escapes, so a court can tell two accounts apart even if it cannot
//! read either.

use std::collections::BTreeSet;

use super::faces::has_glyph;

/// The prefix of an escape such as `[U+13000]`, which a PDF shows in place of an unprintable
/// character.
const PREFIX: &str = "[U+";
/// The maximum number of characters listed in the warning about unprintable characters in a PDF.
const LISTED: usize = 8;

/// Replaces each unprintable character with its code point, such as `[U+13000]`, and adds the
/// replaced characters to `escaped`.
pub(super) fn escape(text: &str, escaped: &mut BTreeSet<char>) -> String {
    let mut printed = String::with_capacity(text.len());
    for (at, character) in text.char_indices() {
        // Text that looks like an escape must not be mistaken for one.
        if is_printable(character) && !text[at..].starts_with(PREFIX) {
            printed.push(character);
        } else {
            escaped.insert(character);
            printed.push_str(&code_point(character));
        }
    }
    printed
}

/// Describes the escaped characters of a PDF to the person who made it. Returns `None` if there are
/// none.
pub fn warning(escaped: &BTreeSet<char>) -> Option<String> {
    let listed: Vec<String> = escaped
        .iter()
        .copied()
        .take(LISTED)
        .map(code_point)
        .collect();

    let more = if escaped.len() > LISTED {
        " and more"
    } else {
        ""
    };

    (!listed.is_empty()).then(|| {
        format!(
            "the PDF cannot show some characters and has their Unicode code points instead: {}{more}",
            listed.join(" ")
        )
    })
}

fn code_point(character: char) -> String {
    format!("{PREFIX}{:04X}]", u32::from(character))
}

/// Invisible characters are not printable: they could hide a difference, or reverse the text that
/// follows. The two joiners are an exception, because they are part of Persian spelling.
fn is_printable(character: char) -> bool {
    match character {
        ' '..='~' | '\u{200c}' | '\u{200d}' => true,
        '\u{ad}'
        | '\u{34f}'
        | '\u{61c}'
        | '\u{200b}'..='\u{200f}'
        | '\u{2028}'..='\u{202e}'
        | '\u{2060}'..='\u{206f}'
        | '\u{fe00}'..='\u{fe0f}'
        | '\u{feff}'
        | '\u{fff9}'..='\u{fffc}' => false,
        _ => !character.is_control() && has_glyph(character),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn different_texts_are_printed_differently() {
        for (text, printed) in [
            ("𓀀", "[U+13000]"),
            ("[U+13000]", "[U+005B]U+13000]"),
            ("[x] ok", "[x] ok"),
            ("a\u{202e}bc", "a[U+202E]bc"),
            ("a\nb", "a[U+000A]b"),
            ("\u{20000}", "[U+20000]"),
        ] {
            let mut escaped = BTreeSet::new();
            assert_eq!(escape(text, &mut escaped), printed);
            assert_eq!(warning(&escaped).is_some(), text != printed, "{printed}");
        }
    }
}
