//! Works out the time spans that answers state for phone numbers, and which of their ends are
//! doubtful (docs/explanation/cryptography.md section 15).
//!
//! Only reads use this module. Selections and retention see none of the doubtful endings.

use std::collections::btree_map::{BTreeMap, Entry};

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::ending::{Doubt, DoubtfulEnding};
use bailiwick_envelope::numbers::{NumberEnd, NumberSpan};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute, RecordId, SubjectPseudonym};

use super::checks::Place;
use super::history::{EndedBy, History, NumberRecord};
use super::{NumberPeriod, number_periods, reports, unconfirmed};
use crate::administration::thefts;
use crate::compat::{Feature, has_feature};
use crate::records::sessions;
use crate::retention::PlacedRecord;
use crate::state::rows::corrupt;
use crate::state::tables::{Position, records};

/// What a span is read for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SpanUse {
    /// An answer prints the span. Its end is rounded down, and it stops at a doubtful ending.
    Answer,
    /// A search decides who had a number during a window. The end is rounded up, and unconfirmed
    /// endings and those of thieves are ignored, because they must not hide anybody.
    Search,
}

/// A span, with the reason that its end is doubtful.
type StatedSpan = (NumberSpan, Option<Doubt>);

/// Returns, for each phone record in `asked`, the time span during which the account had that
/// number. Only records up to the minute `last` are considered.
///
/// An entry is `None` unless a phone record with that id is at that position and its subject is
/// `allowed`.
pub(crate) fn spans(
    store: &dyn ReadStore,
    asked: &[(RecordPosition, RecordId)],
    allowed: impl Fn(&SubjectPseudonym) -> bool,
    last: Minute,
    span_use: SpanUse,
) -> Result<Vec<Option<NumberSpan>>, StoreError> {
    let periods = number_periods(store)?;
    let mut known = BTreeMap::new();
    let mut spans = Vec::with_capacity(asked.len());
    for (place, id) in asked {
        let found = phone_record(store, place)?
            .filter(|(_, (_, record))| record.record == *id && allowed(&record.subject));
        let Some((period, (position, record))) = found else {
            spans.push(None);
            continue;
        };
        let of_subject = match known.entry(record.subject) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => {
                let history = History::read(store, &periods, &record.subject, last)?;
                entry.insert(stated_spans(
                    store,
                    history,
                    &record.subject,
                    last,
                    span_use,
                )?)
            }
        };
        spans.push(of_subject.get(&(period, position)).map(|(span, _)| *span));
    }
    Ok(spans)
}

/// Returns the doubtful endings, up to the minute `last`, of the numbers that a scope line's subject
/// may have had in its window.
pub(crate) fn doubts(
    store: &dyn ReadStore,
    periods: &[NumberPeriod],
    line: &ScopeLine,
    last: Minute,
) -> Result<Vec<DoubtfulEnding>, StoreError> {
    let history = History::read(store, periods, &line.subject, last)?;
    let first = history.carried(line.from).unwrap_or(line.from);
    let phones = history.number_records();
    let stated = stated_spans(store, history, &line.subject, last, SpanUse::Answer)?;
    let mut found = Vec::new();
    for phone in phones {
        if (first..line.to).contains(&phone.minute)
            && let Some((span, Some(doubt))) = stated.get(&(phone.period, phone.position))
            && let Some(end) = span.end.minute()
        {
            let mut ending = DoubtfulEnding::new(line.subject, end, *doubt);
            if let NumberEnd::At(certain) = phone.span.end
                && !may_be_replaced_by_thief(store, &phone)?
            {
                ending.ended_by = Some(certain);
            }
            found.push(ending);
        }
    }
    Ok(found)
}

/// Returns the spans of a history. A doubtful end is only a lower bound.
fn stated_spans(
    store: &dyn ReadStore,
    mut history: History,
    subject: &SubjectPseudonym,
    last: Minute,
    span_use: SpanUse,
) -> Result<BTreeMap<Place, StatedSpan>, StoreError> {
    if span_use == SpanUse::Answer && has_feature(store, Feature::UnconfirmedEndings)? {
        let declared = thefts::declared(store)?;
        for report in reports::read_all(store, subject, last)? {
            if report.is_void(&declared) {
                history.apply_doubtful(store, &report, Doubt::Theft)?;
            }
        }
        for report in unconfirmed::read_all(store, subject, last)? {
            let doubt = if report.is_void(&declared) {
                Doubt::Theft
            } else {
                Doubt::Unconfirmed
            };
            history.apply_doubtful(store, &report, doubt)?;
        }
    }
    let mut spans = history.stated_spans(span_use == SpanUse::Search);
    for phone in history.number_records() {
        if let NumberEnd::At(end) = phone.span.end
            && may_be_replaced_by_thief(store, &phone)?
            && let Some((span, doubt @ None)) = spans.get_mut(&(phone.period, phone.position))
        {
            (span.end, *doubt) = (NumberEnd::NotBefore(end), Some(Doubt::Theft));
        }
    }
    Ok(spans)
}

fn may_be_replaced_by_thief(
    store: &dyn ReadStore,
    phone: &NumberRecord,
) -> Result<bool, StoreError> {
    match phone.ended_by {
        Some(EndedBy::Record(next)) => thefts::is_suspect(store, &thefts::declared(store)?, next),
        _ => Ok(false),
    }
}

/// Reads the phone record at a position, with the number of its key period.
fn phone_record(
    store: &dyn ReadStore,
    place: &RecordPosition,
) -> Result<Option<(u32, PlacedRecord)>, StoreError> {
    let Some((period, session)) = sessions::locate_session(store, &place.sid)? else {
        return Ok(None);
    };
    let position = Position {
        session,
        block: place.block,
        index: place.index,
    };
    let Some(row) = store.get(records(period), &position.key())? else {
        return Ok(None);
    };
    let record = SealedRecord::from_row(&row).map_err(|_| corrupt(records(period)))?;
    Ok((record.category == Category::Phone).then_some((period, (position, record))))
}
