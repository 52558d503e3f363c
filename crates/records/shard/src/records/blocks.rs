//! Checks and stores the blocks of sealed records that edges send (docs/explanation/cryptography.md
//! section 6). This is the shard's hot path.
//!
//! Each block costs one signature check and one pass of hashing. A record whose id is already
//! stored is reported individually, and never causes the block to be rejected. The `duplicates`
//! module finds such records.

use std::collections::BTreeSet;

use bailiwick_envelope::DecodeError;
use bailiwick_envelope::block::{BlockPlace, BorrowedBlock, root_of_leaves};
use bailiwick_envelope::leaf::LeafContent;
pub(crate) use bailiwick_envelope::loss::MINUTE_LEAD;
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_tlog::chunk_roots;
use bailiwick_types::limits::{HEADER_CLOCK_SKEW, SESSION_GRACE};
use bailiwick_types::store::StoreError;
use bailiwick_types::{Category, Digest, Timestamp};
use bytes::Bytes;

use super::duplicates::{KnownIds, StoredId};
use super::late_records::{self, Chooser, LateRecord};
use super::sessions::{SessionPlace, place_of_blocks};
use super::{numbers, removal_budget, stored_blocks, sweep_queue, tokens, tombstones};
use crate::administration::enrolment::edge_key;
use crate::compat::Feature;
use crate::keys::certificates::period as period_row;
use crate::machine::{Machine, Stop};
use crate::outcome::{BlockStored, CONFLICT, ERASED, INDEX_BITS};
use crate::partitioning::check_subjects;
use crate::rejection::BlockRejection;
use crate::state::rows::{ManifestRow, PeriodStatistics, SessionRow, read, read_required, write};
use crate::state::tables::{
    Position, STATISTICS, block_key, block_leaves as leaves_of_blocks, manifests, record_ids,
    records, sessions, subject_key, subjects,
};

/// The number of a block's Merkle leaves under each stored subtree root. With these roots, which
/// cost 2 bytes per record, a proof rehashes 16 leaves instead of 4,096. The number is a power of
/// two, so that the roots are nodes of the block's tree.
pub(crate) const CHUNK: u16 = 16;

/// A block as an edge has sent it, with the data that accompanies it.
pub(crate) struct IncomingBlock<'a> {
    /// The block's wire form.
    pub(crate) wire: &'a [u8],
    /// Each record's content tag, if the edge sent them.
    pub(crate) contents: Option<&'a [u8]>,
    /// A keyed hash for each record by which the vaults recognise a repeated phone number, or none
    /// at all.
    pub(crate) numbers: Vec<NumberTag>,
    /// Each record's place among its subject's events of the same minute, or none at all.
    pub(crate) ranks: Vec<Rank>,
    /// Whether the records may have search tokens, the keyed values by which a search finds them.
    pub(crate) may_have_tokens: bool,
}

/// Decodes, checks and stores a block.
pub(crate) fn append(
    machine: &mut Machine<'_>,
    incoming: &IncomingBlock<'_>,
    choose_late: Chooser,
) -> Result<BlockStored, Stop> {
    let block = if incoming.may_have_tokens {
        BorrowedBlock::from_wire(incoming.wire)
    } else {
        BorrowedBlock::from_plain_wire(incoming.wire)
    }
    .map_err(malformed)?;
    if !machine.has(Feature::RecordDetails)? {
        block.check_has_no_details().map_err(malformed)?;
    }
    if !incoming.numbers.is_empty() && incoming.numbers.len() != block.records.len() {
        let reason = "expected one number tag for each record".to_owned();
        return Err(BlockRejection::Malformed { reason }.into());
    }

    if !incoming.ranks.is_empty() && incoming.ranks.len() != block.records.len() {
        let reason = "expected one rank for each record".to_owned();
        return Err(BlockRejection::Malformed { reason }.into());
    }

    check_and_store(machine, block, incoming, choose_late)
}

fn malformed(error: DecodeError) -> BlockRejection {
    BlockRejection::Malformed {
        reason: error.to_string(),
    }
}

fn check_and_store(
    machine: &mut Machine<'_>,
    block: BorrowedBlock<'_>,
    incoming: &IncomingBlock<'_>,
    choose_late: Chooser,
) -> Result<BlockStored, Stop> {
    let sid = block.manifest.sid;
    let unknown = BlockRejection::UnknownSession(sid);
    let SessionPlace {
        period,
        number,
        before,
    } = place_of_blocks(machine.reader(), &sid)?.ok_or(unknown)?;
    let key = number.to_be_bytes();
    let mut session: SessionRow = read_required(machine.reader(), sessions(period), &key)?;
    if session.edge != machine.by {
        let edge = session.edge;
        let by = machine.by.clone();
        return Err(BlockRejection::OtherEdge { edge, by }.into());
    }

    let manifest_hash = block.manifest.hash();

    // The last block is already stored if it is sent again, so it gets the same answer as before.
    let last = session.next_block.checked_sub(1);
    if last == Some(block.manifest.block) && manifest_hash == session.previous {
        return Ok(session.last_outcome);
    }

    machine.check_not_frozen()?;
    check(machine, &session, &block)?;
    let place = block.place(machine.state.shard.jurisdiction, &session.edge);
    let (leaves, chunks) = check_root(&place, &block)?;
    check_subjects(machine, &block.records)?;

    let is_lasting = period_row(machine.reader(), period)?.is_lasting();
    if is_lasting
        && block
            .records
            .iter()
            .any(|record| record.category != Category::Phone)
    {
        let reason = "a lasting key period takes only phone numbers".to_owned();
        return Err(BlockRejection::Malformed { reason }.into());
    }

    let known = match incoming.contents {
        Some(tags) => {
            KnownIds::with_content_tags(machine.reader(), period, before, &block.records, tags)?
        }
        None => KnownIds::new(period, before),
    };

    sweep_queue::store(machine, period, number, &block, is_lasting)?;
    let ranks = &incoming.ranks;
    let ReportedRecords { duplicates, late } =
        store_records(machine, &known, number, &block, ranks, choose_late)?;
    let mut dropped = duplicates.clone();
    dropped.retain(|index| !late.contains(&(index & INDEX_BITS)));
    if incoming.may_have_tokens {
        tokens::store(machine, period, number, &session, &block, &dropped)?;
    }
    if is_lasting {
        numbers::checks::begin(machine)?;
    }

    numbers::store(machine, period, number, &block, &dropped, &incoming.numbers)?;
    let manifest = ManifestRow {
        dropped: dropped
            .iter()
            .map(|index| index & INDEX_BITS)
            .map(|index| (index, leaves[usize::from(index)].into()))
            .collect(),
        manifest: block.manifest,
        signature: block.signature,
        pseudonym_version: block.pseudonym_version,
        chunks,
    };

    let block_number = manifest.manifest.block;
    write(
        machine.store,
        manifests(period),
        &block_key(number, block_number),
        &manifest,
    )?;

    match machine.state.shard.partition {
        0 => {
            let key = block_key(number, block_number);
            stored_blocks::count_block(machine, period, &key, &manifest_hash)?;
        }
        _ => log_block(machine, period, number, block_number, manifest_hash)?,
    }

    let outcome = BlockStored { duplicates };
    session.next_block += 1;
    session.previous = manifest_hash;
    session.last_edge_time = manifest.manifest.edge_time;
    session.last_outcome = outcome.clone();
    write(machine.store, sessions(period), &key, &session)?;
    Ok(outcome)
}

/// Logs a block in the log of a partition other than the home group. The home group's log commits
/// to that log, and thereby to the block.
fn log_block(
    machine: &mut Machine<'_>,
    period: u32,
    session: u32,
    block: u16,
    manifest: Digest,
) -> Result<(), StoreError> {
    let leaf_index = machine.log(LeafContent::Block { manifest })?;
    let key = block_key(session, block);
    machine
        .store
        .put(leaves_of_blocks(period), &key, &leaf_index.to_be_bytes())
}

/// Runs all checks of a block except that of its Merkle root. The cheap checks come first and the
/// signature last.
fn check(
    machine: &Machine<'_>,
    session: &SessionRow,
    block: &BorrowedBlock<'_>,
) -> Result<(), Stop> {
    let stamp = machine.stamp;
    let manifest = &block.manifest;
    let expires_at = session.expires_at;
    if stamp > expires_at.plus(SESSION_GRACE) {
        return Err(BlockRejection::Expired { expires_at }.into());
    }

    let expected = session.next_block;
    let got = manifest.block;
    if got != expected || got >= session.max_block {
        return Err(BlockRejection::OutOfOrder { expected, got }.into());
    }
    if manifest.previous != session.previous {
        return Err(BlockRejection::Chain.into());
    }

    check_edge_time(stamp, session, manifest.edge_time)?;
    let latest = stamp.plus(MINUTE_LEAD).minute();
    if let Some(index) = block
        .records
        .iter()
        .position(|record| record.minute > latest)
    {
        // A block has at most 4,096 records.
        let index = index as u16;
        return Err(BlockRejection::FutureMinute { index }.into());
    }
    if edge_key(machine.reader(), &session.edge)? != Some(session.edge_key) {
        return Err(BlockRejection::NotEnrolled(session.edge.clone()).into());
    }

    manifest
        .verify(&session.edge_key, &block.signature)
        .map_err(|_| BlockRejection::Signature)?;
    Ok(())
}

/// Checks that a manifest's time is within its session, not before the previous block's, and not
/// ahead of the log time. It allows the same clock skew as for session headers.
fn check_edge_time(
    stamp: Timestamp,
    session: &SessionRow,
    edge_time: Timestamp,
) -> Result<(), BlockRejection> {
    let earliest = session.last_edge_time.minus(HEADER_CLOCK_SKEW);
    let latest = stamp.min(session.expires_at).plus(HEADER_CLOCK_SKEW);
    if edge_time < earliest || edge_time > latest {
        return Err(BlockRejection::EdgeTime { edge_time });
    }
    Ok(())
}

/// Recomputes a block's Merkle root from its records, and compares it with the manifest. Returns
/// the leaves, and the root of each [`CHUNK`] of them.
fn check_root(
    place: &BlockPlace,
    block: &BorrowedBlock<'_>,
) -> Result<(Vec<[u8; 32]>, Bytes), BlockRejection> {
    let leaves = block.leaves(place);
    let roots = chunk_roots(&leaves, CHUNK.ilog2());
    let chunks = Bytes::from(roots.concat());
    if root_of_leaves(&roots) == block.manifest.root {
        Ok((leaves, chunks))
    } else {
        Err(BlockRejection::Root)
    }
}

/// The records of a block that the edge is told were not stored.
struct ReportedRecords {
    /// The indices, with their flags, of the records whose id was already stored or whose subject
    /// was erased.
    duplicates: Vec<u16>,
    /// The indices of those records of erased subjects that are stored all the same.
    late: BTreeSet<u16>,
}

/// Stores a block's new records, and the late ones that `choose_late` selects.
fn store_records(
    machine: &mut Machine<'_>,
    known: &KnownIds<'_>,
    session: u32,
    block: &BorrowedBlock<'_>,
    ranks: &[Rank],
    choose_late: Chooser,
) -> Result<ReportedRecords, StoreError> {
    let period = known.period();
    let mut statistics: PeriodStatistics =
        read(machine.reader(), STATISTICS, &period.to_be_bytes())?.unwrap_or_default();
    let rank_of = |index: u16| ranks.get(usize::from(index)).copied().unwrap_or_default();
    let erased = tombstones::covered_records(machine.reader(), &block.records, ranks)?;
    let late: Vec<LateRecord> = (0_u16..)
        .zip(&block.records)
        .filter(|(index, _)| erased[usize::from(*index)])
        .map(|(index, record)| LateRecord {
            index,
            id: record.record,
            subject: record.subject,
            category: record.category,
            time: EventTime::new(record.minute, rank_of(index)),
        })
        .collect();

    let late = choose_late(machine, &late)?;
    let mut new_records = 0;
    let mut new_phones = 0;
    let mut duplicates = Vec::new();
    let mut lookups = known.look_up(machine.reader(), &block.records)?;

    for (index, record) in (0_u16..).zip(&block.records) {
        let rank = rank_of(index);

        // Check this first, because reporting a held record as a duplicate would reveal the hold.
        let is_erased = erased[usize::from(index)];
        if is_erased {
            duplicates.push(index | ERASED);
            if !late.contains(&index) {
                continue;
            }
        } else if let Some(stored) =
            known.find(machine.reader(), index, record, rank, &mut lookups)?
        {
            duplicates.push(match stored {
                StoredId::Same => index,
                StoredId::Other => index | CONFLICT,
            });
            continue;
        }

        let position = Position {
            session,
            block: block.manifest.block,
            index,
        };
        let place = known.encode_place(position);
        let subject_key = subject_key(&record.subject, record.minute, record.category, position);

        // The order of the rows must not change, because replicas of different releases compare a
        // checksum of their writes.
        let rows = [
            (records(period), place.position(), record.row),
            (subjects(period), &subject_key[..], rank.as_bytes()),
            (record_ids(period), &record.record.0[..], place.as_bytes()),
        ];

        let phones = u64::from(record.category == Category::Phone);
        if is_erased {
            machine.store.put_many(&rows[..2])?;
            late_records::mark(machine, period, position, record.category)?;
        } else {
            machine.store.put_many(&rows)?;
            new_records += 1;
            new_phones += phones;
        }

        statistics.records += 1;
        statistics.phones += phones;
        statistics.first_minute = statistics.first_minute.min(record.minute);
        statistics.last_minute = statistics.last_minute.max(record.minute);
    }

    removal_budget::note_size(machine)?;
    machine.state.records += new_records;
    machine.state.phones += new_phones;
    write(
        machine.store,
        STATISTICS,
        &period.to_be_bytes(),
        &statistics,
    )?;

    Ok(ReportedRecords { duplicates, late })
}
