//! Tells a recipient during which time an account had a phone number that was disclosed to it or
//! found by a search.

use bailiwick_envelope::numbers::{NumberEnd, NumberSpan};
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{RecordId, SubjectPseudonym};

use crate::records::numbers::spans;
use crate::state::PAGE;

/// Returns, for each of up to 1,024 phone records, the time span during which the account had that
/// number. This is for the recipient of a request.
///
/// Changes after the request's end are hidden, so that a recipient cannot keep following an
/// account. An entry is `None` unless the record is at the given position and belongs to a subject
/// of the request. A search names no subjects, so it may ask about any.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn number_spans(
    store: &dyn ReadStore,
    request: &DisclosureRequest,
    records: &[(RecordPosition, RecordId)],
) -> Result<Vec<Option<NumberSpan>>, StoreError> {
    let allowed = |subject: &SubjectPseudonym| {
        request.purpose == Purpose::Search
            || request
                .scope
                .iter()
                .any(|line| line.asks_for_numbers_of(subject))
    };
    let last = request.not_after.minute();
    let mut found = spans(store, &records[..records.len().min(PAGE)], allowed, last)?;
    for span in found.iter_mut().flatten() {
        if span.end.minute().is_some_and(|end| last < end) {
            span.end = NumberEnd::Open;
        }
    }
    Ok(found)
}
