//! The interface between Raft and the state machines that it replicates. A state machine applies
//! each command deterministically, within a store transaction.

use std::sync::Arc;

use bailiwick_shard::history::{self, Fit, Head};
use bailiwick_shard::query::{adopted_version, losses, residency};
use bailiwick_shard::version::{too_new, version_of};
use bailiwick_shard::{
    Command, CommandBody, CommandVersion, Feature, LARGE_LOOKED_UP, LARGE_QUEUES, LARGE_SCANNED,
};
use bailiwick_storage::{Access, Layout};
use bailiwick_types::store::{ReadStore, StoreError, Table, WriteStore};
use bailiwick_types::{CommandKey, GroupId, Name, Region, Timestamp, codec};

use crate::group::GroupKind;

/// The maximum size in bytes of a step of a release that may be applied directly on the async
/// runtime. A reviewer's decision names at most 64 key certificates with their rosters, which fits.
const BRIEF_STEP_BYTES: usize = 4 << 10;
/// The maximum size in bytes of a block that may be applied directly on the async runtime. It has
/// about 370 records, which take about a millisecond.
const BRIEF_BLOCK_BYTES: usize = 64 << 10;

/// A deterministic state machine. It reads the store and the command, and nothing else.
pub trait StateMachine: Send + Sync + 'static {
    /// Applies one command at log time `stamp`, and returns its encoded outcome. Rejecting a
    /// command is an outcome, not an error.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails; the process then ends.
    fn apply(
        &self,
        store: &mut dyn WriteStore,
        stamp: Timestamp,
        command: &[u8],
    ) -> Result<Vec<u8>, StoreError>;

    /// Returns whether applying the command is always cheaper than waking another thread, whatever
    /// the store holds. Such a command is applied directly on the async runtime. This has no effect
    /// on its outcome.
    fn is_brief(&self, _command: &[u8]) -> bool {
        false
    }

    /// Returns whether the command is a small block of records. No caller waits for the followers
    /// to apply a block, so the news of its commit may wait for the next one.
    fn is_small_block(&self, _command: &[u8]) -> bool {
        false
    }

    /// Returns whether the command brings new records, which a node refuses first when it lacks
    /// space.
    fn is_block(&self, _command: &[u8]) -> bool {
        false
    }

    /// Returns the access to the state's history, if it has one.
    fn history(&self) -> Option<&dyn History> {
        None
    }

    /// Returns the only regions whose vaults may have the group, with a number that grows whenever
    /// they change. Returns `None` if there is no limit.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    fn regions(&self, _store: &dyn ReadStore) -> Result<Option<(u32, Vec<Region>)>, StoreError> {
        Ok(None)
    }

    /// Returns the tables that the group's store should keep in segment files. Returns `None` while
    /// a node could still be downgraded to a release that cannot read such files.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails; the process then ends.
    fn layout(
        &self,
        _store: &dyn ReadStore,
        _group: GroupId,
    ) -> Result<Option<Layout>, StoreError> {
        Ok(None)
    }

    /// Returns whether the group's store may patch the indexes of its segment files. It may not
    /// while a node could still be downgraded to a release that cannot read a patch.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails; the process then ends.
    fn allows_patches(&self, _store: &dyn ReadStore) -> Result<bool, StoreError> {
        Ok(false)
    }

    /// Returns whether the running digest may hash a long command in pieces. The answer must depend
    /// only on the store, so that all replicas change over at the same entry.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails; the process then ends.
    fn allows_hashed_pieces(&self, _store: &dyn ReadStore) -> Result<bool, StoreError> {
        Ok(false)
    }
}

/// The part of a state that only ever grows, such as an audit log, and the record of its losses.
pub trait History: Send + Sync {
    /// Returns the only tables that [`History::head`] and [`History::compare`] read.
    fn tables(&self) -> &[Table];

    /// Returns a short summary of the store's history.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails.
    fn head(&self, store: &dyn ReadStore) -> Result<Vec<u8>, StoreError>;

    /// Compares the store's history with the head of another store.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails or the head is malformed.
    fn compare(&self, store: &dyn ReadStore, head: &[u8]) -> Result<Fit, StoreError>;

    /// Returns the command that records that the writes after `from` may be lost, or `None` if the
    /// store already has a loss that lasts from then until the time `within`.
    ///
    /// # Errors
    /// [`StoreError`] when the disk fails, or if not all replicas can apply such a command yet.
    fn loss_command(
        &self,
        store: &dyn ReadStore,
        from: Timestamp,
        within: Timestamp,
    ) -> Result<Option<Vec<u8>>, StoreError>;
}

/// A callback that returns the state machine for a kind of group.
pub type Machines = Arc<dyn Fn(&GroupKind) -> Arc<dyn StateMachine> + Send + Sync>;

/// Returns the layout of the record store of a jurisdiction's group.
pub fn shard_layout(group: GroupId) -> Layout {
    let kinds: Vec<(u16, Access)> = [
        (LARGE_SCANNED, Access::Ranges),
        (LARGE_LOOKED_UP, Access::Lookups),
        (LARGE_QUEUES, Access::Queue),
    ]
    .into_iter()
    .flat_map(|(kinds, access)| kinds.iter().map(move |kind| (*kind, access)))
    .collect();
    Layout::new(group.0, &kinds)
}

/// The jurisdictions' state machine.
struct Shard;

impl StateMachine for Shard {
    fn apply(
        &self,
        store: &mut dyn WriteStore,
        stamp: Timestamp,
        command: &[u8],
    ) -> Result<Vec<u8>, StoreError> {
        bailiwick_shard::apply(store, stamp, command)
    }

    /// Treats small blocks, and the commands between an approval and the release of shares, as
    /// cheap enough to apply on the async runtime. Size alone is no guide: a short order can select
    /// 100,000 records.
    fn is_brief(&self, command: &[u8]) -> bool {
        let is_step = |command: Command| {
            matches!(
                command.body,
                CommandBody::Decide { .. }
                    | CommandBody::DecideByPasskey { .. }
                    | CommandBody::RecordRelease { .. }
                    | CommandBody::RecordDelivery { .. }
            )
        };
        self.is_small_block(command)
            || (command.len() <= BRIEF_STEP_BYTES
                && codec::decode::<Command>(command).is_ok_and(is_step))
    }

    fn is_small_block(&self, command: &[u8]) -> bool {
        command.len() <= BRIEF_BLOCK_BYTES && self.is_block(command)
    }

    fn is_block(&self, command: &[u8]) -> bool {
        Command::has_blocks(command)
    }

    fn history(&self) -> Option<&dyn History> {
        Some(self)
    }

    fn regions(&self, store: &dyn ReadStore) -> Result<Option<(u32, Vec<Region>)>, StoreError> {
        let row = residency(store)?.binding();
        Ok(row.map(|row| (row.revision, row.admitted())))
    }

    fn layout(&self, store: &dyn ReadStore, group: GroupId) -> Result<Option<Layout>, StoreError> {
        // Once a shard has adopted this feature, no vault can be downgraded to a release without
        // it.
        let has_segment_files = Feature::SegmentFiles.is_in(adopted_version(store)?);
        Ok(has_segment_files.then(|| shard_layout(group)))
    }

    fn allows_patches(&self, store: &dyn ReadStore) -> Result<bool, StoreError> {
        Ok(Feature::IndexPatches.is_in(adopted_version(store)?))
    }

    fn allows_hashed_pieces(&self, store: &dyn ReadStore) -> Result<bool, StoreError> {
        Ok(Feature::HashedPieces.is_in(adopted_version(store)?))
    }
}

fn store_error(error: impl std::fmt::Display) -> StoreError {
    StoreError(error.to_string())
}

impl History for Shard {
    fn tables(&self) -> &[Table] {
        history::TABLES
    }

    fn head(&self, store: &dyn ReadStore) -> Result<Vec<u8>, StoreError> {
        codec::encode(&Head::read(store)?).map_err(store_error)
    }

    fn compare(&self, store: &dyn ReadStore, head: &[u8]) -> Result<Fit, StoreError> {
        let head: Head = codec::decode(head).map_err(store_error)?;
        head.compare(store)
    }

    fn loss_command(
        &self,
        store: &dyn ReadStore,
        from: Timestamp,
        within: Timestamp,
    ) -> Result<Option<Vec<u8>>, StoreError> {
        // A leader that does not know the start gives zero, which must not widen a recorded loss.
        let start = if from == Timestamp(0) { within } else { from };
        let is_recorded = losses(store)?
            .iter()
            .any(|loss| loss.from <= start && loss.until.is_none_or(|until| within <= until));
        if is_recorded {
            return Ok(None);
        }
        if !Feature::Losses.is_in(adopted_version(store)?) {
            return Err(store_error("not all vaults can record a loss yet"));
        }

        // A shard neither remembers this command's key nor logs a leaf for it.
        let command = Command {
            key: CommandKey([0; 16]),
            salt: [0; 32],
            by: "vault".parse::<Name>().map_err(store_error)?,
            body: CommandBody::RecordLoss { from },
        };
        command.to_bytes().map(Some).map_err(store_error)
    }
}

/// The directory's state machine.
struct Directory;

impl StateMachine for Directory {
    fn apply(
        &self,
        store: &mut dyn WriteStore,
        stamp: Timestamp,
        command: &[u8],
    ) -> Result<Vec<u8>, StoreError> {
        bailiwick_shard::directory::apply(store, stamp, command)
    }
}

/// Returns the directory and shard state machines of `bailiwick-shard`.
pub fn shard_machines() -> Machines {
    Arc::new(|kind| match kind {
        GroupKind::Directory => Arc::new(Directory),
        GroupKind::Shard(_) => Arc::new(Shard),
    })
}

/// Returns state machines that behave like an earlier release: they fail on any command whose
/// version is above `newest`.
pub fn machines_up_to(newest: CommandVersion) -> Machines {
    let own = shard_machines();
    Arc::new(move |kind| {
        Arc::new(EarlierBuild {
            machine: own(kind),
            is_directory: *kind == GroupKind::Directory,
            newest,
        })
    })
}

/// A wrapper that imitates an earlier release's state machine by failing on newer commands.
struct EarlierBuild {
    machine: Arc<dyn StateMachine>,
    is_directory: bool,
    newest: CommandVersion,
}

impl StateMachine for EarlierBuild {
    fn apply(
        &self,
        store: &mut dyn WriteStore,
        stamp: Timestamp,
        command: &[u8],
    ) -> Result<Vec<u8>, StoreError> {
        match version_of(command, self.is_directory) {
            Some(version) if version > self.newest => Err(too_new(self.newest)),
            _ => self.machine.apply(store, stamp, command),
        }
    }

    fn is_brief(&self, command: &[u8]) -> bool {
        self.machine.is_brief(command)
    }

    fn is_small_block(&self, command: &[u8]) -> bool {
        self.machine.is_small_block(command)
    }

    fn regions(&self, store: &dyn ReadStore) -> Result<Option<(u32, Vec<Region>)>, StoreError> {
        self.machine.regions(store)
    }

    fn layout(&self, store: &dyn ReadStore, group: GroupId) -> Result<Option<Layout>, StoreError> {
        self.machine.layout(store, group)
    }

    fn allows_patches(&self, store: &dyn ReadStore) -> Result<bool, StoreError> {
        self.machine.allows_patches(store)
    }

    fn allows_hashed_pieces(&self, store: &dyn ReadStore) -> Result<bool, StoreError> {
        self.machine.allows_hashed_pieces(store)
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_shard::directory::{DirectoryCommand, DirectoryCommandBody};
    use bailiwick_types::store::MemoryStore;
    use bailiwick_types::{ClusterId, CommandKey, NodeId, RequestId, ShardId};

    use super::*;

    /// An earlier release must stop at a command that only a newer release can apply. Rejecting the
    /// command instead would make the replicas diverge.
    #[test]
    fn an_earlier_build_stops_at_a_newer_command() {
        let command = DirectoryCommand {
            key: CommandKey([1; 16]),
            by: "operator".parse().expect("a name"),
            body: DirectoryCommandBody::RemoveNode { node: NodeId(1) },
        };
        let bytes = command.to_bytes().expect("encodes");
        let apply = |newest| {
            let machine = machines_up_to(newest)(&GroupKind::Directory);
            machine.apply(&mut MemoryStore::default(), Timestamp(1), &bytes)
        };
        assert!(apply(command.body.version()).is_ok());
        let stopped = apply(CommandVersion(0)).expect_err("too new");
        assert!(stopped.0.contains("start a newer build"), "{stopped}");
    }

    /// Until the version is adopted, a vault could still be downgraded to a release that cannot
    /// open a store with segment files, or that computes another running digest.
    #[test]
    fn new_formats_are_used_once_their_version_is_adopted() {
        let shard = ShardId::home("FR".parse().expect("a state"));
        let machine = shard_machines()(&GroupKind::Shard(shard));
        let mut store = MemoryStore::default();
        let genesis = CommandBody::Genesis {
            cluster: ClusterId([1; 16]),
            shard,
            origin: "log.example/fr".to_owned(),
        };

        let earlier = CommandBody::Adopt(CommandVersion(15));
        let newest = CommandBody::Adopt(CommandVersion::NEWEST);
        let previous = CommandBody::Adopt(CommandVersion(20));
        for (number, body, has_files, has_pieces) in [
            (1, genesis, false, false),
            (2, earlier, false, false),
            (3, previous, true, false),
            (4, newest, true, true),
        ] {
            let command = Command {
                key: CommandKey([number; 16]),
                salt: [1; 32],
                by: "vault-1".parse().expect("a name"),
                body,
            }
            .to_bytes()
            .expect("encodes");
            let applied = machine.apply(&mut store, Timestamp(1), &command);
            applied.expect("applied");

            let layout = machine.layout(&store, GroupId(1)).expect("in memory");
            assert_eq!(layout.is_some(), has_files);
            assert_eq!(machine.allows_hashed_pieces(&store).ok(), Some(has_pieces));
        }
    }

    /// A small command is not necessarily cheap: a sweep is a few bytes long and deletes thousands
    /// of records.
    #[test]
    fn only_small_blocks_and_the_steps_of_a_release_are_brief() {
        let home = ShardId::home("FR".parse().expect("a state"));
        let machine = shard_machines()(&GroupKind::Shard(home));
        let is_brief = |body| {
            let command = Command {
                key: CommandKey([1; 16]),
                salt: [1; 32],
                by: "vault-1".parse().expect("a name"),
                body,
            };
            machine.is_brief(&command.to_bytes().expect("encodes"))
        };

        let request = RequestId([1; 32]);
        assert!(is_brief(CommandBody::RecordDelivery { request, count: 1 }));
        let block = |bytes: usize| CommandBody::AppendBlock {
            block: vec![0; bytes].into(),
        };
        assert!(is_brief(block(20_000)) && !is_brief(block(200_000)));
        assert!(!is_brief(CommandBody::SweepAndLog));
        assert!(!is_brief(CommandBody::PassTime));
        assert!(!machine.is_brief(b"no command"));
    }
}
