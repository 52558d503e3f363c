//! Tells a recipient between which deletions of an account id a released record lies.
//!
//! Only the deletions that a backend has reported count. A clerk's erasure leaves the account with
//! its user.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use bailiwick_envelope::rank::EventTime;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Minute, SubjectPseudonym};

use super::subject_records::find_listed;
use crate::records::tombstones;
use crate::state::PAGE;

/// The minutes of the last deletion before a record, and of the first one after it.
type Around = (Option<Minute>, Option<Minute>);

/// Returns the deletions around each of up to 1,024 records of a request's subjects.
///
/// A deletion from before the request's window is hidden, and so is one after the request's end, so
/// that a recipient cannot keep following an account.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn account_deletions(
    store: &dyn ReadStore,
    request: &DisclosureRequest,
    positions: &[RecordPosition],
) -> Result<Vec<Around>, StoreError> {
    let mut known = BTreeMap::new();
    let mut found = Vec::new();
    for position in positions.iter().take(PAGE) {
        let record = find_listed(store, position)?.and_then(|(subject, record)| {
            let lines = request.scope.iter().filter(|line| line.subject == subject);
            Some((subject, record.time(), lines.map(|line| line.from).min()?))
        });
        let Some((subject, time, window_start)) = record else {
            found.push((None, None));
            continue;
        };

        let deletions = match known.entry(subject) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry.insert(tombstones::deletions(store, &subject)?),
        };

        let is_later = |deletion: &&EventTime| tombstones::covers(Some(**deletion), time);
        let earlier = deletions.iter().rfind(|deletion| !is_later(deletion));
        let later = deletions.iter().find(is_later);
        let [earlier, later] = [earlier, later].map(|deletion| deletion.map(|at| at.minute));
        found.push((
            earlier.filter(|minute| window_start <= *minute),
            later.filter(|minute| *minute <= request.not_after.minute()),
        ));
    }

    Ok(found)
}

/// Returns the minutes in which the accounts of these subjects were deleted.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn subject_deletions(
    store: &dyn ReadStore,
    subjects: &[SubjectPseudonym],
) -> Result<Vec<(SubjectPseudonym, Minute)>, StoreError> {
    let mut deletions = Vec::new();
    for subject in subjects {
        let times = tombstones::deletions(store, subject)?;
        deletions.extend(times.iter().map(|at| (*subject, at.minute)));
    }
    Ok(deletions)
}
