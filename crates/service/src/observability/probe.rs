//! Asks a service's health listener for one of its pages.

use std::time::Duration;

use anyhow::Context;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

/// How long the service's own health listener may take.
const PATIENCE: Duration = Duration::from_secs(3);

/// How many bytes of an answer are read at most.
const ANSWER_BYTES: u64 = 8 << 20;

/// The status and the body of a GET on a health listener.
///
/// # Errors
/// When there is no valid HTTP answer in time.
pub async fn get(address: &str, path: &str) -> anyhow::Result<(u16, String)> {
    let exchange = async {
        let mut stream = TcpStream::connect(address).await?;
        let request = format!("GET {path} HTTP/1.0\r\nHost: localhost\r\n\r\n");
        stream.write_all(request.as_bytes()).await?;
        let mut answer = Vec::new();
        stream.take(ANSWER_BYTES).read_to_end(&mut answer).await?;
        let answer = String::from_utf8_lossy(&answer).into_owned();
        let (head, body) = answer.split_once("\r\n\r\n").context("no HTTP answer")?;
        let status = head.split_whitespace().nth(1).context("no status line")?;
        Ok((status.parse()?, body.to_owned()))
    };
    tokio::time::timeout(PATIENCE, exchange)
        .await
        .context("no answer in time")?
}
