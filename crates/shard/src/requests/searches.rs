//! Searches: requests that ask whose a phone number or an IP address is (docs/cryptography.md section 14). They select
//! sessions in the place of records, and open nothing.
//!
//! ```text
//! sessions that have tokens of a line's kind, were open in its window or have late addresses of it, and whose
//! keys outlast the search
//!   -> one entry for each number and address
//!   -> members and recipient see the entries as if they were records
//!   -> the values are released: the recipient makes tokens, and gets the records that have them
//! ```
//! Nobody knows beforehand whose records a search will find, so that it keeps none from deletion. Nor does it keep any keys
//! past their time, though it may look in nearly all sessions: of those whose keys end earlier, it finds nothing.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::Canonical;
use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::evidence::{
    CiphertextRecord, Evidence, EvidenceRecord, FoundRecords, RecordOfToken,
};
use bailiwick_envelope::label::Label;
use bailiwick_envelope::request::{DisclosureRequest, ScopeLine};
use bailiwick_envelope::search::{SEARCH_BLOCK, SearchEntry, SearchToken, late_hours};
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::limits::SELECTION_RECORDS;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Category, Digest, Minute, RequestId, SessionId, ShardId};
use bytes::Bytes;

use super::evidence::{PAGE_BYTES, RECORD_BYTES, prove};
use super::load;
use super::selection::{Found, RecordReader, SelectionEntry, check_cap};
use crate::keys::certificates;
use crate::machine::{Machine, Stop};
use crate::period_end::is_dropped;
use crate::records::sessions::header;
use crate::records::tokens;
use crate::state::rows::{SessionRow, corrupt, demand, rows_between, statistics, tail_u32};
use crate::state::tables::{
    Position, REQUESTS, SELECTIONS, selection_key, sessions, token_sessions,
};

/// Rows read at a time.
const PAGE: usize = 1024;
/// Most records of one answer about tokens.
const FOUND_RECORDS: usize = 256;
/// Records that are read for one such answer: an address that many share has some thousands in an hour.
const LOOK: usize = 65_536;

/// What a search selects, in order, with the kind of each.
type Entries = BTreeMap<RecordPosition, (SelectionEntry, Category)>;

/// Finds the sessions in which a search's numbers and addresses may have been sealed, as far as their keys outlast it.
///
/// # Errors
/// Rejects when the entries are more than the request's cap.
pub(super) fn find_sessions(
    machine: &Machine<'_>,
    rd: &RequestId,
    request: &DisclosureRequest,
) -> Result<Found, Stop> {
    let store = machine.reader();
    let mut search = Search {
        store,
        scope: &request.scope,
        found: Entries::new(),
    };
    for (period, _) in statistics(store)? {
        if certificates::period(store, period)?.erase_by >= request.kept_until() {
            search.period(period)?;
        }
    }
    check_cap(request, search.found.len())?;
    Ok(Found::of(*rd, search.found.into_values().collect()))
}

/// Which tokens of a session are looked for.
#[derive(Clone, Copy)]
enum Wanted {
    /// Those of one kind that were stored in the window.
    Stored(Category),
    /// Late addresses of the hour that begins in this minute.
    Late(Minute),
}

struct Search<'a> {
    store: &'a dyn ReadStore,
    scope: &'a [ScopeLine],
    found: Entries,
}

impl Search<'_> {
    /// Whether more was found than any request may select.
    fn is_full(&self) -> bool {
        self.found.len() > SELECTION_RECORDS as usize
    }

    fn period(&mut self, period: u32) -> Result<(), StoreError> {
        for category in Category::ALL {
            for (from, to) in windows(self.scope, category) {
                let bounds = tokens::session_bounds(category, from, to);
                self.window((period, Wanted::Stored(category)), bounds)?;
            }
        }
        let hours: BTreeSet<Minute> = self
            .scope
            .iter()
            .filter(|line| line.categories.contains(&Category::Ip))
            .flat_map(|line| late_hours(line.from, line.to))
            .collect();
        for hour in hours {
            self.window((period, Wanted::Late(hour)), tokens::late_bounds(hour))?;
        }
        Ok(())
    }

    fn window(
        &mut self,
        (period, wanted): (u32, Wanted),
        [from, end]: [Vec<u8>; 2],
    ) -> Result<(), StoreError> {
        let table = token_sessions(period);
        for row in rows_between(self.store, table, (from, Some(end)), PAGE) {
            let (key, _) = row?;
            if self.is_full() {
                break;
            }
            self.session((period, wanted), tail_u32(table, &key)?)?;
        }
        Ok(())
    }

    fn session(&mut self, (period, wanted): (u32, Wanted), session: u32) -> Result<(), StoreError> {
        let row: SessionRow = demand(self.store, sessions(period), &session.to_be_bytes())?;
        let entries: Vec<SearchEntry> = match wanted {
            Wanted::Stored(category) => {
                SearchEntry::of_session(self.scope, &row.sid, (row.opened_at, row.expires_at))
                    .into_iter()
                    .filter(|entry| entry.category == category)
                    .collect()
            }
            Wanted::Late(hour) => SearchEntry::late_in_session(self.scope, &row.sid, row.opened_at)
                .into_iter()
                .filter_map(|(of, entry)| (of == hour).then_some(entry))
                .collect(),
        };
        for SearchEntry {
            index,
            input,
            category,
            ..
        } in entries
        {
            let (partition, sid, block) = (0, row.sid, SEARCH_BLOCK);
            let place = RecordPosition {
                partition,
                sid,
                block,
                index,
            };
            let position = Position {
                session,
                block,
                index,
            };
            let entry = SelectionEntry {
                period,
                position,
                input,
            };
            self.found.insert(place, (entry, category));
        }
        Ok(())
    }
}

/// What a scope looks for in a session.
fn entries_of(scope: &[ScopeLine], session: &SessionRow) -> Vec<SearchEntry> {
    let times = (session.opened_at, session.expires_at);
    SearchEntry::allowed(scope, &session.sid, times)
}

/// The windows of a scope's lines about a kind, ascending. Those that meet are one, so that nothing is looked at for each line
/// again.
pub(super) fn windows(scope: &[ScopeLine], category: Category) -> Vec<(Minute, Minute)> {
    let mut lines: Vec<(Minute, Minute)> = scope
        .iter()
        .filter(|line| line.categories.contains(&category))
        .map(|line| (line.from, line.to))
        .collect();
    lines.sort_unstable();
    let mut windows: Vec<(Minute, Minute)> = Vec::new();
    for (from, to) in lines {
        match windows.last_mut() {
            Some((_, end)) if from <= *end => *end = to.max(*end),
            _ => windows.push((from, to)),
        }
    }
    windows
}

/// Whether a part of a selection is a search's.
pub(super) fn is_of_search(entries: &[SelectionEntry]) -> bool {
    entries
        .first()
        .is_some_and(|entry| entry.position.block == SEARCH_BLOCK)
}

/// An entry as members and the recipient see it.
struct ShownEntry {
    /// Its place in the selection.
    index: u32,
    period: u32,
    session: u32,
    /// As of a record that there is not.
    label: Label,
}

/// Labels entries with their places, but for those of key periods that are gone.
fn show(
    store: &dyn ReadStore,
    shard: ShardId,
    scope: &[ScopeLine],
    entries: &[(u32, SelectionEntry)],
) -> Result<Vec<ShownEntry>, StoreError> {
    let mut shown = Vec::with_capacity(entries.len());
    for of_session in entries.chunk_by(|(_, a), (_, b)| a.position.session == b.position.session) {
        let (period, session) = (of_session[0].1.period, of_session[0].1.position.session);
        if is_dropped(store, period)? {
            continue;
        }
        let row: SessionRow = demand(store, sessions(period), &session.to_be_bytes())?;
        let searched = entries_of(scope, &row);
        for (index, entry) in of_session {
            let searched = searched
                .iter()
                .find(|one| one.index == entry.position.index)
                .ok_or_else(|| corrupt(SELECTIONS))?;
            shown.push(ShownEntry {
                index: *index,
                period,
                session,
                label: searched.label(row.sid, shard.jurisdiction, row.edge.clone()),
            });
        }
    }
    Ok(shown)
}

/// The same for a page of a search's selection that begins at an index.
fn page(
    store: &dyn ReadStore,
    shard: ShardId,
    rd: &RequestId,
    (from, entries): (u32, &[SelectionEntry]),
) -> Result<Vec<ShownEntry>, StoreError> {
    let row = load(store, rd)?.ok_or_else(|| corrupt(REQUESTS))?;
    let entries: Vec<_> = (from..).zip(entries.iter().copied()).collect();
    show(store, shard, &row.request.scope, &entries)
}

/// A page for approvers: the sessions' headers, by which they find their parts, and no block.
pub(super) fn evidence(
    store: &dyn ReadStore,
    shard: ShardId,
    rd: &RequestId,
    entries: (u32, &[SelectionEntry]),
) -> Result<Evidence, StoreError> {
    let (mut sessions, mut records) = (Vec::new(), Vec::new());
    let (mut last, mut bytes) = (None, 0);
    for entry in page(store, shard, rd, entries)? {
        if last.replace(entry.session) != Some(entry.session) {
            let header = header(store, entry.period, entry.session)?;
            bytes += header.to_bytes().len();
            sessions.push(header);
        }
        bytes += RECORD_BYTES;
        records.push(EvidenceRecord {
            index: entry.index,
            label: entry.label,
            alpha: Digest::default(),
            ciphertext_hash: Digest::default(),
            proof: Vec::new(),
        });
        if bytes >= PAGE_BYTES {
            break;
        }
    }
    Ok(Evidence {
        sessions,
        blocks: Vec::new(),
        records,
    })
}

/// The entries of a page for the recipient, without any ciphertext, and the key periods of their sessions.
pub(super) fn ciphertexts(
    store: &dyn ReadStore,
    shard: ShardId,
    rd: &RequestId,
    entries: (u32, &[SelectionEntry]),
    periods: &mut BTreeMap<SessionId, u32>,
) -> Result<Vec<CiphertextRecord>, StoreError> {
    let mut records = Vec::new();
    for entry in page(store, shard, rd, entries)? {
        periods.insert(entry.label.sid, entry.period);
        records.push(CiphertextRecord {
            index: entry.index,
            label: entry.label,
            alpha: Digest::default(),
            ciphertext: Bytes::new(),
        });
    }
    Ok(records)
}

/// For which entry of the selection a token was made, and where a record is that has it.
type Match = (u32, u32, Position);

/// The records that have these tokens, each in the session for which the token was made.
pub(crate) fn records_of_tokens(
    store: &dyn ReadStore,
    shard: ShardId,
    request: &DisclosureRequest,
    wanted: &[(u32, SearchToken)],
) -> Result<FoundRecords, StoreError> {
    let (rd, mut reader) = (request.id(), RecordReader::new(store, shard));
    // By the number or address and whom it leads to: a match for each minute.
    let mut people = BTreeMap::<_, BTreeMap<Minute, Match>>::new();
    let mut room = LOOK;
    for (index, token) in wanted {
        let Some(row) = store.get(SELECTIONS, &selection_key(&rd, *index))? else {
            continue;
        };
        let entry = SelectionEntry::from_row(&row)?;
        let session = (entry.period, entry.position.session);
        let positions = tokens::positions(store, session, token, room)?;
        room -= positions.len();
        if positions.is_empty() {
            continue;
        }
        for searched in show(store, shard, &request.scope, &[(*index, entry)])? {
            for position in &positions {
                let (record, _) = reader.read(entry.period, *position)?;
                if is_asked(&request.scope, &searched.label, &record) {
                    let minutes = people
                        .entry((searched.label.subject, record.subject))
                        .or_default();
                    let found = (*index, entry.period, *position);
                    minutes.entry(record.minute).or_insert(found);
                }
            }
        }
    }
    // Everybody once before anybody a second time: else one who is busy hides the others.
    let mut found: Vec<(usize, Match)> = people
        .values()
        .flat_map(|minutes| minutes.values().copied().enumerate())
        .collect();
    found.sort_by_key(|(turn, _)| *turn);
    let (mut records, mut bytes) = (Vec::new(), 0);
    for (_, one) in &found {
        if records.len() == FOUND_RECORDS || bytes >= PAGE_BYTES {
            break;
        }
        let record = record_of(store, &mut reader, *one)?;
        bytes += RECORD_BYTES + record.header.to_bytes().len();
        records.push(record);
    }
    let more = room == 0 || records.len() < found.len();
    Ok(FoundRecords { records, more })
}

/// Whether a search asks about a record that has one of its tokens: of an address in the minutes that its lines name. A phone
/// number is somebody's, whenever that was confirmed.
fn is_asked(scope: &[ScopeLine], searched: &Label, record: &SealedRecord) -> bool {
    match record.category {
        Category::Phone => searched.category == Category::Phone,
        Category::Ip => SearchEntry::line(scope, searched.index)
            .is_some_and(|line| line.covers(&line.subject, Category::Ip, record.minute)),
    }
}

fn record_of(
    store: &dyn ReadStore,
    reader: &mut RecordReader<'_>,
    (index, period, at): Match,
) -> Result<RecordOfToken, StoreError> {
    let (record, place) = reader.read(period, at)?;
    let label = record.label(place, at.index);
    let (manifest, place) = reader.block(period, at)?;
    Ok(RecordOfToken {
        index,
        header: header(store, period, at.session)?,
        manifest: manifest.manifest.clone(),
        signature: manifest.signature,
        label,
        alpha: record.alpha,
        ciphertext: record.ciphertext.into(),
        proof: prove(store, period, at, manifest, place)?,
    })
}
