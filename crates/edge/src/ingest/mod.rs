//! `POST /v1/ingest`, the route for log shippers. A shipper looks only at the HTTP status, and then
//! either forgets a whole batch or sends all of it again.
//!
//! ```text
//! 200  every valid record is durable, and at least one is valid
//! 422  no record is valid
//! 503  a valid record may not be stored; the repeated call finds the others as duplicates
//! ```

mod split;

use std::sync::Arc;

use axum::Json;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use bailiwick_api::edge::{
    BATCH_RECORDS, Batch, FieldError, FieldErrorCode, RecordInput, RecordResult, RecordStatus,
};
use bailiwick_api::ingest::{INGEST_BODY_BYTES, INGEST_RECORDS, Ingested};
use bailiwick_api::schema::{Described, Schemas};
use bailiwick_client::normalise::parse_record;
use bailiwick_service::http::{Route, refuse};
use tokio::task::spawn_blocking;

use super::Edge;
use super::api::stopping;
use super::refusals::Tally;

/// The schema of a body that is a list of records.
struct RecordList;

impl Described for RecordList {
    fn schema(schemas: &mut Schemas) -> serde_json::Value {
        let mut list = Batch::schema(schemas);
        list["maxItems"] = INGEST_RECORDS.into();
        list
    }
}

/// Returns the route of `POST /v1/ingest`.
pub(super) fn route() -> Route<Arc<Edge>> {
    Route::raw::<RecordList, Ingested>(
        "/v1/ingest",
        "ingestRecords",
        "Store up to 16 MiB of records, as a list or as JSON Lines. Status 200 means that every \
         valid record is stored, 422 that none is valid, and 503 that the call must be sent again.",
        &[200, 422],
        post(ingest),
    )
    .with_body_bytes(INGEST_BODY_BYTES)
}

async fn ingest(State(edge): State<Arc<Edge>>, body: Bytes) -> Result<Response, Response> {
    let texts = spawn_blocking(move || split::split(&body, INGEST_RECORDS))
        .await
        .map_err(stopping)?
        .map_err(|_| {
            let reason = format!("a call can have at most {INGEST_RECORDS} records");
            refuse(StatusCode::PAYLOAD_TOO_LARGE, "body", "too_many", &reason)
        })?;
    let mut outcome = Outcome::default();
    for batch in texts.chunks(BATCH_RECORDS) {
        let batch = batch.to_vec();
        let records = spawn_blocking(move || batch.iter().map(|text| record(text)).collect())
            .await
            .map_err(stopping)?;
        for result in edge.put(records).await? {
            outcome.add(result).map_err(send_again)?;
        }
    }
    // Count refusals only now, or a repeated call would count them again.
    edge.metrics.refusals.report(&outcome.tally);
    Ok((outcome.status(), Json(outcome.reply)).into_response())
}

fn record(text: &[u8]) -> Result<RecordInput, FieldError> {
    parse_record(text).map_err(|error| match error.code {
        FieldErrorCode::Syntax => FieldError::new("record", error.code, "not valid JSON"),
        _ => error,
    })
}

/// Builds the response to a call of which a valid record may not be stored.
fn send_again(cause: FieldError) -> Response {
    let reason = format!(
        "some records may not be stored ({}); send the same call again: no record is stored twice",
        cause.message
    );
    refuse(
        StatusCode::SERVICE_UNAVAILABLE,
        "body",
        &cause.code,
        &reason,
    )
}

/// The results of a call's records so far.
#[derive(Default)]
struct Outcome {
    reply: Ingested,
    tally: Tally,
}

impl Outcome {
    /// Counts the next record's result. Returns the cause instead if the record must be sent again.
    fn add(&mut self, result: RecordResult) -> Result<(), FieldError> {
        match (result.status, result.error) {
            (RecordStatus::Stored, _) => self.reply.stored += 1,
            (RecordStatus::Duplicate, _) => self.reply.duplicate += 1,
            // If the vaults refuse a whole block, its records are not at fault.
            (RecordStatus::Refused, Some(error)) if error.code != FieldErrorCode::ShardRefused => {
                self.tally.add(&error);
                self.reply.refuse(error);
            }
            (RecordStatus::Refused | RecordStatus::Unknown, error) => {
                let unknown = "the vaults did not confirm every record";
                return Err(
                    error.unwrap_or_else(|| FieldError::new("body", "outcome_unknown", unknown))
                );
            }
        }
        Ok(())
    }

    fn status(&self) -> StatusCode {
        if self.reply.stored + self.reply.duplicate == 0 {
            StatusCode::UNPROCESSABLE_ENTITY
        } else {
            StatusCode::OK
        }
    }
}

#[cfg(test)]
mod tests {
    use RecordStatus::{Duplicate, Refused, Stored, Unknown};
    use axum::http::header::RETRY_AFTER;

    use super::*;

    fn status(results: &[(RecordStatus, Option<&str>)]) -> u16 {
        let mut outcome = Outcome::default();
        for (status, code) in results {
            let result = RecordResult {
                id: None,
                status: *status,
                custody: None,
                basis: None,
                territory: None,
                error: code.map(|code| FieldError::new("record", code, "a reason")),
            };
            if let Err(response) = outcome.add(result).map_err(send_again) {
                assert!(response.headers().contains_key(RETRY_AFTER));
                return response.status().as_u16();
            }
        }
        outcome.status().as_u16()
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
        ] {
            assert_eq!(status(&[(Stored, None), lost, invalid]), 503, "{lost:?}");
        }
    }
}
