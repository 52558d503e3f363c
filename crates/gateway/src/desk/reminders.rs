//! Reminders by webhook: of decisions that are due soon or overdue, and of requests that have waited
//! long. Each is posted until the receiver takes it, and once only; a receiver may still see one twice,
//! after a crash between its answer and our note of it, and knows it by its `id`.
//!
//! ```text
//! Bailiwick-Signature: t=<seconds since 1970>,v1=<hex of HMAC-SHA256(key, "<t>.<body>")>
//! ```
//! No personal data: request, deadline, state and who still has to decide, by committee and slot.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use bailiwick_api::desk::{Reminder, ReminderEvent};
use bailiwick_api::queue::{QUEUE_PAGE, QueueEntry};
use bailiwick_client::queue::{QueueAsk, review_queue};
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_service::exposition::registered;
use bailiwick_service::{clock, files};
use bailiwick_transport::TlsFiles;
use bailiwick_transport::http::HttpConnection;
use bailiwick_types::Timestamp;
use hmac::{Hmac, KeyInit, Mac};
use hyper::{Request, StatusCode, Uri};
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use rustls::{ClientConfig, RootCertStore};
use sha2::Sha256;
use tokio_rustls::TlsConnector;
use zeroize::Zeroizing;

use super::config::RemindersSection;

/// Longest wait for a receiver's answer.
const ANSWER: Duration = Duration::from_secs(10);
/// Pause after the first failed attempt; it doubles with each further one.
const BACKOFF: Duration = Duration::from_secs(1);
/// Between two looks at the queue where nobody is reminded.
const LOOK: Duration = Duration::from_secs(60);
/// Attempts in one pass; after that the next pass begins with what is left.
const ATTEMPTS: u32 = 5;
/// Microseconds of an hour.
const HOUR: u64 = 3_600_000_000;

/// What is counted of the queue and of reminders.
#[derive(Clone, Default)]
pub(super) struct ReminderMetrics {
    open: Gauge,
    overdue: Gauge,
    sent: Counter,
    failed: Counter,
}

impl ReminderMetrics {
    pub(super) fn register(registry: &mut Registry) -> Self {
        let own = registry.sub_registry_with_prefix("bailiwick_desk");
        Self {
            open: registered(own, "open_requests", "Requests that wait for people"),
            overdue: registered(own, "overdue_requests", "Those whose decision is overdue"),
            sent: registered(own, "reminders", "Reminders that the receiver took"),
            failed: registered(own, "reminder_failures", "Attempts that it did not take"),
        }
    }
}

/// Whoever the reminders go to.
pub(super) struct Webhook {
    uri: Uri,
    host: String,
    port: u16,
    key: Zeroizing<[u8; 32]>,
    tls: Option<TlsConnector>,
}

impl Webhook {
    /// A receiver; nothing is dialled yet.
    ///
    /// # Errors
    /// When the address, the key file or the authorities are unusable.
    pub(super) fn new(section: &RemindersSection, tls: &TlsFiles) -> anyhow::Result<Self> {
        let uri: Uri = section.url.parse().context("reminders.url")?;
        let host = uri
            .host()
            .context("reminders.url names no host")?
            .to_owned();
        let (port, tls) = match uri.scheme_str() {
            Some("http") => (80, None),
            Some("https") => {
                let file = section.authorities.as_ref().unwrap_or(&tls.authorities);
                (443, Some(connector(file)?))
            }
            _ => anyhow::bail!("reminders.url begins neither with http:// nor with https://"),
        };
        Ok(Self {
            host,
            port: uri.port_u16().unwrap_or(port),
            key: files::read_secret(&section.key).context("reminders.key")?,
            tls,
            uri,
        })
    }

    async fn post(&self, reminder: &Reminder) -> anyhow::Result<StatusCode> {
        let body = serde_json::to_vec(reminder)?;
        let address = format!("{}:{}", self.host, self.port);
        let mut connection = HttpConnection::open(&address, self.tls.as_ref()).await?;
        let path = self.uri.path_and_query().map_or("/", |path| path.as_str());
        let seconds = clock::now().0 / 1_000_000;
        let request = Request::post(path)
            .header("host", &self.host)
            .header("content-type", "application/json")
            .header("bailiwick-signature", signature(&self.key, seconds, &body))
            .body(body.into())?;
        Ok(connection.send(request).await?.status())
    }
}

fn connector(authorities: &Path) -> anyhow::Result<TlsConnector> {
    let mut roots = RootCertStore::empty();
    let named = || format!("reminders.authorities {}", authorities.display());
    for certificate in CertificateDer::pem_file_iter(authorities).with_context(named)? {
        roots
            .add(certificate.with_context(named)?)
            .with_context(named)?;
    }
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_no_client_auth();
    Ok(TlsConnector::from(Arc::new(config)))
}

/// The value of `Bailiwick-Signature`: what a receiver computes itself and compares.
pub fn signature(key: &[u8; 32], seconds: u64, body: &[u8]) -> String {
    let mut mac =
        <Hmac<Sha256> as KeyInit>::new_from_slice(key).expect("HMAC takes a key of any length");
    mac.update(format!("{seconds}.").as_bytes());
    mac.update(body);
    let mac = mac.finalize().into_bytes();
    format!("t={seconds},v1={}", hex::encode(mac))
}

/// What a request has to be reminded of at `now`: its deadline by the closest of the configured
/// distances, and that it waits.
fn due_reminders(entry: &QueueEntry, section: &RemindersSection, now: Timestamp) -> Vec<Reminder> {
    let left = entry.due.0.0.saturating_sub(now.0);
    let waited = now.0.saturating_sub(entry.received_at.0.0);
    let mut within = section.due_within_hours.iter().copied();
    let deadline = match left {
        0 => Some((ReminderEvent::Overdue, 0)),
        left => within
            .find(|hours| left <= u64::from(*hours) * HOUR)
            .map(|hours| (ReminderEvent::DueSoon, hours)),
    };
    let is_waiting = waited >= u64::from(section.waited_hours) * HOUR;
    let waits = is_waiting.then_some((ReminderEvent::Waiting, section.waited_hours));
    let events = deadline.into_iter().chain(waits);
    let reminder = |(event, hours): (ReminderEvent, u32)| {
        let key = format!("{} {} {hours}", entry.id, event.as_str());
        Reminder {
            id: bailiwick_envelope::sha256(key.as_bytes()),
            event,
            hours,
            jurisdiction: entry.jurisdiction,
            request: entry.id,
            state: entry.state,
            due: entry.due,
            undecided: entry.undecided.clone(),
        }
    };
    events.map(reminder).collect()
}

/// Reminders that were taken, in a file beside the process: one id a line.
struct SentReminders {
    path: PathBuf,
    ids: BTreeSet<String>,
}

impl SentReminders {
    fn open(path: PathBuf) -> Self {
        let ids = std::fs::read_to_string(&path)
            .unwrap_or_default()
            .lines()
            .map(str::to_owned)
            .collect();
        Self { path, ids }
    }

    fn save(&self) {
        let lines: Vec<&str> = self.ids.iter().map(String::as_str).collect();
        if let Err(error) = files::replace(&self.path, lines.join("\n").as_bytes()) {
            tracing::warn!(%error, "sent reminders are not noted, and may be sent again");
        }
    }
}

/// What reminding needs, where it is configured.
pub(super) struct Reminders {
    section: RemindersSection,
    webhook: Webhook,
    sent: SentReminders,
}

impl Reminders {
    /// Reminds as a section says; what was sent is noted in the data folder.
    ///
    /// # Errors
    /// As [`Webhook::new`].
    pub(super) fn new(
        section: &RemindersSection,
        tls: &TlsFiles,
        data: &Path,
    ) -> anyhow::Result<Self> {
        Ok(Self {
            section: section.clone(),
            webhook: Webhook::new(section, tls)?,
            sent: SentReminders::open(data.join("reminded")),
        })
    }
}

/// Looks at the queue again and again, counts what waits, and reminds where that is configured.
pub(super) async fn watch(
    cluster: Cluster,
    mut sender: Option<Reminders>,
    metrics: ReminderMetrics,
) {
    let every = sender.as_ref().map_or(LOOK, |sender| {
        Duration::from_secs(u64::from(sender.section.every_seconds))
    });
    loop {
        let section = sender.as_ref().map(|sender| &sender.section);
        match waiting(&cluster, section, &metrics).await {
            Ok((reminders, whole)) => {
                if let Some(sender) = &mut sender {
                    sender.pass(reminders, whole, &metrics).await;
                }
            }
            Err(error) => tracing::warn!(%error, "the queue was not read"),
        }
        tokio::time::sleep(every).await;
    }
}

/// Everything to remind of, and whether all jurisdictions answered.
async fn waiting(
    cluster: &Cluster,
    section: Option<&RemindersSection>,
    metrics: &ReminderMetrics,
) -> Result<(Vec<Reminder>, bool), CallFailure> {
    let (mut reminders, mut whole, now) = (Vec::new(), true, clock::now());
    let mut ask = QueueAsk {
        limit: QUEUE_PAGE,
        ..QueueAsk::default()
    };
    loop {
        let page = review_queue(cluster, &ask).await?;
        if let Some(section) = section {
            for entry in &page.entries {
                reminders.extend(due_reminders(entry, section, now));
            }
        }
        whole &= page.missing.is_empty();
        metrics.open.set(i64::from(page.open));
        metrics.overdue.set(i64::from(page.overdue));
        match page.next {
            Some(next) if section.is_some() => ask.after = Some(next),
            _ => return Ok((reminders, whole)),
        }
    }
}

impl Reminders {
    /// Sends what was not sent before. `whole` says that every jurisdiction answered: what is not among
    /// the reminders then need not be remembered any more.
    async fn pass(&mut self, reminders: Vec<Reminder>, whole: bool, metrics: &ReminderMetrics) {
        if whole {
            let wanted: BTreeSet<_> = reminders.iter().map(|one| one.id.to_string()).collect();
            self.sent.ids.retain(|id| wanted.contains(id));
        }
        for reminder in reminders {
            let id = reminder.id.to_string();
            if self.sent.ids.contains(&id) {
                continue;
            }
            match delivered(&self.webhook, &reminder, metrics).await {
                Delivered::Taken => {
                    self.sent.ids.insert(id);
                    self.sent.save();
                }
                Delivered::Rejected => {}
                Delivered::Unanswered => return,
            }
        }
    }
}

/// What became of a reminder.
enum Delivered {
    /// The receiver has it.
    Taken,
    /// The receiver does not want this one, and may want others. It is tried again with the next look.
    Rejected,
    /// Nobody takes any just now.
    Unanswered,
}

/// Whether a receiver that answers so will answer the same to the same again.
fn is_rejection(status: StatusCode) -> bool {
    let later = [StatusCode::REQUEST_TIMEOUT, StatusCode::TOO_MANY_REQUESTS];
    status.is_client_error() && !later.contains(&status)
}

/// Posts a reminder until it is taken or rejected, with growing pauses.
async fn delivered(webhook: &Webhook, reminder: &Reminder, metrics: &ReminderMetrics) -> Delivered {
    for attempt in 0..ATTEMPTS {
        let posted = tokio::time::timeout(ANSWER, webhook.post(reminder))
            .await
            .unwrap_or_else(|_| Err(anyhow::anyhow!("no answer in time")));
        let why = match posted {
            Ok(status) if status.is_success() => {
                metrics.sent.inc();
                return Delivered::Taken;
            }
            Ok(status) if is_rejection(status) => {
                metrics.failed.inc();
                tracing::warn!(%status, "the receiver rejects a reminder");
                return Delivered::Rejected;
            }
            Ok(status) => anyhow::anyhow!("the receiver answered {status}"),
            Err(error) => error,
        };
        metrics.failed.inc();
        tracing::warn!(attempt, "a reminder was not taken: {why:#}");
        tokio::time::sleep(BACKOFF * 2u32.pow(attempt)).await;
    }
    Delivered::Unanswered
}

#[cfg(test)]
#[path = "reminders_tests.rs"]
mod tests;
