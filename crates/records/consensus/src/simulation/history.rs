//! Checks the simulation's invariants: all replicas apply the same commands in the same order, an
//! acknowledged command is never lost, and a read sees everything that was acknowledged or read
//! before it began.
//!
//! Every replica keeps a hash chain over its commands and their outcomes in a table of its store,
//! and reports each link. The first replica to apply a command defines the link at that position.
//! All other replicas must produce the same link, and so must that replica after a restart.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock};

use bailiwick_envelope::sha256;
use bailiwick_locks::lock;
use bailiwick_storage::Layout;
use bailiwick_types::store::{ReadStore, StoreError, Table, WriteStore};
use bailiwick_types::{Digest, GroupId, ShardId, Timestamp};
use tokio::sync::Notify;

use crate::state_machine::{self, StateMachine, shard_layout};

/// The table for the hash chain. Neither the state machines nor this crate use its number.
const CHAIN: Table = Table::new(u16::MAX - 1);

/// The record of the commands applied in all groups, and of all violated invariants.
#[derive(Default)]
pub(super) struct History {
    groups: Mutex<BTreeMap<ShardId, GroupHistory>>,
    violations: Mutex<Vec<String>>,
    /// The group whose loss of committed commands was the first violation.
    first_loss: OnceLock<ShardId>,
    /// Wakes the task that waits for that loss.
    loss_signal: Notify,
}

#[derive(Default)]
struct GroupHistory {
    /// The links of the hash chain, one per command.
    links: Vec<Digest>,
    /// The position at which each command was first applied, keyed by the command's hash.
    places: BTreeMap<Digest, u64>,
    /// The number of commands that every later read must see.
    known: u64,
    /// The hash of a store's whole content at each compared log index.
    contents: BTreeMap<u64, Digest>,
}

/// The head of a replica's hash chain: the number of commands applied, and the last link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Place {
    pub(super) commands: u64,
    link: Digest,
}

impl Place {
    pub(super) fn read(store: &dyn ReadStore) -> Result<Self, StoreError> {
        let Some(row) = store.get(CHAIN, &[])? else {
            let link = Digest::default();
            return Ok(Self { commands: 0, link });
        };
        let (commands, link) = row.split_first_chunk::<8>().expect("written below");
        Ok(Self {
            commands: u64::from_be_bytes(*commands),
            link: Digest(link.try_into().expect("written below")),
        })
    }

    fn put(self, store: &mut dyn WriteStore) -> Result<(), StoreError> {
        let row = [&self.commands.to_be_bytes()[..], &self.link.0].concat();
        store.put(CHAIN, &[], &row)
    }
}

impl History {
    /// Records that an invariant was violated.
    pub(super) fn record_violation(&self, what: String) {
        tracing::error!("violation: {what}");
        lock(&self.violations).push(what);
    }

    fn record_loss(&self, shard: ShardId, what: String) {
        if lock(&self.violations).is_empty() {
            self.first_loss.get_or_init(|| shard);
            self.loss_signal.notify_one();
        }
        self.record_violation(what);
    }

    /// Waits until a loss of committed commands is the first violation, and returns its group.
    pub(super) async fn wait_for_loss(&self) -> ShardId {
        self.loss_signal.notified().await;
        *self.first_loss.get().expect("set before the signal")
    }

    /// Forgets all violations if they began with a loss that `is_declared` for its group, because
    /// the later ones follow from it. Returns whether it did.
    pub(super) fn excuse_loss(&self, is_declared: impl FnOnce(ShardId) -> bool) -> bool {
        let is_excused = self.first_loss.get().copied().is_some_and(is_declared);
        if is_excused {
            lock(&self.violations).clear();
        }
        is_excused
    }

    /// Returns the violations recorded so far.
    pub(super) fn violations(&self) -> Vec<String> {
        lock(&self.violations).clone()
    }

    fn group<T>(&self, shard: ShardId, act: impl FnOnce(&mut GroupHistory) -> T) -> T {
        act(lock(&self.groups).entry(shard).or_default())
    }

    fn applied(&self, node: u64, shard: ShardId, place: Place, command: &[u8]) {
        let differs = self.group(shard, |group| {
            let at = (place.commands - 1) as usize;
            if at == group.links.len() {
                group.links.push(place.link);
            }
            let first = group.places.entry(sha256(command));
            first.or_insert(place.commands);
            group.links.get(at) != Some(&place.link)
        });

        if differs {
            let at = place.commands;
            self.record_loss(
                shard,
                format!(
                    "node {node} applied another command {at} of {shard} than was applied before"
                ),
            );
        }
    }

    /// Records that a command was acknowledged to a client, and checks that a replica has applied
    /// it.
    pub(super) fn acknowledged(&self, shard: ShardId, command: &[u8]) {
        let place = self.group(shard, |group| {
            let place = group.places.get(&sha256(command)).copied();
            group.known = group.known.max(place.unwrap_or(0));
            place
        });
        if place.is_none() {
            self.record_violation(format!(
                "a command of {shard} was acknowledged that nobody applied"
            ));
        }
    }

    /// Returns the number of commands that a read starting now must see.
    pub(super) fn known(&self, shard: ShardId) -> u64 {
        self.group(shard, |group| group.known)
    }

    /// Checks the result of a linearizable read, which must include the `known` commands that were
    /// acknowledged or read before it began.
    pub(super) fn read(&self, node: u64, shard: ShardId, known: u64, place: Place) {
        self.group(shard, |group| group.known = group.known.max(place.commands));
        if place.commands < known {
            let seen = place.commands;
            self.record_loss(shard, format!(
                "a read of {shard} at node {node} saw {seen} commands, and {known} were known before it"
            ));
        }
        self.check(node, shard, place);
    }

    /// Checks the head of a replica's hash chain against the recorded history.
    pub(super) fn check(&self, node: u64, shard: ShardId, place: Place) {
        let expected = self.group(shard, |group| {
            let last = place.commands.checked_sub(1);
            last.map(|last| group.links.get(last as usize).copied())
        });
        if expected.is_some_and(|expected| expected != Some(place.link)) {
            let at = place.commands;
            self.record_violation(format!(
                "node {node} has another history of {shard} up to command {at}"
            ));
        }
    }

    /// Checks that a store's whole content at a log index equals that of the other replicas.
    pub(super) fn contents(
        &self,
        node: u64,
        shard: ShardId,
        index: u64,
        store: &dyn ReadStore,
    ) -> Result<(), StoreError> {
        let mut all = Vec::new();
        for table in store.tables()? {
            for (key, value) in store.scan_prefix(table, &[], usize::MAX)? {
                all.extend(format!("{table} {} {} ", key.len(), value.len()).into_bytes());
                all.extend(key);
                all.extend(value);
            }
        }

        let digest = sha256(&all);
        let is_same = self.group(shard, |group| {
            *group.contents.entry(index).or_insert(digest) == digest
        });
        if !is_same {
            self.record_violation(format!(
                "node {node} holds other rows of {shard} at index {index} than another node"
            ));
        }

        Ok(())
    }
}

/// A wrapper around a state machine that extends the hash chain with each command, and checks it
/// against the history.
pub(super) struct CheckedStateMachine {
    pub(super) machine: Arc<dyn StateMachine>,
    pub(super) shard: ShardId,
    pub(super) node: u64,
    pub(super) history: Arc<History>,
    /// Returns whether the simulated process is still alive. Leftover tasks of an ended process
    /// must have no visible effect.
    pub(super) is_alive: Box<dyn Fn() -> bool + Send + Sync>,
}

impl StateMachine for CheckedStateMachine {
    fn apply(
        &self,
        store: &mut dyn WriteStore,
        stamp: Timestamp,
        command: &[u8],
    ) -> Result<Vec<u8>, StoreError> {
        if !(self.is_alive)() {
            return Err(StoreError("the process has ended".to_owned()));
        }

        let outcome = self.machine.apply(store, stamp, command)?;
        let Place { commands, link } = Place::read(store)?;
        let link = [
            &link.0[..],
            &stamp.micros().to_be_bytes(),
            &sha256(command).0,
            &outcome,
        ];
        let place = Place {
            commands: commands + 1,
            link: sha256(&link.concat()),
        };
        place.put(store)?;
        self.history.applied(self.node, self.shard, place, command);

        Ok(outcome)
    }

    fn is_brief(&self, command: &[u8]) -> bool {
        self.machine.is_brief(command)
    }

    fn is_small_block(&self, command: &[u8]) -> bool {
        self.machine.is_small_block(command)
    }

    fn is_block(&self, command: &[u8]) -> bool {
        self.machine.is_block(command)
    }

    fn history(&self) -> Option<&dyn state_machine::History> {
        self.machine.history()
    }

    /// Gives the first group small segment files, so that its snapshots are sent as files. The
    /// other group's are sent as rows.
    fn layout(&self, _: &dyn ReadStore, group: GroupId) -> Result<Option<Layout>, StoreError> {
        Ok((group == GroupId(1)).then(|| shard_layout(group).with_file_bytes(32 << 10)))
    }
}
