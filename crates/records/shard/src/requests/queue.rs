//! The review queue, which lists the requests that wait for a decision, with their deadlines and
//! the parties that must act. It is an index beside the requests, so the cost of a page's entries
//! does not depend on the number of open requests.
//!
//! `decisions` checks whether a decision counts. A request's legal category is not stored here,
//! because a policy derives it from the purpose and time window.

use std::ops::{Bound, ControlFlow};

use bailiwick_envelope::case::Awaited;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{
    Category, Jurisdiction, Name, RequestId, RequestState, Role, Slot, Timestamp,
};
use serde::{Deserialize, Serialize};

use super::OPEN_REQUEST_LIMIT;
use super::awaited::awaited_parties;
use super::decisions::{demands_ticket, involved_certificates};
use crate::cases::case_row::CaseRow;
use crate::machine::Machine;
use crate::state::rows::{
    PeriodRow, RequestRow, ShardState, array, corrupt, parse, read, rows_between, write,
};
use crate::state::tables::{QUEUE, QUEUED, STATE};

/// The maximum number of entries in one page.
const PAGE: usize = 1000;
/// The number of rows read at a time.
const ROWS_PER_STEP: usize = 256;

/// An entry's position in the queue, which is ordered by deadline and then by log order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct QueuePlace {
    /// When the decision is due.
    pub due: Timestamp,
    /// The request's number in its shard.
    pub number: u32,
}

impl QueuePlace {
    /// Builds the row's key: `due u64 | number u32`.
    fn key(self) -> [u8; 12] {
        let mut key = [0; 12];
        key[..8].copy_from_slice(&self.due.0.to_be_bytes());
        key[8..].copy_from_slice(&self.number.to_be_bytes());
        key
    }
}

/// A request that waits for people.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueEntry {
    /// The request's id.
    pub id: RequestId,
    /// The entry's position in the queue.
    pub place: QueuePlace,
    /// The request's state.
    pub state: RequestState,
    /// The state that issued the order.
    pub forum: Jurisdiction,
    /// The authority that issued the order.
    pub authority: Name,
    /// The authority's case reference.
    pub reference: String,
    /// The purpose of the request.
    pub purpose: Purpose,
    /// The longest time window for which IP addresses are requested, in minutes. It is 0 if none
    /// are requested.
    pub ip_minutes: u32,
    /// The number of selected records.
    pub count: u32,
    /// The log time at which the request was entered.
    pub logged_at: Timestamp,
    /// The time at which the request lapses.
    pub lapses: Timestamp,
    /// The urgency that the order's sender claims, if the order came with a ticket.
    pub priority: Option<TicketPriority>,
    /// The parties that must act next.
    pub awaited: Vec<Awaited>,
    /// The slots whose reviewers may decide now and have not done so yet.
    pub undecided: Vec<(Role, Slot)>,
}

/// The stored formats of an entry. Add a new format as another variant, and never change this one.
#[derive(Serialize, Deserialize)]
enum StoredEntry {
    First(QueueEntry),
}

/// Selects the part of the queue to read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QueueQuery {
    /// The position after which the page starts.
    pub after: Option<QueuePlace>,
    /// The maximum number of entries to return, from 1 to 1,000.
    pub limit: usize,
    /// If set, return only the requests that this slot's reviewer has not decided.
    pub seat: Option<(Role, Slot)>,
}

/// A page of the queue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueuePage {
    /// The entries, the most urgent first.
    pub entries: Vec<QueueEntry>,
    /// Whether more entries follow this page.
    pub more: bool,
    /// The number of requests in the whole queue.
    pub open: u32,
    /// The number of those requests whose decision is overdue.
    pub overdue: u32,
}

/// The deadline stored for an open request that is not waiting for a decision.
const NEVER: u64 = u64::MAX;

/// Updates the index after a request's row has changed. Every open request has a row in `QUEUED`.
pub(crate) fn update_index(
    machine: &mut Machine<'_>,
    rd: &RequestId,
    row: &RequestRow,
    case: Option<&CaseRow>,
) -> Result<(), StoreError> {
    let number = row.number.to_be_bytes();
    if let Some(times) = machine.store.get(QUEUED, &number)? {
        let due = times.get(..8).ok_or_else(|| corrupt(QUEUED))?;
        machine.store.delete(QUEUE, &[due, &number].concat())?;
    }
    if !row.state.is_open() {
        return machine.store.delete(QUEUED, &number);
    }

    let entry = build_entry(machine.reader(), rd, row, case, machine.stamp)?;
    let due = entry.as_ref().map_or(NEVER, |entry| entry.place.due.0);
    let lapses = row.request.not_after.0;
    let times = [due.to_be_bytes(), lapses.to_be_bytes()].concat();
    machine.store.put(QUEUED, &number, &times)?;

    match entry {
        Some(entry) => {
            let key = entry.place.key();
            write(machine.store, QUEUE, &key, &StoredEntry::First(entry))
        }
        None => Ok(()),
    }
}

/// Decodes the deadline and the lapse time from a row of `QUEUED`.
fn decode_times(times: &[u8]) -> Result<(Timestamp, Timestamp), StoreError> {
    let times: [u8; 16] = array(QUEUED, times)?;
    let both = u128::from_be_bytes(times);
    Ok((Timestamp((both >> 64) as u64), Timestamp(both as u64)))
}

/// Builds a request's queue entry, or returns `None` if it is not waiting for a decision.
fn build_entry(
    store: &dyn ReadStore,
    rd: &RequestId,
    row: &RequestRow,
    case: Option<&CaseRow>,
    now: Timestamp,
) -> Result<Option<QueueEntry>, StoreError> {
    if !row.state.is_pending() {
        return Ok(None);
    }

    let request = &row.request;
    let ip_minutes = request
        .scope
        .iter()
        .filter(|line| line.categories.contains(&Category::Ip))
        .map(|line| match request.asks_for_last_address() {
            true => 1,
            false => line.to.0.saturating_sub(line.from.0),
        })
        .max();

    let case = case.filter(|case| case.ticket.is_some());
    let certificates = involved_certificates(store, row)?;
    let due = case.and_then(|case| case.decide_by(row));
    let ticket = case.and_then(|case| case.ticket.as_ref());

    Ok(Some(QueueEntry {
        id: *rd,
        place: QueuePlace {
            due: due.map_or(request.not_after, |due| due.min(request.not_after)),
            number: row.number,
        },
        state: row.state,
        forum: request.forum,
        authority: request.authority.clone(),
        reference: request.reference.clone(),
        purpose: request.purpose,
        ip_minutes: ip_minutes.unwrap_or_default(),
        count: row.selection.count,
        logged_at: row.logged_at,
        lapses: request.not_after,
        priority: ticket.map(|ticket| ticket.priority),
        awaited: awaited_parties(row, case, &certificates, now),
        undecided: match row.state {
            RequestState::InReview => undecided_slots(row, &certificates),
            _ => Vec::new(),
        },
    }))
}

/// Returns the slots of the certificates involved whose reviewers have not decided.
fn undecided_slots(row: &RequestRow, certificates: &[PeriodRow]) -> Vec<(Role, Slot)> {
    let seats_of_role = |role: Role| {
        certificates
            .iter()
            .map(|period| period.threshold(role))
            .max_by_key(|threshold| threshold.members())
            .into_iter()
            .flat_map(|threshold| threshold.slots())
            .map(move |slot| (role, slot))
    };

    let decided = |seat: &(Role, Slot)| {
        row.decisions
            .iter()
            .map(|known| &known.approval.statement)
            .any(|known| (known.role, known.slot) == *seat)
    };

    Role::ALL
        .into_iter()
        .flat_map(seats_of_role)
        .filter(|seat| !decided(seat))
        .collect()
}

/// Returns a page of the queue at `now`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn review_queue(
    store: &dyn ReadStore,
    query: QueueQuery,
    now: Timestamp,
) -> Result<QueuePage, StoreError> {
    let limit = query.limit.clamp(1, PAGE);
    let mut entries = Vec::new();
    visit_entries(store, query.after, now, |entry| {
        let is_asked = |seat| entry.undecided.contains(&seat);
        if query.seat.is_none_or(is_asked) {
            entries.push(entry);
        }

        if entries.len() > limit {
            ControlFlow::Break(())
        } else {
            ControlFlow::Continue(())
        }
    })?;

    let more = entries.len() > limit;
    entries.truncate(limit);

    let mut open = 0;
    let mut overdue = 0;
    let last = newest_request_number(store)?.to_be_bytes();
    let keys = (Bound::Unbounded, Bound::Included(&last[..]));
    for (_, times) in store.scan(QUEUED, keys, OPEN_REQUEST_LIMIT as usize)? {
        let (due, lapses) = decode_times(&times)?;
        if due.0 != NEVER && now < lapses {
            open += 1;
            overdue += u32::from(due <= now);
        }
    }

    Ok(QueuePage {
        entries,
        more,
        open,
        overdue,
    })
}

/// Decodes an entry and adjusts it for the current policy. If a request cannot be approved without
/// a ticket (`demands_ticket`), it waits for the signed order instead of for reviewers.
fn decode_current_entry(row: &[u8], demands_ticket: bool) -> Result<QueueEntry, StoreError> {
    let StoredEntry::First(mut entry) = parse(QUEUE, row)?;
    let has_ticket = entry.priority.is_some();
    if demands_ticket && !has_ticket && entry.state == RequestState::InReview {
        entry.awaited = vec![Awaited::Correction(entry.lapses)];
        entry.undecided.clear();
    }
    Ok(entry)
}

/// Returns the number of the newest request. A log that continues under a new origin numbers its
/// requests from one again, so higher numbers belong to the old log.
fn newest_request_number(store: &dyn ReadStore) -> Result<u32, StoreError> {
    let state: Option<ShardState> = read(store, STATE, &[])?;
    Ok(state.map_or(0, |state| state.requests))
}

/// Passes the entries after a position to `visit`, most urgent first, until it breaks.
pub(super) fn visit_entries(
    store: &dyn ReadStore,
    after: Option<QueuePlace>,
    now: Timestamp,
    mut visit: impl FnMut(QueueEntry) -> ControlFlow<()>,
) -> Result<(), StoreError> {
    let newest = newest_request_number(store)?;
    let demands_ticket = demands_ticket(store)?;
    let after = after.map_or_else(Vec::new, |place| place.key().to_vec());
    for row in rows_between(store, QUEUE, after, None, ROWS_PER_STEP) {
        let entry = decode_current_entry(&row?.1, demands_ticket)?;
        let is_open = entry.place.number <= newest && now < entry.lapses;
        if is_open && visit(entry).is_break() {
            break;
        }
    }
    Ok(())
}
