//! The row types of the shard's tables, and helpers that read and write them as bincode. A row that
//! does not decode is treated as disk corruption.

use std::ops::Bound;

use bailiwick_envelope::approval::{Approval, RefusalCode, RosterReference};
use bailiwick_envelope::block::{BatchManifest, SealedRecord};
use bailiwick_envelope::certificate::{KeyCertificate, Member};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::schedule::LASTING;
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::{IdentityKey, Signature};
use bailiwick_policy::lifecycle::{Event, next_state};
use bailiwick_types::store::{ReadStore, Row, StoreError, Table, WriteStore};
use bailiwick_types::{
    CertificateId, ClusterId, Digest, KeyId, Minute, Name, RequestState, Role, SessionId, ShardId,
    Slot, Threshold, Timestamp, codec,
};
use bytes::Bytes;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::tables::{Position, STATISTICS};
use crate::outcome::BlockStored;
use crate::payloads::{CertificatePlan, MemberRefusal};

/// Returns the error for a missing or undecodable row in `table`.
pub(crate) fn corrupt(table: Table) -> StoreError {
    StoreError(format!(
        "table {table}: a row is missing or does not decode"
    ))
}

pub(crate) fn read<T: DeserializeOwned>(
    store: &dyn ReadStore,
    table: Table,
    key: &[u8],
) -> Result<Option<T>, StoreError> {
    store
        .get(table, key)?
        .map(|bytes| parse(table, &bytes))
        .transpose()
}

/// Reads a row that must exist because another row refers to it.
pub(crate) fn read_required<T: DeserializeOwned>(
    store: &dyn ReadStore,
    table: Table,
    key: &[u8],
) -> Result<T, StoreError> {
    read(store, table, key)?.ok_or_else(|| corrupt(table))
}

pub(crate) fn parse<T: DeserializeOwned>(table: Table, bytes: &[u8]) -> Result<T, StoreError> {
    codec::decode(bytes).map_err(|_| corrupt(table))
}

pub(crate) fn write<T: Serialize>(
    store: &mut dyn WriteStore,
    table: Table,
    key: &[u8],
    value: &T,
) -> Result<(), StoreError> {
    let bytes = codec::encode(value).map_err(|_| corrupt(table))?;
    store.put(table, key, &bytes)
}

/// Reads a value of exactly `N` bytes.
pub(crate) fn read_array<const N: usize>(
    store: &dyn ReadStore,
    table: Table,
    key: &[u8],
) -> Result<Option<[u8; N]>, StoreError> {
    store
        .get(table, key)?
        .map(|bytes| array(table, &bytes))
        .transpose()
}

pub(crate) fn array<const N: usize>(table: Table, bytes: &[u8]) -> Result<[u8; N], StoreError> {
    bytes.try_into().map_err(|_| corrupt(table))
}

/// Decodes the big-endian u32 at the end of a key or value.
pub(crate) fn tail_u32(table: Table, bytes: &[u8]) -> Result<u32, StoreError> {
    bytes
        .split_last_chunk::<4>()
        .map(|(_, tail)| u32::from_be_bytes(*tail))
        .ok_or_else(|| corrupt(table))
}

/// Returns up to `limit` rows after `key`, in ascending order. The empty key sorts before all
/// others.
pub(crate) fn rows_after(
    store: &dyn ReadStore,
    table: Table,
    key: &[u8],
    limit: usize,
) -> Result<Vec<Row>, StoreError> {
    store.scan(table, (Bound::Excluded(key), Bound::Unbounded), limit)
}

/// Works like [`rows_after`], and also returns whether there are more rows.
pub(crate) fn page_after(
    store: &dyn ReadStore,
    table: Table,
    key: &[u8],
    limit: usize,
) -> Result<(Vec<Row>, bool), StoreError> {
    let mut rows = rows_after(store, table, key, limit + 1)?;
    let more = rows.len() > limit;
    rows.truncate(limit);
    Ok((rows, more))
}

/// Iterates in ascending order over the rows strictly between two keys, or up to the table's end.
/// It reads `page` rows at a time, because a busy account has millions.
pub(crate) fn rows_between(
    store: &dyn ReadStore,
    table: Table,
    mut last: Vec<u8>,
    end: Option<Vec<u8>>,
    page: usize,
) -> impl Iterator<Item = Result<Row, StoreError>> {
    let mut rows = Vec::new().into_iter();
    std::iter::from_fn(move || {
        if rows.as_slice().is_empty() {
            let to = end.as_deref().map_or(Bound::Unbounded, Bound::Excluded);
            let next = match store.scan(table, (Bound::Excluded(&last[..]), to), page) {
                Ok(next) => next,
                Err(error) => return Some(Err(error)),
            };
            if let Some((key, _)) = next.last() {
                last.clone_from(key);
            }
            rows = next.into_iter();
        }
        rows.next().map(Ok)
    })
}

/// Decodes rows whose keys are ids.
pub(crate) fn decode_rows_by_id<const N: usize, I, T: DeserializeOwned>(
    table: Table,
    rows: &[Row],
    id: impl Fn([u8; N]) -> I,
) -> Result<Vec<(I, T)>, StoreError> {
    rows.iter()
        .map(|(key, value)| Ok((id(array(table, key)?), parse(table, value)?)))
        .collect()
}

/// Reads all rows of a table whose keys are numbers, in order.
pub(crate) fn read_numbered<T: DeserializeOwned>(
    store: &dyn ReadStore,
    table: Table,
) -> Result<Vec<(u32, T)>, StoreError> {
    let rows = store.scan_prefix(table, &[], usize::MAX)?;
    let row = |(key, value): &Row| Ok((tail_u32(table, key)?, parse(table, value)?));
    rows.iter().map(row).collect()
}

/// Returns the statistics of each key period that has records, in order.
pub(crate) fn statistics(
    store: &dyn ReadStore,
) -> Result<Vec<(u32, PeriodStatistics)>, StoreError> {
    read_numbered(store, STATISTICS)
}

/// The shard's one row of counters and settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ShardState {
    pub(crate) cluster: ClusterId,
    pub(crate) shard: ShardId,
    pub(crate) origin: String,
    pub(crate) policy: Option<(Digest, u32)>,
    pub(crate) frozen: Option<(String, Name)>,
    pub(crate) last_stamp: Timestamp,
    pub(crate) records: u64,
    pub(crate) phones: u64,
    pub(crate) sessions: u32,
    pub(crate) requests: u32,
    pub(crate) open_requests: u32,
    pub(crate) leaves: u64,
    pub(crate) certificates: u32,
    pub(crate) periods: u32,
    /// The oldest remembered command's sequence number, and the next one's.
    pub(crate) remembered: (u64, u64),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct DraftRow {
    pub(crate) plan: CertificatePlan,
    pub(crate) called_at: Timestamp,
    /// The approvers' offers, each as its committee, slot and certificate entry, in canonical
    /// order.
    pub(crate) offers: Vec<(Role, Slot, Member)>,
    pub(crate) certificate: Option<CertificateId>,
    pub(crate) signatures: Vec<(Role, Slot, Signature)>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct CertificateRow {
    pub(crate) certificate: KeyCertificate,
    pub(crate) leaf_index: u64,
    /// The number of the certificate's first key period. Its other periods have the following
    /// numbers.
    pub(crate) first_period: u32,
}

/// The commonly needed fields of a member, stored separately to avoid reading its whole
/// certificate.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct MemberRow {
    pub(crate) name: Name,
    pub(crate) identity: IdentityKey,
    pub(crate) reviewers: Vec<IdentityKey>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct PeriodRow {
    pub(crate) certificate_number: u32,
    pub(crate) certificate: CertificateId,
    /// The period's index within its certificate.
    pub(crate) index: u16,
    pub(crate) kid: KeyId,
    pub(crate) not_before: Timestamp,
    pub(crate) not_after: Timestamp,
    pub(crate) erase_by: Timestamp,
    pub(crate) workflow: Threshold,
    pub(crate) legal_review: Threshold,
}

impl PeriodRow {
    /// Returns whether the period's keys stay while any of its phone numbers is stored.
    pub(crate) fn is_lasting(&self) -> bool {
        self.erase_by == LASTING
    }

    pub(crate) fn threshold(&self, role: Role) -> Threshold {
        match role {
            Role::Workflow => self.workflow,
            Role::LegalReview => self.legal_review,
        }
    }
}

/// A summary of a period's records, which lets a lookup skip periods that cannot match.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct PeriodStatistics {
    pub(crate) records: u64,
    pub(crate) phones: u64,
    pub(crate) first_minute: Minute,
    pub(crate) last_minute: Minute,
}

impl Default for PeriodStatistics {
    fn default() -> Self {
        Self {
            records: 0,
            phones: 0,
            first_minute: Minute(u32::MAX),
            last_minute: Minute(0),
        }
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct SessionRow {
    pub(crate) sid: SessionId,
    pub(crate) edge: Name,
    pub(crate) edge_key: IdentityKey,
    pub(crate) committed_at: Timestamp,
    pub(crate) opened_at: Timestamp,
    pub(crate) expires_at: Timestamp,
    pub(crate) max_block: u16,
    pub(crate) next_block: u16,
    /// The hash of the session's last manifest, or zeros before its first block.
    pub(crate) previous: Digest,
    pub(crate) last_edge_time: Timestamp,
    /// The outcome of the last block, which is returned again if that block is retried.
    pub(crate) last_outcome: BlockStored,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct ManifestRow {
    pub(crate) manifest: BatchManifest,
    pub(crate) signature: Signature,
    pub(crate) pseudonym_version: u16,
    /// The leaf hashes of dropped duplicates, ascending by index. They are needed to prove the
    /// inclusion of the block's other records.
    pub(crate) dropped: Vec<(u16, Digest)>,
    /// The Merkle root of each run of [`crate::records::blocks::CHUNK`] leaves. Each takes 32
    /// bytes, which is 2 bytes per record.
    pub(crate) chunks: Bytes,
}

/// A reviewer's decision as it was logged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LoggedDecision {
    /// The signed decision.
    pub(crate) approval: Approval,
    /// The peer that submitted the decision.
    pub(crate) by: Name,
    /// The index of the decision's leaf.
    pub(crate) leaf_index: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct RequestRow {
    pub(crate) number: u32,
    pub(crate) request: DisclosureRequest,
    pub(crate) state: RequestState,
    pub(crate) logged_at: Timestamp,
    pub(crate) leaf_index: u64,
    pub(crate) selection: Selection,
    /// Each key certificate of the selected records with the number of its roster updates that were
    /// in force, sorted by certificate. An order's request without records has the certificate of
    /// the order's copies instead, unless it ended at its entry.
    pub(crate) rosters: Vec<(CertificateId, u32)>,
    /// The numbers of the selected records' key periods, in ascending order.
    pub(crate) periods: Vec<u32>,
    pub(crate) decisions: Vec<LoggedDecision>,
    pub(crate) releases: Vec<(Role, Slot, u64)>,
    pub(crate) member_refusals: Vec<MemberRefusal>,
    pub(crate) refusal: Option<RefusalCode>,
    pub(crate) delivered: Option<u32>,
}

impl RequestRow {
    /// Returns whether the request selects no records.
    pub(crate) fn is_empty(&self) -> bool {
        self.selection.count == 0
    }

    /// Returns whether an approver has released records. The releases of an empty request only
    /// clear its denial.
    pub(crate) fn has_released_records(&self) -> bool {
        !self.is_empty() && !self.releases.is_empty()
    }

    /// Returns the request's state at `now`, which is `Lapsed` if it expired before disclosure.
    pub(crate) fn state_at(&self, now: Timestamp) -> RequestState {
        if now < self.request.not_after {
            return self.state;
        }
        next_state(self.state, Event::Expired).unwrap_or(self.state)
    }

    /// Applies an event to the request's state, and returns whether the event was possible.
    pub(crate) fn apply_event(&mut self, event: Event) -> bool {
        let next = next_state(self.state, event);
        self.state = next.unwrap_or(self.state);
        next.is_some()
    }

    pub(crate) fn roster_references(&self) -> Vec<RosterReference> {
        let reference = |(certificate, roster): &(CertificateId, u32)| RosterReference {
            certificate: *certificate,
            roster: *roster,
        };
        self.rosters.iter().map(reference).collect()
    }
}

/// A record's key period and position.
pub(crate) type Place = (u32, Position);

/// A sealed record with its position.
pub(crate) type PlacedRecord = (Position, SealedRecord);
