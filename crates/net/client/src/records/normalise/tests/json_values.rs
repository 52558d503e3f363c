//! Tests that the edge reads JSON values in every unambiguous form, and reports all faults at once.

use bailiwick_api::edge::FieldError;

use super::super::{parse_record, validate};
use super::{now, rules};

const RECORD: &str = r#"{"account":"4711","residence":"DE","ip":{"address":"2600::1:2345","port":51234,"transport":"tcp","event":"login","seen_at":"2026-11-24T07:00:00Z"}}"#;

/// Returns the record in canonical form, with zeros for a missing id.
fn read(json: &str) -> Result<String, FieldError> {
    let (input, _) = parse_record(json.as_bytes())?.split();
    let (id, mut record) = validate(&input.into(), &rules(), now())?;
    record.id = id.unwrap_or(record.id);
    Ok(serde_json::to_string(&record.to_input()).expect("texts are JSON"))
}

#[test]
fn every_unambiguous_form_of_a_value_gives_the_same_record() {
    let expected = read(RECORD).expect("a record");
    let time = r#""2026-11-24T07:00:00Z""#;
    for (usual, other) in [
        (r#""4711""#, "4711"),
        (r#""4711""#, r#"{"$numberLong":"4711"}"#),
        (r#"{"account""#, r#"{"id":"NULL","account""#),
        ("51234", r#""51234""#),
        ("51234", r#"" 51234.0""#),
        ("2345", "2345/128"),
        ("2600::1:2345", "/[2600::1:2345]:51234"),
        ("tcp", "TCP"),
        (time, "1795503600"),
        (time, "1.7955036E9"),
        (time, "1795503600000"),
        (time, "1795503600000000"),
        (time, "1795503600000000000"),
        (time, r#"{"$date":{"$numberLong":"1795503600000"}}"#),
        (time, r#""24/Nov/2026:08:00:00 +0100""#),
        (time, r#""Tue, 24 Nov 2026 07:00:00 GMT""#),
        (time, r#""24.11.2026 08:00 +01:00""#),
    ] {
        assert!(RECORD.contains(usual), "{usual}");
        assert_eq!(
            read(&RECORD.replacen(usual, other, 1)).as_ref(),
            Ok(&expected),
            "{other}"
        );
    }

    for (usual, other, kept) in [
        (
            r#""4711""#,
            "123456789012345678901234",
            r#""123456789012345678901234""#,
        ),
        (
            r#"2600::1:2345","port":51234"#,
            r#"2600::1:2345/128","port":"-""#,
            r#""2600::1:2345","transport""#,
        ),
        ("2600::1:2345", "8.8.8.8/32", r#""8.8.8.8""#),
        (
            r#"{"account""#,
            r#"{"id":"0E3F5A1C-9D2B-4C6E-8F70-123456789ABC","account""#,
            "0e3f5a1c-9d2b",
        ),
    ] {
        let record = read(&RECORD.replacen(usual, other, 1)).expect(other);
        assert!(record.contains(kept), "{record}");
    }
}

#[test]
fn a_value_with_two_meanings_is_refused() {
    for (usual, other, expected) in [
        (r#""4711""#, "4711.0", "account rounded"),
        (r#""4711""#, "4.5e17", "account rounded"),
        ("51234", r#""51.000""#, "ip.port ambiguous"),
        ("51234", "-1", "ip.port out_of_range"),
        ("2345", "2345/64", "ip.address range"),
        (
            "2026-11-24T07:00:00Z",
            "03/04/2026 07:00 +01:00",
            "ip.seen_at ambiguous_date",
        ),
    ] {
        let error = read(&RECORD.replacen(usual, other, 1)).expect_err(other);
        assert_eq!(format!("{} {}", error.field, error.code), expected);
    }
}

#[test]
fn one_error_lists_every_fault_and_names_unknown_fields() {
    let json = r#"{"host":"web-1","+4915112345678":1,"residence":"EU","ip":{"address":"10.0.0.1","port":"x","remarks":1,"seen_at":"soon"}}"#;
    let error = read(json).expect_err("little is right").to_string();
    for fault in [
        "record: unknown field host; record: unknown field;",
        "account: missing field",
        "ip: unknown field remarks",
        "ip.port: a port must be 1 to 65535",
        "residence: ",
        "ip.address: a private address",
        "ip.seen_at: ",
    ] {
        assert!(error.contains(fault), "{fault} is not in {error}");
    }
    assert!(!error.contains("4915"), "{error}");
}

#[test]
fn a_missing_transport_or_event_is_unknown() {
    let stated = r#""transport":"tcp","event":"login","#;
    let unknown = RECORD.replace(stated, r#""transport":"unknown","event":"unknown","#);
    let expected = read(&unknown).expect("a record");
    assert_ne!(read(RECORD).as_ref(), Ok(&expected));
    assert_eq!(read(&RECORD.replace(stated, "")), Ok(expected));
}
