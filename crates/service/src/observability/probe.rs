//! Asks a service's health listener for one of its pages.

use std::time::Duration;

use anyhow::Context;
use bailiwick_transport::http::{HttpConnection, read_body};
use hyper::Request;
use hyper::header::HOST;

/// How long the service's own health listener may take.
const PATIENCE: Duration = Duration::from_secs(3);

/// How many bytes of an answer are read at most.
const ANSWER_BYTES: usize = 8 << 20;

/// The status and the body of a GET on a health listener.
///
/// # Errors
/// When there is no valid HTTP answer in time.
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
    tokio::time::timeout(PATIENCE, exchange)
        .await
        .context("no answer in time")?
}
