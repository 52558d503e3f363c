//! A lane is a group's queue for one kind of session, ordinary or lasting. It keeps a session
//! ready, seals the waiting records as its next block, and tells their callers the outcome.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bailiwick_api::session::RecordsStored;
use bailiwick_threshold::SealError;
use bailiwick_types::limits::{BLOCK_RECORDS, SESSION_BLOCKS};
use bailiwick_types::{Name, RejectionCode};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, sleep_until};

use super::block::{account_padding, seal};
use super::job::{Job, refuse};
use super::opening::{FailedOpening, LaneState, OpenError, Session};
use super::{Appended, Sealed, SealingError};
use crate::cluster::SendError;
use crate::lock;
use crate::records::append::AppendFailure;
use crate::records::blocks::{BlockBytes, append_block};
use crate::records::unconfirmed::SentBlock;

/// How long an idle lane waits before it tries again to open a session.
const REOPEN_PAUSE: Duration = Duration::from_millis(250);
/// The maximum number of attempts to seal the same records when their session is refused.
const RESEALS: u32 = 3;
/// The pause between attempts to send a block to a frozen shard, and the total time to keep trying.
/// A brief freeze then costs no session, and callers learn of a lasting freeze within seconds.
const FROZEN_PAUSE: Duration = Duration::from_millis(500);
const FROZEN_PATIENCE: Duration = Duration::from_secs(2);
/// The largest block that is sealed on the lane's own thread. That takes under a millisecond, and
/// changing threads would add a noticeable share.
const SEALED_IN_PLACE: usize = 256;

/// A vault's answer to a block, with that vault's name.
type Answer = Result<(Name, RecordsStored), SendError>;

pub(super) struct Lane {
    state: Arc<LaneState>,
    waiting: Vec<Job>,
    current: Option<Session>,
    /// The session that is being opened in advance.
    ahead: Option<JoinHandle<Result<Session, OpenError>>>,
    /// The session that the lane is waiting for, because it has none.
    awaited: Option<JoinHandle<Result<Session, SealingError>>>,
    /// The time before which an idle lane does not try again to open a session.
    reopen_at: Instant,
}

/// A block that has no answer yet. It holds its session, which is used again only if the block is
/// stored.
pub(super) struct PendingBlock {
    session: Session,
    jobs: Vec<Job>,
    sent: SentBlock,
}

impl PendingBlock {
    pub(super) fn bytes(&self) -> BlockBytes {
        self.sent.bytes.clone()
    }
}

impl Lane {
    pub(super) fn new(state: Arc<LaneState>) -> Self {
        Self {
            state,
            waiting: Vec::new(),
            current: None,
            ahead: None,
            awaited: None,
            reopen_at: Instant::now(),
        }
    }

    pub(super) fn state(&self) -> &LaneState {
        &self.state
    }

    pub(super) fn queue(&mut self, job: Job) {
        self.waiting.push(job);
    }

    pub(super) fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Seals the waiting records that fit in a block. Returns `None` if no record waits, or if the
    /// lane has no session. It never waits for one.
    pub(super) async fn seal_next(&mut self) -> Option<PendingBlock> {
        if self.awaited.as_ref().is_some_and(JoinHandle::is_finished) {
            self.session_changes().await;
        }

        self.waiting.retain(|job| !job.is_withdrawn());
        loop {
            self.renew_session().await;
            let mut session = self.current.take_if(|_| !self.waiting.is_empty())?;
            let jobs = take_jobs(&mut self.waiting);
            if jobs.is_empty() || !self.state.unconfirmed.has_room() {
                let reason = "no other voter has the records that were acknowledged before";
                refuse(jobs, &SealingError::NoSession(reason.to_owned()));
                self.current = Some(session);
                continue;
            }

            let padding = account_padding(&self.state, &jobs).await;
            let now = self.state.log_time.now();
            let is_small = count_records(&jobs) <= SEALED_IN_PLACE;
            let work = move || (seal(&mut session, &jobs, padding, now), session, jobs);
            let (sealed, session, jobs) = if is_small {
                work()
            } else if let Ok(done) = tokio::task::spawn_blocking(work).await {
                done
            } else {
                continue;
            };

            match sealed {
                Ok(sent) => {
                    return Some(PendingBlock {
                        session,
                        jobs,
                        sent,
                    });
                }
                // The session expired between the check and the sealing.
                Err(error @ SealError::Exhausted) => self.seal_again(jobs, error.to_string()),
                Err(error) => refuse(jobs, &SealingError::Record(error.to_string())),
            }
        }
    }

    /// Tells the callers of a block its outcome. If the shard has refused the session, the records
    /// are queued again for a new one. They keep their ids, so nothing is stored twice.
    pub(super) async fn settle(&mut self, block: PendingBlock, answer: Answer, at: Instant) {
        let PendingBlock {
            session,
            jobs,
            sent,
        } = block;

        let shard = self.state.shard;
        let count = count_records(&jobs);
        let results = match self.wait_out_freeze(&sent, answer, at).await {
            Ok((by, stored)) => {
                let expires_at = session.sealer.expires_at();
                self.state.unconfirmed.keep(sent, expires_at, by);
                self.current = Some(session);
                outcome(count, &stored)
            }
            Err(AppendFailure::Unknown) => {
                tracing::warn!(%shard, "the outcome of a block is unknown");
                vec![Sealed::Unknown.into(); count]
            }
            Err(AppendFailure::Session(reason)) => {
                tracing::warn!(%shard, reason, "abandoning a session");
                return self.seal_again(jobs, reason);
            }
            Err(AppendFailure::Frozen) => return refuse(jobs, &SealingError::Frozen),
            Err(AppendFailure::Passing(why)) => {
                let why = self.state.lack_of_space().await.unwrap_or(why);
                return refuse(jobs, &SealingError::NoSession(why));
            }
            Err(AppendFailure::Final(why)) => return refuse(jobs, &SealingError::Refused(why)),
        };

        let mut results = results.into_iter();
        for job in jobs {
            let own = results.by_ref().take(job.records.len()).collect();
            job.answer(Ok(own));
        }
    }

    /// Classifies the answer to a block. While the shard is frozen, the same bytes are sent again
    /// for a moment, because a new session for each attempt would exhaust the edge's rate limit.
    async fn wait_out_freeze(
        &self,
        sent: &SentBlock,
        mut answer: Answer,
        first_answered_at: Instant,
    ) -> Result<(Name, RecordsStored), AppendFailure> {
        let state = &self.state;
        let block = &sent.bytes;
        loop {
            let error = match answer {
                Ok(stored) => {
                    state.frozen.store(false, Ordering::Relaxed);
                    return Ok(stored);
                }
                Err(error) => error,
            };
            state.unconfirmed.note_refusal(sent, error.rejection_code());

            let is_frozen = error.rejection_code() == Some(&RejectionCode::Frozen);
            if is_frozen {
                state.frozen.store(true, Ordering::Relaxed);
            }
            if !is_frozen || first_answered_at.elapsed() >= FROZEN_PATIENCE {
                return Err(AppendFailure::from_failure(error.into()));
            }

            sleep(FROZEN_PAUSE).await;
            answer = append_block(&state.cluster, state.shard, block).await;
        }
    }

    /// Puts jobs back at the front of the queue, unless they have had all their attempts.
    fn seal_again(&mut self, mut jobs: Vec<Job>, reason: String) {
        let spent = jobs.extract_if(.., |job| job.attempts >= RESEALS);
        refuse(spent, &SealingError::NoSession(reason));
        jobs.append(&mut self.waiting);
        self.waiting = jobs;
    }

    /// Drops a session that must not seal the next block, and starts to open another. When a
    /// session in use nears its end, the next one is opened in advance.
    async fn renew_session(&mut self) {
        let state = &self.state;
        let now = state.log_time.now();
        let has_records = !self.waiting.is_empty();
        self.current
            .take_if(|session| session.sealer.is_exhausted(now));

        if has_records && let Some(session) = &self.current {
            let sealer = &session.sealer;
            let nears_end = sealer.expires_at() <= now.plus(state.session_lifetime() / 4)
                || sealer.next_block() >= SESSION_BLOCKS / 4 * 3;
            if !state.is_live(session) {
                self.current = None;
            } else if nears_end && self.ahead.is_none() {
                self.ahead = Some(state.start_opening());
            }
        }

        let is_wanted = has_records || (self.opens_when_idle() && self.reopen_at <= Instant::now());
        if is_wanted && self.current.is_none() && self.awaited.is_none() {
            for job in &mut self.waiting {
                job.has_waited = true;
            }
            let next = self.state.clone().next_session(self.ahead.take());
            self.awaited = Some(tokio::spawn(next));
        }
    }

    /// Returns whether the lane opens a session without waiting for a record, so that even an idle
    /// edge knows whether it could seal one. The unused sessions of lasting periods would be kept
    /// for decades, so that lane only tries again after a fault, to stop reporting one that is
    /// over.
    fn opens_when_idle(&self) -> bool {
        !self.state.is_lasting || matches!(*lock(&self.state.failed), Some(FailedOpening::Fault(_)))
    }

    /// Waits until a session has opened, has failed to, has expired, or is due to be opened.
    /// Nothing is lost if the wait is cancelled.
    pub(super) async fn session_changes(&mut self) {
        if let Some(awaited) = &mut self.awaited {
            let opened = awaited.await.unwrap_or(Err(SealingError::Stopped));
            self.awaited = None;
            match opened {
                Ok(session) => self.current = Some(session),
                Err(error) => {
                    tracing::debug!(shard = %self.state.shard, %error, "no session yet");
                    self.reopen_at = Instant::now() + REOPEN_PAUSE;

                    // Records that came during the attempt get one of their own.
                    refuse(self.waiting.extract_if(.., |job| job.has_waited), &error);
                }
            }
        } else if let Some(session) = &self.current {
            let left = session.sealer.expires_at().since(self.state.log_time.now());
            sleep(left.max(REOPEN_PAUSE)).await;
        } else if self.opens_when_idle() {
            sleep_until(self.reopen_at).await;
        } else {
            std::future::pending::<()>().await;
        }
    }
}

/// Takes the oldest job, and as many later ones under the same pseudonym key as fit in its block.
fn take_jobs(waiting: &mut Vec<Job>) -> Vec<Job> {
    let version = waiting.first().map(Job::pseudonym_version);
    let mut records = 0;
    let fits = |job: &mut Job| {
        let is_same_key = Some(job.pseudonym_version()) == version;
        if is_same_key {
            records += job.records.len();
        }
        is_same_key && records <= BLOCK_RECORDS
    };
    let mut jobs: Vec<Job> = waiting.extract_if(.., fits).collect();
    jobs.retain_mut(Job::begin_attempt);
    jobs
}

fn count_records(jobs: &[Job]) -> usize {
    jobs.iter().map(|job| job.records.len()).sum()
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_block_takes_the_oldest_jobs_of_one_pseudonym_key_in_order() {
        let jobs = [(1, 1), (2, 2), (3, 1), (BLOCK_RECORDS, 1), (4, 1), (5, 2)];
        let mut waiting = Vec::from(jobs.map(|(size, version)| Job::example(size, version)));
        for expected in [&[1, 3][..], &[2, 5], &[BLOCK_RECORDS], &[4], &[]] {
            let jobs = take_jobs(&mut waiting);
            let sizes: Vec<usize> = jobs.iter().map(|job| job.records.len()).collect();
            assert_eq!(sizes, expected);
        }
    }
}
