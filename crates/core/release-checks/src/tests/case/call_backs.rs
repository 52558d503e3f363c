//! Tests orders that no officer signed. The clerk signs a transcription instead, and a second
//! person calls the authority back.
//!
//! These tests write the audit log directly, as a dishonest leader could, so the approvers are not
//! protected by any vault's checks.

use std::assert_matches;

use bailiwick_envelope::approval::DecisionSignature;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::{IdentityKey, Signature};
use bailiwick_policy::Register;
use bailiwick_policy::register::contact_digest;
use bailiwick_types::{Digest, RequestId};

use super::super::world::{Case, name, signing_key};
use super::story::{CONTACT, Filing, Story, register};
use super::{FORGED, refusing_disposition};
use crate::checks::PolicyRefusal;
use crate::refusal::ReleaseRefusal;

const CLERK: &str = "clara";
const COLLEAGUE: &str = "otto";
const WAITS: AssessedDisposition = AssessedDisposition::Incomplete { rule: 2 };

fn as_typed_in(mut filing: Filing) -> Filing {
    filing.is_signed = false;
    filing.request.entered_by = name(CLERK);
    filing
}

fn enter_typed_order(story: &mut Story) -> Case {
    let filing = as_typed_in(story.filing(1));
    story.submit_filing(filing)
}

fn callback_statement(contact: &str, confirmed: bool) -> Stated {
    let contact = contact_digest(contact);
    Stated::CalledBack { contact, confirmed }
}

fn transcribe_and_call_back(story: &mut Story, case: &Case) {
    story.log_statement(case, CLERK, Stated::Transcribed);
    story.log_statement(case, COLLEAGUE, callback_statement(CONTACT, true));
}

/// Asserts that rule R02 makes an approver refuse the release, even with the approval of both
/// committees.
#[track_caller]
fn assert_refused_by_r02(story: &mut Story, case: &Case) {
    story.approve(case);
    let refused = story.run_release_checks(case).unwrap_err();
    assert_matches!(&refused, ReleaseRefusal::Policy(PolicyRefusal::Rule { reason, .. }) if reason.contains("R02"), "{refused}");
}

#[test]
fn two_people_can_stand_for_the_officer_of_an_authority_without_keys() {
    let mut story = Story::new();
    let key = IdentityKey::of(&signing_key("tribunal-paris"));
    let keyless = register().replace(&format!("\"{key}\""), "");
    story.world.register = Register::parse(&keyless).unwrap();
    let case = enter_typed_order(&mut story);
    assert_eq!(story.assess(&case), WAITS);
    story.log_statement(&case, CLERK, Stated::Transcribed);
    assert_eq!(story.assess(&case), WAITS);
    story.log_statement(&case, COLLEAGUE, callback_statement(CONTACT, true));
    assert_eq!(story.assess(&case), AssessedDisposition::Review);
    story.approve(&case);
    story.run_release_checks(&case).unwrap();
}

#[test]
fn a_policy_that_does_not_mention_call_backs_accepts_none() {
    let mut story = Story::with_evidence("");
    let case = enter_typed_order(&mut story);
    transcribe_and_call_back(&mut story, &case);
    assert_eq!(story.assess(&case), refusing_disposition(2, FORGED));
    assert_refused_by_r02(&mut story, &case);
}

#[test]
fn a_clerk_alone_gets_nothing_released() {
    for (entered_by, calls) in [
        (CLERK, false),
        (CLERK, true),
        ("an-invented-colleague", true),
    ] {
        let mut story = Story::new();
        let mut filing = as_typed_in(story.filing(1));
        filing.request.entered_by = name(entered_by);

        let case = story.submit_filing(filing);
        story.log_statement(&case, CLERK, Stated::Transcribed);
        if calls {
            story.log_statement(&case, CLERK, callback_statement(CONTACT, true));
        }

        assert_eq!(story.assess(&case), WAITS, "{entered_by}");
        assert_refused_by_r02(&mut story, &case);
    }
}

#[test]
fn a_clerk_with_the_leading_vault_cannot_invent_the_call() {
    let forgeries: [fn(RequestId, &Story) -> CaseStatement; 5] = [
        // The statement has the colleague's name, but is signed with the clerk's key.
        |id, story| signed_statement(id, story, COLLEAGUE, CLERK),
        // The signer is not in the trust file.
        |id, story| signed_statement(id, story, "mallory", "mallory"),
        // The trust file does not allow the signer to state a call-back.
        |id, story| signed_statement(id, story, "vera", "vera"),
        // The statement has the colleague's name and key, but an invalid signature.
        |id, story| CaseStatement {
            signature: DecisionSignature::Key(Signature([1; 64])),
            ..signed_statement(id, story, COLLEAGUE, COLLEAGUE)
        },
        // The colleague really made this call, but about another request.
        |id, story| CaseStatement {
            request: id,
            ..signed_statement(RequestId([9; 32]), story, COLLEAGUE, COLLEAGUE)
        },
    ];

    for forge in forgeries {
        let mut story = Story::new();
        let case = enter_typed_order(&mut story);
        story.log_statement(&case, CLERK, Stated::Transcribed);

        let forged = forge(case.request.id(), &story);
        story
            .world
            .log_leaf(LeafContent::Statement(Box::new(forged)));
        assert_eq!(story.assess(&case), WAITS);
        assert_refused_by_r02(&mut story, &case);
    }
}

fn signed_statement(id: RequestId, story: &Story, person: &str, key: &str) -> CaseStatement {
    let key = signing_key(key);
    CaseStatement::sign(
        id,
        callback_statement(CONTACT, true),
        name(person),
        story.world.now,
        &key,
    )
}

#[test]
fn the_call_must_reach_the_registered_contact_and_confirm_the_order() {
    for (statement, judged) in [
        (callback_statement("+33 1 99 00 66 66", true), WAITS),
        (
            callback_statement(CONTACT, false),
            refusing_disposition(2, FORGED),
        ),
    ] {
        let mut story = Story::new();
        let case = enter_typed_order(&mut story);
        story.log_statement(&case, CLERK, Stated::Transcribed);
        story.log_statement(&case, COLLEAGUE, statement);
        assert_eq!(story.assess(&case), judged);
        assert_refused_by_r02(&mut story, &case);
    }
}

#[test]
fn the_signatures_count_for_one_original_only() {
    let mut story = Story::new();
    let case = enter_typed_order(&mut story);
    transcribe_and_call_back(&mut story, &case);
    let mut swapped = as_typed_in(story.filing(1));
    swapped.attachments = vec![Digest([8; 32])];
    let swapped = story.submit_filing(swapped);
    assert_ne!(swapped.request.id(), case.request.id());
    story.world.sync();
    let member_seat = super::seat(bailiwick_types::Role::Workflow, 1);
    let (_, known_case) = story.world.assemble_case(&swapped, member_seat).unwrap();
    let facts = known_case.facts().unwrap();
    let unsigned = bailiwick_policy::case::SignedBy::Transcription { is_signed: false };
    assert_eq!(facts.document.as_ref().unwrap().signed_by, unsigned);
    assert_eq!(facts.callback, None);
}

#[test]
fn no_call_helps_an_emergency_or_an_order_without_an_original() {
    for is_emergency in [true, false] {
        let mut story = Story::new();
        let mut filing = as_typed_in(story.emergency_filing());
        if !is_emergency {
            filing = as_typed_in(story.filing(1));
            filing.attachments.clear();
        }
        let case = story.submit_filing(filing);
        transcribe_and_call_back(&mut story, &case);
        assert_eq!(story.assess(&case), refusing_disposition(2, FORGED));
        assert_refused_by_r02(&mut story, &case);
    }
}

/// Enters a typed order that the police issue and the prosecutor validates, with these contacts.
fn validated_order(police: &str, prosecutor: &str) -> (Story, Case) {
    let mut story = Story::new();
    let register_text = register().replacen("investigating-judge", "police", 1);
    let (before, after) = register_text.rsplit_once(CONTACT).unwrap();
    let before = before.replace(CONTACT, police);
    story.world.register = Register::parse(&format!("{before}{prosecutor}{after}")).unwrap();
    let mut filing = as_typed_in(story.filing(1));
    let validated =
        r#""police", "validator": {"kind": "prosecutor", "authority": "parquet-paris"}"#;
    filing.order = filing.order.replace(r#""investigating-judge""#, validated);
    let case = story.submit_filing(filing);
    story.log_statement(&case, CLERK, Stated::Transcribed);
    (story, case)
}

#[test]
fn the_validator_of_a_typed_order_is_called_at_its_own_contact() {
    const VALIDATOR: &str = "+33 1 99 00 56 78";
    let begin = || validated_order(CONTACT, VALIDATOR);
    let waits_for_validator = AssessedDisposition::Incomplete { rule: 6 };
    let (mut story, case) = begin();
    story.log_statement(&case, COLLEAGUE, callback_statement(CONTACT, true));
    assert_eq!(story.assess(&case), waits_for_validator);

    story.log_statement(&case, CLERK, callback_statement(VALIDATOR, true));
    assert_eq!(story.assess(&case), waits_for_validator);
    story.log_statement(&case, COLLEAGUE, callback_statement(VALIDATOR, true));
    assert_eq!(story.assess(&case), AssessedDisposition::Review);

    let (mut story, case) = begin();
    story.log_statement(&case, COLLEAGUE, callback_statement(VALIDATOR, true));
    assert_eq!(story.assess(&case), WAITS, "nobody has called the issuer");

    story.log_statement(&case, COLLEAGUE, callback_statement(VALIDATOR, false));
    assert_eq!(story.assess(&case), refusing_disposition(2, FORGED));
}

#[test]
fn the_number_alone_names_a_contact_but_an_address_alone_does_not() {
    let whole = format!("{CONTACT}, greffe@tribunal.example");
    for (called, judged) in [
        (whole.as_str(), AssessedDisposition::Review),
        (CONTACT, AssessedDisposition::Review),
        ("greffe@tribunal.example", WAITS),
        ("+33 1 99 00 12 3", WAITS),
    ] {
        let mut story = Story::new();
        story.world.register = Register::parse(&register().replace(CONTACT, &whole)).unwrap();
        let case = enter_typed_order(&mut story);
        story.log_statement(&case, CLERK, Stated::Transcribed);
        story.log_statement(&case, COLLEAGUE, callback_statement(called, true));
        assert_eq!(story.assess(&case), judged, "{called}");
    }
}

#[test]
fn one_call_to_a_shared_number_does_not_stand_for_issuer_and_validator() {
    let police = format!("{CONTACT}, police@justice.example");
    let prosecutor = format!("{CONTACT}, parquet@justice.example");
    let waits_for_validator = AssessedDisposition::Incomplete { rule: 6 };
    for (issuer, judged) in [(CONTACT, waits_for_validator), (police.as_str(), WAITS)] {
        let (mut story, case) = validated_order(issuer, &prosecutor);
        story.log_statement(&case, COLLEAGUE, callback_statement(CONTACT, true));
        assert_eq!(story.assess(&case), judged, "{issuer}");
        for whole in [issuer, &prosecutor] {
            story.log_statement(&case, COLLEAGUE, callback_statement(whole, true));
        }
        assert_eq!(story.assess(&case), AssessedDisposition::Review);
    }
}

#[test]
fn a_denial_at_a_shared_number_refuses_the_order() {
    let police = format!("{CONTACT}, police@justice.example");
    let prosecutor = format!("{CONTACT}, parquet@justice.example");
    let (mut story, case) = validated_order(&police, &prosecutor);
    story.log_statement(&case, COLLEAGUE, callback_statement(CONTACT, false));
    assert_eq!(story.assess(&case), refusing_disposition(2, FORGED));
}
