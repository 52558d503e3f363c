//! The mail service's two calls to its desk.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, bail};
use bailiwick_api::desk::{ARRIVAL_BODY_BYTES, Nothing};
use bailiwick_casework::mail::service::{Incoming, Outgoing, Report};
use bailiwick_daemon::http::local;
use bailiwick_service::http::ApiErrorBody;
use bailiwick_transport::http::{HttpConnection, read_body};
use hyper::Request;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::net::UnixStream;
use tokio::runtime::Handle;

const CALL_TIMEOUT: Duration = Duration::from_mins(1);

/// An intake desk, as the mail service uses it. Both calls block, and can be repeated.
pub(crate) trait Desk {
    /// Returns once the desk has the e-mail on disk.
    fn receive(&self, mail: &Incoming) -> anyhow::Result<()>;

    /// Reports the service's state, and returns the next e-mail to send.
    fn exchange(&self, report: &Report) -> anyhow::Result<Option<Outgoing>>;
}

/// A desk behind its Unix socket.
pub(crate) struct DeskSocket {
    socket: PathBuf,
    runtime: Handle,
}

impl DeskSocket {
    pub(crate) fn new(socket: PathBuf) -> Self {
        let runtime = Handle::current();
        Self { socket, runtime }
    }

    fn post<R: DeserializeOwned>(&self, path: &str, body: &impl Serialize) -> anyhow::Result<R> {
        let call = Request::post(path)
            .header("host", "desk")
            .header("content-type", "application/json")
            .header("bailiwick-person", "mail")
            .body(serde_json::to_vec(body)?.into())?;
        let exchange = async {
            let address = local::address(&self.socket)?;
            let stream = UnixStream::connect(address.path()).await?;
            let mut connection = HttpConnection::over(stream).await?;
            let response = connection.send(call).await?;
            let status = response.status();
            let body = read_body(response.into_body(), ARRIVAL_BODY_BYTES).await?;
            anyhow::Ok((status, body))
        };

        let (status, body) = self
            .runtime
            .block_on(async { tokio::time::timeout(CALL_TIMEOUT, exchange).await? })
            .with_context(|| format!("cannot call {}", self.socket.display()))?;
        if status.is_success() {
            return serde_json::from_slice(&body).context("the desk's answer has another form");
        }

        match serde_json::from_slice(&body) {
            Ok(ApiErrorBody { error }) => bail!("{}", error.basic.message),
            Err(_) => bail!("the desk answers {status}"),
        }
    }
}

impl Desk for DeskSocket {
    fn receive(&self, mail: &Incoming) -> anyhow::Result<()> {
        self.post::<Nothing>("/mail/incoming", mail).map(drop)
    }

    fn exchange(&self, report: &Report) -> anyhow::Result<Option<Outgoing>> {
        self.post("/mail/exchange", report)
    }
}
