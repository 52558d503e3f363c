//! Tests values as spreadsheets, databases, web servers and people write them. An unambiguous value
//! is accepted, and a value with two possible meanings is refused.

use bailiwick_api::edge::{FieldError, RecordInput};
use bailiwick_envelope::record::Plaintext;

use super::super::{CustodyBasis, RangePolicy, Rules, Unplanned, parse_phone};
use super::{ip, jurisdiction, phone, rules, run};

/// Returns rules that also accept the documentation address ranges.
fn demo() -> Rules {
    Rules {
        ranges: RangePolicy {
            allow_documentation: true,
        },
        ..rules()
    }
}

/// Normalises an address and port, and returns them as text in the form that would be sealed.
fn endpoint(address: &str, port: Option<u32>) -> Result<String, FieldError> {
    match run(ip(address, port), &demo())?.plaintext {
        Plaintext::Ip(ip) => {
            let port = ip
                .port
                .map_or("unknown".to_owned(), |port| port.to_string());
            Ok(format!("{} {port}", ip.address))
        }
        Plaintext::Phone(_) => panic!("an address became a number"),
    }
}

fn digits(number: &str) -> Result<String, FieldError> {
    match run(phone(number), &demo())?.plaintext {
        Plaintext::Phone(phone) => Ok(phone.digits),
        Plaintext::Ip(_) => panic!("a number became an address"),
    }
}

fn refusal<T: std::fmt::Debug>(read: Result<T, FieldError>) -> String {
    let error = read.expect_err("refused");
    format!("{} {}", error.field, error.code)
}

#[test]
fn addresses_of_web_logs() {
    for (address, port, expected) in [
        ("203.0.113.7", None, "203.0.113.7 unknown"),
        ("203.0.113.7:51008", None, "203.0.113.7 51008"),
        ("203.0.113.7:51008", Some(51008), "203.0.113.7 51008"),
        ("[2001:db8::7]:51008", None, "2001:db8::7 51008"),
        ("[2001:db8::7]", None, "2001:db8::7 unknown"),
        ("::ffff:203.0.113.7", Some(51008), "203.0.113.7 51008"),
        ("::ffff:cb00:7107", None, "203.0.113.7 unknown"),
        ("64:ff9b::cb00:7107", Some(51008), "203.0.113.7 51008"),
        ("64:ff9b::203.0.113.7", None, "203.0.113.7 unknown"),
        ("\u{a0}203.0.113.7\u{200b}", None, "203.0.113.7 unknown"),
        ("=\"203.0.113.7\"", None, "203.0.113.7 unknown"),
    ] {
        assert_eq!(
            endpoint(address, port),
            Ok(expected.to_owned()),
            "{address}"
        );
    }
}

#[test]
fn a_port_glued_to_an_address_is_not_guessed_at() {
    for (address, port) in [
        ("::ffff:203.0.113.7:5100", None),
        ("2001:db8:1:2:3:4:5:6:5100", None),
        ("2001:db8::7:51008", None),
    ] {
        let refused = refusal(endpoint(address, port));
        assert_eq!(refused, "ip.address with_port", "{address}");
    }
}

#[test]
fn a_valid_ipv6_address_is_that_address_even_if_it_ends_in_decimal_digits() {
    for (address, port, expected) in [
        ("2001:db8::7:5100", None, "2001:db8::7:5100 unknown"),
        ("2001:db8::7:5100", Some(5100), "2001:db8::7:5100 5100"),
        ("2001:db8::1:2", None, "2001:db8::1:2 unknown"),
        ("2001:db8::7:51ab", None, "2001:db8::7:51ab unknown"),
        ("[2001:db8::7:5100]", None, "2001:db8::7:5100 unknown"),
        ("2001:db8:0:0:0:0:7:5100", None, "2001:db8::7:5100 unknown"),
        ("2001:db8::7:5100", Some(443), "2001:db8::7:5100 443"),
    ] {
        assert_eq!(
            endpoint(address, port),
            Ok(expected.to_owned()),
            "{address}"
        );
    }
}

#[test]
fn numbers_out_of_spreadsheets() {
    for number in [
        "'+33199001234",
        "\u{a0} +33199001234\u{a0}",
        "\u{202a}+33199001234\u{202c}",
        "=\"+33199001234\"",
        "+33199001234.0",
        "+33 1 99 00 12 34",
        "+33 (1) 99.00.12-34",
    ] {
        assert_eq!(digits(number), Ok("33199001234".to_owned()), "{number:?}");
    }

    for mexican in ["+52 1 55 1234 5678", "+52 55 1234 5678"] {
        let number = parse_phone("phone.number", mexican).expect(mexican);
        assert_eq!(number.digits, "525512345678");
    }

    for (number, code) in [
        ("3.3199E+10", "rounded"),
        ("+3,3199e+10", "rounded"),
        ("33199001234", "no_plus"),
        ("0199001234", "no_plus"),
        ("33199001234.0", "no_plus"),
        ("+33 (0)1 99 00 12 34", "trunk_prefix"),
    ] {
        assert_eq!(
            refusal(digits(number)),
            format!("phone.number {code}"),
            "{number}"
        );
    }
}

#[test]
fn a_residence_in_lower_case() {
    let record = RecordInput {
        residence: Some(" fr ".to_owned()),
        ..phone("+4915112345678")
    };
    let record = run(record, &rules()).expect("taken");
    assert_eq!(
        (record.custody, record.basis),
        (jurisdiction("FR"), CustodyBasis::Residence)
    );
}

#[test]
fn territories_are_in_their_states_custody() {
    let rules = Rules {
        territories: [("PR", "US"), ("GU", "US"), ("RE", "FR")]
            .map(|(territory, state)| (jurisdiction(territory), jurisdiction(state)))
            .into(),
        ..rules()
    };

    let residence = |residence: &str, number| RecordInput {
        residence: Some(residence.to_owned()),
        ..phone(number)
    };
    for (record, state, territory, basis) in [
        (phone("+17875550123"), "US", "PR", CustodyBasis::PhoneRegion),
        (phone("+16715550123"), "US", "GU", CustodyBasis::PhoneRegion),
        (
            residence("PR", "+12025550123"),
            "US",
            "PR",
            CustodyBasis::Residence,
        ),
        (
            residence("RE", "+33199001240"),
            "FR",
            "RE",
            CustodyBasis::Residence,
        ),
    ] {
        let record = run(record, &rules).expect(territory);
        assert_eq!(record.custody, jurisdiction(state), "{territory}");
        assert_eq!(record.territory, Some(jurisdiction(territory)));
        assert_eq!(record.basis, basis, "{territory}");
    }

    // Without the table of territories, the territory is treated like any country that is not
    // served.
    let refused = run(phone("+17875550123"), &super::rules());
    assert_eq!(refusal(refused), "phone.number unserved");
}

/// Uses area codes that are newer than the numbering plans, and a range that Britain reserves for
/// films.
#[test]
fn a_number_of_no_known_range_goes_where_the_operator_says() {
    let by = |unplanned| Rules {
        unplanned,
        ..rules()
    };
    let french = || RecordInput {
        residence: Some("FR".to_owned()),
        ..phone("+18615550123")
    };

    for number in ["+18615550123", "+17645550123", "+447700900123"] {
        for rule in [Unplanned::Refuse, Unplanned::WithCustody] {
            let refused = run(phone(number), &by(rule));
            assert_eq!(refusal(refused), "phone.number unplanned", "{number}");
        }
        let record = run(phone(number), &by(Unplanned::Unknown)).expect(number);
        assert_eq!(record.basis, CustodyBasis::Unplanned, "{number}");
        assert!(record.is_unplanned && record.custody == jurisdiction("US"));
    }

    let record = run(french(), &by(Unplanned::WithCustody)).expect("its residence decides");
    assert!(record.is_unplanned && record.custody == jurisdiction("FR"));
    let refused = run(french(), &by(Unplanned::Refuse));
    assert_eq!(refusal(refused), "phone.number unplanned");

    // Only France uses +33, so the number is French even though its range is unknown.
    let record = run(phone("+33700123456"), &rules()).expect("a code of one country");
    assert!(record.is_unplanned && record.custody == jurisdiction("FR"));
}
