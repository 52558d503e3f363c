//! Finds the characters that copying a target from a PDF, a web page or a report can bring in. Such
//! a target looks like an account's id, but does not find its records.
//!
//! # Security
//! Only the target's text decides. Looking up the plain spelling would tell an authority about an
//! account that its order does not name.

use std::ops::Range;

use bailiwick_types::account::{number_or_address, plain, unmarked};
use bailiwick_types::limits::ACCOUNT_BYTES;
use unicode_normalization::UnicodeNormalization;

use crate::language::Language;
use crate::texts::spelling as text;

/// The ways in which reports keep an address from becoming a link, each with the sign that it means.
const DEFANGED: [(&str, &str); 9] = [
    ("[.]", "."),
    ("(.)", "."),
    ("{.}", "."),
    ("[dot]", "."),
    ("(dot)", "."),
    ("[:]", ":"),
    ("[@]", "@"),
    ("[at]", "@"),
    ("(at)", "@"),
];
/// The Cyrillic and Greek letters that look like the Latin ones in [`LATIN_TWINS`].
const FOREIGN_TWINS: &str = "аеорсухіјѕԁһԛԝАВЕКМНОРСТХІЈЅονΑΒΕΖΗΙΚΜΝΟΡΤΥΧ";
const LATIN_TWINS: &str = "aeopcyxijsdhqwABEKMHOPCTXIJSovABEZHIKMNOPTYX";

/// The unusual parts of a target's text. It has no `Debug`, because it names an account.
pub struct OddSpelling {
    /// The cause of the first part.
    cause: Cause,
    /// That part as it is written.
    written: String,
    /// The text with each part replaced by what it probably stands for, if that is known.
    pub plain: Option<String>,
}

#[derive(Clone, Copy)]
enum Cause {
    LookAlike,
    Invisible,
    Ligature,
    Defanged,
    Unreadable,
}

impl OddSpelling {
    /// Examines a target. Returns `None` if it is ordinary, or if an order reads it correctly.
    pub fn of(target: &str) -> Option<Self> {
        if number_or_address(target).is_some() {
            return None;
        }

        let target: String = plain(unmarked(plain(target))).nfc().collect();
        let mut found: Option<(Cause, &str)> = None;
        let mut corrected = String::new();
        let mut is_known = true;
        let mut at = 0;
        while let Some(character) = target[at..].chars().next() {
            let part = odd_part(&target, at..at + character.len_utf8(), character);
            let Some((cause, length, meaning)) = part else {
                corrected.push(character);
                at += character.len_utf8();
                continue;
            };

            found.get_or_insert((cause, &target[at..at + length]));
            is_known &= !matches!(cause, Cause::Unreadable);
            corrected += &meaning;
            at += length;
        }

        let (cause, written) = found?;
        Some(Self {
            cause,
            written: written.to_owned(),
            plain: is_known.then_some(corrected),
        })
    }

    /// Names the first unusual part, as the object of a sentence.
    pub fn name(&self, language: Language) -> String {
        let code = format!("U+{:04X}", self.written.chars().next().map_or(0, u32::from));
        match self.cause {
            Cause::LookAlike => text::look_alike(language, &code),
            Cause::Invisible => text::invisible(language, &code),
            Cause::Ligature => text::ligature(language, &code),
            Cause::Unreadable => text::unreadable(language, &code),
            Cause::Defanged => text::defanged(language, &self.written),
        }
    }

    /// Tells an authority why it gets no result for `target`, in place of a denial.
    pub fn not_searched(&self, target: &str, language: Language) -> String {
        text::not_searched(language, target, &self.name(language))
    }

    /// Tells an authority that a preservation may miss the account that it means.
    pub fn not_preserved(&self, target: &str, language: Language) -> String {
        text::not_preserved(language, target, &self.name(language))
    }
}

/// Examines the `character` at `place`. Returns the cause, the length and the meaning of the
/// unusual part that begins with it.
fn odd_part(target: &str, place: Range<usize>, character: char) -> Option<(Cause, usize, String)> {
    let is_here = |(written, _): &(&str, &str)| {
        let text = target.get(place.start..place.start + written.len());
        text.is_some_and(|text| text.eq_ignore_ascii_case(written))
    };
    if let Some((written, sign)) = DEFANGED.into_iter().find(is_here) {
        return Some((Cause::Defanged, written.len(), sign.to_owned()));
    }
    if target.is_ascii() {
        return None;
    }

    // Several scripts, and emoji, need joiners and the like between their own characters.
    let is_foreign = |neighbour: char| !neighbour.is_ascii();
    let follows_foreign = target[..place.start].ends_with(is_foreign);
    let is_among_foreign =
        follows_foreign && !target[place.end..].starts_with(|next: char| next.is_ascii());

    let (cause, meaning) = match character {
        '\u{200c}' | '\u{200d}' | '\u{2bc}' | '\u{3002}' if is_among_foreign => return None,
        '\u{180b}'..='\u{180d}' | '\u{fe00}'..='\u{fe0f}' | '\u{e0020}'..='\u{e01ef}'
            if follows_foreign =>
        {
            return None;
        }
        _ if is_invisible(character) => (Cause::Invisible, String::new()),
        '\u{e000}'..='\u{f8ff}' | '\u{fffc}' | '\u{fffd}' => (Cause::Unreadable, String::new()),
        '\u{2d7}' | '\u{2010}'..='\u{2015}' | '\u{2043}' | '\u{2212}' | '\u{fe58}' => {
            (Cause::LookAlike, "-".to_owned())
        }
        '\u{b4}' | '\u{2bc}' | '\u{2018}'..='\u{201b}' | '\u{2032}' => {
            (Cause::LookAlike, "'".to_owned())
        }
        '\u{3002}' | '\u{ff61}' => (Cause::LookAlike, ".".to_owned()),
        '\u{2044}' | '\u{2215}' => (Cause::LookAlike, "/".to_owned()),
        '\u{2236}' | '\u{a789}' => (Cause::LookAlike, ":".to_owned()),
        // Quotation marks come from the sentence around the target.
        '\u{ab}' | '\u{bb}' | '\u{201c}'..='\u{201f}' => (Cause::LookAlike, String::new()),
        _ if character != ' ' && character.is_whitespace() => (Cause::LookAlike, " ".to_owned()),
        _ => compatible(character).or_else(|| {
            let twin = twin_in_word(target, place.start, character)?;
            Some((Cause::LookAlike, twin.to_string()))
        })?,
    };
    Some((cause, place.len(), meaning))
}

fn is_invisible(character: char) -> bool {
    matches!(
        character,
        '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}' | '\u{1160}' | '\u{17b4}' | '\u{17b5}'
            | '\u{180b}'..='\u{180f}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}'
            | '\u{2060}'..='\u{206f}' | '\u{2800}' | '\u{3164}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}'
            | '\u{ffa0}' | '\u{fff9}'..='\u{fffb}' | '\u{e0000}'..='\u{e0fff}'
    )
}

/// Returns the meaning of a typographic variant: of ASCII characters, or of a Chinese, Hebrew or
/// Arabic letter in the form that fonts use.
fn compatible(character: char) -> Option<(Cause, String)> {
    let meaning: String = [character].into_iter().nfkc().collect();
    let is_font_form = matches!(character, '\u{2e80}'..='\u{2fdf}' | '\u{fb00}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}');
    if meaning.chars().eq([character]) || !(meaning.is_ascii() || is_font_form) {
        return None;
    }

    let is_ligature = meaning.chars().count() > 1 && meaning.chars().all(char::is_alphabetic);
    Some((
        if is_ligature {
            Cause::Ligature
        } else {
            Cause::LookAlike
        },
        meaning,
    ))
}

/// Returns the twin of the `letter` at `at`, if the rest of its word is in the twin's alphabet.
fn twin_in_word(target: &str, at: usize, letter: char) -> Option<char> {
    let twins = || FOREIGN_TWINS.chars().zip(LATIN_TWINS.chars());
    twins().find(|(foreign, latin)| letter == *foreign || letter == *latin)?;

    let is_in_word = |sign: &char| sign.is_alphanumeric();
    let before = target[..at]
        .chars()
        .rev()
        .take(ACCOUNT_BYTES)
        .take_while(is_in_word);
    let word: Vec<char> = before
        .chain(
            target[at..]
                .chars()
                .take(ACCOUNT_BYTES)
                .take_while(is_in_word),
        )
        .collect();
    let is_greek = |sign: char| matches!(sign, '\u{370}'..='\u{3ff}');
    let own_letter = word
        .iter()
        .copied()
        .find(|sign| matches!(sign, '\u{370}'..='\u{52f}') && !FOREIGN_TWINS.contains(*sign));

    if let Some(own) = own_letter {
        let in_own_alphabet = |sign: char| {
            twins().find(|(foreign, latin)| *latin == sign && is_greek(*foreign) == is_greek(own))
        };

        // A word with other Latin letters mixes the alphabets on purpose.
        let is_mixed = word
            .iter()
            .any(|sign| sign.is_ascii_alphabetic() && in_own_alphabet(*sign).is_none());
        let (foreign, _) = in_own_alphabet(letter)?;
        return (!is_mixed).then_some(foreign);
    }

    // A group of a UUID may have no other letter.
    let is_latin = word.iter().any(char::is_ascii_alphabetic)
        || (word.iter().any(char::is_ascii_digit)
            && target.contains(|sign: char| sign.is_ascii_alphabetic()));
    let (_, latin) = twins().find(|(foreign, _)| *foreign == letter)?;
    is_latin.then_some(latin)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copied_character_is_named_and_corrected() {
        for (target, named, plain) in [
            (
                "0e3f\u{2010}9d2b\u{2011}4c6e",
                "look-alike character U+2010",
                "0e3f-9d2b-4c6e",
            ),
            ("o\u{2019}brien", "U+2019", "o'brien"),
            ("\u{201e}ada\u{201c}", "U+201E", "ada"),
            ("ada\u{a0}b", "U+00A0", "ada b"),
            ("\u{ff41}da", "U+FF41", "ada"),
            ("\u{430}lice", "U+0430", "alice"),
            ("0a3f-4\u{435}21", "U+0435", "0a3f-4e21"),
            ("Ивaн", "U+0061", "Иван"),
            ("\u{2f00}", "U+2F00", "\u{4e00}"),
            ("ste\u{fb00}i", "ligature U+FB00", "steffi"),
            ("a\u{200b}da", "invisible character U+200B", "ada"),
            ("ada\u{fe0f}", "U+FE0F", "ada"),
            ("203[.]0[.]113[.]60", "[.]", "203.0.113.60"),
            ("ada[AT]example(dot)org", "[AT]", "ada@example.org"),
        ] {
            let odd = OddSpelling::of(target).expect(target);
            let name = odd.name(Language::English);
            assert!(name.contains(named), "{name}");
            assert_eq!(odd.plain.as_deref(), Some(plain));
        }

        let lost = OddSpelling::of("ste\u{f001}i").expect("a font's own ligature");
        assert_eq!(lost.plain, None);
    }

    #[test]
    fn ordinary_ids_of_any_script_pass() {
        for target in [
            "0e3f5a1c-9d2b-4c6e",
            "o'brien",
            "Zoë",
            "Zoe\u{308}",
            "Straße",
            "İğdır",
            "Иван-7",
            "Вера1990",
            "Вера@example.org",
            "Иванov",
            "Νίκος",
            "мар\u{2bc}яна",
            "山田太郎",
            "ユーザー",
            "علی\u{200c}رضا",
            "ada\u{2764}\u{fe0f}",
            "\u{200e}ada\u{a0}",
            "+49 171\u{2011}3920077",
            "account(+491713920077)",
            "[ada]",
            "",
        ] {
            assert!(OddSpelling::of(target).is_none(), "{target}");
        }
        assert_eq!(FOREIGN_TWINS.chars().count(), LATIN_TWINS.len());
    }
}
