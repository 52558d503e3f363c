//! Tests tile paths, tile encoding and the edge of a growing tree, and compares them with
//! `tlog_tiles`.

use bailiwick_tlog::tiles::{
    BundleError, FullTile, TILE_WIDTH, bundle_entries, bundle_to_bytes, hashes_from_bytes,
    hashes_to_bytes, tile_hashes,
};
use bailiwick_tlog::{Hash, Tile, TileKind, TreeEdge, leaf_hash, root};
use proptest::prelude::*;
use tlog_tiles::tlog;

use crate::support::{MapLog, leaves};

/// Returns a tile's path according to `tlog_tiles`, with the height 8 removed, since the
/// specification's paths do not include it.
fn peer_path(level: u8, index: u64, width: u64) -> String {
    tlog_tiles::Tile::new(8, level, index, width as u32, false)
        .path()
        .replacen("tile/8/", "tile/", 1)
}

proptest! {
    #[test]
    fn paths_agree_with_tlog_tiles(level in 0..6_u8, index in 0..1_000_000_000_u64, width in 1..=256_u64) {
        let index = index >> (level * 5);
        let tile = Tile::new(TileKind::Hashes { level }, index, width).unwrap();
        prop_assert_eq!(tile.to_string(), peer_path(level, index, width));
        prop_assert_eq!(tile.to_string().parse::<Tile>().unwrap(), tile);
    }
}

/// Only the canonical spelling of a tile's path parses. The list has one case for each way of being
/// malformed.
#[test]
fn only_the_one_spelling_of_a_path_is_read() {
    let example: Tile = "tile/entries/x001/x234/067".parse().unwrap();
    assert_eq!(
        (example.kind(), example.index()),
        (TileKind::Entries, 1_234_067)
    );
    assert_eq!(example.width(), TILE_WIDTH);

    for wrong in [
        "",
        "tile/0",
        "checkpoint",
        "tile/00/000",
        "tile/8/000",
        "tile/-1/000",
        "tile/0/0",
        "tile/0/x000/001",
        "tile/0/000/001",
        "tile/0/x001",
        "tile/0/+01",
        "tile/0/000.p/0",
        "tile/0/000.p/256",
        "tile/0/000.p/07",
        "tile/0/000/",
        "tile/0/../000",
        "tile/0/x999/x999/x999/x999/x999/x999/x999/999",
        "tile/7/001",
        // The index is `u64::MAX`.
        "tile/7/x018/x446/x744/x073/x709/x551/615",
    ] {
        assert!(wrong.parse::<Tile>().is_err(), "{wrong}");
    }
}

/// The specification's example: "a tree of size 70,000 will be represented by 273 full level 0
/// tiles, one partial level 0 tile of width 112, one full level 1 tile, one partial level 1 tile of
/// width 17, and one partial level 2 tile of width 1".
#[test]
fn a_tree_of_70000_has_the_tiles_of_the_specification() {
    let width =
        |level, index| Tile::of_tree(TileKind::Hashes { level }, index, 70_000).map(Tile::width);
    assert_eq!(
        (width(0, 272), width(0, 273), width(0, 274)),
        (Some(256), Some(112), None)
    );
    assert_eq!(
        (width(1, 0), width(1, 1), width(1, 2)),
        (Some(256), Some(17), None)
    );
    assert_eq!(
        (width(2, 0), width(2, 1), width(3, 0)),
        (Some(1), None, None)
    );
}

/// The tiles that a `TreeEdge` completes match the stored log, and its root matches the tree's at
/// each size tested.
#[test]
fn the_edge_of_a_tree_gives_its_tiles_and_its_root() {
    let leaves = leaves(70_000);
    let log = MapLog::from_leaves(&leaves);
    let mut edge = TreeEdge::default();
    let mut full = Vec::new();
    for (size, leaf) in (0_u64..).zip(&leaves) {
        if size % 7919 < 2 || [255, 256, 257, 65_535, 65_536, 65_537].contains(&size) {
            assert_eq!(edge.root(), root(&log, size).unwrap(), "{size}");
            let loaded = TreeEdge::load(size, |tile| tile_hashes(&log, tile)).unwrap();
            assert_eq!(loaded.root(), edge.root(), "{size}");
            assert!(loaded.partial().eq(edge.partial()), "{size}");
        }
        full.extend(edge.push(*leaf));
    }

    assert_eq!(full.len(), 273 + 1);
    for full_tile in &full {
        assert_eq!(full_tile.hashes, tile_hashes(&log, full_tile.tile).unwrap());
    }

    let wide = |full_tile: &&FullTile| leaves_covered(full_tile) == 65_536;
    assert_eq!(full.iter().filter(wide).count(), 1);
    let partial: Vec<_> = edge.partial().map(|(tile, _)| tile.to_string()).collect();
    assert_eq!(
        partial,
        ["tile/0/273.p/112", "tile/1/001.p/17", "tile/2/000.p/1"]
    );
}

/// Returns the number of leaves that a tile covers.
fn leaves_covered(full_tile: &FullTile) -> u64 {
    full_tile.tile.end() - full_tile.tile.begin()
}

/// Serves this crate's tiles to the reader of `tlog_tiles`, which authenticates each against the
/// root.
struct TileServer<'a>(&'a MapLog);

impl tlog_tiles::TileReader for TileServer<'_> {
    fn height(&self) -> u8 {
        8
    }

    fn read_tiles(&self, tiles: &[tlog_tiles::Tile]) -> Result<Vec<Vec<u8>>, tlog::Error> {
        let read = |tile: &tlog_tiles::Tile| {
            let path = tile.path().replacen("tile/8/", "tile/", 1);
            hashes_to_bytes(&tile_hashes(self.0, path.parse().unwrap()).unwrap())
        };
        Ok(tiles.iter().map(read).collect())
    }

    fn save_tiles(&self, _tiles: &[tlog_tiles::Tile], _data: &[Vec<u8>]) {}
}

#[test]
fn tlog_tiles_authenticates_our_tiles_and_proves_by_them() {
    let leaves = leaves(1_000);
    let log = MapLog::from_leaves(&leaves);
    let tree = tlog::Hash(root(&log, 1_000).unwrap());
    let served = TileServer(&log);
    let reader = tlog_tiles::TileHashReader::new(1_000, tree, &served);
    for index in [0, 255, 256, 999] {
        let proof = tlog::prove_record(1_000, index, &reader).unwrap();
        let leaf = tlog::Hash(leaves[index as usize]);
        tlog::check_record(&proof, 1_000, tree, index, leaf).unwrap();
    }
}

#[test]
fn a_bundle_has_exactly_the_entries_of_its_tile() {
    let entries: [&[u8]; 3] = [b"one", b"", b"three"];
    let bytes = bundle_to_bytes(entries).unwrap();
    assert_eq!(bytes[..5], [0, 3, b'o', b'n', b'e']);

    let tile = |width| Tile::new(TileKind::Entries, 0, width).unwrap();
    assert_eq!(bundle_entries(tile(3), &bytes).unwrap(), entries);
    let wrong = |found, needed| Err(BundleError::Entries { found, needed });
    assert_eq!(bundle_entries(tile(2), &bytes), wrong(3, 2));
    assert_eq!(
        bundle_entries(tile(3), &bytes[..bytes.len() - 1]),
        wrong(3, 3)
    );
    assert_eq!(bundle_entries(tile(3), &bytes[..5]), wrong(1, 3));

    let long = vec![0; 65_536];
    assert_eq!(
        bundle_to_bytes([long.as_slice()]),
        Err(BundleError::TooLong(0))
    );

    let hashes: Vec<Hash> = entries.map(leaf_hash).to_vec();
    assert_eq!(
        hashes_from_bytes(tile(3), &hashes_to_bytes(&hashes)),
        Some(hashes.clone())
    );
    assert_eq!(hashes_from_bytes(tile(2), &hashes_to_bytes(&hashes)), None);
}
