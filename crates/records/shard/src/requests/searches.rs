//! Searches, which are requests that ask which subjects used a phone number or an IP address
//! (docs/explanation/cryptography.md section 14). A search selects sessions instead of records, and
//! its shares decrypt no record.
//!
//! ```text
//! find the sessions that have tokens of the right kind, whose keys outlast the search, and
//! that were open in its window or have late addresses from it
//!   -> select one entry per session for each number and address
//!   -> approvers and the recipient handle the entries like records
//!   -> the recipient turns the released shares into tokens, and fetches the matching records
//! ```
//! A search protects no records from deletion, because its matches are not known in advance. It
//! does not delay the destruction of keys either, although it may cover nearly all sessions. It
//! therefore skips the sessions whose keys are due before the search ends.

use std::collections::btree_map::Entry;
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
use bailiwick_types::{Category, Digest, Minute, RequestId, SessionId, ShardId, Timestamp};
use bytes::Bytes;

use super::evidence::{PAGE_BYTES, Prover, RECORD_BYTES};
use super::selection::{SelectedRecords, check_cap};
use crate::cases::request_rows::load;
use crate::compat::{Feature, has_feature};
use crate::keys::certificates;
use crate::keys::erasures::is_dropped;
use crate::machine::{Machine, Stop};
use crate::records::in_scope::SelectionEntry;
use crate::records::origins::choose_match;
use crate::records::reader::RecordReader;
use crate::records::retracted::Retracted;
use crate::records::sessions::load_header;
use crate::records::tokens;
use crate::retention::backdated;
use crate::state::rows::{
    SessionRow, corrupt, read, read_required, rows_between, statistics, tail_u32,
};
use crate::state::tables::{
    PART_SEARCHES, Position, REQUESTS, SELECTIONS, selection_key, sessions, subject_key, subjects,
    token_sessions,
};

/// The number of rows read at a time.
const PAGE: usize = 1024;
/// The maximum number of records in one response to a lookup by search tokens.
const FOUND_RECORDS: usize = 256;
/// The maximum number of records read for one lookup by search tokens. A widely shared IP address
/// has several thousand in an hour.
const MAX_TOKEN_RECORDS_READ: usize = 65_536;

/// The selection of a search, in order. Each entry is one phone number or IP address to look for in
/// one session, with its kind of record.
type Entries = BTreeMap<RecordPosition, (SelectionEntry, Category)>;

/// Selects the sessions in which a search's phone numbers and IP addresses may have been sealed.
/// Sessions whose keys are due before the search ends are left out.
///
/// # Errors
/// Rejects the request if it has more entries than its cap.
pub(super) fn find_sessions(
    machine: &Machine<'_>,
    rd: &RequestId,
    request: &DisclosureRequest,
) -> Result<SelectedRecords, Stop> {
    let store = machine.reader();
    let mut search = Search {
        store,
        scope: &request.scope,
        found: Entries::new(),
    };
    for (period, _) in statistics(store)? {
        if certificates::period(store, period)?.erase_by >= request.kept_until() {
            search.search_period(period)?;
        }
    }

    check_cap(request, search.found.len())?;
    Ok(SelectedRecords::from_entries(
        *rd,
        search.found.into_values().collect(),
    ))
}

/// The search tokens to look for in a session.
#[derive(Clone, Copy)]
enum TokenFilter {
    /// Tokens of this kind of record that were stored during the search's window.
    Stored(Category),
    /// Tokens of late addresses (IP records dated before their session opened) in the hour that
    /// starts at this minute.
    Late(Minute),
}

struct Search<'a> {
    store: &'a dyn ReadStore,
    scope: &'a [ScopeLine],
    found: Entries,
}

impl Search<'_> {
    /// Returns whether more entries were found than any request may select.
    fn is_full(&self) -> bool {
        self.found.len() > SELECTION_RECORDS as usize
    }

    fn search_period(&mut self, period: u32) -> Result<(), StoreError> {
        for category in Category::ALL {
            for (from, to) in windows(self.scope, category) {
                let bounds = tokens::session_bounds(category, from, to);
                self.search_window(period, TokenFilter::Stored(category), bounds)?;
            }
        }

        let hours: BTreeSet<Minute> = self
            .scope
            .iter()
            .filter(|line| line.categories.contains(&Category::Ip))
            .flat_map(|line| late_hours(line.from, line.to))
            .collect();
        for hour in hours {
            self.search_window(period, TokenFilter::Late(hour), tokens::late_bounds(hour))?;
        }

        Ok(())
    }

    fn search_window(
        &mut self,
        period: u32,
        wanted: TokenFilter,
        [from, end]: [Vec<u8>; 2],
    ) -> Result<(), StoreError> {
        let table = token_sessions(period);
        for row in rows_between(self.store, table, from, Some(end), PAGE) {
            let (key, _) = row?;
            if self.is_full() {
                break;
            }
            self.search_session(period, wanted, tail_u32(table, &key)?)?;
        }
        Ok(())
    }

    fn search_session(
        &mut self,
        period: u32,
        wanted: TokenFilter,
        session: u32,
    ) -> Result<(), StoreError> {
        let row: SessionRow = read_required(self.store, sessions(period), &session.to_be_bytes())?;
        let entries: Vec<SearchEntry> = match wanted {
            TokenFilter::Stored(category) => {
                SearchEntry::of_session(self.scope, &row.sid, (row.opened_at, row.expires_at))
                    .into_iter()
                    .filter(|entry| entry.category == category)
                    .collect()
            }
            TokenFilter::Late(hour) => {
                SearchEntry::late_in_session(self.scope, &row.sid, row.opened_at)
                    .into_iter()
                    .filter_map(|(entry_hour, entry)| (entry_hour == hour).then_some(entry))
                    .collect()
            }
        };

        for SearchEntry {
            index,
            input,
            category,
            ..
        } in entries
        {
            let partition = 0;
            let sid = row.sid;
            let block = SEARCH_BLOCK;
            let record_position = RecordPosition {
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
            self.found.insert(record_position, (entry, category));
        }

        Ok(())
    }
}

/// Returns the entries that a search with this scope has in a session, one for each number or
/// address to look for.
fn session_entries(scope: &[ScopeLine], session: &SessionRow) -> Vec<SearchEntry> {
    let times = (session.opened_at, session.expires_at);
    SearchEntry::allowed(scope, &session.sid, times)
}

/// Returns the time windows of a scope's lines about one kind of record, in ascending order.
/// Windows that overlap or touch are merged, so that no session is examined once per line.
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

/// Returns whether these selection entries belong to a search.
pub(super) fn are_search_entries(entries: &[SelectionEntry]) -> bool {
    entries
        .first()
        .is_some_and(|entry| entry.position.block == SEARCH_BLOCK)
}

/// An entry of a search's selection, in the form in which approvers and the recipient see it.
struct ShownEntry {
    /// The entry's index in the selection.
    index: u32,
    period: u32,
    session: u32,
    /// A synthetic label that lets the entry be handled like a record.
    label: Label,
}

/// Builds a label for each indexed entry of a search, skipping the entries of key periods that have
/// been deleted.
fn label_entries(
    store: &dyn ReadStore,
    shard: ShardId,
    scope: &[ScopeLine],
    entries: &[(u32, SelectionEntry)],
) -> Result<Vec<ShownEntry>, StoreError> {
    let mut shown = Vec::with_capacity(entries.len());
    for in_session in entries.chunk_by(|(_, a), (_, b)| a.position.session == b.position.session) {
        let period = in_session[0].1.period;
        let session = in_session[0].1.position.session;
        if is_dropped(store, period)? {
            continue;
        }

        let row: SessionRow = read_required(store, sessions(period), &session.to_be_bytes())?;
        let searched = session_entries(scope, &row);
        for (index, entry) in in_session {
            let searched = searched
                .iter()
                .find(|candidate| candidate.index == entry.position.index)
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

/// Builds the labelled entries for a page of a search's selection that starts at index `from`.
fn build_page(
    store: &dyn ReadStore,
    shard: ShardId,
    rd: &RequestId,
    from: u32,
    entries: &[SelectionEntry],
) -> Result<Vec<ShownEntry>, StoreError> {
    let request = match load(store, rd)? {
        Some(row) => row.request,
        None => load_part_search(store, rd)?.ok_or_else(|| corrupt(REQUESTS))?,
    };
    let entries: Vec<_> = (from..).zip(entries.iter().copied()).collect();
    label_entries(store, shard, &request.scope, &entries)
}

/// Reads the search for which this partition has fixed a part.
pub(crate) fn load_part_search(
    store: &dyn ReadStore,
    rd: &RequestId,
) -> Result<Option<DisclosureRequest>, StoreError> {
    read(store, PART_SEARCHES, &rd.0)
}

/// Builds a page of a search's selection for approvers. It has the session headers, which contain
/// the approvers' parts of the session keys, but no blocks.
pub(super) fn evidence(
    store: &dyn ReadStore,
    shard: ShardId,
    rd: &RequestId,
    from: u32,
    entries: &[SelectionEntry],
) -> Result<Evidence, StoreError> {
    let mut sessions = Vec::new();
    let mut records = Vec::new();
    let mut last = None;
    let mut bytes = 0;
    for entry in build_page(store, shard, rd, from, entries)? {
        if last.replace(entry.session) != Some(entry.session) {
            let header = load_header(store, entry.period, entry.session)?;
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

/// Builds a page of a search's entries for the recipient, with empty ciphertexts, and adds their
/// sessions' key periods to `periods`.
pub(super) fn ciphertexts(
    store: &dyn ReadStore,
    shard: ShardId,
    rd: &RequestId,
    from: u32,
    entries: &[SelectionEntry],
    periods: &mut BTreeMap<SessionId, u32>,
) -> Result<Vec<CiphertextRecord>, StoreError> {
    let mut records = Vec::new();
    for entry in build_page(store, shard, rd, from, entries)? {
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

/// A record that a search has matched.
#[derive(Clone, Copy)]
struct Match {
    /// The index of the selection entry that matched the record.
    index: u32,
    period: u32,
    position: Position,
}

/// The event that a matching record states. A result has one record for each event.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Event {
    minute: Minute,
    /// The place of a login with details, because each has its own port.
    login: Option<(u32, [u8; 8])>,
    /// The key period and the rank of a confirmation. An ending can lie between two confirmations
    /// of one minute, and a proof lasts only as long as its period's keys.
    confirmation: Option<(u32, Vec<u8>)>,
}

impl Event {
    fn read(
        store: &dyn ReadStore,
        record: &SealedRecord,
        period: u32,
        position: Position,
        is_upgraded: bool,
    ) -> Result<Self, StoreError> {
        let mut confirmation = None;
        if is_upgraded && record.category == Category::Phone {
            let key = subject_key(&record.subject, record.minute, record.category, position);
            confirmation = Some((
                period,
                store.get(subjects(period), &key)?.unwrap_or_default(),
            ));
        }

        let login = record.details().and_then(|details| details.login);
        Ok(Self {
            minute: record.minute,
            login: login.map(|_| (period, position.key())),
            confirmation,
        })
    }
}

/// Returns the records that have these search tokens, which the recipient has derived from the
/// released shares for a phone number or IP address. Each token is looked up only in the session
/// for which it was made. Numbers that are past their retention at the log time `stamp` are left
/// out, and so are retracted records and the first `skip` matches.
pub(crate) fn records_of_tokens(
    store: &dyn ReadStore,
    shard: ShardId,
    stamp: Timestamp,
    request: &DisclosureRequest,
    wanted: &[(u32, SearchToken)],
    skip: usize,
) -> Result<FoundRecords, StoreError> {
    let rd = request.id();
    let mut reader = RecordReader::new(store, shard);

    // Under command versions without this feature, a result has the first match of each minute.
    let is_upgraded = has_feature(store, Feature::DoubtfulRecords)?;

    // The matches, grouped by the searched number or address, by the subject found, and by their
    // event.
    let mut people = BTreeMap::<_, BTreeMap<Event, Vec<Match>>>::new();
    let mut withheld = BTreeMap::new();
    let retracted = Retracted::read(store)?;
    let mut reads_left = MAX_TOKEN_RECORDS_READ;

    for (index, token) in wanted {
        let Some(row) = store.get(SELECTIONS, &selection_key(&rd, *index))? else {
            continue;
        };

        let entry = SelectionEntry::from_row(&row)?;
        let positions = tokens::positions(
            store,
            entry.period,
            entry.position.session,
            token,
            reads_left,
        )?;
        reads_left -= positions.len();
        if positions.is_empty() {
            continue;
        }

        for searched in label_entries(store, shard, &request.scope, &[(*index, entry)])? {
            for position in &positions {
                let (record, _) = reader.read(entry.period, *position)?;
                let kind = record.category;
                let place = (entry.period, *position);
                if retracted.has_record(store, &record.subject, kind, record.minute, place)? {
                    continue;
                }

                if record.category == Category::Phone {
                    let places = match withheld.entry(record.subject) {
                        Entry::Occupied(known) => known.into_mut(),
                        Entry::Vacant(unknown) => unknown.insert(backdated::withheld_numbers(
                            store,
                            &record.subject,
                            stamp,
                        )?),
                    };
                    if places.contains(&place) {
                        continue;
                    }
                }

                if is_asked(&request.scope, &searched.label, &record) {
                    let event = Event::read(store, &record, entry.period, *position, is_upgraded)?;
                    let person = (searched.label.subject, record.subject);
                    let copies = people.entry(person).or_default().entry(event).or_default();
                    if is_upgraded || copies.is_empty() {
                        copies.push(Match {
                            index: *index,
                            period: entry.period,
                            position: *position,
                        });
                    }
                }
            }
        }
    }

    // List every subject once before any subject twice, so that a very active one cannot hide the
    // others.
    let mut found: Vec<(usize, &Vec<Match>)> = people
        .values()
        .flat_map(|events| events.values().enumerate())
        .collect();
    found.sort_by_key(|(turn, _)| *turn);

    let mut records = Vec::new();
    let mut bytes = 0;
    for (_, copies) in found.iter().skip(skip) {
        if records.len() == FOUND_RECORDS || bytes >= PAGE_BYTES {
            break;
        }

        let places = copies.iter().map(|copy| (copy.period, copy.position));
        let matched = copies[choose_match(store, places)?];
        let record = load_matching_record(store, &mut reader, matched)?;
        bytes += RECORD_BYTES + record.header.to_bytes().len();
        records.push(record);
    }

    let more = reads_left == 0 || records.len() < found.len().saturating_sub(skip);
    Ok(FoundRecords { records, more })
}

/// Returns whether a record with a matching token is within the search's scope. An IP record must
/// be in its line's time window. A phone record matches regardless of when the number was
/// confirmed.
fn is_asked(scope: &[ScopeLine], searched: &Label, record: &SealedRecord) -> bool {
    match record.category {
        Category::Phone => searched.category == Category::Phone,
        Category::Ip => SearchEntry::line(scope, searched.index)
            .is_some_and(|line| line.covers(&line.subject, Category::Ip, record.minute)),
    }
}

fn load_matching_record(
    store: &dyn ReadStore,
    reader: &mut RecordReader<'_>,
    Match {
        index,
        period,
        position,
    }: Match,
) -> Result<RecordOfToken, StoreError> {
    let (record, block_place) = reader.read(period, position)?;
    let label = record.label(block_place, position.index);
    let proof = Prover::default().prove(reader, period, position)?;
    let (manifest, _) = reader.block(period, position)?;
    Ok(RecordOfToken {
        index,
        header: load_header(store, period, position.session)?,
        manifest: manifest.manifest.clone(),
        signature: manifest.signature,
        label,
        alpha: record.alpha,
        ciphertext: record.ciphertext.into(),
        proof,
    })
}
