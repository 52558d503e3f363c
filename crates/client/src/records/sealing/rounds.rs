//! Decides when small blocks are sent.
//!
//! A block has a fixed cost: a signature, messages, and a sync on every replica. An idle edge sends
//! records at once. A busy one sends the small blocks of all its groups in rounds, so that they have
//! more records, and so that a vault syncs several of them together.
//!
//! A round waits for the blocks of the previous one. It also waits for the callers that have just got
//! their answers, because busy callers send again at once. They would otherwise stay in two groups
//! that take turns, with twice as many blocks. A block waits at most 24 ms in all.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::Instant;

/// The longest time from one round to the next. Within one region, blocks are stored sooner.
const LINGER: Duration = Duration::from_millis(24);

/// The rounds in which one or more queues send their blocks. Clones share them.
#[derive(Clone)]
pub(crate) struct Rounds(watch::Sender<Round>);

impl Rounds {
    pub(super) fn new(linger: Duration) -> Self {
        Self(watch::Sender::new(Round::begin(linger)))
    }
}

impl Default for Rounds {
    fn default() -> Self {
        Self::new(LINGER)
    }
}

/// The state of the latest round.
#[derive(Clone, Copy)]
pub(super) struct Round {
    linger: Duration,
    begun_at: Instant,
    /// The number of its blocks that have no answer yet.
    in_flight: usize,
    /// Whether one of its blocks had several batches. Otherwise there may be only one caller.
    has_several_callers: bool,
    /// The number of its batches that were answered, less those that have arrived since.
    awaited: usize,
    answered_at: Instant,
}

impl Round {
    fn begin(linger: Duration) -> Self {
        let now = Instant::now();
        Self {
            linger,
            begun_at: now,
            in_flight: 0,
            has_several_callers: false,
            awaited: 0,
            answered_at: now,
        }
    }

    /// Returns the time at which a block that was queued at `queued_at` begins the next round.
    fn departure(self, queued_at: Instant) -> Instant {
        let latest = self.begun_at + self.linger;
        if self.in_flight > 0 {
            latest
        } else if self.awaited > 0 && self.has_several_callers {
            // Waiting for callers is worth about as much time as a further round would take.
            let patience = (self.answered_at - self.begun_at).max(self.linger / 12);
            latest.min(self.answered_at + patience)
        } else {
            queued_at
        }
    }
}

/// One queue's part in the rounds. A group that is far away or stuck gets rounds of its own, so that
/// it does not delay the others.
pub(super) struct Pace {
    shared: Rounds,
    own: Rounds,
    /// The start of the round of the queue's last block.
    last_round: Option<Instant>,
    /// Whether the queue's last block took longer than a round may.
    is_slow: Arc<AtomicBool>,
}

impl Pace {
    pub(super) fn new(shared: Rounds) -> Self {
        let own = Rounds::new(shared.0.borrow().linger);
        Self {
            shared,
            own,
            last_round: None,
            is_slow: Arc::default(),
        }
    }

    fn rounds(&self) -> &Rounds {
        if self.is_slow.load(Ordering::Relaxed) {
            &self.own
        } else {
            &self.shared
        }
    }

    /// Returns a receiver that wakes when a round begins, and when all of its blocks are answered.
    pub(super) fn watch(&self) -> watch::Receiver<Round> {
        self.rounds().0.subscribe()
    }

    /// Returns whether a block still belongs to a round that has begun. A lone caller's blocks do,
    /// although it queues them one after the other.
    fn joins(&self, round: &Round, queued_at: Instant) -> bool {
        let is_open = round.in_flight > 0 && !round.has_several_callers;
        queued_at <= round.begun_at || (is_open && self.last_round != Some(round.begun_at))
    }

    /// Returns the time at which a small block is sent whose first batch came at `queued_at`.
    pub(super) fn departure(&self, queued_at: Instant) -> Instant {
        let round = *self.rounds().0.borrow();
        if self.joins(&round, queued_at) {
            queued_at
        } else {
            round.departure(queued_at)
        }
    }

    /// Notes that a batch has arrived. The queue that took it decides whether a round begins.
    pub(super) fn note_arrival(&self) {
        self.rounds().0.send_if_modified(|round| {
            round.awaited = round.awaited.saturating_sub(1);
            false
        });
    }

    /// Counts a block as in flight. It begins a new round, unless it joins the latest.
    pub(super) fn send(&mut self, queued_at: Instant, batches: usize) -> InFlight {
        let rounds = self.rounds().clone();
        let mut begun_at = queued_at;
        rounds.0.send_if_modified(|round| {
            let is_first = !self.joins(round, queued_at);
            if is_first {
                *round = Round::begin(round.linger);
            }
            round.in_flight += 1;
            round.has_several_callers |= batches > 1;
            begun_at = round.begun_at;
            is_first
        });
        self.last_round = Some(begun_at);
        InFlight {
            rounds,
            begun_at,
            batches,
            is_slow: self.is_slow.clone(),
        }
    }
}

/// Counts a block as in flight until it is dropped.
pub(super) struct InFlight {
    rounds: Rounds,
    /// The start of the block's round.
    begun_at: Instant,
    batches: usize,
    is_slow: Arc<AtomicBool>,
}

impl Drop for InFlight {
    fn drop(&mut self) {
        self.rounds.0.send_if_modified(|round| {
            let is_slow = self.begun_at.elapsed() > round.linger;
            self.is_slow.store(is_slow, Ordering::Relaxed);
            if round.begun_at != self.begun_at {
                return false;
            }
            round.in_flight = round.in_flight.saturating_sub(1);
            round.awaited += self.batches;
            round.answered_at = Instant::now();
            round.in_flight == 0
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a time that is later than every earlier reading of the clock.
    fn later() -> Instant {
        std::thread::sleep(Duration::from_micros(10));
        Instant::now()
    }

    #[test]
    fn a_slow_group_delays_the_others_only_once() {
        let rounds = Rounds::default();
        let (mut far, mut near) = (Pace::new(rounds.clone()), Pace::new(rounds.clone()));
        let departure = |queued_at| rounds.0.borrow().departure(queued_at);
        let stuck = far.send(later(), 2);
        assert_eq!(departure(later()), stuck.begun_at + LINGER);

        drop(near.send(later(), 1));
        let now = later();
        assert_eq!(
            departure(now),
            now,
            "the stuck block is of an earlier round"
        );

        std::thread::sleep(2 * LINGER);
        drop(stuck);
        let next = far.send(later(), 1);
        let now = later();
        assert_eq!(departure(now), now, "the slow group has its own rounds");
        assert_eq!(far.departure(now), next.begun_at + LINGER);
    }
}
