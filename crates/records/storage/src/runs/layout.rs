//! The settings that say which tables a store keeps in segment files, and how large these are.

use bailiwick_types::store::Table;
use serde::{Deserialize, Serialize};

/// The usual size of a segment file in bytes. Erasing a row can rewrite its file's index, which
/// is about a hundredth of this.
const FILE_BYTES: u32 = 8 << 20;
/// The size in bytes at which a page ends. A lookup reads one page.
const PAGE_BYTES: usize = 4096;

/// The way in which a large table is mostly read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Access {
    /// By scans, or by keys that are close to those written at the same time.
    Ranges,
    /// By keys that are scattered and often absent, or by scans for the first 16 bytes of such
    /// keys. Its segments have Bloom filters, which cost up to two bytes per row.
    Lookups,
    /// From its start, where rows are also deleted. Deleted rows are removed from its files at
    /// once, so that scans do not have to skip them.
    Queue,
}

/// The tables that a record store keeps in segment files.
///
/// An overwritten value of such a table stays on disk until its row is deleted or its run is
/// merged. A table that must forget overwritten values therefore does not belong here.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Layout {
    pub(super) owner: u32,
    file_bytes: u32,
    kinds: Vec<(u16, Access)>,
}

impl Layout {
    /// Returns the layout that keeps the tables of these kinds in segment files. Each file names
    /// `owner`, the number of the store's Raft group, so that a misplaced file can be recognised.
    pub fn new(owner: u32, kinds: &[(u16, Access)]) -> Self {
        Self {
            owner,
            file_bytes: FILE_BYTES,
            kinds: kinds.to_vec(),
        }
    }

    /// Returns this layout with smaller files and pages, so that a test needs few rows to get many
    /// of them.
    #[must_use]
    pub fn with_file_bytes(self, file_bytes: u32) -> Self {
        Self { file_bytes, ..self }
    }

    /// Returns how a table is read, or `None` if it stays in the redb file.
    pub(crate) fn access(&self, table: Table) -> Option<Access> {
        let entry = self.kinds.iter().find(|(kind, _)| *kind == table.kind);
        entry.map(|(_, access)| *access)
    }

    pub(super) fn file_bytes(&self) -> u64 {
        self.file_bytes.clamp(1024, FILE_BYTES).into()
    }

    pub(super) fn page_bytes(&self) -> usize {
        PAGE_BYTES.min(self.file_bytes() as usize / 32)
    }

    /// Returns the size in bytes below which a segment is worth joining with its neighbours.
    pub(super) fn small_file_bytes(&self) -> u64 {
        self.file_bytes() / 8
    }
}
