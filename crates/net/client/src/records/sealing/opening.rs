//! Opens a session. The edge gives each approver of the current key certificate an encrypted part
//! of the session's keys, and the approvers confirm that they can decrypt their parts.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_api::cluster::Accepted;
use bailiwick_api::session::{OpenSession, ReadSession};
use bailiwick_envelope::schedule::WEEK;
use bailiwick_envelope::session_state::SessionState;
use bailiwick_threshold::{
    Sealer, SessionError, SessionParameters, open_searchable_session, open_session,
};
use bailiwick_types::limits::{SESSION_BLOCKS, SESSION_LIFETIME_CEILING};
use bailiwick_types::{CertificateId, Jurisdiction, Name, RejectionCode, ShardId, Timestamp};
use tokio::task::{JoinError, JoinHandle};
use tokio::time::timeout;

use super::{SealingError, SealingIdentity};
use crate::calls;
use crate::certificates::{CertificatesError, LiveCertificate, current_certificate};
use crate::cluster::{CallFailure, Cluster};
use crate::lock;
use crate::records::detail_support::DetailSupport;
use crate::records::findings::Findings;
use crate::records::high_water::TakenPeriod;
use crate::records::log_time::LogTime;
use crate::records::unconfirmed::UnconfirmedBlocks;

/// How long to wait for a session to be confirmed. The shard marks it as failed after 60 seconds.
const CONFIRMATION_TIMEOUT: Duration = Duration::from_secs(65);
/// How long a verified key certificate is cached before it is read again.
const CERTIFICATE_AGE: Duration = Duration::from_mins(1);
/// The pause before opening another session when the shard's clock and the edge's are in different
/// key periods. Synchronised clocks differ by less than this.
const PERIOD_PAUSE: Duration = Duration::from_millis(500);
/// How long a session may take to open before the edge reports that it is not ready. When an
/// approver hangs, the shard waits ten seconds for it.
const NOT_READY_AFTER: Duration = Duration::from_secs(12);
/// The maximum number of sessions that one block waits for. The session that was opened in advance
/// may have expired, and the next attempt may fall between two key periods.
const OPEN_ATTEMPTS: u32 = 3;
/// How long to wait for the leader's reason for not taking a session or a block.
const REASON_TIMEOUT: Duration = Duration::from_secs(1);

/// A confirmed session.
pub(super) struct Session {
    pub(super) sealer: Sealer,
    /// Whether records sealed in this session can have search tokens, the keyed hashes by which a
    /// search finds them.
    pub(super) has_tokens: bool,
    /// The key certificate whose approvers received the session's parts.
    pub(super) certificate: CertificateId,
    /// The opening time in the session's header.
    pub(super) opened_at: Timestamp,
}

/// The reason that an edge could not start a session.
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
    #[error("{0} has no keys for phone numbers yet: an operator must run `bailiwick key rotate`")]
    NoLastingKeys(Jurisdiction),
    #[error("cannot save which key period was used last: {0}")]
    HighWater(#[from] std::io::Error),
}

impl OpenError {
    fn is_rejected_as(&self, code: &RejectionCode) -> bool {
        matches!(self, Self::Call(failure) if failure.rejection_code() == Some(code))
    }

    fn is_frozen(&self) -> bool {
        self.is_rejected_as(&RejectionCode::Frozen)
    }

    /// Returns how long to wait before trying again, if the session failed because the edge and the
    /// shard disagree about the time or the key period. Returns `None` for any other failure.
    fn period_pause(&self) -> Option<Duration> {
        match self {
            // The key period ended between reading the certificate and opening the session.
            Self::Session(SessionError::OutsidePeriod | SessionError::OlderPeriod) => {
                Some(Duration::ZERO)
            }
            _ if self.is_rejected_as(&RejectionCode::SessionPeriodNotNow) => Some(PERIOD_PAUSE),
            // The shard has reported its log time, which the next attempt uses.
            _ if self.is_rejected_as(&RejectionCode::SessionTimes) => Some(Duration::ZERO),
            _ => None,
        }
    }
}

/// A summary of an [`OpenError`], kept so that health checks can report why nothing can be sealed.
pub(super) enum FailedOpening {
    /// The jurisdiction is retired, and accepts no new records.
    Retired,
    /// Any other reason, in words.
    Fault(String),
}

impl From<&OpenError> for FailedOpening {
    fn from(error: &OpenError) -> Self {
        if error.is_rejected_as(&RejectionCode::Retired) {
            Self::Retired
        } else {
            Self::Fault(error.to_string())
        }
    }
}

/// The state that a lane shares with the tasks that open its sessions, and with health checks.
pub(super) struct LaneState {
    pub(super) cluster: Cluster,
    pub(super) shard: ShardId,
    identity: Arc<SealingIdentity>,
    live: tokio::sync::Mutex<Option<(LiveCertificate, tokio::time::Instant)>>,
    /// The id of the most recently read key certificate. Sessions under any other certificate are
    /// no longer used.
    live_id: Mutex<Option<CertificateId>>,
    /// The time in microseconds after which the sessions that were opened until then are no longer
    /// used.
    pub(super) renew_after: AtomicU64,
    pub(super) details: DetailSupport,
    /// Whether an account id has needed the long padding. From then on all ids get it, so that a
    /// record's length does not show whose id is long.
    pub(super) has_long_accounts: AtomicBool,
    pub(super) ready: AtomicBool,
    pub(super) frozen: Arc<AtomicBool>,
    /// Whether the sessions belong to lasting periods.
    pub(super) is_lasting: bool,
    /// The reason that the latest attempt to open a session failed, if it did.
    pub(super) failed: Mutex<Option<FailedOpening>>,
    pub(super) unconfirmed: Arc<UnconfirmedBlocks>,
    pub(super) log_time: LogTime,
    taken_period: TakenPeriod,
}

impl LaneState {
    /// Creates the states of a shard's ordinary and lasting lane.
    pub(super) fn for_shard(
        cluster: &Cluster,
        shard: ShardId,
        identity: &Arc<SealingIdentity>,
        findings: Arc<Findings>,
    ) -> [Arc<Self>; 2] {
        let unconfirmed =
            UnconfirmedBlocks::start(cluster.clone(), shard, &identity.trust, findings);
        let frozen = Arc::<AtomicBool>::default();
        [false, true].map(|is_lasting| {
            Arc::new(Self {
                cluster: cluster.clone(),
                shard,
                identity: identity.clone(),
                live: tokio::sync::Mutex::new(None),
                live_id: Mutex::new(None),
                renew_after: AtomicU64::new(0),
                details: DetailSupport::new(cluster, shard),
                has_long_accounts: AtomicBool::new(false),
                ready: AtomicBool::new(false),
                frozen: frozen.clone(),
                is_lasting,
                failed: Mutex::new(None),
                unconfirmed: unconfirmed.clone(),
                log_time: LogTime::default(),
                taken_period: TakenPeriod::default(),
            })
        })
    }

    /// Returns whether records get search tokens, because the trust file enables a search.
    pub(super) fn has_tokens(&self) -> bool {
        self.identity
            .trust
            .jurisdiction(self.shard.jurisdiction)
            .is_some_and(|trusted| !trusted.search.is_empty())
    }

    /// Returns the lifetime of a session. Vaults keep the sessions of lasting periods for decades,
    /// so these are six times as long, which makes an hour by default.
    pub(super) fn session_lifetime(&self) -> Duration {
        let configured = self.identity.session_lifetime;
        if self.is_lasting {
            (configured * 6).min(SESSION_LIFETIME_CEILING)
        } else {
            configured
        }
    }

    /// Opens a session in the background, and notes the result for health checks.
    pub(super) fn start_opening(self: &Arc<Self>) -> JoinHandle<Result<Session, OpenError>> {
        let state = self.clone();
        tokio::spawn(async move {
            let opened = state.open().await;
            let frozen = opened.as_ref().is_err_and(OpenError::is_frozen);
            *lock(&state.failed) = opened.as_ref().err().map(FailedOpening::from);
            state.frozen.store(frozen, Ordering::Relaxed);
            state.ready.store(opened.is_ok(), Ordering::Relaxed);
            opened
        })
    }

    /// Returns the session that was opened `ahead` if it is usable, or else a new one.
    pub(super) async fn next_session(
        self: Arc<Self>,
        mut ahead: Option<JoinHandle<Result<Session, OpenError>>>,
    ) -> Result<Session, SealingError> {
        let mut reason = String::new();
        for _ in 0..OPEN_ATTEMPTS {
            let was_ahead = ahead.is_some();
            let next = ahead.take().unwrap_or_else(|| self.start_opening());
            match wait_for_session(next, &self.ready, NOT_READY_AFTER).await {
                Ok(Ok(session)) if !session.sealer.is_exhausted(self.log_time.now()) => {
                    return Ok(session);
                }
                Ok(Ok(_)) => "the session expired before it was used".clone_into(&mut reason),
                // This session was requested in advance, so the reason that it failed to start may
                // no longer apply.
                Ok(Err(error)) if was_ahead => reason = error.to_string(),
                Ok(Err(error)) if error.is_frozen() => return Err(SealingError::Frozen),
                Ok(Err(OpenError::Call(failure @ CallFailure::Deadline { .. }))) => {
                    let cause = self.lack_of_space().await;
                    reason = cause.unwrap_or_else(|| failure.to_string());
                    break;
                }
                Ok(Err(error)) => {
                    reason = error.to_string();
                    let Some(pause) = error.period_pause() else {
                        break;
                    };
                    tokio::time::sleep(pause).await;
                }
                Err(_) => return Err(SealingError::Stopped),
            }
        }

        Err(SealingError::NoSession(reason))
    }

    /// Asks the leader whether the group lacks space, because it refuses only as overloaded.
    pub(super) async fn lack_of_space(&self) -> Option<String> {
        let shard = self.shard;
        let asked = self.cluster.send(shard, calls::READ_REFUSING_GROUPS, &());
        let groups = timeout(REASON_TIMEOUT, asked).await.ok()?.ok()?;
        let cause = match groups
            .iter()
            .find(|group| group.shard == shard)?
            .refuses_orders
        {
            false => "are nearly full",
            true => "are full or damaged",
        };
        Some(format!("the disks of the vaults of {shard} {cause}"))
    }

    /// Opens a session, and waits until the approvers have decrypted their parts and a second voter
    /// confirms it. This ensures that no record is sealed under a session whose keys could not be
    /// recovered.
    async fn open(&self) -> Result<Session, OpenError> {
        let live = match self.live().await {
            Err(CertificatesError::NoPeriod(of)) if self.is_lasting => {
                return Err(OpenError::NoLastingKeys(of));
            }
            live => live?,
        };

        let certificate = live.certificate.id();

        // If the edge failed to save which key period it used last, retry that first. Otherwise it
        // would start another session that it cannot use.
        self.mark_period()?;

        let period = live.certificate.body().periods.get(live.period).copied();

        // The saved start of the newest key period in use (the high-water mark) tracks only periods
        // that are not lasting. A lasting period, or a week of a reserve, may have begun before
        // that time, so such a period is too old only if it has also ended by then.
        let long_period = period
            .filter(|period| self.is_lasting || period.not_after.since(period.not_before) >= WEEK);
        let is_running =
            |mark: Timestamp| long_period.is_some_and(|period| mark < period.not_after);
        let high_water = self
            .identity
            .high_water
            .mark(self.shard.jurisdiction)
            .filter(|mark| !is_running(*mark));

        let begin = period
            .filter(|_| !self.is_lasting)
            .map(|period| period.not_before);
        let lifetime = self.session_lifetime();
        let has_tokens = self.has_tokens();
        let shard = self.shard;
        let identity = self.identity.clone();
        let now = self.log_time.now();
        let dealt = tokio::task::spawn_blocking(move || {
            let parameters = SessionParameters {
                certificate: &live.certificate,
                period: live.period,
                high_water,
                shard,
                edge: identity.edge.clone(),
                edge_key: &identity.key,
                now,
                lifetime,
                max_block: SESSION_BLOCKS,
            };

            if has_tokens {
                open_searchable_session(&mut bailiwick_random::rng(), parameters)
            } else {
                open_session(&mut bailiwick_random::rng(), parameters)
            }
        });

        let stopped = OpenError::NotConfirmed(SessionState::Unknown);
        let (header, sealer) = dealt.await.map_err(|_| stopped)??;
        let opened_at = header.body.opened_at;
        let message = OpenSession { shard, header };
        let opened: Result<Accepted, CallFailure> = self
            .cluster
            .ask_shard(shard, calls::OPEN_SESSION, &message)
            .await;
        if let Err(refused) = opened {
            self.log_time.learn(&refused, &self.cluster, shard).await;
            return Err(refused.into());
        }

        // Save the start of this key period before anything is sealed under it, so that the edge
        // never goes back to an older period.
        self.taken_period.note(begin.unwrap_or_default());
        self.mark_period()?;

        let wait = Duration::from_secs(20);
        let until = tokio::time::Instant::now() + CONFIRMATION_TIMEOUT;
        loop {
            let message = ReadSession {
                shard,
                sid: sealer.sid(),
                wait_ms: 20_000,
            };
            let (by, state): (Name, SessionState) = self
                .cluster
                .ask_with_name(shard, calls::SESSION_STATUS, &message, wait)
                .await?;

            match state {
                SessionState::Confirmed | SessionState::Degraded => {
                    return if self.unconfirmed.is_open(sealer.sid(), &by).await {
                        Ok(Session {
                            sealer,
                            has_tokens,
                            certificate,
                            opened_at,
                        })
                    } else {
                        Err(OpenError::Contradicted(by))
                    };
                }
                SessionState::Pending if tokio::time::Instant::now() < until => {}
                state => return Err(OpenError::NotConfirmed(state)),
            }
        }
    }

    /// Saves the start of the newest key period for which a vault has accepted a session, so that
    /// the edge never goes back to an older period.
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

    /// Reads the current key certificate again. The lasting lane does so only once it has needed
    /// one.
    pub(super) async fn refresh_certificate(&self) {
        if self.is_lasting && lock(&self.live_id).is_none() {
            return;
        }
        if let Err(error) = self.read_into(&mut *self.live.lock().await).await {
            tracing::debug!(shard = %self.shard, %error, "cannot read the key certificates");
        }
    }

    async fn read_into(
        &self,
        cached: &mut Option<(LiveCertificate, tokio::time::Instant)>,
    ) -> Result<LiveCertificate, CertificatesError> {
        let jurisdiction = self.shard.jurisdiction;
        let now = self.log_time.now();
        let live = current_certificate(
            &self.cluster,
            &self.identity.trust,
            jurisdiction,
            self.is_lasting,
            now,
        )
        .await?;
        *cached = Some((live.clone(), tokio::time::Instant::now()));
        *lock(&self.live_id) = Some(live.certificate.id());
        Ok(live)
    }

    /// Returns whether a session uses the most recently read key certificate, and need not be
    /// renewed.
    pub(super) fn is_live(&self, session: &Session) -> bool {
        let renew_after = Timestamp(self.renew_after.load(Ordering::Relaxed));
        *lock(&self.live_id) == Some(session.certificate)
            && !(session.opened_at..self.log_time.now()).contains(&renew_after)
    }
}

/// Waits for a new session to start, and marks the edge as not ready if that takes longer than
/// `patience`. Records sent in the meantime are not stored, and a session may take a minute to
/// fail.
async fn wait_for_session<T, E>(
    mut next: JoinHandle<Result<T, E>>,
    ready: &AtomicBool,
    patience: Duration,
) -> Result<Result<T, E>, JoinError> {
    if let Ok(opened) = tokio::time::timeout(patience, &mut next).await {
        return opened;
    }
    ready.store(false, Ordering::Relaxed);
    let opened = next.await;
    ready.store(matches!(&opened, Ok(Ok(_))), Ordering::Relaxed);
    opened
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use tokio::sync::oneshot;

    use super::*;

    /// If approvers lack their keys, each session fails only after a minute. No record is stored
    /// during that time.
    #[tokio::test]
    async fn an_edge_whose_session_does_not_open_is_not_ready() {
        let ready = AtomicBool::new(true);
        let (open, opening) = oneshot::channel::<Result<(), ()>>();
        let next = tokio::spawn(async { opening.await.unwrap_or(Err(())) });
        let waiting = wait_for_session(next, &ready, Duration::from_millis(10));
        tokio::pin!(waiting);
        let moment = tokio::time::timeout(Duration::from_millis(100), &mut waiting);
        assert!(moment.await.is_err() && !ready.load(Ordering::Relaxed));
        open.send(Ok(())).expect("somebody waits");
        assert_matches!(waiting.await, Ok(Ok(())));
        assert!(ready.load(Ordering::Relaxed));
    }
}
