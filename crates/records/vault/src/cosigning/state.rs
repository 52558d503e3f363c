//! The in-memory state that a home group's leader shares between its approvers' streams: the rounds
//! of cosigning, the busy approvers, and the signals that announce changes.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_types::{RequestId, Role, Slot};
use bytes::Bytes;
use tokio::sync::{Notify, watch};
use tokio::time::Instant;

use super::idle_cosigners::BusyCosigners;
use super::rounds::Rounds;
use crate::access::seats::SeatCache;
use crate::keys::resupply::ResupplyQueue;
use crate::lock;
use crate::placement::leadership::VoterTrust;

/// The minimum interval between two calls on approvers to resend a request's partials, and how long
/// such a call stays active. An approver that connects later resends its partials anyway.
const ASK_AGAIN: Duration = Duration::from_mins(1);

/// The cosigning state that exists only while this vault leads the group.
#[derive(Default)]
pub(crate) struct CosigningState {
    pub(super) rounds: Rounds,
    /// The indices of the latest leaves that a second voter has confirmed to this leader.
    pub(super) confirmed: Range<u64>,
    /// The voters that each approver trusts. Its list of cosigners is empty, and
    /// [`Cosigning::trust`] fills that in.
    pub(crate) trust: VoterTrust,
    pub(super) busy: BusyCosigners,
    /// The requests that [`Self::wanted`] returns, plus expired entries that have not been removed
    /// yet.
    wanted: BTreeMap<RequestId, Instant>,
    /// A counter that increases whenever approvers have a new task other than cosigning.
    pub(super) state_version: u64,
    /// Whether a checkpoint is about to be published.
    pub(crate) publishing: bool,
    /// The last encoded message with a checkpoint to cosign, keyed by the number of its round of
    /// cosigning and the number of leaves that the approver had. Approvers usually have the same
    /// leaves, and so can be sent the same message.
    pub(super) cached_round: Option<((u64, u64), Bytes)>,
}

impl CosigningState {
    /// Returns the requests for which approvers are being asked to resend their partials, each with
    /// the time of asking.
    pub(super) fn wanted(&mut self) -> &mut BTreeMap<RequestId, Instant> {
        self.wanted.retain(|_, since| since.elapsed() < ASK_AGAIN);
        &mut self.wanted
    }
}

/// The shared state and signals for cosigning one home group's audit log.
#[derive(Default)]
pub(crate) struct Cosigning {
    state: Mutex<CosigningState>,
    /// The time at which this vault last tried to hand over leadership because approvers do not
    /// trust it.
    last_transfer: Mutex<Option<Instant>>,
    /// The queue of successors' requests for their parts of old sessions.
    pub(crate) resupply: ResupplyQueue,
    pub(crate) seats: SeatCache,
    /// Wakes approvers' streams and the task that asks witnesses.
    news: watch::Sender<u64>,
    /// Wakes the task that starts cosigning checkpoints, for changes that do not appear in the log.
    /// That task then wakes the approvers' streams.
    pub(super) driver: Notify,
}

impl Cosigning {
    pub(crate) fn state(&self) -> MutexGuard<'_, CosigningState> {
        lock(&self.state)
    }

    pub(super) fn notify(&self) {
        self.news.send_modify(|count| *count += 1);
    }

    /// Returns the size and text of the latest cosigned checkpoint, including unverified
    /// signatures. It is for approvers, which verify every signature themselves.
    pub(super) fn latest_complete(&self) -> Option<(u64, String)> {
        self.state().rounds.latest_complete().cloned()
    }

    /// Returns the size and text of the latest cosigned checkpoint with only verified signatures.
    /// It is for all readers other than approvers.
    pub(crate) fn cosigned(&self) -> Option<(u64, String)> {
        self.verify();
        self.state().rounds.latest_verified().cloned()
    }

    /// Verifies the signatures of the latest cosigned checkpoint that were counted unverified.
    pub(super) fn verify(&self) {
        let forgers = self.state().rounds.verify();
        for (role, slot) in &forgers {
            tracing::warn!(%role, %slot, "invalid cosignature: from now on this member's are verified before they count");
        }
        if !forgers.is_empty() {
            // Signatures that arrived in the meantime may make up for the invalid ones.
            self.notify();
        }
    }

    /// Clears the state, because this vault is no longer the leader.
    pub(crate) fn reset(&self) {
        let mut state = self.state();
        state.rounds.reset();
        state.confirmed = 0..0;
        state.trust = VoterTrust::default();
        state.busy = BusyCosigners::default();
        state.wanted.clear();
        state.cached_round = None;
        drop(state);
        self.notify();
    }

    /// Returns a receiver that is notified of every change.
    pub(super) fn subscribe(&self) -> watch::Receiver<u64> {
        self.news.subscribe()
    }

    /// Asks for the log's current checkpoint to be cosigned again, so that it can be published with
    /// the current date.
    pub(crate) fn refresh(&self) {
        let mut state = self.state();
        state.rounds.refresh();
        state.publishing = true;
        drop(state);
        self.driver.notify_one();
        // Wake the task that asks witnesses to sign the checkpoint for publication.
        self.notify();
    }

    /// Returns which voters the approvers trust, together with the current cosigners.
    pub(crate) fn trust(&self) -> VoterTrust {
        let state = self.state();
        let mut trust = state.trust.clone();
        trust.cosigners = state.rounds.cosigners().clone();
        trust
    }

    /// Returns whether a leader that approvers do not trust may try to hand over leadership now.
    /// Returning `true` counts as an attempt, and blocks the next for `pause`.
    pub(crate) fn may_transfer(&self, pause: Duration) -> bool {
        let mut last = lock(&self.last_transfer);
        let may = last.is_none_or(|last| last.elapsed() >= pause);
        if may {
            *last = Some(Instant::now());
        }
        may
    }

    /// Asks approvers to resend their partials for a request, because its recipient has arrived and
    /// the leader no longer has all of them.
    pub(crate) fn ask_again(&self, request: RequestId) {
        let mut state = self.state();
        if state.wanted().contains_key(&request) {
            return;
        }
        state.wanted.insert(request, Instant::now());
        state.state_version += 1;
        drop(state);
        self.notify();
    }

    /// Returns whether an approver may skip checkpoints while others cosign them.
    pub(super) fn may_idle(&self, seat: (Role, Slot)) -> bool {
        let state = self.state();
        let cosigners = state.rounds.cosigners();
        state.busy.may_idle(seat, cosigners, Instant::now())
    }

    /// Returns the text of the checkpoint to be published next, if it has `size` leaves and enough
    /// approvers have cosigned it.
    pub(crate) fn publication(&self, size: u64) -> Option<String> {
        self.state()
            .rounds
            .publication()
            .filter(|pending| pending.size() == size)
            .map(|pending| pending.verified().to_text())
    }

    /// Adds an approver's cosignature, and wakes the approvers' streams if the checkpoint now has
    /// enough.
    pub(super) fn add_cosignature(&self, role: Role, slot: Slot, size: u64, line: &str) {
        let mut state = self.state();
        let joined = state.rounds.add_cosignature(role, slot, size, line);
        let has_found = state.rounds.has_unreported_forgers();
        let has_members = !state.rounds.cosigners().members.is_empty();
        drop(state);
        if has_found {
            self.verify();
        }

        match joined {
            Ok(true) => {
                self.notify();
                self.driver.notify_one();
            }
            Ok(false) => {}
            // Approvers start cosigning before the first draft of a key certificate has named them,
            // which is not a fault.
            Err(_) if !has_members => {}
            Err(error) => tracing::warn!(%role, %slot, %error, "cosignature rejected"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A waiting recipient asks every second, but approvers are asked at most once per `ASK_AGAIN`.
    #[test]
    fn members_are_asked_again_once_in_a_while() {
        let cosigning = Cosigning::default();
        let asked = |request| {
            cosigning.ask_again(RequestId([request; 32]));
            cosigning.state().state_version
        };
        assert_eq!([asked(1), asked(1), asked(2), asked(1)], [1, 1, 2, 2]);
        let long_ago = Instant::now().checked_sub(ASK_AGAIN);
        for since in cosigning.state().wanted.values_mut() {
            *since = long_ago.expect("a minute ago");
        }
        let is_over = cosigning.state().wanted().is_empty();
        assert!(is_over, "whoever attends later is asked for none");
        assert_eq!(asked(1), 3);
        assert_eq!(cosigning.state().wanted.len(), 1);
    }
}
