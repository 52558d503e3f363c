//! Serves one approver's stream on the leader. It sends new checkpoints and tasks to the approver,
//! and receives its cosignatures.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::approver::{Answer, Attend, EVENT_LEAVES, EVENT_SESSIONS, Event};
use bailiwick_daemon::clock;
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_shard::query;
use bailiwick_tlog::{Checkpoint, Hash};
use bailiwick_transport::{StreamReceiver, StreamSender};
use bailiwick_types::store::StoreError;
use bailiwick_types::{Digest, RequestId, Role, SessionId, Slot};
use bytes::Bytes;
use tokio::time::Instant;

use super::responsiveness::Responsiveness;
use crate::Vault;
use crate::confirmation::readings::LogRange;
use crate::cosigning::idle_cosigners::IDLE_INTERVAL;
use crate::cosigning::pending_checkpoint::PendingCheckpoint;
use crate::cosigning::rounds::OpenRound;
use crate::cosigning::state::Cosigning;
use crate::keys::certificates::drafts;
use crate::keys::overtaken_drafts::overtaken_drafts;
use crate::messages::{decode_message, encode_message};
use crate::metrics::counters::AttendingGuard;
use crate::queries::{read_blocking, read_in_place, read_inline};

/// How often the leader looks up an approver's pending work, such as orders to assess, when nothing
/// has signalled a change.
const STATE_PERIOD: Duration = Duration::from_secs(5);
/// If looking up an approver's pending work took less than this, the next lookup runs on the async
/// thread instead of a blocking one.
const SHORT_READ: Duration = Duration::from_millis(1);
/// The maximum number of leaves that are read on the async thread instead of a blocking one. One
/// step of a request adds fewer.
const INLINE_LEAVES: usize = 64;
/// The number of leaves that fit in a message even if each takes 100 KiB.
const UNMEASURED_LEAVES: u64 = 32;
/// The delay for batching the cosignatures that arrive after a checkpoint is complete. They come
/// within moments of each other, and are rarely waited for.
const COSIGNATURE_DELAY: Duration = Duration::from_millis(100);

/// The events that have already been sent to the approver on this stream.
#[derive(Default)]
struct StreamProgress {
    leaves: u64,
    round: u64,
    round_at: Option<Instant>,
    /// The value of the counter of changes to approvers' pending work, as of the last lookup for
    /// this approver.
    state: Option<u64>,
    /// The time at which the leader last looked up this approver's pending work, such as orders to
    /// assess.
    state_at: Option<Instant>,
    cosigned: u64,
    cosigned_at: Option<Instant>,
    cosigned_note: String,
    sessions: BTreeSet<SessionId>,
    /// The drafts of key certificates sent to the approver, each with whether it included the
    /// certificate body to sign. The body never changes once it exists.
    drafts: BTreeMap<Digest, bool>,
    approved: BTreeSet<RequestId>,
    /// The requests whose partials the approver was asked to send again, each with the time since
    /// which they are wanted.
    wanted: BTreeMap<RequestId, Instant>,
    triage: BTreeSet<(RequestId, u32)>,
}

/// The leader's state for one approver's stream.
pub(super) struct ApproverStream<'a> {
    vault: &'a Vault,
    cosigning: &'a Cosigning,
    attend: Attend,
    sent: StreamProgress,
    /// Whether a message to the approver is being delayed briefly: either late cosignatures of a
    /// checkpoint that was just sent, or a checkpoint that busier approvers are cosigning.
    is_delayed: bool,
    /// Whether the last lookup of the approver's pending work was fast. It usually reads a few
    /// rows, but thousands for an approver that was offline for long.
    is_short: bool,
    responsiveness: Responsiveness,
    /// The guard that counts the approver as connected in the metrics, held while it answers
    /// sessions.
    counted: Option<AttendingGuard>,
    sender: StreamSender,
}

impl<'a> ApproverStream<'a> {
    /// Creates the stream's state for an approver that already has `attend.log_size` leaves.
    pub(super) fn new(
        vault: &'a Vault,
        cosigning: &'a Cosigning,
        attend: Attend,
        sender: StreamSender,
    ) -> Self {
        let sent = StreamProgress {
            leaves: attend.log_size,
            ..StreamProgress::default()
        };
        Self {
            vault,
            cosigning,
            attend,
            sent,
            is_delayed: false,
            is_short: false,
            responsiveness: Responsiveness::default(),
            counted: None,
            sender,
        }
    }

    /// Counts the approver as connected in the metrics, unless it has become unresponsive.
    fn count(&mut self) {
        let is_able = !self.responsiveness.is_unresponsive();
        if is_able != self.counted.is_some() {
            let Attend { shard, role, .. } = self.attend;
            let count = || self.vault.metrics.attending(shard.jurisdiction, role);
            self.counted = is_able.then(count);
        }
    }

    /// Serves the stream until it ends or this node stops leading.
    pub(super) async fn serve(&mut self, mut receiver: StreamReceiver) -> Result<(), Refusal> {
        let mut news = self.cosigning.subscribe();
        loop {
            news.borrow_and_update();
            self.vault.check_leads(self.attend.shard)?;
            self.count();
            if !self.push().await? {
                return Ok(());
            }

            tokio::select! {
                changed = news.changed() => if changed.is_err() { return Ok(()) },
                answer = receiver.recv() => match answer {
                    Ok(Some(bytes)) => self.take(&bytes)?,
                    Ok(None) | Err(_) => return Ok(()),
                },
                () = tokio::time::sleep(COSIGNATURE_DELAY), if self.is_delayed => {}
                // Some of an approver's work becomes due only through the passing of time, which
                // nothing signals.
                () = state_late(self.sent.state_at) => self.sent.state = None,
                () = self.vault.stop.cancelled() => return Err(Refusal::Unavailable),
            }
        }
    }

    fn take(&self, bytes: &[u8]) -> Result<(), Refusal> {
        let Attend { role, slot, .. } = self.attend;
        let answer: Answer = decode_message(bytes)?;
        match answer {
            Answer::Cosignature { size, line } => {
                self.cosigning.add_cosignature(role, slot, size, &line)
            }
            Answer::Refused { size, reason } => {
                tracing::error!(%role, %slot, size, reason, "an approver refused to cosign");
            }
        }
        Ok(())
    }

    /// Sends the approver all new events, and returns `false` if the stream is closed. Checkpoints
    /// go first, because all other work waits for their cosignatures.
    async fn push(&mut self) -> Result<bool, Refusal> {
        let is_idle = self.may_idle();
        let mut events = Vec::new();
        self.checkpoint_events(is_idle, &mut events).await?;
        if !self.send(events).await? {
            return Ok(false);
        }

        let state = Some(self.cosigning.state().state_version);
        if self.sent.state == state {
            return Ok(true);
        }

        let mut events = Vec::new();
        self.state_events(&mut events).await?;
        self.sent.state = state;
        self.sent.state_at = Some(Instant::now());

        if is_idle && !events.is_empty() {
            // The work that the approver is about to be given refers to leaves of the log, so send
            // any skipped checkpoints first.
            let asked = std::mem::take(&mut events);
            self.checkpoint_events(false, &mut events).await?;
            events.extend(asked);
        }

        self.send(events).await
    }

    /// Returns whether this approver may skip checkpoints for now, because others are busy and it
    /// was sent one a moment ago. An approver that has an order to assess needs the log, and never
    /// skips.
    fn may_idle(&self) -> bool {
        let Attend { role, slot, .. } = self.attend;
        let is_close = self
            .sent
            .round_at
            .is_some_and(|at| at.elapsed() < IDLE_INTERVAL);
        is_close && self.sent.triage.is_empty() && self.cosigning.may_idle((role, slot))
    }

    async fn send(&mut self, events: Vec<Bytes>) -> Result<bool, Refusal> {
        for event in events {
            if self.sender.send(event).await.is_err() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    async fn checkpoint_events(
        &mut self,
        is_idle: bool,
        events: &mut Vec<Bytes>,
    ) -> Result<(), Refusal> {
        let mut rounds = self.cosigning.state().rounds.opened_after(self.sent.round);
        self.is_delayed = is_idle && !rounds.is_empty();
        if is_idle {
            rounds.clear();
        }

        for OpenRound { number, size, note } in rounds {
            if size < self.sent.leaves {
                continue;
            }

            while let Some(step) = self.intermediate_size(size).await? {
                let event = self.intermediate(step).await?;
                events.push(encode_message(&event)?);
                self.sent.leaves = step;

                // A new approver lacks the whole log, which must not pile up in memory.
                if !self.send(std::mem::take(events)).await? {
                    return Ok(());
                }
            }

            events.push(self.round(number, size, note).await?);
            self.sent.leaves = size;
            self.sent.round = number;
            self.sent.round_at = Some(Instant::now());
        }

        if let Some((size, note)) = self.cosigning.latest_complete()
            && (size > self.sent.cosigned || note != self.sent.cosigned_note)
            && size <= self.sent.leaves
        {
            let is_young = |at: Instant| at.elapsed() < COSIGNATURE_DELAY;
            if size == self.sent.cosigned && self.sent.cosigned_at.is_some_and(is_young) {
                self.is_delayed = true;
                return Ok(());
            }

            self.sent.cosigned = size;
            self.sent.cosigned_at = Some(Instant::now());
            self.sent.cosigned_note.clone_from(&note);
            events.push(encode_message(&Event::Cosigned { note })?);
        }

        Ok(())
    }

    /// Encodes a checkpoint to be cosigned, with the leaves that this approver lacks. A small
    /// message is cached for other approvers that lack the same leaves.
    async fn round(&self, number: u64, size: u64, note: String) -> Result<Bytes, Refusal> {
        let from = self.sent.leaves;
        let cached = self.cosigning.state().cached_round.clone();
        if let Some((place, event)) = cached
            && place == (number, from)
        {
            return Ok(event);
        }
        let leaves = self.leaves(from, size).await?;
        let is_small = leaves.len() <= INLINE_LEAVES;
        let event = encode_message(&Event::Checkpoint { note, leaves })?;
        if is_small {
            self.cosigning.state().cached_round = Some(((number, from), event.clone()));
        }
        Ok(event)
    }

    /// Returns the size of the next intermediate checkpoint, or `None` if one event can bring the
    /// approver to `size` leaves.
    async fn intermediate_size(&self, size: u64) -> Result<Option<u64>, Refusal> {
        let from = self.sent.leaves;
        if size - from <= UNMEASURED_LEAVES {
            return Ok(None);
        }
        let store = self.vault.local_view(self.attend.shard)?;
        match read_blocking(move || query::leaves_per_message(&store, from, EVENT_LEAVES)).await? {
            0 => Err(Refusal::Unavailable),
            count => Ok(Some(from + count as u64).filter(|step| *step < size)),
        }
    }

    /// Builds an intermediate checkpoint, for an approver that lacks more leaves than one event can
    /// hold.
    async fn intermediate(&self, size: u64) -> Result<Event, Refusal> {
        let (leaves, root) = self.confirm_leaves(self.sent.leaves, size).await?;
        let store = self.vault.local_view(self.attend.shard)?;
        let info = read_inline(|| query::shard_info(&store))?.ok_or(Refusal::Unavailable)?;
        let checkpoint = Checkpoint::new(&info.origin, size, root).map_err(|_| Refusal::Store)?;
        let note = PendingCheckpoint::sign(self.vault.name(), &self.vault.note_key, checkpoint)
            .map_err(|_| Refusal::Store)?
            .note();
        Ok(Event::Checkpoint { note, leaves })
    }

    /// Returns leaves and the root hash of the log that ends with them, once a second voter has
    /// confirmed both.
    async fn confirm_leaves(&self, from: u64, to: u64) -> Result<(Vec<OpenedLeaf>, Hash), Refusal> {
        self.vault
            .confirm(self.attend.shard, LogRange(from..to))
            .await?
            .ok_or(Refusal::Unavailable)
    }

    /// Returns the leaves of an open round. A second voter has already confirmed the latest ones.
    async fn leaves(&self, from: u64, to: u64) -> Result<Vec<OpenedLeaf>, Refusal> {
        let confirmed = self.cosigning.state().confirmed.clone();
        if from < confirmed.start || to > confirmed.end {
            return Ok(self.confirm_leaves(from, to).await?.0);
        }
        let store = self.vault.local_view(self.attend.shard)?;
        let limit = to.saturating_sub(from) as usize;
        if limit <= INLINE_LEAVES {
            read_inline(|| query::leaves(&store, from, limit))
        } else {
            read_blocking(move || query::leaves(&store, from, limit)).await
        }
    }

    async fn state_events(&mut self, events: &mut Vec<Bytes>) -> Result<(), Refusal> {
        let store = self.vault.local_view(self.attend.shard)?;
        let Attend {
            shard, role, slot, ..
        } = self.attend;
        let now = clock::now();
        let look = || -> Result<_, StoreError> {
            let sessions = query::unanswered_sessions(&store, role, slot, EVENT_SESSIONS)?;
            let approved = query::awaiting_release(&store, role, slot, now, EVENT_LEAVES)?;
            let triage = query::awaiting_assessment(&store, role, slot, EVENT_LEAVES)?;
            Ok((sessions, drafts(&store, shard)?, approved, triage))
        };

        let begun = Instant::now();
        let (sessions, drafts, approved, triage) = if self.is_short {
            read_inline(look)?
        } else {
            read_in_place(look)?
        };

        self.is_short = begun.elapsed() < SHORT_READ;
        if !approved.is_empty() {
            self.cosigning
                .state()
                .busy
                .insert((role, slot), Instant::now());
        }

        let unanswered = sessions
            .iter()
            .map(|header| (header.id(), header.body.expires_at))
            .collect();
        let is_opened = |sid| {
            Ok(query::session(&store, sid, now)?.is_some_and(|session| !session.oks.is_empty()))
        };

        let responsiveness = &mut self.responsiveness;
        read_inline(|| responsiveness.record(&unanswered, now, Instant::now(), is_opened))?;
        let sessions: Vec<_> = sessions
            .into_iter()
            .filter(|header| self.sent.sessions.insert(header.id()))
            .collect();
        if !sessions.is_empty() {
            events.push(encode_message(&Event::Sessions(sessions))?);
        }

        let mut drafts: Vec<_> = drafts
            .into_iter()
            .filter(|draft| {
                let has_body = draft.body.is_some();
                let answered = if has_body {
                    &draft.signed
                } else {
                    &draft.offered
                };

                let due = !answered.contains(&(role, slot));
                due && self.sent.drafts.insert(draft.draft, has_body) != Some(has_body)
            })
            .collect();
        if !drafts.is_empty() {
            let overtaken = read_in_place(|| overtaken_drafts(&store))?;
            drafts.retain(|draft| !overtaken.contains(&draft.draft));
        }
        if !drafts.is_empty() {
            events.push(encode_message(&Event::Drafts(drafts))?);
        }

        let mut approved: Vec<_> = approved
            .into_iter()
            .filter(|request| self.sent.approved.insert(*request))
            .collect();
        let has_released = |request: RequestId| -> Result<bool, StoreError> {
            let view = query::request(&store, request, now)?;
            let is_own = |release: &(Role, Slot, u64)| (release.0, release.1) == (role, slot);
            Ok(view.is_some_and(|view| view.releases.iter().any(is_own)))
        };

        let wanted = self.cosigning.state().wanted().clone();
        for (request, since) in &wanted {
            if self.sent.wanted.get(request) != Some(since)
                && !self.vault.spool.has_member(request, (role, slot))
                && read_inline(|| has_released(*request))?
            {
                approved.push(*request);
            }
        }

        self.sent.wanted = wanted;
        if !approved.is_empty() {
            events.push(encode_message(&Event::Approved(approved))?);
        }

        // A request whose assessment is needed again in a later turn is sent again. Requests that
        // no longer need one are forgotten.
        let news: Vec<RequestId> = triage
            .iter()
            .filter(|asked| !self.sent.triage.contains(asked))
            .map(|(request, _)| *request)
            .collect();
        self.sent.triage = triage.into_iter().collect();

        if !news.is_empty() {
            events.push(encode_message(&Event::Triage(news))?);
        }

        Ok(())
    }
}

/// Waits until [`STATE_PERIOD`] after the last read; forever if there was none.
async fn state_late(read_at: Option<Instant>) {
    match read_at {
        Some(at) => tokio::time::sleep_until(at + STATE_PERIOD).await,
        None => std::future::pending().await,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The periodic read finds tasks that become due with time. Every other event on the stream
    /// restarts the wait, so its deadline must not move.
    #[tokio::test]
    async fn busy_log_does_not_postpone_reading_the_tasks() {
        let moment = Duration::from_millis(5);
        let late = |read_at| tokio::time::timeout(moment, state_late(read_at));
        let left = moment * 4;
        let read_at = Instant::now() + left - STATE_PERIOD;
        while late(Some(read_at)).await.is_err() {}
        assert!(read_at.elapsed() >= STATE_PERIOD);
        assert!(late(None).await.is_err());
    }
}
