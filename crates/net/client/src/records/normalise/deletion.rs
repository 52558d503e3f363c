//! Parses and validates a backend's statement that a user has deleted their account.

use std::fmt;

use bailiwick_api::edge::FieldError;
use bailiwick_envelope::letter_case::all_spellings;
use bailiwick_types::{Minute, Timestamp};
use serde::de::{Deserializer, Error, MapAccess, Visitor};
use serde_json::value::RawValue;
use zeroize::Zeroizing;

use super::fields::{string_or_number, strip_type_wrappers};
use super::{Code, account, both, fault, instant};

/// A validated statement that an account was deleted. `Debug` hides the account.
#[non_exhaustive]
pub struct NormalisedDeletion {
    /// Every spelling under which the account may have records, zeroed on drop. Stored records may
    /// have an id that was not normalised.
    pub spellings: Zeroizing<Vec<String>>,
    /// The minute in which the account was deleted.
    pub minute: Minute,
    /// The time at which the account was deleted.
    pub at: Timestamp,
    /// Whether the backend has stated that time. Otherwise it is the time of the call.
    pub is_stated: bool,
}

bailiwick_types::debug_as!(NormalisedDeletion: "NormalisedDeletion(redacted)");

struct Body<'a> {
    account: &'a RawValue,
    deleted_at: Option<&'a RawValue>,
}

impl<'a> Body<'a> {
    /// Reports the first fault in the text, even if the JSON behind it is invalid.
    fn parse(json: &'a [u8]) -> Result<Self, FieldError> {
        let mut field_fault = None;
        let mut reader = serde_json::Deserializer::from_slice(json);
        let body = reader.deserialize_map(BodyVisitor(&mut field_fault));
        body.and_then(|body| reader.end().map(|()| body))
            .map_err(|error| match field_fault {
                Some(known) => known,
                None if error.is_data() => fault("body", Code::Form, FORM),
                None => fault("body", Code::Syntax, FORM),
            })
    }
}

/// Reads a body, and keeps the fault of the field at which it stops.
struct BodyVisitor<'a>(&'a mut Option<FieldError>);

impl<'de> Visitor<'de> for BodyVisitor<'_> {
    type Value = Body<'de>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Body<'de>, A::Error> {
        let mut refuse = |name: &str, code, cause: &str| {
            *self.0 = Some(field_error(name, code, cause));
            A::Error::custom(cause)
        };
        let mut account = None;

        let mut deleted_at = None;
        while let Some(name) = map.next_key::<String>()? {
            match name.as_str() {
                "account" if account.is_none() => account = Some(map.next_value()?),
                "deleted_at" if deleted_at.is_none() => deleted_at = Some(map.next_value()?),
                "account" | "deleted_at" => {
                    return Err(refuse(&name, Code::DuplicateField, "duplicate field"));
                }
                _ => return Err(refuse(&name, Code::UnknownField, "unknown field")),
            }
        }

        Ok(Body {
            account: account.ok_or_else(|| refuse("account", Code::Missing, "missing field"))?,
            deleted_at: deleted_at.flatten(),
        })
    }
}

/// Parses the body of `POST /v1/deletions`. A missing `deleted_at` stands for `now`.
///
/// # Errors
/// Returns a [`FieldError`] that names the first invalid field. Its message lists the others.
pub fn parse_deletion(body: &[u8], now: Timestamp) -> Result<NormalisedDeletion, FieldError> {
    let body = Body::parse(body)?;
    let written = text("account", body.account)?;
    let deleted_at = body.deleted_at.map_or(Ok(now), |raw| {
        let time = string_or_number(strip_type_wrappers(raw)).ok_or_else(|| {
            fault(
                "deleted_at",
                Code::WrongType,
                "expected a string or a number",
            )
        })?;
        instant::parse_past("deleted_at", &time, now)
    });

    let (_, deleted_at) = both(account::parse_account(&written), deleted_at)?;
    Ok(NormalisedDeletion {
        spellings: Zeroizing::new(all_spellings(&written)),
        minute: deleted_at.minute(),
        at: deleted_at,
        is_stated: body.deleted_at.is_some(),
    })
}

const FORM: &str = "expected one JSON object with the field account, and optionally deleted_at";

/// Reads a string, or a whole number exactly as it is written.
fn text(field: &str, raw: &RawValue) -> Result<Zeroizing<String>, FieldError> {
    let json = raw.get();
    if json
        .trim_start_matches('-')
        .bytes()
        .all(|byte| byte.is_ascii_digit())
    {
        return Ok(Zeroizing::new(json.to_owned()));
    }
    serde_json::from_str(json).map(Zeroizing::new).map_err(|_| {
        fault(
            field,
            Code::WrongType,
            "expected a string or a whole number",
        )
    })
}

/// Builds the error for a field. It repeats the field's name only if that cannot be a user's
/// identifier.
fn field_error(name: &str, code: Code, cause: &str) -> FieldError {
    let is_name = (1..=32).contains(&name.len())
        && name
            .bytes()
            .all(|byte| byte.is_ascii_alphabetic() || byte == b'_');
    let field = if is_name { name } else { "body" };
    fault(field, code, &format!("{cause}: {FORM}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Timestamp = Timestamp(1_800_000_000_000_000);

    #[test]
    fn a_deletion_covers_every_spelling_of_its_account() {
        let read = |body: &str| parse_deletion(body.as_bytes(), NOW).expect(body);
        let deletion = read(r#"{"account": "Zoe\u0308"}"#);
        assert_eq!(*deletion.spellings, ["Zo\u{eb}", "Zoe\u{308}"]);
        assert_eq!(deletion.minute, NOW.minute());
        assert!(!read(r#"{"account": "a", "deleted_at": null}"#).is_stated);
        let deletion =
            read(r#"{"account": 98765432109876543210, "deleted_at": "2027-01-15T08:00:59+01:00"}"#);
        assert_eq!(*deletion.spellings, ["98765432109876543210"]);
        assert_eq!(deletion.minute.0 + 60, NOW.minute().0);
    }

    #[test]
    fn the_time_of_a_deletion_can_have_any_form_that_a_records_time_can() {
        for time in [
            "1799999880.25",
            "1.79999988E9",
            r#"{"$date": 1799999880250}"#,
        ] {
            let body = format!(r#"{{"account": "a", "deleted_at": {time}}}"#);
            let deletion = parse_deletion(body.as_bytes(), NOW).expect(time);
            assert_eq!(deletion.minute.0 + 2, NOW.minute().0, "{time}");
        }
    }

    /// A deletion cannot be undone, so the edge does not guess which account is meant.
    #[test]
    fn an_unclear_deletion_is_refused() {
        for (body, field, code) in [
            (
                r#"{"account": "a", "account": "b"}"#,
                "account",
                Code::DuplicateField,
            ),
            (
                r#"{"account": "a", "residence": "DE"}"#,
                "residence",
                Code::UnknownField,
            ),
            (r#"{"zoe`s": 1}"#, "body", Code::UnknownField),
            (r#"{"+4915112345678": 1}"#, "body", Code::UnknownField),
            (r#"{"account": 4.58305e17}"#, "account", Code::WrongType),
            (r#"{"account": "NULL"}"#, "account", Code::MissingValue),
            (
                r#"{"account": "a", "deleted_at": "2030-01-01T00:00:00Z"}"#,
                "deleted_at",
                Code::Future,
            ),
            (r#"["a", "1800000000"]"#, "body", Code::Form),
            ("{}", "account", Code::Missing),
            ("{} x", "account", Code::Missing),
            (
                r#"{"account": "a", "extra": 1,}"#,
                "extra",
                Code::UnknownField,
            ),
            (
                r#"{"account": "a", "account":"#,
                "account",
                Code::DuplicateField,
            ),
            (r#"{"account": "a"} x"#, "body", Code::Syntax),
            ("", "body", Code::Syntax),
        ] {
            let error = parse_deletion(body.as_bytes(), NOW).expect_err(body);
            assert_eq!((error.field.as_str(), error.code), (field, code), "{body}");
        }
    }
}
