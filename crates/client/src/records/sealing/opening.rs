//! Opening a session: its key is dealt to the members of the live certificate, who confirm that they can open their parts.

use std::time::Duration;

use bailiwick_api::cluster::Accepted;
use bailiwick_api::session::{OpenSession, ReadSession, SessionState};
use bailiwick_threshold::{
    Sealer, SessionError, SessionParameters, open_searchable_session, open_session,
};
use bailiwick_transport::Operation;
use bailiwick_types::limits::SESSION_BLOCKS;
use bailiwick_types::{CertificateId, Name, RejectionCode, Timestamp};

use super::Shared;
use crate::certificates::{CertificatesError, LiveCertificate, live_certificate};
use crate::cluster::CallFailure;
use crate::lock;

/// How long a session may take to be confirmed: the shard fails it after 60 s.
const CONFIRMATION: Duration = Duration::from_secs(65);
/// A verified certificate is used this long before it is read again.
const CERTIFICATE_AGE: Duration = Duration::from_secs(60);
/// Wait before another session where the shard's clock and the edge's are in two key periods: clocks that
/// are synchronised differ by less.
const PERIOD_PAUSE: Duration = Duration::from_millis(500);

/// A confirmed session.
pub(super) struct Session {
    pub(super) sealer: Sealer,
    /// Whether records can get search tokens in it.
    pub(super) has_tokens: bool,
    /// The certificate to whose members its key was dealt.
    pub(super) certificate: CertificateId,
    /// When it was opened, as its header says.
    pub(super) opened_at: Timestamp,
}

/// Why a session did not open.
#[derive(Debug, thiserror::Error)]
pub(super) enum OpenError {
    #[error(transparent)]
    Certificates(#[from] CertificatesError),
    #[error(transparent)]
    Session(#[from] SessionError),
    #[error(transparent)]
    Call(#[from] CallFailure),
    #[error("too few members opened their parts of the session ({0:?})")]
    NotConfirmed(SessionState),
    #[error("{0} says that the session is open, but no other voter has the session")]
    Contradicted(Name),
    #[error("cannot save which key period was used last: {0}")]
    HighWater(#[from] std::io::Error),
}

impl OpenError {
    fn is_rejected_as(&self, code: &RejectionCode) -> bool {
        matches!(self, Self::Call(failure) if failure.rejection_code() == Some(code))
    }

    pub(super) fn is_frozen(&self) -> bool {
        self.is_rejected_as(&RejectionCode::Frozen)
    }

    /// How long to wait for a session that was opened by another time than the shard's, as between two key periods; `None` where it failed
    /// for another reason.
    pub(super) fn period_pause(&self) -> Option<Duration> {
        match self {
            // The period ended between the look at the certificate and the opening.
            Self::Session(SessionError::OutsidePeriod | SessionError::OlderPeriod) => {
                Some(Duration::ZERO)
            }
            _ if self.is_rejected_as(&RejectionCode::SessionPeriodNotNow) => Some(PERIOD_PAUSE),
            // It has said what its time is.
            _ if self.is_rejected_as(&RejectionCode::SessionTimes) => Some(Duration::ZERO),
            _ => None,
        }
    }
}

/// What is remembered of an [`OpenError`], for those who ask why nothing can be sealed.
pub(super) enum FailedOpening {
    /// The jurisdiction accepts nothing new.
    Retired,
    /// Any other reason, in words.
    Fault(String),
}

impl From<&OpenError> for FailedOpening {
    fn from(error: &OpenError) -> Self {
        match error.is_rejected_as(&RejectionCode::Retired) {
            true => Self::Retired,
            false => Self::Fault(error.to_string()),
        }
    }
}

impl Shared {
    /// Opens a session and waits until the members have opened their parts, and another voter says so too:
    /// nothing is sealed under a session that could not be opened again.
    pub(super) async fn open(&self) -> Result<Session, OpenError> {
        let live = self.live().await?;
        let certificate = live.certificate.id();
        // A disk that did not take the mark is tried again before another session is opened in vain.
        self.mark_period()?;
        let high_water = self.identity.high_water.mark(self.shard.jurisdiction);
        let begin = live
            .certificate
            .body()
            .periods
            .get(live.period)
            .map(|period| period.not_before);
        let has_tokens = self.tokens.are_taken().await;
        let (shard, identity, now) = (self.shard, self.identity.clone(), self.log_time.now());
        let dealt = tokio::task::spawn_blocking(move || {
            let parameters = SessionParameters {
                certificate: &live.certificate,
                period: live.period,
                high_water,
                shard,
                edge: identity.edge.clone(),
                edge_key: &identity.key,
                now,
                lifetime: identity.session_lifetime,
                max_block: SESSION_BLOCKS,
            };
            match has_tokens {
                true => open_searchable_session(&mut rand::rng(), parameters),
                false => open_session(&mut rand::rng(), parameters),
            }
        });
        let stopped = OpenError::NotConfirmed(SessionState::Unknown);
        let (header, sealer) = dealt.await.map_err(|_| stopped)??;
        let opened_at = header.body.opened_at;
        let message = OpenSession { shard, header };
        let opened: Result<Accepted, CallFailure> = self
            .cluster
            .call(Some(shard), Operation::OpenSession, &message)
            .await;
        opened.inspect_err(|refused| self.log_time.learn(refused))?;
        // Nothing is sealed yet.
        self.taken_period.note(begin.unwrap_or_default());
        self.mark_period()?;
        let wait = Duration::from_secs(20);
        let until = tokio::time::Instant::now() + CONFIRMATION;
        loop {
            let message = ReadSession {
                shard,
                sid: sealer.sid(),
                wait_ms: 20_000,
            };
            let (by, state): (Name, SessionState) = self
                .cluster
                .call_heard(Some(shard), Operation::SessionStatus, &message, wait)
                .await?;
            match state {
                SessionState::Confirmed | SessionState::Degraded => {
                    return match self.unconfirmed.is_open(sealer.sid(), &by).await {
                        true => Ok(Session {
                            sealer,
                            has_tokens,
                            certificate,
                            opened_at,
                        }),
                        false => Err(OpenError::Contradicted(by)),
                    };
                }
                SessionState::Pending if tokio::time::Instant::now() < until => {}
                state => return Err(OpenError::NotConfirmed(state)),
            }
        }
    }

    /// Marks the newest key period of which a vault has taken a session.
    fn mark_period(&self) -> std::io::Result<()> {
        let high_water = &*self.identity.high_water;
        self.taken_period.mark(high_water, self.shard.jurisdiction)
    }

    async fn live(&self) -> Result<LiveCertificate, CertificatesError> {
        let mut cached = self.live.lock().await;
        let now = self.log_time.now();
        if let Some((live, read_at)) = &*cached
            && read_at.elapsed() < CERTIFICATE_AGE
            && live.certificate.period_at(now) == Some(live.period)
        {
            return Ok(live.clone());
        }
        self.read_into(&mut cached).await
    }

    /// Reads the live certificate, however recently it was read before.
    pub(super) async fn read_live(&self) -> Result<LiveCertificate, CertificatesError> {
        self.read_into(&mut *self.live.lock().await).await
    }

    async fn read_into(
        &self,
        cached: &mut Option<(LiveCertificate, tokio::time::Instant)>,
    ) -> Result<LiveCertificate, CertificatesError> {
        let jurisdiction = self.shard.jurisdiction;
        let now = self.log_time.now();
        let live = live_certificate(&self.cluster, &self.identity.trust, jurisdiction, now).await?;
        *cached = Some((live.clone(), tokio::time::Instant::now()));
        *lock(&self.live_id) = Some(live.certificate.id());
        Ok(live)
    }

    /// Whether a session is under the certificate that was read last.
    pub(super) fn is_live(&self, session: &Session) -> bool {
        *lock(&self.live_id) == Some(session.certificate)
    }
}
