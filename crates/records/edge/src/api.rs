//! The handlers of the edge's HTTP API for records, numbers and endings. Every record gets its own
//! result. A whole call is refused only if it cannot be parsed, or if none of its records could be
//! processed.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Bytes;
use axum::extract::{Request, State};
use axum::http::header::CONTENT_TYPE;
use axum::http::{HeaderValue, StatusCode};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use axum::{Extension, Json, Router};
use bailiwick_api::edge::{
    BODY_BYTES, BackendRecord, CheckReply, ErrorBody, FieldError, FieldErrorCode, PutEndings,
    PutRecords, PutRecordsReply, RecordResult, RecordStatus,
};
use bailiwick_api::number_rows::{PutNumbers, PutNumbersReply};
use bailiwick_client::normalise::parse_endings;
use bailiwick_client::normalise::record_text::RecordText;
use bailiwick_daemon::clock;
use bailiwick_service::access::{AccessRole, Service, Table, forbidden, table};
use bailiwick_service::http::{self, Problem, Route, refuse};
use bailiwick_types::{Category, Identity, Jurisdiction, PeerRole};
use serde::Deserialize;
use serde_json::value::RawValue;
use tokio::task::JoinError;

use super::Edge;
use super::admission::{Admission, dry_run_result};
use super::endings::OverBudget;
use super::number_rows::Translation;
use super::refusals::is_change;
use super::silence::Patience;

/// How long a dry run waits for the cluster to report its id.
const DESCRIBED_WITHIN: Duration = Duration::from_secs(2);

/// The most records that a call processes on its own thread. Each step then takes well under a
/// millisecond.
const RECORDS_IN_PLACE: usize = 256;
/// The usual size of a record's JSON, for estimating the number of records in a body.
pub(super) const USUAL_RECORD_BYTES: usize = 160;
/// The size of a stored record's result in JSON, rounded up.
const RESULT_BYTES: usize = 128;

/// The advice after a dry run.
const AFTER_CHECK: &str = "Nothing was stored. Correct each entry whose result has an `error`.";

/// Returns all of the edge's routes.
fn routes() -> Vec<Route<Arc<Edge>>> {
    vec![
        Route::raw::<BackendRecord, RecordResult>(
            "/v1/record",
            "putRecord",
            "Store one record.",
            &[200, 201, 202, 409, 422],
            post(put_one),
        )
        .with_advice(200, "The record was stored before. Do not send it again.")
        .with_advice(201, "The record is stored. Do not send it again.")
        .with_advice(
            202,
            "The record may or may not be stored. Send it again with the same id.",
        )
        .with_advice(
            409,
            "A different record has this id. Give this one a new id, and send it again.",
        )
        .with_advice(
            422,
            "The record was refused. Correct what `error` names, or drop the record.",
        ),
        Route::raw::<PutRecords, PutRecordsReply>(
            "/v1/records",
            "putRecords",
            "Store up to 1,000 records; each has a result.",
            &[200],
            post(put_batch),
        )
        .with_advice(
            200,
            "Read each result. Send a record again with the same id if its status is `unknown`, \
             and correct or drop it if it is `refused`.",
        ),
        Route::raw::<PutRecords, CheckReply>(
            "/v1/records/check",
            "checkRecords",
            "Check up to 1,000 records: show how they would be stored, or why not. Nothing is \
             stored.",
            &[200],
            post(check_batch),
        )
        .with_advice(200, AFTER_CHECK),
        Route::raw::<PutNumbers, PutNumbersReply>(
            "/v1/numbers",
            "putNumbers",
            "State the phone numbers of up to 1,000 accounts; each row has a result. The row with \
             the latest `since` wins, and a row can be sent any number of times.",
            &[200],
            post(put_numbers),
        )
        .with_advice(
            200,
            "Read each result. Send a row again if its status is `unknown`, and correct it if it is \
             `refused`.",
        ),
        Route::raw::<PutNumbers, CheckReply>(
            "/v1/numbers/check",
            "checkNumbers",
            "Check the values of up to 1,000 rows. No number is stored, ended or looked up.",
            &[200],
            post(check_numbers),
        )
        .with_advice(200, AFTER_CHECK),
        Route::raw::<PutEndings, PutRecordsReply>(
            "/v1/endings",
            "putEndings",
            "End up to 1,000 phone numbers that no new number replaces; each has a result.",
            &[200],
            post(put_endings),
        )
        .with_advice(
            200,
            "Read each result. Send an ending again if its status is `unknown`, or after midnight \
             UTC if its code is `over_budget`. Correct any other that is `refused`.",
        ),
        Route::raw::<PutEndings, CheckReply>(
            "/v1/endings/check",
            "checkEndings",
            "Check the values of up to 1,000 endings. No number is ended or looked up.",
            &[200],
            post(check_endings),
        )
        .with_advice(200, AFTER_CHECK),
        super::deletions::route(),
        super::ingest::route(),
    ]
}

impl Service for Edge {
    const ACCESS: &'static Table = &table::EDGE;

    fn roles(
        &self,
        caller: &Identity,
        _: Option<Jurisdiction>,
    ) -> Result<Vec<AccessRole>, Problem> {
        if self.is_stolen_everywhere(&caller.id) {
            return Err(forbidden("this backend has been declared stolen"));
        }
        let role = if self.config.store_only.contains(&caller.id) {
            AccessRole::Shipper
        } else {
            AccessRole::Backend
        };
        let is_backend = caller.role == PeerRole::Backend;
        if is_backend {
            self.stolen.note_caller(&caller.id);
        }
        Ok(Vec::from_iter(is_backend.then_some(role)))
    }
}

/// Builds the router of the edge's HTTP API.
pub(super) fn router(edge: Arc<Edge>) -> Router {
    let counter = from_fn_with_state(edge.clone(), count_refused_call);
    http::router(routes(), BODY_BYTES, edge).layer(counter)
}

/// Counts a call with numbers, endings or deletions that is refused as a whole, with its HTTP
/// status as the code. Most such calls never reach their handler.
async fn count_refused_call(State(edge): State<Arc<Edge>>, call: Request, next: Next) -> Response {
    let has_changes = ["/v1/numbers", "/v1/endings", "/v1/deletions"].contains(&call.uri().path());
    let caller = call.extensions().get::<Arc<Identity>>().cloned();
    let response = next.run(call).await;
    if let Some(caller) = caller
        && has_changes
        && matches!(response.status().as_u16(), 400 | 403 | 413 | 415)
    {
        let error = FieldError::new("call", response.status().as_str(), "refused");
        edge.metrics.change_refused(&caller.id, &error);
    }
    response
}

/// Builds the edge's OpenAPI document.
pub(super) fn document() -> serde_json::Value {
    let title = "Bailiwick edge";
    let description =
        "Accepts records from backend services and encrypts them; it cannot read them afterwards.";
    let mut document = http::document(title, description, &routes());
    table::EDGE.add_roles(&mut document);
    document
}

fn stopping(_: JoinError) -> Response {
    let status = StatusCode::SERVICE_UNAVAILABLE;
    refuse(
        status,
        "body",
        "stopping",
        "the edge is stopping; nothing was stored: send the same call again later",
    )
}

/// Runs `work` on a call's `records`. Work on many records takes milliseconds, so it moves off the
/// async workers. For a few records, changing threads would cost more than the work.
pub(super) async fn compute<T: Send + 'static>(
    records: usize,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Response> {
    if records <= RECORDS_IN_PLACE {
        Ok(work())
    } else {
        tokio::task::spawn_blocking(work).await.map_err(stopping)
    }
}

fn bad_request(error: FieldError) -> Response {
    (StatusCode::BAD_REQUEST, Json(ErrorBody { error })).into_response()
}

/// Counts and refuses a call with records whose body cannot be read.
fn unreadable(edge: &Edge, caller: &Identity, body: &[u8], error: FieldError) -> Response {
    edge.metrics.unreadable(&caller.id, &error);
    if is_change(body) {
        edge.metrics.change_refused(&caller.id, &error);
    }
    bad_request(error)
}

fn has_refusal(results: &[RecordResult]) -> bool {
    results
        .iter()
        .any(|result| result.status == RecordStatus::Refused)
}

/// The body of `POST /v1/records`, with its records unparsed.
#[derive(Deserialize)]
struct RecordTexts<'a> {
    #[serde(borrow)]
    records: Vec<&'a RawValue>,
}

async fn put_one(
    State(edge): State<Arc<Edge>>,
    Extension(caller): Extension<Arc<Identity>>,
    body: Bytes,
) -> Result<Response, Response> {
    let record =
        RecordText::parse(&body).map_err(|error| unreadable(&edge, &caller, &body, error))?;
    let record = edge.validate(&caller.id, &record, clock::now());
    let results = edge.put(&caller.id, vec![record]).await?;
    edge.metrics.answered_each(&caller.id, &results);
    if has_refusal(&results) && is_change(&body) {
        edge.metrics.changes_answered(&caller.id, &results);
    }
    let [result] = &results[..] else {
        let status = StatusCode::INTERNAL_SERVER_ERROR;
        let reason = "one record gave several results";
        return Err(refuse(status, "record", "internal", reason));
    };
    Ok(results_response(http_status(result), result, 1))
}

async fn put_batch(
    State(edge): State<Arc<Edge>>,
    Extension(caller): Extension<Arc<Identity>>,
    body: Bytes,
) -> Result<Response, Response> {
    let records = read_batch(&edge, &caller, body.clone())
        .await?
        .map_err(|error| unreadable(&edge, &caller, &body, error))?;
    let results = edge.put(&caller.id, records).await?;
    edge.metrics.answered_each(&caller.id, &results);

    // An invalid record has lost its kind, so that is read from its text.
    if has_refusal(&results)
        && let Ok(RecordTexts { records }) = serde_json::from_slice(&body)
    {
        let numbers = results
            .iter()
            .zip(records)
            .filter_map(|(result, text)| is_change(text.get().as_bytes()).then_some(result));
        edge.metrics.changes_answered(&caller.id, numbers);
    }

    let count = results.len();
    Ok(results_response(
        StatusCode::OK,
        &PutRecordsReply { results },
        count,
    ))
}

/// Parses and validates the body of a call with several records.
async fn read_batch(
    edge: &Arc<Edge>,
    caller: &Arc<Identity>,
    body: Bytes,
) -> Result<Result<Vec<Admission>, FieldError>, Response> {
    let edge = edge.clone();
    let caller = caller.clone();
    let records = body.len() / USUAL_RECORD_BYTES;
    compute(records, move || edge.validate_batch(&caller.id, &body)).await
}

/// Builds the JSON response with the results of `count` records. Unlike [`Json`], it allocates its
/// buffer once.
fn results_response(status: StatusCode, reply: &impl serde::Serialize, count: usize) -> Response {
    let mut body = Vec::with_capacity(count * RESULT_BYTES);
    serde_json::to_writer(&mut body, reply).expect("results contain only strings and objects");
    let mut response = Response::new(body.into());
    *response.status_mut() = status;
    let json = HeaderValue::from_static("application/json");
    response.headers_mut().insert(CONTENT_TYPE, json);
    response
}

async fn put_numbers(
    State(edge): State<Arc<Edge>>,
    Extension(caller): Extension<Arc<Identity>>,
    body: Bytes,
) -> Result<Json<PutNumbersReply>, Response> {
    let rows = read_numbers(&edge, &caller, body).await?.map_err(|error| {
        edge.metrics.unreadable(&caller.id, &error);
        bad_request(error)
    })?;
    let mut reply = PutNumbersReply::default();
    reply.results = edge.store_rows(&caller.id, rows).await?;
    Ok(Json(reply))
}

async fn check_numbers(
    State(edge): State<Arc<Edge>>,
    Extension(caller): Extension<Arc<Identity>>,
    body: Bytes,
) -> Result<Json<CheckReply>, Response> {
    let rows = read_numbers(&edge, &caller, body)
        .await?
        .map_err(bad_request)?;
    let mut reply = CheckReply::default();
    reply.results = edge.check_rows(&caller.id, rows).await;
    Ok(Json(reply))
}

/// Parses and validates the body of a call that states numbers.
async fn read_numbers(
    edge: &Arc<Edge>,
    caller: &Arc<Identity>,
    body: Bytes,
) -> Result<Result<Translation, FieldError>, Response> {
    let edge = edge.clone();
    let caller = caller.clone();
    let rows = body.len() / USUAL_RECORD_BYTES;
    compute(rows, move || edge.translate_rows(&caller.id, &body)).await
}

async fn check_endings(
    State(edge): State<Arc<Edge>>,
    body: Bytes,
) -> Result<Json<CheckReply>, Response> {
    let endings = tokio::task::spawn_blocking(move || parse_endings(&body))
        .await
        .map_err(stopping)?
        .map_err(bad_request)?;
    let results = endings.into_iter().map(|input| edge.check_ending(input));
    let mut reply = CheckReply::default();
    reply.results = results.collect();
    Ok(Json(reply))
}

async fn put_endings(
    State(edge): State<Arc<Edge>>,
    Extension(caller): Extension<Arc<Identity>>,
    body: Bytes,
) -> Result<Json<PutRecordsReply>, Response> {
    let endings = tokio::task::spawn_blocking(move || parse_endings(&body))
        .await
        .map_err(stopping)?
        .map_err(bad_request)?;
    let results = edge
        .end_numbers(Some(&caller.id), endings, OverBudget::Refuse)
        .await;
    edge.metrics.changes_answered(&caller.id, &results);
    Ok(Json(PutRecordsReply { results }))
}

async fn check_batch(
    State(edge): State<Arc<Edge>>,
    Extension(caller): Extension<Arc<Identity>>,
    body: Bytes,
) -> Result<Json<CheckReply>, Response> {
    let records = read_batch(&edge, &caller, body)
        .await?
        .map_err(bad_request)?;
    let patience = Patience::new(&edge, BTreeSet::new());
    let admitted = edge.admit(&caller.id, records, &patience).await;
    let mut reply = CheckReply::default();
    reply.results = admitted.records.into_iter().map(dry_run_result).collect();

    let unsearchable = |kind: Category| {
        edge.custodies
            .iter()
            .filter_map(|(place, custody)| (!custody.search.contains(&kind)).then_some(*place))
            .collect::<Vec<_>>()
    };
    reply.unsearchable_numbers = unsearchable(Category::Phone);
    reply.unsearchable_addresses = unsearchable(Category::Ip);
    (reply.conceals_addresses, reply.conceals_numbers) = (true, true);

    reply.cluster = tokio::time::timeout(DESCRIBED_WITHIN, edge.cluster.describe())
        .await
        .ok()
        .and_then(Result::ok)
        .and_then(|described| described.cluster)
        .map(|cluster| cluster.to_string());

    let earlier: BTreeSet<_> = edge
        .config
        .earlier_custody
        .iter()
        .map(|custody| custody.kept_in)
        .collect();
    reply.earlier_custodies = earlier.into_iter().collect();

    let times = edge.storing_times();
    reply.earliest_time = Some((*times.start()).into());
    reply.latest_time = Some((*times.end()).into());
    Ok(Json(reply))
}

/// Returns the HTTP status for a call that stores a single record.
fn http_status(result: &RecordResult) -> StatusCode {
    let is_conflict = result
        .error
        .as_ref()
        .is_some_and(|error| error.code == FieldErrorCode::Conflict);
    match result.status {
        RecordStatus::Stored => StatusCode::CREATED,
        RecordStatus::Duplicate => StatusCode::OK,
        RecordStatus::Refused if is_conflict => StatusCode::CONFLICT,
        RecordStatus::Refused => StatusCode::UNPROCESSABLE_ENTITY,
        RecordStatus::Unknown => StatusCode::ACCEPTED,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::put::{bare_result, conflict_error};

    #[test]
    fn every_route_of_the_edge_has_a_rule() {
        let differences = table::EDGE.differences(routes().iter().map(Route::action));
        assert!(differences.is_empty(), "{differences:#?}");
    }

    #[test]
    fn a_status_that_is_no_plain_success_has_its_own_advice() {
        let document = document();
        let advice = |path: &str, status: &str| {
            let response = &document["paths"][path]["post"]["responses"][status];
            response["description"].as_str().unwrap_or_default()
        };
        for (path, status) in [
            ("/v1/record", "202"),
            ("/v1/records", "200"),
            ("/v1/numbers", "200"),
            ("/v1/endings", "200"),
            ("/v1/deletions", "429"),
            ("/v1/deletions", "503"),
            ("/v1/ingest", "503"),
        ] {
            let text = advice(path, status);
            assert!(
                text.contains("Send") && text.contains("again"),
                "{path}: {text}"
            );
        }

        for (path, operations) in document["paths"].as_object().expect("paths") {
            let responses = operations["post"]["responses"].as_object();
            for status in responses.expect("responses").keys() {
                assert!(
                    !advice(path, status).contains("succeeded"),
                    "{path} {status}"
                );
            }
        }
    }

    #[test]
    fn a_shipper_has_no_route_for_endings_or_deletions() {
        let allowed: Vec<&str> = table::EDGE
            .rules
            .iter()
            .filter(|rule| rule.admits(&[AccessRole::Shipper]).is_some())
            .map(|rule| rule.action.trim_start_matches("POST /v1/"))
            .collect();
        assert_eq!(allowed, ["record", "records", "records/check", "ingest"]);
    }

    /// A client that checks only the HTTP status must not mistake a lost record for a stored one.
    #[test]
    fn a_records_status_says_what_became_of_it() {
        let too_long = FieldError::new("account", FieldErrorCode::TooLong, "over 128 bytes");
        for (status, error, expected) in [
            (RecordStatus::Stored, None, 201),
            (RecordStatus::Duplicate, None, 200),
            (RecordStatus::Refused, Some(conflict_error()), 409),
            (RecordStatus::Refused, Some(too_long), 422),
            (RecordStatus::Unknown, None, 202),
        ] {
            let result = bare_result(status, error);
            assert_eq!(http_status(&result).as_u16(), expected, "{result:?}");
        }
    }

    #[tokio::test]
    async fn a_call_whose_work_is_cut_short_must_be_sent_again() -> anyhow::Result<()> {
        let cut_short = || std::panic::resume_unwind(Box::new(()));
        let outcome: Result<(), _> = compute(RECORDS_IN_PLACE + 1, cut_short).await;
        let response = outcome.expect_err("the work has no result");
        assert_eq!(response.status(), StatusCode::SERVICE_UNAVAILABLE);

        let body = axum::body::to_bytes(response.into_body(), BODY_BYTES).await?;
        let body: serde_json::Value = serde_json::from_slice(&body)?;
        assert_eq!(body["error"]["code"], "stopping");
        Ok(())
    }
}
