//! Tests the parsing of trust files. Each kind of malformed file must give an error that names the
//! field and the reason.

use std::assert_matches;

use bailiwick_envelope::IdentityKey;
use bailiwick_types::Role;

use super::signer::{passkey, passkey_on};
use super::world::{World, france, name, seat};
use crate::trust::{PolicyCopies, PolicyCopyError, TrustError, TrustFile};

fn parse_error(text: &str) -> String {
    TrustFile::parse(text).unwrap_err().to_string()
}

#[test]
fn trust_files_are_refused_with_field_and_reason() {
    let text = World::without_records().trust_text;
    let cases = [
        ("needed = 2", "needed = 1", "roster.workflow"),
        ("needed = 2", "needed = 3", "roster.workflow"),
        ("slot = 1", "slot = 4", "the slots must be 1, 2, 3"),
        ("slot = 1", "slot = 0", "slot 0"),
        (
            "name = \"workflow-1\"",
            "name = \"workflow-2\"",
            "a member's name is listed twice",
        ),
        ("legal-review-house", "workflow-house", "organisation"),
        (
            "origin = \"bailiwick.example/FR\"",
            "origin = \"\"",
            "origin",
        ),
        (
            "jurisdiction = \"FR\"\norigin",
            "unfreeze_signers = 2\njurisdiction = \"FR\"\norigin",
            "unfreeze_signers: must be between 1 and",
        ),
        ("records_per_day", "records_per_week", "records_per_week"),
        (
            "jurisdiction = \"FR\"\norigin",
            "jurisdiction = \"UK\"\norigin",
            "UK",
        ),
        ("slot = 1\n", "slot = 1\nextra = 1\n", "extra"),
        (
            "jurisdiction = \"FR\"\norigin",
            "second_look = { minutes = 1441 }\njurisdiction = \"FR\"\norigin",
            "second_look",
        ),
        (
            "[[jurisdictions]]",
            "verify = false\n[[jurisdictions]]",
            "verify",
        ),
        (
            "name = \"desk\", key = \"",
            "name = \"desk\", key = \"00",
            "recipients.key",
        ),
        (
            "edges = [{",
            "edges = [{ name = \"edge-1\", key = \"aa\" }, {",
            "key",
        ),
    ];

    for (from, to, expected) in cases {
        let changed = text.replace(from, to);
        assert_ne!(changed, text, "{from}");
        let error = parse_error(&changed);
        assert!(error.contains(expected), "{from} -> {to}: {error}");
    }

    let duplicate = format!("{text}\n{text}");
    assert!(parse_error(&duplicate).contains("listed twice"));
    let long = " ".repeat(super::super::trust::TRUST_FILE_BYTES + 1);
    assert_matches!(TrustFile::parse(&long), Err(TrustError::TooLong(_)));
}

#[test]
fn a_retired_edge_keeps_its_records_but_opens_no_session_and_signs_no_command() {
    let text = World::without_records().trust_text;
    let retired = text.replace("edges = [{", "edges = [{ retired = true,");
    let [before, after] = [text, retired].map(|text| {
        let file = TrustFile::parse(&text).unwrap();
        file.jurisdiction(france()).unwrap().clone()
    });
    let edge = name("edge-1");
    assert!(before.active_edge(&edge).is_some());
    assert_eq!(after.edge(&edge), before.active_edge(&edge));
    assert_eq!(after.active_edge(&edge), None);
    assert_ne!(after.signers, before.signers);
}

#[test]
fn the_theft_of_an_edge_must_be_declared_from_its_time_or_earlier() {
    use bailiwick_envelope::theft::{DeclaredTheft, Sender, Theft};
    use bailiwick_types::Timestamp;

    let text = World::without_records().trust_text;
    let parse =
        |keys: &str| TrustFile::parse(&text.replace("edges = [{", &format!("edges = [{{{keys}")));
    let since = "stolen_since = \"1970-01-01T00:01:00Z\",";
    assert!(parse(since).is_err(), "the edge could open new sessions");
    assert!(parse("retired = true, stolen_since = \"today\",").is_err());

    let file = parse(&format!("retired = true, {since}")).unwrap();
    let trust = file.jurisdiction(france()).unwrap();
    assert!(trust.edge(&name("edge-1")).is_some());
    assert!(trust.undeclared_theft(&[]).is_some());

    for (sender, id, second, suffices) in [
        (Sender::Edge, "edge-1", 60, true),
        (Sender::Edge, "edge-1", 59, true),
        (Sender::Edge, "edge-1", 61, false),
        (Sender::Edge, "edge-2", 60, false),
        (Sender::Backend, "edge-1", 60, false),
    ] {
        let theft = Theft::new(sender, name(id), Timestamp::from_seconds(second));
        let declared = [DeclaredTheft::new(theft, Timestamp::from_seconds(100))];
        assert_eq!(
            trust.undeclared_theft(&declared).is_none(),
            suffices,
            "{declared:?}"
        );
    }
}

/// A key that is listed twice would have two votes, whether it is an approver's or a reviewer's.
#[test]
fn duplicate_keys_refused() {
    let world = World::without_records();
    let [first, second] = [0, 4].map(|index| world.members[index].keys.identity().to_string());
    let error = parse_error(&world.trust_text.replace(&second, &first));
    assert!(error.contains("a key is listed twice"), "{error}");
}

/// A reviewer's passkey is listed with its relying party id and its page's origin. Both are part of
/// the identity that certificates name.
#[test]
fn a_reviewer_may_decide_with_a_passkey() {
    let world = World::without_records();
    let seat = seat(Role::Workflow, 1);
    let key = IdentityKey::of(&world.member(seat).reviewer);
    let passkey_text = toml::to_string(&passkey()).unwrap();
    let passkey_text = format!(
        "passkey = {{ {} }}",
        passkey_text.trim().replace('\n', ", ")
    );
    let text = world
        .trust_text
        .replace(&format!("key = \"{key}\""), &passkey_text);
    let file = TrustFile::parse(&text).unwrap();
    let roster = file.jurisdiction(france()).unwrap().roster();
    let person = roster.reviewer(seat.role, seat.slot, &passkey().identity());
    assert_eq!(person, Some(&world.member(seat).person));
    assert!(file.is_passkey(&passkey().identity()) && !file.is_passkey(&key));

    let error = parse_error(&text.replace("https://decide.example.org", "https://example.com"));
    assert!(error.contains("origin: "), "{error}");
    let error = parse_error(&text.replace(&passkey_text, "state = 1"));
    assert!(error.contains("state"), "{error}");
}

/// A passkey has the same public key but a different identity on each page. One person may use it
/// on several pages, but two people may not.
#[test]
fn a_passkey_on_two_pages_is_one_vote() {
    let world = World::without_records();
    let page = |origin| {
        let passkey_text = toml::to_string(&passkey_on("example.org", origin)).unwrap();
        format!(
            "passkey = {{ {} }}",
            passkey_text.trim().replace('\n', ", ")
        )
    };

    let pages = ["https://a.example.org", "https://b.example.org"].map(page);
    let [first, second] = [1, 2].map(|slot| world.member(seat(Role::Workflow, slot)));
    let key = |key| format!("key = \"{}\"", IdentityKey::of(key));
    let text = &world.trust_text;
    let twice = format!(
        "{} }}, {{ person = \"{}\", {}",
        pages[0], first.person, pages[1]
    );
    TrustFile::parse(&text.replace(&key(&first.reviewer), &twice)).unwrap();

    let text = text
        .replace(&key(&first.reviewer), &pages[0])
        .replace(&key(&second.reviewer), &pages[1]);
    let error = parse_error(&text);
    assert!(error.contains("a key is listed twice"), "{error}");
}

/// Panel members and caseworkers may have a key file, passkeys, or both. This must not give a
/// person two seats, or another person's key.
#[test]
fn panel_passkey_belongs_to_one_person() {
    let text = World::without_records().trust_text;
    let passkey_text = toml::to_string(&passkey()).unwrap();
    let passkey_text = format!(
        "passkey = {{ {} }}",
        passkey_text.trim().replace('\n', ", ")
    );
    let entry = |person: &str, seat: u8| {
        format!("[[jurisdictions.panel]]\nseat = {seat}\nperson = \"{person}\"\n{passkey_text}\n")
    };

    let worker = |person: &str| {
        format!(
            "[[jurisdictions.caseworkers]]\nperson = \"{person}\"\n{passkey_text}\nstates = [\"notified\"]\n"
        )
    };

    let with = |entries: &str| {
        text.replacen(
            "[[jurisdictions.panel]]",
            &format!("{entries}[[jurisdictions.panel]]"),
            1,
        )
    };

    let accepted = with(&(entry("rita", 1) + &worker("rita")));
    let file = TrustFile::parse(&accepted).unwrap();
    let panel = file.jurisdiction(france()).unwrap().panel();
    let ritas_entries = panel.iter().filter(|member| member.person == name("rita"));
    assert!(
        ritas_entries
            .map(|member| member.is_passkey)
            .eq([true, false])
    );

    for (entries, field) in [
        (entry("rita", 2), "panel"),
        (entry("rita", 1) + &worker("otto"), "caseworkers"),
        (entry("person-workflow-1", 4), "panel"),
    ] {
        let error = parse_error(&with(&entries));
        assert!(error.contains(&format!("field {field}")), "{error}");
    }
}

/// An empty trust file parses, and trusts no jurisdiction.
#[test]
fn an_empty_trust_file_trusts_nobody() {
    let file = TrustFile::parse("").unwrap();
    assert!(file.jurisdiction(france()).is_none());
    assert_eq!(file.jurisdictions().count(), 0);
}

/// A recipient's key may be written in base64 as well.
#[test]
fn recipient_keys_in_base64() {
    use base64::prelude::{BASE64_STANDARD, Engine as _};
    let world = World::without_records();
    let key = &world.trust.recipients()[0].key;
    let begin = world.trust_text.find("name = \"desk\", key = \"").unwrap() + 22;
    let mut text = world.trust_text.clone();
    let encoded = BASE64_STANDARD.encode(key.as_bytes());
    text.replace_range(begin..begin + 2432, &encoded);
    let file = TrustFile::parse(&text).unwrap();
    let trust = file.jurisdiction(france()).unwrap();
    assert_eq!(trust.recipients(), world.trust.recipients());
}

/// A recipient that may receive records may receive searches only if the trust file says so.
#[test]
fn a_recipient_receives_no_searches_by_default() {
    let silent = World::without_records().trust_text;
    let desk = "name = \"desk\", ";
    let marked = silent.replacen(desk, &format!("{desk}searches = true, "), 1);
    for (text, expected) in [(silent, false), (marked, true)] {
        let file = TrustFile::parse(&text).unwrap();
        let trust = file.jurisdiction(france()).unwrap();
        assert_eq!(trust.recipients()[0].searches, expected);
    }
}

/// A policy file is refused unless it has the digest that the trust file pins.
#[test]
fn policy_copies_are_pinned() {
    let mut world = World::without_records();
    let policy = world.policies.get(france()).unwrap().clone();
    world.trust.policies[0].digest.0[0] ^= 1;
    let error = PolicyCopies::new(&world.trust, vec![policy.clone()]).unwrap_err();
    assert_matches!(error, PolicyCopyError::Digest { .. });
    world.trust.policies.clear();
    let error = PolicyCopies::new(&world.trust, vec![policy]).unwrap_err();
    assert_eq!(error, PolicyCopyError::Unknown(france()));
}
