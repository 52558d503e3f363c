//! Indexes the search tokens of stored records (docs/explanation/cryptography.md section 14). One
//! table finds records by token, and another lists the sessions that have tokens. Their rows are
//! deleted with the records.
//!
//! This module does not check who may search. The token for a phone number or IP address can be
//! computed only from shares that both committees release.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use bailiwick_envelope::block::BorrowedBlock;
use bailiwick_envelope::search::{SearchToken, hour_of};
use bailiwick_types::limits::SESSION_LIFETIME_CEILING;
use bailiwick_types::store::{ReadStore, Row, StoreError};
use bailiwick_types::{Category, Minute};

use crate::compat::Feature;
use crate::machine::Machine;
use crate::outcome::INDEX_BITS;
use crate::state::rows::{
    PlacedRecord, SessionRow, array, corrupt, read_array, read_required, rows_between,
};
use crate::state::tables::{Position, sessions, token_sessions, tokens};

/// The longest possible lifetime of a session, in minutes.
const SESSION_MINUTES: u32 = (SESSION_LIFETIME_CEILING.as_secs() / 60) as u32;

/// The first key byte of the rows that count IP records dated before their session opened. In other
/// rows, this byte is the kind of record.
const LATE: u8 = 0x82;

/// The key of a row that counts a session's tokens.
type SessionKey = [u8; 9];

/// Builds the key of a token's row: `search token 16 | position 8`.
fn token_key(token: &SearchToken, position: Position) -> [u8; 24] {
    let mut key = [0; 24];
    key[..16].copy_from_slice(&token.0);
    key[16..].copy_from_slice(&position.key());
    key
}

/// Builds the key of a row that counts a session's tokens:
/// `category u8 | opened minute u32 | session u32`, or for late addresses `0x82 | first minute of
/// the hour u32 | session u32`.
fn session_key(mark: u8, minute: Minute, session: u32) -> SessionKey {
    let mut key = [0; 9];
    key[0] = mark;
    key[1..5].copy_from_slice(&minute.0.to_be_bytes());
    key[5..].copy_from_slice(&session.to_be_bytes());
    key
}

/// Returns the key of the extra row that counts a late address, or `None` unless the record is an
/// IP record dated before its session opened.
fn late_key(kind: Category, seen: Minute, opened: Minute, session: u32) -> Option<SessionKey> {
    (kind == Category::Ip && seen < opened).then(|| session_key(LATE, hour_of(seen), session))
}

/// Returns the number of a session's records with a search token that the row under `key` counts.
fn count(store: &dyn ReadStore, period: u32, key: &[u8]) -> Result<u32, StoreError> {
    let count = read_array(store, token_sessions(period), key)?;
    Ok(count.map_or(0, u32::from_be_bytes))
}

/// Indexes the search tokens of a block's records, except for those whose indices are in `dropped`,
/// which is sorted.
pub(crate) fn store(
    machine: &mut Machine<'_>,
    period: u32,
    number: u32,
    session: &SessionRow,
    block: &BorrowedBlock<'_>,
    dropped: &[u16],
) -> Result<(), StoreError> {
    let is_stored = |index: &u16| {
        let known = dropped.binary_search_by_key(index, |known| known & INDEX_BITS);
        known.is_err()
    };
    let opened = session.opened_at.minute();

    let mut added = BTreeMap::<SessionKey, u32>::new();
    for (index, record) in (0..).zip(&block.records) {
        let Some(token) = record.search_token() else {
            continue;
        };
        if !is_stored(&index) {
            continue;
        }

        let position = Position {
            session: number,
            block: block.manifest.block,
            index,
        };
        let key = token_key(&token, position);
        machine.store.put(tokens(period), &key, &[])?;

        let key = session_key(record.category.code(), opened, number);
        let late = late_key(record.category, record.minute, opened, number);
        for key in std::iter::once(key).chain(late) {
            *added.entry(key).or_default() += 1;
        }
    }

    if !added.is_empty() && !machine.has(Feature::LateAddresses)? {
        added.retain(|key, _| key[0] != LATE);
    }

    for (key, added) in added {
        // A session has at most 16 million records.
        let count = count(machine.reader(), period, &key)? + added;
        machine
            .store
            .put(token_sessions(period), &key, &count.to_be_bytes())?;
    }

    Ok(())
}

/// Removes the search tokens of erased records from the index.
pub(crate) fn erase(
    machine: &mut Machine<'_>,
    period: u32,
    gone: &[PlacedRecord],
) -> Result<(), StoreError> {
    let mut opened = BTreeMap::<u32, Minute>::new();
    let mut removed = BTreeMap::<SessionKey, u32>::new();
    for (position, record) in gone {
        let Some(token) = record.search_token() else {
            continue;
        };
        machine
            .store
            .delete(tokens(period), &token_key(&token, *position))?;

        let number = position.session;
        let opened = match opened.entry(number) {
            Entry::Occupied(known) => *known.get(),
            Entry::Vacant(unknown) => {
                let row: SessionRow =
                    read_required(machine.reader(), sessions(period), &number.to_be_bytes())?;
                *unknown.insert(row.opened_at.minute())
            }
        };

        let key = session_key(record.category.code(), opened, number);
        let late = late_key(record.category, record.minute, opened, number);
        for key in std::iter::once(key).chain(late) {
            *removed.entry(key).or_default() += 1;
        }
    }

    for (key, removed) in removed {
        let before = count(machine.reader(), period, &key)?;

        // Earlier command versions store no rows for late addresses, so their replay must write
        // nothing.
        if key[0] == LATE && before == 0 {
            continue;
        }

        let left = before.saturating_sub(removed);
        let table = token_sessions(period);
        match left {
            0 => machine.store.delete(table, &key)?,
            left => machine.store.put(table, &key, &left.to_be_bytes())?,
        }
    }

    Ok(())
}

/// Drops the token tables of a period whose records are gone. If no record had a token, it writes
/// nothing. Replicas compare their changes, and stored logs replay without a write here.
pub(crate) fn forget(machine: &mut Machine<'_>, period: u32) -> Result<(), StoreError> {
    for table in [tokens(period), token_sessions(period)] {
        if !machine.store.scan_prefix(table, &[], 1)?.is_empty() {
            machine.store.drop_table(table)?;
        }
    }
    Ok(())
}

/// Returns the key range of the sessions that have tokens of a kind and may have been open in a
/// minute from `from` up to but excluding `to`. Neither bound is the key of a real session.
pub(crate) fn session_bounds(category: Category, from: Minute, to: Minute) -> [Vec<u8>; 2] {
    let earliest = Minute(from.0.saturating_sub(SESSION_MINUTES));
    // Sessions are numbered from one.
    [earliest, to].map(|minute| session_key(category.code(), minute, 0).to_vec())
}

/// Returns the range of row keys for the sessions that have IP records dated before the session
/// opened, in the hour that starts at the minute `hour`.
pub(crate) fn late_bounds(hour: Minute) -> [Vec<u8>; 2] {
    [0, u32::MAX].map(|session| session_key(LATE, hour, session).to_vec())
}

/// Counts a period's records with search tokens in the sessions within this key range.
pub(crate) fn count_between(
    store: &dyn ReadStore,
    period: u32,
    [from, end]: [Vec<u8>; 2],
) -> Result<u64, StoreError> {
    let table = token_sessions(period);
    rows_between(store, table, from, Some(end), 1024)
        .map(|row| Ok(u64::from(u32::from_be_bytes(array(table, &row?.1)?))))
        .sum()
}

/// Returns the positions of the first `limit` records in a session that have this search token.
pub(crate) fn positions(
    store: &dyn ReadStore,
    period: u32,
    session: u32,
    token: &SearchToken,
    limit: usize,
) -> Result<Vec<Position>, StoreError> {
    let table = tokens(period);
    let prefix = [&token.0[..], &session.to_be_bytes()].concat();
    let position = |(key, _): &Row| Position::from_key_tail(key).ok_or_else(|| corrupt(table));
    store
        .scan_prefix(table, &prefix, limit)?
        .iter()
        .map(position)
        .collect()
}
