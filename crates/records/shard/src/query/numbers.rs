//! Tells a recipient during which time an account had a phone number that was disclosed to it or
//! found by a search, and tells an edge what it needs to know to end numbers.

use std::collections::BTreeSet;

use bailiwick_envelope::ending::DoubtfulEnding;
use bailiwick_envelope::numbers::{NumberEnd, NumberLink, NumberSpan, StoredEnd};
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute, RecordId, SubjectPseudonym};

use crate::records::numbers::examined::ExaminedSessions;
use crate::records::numbers::spans::{SpanUse, doubts, ends, links, spans};
use crate::records::numbers::{may_have_numbers, number_periods};
use crate::records::tombstones;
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
    let search = (request.purpose == Purpose::Search)
        .then(|| ExaminedSessions::read(store, request))
        .transpose()?;
    let span_use = search.as_ref().map_or(SpanUse::Answer, SpanUse::Search);
    let asked = &records[..records.len().min(PAGE)];
    let mut found = spans(store, asked, allowed, last, span_use)?;

    for span in found.iter_mut().flatten() {
        hide_end_after(span, last);
    }

    Ok(found)
}

/// Returns a link for each of up to 1,024 ids that belongs to a phone record of the request's
/// subjects. A search names no subjects, and gets none.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn number_links(
    store: &dyn ReadStore,
    request: &DisclosureRequest,
    records: &[RecordId],
) -> Result<Vec<NumberLink>, StoreError> {
    let mut found = Vec::new();
    if request.purpose == Purpose::Search {
        return Ok(found);
    }

    let asked = &records[..records.len().min(PAGE)];
    let periods = number_periods(store)?;
    let last = request.not_after.minute();
    let subjects: BTreeSet<SubjectPseudonym> = request
        .scope
        .iter()
        .filter(|line| line.categories.contains(&Category::Phone))
        .map(|line| line.subject)
        .collect();

    for subject in &subjects {
        found.extend(links(store, &periods, subject, asked, last)?);
    }

    // A number that had certainly ended before the request's period is not the recipient's concern.
    let start = request.scope.iter().map(|line| line.from).min();
    found.retain(|link| {
        link.earlier.is_some() || !matches!(link.span.end, NumberEnd::At(end) if Some(end) < start)
    });

    for link in &mut found {
        hide_end_after(&mut link.span, last);
    }

    Ok(found)
}

fn hide_end_after(span: &mut NumberSpan, last: Minute) {
    if span.end.minute().is_some_and(|end| last < end) {
        span.end = NumberEnd::Open;
    }
}

/// Returns, for each of up to 1,024 phone records that a search has found, the reports that made
/// the end of its number earlier, in the order of their arrival. Other requests get none.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn number_ends(
    store: &dyn ReadStore,
    request: &DisclosureRequest,
    records: &[(RecordPosition, RecordId)],
) -> Result<Vec<Vec<StoredEnd>>, StoreError> {
    if request.purpose != Purpose::Search {
        return Ok(Vec::new());
    }
    let asked = &records[..records.len().min(PAGE)];
    let search = ExaminedSessions::read(store, request)?;
    ends(store, asked, request.not_after.minute(), &search)
}

/// Returns the doubtful endings of the numbers that a request's subjects may have had in its
/// period. A search names no subjects, and has none.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn doubtful_endings(
    store: &dyn ReadStore,
    request: &DisclosureRequest,
) -> Result<Vec<DoubtfulEnding>, StoreError> {
    let mut found = Vec::new();
    if request.purpose == Purpose::Search {
        return Ok(found);
    }
    let periods = number_periods(store)?;
    for line in &request.scope {
        for ending in doubts(store, &periods, line, request.not_after.minute())? {
            if !found.contains(&ending) {
                found.push(ending);
            }
        }
    }
    Ok(found)
}

/// Returns, for each of up to 1,024 subjects, whether it has a phone record or an ending that could
/// concern an event under another pseudonym of the same account. Retracted ones count for the
/// retraction's first seven days.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn subjects_with_numbers(
    store: &dyn ReadStore,
    subjects: &[SubjectPseudonym],
) -> Result<Vec<bool>, StoreError> {
    let periods = number_periods(store)?;
    subjects
        .iter()
        .take(PAGE)
        .map(|subject| may_have_numbers(store, &periods, subject))
        .collect()
}

/// Works like [`subjects_with_numbers`], but also returns true for every erased subject. A hold may
/// keep such a subject's number, and the result must not show whether it does.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn endable_subjects(
    store: &dyn ReadStore,
    subjects: &[SubjectPseudonym],
) -> Result<Vec<bool>, StoreError> {
    let periods = number_periods(store)?;
    let is_endable = |subject| {
        Ok(tombstones::read(store, subject)?.is_some()
            || may_have_numbers(store, &periods, subject)?)
    };
    subjects.iter().take(PAGE).map(is_endable).collect()
}
