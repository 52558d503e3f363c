//! Posts reminders to a webhook about decisions that are due soon or overdue, and about requests
//! that have waited a long time. Each reminder is retried until the receiver accepts it, and is
//! then never sent again. If the desk crashes before it records the acceptance, the receiver may
//! get a duplicate, which it can recognise by its `id`.
//!
//! ```text
//! Bailiwick-Signature: t=<seconds since 1970>,v1=<hex of HMAC-SHA256(key, "<t>.<body>")>
//! ```
//!
//! A reminder contains no personal data. It has the request's id, deadline and state, and the
//! committee and slot of each reviewer who has yet to decide.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use bailiwick_api::desk::{Reminder, ReminderEvent};
use bailiwick_api::queue::{QUEUE_PAGE, QueueEntry};
use bailiwick_case::{PartChange, RequestKey};
use bailiwick_client::CallFailure;
use bailiwick_client::queue::{QueueAsk, review_queue};
use bailiwick_daemon::current::Current;
use bailiwick_daemon::exposition::registered;
use bailiwick_daemon::{clock, files};
use bailiwick_transport::TlsFiles;
use bailiwick_transport::http::HttpConnection;
use bailiwick_types::{Digest, Timestamp};
use hmac::{Hmac, KeyInit, Mac};
use hyper::{Request, StatusCode, Uri};
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use rustls::{ClientConfig, RootCertStore};
use serde::Serialize;
use sha2::Sha256;
use tokio_rustls::TlsConnector;
use zeroize::Zeroizing;

use super::Desk;
use super::config::RemindersSection;
use super::inbox::Inbox;

/// How long to wait for the webhook's response to a reminder.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// The pause after the first failed attempt to post a reminder. It doubles after each further
/// failure.
const BACKOFF: Duration = Duration::from_secs(1);
/// How often to read the queue for metrics if no webhook is configured.
const METRICS_INTERVAL: Duration = Duration::from_mins(1);
/// The maximum number of consecutive attempts to post a reminder. It is tried again the next time
/// that the desk checks the review queue.
const ATTEMPTS: u32 = 5;
/// The number of microseconds in an hour.
const HOUR: u64 = 3_600_000_000;

/// The metrics of the review queue and of reminders.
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

/// The HTTP endpoint that receives reminders.
pub(super) struct Webhook {
    uri: Uri,
    host: String,
    port: u16,
    key: Zeroizing<[u8; 32]>,
    tls: Option<TlsConnector>,
}

impl Webhook {
    /// Creates a webhook from its configuration, without connecting yet.
    ///
    /// # Errors
    /// Returns an error if the URL, the key file or the certificate authorities are unusable.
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

    /// Returns the URL's host, with its port if it has one (RFC 9110, section 7.2).
    fn host_header(&self) -> String {
        match self.uri.port_u16() {
            Some(port) => format!("{}:{port}", self.host),
            None => self.host.clone(),
        }
    }

    /// Posts a reminder or an announcement once.
    pub(super) async fn post(&self, message: &impl Serialize) -> anyhow::Result<StatusCode> {
        tokio::time::timeout(ANSWER_TIMEOUT, self.send(serde_json::to_vec(message)?))
            .await
            .context("no answer in time")?
    }

    async fn send(&self, body: Vec<u8>) -> anyhow::Result<StatusCode> {
        let address = format!("{}:{}", self.host, self.port);
        let mut connection = HttpConnection::open(&address, self.tls.as_ref()).await?;
        let path = self.uri.path_and_query().map_or("/", |path| path.as_str());
        let seconds = clock::now().0 / 1_000_000;
        let request = Request::post(path)
            .header("host", self.host_header())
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

/// Computes the value of the `Bailiwick-Signature` header. A receiver computes the same value and
/// compares the two.
pub fn signature(key: &[u8; 32], seconds: u64, body: &[u8]) -> String {
    let mut mac =
        <Hmac<Sha256> as KeyInit>::new_from_slice(key).expect("HMAC takes a key of any length");
    mac.update(format!("{seconds}.").as_bytes());
    mac.update(body);
    let mac = mac.finalize().into_bytes();
    format!("t={seconds},v1={}", hex::encode(mac))
}

/// Returns the reminders that a request needs at `now`. There is at most one about its deadline
/// `due`, for the smallest configured number of hours that applies, and one about its waiting time.
fn due_reminders(
    entry: &QueueEntry,
    due: Timestamp,
    section: &RemindersSection,
    now: Timestamp,
) -> Vec<Reminder> {
    let left = due.0.saturating_sub(now.0);
    let waited = now.0.saturating_sub(entry.received_at.0.0);
    let deadline = match left {
        0 => Some((ReminderEvent::Overdue, 0)),
        left => section
            .due_within_hours
            .iter()
            .copied()
            .find(|hours| left <= u64::from(*hours) * HOUR)
            .map(|hours| (ReminderEvent::DueSoon, hours)),
    };

    let mut events = Vec::from_iter(deadline);
    if waited >= u64::from(section.waited_hours) * HOUR {
        events.push((ReminderEvent::Waiting, section.waited_hours));
    }

    let reminder = |(event, hours): (ReminderEvent, u32)| {
        let key = format!("{} {} {hours}", entry.id, event.as_str());
        Reminder {
            id: bailiwick_envelope::sha256(key.as_bytes()),
            event,
            hours,
            jurisdiction: entry.jurisdiction,
            request: entry.id,
            state: entry.state,
            due: due.into(),
            undecided: entry.undecided.clone(),
        }
    };

    events.into_iter().map(reminder).collect()
}

/// The configuration and state for sending reminders. Each case records those that were given.
pub(super) struct Reminders {
    section: RemindersSection,
    webhook: Webhook,
    inbox: Arc<Inbox>,
    /// The requests for which a reminder is recorded.
    reminded: BTreeSet<RequestKey>,
    /// The reminders in the stored list of given reminders, and those that could not be recorded.
    unrecorded: BTreeSet<Digest>,
}

impl Reminders {
    /// Creates the sender from its configuration.
    ///
    /// # Errors
    /// As [`Webhook::new`], and if the stored list of given reminders cannot be read.
    pub(super) fn new(
        section: &RemindersSection,
        tls: &TlsFiles,
        inbox: Arc<Inbox>,
    ) -> anyhow::Result<Self> {
        Ok(Self {
            section: section.clone(),
            webhook: Webhook::new(section, tls)?,
            reminded: BTreeSet::from_iter(
                inbox.collect_parts(|request, part| part.reminders.first().map(|_| request)),
            ),
            unrecorded: inbox.old_reminders()?,
            inbox,
        })
    }
}

/// Reads the review queue periodically, updates its metrics, and sends reminders if a webhook is
/// configured.
pub(super) async fn watch(
    current: Arc<Current<Desk>>,
    mut sender: Option<Reminders>,
    metrics: ReminderMetrics,
) {
    let every = sender.as_ref().map_or(METRICS_INTERVAL, |sender| {
        Duration::from_secs(u64::from(sender.section.every_seconds))
    });
    loop {
        let section = sender.as_ref().map(|sender| &sender.section);
        let due = read_due_reminders(&current.get(), section, &metrics).await;
        match due {
            Ok((reminders, is_whole)) => {
                if let Some(sender) = &mut sender {
                    sender.send_new(reminders, is_whole, &metrics).await;
                }
            }
            Err(error) => tracing::warn!(%error, "the queue was not read"),
        }

        tokio::time::sleep(every).await;
    }
}

/// Reads the queue and updates its metrics. Returns all reminders that are due, and whether every
/// jurisdiction answered.
async fn read_due_reminders(
    desk: &Desk,
    section: Option<&RemindersSection>,
    metrics: &ReminderMetrics,
) -> Result<(Vec<Reminder>, bool), CallFailure> {
    let mut reminders = Vec::new();
    let mut is_whole = true;
    let now = clock::now();
    let mut ask = QueueAsk {
        limit: QUEUE_PAGE,
        ..QueueAsk::default()
    };

    loop {
        let page = review_queue(&desk.cluster, &ask).await?;
        if let Some(section) = section {
            for entry in &page.entries {
                reminders.extend(due_reminders(
                    entry,
                    desk.queued_request(entry).standing.deadline,
                    section,
                    now,
                ));
            }
        }

        is_whole &= page.missing.is_empty();
        metrics.open.set(i64::from(page.open));
        metrics.overdue.set(i64::from(page.overdue));

        match page.next {
            Some(next) if section.is_some() => ask.after = Some(next),
            _ => return Ok((reminders, is_whole)),
        }
    }
}

impl Reminders {
    /// Sends the reminders that have not been sent before. If `is_whole` is true, `reminders`
    /// covers every jurisdiction, so the ids of sent reminders that are not in it can be forgotten.
    async fn send_new(
        &mut self,
        reminders: Vec<Reminder>,
        is_whole: bool,
        metrics: &ReminderMetrics,
    ) {
        for reminder in &reminders {
            let request = (reminder.jurisdiction, reminder.request);
            if self.inbox.part(request).reminders.contains(&reminder.id) {
                continue;
            }

            if !self.unrecorded.contains(&reminder.id) {
                match deliver(&self.webhook, reminder, metrics).await {
                    DeliveryOutcome::Taken => {}
                    DeliveryOutcome::Rejected => continue,
                    DeliveryOutcome::Unanswered => return,
                }
            }

            if let Err(error) = self.record(request, reminder.id) {
                tracing::error!(%error, "a reminder may be sent again after a restart");
            }
        }

        if is_whole && let Err(error) = self.forget_others(&reminders) {
            tracing::warn!(%error, "cannot forget the reminders that no longer apply");
        }
    }

    fn record(&mut self, request: RequestKey, id: Digest) -> io::Result<()> {
        self.unrecorded.insert(id);
        self.inbox.change_part(request, PartChange::Reminded(id))?;
        self.unrecorded.remove(&id);
        self.reminded.insert(request);
        Ok(())
    }

    /// Forgets every reminder that is not among `due`.
    fn forget_others(&mut self, due: &[Reminder]) -> io::Result<()> {
        let wanted: BTreeSet<Digest> = due.iter().map(|reminder| reminder.id).collect();
        for request in &self.reminded {
            let given = self.inbox.part(*request).reminders;
            self.inbox
                .change_part(*request, PartChange::StillReminded(&given & &wanted))?;
        }
        self.reminded
            .retain(|request| !self.inbox.part(*request).reminders.is_empty());
        self.unrecorded.retain(|id| wanted.contains(id));
        if self.unrecorded.is_empty() {
            self.inbox.delete_old_reminders()?;
        }
        Ok(())
    }
}

/// The outcome of posting a reminder.
enum DeliveryOutcome {
    /// The receiver accepted the reminder.
    Taken,
    /// The webhook rejected this reminder, but may accept others. It is tried again the next time
    /// that the desk checks the review queue.
    Rejected,
    /// The receiver is not accepting any reminders at the moment.
    Unanswered,
}

/// Returns whether a status is a permanent rejection, which an immediate retry would not change.
fn is_rejection(status: StatusCode) -> bool {
    let later = [StatusCode::REQUEST_TIMEOUT, StatusCode::TOO_MANY_REQUESTS];
    status.is_client_error() && !later.contains(&status)
}

/// Posts a reminder until it is accepted or rejected, or the attempts run out. The pause grows
/// after each failure.
async fn deliver(
    webhook: &Webhook,
    reminder: &Reminder,
    metrics: &ReminderMetrics,
) -> DeliveryOutcome {
    for attempt in 0..ATTEMPTS {
        let why = match webhook.post(reminder).await {
            Ok(status) if status.is_success() => {
                metrics.sent.inc();
                return DeliveryOutcome::Taken;
            }
            Ok(status) if is_rejection(status) => {
                metrics.failed.inc();
                tracing::warn!(%status, "the receiver rejects a reminder");
                return DeliveryOutcome::Rejected;
            }
            Ok(status) => anyhow::anyhow!("the receiver answered {status}"),
            Err(error) => error,
        };

        metrics.failed.inc();
        tracing::warn!(attempt, "a reminder was not taken: {why:#}");
        tokio::time::sleep(BACKOFF * 2u32.pow(attempt)).await;
    }

    DeliveryOutcome::Unanswered
}

#[cfg(test)]
#[path = "reminders_tests.rs"]
mod tests;
