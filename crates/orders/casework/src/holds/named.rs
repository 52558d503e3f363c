//! Resolves a user's reference to a hold: its full id, a prefix of the id, or the file number of
//! its case, which is part of the hold's `basis`.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::str::FromStr;

use bailiwick_api::hold::HoldView;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::hold::HoldOrder;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_policy::is_same_reference;
use bailiwick_types::{HoldId, Jurisdiction};

/// The minimum length of an id prefix that identifies a hold.
const ID_BEGINNING: usize = 8;

/// A user's reference to a hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HoldName {
    /// The hold's full id.
    Id(HoldId),
    /// A prefix of the hold's id with at least 8 digits, or the file number of its case.
    Short(String),
}

impl FromStr for HoldName {
    type Err = Infallible;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = text.trim();
        let id = text.parse().map(Self::Id);
        Ok(id.unwrap_or_else(|_| Self::Short(text.to_owned())))
    }
}

/// Returns the id of the only hold in `holds` that matches `name`.
///
/// # Errors
/// Returns a refusal [`Failure`] if no hold or several holds match.
pub(crate) fn resolve_hold(
    name: &str,
    jurisdiction: Jurisdiction,
    holds: &[HoldView],
) -> Result<HoldId, Failure> {
    let found = matching_holds(name, holds);
    let why = match found.as_slice() {
        [hold] => return Ok(hold.id),
        [] => format!("{jurisdiction} has no hold with the id or file number {name}"),
        several => {
            let ids: Vec<String> = several
                .iter()
                .map(|view| format!("{} ({})", &view.id.to_string()[..16], view.phase.as_str()))
                .collect();
            format!("{name} matches several: {}", ids.join("; "))
        }
    };
    let remedy = "give at least 8 digits of its id, as `bailiwick hold list` shows it; for a hold elsewhere, add --jurisdiction";
    Err(Failure::refused("could not find the hold", why, remedy))
}

/// Returns all holds that match `name`. When matching by file number, an ended hold is skipped if
/// an open hold of the same case has replaced it.
///
/// # Security
/// People sign decisions on the hold that is found here, and releasing a hold deletes records.
/// Ambiguity is therefore never resolved automatically. Different authorities can use the same file
/// number, and the person who enters a hold can try salts until its id starts with any eight
/// digits.
fn matching_holds<'a>(name: &str, holds: &'a [HoldView]) -> Vec<&'a HoldView> {
    let beginning = name.to_ascii_lowercase();
    let is_beginning = beginning.len() >= ID_BEGINNING;
    let is_open = |view: &HoldView| view.phase == PreservationPhase::Received || view.phase.holds();
    let is_replaced = |view: &HoldView| {
        !is_open(view)
            && holds
                .iter()
                .filter(|other| has_reference(other, name))
                .any(|other| {
                    is_open(other) && has_same_authority_and_subjects(&view.order, &other.order)
                })
    };

    holds
        .iter()
        // The id is a hash that covers the basis, so a vault cannot show one hold with another's
        // file number.
        .filter(|view| view.id == view.order.id())
        .filter(|view| {
            let has_id = is_beginning && view.id.to_string().starts_with(&beginning);
            has_id || (has_reference(view, name) && !is_replaced(view))
        })
        .collect()
}

/// Returns whether two holds have the same authority and the same subjects.
fn has_same_authority_and_subjects(hold: &HoldOrder, other: &HoldOrder) -> bool {
    let [people, others] = [hold, other]
        .map(|order| -> BTreeSet<_> { order.scope.iter().map(|line| line.subject).collect() });
    hold.authority == other.authority && people == others
}

/// Returns whether a hold belongs to the case with this file number.
fn has_reference(view: &HoldView, name: &str) -> bool {
    let moderation = match &view.origin {
        HoldOrigin::Moderation(reference) => Some(reference.as_str()),
        HoldOrigin::Authority(_) => None,
    };
    view.order
        .basis
        .split([',', ';'])
        .chain(moderation)
        .any(|part| is_same_reference(part, name))
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::proposal::PreservationTerms;
    use bailiwick_types::Timestamp;

    use super::*;

    fn hold(salt: u8, basis: &str, phase: PreservationPhase) -> HoldView {
        let order = HoldOrder {
            jurisdiction: "DE".parse().expect("a state"),
            scope: Vec::new(),
            authority: "court-1".parse().expect("a name"),
            basis: basis.to_owned(),
            entered_by: "clerk-1".parse().expect("a name"),
            placed_at: Timestamp(0),
            expires_at: Timestamp(1),
            salt: [salt; 32],
        };

        HoldView {
            id: order.id(),
            order,
            origin: HoldOrigin::Moderation(format!("mod-{salt}")),
            terms: PreservationTerms {
                initial_days: 60,
                extension_days: 30,
                extensions: 1,
                quorum: 1,
            },
            logged_at: Timestamp(0),
            phase,
            until: Timestamp(1),
            extensions: 0,
            request: None,
            decisions: Vec::new(),
        }
    }

    #[test]
    fn a_hold_is_named_by_its_id_or_its_case() {
        use PreservationPhase::{Active, Expired, Received};

        let law = "Regulation (EU) 2023/1543, 2026/104";
        let holds = [
            hold(1, law, Expired),
            hold(2, law, Active),
            hold(3, "2026/105", Received),
        ];

        let jurisdiction = "DE".parse().expect("a state");
        let named =
            |name: &str| resolve_hold(name, jurisdiction, &holds).map_err(|failure| failure.why);
        assert_eq!(
            named("2026-104"),
            Ok(holds[1].id),
            "the other one has ended"
        );
        assert_eq!(named("2026/105"), Ok(holds[2].id));
        assert_eq!(named("mod-1"), Ok(holds[0].id), "people read those, too");
        assert_eq!(named(&holds[0].id.to_string()[..8]), Ok(holds[0].id));
        assert!(named("2023/1543").is_err_and(|why| why.contains("has no hold")));

        let both = [hold(1, law, Active), hold(2, law, Active)];
        let several = resolve_hold("2026/104", jurisdiction, &both).expect_err("two are open");
        assert!(several.why.contains("several"), "{several}");
    }

    /// An attacker tries to make people sign a decision on a different hold from the one they
    /// intend.
    #[test]
    fn ambiguous_or_forged_hold_names_are_rejected() {
        use PreservationPhase::{Active, Expired};

        let jurisdiction = "DE".parse().expect("a state");
        let named = |name: &str, holds: &[HoldView]| resolve_hold(name, jurisdiction, holds);
        let is_several = |found: Result<HoldId, Failure>| {
            found.is_err_and(|failure| failure.why.contains("several"))
        };

        let ended = hold(1, "2026/104", Expired);

        let mut other = hold(2, "2026/104", Active);
        other.order.authority = "court-2".parse().expect("a name");
        other.id = other.order.id();
        assert!(is_several(named("2026/104", &[ended.clone(), other])));

        let digits = ended.id.to_string()[..8].to_owned();
        let case = hold(3, &digits, Active);
        assert!(is_several(named(&digits, &[ended.clone(), case])));

        let mut false_basis = ended;
        false_basis.order.basis = "2026/105".to_owned();
        assert!(named("2026/105", &[false_basis]).is_err());
    }

    #[test]
    fn a_whole_id_is_no_case() {
        let id = HoldId([0xab; 32]);
        assert_eq!(id.to_string().parse(), Ok(HoldName::Id(id)));
        let short = HoldName::Short("2026/104".to_owned());
        assert_eq!(" 2026/104 ".parse(), Ok(short));
    }
}
