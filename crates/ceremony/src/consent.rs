//! Shows an organisation what a new roster of the other one changes, where a digest would not tell
//! it: the settings of policies, and the keys to which records are disclosed.

use std::collections::BTreeMap;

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
        let Some(earlier) = accepted.get(&served.code) else {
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

/// Gives the code of each recipient's card that is new or has a new key, so that the organisation can
/// ask the card's owner about it.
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
