//! Lets a replica read its rows as they were at an earlier entry, at which a damaged replica has
//! stopped.
//!
//! Before each checkpoint, the replica keeps the store's previous durable state. That costs no
//! copy, because it only keeps old files from being removed. Any later state follows from it by
//! applying the log's entries in memory. A state is released soon after all members have passed the
//! next one. The newest stays until a quiet member has made its own next checkpoint.

use std::collections::VecDeque;
use std::io;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_storage::{DurableState, GroupLog, StoreView};
use bailiwick_types::NodeId;
use bailiwick_types::store::{StoreError, WriteStore};
use tokio::time::Instant;

use crate::hosted_group::HostedGroup;
use crate::options::RaftTimings;
use crate::raft::{Entry, LogId, entry};
use crate::storage::group_machine::{AppliedState, GroupMachine, apply_entry};

/// How long a state is kept for a member that is away or behind.
const LONGEST_KEEPING: Duration = Duration::from_mins(5);
/// A state is released once this many bytes of entries have been applied after it was kept.
const MOST_LATER_BYTES: u64 = 64 << 20;
/// The size in bytes of one read from the log.
const READ_BYTES: usize = 4 << 20;

struct PastState {
    state: Arc<DurableState>,
    /// The index of the first entry that the state lacks.
    next: u64,
    /// The replica's applied index when the state was kept. A later state serves all entries after
    /// it.
    until: u64,
    applied_bytes: u64,
    kept_at: Instant,
}

#[derive(Default)]
struct Kept {
    states: VecDeque<PastState>,
    /// The state that was computed last, because a repair asks for several ranges of it. It expires
    /// even while it is in use, because it keeps reading files that this replica may have mended
    /// since.
    computed: Option<(LogId, Arc<StoreView>, Instant)>,
    is_paused: bool,
}

/// The earlier states that one replica keeps.
#[derive(Default)]
pub(crate) struct PastStates(Mutex<Kept>);

impl PastStates {
    /// Releases all states, and keeps no new ones until [`PastStates::resume`].
    pub(crate) fn pause(&self) {
        *lock(&self.0) = Kept {
            is_paused: true,
            ..Kept::default()
        };
    }

    pub(crate) fn resume(&self) {
        lock(&self.0).is_paused = false;
    }
}

/// Why a replica cannot show its state at an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MissingState {
    /// It lacks the entry, or cannot apply an earlier one.
    NotReached,
    /// It has no earlier state any more, or not the entries since.
    Forgotten,
}

/// Reads consecutive entries from index `from` up to `end`, exclusive. Returns a first part if they
/// are large, and none if the log lacks the first. Blocks the thread.
pub(crate) fn read_entries(log: &GroupLog, from: u64, end: u64) -> io::Result<Vec<Entry>> {
    let records = log.read(from..end, READ_BYTES).map_err(io::Error::other)?;
    if records.first().is_none_or(|first| first.index != from) {
        return Ok(Vec::new());
    }
    records
        .iter()
        .map(|record| entry(&record.payload))
        .collect()
}

impl GroupMachine {
    /// Keeps the store's durable state, which a checkpoint is about to replace. Blocks the thread.
    pub(crate) fn keep_past_state(&self) {
        let mut kept = lock(&self.past_states().0);
        let state = Arc::new(self.store().durable_state());

        // A store that cannot read this row is of no use to another replica.
        let (false, Ok(applied)) = (kept.is_paused, AppliedState::load(state.view())) else {
            return;
        };

        let next = applied.next_index();
        kept.states.retain(|past| past.next < next);
        kept.states.push_back(PastState {
            state,
            next,
            until: self.applied_index(),
            applied_bytes: self.applied_bytes(),
            kept_at: Instant::now(),
        });

        let is_recent =
            |past: &PastState| self.applied_bytes() - past.applied_bytes <= MOST_LATER_BYTES;
        kept.states.retain(is_recent);
    }

    /// Returns a view of this replica's rows just after an entry. Blocks the thread.
    pub(super) fn view_after(
        &self,
        at: LogId,
        log: &GroupLog,
    ) -> Result<Arc<StoreView>, MissingState> {
        let current = Arc::new(self.store().durable_state());
        let mut states = vec![current];
        {
            let kept = lock(&self.past_states().0);
            if let Some((id, view, _)) = &kept.computed
                && *id == at
            {
                return Ok(view.clone());
            }
            states.extend(kept.states.iter().rev().map(|past| past.state.clone()));
        }

        let with_position = |state: Arc<DurableState>| {
            let applied = AppliedState::load(state.view()).ok()?;
            applied
                .last
                .is_none_or(|last| last.index <= at.index)
                .then_some((state, applied))
        };

        let earlier = states.into_iter().find_map(with_position);
        let (state, mut applied) = earlier.ok_or(MissingState::Forgotten)?;
        if applied.last != Some(at) && log.state().last < Some(at.index) {
            return Err(MissingState::NotReached);
        }

        let mut missing = MissingState::NotReached;
        let replay = |rows: &mut dyn WriteStore| {
            while applied.next_index() <= at.index {
                let entries = read_entries(log, applied.next_index(), at.index.saturating_add(1))
                    .map_err(|error| StoreError(error.to_string()))?;
                if entries.is_empty() {
                    missing = MissingState::Forgotten;
                    break;
                }

                for entry in &entries {
                    applied.last = Some(entry.log_id);
                    apply_entry(&mut applied, self.state_machine().as_ref(), rows, entry)?;
                }
            }

            Ok(())
        };

        let view = state.with_writes(replay).ok();

        // Logs that have the same entry also have the same ones before it.
        let view = Arc::new(view.filter(|_| applied.last == Some(at)).ok_or(missing)?);
        let mut kept = lock(&self.past_states().0);
        if !kept.is_paused {
            kept.computed = Some((at, view.clone(), Instant::now()));
        }

        Ok(view)
    }
}

impl HostedGroup {
    /// Releases the states that no member can need, after a round of comparison in which the nodes
    /// in `answered` replied. Each stays for at least two rounds, because a member that crashes
    /// goes back to its last checkpoint.
    pub(crate) fn release_past_states(&self, answered: &[NodeId], timings: &RaftTimings) {
        let least = 2 * timings.compare_period;
        let (_, members) = self.voters_and_members();
        let reached = |node: NodeId| match answered.contains(&node) {
            true => self.comparison.last(node),
            false => 0,
        };

        let others = members
            .into_iter()
            .filter(|node| *node != self.member.node());
        let everywhere = others.map(reached).min().unwrap_or(u64::MAX);
        let mut kept = lock(&self.machine.past_states().0);
        let newest = kept.states.back().map(|past| past.next);
        kept.states.retain(|past| {
            let age = past.kept_at.elapsed();
            age < least
                || (past.until > everywhere && age < LONGEST_KEEPING)
                || (Some(past.next) == newest && age < timings.quiet_checkpoint_period)
        });
        kept.computed
            .take_if(|(.., computed_at)| computed_at.elapsed() >= least);
    }
}
