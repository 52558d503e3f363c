//! The high-water mark: the newest key period that an edge has sealed under. The edge never uses an
//! older period again.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

use bailiwick_types::{Jurisdiction, Timestamp};

use crate::lock;

/// Durable storage for the start of the newest key period that an edge has sealed under (its
/// high-water mark). It stops the edge from using an older period after a restart.
pub trait HighWater: Send + Sync + 'static {
    /// Returns the start of the newest key period that the edge has sealed under.
    fn mark(&self, jurisdiction: Jurisdiction) -> Option<Timestamp>;

    /// Durably records `begin` as the start of the newest key period in use. The edge calls this
    /// before it seals anything under that period.
    ///
    /// # Errors
    /// Returns the I/O error if the mark cannot be saved.
    fn raise(&self, jurisdiction: Jurisdiction, begin: Timestamp) -> std::io::Result<()>;
}

/// Remembers the newest key period in use in memory only, for callers that keep no state across
/// restarts.
#[derive(Default)]
pub struct MemoryHighWater {
    marks: Mutex<BTreeMap<Jurisdiction, Timestamp>>,
}

impl HighWater for MemoryHighWater {
    fn mark(&self, jurisdiction: Jurisdiction) -> Option<Timestamp> {
        lock(&self.marks).get(&jurisdiction).copied()
    }

    fn raise(&self, jurisdiction: Jurisdiction, begin: Timestamp) -> std::io::Result<()> {
        let mut marks = lock(&self.marks);
        let mark = marks.entry(jurisdiction).or_default();
        *mark = begin.max(*mark);
        Ok(())
    }
}

/// The start of the newest key period for which a vault has accepted a session, in microseconds, or
/// 0 before the first session.
///
/// Only an accepted period raises the mark. An edge whose clock is ahead picks a future period,
/// which vaults refuse. Marking that period would stop the edge from sealing until the period
/// began, even after its clock was corrected.
#[derive(Debug, Default)]
pub(crate) struct TakenPeriod(AtomicU64);

impl TakenPeriod {
    /// Records that a vault accepted a session in the period that starts at `begin`.
    pub(crate) fn note(&self, begin: Timestamp) {
        self.0.fetch_max(begin.micros(), Ordering::Relaxed);
    }

    /// Saves the newest key period that a vault has accepted to `high_water`, unless that already
    /// has the same or a newer period.
    ///
    /// # Errors
    /// Returns the I/O error if the mark cannot be saved.
    pub(crate) fn mark(
        &self,
        high_water: &dyn HighWater,
        jurisdiction: Jurisdiction,
    ) -> std::io::Result<()> {
        let taken = Timestamp(self.0.load(Ordering::Relaxed));
        if high_water.mark(jurisdiction).unwrap_or_default() < taken {
            high_water.raise(jurisdiction, taken)
        } else {
            Ok(())
        }
    }
}
