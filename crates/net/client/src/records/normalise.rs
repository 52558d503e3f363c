//! Validates a backend's records, and converts their phone numbers (to E.164), IP addresses,
//! timestamps and ids to canonical form. It also chooses the jurisdiction that keeps each record.
//!
//! The functions are pure: the clock and the random generator are arguments. They do not seal
//! records, and they do not ask the directory which jurisdictions are served ([`Rules::served`] is
//! the caller's copy). Errors never repeat a value, because a refused value may be a user's phone
//! number.
//!
//! Imported files and HTTP calls take the same path: a [`RecordRow`] or JSON is read into a
//! `RecordInput`, which [`normalise`](normalise()) then checks.

mod account;
mod address;
mod custody;
mod deletion;
mod ending;
mod fields;
mod instant;
mod json;
mod numbering;
mod phone;
mod record_key;
// This is public only for `bailiwick-edge`.
#[doc(hidden)]
pub mod record_text;
mod row;
#[cfg(test)]
mod tests;
// This is public only for `bailiwick-casework`.
#[doc(hidden)]
pub mod target;
// This is public only for `bailiwick-import`.
#[doc(hidden)]
pub mod written_time;
#[doc(hidden)]
pub mod written_value;

pub use address::{Endpoint, RangePolicy, parse_address, parse_endpoint};
pub use bailiwick_api::edge::CustodyBasis;
pub use custody::{Rules, Unplanned, Unserved};
pub use deletion::{NormalisedDeletion, parse_deletion};
pub use ending::{NormalisedEnding, former_ending, former_ending_anywhere, normalise_ending};
pub use instant::{check_not_future, parse_instant};
pub use json::{
    RECORD_BYTES, parse_batch, parse_ending, parse_endings, parse_numbers, parse_record,
};
pub use numbering::numbering_plans;
pub use phone::{E164, may_be_phone, parse_phone};
pub use record_key::RecordKey;
pub use row::RecordRow;

use bailiwick_api::edge::{FieldError, FieldErrorCode as Code, IpInput, PhoneInput, RecordInput};
use bailiwick_envelope::record::{IpRecord, PhoneRecord, Plaintext};
use bailiwick_threshold::{PseudonymKey, RecordToSeal, pseudonym};
use bailiwick_types::account::plain;
use bailiwick_types::{Jurisdiction, RecordId, Timestamp};
use rand_core::CryptoRng;
use zeroize::Zeroizing;

use custody::{Custody, Origin};
use record_text::{IpText, PhoneText, RecordText};

/// A validated record in canonical form. Its `Debug` output hides the account, phone number and
/// address.
pub struct NormalisedRecord {
    /// The record's id, which was given by the caller or generated.
    pub id: RecordId,
    /// The account id, zeroed on drop. It leaves the edge only sealed in a searchable record.
    pub account: Zeroizing<String>,
    /// The jurisdiction that has custody.
    pub custody: Jurisdiction,
    /// The basis on which the custody jurisdiction was chosen.
    pub basis: CustodyBasis,
    /// The territory that the residence or phone number points to, if another state keeps that
    /// territory's records.
    pub territory: Option<Jurisdiction>,
    /// Whether the record is a phone number that is in no known numbering plan.
    pub is_unplanned: bool,
    /// The content to encrypt.
    pub plaintext: Plaintext,
}

bailiwick_types::debug_as!(NormalisedRecord as record: "NormalisedRecord({:?}, {}, redacted)", record.id, record.custody);

impl NormalisedRecord {
    /// Converts the record back to input form, with every value canonical. Normalising the result
    /// gives the same record.
    pub fn to_input(&self) -> RecordInput {
        let (phone, ip) = match &self.plaintext {
            Plaintext::Phone(phone) => {
                let number = format!("+{}", phone.digits);
                let confirmed_at = phone.confirmed_at.to_string();
                (
                    Some(PhoneInput {
                        number,
                        confirmed_at,
                    }),
                    None,
                )
            }
            Plaintext::Ip(ip) => (
                None,
                Some(IpInput {
                    address: ip.address.to_string(),
                    port: ip.port.map(u32::from),
                    transport: ip.transport,
                    event: ip.event,
                    seen_at: ip.seen_at.to_string(),
                    accuracy_ms: ip.accuracy_ms,
                }),
            ),
        };

        RecordInput {
            id: Some(format_record_id(&self.id)),
            account: self.account.to_string(),
            residence: (self.basis == CustodyBasis::Residence)
                .then(|| self.territory.unwrap_or(self.custody).to_string()),
            phone,
            ip,
        }
    }

    /// Replaces the account id with the subject's pseudonym, which makes the record ready for
    /// sealing.
    ///
    /// # Security
    /// `key` must be the pseudonym key of [`NormalisedRecord::custody`].
    pub fn pseudonymised(self, key: &PseudonymKey) -> RecordToSeal {
        let subject = pseudonym(key, &self.account);
        RecordToSeal {
            record: self.id,
            subject,
            plaintext: self.plaintext,
        }
    }
}

/// Normalises one record. If the caller gave no id, the record gets a random one.
///
/// # Errors
/// Returns a [`FieldError`] if the input is invalid. It names the first invalid field, and its
/// message lists the others.
pub fn normalise(
    input: RecordInput,
    rules: &Rules,
    now: Timestamp,
    rng: &mut impl CryptoRng,
) -> Result<NormalisedRecord, FieldError> {
    let (id, mut record) = validate(&input.into(), rules, now)?;
    match id {
        Some(id) => record.id = id,
        None => rng.fill_bytes(&mut record.id.0),
    }
    Ok(record)
}

/// Validates the input. Returns the caller's id, if any, and the record with an all-zero
/// placeholder id.
fn validate(
    input: &RecordText<'_>,
    rules: &Rules,
    now: Timestamp,
) -> Result<(Option<RecordId>, NormalisedRecord), FieldError> {
    let RecordText {
        id,
        account,
        residence,
        phone,
        ip,
        former_custody: _,
    } = input;
    let account = account::parse_account(account);

    let id = id
        .as_deref()
        .filter(|id| is_given(id, false))
        .map(given_id)
        .transpose();

    let content = match (phone, ip) {
        (Some(phone), None) => {
            phone_plaintext(phone, now).map(|(plaintext, number)| (plaintext, Some(number)))
        }
        (None, Some(ip)) => ip_plaintext(ip, rules.ranges, now).map(|plaintext| (plaintext, None)),
        (Some(_), Some(_)) => Err(fault(
            "record",
            Code::TwoIdentifiers,
            "give either phone or ip, not both",
        )),
        (None, None) => Err(fault(
            "record",
            Code::NoIdentifier,
            "give a phone number or an IP address: the record has neither",
        )),
    };

    let residence = residence
        .as_deref()
        .filter(|residence| is_given(residence, true));
    let content_and_custody = match content {
        // The phone number or address is invalid, so only a residence could decide custody.
        Err(error) if residence.is_none() => Err(error),
        content => {
            let number = content.as_ref().ok().and_then(|(_, number)| *number);
            both(content, rules.custody(residence, number))
        }
    };

    let ((account, id), ((plaintext, number), custody)) =
        both(both(account, id), content_and_custody)?;
    let Custody {
        jurisdiction: custody,
        basis,
        territory,
        ..
    } = custody;
    let record = NormalisedRecord {
        id: RecordId([0; 16]),
        account,
        custody,
        basis,
        territory,
        is_unplanned: number.is_some_and(|number| !number.is_planned),
        plaintext,
    };
    Ok((id, record))
}

/// Returns whether an optional value is neither empty nor a placeholder.
fn is_given(text: &str, is_country: bool) -> bool {
    !plain(text).is_empty() && !written_value::is_placeholder(text, is_country)
}

/// Parses the id that a caller gave a record. SQL Server writes UUIDs in capitals.
fn given_id(text: &str) -> Result<RecordId, FieldError> {
    let text = plain(text);
    if text.bytes().any(|byte| byte.is_ascii_uppercase()) {
        parse_record_id(&text.to_ascii_lowercase())
    } else {
        parse_record_id(text)
    }
}

fn fault(field: &str, code: Code, message: &str) -> FieldError {
    FieldError {
        field: field.to_owned(),
        code,
        message: message.to_owned(),
    }
}

/// Combines two results. If both are errors, returns the first, with the second appended to its
/// message.
fn both<A, B>(
    first: Result<A, FieldError>,
    second: Result<B, FieldError>,
) -> Result<(A, B), FieldError> {
    match (first, second) {
        (Ok(first), Ok(second)) => Ok((first, second)),
        (Err(first), Err(second)) => Err(FieldError {
            message: format!("{}; {second}", first.message),
            ..first
        }),
        (Err(error), Ok(_)) | (Ok(_), Err(error)) => Err(error),
    }
}

fn phone_plaintext(
    input: &PhoneText<'_>,
    now: Timestamp,
) -> Result<(Plaintext, Origin), FieldError> {
    let (number, confirmed_at) = both(
        parse_phone("phone.number", written_value::bare_number(&input.number)),
        instant::parse_past("phone.confirmed_at", &input.confirmed_at, now),
    )?;
    let origin = Origin::from_number(&number);
    Ok((
        Plaintext::Phone(PhoneRecord {
            digits: number.digits,
            confirmed_at,
        }),
        origin,
    ))
}

fn ip_plaintext(
    input: &IpText<'_>,
    ranges: RangePolicy,
    now: Timestamp,
) -> Result<Plaintext, FieldError> {
    let (Endpoint { address, port }, seen_at) = both(
        address::parse_record_endpoint(&input.address, input.port.map(|port| port.0), ranges),
        instant::parse_past("ip.seen_at", &input.seen_at, now),
    )?;
    Ok(Plaintext::Ip(IpRecord {
        address,
        port,
        transport: input.transport,
        event: input.event,
        seen_at,
        accuracy_ms: input.accuracy_ms.map_or(0, |accuracy| accuracy.0),
    }))
}

/// Parses a record id: a UUID of 32 lower-case hex digits and 4 hyphens, not nil.
///
/// # Errors
/// [`FieldError`] of field `id`.
pub fn parse_record_id(text: &str) -> Result<RecordId, FieldError> {
    let form = || {
        fault(
            "id",
            Code::Form,
            "expected a UUID such as 0e3f5a1c-9d2b-4c6e-8f70-123456789abc",
        )
    };

    let bytes = text.as_bytes();
    if bytes.len() != 36 {
        return Err(form());
    }

    let mut id = [0; 16];
    let mut digits = 0;
    for (at, byte) in bytes.iter().enumerate() {
        let value = match (byte, matches!(at, 8 | 13 | 18 | 23)) {
            (b'-', true) => continue,
            (b'0'..=b'9', false) => byte - b'0',
            (b'a'..=b'f', false) => byte - b'a' + 10,
            (b'A'..=b'F', false) => {
                return Err(fault("id", Code::UpperCase, "write the UUID in lower case"));
            }
            _ => return Err(form()),
        };
        id[digits / 2] = id[digits / 2] << 4 | value;
        digits += 1;
    }

    if id == [0; 16] {
        return Err(fault("id", Code::Nil, "the nil UUID is not a record's id"));
    }

    Ok(RecordId(id))
}

/// Formats a record id as the UUID text that [`parse_record_id`] accepts.
pub fn format_record_id(id: &RecordId) -> String {
    const DIGITS: &[u8; 16] = b"0123456789abcdef";
    const PLACES: [usize; 16] = [0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34];
    let mut text = vec![b'-'; 36];
    for (at, byte) in PLACES.into_iter().zip(id.0) {
        text[at] = DIGITS[usize::from(byte >> 4)];
        text[at + 1] = DIGITS[usize::from(byte & 0xf)];
    }
    String::from_utf8(text).expect("digits and hyphens are ASCII")
}
