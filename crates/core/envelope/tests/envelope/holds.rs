//! Tests which decisions place a hold, and for how long.

use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_envelope::hold::{
    HOLD_LIFETIME, HoldAction, HoldDecision, HoldError, HoldOrder, HoldQuorum, HoldStatement,
    VerifiedHold,
};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::{Category, Digest, Minute, Role, SubjectPseudonym, Timestamp};

use crate::parties::{body, name, reviewer_key, slot};

const ROOT: Digest = Digest([1; 32]);
const PLACED_AT: Timestamp = Timestamp(1_000);

fn order() -> HoldOrder {
    HoldOrder {
        jurisdiction: body().jurisdiction,
        scope: vec![ScopeLine {
            subject: SubjectPseudonym([1; 16]),
            categories: vec![Category::Ip],
            from: Minute(0),
            to: Minute(1),
        }],
        authority: name("court"),
        basis: "a preservation order".to_owned(),
        entered_by: name("clerk"),
        placed_at: PLACED_AT,
        expires_at: PLACED_AT.plus(HOLD_LIFETIME),
        salt: [0; 32],
    }
}

/// Returns the decisions of the first reviewer of each committee.
fn decisions(order: &HoldOrder) -> [HoldDecision; 2] {
    let statement = HoldStatement {
        hold: order.id(),
        action: HoldAction::Place,
        until: order.expires_at,
        root: ROOT,
    };
    Role::ALL.map(|role| HoldDecision::sign(statement, role, slot(1), &reviewer_key(role, slot(1))))
}

/// Places a hold that the reviewers with these names have decided.
fn place(
    order: &HoldOrder,
    decisions: &[HoldDecision],
    persons: [&str; 2],
) -> Result<(), HoldError> {
    let mut trust = TrustRoster::stated_by(&body());
    trust.workflow.members[0].reviewers[0].person = name(persons[0]);
    trust.legal_review.members[0].reviewers[0].person = name(persons[1]);

    let quorum = HoldQuorum::new(1, 1).expect("both committees decide");
    let signed: Vec<_> = decisions.iter().copied().map(Into::into).collect();
    VerifiedHold::place(order.clone(), ROOT, &signed, &trust, quorum).map(drop)
}

#[test]
fn a_hold_ends_after_it_begins_and_within_its_longest_lifetime() {
    let latest = PLACED_AT.plus(HOLD_LIFETIME).0;
    for (end, expected) in [
        (PLACED_AT.0, Err(HoldError::Lifetime)),
        (PLACED_AT.0 + 1, Ok(())),
        (latest, Ok(())),
        (latest + 1, Err(HoldError::Lifetime)),
    ] {
        let mut order = order();
        order.expires_at = Timestamp(end);
        assert_eq!(
            place(&order, &decisions(&order), ["anna", "ben"]),
            expected,
            "{end}"
        );
    }
}

#[test]
fn a_reviewer_decides_neither_twice_nor_about_a_hold_that_she_entered() {
    let order = order();
    for persons in [["anna", "anna"], ["anna", "clerk"]] {
        let placed = place(&order, &decisions(&order), persons);
        assert_eq!(placed, Err(HoldError::SamePerson), "{persons:?}");
    }
}

#[test]
fn a_decision_with_a_wrong_signature_does_not_count() {
    let order = order();
    let mut decisions = decisions(&order);
    decisions[1].signature = decisions[0].signature;

    let expected = HoldError::TooFew {
        role: Role::LegalReview,
        counted: 0,
        needed: 1,
    };
    assert_eq!(place(&order, &decisions, ["anna", "ben"]), Err(expected));
}
