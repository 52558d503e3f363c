//! Reading when an account had a phone number that was released or found.

use bailiwick_envelope::numbers::{NumberEnd, NumberSpan};
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{RecordId, SubjectPseudonym};

use super::PAGE;
use crate::records::numbers::spans;

/// The span of each of at most 1,024 phone records, for the recipient of a request.
///
/// Nothing after the request's end is shown, so that a recipient cannot follow an account afterwards. An answer is `None`
/// unless the record is at that position and belongs to a subject of the request. A search names no subjects.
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
