//! Sorts the texts of a shipper's call into records, endings and deletions.
//!
//! An ending has a value in `ended_at`, and a deletion has one in `deleted_at`. Unlike the route for
//! deletions, this one never deletes an account without that time: a log line that has lost its
//! other fields must not erase anything, and a shipper may repeat a call much later.

use axum::body::Bytes;
use bailiwick_api::edge::{EndingInput, FieldError, FieldErrorCode, RecordInput};
use bailiwick_client::normalise::{NormalisedDeletion, parse_deletion, parse_ending, parse_record};
use bailiwick_types::Timestamp;
use serde::Deserialize;
use serde::de::IgnoredAny;

/// Parsed events of one kind, each with its place in the call.
type Placed<T> = Vec<(usize, Result<T, FieldError>)>;

/// The events of a call. A text that is none of the three kinds counts as an invalid record.
#[derive(Default)]
pub(super) struct Events {
    pub(super) records: Placed<RecordInput>,
    pub(super) endings: Placed<EndingInput>,
    pub(super) deletions: Placed<NormalisedDeletion>,
}

/// The fields by which endings and deletions are recognised.
#[derive(Default, Deserialize)]
struct TimeFields {
    ended_at: Option<IgnoredAny>,
    deleted_at: Option<IgnoredAny>,
}

impl Events {
    pub(super) fn parse(texts: &[Bytes], now: Timestamp) -> Self {
        let mut events = Self::default();
        for (place, text) in texts.iter().enumerate() {
            let record = parse_record_text(text);
            let times = match record {
                Ok(_) => TimeFields::default(),
                Err(_) => serde_json::from_slice(text).unwrap_or_default(),
            };
            if times.ended_at.is_some() {
                events.endings.push((place, parse_ending(text)));
            } else if times.deleted_at.is_some() {
                events.deletions.push((place, parse_deletion(text, now)));
            } else {
                events.records.push((place, record));
            }
        }
        events
    }
}

pub(super) fn parse_record_text(text: &[u8]) -> Result<RecordInput, FieldError> {
    parse_record(text).map_err(|error| match error.code {
        FieldErrorCode::Syntax => FieldError::new("record", error.code, "not valid JSON"),
        _ => error,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn valid_places<T>(events: &Placed<T>) -> Vec<usize> {
        events
            .iter()
            .filter(|(_, event)| event.is_ok())
            .map(|(place, _)| *place)
            .collect()
    }

    #[test]
    fn only_a_line_with_nothing_but_an_account_and_its_time_of_deletion_deletes() {
        let texts = [
            r#"{"account":"a","residence":"DE","ended_at":1795503600}"#,
            r#"{"account":"a","ip":{"address":"192.0.2.5","seen_at":1795503600}}"#,
            r#"{"account":"a","deleted_at":1795503600.5}"#,
            r#"{"account":"a"}"#,
            r#"{"account":"a","deleted_at":null}"#,
            r#"{"account":"a","deleted_at":""}"#,
            r#"{"account":"a","deleted_at":1795503600,"ended_at":1795503600}"#,
            r#"{"account":"a","deleted_at":1795503600,"ip":{"address":"192.0.2.5"}}"#,
            "-- restarted --",
        ]
        .map(Bytes::from);
        let events = Events::parse(&texts, Timestamp::from_seconds(1_800_000_000));
        assert_eq!(valid_places(&events.endings), [0]);
        assert_eq!(valid_places(&events.deletions), [2]);
        assert!(valid_places(&events.records).contains(&1));
        let count = events.records.len() + events.endings.len() + events.deletions.len();
        assert_eq!(count, texts.len(), "every text gets a result");
    }
}
