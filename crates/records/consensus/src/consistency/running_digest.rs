//! A running digest of the entries that a replica has applied. Replicas compare it at equal log
//! indexes to detect divergence.
//!
//! It has two parts. `entries` is a hash of the Raft log's records. If it differs, the replicas
//! have applied different commands, whichever release they run. `effects` is a checksum of the
//! commands' outcomes and writes. Two releases may write the same state in different steps, so a
//! difference in `effects` only triggers a comparison of whole contents.
//!
//! ```text
//! entries(i) = SHA-256(entries(i - 1) | record(i))
//! effects(i) = CRC-32C(effects(i - 1) | writes(i) | outcome(i))
//! ```
//! Once a group has adopted version 21 of the commands, a long command in `record(i)` is replaced
//! by its length and the SHA-256 of each of its pieces. A processor can compute several of those at
//! once. Such a record is preceded by a marker, because a short command could consist of the same
//! bytes.
//!
//! Both restart from zero at every index that is a multiple of [`STRETCH`]. The entries from one
//! such index to the next are called a *stretch*. Replicas that started keeping digests at
//! different times thus agree from the next stretch on. The digests are stored in the transaction
//! that applies the entries, next to the row that older releases use, and are included in
//! snapshots:
//!
//! ```text
//! digest            Running: the stretch under way
//! digest.<index>    Sums: the stretch that ended with this entry, for the last KEPT of them
//! ```
//! In data that an earlier release stored, these rows can be behind the last applied entry. The
//! digest then starts afresh.

use std::io;
use std::ops::Bound;

use aws_lc_rs::digest::{Context, SHA256};
use bailiwick_hashing::sha256_each;
use bailiwick_types::Digest;
use bailiwick_types::store::{KeyRange, ReadStore, Row, StoreError, Table, WriteStore};
use openraft::EntryPayload;
use serde::{Deserialize, Serialize};

use crate::raft::{Entry, decode, encode, record_pieces};
use crate::storage::group_machine::APPLIED_TABLE;

/// The number of Raft log entries that are hashed together before the digest restarts. Such a run
/// of entries is called a stretch. It is short, so that the replicas of a quiet group soon reach a
/// common starting point.
pub(crate) const STRETCH: u64 = 64;
/// The number of finished stretches (runs of 64 Raft log entries) whose digests are kept. They
/// cover more entries than the Raft log retains for lagging replicas.
const KEPT_STRETCHES: u64 = 256;
/// The key of the row with the digest of the current stretch (run of 64 Raft log entries).
const RUNNING_KEY: &[u8] = b"digest";
/// The key prefix of the rows with the digests of finished stretches (runs of 64 Raft log entries).
const ENDED_PREFIX: &[u8] = b"digest.";
/// The format version of the digest rows. A row of another version is treated as missing.
const VERSION: u8 = 1;
/// The number of bytes that the checksum covers before a write's key.
const WRITE_HEAD_BYTES: usize = 11;
/// The number of bytes of writes that are checksummed together. They fit into the processor's
/// first-level cache.
const STAGED_BYTES: usize = 6 << 10;
/// The size of a command's pieces. With its padding, a piece fills twelve blocks of SHA-256.
const PIECE_BYTES: usize = 12 * 64 - 9;
/// The size from which a command is hashed in pieces.
const LONG_BYTES: usize = 8 * PIECE_BYTES;
/// The byte before a record whose command is hashed in pieces. No record begins with it.
const PIECES_MARKER: u8 = 0xff;

/// How an entry's command enters the digest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Hashing {
    Whole,
    InPieces,
}

impl Hashing {
    /// Chooses for an entry. `allows_pieces` reads the store, so it is asked only about long
    /// entries.
    pub(crate) fn of(
        entry: &Entry,
        allows_pieces: impl FnOnce() -> Result<bool, StoreError>,
    ) -> Result<Self, StoreError> {
        if let EntryPayload::Normal(proposal) = &entry.payload
            && proposal.command.len() >= LONG_BYTES
            && allows_pieces()?
        {
            Ok(Self::InPieces)
        } else {
            Ok(Self::Whole)
        }
    }

    /// Adds one part of a record to a hash.
    fn add(self, context: &mut Context, part: &[u8]) {
        if self == Self::Whole || part.len() < LONG_BYTES {
            return context.update(part);
        }
        context.update(&(part.len() as u64).to_le_bytes());
        let mut digests = [[0; 32]; 128];
        for span in part.chunks(digests.len() * PIECE_BYTES) {
            let digests = &mut digests[..span.len().div_ceil(PIECE_BYTES)];
            let mut pieces = span.chunks(PIECE_BYTES);
            sha256_each(digests, &mut |_, message| {
                message.raw(pieces.next().unwrap_or_default());
            });
            context.update(digests.as_flattened());
        }
    }
}

/// The digests of the Raft log entries applied from the last multiple of 64 up to some index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Sums {
    /// A hash chain over the encoded Raft log entries.
    pub(crate) entries: Digest,
    /// A checksum of the entries' writes and outcomes.
    pub(crate) effects: u32,
}

/// A replica's running digests at one log index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct DigestPoint {
    pub(crate) index: u64,
    pub(crate) sums: Sums,
}

/// The digest of the current, unfinished stretch (run of 64 Raft log entries), which is updated as
/// each entry is applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RunningDigest {
    version: u8,
    /// The index of the next entry to be applied.
    next: u64,
    /// The digests of the current run of 64 Raft log entries so far, or `None` if hashing began
    /// only after the start of this run.
    sums: Option<Sums>,
    /// Whether the digest has covered every entry since the group was created, or since the
    /// replicas last compared their whole contents.
    pub(crate) is_whole: bool,
}

impl RunningDigest {
    fn at(next: u64) -> Self {
        Self {
            version: VERSION,
            next,
            sums: None,
            // A new group has no earlier entries that the digest could have missed.
            is_whole: next == 0,
        }
    }

    /// Returns a copy that records that whole contents have been compared.
    pub(crate) fn with_contents_compared(self) -> Self {
        Self {
            is_whole: true,
            ..self
        }
    }

    /// Loads the digest from a store that has applied all entries before index `next`. Returns
    /// `None` if the stored digest is missing or out of date.
    pub(crate) fn load(view: &dyn ReadStore, next: u64) -> Result<Option<Self>, StoreError> {
        let row = view.get(APPLIED_TABLE, RUNNING_KEY)?;
        let kept = row
            .and_then(|row| decode::<Self>(&row).ok())
            .filter(|running| running.version == VERSION && running.next == next);
        Ok(kept.or_else(|| (next == 0).then(|| Self::at(0))))
    }

    /// Starts hashing applied Raft log entries afresh at index `next`, and deletes the earlier
    /// digests. Replicas cannot be compared until the next index that is a multiple of 64.
    pub(crate) fn begin(store: &mut dyn WriteStore, next: u64) -> Result<Self, StoreError> {
        for (key, _) in store.scan_prefix(APPLIED_TABLE, ENDED_PREFIX, usize::MAX)? {
            store.delete(APPLIED_TABLE, &key)?;
        }
        Ok(Self::at(next))
    }

    /// Applies one entry by calling `apply` with the store, and adds the entry, its writes and its
    /// outcome to the digests.
    pub(crate) fn apply_with<T: AsRef<[u8]>>(
        &mut self,
        store: &mut dyn WriteStore,
        entry: &Entry,
        hashing: Hashing,
        apply: impl FnOnce(&mut dyn WriteStore) -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        let index = entry.log_id.index;
        if index.is_multiple_of(STRETCH) {
            self.sums = Some(Sums::default());
        }

        self.next = index + 1;
        let Some(sums) = &mut self.sums else {
            return apply(store);
        };

        let mut checksummed = ChecksummedStore::new(store, sums.effects);
        let outcome = apply(&mut checksummed)?;
        checksummed.add(&[outcome.as_ref()]);
        sums.effects = checksummed.sum();

        let mut context = Context::new(&SHA256);
        context.update(&sums.entries.0);
        if hashing == Hashing::InPieces {
            context.update(&[PIECES_MARKER]);
        }

        record_pieces(entry, |part| hashing.add(&mut context, part))
            .map_err(|error| StoreError(error.to_string()))?;
        sums.entries.0.copy_from_slice(context.finish().as_ref());

        if self.next.is_multiple_of(STRETCH) {
            let row = encode(sums).map_err(|error| StoreError(error.to_string()))?;
            store.put(APPLIED_TABLE, &ended_key(index), &row)?;
            if let Some(old) = index.checked_sub(KEPT_STRETCHES * STRETCH) {
                store.delete(APPLIED_TABLE, &ended_key(old))?;
            }
        }

        Ok(outcome)
    }

    /// Saves the running digest. Must be called in the transaction that applies the entries.
    pub(crate) fn save(&self, store: &mut dyn WriteStore) -> Result<(), StoreError> {
        let row = encode(self).map_err(|error| StoreError(error.to_string()))?;
        store.put(APPLIED_TABLE, RUNNING_KEY, &row)
    }

    /// Returns the digests at the last applied Raft log entry, if there are any. The digests of
    /// finished runs of 64 entries are stored separately.
    pub(crate) fn point(&self) -> Option<DigestPoint> {
        let index = self.next.checked_sub(1)?;
        self.sums.map(|sums| DigestPoint { index, sums })
    }
}

/// Returns the digests of the finished stretches (runs of 64 Raft log entries) that end after index
/// `after`, in ascending order.
pub(crate) fn points_after(view: &dyn ReadStore, after: u64) -> io::Result<Vec<DigestPoint>> {
    let first = ended_key(after.saturating_add(1));
    let end = [ENDED_PREFIX, &[0xff; 9]].concat();
    let keys = (Bound::Included(&first[..]), Bound::Excluded(&end[..]));
    let rows = view.scan(APPLIED_TABLE, keys, usize::MAX);
    let point = |(key, row): Row| {
        let index = key[ENDED_PREFIX.len()..].try_into().ok()?;
        let index = u64::from_be_bytes(index);
        let sums = decode(&row).ok()?;
        Some(DigestPoint { index, sums })
    };
    let rows = rows.map_err(io::Error::other)?;
    Ok(rows.into_iter().filter_map(point).collect())
}

fn ended_key(index: u64) -> Vec<u8> {
    [ENDED_PREFIX, &index.to_be_bytes()].concat()
}

/// A store wrapper that forwards all writes and computes a checksum over them.
struct ChecksummedStore<'a> {
    store: &'a mut dyn WriteStore,
    /// The checksum of all bytes before the staged ones.
    sum: u32,
    /// The latest short pieces. The checksum of one long piece is much faster than theirs.
    staged: [u8; STAGED_BYTES],
    staged_bytes: usize,
}

impl<'a> ChecksummedStore<'a> {
    fn new(store: &'a mut dyn WriteStore, sum: u32) -> Self {
        Self {
            store,
            sum,
            staged: [0; STAGED_BYTES],
            staged_bytes: 0,
        }
    }

    #[inline]
    fn add(&mut self, pieces: &[&[u8]]) {
        for piece in pieces {
            let end = self.staged_bytes + piece.len();
            if let Some(room) = self.staged.get_mut(self.staged_bytes..end) {
                room.copy_from_slice(piece);
                self.staged_bytes = end;
            } else {
                self.sum = crc32c::crc32c_append(self.sum(), piece);
                self.staged_bytes = 0;
            }
        }
    }

    /// Returns the checksum of everything that was added.
    fn sum(&self) -> u32 {
        crc32c::crc32c_append(self.sum, &self.staged[..self.staged_bytes])
    }
}

/// Encodes the operation code, table and key length with which a write begins in the checksum.
fn write_head(operation: u8, table: Table, key: &[u8]) -> [u8; WRITE_HEAD_BYTES] {
    let mut head = [operation; WRITE_HEAD_BYTES];
    head[1..3].copy_from_slice(&table.kind.to_le_bytes());
    head[3..7].copy_from_slice(&table.period.to_le_bytes());
    // The length fits in `u32`, because keys are shorter than a network message.
    head[7..].copy_from_slice(&(key.len() as u32).to_le_bytes());
    head
}

impl ReadStore for ChecksummedStore<'_> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        self.store.get(table, key)
    }

    fn get_many(&self, table: Table, keys: &[&[u8]]) -> Result<Vec<Option<Vec<u8>>>, StoreError> {
        self.store.get_many(table, keys)
    }

    fn scan(&self, table: Table, keys: KeyRange<'_>, limit: usize) -> Result<Vec<Row>, StoreError> {
        self.store.scan(table, keys, limit)
    }

    fn last(&self, table: Table) -> Result<Option<Row>, StoreError> {
        self.store.last(table)
    }

    fn tables(&self) -> Result<Vec<Table>, StoreError> {
        self.store.tables()
    }
}

impl WriteStore for ChecksummedStore<'_> {
    fn put(&mut self, table: Table, key: &[u8], value: &[u8]) -> Result<(), StoreError> {
        self.add(&[&write_head(b'p', table, key), key, value]);
        self.store.put(table, key, value)
    }

    fn put_many(&mut self, rows: &[(Table, &[u8], &[u8])]) -> Result<(), StoreError> {
        for (table, key, value) in rows {
            self.add(&[&write_head(b'p', *table, key), key, value]);
        }
        self.store.put_many(rows)
    }

    fn delete(&mut self, table: Table, key: &[u8]) -> Result<(), StoreError> {
        self.add(&[&write_head(b'd', table, key), key]);
        self.store.delete(table, key)
    }

    fn drop_table(&mut self, table: Table) -> Result<(), StoreError> {
        self.add(&[&write_head(b't', table, &[])]);
        self.store.drop_table(table)
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::Timestamp;
    use bailiwick_types::store::MemoryStore;

    use super::*;
    use crate::raft::{Proposal, log_id};

    const ROWS: Table = Table::new(1);

    fn entry(index: u64, command: &'static [u8]) -> Entry {
        Entry {
            log_id: log_id(3, index),
            payload: EntryPayload::Normal(Proposal::new(Timestamp(index), command.into())),
        }
    }

    /// Applies `command` at each of `indexes` and updates the running digest, as [`GroupMachine`]
    /// does.
    ///
    /// [`GroupMachine`]: crate::storage::group_machine::GroupMachine
    fn apply(store: &mut MemoryStore, indexes: std::ops::Range<u64>, command: &'static [u8]) {
        let kept = RunningDigest::load(store, indexes.start).expect("memory");
        let mut running = match kept {
            Some(running) => running,
            None => RunningDigest::begin(store, indexes.start).expect("memory"),
        };
        for index in indexes {
            let put = |store: &mut dyn WriteStore| {
                store.put(ROWS, &index.to_be_bytes(), command)?;
                Ok(command)
            };
            running
                .apply_with(store, &entry(index, command), Hashing::Whole, put)
                .expect("memory");
        }
        running.save(store).expect("memory");
    }

    fn points(store: &MemoryStore) -> Vec<DigestPoint> {
        points_after(store, 0).expect("memory")
    }

    /// Nodes of two releases compare these digests during an upgrade, so version 1 of the format
    /// must always produce this value.
    #[test]
    fn golden_digest() {
        let mut store = MemoryStore::default();
        apply(&mut store, 0..STRETCH, b"command");
        let [point] = points(&store)[..] else {
            panic!("one stretch has ended");
        };
        assert_eq!(point.index, 63);
        let expected = "7e8e64947f937005b481b823f00d1094b61ad2c50f92029691ac721d900bbcc8";
        assert_eq!(point.sums.entries.to_string(), expected);
    }

    fn sha256(bytes: &[u8]) -> Vec<u8> {
        aws_lc_rs::digest::digest(&SHA256, bytes).as_ref().to_vec()
    }

    /// Returns the bytes that stand for a long command. Later releases must keep this format.
    fn stand_in(command: &[u8]) -> Vec<u8> {
        let length = (command.len() as u64).to_le_bytes();
        let pieces = command.chunks(759).flat_map(sha256);
        length.into_iter().chain(pieces).collect()
    }

    fn first_digest(command: &[u8], allows_pieces: bool) -> Digest {
        let entry = entry(0, command.to_vec().leak());
        let hashing = Hashing::of(&entry, || Ok(allows_pieces)).expect("no error");
        let mut running = RunningDigest::at(0);
        running
            .apply_with(&mut MemoryStore::default(), &entry, hashing, |_| Ok([]))
            .expect("memory");
        running.point().expect("begun").sums.entries
    }

    #[test]
    fn a_long_command_is_hashed_in_pieces_only_if_the_group_allows_it() {
        let head = crate::raft::record(&entry(0, b"")).expect("encodes");
        for length in [0, 6071, 6072, 6073, 128 * 759, 128 * 759 + 1, 300_000] {
            let command: Vec<u8> = (0..length).map(|at| (at % 251) as u8).collect();
            let whole = sha256(&[&[0; 32], &head[..], &command].concat());
            assert_eq!(first_digest(&command, false).0[..], whole, "{length}");
            let expected = match length {
                ..6072 => whole,
                _ => sha256(&[&[0; 32], &[0xff][..], &head, &stand_in(&command)].concat()),
            };
            assert_eq!(first_digest(&command, true).0[..], expected, "{length}");
        }
    }

    /// A leader could otherwise send one to each follower, and they would not notice.
    #[test]
    fn a_short_command_cannot_pass_for_a_long_one() {
        let long = [7; LONG_BYTES];
        assert_ne!(
            first_digest(&long, true),
            first_digest(&stand_in(&long), true)
        );
    }

    /// Checksums are stored and compared between replicas, so grouping the rows must not change
    /// them.
    #[test]
    fn the_checksum_covers_all_writes_in_order_however_they_are_grouped() {
        let long: Vec<u8> = (0..2 * STAGED_BYTES).map(|at| (at % 251) as u8).collect();
        let mut store = MemoryStore::default();
        let mut checksummed = ChecksummedStore::new(&mut store, 7);
        let mut bytes = Vec::new();
        for length in [0, 5, 3000, 3000, 3000, STAGED_BYTES, 1, long.len(), 2] {
            let value = &long[..length];
            let rows: [(Table, &[u8], &[u8]); 2] =
                [(ROWS, b"key", value), (Table::of_period(2, 3), b"k", b"")];
            checksummed.put_many(&rows).expect("memory");

            let stored = checksummed.get(ROWS, b"key").expect("memory");
            assert_eq!(stored.as_deref(), Some(value));
            checksummed.put(ROWS, b"a", b"b").expect("memory");
            bytes.extend(b"p\x01\0\0\0\0\0\x03\0\0\0key");
            bytes.extend(value);
            bytes.extend(b"p\x02\0\x03\0\0\0\x01\0\0\0kp\x01\0\0\0\0\0\x01\0\0\0ab");
            assert_eq!(checksummed.sum(), crc32c::crc32c_append(7, &bytes));
        }
    }

    #[test]
    fn replicas_that_begin_at_different_times_soon_have_the_same() {
        let [mut first, mut second] = [(); 2].map(|()| MemoryStore::default());
        apply(&mut first, 0..300, b"command");

        // Simulate an older release that applied the first entries, and a few in between, without
        // updating the digest.
        apply(&mut second, 70..140, b"command");
        apply(&mut second, 150..300, b"command");

        let common = points(&first).split_off(3);
        assert_eq!(common.len(), 1, "{common:?}");
        assert_eq!(points(&second), common);

        let running = |store: &MemoryStore| {
            RunningDigest::load(store, 300)
                .expect("memory")
                .expect("kept")
        };
        assert_eq!(running(&first).point(), running(&second).point());
        assert!(running(&first).is_whole && !running(&second).is_whole);
        assert!(
            RunningDigest::load(&second, 301).expect("memory").is_none(),
            "behind"
        );
    }

    #[test]
    fn one_other_entry_shows_until_its_stretch_is_forgotten() {
        let [mut first, mut second] = [(); 2].map(|()| MemoryStore::default());
        apply(&mut first, 0..100, b"command");
        apply(&mut second, 0..10, b"command");
        apply(&mut second, 10..11, b"another");
        apply(&mut second, 11..100, b"command");
        assert_ne!(points(&first), points(&second));
        let more = 100..(KEPT_STRETCHES + 1) * STRETCH;
        apply(&mut first, more.clone(), b"command");
        apply(&mut second, more, b"command");
        assert_eq!(points(&first), points(&second));
        assert_eq!(points(&first).len() as u64, KEPT_STRETCHES);
    }
}
