//! Names an authority for people.
//!
//! A display name is the `title` in a register file. It is not logged, so one person can change it.
//! It therefore never selects an address or a key, and pages show the logged id beside a title that
//! does not match it.

use bailiwick_types::{Name, searchable};
use unicode_normalization::UnicodeNormalization;

/// Returns the name by which letters address an authority: its title, or else its id in words.
pub fn display_name(id: &Name, title: Option<&str>) -> String {
    let Some(title) = title else {
        let words: Vec<String> = words(id)
            .map(|word| word[..1].to_uppercase() + &word[1..])
            .collect();
        return words.join(" ");
    };
    // These characters reverse the direction of the text that follows them.
    title.replace(
        |letter| matches!(letter, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}'),
        "",
    )
}

/// Returns the name for pages on which people choose or judge an authority. The id follows in
/// brackets unless the title has each of its words, so one authority cannot pass for another.
pub fn checked_name(id: &Name, title: Option<&str>) -> String {
    let name = display_name(id, title);
    let letters = plain_letters(&name);
    if words(id).all(|word| letters.contains(&plain_letters(word))) {
        name
    } else {
        format!("{name} [{id}]")
    }
}

/// Returns the words of an id, which are ASCII and not empty.
fn words(id: &Name) -> impl Iterator<Item = &str> {
    id.as_str().split('-').filter(|word| !word.is_empty())
}

/// Reduces a text to its letters and digits. An id may spell `ö` as `oe`.
fn plain_letters(text: &str) -> String {
    unaccented(text)
        .replace("AE", "A")
        .replace("OE", "O")
        .replace("UE", "U")
}

/// Returns the searchable form of a name without its accents, so that `Creteil` finds `Créteil`.
pub fn unaccented(text: &str) -> String {
    searchable(&text.nfd().collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_cannot_hide_which_authority_it_names() {
        for (id, title, shown) in [
            ("amtsgericht-potsdam", None, "Amtsgericht Potsdam"),
            (
                "amtsgericht-koeln",
                Some("Amtsgericht Köln"),
                "Amtsgericht Köln",
            ),
            (
                "tribunal-creteil",
                Some("Tribunal judiciaire de Créteil"),
                "Tribunal judiciaire de Créteil",
            ),
            (
                "polizei-berlin",
                Some("Amtsgericht Berlin"),
                "Amtsgericht Berlin [polizei-berlin]",
            ),
            ("ps-7", Some("Court\u{202e}"), "Court [ps-7]"),
        ] {
            let id: Name = id.parse().expect("a name");
            assert_eq!(checked_name(&id, title), shown);
            assert!(!display_name(&id, title).contains('['));
        }
    }
}
