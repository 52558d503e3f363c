//! Tests how a policy admits registered authorities by state and kind.

use bailiwick_envelope::ticket::DRILL;

use super::world::{SHIPPED, World, european, name, shipped};
use crate::vocabulary::{AuthorityStatus, IssuerKind};
use crate::{Outcome, Policy, RuleId};

const SETTING: &str = r#"# registered = { DE = ["court", "prosecutor", "police"] }"#;

const INVENTED: &str = "drill-0123456789abcdef0123456789abcdef";

#[test]
fn an_unlisted_authority_needs_its_state_its_kind_and_a_logged_entry() {
    for (setting, admitted) in [
        ("", None),
        ("registered = { DE = [\"court\"] }", Some(IssuerKind::Court)),
        (
            "registered = { DE = [\"police\"], FR = [\"court\"] }",
            Some(IssuerKind::Police),
        ),
    ] {
        let mut world = World::new();
        world.policy = european(SETTING, setting);
        let lawful = world.case.authority.clone().unwrap();

        // The order always claims to be a court's.
        world.case.order.issuer = IssuerKind::Court;
        for id in [
            "amtsgericht-berlin",
            "amtsgericht-berlim",
            "landgericht-kiel",
            DRILL,
        ] {
            (world.request.authority, world.case.order.authority) = (name(id), name(id));
            if id == DRILL {
                world.case.order.instrument = name(DRILL);
                world.case.order.scope.subjects = vec![INVENTED.to_owned()];
            }

            for bits in 0..32 {
                let [is_court, is_active, is_logged, is_registered, is_handed] =
                    [1, 2, 4, 8, 16].map(|bit| bits & bit != 0);
                let mut entry = lawful.clone();
                entry.name = name(id);
                entry.kind = if is_court {
                    IssuerKind::Court
                } else {
                    IssuerKind::Police
                };

                entry.is_logged = is_logged;
                if !is_active {
                    entry.status = AuthorityStatus::Suspended;
                }

                let is_admitted = admitted == Some(entry.kind) && is_logged && id != DRILL;
                world.case.authority = is_registered.then_some(entry);
                world.handed = is_handed;

                let expected = if id == "amtsgericht-berlin" {
                    !is_handed || (is_registered && is_active)
                } else {
                    is_handed && is_registered && is_active && is_admitted
                };

                let passes = world.outcome(RuleId::R01) == Outcome::Pass;
                assert_eq!(passes, expected, "{setting} {id} {bits:05b}");
            }
        }
    }
}

#[test]
fn a_drill_cannot_ask_about_a_real_user() {
    let mut world = World::new();
    world.policy = european("\"polizei-berlin\"]", "\"polizei-berlin\", \"drill\"]");
    let court = "amtsgericht-berlin";
    let usual = world.case.order.instrument.clone();
    let longer = format!("{INVENTED}0");

    let [upper, word] = ["F", "g"].map(|letter| INVENTED.replace('f', letter));
    for (authority, instrument, subjects, passes) in [
        (DRILL, DRILL, &[INVENTED][..], true),
        (DRILL, DRILL, &["alice"], false),
        (DRILL, DRILL, &["driller"], false),
        (DRILL, DRILL, &["drill-"], false),
        (DRILL, DRILL, &["drill-music"], false),
        (DRILL, DRILL, &[&INVENTED[..37]], false),
        (DRILL, DRILL, &[longer.as_str()], false),
        (DRILL, DRILL, &[upper.as_str()], false),
        (DRILL, DRILL, &[word.as_str()], false),
        (DRILL, DRILL, &[INVENTED, "alice"], false),
        (DRILL, DRILL, &["+4915120000001"], false),
        (DRILL, usual.as_str(), &[INVENTED], false),
        (court, DRILL, &[INVENTED], false),
        (court, usual.as_str(), &[INVENTED, "alice"], true),
    ] {
        world.request.authority = name(authority);
        world.case.authority.as_mut().unwrap().name = name(authority);
        let order = &mut world.case.order;
        (order.authority, order.instrument) = (name(authority), name(instrument));
        order.scope.subjects = subjects.iter().copied().map(String::from).collect();

        let outcome = world.outcome(RuleId::R01);
        assert_eq!(
            outcome == Outcome::Pass,
            passes,
            "{authority} {instrument} {subjects:?}"
        );
    }

    (world.request.authority, world.handed) = (name(DRILL), false);
    assert_ne!(
        world.outcome(RuleId::R01),
        Outcome::Pass,
        "without an order"
    );
}

#[test]
fn the_national_samples_explain_the_setting_and_leave_it_off() {
    // The European sample cannot name the authorities of 26 states.
    for (file, text) in SHIPPED.into_iter().filter(|(file, _)| *file != "Europe") {
        assert!(shipped(file).reach().registered.is_empty(), "{file}");
        let on = Policy::parse(&text.replace("# registered =", "registered =")).unwrap();
        assert!(
            on.reach().registered.contains_key(&on.jurisdiction()),
            "{file}"
        );
    }
}

#[test]
fn a_wrong_setting_is_refused_with_its_cause() {
    let sample = include_str!("../../../../../config/policies/EU.toml");
    let minimal = include_str!("../../../../../config/policies/minimal.toml");
    for (policy, setting, cause) in [
        (sample, "{ DE = [] }", "DE has no kind"),
        (sample, "{ DE = [\"bailiff\"] }", "bailiff"),
        (
            &sample.replace("never = []", "never = [\"FR\"]"),
            "{ FR = [\"court\"] }",
            "`never`",
        ),
        (minimal, "{ FR = [\"court\"] }", "needs [instruments]"),
    ] {
        let text = policy.replace(
            "\n[reach]\n",
            &format!("\n[reach]\nregistered = {setting}\n"),
        );
        let error = Policy::parse(&text).unwrap_err().to_string();
        assert!(error.contains(cause), "{error}");
    }
}
