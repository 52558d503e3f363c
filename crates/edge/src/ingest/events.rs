//! Sorts the texts of a shipper's call into records, endings and deletions.
//!
//! An ending has a value in `ended_at`, and a deletion has one in `deleted_at`. Unlike the route for
//! deletions, this one never deletes an account without that time: a log line that has lost its
//! other fields must not erase anything, and a shipper may repeat a call much later. After invalid
//! JSON, a text may be an object from inside another log line, so it counts only as a whole line.

use std::cell::LazyCell;

use bailiwick_api::edge::{BackendRecord, FieldError, FieldErrorCode, NamedEndingInput};
use bailiwick_client::normalise::record_text::RecordText;
use bailiwick_client::normalise::{
    NormalisedDeletion, parse_backend_record, parse_deletion, parse_ending,
};
use bailiwick_types::Timestamp;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::split::Piece;

/// Parsed events of one kind, each with its place in the call.
type Placed<T> = Vec<(usize, Result<T, FieldError>)>;

/// The events of a call. A text that is none of the three kinds counts as an invalid record.
pub(crate) struct Events<Record> {
    pub(crate) records: Placed<Record>,
    pub(super) endings: Placed<NamedEndingInput>,
    pub(super) deletions: Placed<NormalisedDeletion>,
}

/// The fields by which endings and deletions are recognised.
#[derive(Default, Deserialize)]
struct TimeFields {
    ended_at: Option<IgnoredAny>,
    deleted_at: Option<IgnoredAny>,
}

impl<Record> Events<Record> {
    /// Parses the `pieces` into which `body` was split, and passes each record through `validate`.
    pub(super) fn parse(
        body: &[u8],
        pieces: &[Piece<'_>],
        now: Timestamp,
        validate: impl Fn(&RecordText<'_>) -> Result<Record, FieldError>,
    ) -> Self {
        let mut events = Self {
            records: Vec::with_capacity(pieces.len()),
            endings: Vec::new(),
            deletions: Vec::new(),
        };
        let is_broken = LazyCell::new(|| pieces.iter().any(|piece| !is_object(piece.text)));
        for (place, Piece { text, record }) in pieces.iter().enumerate() {
            if let Some(record) = record {
                events.records.push((place, validate(record)));
                continue;
            }
            let record = parse_record_text(text);
            let times = match record {
                Ok(_) => TimeFields::default(),
                Err(_) => serde_json::from_slice(text).unwrap_or_default(),
            };
            let is_removal = times.ended_at.is_some() || times.deleted_at.is_some();
            if is_removal && *is_broken && !is_whole_line(body, text) {
                let reason = "an ending or a deletion must be a line of its own if the body has invalid JSON";
                let error = FieldError::new("record", FieldErrorCode::Syntax, reason);
                events.records.push((place, Err(error)));
            } else if times.ended_at.is_some() {
                events.endings.push((place, parse_ending(text)));
            } else if times.deleted_at.is_some() {
                events.deletions.push((place, parse_deletion(text, now)));
            } else {
                let record = record.and_then(|record| validate(&record.into()));
                events.records.push((place, record));
            }
        }
        events
    }

    /// Turns every ending and deletion into an invalid record, for a sender that may only store.
    pub(super) fn refuse_removals(&mut self) {
        let reason = "this certificate may only store records: send endings and deletions with \
                      one that is not in the edge's `store_only`";
        let endings = self.endings.drain(..).map(|(place, _)| (place, "ended_at"));
        let deletions = self
            .deletions
            .drain(..)
            .map(|(place, _)| (place, "deleted_at"));
        for (place, field) in endings.chain(deletions) {
            let error = FieldError::new(field, "not_allowed", reason);
            self.records.push((place, Err(error)));
        }
    }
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
    parse_backend_record(text).map_err(|error| match error.code {
        FieldErrorCode::Syntax => FieldError::new("record", error.code, "not valid JSON"),
        _ => error,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(body: &str) -> Events<()> {
        let pieces = crate::ingest::split::split(body.as_bytes(), 100).expect("a few texts");
        let now = Timestamp::from_seconds(1_800_000_000);
        Events::parse(body.as_bytes(), &pieces, now, |_| Ok(()))
    }

    fn valid_places<T>(events: &Placed<T>) -> Vec<usize> {
        events
            .iter()
            .filter(|(_, event)| event.is_ok())
            .map(|(place, _)| *place)
            .collect()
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
        let events = parse(&lines.join("\n"));
        assert_eq!(valid_places(&events.endings), [0]);
        assert_eq!(valid_places(&events.deletions), [2]);
        assert!(valid_places(&events.records).contains(&1));
        let count = events.records.len() + events.endings.len() + events.deletions.len();
        assert_eq!(count, lines.len(), "every text gets a result");
    }

    #[test]
    fn a_sender_that_may_only_store_ends_and_deletes_nothing() {
        let lines = [
            r#"{"account":"a","residence":"DE","ended_at":1795503600}"#,
            r#"{"account":"a","ip":{"address":"192.0.2.5","seen_at":1795503600}}"#,
            r#"{"account":"a","deleted_at":1795503600}"#,
        ];
        let mut events = parse(&lines.join("\n"));
        events.refuse_removals();
        assert!(events.endings.is_empty() && events.deletions.is_empty());
        assert_eq!(valid_places(&events.records), [1]);
        assert_eq!(
            events.records.len(),
            lines.len(),
            "every text gets a result"
        );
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
            let events = parse(&body.replace('D', r#"{"account":"a","deleted_at":1795503600}"#));
            assert_eq!(valid_places(&events.deletions).len(), deletions, "{body}");
        }
    }
}
