//! The storage of sealed records. This covers the edges' sessions, the blocks in which records
//! arrive, the detection of duplicates, search tokens, the tombstones of erased subjects, and the
//! indexes that prove which records a key period had.

pub(crate) mod block_tree;
pub(crate) mod blocks;
pub(crate) mod deletion_sources;
pub(crate) mod duplicates;
pub(crate) mod in_scope;
pub(crate) mod indexes;
pub(crate) mod last_address;
pub(crate) mod late_records;
pub(crate) mod lookups;
pub(crate) mod numbers;
pub(crate) mod origins;
pub(crate) mod purge_queue;
pub(crate) mod reader;
pub(crate) mod removal_budget;
pub(crate) mod retracted;
pub(crate) mod sessions;
pub(crate) mod stored_blocks;
pub(crate) mod sweep_queue;
pub(crate) mod tokens;
pub(crate) mod tombstones;
