//! Holds back the counting of a search until its outcome is known, so that an order that needs a
//! search counts once. A vault never learns whom a search found. It sees only whether a request
//! with the same authority and reference follows.
//!
//! ```text
//! the search ends without a release           counted at once, as any other request
//! it is released, and a request follows       both count as one case, in that request's class
//! it is released, and expires without one     counted as "no data" when the quarter ends
//! ```

use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::tally::{CaseEvent, CaseEvents};
use bailiwick_types::Timestamp;
use bailiwick_types::store::StoreError;
use serde::{Deserialize, Serialize};

use super::tally::{self, CountedCase, Step};
use crate::cases::request_rows::order_digest;
use crate::compat::Feature;
use crate::machine::Machine;
use crate::state::rows::{parse, read, write};
use crate::state::tables::UNCOUNTED;

/// The maximum number of searches that one command reads. Any others wait for the next quarter's
/// end.
const SEARCHES: usize = 16_384;
/// The events of a search that also count for the request that follows it. That request is
/// approved, and meets its deadline, on its own.
const INHERITED: [CaseEvent; 4] = [
    CaseEvent::Received,
    CaseEvent::Authenticated,
    CaseEvent::ReturnedIncomplete,
    CaseEvent::Escalated,
];

/// The stored formats of a search that has not been counted. Add a new format as another variant,
/// and never change this one.
#[derive(Serialize, Deserialize)]
enum SearchRow {
    First(UncountedSearch),
}

#[derive(Serialize, Deserialize)]
struct UncountedSearch {
    /// A copy of the case, because its own row may be deleted before the quarter ends.
    case: CountedCase,
    not_after: Timestamp,
    steps: Vec<Step>,
}

impl UncountedSearch {
    /// Returns whether approvers released their shares for the search. The report then counts it as
    /// "no data", unless a request for the same order follows.
    fn is_released(&self) -> bool {
        let happened = self.case.happened;
        happened.contains(CaseEvent::Approved) && happened.contains(CaseEvent::NoData)
    }

    fn count(
        &self,
        machine: &mut Machine<'_>,
        period: &tally::PeriodRow,
    ) -> Result<(), StoreError> {
        self.steps
            .iter()
            .try_for_each(|step| tally::log(machine, period, &self.case, step))
    }
}

/// Builds the key `order 32 | case u64`, which a corrected search shares with the one it replaces.
fn key(request: &DisclosureRequest, case: &CountedCase) -> Vec<u8> {
    [&order_digest(request)[..], &case.case.to_be_bytes()].concat()
}

/// Returns the uncounted searches whose keys start with `prefix` and that have been released.
fn released_searches(
    machine: &Machine<'_>,
    prefix: &[u8],
) -> Result<Vec<(Vec<u8>, UncountedSearch)>, StoreError> {
    let mut searches = Vec::new();
    for (key, row) in machine.reader().scan_prefix(UNCOUNTED, prefix, SEARCHES)? {
        let SearchRow::First(search) = parse::<SearchRow>(UNCOUNTED, &row)?;
        if search.is_released() {
            searches.push((key, search));
        }
    }
    Ok(searches)
}

/// Prepares to count a new case for the quarterly report. Counting a search is delayed. Any other
/// request takes the place of the oldest released search of its order, and is returned with that
/// search's early events, such as its receipt, already counted.
pub(super) fn begin(
    machine: &mut Machine<'_>,
    request: &DisclosureRequest,
    mut case: CountedCase,
) -> Result<CountedCase, StoreError> {
    if !machine.has(Feature::SearchesCountedOnce)? {
        return Ok(case);
    }

    if request.purpose == Purpose::Search {
        let row = SearchRow::First(UncountedSearch {
            case: case.clone(),
            not_after: request.not_after,
            steps: Vec::new(),
        });
        write(machine.store, UNCOUNTED, &key(request, &case), &row)?;
        return Ok(case);
    }

    let searches = released_searches(machine, &order_digest(request))?;
    let Some((key, search)) = searches.into_iter().next() else {
        return Ok(case);
    };
    machine.store.delete(UNCOUNTED, &key)?;
    case.received_at = search.case.received_at;

    let period = tally::period(machine)?;
    for mut step in search.steps {
        let dropped = step.events.without(CaseEvents::of(&INHERITED));
        step.events = step.events.without(dropped);
        if !step.events.is_empty() {
            case.happened = case.happened.and(step.events);
            tally::log(machine, &period, &case, &step)?;
        }
    }

    Ok(case)
}

/// Stores new events of a search that the quarterly report does not count yet, and returns `false`
/// for any other request. If the events end the search without a release, all its events are
/// counted now.
pub(super) fn hold_back(
    machine: &mut Machine<'_>,
    request: &DisclosureRequest,
    case: &CountedCase,
    step: Step,
) -> Result<bool, StoreError> {
    if request.purpose != Purpose::Search {
        return Ok(false);
    }

    let key = key(request, case);
    let row: Option<SearchRow> = read(machine.reader(), UNCOUNTED, &key)?;
    let Some(SearchRow::First(mut search)) = row else {
        return Ok(false);
    };
    search.case = case.clone();
    search.not_after = request.not_after;
    search.steps.push(step);

    let ends = [
        CaseEvent::Refused,
        CaseEvent::Withdrawn,
        CaseEvent::Lapsed,
        CaseEvent::NoData,
    ];
    if ends.into_iter().any(|end| step.events.contains(end)) && !search.is_released() {
        machine.store.delete(UNCOUNTED, &key)?;
        let period = tally::period(machine)?;
        search.count(machine, &period)?;
    } else {
        write(machine.store, UNCOUNTED, &key, &SearchRow::First(search))?;
    }

    Ok(true)
}

/// Drops the events of a search that another jurisdiction counts. Returns `false` if the request is
/// no search, or has been counted.
pub(super) fn forget(
    machine: &mut Machine<'_>,
    request: &DisclosureRequest,
    case: &CountedCase,
) -> Result<bool, StoreError> {
    let key = key(request, case);
    let is_held_back = machine.store.get(UNCOUNTED, &key)?.is_some();
    if is_held_back {
        machine.store.delete(UNCOUNTED, &key)?;
    }
    Ok(is_held_back)
}

/// Counts the released searches that have expired without a request, in the quarter that is ending.
pub(super) fn count_expired(
    machine: &mut Machine<'_>,
    period: &tally::PeriodRow,
) -> Result<(), StoreError> {
    for (key, search) in released_searches(machine, &[])? {
        if search.not_after <= machine.stamp {
            machine.store.delete(UNCOUNTED, &key)?;
            search.count(machine, period)?;
        }
    }
    Ok(())
}
