//! A log stored as a folder. It has the same files as the published log, plus the checkpoints that
//! a mirror saves.
//!
//! ```text
//! checkpoint, tile/..       as published; any web server can serve them
//! checkpoints/<size>        every checkpoint that was verified here
//! offered/<size>-<root>     signed checkpoints whose leaves have not all been served
//! fork/                     both checkpoints of a fork and the proof; stops all mirroring
//! ```

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use bailiwick_tlog::tiles::{
    NodePlace, TILE_WIDTH, bundle_hashes, hashes_from_bytes, hashes_to_bytes, subtree_root,
    whole_entries,
};
use bailiwick_tlog::{Hash, NodeReader, SignedCheckpoint, Tile, TileKind, leaf_hash};
use bailiwick_types::Digest;

const CHECKPOINT: &str = "checkpoint";
const CHECKPOINTS: &str = "checkpoints";
/// The folder of checkpoints whose leaves have not been seen.
pub const OFFERED: &str = "offered";
/// The folder of a fork's evidence.
pub const FORK: &str = "fork";
/// The number of hash tiles that a reader caches. This covers a path down from the root and its
/// neighbours.
const CACHED_TILES: usize = 64;

/// The reason that a log's folder cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum FolderError {
    /// A file cannot be read or written.
    #[error("{path}")]
    Io {
        /// The file.
        path: PathBuf,
        /// The I/O error.
        source: io::Error,
    },
    /// The folder has no checkpoint, so it is empty or is not a copy of a log.
    #[error("no file `checkpoint`: this is not a copy of a log")]
    NoLog,
    /// A tile that a log of this size must have is missing.
    #[error("{0} is missing")]
    Missing(Tile),
    /// A file's content is invalid for its name.
    #[error("{0} is damaged")]
    Damaged(String),
}

/// Returns the file name for a checkpoint whose leaves have not been seen.
fn offered_file_name(note: &SignedCheckpoint) -> String {
    let checkpoint = note.checkpoint();
    let root = Digest(checkpoint.root).short();
    format!("{OFFERED}/{}-{root}", checkpoint.size)
}

fn io_error(path: &Path, source: io::Error) -> FolderError {
    let path = path.to_owned();
    FolderError::Io { path, source }
}

/// Converts the result of a file operation, turning "not found" into `None`.
fn none_if_missing<T>(path: &Path, done: io::Result<T>) -> Result<Option<T>, FolderError> {
    match done {
        Ok(done) => Ok(Some(done)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(io_error(path, error)),
    }
}

/// A log's folder.
#[derive(Debug, Clone)]
pub struct LogFolder {
    root: PathBuf,
}

impl LogFolder {
    /// Refers to the folder at `root`, which need not exist yet.
    pub fn new(root: &Path) -> Self {
        Self {
            root: root.to_owned(),
        }
    }

    /// Returns the path of a file in the folder.
    pub fn path(&self, name: &str) -> PathBuf {
        self.root.join(name)
    }

    /// Reads a file. Returns `None` if it does not exist.
    ///
    /// # Errors
    /// [`FolderError::Io`].
    pub fn read(&self, name: &str) -> Result<Option<Vec<u8>>, FolderError> {
        let path = self.path(name);
        none_if_missing(&path, std::fs::read(&path))
    }

    /// Writes a temporary file and renames it into place, so a reader sees either the old or the
    /// new content.
    ///
    /// # Errors
    /// [`FolderError::Io`].
    pub fn write(&self, name: &str, bytes: &[u8]) -> Result<(), FolderError> {
        let path = self.path(name);
        let beside = self.path(&format!("{name}.new"));
        let write = || {
            if let Some(folder) = path.parent() {
                std::fs::create_dir_all(folder)?;
            }
            std::fs::write(&beside, bytes)?;
            std::fs::rename(&beside, &path)
        };
        write().map_err(|source| io_error(&path, source))
    }

    /// Removes a file, if it is there.
    ///
    /// # Errors
    /// [`FolderError::Io`].
    pub fn remove(&self, name: &str) -> Result<(), FolderError> {
        let path = self.path(name);
        none_if_missing(&path, std::fs::remove_file(&path)).map(drop)
    }

    /// Reads the folder's current checkpoint, if it has one.
    ///
    /// # Errors
    /// [`FolderError`].
    pub fn checkpoint(&self) -> Result<Option<SignedCheckpoint>, FolderError> {
        self.note(CHECKPOINT)
    }

    pub(super) fn note(&self, name: &str) -> Result<Option<SignedCheckpoint>, FolderError> {
        let Some(bytes) = self.read(name)? else {
            return Ok(None);
        };
        String::from_utf8(bytes)
            .ok()
            .and_then(|text| SignedCheckpoint::parse(&text).ok())
            .map(Some)
            .ok_or(FolderError::Damaged(name.to_owned()))
    }

    /// Makes a verified checkpoint the current one, and also saves it under `checkpoints`.
    ///
    /// # Errors
    /// [`FolderError::Io`].
    pub fn keep(&self, note: &SignedCheckpoint) -> Result<(), FolderError> {
        let text = note.to_text();
        let size = note.checkpoint().size;
        self.write(&format!("{CHECKPOINTS}/{size}"), text.as_bytes())?;
        self.write(CHECKPOINT, text.as_bytes())
    }

    /// Saves a checkpoint whose leaves have not been seen yet.
    ///
    /// # Errors
    /// [`FolderError::Io`].
    pub fn offer(&self, note: &SignedCheckpoint) -> Result<(), FolderError> {
        self.write(&offered_file_name(note), note.to_text().as_bytes())
    }

    /// Removes a checkpoint that `offer` saved, once its leaves have been seen.
    ///
    /// # Errors
    /// [`FolderError::Io`].
    pub fn withdraw(&self, note: &SignedCheckpoint) -> Result<(), FolderError> {
        self.remove(&offered_file_name(note))
    }

    /// Lists the files of checkpoints whose leaves have not been seen yet, sorted by name.
    pub(super) fn offered_files(&self) -> Result<Vec<String>, FolderError> {
        Ok(self
            .list_file_names(OFFERED)?
            .into_iter()
            // Skip temporary files left by an interrupted write.
            .filter(|name| !name.ends_with(".new"))
            .map(|name| format!("{OFFERED}/{name}"))
            .collect())
    }

    /// Lists the names in a subfolder in ascending order. A missing subfolder gives an empty list.
    fn list_file_names(&self, folder: &str) -> Result<Vec<String>, FolderError> {
        let path = self.path(folder);
        let entries = none_if_missing(&path, std::fs::read_dir(&path))?;
        let mut names = Vec::new();
        for entry in entries.into_iter().flatten() {
            let entry = entry.map_err(|source| io_error(&path, source))?;
            names.extend(entry.file_name().into_string().ok());
        }
        names.sort();
        Ok(names)
    }

    /// Lists the files of all saved checkpoints, smallest first.
    pub(super) fn remembered_files(&self) -> Result<Vec<String>, FolderError> {
        // Temporary files left by an interrupted write do not parse as numbers.
        let mut sizes: Vec<u64> = self
            .list_file_names(CHECKPOINTS)?
            .into_iter()
            .filter_map(|name| name.parse().ok())
            .collect();
        sizes.sort_unstable();
        let file = |size| format!("{CHECKPOINTS}/{size}");
        Ok(sizes.into_iter().map(file).collect())
    }

    /// Removes the incomplete versions of a tile, which were saved before it was full.
    pub(super) fn remove_partial(&self, full: Tile) -> Result<(), FolderError> {
        let path = self.path(&format!("{full}.p"));
        none_if_missing(&path, std::fs::remove_dir_all(&path)).map(drop)
    }

    /// Reads a tile. If the log has grown since, the bytes are cut from a wider tile at the same
    /// position.
    ///
    /// # Errors
    /// [`FolderError::Io`].
    pub fn tile(&self, tile: Tile) -> Result<Option<Vec<u8>>, FolderError> {
        if let Some(bytes) = self.read(&tile.to_string())? {
            return Ok(Some(bytes));
        }

        let full = Tile::new(tile.kind(), tile.index(), TILE_WIDTH)
            .map_err(|_| FolderError::Missing(tile))?;
        let mut names = vec![full.to_string()];
        let partial = self.path(&format!("{full}.p"));
        if let Ok(entries) = std::fs::read_dir(partial) {
            let widths = entries.flatten().filter_map(|entry| {
                let width: u64 = entry.file_name().to_str()?.parse().ok()?;
                (width > tile.width()).then_some(width)
            });
            names.extend(widths.map(|width| format!("{full}.p/{width}")));
        }

        for name in names {
            if let Some(bytes) = self.read(&name)? {
                return Ok(Some(narrow_tile(tile, &bytes)));
            }
        }

        Ok(None)
    }

    /// Lists the other versions of a tile that a reader might be served: the incomplete ones that
    /// exist, and the full one whether or not it exists.
    ///
    /// # Errors
    /// [`FolderError::Io`].
    pub(super) fn other_widths(&self, tile: Tile) -> Result<Vec<Tile>, FolderError> {
        let of_width = |width| Tile::new(tile.kind(), tile.index(), width).ok();
        let Some(full) = of_width(TILE_WIDTH) else {
            return Ok(Vec::new());
        };
        Ok(self
            .list_file_names(&format!("{full}.p"))?
            .iter()
            .filter_map(|name| of_width(name.parse().ok()?))
            .chain([full])
            .filter(|other| *other != tile)
            .collect())
    }

    /// Reads and decodes a tile of hashes.
    ///
    /// # Errors
    /// Returns [`FolderError`] if the tile is missing, damaged or unreadable.
    pub fn hashes(&self, tile: Tile) -> Result<Vec<Hash>, FolderError> {
        let bytes = self.tile(tile)?.ok_or(FolderError::Missing(tile))?;
        hashes_from_bytes(tile, &bytes).ok_or(FolderError::Damaged(tile.to_string()))
    }

    /// Writes a tile of hashes.
    ///
    /// # Errors
    /// [`FolderError::Io`].
    pub fn write_hashes(&self, tile: Tile, hashes: &[Hash]) -> Result<(), FolderError> {
        self.write(&tile.to_string(), &hashes_to_bytes(hashes))
    }

    /// Returns a reader for the tree of the first `size` leaves.
    pub fn tree(&self, size: u64) -> TileTree<Self> {
        TileTree::new(self.clone(), size)
    }
}

/// Cuts the bytes of a wider tile down to the width of `tile`. Damaged bytes are returned
/// unchanged, so that the caller detects the damage.
pub(super) fn narrow_tile(tile: Tile, bytes: &[u8]) -> Vec<u8> {
    let width = tile.width() as usize;
    let length: Option<usize> = match tile.kind() {
        TileKind::Hashes { .. } => Some(width * size_of::<Hash>()),
        TileKind::Entries => {
            let mut entries = whole_entries(bytes);
            (0..width).map(|_| Some(2 + entries.next()?.len())).sum()
        }
    };
    let beginning = length.and_then(|length| bytes.get(..length));
    beginning.unwrap_or(bytes).to_vec()
}

/// A source of a tree's hash tiles.
pub trait Tiles {
    /// Returns the hashes in a tile.
    ///
    /// # Errors
    /// [`TreeError`].
    fn hashes_of(&self, tile: Tile) -> Result<Vec<Hash>, TreeError>;
}

/// The reason that a tree node could not be read.
#[derive(Debug, thiserror::Error)]
pub enum TreeError {
    /// Reading the folder failed.
    #[error(transparent)]
    Folder(#[from] FolderError),
    /// This tile must be fetched first.
    #[error("{0} has not been fetched yet")]
    Fetch(Tile),
}

impl Tiles for LogFolder {
    fn hashes_of(&self, tile: Tile) -> Result<Vec<Hash>, TreeError> {
        Ok(self.hashes(tile)?)
    }
}

/// A Merkle tree that reads its nodes from tiles, for proofs and comparisons.
pub struct TileTree<T> {
    tiles: T,
    size: u64,
    recent: Mutex<BTreeMap<Tile, Vec<Hash>>>,
}

impl<T: Tiles> TileTree<T> {
    /// Creates a reader for the tree of `size` leaves.
    pub fn new(tiles: T, size: u64) -> Self {
        Self {
            tiles,
            size,
            recent: Mutex::default(),
        }
    }
}

impl<T: Tiles> NodeReader for TileTree<T> {
    type Error = TreeError;

    fn node(&self, level: u8, index: u64) -> Result<Option<Hash>, TreeError> {
        let place = NodePlace::of(level, index);
        let kind = TileKind::Hashes { level: place.level };
        let Some(tile) = Tile::of_tree(kind, place.index, self.size) else {
            return Ok(None);
        };

        let mut recent = self.recent.lock().unwrap_or_else(PoisonError::into_inner);
        if !recent.contains_key(&tile) {
            if recent.len() >= CACHED_TILES {
                recent.clear();
            }
            recent.insert(tile, self.tiles.hashes_of(tile)?);
        }

        Ok(recent
            .get(&tile)
            .and_then(|hashes| hashes.get(place.hashes))
            .map(subtree_root))
    }
}

/// Computes the leaf hashes of a bundle, which is a file of up to 256 published log entries. If the
/// file is damaged, the error contains the hashes of its complete entries, at most 256.
pub(super) fn entries(tile: Tile, bytes: &[u8]) -> Result<Vec<Hash>, Vec<Hash>> {
    bundle_hashes(tile, bytes).map_err(|_| {
        let whole = whole_entries(bytes).take(TILE_WIDTH as usize);
        whole.map(leaf_hash).collect()
    })
}
