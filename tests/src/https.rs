//! A client for JSON over HTTPS with a client certificate, which reuses one connection for many
//! calls. It calls an edge or an intake desk as another team's service would.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_transport::{ExpectedPeer, TlsIdentity};
use rustls::pki_types::ServerName;
use serde_json::Value;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

/// The size limit for a response body.
const ANSWER_BYTES: usize = 16 << 20;
/// How long an idle connection is used again. The services close it after ten seconds.
const IDLE_LIMIT: Duration = Duration::from_secs(5);

/// A client of one service on the loopback interface.
pub struct HttpsClient {
    port: u16,
    tls: Arc<TlsIdentity>,
    expected: ExpectedPeer,
    /// The open connection, and when its last request was sent.
    stream: Option<(TlsStream<TcpStream>, Instant)>,
}

impl HttpsClient {
    /// Creates a client. It does not connect until the first call.
    pub fn new(port: u16, tls: Arc<TlsIdentity>, expected: ExpectedPeer) -> Self {
        Self {
            port,
            tls,
            expected,
            stream: None,
        }
    }

    async fn connect(&self) -> anyhow::Result<TlsStream<TcpStream>> {
        let mut config = (*self.tls.client_config_http_for(&self.expected)).clone();
        config.alpn_protocols = vec![b"http/1.1".to_vec()];
        let stream = TcpStream::connect(("127.0.0.1", self.port)).await?;
        stream.set_nodelay(true)?;
        let name = ServerName::try_from("localhost")?;
        Ok(TlsConnector::from(Arc::new(config))
            .connect(name, stream)
            .await?)
    }

    /// Sends a request with a raw body, and returns the response's status and body.
    ///
    /// # Errors
    /// Fails if there is no valid HTTP response.
    pub async fn send(
        &mut self,
        method: &str,
        target: &str,
        body: &[u8],
    ) -> anyhow::Result<(u16, String)> {
        let mut stream = match self.stream.take() {
            Some((stream, sent_at)) if sent_at.elapsed() < IDLE_LIMIT => stream,
            _ => self.connect().await?,
        };

        let length = body.len();
        let head = format!(
            "{method} {target} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n\
             Content-Length: {length}\r\n\r\n"
        );

        let sent_at = Instant::now();
        stream.write_all(&[head.as_bytes(), body].concat()).await?;
        let (status, body, goes_on) = answer(&mut stream).await?;
        if goes_on {
            self.stream = Some((stream, sent_at));
        }

        Ok((status, body))
    }

    /// Sends a request with a JSON body, and returns the response's status and JSON.
    ///
    /// # Errors
    /// Fails in the same cases as [`HttpsClient::send`], and if the response is not JSON.
    pub async fn json(
        &mut self,
        method: &str,
        target: &str,
        body: &Value,
    ) -> anyhow::Result<(u16, Value)> {
        let body = match body {
            Value::Null => Vec::new(),
            body => serde_json::to_vec(body)?,
        };
        let (status, text) = self.send(method, target, &body).await?;
        let json = serde_json::from_str(&text);
        Ok((status, json.with_context(|| format!("{status}: {text}"))?))
    }
}

/// Reads a response. Returns its status, its body, and whether the connection stays open.
async fn answer(stream: &mut TlsStream<TcpStream>) -> anyhow::Result<(u16, String, bool)> {
    let mut bytes = Vec::new();
    let mut buffer = vec![0; 64 * 1024];
    loop {
        let end = bytes.windows(4).position(|four| four == b"\r\n\r\n");
        if let Some(end) = end {
            let head = std::str::from_utf8(&bytes[..end])?.to_lowercase();
            let field = |name: &str| {
                head.lines()
                    .find_map(|line| line.strip_prefix(name).map(str::trim).map(str::to_owned))
            };
            let length: usize = field("content-length:").context("a length")?.parse()?;
            ensure!(length <= ANSWER_BYTES, "an answer of {length} bytes");

            if bytes.len() >= end + 4 + length {
                let status = head.split_whitespace().nth(1).context("a status")?;
                let body = String::from_utf8(bytes.split_off(end + 4))?;
                let goes_on = field("connection:").is_none_or(|word| word != "close");
                return Ok((status.parse()?, body, goes_on));
            }
        }

        let read = stream.read(&mut buffer).await?;
        ensure!(read > 0, "the service closed before its answer's end");
        bytes.extend_from_slice(&buffer[..read]);
    }
}
