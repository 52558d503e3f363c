//! The time that the law allows for answering an order.

use std::time::Duration;

use bailiwick_api::desk::{ArrivalNotes, RequestDetail};
use bailiwick_casework::form_times::{self, OWN_DEADLINE};
use bailiwick_envelope::ticket::{DRILL, TicketPriority};
use bailiwick_policy::Policy;
use bailiwick_policy::vocabulary::DataCategory;
use bailiwick_types::Timestamp;

use crate::Case;

/// The deadline for an answer, in hours, if no policy sets one.
const USUAL_HOURS: u32 = 240;
/// The default deadline for an emergency order, in hours.
const EMERGENCY_HOURS: u32 = 8;
/// The deadline for a preservation order, in hours. Laws require it "without undue delay", and
/// records expire every day.
const PRESERVATION_HOURS: u32 = 24;
const HOUR: Duration = Duration::from_hours(1);

/// Returns the shortest deadline that any of the policies sets for an order that matches the
/// clerk's notes.
fn time_allowed<'a>(policies: impl Iterator<Item = &'a Policy>, notes: &ArrivalNotes) -> Duration {
    if notes.preservation {
        let hours = if notes.emergency {
            EMERGENCY_HOURS
        } else {
            PRESERVATION_HOURS
        };
        return HOUR * hours;
    }

    let hours = policies
        .flat_map(|policy| {
            policy
                .law()
                .into_iter()
                .flat_map(|law| &law.instruments)
                .filter(move |(name, _)| {
                    notes
                        .forum
                        .is_none_or(|forum| policy.sets_terms_for(forum, Some(name)))
                })
        })
        .filter(|(name, _)| match &notes.instrument {
            Some(known) => known == *name,
            None => name.as_str() != DRILL,
        })
        .flat_map(|(_, instrument)| {
            DataCategory::ALL
                .iter()
                .filter_map(|category| instrument.terms(*category))
        })
        .filter_map(|terms| {
            if notes.emergency {
                terms.emergency_hours
            } else {
                Some(terms.deadline_hours)
            }
        })
        .min();

    let otherwise = if notes.emergency {
        EMERGENCY_HOURS
    } else {
        USUAL_HOURS
    };
    HOUR * hours.unwrap_or(otherwise)
}

/// Returns a case's legal deadline, counted from its arrival, or the order's own if that is
/// earlier.
pub fn due_of<'a>(case: &Case, policies: impl Iterator<Item = &'a Policy>) -> Timestamp {
    let legal = case.deadline(time_allowed(policies, &case.notes));
    form_times::read(&case.notes, OWN_DEADLINE).map_or(legal, |own| own.min(legal))
}

/// Returns when the reply to a request is due, counted from its entry.
///
/// A request has a deadline of its own only once both committees' approvers have agreed on one.
/// They never do for an unsigned order, for one that their policy has no terms for, or for one that
/// is refused before all of them have read it. The desk's own policies then decide.
pub fn due_since_entry<'a>(
    policies: impl Iterator<Item = &'a Policy>,
    detail: &RequestDetail,
) -> Timestamp {
    let case = detail.case.as_ref();
    if let Some(agreed) = case.and_then(|case| case.due) {
        return agreed.0.min(detail.lapses.0);
    }

    let mut notes = ArrivalNotes::default();
    notes.forum = Some(detail.forum);
    notes.instrument = case.map(|case| case.instrument.clone());
    notes.emergency = case.is_some_and(|case| case.priority == TicketPriority::Emergency.as_str());
    let due = detail.received_at.0.plus(time_allowed(policies, &notes));
    due.min(detail.lapses.0)
}

#[cfg(test)]
mod tests {
    use bailiwick_types::Digest;

    use super::*;

    #[test]
    fn the_deadline_is_the_shortest_that_fits_what_is_known() {
        let european = include_str!("../../../../config/policies/EU.toml");
        let hasty = european
            .replace("jurisdiction = \"DE\"", "jurisdiction = \"FR\"")
            .replace("deadline_hours = 240", "deadline_hours = 72")
            .replace("emergency_hours = 8", "emergency_hours = 6");
        let policies = [european, &hasty].map(|text| Policy::parse(text).expect("a policy"));
        let hours = |notes: &ArrivalNotes| time_allowed(policies.iter(), notes).as_secs() / 3600;
        let mut notes = ArrivalNotes::default();
        assert_eq!(hours(&notes), 72);

        notes.emergency = true;
        assert_eq!(hours(&notes), 6);
        notes.forum = "DE".parse().ok();
        assert_eq!(hours(&notes), 8);

        notes.emergency = false;
        assert_eq!(hours(&notes), 240);
        notes.preservation = true;
        assert_eq!(hours(&notes), 24);
    }

    #[test]
    fn an_orders_own_deadline_counts_only_if_it_is_earlier() {
        for (own, due) in [(48, 48), (300, USUAL_HOURS)] {
            let mut case = Case::default();
            let [own, due] = [own, due].map(|hours| case.received_at.plus(HOUR * hours));
            form_times::add(&mut case.notes, OWN_DEADLINE, Some(own));
            assert_eq!(due_of(&case, std::iter::empty()), due);
        }
    }

    /// An order without an end of its own is valid for a year, which is not a deadline.
    #[test]
    fn a_request_without_agreed_terms_is_due_within_the_policys_time() {
        use bailiwick_api::desk::CaseDetail;
        use bailiwick_casework::review::views;
        use bailiwick_testkit::views::view_about;
        use bailiwick_types::RequestState;

        let policy = Policy::parse(include_str!("../../../../config/policies/EU.toml"));
        let policy = policy.expect("a policy");
        let mut view = view_about(&[]);
        view.state = RequestState::Refused;
        view.request.not_after = view.logged_at.plus(HOUR * 24 * 365);

        let mut detail = views::detail(&view);
        let hours = |detail: &RequestDetail| {
            let due = due_since_entry(std::iter::once(&policy), detail);
            due.since(view.logged_at).as_secs() / 3600
        };
        assert_eq!(hours(&detail), 240, "an unsigned order");

        let agreed = view.logged_at.plus(HOUR * 72);
        for (instrument, priority, due, expected) in [
            ("european-production-order", "routine", None, 240),
            ("european-production-order", "emergency", None, 8),
            ("subpoena", "routine", None, 240),
            ("european-production-order", "routine", Some(agreed), 72),
        ] {
            detail.case = Some(CaseDetail {
                order: Digest([5; 32]),
                instrument: instrument.parse().expect("a name"),
                officer: "officer-1".parse().expect("a name"),
                priority: priority.to_owned(),
                due: due.map(Into::into),
                secret_until: None,
                assessments: Vec::new(),
                statements: Vec::new(),
                panel: Vec::new(),
            });
            assert_eq!(hours(&detail), expected, "{instrument} {priority}");
        }
    }
}
