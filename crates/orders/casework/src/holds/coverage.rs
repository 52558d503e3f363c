//! Determines what the holds in the vaults protect, so that no letter relies on what was only
//! planned.

use bailiwick_api::hold::HoldView;
use bailiwick_api::schema::{Described, Object, Schemas};
use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::sha256;
use bailiwick_types::{Category, Digest, Jurisdiction, Name, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The number of holds that one order can get in a jurisdiction, including those that were
/// corrected.
pub const HOLDS_OF_ORDER: usize = 16;

/// Asks the desk what the holds of a preservation order protect. It has no `Debug`, because it
/// names people.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AskedCoverage {
    /// The order's authority.
    pub authority: Name,
    /// The order's subjects, as a hold names them.
    pub subjects: Vec<String>,
    /// The kinds of record that the order names.
    pub kinds: Vec<Category>,
}

/// The desk's reply.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct HoldCoverage {
    /// For each subject, the state in each jurisdiction of the desk.
    pub subjects: Vec<Vec<(Jurisdiction, Cover)>>,
}

macro_rules! described {
    ($($name:ident),+) => {$(
        impl Described for $name {
            const NAME: Option<&'static str> = Some(stringify!($name));

            fn schema(_: &mut Schemas) -> Value {
                Object::new("Only the console uses this message.").finish(false)
            }
        }
    )+};
}
described!(AskedCoverage, HoldCoverage);

/// The protection of one subject's records in one jurisdiction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Cover {
    /// A hold protects the records.
    Held {
        /// It covers those that were stored before this time.
        stored_by: Timestamp,
        /// It ends at this time, unless it is extended.
        until: Timestamp,
    },
    /// A hold waits for reviewers. They may refuse it, so no letter confirms it.
    Waiting,
    /// The search found nobody.
    Nobody,
    /// No hold covers the subject.
    Open,
}

/// Returns whether a hold was placed for the order with the id `case_id`. The vaults accept a
/// digest only once, so each correction of a hold has the digest of the one before.
pub fn is_of_order(hold: &HoldView, case_id: Digest, authority: &Name) -> bool {
    let HoldOrigin::Authority(ticket) = &hold.origin else {
        return false;
    };
    let digests = std::iter::successors(Some(case_id), |digest| Some(sha256(&digest.0)));
    hold.order.authority == *authority
        && digests
            .take(HOLDS_OF_ORDER)
            .any(|digest| digest == ticket.order)
}

/// Determines how `holds` protect the `kinds` of record of all `people`.
pub fn cover(
    holds: &[HoldView],
    people: &[SubjectPseudonym],
    kinds: &[Category],
    now: Timestamp,
) -> Cover {
    if people.is_empty() {
        return Cover::Nobody;
    }

    let covers = |hold: &&HoldView| {
        people.iter().all(|person| {
            hold.order.scope.iter().any(|line| {
                line.subject == *person && kinds.iter().all(|kind| line.categories.contains(kind))
            })
        })
    };

    let covering: Vec<&HoldView> = holds.iter().filter(covers).collect();

    // A hold that found no records counts like any other, so that a letter does not tell them
    // apart.
    let end = |hold: &&HoldView| match hold.phase {
        PreservationPhase::NotAvailable => Some((hold.order.expires_at, hold.logged_at)),
        phase => phase.holds().then_some((hold.until, hold.logged_at)),
    };

    let is_waiting = |hold: &&HoldView| hold.phase == PreservationPhase::Received;
    match covering.iter().filter_map(end).max() {
        Some((until, stored_by)) if now < until => Cover::Held { stored_by, until },
        _ if covering.iter().any(is_waiting) => Cover::Waiting,
        _ => Cover::Open,
    }
}

/// Whether the records of a request that has ended are being preserved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Preserved {
    /// A hold of the request's authority protects them all until this time.
    Until(Timestamp),
    /// No hold concerns any of them.
    No,
    /// A hold concerns only some of them, is not in force, or was placed for somebody else.
    Unclear,
}

impl Preserved {
    /// Compares a request with all holds of its jurisdiction.
    pub fn of(request: &DisclosureRequest, holds: &[HoldView], now: Timestamp) -> Self {
        let covers = |hold: &&HoldView| {
            request.scope.iter().all(|asked| {
                hold.order.scope.iter().any(|held| {
                    held.subject == asked.subject
                        && held.from <= asked.from
                        && asked.to <= held.to
                        && asked
                            .categories
                            .iter()
                            .all(|kind| held.categories.contains(kind))
                })
            })
        };

        let concerns = |hold: &HoldView| {
            // The provider's own hold ends at once if it finds no records, which the form must not
            // show.
            let is_open = match hold.phase {
                PreservationPhase::NotAvailable => now < hold.order.expires_at,
                phase => phase.holds() || phase == PreservationPhase::Received,
            };

            is_open
                && hold.order.scope.iter().any(|held| {
                    request
                        .scope
                        .iter()
                        .any(|asked| asked.subject == held.subject)
                })
        };

        let until = holds
            .iter()
            .filter(|hold| hold.phase.holds() && hold.order.authority == request.authority)
            .filter(covers)
            .map(|hold| hold.until)
            .max();
        match until {
            Some(until) if now < until => Self::Until(until),
            _ if holds.iter().any(concerns) => Self::Unclear,
            _ => Self::No,
        }
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use bailiwick_envelope::hold::HoldOrder;
    use bailiwick_envelope::proposal::PreservationTerms;
    use bailiwick_testkit::parties::name;
    use bailiwick_testkit::views::view_about;

    use super::*;

    const ADA: SubjectPseudonym = SubjectPseudonym([1; 16]);
    const BOB: SubjectPseudonym = SubjectPseudonym([2; 16]);

    /// Returns a hold on all that a request about Ada asks for. It was extended from 50 until 90.
    pub(crate) fn hold(phase: PreservationPhase) -> HoldView {
        let request = view_about(&[ADA]).request;
        let order = HoldOrder {
            jurisdiction: request.jurisdiction,
            scope: request.scope,
            authority: request.authority,
            basis: String::new(),
            entered_by: name("clerk-1"),
            placed_at: Timestamp(0),
            expires_at: Timestamp(50),
            salt: [0; 32],
        };

        HoldView {
            id: order.id(),
            order,
            origin: HoldOrigin::Moderation(String::new()),
            terms: PreservationTerms {
                initial_days: 60,
                extension_days: 30,
                extensions: 1,
                quorum: 1,
            },
            logged_at: Timestamp(5),
            phase,
            until: Timestamp(90),
            extensions: 1,
            request: None,
            decisions: Vec::new(),
        }
    }

    #[test]
    fn only_a_hold_in_force_on_all_people_and_kinds_protects() {
        use PreservationPhase::{Cancelled, Extended, NotAvailable, Received};

        let held = |until| Cover::Held {
            stored_by: Timestamp(5),
            until: Timestamp(until),
        };
        for (phase, people, now, expected) in [
            (Extended, &[ADA][..], 10, held(90)),
            (Extended, &[ADA], 90, Cover::Open),
            (Extended, &[ADA, BOB], 10, Cover::Open),
            (Extended, &[], 10, Cover::Nobody),
            (NotAvailable, &[ADA], 10, held(50)),
            (Received, &[ADA], 10, Cover::Waiting),
            (Cancelled, &[ADA], 10, Cover::Open),
        ] {
            let holds = [hold(phase)];
            let kinds = &holds[0].order.scope[0].categories;
            assert_eq!(
                cover(&holds, people, kinds, Timestamp(now)),
                expected,
                "{phase:?}"
            );
        }

        let mut phones = hold(Extended);
        phones.order.scope[0].categories = vec![Category::Phone];
        assert_eq!(
            cover(&[phones], &[ADA], &Category::ALL, Timestamp(10)),
            Cover::Open
        );
    }

    #[test]
    fn a_refusal_calls_records_preserved_only_under_the_authoritys_own_hold() {
        use PreservationPhase::{Extended, NotAvailable, Received, Released};
        let mut foreign = hold(Extended);
        foreign.order.authority = name("another-court");
        for (hold, people, expected) in [
            (hold(Extended), &[ADA][..], Preserved::Until(Timestamp(90))),
            (hold(Extended), &[ADA, BOB], Preserved::Unclear),
            (hold(Extended), &[BOB], Preserved::No),
            (hold(Received), &[ADA], Preserved::Unclear),
            (hold(NotAvailable), &[ADA], Preserved::Unclear),
            (hold(Released), &[ADA], Preserved::No),
            (foreign, &[ADA], Preserved::Unclear),
        ] {
            let request = view_about(people).request;
            assert_eq!(Preserved::of(&request, &[hold], Timestamp(10)), expected);
        }
    }
}
