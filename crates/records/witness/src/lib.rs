//! The witness service, with which an outside party cosigns audit logs' checkpoints. It cosigns a
//! checkpoint only if it extends the previous one. It follows C2SP `tlog-witness`, so it also works
//! with other transparency logs.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! POST /add-checkpoint                old size, proof, checkpoint -> cosignature
//! GET  /<hash of origin>/checkpoint   the latest cosigned checkpoint, for monitors
//! ```
//!
//! A witness sees only sizes and roots, never a leaf. It saves each checkpoint to disk before it
//! returns the cosignature, because a witness that forgot a checkpoint could cosign a fork.

mod config;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Context;
use axum::Router;
use axum::extract::{DefaultBodyLimit, Path as Matched, State};
use axum::http::StatusCode;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use bailiwick_daemon::data_lock::DataLock;
use bailiwick_daemon::exposition::{WordLabel, registered};
use bailiwick_daemon::health::{self, Health, ServiceKind};
use bailiwick_daemon::{clock, files, service};
use bailiwick_envelope::{SigningKey, sha256};
use bailiwick_service::http;
use bailiwick_tlog::{
    MAX_SUBMISSION_BYTES, NotAdded, NoteVerifier, SignedCheckpoint, Submission, SubmissionError,
    WitnessState, cosign_note,
};
use bailiwick_types::Name;
use futures::future::BoxFuture;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::registry::Registry;
use tokio::sync::Mutex;
use tokio_util::sync::CancellationToken;

pub use config::{WitnessConfig, WitnessedLog};

/// The values of the `reason` label in the metric of refusals.
const REASONS: [&str; 6] = [
    "malformed",
    "unknown-log",
    "not-signed",
    "other-size",
    "not-proven",
    "forked",
];

/// The keys and state of one witnessed log.
struct Log {
    keys: Vec<NoteVerifier>,
    /// The file of the last checkpoint, named by the hash of the log's origin.
    path: PathBuf,
    /// The latest cosigned checkpoint. The lock makes comparing with it and replacing it atomic.
    last: Mutex<LastCheckpoint>,
}

/// The latest checkpoint of a log that the witness has cosigned.
struct LastCheckpoint {
    state: WitnessState,
    /// The checkpoint with the log's signatures and the witness's cosignature, or `None` if no
    /// cosignature is saved.
    note: Option<SignedCheckpoint>,
}

impl Log {
    fn open(data: &Path, log: &WitnessedLog, own: &NoteVerifier) -> anyhow::Result<Self> {
        // Name the file by the origin's hash, because an origin may contain characters that a file
        // name cannot.
        let path = data.join(hash_of(&log.origin));
        let kept = files::optional(std::fs::read_to_string(&path))
            .with_context(|| path.display().to_string())?;
        let last = match kept {
            Some(text) => {
                let note = SignedCheckpoint::parse(&text)
                    .with_context(|| format!("{} is damaged", path.display()))?;
                let checkpoint = note.checkpoint();
                let state = WitnessState {
                    origin: checkpoint.origin.clone(),
                    size: checkpoint.size,
                    root: checkpoint.root,
                };

                // A checkpoint saved by an earlier version lacks the witness's own cosignature, so
                // it cannot be served to outside readers.
                let note = note.signature_of(own).is_ok().then_some(note);
                LastCheckpoint { state, note }
            }
            None => LastCheckpoint {
                state: WitnessState::unseen(&log.origin),
                note: None,
            },
        };

        Ok(Self {
            keys: log.keys.clone(),
            path,
            last: Mutex::new(last),
        })
    }
}

/// Returns the name of a log in a C2SP `tlog-witness` URL: "the SHA-256 hash of the log's origin,
/// hex encoded, in lowercase".
fn hash_of(origin: &str) -> String {
    sha256(origin.as_bytes()).to_string()
}

struct Witness {
    /// The service's name. It is the key's name, with `-` in place of characters that a service
    /// name cannot contain.
    name: Name,
    public: NoteVerifier,
    key: SigningKey,
    logs: BTreeMap<String, Log>,
    cosigned: Counter,
    refused: Family<WordLabel, Counter>,
}

/// The reason that the witness did not cosign a checkpoint.
enum CosignRefusal {
    Malformed(SubmissionError),
    UnknownLog,
    NotAdded(NotAdded),
    Disk(std::io::Error),
}

/// Runs a witness until `stop` is cancelled.
///
/// # Errors
/// Returns an error if a problem with the configuration, the key, the disk or a socket prevents the
/// witness from starting.
pub fn run(
    config: WitnessConfig,
    stop: CancellationToken,
) -> BoxFuture<'static, anyhow::Result<()>> {
    Box::pin(async move {
        service::begin(&config.log)?;
        service::prepare_data(&config.data)?;
        let _lock = DataLock::take(&config.data).context("cannot lock the data folder")?;
        let key = files::read_signing_key(&config.key)?;
        let public = NoteVerifier::cosigner(&config.name, key.verifying_key())?;
        let open = |log| {
            Ok((
                WitnessedLog::clone(log).origin,
                Log::open(&config.data, log, &public)?,
            ))
        };
        let logs = config
            .logs
            .iter()
            .map(open)
            .collect::<anyhow::Result<_>>()?;

        let mut registry = Registry::default();
        let witness = Witness::new(public.clone(), key, logs, &mut registry)?;
        let witness = Arc::new(witness);
        let listener = service::listen(&config.listen).await?;
        let router = router(witness.clone());
        health::serve(&config.health, witness, registry, stop.clone()).await?;
        tracing::info!(key = %public, listen = config.listen, "witness is up; policies and vaults name this key");
        http::serve_plain(listener, router, stop).await;

        Ok(())
    })
}

fn router(witness: Arc<Witness>) -> Router {
    Router::new()
        .route("/add-checkpoint", post(add_checkpoint))
        .route("/{origin}/checkpoint", get(last_checkpoint))
        .layer(DefaultBodyLimit::max(MAX_SUBMISSION_BYTES))
        .with_state(witness)
}

impl Witness {
    fn new(
        public: NoteVerifier,
        key: SigningKey,
        logs: BTreeMap<String, Log>,
        registry: &mut Registry,
    ) -> anyhow::Result<Self> {
        let own = registry.sub_registry_with_prefix("bailiwick_witness");
        let refused: Family<WordLabel, Counter> =
            registered(own, "refused", "Checkpoints not cosigned");
        for reason in REASONS {
            refused.get_or_create(&[("reason", reason)]).inc_by(0);
        }
        Ok(Self {
            name: service_name(public.name())?,
            public,
            key,
            logs,
            cosigned: registered(own, "cosigned", "Checkpoints cosigned"),
            refused,
        })
    }

    /// Verifies a submitted checkpoint, saves it to disk, and only then returns the cosignature.
    async fn add(self: &Arc<Self>, text: &str) -> Result<String, CosignRefusal> {
        let submission = Submission::parse(text).map_err(CosignRefusal::Malformed)?;
        let note = &submission.checkpoint;
        let log = self
            .logs
            .get(&note.checkpoint().origin)
            .ok_or(CosignRefusal::UnknownLog)?;
        let mut last = log.last.lock().await;
        let state = last
            .state
            .add(&log.keys, &submission)
            .map_err(CosignRefusal::NotAdded)?;

        let now = clock::now().seconds();
        let line = cosign_note(self.public.name(), &self.key, note, now)
            .map_err(|error| CosignRefusal::Disk(std::io::Error::other(error)))?;
        let mut next = note
            .signed_by(&log.keys)
            .ok_or(CosignRefusal::NotAdded(NotAdded::NotSigned))?;
        next.add_signature(line.clone())
            .map_err(|error| CosignRefusal::Disk(std::io::Error::other(error)))?;

        let path = log.path.clone();
        let kept = next.to_text();
        tokio::task::spawn_blocking(move || files::replace(&path, kept.as_bytes()))
            .await
            .unwrap_or_else(|error| Err(std::io::Error::other(error)))
            .map_err(CosignRefusal::Disk)?;
        *last = LastCheckpoint {
            state,
            note: Some(next),
        };
        self.cosigned.inc();

        Ok(line.to_line() + "\n")
    }

    fn count(&self, refused: &CosignRefusal) {
        let reason = match refused {
            CosignRefusal::Malformed(_) | CosignRefusal::NotAdded(NotAdded::OldSize) => "malformed",
            CosignRefusal::UnknownLog => "unknown-log",
            CosignRefusal::NotAdded(NotAdded::NotSigned | NotAdded::BadSignature) => "not-signed",
            CosignRefusal::NotAdded(NotAdded::OtherSize { .. }) => "other-size",
            // A bad proof does not show a fork, because any sender can pair a signed checkpoint
            // with an invalid proof.
            CosignRefusal::NotAdded(NotAdded::Proof) => "not-proven",
            CosignRefusal::NotAdded(NotAdded::Forked { .. }) => "forked",
            CosignRefusal::Disk(_) => return,
        };
        self.refused.get_or_create(&[("reason", reason)]).inc();
    }
}

/// Derives a service name from a key name. For example, `witness.example/w1` becomes
/// `witness.example-w1`.
fn service_name(key: &str) -> anyhow::Result<Name> {
    let plain = |c: char| match c.to_ascii_lowercase() {
        c @ ('a'..='z' | '0'..='9' | '.' | '_') => c,
        _ => '-',
    };
    let name: String = key.chars().map(plain).take(Name::LIMIT).collect();
    let name = name.trim_start_matches(['-', '.', '_']);
    name.parse()
        .with_context(|| format!("name: {key:?} contains no letter or digit"))
}

async fn last_checkpoint(
    State(witness): State<Arc<Witness>>,
    Matched(origin): Matched<String>,
) -> Response {
    // Each log's file is named by the origin's hash, which is also the name that monitors ask for.
    let log = witness
        .logs
        .values()
        .find(|log| log.path.file_name() == Some(origin.as_ref()));
    let note = match log {
        Some(log) => log.last.lock().await.note.clone(),
        None => None,
    };

    let Some(note) = note else {
        return (
            StatusCode::NOT_FOUND,
            "this witness has no checkpoint of this log\n",
        )
            .into_response();
    };

    let headers = [
        (CONTENT_TYPE, "text/plain; charset=utf-8"),
        (CACHE_CONTROL, "public, max-age=5"),
    ];
    (headers, note.to_text()).into_response()
}

async fn add_checkpoint(State(witness): State<Arc<Witness>>, body: String) -> Response {
    let refused = match witness.add(&body).await {
        Ok(lines) => return lines.into_response(),
        Err(refused) => refused,
    };
    witness.count(&refused);

    match refused {
        CosignRefusal::Malformed(why) => answer(why.status(), &why),
        CosignRefusal::UnknownLog => (StatusCode::NOT_FOUND, "unknown log\n").into_response(),
        CosignRefusal::NotAdded(NotAdded::OtherSize { size }) => {
            let form = [(CONTENT_TYPE, "text/x.tlog.size")];
            (StatusCode::CONFLICT, form, format!("{size}\n")).into_response()
        }
        CosignRefusal::NotAdded(why) => {
            if matches!(why, NotAdded::Forked { .. } | NotAdded::Proof) {
                // Log the whole submission. The log signed it, so it is evidence if it contradicts
                // the cosigned checkpoint.
                tracing::error!(submission = body, %why, "alarm: a log does not continue what this witness has cosigned");
            }
            answer(why.status(), &why)
        }
        CosignRefusal::Disk(error) => {
            tracing::error!(%error, "cannot save a checkpoint, so it is not cosigned");
            (
                StatusCode::SERVICE_UNAVAILABLE,
                "temporarily unavailable; try again later\n",
            )
                .into_response()
        }
    }
}

fn answer(status: u16, why: &dyn std::fmt::Display) -> Response {
    let status = StatusCode::from_u16(status).unwrap_or(StatusCode::BAD_REQUEST);
    (status, format!("{why}\n")).into_response()
}

impl Health for Witness {
    fn kind(&self) -> ServiceKind {
        ServiceKind::Witness
    }

    fn name(&self) -> &Name {
        &self.name
    }

    fn missing(&self) -> Vec<String> {
        Vec::new()
    }
}
