//! Runs the re-supply of old sessions, in one background task per shard. As a holder of old
//! sessions, the approver answers a successor's requests. As a successor, it collects its parts of
//! the sessions sealed before it joined, page by page.
//!
//! Progress is stored on disk (`super::parts`), so interrupted work resumes where it stopped. The
//! changed rosters come from the approver's own follower. Neither side trusts the leader.

use std::cmp::Reverse;
use std::iter;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::resupply::{
    Resupplied, ResupplyCall, ResupplyStep, ResupplyTask, SessionPage, Wanted,
};
use bailiwick_calls::calls;
use bailiwick_daemon::clock;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::resupply::Resupply;
use bailiwick_envelope::roster::{Roster, UpdateInForce};
use bailiwick_release_checks::resupply::CollectedPart;
use bailiwick_release_checks::{JurisdictionTrust, Seat, SeenUpdates};
use bailiwick_types::{Digest, KeyId, ShardId, Slot, Timestamp};
use tokio::sync::{Notify, watch};

use super::pages::{CollectedSession, collect_page, give_page};
use super::parts::{PartsFile, SuppliedPart};
use crate::Approver;
use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::{FollowerError, run_blocking_in_background};
use crate::keys::keystore::KeystoreError;

/// The delay before retrying a re-supply after the leader, or a member whose keys are needed, did
/// not answer.
const RETRY: Duration = Duration::from_secs(2);
/// How often a successor checks for more old sessions. They can still appear, because an edge that
/// has not heard of the change keeps sealing to the predecessor for a while. It is also how often
/// the approver checks whether an update's one-day wait is over by its own clock.
const LOOK_AGAIN: Duration = Duration::from_mins(1);
/// The number of sessions between two progress messages of a successor.
const PROGRESS_LOG_INTERVAL: u64 = 10_000;

/// The committee membership of each key certificate that a logged roster update has changed, and
/// whose keys can still open records.
#[derive(Clone, Debug, Default)]
pub(crate) struct ChangedRosters {
    pub(crate) rosters: Vec<Roster>,
    /// The log time.
    pub(crate) now: Timestamp,
    /// The time at which this approver first saw each roster update.
    pub(crate) seen_updates: SeenUpdates,
}

impl ChangedRosters {
    /// Returns the proof that a roster update is in force, so that its successor may be
    /// re-supplied.
    fn update(&self, id: &Digest) -> Option<UpdateInForce<'_>> {
        self.rosters
            .iter()
            .find_map(|roster| roster.in_force(id, self.now).ok())
            .filter(|update| self.is_due(update))
    }

    /// Returns whether an update that is in force by log time has also waited long enough by this
    /// approver's clock.
    fn is_due(&self, update: &UpdateInForce<'_>) -> bool {
        self.seen_updates.has_waited(update, clock::now())
    }

    fn successors(&self) -> impl Iterator<Item = UpdateInForce<'_>> {
        let rosters = self.rosters.iter();
        let now = self.now;
        rosters.flat_map(move |roster| roster.successors_at(now))
    }
}

/// The task that gives and collects re-supplied parts in one shard.
pub(super) struct Resupplier {
    pub(crate) approver: Arc<Approver>,
    pub(crate) shard: ShardId,
    pub(crate) seat: Seat,
    pub(crate) trust: JurisdictionTrust,
    pub(crate) changed: watch::Receiver<Arc<ChangedRosters>>,
    /// Notified when a key period has been collected, because releases may be waiting for it.
    pub(crate) period_collected: Arc<Notify>,
}

/// The context that a successor needs to process one page of sessions.
struct PageContext {
    rosters: Arc<ChangedRosters>,
    update: Digest,
    kid: KeyId,
    /// Whether every member that could re-supply these sessions has answered.
    have_all_answered: bool,
}

impl Resupplier {
    /// Gives and collects parts until the jurisdiction's follower is dropped.
    pub(crate) async fn run(self) {
        let this = Arc::new(self);
        tokio::select! {
            () = this.serve_successors() => {}
            () = this.collect() => {}
        }
    }

    async fn call_leader(
        &self,
        link: &mut Option<Link>,
        step: ResupplyStep,
    ) -> Result<Resupplied, LinkError> {
        let call = ResupplyCall {
            shard: self.shard,
            role: self.seat.role,
            slot: self.seat.slot,
            step,
        };

        let vaults = &self.approver.vaults;
        let leader_link = match link.take() {
            Some(existing) => existing,
            None => vaults.to_leader(self.shard, None).await?,
        };

        match leader_link.call(calls::RESUPPLY, &call).await {
            Err(LinkError::Refused(Refusal::NotLeader {
                leader: Some((_, address)),
            })) => {
                let leader = vaults.to_leader(self.shard, Some(address)).await?;
                let answer = leader.call(calls::RESUPPLY, &call).await?;
                *link = Some(leader);
                Ok(answer)
            }
            answer => {
                let answer = answer?;
                *link = Some(leader_link);
                Ok(answer)
            }
        }
    }

    /// Answers the requests of successors in other slots of this approver's committee.
    async fn serve_successors(self: &Arc<Self>) {
        let mut changed = self.changed.clone();
        let mut link = None;
        let identity = self.approver.keys.lock().await.identity();
        loop {
            let rosters = changed.borrow_and_update().clone();
            let is_other = |update: &UpdateInForce<'_>| {
                update.role() == self.seat.role && !update.is_for(&identity)
            };
            let has_others = rosters.successors().any(|update| is_other(&update));

            let is_due = |update: UpdateInForce<'_>| is_other(&update) && rosters.is_due(&update);
            if !rosters.successors().any(is_due) {
                let news = changed.changed();
                let news = if has_others {
                    tokio::time::timeout(LOOK_AGAIN, news)
                        .await
                        .unwrap_or(Ok(()))
                } else {
                    news.await
                };
                if news.is_err() {
                    return;
                }

                continue;
            }

            match self.serve_next_task(&mut link, rosters).await {
                Ok(true) => {}
                Ok(false) => tokio::time::sleep(RETRY).await,
                Err(error) => {
                    tracing::debug!(shard = %self.shard, %error, "no leader to ask for sessions to re-supply; trying again");
                    tokio::time::sleep(RETRY).await;
                }
            }

            if changed.has_changed().is_err() {
                return;
            }
        }
    }

    /// Waits for one re-supply task from the leader, and answers it. Returns `false` if this
    /// approver cannot answer it yet.
    async fn serve_next_task(
        self: &Arc<Self>,
        link: &mut Option<Link>,
        rosters: Arc<ChangedRosters>,
    ) -> Result<bool, FollowerError> {
        let Resupplied::Task(task) = self.call_leader(link, ResupplyStep::Asked).await? else {
            return Err(LinkError::Malformed.into());
        };
        let Some(task) = task else {
            return Ok(true);
        };

        let this = self.clone();
        let number = task.task;
        let Some(messages) =
            run_blocking_in_background(move || this.build_messages(&rosters, task)).await??
        else {
            return Ok(false);
        };

        let step = ResupplyStep::Give {
            task: number,
            messages,
        };
        self.call_leader(link, step).await?;
        Ok(true)
    }

    /// Builds a message for each session of the task for which this approver holds keys. Returns
    /// `None` if its own log does not show the update as in force, because an empty answer would be
    /// taken to mean that it holds nothing.
    fn build_messages(
        &self,
        rosters: &ChangedRosters,
        task: ResupplyTask,
    ) -> Result<Option<Vec<Resupply>>, KeystoreError> {
        let Some(update) = rosters.update(&task.update) else {
            tracing::warn!(shard = %self.shard, update = %task.update, "ignoring a call to re-supply sessions: the roster update is not in force");
            return Ok(None);
        };
        let Some(kid) = task.sessions.first().map(|header| header.body.kid) else {
            return Ok(Some(Vec::new()));
        };

        let sessions: Vec<_> = task.sessions.iter().map(SessionHeader::id).collect();
        let supplied = self
            .approver
            .keystore
            .find_supplied_parts(self.shard, kid, &sessions)?;

        let keys = self.approver.keys.blocking_lock();
        let holder_messages = give_page(&keys, &self.trust, update, task.sessions, &supplied);
        drop(keys);

        let count = holder_messages.len();
        let mut messages = Vec::with_capacity(count);
        let mut refused = None;
        for message in holder_messages {
            match message {
                Ok(message) => messages.push(message),
                Err(error) => refused = Some(error),
            }
        }

        if let Some(error) = refused {
            let given_count = messages.len();
            tracing::warn!(shard = %self.shard, asked = count, given = given_count, %error, "old sessions are not re-supplied");
        }

        Ok(Some(messages))
    }

    /// Collects this approver's parts of every session that was sealed before it joined.
    async fn collect(self: &Arc<Self>) {
        let mut changed = self.changed.clone();
        let mut link = None;
        let identity = self.approver.keys.lock().await.identity();
        loop {
            let rosters = changed.borrow_and_update().clone();
            let updates: Vec<UpdateInForce<'_>> = rosters
                .successors()
                .filter(|update| update.is_for(&identity))
                .collect();

            // An approver that is not a successor has nothing to poll for.
            let follows = !updates.is_empty();
            let mut pause = LOOK_AGAIN;
            for update in updates.into_iter().filter(|update| rosters.is_due(update)) {
                match self.collect_for_update(&mut link, &rosters, &update).await {
                    Ok(true) => {}
                    Ok(false) => pause = RETRY,
                    Err(FollowerError::Disk(error)) => {
                        tracing::error!(
                            shard = %self.shard,
                            error = format!("{:#}", anyhow::Error::from(error)),
                            "alarm: this member's disk failed; its parts of older sessions cannot \
                             be saved"
                        );
                        pause = RETRY;
                    }
                    Err(error) => {
                        tracing::debug!(shard = %self.shard, %error, "cannot collect this member's parts of older sessions yet");
                        pause = RETRY;
                    }
                }
            }

            let news = if follows {
                tokio::time::timeout(pause, changed.changed())
                    .await
                    .unwrap_or(Ok(()))
            } else {
                changed.changed().await
            };
            if news.is_err() {
                return;
            }
        }
    }

    /// Collects this successor's session parts for every key period of a certificate. Returns
    /// `false` if some are missing because other members did not answer.
    async fn collect_for_update(
        self: &Arc<Self>,
        link: &mut Option<Link>,
        rosters: &Arc<ChangedRosters>,
        update: &UpdateInForce<'_>,
    ) -> Result<bool, FollowerError> {
        let certificate = update.certificate();
        let periods: Vec<KeyId> = (0..certificate.body().periods.len())
            .filter_map(|index| certificate.kid(index))
            .collect();
        let mut is_complete = true;
        for kid in periods {
            is_complete &= self.collect_period(link, rosters, update, kid).await?;
        }
        Ok(is_complete)
    }

    /// Collects this successor's session parts for one key period. It first asks only a quorum of
    /// the other members, and asks the rest if their answers are not enough.
    async fn collect_period(
        self: &Arc<Self>,
        link: &mut Option<Link>,
        rosters: &Arc<ChangedRosters>,
        update: &UpdateInForce<'_>,
        kid: KeyId,
    ) -> Result<bool, FollowerError> {
        let jurisdiction = self.shard.jurisdiction;
        if !self
            .approver
            .keys
            .lock()
            .await
            .has_period_key(jurisdiction, kid)
        {
            return Ok(true);
        }

        let this = self.clone();
        let mut file =
            run_blocking_in_background(move || this.approver.keystore.open_parts(this.shard, kid))
                .await??;
        let threshold = update
            .certificate()
            .body()
            .committee(update.role())
            .threshold;
        let mut holders: Vec<Slot> = threshold
            .slots()
            .filter(|slot| *slot != update.slot())
            .filter(|slot| update.holder(*slot).is_some())
            .collect();

        let quorum_size = usize::from(threshold.needed()).min(holders.len());
        let mut page_size = quorum_size;
        let last_stored = file.last();

        loop {
            let wanted = Wanted {
                update: update.id(),
                kid,
                after: file.last(),
                holders: holders[..page_size].to_vec(),
            };
            let Resupplied::Page(page) = self.call_leader(link, ResupplyStep::Want(wanted)).await?
            else {
                return Err(LinkError::Malformed.into());
            };
            if page.sessions.is_empty() {
                break;
            }

            let taking = PageContext {
                rosters: rosters.clone(),
                update: update.id(),
                kid,
                have_all_answered: holders.iter().all(|holder| page.answered.contains(holder)),
            };

            // From now on, first ask the members that sent the most messages, because an absent
            // member costs a full timeout on every page of sessions.
            holders.sort_by_cached_key(|holder| {
                let messages = page
                    .messages
                    .iter()
                    .filter(|message| message.place.holder == *holder);
                Reverse(messages.count())
            });

            let this = self.clone();
            let (stored, is_complete) = run_blocking_in_background(move || {
                let is_complete = this.store_page(&taking, &mut file, page)?;
                Ok::<_, KeystoreError>((file, is_complete))
            })
            .await??;
            file = stored;

            if is_complete {
                page_size = quorum_size;
            } else if page_size < holders.len() {
                page_size = holders.len();
            } else {
                return Ok(false);
            }
        }

        let check = &self.approver.disk_check;
        check.note_collected(self.shard, kid, file.last());
        if file.last() > last_stored {
            tracing::info!(shard = %self.shard, period = %kid, "received this member's parts of the period's older sessions");
            self.period_collected.notify_one();
        }

        Ok(true)
    }

    /// Stores this successor's parts for one page of sessions, up to the first session for which
    /// more members must be asked. Returns whether the whole page was stored.
    fn store_page(
        &self,
        taking: &PageContext,
        file: &mut PartsFile,
        page: SessionPage,
    ) -> Result<bool, KeystoreError> {
        let Some(update) = taking.rosters.update(&taking.update) else {
            return Ok(false);
        };

        // Require ascending session numbers. Otherwise a leader could repeat sessions, and the work
        // would never end.
        let numbers = page.sessions.iter().map(|(number, _)| *number);
        let goes_on = iter::once(file.last())
            .chain(numbers)
            .is_sorted_by(|a, b| a < b);

        let is_asked = |(_, header): &(u32, SessionHeader)| {
            (header.body.kid, header.body.shard) == (taking.kid, self.shard)
        };
        if !goes_on || !page.sessions.iter().all(is_asked) {
            tracing::error!(shard = %self.shard, "alarm: a leader shows different sessions than it was asked for");
            return Ok(false);
        }

        let keys = self.approver.keys.blocking_lock();
        let collected = collect_page(&keys, &self.trust, update, page.sessions, &page.messages);
        drop(keys);

        let count = collected.len();
        let parts: Vec<SuppliedPart> = collected
            .into_iter()
            .map_while(|session| self.entry_to_store(session, taking.have_all_answered))
            .collect();

        let approver = &self.approver;
        approver
            .keystore
            .append_parts(self.shard, taking.kid, file, &parts)?;

        let before = approver.metrics.resupplied.get();
        let part_count = parts.len() as u64;
        approver.metrics.resupplied.inc_by(part_count);
        if before / PROGRESS_LOG_INTERVAL != (before + part_count) / PROGRESS_LOG_INTERVAL {
            tracing::info!(shard = %self.shard, period = %taking.kid, sessions = before + part_count, "receiving this member's parts of older sessions");
        }

        Ok(parts.len() == count)
    }

    /// Returns the entry to store for a re-supplied session. Returns `None` if this successor's
    /// part is incomplete and a member that may have the rest has not answered.
    fn entry_to_store(
        &self,
        session: CollectedSession,
        have_all_answered: bool,
    ) -> Option<SuppliedPart> {
        let shard = self.shard;
        let sid = session.sid;
        let number = session.number;

        let part = match session.collected {
            Ok(CollectedPart { part, refused }) => {
                if let Some(refusal) = refused.first() {
                    tracing::error!(%shard, %sid, %refusal, "alarm: refusing the keys that another member sent for a session");
                }

                match part {
                    Ok(part) => Some(part),
                    Err(_) if !have_all_answered => return None,
                    Err(missing) => {
                        tracing::error!(
                            %shard,
                            %sid,
                            sets = missing.len(),
                            "no member can supply this member's part of a session; it will be \
                             left out"
                        );

                        None
                    }
                }
            }
            Err(error) => {
                tracing::error!(%shard, %sid, %error, "leaving out an older session");
                None
            }
        };

        Some(SuppliedPart { number, sid, part })
    }
}
