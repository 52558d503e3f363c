//! A state machine whose rows are its history, and which knows blocks and losses.

use bailiwick_consensus::{History, StateMachine};
use bailiwick_shard::history::Fit;
use bailiwick_storage::Layout;
use bailiwick_types::store::{ReadStore, StoreError, Table, WriteStore};
use bailiwick_types::{GroupId, Timestamp};

use super::{FileKeeper, ROWS};

/// A command that counts as a block of records.
pub const BLOCK: &[u8] = b"block";
/// The command that records a loss.
pub const LOSS: &[u8] = b"loss";

/// A [`FileKeeper`] whose head is all its commands, joined.
#[derive(Default)]
pub struct Chronicle {
    /// A command that this replica stores wrongly.
    pub forges: Option<&'static [u8]>,
}

fn commands(store: &dyn ReadStore) -> Result<Vec<Vec<u8>>, StoreError> {
    let rows = store.scan_prefix(ROWS, &[], usize::MAX)?;
    Ok(rows.into_iter().map(|(_, command)| command).collect())
}

impl StateMachine for Chronicle {
    fn apply(
        &self,
        store: &mut dyn WriteStore,
        stamp: Timestamp,
        command: &[u8],
    ) -> Result<Vec<u8>, StoreError> {
        if self.forges == Some(command) {
            return FileKeeper.apply(store, stamp, &command.to_ascii_uppercase());
        }
        FileKeeper.apply(store, stamp, command)
    }

    fn is_block(&self, command: &[u8]) -> bool {
        command == BLOCK
    }

    fn history(&self) -> Option<&dyn History> {
        Some(self)
    }

    fn layout(&self, store: &dyn ReadStore, group: GroupId) -> Result<Option<Layout>, StoreError> {
        FileKeeper.layout(store, group)
    }
}

impl History for Chronicle {
    fn tables(&self) -> &[Table] {
        &[ROWS]
    }

    fn head(&self, store: &dyn ReadStore) -> Result<Vec<u8>, StoreError> {
        Ok(commands(store)?.concat())
    }

    fn compare(&self, store: &dyn ReadStore, head: &[u8]) -> Result<Fit, StoreError> {
        let own = self.head(store)?;
        Ok(match own.get(..head.len()) {
            None => Fit::Shorter,
            Some(start) if start == head => Fit::Continues,
            Some(_) => Fit::Contradicts,
        })
    }

    fn loss_command(
        &self,
        store: &dyn ReadStore,
        _from: Timestamp,
        _within: Timestamp,
    ) -> Result<Option<Vec<u8>>, StoreError> {
        let is_recorded = commands(store)?.iter().any(|command| command == LOSS);
        Ok((!is_recorded).then(|| LOSS.to_vec()))
    }
}
