//! Values as programs write them into files, before an edge reads them: a word where there is none, and signs around the value.
//!
//! What would be misread in silence is refused. Everything else is for the edge, which says what is wrong.

use bailiwick_api::edge::{FieldError, FieldErrorCode};

use super::columns::Field;

/// What programs write where a value is missing, in capitals or not.
const MISSING: [&str; 19] = [
    "null",
    "(null)",
    "<null>",
    "[null]",
    "\\N",
    "none",
    "nil",
    "nan",
    "nat",
    "<na>",
    "n/a",
    "#n/a",
    // The same in German and Spanish.
    "#nv",
    "#n/d",
    "undefined",
    "-",
    // SQL Server, for an empty text.
    "\0",
    // MySQL, for an empty date.
    "0000-00-00",
    "0000-00-00 00:00:00",
];
/// Another such word, which is also the code of Namibia.
const NAMIBIA: &str = "NA";
/// Such words where an account id is missing, besides those that an edge refuses. Somebody may be called `none`, `nat` or `NA`.
const NO_ACCOUNT: [&str; 7] = ["N/A", "n/a", "#NV", "#N/D", "<NA>", "[null]", "-"];

/// Whether a text says that a field has no value. A row without an account is refused.
pub(super) fn is_missing(field: Field, text: &str) -> bool {
    let text = text.trim();
    match field {
        Field::Account => false,
        _ if MISSING.iter().any(|word| text.eq_ignore_ascii_case(word)) => true,
        Field::Residence => false,
        _ => text.eq_ignore_ascii_case(NAMIBIA),
    }
}

/// The value without what surrounds it in files.
///
/// # Errors
/// [`FieldError`] for a number that could be two, and for what a program has written instead of the value.
pub(super) fn plain_value(field: Field, mut text: String) -> Result<String, FieldError> {
    if let Some((code, message)) = lost(field, text.trim()) {
        return Err(FieldError::new(field.name(), code, message));
    }
    match field {
        // SQL Server writes UUIDs in capitals.
        Field::Id => text.make_ascii_lowercase(),
        Field::Phone => {
            if let Some(number) = without_scheme(&text) {
                text = number.to_owned();
            }
        }
        Field::Address => {
            // Java begins with a slash: `/203.0.113.7:51234`.
            if let Some(address) = text.trim_start().strip_prefix('/') {
                text = address.to_owned();
            }
            if let Some(address) = without_length(&text) {
                text = address.to_owned();
            }
        }
        Field::Port | Field::AccuracyMs if may_have_thousands(field, &text) => {
            let message = "a point or comma before three zeros may separate thousands: write the \
                           number without it";
            return Err(FieldError::new(
                field.name(),
                FieldErrorCode::Ambiguous,
                message,
            ));
        }
        _ => {}
    }
    Ok(text)
}

/// Why a text is not the value that the service has, although a program has written it in its place.
fn lost(field: Field, text: &str) -> Option<(FieldErrorCode, &'static str)> {
    let is_account = field == Field::Account;
    let is_narrow = text.len() > 1 && text.bytes().all(|byte| byte == b'#');
    Some(if is_account && NO_ACCOUNT.contains(&text) {
        let message = "the value is missing: this is what a program writes instead";
        (FieldErrorCode::MissingValue, message)
    } else if is_error(text) {
        let message =
            "this is a spreadsheet's error: correct the cell there, and save the file again";
        (FieldErrorCode::MissingValue, message)
    } else if is_narrow {
        let message = "a spreadsheet saved the column while it was too narrow: widen it, and save the file again";
        (FieldErrorCode::MissingValue, message)
    } else if text.contains(char::REPLACEMENT_CHARACTER) {
        let message = "a character was lost when the file was written: export it again as UTF-8";
        (FieldErrorCode::Encoding, message)
    } else if is_account && is_misread(text) {
        let message = "the accents are garbled, because the file was read in the wrong encoding: \
                       export it again as UTF-8, and leave out --encoding";
        (FieldErrorCode::Encoding, message)
    } else {
        return None;
    })
}

/// Whether this is a spreadsheet's error, in any language: `#NAME?`, `#REF!`, `#¡VALOR!`, `Err:502`.
fn is_error(text: &str) -> bool {
    let is_number = |text: &str| text.len() == 3 && text.bytes().all(|byte| byte.is_ascii_digit());
    match text.strip_prefix('#') {
        Some(name) => name.ends_with(['!', '?']) && !name.contains(char::is_lowercase),
        None => text.strip_prefix("Err:").is_some_and(is_number),
    }
}

/// Whether a letter has become two: `JosÃ©` for `José`.
fn is_misread(text: &str) -> bool {
    text.chars()
        .zip(text.chars().skip(1))
        .any(|pair| matches!(pair, ('Â' | 'Ã', '\u{80}'..='\u{bf}')))
}

/// The number of a `tel:` URI (RFC 3966).
fn without_scheme(text: &str) -> Option<&str> {
    let (scheme, number) = text.trim_start().split_at_checked(4)?;
    scheme.eq_ignore_ascii_case("tel:").then_some(number)
}

/// The address of a network that has no other, as PostgreSQL writes it: `203.0.113.7/32`.
fn without_length(text: &str) -> Option<&str> {
    let (address, length) = text.trim_end().rsplit_once('/')?;
    let whole = match address.contains(':') {
        true => "128",
        false => "32",
    };
    (length == whole).then_some(address)
}

/// Whether this is a number such as `51.000`, which some programs write for 51, and others for 51000.
fn may_have_thousands(field: Field, text: &str) -> bool {
    let most = match field {
        Field::Port => u16::MAX / 1000,
        _ => 999,
    };
    match text.trim().split_once(['.', ',']) {
        Some((whole, "000")) => whole
            .parse::<u16>()
            .is_ok_and(|whole| (1..=most).contains(&whole)),
        _ => false,
    }
}

/// Refuses an account id of a table that its program may have written in another way than the service does.
///
/// # Errors
/// [`FieldError`] says what to change.
pub(super) fn check_account(text: &str) -> Result<(), FieldError> {
    let text = text.trim();
    let message = if is_fraction(text) {
        return Err(saved_as_fraction());
    } else if text.contains("\\\\") {
        "the double backslash may stand for a single one, as in a database dump: export the table \
         as CSV"
    } else if text.len() > 1 && text.starts_with('\'') && text.ends_with('\'') {
        "the apostrophes may be meant as quotes: remove them, or put the heading in apostrophes \
         too"
    } else {
        return Ok(());
    };
    Err(FieldError::new(
        "account",
        FieldErrorCode::Ambiguous,
        message,
    ))
}

/// Whether this is a whole number with a fraction of nothing, such as `4711.0`.
fn is_fraction(text: &str) -> bool {
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    match text.split_once(['.', ',']) {
        Some((whole, rest)) => {
            is_digits(whole) && is_digits(rest) && rest.trim_matches('0').is_empty()
        }
        None => false,
    }
}

/// An account id that was a whole number, until a program made its column one of fractions.
pub(super) fn saved_as_fraction() -> FieldError {
    let message = "this number was saved as a fraction, such as 4711.0, which loses digits of \
                   long numbers: export the column as text";
    FieldError::new("account", FieldErrorCode::Rounded, message)
}
