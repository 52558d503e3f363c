//! Keeps the record stores of all groups on a node within one budget for their new rows, and one
//! for their Bloom filters. [`crate::HostOptions::set_memory_budget`] divides the node's memory.
//!
//! When the rows take two thirds of their budget, the group with the most writes them to disk. A
//! checkpoint has a fixed cost, so the largest one frees the most memory for it. If the rows fill
//! the budget all the same, the groups with more than the average wait for the disk.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use bailiwick_locks::lock;
use tokio::time::sleep;

use crate::host::Host;
use crate::storage::group_machine::{GroupMachine, WeakMachine, run_blocking};

/// The time over which a filter's lookups are counted while the filters exceed their budget.
const FILTER_PERIOD: Duration = Duration::from_secs(10);

/// The memory for the rows that a node's groups have not written to disk yet.
pub(crate) struct RowBudget {
    limit_bytes: AtomicUsize,
    used_bytes: AtomicUsize,
    machines: Mutex<Vec<WeakMachine>>,
}

impl RowBudget {
    pub(crate) fn new(limit_bytes: usize) -> Arc<Self> {
        Arc::new(Self {
            limit_bytes: AtomicUsize::new(limit_bytes),
            used_bytes: AtomicUsize::new(0),
            machines: Mutex::default(),
        })
    }

    pub(crate) fn set_limit(&self, bytes: usize) {
        self.limit_bytes.store(bytes, Ordering::Relaxed);
    }

    fn limit(&self) -> usize {
        self.limit_bytes.load(Ordering::Relaxed)
    }

    /// Adds a group, and returns the share in which it counts its rows.
    pub(super) fn join(self: &Arc<Self>, machine: WeakMachine) -> RowShare {
        let mut machines = lock(&self.machines);
        machines.retain(WeakMachine::is_open);
        machines.push(machine);
        RowShare {
            budget: self.clone(),
            bytes: AtomicUsize::new(0),
        }
    }
}

/// One group's part of a [`RowBudget`].
pub(super) struct RowShare {
    budget: Arc<RowBudget>,
    bytes: AtomicUsize,
}

impl RowShare {
    pub(super) fn bytes(&self) -> usize {
        self.bytes.load(Ordering::Relaxed)
    }

    pub(super) fn set_bytes(&self, bytes: usize) {
        // Add first, so that the total never falls below zero.
        self.budget.used_bytes.fetch_add(bytes, Ordering::AcqRel);
        let before = self.bytes.swap(bytes, Ordering::AcqRel);
        self.budget.used_bytes.fetch_sub(before, Ordering::AcqRel);
    }

    /// Returns the group that should write its rows to disk now, if any. It may be doing so
    /// already.
    pub(super) fn group_to_checkpoint(&self) -> Option<GroupMachine> {
        let budget = &self.budget;
        if budget.used_bytes.load(Ordering::Relaxed) < budget.limit() / 3 * 2 {
            return None;
        }
        lock(&budget.machines)
            .iter()
            .filter_map(WeakMachine::upgrade)
            .max_by_key(GroupMachine::counted_row_bytes)
    }

    /// Returns whether this group must write its rows to disk before it applies more entries.
    pub(super) fn must_wait(&self) -> bool {
        let used = self.budget.used_bytes.load(Ordering::Relaxed);
        used >= self.budget.limit() && self.bytes() * lock(&self.budget.machines).len() >= used
    }
}

impl Drop for RowShare {
    fn drop(&mut self) {
        self.set_bytes(0);
    }
}

/// Frees the filters that are rarely used whenever all filters exceed their budget, until the host
/// is dropped. Busy filters stay in any case, because each lookup would otherwise read a page of
/// each run.
pub(crate) async fn limit_filters(host: Weak<Host>) {
    loop {
        sleep(FILTER_PERIOD).await;
        let Some(host) = host.upgrade() else { return };
        let limited = run_blocking(move || {
            let groups = host.all();
            let stores = || groups.iter().map(|group| group.machine.store());
            let used: usize = stores().map(|store| store.filter_bytes()).sum();
            if used > host.options().filter_bytes_among(groups.len()) {
                stores().for_each(|store| store.drop_idle_filters());
            }
            Ok(())
        });
        if let Err(error) = limited.await {
            tracing::error!(%error, "freeing the filters failed");
        }
    }
}
