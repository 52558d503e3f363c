//! The handlers of the edge's HTTP API: `POST /v1/record`, `POST /v1/records` and
//! `POST /v1/endings`. Every record gets its own result. A whole call is refused only if it cannot
//! be parsed, or if none of its records could be processed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::body::Bytes;
use axum::extract::State;
use axum::http::header::{CONTENT_TYPE, RETRY_AFTER};
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use axum::{Extension, Json, Router};
use bailiwick_api::edge::{
    BODY_BYTES, BackendRecord, CheckedRecord, CheckedRecords, ErrorBody, FieldError,
    FieldErrorCode, PutNamedEndings, PutRecords, PutRecordsReply, RecordResult, RecordStatus,
};
use bailiwick_api::numbers::{NumberTag, Rank};
use bailiwick_client::normalise::{
    ContentTag, NormalisedEnding, NormalisedRecord, Rules, format_record_id, former_ending,
    identify, parse_backend_batch, parse_backend_record, parse_named_endings,
};
use bailiwick_client::retention::{check_retention, may_be_due, replaced_numbers};
use bailiwick_client::sealing::{Appended, Sealed, SealingError};
use bailiwick_envelope::record::Plaintext;
use bailiwick_service::access::{AccessRole, Service, Table, forbidden, table};
use bailiwick_service::clock;
use bailiwick_service::http::{self, Problem, Route, refuse};
use bailiwick_threshold::{Identifier, RecordToSeal, pseudonym};
use bailiwick_types::{
    Category, Identity, Jurisdiction, Name, PeerRole, ShardId, SubjectPseudonym,
};
use tokio::task::JoinError;

use super::Edge;
use super::endings::OverBudget;
use super::guesses::Guess;
use super::key_choice::{Event, KeyChoice};
use super::metrics::AccountChange;
use super::notices::Confirmation;
use super::refusals::Tally;

/// The `Retry-After` value, in seconds, when the edge is overloaded.
const OVERLOADED_PAUSE: HeaderValue = HeaderValue::from_static("1");
/// The `Retry-After` value, in seconds, when the jurisdiction is frozen. It is longer because a
/// freeze lasts until an operator ends it.
const FROZEN_PAUSE: HeaderValue = HeaderValue::from_static("10");

/// How long a dry run waits for the cluster to report its id.
const DESCRIBED_WITHIN: Duration = Duration::from_secs(2);

/// The most records that a call processes on its own thread. Each step then takes well under a
/// millisecond.
const RECORDS_IN_PLACE: usize = 256;
/// The usual size of a record's JSON, for estimating the number of records in a body.
pub(super) const USUAL_RECORD_BYTES: usize = 160;
/// The size of a stored record's result in JSON, rounded up.
const RESULT_BYTES: usize = 128;

/// Returns all of the edge's routes.
fn routes() -> Vec<Route<Arc<Edge>>> {
    vec![
        Route::raw::<BackendRecord, RecordResult>(
            "/v1/record",
            "putRecord",
            "Store one record.",
            &[200, 201, 202, 409, 422],
            post(put_one),
        ),
        Route::raw::<PutRecords, PutRecordsReply>(
            "/v1/records",
            "putRecords",
            "Store up to 1,000 records; each has a result.",
            &[200],
            post(put_batch),
        ),
        Route::raw::<PutRecords, CheckedRecords>(
            "/v1/records/check",
            "checkRecords",
            "Check up to 1,000 records: show how they would be stored, or why not. Nothing is \
             stored.",
            &[200],
            post(check_batch),
        ),
        Route::raw::<PutNamedEndings, PutRecordsReply>(
            "/v1/endings",
            "putEndings",
            "End up to 1,000 phone numbers that have no successor; each has a result.",
            &[200],
            post(put_endings),
        ),
        Route::raw::<PutNamedEndings, CheckedRecords>(
            "/v1/endings/check",
            "checkEndings",
            "Check the values of up to 1,000 endings. No number is ended or looked up.",
            &[200],
            post(check_endings),
        ),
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
    http::router(routes(), BODY_BYTES, edge)
}

/// Builds the edge's OpenAPI document.
pub(super) fn document() -> serde_json::Value {
    let title = "Bailiwick edge";
    let description =
        "Accepts records from backend services and encrypts them; it cannot read them afterwards.";
    http::document(title, description, &routes())
}

/// Builds a 503 response, which says that nothing was stored and that the call may be retried after
/// `retry_after` seconds.
fn unavailable(code: &str, message: &str, retry_after: HeaderValue) -> Response {
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "body", code, message)
        .with(RETRY_AFTER, retry_after)
        .into_response()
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

async fn put_one(
    State(edge): State<Arc<Edge>>,
    Extension(caller): Extension<Arc<Identity>>,
    body: Bytes,
) -> Result<Response, Response> {
    let record = parse_backend_record(&body).map_err(|error| {
        let mut tally = Tally::default();
        tally.add(&error);
        edge.metrics.refusals.report(&tally);
        bad_request(error)
    })?;
    let results = edge.put(&caller.id, vec![Ok(record)]).await?;
    edge.metrics.refusals.report(&Tally::from_results(&results));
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
    let records = compute(body.len() / USUAL_RECORD_BYTES, move || {
        parse_backend_batch(&body)
    })
    .await?
    .map_err(bad_request)?;
    let results = edge.put(&caller.id, records).await?;
    edge.metrics.refusals.report(&Tally::from_results(&results));
    let count = results.len();
    Ok(results_response(
        StatusCode::OK,
        &PutRecordsReply { results },
        count,
    ))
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

async fn check_endings(
    State(edge): State<Arc<Edge>>,
    body: Bytes,
) -> Result<Json<CheckedRecords>, Response> {
    let endings = tokio::task::spawn_blocking(move || parse_named_endings(&body))
        .await
        .map_err(stopping)?
        .map_err(bad_request)?;
    let results = endings.into_iter().map(|input| edge.check_ending(input));
    Ok(Json(CheckedRecords {
        cluster: None,
        results: results.collect(),
    }))
}

async fn put_endings(
    State(edge): State<Arc<Edge>>,
    Extension(caller): Extension<Arc<Identity>>,
    body: Bytes,
) -> Result<Json<PutRecordsReply>, Response> {
    let endings = tokio::task::spawn_blocking(move || parse_named_endings(&body))
        .await
        .map_err(stopping)?
        .map_err(bad_request)?;
    let results = edge
        .end_numbers(Some(&caller.id), endings, OverBudget::Refuse)
        .await;
    Ok(Json(PutRecordsReply { results }))
}

pub(super) fn conflict_error() -> FieldError {
    let message = "another record has this id: give each record its own id, or none";
    FieldError::new("id", FieldErrorCode::Conflict, message)
}

fn erased_error() -> FieldError {
    let message =
        "the account was deleted or erased at this time or later, so the record is not stored";
    FieldError::new("account", FieldErrorCode::ERASED, message)
}

async fn check_batch(
    State(edge): State<Arc<Edge>>,
    Extension(caller): Extension<Arc<Identity>>,
    body: Bytes,
) -> Result<Json<CheckedRecords>, Response> {
    let inputs = tokio::task::spawn_blocking(move || parse_backend_batch(&body))
        .await
        .map_err(stopping)?
        .map_err(bad_request)?;
    let own_ids = have_own_ids(&inputs);
    let results = edge
        .admit(&caller.id, inputs)
        .await?
        .records
        .into_iter()
        .zip(own_ids)
        .map(|(admission, has_own_id)| dry_run_result(admission, has_own_id))
        .collect();
    let cluster = tokio::time::timeout(DESCRIBED_WITHIN, edge.cluster.describe())
        .await
        .ok()
        .and_then(Result::ok)
        .and_then(|described| described.cluster)
        .map(|cluster| cluster.to_string());
    Ok(Json(CheckedRecords { cluster, results }))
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

/// The records of a call that go to one shard, with their indices in the call.
#[derive(Default)]
struct Group {
    places: Vec<usize>,
    records: Vec<RecordToSeal>,
    contents: Vec<ContentTag>,
    numbers: Vec<(NumberTag, Rank)>,
    /// The phone numbers that their accounts' other pseudonyms must hear of, each with its index in the call.
    confirmations: Vec<(usize, Confirmation)>,
    /// For each searchable record, the pseudonym of its phone number or IP address.
    identifiers: Vec<Option<SubjectPseudonym>>,
    /// For each searchable record, its account id.
    accounts: Vec<Option<zeroize::Zeroizing<String>>>,
}

/// The records of a call, by their shard and the number of their pseudonym key.
type Groups = BTreeMap<(ShardId, u16), Group>;

/// A normalised record with its content tag, or the reason that it is refused.
type Admission = Result<(NormalisedRecord, ContentTag), FieldError>;

/// A call's records after their validation.
struct Admissions {
    /// One entry for each input.
    records: Vec<Admission>,
    /// The endings in the accounts' former jurisdictions, each with its number's index in the call.
    former_endings: Vec<(usize, NormalisedEnding)>,
    /// The phone numbers that are refused because they are past their retention.
    too_old: Vec<NormalisedRecord>,
}

impl Admissions {
    fn refuse_as_too_old(&mut self, index: usize, error: FieldError) {
        if let Ok((record, _)) = std::mem::replace(&mut self.records[index], Err(error))
            && record.plaintext.category() == Category::Phone
        {
            self.too_old.push(record);
        }
    }
}

/// Returns the ending that a record's former custody implies, if its sender `may_end` numbers.
fn permitted_former_ending(
    record: &NormalisedRecord,
    former_custody: Option<&str>,
    rules: &Rules,
    may_end: bool,
) -> Result<Option<NormalisedEnding>, FieldError> {
    let ending = former_ending(record, former_custody.unwrap_or_default(), rules)?;
    if ending.is_some() && !may_end {
        let message = "this certificate may only store records, and a former custody ends a number: \
                       send it with one that is not in the edge's `store_only`";
        return Err(FieldError::new("former_custody", "not_allowed", message));
    }
    Ok(ending)
}

/// Returns for each input whether the backend gave its id.
fn have_own_ids(inputs: &[Result<BackendRecord, FieldError>]) -> Vec<bool> {
    inputs
        .iter()
        .map(|input| input.as_ref().is_ok_and(|input| input.id.is_some()))
        .collect()
}

/// Converts a record's validation result to its entry in the reply to a dry run.
///
/// # Security
/// A derived id is left out. Sending another record with it would show whether this one is stored.
fn dry_run_result(identified: Admission, has_own_id: bool) -> CheckedRecord {
    let (record, error) = match identified {
        Ok((record, _)) => (Some(record), None),
        Err(error) => (None, Some(error)),
    };
    CheckedRecord {
        custody: record.as_ref().map(|record| record.custody),
        basis: record.as_ref().map(|record| record.basis),
        territory: record.as_ref().and_then(|record| record.territory),
        record: record.map(|record| {
            let mut input = record.to_input();
            input.id = input.id.filter(|_| has_own_id);
            input
        }),
        error,
    }
}

impl Edge {
    /// Normalises records, and refuses those that are already past their retention.
    async fn admit(
        self: &Arc<Self>,
        backend: &Name,
        inputs: Vec<Result<BackendRecord, FieldError>>,
    ) -> Result<Admissions, Response> {
        let now = clock::now();
        let edge = self.clone();
        let may_end = !self.config.store_only.contains(backend);
        let backend = backend.clone();
        let mut admitted = compute(inputs.len(), move || {
            let mut former_endings = Vec::new();
            let read = |(index, input): (usize, Result<BackendRecord, FieldError>)| {
                let (input, former_custody) = input?.split();
                let (record, tag) = identify(input, &edge.rules, now, &edge.record_key)?;
                super::accounts::check(&record.account, edge.config.opaque_accounts)?;
                edge.stolen.check(record.custody, &backend)?;
                let former = former_custody.as_deref();
                let ending = permitted_former_ending(&record, former, &edge.rules, may_end)?;
                former_endings.extend(ending.map(|ending| (index, ending)));
                Ok((record, tag))
            };
            let records = inputs.into_iter().enumerate().map(read).collect();
            Admissions {
                records,
                former_endings,
                too_old: Vec::new(),
            }
        })
        .await?;
        let with_old_records: BTreeSet<Jurisdiction> = admitted
            .records
            .iter()
            .flatten()
            .filter(|(record, _)| may_be_due(&record.plaintext, now))
            .map(|(record, _)| record.custody)
            .collect();
        let asked = with_old_records.into_iter().map(|custody| async move {
            Some((
                custody,
                self.custodies.get(&custody)?.retention.terms().await?,
            ))
        });
        let terms: BTreeMap<_, _> = futures::future::join_all(asked)
            .await
            .into_iter()
            .flatten()
            .collect();
        for index in 0..admitted.records.len() {
            if let Ok((record, _)) = &admitted.records[index]
                && let Some(terms) = terms.get(&record.custody)
                && let Err(error) = check_retention(&record.plaintext, (record.custody, terms), now)
            {
                admitted.refuse_as_too_old(index, error);
            }
        }
        let accepted = admitted
            .records
            .iter()
            .enumerate()
            .filter_map(|(index, admission)| Some((index, &admission.as_ref().ok()?.0)));
        for (index, error) in replaced_numbers(accepted, &terms, now) {
            admitted.refuse_as_too_old(index, error);
        }
        Ok(admitted)
    }

    /// Normalises, seals and stores a call's records, and returns one result for each, in order.
    /// The error is the HTTP response for a call that stored nothing.
    pub(super) async fn put(
        self: &Arc<Self>,
        backend: &Name,
        inputs: Vec<Result<BackendRecord, FieldError>>,
    ) -> Result<Vec<RecordResult>, Response> {
        let begun = Instant::now();
        let own_ids = have_own_ids(&inputs);
        let Admissions {
            records,
            former_endings,
            too_old,
        } = self.admit(backend, inputs).await?;
        let guesses = self.find_guesses(&records, &own_ids);
        let events: Vec<_> = (records.iter().flatten())
            .map(|(record, _)| Event {
                custody: record.custody,
                account: &record.account,
                at: record.plaintext.observed_at(),
                is_number: record.plaintext.category() == Category::Phone,
            })
            .collect();
        let keys = self.choose_keys(&events).await;
        let edge = self.clone();
        let (mut results, mut groups) =
            compute(records.len(), move || edge.prepare(records, &own_ids, keys)).await?;
        let confirmations: Vec<_> = groups
            .values_mut()
            .flat_map(|group| std::mem::take(&mut group.confirmations))
            .collect();
        let stored = groups
            .into_iter()
            .map(|((shard, key), group)| self.store(shard, key, group));
        let mut overloaded = false;
        let mut frozen = false;
        let mut has_stored = false;
        for (places, outcome) in futures::future::join_all(stored).await {
            match outcome {
                Ok(sealed) => {
                    has_stored = true;
                    for (
                        place,
                        Appended {
                            sealed, is_erased, ..
                        },
                    ) in places.into_iter().zip(sealed)
                    {
                        results[place].status = match sealed {
                            Sealed::Stored => RecordStatus::Stored,
                            Sealed::Duplicate => RecordStatus::Duplicate,
                            Sealed::Conflict => RecordStatus::Refused,
                            Sealed::Unknown => RecordStatus::Unknown,
                        };
                        results[place].error = if is_erased {
                            Some(erased_error())
                        } else {
                            (sealed == Sealed::Conflict).then(conflict_error)
                        };
                    }
                }
                Err(error) => {
                    overloaded |= matches!(error, SealingError::Overloaded);
                    frozen |= matches!(error, SealingError::Frozen);
                    let (status, error) = sealing_failure(&error);
                    for place in places {
                        results[place].status = status;
                        results[place].error = Some(error.clone());
                    }
                }
            }
        }
        self.announce(backend, confirmations, &results, &too_old)
            .await;
        self.metrics.put(begun.elapsed());
        if overloaded {
            self.metrics.overloaded.inc();
        }
        // If nothing was stored for a temporary reason, tell the caller to retry the whole call.
        if !has_stored && overloaded {
            let text = "the cluster cannot keep up with the records that this edge is sending; \
                        nothing was stored: send the same call again later";
            return Err(unavailable("overloaded", text, OVERLOADED_PAUSE));
        }
        if !has_stored && frozen {
            let text = "the records' jurisdiction is frozen; nothing was stored: send the same \
                        call again later";
            return Err(unavailable("frozen", text, FROZEN_PAUSE));
        }
        self.metrics.records(&results);
        for (place, guess) in guesses {
            guess.conceal(&mut results[place]);
        }
        // This comes last, or the ending would show whether a concealed guess was right.
        self.end_former_numbers(backend, former_endings, &mut results)
            .await;
        Ok(results)
    }

    /// Counts and returns the guesses among a call's records, each with its index in the call.
    fn find_guesses(&self, records: &[Admission], own_ids: &[bool]) -> Vec<(usize, Guess)> {
        let guesses: Vec<(usize, Guess)> = records
            .iter()
            .zip(own_ids)
            .enumerate()
            .filter_map(|(place, (admission, has_own_id))| {
                let (record, content) = admission.as_ref().ok()?;
                Some((place, self.guesses.note(record, *content, *has_own_id)?))
            })
            .collect();
        self.metrics.guesses.inc_by(guesses.len() as u64);
        guesses
    }

    /// Pseudonymises the records, and sorts them by custody, partition and key. `keys` has an entry for
    /// each admitted record.
    fn prepare(
        &self,
        inputs: Vec<Admission>,
        own_ids: &[bool],
        keys: Vec<Result<KeyChoice, FieldError>>,
    ) -> (Vec<RecordResult>, Groups) {
        let mut groups = Groups::new();
        let mut keys = keys.into_iter();
        let mut results = Vec::with_capacity(inputs.len());
        let now = clock::now();
        for (place, normalised) in inputs.into_iter().enumerate() {
            match normalised {
                Ok((mut record, mut content)) => {
                    let custody = record.custody;
                    let choice = keys.next();
                    if record.is_unplanned {
                        self.metrics.unplanned(RecordStatus::Stored);
                    }
                    if record.plaintext.category() == Category::Phone {
                        let confirmed_at = record.plaintext.observed_at();
                        self.metrics
                            .account_change(AccountChange::for_number(confirmed_at, now));
                    }
                    results.push(RecordResult {
                        id: None,
                        status: RecordStatus::Unknown,
                        custody: Some(custody),
                        basis: Some(record.basis),
                        territory: record.territory,
                        error: None,
                    });
                    // This lookup cannot fail. Normalisation chooses only served jurisdictions, and
                    // each has a key.
                    let Some(served) = self.custodies.get(&custody) else {
                        continue;
                    };
                    let key = &served.pseudonym_key;
                    let choice = match choice {
                        Some(Ok(choice)) => choice,
                        failed => {
                            results[place].error = failed.and_then(Result::err);
                            // A derived id is not known yet if it may depend on a successor.
                            if own_ids[place] || (key.count() == 1 && !self.schedules.any(custody))
                            {
                                results[place].id = Some(format_record_id(&record.id));
                            }
                            continue;
                        }
                    };
                    if choice.newest > 1 {
                        let name = key.private_name(choice.newest, &record.account);
                        let derived;
                        (derived, content) = self.record_key.identify_as(&name, &record.plaintext);
                        if !own_ids[place] {
                            record.id = derived;
                        }
                    }
                    results[place].id = Some(format_record_id(&record.id));
                    let is_searched = served.search.contains(&record.plaintext.category());
                    let identifier = is_searched.then(|| {
                        Identifier::from_plaintext(&record.plaintext)
                            .pseudonym(&served.pseudonym_key)
                    });
                    let account = is_searched.then(|| record.account.clone());
                    let number = match &record.plaintext {
                        Plaintext::Phone(phone) => {
                            let name = key.private_name(choice.stored, &record.account);
                            self.record_key.tag_of_number(&name, &phone.digits)
                        }
                        Plaintext::Ip(_) => NumberTag::NONE,
                    };
                    let subject =
                        key.pseudonym_under(choice.stored, pseudonym(key, &record.account));
                    let confirmations = self.confirmations_for_places(&record, subject, number);
                    let record = RecordToSeal {
                        record: record.id,
                        subject,
                        plaintext: record.plaintext,
                    };
                    let shard = served.sealing.shard_for(
                        &record.subject,
                        record.plaintext.category(),
                        record.plaintext.observed_at().minute(),
                    );
                    let group = groups.entry((shard, choice.stored)).or_default();
                    group.places.push(place);
                    group
                        .numbers
                        .push((number, self.record_key.rank_of(&record)));
                    group.confirmations.extend(
                        confirmations
                            .into_iter()
                            .map(|confirmation| (place, confirmation)),
                    );
                    group.records.push(record);
                    group.contents.push(content);
                    group.identifiers.push(identifier);
                    group.accounts.push(account);
                }
                Err(error) => {
                    if error.code == FieldErrorCode::Unplanned {
                        self.metrics.unplanned(RecordStatus::Refused);
                    }
                    results.push(RecordResult {
                        id: None,
                        status: RecordStatus::Refused,
                        custody: None,
                        basis: None,
                        territory: None,
                        error: Some(error),
                    });
                }
            }
        }
        self.metrics.custody(&results);
        (results, groups)
    }

    async fn store(
        &self,
        shard: ShardId,
        version: u16,
        group: Group,
    ) -> (Vec<usize>, Result<Vec<Appended>, SealingError>) {
        let served = self.custodies.get(&shard.jurisdiction);
        let lanes = served.and_then(|served| served.sealing.of(shard.partition));
        let outcome = match lanes {
            Some(lanes) => {
                let tags = (group.contents, group.numbers);
                lanes
                    .put_ranked(
                        group.records,
                        tags,
                        (group.identifiers, group.accounts),
                        version,
                    )
                    .await
            }
            None => {
                let reason = "the edge has not learnt the cluster's groups yet".to_owned();
                Err(SealingError::NoSession(reason))
            }
        };
        (group.places, outcome)
    }
}

/// Maps a sealing error to a record's status and error. A temporary failure gives `Unknown`, so
/// that the backend sends the record again.
fn sealing_failure(error: &SealingError) -> (RecordStatus, FieldError) {
    let (status, code) = match error {
        SealingError::Overloaded => (RecordStatus::Unknown, FieldErrorCode::Overloaded),
        SealingError::Frozen => (RecordStatus::Unknown, FieldErrorCode::Frozen),
        SealingError::NoSession(_) => (RecordStatus::Unknown, FieldErrorCode::NoSession),
        SealingError::Stopped => (RecordStatus::Unknown, FieldErrorCode::Stopping),
        SealingError::Refused(_) => (RecordStatus::Refused, FieldErrorCode::ShardRefused),
        SealingError::Record(_) => (RecordStatus::Refused, FieldErrorCode::NotSealable),
    };
    (status, FieldError::new("record", code, &error.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_route_of_the_edge_has_a_rule() {
        let differences = table::EDGE.differences(routes().iter().map(Route::action));
        assert!(differences.is_empty(), "{differences:#?}");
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

    #[test]
    fn a_former_custody_is_an_ending_that_names_no_number_and_that_a_shipper_cannot_send()
    -> anyhow::Result<()> {
        let rules = Rules {
            served: BTreeSet::from(["DE".parse()?, "US".parse()?]),
            ..Rules::default()
        };
        let now = bailiwick_types::Timestamp::from_seconds(1_800_000_000);
        let phone = r#""phone":{"number":"+493023125010","confirmed_at":1795503600}"#;
        let login = r#""ip":{"address":"8.8.8.8","seen_at":1795503600}"#;
        for (content, former, may_end, expected) in [
            (phone, "us", true, Ok(Some("US"))),
            (phone, "DE", false, Ok(None)),
            (phone, "", false, Ok(None)),
            (phone, "US", false, Err("not_allowed")),
            (phone, "FR", true, Err("unserved")),
            (login, "US", true, Err("form")),
        ] {
            let text = format!(
                r#"{{"account":"a","residence":"DE",{content},"former_custody":"{former}"}}"#
            );
            let (input, former) = parse_backend_record(text.as_bytes())?.split();
            let (record, _) = identify(input, &rules, now, &crate::RecordKey::new([1; 32]))?;
            match permitted_former_ending(&record, former.as_deref(), &rules, may_end) {
                Ok(None) => assert_eq!(expected, Ok(None), "{text}"),
                Ok(Some(ending)) => {
                    assert_eq!(expected, Ok(Some(ending.custody.as_str())), "{text}");
                    assert_eq!(ending.at, record.plaintext.observed_at());
                    assert!(ending.digits.is_none() && ending.record.is_none());
                }
                Err(error) => {
                    assert_eq!(error.field, "former_custody");
                    assert_eq!(expected, Err(error.code.as_str()), "{text}");
                }
            }
        }
        Ok(())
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
            let result = RecordResult {
                id: None,
                status,
                custody: None,
                basis: None,
                territory: None,
                error,
            };
            assert_eq!(http_status(&result).as_u16(), expected, "{result:?}");
        }
    }
}
