//! The storage of sealed records. This covers the edges' sessions, the blocks in which records
//! arrive, the detection of duplicates, search tokens, and the indexes that prove which records a
//! key period had.

pub(crate) mod block_tree;
pub(crate) mod blocks;
pub(crate) mod duplicates;
pub(crate) mod indexes;
pub(crate) mod last_address;
pub(crate) mod lookups;
pub(crate) mod numbers;
pub(crate) mod origins;
pub(crate) mod reader;
pub(crate) mod sessions;
pub(crate) mod stored_blocks;
pub(crate) mod tokens;
