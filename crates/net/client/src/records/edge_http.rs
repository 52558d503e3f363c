//! The client with which a backend sends records to an edge, using `POST /v1/records` over mutual
//! TLS.
//!
//! Each client keeps one HTTP/1.1 connection alive, reconnects when it breaks, and makes one call
//! at a time. A clone has its own connection, so clone the client to make calls in parallel. The
//! edge's certificate must name an edge in the caller's trust domain. Its host name is not checked.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::account::{DeletionInput, DeletionReply};
use bailiwick_api::edge::{
    CheckReply, CheckedRecords, ErrorBody, FieldError, PutRecords, PutRecordsReply, RecordInput,
};
use bailiwick_api::number_rows::{PutNumbers, PutNumbersReply};
use bailiwick_transport::http::{HttpConnection, connect_tls, read_body};
use bailiwick_transport::{ExpectedPeer, PendingHandshake, TlsIdentity, Validity};
use bytes::Bytes;
use futures::future::BoxFuture;
use hyper::header::{CONTENT_TYPE, HOST};
use hyper::{Request, Response, StatusCode, body::Incoming};
use tokio::sync::Mutex;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

/// The maximum size of a reply. It allows for a dry run's results for 1,000 records of at most 1
/// KiB each.
const REPLY_BYTES: usize = 2 << 20;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// The reason that a call to an edge returned no results for its records.
#[derive(Debug, thiserror::Error)]
pub enum EdgeFailure {
    /// The edge refused the whole call, and stored nothing. A status below 500 means that the
    /// caller is at fault.
    #[error("the edge answered {status}: {error}")]
    Refused {
        /// The HTTP status.
        status: u16,
        /// The field at fault, and the reason.
        error: FieldError,
    },
    /// The edge could not be reached, and nothing was sent.
    #[error("cannot reach the edge at {address}: {reason}")]
    Unreachable {
        /// The edge's address.
        address: String,
        /// The cause of the failure.
        reason: String,
    },
    /// The call was sent, but no answer arrived. Send the same records with the same ids again.
    #[error("no answer from the edge, so the outcome is unknown: {0}")]
    Unknown(String),
    /// The edge's answer does not have the API's format, so the outcome is unknown.
    #[error("malformed answer from the edge (status {0})")]
    Malformed(u16),
}

impl EdgeFailure {
    /// Returns whether some of the records may have been stored.
    pub fn outcome_unknown(&self) -> bool {
        matches!(self, Self::Unknown(_) | Self::Malformed(_))
    }

    /// Returns whether the same call may succeed if it is retried later.
    pub fn is_transient(&self) -> bool {
        match self {
            Self::Refused { status, .. } => matches!(status, 429 | 503),
            Self::Unreachable { .. } | Self::Unknown(_) => true,
            Self::Malformed(_) => false,
        }
    }
}

/// A client of one edge.
pub struct EdgeClient {
    address: String,
    tls: Arc<TlsIdentity>,
    deadline: Duration,
    kept: Mutex<Option<IdleConnection>>,
}

/// An idle connection that is kept for the next call.
struct IdleConnection {
    connection: HttpConnection,
    validity: Arc<Validity>,
}

impl Clone for EdgeClient {
    fn clone(&self) -> Self {
        Self::new(self.address.clone(), self.tls.clone(), self.deadline)
    }
}

impl EdgeClient {
    /// Creates a client for the edge at `host:port`, without connecting yet. `deadline` applies to
    /// each call.
    pub fn new(address: String, tls: Arc<TlsIdentity>, deadline: Duration) -> Self {
        Self {
            address,
            tls,
            deadline,
            kept: Mutex::new(None),
        }
    }

    /// Sends 1 to 1,000 records, and returns one result for each, in order. Records that have their
    /// own ids can safely be sent again after any failure.
    ///
    /// # Errors
    /// Returns an [`EdgeFailure`], which says whether any record may have been stored.
    pub fn put<'a>(
        &'a self,
        records: &'a PutRecords,
    ) -> BoxFuture<'a, Result<PutRecordsReply, EdgeFailure>> {
        Box::pin(async move {
            let reply: PutRecordsReply = self.post("/v1/records", records).await?;
            if reply.results.len() != records.records.len() {
                return Err(EdgeFailure::Malformed(200));
            }
            Ok(reply)
        })
    }

    /// Checks 1 to 1,000 records without storing them, and returns how the edge would treat each.
    ///
    /// # Errors
    /// As [`EdgeClient::put`].
    pub fn check<'a>(
        &'a self,
        records: &'a PutRecords,
    ) -> BoxFuture<'a, Result<CheckedRecords, EdgeFailure>> {
        Box::pin(async move {
            let reply: CheckedRecords = self.post("/v1/records/check", records).await?;
            if reply.results.len() == records.records.len() {
                Ok(reply)
            } else {
                Err(EdgeFailure::Malformed(200))
            }
        })
    }

    /// States the phone numbers of 1 to 1,000 accounts, and returns one result for each row, in
    /// order. The same rows can be sent any number of times.
    ///
    /// # Errors
    /// As [`EdgeClient::put`].
    pub fn put_numbers<'a>(
        &'a self,
        rows: &'a PutNumbers,
    ) -> BoxFuture<'a, Result<PutNumbersReply, EdgeFailure>> {
        Box::pin(async move {
            let reply: PutNumbersReply = self.post("/v1/numbers", rows).await?;
            let is_complete = reply.results.len() == rows.numbers.len();
            is_complete
                .then_some(reply)
                .ok_or(EdgeFailure::Malformed(200))
        })
    }

    /// Checks the rows of [`EdgeClient::put_numbers`] without storing them. The result of a row
    /// without a number has no record.
    ///
    /// # Errors
    /// As [`EdgeClient::put_numbers`].
    pub fn check_numbers<'a>(
        &'a self,
        rows: &'a PutNumbers,
    ) -> BoxFuture<'a, Result<CheckedRecords, EdgeFailure>> {
        Box::pin(async move {
            let reply: CheckedRecords = self.post("/v1/numbers/check", rows).await?;
            let is_complete = reply.results.len() == rows.numbers.len();
            is_complete
                .then_some(reply)
                .ok_or(EdgeFailure::Malformed(200))
        })
    }

    /// Asks the edge for its cluster and its settings, by checking one empty record.
    ///
    /// # Errors
    /// As [`EdgeClient::check`].
    pub fn describe(&self) -> BoxFuture<'_, Result<CheckReply, EdgeFailure>> {
        Box::pin(async move {
            let question = serde_json::json!({ "records": [{ "account": "" }] });
            self.post("/v1/records/check", &question).await
        })
    }

    /// Checks 1 to 1,000 reports that an account no longer has its phone number, without storing
    /// them. Each result has either the jurisdiction or an error, and never a record.
    ///
    /// # Errors
    /// As [`EdgeClient::check`].
    pub fn check_endings<'a>(
        &'a self,
        endings: &'a bailiwick_api::edge::PutEndings,
    ) -> BoxFuture<'a, Result<CheckedRecords, EdgeFailure>> {
        Box::pin(async move {
            let reply: CheckedRecords = self.post("/v1/endings/check", endings).await?;
            let is_complete = reply.results.len() == endings.records.len();
            is_complete
                .then_some(reply)
                .ok_or(EdgeFailure::Malformed(200))
        })
    }

    /// Records that 1 to 1,000 accounts no longer have their phone numbers, and returns one result
    /// for each, in order. The call can safely be sent again after any failure.
    ///
    /// # Errors
    /// As [`EdgeClient::put`].
    pub fn end_numbers<'a>(
        &'a self,
        endings: &'a bailiwick_api::edge::PutEndings,
    ) -> BoxFuture<'a, Result<PutRecordsReply, EdgeFailure>> {
        Box::pin(async move {
            let reply: PutRecordsReply = self.post("/v1/endings", endings).await?;
            let is_complete = reply.results.len() == endings.records.len();
            is_complete
                .then_some(reply)
                .ok_or(EdgeFailure::Malformed(200))
        })
    }

    /// Reports that a user has deleted their account, and returns the outcome in each jurisdiction.
    /// If the reply has an `error`, some jurisdiction was not reached, and the same call must be
    /// sent again later.
    ///
    /// # Errors
    /// As [`EdgeClient::put`].
    pub fn delete_account<'a>(
        &'a self,
        deletion: &'a DeletionInput,
    ) -> BoxFuture<'a, Result<DeletionReply, EdgeFailure>> {
        Box::pin(async move {
            let (status, body) = self.send("/v1/deletions", deletion).await?;
            serde_json::from_slice(&body).map_err(|_| refusal(status, &body))
        })
    }

    /// Sends one record.
    ///
    /// # Errors
    /// As [`EdgeClient::put`].
    pub fn put_one<'a>(
        &'a self,
        record: &'a RecordInput,
    ) -> BoxFuture<'a, Result<bailiwick_api::edge::RecordResult, EdgeFailure>> {
        Box::pin(async move { self.post("/v1/record", record).await })
    }

    async fn post<Body: serde::Serialize, Reply: serde::de::DeserializeOwned>(
        &self,
        path: &str,
        body: &Body,
    ) -> Result<Reply, EdgeFailure> {
        let (status, body) = self.send(path, body).await?;
        // When a single record is refused, the HTTP status is an error but the body is a normal
        // result.
        let of_record = [StatusCode::UNPROCESSABLE_ENTITY, StatusCode::CONFLICT];
        if status.is_success() || of_record.contains(&status) {
            return serde_json::from_slice(&body)
                .map_err(|_| EdgeFailure::Malformed(status.as_u16()));
        }
        Err(refusal(status, &body))
    }

    /// Posts a body as JSON, and waits for the answer until the deadline.
    async fn send<Body: serde::Serialize>(
        &self,
        path: &str,
        body: &Body,
    ) -> Result<(StatusCode, Bytes), EdgeFailure> {
        let body = serde_json::to_vec(body).map_err(|_| EdgeFailure::Malformed(0))?;
        let call = self.exchange(path, body.into());
        let answer = timeout(self.deadline, call).await.unwrap_or_else(|_| {
            Err(EdgeFailure::Unknown(
                "timed out waiting for the answer".to_owned(),
            ))
        });
        answer.map_err(|failure| self.blame_expiry(failure))
    }

    /// Names an expired certificate as the reason. In TLS 1.3 the edge refuses it only after the
    /// caller's handshake has ended, so the caller sees no more than a closed connection.
    fn blame_expiry(&self, mut failure: EdgeFailure) -> EdgeFailure {
        if let EdgeFailure::Unreachable { reason, .. } | EdgeFailure::Unknown(reason) = &mut failure
            && let Some(expiry) = self.tls.describe_expiry()
        {
            *reason = expiry;
        }
        failure
    }

    async fn exchange(&self, path: &str, body: Bytes) -> Result<(StatusCode, Bytes), EdgeFailure> {
        // Hold the lock until the answer is read, because HTTP/1.1 allows one call at a time. The
        // connection is taken out of its slot, so a cancelled call drops it and the next call never
        // reads a stale answer.
        let mut place = self.kept.lock().await;
        let mut kept = self.ready(place.take()).await?;

        let request = Request::post(path)
            .header(HOST, &self.address)
            .header(CONTENT_TYPE, "application/json")
            .body(body)
            .map_err(|error| self.unreachable(&error))?;

        let unknown = |error: &dyn std::fmt::Display| EdgeFailure::Unknown(error.to_string());
        let response = kept
            .connection
            .send(request)
            .await
            .map_err(|error| match error {
                error if error.is_canceled() => self.unreachable(&error),
                error => unknown(&error),
            })?;
        let answer = read(response).await?;
        *place = Some(kept);

        Ok(answer)
    }

    /// Returns the kept connection if it is alive and its certificates stay valid until the call's
    /// deadline. Otherwise opens a new connection.
    async fn ready(&self, kept: Option<IdleConnection>) -> Result<IdleConnection, EdgeFailure> {
        if let Some(mut kept) = kept
            && kept.validity.lasts(self.deadline)
            && kept.connection.ready().await.is_ok()
        {
            return Ok(kept);
        }
        timeout(CONNECT_TIMEOUT, self.connect())
            .await
            .unwrap_or_else(|_| Err(self.unreachable(&"timed out connecting")))
    }

    async fn connect(&self) -> Result<IdleConnection, EdgeFailure> {
        let failed = |error: std::io::Error| self.unreachable(&error);
        let pending = PendingHandshake::new(&self.tls);
        let mut config = (*self.tls.client_config_http_for(&ExpectedPeer::edge())).clone();

        // The client makes one call at a time, so HTTP/2 would only add the cost of its flow
        // control.
        config.alpn_protocols = vec![b"http/1.1".to_vec()];

        let connector = TlsConnector::from(Arc::new(config));
        let stream = connect_tls(&self.address, &connector)
            .await
            .map_err(failed)?;
        let certificates = stream.get_ref().1.peer_certificates().unwrap_or_default();
        let validity = Arc::new(pending.dialled(certificates));
        let holds = validity.clone();
        let invalidated = async move {
            let invalidated = holds.invalidated().await;
            let error = &invalidated as &dyn std::error::Error;
            tracing::warn!(error, "connection to the edge closed");
        };

        let connection = HttpConnection::until(stream, invalidated)
            .await
            .map_err(failed)?;
        Ok(IdleConnection {
            connection,
            validity,
        })
    }

    fn unreachable(&self, reason: &dyn std::fmt::Display) -> EdgeFailure {
        EdgeFailure::Unreachable {
            address: self.address.clone(),
            reason: reason.to_string(),
        }
    }
}

/// Converts the body of an HTTP error to a failure.
fn refusal(status: StatusCode, body: &[u8]) -> EdgeFailure {
    let status = status.as_u16();
    serde_json::from_slice(body).map_or(EdgeFailure::Malformed(status), |ErrorBody { error }| {
        EdgeFailure::Refused { status, error }
    })
}

async fn read(response: Response<Incoming>) -> Result<(StatusCode, Bytes), EdgeFailure> {
    let status = response.status();
    let body = read_body(response.into_body(), REPLY_BYTES)
        .await
        .map_err(|error| EdgeFailure::Unknown(error.to_string()))?;
    Ok((status, body))
}

#[cfg(test)]
mod tests {
    use std::assert_matches;
    use std::path::PathBuf;
    use std::sync::atomic::{AtomicUsize, Ordering};

    use bailiwick_transport::TlsFiles;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;
    use tokio_rustls::TlsAcceptor;

    use super::*;

    fn files(role: &str) -> TlsFiles {
        let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/client/fixtures");
        TlsFiles {
            certificate: folder.join(format!("{role}.pem")),
            key: folder.join(format!("{role}.key.pem")),
            authorities: folder.join("authorities.pem"),
            families: Vec::new(),
            revocations: None,
        }
    }

    fn tls(role: &str) -> Arc<TlsIdentity> {
        let domain = "bailiwick.example".parse().expect("a name");
        TlsIdentity::load(files(role), domain).expect("the fixtures load")
    }

    /// Starts a server that sends `answers` in turn, stays silent for `None`, and counts
    /// connections. It uses no HTTP library, so that tests control exactly what the client
    /// receives.
    async fn serve(role: &str, answers: Vec<Option<String>>) -> (String, Arc<AtomicUsize>) {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
        let address = listener.local_addr().expect("bound").to_string();
        let acceptor = TlsAcceptor::from(tls(role).server_config_http());
        let connections = Arc::new(AtomicUsize::new(0));
        let counted = connections.clone();
        tokio::spawn(async move {
            let mut answers = answers.into_iter();
            while let Ok((stream, _)) = listener.accept().await {
                let Ok(mut stream) = acceptor.accept(stream).await else {
                    continue;
                };

                counted.fetch_add(1, Ordering::SeqCst);
                let mut request = Vec::new();
                let mut chunk = [0; 4096];
                while let Ok(read @ 1..) = stream.read(&mut chunk).await {
                    request.extend_from_slice(&chunk[..read]);
                    if !is_whole(&request) {
                        continue;
                    }

                    request.clear();
                    if let Some(Some(answer)) = answers.next() {
                        stream.write_all(answer.as_bytes()).await.expect("answers");
                    }
                }
            }
        });

        (address, connections)
    }

    fn is_whole(request: &[u8]) -> bool {
        let text = String::from_utf8_lossy(request).to_ascii_lowercase();
        let Some((head, body)) = text.split_once("\r\n\r\n") else {
            return false;
        };
        let length = head
            .split("content-length: ")
            .nth(1)
            .and_then(|rest| rest.lines().next()?.parse::<usize>().ok());
        length.is_some_and(|length| body.len() >= length)
    }

    fn http(status: &str, body: &str) -> Option<String> {
        let length = body.len();
        Some(format!(
            "HTTP/1.1 {status}\r\ncontent-length: {length}\r\n\r\n{body}"
        ))
    }

    fn stored() -> Option<String> {
        http("200 OK", r#"{"results":[{"status":"stored"}]}"#)
    }

    fn records() -> PutRecords {
        let record = RecordInput {
            id: None,
            account: "alice".to_owned(),
            residence: None,
            phone: None,
            ip: None,
        };
        PutRecords {
            records: vec![record],
        }
    }

    async fn client(answers: Vec<Option<String>>) -> (EdgeClient, Arc<AtomicUsize>) {
        let (address, connections) = serve("edge", answers).await;
        // Only a failing test waits this long, even on a busy machine.
        let deadline = Duration::from_secs(20);
        (
            EdgeClient::new(address, tls("recipient"), deadline),
            connections,
        )
    }

    #[tokio::test]
    async fn calls_in_turn_share_one_connection() {
        let (client, connections) = client(vec![stored(), stored(), stored()]).await;
        for _ in 0..3 {
            client.put(&records()).await.expect("stored");
        }
        assert_eq!(connections.load(Ordering::SeqCst), 1);
    }

    #[tokio::test]
    async fn a_refusal_names_its_field_and_an_overload_is_transient() {
        let body = r#"{"error":{"field":"body","code":"overloaded","message":"later"}}"#;
        let answers = vec![
            http("503 Service Unavailable", body),
            http("400 Bad Request", body),
        ];
        let (client, _) = client(answers).await;
        let overloaded = client.put(&records()).await.expect_err("503");
        assert!(overloaded.is_transient() && !overloaded.outcome_unknown());
        let refused = client.put(&records()).await.expect_err("400");
        assert!(!refused.is_transient() && !refused.outcome_unknown());
        assert_matches!(refused, EdgeFailure::Refused { status: 400, error } if error.code == "overloaded");
    }

    #[tokio::test]
    async fn an_answer_of_another_form_is_malformed() {
        let none = http("200 OK", r#"{"results":[]}"#);
        let (client, _) = client(vec![http("200 OK", "<html>"), none]).await;
        for what in ["no JSON", "a result short"] {
            let failure = client.put(&records()).await.expect_err(what);
            assert_matches!(failure, EdgeFailure::Malformed(200), "{what}");
        }
    }

    #[tokio::test]
    async fn silence_is_an_unknown_outcome_and_leaves_no_answer_behind() {
        let (mut client, connections) = client(vec![stored(), None, stored()]).await;
        // Connect first, so that the short deadline covers only the silence.
        client.put(&records()).await.expect("stored");
        let deadline = std::mem::replace(&mut client.deadline, Duration::from_millis(300));
        let silent = client.put(&records()).await.expect_err("no answer");
        client.deadline = deadline;
        assert!(silent.outcome_unknown() && silent.is_transient());
        client.put(&records()).await.expect("a new connection");
        assert_eq!(connections.load(Ordering::SeqCst), 2);
    }

    #[tokio::test]
    async fn an_answer_over_the_limit_is_not_read_to_its_end() {
        let long = "x".repeat(REPLY_BYTES + 1);
        let (client, _) = client(vec![http("200 OK", &long)]).await;
        let failure = client.put(&records()).await.expect_err("too long");
        assert!(failure.outcome_unknown());
    }

    /// The client stops trusting the edge's certificate authority, as after a revocation, and must
    /// drop its kept connection.
    #[tokio::test]
    async fn connection_is_dropped_when_the_edge_is_no_longer_trusted() {
        let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/client/fixtures");
        let own = tempfile::tempdir().expect("a folder");
        let authorities = own.path().join("authorities.pem");
        std::fs::copy(folder.join("authorities.pem"), &authorities).expect("copied");

        let files = TlsFiles {
            authorities: authorities.clone(),
            ..files("recipient")
        };
        let domain = "bailiwick.example".parse().expect("a name");
        let tls = TlsIdentity::load(files, domain).expect("loads");
        let (address, _) = serve("edge", vec![stored(); 100]).await;
        let client = EdgeClient::new(address, tls.clone(), Duration::from_secs(5));
        client.put(&records()).await.expect("stored");

        std::fs::copy(folder.join("vault.pem"), &authorities).expect("copied");
        tls.reload().expect("reloads");
        for _ in 0..99 {
            if client.put(&records()).await.is_err() {
                let again = client.put(&records()).await;
                assert_matches!(again, Err(EdgeFailure::Unreachable { .. }));
                return;
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }

        panic!("it is handed records all the same");
    }

    /// The client sends no records to a server that presents a vault's certificate at the edge's
    /// address.
    #[tokio::test]
    async fn only_an_edge_is_handed_records() {
        let (address, connections) = serve("vault", vec![stored()]).await;
        let failure = EdgeClient::new(address, tls("recipient"), Duration::from_secs(5))
            .put(&records())
            .await
            .expect_err("no edge");
        assert_matches!(failure, EdgeFailure::Unreachable { .. });
        assert_eq!(connections.load(Ordering::SeqCst), 0);
    }
}
