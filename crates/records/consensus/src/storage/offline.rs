//! Recovery operations on the files of a stopped node: inspecting its groups, restoring a group
//! from a snapshot, and making the node a group's only voter when the others are lost.
//!
//! This module does not check whether an operation is advisable. `bailiwick-vault` checks
//! checkpoints and placement, and the command line asks for confirmation. The caller must ensure
//! that no process is using the folder before it opens an [`OfflineNode`].

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::PathBuf;
use std::sync::{Arc, mpsc};

use bailiwick_storage::{
    Completion, Disk, GroupLog, LogEnd, LogRecord, OsDisk, RecordStore, RecordStoreOptions,
    SnapshotReader, Wal, WalError, WalOptions,
};
use bailiwick_types::store::{ReadStore, StoreError, WriteStore};
use bailiwick_types::{GroupId, NodeId, Timestamp};
use openraft::{EmptyNode, EntryPayload, Membership};

use crate::group::{GroupKind, group_directory};
use crate::membership::member_id::{self, MemberId, next_vote_record, read_vote};
use crate::raft::{
    Entry, LogId, Proposal, StoredMembership, Vote, decode, encode, entry, log_id, record,
};
use crate::repair::past_states::read_entries;
use crate::state_machine::{StateMachine, shard_machines};
use crate::storage::group_machine::{APPLIED_KEY, APPLIED_TABLE, AppliedState, apply_entry};
use crate::storage::saved::{SnapshotPosition, snapshot_meta};

/// The maximum size in bytes of the log entries held in memory during a trial replay.
const READ_BYTES: usize = 4 << 20;

/// Why an operation on a stopped node failed. The folder is unchanged, unless the operation's
/// documentation says otherwise.
#[derive(Debug, thiserror::Error)]
pub enum OfflineError {
    /// The write-ahead log could not be opened.
    #[error("cannot open the write-ahead log")]
    Log(#[from] WalError),
    /// Reading or writing a record store or snapshot failed.
    #[error("cannot use the files of group {group}: {reason}")]
    Storage {
        /// The group that the files belong to.
        group: GroupId,
        /// A description of the failure.
        reason: String,
    },
    /// The data folder could not be accessed.
    #[error("cannot use the data folder")]
    Folder(#[source] io::Error),
    /// The node has the group already.
    #[error("this node already has group {0}; a restore never overwrites a group")]
    Exists(GroupId),
    /// The node does not have the group.
    #[error("this node has no group {0}")]
    Missing(GroupId),
    /// This node is not a voter of the group, so its log may lack acknowledged entries.
    #[error("this node is not a voter of group {0}")]
    NoVoter(GroupId),
    /// No voters were named.
    #[error("group {0} would have no voters")]
    NoVoters(GroupId),
}

fn storage<E: std::fmt::Display>(group: GroupId) -> impl Fn(E) -> OfflineError {
    move |error| OfflineError::Storage {
        group,
        reason: error.to_string(),
    }
}

/// A handle to the data folder of a stopped node.
pub struct OfflineNode {
    node: NodeId,
    disk: Arc<dyn Disk>,
    wal: Wal,
}

bailiwick_types::debug_as!(OfflineNode as offline: "OfflineNode({})", offline.node);

/// A summary of a stopped node's replica of one group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Survey {
    /// The group.
    pub group: GroupId,
    /// The term and index of the last log entry, or of the last applied entry if the log is empty.
    pub last: (u64, u64),
    /// The index of the last entry applied to the record store.
    pub applied: u64,
    /// The voters in the log's last membership, whether or not it is committed.
    pub voters: Vec<NodeId>,
}

impl OfflineNode {
    /// Opens the files of a node. Blocks while it reads the log.
    ///
    /// # Errors
    /// [`OfflineError::Folder`] and [`OfflineError::Log`].
    pub fn open(node: NodeId, data: PathBuf) -> Result<Self, OfflineError> {
        let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(data));
        disk.create_directory("groups")
            .map_err(OfflineError::Folder)?;
        let wal = Wal::open(disk.clone(), WalOptions::new(node))?;
        Ok(Self { node, disk, wal })
    }

    /// Returns the groups that have data in the write-ahead log, in ascending order.
    pub fn groups(&self) -> Vec<GroupId> {
        let mut groups = self.wal.groups();
        groups.retain(|group| self.has_log(*group));
        groups
    }

    /// Returns whether the write-ahead log has anything for the group apart from this node's member
    /// id.
    fn has_log(&self, group: GroupId) -> bool {
        !member_id::is_blank(&self.wal.group(group).state())
    }

    /// Returns whether the node has ever opened the group, even if the group is still empty.
    ///
    /// # Errors
    /// [`OfflineError::Folder`].
    pub fn has_opened(&self, group: GroupId) -> Result<bool, OfflineError> {
        let stored = self.disk.exists(&store_path(group));
        Ok(stored.map_err(OfflineError::Folder)? || self.has_log(group))
    }

    /// Returns whether the node has any data of the group. A node opens a group as soon as it is
    /// placed there, so an empty store without a log does not count.
    ///
    /// # Errors
    /// [`OfflineError::Folder`], [`OfflineError::Storage`].
    pub fn holds(&self, group: GroupId) -> Result<bool, OfflineError> {
        if self.has_log(group) {
            return Ok(true);
        }
        if !self.has_opened(group)? {
            return Ok(false);
        }
        let view = self.store(group)?.read();
        let applied = AppliedState::load(&view).map_err(storage(group))?;
        Ok(applied.last.is_some())
    }

    /// Runs a query on the group's record store. The store does not include entries that are only
    /// in the log.
    ///
    /// # Errors
    /// [`OfflineError::Missing`], [`OfflineError::Storage`].
    pub fn read<T>(
        &self,
        group: GroupId,
        query: impl FnOnce(&dyn ReadStore) -> Result<T, StoreError>,
    ) -> Result<T, OfflineError> {
        let store = self.store(group)?;
        let view = store.read();
        query(&view).map_err(storage(group))
    }

    fn store(&self, group: GroupId) -> Result<RecordStore, OfflineError> {
        let path = store_path(group);
        if !self.disk.exists(&path).map_err(OfflineError::Folder)? {
            return Err(OfflineError::Missing(group));
        }
        RecordStore::open(&self.disk, &path, &RecordStoreOptions::default()).map_err(storage(group))
    }

    /// Restores a group that the node does not have from a snapshot, with the given voters and
    /// learners. `change` can modify rows as the last step. Everything is durable when this
    /// returns. A failure may leave a partial restore, with which the node must not be started.
    ///
    /// # Errors
    /// [`OfflineError`].
    pub fn restore(
        &self,
        group: GroupId,
        snapshot: &SnapshotReader,
        voters: &[NodeId],
        learners: &[NodeId],
        change: impl FnOnce(&mut dyn WriteStore) -> Result<(), StoreError>,
    ) -> Result<SnapshotPosition, OfflineError> {
        if self.holds(group)? {
            return Err(OfflineError::Exists(group));
        }
        if self.groups().is_empty() {
            // The mark of a log that the operator has deleted says nothing about the new one.
            self.wal.set_log_end(LogEnd::Intact)?;
        }

        let meta = snapshot_meta(snapshot).map_err(storage(group))?;
        let firsts = |nodes: &[NodeId]| -> Vec<MemberId> {
            nodes.iter().copied().map(MemberId::original).collect()
        };
        let members = membership(group, &firsts(voters), &firsts(learners))?;
        self.disk
            .create_directory(&group_directory(group))
            .map_err(OfflineError::Folder)?;

        let options = RecordStoreOptions::default();
        let store =
            RecordStore::open(&self.disk, &store_path(group), &options).map_err(storage(group))?;
        snapshot.load_into(&store).map_err(storage(group))?;

        let view = store.read();
        let mut applied = AppliedState::load(&view).map_err(storage(group))?;
        drop(view);

        let last = match applied.last {
            Some(last) if applied.meta() == meta => last,
            _ => {
                return Err(storage(group)(
                    "the snapshot's log position differs from the one in its header",
                ));
            }
        };
        applied.membership = StoredMembership::new(Some(last), members).into();

        store
            .write_durably(|rows| {
                rows.put(APPLIED_TABLE, APPLIED_KEY, &row(&applied)?)?;
                change(rows)
            })
            .map_err(storage(group))?;
        self.begin_log(group, last)?;

        Ok(SnapshotPosition::from_applied(&applied))
    }

    /// Initialises a group's log to start after a restored snapshot, with a vote in the term after
    /// the snapshot's last entry.
    fn begin_log(&self, group: GroupId, last: LogId) -> Result<(), OfflineError> {
        let log = self.wal.group(group);
        let vote = Vote::new(last.leader_id.term + 1, self.node.0);
        let vote = encode(&vote).map_err(storage(group))?;
        durably(|done| log.save_vote(vote, done))?;
        let marker = encode(&last).map_err(storage(group))?;
        log.save_committed(encode(&Some(last)).map_err(storage(group))?);
        durably(|done| log.purge(last.index, marker, done))
    }

    /// Summarises the node's replica of a group, and runs `query` on the state that results from
    /// applying every log entry, committed or not. Nothing is changed on disk.
    ///
    /// # Errors
    /// [`OfflineError`].
    pub fn survey<T>(
        &self,
        group: GroupId,
        kind: &GroupKind,
        query: impl FnOnce(&dyn ReadStore) -> Result<T, StoreError>,
    ) -> Result<(Survey, T), OfflineError> {
        self.survey_before(u64::MAX, group, kind, query)
    }

    /// Runs `query` on the state after the entries that the node knows to be committed. Nothing is
    /// changed on disk.
    ///
    /// # Errors
    /// [`OfflineError`].
    pub fn read_committed<T>(
        &self,
        group: GroupId,
        kind: &GroupKind,
        query: impl FnOnce(&dyn ReadStore) -> Result<T, StoreError>,
    ) -> Result<T, OfflineError> {
        let end = committed_end(&self.wal.group(group)).map_err(storage(group))?;
        let (_, answer) = self.survey_before(end, group, kind, query)?;
        Ok(answer)
    }

    /// Works like [`OfflineNode::survey`], but applies only the entries before index `end`.
    fn survey_before<T>(
        &self,
        end: u64,
        group: GroupId,
        kind: &GroupKind,
        query: impl FnOnce(&dyn ReadStore) -> Result<T, StoreError>,
    ) -> Result<(Survey, T), OfflineError> {
        let store = self.store(group)?;
        let log = self.wal.group(group);
        let machine = shard_machines()(kind);
        let mut found = None;
        let tried = store.write(|rows| {
            let mut applied =
                AppliedState::load(&*rows).map_err(|error| StoreError(error.to_string()))?;
            let stored = applied.next_index().saturating_sub(1);
            let last = replay(&log, end, machine.as_ref(), rows, &mut applied)
                .map_err(|error| StoreError(error.to_string()))?;
            found = Some((stored, last, applied, query(&*rows)?));

            // Return an error to roll the transaction back, since this is only a trial.
            Err::<(), _>(StoreError("tried out".to_owned()))
        });

        let Some((stored, last, applied, answer)) = found else {
            return Err(tried.map_or_else(storage(group), |()| storage(group)("nothing was read")));
        };

        let position = SnapshotPosition::from_applied(&applied);
        let survey = Survey {
            group,
            last: last.map_or((0, 0), |last| (last.leader_id.term, last.index)),
            applied: stored,
            voters: position.voters,
        };
        Ok((survey, answer))
    }

    /// Makes this node the group's only member by appending a membership entry to its log, followed
    /// by `commands`. When the node starts, it leads the group and treats every
    /// entry in its log as committed. It does so even if the log has lost its end.
    ///
    /// # Errors
    /// Returns [`OfflineError::NoVoter`] if the node was not a voter of the group. Otherwise fails
    /// like [`OfflineNode::survey`].
    pub fn take_over(
        &self,
        group: GroupId,
        kind: &GroupKind,
        commands: impl IntoIterator<Item = Vec<u8>>,
    ) -> Result<Survey, OfflineError> {
        let (survey, ()) = self.survey(group, kind, |_| Ok(()))?;
        if !survey.voters.contains(&self.node) {
            return Err(OfflineError::NoVoter(group));
        }

        let log = self.wal.group(group);
        let state = log.state();
        let voted = state
            .vote
            .as_ref()
            .map(|record| read_vote(record))
            .transpose()
            .map_err(storage(group))?
            .map_or(0, |(vote, _)| vote.leader_id.term);

        let itself = member_id::in_log(&state, self.node)
            .map_err(storage(group))?
            .unwrap_or(MemberId::original(self.node));
        let term = voted.max(survey.last.0) + 1;
        let vote = next_vote_record(&state, &Vote::new(term, itself.0)).map_err(storage(group))?;
        durably(|done| log.save_vote(vote, done))?;

        let index = survey.last.1 + 1;
        let alone = Entry {
            log_id: log_id(term, index),
            payload: EntryPayload::Membership(membership(group, &[itself], &[])?),
        };
        let mut entries = vec![alone];
        entries.extend((index + 1..).zip(commands).map(|(index, command)| Entry {
            log_id: log_id(term, index),
            // Log time never runs backwards, so a zero timestamp leaves it unchanged.
            payload: EntryPayload::Normal(Proposal::new(Timestamp::default(), command.into())),
        }));

        let last = (term, survey.last.1 + entries.len() as u64);
        let row = |entry: &Entry| {
            let index = entry.log_id.index;
            let payload = record(entry)?;
            Ok(LogRecord { index, payload })
        };
        let rows = entries
            .iter()
            .map(row)
            .collect::<io::Result<Vec<LogRecord>>>()
            .map_err(storage(group))?;
        durably(|done| log.append(rows, done))?;

        let doubt = self.wal.log_end().min(LogEnd::Uncertain);
        self.wal.set_log_end(doubt)?;
        Ok(Survey {
            last,
            voters: vec![self.node],
            ..survey
        })
    }

    /// Flushes queued writes and closes the write-ahead log.
    pub fn close(self) {
        self.wal.close();
    }
}

/// Returns the index after the last committed entry, or 0 if the log does not have that entry.
fn committed_end(log: &GroupLog) -> io::Result<u64> {
    let position = log
        .state()
        .committed
        .map(|bytes| decode::<Option<LogId>>(&bytes));
    let Some(committed) = position.transpose()?.flatten() else {
        return Ok(0);
    };
    let end = committed.index.saturating_add(1);
    let own = read_entries(log, committed.index, end)?.pop();
    Ok(own.filter(|own| own.log_id == committed).map_or(0, |_| end))
}

/// Applies the log's entries before index `end` that the store has not applied yet, and returns the
/// id of the last one.
fn replay(
    log: &GroupLog,
    end: u64,
    machine: &dyn StateMachine,
    rows: &mut dyn WriteStore,
    applied: &mut AppliedState,
) -> io::Result<Option<LogId>> {
    let end = end.min(log.state().last.map_or(0, |last| last.saturating_add(1)));
    while applied.next_index() < end {
        let records = log
            .read(applied.next_index()..end, READ_BYTES)
            .map_err(io::Error::other)?;
        if records.is_empty() {
            return Err(io::Error::other("an entry is missing from the log"));
        }
        for next in records {
            let next = entry(&next.payload)?;
            applied.last = Some(next.log_id);
            apply_entry(applied, machine, rows, &next).map_err(io::Error::other)?;
        }
    }
    Ok(applied.last)
}

fn membership(
    group: GroupId,
    voters: &[MemberId],
    learners: &[MemberId],
) -> Result<Membership<u64, EmptyNode>, OfflineError> {
    let ids: BTreeSet<u64> = voters.iter().map(|member| member.0).collect();
    if ids.is_empty() {
        return Err(OfflineError::NoVoters(group));
    }
    let nodes: BTreeMap<u64, EmptyNode> = voters
        .iter()
        .chain(learners)
        .map(|member| (member.0, EmptyNode {}))
        .collect();
    Membership::new(vec![ids], nodes).map_err(storage(group))
}

fn row(applied: &AppliedState) -> Result<bytes::Bytes, StoreError> {
    encode(applied).map_err(|error| StoreError(error.to_string()))
}

fn store_path(group: GroupId) -> String {
    format!("{}/records.redb", group_directory(group))
}

/// Runs a write of the log and waits until it is durable.
fn durably(write: impl FnOnce(Completion)) -> Result<(), OfflineError> {
    let (sender, receiver) = mpsc::channel();
    write(Box::new(move |result| {
        // This cannot fail, because the receiver below waits for the result.
        let _ = sender.send(result);
    }));
    receiver
        .recv()
        .unwrap_or(Err(WalError::Closed))
        .map_err(OfflineError::Log)
}

#[cfg(test)]
mod tests {
    use bailiwick_storage::SimulatedDisk;

    use super::*;

    #[test]
    fn only_an_entry_of_the_log_itself_counts_as_committed() {
        let wal = Wal::open(SimulatedDisk::new(1).shared(), WalOptions::new(NodeId(1)));
        let log = wal.expect("opens").group(GroupId(1));
        let blank = |index| {
            let entry = Entry {
                log_id: log_id(2, index),
                payload: EntryPayload::Blank,
            };
            let payload = record(&entry).expect("encodes");
            LogRecord { index, payload }
        };
        durably(|done| log.append((0..5).map(blank).collect(), done)).expect("appended");

        let end_with = |committed: Option<LogId>| {
            log.save_committed(encode(&committed).expect("encodes"));
            committed_end(&log).expect("read")
        };
        assert_eq!(end_with(Some(log_id(2, 3))), 4);

        for other in [None, Some(log_id(3, 3)), Some(log_id(2, 5))] {
            assert_eq!(end_with(other), 0, "{other:?}");
        }
    }
}
