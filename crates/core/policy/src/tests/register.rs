//! Tests the register of authorities: lookups, invalid files, and the digest of an entry.

use std::assert_matches;

use bailiwick_envelope::{Canonical, IdentityKey};
use bailiwick_types::Timestamp;

use super::world::name;
use crate::register::{OfficerEntry, contact_digest, typed_contact_digest};
use crate::vocabulary::{AuthorityStatus, DataCategory, IssuerKind};
use crate::{Register, RegisterError};

const FILE: &str = r#"
[[authorities]]
name = "tribunal-paris"
forum = "FR"
kind = "investigating-judge"
competences = ["traffic", "identification"]
status = "active"
keys = ["KEY1"]
callback_contact = "+33 1 99 00 12 34"
[[authorities.officers]]
name = "officer-roux"
key = "KEY3"
status = "suspended"
valid_from = "2026-01-01T00:00:00Z"
valid_until = "2028-01-01T00:00:00Z"
[[authorities.officers]]
name = "officer-martin"
key = "KEY2"
status = "active"
valid_from = "2026-01-01T00:00:00Z"
valid_until = "2028-01-01T00:00:00Z"

[[authorities]]
name = "police-lyon"
forum = "FR"
kind = "police"
competences = []
status = "pending"
keys = []
callback_contact = "+33 4 99 00 00 01"
"#;

fn filled(text: &str) -> String {
    ["KEY1", "KEY2", "KEY3"]
        .into_iter()
        .zip(1u8..)
        .fold(text.to_owned(), |text, (word, byte)| {
            text.replace(word, &IdentityKey([byte; 32]).to_string())
        })
}

fn refused(from: &str, to: &str) -> RegisterError {
    let changed = FILE.replacen(from, to, 1);
    assert_ne!(changed, FILE, "{from}");
    Register::parse(&filled(&changed)).unwrap_err()
}

/// A caller may type the number in any common format, but a different number must not match.
#[test]
fn a_number_is_the_same_however_it_is_typed() {
    let register = Register::parse(&filled(FILE)).unwrap();
    let entry = register.authority(&name("tribunal-paris")).unwrap();
    let is_contact = |typed: &str| entry.is_contact(&typed_contact_digest(typed));
    for typed in [
        "+33 1 99 00 12 34",
        "+33 1 99 00 12-34",
        "+33 (0)1 99.00.12.34",
        "0033\u{a0}1\u{a0}99001234",
        "(+33) 1 99 00 12 34",
        "tel:+33-1-99-00-12-34",
        // Address books wrap numbers in invisible direction marks.
        "\u{202a}+33 1 99 00 12 34\u{202c}",
    ] {
        assert!(is_contact(typed), "{typed}");
    }

    for typed in ["+33 1 99 00 12 35", "1 99 00 12 34", "+331990012340", ""] {
        assert!(!is_contact(typed), "{typed}");
    }

    // Earlier releases stated this digest, which ignores only whitespace.
    assert!(entry.is_contact(&contact_digest("+33 1 99 00 12 34")));
    let mut mailbox = entry.clone();
    mailbox.callback_contact = "Duty-Desk@tribunal.example".to_owned();
    assert!(mailbox.is_contact(&typed_contact_digest("duty-desk@tribunal.example")));
    assert!(!mailbox.is_contact(&typed_contact_digest("dutydesk@tribunal.example")));
}

#[test]
fn register_looks_up_authorities_and_officers() {
    let register = Register::parse(&filled(FILE)).unwrap();
    let paris = name("tribunal-paris");
    let martin = name("officer-martin");
    let entry = register.authority(&paris).unwrap();
    assert_eq!(entry.kind, IssuerKind::InvestigatingJudge);
    assert_eq!(entry.competences.len(), 2);
    assert!(!entry.competences.contains(&DataCategory::Subscriber));
    assert_eq!(entry.contact_digest(), contact_digest("+33199001234"));
    let officer = register.officer(&paris, &martin).unwrap();
    assert_eq!(officer.key, IdentityKey([2; 32]));
    // An officer belongs to one authority, and is not found under another.
    assert!(register.officer(&name("police-lyon"), &martin).is_none());
    assert!(register.authority(&name("tribunal-nice")).is_none());
    assert_eq!(register.authorities().count(), 2);
    assert_eq!(Register::parse("").unwrap(), Register::default());
}

/// A title is local to one file, so other copies of the register need not match it.
#[test]
fn a_title_is_no_part_of_an_entry() {
    let titled = |title: &str| {
        let line = format!("title = \"{title}\"\nforum = \"FR\"");
        Register::parse(&filled(&FILE.replacen("forum = \"FR\"", &line, 1)))
    };
    let paris = name("tribunal-paris");
    let plain = Register::parse(&filled(FILE)).unwrap();
    let register = titled("Tribunal judiciaire de Paris").unwrap();
    assert_eq!(register.titles()[&paris], "Tribunal judiciaire de Paris");
    assert_eq!(register.authority(&paris), plain.authority(&paris));
    assert!(plain.titles().is_empty());
    for wrong in ["", " ", "one\\ntwo"] {
        assert!(titled(wrong).is_err(), "{wrong:?}");
    }
}

/// The sample register parses, and its officer's key may sign for the authority.
#[test]
fn the_shipped_sample_is_a_register() {
    let sample = include_str!("../../../../../config/register.toml");
    let register = Register::parse(sample).unwrap();
    let entry = register.authority(&name("tribunal-paris")).unwrap();
    let officer = register.officer(&entry.name, &name("officer-martin"));
    assert!(entry.speaks(&officer.unwrap().key, officer.unwrap().valid_from));
}

#[test]
fn only_an_active_key_speaks_within_its_validity() {
    let mut entry = Register::parse(&filled(FILE))
        .unwrap()
        .authority(&name("tribunal-paris"))
        .unwrap()
        .clone();
    let key = |byte| IdentityKey([byte; 32]);
    let from = entry.officers[0].valid_from;
    let until = entry.officers[0].valid_until;
    assert!(entry.speaks(&key(1), from) && entry.speaks(&key(2), from));
    assert!(!entry.speaks(&key(2), until) && !entry.speaks(&key(2), Timestamp(from.0 - 1)));
    assert!(!entry.speaks(&key(3), from), "suspended");
    assert!(!entry.speaks(&key(4), from), "nobody's");
    entry.status = AuthorityStatus::Revoked;
    assert!(!entry.speaks(&key(1), from) && !entry.speaks(&key(2), from));
}

#[test]
fn invalid_register_is_rejected_by_field() {
    let field = |error: RegisterError| match error {
        RegisterError::Field {
            authority, field, ..
        } => {
            assert_eq!(authority, name("tribunal-paris"));
            field
        }
        other => panic!("{other}"),
    };
    assert_eq!(field(refused("KEY3", "KEY2")), "keys");
    assert_eq!(field(refused("KEY1", "KEY2")), "keys");
    assert_eq!(field(refused("+33 1 99 00 12 34", " ")), "callback_contact");
    assert_eq!(field(refused("officer-roux", "officer-martin")), "officers");
    assert_eq!(
        field(refused("2028-01-01T00:00:00Z", "2025-01-01T00:00:00Z")),
        "officers.valid_until"
    );
    assert_eq!(
        field(refused("2026-01-01T00:00:00Z", "2026-01-01")),
        "officers.valid_from"
    );

    let twice = RegisterError::Twice(name("police-lyon"));
    assert_eq!(refused("tribunal-paris", "police-lyon"), twice);
    for (from, to, said) in [
        ("kind =", "sort =", "sort"),
        ("\"active\"", "\"fine\"", "status"),
        ("\"traffic\"", "\"everything\"", "competences"),
        (
            "callback_contact = \"+33 1 99 00 12 34\"",
            "",
            "callback_contact",
        ),
    ] {
        let error = refused(from, to);
        assert_matches!(&error, RegisterError::Form(text) if text.contains(said), "{error}");
    }
}

#[test]
fn an_authority_has_at_most_256_officers() {
    let register = Register::parse(&filled(FILE)).unwrap();
    let mut entry = register.authority(&name("tribunal-paris")).unwrap().clone();
    let officer = entry.officers[0].clone();
    entry.officers = (0..256)
        .map(|number| OfficerEntry {
            name: name(&format!("officer-{number:03}")),
            ..officer.clone()
        })
        .collect();
    assert_eq!(entry.check(), Ok(()));

    entry.officers.push(OfficerEntry {
        name: name("officer-one-more"),
        ..officer
    });

    let refused = entry.check().unwrap_err().to_string();
    assert!(refused.contains("officers: more than 256"), "{refused}");
}

/// Any change to an entry changes its digest, and an entry survives encoding and decoding. A
/// verifier relies on this to compare the logged digest with its own file.
#[test]
fn an_entry_has_one_digest() {
    let register = Register::parse(&filled(FILE)).unwrap();
    let digest = |register: &Register| {
        register
            .authority(&name("tribunal-paris"))
            .unwrap()
            .digest()
    };

    for entry in register.authorities() {
        let read = crate::AuthorityEntry::from_bytes(&entry.to_bytes()).unwrap();
        assert_eq!((read.digest(), &read), (entry.digest(), entry));
    }

    for (from, to) in [
        ("suspended", "active"),
        ("\"FR\"", "\"DE\""),
        ("\"traffic\", ", ""),
        ("12 34", "12 35"),
        ("2028-01-01", "2028-01-02"),
    ] {
        let other = Register::parse(&filled(&FILE.replacen(from, to, 1))).unwrap();
        assert_ne!(digest(&other), digest(&register), "{from}");
    }

    // A seal also changes the digest, and may belong to only one authority.
    let seal = format!("seals = [\"{}\"]\ncallback_contact", IdentityKey([7; 32]));
    let text = filled(FILE);
    let sealed = Register::parse(&text.replacen("callback_contact", &seal, 1)).unwrap();
    let entry = sealed.authority(&name("tribunal-paris")).unwrap();
    let read = crate::AuthorityEntry::from_bytes(&entry.to_bytes()).unwrap();
    assert_eq!((&read, read.seals.len()), (entry, 1));
    assert_ne!(digest(&sealed), digest(&register));
    assert!(Register::parse(&text.replace("callback_contact", &seal)).is_err());

    // The digest depends neither on the order of lists in the file nor on other entries.
    let swapped = FILE.replace(
        "\"traffic\", \"identification\"",
        "\"identification\", \"traffic\"",
    );
    let other = Register::parse(&filled(&swapped.replace("\"pending\"", "\"active\""))).unwrap();
    assert_eq!(digest(&other), digest(&register));
}

/// A large file is parsed in pieces, which must not show in the result or in an error.
#[test]
fn a_large_register_is_read_as_a_whole() {
    let station = |number: usize| {
        format!(
            "[[authorities]]\nname = \"ps-{number}\"\nforum = \"IN\"\nkind = \"police\"\ncompetences = []\n\
             status = \"active\"\nkeys = []\ncallback_contact = \"{number}\"\n"
        )
    };
    let text: String = (0..1500).map(station).collect();
    let contact = |text: &str| {
        let register = Register::parse(text).unwrap();
        assert_eq!(register.authorities().count(), 1500);
        let last = register.authority(&"ps-1499".parse().unwrap());
        last.unwrap().callback_contact.clone()
    };
    assert_eq!(contact(&text), "1499");

    let with_headings = text
        .replace("contact = \"", "contact = \"\"\"x\n[[authorities]]\n")
        .replace("\"\n[[authorities]]\nname", "\"\"\"\n[[authorities]]\nname")
        + "\n";
    let with_headings = with_headings.replace("1499\"\n\n", "1499\"\"\"\n");
    assert_eq!(contact(&with_headings), "x\n[[authorities]]\n1499");

    let error = |text: String| Register::parse(&text).unwrap_err().to_string();
    assert!(error(text.clone() + &station(0)).contains("ps-0: listed twice"));
    let wrong = error(text + "colour = 1\n");
    assert!(
        wrong.contains("12001") && wrong.contains("colour"),
        "{wrong}"
    );
}
