//! Validates the account id of a record. It converts the id to the canonical spelling that orders
//! use, and rejects values that a spreadsheet or script has damaged.

use bailiwick_api::edge::FieldError;
use bailiwick_types::account::stored;
use zeroize::Zeroizing;

use super::{Code, fault};

/// Placeholders that programs write in place of a missing value.
const MISSING: [&str; 14] = [
    "NULL",
    "Null",
    "null",
    "(null)",
    "<null>",
    "\\N",
    "None",
    "NaN",
    "nan",
    "undefined",
    "[object Object]",
    "#N/A",
    "#REF!",
    "#VALUE!",
];

/// Validates a record's account id, and returns its canonical form.
///
/// # Errors
/// [`FieldError`] of field `account`.
pub(super) fn parse_account(text: &str) -> Result<Zeroizing<String>, FieldError> {
    let account = stored(text)
        .map_err(|reason| fault("account", reason.code().into(), &reason.to_string()))?;
    if MISSING.contains(&account.as_ref()) {
        let message = "the value is missing: this is what a program writes instead";
        return Err(fault("account", Code::MissingValue, message));
    }
    if is_rounded(&account) {
        let message =
            "a spreadsheet has rounded this number and lost digits: export the column as text";
        return Err(fault("account", Code::Rounded, message));
    }
    Ok(Zeroizing::new(account.into_owned()))
}

/// Returns whether the text is a long number that a spreadsheet has rounded, such as `4.58305E+17`.
pub(super) fn is_rounded(account: &str) -> bool {
    let Some((number, power)) = account.split_once(['E', 'e']) else {
        return false;
    };
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    if !power.strip_prefix('+').is_some_and(is_digits) {
        return false;
    }
    let whole = number.replacen([',', '.'], "", 1);
    whole.len() < number.len() && is_digits(&whole)
}
