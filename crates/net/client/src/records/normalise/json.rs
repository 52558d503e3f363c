//! Parses the JSON bodies of the edge's API. A whole call is refused only if the body itself is
//! malformed. An invalid record fails on its own.
//!
//! The error messages of `serde_json` may quote the input, so they are never passed on. A record
//! that does not have exactly the API's types is read a second time, [field by
//! field](super::fields).

use std::fmt;

use bailiwick_api::edge::{BATCH_RECORDS, BODY_BYTES, BackendRecord, EndingInput, FieldError};
use bailiwick_api::number_rows::NumberInput;
use serde::Deserialize;
use serde::de::{Deserializer, SeqAccess, Visitor};
use serde_json::value::RawValue;

use super::fields::{self, Pairs};
use super::{Code, fault};

/// The maximum size of one record's JSON in bytes. It allows for a 128-byte account id with every
/// byte escaped as six characters, and for the other fields.
pub const RECORD_BYTES: usize = 1024;

type ParsedRecord = Result<BackendRecord, FieldError>;

/// Parses the body of `POST /v1/records`.
///
/// # Errors
/// [`FieldError`] of field `body` or `records` when it is not JSON of the call's form, or has no or
/// too many records.
pub fn parse_batch(body: &[u8]) -> Result<Vec<ParsedRecord>, FieldError> {
    Ok(batch(body)?.into_iter().map(record).collect())
}

/// Parses the body of `POST /v1/endings`.
///
/// # Errors
/// As [`parse_batch`].
pub fn parse_endings(body: &[u8]) -> Result<Vec<Result<EndingInput, FieldError>>, FieldError> {
    Ok(batch(body)?.into_iter().map(fields::ending).collect())
}

/// Parses a single ending, as it stands in the body of `POST /v1/endings` or `POST /v1/ingest`.
///
/// # Errors
/// [`FieldError`] names the field at fault.
pub fn parse_ending(text: &[u8]) -> Result<EndingInput, FieldError> {
    fields::ending(envelope(text)?)
}

/// Parses the body of `POST /v1/numbers`.
///
/// # Errors
/// As [`parse_batch`], with the field `numbers`.
pub fn parse_numbers(body: &[u8]) -> Result<Vec<Result<NumberInput, FieldError>>, FieldError> {
    let rows = list(body, "numbers", NUMBERS_FORM)?;
    Ok(rows.into_iter().map(fields::number_row).collect())
}

/// Splits a call's body into its unparsed records, and checks their number.
fn batch(body: &[u8]) -> Result<Vec<&RawValue>, FieldError> {
    list(body, "records", FORM)
}

/// Works like [`batch`] for a body whose only field is `key`, and which `form` describes.
fn list<'a>(body: &'a [u8], key: &str, form: &str) -> Result<Vec<&'a RawValue>, FieldError> {
    let wrong = |field, code| fault(field, code, form);
    let Pairs(pairs) = envelope(body).map_err(|error| match error.code {
        Code::Form => wrong("body", Code::Form),
        _ => error,
    })?;
    if pairs.iter().any(|(name, _)| name != key) {
        return Err(wrong("body", Code::UnknownField));
    }

    let records: Records<'_> = match pairs[..] {
        [] => return Err(wrong(key, Code::Missing)),
        [(_, list)] => serde_json::from_str(list.get()).map_err(|_| wrong("body", Code::Form))?,
        _ => return Err(wrong(key, Code::DuplicateField)),
    };

    let wrong_count = |code| fault(key, code, &format!("a call must have 1 to 1000 {key}"));
    if records.has_too_many {
        return Err(wrong_count(Code::TooMany));
    }
    if records.texts.is_empty() {
        return Err(wrong_count(Code::Empty));
    }

    Ok(records.texts)
}

/// Parses the body of `POST /v1/record`.
///
/// # Errors
/// [`FieldError`] names the field at fault.
pub fn parse_record(body: &[u8]) -> ParsedRecord {
    record(envelope(body)?)
}

fn envelope<'a, T: Deserialize<'a>>(body: &'a [u8]) -> Result<T, FieldError> {
    if body.len() > BODY_BYTES {
        return Err(fault(
            "body",
            Code::TooLong,
            "a body can have at most 2 MiB",
        ));
    }

    if body.starts_with(b"\xef\xbb\xbf") {
        return Err(fault(
            "body",
            Code::ByteOrderMark,
            "JSON must not begin with a byte order mark",
        ));
    }

    let Ok(text) = std::str::from_utf8(body) else {
        return Err(fault("body", Code::Encoding, "JSON must be UTF-8"));
    };

    serde_json::from_str(text).map_err(|error| {
        if error.is_data() {
            fault("body", Code::Form, FORM)
        } else {
            fault("body", Code::Syntax, "the body is not valid JSON")
        }
    })
}

const FORM: &str = "expected an object with one field, `records`, which is a list of objects; POST /v1/ingest also takes a bare list or JSON Lines";
const NUMBERS_FORM: &str =
    "expected an object with one field, `numbers`, which is a list of objects";

fn record(raw: &RawValue) -> ParsedRecord {
    if raw.get().len() > RECORD_BYTES {
        return Err(fault(
            "record",
            Code::TooLong,
            "a record can have at most 1024 bytes of JSON",
        ));
    }
    serde_json::from_str(raw.get()).or_else(|_| fields::record(raw))
}

/// The unparsed records of a call. Records beyond the limit for one call are not kept, and set
/// `over`.
struct Records<'a> {
    texts: Vec<&'a RawValue>,
    has_too_many: bool,
}

impl<'de: 'a, 'a> Deserialize<'de> for Records<'a> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct RecordsVisitor;
        impl<'de> Visitor<'de> for RecordsVisitor {
            type Value = Records<'de>;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str("a list of records")
            }

            fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Records<'de>, A::Error> {
                let mut records = Records {
                    texts: Vec::new(),
                    has_too_many: false,
                };
                while let Some(raw) = list.next_element::<&RawValue>()? {
                    records.has_too_many |= records.texts.len() >= BATCH_RECORDS;
                    if !records.has_too_many {
                        records.texts.push(raw);
                    }
                }

                Ok(records)
            }
        }

        deserializer.deserialize_seq(RecordsVisitor)
    }
}
