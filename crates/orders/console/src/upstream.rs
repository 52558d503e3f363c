//! The client for the console's upstream service, an approver or an intake desk. It sends JSON over
//! HTTP/1.1 on the service's Unix socket, on behalf of the signed-in user. A desk's console has a
//! second such client, for `bailiwick disclose serve`.
//!
//! A key holder has no routes, and says so with status 421. The console then runs the route itself.

use std::path::PathBuf;
use std::sync::OnceLock;
use std::time::Duration;

use anyhow::anyhow;
use axum::Router;
use axum::body::{Body, Bytes};
use axum::http::header::{CONTENT_TYPE, HOST};
use axum::http::{Method, Request, Response, StatusCode};
use bailiwick_api::desk::ARRIVAL_BODY_BYTES;
use bailiwick_daemon::http::local;
use bailiwick_service::http::ApiErrorBody;
use bailiwick_transport::http::{HttpConnection, read_body};
use bailiwick_types::Name;
use futures::future::BoxFuture;
use http_body_util::BodyExt;
use hyper::body::Incoming;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::net::UnixStream;
use tower::ServiceExt;

use crate::page_error::PageError;

/// The timeout for a call from the console to its approver or intake desk. That service allows 15 s
/// for each of its own calls to the vaults, and a large file takes several.
const CALL_TIMEOUT: Duration = Duration::from_mins(1);
/// How long a recipient may take to open records or to write an answer, which grows with the
/// records.
const ANSWER_TIMEOUT: Duration = Duration::from_mins(10);

/// A client for a service on the console's machine.
pub(crate) struct Upstream {
    socket: PathBuf,
    /// The routes that this process runs for a key holder.
    own_routes: OnceLock<Router>,
    /// The timeout for a `POST` or a download.
    work_timeout: Duration,
}

impl Upstream {
    pub(crate) fn new(socket: PathBuf) -> Self {
        Self {
            socket,
            own_routes: OnceLock::new(),
            work_timeout: CALL_TIMEOUT,
        }
    }

    /// Returns a client for a recipient.
    pub(crate) fn recipient(socket: PathBuf) -> Self {
        Self {
            work_timeout: ANSWER_TIMEOUT,
            ..Self::new(socket)
        }
    }

    /// Sets the routes to run if the service turns out to be a key holder.
    pub(crate) fn set_own_routes(&self, routes: Router) {
        self.own_routes.get_or_init(|| routes);
    }

    /// Sends a `GET` request on behalf of `person`, and parses the JSON response.
    ///
    /// # Errors
    /// [`PageError::Refused`] when the service refuses, [`PageError::NotFound`] when it answers
    /// 404, and [`PageError::Away`] when it gives no usable response.
    pub(crate) async fn get<R: DeserializeOwned>(
        &self,
        person: &Name,
        path: &str,
    ) -> Result<R, PageError> {
        let answer = self.call(Method::GET, person, path, Vec::new());
        read(&answer.await?)
    }

    /// Sends `body` in a `POST` request on behalf of `person`, and parses the JSON response.
    ///
    /// # Errors
    /// As [`Upstream::get`].
    pub(crate) async fn post<B: Serialize, R: DeserializeOwned>(
        &self,
        person: &Name,
        path: &str,
        body: &B,
    ) -> Result<R, PageError> {
        let body = serde_json::to_vec(body).map_err(|_| PageError::Malformed)?;
        let answer = self.call(Method::POST, person, path, body);
        read(&answer.await?)
    }

    /// Requests a file on behalf of `person`, and returns its body as a stream.
    ///
    /// # Errors
    /// As [`Upstream::get`].
    pub(crate) async fn download(&self, person: &Name, path: &str) -> Result<Body, PageError> {
        let begun = async {
            let call = build_call(Method::GET, person, path, Bytes::new())?;
            self.begin(call).await
        };
        let (sender, response) = tokio::time::timeout(self.work_timeout, begun)
            .await
            .unwrap_or_else(|_| Err(anyhow!("it took too long")))
            .map_err(|error| log_unavailable(&error))?;
        let status = response.status();

        if !status.is_success() {
            let body = read_whole_body(response.into_body()).await;
            return Err(parse_refusal(
                status,
                &body.map_err(|error| log_unavailable(&error))?,
            ));
        }

        // Move the HTTP connection's sending handle into the response body, because dropping it
        // would close the connection.
        let file = response.into_body().map_frame(move |frame| {
            let _ = &sender;
            frame
        });
        Ok(Body::new(file))
    }

    async fn call(
        &self,
        method: Method,
        person: &Name,
        path: &str,
        body: Vec<u8>,
    ) -> Result<Bytes, PageError> {
        let timeout = if method == Method::POST {
            self.work_timeout
        } else {
            CALL_TIMEOUT
        };

        let exchanged = async {
            let body = Bytes::from(body);
            let call = build_call(method.clone(), person, path, body.clone())?;
            let (_sender, response) = self.begin(call).await?;
            let status = response.status();

            let is_key_holder = status == StatusCode::MISDIRECTED_REQUEST;
            if is_key_holder && let Some(routes) = self.own_routes.get() {
                return run_route(routes.clone(), build_call(method, person, path, body)?).await;
            }
            anyhow::Ok((status, read_whole_body(response.into_body()).await?))
        };
        let answered = tokio::time::timeout(timeout, exchanged).await;

        match answered.unwrap_or_else(|_| Err(anyhow!("it took too long"))) {
            Ok((status, body)) if status.is_success() => Ok(body),
            Ok((status, body)) => Err(parse_refusal(status, &body)),
            Err(error) => Err(log_unavailable(&error)),
        }
    }

    async fn begin(
        &self,
        call: Request<Bytes>,
    ) -> anyhow::Result<(HttpConnection, Response<Incoming>)> {
        let address = local::address(&self.socket)?;
        let stream = UnixStream::connect(address.path()).await?;
        let mut sender = HttpConnection::over(stream).await?;
        let response = sender.send(call).await?;
        Ok((sender, response))
    }
}

fn build_call(
    method: Method,
    person: &Name,
    path: &str,
    body: Bytes,
) -> anyhow::Result<Request<Bytes>> {
    Ok(Request::builder()
        .method(method)
        .uri(path)
        .header(HOST, "console")
        .header(CONTENT_TYPE, "application/json")
        .header(local::PERSON, person.as_str())
        .body(body)?)
}

fn run_route(
    routes: Router,
    call: Request<Bytes>,
) -> BoxFuture<'static, anyhow::Result<(StatusCode, Bytes)>> {
    Box::pin(async move {
        let response = routes.oneshot(call.map(Body::from)).await?;
        let status = response.status();
        let body = axum::body::to_bytes(response.into_body(), ARRIVAL_BODY_BYTES).await?;
        Ok((status, body))
    })
}

async fn read_whole_body(body: Incoming) -> anyhow::Result<Bytes> {
    read_body(body, ARRIVAL_BODY_BYTES)
        .await
        .map_err(|error| anyhow!("the answer broke off: {error}"))
}

/// Converts the service's error response into a `PageError`.
fn parse_refusal(status: StatusCode, body: &[u8]) -> PageError {
    match (status, serde_json::from_slice(body)) {
        (StatusCode::NOT_FOUND, _) => PageError::NotFound,
        (_, Ok(ApiErrorBody { error })) => PageError::Refused { status, error },
        (_, Err(_)) => log_unavailable(&anyhow!("it answers {status} in another form")),
    }
}

fn read<R: DeserializeOwned>(answer: &[u8]) -> Result<R, PageError> {
    serde_json::from_slice(answer).map_err(|error| {
        // Log only the position of the error, because its message could quote personal data.
        let line = error.line();
        let column = error.column();
        log_unavailable(&anyhow!("its answer has another form at {line}:{column}"))
    })
}

fn log_unavailable(error: &anyhow::Error) -> PageError {
    let error = format!("{error:#}");
    tracing::warn!(error, "the service does not answer the console");
    PageError::Away
}
