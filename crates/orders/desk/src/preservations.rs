//! The desk's HTTP handlers for the confirmation that an authority gets for its order to preserve
//! records.

use bailiwick_api::desk::{Nothing, OfArrival};
use bailiwick_api::hold::HoldView;
use bailiwick_case::{Case, Change};
use bailiwick_casework::holds::coverage::{AskedCoverage, HoldCoverage, cover, is_of_order};
use bailiwick_casework::mail::messages::EnteredHold;
use bailiwick_casework::search_summary::SearchSummary;
use bailiwick_client::holds::read_holds;
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_service::http::{Call, Problem};
use bailiwick_threshold::pseudonym;
use bailiwick_types::Digest;
use bailiwick_types::account::plain;
use bailiwick_types::limits::SCOPE_LINES;

use super::Desk;
use super::access::out_of_reach;
use super::arrivals::no_such_arrival;
use super::order_case::covers;

impl Desk {
    /// Notes that a hold has to be confirmed, if its order is in the inbox.
    pub(super) async fn note_hold(&self, origin: &HoldOrigin) -> Result<(), Problem> {
        let id = match origin {
            HoldOrigin::Authority(ticket) if self.inbox.get(ticket.order).is_some() => ticket.order,
            _ => return Ok(()),
        };
        self.change(id, Change::Preserving).await
    }

    /// Adds a hold to the history of its case, which [`Self::note_hold`] has marked.
    pub(super) async fn list_hold(&self, hold: &HoldView) -> Result<(), Problem> {
        let cases = self.inbox.collect(|id, case| {
            let is_missing = case.confirm_holds_by.is_some()
                && is_of_order(hold, id, &hold.order.authority)
                && case.holds.iter().all(|known| known.id != hold.id);
            is_missing.then_some(id)
        });
        let Some(&id) = cases.first() else {
            return Ok(());
        };

        let entered = EnteredHold {
            jurisdiction: hold.order.jurisdiction,
            id: hold.id,
            by: hold.order.entered_by.clone(),
            at: hold.logged_at,
        };
        self.change(id, Change::Preserved(entered)).await
    }
}

/// Returns a case, if the caller is a clerk wherever it has a search.
pub(super) fn own_case(desk: &Call<Desk>, id: Digest) -> Result<Case, Problem> {
    let case = desk.inbox.get(id).ok_or_else(no_such_arrival)?;
    if covers(&desk.reach(&desk.caller, Post::Clerk)?, &case) {
        return Ok(case);
    }
    Err(out_of_reach())
}

/// Says what the order's holds protect. A jurisdiction in which the caller is no clerk counts as
/// unprotected.
pub(super) async fn coverage(
    desk: Call<Desk>,
    parameters: OfArrival,
    asked: AskedCoverage,
) -> Result<HoldCoverage, Problem> {
    if asked.subjects.len() > SCOPE_LINES {
        return Err(Problem::input("subjects", "length", "more than 256"));
    }

    let case = desk
        .inbox
        .get(parameters.arrival)
        .ok_or_else(no_such_arrival)?;
    let as_clerk = desk.jurisdictions_for(&desk.caller, Post::Clerk)?;
    let mut subjects = vec![Vec::new(); asked.subjects.len()];
    for (jurisdiction, custody) in &desk.custodies {
        let mut holds = Vec::new();
        let mut searches: Vec<&SearchSummary> = Vec::new();
        if as_clerk.contains(jurisdiction) {
            holds = read_holds(&desk.cluster, *jurisdiction).await?;
            holds.retain(|hold| is_of_order(hold, parameters.arrival, &asked.authority));
            let requests = case.request_keys();

            searches.extend(
                case.searches
                    .iter()
                    .filter(|search| requests.contains(&(*jurisdiction, search.request))),
            );
        }

        let now = clock::now();
        for (subject, states) in asked.subjects.iter().zip(&mut subjects) {
            let account = pseudonym(&custody.pseudonyms, plain(subject));
            let people = searches
                .iter()
                .rev()
                .find_map(|search| search.people_of(subject));
            let state = cover(&holds, &people.unwrap_or(vec![account]), &asked.kinds, now);
            states.push((*jurisdiction, state));
        }
    }

    Ok(HoldCoverage { subjects })
}

/// Records that the authority has been sent the confirmation.
pub(super) async fn confirm(
    desk: Call<Desk>,
    parameters: OfArrival,
    _: Nothing,
) -> Result<Nothing, Problem> {
    own_case(&desk, parameters.arrival)?;
    desk.change(parameters.arrival, Change::HoldsConfirmed)
        .await?;
    Ok(Nothing {})
}
