//! Tests of the package that answers one request.

#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
use bailiwick_answer::cover::AddressUse;
use bailiwick_envelope::sha256;
use bailiwick_testkit::views::{recipient, view_about};
use bailiwick_types::{Minute, SubjectPseudonym};

use super::*;

/// The start of a saved record. The current version appends an `account` field, and earlier
/// versions did not.
const RECORD: &str = r#"{"index":0,"record":"0b1c","kind":"ip","value":"192.0.2.7","port":4001,"transport":"tcp","event":"login","accuracy_ms":0,"at":"2026-12-01T08:00:00Z""#;

fn line(subject: Option<&SubjectPseudonym>) -> String {
    match subject {
        Some(subject) => format!("{RECORD},\"account\":\"{}\"}}\n", unnamed(subject)),
        None => format!("{RECORD}}}\n"),
    }
}

pub(super) fn profile(folder: &Path) -> Profile {
    let text = "name = \"desk-1\"\ntrust_domain = \"bailiwick.example\"\n\
        recipient_key = \"desk-1.key\"\n\
        [tls]\ncertificate = \"a\"\nkey = \"b\"\nauthorities = \"c\"\n";
    let key = folder.join("desk-1.key");
    bailiwick_daemon::files::write_secret(&key, &recipient().to_bytes()).unwrap();
    Profile::parse(text, folder).unwrap()
}

fn accounts_in(folder: &Path, name: &str) -> Vec<String> {
    let text = std::fs::read_to_string(folder.join(name).join("records.json")).unwrap();
    serde_json::from_str::<Vec<AnswerRecord>>(&text)
        .unwrap()
        .into_iter()
        .map(|record| record.account)
        .collect()
}

#[test]
fn package_names_accounts_and_can_be_rebuilt_from_its_records() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let people = [1, 2].map(|byte| SubjectPseudonym([byte; 16]));
    let profile = profile(folder);
    let view = view_about(&people);

    let text = people
        .iter()
        .map(|subject| line(Some(subject)))
        .collect::<String>();
    let kept = |text| Kept { file: folder, text };

    let nameless = Answer::prepare(&profile, &view, &AnswerOptions::default()).unwrap();
    let package = nameless.make(&kept(&text)).unwrap();
    assert_eq!(package.records, 2);

    package.write(&folder.join("first")).unwrap();
    let called = people.each_ref().map(unnamed);
    assert_eq!(accounts_in(folder, "first"), called);

    let again = package.write(&folder.join("first"));
    assert!(
        again.unwrap_err().what.contains("records.csv"),
        "nothing is overwritten"
    );

    let known: People = people
        .into_iter()
        .zip(["zoe", "alice"].map(|account| Person::named(account.to_owned())))
        .collect();
    let sealed = folder.join("accounts");
    std::fs::write(&sealed, accounts::seal(&view, &known).unwrap()).unwrap();

    let options = AnswerOptions {
        accounts: Some(sealed),
        ..AnswerOptions::default()
    };
    let named = Answer::prepare(&profile, &view, &options).unwrap();
    let records = std::fs::read_to_string(folder.join("first/records.json")).unwrap();
    let package = named.make(&kept(&records)).unwrap();
    package.write(&folder.join("second")).unwrap();
    assert_eq!(accounts_in(folder, "second"), ["alice", "zoe"]);
}

#[test]
fn an_encrypted_package_has_nothing_in_clear() {
    let folder = tempfile::tempdir().unwrap();
    let profile = profile(folder.path());
    let folder = folder.path();
    let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
    let certificate = rcgen::CertificateParams::default()
        .self_signed(&key)
        .unwrap();

    let file = folder.join("authority.pem");
    std::fs::write(&file, certificate.pem()).unwrap();
    let options = AnswerOptions {
        encrypt_to: Some(file),
        ..AnswerOptions::default()
    };

    let person = SubjectPseudonym([1; 16]);
    let answer = Answer::prepare(&profile, &view_about(&[person]), &options).unwrap();
    let text = line(None);
    let kept = Kept {
        file: folder,
        text: &text,
    };
    let package = answer.make(&kept).unwrap();
    package.write(&folder.join("answer")).unwrap();

    let mut names = Vec::new();
    for entry in std::fs::read_dir(folder.join("answer")).unwrap() {
        let path = entry.unwrap().path();
        let bytes = std::fs::read(&path).unwrap();
        assert!(
            !bytes.windows(9).any(|part| part == b"192.0.2.7"),
            "{path:?}"
        );
        names.push(path.file_name().unwrap().to_owned());
    }

    names.sort();
    let expected = ["answer.pdf", "manifest.json", "records.csv", "records.json"];
    assert_eq!(
        names,
        expected.map(|name| std::ffi::OsString::from(format!("{name}.p7m")))
    );
}

#[test]
fn old_records_are_attributed_only_to_a_sole_subject() {
    let folder = tempfile::tempdir().unwrap();
    let profile = profile(folder.path());
    let folder = folder.path();
    let order = folder.join("order.json");
    let text = include_str!("../../../../../../config/order.json");
    std::fs::write(&order, text).unwrap();

    let options = AnswerOptions {
        order: Some(order),
        ..AnswerOptions::default()
    };

    let people = [1, 2].map(|byte| SubjectPseudonym([byte; 16]));
    for (people, expected) in [(&people[..1], "account-4711"), (&people[..], NOT_STATED)] {
        let answer = Answer::prepare(&profile, &view_about(people), &options).unwrap();
        let text = line(None);
        let kept = Kept {
            file: folder,
            text: &text,
        };
        let package = answer.make(&kept).unwrap();
        package.write(&folder.join(expected)).unwrap();
        assert_eq!(accounts_in(folder, expected), [expected]);
    }
}

/// The order names two accounts, but only one was entered. Unless the recipient is told which
/// account that is, the authority would get a pseudonym that means nothing to it.
#[test]
fn unknown_account_comes_with_lookup_instructions() {
    let folder = tempfile::tempdir().unwrap();
    let profile = profile(folder.path());
    let folder = folder.path();
    let order = folder.join("order.json");
    let text = include_str!("../../../../../../config/order.json");

    let view = view_about(&[SubjectPseudonym([1; 16])]);
    let lacking = |accounts: &str, is_package| {
        std::fs::write(&order, text.replace("\"account-4711\"", accounts)).unwrap();
        let options = AnswerOptions {
            order: Some(order.clone()),
            ..AnswerOptions::default()
        };
        let answer = Answer::prepare(&profile, &view, &options).unwrap();
        answer.lacking_accounts(is_package)
    };
    assert_eq!(lacking("\"alice\"", true), None);
    assert_eq!(lacking("\"alice\", \"zoe\"", false), None);

    let told = lacking("\"alice\", \"zoe\"", true).unwrap();
    let request = &view.id.to_string()[..8];
    let command = format!("`bailiwick request accounts {request} --order ORDER --out FILE`");
    assert!(told.contains(&command), "{told}");
}

/// The authority already knows the phone number, and is asking for the account.
#[test]
fn a_number_is_never_shown_as_the_account() {
    let folder = tempfile::tempdir().unwrap();
    let profile = profile(folder.path());
    let folder = folder.path();
    let order = folder.join("order.json");
    let number = "+33612345678";
    let text = include_str!("../../../../../../config/order.json");
    std::fs::write(&order, text.replace("account-4711", number)).unwrap();

    let person = SubjectPseudonym([1; 16]);
    let view = view_about(&[person]);
    let mut options = AnswerOptions {
        order: Some(order),
        ..AnswerOptions::default()
    };
    let answer = Answer::prepare(&profile, &view, &options).unwrap();
    assert_eq!(answer.account(&unnamed(&person)), unnamed(&person));

    let text = line(Some(&person));
    let kept = |text| Kept { file: folder, text };
    let package = answer.make(&kept(&text)).unwrap();
    package.write(&folder.join("unknown")).unwrap();

    let unknown = format!("not known ({})", unnamed(&person));
    assert_eq!(accounts_in(folder, "unknown"), [unknown]);

    // Intake has since identified the account.
    let known = Person {
        account: Some("alice".to_owned()),
        found_by: Some(number.to_owned()),
    };

    let sealed = folder.join("accounts");
    let people = People::from([(person, known)]);
    std::fs::write(&sealed, accounts::seal(&view, &people).unwrap()).unwrap();
    options.accounts = Some(sealed);

    let answer = Answer::prepare(&profile, &view, &options).unwrap();
    let text = std::fs::read_to_string(folder.join("unknown/records.json")).unwrap();
    let package = answer.make(&kept(&text)).unwrap();
    package.write(&folder.join("known")).unwrap();
    assert_eq!(accounts_in(folder, "known"), ["alice"]);

    let table = std::fs::read_to_string(folder.join("known/records.csv")).unwrap();
    assert!(table.ends_with(",'+33612345678\n"), "{table}");
}

/// The only record under one of the account's pseudonyms is a number that was replaced before the
/// period, so it is not saved.
#[test]
fn saved_records_keep_their_link_whichever_pseudonym_had_the_accounts_id() {
    let folder = tempfile::tempdir().unwrap();
    let profile = profile(folder.path());
    let [first, alias] = [1, 2].map(|byte| SubjectPseudonym([byte; 16]));
    let view = view_about(&[first, alias]);
    let mut note = CoverNote::default();
    note.people.entry(first).or_default().found_by = Some(SHARED.to_owned());
    note.aliases.insert(alias, first);

    let prepare = || Answer::with_note(&profile, &view, &AnswerOptions::default(), note.clone());
    for (with_id, saved) in [(first, alias), (alias, first)] {
        let accounts = [(unnamed(&with_id), "zoe")].into_iter();
        let names = prepare().unwrap().add_accounts(accounts);
        let subject = serde_json::json!(names.get(&unnamed(&saved)));
        let text = format!("{RECORD},\"account\":\"zoe\",\"subject\":{subject}}}\n");
        let kept = Kept {
            file: folder.path(),
            text: &text,
        };

        let mut rebuilt = prepare().unwrap();
        rebuilt.add_kept_accounts(&kept).unwrap();
        let files = rebuilt.make(&kept).unwrap().files;
        let json = files.iter().find(|file| file.name == "records.json");
        let records: Vec<AnswerRecord> = serde_json::from_slice(&json.unwrap().bytes).unwrap();
        assert_eq!(records[0].account, "zoe");
        assert_eq!(records[0].found_by.as_deref(), Some(SHARED));
    }
}

#[test]
fn a_named_account_keeps_the_link_of_its_other_letter_case() {
    let folder = tempfile::tempdir().unwrap();
    let profile = profile(folder.path());
    let spellings = [1, 2].map(|byte| SubjectPseudonym([byte; 16]));
    let view = view_about(&spellings);

    for found in spellings {
        let mut note = CoverNote::default();
        for subject in spellings {
            note.people.entry(subject).or_default().account = Some("zoe".to_owned());
        }
        note.people.entry(found).or_default().found_by = Some(NUMBER.to_owned());

        let answer = Answer::with_note(&profile, &view, &AnswerOptions::default(), note).unwrap();
        assert!(answer.is_found_by_number("zoe"));
    }
}

const SHARED: &str = "192.0.2.7";
const NUMBER: &str = "+491713920078";

/// Prepares the answer to an order for these ports of an address that two accounts used. The
/// request is about one of them, `neighbour`, and for these kinds of records.
fn about_neighbour(ports: &[Option<u16>], found_by: &str, kinds: &[Category]) -> Answer {
    let folder = tempfile::tempdir().unwrap();
    let subject = SubjectPseudonym([1; 16]);
    let mut view = view_about(&[subject]);
    view.request.scope[0].categories = kinds.to_vec();

    let mut note = CoverNote::default();
    note.period = Some((Minute(0).start(), Minute(60).start()));
    note.people.entry(subject).or_default().found_by = Some(found_by.to_owned());

    let noted = note.addresses.entry(SHARED.parse().unwrap()).or_default();
    noted.accounts_found = Some(2);
    noted.uses = ports
        .iter()
        .map(|&port| AddressUse {
            port,
            ..AddressUse::default()
        })
        .collect();

    let file = folder.path().join("accounts");
    let people = People::from([(subject, Person::named("neighbour".to_owned()))]);
    std::fs::write(&file, accounts::seal(&view, &people).unwrap()).unwrap();

    let options = AnswerOptions {
        language: Some(Language::English),
        accounts: Some(file),
        ..AnswerOptions::default()
    };
    Answer::with_note(&profile(folder.path()), &view, &options, note).unwrap()
}

/// Returns the saved records of `neighbour`: a phone number, and a login from each port.
fn neighbours_records(ports: &[Option<u16>]) -> String {
    let record = |kind: &str, value: &str, port: Option<u16>| {
        serde_json::json!({
            "account": "neighbour", "record": "0b1c", "at": "2026-12-01T08:00:00Z",
            "kind": kind, "value": value, "port": port,
        })
    };
    let logins = ports.iter().map(|port| record("ip", SHARED, *port));
    let records = logins.chain([record("phone", NUMBER, None)]);
    let lines: Vec<String> = records.map(|record| record.to_string()).collect();
    lines.join("\n")
}

/// Returns the texts of `records.csv`, `records.json` and `answer.pdf`.
fn texts(answer: &Answer, text: &str) -> [String; 3] {
    let file = Path::new("records");
    let files = answer.make(&Kept { file, text }).unwrap().files;
    let plain = |index: usize| String::from_utf8(files[index].bytes.clone()).unwrap();
    let letter = pdf::text_of(&files[2].bytes).unwrap();
    [plain(0), plain(1), letter.replace('\n', " ")]
}

#[test]
fn a_letter_counts_the_logins_with_other_ports_that_it_does_not_list() {
    let answer = about_neighbour(&[Some(52002)], SHARED, &[Category::Phone, Category::Ip]);
    let letter = |logins: u16| {
        let ports = Vec::from_iter((41001..41001 + logins).map(Some));
        let [_, _, letter] = texts(&answer, &neighbours_records(&ports));
        letter
    };
    assert!(!letter(5).contains("Further such uses"));
    assert!(letter(7).contains("Further such uses: 2"));
}

#[test]
fn an_account_that_used_another_port_is_in_no_file_and_stops_a_rebuild() {
    let answer = about_neighbour(&[Some(52002)], SHARED, &[Category::Phone, Category::Ip]);
    let made = texts(&answer, &neighbours_records(&[Some(41001), Some(41002)]));
    for secret in ["neighbour", NUMBER] {
        assert!(!made.concat().contains(secret), "{secret}: {made:?}");
    }

    for said in [
        "Your order names: port 52002",
        "Accounts found: 2 Of these, in this answer: 0 Of these, with other ports: 1",
        "Others used this address",
        "Use with another port: port 41001, 2026-12-01 08:00:00 UTC",
        "We therefore attribute this address to nobody.",
        "This answer does not compare the ports of the remaining accounts",
    ] {
        assert!(made[2].contains(said), "{said}: {}", made[2]);
    }

    let file = Path::new("records.json");
    let text = made[1].as_str();
    let refused = answer.make(&Kept { file, text }).err().unwrap();
    assert!(refused.remedy.contains("disclose open --out"), "{refused}");
}

#[test]
fn nobody_is_ruled_out_unless_the_whole_ordered_period_was_opened() {
    for (minutes, is_named) in [
        (Some((1, 60)), false),
        (Some((0, 60)), true),
        (Some((1, 61)), true),
        (None, true),
    ] {
        let mut answer = about_neighbour(&[Some(52002)], SHARED, &[Category::Ip]);
        answer.scope[0].from = Minute(1);
        answer.cover.ordered = minutes.map(|(from, to)| Period {
            from: Minute(from).start(),
            to: Minute(to).start(),
        });
        let [_, _, letter] = texts(&answer, &neighbours_records(&[Some(41001)]));
        assert_eq!(letter.contains("neighbour"), is_named, "{minutes:?}");
    }
}

#[test]
fn no_answer_is_made_from_the_records_of_an_incomplete_opening() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path();
    let people = [1, 2].map(|byte| SubjectPseudonym([byte; 16]));
    let view = view_about(&people);
    let answer = Answer::prepare(&profile(file), &view, &AnswerOptions::default()).unwrap();
    let whole = line(Some(&people[0])) + &line(Some(&people[1]));
    let marked = Kept::mark_incomplete(&whole);
    assert_eq!(marked.replace(r#""incomplete":true,"#, ""), whole);

    // A script may keep only some of the lines, or collect them in an array.
    let array = format!("[{}]", marked.trim_end().replace('\n', ","));
    let nothing = Kept::mark_incomplete("");
    for text in marked
        .lines()
        .chain([&marked, &array, &nothing].map(String::as_str))
    {
        let refused = answer.make(&Kept { file, text }).err().unwrap();
        assert!(refused.why.contains("did not open"), "{refused}");
    }

    assert_eq!(
        answer.make(&Kept { file, text: &whole }).unwrap().records,
        2
    );
}

/// The only record of the second account did not open.
#[test]
fn an_answer_without_an_unreadable_record_says_so_and_denies_nothing() {
    let folder = tempfile::tempdir().unwrap();
    let people = [1, 2].map(|byte| SubjectPseudonym([byte; 16]));
    let options = AnswerOptions {
        language: Some(Language::English),
        ..AnswerOptions::default()
    };
    let answer = Answer::prepare(&profile(folder.path()), &view_about(&people), &options).unwrap();
    let note = "one record that could not be read";

    let [_, _, whole] = texts(&answer, &line(Some(&people[0])));
    assert!(
        whole.contains("Not held") && !whole.contains(note),
        "{whole}"
    );

    let [_, json, letter] = texts(&answer, &Kept::mark_unreadable(&line(Some(&people[0])), 1));
    for said in [note, "Not readable", "192.0.2.7", "may be incomplete"] {
        assert!(letter.contains(said), "{said}: {letter}");
    }

    assert!(!letter.contains("Not held"), "{letter}");
    let [_, _, again] = texts(&answer, &json);
    assert!(again.contains(note), "{again}");
}

#[test]
fn a_file_that_lacks_a_login_rules_nobody_out() {
    let mut answer = about_neighbour(&[Some(52002)], SHARED, &[Category::Ip]);
    answer.logins = 2;
    let file = Path::new("records");
    let text = &neighbours_records(&[Some(41001)]);
    let refused = answer.make(&Kept { file, text }).err().unwrap();
    assert!(
        refused.why.contains("lacks some of the request's logins"),
        "{refused}"
    );
    let [_, _, letter] = texts(&answer, &Kept::mark_unreadable(text, 1));
    assert!(letter.contains("neighbour"), "{letter}");
}

#[test]
fn an_order_for_the_number_gets_the_matched_login_and_no_other_address() {
    let mut answer = about_neighbour(&[Some(52002)], SHARED, &[Category::Phone, Category::Ip]);
    answer.opens_matched_logins = true;
    let elsewhere = neighbours_records(&[Some(7)]).replace(SHARED, "198.51.100.9");
    let text = format!("{}\n{elsewhere}", neighbours_records(&[Some(52002)]));
    let made = texts(&answer, &text);
    assert!(made[2].contains("52002 unknown same port"), "{}", made[2]);
    assert!(!made.concat().contains("198.51.100.9"), "{made:?}");
}

#[test]
fn a_rebuild_without_the_cover_note_omits_an_account_without_records() {
    let folder = tempfile::tempdir().unwrap();
    let people = [1, 2].map(|byte| SubjectPseudonym([byte; 16]));
    let profile = profile(folder.path());
    let view = view_about(&people);
    let mut noted = CoverNote::default();
    noted.people.entry(people[0]).or_default();
    for (note, is_listed) in [(noted, true), (CoverNote::default(), false)] {
        let answer = Answer::with_note(&profile, &view, &AnswerOptions::default(), note).unwrap();
        let [_, json, _] = texts(&answer, &line(Some(&people[0])));
        let [_, _, letter] = texts(&answer, &json);
        assert_eq!(letter.contains(&"02".repeat(8)), is_listed, "{letter}");
    }
}

#[test]
fn a_letter_that_names_one_user_does_not_attribute_the_address_to_the_other() {
    let mut answer = about_neighbour(&[Some(52002)], SHARED, &[Category::Ip]);
    let mut scope = answer.scope[0].clone();
    scope.subject = SubjectPseudonym([2; 16]);

    let suspect = Person {
        account: Some("suspect".to_owned()),
        found_by: Some(SHARED.to_owned()),
    };
    answer.people.insert(unnamed(&scope.subject), suspect);
    answer.scope.push(scope);

    let suspects = neighbours_records(&[Some(52002)]).replace("neighbour", "suspect");
    let text = format!("{suspects}\n{}", neighbours_records(&[Some(41001)]));
    let [_, _, letter] = texts(&answer, &text);
    for said in [
        "Account: suspect",
        "We do not attribute this address to them.",
    ] {
        assert!(letter.contains(said), "{said}: {letter}");
    }

    assert!(!letter.contains("neighbour"), "{letter}");
}

#[test]
fn an_account_is_named_unless_its_opened_logins_rule_it_out() {
    let ordered = Some(52002);
    let other = Some(41001);
    let both = [Category::Phone, Category::Ip];
    for (ports, logins, kinds, said) in [
        (
            vec![ordered],
            vec![other, ordered],
            &both[..],
            "52002 unknown same port",
        ),
        (
            vec![ordered, other],
            vec![other],
            &both[..],
            "41001 unknown same port",
        ),
        (
            vec![ordered],
            vec![other, None],
            &both[..],
            "did not store one",
        ),
        (
            vec![ordered, None],
            vec![other],
            &both[..],
            "does not establish",
        ),
        (vec![], vec![other], &both[..], "does not establish"),
        (vec![ordered], vec![], &both[..1], "We do not know the port"),
        (vec![ordered], vec![], &both[..], "We do not know the port"),
    ] {
        let answer = about_neighbour(&ports, SHARED, kinds);
        let [table, _, letter] = texts(&answer, &neighbours_records(&logins));
        assert!(table.contains(NUMBER), "{said}: {table}");
        for said in [said, "in this answer: 1", "Account: neighbour"] {
            assert!(letter.contains(said), "{said}: {letter}");
        }
        assert!(!letter.contains("with other ports"), "{letter}");
    }
}

#[test]
fn an_account_that_the_order_also_asks_for_otherwise_loses_only_its_link_to_the_address() {
    let both = [Category::Phone, Category::Ip];
    let by_number = about_neighbour(&[Some(52002)], &format!("{NUMBER}, {SHARED}"), &both);
    let mut by_name = about_neighbour(&[Some(52002)], SHARED, &both);
    by_name.named.insert("neighbour".to_owned());
    for (answer, found_by) in [(by_number, Some(NUMBER)), (by_name, None)] {
        let [_, json, letter] = texts(&answer, &neighbours_records(&[Some(41001)]));
        let records: Vec<AnswerRecord> = serde_json::from_str(&json).unwrap();
        let links: Vec<_> = records.iter().map(|one| one.found_by.as_deref()).collect();
        assert_eq!(links, [found_by; 2]);
        assert!(
            letter.contains("We therefore attribute this address to nobody."),
            "{letter}"
        );
    }
}

/// Returns an ETSI order that contains `certificate`.
fn order_with_certificate(certificate: &str) -> String {
    include_str!("../encrypt-the-answer.xml").replace("CERTIFICATE", certificate)
}

#[test]
fn an_order_with_a_certificate_is_answered_encrypted_or_not_at_all() {
    let folder = tempfile::tempdir().unwrap();
    let profile = profile(folder.path());
    let folder = folder.path();
    let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
    let certificate = rcgen::CertificateParams::default()
        .self_signed(&key)
        .unwrap();
    let pem = certificate.pem();
    let base64: String = pem.lines().filter(|line| !line.starts_with('-')).collect();

    let order = folder.join("order.xml");
    let mut options = AnswerOptions {
        order: Some(order.clone()),
        ..AnswerOptions::default()
    };

    let view = view_about(&[SubjectPseudonym([1; 16])]);

    std::fs::write(&order, order_with_certificate(&base64)).unwrap();
    let answer = Answer::prepare(&profile, &view, &options).unwrap();
    assert_eq!(
        answer.only_for().unwrap().fingerprint,
        sha256(certificate.der())
    );

    let text = line(None);
    let kept = Kept {
        file: folder,
        text: &text,
    };

    let served = folder.join("served");
    answer.make(&kept).unwrap().write_served(&served).unwrap();
    let zip = crate::disclose::kept_packages::zipped(&served).unwrap();
    let zip = String::from_utf8_lossy(&zip);
    assert!(zip.contains("records.csv.p7m") && !zip.contains("192.0.2.7"));

    let upload = folder.join("clerk.pem");
    let clerks_key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
    let clerks = rcgen::CertificateParams::default()
        .self_signed(&clerks_key)
        .unwrap();
    std::fs::write(&upload, clerks.pem()).unwrap();

    let uploaded = AnswerOptions {
        encrypt_to: Some(upload),
        is_served: true,
        ..options.clone()
    };
    let chosen = || {
        let answer = Answer::prepare(&profile, &view, &uploaded).unwrap();
        answer.only_for().unwrap().fingerprint
    };
    assert_eq!(chosen(), sha256(certificate.der()));

    std::fs::write(&order, order_with_certificate("AAAA")).unwrap();
    assert_eq!(chosen(), sha256(clerks.der()));
    let stopped = Answer::prepare(&profile, &view, &options).err().unwrap();
    assert!(stopped.why.contains("no X.509 certificate"), "{stopped}");

    options.unencrypted = true;
    assert!(
        Answer::prepare(&profile, &view, &options)
            .unwrap()
            .only_for()
            .is_none()
    );
}

#[test]
fn an_account_without_records_is_named_only_where_that_is_certain() {
    let folder = tempfile::tempdir().unwrap();
    let people = [1, 2].map(|byte| SubjectPseudonym([byte; 16]));
    let view = view_about(&people);
    let answer =
        Answer::prepare(&profile(folder.path()), &view, &AnswerOptions::default()).unwrap();
    let printed = |text: &str| {
        let package = answer
            .make(&Kept {
                file: folder.path(),
                text,
            })
            .unwrap();
        pdf::text_of(&package.files[2].bytes).unwrap()
    };

    let first = line(Some(&people[0]));

    // The PDF's table wraps the name of a subject without a known account, so look only for the
    // digits of the pseudonym.
    let second = "02".repeat(8);
    assert!(printed(&first).contains(&second));

    // The records now name the account `alice`, which could be either subject, so the PDF must
    // not say that the second subject has no records.
    let renamed = printed(&first.replace(&unnamed(&people[0]), "alice"));
    assert!(!renamed.contains(&second), "{renamed}");
}

#[test]
fn a_withheld_note_does_not_lead_to_an_answer_in_clear_text() {
    let folder = tempfile::tempdir().unwrap();
    let mut view = view_about(&[SubjectPseudonym([1; 16])]);
    let mut note = CoverNote::default();
    note.certificates = Some(vec![b"a certificate".to_vec()]);
    note.bind(&mut view.request);
    let prepared = Answer::prepare(&profile(folder.path()), &view, &AnswerOptions::default());
    assert!(prepared.err().unwrap().what.contains("encrypted answer"));
}

#[test]
fn the_certificate_has_the_text_for_the_state_that_issued_the_order() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let sample = include_str!("../../../../../../config/profile-recipient.toml");
    let (usual, own) = sample.split_at(sample.find("#[certificate_texts.GB]").unwrap());
    let sample = format!("{usual}{}", own.replace('#', ""));
    let certificate = |sample: &str, forum: &str| {
        let mut profile = Profile::parse(sample, folder).unwrap();
        profile.recipient_key = None;
        profile.register = None;

        let mut view = view_about(&[SubjectPseudonym([1; 16])]);
        view.request.forum = forum.parse().unwrap();
        let answer = Answer::prepare(&profile, &view, &AnswerOptions::default()).unwrap();
        let kept = Kept {
            file: folder,
            text: "",
        };
        let package = answer.make(&kept).unwrap();
        let file = package.files.iter().find(|file| file.name == "answer.pdf");
        let text = pdf::text_of(&file.unwrap().bytes).unwrap();
        ["Witness statement", "4. I have worked", "perjury"].map(|words| text.contains(words))
    };

    assert_eq!(certificate(&sample, "GB"), [true, true, false]);
    assert_eq!(certificate(&sample, "US"), [false, false, true]);
    assert_eq!(certificate(&sample, "IE"), [false, false, false]);

    let replaced = sample.replace("texts.GB", "texts.US");
    assert_eq!(certificate(&replaced, "US"), [true, true, false]);
    for (right, wrong) in [("texts.GB", "texts.Britain"), ("declaration =", "oath =")] {
        let error = Profile::parse(&sample.replace(right, wrong), folder).unwrap_err();
        assert!(error.contains(wrong), "{error}");
    }
}

#[test]
fn the_pseudonyms_of_one_person_are_answered_as_one_account() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let profile = profile(folder);
    let key =
        bailiwick_threshold::PseudonymKey::new(1, [1; 32]).with_successor(&[2; 32], Minute(0));
    let people = [1, 2].map(|byte| SubjectPseudonym([byte; 16]));
    let text: String = key
        .all_pseudonyms(people[0])
        .map(|subject| line(Some(&subject)))
        .collect();
    let kept = Kept {
        file: folder,
        text: &text,
    };

    let answer = |people: &[SubjectPseudonym], has_note: bool| {
        let mut view = view_about(people);
        key.cover(&mut view.request.scope, &mut view.request.salt);
        let mut note = CoverNote::default();
        if has_note {
            note.aliases = key.aliases_in(&view.request.scope);
        }
        Answer::with_note(&profile, &view, &AnswerOptions::default(), note).unwrap()
    };

    for (name, count, has_note) in [("noted", 2, true), ("alone", 1, false)] {
        let answer = answer(&people[..count], has_note);
        answer
            .make(&kept)
            .unwrap()
            .write(&folder.join(name))
            .unwrap();
        assert_eq!(BTreeSet::from_iter(accounts_in(folder, name)).len(), 1);

        let asked = answer.lookups(&[]).into_iter().map(|lookup| lookup.account);
        assert_eq!(BTreeSet::from_iter(asked).len(), count);
    }

    assert!(answer(&people, false).make(&kept).is_err());
}

#[test]
fn a_former_holder_is_not_named_for_the_number_in_the_order() {
    let saved = serde_json::json!({
        "account": "neighbour", "record": "0b1c", "at": "2026-01-01T08:00:00Z",
        "kind": "phone", "value": NUMBER,
        "former_holder": [{"number": NUMBER, "confirmed_again": "2026-02-01T09:41:00Z"}],
    });

    let folder = tempfile::tempdir().unwrap();
    let subject = SubjectPseudonym([1; 16]);
    let mut view = view_about(&[subject]);
    view.request.scope[0].categories = vec![Category::Phone];

    let mut note = CoverNote::default();
    let person = Person {
        account: None,
        found_by: Some(NUMBER.to_owned()),
    };
    note.people.insert(subject, person);

    let options = AnswerOptions {
        language: Some(Language::English),
        ..AnswerOptions::default()
    };
    let mut answer = Answer::with_note(&profile(folder.path()), &view, &options, note).unwrap();
    answer
        .people
        .values_mut()
        .for_each(|person| person.account = Some("neighbour".to_owned()));

    let file = folder.path();
    let text = saved.to_string();
    let package = answer.make(&Kept { file, text: &text }).unwrap();
    assert_eq!(package.records, 0);

    let letter = package.files.iter().find(|file| file.name == "answer.pdf");
    let letter = pdf::text_of(&letter.unwrap().bytes)
        .unwrap()
        .replace('\n', " ");
    assert!(letter.contains("Not attributed"), "{letter}");
    assert!(letter.contains("again for 2026-02-01 09:41"), "{letter}");
    assert!(
        !letter.contains("neighbour") && !letter.contains("No records"),
        "{letter}"
    );

    // Saved records have only the mark, and give the same package.
    let mut opened = crate::disclose::opened::DisclosedRecord {
        index: 0,
        record: "0b1c".to_owned(),
        kind: "phone",
        value: NUMBER.to_owned(),
        port: None,
        circumstances: None,
        at: "2026-01-01T08:00:00Z".to_owned(),
        in_force: None,
        elsewhere: serde_json::from_value(saved.clone()).unwrap(),
        doubt: None,
        storage: None,
        account_deleted_at: None,
        earlier_account_deleted_at: None,
        account: "neighbour".to_owned(),
        subject: Some(unnamed(&subject)),
    };
    answer.blank_former_holder(&mut opened);

    let blank = serde_json::json!({
        "index": 0, "record": "", "kind": "phone", "value": "", "at": "",
        "account": unnamed(&subject), "subject": unnamed(&subject),
        "former_holder": saved["former_holder"],
    });
    assert_eq!(serde_json::to_value(&opened).unwrap(), blank);

    let manifest = package.manifest();
    let text = &blank.to_string();
    let kept = Kept { file, text };
    assert_eq!(answer.make(&kept).unwrap().manifest(), manifest);

    answer.people.get_mut(&unnamed(&subject)).unwrap().account = None;
    answer.add_kept_accounts(&kept).unwrap();
    assert_eq!(answer.lacking_accounts(true), None);
    assert_eq!(answer.make(&kept).unwrap().manifest(), manifest);

    // The package's own records no longer show why the account is missing.
    let refusal = answer.make(&Kept { file, text: "[]" }).err().unwrap();
    assert!(refusal.why.contains("former holder"), "{refusal}");
}

#[test]
fn a_kept_package_is_handed_out_signed_and_without_a_second_letter() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path();
    let view = view_about(&[SubjectPseudonym([1; 16])]);
    let profile = profile(file);
    let answer = Answer::prepare(&profile, &view, &AnswerOptions::default()).unwrap();
    let text = &line(None);
    let kept = file.join("kept");
    let package = answer.make(&Kept { file, text }).unwrap();
    package.write_served(&kept).unwrap();

    let handout = answer.handout();
    for has_letter in [true, false] {
        let packed = handout.archive(&kept, has_letter).unwrap().unwrap();
        let zip = String::from_utf8_lossy(&packed.bytes);
        assert!(zip.contains("192.0.2.7") && zip.contains("manifest.json.p7s"));
        assert_eq!(zip.contains("answer.pdf"), has_letter);
        assert_eq!(packed.new_manifest.is_none(), has_letter);
    }

    std::fs::write(kept.join("records.csv"), "changed").unwrap();
    assert!(handout.archive(&kept, true).is_err());
    assert!(handout.archive(&file.join("gone"), true).unwrap().is_none());
}

/// The register is read when a kept package is handed out, so a corrected form needs no second
/// opening.
#[test]
fn every_encrypted_file_has_the_form_that_the_register_names() {
    const OAEP: &[u8] = b"\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x01\x07";
    let is_oaep = |file: &[u8]| file.windows(OAEP.len()).any(|part| part == OAEP);
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path();
    let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_RSA_SHA256).unwrap();
    let certificate = rcgen::CertificateParams::default().self_signed(&key);
    std::fs::write(file.join("court.pem"), certificate.unwrap().pem()).unwrap();

    let options = AnswerOptions {
        encrypt_to: Some(file.join("court.pem")),
        ..AnswerOptions::default()
    };
    let mut view = view_about(&[SubjectPseudonym([1; 16])]);
    view.request.authority = "tribunal-paris".parse().unwrap();

    let mut profile = profile(file);
    profile.register = Some(file.join("register.toml"));
    let sample = include_str!("../../../../../../config/register.toml");
    let text = &line(None);
    for form in ["oaep", "pkcs1"] {
        let register = sample.replace(
            "# encryption = \"pkcs1\"",
            &format!("encryption = {form:?}"),
        );
        std::fs::write(file.join("register.toml"), register).unwrap();

        let answer = Answer::prepare(&profile, &view, &options).unwrap();
        let package = answer.make(&Kept { file, text }).unwrap();
        package.write_served(&file.join(form)).unwrap();

        let written = std::fs::read(file.join(form).join("encrypted/answer.pdf.p7m")).unwrap();
        let first = answer.handout().archive(&file.join("oaep"), true).unwrap();
        let handed_out = first.unwrap().bytes;
        assert_eq!(
            [is_oaep(&written), is_oaep(&handed_out)],
            [form == "oaep"; 2]
        );
        assert!(!String::from_utf8_lossy(&handed_out).contains("192.0.2.7"));
    }
}

#[test]
fn a_result_rests_on_the_searched_minutes_of_each_address() {
    let folder = tempfile::tempdir().unwrap();
    let view = view_about(&[SubjectPseudonym([1; 16])]);
    let mut answer =
        Answer::prepare(&profile(folder.path()), &view, &AnswerOptions::default()).unwrap();

    // The search has found an account for the order's phone number, but none for its address.
    answer.is_found = true;
    answer.people = [(
        "found".to_owned(),
        Person::named("+491713920001".to_owned()),
    )]
    .into();
    let used = AddressUse {
        port: Some(4001),
        at: Some(Minute(1000).start()),
        is_whole_minute: true,
    };
    let note = AddressNote {
        uses: vec![used],
        ..AddressNote::default()
    };
    answer.addresses = [("192.0.2.7".parse().unwrap(), note)].into();

    let period = Period {
        from: Minute(990).start(),
        to: Minute(1020).start(),
    };
    for (ordered, from, to) in [(Some(period), 990, 1020), (None, 998, 1003)] {
        answer.cover.ordered = ordered;
        let lines = answer.lines_with_search(&view);
        let further: Vec<_> = lines[view.request.scope.len()..]
            .iter()
            .map(|line| (line.categories[0], line.from.0, line.to.0))
            .collect();
        assert_eq!(
            further,
            [(Category::Ip, from, to), (Category::Phone, 0, u32::MAX)]
        );
    }
}
