//! `POST /v1/ingest`, the route for log shippers. A shipper looks only at the HTTP status, and then
//! either forgets a whole batch or sends all of it again. A call can also contain endings and
//! deletions, which count as records here.
//!
//! ```text
//! 200  every valid record is durable, and at least one is valid
//! 422  no record is valid
//! 503  a valid record may not be stored; the caller repeats the whole call
//! ```

mod events;
mod outcomes;
mod split;

use std::sync::Arc;

use axum::Json;
use axum::body::Bytes;
use axum::extract::{Extension, State};
use axum::http::header::CONTENT_TYPE;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use bailiwick_api::account::{DeletionInput, DeletionResult};
use bailiwick_api::edge::{
    BATCH_RECORDS, Batch, EndingInput, FieldError, FieldErrorCode, RecordResult, RecordStatus,
};
use bailiwick_api::ingest::{INGEST_BODY_BYTES, INGEST_RECORDS, Ingested};
use bailiwick_api::schema::{Described, Schemas};
use bailiwick_client::normalise::record_text::RecordText;
use bailiwick_daemon::clock;
use bailiwick_service::http::{Route, refuse};
use bailiwick_types::{Category, Identity, Name};
use futures::future::join_all;

use super::Edge;
use super::admission::ValidRecord;
use super::api::{USUAL_RECORD_BYTES, compute};
use super::endings::OverBudget;
use super::put::bare_result;
use events::Events;
use split::TooMany;

/// The number of a call's deletions that are sent to the vaults at the same time.
const CONCURRENT_DELETIONS: usize = 16;

/// The schema of a body that is a list of records, endings and deletions.
struct RecordList;

impl Described for RecordList {
    fn schema(schemas: &mut Schemas) -> serde_json::Value {
        let mut list = Batch::schema(schemas);
        let kinds = [
            list["items"].take(),
            schemas.of::<EndingInput>(),
            schemas.of::<DeletionInput>(),
        ];
        list["items"] = serde_json::json!({ "anyOf": kinds });
        list["maxItems"] = INGEST_RECORDS.into();
        list
    }
}

/// Returns the route of `POST /v1/ingest`.
pub(super) fn route() -> Route<Arc<Edge>> {
    Route::raw::<RecordList, Ingested>(
        "/v1/ingest",
        "ingestRecords",
        "Store up to 16 MiB of records, endings and deletions, as a list or as JSON Lines. A deletion \
         needs `deleted_at`. Status 200 means that every valid one is stored, 422 that none is valid, \
         415 that the body is protobuf, and 503 that the call must be sent again.",
        &[200, 422],
        post(ingest),
    )
    .with_advice(
        200,
        "Every valid record is stored. Do not send the call again, but correct the `refusals`.",
    )
    .with_advice(
        422,
        "No record is valid. Do not send the call again, but correct the `refusals`.",
    )
    .with_body_bytes(INGEST_BODY_BYTES)
}

async fn ingest(
    State(edge): State<Arc<Edge>>,
    Extension(caller): Extension<Arc<Identity>>,
    headers: HeaderMap,
    body: Bytes,
) -> Result<Response, Response> {
    if is_protobuf(&headers) {
        let reason = "the body must be JSON: protobuf, as OTLP sends it, is not supported";
        let error = FieldError::new("content-type", "unsupported", reason);
        edge.metrics.unreadable(&caller.id, &error);
        let status = StatusCode::UNSUPPORTED_MEDIA_TYPE;
        return Err(refuse(status, "content-type", "unsupported", reason));
    }

    let records = body.len() / USUAL_RECORD_BYTES;
    let reader = edge.clone();
    let sender = caller.clone();
    let parse = move || read_events(&reader, &sender.id, &body);
    let events = compute(records, parse).await?.map_err(|_| {
        let reason = format!("a call can have at most {INGEST_RECORDS} records");
        refuse(StatusCode::PAYLOAD_TOO_LARGE, "body", "too_many", &reason)
    })?;
    let mut outcomes = events.invalid;
    edge.metrics.invalid(&outcomes.tally);

    edge.metrics
        .feeds
        .note_changes(&caller.id, &events.invalid_changes);

    // Every event states its own time, so the order of the calls does not matter.
    for (places, records) in batches(events.records, BATCH_RECORDS) {
        let kinds: Vec<_> = records
            .iter()
            .map(|valid| valid.record.plaintext.category())
            .collect();
        let records = records.into_iter().map(Ok).collect();
        let results = edge.put(&caller.id, records).await?;
        let numbers = results
            .iter()
            .zip(kinds)
            .filter_map(|(result, kind)| (kind == Category::Phone).then_some(result));
        edge.metrics.changes_answered(&caller.id, numbers);
        outcomes.add(places, results).map_err(send_again)?;
    }

    for (places, endings) in batches(events.endings, BATCH_RECORDS) {
        let endings = endings.into_iter().map(Ok).collect();
        let results = edge
            .end_numbers(Some(&caller.id), endings, OverBudget::Accept)
            .await;
        edge.metrics.changes_answered(&caller.id, &results);
        outcomes.add(places, results).map_err(send_again)?;
    }

    for (places, deletions) in batches(events.deletions, CONCURRENT_DELETIONS) {
        let calls: Vec<_> = deletions
            .iter()
            .map(|deletion| edge.delete_account(&caller.id, deletion))
            .collect();
        let results = join_all(calls).await;
        let refused = |error| bare_result(RecordStatus::Refused, Some(error));
        let results: Vec<_> = results
            .into_iter()
            .map(|result| result.map_or_else(refused, deletion_result))
            .collect();
        edge.metrics.changes_answered(&caller.id, &results);
        outcomes.add(places, results).map_err(send_again)?;
    }

    // Count refusals only now, or a repeated call would count them again.
    let accepted = outcomes.accepted();
    edge.metrics.answered(&caller.id, accepted, &outcomes.tally);

    let reply = outcomes.into_reply();
    Ok((status(&reply), Json(reply)).into_response())
}

/// Parses and validates the events of a body.
pub(super) fn read_events(
    edge: &Edge,
    backend: &Name,
    body: &[u8],
) -> Result<Events<ValidRecord>, TooMany> {
    let now = clock::now();
    let may_remove = !edge.config.store_only.contains(backend);
    let validate = |text: &RecordText<'_>| edge.validate(backend, text, now);
    Events::parse(body, may_remove, now, validate)
}

/// Returns whether a body is declared as protobuf. Such a body can contain JSON texts, of which
/// only some would be found.
fn is_protobuf(headers: &HeaderMap) -> bool {
    let media_type = headers
        .get(CONTENT_TYPE)
        .and_then(|value| value.to_str().ok())
        .unwrap_or_default()
        .to_ascii_lowercase();
    media_type.contains("protobuf") || media_type.starts_with("application/grpc")
}

/// Splits events into batches of up to `size`, each with its events' places in the call.
fn batches<T>(events: Vec<(usize, T)>, size: usize) -> Vec<(Vec<usize>, Vec<T>)> {
    let count = events.len().div_ceil(size);
    let mut events = events.into_iter();
    (0..count)
        .map(|_| events.by_ref().take(size).unzip())
        .collect()
}

/// Combines the jurisdictions' results of a deletion. A jurisdiction that this edge does not serve
/// is a refusal, because sending the call again would not help.
fn deletion_result(results: Vec<DeletionResult>) -> RecordResult {
    let is_unserved = |error: &FieldError| error.code == FieldErrorCode::Unserved;
    let error = results
        .into_iter()
        .filter_map(|result| result.error)
        .min_by_key(is_unserved);
    let status = match &error {
        None => RecordStatus::Stored,
        Some(error) if is_unserved(error) => RecordStatus::Refused,
        Some(_) => RecordStatus::Unknown,
    };
    bare_result(status, error)
}

/// Builds the response to a call of which a valid record may not be stored.
fn send_again(cause: FieldError) -> Response {
    let reason = format!(
        "some records may not be stored ({}); send the same call again",
        cause.message
    );
    refuse(
        StatusCode::SERVICE_UNAVAILABLE,
        "body",
        &cause.code,
        &reason,
    )
}

fn status(reply: &Ingested) -> StatusCode {
    if reply.stored + reply.duplicate == 0 {
        StatusCode::UNPROCESSABLE_ENTITY
    } else {
        StatusCode::OK
    }
}

#[cfg(test)]
mod tests {
    use RecordStatus::{Duplicate, Refused, Stored, Unknown};
    use axum::http::header::RETRY_AFTER;

    use super::outcomes::Outcomes;
    use super::*;

    fn result(status: RecordStatus, code: Option<&str>) -> RecordResult {
        bare_result(
            status,
            code.map(|code| FieldError::new("record", code, "a reason")),
        )
    }

    fn status(results: &[(RecordStatus, Option<&str>)]) -> u16 {
        let mut outcomes = Outcomes::default();
        let places = (0..results.len()).collect();
        let results = results.iter().map(|(status, code)| result(*status, *code));
        if let Err(response) = outcomes.add(places, results.collect()).map_err(send_again) {
            assert!(response.headers().contains_key(RETRY_AFTER));
            return response.status().as_u16();
        }
        super::status(&outcomes.into_reply()).as_u16()
    }

    #[test]
    fn refusals_are_numbered_as_in_the_call_although_endings_are_handled_later() {
        let mut outcomes = Outcomes::default();
        let records = vec![result(Stored, None), result(Refused, Some("private"))];
        outcomes.add(vec![1, 2], records).expect("final results");
        let endings = vec![result(Refused, Some("no_number"))];
        outcomes.add(vec![0], endings).expect("a final result");
        let reply = outcomes.into_reply();
        let refusals: Vec<_> = reply
            .refusals
            .iter()
            .map(|refusal| (refusal.record, refusal.error.code.as_str()))
            .collect();
        assert_eq!(refusals, [(1, "no_number"), (3, "private")]);
    }

    #[test]
    fn a_deletion_is_sent_again_until_every_served_jurisdiction_has_it() {
        for (codes, expected) in [
            ([None, None], Stored),
            ([None, Some("unserved")], Refused),
            ([Some("unserved"), Some("frozen")], Unknown),
            ([None, Some("over_budget")], Unknown),
        ] {
            let results = codes.map(|code| {
                let answer =
                    code.map_or(Ok(None), |code| Err(FieldError::new("account", code, "-")));
                DeletionResult::new("DE".parse().expect("a state"), answer)
            });
            assert_eq!(
                deletion_result(results.into()).status,
                expected,
                "{codes:?}"
            );
        }
    }

    #[test]
    fn only_a_protobuf_body_is_refused_for_its_type() {
        for (media_type, is_refused) in [
            ("application/x-protobuf", true),
            ("Application/Protobuf; proto=otlp", true),
            ("application/grpc", true),
            ("application/x-ndjson", false),
            ("application/x-www-form-urlencoded", false),
        ] {
            let value = media_type.parse().expect("a header value");
            let headers = HeaderMap::from_iter([(CONTENT_TYPE, value)]);
            assert_eq!(is_protobuf(&headers), is_refused, "{media_type}");
        }
        assert!(!is_protobuf(&HeaderMap::new()));
    }

    #[test]
    fn batches_keep_every_event_with_its_place() {
        let events = vec![(0, 'a'), (2, 'b'), (5, 'c')];
        let expected = [(vec![0, 2], vec!['a', 'b']), (vec![5], vec!['c'])];
        assert_eq!(batches(events, 2), expected);
    }

    #[test]
    fn the_status_alone_says_whether_to_send_a_call_again() {
        let invalid = (Refused, Some("private"));
        assert_eq!(status(&[(Stored, None), invalid]), 200);
        assert_eq!(status(&[invalid, (Duplicate, None)]), 200);
        assert_eq!(status(&[invalid, invalid]), 422);
        assert_eq!(status(&[]), 422);
        for lost in [
            (Unknown, None),
            (Unknown, Some("frozen")),
            (Refused, Some("shard_refused")),
            (Refused, Some("over_budget")),
        ] {
            assert_eq!(status(&[(Stored, None), lost, invalid]), 503, "{lost:?}");
        }
    }
}
