//! The state that a replica keeps so that it can be compared with the others: its running digest,
//! its current verdict, and a view of its store at a log index that all replicas have agreed on.

use std::io;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

use bailiwick_locks::lock;
use bailiwick_storage::{Disk, StoreView, write_snapshot_of};
use bailiwick_types::store::{ReadStore, StoreError, Table};
use tokio::sync::oneshot;

use crate::consistency::agreement::Agreement;
use crate::consistency::running_digest::{DigestPoint, RunningDigest, STRETCH, points_after};
use crate::raft::{decode, encode};
use crate::storage::group_machine::{APPLIED_TABLE, GroupMachine};

/// The table for rows that belong to this replica alone. Snapshots omit it, and installing a
/// snapshot removes it.
pub(crate) const OWN_TABLE: Table = Table::of_period(APPLIED_TABLE.kind, 1);
/// The key of the row with the replica's [`Agreement`]. A missing row means that it agrees.
const AGREEMENT_KEY: &[u8] = b"agreement";
/// The value of `Checks::stop` when no view of the store has been requested.
const NO_STOP_INDEX: u64 = u64::MAX;

/// How a replica handles the log entries that its leader sends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum EntryHandling {
    /// Entries are logged and applied. This is the normal mode.
    #[default]
    Applied,
    /// Entries are written to the log, but not applied yet.
    Kept,
    /// Entries are rejected.
    Refused,
}

/// A pending request for a view of the store at one log index.
struct ViewRequest {
    index: u64,
    sender: oneshot::Sender<StoreView>,
}

/// A replica's in-memory state for consistency checks.
pub(crate) struct Checks {
    /// The hash that the replica updates with each Raft log entry that it applies, or `None` if an
    /// earlier release stored the data without an up-to-date hash.
    running: Mutex<Option<RunningDigest>>,
    agreement: Mutex<Agreement>,
    /// The number of times that a snapshot has replaced the replica's data.
    generation: AtomicU64,
    /// The index of the first entry after the latest snapshot or the latest skipped entry.
    generation_start: AtomicU64,
    entries: Mutex<EntryHandling>,
    wanted: Mutex<Option<ViewRequest>>,
    /// The Raft log index at which a view of the store has been requested. It is kept in an atomic
    /// because it is checked for every entry.
    stop: AtomicU64,
}

/// Writes a snapshot file with all tables except the one that belongs to this replica alone.
pub(crate) fn write_content(
    disk: &dyn Disk,
    path: &str,
    metadata: &[u8],
    view: &dyn ReadStore,
) -> io::Result<()> {
    let mut tables = view.tables().map_err(io::Error::other)?;
    tables.retain(|table| *table != OWN_TABLE);
    write_snapshot_of(disk, path, metadata, view, &tables)
        .map(drop)
        .map_err(io::Error::other)
}

impl Checks {
    /// Loads a replica's state for consistency checks from a store that has applied all Raft log
    /// entries before index `next`.
    pub(crate) fn load(view: &dyn ReadStore, next: u64) -> io::Result<Self> {
        let running = RunningDigest::load(view, next).map_err(io::Error::other)?;
        let agreement = view
            .get(OWN_TABLE, AGREEMENT_KEY)
            .map_err(io::Error::other)?
            .map(|row| decode(&row))
            .transpose()?;
        Ok(Self {
            running: Mutex::new(running),
            agreement: Mutex::new(agreement.unwrap_or_default()),
            generation: AtomicU64::new(0),
            generation_start: AtomicU64::new(next),
            entries: Mutex::default(),
            wanted: Mutex::default(),
            stop: AtomicU64::new(NO_STOP_INDEX),
        })
    }

    pub(crate) fn running(&self) -> Option<RunningDigest> {
        *lock(&self.running)
    }

    pub(crate) fn set_running(&self, running: Option<RunningDigest>) {
        *lock(&self.running) = running;
    }

    /// Returns whether the replica agrees with the others of its group.
    pub(crate) fn agreement(&self) -> Agreement {
        *lock(&self.agreement)
    }

    /// Returns whether comparisons cover all of the replica's data: either its whole content was
    /// compared, or it has kept a running digest since the group was created.
    pub(crate) fn covers_all_data(&self) -> bool {
        self.running().is_some_and(|running| running.is_whole)
    }

    /// Returns how the replica currently handles the leader's entries.
    pub(crate) fn entries(&self) -> EntryHandling {
        *lock(&self.entries)
    }

    pub(crate) fn set_entries(&self, entries: EntryHandling) {
        *lock(&self.entries) = entries;
    }

    /// Notes that the replica's content before entry `next` has come from a snapshot, or from
    /// entries that it had skipped.
    pub(crate) fn begin_generation(&self, next: u64) {
        self.generation_start.store(next, Ordering::Release);
        self.generation.fetch_add(1, Ordering::AcqRel);
    }

    /// Returns the index of the first entry that is applied in the present generation.
    pub(crate) fn generation_start(&self) -> u64 {
        self.generation_start.load(Ordering::Acquire)
    }

    /// Returns a counter that increases whenever a snapshot replaces the replica's content, or a
    /// damaged replica has caught up.
    pub(crate) fn generation(&self) -> u64 {
        self.generation.load(Ordering::Acquire)
    }

    /// Returns whether the store transaction must end after entry `index`, because a view of the
    /// store at that entry has been requested.
    pub(crate) fn stops_at(&self, index: u64) -> bool {
        self.stop.load(Ordering::Acquire) == index
    }
}

impl GroupMachine {
    /// Returns the verdict by which the replica acts, and which it reports to others. A damaged
    /// replica counts as differing.
    pub(crate) fn standing(&self) -> Agreement {
        let agreement = self.checks().agreement();
        planted!(ServedDamage => return agreement);
        if agreement.serves() && self.is_damaged() {
            let index = self.applied_index();
            return Agreement::Differs { index };
        }
        agreement
    }

    /// Returns whether the replica may serve its group. It must not be damaged, and either no other
    /// replica is known to differ, or this one is on the majority's side or was chosen by an
    /// operator.
    pub(crate) fn serves(&self) -> bool {
        self.standing().serves()
    }

    /// Returns the log index at which this replica was found to be damaged or to differ from
    /// others, or `None` while it serves.
    pub(crate) fn differs_at(&self) -> Option<u64> {
        self.standing().differs_at()
    }

    /// Returns the hashes of the Raft log entries applied after index `after`, in ascending order:
    /// one for the end of each run of 64 entries, and one for the last applied entry.
    pub(crate) fn points_after(&self, after: u64) -> io::Result<Vec<DigestPoint>> {
        let last = self.checks().running().and_then(|running| running.point());
        let applied = self.applied_index();
        let mut points = if after / STRETCH < applied.saturating_add(1) / STRETCH {
            match points_after(&self.view(), after) {
                Err(_) if self.is_damaged() => Vec::new(),
                points => points?,
            }
        } else {
            Vec::new()
        };
        let known = points.last().map_or(after, |point| point.index);
        points.extend(last.filter(|last| last.index > known));
        Ok(points)
    }

    /// Requests a view of the store at log index `index`, which is delivered once that entry has
    /// been applied. Fails with the applied index if the replica is already past it.
    pub(crate) fn view_at(&self, index: u64) -> Result<oneshot::Receiver<StoreView>, u64> {
        let (sender, view) = oneshot::channel();
        let checks = self.checks();
        *lock(&checks.wanted) = Some(ViewRequest { index, sender });
        checks.stop.store(index, Ordering::Release);
        // From now on the task that applies entries sees the request. But it may have applied the
        // entry just before, so check once here.
        self.hand_over_view();
        match self.applied_index() {
            applied if applied > index => Err(applied),
            _ => Ok(view),
        }
    }

    /// Delivers the requested view if the store is at exactly the requested index, and drops the
    /// request if the store is past it. Called between transactions, and by [`Self::view_at`].
    pub(crate) fn hand_over_view(&self) {
        let checks = self.checks();
        let mut wanted = lock(&checks.wanted);
        if wanted
            .as_ref()
            .is_none_or(|wanted| wanted.index > self.applied_index())
        {
            return;
        }

        checks.stop.store(NO_STOP_INDEX, Ordering::Release);
        let view = self.view();
        let is_there = |wanted: &ViewRequest| {
            let applied = crate::storage::group_machine::AppliedState::load(&view);
            applied.is_ok_and(|applied| applied.next_index() == wanted.index + 1)
        };
        if let Some(wanted) = wanted.take().filter(is_there) {
            // The requester may have stopped waiting.
            let _ = wanted.sender.send(view);
        }
    }

    /// Durably saves whether the replica agrees with the rest of its group, so that a diverged
    /// replica does not serve again after a restart. Blocks the thread.
    pub(crate) fn save_agreement(&self, agreement: Agreement) -> io::Result<()> {
        self.store()
            .write(|rows| match agreement {
                Agreement::Agrees => rows.delete(OWN_TABLE, AGREEMENT_KEY),
                _ => {
                    let row = encode(&agreement).map_err(|error| StoreError(error.to_string()))?;
                    rows.put(OWN_TABLE, AGREEMENT_KEY, &row)
                }
            })
            .map_err(io::Error::other)?;
        *lock(&self.checks().agreement) = agreement;
        self.store().checkpoint().map_err(io::Error::other)
    }

    /// Records that the whole content has been compared. Must not run concurrently with applying
    /// entries. Blocks the thread.
    pub(crate) fn mark_compared(&self) -> io::Result<()> {
        let Some(running) = self.checks().running() else {
            return Ok(());
        };
        let whole = running.with_contents_compared();
        self.store()
            .write(|rows| whole.save(rows))
            .map_err(io::Error::other)?;
        self.checks().set_running(Some(whole));
        Ok(())
    }

    /// Resets the consistency checks after a snapshot has replaced the store's content. Blocks the
    /// thread.
    pub(crate) fn begin_checks(&self, next: u64) -> io::Result<()> {
        let view = self.view();
        // A snapshot that an earlier release stored can include the sender's own rows, so remove
        // those.
        let tables = view.tables().map_err(io::Error::other)?;
        if tables.contains(&OWN_TABLE) {
            self.store()
                .write(|rows| rows.drop_table(OWN_TABLE))
                .map_err(io::Error::other)?;
        }
        let running = RunningDigest::load(&view, next).map_err(io::Error::other)?;
        let checks = self.checks();
        checks.set_running(running);
        *lock(&checks.agreement) = Agreement::Agrees;
        checks.begin_generation(next);
        Ok(())
    }
}
