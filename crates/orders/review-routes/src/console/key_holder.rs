//! Puts questions to a key holder, in this process or behind its socket.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::ensure;
use axum::body::Bytes;
use axum::http::header::HOST;
use axum::http::{Request, StatusCode};
use bailiwick_calls::proxy::{self, ProxiedCall, ProxiedReply};
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_daemon::http::{Denial, local};
use bailiwick_keyholder::reviewers::Questions;
use bailiwick_keyholder::reviewers::protocol::{Fault, QUESTION_PATH, Question};
use bailiwick_service::http::Problem;
use bailiwick_transport::http::{HttpConnection, read_body};
use bailiwick_types::{Name, codec};
use futures::future::BoxFuture;
use serde::de::DeserializeOwned;
use tokio::net::UnixStream;

/// The time that a key holder allows for one call to the vaults.
const DEADLINE: Duration = Duration::from_secs(10);
/// The maximum size of an answer. An order's largest file has 40 MiB, and grows by a third in
/// base64.
const ANSWER_BYTES: usize = 64 << 20;

/// The way to an approver's key holder.
#[derive(Clone)]
pub enum KeyHolder {
    /// It is the program `bailiwick-keyholder`, which listens on this socket.
    Socket(PathBuf),
    /// It runs in this process.
    Here(Arc<Questions>),
}

impl KeyHolder {
    /// Asks a question for `person`.
    pub(super) async fn ask<Answer: DeserializeOwned>(
        &self,
        person: &Name,
        question: Question,
    ) -> Result<Answer, Problem> {
        self.exchange(person, question)
            .await
            .map_err(|fault| match fault {
                Fault::Denied(denial) => denial.into(),
                Fault::Refused(refusal) => CallFailure::Refused(refusal).into(),
            })
    }

    /// Returns a client whose calls the key holder makes for `person`.
    pub(super) fn cluster_for(&self, person: Name) -> Cluster {
        let key_holder = self.clone();
        let forward = move |call: ProxiedCall| -> BoxFuture<'static, ProxiedReply> {
            Box::pin(key_holder.clone().forward(person.clone(), call))
        };
        proxy::cluster(Arc::new(forward), DEADLINE)
    }

    async fn forward(self, person: Name, call: ProxiedCall) -> ProxiedReply {
        match self.exchange(&person, Question::Vault(call)).await {
            Ok(reply) => reply,
            Err(Fault::Refused(refusal)) => ProxiedReply::Refused(refusal),
            Err(Fault::Denied(denial)) if denial.status() == StatusCode::FORBIDDEN => {
                ProxiedReply::NotAuthorised
            }
            Err(Fault::Denied(denial)) => ProxiedReply::Unanswered {
                outcome_unknown: denial.status() == StatusCode::BAD_GATEWAY
                    || denial.code == "outcome_unknown",
                last: denial.reason,
            },
        }
    }

    async fn exchange<Answer: DeserializeOwned>(
        &self,
        person: &Name,
        question: Question,
    ) -> Result<Answer, Fault> {
        let question = codec::encode(&question)
            .map_err(|_| Denial::input("body", "length", "the call is too long"))?;
        let answer: Bytes = match self {
            Self::Here(questions) => questions.answer(person.clone(), question).await.into(),
            Self::Socket(socket) => post(socket, person, question).await.map_err(|error| {
                let error = format!("{error:#}");
                tracing::warn!(error, "the key holder does not answer the console");
                let status = StatusCode::SERVICE_UNAVAILABLE;
                Denial::new(
                    status,
                    "call",
                    "outcome_unknown",
                    "the approver does not answer",
                )
            })?,
        };

        codec::decode_file::<Result<Answer, Fault>>(&answer).map_err(|_| {
            let reason = "the console and the key holder run different releases: restart both";
            Denial::new(StatusCode::BAD_GATEWAY, "service", "version", reason)
        })?
    }
}

fn post<'a>(
    socket: &'a Path,
    person: &'a Name,
    question: Vec<u8>,
) -> BoxFuture<'a, anyhow::Result<Bytes>> {
    Box::pin(async move {
        let address = local::address(socket)?;
        let stream = UnixStream::connect(address.path()).await?;
        let mut connection = HttpConnection::over(stream).await?;
        let call = Request::post(QUESTION_PATH)
            .header(HOST, "console")
            .header(local::PERSON, person.as_str())
            .body(Bytes::from(question))?;
        let response = connection.send(call).await?;
        let status = response.status();
        ensure!(status.is_success(), "it answers with status {status}");
        Ok(read_body(response.into_body(), ANSWER_BYTES).await?)
    })
}
