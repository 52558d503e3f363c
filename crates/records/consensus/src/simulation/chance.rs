//! The simulation's only source of randomness. It is seeded and used in the order of events, so
//! that a seed reproduces a run.

use std::ops::Range;
use std::sync::Mutex;
use std::time::Duration;

use bailiwick_locks::lock;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

/// A random number generator that is determined by the simulation's seed.
pub(super) struct SeededRandom(Mutex<StdRng>);

impl SeededRandom {
    pub(super) fn new(seed: u64) -> Self {
        Self(Mutex::new(StdRng::seed_from_u64(seed)))
    }

    fn draw<T>(&self, draw: impl FnOnce(&mut StdRng) -> T) -> T {
        draw(&mut lock(&self.0))
    }

    pub(super) fn within(&self, range: Range<u64>) -> u64 {
        self.draw(|rng| rng.random_range(range))
    }

    /// Returns `true` with a probability of one in `times`.
    pub(super) fn one_in(&self, times: u64) -> bool {
        self.within(0..times) == 0
    }

    /// Returns `true` with a probability of `of` in 1,000.
    pub(super) fn permille(&self, of: u64) -> bool {
        self.within(0..1000) < of
    }

    /// Draws a duration from `range`, log-uniformly, so that each order of magnitude is equally
    /// likely.
    pub(super) fn time(&self, range: &Range<Duration>) -> Duration {
        let low = range.start.as_secs_f64().max(1e-6);
        let high = range.end.as_secs_f64();
        if high <= low {
            return range.start;
        }
        let at = self.draw(|rng| rng.random_range(0.0..1.0));
        Duration::from_secs_f64(low * (high / low).powf(at))
    }

    pub(super) fn pick<'a, T>(&self, all: &'a [T]) -> Option<&'a T> {
        let last = u64::try_from(all.len()).ok().filter(|length| *length > 0)?;
        all.get(usize::try_from(self.within(0..last)).ok()?)
    }

    /// Returns a random subset of `all` in random order, which is empty only if `all` is.
    pub(super) fn some<T: Copy>(&self, all: &[T]) -> Vec<T> {
        let mut left = all.to_vec();
        let mut some = Vec::new();
        while !left.is_empty() && (some.is_empty() || self.one_in(2)) {
            let at = self.within(0..left.len() as u64);
            some.push(left.swap_remove(at as usize));
        }
        some
    }
}
