//! What a backend service hands in, as one value per meaning: phone numbers in E.164, addresses in
//! their one form, instants, ids, and the jurisdiction that has custody.
//!
//! Pure: the clock and the randomness are arguments. Not here: pseudonyms and sealing, and the
//! directory's word on which jurisdictions are served ([`Rules::served`] is the caller's copy).
//! No error ever repeats a value: what is refused may be somebody's number.
//!
//! Files and calls come in by one way: a [`RecordRow`] or JSON is read into a `RecordInput`, and [`identify`] checks it.

mod account;
mod address;
mod content;
mod custody;
mod ending;
mod instant;
mod json;
mod numbering;
mod phone;
mod row;
#[cfg(test)]
mod tests;

pub use address::{Endpoint, RangePolicy, parse_address, parse_endpoint};
pub use bailiwick_api::edge::CustodyBasis;
pub use content::{ContentTag, RecordKey};
pub use custody::{Rules, Unplanned, Unserved};
pub use ending::{NormalisedEnding, normalise_ending};
pub use instant::parse_instant;
pub use json::{RECORD_BYTES, parse_batch, parse_endings, parse_record};
pub use phone::{E164, may_be_phone, parse_phone};
pub use row::RecordRow;

use bailiwick_api::edge::{FieldError, FieldErrorCode as Code, IpInput, PhoneInput, RecordInput};
use bailiwick_envelope::record::{IpRecord, PhoneRecord, Plaintext};
use bailiwick_threshold::{PseudonymKey, RecordToSeal, pseudonym};
use bailiwick_types::account::plain;
use bailiwick_types::{Jurisdiction, RecordId, Timestamp};
use rand_core::CryptoRng;
use zeroize::Zeroizing;

use custody::{Custody, Origin};

/// A record in its one form. `Debug` shows neither account nor identifier.
pub struct NormalisedRecord {
    /// The caller's id, or a random one.
    pub id: RecordId,
    /// The account id, zeroed on drop; it never leaves the edge.
    pub account: Zeroizing<String>,
    /// The jurisdiction that has custody.
    pub custody: Jurisdiction,
    /// What custody was chosen by.
    pub basis: CustodyBasis,
    /// The territory that residence or number names, where another state has custody of its records.
    pub territory: Option<Jurisdiction>,
    /// Whether it is a phone number whose range no numbering plan knows.
    pub is_unplanned: bool,
    /// What is sealed.
    pub plaintext: Plaintext,
}

bailiwick_types::debug_as!(NormalisedRecord as one: "NormalisedRecord({:?}, {}, redacted)", one.id, one.custody);

impl NormalisedRecord {
    /// The record as a caller would hand it in, with every value in its one form: read again, it is the same record.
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

    /// The record with its subject's pseudonym instead of the account id.
    ///
    /// # Security
    /// The key must be the one of [`NormalisedRecord::custody`].
    pub fn pseudonymised(self, key: &PseudonymKey) -> RecordToSeal {
        let subject = pseudonym(key, &self.account);
        RecordToSeal {
            record: self.id,
            subject,
            plaintext: self.plaintext,
        }
    }
}

/// Normalises one record. Without an id of the caller's it has a random one.
///
/// # Errors
/// [`FieldError`] names the first field at fault, and its message the others; the caller's fault, and nothing was done.
pub fn normalise(
    input: RecordInput,
    rules: &Rules,
    now: Timestamp,
    rng: &mut impl CryptoRng,
) -> Result<NormalisedRecord, FieldError> {
    let (id, mut record) = read(input, rules, now)?;
    match id {
        Some(id) => record.id = id,
        None => rng.fill_bytes(&mut record.id.0),
    }
    Ok(record)
}

/// Normalises one record for a service whose callers repeat themselves: without an id of the caller's, the record's id
/// follows from its content. The tag is the same for the same content only, whatever the id.
///
/// # Errors
/// As [`normalise`].
pub fn identify(
    input: RecordInput,
    rules: &Rules,
    now: Timestamp,
    key: &RecordKey,
) -> Result<(NormalisedRecord, ContentTag), FieldError> {
    let (id, mut record) = read(input, rules, now)?;
    record.id = id.unwrap_or_else(|| key.id_of(&record));
    let tag = key.tag_of(&record);
    Ok((record, tag))
}

/// The caller's id, and the record, which has none yet.
fn read(
    input: RecordInput,
    rules: &Rules,
    now: Timestamp,
) -> Result<(Option<RecordId>, NormalisedRecord), FieldError> {
    let RecordInput {
        id,
        account,
        residence,
        phone,
        ip,
    } = input;
    let account = account::parse_account(&Zeroizing::new(account));
    let id = id
        .as_deref()
        .map(|id| parse_record_id(plain(id)))
        .transpose();
    let content = match (phone, ip) {
        (Some(phone), None) => {
            of_phone(phone, now).map(|(plaintext, number)| (plaintext, Some(number)))
        }
        (None, Some(ip)) => of_ip(&ip, rules.ranges, now).map(|plaintext| (plaintext, None)),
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
        .filter(|residence| !plain(residence).is_empty());
    let placed = match content {
        // Without its number, only a residence says where a record belongs.
        Err(error) if residence.is_none() => Err(error),
        content => {
            let number = content.as_ref().ok().and_then(|(_, number)| *number);
            both(content, rules.custody(residence, number))
        }
    };
    let ((account, id), ((plaintext, number), custody)) = both(both(account, id), placed)?;
    let Custody {
        jurisdiction: custody,
        basis,
        territory,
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

fn fault(field: &str, code: Code, message: &str) -> FieldError {
    FieldError {
        field: field.to_owned(),
        code,
        message: message.to_owned(),
    }
}

/// Both values, or what is wrong with either: the first fault, whose message also names the second.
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

fn of_phone(input: PhoneInput, now: Timestamp) -> Result<(Plaintext, Origin), FieldError> {
    let number = Zeroizing::new(input.number);
    let (number, confirmed_at) = both(
        parse_phone("phone.number", &number),
        instant::past("phone.confirmed_at", &input.confirmed_at, now),
    )?;
    let origin = Origin::of(&number);
    Ok((
        Plaintext::Phone(PhoneRecord {
            digits: number.digits,
            confirmed_at,
        }),
        origin,
    ))
}

fn of_ip(input: &IpInput, ranges: RangePolicy, now: Timestamp) -> Result<Plaintext, FieldError> {
    let (Endpoint { address, port }, seen_at) = both(
        address::observed(&input.address, input.port, ranges),
        instant::past("ip.seen_at", &input.seen_at, now),
    )?;
    Ok(Plaintext::Ip(IpRecord {
        address,
        port,
        transport: input.transport,
        event: input.event,
        seen_at,
        accuracy_ms: input.accuracy_ms,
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

/// The textual form of a record id, as [`parse_record_id`] takes it.
pub fn format_record_id(id: &RecordId) -> String {
    let hex = hex::encode(id.0);
    let parts = [
        &hex[..8],
        &hex[8..12],
        &hex[12..16],
        &hex[16..20],
        &hex[20..],
    ];
    parts.join("-")
}
