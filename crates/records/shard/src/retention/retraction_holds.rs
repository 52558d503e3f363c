//! Finds out whether a hold or an open request covers any of a retraction's records or endings.
//!
//! The home group lists the scopes, and each partition compares its own records with them.
//!
//! # Security
//! The result shows that a suspect is among the retraction's accounts, so it is only for the
//! jurisdiction's reviewers. Only reads use this module, and nothing is stored or logged.

use bailiwick_envelope::hold::SignedHoldDecision;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::retraction::{RecordFilter, Retraction};
use bailiwick_envelope::retraction_review::Protection;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Timestamp};
use serde::{Deserialize, Serialize};

use super::retraction_size::{Candidate, candidates, subjects_records};
use crate::cases::hold_rows;
use crate::keys::certificates;
use crate::records::numbers::{ending_counts, with_preserved};
use crate::state::PAGE;
use crate::state::rows::{RequestRow, ShardState, read_required, rows_between};
use crate::state::tables::{OPEN_REQUESTS, REQUESTS, STATE};

/// The most lines of holds, and of requests, that are compared. A line takes less than 40 bytes, so
/// both lists fit into one message.
const LINES: usize = 40_000;

/// The lines of the holds and of the open requests that have a retraction's accounts and kinds.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct ProtectedLines {
    of_holds: Vec<ScopeLine>,
    of_requests: Vec<ScopeLine>,
    /// Whether some lines were left out, because there are too many.
    is_incomplete: bool,
}

impl ProtectedLines {
    /// Collects the lines in the home group.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    pub fn read(
        store: &dyn ReadStore,
        retraction: &Retraction,
        now: Timestamp,
    ) -> Result<Self, StoreError> {
        let kinds = &retraction.filter.kinds;
        let may_cover = |line: &ScopeLine| {
            line.categories.iter().any(|kind| kinds.contains(kind))
                && retraction.names(&line.subject)
        };

        let mut of_holds = Vec::new();
        for id in hold_rows::open(store)? {
            if let Some(hold) = hold_rows::load(store, id)?
                && now < hold.until
            {
                of_holds.extend(hold.order.scope.into_iter().filter(may_cover));
            }
        }

        let mut of_requests = Vec::new();
        for row in rows_between(store, OPEN_REQUESTS, Vec::new(), None, PAGE) {
            let row: RequestRow = read_required(store, REQUESTS, &row?.1)?;
            if row.state_at(now).is_open() {
                of_requests.extend(row.request.scope.into_iter().filter(may_cover));
            }
        }

        let is_incomplete = of_holds.len().max(of_requests.len()) > LINES;
        of_holds.truncate(LINES);
        of_requests.truncate(LINES);
        Ok(Self {
            of_holds,
            of_requests,
            is_incomplete,
        })
    }

    /// Compares the lines with the records and endings that a filter selects in one partition. It
    /// reads about `effort` rows at most for the holds, and as many for the requests.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    pub fn compare(
        &self,
        store: &dyn ReadStore,
        filter: &RecordFilter,
        effort: usize,
    ) -> Result<Protection, StoreError> {
        let periods = candidates(store, filter)?;
        let by_hold = covers_any(store, filter, &periods, &self.of_holds, effort)?;
        let by_request = covers_any(store, filter, &periods, &self.of_requests, effort)?;

        let mut protection = Protection::default();
        protection.by_hold = by_hold == Some(true);
        protection.by_request = by_request == Some(true);
        protection.is_incomplete = self.is_incomplete || by_hold.is_none() || by_request.is_none();
        Ok(protection)
    }
}

/// Returns whether any line covers something that a filter selects, or `None` if `effort` does not
/// suffice to tell.
fn covers_any(
    store: &dyn ReadStore,
    filter: &RecordFilter,
    periods: &[Candidate],
    lines: &[ScopeLine],
    effort: usize,
) -> Result<Option<bool>, StoreError> {
    let mut spent = 0;
    for line in lines {
        let subject = line.subject;
        let endings = ending_counts::selected_times(store, &subject, filter)?;
        let mut numbers = Vec::from_iter(endings.iter().map(|at| at.minute));

        for candidate in periods {
            spent += 1;
            for record in subjects_records(store, filter, subject, candidate.period, line.to) {
                let (record, is_selected) = record?;
                if is_selected && line.covers(&subject, record.category, record.minute) {
                    return Ok(Some(true));
                }
                if is_selected && record.category == Category::Phone {
                    numbers.push(record.minute);
                }

                spent += 1;
                if spent > effort {
                    return Ok(None);
                }
            }
        }

        // A line also covers the number that was in force at its start, and that number's end.
        if !numbers.is_empty() {
            for kept in with_preserved(store, std::slice::from_ref(line))? {
                if numbers
                    .iter()
                    .any(|minute| kept.covers(&subject, Category::Phone, *minute))
                {
                    return Ok(Some(true));
                }
            }
        }

        if spent > effort {
            return Ok(None);
        }
    }
    Ok(Some(false))
}

/// Returns whether a present reviewer of the home group's jurisdiction has signed a retraction's
/// [enquiry](Retraction::enquiry).
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn is_reviewers_enquiry(
    store: &dyn ReadStore,
    retraction: &Retraction,
    enquiry: &SignedHoldDecision,
    now: Timestamp,
) -> Result<bool, StoreError> {
    let state: ShardState = read_required(store, STATE, &[])?;
    let member = certificates::member(store, state.certificates, enquiry.role, enquiry.slot, now)?;

    Ok(enquiry.statement == retraction.enquiry()
        && member.is_some_and(|member| member.reviewers.contains(&enquiry.reviewer))
        && enquiry.verify_in(&state.origin).is_ok())
}
