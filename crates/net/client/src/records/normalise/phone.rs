//! Parses a phone number into E.164 form, and finds its country.
//!
//! Separators between the digits are removed, so that each subscriber has one canonical text. No
//! digit is added, and the only digit removed is Mexico's former mobile prefix. The numbering plans
//! decide which numbers exist.

use bailiwick_api::edge::FieldError;
use bailiwick_types::Jurisdiction;
use bailiwick_types::account;
use bailiwick_types::number_forms::other_form;

use super::account::is_rounded;
use super::numbering::{Plan, plan_of};
use super::{Code, fault};

/// A phone number.
#[derive(Clone, PartialEq, Eq)]
pub struct E164 {
    /// 7 to 15 digits, without the plus.
    pub digits: String,
    /// The number's country, or `None` if it belongs to no country.
    pub region: Option<Jurisdiction>,
    /// Whether the number is in a known numbering plan. A recently opened range is in none yet.
    pub is_planned: bool,
}

/// The maximum number of digits in E.164, including the country code.
const MAX_DIGITS: usize = 15;
/// The minimum number of digits. Shorter numbers are emergency and service codes.
const MIN_DIGITS: usize = 7;
/// The maximum length of a phone number's text, including separators.
const TEXT_BYTES: usize = 64;
/// The calling code of anonymous numbers, which belong to no country and are in no numbering plan.
const ANONYMOUS: &str = "888";

/// Parses a number: a plus and 7 to 15 ASCII digits, with spaces, hyphens, dots and brackets
/// between them.
///
/// # Errors
/// [`FieldError`] of the given field, a code for each malformation.
pub fn parse_phone(field: &str, text: &str) -> Result<E164, FieldError> {
    let digits = digits_of(text).map_err(|(code, message)| fault(field, code, message))?;
    let digits = account::without_mobile_mark(digits);
    if digits.starts_with(ANONYMOUS) {
        return Ok(E164 {
            digits,
            region: None,
            is_planned: true,
        });
    }

    let (code, message) = match plan_of_either_form(&digits) {
        Plan::Number {
            country,
            is_planned,
        } => {
            return Ok(E164 {
                digits,
                region: country,
                is_planned,
            });
        }
        Plan::NoSuchCode => (Code::CountryCode, "no country has this calling code"),
        Plan::TrunkPrefix => (
            Code::TrunkPrefix,
            "leave out the 0 after the country code: it is dialled only within the country",
        ),
        Plan::ImpossibleLength => (
            Code::Length,
            "no number in this country has this many digits: there is one too many, or one is \
             missing",
        ),
    };

    Err(fault(field, code, message))
}

/// Looks up a number, and tries its renumbered form if its length is impossible. The plans know
/// only current numbers, but an account may still have the form from before its country's
/// renumbering.
fn plan_of_either_form(digits: &str) -> Plan {
    match plan_of(digits) {
        Plan::ImpossibleLength => {
            other_form(digits).map_or(Plan::ImpossibleLength, |other| plan_of(&other))
        }
        plan => plan,
    }
}

/// Returns whether a text that was given as an account id may really be a phone number. It
/// recognises numbers with or without the plus sign, with 00, with separators, in the digits of any
/// script, and in national format.
pub fn may_be_phone(text: &str) -> bool {
    let text = account::plain(text);
    let number = text.trim_prefix('+');
    let is_number = |sign: char| sign.is_numeric() || is_separator(sign) || is_typed_between(sign);
    let digits = number.chars().filter(|sign| sign.is_numeric()).count();
    if !number.chars().all(is_number) || !(MIN_DIGITS..=MAX_DIGITS + 2).contains(&digits) {
        return false;
    }

    // A year and a number, such as 2026/1234567, is an account id. A phone number with slashes
    // starts with a plus sign or a 0.
    if text.contains(['/', '\u{ff0f}']) {
        let first = text.chars().find(|sign| sign.is_numeric());
        return number.len() < text.len() || matches!(first, Some('0' | '\u{ff10}'));
    }

    // Account ids that consist only of digits are common, so such a text counts as a phone number
    // only if it starts with 0 or is in a numbering plan.
    text.len() > digits
        || text.starts_with('0')
        || matches!(
            plan_of(text),
            Plan::Number {
                is_planned: true,
                ..
            }
        )
}

/// Returns whether `sign` is a separator that people type but that records may not contain: a
/// slash, a middle dot, a long dash, or a full-width sign from an East Asian keyboard.
fn is_typed_between(sign: char) -> bool {
    let is_wide = ('\u{ff08}'..='\u{ff0f}').contains(&sign);
    is_wide || matches!(sign, '/' | '\u{b7}' | '\u{2014}' | '\u{2015}' | '\u{2212}')
}

/// Checks the format of a phone number's text, and returns its digits.
fn digits_of(text: &str) -> Result<String, (Code, &'static str)> {
    const FORM: &str = "expected a plus and 7 to 15 digits, such as +33612345678";
    if text.len() > TEXT_BYTES {
        return Err((Code::TooLong, FORM));
    }

    let text = account::plain(text);
    if text.is_empty() {
        return Err((Code::Empty, FORM));
    }
    if text.chars().any(|c| c.is_numeric() && !c.is_ascii()) {
        return Err((Code::Digits, "only the digits 0 to 9 are accepted"));
    }

    let number = text.trim_prefix('+');
    if is_rounded(number) {
        let message = "a spreadsheet has rounded this number and lost its last digits: export the \
                       column as text";
        return Err((Code::Rounded, message));
    }

    // A trailing `.0` comes from a column that was stored as floating-point numbers.
    let number = number.trim_suffix(".0");
    if let Some(fault) = foreign(number) {
        return Err(fault);
    }

    let mut digits = String::with_capacity(number.len());
    digits.extend(number.chars().filter(char::is_ascii_digit));
    if digits.len() < MIN_DIGITS {
        return Err((
            Code::ShortCode,
            "emergency numbers and short codes do not identify a subscriber",
        ));
    }

    if !text.starts_with('+') {
        let message = "a number must begin with a plus and its country code, such as +33612345678";
        return Err((Code::NoPlus, message));
    }
    if digits.len() > MAX_DIGITS {
        return Err((Code::TooLong, FORM));
    }

    Ok(digits)
}

/// Returns whether `sign` is allowed between digits: a hyphen, dash, dot, bracket or any
/// whitespace.
fn is_separator(sign: char) -> bool {
    sign.is_whitespace() || matches!(sign, '-' | '.' | '(' | ')' | '\u{2010}'..='\u{2013}')
}

/// Returns an error code and message if the number contains anything other than digits and
/// separators.
fn foreign(number: &str) -> Option<(Code, &'static str)> {
    let rest = number.trim_start_matches(|sign: char| sign.is_ascii_digit() || is_separator(sign));
    if rest.is_empty() {
        return None;
    }

    let extension = ["ext", "x", ",", ";", "#"];
    let lower = rest.to_lowercase();
    if rest.len() < number.len() && extension.iter().any(|mark| lower.starts_with(mark)) {
        return Some((
            Code::Extension,
            "give one number, without an extension or a second number after it",
        ));
    }

    if lower.chars().any(char::is_alphabetic) {
        return Some((Code::Letters, "a phone number cannot contain letters"));
    }

    Some((
        Code::Separator,
        "only spaces, hyphens, dots and brackets are allowed between the digits",
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_from_before_a_renumbering_is_kept_as_it_was_sent() {
        let number = parse_phone("phone", "+22507123456").expect("a mobile until 2021");
        assert_eq!(number.digits, "22507123456");
        assert_eq!(number.region, "CI".parse().ok());
        assert!(parse_phone("phone", "+2250712345").is_err());
    }
}
