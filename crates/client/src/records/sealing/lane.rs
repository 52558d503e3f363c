//! A sealing lane. It takes queued records, seals them as a block under its session, sends the
//! block to the shard, and reports the results to the callers.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bailiwick_api::session::RecordsStored;
use bailiwick_envelope::details::AccountPadding;
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::rank::Rank;
use bailiwick_envelope::search::late_identifier;
use bailiwick_threshold::{AccountsToSeal, RecordToSeal, SealError};
use bailiwick_types::limits::SESSION_BLOCKS;
use bailiwick_types::{Category, Name, RejectionCode, SubjectPseudonym, Timestamp};
use bytes::Bytes;
use tokio::task::{JoinError, JoinHandle};

use super::opening::{FailedOpening, OpenError, Session};
use super::{AccountId, Appended, Job, LaneState, Queue, Sealed, SealingError};
use crate::compat::append_block;
use crate::lock;
use crate::normalise::ContentTag;
use crate::records::append::AppendFailure;
use crate::records::unconfirmed::SentBlock;

/// How long an idle lane waits before it tries again to open a session.
const REOPEN_PAUSE: Duration = Duration::from_millis(250);
/// How long a session may take to open before the edge reports that it is not ready. When an
/// approver is down, the shard waits ten seconds for it.
const NOT_READY_AFTER: Duration = Duration::from_secs(12);
/// The maximum number of attempts to seal the same records when their session is refused.
const RESEALS: u32 = 3;
/// The maximum number of sessions that one block waits for. The session that was opened in advance
/// may have expired, and the next attempt may fall between two key periods.
const OPEN_ATTEMPTS: u32 = 3;
/// The pause between attempts to send a block to a frozen shard, and the total time to keep trying.
/// A brief freeze then costs no session, and callers learn of a lasting freeze within seconds.
const FROZEN_PAUSE: Duration = Duration::from_millis(500);
const FROZEN_PATIENCE: Duration = Duration::from_secs(2);
/// The largest block that is sealed on the lane's own thread. That takes under a millisecond, and
/// changing threads would add a noticeable share.
const SEALED_IN_PLACE: usize = 256;

pub(super) struct Lane {
    shared: Arc<LaneState>,
    queue: Arc<tokio::sync::Mutex<Queue>>,
    current: Option<Session>,
    next: Option<JoinHandle<Result<Session, OpenError>>>,
}

/// The records for one block. Each list has one entry for each record, in order.
struct UnsealedBlock {
    records: Vec<RecordToSeal>,
    identifiers: Vec<Option<SubjectPseudonym>>,
    accounts: Vec<Option<AccountId>>,
    contents: Bytes,
    numbers: Vec<(NumberTag, Rank)>,
    pseudonym_version: u16,
}

impl UnsealedBlock {
    /// Returns the value from which each record's search token (the keyed hash by which a search
    /// finds it) is computed, in a session that started at `opened_at`. For an IP address that was
    /// seen before the session's first minute, the value also depends on the hour in which it was
    /// seen.
    fn search_identifiers(&self, opened_at: Timestamp) -> Vec<Option<SubjectPseudonym>> {
        let identifier = |(record, given): (&RecordToSeal, &Option<SubjectPseudonym>)| {
            let seen = record.plaintext.observed_at().minute();
            if record.plaintext.category() == Category::Ip && seen < opened_at.minute() {
                given.map(|given| late_identifier(&given, seen))
            } else {
                *given
            }
        };
        self.records
            .iter()
            .zip(&self.identifiers)
            .map(identifier)
            .collect()
    }
}

impl Lane {
    pub(super) fn new(shared: Arc<LaneState>, queue: Arc<tokio::sync::Mutex<Queue>>) -> Self {
        Self {
            shared,
            queue,
            current: None,
            next: None,
        }
    }

    pub(super) async fn run(mut self) {
        let queue = self.queue.clone();
        loop {
            self.open_first().await;
            // Wake up when the session expires, so that even an idle edge knows whether it could
            // seal a record.
            let pause = self.current.as_ref().map_or(REOPEN_PAUSE, |session| {
                session
                    .sealer
                    .expires_at()
                    .since(self.shared.log_time.now())
                    .max(REOPEN_PAUSE)
            });
            let taken = tokio::select! {
                taken = async { queue.lock().await.take().await } => taken,
                () = tokio::time::sleep(pause) => {
                    let now = self.shared.log_time.now();
                    self.current
                        .take_if(|session| session.sealer.is_exhausted(now));
                    continue;
                }
            };
            let Some((jobs, _in_flight)) = taken else {
                return;
            };
            self.serve(jobs).await;
        }
    }

    /// Opens a session if the lane has none, without waiting for a record. This happens at the
    /// start, after a failure, and after a session has expired unused. The lane for lasting periods
    /// waits for a record instead, because even its unused sessions would be kept for decades.
    /// It does try again after a fault, so that the edge stops reporting one that is over.
    async fn open_first(&mut self) {
        let has_fault = matches!(*lock(&self.shared.failed), Some(FailedOpening::Fault(_)));
        if self.current.is_some() || (self.shared.is_lasting && !has_fault) {
            return;
        }
        match self.session().await {
            Ok(session) => self.current = Some(session),
            Err(error) => tracing::debug!(shard = %self.shared.shard, %error, "no session yet"),
        }
    }

    fn open_ahead(&mut self) {
        if self.next.is_none() {
            let shared = self.shared.clone();
            self.next = Some(tokio::spawn(async move {
                let opened = shared.open().await;
                let frozen = opened.as_ref().is_err_and(OpenError::is_frozen);
                *lock(&shared.failed) = opened.as_ref().err().map(FailedOpening::from);
                shared.frozen.store(frozen, Ordering::Relaxed);
                shared.ready.store(opened.is_ok(), Ordering::Relaxed);
                opened
            }));
        }
    }

    /// Waits for a session, and then seals and stores the queued batches of records whose callers
    /// are still waiting.
    async fn serve(&mut self, mut jobs: Vec<Job>) {
        jobs.retain(|job| !job.claim.is_taken());
        if jobs.is_empty() {
            return;
        }
        match self.session().await {
            Ok(session) => self.current = Some(session),
            Err(error) => return refuse(jobs, &error),
        }
        jobs.retain(|job| job.claim.take());
        if !jobs.is_empty() {
            self.store_jobs(jobs).await;
        }
    }

    async fn store_jobs(&mut self, jobs: Vec<Job>) {
        let count: usize = jobs.iter().map(|job| job.records.len()).sum();
        let mut records = Vec::with_capacity(count);
        let mut identifiers = Vec::with_capacity(count);
        let mut contents = Vec::with_capacity(count * ContentTag::NONE.0.len());
        let mut accounts = Vec::with_capacity(count);
        let mut replies = Vec::with_capacity(jobs.len());
        let mut numbers = Vec::with_capacity(count);
        let pseudonym_version = jobs.first().map_or(0, |job| job.pseudonym_version);
        for job in jobs {
            replies.push((job.records.len(), job.reply));
            records.extend(job.records);
            identifiers.extend(job.identifiers);
            accounts.extend(job.accounts);
            numbers.extend(job.numbers);
            contents.extend(job.contents.into_iter().flat_map(|tag| tag.0));
        }
        let block = UnsealedBlock {
            records,
            identifiers,
            accounts,
            contents: contents.into(),
            numbers,
            pseudonym_version,
        };
        match self.store(block).await {
            Ok(results) => {
                let mut results = results.into_iter();
                for (count, reply) in replies {
                    // If the caller has gone away, only its answer is lost. Its records are stored.
                    let _ = reply.send(Ok(results.by_ref().take(count).collect()));
                }
            }
            Err(error) => {
                for (_, reply) in replies {
                    let _ = reply.send(Err(error.clone()));
                }
            }
        }
    }

    /// Seals and appends one block. If the shard refuses the session, this seals the same records
    /// again under a new session. They keep their ids, so nothing is stored twice.
    async fn store(&mut self, unsealed: UnsealedBlock) -> Result<Vec<Appended>, SealingError> {
        if !self.shared.unconfirmed.has_room() {
            let reason = "no other voter has the records that were acknowledged before".to_owned();
            return Err(SealingError::NoSession(reason));
        }
        let count = unsealed.records.len();
        let unsealed = Arc::new(unsealed);
        let mut refused = String::new();
        for _ in 0..RESEALS {
            let session = self.session().await?;
            let padding = self.account_padding(&session, &unsealed).await;
            let now = self.shared.log_time.now();
            let (session, sealed) = seal(session, unsealed.clone(), padding, now).await?;
            let block = match sealed {
                Ok(block) => block,
                // The session expired between the check and the sealing. Try again with a new one.
                Err(error @ SealError::Exhausted) => {
                    refused = error.to_string();
                    continue;
                }
                Err(error) => return Err(SealingError::Record(error.to_string())),
            };
            match self.append(&block).await {
                Ok((by, stored)) => {
                    let expires_at = session.sealer.expires_at();
                    self.shared.unconfirmed.keep(block, expires_at, by);
                    self.current = Some(session);
                    return Ok(outcome(count, &stored));
                }
                Err(AppendFailure::Unknown) => {
                    tracing::warn!(shard = %self.shared.shard, "the outcome of a block is unknown");
                    return Ok(vec![Sealed::Unknown.into(); count]);
                }
                Err(AppendFailure::Frozen) => return Err(SealingError::Frozen),
                Err(AppendFailure::Passing(reason)) => return Err(SealingError::NoSession(reason)),
                Err(AppendFailure::Final(reason)) => return Err(SealingError::Refused(reason)),
                Err(AppendFailure::Session(reason)) => {
                    tracing::warn!(shard = %self.shared.shard, reason, "abandoning a session");
                    refused = reason;
                }
            }
        }
        Err(SealingError::NoSession(refused))
    }

    /// Returns the padding of a block's account ids, or `None` if its records get no details.
    async fn account_padding(
        &self,
        session: &Session,
        unsealed: &UnsealedBlock,
    ) -> Option<AccountPadding> {
        let ids = unsealed.accounts.iter().flatten();
        let needed = ids.map(|id| AccountPadding::fitting(id)).max()?;
        if !session.has_tokens || !self.shared.tokens.should_add_details().await {
            return None;
        }
        let is_long = needed == AccountPadding::Long;
        let was_long = self
            .shared
            .has_long_accounts
            .fetch_or(is_long, Ordering::Relaxed);
        Some(if was_long {
            AccountPadding::Long
        } else {
            needed
        })
    }

    /// Sends one block, repeating the same bytes until there is a definite answer. While the shard
    /// is frozen the block waits briefly, because a new session for each attempt would exhaust the
    /// edge's rate limit.
    async fn append(&self, block: &SentBlock) -> Result<(Name, RecordsStored), AppendFailure> {
        let until = tokio::time::Instant::now() + FROZEN_PATIENCE;
        loop {
            let cluster = &self.shared.cluster;
            let shard = self.shared.shard;
            let error = match append_block(cluster, shard, &block.bytes).await {
                Ok(stored) => {
                    self.shared.frozen.store(false, Ordering::Relaxed);
                    return Ok(stored);
                }
                Err(error) => error,
            };
            let frozen = error.rejection_code() == Some(&RejectionCode::Frozen);
            if frozen {
                self.shared.frozen.store(true, Ordering::Relaxed);
            }
            if block.bytes.has_tokens && self.shared.tokens.disable_if_unsupported(&error).await {
                return Err(AppendFailure::Session(error.to_string()));
            }
            if !frozen || tokio::time::Instant::now() >= until {
                return Err(AppendFailure::from_failure(error.into()));
            }
            tokio::time::sleep(FROZEN_PAUSE).await;
        }
    }

    /// Returns a session with room for another block. When the session nears its end, this starts
    /// to open the next one in the background.
    async fn session(&mut self) -> Result<Session, SealingError> {
        let now = self.shared.log_time.now();
        if let Some(session) = self.current.take()
            && !session.sealer.is_exhausted(now)
            && self.shared.is_live(&session)
            && session.has_tokens == self.shared.tokens.should_add_tokens().await
        {
            let sealer = &session.sealer;
            let lifetime = self.shared.session_lifetime();
            let late = sealer.expires_at() <= now.plus(lifetime / 4);
            if late || sealer.next_block() >= SESSION_BLOCKS / 4 * 3 {
                self.open_ahead();
            }
            return Ok(session);
        }
        let mut over = String::new();
        for _ in 0..OPEN_ATTEMPTS {
            let ahead = self.next.is_some();
            self.open_ahead();
            let Some(next) = self.next.take() else {
                return Err(SealingError::Stopped);
            };
            match wait_for_session(next, &self.shared.ready, NOT_READY_AFTER).await {
                Ok(Ok(session)) if !session.sealer.is_exhausted(self.shared.log_time.now()) => {
                    return Ok(session);
                }
                Ok(Ok(_)) => "the session expired before it was used".clone_into(&mut over),
                // This session was requested in advance, so the reason that it failed to start may
                // no longer apply.
                Ok(Err(error)) if ahead => over = error.to_string(),
                Ok(Err(error)) if error.is_frozen() => return Err(SealingError::Frozen),
                Ok(Err(error)) => {
                    over = error.to_string();
                    let Some(pause) = error.period_pause() else {
                        break;
                    };
                    tokio::time::sleep(pause).await;
                }
                Err(_) => return Err(SealingError::Stopped),
            }
        }
        Err(SealingError::NoSession(over))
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

/// Answers each queued batch of records with `error`, which tells its caller that nothing was
/// stored.
fn refuse(jobs: Vec<Job>, error: &SealingError) {
    for job in jobs {
        // Ignore the error if the caller has gone away.
        let _ = job.reply.send(Err(error.clone()));
    }
}

fn outcome(count: usize, stored: &RecordsStored) -> Vec<Appended> {
    let mut results = vec![Appended::from(Sealed::Stored); count];
    let dropped = [
        (&stored.duplicates, Sealed::Duplicate),
        (&stored.conflicts, Sealed::Conflict),
    ];
    for (indices, sealed) in dropped {
        for index in indices {
            if let Some(result) = results.get_mut(usize::from(*index)) {
                // The vault lists a record as both a duplicate and a conflict if it dates from
                // before its subject's erasure.
                result.is_erased = (result.sealed, sealed) == (Sealed::Duplicate, Sealed::Conflict);
                result.sealed = sealed;
            }
        }
    }
    results
}

/// Seals a block. A large one is sealed on a blocking thread, because that can take milliseconds.
async fn seal(
    mut session: Session,
    unsealed: Arc<UnsealedBlock>,
    padding: Option<AccountPadding>,
    now: Timestamp,
) -> Result<(Session, Result<SentBlock, SealError>), SealingError> {
    let is_small = unsealed.records.len() <= SEALED_IN_PLACE;
    let work = move || {
        let records = &unsealed.records;
        let identifiers = unsealed.search_identifiers(session.opened_at);
        let version = unsealed.pseudonym_version;
        let ids: Vec<Option<&str>> = unsealed
            .accounts
            .iter()
            .map(|id| padding.and(id.as_ref()).map(|id| id.as_str()))
            .collect();
        let accounts = AccountsToSeal {
            ids: &ids,
            padding: padding.unwrap_or(AccountPadding::Short),
        };
        let sent = session
            .sealer
            .seal_with_details(records, &identifiers, accounts, version, now)
            .map(|block| SentBlock::new(&block, unsealed.contents.clone(), &unsealed.numbers));
        (session, sent)
    };
    if is_small {
        return Ok(work());
    }
    tokio::task::spawn_blocking(work)
        .await
        .map_err(|_| SealingError::Stopped)
}

#[cfg(test)]
mod tests {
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
        assert!(matches!(waiting.await, Ok(Ok(()))));
        assert!(ready.load(Ordering::Relaxed));
    }
}
