//! A patch, which lists the pages that erasures have replaced since a segment's index was written.
//!
//! A full file's index is as large as twelve pages, so an erasure appends a patch instead if it
//! can. Each patch replaces the one before. It lies in the segment's file, because the catalogue is
//! written anew after every erasure and must stay small.
//!
//! Patches are local to a replica. Another replica gets the file with the patched index in the
//! place of the patch, which is a file that every release with segment files can read.

use bailiwick_types::codec;
use serde::{Deserialize, Serialize};

use super::index::{Extent, Index};
use crate::damage::StoreFault;
use crate::redb_tables::store_error;

/// The most pages that a patch lists. They take 1 KiB, which is a quarter of the page that an
/// erasure writes in any case.
const MAX_PAGES: usize = 64;

/// The two parts of a file from which a patched index is put together. Changing its fields changes
/// the format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PatchedIndex {
    /// The last complete index in the file.
    pub(super) base: Extent,
    pub(super) patch: Extent,
}

/// The differences between an index and its base. It is stored in bincode, so changing its fields
/// changes the format.
#[derive(Serialize, Deserialize)]
pub(super) struct Patch {
    /// The number and the new place of each replaced page.
    pages: Vec<(u32, Extent)>,
    retired: Vec<Extent>,
}

impl Patch {
    /// Returns the patch that turns the index at `base` into `index`, which must have the same
    /// keys.
    pub(super) fn new(base: Extent, index: &Index) -> Self {
        Self {
            pages: replaced_pages(base, index).collect(),
            retired: index.retired.clone(),
        }
    }

    /// Returns whether a patch of `base` can describe the change from `old` to `new`, and is short.
    /// It cannot if a page has lost its first row, because that row's key must leave the base too.
    pub(super) fn suffices(base: Extent, old: &Index, new: &Index) -> bool {
        let most = MAX_PAGES.min(new.pages.len() / 2);
        new.has_same_keys(old) && replaced_pages(base, new).count() <= most
    }

    pub(super) fn to_bytes(&self) -> Result<Vec<u8>, StoreFault> {
        codec::encode_file(self).map_err(store_error)
    }

    /// Applies an encoded patch to its base. Returns `None` if it is malformed.
    pub(super) fn apply(bytes: &[u8], mut index: Index) -> Option<Index> {
        let patch: Self = codec::decode_file(bytes).ok()?;
        for (page, extent) in patch.pages {
            *index.pages.get_mut(page as usize)? = extent;
        }
        index.retired = patch.retired;
        Some(index)
    }
}

/// Returns the pages that were appended after `base`, with their numbers.
fn replaced_pages(base: Extent, index: &Index) -> impl Iterator<Item = (u32, Extent)> {
    (0..)
        .zip(index.pages.iter().copied())
        .filter(move |(_, page)| page.offset > base.offset)
}
