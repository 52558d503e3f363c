//! Works out the time spans that answers state for phone numbers, and which of their ends are
//! doubtful (docs/explanation/cryptography.md section 15).
//!
//! Only reads use this module. Selections and retention see none of the doubtful endings.

use std::collections::BTreeSet;
use std::collections::btree_map::{BTreeMap, Entry};

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::ending::{Doubt, DoubtfulEnding};
use bailiwick_envelope::numbers::{NumberEnd, NumberLink, NumberSpan, StoredEnd};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Minute, RecordId, SubjectPseudonym};

use super::doubtful_records::{CarryRule, SortedRecords};
use super::examined::ExaminedSessions;
use super::history::{EndedBy, History, NumberRecord};
use super::reports::{self, LAST_MINUTE, Thieves};
use super::{NumberPeriod, earlier_records, number_periods, unconfirmed};
use crate::administration::thefts;
use crate::compat::{Feature, has_feature};
use crate::records::sessions;
use crate::state::rows::{Place, PlacedRecord, corrupt};
use crate::state::tables::{Position, records};

/// What a span is read for.
#[derive(Clone, Copy)]
pub(crate) enum SpanUse<'a> {
    /// An answer prints the span. Its end is rounded down, and it stops at a doubtful ending.
    Answer,
    /// A search decides who had a number during a window. The end is rounded up, and doubtful
    /// endings and everything that a thief may have sent are ignored, because they must not hide
    /// anybody. A span also ends at the next record whose token the search has examined.
    Search(&'a ExaminedSessions),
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
    span_use: SpanUse<'_>,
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

        let subject_spans = match known.entry(record.subject) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry.insert(stated_spans(
                store,
                &periods,
                &record.subject,
                last,
                span_use,
            )?),
        };
        spans.push(
            subject_spans
                .get(&(period, position))
                .map(|(span, _)| *span),
        );
    }

    Ok(spans)
}

/// Returns, for each phone record in `asked`, when its number's end up to the minute `last` became
/// known. An entry is empty unless a phone record with that id is at that position.
pub(crate) fn ends(
    store: &dyn ReadStore,
    asked: &[(RecordPosition, RecordId)],
    last: Minute,
    search: &ExaminedSessions,
) -> Result<Vec<Vec<StoredEnd>>, StoreError> {
    let periods = number_periods(store)?;
    let mut known = BTreeMap::new();
    let mut ends = Vec::with_capacity(asked.len());
    for (place, id) in asked {
        let found = phone_record(store, place)?.filter(|(_, (_, record))| record.record == *id);
        let Some((period, (position, record))) = found else {
            ends.push(Vec::new());
            continue;
        };

        let records = match known.entry(record.subject) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry.insert(SortedRecords::read_for_search(
                store,
                &periods,
                &record.subject,
                last,
                search,
            )?),
        };
        ends.push(records.ends((period, position))?);
    }

    Ok(ends)
}

/// Returns a link for each of a subject's phone records, up to the minute `last`, whose id is
/// `asked`. Only the subject's first span can continue a record under an earlier key.
pub(crate) fn links(
    store: &dyn ReadStore,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
    asked: &[RecordId],
    last: Minute,
) -> Result<Vec<NumberLink>, StoreError> {
    let phones = History::read_records(store, periods, subject, last)?;
    let Some(first) = phones.first() else {
        return Ok(Vec::new());
    };

    let earlier = earlier_records::repeated_by(store, subject, first)?;
    let stated = stated_spans(store, periods, subject, last, SpanUse::Answer)?;
    let mut found = Vec::new();
    for phone in &phones {
        if let Some(id) = phone.id(store)?.filter(|id| asked.contains(id))
            && let Some(own) = stated.get(&phone.place())
        {
            let is_first =
                phone.row().tag == first.row().tag && stated.get(&first.place()) == Some(own);
            let continued = if is_first { earlier } else { None };
            found.push(NumberLink::new(id, own.0, continued));
        }
    }

    Ok(found)
}

/// Returns the doubtful endings, up to the minute `last`, of the numbers that a scope line's
/// subject may have had in its window.
pub(crate) fn doubts(
    store: &dyn ReadStore,
    periods: &[NumberPeriod],
    line: &ScopeLine,
    last: Minute,
) -> Result<Vec<DoubtfulEnding>, StoreError> {
    let records = SortedRecords::read(store, periods, &line.subject, last, None)?;

    // A request also selects a number whose end was reported only after its order.
    let rule: CarryRule = if line.categories.contains(&Category::Phone)
        && has_feature(store, Feature::DoubtsOfEndedNumbers)?
    {
        History::carried_despite_endings
    } else {
        History::carried
    };
    let carried = records.carried(rule, line.from)?;
    let concerned = carried.unwrap_or(line.from)..line.to;
    let stated = stated_spans(store, periods, &line.subject, last, SpanUse::Answer)?;

    let mut found = Vec::new();
    for phone in History::read_records(store, periods, &line.subject, last)? {
        if concerned.contains(&phone.minute)
            && let Some((span, Some(doubt))) = stated.get(&phone.place())
            && let Some(end) = span.end.minute()
        {
            let mut ending = DoubtfulEnding::new(line.subject, end, *doubt);
            let sound = records.history_for(phone.place())?.number_records();
            let own = sound
                .iter()
                .find(|own| (own.period, own.position) == phone.place());
            if let Some(NumberEnd::At(certain)) = own.map(|own| own.span.end) {
                ending.ended_by = Some(certain);
            }

            found.push(ending);
        }
    }

    Ok(found)
}

/// Returns the minutes in which a stated span begins only because a doubtful ending has cut the one
/// before it. The account may have had that number all along. `history` must be complete.
pub(super) fn resumed_after_doubt(
    store: &dyn ReadStore,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
    history: &History,
) -> Result<BTreeSet<Minute>, StoreError> {
    let mut repetitions = history.number_records();
    repetitions.retain(|phone| phone.span.from < phone.minute);
    if repetitions.is_empty() {
        return Ok(BTreeSet::new());
    }

    let stated = stated_spans(store, periods, subject, LAST_MINUTE, SpanUse::Answer)?;
    let mut starts = BTreeSet::new();
    for phone in repetitions {
        if let Some((span, _)) = stated.get(&(phone.period, phone.position))
            && phone.span.from < span.from
        {
            starts.insert(span.from);
        }
    }

    Ok(starts)
}

/// Returns the spans of a subject's records. A doubtful end is only a lower bound.
fn stated_spans(
    store: &dyn ReadStore,
    periods: &[NumberPeriod],
    subject: &SubjectPseudonym,
    last: Minute,
    span_use: SpanUse<'_>,
) -> Result<BTreeMap<Place, StatedSpan>, StoreError> {
    let mut history = History::read(store, periods, subject, last)?;
    if let SpanUse::Search(search) = span_use {
        history.trust_tokens(store, search)?;
    } else if has_feature(store, Feature::UnconfirmedEndings)? {
        let thieves = Thieves::read(store)?;
        for report in reports::read_all(store, subject, last)? {
            if thieves.may_have_sent(&report) {
                history.apply_doubtful(store, &report, Doubt::Theft)?;
            }
        }

        for report in unconfirmed::read_all(store, subject, last)? {
            let doubt = if thieves.may_have_sent(&report) {
                Doubt::Theft
            } else {
                Doubt::Unconfirmed
            };
            history.apply_doubtful(store, &report, doubt)?;
        }
    }

    // Command versions without this feature must give the same spans as in release 1.1.0.
    let is_upgraded = has_feature(store, Feature::DoubtfulRecords)?;
    let is_search = matches!(span_use, SpanUse::Search(_));
    if is_search && is_upgraded {
        history = history.without_doubts();
    }

    let mut spans = history.stated_spans(is_search);
    let mut replaced = Vec::new();
    for phone in history.number_records() {
        if may_be_replaced_by_thief(store, &phone)? {
            replaced.push(((phone.period, phone.position), phone.span.end));
        }
    }

    if let SpanUse::Search(search) = span_use
        && is_upgraded
        && !replaced.is_empty()
    {
        let records = SortedRecords::read_for_search(store, periods, subject, last, search)?;
        for (place, _) in replaced {
            let sound = records
                .history_for(place)?
                .without_doubts()
                .stated_spans(true);
            spans.extend(sound.get(&place).map(|stated| (place, *stated)));
        }

        return Ok(spans);
    }

    for (place, end) in replaced {
        if let Some((span, doubt)) = spans.get_mut(&place)
            && (doubt.is_none() || !is_upgraded)
        {
            if let NumberEnd::At(minute) = end {
                span.end = NumberEnd::NotBefore(minute);
            }
            *doubt = Some(Doubt::Theft);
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
