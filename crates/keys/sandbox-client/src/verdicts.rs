//! Runs verifications in the background and remembers their results. An approver checks an order
//! many times, and must not stop following the log for a slow file.

use std::collections::VecDeque;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use bailiwick_locks::lock;
use bailiwick_types::Digest;
use bailiwick_types::seal::SealFailure;

/// The maximum number of children at a time. One slow order leaves room for the others.
const CHILDREN: usize = 2;
/// The number of results that are remembered. The busiest day has a few hundred orders.
const REMEMBERED: usize = 1024;
/// The pause before a verification that the machine could not finish is started again.
const RETRY: Duration = Duration::from_secs(2);

type Verdict = Result<Vec<u8>, SealFailure>;

/// The running and finished verifications, by the hash of their question.
pub(crate) struct Verdicts {
    state: Mutex<State>,
    changed: Condvar,
}

struct State {
    running: Vec<Digest>,
    finished: VecDeque<(Digest, Instant, Verdict)>,
}

impl State {
    fn verdict(&self, key: Digest) -> Option<Verdict> {
        let (_, at, verdict) = self.finished.iter().rfind(|(known, ..)| *known == key)?;
        let is_due_again = *verdict == Err(SealFailure::Pending) && at.elapsed() >= RETRY;
        (!is_due_again).then(|| verdict.clone())
    }
}

impl Verdicts {
    pub(crate) const fn new() -> Self {
        Self {
            state: Mutex::new(State {
                running: Vec::new(),
                finished: VecDeque::new(),
            }),
            changed: Condvar::new(),
        }
    }

    /// Returns the result for `key`, and starts `work` if there is none and none is being computed.
    /// Returns [`SealFailure::Pending`] after `patience`.
    pub(crate) fn wait_for(
        &'static self,
        key: Digest,
        patience: Duration,
        work: impl FnOnce() -> Verdict + Send + 'static,
    ) -> Verdict {
        let end = Instant::now() + patience;
        let mut work = Some(work);
        let mut state = self.lock();
        loop {
            if let Some(verdict) = state.verdict(key) {
                return verdict;
            }

            if state.running.len() < CHILDREN
                && !state.running.contains(&key)
                && let Some(work) = work.take()
            {
                std::thread::Builder::new()
                    .spawn(move || self.finish(key, work))
                    .map_err(|_| SealFailure::Pending)?;
                state.running.push(key);
            }

            let left = end.saturating_duration_since(Instant::now());
            if left.is_zero() {
                return Err(SealFailure::Pending);
            }

            (state, _) = self
                .changed
                .wait_timeout(state, left)
                .unwrap_or_else(PoisonError::into_inner);
        }
    }

    fn finish(&self, key: Digest, work: impl FnOnce() -> Verdict) {
        let verdict = catch_unwind(AssertUnwindSafe(work)).unwrap_or(Err(SealFailure::Crashed));
        let mut state = self.lock();
        state.running.retain(|running| *running != key);
        state.finished.retain(|(known, ..)| *known != key);
        if state.finished.len() == REMEMBERED {
            state.finished.pop_front();
        }
        state.finished.push_back((key, Instant::now(), verdict));
        self.changed.notify_all();
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use super::*;
    use crate::DEADLINE;

    #[test]
    fn a_slow_order_delays_no_other_and_only_a_fault_of_the_machine_is_retried() {
        static VERDICTS: Verdicts = Verdicts::new();
        let [slow, quick, unlucky] = [1, 2, 3].map(|number| Digest([number; 32]));
        let (finish, finished) = mpsc::channel::<()>();
        let stall = move || {
            finished.recv().expect("the test goes on");
            Err(SealFailure::TooSlow)
        };

        let good = || Ok(vec![1]);
        let pending = Err(SealFailure::Pending);
        assert_eq!(VERDICTS.wait_for(slow, Duration::ZERO, stall), pending);
        assert_eq!(VERDICTS.wait_for(quick, DEADLINE, good), good());

        let busy = || Err(SealFailure::Pending);
        assert_eq!(VERDICTS.wait_for(unlucky, DEADLINE, busy), pending);
        finish.send(()).expect("still running");
        std::thread::sleep(Duration::from_secs(2));
        assert_eq!(VERDICTS.wait_for(unlucky, DEADLINE, good), good());

        let remembered = VERDICTS.wait_for(slow, DEADLINE, good);
        assert_eq!(remembered, Err(SealFailure::TooSlow));
    }
}
