//! Sealed records: the sessions that edges open for them, the blocks that bring them, how a record that is stored already is
//! recognised, by which tokens it is found, and the index that proves which records a key period had.

pub(crate) mod blocks;
pub(crate) mod duplicates;
pub(crate) mod indexes;
pub(crate) mod lookups;
pub(crate) mod numbers;
pub(crate) mod sessions;
pub(crate) mod stored_blocks;
pub(crate) mod tokens;
