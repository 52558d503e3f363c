//! Tests the choice of the jurisdiction and the minute. A story runs the look-ups against a
//! cluster.

use bailiwick_envelope::case::Awaited;
use bailiwick_envelope::extensions::RequestProperties;
use bailiwick_policy::Order;
use bailiwick_testkit::requests::{in_review, request};
use bailiwick_types::Timestamp;

use bailiwick_types::RequestState;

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
fn an_order_keeps_its_minute_in_each_jurisdiction() {
    let [de, fr, _] = places();
    let start = |place, opened| replies().start_after(place, "ada", END, &[Minute(opened)].into());
    assert_eq!(
        start(de, 10),
        Some(Minute(10)),
        "France was silent at first"
    );
    assert_eq!(start(de, 99), Some(Minute(99)));
    assert_eq!(start(fr, 20), Some(Minute(20)));
    assert_eq!(start(de, 5), None);
    assert_eq!(start(fr, 15), None);
}

#[test]
fn a_request_that_can_release_nothing_has_opened_no_minute() {
    let subject = SubjectPseudonym([1; 16]);
    let mut earlier = request("DE");
    earlier.generation = 1;
    earlier.scope = vec![whole_window(subject, END)];

    let mut properties = RequestProperties::under_keys(1);
    properties.is_for_last_address = true;
    properties.bind(&mut earlier, [1; 32]);

    for (state, generation, asked, count) in [
        (RequestState::InReview, 1, subject, 1),
        (RequestState::InReview, 2, subject, 0),
        (RequestState::Withdrawn, 1, subject, 0),
        (RequestState::InReview, 1, SubjectPseudonym([2; 16]), 0),
    ] {
        let mut view = in_review(earlier.clone(), Awaited::Recipient);
        view.state = state;
        let opened = opened_minutes(&[view], generation, &[asked].into());
        assert_eq!(opened.len(), count, "{state}, generation {generation}");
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
    let mut earlier = [in_review(request("DE"), Awaited::Recipient)];
    earlier[0].logged_at = at("10:00");
    earlier[0].request.reference = "1 Js 47/26".to_owned();

    for (reference, expected) in [
        ("1 Js 47/26", "10:01"),
        ("1JS 47-26", "10:01"),
        ("1 Js 48/26", "15:01"),
    ] {
        let end = end_of_order(cutoff, reference, cutoff.end(at("15:00")), &earlier);
        assert_eq!(end, at(expected).minute(), "{reference}");
    }
}

#[test]
fn a_jurisdiction_without_an_address_does_not_learn_that_another_has_one() {
    let ([.., us], mut found) = (places(), replies());
    found.minutes.insert(us, BTreeMap::new());
    assert_eq!(found.start(us, "ada", END), found.start(us, "eve", END));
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
