//! Decides which authority a call-back has reached. A statement can name an authority's whole
//! contact, or only the telephone number in it. One of its e-mail addresses alone is never enough.

use bailiwick_policy::AuthorityEntry;
use bailiwick_policy::register::typed_contact_digest;
use bailiwick_types::Digest;

/// The minimum number of digits in a telephone number. A room or an extension has fewer.
const NUMBER_DIGITS: usize = 6;

/// Returns whether `stated` is the digest of the authority's contact, or of its telephone number.
pub(super) fn names(entry: &AuthorityEntry, stated: &Digest) -> bool {
    entry.is_contact(stated)
        || telephone_number(&entry.callback_contact)
            .is_some_and(|number| typed_contact_digest(&number) == *stated)
}

/// Returns whether a call reached `entry`, and not the order's `other` authority.
///
/// An issuer and its validator may share a switchboard. That number alone counts only for one whose
/// whole contact it is, because a single call would otherwise stand for both.
pub(super) fn reached(
    entry: &AuthorityEntry,
    other: Option<&AuthorityEntry>,
    stated: &Digest,
) -> bool {
    entry.is_contact(stated)
        || (names(entry, stated) && !other.is_some_and(|other| names(other, stated)))
}

/// Returns the first telephone number in a contact such as
/// `Tel. +49 30 1234567, post@court.example`.
fn telephone_number(contact: &str) -> Option<String> {
    contact.split([',', ';', '\n']).find_map(|part| {
        let words = part.split_whitespace().filter(|word| !word.contains('@'));
        let text: String = words.collect();
        let number = &text[text.find(|letter: char| letter == '+' || letter.is_ascii_digit())?..];
        let digits = number.chars().filter(char::is_ascii_digit).count();
        (digits >= NUMBER_DIGITS).then(|| number.to_owned())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_number_is_found_among_labels_and_addresses() {
        for (contact, number) in [
            ("+49 30 1234567, post@ag.example", Some("+49301234567")),
            ("post@ag.example; 030 1234567", Some("0301234567")),
            ("+49 30 1234567 <post@ag.example>", Some("+49301234567")),
            ("Zimmer 12, Tel. +49 30 12-34", Some("+493012-34")),
            ("+49 30 1234567, Fax +49 30 7654321", Some("+49301234567")),
            ("0301234567@fax.example", None),
            ("switchboard", None),
        ] {
            assert_eq!(telephone_number(contact).as_deref(), number, "{contact}");
        }
    }
}
