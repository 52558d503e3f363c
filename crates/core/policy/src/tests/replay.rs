//! Tests replays: the sample requests under the sample policies, drafts that give different
//! results, and invalid files.

use std::assert_matches;

use super::world::{SHIPPED, shipped};
use crate::Policy;
use crate::replay::{ReplayError, parse_past_requests};

const PAST: &str = include_str!("../../../../../config/policies/past-requests.json");
/// The German and the European sample have the same forum, so they cannot share a file.
const GERMAN: &str = include_str!("../../../../../config/policies/past-requests-DE.json");

#[test]
fn the_shipped_policies_do_what_the_shipped_requests_expect() {
    for (name, _) in SHIPPED {
        let past = parse_past_requests(if name == "DE" { GERMAN } else { PAST }).unwrap();
        let policy = shipped(name);
        let mut count = 0;
        for request in past.iter().filter(|request| request.is_under(&policy)) {
            let evaluation = request.evaluate(&policy);
            let is = evaluation.disposition().to_string();
            assert_eq!(
                Some(is.as_str()),
                request.expected(),
                "{}: {:?}",
                request.label(),
                evaluation.objection()
            );
            count += 1;
        }

        assert!(count >= 8, "{name} has {count} requests");
    }
}

/// A draft that is not in force yet is replayed as if it had been.
#[test]
fn replay_shows_where_a_draft_decides_differently() {
    let text = SHIPPED[0].1;
    let draft = text
        .replace("2026-08-18T00:00:00Z", "2030-01-01T00:00:00Z")
        .replace("\"insult\", ", "")
        .replace("\"other\", ", "")
        .replace("max_subjects = 50", "max_subjects = 60");

    let current = shipped("EU");
    let draft = Policy::parse(&draft).unwrap();
    let past = parse_past_requests(PAST).unwrap();
    let otherwise: Vec<_> = past
        .iter()
        .filter(|request| request.forum() == current.jurisdiction())
        .filter(|request| {
            request.evaluate(&current).disposition() != request.evaluate(&draft).disposition()
        })
        .map(|request| request.label())
        .collect();
    assert_eq!(otherwise, ["eu-speech", "eu-overbroad"]);
}

#[test]
fn files_that_cannot_be_replayed_name_request_and_field() {
    for (from, to, expected) in [
        ("2026-09-01T10:00:00Z", "yesterday", "received_at"),
        ("\"purpose\": \"identify\",", "", "scope.purpose"),
        (
            "\"cap\": 50",
            "\"cap\": 50, \"cap\": 51",
            "duplicate field cap",
        ),
        ("\"cap\": 50", "\"cap\": NaN", "invalid JSON"),
        ("\"cap\": 50", "\"cup\": 50", "unknown field cup"),
    ] {
        let text = PAST.replacen(from, to, 1);
        assert_ne!(text, PAST, "{from}");
        let error = parse_past_requests(&text).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }

    let long = " ".repeat(crate::replay::REPLAY_BYTES + 1);
    assert_matches!(parse_past_requests(&long), Err(ReplayError::TooLong));
}
