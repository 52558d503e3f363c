//! The context in which a command is applied: the store, the shard's state, the log time and the
//! caller. Commands make all their checks before they write, so a rejected command changes nothing.

use std::cell::Cell;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_tlog::leaf_hash;
use bailiwick_types::limits::TEXT_BYTES;
use bailiwick_types::store::{ReadStore, StoreError, WriteStore};
use bailiwick_types::{Name, Timestamp};

use crate::clock_jump::ClockJump;
use crate::command_version::CommandVersion;
use crate::compat::adopted::adopted;
use crate::compat::{Feature, has_feature};
use crate::log::append_hash;
use crate::rejection::{Rejection, TextField};
use crate::state::rows::ShardState;
use crate::state::tables::{CASE_LEAVES, LEAVES, LOG_NODES};

/// The reason that applying a command stopped early.
pub(crate) enum Stop {
    /// The disk failed.
    Store(StoreError),
    /// The command is rejected.
    Rejected(Rejection),
}

impl From<StoreError> for Stop {
    fn from(error: StoreError) -> Self {
        Self::Store(error)
    }
}

impl<R> From<R> for Stop
where
    Rejection: From<R>,
{
    fn from(rejection: R) -> Self {
        Self::Rejected(rejection.into())
    }
}

/// The context for applying one command.
pub(crate) struct Machine<'a> {
    pub(crate) store: &'a mut dyn WriteStore,
    pub(crate) state: ShardState,
    /// The command's log time, which is never before that of the previous command.
    pub(crate) stamp: Timestamp,
    /// The last jump of the log time.
    pub(crate) jump: Option<ClockJump>,
    /// The authenticated peer.
    pub(crate) by: Name,
    pub(crate) salt: [u8; 32],
    /// The number of leaves that this command has logged so far.
    pub(crate) logged: u32,
    /// The shard's command version, once this command has read it.
    pub(crate) adopted: Cell<Option<CommandVersion>>,
}

impl Machine<'_> {
    /// Returns the store for reading.
    pub(crate) fn reader(&self) -> &dyn ReadStore {
        self.store
    }

    /// Returns whether the shard has adopted a command version with this feature.
    pub(crate) fn has(&self, feature: Feature) -> Result<bool, StoreError> {
        let version = self
            .adopted
            .get()
            .map_or_else(|| adopted(self.reader()), Ok)?;
        self.adopted.set(Some(version));
        Ok(feature.is_in(version))
    }

    /// Returns the time that decides when records are deleted and holds end: see
    /// [`crate::clock_jump`].
    pub(crate) fn deletion_time(&self) -> Timestamp {
        self.jump
            .map_or(self.stamp, |jump| jump.deletion_time(self.stamp))
    }

    /// Appends a leaf and returns its index.
    pub(crate) fn log(&mut self, content: LeafContent) -> Result<u64, StoreError> {
        let leaf = OpenedLeaf::new(self.stamp, content, &self.salt, self.logged);
        let index = self.state.leaves;
        list_under_request(self.store, &leaf.content, index)?;
        append_hash(self.store, LOG_NODES, index, leaf_hash(&leaf.data()))?;
        self.store
            .put(LEAVES, &index.to_be_bytes(), &leaf.to_bytes())?;
        self.logged += 1;
        self.state.leaves += 1;
        Ok(index)
    }

    /// Rejects the command if the shard is frozen.
    pub(crate) fn check_not_frozen(&self) -> Result<(), Rejection> {
        match self.state.frozen {
            Some(_) => Err(Rejection::Frozen),
            None => Ok(()),
        }
    }

    /// Rejects the command unless this is the home group, which has the requests and the cosigned
    /// log.
    pub(crate) fn check_home(&self) -> Result<(), Rejection> {
        let shard = self.state.shard;
        match shard.partition {
            0 => Ok(()),
            _ => Err(Rejection::NotHome { shard }),
        }
    }
}

/// Rejects a text that is empty or too long.
pub(crate) fn check_text(field: TextField, text: &str) -> Result<(), Rejection> {
    if (1..=TEXT_BYTES).contains(&text.len()) {
        Ok(())
    } else {
        Err(Rejection::Text { field })
    }
}

/// Lists a new leaf under its request, unless the request's rows keep its position.
fn list_under_request(
    store: &mut dyn WriteStore,
    content: &LeafContent,
    index: u64,
) -> Result<(), StoreError> {
    let belongs_in_history = matches!(
        content,
        LeafContent::Decision(_)
            | LeafContent::SecondLook(_)
            | LeafContent::MemberRefusal(_)
            | LeafContent::Refusal { .. }
            | LeafContent::Recall { .. }
            | LeafContent::Delivery { .. }
    );

    match content.request() {
        Some(request) if belongs_in_history && has_feature(&*store, Feature::RequestHistory)? => {
            let index = index.to_be_bytes();
            store.put(CASE_LEAVES, &[&request.0[..], &index].concat(), &index)
        }
        _ => Ok(()),
    }
}
