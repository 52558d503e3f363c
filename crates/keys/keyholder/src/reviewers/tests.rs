//! Tests which actions the console offers to reviewers.

use std::time::Duration;

use bailiwick_daemon::clock;
use bailiwick_envelope::approval::{Approval, ApprovalStatement, Decision, RefusalCode};
use bailiwick_envelope::case::{Awaited, RequestView};
use bailiwick_envelope::passkey::{Assertion, Credential, PasskeyKey};
use bailiwick_envelope::{IdentityKey, Signature, SigningKey};
use bailiwick_release_checks::{JurisdictionTrust, Seat, SecondLookEffect, TrustFile};
use bailiwick_testkit::requests::{in_review, request};
use bailiwick_types::{Digest, Name, RequestState, Role, Slot, Timestamp};

use super::possible::{PasskeyStatus, possible_decisions};
use super::second_look::own_decision;

/// The key of `anna`, the reviewer for workflow slot 1 in `config/trust.toml`.
const ANNA: &str = "c76a5db075d32f1306622ff93d5e2377e14d1e83801af79a396c75e3ae17fd6c";

fn key() -> SigningKey {
    SigningKey::from_bytes(&[1; 32])
}

/// Returns the passkey of the reviewer `anna`.
fn passkey() -> Credential {
    let key = IdentityKey::of(&SigningKey::from_bytes(&[2; 32]));
    let origin = "https://decide.example.org";
    Credential::new("decide.example.org", origin, PasskeyKey::EdDsa(key.0)).expect("a passkey")
}

/// Returns the sample trust file, changed so that `anna` has [`key`] and [`passkey`].
fn trust() -> JurisdictionTrust {
    let text = include_str!("../../../../../config/trust.toml");
    let passkey = toml::to_string(&passkey()).expect("a table");
    let entries = format!(
        "{}\" }}, {{ person = \"anna\", passkey = {{ {} }}",
        IdentityKey::of(&key()),
        passkey.trim().replace('\n', ", ")
    );
    let text = text
        .replacen(&format!("{ANNA}\""), &entries, 1)
        .replace(ANNA, &IdentityKey::of(&key()).to_string());
    let trust = TrustFile::parse(&text).expect("a trust file");
    trust
        .jurisdiction("FR".parse().expect("a state"))
        .expect("it has France")
        .clone()
}

fn seat(slot: u8) -> Seat {
    Seat {
        role: Role::Workflow,
        slot: Slot::new(slot).expect("a slot"),
    }
}

fn name(text: &str) -> Name {
    text.parse().expect("a name")
}

fn view(decisions: Vec<Approval>) -> RequestView {
    let awaited = Awaited::Approvals(Role::Workflow, 2);
    RequestView {
        decisions,
        ..in_review(request("FR"), awaited)
    }
}

fn signed_decision(slot: u8, decision: Decision, key: &SigningKey) -> Approval {
    let view = view(Vec::new());
    let seat = seat(slot);
    let statement = ApprovalStatement {
        request: view.id,
        selection: view.selection.id(),
        role: seat.role,
        slot: seat.slot,
        rosters: Vec::new(),
        decision,
        checklist: Digest([0; 32]),
        decided_at: Timestamp(0),
    };
    Approval::sign(statement, key)
}

#[test]
fn page_offers_only_possible_decisions() {
    let trust = trust();
    let anna = name("anna");
    let looks = SecondLookEffect::default();
    let now = |view: &RequestView, passkey| {
        possible_decisions(view, &trust, seat(1), &anna, passkey, &looks)
    };

    let mut view = view(Vec::new());
    let open = now(&view, PasskeyStatus::Enrolled);
    assert!(open.approve && open.refuse && !open.panel);
    assert_eq!((open.needed, open.left, open.obstacle), (2, 2, None));

    let obstacle = |view: &RequestView, passkey, expected: &str| {
        let possible = now(view, passkey);
        assert!(!possible.approve && !possible.refuse, "{expected}");
        assert_eq!(possible.obstacle.as_deref(), Some(expected));
    };
    obstacle(&view, PasskeyStatus::Missing, "no-key");
    obstacle(&view, PasskeyStatus::TooNew, "key-too-new");
    view.request.entered_by = anna.clone();
    obstacle(&view, PasskeyStatus::Enrolled, "own-request");
    view.request.entered_by = name("clerk-1");
    view.state = RequestState::Refused;
    obstacle(&view, PasskeyStatus::Enrolled, "not-in-review");

    // A quorum has approved, but this approver releases only once its own reviewer has approved
    // too.
    view.state = RequestState::Approved;

    let late = now(&view, PasskeyStatus::Enrolled);
    assert!(late.approve && !late.refuse);

    let ben = signed_decision(2, Decision::Refuse(RefusalCode::Overbroad), &key());
    view.state = RequestState::InReview;
    view.decisions = vec![ben];
    assert_eq!(now(&view, PasskeyStatus::Enrolled).left, 1);

    view.decisions
        .push(signed_decision(1, Decision::Approve, &key()));
    obstacle(&view, PasskeyStatus::Enrolled, "decided");
}

/// The case page shows when an approval starts to count, and offers to take it back while the
/// request is open.
#[test]
fn passkey_decision_can_be_taken_back() {
    let trust = trust();
    let now = clock::now();
    let read = signed_decision(1, Decision::Approve, &key());
    let mut statement = read.statement.clone();
    statement.decided_at = now;

    let assertion =
        Assertion::new(passkey(), vec![0; 37], Vec::new(), Signature([0; 64])).expect("its parts");
    let approval = Approval::by_passkey(statement, assertion);
    let mut view = view(vec![approval]);
    let own_decision_of =
        |view: &RequestView, person: &str| own_decision(view, &trust, seat(1), &name(person), None);
    let decision = own_decision_of(&view, "anna").expect("it is hers");
    let until = now.plus(Duration::from_mins(10));
    assert_eq!(decision.decision, "approve");
    assert_eq!(decision.counts_from, Some(until.into()));
    assert_eq!(own_decision_of(&view, "ben"), None);

    view.state = RequestState::Disclosed;
    assert_eq!(own_decision_of(&view, "anna"), None);
    view.state = RequestState::InReview;
    view.decisions = vec![read];
    assert_eq!(
        own_decision_of(&view, "anna"),
        None,
        "a key file's is final"
    );
}
