//! Reads a selection in pages: as evidence for approvers to check, or as ciphertexts for the
//! recipient to open.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::block::{BorrowedRecord, LeafHasher};
use bailiwick_envelope::evidence::{
    CiphertextRecord, Ciphertexts, Evidence, EvidenceBlock, EvidenceRecord,
};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::{Canonical, sha256};
use bailiwick_tlog::MerkleTree;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, RequestId, SessionId, ShardId};

use super::searches;
use super::selection::entries;
use crate::keys::certificates::period;
use crate::records::blocks::CHUNK;
use crate::records::in_scope::{SelectionEntry, positions_in_period};
use crate::records::reader::RecordReader;
use crate::records::sessions::load_header;
use crate::state::rows::{ManifestRow, corrupt};
use crate::state::tables::{Position, manifests, records};

/// The maximum number of records in one page.
pub(crate) const PAGE: u32 = 1024;
/// The approximate size limit of a page's headers, manifests and records. It is half a message, so
/// that the last session's header and the framing still fit.
pub(super) const PAGE_BYTES: usize = bailiwick_types::limits::MESSAGE_BYTES / 2;
/// An upper bound in bytes on a record with its label and its inclusion proof in a full block.
pub(super) const RECORD_BYTES: usize = 1024;

/// Builds a page of a selection for approvers. It has labels, manifests, proofs and session
/// headers, but no ciphertexts.
pub(crate) fn evidence(
    store: &dyn ReadStore,
    shard: ShardId,
    rd: &RequestId,
    from: u32,
    limit: u32,
) -> Result<Evidence, StoreError> {
    let entries = entries(store, rd, from, limit.min(PAGE))?;
    if searches::are_search_entries(&entries) {
        return searches::evidence(store, shard, rd, from, &entries);
    }
    let places = entries
        .into_iter()
        .map(|entry| (entry.period, entry.position));
    page(store, shard, (from..).zip(places))
}

/// Builds a page of evidence for approvers about a hold's records in one key period. A hold has no
/// stored selection, so its records are looked up from its scope.
pub(crate) fn held_evidence(
    store: &dyn ReadStore,
    shard: ShardId,
    period: u32,
    scope: &[ScopeLine],
    from: u32,
    limit: u32,
) -> Result<Evidence, StoreError> {
    let places = (0..)
        .zip(positions_in_period(store, shard, period, scope)?)
        .skip(from as usize)
        .take(limit.min(PAGE) as usize);
    page(store, shard, places)
}

/// Builds a page of evidence from the records at `places`, each of which comes with its index in
/// the selection.
pub(crate) fn page(
    store: &dyn ReadStore,
    shard: ShardId,
    places: impl Iterator<Item = (u32, (u32, Position))>,
) -> Result<Evidence, StoreError> {
    let mut reader = RecordReader::new(store, shard);
    let mut prover = Prover::default();
    let mut sessions = BTreeSet::new();
    let mut blocks = BTreeMap::new();
    let mut page = Vec::new();
    let mut headers = Vec::new();
    let mut bytes = 0;

    for (index, (period, at)) in places {
        reader.load_chunk(period, at)?;
        let Some((record, place)) = reader.find(period, at)? else {
            continue;
        };

        let label = record.label(place, at.index);
        let (manifest, place) = reader.block(period, at)?;
        blocks
            .entry((place.sid, place.block))
            .or_insert_with(|| EvidenceBlock {
                manifest: manifest.manifest.clone(),
                signature: manifest.signature,
            });

        if sessions.insert(place.sid) {
            let header = load_header(store, period, at.session)?;
            bytes += header.to_bytes().len();
            headers.push(header);
        }

        bytes += RECORD_BYTES;
        let proof = prover.prove(&mut reader, period, at)?;
        page.push(EvidenceRecord {
            index,
            label,
            alpha: record.alpha,
            ciphertext_hash: sha256(&record.ciphertext),
            proof,
        });

        if bytes >= PAGE_BYTES {
            break;
        }
    }

    Ok(Evidence {
        sessions: headers,
        blocks: blocks.into_values().collect(),
        records: page,
    })
}

/// Builds records' inclusion proofs in their blocks' Merkle trees.
///
/// A tree's leaves are grouped in chunks of 16. The lower part of a proof comes from rehashing the
/// record's chunk, and the upper part from the chunks' stored roots. A selection is ordered by
/// position, so keeping the last block's and the last chunk's tree builds each only once.
#[derive(Default)]
pub(super) struct Prover {
    /// The last block, and the tree over the roots of its chunks.
    block: Option<(BlockKey, MerkleTree)>,
    chunk: Option<ProvenChunk>,
}

/// A block's key period, session and number.
type BlockKey = (u32, u32, u16);

/// The tree over one chunk's records, with the proof of its root.
struct ProvenChunk {
    /// The block, and the chunk's number in it.
    key: (BlockKey, u16),
    tree: MerkleTree,
    above: Vec<[u8; 32]>,
}

impl Prover {
    /// Builds the proof of the record at `position`. All calls must pass the same state of the
    /// store.
    pub(super) fn prove(
        &mut self,
        reader: &mut RecordReader<'_>,
        period: u32,
        position: Position,
    ) -> Result<Vec<Digest>, StoreError> {
        let block = (period, position.session, position.block);
        let key = (block, position.index / CHUNK);
        let chunk = match self.chunk.take() {
            Some(chunk) if chunk.key == key => chunk,
            _ => {
                let leaves = chunk_leaves(reader, period, position)?;
                let (manifest, _) = reader.block(period, position)?;
                ProvenChunk {
                    key,
                    tree: MerkleTree::from_leaves(leaves),
                    above: self.prove_chunk(key.0, key.1, manifest)?,
                }
            }
        };

        let chunk = self.chunk.insert(chunk);
        let within = chunk
            .tree
            .prove(u64::from(position.index % CHUNK))
            .map_err(|_| corrupt(manifests(period)))?;
        let proof = within.iter().chain(&chunk.above);
        Ok(proof.copied().map(Digest).collect())
    }

    /// Builds the proof of a chunk's root.
    fn prove_chunk(
        &mut self,
        block: BlockKey,
        chunk: u16,
        manifest: &ManifestRow,
    ) -> Result<Vec<[u8; 32]>, StoreError> {
        let roots = match self.block.take() {
            Some((known, roots)) if known == block => roots,
            _ => MerkleTree::from_leaves(manifest.chunks.as_chunks::<32>().0.to_vec()),
        };
        let proof = roots.prove(u64::from(chunk));
        self.block = Some((block, roots));
        proof.map_err(|_| corrupt(manifests(block.0)))
    }
}

/// Returns, in order, the hashes of the 16 or fewer neighbouring records in a block's Merkle tree
/// that include this position. For dropped duplicates and erased records, it uses the hashes stored
/// with the manifest.
fn chunk_leaves(
    reader: &mut RecordReader<'_>,
    period: u32,
    position: Position,
) -> Result<Vec<[u8; 32]>, StoreError> {
    let table = records(period);
    let (manifest, place) = reader.block(period, position)?;
    if position.index >= manifest.manifest.count {
        return Err(corrupt(table));
    }

    let first = position.index - position.index % CHUNK;
    let last = (first + (CHUNK - 1)).min(manifest.manifest.count - 1);
    let mut leaves = [None; CHUNK as usize];
    for (index, leaf) in &manifest.dropped {
        if (first..=last).contains(index) {
            leaves[usize::from(index % CHUNK)] = Some(leaf.0);
        }
    }

    let mut hasher = LeafHasher::new(place);
    let start = Position {
        index: first,
        ..position
    };
    for (key, row) in reader.rows(period, start, last)? {
        let record = BorrowedRecord::from_row(row).map_err(|_| corrupt(table))?;
        let index = Position::from_key_tail(key)
            .ok_or_else(|| corrupt(table))?
            .index;
        leaves[usize::from(index % CHUNK)].get_or_insert_with(|| hasher.leaf(index, &record));
    }

    leaves[..=usize::from(last - first)]
        .iter()
        .map(|leaf| leaf.ok_or_else(|| corrupt(table)))
        .collect()
}

/// Builds a page of a selection for the recipient, in which each ciphertext is followed by its
/// record's search token and details.
pub(crate) fn whole_records(
    store: &dyn ReadStore,
    shard: ShardId,
    rd: &RequestId,
    from: u32,
    limit: u32,
) -> Result<Ciphertexts, StoreError> {
    let entries = entries(store, rd, from, limit.min(PAGE))?;
    let mut periods: BTreeMap<SessionId, u32> = BTreeMap::new();
    let page = if searches::are_search_entries(&entries) {
        searches::ciphertexts(store, shard, rd, from, &entries, &mut periods)?
    } else {
        sealed_records(store, shard, from, &entries, &mut periods)?
    };

    let mut kids = Vec::with_capacity(periods.len());
    for (sid, number) in periods {
        kids.push((sid, period(store, number)?.kid));
    }
    Ok(Ciphertexts {
        records: page,
        periods: kids,
    })
}

/// Reads the sealed records of a page, and adds their sessions' key periods to `periods`.
fn sealed_records(
    store: &dyn ReadStore,
    shard: ShardId,
    from: u32,
    entries: &[SelectionEntry],
    periods: &mut BTreeMap<SessionId, u32>,
) -> Result<Vec<CiphertextRecord>, StoreError> {
    let mut reader = RecordReader::new(store, shard);
    let mut page = Vec::new();
    for (index, entry) in (from..).zip(entries) {
        let Some((record, place)) = reader.find(entry.period, entry.position)? else {
            continue;
        };
        periods.insert(place.sid, entry.period);
        page.push(CiphertextRecord {
            index,
            label: record.label(place, entry.position.index),
            alpha: record.alpha,
            ciphertext: record.ciphertext.into(),
        });
    }
    Ok(page)
}
