//! Measures an audit log of ten million leaves: appending it to a vault's record store, building
//! proofs from it, publishing it as files, and mirroring and checking those files as an auditor
//! does.
//!
//! ```text
//! cargo run --release -p bailiwick-benches -F programs --example long_log [-- LEAVES]
//! ```
//! A run takes a few minutes and 8 GB in the temporary folder. All leaves describe blocks, and each
//! adds two nodes to the Merkle tree on average. The mirror reads from a folder, so the figures
//! include no network time.
#![allow(clippy::print_stdout, reason = "a measurement prints its figures")]

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_client::mirror::{LogFolder, Source, check, mirror};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_storage::{Disk, OsDisk, RecordStore, RecordStoreOptions, StoreView};
use bailiwick_tests::published::{WITNESSES, checkpoint, policy};
use bailiwick_tlog::tiles::bundle_to_bytes;
use bailiwick_tlog::{
    Hash, NodeReader, Tile, TileKind, TreeEdge, append, leaf_hash, prove_consistency,
    prove_inclusion,
};
use bailiwick_types::store::{ReadStore, StoreError, Table};
use bailiwick_types::{Digest, Timestamp};

/// The tables for leaves and tree nodes, as in a shard's store.
const LEAVES: Table = Table::new(40);
const NODES: Table = Table::new(41);
/// The number of leaves appended in one transaction.
const TRANSACTION: u64 = 4_096;
/// The number of inclusion proofs, and of consistency proofs, to time.
const PROOFS: usize = 2_000;
const NOON: u64 = 1_800_000_000;

struct Nodes<'a>(&'a dyn ReadStore);

impl NodeReader for Nodes<'_> {
    type Error = StoreError;

    fn node(&self, level: u8, index: u64) -> Result<Option<Hash>, StoreError> {
        let node = self.0.get(NODES, &node_key(level, index))?;
        Ok(node.and_then(|hash| hash.try_into().ok()))
    }
}

fn node_key(level: u8, index: u64) -> [u8; 9] {
    let mut key = [level; 9];
    key[1..].copy_from_slice(&index.to_be_bytes());
    key
}

fn leaf(index: u64) -> OpenedLeaf {
    let mut manifest = [0; 32];
    manifest[..8].copy_from_slice(&index.to_be_bytes());
    let manifest = Digest(manifest);
    let logged_at = Timestamp::from_seconds(NOON + index / 10);
    OpenedLeaf::new(logged_at, LeafContent::Block { manifest }, &manifest.0, 0)
}

fn print_rate(label: &str, leaves: u64, took: Duration) {
    let rate = leaves as f64 / took.as_secs_f64();
    println!("{label}: {:.1} s, {rate:.0} leaves/s", took.as_secs_f64());
}

fn main() -> anyhow::Result<()> {
    let leaves: u64 = std::env::args()
        .nth(1)
        .map(|count| count.parse())
        .transpose()?
        .unwrap_or(10_000_000);
    let folder = tempfile::tempdir()?;
    println!("{leaves} leaves in {}", folder.path().display());
    measure_store(folder.path(), leaves)?;
    let runtime = tokio::runtime::Runtime::new()?;
    runtime.block_on(measure_publication(folder.path(), leaves))
}

/// Measures the vault's work: appending the leaves, and building proofs.
fn measure_store(folder: &Path, leaves: u64) -> anyhow::Result<()> {
    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(folder.to_owned()));
    let store = RecordStore::open(&disk, "log.redb", &RecordStoreOptions::default())?;
    let started_at = Instant::now();

    for first in (0..leaves).step_by(TRANSACTION as usize) {
        store.write(|tables| {
            for index in first..leaves.min(first + TRANSACTION) {
                let leaf = leaf(index);
                let nodes = append(&Nodes(&*tables), index, leaf_hash(&leaf.data()))
                    .map_err(|error| StoreError(error.to_string()))?;
                for (level, index, hash) in nodes {
                    tables.put(NODES, &node_key(level, index), &hash)?;
                }
                tables.put(LEAVES, &index.to_be_bytes(), &leaf.to_bytes())?;
            }

            Ok(())
        })?;
    }

    store.checkpoint()?;
    print_rate(
        "append to the store, until durable",
        leaves,
        started_at.elapsed(),
    );

    let bytes = store.file_bytes()?;
    println!("store: {} bytes a leaf", bytes / leaves);
    let view = store.read();
    let inclusion = time_proofs(|| {
        let index = rand::random_range(0..leaves);
        prove_inclusion(&Nodes(&view), index, leaves).map(|proof| proof.len())
    })?;

    let consistency = time_proofs(|| {
        let size = rand::random_range(1..leaves);
        prove_consistency(&Nodes(&view), size, leaves).map(|proof| proof.len())
    })?;
    for (label, mut times) in [("inclusion", inclusion), ("consistency", consistency)] {
        times.sort();
        let percentile = |part: usize| times[PROOFS * part / 1000].as_secs_f64() * 1000.0;
        let median = percentile(500);
        let high = percentile(990);
        let p999 = percentile(999);
        println!(
            "{label} proof: median {median:.3} ms, 99 % {high:.3} ms, 99.9 % {p999:.3} ms (goal 1 ms)"
        );
    }

    drop::<StoreView>(view);
    drop(store);
    Ok(std::fs::remove_file(folder.join("log.redb"))?)
}

fn time_proofs<E: std::error::Error + Send + Sync + 'static>(
    prove: impl Fn() -> Result<usize, E>,
) -> anyhow::Result<Vec<Duration>> {
    let time_proof = |_| {
        let started_at = Instant::now();
        let hashes = prove()?;
        ensure!(hashes > 0, "a proof");
        Ok(started_at.elapsed())
    };
    (0..PROOFS).map(time_proof).collect()
}

/// Measures publication: writing the log as files, mirroring them, and checking the mirror.
async fn measure_publication(folder: &Path, leaves: u64) -> anyhow::Result<()> {
    let log = folder.join("log");
    let copy = folder.join("copy");
    let started_at = Instant::now();
    let published = LogFolder::new(&log);
    let mut tree = TreeEdge::default();

    let mut bundle: Vec<Vec<u8>> = Vec::new();
    for index in 0..leaves {
        let data = leaf(index).data();
        for full in tree.push(leaf_hash(&data)) {
            published.write_hashes(full.tile, &full.hashes)?;
        }

        bundle.push(data);
        if bundle.len() == 256 || index + 1 == leaves {
            let tile = Tile::of_tree(TileKind::Entries, index / 256, index + 1)
                .context("the tree has its last bundle")?;
            let bytes = bundle_to_bytes(bundle.iter().map(Vec::as_slice))?;
            published.write(&tile.to_string(), &bytes)?;
            bundle.clear();
        }
    }

    for (tile, hashes) in tree.partial() {
        published.write_hashes(tile, hashes)?;
    }

    let note = checkpoint(&tree, WITNESSES.len(), NOON)?;
    published.write("checkpoint", note.to_text().as_bytes())?;
    print_rate("write as files", leaves, started_at.elapsed());

    let started_at = Instant::now();
    let source = Source::open(&log.display().to_string())?;
    let copied = LogFolder::new(&copy);
    let mirrored = mirror(&source, &copied, &policy()?, NOON).await?;
    ensure!(
        mirrored.checkpoint == note,
        "the mirror has come to the checkpoint"
    );

    print_rate("mirror", leaves, started_at.elapsed());

    // A leaf takes 72 bytes plus its length prefix. Its hash takes 32 bytes, and every 256 hashes
    // add one more hash on the next level.
    println!("files: {:.1} bytes a leaf", 74.0 + 32.0 * 256.0 / 255.0);

    let started_at = Instant::now();
    let checked = check(&copied, &policy()?, NOON)?;
    ensure!(checked.findings.is_empty(), "{:?}", checked.findings);

    print_rate("check without a network", leaves, started_at.elapsed());
    Ok(())
}
