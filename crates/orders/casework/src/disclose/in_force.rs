//! Works out from when until when each disclosed phone number is on record.
//!
//! The opened records take precedence, because they are authenticated and have exact times. The
//! spans reported by the vault add what happened outside the request's window.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_client::numbers::{NumberEnd, NumberSpan, NumberSpans};
use bailiwick_envelope::record::{PhoneRecord, Plaintext};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_threshold::OpenedRecord;
use bailiwick_types::{Minute, SubjectPseudonym};
use serde::Serialize;

use super::opened::DisclosedRecord;

/// The period in which a phone number is on record, in whole minutes. If neither `until` nor
/// `at_least_until` is set, no end was reported, which does not prove that the account still has
/// the number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct InForce {
    /// The first confirmation from which the records show the phone number without a break.
    pub from: String,
    /// When the phone number ended in this jurisdiction. The account may have kept it after a move.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
    /// The time until which the phone number is certainly on record, if the exact end is not
    /// known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at_least_until: Option<String>,
}

impl InForce {
    pub(super) fn new(from: Minute, end: NumberEnd) -> Self {
        let minute = end.minute().map(|minute| minute.to_string());
        let (until, at_least_until) = match end {
            NumberEnd::At(_) => (minute, None),
            _ => (None, minute),
        };
        Self {
            from: from.to_string(),
            until,
            at_least_until,
        }
    }
}

impl std::fmt::Display for InForce {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match (&self.until, &self.at_least_until) {
            (Some(end), _) => write!(formatter, "{} to {end}", self.from),
            (None, Some(end)) => write!(formatter, "{} to at least {end}", self.from),
            (None, None) => write!(
                formatter,
                "confirmed at {}; no end was reported in this jurisdiction",
                self.from
            ),
        }
    }
}

/// An opened phone record.
type Number<'a> = (&'a OpenedRecord, &'a PhoneRecord);

/// Adds to each disclosed phone number the period in which the account had it, and removes numbers
/// that were replaced or ended before the request's window.
///
/// Such a number can be among the opened records if the account confirmed its next number in the
/// same minute, because labels do not show seconds. A number stays if only a record that may be
/// forged has replaced it, or if `has_late_end` is true for its subject and digits.
pub fn add_spans(
    records: &mut Vec<DisclosedRecord>,
    (request, opened): (&DisclosureRequest, &[OpenedRecord]),
    spans: &NumberSpans,
    has_late_end: impl Fn(&SubjectPseudonym, &str) -> bool,
) {
    let carried_into = |record: &OpenedRecord| {
        if let Plaintext::Phone(phone) = &record.plaintext
            && has_late_end(&record.label.subject, &phone.digits)
        {
            return None;
        }

        if request.covers(&record.label) {
            return None;
        }

        request
            .scope
            .iter()
            .filter(|line| line.may_carry(&record.label))
            .map(|line| line.from)
            .min()
    };

    let suspects = records
        .iter()
        .filter(|record| record.storage.as_ref().is_some_and(|stored| stored.suspect))
        .map(|record| record.index)
        .collect();
    let found = in_force(opened, carried_into, spans, &suspects);
    records.retain_mut(|record| {
        if let Some(span) = found.get(&record.index) {
            record.in_force.clone_from(span);
        }
        record.kind != "phone" || found.contains_key(&record.index)
    });
}

/// Returns the phone records to show, keyed by their index in the selection. Each has the period in
/// which the account had the number, or `None` if the vault reported no period. `carried_into`
/// returns the start of the window for a record from before it. `suspects` has the indices of the
/// records that may be forged.
fn in_force(
    opened: &[OpenedRecord],
    carried_into: impl Fn(&OpenedRecord) -> Option<Minute>,
    spans: &NumberSpans,
    suspects: &BTreeSet<u32>,
) -> BTreeMap<u32, Option<InForce>> {
    let mut by_subject = BTreeMap::<SubjectPseudonym, Vec<Number<'_>>>::new();
    for record in opened {
        if let Plaintext::Phone(phone) = &record.plaintext {
            by_subject
                .entry(record.label.subject)
                .or_default()
                .push((record, phone));
        }
    }

    let mut found = BTreeMap::new();
    for mut numbers in by_subject.into_values() {
        numbers.sort_by_key(|(_, phone)| phone.confirmed_at);
        remove_copies(&mut numbers, &carried_into, spans, suspects);

        let mut shown = Vec::new();
        for minute in numbers.chunk_by(|(a, _), (b, _)| a.label.minute == b.label.minute) {
            shown.extend(minute.iter().copied().filter(|(record, phone)| {
                let Some(window) = carried_into(record) else {
                    return true;
                };

                let end = spans.of(&record.label).map(|span| span.end);
                let is_replaced = minute.iter().any(|(other, later)| {
                    phone.confirmed_at < later.confirmed_at
                        && phone.digits != later.digits
                        && !suspects.contains(&other.index)
                });
                !is_replaced && !end.is_some_and(|end| has_ended_before(end, window))
            }));
        }

        found.extend(runs(&shown, spans, suspects));
    }

    found
}

fn has_ended_before(end: NumberEnd, window: Minute) -> bool {
    matches!(end, NumberEnd::At(end) if end < window)
}

/// Keeps one record of each confirmation among one account's sorted `numbers`. A number is stored
/// twice if it is imported again before the keys of its first record are destroyed, or sent again
/// without its id, after a retraction, or after its account's deletion.
fn remove_copies(
    numbers: &mut Vec<Number<'_>>,
    carried_into: impl Fn(&OpenedRecord) -> Option<Minute>,
    spans: &NumberSpans,
    suspects: &BTreeSet<u32>,
) {
    let is_preferred = |record: &OpenedRecord, other: &OpenedRecord| {
        let is_other_suspect = suspects.contains(&other.index);
        if suspects.contains(&record.index) != is_other_suspect {
            return is_other_suspect;
        }

        let has_same_id = record.label.record == other.label.record;
        let window = carried_into(record);
        let both_spans = spans.of(&record.label).zip(spans.of(&other.label));
        both_spans.is_some_and(|(span, other)| is_better_span(span, other, has_same_id, window))
    };

    numbers.dedup_by(|(record, phone), (kept, kept_phone)| {
        let is_copy =
            phone.digits == kept_phone.digits && phone.confirmed_at == kept_phone.confirmed_at;
        if is_copy && is_preferred(record, kept) {
            *kept = *record;
        }
        is_copy
    });
}

/// Returns whether an answer should state `span`, and not the `other` span of that confirmation.
/// `window` is the start of the window, if the confirmation precedes it.
fn is_better_span(
    span: NumberSpan,
    other: NumberSpan,
    has_same_id: bool,
    window: Option<Minute>,
) -> bool {
    let is_left_out = |end| window.is_some_and(|window| has_ended_before(end, window));
    match (span.end, other.end) {
        _ if span.end == other.end => span.from < other.from,
        (NumberEnd::At(_), NumberEnd::Open) => true,
        (NumberEnd::Open, NumberEnd::At(_)) => false,
        // A search may have led to the account through the record that reaches the window. Only
        // that record can then tell the court that the account may have given the number up.
        (end, other_end) if is_left_out(end) != is_left_out(other_end) => is_left_out(other_end),
        // An ending that names an id reaches both records with that id, so one of them stops sooner
        // only because it is concealed. With two ids, the shorter span may have a real doubt.
        (NumberEnd::At(end), NumberEnd::NotBefore(doubt)) => has_same_id || end <= doubt,
        (NumberEnd::NotBefore(doubt), NumberEnd::At(end)) => !has_same_id && doubt < end,
        (end, other_end) => {
            let is_longer = end
                .minute()
                .is_none_or(|end| other_end.minute().is_some_and(|other| other < end));
            is_longer == has_same_id
        }
    }
}

/// Computes, for each phone record of one account, the period in which the account had that number.
/// `numbers` must be sorted by confirmation time. A later number that may be forged does not prove
/// an end.
fn runs(
    numbers: &[Number<'_>],
    spans: &NumberSpans,
    suspects: &BTreeSet<u32>,
) -> Vec<(u32, Option<InForce>)> {
    let ends_before = |(record, _): &Number<'_>, (next, _): &Number<'_>| {
        let end = spans.of(&record.label).and_then(|span| span.end.minute());
        end.is_some_and(|end| end < next.label.minute)
    };

    // A number can end and be confirmed again within one minute.
    let is_interrupted = |(record, _): &Number<'_>, (next, _): &Number<'_>| {
        let span = spans.of(&record.label);
        span.is_some_and(|span| span.end == NumberEnd::At(next.label.minute))
            && span != spans.of(&next.label)
    };
    let runs: Vec<&[Number<'_>]> = numbers
        .chunk_by(|a, b| a.1.digits == b.1.digits && !ends_before(a, b) && !is_interrupted(a, b))
        .collect();

    let mut found = Vec::new();
    for (at, run) in runs.iter().enumerate() {
        let (first, _) = run[0];
        let last = &run[run.len() - 1];
        let before = runs[..at].last().and_then(|before| before.last());
        let next = runs.get(at + 1).map(|next| &next[0]);
        let span = spans
            .of(&first.label)
            .zip(spans.of(&last.0.label))
            .map(|(start, end)| {
                let overlaps = before.is_some_and(|(before, _)| start.from <= before.label.minute);
                let next_number = next.filter(|next| {
                    last.1.confirmed_at < next.1.confirmed_at && !ends_before(last, next)
                });

                InForce::new(
                    if overlaps {
                        first.label.minute
                    } else {
                        start.from
                    },
                    next_number.map_or(end.end, |(next, _)| {
                        if suspects.contains(&next.index) {
                            NumberEnd::NotBefore(next.label.minute)
                        } else {
                            NumberEnd::At(next.label.minute)
                        }
                    }),
                )
            });
        found.extend(run.iter().map(|(record, _)| (record.index, span.clone())));
    }

    found
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::label::Label;
    use bailiwick_types::{Category, RecordId, SessionId, Timestamp};

    use super::*;

    /// The minute in which the window begins.
    const WINDOW: u32 = 10;

    fn confirmation(index: u8, digits: &str, second: u64) -> OpenedRecord {
        let confirmed_at = Timestamp::from_seconds(second);
        OpenedRecord {
            index: u32::from(index),
            label: Label {
                sid: SessionId([1; 32]),
                block: 0,
                index: 0,
                jurisdiction: "DE".parse().expect("a jurisdiction"),
                edge: "edge-1".parse().expect("a name"),
                record: RecordId([0; 16]),
                pseudonym_version: 1,
                subject: SubjectPseudonym([1; 16]),
                category: Category::Phone,
                minute: confirmed_at.minute(),
            },
            plaintext: Plaintext::Phone(PhoneRecord {
                digits: digits.to_owned(),
                confirmed_at,
            }),
        }
    }

    /// Returns the spans that would be shown for records of one instant and of different sessions.
    /// Each is given as a phone number, its id, and the vault's start and end.
    fn shown_at_one_instant(
        records: [(&str, u8, u32, NumberEnd); 2],
        window: Option<Minute>,
        suspects: &BTreeSet<u32>,
    ) -> Vec<InForce> {
        let mut spans = NumberSpans::default();
        let mut opened = Vec::new();
        for (index, (digits, id, from, end)) in (0..).zip(records) {
            let mut record = confirmation(index, digits, 300);
            record.label.sid = SessionId([index; 32]);
            record.label.record = RecordId([id; 16]);
            spans.insert(&record.label, NumberSpan::new(Minute(from), end));
            opened.push(record);
        }

        let shown = in_force(&opened, |_| window, &spans, suspects);
        shown.into_values().flatten().collect()
    }

    /// Returns the spans that would be shown for `records`. Each is given as a phone number, the
    /// second of its confirmation, and the vault's start and end.
    fn shown(records: &[(&str, u64, u32, NumberEnd)]) -> Vec<(u32, InForce)> {
        shown_with_suspects(records, &BTreeSet::new())
    }

    fn shown_with_suspects(
        records: &[(&str, u64, u32, NumberEnd)],
        suspects: &BTreeSet<u32>,
    ) -> Vec<(u32, InForce)> {
        let mut spans = NumberSpans::default();
        let mut opened = Vec::new();
        for (index, (digits, second, from, end)) in (0..).zip(records) {
            let mut record = confirmation(index, digits, *second);
            record.label.record = RecordId([index; 16]);
            spans.insert(&record.label, NumberSpan::new(Minute(*from), *end));
            opened.push(record);
        }

        let carried_into =
            |record: &OpenedRecord| (record.label.minute.0 < WINDOW).then_some(Minute(WINDOW));
        in_force(&opened, carried_into, &spans, suspects)
            .into_iter()
            .map(|(index, span)| (index, span.expect("a span")))
            .collect()
    }

    fn span(from: u32, end: NumberEnd) -> InForce {
        InForce::new(Minute(from), end)
    }

    #[test]
    fn a_number_without_an_end_is_not_said_to_be_in_use() {
        assert_eq!(
            span(5, NumberEnd::Open).to_string(),
            "confirmed at 1970-01-01T00:05:00Z; no end was reported in this jurisdiction"
        );
    }

    /// A vault cannot tell whether two phone records stored by an earlier version contain the same
    /// number. The recipient can, because it has opened them.
    #[test]
    fn opened_records_show_which_confirmations_repeat_a_number() {
        let unsure = |minute| NumberEnd::NotBefore(Minute(minute));
        let records = [
            ("1", 300, 5, unsure(11)),
            ("1", 660, 11, unsure(12)),
            ("2", 720, 12, unsure(90)),
        ];
        let first = span(5, NumberEnd::At(Minute(12)));
        assert_eq!(
            shown(&records),
            [(0, first.clone()), (1, first), (2, span(12, unsure(90)))]
        );
    }

    #[test]
    fn a_number_that_may_be_forged_proves_no_end_of_the_one_before() {
        let unsure = NumberEnd::NotBefore(Minute(12));
        let records = [("1", 300, 5, unsure), ("2", 720, 12, NumberEnd::Open)];
        for (suspect, end) in [(0, NumberEnd::At(Minute(12))), (1, unsure)] {
            let shown = shown_with_suspects(&records, &BTreeSet::from([suspect]));
            assert_eq!(shown[0], (0, span(5, end)));
        }
    }

    #[test]
    fn a_number_replaced_within_a_minute_before_the_window_is_left_out() {
        let records = [
            ("2", 330, 5, NumberEnd::Open),
            ("1", 310, 2, NumberEnd::Open),
        ];
        assert_eq!(shown(&records), [(0, span(5, NumberEnd::Open))]);
        let after_theft = shown_with_suspects(&records, &BTreeSet::from([0]));
        assert_eq!(
            after_theft[1],
            (1, span(2, NumberEnd::NotBefore(Minute(5))))
        );
    }

    /// The vaults cannot compare concealed numbers, so they give only lower bounds.
    #[test]
    fn a_number_replaced_and_taken_again_in_a_minute_before_the_window_is_shown_once() {
        let unsure = NumberEnd::NotBefore(Minute(5));
        let records = [
            ("1", 327, 5, unsure),
            ("2", 329, 5, unsure),
            ("3", 331, 5, unsure),
            ("2", 333, 5, NumberEnd::Open),
        ];
        assert_eq!(shown(&records), [(3, span(5, NumberEnd::Open))]);
    }

    #[test]
    fn a_number_that_ended_in_the_minute_of_its_confirmation_is_shown_only_inside_the_window() {
        let at = |minute| NumberEnd::At(Minute(minute));
        let records = [
            ("1", 305, 5, at(5)),
            ("1", 320, 5, at(11)),
            ("1", 700, 11, at(11)),
        ];
        assert_eq!(
            shown(&records),
            [(1, span(5, at(11))), (2, span(11, at(11)))]
        );
    }

    #[test]
    fn a_number_that_was_ended_and_taken_again_has_two_spans() {
        let ended = NumberEnd::At(Minute(11));
        let records = [("1", 300, 2, ended), ("1", 900, 15, NumberEnd::Open)];
        assert_eq!(
            shown(&records),
            [(0, span(2, ended)), (1, span(15, NumberEnd::Open))]
        );
    }

    #[test]
    fn a_number_that_is_stored_twice_has_one_span_in_either_order() {
        let exact = NumberEnd::At(Minute(90));
        let open = NumberEnd::Open;
        let unsure = |minute| NumberEnd::NotBefore(Minute(minute));

        for (better, worse) in [
            (("1", 1, 5, exact), ("1", 1, 5, unsure(6))),
            (("1", 1, 5, exact), ("1", 2, 5, open)),
            (("1", 1, 2, open), ("1", 1, 5, open)),
            // The copy is concealed.
            (("1", 1, 5, open), ("1", 1, 5, unsure(6))),
            (("1", 1, 5, unsure(9)), ("1", 1, 5, unsure(6))),
            // An ending may have named only one of the two ids.
            (("1", 1, 5, unsure(5)), ("1", 2, 5, open)),
            (("1", 1, 5, unsure(5)), ("1", 2, 5, unsure(9))),
            (("1", 1, 5, unsure(5)), ("1", 2, 5, exact)),
            (("1", 1, 5, exact), ("1", 2, 5, unsure(90))),
        ] {
            let (_, _, from, end) = better;
            for records in [[better, worse], [worse, better]] {
                let shown = shown_at_one_instant(records, None, &BTreeSet::new());
                assert_eq!(shown, [span(from, end)], "{records:?}");
            }
        }
    }

    /// A retry without an id usually reaches the same session.
    #[test]
    fn a_copy_in_the_same_session_is_shown_once() {
        let records = [("1", 300, 5, NumberEnd::Open); 2];
        assert_eq!(shown(&records), [(0, span(5, NumberEnd::Open))]);
    }

    /// A search finds the account through such a copy, so its logins must not stand alone.
    #[test]
    fn a_doubtful_copy_is_shown_if_the_other_record_ended_before_the_window() {
        let exact = NumberEnd::At(Minute(50));
        let unsure = NumberEnd::NotBefore(Minute(50));

        for (window, end) in [(100, unsure), (50, exact)] {
            for copy_id in [1, 2] {
                let original = ("1", 1, 5, exact);
                let copy = ("1", copy_id, 5, unsure);
                for records in [[original, copy], [copy, original]] {
                    let shown =
                        shown_at_one_instant(records, Some(Minute(window)), &BTreeSet::new());
                    assert_eq!(shown, [span(5, end)], "{records:?} from {window}");
                }
            }
        }
    }

    #[test]
    fn a_copy_that_may_be_forged_gives_way_to_the_other_record() {
        let ends = [NumberEnd::At(Minute(90)), NumberEnd::Open];
        let records = ends.map(|end| ("1", 1, 5, end));
        for (suspect, end) in [(0, ends[1]), (1, ends[0])] {
            let shown = shown_at_one_instant(records, None, &BTreeSet::from([suspect]));
            assert_eq!(shown, [span(5, end)]);
        }
    }

    /// After an undoing, a wrong record is back beside the true one that has taken its id.
    #[test]
    fn two_numbers_with_one_id_keep_their_own_ends() {
        let ended = NumberEnd::At(Minute(90));
        let records = [("1", 1, 5, NumberEnd::Open), ("2", 1, 5, ended)];
        assert_eq!(
            shown_at_one_instant(records, None, &BTreeSet::new()),
            [span(5, NumberEnd::Open), span(5, ended)]
        );
    }
}
