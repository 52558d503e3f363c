//! Tests the rights panel's decisions and caseworkers' statements when they are signed with a
//! passkey. They count like those signed with a key file, but no record is released until the
//! signer has had time to check what was signed.

use std::time::Duration;

use bailiwick_envelope::approval::{Decision, DecisionSignature, RefusalCode};
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::people::{Caseworker, PanelMember};
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::{IdentityKey, Signature};
use bailiwick_policy::register::contact_digest;
use bailiwick_types::{Digest, Slot};

use super::super::signer::{answer, passkey, wrong_signatures};
use super::super::world::{Case, name};
use super::story::{CONTACT, ORDER, Story};
use crate::checks::PolicyRefusal;
use crate::refusal::ReleaseRefusal;

/// The default wait after a signature by passkey, when the trust file sets none.
const WAIT: Duration = Duration::from_mins(10);
const ESCALATED: AssessedDisposition = AssessedDisposition::Escalate { rule: 12 };

/// Returns a case that is escalated to the rights panel. The panel member `rosa` also has a
/// passkey.
fn escalated_case() -> (Story, Case) {
    let mut story = Story::new();
    story.world.trust.panel.push(PanelMember {
        seat: Slot::new(2).unwrap(),
        person: name("rosa"),
        key: passkey().identity(),
        is_passkey: true,
    });
    let mut filing = story.filing(1);
    filing.order = ORDER.replace("\"fraud\", \"label\"", "\"insult\", \"label\"");
    let case = story.submit_filing(filing);
    assert_eq!(story.assess(&case), ESCALATED);
    (story, case)
}

/// Returns the unsigned panel decision that `rosa` signs with the passkey.
fn unsigned_panel_decision(story: &Story, case: &Case) -> PanelDecision {
    PanelDecision {
        request: case.request.id(),
        selection: case.selection.id(),
        seat: Slot::new(2).unwrap(),
        decision: Decision::Approve,
        checklist: Digest([4; 32]),
        at: story.world.now,
        key: passkey().identity(),
        signature: DecisionSignature::MISSING,
    }
}

fn log_decision(story: &mut Story, decision: PanelDecision) {
    story.world.log_leaf(LeafContent::Panel(Box::new(decision)));
}

/// Attack: a web page shows the panel something other than what it makes them sign, and the records
/// are released before this is noticed.
#[test]
fn release_waits_after_a_panel_decision_by_passkey() {
    let (mut story, case) = escalated_case();
    story.log_panel_decision(&case, "rita", 1, Decision::Approve);
    let unsigned = unsigned_panel_decision(&story, &case);
    for (description, signature) in wrong_signatures(unsigned.challenge()) {
        let wrong = PanelDecision {
            signature,
            ..unsigned.clone()
        };
        log_decision(&mut story, wrong);
        assert_eq!(story.assess(&case), ESCALATED, "{description}");
    }

    let signature = answer(unsigned.challenge());
    log_decision(&mut story, PanelDecision::by_passkey(unsigned, signature));

    // The review can proceed during the wait.
    assert_eq!(story.assess(&case), AssessedDisposition::Review);
    story.approve(&case);

    let until = story.world.now.plus(WAIT);
    let refused = story.run_release_checks(&case).unwrap_err();
    assert!(refused.may_pass_later());

    let expected = ReleaseRefusal::Policy(PolicyRefusal::SecondLook { until });
    assert_eq!(refused, expected);
    story.world.now = until;
    story.run_release_checks(&case).unwrap();
}

/// A panel member's key file and passkey share one vote, so a refusal with the key file overrides
/// an approval with the passkey.
#[test]
fn a_person_of_the_panel_has_one_vote_with_two_keys() {
    let (mut story, case) = escalated_case();
    let unsigned = unsigned_panel_decision(&story, &case);
    let signature = answer(unsigned.challenge());
    log_decision(&mut story, PanelDecision::by_passkey(unsigned, signature));
    story.log_panel_decision(&case, "rosa", 2, Decision::Approve);
    assert_eq!(story.assess(&case), ESCALATED);
    story.log_panel_decision(&case, "rita", 1, Decision::Approve);
    assert_eq!(story.assess(&case), AssessedDisposition::Review);
    let refusal = Decision::Refuse(RefusalCode::PressOrExpression);
    story.log_panel_decision(&case, "rosa", 2, refusal);
    assert_eq!(story.assess(&case), ESCALATED);
}

#[test]
fn a_statement_by_passkey_counts_if_every_field_is_right() {
    let mut story = Story::new();
    story.world.trust.caseworkers.push(Caseworker {
        person: name("otto"),
        key: passkey().identity(),
        is_passkey: true,
        states: ["called-back".to_owned()].into(),
    });

    let filing = story.emergency_filing();
    let case = story.submit_filing(filing);
    let called = Stated::CalledBack {
        contact: contact_digest(CONTACT),
        confirmed: true,
    };

    let by = name("otto");
    let unsigned = CaseStatement::unsigned(case.request.id(), called, by, story.world.now);
    let waiting = AssessedDisposition::Incomplete { rule: 21 };
    let mut wrong = wrong_signatures(unsigned.challenge());
    wrong.push(("none", DecisionSignature::Key(Signature([0; 64]))));

    for (description, signature) in wrong {
        let statement = CaseStatement {
            key: passkey().identity(),
            signature,
            ..unsigned.clone()
        };
        let leaf = LeafContent::Statement(Box::new(statement));
        story.world.log_leaf(leaf);
        assert_eq!(story.assess(&case), waiting, "{description}");
    }

    let signature = answer(unsigned.challenge());
    let mut of_another = CaseStatement::by_passkey(unsigned.clone(), signature.clone());
    of_another.key = IdentityKey([1; 32]);

    for (statement, expected) in [
        (of_another, waiting),
        (
            CaseStatement::by_passkey(unsigned, signature),
            AssessedDisposition::Escalate { rule: 21 },
        ),
    ] {
        let leaf = LeafContent::Statement(Box::new(statement));
        story.world.log_leaf(leaf);
        assert_eq!(story.assess(&case), expected);
    }
}
