//! Tests emergency orders that no officer signed. These tests write the audit log directly, as a
//! dishonest leader could.

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::assessment::AssessedDisposition as Says;
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::Register;
use bailiwick_policy::emergency::paper_validation;
use bailiwick_policy::register::contact_digest;
use bailiwick_types::Digest;

use super::super::world::{Case, NOON, name};
use super::seals::{enter_with_files, sealed_form};
use super::story::{CONTACT, Filing, HOUR, POLICY, Story, register};
use super::{FORGED, refusing_disposition};

const CLERK: &str = "clara";
const COLLEAGUE: &str = "otto";
const FORGERS_CONTACT: &str = "+33 1 99 00 66 66";
const BY_SEAL: &str = "emergency_by_seal = true";
const BY_CALL_BACK: &str = "emergency_by_call_back = true";
const TO_PANEL: Says = Says::Escalate { rule: 21 };

fn story_with(setting: &str) -> Story {
    Story::with_evidence(&format!(
        "accepts_seals = true\naccepts_call_backs = true\n{setting}"
    ))
}

fn filing(story: &Story, number: u8) -> Filing {
    let mut filing = story.emergency_filing();
    filing.request.reference = format!("2026/{number}");
    filing.order = filing
        .order
        .replace("2026/1", &filing.request.reference)
        .replace("officer-martin", "not-listed");
    filing.officer = "not-listed";
    filing.is_signed = false;
    filing.request.entered_by = name(CLERK);
    filing
}

fn transcribe(story: &mut Story, filing: Filing) -> Case {
    let case = story.submit_filing(filing);
    story.log_statement(&case, CLERK, Stated::Transcribed);
    case
}

fn enter(story: &mut Story, number: u8) -> Case {
    let filing = filing(story, number);
    transcribe(story, filing)
}

fn call(story: &mut Story, case: &Case, person: &str, contact: &str, confirmed: bool) {
    let contact = contact_digest(contact);
    story.log_statement(case, person, Stated::CalledBack { contact, confirmed });
}

fn clear(story: &mut Story, case: &Case) {
    story.log_panel_decision(case, "rita", 1, Decision::Approve);
    story.log_panel_decision(case, "rosa", 2, Decision::Approve);
}

#[test]
fn a_paper_emergency_needs_the_call_the_panel_and_both_committees() {
    for (is_cleared, is_approved) in [(false, true), (true, false), (true, true)] {
        let mut story = story_with(BY_CALL_BACK);
        let case = enter(&mut story, 1);
        assert_eq!(story.assess(&case), Says::Incomplete { rule: 2 });

        call(&mut story, &case, COLLEAGUE, CONTACT, true);
        assert_eq!(story.assess(&case), TO_PANEL);
        if is_cleared {
            clear(&mut story, &case);
            assert_eq!(story.assess(&case), Says::Review);
        }
        if is_approved {
            story.approve(&case);
        }

        let released = story.run_release_checks(&case);
        assert_eq!(released.is_ok(), is_cleared && is_approved, "{released:?}");
    }
}

#[test]
fn a_missing_person_needs_the_setting_and_the_panel() {
    const FOR_VICTIMS: &str = "emergency_by_call_back = true\nemergency_for_victims = true";
    for (setting, is_cleared) in [
        (BY_CALL_BACK, true),
        (FOR_VICTIMS, false),
        (FOR_VICTIMS, true),
    ] {
        let mut story = story_with(setting);
        let mut filing = filing(&story, 1);
        let truth = r#""victim", "terms_violation": false"#;
        filing.order = filing
            .order
            .replace(r#""suspect", "terms_violation": true"#, truth);

        let case = transcribe(&mut story, filing);
        call(&mut story, &case, COLLEAGUE, CONTACT, true);
        let is_on = setting == FOR_VICTIMS;
        let code = RefusalCode::OffenceNotCovered;
        let refused = Says::Refuse { rule: 13, code };
        assert_eq!(story.assess(&case), if is_on { TO_PANEL } else { refused });

        if is_cleared {
            clear(&mut story, &case);
            assert_eq!(story.assess(&case) == Says::Review, is_on);
        }

        story.approve(&case);
        let released = story.run_release_checks(&case);
        assert_eq!(released.is_ok(), is_on && is_cleared, "{released:?}");
    }
}

#[test]
fn an_emergency_with_a_forged_sender_and_contact_is_not_answered() {
    for (setting, person, contact, confirmed) in [
        (BY_CALL_BACK, COLLEAGUE, FORGERS_CONTACT, true),
        (BY_CALL_BACK, COLLEAGUE, CONTACT, false),
        (BY_CALL_BACK, CLERK, CONTACT, true),
        (BY_SEAL, COLLEAGUE, CONTACT, true),
        ("", COLLEAGUE, CONTACT, true),
    ] {
        let mut story = story_with(setting);
        let case = enter(&mut story, 1);
        call(&mut story, &case, person, contact, confirmed);
        clear(&mut story, &case);
        story.approve(&case);
        let refusal = story.run_release_checks(&case).unwrap_err().to_string();
        assert!(refusal.contains("R02"), "{refusal}");
    }
}

#[test]
fn a_sealed_emergency_needs_the_call_but_not_the_panel() {
    let sealed = |setting: &str| {
        let (files, certificate) = sealed_form();
        let seals = format!("seals = [\"{certificate}\"]\ncallback_contact");
        let mut story = story_with(setting);
        story.world.register =
            Register::parse(&register().replacen("callback_contact", &seals, 1)).unwrap();

        let filing = filing(&story, 1);
        let case = enter_with_files(&mut story, filing, &files);
        (story, case)
    };

    let (mut story, case) = sealed(BY_SEAL);
    call(&mut story, &case, COLLEAGUE, FORGERS_CONTACT, true);
    assert_eq!(story.assess(&case), Says::Incomplete { rule: 21 });

    call(&mut story, &case, COLLEAGUE, CONTACT, true);
    assert_eq!(story.assess(&case), Says::Review);
    story.approve(&case);
    story.run_release_checks(&case).unwrap();

    for (setting, expected) in [
        ("", refusing_disposition(2, FORGED)),
        (BY_CALL_BACK, TO_PANEL),
    ] {
        let (mut story, case) = sealed(setting);
        story.log_statement(&case, CLERK, Stated::Transcribed);
        call(&mut story, &case, COLLEAGUE, CONTACT, true);
        assert_eq!(story.assess(&case), expected, "{setting}");
    }
}

#[test]
fn the_daily_limit_counts_confirmed_orders_in_the_sequence_of_their_calls() {
    let mut story = story_with(BY_CALL_BACK);
    assert!(POLICY.contains("emergencies_per_officer_day = 2"));
    // The calls name only the number in this contact, and must count all the same.
    let contact = format!("{CONTACT}, greffe@tribunal.example");
    story.world.register = Register::parse(&register().replace(CONTACT, &contact)).unwrap();
    let [denied, misdirected, first, second, third] =
        [1, 2, 3, 4, 5].map(|number| enter(&mut story, number));
    call(&mut story, &denied, COLLEAGUE, CONTACT, false);
    call(&mut story, &misdirected, COLLEAGUE, FORGERS_CONTACT, true);
    for case in [&third, &second, &first] {
        call(&mut story, case, COLLEAGUE, CONTACT, true);
    }
    assert_eq!(story.assess(&third), TO_PANEL);
    assert_eq!(story.assess(&second), TO_PANEL);
    assert_eq!(story.assess(&first), refusing_disposition(21, FORGED));
}

#[test]
fn two_people_can_state_a_validation_on_paper() {
    let missed = refusing_disposition(22, RefusalCode::InvalidIssuingAuthority);
    for (is_signed, people, contact, is_this_order, expected) in [
        (false, [CLERK, COLLEAGUE], CONTACT, true, Says::Review),
        (false, [COLLEAGUE, COLLEAGUE], CONTACT, true, missed),
        (false, [COLLEAGUE, "mallory"], CONTACT, true, missed),
        (false, [CLERK, COLLEAGUE], FORGERS_CONTACT, true, missed),
        (false, [CLERK, COLLEAGUE], CONTACT, false, missed),
        (true, [CLERK, COLLEAGUE], CONTACT, true, missed),
    ] {
        let mut story = story_with(BY_CALL_BACK);
        let police = register().replace("\"investigating-judge\"", "\"police\"");
        story.world.register = Register::parse(&police).unwrap();

        let mut filing = story.emergency_filing();
        filing.is_signed = is_signed;
        filing.request.entered_by = name(CLERK);
        filing.request.not_after = NOON.plus(80 * HOUR);
        filing.order = filing.order.replace("investigating-judge", "police");

        let case = transcribe(&mut story, filing);
        call(&mut story, &case, COLLEAGUE, CONTACT, true);
        clear(&mut story, &case);

        let document = story.world.documents[&case.request.documents].case.clone();
        let order = if is_this_order {
            document.unwrap().ticket.order
        } else {
            Digest([1; 32])
        };

        for person in people {
            let validation =
                paper_validation(name("parquet-paris"), order, contact_digest(contact));
            story.log_statement(&case, person, Stated::Validated(Box::new(validation)));
        }

        story.world.now = NOON.plus(49 * HOUR);
        assert_eq!(story.assess(&case), expected, "{people:?} at {contact}");
    }
}
