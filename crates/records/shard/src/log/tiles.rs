//! Serves the shard's log in its public form (C2SP `tlog-tiles`): tiles of hashes, and leaves that
//! consist only of two salted commitments. The caller decides up to which size the log is public.

use bailiwick_tlog::tiles::{TILE_WIDTH, bundle_to_bytes, hashes_to_bytes, tile_hashes};
use bailiwick_tlog::{Tile, TileKind};
use bailiwick_types::store::{ReadStore, StoreError};

use super::{leaves, log_nodes, log_size, store_error};

/// Returns the bytes of a tile, or `None` if the log has too few leaves for it.
///
/// # Errors
/// [`StoreError`] if the disk fails or the log's stored data is incomplete.
pub fn log_tile(store: &dyn ReadStore, tile: Tile) -> Result<Option<Vec<u8>>, StoreError> {
    if tile.end() > log_size(store)? {
        return Ok(None);
    }
    if tile.kind() != TileKind::Entries {
        let hashes = tile_hashes(&log_nodes(store), tile).map_err(store_error)?;
        return Ok(Some(hashes_to_bytes(&hashes)));
    }

    // A whole tile fits in one page of leaves.
    let width = tile.width().min(TILE_WIDTH) as usize;
    let leaves = leaves(store, tile.begin(), width)?;
    if leaves.len() != width {
        return Err(StoreError(format!("log: leaves of {tile} are missing")));
    }

    let data: Vec<_> = leaves.iter().map(|leaf| leaf.data()).collect();
    bundle_to_bytes(data.iter().map(Vec::as_slice))
        .map(Some)
        .map_err(|error| StoreError(format!("log: {tile}: {error}")))
}
