//! Keeps the Raft log's entries until they are in a backup, and reads them for the next increment.
//!
//! The leader tells the other members how far each increment reaches, so that any of them can
//! continue the backup. The wait is bounded by [`crate::HostOptions::backup_bytes`], by the disk's
//! space, and by the time limit of an [erasure](super::forget). A group whose entries are gone
//! needs a new base.

use std::collections::BTreeMap;
use std::io;
use std::ops::Range;
use std::sync::Mutex;
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_storage::{GroupLog, LogRecord};
use bailiwick_types::{GroupId, NodeId};
use bytes::Bytes;
use openraft::async_runtime::WatchReceiver;
use openraft::{ChangeMembers, EmptyNode};

use crate::error::with_causes;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::options::Fatal;
use crate::raft::{LogId, decode, entry, log_id};
use crate::repair::member_calls::MemberCall;
use crate::space::Space;
use crate::storage::group_machine::GroupMachine;
use crate::storage::log_store::READ_BYTES;

/// How long the leader waits for a member to take note of an increment.
const CALL_DEADLINE: Duration = Duration::from_secs(5);

/// The part of one replica's log that its backup may need.
pub(crate) struct BackupMark {
    is_enabled: bool,
    state: Mutex<State>,
}

struct State {
    /// The last entry that the log need not keep for the backup.
    released: u64,
    /// The replica's applied index when the process started, or when its content was last replaced.
    applied_at_start: u64,
    /// The number of such replacements.
    generation: u64,
    /// Whether the content was replaced since the process started.
    is_replaced: bool,
}

impl BackupMark {
    pub(crate) fn new(is_enabled: bool, machine: &GroupMachine) -> Self {
        let state = State {
            released: 0,
            generation: machine.checks().generation(),
            applied_at_start: machine.applied_index(),
            is_replaced: false,
        };
        Self {
            is_enabled,
            state: Mutex::new(state),
        }
    }

    /// Returns the last index that may be purged, or `None` if this node makes no backups.
    pub(crate) fn purge_limit(&self) -> Option<u64> {
        self.is_enabled.then(|| lock(&self.state).released)
    }

    fn release(&self, last: u64) {
        lock(&self.state).released = last;
    }
}

impl HostedGroup {
    /// Returns the indexes of the applied entries that have led to the replica's present content.
    /// Earlier ones may belong to another history: a restored group uses the same indexes again,
    /// and a snapshot may have replaced the content because the entries were wrong.
    ///
    /// A restore and a forced recovery both set the members, so the entries of earlier processes
    /// count only after the last change of members.
    fn applied_here(&self) -> Range<u64> {
        let membership = self
            .raft
            .metrics()
            .borrow_watched()
            .membership_config
            .clone();
        let members_from = membership.log_id().as_ref().map(|id| id.index);
        let mut state = lock(&self.backup_mark.state);

        let generation = self.machine.checks().generation();
        if self.machine.is_loading() {
            return 0..0;
        }

        let applied = self.machine.applied_index();
        if generation != state.generation {
            (state.generation, state.applied_at_start) = (generation, applied);
            state.is_replaced = true;
        }

        let members_from = members_from.filter(|_| !state.is_replaced);
        state.applied_at_start.min(members_from.unwrap_or(u64::MAX)) + 1..applied + 1
    }

    /// Has the leader log the same members again, so that a replica that restarts after this entry
    /// continues no earlier backup. A rebuilt replica may have written that backup, and a restart
    /// forgets that it differed.
    pub(crate) async fn end_earlier_backups(&self) {
        let unchanged = ChangeMembers::<u64, EmptyNode>::AddNodes(BTreeMap::new());
        if let Err(error) = self.raft.change_membership(unchanged, true).await {
            tracing::warn!(group = %self.kind, %error, "cannot note in the log that a replica has differed");
        }
    }

    /// Answers [`MemberCall::BackedUp`].
    pub(crate) fn note_backup(&self, from: NodeId, last: u64) {
        if self.leader() == Some(from) {
            self.backup_mark.release(last);
        }
    }
}

/// Consecutive entries of a group, encoded as in the write-ahead log. The iterator reads them in
/// small portions, and blocks the thread. It fails if one of them has been purged meanwhile.
pub struct LogEntries {
    log: GroupLog,
    unread: Range<u64>,
    portion: std::vec::IntoIter<LogRecord>,
    fatal: Fatal,
}

bailiwick_types::debug_as!(LogEntries: "LogEntries");

impl LogEntries {
    /// Returns the total size of the entries that have not been read from the log yet.
    pub fn unread_bytes(&self) -> usize {
        self.log.payload_bytes(self.unread.clone())
    }

    fn read_portion(&mut self) -> io::Result<()> {
        let unread = std::mem::take(&mut self.unread);
        let records = self.log.read(unread.clone(), READ_BYTES).map_err(|error| {
            // Only the next start can salvage a damaged log.
            if error.is_damage() {
                (self.fatal)(&format!("write-ahead log: {}", with_causes(&error)));
            }
            io::Error::other(error)
        })?;
        if records.first().map(|first| first.index) != Some(unread.start) {
            let text = format!("entry {} is no longer in the log", unread.start);
            return Err(io::Error::other(text));
        }
        self.unread = unread.start + records.len() as u64..unread.end;
        self.portion = records.into_iter();
        Ok(())
    }
}

impl Iterator for LogEntries {
    type Item = io::Result<Bytes>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.portion.as_slice().is_empty()
            && !self.unread.is_empty()
            && let Err(error) = self.read_portion()
        {
            return Some(Err(error));
        }
        self.portion.next().map(|record| Ok(record.payload))
    }
}

/// Returns the id of the entry at `index`, if the log has it or has purged up to it. Blocks the
/// thread.
fn id_at(log: &GroupLog, index: u64) -> Option<LogId> {
    match log.state().purged {
        Some((purged, marker)) if purged == index => decode(&marker).ok(),
        _ => {
            let record = log.read(index..index + 1, 1).ok()?.pop()?;
            Some(entry(&record.payload).ok()?.log_id)
        }
    }
}

impl Host {
    /// Notes that the group's backup has the entries up to and including index `last`. A leader
    /// also tells the other members. Must be called within a tokio runtime.
    pub fn release_entries(&self, id: GroupId, last: u64) {
        let Some(group) = self.find_group(id) else {
            return;
        };
        group.backup_mark.release(last);
        if !self.is_leader(id) {
            return;
        }

        let (_, members) = group.voters_and_members();
        for node in members.into_iter().filter(|node| *node != self.node()) {
            let host = self.shared();
            let target = group.target();
            tokio::spawn(async move {
                let call = MemberCall::BackedUp(last);
                // A member that misses the call keeps its entries until the next increment.
                let _: Result<(), _> = call.send(host.links(), node, target, CALL_DEADLINE).await;
            });
        }
    }

    /// Returns the size of a replica's applied entries that its log keeps for the backup.
    pub fn kept_entry_bytes(&self, id: GroupId) -> usize {
        self.find_group(id)
            .map_or(0, |group| self.bytes_kept_for_backup(&group))
    }

    fn bytes_kept_for_backup(&self, group: &HostedGroup) -> usize {
        let Some(released) = group.backup_mark.purge_limit() else {
            return 0;
        };
        let kept = released.saturating_add(1)..group.applied_here().end;
        self.wal().group(group.id).payload_bytes(kept)
    }

    /// Returns whether the entry has led to this replica's content, and the log has all later ones.
    /// It is `false` for an entry whose effects came from a restore. Blocks the thread.
    pub fn keeps_entries_after(&self, id: GroupId, term: u64, index: u64) -> bool {
        self.find_group(id)
            .is_some_and(|group| group.applied_here().contains(&index))
            && id_at(&self.wal().group(id), index) == Some(log_id(term, index))
    }

    /// Returns the entries after index `after`, up to and including index `last`. Returns `None`
    /// unless this replica has applied all of them, and the log still has them.
    pub fn log_entries(&self, id: GroupId, after: u64, last: u64) -> Option<LogEntries> {
        let applied = self.find_group(id)?.applied_here();
        let log = self.wal().group(id);
        let unread = after.checked_add(1)?..last.checked_add(1)?;
        let first = log.state().first.unwrap_or(u64::MAX).max(applied.start);
        // A view of the store can show an entry just before the applied index does.
        let is_available = after < last && first <= unread.start && log.state().last >= Some(last);
        (after == last || (is_available && applied.end > 0)).then(|| LogEntries {
            log,
            unread,
            portion: Vec::new().into_iter(),
            fatal: self.options().fatal.clone(),
        })
    }

    /// Stops keeping entries for the backups that are furthest behind, until the rest are within
    /// the limit. A node that lacks space keeps none. Call it periodically.
    pub(crate) fn limit_backup_entries(&self) {
        let limit = self.options().backup_bytes;
        if limit == 0 {
            return;
        }

        let has_space = self.space() == Space::Ample;
        let mut kept: Vec<_> = self
            .all()
            .into_iter()
            .map(|group| (self.bytes_kept_for_backup(&group), group))
            .collect();
        kept.sort_unstable_by_key(|(bytes, _)| *bytes);

        let mut total = 0;
        for (bytes, group) in kept {
            total += bytes;
            if total > limit {
                tracing::warn!(group = %group.kind, bytes, "the backup is too far behind, so the log no longer waits for it");
            }
            if total > limit || !has_space {
                group.backup_mark.release(group.machine.applied_index());
            }
        }
    }
}
