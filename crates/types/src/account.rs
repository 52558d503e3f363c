//! Account ids in their one spelling: what a record is stored under is what an order can name.
//!
//! Files, keyboards and databases write the same id in several ways. [`canonical`] gives the one that counts: Unicode
//! NFC, without the marks that a spreadsheet puts around a value and without spaces at its ends. What could be taken for
//! something else is refused by name, in a record as in an order. An order can also name somebody by a phone number or an IP
//! address: [`number_or_address`] gives their one form. Not here: pseudonyms, which are made of the result.

use std::borrow::Cow;
use std::net::{IpAddr, SocketAddr};
use std::ops::RangeInclusive;

use unicode_normalization::{UnicodeNormalization, is_nfc};

use crate::Category;
use crate::limits::ACCOUNT_BYTES;

/// Digits of an E.164 number that can be a subscriber's: shorter ones are emergency and service codes.
const NUMBER_DIGITS: RangeInclusive<usize> = 7..=15;

/// Why a text is no account id. None of them repeats the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AccountError {
    /// Nothing, or spaces only.
    #[error("an account id must have 1 to 128 bytes; this one is empty")]
    Empty,
    /// More than [`ACCOUNT_BYTES`].
    #[error("an account id must have 1 to 128 bytes; this one is longer")]
    TooLong,
    /// A line end, a tab or another control character.
    #[error("an account id must not contain control characters, such as line ends and tabs")]
    ControlCharacter,
    /// A character that has no width, such as U+200B: two ids would look the same.
    #[error("the account id contains an invisible character, such as U+200B: remove it")]
    Invisible,
    /// `*` or `?`.
    #[error("an account id must not contain the wildcards * and ?")]
    Wildcard,
    /// `1..9`, or an address with a prefix length.
    #[error("a range is not an account id")]
    Range,
    /// A phone number.
    #[error("a phone number is not an account id")]
    Number,
    /// An IP address.
    #[error("an IP address is not an account id")]
    Address,
}

impl AccountError {
    /// What is wrong with a phone number or an IP address in the place of an account.
    pub fn of_identifier(kind: Category) -> Self {
        match kind {
            Category::Phone => Self::Number,
            Category::Ip => Self::Address,
        }
    }

    /// A stable word for programs.
    pub fn code(self) -> &'static str {
        match self {
            Self::Empty => "empty",
            Self::TooLong => "too_long",
            Self::ControlCharacter => "control_character",
            Self::Invisible => "invisible_character",
            Self::Wildcard => "wildcard",
            Self::Range => "range",
            Self::Number => "phone_number",
            Self::Address => "ip_address",
        }
    }
}

/// The one spelling of an account id.
///
/// # Errors
/// [`AccountError`] when it is invalid, or could be taken for something else.
pub fn canonical(text: &str) -> Result<Cow<'_, str>, AccountError> {
    let text = plain(text);
    let account = match is_nfc(text) {
        true => Cow::Borrowed(text),
        false => Cow::Owned(text.nfc().collect()),
    };
    match fault(&account) {
        Some(fault) => Err(fault),
        None => Ok(account),
    }
}

/// The accounts that an order means by a name: the one with its canonical spelling, and the name as it is written. Records
/// were stored as they came before there was one spelling, so they may have another Unicode form, outer spaces or a
/// leading `'`.
///
/// # Errors
/// As [`canonical`].
pub fn named(text: &str) -> Result<Vec<String>, AccountError> {
    let mut accounts = vec![canonical(text)?.into_owned()];
    for written in [plain(text), text] {
        let was_storable = written.len() <= ACCOUNT_BYTES && !written.contains(char::is_control);
        if was_storable && !accounts.iter().any(|known| known == written) {
            accounts.push(written.to_owned());
        }
    }
    Ok(accounts)
}

/// The phone number or IP address that an order names somebody by, in its one form: a plus and the digits of E.164, or the
/// address as RFC 5952 writes it. `None` for everything else; no account id has this form.
pub fn number_or_address(text: &str) -> Option<(Category, String)> {
    let text = plain(text);
    if let Ok(address) = text.parse::<IpAddr>() {
        return Some((Category::Ip, address.to_canonical().to_string()));
    }
    let digits = digits_of_number(text.strip_prefix('+')?)?;
    Some((Category::Phone, format!("+{digits}")))
}

/// The digits behind the plus, without what people write between them.
fn digits_of_number(written: &str) -> Option<String> {
    let separates = |c: char| {
        c.is_whitespace() || matches!(c, '-' | '.' | '/' | '(' | ')' | '\u{2010}'..='\u{2013}')
    };
    // The zero in brackets is dialled at home only.
    let digits: String = written
        .replace("(0)", "")
        .chars()
        .filter(|c| !separates(*c))
        .collect();
    let is_number = NUMBER_DIGITS.contains(&digits.len())
        && digits.bytes().all(|byte| byte.is_ascii_digit())
        && !digits.starts_with('0');
    is_number.then(|| without_mobile_mark(digits))
}

/// Mexican mobiles had a 1 behind the country code until 2019, and many address books still write it. It is the same
/// subscriber.
pub fn without_mobile_mark(digits: String) -> String {
    match digits.strip_prefix("521") {
        Some(national) if national.len() == 10 => format!("52{national}"),
        _ => digits,
    }
}

/// Every spelling under which an account's records may be: the one that counts first, then those that were stored as they
/// came before there was one.
pub fn spellings(text: &str) -> Vec<String> {
    let plain = plain(text);
    let mut spellings = vec![plain.nfc().collect::<String>()];
    for other in [plain.nfd().collect(), text.to_owned()] {
        if !spellings.contains(&other) {
            spellings.push(other);
        }
    }
    spellings
}

/// A value without what surrounds it: spaces of every kind, byte order and direction marks, and the marks by which a
/// spreadsheet keeps digits as text, `="0123"` and `'0123`.
pub fn plain(text: &str) -> &str {
    let mut text = text;
    loop {
        let within = text.trim_matches(|c: char| c.is_whitespace() || is_invisible(c));
        let within = digits_as_text(within).unwrap_or(within);
        if within.len() == text.len() {
            return text;
        }
        text = within;
    }
}

/// What a spreadsheet's marks are around, if they are there.
fn digits_as_text(text: &str) -> Option<&str> {
    text.strip_prefix("=\"")
        .and_then(|rest| rest.strip_suffix('"'))
        .or_else(|| {
            let quoted = text.strip_prefix('\'')?;
            let digits = quoted.strip_prefix('+').unwrap_or(quoted);
            digits
                .starts_with(|c: char| c.is_ascii_digit())
                .then_some(quoted)
        })
}

/// Characters without a width that join nothing: soft hyphens, zero-width spaces, direction marks, byte order marks.
fn is_invisible(c: char) -> bool {
    matches!(
        c,
        '\u{ad}' | '\u{180e}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}'
    )
}

fn fault(account: &str) -> Option<AccountError> {
    if account.is_empty() {
        return Some(AccountError::Empty);
    }
    if account.len() > ACCOUNT_BYTES {
        return Some(AccountError::TooLong);
    }
    if account.chars().any(char::is_control) {
        return Some(AccountError::ControlCharacter);
    }
    if has_invisible(account) {
        return Some(AccountError::Invisible);
    }
    if account.contains(['*', '?']) {
        return Some(AccountError::Wildcard);
    }
    if is_range(account) {
        return Some(AccountError::Range);
    }
    other_identifier(account)
}

/// Whether a character that nobody sees stands within it. Joiners belong to the spelling of names in several scripts, and
/// to none in ASCII.
fn has_invisible(account: &str) -> bool {
    let mut before = None;
    let mut rest = account.chars();
    while let Some(c) = rest.next() {
        let after = rest.clone().next();
        let joins = matches!(c, '\u{200c}' | '\u{200d}')
            && [before, after]
                .into_iter()
                .flatten()
                .all(|c: char| !c.is_ascii());
        if is_invisible(c) && !joins {
            return true;
        }
        before = Some(c);
    }
    false
}

/// `user-1..user-9`, or the addresses of a network.
fn is_range(account: &str) -> bool {
    let ends_in_digit = |text: &str| text.ends_with(|c: char| c.is_ascii_digit());
    let numbered = account
        .split_once("..")
        .is_some_and(|(from, to)| ends_in_digit(from) && ends_in_digit(to));
    let network = account.split_once('/').is_some_and(|(address, length)| {
        address.parse::<IpAddr>().is_ok() && length.parse::<u8>().is_ok()
    });
    numbered || network
}

/// A number or an address names no account, whether or not somebody may be looked for by it.
fn other_identifier(account: &str) -> Option<AccountError> {
    let of_number = |byte: u8| byte.is_ascii_digit() || b" -.()".contains(&byte);
    let number = account.strip_prefix('+');
    if number.is_some_and(|rest| !rest.is_empty() && rest.bytes().all(of_number)) {
        return Some(AccountError::Number);
    }
    let is_address = account.parse::<IpAddr>().is_ok() || account.parse::<SocketAddr>().is_ok();
    is_address.then_some(AccountError::Address)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn one_person_has_one_spelling() {
        for (typed, expected) in [
            ("alice", "alice"),
            ("jose\u{301}", "jos\u{e9}"),
            ("jos\u{e9}", "jos\u{e9}"),
            (" \u{feff}alice\u{a0}\u{200b}", "alice"),
            ("=\"458304698827669536\"", "458304698827669536"),
            ("'458304698827669536", "458304698827669536"),
            ("'t Hooft", "'t Hooft"),
            ("@alice/phone:example.org", "@alice/phone:example.org"),
            (
                "@alice=40example.org:example.org",
                "@alice=40example.org:example.org",
            ),
            ("q83vASNFZ4k=", "q83vASNFZ4k="),
            ("Anna Example", "Anna Example"),
            ("john..doe", "john..doe"),
            (
                "\u{646}\u{645}\u{6cc}\u{200c}\u{62f}",
                "\u{646}\u{645}\u{6cc}\u{200c}\u{62f}",
            ),
        ] {
            assert_eq!(canonical(typed).as_deref(), Ok(expected), "{typed:?}");
        }
    }

    #[test]
    fn what_could_be_something_else_is_refused_by_name() {
        for (text, expected) in [
            ("", AccountError::Empty),
            (" \u{200b} ", AccountError::Empty),
            (&"a".repeat(129)[..], AccountError::TooLong),
            ("a\nb", AccountError::ControlCharacter),
            ("ali\u{200b}ce", AccountError::Invisible),
            ("ali\u{200d}ce", AccountError::Invisible),
            ("account-*", AccountError::Wildcard),
            ("user-1..user-9", AccountError::Range),
            ("8.8.8.0/24", AccountError::Range),
            ("+33 6 12 34 56 78", AccountError::Number),
            ("203.0.113.7", AccountError::Address),
            ("[2001:db8::1]:443", AccountError::Address),
        ] {
            assert_eq!(canonical(text), Err(expected), "{text:?}");
        }
    }

    #[test]
    fn numbers_and_addresses_have_one_form_and_are_no_accounts() {
        for (typed, expected) in [
            ("+33612345678", "+33612345678"),
            ("+33 (0)6 12.34-56 78", "+33612345678"),
            ("+33\u{a0}6\u{202f}12 34 56 78", "+33612345678"),
            ("'+49 30/123 456", "+4930123456"),
            ("+52 1 55 1234 5678", "+525512345678"),
            ("203.0.113.7", "203.0.113.7"),
            ("::ffff:203.0.113.7", "203.0.113.7"),
            ("2001:DB8:0:0::7", "2001:db8::7"),
        ] {
            let (kind, form) = number_or_address(typed).expect(typed);
            assert_eq!(form, expected, "{typed:?}");
            assert_eq!(number_or_address(&form), Some((kind, form.clone())));
            assert!(canonical(&form).is_err(), "{form}");
        }
        for other in [
            "alice",
            "33612345678",
            "+112",
            "+0612345678",
            "+33 6 12 34 56 78 ext 9",
            "+1234567890123456",
            "203.0.113.7:443",
            "203.0.113.0/24",
            "",
        ] {
            assert_eq!(number_or_address(other), None, "{other:?}");
        }
    }

    #[test]
    fn earlier_spellings_are_found_too() {
        assert_eq!(spellings("alice"), ["alice"]);
        assert_eq!(spellings("jos\u{e9}"), ["jos\u{e9}", "jose\u{301}"]);
        assert_eq!(spellings("jose\u{301}"), ["jos\u{e9}", "jose\u{301}"]);
        assert_eq!(spellings("'123"), ["123", "'123"]);
    }

    proptest! {
        #[test]
        fn a_spelling_stays_as_it_is(text in "\\PC{0,40}") {
            if let Ok(account) = canonical(&text) {
                prop_assert_eq!(canonical(&account), Ok(account.clone()));
                prop_assert_eq!(&spellings(&text)[0], account.as_ref());
            }
        }
    }

    #[test]
    fn an_order_also_means_the_spelling_that_earlier_releases_stored() {
        for (text, accounts) in [
            (" anna ", &["anna", " anna "][..]),
            ("'0123", &["0123", "'0123"]),
            ("anna", &["anna"]),
            ("anna\r\n", &["anna"]),
        ] {
            assert_eq!(named(text).expect("an account"), accounts);
        }
    }
}
