//! Tests the choice of the jurisdiction and the minute. A story runs the look-ups against a cluster.

use bailiwick_envelope::case::Awaited;
use bailiwick_envelope::extensions::RequestProperties;
use bailiwick_policy::Order;
use bailiwick_testkit::requests::{in_review, request};
use bailiwick_types::Timestamp;

use super::*;
use crate::entry::tests::ORDER;
use crate::submission::SubmissionError;

const END: Minute = Minute(100);

fn places() -> [Jurisdiction; 3] {
    ["DE", "FR", "US"].map(|code| code.parse().expect("a state"))
}

/// Ada has moved to France, Bob has the same minute in both states, and the US do not answer.
fn replies() -> LastAddresses {
    let [de, fr, us] = places();
    let reply = |ada, bob| {
        [
            ("ada".to_owned(), Minute(ada)),
            ("bob".to_owned(), Minute(bob)),
        ]
        .into()
    };
    LastAddresses {
        minutes: [(de, reply(10, 30)), (fr, reply(20, 30))].into(),
        unasked: [(us, "it did not answer".to_owned())].into(),
        timed_out: [us].into(),
    }
}

#[test]
fn only_the_jurisdiction_with_the_newest_address_opens_one() {
    let ([de, fr, us], found) = (places(), replies());
    let starts = |account| [de, fr].map(|place| found.start(place, account, END).0);
    assert_eq!(starts("ada"), [99, 20], "Germany learns no minute");
    assert_eq!(starts("bob"), [30, 30]);
    assert_eq!(starts("eve"), [0, 0]);

    let mut holdings = Holdings {
        looked: [(de, [2].into()), (fr, [].into()), (us, [].into())].into(),
        ..Holdings::default()
    };
    found.add_to(&mut holdings, &["ada", "bob", "eve"].map(str::to_owned));
    assert_eq!(
        holdings.looked,
        [(de, [1, 2].into()), (fr, [0, 1].into())].into()
    );
    assert!(holdings.unknown.contains_key(&us));
}

#[test]
fn a_minute_that_was_opened_in_one_jurisdiction_excludes_another_elsewhere() {
    let subject = SubjectPseudonym([1; 16]);
    let accounts = [("ada".to_owned(), [subject].into())].into();
    for (place, from, end, is_other) in [
        ("DE", 10, END, true),
        ("FR", 20, END, false),
        ("DE", 99, END, false),
        ("DE", 0, END, false),
        ("DE", 5, Minute(6), true),
    ] {
        let mut earlier = request(place);
        earlier.scope = vec![ScopeLine {
            from: Minute(from),
            ..whole_window(subject, end)
        }];
        let mut properties = RequestProperties::under_keys(1);
        properties.is_for_last_address = true;
        properties.bind(&mut earlier, [1; 32]);
        assert_eq!(
            replies().has_other_minute(&earlier, &accounts),
            is_other,
            "{place} {from}"
        );
    }
}

#[test]
fn an_order_with_only_a_date_keeps_the_cutoff_of_its_first_entry() {
    let (head, _) = ORDER.split_once("\"scope\"").expect("a scope");
    let scope = r#"{"subjects": ["ada"], "kinds": ["ip"], "purpose": "identify",
        "last_address": true, "day_end": "2026-11-24T00:00:00Z"}"#;
    let order = Order::parse(&format!("{head}\"scope\": {scope}}}")).expect("an order");
    let cutoff = order.scope.last_address.expect("a cut-off");
    let at = |time| Timestamp::parse_rfc3339(&format!("2026-11-23T{time}:00Z")).expect("a time");
    for (place, first, expected) in [
        ("DE", "10:00", "10:01"),
        ("FR", "14:55", "14:56"),
        ("FR", "10:00", "15:01"),
    ] {
        let mut earlier = in_review(request(place), Awaited::Recipient);
        earlier.logged_at = at(first);
        let own = (places()[0], cutoff.end(at("15:00")));
        let found = end_of_order(cutoff, own, [&earlier].into_iter());
        assert_eq!(found, at(expected).minute());
    }
}

#[test]
fn a_jurisdiction_without_an_address_does_not_learn_that_another_has_one() {
    let ([.., us], mut found) = (places(), replies());
    found.minutes.insert(us, BTreeMap::new());
    assert_eq!(found.start(us, "ada", END), found.start(us, "eve", END));
}

#[test]
fn no_address_is_opened_while_a_jurisdiction_that_accepts_the_order_is_silent() {
    let [de, fr, us] = places();
    let check = |here, silent: Option<Jurisdiction>| {
        replies().check_answered(here, &["ada".to_owned()], silent.into_iter())
    };
    assert!(matches!(check(fr, Some(us)), Err(FitError::EntriesUnknown(place)) if place == us));
    assert!(check(fr, None).is_ok());
    assert!(check(de, Some(us)).is_ok(), "Germany opens no address");
}

#[test]
fn a_jurisdiction_that_was_silent_opens_no_second_minute_when_it_returns() {
    let ([.., us], mut found) = (places(), replies());
    let subject = SubjectPseudonym([1; 16]);
    let accounts = [("ada".to_owned(), [subject].into())].into();
    let mut emergency = request("FR");
    emergency.scope = vec![ScopeLine {
        from: Minute(20),
        ..whole_window(subject, END)
    }];
    let mut properties = RequestProperties::under_keys(1);
    properties.is_for_last_address = true;
    properties.bind(&mut emergency, [1; 32]);
    for (minute, is_refused) in [(15, false), (40, true)] {
        let reply = BTreeMap::from([("ada".to_owned(), Minute(minute))]);
        found.minutes.insert(us, reply);
        assert_eq!(found.has_other_minute(&emergency, &accounts), is_refused);
    }

    // The US can still open the address of an account for which France has opened none.
    let earlier = vec![(in_review(emergency, Awaited::Recipient), accounts)];
    let names = ["ada", "eve"].map(str::to_owned);
    assert!(found.has_nothing_to_open(us, &names, &earlier));
    found
        .minutes
        .entry(us)
        .or_default()
        .insert("eve".to_owned(), Minute(40));
    assert!(!found.has_nothing_to_open(us, &names, &earlier));
}

#[test]
fn a_login_after_the_lookup_has_its_own_error() {
    for is_for_last_address in [true, false] {
        let failure = CallFailure::Refused(bailiwick_api::Refusal::Rejected {
            code: bailiwick_types::RejectionCode::RequestState,
            message: String::new(),
        });
        let error = SubmissionError::of_submit(failure, is_for_last_address);
        assert_eq!(
            matches!(error, SubmissionError::LaterAddress),
            is_for_last_address
        );
    }
}
