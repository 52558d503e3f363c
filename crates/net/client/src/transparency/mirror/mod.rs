//! Maintains a mirror, which is an auditor's own copy of a log. Each update is verified against a
//! trust policy and against everything fetched before. The copy has the same files as the published
//! log (C2SP `tlog-tiles`).
//!
//! A mirror only grows. It recomputes every hash by appending the new leaves to the tree that it
//! has. If the log's past was altered, the result cannot match the checkpoint's root, and the
//! mirror reports which leaves differ. Two contradictory checkpoints are kept as evidence in the
//! folder `fork`. Mirroring then stops until a person has examined that folder and moved it away.

mod check;
mod folder;
mod notes;
mod source;

use std::sync::atomic::{AtomicBool, Ordering};

use bailiwick_tlog::tiles::{MAX_TILE_LEVEL, TILE_WIDTH};
use bailiwick_tlog::{
    Change, Comparison, ForkProof, Hash, LogPolicy, NotTrusted, NoteError, ProofError,
    SignedCheckpoint, Tile, TileKind, TreeEdge, prove_consistency, root,
};
use futures::StreamExt;

pub use check::{Checked, Finding, Verdict, check};
pub use folder::{FORK, FolderError, LogFolder, OFFERED, TileTree, Tiles, TreeError};
pub use source::{Fetched, Source, SourceError};

/// Tiles of leaf hashes.
const LEAVES: TileKind = TileKind::Hashes { level: 0 };
/// The number of files of log entries that a mirror downloads concurrently.
const CONCURRENT_FETCHES: usize = 16;
/// The maximum number of differing leaves to locate. Further differences are reported as "from here
/// on".
const DIFFERENCES: usize = 64;

/// The result of updating a mirror.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mirrored {
    /// The number of leaves that the mirror had before the update.
    pub before: u64,
    /// The mirror's new checkpoint.
    pub checkpoint: SignedCheckpoint,
    /// The time at which a full quorum had cosigned the checkpoint, in seconds since 1970. `None`
    /// if the policy requires no witnesses.
    pub cosigned_at: Option<u64>,
    /// The witnesses in the log policy that have not cosigned the checkpoint, although enough
    /// others have.
    pub missing: Vec<String>,
    /// The keys in the log policy that are named by an invalid signature on the checkpoint,
    /// although there are enough valid signatures.
    pub falsely_signed: Vec<String>,
}

/// The evidence that a log was forked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fork {
    /// The mirror's checkpoint, or another signed checkpoint whose leaves were never served.
    pub held: SignedCheckpoint,
    /// The checkpoint that contradicts it.
    pub offered: SignedCheckpoint,
    /// The differences between the two trees, as far as the served files show them.
    pub changes: Vec<Change>,
}

/// The reason that a mirror could not be updated.
#[derive(Debug, thiserror::Error)]
pub enum MirrorError {
    /// Reading from the source failed.
    #[error("the source: {0}")]
    Source(#[from] SourceError),
    /// Reading or writing the mirror's folder failed.
    #[error("the mirror: {0}")]
    Folder(#[from] FolderError),
    /// The source's checkpoint is malformed.
    #[error("malformed checkpoint: {0}")]
    Note(#[from] NoteError),
    /// The checkpoint does not satisfy the trust policy.
    #[error(transparent)]
    NotTrusted(#[from] NotTrusted),
    /// The folder has another log's copy.
    #[error("the folder has a copy of {held}, but this log is {offered}")]
    OtherLog {
        /// The name of the log mirrored.
        held: String,
        /// The name of the log shown.
        offered: String,
    },
    /// The source has fewer leaves than the mirror. The log was truncated, an old copy was
    /// restored, or this source is behind others.
    #[error(
        "the log has only {offered} leaves, but {held} were mirrored before: it was cut, or this \
         is an old copy"
    )]
    Shorter {
        /// The number of leaves in the mirror.
        held: u64,
        /// The number of leaves in the source.
        offered: u64,
    },
    /// Two checkpoints contradict each other. This is an alarm.
    #[error("the log is forked: {}", describe(&.0.changes))]
    Forked(Box<Fork>),
    /// The evidence of an earlier fork is still in the mirror's folder.
    #[error("a fork was found earlier: look at the folder {FORK}, then move it away")]
    ForkKept,
    /// The files that the mirrored server or folder provides do not match its own checkpoint.
    #[error("the files do not match the checkpoint: {}", describe(.0))]
    Served(Vec<Change>),
    /// The mirror's own files do not match its checkpoint.
    #[error("the copy's files are damaged; `log check` shows where")]
    Own,
}

/// Formats a list of changes for an error message.
pub fn describe(changes: &[Change]) -> String {
    let words: Vec<String> = changes.iter().map(Change::to_string).collect();
    if words.is_empty() {
        "no single leaf shows where".to_owned()
    } else {
        words.join(", ")
    }
}

/// Updates a mirror to the source's checkpoint. An interrupted update resumes where it stopped.
///
/// # Errors
/// Returns [`MirrorError`]. The mirror never adopts a checkpoint that it could not verify.
pub async fn mirror(
    source: &Source,
    folder: &LogFolder,
    policy: &LogPolicy,
    now_seconds: u64,
) -> Result<Mirrored, MirrorError> {
    if folder.path(FORK).exists() {
        return Err(MirrorError::ForkKept);
    }

    let offered = SignedCheckpoint::parse(&source.checkpoint().await?)?;
    let policy = &policy.of_log(&offered.checkpoint().origin);
    let cosigned_at = policy.verify(&offered, now_seconds)?;
    let held = folder.checkpoint()?;
    if let Some(held) = &held
        && held.checkpoint().origin != offered.checkpoint().origin
    {
        let [held, offered] = [held, &offered].map(|note| note.checkpoint().origin.clone());
        return Err(MirrorError::OtherLog { held, offered });
    }

    // Save the checkpoint first. It binds its signers even if its leaves are never served.
    folder.offer(&offered)?;
    let before = held.as_ref().map_or(0, |held| held.checkpoint().size);
    let round = Round {
        source,
        folder,
        held,
        offered,
        resumed: AtomicBool::new(false),
    };
    round.run().await?;
    folder.withdraw(&round.offered)?;
    round.check_saved_checkpoints().await?;

    let falsely_signed = policy
        .falsely_signed(&round.offered)
        .map(|key| key.name().to_owned())
        .collect();

    Ok(Mirrored {
        before,
        cosigned_at,
        missing: policy.missing(&round.offered, now_seconds),
        falsely_signed,
        checkpoint: round.offered,
    })
}

struct Round<'a> {
    source: &'a Source,
    folder: &'a LogFolder,
    held: Option<SignedCheckpoint>,
    offered: SignedCheckpoint,
    /// Whether this update of the mirror reused files from an interrupted one.
    resumed: AtomicBool,
}

impl Round<'_> {
    async fn run(&self) -> Result<(), MirrorError> {
        let size = self.offered.checkpoint().size;
        let offered = self.offered.checkpoint();
        let before = self.before();
        if size < before {
            // An honest source that is behind serves a prefix of the mirror's tree.
            return if self.own_root(size)? == offered.root {
                Err(MirrorError::Shorter {
                    held: before,
                    offered: size,
                })
            } else {
                Err(self.record_fork().await?)
            };
        }

        if size > before {
            // Reuse the files of an interrupted update of the mirror, but verify them like new
            // ones.
            let mut grown = self.extend(true).await?;
            if !grown && self.resumed.load(Ordering::Relaxed) {
                grown = self.extend(false).await?;
            }
            if !grown {
                self.forget()?;
                return Err(self.explain().await?);
            }
        } else if self.own_root(size)? != offered.root {
            return Err(self.record_fork().await?);
        }

        self.folder.keep(&self.offered)?;
        self.remove_partial_tiles()
    }

    /// Compares saved checkpoints whose leaves were never served with the updated log. Each is
    /// either a prefix of the log or proof of a fork. Those that are still larger than the log are
    /// compared with each other.
    async fn check_saved_checkpoints(&self) -> Result<(), MirrorError> {
        let size = self.offered.checkpoint().size;

        // Read all files first, so that a damaged one is reported before any is judged.
        let offers = self
            .folder
            .offered_files()?
            .iter()
            .map(|file| self.folder.note(file))
            .collect::<Result<Vec<_>, _>>()?;
        let (larger, covered): (Vec<_>, Vec<_>) = offers
            .into_iter()
            .flatten()
            .partition(|offered| offered.checkpoint().size > size);

        for offered in covered {
            let earlier = offered.checkpoint();
            if root(&self.folder.tree(size), earlier.size).map_err(proof_error)? == earlier.root {
                self.folder.withdraw(&offered)?;
                continue;
            }

            let fork = Round {
                source: self.source,
                folder: self.folder,
                held: Some(self.offered.clone()),
                offered,
                resumed: AtomicBool::new(false),
            };
            return Err(fork.record_fork().await?);
        }

        self.compare_unseen(larger)
    }

    /// Looks for two checkpoints with the same size and different roots, which prove a fork without
    /// any leaves.
    fn compare_unseen(&self, mut unseen: Vec<SignedCheckpoint>) -> Result<(), MirrorError> {
        unseen.retain(|note| note.checkpoint().origin == self.offered.checkpoint().origin);
        unseen.sort_by_key(|note| note.checkpoint().size);
        for [held, next] in unseen.array_windows() {
            let earlier = held.checkpoint();
            let other = next.checkpoint();
            if earlier.size == other.size && earlier.root != other.root {
                let fork = Fork {
                    held: held.clone(),
                    offered: next.clone(),
                    changes: Vec::new(),
                };
                self.keep_evidence(&fork, None)?;
                return Err(MirrorError::Forked(Box::new(fork)));
            }
        }

        Ok(())
    }

    /// Removes partial tiles once their full tile exists. Until then, readers of an earlier
    /// checkpoint of this copy need them.
    fn remove_partial_tiles(&self) -> Result<(), MirrorError> {
        let before = self.before();
        let size = self.offered.checkpoint().size;
        for kind in kinds() {
            if let Some(index) = count_tiles(kind, before).checked_sub(1)
                && let Some(tile) = Tile::of_tree(kind, index, size).filter(|tile| tile.is_full())
            {
                self.folder.remove_partial(tile)?;
            }
        }
        Ok(())
    }

    fn before(&self) -> u64 {
        self.held.as_ref().map_or(0, |held| held.checkpoint().size)
    }

    fn own_root(&self, size: u64) -> Result<Hash, MirrorError> {
        root(&self.folder.tree(self.before()), size).map_err(proof_error)
    }

    /// Appends the published log's new leaves to the mirror's Merkle tree, and returns whether the
    /// result has the new checkpoint's root. If `kept` is true, it reuses files from an interrupted
    /// update.
    async fn extend(&self, kept: bool) -> Result<bool, MirrorError> {
        let before = self.before();
        let size = self.offered.checkpoint().size;
        let mut edge = TreeEdge::load(before, |tile| self.folder.hashes(tile))?;
        let held = self.held.as_ref().map(|held| held.checkpoint().root);
        if held.is_some_and(|held| held != edge.root()) {
            return Err(MirrorError::Own);
        }

        let known: Vec<Hash> = edge
            .partial()
            .next()
            .filter(|(tile, _)| tile.kind() == LEAVES)
            .map_or(Vec::new(), |(_, hashes)| hashes.to_vec());

        let bundles = (before / TILE_WIDTH..size.div_ceil(TILE_WIDTH))
            .filter_map(|index| Tile::of_tree(TileKind::Entries, index, size));
        let mut fetched = futures::stream::iter(bundles)
            .map(|tile| self.bundle(tile, kept))
            .buffered(CONCURRENT_FETCHES);
        while let Some(bundle) = fetched.next().await {
            let (tile, bytes) = bundle?;
            let Ok(hashes) = folder::entries(tile, &bytes) else {
                return Ok(false);
            };

            let old = before.saturating_sub(tile.begin()) as usize;
            if old > 0 && hashes[..old] != known {
                return Ok(false);
            }

            for leaf in &hashes[old..] {
                for full in edge.push(*leaf) {
                    self.folder.write_hashes(full.tile, &full.hashes)?;
                }
            }

            self.folder.write(&tile.to_string(), &bytes)?;
        }

        drop(fetched);
        if edge.root() != self.offered.checkpoint().root {
            return Ok(false);
        }

        for (tile, hashes) in edge.partial() {
            self.folder.write_hashes(tile, hashes)?;
        }

        Ok(true)
    }

    /// Returns a file of log entries. It reuses the copy saved by an interrupted update if `kept`
    /// is true, and otherwise downloads the file.
    async fn bundle(&self, tile: Tile, kept: bool) -> Result<(Tile, Vec<u8>), SourceError> {
        if kept
            && tile.is_full()
            && tile.begin() >= self.before()
            && let Some(bytes) = self.folder.read(&tile.to_string())?
        {
            self.resumed.store(true, Ordering::Relaxed);
            return Ok((tile, bytes));
        }
        Ok((tile, self.source.tile(tile).await?))
    }

    /// Removes the tiles that a failed update wrote beyond the mirror's checkpoint.
    fn forget(&self) -> Result<(), MirrorError> {
        let before = self.before();
        let size = self.offered.checkpoint().size;
        for kind in kinds() {
            // The mirror's last tile may be incomplete. It belongs to the current checkpoint, so
            // keep it.
            for index in count_tiles(kind, before).saturating_sub(1)..count_tiles(kind, size) {
                let own = Tile::of_tree(kind, index, before);
                let new = Tile::of_tree(kind, index, size);
                if let Some(tile) = new.filter(|_| own != new) {
                    // Stop at the first missing tile. Tiles are written in order, and a checkpoint
                    // can claim any size.
                    if !self.folder.path(&tile.to_string()).exists() {
                        break;
                    }
                    self.folder.remove(&tile.to_string())?;
                }
            }
        }

        Ok(())
    }

    /// Works out why the source's leaves do not match the source's checkpoint.
    async fn explain(&self) -> Result<MirrorError, MirrorError> {
        let size = self.offered.checkpoint().size;
        let shown = self.source.ask(size, |tree| root(tree, size)).await?;
        if shown != self.offered.checkpoint().root {
            return Ok(MirrorError::Served(Vec::new()));
        }
        if self.held.is_some() && !self.compare_trees().await?.differences.is_empty() {
            return self.record_fork().await;
        }
        Ok(MirrorError::Served(self.mismatched_entries().await?))
    }

    /// Finds the served entries that do not match the served leaf hashes.
    async fn mismatched_entries(&self) -> Result<Vec<Change>, MirrorError> {
        let size = self.offered.checkpoint().size;
        for index in self.before() / TILE_WIDTH..size.div_ceil(TILE_WIDTH) {
            let leaves = Tile::of_tree(LEAVES, index, size);
            let entries = Tile::of_tree(TileKind::Entries, index, size);
            let (Some(leaves), Some(entries)) = (leaves, entries) else {
                break;
            };

            let told = self.source.tile(leaves).await?;
            let found = self.source.tile(entries).await?;
            let told = bailiwick_tlog::tiles::hashes_from_bytes(leaves, &told)
                .ok_or(SourceError::Length(leaves))?;
            let found = folder::entries(entries, &found).unwrap_or_else(|some| some);
            let changes = Comparison::of_leaves(entries.begin(), &told, &found).changes();
            if !changes.is_empty() || found.len() != told.len() {
                return Ok(changes);
            }
        }

        Ok(Vec::new())
    }

    /// Compares the mirror's tree with the source's tree.
    async fn compare_trees(&self) -> Result<Comparison, MirrorError> {
        let before = self.before();
        let size = self.offered.checkpoint().size;
        let own = self.folder.tree(before);
        let compare =
            |shown: &TileTree<&Fetched>| Comparison::of((&own, before), (shown, size), DIFFERENCES);
        Ok(self.source.ask(size, compare).await?)
    }

    /// Saves both checkpoints with the proof that they contradict each other, and returns the error
    /// to report.
    async fn record_fork(&self) -> Result<MirrorError, MirrorError> {
        let Some(held) = self.held.clone() else {
            return Ok(MirrorError::Served(Vec::new()));
        };

        let before = self.before();
        let size = self.offered.checkpoint().size;

        // The source may withhold tiles. The two checkpoints are evidence even without a list of
        // changes.
        let changes = self
            .compare_trees()
            .await
            .map(|compared| compared.changes());

        let small = before.min(size);
        let proof = if size < before {
            let own_tree = self.folder.tree(before);
            let prefix = root(&own_tree, small).map_err(proof_error)?;
            let proof = prove_consistency(&own_tree, small, before).map_err(proof_error)?;
            Some(ForkProof { prefix, proof })
        } else {
            let prove = |shown: &TileTree<&Fetched>| {
                let prefix = root(shown, small)?;
                let proof = prove_consistency(shown, small, size)?;
                Ok(ForkProof { prefix, proof })
            };
            self.source.ask(size, prove).await.ok()
        };

        let fork = Fork {
            held,
            offered: self.offered.clone(),
            changes: changes.unwrap_or_default(),
        };
        self.keep_evidence(&fork, proof)?;
        Ok(MirrorError::Forked(Box::new(fork)))
    }

    /// Writes a fork's evidence to its folder. Checkpoints of equal size need no proof.
    fn keep_evidence(&self, fork: &Fork, proof: Option<ForkProof>) -> Result<(), FolderError> {
        let file = |name: &str, text: &str| {
            self.folder
                .write(&format!("{FORK}/{name}"), text.as_bytes())
        };
        if let Some(proof) = proof {
            file("proof", &proof.to_text())?;
        }
        file("held", &fork.held.to_text())?;
        file("offered", &fork.offered.to_text())?;
        self.folder.withdraw(&fork.offered)
    }
}

/// Iterates over all kinds of tiles.
fn kinds() -> impl Iterator<Item = TileKind> {
    (0..=MAX_TILE_LEVEL)
        .map(|level| TileKind::Hashes { level })
        .chain([TileKind::Entries])
}

/// Returns the number of tiles of `kind` in a tree of `size` leaves, including a partial one.
fn count_tiles(kind: TileKind, size: u64) -> u64 {
    let hashes = match kind {
        TileKind::Hashes { level } => size >> (8 * u32::from(level)),
        TileKind::Entries => size,
    };
    hashes.div_ceil(TILE_WIDTH)
}

fn proof_error(error: ProofError<TreeError>) -> MirrorError {
    match error {
        ProofError::Read(TreeError::Folder(error)) => error.into(),
        _ => MirrorError::Own,
    }
}
