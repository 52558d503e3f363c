//! Sorts the texts of a shipper's call into records, endings and deletions.
//!
//! An ending has a value in `ended_at`, and a deletion has one in `deleted_at`. Unlike the route
//! for deletions, this one never deletes an account without that time: a log line that has lost its
//! other fields must not erase anything, and a shipper may repeat a call much later. After invalid
//! JSON, a text may be an object from inside another log line, so it counts only as a whole line.

use std::cell::LazyCell;

use bailiwick_api::edge::{BackendRecord, EndingInput, FieldError, FieldErrorCode};
use bailiwick_api::ingest::INGEST_RECORDS;
use bailiwick_client::normalise::record_text::RecordText;
use bailiwick_client::normalise::{NormalisedDeletion, parse_deletion, parse_ending, parse_record};
use bailiwick_types::Timestamp;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::outcomes::Outcomes;
use super::split::{Piece, TooMany, split};
use crate::api::USUAL_RECORD_BYTES;
use crate::refusals::{Tally, is_change};
use crate::time_checks::defer_future;

/// Parsed events of one kind, each with its place in the call.
type Placed<T> = Vec<(usize, T)>;

/// The events of a call.
pub(crate) struct Events<Record> {
    pub(crate) records: Placed<Record>,
    pub(super) endings: Placed<EndingInput>,
    pub(super) deletions: Placed<NormalisedDeletion>,
    /// The texts that are already refused. Such a text can have one byte, so it must take no memory
    /// of its own.
    pub(super) invalid: Outcomes,
    /// The numbers, endings and deletions among them.
    pub(super) invalid_changes: Tally,
}

/// The fields by which endings and deletions are recognised.
#[derive(Default, Deserialize)]
struct TimeFields {
    ended_at: Option<IgnoredAny>,
    deleted_at: Option<IgnoredAny>,
}

impl<Record> Events<Record> {
    /// Parses a body, and passes each record through `validate`. Endings and deletions are refused
    /// unless the sender `may_remove`.
    pub(super) fn parse(
        body: &[u8],
        may_remove: bool,
        now: Timestamp,
        validate: impl Fn(&RecordText<'_>) -> Result<Record, FieldError>,
    ) -> Result<Self, TooMany> {
        let mut records = Vec::with_capacity(body.len() / USUAL_RECORD_BYTES);
        let mut endings = Vec::new();
        let mut deletions = Vec::new();
        let is_broken = LazyCell::new(|| has_invalid_json(body));
        let check_removal = |field: &str, text: &[u8]| {
            if *is_broken && !is_whole_line(body, text) {
                let reason = "an ending or a deletion must be a line of its own if the body has invalid JSON";
                return Err(FieldError::new("record", FieldErrorCode::Syntax, reason));
            }
            if !may_remove {
                let reason = "this certificate may only store records: send endings and deletions \
                              with one that is not in the edge's `store_only`";
                return Err(FieldError::new(field, FieldErrorCode::NOT_ALLOWED, reason));
            }

            Ok(())
        };

        let mut sort = |place: usize, Piece { text, record }: Piece<'_>| {
            let parsed = record.map_or_else(|| parse_record_text(text).map(RecordText::from), Ok);
            let error = match parsed {
                Ok(record) => return validate(&record).map(|valid| records.push((place, valid))),
                Err(error) => error,
            };

            let times: TimeFields = serde_json::from_slice(text).unwrap_or_default();
            if times.ended_at.is_some() {
                check_removal("ended_at", text)?;
                endings.push((place, parse_ending(text)?));
            } else if times.deleted_at.is_some() {
                check_removal("deleted_at", text)?;
                deletions.push((place, defer_future(now, |now| parse_deletion(text, now))?));
            } else {
                return Err(error);
            }

            Ok(())
        };

        let mut invalid = Outcomes::default();
        let mut place = 0;
        let mut invalid_changes = Tally::default();
        split(body, INGEST_RECORDS, |piece| {
            let text = piece.text;
            if let Err(error) = sort(place, piece) {
                if is_change(text) {
                    invalid_changes.add_change(&error);
                }
                invalid.refuse(place, error);
            }

            place += 1;
        })?;

        Ok(Self {
            records,
            endings,
            deletions,
            invalid,
            invalid_changes,
        })
    }
}

fn has_invalid_json(body: &[u8]) -> bool {
    let mut is_broken = false;
    let whole = split(body, INGEST_RECORDS, |piece| {
        is_broken = is_broken || !is_object(piece.text);
    });
    is_broken || whole.is_err()
}

fn is_object(text: &[u8]) -> bool {
    text.starts_with(b"{") && serde_json::from_slice::<IgnoredAny>(text).is_ok()
}

/// Returns whether `text`, which is a slice of `body`, is a whole line of it.
fn is_whole_line(body: &[u8], text: &[u8]) -> bool {
    let start = text.as_ptr().addr().wrapping_sub(body.as_ptr().addr());
    let is_line_end = |byte: &u8| matches!(byte, b'\n' | b'\r');
    body.split_at_checked(start).is_some_and(|(before, rest)| {
        before.last().is_none_or(is_line_end) && rest.get(text.len()).is_none_or(is_line_end)
    })
}

pub(super) fn parse_record_text(text: &[u8]) -> Result<BackendRecord, FieldError> {
    parse_record(text).map_err(|error| match error.code {
        FieldErrorCode::Syntax => FieldError::new("record", error.code, "not valid JSON"),
        _ => error,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(body: &str, may_remove: bool) -> Events<()> {
        let now = Timestamp::from_seconds(1_800_000_000);
        Events::parse(body.as_bytes(), may_remove, now, |_| Ok(())).expect("few enough texts")
    }

    fn valid_places<T>(events: &Placed<T>) -> Vec<usize> {
        events.iter().map(|(place, _)| *place).collect()
    }

    fn count(events: Events<()>) -> usize {
        let valid = events.records.len() + events.endings.len() + events.deletions.len();
        valid + events.invalid.into_reply().refused as usize
    }

    #[test]
    fn bad_lines_take_no_memory_of_their_own() {
        for line in ["xx", "{}", r#"{"ended_at":1}"#, r#"{"deleted_at":1}"#] {
            let body = format!("{line}\n").repeat(50_000);
            let mut events = None;
            let memory = allocation_counter::measure(|| events = Some(parse(&body, true)));
            let peak = memory.bytes_max;
            let limit = body.len() as u64;
            assert!(peak <= limit, "{line}: {peak} bytes for a body of {limit}");
            let reply = events.expect("a result").invalid.into_reply();
            assert_eq!((reply.refused, reply.refusals.len()), (50_000, 100));
        }
    }

    #[test]
    fn only_a_line_with_nothing_but_an_account_and_its_time_of_deletion_deletes() {
        let lines = [
            r#"{"account":"a","residence":"DE","ended_at":1795503600}"#,
            r#"{"account":"a","ip":{"address":"192.0.2.5","seen_at":1795503600}}"#,
            r#"{"account":"a","deleted_at":1795503600.5}"#,
            r#"{"account":"a"}"#,
            r#"{"account":"a","deleted_at":null}"#,
            r#"{"account":"a","deleted_at":""}"#,
            r#"{"account":"a","deleted_at":1795503600,"ended_at":1795503600}"#,
            r#"{"account":"a","deleted_at":1795503600,"ip":{"address":"192.0.2.5"}}"#,
            "-- restarted --",
        ];
        let events = parse(&lines.join("\n"), true);
        assert_eq!(valid_places(&events.endings), [0]);
        assert_eq!(valid_places(&events.deletions), [2]);
        assert!(valid_places(&events.records).contains(&1));
        assert_eq!(count(events), lines.len(), "every text gets a result");
    }

    #[test]
    fn a_sender_that_may_only_store_ends_and_deletes_nothing() {
        let lines = [
            r#"{"account":"a","residence":"DE","ended_at":1795503600}"#,
            r#"{"account":"a","ip":{"address":"192.0.2.5","seen_at":1795503600}}"#,
            r#"{"account":"a","deleted_at":1795503600}"#,
        ];
        let events = parse(&lines.join("\n"), false);
        assert!(events.endings.is_empty() && events.deletions.is_empty());
        assert_eq!(events.invalid_changes.total(), 2);
        assert_eq!(valid_places(&events.records), [1]);
        assert_eq!(count(events), lines.len(), "every text gets a result");
    }

    #[test]
    fn an_object_from_inside_a_broken_line_deletes_nothing() {
        for (body, deletions) in [
            (r#"[{"x":1},D]"#, 1),
            ("oops\r\nD\r\n", 1),
            (r#"[{oops, {"event":"audit","rows":[{"x":1},D]}]"#, 0),
            ("[{\"x\":1}, failed to save, D]", 0),
            ("{\"a\": oops, \"row\":\n  D\n}", 0),
        ] {
            let events = parse(
                &body.replace('D', r#"{"account":"a","deleted_at":1795503600}"#),
                true,
            );
            assert_eq!(valid_places(&events.deletions).len(), deletions, "{body}");
        }
    }
}
