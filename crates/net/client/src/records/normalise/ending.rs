//! Validates an ending, which is a backend's statement that an account no longer has its phone
//! number.

use bailiwick_api::edge::{CustodyBasis, EndingInput, FieldError};
use bailiwick_envelope::record::Plaintext;
use bailiwick_types::account::plain;
use bailiwick_types::{Jurisdiction, Minute, RecordId, Timestamp};
use zeroize::Zeroizing;

use super::custody::Origin;
use super::written_value::bare_number;
use super::{
    Code, NormalisedRecord, Rules, account, both, fault, given_id, instant, is_given, parse_phone,
};

/// A validated statement that an account no longer has its phone number. `Debug` hides the account.
#[derive(Clone)]
#[non_exhaustive]
pub struct NormalisedEnding {
    /// The account id, zeroed on drop; it never leaves the edge.
    pub account: Zeroizing<String>,
    /// The jurisdiction that keeps the number's records.
    pub custody: Jurisdiction,
    /// The basis on which the custody jurisdiction was chosen.
    pub basis: CustodyBasis,
    /// The country for which it was chosen, if one is known.
    pub country: Option<Jurisdiction>,
    /// The minute in which the number ended.
    pub minute: Minute,
    /// The first instant at which the account no longer had the number.
    pub at: Timestamp,
    /// The digits of the number that has ended, if the backend has named it. They are zeroed on
    /// drop.
    pub digits: Option<Zeroizing<String>>,
    /// The id of a record of the number that has ended, if the backend has named one.
    pub record: Option<RecordId>,
    /// The minute from which `custody` no longer got the country's records, if it was an earlier
    /// custody.
    pub kept_until: Option<Minute>,
}

bailiwick_types::debug_as!(NormalisedEnding as ending: "NormalisedEnding({}, redacted)", ending.custody);

/// Validates a backend's report that an account no longer has its phone number, and chooses the
/// jurisdiction that the report belongs to.
///
/// # Errors
/// Returns a [`FieldError`] that names the first invalid field. Its message lists the others.
/// An empty `number` or `id` is an error, because the ending would otherwise end whichever number
/// the account has.
pub fn normalise_ending(
    input: EndingInput,
    rules: &Rules,
    now: Timestamp,
) -> Result<NormalisedEnding, FieldError> {
    let number = input
        .number
        .map(|number| parse_phone("number", bare_number(&Zeroizing::new(number))));
    let residence = input
        .residence
        .as_deref()
        .filter(|text| !plain(text).is_empty());

    let custody = match (residence, &number) {
        (Some(_), _) => rules.custody(residence, None),
        (None, Some(Ok(number))) => rules.custody(None, Some(Origin::from_number(number))),
        (None, _) => {
            let message = "missing value: give the country under which the number was stored";
            Err(fault("residence", Code::Missing, message))
        }
    };

    let account = account::parse_account(&Zeroizing::new(input.account));
    let names = both(
        number.transpose(),
        input.id.as_deref().map(given_id).transpose(),
    );

    let ended_at = instant::parse_past("ended_at", &input.ended_at, now);
    let ((account, (number, record)), (custody, ended_at)) =
        both(both(account, names), both(custody, ended_at))?;
    Ok(NormalisedEnding {
        account,
        custody: custody.jurisdiction,
        basis: custody.basis,
        country: custody.country,
        minute: ended_at.minute(),
        at: ended_at,
        digits: number.map(|number| Zeroizing::new(number.digits)),
        record,
        kept_until: None,
    })
}

/// Returns the ending that a new number implies in the account's `former_custody`, or `None` if
/// that is empty or is the number's own custody. The ending says nothing about the new number.
///
/// # Errors
/// [`FieldError`] of the field `former_custody` if the record is no phone number, or if the country
/// is invalid or is not served.
pub fn former_ending(
    record: &NormalisedRecord,
    former_custody: &str,
    rules: &Rules,
) -> Result<Option<NormalisedEnding>, FieldError> {
    let ending = former_ending_anywhere(record, former_custody, rules)?;
    Ok(ending.filter(|ending| ending.custody != record.custody))
}

/// Works like [`former_ending`], but also returns an ending for the number's own custody.
///
/// # Errors
/// Those of [`former_ending`].
pub fn former_ending_anywhere(
    record: &NormalisedRecord,
    former_custody: &str,
    rules: &Rules,
) -> Result<Option<NormalisedEnding>, FieldError> {
    const FIELD: &str = "former_custody";
    if !is_given(former_custody, true) {
        return Ok(None);
    }
    let Plaintext::Phone(phone) = &record.plaintext else {
        let message = "only a phone number can name a former custody";
        return Err(fault(FIELD, Code::Form, message));
    };

    let former = rules
        .custody(Some(former_custody), None)
        .map_err(|error| fault(FIELD, error.code, &error.message))?;
    Ok(Some(NormalisedEnding {
        account: record.account.clone(),
        custody: former.jurisdiction,
        basis: former.basis,
        country: former.country,
        minute: phone.confirmed_at.minute(),
        at: phone.confirmed_at,
        digits: None,
        record: None,
        kept_until: None,
    }))
}
