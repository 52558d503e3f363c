//! Shows an organisation what a new roster of the other one changes, where a digest would not tell
//! it: the settings of policies, and the keys to which records are disclosed.

use std::collections::BTreeMap;

use bailiwick_policy::Policy;
use bailiwick_policy::difference::differences;
use bailiwick_types::Jurisdiction;

use crate::card::Kind;
use crate::error::{CeremonyError, require};
use crate::roster::{Roster, ServedJurisdiction};

/// For each jurisdiction, the entry that an organisation accepted last.
pub(crate) type AcceptedPolicies<'a> = BTreeMap<Jurisdiction, &'a ServedJurisdiction>;

/// Checks that each changed policy has a higher version than the accepted one.
pub(crate) fn check_policies(
    roster: &Roster,
    accepted: &AcceptedPolicies<'_>,
) -> Result<(), CeremonyError> {
    for served in &roster.jurisdictions {
        let Some(earlier) = accepted.get(&served.code) else {
            continue;
        };
        let version = served.parsed_policy()?.version();
        let earlier_version = earlier.parsed_policy()?.version();
        require!(
            served.policy == earlier.policy || version > earlier_version,
            "the roster has version {version} of the policy of {}, but you have accepted version \
             {earlier_version}",
            served.code
        );
    }
    Ok(())
}

/// Describes each setting in which the roster's policies differ from the accepted ones.
pub(crate) fn policy_changes(roster: &Roster, accepted: &AcceptedPolicies<'_>) -> Vec<String> {
    // The other organisation wrote the values, so they must not be able to control the terminal.
    let show =
        |value: Option<String>| value.map_or("not set".to_owned(), |text| format!("{text:?}"));
    let mut lines = Vec::new();
    for served in &roster.jurisdictions {
        let earlier = accepted.get(&served.code);
        let describe = |text: &str| {
            [
                unsigned_emergencies(text),
                victim_emergencies(text),
                admissions(text),
            ]
            .concat()
        };

        let known = earlier.map_or_else(Vec::new, |earlier| describe(&earlier.policy));
        lines.extend(
            describe(&served.policy)
                .into_iter()
                .filter(|line| !known.contains(line)),
        );

        let Some(earlier) = earlier else {
            continue;
        };

        lines.extend(
            differences(&earlier.policy, &served.policy)
                .into_iter()
                .map(|difference| {
                    format!(
                        "In the policy of {}, {} was {} and is now {}.",
                        served.code,
                        difference.field.escape_debug(),
                        show(difference.earlier),
                        show(difference.later)
                    )
                }),
        );
    }

    lines
}

/// Describes the authorities that a policy admits without naming them, and the states whose
/// European orders it answers.
fn admissions(text: &str) -> Vec<String> {
    let Ok(policy) = Policy::parse(text) else {
        return Vec::new();
    };
    let custody = policy.jurisdiction();
    let reach = policy.reach();
    let mut states_by_kinds: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for (forum, kinds) in &reach.registered {
        let kinds: Vec<&str> = kinds.iter().map(|kind| kind.as_str()).collect();
        let states = states_by_kinds.entry(kinds.join(", ")).or_default();
        states.push(forum.as_str());
    }

    let european: Vec<&str> = reach.european.iter().map(Jurisdiction::as_str).collect();
    states_by_kinds
        .into_iter()
        .map(|(kinds, states)| {
            format!(
                "The policy of {custody} admits every authority of {} ({kinds}) that is in \
                 both organisations' registers.",
                states.join(", ")
            )
        })
        .chain((!european.is_empty()).then(|| {
            let states = european.join(", ");
            format!("The policy of {custody} answers the European orders of {states}.")
        }))
        .collect()
}

/// Describes each way in which a policy accepts an emergency order that no officer signed.
fn unsigned_emergencies(text: &str) -> Vec<String> {
    // A roster with an invalid policy has already been rejected.
    let Ok(policy) = Policy::parse(text) else {
        return Vec::new();
    };

    policy
        .law()
        .into_iter()
        .flat_map(|law| &law.instruments)
        .flat_map(|(name, instrument)| {
            [
                (
                    instrument.emergency_by_seal,
                    "it has the authority's registered seal",
                ),
                (
                    instrument.emergency_by_call_back,
                    "the rights panel clears it",
                ),
            ]
            .into_iter()
            .filter(|(is_set, _)| *is_set)
            .map(move |(_, condition)| (name, condition))
        })
        .map(|(name, condition)| {
            format!(
                "The policy of {} accepts an emergency order ({name}) that no officer signed, if \
                 the authority confirms it in a call-back and {condition}. Two caseworkers can \
                 state that it was validated on paper.",
                policy.jurisdiction()
            )
        })
        .collect()
}

/// Describes each instrument under which an emergency about a victim needs no offence.
fn victim_emergencies(text: &str) -> Vec<String> {
    let Ok(policy) = Policy::parse(text) else {
        return Vec::new();
    };
    policy
        .law()
        .into_iter()
        .flat_map(|law| &law.instruments)
        .filter(|(_, instrument)| instrument.emergency_for_victims)
        .map(|(name, _)| {
            format!(
                "The policy of {} accepts an emergency order ({name}) about a victim without an \
                 offence or a breach of the terms of service, if the rights panel clears it.",
                policy.jurisdiction()
            )
        })
        .collect()
}

/// Gives the code of each recipient's card that is new or has a new key, so that the organisation
/// can ask the card's owner about it.
pub(crate) fn recipient_codes(roster: &Roster, earlier: Option<&Roster>) -> Vec<String> {
    roster
        .all(Kind::Recipient)
        .map(|member| &member.card)
        .filter(|card| {
            earlier.is_none_or(|earlier| {
                earlier.all(Kind::Recipient).all(|recipient| {
                    recipient.card.name != card.name
                        || recipient.card.identity != card.identity
                        || recipient.card.encryption != card.encryption
                })
            })
        })
        .map(|card| {
            format!(
                "Records can be disclosed to {}. Ask its owner whether its card has the code {}.",
                card.name,
                card.code()
            )
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    #[test]
    fn admitted_authorities_are_described() {
        let sample = include_str!("../../../../config/policies/EU.toml");
        assert_eq!(admissions(sample), Vec::<String>::new());
        let lines = admissions(&sample.replace("# registered =", "registered ="));
        assert_matches!(&lines[..], [line] if line.contains("of DE (court, prosecutor, police)"), "{lines:?}");
    }

    #[test]
    fn the_exception_for_victims_is_described() {
        let sample = include_str!("../../../../config/policies/EU.toml");
        assert_eq!(victim_emergencies(sample), Vec::<String>::new());
        let lines = victim_emergencies(include_str!("../../../../config/policies/US.toml"));
        assert_matches!(&lines[..], [line] if line.contains("(emergency-disclosure) about a victim"), "{lines:?}");
    }

    #[test]
    fn each_way_to_accept_an_unsigned_emergency_is_described() {
        let ordinary =
            include_str!("../../../../config/policies/EU.toml").replace("# accepts_", "accepts_");
        assert_eq!(unsigned_emergencies(&ordinary), Vec::<String>::new());
        for (setting, condition) in [
            ("emergency_by_seal", "registered seal"),
            ("emergency_by_call_back", "rights panel"),
        ] {
            let lines = unsigned_emergencies(&ordinary.replace(&format!("# {setting}"), setting));
            assert_matches!(&lines[..], [line] if line.contains("policy of DE") && line.contains(condition), "{lines:?}");
        }
    }
}
