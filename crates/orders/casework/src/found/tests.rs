//! Tests the file of search results as a whole.

use std::assert_matches;

use bailiwick_envelope::block::BatchManifest;
use bailiwick_envelope::header::{HeaderBody, SessionHeader};
use bailiwick_envelope::label::Label;
use bailiwick_envelope::search::FoundRecord;
use bailiwick_envelope::{Canonical, Signature, SigningKey};
use bailiwick_policy::Order;
use bailiwick_threshold::{Identifier, PseudonymKey};
use bailiwick_types::{Digest, KeyId, Minute, Name, RecordId, SessionNonce, ShardId, Timestamp};

use super::*;
use crate::entry::tests::ORDER;

pub(super) fn searched(people: &[u8]) -> Searched {
    let person = |first: &u8| FoundPerson {
        subject: SubjectPseudonym([*first; 16]),
        key: None,
        aliases: Vec::new(),
        is_doubtful: false,
        late_end: None,
        records: 1,
        first: "2026-12-01T08:00:00Z".to_owned(),
        last: "2026-12-01T08:00:00Z".to_owned(),
        confirmations: Vec::new(),
        proofs: Vec::new(),
        logins: Vec::new(),
    };
    let people = people.iter().map(person).collect();
    Searched::new(SubjectPseudonym([9; 16]), Category::Ip, people)
}

pub(super) fn file(searched: Vec<Searched>) -> FoundFile {
    FoundFile {
        format: FORMAT.to_owned(),
        request: RequestId([1; 32]),
        jurisdiction: "DE".parse().expect("a jurisdiction"),
        searched,
        sessions: Vec::new(),
        incomplete: false,
        most_people: 0,
        elsewhere: BTreeMap::new(),
    }
}

#[test]
fn a_person_who_was_found_under_two_keys_counts_once() {
    let key = PseudonymKey::new(1, [1; 32]).with_successor(&[2; 32], Minute(0));
    let mut order = Order::parse(ORDER).expect("an order");
    order.scope.subjects = vec!["203.0.113.7".to_owned()];

    let (start, _) = order.scope.minutes();
    let first = SubjectPseudonym([1; 16]);
    let records = [1, 2].map(|number| {
        let mut login = record(start.0 + u32::from(number) - 1, 1);
        login.label.category = Category::Ip;
        login.label.pseudonym_version = number;
        login.label.subject = key.pseudonym_under(number, first);
        login
    });

    let address = Identifier::parse("203.0.113.7").expect("an address");
    let mut file = file(Vec::new());
    let people = people(records.iter(), &mut file.sessions);
    file.searched = vec![Searched::new(address.pseudonym(&key), Category::Ip, people)];

    let file = FoundFile::parse(&serde_json::to_string(&file).expect("JSON")).expect("a file");

    let (_, result) = &file.people_of(&order, &key).expect("people")[0];
    assert!(file.searched[0].mixes_keys() && !result.mixes_keys());
    assert_eq!(
        (result.accounts_found(), result.people[0].subject),
        (1, first)
    );

    let proofs = file
        .proofs(&order, None, &key, &[])
        .expect("no choice is needed");
    assert!(proofs.iter().map(|(_, proof)| proof).eq(&records));
    assert!(
        file.people_of(&order, &PseudonymKey::new(1, [1; 32]))
            .is_err()
    );
}

/// Returns a phone record that was confirmed in `minute` and stored in key period `period`.
fn record(minute: u32, period: u8) -> FoundRecord {
    let jurisdiction: Jurisdiction = "DE".parse().expect("a jurisdiction");
    let edge: Name = "edge-1".parse().expect("a name");
    let body = HeaderBody {
        suite: 1,
        kid: KeyId([period; 32]),
        shard: ShardId::home(jurisdiction),
        edge: edge.clone(),
        edge_certificate: Digest::default(),
        nonce: SessionNonce([1; 16]),
        opened_at: Timestamp(u64::from(period)),
        expires_at: Timestamp(u64::from(period) + 1),
        max_block: 1,
        commitments: Vec::new(),
    };

    let header = SessionHeader::sign(body, Vec::new(), &SigningKey::from_bytes(&[1; 32]));
    let label = Label {
        sid: header.id(),
        block: 0,
        index: 0,
        jurisdiction,
        edge,
        record: RecordId([1; 16]),
        pseudonym_version: 1,
        subject: SubjectPseudonym([1; 16]),
        category: Category::Phone,
        minute: Minute(minute),
    };

    let manifest = BatchManifest {
        sid: label.sid,
        block: 0,
        count: 1,
        root: Digest::default(),
        previous: Digest::default(),
        edge_time: Timestamp(1),
    };

    FoundRecord {
        header,
        manifest,
        signature: Signature([1; 64]),
        label,
        alpha: Digest::default(),
        ciphertext: Vec::new(),
        proof: Vec::new(),
        values: Vec::new(),
    }
}

/// A review may take weeks, and an approver cannot check a proof once it has destroyed the keys
/// of the record's period.
#[test]
fn the_proof_is_in_time_and_its_keys_last_longest() {
    for (records, end, proof) in [
        // The number was confirmed again before the order's window ended, and once more after
        // it.
        ([(2, 1), (5, 2), (9, 3)], 9, 5),
        // The number was confirmed three times, and the last two confirmations are in the same
        // key period. Only the last is too late for the order's window.
        ([(2, 1), (5, 2), (9, 2)], 9, 5),
        // The earliest confirmation was imported last.
        ([(2, 3), (5, 1), (7, 2)], 9, 2),
    ] {
        let records = records.map(|(minute, period)| record(minute, period));
        let minute = people(records.iter(), &mut Vec::new())[0]
            .proof(Minute(end), Some(Timestamp(1)))
            .map(|record| record.label.minute);
        assert_eq!(minute, Ok(Minute(proof)));
    }
}

#[test]
fn a_holder_is_proven_by_a_record_from_before_the_order_if_there_is_one() {
    let mut records = [record(2, 1), record(5, 2)];
    records[1].manifest.edge_time = Timestamp::from_seconds(9);
    let person = &people(records.iter(), &mut Vec::new())[0];
    for (issued_at, proof) in [(8, 0), (9, 1)] {
        let issued_at = Some(Timestamp::from_seconds(issued_at));
        assert_eq!(
            person.proof(Minute(9), issued_at).as_ref(),
            Ok(&records[proof])
        );
    }
}

#[test]
fn a_key_period_can_prove_both_an_early_and_a_late_link() {
    for (minute, is_latest) in [(2, false), (5, true), (7, true)] {
        let early = record(5, 1);
        let mut late = record(minute, 1);
        late.manifest.edge_time = Timestamp::from_seconds(9);
        let person = &people([&late, &early].into_iter(), &mut Vec::new())[0];
        for issued_at in [8, 9].map(Timestamp::from_seconds) {
            assert_eq!(person.proof(Minute(9), Some(issued_at)), Ok(early.clone()));
        }
        assert_eq!(person.proof(Minute(9), None) == Ok(late), is_latest);
    }
}

#[test]
fn a_doubtful_holder_is_proven_by_the_suspect_record_of_its_minute() {
    let forged = record(5, 1);
    let mut sound = record(5, 1);
    sound.manifest.edge_time = Timestamp::from_seconds(9);
    let mut person = people([&forged, &sound].into_iter(), &mut Vec::new()).remove(0);
    person.confirmations = person.confirmations();
    person.confirmations[0].stored.suspect = true;
    assert_eq!(person.proof(Minute(9), None), Ok(forged));
}

#[test]
fn many_confirmations_in_one_key_period_keep_few_proofs() {
    let mut records: Vec<FoundRecord> = (0..100).map(|minute| record(minute, 1)).collect();
    records[50].manifest.edge_time = Timestamp::from_seconds(9);
    let person = &people(records.iter(), &mut Vec::new())[0];
    assert_eq!(person.proofs.len(), 17);
    assert_eq!(person.proof(Minute(51), None).as_ref(), Ok(&records[50]));
}

/// The user must choose explicitly, because a request about the wrong subject would disclose
/// that subject's data.
#[test]
fn several_matches_require_an_explicit_choice() {
    let subjects = |searched: &Searched, chosen: &[&str]| {
        let chosen: Vec<String> = chosen.iter().map(|prefix| (*prefix).to_owned()).collect();
        let people = searched.clone().choose_people(&chosen);
        people.map(|people| {
            people
                .iter()
                .map(|person| person.subject.0[0])
                .collect::<Vec<_>>()
        })
    };
    assert_eq!(subjects(&searched(&[]), &[]), Ok(Vec::new()));
    assert_eq!(subjects(&searched(&[1]), &[]), Ok(vec![1]));

    let several = searched(&[1, 2]);
    let nobody = Err(FoundError::Choice(Box::new(several.clone())));
    assert_eq!(subjects(&several, &[]), nobody);
    assert_eq!(subjects(&several, &["02020202"]), Ok(vec![2]));
    assert_eq!(subjects(&several, &["02"]), nobody, "too short to be sure");

    assert!(!file(vec![searched(&[1]), searched(&[2])]).has_choice());
    assert!(file(vec![searched(&[1]), several]).has_choice());
}

#[test]
fn every_account_that_used_an_address_is_counted_once() {
    let address = "203.0.113.7";
    let key = PseudonymKey::new(1, [1; 32]);
    let order = Order::parse(&ORDER.replace("account-4711", address)).expect("an order");
    let search = |people: &[u8]| {
        let mut searched = searched(people);
        searched.identifier = Identifier::parse(address)
            .expect("no account")
            .pseudonym(&key);

        for person in &mut searched.people {
            person.first = order.scope.from.to_string();
        }

        file(vec![searched])
    };

    let counts = count_accounts(&[search(&[1, 2]), search(&[2, 3])], &order, &key);
    assert_eq!(
        Vec::from_iter(counts.values().map(|count| count.found)),
        [3]
    );
}

/// A request opens the logins between the two proofs, so they must enclose all that matched.
#[test]
fn the_proofs_of_an_address_are_its_first_and_last_login() {
    let address = "203.0.113.7";
    let key = PseudonymKey::new(1, [1; 32]);
    let order = Order::parse(&ORDER.replace("account-4711", address)).expect("an order");
    let (Minute(start), _) = order.scope.minutes();
    let logins =
        [(start - 1, 1), (start, 1), (start + 1, 2), (start + 2, 1)].map(|(minute, period)| {
            let mut login = record(minute, period);
            login.label.category = Category::Ip;
            login
        });

    let mut whole = file(Vec::new());
    let identifier = Identifier::parse(address)
        .expect("no account")
        .pseudonym(&key);
    let users = people(logins.iter(), &mut whole.sessions);
    whole
        .searched
        .push(Searched::new(identifier, Category::Ip, users));
    assert_eq!(whole.sessions.len(), 2);

    let ends = [1, 3].map(|index| (address.to_owned(), logins[index].clone()));
    for written in [whole.clone().brief(&order), whole] {
        let read = FoundFile::parse(&serde_json::to_string(&written).expect("JSON"));
        let proofs = read.expect("a file").proofs(&order, None, &key, &[]);
        assert_eq!(proofs, Ok(ends.to_vec()));
    }
}

/// A subject who got the number after the order's window must not be matched.
#[test]
fn later_holders_of_a_number_are_excluded() {
    let first = Timestamp::parse_rfc3339("2026-12-01T08:00:00Z").expect("an instant");
    let found = |end: Minute| searched(&[1]).within_window(Minute(0), end).people.len();
    assert_eq!(found(first.minute()), 0);
    assert_eq!(found(Minute(first.minute().0 + 1)), 1);
}

#[test]
fn a_reused_number_leads_to_its_holder_during_the_window() {
    let mut number = searched(&[1, 2]);
    number.kind = Category::Phone;
    let confirmed = |at, until| Confirmation {
        at,
        until,
        ..Confirmation::default()
    };

    // The first account's backend never said that it had lost the number.
    number.people[0].confirmations = vec![confirmed(10, None), confirmed(70, None)];
    number.people[1].confirmations = vec![confirmed(30, Some(50))];

    for (window, holders) in [
        ((0, 10), &[][..]),
        ((15, 30), &[1]),
        ((29, 31), &[1, 2]),
        // The number may have changed hands at any second of its minute.
        ((30, 31), &[1, 2]),
        ((31, 32), &[2]),
        ((40, 60), &[2]),
        ((50, 70), &[]),
        ((80, 90), &[1]),
    ] {
        let during = number.within_window(Minute(window.0), Minute(window.1));
        let found: Vec<u8> = during
            .people
            .iter()
            .map(|person| person.subject.0[0])
            .collect();
        assert_eq!(found, holders, "{window:?}");
    }
}

#[test]
fn a_repeated_order_means_the_holder_of_its_first_minute() {
    let number = "+33612345678";
    let key = PseudonymKey::new(1, [1; 32]);
    let (head, _) = ORDER.split_once("\"scope\"").expect("a scope");
    let scope =
        format!(r#"{{"subjects": ["{number}"], "kinds": ["phone"], "purpose": "identify"}}"#);
    let order = Order::parse(&format!("{head}\"scope\": {scope}}}")).expect("an order");
    let first_minute = order.scope.minutes().0.0 + 60;

    // The holder confirms the number again after the first search, and then somebody else gets it.
    let held = record(first_minute, 1);
    let again = record(first_minute + 1, 2);
    let mut taken = record(first_minute + 9, 3);
    taken.label.subject = SubjectPseudonym([2; 16]);

    let named = Identifier::parse(number).expect("no account");
    let found = file(vec![Searched::new(
        named.pseudonym(&key),
        Category::Phone,
        people([&held, &again, &taken].into_iter(), &mut Vec::new()),
    )]);
    let uncut = found.proofs(&order, None, &key, &[]);
    assert_matches!(uncut, Err(FoundError::Choice(_)));

    for mut file in [found.clone().brief(&order), found] {
        file.keep_until(Minute(first_minute));
        let proofs = file.proofs(&order, None, &key, &[]);
        assert_eq!(proofs, Ok(vec![(number.to_owned(), held.clone())]));

        file.keep_until(Minute(first_minute - 1));
        assert!(!file.has_people());
    }
}

/// The clerks' console stores and sends only the reduced search results that `brief` returns,
/// so they must still prove who had the number.
#[test]
fn brief_keeps_one_proof_per_holder_in_time() {
    let number = "+33612345678";
    let key = PseudonymKey::new(1, [1; 32]);
    let order = |number| Order::parse(&ORDER.replace("account-4711", number));
    let [other, order] = ["+33612345679", number].map(|subject| order(subject).expect("an order"));
    let (_, Minute(end)) = order.scope.minutes();
    let [first, last, mut late] =
        [(end - 9, 1), (end - 1, 2), (end, 3)].map(|(minute, period)| record(minute, period));
    late.label.subject = SubjectPseudonym([2; 16]);

    let named = Identifier::parse(number).expect("no account");
    let found = file(vec![Searched::new(
        named.pseudonym(&key),
        Category::Phone,
        people([&first, &last, &late].into_iter(), &mut Vec::new()),
    )]);
    let brief = found.clone().brief(&order);
    let [person] = &brief.searched[0].people[..] else {
        panic!("{:?}", brief.searched);
    };
    assert_eq!(person.proofs, [hex::encode(last.to_bytes())]);

    let proven = Ok(vec![(number.to_owned(), last)]);
    for file in [found, brief] {
        assert_eq!(file.proofs(&order, None, &key, &[]), proven);
        let account = ["account-4711".to_owned()];
        let nobody = file.proofs(&order, Some(&account), &key, &[]);
        assert_eq!(nobody, Ok(Vec::new()), "only the account is asked about");
        let mistaken = file.proofs(&other, None, &key, &[]);
        assert_eq!(mistaken, Err(FoundError::OtherOrder));
    }
}

/// A phone number can be written in two forms. A second account took the number over in the
/// other form, and gave it up before the order's window, so the order matches neither account.
#[test]
fn brief_keeps_the_holder_who_ended_a_claim_under_another_form() {
    let number = "+541123456789";
    let key = PseudonymKey::new(1, [1; 32]);
    let order = Order::parse(&ORDER.replace("account-4711", number)).expect("an order");
    let (Minute(start), _) = order.scope.minutes();

    let form = |digits: &str, person: u8, at: u32, until: Option<u32>| {
        let mut form = searched(&[person]);
        form.identifier = Identifier::Phone(digits.to_owned()).pseudonym(&key);
        form.kind = Category::Phone;
        form.people[0].confirmations = vec![Confirmation {
            at,
            until,
            ..Confirmation::default()
        }];

        form
    };

    let found = file(vec![
        form("541123456789", 1, start - 90, None),
        form("5491123456789", 2, start - 60, Some(start - 30)),
    ]);
    for file in [found.clone().brief(&order), found] {
        let holders = file.people_of(&order, &key).expect("searched");
        assert_eq!(holders[0].1.people, []);
    }
}

/// If a phone number can be written in two forms and a search finds a different subject for
/// each, the user must choose between the subjects.
#[test]
fn both_forms_of_a_number_have_one_list_of_people() {
    let key = PseudonymKey::new(1, [1; 32]);
    let form = |digits: &str, people: &[u8]| Searched {
        identifier: Identifier::Phone(digits.to_owned()).pseudonym(&key),
        kind: Category::Phone,
        ..searched(people)
    };
    let results = file(vec![
        form("541123456789", &[1]),
        form("5491123456789", &[1, 2]),
    ]);
    let found = results
        .searched_for("+541123456789", &key)
        .expect("searched");
    let records: Vec<usize> = found.people.iter().map(|person| person.records).collect();
    assert_eq!(records, [2, 1]);
    assert_matches!(found.choose_people(&[]), Err(FoundError::Choice(_)));
}

#[test]
fn a_person_who_fits_two_addresses_is_chosen_with_the_option_that_the_error_suggests() {
    let addresses = ["203.0.113.7", "2001:db8::7"];
    let results = addresses.map(|address| (address.to_owned(), searched(&[1, 2])));
    let error = choice::of_target(&["01010101".to_owned()], addresses[0], &results)
        .expect_err("the choice is ambiguous");
    let failure = crate::correspondence::found::not_entered("found.json".as_ref(), error);
    let options = "--person 01010101@203.0.113.7, --person 01010101@2001:db8::7";
    assert!(failure.to_string().contains(options), "{failure}");

    let choices = [choice_for("01010101", addresses[1])];
    let chosen = addresses.map(|address| choice::of_target(&choices, address, &results));
    assert_eq!(chosen, [Ok(Vec::new()), Ok(vec!["01010101".to_owned()])]);
}
