//! The part of the mock desk and the mock approver that serves holds, the register, erasures,
//! searches and reports. It records what it is sent.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use axum::extract::State;
use axum::http::{StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use axum::routing::any;
use axum::{Json, Router};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

/// Answers each path with the value that a test has set for it.
#[derive(Default)]
pub(crate) struct Office {
    answers: Mutex<BTreeMap<String, (StatusCode, Value)>>,
    posted: Mutex<Vec<(String, String)>>,
}

impl Office {
    pub(crate) fn answer(&self, path: &str, value: &impl Serialize) {
        self.answer_with(StatusCode::OK, path, value);
    }

    pub(crate) fn answer_with(&self, status: StatusCode, path: &str, value: &impl Serialize) {
        let value = serde_json::to_value(value).expect("JSON");
        self.answers
            .lock()
            .expect("unpoisoned")
            .insert(path.to_owned(), (status, value));
    }

    /// Returns the bodies that were posted to `path`.
    pub(crate) fn posted<T: DeserializeOwned>(&self, path: &str) -> Vec<T> {
        let posted = self.posted.lock().expect("unpoisoned");
        posted
            .iter()
            .filter(|(to, _)| to == path)
            .map(|(_, body)| serde_json::from_str(body).expect("JSON"))
            .collect()
    }

    pub(super) fn router(self: &Arc<Self>) -> Router {
        [
            "/v1/pending",
            "/v1/mail",
            "/v1/arrivals/{arrival}/notice",
            "/v1/arrivals/{arrival}/missing",
            "/v1/arrivals/{arrival}/case",
            "/v1/arrivals/{arrival}/tasks",
            "/v1/preservations",
            "/v1/preservations/{*rest}",
            "/v1/holds/{jurisdiction}/{hold}/{step}",
            "/v1/requests/{jurisdiction}/{request}/order",
            "/v1/requests/{jurisdiction}/{request}/accounts",
            "/v1/requests/{jurisdiction}/{request}/mail",
            "/v1/arrivals/{arrival}/letter",
            "/v1/arrivals/{arrival}/messages",
            "/v1/arrivals/{arrival}/filing",
            "/v1/arrivals/{arrival}/changes",
            "/v1/arrivals/{arrival}/comments",
            "/v1/arrivals/{arrival}/passphrase",
            "/v1/arrivals/{arrival}/takeover",
            "/v1/register/{jurisdiction}",
            "/v1/retractions/{*rest}",
            "/v1/changes/{*rest}",
            "/v1/erasures/{jurisdiction}",
            "/v1/reports/{quarter}",
            "/v1/yearly-reports",
        ]
        .into_iter()
        .fold(Router::new(), |router, path| router.route(path, any(serve)))
        .with_state(self.clone())
    }
}

async fn serve(State(office): State<Arc<Office>>, uri: Uri, body: String) -> Response {
    if !body.is_empty() {
        office
            .posted
            .lock()
            .expect("unpoisoned")
            .push((uri.path().to_owned(), body));
    }
    match office.answers.lock().expect("unpoisoned").get(uri.path()) {
        Some((status, value)) => (*status, Json(value)).into_response(),
        None => StatusCode::NOT_FOUND.into_response(),
    }
}
