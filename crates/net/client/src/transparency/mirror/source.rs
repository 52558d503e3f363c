//! The sources that a log can be read from: a web address, or a folder such as another mirror or a
//! removable drive.

use std::collections::BTreeMap;
use std::path::Path;

use bailiwick_tlog::tiles::{MAX_ENTRY_BYTES, TILE_WIDTH, hashes_from_bytes};
use bailiwick_tlog::{Hash, ProofError, Tile, TileKind};

use super::folder::{FolderError, LogFolder, TileTree, Tiles, TreeError, narrow_tile};
use crate::web::{Web, WebError};

/// The maximum sizes of a downloaded hash tile and of a file of 256 log entries. Bailiwick's
/// entries have 72 bytes, but those of other logs have up to 64 kB.
const HASHES_BYTES: usize = 8 << 10;
const BUNDLE_BYTES: usize = TILE_WIDTH as usize * (2 + MAX_ENTRY_BYTES);

/// The reason that a file could not be read from a source.
#[derive(Debug, thiserror::Error)]
pub enum SourceError {
    /// The HTTP request failed.
    #[error(transparent)]
    Web(#[from] WebError),
    /// Reading the folder failed.
    #[error(transparent)]
    Folder(#[from] FolderError),
    /// The source does not have the file.
    #[error("{path} not found (status {status})")]
    Missing {
        /// The file.
        path: String,
        /// The HTTP status, or 404 if the source is a folder.
        status: u16,
    },
    /// A tile's length does not match the number of hashes that its file name states.
    #[error("{0} does not have the length that its name says")]
    Length(Tile),
}

/// A place from which a log's files can be read.
pub enum Source {
    /// A web server.
    Web(Web),
    /// A folder.
    Folder(LogFolder),
}

impl Source {
    /// Creates a source from a URL, or from a folder's path if `place` has no scheme.
    ///
    /// # Errors
    /// [`WebError`] when the address is invalid.
    pub fn open(place: &str) -> Result<Self, WebError> {
        if place.contains("://") {
            Web::new(place).map(Self::Web)
        } else {
            Ok(Self::Folder(LogFolder::new(Path::new(place))))
        }
    }

    /// Reads the text of the source's checkpoint.
    ///
    /// # Errors
    /// [`SourceError`].
    pub async fn checkpoint(&self) -> Result<String, SourceError> {
        let bytes = self
            .read("checkpoint", bailiwick_tlog::MAX_NOTE_BYTES)
            .await?;
        Ok(String::from_utf8_lossy_owned(bytes))
    }

    /// Reads a tile.
    ///
    /// # Errors
    /// [`SourceError`].
    pub async fn tile(&self, tile: Tile) -> Result<Vec<u8>, SourceError> {
        if let Self::Folder(folder) = self {
            let missing = || status_error(&tile.to_string(), 404);
            return folder.tile(tile)?.ok_or_else(missing);
        }

        let most = match tile.kind() {
            TileKind::Hashes { .. } => HASHES_BYTES,
            TileKind::Entries => BUNDLE_BYTES,
        };

        match self.read(&tile.to_string(), most).await {
            // A log's server may remove an incomplete tile once the full one exists, so try the
            // full one.
            Err(missing @ SourceError::Missing { .. }) if !tile.is_full() => {
                let full = Tile::new(tile.kind(), tile.index(), TILE_WIDTH);
                let Ok(full) = full else { return Err(missing) };
                self.read(&full.to_string(), most)
                    .await
                    .map_or(Err(missing), |bytes| Ok(narrow_tile(tile, &bytes)))
            }
            read => read,
        }
    }

    async fn read(&self, path: &str, most: usize) -> Result<Vec<u8>, SourceError> {
        match self {
            Self::Web(web) => match web.get(path, most).await? {
                (200, bytes) => Ok(bytes.into()),
                (status, _) => Err(status_error(path, status)),
            },
            Self::Folder(folder) => folder.read(path)?.ok_or_else(|| status_error(path, 404)),
        }
    }

    /// Runs `question` on the source's tree of `size` leaves. Whenever it needs another tile, this
    /// fetches the tile and runs it again.
    ///
    /// # Errors
    /// Returns [`SourceError`]. A node that the tree lacks is reported as a missing file.
    pub async fn ask<T>(
        &self,
        size: u64,
        question: impl Fn(&TileTree<&Fetched>) -> Result<T, ProofError<TreeError>>,
    ) -> Result<T, SourceError> {
        let mut fetched = Fetched::new();
        loop {
            // `fetched` keeps the tiles of earlier attempts, so no tile is fetched twice.
            let answered = question(&TileTree::new(&fetched, size));
            match answered {
                Ok(answer) => return Ok(answer),
                Err(ProofError::Read(TreeError::Fetch(tile))) => {
                    let bytes = self.tile(tile).await?;
                    let hashes =
                        hashes_from_bytes(tile, &bytes).ok_or(SourceError::Length(tile))?;
                    fetched.insert(tile, hashes);
                }
                Err(ProofError::Read(TreeError::Folder(error))) => return Err(error.into()),
                Err(other) => return Err(status_error(&other.to_string(), 404)),
            }
        }
    }
}

fn status_error(path: &str, status: u16) -> SourceError {
    SourceError::Missing {
        path: path.to_owned(),
        status,
    }
}

/// The tiles fetched so far during `Source::ask`.
pub type Fetched = BTreeMap<Tile, Vec<Hash>>;

impl Tiles for &Fetched {
    fn hashes_of(&self, tile: Tile) -> Result<Vec<Hash>, TreeError> {
        self.get(&tile).cloned().ok_or(TreeError::Fetch(tile))
    }
}
