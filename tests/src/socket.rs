//! A minimal client of the Unix socket on which a service answers its console.

use std::path::Path;

use anyhow::Context;
use bailiwick_daemon::http::local;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;

/// Makes a call on behalf of `person`, as a console does. `line` is the method and the path.
/// Returns the status and the body, in which bytes that are not UTF-8 are replaced.
///
/// # Errors
/// Fails if the service does not answer with HTTP.
pub async fn call_as(
    socket: &Path,
    person: &str,
    line: &str,
    body: &str,
) -> anyhow::Result<(u16, String)> {
    let address = local::address(socket)?;
    let mut stream = UnixStream::connect(address.path()).await?;
    let call = format!(
        "{line} HTTP/1.1\r\nhost: console\r\nconnection: close\r\nbailiwick-person: {person}\r\n\
         content-type: application/json\r\ncontent-length: {}\r\n\r\n{body}",
        body.len()
    );
    stream.write_all(call.as_bytes()).await?;
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer).await?;
    let answer = String::from_utf8_lossy(&answer);
    let (head, body) = answer.split_once("\r\n\r\n").context("an HTTP answer")?;
    let status = head.split(' ').nth(1).context("a status")?;
    Ok((status.parse()?, body.to_owned()))
}
