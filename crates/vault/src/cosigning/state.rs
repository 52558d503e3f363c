//! What the leader of a home group and its approvers share in memory: rounds of cosigning, who is busy, and signals
//! that something is new.

use std::collections::BTreeMap;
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

/// Members are asked again for the values of one request at most so often, and only for so long: whoever attends this node
/// later sends what it has anyway.
const ASK_AGAIN: Duration = Duration::from_secs(60);

/// What is known only while this node leads the group.
#[derive(Default)]
pub(crate) struct CosigningState {
    pub(super) rounds: Rounds,
    /// Which voters the approvers trust, without the cosigners: [`Cosigning::trust`] has both.
    pub(crate) trust: VoterTrust,
    pub(super) busy: BusyCosigners,
    /// What [`Self::wanted`] gives, with older ones.
    wanted: BTreeMap<RequestId, Instant>,
    /// Grows when approvers have something new to do besides cosigning.
    pub(super) state_version: u64,
    /// Whether a checkpoint is about to be published.
    pub(crate) publishing: bool,
    /// The round event that was sent last, by the round's number and how many leaves the member had. Members mostly have
    /// the same leaves, and get the same event.
    pub(super) cached_round: Option<((u64, u64), Bytes)>,
}

impl CosigningState {
    /// Requests whose members are asked again for what they have released, and since when.
    pub(super) fn wanted(&mut self) -> &mut BTreeMap<RequestId, Instant> {
        self.wanted.retain(|_, since| since.elapsed() < ASK_AGAIN);
        &mut self.wanted
    }
}

/// Everything about cosigning one home group's log.
#[derive(Default)]
pub(crate) struct Cosigning {
    state: Mutex<CosigningState>,
    /// When this node last gave leadership away for lack of trust.
    last_transfer: Mutex<Option<Instant>>,
    /// What successors need of old sessions.
    pub(crate) resupply: ResupplyQueue,
    pub(crate) seats: SeatCache,
    /// Wakes approvers' streams and the task that asks witnesses.
    news: watch::Sender<u64>,
    /// Wakes the driver for what it does not see in the log; it then wakes the others.
    pub(super) driver: Notify,
}

impl Cosigning {
    pub(crate) fn state(&self) -> MutexGuard<'_, CosigningState> {
        lock(&self.state)
    }

    pub(super) fn notify(&self) {
        self.news.send_modify(|count| *count += 1);
    }

    /// The latest cosigned checkpoint, for approvers, who verify every signature themselves: its size
    /// and note.
    pub(super) fn latest_complete(&self) -> Option<(u64, String)> {
        self.state().rounds.latest_complete().cloned()
    }

    /// The latest cosigned checkpoint for everybody else: only with verified signatures.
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
            // Signatures that came meanwhile may make up for the false ones.
            self.notify();
        }
    }

    /// Forgets everything, because this node does not lead any more.
    pub(crate) fn reset(&self) {
        let mut state = self.state();
        state.rounds.reset();
        state.trust = VoterTrust::default();
        state.busy = BusyCosigners::default();
        state.wanted.clear();
        state.cached_round = None;
        drop(state);
        self.notify();
    }

    /// Signals every change.
    pub(super) fn subscribe(&self) -> watch::Receiver<u64> {
        self.news.subscribe()
    }

    /// Has the log cosigned again at its present size, so that a checkpoint with a present date can be
    /// published.
    pub(crate) fn refresh(&self) {
        let mut state = self.state();
        state.rounds.refresh();
        state.publishing = true;
        drop(state);
        self.driver.notify_one();
        // Witnesses are asked to sign what is published.
        self.notify();
    }

    /// Which voters the approvers trust.
    pub(crate) fn trust(&self) -> VoterTrust {
        let state = self.state();
        let mut trust = state.trust.clone();
        trust.cosigners = state.rounds.cosigners().clone();
        trust
    }

    /// Whether a leader that approvers do not trust may transfer leadership now. If so, that counts as
    /// an attempt.
    pub(crate) fn may_transfer(&self, pause: Duration) -> bool {
        let mut last = lock(&self.last_transfer);
        let may = last.is_none_or(|last| last.elapsed() >= pause);
        if may {
            *last = Some(Instant::now());
        }
        may
    }

    /// Asks members again for what they have released: its recipient has come, and some members' partials are gone.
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

    /// Whether a member may skip checkpoints while others cosign.
    pub(super) fn may_idle(&self, seat: (Role, Slot)) -> bool {
        let state = self.state();
        let cosigners = state.rounds.cosigners();
        state.busy.may_idle(seat, cosigners, Instant::now())
    }

    /// The checkpoint of `size` leaves, which is published next, once enough members have cosigned it.
    pub(crate) fn publication(&self, size: u64) -> Option<String> {
        self.state()
            .rounds
            .publication()
            .filter(|pending| pending.size() == size)
            .map(|pending| pending.verified().to_text())
    }

    /// Takes a member's cosignature.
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
            // Approvers start to cosign before the first call for keys has named them. That is no fault.
            Err(_) if !has_members => {}
            Err(error) => tracing::warn!(%role, %slot, %error, "cosignature rejected"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A recipient who waits asks every second.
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
