//! Remembers which cases have changed, so that the backup need not copy the others again.

use std::collections::BTreeSet;
use std::sync::MutexGuard;

use bailiwick_case::Cases;
use bailiwick_locks::lock;
use bailiwick_types::{Digest, RequestId};

use super::Inbox;

/// Cases and lone parts that have been saved or deleted.
#[derive(Default)]
pub(crate) struct ChangedIds {
    pub(crate) cases: BTreeSet<Digest>,
    pub(crate) parts: BTreeSet<RequestId>,
}

impl ChangedIds {
    pub(crate) fn count(&self) -> usize {
        self.cases.len() + self.parts.len()
    }

    pub(crate) fn add(&mut self, other: Self) {
        self.cases.extend(other.cases);
        self.parts.extend(other.parts);
    }
}

impl Inbox {
    /// The caller must have locked the cases.
    pub(super) fn changed(&self) -> MutexGuard<'_, ChangedIds> {
        lock(&self.changed)
    }

    /// Reads the cases like [`Self::look`], with what has changed since the last such call. Only
    /// the backup's one writer may call this.
    pub(crate) fn look_at_changes<T>(&self, read: impl FnOnce(&Cases, ChangedIds) -> T) -> T {
        let cases = self.lock();
        let changed = std::mem::take(&mut *self.changed());
        read(&cases, changed)
    }
}
