//! Tests which policies accept an emergency order that no officer signed.

use bailiwick_envelope::approval::RefusalCode as Code;

use super::world::{World, european, jurisdiction, name};
use crate::case::SignedBy;
use crate::emergency::EmergencyEvidence;
use crate::vocabulary::Priority;
use crate::{Policy, RuleId};

const ORDINARY: &str = "accepts_seals = true\n";
const SEAL: SignedBy = SignedBy::Seal {
    file: 1,
    validation: None,
    not_revoked: true,
};
const TYPED: SignedBy = SignedBy::Transcription { is_signed: true };

fn accepting(setting: &str) -> Policy {
    european("informs = ", &format!("{ORDINARY}{setting}\ninforms = "))
}

/// A forum that begins to accept such orders does not change what another custody jurisdiction
/// accepts.
#[test]
fn each_policy_must_accept_that_very_evidence() {
    for forum in ["DE", "FR"] {
        for (signed_by, setting, is_accepted) in [
            (SEAL, "", false),
            (SEAL, "emergency_by_call_back = true", false),
            (SEAL, "emergency_by_seal = true", true),
            (TYPED, "", false),
            (TYPED, "emergency_by_seal = true", false),
            (TYPED, "emergency_by_call_back = true", true),
        ] {
            let mut world = World::new();
            world.policy = accepting(setting);
            world.request.forum = jurisdiction(forum);
            world.case.order.priority = Priority::Emergency;
            world.case.document.as_mut().unwrap().signed_by = signed_by;

            match (is_accepted, signed_by) {
                (false, _) => world.fails(RuleId::R02, Code::Authenticity, "an emergency"),
                (true, TYPED) => world.fails(RuleId::R02, Code::Authenticity, "callback"),
                (true, _) => assert!(world.outcome(RuleId::R02).lets_pass(), "{forum}"),
            }
        }
    }
}

#[test]
fn a_custody_policy_without_instruments_accepts_no_sealed_emergency() {
    let minimal =
        Policy::parse(include_str!("../../../../../config/policies/minimal.toml")).unwrap();
    let forum = accepting("emergency_by_seal = true");
    let instrument = name("european-production-order");
    assert!(EmergencyEvidence::under_both(&forum, &forum, &instrument).by_seal);
    assert!(!EmergencyEvidence::under_both(&forum, &minimal, &instrument).is_any());

    let mut world = World::new();
    let authority = minimal.reach().authorities.first().unwrap().clone();
    world.request.authority = authority.clone();
    world.case.order.authority = authority.clone();
    world.case.authority.as_mut().unwrap().name = authority;
    world.policy = minimal;
    world.case.document.as_mut().unwrap().signed_by = SEAL;
    world.passes(RuleId::R01);
    world.case.order.priority = Priority::Emergency;
    world.fails(RuleId::R01, Code::Authenticity, "an emergency");
}

#[test]
fn a_setting_that_could_have_no_effect_is_rejected() {
    let sample = include_str!("../../../../../config/policies/EU.toml");
    let without_panel = sample.replace("rights-panel = 2", "");
    let without_call_backs = sample.replace("accepts_call_backs = true", "");
    let by_call_back = format!("{ORDINARY}emergency_by_call_back = true");
    for (text, settings, needed) in [
        (sample, "emergency_by_seal = true", "needs accepts_seals"),
        (
            &without_call_backs,
            "emergency_by_call_back = true",
            "needs accepts_call_backs",
        ),
        (&without_panel, &by_call_back, "needs quorum.rights-panel"),
        (
            &without_panel,
            "emergency_for_victims = true",
            "needs quorum.rights-panel",
        ),
    ] {
        let text = text.replacen("informs = ", &format!("{settings}\ninforms = "), 1);
        let error = Policy::parse(&text).unwrap_err().to_string();
        assert!(error.contains(needed), "{error}");
    }
}
