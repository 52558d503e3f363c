//! Keeps a sound replica from giving up its store on one vault's word. Any voter can claim to lead,
//! and can then send any snapshot.
//!
//! The snapshot must continue the replica's own [`History`], and no other voter may contradict its
//! history. That says nothing about its records, so the old store stays in the group's folder as
//! `former.redb`, until a voter other than the sender reports the same digest of its whole content.
//! The segment files are kept as hard links, so nothing large is copied.

use std::io;
use std::ops::Bound::{Excluded, Unbounded};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_shard::history::Fit;
use bailiwick_storage::{
    FileEntry, FileList, PinnedStore, RecordStore, RecordStoreOptions, SnapshotReader,
};
use bailiwick_transport::Refusal;
use bailiwick_types::store::{ReadStore, StoreError, Table};
use bailiwick_types::{GroupId, NodeId};
use futures::future::join_all;
use tokio::time::Instant;

use crate::consistency::replica_checks::EntryHandling;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::membership::member_id::MemberId;
use crate::network::client::APPEND_STALL;
use crate::network::wire::{refusal, refuse};
use crate::raft::{LogId, SnapshotMeta};
use crate::repair::member_calls::MemberCall;
use crate::state_machine::History;
use crate::storage::group_machine::{GroupMachine, run_blocking};

/// The name of the store that a snapshot has replaced. The names of its segment files begin with
/// it.
pub const FORMER_STORE: &str = "former.redb";
/// The name of a store that is being put together. A start removes all files with such a name.
const TEMPORARY_STORE: &str = "temporary.snapshot";
/// The page cache of that store.
const CACHE_BYTES: usize = 4 << 20;
/// The number of rows that are copied at a time.
const PAGE_ROWS: usize = 256;
/// After this time, an operator is told that the former store is still there.
const WARN_AFTER: Duration = Duration::from_mins(10);
/// After this time, the former store is removed if only voters that have a former store themselves
/// confirm the content. They may have it from the same sender, so an operator gets time to look.
const LONGEST_DOUBT: Duration = Duration::from_hours(24);

/// Whether a replica keeps a former store.
pub(crate) struct FormerStore {
    doubt: Mutex<Option<Doubt>>,
    /// Guards the temporary store, because work on it goes on after its transfer was cancelled.
    building: Mutex<()>,
}

#[derive(Clone, Copy)]
struct Doubt {
    since: Instant,
    /// The sender of the snapshots, or `None` if there were several or the process has restarted.
    sender: Option<NodeId>,
}

impl Doubt {
    /// Returns whether the `witnesses` confirm the replica's content. They are the other voters
    /// that have the same content, each with whether it is sure of it. `others` is the number of
    /// all other voters.
    fn is_resolved(self, witnesses: &[(NodeId, bool)], others: usize, now: Instant) -> bool {
        let has_doubt_expired = now >= self.since + LONGEST_DOUBT;
        let mut sure = witnesses
            .iter()
            .filter(|(_, is_sure)| *is_sure || has_doubt_expired);
        match self.sender {
            // The group may have no third voter any more.
            _ if has_doubt_expired && witnesses.len() == others => true,
            Some(sender) => sure.any(|(node, _)| *node != sender),
            None => sure.count() >= 2,
        }
    }
}

impl FormerStore {
    /// Looks for a former store in the group's folder. Blocks the thread.
    pub(crate) fn open(machine: &GroupMachine) -> io::Result<Self> {
        let exists = machine.disk().exists(&machine.path(FORMER_STORE))?;
        if !exists {
            machine.remove_files(|name| name.starts_with(FORMER_STORE))?;
        }
        let since = Instant::now();
        let doubt = exists.then_some(Doubt {
            since,
            sender: None,
        });
        Ok(Self {
            doubt: Mutex::new(doubt),
            building: Mutex::default(),
        })
    }

    pub(crate) fn exists(&self) -> bool {
        lock(&self.doubt).is_some()
    }
}

/// A function that takes one row.
type PutRow<'store> = dyn FnMut(Table, &[u8], &[u8]) -> Result<(), StoreError> + 'store;

/// Builds the temporary store from links to segment files, and from other rows. Blocks the thread.
fn build_store(
    machine: &GroupMachine,
    files: &FileList,
    path_of: impl Fn(&FileEntry) -> Option<String>,
    rows: impl FnOnce(&mut PutRow<'_>) -> io::Result<()>,
) -> io::Result<RecordStore> {
    remove_temporary_store(machine)?;
    let path = machine.path(TEMPORARY_STORE);
    let link_of = |file: &FileEntry| format!("{path}.{}", file.id());
    for file in &files.files {
        let source = path_of(file).ok_or(io::ErrorKind::NotFound)?;
        machine.disk().link(&source, &link_of(file))?;
    }

    let options = RecordStoreOptions {
        cache_bytes: CACHE_BYTES,
        ..RecordStoreOptions::default()
    };
    let store = RecordStore::open(machine.disk(), &path, &options).map_err(io::Error::other)?;
    let filled = store.replace(files, link_of, |put| {
        rows(put).map_err(|error| StoreError(error.to_string()))
    });
    filled.map_err(io::Error::other)?;

    Ok(store)
}

fn remove_temporary_store(machine: &GroupMachine) -> io::Result<()> {
    let removed = machine.remove_files(|name| name.starts_with(TEMPORARY_STORE));
    removed.map(drop)
}

/// Returns the head of a received snapshot's history, and how the snapshot relates to the replica's
/// own. Blocks the thread.
fn examine_snapshot(
    machine: &GroupMachine,
    history: &dyn History,
    rows: &str,
    mut files: FileList,
) -> io::Result<(Vec<u8>, Fit)> {
    let tables = history.tables();
    files.files.retain(|file| tables.contains(&file.table()));
    let path_of = |file: &FileEntry| Some(machine.incoming_path(file));
    let store = build_store(machine, &files, path_of, |put| {
        let reader = SnapshotReader::open(machine.disk().as_ref(), rows);
        let read = reader
            .map_err(io::Error::other)?
            .for_each_row(|table, key, value| {
                if tables.contains(&table) {
                    put(table, key, value)?;
                }
                Ok::<(), StoreError>(())
            });
        read.map(drop).map_err(io::Error::other)
    })?;

    let new = store.read();
    let own = history.head(&machine.view()).map_err(io::Error::other)?;
    let fit = history.compare(&new, &own).map_err(io::Error::other)?;
    Ok((history.head(&new).map_err(io::Error::other)?, fit))
}

fn copy_rows(source: &dyn ReadStore, put: &mut PutRow<'_>) -> Result<(), StoreError> {
    for table in source.tables()? {
        let mut rows = source.scan(table, (Unbounded, Unbounded), PAGE_ROWS)?;
        while let Some((last, _)) = rows.last() {
            for (key, value) in &rows {
                put(table, key, value)?;
            }
            rows = source.scan(table, (Excluded(last.as_slice()), Unbounded), PAGE_ROWS)?;
        }
    }
    Ok(())
}

/// Durably makes the replica's present store its former one. No page of the shared files is erased
/// while the result exists. Blocks the thread.
fn keep_store(machine: &GroupMachine) -> io::Result<PinnedStore> {
    let pinned = machine.store().pin().map_err(io::Error::other)?;
    let path_of = |file: &FileEntry| pinned.path(file);
    drop(build_store(
        machine,
        &pinned.local_files(),
        path_of,
        |put| copy_rows(pinned.rows(), put).map_err(io::Error::other),
    )?);

    let disk = machine.disk();
    let names = machine.remove_files(|name| name.starts_with(FORMER_STORE))?;

    // The redb file comes last, because its name says that the store is complete.
    for name in names.iter().rev() {
        if let Some(suffix) = name.strip_prefix(TEMPORARY_STORE) {
            if suffix.is_empty() {
                disk.sync_directory(machine.directory())?;
            }
            let kept = machine.path(&format!("{FORMER_STORE}{suffix}"));
            disk.rename(&machine.path(name), &kept)?;
        }
    }

    disk.sync_directory(machine.directory())?;
    Ok(pinned)
}

/// Runs `work` on a thread that may block, and then removes the temporary store.
async fn with_temporary_store<T: Send + 'static>(
    group: &Arc<HostedGroup>,
    work: impl FnOnce(&GroupMachine) -> io::Result<T> + Send + 'static,
) -> Result<T, Refusal> {
    let group = group.clone();
    let result = run_blocking(move || {
        let _building = lock(&group.former_store.building);
        let result = work(&group.machine);
        remove_temporary_store(&group.machine)?;
        result
    });
    let refused = |error: io::Error| refuse(refusal::SNAPSHOT, error.to_string());
    result.await.map_err(refused)
}

impl Host {
    /// Checks a snapshot that node `from` has sent, and keeps the store that it is about to
    /// replace. The caller must have the turn for incoming files, and must hold the result until
    /// the snapshot is installed.
    pub(crate) async fn prepare_installation(
        &self,
        from: NodeId,
        group: &Arc<HostedGroup>,
        meta: &SnapshotMeta,
        rows: &str,
        files: &FileList,
    ) -> Result<Option<PinnedStore>, Refusal> {
        let machine = &group.machine;
        let is_replaced = |applied: &LogId| Some(*applied) < meta.last_log_id;
        let Some(applied) = machine.position().0.filter(is_replaced) else {
            return Ok(None);
        };

        // The replica itself, or an operator, has asked for this snapshot.
        if machine.is_damaged() || machine.checks().entries() != EntryHandling::Applied {
            return Ok(None);
        }

        let mut witnesses = group.voters();
        let members = meta.last_membership.membership().voter_ids();
        witnesses.extend(members.map(|id| MemberId(id).node()));
        witnesses.retain(|node| ![from, self.node()].contains(node));

        let rows = rows.to_owned();
        let files = files.clone();
        let examined = with_temporary_store(group, move |machine| {
            let history = machine.state_machine().history();
            let examined = history.map(|history| examine_snapshot(machine, history, &rows, files));
            examined.transpose()
        });

        if let Some((head, fit)) = examined.await? {
            let ask = |node: &NodeId| {
                let call = MemberCall::CompareHistory(head.clone());
                call.send::<Fit>(self.links(), *node, group.target(), APPEND_STALL)
            };
            let answers = join_all(witnesses.iter().map(ask)).await;
            let said = |wanted: Fit| answers.iter().flatten().any(|fit| *fit == wanted);
            let is_confirmed = said(Fit::Continues);

            // The replica may have applied entries beyond the snapshot in the meantime.
            if machine.position().0.filter(is_replaced).is_none() {
                return Ok(None);
            }
            if fit != Fit::Continues && is_confirmed {
                group.claim_loss(applied.leader_id.term);
                return Err(self.keep_lost_entries(group).await);
            }
            if fit != Fit::Continues || (said(Fit::Contradicts) && !is_confirmed) {
                tracing::error!(group = %group.kind, node = %from, "alarm: refusing a snapshot whose history contradicts this replica's or another voter's");
                let text = "the snapshot's history contradicts a voter's";
                return Err(refuse(refusal::SNAPSHOT, text));
            }
        }

        // An earlier former store is the last one that did not come from an unconfirmed snapshot.
        let pinned = if witnesses.is_empty() || group.former_store.exists() {
            None
        } else if !machine.store().uses_files() && !self.has_room_for(machine.store_bytes()) {
            let text = "the disk has no room for a copy of the store";
            return Err(refuse(refusal::SPACE, text));
        } else {
            Some(with_temporary_store(group, keep_store).await?)
        };

        let mut doubt = lock(&group.former_store.doubt);
        if pinned.is_some() || doubt.is_some() {
            let is_only_sender = doubt.is_none_or(|earlier| earlier.sender == Some(from));
            *doubt = Some(Doubt {
                since: Instant::now(),
                sender: is_only_sender.then_some(from),
            });
        }

        Ok(pinned)
    }

    /// Returns whether this node's replica of the group has kept its former store for so long that
    /// an operator should know.
    pub fn has_unconfirmed_snapshot(&self, id: GroupId) -> bool {
        self.find_group(id)
            .and_then(|group| *lock(&group.former_store.doubt))
            .is_some_and(|doubt| doubt.since.elapsed() >= WARN_AFTER)
    }
}

impl HostedGroup {
    /// Answers [`MemberCall::CompareHistory`].
    pub(super) async fn compare_history(&self, head: Vec<u8>) -> io::Result<Fit> {
        if !self.machine.serves() {
            return Err(io::Error::other("this replica does not serve"));
        }
        let machine = self.machine.clone();
        run_blocking(move || {
            let history = machine
                .state_machine()
                .history()
                .ok_or(io::ErrorKind::Unsupported)?;
            let fit = history.compare(&machine.view(), &head);
            fit.map_err(io::Error::other)
        })
        .await
    }

    /// Removes the former store if a second voter has confirmed the content that replaced it.
    pub(super) async fn remove_former_store(&self) -> io::Result<()> {
        if !self.former_store.exists() {
            return Ok(());
        }
        let Some(_paused) = self.machine.incoming().try_pause() else {
            return Ok(());
        };

        let mut others = self.voters();
        others.remove(&self.member.node());
        let mut witnesses = self.replicas_with_same_content();
        witnesses.retain(|(node, _)| others.contains(node));

        let doubt = *lock(&self.former_store.doubt);
        if !doubt.is_some_and(|doubt| doubt.is_resolved(&witnesses, others.len(), Instant::now())) {
            return Ok(());
        }

        let machine = self.machine.clone();
        run_blocking(move || {
            machine.remove_files(|name| name == FORMER_STORE)?;
            machine.remove_files(|name| name.starts_with(FORMER_STORE))
        })
        .await?;
        *lock(&self.former_store.doubt) = None;
        tracing::info!(group = %self.kind, "a second voter has confirmed the snapshot; the former store is removed");

        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn neither_the_sender_nor_another_of_its_receivers_confirms_a_snapshot() {
        let first = NodeId(1);
        let second = NodeId(2);
        let since = Instant::now();
        let confirms = |sender, witnesses: &[(NodeId, bool)], waited: Duration| {
            Doubt { since, sender }.is_resolved(witnesses, 2, since + waited)
        };
        let sender = Some(first);
        let soon = Duration::ZERO;
        assert!(confirms(sender, &[(second, true)], soon));
        assert!(!confirms(sender, &[(first, true), (second, false)], soon));
        assert!(confirms(sender, &[(second, false)], LONGEST_DOUBT));
        assert!(!confirms(sender, &[(first, true)], LONGEST_DOUBT));
        // After a restart, either voter may have been the sender.
        assert!(!confirms(None, &[(second, true)], soon));
        assert!(confirms(None, &[(first, true), (second, true)], soon));
    }
}
