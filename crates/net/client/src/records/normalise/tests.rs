//! Tests each kind of malformed phone number, address, time, id, residence and JSON. Each must be
//! refused with the expected field and code, and no error may repeat the value.

mod as_written;
mod json_values;
mod vectors;

use bailiwick_api::edge::{FieldError, IpInput, PhoneInput, RecordInput};
use bailiwick_envelope::record::{IpEvent, Plaintext, TransportProtocol};
use bailiwick_types::{Jurisdiction, Timestamp};

use super::{
    CustodyBasis, NormalisedRecord, RangePolicy, RecordRow, Rules, Unserved, format_record_id,
    may_be_phone, normalise, parse_address, parse_batch, parse_record, parse_record_id,
};

fn now() -> Timestamp {
    Timestamp::parse_rfc3339("2026-11-24T08:00:00Z").expect("an instant")
}

fn jurisdiction(text: &str) -> Jurisdiction {
    text.parse().expect("a code")
}

fn rules() -> Rules {
    Rules {
        ranges: RangePolicy {
            allow_documentation: false,
        },
        served: [
            jurisdiction("FR"),
            jurisdiction("DE"),
            jurisdiction("US"),
            jurisdiction("IT"),
        ]
        .into(),
        unknown: Some(jurisdiction("US")),
        ..Rules::default()
    }
}

fn phone(number: &str) -> RecordInput {
    RecordInput {
        id: None,
        account: "alice".to_owned(),
        residence: None,
        phone: Some(PhoneInput {
            number: number.to_owned(),
            confirmed_at: "2026-11-24T07:00:00Z".to_owned(),
        }),
        ip: None,
    }
}

fn ip(address: &str, port: Option<u32>) -> RecordInput {
    RecordInput {
        id: None,
        account: "alice".to_owned(),
        residence: Some("FR".to_owned()),
        phone: None,
        ip: Some(IpInput {
            address: address.to_owned(),
            port,
            transport: TransportProtocol::Tcp,
            event: IpEvent::Login,
            seen_at: "2026-11-24T07:00:00Z".to_owned(),
            accuracy_ms: 0,
        }),
    }
}

fn run(input: RecordInput, rules: &Rules) -> Result<NormalisedRecord, FieldError> {
    normalise(input, rules, now(), &mut bailiwick_random::rng())
}

fn refused(input: RecordInput, field: &str, code: &str, value: &str) {
    let error = run(input, &rules()).expect_err(code);
    assert_eq!(
        (error.field.as_str(), error.code.as_str()),
        (field, code),
        "{value:?}: {error}"
    );
    if value.len() > 3 {
        assert!(
            !error.message.contains(value),
            "{code} repeats its value: {error}"
        );
    }
}

#[test]
fn a_refusal_names_a_tunnel_or_the_meaning_of_a_code() {
    for (address, cause) in [
        ("2001:0:4136:e378::1", "Teredo"),
        ("2002:c000:207::1", "6to4"),
        ("2001:2::1", "a reserved address"),
    ] {
        let error = parse_address("ip.address", address, RangePolicy::default()).expect_err(cause);
        assert!(error.message.contains(cause), "{error}");
    }
    for (residence, cause) in [
        ("t1", "Tor"),
        ("xx", "an unknown place"),
        ("qq", "not a country's code"),
    ] {
        let error = super::custody::parse_residence(residence).expect_err(cause);
        assert!(error.message.contains(cause), "{error}");
    }
}

#[test]
fn malformed_phones() {
    for (number, code) in [
        ("33698712345", "no_plus"),
        ("+3361234567890123", "too_long"),
        ("+33ABCDEFGH", "letters"),
        ("+33612345678x12", "extension"),
        ("+33612345678;ext=7", "extension"),
        ("+\u{0663}\u{0663}612345678", "digits"),
        ("", "empty"),
        ("112", "short_code"),
        ("+112", "short_code"),
        ("+33/612345678", "separator"),
        ("+3319900123", "length"),
        ("+331990012345", "length"),
        ("+1202555012", "length"),
        ("+330612345678", "trunk_prefix"),
        ("+2101234567", "country_code"),
    ] {
        refused(phone(number), "phone.number", code, number);
    }
}

#[test]
fn phones_and_their_custody() {
    let custody = |number: &str| {
        let record =
            run(phone(number), &rules()).unwrap_or_else(|error| panic!("{number}: {error}"));
        (record.custody.to_string(), record.basis)
    };
    assert_eq!(
        custody("+33612345678"),
        ("FR".to_owned(), CustodyBasis::PhoneRegion)
    );
    assert_eq!(
        custody("+14155552671"),
        ("US".to_owned(), CustodyBasis::PhoneRegion)
    );
    assert_eq!(
        custody("+393123456789"),
        ("IT".to_owned(), CustodyBasis::PhoneRegion)
    );

    // Anonymous numbers belong to no country, so they go to the `unknown` jurisdiction.
    assert_eq!(
        custody("+88812345678"),
        ("US".to_owned(), CustodyBasis::Unknown)
    );

    // For a shared calling code, the full number decides the country. This one is Canadian, and
    // Canada is not served.
    refused(
        phone("+16135550123"),
        "phone.number",
        "unserved",
        "+16135550123",
    );

    let lenient = Rules {
        unserved: Unserved::Unknown,
        ..rules()
    };
    let record = run(phone("+16135550123"), &lenient).expect("goes where the unknown goes");
    assert_eq!(
        (record.custody, record.basis),
        (jurisdiction("US"), CustodyBasis::Unserved)
    );

    // A declared residence takes precedence over the number's country.
    let mut moved = phone("+33612345678");
    moved.residence = Some("DE".to_owned());

    let record = run(moved, &rules()).expect("a residence");
    assert_eq!(
        (record.custody, record.basis),
        (jurisdiction("DE"), CustodyBasis::Residence)
    );
}

/// Orders sometimes give a phone number in place of an account id, often without the plus sign.
#[test]
fn an_account_that_may_be_a_phone_number() {
    for number in [
        "+442079460223",
        "442079460223",
        "0044 20 7946 0223",
        "44 20 7946 0223",
        "020 7946 0223",
        "02079460223",
        "030/1234567",
        "030 / 123 45 67",
        "(030) 123 45 67",
        "030.123.45.67",
        "030-123-4567",
        "030\u{a0}123\u{202f}4567",
        "030\u{2011}123\u{2011}4567",
        "030\u{2014}123\u{2212}4567",
        "０３０１２３４５６７",
        "（０３０）１２３４－５６７",
        "＋49 30 1234567",
        "٠٣٠١٢٣٤٥٦٧",
    ] {
        assert!(may_be_phone(number), "{number}");
    }

    for account in [
        "account-4711",
        "alice",
        "4711",
        "4711/12",
        "2026/1234567",
        "12345678_1",
        "458304698827669536",
    ] {
        assert!(!may_be_phone(account), "{account}");
    }
}

#[test]
fn malformed_addresses() {
    for (address, code) in [
        ("01.2.3.4", "leading_zero"),
        ("256.1.1.1", "octet"),
        ("fe80::1%eth0", "zone"),
        ("10.1.2.3", "private"),
        ("100.64.0.1", "shared"),
        ("192.0.2.7", "documentation"),
        ("2001:db8::1", "documentation"),
        ("127.0.0.1", "loopback"),
        ("::1", "loopback"),
        ("::ffff:10.1.2.3", "private"),
        ("8.8.8.0/24", "range"),
        ("8.8.8.8:0", "with_port"),
        ("2001:db8::7:51008", "with_port"),
        ("8.8.8.8, 9.9.9.9", "list"),
        ("", "empty"),
        ("example.org", "form"),
        ("224.0.0.1", "multicast"),
        ("0.0.0.0", "unspecified"),
    ] {
        refused(ip(address, Some(4001)), "ip.address", code, address);
    }

    refused(ip("8.8.8.8:53", Some(54)), "ip.port", "two_ports", "54");
    refused(ip("8.8.8.8", Some(0)), "ip.port", "zero", "8.8.8.8");
    refused(
        ip("8.8.8.8", Some(65_536)),
        "ip.port",
        "out_of_range",
        "65536",
    );
}

#[test]
fn addresses_are_made_canonical() {
    let address = |text: &str, port| match run(ip(text, port), &rules()).map(|r| r.plaintext) {
        Ok(Plaintext::Ip(ip)) => ip.address.to_string(),
        other => panic!("{text}: {other:?}"),
    };
    assert_eq!(address("::ffff:8.8.4.4", Some(1)), "8.8.4.4");
    assert_eq!(address("2600:1700:0:0::1", None), "2600:1700::1");

    let demo = Rules {
        ranges: RangePolicy {
            allow_documentation: true,
        },
        ..rules()
    };
    assert!(run(ip("192.0.2.7", Some(1)), &demo).is_ok());
    assert!(
        run(ip("10.0.0.1", Some(1)), &demo).is_err(),
        "only documentation is let through"
    );
}

#[test]
fn malformed_times() {
    for (text, code) in [
        ("2026-11-24T07:00:00", "no_offset"),
        ("2016-12-31T23:59:60Z", "leap_second"),
        ("0000-01-01T00:00:00Z", "before_1970"),
        ("2026-11-24T07:00:00+14:01", "offset"),
        ("2026-11-24T08:05:01Z", "future"),
        ("yesterday", "form"),
        ("1970-01-01T00:00:00Z", "missing_value"),
        ("1970-01-21T19:32:49Z", "out_of_range"),
        ("1989-12-31T23:59:59Z", "out_of_range"),
    ] {
        let mut record = ip("8.8.8.8", Some(1));
        record.ip.as_mut().expect("an address").seen_at = text.to_owned();
        refused(record, "ip.seen_at", code, text);
    }
}

#[test]
fn malformed_ids_accounts_and_residences() {
    for (id, code) in [
        ("00000000-0000-0000-0000-000000000000", "nil"),
        ("0e3f5a1c9d2b4c6e8f70123456789abc", "form"),
    ] {
        let record = RecordInput {
            id: Some(id.to_owned()),
            ..phone("+33612345678")
        };
        refused(record, "id", code, id);
    }

    for (residence, code) in [
        ("EU", "european_union"),
        ("UK", "united_kingdom"),
        ("XK", "unassigned"),
        ("xx", "unassigned"),
        ("uk", "united_kingdom"),
        ("GB", "unserved"),
    ] {
        let residence = Some(residence.to_owned());
        refused(
            RecordInput {
                residence,
                ..phone("+33612345678")
            },
            "residence",
            code,
            "",
        );
    }

    for (account, code) in [
        ("", "empty"),
        (&"a".repeat(129)[..], "too_long"),
        ("a\nb", "control_character"),
        ("ali\u{200b}ce", "invisible_character"),
        ("NULL", "missing_value"),
        ("4.58305E+17", "rounded"),
    ] {
        let record = RecordInput {
            account: account.to_owned(),
            ..phone("+33612345678")
        };
        refused(record, "account", code, account);
    }

    refused(
        RecordInput {
            phone: None,
            ..phone("+33612345678")
        },
        "record",
        "no_identifier",
        "",
    );

    let both = RecordInput {
        ip: ip("8.8.8.8", Some(1)).ip,
        ..phone("+33612345678")
    };
    refused(both, "record", "two_identifiers", "");
}

#[test]
fn normalising_a_record_is_idempotent() {
    for input in [ip("::ffff:8.8.8.8", Some(1)), phone("+33612345678")] {
        let record = run(input, &rules()).expect("a record");
        let again = run(record.to_input(), &rules()).expect("the same");
        assert!(again.to_input() == record.to_input());
    }
}

#[test]
fn times_as_databases_write_them() {
    let seen = |text: &str| {
        let mut record = ip("8.8.8.8", Some(1));
        record.ip.as_mut().expect("an address").seen_at = text.to_owned();
        let record = run(record, &rules()).unwrap_or_else(|error| panic!("{text}: {error}"));
        record.plaintext.observed_at().to_string()
    };
    for text in [
        "2026-11-24T07:00:00Z",
        "2026-11-24 07:00:00+00",
        "2026-11-24 08:00:00+01",
        "2026-11-24 07:00:00.000000+0000",
        "2026-11-24 07:00:00 UTC",
        " 2026-11-24T07:00:00+00:00 ",
        "1795503600",
        "1795503600000",
        "1795503600.0",
    ] {
        assert_eq!(seen(text), "2026-11-24T07:00:00Z", "{text}");
    }

    for (text, code) in [
        ("2026-11-24 07:00:00", "no_offset"),
        ("24/11/2026 07:00", "no_offset"),
        ("22.12.2026 09:03", "no_offset"),
        ("03/04/2026 07:00", "ambiguous_date"),
        ("11.24.2026", "form"),
    ] {
        let mut record = ip("8.8.8.8", Some(1));
        record.ip.as_mut().expect("an address").seen_at = text.to_owned();
        refused(record, "ip.seen_at", code, text);
    }
}

/// If the date is also in the wrong format, a caller who only adds an offset would be refused
/// again.
#[test]
fn a_missing_offset_is_blamed_only_where_it_is_all_that_is_wrong() {
    for (text, cause) in [
        ("2026-11-24 07:00:00", "no UTC offset"),
        ("2026-11-24 07:00", "no UTC offset"),
        ("24.11.2026 07:00", "expected RFC 3339"),
    ] {
        let mut record = ip("8.8.8.8", Some(1));
        record.ip.as_mut().expect("an address").seen_at = text.to_owned();
        let error = run(record, &rules()).expect_err(text);
        assert!(error.message.contains(cause), "{text}: {error}");
    }
}

#[test]
fn a_refusal_names_every_fault() {
    let mut record = phone("12");
    record.account = "NULL".to_owned();
    record.residence = Some("EU".to_owned());
    record.phone.as_mut().expect("a phone").confirmed_at = "yesterday".to_owned();

    let error = run(record, &rules()).expect_err("nothing is right");
    assert_eq!(error.field, "account");
    for other in ["phone.number: ", "phone.confirmed_at: ", "residence: "] {
        assert!(error.message.contains(other), "{error}");
    }

    let row = RecordRow {
        phone: Some("+33612345678".to_owned()),
        ..RecordRow::default()
    };
    let error = row.read().expect_err("it lacks two values");
    assert_eq!(error.field, "confirmed_at");
    assert!(error.message.contains("account: "), "{error}");
}

#[test]
fn record_ids_round_trip() {
    let text = "0e3f5a1c-9d2b-4c6e-8f70-123456789abc";
    assert_eq!(
        format_record_id(&parse_record_id(text).expect("an id")),
        text
    );
}

const GOOD: &str = r#"{"account":"alice","residence":"FR","phone":{"number":"+33612345678","confirmed_at":"2026-11-24T07:00:00Z"}}"#;

#[test]
fn malformed_json_refuses_the_call() {
    let nested = "[".repeat(500);
    for (body, field, code) in [
        (&b"\xef\xbb\xbf{}"[..], "body", "byte_order_mark"),
        (b"{\"records\":[NaN]}", "body", "syntax"),
        (b"{\"records\":", "body", "syntax"),
        (b"\xff\xfe", "body", "encoding"),
        (b"{}", "records", "missing"),
        (b"{\"records\":[]}", "records", "empty"),
        (
            b"{\"records\":[],\"records\":[]}",
            "records",
            "duplicate_field",
        ),
        (b"{\"records\":[],\"extra\":1}", "body", "unknown_field"),
        (nested.as_bytes(), "body", "form"),
    ] {
        let error = parse_batch(body).expect_err(code);
        let deep = body.starts_with(b"[[");
        assert_eq!(error.field, field, "{code}");
        assert!(
            error.code == code || deep && error.code == "syntax",
            "{code}: {error}"
        );
    }

    let many = format!("{{\"records\":[{}]}}", vec![GOOD; 1001].join(","));
    assert_eq!(
        parse_batch(many.as_bytes()).expect_err("too many").code,
        "too_many"
    );
}

#[test]
fn one_bad_record_refuses_only_itself() {
    let long = format!(r#"{{"account":"{}"}}"#, "a".repeat(64 << 10));
    let twice = r#"{"account":"a","account":"b"}"#;
    let unknown = r#"{"account":"a","imei":"1"}"#;
    let wrong = r#"{"account":true}"#;
    let word = r#"{"account":"a","ip":{"address":"8.8.8.8","transport":"sctp","event":"login","seen_at":"x"}}"#;
    let body = format!("{{\"records\":[{GOOD},{long},{twice},{unknown},{wrong},{word},{GOOD}]}}");
    let parsed = parse_batch(body.as_bytes()).expect("a call");
    let codes: Vec<_> = parsed
        .iter()
        .map(|record| {
            record
                .as_ref()
                .map_or_else(|e| format!("{} {}", e.field, e.code), |_| "ok".to_owned())
        })
        .collect();
    assert_eq!(
        codes,
        [
            "ok",
            "record too_long",
            "account duplicate_field",
            "record unknown_field",
            "account wrong_type",
            "ip.transport unknown_word",
            "ok",
        ]
    );
    assert!(parse_record(GOOD.as_bytes()).is_ok());
}

#[test]
fn each_ending_is_read_or_refused_by_itself() {
    let body = br#"{"records": [
        {"account": "alice", "residence": "de", "ended_at": "2026-11-24T08:30:59+01:00"},
        {"account": "alice", "residence": "DE"},
        {"account": "alice", "residence": " ", "ended_at": "2026-11-24T07:00:00Z"},
        {"account": "alice", "residence": "DE", "ended_at": "2027-01-01T00:00:00Z"}]}"#;
    let read: Vec<String> = super::parse_endings(body)
        .expect("a call")
        .into_iter()
        .map(|input| {
            match input.and_then(|input| super::normalise_ending(input, &rules(), now())) {
                Ok(ending) => format!("{} {}", ending.custody, ending.minute),
                Err(error) => format!("{} {}", error.field, error.code.as_str()),
            }
        })
        .collect();

    let expected = [
        "DE 2026-11-24T07:30:00Z",
        "ended_at missing",
        "residence missing",
        "ended_at future",
    ];
    assert_eq!(read, expected);
}

/// For a messenger, the phone number is often the account id.
#[test]
fn an_account_id_may_look_like_something_else() {
    for account in ["+4915112345678", "203.0.113.7", "who?", "a*b", "1..9"] {
        let mut record = phone("+33612345678");
        record.account = account.to_owned();
        assert_eq!(*run(record, &rules()).expect(account).account, account);
    }
}
