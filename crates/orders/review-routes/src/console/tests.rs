//! Tests the table of the routes, and which decisions they forward.

use bailiwick_envelope::approval::{Approval, ApprovalStatement, Decision, RefusalCode};
use bailiwick_envelope::case::{Awaited, RequestView};
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_keyholder::reviewers::protocol::Place;
use bailiwick_release_checks::{Seat, TrustFile};
use bailiwick_service::access::table::APPROVER;
use bailiwick_testkit::requests::{in_review, request};
use bailiwick_types::{Digest, Name, Role, Slot, Timestamp};

use super::decisions::check;

/// The key of `anna`, the reviewer for workflow slot 1 in `config/trust.toml`.
const ANNA: &str = "c76a5db075d32f1306622ff93d5e2377e14d1e83801af79a396c75e3ae17fd6c";

fn key() -> SigningKey {
    SigningKey::from_bytes(&[1; 32])
}

/// Returns France in the sample trust file, changed so that `anna` has [`key`].
fn place() -> Place {
    let text = include_str!("../../../../../config/trust.toml")
        .replace(ANNA, &IdentityKey::of(&key()).to_string());
    let file = TrustFile::parse(&text).expect("a trust file");
    let jurisdiction = "FR".parse().expect("a state");
    let trust = file.jurisdiction(jurisdiction).expect("it has France");
    Place {
        jurisdiction,
        origin: trust.origin().to_owned(),
        roster: trust.roster().clone(),
        panel: Vec::new(),
        identify_minutes: Default::default(),
        last_address_as_traffic: Vec::new(),
    }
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
fn every_route_of_the_approver_has_a_rule() {
    let routed = super::routes::routes()
        .into_iter()
        .map(|route| route.action());
    let differences = APPROVER.differences(routed);
    assert!(differences.is_empty(), "{differences:#?}");
}

#[test]
fn only_decisions_of_own_reviewers_are_forwarded() {
    let place = place();
    let request_view = view(Vec::new());
    let anna = name("anna");
    let passes = |approval: &Approval, view: &RequestView, person: &Name| {
        check(approval, view, &place, seat(1), person)
    };

    let own_approval = signed_decision(1, Decision::Approve, &key());
    assert!(passes(&own_approval, &request_view, &anna).is_ok());

    let refused = |approval: &Approval, view: &RequestView, person: &Name, code: &str| {
        let problem = passes(approval, view, person).expect_err(code);
        let message = format!("{problem:?}");
        assert!(message.contains(code), "{message}");
    };

    let elsewhere = signed_decision(2, Decision::Approve, &key());
    refused(&elsewhere, &request_view, &anna, "other_seat");
    let stranger = SigningKey::from_bytes(&[3; 32]);
    let unknown = signed_decision(1, Decision::Approve, &stranger);
    refused(&unknown, &request_view, &anna, "other_key");
    refused(&own_approval, &request_view, &name("ben"), "other_key");

    let mut entered = request_view.clone();
    entered.request.entered_by = anna.clone();
    refused(&own_approval, &entered, &anna, "own_request");

    let mut other = request_view.clone();
    other.id.0[0] ^= 1;
    refused(&own_approval, &other, &anna, "signed.request");

    let mut changed = own_approval;
    changed.statement.decision = Decision::Refuse(RefusalCode::Overbroad);
    refused(&changed, &request_view, &anna, "authenticity");
}
