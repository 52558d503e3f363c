//! A small HTTP client that fetches a page from a service's health listener.

use std::time::Duration;

use anyhow::Context;
use bailiwick_transport::http::{HttpConnection, read_body};
use hyper::Request;
use hyper::header::HOST;

/// How long to wait for the health listener's answer.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);

/// How many bytes of an answer are read at most.
const ANSWER_BYTES: usize = 8 << 20;

/// Sends a `GET` to a health listener, and returns the status and body.
///
/// # Errors
/// Returns an error if no valid HTTP answer arrives in time.
pub async fn get(address: &str, path: &str) -> anyhow::Result<(u16, String)> {
    let exchange = async {
        let mut connection = HttpConnection::open(address, None).await?;
        let request = Request::get(path)
            .header(HOST, "localhost")
            .body(Default::default())?;
        let answer = connection.send(request).await?;
        let status = answer.status().as_u16();
        let body = read_body(answer.into_body(), ANSWER_BYTES).await?;
        Ok((status, String::from_utf8_lossy(&body).into_owned()))
    };
    tokio::time::timeout(PROBE_TIMEOUT, exchange)
        .await
        .context("no answer in time")?
}
