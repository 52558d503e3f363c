//! The file layout of a log, for serving, caching and mirroring it: tiles of hashes and bundles of
//! entries.
//!
//! Follows C2SP `tlog-tiles`:
//!
//! ```text
//! tile/<level>/<index>[.p/<width>]    up to 256 hashes of 32 bytes, each over 256^level leaves
//! tile/entries/<index>[.p/<width>]    up to 256 entries, each after its length (u16, big endian)
//! ```
//! An index is written in groups of three digits, with an `x` before all but the last group:
//! 1234067 is `x001/x234/067`. Only the last, partial tile of a level has the suffix `.p/<width>`.
//! This module does no I/O, and does not cover the checkpoint file.

use std::convert::Infallible;
use std::fmt;
use std::str::FromStr;

use thiserror::Error;

use crate::hash::{HASH_BYTES, Hash, leaf_hash};
use crate::log::{MAX_TREE_SIZE, NodeReader, ProofError, read, root};
use crate::tree::MerkleTree;

/// The number of hashes or entries in a full tile.
pub const TILE_WIDTH: u64 = 256;

/// The number of tree levels that one level of tiles spans, since 2^8 = 256.
const TILE_HEIGHT: u8 = 8;

/// The highest tile level. Eight tile levels cover the 64 node levels of a tree with 2^63 leaves.
pub const MAX_TILE_LEVEL: u8 = 7;

/// The maximum length of an entry in bytes, because its length is stored as a u16.
pub const MAX_ENTRY_BYTES: usize = u16::MAX as usize;

/// The kind of content in a tile.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum TileKind {
    /// Hashes, each over 256^level leaves; level 0 is the leaf hashes.
    Hashes {
        /// The level, at most [`MAX_TILE_LEVEL`].
        level: u8,
    },
    /// The data of the log's leaves, instead of their hashes.
    Entries,
}

impl TileKind {
    fn level(self) -> u8 {
        match self {
            Self::Hashes { level } => level,
            Self::Entries => 0,
        }
    }
}

/// Identifies one tile. It displays as the tile's path under a log's prefix.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Tile {
    kind: TileKind,
    index: u64,
    width: u16,
}

/// The path or position does not name a possible tile.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
#[error("no tile has this path")]
pub struct NoSuchTile;

impl Tile {
    /// Creates the tile at `index` in its level, with `width` hashes or entries.
    ///
    /// # Errors
    /// The level, width or index is out of range for any tree.
    pub fn new(kind: TileKind, index: u64, width: u64) -> Result<Self, NoSuchTile> {
        let level = kind.level();
        if level > MAX_TILE_LEVEL || !(1..=TILE_WIDTH).contains(&width) {
            return Err(NoSuchTile);
        }
        let end = u128::from(index) * u128::from(TILE_WIDTH) + u128::from(width);
        if end > u128::from(MAX_TREE_SIZE >> (TILE_HEIGHT * level)) {
            return Err(NoSuchTile);
        }
        Ok(Self {
            kind,
            index,
            width: width as u16,
        })
    }

    /// Returns the tile at `index` in a tree of `size` leaves, with the width that it has in that
    /// tree. Returns `None` if the tree has no such tile.
    #[must_use]
    pub fn of_tree(kind: TileKind, index: u64, size: u64) -> Option<Self> {
        let hashes = size.checked_shr(u32::from(TILE_HEIGHT * kind.level()))?;
        let before = index.checked_mul(TILE_WIDTH)?;
        let width = hashes.checked_sub(before)?.min(TILE_WIDTH);
        Self::new(kind, index, width).ok()
    }

    /// Returns the kind of content in the tile.
    #[must_use]
    pub fn kind(self) -> TileKind {
        self.kind
    }

    /// Returns the tile's index within its level.
    #[must_use]
    pub fn index(self) -> u64 {
        self.index
    }

    /// Returns the number of hashes or entries in the tile, from 1 to [`TILE_WIDTH`].
    #[must_use]
    pub fn width(self) -> u64 {
        u64::from(self.width)
    }

    /// Returns whether the tile is full. A full tile never changes.
    #[must_use]
    pub fn is_full(self) -> bool {
        self.width() == TILE_WIDTH
    }

    /// Returns the index of the first leaf that the tile covers.
    #[must_use]
    pub fn begin(self) -> u64 {
        (self.index * TILE_WIDTH) << (TILE_HEIGHT * self.kind.level())
    }

    /// Returns the index after the last leaf that the tile covers. Any tree with at least this many
    /// leaves has the tile's content.
    #[must_use]
    pub fn end(self) -> u64 {
        (self.index * TILE_WIDTH + self.width()) << (TILE_HEIGHT * self.kind.level())
    }
}

impl fmt::Display for Tile {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.kind {
            TileKind::Hashes { level } => write!(formatter, "tile/{level}")?,
            TileKind::Entries => formatter.write_str("tile/entries")?,
        }

        let mut groups = vec![self.index % 1000];
        let mut rest = self.index / 1000;
        while rest > 0 {
            groups.push(rest % 1000);
            rest /= 1000;
        }

        while let Some(group) = groups.pop() {
            let mark = if groups.is_empty() { "" } else { "x" };
            write!(formatter, "/{mark}{group:03}")?;
        }

        if self.is_full() {
            return Ok(());
        }

        write!(formatter, ".p/{}", self.width)
    }
}

impl FromStr for Tile {
    type Err = NoSuchTile;

    /// Parses a tile's path. Only the exact spelling that [`Tile`] displays is accepted.
    fn from_str(path: &str) -> Result<Self, NoSuchTile> {
        let (kind, rest) = path
            .strip_prefix("tile/")
            .ok_or(NoSuchTile)?
            .split_once('/')
            .ok_or(NoSuchTile)?;
        let kind = match kind {
            "entries" => TileKind::Entries,
            level => TileKind::Hashes {
                level: level.parse().map_err(|_| NoSuchTile)?,
            },
        };

        let (index, width) = match rest.split_once(".p/") {
            Some((index, width)) => (index, width.parse().map_err(|_| NoSuchTile)?),
            None => (rest, TILE_WIDTH),
        };

        let mut number = 0_u64;
        for group in index.split('/') {
            let digits: u64 = group
                .strip_prefix('x')
                .unwrap_or(group)
                .parse()
                .map_err(|_| NoSuchTile)?;
            number = number
                .checked_mul(1000)
                .and_then(|number| number.checked_add(digits))
                .ok_or(NoSuchTile)?;
        }

        let tile = Self::new(kind, number, width)?;
        if tile.to_string() == path {
            Ok(tile)
        } else {
            Err(NoSuchTile)
        }
    }
}

/// Reads a tile's hashes from a log's stored nodes.
///
/// # Errors
/// The store fails or lacks a node.
pub fn tile_hashes<R: NodeReader + ?Sized>(
    reader: &R,
    tile: Tile,
) -> Result<Vec<Hash>, ProofError<R::Error>> {
    let begin = tile.index * TILE_WIDTH;
    let hashes = begin..begin + tile.width();
    let level = TILE_HEIGHT * tile.kind.level();
    hashes.map(|index| read(reader, level, index)).collect()
}

/// Computes the Merkle root over a subtree's hashes.
#[must_use]
pub fn subtree_root(hashes: &[Hash]) -> Hash {
    MerkleTree::from_leaves(hashes.to_vec()).root()
}

/// The location of a tree node within the tiles.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodePlace {
    /// The tile's level.
    pub level: u8,
    /// The tile's index within the level.
    pub index: u64,
    /// The range of the tile's hashes from which the node is computed.
    pub hashes: std::ops::Range<usize>,
}

impl NodePlace {
    /// Locates node `index` of `level`.
    #[must_use]
    pub fn of(level: u8, index: u64) -> Self {
        let height = level % TILE_HEIGHT;
        let first = index << height;
        let within = (first % TILE_WIDTH) as usize;
        Self {
            level: level / TILE_HEIGHT,
            index: first / TILE_WIDTH,
            hashes: within..within + (1 << height),
        }
    }
}

/// A tile that has just become full.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FullTile {
    /// The tile's position in the tree.
    pub tile: Tile,
    /// The tile's hashes.
    pub hashes: Vec<Hash>,
}

/// The right edge of a growing tree: the hashes of its partial tiles, at most 255 per level. This
/// is enough to append more leaves and to compute the root.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TreeEdge {
    size: u64,
    levels: Vec<Vec<Hash>>,
}

impl TreeEdge {
    /// Loads the edge of a tree of `size` leaves, calling `read` for each partial tile.
    ///
    /// # Errors
    /// Returns the first error from `read`.
    pub fn load<E>(
        size: u64,
        mut read: impl FnMut(Tile) -> Result<Vec<Hash>, E>,
    ) -> Result<Self, E> {
        let mut levels = Vec::new();
        for level in 0..=MAX_TILE_LEVEL {
            let hashes = size >> (TILE_HEIGHT * level);
            if hashes == 0 {
                break;
            }

            let kind = TileKind::Hashes { level };
            levels.push(match hashes % TILE_WIDTH {
                0 => Vec::new(),
                _ => match Tile::of_tree(kind, hashes / TILE_WIDTH, size) {
                    Some(tile) => read(tile)?,
                    None => Vec::new(),
                },
            });
        }

        Ok(Self { size, levels })
    }

    /// Returns the number of leaves in the tree.
    #[must_use]
    pub fn size(&self) -> u64 {
        self.size
    }

    /// Appends a leaf hash, and returns the tiles that it filled, lowest level first.
    pub fn push(&mut self, leaf: Hash) -> Vec<FullTile> {
        let mut full = Vec::new();
        let mut level = 0_u8;
        let mut hash = leaf;
        loop {
            if self.levels.len() == usize::from(level) {
                self.levels.push(Vec::new());
            }

            let hashes = &mut self.levels[usize::from(level)];
            hashes.push(hash);
            if (hashes.len() as u64) < TILE_WIDTH {
                break;
            }

            let hashes = std::mem::take(hashes);
            hash = subtree_root(&hashes);
            let index = (self.size >> (TILE_HEIGHT * level)) / TILE_WIDTH;

            // This cannot fail, because the tree has just filled this tile.
            if let Ok(tile) = Tile::new(TileKind::Hashes { level }, index, TILE_WIDTH) {
                full.push(FullTile { tile, hashes });
            }

            level += 1;
        }

        self.size += 1;
        full
    }

    /// Computes the root over all leaves.
    #[must_use]
    pub fn root(&self) -> Hash {
        root(self, self.size).expect("the subtrees that make up the root lie in partial tiles")
    }

    /// Iterates over the partial tiles with their hashes.
    pub fn partial(&self) -> impl Iterator<Item = (Tile, &[Hash])> {
        (0..=MAX_TILE_LEVEL)
            .zip(&self.levels)
            .filter_map(|(level, hashes)| {
                let index = (self.size >> (TILE_HEIGHT * level)) / TILE_WIDTH;
                let tile = Tile::of_tree(TileKind::Hashes { level }, index, self.size)?;
                (!hashes.is_empty()).then_some((tile, hashes.as_slice()))
            })
    }
}

impl NodeReader for TreeEdge {
    type Error = Infallible;

    fn node(&self, level: u8, index: u64) -> Result<Option<Hash>, Infallible> {
        let place = NodePlace::of(level, index);
        let last = (self.size >> (TILE_HEIGHT * place.level)) / TILE_WIDTH;
        Ok(self
            .levels
            .get(usize::from(place.level))
            .filter(|_| place.index == last)
            .and_then(|hashes| hashes.get(place.hashes))
            .map(subtree_root))
    }
}

/// Encodes a tile of hashes.
#[must_use]
pub fn hashes_to_bytes(hashes: &[Hash]) -> Vec<u8> {
    hashes.concat()
}

/// Decodes a tile of hashes. Returns `None` if the length does not match the tile's width.
#[must_use]
pub fn hashes_from_bytes(tile: Tile, bytes: &[u8]) -> Option<Vec<Hash>> {
    let (hashes, rest) = bytes.as_chunks::<HASH_BYTES>();
    (rest.is_empty() && hashes.len() as u64 == tile.width()).then(|| hashes.to_vec())
}

/// The reason that a bundle of entries cannot be encoded or decoded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum BundleError {
    /// An entry is longer than [`MAX_ENTRY_BYTES`].
    #[error("entry {0} is longer than {MAX_ENTRY_BYTES} bytes")]
    TooLong(usize),
    /// The bytes end within an entry, or there are more or fewer entries than the tile has.
    #[error("the bundle has {found} whole entries, expected {needed}")]
    Entries {
        /// The number of complete entries found, plus one if there are trailing bytes.
        found: u64,
        /// The number of entries that the tile must have.
        needed: u64,
    },
}

/// Encodes entries as a bundle.
///
/// # Errors
/// An entry is too long.
pub fn bundle_to_bytes<'a>(
    entries: impl IntoIterator<Item = &'a [u8]>,
) -> Result<Vec<u8>, BundleError> {
    let mut bytes = Vec::new();
    for (number, entry) in entries.into_iter().enumerate() {
        let length = u16::try_from(entry.len()).map_err(|_| BundleError::TooLong(number))?;
        bytes.extend_from_slice(&length.to_be_bytes());
        bytes.extend_from_slice(entry);
    }
    Ok(bytes)
}

/// Decodes a bundle, which must have exactly as many entries as the tile's width.
///
/// # Errors
/// The bundle has too many or too few entries, or ends within an entry.
pub fn bundle_entries(tile: Tile, bytes: &[u8]) -> Result<Vec<&[u8]>, BundleError> {
    let needed = tile.width();
    let entries: Vec<&[u8]> = whole_entries(bytes).collect();
    let read: usize = entries.iter().map(|entry| 2 + entry.len()).sum();
    let count = entries.len() as u64 + u64::from(read < bytes.len());
    if read == bytes.len() && count == needed {
        Ok(entries)
    } else {
        Err(BundleError::Entries {
            found: count,
            needed,
        })
    }
}

/// Iterates over the complete entries at the start of `bytes`.
pub fn whole_entries(mut bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::from_fn(move || {
        let (length, after) = bytes.split_first_chunk::<2>()?;
        let (entry, after) = after.split_at_checked(u16::from_be_bytes(*length).into())?;
        bytes = after;
        Some(entry)
    })
}

/// Computes the leaf hashes of a bundle's entries.
///
/// # Errors
/// See [`bundle_entries`].
pub fn bundle_hashes(tile: Tile, bytes: &[u8]) -> Result<Vec<Hash>, BundleError> {
    let entries = bundle_entries(tile, bytes)?;
    Ok(entries.into_iter().map(leaf_hash).collect())
}
