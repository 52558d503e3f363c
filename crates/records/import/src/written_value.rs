//! Cleans up values from exported files before they are sent to an edge. It recognises placeholders
//! for missing values, and removes decoration around a value.
//!
//! It refuses only values that would otherwise be silently misread. The edge validates everything
//! else.

use bailiwick_api::edge::{FieldError, FieldErrorCode};
use bailiwick_client::normalise::written_value::{bare_address, bare_number, is_placeholder};

use super::columns::{Apostrophes, Field};

/// Placeholders for a missing account id, in addition to those that an edge refuses. `none`, `nat`
/// and `NA` are not listed, because they may be real account names.
const NO_ACCOUNT: [&str; 7] = ["N/A", "n/a", "#NV", "#N/D", "<NA>", "[null]", "-"];

/// Returns whether a text is a placeholder for a missing value. This is never true for the account,
/// which is required and checked separately.
pub(super) fn is_missing(field: Field, text: &str) -> bool {
    let is_country = matches!(field, Field::Residence | Field::FormerCustody);
    field != Field::Account && is_placeholder(text, is_country)
}

/// Removes the decoration that programs put around a field's value.
///
/// # Errors
/// Returns [`FieldError`] for an ambiguous number, and for text that a program wrote in place of
/// the real value.
pub(super) fn plain_value(field: Field, mut text: String) -> Result<String, FieldError> {
    if let Some((code, message)) = lost_value_reason(field, text.trim()) {
        return Err(FieldError::new(field.name(), code, message));
    }

    match field {
        // SQL Server writes UUIDs in capitals.
        Field::Id => text.make_ascii_lowercase(),
        Field::Phone => text = bare_number(&text).to_owned(),
        Field::Address => text = bare_address(&text).into_owned(),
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

/// Returns an error code and message if a program has lost or garbled the real value.
fn lost_value_reason(field: Field, text: &str) -> Option<(FieldErrorCode, &'static str)> {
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

/// Returns whether a text is a spreadsheet's error value in any language, such as `#NAME?`,
/// `#REF!`, `#¡VALOR!` or `Err:502`.
fn is_error(text: &str) -> bool {
    let is_number = |text: &str| text.len() == 3 && text.bytes().all(|byte| byte.is_ascii_digit());
    match text.strip_prefix('#') {
        Some(name) => name.ends_with(['!', '?']) && !name.contains(char::is_lowercase),
        None => text.strip_prefix("Err:").is_some_and(is_number),
    }
}

/// Returns whether UTF-8 text was decoded in the wrong encoding, as in `JosÃ©` for `José`.
fn is_misread(text: &str) -> bool {
    text.chars()
        .zip(text.chars().skip(1))
        .any(|pair| matches!(pair, ('Â' | 'Ã', '\u{80}'..='\u{bf}')))
}

/// Returns whether a text is a number such as `51.000`, which some programs write for 51 and others
/// for 51000.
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

/// Refuses an account id in a table that the exporting program may have altered.
///
/// # Errors
/// Returns a [`FieldError`] that says how to fix the file.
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

/// Returns whether a text is a whole number with a zero fraction, such as `4711.0`.
fn is_fraction(text: &str) -> bool {
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    match text.split_once(['.', ',']) {
        Some((whole, rest)) => {
            is_digits(whole) && is_digits(rest) && rest.trim_matches('0').is_empty()
        }
        None => false,
    }
}

/// Builds the error for a numeric account id that a program has saved as a floating-point number.
pub(super) fn saved_as_fraction() -> FieldError {
    let message = "this number was saved as a fraction, such as 4711.0, which loses digits of \
                   long numbers: export the column as text";
    FieldError::new("account", FieldErrorCode::Rounded, message)
}

/// Returns whether a spreadsheet would evaluate a cell as a formula, or the cell looks like such a
/// formula that already has a mark. Marking both keeps `@eve` and `'@eve` apart.
pub(super) fn needs_text_mark(cell: &str) -> bool {
    cell.trim_start_matches('\'')
        .starts_with(['=', '+', '-', '@', '\t', '\r'])
}

/// Puts an apostrophe before a cell that a spreadsheet would otherwise evaluate.
pub(super) fn with_text_mark(cell: &str) -> String {
    let mark = if needs_text_mark(cell) { "'" } else { "" };
    format!("{mark}{cell}")
}

/// Removes the apostrophe that [`with_text_mark`] adds.
fn without_text_mark(cell: &str) -> &str {
    cell.strip_prefix('\'')
        .filter(|rest| needs_text_mark(rest))
        .unwrap_or(cell)
}

/// Returns a field's value without the apostrophe that keeps a spreadsheet from evaluating it. An
/// account id may really begin with an apostrophe, so it loses one only if the file is known to
/// have `apostrophes`.
pub(super) fn unmarked(field: Field, text: &str, apostrophes: Option<Apostrophes>) -> &str {
    // Before a numeric id, the mark shows that no digits were rounded. The edge removes it.
    let is_numeric_id =
        |rest: &str| field == Field::Account && rest.starts_with(|c: char| c.is_ascii_digit());
    match apostrophes {
        Some(Apostrophes::All) => text
            .strip_prefix('\'')
            .filter(|rest| !is_numeric_id(rest))
            .unwrap_or(text),
        None if field == Field::Account => text,
        Some(Apostrophes::Formulas) | None => without_text_mark(text),
    }
}
