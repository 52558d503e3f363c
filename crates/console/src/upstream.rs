//! The service that a console asks: HTTP/1.1 with JSON over its socket, in the name of the person who has signed in. A desk's
//! console asks a second one for answers.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::anyhow;
use axum::body::{Body, Bytes};
use axum::http::header::{CONTENT_TYPE, HOST};
use axum::http::{Method, Request, Response, StatusCode};
use bailiwick_api::desk::ARRIVAL_BODY_BYTES;
use bailiwick_api::edge::ErrorBody;
use bailiwick_service::local;
use bailiwick_transport::http::{HttpConnection, read_body};
use bailiwick_types::Name;
use http_body_util::BodyExt;
use hyper::body::Incoming;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::net::UnixStream;

use crate::trouble::Trouble;

/// Longest call. The service gives up on each call to the vaults after 15 s, and a large file takes several.
const PATIENCE: Duration = Duration::from_secs(60);

/// The service beside the console.
pub(crate) struct Upstream {
    socket: PathBuf,
}

impl Upstream {
    pub(crate) fn new(socket: PathBuf) -> Self {
        Self { socket }
    }

    /// Asks for something.
    ///
    /// # Errors
    /// [`Trouble::Refused`] by the service, [`Trouble::NotFound`] there, or [`Trouble::Away`].
    pub(crate) async fn get<R: DeserializeOwned>(
        &self,
        person: &Name,
        path: &str,
    ) -> Result<R, Trouble> {
        let answer = self.call(Method::GET, person, path, Vec::new());
        read(&answer.await?)
    }

    /// Hands something in.
    ///
    /// # Errors
    /// As [`Upstream::get`].
    pub(crate) async fn post<B: Serialize, R: DeserializeOwned>(
        &self,
        person: &Name,
        path: &str,
        body: &B,
    ) -> Result<R, Trouble> {
        let body = serde_json::to_vec(body).map_err(|_| Trouble::Malformed)?;
        let answer = self.call(Method::POST, person, path, body);
        read(&answer.await?)
    }

    /// Asks for a file, and hands it on as it comes.
    ///
    /// # Errors
    /// As [`Upstream::get`].
    pub(crate) async fn download(&self, person: &Name, path: &str) -> Result<Body, Trouble> {
        let begun = self.begin(Method::GET, person, path, Vec::new());
        let (sender, response) = tokio::time::timeout(PATIENCE, begun)
            .await
            .unwrap_or_else(|_| Err(anyhow!("it took too long")))
            .map_err(|error| away(&error))?;
        let status = response.status();
        if !status.is_success() {
            let body = whole(response.into_body()).await;
            return Err(refused(status, &body.map_err(|error| away(&error))?));
        }
        // The connection lasts as long as its sender.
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
    ) -> Result<Bytes, Trouble> {
        let exchanged = async {
            let (_sender, response) = self.begin(method, person, path, body).await?;
            let status = response.status();
            anyhow::Ok((status, whole(response.into_body()).await?))
        };
        let answered = tokio::time::timeout(PATIENCE, exchanged).await;
        match answered.unwrap_or_else(|_| Err(anyhow!("it took too long"))) {
            Ok((status, body)) if status.is_success() => Ok(body),
            Ok((status, body)) => Err(refused(status, &body)),
            Err(error) => Err(away(&error)),
        }
    }

    async fn begin(
        &self,
        method: Method,
        person: &Name,
        path: &str,
        body: Vec<u8>,
    ) -> anyhow::Result<(HttpConnection, Response<Incoming>)> {
        let address = local::address(&self.socket)?;
        let stream = UnixStream::connect(address.path()).await?;
        let mut sender = HttpConnection::over(stream).await?;
        let call = Request::builder()
            .method(method)
            .uri(path)
            .header(HOST, "console")
            .header(CONTENT_TYPE, "application/json")
            .header("bailiwick-person", person.as_str())
            .body(body.into())?;
        let response = sender.send(call).await?;
        Ok((sender, response))
    }
}

async fn whole(body: Incoming) -> anyhow::Result<Bytes> {
    read_body(body, ARRIVAL_BODY_BYTES)
        .await
        .map_err(|error| anyhow!("the answer broke off: {error}"))
}

/// Why the service did not do it.
fn refused(status: StatusCode, body: &[u8]) -> Trouble {
    match (status, serde_json::from_slice(body)) {
        (StatusCode::NOT_FOUND, _) => Trouble::NotFound,
        (_, Ok(ErrorBody { error })) => Trouble::Refused { status, error },
        (_, Err(_)) => away(&anyhow!("it answers {status} in another form")),
    }
}

fn read<R: DeserializeOwned>(answer: &[u8]) -> Result<R, Trouble> {
    serde_json::from_slice(answer).map_err(|error| {
        // What stands there may name people.
        let (line, column) = (error.line(), error.column());
        away(&anyhow!("its answer has another form at {line}:{column}"))
    })
}

fn away(error: &anyhow::Error) -> Trouble {
    let error = format!("{error:#}");
    tracing::warn!(error, "the service does not answer the console");
    Trouble::Away
}
