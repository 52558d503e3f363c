//! Checks a log's folder offline, and reports where it was changed. The check covers every leaf,
//! tile and checkpoint, every signature by a key in the trust policy, and any evidence of a fork.
//!
//! Only checkpoints that the log signed count as evidence against it. An unsigned checkpoint is
//! reported as unsigned, and proves nothing.
//!
//! The tree is recomputed from the leaves. If it does not match the signed root, the hash tiles
//! show which leaf differs. If those were rewritten too, the saved checkpoints still show between
//! which two sizes the change lies.

use bailiwick_tlog::tiles::{TILE_WIDTH, hashes_to_bytes};
use bailiwick_tlog::{
    Change, Comparison, Difference, Hash, LogPolicy, NotTrusted, SignedCheckpoint, Tile, TileKind,
    TreeEdge,
};

use super::folder::{FORK, FolderError, LogFolder, entries, narrow_tile};
use super::notes::{Note, check_fork_evidence, false_signatures, notes};

/// The maximum number of differing leaves to record when checking a mirror. This is enough to tell
/// edited leaves from leaves that moved because one was inserted or removed.
const DIFFERENCES: usize = 1_024;
/// Checking a mirror stops after this many groups of 256 leaves for which it has neither the
/// entries nor their hashes. A checkpoint can claim any size, and a gap this large already shows
/// that the mirror is incomplete.
const MISSING_TILES: usize = 16;

/// A problem found in a log's folder.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Finding {
    /// The folder's checkpoint does not satisfy the trust policy.
    #[error("{0}")]
    NotTrusted(NotTrusted),
    /// A tile that a log of this size must have is missing.
    #[error("the file {0} is missing")]
    Missing(Tile),
    /// Leaves were changed.
    #[error("{0}")]
    Leaves(Change),
    /// Leaves are missing at the end.
    #[error("the log ends at leaf {found}, but {signed} leaves were signed")]
    Cut {
        /// The number of leaves present.
        found: u64,
        /// The checkpoint's size.
        signed: u64,
    },
    /// The leaves are intact, but this tile does not match them.
    #[error("the leaves are intact, but {0} does not match them")]
    Tile(Tile),
    /// The leaves and tiles agree with each other but not with the signed root. The change lies
    /// between two checkpoints.
    #[error("a leaf between {from} and {to} was changed")]
    Between {
        /// The size of the last checkpoint that matches.
        from: u64,
        /// The size of the first checkpoint that does not.
        to: u64,
    },
    /// The log also signed a checkpoint of a different tree, which is a fork.
    #[error("the log is forked: it also signed a different checkpoint of {size} leaves")]
    Remembered {
        /// That checkpoint's size.
        size: u64,
    },
    /// A checkpoint belongs to a different tree, but the log did not sign it. It proves nothing
    /// against the log.
    #[error("{0} belongs to another tree, and the log did not sign it: it proves nothing")]
    Unsigned(String),
    /// A checkpoint's signature names a key in the log policy, but does not verify.
    #[error("the signature of {signer} in {file} does not verify")]
    BadSignature {
        /// The file.
        file: String,
        /// The key's name.
        signer: String,
    },
    /// The evidence folder has two checkpoints that the log signed and that contradict each other.
    #[error(
        "the folder {FORK} proves a fork: the log signed checkpoints of {} and {} leaves that \
         contradict each other",
        .sizes.0, .sizes.1
    )]
    Forked {
        /// The sizes of the two checkpoints.
        sizes: (u64, u64),
    },
    /// The files in the evidence folder do not prove a fork.
    #[error("the files in the folder {FORK} do not prove a fork")]
    NoEvidence,
    /// A checkpoint file does not parse.
    #[error("{0} is damaged: it is not a checkpoint")]
    Unreadable(String),
    /// The mirror used to be longer. It has a signed checkpoint whose leaves were once verified
    /// here and are now missing.
    #[error("the copy had {size} signed leaves before, and is shorter now")]
    Behind {
        /// That checkpoint's size.
        size: u64,
    },
}

impl Finding {
    /// Returns whether this finding shows that the folder differs from the tree that the log
    /// signed.
    fn is_change(&self) -> bool {
        match self {
            Self::Missing(_)
            | Self::Leaves(_)
            | Self::Cut { .. }
            | Self::Tile(_)
            | Self::Between { .. }
            | Self::Remembered { .. }
            | Self::Forked { .. } => true,
            Self::NotTrusted(_)
            | Self::Unsigned(_)
            | Self::BadSignature { .. }
            | Self::NoEvidence
            | Self::Unreadable(_)
            | Self::Behind { .. } => false,
        }
    }

    fn is_of_other_policy(&self) -> bool {
        let other = |why: &NotTrusted| {
            matches!(why, NotTrusted::OtherOrigin { .. } | NotTrusted::OtherKeys)
        };
        matches!(self, Self::NotTrusted(why) if other(why))
    }
}

/// The overall result of a check. Variants are listed from worst to best.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// The log signed two histories, or the copy differs from the tree that the log signed.
    Changed,
    /// No key in the log policy signed any checkpoint of the mirror. The log policy is outdated or
    /// belongs to another log.
    OtherPolicy,
    /// Signatures are missing or do not verify. Nothing is proven against the log.
    Unproven,
    /// The mirror once had more leaves than it has now.
    Behind,
    /// Every leaf, tile, checkpoint and signature is valid.
    Holds,
}

/// The result of checking a folder.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Checked {
    /// The folder's checkpoint.
    pub checkpoint: SignedCheckpoint,
    /// The time at which a full quorum had cosigned the checkpoint, if one has.
    pub cosigned_at: Option<u64>,
    /// The number of saved checkpoints that were compared.
    pub remembered: usize,
    /// The number of saved checkpoints that no key in the log policy signed, either because the log
    /// had other keys then or because they were never signed.
    pub unsigned: usize,
    /// The sizes of larger checkpoints that the log signed and whose leaves have not been served
    /// yet.
    pub unseen: Vec<u64>,
    /// Whether the log signed any checkpoint in the folder.
    pub is_signed: bool,
    /// The names of the keys with a valid signature on the folder's checkpoint.
    pub signers: Vec<String>,
    /// The names on those of the checkpoint's signatures whose keys are not in the log policy.
    /// These signatures are not verified.
    pub strangers: Vec<String>,
    /// The problems found. Empty if the folder is intact.
    pub findings: Vec<Finding>,
}

impl Checked {
    /// Summarises the findings. Only checkpoints that the log signed count as evidence against it.
    pub fn verdict(&self) -> Verdict {
        let is = |wanted: fn(&Finding) -> bool| self.findings.iter().any(wanted);
        if self.findings.is_empty() {
            Verdict::Holds
        } else if !self.is_signed && is(Finding::is_of_other_policy) {
            Verdict::OtherPolicy
        } else if self.is_signed && is(Finding::is_change) {
            Verdict::Changed
        } else if is(|finding| !matches!(finding, Finding::Behind { .. })) {
            Verdict::Unproven
        } else {
            Verdict::Behind
        }
    }
}

/// Checks a folder.
///
/// # Errors
/// [`FolderError`] when a file cannot be read, or there is no checkpoint.
pub fn check(
    folder: &LogFolder,
    policy: &LogPolicy,
    now_seconds: u64,
) -> Result<Checked, FolderError> {
    let checkpoint = folder.checkpoint()?.ok_or(FolderError::NoLog)?;

    // Another log's checkpoints say nothing about this one.
    let policy = &policy.of_log(&checkpoint.checkpoint().origin);
    let (cosigned_at, not_trusted) = match policy.verify(&checkpoint, now_seconds) {
        Ok(cosigned_at) => (cosigned_at, None),
        Err(why) => (None, Some(Finding::NotTrusted(why))),
    };

    let mut findings: Vec<Finding> = not_trusted.into_iter().collect();
    findings.extend(false_signatures("checkpoint", &checkpoint, policy));
    let (notes, of_notes) = notes(folder, policy)?;
    findings.extend(of_notes);
    findings.extend(check_fork_evidence(folder, policy)?);

    let is_signed = policy.is_signed(&checkpoint);
    let mut pass = Pass::new(folder, &checkpoint, is_signed, &notes);
    pass.read()?;
    findings.extend(pass.findings());

    let larger: Vec<&Note> = notes
        .iter()
        .filter(|note| note.is_signed)
        .filter(|note| note.size > checkpoint.checkpoint().size)
        .collect();
    findings.extend(check_larger_checkpoints(&larger));

    let mut unseen: Vec<u64> = larger.iter().map(|note| note.size).collect();
    unseen.dedup();
    let signers = policy
        .keys()
        .filter(|key| checkpoint.verify_by(key).is_ok())
        .map(|key| key.name().to_owned())
        .collect();

    let strangers = checkpoint
        .signatures()
        .iter()
        .filter(|line| !policy.keys().any(|key| line.claims(key)))
        .map(|line| line.name().to_owned())
        .collect();

    let remembered = notes.iter().filter(|note| note.is_remembered);
    Ok(Checked {
        checkpoint,
        cosigned_at,
        remembered: remembered.clone().count(),
        unsigned: remembered.filter(|note| !note.is_signed).count(),
        unseen,
        is_signed: is_signed
            || notes.iter().any(|note| note.is_signed)
            || findings
                .iter()
                .any(|finding| matches!(finding, Finding::Forked { .. })),
        signers,
        strangers,
        findings,
    })
}

/// Checks the signed checkpoints that are larger than the folder's. There are no leaves for them,
/// so they can only be compared with each other.
fn check_larger_checkpoints(notes: &[&Note]) -> Vec<Finding> {
    let forked = notes
        .array_windows()
        .filter(|[first, next]| first.size == next.size && first.root != next.root)
        .map(|[first, _]| Finding::Remembered { size: first.size });
    let behind = notes
        .iter()
        .rfind(|note| note.is_remembered)
        .map(|note| Finding::Behind { size: note.size });
    forked.chain(behind).collect()
}

/// The state of one pass over all leaves.
struct Pass<'a> {
    folder: &'a LogFolder,
    size: u64,
    /// The root that the log signed, or `None` if the checkpoint is unsigned.
    root: Option<Hash>,
    /// The other checkpoints, the smallest first.
    notes: &'a [Note],
    edge: TreeEdge,
    /// For each of the mirror's other checkpoints whose size the check has reached, whether its
    /// Merkle root matched the leaves.
    held: Vec<bool>,
    missing: Vec<Tile>,
    tiles: Vec<Tile>,
    differences: Vec<Difference>,
    /// Where the hash tiles and the files of log entries have different numbers of leaves: the
    /// first extra leaf hash in the tiles, and the first extra one in the entries.
    next: (Option<Hash>, Option<Hash>),
    cut: Option<u64>,
}

impl<'a> Pass<'a> {
    fn new(
        folder: &'a LogFolder,
        checkpoint: &SignedCheckpoint,
        is_signed: bool,
        notes: &'a [Note],
    ) -> Self {
        let checkpoint = checkpoint.checkpoint();
        Self {
            folder,
            size: checkpoint.size,
            root: is_signed.then_some(checkpoint.root),
            notes,
            edge: TreeEdge::default(),
            held: Vec::new(),
            missing: Vec::new(),
            tiles: Vec::new(),
            differences: Vec::new(),
            next: (None, None),
            cut: None,
        }
    }

    fn read(&mut self) -> Result<(), FolderError> {
        let mut missing = 0;
        for index in 0..self.size.div_ceil(TILE_WIDTH) {
            let kind = TileKind::Hashes { level: 0 };
            let leaves = Tile::of_tree(kind, index, self.size);
            let bundle = Tile::of_tree(TileKind::Entries, index, self.size);
            let (Some(leaves), Some(bundle)) = (leaves, bundle) else {
                break;
            };

            let told = self.read_tile_or_report(leaves)?;
            let found = match self.folder.tile(bundle)? {
                Some(bytes) => {
                    self.compare_other_widths(bundle, &bytes)?;
                    entries(bundle, &bytes).unwrap_or_else(|some| some)
                }
                None => {
                    self.missing.push(bundle);
                    told.clone().unwrap_or_default()
                }
            };

            self.compare(bundle, told.as_deref(), &found);
            missing += usize::from(found.is_empty());
            if missing == MISSING_TILES {
                break;
            }

            for leaf in found {
                self.push(leaf)?;
            }
        }

        let partial: Vec<_> = self
            .edge
            .partial()
            .map(|(tile, hashes)| (tile, hashes.to_vec()))
            .collect();
        for (tile, hashes) in partial {
            self.compare_tile(tile, &hashes)?;
        }

        Ok(())
    }

    /// Reads a tile's hashes. Records a missing or damaged tile, and returns `None` for it.
    fn read_tile_or_report(&mut self, tile: Tile) -> Result<Option<Vec<Hash>>, FolderError> {
        match self.folder.hashes(tile) {
            Ok(hashes) => Ok(Some(hashes)),
            Err(FolderError::Missing(tile)) => {
                self.missing.push(tile);
                Ok(None)
            }
            Err(FolderError::Damaged(_)) => {
                self.tiles.push(tile);
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }

    fn compare(&mut self, bundle: Tile, told: Option<&[Hash]>, found: &[Hash]) {
        if (found.len() as u64) < bundle.width() && self.cut.is_none() {
            self.cut = Some(bundle.begin() + found.len() as u64);
        }
        let Some(told) = told else { return };
        let compared = Comparison::of_leaves(bundle.begin(), told, found);
        self.differences.extend(compared.differences);
        self.differences.truncate(DIFFERENCES);
        if told.len() != found.len() {
            self.next = compared.next;
        }
    }

    fn push(&mut self, leaf: Hash) -> Result<(), FolderError> {
        for full in self.edge.push(leaf) {
            self.compare_tile(full.tile, &full.hashes)?;
        }
        while let Some(note) = self.notes.get(self.held.len()) {
            if note.size > self.edge.size() {
                break;
            }
            let holds = note.size == self.edge.size() && note.root == self.edge.root();
            self.held.push(holds || note.size == 0);
        }
        Ok(())
    }

    fn compare_tile(&mut self, tile: Tile, hashes: &[Hash]) -> Result<(), FolderError> {
        if let Some(told) = self.read_tile_or_report(tile)?
            && told != hashes
        {
            self.tiles.push(tile);
        }
        self.compare_other_widths(tile, &hashes_to_bytes(hashes))
    }

    /// Compares a tile with the mirror's shorter and longer versions of the same tile, which a web
    /// server would also serve. A shorter version must be a prefix of this one. A longer version
    /// must start with this one, because readers fall back to the full tile.
    fn compare_other_widths(&mut self, tile: Tile, bytes: &[u8]) -> Result<(), FolderError> {
        for other in self.folder.other_widths(tile)? {
            let Some(told) = self.folder.read(&other.to_string())? else {
                continue;
            };
            let agrees = if other.width() < tile.width() {
                told == narrow_tile(other, bytes)
            } else {
                told.starts_with(bytes)
            };
            if !agrees {
                self.tiles.push(other);
            }
        }
        Ok(())
    }

    fn findings(mut self) -> Vec<Finding> {
        self.missing.sort();
        self.missing.dedup();
        self.tiles.sort();
        self.tiles.dedup();

        let mut findings: Vec<Finding> = self
            .missing
            .iter()
            .map(|tile| Finding::Missing(*tile))
            .collect();

        let others = self
            .notes
            .iter()
            .zip(&self.held)
            .filter(|(_, holds)| !**holds);

        let is_whole = self.edge.size() == self.size;
        if is_whole && self.root.is_none_or(|root| self.edge.root() == root) {
            // The leaves match the signed tree, so any other difference is not in the leaves.
            findings.extend(self.tiles.iter().map(|tile| Finding::Tile(*tile)));
            let unsigned = others
                .clone()
                .filter(|(note, _)| !note.is_signed)
                .map(|(note, _)| Finding::Unsigned(note.file.clone()));
            findings.extend(unsigned);

            let mut signed = others.filter(|(note, _)| note.is_signed).peekable();
            if self.root.is_some() {
                findings.extend(signed.map(|(note, _)| Finding::Remembered { size: note.size }));
            } else if signed.peek().is_some() {
                // This tree is unsigned, so there is no fork. The copy just differs from the signed
                // history.
                findings.push(self.locate_difference());
            }

            return findings;
        }

        let between = self.locate_difference();
        let compared = Comparison {
            more: self.differences.len() >= DIFFERENCES,
            differences: self.differences,
            next: self.next,
        };
        let changes = compared.changes();
        let shifted = changes
            .iter()
            .any(|change| matches!(change, Change::Removed { .. }));

        findings.extend(changes.iter().copied().map(Finding::Leaves));
        if let Some(found) = self.cut.filter(|_| !shifted) {
            let signed = self.size;
            findings.push(Finding::Cut { found, signed });
        }
        if changes.is_empty() && self.cut.is_none() {
            findings.push(between);
        }

        findings
    }

    /// Finds the two signed checkpoints between which the leaves start to differ.
    fn locate_difference(&self) -> Finding {
        let mut signed = self
            .notes
            .iter()
            .zip(&self.held)
            .filter(|(note, _)| note.is_signed);
        let from = signed
            .clone()
            .take_while(|(_, holds)| **holds)
            .last()
            .map_or(0, |(note, _)| note.size);
        let to = signed
            .find(|(_, holds)| !**holds)
            .map_or(self.size, |(note, _)| note.size);
        Finding::Between { from, to }
    }
}
