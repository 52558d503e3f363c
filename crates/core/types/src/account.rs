//! Normalises account ids to one canonical spelling, so that an order names an account in the same
//! way as its records were stored.
//!
//! Files, keyboards and databases write the same id in several ways. [`canonical`] converts it to
//! Unicode NFC, and removes surrounding spaces and the marks that a spreadsheet puts around a
//! value. An id may look like a phone number, an IP address, a range or a pattern. Records may have
//! such an id ([`stored`]), but an order must then mark it as an account: `account(+33612345678)`.
//!
//! An order can also identify a subject by a phone number or an IP address, which
//! [`number_or_address`] normalises. Pseudonyms are computed elsewhere, from these canonical forms.

use std::borrow::Cow;
use std::net::{IpAddr, SocketAddr};
use std::ops::RangeInclusive;

use unicode_normalization::{UnicodeNormalization, is_nfc};

use crate::Category;
use crate::limits::ACCOUNT_BYTES;

/// The possible lengths of a subscriber's E.164 number in digits. Shorter numbers are emergency and
/// service codes.
const NUMBER_DIGITS: RangeInclusive<usize> = 7..=15;

/// The reason that a text is not a valid account id. No error message repeats the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AccountError {
    /// The text is empty, or has only spaces.
    #[error("an account id must have 1 to 128 bytes; this one is empty")]
    Empty,
    /// The id is longer than [`ACCOUNT_BYTES`].
    #[error("an account id must have 1 to 128 bytes; this one is longer")]
    TooLong,
    /// The id contains a line end, a tab or another control character.
    #[error("an account id must not contain control characters, such as line ends and tabs")]
    ControlCharacter,
    /// The id contains a zero-width character such as U+200B, which would make two different ids
    /// look the same.
    #[error("the account id contains an invisible character, such as U+200B: remove it")]
    Invisible,
    /// The id contains the wildcard `*` or `?`.
    #[error("an account id must not contain the wildcards * and ?")]
    Wildcard,
    /// The text is a range, such as `1..9` or an IP address with a prefix length.
    #[error("a range is not an account id")]
    Range,
    /// The text is a phone number.
    #[error("a phone number is not an account id")]
    Number,
    /// The text is an IP address.
    #[error("an IP address is not an account id")]
    Address,
}

impl AccountError {
    /// Returns the error for a phone number or an IP address that was given in place of an account
    /// id.
    pub fn of_identifier(kind: Category) -> Self {
        match kind {
            Category::Phone => Self::Number,
            Category::Ip => Self::Address,
        }
    }

    /// Returns a stable, machine-readable code for the error.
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

/// Returns the canonical spelling of an account id.
///
/// # Errors
/// [`AccountError`] if the id is invalid, or could be mistaken for something else.
pub fn canonical(text: &str) -> Result<Cow<'_, str>, AccountError> {
    let account = stored(text)?;
    lookalike_error(&account).map_or(Ok(account), Err)
}

/// Returns the canonical spelling of an account id, even if it looks like something else.
///
/// # Errors
/// [`AccountError`] if the id is empty or too long, or has control or invisible characters.
pub fn stored(text: &str) -> Result<Cow<'_, str>, AccountError> {
    let text = plain(text);
    let account = if text.is_ascii() || is_nfc(text) {
        Cow::Borrowed(text)
    } else {
        Cow::Owned(text.nfc().collect())
    };
    find_fault(&account).map_or(Ok(account), Err)
}

/// Returns the name by which an order refers to an account. That is the id itself, or
/// `account(ID)` if the id alone would be read as something else.
pub fn marked(id: &str) -> String {
    let name = format!("account({id})");
    // An id that is too long to be wrapped stays bare, unless it would then lead to another
    // account.
    if leads_elsewhere(id) || (is_misread(id) && name.len() <= ACCOUNT_BYTES) {
        name
    } else {
        id.to_owned()
    }
}

/// Returns the subject for an account id that an authority's message states. It is [`marked`] only
/// if it could otherwise lead to another account, as a mark or through a search for a number or
/// address.
pub fn escaped(id: &str) -> String {
    if leads_elsewhere(id) {
        marked(id)
    } else {
        id.to_owned()
    }
}

fn leads_elsewhere(id: &str) -> bool {
    has_mark(id) || number_or_address(id).is_some()
}

/// Returns the account id behind a name in an order. This reverses [`marked`]. The mark counts only
/// around an id that needs it, so `account(alice)` is an ordinary id and does not name `alice`.
pub fn unmarked(name: &str) -> &str {
    name.strip_prefix("account(")
        .and_then(|rest| rest.strip_suffix(')'))
        .filter(|id| id.len() <= ACCOUNT_BYTES && is_misread(id))
        .unwrap_or(name)
}

/// Returns whether an order would read this text as the mark around another id.
pub fn has_mark(text: &str) -> bool {
    let bare = plain(text);
    unmarked(bare) != bare
}

/// Returns whether an order would read this id as something other than itself.
fn is_misread(id: &str) -> bool {
    let bare = plain(id);
    lookalike_error(bare).is_some() || number_or_address(bare).is_some() || has_mark(bare)
}

/// Returns the account ids that a name in an order may refer to: its canonical spelling, and the
/// name as it is written. Releases without normalisation stored ids unchanged, so old records may
/// be under another Unicode form, or with outer spaces or a leading `'`.
/// Each is [`marked`] if it needs to be.
///
/// # Errors
/// As [`canonical`], or as [`stored`] for a name that [has the mark](has_mark). An id that would
/// name another account without the mark, and is too long to get it, is [`AccountError::TooLong`].
pub fn named(text: &str) -> Result<Vec<String>, AccountError> {
    let name = plain(text);
    if unmarked(name) == name {
        canonical(text)?;
        return written_as(text);
    }
    let names: Vec<String> = written_as(unmarked(name))?
        .iter()
        .map(|id| marked(id))
        .collect();
    if names.iter().any(|name| name.len() > ACCOUNT_BYTES) {
        return Err(AccountError::TooLong);
    }
    Ok(names)
}

fn written_as(text: &str) -> Result<Vec<String>, AccountError> {
    let mut accounts = vec![stored(text)?.into_owned()];
    for written in [plain(text), text] {
        let was_storable = written.len() <= ACCOUNT_BYTES && !written.contains(char::is_control);
        if was_storable && !accounts.iter().any(|account| account == written) {
            accounts.push(written.to_owned());
        }
    }
    Ok(accounts)
}

/// Parses the phone number or IP address by which an order identifies a subject, and returns its
/// kind and canonical form. That form is a plus and the E.164 digits, or the address as RFC 5952
/// writes it. Returns `None` for any other text. An account id of either form is [`marked`].
pub fn number_or_address(text: &str) -> Option<(Category, String)> {
    let text = plain(text);
    if let Ok(address) = text.parse::<IpAddr>() {
        return Some((Category::Ip, address.to_canonical().to_string()));
    }
    let digits = digits_of_number(text.strip_prefix('+')?)?;
    Some((Category::Phone, format!("+{digits}")))
}

/// Extracts a phone number's digits from the text after its plus, dropping separators. Returns
/// `None` if they are not a valid number.
fn digits_of_number(written: &str) -> Option<String> {
    let separates = |c: char| {
        c.is_whitespace() || matches!(c, '-' | '.' | '/' | '(' | ')' | '\u{2010}'..='\u{2013}')
    };
    // A zero in brackets is dialled only within the country, so it is not part of the number.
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

/// Removes the extra 1 that Mexican mobile numbers had after the country code until 2019. Many
/// address books still include it, and both forms belong to the same subscriber.
pub fn without_mobile_mark(digits: String) -> String {
    match digits.strip_prefix("521") {
        Some(national) if national.len() == 10 => format!("52{national}"),
        _ => digits,
    }
}

/// Returns every spelling under which an account's records may be stored. The canonical one comes
/// first, followed by those that releases without normalisation may have stored.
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

/// Returns the [`spellings`] of an account id, each [`marked`] as an order would name it.
pub fn marked_spellings(id: &str) -> Vec<String> {
    spellings(id).iter().map(|id| marked(id)).collect()
}

/// Strips the characters that surround a value: all kinds of spaces, byte order and direction
/// marks, and the marks with which a spreadsheet keeps digits as text (`="0123"` and `'0123`).
#[inline]
pub fn plain(text: &str) -> &str {
    let is_bare = |end: Option<&u8>| end.is_some_and(u8::is_ascii_alphanumeric);
    if is_bare(text.as_bytes().first()) && is_bare(text.as_bytes().last()) {
        text
    } else {
        strip_surroundings(text)
    }
}

/// Does the work of [`plain`] for a text that may have something to strip.
fn strip_surroundings(mut text: &str) -> &str {
    loop {
        let within = text.trim_matches(|c: char| c.is_whitespace() || is_invisible(c));
        let within = digits_as_text(within).unwrap_or(within);
        if within.len() == text.len() {
            return text;
        }
        text = within;
    }
}

/// Returns the value inside a spreadsheet's text marks, or `None` if there are no such marks.
fn digits_as_text(text: &str) -> Option<&str> {
    text.strip_prefix("=\"")
        .and_then(|rest| rest.strip_suffix('"'))
        .or_else(|| {
            let quoted = text.strip_prefix('\'')?;
            let digits = quoted.trim_prefix('+');
            digits
                .starts_with(|c: char| c.is_ascii_digit())
                .then_some(quoted)
        })
}

/// Returns whether a character has no visible width, such as a soft hyphen, a zero-width space, a
/// direction mark or a byte order mark.
fn is_invisible(c: char) -> bool {
    matches!(
        c,
        '\u{ad}' | '\u{180e}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}'
    )
}

fn find_fault(account: &str) -> Option<AccountError> {
    if account.is_empty() {
        return Some(AccountError::Empty);
    }
    if account.len() > ACCOUNT_BYTES {
        return Some(AccountError::TooLong);
    }
    if account.chars().any(char::is_control) {
        return Some(AccountError::ControlCharacter);
    }
    (!account.is_ascii() && has_invisible(account)).then_some(AccountError::Invisible)
}

/// Returns an error if an id looks like a pattern, a range, a phone number or an IP address.
fn lookalike_error(account: &str) -> Option<AccountError> {
    // Each of these forms has one of these characters, and most ids have none.
    let is_sign = |byte| matches!(byte, b'*' | b'?' | b'.' | b':' | b'+');
    account
        .bytes()
        .any(is_sign)
        .then(|| punctuated_lookalike_error(account))?
}

/// Does the work of [`lookalike_error`] for an id with punctuation.
fn punctuated_lookalike_error(account: &str) -> Option<AccountError> {
    if account.contains(['*', '?']) {
        return Some(AccountError::Wildcard);
    }
    if is_range(account) {
        return Some(AccountError::Range);
    }
    other_identifier(account)
}

/// Returns whether an id contains an invisible character. Joiners are allowed between non-ASCII
/// characters, because several scripts need them to spell names.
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

/// Returns whether the text is a range, such as `user-1..user-9` or an IP network.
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

/// Returns an error if the text is a phone number or an IP address.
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
        fn the_shortcuts_do_not_change_a_result(
            text in "[a1 '=\"\u{200b}]{0,5}|[1a*?+./:-]{1,5}|(1\\.2\\.3\\.4|::1|a)(/8|:80)?",
        ) {
            prop_assert_eq!(plain(&text), strip_surroundings(&text));
            prop_assert_eq!(lookalike_error(&text), punctuated_lookalike_error(&text));
        }

        #[test]
        fn canonical_spelling_is_idempotent(text in "\\PC{0,40}") {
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

    #[test]
    fn an_order_names_an_ambiguous_id_with_a_mark() {
        for id in [
            "+33612345678",
            "+33 6/12345678",
            "203.0.113.7",
            "who?",
            "1..9",
            "account(+33612345678)",
            "account(account(who?))",
        ] {
            assert_eq!(stored(id).as_deref(), Ok(id));
            let name = format!("account({id})");
            assert_eq!(named(&name), Ok(vec![name.clone()]));
            assert_eq!(number_or_address(&name), None, "{name}");
            assert_eq!(unmarked(&name), id);
        }

        assert_eq!(named("+33612345678"), Err(AccountError::Number));
        assert_eq!(named("who?"), Err(AccountError::Wildcard));
    }

    #[test]
    fn an_id_that_only_resembles_the_mark_names_itself() {
        for id in ["account(alice)", "account(account(alice))", "account()"] {
            assert_eq!(named(id), Ok(vec![id.to_owned()]));
            assert_eq!(unmarked(id), id);
            assert_eq!(marked(id), id);
        }
    }

    #[test]
    fn no_id_gets_the_name_of_another() {
        let long = format!("account({}?)", "a".repeat(115));
        for id in [long.as_str(), " account(1..9) ", "account(::1)", "who?"] {
            assert_eq!(unmarked(&marked(id)), id);
            assert_eq!(unmarked(&escaped(id)), id);
        }
        assert_eq!(named(&marked(&long)), Err(AccountError::TooLong));
        let padded = escaped(&format!("+4930901820{}", "-".repeat(110)));
        assert_eq!(number_or_address(&padded), None);
        assert_eq!(named(&padded), Err(AccountError::TooLong));
        let deep = "account(".repeat(100_000) + "?" + &")".repeat(100_000);
        assert_eq!(named(&deep), Err(AccountError::TooLong));
    }
}
