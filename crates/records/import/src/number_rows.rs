//! Converts the rows of `record import --numbers`, each of which states an account's number.
//!
//! Between the file and the edge, such a row has the form of a phone record. The record's time is
//! `since`, its number is empty if the account has none, and its `id` holds the former custody.

use bailiwick_api::edge::{
    FieldError, FieldErrorCode, PhoneInput, RecordInput, RecordResult, RecordStatus,
};
use bailiwick_api::number_rows::{NumberInput, NumberResult, NumberStatus, PutNumbers};
use bailiwick_client::normalise::RecordRow;
use bailiwick_client::normalise::written_value::is_placeholder;

/// Parses a row's values. A row without the field `number` is refused, because an empty one ends a
/// number.
pub(crate) fn read(mut row: RecordRow) -> Result<RecordInput, FieldError> {
    let missing =
        |field: &str, message: &str| FieldError::new(field, FieldErrorCode::Missing, message);
    let Some(mut number) = row.phone.take() else {
        let message = "missing value: give the number, or an empty value if the account has none";
        return Err(missing("number", message));
    };

    let Some(since) = row
        .confirmed_at
        .take()
        .filter(|cell| !cell.trim().is_empty())
    else {
        let message = "missing value: give the time at which the number last changed";
        return Err(missing("since", message));
    };

    // `#N/A` is a spreadsheet's failed look-up, which must not end a number.
    if number.trim().is_empty() || (is_placeholder(&number, false) && !number.contains('#')) {
        number.clear();
    }

    let phone = PhoneInput {
        number,
        confirmed_at: since,
    };

    Ok(RecordInput {
        phone: Some(phone),
        ..row.read()?
    })
}

/// Converts rows to the body of a call. The edge refuses a row if a value is missing.
pub(crate) fn call(rows: Vec<RecordInput>) -> PutNumbers {
    let convert = |row: RecordInput| {
        let (number, since) = row
            .phone
            .map(|phone| (phone.number, phone.confirmed_at))
            .unzip();
        let mut input = NumberInput::new(
            row.account,
            row.residence.unwrap_or_default(),
            number.filter(|number| !number.is_empty()),
            since.unwrap_or_default(),
        );
        input.former_custody = row.id;
        input
    };
    PutNumbers::new(rows.into_iter().map(convert).collect())
}

/// Converts the edge's result to that of a record. An accepted row counts as stored.
pub(crate) fn result(row: NumberResult) -> RecordResult {
    RecordResult {
        id: None,
        status: match row.status {
            NumberStatus::Accepted => RecordStatus::Stored,
            NumberStatus::Refused => RecordStatus::Refused,
            _ => RecordStatus::Unknown,
        },
        custody: row.custody,
        basis: row.basis,
        territory: None,
        error: row.error,
    }
}
