//! A backend that sends new events to the edge as JSON over HTTPS. It shares the processor with the
//! servers, so it is as lean as `pgbench`: it reuses its buffers, and knows only as much HTTP/1.1
//! as the edge's answers need.

use std::io::Write;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use bailiwick_api::ingest::Ingested;
use bailiwick_client::now;
use bailiwick_transport::http::connect_tls;
use bailiwick_transport::{ExpectedPeer, TlsIdentity};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use crate::events::write_events;
use crate::system::Load;

/// How long the edge may take to answer a call.
const CALL_TIMEOUT: Duration = Duration::from_mins(1);

/// One connection to the edge.
pub(crate) struct Backend {
    address: String,
    stream: TlsStream<TcpStream>,
    body: Vec<u8>,
    /// The request while it is sent, and then the response.
    message: Vec<u8>,
}

impl Backend {
    /// Connects to the edge, and makes a dry run so that both sides have finished the handshake.
    pub(crate) async fn connect(address: &str, tls: &TlsIdentity) -> anyhow::Result<Self> {
        let mut config = (*tls.client_config_http_for(&ExpectedPeer::edge())).clone();
        config.alpn_protocols = vec![b"http/1.1".to_vec()];
        let stream = connect_tls(address, &TlsConnector::from(Arc::new(config))).await?;
        let mut backend = Self {
            address: address.to_owned(),
            stream,
            body: Vec::new(),
            message: Vec::new(),
        };
        backend.body.extend_from_slice(br#"{"records":[{}]}"#);

        let (status, _) = backend.post("/v1/records/check").await?;
        ensure!(
            status == 200,
            "the edge answered a dry run with status {status}"
        );
        Ok(backend)
    }

    /// Sends new events in one call, and returns how many the edge has stored.
    pub(crate) async fn store(&mut self, load: Load) -> anyhow::Result<u64> {
        self.body.clear();
        let has_only_records = write_events(&mut self.body, load, now())?;
        let is_one_record = has_only_records && load.batch == 1;
        let path = if is_one_record {
            "/v1/record"
        } else {
            "/v1/ingest"
        };

        match self.post(path).await? {
            (201, _) => Ok(1),
            (200, body) if !is_one_record => {
                Ok(serde_json::from_str::<Ingested>(body)?.stored.into())
            }
            (200 | 202 | 409 | 422 | 429 | 503, _) => Ok(0),
            (status, body) => bail!("the edge answered {status}: {body}"),
        }
    }

    /// Sends events that are written as JSON Lines, and returns the edge's answer.
    pub(crate) async fn ingest(&mut self, lines: Vec<u8>) -> anyhow::Result<Ingested> {
        self.body = lines;
        let (status, body) = self.post("/v1/ingest").await?;
        ensure!(status == 200, "the edge answered {status}: {body}");
        Ok(serde_json::from_str(body)?)
    }

    /// Posts the body, and returns the response's status and body.
    async fn post(&mut self, path: &str) -> anyhow::Result<(u16, &str)> {
        self.message.clear();
        write!(
            self.message,
            "POST {path} HTTP/1.1\r\nhost: {}\r\ncontent-type: application/json\r\n\
             content-length: {}\r\n\r\n",
            self.address,
            self.body.len()
        )?;

        self.message.extend_from_slice(&self.body);
        let head = tokio::time::timeout(CALL_TIMEOUT, self.exchange())
            .await
            .context("the edge did not answer")??;

        Ok((
            head.status,
            std::str::from_utf8(&self.message[head.length..])?,
        ))
    }

    /// Sends the request, and reads the whole response in its place.
    async fn exchange(&mut self) -> anyhow::Result<ResponseHead> {
        self.stream.write_all(&self.message).await?;
        self.stream.flush().await?;
        self.message.clear();
        loop {
            let read = self.stream.read_buf(&mut self.message).await?;
            ensure!(read > 0, "the edge closed the connection");
            if let Some(head) = ResponseHead::parse(&self.message)?
                && self.message.len() >= head.length + head.body_length
            {
                return Ok(head);
            }
        }
    }
}

/// The status line and the headers of a response.
struct ResponseHead {
    status: u16,
    length: usize,
    body_length: usize,
}

impl ResponseHead {
    /// Parses the start of a response. Returns `None` if the headers are not complete yet.
    fn parse(response: &[u8]) -> anyhow::Result<Option<Self>> {
        let Some(end) = response.windows(4).position(|four| four == b"\r\n\r\n") else {
            return Ok(None);
        };

        let text = std::str::from_utf8(&response[..end])?;
        let status = text
            .split(' ')
            .nth(1)
            .context("the response has no status")?;

        let body_length = text
            .lines()
            .find_map(|line| line.strip_prefix("content-length: "))
            .context("the response has no content-length")?;

        Ok(Some(Self {
            status: status.parse()?,
            length: end + 4,
            body_length: body_length.parse()?,
        }))
    }
}
